# SPDX-License-Identifier: Apache-2.0
"""Kills cleanup before each of its syncs, renames and deletions."""

import unittest

from graph_case import node
from kill_case import KillCase
from tiers import extended, sized
from truncation_case import secret

KEY, MAIL, VALUE = map(secret, range(3))


class Kills(KillCase):
    def kill_at_each_step(self, is_truncated):
        self.create(rows=[node(KEY, email=MAIL), node("a", age=1)])
        self.kv("put", "k", VALUE)
        if is_truncated:
            self.clean()
        self.kv("put", "k", "new")
        self.delete("main", KEY)
        self.put("main", node("a", age=2))
        self.braid("optimize --checkpoint")

        def check():
            self.assertEqual(self.people(), {"a": {"age": 2}})
            self.assertEqual(self.entries(), {"k": "new"})

        self.check_each_kill(check, parity=is_truncated)

    def check_each_kill(self, check, parity):
        """The state store is lost too if the number of the step has this parity."""
        kills, every = 0, sized(5, 1)
        for kind, number, was_killed in self.each_kill(("sync", "rename", "unlink"),
                                                       "cleanup --keep 1 --yes", every=every):
            with self.subTest(graph=self.graph_count, kind=kind, number=number):
                kills += was_killed
                if number % 2 == parity:
                    self.drop_state()
                self.verify()
                self.clean()
                self.assertEqual(self.holders(KEY, MAIL, VALUE), {})
                self.drop_state()
                check()
        self.assertGreater(kills, 25 // every)

    def test_nothing_is_lost_and_the_next_cleanup_finishes(self):
        for is_truncated in sized([True], [False, True]):
            self.kill_at_each_step(is_truncated)

    @extended
    def test_merged_values_keep_their_authors(self):
        first = self.create(rows=[node("a")], branches=["side"])
        aged = self.put("side", node("a", age=1))
        moved = self.put("side", node("a", age=1, city="Oslo"))
        self.merge("side --delete-branch")

        def check():
            rows = self.json("blame --node Person a")["rows"]
            self.assertEqual({row["property"]: row["commit"] for row in rows},
                             {"name": first, "age": aged, "city": moved})
            self.refused("history_reclaimed", f"export --at {aged}")

        self.check_each_kill(check, parity=0)

    @extended
    def test_a_packing_loses_no_version(self):
        first = self.create(rows=[node("a")])
        self.clean()
        self.braid("mutate -e", "UNWIND range(1, 520) AS n CALL (n) "
                   "{ MATCH (p:Person) SET p.age = n } IN TRANSACTIONS OF 1 ROW")
        for kind, number, _ in self.each_kill(("sync", "rename", "unlink"), "cleanup", every=2):
            with self.subTest(kind=kind, number=number):
                if number % 4 == 1:
                    self.drop_state()
                self.braid("cleanup")
                self.assertEqual(len(list(self.graph.glob("archive/*.image"))), 2)
                self.assertEqual(self.values("age", "--at main~20"), {"a": 500})
                self.assertEqual(self.people(f"--at {first}"), {"a": {}})
                self.verify()

    @extended
    def test_tagged_versions_stay_while_those_between_expire(self):
        self.create(rows=[node(KEY), *(node(name, email=name) for name in "abcdef")])
        self.braid("optimize")
        self.delete("main", KEY)
        self.put("main", node("a", age=1))
        self.braid("tag create v1")
        self.braid("branch create side")
        self.put("side", node("a", email=VALUE))
        self.put("side", node("a", email="side"))
        self.braid("tag create v2 --at side")
        self.braid("branch delete side --yes")
        between = self.put("main", node("b", email=MAIL))
        self.delete("main", "b")
        self.braid("optimize")
        emails = {name: name for name in "abcdef"}

        def check():
            self.assertEqual(self.values("email", "--at v1"), emails)
            self.assertEqual(self.values("email", "--at v2"), emails | {"a": "side"})
            self.assertEqual(self.values("email"), {name: name for name in "acdef"})
            self.refused("history_reclaimed", f"export --at {between}")

        self.check_each_kill(check, parity=1)


if __name__ == "__main__":
    unittest.main()
