# SPDX-License-Identifier: Apache-2.0
"""A refresh is killed between its steps. It has one commit or none, and its retry completes it."""

import unittest

from kill_case import KillCase
from tiers import sized

CALLS = sized(("fdatasync",), ("pwrite", "sync"))
BEFORE = {"Alice": 31, "Bob": 40, "Carol": 50}
AFTER = {"Alice": 31, "Bob": 41, "Dan": 20}


class Refreshes(KillCase):
    def save(self, **ages):
        rows = "".join(f"{name},{age}\n" for name, age in ages.items())
        (self.folder / "people.csv").write_text("name,age\n" + rows)

    def ages(self):
        return {name: row["age"] for name, row in self.people().items()}

    def assert_kills_lose_nothing(self, first_mode):
        load = "load --data people.csv --type Person --yes --mode "
        self.create("node Person { name: String @key, age: I64? }", [])
        self.save(Alice=30, Bob=40, Carol=50)
        self.braid(load + first_mode)
        self.braid("mutate -e", "MATCH (p:Person {name: 'Alice'}) SET p.age = 31")
        self.save(Alice=30, Bob=41, Dan=20)
        commits, outcomes = len(self.commits()), set()
        for _ in self.each_kill(CALLS, load + "refresh --key k"):
            self.braid("cleanup")  # recovers the log
            has_committed = len(self.commits()) > commits
            outcomes.add(has_committed)
            self.assertEqual(self.ages(), AFTER if has_committed else BEFORE)
            self.assertEqual(self.json(load + "refresh --key k")["replayed"], has_committed)
            self.assertEqual((self.ages(), len(self.commits())), (AFTER, commits + 1))
            self.save(Alice=30, Bob=42)
            self.braid(load + "refresh")
            self.assertEqual(self.ages(), {"Alice": 31, "Bob": 42})
            self.verify()
            self.save(Alice=30, Bob=41, Dan=20)
        self.assertEqual(outcomes, {False, True})

    def test_the_first_refresh(self):
        self.assert_kills_lose_nothing("append")

    def test_a_later_refresh(self):
        self.assert_kills_lose_nothing("refresh")

    def test_a_killed_cleanup_keeps_the_version_of_a_load(self):
        self.create("node Person { name: String @key, age: I64? }", [])
        self.save(Alice=30, Bob=40, Carol=50)
        self.braid("load --data people.csv --type Person")
        self.braid("mutate -e", "MATCH (p:Person {name: 'Alice'}) SET p.age = 31")
        self.save(Alice=30, Bob=41, Dan=20)
        for _ in self.each_kill(CALLS, "cleanup --keep 1 --yes"):
            self.braid("cleanup --keep 1 --yes")
            self.braid("refresh")
            self.assertEqual(self.ages(), AFTER)
            self.verify()

    def test_a_changed_source_has_its_old_or_its_new_location(self):
        self.create("node Person { name: String @key, age: I64? }", [])
        self.save(Alice=31, Bob=40, Carol=50)
        self.braid("load --data people.csv --type Person")
        (self.folder / "staff.csv").write_text("name,age\nAlice,31\nBob,41\nDan,20\n")
        commits, outcomes = len(self.commits()), set()
        for _ in self.each_kill(CALLS, "source set people --location staff.csv"):
            self.braid("cleanup")  # recovers the log
            has_committed = len(self.commits()) > commits
            outcomes.add(has_committed)
            self.braid("refresh")
            self.assertEqual(self.ages(), AFTER if has_committed else BEFORE)
            self.verify()
        self.assertEqual(outcomes, {False, True})

    def test_a_killed_drop_keeps_the_versions_of_the_sources_that_stay(self):
        self.create("node Person { name: String @key, age: I64? }", [])
        self.save(Alice=30, Bob=40, Carol=50)
        (self.folder / "guests.csv").write_text("name,age\nGus,70\n")
        self.braid("load --type Person --data people.csv --data guests.csv")
        self.braid("mutate -e", "MATCH (p:Person {name: 'Alice'}) SET p.age = 31")
        self.save(Alice=30, Bob=41, Dan=20)
        for _ in self.each_kill(CALLS, "source drop guests"):
            self.braid("refresh")
            self.assertEqual(self.ages(), AFTER | {"Gus": 70})
            self.verify()


if __name__ == "__main__":
    unittest.main()
