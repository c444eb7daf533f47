# SPDX-License-Identifier: Apache-2.0
"""Every type of value between Neo4j's Python driver and Braid."""

import datetime
import math
import unittest

from driver_case import DriverCase, rows, scalar

# isort: split
import pytz
from neo4j.spatial import CartesianPoint, WGS84Point
from neo4j.time import Date, DateTime, Duration, Time
from neo4j.vector import Vector

OSLO = pytz.timezone("Europe/Oslo")
REPEATED_HOUR = datetime.datetime(2024, 10, 27, 2, 30)
# A literal checks each direction separately: in a round trip, two mistakes could cancel.
LITERALS = {
    "true": True, "false": False, "1.0": 1.0, "-2.5e300": -2.5e300, "1.0 / 0.0": math.inf,
    "''": "", "'å\\u0000😀'": "å\0😀", "'2024-02-29'": "2024-02-29",
    "[]": [], "[1, 2]": [1, 2], "[0.1, 2.0]": [0.1, 2.0], "['a']": ["a"],
    **{str(number): number for bits in (4, 7, 15, 31, 53)
       for number in (2**bits - 1, 2**bits, -2**bits, -2**bits - 1)},
    "9223372036854775807": 2**63 - 1, "-9223372036854775808": -2**63,
    "date('2024-02-29')": Date(2024, 2, 29), "[date('0001-01-01')]": [Date(1, 1, 1)],
    "localtime('23:59:59.999999999')": Time(23, 59, 59, 999_999_999),
    "time('00:15-03:30')": Time(0, 15, tzinfo=pytz.FixedOffset(-210)),
    "localdatetime('1969-12-31T23:59:59.000000001')": DateTime(1969, 12, 31, 23, 59, 59, 1),
    "datetime('1960-03-05T10:15:30.000000007+05:45')":
        DateTime(1960, 3, 5, 10, 15, 30, 7, pytz.FixedOffset(345)),
    "datetime('2024-10-27T02:30+02:00[Europe/Oslo]')":
        DateTime.from_native(OSLO.localize(REPEATED_HOUR, is_dst=True)),
    "datetime('2024-10-27T02:30+01:00[Europe/Oslo]')":
        DateTime.from_native(OSLO.localize(REPEATED_HOUR, is_dst=False)),
    "duration('P1Y2M3DT4.000000005S')": Duration(months=14, days=3, seconds=4, nanoseconds=5),
    "duration({days: 1, milliseconds: -1500})": Duration(days=1, milliseconds=-1500),
    "point({x: 1, y: 2.5})": CartesianPoint((1, 2.5)),
    "point({x: 1, y: 2, z: 3})": CartesianPoint((1, 2, 3)),
    "point({longitude: 10.75, latitude: 59.91})": WGS84Point((10.75, 59.91)),
    "point({longitude: 10, latitude: 59, height: 7})": WGS84Point((10, 59, 7)),
}
NOT_STORABLE = {"{}": {}, "{a: [1, {b: 'c'}]}": {"a": [1, {"b": "c"}]},
                "{`$date`: '2024-02-29'}": {"$date": "2024-02-29"}}
TYPED = """
node Item {
  name: String @key
  flag: Bool?
  small: I32?
  large: U64?
  single: F32?
  double: F64?
  day: Date?
  moment: DateTime?
  tags: [String]?
  vector: Vector(2)?
  state: enum(new, old)?
}
node Shelf { name: String @key }
edge On: Item -> Shelf { since: Date? }
"""


class ValuesTest(DriverCase):
    def assert_same(self, actual, expected):
        """repr() also shows the type, the time zone and the sign of zero."""
        self.assertEqual(repr(actual), repr(expected))

    def test_literals_and_parameters(self):
        self.serve_shop()
        for literal, value in (LITERALS | NOT_STORABLE).items():
            with self.subTest(literal):
                self.assert_same(rows(self.session, f"RETURN {literal}, $v = {literal}, $v AS v",
                                      v=value), [[value, True, value]])
        self.assert_same(scalar(self.session, "RETURN $v", v=[None, {"a": None}]),
                         [None, {"a": None}])

    def test_properties_before_and_after_a_flush(self):
        self.serve_shop()
        values = [*LITERALS.values(), math.nan, -0.0, b"", bytes(range(256))]
        properties = {f"p{index}": value for index, value in enumerate(values)}
        result = f"RETURN n, r, properties(n), n {{.{', .'.join(properties)}}} AS each"
        found = rows(self.session, f"CREATE (n:A $p)-[r:R $p]->() {result}", p=properties)
        found += rows(self.session, f"MATCH (n:A)-[r]->() {result}")
        self.braid("optimize --all")
        found += rows(self.session, f"MATCH (n:A)-[r]->() {result}")
        self.assertEqual(len(found), 3)
        for row in found:
            for holder in row:
                for name, value in properties.items():
                    self.assert_same(holder[name], value)

    def test_sizes_at_which_the_encoding_changes(self):
        self.serve_shop()
        for size in (15, 16, 255, 256, 65_535, 65_536):
            for value in ("x" * size, b"\xff" * size, [1] * size,
                          {f"k{index}": 1 for index in range(size)}):
                with self.subTest(size=size, type=type(value)):
                    self.assertTrue(scalar(self.session, "RETURN $v", v=value) == value)

    def test_a_vector_becomes_a_list(self):
        self.serve_shop()
        for kind in ("i8", "i16", "i32", "i64", "f32", "f64"):
            numbers = [-128, 0, 127] if kind[0] == "i" else [-0.5, 0.0, 3.0]
            self.assert_same(scalar(self.session, "RETURN $v", v=Vector(numbers, kind)), numbers)

    def test_nodes_relationships_and_paths(self):
        self.serve_shop()
        rows(self.session, "CREATE (a:A:B {n: 1})-[:X {w: 5}]->({n: 2})<-[:Y]-(c {n: 3}), "
                           "(c)-[:Z]->(a)")
        path = scalar(self.session, "MATCH p = (a:A)-[:X]->()--()--(a) RETURN p")
        self.assertEqual([node["n"] for node in path.nodes], [1, 2, 3, 1])
        self.assertEqual([(r.start_node["n"], r.type, r.end_node["n"], dict(r)) for r in path],
                         [(1, "X", 2, {"w": 5}), (3, "Y", 2, {}), (3, "Z", 1, {})])
        self.assertEqual([node.labels for node in path.nodes[:2]], [{"A", "B"}, set()])
        empty = scalar(self.session, "MATCH p = (:A) RETURN p")
        self.assertEqual((len(empty), empty.start_node["n"]), (0, 1))
        nested = scalar(self.session, "MATCH (a:A)-[r:X]->() RETURN {all: [a, r]}")["all"]
        self.assertEqual(nested[1].start_node.element_id, nested[0].element_id)
        self.assertEqual(rows(
            self.session, "MATCH (a)-[r]->() WHERE elementId(a) = $a AND elementId(r) = $r "
            "RETURN r.w", a=nested[0].element_id, r=nested[1].element_id), [[5]])

    def test_an_id_from_an_open_transaction_stays_valid(self):
        self.serve_shop()
        number, text = self.session.execute_write(
            rows, "CREATE (n {n: 1}), ({n: 2}) RETURN id(n), elementId(n)")[0]
        self.assertIsInstance(number, int)
        for function, value in (("id", number), ("elementId", text)):
            self.assertEqual(
                scalar(self.session, f"MATCH (n) WHERE {function}(n) = $v RETURN n.n", v=value), 1)

    def test_a_typed_graph(self):
        self.serve_shop(schema=TYPED)
        item = {"name": "a", "flag": True, "small": -5, "large": 2**62, "single": 0.5,
                "double": 0.1, "day": Date(1960, 1, 2), "tags": ["x"], "vector": [1.0, 0.25],
                "moment": DateTime(2024, 1, 2, 3, 4, 5, 6_000_000, pytz.utc), "state": "old"}
        fields = ", ".join(f"{name}: ${name}" for name in item)
        rows(self.session, f"CREATE (:Item {{{fields}}})-[:On]->(:Shelf {{name: 'a'}})", **item)
        for _ in range(2):
            [edge] = scalar(self.session, "MATCH p = (:Item)-->() RETURN p")
            # The two nodes have the same key, and the driver merges nodes that have the same id.
            self.assertEqual([(node.labels, dict(node)) for node in edge.nodes],
                             [({"Item"}, item), ({"Shelf"}, {"name": "a"})])
            self.assertEqual((edge.type, dict(edge)), ("On", {}))
            self.assertEqual(scalar(self.session, "MATCH (n) WHERE elementId(n) = $id "
                                    "RETURN labels(n)", id=edge.end_node.element_id), ["Shelf"])
            self.braid("optimize --all")


if __name__ == "__main__":
    unittest.main()
