# SPDX-License-Identifier: Apache-2.0
"""Kills while a merge rule raises the format, and while an update moves an approval."""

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


if __name__ == "__main__":
    unittest.main()
