# SPDX-License-Identifier: Apache-2.0
"""Names and locations decide which source an input replaces, and its rows never do."""

import ast
import contextlib
import json
import re
import sqlite3
import subprocess
import unittest

import braid
from python_case import BRAID, TIMEOUT, FolderCase
from refresh_case import FEBRUARY, FIRMS, JANUARY, RefreshCase, Typed


def firms(numbers):
    return "id,name\n" + "".join(f"{number},Firm {number}\n" for number in numbers)


class SourceCase(RefreshCase):
    def sources(self, *columns, graph=None):
        rows = (graph or self.graph).command("source list")["rows"]
        return [tuple(row[name] for name in columns or ("name", "files", "rows")) for row in rows]

    def refused(self, source, *arguments, **options):
        before = self.head()
        error = self.fails(braid.InvalidError, self.refresh, *arguments, **options)
        self.assertEqual((error.details["source"], self.head()), (source, before))
        return error


class Names(SourceCase):
    def test_loads_are_listed_before_and_after_a_refresh(self):
        self.load(JANUARY, "north/firms.csv")
        self.load(FEBRUARY, "south/firms.csv")
        self.load("id,name\n5,E\n", "north/firms.csv")
        self.graph.load([{"id": 9, "name": "I"}], "Firm")
        listed = [("Firm", None, 1), ("firms", "north/firms.csv", 3),
                  ("south/firms", "south/firms.csv", 2)]
        self.assertEqual(self.sources(), listed)
        self.graph.refresh("south/firms")
        self.expire()
        self.assertEqual(self.sources(), listed)
        self.graph.refresh()
        self.assertEqual((self.ids(), self.has_warning("as they are: Firm")), ([3, 4, 5, 9], True))

    def test_one_refresh_reads_all_sources_and_the_log_names_them(self):
        self.load()
        self.owns("1,2,10\n", mode="append")
        self.file("firms.csv", FIRMS + "4,Damson\n")
        self.file("owns.csv", "source,target,share\n1,2,10\n4,1,5\n")
        receipt = self.graph.refresh()
        self.assertEqual((receipt.nodes_inserted, receipt.edges_inserted), (1, 1))
        self.assertIsNone(self.graph.refresh().commit)
        self.assertEqual([row["sources"] for row in self.graph.command("log", limit=3)["rows"]],
                         [["firms", "owns"], ["owns.csv"], ["firms.csv"]])
        self.fails(braid.NotFoundError, self.graph.refresh, "firm")

    def test_a_file_with_another_name_or_folder_is_refused_until_it_is_named(self):
        self.load(firms(range(20)))
        for name in "firms (1).csv", "Firms.csv", "2027/firms.csv":
            self.refused("firms", firms(range(1, 21)), name)
        self.refresh(firms(range(1, 21)), "2027/firms.csv", source="firms")
        self.assertEqual((self.ids(), self.sources()),
                         (list(range(1, 21)), [("firms", "2027/firms.csv", 20)]))
        self.graph.revert("HEAD")
        self.assertEqual(self.sources(), [("firms", "firms.csv", 20)])

    def test_a_new_name_replaces_nothing(self):
        self.load(firms(range(20)), "north/firms.csv")
        self.refresh(firms(range(2, 22)), "south/firms.csv", source="south")
        self.assertEqual(self.ids(), list(range(22)))
        self.refresh(firms(range(3, 22)), "south/firms.csv")
        self.refresh(firms(range(1, 19)), "north/firms.csv")
        self.assertEqual(self.ids(), list(range(1, 22)))

    def test_one_path_can_hold_the_next_source(self):
        self.load(JANUARY, "inbox.csv", source="january")
        self.refresh(FEBRUARY, "inbox.csv", source="february")
        self.assertEqual(self.sources(), [("february", "inbox.csv", 2), ("january", None, 2)])
        self.refresh("id,name\n4,D\n", "inbox.csv")
        self.assertEqual(self.ids(), [1, 2, 4])

    def test_the_previous_file_names_the_source_of_a_new_one(self):
        old = self.file("firms_2026.csv", FIRMS)
        self.graph.load(old, "Firm")
        self.refresh("id,name\n1,Alder\n2,Birch plc\n", "firms_2027.csv", previous=old)
        self.assertEqual((self.ids(), self.sources()),
                         ([1, 2], [("firms_2026", "firms_2027.csv", 2)]))

    def test_a_further_file_is_taken_beside_all_others_of_its_type(self):
        self.load(JANUARY, "jan.csv")
        self.graph.load([self.folder / "jan.csv", self.file("feb.csv", FEBRUARY)], "Firm",
                        mode="refresh")
        self.assertEqual(self.sources("name"), [("feb",), ("jan",)])

    def test_a_source_with_two_files_is_refreshed_whole(self):
        self.graph.load([self.file("jan.csv", JANUARY), self.file("feb.csv", FEBRUARY)], "Firm",
                        source="months")
        self.refused("months", JANUARY, "jan.csv")
        self.file("feb.csv", "id,name\n4,D\n")
        self.graph.refresh()
        self.assertEqual(self.ids(), [1, 2, 4])

    def test_a_pattern_is_one_source(self):
        self.file("parts/a.csv", JANUARY)
        self.graph.load(self.folder / "parts/*.csv", "Firm")
        self.file("parts/b.csv", "id,name\n2,B\n3,C\n")
        (self.folder / "parts/a.csv").unlink()
        self.graph.refresh()
        self.assertEqual((self.ids(), self.sources()), ([2, 3], [("parts", "parts/*.csv", 2)]))

    def test_a_directory_takes_over_the_sources_of_its_files(self):
        self.graph.load(self.file("parts/a.csv", JANUARY).parent, "Firm")
        self.load(FEBRUARY, "parts/b.csv")
        self.assertIn("as a whole", self.refused("parts", JANUARY, "parts/a.csv").details["remedy"])
        self.fails(braid.InvalidError, self.graph.refresh)
        self.file("parts/b.csv", "id,name\n4,D\n")
        self.graph.refresh("parts")
        self.assertEqual((self.ids(), self.sources()), ([1, 2, 4], [("parts", "parts", 3)]))

    def test_one_file_of_a_directory_cannot_lose_a_column_unnoticed(self):
        self.file("parts/a.csv", JANUARY)
        self.graph.load(self.file("parts/b.csv", FEBRUARY).parent, "Firm")
        self.file("parts/b.csv", "id\n3\n4\n")
        error = self.fails(braid.PreconditionFailedError, self.graph.refresh)
        self.assertIn('b.csv: the column "name"', error.message)

    def test_a_small_table_of_a_directory_cannot_be_emptied_unnoticed(self):
        self.file("tables/firms.csv", firms(range(100)))
        self.graph.load(self.file("tables/notes.csv", "text\nhello there\n").parent)
        (self.folder / "tables/notes.csv").unlink()
        error = self.fails(braid.PreconditionFailedError, self.graph.refresh)
        self.assertIn("1 of 1 Note rows", error.message)

    def test_a_load_of_hundreds_of_files_keeps_their_sources(self):
        self.graph.load([self.file(f"f{i}.csv", firms([i, 1000 + i])) for i in range(200)], "Firm")
        self.file("f7.csv", firms([7]))
        self.graph.refresh("f7")
        self.assertEqual((len(self.sources()), len(self.ids()), 1007 in self.ids()),
                         (200, 399, False))

    def test_two_branches_keep_apart_the_sources_that_have_one_name(self):
        self.load("id,name\n9,I\n", "first.csv")
        draft = self.graph.create_branch("draft")
        for graph, text, name in (self.graph, JANUARY, "north"), (draft, FEBRUARY, "south"):
            self.load(text, f"{name}/firms.csv", graph=graph)
            graph.refresh()
        self.graph.merge(draft)
        self.assertEqual(len(set(self.sources("name"))), 3)
        self.file("south/firms.csv", "id,name\n4,D\n")
        self.graph.refresh()
        self.assertEqual(self.ids(), [1, 2, 4, 9])

    def test_two_sources_of_one_row_are_refreshed_together(self):
        self.load()
        self.refresh("id,name,summary\n1,Alder,one\n2,,two\n", "more.csv", source="more",
                     strategy="ours")
        self.file("firms.csv", FIRMS.replace("Birch", "Beech"))
        self.file("more.csv", "id,name,summary\n1,Alder,first\n2,,two\n")
        self.graph.refresh()
        self.assertEqual(self.rows(), [(1, "Alder", "first"), (2, "Beech", "two"),
                                       (3, "Cedar", None)])
        self.file("firms.csv", FIRMS.replace("Alder", "Aspen"))
        self.file("more.csv", "id,name,summary\n1,Ash,first\n2,,two\n")
        error = self.fails(braid.KeyConflictError, self.graph.refresh)
        self.assertIn('"1" differs in name', error.message)

    def test_an_overwrite_makes_the_other_sources_of_its_type_doubtful(self):
        self.load()
        self.load("id,name\n1,Ash\n9,I\n", "all.csv", mode="overwrite")
        self.fails(braid.PreconditionFailedError, self.graph.refresh, "firms")
        self.graph.command("source drop", name="firms")
        self.file("all.csv", "id,name\n9,I\n")
        self.graph.refresh()
        self.assertEqual(self.ids(), [9])

    def test_one_table_of_a_database_is_no_new_source(self):
        with contextlib.closing(sqlite3.connect(self.folder / "all.db")) as database:
            database.executescript("""CREATE TABLE firms (id INTEGER PRIMARY KEY, name TEXT);
                                      INSERT INTO firms VALUES (1, 'Alder')""")
        self.graph.load(self.folder / "all.db")
        error = self.fails(braid.InvalidError, self.graph.load, self.folder / "all.db",
                           table="firms", mode="refresh")
        self.assertEqual(error.details["remedy"], "refresh all.db as a whole")

    def test_a_moved_project_keeps_its_sources(self):
        project = self.file("before/firms.csv", FIRMS).parent
        with braid.connect(project / "g") as graph:
            graph.load(project / "firms.csv")
        project = project.rename(self.folder / "after")
        (project / "firms.csv").write_text("id,name\n1,Alder\n2,Beech\n")
        with braid.open(project / "g") as graph:
            graph.refresh()
            self.assertEqual(self.rows(graph=graph), [(1, "Alder", None), (2, "Beech", None)])


class Settings(SourceCase):
    def set_source(self, **fields):
        return self.graph.command("source set", name="firms", **fields)

    def test_the_options_of_a_refresh_stay_until_they_are_reset(self):
        self.load()
        self.refresh(FIRMS.replace("name", "title"), rename={"title": "name"})
        self.assertIsNone(self.graph.refresh().commit)
        self.refresh(FIRMS.replace("name", "label").replace("Birch", "Beech"),
                     rename={"label": "name"})
        self.assertEqual((self.sources("options"), self.rows()[1][1]),
                         ([("--rename 'label=name'",)], "Beech"))
        self.set_source(reset=True)
        self.file("firms.csv", FIRMS)
        self.graph.refresh()
        self.assertEqual((self.sources("options"), self.rows()[1][1]), ([(None,)], "Birch"))

    def test_a_hint_of_a_refresh_runs_as_it_is_printed(self):
        self.load("id,name,pin\n1,Alder,7\n2,Birch,8\n", skip_column="pin")
        self.file("firms.csv", "id,name,pin,name\n1,Alder,7,a\n2,Beech,8,b\n")
        remedy = self.fails(braid.Error, self.graph.refresh).details["remedy"]
        [call] = re.findall(r'command\("source set", [^)]*skip_column=[^)]*\)', remedy)
        words = ast.parse(call.replace("COLUMN", '"4"'), mode="eval").body.keywords
        fields = {each.arg: ast.literal_eval(each.value) for each in words}
        self.graph.command("source set", **fields)
        self.graph.refresh()
        self.assertEqual(self.rows()[1][1], "Beech")

    def test_rows_and_transactions_are_read_with_the_stored_options(self):
        self.load("id,title,pin\n1,Alder,7\n", rename={"title": "name"}, skip_column="pin")
        self.graph.load([{"id": 2, "title": "Birch", "pin": 8}], "Firm")
        with self.graph.transaction() as transaction:
            self.load("id,title,pin\n3,Cedar,9\n", "more.csv", graph=transaction)
        self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.name, size(keys(f)) ORDER BY f.id"),
                         [("Alder", 2), ("Birch", 2), ("Cedar", 2)])

    def test_a_source_that_may_lose_rows_has_its_other_doubts(self):
        self.load(firms(range(20)))
        first = self.set_source(allow="rows", idempotency_key="k")
        self.assertEqual(self.set_source(allow="rows", idempotency_key="k")["commit"],
                         first["commit"])
        self.assertIsNone(self.set_source(allow="rows")["commit"])
        self.file("firms.csv", firms([3, 50]))
        self.graph.refresh()
        self.assertEqual(self.ids(), [3, 50])
        self.file("firms.csv", "id\n3\n")
        self.fails(braid.PreconditionFailedError, self.graph.refresh)
        self.set_source(allow="none")
        self.file("firms.csv", firms([]))
        self.fails(braid.PreconditionFailedError, self.graph.refresh)

    def test_a_dropped_source_leaves_its_rows_to_the_next(self):
        self.load()
        self.graph.command("source drop", name="firms")
        self.assertEqual((self.sources(), self.ids()), ([], [1, 2, 3]))
        self.refresh("id,name\n1,Alder\n2,Birch\n")
        self.refresh("id,name\n1,Alder\n")
        self.assertEqual((self.sources(), self.ids()), ([("firms", "firms.csv", 1)], [1, 3]))

    def test_the_revert_of_a_drop_brings_the_source_back(self):
        self.refresh()
        self.graph.revert(self.graph.command("source drop", name="firms")["commit"])
        self.refresh("id,name\n1,Alder\n")
        self.assertEqual(self.ids(), [1])

    def test_only_an_own_location_is_followed(self):
        self.load()
        with braid.open(self.path, actor="eve") as eve:
            self.fails(braid.InvalidError, eve.refresh)
            eve.command("source set", name="firms",
                        location=self.file("private.csv", FIRMS + "4,Secret\n"))
        error = self.fails(braid.InvalidError, self.graph.refresh)
        self.assertIn("another actor", error.message)
        self.set_source(location=self.folder / "firms.csv")
        self.graph.refresh()
        self.assertEqual(self.ids(), [1, 2, 3])

    def test_a_request_keeps_the_options_of_its_refreshes(self):
        self.load()
        self.graph.protect(approvals=0)
        self.fails(braid.Error, self.set_source, allow="rows")
        renamed = FIRMS.replace("name", "title")
        number = self.refresh(renamed + "4,Damson\n", rename={"title": "name"}).request
        self.file("firms.csv", renamed + "4,Damson\n5,Elm\n")
        self.assertEqual(self.graph.refresh().request, number)
        self.graph.request(number).merge()
        self.assertEqual([row[1] for row in self.rows()][3:], ["Damson", "Elm"])


class TypedNames(Typed, Names):
    pass


class TypedSettings(Typed, Settings):
    pass


class CommandLine(FolderCase):
    def test_refresh_works_from_another_directory_and_through_a_server(self):
        data = self.folder / "data"
        data.mkdir()
        (data / "firms.csv").write_text(FIRMS.replace(",", ";"))
        self.cli("init", "g", "--infer", "data", "--rename", "name=title", "--as", "anonymous")
        for last, is_served in ("Damson", False), ("Elm", True):
            (data / "firms.csv").write_text(FIRMS.replace(",", ";") + f"4;{last}\n")
            graph = self.serve("g").url if is_served else "../g"
            subprocess.run([BRAID, "refresh", graph, "data", "--as", "anonymous"], cwd=data,
                           check=True, timeout=TIMEOUT, stdout=subprocess.DEVNULL)
            found = self.cli("query", "g", "-e", "MATCH (f {id: 4}) RETURN f.title AS t", "--json")
            self.assertEqual(json.loads(found)["rows"], [{"t": last}])
        self.assertIn("data", self.cli("log", "g", "--limit", "1"))


if __name__ == "__main__":
    unittest.main()
