# SPDX-License-Identifier: Apache-2.0
"""What a merge tells beside its conflicts: suggested rules, negative sums and likely duplicates."""

import datetime as dt
import json
import subprocess
import unittest

import braid
from branches_case import BranchesCase
from python_case import BRAID, TIMEOUT


def moment(day):
    return dt.datetime(2026, 1, day, tzinfo=dt.UTC)


class AdviceCase(BranchesCase):
    def plan(self):
        """The conflicts, warnings and duplicates of merging the branch `one`."""
        self.graph.open_request("one", "t")
        return self.graph.command("request check", request=1)

    def shown(self, *words):
        return subprocess.run([BRAID, *words], text=True, check=False, stdout=subprocess.PIPE,
                              timeout=TIMEOUT).stdout


class SuggestedRules(AdviceCase):
    def diverge(self, name, base, ours, theirs, *first, schema=None, label="N"):
        [one] = self.start(*first, schema=schema, branches=["one"])
        self.graph.execute(f"CREATE (:{label} {{{name}: $v}})", {"v": base})
        one.merge("main")
        for side, value in ((self.graph, ours), (one, theirs)):
            side.execute(f"MATCH (n) SET n.{name} = $v", {"v": value})

    def suggested(self):
        [conflict] = self.plan()["conflicts"]
        return conflict.get("suggested_rule")

    def test_the_suggested_statement_makes_the_branches_merge(self):
        for name, kind, base, ours, theirs, rule, result in (
                ("mentions", "I64", 1, 2, 4, "SUM", 5),
                ("n", "I64", 1, 2, 3, "SUM", 4),
                ("orderCount", "I64", 50, 20, 90, "SUM", 60),
                ("at", "DateTime", moment(1), moment(3), moment(2), "GREATEST", moment(3)),
                ("created_at", "DateTime", None, moment(3), moment(2), "LEAST", moment(2)),
                ("lastSeen", "I64", 1, 2, 3, "GREATEST", 3),
                ("time", "String", None, "2026-01-01T10:00", "2026-01-02T09:00", "GREATEST",
                 "2026-01-02T09:00"),
                ("tags", "[String]", ["a"], ["a", "b"], ["a", "c"], "UNION", ["a", "b", "c"])):
            for schema in (None, f"node N {{ {name}: {kind}? }}"):
                with self.subTest(name, schema=schema):
                    self.diverge(name, base, ours, theirs, schema=schema)
                    statement = self.suggested()
                    self.assertEqual(
                        statement, f"CREATE CONSTRAINT FOR (n:N) REQUIRE n.{name} MERGES BY {rule}")
                    self.graph.on("one").execute(statement)
                    self.graph.merge("one", keep_both=True)
                    self.assertEqual(self.rows(f"MATCH (n) RETURN n.{name}"), [(result,)])

    def test_other_values_get_no_suggestion(self):
        for name, base, ours, theirs in (
                ("price", 10, 11, 12), ("rank", 0, 1, 2), ("v", 100, 200, 300), ("v", 5, 4, 6),
                ("v", 1.0, 2.0, 3.0), ("name", "a", "b", "c"), ("count", 1, 2, None),
                ("born", None, moment(1), moment(2)), ("vector", [0.5], [1.5], [2.5])):
            with self.subTest((name, base, ours, theirs)):
                self.diverge(name, base, ours, theirs)
                self.assertIsNone(self.suggested())

    def test_a_property_that_has_a_rule_or_is_unique_gets_none(self):
        self.diverge("count", 0, 2**62 - 1, 2**62,
                     "CREATE CONSTRAINT FOR (n) REQUIRE n.count MERGES BY UNION")
        self.assertIsNone(self.suggested())
        self.diverge("count", 0, 1, 2, schema="node N { count: I64 @unique }")
        self.assertIsNone(self.suggested())

    def test_names_stay_text(self):
        self.diverge("`a``) count`", 0, 1, 2, label="`x:y`` z`")
        self.graph.execute(self.suggested())
        self.graph.merge("one", keep_both=True)
        self.assertEqual(self.rows("MATCH (n) RETURN properties(n)"), [({"a`) count": 3},)])

    def test_an_edge_gets_one_in_the_text_of_a_merge_and_of_a_check(self):
        [one] = self.start("CREATE (a:N)-[:KNOWS {hits: 0}]->(a)", branches=["one"])
        self.graph.execute("MATCH ()-[r]->() SET r.hits = 1")
        one.execute("MATCH ()-[r]->() SET r.hits = 2")
        self.graph.open_request("one", "t")
        for words in (["merge", self.path, "one", "--dry-run"],
                      ["request", "check", self.path, "1"]):
            self.assertIn("  if this is a counter, declare a merge rule:\n    CREATE CONSTRAINT "
                          "FOR ()-[r:KNOWS]-() REQUIRE r.hits MERGES BY SUM\n", self.shown(*words))


class DuplicatesInALargeTarget(AdviceCase):
    OLD = "UNWIND range(1, 1500) AS i CREATE (:P {name: toString(i), kind: 'person'})"
    ANN = "CREATE (:P {name: 'Ann', kind: 'person'})"

    def found(self, later_commits, schema=None):
        [one] = self.start(self.OLD, schema=schema, branches=["one"])
        self.graph.execute(self.ANN)
        for i in range(later_commits):
            self.graph.execute(f"CREATE (:P {{name: 'later {i}', kind: 'person'}})")
        one.execute(self.ANN + ", (:P {name: 'Bob', kind: 'person'})")
        found = self.plan().get("duplicates", {"count": 0, "complete": True})
        return found["count"], found["complete"]

    def test_an_index_finds_the_twin_after_any_number_of_commits(self):
        for schema in (None, "node P { name: String @index  kind: String @index }"):
            self.assertEqual(self.found(50, schema), (1, True))

    def test_the_twin_is_found_without_an_index_too(self):
        self.assertEqual(self.found(50, "node P { name: String  kind: String }"), (1, True))

    def test_an_edge_of_a_hub_is_found_from_its_other_end(self):
        [one] = self.start("CREATE (h:Hub) WITH h UNWIND range(1, 6000) AS i "
                           "CREATE (h)-[:R]->(:P {n: i})", branches=["one"])
        for side in (self.graph, one):
            side.execute("MATCH (h:Hub), (p:P {n: 7}) CREATE (h)-[:R]->(p)")
        found = self.plan()["duplicates"]
        self.assertEqual((found["count"], found["complete"]), (1, True))


class ManyConflicts(AdviceCase):
    ROWS = 1_500

    def merge_in_little_memory(self, *words):
        """Each conflict holds 12 KB, and the list may take 8 MiB."""
        with braid.init(self.path, "node D { k: I64 @key  text: String }") as graph:
            graph.execute(f"UNWIND range(1, {self.ROWS}) AS k CREATE (:D {{k: k, text: $t}})",
                          {"t": "b" * 4_000})
            for side, letter in ((graph.create_branch("one"), "t"), (graph, "o")):
                side.execute("MATCH (d:D) SET d.text = $t", {"t": letter * 4_000})
        return subprocess.run(
            ["env", "BRAID_MEMORY_MIB=64", BRAID, "merge", self.path, "one", "--json", *words],
            text=True, check=False, capture_output=True, timeout=5 * TIMEOUT)

    def test_a_strategy_resolves_and_counts_those_that_are_not_listed(self):
        done = self.merge_in_little_memory("--strategy", "theirs")
        self.assertEqual(done.returncode, 0, done.stderr)
        result = json.loads(done.stdout)
        self.assertTrue(result["conflicts"])
        self.assertEqual(len(result["conflicts"]) + result["unlisted_conflicts"], self.ROWS)
        with braid.open(self.path) as graph:
            self.assertEqual(self.rows("MATCH (d:D) RETURN left(d.text, 1), count(*)", graph),
                             [("t", self.ROWS)])

    def test_unresolved_ones_are_refused(self):
        self.assertIn("resource_limit", self.merge_in_little_memory().stderr)


if __name__ == "__main__":
    unittest.main()
