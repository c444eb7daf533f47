# SPDX-License-Identifier: Apache-2.0
"""Declared keys, which a merge joins rows by, and the successors of absorbed nodes."""

import collections
import random
import unittest
import uuid

import braid
from branches_case import BranchesCase

KEYS = ("CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.name MERGES AS KEY",
        "CREATE CONSTRAINT FOR ()-[f:FACT]-() REQUIRE f.text MERGES AS KEY",
        "CREATE CONSTRAINT FOR ()-[f:FACT]-() REQUIRE f.documents MERGES BY UNION")
TYPED = """node Entity { name: String  uuid: String?  city: String?  size: I64? }
           node Document { name: String  uuid: String  facts: [String] }
           edge FACT: Entity -> Entity { text: String  uuid: String?  documents: [String]? }"""
ABSORB = ("MATCH (a:Entity {name: $kept}), (b:Entity {name: $lost}) CALL apoc.refactor.mergeNodes("
          "[a, b], {properties: 'discard'}) YIELD node RETURN count(*)")
CITIES = "CREATE (:Entity {name: 'NYC'}), (:Entity {name: 'New York'}), (:Entity {name: 'Ann'})"
LIVES = ("MATCH (a:Entity {name: 'Ann'}), (b:Entity {name: 'NYC'}) "
         "CREATE (a)-[:FACT {text: 'lives'}]->(b) SET b.size = 8")


def read_document(branch, seed, name):
    """Works as a memory framework does, which gives each new row a random UUID."""
    chance, document, facts = random.Random(f"{seed} {name}"), str(uuid.uuid4()), []
    for _ in range(3):
        ends = dict(zip("ab", (f"firm{n}" for n in chance.sample(range(6), 2)), strict=True))
        for end in ends.values():
            if not branch.query("MATCH (e:Entity {name: $n}) RETURN 1", {"n": end}).fetchall():
                branch.execute("CREATE (:Entity {name: $n, uuid: randomUUID()})", {"n": end})
        facts.append(branch.execute(
            "MATCH (a:Entity {name: $a}), (b:Entity {name: $b}) "
            "OPTIONAL MATCH (a)-[old:FACT {text: $text}]->(b) "
            "WITH a, b, coalesce(min(old.uuid), randomUUID()) AS uuid "
            "MERGE (a)-[f:FACT {uuid: uuid, text: $text}]->(b) SET f.documents = "
            "[d IN coalesce(f.documents, []) WHERE d <> $document] + $document RETURN f.uuid",
            ends | {"text": chance.choice(["supplies", "owns"]), "document": document}).scalar())
    branch.execute("CREATE (:Document {uuid: $uuid, name: $name, facts: $facts})",
                   {"uuid": document, "name": name, "facts": sorted(set(facts))})


def content(graph):
    """The rows, with a name in place of each UUID."""
    rows = graph.query("MATCH (x:Entity) RETURN x.name, x.uuid, []").fetchall()
    rows += graph.query("MATCH (x:Document) RETURN x.name, x.uuid, x.facts").fetchall()
    rows += graph.query(
        "MATCH (a)-[x]->(b) RETURN a.name + x.text + b.name, x.uuid, x.documents").fetchall()
    names = {own: name for name, own, _ in rows}
    return collections.Counter(f"{name} {sorted(names.get(each, '?') for each in references)}"
                               for name, _, references in rows)


class IdentityCase(BranchesCase):
    def names(self, graph=None):
        return sorted(name for name, in self.rows("MATCH (e:Entity) RETURN e.name", graph))

    def facts(self):
        return self.rows("MATCH (a)-[f]->(b) RETURN a.name, f.text, b.name, b.size")


class Keys(IdentityCase):
    def sequence(self, seed, agents):
        with braid.connect(":memory:") as graph:
            for agent in "start", *agents:
                for number in range(2):
                    read_document(graph, seed, f"{agent}{number}")
            return content(graph)

    def test_agents_with_random_uuids_equal_a_sequence_also_after_a_revert(self):
        agents = ["ann", "bob", "cat", "dan"]
        for seed in range(6):
            with self.subTest(seed=seed):
                self.start(*KEYS, schema=TYPED if seed % 2 else None, branches=())
                for agent in "start", *agents:
                    branch = self.graph if agent == "start" else self.graph.create_branch(agent)
                    for number in range(2):
                        read_document(branch, seed, f"{agent}{number}")
                merges = {}
                for agent in agents:
                    if seed >= 4:
                        self.graph.command("optimize")
                    if seed in (2, 3):
                        self.graph.on(agent).merge("main")
                    merges[agent] = self.graph.merge(agent).receipt.commit
                self.assertEqual(content(self.graph), self.sequence(seed, agents))
                for agent in agents:
                    trial = self.graph.create_branch(f"without-{agent}")
                    trial.revert(merges[agent])
                    self.assertEqual(content(trial), self.sequence(
                        seed, [each for each in agents if each != agent]), agent)

    def test_a_new_row_joins_an_old_one_also_in_a_fast_forward(self):
        for schema in None, TYPED:
            one, _ = self.start(*KEYS, "CREATE (:Entity {name: 'Alder', size: 1})", schema=schema)
            one.execute("CREATE (e:Entity {name: 'Alder', city: 'Porto'}), "
                        "(e)-[:FACT {text: 'owns'}]->(e)")
            merged = self.graph.merge("one")
            self.assertEqual((merged.outcome, merged.combined[0]["rule"]), ("merged", "key"))
            self.assertEqual(self.facts(), [("Alder", "owns", "Alder", 1)])
            # The source still has both rows, and goes on with its own.
            one.execute("MATCH (e:Entity {city: 'Porto'}) SET e.city = 'Ayr'")
            self.graph.merge("one")
            self.assertEqual(self.rows("MATCH (e) RETURN e.city, e.size"), [("Ayr", 1)])
            one.merge("main")
            self.assertEqual(self.size(one), (1, 1))

    def test_different_values_of_joined_rows_conflict(self):
        self.start(*KEYS)
        with self.assertRaises(braid.MergeConflictsError) as caught:
            self.land("CREATE (:Entity {name: 'Alder', city: 'Porto'})",
                      "CREATE (:Entity {name: 'Alder', city: 'Ayr'})")
        self.assertEqual([(each.ours, each.theirs) for each in caught.exception.conflicts],
                         [("Porto", "Ayr")])

    def test_two_candidates_are_a_conflict(self):
        for strategy, count in ("ours", 2), ("theirs", 3):
            self.start(*KEYS)
            with self.assertRaises(braid.MergeConflictsError):
                self.land("CREATE (:Entity {name: 'Alder'}), (:Entity {name: 'Alder'})",
                          "CREATE (e:Entity {name: 'Alder'})-[:FACT {text: 'owns'}]->(e)")
            self.graph.merge("two", strategy=strategy)
            self.assertEqual(self.size(), (count, count - 2))

    def test_a_row_that_replaces_the_old_one_joins_nothing(self):
        one, _ = self.start(*KEYS, "CREATE (:Entity {name: 'Alder', size: 1})")
        one.execute("MATCH (e) DELETE e CREATE (:Entity {name: 'Alder', size: 2})")
        self.graph.merge("one")
        self.assertEqual(self.rows("MATCH (e) RETURN e.size"), [(2,)])

    def test_is_key_joins_and_is_unique_does_not(self):
        self.start("CREATE CONSTRAINT FOR (e:Entity) REQUIRE (e.name, e.city) IS NODE KEY")
        self.land("CREATE (:Entity {name: 'Alder', city: 'Ayr'})")
        self.assertEqual(self.names(), ["Alder"])
        self.start("CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.name IS UNIQUE")
        with self.assertRaises(braid.MergeConflictsError):
            self.land("CREATE (:Entity {name: 'Alder'})")

    def test_a_uuid_that_other_rows_share_is_not_replaced(self):
        self.start(*KEYS, "CREATE INDEX FOR (e:Entity) ON (e.team)")
        with self.assertRaises(braid.MergeConflictsError) as caught:
            self.land("WITH randomUUID() AS team UNWIND ['Alder', randomUUID()] AS name "
                      "CREATE (:Entity {name: name, team: team})")
        self.assertEqual([each.property for each in caught.exception.conflicts], ["team"])

    def test_a_revert_of_the_change_that_gave_the_key_parts_the_rows(self):
        one, _ = self.start(*KEYS, "CREATE (:Entity {name: 'Birch', size: 1})")
        rename = self.graph.execute("MATCH (e) SET e.name = 'Alder'").receipt.commit
        one.execute("CREATE (e:Entity {name: 'Alder'})-[:FACT {text: 'owns'}]->(e)")
        self.graph.merge("one")
        self.assertEqual(self.names(), ["Alder"])
        self.graph.revert(rename)
        self.assertEqual((self.names(), self.facts()),
                         (["Alder", "Birch"], [("Alder", "owns", "Alder", None)]))

    def test_a_preview_suggests_the_key_and_lists_nothing_once_it_is_declared(self):
        one, _ = self.start("CREATE (:Entity {name: 'Alder'})")
        one.execute("CREATE (:Entity {name: 'Alder'})")
        [statement] = self.graph.merge("one", dry_run=True).duplicates["suggested_keys"]
        self.graph.execute(statement)
        self.assertIsNone(self.graph.merge("one", dry_run=True).duplicates)


class Successors(IdentityCase):
    def absorb(self, graph, kept="New York", lost="NYC"):
        return graph.execute(ABSORB, {"kept": kept, "lost": lost}).receipt.commit

    def test_the_work_of_either_side_reaches_the_successor_until_that_is_reverted(self):
        for schema in None, TYPED:
            for absorbs_on_main in True, False:
                one, _ = self.start(CITIES, schema=schema)
                absorbed = self.absorb(self.graph if absorbs_on_main else one)
                (one if absorbs_on_main else self.graph).execute(LIVES)
                self.graph.merge("one")
                self.assertEqual((self.names(), self.facts()),
                                 (["Ann", "New York"], [("Ann", "lives", "New York", 8)]))
                self.graph.revert(absorbed)
                self.assertEqual(self.facts(), [("Ann", "lives", "NYC", 8)])
                self.assertEqual(self.rows("MATCH (e) WHERE e.size = 8 RETURN e.name"), [("NYC",)])

    def test_merge_finds_the_successor_of_a_key_after_a_cleanup(self):
        keyed = "node Entity { name: String @key  size: I64? }"
        for schema in None, TYPED, keyed:
            self.start(*KEYS[:schema != keyed], CITIES, "CREATE (:Entity {name: 'Gotham'})",
                       schema=schema, branches=())
            self.absorb(self.graph, "NYC", "Gotham")
            self.absorb(self.graph)
            self.graph.command("optimize")
            self.graph.command("cleanup", keep=1, yes=True)
            for source in "WITH 'NYC' AS name", "UNWIND ['Gotham', 'NYC', 'Gotham'] AS name":
                found = self.graph.execute(f"{source} MERGE p = (e:Entity {{name: name}}) "
                                           "ON MATCH SET e.size = 1 RETURN DISTINCT e.name, e.size")
                self.assertEqual(found.fetchall(), [("New York", 1)])
            self.assertEqual(self.names(), ["Ann", "New York"])

    def test_an_upsert_of_the_absorbed_key_updates_the_successor_and_keeps_its_key(self):
        keyed = "node Entity { name: String @key  size: I64? }"
        for schema in None, TYPED, keyed:
            self.start(*KEYS[:schema != keyed], CITIES, schema=schema, branches=())
            self.absorb(self.graph)
            for size, statement in enumerate((
                    "MERGE (e:Entity {name: 'NYC'}) SET e.name = 'NYC', e.size = $size",
                    "UNWIND [{name: 'NYC', size: $size}] AS row "
                    "MERGE (e:Entity {name: row.name}) SET e += row",
                    "MERGE (e:Entity {name: 'NYC'}) SET e = {name: 'NYC', size: $size}")):
                self.graph.execute(statement, {"size": size})
                self.assertEqual(self.rows("MATCH (e) RETURN e.name, e.size ORDER BY e.name"),
                                 [("Ann", None), ("New York", size)])

    def test_the_same_absorption_on_two_branches_does_not_count_twice(self):
        self.start("CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.size MERGES BY SUM",
                   "CREATE (:Entity {name: 'A', size: 1}), (:Entity {name: 'B', size: 2})")
        with self.assertRaises(braid.MergeConflictsError) as caught:
            self.land("MATCH (a {name: 'A'}), (b {name: 'B'}) SET a.size = a.size + b.size "
                      "WITH a, b CALL apoc.refactor.mergeNodes([a, b], {properties: 'discard'}) "
                      "YIELD node FINISH")
        self.assertEqual([(each.ours, each.theirs) for each in caught.exception.conflicts],
                         [(3, 3)])

    def test_a_row_that_both_sides_delete_is_not_added_to_a_sum_twice(self):
        self.start("CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.size MERGES BY SUM",
                   "CREATE (:Entity {name: 'A', size: 1}), (:Entity {name: 'B', size: 2})")
        with self.assertRaises(braid.MergeConflictsError) as caught:
            self.land("MATCH (a {name: 'A'}), (b {name: 'B'}) "
                      "SET a.size = a.size + b.size DELETE b")
        self.assertEqual([each.kind for each in caught.exception.conflicts], ["stale"])

    def test_an_absorption_counts_only_where_it_is_in_force(self):
        one, _ = self.start(*KEYS, CITIES)
        absorbed = self.absorb(one)
        again = "MATCH (e:Entity {name: 'NYC'}) DELETE e", "MERGE (e:Entity {name: 'NYC'})"
        one.revert(absorbed)
        for graph in self.graph, one:
            for statement in again:
                graph.execute(statement)
            self.assertIn("NYC", self.names(graph))

    def test_a_new_row_with_the_absorbed_key_joins_the_successor(self):
        one, _ = self.start(*KEYS, "CREATE (:Entity {name: 'Ann'})")
        self.graph.execute("CREATE (:Entity {name: 'NYC'}), (:Entity {name: 'New York'})")
        self.absorb(self.graph)
        one.execute("CREATE (:Entity {name: 'NYC'})")
        one.execute(LIVES)
        self.graph.merge("one")
        self.assertEqual((self.names(), self.facts()),
                         (["Ann", "New York"], [("Ann", "lives", "New York", 8)]))


if __name__ == "__main__":
    unittest.main()
