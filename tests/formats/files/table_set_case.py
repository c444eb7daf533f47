# SPDX-License-Identifier: Apache-2.0
"""A test case that loads files of several tables."""

from graph_case import GraphCase, lines_of


class TableSetCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.create_schemaless()

    def create_schemaless(self):
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        self.braid("init --schemaless")

    def warnings_of(self, words, *more):
        """Loads a file. Returns (kind, column) of each warning, and keeps their text."""
        done = self.start(f"load --json --data {words}", *more)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.messages = done.stderr.decode()
        return sorted((each["kind"], each.get("column") or "") for each in lines_of(done.stderr))

    def stored(self, columns, function=""):
        """These properties of all nodes, sorted by the first."""
        items = [f"{function}(n.`{name}`)" for name in columns.split(",")]
        first = columns.split(",")[0]
        return self.query(f"MATCH (n) RETURN {', '.join(items)} ORDER BY n.{first}")

    def assert_stored(self, columns, expected):
        """Also compares the text of the values, because 1 == 1.0 == True."""
        self.assertEqual(self.stored(columns), expected)
        texts = {"True": "true", "False": "false"}
        self.assertEqual(self.stored(columns, "toString"), [
            tuple(None if v is None else texts.get(str(v), str(v)) for v in row)
            for row in expected])

    def assert_refused(self, code, words, cause):
        self.assertIn(cause, str(self.refused(code, f"load --data {words}")))
