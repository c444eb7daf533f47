# SPDX-License-Identifier: Apache-2.0
"""Loads Arrow and Parquet files that pyarrow, pandas, Polars and DuckDB wrote, and exports them."""

import datetime as dt
import gzip
import json
import subprocess
import unittest
import uuid
from decimal import Decimal

import data_tools
from graph_case import BRAID, GraphCase

if __name__ == "__main__":
    data_tools.restart()

import duckdb
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq

LONG = "longer than twelve bytes: é"
UUID = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6"
DAY = dt.date(1969, 7, 20)
INSTANT = dt.datetime(1969, 7, 20, 20, 17, 40, tzinfo=dt.UTC)
INSTANT_TEXT = "1969-07-20T20:17:40.000Z"

# The Arrow type, a value, the property's type, and the value as it is exported.
TYPES = [
    (pa.bool_(), True, "Bool", True),
    *[(f"int{n}", -2**(n - 1), "I64", -2**(n - 1)) for n in (8, 16, 32, 64)],
    *[(f"uint{n}", 2**n - 1, "U64", 2**n - 1) for n in (8, 16, 32, 64)],
    *[(f"float{n}", -1.5, "F64", -1.5) for n in (16, 32, 64)],
    (pa.decimal128(4, 2), Decimal("-0.05"), "F64", -0.05),
    (pa.decimal128(9, 2), Decimal("12.00"), "I32", 12),
    (pa.decimal128(18, 0), Decimal(-2**32), "I64", -2**32),
    (pa.decimal128(38, 2), Decimal("-" + "9" * 36 + ".10"), "String", "-" + "9" * 36 + ".10"),
    *[(kind, text, "String", text) for text in ("", "short", LONG)
      for kind in (pa.string(), pa.large_string(), pa.string_view())],
    *[(kind, b"\0\xff", "Blob", "base64:AP8=")
      for kind in (pa.binary(), pa.large_binary(), pa.binary_view(), pa.binary(2))],
    (pa.dictionary(pa.int8(), pa.string()), "b", "enum(a, b)", "b"),
    (pa.date32(), DAY, "Date", "1969-07-20"),
    *[(pa.timestamp(unit, zone), INSTANT, "DateTime", INSTANT_TEXT)
      for unit in ("s", "ms", "us", "ns") for zone in (None, "Asia/Tokyo")],
    *[(pa.timestamp("ns", zone), -1, "String", "1969-12-31T23:59:59.999999999Z")
      for zone in (None, "UTC")],
    (pa.time32("s"), 3723, "String", "01:02:03"),
    (pa.time64("ns"), 1, "String", "00:00:00.000000001"),
    (pa.duration("ms"), 90_500, "String", "PT1M30.5S"),
    (pa.list_(pa.int16()), [1, -2], "[I64]", [1, -2]),
    (pa.list_(pa.int16()), [], "[I64]", []),
    (pa.large_list(pa.string()), ["a", LONG], "[String]", ["a", LONG]),
    (pa.list_(pa.float32(), 2), [0.5, 2], "Vector(2)", [0.5, 2]),
    (pa.list_(pa.float64()), [0.5, 2], "Vector(2)", [0.5, 2]),
    (pa.list_(pa.list_(pa.int8())), [[1, None], None], "Json", [[1, None], None]),
    (pa.struct({"b": pa.date32(), "a": pa.list_(pa.bool_())}), {"b": DAY, "a": [False]}, "Json",
     {"b": "1969-07-20", "a": [False]}),
    (pa.null(), None, "Date", None),
]
TYPES_THAT_POLARS_CONVERTS = [
    (pa.date64(), DAY, "Date", "1969-07-20"),
    (pa.uuid(), uuid.UUID(UUID).bytes, "String", UUID),
    (pa.json_(), '{"a": [1]}', "Json", {"a": [1]}),
    (pa.map_(pa.int32(), pa.string()), [(2, "b"), (1, None)], "Json", {"1": None, "2": "b"}),
]
TYPES_OF_ARROW_ONLY = [
    (pa.decimal256(76, 0), Decimal("-" + "7" * 76), "String", "-" + "7" * 76),
    (pa.decimal32(3, -2), Decimal("1.2e3"), "I32", 1200),
    (pa.list_view(pa.int8()), [1, 2], "[I32]", [1, 2]),
    (pa.large_list_view(pa.int8()), [1, 2], "[I32]", [1, 2]),
    (pa.month_day_nano_interval(), (1, 2, 3 * 10**9), "String", "P1M2DT3S"),
    (pa.run_end_encoded(pa.int16(), pa.string()), "run", "String", "run"),
]


def table_of(cases):
    columns = {f"c{i}": pa.array([case[1], None, case[1]], case[0]) for i, case in enumerate(cases)}
    return pa.table({"k": [0, 1, 2], **columns})


def write_ipc(table, path, create=pa.ipc.new_file, rows=None, **options):
    with create(path, table.schema, options=pa.ipc.IpcWriteOptions(**options)) as writer:
        writer.write_table(table, max_chunksize=rows)


class BothFormats:
    """A subclass gives `suffix`, `write` and `write_frame`."""

    def setUp(self):
        super().setUp()
        self.path = self.folder / f"input.{self.suffix}"
        self.command = f"load --type T --data {self.path}"

    def define(self, *properties):
        self.create("node T {\n" + "\n".join(["k: I64 @key", *properties]) + "\n}", None)

    def rows(self):
        rows = [row["data"] for row in self.export()]
        return sorted(rows, key=lambda row: row["k"])

    def loaded(self, *properties, options=""):
        self.define(*properties)
        self.braid(f"{self.command} {options}")
        return self.rows()

    def check_types(self, cases):
        values = {f"c{i}": case[3] for i, case in enumerate(cases) if case[3] is not None}
        self.assertEqual(self.loaded(*[f"c{i}: {case[2]}?" for i, case in enumerate(cases)]),
                         [{"k": 0, **values}, {"k": 1}, {"k": 2, **values}])

    def test_other_case_text_dates_and_float_integers(self):
        self.write(pa.table({"K": [1.0, 2.0], "AGE": [30.0, float("nan")],
                             "Born": ["1969-07-20", None]}), self.path)
        self.assertEqual(self.loaded("age: I32?", "born: Date?"),
                         [{"k": 1, "age": 30, "born": "1969-07-20"}, {"k": 2}])

    def test_blank_rows_are_skipped(self):
        self.write(pa.table({"k": [1, None, 2, None], "x": [0.5, float("nan"), None, None],
                             "s": ["a", "", None, None]}), self.path)
        self.assertEqual(self.loaded("x: F64?", "s: String?"),
                         [{"k": 1, "x": 0.5, "s": "a"}, {"k": 2}])

    def test_options_name_the_members_of_a_struct(self):
        self.write(pa.table({"p": [{"k": 1, "day": DAY, "secret": "s", "n": 5}]}), self.path)
        names = "--rename p.k=k --rename p.day=day --skip-column"
        self.assertEqual(self.loaded("day: Date?", "p: Json?", options=f"{names} p.secret"),
                         [{"k": 1, "day": "1969-07-20",
                           "p": {"k": 1, "day": "1969-07-20", "n": 5}}])
        self.assertEqual(self.loaded("day: Date?", options=f"{names} p"),
                         [{"k": 1, "day": "1969-07-20"}])

    def test_names_that_differ_in_case_stay_apart(self):
        self.write(pa.table({"k": [1], "ab": [2], "aB": [3]}), self.path)
        self.assertEqual(self.loaded("ab: I32", "aB: I32"), [{"k": 1, "ab": 2, "aB": 3}])

    def test_pandas_row_numbers_are_dropped_and_a_named_index_is_loaded(self):
        frame = pd.DataFrame({"k": [1, 2, 3], "v": pd.Categorical(["a", None, "b"])}, [7, 2, 4])
        for variant in (frame, frame.set_index("k")):
            self.write_frame(variant, self.path)
            self.assertEqual(self.loaded("v: String?"),
                             [{"k": 1, "v": "a"}, {"k": 2}, {"k": 3, "v": "b"}])

    def test_a_named_range_index_is_loaded_unless_rows_were_removed(self):
        table = pa.table(pd.DataFrame({"v": ["a", "b"]}, pd.RangeIndex(9, 5, -3, name="k")))
        self.write(table, self.path)
        self.assertEqual(self.loaded("v: String"), [{"k": 6, "v": "b"}, {"k": 9, "v": "a"}])
        self.write(table.slice(1), self.path)
        self.define("v: String")
        self.assertIn("reset_index", self.refused("parse_error", self.command)["message"])

    def in_both_kinds_of_graph(self):
        """Loads the file by inference and without a schema, and yields the messages."""
        self.create("schemaless", None)
        yield self.start(self.command).stderr.decode()
        self.graph = self.folder / f"inferred{self.graph_count}"
        yield self.start(f"init --infer {self.path}").stderr.decode()

    def test_decimals_are_numbers(self):
        wide, price = pa.decimal128(38, 2), Decimal("9.50")
        self.write(pa.table({"k": pa.array([Decimal(2**60 + 1)], pa.decimal128(38, 0)),
                             "p": pa.array([price], wide), "s": [{"p": price}],
                             "all": pa.array([[price]], pa.list_(wide))}), self.path)
        for printed in self.in_both_kinds_of_graph():
            self.assertNotIn("rounded", printed)
            row = self.rows()[0]
            self.assertEqual([row[name] for name in ("k", "p", "s", "all")],
                             [2**60 + 1, 9.5, {"p": 9.5}, [9.5]])
        row = self.loaded("p: String", "s: Json", "all: [String]")[0]
        self.assertEqual((row["p"], row["all"]), ("9.50", ["9.50"]))

    def test_lost_digits_of_a_decimal_give_a_warning(self):
        exact = Decimal("900719925474099.01")
        for value in (exact, [exact]):
            self.write(pa.table({"k": [1], "v": [value]}), self.path)
            for printed in self.in_both_kinds_of_graph():
                self.assertIn(f"{exact} was rounded", printed)

    def test_an_unnamed_index_with_data_is_kept(self):
        for index in (["x", "y"], [7, 2], pd.RangeIndex(10, 30, 10)):
            self.write(pa.table(pd.DataFrame({"k": [1, 2]}, index)), self.path)
            for _ in self.in_both_kinds_of_graph():
                self.assertEqual([row["index"] for row in self.rows()], list(index))
            self.define()
            self.assertIn(b"frame's index", self.start(self.command).stderr)

    def test_a_lost_nanosecond_gives_a_warning(self):
        self.write(pa.table({"k": [1], "v": pa.array([1], pa.timestamp("ns", "UTC"))}), self.path)
        self.define("v: DateTime")
        self.assertIn(b"--truncate-times", self.start(self.command).stderr)
        self.assertEqual(self.rows(), [{"k": 1, "v": "1970-01-01T00:00:00.000Z"}])

    def test_an_unsupported_column_is_named_and_can_be_skipped(self):
        periods = pa.array(pd.period_range("2026-01", periods=1, freq="M").array)
        for column in (self.unsupported, periods):
            self.write(pa.table({"Odd": column, "k": [1]}), self.path)
            self.define()
            self.assertIn("--skip-column 'Odd'",
                          self.refused("unsupported", self.command)["message"])
            self.assertEqual(self.loaded(options="--skip-column odd"), [{"k": 1}])

    def test_no_rows(self):
        self.write(pa.table({"k": pa.array([], pa.int64())}), self.path)
        self.assertEqual(self.loaded(), [])

    def test_a_truncated_file_loads_nothing(self):
        self.write(pa.table({"k": range(100)}), self.path)
        whole = self.path.read_bytes()
        self.define()
        for size in (9, len(whole) // 2, len(whole) - 1):
            self.path.write_bytes(whole[:size])
            self.assertIn("truncated", self.refused("parse_error", self.command)["message"])
        self.assertEqual(self.rows(), [])

    def test_a_bad_row_in_a_later_chunk_has_its_number_and_is_saved(self):
        rows = [{"k": i, "v": -1 if i == 4500 else i, "s": f"{LONG}{i}"} for i in range(5000)]
        self.write(pa.Table.from_pylist(rows), self.path)
        self.define("v: U32", "s: String")
        self.assertIn(b"4501", self.start(self.command).stderr)
        self.start(f"{self.command} --rejects bad.jsonl")
        self.assertEqual(json.loads((self.folder / "bad.jsonl").read_text()), rows.pop(4500))
        self.assertEqual(self.rows(), rows)

    def test_a_repeated_map_key_is_refused(self):
        column = pa.array([[("a", 1), ("a", 2)]], pa.map_(pa.string(), pa.int8()))
        self.write(pa.table({"k": [1], "v": column}), self.path)
        self.define("v: Json")
        self.assertIn("same key", self.refused("type_error", self.command)["message"])

    def test_pipes_and_compression_leave_no_temporary_file(self):
        self.write(pa.table({"k": [1]}), self.path)
        whole = self.path.read_bytes()
        temporary = self.folder / "tmp"
        temporary.mkdir()
        for data, rows in ((whole, [{"k": 1}]), (gzip.compress(whole), [{"k": 1}]),
                           (whole[:-1], [])):
            self.define()
            subprocess.run(self.command_line("load --type T --data -"), input=data,
                           env=self.environment | {"TMPDIR": str(temporary)},
                           capture_output=True, check=bool(rows), timeout=self.timeout)
            self.assertEqual(self.rows(), rows)
            self.assertEqual(list(temporary.iterdir()), [])

    def test_inference_uses_the_declared_types(self):
        self.write(pa.table({"id": [1], "v": pa.array([[1, 2]], pa.list_(pa.float32(), 2)),
                             "d": [DAY], "j": [{"a": 1}], "s": ["12"]}), self.path)
        schema = self.run_program([BRAID, "schema", "infer", self.path]).stdout.decode()
        for line in ("v: Vector(2)", "d: Date", "j: Json", "s: String"):
            self.assertIn(line, schema)


class Arrow(BothFormats, GraphCase):
    suffix = "arrow"
    write = staticmethod(write_ipc)
    write_frame = staticmethod(pd.DataFrame.to_feather)
    unsupported = pa.UnionArray.from_sparse(pa.array([0], pa.int8()), [pa.array([1])])

    def test_types_of_pyarrow(self):
        cases = TYPES + TYPES_THAT_POLARS_CONVERTS + TYPES_OF_ARROW_ONLY
        for create in (pa.ipc.new_file, pa.ipc.new_stream):
            for codec, rows in ((None, 2), ("lz4", None), ("zstd", 1)):
                write_ipc(table_of(cases), self.path, create, rows, compression=codec)
                self.check_types(cases)

    def test_types_of_polars(self):
        frame = pl.from_arrow(table_of(TYPES))
        for write in (frame.write_ipc, frame.write_ipc_stream):
            for codec in ("uncompressed", "lz4", "zstd"):
                write(self.path, compression=codec)
                self.check_types(TYPES)

    def test_dictionaries_that_grow_or_are_replaced(self):
        parts = [pa.array(list(text)).dictionary_encode() for text in ("a", "ab", "c")]
        write_ipc(pa.table({"k": range(4), "v": pa.chunked_array(parts)}), self.path,
                  pa.ipc.new_stream, emit_dictionary_deltas=True)
        self.assertEqual([row["v"] for row in self.loaded("v: String")], list("aabc"))

    def test_invalid_text_and_indexes_are_refused(self):
        self.define("v: String")
        for column in (pa.array([b"\xff"]).view(pa.string()),
                       pa.DictionaryArray.from_arrays([1], ["a"], safe=False)):
            write_ipc(pa.table({"k": [1], "v": column}), self.path)
            self.assertIn("`v`", self.refused("parse_error", self.command)["message"])

    def test_a_repeated_long_text_is_loaded_in_several_chunks(self):
        texts = pa.DictionaryArray.from_arrays([0, 1, 0] * 4, ["x" * 300_000, "y"])
        column = pa.ListArray.from_arrays(range(0, 13, 2), texts)
        write_ipc(pa.table({"k": range(6), "v": column}), self.path)
        self.assertEqual([row["v"] for row in self.loaded("v: [String]")], column.to_pylist())

    def test_a_compressed_batch_beyond_the_memory_is_refused(self):
        write_ipc(pa.table({"k": pa.repeat(1, 9_000_000)}), self.path, compression="zstd")
        self.define()
        error = self.refused("resource_limit", f"{self.command} --memory 64M")
        self.assertIn("smaller batches", error["message"])


# The property's type, a value as it is loaded, and the type and value that pyarrow reads.
EXPORTS = [
    ("String", LONG + "\0", pa.string(), LONG + "\0"),
    ("String", "", pa.string(), ""),
    ("enum(a, b)", "b", pa.string(), "b"),
    ("Blob", "base64:AP8=", pa.binary(), b"\0\xff"),
    ("Bool", False, pa.bool_(), False),
    ("I32", -2**31, pa.int32(), -2**31),
    ("U32", 2**32 - 1, pa.uint32(), 2**32 - 1),
    ("I64", -2**63, pa.int64(), -2**63),
    ("U64", 2**64 - 1, pa.uint64(), 2**64 - 1),
    ("F32", 0.5, pa.float32(), 0.5),
    ("F64", 0.1, pa.float64(), 0.1),
    ("Date", "1969-07-20", pa.date32(), DAY),
    ("DateTime", INSTANT_TEXT, pa.timestamp("us", "UTC"), INSTANT),
    ("[String]", [LONG] * 3000, pa.list_(pa.string()), [LONG] * 3000),
    ("[Date]", [], pa.list_(pa.date32()), []),
    ("[DateTime]", [INSTANT_TEXT], pa.list_(pa.timestamp("us", "UTC")), [INSTANT]),
    ("Vector(2)", [0.5, 2], pa.list_(pa.float32()), [0.5, 2]),
    ("Json", {"a": [1, 1.0, None]}, pa.string(), '{"a":[1,1.0,null]}'),
    ("Json", "12", pa.string(), '"12"'),
]


class Parquet(BothFormats, GraphCase):
    suffix = "parquet"
    write = staticmethod(pq.write_table)
    write_frame = staticmethod(pd.DataFrame.to_parquet)
    unsupported = pa.array([[1]], pa.list_(pa.decimal256(50, 0)))

    def test_types_of_pyarrow(self):
        cases = TYPES + TYPES_THAT_POLARS_CONVERTS
        for i, codec in enumerate(("none", "snappy", "gzip", "brotli", "lz4", "zstd")):
            pq.write_table(table_of(cases), self.path, compression=codec, row_group_size=1 + i % 3,
                           use_dictionary=i < 3, data_page_version=f"{1 + i % 2}.0")
            self.check_types(cases)

    def test_types_of_polars(self):
        pl.from_arrow(table_of(TYPES)).write_parquet(self.path)
        self.check_types(TYPES)

    def test_types_of_duckdb(self):
        cases = [("UUID", UUID, "String", UUID),
                 ("ENUM('a', 'b')", "b", "String", "b"),
                 ("DECIMAL(4, 1)", "-1.5", "String", "-1.5"),
                 ("INTERVAL", "1 month 2 days 3 seconds", "String", "P1M2DT3S"),
                 ("TIMETZ", "01:02:03+00", "String", "01:02:03Z"),
                 ("TIMESTAMPTZ", "1969-07-20 21:17:40+01", "DateTime", INSTANT_TEXT),
                 ("FLOAT[]", "[1, 2]", "Vector(2)", [1, 2]),
                 ("MAP(TEXT, INT)", "{a=1}", "Json", {"a": 1}),
                 ("JSON", "[true]", "Json", [True])]
        columns = ", ".join(f"if(k = 1, NULL, '{case[1]}')::{case[0]} AS c{i}"
                            for i, case in enumerate(cases))
        duckdb.sql(f"SELECT k, {columns} FROM range(3) t(k)").write_parquet(str(self.path))
        self.check_types(cases)

    def test_int96_timestamps(self):
        cases = [(pa.timestamp("ns"), INSTANT, "DateTime", INSTANT_TEXT)]
        pq.write_table(table_of(cases), self.path, use_deprecated_int96_timestamps=True)
        self.check_types(cases)

    def test_an_infinite_date_is_refused(self):
        duckdb.sql("SELECT 1 k, 'infinity'::DATE v").write_parquet(str(self.path))
        self.define("v: Date")
        self.assertIn("infinite", self.refused("type_error", self.command)["message"])

    def test_damage_in_the_last_row_group_loads_nothing(self):
        pq.write_table(pa.table({"k": range(9000)}), self.path, row_group_size=3000)
        offset = pq.read_metadata(self.path).row_group(2).column(0).data_page_offset
        with self.path.open("r+b") as file:
            file.seek(offset)
            file.write(b"\xff" * 16)
        self.define()
        self.assertIn("damaged", self.refused("parse_error", self.command)["message"])
        self.assertEqual(self.rows(), [])

    def test_file_names_are_not_interpreted(self):
        names = ["a1", "a[1]", "a*", "it's \"x\"", "~/a", "k=99/v=1/a", "s3:/bucket/a"]
        self.define()
        for i, name in enumerate(names):
            pq.write_table(pa.table({"k": [i]}), self.path)
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            self.path.rename(self.folder / f"{name}.parquet")
            self.braid(f"load --type T {'--skip-column v' * ('v=' in name)} --data",
                       f"{name}.parquet")
        self.assertEqual(self.rows(), [{"k": i} for i in range(len(names))])

    def test_a_missing_library_affects_only_parquet(self):
        pq.write_table(pa.table({"k": [1]}), self.path)
        self.environment["BRAID_DUCKDB_LIBRARY"] = str(self.folder / "missing.so")
        self.define()
        for command in (self.command, "export --type T --format parquet"):
            self.assertIn(b"tools/setup", self.start(command).stderr)

    def round_trip(self, properties, rows):
        self.define(*properties)
        if rows:
            self.load([{"type": "T", "data": row} for row in rows])
        before = self.rows()
        self.path.write_bytes(self.output("export --type T --format parquet"))
        self.assertEqual(repr(self.loaded(*properties)), repr(before))
        self.assertEqual(self.output("export --type T --format parquet"), self.path.read_bytes())

    def test_every_type_survives_an_export_and_other_programs_read_it(self):
        self.round_trip([f"c{i}: {case[0]}?" for i, case in enumerate(EXPORTS)],
                        [{"k": 0} | {f"c{i}": case[1] for i, case in enumerate(EXPORTS)}, {"k": 1}])
        schema = pq.read_table(self.path).schema
        self.assertEqual([schema.field(f"c{i}").type for i in range(len(EXPORTS))],
                         [case[2] for case in EXPORTS])
        for table in (pd.read_parquet(self.path, dtype_backend="pyarrow"),
                      pl.read_parquet(self.path), duckdb.read_parquet(str(self.path))):
            columns = pa.table(table).to_pydict()
            for i, case in enumerate(EXPORTS):
                self.assertEqual(columns[f"c{i}"], [case[3], None], type(table))

    def test_exports_of_no_rows_and_of_several_blocks(self):
        for count in (0, 2500):
            rows = [{"k": i, "v": [i] * (i % 3) if i % 5 else None} for i in range(count)]
            self.round_trip(["v: [I32]?"], rows)
            self.assertEqual(pl.read_parquet(self.path).select("k", "v").sort("k").to_dicts(), rows)

    def test_special_floats_survive_an_export(self):
        values = [0.0, -0.0, "NaN", "Infinity", "-Infinity"] * 100
        self.round_trip(["v: F64"], [{"k": i, "v": value} for i, value in enumerate(values)])
        self.assertEqual(repr(pl.read_parquet(self.path).sort("k")["v"].to_list()),
                         repr([float(value) for value in values]))


if __name__ == "__main__":
    unittest.main()
