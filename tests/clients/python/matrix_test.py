# SPDX-License-Identifier: Apache-2.0
"""Writes every value of matrix_values.py by every route, and reads it back by every route."""
# ruff: noqa: E402, I001

import base64
import collections
import contextlib
import datetime as dt
import itertools
import json
import re
import struct
import subprocess
import unittest
import warnings

import braid
from python_case import BRAID, TIMEOUT, FolderCase
from tiers import extended
import data_tools

data_tools.restart()

import matrix_routes as routes
import matrix_values as values

SECONDS = {"D": 86400, "H": 3600, "M": 60, "S": 1}


def from_text(text, kind):
    """Reads the text with Python's own parsers, as a value of this class."""
    if kind in (list, dict, bool, type(None)):
        return routes.from_json(text)
    if kind is bytes:
        return base64.b64decode(text.removeprefix("base64:"))
    if kind is dt.timedelta:
        return dt.timedelta(seconds=sum(float(count) * SECONDS[unit] for count, unit
                                        in re.findall(r"(-?[\d.]+)([DHMS])", text)))
    if kind in (dt.date, dt.time, dt.datetime):
        return kind.fromisoformat(text.partition("[")[0])
    return kind(text)


def is_same(got, want, is_text, is_single):
    """Stricter than ==: 1 is not 1.0, -0.0 is not 0.0, and offsets count. NaN equals NaN."""
    if is_text and isinstance(got, str) and not isinstance(want, str):
        with contextlib.suppress(ValueError):
            got = from_text(got, type(want))
    if is_text and type(got) is int and type(want) is float:
        got = float(got)
    if isinstance(got, dt.timedelta):
        return got == want
    if type(got) is not type(want):
        return False
    if isinstance(want, dict):
        return got.keys() == want.keys() and all(
            is_same(got[name], want[name], is_text, is_single) for name in want)
    if isinstance(want, list):
        return len(got) == len(want) and all(
            is_same(*pair, is_text, is_single) for pair in zip(got, want, strict=True))
    if is_single and isinstance(want, float):
        return struct.pack("f", got) == struct.pack("f", want)
    return str(got) == str(want)


def is_right(got, case, is_text):
    want, is_single = case.stored, case.name in ("f32", "vec")
    is_document = case.name in ("doc", "vec")
    if isinstance(got, routes.Terms):
        wanted = want if isinstance(want, list) and not is_document else [want]
        if want is None or not is_document:
            same = [[is_same(one, other, False, is_single) for one in got] for other in wanted
                    if want is not None]
            return all(map(any, same)) and len(got) <= len(same)
        got = got[0] if len(got) == 1 else list(got)
    if is_text and is_document and isinstance(got, str):
        got = routes.from_json(got)
    return is_same(got, want, is_text, is_single)


def public_methods(instance):
    return {name: getattr(instance, name) for name in dir(instance) if not name.startswith("_")}


class Matrix:
    def setUp(self):
        super().setUp()
        braid.init(self.path, self.schema).close()
        self.names = list(dict.fromkeys(case.name for case in self.cases))
        self.numbers = itertools.count()
        self.written = {}
        self.faults = collections.defaultdict(list)

    def run_command(self, command, *words, text=None):
        return subprocess.run([BRAID, command, self.path, *words], input=text, check=True,
                              stdout=subprocess.PIPE, timeout=TIMEOUT).stdout

    def write(self, route, writer):
        for case in self.cases:
            n = next(self.numbers)
            try:
                with warnings.catch_warnings(action="ignore", category=braid.LoadWarning):
                    writer(n, case.name, case.given)
                self.written[n] = route, case
            except values.InexpressibleError:
                continue
            except braid.InvalidError as error:
                if not self.may_refuse(route.partition(" ")[2], case):
                    self.faults[f"{case.name} {case.given!r}: {error.message}"].append(route)

    def write_by_command_line(self):
        cases = {next(self.numbers): case for case in self.cases}
        lines = [self.writers._record(n, case.name, case.given) for n, case in cases.items()]
        self.run_command("load", "--data", "-", *self.load_options, text="\n".join(lines).encode())
        self.written |= {n: ("command load", case) for n, case in cases.items()}
        cases = {next(self.numbers): case for case in self.cases if case.name != "doc"
                 and values.plain(case.given) == case.given}
        text = ", ".join(f"(:Item {{n: {n}, {case.name}: $v{n}}})" for n, case in cases.items())
        params = json.dumps({f"v{n}": case.given for n, case in cases.items()})
        self.run_command("mutate", "--lang", "cypher", "-e", "CREATE " + text, "--params", params)
        self.written |= {n: ("command parameter", case) for n, case in cases.items()}

    def read(self, place, readers):
        for route, reader in readers.items():
            rows = {int(row["n"]): row for row in reader()}
            self.assertEqual(rows.keys(), self.written.keys(), f"{place} {route}")
            for n, (writer, case) in self.written.items():
                row = rows[n]
                if case.name in row and not is_right(row[case.name], case, route.endswith("_text")):
                    fault = f"{case.name} {case.given!r} became {row[case.name]!r}"
                    self.faults[fault].append(f"{writer} > {place} {route}")

    def read_everywhere(self, moment):
        self.read(moment + " command", routes.command_line_readers(
            self.run_command, self.names, self.schema is not None))
        with braid.open(self.path) as graph:
            self.read(moment + " embedded", public_methods(self.readers(graph, self.names)))
        with contextlib.closing(routes.CGraph(self.path)) as graph:
            self.read(moment + " C", {"arrow_text": lambda: graph.arrow_text(self.names)})
        server = self.serve(self.path)
        with braid.open(server.url) as graph:
            self.read(moment + " remote", public_methods(self.readers(graph, self.names)))
        server.stop()

    def assert_no_faults(self):
        lines = []
        for fault, cells in self.faults.items():
            sides = zip(*(cell.split(" > ") for cell in cells), strict=False)
            lines.append(f"{fault}\n    " + "\n    > ".join(
                ", ".join(dict.fromkeys(side))[:400] for side in sides))
        self.assertFalse(bool(lines), "\n" + "\n".join(lines))

    def test_every_route_reads_what_every_route_wrote(self):
        with braid.open(self.path) as graph:
            for route, writer in public_methods(self.writers(graph)).items():
                self.write("embedded " + route, writer)
        with contextlib.closing(routes.CGraph(self.path)) as graph:
            self.write("C cypher_parameter", self.writers(graph).cypher_parameter)
        self.write_by_command_line()
        server = self.serve(self.path)
        with braid.open(server.url) as graph:
            for route, writer in public_methods(self.writers(graph)).items():
                if route.endswith(("parameter", "variable")):  # the others send the same bytes
                    self.write("remote " + route, writer)
        server.stop()
        self.read_everywhere("unflushed")
        self.run_command("optimize")
        self.read_everywhere("flushed")
        self.assert_no_faults()


class TypedMatrixTest(Matrix, FolderCase):
    schema, cases, load_options = values.SCHEMA, values.TYPED, ["--truncate-times"]
    writers, readers = routes.TypedWriters, routes.TypedReaders

    def may_refuse(self, route, case):
        if any(map(values.is_special, values.leaves(case.given))):
            return route == "graphql_variable"  # its Float is finite
        if case.given is None:
            return route == "gq_undeclared_parameter"  # null has no type to declare
        is_inexact = case.name == "moment" and (
            case.given.microsecond % 1000 or case.given.tzinfo is None)
        return is_inexact and route.endswith("_literal")

    def test_no_route_silently_stores_a_value_that_does_not_fit(self):
        with braid.init(":memory:", self.schema) as graph:
            for (route, writer), case in itertools.product(
                    public_methods(self.writers(graph)).items(),
                    values.MISFITS + values.CAST_BY_SQL):
                n = next(self.numbers)
                with warnings.catch_warnings(action="error", category=braid.LoadWarning), \
                        contextlib.suppress(braid.InvalidError, braid.LoadWarning,
                                            values.InexpressibleError):
                    writer(n, case.name, case.given)
                    got = graph.query(f"MATCH (i:Item {{n: {n}}}) RETURN i.{case.name}").scalar()
                    if not (route.startswith("sql") and case.stored and got == case.stored):
                        self.faults[f"{case.name} {case.given!r} became {got!r}"].append(route)
        self.assert_no_faults()


@extended
class SchemalessMatrixTest(Matrix, FolderCase):
    schema, cases, load_options = None, values.SCHEMALESS, []
    writers, readers = routes.SchemalessWriters, routes.SchemalessReaders

    def may_refuse(self, route, case):
        """As openCypher requires, it cannot assign a map or a nested list."""
        return route.startswith("cypher") and case.name == "doc" and case.given is not None


if __name__ == "__main__":
    unittest.main()
