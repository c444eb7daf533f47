# SPDX-License-Identifier: Apache-2.0
"""The ways into a graph and out of it, for the type matrix.

A writer stores one Item with the number `n` and one property. A reader returns, for each Item, a
dictionary of the properties that `names` lists.
"""
# ruff: noqa: I001

import collections
import csv
import ctypes
import datetime as dt
import io
import json
import os

import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq

import braid
import matrix_values as values
from matrix_values import InexpressibleError, extended, leaves, plain


def has_map(value):
    return isinstance(value, dict) or (isinstance(value, list) and any(map(has_map, value)))


def as_cell(name, value):
    """In a frame and in SQL, a string for a Json property is JSON text."""
    return json.dumps(value) if name == "doc" and isinstance(value, str) else value


class Writers:
    """The routes for both kinds of graph. Each public method is one."""

    def __init__(self, graph):
        self._graph = graph

    def cypher_parameter(self, n, name, value):
        self._graph.mutate(f"CREATE (:Item {{n: $n, {name}: $v}})", {"n": n, "v": value})

    def cypher_literal(self, n, name, value):
        self._graph.mutate(f"CREATE (i:Item {{n: {n}}}) SET i.{name} = {values.cypher(value)}")

    def dictionaries(self, n, name, value):
        self._graph.load([{"n": n, name: value}], "Item")

    def pandas(self, n, name, value):
        if values.is_special(value) and value != value:
            raise InexpressibleError  # it means null in pandas
        self._graph.load(pd.DataFrame({"n": [n], name: [as_cell(name, value)]}), "Item")

    def _table(self, n, name, value):
        """Without maps and mixed lists, whose values Arrow's own inference changes."""
        kinds = set(map(type, leaves(value))) - {type(None)}
        if has_map(value) or len(kinds) > 1 or (isinstance(value, dt.time) and value.tzinfo):
            raise InexpressibleError
        is_huge = any(type(leaf) is int and leaf >= 2**63 for leaf in leaves(value))
        huge = pa.list_(pa.uint64()) if isinstance(value, list) else pa.uint64()
        column = pa.array([as_cell(name, value)], huge if is_huge else None)
        return pa.table({"n": [n], name: column})

    def arrow(self, n, name, value):
        self._graph.load(self._table(n, name, value), "Item")

    def polars(self, n, name, value):
        if any(getattr(leaf, "tzinfo", None) is values.INDIA for leaf in leaves(value)):
            raise InexpressibleError
        self._graph.load(pl.from_arrow(self._table(n, name, value)), "Item")

    def parquet(self, n, name, value):
        pq.write_table(self._table(n, name, value), file := io.BytesIO())
        self._graph.load(file.getvalue(), "Item")


class TypedWriters(Writers):
    def gq_parameter(self, n, name, value):
        declared = "String" if name == "mood" else values.TYPES[name]
        self._graph.mutate(f"query q($n: I64, $v: {declared}?) "
                           f"{{ insert Item {{ n: $n, {name}: $v }} }}", {"n": n, "v": value})

    def gq_undeclared_parameter(self, n, name, value):
        self._graph.mutate(f"insert Item {{ n: $n, {name}: $v }}", {"n": n, "v": value})

    def gq_literal(self, n, name, value):
        if name == "doc":
            raise InexpressibleError
        self._graph.mutate(f"insert Item {{ n: {n}, {name}: {values.gq(value)} }}")

    def sql_parameter(self, n, name, value):
        self._graph.mutate(f"INSERT INTO Item (n, {name}) VALUES ($n, $v)",
                           {"n": n, "v": as_cell(name, value)}, "sql")

    def sql_literal(self, n, name, value):
        text = values.sql(json.dumps(value) if name == "doc" and value is not None else value)
        self._graph.mutate(f"INSERT INTO Item (n, {name}) VALUES ({n}, {text})", lang="sql")

    def graphql_variable(self, n, name, value):
        self._graph.mutate("mutation($v: ItemInput!) { createItem(input: [$v]) { n } }",
                           {"v": {"n": n, name: value}}, "graphql")

    def graphql_literal(self, n, name, value):
        text = value if name == "mood" else values.graphql(value)
        self._graph.mutate(f"mutation {{ createItem(input: {{n: {n}, {name}: {text}}}) {{ n }} }}",
                           lang="graphql")

    def _insert_triple(self, n, name, term, params):
        if name == "data":
            raise InexpressibleError
        self._graph.mutate(f"INSERT {{ node:Item:{n} braid:{name} {term} }} WHERE {{}}", params,
                           "sparql")

    def sparql_parameter(self, n, name, value):
        if value is None or isinstance(value, list) or name == "doc":
            raise InexpressibleError
        self._insert_triple(n, name, "?v", {"v": value})

    def sparql_literal(self, n, name, value):
        if name in ("doc", "vec") and value is not None:
            term = values.quoted(json.dumps(value)) + "^^rdf:JSON"
        elif isinstance(value, list) and len(value) == 1:  # several triples have no order
            term = values.sparql(value[0])
        else:
            term = values.sparql(value)
        self._insert_triple(n, name, term, None)

    @staticmethod
    def _record(n, name, value):
        return json.dumps({"type": "Item", "data": {"n": n, name: plain(value)}})

    def jsonl(self, n, name, value):
        self._graph.load(self._record(n, name, value).encode())

    def csv(self, n, name, value):
        text = plain(value)
        if name == "doc" or not isinstance(text, str):
            text = json.dumps(text)
        field = "" if value is None else '"' + text.replace('"', '""') + '"'
        self._graph.load(f"n,{name}\n{n},{field}\n".encode(), "Item", format="csv")


class SchemalessWriters(Writers):
    def sql_parameter(self, n, name, value):
        self._graph.mutate("INSERT INTO nodes (labels, properties) VALUES (['Item'], $v)",
                           {"v": json.dumps({"n": n, name: extended(value)})}, "sql")

    def _insert_triple(self, n, name, term, params):
        self._graph.mutate(f"INSERT {{ node:i{n} a braid:Item; braid:n {n}; braid:{name} {term} }} "
                           "WHERE {}", params, "sparql")

    def sparql_parameter(self, n, name, value):
        if value is None or isinstance(value, (list, dict)) or "Oslo" in repr(value):
            raise InexpressibleError
        self._insert_triple(n, name, "?v", {"v": value})

    def sparql_literal(self, n, name, value):
        if "Oslo" in repr(value):
            raise InexpressibleError
        self._insert_triple(n, name, values.sparql(value), None)

    @staticmethod
    def _record(n, name, value):
        return json.dumps({"type": "Item", "data": {"n": n, name: extended(value)}})

    def jsonl(self, n, name, value):
        self._graph.load(self._record(n, name, value).encode())


def from_json(text):
    return json.loads(text, parse_int=lambda digits: -0.0 if digits == "-0" else int(digits))


def cypher_text(names):
    return "MATCH (i:Item) RETURN " + ", ".join(f"i.{name} AS {name}" for name in names)


def gq_text(names):
    columns = ", ".join(f"$i.{name} as {name}" for name in names if name != "data")
    return f"query q() {{ match {{ $i: Item }} return {{ {columns} }} }}"


class Readers:
    """A route whose name ends in `_text` may spell a value as text or JSON."""

    def __init__(self, graph, names):
        self._graph, self._names = graph, ["n", *names]

    def cypher(self):
        return self._graph.query(cypher_text(self._names)).to_dicts()

    def cypher_node(self):
        return [dict.fromkeys(self._names) | node.properties
                for node in self._graph.query("MATCH (i:Item) RETURN i").column()]

    def arrow_text(self):
        return self._graph.query(cypher_text(self._names)).to_arrow().to_pylist()

    def polars_text(self):
        return self._graph.query(cypher_text(self._names)).to_polars().to_dicts()

    def polars_constructor(self):
        """Polars has no fixed offsets, and refuses a list of mixed types."""
        names = [name for name in self._names if name not in ("doc", "clock", "zoned")]
        return pl.DataFrame(self._graph.query(cypher_text(names))).to_dicts()

    def pandas(self):
        frame = self._graph.query(cypher_text(self._names)).to_pandas()
        frame["day"] = frame["day"].dt.date
        frame = frame.drop(columns=["f32", "f64"], errors="ignore")  # NaN is also their null
        return [{name: value.to_pydatetime() if isinstance(value, pd.Timestamp) else value
                 for name, value in row.items()}
                for row in frame.astype(object).where(frame.notna(), None).to_dict("records")]

    def sparql_text(self):
        """Lists come as sets. RDF has no empty list, and a typed graph's view has no blobs."""
        items = collections.defaultdict(lambda: collections.defaultdict(list))
        for n, name, value in self._graph.query("SELECT ?n ?p ?v { ?i braid:n ?n; ?p ?v }",
                                                lang="sparql"):
            items[n][name.rpartition(":")[2]].append(value)
        return [{"n": n} | {name: Terms(item[name]) for name in self._names[1:]
                            if name != "data" or "data" in item} for n, item in items.items()]


class Terms(list):
    """The objects of the triples of one property."""


class TypedReaders(Readers):
    def gq(self):
        return self._graph.query(gq_text(self._names)).to_dicts()

    def gq_arrow_text(self):
        return self._graph.query(gq_text(self._names)).to_arrow().to_pylist()

    def sql(self):
        return self._graph.query("SELECT * FROM Item", lang="sql").to_dicts()

    def graphql_text(self):
        text = f"{{ itemList {{ {' '.join(self._names)} }} }}"
        return [item | {"doc": json.dumps(item["doc"])}
                for item in self._graph.query(text, lang="graphql").scalar()]


class SchemalessReaders(Readers):
    def sql_text(self):
        rows = self._graph.query("SELECT properties FROM nodes", lang="sql")
        return [dict.fromkeys(self._names) | without_markers(each) for each in rows.column()]


def without_markers(value):
    if isinstance(value, list):
        return list(map(without_markers, value))
    if not isinstance(value, dict):
        return value
    if len(value) == 1 and (key := next(iter(value))).startswith("$"):
        return value[key]
    return {name: without_markers(item) for name, item in value.items()}


def command_line_readers(run, names, is_typed):
    """`run` runs a command on the graph, and returns its output as bytes."""
    def query(output, text=None, lang="cypher"):
        return run("query", "--lang", lang, "--format", output, "-e",
                   text or cypher_text(["n", *names]))

    def export():
        rows = [from_json(line)["data"] for line in run("export").splitlines()]
        if is_typed:
            return [dict.fromkeys(names) | row | {"doc": json.dumps(row.get("doc"))}
                    for row in rows]
        return [dict.fromkeys(names) | without_markers(row) for row in rows]

    def csv_rows():
        rows = csv.DictReader(io.StringIO(query("csv").decode(), newline=""))
        return [{name: text for name, text in row.items() if text and name != "doc"}
                for row in rows]

    readers = {
        "json_text": lambda: [row | {"doc": json.dumps(row["doc"])}
                              for row in from_json(query("json"))["rows"]],
        "csv_text": csv_rows, "export_text": export,
        "arrow_text": lambda: pa.ipc.open_file(query("arrow")).read_all().to_pylist(),
        "parquet_text": lambda: pq.read_table(io.BytesIO(query("parquet"))).to_pylist()}
    if is_typed:
        readers["sql_arrow_text"] = lambda: pa.ipc.open_file(
            query("arrow", "SELECT * FROM Item", "sql")).read_all().to_pylist()
    return readers


class CGraph:
    """The C API, with the methods of braid.Graph that the Cypher routes need."""

    def __init__(self, path):
        self._library = ctypes.CDLL(os.environ["BRAID_C_LIBRARY"])
        self._graph = ctypes.c_void_p()
        self._call("open", bytes(path), None, ctypes.byref(self._graph))
        self._options = self._handle("options_new")
        self._call("options_set", self._options, b"lang", b"cypher")

    def _handle(self, name, *arguments):
        function = self._library["braid_" + name]
        function.restype = ctypes.c_void_p
        return ctypes.c_void_p(function(*arguments))

    def _call(self, name, *arguments):
        if error := self._handle(name, *arguments):
            message = ctypes.string_at(self._handle("error_message", error)).decode()
            self._handle("error_free", error)
            raise braid.InvalidError(message)

    def close(self):
        self._handle("options_free", self._options)
        self._call("close", self._graph)

    def _bind(self, params, name, value):
        if type(value) is int:
            kind = "uint64" if value >= 2**63 else "int64"
            self._call("params_set_" + kind, params, name, getattr(ctypes, "c_" + kind)(value))
        elif type(value) is float:
            self._call("params_set_double", params, name, ctypes.c_double(value))
        elif type(value) is bytes:
            self._call("params_set_blob", params, name, value, ctypes.c_size_t(len(value)))
        elif type(value) is dt.date:
            self._call("params_set_date", params, name, (value - dt.date(1970, 1, 1)).days)
        elif type(value) is str and "\0" not in value:
            self._call("params_set_string", params, name, value.encode())
        else:
            self._call("params_set_json", params, name, json.dumps(extended(value)).encode())

    def mutate(self, text, given):
        params, result = self._handle("params_new"), ctypes.c_void_p()
        try:
            for name, value in given.items():
                self._bind(params, name.encode(), value)
            self._call("mutate", self._graph, text.encode(), params, self._options,
                       ctypes.byref(result))
        finally:
            self._handle("params_free", params)
            self._handle("result_free", result)

    def arrow_text(self, names):
        result, stream = ctypes.c_void_p(), (ctypes.c_void_p * 5)()
        self._call("query", self._graph, cypher_text(["n", *names]).encode(), None, self._options,
                   ctypes.byref(result))
        self._call("result_arrow", result, stream)
        self._handle("result_free", result)
        return pa.RecordBatchReader._import_from_c(ctypes.addressof(stream)).read_all().to_pylist()
