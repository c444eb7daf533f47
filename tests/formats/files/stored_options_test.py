# SPDX-License-Identifier: Apache-2.0
"""A source keeps how its files are read, and that settles only what a file leaves open."""

import csv
import io
import re
import shlex
import unittest

from later_loads_test import LaterCase
from xlsx_input_test import sheet

VALUES = "MATCH (i:Item) RETURN i.x ORDER BY i.id"
GERMAN = {"items.csv": "id;x;y 1;9,5;1,25"}


class SourceCase(LaterCase):
    def refresh(self, files, *options, fails=False):
        self.write(files)
        self.run_braid("refresh", "g", *options, fails=fails)
        return self.said

    def options(self):
        listed = self.run_braid("source", "list", "g", "--format", "csv")
        return {row["name"]: row["options"] for row in csv.DictReader(io.StringIO(listed))}

    def follow(self, said, option):
        """Runs the first command of the message that has the option, as it is printed."""
        commands = map(shlex.split, re.findall(r'"braid (.*?)"(?!\')', said))
        self.run_braid(*next(words for words in commands if option in " ".join(words)))

    def commits(self):
        return len(self.run_braid("log", "g", "--format", "csv").splitlines())

    def assert_settled(self):
        before = self.commits()
        self.assertEqual(self.refresh({}), "")
        self.assertEqual(self.commits(), before)


class OneCopy(SourceCase):
    def test_the_source_has_the_options_and_the_plan_has_none(self):
        text = "Report\n\nid;x;day;pin\n1;9,5;31/01/2026;7\n2;-;01/02/2026;8\n"
        for _ in self.both({"items.csv": text}, "--null", "-", "--skip-column", "4"):
            self.assertEqual(self.options(), {"items": "--decimal-mark , --delimiter ';' --null - "
                                              "--skip-column pin --skip-lines 2 --date-order dmy"})
            self.assertNotRegex(self.schema(), "delimiter|spelling|null|skip|header|decimal")
            self.refresh({})
            self.assert_settled()

    def test_a_changed_option_takes_effect(self):
        for _ in self.both({"items.csv": "id,x 1,NA 2,none 3,a"}, "--null", "NA"):
            self.run_braid("source", "set", "g", "items", "--null", "none")
            self.refresh({})
            self.assertEqual(self.rows(VALUES), "NA  a")
            self.assert_settled()
            self.run_braid("source", "set", "g", "items", "--reset")
            self.refresh({})
            self.assertEqual((self.rows(VALUES), self.options()), ("NA none a", {"items": ""}))

    def test_a_new_source_starts_from_what_the_others_agree_on(self):
        for _ in self.both({"items.csv": "id,x,pin 1,a,7"}, "--skip-column", "pin"):
            self.load({"b.csv": "id,x,pin 2,NA,8"}, "--type", "Item", "--null", "NA")
            self.load({"c.csv": "id,x,pin 3,NA,9"}, "--type", "Item")
            self.load({"edit.csv": "id,x,pin 1,b,7"}, "--type", "Item", "--mode", "merge")
            self.assertEqual(self.rows(VALUES), "b  NA")
            self.assertNotIn("pin", self.run_braid("export", "g"))
            self.assertEqual(self.options()["c"], "--skip-column pin")

    def test_the_options_follow_a_merge_a_revert_and_a_cleanup(self):
        self.new_folder()
        self.run_braid("init", "g", "--schemaless")
        self.load(GERMAN, "--branch", "new", "--from", "main")
        self.run_braid("merge", "g", "new")
        self.run_braid("branch", "delete", "g", "new", "--yes")
        self.load({"items_2.csv": "id;x 2;1.500"})
        self.run_braid("source", "set", "g", "items", "--decimal-mark", ".")
        self.run_braid("revert", "g", "main")
        self.load({"items.csv": "id;x 3;2.500"})
        self.run_braid("cleanup", "g", "--keep", "1", "--yes")
        self.load({"items_4.csv": "id;x 4;3.500"})
        self.assertEqual(self.rows(VALUES), "9.5 1500 2500 3500")

    def test_each_table_of_a_directory_has_its_own(self):
        self.new_folder()
        (self.folder / "d").mkdir()
        self.write({"d/items.csv": "id;x 1;9,5", "d/parts.csv": 'id,x 1,"1,200.5"'})
        self.run_braid("init", "g", "--infer", "d")
        self.refresh({"d/items.csv": "id;x 1;1.500", "d/parts.csv": "id,x 1,1.500"})
        self.assertEqual(self.rows("MATCH (i:Item), (p:Part) RETURN i.x, p.x"), "1500,1.5")
        self.assert_settled()

    def test_the_clauses_of_a_schema_start_a_source(self):
        self.new_folder()
        self.write({"items.csv": "id,n,pin 1,NA,7 2,a,8"})
        options = "--null", "NA", "--rename", "2=x", "--skip-column", "pin"
        self.write({"s.pg": self.run_braid("schema", "infer", "items.csv", *options)})
        self.run_braid("init", "g", "--schema", "s.pg")
        self.run_braid("load", "g", "--data", "items.csv")
        self.assertEqual(self.rows(VALUES), " a")
        self.assertEqual(self.options(), {"items": "--null NA --rename 'n=x' --skip-column pin"})

    def test_an_inserted_column_moves_no_option(self):
        first = {"items.csv": "code,pin,name,name a,7,Ann,Alder b,8,Bob,Birch"}
        options = "--id-column", "1", "--skip-column", "2", "--rename", "4=x"
        for _ in self.both(first, *options):
            later = "town,code,pin,name,name Oslo,a,7,Ann,Alder Lima,b,8,Bob,Birch"
            self.refresh({"items.csv": later}, "--infer")
            self.assertEqual(self.rows("MATCH (i {code: 'a'}) RETURN i.town, i.name, i.x, "
                                       "size(keys(i))"), "Oslo,Ann,Alder,4")


class Proof(SourceCase):
    def test_a_publisher_may_change_its_encoding_back_and_forth(self):
        text = "id,x\n1,Zürich\n"
        for _ in self.both({"items.csv": text.encode("cp1252")}, "--encoding", "windows-1252"):
            for encoding, has_note in ("utf-8", True), ("utf-8", False), ("cp1252", False):
                said = self.refresh({"items.csv": text.encode(encoding)})
                self.assertEqual((self.rows(VALUES), "stored_option" in said), ("Zürich", has_note))

    def test_the_source_learns_what_a_file_proves(self):
        for first, proof, later, expected in (
                ("id;x 1;9,5", 'id,x 1,"1,200.5"', "id,x 1,1.759", "1.759"),
                ("id,x 1,31/01/2026", "id,x 1,01/31/2026", "id,x 1,02/03/2026", "2026-02-03"),
                ("id;x 1;€9,50", "id;x 1;€1,200.50", "id;x 1;€1.759", "1.759")):
            for _ in self.both({"items.csv": first}):
                self.assertIn("[note: stored_option]", self.refresh({"items.csv": proof}))
                self.assertEqual(self.refresh({"items.csv": later}), "")
                self.assertEqual(self.rows(VALUES), expected)

    def test_ambiguous_values_beside_a_contradiction_are_refused_once(self):
        dates = {"items.csv": "id,x,y 1,31/01/2026,30/01/2026"}
        for first, later, option, expected in (
                (GERMAN, "id;x;y 1;1.759;2.5", "--decimal-mark .", "1.759"),
                (GERMAN, "id,x,y 1,1.759,2", "--decimal-mark .", "1.759"),
                (GERMAN, "id,x,y 1,1.759,2", "--decimal-mark ,", "1759"),
                (dates, "id,x,y 1,02/03/2026,01/30/2026", "--date-order mdy", "2026-02-03"),
                (dates, "id;x;y 1;02/03/2026;01/03/2026", "--date-order dmy", "2026-03-02")):
            for is_schemaless in self.both(first):
                before = self.rows(VALUES)
                said = self.refresh({"items.csv": later}, fails=True)
                self.load({}, "items.csv", "--mode", "merge", fails=True)
                self.assertEqual(self.rows(VALUES), before)
                if is_schemaless:
                    self.load({}, "items.csv", "--mode", "refresh", *option.split())
                else:
                    self.follow(said, option)
                    self.refresh({})
                self.assertEqual(self.rows(VALUES), expected)
                self.assert_settled()

    def test_a_given_delimiter_does_not_settle_the_decimal_mark(self):
        self.init(GERMAN)
        said = self.load({"items.csv": "id,x 2,1.759"}, "--delimiter", ",", fails=True)
        self.assertIn("--decimal-mark", said)

    def test_a_new_encoding_casts_doubt_only_on_ambiguous_values(self):
        self.init({"items.csv": "id;x;town\n1;9,5;Genève\n".encode("cp1252")},
                  "--encoding", "windows-1252")
        self.refresh({"items.csv": "id;x;town\n1;1.759;Genève\n"}, fails=True)
        self.refresh({"items.csv": "id;x;town\n1;1.759;Genève\n2;0,5;Bern\n"})
        self.assertEqual(self.rows(VALUES), "1759 0.5")

    def test_a_given_option_is_obeyed(self):
        self.init({"items.csv": "id,x 1,a"})
        self.load({"items.csv": "id,x 2,ü"}, "--encoding", "windows-1252")
        self.assertEqual(self.rows(VALUES), "a Ã¼")

    def test_a_header_disproves_that_there_is_none(self):
        for _ in self.both({"items.csv": "1,a 2,b"}, "--no-header", "--columns", "id,x"):
            self.assertIn("stored_option", self.refresh({"items.csv": "x,id a,1 c,2"}))
            self.assertEqual(self.rows(VALUES), "a c")
            self.assert_settled()

    def test_the_text_of_a_sheet_is_proof_too(self):
        def book(x, y):
            return {"items.xlsx": {"Sheet1": sheet(["id", "x", "y"], [1, x, y])}}

        for _ in self.both(book("1.200,5", "9,5")):
            self.refresh(book("1.759", "2,5"))
            self.assertEqual(self.rows(VALUES), "1759")
            self.assertIn("--decimal-mark", self.refresh(book("1.759", "2.5"), fails=True))


class Headers(SourceCase):
    def test_a_column_with_another_sign_is_another_column(self):
        for first, later in (("Growth %", "Growth $"), ("Age <18", "Age >18"),
                             ("Price (€)", "Price (£)"), ("Price", "Price (£)")):
            for _ in self.both({"items.csv": f"id,{first}\n1,5\n"}):
                for infer in [], ["--infer"]:
                    self.refresh({"items.csv": f"id,{later}\n1,500\n"}, *infer, fails=True)
                self.assertNotIn("500", self.run_braid("export", "g"))

    def test_case_spaces_and_underscores_may_differ(self):
        for _ in self.both({"items.csv": "id,Net Price (€)\n1,5\n"}):
            self.refresh({"items.csv": "ID,net_price(€)\n1,6\n"})
            self.assertEqual(self.rows("MATCH (i) RETURN size(keys(i))"), "2")
            self.assertRegex(self.run_braid("export", "g"), ":6[,}]")

    def test_a_declared_property_keeps_the_sign_of_its_first_column(self):
        self.new_folder()
        self.write({"s.pg": "node Item { id: I64 @key  x: I64?  email: String? }\n"})
        self.run_braid("init", "g", "--schema", "s.pg")
        self.load({"items.csv": "id,X (€),E-mail\n1,5,a\n"})
        self.load({"items_2.csv": "id,X (€),E.mail\n2,6,b\n"})
        self.assertIn('"X (€)"', self.load({"items_3.csv": "id,X (£)\n3,7\n"}, fails=True))
        self.load({}, "items_3.csv", "--rename", "X (£)=x")
        self.assertEqual(self.rows(VALUES), "5 6 7")

    def test_two_files_of_one_load_keep_their_signs_apart(self):
        files = {"items_1.csv": "id,Price (€)\n1,5\n", "items_2.csv": "id,Price (£)\n2,6\n"}
        self.init(files)
        self.assertEqual(self.rows("MATCH (i) RETURN i.price ORDER BY i.id"), "5 ")


class Hints(SourceCase):
    def test_each_hint_of_a_refresh_runs_as_printed(self):
        first = {"items.csv": "id,x,n 1,a,p 2,b,q", "parts.csv": "sku,weight s,1 t,2"}
        for later, option, expected in (
                ("id,it's,n 1,c,p 2,b,q", "--rename", "c b"),
                ("id,x,n\n1,ü,p\n2,b,q\n".encode("cp1252"), "--encoding windows-1252", "ü b"),
                ("id,x,n,x 1,c,p,r 2,b,q,s", "--skip-column", "c b")):
            with self.subTest(option):
                self.init(first, "--schemaless", "--rename", "n=note")
                self.follow(self.refresh({"items.csv": later}, "--infer", fails=True), option)
                self.refresh({})
                self.assertEqual(self.rows(VALUES), expected)
                self.assertEqual(self.rows("MATCH (i:Item) RETURN count(i.note)"), "2")
                self.assert_settled()

    def test_the_hint_of_a_note_names_its_source_and_branch(self):
        self.init({"a.csv": "id,x 1,a", "items.csv": "id,y 1,b"})
        self.run_braid("branch", "create", "g", "new")
        said = self.refresh({"items.csv": "id,y\n1, c\n"}, "--branch", "new")
        self.assertIn("braid source set g items --branch", said)
        self.follow(said, "--spaces")
        self.assertEqual(self.refresh({}, "--branch", "new"), "")

    def test_a_protected_branch_gets_the_option_with_a_load(self):
        self.init(GERMAN)
        self.run_braid("branch", "protect", "g", "main")
        self.follow(self.refresh({"items.csv": "id,x,y 1,1.759,2"}, fails=True), "--decimal-mark")
        self.assertIn("refresh-", self.run_braid("request", "list", "g"))

    def test_the_doubt_of_a_proposal_names_a_load(self):
        self.init({"items.csv": "id,x 1,a 2,b"}, "--schemaless")
        self.run_braid("branch", "protect", "g", "main")
        self.write({"items.csv": "id,it's 1,c 2,b"})
        self.follow(self.run_braid("refresh", "g") + self.said, "--rename")
        branch = re.search(r"refresh-\w+", self.run_braid("request", "list", "g"))[0]
        self.assertIn('"x":"c"', self.run_braid("export", "g", "--branch", branch))

    def test_a_load_with_options_is_told_another_option(self):
        self.init(GERMAN)
        said = self.load({"items.csv": "id,x,y 1,1.759,2"}, "--mode", "refresh", "--null", "-",
                         fails=True)
        self.assertIn("pass --decimal-mark", said)


if __name__ == "__main__":
    unittest.main()
