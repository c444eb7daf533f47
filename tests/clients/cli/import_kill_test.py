# SPDX-License-Identifier: Apache-2.0
"""Kills a conversion and a statement with IN TRANSACTIONS before each write, sync and rename."""

import unittest

from kill_case import KillCase
from tiers import extended

ROWS = "MATCH (n:N) RETURN id(n), n.v ORDER BY id(n)"


class Kills(KillCase):
    def create_rows(self, text=""):
        self.create("schemaless", [{"id": str(i), "labels": ["N"], "data": {"v": 0, "text": text}}
                                   for i in range(6)])

    def kills(self, *command):
        return (name for name, _, was_killed
                in self.each_kill(("pwrite", "sync", "rename"), *command) if was_killed)

    @extended
    def test_a_conversion_is_atomic_and_a_retry_finishes_it(self):
        (self.folder / "s.pg").write_text("node N { v: I64  text: String }")
        command = "schema apply --convert --schema s.pg --key k"
        rows = [(str(i), 0) for i in range(6)]
        for text in ("in the log", "in a data file" * 20_000):
            self.create_rows(text)
            replays = set()
            for _ in self.kills(command):
                self.assertEqual(self.query(ROWS), rows)
                replays.add(self.json(command)["replayed"])
                self.assertEqual((self.query(ROWS), len(self.commits())), (rows, 2))
                self.verify()
            self.assertEqual(replays, {False, True})

    def test_batches_are_atomic_and_a_retry_applies_each_once(self):
        self.create_rows()
        command = ("mutate --key k -e", "MATCH (n) CALL (n) { SET n.v = n.v + 1 CREATE (:Copy) } "
                   "IN TRANSACTIONS OF 2 ROWS")
        sums = set()
        for _ in self.kills(*command):
            self.braid("optimize")
            sums.add(sum(v for _, v in self.query(ROWS)))
            self.braid(*command)
            self.assertEqual(self.query("MATCH (n) RETURN n.v, count(*) ORDER BY n.v"),
                             [(1, 6), (None, 6)])
            self.verify()
        self.assertEqual(sums, {0, 2, 4, 6})


if __name__ == "__main__":
    unittest.main()
