# SPDX-License-Identifier: Apache-2.0
"""Commands that share their logic with an endpoint, on a directory and through a server."""

import hashlib
import unittest

from api_case import ApiCase, url
from graph_case import node

DOCS = """node Doc { name: String @key, year: I32, body: String, v: Vector(2), file: Blob? }
node Tag { name: String @key, words: [String]? }"""


class OnDirectory(ApiCase):
    def setUp(self):
        super().setUp()
        self.first = self.create(DOCS, [node("a", "Doc", year=1, body="graph graph", v=[1, 0]),
                                        node("b", "Doc", year=2, body="graph bread", v=[0, 1]),
                                        node("c", "Doc", year=2, body="bread", v=[0, 2])], ["side"])

    def test_search(self):
        text, vector = "--text-property body --text graphs", "--vector-property v --vector [0,1.1]"
        for options, names in [(text, "ab"), (vector, "bca"), (f"{text} {vector}", "bac"),
                               (text + ' --where {"year":2} --limit 1', "b"),
                               ("--text-property body --text brea --mode prefix", "cb"),
                               (vector + " --distance dot --properties name --exact", "cba")]:
            rows = self.json(f"search Doc {options}")["rows"]
            self.assertEqual("".join(row["node"]["name"] for row in rows), names, options)
        for options in ("", text + " --limit 0", text + " --where [1]", text + " --width 64",
                        "--vector-property v --vector 1,2"):
            self.refused("usage", f"search Doc {options}")

    def test_count_and_merge_base(self):
        side = self.put("side", node("t", "Tag"))
        main = self.put("main", node("u", "Tag"), node("v", "Tag"))
        for options, tags in [("", 2), ("--branch side", 1), ("--at main~1", 0)]:
            self.assertEqual(self.json(f"count {options}")["rows"],
                             [{"kind": "node", "type": "Doc", "count": 3},
                              {"kind": "node", "type": "Tag", "count": tags}])
        self.assertEqual(self.json("branch merge-base side"),
                         {"base": self.first, "source": side, "target": main})
        self.assertEqual(self.json(f"branch merge-base {self.first} --into side")["target"], side)

    def test_a_blob_property_is_described_and_cleared(self):
        self.braid("blob put-property node Doc a file -", data="bytes")
        described = {"digest": hashlib.sha256(b"bytes").hexdigest(), "size_bytes": 5}
        self.assertEqual(self.json("blob stat-property node Doc a file"), described)
        self.assertEqual(self.json("blob clear-property node Doc a file")["nodes_updated"], 1)
        self.refused("not_found", "blob stat-property node Doc a file")
        self.assertEqual(self.json("blob stat-property node Doc a file --at HEAD~1"), described)

    def test_the_audit_is_not_filtered_by_a_generated_key(self):
        self.assertEqual([row["commit"] for row in self.json("projection audit")["rows"]],
                         [self.first, None])


class Served(OnDirectory):
    def setUp(self):
        super().setUp()
        self.serve()

    def test_the_audit_is_not_filtered_by_the_header_of_a_write(self):
        done = self.post("commands/projection/audit", {}, headers={"Idempotency-Key": "k"})
        self.assertEqual(len(done["rows"]), 2)

    def test_a_search_takes_json_values(self):
        search = {"type": "Doc", "vector_property": "v", "vector": [0, 1.1], "where": {"year": 2}}
        rows = self.post("commands/search", search)["rows"]
        self.assertEqual([row["node"]["name"] for row in rows], ["b", "c"])
        self.post("commands/search", search | {"where": 2}, status=400)

    def test_the_settings_of_a_loaded_file(self):
        path = url("load/file", type="Tag", format="csv", delimiter="|", list_delimiter="\n",
                   header="false", columns=["a,b", "words", "junk"], rename="a,b=name", skip="junk",
                   date_order="detect", time_unit="default", null="NA")
        headers = {"Content-Type": "application/octet-stream"}
        self.post(path, b't|"x\ny"|1\nu|NA|2\n', headers=headers)
        self.assertEqual(self.rows("MATCH (t:Tag) RETURN t.name, t.words ORDER BY t.name"),
                         [("t", ["x", "y"]), ("u", None)])
        refused = self.post("load/file?type=Tag&delimiter=ab", b"x", headers=headers, status=400)
        self.assertIn("delimiter: specify", refused["error"])


class UnderPolicy(ApiCase):
    def test_access_lists_what_the_policy_allows(self):
        self.create(branches=["side"])
        self.assertIn("admin", self.json("access")["graph_wide"])
        rule = {"actors": {"group": "agents"}, "actions": ["read", "change"],
                "branch_scope": "unprotected"}
        policy = self.write_file("policy.yaml", {
            "version": 1, "groups": {"agents": ["ann"]}, "protected_branches": ["main"],
            "rules": [{"id": "own", "allow": rule}]})
        self.serve("--policy", policy, "--identities", self.write_identities(ann={}))
        self.graph = f"{self.server.url}/graphs/{self.graph.name}"
        self.environment["BRAID_TOKEN"] = "token-ann"
        self.assertEqual(self.json("access --branch side"),
                         {"actor": "ann", "graph_wide": [], "actions": ["read", "change"]})
        self.refused("denied", "access")

    def test_a_served_job_is_published_with_the_rights_of_its_caller(self):
        self.create("node Doc { name: String @key, score: F64? }", [node("a", "Doc")])
        self.braid("job submit --external scorer --type Doc --write score")
        self.braid("job claim 1 --lease 1h")
        actions = ["read", "domain_read", "domain_change"]
        policy = self.write_file("policy.yaml", {"version": 1, "rules": [
            {"id": actor, "allow": {"actors": {"actor": actor}, "actions": allowed}}
            for actor, allowed in (("ann", [*actions, "change"]), ("bob", actions))]})
        self.serve("--policy", policy, "--identities", self.write_identities(ann={}, bob={}))
        statement, table = "MATCH (d:Doc) SET d.score = 0.5", "id,score\na,0.5\n"
        for result in ({"query": statement}, {"data": table}):
            self.post("commands/job/publish", {"job": 1, "token": 1} | result, token="token-bob",
                      status=403)

        self.graph = f"{self.server.url}/graphs/{self.graph.name}"
        publish = "job publish 1 --token 1"
        scores = ("query -e", "MATCH (d:Doc) RETURN d.score AS s")
        self.environment["BRAID_TOKEN"] = "token-bob"
        self.refused("denied", publish, "-e", statement)
        self.refused("denied", publish, "--data", "-", data=table)
        self.assertEqual(self.json(*scores)["rows"], [{"s": None}])
        self.environment["BRAID_TOKEN"] = "token-ann"
        self.braid(publish, "--file", "-", data=statement)
        self.assertEqual(self.json(*scores)["rows"], [{"s": 0.5}])
        self.assertEqual(self.json("log --limit 1")["rows"][0]["actor"], "ann")


if __name__ == "__main__":
    unittest.main()
