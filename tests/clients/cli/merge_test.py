# SPDX-License-Identifier: Apache-2.0
"""`braid branch merge|conflicts|resolve|abort` as users run them."""

import itertools
import json
import shutil
import unittest

from graph_case import ROWS, SCHEMA, GraphCase, edge, node, summary
from tiers import extended, sized


class OperationPairs(GraphCase):
    """N adds a node, D deletes Alice, E adds an edge from Alice, R removes an edge, S sets a
    property of Alice, and 0 does nothing."""

    CONFLICTS = {"NN": "divergent_insert", "DE": "orphan_edge", "ED": "orphan_edge",
                 "DS": "delete_vs_update", "SD": "delete_vs_update", "SS": "divergent_update"}

    def perform(self, operation, branch, age):
        text = {"N": f'insert Person {{ name: "Dan", age: {age} }}',
                "D": 'delete Person where name = "Alice"',
                "E": 'insert Knows { from: "Alice", to: "Bob" }',
                "R": 'delete Knows where from = "Bob"',
                "S": f'update Person set {{ age: {age} }} where name = "Alice"'}
        if operation != "0":
            self.mutate(branch, text[operation])

    def check(self, source, target):
        pair = source + target
        result = self.merge(f"source{source} --into {pair}", 4 if pair in self.CONFLICTS else 0)
        if pair in self.CONFLICTS:
            self.assertEqual([c["kind"] for c in result["conflicts"]], [self.CONFLICTS[pair]])
        else:
            self.assertEqual(result["outcome"], "already_up_to_date" if source == "0" else
                             "fast_forward" if target == "0" else "merged")
        people = {"Alice": {"age": 30}, "Bob": {"age": 40}, "Carol": {}}
        edges = [] if "R" in pair else [("Bob", "Carol")]
        for operation, age in [(target, 2)] + ([] if pair in self.CONFLICTS else [(source, 1)]):
            if operation in "NS":
                people["Dan" if operation == "N" else "Alice"] = {"age": age}
            elif operation == "D":
                people.pop("Alice", None)
            elif operation == "E":
                edges.insert(0, ("Alice", "Bob"))
        self.assertEqual((self.people(f"--branch {pair}"), self.edges(f"--branch {pair}")),
                         (people, edges))

    def test_every_pair(self):
        self.create()
        for operation, (side, age) in itertools.product("NDERS0", (("source", 1), ("target", 2))):
            self.braid(f"branch create {side}{operation}")
            self.perform(operation, side + operation, age)
        every_pair = list(itertools.product("NDERS0", repeat=2))
        for source, target in sized([*self.CONFLICTS, "0N", "N0", "ER"], every_pair):
            with self.subTest(source=source, target=target):
                self.braid(f"branch create {source}{target} --from target{target}")
                self.check(source, target)
        self.verify()


class Lineage(GraphCase):
    def setUp(self):
        super().setUp()
        self.base = self.create(branches=["x", "y"])

    def test_rewriting_an_edge_unchanged_does_not_undo_its_deletion(self):
        self.mutate("x", 'delete Knows where from = "Bob"')
        self.put("x", ROWS[3])
        self.mutate("y", 'delete Knows where from = "Bob"')
        self.merge("y")
        self.merge("x")
        self.assertEqual(self.edges(), [])

    @extended
    def test_the_base_is_found_through_second_parents(self):
        self.braid("branch create third")
        shared = self.put("third", node("Alice", age=31))
        self.merge("third --into x")
        self.merge("third --into y --delete-branch")
        self.put("x", node("Alice", age=32))
        self.put("y", node("Bob", age=41))
        self.expire()
        self.assertEqual(self.merge("x --into y")["base"], shared)
        self.assertEqual(self.values("age", "--branch y"), {"Alice": 32, "Bob": 41})
        self.verify()

    @extended
    def test_round_trips_follow_lineage_and_not_the_number_of_commits(self):
        for age in range(5):
            self.put("main", node("Alice", age=age))
        self.put("main", edge("Alice", "Bob"))
        self.merge("main --into x")
        self.put("x", node("Alice", age=99), edge("Alice", "Carol"))
        for age in range(5):
            self.put("main", node("Bob", age=age))
        self.merge("x")
        self.assertEqual(self.values("age"), {"Alice": 99, "Bob": 4})
        self.assertEqual(self.edges(), [("Alice", "Bob"), ("Alice", "Carol"), ("Bob", "Carol")])

    def test_a_merge_leaves_earlier_commits_as_they_were(self):
        second = self.put("main", node("Alice", age=31))
        self.put("x", node("Bob", age=41))
        self.put("main", node("Alice", age=32))
        time = self.log()[0]["committed"]
        self.merge("x")
        self.assertEqual(self.values("age", f"--at {second}"), {"Alice": 31, "Bob": 40})
        self.assertEqual(self.values("age", f"--at {time}"), {"Alice": 32, "Bob": 40})

    def test_a_fast_forward_is_one_commit_with_two_parents(self):
        self.put("x", node("Dan"))
        source = self.put("x", node("Eve"))
        self.assertEqual(self.merge("x")["outcome"], "fast_forward")
        self.assertEqual([row["parents"] for row in self.log()], [[self.base, source], []])
        self.assertEqual(self.merge("x")["outcome"], "already_up_to_date")
        self.assertEqual(len(self.log()), 2)

    def test_changes_that_cancel_out_still_record_lineage(self):
        self.put("x", node("Dan"))
        source = self.delete("x", "Dan")
        self.merge("x")
        self.assertEqual(self.log()[0]["parents"], [self.base, source])
        self.verify()

    @extended
    def test_repeated_merges_bring_only_what_is_new(self):
        base = self.base
        for age in range(3):
            source = self.put("x", node("Alice", age=age), node(f"New{age}"))
            self.put("main", node("Bob", age=age))
            self.expire()
            self.assertEqual(self.merge("x")["base"], base)
            self.delete("main", f"New{age}")
            base = source
        self.assertEqual(self.people(), {"Alice": {"age": 2}, "Bob": {"age": 2}, "Carol": {}})
        self.verify()

    @extended
    def test_a_criss_cross_starts_from_the_most_recent_common_ancestor(self):
        first = self.put("x", node("Alice", age=31))
        second = self.put("y", node("Bob", age=41))
        self.merge(f"{second} --into x")
        self.merge(f"{first} --into y")
        self.put("x", node("Bob", age=42))
        self.put("y", node("Carol", age=5))
        self.expire()
        self.assertEqual(self.merge("y --into x --dry-run")["base"], second)
        self.assertEqual(self.merge("x --into y")["base"], second)
        self.assertEqual(self.values("age", "--branch y"), {"Alice": 31, "Bob": 42, "Carol": 5})

    @extended
    def test_a_change_that_is_undone_after_a_criss_cross_stays_undone(self):
        first = self.put("x", node("Alice", age=31))
        second = self.put("y", node("Bob", age=41))
        self.merge(f"{second} --into x")
        self.merge(f"{first} --into y")
        self.put("x", node("Alice", age=30))
        self.expire()
        self.merge("x --into y")
        self.assertEqual(self.values("age", "--branch y")["Alice"], 30)

    def test_cleanup_keeps_a_base_on_main(self):
        base = self.put("main", node("Alice", age=31))
        self.merge("main --into x")
        for age in (32, 33):
            self.put("main", node("Alice", age=age))
            self.put("x", node("Alice", age=age + 10))
        self.expire()
        shutil.rmtree(self.graph / "state")
        result = self.merge("x", 4)
        self.assertEqual((result["base"], summary(result)),
                         (base, [("divergent_update", "Alice", "age", 31, 33, 43)]))

    @extended
    def test_cleanup_keeps_the_tag_of_a_deleted_branch_mergeable(self):
        self.put("x", node("Alice", age=31))
        self.braid("tag create v1 --at x")
        self.put("x", node("Alice", age=32))
        for branch in "xy":
            self.braid(f"branch delete {branch} --yes")
        self.put("main", node("Bob", age=41))
        self.put("main", node("Bob", age=42))
        self.expire()
        self.merge("v1")
        self.assertEqual(self.values("age"), {"Alice": 31, "Bob": 42})

    @extended
    def test_branches_of_an_empty_graph_merge(self):
        self.create(rows=[], branches=["x", "y"])
        self.assertEqual(self.merge("x")["outcome"], "already_up_to_date")
        self.put("x", node("Alice"))
        self.put("y", node("Bob"))
        self.merge("x")
        self.expire()
        self.merge("y")
        self.assertEqual(self.people(), {"Alice": {}, "Bob": {}})
        self.verify()

    @extended
    def test_large_loads_on_both_sides(self):
        self.load([node(f"p{i}", age=i) for i in range(5000)], "x")
        self.load([node(f"p{i}", city="Rome") for i in range(4000, 9000)])
        self.merge("x --delete-branch")
        self.expire()
        self.assertEqual(self.query("match { $p: Person } return { count($p), count($p.age), "
                                    "count($p.city) }"), [(9003, 5002, 5000)])
        self.verify()


@extended
class LineageInFragments(Lineage):
    """Cleanup expires history only up to a point where optimize ran, so it runs often here."""

    def put(self, branch, *rows):
        commit = super().put(branch, *rows)
        self.braid("optimize")
        return commit


class Conflicts(GraphCase):
    def check(self, conflicts, read, ours, theirs):
        """Merging x fails with these conflicts; read() gives the result of each strategy."""
        before = (self.export(), self.commits())
        self.assertEqual(summary(self.merge("x", 4)), conflicts)
        self.assertEqual((self.export(), self.commits()), before)
        self.refused("not_found", "branch conflicts")
        for strategy, expected in (("ours", ours), ("theirs", theirs)):
            self.braid(f"branch create {strategy}")
            result = self.merge(f"x --into {strategy} --strategy {strategy}")
            self.assertEqual(summary(result), conflicts)
            self.assertEqual(read(f"--branch {strategy}"), expected, strategy)
        self.verify()

    def test_divergent_update_is_per_property(self):
        self.create(branches=["x"])
        self.put("main", node("Alice", age=None, city="Rome"))
        self.put("x", node("Alice", age=32, email=""))
        rest = {"city": "Rome", "email": ""}
        self.check([("divergent_update", "Alice", "age", 30, None, 32)],
                   lambda at: self.people(at)["Alice"], rest, rest | {"age": 32})

    def test_divergent_insert_treats_null_as_not_set(self):
        self.create(branches=["x"])
        self.put("main", node("Dan", age=1, city="Rome"))
        self.put("x", node("Dan", age=2, email="d"))
        rest = {"city": "Rome", "email": "d"}
        self.check([("divergent_insert", "Dan", "age", None, 1, 2)],
                   lambda at: self.people(at)["Dan"], rest | {"age": 1}, rest | {"age": 2})

    def test_delete_vs_update_restores_the_node_with_its_edges(self):
        self.create(branches=["x"])
        self.delete("main", "Bob")
        self.put("x", node("Bob", age=41))
        self.check([("delete_vs_update", "Bob", None, {"name": "Bob", "age": 40}, None,
                     {"name": "Bob", "age": 41})],
                   lambda at: (self.values("age", at), self.edges(at)),
                   ({"Alice": 30}, []), ({"Alice": 30, "Bob": 41}, [("Bob", "Carol")]))

    def test_orphan_edge(self):
        self.create(branches=["x"])
        self.put("main", edge("Bob", "Alice", id="ba"))
        self.delete("x", "Alice")
        self.check([("orphan_edge", "ba", None, None, {"from": "Bob", "to": "Alice"}, None)],
                   lambda at: (self.values("age", at), self.edges(at)),
                   ({"Alice": 30, "Bob": 40}, [("Bob", "Alice"), ("Bob", "Carol")]),
                   ({"Bob": 40}, [("Bob", "Carol")]))

    def test_unique_violation(self):
        self.create(branches=["x"])
        self.put("main", node("Alice", email="e"))
        self.put("x", node("Bob", email="e"))
        row = self.merge("x", 4)["conflicts"][0]["id"]
        self.assertIn(row, ("Alice", "Bob"))
        self.check([("unique_violation", row, "email", {"Alice": None, "Bob": None},
                     {"Alice": "e", "Bob": None}, {"Alice": None, "Bob": "e"})],
                   lambda at: self.values("email", at), {"Alice": "e"}, {"Bob": "e"})

    def test_too_many_edges(self):
        self.create(SCHEMA.replace("-> Person", "-> Person @card(0..1)"), branches=["x"])
        self.put("main", edge("Alice", "Bob"))
        self.put("x", edge("Alice", "Carol"))
        self.check([("cardinality_violation", "Alice", None, 0, 1, 1)], self.edges,
                   [("Alice", "Bob"), ("Bob", "Carol")], [("Alice", "Carol"), ("Bob", "Carol")])

    def test_too_few_edges(self):
        self.create(SCHEMA.replace("-> Person", "-> Person @card(1..)"),
                    [node("A"), node("B"), edge("A", "A"), edge("A", "B"), edge("B", "B")], ["x"])
        self.mutate("main", 'delete Knows where from = "A" and to = "A"')
        self.mutate("x", 'delete Knows where from = "A" and to = "B"')
        self.check([("cardinality_violation", "A", None, 2, 1, 1)], self.edges,
                   [("A", "B"), ("B", "B")], [("A", "A"), ("B", "B")])

    def test_restoring_a_required_edge_restores_the_node_at_its_end(self):
        self.create(SCHEMA.replace("-> Person", "-> Person @card(1..)"),
                    [node("A"), node("B"), edge("A", "A"), edge("A", "B"), edge("B", "B")], ["x"])
        self.mutate("main", 'delete Knows where from = "A" and to = "A"')
        self.delete("x", "B")
        self.merge("x --strategy ours")
        self.assertEqual(self.edges(), [("A", "B"), ("B", "B")])
        self.verify()

    def test_value_constraint_violation(self):
        self.create(branches=["x"])
        self.apply(SCHEMA.replace("age: I32?", "age: I32? @range(0..50)"))
        self.put("x", node("Alice", age=60))
        self.assertEqual(summary(self.merge("x", 4)),
                         [("value_constraint_violation", "Alice", "age", 30, 30, 60)])
        self.braid("branch create other")
        self.merge("x --strategy ours")
        self.assertEqual(self.values("age")["Alice"], 30)
        self.merge("x --into other --strategy theirs")
        self.assertEqual(self.values("age", "--branch other")["Alice"], 60)
        self.verify()

    def test_a_new_unique_index_holds_the_winning_value(self):
        self.create(branches=["x"])
        self.apply(SCHEMA.replace("city: String?", "city: String? @unique"), "--branch x")
        self.put("x", node("Alice", city="Oslo"))
        self.put("main", node("Alice", city="Rome"))
        self.merge("x --strategy ours")
        for city, names in (("Rome", [("Alice",)]), ("Oslo", [])):
            self.assertEqual(self.query(
                f'match {{ $p: Person {{ city: "{city}" }} }} return {{ $p.name }}'), names)
        self.refused("constraint_violation", "mutate -e", 'insert Person {name: "D", city: "Rome"}')
        self.put("main", node("Dan", city="Oslo"))
        self.verify()

    def test_swapped_unique_values_merge(self):
        self.create(rows=[node("A", email="a"), node("B", email="b")], branches=["x"])
        self.put("x", node("A", email="b"), node("B", email="a"))
        self.put("main", node("A", age=1))
        self.merge("x")
        self.assertEqual(self.people(), {"A": {"age": 1, "email": "b"}, "B": {"email": "a"}})
        self.verify()

    def test_keyed_edges_converge(self):
        self.create(SCHEMA.replace("since: I32?", "since: I32?\n@key(@src, @dst)"), ROWS[:3], ["x"])
        self.put("main", edge("Alice", "Bob", since=1), edge("Bob", "Carol"))
        self.put("x", edge("Alice", "Bob", since=2), edge("Bob", "Carol"))
        self.check([("divergent_insert", '["Alice","Bob"]', "since", None, 1, 2)],
                   lambda at: [row.get("data", {}).get("since") for row in self.export(at)[3:]],
                   [1, None], [2, None])

    def test_the_ends_of_an_edge_are_one_cell(self):
        self.create(branches=["x"])
        for branch, ends in (("main", ("Alice", "Carol")), ("x", ("Bob", "Alice"))):
            self.mutate(branch, 'delete Knows where from = "Bob"')
            self.put(branch, edge(*ends, id="bc"))
        self.braid("optimize")
        self.assertEqual([c[:2] for c in summary(self.merge("x", 4))], [("divergent_update", "bc")])
        self.merge("x --strategy theirs")
        self.assertEqual(
            self.query("match { $a: Person  $a knows $b } return { $a.name, $b.name }"),
            [("Bob", "Alice")])
        self.delete("main", "Carol")
        self.assertEqual(self.edges(), [("Bob", "Alice")])
        self.delete("main", "Bob")
        self.assertEqual(self.edges(), [])
        self.verify()

    def test_an_overwrite_changes_only_the_rows_that_differ(self):
        self.create(branches=["x"])
        self.load([node("Bob", age=40), node("Carol", age=1), node("Dan")], "x", "overwrite")
        self.put("main", node("Bob", age=41), node("Eve"))
        self.merge("x")
        self.assertEqual(self.people(),
                         {"Bob": {"age": 41}, "Carol": {"age": 1}, "Dan": {}, "Eve": {}})

    def test_a_vector_and_its_source_are_one_cell(self):
        self.create('node Person { name: String @key  text: String '
                    'v: Vector(2) @embed("text", given = true) }',
                    [node("A", text="old", v=[1, 0])], ["x"])
        self.put("main", node("A", text="new", v=[2, 0]))
        self.put("x", node("A", text="old", v=[0, 1]))
        self.assertEqual([c[:2] for c in summary(self.merge("x", 4))], [("divergent_update", "A")])
        self.merge("x --strategy theirs")
        self.assertEqual(self.people(), {"A": {"text": "old", "v": [0, 1]}})


class PropertyTypes(GraphCase):
    # The base, ours, theirs, and a value for --value.
    VALUES = {
        "[String]": (["a"], ["a", "b"], [], ["z"]),
        "[I32]": ([1], [2], [3], [4, 5]),
        "[F32]": ([1.5], [2.5], [3.5], [4.5, 5]),
        "[Date]": (["2020-01-01"], ["2020-01-02"], ["2020-01-03"], ["2020-01-04"]),
        "Blob": ("base64:AA==", "base64:AQ==", "base64:Ag==", "base64:/w=="),
        "Date": ("2020-01-01", "1969-12-31", "2020-01-03", "2020-01-04"),
        "DateTime": tuple(f"2020-01-01T00:00:00.00{i}Z" for i in range(4)),
        "Vector(2)": ([1, 0], [0, 1], [1, 1], [0.5, 2]),
        "U64": (0, 1, 2**64 - 1, 2**64 - 2),
        "F32": (0.5, 1.5, 2.5, 3),
        "enum(a, b, c, d)": tuple("abcd"),
    }

    def setUp(self):
        super().setUp()
        properties = " ".join(f"p{i}: {kind}?" for i, kind in enumerate(self.VALUES))
        self.create(f"node Person {{ name: String @key {properties} }}",
                    [node("A", **self.row(0))], ["x"])
        self.put("main", node("A", **self.row(1)))
        self.put("x", node("A", **self.row(2)))

    def row(self, side):
        return {f"p{i}": values[side] for i, values in enumerate(self.VALUES.values())}

    def test_conflicts_show_values_as_an_export_does(self):
        self.braid("optimize")
        self.assertEqual([c[3:] for c in summary(self.merge("x --strategy theirs"))],
                         [values[:3] for values in self.VALUES.values()])
        self.assertEqual(self.people(), {"A": self.row(2)})

    @extended
    def test_resolve_takes_a_value_of_every_type(self):
        conflicts = self.merge("x --strategy manual", 4)["conflicts"]
        for conflict, (kind, values) in zip(conflicts, self.VALUES.items(), strict=True):
            with self.subTest(kind):
                self.braid(f"branch resolve {conflict['conflict']} --value", json.dumps(values[3]))
        self.merge("x")
        self.assertEqual(self.people(), {"A": self.row(3)})


class ManualMerges(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["x", "y"])
        self.put("main", node("Alice", age=1), node("Bob", age=1), node("Carol", age=1))
        self.put("x", node("Alice", age=2), node("Bob", age=2), node("Carol", age=2))
        self.merge("x --strategy manual", 4)

    def resolve(self, name, choice):
        ids = {c["id"]: c["conflict"] for c in self.json("branch conflicts")["conflicts"]}
        return self.start(f"branch resolve {ids[name]} {choice}").returncode

    def resolve_all(self):
        for name, choice in (("Alice", "--ours"), ("Bob", "--theirs"), ("Carol", "--value 7")):
            self.assertEqual(self.resolve(name, choice), 0)

    def unresolved(self):
        return summary({"conflicts": [c for c in self.json("branch conflicts")["conflicts"]
                                      if c["resolution"] is None]})

    def test_resolutions_survive_maintenance_and_apply(self):
        self.resolve("Alice", "--theirs")
        self.assertEqual(self.json("branch conflicts")["unresolved"], 2)
        self.merge("x", 4)
        self.resolve_all()
        self.expire()
        shutil.rmtree(self.graph / "state")
        self.assertEqual(self.values("age"), {"Alice": 1, "Bob": 1, "Carol": 1})
        self.merge("x")
        self.assertEqual(self.values("age"), {"Alice": 1, "Bob": 2, "Carol": 7})
        self.refused("not_found", "branch conflicts")
        self.verify()

    def test_a_strategy_decides_the_rest(self):
        self.resolve("Alice", "--value null")
        self.merge("x --strategy theirs")
        self.assertEqual(self.values("age"), {"Bob": 2, "Carol": 2})

    @extended
    def test_abort_discards_resolutions(self):
        self.resolve_all()
        self.braid("branch abort")
        self.refused("not_found", "branch abort")
        self.merge("x --strategy manual", 4)
        self.assertEqual(len(self.unresolved()), 3)

    @extended
    def test_bad_requests_resolve_nothing(self):
        for choice, status in (('--value "old"', 1), ("--value 3000000000", 1), ("--value 1.5", 1),
                               ("", 2), ("--ours --theirs", 2)):
            self.assertEqual(self.resolve("Alice", choice), status, choice)
        self.refused("not_found", "branch resolve 000000000000 --ours")
        self.put("y", node("Dan"))
        self.refused("already_exists", "branch merge y")
        self.assertEqual(len(self.unresolved()), 3)

    @extended
    def test_a_changed_target_value_needs_a_new_resolution(self):
        self.resolve_all()
        self.put("main", node("Bob", age=3), node("Dan", age=4))
        self.merge("x", 4)
        self.assertEqual(self.unresolved(), [("divergent_update", "Bob", "age", 40, 3, 2)])
        self.resolve("Bob", "--ours")
        self.merge("x")
        self.assertEqual(self.values("age"), {"Alice": 1, "Bob": 3, "Carol": 7, "Dan": 4})

    @extended
    def test_new_commits_of_the_source_are_not_lost(self):
        self.resolve_all()
        self.put("x", node("Dan", age=4))
        self.merge("x --delete-branch")
        self.assertEqual(self.values("age"), {"Alice": 1, "Bob": 2, "Carol": 7, "Dan": 4})

    def test_a_merge_of_a_deleted_source_can_be_aborted(self):
        self.braid("branch delete x --yes")
        self.braid("branch abort")
        self.verify()

    def test_a_new_branch_does_not_inherit_the_merge_of_a_deleted_one(self):
        self.put("y", node("Alice", age=5))
        self.merge("x --into y --strategy manual", 4)
        self.braid("branch delete y --yes")
        self.braid("branch create y")
        self.refused("not_found", "branch conflicts --into y")


class Options(GraphCase):
    def setUp(self):
        super().setUp()
        self.base = self.create(branches=["x"])
        self.source = self.put("x", node("Dan"))
        self.head = self.put("main", node("Eve"))

    def test_a_dry_run_writes_nothing(self):
        before = self.json("audit")
        self.assertEqual(self.merge("x --dry-run --delete-branch")["changes"],
                         [{"type": "Person", "inserted": 1, "updated": 0, "deleted": 0}])
        self.assertEqual((self.json("audit"), self.branches()), (before, ["main", "x"]))

    def test_a_key_replays_the_merge_after_the_source_is_deleted(self):
        first, second = (self.merge("x --delete-branch --key k") for _ in range(2))
        self.assertEqual((first["replayed"], second["replayed"]), (False, True))
        for field in ("commit", "outcome", "source", "source_deleted", "changes"):
            self.assertEqual(first[field], second[field], field)
        self.assertEqual(self.branches(), ["main"])
        self.assertEqual(self.commits("--all-parents"),
                         [first["commit"], self.head, self.source, self.base])
        self.refused("idempotency_conflict", "branch merge x --key k --strategy ours")

    def test_a_conflict_keeps_the_source_and_leaves_the_key_unused(self):
        self.put("x", node("Eve", age=1))
        self.put("main", node("Eve", age=2))
        self.merge("x --delete-branch --key k", 4)
        self.assertEqual(self.branches(), ["main", "x"])
        self.assertFalse(self.merge("x --key k --strategy ours")["replayed"])

    def test_a_source_that_is_already_merged_is_deleted(self):
        self.merge("x")
        self.merge("x --delete-branch")
        self.assertEqual(self.branches(), ["main"])

    def test_wrong_sources_and_targets(self):
        self.braid("tag create v1")
        self.refused("not_found", "branch merge nowhere")
        self.refused("not_found", "branch merge x --into nowhere")
        for words in ("main --into x --delete-branch", "x --into x --delete-branch", "x --into v1",
                      "v1 --into x --delete-branch", "x~1 --delete-branch"):
            self.assertIn(self.start(f"branch merge {words}").returncode, (1, 3), words)
        self.assertEqual(self.branches(), ["main", "x"])

    def test_preconditions_and_fences(self):
        self.refused("precondition_failed", f"branch merge x --if-commit {self.base}")
        self.refused("stale_version", "branch merge x --if-version 1")
        head = self.json("mutate --fence 1:5 -e", 'insert Person { name: "Fay" }')["commit"]
        for command in ("branch merge x", "branch merge x --fence 1:4", "revert HEAD",
                        "cherry-pick x"):
            self.refused("stale_fence", command)
        self.merge(f"x --fence 1:6 --if-commit {head}")
        self.refused("stale_fence", "mutate --fence 1:5 -e", 'insert Person { name: "Gil" }')

    def test_a_fenced_source_is_not_deleted_without_its_token(self):
        self.braid("mutate --branch x --fence 1:5 -e", 'insert Person { name: "Fay" }')
        self.refused("stale_fence", "branch merge x --delete-branch")
        self.assertEqual(self.branches(), ["main", "x"])

    def test_the_shell_runs_the_commands(self):
        output = self.braid("shell", data=(
            ".diff main x\n.branch merge x\n.tag create v1\n.revert HEAD\n.cherry-pick x\n"
            ".log --graph\n.log --node Person Dan\n.feed --limit 1\n"))
        self.assertIn('+ Person Dan {"name":"Dan"}', output)
        self.assertIn("|\\", output)
        self.assertEqual(["Dan" in self.people(f"--at {at}") for at in ("v1", "main~1", "main")],
                         [True, False, True])


if __name__ == "__main__":
    unittest.main()
