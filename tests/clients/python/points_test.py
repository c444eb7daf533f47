# SPDX-License-Identifier: Apache-2.0
"""Points in expressions, in storage, and on their way in and out."""

import dataclasses
import json
import math
import random
import unittest

import braid
from braid import Point
from python_case import FolderCase

POINTS = [Point(4326, -180, 90), Point(4979, 0.1, -2.5, 1e21), Point(7203, 5e-324, 100000),
          Point(9157, -1.7976931348623157e308, 0, 0.30000000000000004)]
CREATE = "UNWIND $points AS p CREATE (:Place {at: p, route: [p, p]})"
READ = "MATCH (n:Place) WHERE n.route = [n.at, n.at] RETURN n.at ORDER BY n.at"


def unit_vector(point):
    x, y = math.radians(point.x), math.radians(point.y)
    return math.cos(x) * math.cos(y), math.sin(x) * math.cos(y), math.sin(y)


class Points(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path))

    def value(self, expression, **parameters):
        return self.graph.query("RETURN " + expression, parameters)[0][0]

    def test_expressions(self):
        for expression, expected in {
            "point({X: 1, y: -0.0})": Point(7203, 1, 0),
            "point({x: 1, y: 2, z: 3, crs: 'WGS-84-3D'})": Point(4979, 1, 2, 3),
            "point({longitude: 190, latitude: 2})": Point(4326, -170, 2),
            "point({x: 1, y: null})": None,
            "[$p.x, $p.latitude, $p['height'], $p.crs, $p.srid]": [1, 2, 3, "wgs-84-3d", 4979],
            "[$p = $p, $p = $q, $p <= $p, point.distance($p, $q)]": [True, False, None, None],
            "[$q IS :: POINT, toString($q)]": [True, "point({x: 3.0, y: 4.0, crs: 'cartesian'})"],
            "point.distance($q, point({x: 0, y: 0}))": 5,
            "[x IN [175, -175, 0] | point.withinBBox(point({x: x, y: 0, srid: 4326}),"
            " point({longitude: 170, latitude: 0}), point({longitude: -170, latitude: 1}))]":
                [True, True, False],
        }.items():
            self.assertEqual(self.value(expression, p=Point(4979, 1, 2, 3), q=Point(7203, 3, 4)),
                             expected, expression)

    def test_invalid_points_are_refused(self):
        for text in ["{x: 1})", "{x: '1', y: 2})", "{x: 1, y: 0 / 0.0})", "{x: 1, y: 2}).z",
                     "{longitude: 0, latitude: 91})", "{x: 1, y: 2, srid: 9157})",
                     "{longitude: 0, latitude: 0, crs: 'cartesian'})", "{x: 1, y: 2}).latitude"]:
            self.fails(braid.TypeCheckError, self.value, "point(" + text)
        for point in [Point(1, 0, 0), Point(7203, 0, 0, 0), Point(9157, 0, 0)]:
            self.fails(braid.TypeCheckError, self.value, "$p", p=point)

    def test_distance_is_the_arc_over_the_chord(self):
        rng = random.Random(1)
        for _ in range(100):
            a, b = (Point(4326, rng.uniform(-180, 180), rng.uniform(-90, 90)) for _ in "ab")
            arc = 2 * 6378140 * math.asin(math.dist(unit_vector(a), unit_vector(b)) / 2)
            self.assertAlmostEqual(self.value("point.distance($a, $b)", a=a, b=b), arc, 3)

    def test_order_groups_and_lookups_before_and_after_a_flush(self):
        rng = random.Random(2)
        points = [Point(srid, *rng.choices([-10, -2, 0, 9, 10], k=size))
                  for srid, size in [(4326, 2), (4979, 3), (7203, 2), (9157, 3)] * 60]
        self.graph.mutate(CREATE, {"points": points})
        self.graph.mutate("CREATE (:Other {at: $text})", {"text": str(points[0])})
        for _ in range(2):
            self.assertEqual(self.graph.query(READ + " LIMIT 200").column(),
                             sorted(points, key=dataclasses.astuple)[:200])
            groups = self.graph.query("MATCH (n:Place) RETURN n.at, count(*)")
            self.assertEqual(dict(map(tuple, groups)), {p: points.count(p) for p in points})
            for p in points[:8]:
                self.assertEqual(self.value("COUNT { ({at: $p}) }", p=p), points.count(p))
            self.graph.command("optimize")
        self.graph.command("verify")

    def test_a_conflict_is_resolved_with_a_point(self):
        self.graph.mutate("CREATE (:Place {at: 0})")
        self.graph.create_branch("side").mutate("MATCH (n) SET n.at = 1")
        self.graph.mutate("MATCH (n) SET n.at = 2")
        self.fails(braid.MergeConflictsError, self.graph.merge, "side", strategy="manual")
        self.graph.resolve(self.graph.conflicts()[0], POINTS[1])
        self.graph.merge("side", strategy="manual")
        self.assertEqual(self.graph.query("MATCH (n) RETURN n.at").column(), [POINTS[1]])
        self.assertIn(repr(POINTS[1].z), repr(self.graph.diff("main~1")[0].after))

    def test_points_survive_a_server_a_merge_and_an_export(self):
        self.graph.close()
        with braid.open(self.serve(self.path).url) as remote:
            remote.create_branch("side").mutate(CREATE, {"points": POINTS})
            remote.merge("side")
            self.assertEqual(remote.query(READ).column(), POINTS)
        for form in ["jsonl", "csv", "arrow"]:
            self.cli("export", "g", "--format", form, "--output", f"out-{form}")
            self.cli("init", form, "--schemaless")
            self.cli("load", form, "--data", f"out-{form}")
            with braid.open(self.folder / form) as copy:
                self.assertEqual(copy.query(READ).column(), POINTS, form)

    def test_an_ordinary_object_keeps_the_reserved_key(self):
        for value in [{"$point": "of view"}, {"$point": str(POINTS[0])}]:
            self.graph.load([{"v": value}], "Note")
            self.assertIn(value, self.graph.query("MATCH (n) RETURN n.v").column())

    def test_a_sort_spills_points(self):
        text = ("UNWIND range(0, 199) AS a UNWIND range(0, 199) AS b "
                "WITH point({x: -a, y: b, z: 0.5}) AS p ORDER BY p SKIP 39999 RETURN p")
        row = self.cli("query", "g", "--memory", "2M", "--format", "jsonl", "-e", text)
        self.assertEqual(json.loads(row), {"p": "SRID=9157;POINT Z (0 199 0.5)"})

    def test_a_typed_property_refuses_a_point(self):
        with braid.init(self.folder / "typed", "node N { s: String?  j: Json? }") as typed:
            for name in "sj":
                self.fails(braid.TypeCheckError, typed.mutate, f"CREATE (:N {{{name}: $p}})",
                           {"p": POINTS[0]})


if __name__ == "__main__":
    unittest.main()
