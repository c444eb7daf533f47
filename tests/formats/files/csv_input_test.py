# SPDX-License-Identifier: Apache-2.0
"""Loads CSV files as people and programs write them (docs/inputs/csv.md)."""

import bz2
import csv
import gzip
import io
import json
import lzma
import random
import unittest

from graph_case import GraphCase
from tiers import extended

CLEAN = "name,age,city\nAnn,30,Köln\nBob,,Oslo\n"
PEOPLE = {"Ann": {"age": 30, "city": "Köln"}, "Bob": {"city": "Oslo"}}
TYPES = {"text": "String", "whole": "I64", "real": "F64", "flag": "Bool", "day": "Date",
         "time": "DateTime", "words": "[String]", "counts": "[I32]", "point": "Vector(2)",
         "size": "enum(large, small)", "doc": "Json", "raw": "Blob"}
TYPED = "node Person {\nname: String @key\n" + "".join(
    f"{name}: {kind}?\n" for name, kind in TYPES.items()) + "}"


def table(rows, **dialect):
    out = io.StringIO()
    csv.writer(out, **dialect).writerows(rows)
    return out.getvalue()


class CsvCase(GraphCase):
    def load_files(self, files, options="", status=0, kind="--type Person"):
        """Replaces the people, and returns the messages. No later load gets the same options."""
        for name, data in files.items():
            (self.folder / name).write_bytes(data if isinstance(data, bytes) else data.encode())
        paths = " ".join(f"--data {name}" for name in files)
        done = self.start(f"load --mode overwrite --yes {kind} {options} {paths}")
        self.assertEqual(done.returncode, status, done.stderr)
        for source in self.json("source list")["rows"] if status == 0 else []:
            if source["options"]:
                self.braid("source drop", source["name"])
        return done.stderr.decode()

    def load_csv(self, data, options="", status=0):
        return self.load_files({"rows.csv": data}, options, status)

    def assert_warns_once(self, messages, words):
        self.assertEqual(messages.lower().count("warning"), 1 if words else 0, messages)
        self.assertIn(words, messages)


class Layout(CsvCase):
    def setUp(self):
        super().setUp()
        self.create(rows=())

    def check(self, files, options="", warning=""):
        with self.subTest(files=files, options=options):
            self.load_csv("name\nstale\n")
            self.assert_warns_once(self.load_files(files, options), warning)
            self.assertEqual(self.people(), PEOPLE)

    def test_padded_fields_get_one_warning(self):
        self.check({"rows": CLEAN.replace(",", " , ")}, warning="--spaces")

    def test_variations_give_the_same_rows(self):
        for data in [
            *(CLEAN.replace(",", mark) for mark in (";", "\t", "|")),
            *(CLEAN.replace("\n", end) for end in ("\r\n", "\r", "\r\r\n", ",\n", "\n,,\n \n")),
            *(CLEAN.encode(name) for name in ("utf-8-sig", "utf-16", "utf-32")),
            *(tool.compress(CLEAN[:20].encode()) + tool.compress(CLEAN[20:].encode())
              for tool in (gzip, bz2, lzma)),
            "\n\n" + CLEAN.rstrip(), CLEAN + "\x1a", "sep=^\n" + CLEAN.replace(",", "^"),
            "name,age,city\nAnn,30,Köln,\nBob,,Oslo,\n",
            '"name","age","city"\n"Ann", "30" ,"Köln"\n"Bob","","Oslo"',
        ]:
            self.check({"rows": data})

    @extended
    def test_guesses_are_reported(self):
        for data, warning in [
            ("Staff\n\n" + CLEAN, "--skip-lines 2"),
            ("Staff,,\n,,\n" + CLEAN, "--skip-lines 2"),
            ("Staff, by name, in full\n" + CLEAN, "--skip-lines 1"),
            ("# note\n" * 150 + CLEAN, "--skip-lines 150"),
            (CLEAN.replace("Bob", "# new\nBob"), "# new"),
            (CLEAN.replace("Bob", "\ufeffname,age,city\nBob"), "repeat the header"),
            ("Ann,30,Köln,\nBob,,Oslo,\n", "--no-header"),
        ]:
            self.check({"rows.csv": data}, warning=warning)

    def test_options_replace_guesses(self):
        body = CLEAN.partition("\n")[2]
        for data, options in [
            ('a "title\n' + CLEAN, "--skip-lines 1"),
            (CLEAN.encode("cp850"), "--encoding cp850"),
            (CLEAN.encode("utf-16-be"), "--encoding utf-16-be"),
            (CLEAN.replace(",", ":"), "--delimiter :"),
            (CLEAN.replace(",,", ",?,"), "--null ?"),
            (body, "--columns name,age,city"),
            ("a,b,c\n" + body, "--header --columns name,age,city"),
        ]:
            self.check({"rows.csv": data}, options)

    def test_parts_share_a_header_in_either_order(self):
        header, ann, bob = CLEAN.splitlines(keepends=True)
        self.check({"p.csv": header + bob, "p_1.csv": ann})
        self.check({"p_1.csv": ann, "p.csv": header + bob})
        self.check({"p_1.csv": bob, "p_2.csv": ann, "p_header.csv": header})
        self.check({"xaa": header + bob, "xab": ann})
        self.check({"p.csv": header + ann, "p_1.csv": "city,age,name\nOslo,,Bob\n"})

    def test_json_is_recognised_under_any_name_and_encoding(self):
        text = "".join(json.dumps({"type": "Person", "data": {"name": name, **row}}) + "\n"
                       for name, row in PEOPLE.items())
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.load_csv("name\nstale\n")
            self.load_files({"rows.csv": text.encode(encoding)}, kind="")
            self.assertEqual(self.people(), PEOPLE)

    def test_unusual_data_is_kept(self):
        self.load_csv('name,city\n# 1,NA\nfrom,to\n5" disk,""\n"Al" Li,NULL\n')
        self.assertEqual(self.values("city"),
                         {"# 1": "NA", "from": "to", '5" disk': "", '"Al" Li': "NULL"})
        self.load_csv("name\na;b\nc;d\nname\n#e\n")
        self.assertEqual(set(self.people()), {"a;b", "c;d", "name", "#e"})

    def test_the_first_of_a_list_of_edges_is_not_lost_silently(self):
        self.load_csv(CLEAN)
        files = {"rows.csv": "Ann,Bob\nBob,Ann\n"}
        self.assertIn("--no-header", self.load_files(files, kind="--type Knows"))
        self.assertEqual(self.edges(), [("Ann", "Bob"), ("Bob", "Ann")])
        self.load_files(files, "--no-header --columns from,to", kind="--type Knows")
        self.assertEqual(self.edges(), [("Ann", "Bob"), ("Bob", "Ann")])

    def test_faults_name_their_cause(self):
        for data, cause in [
            (CLEAN + "Cy,1\n", "2 fields instead of 3"),
            (CLEAN + "Cy,1,000,\n", "4 fields instead of 3"),
            (CLEAN + 'Cy,1,"Rome\nDi,2,"Bonn"\n', "quote"),
            (CLEAN + 'Cy,1,"a "b" c"\n', "quote"),
            (CLEAN.encode() + b"Cy,1,K\xf6ln\n", "not UTF-8"),
            (CLEAN.encode("utf-16")[:-1], "UTF-16"),
            *((tool.compress(CLEAN.encode())[:-3], "cut short") for tool in (bz2, lzma)),
            (b"PK\x03\x04\x14\x00", "save each sheet as CSV"),
            (b"rows.csv" + bytes(600), "binary"),
        ]:
            with self.subTest(data=data):
                self.assertIn(cause, self.load_csv(data, status=1))
        self.assertEqual(self.people(), {})

    @extended
    def test_what_python_writes_is_read_back(self):
        pieces = [*',;|\t"\n\r #\\é😀', "\r\n", '","', "word" * 9]
        for seed, delimiter in enumerate(",;|\t"):
            draw = random.Random(seed)
            cities = {f"p{i}": "<" + "".join(draw.choices(pieces, k=draw.randrange(300))) + ">"
                      for i in range(1200)}
            cities["long"] = 'a,"\n' * 150_000
            data = table([("name", "city"), *cities.items()], delimiter=delimiter,
                         quoting=(csv.QUOTE_MINIMAL, csv.QUOTE_ALL)[seed % 2])
            self.assert_warns_once(self.load_csv(data), "")
            self.assertTrue(self.values("city") == cities, seed)
            self.assertIn(str(len(data.splitlines()) + 1), self.load_csv(data + "short", status=1))


class Values(CsvCase):
    def setUp(self):
        super().setUp()
        self.create(TYPED, rows=())

    def load_column(self, column, texts, options="", status=0, delimiter=","):
        return self.load_csv(table([("name", column), *enumerate(texts)], delimiter=delimiter),
                             options, status)

    def check(self, column, cases, options="", warning="", delimiter=","):
        with self.subTest(cases=cases):
            self.assert_warns_once(self.load_column(column, cases, options, 0, delimiter), warning)
            stored = self.values(column)
            self.assertEqual({text: stored.get(str(i)) for i, text in enumerate(cases)}, cases)

    def test_numbers(self):
        self.check("whole", {"5.0": 5, "+7": 7, "\u22123": -3, "1,234": 1234, "12,34,567": 1234567,
                             "1 000": 1000, "1'000": 1000, "1e+05": 100000, "NA": None})
        self.check("real", {"1,5": 1.5, "1.234": 1234, "1.234,5": 1234.5, "1,5E3": 1500})
        self.check("real", {"1.234": 1.234, "-inf": "-Infinity", "nan": "NaN"})
        self.check("real", {"1,234": 1.234}, "--decimal-mark ,")
        self.assertIn("--decimal-mark", self.load_column("real", ["1.234"], "", 1, ";"))
        self.check("whole", {"1,234": 1234, "2,000": 2000}, warning="--decimal-mark")

    def test_dates(self):
        self.check("day", dict.fromkeys([
            "31.01.2026", "31/1/2026", "2026/1/31", "20260131", "31-JAN-2026", "Jan. 31, 2026",
            "Saturday, January 31st, 2026", "2026-01-31 00:00"], "2026-01-31"))
        self.check("day", {"01/02/2026": "2026-01-02", "01/13/2026": "2026-01-13"})
        self.check("day", {"01/02/2026": "2026-02-01"}, "--date-order dmy")
        self.check("day", {"01.02.2026": "2026-02-01"}, warning="--date-order")
        self.check("day", {"1/31/69": "1969-01-31", "1/31/68": "2068-01-31"}, "--years-from 1969")
        self.check("day", {"2026-01-31T23:00-05:00": "2026-01-31"}, "--truncate-times")

    def test_times(self):
        noon = "2024-03-05T12:00:00.000Z"
        self.check("time", dict.fromkeys([
            "2024-03-05 12:00", "Mar 5, 2024, 12:00\u202fPM", "20240305T120000Z", "1709640000000",
            "Tue, 05 Mar 2024 12:00:00 GMT", "2024-03-05 12:00 am -1200",
            "2024-03-05T13:00:00,0+01:00[Europe/Paris]"], noon))
        self.check("time", {"2024-03-05T12:00:00.000999": noon}, warning="--truncate-times")
        self.check("time", {"20240305120000000": noon})
        self.check("time", {"1709640000": noon, "-0.25": "1969-12-31T23:59:59.750Z"},
                   "--time-unit s")
        self.check("time", {"-1": "1969-12-31T23:59:59.999Z"}, "--time-unit ns --truncate-times")

    def test_json_has_the_same_times(self):
        for value, options, warning, stored in [
            (1709640000, "--time-unit ms", "", "1970-01-20T18:54:00.000Z"),
            (20240305, "--time-unit digits", "", "2024-03-05T00:00:00.000Z"),
            (1709640000.5, "--time-unit s", "", "2024-03-05T12:00:00.500Z"),
            ("31.01.2026 12:00:00.123456", "", "--truncate-times", "2026-01-31T12:00:00.123Z"),
        ]:
            row = json.dumps({"type": "Person", "data": {"name": "a", "time": value}})
            self.assert_warns_once(self.load_files({"rows.jsonl": row}, options, kind=""), warning)
            self.assertEqual(self.values("time"), {"a": stored})

    def test_other_types(self):
        self.check("flag", {"TRUE": True, "yes": True, "1": True, "f": False, "\\N": None})
        self.check("size", {"Large": "large"})
        self.check("words", {'["a;b"]': ["a;b"], "a; b": ["a", "b"], '{a,"b c"}': ["a", "b c"],
                             repr(["it's", "\xa0\n"]): ["it's", "\xa0\n"], "[]": []})
        self.check("words", {"a|b": ["a|b"]}, warning="--list-delimiter")
        self.check("counts", {"1|2": [1, 2], "{1,234}": [1, 234]}, "--list-delimiter |")
        self.check("point", dict.fromkeys(["[1,0.5]", "[1.  0.5]", "1;0.5"], [1, 0.5]))
        self.check("doc", {'{"a":[1]}': {"a": [1]}, '"1"': "1", "1 a": "1 a"})

    def test_an_export_is_read_back_exactly(self):
        texts = ["", " a ", "\ta", "NULL", "1,5", '"', "# a", "a\r\nb", "\0", "[1]", "null"]
        self.load([{"type": "Person", "data": {
            "name": f"# {i}", "text": text, "words": [text], "doc": text, "real": 1.234,
            "whole": -2**63, "counts": [1, 234], "day": "+012345-01-02", "raw": "base64:",
            "time": "0001-01-01T00:00:00.001Z"}} for i, text in enumerate(texts)])
        before, data = self.people(), self.output("export --type Person --format csv")
        self.create(TYPED, rows=())
        self.assert_warns_once(self.load_csv(data), "")
        self.assertEqual(self.people(), before)

    def test_unclear_values_are_refused(self):
        for column, texts, cause in [
            ("day", ["01/02/2024"], "--date-order"),
            ("day", ["13/01/2024", "01/13/2024"], "--date-order"),
            ("day", ["45356"], "serial date"), ("day", ["30.02.2024"], "no such date"),
            ("day", ["2024-03-05 12:00"], "--truncate-times"),
            ("time", ["1709640000"], "--time-unit"),
            ("real", ["1,234"], "--decimal-mark"), ("real", ["1.5", "2,5"], "--decimal-mark"),
            ("whole", ["5%"], "percent"), ("whole", ["1.000"], "--decimal-mark"),
            ("whole", ["1.23E+11"], "rounded"), ("whole", ["1.5"], "fraction"),
            ("whole", [str(2**63)], "out of range"), ("words", ["['a', None]"], "null"),
            ("counts", ["1,234"], "--list-delimiter"),
            ("point", ["1;2;3"], "Vector(3)"), ("doc", ['{"a":'], "Json"),
        ]:
            with self.subTest(texts=texts):
                self.assertIn(cause, self.load_column(column, texts, status=1))


if __name__ == "__main__":
    unittest.main()
