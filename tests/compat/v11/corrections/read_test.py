# SPDX-License-Identifier: Apache-2.0
"""The open branches of a graph without marks (make.sh) merge as those of a new one would."""

import json
import pathlib
import unittest

import kv_test

BOB = "MATCH (p:Person) RETURN [p.main, p.joined, p.late] AS seen"


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def assert_merges(self):
        refused = json.loads(
            self.braid("merge", "g", "grant", "--json", "--accept-clock", status=4))
        self.assertEqual(refused["code"], "merge_conflicts")
        for branch in "counter", "late":
            self.write("merge", "g", branch)
        self.assertEqual(self.column("n", "query", "g", "-e", "MATCH (t:Topic) RETURN t.n AS n"),
                         [1])
        self.assertEqual(self.column("seen", "query", "g", "-e", BOB), [[1, 1, 1]])
        self.assert_format()
        self.assert_verifies()

    def test_the_branches_merge(self):
        self.braid("merge", "g", "counter", "--dry-run")
        self.assert_format(11)
        self.assert_merges()

    def test_they_merge_alike_after_expiry(self):
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.remove("state")
        self.assert_merges()


if __name__ == "__main__":
    unittest.main()
