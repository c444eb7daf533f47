# SPDX-License-Identifier: Apache-2.0
"""Money, percentages, Python's lists, points and Spark's timestamps in the cells of a table."""

import json
import shlex
import unittest

import data_tools
from csv_input_test import table
from graph_case import GraphCase


class CellCase(GraphCase):
    def write(self, cells, header="v", name="T.csv"):
        (self.folder / name).write_text(table([("id", header), *enumerate(cells, 1)]))
        return name

    def run_on(self, command, options, status):
        done = self.start(command, *shlex.split(options))
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr.decode()

    def read(self, cells, kind=None, options="", header="v", status=0):
        """Loads into a property of this type, or a schemaless graph. Returns the messages."""
        self.create(f"node T {{ id: I64 @key  v: {kind}? }}" if kind else "schemaless", rows=None)
        return self.run_on(f"load --data {self.write(cells, header)}", options, status)

    def infer(self, cells, options="", header="v"):
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        return self.run_on(f"init --infer {self.write(cells, header)}", options, 0)

    def check_stored(self, values):
        rows = sorted((row["data"] for row in self.export()), key=lambda row: row["id"])
        self.assertEqual([row.get("v") for row in rows], list(values))

    def check(self, cases, kind=None, options="", header="v"):
        with self.subTest(cases=cases):
            messages = self.read(cases, kind, options, header)
            self.check_stored(cases.values())
            return messages
        return ""

    def check_refused(self, cells, kind=None, options="", header="v"):
        messages = self.read(cells, kind, f"{options} --rejects bad.csv", header)
        self.assertEqual(self.export(), [], messages)


class Amounts(CellCase):
    def test_currencies_before_and_after_the_number(self):
        for cases in ({"$9.50": 9.5, "$1,200.50": 1200.5, "$.75": 0.75, "NA": None},
                      {"US$ 3": 3, "4 USD": 4}, {"$5 CAD": 5}, {"HK$6": 6}, {"£7": 7},
                      {"₹12,34,567.50": 1234567.5}, {"Rs.500": 500}, {"CHF 1'234.50": 1234.5},
                      {"Fr. 5.\u2013": 5}, {"800円": 800},
                      {"1.200,50 €": 1200.5, "9,5€": 9.5, "EUR 2,25": 2.25, "5,-- €": 5,
                       "1\u202f200,50\u00a0€": 1200.5, "1.200,- €": 1200},
                      {"R$ 1.234,56": 1234.56}, {"12,- kr.": 12}, {"3,10 zł": 3.1},
                      {"R 4,50": 4.5}):
            self.check(cases, "F64")

    def test_negative_amounts(self):
        self.check({"-$5.25": -5.25, "$-5.25": -5.25, "($1,200.50)": -1200.5, "$ (7.00)": -7,
                    "(8)": -8, "9.50-": -9.5, "\u2212$2": -2, "+$3": 3, "$ -": 0}, "F64")
        self.check({"(5) €": -5, "5 €-": -5, "€12.00": 12}, "I32")

    def test_a_percentage_is_the_nearest_float_to_its_fraction(self):
        self.check({"25%": 0.25, "12.5 %": 0.125, "7%": 0.07, "1.1%": 0.011, "(3%)": -0.03,
                    "%40": 0.4, "1,250.5%": 12.505}, "F64")
        self.check({"12,5%": 0.125, "-0,7 %": -0.007}, "F64")

    def test_other_text_is_refused(self):
        self.check_refused(["$5M", "5M$", "$1.2k", "12 kg", "R12", "50¢", "$5%", "$5€", "-($5)",
                            "($5", "$1e3", "$1,23.4", "$", "5 ABC", "$5-$9", "5 MM$", "2 BN€",
                            "Fr. -.50", "-,50 €", "-%"], "F64")
        self.check_refused(["100%", "$9.50"], "I64")

    def test_three_digits_after_the_only_mark(self):
        self.assertIn("--decimal-mark", self.check({"$1,200": 1200}, "F64"))
        self.assertIn("--decimal-mark", self.read(["1.200 €"], "F64", status=1))
        self.check({"1.200 €": 1200}, "F64", "--decimal-mark ,")
        self.check({"$3.459": 3.459}, "F64", "--decimal-mark .")

    def test_different_units_in_a_column_are_refused(self):
        for cells in (["$5", "€4"], ["5 USD", "4 CAD"], ["$5", "4%"]):
            self.assertIn("in one unit", self.read(cells, "F64", status=1))
        self.check({"€5": 5, "4 EUR": 4, "3": 3}, "F64")

    def test_inference_reads_amounts_and_the_plan_keeps_them(self):
        cases = {"$9.50": 9.5, "($1,200.50)": -1200.5}
        for options in ("", "--schemaless"):
            self.infer(cases, options)
            self.braid(f"load --mode merge --data {self.write([*cases, '$3'])}")
            self.check_stored([*cases.values(), 3])

    def test_the_other_amounts_and_the_plan_give_the_decimal_mark(self):
        def write_json(cells):
            rows = [{"id": i, "v": cell} for i, cell in enumerate(cells, 1)]
            (self.folder / "T.json").write_text(json.dumps(rows))
            return "T.json"

        for write in (self.write, write_json):
            for first, later in ((["1.200,50 €", "1.300 €"], ["1.500 €", "1,250 €"]),
                                 (["$1,200.50", "$1,300"], ["$1,500", "$1.250"])):
                with self.subTest(write=write.__name__, first=first):
                    self.graph_count += 1
                    self.graph = self.folder / f"g{self.graph_count}"
                    self.braid(f"init --infer {write(first)} --rename v=v:double")
                    self.check_stored([1200.5, 1300])
                    self.braid(f"load --mode merge --data {write(later)}")
                    self.check_stored([1500, 1.25])

    def test_strings_of_json(self):
        self.create("node T { id: I64 @key  v: F64? }", rows=None)
        self.braid("load --type T --data -", data='{"id": 1, "v": "12.5%"}')
        self.check_stored([0.125])


class Lists(CellCase):
    def test_typed_lists(self):
        self.check({"['a', \"it's\"]": ["a", "it's"], "('a', 'b, c')": ["a", "b, c"], "()": [],
                    "('a',)": ["a"], "{'a'}": ["a"], "set()": [], "['a' 'b'\n 'c']": list("abc"),
                    "array(['a', 'b'], dtype='<U1')": ["a", "b"], "[np.str_('a')]": ["a"],
                    "[u'a']": ["a"], "['nan', 'None']": ["nan", "None"], "(draft)": ["(draft)"],
                    "(a);(b)": ["(a)", "(b)"], "[555 1234]": ["555 1234"], "[a, b]": ["a", "b"]},
                   "[String]")
        self.check({"[ 1 -2 30]": [1, -2, 30], "(1, 2)": [1, 2], "array([1, 2])": [1, 2],
                    "[np.int64(3)]": [3], "[1. 2.]": [1, 2], "{4, 5}": [4, 5]}, "[I64]")
        self.check({"[1.e-03 nan -inf]": [0.001, "NaN", "-Infinity"], "[Decimal('1.5')]": [1.5],
                    "array([0.5, 2. ], dtype=float32)": [0.5, 2], "tensor([1., 2.])": [1, 2],
                    "[np.float64(0.25), np.float64(nan)]": [0.25, "NaN"]}, "[F64]")
        self.check({"[ True False]": [True, False], "(np.True_,)": [True]}, "[Bool]")
        self.check({"[datetime.date(2024, 3, 5)]": ["2024-03-05"]}, "[Date]")
        self.check(dict.fromkeys([
            "[Timestamp('2024-03-05 13:00:00+0100', tz='Europe/Paris')]",
            "[datetime.datetime(2024, 3, 5, 12, 0, tzinfo=datetime.timezone.utc)]",
            "[np.datetime64('2024-03-05T12:00')]"], ["2024-03-05T12:00:00.000Z"]), "[DateTime]")

    def test_a_typed_list_refuses_what_it_cannot_hold(self):
        self.check_refused(["['a', None]", "['a', nan]", "['a' nan]", "('a', <NA>)", "[['a']]",
                            "['a' ... 'z']", "array(['a', ..., 'z'])"], "[String]")
        self.check_refused(["[1, nan]", "[1 2 ... 9]", "(1, 2", "[1.5]"], "[I64]")

    def test_json_and_schemaless_lists_keep_missing_elements(self):
        self.check({"['a', None, nan]": ["a", None, None], "[[1 2]\n [3 4]]": [[1, 2], [3, 4]],
                    "{'a': (True, 1.5), 2: []}": {"2": [], "a": [True, 1.5]},
                    "(1, 2)": "(1, 2)"}, "Json")
        cases = {"['a', None]": ["a", None], "['b' nan]": ["b", None], "[]": []}
        self.check(cases, options="--rename v=v:string[]")
        self.infer(cases, "--rename v=v:string[]")
        self.check_stored(cases.values())

    def test_an_option_reads_lists_and_the_plan_keeps_it(self):
        for suffix, cases in {"string[]": {"[]": [], "['a', 'b']": ["a", "b"]},
                              "long[]": {"[1 2]": [1, 2], "(3, 4)": [3, 4]},
                              "double[]": {"[1, 2]": [1, 2], "[0.5 2. ]": [0.5, 2]},
                              "boolean[]": {"[True, False]": [True, False]}}.items():
            for options in ("", "--schemaless"):
                with self.subTest(suffix=suffix, options=options):
                    messages = self.infer(cases, f"{options} --rename v=v:{suffix}")
                    self.assertNotIn("warning", messages)
                    self.braid(f"load --mode merge --data {self.write([*cases, *cases])}")
                    self.check_stored([*cases.values()] * 2)

    def test_other_text_in_brackets_stays_text_without_a_warning(self):
        cells = ["{'a': 1}", "[{'a': 1}]", "[draft]", "(see above)"]
        self.assertNotIn("warning", self.infer(cells))
        self.check_stored(cells)
        self.infer(cells[:2])
        self.check_stored(cells[:2])


def point(text):
    return {"$point": f"SRID={text}"}


class Points(CellCase):
    OPTION = "--rename v=v:point"

    def test_a_point_column_has_points_unless_an_option_keeps_the_text(self):
        cell = "{x:1.0, y:2.0}"
        for option, value in (("", point("7203;POINT (1 2)")), ("--rename v=v:string", cell)):
            self.assertNotIn("warning", self.check({cell: value}, None, option, "v:point"))
        self.check({cell: cell}, "String", self.OPTION, "v:point")

    def test_forms(self):
        oslo = point("4326;POINT (10.75 59.91)")
        self.check({"{latitude:59.91, longitude:10.75}": oslo,
                    "{x: 10.75, y: 59.91, crs: 'WGS-84'}": oslo,
                    "point({srid:4326, x:10.75, y:59.91})": oslo,
                    json.dumps({"crs": "wgs-84", "latitude": 59.91, "longitude": 10.75,
                                "height": None}): oslo,
                    "SRID=4326;POINT(10.75 59.91)": oslo,
                    "{longitude:1, latitude:2, height:3}": point("4979;POINT Z (1 2 3)"),
                    "{X:1, Y:-2, Z:3e2}": point("9157;POINT Z (1 -2 300)"), "": None},
                   options=self.OPTION)
        self.check({"{x:10.75, y:59.91}": oslo, "POINT (10.75 59.91)": oslo,
                    "{x:1, y:2, crs:cartesian}": point("7203;POINT (1 2)")},
                   None, self.OPTION, "v:point{crs:WGS-84}")
        points = [point("7203;POINT (1 2)"), point("7203;POINT (3 4)")]
        self.check({"{x:1,y:2};{x:3,y:4}": points, '[{"x":1,"y":2}, {"x":3,"y":4}]': points,
                    "SRID=7203;POINT (1 2);point({x:3, y:4})": points},
                   None, self.OPTION + "[]", "v:point[]")

    def test_invalid_points_are_refused(self):
        self.check_refused(["{x:1}", "{x:1, y:2, w:3}", "{x:1, y:2, x:3}", "{x:a, y:2}", "1 2",
                            "{latitude:91, longitude:0}", "{x:1, latitude:2}", "POINT (1 2)",
                            "{x:1, y:2, z:3, crs:cartesian}", "{x:1, y:2, crs:mars}",
                            "{latitude:1, longitude:2, srid:7203}", "{x:nan, y:2}"],
                           options=self.OPTION)

    def test_the_plan_keeps_the_option(self):
        self.infer(["{x:1, y:2}"], f"--schemaless {self.OPTION}", "v:point")
        self.braid("load --mode merge --data", self.write(["{x:1, y:2}", "{x:3, y:4}"], "v:point"))
        self.check_stored([point("7203;POINT (1 2)"), point("7203;POINT (3 4)")])


SPARK_FILES = """
import datetime, json, pyarrow as pa, pyarrow.parquet as pq
noon = datetime.datetime(2020, 1, 1, 12)
table = pa.table({"at": [noon], "local": [noon], "list": [[noon]], "struct": [{"at": noon}],
                  "map": pa.array([[("k", noon)]], pa.map_(pa.string(), pa.timestamp("us")))})
def struct(**types):
    return {"type": "struct", "fields": [{"name": n, "type": t} for n, t in types.items()]}
schema = struct(at="timestamp", local="timestamp_ntz", struct=struct(at="timestamp"),
                list={"type": "array", "elementType": "timestamp"},
                map={"type": "map", "keyType": "string", "valueType": "timestamp"})
for name, text in (("spark", json.dumps(schema)), ("damaged", "{"), ("other", None)):
    with pq.ParquetWriter(name + ".parquet", table.schema, use_deprecated_int96_timestamps=True,
                          store_schema=False) as file:
        file.write_table(table)
        if text:
            file.add_key_value_metadata({"org.apache.spark.sql.parquet.row.metadata": text})
"""


class Spark(GraphCase):
    @data_tools.required
    def test_only_the_instants_of_spark_get_a_zone(self):
        data_tools.run(SPARK_FILES, self.folder)
        local = {"$localdatetime": "2020-01-01T12:00"}
        for name, at in (("spark", {"$datetime": "2020-01-01T12:00:00.000Z"}), ("damaged", local),
                         ("other", local)):
            self.create("schemaless", rows=None)
            self.braid(f"load --type T --data {name}.parquet")
            self.assertEqual(self.export()[0]["data"], {
                "at": at, "local": local, "list": [at], "struct": {"at": at}, "map": {"k": at}})


if __name__ == "__main__":
    unittest.main()
