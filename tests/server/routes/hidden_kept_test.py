# SPDX-License-Identifier: Apache-2.0
"""Joins, cleanup, projections and time series reveal no hidden row, and lose no visible one."""

import unittest

from hidden_case import KEY, HiddenCase

OWNER = "row.owner = $actor"
HERS = "CREATE (:Doc {name: 'a', owner: 'ann'})"


class Joins(HiddenCase):
    def merge_verdict(self):
        self.draft("lead", "draft", "CREATE (:Doc {name: 'a', text: 'verdict'})")
        self.run_as("lead", "merge", "draft")
        self.assertEqual((self.texts("ann"), self.texts("lead")), ([None], ["verdict", None]))

    def test_a_row_from_a_graph_with_one_branch_gets_no_hidden_value(self):
        self.start(OWNER, KEY)
        self.write("ann", HERS)
        self.merge_verdict()

    def test_a_row_whose_write_has_expired_gets_no_hidden_value(self):
        self.start(OWNER, KEY)
        self.write("ann", HERS)
        self.expire()
        self.run_as("lead", "verify")
        self.restart()
        self.merge_verdict()

    def test_a_row_that_is_older_than_the_rules_gets_no_hidden_value(self):
        self.start(OWNER, KEY, HERS)
        self.merge_verdict()

    def test_a_merge_on_the_directory_gives_it_none_either(self):
        self.start(OWNER, KEY, HERS)
        self.draft("lead", "draft", "CREATE (:Doc {name: 'a', text: 'verdict'})")
        self.server.stop()
        self.local("merge", "draft")
        self.launch()
        self.assertEqual(self.texts("ann"), [None])

    def test_rows_with_the_same_readers_join_whoever_wrote_them(self):
        self.start("row:Shared", KEY, "CREATE (:Doc:Shared {name: 'old'})")
        self.write("ann", "CREATE (:Doc:Shared {name: 'expired'})")
        self.expire()
        self.draft("bob", "draft", "UNWIND ['old', 'expired', 'ann', 'lead'] AS name "
                                   "CREATE (:Doc:Shared {name: name, text: name})")
        for actor in "ann", "lead":
            self.write(actor, f"CREATE (:Doc:Shared {{name: '{actor}'}})")
        self.run_as("lead", "merge", "draft")
        self.assertEqual(self.texts("ann"), ["ann", "expired", "lead", "old"])


class Cleanup(HiddenCase):
    schema = "schemaless"

    def test_a_tag_shows_the_same_rows_after_a_cleanup_and_a_restart(self):
        self.start(OWNER, "UNWIND ['edited', 'hidden', 'kept', 'plain', 'returned'] AS name "
                          "CREATE (:Doc {name: name, text: name, owner: 'ann'})",
                   schema=self.schema)
        self.run_as("lead", "tag create", "audit")
        for name, change in [("kept", "text = 'x'"), ("edited", "text = 'x'"),
                             ("hidden", "owner = 'lead'"), ("returned", "owner = 'lead'"),
                             ("returned", "owner = 'ann'")]:
            self.write("lead", f"MATCH (d:Doc {{name: '{name}'}}) SET d.{change}")
        expected = ["edited", "kept", "plain", "returned"]
        for names in ["edited", "hidden"], ["plain", "returned"]:
            self.write("lead", f"MATCH (d:Doc) WHERE d.name IN {names} DELETE d")
            self.assertEqual(self.texts("ann", snapshot="audit"), expected)
            self.expire()
            self.assertEqual(self.texts("ann", snapshot="audit"), expected)
            self.restart()
            self.assertEqual(self.texts("ann", snapshot="audit"), expected)
        self.run_as("lead", "verify")

    def test_a_restart_does_not_change_the_answer_for_a_version_that_cannot_be_judged(self):
        self.start("row.owner <> 'lead'", "CREATE (:Doc {name: 'a', text: 'a', owner: 'ann'})",
                   schema=self.schema)
        self.run_as("lead", "tag create", "audit")
        self.write("lead", "MATCH (d:Doc) SET d.owner = 'bob'")
        self.write("lead", "MATCH (d:Doc) DELETE d")
        self.assertEqual(self.texts("ann", snapshot="audit"), ["a"])
        self.expire()
        self.assertEqual(self.texts("ann", snapshot="audit"), [])
        self.restart()
        self.assertEqual(self.texts("ann", snapshot="audit"), [])


class TypedCleanup(Cleanup):
    schema = "node Doc { name: String @key  text: String  owner: String }  node Other { n: I64? }"


class Projections(HiddenCase):
    def test_a_projection_ends_when_a_row_is_hidden_and_not_when_one_is_deleted(self):
        self.start(OWNER, "UNWIND [1, 2, 3] AS n CREATE (:Doc {n: n, owner: 'ann'})")
        self.run_as("lead", "branch create", "fork")
        project = "CALL gds.graph.project('g', {Doc: {properties: 'n'}}, '*') YIELD nodeCount"
        exists = "RETURN gds.graph.exists('g')"
        users = [("ann", "main"), ("ann", "fork"), ("lead", "main")]
        for actor, branch in users:
            self.assertEqual(self.values(actor, project, branch=branch), [3])
        self.write("lead", "MATCH (d:Doc {n: 1}) DELETE d")
        self.assertEqual([self.values(a, exists, branch=b) for a, b in users], [[True]] * 3)
        self.write("lead", "MATCH (d:Doc {n: 2}) SET d.owner = 'lead'")
        self.assertEqual([self.values(a, exists, branch=b) for a, b in users],
                         [[False], [False], [True]])
        for branch, count in ("main", 1), ("fork", 2):
            self.assertEqual(self.values("ann", project, branch=branch), [count])
            self.assertEqual(self.values("ann", exists, branch=branch), [True])


class Deletions(HiddenCase):
    def test_a_restricted_actor_cannot_delete_the_commit_that_hides_a_row_in_its_fork(self):
        self.start(OWNER, "CREATE (:Other)")
        self.draft("lead", "theirs", "CREATE (:Doc {text: 'a', owner: 'ann'})")
        self.run_as("ann", "branch create", "fork", "--from", "theirs")
        self.write("lead", "MATCH (d:Doc) SET d.owner = 'lead'", "theirs")
        self.assertIn("denied", self.run_as("ann", "branch delete", "theirs", "--yes", status=1))
        self.run_as("lead", "tag create", "last", "--from", "theirs")
        self.run_as("ann", "branch delete", "theirs", "--yes")
        self.assertIn("denied", self.run_as("ann", "tag delete", "last", status=1))
        self.assertEqual(self.texts("ann", branch="fork"), [])
        self.run_as("ann", "branch delete", "fork", "--yes")
        self.run_as("ann", "tag delete", "last")


class Series(HiddenCase):
    def test_a_new_node_does_not_inherit_the_series_of_a_hidden_one(self):
        self.start(OWNER, "CREATE (:Doc {name: 'a', owner: 'ann'}), (:Doc {name: 'b', owner: 'x'})",
                   schema="node Doc { name: String @key  owner: String }")
        for node in "Doc:a", "Doc:b":
            self.run_as("lead", "series append", "views", "--node", node, "--value", "7")
        self.write("lead", "MATCH (d:Doc) DELETE d")
        refusal = self.write("ann", "CREATE (:Doc {name: 'b', owner: 'ann'})", status=409)
        self.assertEqual(refusal["code"], "key_conflict")
        self.write("ann", HERS)
        self.assertEqual(self.values("ann", "MATCH (d:Doc) CALL series.range(d, 'views') "
                                            "YIELD value RETURN value"), [7])


if __name__ == "__main__":
    unittest.main()
