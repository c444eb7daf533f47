# SPDX-License-Identifier: Apache-2.0
"""Kills while the format rises, an approval moves, or a deletion closes a request."""

import unittest

from graph_case import node
from kill_case import KillCase
from returned_rows_test import RowsCase

RULE = "CREATE CONSTRAINT ages FOR (p:Person) REQUIRE p.age MERGES BY SUM"


class Kills(RowsCase, KillCase):
    def test_no_rule_is_stored_in_an_older_format(self):
        self.create()
        outcomes = set()
        for _ in self.each_kill(("pwrite", "sync"), "mutate --key k -e", RULE):
            outcomes.add((self.format(), self.write(RULE)["replayed"]))
        self.assertEqual(outcomes, {(1, False), (11, False), (11, True)})

    def test_an_approval_moves_with_the_update_or_not_at_all(self):
        self.create(branches=["draft"])
        head = self.put("draft", node("Eve"))
        self.put("main", node("Fay"))
        self.braid("request open draft --title t --as agent")
        self.braid(f"request approve 1 --commit {head} --as reviewer")
        outcomes = set()
        for _ in self.each_kill(("pwrite", "sync"), "request update 1 --as agent"):
            self.put("main", node("Gil"))  # recovers the log
            shown = self.json("request show 1")
            outcomes.add((shown["commit"] == head, shown["approvals"], self.format()))
        self.assertEqual(outcomes, {(True, 1, 12), (False, 1, 12)})

    def propose_twin(self):
        self.create("node P { name: String @unique }", (), ["draft"])
        for branch in ("main", "draft"):
            self.braid(f"mutate --branch {branch} -e", "CREATE (:P {name: 'Ann'})")
        self.braid("request open draft --title t --as agent")

    def formats_and_replays(self, command):
        return {(self.format(), self.json(command)["replayed"])
                for _ in self.each_kill(("pwrite", "sync"), command)}

    def test_a_join_is_replayed_after_a_kill(self):
        self.propose_twin()
        self.assertEqual(self.formats_and_replays("branch join draft --key k"),
                         {(12, False), (12, True)})

    def test_an_independent_protection_comes_after_its_format(self):
        self.create()
        self.braid("branch protect main")
        self.assertEqual(self.formats_and_replays("branch protect main --independent --key k"),
                         {(9, False), (11, False), (11, True)})

    def test_no_deletion_leaves_a_request_without_its_ending(self):
        self.propose_twin()
        command = "branch delete draft --yes --key k --as ada"
        for _ in self.each_kill(("pwrite", "sync"), command):
            self.braid(command)
            shown = self.json("request show 1")
            self.assertEqual((shown["ended_by"], len(shown["commits"])), ("ada", 1))


if __name__ == "__main__":
    unittest.main()
