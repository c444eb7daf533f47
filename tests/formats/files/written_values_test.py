# SPDX-License-Identifier: Apache-2.0
"""A column gives the same values in every format and load, or stays text, or is refused."""

import csv
import io
import json
import unittest
from collections.abc import Iterator
from typing import Any

import later_loads_test
from xlsx_input_test import DOLLARS, EUROS, sheet, styled

REFRESH = ("--mode", "refresh")
MERGE = ("--mode", "merge")
STAR = """<graphml><graph edgedefault="{}"><node id="{hub}"/><node id="{hub}1"/>
<edge source="{hub}" target="{hub}1"/></graph></graphml>\n"""


def table(values: list[Any], suffix: str = "csv", name: str = "x", mark: str = ",",
          first: int = 1) -> dict[str, Any]:
    rows = list(enumerate(values, first))
    if suffix == "xlsx":
        return {"items.xlsx": {"items": sheet(["id", name], *rows)}}
    if suffix == "jsonl":
        return {"items.jsonl": "".join(json.dumps({"id": i, name: x}) + "\n" for i, x in rows)}
    out = io.StringIO()
    csv.writer(out, delimiter=mark).writerows([("id", name), *rows])
    return {"items.csv": out.getvalue()}


class ValuesCase(later_loads_test.LaterCase):
    def values(self, name: str = "x") -> list[Any]:
        text = self.run_braid("query", "g", "--format", "jsonl", "-e",
                              f"MATCH (n:Item) RETURN n.{name} AS x ORDER BY n.id")
        return [json.loads(line).get("x") for line in text.splitlines()]

    def plain(self, files: dict[str, Any]) -> None:
        self.new_folder()
        self.run_braid("init", "g", "--schemaless")
        self.load(files)

    def declared(self, kind: str) -> None:
        self.new_folder()
        (self.folder / "s.pg").write_text(f"node Item {{ id: I64 @key, x: {kind}? }}")
        self.run_braid("init", "g", "--schema", "s.pg")

    def graphs(self, files: dict[str, Any]) -> Iterator[None]:
        """A typed graph, a schemaless one with a plan, and one without."""
        for _ in self.both(files):
            yield
        self.plain(files)
        yield


class Readings(ValuesCase):
    def test_columns_of_amounts_lists_and_marks_get_their_types(self) -> None:
        columns: list[tuple[list[Any], list[Any]]] = [
            (["$9.50", "$1,200.00", "($30.00)", "7"], [9.5, 1200, -30, 7]),
            (["12%", "0", "7.5%", "-"], [0.12, 0, 0.075, None]),
            (["900.00", "30.00-", "(5)", "7-"], [900, -30, -5, -7]),
            ([5, "'-3", 12, 1], [5, -3, 12, 1]),
            (["CHF 5", "CHF 12", "", "CHF 1'200"], [5, 12, None, 1200]),
            ([9, "-", "#DIV/0!", 12], [9, None, None, 12]),
            (["['a', 'b']", "[]", "['c']", "['d']"], [["a", "b"], [], ["c"], ["d"]])]
        for suffix in "csv", "jsonl", "xlsx":
            names = [f"c{i}" for i in range(len(columns))]
            rows = [[i, *(cells[i] for cells, _ in columns)] for i in range(4)]
            out = io.StringIO()
            csv.writer(out).writerows([["id", *names], *rows])
            files = {f"items.{suffix}": {
                "csv": out.getvalue(), "xlsx": {"items": sheet(["id", *names], *rows)},
                "jsonl": "".join(json.dumps(dict(zip(["id", *names], row, strict=True))) + "\n"
                                 for row in rows)}[suffix]}
            for is_schemaless in self.both(files):
                self.load(files, *REFRESH)
                self.load(files, *MERGE, "--infer")
                with self.subTest(suffix=suffix, is_schemaless=is_schemaless):
                    self.assertEqual([self.values(name) for name in names],
                                     [wanted for _, wanted in columns])

    def test_doubtful_columns_stay_text(self) -> None:
        columns = {
            "release": ["3.1", "3.10"], "app_version": ["3.1", "3.9"], "sizes": ["38,40", "40,42"],
            "mixed": ["$5", "€7"], "share": ["12%", "15"], "ages": ["18", "30-"],
            "room": ["RM101", "RM102"], "language": ["PHP 7", "PHP 8"], "sku": ["EUR-1", "EUR-2"],
            "pair": ["(38,40)", "(40,42)"], "code": ["007", "-"], "phone": ["'+4912", "'+4913"],
            "born": ["1/31/55", "2/3/01"], "tag": ["[555 1234]", "[556 1234]"]}
        out = io.StringIO()
        csv.writer(out).writerows([["id", *columns], *zip([1, 2], *columns.values(), strict=True)])
        for _ in self.graphs({"items.csv": out.getvalue()}):
            self.assertEqual({name: self.values(name) for name in columns}, columns)

    def test_prices_and_evident_decimal_commas_stay_numbers(self) -> None:
        for cells, wanted in [(["3.10", "12.25", "4.5"], [3.1, 12.25, 4.5]),
                              (["9.50", "9.5", "12"], [9.5, 9.5, 12]),
                              (["3.10", "3.9", "3.05"], [3.1, 3.9, 3.05]),
                              (["4.10", "4.1", "4.50"], [4.1, 4.1, 4.5]),
                              (["38,40", "3,05"], [38.4, 3.05])]:
            self.init(table(cells))
            self.load(table(cells), *REFRESH)
            self.assertEqual(self.values(), wanted)
        self.init(table(["3.10", "3.9"], name="price"))
        self.assertEqual(self.values("price"), [3.1, 3.9])

    def test_versions_keep_their_last_zero(self) -> None:
        for cells in ["3.9", "3.10"], ["2.7", "3.10", "3.11"], ["1.20", "1.19", "1.8"]:
            for _ in self.graphs(table(cells)):
                self.assertEqual(self.values(), cells)

    def test_later_versions_in_a_column_of_floats_are_refused(self) -> None:
        for suffix in "csv", "jsonl", "xlsx":
            later = table(["3.1", "3.10"], suffix, first=2)
            for is_schemaless in self.both(table(["3.9"])):
                remedy = ["--rename", "x=x:string"] if is_schemaless else ["--infer"]
                self.assertIn(remedy[-1], self.load(later, fails=True))
                self.load(later, *remedy)
                self.assertEqual(self.values()[1:], ["3.1", "3.10"])

    def test_the_text_of_a_sheet_is_read_like_csv(self) -> None:
        for cells, wanted in [(["1.200,5", "1.500", 3], [1200.5, 1500, 3]),
                              (["02/01/2026", "31/01/2026"], ["2026-01-02", "2026-01-31"]),
                              (["1.500", "2.250"], ["1.500", "2.250"]),
                              (["007", "8"], ["007", "8"])]:
            for _ in self.graphs(table(cells, "xlsx")):
                self.assertEqual(self.values(), wanted)

    def test_ambiguous_text_in_a_later_sheet_is_refused(self) -> None:
        later = table([3, "1.500"], "xlsx")
        for _ in self.graphs(table([3, 1400], "xlsx")):
            self.assertIn("--decimal-mark", self.load(later, *REFRESH, fails=True))
            self.load(later, *REFRESH, "--decimal-mark", ",")
            self.assertEqual(self.values(), [3, 1500])

    def test_the_format_of_a_sheet_gives_the_unit(self) -> None:
        for _ in self.graphs(table([styled(5, EUROS)], "xlsx")):
            for later in table([styled(6, DOLLARS)], "xlsx", first=2), table(["$6"], first=2):
                self.assertIn("amounts in EUR", self.load(later, fails=True))
            self.load(table(["€7"], first=2))
            self.assertEqual(self.values(), [5, 7])
        for _ in self.graphs(table([styled(1.5, "0%")], "xlsx")):
            self.assertIn("percent sign", self.load(table([15], first=2), fails=True))

    def test_three_decimals_between_semicolons_need_the_mark(self) -> None:
        for cell, with_comma in ("1.234", 1234), ("1,234", 1.234):
            files = table([cell], mark=";")
            self.init(files)
            self.assertEqual(self.values(), [cell])
            self.declared("F64")
            self.assertIn("--decimal-mark", self.load(files, fails=True))
            self.load(files, "--decimal-mark", ",")
            self.assertEqual(self.values(), [with_comma])

    def test_the_plan_keeps_the_century(self) -> None:
        for _ in self.both(table(["1/31/55"]), "--years-from", "1930"):
            self.load(table(["1/31/29"], first=2))
            self.assertEqual(self.rows("MATCH (n) RETURN n.x.year ORDER BY n.id"), "1955 2029")

    def test_a_later_short_year_is_refused_and_widens_nothing(self) -> None:
        for _ in self.both(table(["2026-01-31"])):
            later = table(["1/31/55"], first=2)
            self.assertIn("--years-from", self.load(later, "--infer", fails=True))

    def test_unix_seconds_in_a_time_are_refused(self) -> None:
        self.declared("DateTime")
        files = table([1769817600], "jsonl")
        self.assertIn("--time-unit", self.load(files, fails=True))
        self.load(files, "--time-unit", "s")
        self.assertEqual(self.rows("MATCH (n) RETURN n.x.year"), "2026")


class Plans(ValuesCase):
    def test_another_unit_is_refused_in_every_later_load(self) -> None:
        for _ in self.graphs(table(["$9.50"])):
            self.assertIn('unit(x, "$")', self.schema())
            for suffix, options in ("csv", ()), ("csv", REFRESH), ("csv", ("--infer",)):
                self.assertIn("amounts in $", self.load(table(["€7.00"], suffix, first=2), *options,
                                                        fails=True))
            self.load(table(["$1.00", "€7.00"], first=2), "--infer", *MERGE, fails=True)
            self.load(table(["$2.00", 3], first=2))
            self.assertEqual(self.values(), [9.5, 2, 3])

    def test_a_declared_number_keeps_to_its_first_unit(self) -> None:
        self.declared("F64")
        self.assertIn("one unit", self.load(table(["$5", "€7"]), fails=True))
        self.load(table(["$5"]))
        self.assertIn("amounts in $", self.load(table(["€7"], "jsonl", first=2), fails=True))

    def test_percentages_and_plain_numbers_do_not_mix(self) -> None:
        for _ in self.both(table(["12%"])):
            for suffix in "csv", "jsonl", "xlsx":
                self.assertIn("percent sign", self.load(table([15], suffix, first=2), fails=True))
            self.load(table([0.15], "xlsx", first=2))
            self.assertEqual(self.values(), [0.12, 0.15])
        for _ in self.both(table([12.5])):
            for options in (), ("--infer",):
                self.assertIn("plain numbers",
                              self.load(table(["15%"], first=2), *options, fails=True))

    def test_planned_dates_take_no_time_of_day(self) -> None:
        self.init(table(["2024-01-05"]), "--schemaless")
        later = table(["2024-01-03T23:30:00Z"], first=2)
        self.assertIn("--truncate-times", self.load(later, fails=True))
        self.load(later, "--truncate-times")
        self.assertEqual(self.rows("MATCH (n) WHERE n.x < '2024-02-01' RETURN count(*)"), "2")

    def test_planned_numbers_take_no_ambiguous_number(self) -> None:
        self.init(table([5]), "--schemaless")
        self.assertIn("x=x:string", self.load(table(["38,40"], first=2), fails=True))
        self.load(table(["12", "'-3", "-"], "jsonl", first=2))
        self.load(table(["many"], first=5), "--rename", "x=x:string")
        self.assertEqual(self.values(), [5, 12, -3, None, "many"])

    def test_json_gives_dates_to_a_planned_column(self) -> None:
        for suffix in "csv", "jsonl":
            self.init(table(["2026-01-31"], suffix), "--schemaless")
            self.load(table(["2026-02-01"], "jsonl", first=2))
            self.assertEqual(self.rows("MATCH (n) RETURN n.x.month ORDER BY n.id"), "1 2")

    def test_a_column_that_is_stored_as_text_stays_text(self) -> None:
        for cells in ["$9.50", "$12.00"], ["9", "-"], ["['a']", "['b']"]:
            self.new_folder()
            self.run_braid("init", "g", "--schemaless")
            self.load(table(cells), "--rename", "x=x:string")
            self.load(table(cells), *REFRESH)
            self.assertEqual(self.values(), cells)

    def test_the_stored_text_of_a_sheet_stays_text(self) -> None:
        self.new_folder()
        self.run_braid("init", "g", "--schemaless")
        self.load(table(["a", "7"], "xlsx"), "--type", "Item")
        self.load(table(["9.50"], "xlsx", first=3), "--type", "Item")
        self.assertEqual(self.values(), ["a", "7", "9.50"])

    def test_a_column_that_is_stored_as_numbers_stays_numbers(self) -> None:
        self.plain(table(["3.1", "3.9"]))
        self.assertIn("x=x:double", self.load(table(["3.1", "3.10"]), *REFRESH, fails=True))
        self.load(table(["3.1", "3.10"]), *REFRESH, "--rename", "x=x:double")
        self.assertEqual(self.values(), [3.1, 3.1])


class Directions(ValuesCase):
    def is_undirected(self) -> bool:
        return "undirected" in self.schema()

    def test_an_export_to_graphml_stays_undirected(self) -> None:
        for _ in self.graphs({"a.graphml": STAR.format("undirected", hub="a")}):
            exported = self.run_braid("export", "g", "--format", "graphml")
            self.assertIn('edgedefault="undirected"', exported)
        self.plain({"copy.graphml": exported})
        self.assertTrue(self.is_undirected())

    def test_every_load_of_an_undirected_file_records_it(self) -> None:
        for name, text in {
            "a.graphml": STAR.format("undirected", hub="a"),
            "a.gml": "graph [ node [ id 1 ] node [ id 2 ] edge [ source 1 target 2 ] ]\n",
            "a.gexf": '<gexf><graph><nodes><node id="1"/><node id="2"/></nodes><edges>'
                      '<edge id="0" source="1" target="2"/></edges></graph></gexf>\n',
            "a.json": '{"directed": false, "nodes": [{"id": 1}, {"id": 2}], '
                      '"links": [{"source": 1, "target": 2}]}\n',
            "a.mtx": "%%MatrixMarket matrix coordinate pattern symmetric\n2 2 1\n2 1\n",
        }.items():
            for _ in self.graphs({name: text}):
                self.assertTrue(self.is_undirected(), name)
                self.load({name: text}, *REFRESH, "--yes")
                self.assertTrue(self.is_undirected(), name)

    def test_an_edge_type_takes_one_direction(self) -> None:
        for first, second, answer in ("directed", "undirected", "no"), ("undirected", "directed",
                                                                        "yes"):
            later = {"b.graphml": STAR.format(second, hub="b")}
            for _ in self.graphs({"a.graphml": STAR.format(first, hub="a")}):
                self.assertIn(f"--undirected {answer}", self.load(later, fails=True))
                self.load(later, "--undirected", answer)
                self.assertEqual(self.is_undirected(), first == "undirected")
                self.load(later, "--mode", "overwrite", "--yes")
                self.assertEqual(self.is_undirected(), second == "undirected")

    def test_a_refresh_takes_the_direction_of_its_file(self) -> None:
        for _ in self.graphs({"a.graphml": STAR.format("directed", hub="a")}):
            for kind in "undirected", "directed":
                self.load({"a.graphml": STAR.format(kind, hub="a")}, *REFRESH)
                self.assertEqual(self.is_undirected(), kind == "undirected")


if __name__ == "__main__":
    unittest.main()
