# SPDX-License-Identifier: Apache-2.0
"""The series commands, their input files and the Cypher procedures."""

import gzip
import json
import unittest

import data_tools
from graph_case import GraphCase, lines_of
from tiers import extended

CSV = "time,value\n1970-01-01T00:30:00Z,4\n1969-12-31T23:10:00Z,1.5\n1969-12-31T23:50:00Z,-2.5\n"
POINTS = [("1969-12-31T23:10:00.000Z", 1.5), ("1969-12-31T23:50:00.000Z", -2.5),
          ("1970-01-01T00:30:00.000Z", 4)]
HOURS = [("1969-12-31T23:00:00.000Z", 2, -1, -2.5, 1.5, -0.5, 1.5, -2.5),
         ("1970-01-01T00:00:00.000Z", 1, 4, 4, 4, 4, 4, 4)]
OF_PEOPLE = "MATCH (p:Person) CALL series.range(p, 's') YIELD value RETURN p.name, sum(value)"


class Series(GraphCase):
    def setUp(self):
        super().setUp()
        self.create()

    def rows(self, command):
        return [tuple(row.values()) for row in self.json(f"series {command}")["rows"]]

    def cypher(self, text, options=""):
        return self.query(text, f"--lang cypher {options}")

    def test_ranges_and_windows(self):
        self.braid("series append s --data -", data=CSV)
        self.assertEqual(self.rows("range s --window 1h"), HOURS)
        self.assertEqual(self.rows("range s --window 3600000ms --limit 1"), HOURS[:1])
        self.assertEqual(self.rows(f"range s --from {POINTS[1][0]} --to {POINTS[2][0]}"),
                         [POINTS[1]])
        self.assertEqual(self.rows("range s --window 7d --origin 2024-01-01 --aggregate sum"),
                         [("1969-12-29T00:00:00.000Z", 3)])
        self.assertEqual(self.cypher("CALL series.range('s')"), POINTS)
        self.assertEqual(self.cypher("CALL series.windows('s', duration('PT1H'))"), HOURS)
        self.assertEqual(self.cypher("CALL series.range('s',"
                                     " datetime('1970-01-01T00:10:00.0001+01:00'),"
                                     " date('1970-01-01'))"), [POINTS[1]])
        self.refused("not_found", "series range typo")
        for code, call in (("type_error", "range(1)"), ("type_error", "range('s', 5)"),
                           ("type_error", "windows('s', '1h')"),
                           ("unsupported", "windows('s', duration('P1M'))"),
                           ("bad_request", "windows('s', duration('PT0S'))")):
            self.refused(code, "query --lang cypher -e", f"CALL series.{call}")

    def test_repeated_times_retention_and_deletion(self):
        self.braid("series append s --data -", data=CSV)
        again = f"series append s --time {POINTS[2][0]} --value -7"
        self.refused("key_conflict", f"{again} --on-duplicate error")
        self.assertEqual(self.json(f"{again} --on-duplicate keep")["unchanged"], 1)
        self.assertEqual(self.json(again)["replaced"], 1)
        self.assertEqual(self.json("series retain s --keep 40m")["removed"], 1)
        self.assertEqual(self.json("series append s --time 1960-01-01 --value 1")["expired"], 1)
        self.assertEqual(self.rows("list"), [("s", None, 2, POINTS[1][0], POINTS[2][0], 2400000)])
        self.refused("confirmation_required", "series delete s")
        self.braid("series delete s --yes")
        self.assertEqual(self.rows("list"), [])
        self.verify()

    def test_files(self):
        objects = [{"value": value, "ts": time, "note": [1]} for time, value in POINTS]
        files = {
            "excel.csv": ("\ufeffZeit;Wert\r\n31.12.1969 23:10;1,5\r\n31.12.1969 23:50;-2,5\r\n"
                          "01.01.1970 00:30;4\r\n01.01.1970 00:40;\r\n", ""),
            "bare.csv": (CSV.split("\n", 1)[1], ""),
            "epoch.csv": ("a,b,c\nx,1.5,-3000\nx,-2.5,-600\nx,4,1800\n",
                          "--time-unit s --time-column c --value-column b"),
            "array.json": (json.dumps(objects), ""),
            "lines.jsonl.gz": ("\n".join(map(json.dumps, objects)), "")}
        for name, (text, options) in files.items():
            with self.subTest(name):
                encode = gzip.compress if name.endswith(".gz") else bytes
                (self.folder / name).write_bytes(encode(text.encode()))
                self.braid(f"series append {name} --data {name} {options}")
                self.assertEqual(self.rows(f"range {name}"), POINTS)

    @extended
    @data_tools.required
    def test_parquet_and_arrow(self):
        (self.folder / "p.csv").write_text(CSV)
        data_tools.run("from pyarrow import csv, feather, parquet; t = csv.read_csv('p.csv');"
                       "parquet.write_table(t, 'p.parquet'); feather.write_feather(t, 'p.arrow')",
                       self.folder)
        for name in ("p.arrow", "p.parquet"):
            if b"DuckDB" in self.start(f"series append {name} --data {name}").stderr:
                self.skipTest("this build cannot read Parquet")
            self.assertEqual(self.rows(f"range {name}"), POINTS)

    @extended
    def test_a_large_file_needs_split_and_a_full_part_can_expire_another(self):
        text = "time,value\n" + "".join(f"{10**12 + n},1\n" for n in range(200_000))
        self.refused("resource_limit", "series append s --data -", data=text)
        self.braid("series retain s --keep 99999ms")
        receipts = lines_of(self.output("series append s --data - --split --key k --json",
                                        data=text))
        self.assertEqual([(one["key"], one["inserted"], one["removed"]) for one in receipts],
                         [("k/1", 100_000, 0), ("k/2", 100_000, 100_000)])

    def test_a_guess_gets_a_warning_that_names_its_option(self):
        done = self.start("series append s --data -", data="time,value\n01.02.2026,1\n")
        self.assertIn(b"pass --date-order dmy or --date-order mdy", done.stderr)

    def test_a_bad_file_appends_nothing(self):
        for row in ("soon,1", "2026-01-01,much", ",1", "2026-01-01,Infinity"):
            error = self.refused("type_error", "series append s --data -", data=f"{CSV}{row}\n")
            self.assertEqual(int(error["details"]["line"]), 5)
        for text in ("time,a,b\n2026-01-01,1,2\n", "date,time,value\n2026-01-01,10:00,2\n"):
            self.refused("bad_request", "series append s --data -", data=text)
        self.assertEqual(self.rows("list"), [])

    def test_a_series_of_a_node_is_shared_by_branches_and_outlives_the_node(self):
        self.braid("branch create side")
        self.refused("not_found", "series append s --node Alice --value 1")
        self.braid("series append s --node Person:Alice --data -", data=CSV)
        self.braid("mutate --lang cypher -e",
                   "MATCH (p) CALL series.windows(p, 's', duration('P1D'),"
                   " null, '1970-01-01') YIELD count SET p.age = count")
        self.assertEqual(self.values("age"), {"Alice": 2, "Bob": 40})
        self.refused("unsupported", "query --at main~1 --lang cypher -e", OF_PEOPLE)
        deletion = self.delete("main", "Alice")
        self.assertEqual(self.cypher(OF_PEOPLE, "--branch side"), [("Alice", 3)])
        self.assertEqual(self.rows("list --orphaned"), [])
        self.braid("branch delete side --yes")
        self.assertEqual([row[:3] for row in self.rows("list --orphaned")],
                         [("s", "Person:Alice", 3)])
        self.braid(f"revert {deletion}")
        self.assertEqual(self.cypher(OF_PEOPLE), [("Alice", 3)])


if __name__ == "__main__":
    unittest.main()
