# SPDX-License-Identifier: Apache-2.0
"""An edge names its ends by keys of every type, written as in the nodes' own rows."""

import datetime as dt
import json
import unittest

import braid

DAY, MOMENT = dt.date(2024, 3, 5), dt.datetime(2024, 3, 4, 23, 0, 0, 123000, dt.UTC)
# The properties of the key, their values, and ways to write an end in JSON.
KEYS = [
    ("a: String", ["[1, 2]"], ["[1, 2]"]),
    ("a: enum(x, y)", ["y"], ["y"]),
    ("a: Bool", [True], [True, "true"]),
    ("a: I32", [-5], [-5, "-5"]),
    ("a: U64", [2**64 - 1], [2**64 - 1, "18446744073709551615"]),
    ("a: F32", [0.1], [0.1, "0.10", "1e-1"]),
    ("a: F64", [100000.0], [100000, 100000.0, "100000", "1e+05"]),
    ("a: Date", [DAY], ["2024-03-05", "19787", 19787, "2024-03-05T00:00:00Z"]),
    ("a: DateTime", [MOMENT], ["2024-03-04T23:00:00.123Z", "2024-03-05T00:00:00.123+01:00",
                               "2024-03-04 23:00:00.123", "1709593200123"]),
    ("a: String, b: Date, c: F64", ['é"', DAY, 1.5],
     ['["é\\"", "2024-03-05", 1.50]', '["é\\"","19787","1.5"]', ['é"', "2024-03-05", 1.5]]),
]


def as_text(end):
    return end if isinstance(end, str) else json.dumps(end, ensure_ascii=False)


def as_field(end):
    return '"' + as_text(end).replace('"', '""') + '"'


WRITERS = {
    "jsonl": lambda graph, end: graph.load(
        json.dumps({"edge": "E", "from": end, "to": end}).encode()),
    "dictionaries": lambda graph, end: graph.load([{"from": end, "to": end}], "E"),
    "csv": lambda graph, end: graph.load(
        f"from,to\n{as_field(end)},{as_field(end)}\n".encode(), "E", format="csv"),
    "gq": lambda graph, end: graph.mutate("insert E { from: $e, to: $e }", {"e": as_text(end)}),
    "sql": lambda graph, end: graph.mutate("INSERT INTO E (src, dst) VALUES ($e, $e)",
                                           {"e": as_text(end)}, "sql"),
}


class EndpointsTest(unittest.TestCase):
    def test_every_key_names_its_node(self):
        for properties, key, ends in KEYS:
            names = "abc"[:len(key)]
            schema = f"node N {{ {properties}, @key({', '.join(names)}) }} edge E: N -> N"
            with braid.init(":memory:", schema) as graph:
                graph.load([dict(zip(names, key, strict=True))], "N")
                own = key[0] if len(key) == 1 else key
                graph.load([{"from": own, "to": own}], "E")
                graph.mutate("insert E { from: $e, to: $e }",
                             {"e": own if len(key) == 1 else ends[0]})
                for end in ends:
                    for route, write in WRITERS.items():
                        with self.subTest(properties, end=end, route=route):
                            self.assertEqual(write(graph, end).edges_inserted, 1)
                rows = graph.query("MATCH (n)-[:E]->(n) RETURN n.a, count(*)")
                self.assertEqual(list(rows), [(key[0], 2 + len(ends) * len(WRITERS))])

    def test_a_date_does_not_name_the_integer_with_its_id(self):
        with braid.init(":memory:", """node Day { k: Date @key } node Count { k: I64 @key }
                                       edge E: Day -> Day, Count -> Count""") as graph:
            graph.load([{"k": 19787}, {"k": 7}], "Count")
            writers = [WRITERS[route] for route in ("jsonl", "dictionaries", "csv", "gq")]
            for write in writers:
                with self.assertRaises(braid.ConstraintViolationError):
                    write(graph, "2024-03-05")
            graph.load([{"k": DAY}], "Day")
            for write in writers:
                write(graph, "2024-03-05")
            graph.load("\n".join(json.dumps({"edge": "E", "from": end, "to": end})
                                 for end in ["2024-03-05"] * 4 + ["7"]).encode())
            self.assertCountEqual(graph.query("MATCH (n)-[:E]->(n) RETURN n.k, count(*)"),
                                  [(DAY, 8), (7, 1)])

    def test_a_number_has_the_unit_of_the_load(self):
        with braid.init(":memory:", "node T { k: DateTime @key } edge E: T -> T") as graph:
            graph.load(b'{"type": "T", "data": {"k": 1}} {"type": "T", "data": {"k": 1000}} '
                       b'{"edge": "E", "from": 1000, "to": "1000"}', time_unit="s")
            rows = graph.query("MATCH (a)-[:E]->(b) RETURN a.k.epochSeconds, b.k.epochSeconds")
            self.assertEqual(list(rows), [(1000, 1)])


if __name__ == "__main__":
    unittest.main()
