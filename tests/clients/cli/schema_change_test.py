# SPDX-License-Identifier: Apache-2.0
"""`braid schema plan|apply`, and schema changes in merges."""

import json
import shutil
import unittest

from graph_case import SCHEMA, GraphCase, edge, node, summary
from tiers import extended

ADDED = SCHEMA.replace("age: I32?", "nick: String?\n  age: I32?")
DROPPED = SCHEMA.replace("age: I32?", "")
RENAMED = SCHEMA.replace("age: I32?", 'years: I32? @rename_from("age")')
WIDENED = SCHEMA.replace("I32?", "I64?")
HUMAN = SCHEMA.replace("Person", "Human").replace("node Human", 'node Human @rename_from("Person")')
NO_EDGES = SCHEMA[:SCHEMA.index("edge")]
PET = "node Pet { name: String @key }\nedge Owns: Person -> Pet\n"


class SmallCommits(GraphCase):
    """Each test changes the schema of a chain of people, then reads, writes and maintains it."""

    count = 6

    def setUp(self):
        super().setUp()
        self.rows = [node(f"p{i:04}", age=i, city=f"c{i}", email=f"e{i}")
                     for i in range(self.count)]
        self.rows += [edge(f"p{i:04}", f"p{i + 1:04}", id=f"k{i:04}", since=i)
                      for i in range(self.count - 1)]
        self.create(SCHEMA.replace("city: String?", "city: String? @index"), self.rows)
        self.store()
        self.braid("tag create old")

    def store(self):
        pass

    def check(self, schema, new=None, **names):
        """`names` maps old names to new ones, or to None. `new` has values for a new row."""
        def name(old):
            return names.get(old, old)

        def converted(row):
            return ({key: name(value) for key, value in row.items() if key != "data"} |
                    {"data": {name(k): v for k, v in row["data"].items() if name(k)}})

        person, knows = name("Person"), name("Knows")
        expected = [converted(row) for row in self.rows if knows or "type" in row]
        self.apply(schema, "--yes")
        self.check_reads(expected, name)

        self.mutate("main", f'update {person} set {{ city: "moved" }} where email = "e1"')
        self.mutate("main", f'delete {person} where email = "e0"')
        self.refused("constraint_violation", "load --data -",
                     data=json.dumps(converted(node("twin", email="e2"))))
        added = converted(node("q", email="e0"))
        added["data"] |= new or {}
        self.put("main", added)
        expected[1]["data"]["city"] = "moved"
        expected[self.count:self.count + 1] = [added]
        del expected[0]
        self.check_reads(expected, name)

        self.verify()
        self.expire()
        shutil.rmtree(self.graph / "state")
        self.check_reads(expected, name)
        self.assertTrue(self.export("--at old") == self.rows)
        self.assertEqual(self.query("match { $p: Person { age: 2 } } return { $p.name }",
                                    "--at old"), [("p0002",)])
        self.verify()

    def check_reads(self, expected, name):
        self.assertEqual([pair for pair in zip(self.export(), expected, strict=True)
                          if pair[0] != pair[1]][:3], [])
        person, age, knows = name("Person"), name("age"), name("Knows")
        match = f'$a: {person} {{ city: "c2" }} ' + (f"$a.{age} < 3 " if age else "")
        if knows:
            self.assertEqual(self.query(
                f"match {{ {match} $a $k:{knows.lower()} $b  $b {knows.lower()}{{2,2}} $c }} "
                f"return {{ $k.{name('since')}, $c.email }}"), [(2, "e5")])
        else:
            self.assertEqual(self.query(f"match {{ {match} }} return {{ $a.email }}"), [("e2",)])
        arrow = self.output(f"export --type {person} --format arrow")
        self.assertTrue(arrow.startswith(b"ARROW1") and b"e2e3e4e5" in arrow)
        for column in ("age", "years"):
            self.assertEqual(column.encode() + b"\0" in arrow, column == age, column)

    def test_add_a_property(self):
        self.check(ADDED, {"nick": "Q"})
        self.assertEqual(self.query("match { $p: Person  $p.nick is null } return { count($p) }"),
                         [(self.count - 1,)])

    def test_add_types(self):
        self.check(PET + SCHEMA)
        self.put("main", node("Rex", "Pet"), edge("p0002", "Rex", "Owns"))
        self.assertEqual(self.query("match { $p: Person  $p owns $x } return { $p.age, $x.name }"),
                         [(2, "Rex")])

    def test_rename_types_and_properties(self):
        self.check('''
            node Human @rename_from("Person") {
              email: String? @unique
              years: I32? @rename_from("age")
              city: String? @index
              slug: String @key @rename_from("name")
            }
            edge Met: Human -> Human @rename_from("Knows") { year: I32? @rename_from("since") }''',
                   Person="Human", Knows="Met", age="years", name="slug", since="year")

    def test_drop_a_property_and_an_edge_type(self):
        self.check(NO_EDGES.replace("age: I32?", ""), age=None, Knows=None)

    def test_widen_numbers(self):
        self.check(WIDENED, {"age": 2**40})
        self.assertEqual(self.query("match { $p: Person } return { sum($p.age) }"),
                         [(2**40 + sum(range(self.count)),)])

    def test_tighten(self):
        self.check(SCHEMA.replace("age: I32?", "age: I32 @unique @range(0..)")
                   .replace("-> Person", "-> Person @card(0..1)"), {"age": 0})
        for row in (node("r", age=3), node("r", age=-1), edge("p0002", "p0004")):
            self.refused("constraint_violation", "load --data -", data=json.dumps(row))

    def test_what_is_dropped_and_added_again_is_empty(self):
        self.apply(NO_EDGES.replace("age: I32?", ""), "--yes")
        self.apply(SCHEMA)
        for _ in range(2):
            self.assertEqual((self.values("age"), self.edges()), ({}, []))
            self.assertEqual(self.query("match { $p: Person  $p.age >= 0 } return { $p }"), [])
            self.expire()
        self.verify()

    def test_adding_a_property_rewrites_no_file(self):
        def files():
            return {path: path.read_bytes() for path in self.graph.glob("objects/**/*.arrow")}

        before = files()
        self.apply(ADDED)
        self.assertTrue(files() == before)


@extended
class OptimizedFragments(SmallCommits):
    def store(self):
        self.braid("optimize")


class LargeLoads(SmallCommits):
    count = 2100  # with the edges, more rows than a small commit holds
    test_add_a_property = extended(SmallCommits.test_add_a_property)
    test_add_types = extended(SmallCommits.test_add_types)
    test_tighten = extended(SmallCommits.test_tighten)


class Plans(GraphCase):
    def test_a_plan_lists_changes_and_writes_nothing(self):
        head = self.create()
        for schema, change in ((ADDED, ("add", "nick")), (RENAMED, ("rename", "years")),
                               (DROPPED, ("drop", "age")),
                               (SCHEMA.replace("@unique", ""), ("relax", None))):
            plan = self.json("schema plan --schema -", data=schema)
            self.assertEqual([(c["change"], c["property"]) for c in plan["schema"]], [change])
            self.assertEqual(plan["dropped_data"], ["Person.age"] if schema == DROPPED else [])
        self.refused("confirmation_required", "schema apply --schema -", data=DROPPED)
        self.assertEqual(self.commits(), [head])

    def test_tightening_names_the_violating_rows(self):
        head = self.create(rows=[node("A", age=1, city="x"), node("B", age=9, city="x"), node("C"),
                                 edge("A", "B"), edge("A", "C")])
        for old, new, constraint, rows in (
                ("age: I32?", "age: I32", "required", ["C"]),
                ("age: I32?", "age: I32? more: I32", "required", ["ABC"]),
                ("age: I32?", "age: I32? @range(..5)", "range", ["B"]),
                ("city: String?", 'city: String? @check("^y")', "check", ["AB"]),
                ("city: String?", "city: String? @unique", "unique", ["A", "B", "AB"]),
                ("-> Person", "-> Person @card(0..1)", "cardinality", ["A"]),
                ("-> Person", "-> Person @card(1..)", "cardinality", ["BC"])):
            with self.subTest(new):
                schema = SCHEMA.replace(old, new)
                found = self.json("schema plan --schema -", data=schema, status=1)["violations"]
                self.assertEqual({v["constraint"] for v in found}, {constraint})
                self.assertIn("".join(v["id"] for v in found), rows)
                self.refused("constraint_violation", "schema apply --schema -", data=schema)
        self.assertEqual(self.commits(), [head])

    def test_only_the_first_violations_are_listed(self):
        self.create(rows=[node(f"p{i}") for i in range(25)])
        plan = self.json("schema plan --schema -", data=SCHEMA.replace("age: I32?", "age: I32"),
                         status=1)
        self.assertEqual((plan["violation_count"], len(plan["violations"])), (25, 10))

    def test_changes_of_type_or_key_are_refused(self):
        self.create()
        for old, new in (("age: I32?", "age: Date?"), ("String @key", "String")):
            self.refused("unsupported", "schema apply --yes --schema -",
                         data=SCHEMA.replace(old, new))

    def test_applying_again_makes_no_commit(self):
        self.create()
        first = self.apply(RENAMED, "--key k")
        self.assertEqual(self.apply(RENAMED, "--key k"), first | {"replayed": True})
        self.assertIsNone(self.apply(RENAMED)["commit"])
        self.assertIsNone(self.apply(self.braid("schema show"))["commit"])
        self.assertIn(" age: I32?", self.braid("schema show --at main~1"))

    def test_relaxing_admits_new_rows_until_it_is_undone(self):
        strict = 'node Person { name: String @key  e: String @unique  k: enum(b, c)  f: F32 }'
        self.create(strict, [node("A", e="e", k="c", f=0.5)])
        self.braid("optimize")
        self.apply('node Person { name: String @key  e: String?  k: enum(a, b, c)  f: F64 }')
        self.put("main", node("B", e="e", k="a", f=0.1), node("C", k="b", f=1))
        self.assertEqual(self.query("match { $p: Person } return { $p.e, $p.k, $p.f }"),
                         [("e", "c", 0.5), ("e", "a", 0.1), (None, "b", 1)])
        self.refused("constraint_violation", "schema apply --schema -",
                     data='node Person { name: String @key  e: String?  k: enum(b, c)  f: F64 }')
        self.verify()

    def test_a_unique_constraint_that_returns_forgets_old_values(self):
        self.create(rows=[node("A", email="old")])
        self.braid("optimize")
        self.apply(SCHEMA.replace("@unique", ""))
        self.put("main", node("A", email="new"))
        self.apply(SCHEMA)
        self.put("main", node("B", email="old"))
        self.refused("constraint_violation", "load --data -",
                     data=json.dumps(node("C", email="new")))
        self.verify()

    def test_renaming_a_member_of_a_composite_key_keeps_identity(self):
        self.create("node T { a: I32  b: I32  v: I32?  @key(a, b) }",
                    [{"type": "T", "data": {"a": 1, "b": 2}}])
        self.apply('node T { b: I64  z: I32 @rename_from("a")  v: I32?  @key(z, b) }')
        self.mutate("main", "insert T { z: 1, b: 2, v: 3 }")
        self.assertEqual(self.export(),
                         [{"type": "T", "data": {"id": '["1","2"]', "z": 1, "b": 2, "v": 3}}])
        self.verify()

    def test_a_swap_of_names_is_done_or_refused(self):
        self.create("node Person { name: String @key  a: I32  b: I32 }", [node("A", a=1, b=2)])
        swapped = """node Person {
            name: String @key  b: I32 @rename_from("a")  a: I32 @rename_from("b") }"""
        for _ in range(2):  # applying the same file again must not swap them back
            status = self.start("schema apply --schema -", data=swapped).returncode
            self.assertIn((status, self.people()["A"]),
                          [(0, {"b": 1, "a": 2}), (1, {"a": 1, "b": 2})])

    def test_a_renamed_property_frees_its_name_for_a_later_change(self):
        self.create()
        reused = RENAMED.replace("city:", "age: I32?\n  city:")
        self.refused("type_error", "schema apply --schema -", data=reused)
        self.apply(RENAMED)
        self.apply(reused)
        self.assertEqual((self.values("years"), self.values("age")), ({"Alice": 30, "Bob": 40}, {}))

    def test_an_open_shell_sees_the_change(self):
        self.create()
        shell = self.spawn("shell --json")
        query = "match { $a: Person  $a knows $b } return { $a.%s as v }\n\n"
        for schema, name, value in ((SCHEMA, "age", 40), (ADDED, "nick", None),
                                    (RENAMED, "years", 40)):
            self.apply(schema)
            shell.stdin.write(query % name)
            self.assertEqual(json.loads(shell.stdout.readline()),
                             {"columns": ["v"], "rows": [{"v": value}]})

    def test_a_following_feed_sees_the_change(self):
        self.create()
        feed = self.spawn("feed --follow")
        feed.stdout.readline()
        self.apply(ADDED)
        self.assertEqual(json.loads(feed.stdout.readline())["schema"][0]["property"], "nick")
        self.put("main", node("Carol", nick="C"))
        self.assertEqual(json.loads(feed.stdout.readline())["rows"][0]["after"],
                         {"name": "Carol", "nick": "C"})


class Merges(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["x"])
        self.braid("optimize")

    def tearDown(self):
        before = self.export()
        self.verify()
        self.expire()
        shutil.rmtree(self.graph / "state")
        self.assertEqual(self.export(), before)

    def expect_conflict(self):
        self.assertEqual([c[0] for c in summary(self.merge("x", 4))], ["schema_conflict"])
        self.braid("branch create ours")
        self.merge("x --into ours --strategy ours")
        conflict = self.merge("x --strategy manual", 4)["conflicts"][0]
        self.braid(f"branch resolve {conflict['conflict']} --theirs")
        self.merge("x")
        return conflict

    @extended
    def test_a_change_stays_on_its_branch_until_it_is_merged(self):
        self.apply(ADDED + PET, "--branch x")
        self.put("x", node("Bob", nick="B"), node("Rex", "Pet"), edge("Bob", "Rex", "Owns"))
        self.put("main", node("Bob", age=41))
        self.assertNotIn("nick", self.braid("schema show"))
        self.merge("x --delete-branch")
        self.assertEqual(self.people()["Bob"], {"nick": "B", "age": 41})
        self.assertEqual(self.edges(), [("Bob", "Carol"), ("Bob", "Rex")])

    def test_equal_additions_converge_in_both_directions(self):
        for branch, name in (("main", "Alice"), ("x", "Bob")):
            self.apply(ADDED + PET, f"--branch {branch}")
            self.put(branch, node(name, nick=branch), node(branch, "Pet"),
                     edge(name, branch, "Owns"))
        self.merge("x")
        self.put("x", node("Carol", nick="later"), node("later", "Pet"))
        self.merge("x")
        self.merge("main --into x")
        self.assertEqual(self.values("nick"), {"Alice": "main", "Bob": "x", "Carol": "later"})
        self.assertEqual(list(self.people(kind="Pet")), ["later", "main", "x"])
        self.assertEqual(self.export("--branch x"), self.export())
        self.assertEqual(self.json("diff main x")["rows"], [])

    @extended
    def test_a_converged_property_can_be_renamed_on_one_side(self):
        for branch in ("main", "x"):
            self.apply(ADDED, f"--branch {branch}")
        self.put("x", node("Bob", nick="B"))
        self.merge("x")
        self.apply(ADDED.replace("nick: String?", 'alias: String? @rename_from("nick")'))
        self.put("x", node("Alice", nick="A"))
        self.merge("x")
        self.assertEqual(self.values("alias"), {"Alice": "A", "Bob": "B"})

    def test_additions_of_different_types_conflict(self):
        self.apply(ADDED)
        self.put("main", node("Alice", nick="A"))
        self.apply(ADDED.replace("nick: String?", "nick: I32?"), "--branch x")
        self.put("x", node("Bob", nick=7))
        conflict = self.expect_conflict()
        self.assertIsNone(conflict["base"])
        self.assertIn("String?", conflict["ours"])
        self.assertIn("I32?", conflict["theirs"])
        self.assertEqual((self.values("nick", "--branch ours"), self.values("nick")),
                         ({"Alice": "A", "Bob": "7"}, {"Bob": 7}))

    @extended
    def test_renames_meet_edits_under_the_old_names(self):
        self.apply(HUMAN)
        self.put("main", node("Bob", "Human", age=41))
        self.apply(RENAMED, "--branch x")
        self.put("x", node("Alice", years=31), edge("Alice", "Bob"))
        self.merge("x")
        self.assertEqual(self.people(kind="Human"),
                         {"Alice": {"years": 31}, "Bob": {"years": 41}, "Carol": {}})
        self.assertEqual(self.edges(), [("Alice", "Bob"), ("Bob", "Carol")])

    @extended
    def test_widening_is_not_a_change_of_value(self):
        self.apply(WIDENED, "--branch x")
        self.put("x", node("Alice", age=2**40), node("Bob", city="Rome"))
        self.put("main", node("Bob", age=41))
        self.merge("x")
        self.assertEqual(self.values("age"), {"Alice": 2**40, "Bob": 41})

    @extended
    def test_different_renames_conflict(self):
        self.apply(RENAMED)
        self.apply(RENAMED.replace("years", "old"), "--branch x")
        self.expect_conflict()
        for found in (self.values("years", "--branch ours"), self.values("old")):
            self.assertEqual(found, {"Alice": 30, "Bob": 40})

    def test_a_drop_merges_with_edits_of_other_properties(self):
        self.apply(DROPPED, "--branch x --yes")
        self.put("main", node("Alice", city="Rome"))
        self.merge("x")
        self.assertEqual(self.people(), {"Alice": {"city": "Rome"}, "Bob": {}, "Carol": {}})

    @extended
    def test_a_dropped_property_conflicts_with_new_values(self):
        self.apply(DROPPED, "--yes")
        self.put("x", node("Alice", age=31))
        self.expect_conflict()
        self.assertEqual((self.values("age", "--branch ours"), self.values("age")),
                         ({}, {"Alice": 31, "Bob": 40}))

    @extended
    def test_a_dropped_type_conflicts_with_new_rows(self):
        self.apply(NO_EDGES, "--yes")
        self.put("x", edge("Alice", "Bob"))
        self.expect_conflict()
        self.assertEqual((self.edges("--branch ours"), self.edges()),
                         ([], [("Alice", "Bob"), ("Bob", "Carol")]))

    def test_a_property_that_was_dropped_and_added_again_merges_empty(self):
        self.apply(DROPPED, "--branch x --yes")
        self.apply(SCHEMA, "--branch x")
        self.put("x", node("Carol", age=1))
        self.put("main", node("Dan"))
        self.merge("x")
        self.assertEqual(self.values("age"), {"Carol": 1})

    def test_a_tightened_source_checks_the_rows_of_the_target(self):
        self.put("x", node("Carol", age=1))
        self.apply(SCHEMA.replace("age: I32?", "age: I32"), "--branch x")
        self.put("main", node("Dan"))
        self.assertEqual([c[:3] for c in summary(self.merge("x", 4))],
                         [("value_constraint_violation", "Dan", "age")])
        self.merge("x --strategy theirs")
        self.assertEqual(list(self.people()), ["Alice", "Bob", "Carol"])

    @extended
    def test_a_dropped_node_type_conflicts_with_a_new_edge_type_to_it(self):
        pets = SCHEMA + "node Pet { name: String @key }\n"
        self.apply(pets)
        self.put("main", node("Rex", "Pet"))
        self.merge("main --into x")
        self.apply(SCHEMA, "--yes")
        self.apply(SCHEMA + PET, "--branch x")
        self.put("x", edge("Bob", "Rex", "Owns"))
        self.assertIn("schema_conflict", [c[0] for c in summary(self.merge("x", 4))])
        self.braid("branch create ours")
        self.merge("x --into ours --strategy ours")
        self.assertNotIn("Pet", self.braid("schema show --branch ours"))
        self.merge("x --strategy theirs")
        self.assertEqual(self.edges(), [("Bob", "Carol"), ("Bob", "Rex")])

    def merge_both_ways(self, strategy="fail"):
        before = self.commits()[0]
        self.merge(f"x --strategy {strategy}")
        self.merge(f"{before} --into x --strategy {strategy}")

    @extended
    def test_a_drop_that_is_reverted_after_a_criss_cross_brings_its_values(self):
        drop = self.apply(NO_EDGES.replace("age: I32?", ""), "--yes")["commit"]
        self.put("x", node("Dan"))
        self.merge_both_ways()
        self.braid(f"revert {drop} --branch x")
        self.expire()
        self.merge("x")
        self.assertEqual((self.values("age"), self.edges()),
                         ({"Alice": 30, "Bob": 40}, [("Bob", "Carol")]))

    @extended
    def test_an_addition_that_is_dropped_after_a_criss_cross_takes_its_values(self):
        self.apply(ADDED + PET)
        self.put("main", node("Bob", nick="B"), node("Rex", "Pet"))
        self.put("x", node("Dan"))
        self.merge_both_ways()
        self.apply(SCHEMA, "--yes")
        self.assertEqual(self.merge("x")["schema"], [])
        self.put("x", node("Bob", nick="new"))
        self.assertEqual([c[0] for c in summary(self.merge("x", 4))], ["schema_conflict"])

    @extended
    def test_a_drop_that_each_side_of_a_criss_cross_decided_differently_conflicts(self):
        self.apply(DROPPED, "--yes")
        self.put("x", node("Alice", age=31))
        self.merge_both_ways("ours")
        self.expect_conflict()
        self.assertEqual((self.values("age", "--branch ours"), self.values("age")),
                         ({}, {"Alice": 31, "Bob": 40}))

    @extended
    def test_a_new_pair_and_a_new_edge_property_are_undone_after_a_criss_cross(self):
        pairs = SCHEMA.replace("-> Person", "-> Person, Person -> Pet") + PET
        self.apply(SCHEMA.replace("since:", "weight: I32?  since:"))
        self.apply(pairs, "--branch x")
        self.merge_both_ways()
        self.apply(pairs)
        self.put("x", node("Rex", "Pet"), edge("Bob", "Rex"))
        self.merge("x")
        self.assertNotIn("weight", self.braid("schema show"))
        self.assertEqual(self.edges(), [("Bob", "Carol"), ("Bob", "Rex")])

    @extended
    def test_changes_of_an_interface_merge_by_property(self):
        def schema(*properties):
            return f"interface Named {{ {' '.join(properties)} }}\n{SCHEMA}"

        self.apply(schema("a: I32?"))
        self.merge("main --into x")
        self.apply(schema("a: I32?", "b: I32?"))
        self.apply(schema("a: I32?", "c: I32?"), "--branch x")
        self.merge("x")
        self.assertRegex(self.braid("schema show"), r"Named {\s+a: I32\?\s+b: I32\?\s+c: I32\?\s+}")
        self.apply(schema("a: I64?"))
        self.apply(schema("a: String?"), "--branch x")
        self.expect_conflict()
        self.assertIn("a: String?", self.braid("schema show"))

    @extended
    def test_reverting_a_change_restores_schema_and_data(self):
        before = (self.braid("schema show"), self.export())
        for name, schema in (("add", ADDED + PET), ("drop", DROPPED), ("drop type", NO_EDGES),
                             ("rename", RENAMED), ("rename type", HUMAN), ("widen", WIDENED)):
            with self.subTest(name):
                self.apply(schema, "--yes")
                changes = self.json("revert HEAD")["schema"]
                self.assertEqual((self.braid("schema show"), self.export()), before)
                if name == "widen":
                    self.assertNotIn("drop", [change["change"] for change in changes])


if __name__ == "__main__":
    unittest.main()
