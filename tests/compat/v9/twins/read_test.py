# SPDX-License-Identifier: Apache-2.0
"""Rows that MERGE doubled before it derived ids (make.sh) can be joined."""

import json
import pathlib
import unittest

import kv_test

BLAME = ("MATCH (p {name: 'Ann'}) CALL history.blame(p) YIELD property, actor "
         "WHERE property = 'agent' RETURN actor, elementId(p) AS id")


class Stored(kv_test.StoredGraph):
    def test_the_branch_merges(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(9)
        first = json.loads(self.braid("request", "show", "g", "1", "--json"))["commit"]
        self.write("branch", "join", "g", "agent", "--edges", "--as", "ada")
        self.assert_format()
        self.write("branch", "merge", "g", "agent")
        self.write("mutate", "g", "--branch", "agent", "-e", "MERGE (p {name: 'Ann'}) SET p.n = 2")
        self.write("branch", "merge", "g", "agent")
        self.assertEqual(self.column("v", "query", "g", "-e", "MATCH (p {name: 'Ann'}) RETURN "
                                     "[p.main, p.agent, p.n, COUNT { (p)--() }] AS v"),
                         [[1, 1, 2, 3]])
        self.assertEqual(self.column("actor", "query", "g", "-e", BLAME), ["agent"])
        self.write("erase", "g", "--yes", "--node", "Person",
                   *self.column("id", "query", "g", "-e", BLAME))
        self.assertEqual(self.column("v", "query", "g", "--at", first, "-e",
                                     "MATCH (p) RETURN p.name AS v"), ["Bob"])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
