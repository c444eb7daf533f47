# SPDX-License-Identifier: Apache-2.0
"""A request needs a right before its body is read, and has one budget from its first byte."""

import base64
import contextlib
import http.client
import json
import lzma
import random
import re
import time
import unittest

from identity_case import ADMIN, POLICY, IdentityCase
from server_case import BRAID
from signing import Request, identities

FRAMES = {"content-type": "application/vnd.braid.command"}
ZEROS = [0] * 100_000  # 300 kB of text, and over 5 MB as values
ROW = b'{"type": "Person", "data": {"name": "Dan"}}\n'
RULES = [{"id": "read", "allow": {"actors": {"actor": "reader"}, "actions": ["read"]}},
         {"id": "own", "allow": {"actors": {"actor": "drafter"}, "branches": ["$actor/*"],
                                 "actions": ["change", "branch_create"]}}]


def frame(kind, *parts):
    payload = b""
    for part in parts:
        size = len(part)
        while size >= 128:
            payload += bytes([size % 128 + 128])
            size //= 128
        payload += bytes([size]) + part
    return kind + len(payload).to_bytes(4, "big") + payload


class Limits(IdentityCase):
    def launch(self, *options):
        self.create(branches=["drafter/a"])
        self.configure(**identities(admin=ADMIN, reader={}, drafter={}, guest={}))
        self.serve_identities("--client-timeout", 600, *options,
                              policy=POLICY | {"rules": POLICY["rules"] + RULES})

    def to(self, path, body, actor="admin"):
        return Request.of("POST", self.path(path), body).with_token(actor)

    def announce(self, request, length):
        """Sends only the headers."""
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        connection.request(request.method, request.target, None,
                           request.headers | {"content-length": length})
        return connection

    def memory(self):
        text = self.request("GET", "/metrics", token="token-admin").body
        return int(re.search(rb"^braid_query_memory_bytes (\d+)", text, re.MULTILINE)[1])

    def test_every_route_refuses_without_waiting_for_the_body(self):
        self.launch()
        listed = self.run_program([BRAID, "serve", "--print-routes", "--json"]).stdout
        for route in json.loads(listed)["rows"]:
            if not route["actions"] and route["name"] != "mcp":
                continue
            target = re.sub(r"{\w+}", "1", route["path"].replace("{graph}", self.graph.name))
            request = Request.of(route["method"], target, b"{}").plus(FRAMES).signed("guest")
            with self.subTest(route["name"]):
                self.assertEqual(self.announce(request, 500_000).getresponse().status,
                                 404 if route["name"].startswith("queries_invoke") else 403)

    def test_client_that_sends_all_of_its_body_gets_the_refusal(self):
        self.launch()
        large = b"[" + b"0," * 8_000_000
        self.assertEqual(self.send(self.to("commands/mutate", large, "guest"), 403).json()["code"],
                         "denied")
        (error,) = self.send(self.to("graphql", large, "guest"), 403).json()["errors"]
        self.assertEqual(error["extensions"]["code"], "denied")
        self.call("POST", "/mcp", iter([large[:100_000]]), status=403, token="token-guest")
        self.send(self.to("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "ping"}, "guest"))
        self.environment["BRAID_TOKEN"] = "token-guest"
        url = f"{self.server.url}/graphs/{self.graph.name}"
        done = self.run_program([BRAID, "load", url, "--data", "-"], ROW.decode() * 200_000)
        self.assertIn(b"error[denied]", done.stderr)

    def test_refusal_precedes_the_errors_of_a_request(self):
        self.launch()
        for body, status in (({"unknown": 1}, 400), ({"query": "x", "as": "other"}, 412)):
            self.send(self.to("commands/mutate", body), status)
            self.send(self.to("commands/mutate", body, "guest"), 403)

    def test_refusal_names_the_object_that_the_url_determines(self):
        self.launch()
        for method, path, body, known in (
                ("GET", "schema", None, {"action": "read", "branch": "main"}),
                ("GET", "commits?branch=b", None, {"action": "read", "branch": "b"}),
                ("DELETE", "branches/b", None, {"action": "branch_delete", "target_branch": "b"}),
                ("POST", "load/ndjson", ROW, {"action": "change", "branch": "main"}),
                ("POST", "load/ndjson?branch=b", ROW, {"action": "change", "branch": "b"}),
                ("POST", "commands/kv/get", {"key": "k"},
                 {"action": "domain_read", "domain": "kv"}),
                ("POST", "mutate", {"query": "x", "branch": "b"}, {"action": "change"})):
            with self.subTest(path):
                error = self.call(method, path, body, status=403, token="token-guest")
                self.assertEqual(error["details"],
                                 {"actor": "guest", "graph": self.graph.name} | known)

    def test_right_on_one_branch_suffices(self):
        self.launch()
        self.send(self.to("load/ndjson?branch=drafter%2Fa", ROW, "drafter"))
        self.send(self.to("load/ndjson", ROW, "drafter"), 403)
        ping = {"jsonrpc": "2.0", "id": 1, "method": "ping", "params": {"unused": "x" * 50_000}}
        self.send(self.to("/mcp", ping, "drafter"))

    def test_refused_baseline_has_no_result(self):
        self.launch()
        response = self.send(self.to("commands/feed", {"baseline": True}, "reader"), 403)
        self.assertNotIn("result", response.json())
        framed = frame(b"O", b"--baseline") + frame(b"Z")
        response = self.send(self.to("commands/feed", framed, "reader").plus(FRAMES), 403)
        self.assertNotIn(b"Person", response.body)

    def test_data_of_a_request_counts_against_the_pool(self):
        self.launch("--max-query-memory", "4M")
        query = {"lang": "cypher", "query": "RETURN 1", "params": {"unused": ZEROS}}
        text, large = json.dumps(query["params"]).encode(), b"x" * 5_000_000
        statement = frame(b"O", b"--lang", b"cypher") + frame(b"O", b"-e", b"RETURN 1")
        framed = [statement + rest + frame(b"Z") for rest in (
            frame(b"O", b"--params", text), frame(b"P", text), frame(b"L", large),
            frame(b"L", *[b""] * 100_000),
            frame(b"O", b"--params-file", b"f") + frame(b"I", b"f") + frame(b"D", text))]
        cell = {b"KIND": b"node", b"TYPE": b"Person", b"ID": b"Ann", b"PROPERTY": b"name"}
        value = (b"".join(frame(b"O", *pair) for pair in (cell | {b"FILE": b"f"}).items())
                 + frame(b"I", b"f") + frame(b"D", large[:50_000]) * 100 + frame(b"Z"))
        for request in (
                self.to("commands/blob/put-property", value).plus(FRAMES),
                self.to("query", query), self.to("commands/mutate", query),
                self.to("graphql", {"query": "{ __typename }", "variables": query["params"]}),
                self.to("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "ping", "params": query}),
                self.to("commands/blob/put",
                        {"file": {"base64": base64.b64encode(large[:1_500_000]).decode()}}),
                self.to("sparql", large).plus({"content-type": "application/sparql-query"}),
                self.to("blob?type=Person&id=Ann&property=name", large)._replace(method="PUT"),
                self.to("load/file", lzma.compress(ROW + (b" " * 999 + b"\n") * 7_000)),
                *(self.to("commands/mutate", body).plus(FRAMES) for body in framed)):
            with self.subTest(request.target, start=request.body[:60]):
                self.assertIn(b"query_memory_bytes", self.send(request, 413).body)
        self.wait_until(lambda: self.memory() == 0)
        self.send(self.to("query", query | {"params": {"unused": ZEROS[:10_000]}}))

    def test_body_in_progress_leaves_less_for_other_requests(self):
        self.launch("--max-query-memory", "4M")
        slow = self.announce(self.to("commands/mutate", {}), 3_500_000)
        slow.send(b" " * 3_400_000)
        self.wait_until(lambda: self.memory() > 3_000_000)
        query = self.to("query", {"lang": "cypher", "query": "RETURN 1",
                                  "params": {"unused": ZEROS[:15_000]}})
        self.send(query, 503)
        slow.close()
        self.wait_until(lambda: self.memory() == 0)
        self.send(query)

    def test_uploads_count_against_the_temporary_space(self):
        self.launch("--max-temp-space", "1M")
        for size, status in ((2_000_000, 413), (600_000, 200), (600_000, 200)):
            data = frame(b"D", b"x" * size)
            framed = frame(b"O", b"FILE", b"f") + frame(b"I", b"f") + data + frame(b"Z")
            self.send(self.to("commands/blob/put", framed).plus(FRAMES), status)
        signed = Request.of("POST", self.path("load/ndjson"), b"\n" * 2_000_000).signed("admin")
        self.assertIn(b"temporary", self.send(signed, 413).body)

    def test_time_counts_from_the_first_byte_but_not_during_an_upload(self):
        self.launch("--query-timeout", 3)
        padded = b"\n" * 100_000 + ROW
        framed = frame(b"O", b"FILE", b"f") + frame(b"I", b"f") + frame(b"D", padded) + frame(b"Z")
        cases = [(self.to("query", {"lang": "cypher", "query": "RETURN 1"}), 503),
                 (self.to("load/ndjson", ROW), 200),
                 (self.to("load/ndjson", padded.replace(b"Dan", b"Eve")), 200),
                 (self.to("load", {"data": ROW.decode().replace("Dan", "Fay")}), 200),
                 (self.to("commands/blob/put", framed).plus(FRAMES), 200)]
        connections: list[http.client.HTTPConnection] = []
        for request, _ in cases:
            connections.append(self.announce(request, len(request.body)))
            connections[-1].send(request.body[:-1])
        self.memory()  # the server has come to the connections, however busy the machine is
        time.sleep(3.5)
        for connection, (request, status) in zip(connections, cases, strict=True):
            connection.send(request.body[-1:])
            response = connection.getresponse()
            self.assertEqual(response.status, status, (request.target, response.read()))

    def test_work_that_began_during_an_upload_ends_at_the_time_limit(self):
        self.create('node T { s: String  @check(s, "a.{999}.{999}.{999}z") }', rows=None)
        self.serve("--query-timeout", 1)
        text = "".join(random.Random(1).choices("ab", k=3_000_000))
        error = self.post("load/ndjson", json.dumps({"type": "T", "data": {"s": text}}), status=503,
                          headers={"Content-Type": "application/x-ndjson"})
        self.assertIn("deadline_exceeded", str(error))


if __name__ == "__main__":
    unittest.main()
