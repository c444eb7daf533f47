# SPDX-License-Identifier: Apache-2.0
"""The stored graph with marks in its archive and its log (make.sh)."""

import json
import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def test_each_mark_still_decides_a_merge(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(12)
        for branch in "grant", "tagged", "down", "deposit":
            refused = self.write("merge", "g", branch, status=4)
            self.assertEqual(refused["code"], "merge_conflicts", branch)
        for branch in "counter", "late":
            self.write("merge", "g", branch)
        text = "MATCH (t:Topic), (p:Person) RETURN [t.n, p.main, p.joined, p.late] AS seen"
        self.assertEqual(json.loads(self.braid("query", "g", "-e", text, "--json"))["rows"],
                         [{"seen": [1, 1, 1, 1]}])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
