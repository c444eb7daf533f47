# SPDX-License-Identifier: Apache-2.0
"""Kills erase before each of its syncs, renames and deletions."""

import collections
import unittest

from graph_case import edge, node
from kill_case import KillCase
from tiers import sized
from truncation_case import secret

KEY, MAIL, CITY = map(secret, range(3))
ERASE = f"erase --node Person {KEY} --yes"


class Kills(KillCase):
    def test_all_or_nothing_is_erased_and_a_rerun_or_cleanup_finishes(self):
        self.create(rows=[node(KEY, email=MAIL), node("a", age=1), edge("a", KEY)])
        self.braid(f'job submit --external worker --options {{"seed":"{KEY}"}}')
        self.braid("optimize --checkpoint")
        self.put("main", node(KEY, city=CITY), node("a", age=2))
        before = self.export()
        kills, every = collections.Counter(), sized(5, 1)
        for kind, number, was_killed in self.each_kill(("sync", "rename", "unlink"), ERASE,
                                                       every=every):
            with self.subTest(kind=kind, number=number):
                self.verify()
                rows = self.export()
                self.assertIn(rows, (before, [node("a", age=2)]))
                job = self.json("job status 1")
                self.assertEqual((job["state"], job["options"]["seed"]),
                                 ("submitted", KEY) if rows == before
                                 else ("cancelled", "[erased]"))
                kills[rows == before] += was_killed
                self.refused("not_found", "erase --node Person nobody --yes")
                is_finished = rows != before and not self.holders(KEY, MAIL, CITY)
                repeats = rows == before or (number % 3 == 0 and not is_finished)
                self.braid(ERASE if repeats else "cleanup")
                self.assertEqual(self.holders(KEY, MAIL, CITY), {})
                self.assertEqual(self.export("--at HEAD~1"), [node("a", age=1)])
        self.assertGreater(min(kills[True], kills[False]), 5 // every)


if __name__ == "__main__":
    unittest.main()
