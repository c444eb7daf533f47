# SPDX-License-Identifier: Apache-2.0
"""Large loads of frames and tables, whose rows stay in columns, against plain dictionaries.

A table is a list of rows that all have the same names. A model is a dictionary from ids to rows.
"""
# ruff: noqa: E402, I001

import datetime as dt
import functools
import itertools
import math
import random
import unittest
import warnings
import zoneinfo

import braid
from python_case import FolderCase
from refresh_case import accepting
from tiers import FIRST, extended, sized
import data_tools

data_tools.restart()

import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq

# A load of more than 16,384 rows is built in pieces.
ROWS = 16_500
# The rows of a record batch. They are few and narrow enough to be one chunk.
BATCH = 1500
FAR = 10 * BATCH + 700
# Under this limit a load that updates rows is also built in pieces, and 16 MB of text is spilled.
SMALL_MEMORY = "64M"
LIMITS = {"default": ({}, 0), "tight": ({"memory": SMALL_MEMORY}, 0),
          "spilled": ({"memory": SMALL_MEMORY}, 1000)}
SOURCES = ["arrow", "pandas", "polars", "parquet", "csv"]
MODES = ["merge", "replace", "overwrite", "refresh"]

EPOCH = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
OSLO = zoneinfo.ZoneInfo("Europe/Oslo")
MILLISECOND = dt.timedelta(milliseconds=1)
VALUES = {
    "flag": [False, True],
    "small": [0, -1, 7, 2**31 - 1, -2**31],
    "big": [0, -1, 300, 2**53 + 1, 2**63 - 1, -2**63],
    "real": [0.0, -0.0, 1.0, 0.1, 5e-324, -1.5e300, math.inf, -math.inf, math.nan],
    "day": [dt.date(1900, 3, 1), dt.date(1969, 12, 31), dt.date(1970, 1, 1), dt.date.max],
    "moment": [EPOCH - MILLISECOND, EPOCH, dt.datetime(2026, 3, 5, 10, 15, 0, 7000, dt.UTC)],
    "text": ["", "a", "é", "€😀", 'a "b", c', "two\nlines", " padded "],
    "word": ["tea", "bread", "ÿ"],
    "nothing": [None]}
TYPES = {"flag": pa.bool_(), "small": pa.int32(), "big": pa.int64(), "real": pa.float64(),
         "day": pa.date32(), "moment": pa.timestamp("ms", "UTC"), "text": pa.string(),
         "word": pa.dictionary(pa.int32(), pa.string()), "nothing": pa.null(),
         "naive": pa.timestamp("ms"), "zoned": pa.timestamp("ms", "Europe/Oslo")}
WIDE = [f"p{i}" for i in range(65)]
PROPERTIES = """flag: Bool?, small: I32?, big: I64?, real: F64?, day: Date?, moment: DateTime?,
    text: String?, word: String?, nothing: String?, filler: String?, note: String?"""
SCHEMA = f"""
node Given {{ k: I64, {PROPERTIES} }}
node Keyed {{ k: I64 @key, {PROPERTIES} }}
node Generated {{ k: I64, {PROPERTIES} }}
node End {{ k: I64 @key }}
node Stop {{ name: String @key }}
edge Link: End -> Stop {{ k: I64, {PROPERTIES} }}
node Other {{ k: I64, text: String?, tags: [I64]?, whole: I64?, fraction: F64?, naive: DateTime?,
              zoned: DateTime? }}
node Wide {{ k: I64, {", ".join(f"{name}: I64?" for name in WIDE)} }}
"""
ENDS = 50
EXPRESSIONS = {"from": "a.k", "to": "b.name"}


def varied_row(chance, k, position):
    """Every second batch starts and ends with nulls. One has only nulls."""
    batch, offset = divmod(position, BATCH)
    is_null = batch == 3 or (batch % 2 == 0 and offset in (0, 1, BATCH - 1))
    return {"k": k} | {name: None if is_null or chance.random() < 0.1 else chance.choice(values)
                       for name, values in VALUES.items()}


@functools.cache
def versions():
    """Two tables. The second lacks rows and a column, and has new and changed rows."""
    chance = random.Random(1)
    keys = chance.sample(range(-ROWS, ROWS), ROWS + 100)
    first = [varied_row(chance, k, position) for position, k in enumerate(keys[:ROWS])]
    second = [first[position] if position < ROWS and position % 3 else
              varied_row(chance, keys[position], position) for position in range(100, ROWS + 100)]
    return first, [{name: row[name] for name in row if name != "word"} for row in second]


def shaped(rows, kind, filler_bytes):
    """Adds the columns for the ids and the endpoints of this type, and text."""
    def more(k):
        columns = {"@id": f"é{k}"} if kind in ("Given", "Link") else {}
        if kind == "Link":
            columns |= {"from": k % ENDS, "to": f"s{k // 7 % ENDS}"}
        if filler_bytes:
            columns["filler"] = f"row {k} ".ljust(filler_bytes, "x")
        return columns

    return [more(row["k"]) | row for row in rows]


def plain_rows(**columns):
    """Each argument is a function of the row's position. The ids are not in order."""
    return [{"@id": f"n{k * 7919 % ROWS}", "k": k}
            | {name: value_at(k) for name, value_at in columns.items()} for k in range(ROWS)]


def by_id(rows):
    return {row.get("@id") or str(row["k"]): row for row in rows}


def arrow_of(rows):
    table = pa.table({name: pa.array([row[name] for row in rows], TYPES.get(name))
                      for name in rows[0]})
    return pa.Table.from_batches(table.to_batches(BATCH))


def csv_field(value):
    if value is None:
        return ""
    if type(value) is str:
        return '"' + value.replace('"', '""') + '"'
    return value.isoformat() if isinstance(value, dt.date) else str(value).lower()


def comparable(values):
    """Tells 1 from 1.0 and True, 0.0 from -0.0, and one zone from another. NaN equals itself."""
    kinds = list(map(type, values))
    if float in kinds:
        values = [value.hex() if type(value) is float else value for value in values]
    if dt.datetime in kinds:
        values = [(value, getattr(value, "tzinfo", None)) for value in values]
    return kinds, values


class LoadCase(FolderCase):
    def start(self, is_typed):
        self.path = self.path.with_name(self.path.name + "g")
        self.graph = self.enterContext(braid.init(self.path, SCHEMA if is_typed else None))
        return self.graph

    def each_graph(self):
        return [self.start(is_typed) for is_typed in (True, False)]

    def data(self, rows, source):
        path = self.folder / f"rows.{source}"
        if source == "csv":
            lines = [",".join(rows[0]), *(",".join(map(csv_field, row.values())) for row in rows)]
            path.write_text("\n".join(lines) + "\n", encoding="utf-8")
            return path
        table = arrow_of(rows)
        if source == "parquet":
            pq.write_table(table, path, row_group_size=BATCH)
            return path
        if source == "pandas":  # Only Arrow's types tell NaN from null there.
            return table.to_pandas(types_mapper=lambda kind: (
                None if pa.types.is_dictionary(kind) else pd.ArrowDtype(kind)))
        return pl.from_arrow(table, rechunk=False) if source == "polars" else table

    def load_ends(self, graph):
        graph.load(pa.table({"k": range(ENDS)}), "End", id_column="k")
        graph.load(pa.table({"name": [f"s{k}" for k in range(ENDS)]}), "Stop", id_column="name")

    def check(self, graph, kind, model, identity="elementId(n)"):
        """Compares the ids, the number of properties, and each value with its type."""
        names = sorted(set().union(*model.values()) - {"@id"})
        pattern = "(a)-[n:Link]->(b)" if kind == "Link" else f"(n:{kind})"
        columns = ", ".join(EXPRESSIONS.get(name, f"n.{name}") for name in names)
        with warnings.catch_warnings(action="ignore", category=braid.QueryWarning):
            found = graph.execute(f"MATCH {pattern} RETURN {identity} AS identity, size(keys(n)), "
                                  + columns)
        ids = [key.removeprefix(f"{kind}:") for key in found.column(0)]  # of a typed graph
        self.assertEqual((len(ids), list(set(ids) ^ model.keys())[:5]), (len(model), []))
        rows = [model[key] for key in ids]
        expected = {name: [row.get(name) for row in rows] for name in names}
        stored = [values for name, values in expected.items() if name not in EXPRESSIONS]
        counts = [len(values) - values.count(None) for values in zip(*stored, strict=True)]
        for index, (name, values) in enumerate([("the count", counts), *expected.items()], 1):
            actual = found.column(index)
            if comparable(actual) != comparable(values):
                self.fail(next(f"{name} of {key} is {one!r:.80}, not {other!r:.80}"
                               for key, one, other in zip(ids, actual, values, strict=True)
                               if comparable([one]) != comparable([other])))

    def assert_verifies(self, graph):
        self.assertEqual(graph.command("verify")["findings"], [])


class Jobs(LoadCase):
    def run_job(self, is_typed, kind, source, limit, modes):
        """Appends a table. Then loads its next version on a branch, merges that and reverts it."""
        graph, (options, filler_bytes) = self.start(is_typed), LIMITS[limit]
        if kind == "Keyed":
            options = options | {"id_column": "k"}
        if kind == "Link":
            self.load_ends(graph)
        identity = "toString(n.k)" if kind == "Generated" else "elementId(n)"
        first, second = (shaped(rows, kind, filler_bytes) for rows in versions())
        old, new = by_id(first), by_id(second)
        receipt = graph.load(self.data(first, source), kind, **options)
        self.assertEqual(receipt.nodes_inserted + receipt.edges_inserted, ROWS)
        self.check(graph, kind, old, identity)

        noted = list(old)[200]
        note = {noted: new[noted] | {"note": "mine"}}
        models = {"merge": old | {key: old.get(key, {}) | row for key, row in (new | note).items()},
                  "replace": old | new, "overwrite": new,
                  "refresh": new if kind == "Generated" else new | note}
        data = self.data(second, source) if modes else None
        for mode in modes:
            side = graph.create_branch(mode)
            if kind != "Generated":
                pattern = "()-[n:Link]->()" if kind == "Link" else f"(n:{kind})"
                side.execute(f"MATCH {pattern} WHERE n.k = $k SET n.note = 'mine'",
                             {"k": old[noted]["k"]})
            with warnings.catch_warnings():
                warnings.filterwarnings("ignore", ".*word", braid.LoadWarning)
                accepting(side.load, data, kind, mode=mode, **options)
            if not FIRST:
                self.check(side, kind, models[mode], identity)
            graph.merge(side)
            self.check(graph, kind, models[mode], identity)
            graph.revert(to=receipt.commit)
            self.check(graph, kind, old, identity)
        self.assert_verifies(graph)
        graph.close()

    def test_each_kind_of_id(self):
        for job in ((True, "Keyed", "pandas", "tight", ["merge"]),
                    (False, "Given", "parquet", "spilled", []),
                    (True, "Link", "polars", "default", []),
                    (False, "Generated", "csv", "default", [])):
            with self.subTest(job):
                self.run_job(*job)

    @extended
    def test_each_source_into_each_graph(self):
        for is_typed, source in itertools.product((True, False), SOURCES):
            with self.subTest(is_typed=is_typed, source=source):
                self.run_job(is_typed, "Given", source, "default", [])

    @extended
    def test_each_mode_for_each_kind_of_id_and_limit(self):
        jobs = itertools.product((True, False), ("Given", "Keyed", "Generated", "Link"), LIMITS)
        for (is_typed, kind, limit), source in zip(jobs, itertools.cycle(SOURCES)):
            # Only these modes find the earlier version of a row that has no id.
            modes = ["overwrite", "refresh"] if kind == "Generated" else MODES
            with self.subTest(is_typed=is_typed, kind=kind, limit=limit, source=source):
                self.run_job(is_typed, kind, source, limit, modes)


class Fallbacks(LoadCase):
    """A row that columns cannot hold as it is stands in the middle of a chunk."""

    def check_load(self, graph, rows, model=None, kind="Other", sources=("arrow", "parquet")):
        for source in sized(sources[:1], sources):
            with self.subTest(source):
                side = graph.create_branch(source)
                side.load(self.data(rows, source), kind)
                self.check(side, kind, model or by_id(rows))
        self.assert_verifies(graph)

    def test_long_text_and_null_word(self):
        odd = {700: "é" * 40_000, 2 * BATCH + 700: "\\N", FAR: "x" * 200_000}
        rows = plain_rows(text=lambda k: odd.get(k, f"t{k % 9}"))
        for graph in self.each_graph():
            self.check_load(graph, rows, sources=("arrow", "polars", "csv"))

    def test_list(self):
        rows = plain_rows(tags=lambda k: [k, 1] if k % (2 * BATCH) == 700 else None)
        for is_typed in sized([False], [True, False]):
            self.check_load(self.start(is_typed), rows)

    def test_missing_ids_are_generated(self):
        rows = plain_rows()
        rows[2 * BATCH]["@id"] = rows[700]["@id"] = None
        rows[4 * BATCH]["@id"] = rows[FAR]["@id"] = ""
        for graph in self.each_graph():
            graph.load(arrow_of(rows), "Other")
            found = graph.execute("MATCH (n:Other) RETURN n.k, elementId(n)").fetchall()
            self.assertEqual(len({key for _, key in found}), ROWS)
            self.assertEqual(sorted(k for k, _ in found), list(range(ROWS)))
            for k, key in found:
                if key.removeprefix("Other:") != rows[k]["@id"]:
                    self.assertFalse(rows[k]["@id"])
                    self.assertRegex(key, "^(Other:)?[0-9A-Z]{26}$")
            self.assert_verifies(graph)

    def test_value_of_another_type(self):
        odd = {700: "seven", 2 * BATCH + 700: 7.0, 4 * BATCH + 700: True, FAR: dt.date(2026, 3, 5)}
        rows, graph = plain_rows(whole=lambda k: odd.get(k, k)), self.start(False)
        graph.load(pd.DataFrame(rows), "Other")
        self.check(graph, "Other", by_id(rows))
        self.assert_verifies(graph)

    def test_more_than_64_columns(self):
        rows = [row | dict.fromkeys(WIDE[::8], row["k"]) for row in plain_rows()]
        table = arrow_of(rows)
        for name in set(WIDE) - rows[0].keys():
            table = table.append_column(name, pa.nulls(ROWS, pa.int64()))
        for is_typed in sized([False], [True, False]):
            graph = self.start(is_typed)
            graph.load(table, "Wide")
            self.check(graph, "Wide", by_id(rows))
            self.assert_verifies(graph)

    def test_id_that_has_the_prefix_of_its_space(self):
        rows, graph = plain_rows(), self.start(False)
        rows[700]["@id"] = "~Shop"
        model = {f"~Shop:{row['@id']}": row for row in rows}
        rows[FAR]["@id"] = f"~Shop:{rows[FAR]['@id']}"
        graph.load(arrow_of(rows).rename_columns([":ID(~Shop)", "k"]), "Other")
        self.check(graph, "Other", model)
        self.assert_verifies(graph)

    def test_numbers_get_the_type_of_the_schema_or_the_plan(self):
        rows = plain_rows(whole=lambda k: None if k % 9 == 4 else float(k), fraction=lambda k: -k)
        for row in rows:
            del row["@id"]
        model = {str(row["k"]): {"k": row["k"], "fraction": float(row["fraction"]),
                                 "whole": None if row["whole"] is None else row["k"]}
                 for row in [*rows, {"k": -1, "whole": 1, "fraction": 0.5}]}
        for graph, infer in zip(self.each_graph(), (False, True), strict=True):
            options = {"infer": True, "id_column": "k"} if infer else {}
            graph.load(arrow_of([model["-1"]]), "Other", **options)
            graph.load(arrow_of(rows), "Other", **options)
            self.check(graph, "Other", model, "toString(n.k)")
            self.assert_verifies(graph)

    def test_naive_and_zoned_timestamps(self):
        def moment(k):
            return EPOCH + dt.timedelta(days=10_000 + k % 700, hours=12, milliseconds=k)

        rows = plain_rows(naive=lambda k: None if k % BATCH < 2 else moment(k).replace(tzinfo=None),
                          zoned=lambda k: None if k % BATCH < 2 else moment(k).astimezone(OSLO))
        in_utc = [row | dict.fromkeys(("naive", "zoned"), row["naive"] and moment(row["k"]))
                  for row in rows]
        for graph, model in zip(self.each_graph(), map(by_id, (in_utc, rows)), strict=True):
            self.check_load(graph, rows, model, sources=("arrow", "pandas", "polars", "parquet"))

    @extended
    def test_nan_in_a_numpy_column_is_null(self):
        rows = plain_rows(fraction=lambda k: None if k % BATCH in (0, 700) else k / 4)
        for graph in self.each_graph():
            graph.load(pd.DataFrame(rows), "Other")
            self.check(graph, "Other", by_id(rows))


class Errors(LoadCase):
    def refuses(self, graph, error, rows, kind, sources=SOURCES, **options):
        """The load names the row at FAR, and commits nothing. Returns the details."""
        commits = len(graph.log())
        limits = sized(["default"], ["default", "spilled"])
        for source, limit in itertools.product(sized(sources[:1], sources), limits):
            memory, filler_bytes = LIMITS[limit]
            filler = {"filler": "x" * filler_bytes} if filler_bytes else {}
            data = self.data([row | filler for row in rows], source)
            details = self.fails(error, graph.load, data, kind, **options, **memory).details
            self.assertEqual(details["line"], str(FAR + (2 if source == "csv" else 1)),
                             (source, limit))
        self.assertEqual(len(graph.log()), commits)
        return details

    def test_duplicate_id(self):
        rows = plain_rows()
        rows[FAR]["@id"], rows[-1]["@id"] = rows[5]["@id"], rows[0]["@id"]
        for graph in self.each_graph():
            details = self.refuses(graph, braid.KeyConflictError, rows, "Given")
            self.assertEqual(details["id"], rows[5]["@id"])

    def test_missing_endpoint(self):
        rows = shaped(plain_rows(), "Link", 0)
        rows[FAR]["to"] = rows[-1]["to"] = "nowhere"
        for graph in self.each_graph():
            self.load_ends(graph)
            details = self.refuses(graph, braid.ConstraintViolationError, rows, "Link")
            self.assertEqual((details["field"], details["value"]), ("to", "nowhere"))
            rows_with_null = [*rows[:FAR], rows[FAR] | {"to": None}, *rows[FAR + 1:-1]]
            details = self.refuses(graph, braid.TypeCheckError, rows_with_null, "Link")
            self.assertEqual(details["field"], "to")

    def test_missing_required_value(self):
        rows = plain_rows()
        rows[FAR]["k"] = None
        details = self.refuses(self.start(True), braid.TypeCheckError, rows, "Given")
        self.assertEqual(details["field"], "k")

    def test_value_that_its_property_cannot_hold(self):
        rows = plain_rows(p0=lambda k: 2**31 if k == FAR else k)
        details = self.refuses(self.start(True), braid.TypeCheckError, rows, "Given",
                               rename={"p0": "small"})
        self.assertEqual(details["value"], str(2**31))

    def test_id_of_a_node_with_another_label(self):
        rows, graph = plain_rows(), self.start(False)
        graph.load(arrow_of(rows[:FAR] + rows[FAR + 1:]), "Given")
        graph.load(arrow_of([rows[FAR]]), "Other")

        def refuses():
            details = self.refuses(graph, braid.KeyConflictError, rows, "Given", mode="merge")
            self.assertEqual(details["row"], str(FAR))

        refuses()
        graph.command("optimize", all=True)
        refuses()
        # The file still has the earlier labels of the node.
        graph.execute("MATCH (n:Other) SET n:Given")
        graph.load(arrow_of(rows), "Given", mode="merge")
        self.check(graph, "Given", by_id(rows))
        graph.command("optimize", all=True)
        graph.execute("MATCH (n:Other) REMOVE n:Given")
        refuses()
        self.assert_verifies(graph)


if __name__ == "__main__":
    unittest.main()
