# SPDX-License-Identifier: Apache-2.0
"""Queries, values, writes and history, in this process and through a server."""

import datetime as dt
import gzip
import io
import math
import pickle
import unittest
import uuid
import zoneinfo
from unittest import mock

import braid
from python_case import ENDLESS, SCHEMA, LocalCase, Served, names

PARIS = zoneinfo.ZoneInfo("Europe/Paris")
VALUES = [
    None, True, False, 0, -2**63, 2**63 - 1, 2**64 - 1, 1.0, -0.0, 0.1, 1e300, math.inf, math.nan,
    "", "a\0é😀", "2024-03-05", b"", b"\0\xff", [], [1, None, [2.0, "x"]], {},
    {"$date": "x"}, {"$node": {"@id": "1"}}, {"@id": "1", "@labels": ["A"]},
    dt.date.min, dt.date.max, dt.datetime(1969, 12, 31, 23, 59, 59, 1000, dt.UTC),
    dt.datetime(2024, 3, 5, 1, 2, 3, 456789, dt.UTC), dt.datetime(2024, 3, 5),
    dt.datetime(2024, 3, 5, tzinfo=dt.timezone(dt.timedelta(hours=-3.5))),
    dt.datetime(2024, 10, 27, 2, 30, tzinfo=PARIS),
    dt.datetime(2024, 10, 27, 2, 30, tzinfo=PARIS, fold=1), dt.time(1, 2, 3, 4),
    dt.time(23, tzinfo=dt.UTC), dt.timedelta(0), dt.timedelta(3, 3725, 5), dt.timedelta(minutes=1),
    dt.timedelta(microseconds=-1), dt.timedelta(hours=-50), braid.Temporal("duration", "P1M"),
    braid.Temporal("localtime", "01:02:03.123456789"), braid.Temporal("date", "+010000-01-01"),
]
ITEM = {"n": 1, "big": -2**63, "huge": 2**64 - 1, "small": 2**32 - 1, "real": 2.0, "single": 4.1,
        "flag": False, "text": "é", "day": dt.date(1900, 2, 28),
        "moment": dt.datetime(2024, 3, 5, 1, 2, 3, 4000, dt.UTC), "tags": ["a", ""],
        "vec": [0.10000000149011612, 2.0], "doc": {"a": [1, None]}, "data": b"\0\xff"}
SET_AGE = "MATCH (p:Person {name: $name}) SET p.age = $age RETURN p.age"
AGES = "MATCH (p:Person) RETURN p.age ORDER BY p.name"


class GraphTest(LocalCase):
    def test_every_value_returns_unchanged(self):
        for value in VALUES:
            with self.subTest(value):
                row = self.graph.query("RETURN $v, [$v], {k: $v}", {"v": value})[0]
                self.assertEqual(repr(tuple(row)), repr((value, [value], {"k": value})))
        for values in (VALUES, [None, 1, None, "a"], ["a", None, 1], VALUES[26:29]):
            for rows in (self.graph.query("UNWIND $v AS v RETURN v", {"v": values}),
                         self.graph.mutate("UNWIND $v AS v RETURN v", {"v": values}).rows):
                self.assertEqual(repr(rows.column()), repr(values))
        later = {"a": dt.date(2024, 2, 28), "b": dt.timedelta(2), "u": {uuid.UUID(int=0)}}
        self.assertEqual(self.graph.query("RETURN $a + $b, size($u[0])", later)[0],
                         (dt.date(2024, 3, 1), 36))

    def test_every_property_type_is_stored(self):
        self.graph.load([ITEM, {"n": 3}], "Item")
        self.graph.mutate("CREATE (:Item $item)", {"item": ITEM | {"n": 2}})
        expected = [ITEM, ITEM | {"n": 2}, dict.fromkeys(ITEM) | {"n": 3}]
        columns = ", ".join(f"i.{name} AS {name}" for name in ITEM)
        rows = self.graph.query(f"MATCH (i:Item) RETURN {columns} ORDER BY n")
        self.assertEqual(rows.to_dicts(), expected)
        columns = ", ".join(f"$i.{name}" for name in ITEM if name != "data")
        rows = self.graph.query(f"match {{ $i: Item }} return {{ {columns} }} order {{ $i.n }}")
        self.assertEqual(list(rows), [tuple(item.values())[:-1] for item in expected])
        rows = self.graph.query("match { $i: Item { day: $d, moment: $m } } return { $i.n }",
                                {"d": ITEM["day"], "m": ITEM["moment"]})
        self.assertCountEqual(rows.column(), [1, 2])

    def test_bad_parameters_are_refused(self):
        for params in ({"v": 2**64}, {"v": -2**63 - 1}, {"v": object()}, {"v": "\ud800"},
                       {"v": {1: 2}}, {1: 2}, [1], {"v": braid.Temporal("date", "soon")}):
            self.fails(braid.TypeCheckError, self.graph.query, "RETURN $v", params)
        cycle = []
        cycle.append(cycle)
        self.fails(braid.ExhaustedError, self.graph.query, "RETURN $v", {"v": cycle})

    def test_rows_and_elements(self):
        rows = self.graph.query("MATCH p = (a)-[e:Knows]->(b) RETURN a, e, b, p, 7 AS count")
        a, e, b, p, _ = row = rows[-1]
        self.assertEqual((a.id, a.labels, a["age"]), ("Ada", ("Person",), 36))
        self.assertEqual(e, braid.Edge(e.id, "Knows", "Ada", "Bob", {"since": 2020}))
        self.assertEqual(p, braid.Path((a, b), (e,)))
        self.assertEqual((row.count, row["count"], dict(row)["count"], len({a, b})), (7, 7, 7, 2))
        self.assertEqual(pickle.loads(pickle.dumps(row)).p, p)
        self.fails(IndexError, lambda: rows[1])
        self.fails(KeyError, lambda: row["z"])
        self.assertEqual(repr(self.graph.query(AGES)), "p.age\n36\n41\n(2 rows)")
        self.assertIsNone(self.graph.query(AGES + " LIMIT 0").first())
        many = self.graph.query("UNWIND range(0, 69999) AS n RETURN n")
        self.assertEqual([n for n, in many], list(range(70000)))

    def test_every_language(self):
        for lang, text, expected in [
            (None, "// x\nquery q($n: String) { match { $p: Person { name: $n } } "
                   "return { $p.age } }", 41),
            (None, "match (p:Person {name: $n}) return p.age", 41),
            ("sql", "SELECT age FROM Person WHERE name = $n", 41),
            ("graphql", "query($n: String!) { person(name: $n) { age } }", {"age": 41}),
        ]:
            with self.subTest(text):
                self.assertEqual(self.graph.query(text, {"n": "Bob"}, lang).scalar(), expected)
                self.assertEqual(self.graph.query(text, {"n": "Bob"}).scalar(), expected)
                self.assertEqual(self.graph.prepare(text, lang).query({"n": "Bob"})[0], (expected,))
        self.assertIs(self.graph.query("ASK { ?s ?p 'Bob' }", lang="sparql").scalar(), True)
        self.assertEqual(self.graph.query("EXPLAIN " + AGES).columns, ("plan",))

    def test_a_script_returns_its_last_rows(self):
        script = "CREATE (:Person {name: $n}); CREATE (:Person {name: 'Di'}); RETURN $n;"
        for is_replay in False, True:
            receipt = self.graph.mutate(script, {"n": "Cy"}, key="script")
            self.assertEqual((receipt.nodes_inserted, receipt.replayed, receipt.rows.scalar()),
                             (2, is_replay, "Cy"))
        self.assertEqual(self.graph.prepare("RETURN 1; RETURN 2").query().scalar(), 2)
        error = self.fails(braid.ParseError, self.graph.query, "RETURN 1;\nRETURN )")
        self.assertEqual((error.line, error.column), (2, 8))

    def test_errors_are_typed_and_placed(self):
        query = self.graph.query
        error = pickle.loads(pickle.dumps(self.fails(braid.ParseError, query, "RETURN\n 1 + )")))
        self.assertEqual((error.code, error.line, error.column), ("parse_error", 2, 6))
        error = self.fails(braid.TypeCheckError, query, "match {\n$p: Nobody } return { $p }")
        self.assertEqual(error.line, 2)
        self.fails(braid.InvalidError, query, "CREATE (:Person {name: 'Cy'})")
        self.fails(braid.InvalidError, query, "RETURN 1", lang="lisp")
        self.fails(braid.NotFoundError, names, self.graph.on("none"))
        self.fails(braid.DeadlineExceededError, query, ENDLESS, timeout=0.01)
        for value in ("a", "[a]", "'text'"):
            self.fails(braid.ExhaustedError, query, "UNWIND range(1, 3000) AS a "
                       f"UNWIND range(1, 3000) AS b RETURN {value}", max_memory=4 << 20)
        self.fails(TypeError, self.graph.mutate, "RETURN 1", kee="a")
        self.graph.close()
        self.fails(braid.ClosedError, query, "RETURN 1")
        self.fails(braid.ClosedError, self.graph.log)

    def test_keys_and_conditions(self):
        write, params = self.graph.prepare(SET_AGE).mutate, {"name": "Ada", "age": 37}
        first = write(params, key="clé", purpose="fête")
        self.assertEqual((first.nodes_updated, first.version, first.rows.scalar()), (1, 3, 37))
        again = write(params, key="clé", purpose="fête")
        self.assertEqual((first.replayed, again.replayed, again.commit),
                         (False, True, first.commit))
        newest, older = self.graph.log(2)
        self.assertEqual((newest.id, newest.purpose, newest.parents),
                         (first.commit, "fête", [older.id]))
        params["age"] = 38
        self.fails(braid.IdempotencyConflictError, write, params, key="clé")
        self.fails(braid.PreconditionFailedError, write, params, if_commit=older.id)
        self.fails(braid.PreconditionFailedError, self.graph.load, [ITEM], "Item", if_version=1)
        write(params, if_commit=first.commit, fence="1:2")
        self.fails(braid.StaleFenceError, self.graph.load, [ITEM], "Item", fence="1:1")

    def test_operations_commit_with_a_mutation(self):
        put = [{"op": "kv.cas", "key": "k", "expected": None, "value": b"v"}]
        self.graph.commit(put, "CREATE (:Item {n: $d.year})", {"d": dt.date(2020, 1, 1)})
        self.fails(braid.ConflictError, self.graph.commit, put, "CREATE (:Item {n: 1})")
        self.assertEqual(self.graph.query("MATCH (i:Item) RETURN i.n").column(), [2020])
        self.assertEqual(self.graph.command("kv get", key="k")["value"], "v")

    def test_loads(self):
        file, load = self.folder / "é.csv.gz", self.graph.load
        file.write_bytes(gzip.compress("\ufeffwho;age\r\nCy;1\r\nDi;old\r\n".encode()))
        error = self.fails(braid.TypeCheckError, load, file, "Person", rename={"who": "name"})
        self.assertEqual((error.details["file"], error.details["line"]), (str(file), "3"))
        with self.assertWarns(braid.LoadWarning):
            load(file, "Person", rename={"who": "name"}, skip_bad_rows=True)
        self.fails(braid.KeyConflictError, load, [{"name": "Cy"}], "Person")
        merged = load(io.StringIO("name,age\nCy,2"), "Person", mode="merge")
        self.assertEqual(merged.nodes_updated, 1)
        self.fails(braid.NotFoundError, load, self.folder / "none.csv")
        self.fails(braid.TypeCheckError, load, [1], "Person")
        self.assertIsNone(load([], "Person").commit)
        self.fails(braid.ConstraintViolationError, load,
                   {"Person": [{"name": "Ed"}], "Knows": [{"from": "Ed", "to": "Nobody"}]})
        both = {"Person": [{"name": "Fay"}], "Knows": [{"from": "Fay", "to": "Cy"}]}
        self.assertIsNone(load(both, dry_run=True).commit)
        self.assertEqual([load(both, key="k").replayed for _ in "12"], [False, True])
        self.assertEqual(names(self.graph), ["Ada", "Bob", "Cy", "Fay"])

    def test_branches_and_history(self):
        with self.graph.create_branch("a/b") as draft:
            draft.mutate('insert Knows { from: "Bob", to: "Ada" }')
        [change] = draft.diff("main")
        self.assertEqual((change.kind, change.type, change.source), ("inserted", "Knows", "Bob"))
        draft.load([{"name": "Cy"}], "Person")
        self.assertEqual((len(names(draft)), len(names(self.graph))), (3, 2))
        self.assertEqual(len(names(draft.at(draft.log()[0].committed))), 3)
        self.assertEqual(len(draft.at(draft.log()[0].committed).log()), 4)
        self.assertEqual(len(draft.at("HEAD~1").create_branch("old").log()), 3)
        self.fails(braid.ReadOnlyError, draft.at("HEAD").mutate, "CREATE (:Item {n: 1})")
        self.fails(braid.AlreadyExistsError, self.graph.create_branch, "old")
        self.graph.delete_branch("old")
        draft.apply_schema(SCHEMA + "node City { name: String @key }")
        self.assertEqual([each["type"] for each in draft.diff("main").schema], ["City"])
        self.assertEqual(self.graph.merge(draft, delete_source=True).outcome, "fast_forward")
        self.assertIn("City", self.graph.schema())
        self.assertEqual([each.name for each in self.graph.branches()], ["main"])

    def test_a_branch_is_reviewed_merged_and_reverted(self):
        graph, draft = self.graph, self.graph.create_branch("draft")
        draft.mutate("MATCH (p:Person) DETACH DELETE p")
        graph.mutate("CREATE (:Item {n: 1})")
        self.assertCountEqual([(each.kind, each.type) for each in graph.changes("draft")],
                              [("deleted", name) for name in ("Person", "Person", "Knows")])
        self.assertEqual(len(graph.changes(draft, types=["Knows"])), 1)
        for dry_run in (True, False):
            done = graph.merge(draft, dry_run=dry_run)
            self.assertEqual((done.receipt.nodes_deleted, done.receipt.edges_deleted), (2, 1))
            self.assertIn({"edge": "Knows", "inserted": 0, "updated": 0, "deleted": 1},
                          done.changes)
        self.assertEqual(graph.changes(draft), [])
        for is_replay in (False, True):
            receipt = graph.revert(done.commit, key="undo").receipt
            self.assertEqual((receipt.nodes_inserted, receipt.replayed), (2, is_replay))
        self.assertEqual((names(graph), names(draft)), (["Ada", "Bob"], []))

    def test_conflicts_stop_a_revert(self):
        self.diverge()
        draft = self.graph.on("draft")
        draft.mutate("MATCH (p:Person {name: 'Ada'}) SET p.age = 3")
        error = self.fails(braid.MergeConflictsError, draft.revert, "HEAD~1")
        self.assertEqual([(each.ours, each.theirs) for each in error.conflicts], [(3, 36)])
        self.assertIn('strategy="ours"', str(error))
        draft.revert(draft.log()[1], strategy="theirs")
        self.assertEqual(draft.query(AGES).column(), [36, 41])

    def diverge(self):
        self.graph.create_branch("draft").mutate("MATCH (p:Person) SET p.age = 1")
        self.graph.mutate("MATCH (p:Person) SET p.age = 2")

    def test_a_function_resolves_conflicts(self):
        self.diverge()
        merge = self.graph.merge
        found = self.fails(braid.MergeConflictsError, merge, "draft").conflicts
        self.assertEqual([(c.row, c.property, c.base, c.ours, c.theirs) for c in found],
                         [("Ada", "age", 36, 2, 1), ("Bob", "age", 41, 2, 1)])
        self.assertEqual(merge("draft", dry_run=True).conflicts, list(found))
        self.fails(ZeroDivisionError, merge, "draft", resolve=lambda _: 1 / 0)
        self.fails(braid.InvalidError, merge, "draft", resolve=lambda _: None)
        self.fails(braid.InvalidError, merge, "draft", resolve=lambda _: "theirs")
        self.fails(braid.NotFoundError, self.graph.conflicts)
        for is_replay in (False, True):
            done = merge("draft", resolve=lambda c: {"Ada": braid.THEIRS}.get(c.row, 7), key="m")
            self.assertEqual((done.outcome, done.receipt.replayed), ("merged", is_replay))
        self.assertEqual(self.graph.query(AGES).column(), [1, 7])

    def test_a_manual_merge_stays_pending(self):
        self.diverge()
        self.fails(braid.MergeConflictsError, self.graph.merge, "draft", strategy="manual")
        self.graph.resolve(self.graph.conflicts()[0], None)
        self.assertEqual([each.resolved for each in self.graph.conflicts()], [True, False])
        self.graph.merge("draft", strategy="ours")
        self.assertEqual(self.graph.query(AGES).column(), [None, 2])

    def test_search(self):
        def found(*text, **options):
            return [hit.node.id for hit in self.graph.search("Person", *text, **options)]

        near = {"vector": (0, 1), "vector_property": "place"}
        self.assertEqual(found("compiler", text_property="bio"), ["Ada"])
        self.assertEqual(found(**near), ["Bob", "Ada"])
        self.assertEqual(found(where={"age": 36}, **near), ["Ada"])
        self.assertEqual(found("compiler", text_property="bio", **near), ["Ada", "Bob"])


class ServedGraphTest(Served, GraphTest):
    pass


class SchemalessTest(unittest.TestCase):
    def test_loaded_values_keep_their_types(self):
        with braid.init(":memory:") as graph:
            graph.load(({"n": n, "v": value} for n, value in enumerate(VALUES)), "Row")
            stored = graph.query("MATCH (r:Row) RETURN r.v ORDER BY r.n").column()
        self.assertEqual(list(map(repr, stored)), list(map(repr, VALUES)))

    def test_dates_do_not_change_how_rows_are_mapped(self):
        for value in (1, dt.date(2020, 1, 2)):
            with braid.init(":memory:") as graph:
                graph.load({"A": [{"id": 1, "v": value}], "E": [{"src": 1, "dst": 1, "v": value}]})
                graph.load([{"k": "x", "v": value}], "A", id_column="k")
                graph.load([{"a": "x", "b": 1, "v": value}], "E", from_column="a", to_column="b")
                rows = graph.query("MATCH (a:A)-[e:E]->(:A) RETURN properties(a), properties(e)")
            self.assertCountEqual(rows, [({"id": 1, "v": value}, {"v": value}),
                                         ({"k": "x", "v": value}, {"v": value})])


class TransactionTest(LocalCase):
    def test_a_block_commits_once_or_not_at_all(self):
        with self.assertRaises(ZeroDivisionError), self.graph.transaction() as tx:
            tx.execute("CREATE (:Person {name: 'No'})")
            raise ZeroDivisionError
        with self.graph.transaction() as tx:
            tx.execute("CREATE (:Person {name: 'Cy'})")
            self.fails(braid.KeyConflictError, tx.execute, "CREATE (:Person {name: 'Cy'})")
            tx.execute("CREATE (:Person {name: $n})", {"n": "Di"})
            tx.stage("kv.put", key="k", value="v")
            self.assertEqual((len(names(tx)), len(names(self.graph))), (4, 2))
        self.assertEqual((tx.receipt.version, names(self.graph)), (3, ["Ada", "Bob", "Cy", "Di"]))
        self.assertEqual(self.graph.command("kv get", key="k")["value"], "v")
        self.fails(braid.InvalidError, tx.execute, "RETURN 1")

    def test_a_concurrent_write_conflicts(self):
        with self.assertRaises(braid.ReadSetChangedError), self.graph.transaction() as tx:
            tx.execute(SET_AGE, {"name": "Bob", "age": tx.query(AGES).scalar()})
            self.graph.mutate(SET_AGE, {"name": "Ada", "age": 1})
        self.assertEqual(self.graph.query(AGES).column(), [1, 41])

    def test_a_key_replays(self):
        for is_replay in (False, True):
            with self.graph.transaction("gq", key="k") as tx:
                tx.execute("insert Person { name: $n }", {"n": "Cy"})
            self.assertEqual((tx.is_replay, tx.receipt.replayed), (is_replay, is_replay))
        self.fails(braid.UnsupportedError, self.graph.transaction, "sql")


class ServedTransactionTest(Served, TransactionTest):
    @staticmethod
    def losing_replies():
        exchange = braid._remote._exchange

        def lose(*request):
            exchange(*request)
            raise ConnectionResetError

        return mock.patch("braid._remote._exchange", lose)

    def test_a_lost_reply_to_a_statement_rolls_back(self):
        tx = self.graph.transaction()
        with self.losing_replies():
            self.fails(braid.UnavailableError, tx.execute, "CREATE (:Person {name: 'Cy'})")
        self.fails(braid.InvalidError, tx.commit)
        self.assertEqual(names(self.graph), ["Ada", "Bob"])

    def test_a_commit_can_be_repeated_after_a_lost_reply(self):
        tx = self.graph.transaction()
        tx.execute("CREATE (:Person {name: 'Cy'})")
        with self.losing_replies():
            self.fails(braid.OutcomeUnknownError, tx.commit)
        self.assertEqual((tx.commit().version, names(self.graph)), (3, ["Ada", "Bob", "Cy"]))


if __name__ == "__main__":
    unittest.main()
