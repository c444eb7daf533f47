# SPDX-License-Identifier: Apache-2.0
"""A retry returns the rows of its write, until an erasure or cleanup removes them."""

import json
import unittest

from graph_case import BRAID, node
from kill_case import KillCase
from truncation_case import TruncationCase, secret

BIRTHDAY = "MATCH (p:Person {name: 'Alice'}) SET p.age = p.age + 1 RETURN p.age AS age"
SECRET = secret(1)
# The graph never has the returned value, so only the stored rows can hold it.
REVEAL = f"MATCH (p:Person {{name: 'Bob'}}) SET p.age = 1 RETURN '{SECRET}' AS text"


class RowsCase(TruncationCase):
    def write(self, text, key="k", *more):
        return self.json(f"mutate --key {key} -e", text, *more)

    def assert_replays(self, text, rows, key="k", *more):
        again = self.write(text, key, *more)
        self.assertEqual((again["replayed"], again["rows"]), (True, rows))

    def assert_unavailable(self, text, reason, key="k"):
        done = self.start(f"mutate --json --key {key} -e", text)
        receipt = json.loads(done.stdout)
        self.assertEqual((receipt["replayed"], receipt["rows_unavailable"]), (True, True))
        self.assertNotIn("rows", receipt)
        self.assertRegex(done.stderr.decode(), f"rows_unavailable: .*{reason}")


class Replays(RowsCase):
    def test_each_kind_of_write_returns_its_first_rows(self):
        self.create()
        for number, (text, rows) in enumerate((
                (BIRTHDAY, [{"age": 31}]),
                ("MATCH (p:Person {name: 'Nobody'}) SET p.age = 1 RETURN p.age AS age", []),
                ("MATCH (p:Person {name: 'Bob'}) SET p.age = 40 RETURN p.age AS same",
                 [{"same": 40}]),
                ("UNWIND range(1, 5000) AS i CREATE (:Person {name: toString(i)}) "
                 "RETURN sum(i) AS bulk", [{"bulk": 12502500}]),
                ("UNWIND ['x', 'y'] AS n CALL (n) { CREATE (p:Person {name: n}) RETURN p.name AS m"
                 " } IN TRANSACTIONS OF 1 ROW RETURN m", [{"m": "x"}, {"m": "y"}]),
                ("CALL () { CREATE (:Person {name: 'u'}) } IN TRANSACTIONS "
                 "CREATE (p:Person {name: 'v'}) RETURN p.name AS rest", [{"rest": "v"}]),
                ("CALL braid.branch.create('draft') YIELD branch", [{"branch": "draft"}]),
                ('mutation { updatePerson(where: {name: {eq: "Carol"}}, set: {age: 5}) { age } }',
                 [{"updatePerson": [{"age": 5}]}]))):
            with self.subTest(text):
                self.assertEqual(self.write(text, number)["rows"], rows)
                self.assert_replays(text, rows, number)
        self.verify()

    def test_formats_and_values_are_those_of_the_first_attempt(self):
        self.create()
        text = ("MATCH path = (a:Person)-[e]->(b) SET a.age = 2 RETURN a, e, path, rand() AS r, "
                "[duration('P1D'), date('2020-01-02'), point({x: 1, y: 2}), null, 0.0 / 0] AS l")
        for name in ("csv", "jsonl"):
            command = f"mutate --key {name} --format {name} -e"
            first = self.output(command, text)
            self.assertIn(b"P1D", first)
            self.assertEqual(self.output(command, text), first)

    def test_each_write_of_a_script_has_its_rows(self):
        self.create()
        for _ in range(2):
            self.assertEqual(
                self.braid("mutate --key k --format csv -e", f"{BIRTHDAY}; {BIRTHDAY}").split(),
                ["age", "31", "age", "32"])

    def test_a_multi_graph_transaction_stores_rows_in_each_graph(self):
        self.create()
        first = self.graph
        self.create()

        def results():
            done = self.run_program([BRAID, "transaction", "run", "--key", "k", "--json",
                                     "--on", first, BIRTHDAY, "--on", self.graph, REVEAL])
            return [each.get("rows", each.get("rows_unavailable"))
                    for each in json.loads(done.stdout)["results"]]

        for _ in range(2):
            self.assertEqual(results(), [[{"age": 31}], [{"text": SECRET}]])
        self.braid("erase --node Person Carol --yes")
        self.assertEqual(results(), [[{"age": 31}], True])
        self.assertEqual(self.holders(SECRET), {})

    def test_other_writes_store_nothing_and_keep_the_format(self):
        self.create()
        large = "MATCH (p:Person {name: 'Alice'}) SET p.age = 2 RETURN range(1, 9000) AS all"
        self.braid("mutate -e", f"{REVEAL}; {REVEAL}")
        self.write(REVEAL, "braid-auto-1")
        self.assertEqual(len(self.write(large)["rows"][0]["all"]), 9000)
        self.write("CREATE (:Person {name: 'Dan'})", "plain")
        self.assertEqual(self.holders(SECRET), {})
        self.assert_unavailable(REVEAL, "not stored", "braid-auto-1")
        self.assert_unavailable(large, "not stored")
        self.assertNotIn("rows_unavailable", self.write("CREATE (:Person {name: 'Dan'})", "plain"))
        self.assertIn("rows_unavailable: true", self.braid("mutate --key k --format csv -e", large))

    def test_only_a_retry_shows_the_rows_and_copies_keep_them(self):
        self.create()
        commit = self.write(REVEAL)["commit"]
        for command in ("log", f"show {commit}", "export", "feed", f"show {commit} --proof",
                        "outbox claim --consumer c --changes"):
            shown = self.braid(command, "--json")
            self.assertNotIn(SECRET, shown)
            self.assertNotIn(SECRET.encode().hex(), shown)
        self.assertFalse(self.write(REVEAL, "k", "--as", "another")["replayed"])
        self.braid("backup saved")
        self.assertEqual(self.run_program([BRAID, "restore", "saved", "restored"]).returncode, 0)
        self.graph = self.folder / "restored"
        self.assert_replays(REVEAL, [{"text": SECRET}])


class Removal(RowsCase):
    def test_any_erasure_removes_all_stored_rows(self):
        self.create()
        for key, words in enumerate(("--node Person Carol", "--node Person Nobody --if-exists",
                                     "--actor-name somebody --if-exists")):
            with self.subTest(words):
                self.write(REVEAL, key)
                if key == 0:
                    self.braid("cleanup --older-than 1d --yes")  # moves the record into the archive
                self.braid(f"erase {words} --dry-run")
                self.assert_replays(REVEAL, [{"text": SECRET}], key)
                self.braid(f"erase {words} --yes")
                self.assert_unavailable(REVEAL, "removed", key)
                if not self.location:
                    self.assertEqual(self.holders(SECRET), {})
        self.verify()

    def test_a_value_leaves_the_stored_rows_with_its_last_version(self):
        self.create(rows=[node("Alice", age=30), node("Bob", city=SECRET)])
        take = "MATCH (p:Person {name: 'Bob'}) WITH p, p.city AS city SET p.city = null RETURN city"
        self.write(take)
        self.write(BIRTHDAY, "later")
        self.braid("cleanup --keep 3 --yes")
        self.assert_replays(take, [{"city": SECRET}])
        self.braid("cleanup --keep 2 --yes")
        self.assert_unavailable(take, "removed")
        self.assert_replays(BIRTHDAY, [{"age": 31}], "later")
        if not self.location:
            self.assertEqual(self.holders(SECRET), {})
        self.verify()

    def test_the_rows_of_a_deleted_branch_leave_with_it(self):
        self.create(branches=["b"])
        self.write(REVEAL, "k", "--branch", "b")
        self.braid("branch delete b --yes")
        self.braid("cleanup --older-than 1d --yes")
        self.assertEqual(self.holders(SECRET), {})


class Kills(RowsCase, KillCase):
    def test_a_retry_after_a_kill_has_the_rows(self):
        self.create()
        outcomes = set()
        for _ in self.each_kill(("pwrite", "sync"), "mutate --key k -e", BIRTHDAY):
            retry = self.write(BIRTHDAY)
            self.assertEqual(retry["rows"], [{"age": 31}])
            outcomes.add(retry["replayed"])
        self.assertEqual(outcomes, {False, True})


if __name__ == "__main__":
    unittest.main()
