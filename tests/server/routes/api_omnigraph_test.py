# SPDX-License-Identifier: Apache-2.0
"""Requests with OmniGraph's version header (docs/user/start/omnigraph.md)."""

import unittest

from api_case import ApiCase, gq, jsonl, records, url
from server_case import OMNIGRAPH

SCHEMA = """
node Person { name: String @key, age: I32?, seen: DateTime? }
node Cell { y: I32, x: I32, @key(y, x) }
edge At: Person -> Cell
"""
ROWS = [{"type": "Cell", "id": '["1","2"]', "data": {"y": 2, "x": 1}},
        {"type": "Person", "id": "ann",
         "data": {"name": "ann", "age": 5, "seen": "2024-01-01T12:00:00"}},
        {"type": "Person", "id": "bob", "data": {"name": "bob", "seen": "2024-01-01T12:34:56.789"}},
        {"edge": "At", "id": "e", "from": "ann", "to": '["1","2"]', "data": {}}]
PEOPLE = {
    "query": "query all() { match { $p: Person } return { $p.age, $p.seen } order { $p.name } }"}


class OmniGraph(ApiCase):
    version_header = OMNIGRAPH

    def setUp(self):
        super().setUp()
        self.create(SCHEMA, rows=[], branches=["empty"])
        self.serve()
        loaded = self.post("load/ndjson", jsonl(*ROWS),
                           headers={"Content-Type": "application/x-ndjson"})
        self.first = loaded["commit"]["graph_commit_id"]

    def test_results(self):
        self.assertEqual(self.post("query", PEOPLE | {"params": {"unused": 1}}), {
            "query_name": "all", "target": {"branch": "main"}, "graph_commit_id": self.first,
            "row_count": 2, "columns": ["p.age", "p.seen"],
            "rows": [{"p.age": 5, "p.seen": "2024-01-01T12:00:00"},
                     {"p.seen": "2024-01-01T12:34:56.789"}]})
        totals = {"query": gq("match { $p: Person } return { count($p), sum($p.age) as total }")}
        self.assertIn(b'[{"p":2,"total":5.0}]', self.request("POST", "query", totals).body)

    def test_exports_and_changes_have_its_ids(self):
        self.assertEqual(records(self.request("POST", "export", {}).body), ROWS)
        changes = self.get(f"commits/{self.first}/changes")["changes"]
        self.assertEqual([(each["id"], each["after"]["properties"]) for each in changes],
                         [(row["id"], row["data"]) for row in ROWS])
        self.assertEqual(changes[-1]["after"]["endpoints"], {"from": "ann", "to": '["1","2"]'})

    def test_insert_and_merge_load_replace_the_row(self):
        done = self.post("mutate",
                         {"query": 'query put() { insert Person { name: "ann", age: 6 } }',
                                    "params": {"unused": 1}})
        self.assertEqual(set(done), {"branch", "query_name", "affected_nodes", "affected_edges",
                                     "actor_id", "commit"})
        self.assertEqual(done["commit"]["parent_commit_id"], self.first)
        self.post("load", {"data": jsonl({"type": "Person", "data": {"name": "bob"}})})
        self.assertEqual(self.post("query", PEOPLE)["rows"], [{"p.age": 6}, {}])

    def test_a_merge_compares_whole_rows(self):
        created = self.post("mutate", {"query": "branch create side"})
        self.assertEqual(created["outcome"]["kind"], "created")
        self.write('update Person set { age: 6 } where name = "ann"')
        self.write('update Person set { seen: null } where name = "ann"', branch="side")
        refused = self.post("branches/merge", {"source": "side"}, status=409)
        self.assertEqual([(each["kind"], each["entity_id"]) for each in refused["merge_conflicts"]],
                         [("divergent_update", "ann")])
        self.post("mutate", {"query": "branch merge side"}, status=409)
        self.version_header = None
        self.assertEqual(self.post("branches/merge", {"source": "side"})["outcome"], "merged")

    def test_a_failed_deletion_leaves_the_merge_a_success(self):
        done = self.post("branches/merge",
                         {"source": "main", "target": "empty", "delete_branch": True})
        self.assertEqual((done["outcome"], done["branch_deleted"]), ("fast_forward", False))

    def test_conditional_route(self):
        for branch in ("main", "empty"):
            head = self.post("query", PEOPLE | {"branch": branch})["graph_commit_id"]
            body = {"query": gq('insert Person { name: "cy" }'), "branch": branch}
            headers = {"Omnigraph-If-Graph-Commit": head}
            self.post("mutate", body, headers=headers, status=400)
            self.post("mutate/if-graph-commit", body, status=400)
            self.post("mutate/if-graph-commit", body, headers=headers)
            refused = self.post("mutate/if-graph-commit", body, headers=headers, status=412)
            self.assertEqual(refused["precondition_failure"]["expected"], head)

    def test_error_details(self):
        for row, kind, name in [(ROWS[1], "node", "Person"), (ROWS[3], "edge", "At")]:
            refused = self.post("load", {"data": jsonl(row), "mode": "append"}, status=409)
            self.assertEqual(refused["key_conflict"],
                             {"entity_kind": kind, "type_name": name, "entity_id": row["id"]})
        refused = self.post("query", {"query": gq("match {\n$p: Nope } return { $p }")}, status=400)
        self.assertEqual(refused["diagnostic"]["position"]["line"], 2)
        self.assertRegex(refused["diagnostic"]["code"], r"^T\d+$")

    def test_the_feed_stops_at_a_schema_change_and_at_a_gap(self):
        self.server.stop()
        commit = self.apply(SCHEMA + "node New { name: String @key }")["commit"]
        self.serve()
        page = self.get("changes?start=beginning")
        refused = self.get(url("changes", page_token=page["next_page_token"]), status=409)
        self.assertEqual(refused["change_diff_refusal"],
                         {"reason": "schema_boundary", "graph_commit_id": commit})
        self.call("DELETE", "branches/empty")
        for age in range(3):
            self.write(f'insert Person {{ name: "bob", age: {age} }}')
        self.server.stop()
        self.expire()
        self.serve()
        gap = self.get("changes?start=beginning", status=410)["change_feed_gap"]
        self.assertEqual(gap["first_unreadable_commit_id"], self.first)


if __name__ == "__main__":
    unittest.main()
