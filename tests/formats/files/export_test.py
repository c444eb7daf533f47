#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Exports: their exact text, other programs reading them, and loading them again."""

import base64
import json
import random
import struct
import unittest
from xml.etree import ElementTree

import data_tools
from graph_case import GraphCase, edge, node
from tiers import extended

TEXTS = ["", " ", "a", ",", ";", "|", "\t", '"', "'", "\n", "\r", "\r\n", "\\", "\\N", "NULL",
         "NaN", "null", "007", "1,5", "true", "=1+1", "#", "[1]", "{}", "base64:", "2026-01-31",
         "é", "李", "😀", "\ufeff", "\u00a0", "\u2028", "\x01", "\0", "\uffff", "<&>", "]]>", "%01"]


def text(rng):
    return "".join(rng.choices(TEXTS, k=rng.choice((1, 1, 3))))


def integer(low, high):
    return lambda rng: rng.choice((low, high, 0, rng.randint(low, high)))


def real(code):
    def make(rng):
        value, = struct.unpack(code, rng.randbytes(struct.calcsize(code)))
        return rng.choice((value if value - value == 0 else 1.234, -0.0, 0.1, 1.234, 3.0))
    return make


def document(rng):
    return rng.choice((text(rng), 1, 1.0, True, [], {}, [None, text(rng)], {text(rng): {"a": 2.5}}))


SCALARS = {
    "String": text,
    "Bool": lambda rng: rng.random() < 0.5,
    "I32": integer(-2**31, 2**31 - 1), "U32": integer(0, 2**32 - 1),
    "I64": integer(-2**63, 2**63 - 1), "U64": integer(0, 2**64 - 1),
    "F32": lambda rng: rng.choice((real("f")(rng), real("f")(rng), "NaN", "-Infinity")),
    "F64": lambda rng: rng.choice((real("d")(rng), real("d")(rng), "NaN", "Infinity")),
    "Date": lambda rng: rng.choice(("0001-02-03", "1969-12-31", "9999-12-31", "-000044-03-15")),
    "DateTime": lambda rng: rng.choice(("1969-12-31T23:59:59.999Z", "+012026-01-02T00:00:00Z")),
}
TYPES = SCALARS | {
    f"[{name}]": lambda rng, make=make: [make(rng) for _ in range(rng.randrange(3))]
    for name, make in SCALARS.items()
} | {
    "Blob": lambda rng: "base64:" + base64.b64encode(rng.randbytes(rng.randrange(5))).decode(),
    "Json": document,
    "Vector(2)": lambda rng: [real("f")(rng), real("f")(rng)],
    "enum(null, 1, b-c)": lambda rng: rng.choice(("null", "1", "b-c")),
}
ALL_TYPES = "node Item {" + " ".join(f"p{i}: {name}?" for i, name in enumerate(TYPES)) + """}
node Word { name: String @key }
node Link { id: I64 @key }
node Slot { room: String, day: Date, @key(room, day) }
node Day { day: Date @key }
node Bare {}
node Unused { a: I32 }
edge Link: Item -> Word, Item -> Link { note: String? }
edge Books: Word -> Slot { @key(@src, @dst) }
edge Flow: Bare -> Day { id: I32, src: String?, dst: String? }
"""


def typed_rows(rng):
    rows = [{"type": "Day", "data": {"day": 19787}}]
    for i, name in enumerate(sorted({text(rng) or "1" for _ in range(80)})):
        data = {f"p{k}": make(rng) for k, make in enumerate(TYPES.values()) if rng.random() < 0.8}
        rows += [{"type": "Item", "id": name, "data": data}, node(name, "Word"),
                 {"type": "Link", "data": {"id": i}}, {"type": "Bare", "id": name},
                 {"type": "Slot", "data": {"room": name, "day": 19787}},
                 edge(name, name, "Link", id=name, note=text(rng)) | {"to_type": "Word"},
                 edge(name, str(i), "Link", id=name) | {"to_type": "Link"},
                 edge(name, json.dumps([name, "19787"]), "Books"),
                 edge(name, "19787", "Flow", id=i, src=text(rng))]
    return rows


def schemaless_rows(rng):
    rows = []
    for name in sorted({text(rng) or "1" for _ in range(40)}):
        data = {"id": document(rng), "@type": text(rng), "on": {"$date": "2024-03-05"}}
        rows += [{"labels": rng.sample(["A", "B", "c; d"], rng.randrange(3)), "id": name,
                  "data": data}, edge(name, name, rng.choice("AE"), **data) | {"id": name}]
    return rows


class RoundTrip(GraphCase):
    def files(self, kind):
        folder = self.folder / f"out{self.graph_count}"
        self.braid(f"export --format {kind} --output {folder}/")
        return folder, {file.name: file.read_bytes() for file in folder.iterdir()}

    def check(self, kind):
        for schema, rows in ((ALL_TYPES, typed_rows), ("schemaless", schemaless_rows)):
            with self.subTest(rows=rows.__name__):
                self.create(schema, rows(random.Random(41)))
                records = self.output("export").splitlines()
                folder, first = self.files(kind)
                self.create(schema, [])
                self.braid(f"load --data {folder}")
                for again, record in zip(self.output("export").splitlines(), records, strict=True):
                    self.assertEqual(again, record)
                self.assertTrue(self.files(kind)[1] == first)

    def test_jsonl(self):
        self.check("jsonl")

    def test_csv(self):
        self.check("csv")

    def test_arrow(self):
        self.check("arrow")

    @data_tools.required
    def test_parquet(self):
        self.check("parquet")


class Files(GraphCase):
    def test_csv_is_exact_and_csv_excel_has_no_formulas(self):
        self.create("node T { name: String @key s: String? n: F64? l: [I32]? b: Blob? j: Json? }",
                    [node("a", "T", s="", n=-0.1, l=[1, 2], b="base64:aGk=", j="x"),
                     node("b", "T", s=' "\n'), node("c", "T", s="=1")])
        rows = ('id,name,s,n,l,b,j\r\na,a,"",-0.1,"[1,2]",base64:aGk=,"""x"""\r\n'
                'b,b," ""\n",,,,\r\nc,c,=1,,,,\r\n')
        done = self.start("export --type T --format csv")
        self.assertEqual(done.stdout.decode(), rows)
        self.assertIn(b"csv-excel", done.stderr)
        self.assertEqual(self.braid("export --type T --format csv-excel"),
                         "\ufeff" + rows.replace("=1", "'=1"))

    def test_failed_export_keeps_all_earlier_files(self):
        self.create()
        self.braid("export --format csv --output out")
        before = {file: file.read_bytes() for file in (self.folder / "out").iterdir()}
        self.load([node("Dan"), edge("Dan", "Bob", id="x" * 900), edge("Dan", "Bob", id="y" * 900)])
        for folder in ("out", "new"):
            done = self.run_program(["prlimit", "--fsize=1000",
                                     *self.command_line(f"export --format csv --output {folder}")])
            self.assertIn(b"no_space", done.stderr)
        self.assertEqual({f: f.read_bytes() for f in (self.folder / "out").iterdir()}, before)
        self.assertFalse((self.folder / "new").exists())

    def test_replaced_file_keeps_its_link_and_permissions(self):
        self.create()
        target = self.folder / "private"
        target.touch(0o600)
        (self.folder / "k.csv").symlink_to(target)
        self.braid("export --type Knows --output k.csv")
        self.assertEqual(target.read_bytes(), b"id,src,dst,since\r\nbc,Bob,Carol,2000\r\n")
        self.assertEqual(target.stat().st_mode & 0o777, 0o600)

    def test_unsuitable_outputs_are_named(self):
        self.create()
        for options in ("--format csv", "--output all.csv", "--output all.jsonl.gz"):
            self.refused("usage", f"export {options}")
        self.refused("bad_request", f"export --output {self.graph}/FORMAT")
        self.refused("not_found", "export --output missing/all.jsonl")
        self.braid("export --format csv --output out")
        self.assertIn(b"Knows.csv", self.start("export --format arrow --output out").stderr)

    def test_graphml_is_well_formed_with_unique_ids_and_all_endpoints(self):
        for schema, make, name in ((ALL_TYPES, typed_rows, "Link"),
                                   ("schemaless", schemaless_rows, "E")):
            rows = make(random.Random(41))
            self.create(schema, rows)
            for options in ("", f"--type {name}"):
                xml = self.output(f"export --format graphml --lossy {options}")
                graph = ElementTree.fromstring(xml)[-1]
                nodes = {each.get("id") for each in graph.findall("{*}node")}
                edges = graph.findall("{*}edge")
                count = len(nodes) + len({each.get("id") for each in edges})
                self.assertEqual(count, len(graph) if options else len(rows))
                self.assertEqual(len(edges), sum(row.get("edge") == name if options
                                                 else "edge" in row for row in rows))
                self.assertLessEqual({e.get(end) for e in edges for end in ("source", "target")},
                                     nodes)

    @extended
    @data_tools.required
    def test_other_programs_read_the_files(self):
        city = ' a,"b"\r\n<李> '
        self.create(rows=[node("A", age=-3, city=city), node("B", age=4, city="x"),
                          edge("A", "B", since=7)])
        for name in ("p.csv", "p.parquet"):
            self.braid(f"export --type Person --output {name}")
        self.braid("export --output g.graphml")
        for name, query in (
                ("gq", "match {$p: Person} "
                       "return {$p.age as age, $p.city as city, $p} order {age}"),
                ("cypher", "MATCH (p) RETURN p.age AS age, p.city AS city, p ORDER BY age")):
            (self.folder / f"{name}.parquet").write_bytes(
                self.output(f"query --format parquet --lang {name} -e", query))
        tables, person, since = json.loads(data_tools.run("""
import duckdb, json, networkx, pandas, polars
tables = []
for name in ("p.csv", "p.parquet", "gq.parquet", "cypher.parquet"):
    read = "read_" + name.split(".")[1]
    tables += [getattr(pandas, read)(name)[["age", "city"]].values.tolist(),
               getattr(polars, read)(name).select("age", "city").rows(),
               duckdb.sql(f"SELECT age, city FROM '{name}'").fetchall()]
graph = networkx.read_graphml("g.graphml")
print(json.dumps([tables, graph.nodes["Person:A"], graph["Person:A"]["Person:B"]["since"]]))
""", self.folder))
        self.assertEqual(tables, [[[-3, city], [4, "x"]]] * 12)
        self.assertEqual(person, {"@type": "Person", "name": "A", "age": -3, "city": city})
        self.assertEqual(since, 7)


if __name__ == "__main__":
    unittest.main()
