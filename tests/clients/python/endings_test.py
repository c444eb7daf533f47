# SPDX-License-Identifier: Apache-2.0
"""Whether a request is ready, and what remains of one that is closed."""

import unittest

import braid
from branches_case import BranchesCase


class RequestCase(BranchesCase):
    def begin(self):
        self.one, self.two = self.start("CREATE (:N {a: 0})")
        self.head = self.one.execute("MATCH (n) SET n.a = 1 CREATE (:M)").receipt.commit
        self.propose(self.one)

    def reasons(self, **fields):
        return [each.reason for each in self.graph.request(1).check(**fields).blockers]


class Readiness(RequestCase):
    def test_the_list_has_sizes_conflicts_and_checks(self):
        def listed():
            return [(each.size, each.conflicts, each.checks, each.ready)
                    for each in self.graph.requests("all")]
        self.begin()
        self.two.execute("MATCH (n) SET n.a = 2")
        self.propose(self.two)
        self.graph.protect(self_approval=True, checks={"small": "MATCH (n) WHERE n.a > 1 RETURN n"})
        self.assertEqual(listed(), [(1, 0, "failed", False), (2, 0, "passed", True)])
        self.graph.request(1).merge()
        self.assertEqual(listed(), [(1, 1, None, False), (None, None, None, None)])

    def test_a_check_knows_the_fence(self):
        self.begin()
        self.graph.execute("CREATE ()", fence="2:10")
        self.assertEqual([self.reasons(fence=each) for each in (None, "2:9", "2:10")],
                         [["fence"], ["fence"], []])
        self.graph.request(1).merge(fence="2:10")

    def test_a_merge_that_cannot_be_planned_is_a_blocker(self):
        self.begin()
        (self.folder / "s.pg").write_text("node N { a: I64 }")
        self.cli("schema", "apply", self.path, "--schema", "s.pg", "--convert", "--yes")
        self.assertEqual(self.reasons(), ["unmergeable"])

    def test_an_independent_approver_has_written_nothing_that_is_merged(self):
        self.begin()
        self.graph.protect(self_approval=True)
        self.assertEqual(self.reasons(), [])
        self.graph.protect(independent=True)
        self.assertEqual(self.reasons(), ["approvals"])
        self.fails(braid.PreconditionFailedError, self.graph.request(1).merge)
        self.cli("mutate", self.path, "--branch", "two", "-e", "CREATE ()", "--as", "sly")
        head = self.one.merge("two").commit
        self.fails(braid.PreconditionFailedError, self.graph.request(1).approve)
        self.graph.protect(self_approval=True)
        for actor in ("sly", "fair"):
            self.cli("request", "approve", self.path, "1", "--commit", head, "--as", actor)
        self.graph.protect(self_approval=False)
        self.graph.request(1).merge()
        self.assertEqual([each.actor for each in self.graph.request(1).reviews if each.counts],
                         ["fair"])

    def test_a_protection_keeps_what_is_not_given(self):
        self.begin()
        query = "MATCH (n:Never) RETURN n"
        self.graph.protect(approvals=2, checks={"one": query})
        self.graph.protect(checks={"two": query})
        self.graph.protect(drop_checks=["one"])
        [found] = self.graph.protections()
        self.assertEqual((found.approvals, found.checks, found.independent),
                         (2, {"two": query}, True))


class Closes(RequestCase):
    def events(self):
        return str(self.graph.command("outbox claim", consumer="c", domain="review",
                                      limit=20)).count("review.close")

    def test_every_close_is_recorded_once_and_keeps_its_changes(self):
        def merge(into):
            return lambda: self.graph.on(into).merge("one", delete_source=True)

        def delete():
            self.graph.delete_branch("one", key="k")
        for steps in ([delete, delete], [lambda: self.graph.request(1).close(), delete],
                      [merge("two")], [merge("main")],
                      [lambda: self.two.merge("one"), merge("two")]):
            self.begin()
            for step in steps:
                step()
            self.graph.command("cleanup")
            shown = self.graph.request(1)
            self.assertEqual((shown.state, shown.commit, shown.ended_by, len(shown.changes)),
                             ("closed", self.head, shown.reviews[0].actor, 2))
            self.assertEqual(self.events(), 1)

    def test_a_merge_closes_the_other_requests_of_its_source(self):
        self.begin()
        self.graph.command("request open", source="two", into="one", title="t")
        self.graph.request(1).merge(delete_source=True)
        self.assertEqual([each.state for each in self.graph.requests("all")], ["closed", "merged"])
        self.assertEqual(self.events(), 1)

    def test_a_refused_deletion_closes_nothing(self):
        self.begin()
        self.one.execute("CREATE ()", fence="1:1")
        self.fails(braid.Error, self.graph.delete_branch, "one")
        self.one.protect()
        self.fails(braid.Error, self.graph.delete_branch, "one", fence="1:1")
        self.assertEqual(self.graph.request(1).state, "open")

    def test_the_changes_expire_with_the_history_of_their_time(self):
        self.begin()
        self.graph.delete_branch("two")
        for _ in range(4):
            self.graph.execute("CREATE ()")
        self.graph.delete_branch("one")
        self.graph.command("optimize")
        for limit, types in (({"older_than": "1h"}, 2), ({"keep": 2}, 2), ({"keep": 1}, 0)):
            self.graph.command("cleanup", yes=True, **limit)
            self.assertEqual(len(self.graph.request(1).changes), types)


if __name__ == "__main__":
    unittest.main()
