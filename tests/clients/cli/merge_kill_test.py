# SPDX-License-Identifier: Apache-2.0
"""Kills while an approval moves, rows are joined, or a deletion closes a request."""

import unittest

from graph_case import node
from kill_case import KillCase
from returned_rows_test import RowsCase


class Kills(RowsCase, KillCase):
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
            outcomes.add((shown["commit"] == head, shown["approvals"]))
        self.assertEqual(outcomes, {(True, 1), (False, 1)})

    def propose_twin(self):
        self.create("node P { name: String @unique }", (), ["draft"])
        for branch in ("main", "draft"):
            self.braid(f"mutate --branch {branch} -e", "CREATE (:P {name: 'Ann'})")
        self.braid("request open draft --title t --as agent")

    def test_a_join_is_replayed_after_a_kill(self):
        self.propose_twin()
        command = "branch join draft --key k"
        replays = {self.json(command)["replayed"]
                   for _ in self.each_kill(("pwrite", "sync"), command)}
        self.assertEqual(replays, {False, True})

    def test_no_deletion_leaves_a_request_without_its_ending(self):
        self.propose_twin()
        command = "branch delete draft --yes --key k --as ada"
        for _ in self.each_kill(("pwrite", "sync"), command):
            self.braid(command)
            shown = self.json("request show 1")
            self.assertEqual((shown["ended_by"], len(shown["commits"])), ("ada", 1))


if __name__ == "__main__":
    unittest.main()
