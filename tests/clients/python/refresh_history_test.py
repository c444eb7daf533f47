# SPDX-License-Identifier: Apache-2.0
"""A refresh finds its base after its earlier ones were merged, picked and reverted."""

import contextlib
import os
import random
import unittest

import braid
from refresh_case import FEBRUARY, JANUARY, RefreshCase, Typed, accepting
from tiers import sized

SEEDS = int(os.environ.get("BRAID_REFRESH_SEEDS", sized("4", "30")))
CHANGED = "id,name\n1,new\n5,E\n"


class History(RefreshCase):
    def setUp(self):
        super().setUp()
        self.graph.load([self.file("firms_jan.csv", JANUARY),
                         self.file("firms_feb.csv", FEBRUARY)], "Firm")

    def january(self, text, graph=None):
        return self.refresh(text, "firms_jan.csv", graph=graph)

    def february(self, text="id,name\n3,C\n", graph=None):
        return self.refresh(text, "firms_feb.csv", graph=graph)

    def assert_names(self, names):
        self.assertEqual(" ".join(row[1] for row in self.rows()), names)

    def assert_both_files_are_followed(self):
        self.january(JANUARY)
        self.february("id,name\n4,D\n")
        self.assert_names("A B D")

    def test_two_first_refreshes_are_merged(self):
        draft = self.graph.create_branch("draft")
        self.january(CHANGED, draft)
        self.february()
        self.graph.merge(draft, delete_source=True)
        self.expire()
        self.assert_both_files_are_followed()

    def test_a_merged_version_that_the_file_has_taken_back_is_corrected(self):
        draft = self.graph.create_branch("draft")
        self.january(CHANGED, draft)
        self.january(CHANGED)
        self.january(JANUARY)
        self.graph.merge(draft)
        self.assert_both_files_are_followed()

    def test_a_load_beside_a_merged_refresh_is_adopted(self):
        draft = self.graph.create_branch("draft")
        self.load("id,name\n7,G\n8,H\n", "firms_mar.csv")
        draft.execute("CREATE (:Note {text: 'later than the load'})")
        self.january(CHANGED, draft)
        self.graph.merge(draft)
        self.refresh("id,name\n8,H\n", "firms_mar.csv")
        self.assert_names("new C D E H")

    def test_an_older_refresh_is_reverted(self):
        older = self.january(CHANGED).commit
        self.february()
        self.graph.revert(older)
        self.expire()
        self.january(CHANGED)
        self.assert_names("new C E")
        self.assert_both_files_are_followed()

    def test_its_revert_is_reverted_after_another_refresh(self):
        older = self.january(CHANGED).commit
        self.february()
        self.graph.revert(older)
        undo = self.head()
        self.february(FEBRUARY)
        self.graph.revert(undo)
        self.assert_names("new C D E")
        self.assert_both_files_are_followed()

    def test_a_refresh_is_picked(self):
        draft = self.graph.create_branch("draft")
        first = self.january(CHANGED, draft).commit
        self.graph.cherry_pick(first)
        self.assert_both_files_are_followed()

    def test_a_refresh_that_is_picked_without_its_predecessor_warns(self):
        draft = self.graph.create_branch("draft")
        self.january(CHANGED, draft)
        self.graph.cherry_pick(self.february(graph=draft).commit)
        self.assertTrue(self.has_warning("follows one that the branch lacks"))
        self.january(CHANGED)
        self.assert_names("new C E")

    def test_a_tag_keeps_what_the_files_said(self):
        self.january(CHANGED)
        self.graph.command("tag create", name="good")
        for name in "XYZ":
            self.january(f"id,name\n2,{name}\n")
        self.expire()
        self.graph.revert(to="good")
        self.assert_both_files_are_followed()


class TypedHistory(Typed, History):
    pass


class RandomHistory(RefreshCase):
    """Nobody edits rows, so each refresh gives its file's rows, and has no conflict."""

    def refresh_file(self, chance, graph, number, mode="refresh"):
        ids = range(10 * number, 10 * number + 6)
        rows = [(id, chance.choice("aab")) for id in sorted(chance.sample(ids, 5))]
        text = "id,name\n" + "".join(f"{id},{name}\n" for id, name in rows)
        commit = accepting(self.load, text, f"firms_{number}.csv", graph=graph, mode=mode).commit
        self.assertEqual([row[:2] for row in self.rows(graph=graph) if row[0] in ids], rows)
        return [commit] if commit else []

    def run_history(self, chance, main):
        for number in range(3):
            self.refresh_file(chance, main, number, "append")
        commits = {main: []}
        for step in range(16):
            graph, other = chance.choice(list(commits)), chance.choice(list(commits))
            action = chance.choice(["refresh"] * 4 + ["branch", "merge", "revert"])
            if action == "refresh":
                commits[graph] += self.refresh_file(chance, graph, chance.randrange(3))
            elif action == "branch":
                commits[graph.create_branch(f"b{step}")] = list(commits[graph])
            with contextlib.suppress(braid.MergeConflictsError):
                if action == "merge" and other is not graph:
                    graph.merge(other)
                    commits[graph] += commits[other]
                elif action == "revert" and commits[graph]:
                    graph.revert(chance.choice(commits[graph]))
                    commits[graph].append(graph.log(1)[0].id)
        for graph in commits:
            for number in range(3):
                self.refresh_file(chance, graph, number)

    def test_each_refresh_gives_the_rows_of_its_file(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed), braid.connect(self.folder / f"g{seed}") as main:
                self.run_history(random.Random(seed), main)


if __name__ == "__main__":
    unittest.main()
