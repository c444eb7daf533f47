# SPDX-License-Identifier: Apache-2.0
"""A Python warning has the class and the code of the table."""

import pathlib
import re
import unittest

import braid
from python_case import FolderCase

ROOT = pathlib.Path(__file__).resolve().parents[3]


class Warnings(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))

    def assert_warns(self, category, label, function, *arguments, **options):
        with self.assertWarns(category) as caught:
            function(*arguments, **options)
        self.assertEqual((caught.warning.warning_class, caught.warning.code), label)

    def test_a_statement_has_a_note(self):
        for run in self.graph.query, lambda text: self.graph.command("query", query=text):
            self.assert_warns(braid.QueryWarning, ("note", "unknown_label"), run,
                              "MATCH (n:Chunk) RETURN n")

    def test_a_load_has_a_note_or_a_doubt(self):
        file = self.folder / "towns.csv"
        file.write_text("Towns of the north\n\nname,size\nAyr,3\nElgin,2\n")
        self.assert_warns(braid.LoadWarning, ("note", "title_rows"), self.graph.load, file)
        self.assert_warns(braid.LoadWarning, ("doubt", "empty_table"), self.graph.load, [], "Town",
                          mode="overwrite")

    def test_an_export_has_a_note(self):
        self.graph.execute("CREATE (:Cell {text: '=1+1'})")
        self.assert_warns(braid.ExportWarning, ("note", "formula_text"), self.graph.export,
                          self.folder / "cells.csv", type="Cell", columns=True)

    def test_the_package_raises_only_codes_of_the_table(self):
        source = "".join(path.read_text() for path in (ROOT / "python/braid").glob("*.py"))
        table = (ROOT / "src/base/util/warning_codes.h").read_text()
        codes = re.findall(r'(?s)warn\(labelled\(.*?"(\w+)"(?:\]\)|\)),\s+errors', source)
        self.assertIn("rejected_rows", codes)
        for code in set(codes) - {"class"}:
            self.assertRegex(table, rf'"{code}",\s+k(Note|Exception),')


if __name__ == "__main__":
    unittest.main()
