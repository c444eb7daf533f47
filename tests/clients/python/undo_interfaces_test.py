# SPDX-License-Identifier: Apache-2.0
"""Undo from Python, through a server and on the command line."""

import json
import os
import subprocess
import unittest

import braid
from python_case import BRAID, TIMEOUT, LocalCase, Served
from undo_case import ADD, FIND, FIRMS, SUM, UndoCase


class Interface(LocalCase):
    SET = "MATCH (p:Person {name: 'Ada'}) SET p.age = $age"

    def set_age(self, age, graph=None):
        return (graph or self.graph).mutate(self.SET, {"age": age}).commit

    def age(self, graph=None):
        return (graph or self.graph).query("MATCH (p {name: 'Ada'}) RETURN p.age").column()[0]

    def test_a_dry_run_writes_nothing(self):
        first, second = self.set_age(1), self.set_age(2)
        plan = self.graph.revert(second, dry_run=True)
        self.assertEqual((plan.outcome, plan.commit, plan.receipt.nodes_updated),
                         ("merged", None, 1))
        for plan in (self.graph.revert(first, dry_run=True),
                     self.graph.cherry_pick(first, dry_run=True)):
            self.assertEqual((plan.outcome, len(plan.conflicts)), ("conflicts", 1))
        self.assertEqual(self.graph.revert(first, dry_run=True).built_on.commits, [second])
        self.assertEqual(self.graph.log(1)[0].id, second)

    def test_a_function_resolves_the_conflicts(self):
        first = self.set_age(1)
        self.set_age(2)
        self.graph.revert(first, resolve=lambda each: each.base + each.ours + each.theirs)
        self.assertEqual(self.age(), 1 + 2 + 36)
        self.graph.cherry_pick(first, resolve=lambda _: braid.THEIRS)
        self.assertEqual(self.age(), 1)
        self.fails(braid.NotFoundError, self.graph.conflicts)

    def test_a_pending_revert_is_durable_and_holds_back_merges(self):
        side = self.graph.create_branch("side")
        side.mutate("CREATE (:Person {name: 'Cy'})")
        first = self.set_age(1)
        self.set_age(2)
        self.fails(braid.MergeConflictsError, self.graph.revert, "HEAD~1", strategy="manual")
        pending = self.graph.command("branch conflicts")
        self.assertEqual((pending["operation"], pending["merging"]), ("revert", first))
        self.fails(braid.AlreadyExistsError, self.graph.merge, side)
        self.fails(braid.AlreadyExistsError, self.graph.cherry_pick, first, strategy="manual")
        self.graph.cherry_pick("side")
        self.graph.resolve(self.graph.conflicts()[0], braid.THEIRS)
        self.graph.revert(first)
        self.assertEqual(self.age(), 36)
        self.fails(braid.MergeConflictsError, self.graph.cherry_pick, "HEAD~2", strategy="manual")
        self.graph.abort_merge()
        self.graph.merge(side)

    def test_a_retry_returns_the_first_receipt(self):
        self.set_age(1)
        done = self.graph.revert(to="HEAD~1", key="k")
        self.set_age(2)
        again = self.graph.revert(to="HEAD~1", key="k")
        self.assertEqual((again.commit, again.receipt.replayed, self.age()), (done.commit, True, 2))
        self.fails(braid.IdempotencyConflictError, self.graph.revert, "HEAD~1", key="k")

    def test_exactly_one_thing_is_named(self):
        for wrong in ({}, {"commit": "HEAD", "to": "HEAD"}, {"actor": "ann"}, {"since": "HEAD"},
                      {"to": "HEAD", "actor": "ann", "since": "HEAD"},
                      {"commit": "HEAD", "request": True, "dry_run": True},
                      {"commit": "HEAD", "request": True, "strategy": "manual"}):
            self.fails(braid.InvalidError, self.graph.revert, **wrong)

    def test_a_protected_branch_gets_one_request_under_a_key(self):
        mistake = self.set_age(1)
        self.graph.protect(approvals=0)
        error = self.fails(braid.PreconditionFailedError, self.graph.revert, "HEAD")
        self.assertIn("request=True", error.details["remedy"])
        opened = self.graph.revert("HEAD", request=True, key="k")
        self.assertEqual((self.age(), self.age(self.graph.on(opened.branch))), (1, 36))
        request = self.graph.request(opened.request)
        self.assertEqual((request.title, request.source),
                         ("Revert a change of Person", opened.branch))
        self.assertIn(mistake, request.description)
        second = self.graph.revert(mistake, request=True)
        self.assertEqual((second.request, second.commit), (opened.request, None))
        request.merge(delete_source=True)
        again = self.graph.revert("HEAD", request=True, key="k")
        self.assertEqual((again.request, again.commit, again.receipt.replayed),
                         (opened.request, opened.commit, True))
        self.assertEqual((self.age(), len(self.graph.branches())), (36, 1))
        self.fails(braid.IdempotencyConflictError, self.graph.revert, to="HEAD", request=True,
                   key="k")

    def test_a_request_that_fails_or_has_no_change_leaves_no_branch(self):
        first, second = self.set_age(1), self.set_age(2)
        self.fails(braid.MergeConflictsError, self.graph.revert, first, request=True, key="k")
        self.fails(braid.PreconditionFailedError, self.graph.revert, second, request=True,
                   if_commit=first)
        self.assertIsNone(self.graph.revert(to="HEAD", request=True).request)
        self.assertEqual((len(self.graph.branches()), self.graph.requests()), (1, []))
        opened = self.graph.revert(first, request=True, strategy="ours", key="k")
        self.assertEqual(opened.request, 1)

    def test_the_procedure_takes_null_for_the_commit(self):
        side = self.graph.create_branch("side")
        self.set_age(1, side)
        call = "CALL braid.revert(null, {to: 'HEAD~1', dry_run: $dry}) YIELD value RETURN value"
        for is_dry_run, age in (True, 1), (False, 36):
            [value] = side.execute(call, {"dry": is_dry_run}).column()
            self.assertEqual((value["complete"], self.age(side)), (True, age))


class ServedInterface(Served, Interface):
    pass


class CommandLine(UndoCase):
    def test_the_text_says_who_built_on_the_work(self):
        self.start(SUM, FIND, branches=())
        self.write(ADD(10), "ann")
        later = self.write(ADD(100), "bob")
        self.graph.create_branch("draft")
        text = self.cli("revert", self.path, "--actor", "ann", "--since", "HEAD~2", "--dry-run")
        self.assertIn(f"1 commit by bob\n    {later}\n  open branches: draft\n", text)

    def test_a_named_graph_overrides_the_environment(self):
        self.start(FIND, ADD(1), ADD(2))
        for graph, words, count in (("other", [self.path, "--to", "HEAD~1"], 2),
                                    (self.path, ["HEAD"], 4), (self.path, ["--to", "HEAD~4"], 1)):
            done = subprocess.run([BRAID, "revert", *words, "--json"], check=True, timeout=TIMEOUT,
                                  env=os.environ | {"BRAID_GRAPH": str(graph)},
                                  stdout=subprocess.PIPE)
            self.assertEqual((json.loads(done.stdout)["outcome"], self.rows(FIRMS)),
                             ("merged", [("Alder", count)]))


if __name__ == "__main__":
    unittest.main()
