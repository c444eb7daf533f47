# SPDX-License-Identifier: Apache-2.0
"""connect, execute, export, pickle and HTML."""

import copy
import csv
import datetime as dt
import http.server
import pickle
import threading
import unittest
import warnings
from xml.etree import ElementTree

import braid
from graph_test import ITEM
from python_case import SCHEMA, FolderCase, Held, LocalCase, Served, names
from tiers import extended

AGES = "MATCH (p:Person) RETURN p.name AS name, p.age AS age ORDER BY name"


def pickled(value):
    return pickle.loads(pickle.dumps(value))


def tables_of(value):
    """The text of each cell. The parser refuses what is not escaped."""
    root = ElementTree.fromstring(value._repr_html_().replace("<br>", "\n"))
    return [[["".join(cell.itertext()) for cell in row] for row in table.iter("tr")]
            for table in root.iter("table")]


class ConnectTest(FolderCase):
    def test_it_creates_and_then_opens(self):
        for count in (1, 2):
            with braid.connect(self.path) as graph:
                rows = graph.execute("CREATE (); MATCH (n) RETURN count(*)")
                self.assertEqual(rows.fetchall(), [(count,)])

    def test_it_opens_a_typed_graph_and_a_server(self):
        braid.init(self.path, SCHEMA).close()
        with braid.connect(self.path, read_only=True) as graph:
            self.assertEqual(graph.execute(AGES).fetchall(), [])
            self.fails(braid.ReadOnlyError, graph.execute, "CREATE (:Item {n: 1})")
        url = self.serve(self.path).url
        for location in (url, self.path):
            with braid.connect(location) as graph:
                self.assertIn("node Person", graph.schema())
        self.fails(braid.NotFoundError, braid.connect, url + "/graphs/other")

    def test_graphs_in_memory_are_separate(self):
        with braid.connect() as first, braid.connect(":memory:") as second:
            first.execute("CREATE ()")
            self.assertEqual(len(second.execute("MATCH (n) RETURN n")), 0)

    def test_it_replaces_nothing(self):
        self.fails(braid.InvalidError, braid.connect, "")
        self.fails(braid.NotFoundError, braid.connect, self.path, read_only=True)
        with braid.connect(self.path) as graph:
            graph.execute("CREATE ()")
        (self.path / "FORMAT").rename(self.folder / "kept")
        for location in (self.path, self.folder, self.folder / "kept"):
            self.fails(braid.AlreadyExistsError, braid.connect, location)
        (self.folder / "kept").rename(self.path / "FORMAT")
        with braid.connect(self.path) as graph:
            self.assertEqual(len(graph.execute("MATCH (n) RETURN n")), 1)


class ExecuteTest(LocalCase):
    def test_fetching_moves_on(self):
        rows = self.graph.execute("UNWIND range($1, $2) AS n RETURN n", [1, 4])
        self.assertEqual([rows.fetchone(), rows.fetchmany(2), rows.fetchall(), rows.fetchone()],
                         [(1,), [(2,), (3,)], [(4,)], None])
        self.assertEqual(rows.column(), [1, 2, 3, 4])
        self.assertEqual(self.graph.execute("SELECT ? + ?", parameters=(1, 2)).scalar(), 3)

    def test_the_engine_tells_reads_from_writes(self):
        past = self.graph.at("HEAD")
        for text in ("RETURN 'CREATE (n); DELETE n' AS `set` // MERGE", "RETURN 1; RETURN 2",
                     "EXPLAIN CREATE (:Item {n: 1})", "SHOW INDEXES", "CALL db.labels()",
                     "SELECT 'INSERT'", "ASK { ?s ?p ?o }", "{ __typename }", "branch list",
                     "match { $p: Person } return { $p.name }"):
            with self.subTest(text):
                self.assertIsNone(past.execute(text).receipt)
        for n, text in enumerate(("CALL { CREATE (:Item {n: $n}) } RETURN 1",
                                  "FOREACH (x IN [$n] | MERGE (:Item {n: x}))",
                                  "RETURN 1; CREATE (:Item {n: $n})", "insert Item { n: $n }",
                                  "INSERT INTO Item (n) VALUES ($n)")):
            with self.subTest(text):
                self.fails(braid.ReadOnlyError, past.execute, text, {"n": n})
                self.assertEqual(self.graph.execute(text, {"n": n}).receipt.nodes_inserted, 1)
        both = "query w() { insert Item { n: 9 } } query r() { match { $i: Item } return { $i.n } }"
        self.assertEqual(self.graph.execute(both, name="w").receipt.nodes_inserted, 1)
        self.assertEqual(len(past.execute(both, name="r")), 0)
        self.assertEqual(self.fails(braid.ParseError, past.execute, "RETURN 1;\nRETURN )").line, 2)
        self.fails(TypeError, past.execute, "RETURN 1", keys="k")

    def test_a_script_on_a_branch_applies_once(self):
        script = self.graph.create_branch("draft").prepare(
            "CREATE (:Person {name: 'Cy'}); MATCH (p:Person) SET p.age = p.age + 1; " + AGES)
        for is_replay in (False, True):
            rows = script.execute(key="k")
            self.assertEqual(rows.fetchall(), [("Ada", 37), ("Bob", 42), ("Cy", None)])
            self.assertEqual((rows.receipt.nodes_inserted, rows.receipt.replayed), (1, is_replay))
        self.assertEqual(names(self.graph), ["Ada", "Bob"])

    def test_a_script_in_a_transaction_is_one_commit(self):
        script = "CREATE (:Person {name: 'C;y'});\nCREATE (:Person {name: 'Dé'}); "
        with self.assertRaises(braid.InvalidError) as caught, self.graph.transaction() as tx:
            tx.execute(script + "RETURN unknown")
        error = caught.exception
        self.assertEqual((error.line, error.column, error.details["statement"]), (2, 39, "3"))
        with self.graph.transaction() as tx:
            self.assertEqual(len(tx.execute(script + AGES).fetchall()), 4)
        self.assertEqual(tx.receipt.nodes_inserted, 2)

    def test_export_writes_what_the_command_writes(self):
        self.enterContext(warnings.catch_warnings(action="ignore", category=braid.ExportWarning))
        for name in ("jsonl", "csv", "csv-excel", "arrow", "parquet", "graphml", "turtle",
                     "ntriples", "nquads", "trig"):
            with self.subTest(name):
                files = self.graph.export(self.folder / name, format=name, lossy=True)
                other = self.folder / f"command-{name}"
                self.cli("export", self.path, "--format", name, "--output", other, "--lossy")
                expected = sorted(other.iterdir()) if other.is_dir() else [other]
                self.assertEqual([file.read_bytes() for file in sorted(files)],
                                 [file.read_bytes() for file in expected])
        self.fails(braid.UnsupportedError, self.graph.export, self.folder / "a.ttl")

    def test_export_follows_the_view_and_keeps_a_file_on_failure(self):
        def exported():
            return sorted(row["name"] for row in csv.DictReader(path.read_text().splitlines()))

        path, draft = self.folder / "people.csv", self.graph.create_branch("draft")
        draft.execute("CREATE (:Person {name: 'Cy'})")
        self.assertEqual(draft.export(path, type="Person"), [path])
        self.assertIn("type=", self.fails(braid.InvalidError, draft.export, path).message)
        self.assertIn("Nobody", str(self.fails(braid.Error, draft.export, path, type="Nobody")))
        self.assertNotIn("--", str(self.fails(braid.InvalidError, draft.export, path, format="x")))
        self.fails(braid.InvalidError, draft.export, self.path / "FORMAT")
        self.assertEqual(exported(), ["Ada", "Bob", "Cy"])
        draft.at("HEAD~1").export(path, type=["Person"])
        self.assertEqual(exported(), ["Ada", "Bob"])

    def test_results_and_records_survive_pickle(self):
        receipt = self.graph.load([ITEM], "Item")
        rows = self.graph.execute(
            "MATCH path = ()-[k:Knows]->(), (i:Item) SET k.since = 1 RETURN path, k, i, $v AS v",
            {"v": (values := [{"$float": "x", "@id": 1}, float("inf"), 1.0, 2**64 - 1, b"\xff",
                              dt.time(1, 2), braid.Temporal("duration", "P1M"),
                              braid.Point(7203, 1, 2)])})
        again = pickled(rows)
        self.assertEqual(repr(again[0].v[:-1]), repr(values[:-1]))
        self.assertEqual((list(again), again.receipt), (list(rows), rows.receipt))
        self.assertEqual(list(copy.deepcopy(rows.receipt).rows), list(rows))
        self.assertEqual(pickled(self.graph.execute(AGES + " LIMIT 0")).columns, ("name", "age"))
        for value in (receipt, rows[0], self.graph.log(), self.graph.diff("HEAD~2"), braid.OURS):
            self.assertEqual(pickled(value), value)

    def test_errors_survive_pickle(self):
        for age, view in enumerate((self.graph.create_branch("draft"), self.graph)):
            view.execute("MATCH (p:Person) SET p.age = $1", [age])
        for error in (self.fails(braid.MergeConflictsError, self.graph.merge, "draft"),
                      self.fails(braid.ParseError, self.graph.execute, "RETURN )"),
                      braid.MissingDependencyError("no pandas", remedy="install it")):
            again = pickled(error)
            self.assertEqual((type(again), str(again), vars(again)),
                             (type(error), str(error), vars(error)))

    def test_html_is_escaped_and_bounded(self):
        rows = self.graph.execute(
            "MATCH p = ()<--() UNWIND range(1, 1500) AS n RETURN $1 AS `<b>`, $2, p",
            ["<script>&\0", "x" * 2000])
        [table] = tables_of(rows)
        self.assertEqual((len(table), table[0][0], table[1][0]), (21, "<b>", r"<script>&\x00"))
        self.assertIn(")<-[:Knows {since: 2020}]-(", table[1][2])
        self.assertIn("1,500 rows", rows._repr_html_())
        self.assertLess(len(rows._repr_html_()), 20_000)

    def test_html_of_a_diff_shows_deletions_among_many_insertions(self):
        draft = self.graph.create_branch("draft")
        draft.execute("UNWIND range(1, 300) AS n CREATE (:Item {n: n, text: '<i>'});"
                      "MATCH (p:Person {name: 'Bob'}) DETACH DELETE p;"
                      "MATCH (p:Person) SET p.age = 37")
        draft.apply_schema(SCHEMA + "node Tag { name: String @key }")
        schema, totals, changes = tables_of(draft.diff("main"))
        self.assertIn("Tag", " ".join(schema[1]))
        self.assertEqual(totals[1:], [["Knows", "1", "0", "0"], ["Person", "1", "1", "0"],
                                      ["Item", "0", "0", "300"]])
        self.assertCountEqual([row[:3] for row in changes[1:3]],
                              [["deleted", "Person", "Bob"], ["deleted", "Knows", "Ada → Bob"]])
        self.assertEqual(changes[3][3].splitlines()[0], "age: 36 → 37")
        self.assertEqual(changes[-1], ["… and 290 more inserted"])


class ServedExecuteTest(Served, ExecuteTest):
    pass


@extended
class HeldExecuteTest(Held, ExecuteTest):
    def test_a_script_in_a_transaction_is_one_commit(self):
        self.holder.stdin.close()  # a transaction waits for the holder to end
        super().test_a_script_in_a_transaction_is_one_commit()


class LabelsTest(unittest.TestCase):
    def test_html_of_a_diff_shows_a_removed_label(self):
        with braid.connect() as graph:
            graph.execute("CREATE (:A:B {n: 1}); MATCH (n) REMOVE n:B")
            self.assertEqual(tables_of(graph.diff("HEAD~1"))[1][1][3],
                             "@labels: ['A', 'B'] → ['A']\nn: 1")


class BrokenExportTest(FolderCase):
    def test_an_incomplete_or_unrequested_file_is_not_written(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response_only(200)
                if self.command == "POST":
                    self.send_header("Content-Type", "application/vnd.braid.command")
                self.end_headers()

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                self.do_GET()
                self.wfile.write(frame(b"f", bytes(sent)) + frame(b"D", b"half"))

        def frame(kind, part):
            return kind + (len(part) + 1).to_bytes(4) + bytes([len(part)]) + part

        sent = self.folder / "a.jsonl"
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        graph = braid.connect(f"http://127.0.0.1:{server.server_port}/graphs/g")
        self.fails(braid.UnavailableError, graph.export, sent)
        self.fails(braid.InvalidError, graph.export, self.folder / "b.jsonl")
        self.assertEqual(list(self.folder.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
