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
        self.assertEqual(outcomes, {(True, 1, 9), (False, 1, 9)})

    def propose_twin(self):
        self.create("node P { name: String @unique }", (), ["draft"])
        for branch in ("main", "draft"):
            self.braid(f"mutate --branch {branch} -e", "CREATE (:P {name: 'Ann'})")
        self.braid("request open draft --title t --as agent")

    def test_a_join_and_an_independent_protection_come_after_their_format(self):
        for command in ("branch join draft --key k", "branch protect main --independent --key k"):
            self.graph = command.split()[1]
            self.propose_twin()
            outcomes = {(self.format(), self.json(command)["replayed"])
                        for _ in self.each_kill(("pwrite", "sync"), command)}
            self.assertEqual(outcomes, {(9, False), (11, False), (11, True)})

    def test_no_deletion_leaves_a_request_without_its_ending(self):
        self.propose_twin()
        command = "branch delete draft --yes --key k --as ada"
        for _ in self.each_kill(("pwrite", "sync"), command):
            self.braid(command)
            shown = self.json("request show 1")
            self.assertEqual((shown["ended_by"], len(shown["commits"])), ("ada", 1))


if __name__ == "__main__":
    unittest.main()
