# SPDX-License-Identifier: Apache-2.0
"""A property gets a wider type, and the graph's history works across that change."""

import datetime as dt
import random
import unittest
import warnings

import braid
from branches_case import BranchesCase
from refresh_case import accepting

DAY = dt.date(2026, 1, 2)
MIDNIGHT = dt.datetime(2026, 1, 2, tzinfo=dt.UTC)
NOON = MIDNIGHT.replace(hour=12)
# More rows than one log record holds.
BULK = 4200


def shop(kind, key="I64", more=""):
    return (f"node C {{ k: {key} @key  v: {kind}? {more} other: I64? }}\n"
            "edge Refers: C -> C { share: I64? }")


class WideningCase(BranchesCase):
    def fill(self, kind, values, more="", branches=("one", "two")):
        self.start(schema=shop(kind, more=more), branches=())
        self.graph.load([{"k": k, "v": v} for k, v in enumerate(values)], "C")
        return [self.graph.create_branch(name) for name in branches]

    def values(self, graph=None):
        return [v for v, in self.rows("MATCH (c:C) RETURN c.v ORDER BY c.k", graph)]

    def assert_values(self, expected, graph=None):
        """Also compares the types, because 1 equals 1.0."""
        self.assertEqual(repr(self.values(graph)), repr(expected))

    def put(self, graph, k, v):
        graph.load([{"k": k, "v": v}], "C", mode="merge")

    def head(self, graph=None):
        return (graph or self.graph).log(1)[0].id

    def file(self, name, lines):
        path = self.folder / name
        path.write_text(lines.replace("|", "\n") + "\n")
        return path

    def infer(self, name, lines):
        self.path = self.folder / f"g{next(self.serial)}"
        self.cli("init", self.path, "--infer", self.file(name, lines))
        self.graph = self.enterContext(braid.open(self.path))

    def load(self, name, lines, graph=None, **options):
        """Returns the warnings."""
        with warnings.catch_warnings(record=True, action="always") as caught:
            accepting((graph or self.graph).load, self.file(name, lines), infer=True, **options)
        return [str(each.message) for each in caught]

    def verify(self):
        self.assertEqual(self.graph.command("verify")["findings"], [])


class Apply(WideningCase):
    def test_values_are_kept_in_the_log_in_files_and_in_the_past(self):
        for narrow, wide, before, after in (
                ("I32", "F64", -7, -7.0), ("I64", "F64", 2**53, 2.0**53), ("U64", "F64", 7, 7.0),
                ("I64", "U64", 7, 7), ("U64", "I64", 7, 7), ("I32", "U64", 7, 7),
                ("Date", "DateTime", DAY, MIDNIGHT), ("I64", "String", -7, "-7"),
                ("U64", "String", 2**64 - 1, "18446744073709551615"),
                ("F64", "String", 3.5, "3.5"), ("F64", "String", 100000.0, "100000"),
                ("F32", "String", 0.5, "0.5"), ("Bool", "String", True, "true"),
                ("Date", "String", DAY, "2026-01-02"),
                ("DateTime", "String", NOON, "2026-01-02T12:00:00.000Z"),
                ("I32", "Json", 7, 7), ("String", "Json", "7", "7"), ("[U32]", "Json", [1], [1]),
                ("[I64]", "[F64]", [1, 2], [1.0, 2.0]), ("[I64]", "[String]", [1], ["1"]),
                ("[Date]", "[DateTime]", [DAY], [MIDNIGHT])):
            with self.subTest(narrow=narrow, wide=wide):
                self.fill(narrow, [before, None], branches=())
                self.graph.command("optimize")
                self.put(self.graph, 2, before)
                past = self.head()
                self.graph.apply_schema(shop(wide))
                self.assertEqual(self.values(), [after, None, after])
                self.assertEqual(type(self.values()[0]), type(after))
                self.assertEqual(self.values(self.graph.at(past)), [before, None, before])
                diff = self.graph.diff(past)
                self.assertEqual(diff, [])
                self.assertEqual([each["change"] for each in diff.schema], ["relax"])
                self.graph.revert(self.head())
                self.assertEqual(self.values(), [before, None, before])
                self.assertIn(f"v: {narrow}?", self.graph.schema())
                self.verify()

    def test_a_value_that_does_not_fit_is_refused_with_its_row(self):
        for narrow, wide, fits, misfit in (
                ("I64", "F64", 1, 2**53 + 1), ("I64", "F64", 1, 2**63 - 1), ("I64", "U64", 1, -1),
                ("U64", "I64", 1, 2**63), ("[I64]", "[F64]", [1], [1, 2**53 + 1])):
            with self.subTest(narrow=narrow, wide=wide):
                self.fill(narrow, [fits, misfit], branches=())
                error = self.fails(braid.ConstraintViolationError, self.graph.apply_schema,
                                   shop(wide))
                self.assertEqual(error.details["id"], "1")
                self.assert_values([fits, misfit])

    def test_a_narrowing_is_refused(self):
        for wide, narrow, value in (("F64", "I64", 1.0), ("String", "I64", "1"),
                                    ("DateTime", "Date", MIDNIGHT), ("I64", "[I64]", 1)):
            with self.subTest(wide=wide, narrow=narrow):
                self.fill(wide, [None, value], branches=())
                self.fails(braid.UnsupportedError, self.graph.apply_schema, shop(narrow))

    def test_a_property_without_values_takes_any_type(self):
        for kind, value in (("I64", 72), ("Date", DAY), ("[F64]", [0.5]), ("Blob", b"x")):
            with self.subTest(kind):
                [one] = self.fill("String", ["gone", None], branches=["one"])
                self.graph.command("optimize")
                self.graph.execute("MATCH (c:C) SET c.v = null")
                self.graph.apply_schema(shop(kind))
                self.put(self.graph, 1, value)
                one.execute("MATCH (c:C) SET c.other = 1")
                self.graph.merge(one)
                self.assert_values([None, value])
                self.verify()

    def test_indexes_and_unique_constraints_find_the_widened_values(self):
        for more in ("@index", "@unique"):
            for count in (3, BULK):
                with self.subTest(more, count=count):
                    self.fill("I64", range(count), more, branches=())
                    self.graph.apply_schema(shop("String", more=more))
                    for _ in range(2):
                        self.assertEqual(self.rows("MATCH (c:C {v: '2'}) RETURN c.k"), [(2,)])
                        self.assertEqual(self.rows("MATCH (c:C) WHERE c.v < '1' RETURN c.k"),
                                         [(0,)])
                        if more == "@unique":
                            self.fails(braid.ConstraintViolationError, self.put, self.graph, -1,
                                       "2")
                        self.verify()
                        self.graph.command("optimize")
                        self.graph.command("cleanup", keep=1, yes=True)

    def test_blame_names_the_write_and_not_the_widening(self):
        self.fill("I64", [1], branches=())
        self.graph.load([{"k": 0, "v": 2}], "C", mode="merge")
        author = self.head()
        for kind in ("F64", "String"):
            self.graph.apply_schema(shop(kind))
            [blamed] = [each for each in self.graph.blame("C", "0") if each.property == "v"]
            self.assertEqual(blamed.commit, author)
        self.assertEqual(blamed.value, "2")

    def test_a_rename_in_the_same_step_keeps_the_values(self):
        [one] = self.fill("I64", [1, 2], branches=["one"])
        self.graph.apply_schema(shop("String", more='@rename_from("v")').replace("v:", "w:"))
        self.put(one, 1, 5)
        self.put(one, 2, 6)
        self.graph.merge(one)
        self.assertEqual(self.rows("MATCH (c:C) RETURN c.w ORDER BY c.k"),
                         [("1",), ("5",), ("6",)])


class Keys(WideningCase):
    EDGES = "MATCH (a:C)-->(b:C) RETURN a.k, b.k ORDER BY a.k"

    def setUp(self):
        super().setUp()
        self.start("CREATE (:C {k: 7, v: 1})-[:Refers]->(:C {k: 8, v: 2})", schema=shop("I64"),
                   branches=["one"])
        self.one = self.graph.on("one")

    def test_a_padded_key_joins_the_number_and_erasure_finds_all_versions(self):
        past = self.head()
        self.graph.apply_schema(shop("I64", key="String"))
        self.graph.execute("MATCH (c:C {k: '7'}) CREATE (:C {k: '007'})-[:Refers]->(c)")
        self.assertEqual(self.rows(self.EDGES), [("007", "7"), ("7", "8")])
        self.fails(braid.Error, self.graph.execute, "CREATE (:C {k: '7'})")
        self.graph.command("erase", node=["C", "7"], yes=True)
        keys = "MATCH (c:C) RETURN c.k ORDER BY c.k"
        self.assertEqual(self.rows(keys), [("007",), ("8",)])
        self.assertEqual(self.rows(keys, self.graph.at(past)), [(8,)])
        self.assertEqual(self.rows(keys, self.one), [(8,)])
        self.verify()

    def test_erasing_a_padded_key_leaves_the_number(self):
        keys = "MATCH (c:C) RETURN c.k ORDER BY c.k"
        self.one.apply_schema(shop("I64", key="String"))
        for options in ({"node": ["C", "007"]}, {"type": "C", "data": "k\n007\n"}):
            self.one.execute("CREATE (:C {k: '007'})")
            self.graph.command("erase", yes=True, **options)
            self.assertEqual(self.rows(keys, self.one), [("7",), ("8",)])
            self.assertEqual(self.rows(self.EDGES), [(7, 8)])
        self.fails(braid.NotFoundError, self.graph.command, "erase", node=["C", "08"], yes=True)

    def test_a_key_that_was_always_a_number_is_erased_with_padding(self):
        self.graph.command("erase", node=["C", "007"], yes=True)
        self.assertEqual(self.rows("MATCH (c:C) RETURN c.k"), [(8,)])

    def test_erasure_reads_only_the_widened_members_and_endpoints_as_text(self):
        text = "node L {{ a: {}  b: I64  @key(a, b) }}\nedge E: L -> L {{ @key(@src, @dst) }}"
        self.start("CREATE (l:L {a: 1, b: 1})-[:E]->(l)", schema=text.format("I64"))
        self.graph.apply_schema(text.format("String"))
        self.graph.execute("CREATE (l:L {a: '01', b: 1})-[:E]->(l)")
        self.graph.command("erase", edge=["E", '[["01", 1], ["01", 1]]'], yes=True)
        self.assertEqual(self.size(), (2, 1))
        self.graph.command("erase", node=["L", '["01", "01"]'], yes=True)
        self.assertEqual(self.rows("MATCH (l:L) RETURN l.a, COUNT { (l)-->() }"), [("1", 1)])

    def test_it_merges_in_both_directions(self):
        self.one.apply_schema(shop("I64", key="String"))
        self.one.execute("MATCH (c:C {k: '7'}) CREATE (:C {k: '007'})-[:Refers]->(c)")
        self.graph.execute("MATCH (c:C {k: 7}) CREATE (:C {k: 9})-[:Refers]->(c)")
        narrow = self.graph.create_branch("narrow")
        self.graph.merge(self.one)
        self.one.merge(narrow)
        for graph in (self.graph, self.one):
            self.assertEqual(self.rows(self.EDGES, graph), [("007", "7"), ("7", "8"), ("9", "7")])
        self.assertEqual(self.graph.diff("one"), [])
        self.verify()

    def test_it_is_reverted_unless_a_key_needs_it(self):
        self.graph.apply_schema(shop("I64", key="String"))
        widening = self.head()
        self.graph.execute("MATCH (c:C {k: '7'}) CREATE (:C {k: '007'})-[:Refers]->(c)")
        self.fails(braid.MergeConflictsError, self.graph.revert, widening)
        self.graph.execute("MATCH (c:C {k: '007'}) DETACH DELETE c")
        with warnings.catch_warnings(action="ignore", category=braid.QueryWarning):
            self.graph.revert(widening)
        self.assertEqual(self.rows(self.EDGES), [(7, 8)])
        self.verify()

    def test_a_key_whose_ids_would_change_is_refused(self):
        self.fails(braid.UnsupportedError, self.graph.apply_schema, shop("I64", key="F64"))
        self.start("CREATE (:C {k: date('2026-01-02')})", schema=shop("I64", key="Date"))
        for key in ("DateTime", "String"):
            self.fails(braid.UnsupportedError, self.graph.apply_schema, shop("I64", key=key))

    def test_each_member_of_a_key_keeps_its_place_in_the_id(self):
        text = "node L {{ a: {}  b: {}  c: I64  v: I64?  @key(a, b, c) }}"
        one, two = self.start("CREATE (:L {a: 1, b: 2, c: 3})", schema=text.format("I64", "I64"))
        one.apply_schema(text.format("I64", "String"))
        two.apply_schema(text.format("String", "I64"))
        self.graph.merge(one)
        self.graph.merge(two)
        two.merge(one)
        for graph in (self.graph, two):
            graph.load([{"a": "1", "b": "2", "c": 3, "v": 4}], "L", mode="merge")
            self.assertEqual(self.rows("MATCH (l:L) RETURN l.a, l.b, l.c, l.v", graph),
                             [("1", "2", 3, 4)])
        self.verify()


class Merges(WideningCase):
    def test_edits_of_both_sides_are_kept_whichever_side_is_wider(self):
        casts = {"I64": int, "F64": float, "String": str}
        order = list(casts)
        for count, ours, theirs in (
                *((8, a, b) for a in casts for b in casts if (a, b) != ("I64", "I64")),
                (BULK, "I64", "F64"), (BULK, "String", "I64"), (BULK, "F64", "String")):
            with self.subTest(count=count, ours=ours, theirs=theirs):
                model = dict(enumerate(range(100, 100 + count)))
                [one] = self.fill("I64", model.values(), "@unique", branches=["one"])
                keys = random.Random(count).sample(range(count), 4)
                for at, (side, kind) in enumerate(((self.graph, ours), (one, theirs))):
                    side.apply_schema(shop(kind, more="@unique"))
                    for k in (keys[at], count + at):
                        model[k] = -k - 1
                        self.put(side, k, casts[kind](model[k]))
                    del model[keys[2 + at]]
                    side.execute("MATCH (c:C {k: $k}) DELETE c", {"k": keys[2 + at]})
                self.graph.merge(one)
                cast = casts[max(ours, theirs, key=order.index)]
                self.assert_values([cast(model[k]) for k in sorted(model)])
                self.fails(braid.ConstraintViolationError, self.put, self.graph, -5,
                           cast(model[count + 1]))
                one.merge("main")
                self.assertEqual(self.graph.diff("one"), [])
                self.verify()

    def test_a_date_that_was_a_time_in_between_is_no_change(self):
        one, two = self.fill("Date", [DAY, DAY, DAY])
        one.apply_schema(shop("DateTime"))
        self.put(one, 1, NOON)
        two.apply_schema(shop("String"))
        self.put(two, 2, "unknown")
        self.graph.merge(two)
        self.graph.merge(one)
        two.merge(one)
        one.merge(two)
        for graph in (self.graph, one, two):
            self.assert_values(["2026-01-02", "2026-01-02T12:00:00.000Z", "unknown"], graph)

    def test_a_value_that_the_other_type_cannot_hold_is_a_conflict(self):
        for first, second, stored, written in (("I64", "F64", 1, 2**53 + 1),
                                               ("String", "I64", None, "007")):
            with self.subTest(first=first, second=second):
                [one] = self.fill(first, [stored], branches=["one"])
                self.graph.apply_schema(shop(second))
                self.put(one, 1, written)
                self.fails(braid.MergeConflictsError, self.graph.merge, one)
                self.fails(braid.MergeConflictsError, one.merge, "main")
                self.graph.merge(one, strategy="theirs")
                self.assert_values([stored, written])
                self.verify()

    def test_a_type_that_both_sides_added_is_widened_later(self):
        [one] = self.start(schema="node Other { n: I64 }", branches=["one"])
        for k, side in enumerate((self.graph, one)):
            side.apply_schema(shop("I64"), allow_drop=True)
            self.put(side, k, k)
        self.graph.merge(one)
        self.graph.apply_schema(shop("F64", key="String"))
        self.put(one, 2, 2)
        self.graph.merge(one)
        self.assertEqual(repr(self.rows("MATCH (c:C) RETURN c.k, c.v ORDER BY c.k")),
                         repr([("0", 0.0), ("1", 1.0), ("2", 2.0)]))
        self.verify()

    def test_a_range_against_text_is_a_conflict(self):
        [one] = self.fill("I64", [1], branches=["one"])
        self.graph.apply_schema(shop("I64", more="@range(0..9)"))
        one.apply_schema(shop("String"))
        self.fails(braid.MergeConflictsError, self.graph.merge, one)
        self.graph.merge(one, strategy="theirs")
        self.assert_values(["1"])

    def test_a_merge_after_cleanup_needs_no_expired_commit(self):
        [one] = self.fill("I64", [1, 2], branches=["one"])
        one.apply_schema(shop("F64"))
        self.put(one, 0, 0.5)
        self.put(self.graph, 1, 3)
        self.put(self.graph, 2, 4)
        self.graph.command("cleanup", keep=1, yes=True)
        self.graph.merge(one)
        self.assert_values([0.5, 3.0, 4.0])
        self.verify()


class AddedOnBothSides(WideningCase):
    def test_a_guess_gives_way(self):
        for ours, theirs, expected in (
                ("1", "2.5", [1.0, 2.5]), ("2.5", "1", [2.5, 1.0]), ("1", "x", ["1", "x"]),
                ("", "72", [None, 72]), ("2026-01-02", "2026-01-02T12:00:00Z", [MIDNIGHT, NOON])):
            with self.subTest(ours=ours, theirs=theirs):
                self.infer("items.csv", "id,v|1,1|2,2")
                one = self.graph.create_branch("one")
                self.load("items.csv", f"id,v,n|3,9,{ours}")
                self.load("items.csv", f"id,v,n|4,9,{theirs}", one)
                self.graph.merge(one)
                found = self.rows("MATCH (i:Item) WHERE i.id > 2 RETURN i.n ORDER BY i.id")
                self.assertEqual([(type(n), n) for n, in found], [(type(n), n) for n in expected])
                one.merge("main")
                self.assertEqual(self.graph.diff("one"), [])
                self.verify()

    def test_a_guessed_key_gives_way(self):
        self.infer("items.csv", "id,v|1,1|2,2")
        one = self.graph.create_branch("one")
        self.load("shops.csv", "id,name|7,A|8,B")
        self.load("shops.csv", "id,name|007,C|8,B", one)
        self.graph.merge(one)
        self.assertEqual(self.rows("MATCH (s:Shop) RETURN s.id, s.name ORDER BY s.id"),
                         [("007", "C"), ("7", "A"), ("8", "B")])
        self.verify()

    def test_declared_types_conflict_and_the_winner_keeps_what_it_can_hold(self):
        for count in (1, BULK):
            for strategy, expected in (("theirs", [1.0, 2.0, 2.5]), ("ours", [1, 2, None])):
                with self.subTest(strategy, count=count):
                    [one] = self.start(schema=shop("I64").replace("v: I64?", ""), branches=["one"])
                    self.graph.apply_schema(shop("I64"))
                    one.apply_schema(shop("F64", more="@unique"))
                    self.put(self.graph, 0, 1)
                    one.load([{"k": k, "v": k + 0.5 if k > 1 else 2.0}
                              for k in range(1, count + 2)], "C")
                    error = self.fails(braid.MergeConflictsError, self.graph.merge, one)
                    self.assertEqual([each.kind for each in error.conflicts], ["schema_conflict"])
                    self.graph.merge(one, strategy=strategy)
                    self.assertEqual(repr(self.values()[:3]), repr(expected))
                    self.assertEqual(self.size(), (count + 2, 0))
                    self.assertEqual("@unique" in self.graph.schema(), strategy == "theirs")
                    self.verify()


class RowsWithoutKeys(WideningCase):
    SALES = "qty,price|1,9.50|1,2.50|2,9.50|2,2.50"

    def sales(self):
        return self.rows("MATCH (s:Sale) RETURN s.qty, s.price ORDER BY s.qty, s.price")

    def test_the_rows_of_a_file_are_found_after_their_column_became_text(self):
        for one, two in (("9.50", "2.50"), ("9,50", "1.002,50"), ("1,234", "2,50"),
                         ("TRUE", "FALSE"), ("2025-01-01 18:00", "2025-01-02 18:00"),
                         ("13/01/2025", "01/02/2025"), ("31.01.2025", "30.01.2025")):
            for mode in ("merge", "refresh"):
                with self.subTest(mode, one=one):
                    lines = f"qty;price|1;{one}|1;{two}|2;{one}|2;{two}"
                    self.infer("sales.csv", lines)
                    ids = set(self.rows("MATCH (s:Sale) RETURN elementId(s)"))
                    for _ in range(2):
                        self.load("sales.csv", lines + "|3;call", mode=mode)
                        self.assertEqual(self.sales(), sorted(
                            [(1, one), (1, two), (2, one), (2, two), (3, "call")]))
                        self.assertLess(ids, set(self.rows("MATCH (s:Sale) RETURN elementId(s)")))

    def test_edges_are_found_by_a_time_that_became_text(self):
        lines = ("source,target,date,goals|A,B,2025-01-01 18:00,1|B,C,2025-01-02 18:00,1|"
                 "C,A,2025-01-03 19:00,{}")
        self.infer("games.csv", lines.format(2))
        self.load("games.csv", lines.format(3) + "|A,C,TBD,0", mode="merge")
        self.assertEqual(self.rows("MATCH ()-[e]->() RETURN count(*), sum(e.goals)"), [(4, 5)])

    def test_a_later_load_finds_them_too(self):
        for way in ("load", "apply", "branch"):
            with self.subTest(way):
                self.infer("sales.csv", self.SALES)
                if way == "apply":
                    self.graph.apply_schema(self.graph.schema().replace("F64?", "String?"))
                side = self.graph.create_branch("one") if way == "branch" else self.graph
                self.load("sales.csv", "qty,price|3,call", side)
                if way == "branch":
                    self.graph.merge(side)
                self.graph.command("cleanup", keep=1, yes=True)
                self.load("sales.csv", self.SALES, mode="merge")
                self.assertEqual(self.size(), (5, 0))

    def test_a_text_that_was_never_the_number_is_another_row(self):
        self.infer("sales.csv", "qty,price|1,7|1,8|2,7|2,8")
        self.load("sales.csv", "qty,price|1,007", mode="merge")
        self.assertEqual(self.sales(), [(1, "007"), (1, "7"), (1, "8"), (2, "7"), (2, "8")])

    def test_a_refresh_keeps_a_deletion_and_a_correction(self):
        self.infer("sales.csv", self.SALES)
        self.graph.execute("MATCH (s:Sale {qty: 1, price: 9.5}) DELETE s")
        self.graph.execute("MATCH (s:Sale {qty: 2, price: 9.5}) SET s.price = 8.5")
        for _ in range(2):
            self.load("sales.csv", self.SALES + "|3,call", mode="refresh")
            self.assertEqual(self.sales(), [(1, "2.50"), (2, "2.50"), (2, "8.5"), (3, "call")])

    def test_only_a_changed_value_conflicts_with_a_correction_of_a_keyed_row(self):
        lines = "id,date|1,{}|2,30.01.2025"
        self.infer("games.csv", lines.format("31.01.2025"))
        self.graph.execute("MATCH (g:Game {id: 1}) SET g.date = date('2025-01-29')")
        self.load("games.csv", lines.format("31.01.2025") + "|3,TBD", mode="refresh")
        self.assertEqual(self.rows("MATCH (g:Game) RETURN g.date ORDER BY g.id"),
                         [("2025-01-29",), ("30.01.2025",), ("TBD",)])
        self.fails(braid.MergeConflictsError, self.load, "games.csv",
                   lines.format("28.01.2025") + "|3,TBD", mode="refresh")

    def test_a_refresh_warns_once_of_rows_that_equal_those_of_another_file(self):
        def shared(name, lines, **options):
            return [each for each in self.load(name, lines, mode="refresh", **options)
                    if "equal rows of another input" in each]

        self.infer("sales_01.csv", self.SALES)
        self.assertEqual(shared("sales_01.csv", self.SALES), [])
        [warning] = shared("sales_02.csv", "qty,price|1,9.50|2,2.50|7,1.25", source="second")
        self.assertRegex(warning, "2 of the rows.*a key or a column")
        self.assertEqual(shared("sales_02.csv", "qty,price|1,9.50|2,2.50|7,1.25"), [])
        self.assertEqual(self.size(), (5, 0))
        self.assertEqual(shared("sales_03.csv", self.SALES + "|8,0.5",
                                previous=self.folder / "sales_01.csv"), [])


class Replays(WideningCase):
    def test_an_earlier_commit_is_picked_in_the_wider_type_but_not_reverted(self):
        [one] = self.fill("I64", [1, 2], branches=["one"])
        self.put(self.graph, 0, 5)
        earlier = self.head()
        self.put(one, 1, 6)
        self.graph.apply_schema(shop("String"))
        self.fails(braid.UnsupportedError, self.graph.revert, earlier)
        self.graph.cherry_pick(self.head(one))
        self.assert_values(["5", "6"])
        self.verify()

    def test_a_later_commit_is_picked_only_if_its_value_fits(self):
        [one] = self.fill("I64", [1, 2], branches=["one"])
        one.apply_schema(shop("F64"))
        widening = self.head(one)
        self.put(one, 0, 5.0)
        self.graph.cherry_pick(self.head(one))
        self.assert_values([5, 2])
        self.put(one, 1, 2.5)
        self.fails(braid.MergeConflictsError, self.graph.cherry_pick, self.head(one))
        self.graph.cherry_pick(widening)
        self.graph.cherry_pick(self.head(one))
        self.assert_values([5.0, 2.5])
        self.verify()

    def test_a_widening_is_not_reverted_over_a_value_that_needs_it(self):
        self.fill("I64", [7], branches=())
        self.graph.apply_schema(shop("String"))
        widening = self.head()
        self.put(self.graph, 1, "8")
        self.put(self.graph, 2, "007")
        self.fails(braid.MergeConflictsError, self.graph.revert, widening)
        self.graph.revert(self.head())
        self.graph.revert(widening)
        self.assert_values([7, 8])
        self.verify()


class ThroughAServer(WideningCase):
    def test_a_widening_is_applied(self):
        braid.init(self.path, shop("I64")).close()
        self.graph = self.enterContext(braid.open(self.serve(self.path).url))
        self.put(self.graph, 0, 1)
        self.graph.apply_schema(shop("F64"))
        self.put(self.graph, 1, 3.5)
        self.assert_values([1.0, 3.5])


if __name__ == "__main__":
    unittest.main()
