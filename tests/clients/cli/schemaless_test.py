# SPDX-License-Identifier: Apache-2.0
"""Loads, exports, history and merges of schemaless graphs."""

import json
import random
import unittest

from graph_case import GraphCase, summary
from tiers import extended


def node(name, labels="", **data):
    return {"labels": labels.split(), "id": name, "data": data}


def edge(name, source, target, kind="KNOWS", **data):
    return {"edge": kind, "from": source, "to": target, "id": name, "data": data}


def totals(changes):
    return {one.get("type", one.get("edge")): (one["inserted"], one["updated"], one["deleted"])
            for one in changes}


ANN, BOB = node("ann", "Person", age=30), node("bob", "Admin Person", age="old")
OSLO, PLAIN = node("oslo", "City"), node("plain")
KNOWS = edge("k", "ann", "bob", since=2000)
ROWS = [ANN, BOB, OSLO, PLAIN, KNOWS]


class SchemalessCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", ROWS, ["side"])

    def row(self, name):
        return next(row for row in self.export() if row["id"] == name)


class Loading(SchemalessCase):
    def test_init_makes_a_graph_whose_schema_cannot_change(self):
        self.graph = self.folder / "new"
        self.braid("init --schemaless --schema -", status=2)
        self.braid("init --schemaless")
        self.braid("init --schemaless --if-not-exists")
        self.assertEqual(self.json("schema show")["schema"], "schemaless\n")
        self.refused("unsupported", "schema apply --schema -", data="node A {}")
        self.create()
        self.refused("unsupported", "schema apply --schema - --yes", data="schemaless")
        self.refused("parse_error", "schema apply --schema -", data="schemaless node A {}")

    def test_every_kind_of_value_is_exported_as_it_was_loaded(self):
        values = [1, 1.0, -0.0, 2**64 - 1, "NaN", "2024-03-05", [1, "a", None], {"a": {"b": None}},
                  {"$float": "NaN"}, {"$float": "-Infinity"}, {"$base64": "AP8="},
                  {"$date": "2024-03-05"}, {"$date": "+999999999-12-31"},
                  {"$date": "-000044-03-15"}, {"$datetime": "+012024-03-05T10:00:00.000Z"},
                  {"$datetime": "2024-03-05T10:00:00.000000001Z"}, {"$localtime": "10:15"},
                  {"$datetime": "2024-03-05T10:00+01:00[Europe/Oslo]"}, {"$time": "10:15+02:00"},
                  {"$localdatetime": "2024-03-05T10:15:30"}, [{"$duration": "P1Y2DT3S"}],
                  {"$object": {"$date": "no date"}}, {"$object": {"$object": {"$float": "NaN"}}}]
        rows = [node(f"n{i:02}", v=value) for i, value in enumerate(values)]
        rows += [node("x", **{"$date": 1}), node("y", **{"": 0, "@id": "b", "id": "a"})]
        self.create("schemaless", rows)
        for _ in range(2):
            self.assertEqual(json.dumps(self.export()), json.dumps(rows))
            self.verify()
            self.expire()

    def test_values_written_in_cypher_keep_their_types_through_export_and_load(self):
        values = ("[date('2024-03-05'), datetime('2024-03-05T10:00Z'), localtime('10:15'), "
                  "datetime('2024-03-05T10:00[Europe/Oslo]'), duration('PT1.5S'), 2.0]")
        self.braid("mutate --lang cypher -e", f"UNWIND {values} AS v CREATE (:Value {{v: v}})")
        self.create("schemaless", self.export())
        self.assertEqual(self.query(f"MATCH (n:Value) WHERE n.v IN {values} RETURN count(*)",
                                    "--lang cypher"), [(6,)])

    def test_records_of_typed_graphs_and_integer_ids_are_accepted(self):
        self.create("schemaless", [
            {"edge": "Has", "from": 1, "to": "b", "to_type": "B", "data": {"id": "e"}},
            {"type": "A", "data": {"id": 1, "gone": None}},
            {"type": "B", "labels": ["C", "A", "C"], "data": {"@id": "b", "id": 7}}])
        self.assertEqual(self.export(), [node("1", "A", id=1), node("b", "A B C", id=7),
                                         edge("e", "1", "b", "Has", id="e")])
        self.load([{"type": "New"}] * 2)
        self.assertEqual(len({row["id"] for row in self.export("--type New")}), 2)

    def test_bad_records_are_refused_with_their_line(self):
        cases = {
            "type_error": ["{}", '{"name":"a"}', '{"labels":"A"}', '{"labels":[""]}', '{"id":1.5}',
                           '{"data":17}', '{"edge":"E","from":"ann"}', '{"type":"E","to":"ann"}',
                           '{"edge":"E","from":"ann","to":"ann","labels":[]}',
                           '{"data":{"a":{"$date":"2024-02-30"}}}', '{"data":{"a":{"$time":1}}}'],
            "parse_error": ['{"id":"a","id":"b"}', '{"data":{"a":1,"a":2}}', '{"data":{"a":'],
            "resource_limit": ['{"data":{"a":' + "[" * 128 + "]" * 128 + "}}"],
            "constraint_violation": ['{"edge":"E","from":"ann","to":"nobody"}'],
            "key_conflict": [json.dumps(edge("k", "ann", "bob", "OTHER"))]}
        for code, texts in cases.items():
            for text in texts:
                with self.subTest(text):
                    error = self.refused(code, "load --no-infer --data - --mode merge",
                                         data="\n" + text)
                    self.assertEqual(int(error["details"]["line"]), 2)
        self.assertEqual(self.export(), ROWS)

    def test_merge_mode_adds_labels_and_sets_or_removes_single_properties(self):
        self.put("main", node("ann", "Admin", city="Oslo"), node("bob", age=None))
        self.assertEqual(self.export("--type Admin"), [
            node("ann", "Admin Person", age=30, city="Oslo"), node("bob", "Admin Person")])
        self.assertIsNone(self.put("main", node("ann", age=30, absent=None)))

    def test_overwrite_replaces_only_the_loaded_labels(self):
        self.load([node("rome", "City")], mode="overwrite")
        self.assertEqual(self.export(), [ANN, BOB, PLAIN, node("rome", "City"), KNOWS])
        self.assertEqual(totals(self.log()[0]["changes"]), {"City": (1, 0, 1)})

    def test_export_selects_labels_and_edge_types(self):
        self.assertEqual(self.export("--type Admin --type KNOWS --type Node"), [BOB, KNOWS])
        arrow = self.output("export --type Admin --format arrow")
        self.assertEqual((b'{"age":"old"}' in arrow, b'{"age":30}' in arrow), (True, False))
        self.assertIn(b'{"since":2000}', self.output("export --type KNOWS --format arrow"))

    @extended
    def test_a_bulk_load_is_stored_in_files(self):
        rows = [node(f"n{i:05}", "Item", n=i) for i in range(17_000)]
        self.load(rows)
        self.assertEqual(self.export("--type Item"), rows)
        self.assertEqual(totals(self.log()[0]["changes"]), {"(nodes)": (17_000, 0, 0)})
        self.assertEqual(totals(self.json("show HEAD")["changes"]), {"Item": (17_000, 0, 0)})


class History(SchemalessCase):
    def test_changes_name_labels_and_properties(self):
        self.put("main", node("ann", "Admin", age=None, city="Oslo"))
        expected = {"change": "updated", "type": "Admin:Person", "id": "ann",
                    "labels": ["Admin", "Person"], "before_labels": ["Person"],
                    "before": {"age": 30}, "after": {"city": "Oslo"}, "changed": ["age", "city"]}
        self.assertEqual(self.json("diff side main --type Person")["rows"], [expected])
        self.assertEqual(self.json("diff side main --type City")["rows"], [])
        self.assertEqual(self.log("--node Person ann")[0]["row"], expected)
        self.assertEqual(self.json("feed --cursor HEAD~1")["rows"], [expected])
        for command in ("diff side main", "show HEAD"):
            self.assertIn('~ Admin:Person ann (was Person) age: 30 -> null, city: null -> "Oslo"\n',
                          self.braid(command))
        self.assertEqual(totals(self.log()[1]["changes"]),
                         dict.fromkeys(["Person", "Admin:Person", "City", "", "KNOWS"], (1, 0, 0)))

    def test_revert_and_cherry_pick_touch_only_what_the_commit_changed(self):
        first = self.put("main", node("ann", "First", a=1))
        self.put("main", node("ann", "Second", b=2))
        self.put("side", node("ann", "Skipped", c=3))
        picked = self.put("side", node("ann", "Picked", d=4))
        self.braid(f"revert {first}")
        self.braid(f"cherry-pick {picked}")
        self.assertEqual(self.row("ann"), node("ann", "Person Picked Second", age=30, b=2, d=4))


class Merging(SchemalessCase):
    def conflicts(self, options=""):
        return json.loads(self.start(f"branch merge side --json {options}").stdout)

    def test_new_labels_and_properties_do_not_conflict(self):
        for branch, label in (("main", "A"), ("side", "B")):
            self.put(branch, node("ann", label, **{branch: 1}), node("new", label, **{branch: 1}),
                     edge("k", "ann", "bob", **{branch: 1}))
        result = self.merge("side")
        self.assertEqual((result["conflicts"], result["schema"]), ([], []))
        self.assertEqual(self.export("--type A --type KNOWS"), [
            node("ann", "A B Person", age=30, main=1, side=1), node("new", "A B", main=1, side=1),
            edge("k", "ann", "bob", since=2000, main=1, side=1)])

    def test_conflicts_are_resolved_property_by_property(self):
        self.put("main", node("ann", age=31, **{"x,y": 1}))
        self.put("side", node("ann", age=None, other=True, **{"x,y": 2}))
        result = self.conflicts("--strategy manual")
        self.assertEqual(summary(result), [("divergent_update", "ann", "age", 30, 31, None),
                                           ("divergent_update", "ann", "x,y", None, 1, 2)])
        first, second = result["conflicts"]
        self.assertEqual(first["type"], "Person")
        self.braid(f"branch resolve {first['conflict']} --theirs")
        self.refused("type_error", f"branch resolve {second['conflict']} --value", '{"$date":"x"}')
        self.braid(f"branch resolve {second['conflict']} --value", '{"$duration":"P1D"}')
        self.merge("side")
        self.assertEqual(self.row("ann")["data"], {"other": True, "x,y": {"$duration": "P1D"}})

    def test_a_deleted_node_conflicts_with_its_update_and_with_a_new_edge(self):
        self.load([node("rome", "City")], mode="overwrite")
        self.put("side", node("oslo", size=1), edge("l", "ann", "oslo", "LIVES_IN"))
        self.assertEqual(
            [(one["kind"], one.get("type", one.get("edge")), one["theirs"])
             for one in self.conflicts()["conflicts"]],
            [("delete_vs_update", "City", {"@labels": ["City"], "size": 1}),
             ("orphan_edge", "LIVES_IN", {"@type": "LIVES_IN", "@src": "ann", "@dst": "oslo"})])
        self.merge("side --strategy theirs")
        self.assertEqual(self.edges(), [("ann", "bob"), ("ann", "oslo")])
        self.verify()

    def test_several_merge_bases_combine_by_property(self):
        ours = self.put("main", node("ann", "A", a=1))
        theirs = self.put("side", node("ann", "B", b=1))
        self.merge(theirs)
        self.merge(f"{ours} --into side")
        self.put("main", node("ann", b=2))
        self.put("side", node("ann", a=None))
        self.merge("side")
        self.assertEqual(self.row("ann"), node("ann", "A B Person", age=30, b=2))

    def test_random_rows_merge_as_a_three_way_merge_of_dictionaries(self):
        generator = random.Random(1)
        choices = {"A": [None, True], "B": [None, True], "x": [None, 1, "1"], "y": [None, 2, [2]]}
        names = [f"n{i:03}" for i in range(200)]
        base, ours, theirs = ({(name, key): generator.choice(values) for name in names
                               for key, values in choices.items()} for _ in range(3))

        def rows(cells):
            return [node(name, " ".join(key for key in "AB" if cells[name, key]),
                         **{key: cells[name, key] for key in "xy" if cells[name, key]})
                    for name in names]

        self.create("schemaless", rows(base), ["side"])
        self.load(rows(ours), "main", "overwrite")
        self.load(rows(theirs), "side", "overwrite")
        self.braid("optimize --all")
        result = self.merge("side --strategy theirs --keep-both")
        self.assertEqual([(one["id"], one["property"]) for one in result["conflicts"]
                          if one["kind"] != "stale"],
                         [at for at in base if base[at] != ours[at] != theirs[at] != base[at]])
        self.assertEqual(self.export(), rows(
            {at: ours[at] if theirs[at] == base[at] else theirs[at] for at in base}))
        self.verify()


if __name__ == "__main__":
    unittest.main()
