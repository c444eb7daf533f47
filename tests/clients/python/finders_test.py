# SPDX-License-Identifier: Apache-2.0
"""A fact stays while one of the writes that found it does, and blame lists them."""

import itertools
import os
import unittest
from unittest import mock

import braid
from tiers import extended
from undo_case import UndoCase

TYPED = "node Firm { name: String @key, city: String?, n: I64? } edge SUPPLIES: Firm -> Firm"
ALDER = "MERGE (f:Firm {name: 'Alder'}) SET f.city = 'Porto'"
LINK = "MERGE (a:Firm {name: 'Alder'}) MERGE (b:Firm {name: $to}) MERGE (a)-[:SUPPLIES]->(b)"
CITIES = "MATCH (f:Firm) RETURN f.name, f.city ORDER BY f.name"


class Finders(UndoCase):
    def begin(self, schema=None):
        self.start("CREATE (:Firm {name: 'Zero'})", schema=schema, branches=())
        self.since = self.head()

    def finders(self, graph=None):
        return self.rows("MATCH (f:Firm {name: 'Alder'}) CALL history.blame(f) "
                         "YIELD property, actor, finders WHERE property = 'city' "
                         "RETURN actor, [each IN finders | each.actor]", graph)

    def find(self, actor, is_on_branch):
        view = self.acting(actor)
        (view.create_branch(actor) if is_on_branch else view).execute(ALDER)
        if is_on_branch:
            self.graph.merge(actor, delete_source=True)

    def test_a_fact_goes_with_its_last_finder(self):
        actors = "news", "registry", "maps"
        for schema, is_on_branch, order in itertools.product(
                (None, TYPED), (False, True), (actors, actors[::-1])):
            with self.subTest(typed=bool(schema), is_on_branch=is_on_branch, order=order):
                self.begin(schema)
                for actor in actors:
                    self.find(actor, is_on_branch)
                left = list(actors)
                for actor in order:
                    self.assertEqual(self.finders(), [(left[0], left)])
                    self.graph.revert(actor=actor, since=self.since)
                    left.remove(actor)
                self.assertEqual(self.rows(CITIES), [("Zero", None)])
                self.graph.revert("HEAD")
                self.assertIn(("Alder", "Porto"), self.rows(CITIES))

    def test_a_merged_commit_keeps_what_it_found_beside_what_it_added(self):
        for schema in (None, TYPED):
            with self.subTest(typed=bool(schema)):
                self.begin(schema)
                for actor, names in (("news", ["Birch"]), ("registry", ["Birch", "Cedar"])):
                    self.acting(actor).create_branch(actor).execute(
                        "UNWIND $names AS name " + LINK.replace("$to", "name"), {"names": names})
                    self.graph.merge(actor)
                self.graph.revert(actor="news", since=self.since)
                supplied = self.rows("MATCH ()-[:SUPPLIES]->(b) RETURN b.name ORDER BY b.name")
                self.assertEqual(supplied, [("Birch",), ("Cedar",)])

    def test_a_write_that_only_matches_moves_no_head_and_is_logged_once(self):
        self.begin()
        self.write(ALDER, "news")
        head, registry = self.head(), self.acting("registry")
        receipts, positions = [], set()
        for _ in range(3):
            receipts.append(registry.mutate(ALDER))
            positions.add(self.graph.command("audit")["position"])
        self.assertEqual((self.head(), {each.commit for each in receipts}), (head, {None}))
        self.assertEqual(len(positions), 1)

    def fork_of_a_finder(self, schema):
        """The branch `found` has no commit, and two forks follow each other."""
        self.begin(schema)
        self.write(ALDER, "news")
        self.acting("registry").create_branch("found").execute(ALDER)
        return self.graph.on("found").create_branch("between").create_branch("fork")

    def test_a_fork_keeps_the_findings_of_a_branch_without_commits(self):
        for schema, has_commit, is_expired in itertools.product(
                (None, TYPED), (False, True), (False, True)):
            with self.subTest(typed=bool(schema), has_commit=has_commit, is_expired=is_expired):
                fork = self.fork_of_a_finder(schema)
                if has_commit:
                    fork.execute("CREATE (:Firm {name: 'New'})")
                self.graph.execute("MATCH (f:Firm {name: 'Alder'}) DELETE f")
                if is_expired:
                    self.graph.delete_branch("found"), self.graph.delete_branch("between")
                    self.graph.command("cleanup", keep=1, yes=True)
                self.assertEqual(self.finders(fork), [("news", ["news", "registry"])])
                [conflict] = self.graph.merge("fork", dry_run=True).conflicts
                self.assertEqual(conflict.message, "theirs asserted the row, and ours deleted it")

    @extended
    def test_a_fork_inherits_more_findings_than_its_record_can_list(self):
        self.begin(TYPED)
        self.write("UNWIND range(1, 20000) AS i CREATE (:Firm {name: toString(i)})")
        self.graph.create_branch("found")
        for actor in range(12):  # each lists 160 KB of row hashes
            self.acting(f"a{actor}").on("found").execute(
                "UNWIND range(1, 20000) AS i MERGE (:Firm {name: toString(i)})")
        self.graph.on("found").create_branch("fork")
        self.graph.execute("MATCH (f:Firm {name: '7'}) DELETE f")
        [conflict] = self.graph.merge("fork", dry_run=True).conflicts
        self.assertEqual(conflict.kind, "delete_vs_update")

    def test_an_inherited_finding_is_merged_and_reverted_as_its_own_write(self):
        for schema in (None, TYPED):
            with self.subTest(typed=bool(schema)):
                fork = self.fork_of_a_finder(schema)
                self.assertEqual(self.graph.on("found").merge("fork").outcome, "already_up_to_date")
                self.assertEqual(fork.merge("found").outcome, "already_up_to_date")
                self.graph.merge("fork")
                for graph in fork, self.graph:
                    graph.revert(actor="news", since=self.since)
                    self.assertEqual(self.finders(graph), [("registry", ["registry"])])
                    graph.revert(actor="registry", since=self.since)
                    self.assertEqual(self.rows(CITIES, graph), [("Zero", None)])

    def test_a_repetition_by_the_same_actor_keeps_nothing(self):
        self.begin()
        commit = self.write(ALDER, "news")
        self.graph.create_branch("other")
        self.write(ALDER, "news")
        self.graph.revert(commit)
        self.assertEqual(self.rows(CITIES), [("Zero", None)])

    def test_a_retracted_document_leaves_what_another_says(self):
        for schema, is_merged in itertools.product((None, TYPED), (False, True)):
            with self.subTest(typed=bool(schema), is_merged=is_merged):
                self.begin(schema)
                for document, firms in ("a.pdf", ["Birch", "Cedar"]), ("b.pdf", ["Birch"]):
                    branch = self.graph.create_branch(document) if is_merged else self.graph
                    for firm in firms:
                        branch.execute(LINK, {"to": firm}, purpose=None if is_merged else document)
                    if is_merged:
                        self.graph.merge(document, purpose=document)
                self.graph.revert(purpose="a.pdf")
                self.assertEqual(self.rows("MATCH ()-->(b) RETURN b.name"), [("Birch",)])
                self.graph.revert(purpose="b.pdf")
                self.assertEqual(self.size(), (1, 0))

    def test_a_value_that_was_computed_from_the_undone_one_conflicts(self):
        self.begin()
        self.write("MATCH (f:Firm) SET f.n = 5")
        raised = self.write("MATCH (f:Firm) SET f.n = f.n + 1")
        self.write("MATCH (f:Firm) SET f.n = f.n - 1")
        [conflict] = self.graph.revert(raised, dry_run=True).conflicts
        self.assertIn("computed", conflict.message)

    def test_a_row_that_a_later_delete_missed_conflicts_when_it_returns(self):
        edge = "MATCH (:Firm {name: 'Alder'})-[r:SUPPLIES]->() DELETE r"
        node = "MATCH (f:Firm {name: 'Birch'}) DETACH DELETE f"
        many = "MATCH (f:Firm) WHERE f.name <> 'Zero' DETACH DELETE f"
        cases = (node, node, 2), (edge, edge, 3), (many, node, 4202)
        for schema, (first, later, nodes), where in itertools.product(
                (None, TYPED), cases, ("alone", "in a commit", "on a branch")):
            with self.subTest(typed=bool(schema), first=first, where=where):
                self.begin(schema)
                self.graph.execute(LINK, {"to": "Birch"})
                if first is many:
                    self.write("UNWIND range(1, 4200) AS i CREATE (:Firm {name: toString(i)})")
                undone, other = self.write(first, "news"), self.acting("registry")
                if where == "on a branch":
                    other.create_branch("side").execute(later)
                    self.graph.merge("side", delete_source=True)
                else:
                    other.execute("CREATE (:Firm {name: 'New'}) WITH 1 AS one " * (where != "alone")
                                  + later)
                kinds = [each.kind for each in self.graph.revert(undone, dry_run=True).conflicts]
                self.assertIn("delete_vs_update", kinds)
                self.graph.revert(undone, strategy="ours")
                self.assertEqual(self.size(), (nodes + (where == "in a commit"), 0))

    def test_a_row_returns_beside_a_delete_of_another_or_a_repeated_one(self):
        delete = "MATCH (f:Firm {{name: '{}'}}) DELETE f".format
        for schema in (None, TYPED):
            with self.subTest(typed=bool(schema)):
                self.begin(schema)
                self.write(ALDER)
                undone = self.write(delete("Alder"), "news")
                self.write(delete("Alder"), "news")
                self.write(delete("Birch"), "registry")
                self.write(delete("Zero"), "registry")
                self.graph.revert(undone)
                self.assertEqual(self.rows(CITIES), [("Alder", "Porto")])

    def test_a_row_that_a_later_merge_created_again_does_not_return_beside_it(self):
        for schema in (None, TYPED.replace("@key", "")):
            with self.subTest(typed=bool(schema)):
                self.begin(schema)
                self.graph.execute(LINK, {"to": "Birch"})
                undone = self.write("MATCH (f:Firm {name: 'Alder'}) DETACH DELETE f")
                self.graph.execute(LINK, {"to": "Birch"})
                self.assertTrue(self.graph.revert(undone, dry_run=True).conflicts)
                self.graph.revert(undone, strategy="ours")
                self.assertEqual(self.size(), (3, 1))

    def test_a_value_that_on_create_would_have_added_conflicts(self):
        for schema in (None, TYPED):
            with self.subTest(typed=bool(schema)):
                self.begin(schema)
                undone = self.write("MERGE (:Firm {name: 'Alder'})", "news")
                self.write("MERGE (f:Firm {name: 'Alder'}) ON CREATE SET f.city = 'Ayr'", "maps")
                [conflict] = self.graph.revert(undone, dry_run=True).conflicts
                self.assertEqual(conflict.kind, "delete_vs_update")

    def test_a_sum_that_was_assigned_after_the_undone_change_conflicts(self):
        for schema, (strategy, expected) in itertools.product(
                (None, TYPED), (("ours", 0), ("theirs", -5))):
            with self.subTest(typed=bool(schema), strategy=strategy):
                self.begin(schema)
                self.write("CREATE CONSTRAINT FOR (f:Firm) REQUIRE f.n MERGES BY SUM")
                self.write("MATCH (f:Firm) SET f.n = 10")
                undone = self.write("MATCH (f:Firm) SET f.n = f.n + 5")
                self.write("MATCH (f:Firm) SET f.n = 0")
                self.assertTrue(self.graph.revert(undone, strategy=strategy).conflicts)
                self.assertEqual(self.rows("MATCH (f:Firm) RETURN f.n"), [(expected,)])

    def test_a_load_that_loses_its_value_leaves_no_row_without_it(self):
        for strategy, expected in ("ours", [("Alder", "Ayr")]), ("theirs", []):
            self.begin(TYPED)
            undone = self.write(ALDER)
            self.graph.load([{"name": "Alder", "city": "Ayr"}], "Firm", mode="merge")
            self.graph.revert(undone, strategy=strategy)
            self.assertEqual(self.rows(CITIES), [*expected, ("Zero", None)])

    def test_a_commit_that_read_the_undone_work_is_named(self):
        self.begin()
        self.graph.create_branch("other")
        undone = self.write(ALDER)
        self.write("CREATE (:Note)")
        reader = self.write("MATCH (f:Firm {name: 'Alder'}) CREATE (:Note {city: f.city})")
        self.assertEqual(self.graph.revert(undone).built_on.relied, [reader])

    def test_finders_outlive_cleanup_and_a_backup(self):
        self.begin()
        for actor in "news", "registry":
            self.find(actor, is_on_branch=True)
        self.write("CREATE (:Note)")
        self.graph.command("cleanup", keep=1, yes=True)
        self.assertIn("registry", self.finders()[0][1])
        self.graph.command("backup", location=self.folder / "backup")
        self.graph.command("restore", location=self.folder / "backup",
                           destination=self.folder / "copy")
        with braid.open(self.folder / "copy") as restored:
            self.assertIn("registry", self.finders(restored)[0][1])

    def test_an_erased_row_has_no_earlier_finders(self):
        self.begin(TYPED)
        for actor in "news", "registry":
            self.find(actor, is_on_branch=True)
        self.graph.command("erase", node=["Firm", "Alder"], yes=True)
        self.write(ALDER, "maps")
        self.assertEqual(self.finders(), [("maps", ["maps"])])

    def test_a_revert_of_few_properties_of_large_rows_keeps_to_a_small_budget(self):
        self.start("WITH [j IN range(1, 1536) | j / 7.0] AS vector UNWIND range(1, 400) AS k "
                   "CREATE (:Doc {k: k, embedding: vector})", branches=())
        since = self.head()
        for actor in "news", "registry":
            self.write(f"MATCH (d:Doc) SET d.{actor} = 1", actor)
        with mock.patch.dict(os.environ, BRAID_MEMORY_MIB="128"):
            self.cli("revert", self.path, "--actor", "news", "--since", since)
        self.assertEqual(
            self.rows("MATCH (d:Doc) RETURN count(d.news), count(d.registry), count(d.embedding)"),
            [(0, 400, 400)])


if __name__ == "__main__":
    unittest.main()
