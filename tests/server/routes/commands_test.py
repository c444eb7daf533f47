# SPDX-License-Identifier: Apache-2.0
"""The routes that are derived from commands."""

import base64
import re
import unittest

from server_case import BRAID, ServerCase

IN_CLIENT = ("init", "shell", "work run", "schema infer", "lint", "version", "completion", "manual",
             "help", "serve", "studio", "mcp", "policy", "identity", "cluster", "queries",
             "copy", "backup", "backups", "restore", "repair",
             "transaction run", "transaction recover", "refresh", "clone", "pull", "push")
FRAMES = {"Content-Type": "application/vnd.braid.command"}


def frame(kind, *parts):
    payload = b"".join(bytes([len(part)]) + part.encode() for part in parts)
    return kind.encode() + len(payload).to_bytes(4, "big") + payload


class CommandRoutes(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.serve()

    def test_every_command_has_a_route_or_runs_in_the_client(self):
        manual = self.run_program([BRAID, "manual"]).stdout.decode().replace("\\", "")
        names = re.findall(r'^\.SS "braid (.*)"', manual, re.MULTILINE)
        self.assertGreater(len(names), 100)
        served = {name for name in names if not name.startswith(IN_CLIENT)} | {"work step"}
        served |= {"source inputs"}
        served -= {"merge"}  # an alias has no route
        routes = {path.partition("/commands/")[2].replace("/", " ")
                  for path in self.get("/openapi.json")["paths"] if "/commands/" in path}
        self.assertEqual(routes, served)

    def test_schema_changes_are_picked_reverted_and_merged(self):
        schema = self.braid("schema show")
        for branch in ("picked", "merged"):
            self.braid(f"branch create {branch}")
            self.braid(f"schema apply --branch {branch} --schema -",
                       data=f"{schema}\nnode {branch.title()} {{ k: String @key }}")
        self.braid("cherry-pick picked")
        self.assertIn("Picked", self.braid("schema show"))
        self.braid("revert main")
        self.braid("branch merge merged")
        self.assertEqual([name in self.braid("schema show") for name in ("Picked", "Merged")],
                         [False, True])

    def test_fields_are_typed_and_checked(self):
        query = {"query": "RETURN $x / 2 AS half", "lang": "cypher", "params": {"x": 1.0}}
        self.assertEqual(self.post("commands/query", query)["rows"], [{"half": 0.5}])
        self.assertEqual(self.request("POST", "commands/query", query | {"format": "csv"}).body,
                         b"half\r\n0.5\r\n")
        self.post("commands/work/submit", {"queue": "q", "payload": "p", "priority": -3})
        self.assertEqual(
            self.post("commands/work/claim", {"max_tenant_in_flight": 1})["payload"], "p")
        for path, body in [("query", {}), ("log", {"limit": -1}), ("log", {"limit": "x"}),
                           ("query", query | {"explain": True, "profile": True}),
                           ("export", {"output": "x"}), ("load", {"data": [7]}),
                           ("load", {"data": [{"text": "", "delimiter": "long"}]}),
                           ("blob/put", {"file": {"base64": "?"}}),
                           ("branch/delete", {"name": "b"})]:
            self.post(f"commands/{path}", body, status=400)
        self.post("commands/kv/get", {"key": "absent"}, status=404)

    def test_headers_give_the_key_and_the_conditions(self):
        write = {"query": 'insert Person { name: "Dan" }'}
        self.post("commands/mutate", write, headers={"Braid-If-Version": "7"}, status=409)
        self.post("commands/optimize", {}, headers={"Braid-If-Version": "7"}, status=400)
        self.post("commands/mutate", write | {"as": "ann"}, status=412)
        for replayed in (False, True):
            receipt = self.post("commands/mutate", write, headers={"Idempotency-Key": "k"})
            self.assertEqual((receipt["version"], receipt["replayed"]), (2, replayed))

    def test_files_are_inline(self):
        rows = {"data": [{"name": "p.csv", "text": "name,age\nDan,1\nEve,x\n", "type": "Person"}]}
        self.assertEqual(len(self.post("commands/load", rows, status=400)["bad_rows"]), 1)
        receipt = self.post("commands/load", rows | {"rejects": True})
        self.assertEqual((receipt["nodes_inserted"], receipt["rejected_rows"][0]["text"]),
                         (1, "Eve,x"))
        coded = base64.b64encode(b"\0\xff").decode()
        self.post("commands/kv/put", {"key": "k", "value": coded, "base64": True})
        digest = self.post("commands/blob/put", {"file": {"base64": coded}})["digest"]
        for path, body in [("kv/get", {"key": "k", "raw": True}), ("blob/get", {"digest": digest})]:
            self.assertEqual(self.request("POST", f"commands/{path}", body).body, b"\0\xff")

    def send(self, command, *frames):
        return self.request("POST", f"commands/{command}", b"".join(frames) + frame("Z"), FRAMES)

    def test_names_never_refer_to_the_files_of_the_server(self):
        self.write_file("own.jsonl", '{"type": "Person", "data": {"name": "Own"}}\n')
        before = sorted(self.folder.iterdir())
        for name in ("own.jsonl", "*.jsonl", ".", "-"):
            for command, *frames in [
                    ("load", frame("O", "--data", name), frame("G"), frame("G", name)),
                    ("blob/put", frame("O", "FILE", name)), ("query", frame("O", "--file", name)),
                    ("kv/put", frame("O", "KEY", "k"), frame("O", "VALUE", name),
                     frame("O", "--from-file"))]:
                self.assertIn(b"does not contain this file", self.send(command, *frames).body)
        self.assertIn(b"Alice", self.send("export", frame("O", "--output", "out/")).body)
        self.assertIn(b"no_such", self.send(
            "load", frame("O", "--data", "a"), frame("G"), frame("G", "a"), frame("I", "a"),
            frame("D", '{"type": "no_such", "data": {}}'), frame("O", "--rejects", "bad")).body)
        self.assertEqual(sorted(self.folder.iterdir()), before)
        self.assertEqual(self.post("commands/doctor", {})["graph"], "g1")

    def test_malformed_frames_are_refused(self):
        for bad in (b"O", frame("?"), frame("D", "x"), frame("O", "--nothing"), frame("Z"),
                    frame("O", "--limit"), frame("S", "--type", "T"), b"O\0\0\0\1\7"):
            self.assertIn(self.send("log", bad).status, (400, 413), bad)


if __name__ == "__main__":
    unittest.main()
