# SPDX-License-Identifier: Apache-2.0
"""Loads workbooks whose XML is written here."""

import unittest
import zipfile
from xml.sax.saxutils import quoteattr

from table_set_case import TableSetCase

DOLLARS, EUROS = '"$"#,##0.00', "[$€-407]#,##0.00"
FORMATS = ["General", 14, "[$-409]d/m/yy\\ h:mm;@", "h:mm AM/PM", "[h]:mm", "00000", '"A-"000',
           '[Red]0.0 "days"', "0%", DOLLARS, EUROS]


def styled(number, code):
    return f' s="{FORMATS.index(code)}"', f"<v>{number}</v>"


def cell_xml(address, value):
    """A tuple has the attributes and the content of the element."""
    if isinstance(value, str):
        value = ' t="inlineStr"', f"<is><t>{value}</t></is>"
    elif not isinstance(value, tuple):
        value = "", "" if value is None else f"<v>{value}</v>"
    return f'<c r="{address}"{value[0]}>{value[1]}</c>'


def sheet(*rows, merged=()):
    body = "".join(
        f'<row r="{r}">{"".join(cell_xml(f"{chr(65 + c)}{r}", v) for c, v in enumerate(row))}</row>'
        for r, row in enumerate(rows, 1))
    ranges = "".join(f'<mergeCell ref="{each}"/>' for each in merged)
    return f"<worksheet><sheetData>{body}</sheetData><mergeCells>{ranges}</mergeCells></worksheet>"


def write_workbook(path, sheets, strings="", settings="", compression=zipfile.ZIP_DEFLATED):
    listed = "".join(f'<sheet name="{name}" r:id="r{i}" '
                     f'state="{"hidden" if name == "secret" else "visible"}"/>'
                     for i, name in enumerate(sheets))
    links = "".join(f'<Relationship Id="r{i}" Target="s{i}.xml"/>' for i in range(len(sheets)))
    codes = "".join(f'<numFmt numFmtId="{164 + i}" formatCode={quoteattr(str(code))}/>'
                    for i, code in enumerate(FORMATS))
    styles = "".join(f'<xf numFmtId="{code if isinstance(code, int) else 164 + i}"/>'
                     for i, code in enumerate(FORMATS))
    parts = {
        "workbook.xml": f'<workbook xmlns:r="r">{settings}<sheets>{listed}</sheets></workbook>',
        "_rels/workbook.xml.rels": f"<Relationships>{links}</Relationships>",
        "styles.xml": f"<styleSheet><numFmts>{codes}</numFmts>"
                      f"<cellXfs>{styles}</cellXfs></styleSheet>",
        "sharedStrings.xml": f"<sst>{strings}</sst>",
        **{f"s{i}.xml": text for i, text in enumerate(sheets.values())}}
    with zipfile.ZipFile(path, "w", compression) as archive:
        for name, text in parts.items():
            archive.writestr(f"xl/{name}", text)


class Xlsx(TableSetCase):
    def write(self, *rows, merged=(), **more):
        write_workbook(self.folder / "a.xlsx", {"t": sheet(*rows, merged=merged)}, **more)

    def test_two_currencies_in_a_column_are_refused_unless_an_option_states_its_type(self):
        self.write(["id", "price"], [1, styled(5, DOLLARS)], [2, styled(6, EUROS)])
        self.create("schemaless", rows=None)
        error = self.refused("type_error", "load --data a.xlsx")
        self.assertIn("amounts in $ and in EUR", error["message"])
        self.braid("load --data a.xlsx --rename price=price:double")
        self.assertEqual(self.query("MATCH (n) RETURN sum(n.price)"), [(11,)])

    def test_sheets_are_tables(self):
        write_workbook(self.folder / "people.xlsx", {
            "Sheet1": sheet(["name", "age"], ["Ann", 30], ["Bo"]), "Sheet2": sheet([None]),
            "knows": sheet(["from", "to"], ["Ann", "Bo"]), "secret": sheet(["name"], ["Cy"])})
        self.create(rows=())
        self.assertEqual(self.warnings_of("people.xlsx"), [("skipped_table", "")])
        self.assertEqual(self.people(), {"Ann": {"age": 30}, "Bo": {}})
        self.assertEqual(self.edges(), [("Ann", "Bo")])
        self.assertEqual(self.warnings_of("people.xlsx --table secret --type Person"), [])
        self.assertIn("Cy", self.people())

    def test_strings(self):
        self.write(["k", "s"], [1, (' t="s"', "<v>1</v>")], [2, " a_x000D__x005F_x0041_ &amp;"],
                   [3, "_xD83D__xDE00_"], [4, "007"],
                   strings="<si/><si><r><rPr/><t>東</t></r> <r><t>京</t></r>"
                           "<rPh><t>x</t></rPh></si>")
        self.assertEqual(self.warnings_of("a.xlsx"), [])
        self.assert_stored("k,s", [(1, "東京"), (2, " a\r_x0041_ &"), (3, "😀"), (4, "007")])

    def test_numbers(self):
        self.write(["k", "x", "code", "flag"],
                   [1.0, styled(2, FORMATS[7]), styled(501, "00000"), (' t="b"', "<v>1</v>")],
                   [("", "<v>2E3</v>"), styled(0.25, "0%"), styled(1234, '"A-"000'), "n/a"])
        self.assertEqual(self.warnings_of("a.xlsx"), [("missing_values", "flag")])
        self.assert_stored("k,x,code,flag", [(1, 2.0, "00501", True), (2000, 0.25, "A-1234", None)])

    def test_dates_that_a_spreadsheet_may_have_swapped_stay_apart_from_text(self):
        self.write(["k", "day"], [1, styled(45293, 14)], [2, "31/01/2024"])  # 2 January
        self.assertEqual(self.warnings_of("a.xlsx"), [("mixed_values", "day")])
        self.assert_stored("k,day", [(1, "2024-01-02"), (2, "31/01/2024")])

    def test_text_is_converted_and_doubtful_rows_are_pointed_out(self):
        self.write(["k", "price", "day"], ["A", "9.50", "31/01/2024"], ["Total", "100.00"])
        self.assertEqual(self.warnings_of("a.xlsx"), [("total_row", "")])
        self.assert_stored("price,day", [(9.5, "2024-01-31"), (100.0, None)])
        self.create_schemaless()
        self.write(["a", "b"])
        self.assertEqual(self.warnings_of("a.xlsx"), [("header", "")])
        self.write(["a", "b"], ["c", "d"], ["a", "b"])
        self.assertEqual(self.warnings_of("a.xlsx --header"), [])

    def test_dates(self):
        for cell, is_1904, expected in [
            (styled(45351, 14), 0, "date('2024-02-29')"),
            (styled(43889, 14), 1, "date('2024-02-29')"),
            (styled(59, 14), 0, "date('1900-02-28')"),
            (styled(45351.75, 14), 0, "datetime('2024-02-29T18:00Z')"),
            (styled(45351.3333333333, FORMATS[2]), 0, "datetime('2024-02-29T08:00Z')"),
            ((' t="d"', "<v>2024-02-29T00:00:00</v>"), 0, "date('2024-02-29')"),
            (styled(0.5, "h:mm AM/PM"), 1, "localtime('12:00')"),
            (styled(1.5, "[h]:mm"), 0, "duration('PT36H')"),
        ]:
            self.write(["id", "x"], [1, cell], settings=f'<workbookPr date1904="{is_1904}"/>')
            self.braid("load --data a.xlsx --mode merge")
            self.assertEqual(self.query(f"MATCH (n) RETURN n.x = {expected}"), [(True,)], expected)
        self.write(["x"], [styled(60, 14)])
        self.assert_refused("parse_error", "a.xlsx", "A2")

    def test_formulas_and_errors(self):
        self.write(["k", "x", "y"], [1, ("", "<f>1+1</f><v>2</v>"), ("", "<f>A2</f><v/>")],
                   [2, (' t="e"', "<f>1/0</f><v>#DIV/0!</v>")], [3, (' t="str"', '<f>""</f><v/>')],
                   [4, ("", "<f>A2</f><v>0</v>")], settings='<calcPr fullCalcOnLoad="1"/>')
        self.assert_refused("parse_error", "a.xlsx", "C2 has no saved result")
        self.assert_refused("bad_request", "a.xlsx --skip-column y", "B5 has the saved result 0")
        self.write(["k", "x"], [1, ("", "<f>1+1</f><v>2</v>")],
                   [2, (' t="e"', "<f>1/0</f><v>#DIV/0!</v>")], [3, (' t="str"', '<f>""</f><v/>')],
                   [4, ("", "<f>A2</f><v>0</v>")])
        self.assertEqual(self.warnings_of("a.xlsx"), [("error_cells", "x")])
        self.assert_stored("k,x", [(1, 2), (2, None), (3, None), (4, 0)])

    def test_layouts(self):
        head, *data = ["k", "x"], ["a", 1], ["b", 2]
        for rows, options, kinds in [
            ([["Report"], head, *data], "", ["title_rows"]),
            ([["Exported", 2024], [], head, *data], "", ["title_rows"]),
            ([["p", "q"], head, *data], "--skip-lines 1", []),
            ([[], *([None, k, None, x] for k, x in (head, *data))], "", []),
            ([head, [], data[0], [], data[1]], "--after-gap keep", []),
            ([head, *data, [], ["Source: a survey"], [], [1, 2, 3]], "--after-gap skip", []),
            ([head, data[0], head, data[1]], "", ["repeated_header"]),
            ([head, data[0], [], head, data[1]], "", ["repeated_header"]),
            ([head, *data, ["Total", 3]], "", ["total_row"]),
            ([head, *data, [], [None, 3]], "", ["total_row"]),
            ([head, *data, ["Total", ("", "<f>SUM(B2:B3)</f><v/>")]], "", ["total_row"]),
            ([head, *data, ["Total", 3], [], ["Note"]], "--after-gap skip", ["total_row"]),
            ([head, *data, ["Total", 7]], "--total-row skip", []),
            ([head, data[0], ["b", ("", "<f>SUM(B2,1)</f><v>2</v>")]], "", ["total_row"]),
            (data, "--columns k,x", ["header"]),
            (data, "--no-header --columns k,x", []),
            ([[1, 2], *data], "--header --columns k,x", []),
        ]:
            with self.subTest(rows=rows):
                self.create_schemaless()
                self.write(*rows)
                self.assertEqual([kind for kind, _ in self.warnings_of(f"a.xlsx {options}")], kinds)
                self.assert_stored("k,x", [("a", 1), ("b", 2)])

    def test_rows_below_a_gap_are_refused(self):
        for count in (2, 150):
            self.write(["k", "x"], *([i, i] for i in range(count)), [], ["Source: a survey"])
            error = self.refused("bad_request", "load --data a.xlsx")
            self.assertEqual(error["details"]["line"], str(count + 3))
            self.assertIn("--after-gap skip", error["details"]["remedy"])
        self.assertEqual(self.stored("k"), [])

    def test_totals_and_headers_of_a_long_sheet_leave_its_columns_numeric(self):
        head, rows = ["k", "x"], [[i, 0.1] for i in range(200)]
        for table in ([*rows, ["Total", 20]], [*rows[:150], head, *rows[150:]]):
            self.create_schemaless()
            self.write(head, *table)
            self.braid("load --data a.xlsx")
            self.assert_stored("k,x", [tuple(row) for row in rows])

    def test_a_total_that_is_kept_or_is_no_sum_is_data(self):
        for number, options in ((3, "--total-row keep"), (7, "")):
            self.create_schemaless()
            self.write(["k", "x"], ["A", 1], ["B", 2], ["Total", number])
            self.braid(f"load --data a.xlsx {options}")
            self.assert_stored("k,x", [("A", 1), ("B", 2), ("Total", number)])

    def test_merged_cells(self):
        self.write(["Title"], ["k", "home"], [None, "city", "zip"], [1, "Rome", 5], [2, None, 6],
                   [3, None, 7], merged=["A1:C1", "A2:A3", "B2:C2", "B4:B5"])
        self.assertEqual(self.warnings_of("a.xlsx"),
                         [("header_rows", ""), ("merged_cells", "home city"), ("title_rows", "")])
        self.assert_stored("k,home city,home zip", [(1, "Rome", 5), (2, "Rome", 6), (3, None, 7)])

    def test_late_cell_beside_the_table_is_not_lost(self):
        self.write(["name", "age"], *([f"p{i}", i] for i in range(200)), ["z", 1, None, "note"])
        self.create(rows=())
        self.assertIn(b"column", self.start("load --data a.xlsx --type Person").stderr)

    def test_damage_and_bombs_are_refused(self):
        path = self.folder / "a.xlsx"
        self.write(["k"], [12345], compression=zipfile.ZIP_STORED)
        path.write_bytes(path.read_bytes().replace(b"12345", b"12346"))
        self.assert_refused("parse_error", "a.xlsx", "CRC")
        path.write_bytes(path.read_bytes()[:-30])
        self.assert_refused("parse_error", "a.xlsx", "zip")
        self.write(["k"], [(' t="s"', "<v>9</v>")])
        self.assert_refused("parse_error", "a.xlsx", "A2")
        write_workbook(path, {"t": '<!DOCTYPE w [<!ENTITY e "x">]>' + sheet(["k"], ["&e;"])})
        self.assert_refused("parse_error", "a.xlsx", "entit")
        self.write(["k"], *[[(' t="s"', "<v>0</v>")]] * 20_000,
                   strings=f"<si><t>{'x' * 65_000}</t></si>")
        self.assert_refused("resource_limit", "a.xlsx --memory 256M", "repeats")
        self.write(["k"], [1], strings=" " * 30_000_000)
        self.assert_refused("resource_limit", "a.xlsx", "expands")
        size = 30_000_011
        path.write_bytes(path.read_bytes().replace(size.to_bytes(4, "little"), b"\x20\0\0\0"))
        self.assert_refused("parse_error", "a.xlsx", "xlsx")
        with zipfile.ZipFile(path, "w") as archive:
            archive.writestr("a.csv", "k\n1\n")
        self.assert_refused("parse_error", "a.xlsx", "unzip")
        self.assertEqual(self.export(), [])


if __name__ == "__main__":
    unittest.main()
