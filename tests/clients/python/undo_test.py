# SPDX-License-Identifier: Apache-2.0
"""Reverts of commits, merges and actors, and the return to a version."""

import unittest

import braid
from python_case import BRAID, SCHEMA, TIMEOUT, names
from undo_case import ADD, EMAILS, EMPLOYERS, FIND, FIRMS, SUM, USERS, UndoCase, move_to, sign_up


class Omissions(UndoCase):
    def test_a_row_stays_until_its_last_finder_is_reverted(self):
        self.start()
        first, second = self.team(*["MERGE (:Firm {name: 'Alder'})"] * 2)
        kept = self.graph.revert(first)
        self.assertEqual((self.size(), kept.changes, kept.commit), ((1, 0), [], self.head()))
        self.graph.revert(second)
        self.assertEqual(self.size(), (0, 0))
        self.graph.revert(kept.commit)
        self.assertEqual(self.size(), (1, 0))

    def test_a_second_revert_makes_no_commit(self):
        self.start(SUM)
        first, _ = self.team(FIND, FIND)
        undo = self.graph.revert(first).commit
        for again in first, "agent0":
            self.assertEqual(self.graph.revert(again, dry_run=True).outcome, "already_up_to_date")
            self.assertIsNone(self.graph.revert(again).commit)
        self.assertEqual((self.rows(FIRMS), self.head()), ([("Alder", 1)], undo))

    def test_each_revert_of_a_revert_toggles_the_work(self):
        self.start(SUM)
        last, _ = self.team(FIND, FIND)
        for count in 1, 2, 1, 2:
            last = self.graph.revert(last).commit
            self.assertEqual(self.rows(FIRMS), [("Alder", count)])

    def test_an_actor_loses_only_its_commits_after_the_revision(self):
        self.start(SUM)
        since = self.write(FIND, "ann")
        self.write(ADD(10), "ann")
        later = self.write(ADD(100), "bob")
        self.write(ADD(1000), "ann")
        self.graph.create_branch("draft").execute("CREATE (:Note)")
        result = self.graph.revert(actor="ann", since=since)
        self.assertEqual(self.rows(FIRMS), [("Alder", 101)])
        self.assertEqual(result.built_on, braid.BuiltOn(["bob"], [later], 1, ["draft"], []))

    def test_an_actor_may_repeat_the_undo_of_its_own_work(self):
        self.start(SUM, FIND)
        since = self.head()
        self.write(ADD(10), "ann")
        for outcome in "merged", "already_up_to_date":
            done = self.acting("ann").revert(actor="ann", since=since)
            self.assertEqual((done.outcome, self.rows(FIRMS)), (outcome, [("Alder", 1)]))

    def test_an_unknown_actor_gives_a_warning(self):
        self.start(FIND)
        with self.assertWarnsRegex(braid.QueryWarning, "no commit of this actor"):
            self.assertIsNone(self.graph.revert(actor="nobody", since="HEAD").commit)

    def test_an_undo_on_a_branch_stays_in_force_after_its_merge(self):
        self.start(SUM)
        first, second, _ = self.team(FIND, FIND, FIND)
        side = self.graph.create_branch("side")
        side.revert(first)
        self.assertEqual([self.rows(FIRMS, each) for each in (side, self.graph)],
                         [[("Alder", 2)], [("Alder", 3)]])
        self.graph.execute(ADD(10))
        landed = self.graph.merge(side).commit
        self.assertIsNone(self.graph.revert(first).commit)
        self.graph.revert(second)
        self.assertEqual(self.rows(FIRMS), [("Alder", 11)])
        self.graph.revert(landed)
        self.assertEqual(self.rows(FIRMS), [("Alder", 12)])

    def test_an_undo_of_a_count_merges_after_other_agents(self):
        late, _ = self.start(SUM)
        late.execute(FIND)
        first, _ = self.team(FIND, FIND)
        undo = self.graph.revert(first, request=True).branch
        self.graph.merge(late)
        self.graph.merge(undo)
        self.assertEqual(self.rows(FIRMS), [("Alder", 2)])

    def test_a_sum_does_not_lose_one_commit_twice(self):
        self.start(SUM, FIND, branches=())
        deposit = self.write(ADD(10))
        side = self.graph.create_branch("side")
        undo = side.revert(deposit).commit
        picked = self.graph.create_branch("picked")
        picked.cherry_pick(undo)
        self.fails(braid.UnsupportedError, picked.revert, deposit)
        self.graph.revert(deposit)
        self.fails(braid.MergeConflictsError, self.graph.merge, side)

    def test_a_declaration_stays_unless_its_own_commit_is_reverted(self):
        self.start()
        merge, _ = self.team(EMAILS, "CREATE (:User)")
        self.graph.revert(merge)
        self.assertEqual(len(self.rows("SHOW CONSTRAINTS")), 1)
        self.graph.revert(self.write(SUM))
        self.assertEqual(len(self.rows("SHOW CONSTRAINTS")), 1)

    def test_rows_are_followed_through_changes_of_other_properties(self):
        self.start(schema="node Firm { name: String @key, city: String?, old: I32? }")
        first, _ = self.team("CREATE (:Firm {name: 'Alder', city: 'Ayr'})",
                             "CREATE (:Firm {name: 'Alder', old: 1})")
        self.graph.apply_schema(
            'node Firm { name: String @key, town: String? @rename_from("city"), n: I32? }',
            allow_drop=True)
        self.graph.execute("CREATE (:Firm {name: 'Birch', n: 2})")
        self.assertTrue(self.graph.revert(first).complete)
        self.assertEqual(self.rows("MATCH (c) RETURN c.name, c.town ORDER BY c.name"),
                         [("Alder", None), ("Birch", None)])

    def test_either_of_two_joined_agents_can_be_reverted(self):
        one, two = self.start(EMAILS)
        one.execute(sign_up("Ann"))
        two.execute(sign_up("Ann").replace("}", ", age: 3}", 1))
        merges = [self.graph.merge(one).commit]
        self.graph.command("branch join", source="two")
        merges.append(self.graph.merge(two).commit)
        for merge, age in zip(merges, (3, None), strict=True):
            side = self.graph.create_branch(f"age{age}")
            self.assertTrue(side.revert(merge).complete)
            self.assertEqual(self.rows("MATCH (u:User)-->(:Note) RETURN u.age", side), [(age,)])

    def test_a_large_merge_that_another_agent_repeats(self):
        self.start(SUM)
        fill = "UNWIND range({}) AS i MERGE (c:Firm {{name: i}}) ON CREATE SET c.n = 1".format
        first, second = self.team(fill("1, 4200"), fill("4101, 8300"))
        total = "MATCH (c:Firm) RETURN count(*), sum(c.n)"
        self.graph.revert(first)
        self.assertEqual(self.rows(total), [(4200, 4200)])
        self.graph.revert(second)
        self.assertEqual(self.rows(total), [(0, 0)])

    def test_two_writers_revert_at_once(self):
        self.start(SUM)
        merges = self.team(*[FIND] * 5)
        writers = [self.spawn(BRAID, "revert", self.path, merge) for merge in merges[:3] * 2]
        self.assertEqual([each.wait(TIMEOUT) for each in writers], [0] * 6)
        self.assertEqual(self.rows(FIRMS), [("Alder", 2)])


class OvertakenUndos(UndoCase):
    """Ann and Bob both find Alder, and an undo of Ann does not know of Bob."""

    ALDER = "MERGE (:Firm {name: 'Alder'})"

    def begin(self, schema=None):
        """Returns Bob's open branch, and the merge of Ann."""
        [bob] = self.start(SUM, schema=schema, branches=["bob"])
        bob.execute(self.ALDER)
        return bob, self.team(self.ALDER)[0]

    def assert_alder_is_only_bobs(self):
        self.assertEqual(self.size(), (1, 0))
        self.graph.revert(self.found.commit)
        self.assertEqual(self.size(), (0, 0))

    def test_bob_is_merged_while_the_request_of_the_undo_waits(self):
        for schema, updates in (None, False), ("node Firm { name: String, n: I64? }", True):
            bob, ann = self.begin(schema)
            request = self.graph.request(self.graph.revert(ann, request=True).request)
            self.found = self.graph.merge(bob)
            if updates:
                request.update()
            self.assertTrue(request.check().ready)
            self.graph.merge(request.source)
            self.assert_alder_is_only_bobs()

    def test_a_merge_that_cannot_be_checked_conflicts_and_changes_nothing(self):
        bob, ann = self.begin()
        request = self.graph.request(self.graph.revert(ann, request=True).request)
        self.graph.merge(bob)
        self.graph.delete_branch("agent0")
        self.graph.delete_branch("bob")
        for _ in range(3):
            self.write("CREATE (:Note)")
        self.graph.command("optimize")
        self.graph.command("cleanup", keep=1, yes=True)
        self.assertFalse(request.check().ready)
        error = self.fails(braid.MergeConflictsError, self.graph.merge, request.source)
        self.assertIn("has repeated", error.conflicts[0].message)
        self.assertEqual(self.rows(FIRMS), [("Alder", None)])

    def test_a_commit_without_a_footprint_lets_an_unchecked_merge_conflict(self):
        self.start(branches=())
        ann = self.write(self.ALDER)
        self.write("CREATE (:Note)")
        self.write("CREATE INDEX FOR (f:Firm) ON (f.name)")
        side = self.graph.at(ann).create_branch("side")
        side.revert(ann)
        self.graph.revert(self.write("CREATE (:Firm {name: 'Birch'})"))
        for graph in (self.graph, side) * 2:
            graph.execute("CREATE (:Note)")
        self.graph.command("optimize")
        self.graph.command("cleanup", keep=1, yes=True)
        error = self.fails(braid.MergeConflictsError, self.graph.merge, side)
        self.assertEqual([each.kind for each in error.conflicts], ["delete_vs_update"])
        self.graph.merge(side, strategy="theirs")
        self.assertEqual(self.rows(FIRMS), [])

    def test_two_undos_each_keep_the_row_for_the_other_agent(self):
        bob, ann = self.begin()
        merges = ann, self.graph.merge(bob).commit
        for branch in [self.graph.revert(each, request=True).branch for each in merges]:
            self.assertEqual(self.size(), (1, 0))
            self.graph.merge(branch)
        self.assertEqual(self.size(), (0, 0))

    def test_bob_has_merged_ann_before_her_undo(self):
        for place in "main", "third":
            for updates_again in False, True:
                with self.subTest(place=place, updates_again=updates_again):
                    bob, ann = self.begin()
                    bob.merge("main")
                    if place == "main":
                        self.graph.revert(ann)
                    else:
                        self.graph.create_branch(place).revert(ann)
                        self.graph.merge(place, delete_source=True)
                    self.assertEqual(self.size(), (0, 0))
                    if updates_again:
                        bob.merge("main")
                    self.found = self.graph.merge(bob)
                    self.assert_alder_is_only_bobs()

    def test_a_branch_that_only_saw_the_row_loses_it(self):
        [cat] = self.start(branches=["cat"])
        cat.execute("MERGE (:Firm {name: 'Birch'})")
        [ann] = self.team(self.ALDER)
        cat.merge("main")
        self.graph.revert(ann)
        self.graph.merge(cat)
        self.assertEqual(self.rows(FIRMS), [("Birch", None)])

    def test_the_sides_have_several_bases(self):
        bob, ann = self.begin()
        other = self.graph.create_branch("other")
        other.execute("CREATE (:Note)")
        self.graph.execute("CREATE (:Note)")
        before = self.head()
        self.graph.merge(other)
        other.merge(before)
        other.revert(ann)
        self.graph.merge(bob)
        self.graph.merge(other)
        self.assertEqual(self.rows(FIRMS), [("Alder", None)])

    def test_a_merge_that_also_changes_the_columns_is_refused(self):
        bob, ann = self.begin("node Firm { name: String, n: I64? }")
        bob.merge("main")
        bob.apply_schema(bob.schema().replace("n: I64?", "n: I64?, city: String?"))
        self.graph.revert(ann)
        error = self.fails(braid.PreconditionFailedError, self.graph.merge, bob)
        self.assertEqual(error.details["reason"], "stale_revert")
        self.graph.revert("HEAD")
        self.graph.merge(bob)
        self.graph.revert(ann)
        self.assertEqual(self.rows(FIRMS), [("Alder", None)])


class LaterWork(UndoCase):
    def conflicts(self, commit):
        error = self.fails(braid.MergeConflictsError, self.graph.revert, commit)
        return [(each.kind, each.property) for each in error.conflicts]

    def results(self, commit, text):
        """The rows of a query after the strategies ours and theirs."""
        found = []
        for strategy in "ours", "theirs":
            side = self.graph.create_branch(strategy)
            side.revert(commit, strategy=strategy)
            found.append(self.rows(text, side))
        return found

    def test_the_revert_of_a_revert_asks_no_settled_question_again(self):
        for strategy, kept in ("ours", 6), ("theirs", 1):
            self.start("CREATE (:Firm {name: 'Alder', n: 1})", branches=())
            mistake = self.write("MATCH (c:Firm) SET c.n = 5")
            side = self.graph.create_branch("side")
            side.execute(ADD(1))
            self.graph.revert(mistake)
            side.merge("main", strategy=strategy)
            for count in (6, kept) * 2:
                side.revert("HEAD")
                self.assertEqual(self.rows(FIRMS, side), [("Alder", count)])

    def test_an_update_keeps_the_row_without_the_undone_count(self):
        self.start(SUM)
        mistake = self.write(FIND)
        self.write(ADD(10))
        self.assertEqual(self.conflicts(mistake), [("delete_vs_update", None)])
        self.assertEqual(self.results(mistake, FIRMS), [[("Alder", 10)], []])

    def test_a_required_count_starts_from_zero(self):
        self.start("CREATE CONSTRAINT FOR (x:Firm) REQUIRE x.n MERGES BY SUM",
                   schema="node Firm { name: String @key, n: I32, city: String? }")
        mistake = self.write("CREATE (:Firm {name: 'Alder', n: 5})")
        self.write("MATCH (c:Firm) SET c.city = 'Ayr'")
        self.assertEqual(self.results(mistake, FIRMS), [[("Alder", 0)], []])

    def test_an_edge_keeps_its_node_until_it_is_reverted_too(self):
        self.start(SUM)
        mistake = self.write(FIND)
        edge = self.write("MATCH (c:Firm) CREATE (:Person)-[:AT]->(c)")
        self.assertEqual(self.conflicts(mistake), [("orphan_edge", None)])
        self.assertEqual(self.results(mistake, FIRMS), [[("Alder", None)], []])
        kept, removed = self.graph.on("ours"), self.graph.on("theirs")
        kept.revert(edge)
        removed.revert("HEAD")
        self.assertEqual([self.size(kept), self.size(removed)], [(0, 0), (2, 1)])

    def test_a_resolution_stays_when_another_commit_is_reverted(self):
        for strategy, city in ("ours", "Cork"), ("theirs", "Ayr"):
            self.start(SUM, "CREATE (:Firm {name: 'Alder', n: 1, city: 'Ayr'})")
            mistake = self.write("MATCH (c) SET c.city = 'Bath'")
            self.write("MATCH (c) SET c.city = 'Cork'")
            deposit = self.write(ADD(10))
            undo = self.graph.revert(mistake, strategy=strategy).commit
            self.graph.revert(deposit)
            self.assertEqual(self.rows("MATCH (c) RETURN c.city, c.n"), [(city, 1)])
            self.graph.revert(undo)
            self.assertEqual(self.rows("MATCH (c) RETURN c.city, c.n"), [("Cork", 1)])

    def test_a_later_deletion_is_no_conflict(self):
        self.start(FIND)
        mistake = self.write(ADD(1))
        self.write("MATCH (c) DELETE c")
        self.assertEqual((self.graph.revert(mistake).conflicts, self.size()), ([], (0, 0)))

    def test_a_restored_row_conflicts_with_a_later_unique_value(self):
        self.start(EMAILS, sign_up("Ann"))
        mistake = self.write("MATCH (u:User) DETACH DELETE u")
        self.write(sign_up("Bob"))
        self.assertEqual(self.conflicts(mistake), [("unique_violation", "email")])
        self.assertEqual(self.results(mistake, USERS), [[("Bob", 1)], [("Ann", 1)]])

    def test_a_restored_constraint_conflicts_with_later_rows(self):
        self.start(EMAILS.replace("CONSTRAINT", "CONSTRAINT emails"), sign_up("Ann"))
        mistake = self.write("DROP CONSTRAINT emails")
        self.write(sign_up("Bob"))
        self.assertEqual(self.conflicts(mistake), [("unique_violation", "email")])
        self.assertEqual(self.results(mistake, "MATCH (u:User) RETURN count(*)"), [[(2,)], [(1,)]])

    def test_the_loser_of_a_unique_value_returns_with_its_edges(self):
        for strategy, winner, loser in ("ours", 0, "Bob"), ("theirs", 1, "Ann"):
            self.start(EMAILS)
            merges = self.team(sign_up("Ann"), sign_up("Bob"), strategy=strategy)
            self.graph.revert(merges[winner])
            self.assertEqual((self.rows(USERS), self.size()), ([(loser, 1)], (2, 1)))
            self.graph.revert(merges[1 - winner])
            self.assertEqual(self.size(), (0, 0))

    def test_only_the_first_of_two_losers_returns(self):
        self.start(EMAILS)
        merges = self.team(*map(sign_up, ("Ann", "Bob", "Cat")), strategy="ours")
        for merge, name in zip(merges, ("Bob", "Cat"), strict=False):
            self.graph.revert(merge)
            self.assertEqual(self.rows(USERS), [(name, 1)])

    def test_a_replacement_that_lost_returns(self):
        for strategy, winner, loser in ("ours", 0, "Cedar"), ("theirs", 1, "Birch"):
            self.start("CREATE (:Person)-[:AT]->(:Firm {name: 'Alder'})")
            merges = self.team(move_to("Birch"), move_to("Cedar"), strategy=strategy)
            self.graph.revert(merges[winner])
            self.assertEqual(self.rows(EMPLOYERS), [(loser,)])

    def test_a_replacement_that_would_return_beside_another_conflicts(self):
        self.start("CREATE (:Person)-[:AT]->(:Firm {name: 'Alder'})")
        first, *_ = self.team(*map(move_to, ("Birch", "Cedar", "Birch")), strategy="ours")
        self.assertEqual(self.conflicts(first), [("delete_vs_update", None)])
        self.assertEqual(self.results(first, EMPLOYERS)[0], [("Birch",)])

    def test_a_node_that_stayed_for_an_undone_edge_is_deleted(self):
        self.start(FIND)
        edge, _ = self.team("MATCH (c:Firm) CREATE (:Person)-[:AT]->(c)",
                            "MATCH (c:Firm) DELETE c", strategy="ours")
        self.graph.revert(edge)
        self.assertEqual(self.size(), (0, 0))


class Versions(UndoCase):
    def test_a_return_restores_rows_and_schema_and_can_be_reverted(self):
        self.start(SUM, FIND)
        good = self.head()
        self.write(EMAILS)
        deposit = self.write(ADD(10))
        self.team(sign_up("Ann"))
        back = self.graph.revert(to=good).commit
        state = [self.rows(FIRMS), self.size(), len(self.rows("SHOW CONSTRAINTS"))]
        self.assertEqual(state, [[("Alder", 1)], (1, 0), 1])
        self.assertIsNone(self.graph.revert(to=good).commit)
        self.assertIsNone(self.graph.revert(deposit).commit)
        self.graph.revert(back)
        state = [self.rows(FIRMS), self.size(), len(self.rows("SHOW CONSTRAINTS"))]
        self.assertEqual(state, [[("Alder", 11)], (3, 1), 2])

    def test_reverting_a_return_restores_earlier_resolutions(self):
        self.start(SUM)
        good = self.head()
        mistake = self.write(FIND)
        self.write(ADD(10))
        self.graph.revert(mistake, strategy="ours")
        self.graph.revert(self.graph.revert(to=good).commit)
        self.assertEqual(self.rows(FIRMS), [("Alder", 10)])

    def test_a_return_keeps_the_finders_of_that_version_and_no_later_one(self):
        self.start()
        find = "MERGE (:Firm {name: 'Alder'})"
        for name in "a.pdf", "b.pdf":
            self.graph.mutate(find, purpose=name)
        self.graph.command("tag create", name="good")
        self.write("CREATE (:Note)")
        self.graph.mutate(find, purpose="c.pdf")
        self.graph.revert(to="good")
        for name, left in ("a.pdf", 1), ("b.pdf", 0):
            self.graph.revert(purpose=name)
            self.assertEqual(self.size(), (left, 0))

    def test_a_return_needs_no_version_in_between(self):
        self.start(FIND, branches=())
        self.graph.command("tag create", name="good")
        for amount in 1, 2, 3:
            self.write(ADD(amount))
        self.graph.command("cleanup", keep=1, yes=True)
        self.graph.revert(to="good")
        self.assertEqual(self.rows(FIRMS), [("Alder", 1)])

    def test_a_version_of_another_branch_can_be_taken(self):
        one, _ = self.start(FIND)
        one.execute(ADD(5))
        self.write("CREATE (:Note)")
        self.graph.revert(to="one")
        self.assertEqual((self.rows(FIRMS), self.size()), ([("Alder", 6)], (1, 0)))

    def test_retained_history_is_recomputed_after_compaction_and_cleanup(self):
        self.start(SUM, "CREATE (:Old)", "MATCH (o:Old) DELETE o", branches=())
        merges = self.team(FIND, FIND, FIND)
        self.graph.command("optimize")
        self.graph.command("cleanup", keep=4, yes=True)
        for merge, count in zip(merges, (2, 1), strict=False):
            self.assertTrue(self.graph.revert(merge).complete)
            self.assertEqual(self.rows(FIRMS), [("Alder", count)])

    def test_expired_history_fails_and_a_tag_remains(self):
        self.start(SUM, FIND, branches=())
        self.graph.command("tag create", name="before")
        self.write(ADD(10), "ann")
        self.graph.command("tag create", name="mistake")
        for amount in 100, 200, 300:
            self.write(ADD(amount))
        self.graph.command("cleanup", keep=1, yes=True)
        error = self.fails(braid.GoneError, self.graph.revert, actor="ann", since="before")
        self.assertIn("to=", error.details["remedy"])
        for options in ({}, {"dry_run": True}, {"request": True}, {"strategy": "theirs"}):
            error = self.fails(braid.GoneError, self.graph.revert, "mistake", **options)
            self.assertIn("to=", error.details["remedy"])
        self.assertEqual(self.rows(FIRMS), [("Alder", 611)])
        self.graph.revert(to="before")
        self.assertEqual(self.rows(FIRMS), [("Alder", 1)])

    def test_a_change_of_types_is_inverted(self):
        self.start(schema="node Firm { name: String @key }")
        self.acting("ann").apply_schema("node Firm { name: String @key, n: I32? }")
        self.write("CREATE (:Firm {name: 'Alder'})")
        kept = self.graph.create_branch("kept")
        kept.revert(actor="ann", since="one")
        kept.execute("MATCH (c:Firm) SET c.n = 1")
        self.assertTrue(self.graph.revert("HEAD~1").complete)
        self.assertEqual(self.rows("MATCH (c) RETURN keys(c)"), [(["name"],)])

    def test_an_actor_is_undone_after_another_has_joined_its_rows(self):
        self.start(EMAILS, "CREATE (:Start)")
        self.write("CREATE (:User {email: 'x', name: 'Ann'})")
        self.acting("bob").on("one").execute(sign_up("Ann").replace("}", ", age: 3}", 1))
        self.graph.command("branch join", source="one")
        self.graph.merge("one")
        self.graph.revert(actor="bob", since="two")
        self.assertEqual((self.rows("MATCH (u:User) RETURN properties(u)"), self.size()),
                         ([({"email": "x", "name": "Ann"},)], (2, 0)))

    def test_the_work_of_a_fork_that_followed_an_undone_join_conflicts(self):
        one, _ = self.start(EMAILS)
        self.write("CREATE (:User {email: 'x'})")
        one.execute("CREATE (:User {email: 'x', name: 'Ann'})")
        one.create_branch("fork").execute("MATCH (u) SET u.age = 3")
        self.graph.command("branch join", source="one")
        merge = self.graph.merge("one").commit
        self.graph.merge("fork")
        head = self.head()
        conflicts = self.fails(braid.MergeConflictsError, self.graph.revert, merge).conflicts
        self.assertIn("age", [each.property for each in conflicts])
        self.assertEqual(self.head(), head)
        self.graph.revert(merge, strategy="theirs")
        self.assertEqual(self.rows("MATCH (u:User) RETURN properties(u)"), [({"email": "x"},)])

    def test_erased_rows_never_return(self):
        self.start("CREATE (:Person {name: 'Ada'})-[:Knows]->(:Person {name: 'Bob'})",
                   schema=SCHEMA)
        good = self.head()
        deletion = self.write("MATCH (p:Person) DETACH DELETE p", "ann")
        self.graph.command("erase", node=["Person", "Ada"], yes=True)
        for number, what in enumerate(
                [{"commit": deletion}, {"to": good}, {"actor": "ann", "since": good}]):
            side = self.graph.create_branch(f"side{number}")
            side.revert(**what)
            self.assertEqual((names(side), self.size(side)), (["Bob"], (1, 0)))


if __name__ == "__main__":
    unittest.main()
