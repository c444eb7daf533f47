# SPDX-License-Identifier: Apache-2.0
"""Loads files, frames and NetworkX graphs: in this process, through a holder and into a server."""
# ruff: noqa: E402, I001

import contextlib
import datetime as dt
import gzip
import io
import json
import os
import pickle
import signal
import sqlite3
import subprocess
import sys
import time
import unittest
import urllib.error
import urllib.request
import warnings
from decimal import Decimal
from unittest import mock

import braid
from python_case import SCHEMA, TIMEOUT, FolderCase, names
import data_tools

data_tools.restart()

import networkx as nx
import pandas as pd
import polars as pl
import pyarrow as pa

DAY = dt.date(2024, 3, 5)
FILES = {"people.csv": "id,name\n1,Ada\n2,Bob\n", "knows.csv": "source,target,since\n1,2,2020\n"}
KNOWS = "MATCH (a:Person)-[k:Knows]->(b:Person) RETURN a.name, b.name, k.since"
SHOP = {"customers": pd.DataFrame({"id": [1, 2], "name": ["Ada", "Bob"]}),
        "orders": pl.DataFrame({"id": [1, 2, 3], "customer_id": [2, 2, 1], "day": [DAY] * 3})}
ORDERS = "MATCH (o:Order)-[:HasCustomer]->(c:Customer) RETURN o.day, c.name ORDER BY o.id"
ORDERED = [(DAY, "Bob"), (DAY, "Bob"), (DAY, "Ada")]
WIDE = "é" * 2000
"""A few hundred of these fill a batch."""


class LoadCase(FolderCase):
    def setUp(self):
        super().setUp()
        self.warned = self.enterContext(warnings.catch_warnings(record=True))
        warnings.simplefilter("always", braid.LoadWarning)

    def create(self, schema=None):
        return self.enterContext(braid.init(":memory:", schema))

    def write(self, files, folder="data"):
        for name, text in files.items():
            (path := self.folder / folder / name).parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return self.folder / folder

    def take_warnings(self):
        text = "\n".join(str(each.message) for each in self.warned)
        self.warned.clear()
        return text


class DecisionTest(LoadCase):
    """A schemaless graph infers by the same rule in every interface."""

    TABLES = (("customers.csv", "id,name\n1,Ada\n2,Bob\n"),
              ("orders.csv", "id,customer_id\n7,2\n8,2\n9,1\n"))
    EDGES = "MATCH (o:Order)-[:HasCustomer]->(c) RETURN o.id, c.name ORDER BY o.id"

    def setUp(self):
        super().setUp()
        data = self.write(dict(self.TABLES))
        self.files = [data / name for name, _ in self.TABLES]
        self.cli("init", "g", "--schemaless")
        self.url = self.serve(self.path).url
        self.graph = self.enterContext(braid.open(self.url))

    def post(self, target, body):
        request = urllib.request.Request(f"{self.url}/graphs/g/{target}", body,
                                         {"Content-Type": "text/csv"})
        with urllib.request.urlopen(request, timeout=TIMEOUT) as response:
            return json.load(response)

    def edges_by_interface(self, *, declines):
        found = {}
        for name in "python", "command", "http":
            view = self.graph.create_branch(f"{name}-{declines}")
            if name == "python":
                view.load(self.files, infer=False if declines else None)
            elif name == "command":
                self.cli("load", "g", "--branch", view.branch, *["--no-infer"] * declines,
                         "--data", *self.files)
            for file in self.files * (name == "http"):
                self.post(f"load/file?branch={view.branch}&name={file.name}"
                          + "&infer=false" * declines, file.read_bytes())
            self.assertEqual(view.query("MATCH (n) RETURN count(*)").scalar(), 5)
            found[name] = view.query(self.EDGES).fetchall()
        return list(found.values())

    def test_every_interface_gives_the_same_edges(self):
        self.assertEqual(self.edges_by_interface(declines=False),
                         [[(7, "Bob"), (8, "Bob"), (9, "Ada")]] * 3)

    def test_a_caller_who_declines_gets_no_edges(self):
        self.assertEqual(self.edges_by_interface(declines=True), [[]] * 3)

    def test_a_table_of_a_dictionary_is_loaded_once_for_its_key(self):
        for number, options in enumerate([{}, {"infer": True}, {"infer": False}]):
            view = self.graph.create_branch(f"b{number}")
            receipts = [view.load({"notes": [{"text": "a"}, {"text": "a"}]}, key=f"k{number}",
                                  **options) for _ in range(2)]
            self.assertEqual([each.replayed for each in receipts], [False, True])
            self.assertEqual(view.query("MATCH (n:Note) RETURN count(*)").scalar(), 2)

    def test_inference_keeps_the_type_of_edges_that_were_loaded_without_it(self):
        files = [self.files[0], self.write({"knows.csv": "from,to,w\n1,2,5\n"}) / "knows.csv"]
        self.graph.load(files, infer=False)
        self.graph.load(files, mode="merge")
        self.write({"knows.csv": "from,to,w\n2,1,6\n"})
        self.graph.load(files[1])
        self.assertEqual(self.graph.query("MATCH ()-[e]->() RETURN type(e), e.w ORDER BY e.w")
                         .fetchall(), [("knows", 5), ("knows", 6)])

    def test_a_second_load_over_http_conflicts_unless_it_merges(self):
        target, names_of = "load/file?type=Customer", "MATCH (c) RETURN c.name"
        self.assertEqual(self.post(target, b"id,name\n1,Ada\n")["mode"], "append")
        with self.fails(urllib.error.HTTPError, self.post, target, b"id,name\n1,Eve\n") as refused:
            self.assertIn(b"key_conflict", refused.read())
        self.assertEqual(self.graph.query(names_of).column(), ["Ada"])
        self.post(f"{target}&mode=merge", b"id,name\n1,Eve\n")
        self.assertEqual(self.graph.query(names_of).column(), ["Eve"])


class PlacesTest(LoadCase):
    def test_files_and_frames_are_planned(self):
        graph, data = self.create(), self.write(FILES)
        for number, given in enumerate([data, f"{data}/*.csv", sorted(data.iterdir())]):
            branch = graph.create_branch(f"b{number}")
            plan = pickle.loads(pickle.dumps(branch.load(given, key=f"k{number}"))).plan
            self.assertEqual(list(branch.query(KNOWS)), [("Ada", "Bob", 2020)])
            self.assertCountEqual([(step.file, step.types, step.rows) for step in plan], [
                (f"{data}/people.csv", ("Person",), 2), (f"{data}/knows.csv", ("Knows",), 1)])
            self.assertTrue(branch.load(given, key=f"k{number}").replayed)
        graph.load(SHOP, infer=True)
        self.assertEqual(list(graph.query(ORDERS)), ORDERED)

    def test_a_load_is_one_request(self):
        graph, data = self.create(), self.write(FILES)
        counters = [braid.Input([{"id": 7}], "A"), braid.Input([{"id": 7}], "B")]
        for given in data / "people.csv", [{"type": "Tag", "data": {"id": "t"}}], counters:
            with mock.patch("braid._loading.run", wraps=braid._loading.run) as run:
                replays = [graph.load(given, key=repr(given)).replayed for _ in range(2)]
            self.assertEqual((replays, run.call_count), ([False, True], 2))
        self.assertCountEqual(graph.query("MATCH (n) RETURN labels(n)[0]").column(),
                              ["Person", "Person", "Tag", "A", "B"])

    def test_tables_that_exist_are_not_appended_again(self):
        graph = self.create()
        tables = [braid.Input([{"id": 1, "code": "a"}], "A"), braid.Input([{"id": 2}], "B")]
        graph.load(tables)
        self.fails(braid.KeyConflictError, graph.load, tables)

    def test_many_streams_that_count_from_one(self):
        graph = self.create()
        graph.load([braid.Input([{"id": n // 2, "text": WIDE * 80}], "AB"[n % 2])
                    for n in range(20)])
        self.assertEqual(graph.query("MATCH (n) RETURN count(*), sum(n.id)").fetchall(), [(20, 90)])

    def test_messages_name_a_file_whose_rows_have_types(self):
        graph = self.create(SCHEMA)
        file = self.write({"rows.csv": "type,name,age\nPerson,Ada,1\nPerson,Bo,x\n"}) / "rows.csv"
        error = self.fails(braid.TypeCheckError, graph.load, file)
        bad, = graph.load(file, skip_bad_rows=True).bad_rows
        self.assertEqual([error.details["file"], error.response["bad_rows"][0]["file"],
                          bad["file"]], [str(file)] * 3)

    def test_a_property_may_be_called_label(self):
        graph = self.create("node Album { id: I64 @key, label: String }")
        file = self.write({"albums.csv": "id,label\n1,Verve\n"}) / "albums.csv"
        self.assertEqual(graph.load(file, skip_bad_rows=True).nodes_inserted, 1)

    def test_dictionaries_with_dates_follow_the_plan(self):
        graph = self.create()
        graph.load(SHOP, infer=True)
        later = DAY.replace(year=2025)
        graph.load([{"id": 1, "day": later}, {"id": 2, "customer_id": 1}, {"id": 3, "day": None}],
                   "Order", mode="merge")
        self.assertEqual(list(graph.query(ORDERS)), [(later, "Bob"), (DAY, "Ada"), (None, "Ada")])

    def test_rows_and_records_give_a_typed_graph_the_same_values(self):
        data = {"text": b"caf\xc3\xa9", "data": b"\xff", "day": DAY, "big": float("nan"),
                "doc": {"$date": "x", "at": DAY}}
        graph = self.create(SCHEMA)
        graph.load([{"n": 1, **data}], "Item")
        graph.load([{"type": "Item", "data": {"n": 2, **data}}])
        self.assertEqual(
            graph.query("MATCH (i:Item) RETURN i.text, i.data, i.day, i.big, i.doc").fetchall(),
            [("café", b"\xff", DAY, None, {"$date": "x", "at": "2024-03-05"})] * 2)

    def test_a_failed_load_keeps_its_warnings(self):
        graph = self.create()
        data = self.write(FILES | {"knows.csv": "source,target\n1,2\n2,1\n1,9\n"})
        error = self.fails(braid.InvalidError, graph.load, data)
        self.assertRegex(str(error), "warning: .*knows.csv.*create_nodes=True")
        self.write({"people.csv": "id,name\n1,Ann\n2,Bob,Ray\n3,Cat\n4,Dan\n"})
        self.assertIn("skip_bad_rows=True", str(self.fails(braid.ParseError, graph.load, data)))

    def test_the_edges_of_a_graph_file_may_precede_its_nodes(self):
        graph = self.create()
        data = self.write({"a.gml": "graph [ edge [ source 1 target 1 ] ]",
                           "b.gml": "graph [ node [ id 1 size 5 ] ]"})
        for infer in (False, True):
            (branch := graph.create_branch(str(infer))).load(data, infer=infer)
            self.assertEqual(branch.query("MATCH (a)-->() RETURN a.size").column(), [5])

    def test_a_diff_is_a_frame(self):
        graph = self.create()
        graph.load([{"id": 1, "day": DAY, "doc": {"x": [1]}}], "A")
        draft = graph.create_branch("draft")
        self.assertEqual(graph.changes(draft).df().shape, (0, 6))
        draft.mutate("MATCH (a) SET a:B, a.id = $n CREATE (a)-[:R]->(a)", {"n": 2**60 + 1})
        diff = graph.changes(draft)
        for rows in (diff.pl().to_dicts(), diff.arrow().to_pylist(), diff.df().to_dict("records")):
            new, old = sorted(rows, key=lambda row: row["kind"])
            self.assertEqual((new["type"], new["source"]), ("R", old["id"]))
            self.assertEqual((old["before.id"], old["after.id"], old["after.@labels"]),
                             (1, 2**60 + 1, ["A", "B"]))
        self.assertEqual((old["after.day"].date(), old["after.doc"]), (DAY, {"x": [1]}))

    def test_each_input_has_its_own_options(self):
        graph = self.create(SCHEMA)
        file = self.write({"staff.txt": "title\nAda|?|Bob\nBob|41|\nCy|old|\n"}) / "staff.txt"
        inputs = [braid.Input(file, "Person", skip_column="boss, if any"),
                  braid.Input(file, "Knows", foreign_key=True, from_column="name",
                              to_column="boss, if any")]
        options = {"delimiter": "|", "skip_lines": 1, "header": False, "null": "?", "quotes": False,
                   "columns": ["name", "age", "boss, if any"]}
        error = self.fails(braid.TypeCheckError, graph.load, inputs, **options)
        self.assertEqual((error.details["file"], error.response["bad_rows"][0]["line"]),
                         (str(file), "4"))
        bad, = graph.load(inputs, skip_bad_rows=True, **options).bad_rows
        self.assertEqual((bad["text"].strip(), bad["field"]), ("Cy|old|", "age"))
        self.assertIn("bad rows skipped: 1", self.take_warnings())
        self.assertEqual(list(graph.query(KNOWS)), [("Ada", "Bob", None)])

    def test_an_input_that_fails_in_a_later_batch_commits_nothing(self):
        graph = self.create()
        frame = pd.DataFrame({"text": WIDE, "v": [1, "a"] * 300 + [object()]})
        error = self.fails(braid.TypeCheckError, graph.load, frame, "Row", skip_bad_rows=True)
        self.assertEqual((error.details["field"], error.details["line"]), ("v", "601"))
        self.assertEqual(graph.log(), [])
        self.assertEqual([graph.load(frame[:-1].copy(), "Row", key="k").replayed for _ in "12"],
                         [False, True])
        self.fails(braid.IdempotencyConflictError, graph.load, frame[:-2], "Row", key="k")
        self.assertEqual(graph.query("MATCH (r) RETURN count(*)").scalar(), 600)

    def test_ctrl_c_stops_a_frame(self):
        def endless(_):
            yield b'{"n": 1}\n'
            os.kill(os.getpid(), signal.SIGINT)
            deadline = time.monotonic() + TIMEOUT
            while time.monotonic() < deadline:
                yield b'{"n": 1}\n' * 1000

        graph = self.create()
        self.addCleanup(signal.signal, signal.SIGINT,
                        signal.signal(signal.SIGINT, signal.default_int_handler))
        with mock.patch("braid._arrow_input._polars_stream", endless):
            self.fails(KeyboardInterrupt, graph.load, pl.DataFrame(), "Row")
        self.assertEqual(graph.load([{"n": 1}], "Row").version, 1)

    def test_a_database_with_a_write_ahead_log_is_refused(self):
        graph, file = self.create(), self.folder / "own.db"
        with contextlib.closing(sqlite3.connect(file)) as database:
            database.executescript("PRAGMA journal_mode=WAL; CREATE TABLE people (name TEXT); "
                                   "PRAGMA wal_checkpoint; INSERT INTO people VALUES ('Ada')")
            self.fails(braid.InvalidError, graph.load, file)
        graph.load(file)
        self.assertEqual(names(graph), ["Ada"])

    def test_a_transaction_stages_loads(self):
        graph = self.create()
        with graph.transaction() as tx:
            staged = tx.load(self.write(FILES))
            self.assertEqual((staged.commit, staged.nodes_inserted, len(staged.plan)), (None, 2, 2))
            self.fails(braid.InvalidError, tx.load, [{"from": "x", "to": "y"}], "Knows")
            tx.load(pd.DataFrame({"name": ["Cy"]}), "Person")
            self.assertEqual((names(tx), names(graph)), (["Ada", "Bob", "Cy"], []))
        self.assertEqual((len(names(graph)), len(graph.log())), (3, 1))


class ServerTest(PlacesTest):
    def create(self, schema=None):
        braid.init(self.path, schema).close()
        return self.enterContext(braid.open(self.serve(self.path).url))


class HolderTest(PlacesTest):
    test_a_transaction_stages_loads = None  # a holder has none

    def create(self, schema=None):
        script = "import braid, sys; g = braid.init(*sys.argv[1:]); print(); sys.stdin.read()"
        holder = self.spawn(sys.executable, "-uc", script, self.path, schema or "schemaless")
        holder.stdout.readline()
        with mock.patch("braid._open.SETTLED_SECONDS", 0):
            return self.enterContext(braid.open(self.path))


class FilesTest(LoadCase):
    def test_a_database_in_use_keeps_its_lock(self):
        graph, path = self.create(), self.folder / "shop.db"
        with contextlib.closing(sqlite3.connect(path)) as database:
            database.executescript("CREATE TABLE t (id); INSERT INTO t VALUES (1); BEGIN IMMEDIATE")
            self.assertRaises(braid.InvalidError, graph.load, path)
            write = f"import sqlite3; sqlite3.connect({str(path)!r}, 0).execute('BEGIN IMMEDIATE')"
            other = subprocess.run([sys.executable, "-c", write], capture_output=True, check=False,
                                   timeout=TIMEOUT)
            self.assertIn(b"locked", other.stderr)
        self.assertEqual(graph.load(path).nodes_inserted, 1)

    def test_one_file_after_another(self):
        data = self.write(FILES)
        for schema in (None, "node Person { id: I64 @key, name: String }\n"
                             "edge Knows: Person -> Person { since: I64 }"):
            graph = self.create(schema)
            graph.load(data / "people.csv")
            graph.load(data / "knows.csv")
            self.assertEqual(list(graph.query(KNOWS)), [("Ada", "Bob", 2020)])

    def test_the_file_name_comes_before_a_column_type_but_not_before_a_label(self):
        graph = self.create(SCHEMA)
        file = self.write({"items.csv": "type,name\nPerson,Ada\n"}) / "items.csv"
        self.assertIn("Item", str(self.fails(braid.TypeCheckError, graph.load, file)))
        graph.load(file, rename={"type": ":LABEL"})
        self.assertEqual(names(graph), ["Ada"])

    def test_an_open_file_keeps_its_name(self):
        graph, path = self.create(), self.folder / "people.csv.gz"
        path.write_bytes(gzip.compress(FILES["people.csv"].encode()))
        with gzip.open(path, "rt") as file:
            graph.load(file)
        self.assertEqual(names(graph), ["Ada", "Bob"])

    def test_text_files_are_data_only_in_a_directory_without_other_data(self):
        notes = dict.fromkeys(["README.txt", "LICENSE-2.0.txt", "readme_first.txt"], "name\nNo\n")
        self.fails(braid.NotFoundError, self.create().load, self.write(notes), "Person")
        for name, person in [("a.dat", "Ada"), ("b.tab", "Bob")]:
            graph = self.create(SCHEMA)
            graph.load(self.write({name: f"name\n{person}\n"}), "Person")
            self.assertEqual(names(graph), [person])
            self.assertIn("README.txt", self.take_warnings())

    def test_partitions_give_columns_to_a_directory_and_to_a_file(self):
        data = self.write({"year=2020/part-0.csv": "name,age\nAda,1\n"})
        for given in data, data / "year=2020/part-0.csv":
            graph = self.create()
            graph.load(given, "Person")
            self.assertEqual(graph.query("MATCH (p) RETURN p.year").scalar(), 2020)

    def test_rdf(self):
        graph = self.create()
        graph.load(self.write({"a.ttl": '<urn:a> <urn:p> "x" .'}) / "a.ttl")
        rows = graph.query("SELECT ?o { <urn:a> <urn:p> ?o }", lang="sparql")
        self.assertEqual(rows.scalar(), "x")


class FramesTest(LoadCase):
    def test_frames_that_all_count_from_one(self):
        graph, frames = self.create(), {"Customer": SHOP["customers"], "Order": SHOP["orders"]}
        self.assertEqual(graph.load(frames, key="k").commit, graph.load(frames, key="k").commit)
        self.assertEqual(graph.execute(ORDERS).fetchall(), ORDERED)

    def test_the_key_that_created_a_type_reloads_it(self):
        triples = pd.DataFrame({"subject": list("aba"), "predicate": ["likes", "likes", "knows"],
                                "object": list("bcc")})
        for key, frame in ("sales_2025", SHOP["customers"]), ("facts", triples):
            frame.to_csv(file := self.folder / "any.csv", index=False)
            for schemaless in False, True:
                with braid.init(":memory:", infer={key: frame}, schemaless=schemaless) as graph:
                    for data in frame, file:
                        receipt = graph.load({key: data}, mode="merge")
                        self.assertEqual((receipt.nodes_inserted, receipt.edges_inserted), (0, 0))


    def test_a_refresh_needs_a_name_for_each_frame(self):
        for data in SHOP["customers"], {"A": nx.DiGraph([(1, 2)])}:
            error = self.fails(braid.InvalidError, self.create().load, data, mode="refresh")
            self.assertIn("a refresh", error.message)

    def test_a_frame_is_named_by_its_key_or_else_its_type(self):
        frame = SHOP["customers"]
        for data, name in [(frame, "A"), ([braid.Input(frame, "A")], None), ({"A": frame}, None)]:
            self.assertEqual(self.create().load(data, name, infer=True).plan[0].file, "A")

    def stored(self, data, **options):
        graph = self.create()
        graph.load(data, "Row", **options)
        return graph.query("MATCH (r) RETURN properties(r) ORDER BY r.n").column()

    def test_values_stay_in_their_rows_across_batches(self):
        rows = [{"n": n, "text": f"{WIDE}{n}", "kind": f"k{n // 70}", "tags": [str(n)] * (n % 3),
                 "late": DAY if n > 500 else None} for n in range(600)]
        table = pa.Table.from_pylist(rows)
        views = table.set_column(1, "text", table["text"].cast(pa.string_view()))
        polars = pl.from_arrow(table).cast({"kind": pl.Categorical})
        expected = [{name: row[name] for name in row if row[name] is not None} for row in rows]
        for number, data in enumerate([table, views, table.to_reader(7), polars,
                                       pd.DataFrame(rows).astype({"kind": "category"}),
                                       pd.DataFrame(rows, dtype=object)]):
            self.assertTrue(self.stored(data) == expected, number)

    def test_a_stream_with_a_batch_that_is_too_large_for_memory(self):
        sink, texts = io.BytesIO(), ["a", "b" * (9 << 20), "c"]
        with pa.ipc.new_stream(sink, pa.schema({"n": pa.int64(), "text": pa.string()})) as writer:
            for n, text in enumerate(texts):
                writer.write(pa.table({"n": [n], "text": [text]}))
        stream = sink.getvalue()
        self.assertTrue([row["text"] for row in self.stored(stream)] == texts)
        for damaged in (stream[:4], stream[:100], stream[:300], stream[:-12], stream + b"x"):
            self.fails(braid.ParseError, self.stored, damaged)

    def test_strings_that_are_valid_only_together_are_refused(self):
        halves = pa.array([b"\xc3", b"\xa9"]).view(pa.string())
        self.fails(braid.ParseError, self.stored, pa.table({"v": halves}))

    def test_the_memory_limit_may_be_a_number_of_bytes(self):
        with braid.connect() as graph:
            self.assertEqual(graph.load([{"v": 1}], "A", memory=64 << 20).nodes_inserted, 1)
            self.fails(braid.InvalidError, graph.load, [{"v": 2}], "A", memory=63 << 20)

    def test_a_frame_with_a_large_row_loads(self):
        row, = self.stored(pd.DataFrame({"v": ["x" * (19 << 20)]}))
        self.assertEqual(len(row["v"]), 19 << 20)

    def test_an_odd_column_keeps_its_values_and_leaves_the_others_in_arrow(self):
        values = [1, "1", DAY, b"\xff", {"$date": "x"}, [1, {"a": DAY}], 2**63, True]
        with mock.patch("braid._dictionaries.json_lines", side_effect=AssertionError):
            for frame in (pd.DataFrame({"n": range(8), "v": values}),
                          pl.DataFrame({"n": range(8), "v": pl.Series(values, dtype=pl.Object)})):
                self.assertEqual(repr([row["v"] for row in self.stored(frame)]), repr(values))
        graph = self.create(SCHEMA)
        graph.load(pd.DataFrame({"n": [1, 2], "doc": ["5", 5], "text": [Decimal("1.50"), b"b"],
                                 "day": [DAY, "2024-03-05"]}), "Item")
        rows = graph.query("MATCH (i:Item) RETURN i.doc, i.text, i.day ORDER BY i.n")
        self.assertEqual(list(rows), [("5", "1.50", DAY), (5, "b", DAY)])

    def test_mixed_categories_keep_their_types(self):
        frame = pd.DataFrame({"n": [1, 2], "v": pd.Categorical(["a", b"b"])})
        self.assertEqual([row["v"] for row in self.stored(frame)], ["a", b"b"])

    def test_an_index_is_loaded_or_reported(self):
        frame = pd.DataFrame({"n": [7], "v": ["x"]})
        for data, warns in [(frame, False), (frame.set_index(["n", "v"]), False),
                            (frame.set_index("n", drop=False), False), (frame.set_axis([3]), True),
                            (frame.set_axis(["a"]), True), (frame.rename_axis("n"), True)]:
            self.assertEqual(self.stored(data), [{"n": 7, "v": "x"}])
            self.assertEqual("index" in self.take_warnings(), warns)
        self.assertEqual(self.stored(frame.set_axis(["a"]), infer=True)[0]["index"], "a")
        self.assertEqual(list(frame), ["n", "v"])

    def test_a_frame_without_a_name(self):
        graph = self.create()
        graph.load(pd.DataFrame({"source": ["a", "b"], "target": ["b", "c"]}))
        self.assertEqual(graph.query("MATCH (:Node)-[:Edge]->(:Node) RETURN count(*)").scalar(), 2)


class NetworksTest(LoadCase):
    @staticmethod
    def network_of(graph):
        return graph.query("MATCH (a) OPTIONAL MATCH (a)-[e]->() RETURN a, e").to_networkx()

    def test_all_four_kinds(self):
        for kind, edges in [(nx.Graph, 2), (nx.DiGraph, 3), (nx.MultiGraph, 4),
                            (nx.MultiDiGraph, 4)]:
            network = kind([((0, 1), "a"), ((0, 1), "a"), ("a", (0, 1)), (7, 7, {"on": DAY})])
            network.add_nodes_from([("alone", {"v": 1}), (7, {"v": "1"}), ("a", {"v": [1.5]})])
            (schemaless := self.create()).load(network)
            for graph in (schemaless, self.enterContext(braid.init(":memory:", infer=network))):
                back = self.network_of(graph)
                self.assertEqual(dict(back.nodes(data="v")),
                                 {"[0,1]": None, "a": [1.5], "7": "1", "alone": 1})
                self.assertEqual((back.size(), list(back.edges("7", "on"))),
                                 (edges, [("7", "7", DAY)]))

    def test_algorithms_follow_the_edges_of_an_undirected_graph_both_ways(self):
        (graph := self.create()).load(nx.star_graph(3))
        self.assertEqual(self.take_warnings(), "")
        self.assertEqual(graph.query("CALL algo.betweenness() YIELD score "
                                     "RETURN max(score)").scalar(), 3)

    def test_round_trips(self):
        for schema, text in [
            (None, "CREATE (a:A:B {d: date('2024-03-05')})-[:R {w: 1}]->(b), (a)-[:R]->(b), (:C)"),
            (SCHEMA, "CREATE (p:Person {name: '1', age: 3})-[:Owns]->(:Item {n: 1, tags: ['x'], "
                     "day: date('2024-03-05')}), (p)-[:Knows {since: 1}]->(p)")]:
            first, second = self.create(schema), self.create(schema)
            first.mutate(text)
            second.load(network := self.network_of(first))
            self.assertTrue(nx.utils.graphs_equal(network, self.network_of(second)))

    def test_types_keys_and_what_cannot_be_kept(self):
        graph = self.create(SCHEMA)
        graph.load(nx.DiGraph([("Ada", "Bob", {"since": 2020})]), "Person", edge_type="Knows")
        self.assertEqual(list(graph.query(KNOWS)), [("Ada", "Bob", 2020)])
        graph = self.create()
        self.fails(braid.InvalidError, graph.load, nx.Graph([(1, "1")]))
        graph.load(nx.MultiGraph([(1, 2, "road", {})], crs="plane"))
        self.assertIn("crs", self.take_warnings())
        self.assertEqual(graph.query("MATCH ({id: 1})-[e]-() RETURN e.key").scalar(), "road")
        self.assertEqual(graph.load(nx.MultiGraph([(3, 4, {"id": 1})] * 2)).edges_inserted, 2)


class InitTest(LoadCase):
    def test_a_typed_graph_in_one_call(self):
        once = {"customers": pa.table(SHOP["customers"]).to_reader(),
                "orders": iter(SHOP["orders"].to_dicts())}
        with braid.init(self.path, infer=once) as graph:
            self.assertEqual(list(graph.query(ORDERS)), ORDERED)
            self.assertIn("edge HasCustomer: Order -> Customer", graph.schema())
            self.assertEqual([step.rows for step in graph.receipt.plan], [2, 3, 3])

    def test_a_proposal_is_a_schema_with_a_plan(self):
        schema = braid.infer_schema(data := self.write(FILES))
        self.assertIn("knows.csv: 1 edge", str(schema.plan))
        (graph := self.create(schema)).load(data, infer=True)
        self.assertEqual(list(graph.query(KNOWS)), [("Ada", "Bob", 2020)])

    def test_a_server_gets_the_graph_only_if_the_rows_are_good(self):
        braid.init(self.path).close()
        url = self.serve(self.path).url + "/graphs/new"
        self.fails(braid.KeyConflictError, braid.init, url, infer=[{"id": 1}] * 2, id_column="id")
        with braid.init(url, infer=SHOP) as graph:
            self.assertEqual(list(graph.query(ORDERS)), ORDERED)

    def test_a_failure_leaves_no_graph_and_harms_none(self):
        twice = {"infer": [{"id": 1}, {"id": 1}], "type": "Row", "id_column": "id"}
        self.fails(braid.KeyConflictError, braid.init, self.path, **twice)
        self.assertFalse(self.path.exists())
        self.path.mkdir()
        self.fails(braid.KeyConflictError, braid.init, self.path, **twice)
        self.assertEqual(list(self.path.iterdir()), [])
        ragged = self.write({"people.csv": "id,name\n1,Ada\n2,Bob\n3,Cy,extra\n"})
        with braid.init(self.path, infer=ragged, skip_bad_rows=True) as graph:
            self.assertEqual([row["line"] for row in graph.receipt.bad_rows], ["4"])
        self.fails(braid.AlreadyExistsError, braid.init, self.path, **twice)
        with braid.open(self.path) as graph:
            self.assertEqual(names(graph), ["Ada", "Bob"])


if __name__ == "__main__":
    unittest.main()
