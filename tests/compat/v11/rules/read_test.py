# SPDX-License-Identifier: Apache-2.0
"""The stored graph with merge rules and derived ids (make.sh) still merges by them."""

import pathlib
import unittest

import kv_test


class Rules(kv_test.StoredGraph):
    def test_a_new_merge_finds_the_stored_rows(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(11)
        self.write("mutate", "g", "-e", "MERGE (p:Page {n: 1})-[r:LINKS]->(:Page {n: 2}) "
                   "SET p.hits = 2, p.first = 2, p.last = 2, r.by = ['b']")
        self.write("branch", "merge", "g", "agent")
        self.assertEqual(self.column("v", "query", "g", "-e", "MATCH (p)-[r]->() "
                                     "RETURN [p.hits, p.first, p.last, r.by] AS v"),
                         [[7, 2, 5, ["a", "b"]]])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
