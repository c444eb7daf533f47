# SPDX-License-Identifier: Apache-2.0
"""What the commands tell a reviewer: searches of the log, plans, blockers and dependants."""

import unittest
import warnings

import braid
from branches_case import BranchesCase


class Reports(BranchesCase):
    def listed(self, command, *columns, **fields):
        rows = self.graph.command(command, **fields)["rows"]
        return [tuple(row[name] for name in columns) for row in rows]

    def test_the_limit_of_a_search_counts_only_the_commits_that_match(self):
        self.start(branches=())
        for purpose in "Story 1", "other", "story 2", "other", "other":
            self.graph.execute("CREATE ()", purpose=purpose)
        self.assertEqual(self.listed("log", "purpose", by_purpose="STORY", limit=2),
                         [("story 2",), ("Story 1",)])
        self.assertEqual(self.listed("log", "purpose", by_actor="nobody at all"), [])
        with self.assertRaises(braid.InvalidError):
            self.graph.command("log", by_purpose="story", node=["*", "x"])

    def test_a_planned_revert_lists_only_the_rows_that_it_changes(self):
        for schema in None, "node Firm { name: String @key  n: I64? }":
            self.start("CREATE (:Firm {name: 'Old', n: 1})", schema=schema)
            first = self.graph.on("one").execute(
                "MATCH (f:Firm) SET f.n = 2 MERGE (:Firm {name: 'Both'}) "
                "MERGE (:Firm {name: 'Own'})").receipt.commit
            self.graph.on("two").execute("MERGE (:Firm {name: 'Both'})")
            for branch in "one", "two":
                self.graph.merge(branch)
            rows = self.graph.command("revert", commit=first, dry_run=True)["changed_rows"]
            self.assertEqual(
                {row["before"]["name"]: row["after"] for row in rows},
                {"Old": {"name": "Old", "n": 1}, "Own": None})

    def test_a_large_planned_revert_has_no_empty_list_of_rows(self):
        self.start("UNWIND range(1, 30000) AS i CREATE (:P {i: i})", branches=())
        self.assertNotIn("changed_rows", self.graph.command("revert", commit="HEAD", dry_run=True))

    def test_a_list_says_what_blocks_each_request_and_closing_ends_its_merge(self):
        one, two = self.start("CREATE (:P {n: 0})")
        one.execute("MATCH (p:P) SET p.n = 1")
        two.execute("CREATE (:Q)")
        self.graph.execute("MATCH (p:P) SET p.n = 2")
        self.graph.protect()
        self.graph.open_request(one, "Conflicting")
        self.graph.open_request(two, "My own")
        self.assertEqual(self.listed("request list", "blockers", "needs_you"),
                         [("approvals", False), ("approvals conflicts", True)])
        with self.assertRaises(braid.MergeConflictsError):
            one.merge("main", strategy="manual")
        self.graph.request(1).close()
        with self.assertRaises(braid.NotFoundError):
            self.graph.command("branch conflicts", into="one")

    def test_the_dependants_of_an_item_are_those_that_end_with_it(self):
        self.start(branches=())
        for name, needed, more in (("a", [], {}), ("b", ["a"], {}), ("c", ["b"], {}), ("d", [], {}),
                                   ("e", ["a"], {"run_anyway": True}), ("f", ["e", "d"], {})):
            self.graph.submit("q", "x", id=name, depends_on=needed, **more)
        self.assertEqual(self.listed("work list", "id", dependants_of="a"), [("b",), ("c",)])
        claim = self.graph.command("work claim", queue="q", id="d", max_tenant_in_flight=1)
        self.graph.command("work finish", id="d", epoch=claim["epoch"])
        self.assertEqual(self.listed("work list", "id", dependants_of="d"), [])

    def test_a_transaction_warns_only_of_names_that_it_has_not_staged(self):
        self.start("CREATE (:Old)", branches=())
        with self.graph.transaction() as staged, warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            staged.execute("CREATE (:New)")
            staged.execute("MATCH (n:New) SET n.x = 1")
            staged.execute("MATCH (n) WHERE n:Odl DELETE n")
        self.assertEqual(["`Odl`" in str(each.message) for each in caught], [True])


if __name__ == "__main__":
    unittest.main()
