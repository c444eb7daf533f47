# SPDX-License-Identifier: Apache-2.0
"""Merge rules for a property."""

import random
import unittest

import braid
from branches_case import BranchesCase

ADD = "MATCH (n:N) SET n.v = n.v + 1"
VALUE = "MATCH (n:N) RETURN n.v"


def rule(name, subject="(n:N)"):
    return f"CREATE CONSTRAINT FOR {subject} REQUIRE n.v MERGES BY {name}"


class Rules(BranchesCase):
    def test_each_rule_in_both_directions(self):
        """A result of None is a conflict. A type of None is tried only without a schema."""
        for name, kind, base, ours, theirs, result in (
                ("GREATEST", "I32", 9, 2, 3, 3), ("LEAST", "String", None, "b", "a", "a"),
                ("GREATEST", "I32", 9, 9, 3, 3), ("GREATEST", "I32", 1, None, 3, None),
                ("LEAST", None, 1, "2", 3, None), ("SUM", "I64", 5, 6, 6, 7),
                ("SUM", "F32", None, 1.5, 2.0, 3.5), ("SUM", "U32", 5, 3, 4, 2),
                ("SUM", "I64", 0, 2**62, 2**62, None),
                ("UNION", "[I64]", [9, 1, 5], [9, 5, 4, 3], [1, 9, 5, 3, 2], [9, 5, 2, 3, 4])):
            for schema in [None] + [f"node N {{ v: {kind}? }}"] * bool(kind):
                with self.subTest((name, base, ours, theirs), schema=schema):
                    self.start(rule(name), schema=schema, branches=())
                    self.graph.execute("CREATE (:N {v: $v})", {"v": base})
                    sides = [self.graph.create_branch(side) for side in ("one", "two")]
                    for side, value in zip(sides, (ours, theirs), strict=True):
                        side.execute("MATCH (n:N) SET n.v = $v", {"v": value})
                    heads = [side.log(1)[0].id for side in reversed(sides)]
                    for side, head in zip(sides, heads, strict=True):
                        if result is None:
                            self.fails(braid.MergeConflictsError, side.merge, head)
                        else:
                            side.merge(head, keep_both=True)
                            self.assertEqual(self.rows(VALUE, side), [(result,)])

    def test_equal_increments_add_up_with_a_rule_and_conflict_without(self):
        self.start("CREATE (:N {v: 1}), (:M {v: 1})")
        self.graph.execute(rule("SUM"))  # the branches are older than the rule
        error = self.fails(braid.MergeConflictsError, self.land, "MATCH (n) SET n.v = n.v + 1")
        self.assertEqual([(each.type, each.suggested_rule[-3:]) for each in error.conflicts],
                         [("M", "SUM")])
        [combined] = self.graph.merge("two", strategy="ours").combined
        self.assertEqual((combined["type"], combined["examples"][0]["result"]), ("N", 3))

    def test_a_counter_has_every_increment_after_criss_cross_merges(self):
        for rows, rounds in ((1, 20), (4200, 2)):
            chance = random.Random(rows)
            sides = self.start(rule("SUM", "(n)"),
                               f"UNWIND range(1, {rows}) AS i CREATE (:N {{v: 0}})")
            total = 0
            for _ in range(rounds):
                for side in sides + chance.choices(sides, k=chance.randrange(2)):
                    side.execute(ADD)
                    total += 1
                heads = [side.log(1)[0].id for side in reversed(sides)]
                for side, head in zip(sides, heads, strict=True):
                    side.merge(head)
                    self.assertEqual(self.rows(VALUE + ", count(*)", side), [(total, rows)])

    def test_a_revert_uses_all_rules_and_a_cherry_pick_only_sum(self):
        self.start(rule("SUM"), "CREATE (:N {v: 0})", ADD, ADD, ADD)
        self.graph.command("revert", commit="HEAD~2")
        self.assertEqual(self.rows(VALUE), [(2,)])
        self.start(rule("GREATEST"), "CREATE (:N {v: 0})", ADD, ADD)
        self.fails(braid.MergeConflictsError, self.graph.cherry_pick, "HEAD~1")
        first, second = (commit.id for commit in reversed(self.graph.log(2)))
        for commit, value in (first, 2), (second, 0):
            self.graph.revert(commit)
            self.assertEqual(self.rows(VALUE), [(value,)])

    def test_two_rules_for_one_value_are_a_conflict(self):
        self.start(rule("SUM"), rule("LEAST", "(n:M)"), "CREATE (:N:M {v: 0})")
        self.fails(braid.MergeConflictsError, self.land, ADD)

    def test_a_rule_must_fit_its_property(self):
        for declared, name in (("String", "SUM"), ("I64", "UNION"), ("I64 @key", "SUM")):
            self.start(schema=f"node N {{ v: {declared} }}")
            self.assertEqual(self.fails(braid.Error, self.graph.execute, rule(name)).code,
                             "type_error")
        self.graph.execute(rule("SUM", "(n)"))  # passes over the key
        self.land("CREATE (:N {v: 1})")
        self.assertEqual(self.rows(VALUE), [(1,)])

    def test_a_rule_is_declared_in_both_languages(self):
        line = "constraint hits on edge * (v) merge union"
        self.start(schema="node N {}\nedge E: N -> N { v: [I64]? }\n" + line)
        [(statement,)] = self.rows("SHOW CONSTRAINTS YIELD createStatement")
        self.graph.execute("DROP CONSTRAINT hits")
        self.assertNotIn(line, self.graph.schema())
        self.graph.execute(statement)
        self.assertIn(line, self.graph.schema())


if __name__ == "__main__":
    unittest.main()
