# SPDX-License-Identifier: Apache-2.0
"""Later loads revise the guesses of the first, and read its tables as it did."""

import contextlib
import csv
import io
import itertools
import json
import pathlib
import sqlite3
import subprocess
import tempfile
import unittest

from xlsx_input_test import sheet, write_workbook

from graph_case import BRAID  # isort: skip

SHOP = {"customers.csv": "id,name 7,Ann 12,Bob", "orders.csv": "id,customer_id 1,7 2,12"}
BUYERS = "MATCH (o:Order)-->(c:Customer) RETURN o.id, c.name ORDER BY o.id"


class LaterCase(unittest.TestCase):
    def write(self, files):
        """In text without a line end, spaces separate the rows."""
        for name, content in files.items():
            if isinstance(content, dict):
                write_workbook(self.folder / name, content)
                continue
            data = content if isinstance(content, bytes) else content.encode()
            if isinstance(content, str) and "\n" not in content:
                data = data.replace(b" ", b"\n") + b"\n"
            (self.folder / name).write_bytes(data)
        return list(files)

    def run_braid(self, *words, fails=False):
        done = subprocess.run([BRAID, *words], cwd=self.folder, text=True, capture_output=True,
                              check=False, timeout=120)
        self.assertEqual(done.returncode != 0, fails, done.stderr)
        self.said = done.stderr
        return done.stdout

    def new_folder(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def init(self, files, *options):
        self.new_folder()
        self.run_braid("init", "g", "--infer", *self.write(files), *options)

    def both(self, files, *options):
        """A typed graph, and then a schemaless one."""
        for kind in [], ["--schemaless"]:
            self.init(files, *options, *kind)
            yield bool(kind)

    def load(self, files, *options, fails=False):
        self.run_braid("load", "g", "--data", *self.write(files), *options, fails=fails)
        return self.said

    def rows(self, text):
        lines = self.run_braid("query", "g", "-e", text, "--format", "csv")
        return " ".join(",".join(row) for row in list(csv.reader(io.StringIO(lines)))[1:])

    def schema(self):
        return self.run_braid("schema", "show", "g")

    def edit_schema(self, old, new):
        self.assertIn(old, self.schema())
        (self.folder / "s.pg").write_text(self.schema().replace(old, new))
        self.run_braid("schema", "apply", "g", "--schema", "s.pg")


def lines(*values):
    return "".join(json.dumps({"id": i, "x": value}) + "\n" for i, value in values)


class Guesses(LaterCase):
    def check_widening(self, name, first, later, kind, values):
        self.init({name: first})
        self.assertIn("--infer", self.load({name: later}, fails=True))
        self.assertIn("changed Item.x", self.load({name: later}, "--infer"))
        self.assertIn(f"x: {kind}?", self.schema())
        self.assertEqual(self.rows("MATCH (i:Item) RETURN i.x ORDER BY i.id"), values)
        self.assertNotIn("changed Item", self.load({name: later}, "--infer", "--mode", "merge"))
        self.load({name: later}, "--mode", "merge")

    def test_text_widens_a_type(self):
        for first, later, kind, values in (
                ("7", "007", "String", "7 007"), ("7", "+49", "String", "7 +49"),
                ("7", "12e5", "String", "7 12e5"), ("7", "3.5", "F64", "7 3.5"),
                ("1.5", "01.5", "String", "1.5 01.5"), ("true", "yes", "String", "true yes"),
                ("1.5", "9007199254740993", "String", "1.5 9007199254740993"),
                ("2026-01-31", "20260201", "String", "2026-01-31 20260201"),
                ("2026-01-31", "2026-02-01T10:30:00Z", "DateTime",
                 "2026-01-31T00:00:00.000Z 2026-02-01T10:30:00.000Z"),
                ("", "24", "I64", " 24"), ("", "2026-01-31", "Date", " 2026-01-31")):
            with self.subTest(later):
                self.check_widening("items.csv", f"id,x 1,{first}", f"id,x 2,{later}", kind, values)

    def test_json_and_sheets_widen_a_type(self):
        for first, later, kind, values in ((7, "007", "String", "7 007"), (None, 9, "I64", " 9"),
                                           (7, 3.5, "F64", "7 3.5")):
            with self.subTest(later):
                texts = lines((1, first)), lines((2, later))
                self.check_widening("items.json", *texts, kind, values)
                books = [{"Sheet1": sheet(["id", "x"], row)} for row in ([1, first], [2, later])]
                self.check_widening("items.xlsx", *books, kind, values)

    def test_a_value_that_fits_changes_nothing(self):
        self.init({"items.csv": "id,n,x,day,note 1,7,1.5,2026-01-31,"})
        before = self.schema()
        later = "id,n,x,day,note 2,8.0,2,2026-02-01T00:00:00Z,9 3,NA,-0.5,,call"
        self.assertNotIn("warning", self.load({"items.csv": later}))
        self.assertEqual(self.schema(), before)
        self.assertEqual(self.rows("MATCH (i {id: 2}) RETURN i.n, i.x, i.note"), "8,2,9")
        self.assertIn("already holds text",
                      self.load({"items.csv": "id,note 4,12"}, "--infer"))
        self.load({"items.csv": "id,note 5,13"})

    def test_another_spelling_fits(self):
        self.init({"items.csv": "id,x,day 1,1.5,2026-01-31"})
        self.load({"items.csv": "id,x 2,(20.25) 3,1.25- 4,1\u00a0200"})
        self.load({"items.json": '{"id":5,"day":"13.02.2026"}'})
        self.assertEqual(self.rows("MATCH (i) RETURN sum(i.x), max(i.day)"), "1180,2026-02-13")

    def test_a_foreign_key_may_be_empty_at_first(self):
        files = {"customers.csv": "id,name a,Ann b,Bob", "orders.csv": "id,customer_id 1, 2,"}
        for _ in self.both(files):
            self.load({"orders.csv": "id,customer_id 3,b"})
            self.assertEqual(self.rows(BUYERS), "3,Bob")

    def test_empty_lists_give_no_type(self):
        for name, first, later in (("items.csv", "id,x 1,[]", 'id,x 2,"[9,24]"'),
                                   ("items.json", lines((1, [])), lines((2, [9, 24])))):
            for is_schemaless in self.both({name: first}):
                self.load({name: first}, "--infer", "--mode", "merge")
                if not is_schemaless:
                    self.assertIn("--infer", self.load({name: later}, fails=True))
                self.load({name: later}, "--infer")
                self.assertEqual(self.rows("MATCH (i) RETURN i.x ORDER BY i.id"), "[] [9,24]")

    def test_a_list_and_a_scalar_share_a_document(self):
        self.check_widening("items.csv", "id,x 1,[7]", "id,x 2,9", "Json", "[7] 9")

    def test_text_in_place_of_values_must_be_settled(self):
        later = {"items.csv": "id,x 2,9 3,24"}
        for cell in '""', "NA":
            self.init({"items.csv": f"id,x 1,{cell}"})
            for infer in [], ["--infer"]:
                self.assertIn("set those to null", self.load(later, *infer, fails=True))
            self.run_braid("mutate", "g", "-e", "MATCH (i:Item) SET i.x = null")
            self.load(later, "--infer")
            self.assertEqual(self.rows("MATCH (i) RETURN max(i.x)"), "24")
        self.init({"items.csv": "id,x 1,NA"})
        self.load(later, "--infer", "--rename", "x=x:string")
        self.assertEqual(self.rows("MATCH (i) RETURN max(i.x)"), "NA")

    def test_an_export_has_digits_as_text(self):
        self.init({"items.csv": "id,x 1, 2,"})
        self.run_braid("mutate", "g", "-e", "MATCH (i:Item {id: 1}) SET i.x = '12'")
        self.run_braid("export", "g", "--format", "csv", "--output", "tables/")
        self.write({"s.pg": self.schema()})
        for graph, infer in ("one", []), ("two", ["--infer"]):
            self.run_braid("init", graph, "--schema", "s.pg")
            self.run_braid("load", graph, "--data", "tables", *infer)
            self.assertIn('"x":"12"', self.run_braid("export", graph))

    def test_a_stated_type_is_declared(self):
        zoned = ('"[datetime.datetime(2026, 1, 1, 13, 0, '
                 'tzinfo=datetime.timezone(datetime.timedelta(seconds=3600)))]"')
        for kind, cell in ("double", "many"), ("int[]", "[0 1 ... 8 9]"), ("datetime[]", zoned):
            self.new_folder()
            self.write({"items.csv": f"id,x\n1,{cell}\n"})
            self.run_braid("init", "g", "--infer", "items.csv", "--rename", f"x=x:{kind}",
                           fails=True)
            self.assertIn("Item.x: expected", self.said)

    def test_a_later_load_states_a_type(self):
        first = {"items.csv": "id,x 1,09.50 2,024.00"}
        for is_schemaless in self.both(first):
            name = "x" if is_schemaless else "x_value"
            for infer in [] if is_schemaless else ([], ["--infer"]):
                said = self.load(first, "--mode", "merge", "--rename", "x=x:double", *infer,
                                 fails=True)
                self.assertIn("--rename 'x=x_value:double'", said)
            self.load(first, "--mode", "merge", "--infer", "--rename", f"x={name}:double")
            self.load({"items.csv": "id,x 3,0100.00"})
            self.assertEqual(self.rows(f"MATCH (i) RETURN sum(i.{name})"), "133.5")
            self.assertNotIn("column(x, string)", self.schema())

    def test_a_foreign_key_follows_its_key(self):
        self.init(SHOP)
        self.load({"customers.csv": "id,name 007,Cy"}, "--infer")
        text = "MATCH (o:Order), (c:Customer) WHERE o.customer_id = c.id RETURN count(*)"
        self.assertEqual(self.rows(text), "2")
        self.assertEqual(self.rows(BUYERS), "1,Ann 2,Bob")

    def test_a_json_string_among_numbers_is_a_number(self):
        self.init({"items.json": lines((1, 24))}, "--schemaless")
        self.load({"items.json": lines((2, "9"))})
        self.assertEqual(self.rows("MATCH (i) RETURN sum(i.x)"), "33")

    def test_a_doubtful_date_needs_an_option_and_no_other_type(self):
        self.init({"items.csv": "id,x 1,2026-01-31"})
        said = self.load({"items.csv": "id,x 2,01/02/2026"}, "--infer", fails=True)
        self.assertIn("--date-order", said)

    def test_a_key_keeps_its_edges(self):
        self.init(SHOP)
        later = {"customers.csv": "id,name 007,Cy", "orders.csv": "id,customer_id 3,007 4,7"}
        self.load(later, "--mode", "merge", fails=True)
        self.load(later, "--mode", "merge", "--infer")
        self.assertEqual(self.rows(BUYERS), "1,Ann 2,Bob 3,Cy 4,Ann")

    def test_a_padded_key_finds_no_other_node(self):
        self.init(SHOP | {"knows.csv": "from_customer,to_customer 7,12 12,7"})
        self.assertIn("007", self.load({"orders.csv": "id,customer_id 3,007"}, "--infer"))
        self.assertEqual(self.rows(BUYERS), "1,Ann 2,Bob")
        self.load({"knows.csv": "from_customer,to_customer 007,12"}, fails=True)

    def test_an_edge_list_widens_its_nodes(self):
        self.init({"links.csv": "source,target 7,12 12,7"})
        later = {"links.csv": "source,target 007,12 7,x"}
        self.assertIn("--infer", self.load(later, fails=True))
        self.load(later, "--infer")
        self.assertEqual(self.rows("MATCH (n) RETURN n.id ORDER BY n.id"), "007 12 7 x")

    def test_a_key_that_cannot_be_widened_is_refused(self):
        self.init({"days.csv": "day,n 2026-01-30,1 2026-01-31,1"}, "--id-column", "day")
        said = self.load({"days.csv": "day,n 2026-02-01T10:00:00Z,1"}, "--infer", fails=True)
        self.assertIn("ids of its rows would change", said)

    def test_the_schema_grows_in_one_commit(self):
        self.init({"orders.csv": "id,customer_id,parent_id 1,7, 2,12,"})
        later = {"customers.csv": SHOP["customers.csv"], "shops.csv": "code,town a,Oslo b,Rome"}
        self.assertIn("--infer", self.load(later, fails=True))
        self.load(later, "--infer")
        self.assertEqual(self.rows(BUYERS), "1,Ann 2,Bob")
        later = {"orders.csv": "id,customer_id,parent_id,shop_code,Größe 3,7,1,b,2"}
        self.assertIn("--infer", self.load(later, fails=True))
        self.load(later, "--infer")
        self.assertEqual(self.rows("MATCH (o {id: 3})-[e]->() RETURN type(e), o.grosse ORDER BY "
                                   "type(e)"), "HasCustomer,2 HasParent,2 HasShop,2")
        self.assertEqual(len(self.run_braid("log", "g", "--format", "csv").splitlines()), 4)
        self.assertIn("--infer", self.load({"orders.csv": "id,Größe 4,02"}, fails=True))

    def test_declared_types_stay(self):
        self.new_folder()
        self.write({"s.pg": "node Item { id: I64 @key  x: I64? }\n"})
        self.run_braid("init", "g", "--schema", "s.pg")
        self.assertIn("leading zero", self.load({"items.csv": "id,x 1,007"}, "--infer"))
        self.assertEqual(self.rows("MATCH (i) RETURN i.x"), "7")
        for later in {"items.csv": "id,x 2,3.5"}, {"items.csv": "id,y 2,1"}, SHOP:
            self.load(later, "--infer", fails=True)
        self.init({"items.csv": "id,x,y 1,7,7"}, "--rename", "y=y:long")
        self.edit_schema("x: I64?", "x: F64?")
        self.load({"items.csv": "id,x,y 2,007,007"}, "--infer")
        self.assertEqual(self.rows("MATCH (i {id: 2}) RETURN i.x, i.y"), "7,7")

    def test_a_guess_follows_a_rename_and_a_merge(self):
        self.init({"items.csv": "id,x 1,7"})
        self.edit_schema("x: I64?", 'y: I64? @rename_from("x")')
        for branch, row in ("one", "2,3.5"), ("two", "3,007"):
            self.load({"items.csv": f"id,y {row}"}, "--infer", "--branch", branch, "--from", "main")
        self.run_braid("merge", "g", "one")
        self.assertIn("guessed(y, F64)", self.schema())

    def test_a_schemaless_value_keeps_its_type(self):
        self.init({"items.csv": "id,ok,x,zip 1,true,1.5,7"}, "--schemaless")
        self.load({"items.csv": "id,ok,x,zip 2,no,9007199254740993,007"})
        self.assertEqual(self.rows("MATCH (i {id: 2}) RETURN i.ok, i.x, i.zip"),
                         "no,9007199254740993,007")


class Reading(LaterCase):
    def check(self, name, first, options, later, expected, is_silent=True):
        """The source may have learned the second time what the first load warns of."""
        for _ in self.both({name: first}, *options):
            for infer in [], ["--infer"]:
                said = self.load({name: later}, "--mode", "merge", *infer)
                if is_silent or not infer:
                    self.assertEqual("warning" not in said, is_silent, said)
                self.assertEqual(self.rows("MATCH (i:Item {id: 3}) RETURN i.x"), expected)

    def test_options_are_kept(self):
        for first, options, later, expected in (
                ("id\tx\n1\t9,5\n", ["--decimal-mark", ","], "id\tx\n3\t1.500\n", "1500"),
                (b"id,x\n1,\xa3\xf3d\n", ["--encoding", "windows-1250"], b"id,x\n3,\xa3a\n", "Ła"),
                ("id:x 1:a", ["--delimiter", ":"], "id:x 3:b,c", "b,c"),
                ("a,b id,x 1,a", ["--skip-lines", "1"], "c,d id,x 3,b", "b"),
                ("a,b id,x 1,a", ["--skip-lines", "1"], "id,x 3,b", "b"),
                ("a,b 1,a", ["--header", "--columns", "id,x"], "b,a c,3", "c"),
                ("1,a 2,b", ["--columns", "id,x"], "3,c", "c"),
                ("id,x 1,a", ["--quotes", "no"], 'id,x 3,"b"', '"b"'),
                ("id,x\n1,a\n", ["--spaces", "keep"], "id,x\n3, b\n", " b")):
            with self.subTest(options=options, later=later):
                self.check("items.csv", first, options, later, expected)

    def test_an_error_names_the_label_and_the_key_of_a_schemaless_row(self):
        self.init(SHOP | {"products.csv": "id,name 7,Nut 12,Bolt"}, "--schemaless")
        for name, label in ("customers.csv", "Customer"), ("products.csv", "Product"):
            self.assertIn(f'{label} "7" exists already',
                          self.load({name: "id,name 7,New"}, fails=True))
        self.assertIn('Customer "30" occurs twice',
                      self.load({"customers.csv": "id,name 30,Cy 30,Di"}, fails=True))
        self.init({"pairs.csv": "a,b,v 1,2,x 1,3,x 2,2,y 2,3,y"}, "--id-column", "a,b",
                  "--schemaless")
        self.assertIn('Pair ["1","2"] exists already',
                      self.load({"pairs.csv": "a,b,v 1,2,z"}, fails=True))

    def test_a_header_of_planned_columns_is_not_doubted(self):
        self.init({"people.csv": "slug,name,role ann,Ann,a bob,Bob,b"}, "--schemaless")
        said = self.load({"roles.csv": "slug,role bob,c"}, "--type", "Person", "--mode", "merge")
        self.assertNotIn("header", said)
        self.assertEqual(self.rows("MATCH (p:Person {slug: 'bob'}) RETURN p.role"), "c")

    def test_inference_warns_once_of_the_layout_that_it_guesses(self):
        for files, warning in (
                ({"sales.csv": "Sales in January\n\nid;amount\n1;2\n2;3\n"}, "skipped 1 title"),
                ({"links.edges": "# Graph\n1 2\n2 3\n"}, "skipped the comments"),
                ({"book.xlsx": {"Data": sheet(["Report"], ["id", "x", "y"], [1, 2, 3])}},
                 "skipped 1 title"),
                ({"items.csv": "a,b;c x,y;z u,v;w"}, "several delimiters fit")):
            for _ in self.both(files):
                self.assertEqual(self.said.count(warning), 1, self.said)

    def test_findings_are_kept(self):
        for first, later, expected in (
                ("id;x 1;9,5", "id;x 3;1.500", "1500"),
                ('id,x 1,"1,200.5"', 'id,x 3,"1,500"', "1500"),
                ("id,x 1,31/01/2026", "id,x 3,01/02/2026", "2026-02-01"),
                ("id,x 1,01/31/2026", "id,x 3,01/02/2026", "2026-01-02"),
                ("Report,\n\nid,x\n1,a\n", "Report,2\n\nid,x\n3,b\n", "b")):
            with self.subTest(later):
                self.check("items.csv", first, [], later, expected)

    def test_a_file_that_contradicts_its_source_gets_a_warning(self):
        self.check("items.csv", "id:x 1:a", ["--delimiter", ":"], "id,x 3,b:c", "b:c", False)
        self.check("items.csv", "id;x 1;9,5", [], "id,x 3,1.500 4,2.5", "1.5", False)
        options = ["--skip-lines", "1", "--no-header", "--columns", "id,x"]
        self.check("items.csv", "a,b 1,a", options, "a,b 3,c", "c", False)

    def test_a_stored_date_order_yields_to_the_file(self):
        self.check("items.csv", "id,x 1,01.02.2026", ["--date-order", "mdy"],
                   "id,x 3,03.04.2026 4,13.04.2026", "2026-04-03", False)
        self.check("items.csv", "id,x 1,01.02.2026", ["--date-order", "mdy"],
                   "id,x 3,03.04.2026", "2026-03-04")

    def test_each_source_has_its_options(self):
        files = {"sales_de.csv": "id;total;day 1;1.234,50;13/01/2026",
                 "sales_us.csv": 'id,total,day 2,"1,234.50",01/13/2026'}
        german = ["--date-order", "dmy", "--decimal-mark", ","]
        american = ["--date-order", "mdy", "--decimal-mark", "."]
        later = {"sales_de.csv": "id;total;day 3;1.125;01/02/2026",
                 "sales_us_2.csv": "id,total,day 4,1.125,01/02/2026"}
        for is_told, is_together in itertools.product([True, False], repeat=2):
            first = ["--type", "Sale", *german * is_told]
            second = ["sales_us.csv", "--type", "Sale", *american * is_told]
            for kind in [], ["--schemaless"]:
                self.new_folder()
                self.write(files)
                self.run_braid("init", "g", *kind, "--infer", "sales_de.csv", *first,
                               *["--infer", *second] * is_together)
                if not is_together:
                    self.run_braid("load", "g", "--infer", "--data", *second)
                self.assertNotIn("warning", self.load(later, "--type", "Sale"))
                self.assertEqual(self.rows("MATCH (s) WHERE s.id > 2 RETURN s.total, s.day "
                                           "ORDER BY s.id"), "1125,2026-02-01 1.125,2026-01-02")
                said = self.load({"other.csv": "id,total 5,1.125"}, "--type", "Sale", fails=True)
                self.assertIn("--decimal-mark", said)

    def test_a_later_decimal_mark_replaces_the_first(self):
        for _ in self.both({"items.csv": "id;x 1;1.5"}):
            self.load({"items.csv": "id;x 2;1.500,5"}, "--infer", "--decimal-mark", ",")
            self.load({"items.csv": "id;x 3;1.500"})
            self.assertEqual(self.rows("MATCH (i) RETURN i.x ORDER BY i.id"), "1.5 1500.5 1500")

    def test_options_may_number_their_columns(self):
        options = "--skip-column", "2", "--rename", "3=x"
        for _ in self.both({"items.csv": "id,ssn,n 1,a,7"}, *options):
            self.assertNotIn("warning", self.load({"items.csv": "id,n,ssn 2,8,b"}))
            self.load({"items.csv": "ssn,id,n c,3,9"})
            self.assertEqual(self.rows("MATCH (i) RETURN size(keys(i)), i.x ORDER BY i.id"),
                             "2,7 2,8 2,9")

    def test_a_renamed_endpoint_is_refused(self):
        options = "--from-column", "whom", "--to-column", "who"
        for _ in self.both({"pays.csv": "who,whom 1,2 2,3"}, *options):
            for header in "who,whom_id", "payer,payee":
                said = self.load({"pays.csv": f"{header} 1,3"}, fails=True)
                self.assertIn("has as an endpoint", said)

    def test_a_sheet_with_a_stated_type_gets_no_warning(self):
        books = [{"Sheet1": sheet(["id", "x"], [number, "$9.50"])} for number in (1, 3)]
        self.check("items.xlsx", books[0], ["--rename", "x=x:double"], books[1], "9.5")

    def test_rows_of_json(self):
        def wrapped(number):
            return json.dumps({"next": 1, "data": [{"id": number, "x": "a"}]}) + "\n"

        for later in wrapped(3), lines((3, "a")):
            self.check("items.json", wrapped(1), ["--json-rows", "data"], later, "a")

    def test_sheets(self):
        def book(number):
            return {"Notes": sheet(["text"], ["a"]),
                    "Data": sheet(["a", "b"], ["id", "x"], [number, "c"])}

        options = ["--table", "Data", "--type", "Item", "--skip-lines", "1"]
        self.check("book.xlsx", book(1), options, book(3), "c", False)
        self.assertEqual(self.rows("MATCH (n) RETURN count(*)"), "2")
        said = self.load({"book.xlsx": {"Other": sheet(["id"], [4])}}, fails=True)
        self.assertIn("which the file lacks", said)
        for titles in [], [["a", "b"], ["by", "me"]]:
            self.load({"book.xlsx": {"Data": sheet(*titles, ["id", "x"], [5 + len(titles), "f"])}})
        self.assertEqual(self.rows("MATCH (n) RETURN n.id ORDER BY n.id"), "1 3 5 7")
        renamed = {"Data": sheet(["a", "b"], ["d", "e"], [6, "f"])}
        said = self.load({"book.xlsx": renamed}, fails=True)
        self.assertIn("--skip-lines", said)

    def test_each_table_of_a_database_has_its_options(self):
        self.new_folder()
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as shop:
            shop.executescript("CREATE TABLE items (id INT, x TEXT); CREATE TABLE logs (line TEXT);"
                               "INSERT INTO items VALUES (1, 'a'); INSERT INTO logs VALUES ('a')")
            self.run_braid("init", "g", "--infer", "shop.db", "--table", "items", "--null", "none")
            shop.executescript("INSERT INTO items VALUES (2, 'none')")
        self.run_braid("load", "g", "--data", "shop.db", "--mode", "merge")
        self.assertEqual(self.rows("MATCH (i) RETURN count(*), count(i.x)"), "2,1")

    def test_a_missing_column_is_reported(self):
        for is_schemaless in self.both(SHOP):
            self.assertIn("column customer_id", self.load({"orders.csv": "id 3"}))
            for number, name in (4, "orders.csv"), (5, "orders.json"):
                text = f"id,client {number},7" if number == 4 else '{"id":5,"client":7}'
                said = self.load({name: text}, "--infer", "--dry-run", fails=True)
                self.assertIn("--rename 'client=customer_id'", said, is_schemaless)


class Keys(LaterCase):
    def test_an_order_and_its_line(self):
        for header, options in (("OrderNumber,LineItem,Product", []),
                                ("OrderNumber,LineItem,Product", ["--id-column", "1,2"]),
                                ("a,b,Product", ["--id-column", "a,b"])):
            first = {"sales.csv": f"{header},n 100,1,x,1 100,2,x,2 101,1,y,50"}
            for _ in self.both(first, *options):
                for more in [], options, ["--infer", *options]:
                    self.load({"sales.csv": f"{header},n 101,1,z,5"}, "--mode", "merge", *more)
                    self.assertEqual(self.rows("MATCH (s:Sale) RETURN count(*), sum(s.n)"), "3,8")

    def test_a_series_is_matched_by_its_dates(self):
        text = "date,temp 2026-03-01,2 2026-03-02,2 2026-03-03,{}"
        for _ in self.both({"readings.csv": text.format(1)}):
            self.load({"readings.csv": text.format(5)}, "--mode", "merge")
            self.assertEqual(self.rows("MATCH (r) RETURN count(*), sum(r.temp)"), "3,9")

    def test_the_line_may_stand_anywhere(self):
        text = "item,order_no,n,line x,100,1,1 x,100,2,2 y,101,{},1"
        for _ in self.both({"sales.csv": text.format(50)}):
            self.load({"sales.csv": text.format(5)}, "--mode", "merge")
            self.assertEqual(self.rows("MATCH (s:Sale) RETURN count(*), sum(s.n)"), "3,8")

    def test_a_later_load_names_the_key(self):
        first = {"sales.csv": "a,b,size,n 1,1,9,1 1,2,9,2 2,1,9,50"}
        for _ in self.both(first, "--id-column", "@row"):
            later = {"sales.csv": "a,b,size,n 2,1,9,5"}
            options = ["--mode", "merge", "--id-column", "a,b"]
            self.assertIn("--infer", self.load(later, *options, fails=True))
            self.load(later, *options, "--infer")
            self.assertEqual(self.rows("MATCH (s:Sale) RETURN count(*), sum(s.n)"), "3,8")

    def test_a_reference_to_another_unique_column(self):
        files = {"entities.csv": "id,title e-1,Alder e-2,Birch e-3,Cedar",
                 "relationships.csv": "source,target Alder,Birch Birch,Cedar",
                 "groups.csv": "id,entity_ids g-1,e-1;e-2 g-2,e-3",
                 "notes.csv": "id,entity_id n-1,e-1 n-2,e-2"}
        text = "MATCH (x)-[:HasEntity]->(e) RETURN x.id, e.title ORDER BY x.id, e.title"
        for _ in self.both(files):
            self.assertEqual(self.rows(text), "g-1,Alder g-1,Birch g-2,Cedar n-1,Alder n-2,Birch")
            self.load({"notes.csv": "id,entity_id n-2,e-4"}, "--mode", "merge")
            self.load({"entities.csv": "id,title e-4,Birch"}, "--mode", "merge")
            self.assertEqual(self.rows(text), "g-1,Alder g-2,Cedar n-1,Alder n-2,Birch")
            refusal = self.load({"entities.csv": "id,title e-1,Elm"}, fails=True)
            self.assertIn("several Entity nodes have id = e-1", refusal)


if __name__ == "__main__":
    unittest.main()
