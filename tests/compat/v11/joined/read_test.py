# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a join, independent approvals and a closed request (make.sh)."""

import json
import pathlib
import unittest

import kv_test

BLAME = ("MATCH (p {name: 'Ann'}) CALL history.blame(p) YIELD property, actor "
         "WHERE property = 'agent' RETURN actor, elementId(p) AS id")


class Stored(kv_test.StoredGraph):
    def test_the_branch_merges(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(11)
        joined, closed = (json.loads(self.braid("request", "show", "g", n, "--json")) for n in "12")
        self.assertEqual((closed["ended_by"], closed["changes"][0]["type"]), ("ada", "Spare"))
        named = ("g", "1", "--commit", joined["commit"])
        self.write("request", "approve", *named, "--as", "ada", status=4)
        self.write("request", "approve", *named, "--as", "reviewer")
        self.write("request", "merge", *named)
        self.assertEqual(self.column("actor", "query", "g", "-e", BLAME), ["agent"])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
