# SPDX-License-Identifier: Apache-2.0
"""Which files LOAD CSV reads for a client, and row rules around batches and conversions."""

import concurrent.futures
import json
import os
import unittest

from server_case import ServerCase

READ = "LOAD CSV WITH HEADERS FROM $url AS row RETURN row.a AS a, file() AS file"


class Imports(ServerCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", [
            {"id": f"{labels[0]}-{owner}", "labels": labels, "data": {"owner": owner, "n": 0}}
            for labels in (["Note"], ["Draft", "Note"]) for owner in ("ann", "bob")])
        self.inside = self.folder / "import"
        self.inside.mkdir()
        (self.inside / "a.csv").write_text("a,b\ninside\n")
        (self.folder / "b.csv").write_text("a\noutside\n")

    def read(self, url, **options):
        return self.post("query", {"query": READ, "params": {"url": url}}, **options)

    def serve_rule(self, kind):
        policy = {"version": 1,
                  "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
                  "row_rules_exempt": [{"actor": "lead"}],
                  "row_rules": [{"id": "own", "actors": "*", "type": kind,
                                 "where": "row.owner = $actor"}]}
        self.serve("--identities", self.write_identities(ann={}, lead={}), "--import-dir",
                   self.inside, "--policy", self.write_file("policy.yaml", policy))

    def visible(self, **fields):
        body = {"query": "MATCH (n) RETURN id(n) AS id ORDER BY id", **fields}
        return [row["id"] for row in self.post("query", body, token="token-ann")["rows"]]

    def test_no_file_is_readable_by_default(self):
        self.environment["BRAID_IMPORT_DIR"] = str(self.folder)
        text = "LOAD CSV FROM 'b.csv' AS row "
        for tool, tail in (("query", "RETURN row"), ("mutate", "CREATE ({a: row})")):
            call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                    "params": {"name": tool, "arguments": {"query": text + tail}}}
            self.assertIn("no directory", self.braid("mcp", data=json.dumps(call) + "\n"))
        self.serve()
        self.read("b.csv", status=403)
        self.refused("denied", "mutate -e", text + "CREATE ()")

    def test_no_name_leads_out_of_the_directory(self):
        (self.inside / "link.csv").symlink_to(self.folder / "b.csv")
        (self.inside / "up").symlink_to(self.folder)
        os.mkfifo(self.inside / "pipe")
        self.serve("--import-dir", self.inside)
        answer = self.read("file:///a.csv")
        self.assertEqual(answer["rows"], [{"a": "inside", "file": "/a.csv"}])
        self.assertIn("fewer fields", answer["warnings"][0])
        for name in ("../b.csv", "%2e%2e%2fb.csv", "../absent", "link.csv", "up/b.csv", "pipe", ""):
            self.read("file:///" + name, status=403)
        self.read(f"file://{self.folder}/b.csv", status=404)
        self.read("file:///a.csv%00", status=400)
        body = {"query": READ, "params": {"url": self.server.url + "/healthz"}}
        self.assertEqual(self.request("POST", "query", body).json()["code"], "unsupported")

    def test_concurrent_batches_lose_no_update_and_apply_a_key_once(self):
        self.serve()
        body = {"query": "UNWIND range(1, 5) AS i MATCH (n) CALL (n) { SET n.n = n.n + 1 } "
                         "IN TRANSACTIONS OF 3 ROWS"}
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(lambda key: self.post("mutate", body, headers={"Idempotency-Key": key}),
                          "aabbcc"))
        self.assertEqual(self.query("MATCH (n) RETURN DISTINCT n.n"), [(15,)])

    def test_row_rules_bar_files_and_filter_batches(self):
        self.serve_rule("Note")
        self.read("a.csv", token="token-lead")
        self.read("a.csv", token="token-ann", status=403)
        self.post("commands/schema/propose", {}, token="token-ann", status=403)
        self.post("mutate", {"query": "MATCH (n) CALL (n) { DELETE n } IN TRANSACTIONS OF 1 ROW"},
                  token="token-ann")
        self.assertEqual(self.query("MATCH (n) RETURN n.owner"), [("bob",), ("bob",)])

    def test_a_rule_for_a_label_survives_the_conversion_and_a_rename(self):
        self.serve_rule("Note")
        schema = self.post("commands/schema/propose", {}, token="token-lead")["schema"]
        self.post("commands/schema/apply", {"schema": schema, "convert": True}, token="token-lead")
        for fields in ({}, {"snapshot": "HEAD~1"}):
            self.assertEqual(self.visible(**fields), ["Draft-ann", "Note-ann"])
        self.server.stop()
        self.apply(schema.replace("node Draft", 'node Sketch @rename_from("Draft")'))
        self.serve_rule("Sketch")
        self.assertEqual(self.visible(snapshot="HEAD~2"), ["Note-ann", "Note-bob"])


if __name__ == "__main__":
    unittest.main()
