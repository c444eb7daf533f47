# SPDX-License-Identifier: Apache-2.0
"""The stored graph with an objection, a pick, a folded edge, an erasure and row rules (make.sh)."""

import json
import pathlib
import subprocess
import tarfile
import time
import unittest
import urllib.request

import kv_test

HERE = pathlib.Path(__file__).parent
POLICY = {"version": 1, "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
          "row_rules": [{"actors": "*", "type": "Doc", "where": "row.owner = $actor"}]}


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(HERE / "graph.tar.gz")
        self.write("optimize", "g")  # it accepts the clock

    def values(self, query, *more, graph="g"):
        return self.column("v", "query", graph, *more, "-e", query)

    def request(self, number):
        return json.loads(self.braid("request", "show", "g", str(number), "--json"))

    def test_the_queue_refers_the_pick_of_a_rejected_commit(self):
        self.write("request", "open", "g", "picked", "--title", "Again", "--as", "agent")
        self.assertEqual(self.request(3)["queue_reason"], "rejected")
        self.assert_verifies()

    def test_a_revert_finds_the_pick_of_a_commit(self):
        [commit] = self.column("commit", "log", "g", "--branch", "draft", "--limit", "1")
        self.write("revert", "g", commit, "--branch", "picked")
        self.assertEqual(self.values("MATCH (c:Counter) RETURN c.hits AS v", "--branch", "picked"),
                         [1])

    def test_a_folded_edge_stays_while_one_document_states_it(self):
        self.write("revert", "g", "--purpose", "a.pdf", "--branch", "draft")
        self.assertEqual(self.values("MATCH (:Firm)-[r]->(:Town) RETURN type(r) AS v",
                                     "--branch", "draft"), ["IN"])

    def test_the_erasure_reaches_the_clone(self):
        with tarfile.open(HERE / "clone.tar.gz") as stored:
            stored.extractall(self.folder)
        people = "MATCH (n) WHERE n.diagnosis IS NOT NULL RETURN n.name AS v"
        self.assertEqual(self.values(people, graph="copies/clone"), ["Bob"])
        self.write("pull", "copies/clone", "--origin", "g")
        self.assertEqual(self.values(people, graph="copies/clone"), [])

    def test_only_a_server_merges_the_restricted_request_and_the_tag_keeps_its_rows(self):
        self.assertEqual(self.request(2)["state"], "open")
        token = self.braid("identity", "add-token", "ids.yaml", "--actor", "ann").decode().strip()
        (self.folder / "policy.json").write_text(json.dumps(POLICY))
        server = self.enterContext(subprocess.Popen(
            [kv_test.BRAID, "serve", "g", "--identities", "ids.yaml", "--policy", "policy.json",
             "--listen", "127.0.0.1:0", "--json"],
            cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        self.addCleanup(server.kill)
        url = json.loads(server.stdout.readline())["url"]

        def run(command, **fields):
            request = urllib.request.Request(
                f"{url}/graphs/g/commands/{command}", json.dumps(fields).encode(),
                {"Authorization": f"Bearer {token}"})
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(request, timeout=120) as response:
                return json.load(response)

        documents = "MATCH (d:Doc) RETURN d.id AS v ORDER BY v"
        self.assertEqual(run("query", query=documents, at="audit")["rows"], [{"v": 1}, {"v": 2}])
        deadline = time.monotonic() + 120
        while run("request/show", request=2)["state"] == "open" and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(run("query", query=documents)["rows"], [{"v": 2}, {"v": 3}])


if __name__ == "__main__":
    unittest.main()
