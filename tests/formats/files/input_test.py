# SPDX-License-Identifier: Apache-2.0
"""Input as other programs write it, and output for terminals and spreadsheets."""

import contextlib
import gzip
import json
import os
import pty
import subprocess
import unittest

from graph_case import GraphCase, edge, node

LOAD = "load --data -"
ACCEPTED = {
    "I64": {"5.0": 5, "-0.0": 0, "1e3": 1000, "-1.25E+2": -125, "500e-2": 5,
            "9007199254740991.0": 2**53 - 1},
    "F64": {"NaN": "NaN", "-Infinity": "-Infinity"},
    "[F32]": {"[1.5, Infinity]": [1.5, "Infinity"]},
    "Date": {'"2024-03-05T00:00:00.000"': "2024-03-05", '"1969-03-05 00:00:00+00"': "1969-03-05"},
    "DateTime": {'"2024-03-05 12:00:00+02"': "2024-03-05T10:00:00.000Z",
                 '"2024-03-05T12:00:00-0530"': "2024-03-05T17:30:00.000Z"},
}
REFUSED = {
    "I64": {"5.00000000000000000001": "fraction", "50e-2": "fraction", "NaN": "NaN",
            "9007199254740992.0": "rounded"},
    "U32": {"-1.0": "range", "1e10": "range"},
    "Date": {'"2024-02-30"': "01 to 29", '"2024-13-01"': "01 to 12", "45356.0": "fraction",
             '"2024-03-05T00:00:00+02:00"': "midnight", '"2024-03-05T22:00:00-02:00"': "midnight"},
    "DateTime": {'"2016-12-31T23:59:60Z"': "leap second", '"2023-02-29T10:00:00Z"': "01 to 28",
                 "1709640000.0": "fraction"},
}


def record(text):
    return f'{{"type":"Person","data":{{"name":{json.dumps(text)},"v":{text}}}}}\n'


class InputTest(GraphCase):
    def on_terminal(self, command, *more):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        done = subprocess.run(self.command_line(command, *more), stdout=theirs, stderr=theirs,
                              env=self.environment, check=False, timeout=self.timeout)
        os.close(theirs)
        screen = b""
        with contextlib.suppress(OSError):
            while piece := os.read(ours, 4096):
                screen += piece
        return done.returncode, screen

    def test_accepted_values(self):
        for kind, values in ACCEPTED.items():
            self.create(f"node Person {{ name: String @key, v: {kind}, }}", [])
            self.braid(LOAD, data="".join(map(record, values)))
            self.assertEqual(self.values("v"), values)

    def test_refused_values_name_the_cause(self):
        for kind, values in REFUSED.items():
            self.create(f"node Person {{ name: String, @key(name), v: {kind} }}", [])
            for text, cause in values.items():
                self.assertIn(cause, self.refused("type_error", LOAD, data=record(text))["message"])

    def test_parameters(self):
        self.create("node Person { name: String @key, v: Json? }", [node("a")])
        text = "query q($i: I32, $f: F64, $d: Date) { match { $p: Person } return { $i, $f, $d } }"
        given = '--params {"i":5.0,"f":NaN,"d":"2024-03-30T00:00:00"}'
        self.assertEqual(self.query(text, given), [(5, "NaN", "2024-03-30")])
        error = self.refused("bad_request", f"query {given.replace('03', '02')} -e", text)
        self.assertIn("no such date", str(error))
        self.refused("parse_error", LOAD, data=record("NaN"))
        self.braid('mutate --params {"v":[NaN]} -e',
                   'query q($v: Json) { insert Person { name: "b", v: $v } }', status=1)

    def test_nan_in_a_schemaless_graph(self):
        self.graph = self.folder / "free"
        self.assertEqual(self.start("init --schemaless").stderr, b"")
        self.braid(LOAD, data=record("NaN"))
        self.assertEqual(self.query("MATCH (p) RETURN p.v, p.v = p.v"), [("NaN", False)])

    def test_integer_endpoints(self):
        large = 2**64 - 1
        self.create("node Person { name: U64 @key } edge Knows: Person -> Person",
                    [node(1), node(2), node(large), edge(1, 1), edge(1, 2.0), edge("1", large),
                     edge(2, 1, "knows")])
        self.braid(f'mutate --params {{"k":{large}}} -e',
                   "query q($k: U64) { insert Knows { from: $k, to: 2 } }")
        self.assertEqual(sorted((int(a), int(b)) for a, b in self.edges()),
                         [(1, 1), (1, 2), (1, large), (2, 1), (large, 2)])
        self.refused("type_error", LOAD, data=json.dumps(edge(1, 1.5)))

    def test_composite_endpoints_leave_string_keys_alone(self):
        spaced = '["é", "7"]'
        self.create("node Firm { name: String, number: I64, @key(name, number) }"
                    "node Person { name: String @key } edge Knows: Firm -> Person",
                    [node("é", "Firm", number=7), node(spaced),
                     *[edge(key, spaced) for key in (spaced, json.dumps(["é", 7]))] * 3])
        self.assertEqual(self.edges(), [('["é","7"]', spaced)] * 6)

    def test_id_beside_data(self):
        self.create("node Person { name: String, id: I64 }", [{"id": "p"} | node("a", id=7)])
        self.assertEqual(self.people(), {"a": {"@id": "p", "id": 7}})
        self.assertIn(b"\3\0\0\0@id\0", self.output("export --type Person --format arrow"))
        self.refused("type_error", LOAD, data=json.dumps({"id": ""} | node("b", id=1)))
        self.refused("parse_error", LOAD, data=json.dumps({"id": "q"} | node("b", **{"@id": "r"})))

    def test_arrays_of_several_megabytes(self):
        rows = [node(str(i), city="x" * 30_000) for i in range(100)]
        for indent in (None, 1):
            self.create(rows=[])
            text = json.dumps(rows, indent=indent)
            self.refused("parse_error", LOAD, data=text[:-1])
            self.braid(LOAD, data=text)
            self.assertEqual(self.query("match { $p: Person } return { count($p) }"), [(100,)])

    def test_padding_and_encodings(self):
        self.create(rows=[])
        text, file = json.dumps(node("a")), self.folder / "rows.gz"
        for encoding in ("utf-16-le", "utf-16-be"):
            file.write_bytes(gzip.compress(("\ufeff" + text).encode(encoding)))
            self.assertEqual(self.json("load --data rows.gz --dry-run")["nodes_inserted"], 1)
        padded = gzip.compress(text.encode()) + bytes(70_000)
        file.write_bytes(padded + b"x")
        self.refused("parse_error", "load --data rows.gz")
        file.write_bytes(padded)
        self.braid("load --data rows.gz")
        self.assertEqual(self.people(), {"a": {}})

    def test_mutations_set_blobs(self):
        self.create("node Person { name: String @key, v: Blob? }", [node("a")])
        self.braid('mutate --params {"v":"base64:AP8="} -e', """query q($v: Blob) {
            update Person set { v: $v } where name = "a"
            insert Person { name: "b", v: "base64:aGk=" } }""")
        self.assertEqual(self.values("v"), {"a": "base64:AP8=", "b": "base64:aGk="})
        self.refused("type_error", "mutate -e", 'insert Person { name: "c", v: "hi" }')

    def test_csv_formulas(self):
        self.create(rows=[node("=1+1", age=-1), node("@a"), node("b;=1")])
        text = "match { $p: Person } return { $p.name, $p.age } order { $p.name }"
        plain = self.start("query --format csv -e", text)
        self.assertEqual(plain.stdout, b"p.name,p.age\r\n=1+1,-1\r\n@a,\r\nb;=1,\r\n")
        self.assertEqual(plain.stderr.count(b"csv-excel"), 1)
        self.assertEqual(self.braid("query --format csv-excel -e", text),
                         "\ufeffp.name,p.age\r\n'=1+1,-1\r\n'@a,\r\n\"b;=1\",\r\n")

    def test_terminal_output(self):
        self.create(rows=[node("\x1b]0;title")])
        text = "match { $p: Person } return { $p.name }"
        self.assertIn(b"\\u001b]0;title", self.on_terminal("query --format csv -e", text)[1])
        self.assertIn("\x1b]0;title", self.braid("query --format csv -e", text))
        for words in (["query -e", text], ["export --type Person"]):
            status, screen = self.on_terminal(*words, "--format", "arrow")
            self.assertEqual(status, 1)
            self.assertIn(b"redirect", screen)

    def test_blank_names(self):
        self.create()
        for command in ("branch create", "tag create", f"{LOAD} --from main --branch"):
            self.refused("bad_request", command, " \u00a0", data=json.dumps(node("a")))
        self.braid("branch create", "a b")
        self.assertCountEqual(self.branches(), ["a b", "main"])

    def test_empty_schema(self):
        self.graph = self.folder / "empty"
        done = self.start("init --schema -", data="// nothing\n")
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"no node types", done.stderr)


if __name__ == "__main__":
    unittest.main()
