# SPDX-License-Identifier: Apache-2.0
"""An empty table overwrites the type that it names, but only with --allow-empty."""

import contextlib
import json
import sqlite3
import unittest

from graph_case import ROWS, SCHEMA, GraphCase, edge, node

OVERWRITE = "load --mode overwrite --yes"
EMPTY = OVERWRITE + " --allow-empty"
ALERTS = [node("fire", "Alert"), node("flood", "Alert")]


class Typed(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA + "node Alert { name: String @key }", ROWS + ALERTS)

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return name

    def deleted(self, words):
        receipt = self.json(words)
        return receipt["nodes_deleted"], receipt["edges_deleted"]

    def test_without_the_option_a_warning_names_it(self):
        for text in ("name\n", ""):
            done = self.start(f"{OVERWRITE} --data - --type Alert --json", data=text)
            self.assertIsNone(json.loads(done.stdout)["commit"])
            self.assertRegex(done.stderr.decode(), "Alert.*--allow-empty")
        self.refused("bad_request", "load --allow-empty --data - --type Alert", data="name\n")

    def test_each_format_states_its_type_by_option_or_name(self):
        with contextlib.closing(sqlite3.connect(self.folder / "all.db")) as database:
            database.execute("CREATE TABLE alerts (name TEXT PRIMARY KEY)")
        for words in (self.file("a.csv", "name\n") + " --type Alert",
                      self.file("a.jsonl", "") + " --type Alert",
                      self.file("a.json", "[]") + " --type Alert",
                      self.file("Alert.csv", "name\n"), self.file("alerts.jsonl", ""),
                      "alerts.jsonl --infer", "Alert.csv --infer", "all.db"):
            with self.subTest(words):
                self.assertEqual(self.deleted(f"{EMPTY} --dry-run --data {words}"), (2, 0))

    def test_a_table_that_names_no_type_deletes_nothing(self):
        done = self.start(f"{EMPTY} --data - --json")
        self.assertIsNone(json.loads(done.stdout)["commit"])
        self.assertIn("--type", done.stderr.decode())

    def test_edges_must_go_with_their_endpoints(self):
        people, knows = self.file("Person.csv", "name\n"), self.file("Knows.csv", "from,to\n")
        self.refused("constraint_violation", f"{EMPTY} --data {people}")
        self.assertEqual(self.deleted(f"{EMPTY} --dry-run --data {knows}"), (0, 1))
        self.assertEqual(self.deleted(f"{EMPTY} --data {people} --data {knows}"), (3, 1))
        self.assertEqual(self.query("MATCH (n) RETURN count(*)"), [(2,)])
        self.verify()

    def test_an_empty_part_of_a_type_changes_nothing_else(self):
        done = self.start(f"{OVERWRITE} --json --type Alert --data", self.file("1.csv", "name\n"),
                          "--data", self.file("2.csv", "name\nfire\n"))
        self.assertEqual((self.query("MATCH (a:Alert) RETURN a.name"), done.stderr),
                         ([("fire",)], b""))

    def test_a_load_in_pieces_empties_a_type_too(self):
        many = self.file("Person.csv", "name\n" + "".join(f"p{i}\n" for i in range(40000)))
        words = f"{EMPTY} --memory 64M --data {many} --data " + self.file("Alert.csv", "name\n")
        self.refused("constraint_violation", words)
        self.assertEqual(self.deleted(f"{words} --data " + self.file("Knows.csv", "from,to\n")),
                         (5, 1))
        self.assertEqual(self.query("MATCH (n) RETURN count(*)"), [(40000,)])

    def test_a_branch_and_a_retry(self):
        words = f"--key k --branch b --from main --data {self.file('Alert.csv', 'name')}"
        self.assertEqual(self.deleted(f"{EMPTY} {words}"), (2, 0))
        self.assertTrue(self.json(f"{EMPTY} {words}")["replayed"])
        self.refused("idempotency_conflict", f"{OVERWRITE} {words}")
        count = "MATCH (a:Alert) RETURN count(*)"
        self.assertEqual((self.query(count), self.query(count, "--branch b")), ([(2,)], [(0,)]))


class Schemaless(Typed):
    def setUp(self):
        GraphCase.setUp(self)
        rows = [row if "edge" in row else {**row, "id": row["data"]["name"]}
                for row in ROWS + ALERTS]
        self.create("schemaless", rows)

    def test_a_line_that_names_no_stored_property_is_not_a_header(self):
        for text in ("<html><body>502 Bad Gateway</body></html>\n", "ERROR: no route, retry\n"):
            self.refused("bad_request", f"{EMPTY} --type Alert --data {self.file('x.csv', text)}")
        words = f"{EMPTY} --type Alert --data " + self.file("x.csv", "level,name\n")
        self.assertEqual(self.deleted(words), (2, 0))

    def test_a_label_that_no_node_has_causes_a_warning(self):
        done = self.start(f"{EMPTY} --data - --type Alret --json", data="name\n")
        self.assertIsNone(json.loads(done.stdout)["commit"])
        self.assertIn("no node has the label Alret", done.stderr.decode())

    def test_a_name_of_nodes_and_of_edges_needs_columns(self):
        self.assertEqual(self.deleted(f"{EMPTY} --dry-run --data - --type Knows"), (0, 1))
        self.load([edge("Bob", "Carol", "Alert")])
        self.refused("bad_request", f"{EMPTY} --data - --type Alert")
        self.assertEqual(self.deleted(f"{EMPTY} --data " + self.file("Alert.csv", "from,to\n")),
                         (0, 1))
        self.assertEqual(self.edges(), [("Bob", "Carol")])


if __name__ == "__main__":
    unittest.main()
