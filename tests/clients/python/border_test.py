# SPDX-License-Identifier: Apache-2.0
"""Missing values, foreign types and column types where Python's libraries meet a graph."""
# ruff: noqa: E402, I001

import collections.abc
import datetime as dt
import io
import math
import random
import unittest
import uuid
import zoneinfo
from decimal import Decimal

import braid
from python_case import LocalCase, Served
import data_tools

data_tools.restart()

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq

DAY, NOON = dt.date(2024, 3, 5), dt.datetime(2024, 3, 5, 12)
OSLO = zoneinfo.ZoneInfo("Europe/Oslo")
UTC_MS = pa.timestamp("ms", "UTC")
COLUMNS = {"big": pa.int64(), "huge": pa.uint64(), "real": pa.float64(), "flag": pa.bool_(),
           "text": pa.string(), "day": pa.date32(), "moment": UTC_MS, "tags": pa.list_(pa.string())}
ITEM = {"n": 1, "big": 1, "huge": 1, "real": 1.0, "flag": True, "text": "a", "day": DAY,
        "moment": NOON, "tags": ["a"]}
TEXTS = {
    "cypher": "MATCH (i:Item {n: $n}) RETURN " + ", ".join(f"i.{name}" for name in COLUMNS),
    "gq": "query q($n: I64) { match { $i: Item { n: $n } } return { "
          + ", ".join(f"$i.{name}" for name in COLUMNS) + " } }",
    "sql": f"SELECT {', '.join(COLUMNS)} FROM Item WHERE n = $n"}


def as_parquet(table):
    pq.write_table(table, file := io.BytesIO())
    return file.getvalue()


class TypedTest(LocalCase):
    def stored(self, name, data):
        self.graph.load(data, "Item", mode="overwrite")
        return self.graph.query(f"MATCH (i:Item) RETURN i.{name} ORDER BY i.n").column()

    def test_a_missing_value_is_null_unless_the_property_is_a_float(self):
        missing = [math.nan, np.float32("nan"), Decimal("NaN"), pd.NA, pd.NaT, np.datetime64("NaT")]
        for name in ("text", "big", "flag", "day", "moment", "tags", "vec", "data", "doc"):
            rows = [{"n": n, name: value} for n, value in enumerate(missing)]
            self.assertEqual(self.stored(name, rows), [None] * 6, name)
        self.assertEqual(self.stored("doc", pl.DataFrame({"n": [1], "doc": [math.nan]})), [None])
        rows = [{"n": 1, "real": math.nan, "text": "NaN", "doc": {"$float": "NaN"}}]
        self.assertEqual(repr([self.stored(name, rows) for name in ("real", "text", "doc")]),
                         repr([[math.nan], ["NaN"], [{"$float": "NaN"}]]))

    def test_a_nested_nan_does_not_become_text(self):
        for data in ([{"n": 1, "tags": ["a", math.nan]}], [{"n": 1, "doc": {"a": math.nan}}],
                     [{"n": 1, "doc": math.inf}], pl.DataFrame({"n": [1], "doc": [[[math.nan]]]})):
            self.fails(braid.InvalidError, self.graph.load, data, "Item")

    def test_bytes_follow_the_property_of_the_loaded_type(self):
        graph = self.enterContext(braid.init(self.folder / "two", """
            interface Named { body: String? }
            node Memo implements Named { n: I64 @key }
            node File { n: I64 @key  body: Blob? @description("body: String") }"""))
        for name, stored in [("Memo", "hi"), ("File", b"hi")]:
            graph.load([{"n": 1, "body": b"hi"}], name)
            graph.load([{"n": 2, "Body": b"hi"}], name.lower() + "s")
            graph.load([{"n": 3, "other": b"hi"}], name, rename={"other": "body"})
            graph.load([{"n": 4, "body": b"hi", ":LABEL": name}])
            graph.load([{"type": name, "data": {"n": 5, "body": b"hi"}}])
            self.assertEqual(graph.query(f"MATCH (x:{name}) RETURN x.body").column(), [stored] * 5)

    def test_dictionaries_load_as_frames_do(self):
        for name, given, stored in [("text", Decimal("12345678901234567890.10"),
                                     "12345678901234567890.10"), ("text", "é".encode(), "é"),
                                    ("real", Decimal("1.10"), 1.1), ("big", Decimal("12.00"), 12)]:
            rows = [{"n": 1, name: given}]
            for data in (rows, pd.DataFrame(rows)):
                self.assertEqual(repr(self.stored(name, data)), repr([stored]))
        self.fails(braid.TypeCheckError, self.graph.load, [{"n": 1, "text": b"\xff"}], "Item")

    def test_parameters_keep_their_meaning_or_are_refused(self):
        for given, expected in [
            (Decimal("12"), 12), (Decimal("1.10"), 1.1), (np.longdouble(1.5), 1.5),
            (pa.scalar(DAY), DAY), (pd.Series(["a", None]), ["a", None]),
            (np.datetime64("20000-01-02"), braid.Temporal("date", "+020000-01-02")),
            (np.timedelta64(2, "M"), braid.Temporal("duration", "P2M")),
            (np.array([(1, NOON)], "i4,datetime64[ns]"), [[1, NOON]]),
            (pl.Series([1], dtype=pl.Duration("ns")),
             [braid.Temporal("duration", "PT0.000000001S")]),
        ]:
            self.assertEqual(repr(self.graph.query("RETURN $v", {"v": given}).scalar()),
                             repr(expected))
        for given in (Decimal("0.12345678901234567890"), Decimal(2**64 + 1), np.timedelta64(5),
                      np.datetime64(5, "ps")):
            self.fails(braid.TypeCheckError, self.graph.query, "RETURN $v", {"v": given})

    def test_column_types_do_not_depend_on_the_rows(self):
        self.graph.load([ITEM, {"n": 2, "tags": []}], "Item")
        for n in (1, 2, 3):
            results = [self.graph.query(text, {"n": n}, lang) for lang, text in TEXTS.items()]
            results.append(self.graph.mutate(
                TEXTS["cypher"].replace("RETURN", "SET i.small = 1 RETURN"), {"n": n}).rows)
            for number, rows in enumerate(results):
                with self.subTest(n=n, result=number):
                    self.assertEqual(rows.to_arrow().schema.types, list(COLUMNS.values()))
                    self.assertEqual(str(rows.to_pandas().dtypes.iloc[0]).lower(), "int64")

    def test_narrow_types_reach_arrow(self):
        self.graph.load([{"n": 1, "small": 7, "single": 0.5, "vec": [1, 2]}], "Item")
        for lang, text, vector in [
            ("gq", "match { $i: Item } return { $i.small, $i.single, $i.vec }",
             pa.list_(pa.field("item", pa.float32(), nullable=False), 2)),
            ("sql", "SELECT small, single, vec FROM Item", pa.list_(pa.float32())),
        ]:
            table = self.graph.query(text, lang=lang).to_arrow()
            self.assertEqual(table.schema.types, [pa.uint32(), pa.float32(), vector], lang)
            self.assertEqual(list(table.to_pylist()[0].values()), [7, 0.5, [1, 2]])

    def test_other_libraries_read_rows_as_rows(self):
        rows = self.graph.query("""UNWIND range(0, 150) AS n RETURN n,
            CASE n WHEN 150 THEN 0.5 ELSE 1 END AS real, CASE n WHEN 150 THEN 'x' END AS late""")
        expected = [(n, 1.0, None) for n in range(150)] + [(150, 0.5, "x")]
        self.assertEqual((pl.DataFrame(rows).columns, pl.DataFrame(rows).rows()),
                         (["n", "real", "late"], expected))
        self.assertEqual(list(pd.DataFrame(rows).iloc[-1].items()),
                         [("n", 150), ("real", 0.5), ("late", "x")])
        self.assertEqual([tuple(row.values()) for row in pa.table(rows).to_pylist()], expected)
        self.assertEqual(duckdb.sql("FROM rows").fetchall(), expected)
        maps = self.graph.query("UNWIND [{a: 1}, {b: 2}] AS m RETURN m")
        self.assertEqual(pl.DataFrame(maps).rows(), [({"a": 1},), ({"b": 2},)])
        self.assertEqual(pl.DataFrame(rows[:2]).columns, ["n", "real", "late"])
        times = self.graph.query("RETURN {a: time('10:00+01:00')} AS m")
        self.fails(braid.UnsupportedError, pl.DataFrame, times)
        self.assertIsInstance(rows, collections.abc.Sequence)
        self.assertEqual((len(random.sample(rows, 2)), rows.index(rows[3])), (2, 3))
        self.assertEqual(rows[0]._replace(n=5)._asdict(), {"n": 5, "real": 1, "late": None})

    def test_an_actor_reads_its_own_sql_tables(self):
        self.graph.mutate("CREATE TABLE rate AS SELECT 25 AS tax", lang="sql")
        self.assertEqual(self.graph.query("SELECT tax FROM rate", lang="sql").scalar(), 25)
        self.assertEqual(self.graph.prepare("SELECT tax FROM rate", "sql").query().scalar(), 25)

    def test_a_comparison_that_is_never_true_is_refused(self):
        read = "MATCH (i:Item) WHERE i.n = $n RETURN i"
        write = "MATCH (i:Item) WHERE i.n = $n DELETE i"
        for call in (lambda n: self.graph.query(read, n), lambda n: self.graph.mutate(write, n),
                     lambda n: self.graph.commit([], write, n)):
            call({"n": 1})
            self.fails(braid.TypeCheckError, call, {"n": "1"})


class ServedTypedTest(Served, TypedTest):
    def test_files_have_the_column_types_without_rows(self):
        readers = {"application/vnd.apache.arrow.file": lambda b: pa.ipc.open_file(b).read_all(),
                   "application/vnd.apache.parquet": lambda b: pq.read_table(io.BytesIO(b))}
        for lang, text in TEXTS.items():
            for media, read in readers.items():
                response = self.server.request(
                    "POST", f"/graphs/{self.path.name}/query",
                    {"query": text, "lang": lang, "params": {"n": 1}}, {"Accept": media})
                types = read(response.body).schema.types
                self.assertEqual([UTC_MS if each == pa.timestamp("us", "UTC") else each
                                  for each in types], list(COLUMNS.values()), (lang, media))


class EmbeddedTest(LocalCase):
    def test_sql_tables_are_private_to_their_actor(self):
        with braid.open(self.path, actor="unknown") as other:
            other.mutate("CREATE TABLE secret AS SELECT 1 AS a", lang="sql")
        self.fails(braid.Error, self.graph.query, "FROM secret", lang="sql")

    def test_a_transaction_has_column_types(self):
        with self.graph.transaction() as tx:
            self.assertEqual(tx.query(TEXTS["cypher"], {"n": 1}).to_arrow().schema.types,
                             list(COLUMNS.values()))


class SchemalessTest(unittest.TestCase):
    def stored(self, data, **options):
        with braid.init(":memory:") as graph:
            graph.load(data, "Row", **options)
            return graph.query("MATCH (r:Row) RETURN r.v ORDER BY r.n").column()

    def test_a_timestamp_finds_the_row_that_it_was_loaded_into(self):
        for zone in (None, "UTC", "Europe/Oslo", "-03:30"):
            stamp = pd.Timestamp("1969-03-05 10:00:00.000000001", tz=zone)
            frame = pd.DataFrame({"v": [stamp]})
            for data in (frame, frame.to_dict("records"), as_parquet(pa.table(frame))):
                with self.subTest(zone=zone, data=type(data)), braid.init(":memory:") as graph:
                    graph.load(data, "Row")
                    rows = graph.query("MATCH (r {v: $v}) RETURN count(*)", {"v": stamp})
                    self.assertEqual(rows.scalar(), 1)

    def test_a_timestamp_as_an_id_is_in_utc(self):
        with braid.init(":memory:") as graph:
            graph.load(pa.table({"id": [NOON]}), "Row")
            node = graph.query("MATCH (r) RETURN r").scalar()
        self.assertEqual((node.id, node["id"]), ("2024-03-05T12:00:00.000Z", NOON))

    def test_nested_values_keep_their_types(self):
        value = {"a": NOON, "b": [b"\xff"], "c": [[DAY]], "d": NOON.replace(tzinfo=OSLO),
                 "e": math.inf}
        table = pa.table({"v": [value]})
        for data in (table, pl.from_arrow(table), as_parquet(table)):
            self.assertEqual(repr(self.stored(data)), repr([value]))

    def test_columns_of_python_objects_are_not_made_uniform(self):
        for values in ([DAY, NOON], ["a", b"b"], [1, 0.5], [NOON.replace(tzinfo=OSLO), NOON],
                       [[1], [0.5]], [[math.nan], [1.0]]):
            frame = pd.DataFrame({"n": [1, 2], "w": pd.Series(values, dtype=object), "x": 0})
            self.assertEqual(repr(self.stored(frame, rename={"w": "v"}, skip="x")), repr(values))
        frame = pl.DataFrame({"v": pl.Series([uuid.UUID(int=1)], dtype=pl.Object)})
        self.assertEqual(self.stored(frame), ["00000000-0000-0000-0000-000000000001"])

    def test_nan_among_strings_is_a_missing_value(self):
        for present, missing in [("a", None), (DAY, None), (1.5, math.nan)]:
            rows = [{"n": 1, "v": present}, {"n": 2, "v": math.nan}]
            self.assertEqual(repr(self.stored(rows)), repr([present, missing]))

    def test_a_decimal_that_loses_digits_warns(self):
        with self.assertWarns(braid.LoadWarning):
            self.stored(pa.table({"v": [Decimal("12345678901234567890.123")]}))


if __name__ == "__main__":
    unittest.main()
