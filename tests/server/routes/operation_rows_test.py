# SPDX-License-Identifier: Apache-2.0
"""A mutation that commits with a domain operation returns its rows, also to a retry."""

import concurrent.futures
import unittest

from api_case import ApiCase, cypher
from policy_binding_test import EVERYTHING, PolicyCase, own_rows, rule
from returned_rows_test import BIRTHDAY, EDIT, keyed

PUBLISH = [{"op": "broker.publish", "queue": "mail", "body": "thanks"}]


class Rows(ApiCase):
    def commit(self, text, key, **more):
        return self.post("transaction", cypher(text, operations=PUBLISH, **more),
                         headers=keyed(key))

    def test_concurrent_writes_and_their_retries(self):
        self.create()
        self.serve()
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            first = list(pool.map(lambda key: self.commit(BIRTHDAY, key)["rows"][0]["age"],
                                  (i // 2 for i in range(40))))
        self.assertEqual(sorted(first), sorted([*range(31, 51)] * 2))
        self.server.kill()
        self.braid("optimize --all")
        self.braid("cleanup")
        self.serve()
        self.assertEqual([self.commit(BIRTHDAY, key)["rows"][0]["age"] for key in range(20)],
                         first[::2])
        self.assertEqual(len(self.json("broker consume --queue mail --limit 99")["messages"]), 20)

    def test_a_mutation_that_changes_nothing_on_a_schemaless_branch(self):
        self.create("schemaless", [])
        self.braid("branch create side")
        self.serve()
        self.commit("CREATE (:Order {n: 7})", "new", branch="side")
        for text, rows in (("MERGE (o:Order {n: 7}) RETURN o.n AS n", [{"n": 7}]),
                           ("MATCH (o:Order {n: 8}) SET o.n = 9 RETURN o.n AS n", [])):
            for is_replay in False, True:
                body = self.commit(text, len(rows), branch="side")
                self.assertEqual((body["columns"], body["rows"], body["receipt"]["replayed"]),
                                 (["n"], rows, is_replay))

    def test_an_erasure_removes_the_rows(self):
        self.create()
        self.serve()
        self.commit(BIRTHDAY, "k")
        self.braid("erase --node Person Carol --yes")
        body = self.commit(BIRTHDAY, "k")
        self.assertEqual((body["rows_unavailable"], "rows" in body), (True, False))
        self.assertRegex(body["warnings"][0], "^rows_unavailable: ")

    def test_the_command_line_prints_the_rows_as_text(self):
        self.create()
        self.assertRegex(self.output("work submit --queue q --payload p -e", BIRTHDAY),
                         rb"(?s)^ age\n.*\b31\n.*\nversion: ")
        (self.folder / "file").write_text("hello")
        done = self.start("blob put file -e", BIRTHDAY)
        self.assertRegex(done.stdout, rb"\A[0-9a-f]{64}\n\Z")
        self.assertRegex(done.stderr, rb"(?s)^ age\n.*\b32\n")


class Access(PolicyCase):
    def commit(self, key):
        return self.post("transaction", cypher(EDIT, operations=PUBLISH), headers=keyed(key),
                         token="token-ann")

    def test_a_caller_that_may_not_read_commits_without_rows(self):
        self.launch(rules=[EVERYTHING, rule("blind", "read", "deny")])
        for is_replay in False, True:
            body = self.commit("k")
            self.assertEqual((body["receipt"]["nodes_updated"], body["receipt"]["replayed"],
                              "rows" in body, body["rows_unavailable"]),
                             (2, is_replay, False, True))

    def test_row_rules_limit_the_rows(self):
        self.launch(row_rules=own_rows())
        self.assertEqual([self.commit("k")["rows"] for _ in range(2)], [[{"slug": "of-ann"}]] * 2)


if __name__ == "__main__":
    unittest.main()
