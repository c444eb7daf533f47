# SPDX-License-Identifier: Apache-2.0
"""Contested corrections conflict or equal one order, whichever way they were written."""

import itertools
import json
import unittest

import braid
from branches_case import BranchesCase

TYPED = """node Host { k: String @key  state: String?  city: String?  at: I64?  n: I64? }
           node Twin { age: I64?  name: String?  admin: Bool? }
           edge Uses: Twin -> Twin { n: I64? }"""
RULES = ("CREATE CONSTRAINT FOR (h:Host) REQUIRE h.at MERGES BY GREATEST",
         "CREATE CONSTRAINT FOR ()-[u:Uses]-() REQUIRE u.n MERGES BY SUM")
HOST = "MATCH (h:Host {k: 'a'}) "
TWINS = "MERGE (a:Twin {age: 1}) MERGE (b:Twin {age: 2}) "
SCHEMAS = (None, TYPED)


def in_one_statement(graph, *clauses):
    graph.execute(" WITH count(*) AS done ".join(clauses))


def in_a_transaction(graph, *statements):
    with graph.transaction() as steps:
        for text in statements:
            steps.execute(text)


def in_several_commits(graph, *statements):
    for text in statements:
        graph.execute(text)


GROUPINGS = (in_one_statement, in_a_transaction, in_several_commits)


class WritePaths(BranchesCase):
    def begin(self, schema, *statements):
        """The statements run while there is a second branch, so that MERGE derives ids."""
        self.start(*RULES, schema=schema, branches=["idle"])
        self.load(self.graph, {"state": "up", "at": 1})
        in_several_commits(self.graph, *statements)
        return [self.graph.create_branch(name) for name in ("one", "two")]

    def load(self, graph, values, mode="merge", more=0):
        keys = ["a", *map(str, range(more))]
        path = self.folder / "hosts.jsonl"
        path.write_text("".join(
            json.dumps({"type": "Host", "id": k, "data": {"k": k, **values}}) + "\n" for k in keys))
        graph.load(path, mode=mode, infer=False, **({"yes": True} if mode == "overwrite" else {}))

    def reporters(self, schema):
        """The ways to give the host these values."""
        def assignments(values):
            return [f"{HOST} SET h.{name} = {value!r}" for name, value in values.items()]

        def listed(values):
            return ", ".join(f"{name}: {json.dumps(value)}" for name, value in values.items())

        def load_in_a_transaction(graph, values):
            with graph.transaction() as steps:
                self.load(steps, values)

        ways = {
            "set": lambda graph, values: in_one_statement(graph, *assignments(values)),
            "map": lambda graph, values: graph.execute(HOST + "SET h += $v", {"v": values}),
            "transaction": lambda graph, values: in_a_transaction(graph, *assignments(values)),
            "load": self.load,
            "staged load": lambda graph, values: self.load(graph, values, more=4200),
            "load in a transaction": load_in_a_transaction}
        if schema:
            ways["gq"] = lambda graph, values: graph.execute(
                f'query q() {{ update Host set {{ {listed(values)} }} where k = "a" }}', lang="gq")
            ways["graphql"] = lambda graph, values: graph.execute(
                f'mutation {{ upsertHost(input: {{k: "a", {listed(values)}}}) {{ k }} }}',
                lang="graphql")
        return ways

    def test_a_value_that_the_newer_side_confirmed_conflicts(self):
        for schema in SCHEMAS:
            for name, report in self.reporters(schema).items():
                with self.subTest(name, typed=bool(schema)):
                    one, two = self.begin(schema)
                    one.execute(HOST + "SET h.state = 'down', h.at = 2")
                    report(two, {"state": "up", "at": 3})
                    self.fails(braid.MergeConflictsError, one.merge, "two")
                    self.fails(braid.MergeConflictsError, two.merge, "one")

    def test_a_value_that_the_newer_side_did_not_assign_merges(self):
        for schema in SCHEMAS:
            for name, report in self.reporters(schema).items():
                with self.subTest(name, typed=bool(schema)):
                    one, two = self.begin(schema)
                    one.execute(HOST + "SET h.state = 'down', h.at = 2")
                    report(two, {"city": "Oslo", "at": 3})
                    one.merge("two")
                    self.assertEqual(self.rows(HOST + "RETURN h.state, h.city, h.at", one),
                                     [("down", "Oslo", 3)])

    def test_a_row_that_is_created_again_under_its_key_confirms_its_values(self):
        for write in GROUPINGS:
            with self.subTest(write.__name__):
                one, two = self.begin(TYPED)
                one.execute(HOST + "SET h.state = 'down', h.at = 2")
                write(two, HOST + "DELETE h", "CREATE (:Host {k: 'a', state: 'up', at: 3})")
                self.fails(braid.MergeConflictsError, one.merge, "two")
                self.fails(braid.MergeConflictsError, two.merge, "one")

    def test_two_counters_that_restart_at_one_give_one(self):
        count = TWINS + "MERGE (a)-[u:Uses]->(b) SET u.n = coalesce(u.n, 0) + "
        for schema, write in itertools.product(SCHEMAS, GROUPINGS):
            with self.subTest(write.__name__, typed=bool(schema)):
                one, two = self.begin(schema, count + "10")
                for side in (one, two):
                    write(side, "MATCH ()-[old]->() DELETE old", count + "1")
                one.merge("two")
                self.assertEqual(self.rows("MATCH ()-[u]->() RETURN u.n", one), [(1,)])

    def test_a_change_does_not_reach_the_node_that_took_the_id(self):
        for schema, write in itertools.product(SCHEMAS, GROUPINGS):
            with self.subTest(write.__name__, typed=bool(schema)):
                one, two = self.begin(schema, "MERGE (t:Twin {age: 1}) SET t.name = 'Ann'")
                write(one, "MATCH (old:Twin) DELETE old",
                      "MERGE (t:Twin {age: 1}) SET t.name = 'Abe'")
                two.execute("MATCH (t:Twin {name: 'Ann'}) SET t.admin = true")
                self.fails(braid.MergeConflictsError, one.merge, "two")
                self.fails(braid.MergeConflictsError, two.merge, "one")

    def test_twins_that_absorb_each_other_conflict_and_the_same_choice_merges(self):
        absorb = ("MATCH (a:Twin {age: 1}), (b:Twin {age: 2}) CALL apoc.refactor.mergeNodes(%s, "
                  "{properties: 'discard'}) YIELD node FINISH")
        for schema, write in itertools.product(SCHEMAS, (in_one_statement, in_a_transaction)):
            with self.subTest(write.__name__, typed=bool(schema)):
                one, two = self.begin(schema, TWINS)
                write(self.graph, absorb % "[a, b]")
                write(one, absorb % "[a, b]")
                write(two, absorb % "[b, a]")
                self.fails(braid.MergeConflictsError, one.merge, "two")
                self.graph.merge("one")
                self.assertEqual(self.rows("MATCH (t:Twin) RETURN t.age"), [(1,)])

    def test_an_edge_that_absorbed_a_parallel_one_conflicts_with_its_deletion(self):
        for schema in SCHEMAS:
            with self.subTest(typed=bool(schema)):
                one, two = self.begin(
                    schema, TWINS + "CREATE (c:Twin {age: 3}), (a)-[:Uses]->(c), (b)-[:Uses]->(c)")
                one.execute(TWINS + "WITH a, b CALL apoc.refactor.mergeNodes([a, b], "
                            "{properties: 'discard', mergeRels: true}) YIELD node FINISH")
                two.execute("MATCH (:Twin {age: 1})-[u]->() DELETE u")
                self.fails(braid.MergeConflictsError, one.merge, "two")


if __name__ == "__main__":
    unittest.main()
