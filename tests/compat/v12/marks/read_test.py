# SPDX-License-Identifier: Apache-2.0
"""The stored graph with marks in its archive and its log (make.sh)."""

import json
import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def test_each_mark_still_decides_a_merge(self):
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

    def test_a_confirmed_value_conflicts_under_a_later_rule(self):
        self.write("mutate", "g", "-e",
                   "CREATE CONSTRAINT FOR (d:Door) REQUIRE d.seen MERGES BY GREATEST")
        result = json.loads(self.braid("merge", "g", "opened", "--strategy", "ours", "--json",
                                       "--accept-clock"))
        self.assertEqual([conflict["property"] for conflict in result["conflicts"]], ["state"])
        text = "MATCH (d:Door) RETURN [d.state, d.seen] AS door"
        self.assertEqual(self.column("door", "query", "g", "-e", text), [["shut", 3]])

    def test_a_merged_undo_keeps_the_row_of_another_agent(self):
        text = "MATCH (f:Firm) RETURN f.name AS name"
        self.assertEqual(self.column("name", "query", "g", "-e", text), [])
        self.write("merge", "g", "bob")
        self.assertEqual(self.column("name", "query", "g", "-e", text), ["Alder"])
        self.assert_verifies()

    def test_deleting_a_target_ends_its_request(self):
        for number, target in ("1", "archived"), ("2", "logged"):
            self.assertEqual(self.column("target", "request", "list", "g")[-1], target)
            self.write("branch", "delete", "g", target, "--yes", "--as", "bea")
            shown = json.loads(self.braid("request", "show", "g", number, "--json"))
            self.assertEqual((shown["state"], shown["ended_by"], len(shown["commits"])),
                             ("closed", "bea", 1))
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
