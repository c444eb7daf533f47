# SPDX-License-Identifier: Apache-2.0
"""/load and /load/ndjson take the options of /load/file."""

import unittest

from api_case import ApiCase, jsonl, url

EDGES = "MATCH (a)-[k:Knows]->(b) RETURN a.name, b.name, k.since"


class Options(ApiCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.serve()

    def in_json(self, data, **fields):
        return self.post("load", {"data": data, **fields})

    def in_body(self, data, **fields):
        fields = {name: "true" if value is True else value for name, value in fields.items()}
        return self.post(url("load/ndjson", **fields), data,
                         headers={"Content-Type": "application/x-ndjson"})

    def test_a_table_replaces_and_then_empties_its_type(self):
        table = {"type": "Knows", "mode": "overwrite"}
        for load in (self.in_json, self.in_body):
            load(jsonl({"a": "Alice", "b": "Bob", "year": 1999, "note": "x"}), from_column="a",
                 to_column="b", rename=["year=since"], skip=["note"], **table)
            self.assertEqual(load("", **table)["warnings"][0]["kind"], "empty_table")
            self.assertEqual(self.rows(EDGES), [("Alice", "Bob", 1999)])
            load("", allow_empty=True, **table)
            self.assertEqual(self.rows(EDGES), [])

    def test_csv_in_a_string(self):
        self.in_json("Di;51\n", name="Person.csv", delimiter=";", header=False,
                     columns=["name", "age"])
        self.assertEqual(self.rows("MATCH (p:Person {name: 'Di'}) RETURN p.age"), [(51,)])

    def test_allow_empty_needs_the_mode_overwrite(self):
        error = self.post("load", {"data": "", "type": "Knows", "allow_empty": True}, status=400)
        self.assertEqual(error["details"]["field"], "allow_empty")


if __name__ == "__main__":
    unittest.main()
