# SPDX-License-Identifier: Apache-2.0
"""Each table export loads back unchanged: into an empty graph, and merged into its own."""

import json
import os
import random
import shlex
import shutil
import unittest

import data_tools
from export_test import ALL_TYPES, document, integer, real, text, typed_rows
from graph_case import GraphCase, edge, node

SEED = int(os.environ.get("BRAID_EXPORT_SEED", "1"))
LABELS = ["A", "A_2", "__Entity__", "c; d", "a,b", "../é", "nodes", "-1", "k=v", " x:y", "~$z"]
NAMES = ["id", "DST", "@id", "src", "@dst", "type", "@type", "labels", "@types", "from", "to",
         "a,b", "n:int", ":LABEL", "_id", "~id", "2024", "=x", "'=x", " a ", 'q"', "a\nb",
         "Unnamed: 0", "a.b", "name", "properties", "__index_level_0__"]


def one_of(*values):
    return lambda rng: rng.choice(values)


def tagged(tag, *texts):
    return one_of(*({f"${tag}": each} for each in texts))


SCALARS = [
    text, one_of("7", "1.50", "$5", "'=1", "+47 1", "NA", "12%"), one_of(True, False),
    integer(-2**63, 2**63 - 1), integer(0, 2**64 - 1), real("d"), one_of(1, 2.0, 2.5, 2**53 + 1),
    tagged("float", "NaN", "-Infinity"), tagged("base64", "", "AP8="),
    tagged("date", "2024-03-05", "0001-01-01", "-0044-03-15"),
    tagged("datetime", "2024-03-05T10:15+01:00[Europe/Oslo]", "1969-12-31T23:59:59.999Z"),
    tagged("datetime", "2024-03-05T10:15:00.123456789-03:30", "2024-03-05T10:15Z"),
    tagged("localdatetime", "2024-03-05T10:15:30", "2024-03-05T00:00"),
    tagged("time", "10:15+01:00"), tagged("localtime", "10:15"), tagged("duration", "P1DT2H"),
    tagged("point", "SRID=4326;POINT (10.75 59.91)")]
SCALARS.append(lambda rng: rng.choice(SCALARS)(rng))
VALUES = [*SCALARS, document, one_of({"$object": {"$date": "soon"}}),
          *(lambda rng, make=make: [make(rng) for _ in range(rng.randrange(3))]
            for make in SCALARS)]


def schemaless_rows(rng):
    columns = {label: {name: rng.choice(VALUES) for name in rng.sample(NAMES, 4)}
               for label in LABELS}
    columns["A"] |= {f"p{i}": make for i, make in enumerate(VALUES)}

    def data(label):
        return {name: make(rng) for name, make in columns[label].items() if rng.random() < 0.8}

    ids = sorted({text(rng) or "1" for _ in range(30)} | {"7", "7.0", "'=1", "id"})
    rows = []
    for name in ids:
        labels = rng.sample(LABELS, rng.choice((0, 1, 1, 2)))
        kind = rng.choice(LABELS[:5])
        rows += [{"labels": labels, "id": name, "data": data([*labels, "A"][0])},
                 {"edge": kind, "id": name, "from": name, "to": rng.choice(ids),
                  "data": data(kind)}]
    return rows


# Nothing that the plan says about these files is true of an export.
SOURCES = {
    "customers.csv": "Report\n\nid;name;limit;since;note\n1;Zoë;1,125;31.01.2024;none\n"
                     "2;+Bo;2,375;01.02.2024;x\n3;Cy;none;02.02.2024;y\n",
    "orders.csv": "id,customer_id,price,a,b,junk\n1,1,$9.50,x,y,0\n2,3,$3.25,z,w,0\n",
    "visits.csv": "customer_id,page\n1,home\n1,home\n2,shop\n",
    "knows.csv": "from_customer_id,to_customer_id,weight\n1,2,5\n1,2,5\n2,3,6\n",
    "pays.csv": "src;dst;sum\nOSL;BGO;1,125\nBGO;OSL;2,375\n",
    "ports.csv": "OSL,Oslo\nBGO,Bergen\n"}
OPTIONS = """--infer customers.csv --encoding latin1 --skip-lines 2 --decimal-mark , --null none
    --infer orders.csv --rename price=price:double --rename b=c --rename a=b --skip-column junk
    --infer visits.csv --infer knows.csv --infer ports.csv --no-header --columns code,city
    --infer pays.csv --decimal-mark ,"""


class Reload:
    maxDiff = None

    def check(self, options="", more_modes=()):
        """Leaves the current graph as it is."""
        original = self.graph
        records = self.braid("export").split("\n")
        schema = self.braid("schema show")
        tables = f"tables{self.graph_count}/"
        self.braid(f"export --format {self.kind} --output {tables} {options}")
        for mode in ("append", "merge", *more_modes):
            with self.subTest(options=options, mode=mode):
                if mode == "append":
                    self.create(schema, None)
                else:
                    self.graph = shutil.copytree(original, f"{self.graph}-merged")
                self.braid(f"load --data {tables} --mode {mode}")
                again = self.braid("export").split("\n")
                self.assertCountEqual(again, records)
                self.assertIn(schema, self.braid("schema show"))  # --infer may add to the plan
        self.graph = original
        return {file.stem for file in (self.folder / tables).iterdir()}

    def test_typed(self):
        rows = [*typed_rows(random.Random(SEED)), node("'=1", "_Draft"), node("=1", "_Draft")]
        self.create(ALL_TYPES + "node _Draft { name: String @key }", rows)
        self.assertIn("_Draft", self.check())

    def test_typed_with_names_that_other_tables_give_a_meaning(self):
        types = {"Person": "ID Name", "Persons": "From To", "Person_2": "type label labels",
                 "Nodes": "src dst", "Edges": "source target Id", "Data": "labels properties",
                 "Part1": "a_b aB index"}
        schema, rows = "", []
        for name, properties in types.items():
            data = {each: f"-{each}" for each in properties.split()}
            body = " ".join(f"{each}: String?" for each in data)
            schema += f"node {name} {{ {body} }} edge Has{name}: {name} -> Person {{ {body} }}\n"
            rows += [{"type": name, "id": "1", "data": data},
                     edge("1", "1", f"Has{name}") | {"data": data}]
        self.create(schema, rows)
        self.check()

    def test_schemaless(self):  # TN1
        self.create("schemaless", schemaless_rows(random.Random(SEED)))
        self.check()
        self.assertIn("__Entity__", {stem.split(".")[0] for stem in self.check("--columns")})

    def infer(self, options):
        for name, content in SOURCES.items():
            (self.folder / name).write_text(content, encoding="latin1")
        self.graph = self.folder / "planned"
        self.braid(f"init {options}", *shlex.split(OPTIONS))
        for edit in ("MATCH (c:Customer {id: 2}) SET c.note = 'none'",
                     "MATCH (o:Order {id: 1}) SET o.customer_id = 2",
                     "MATCH (o:Order {id: 2}) SET o.customer_id = null",
                     "CREATE (:Customer {id: 9})"):
            self.mutate("main", edit)

    def test_typed_with_a_plan(self):
        self.infer("")
        self.check("", ["merge --infer"])

    def test_schemaless_with_a_plan(self):
        self.infer("--schemaless")
        self.check()
        self.check("--columns", ["merge --infer"])


class Csv(Reload, GraphCase):
    kind = "csv"

    def test_the_id_keeps_its_name_beside_a_property_of_json_ld(self):
        self.create("schemaless", [{"labels": ["A"], "id": "a", "data": {"@id": "urn:x"}}])
        self.assertEqual(self.braid("export --columns --type A --format csv"),
                         'id,@id,@@labels,@@types\r\na,urn:x,"[""A""]",\r\n')

    def test_a_source_with_the_columns_of_an_export_follows_its_plan(self):
        self.create('node T { v: String? } load node T { null("x") }', None)
        self.braid("load --type T --data -", data="id,v\r\n1,x\r\n")
        self.assertEqual(self.query("MATCH (t:T) RETURN t.v"), [(None,)])

    @data_tools.required
    def test_dates_and_lists_keep_their_types_through_pandas(self):
        data = {"day": {"$date": "2024-03-05"}, "list": [1, 2], "n": 1}
        self.create("schemaless", [{"labels": ["A"], "data": each} for each in (data, {})])
        before = self.braid("export")
        self.braid("export --columns --type A --output A.csv")
        data_tools.run("import pandas; pandas.read_csv('A.csv').to_feather('A.arrow')", self.folder)
        self.braid("load --data A.arrow --mode merge")
        self.assertEqual(self.braid("export"), before)

    def test_a_property_without_a_name_is_refused(self):
        self.create("schemaless", [{"labels": ["A"], "data": {"": 1}}])
        self.braid("export --columns --type A --output A.csv")
        self.refused("type_error", "load --data A.csv --mode merge")

    def test_copies_of_a_node_that_differ_are_refused(self):
        self.create("schemaless", [{"labels": ["A", "B"], "id": "a", "data": {"name": "Ann"}}])
        self.braid("export --columns --format csv --output out/")
        file = self.folder / "out/B.csv"
        file.write_text(file.read_text().replace("Ann", "Anne"))
        self.refused("key_conflict", "load --data out --mode merge")
        self.braid("load --data out/B.csv --mode merge")
        self.assertEqual(self.query("MATCH (n:A:B) RETURN n.name"), [("Anne",)])


class CsvExcel(Reload, GraphCase):
    kind = "csv-excel"

    def test_other_files_keep_their_apostrophes(self):
        self.create("node T { id: I64 @key  v: String }", None)
        self.braid("load --type T --data -", data="\ufeffid,v\r\n1,'=1\r\n")
        self.assertEqual(json.loads(self.braid("export"))["data"]["v"], "'=1")


class Arrow(Reload, GraphCase):
    kind = "arrow"


@data_tools.required
class Parquet(Reload, GraphCase):
    kind = "parquet"


if __name__ == "__main__":
    unittest.main()
