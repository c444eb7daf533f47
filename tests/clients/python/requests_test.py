# SPDX-License-Identifier: Apache-2.0
"""Merge requests, blame and pinned merges: in this process, a server and another program."""

import datetime as dt
import unittest

import braid
from python_case import FolderCase, Held, LocalCase, Served

VALUES = {"n": 1, "huge": 2**64 - 1, "real": 2.0, "day": dt.date(2020, 1, 2), "data": b"\0\xff"}


def set_age(graph: braid.Graph, age: int) -> str | None:
    return graph.mutate("MATCH (p:Person {name: 'Bob'}) SET p.age = $age", {"age": age}).commit


class Requests(LocalCase):
    def setUp(self) -> None:
        super().setUp()
        self.draft = self.graph.create_branch("draft")

    def test_a_verdict_and_a_merge_apply_to_the_commit_that_was_read(self) -> None:
        self.graph.protect(self_approval=True)
        refusal = self.fails(braid.PreconditionFailedError, set_age, self.graph, 1)
        self.assertIn("open_request()", str(refusal))
        set_age(self.draft, 1)
        self.cli("request", "open", self.path, "draft", "--title", "Age", "--as", "agent")
        seen = self.graph.request(1)
        seen.approve()
        head = set_age(self.draft, 2)
        for step in (seen.approve, seen.reject, seen.merge):
            self.assertEqual(self.fails(braid.PreconditionFailedError, step).details["reason"],
                             "source_moved")
        request = self.graph.request(1)
        self.assertFalse(request.check())
        request.approve("fine")
        self.assertTrue(request.check())
        self.fails(braid.ReadOnlyError, self.graph.at("main").request(1).merge)
        for replayed in (False, True):
            done = request.merge(delete_source=True, key="once")
            self.assertEqual((done.source_commit, done.receipt.replayed), (head, replayed))
        self.assertEqual([each.author for each in self.graph.requests("merged")], ["agent"])
        self.assertEqual(self.graph.request(1).merge_commit, done.commit)

    def test_checks_and_blame_keep_the_types_of_values(self) -> None:
        self.fails(braid.InvalidError, self.graph.protect, checks={"a=b": "RETURN 1"})
        self.graph.protect(checks={"items": "MATCH (i:Item) RETURN i.day AS day, i",
                                   "zero": "MATCH (i:Item) RETURN 1 / (i.n - 1)"})
        commit = self.draft.load([VALUES], "Item").commit
        items, zero = self.graph.request(self.graph.open_request(self.draft, "New")).check().checks
        self.assertEqual(items.rows, [{"day": VALUES["day"],
                                       "i": {"@id": "1", "@labels": ["Item"], **VALUES}}])
        self.assertIn("zero", zero.error)
        self.draft.mutate("MATCH (i:Item) DELETE i")
        self.fails(braid.NotFoundError, self.draft.blame, "Item", "1")
        past = self.draft.at(commit).blame("Item", "1")
        self.assertEqual({row.property: row.value for row in past}, VALUES)
        edge = self.graph.query("MATCH ()-[k]->() RETURN k").scalar()
        self.assertIn(2020, [row.value for row in self.graph.blame("Knows", edge.id, edge=True)])

    def test_an_integer_names_a_row(self) -> None:
        self.draft.load([VALUES], "Item")
        self.assertEqual(self.draft.blame("Item", 1), self.draft.blame("Item", "1"))
        self.fails(braid.InvalidError, self.draft.blame, "Item", True)
        history = self.graph.command("log", branch="draft", node=("Item", 1))
        self.assertEqual(len(history["rows"]), 1)
        request = self.graph.request(self.graph.open_request(self.draft, "New"))
        self.assertEqual(request.comment("Why?", node=("Item", 1)), 1)
        self.graph.command("branch discard", source="draft", node=["Item", 1])
        self.fails(braid.NotFoundError, self.draft.blame, "Item", 1)

    def test_conflicts_and_a_pinned_merge(self) -> None:
        first, second = set_age(self.draft, 1), set_age(self.draft, 2)
        set_age(self.graph, 3)
        request = self.graph.request(self.graph.open_request("draft", "Age"))
        [conflict] = self.fails(braid.MergeConflictsError, request.merge).conflicts
        self.assertEqual((conflict.base, conflict.ours, conflict.theirs), (41, 3, 2))
        self.assertEqual(request.check().conflicts, [conflict])
        self.assertEqual(self.graph.merge("draft", dry_run=True).source_commit, second)
        self.fails(braid.InvalidError, self.graph.merge, "draft", if_source="")
        for how in ({"strategy": "ours"}, {"resolve": lambda _: braid.OURS}):
            self.fails(braid.PreconditionFailedError, self.graph.merge, "draft", if_source=first,
                       **how)
        self.assertEqual(self.graph.merge("draft", if_source=second, strategy="ours").outcome,
                         "merged")


class ServedRequests(Served, Requests):
    pass


class HeldRequests(Held, Requests):
    pass


class OtherLabels(FolderCase):
    def test_each_way_to_name_a_row_warns(self) -> None:
        graph = self.enterContext(braid.init(self.path, "schemaless"))
        graph.load([{"id": 1, "name": "Ann"}], "Customer")
        draft = graph.create_branch("draft")
        draft.mutate("MATCH (c:Customer) SET c.name = 'Anna'")
        request = graph.request(graph.open_request(draft, "Name"))
        for call in (
                lambda: graph.blame("Product", "1"),
                lambda: request.comment("c", node=("Product", "1")),
                lambda: graph.command("log", node=["Product", "1"], format="csv"),
                lambda: graph.command("erase", node=["Product", "1"], dry_run=True),
                lambda: graph.execute("CALL braid.request.comment(1, 'c', $row)",
                                      {"row": {"type": "Product", "id": "1"}}),
                lambda: graph.execute("CALL braid.branch.discard('draft', $options)",
                                      {"options": {"node": ["Product", "1"]}})):
            with self.assertRaises(braid.NotFoundError):
                call()


if __name__ == "__main__":
    unittest.main()
