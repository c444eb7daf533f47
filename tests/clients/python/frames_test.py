# SPDX-License-Identifier: Apache-2.0
"""Exchanges data with the real pandas, Polars, pyarrow, DuckDB and NetworkX."""
# ruff: noqa: E402, I001

import datetime as dt
import json
import operator
import sys
import unittest
from unittest import mock

import braid
from python_case import FolderCase, LocalCase, Served, names
from graph_test import ITEM
from tiers import extended
import data_tools

data_tools.restart()

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa

ROW = {name: value for name, value in ITEM.items() if name != "doc"}
ROWS = [ROW, dict.fromkeys(ROW) | {"n": 2}]
ITEMS = f"MATCH (i:Item) RETURN {', '.join(f'i.{name} AS {name}' for name in ROW)} ORDER BY n"


class FramesTest(LocalCase):
    def test_a_column_of_vectors_can_be_searched(self):
        vectors = np.random.default_rng(1).normal(size=(20, 8))
        narrow = vectors.astype("f4")
        nearest = np.argsort(((vectors - vectors[7]) ** 2).sum(axis=1))[:3].tolist()
        fixed = pa.FixedSizeListArray.from_arrays(pa.array(narrow.ravel()), 8)
        for number, (make, column) in enumerate([
                (pd.DataFrame, list(narrow)), (pd.DataFrame, vectors.tolist()),
                (pl.DataFrame, narrow), (pl.DataFrame, vectors), (pa.table, fixed)]):
            data = {"Chunk": make({"id": list(range(20)), "embedding": column})}
            with braid.init(f"{self.path}{number}", infer=data) as typed, braid.connect() as free:
                free.load(data)
                for graph in (typed, free):
                    hits = graph.search("Chunk", vector=vectors[7], limit=3)
                    self.assertEqual([hit.node["id"] for hit in hits], nearest, number)

    def test_an_empty_frame_or_file_empties_its_type(self):
        self.graph.load(ROWS, "Item")
        frame = pl.DataFrame({"n": [1]}).clear()
        frame.write_parquet(self.folder / "items.parquet")
        frame.write_ipc(self.folder / "Item.arrow")
        for data in ({"Item": frame}, {"Item": frame.to_arrow()}, {"Item": frame.to_pandas()},
                     {"Item": pd.DataFrame()}, self.folder / "items.parquet",
                     self.folder / "Item.arrow"):
            with self.subTest(data):
                receipt = self.graph.load(data, mode="overwrite", allow_empty=True, dry_run=True)
                self.assertEqual(receipt.nodes_deleted, 2)

    def test_every_type_passes_through_every_library(self):
        empty = self.graph.create_branch("empty")
        self.graph.load(ROWS, "Item")
        rows = self.graph.query(ITEMS)
        table, frame = rows.to_arrow(), rows.to_pandas()
        table.validate(full=True)
        self.assertEqual(table.to_pylist(), ROWS)
        self.assertEqual(rows.to_polars().to_dicts(), ROWS)
        self.assertEqual([str(frame[name].dtype) for name in ("n", "big", "huge", "flag")],
                         ["int64", "Int64", "UInt64", "boolean"])
        self.assertEqual(duckdb.sql("SELECT sum(n) FROM rows").fetchall(), [(3,)])
        file = self.folder / "items.parquet"
        rows.to_polars().write_parquet(file)
        for number, data in enumerate([table, table.to_reader(), frame, frame.set_index("n"), file,
                                       frame.iloc[[1, 0]], rows.to_polars().lazy(), rows]):
            with self.subTest(number):
                branch = empty.create_branch(f"b{number}")
                branch.load(data, "Item")
                self.assertEqual(branch.query(ITEMS).to_dicts(), ROWS)

    def test_frames_as_people_have_them(self):
        self.graph.load(pd.DataFrame({"name": pd.Categorical(["Cy", "Di"]), "age": [1, np.nan],
                                      "place": list(np.eye(2))}), "Person")
        self.graph.load(pl.DataFrame({"a": ["Cy"], "b": ["Ed"]}), "Knows", from_column="a",
                        to_column="b", create_nodes=True)
        self.assertIsNone(self.graph.load(pd.DataFrame({"name": ["x"]})[:0], "Person").commit)
        mixed = pd.DataFrame({"name": ["F", "G"], "age": [1, "old"]})
        self.assertEqual(self.fails(braid.TypeCheckError, self.graph.load, mixed, "Person")
                         .details["field"], "age")
        rows = self.graph.query("MATCH (p:Person) RETURN p.age, p.place ORDER BY p.name SKIP 2")
        self.assertEqual(list(rows), [(1, [1, 0]), (None, [0, 1]), (None, None)])
        documents = [{"a": 1}, {"b": 2.5, "a": 1.5}]
        self.graph.load(pd.DataFrame({"n": [1, 2], "doc": documents}), "Item")
        self.assertEqual(self.graph.query("MATCH (i:Item) RETURN i.doc ORDER BY i.n").column(),
                         documents)

    def test_a_column_changes_its_type_in_a_later_chunk(self):
        rows = self.graph.query("""UNWIND range(0, 69999) AS n RETURN n, toString(n) AS s,
            CASE WHEN n > 69000 THEN n END AS late, CASE n WHEN 69999 THEN 0.5 ELSE n END AS real,
            CASE n WHEN 69999 THEN 'x' ELSE n END AS mixed""")
        table, frame = rows.to_arrow(), rows.to_pandas()
        table.validate(full=True)
        self.assertEqual(table["s"].to_pylist(), list(map(str, range(70000))))
        self.assertEqual(table.take([1, 69999]).select([2, 3, 4]).to_pydict(),
                         {"late": [None, 69999], "real": [1, 0.5], "mixed": ["1", '"x"']})
        self.assertEqual(list(frame["mixed"][-2:]), [69998, "x"])
        frame.loc[0, "n"] = 5
        self.assertEqual((frame["n"][0], rows.scalar()), (5, 0))

    def test_elements_empty_results_and_writable_frames(self):
        rows = self.graph.query("MATCH (p:Person {name: 'Ada'}) "
                                "RETURN p, p.age AS age, localdatetime('2020-01-02T03:04') AS t")
        frame = rows.to_pandas()
        frame.loc[0, "age"] = 1
        self.assertEqual((frame["p"][0].id, rows[0].age, frame["t"].dt.hour[0]), ("Ada", 36, 3))
        self.assertEqual(json.loads(rows.to_polars()["p"][0])["@labels"], ["Person"])
        rows = self.graph.query("MATCH (i:Item) RETURN i.n, i")
        for empty in (rows.to_pandas(), rows.to_polars(), rows.to_arrow()):
            self.assertEqual(empty.shape, (0, 2))
        self.assertEqual(self.graph.query("MATCH (p:Person) RETURN p").to_pandas().shape, (2, 1))
        rows = self.graph.query("SELECT 1::INT a, 1.5::FLOAT b, [1, NULL] c", lang="sql")
        self.assertEqual(rows.to_arrow().to_pylist(), [{"a": 1, "b": 1.5, "c": [1, None]}])

    def test_a_naive_timestamp_finds_what_it_loaded(self):
        day = pd.Timestamp("1960-01-02")
        tick = pd.Timedelta(microseconds=1)
        self.graph.load(pd.DataFrame({"n": [1], "day": [day], "moment": [day + tick], "x": [0]}),
                        "Item", truncate_times=True, skip_column="x")
        for test, value, count in [("day =", day, 1), ("day >", day, 0), ("moment =", day, 1),
                                   ("moment <", day + tick, 0), ("moment >=", day + tick, 1)]:
            rows = self.graph.query(f"MATCH (i:Item) WHERE i.{test} $v RETURN i.n AS n",
                                    {"v": value})
            self.assertEqual(rows.to_pandas()["n"].sum(), count, test)

    def test_numpy_and_pandas_parameters(self):
        day = dt.datetime(2020, 1, 2)
        given = [np.int32(1), np.float32(0.5), np.True_, np.arange(2), pd.NA, pd.NaT,
                 pl.Series([3]), pd.Timestamp(day), np.array([day], "datetime64[ns]"),
                 np.timedelta64(-1000, "ns")]
        self.assertEqual(self.graph.query("RETURN $v", {"v": given}).scalar(), [
            1, 0.5, True, [0, 1], None, None, [3], day, [day], dt.timedelta(microseconds=-1)])

    def test_networkx(self):
        for text in ("MATCH p = ()<-[:Knows]-() RETURN p, p AS again",
                     "match { $a: Person $a $e:knows $b } return { $a, $e, $b }"):
            network = self.graph.query(text).to_networkx()
            self.assertEqual(list(network.edges(data="since")), [("Ada", "Bob", 2020)])
            self.assertEqual(dict(network.nodes(data="age")), {"Ada": 36, "Bob": 41})
        rows = self.graph.query("RETURN 1 AS a, 2 AS b, 3 AS key")
        self.assertEqual(list(rows.to_networkx("a", "b").edges(data="key")), [(1, 2, 3)])
        self.fails(braid.InvalidError, rows.to_networkx)
        made = self.graph.mutate("CREATE p=(:Person {name: '1'})-[:Owns]->(:Item {n: 1}) RETURN p")
        self.assertEqual(list(made.rows.to_networkx().edges()), [(("Person", "1"), ("Item", "1"))])


@extended
class ServedFramesTest(Served, FramesTest):
    pass


class LocalFramesTest(LocalCase):
    def test_gq_declares_the_types_even_without_rows(self):
        text = "match { $i: Item } return { $i.small, $i.single, $i.huge, $i.vec, $i.tags, $i.doc }"
        types = "uint32 float uint64 fixed_size_list list string"
        for _ in range(2):
            table = self.graph.query(text).to_arrow()
            table.validate(full=True)
            self.assertEqual(" ".join(str(t).split("<")[0] for t in table.schema.types), types)
            self.graph.load([ITEM, {"n": 2, "huge": 1, "doc": 5}], "Item", mode="merge")
        self.assertEqual(table[2].sort(), pa.chunked_array([[1, 2**64 - 1]], pa.uint64()))

    def test_missing_libraries(self):
        rows = self.graph.query("UNWIND [9007199254740993, null] AS n RETURN n")
        for package, call in [("pandas", rows.to_pandas), ("polars", rows.to_polars),
                              ("pyarrow", rows.to_arrow), ("networkx", rows.to_networkx)]:
            with mock.patch.dict(sys.modules, {package: None}):
                error = self.fails(braid.MissingDependencyError, call)
            self.assertIn(f"pip install {package}", str(error))
        with pd.option_context("mode.string_storage", "python"), \
                mock.patch.dict(sys.modules, pyarrow=None):
            self.assertEqual(rows.to_pandas()["n"][0], 2**53 + 1)
            self.graph.load(pd.DataFrame({"name": ["Cy", "Di"], "age": [1, None]}), "Person")
        self.assertEqual(names(self.graph), ["Ada", "Bob", "Cy", "Di"])


class SchemalessTest(FolderCase):
    TIMES = tuple(dt.datetime(2024, 3, 5) + dt.timedelta(hours=n) for n in range(300))

    def graphs(self):
        """The same rows from a file and a frame: unflushed, then flushed and on a server."""
        frame = pd.DataFrame({"n": range(len(self.TIMES)), "seen": self.TIMES})
        frame.to_csv(self.folder / "files.csv", index=False)
        with braid.connect(self.path) as graph:
            graph.load(self.folder / "files.csv")
            graph.load(frame.assign(n=frame.n + 1000), "Frame")
            yield graph
        self.cli("optimize", self.path)
        yield self.enterContext(braid.open(self.serve(self.path).url))

    def check_filters(self, graph, label, zone):
        given = [time.replace(tzinfo=zone) for time in self.TIMES]

        def check(text, count):
            found = graph.execute(text.replace(":L", ":" + label) + " RETURN count(*)",
                                  {"t": given[7], "u": given[9], "all": given[:200]})
            self.assertEqual(found.scalar(), count, (label, zone, text))

        for sign, test in {"=": operator.eq, "<>": operator.ne, "<": operator.lt,
                           "<=": operator.le, ">": operator.gt, ">=": operator.ge}.items():
            for text in ["WHERE e.seen ? $t", "WITH e.seen AS t SKIP 0 WHERE t ? $t",
                         "WHERE e.seen + duration('PT0S') ? $t",
                         "WHERE e.seen ? datetime('2024-03-05T07:00')"]:
                check("MATCH (e:L) " + text.replace("?", sign), sum(test(n, 7) for n in range(300)))
        check("MATCH (e:L) WHERE $t <= e.seen < $u", 2)
        check("MATCH (e:L) WHERE e.seen = $t OR e.seen = $u", 2)
        check("MATCH (e:L) WHERE e.seen IN $all", 200)
        check("MATCH (e:L) WHERE NOT e.seen IN $all", 100)
        check("MATCH (e:L) WITH collect(e.seen) AS c, max(e.seen) AS m WHERE $t IN c AND m > $t", 1)
        check("UNWIND $all AS t MATCH (e:L {seen: t})", 200)
        check("UNWIND $all AS t MERGE (e:L {seen: t}) WITH e WHERE e.n >= 0", 200)
        check("MATCH (a:File), (b:Frame) WHERE a.seen = b.seen", 300)

    def test_times_with_and_without_a_zone_find_the_same_rows(self):
        for graph in self.graphs():
            for label in ("File", "Frame"):
                self.check_filters(graph, label, None)
                self.check_filters(graph, label, dt.UTC)
                rows = graph.query(f"SELECT seen FROM {label} WHERE seen <= $t ORDER BY seen",
                                   {"t": self.TIMES[1]}).to_pandas()
                self.assertEqual(tuple(rows.seen.dt.tz_localize(None)), self.TIMES[:2])
                path, = graph.export(self.folder / "rows.parquet", type=label, columns=True)
                self.assertCountEqual(pd.read_parquet(path).seen.dt.tz_localize(None), self.TIMES)
            text = ("WITH datetime('2024') AS a UNWIND [localdatetime('2024'), 1] AS b "
                    "RETURN [a = b, a <= b]")
            self.assertEqual(graph.query(text).column(), [[False, None]] * 2)

    def test_properties_as_columns(self):
        with braid.init(self.path) as graph:
            graph.mutate("""CREATE (:P {id: 1, `a,b`: 1, mix: 1, tags: ['x'], day: date('2024'),
                t: localdatetime('2024-01-01T00:00:00.000001')})-[:P {w: 2}]->
                (:P:`../é "x"` {id: 2, `a,b`: 1.5, mix: 'a'}), ({other: 1})""")
        for _ in range(2):
            with braid.open(self.path) as graph:
                for text, values in {
                        'SELECT "a,b" FROM p ORDER BY id': [1.0, 1.5],
                        "SELECT mix FROM main.P ORDER BY id": [1, "a"],
                        "SELECT tags FROM P WHERE t = '2024-01-01 00:00:00.000001'": [["x"]],
                        'SELECT w + x.id FROM _P, "../é ""x""" x WHERE dst = x._id': [4],
                        "SHOW TABLES": ["edges", "nodes"]}.items():
                    self.assertEqual(graph.query(text, lang="sql").column(), values, text)
            self.cli("optimize", self.path)
        readers = {"csv": pl.read_csv, "arrow": pl.read_ipc, "parquet": pl.read_parquet}
        for kind, read in readers.items():
            self.cli("export", self.path, "--columns", "--format", kind, "--output", kind)
            self.assertCountEqual([path.stem for path in (self.folder / kind).iterdir()],
                                  ["P.nodes", "P.edges", "no.label", '%2E%2E%2Fé "x"'])
            nodes = read(self.folder / kind / f"P.nodes.{kind}").sort("id")
            self.assertEqual(nodes.columns, ["@id", "a,b", "day", "id", "mix", "t", "tags",
                                             "@labels", "@types"])
            self.assertEqual(nodes.select("a,b", "t").rows(),
                             [(1.0, "2024-01-01T00:00:00.000001Z"), (1.5, None)])
            edges = read(self.folder / kind / f"P.edges.{kind}")
            self.assertEqual(edges.drop("id").rows(), [(*nodes["@id"], 2, "P", None)])


if __name__ == "__main__":
    unittest.main()
