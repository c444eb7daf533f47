# SPDX-License-Identifier: Apache-2.0
"""The stored graph with declarations, points, a default and a conversion (make.sh) still works."""

import pathlib
import unittest

import kv_test

BRANCHES = ("main", "typed")


class OpenGraph(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def values(self, revision, text):
        return self.column("x", "query", "g", "--at", revision, "--lang", "cypher", "-e", text)

    def assert_violates(self, name, branch, text):
        error = self.write("mutate", "g", "--branch", branch, "-e", text, status=1)
        self.assertEqual(error["details"]["name"], name)

    def test_constraints_hold(self):
        self.assert_format(8)
        for branch in BRANCHES:
            self.assert_violates("code", branch, "CREATE (:Town {code: 1, Name: ''})")
            self.assert_violates("km once", branch,
                                 "MATCH (t:Town {code: 2}) CREATE (t)-[:road {km: 7}]->(t)")
        self.assert_violates("named", "main", "CREATE (:Town {code: 3})")
        self.assert_violates("typed", "main", "CREATE (:Town {code: 3, Name: 3})")
        self.assert_violates("at", "main", "CREATE (:Pin {at: point({x: 1, y: 2})})")
        self.assert_verifies()

    def test_indexes_answer(self):
        for branch in BRANCHES:
            for call in ("fulltext.queryNodes('f', 'mill')", "vector.queryNodes('v', 1, [9, 1])"):
                self.assertEqual(
                    self.values(branch, f"CALL db.index.{call} YIELD node RETURN node.code AS x"),
                    [1])

    def test_points_are_read(self):
        self.assertEqual(
            self.values("main", "MATCH (p:Pin) RETURN [p.at.x, p.at.y, p.at.srid] AS x ORDER BY x"),
            [[1, 2, 7203], [3, 4, 4979]])

    def test_the_default_applies_from_the_conversion_on(self):
        self.write("mutate", "g", "--branch", "typed", "-e", "CREATE (:Town {code: 3, Name: ''})")
        sizes = "MATCH (t:Town) RETURN coalesce(t.size, 0) AS x"
        self.assertEqual(self.values("typed", sizes), [10, 10, 10])
        self.assertEqual(self.values("typed~2", sizes), [0, 0])


if __name__ == "__main__":
    unittest.main()
