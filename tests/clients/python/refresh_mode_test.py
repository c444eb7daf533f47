# SPDX-License-Identifier: Apache-2.0
"""`mode="refresh"`: the graph follows its files, and keeps what people have added."""

import itertools
import json
import os
import shutil
import subprocess
import threading
import unittest
from unittest import mock

import braid
from python_case import BRAID, TIMEOUT, FolderCase
from refresh_case import FEBRUARY, FIRMS, JANUARY, OWNS, SCHEMA, RefreshCase, Typed, accepting

import services  # isort: skip


class Rows(RefreshCase):
    def test_changes_arrive_and_the_work_of_people_stays(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd', f.summary = 'old'")
        self.graph.execute("MATCH (f:Firm {id: 2}) DELETE f CREATE (:Firm {id: 9, name: 'Own'})")
        for _ in range(2):
            receipt = self.refresh("id,name\n1,Alder\n2,Birch\n4,Damson\n")
            self.assertEqual(self.rows(),
                             [(1, "Alder Ltd", "old"), (4, "Damson", None), (9, "Own", None)])
            self.expire()
        self.assertEqual((receipt.commit, receipt.outcome), (None, "already_up_to_date"))
        receipt = self.refresh("id,name\n1,Alder\n4,Damson plc\n")
        self.assertEqual(self.rows()[1], (4, "Damson plc", None))
        self.assertEqual((receipt.nodes_updated, receipt.nodes_deleted), (1, 0))
        self.assertEqual([each.name for each in self.graph.branches()], ["main"])
        self.assertEqual(self.graph.command("tag list")["rows"], [])

    def test_a_disagreement_conflicts_once(self):
        self.refresh()
        self.set(1, "f.name = 'Alder Ltd'")
        self.set(2, "f.summary = 'kept'")
        newer, before = "id,name\n1,Alder plc\n3,Cedar Inc\n", self.head()
        error = self.fails(braid.MergeConflictsError, self.refresh, newer)
        self.assertEqual(sorted((each.kind, each.theirs) for each in error.conflicts
                                if each.property),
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
            self.assertEqual((plan.nodes_inserted, plan.nodes_updated, plan.nodes_deleted),
                             (1, 1, 2))
            self.assertEqual((plan.commit, self.head()), (None, before))
            self.assertEqual([(row["id"], row["changed"]) for row in plan.changed_rows],
                             [("1", ["name"]), ("2", []), ("3", []), ("4", [])])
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
        self.assertEqual((again.commit, again.replayed, again.nodes_deleted),
                         (first.commit, True, 2))
        self.assertEqual(self.ids(), [1, 2, 3])
        self.fails(braid.IdempotencyConflictError, self.refresh, key="k")

    def test_cleanup_removes_the_values_that_a_refresh_has_deleted(self):
        self.load()
        self.refresh(FIRMS + "4,Zebrawood\n")
        self.refresh()
        self.expire()
        self.assertFalse([path for path in self.path.rglob("*")
                          if path.is_file() and b"Zebrawood" in path.read_bytes()])
        self.set(1, "f.name = 'Ash'")
        self.refresh("id,name\n1,Alder\n2,Beech\n")
        self.assertEqual([row[1] for row in self.rows()], ["Ash", "Beech"])

    def test_a_repeated_key_is_refused(self):
        self.load()
        error = self.fails(braid.KeyConflictError, self.refresh, FIRMS + "2,Other\n")
        self.assertEqual(int(error.details["line"]), 3)

    def test_many_rows_change(self):
        def text(numbers, word):
            return "id,name\n" + "".join(f"{i},{word}{i % 2 * i}\n" for i in numbers)

        self.load(text(range(12000), "a"))
        self.set(7000, "f.summary = 'kept'")
        self.refresh(text(range(5000, 17000), "b"))
        self.assertEqual(self.rows("MATCH (f:Firm) WHERE f.name STARTS WITH 'b' RETURN count(*), "
                                   "min(f.id), count(f.summary), COUNT { (:Firm) }"),
                         [(12000, 5000, 1, 12000)])

    def test_two_writers_refresh_different_files(self):
        def work(month):
            for last in 2, 3, 1:
                rows = "".join(f"{month}{i},x\n" for i in range(last))
                self.refresh("id,name\n" + rows, f"firms_{month}.csv", source=f"month {month}")

        threads = [threading.Thread(target=work, args=(month,)) for month in (1, 2)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(self.ids(), [10, 20])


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
        self.refresh("source,target,share\n1,2,20\n", "owns_feb.csv", "Owns", source="feb")
        self.assertEqual([row[2] for row in self.rows(OWNS)], [10, 20])

    def test_a_file_of_edges_is_appended_again_only_as_another_source(self):
        self.load()
        self.owns("1,2,10\n", mode="append")
        self.fails(braid.KeyConflictError, self.owns, "1,2,10\n", mode="append")
        self.fails(braid.InvalidError, self.owns, "1,2,20\n", mode="merge")
        self.load("source,target,share\n1,2,10\n", "owns.csv", "Owns", source="again")
        self.assertEqual([row[2] for row in self.rows(OWNS)], [10, 10])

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

    def test_a_node_that_the_files_restore_gets_their_edges(self):
        self.refresh()
        self.owns("1,2,10\n2,3,5\n")
        self.graph.execute("MATCH (f:Firm) WHERE f.id > 1 DETACH DELETE f")
        self.refresh(FIRMS.replace("Birch", "Birch plc"), strategy="theirs")
        self.assertEqual((self.ids(), self.rows(OWNS)), ([1, 2], [(1, 2, 10, None)]))

    def test_a_node_that_the_graph_keeps_has_its_edges(self):
        self.refresh(FIRMS + "4,Damson\n")
        self.owns("1,2,10\n2,3,5\n2,4,1\n")
        self.set(2, "f.summary = 'checked'")
        self.graph.execute("MATCH (f:Firm {id: 4}) CREATE (:Note {text: 'x'})-[:About]->(f)")
        self.refresh("id,name\n1,Alder\n", strategy="ours")
        self.assertEqual((self.ids(), self.rows(OWNS)),
                         ([1, 2, 4], [(1, 2, 10, None), (2, 4, 1, None)]))
        self.graph.revert(self.head())
        self.assertEqual(len(self.rows(OWNS)), 3)

    def test_an_edge_list_leaves_the_nodes_that_another_one_needs(self):
        def routes(month, text, mode):
            accepting(self.load, "source,target\n" + text, f"owns_{month}.csv", "Owns", mode=mode,
                      create_nodes=True, from_type="Firm", to_type="Firm")

        routes("jan", "1,2\n1,3\n1,4\n", "append")
        routes("feb", "3,5\n", "append")
        routes("jan", "1,2\n", "refresh")
        self.assertEqual([row[:2] for row in self.rows(OWNS)], [(1, 2), (3, 5)])
        routes("feb", "2,5\n", "refresh")
        self.assertEqual(self.ids(), [1, 2, 5])

    def test_an_edge_cannot_keep_a_node_that_has_left(self):
        self.refresh()
        tables = {"Firm": self.file("firms.csv", "id,name\n1,Alder\n"),
                  "Owns": self.file("owns.csv", "source,target\n1,2\n")}
        error = self.fails(braid.ConstraintViolationError, self.graph.load, tables, mode="refresh")
        self.assertIn("has left its file", error.message)


class Answers(RefreshCase):
    NEWER = "id,name\n1,Alder plc\n2,Birch plc\n3,Cedar plc\n4,Damson\n"

    def setUp(self):
        super().setUp()
        self.load()
        self.graph.execute("MATCH (f:Firm) SET f.name = f.name + ' Ltd'")

    def names(self):
        return [row[1] for row in self.rows()]

    def test_each_conflict_gets_its_own_answer(self):
        answers = {"Alder plc": braid.OURS, "Birch plc": braid.THEIRS, "Cedar plc": "Cedar SE"}
        self.refresh(self.NEWER, resolve=lambda conflict: answers[conflict.theirs])
        self.assertEqual(self.names(), ["Alder Ltd", "Birch plc", "Cedar SE", "Damson"])
        self.assertIsNone(self.graph.refresh().commit)
        self.fails(braid.NotFoundError, self.graph.conflicts)

    def test_answers_outlast_a_cleanup_and_a_change_of_another_row(self):
        self.fails(braid.MergeConflictsError, self.refresh, self.NEWER, strategy="manual")
        self.assertEqual(self.graph.command("branch conflicts")["operation"], "refresh")
        for conflict in self.graph.conflicts():
            self.graph.resolve(conflict, braid.THEIRS)
        self.graph.command("cleanup", keep=10, yes=True)
        newest = self.NEWER.replace("Cedar plc", "Cedar AG")
        error = self.fails(braid.MergeConflictsError, self.refresh, newest)
        self.assertEqual([each.theirs for each in error.conflicts], ["Cedar AG"])
        self.graph.resolve(error.conflicts[0], braid.OURS)
        self.graph.refresh()
        self.assertEqual(self.names(), ["Alder plc", "Birch plc", "Cedar Ltd", "Damson"])

    def test_an_aborted_refresh_forgets_its_answers(self):
        self.fails(braid.MergeConflictsError, self.refresh, self.NEWER, strategy="manual")
        self.graph.resolve(self.graph.conflicts()[0], braid.THEIRS)
        self.fails(braid.AlreadyExistsError, self.refresh, "source,target\n1,2\n", "owns.csv",
                   "Owns", strategy="manual")
        self.graph.abort_merge()
        error = self.fails(braid.MergeConflictsError, self.graph.refresh)
        self.assertEqual(len(error.conflicts), 3)


class TypedAnswers(Typed, Answers):
    pass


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

    def test_branches_that_are_refreshed_side_by_side_keep_their_bases(self):
        self.refresh()
        draft = self.graph.create_branch("draft")
        for share in range(3):
            self.owns(f"1,2,{share}\n")
        self.expire()
        self.refresh("id,name\n1,Alder\n2,Birch\n", graph=draft)
        for name in "XYZ":
            self.refresh(f"id,name\n1,Alder\n2,{name}\n", graph=draft)
        self.graph.merge(draft, delete_source=True)
        self.assertEqual(self.ids(), [1, 2])
        self.refresh(dry_run=True)
        self.expire()
        self.refresh()
        self.assertEqual([row[1] for row in self.rows()], ["Alder", "Birch", "Cedar"])

    def test_the_source_branch_cannot_be_changed(self):
        self.load()
        self.refresh("id,name\n1,Alder\n")
        source, create = self.graph.on("-source"), "CREATE (:Firm {id: 7})"
        self.fails(braid.NotFoundError, source.execute, create)
        self.fails(braid.NotFoundError, self.load, graph=source, mode="merge")
        with self.assertRaises(braid.NotFoundError), source.transaction() as transaction:
            transaction.execute(create)
        self.fails(braid.NotFoundError, self.graph.merge, "-source")
        self.fails(braid.NotFoundError, self.graph.delete_branch, "-source")
        events = self.graph.command("outbox claim", consumer="c", changes=True)["events"]
        self.assertEqual({each["branch"] for each in events if each.get("rows")}, {"main"})
        self.assertNotIn("-source", self.cli("projection", "changes", self.path))

    def test_a_protected_branch_gets_one_request(self):
        self.load()
        self.graph.protect(approvals=0)
        self.assertIsNone(self.refresh().request)
        first = self.refresh("id,name\n1,Alder\n2,Birch\n", key="k")
        self.assertEqual(self.refresh("id,name\n1,Alder\n2,Birch\n", key="k").request,
                         first.request)
        self.assertEqual(self.owns("1,2,10\n").request, first.request)
        self.assertEqual(self.ids(), [1, 2, 3])
        self.graph.request(first.request).close()
        second = self.graph.request(self.refresh("id,name\n1,Alder\n3,Cedar\n").request)
        second.merge()
        self.assertEqual((self.ids(), self.rows(OWNS)), ([1, 3], []))
        third = self.graph.request(self.refresh("id,name\n1,Alder\n").request)
        third.merge()
        self.assertEqual(self.ids(), [1])

    def test_constraints_of_the_graph_hold_under_each_strategy(self):
        self.refresh()
        self.graph.execute("CREATE CONSTRAINT one FOR (f:Firm) REQUIRE f.name IS UNIQUE")
        self.refresh("id,name\n1,Alder\n2,Birch\n4,Cedar\n")
        for strategy in "fail", "theirs":
            self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder\n2,Alder\n",
                       strategy=strategy)
        self.assertEqual(self.ids(), [1, 2, 4])

    def test_a_restored_backup_knows_the_files(self):
        self.refresh(JANUARY, "firms_jan.csv")
        self.refresh(FEBRUARY, "firms_feb.csv", source="february")
        self.expire()
        self.cli("backup", self.path, "saved")
        self.cli("restore", "saved", "restored")
        with braid.open(self.folder / "restored") as restored:
            self.refresh("id,name\n4,D\n", "firms_feb.csv", graph=restored)
            self.assertEqual(self.ids(restored), [1, 2, 4])


class TypedRows(Typed, Rows):
    def test_people_change_the_schema_in_between(self):
        self.refresh()
        self.graph.apply_schema(SCHEMA.replace(
            "name: String?", 'title: String @rename_from("name") @unique, tier: I64 = 1'))
        self.set(1, "f.title = 'Alder Ltd', f.tier = 2")
        self.refresh("id,title\n1,Alder\n3,Birch\n")
        self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.title, f.tier ORDER BY f.id"),
                         [("Alder Ltd", 2), ("Birch", 1)])


class TypedEdges(Typed, Edges):
    pass


class TypedBranches(Typed, Branches):
    pass


class ThroughAServer(RefreshCase):
    def create(self):
        super().create().close()
        return braid.open(self.serve(self.path).url)

    def test_the_server_learns_which_directory_was_named(self):
        old = self.file("firms/part_a.csv", FIRMS)
        self.graph.load(old.parent, "Firm")
        old.unlink()
        self.file("firms/part_b.csv", "id,name\n1,Alder\n2,Birch\n")
        self.graph.load(old.parent, "Firm", mode="refresh")
        self.assertEqual(self.ids(), [1, 2])

    def test_files_and_conflicts(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        error = self.fails(braid.MergeConflictsError, self.refresh, "id,name\n1,Alder plc\n")
        self.assertEqual([each.ours for each in error.conflicts], ["Alder Ltd"])
        self.refresh("id,name\n1,Alder plc\n", strategy="ours",
                     previous=self.file("old.csv", FIRMS))
        self.assertEqual(self.rows(), [(1, "Alder Ltd", None)])


class SharedStorage(RefreshCase):
    def test_another_machine_knows_the_files(self):
        for kind in services.Minio, services.Postgres:
            with (self.subTest(kind.__name__), kind() as service,
                  mock.patch.dict(os.environ, service.env, BRAID_CACHE_DIR=str(self.folder / "a"))):
                with braid.init(service.url("g")) as graph:
                    self.load(JANUARY, "firms_jan.csv", graph=graph)
                    self.refresh(FEBRUARY, "firms_feb.csv", graph=graph, source="february")
                    graph.execute("MATCH (f:Firm {id: 4}) SET f.name = 'corrected'")
                    graph.command("cleanup", keep=1, yes=True)
                os.environ["BRAID_CACHE_DIR"] = str(self.folder / "b")
                with braid.open(service.url("g")) as graph:
                    self.refresh("id,name\n4,D\n", "firms_feb.csv", graph=graph)
                    self.assertEqual([row[1] for row in self.rows(graph=graph)],
                                     ["A", "B", "corrected"])
                    self.assertEqual(graph.command("verify")["findings"], [])


class UnderAPolicy(RefreshCase):
    def test_the_source_branch_reveals_nothing_of_main(self):
        path = self.folder / "served"
        with braid.connect(path) as graph:
            first = self.load(graph=graph).commit
        self.file("policy.yaml", json.dumps({"version": 1, "rules": [
            {"id": "all", "allow": {"actors": "*", "actions": ["*"]}},
            {"id": "no", "deny": {"actors": {"actor": "ann"}, "actions": ["read"],
                                  "branches": ["main"]}}],
            "row_rules": [{"actors": {"actor": "bob"}, "type": "Firm", "where": "row.id = 1"}],
            "row_rules_exempt": [{"actor": "lead"}, {"actor": "ann"}]}))
        tokens = {name: json.loads(self.cli("identity", "add-token", "ids.yaml", "--actor", name,
                                            "--json"))["token"] for name in ("lead", "ann", "bob")}
        server = self.serve(path, "--identities", "ids.yaml", "--policy", "policy.yaml")
        lead, ann, bob = (self.enterContext(braid.open(server.url, token=token))
                          for token in tokens.values())
        self.refresh("id,name\n1,Alder\n", graph=lead)
        self.fails(braid.DeniedError, self.ids, ann.on("-source"))
        for revision in first, "-source~1":
            self.fails(braid.DeniedError, ann.at, revision)
        for graph in ann, bob:
            self.fails(braid.DeniedError, self.refresh, graph=graph, dry_run=True)


class CommandLine(FolderCase):
    def run_braid(self, *words, status=0):
        done = subprocess.run([BRAID, *words], cwd=self.folder, text=True, capture_output=True,
                              timeout=TIMEOUT, check=False)
        self.assertEqual(done.returncode == 0, status == 0, done.stderr)
        return done

    def cells(self, text):
        return [list(row.values())
                for row in json.loads(self.cli("query", "g", "-e", text, "--json"))["rows"]]

    def test_the_advice_about_bad_rows_works_for_a_refresh(self):
        (self.folder / "firms.csv").write_text(FIRMS)
        self.run_braid("init", "g", "--infer", "firms.csv")
        (self.folder / "firms.csv").write_text(FIRMS + "4,Damson,a,b\n5,Elm,c,d\n")
        for infer in ([], ["--infer"]):
            refresh = "load", "g", "--data", "firms.csv", "--mode", "refresh", *infer
            self.assertRegex(self.run_braid(*refresh, status=1).stderr,
                             "--rejects")
            self.run_braid(*refresh, "--rejects", f"bad{len(infer)}.csv")
            self.assertIn("Elm", (self.folder / f"bad{len(infer)}.csv").read_text())

    def test_an_edge_list_brings_and_takes_its_nodes(self):
        many = "".join(f"N{i},N{i + 1}\n" for i in range(20000))
        for flags, mode, more in itertools.product(([], ["--schemaless"]), ("refresh", "overwrite"),
                                                   ("", many)):
            shutil.rmtree(self.folder / "g", ignore_errors=True)
            (self.folder / "routes.csv").write_text("source,target\nOSL,BGO\nOSL,TRD\n")
            self.run_braid("init", "g", "--infer", "routes.csv", *flags)
            (self.folder / "routes.csv").write_text("source,target\nOSL,BGO\nOSL,SVG\n" + more)
            self.run_braid("load", "g", "--data", "routes.csv", "--mode", mode, "--yes",
                           "--memory", "64M")
            self.assertEqual(self.cells("MATCH ({id: 'OSL'})-->(b) RETURN b.id ORDER BY b.id"),
                             [["BGO"], ["SVG"]])
            self.assertEqual(self.cells("MATCH (n {id: 'TRD'}) RETURN count(*)"),
                             [[int(mode == "overwrite")]])


if __name__ == "__main__":
    unittest.main()
