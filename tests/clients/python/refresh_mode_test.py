# SPDX-License-Identifier: Apache-2.0
"""`mode="refresh"`: the graph follows its files, and keeps what people have added."""

import itertools
import json
import shutil
import subprocess
import threading
import unittest
import warnings

import braid
from python_case import BRAID, TIMEOUT, FolderCase

FIRMS = "id,name\n1,Alder\n2,Birch\n3,Cedar\n"
SCHEMA = """node Firm { id: I64 @key, name: String?, city: String?, summary: String? }
            node Note { text: String? }
            edge About: Note -> Firm
            edge Owns: Firm -> Firm { share: I64?, checked: Bool? }"""
ROWS = "MATCH (f:Firm) RETURN f.id, f.name, f.summary ORDER BY f.id"
OWNS = "MATCH (a)-[o:Owns]->(b) RETURN a.id, b.id, o.share, o.checked ORDER BY a.id, b.id, o.share"


class RefreshCase(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.warned = self.enterContext(warnings.catch_warnings(record=True))
        warnings.simplefilter("always")
        self.graph = self.enterContext(self.create())
        self.addCleanup(lambda: self.assertEqual(self.graph.command("verify")["findings"], []))

    def create(self):
        return braid.init(self.path, self.schema) if self.schema else braid.connect(self.path)

    def file(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    def load(self, text=FIRMS, name="firms.csv", type="Firm", graph=None, **options):
        return (graph or self.graph).load(self.file(name, text), type, **options)

    def refresh(self, text=FIRMS, name="firms.csv", type="Firm", graph=None, **options):
        return self.load(text, name, type, graph, mode="refresh", **options)

    def owns(self, text, name="owns.csv", mode="refresh"):
        return self.load("source,target,share\n" + text, name, "Owns", mode=mode)

    def rows(self, text=ROWS, graph=None):
        return [tuple(row) for row in (graph or self.graph).query(text).fetchall()]

    def ids(self, graph=None):
        return [row[0] for row in self.rows(graph=graph)]

    def set(self, id, assignment):
        self.graph.execute(f"MATCH (f:Firm {{id: {id}}}) SET {assignment}")

    def expire(self):
        self.graph.execute("CREATE (:Note {text: 'later'})")
        self.graph.command("optimize", all=True)
        self.graph.command("cleanup", keep=1, yes=True)

    def head(self):
        return self.graph.log(1)[0].id

    def has_warning(self, text):
        return any(text in str(each.message) for each in self.warned)


class Rows(RefreshCase):
    def test_changes_arrive_and_the_work_of_people_stays(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd', f.summary = 'old'")
        self.graph.execute("MATCH (f:Firm {id: 2}) DELETE f CREATE (:Firm {id: 9, name: 'Own'})")
        for _ in range(2):
            receipt = self.refresh("id,name\n1,Alder\n2,Birch\n4,Damson\n")
            self.assertEqual(self.rows(), [(1, "Alder Ltd", "old"), (4, "Damson", None), (9, "Own", None)])
            self.expire()
        self.assertEqual((receipt.commit, receipt.outcome), (None, "already_up_to_date"))
        receipt = self.refresh("id,name\n1,Alder\n4,Damson plc\n")
        self.assertEqual(self.rows()[1], (4, "Damson plc", None))
        self.assertEqual((receipt.nodes_updated, receipt.nodes_deleted), (1, 0))
        self.assertEqual([each.name for each in self.graph.branches()], ["main"])
        self.assertEqual(self.graph.tags(), [])

    def test_a_disagreement_conflicts_once(self):
        self.refresh()
        self.set(1, "f.name = 'Alder Ltd'")
        self.set(2, "f.summary = 'kept'")
        newer, before = "id,name\n1,Alder plc\n3,Cedar Inc\n", self.head()
        error = self.fails(braid.MergeConflictsError, self.refresh, newer)
        self.assertEqual(sorted((each.kind, each.theirs) for each in error.conflicts if each.property),
                         [("divergent_update", "Alder plc")])
        self.assertEqual((len(error.conflicts), self.head()), (2, before))
        self.expire()
        self.refresh(newer, strategy="ours")
        kept = [(1, "Alder Ltd", None), (2, "Birch", "kept"), (3, "Cedar Inc", None)]
        self.assertEqual(self.rows(), kept)
        self.assertIsNone(self.refresh(newer).commit)
        self.refresh("id,name\n1,Alder SE\n3,Cedar Inc\n", strategy="theirs")
        self.assertEqual(self.rows(), [(1, "Alder SE", None), *kept[1:]])

    def test_a_failed_refresh_leaves_nothing_for_the_next(self):
        self.refresh()
        self.set(1, "f.name = 'Alder Ltd'")
        self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder plc\n2,Other\n")
        self.owns("2,3,50\n")
        self.assertEqual([row[1] for row in self.rows()], ["Alder Ltd", "Birch", "Cedar"])

    def test_a_dry_run_changes_nothing(self):
        self.load()
        for _ in range(2):
            before = self.head()
            plan = self.refresh("id,name\n1,Alder plc\n4,Damson\n", dry_run=True)
            self.assertEqual((plan.nodes_inserted, plan.nodes_updated, plan.nodes_deleted), (1, 1, 2))
            self.assertEqual((plan.commit, self.head()), (None, before))
            self.refresh()
            self.assertEqual(self.ids(), [1, 2, 3])

    def test_a_reverted_refresh_is_made_again(self):
        self.refresh()
        bad = self.refresh("id,name\n1,Alder plc\n2,???\n").commit
        self.graph.revert(bad)
        self.assertEqual(self.ids(), [1, 2, 3])
        self.expire()
        self.refresh("id,name\n1,Alder plc\n2,Birch\n")
        self.assertEqual(self.rows(), [(1, "Alder plc", None), (2, "Birch", None)])

    def test_a_reverted_load_is_no_base(self):
        self.load()
        self.graph.revert(self.load("id,name\n4,Damson\n").commit)
        self.refresh(FIRMS + "4,Damson\n")
        self.assertEqual(self.ids(), [1, 2, 3, 4])

    def test_a_column_that_leaves_takes_its_values(self):
        self.load("id,name,city\n1,Alder,Ayr\n")
        self.set(1, "f.summary = 'kept'")
        self.refresh("id,name\n1,Alder\n")
        self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.city, f.summary"), [(None, "kept")])

    def test_a_retry_gets_its_receipt(self):
        self.load()
        first = self.refresh("id,name\n1,Alder\n", key="k")
        self.refresh()
        again = self.refresh("id,name\n1,Alder\n", key="k")
        self.assertEqual((again.commit, again.replayed, again.nodes_deleted), (first.commit, True, 2))
        self.assertEqual(self.ids(), [1, 2, 3])
        self.fails(braid.IdempotencyConflictError, self.refresh, key="k")

    def test_an_empty_table_deletes_only_on_request(self):
        self.refresh()
        self.refresh("id,name\n")
        self.assertEqual((self.ids(), self.has_warning("no rows")), ([1, 2, 3], True))
        self.refresh("id,name\n", allow_empty=True)
        self.assertEqual(self.ids(), [])

    def test_an_erased_row_returns_only_from_the_file(self):
        self.refresh()
        self.refresh("id,name\n1,Alder\n2,Birch\n3,Secret\n")
        self.graph.command("erase", type="Firm", id="3", yes=True)
        self.refresh("id,name\n1,Alder\n2,Birch plc\n")
        self.assertEqual(self.ids(), [1, 2])
        self.assertFalse([path for path in self.path.rglob("*")
                          if path.is_file() and b"Secret" in path.read_bytes()])
        self.refresh()
        self.assertEqual(self.ids(), [1, 2, 3])

    def test_many_rows_change(self):
        def text(numbers, word):
            return "id,name\n" + "".join(f"{i},{word}{i % 2 * i}\n" for i in numbers)

        self.load(text(range(12000), "a"))
        self.set(7000, "f.summary = 'kept'")
        self.refresh(text(range(5000, 17000), "b"))
        self.assertEqual(self.rows("MATCH (f:Firm) WHERE f.name STARTS WITH 'b' "
                                   "RETURN count(*), min(f.id), count(f.summary), COUNT { (:Firm) }"),
                         [(12000, 5000, 1, 12000)])

    def test_two_writers_refresh_different_files(self):
        def work(month):
            for last in 2, 3, 1:
                rows = "".join(f"{month}{i},x\n" for i in range(last))
                self.refresh("id,name\n" + rows, f"firms_{month}.csv")

        threads = [threading.Thread(target=work, args=(month,)) for month in (1, 2)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(self.ids(), [10, 20])


class Inputs(RefreshCase):
    JANUARY, FEBRUARY = "id,name\n1,A\n2,B\n", "id,name\n3,C\n4,D\n"

    def months(self, mode):
        for name, text in ("firms_jan.csv", self.JANUARY), ("firms_feb.csv", self.FEBRUARY):
            self.load(text, name, mode=mode)

    def assert_each_month_drops_only_its_rows(self):
        self.refresh("id,name\n3,C\n", "firms_feb.csv")
        self.assertEqual(self.ids(), [1, 2, 3])
        self.expire()
        self.refresh("id,name\n2,B\n", "firms_jan.csv")
        self.assertEqual(self.ids(), [2, 3])

    def test_months_that_were_refreshed(self):
        self.months("refresh")
        self.assert_each_month_drops_only_its_rows()

    def test_months_that_were_loaded(self):
        self.months("append")
        self.assert_each_month_drops_only_its_rows()

    def test_a_month_that_was_loaded_after_an_edit(self):
        self.load(self.JANUARY, "firms_jan.csv")
        self.set(2, "f.summary = 'kept'")
        self.load(self.FEBRUARY, "firms_feb.csv")
        self.assert_each_month_drops_only_its_rows()
        self.assertEqual(self.rows()[0], (2, "B", "kept"))

    def test_months_of_one_load_need_the_previous_file(self):
        old = self.file("old/firms_feb.csv", self.FEBRUARY)
        self.graph.load([self.file("firms_jan.csv", self.JANUARY),
                         self.file("firms_feb.csv", self.FEBRUARY)], "Firm")
        self.refresh("id,name\n3,C\n", "firms_feb.csv")
        self.assertEqual(self.ids(), [1, 2, 3, 4])
        self.refresh("id,name\n3,C\n", "firms_feb.csv", previous=old)
        self.assertEqual(self.ids(), [1, 2, 3])

    def test_a_row_stays_while_one_file_has_it(self):
        self.months("refresh")
        self.refresh(self.FEBRUARY + "1,A2\n", "firms_feb.csv")
        self.refresh("id,name\n2,B\n", "firms_jan.csv")
        self.assertEqual(self.rows()[0], (1, "A2", None))
        self.refresh(self.FEBRUARY, "firms_feb.csv")
        self.assertEqual(self.ids(), [2, 3, 4])

    def test_a_file_in_another_folder_is_a_copy_if_it_repeats_most_rows(self):
        self.load(FIRMS, "v1/firms.csv")
        self.refresh("id,name\n1,Alder\n2,Birch\n4,Damson\n", "v2/firms.csv")
        self.assertEqual(self.ids(), [1, 2, 4])
        self.refresh("id,name\n4,Damson\n5,Elm\n6,Fir\n", "march/firms.csv")
        self.assertEqual(self.ids(), [1, 2, 4, 5, 6])

    def test_a_source_names_files_whose_names_change(self):
        self.refresh(FIRMS, "firms_01.csv", source="firms")
        self.refresh("id,name\n7,Gum\n", "firms_02.csv", source="firms")
        self.assertEqual(self.ids(), [7])

    def test_another_file_keeps_its_columns(self):
        self.load()
        self.load("id,summary\n1,from a file\n", "summaries.csv", mode="merge")
        self.refresh("id,name\n1,Alder plc\n2,Birch\n")
        self.assertEqual(self.rows(), [(1, "Alder plc", "from a file"), (2, "Birch", None)])
        self.refresh("id,summary\n1,newer\n", "summaries.csv")
        self.assertEqual(self.rows()[0], (1, "Alder plc", "newer"))

    def test_without_history_nothing_is_deleted(self):
        old = self.file("old.csv", FIRMS)
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        self.expire()
        newer = "id,name\n1,Alder\n2,Birch plc\n4,Damson\n"
        error = self.fails(braid.MergeConflictsError, self.refresh, newer)
        self.assertEqual(len(error.conflicts), 2)
        self.refresh(newer, previous=old)
        self.assertEqual([row[1] for row in self.rows()], ["Alder Ltd", "Birch plc", "Damson"])


class Edges(RefreshCase):
    def test_edges_without_keys_keep_their_additions(self):
        self.load()
        self.owns("1,2,10\n1,2,10\n1,3,30\n2,3,5\n", mode="append")
        self.graph.execute("MATCH ({id: 1})-[o:Owns]->({id: 3}) SET o.checked = true")
        self.graph.execute("MATCH (a:Firm {id: 3}), (b:Firm {id: 1}) CREATE (a)-[:Owns]->(b)")
        for _ in range(2):
            self.owns("1,2,10\n1,3,35\n3,2,1\n")
            self.assertEqual(self.rows(OWNS), [(1, 2, 10, None), (1, 3, 35, True),
                                               (3, 1, None, None), (3, 2, 1, None)])

    def test_next_month_does_not_update_the_edges_of_the_last(self):
        self.load()
        self.owns("1,2,10\n", "owns_jan.csv")
        self.owns("1,2,20\n", "owns_feb.csv")
        self.assertEqual([row[2] for row in self.rows(OWNS)], [10, 20])

    def test_edges_are_not_doubled_without_history(self):
        self.load()
        self.owns("1,2,10\n", mode="append")
        self.expire()
        self.owns("1,2,10\n2,3,5\n")
        self.assertEqual(self.rows(OWNS), [(1, 2, 10, None), (2, 3, 5, None)])
        self.assertEqual(self.rows()[0], (1, "Alder", None))

    def test_an_endpoint_that_only_the_graph_has_stays(self):
        self.refresh()
        self.load("id,name,summary\n9,Own,kept\n", "own.csv")
        self.owns("1,9,10\n")
        self.refresh("id,name\n1,Alder\n")
        self.owns("1,1,10\n")
        self.assertEqual(self.rows(), [(1, "Alder", None), (9, "Own", "kept")])
        self.refresh("id,name\n1,Alder\n9,Own\n")
        self.assertEqual(self.rows()[1], (9, "Own", "kept"))

    def test_a_node_takes_the_edges_of_files_but_not_those_of_people(self):
        self.refresh()
        self.owns("1,2,10\n1,3,5\n")
        self.graph.execute("MATCH (f:Firm {id: 3}) CREATE (:Note {text: 'x'})-[:About]->(f)")
        self.refresh("id,name\n1,Alder\n3,Cedar\n")
        self.assertEqual(self.rows(OWNS), [(1, 3, 5, None)])
        error = self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder\n")
        self.assertEqual([each.kind for each in error.conflicts], ["orphan_edge"])

    def test_an_edge_cannot_keep_a_node_that_has_left(self):
        self.refresh()
        tables = {"Firm": self.file("firms.csv", "id,name\n1,Alder\n"),
                  "Owns": self.file("owns.csv", "source,target\n1,2\n")}
        error = self.fails(braid.ConstraintViolationError, self.graph.load, tables, mode="refresh")
        self.assertIn("has left its file", error.message)


class Branches(RefreshCase):
    def test_a_branch_called_source_is_left_alone(self):
        self.load()
        own = self.graph.create_branch("source")
        own.execute("CREATE (:Firm {id: 9})")
        self.refresh("id,name\n1,Alder\n")
        self.assertEqual((self.ids(), self.ids(own)), ([1], [1, 2, 3, 9]))

    def test_a_refresh_on_a_branch_counts_once_it_is_merged(self):
        self.refresh()
        draft = self.graph.create_branch("draft")
        self.refresh(FIRMS + "4,Damson\n", graph=draft)
        self.owns("1,2,10\n")
        self.assertEqual(self.ids(), [1, 2, 3])
        self.graph.merge(draft, delete_source=True)
        self.expire()
        self.refresh()
        self.owns("2,3,5\n")
        self.assertEqual((self.ids(), self.rows(OWNS)), ([1, 2, 3], [(2, 3, 5, None)]))

    def test_a_protected_branch_gets_one_request(self):
        self.load()
        self.graph.protect(approvals=0)
        self.assertIsNone(self.refresh().request)
        first = self.refresh("id,name\n1,Alder\n2,Birch\n", key="k")
        self.assertEqual(self.refresh("id,name\n1,Alder\n2,Birch\n", key="k").request, first.request)
        self.assertEqual(self.owns("1,2,10\n").request, first.request)
        self.assertEqual(self.ids(), [1, 2, 3])
        self.graph.request(first.request).close()
        second = self.graph.request(self.refresh("id,name\n1,Alder\n3,Cedar\n").request)
        second.merge(commit=second.commit)
        self.assertEqual((self.ids(), self.rows(OWNS)), ([1, 3], []))
        third = self.graph.request(self.refresh("id,name\n1,Alder\n").request)
        third.merge(commit=third.commit)
        self.assertEqual(self.ids(), [1])

    def test_constraints_of_the_graph_hold_under_each_strategy(self):
        self.refresh()
        self.graph.execute("CREATE CONSTRAINT one FOR (f:Firm) REQUIRE f.name IS UNIQUE")
        self.refresh("id,name\n1,Alder\n2,Birch\n4,Cedar\n")
        for strategy in "fail", "theirs":
            self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder\n2,Alder\n", strategy=strategy)
        self.assertEqual(self.ids(), [1, 2, 4])

    def test_a_restored_backup_knows_the_files(self):
        self.refresh(Inputs.JANUARY, "firms_jan.csv")
        self.refresh(Inputs.FEBRUARY, "firms_feb.csv")
        self.expire()
        self.cli("backup", self.path, "saved")
        self.cli("restore", "saved", "restored")
        with braid.open(self.folder / "restored") as restored:
            self.refresh("id,name\n4,D\n", "firms_feb.csv", graph=restored)
            self.assertEqual(self.ids(restored), [1, 2, 4])


class Typed:
    schema = SCHEMA


class TypedRows(Typed, Rows):
    def test_people_change_the_schema_in_between(self):
        self.refresh()
        self.graph.apply_schema(SCHEMA.replace(
            "name: String?", 'title: String @rename_from("name") @unique, tier: I64 = 1'))
        self.set(1, "f.title = 'Alder Ltd', f.tier = 2")
        self.refresh("id,title\n1,Alder\n3,Birch\n")
        self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.title, f.tier ORDER BY f.id"),
                         [("Alder Ltd", 2), ("Birch", 1)])


class TypedInputs(Typed, Inputs):
    pass


class TypedEdges(Typed, Edges):
    pass


class TypedBranches(Typed, Branches):
    pass


class ThroughAServer(RefreshCase):
    def create(self):
        super().create().close()
        return braid.open(self.serve(self.path).url)

    def test_files_and_conflicts(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        error = self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder plc\n")
        self.assertEqual([each.ours for each in error.conflicts], ["Alder Ltd"])
        self.refresh("id,name\n1,Alder plc\n", strategy="ours", previous=self.file("old.csv", FIRMS))
        self.assertEqual(self.rows(), [(1, "Alder Ltd", None)])


class CommandLine(FolderCase):
    def run_braid(self, *words, status=0):
        done = subprocess.run([BRAID, *words], cwd=self.folder, text=True, capture_output=True,
                              timeout=TIMEOUT, check=False)
        self.assertEqual(done.returncode == 0, status == 0, done.stderr)
        return done

    def cells(self, text):
        return [list(row.values()) for row in json.loads(self.cli("query", "g", "-e", text, "--json"))["rows"]]

    def test_deletions_need_consent(self):
        (self.folder / "firms.csv").write_text(FIRMS)
        self.run_braid("init", "g", "--infer", "firms.csv")
        refresh = "load", "g", "--data", "firms.csv", "--mode", "refresh"
        (self.folder / "firms.csv").write_text(FIRMS + "4,Damson\n")
        self.run_braid(*refresh)
        (self.folder / "firms.csv").write_text("id,name\n1,Alder\n")
        self.assertIn("3 rows have left the files", self.run_braid(*refresh, status=1).stderr)
        self.assertEqual(self.cells("MATCH (f) RETURN count(*)"), [[4]])
        self.run_braid(*refresh, "--yes")
        self.assertEqual(self.cells("MATCH (f) RETURN count(*)"), [[1]])

    def test_an_edge_list_brings_and_takes_its_nodes(self):
        many = "".join(f"N{i},N{i + 1}\n" for i in range(20000))
        for flags, mode, more in itertools.product(([], ["--schemaless"]), ("refresh", "overwrite"), ("", many)):
            shutil.rmtree(self.folder / "g", ignore_errors=True)
            (self.folder / "routes.csv").write_text("source,target\nOSL,BGO\nOSL,TRD\n")
            self.run_braid("init", "g", "--infer", "routes.csv", *flags)
            (self.folder / "routes.csv").write_text("source,target\nOSL,BGO\nOSL,SVG\n" + more)
            self.run_braid("load", "g", "--data", "routes.csv", "--mode", mode, "--yes", "--memory", "64M")
            self.assertEqual(self.cells("MATCH ({id: 'OSL'})-->(b) RETURN b.id ORDER BY b.id"), [["BGO"], ["SVG"]])
            self.assertEqual(self.cells("MATCH (n {id: 'TRD'}) RETURN count(*)"), [[int(mode == "overwrite")]])


if __name__ == "__main__":
    unittest.main()
