# SPDX-License-Identifier: Apache-2.0
"""Agents record overlapping facts on branches. The merged graph must equal a plain model."""

import collections
import concurrent.futures
import random
import unittest

from branches_case import BranchesCase
from tiers import sized

SCHEMA = """node Person {{ name: I64 {0}  at: I64?  seen: I64? }}
            node Company {{ name: I64 {0} }}
            edge WorksAt: Person -> Company {{ by: [I64]?  {1} }}"""
SETTINGS = {
    "keyed": (SCHEMA.format("@key", "@key(@src, @dst)"), []), "typed": (SCHEMA.format("", ""), []),
    "unique": (None, ["CREATE CONSTRAINT FOR (p:Person) REQUIRE p.name IS UNIQUE"]),
    "open": (None, [])}
RULES = ["CREATE CONSTRAINT FOR (n) REQUIRE n.at MERGES BY GREATEST",
         "CREATE CONSTRAINT FOR (n:Person) REQUIRE n.seen MERGES BY SUM",
         "CREATE CONSTRAINT FOR ()-[r:WorksAt]-() REQUIRE r.by MERGES BY UNION"]
RECORD = """UNWIND $pairs AS pair
            MERGE (p:Person {name: pair[0]}) SET p.at = $agent, p.seen = coalesce(p.seen, 0) + 1
            MERGE (c:Company {name: pair[1]})
            MERGE (p)-[r:WorksAt]->(c) SET r.by = coalesce(r.by, []) + $agent"""


class Teamwork(BranchesCase):
    def run_agents(self, setting, seed, agents, rows):
        chance = random.Random(seed)
        schema, constraints = SETTINGS[setting]
        branches = self.start(*constraints, schema=schema,
                              branches=[f"agent{i}" for i in range(agents)])
        for text in RULES:
            self.graph.execute(text)
        self.graph.protect(self_approval=True)
        people, edges = collections.defaultdict(list), collections.defaultdict(list)
        for agent, branch in enumerate(branches):
            pairs = [[p, chance.randrange(2)] for p in chance.sample(range(2 * rows), rows)]
            if agent % 2:
                with branch.transaction() as steps:
                    steps.execute(RECORD, {"pairs": pairs, "agent": agent})
            else:
                branch.execute(RECORD, {"pairs": pairs, "agent": agent})
            for person, company in pairs:
                people[person].append(agent)
                edges[person, company].append(agent)
            self.propose(branch)
        waiting = chance.sample(range(1, agents + 1), agents)
        while waiting:
            self.graph.request(waiting.pop()).merge()
            if len(waiting) > 1:
                self.graph.request(chance.choice(waiting)).update()
        self.assertEqual(sorted(self.rows("MATCH (p:Person) RETURN p.name, p.at, p.seen")),
                         sorted((name, max(by), len(by)) for name, by in people.items()))
        found = self.rows("MATCH (p)-[r]->(c) RETURN p.name, c.name, r.by")
        self.assertEqual(sorted(((p, c), sorted(by)) for p, c, by in found), sorted(edges.items()))
        self.assertEqual(self.size()[0], len(people) + 2)

    def test_twenty_requests_need_one_approval_each(self):
        for seed, setting in enumerate(sized(["keyed", "open"], SETTINGS)):
            with self.subTest(setting):
                self.run_agents(setting, seed, agents=20, rows=6)

    def test_bulk_merges(self):
        for setting in sized(["unique"], SETTINGS):
            with self.subTest(setting):
                self.run_agents(setting, 1, agents=3, rows=4200)

    def test_authors_outlast_cleanups_beside_two_writers(self):
        [side] = self.start("UNWIND range(0, 1) AS k CREATE (:P {k: k})", branches=["side"])
        side.execute("MATCH (p:P) WHERE p.k >= 0 SET p.found = 1")
        self.graph.merge("side")
        blame = ("MATCH (p:P) CALL history.blame(p) YIELD property, commit, complete "
                 "WHERE property = 'found' RETURN commit, complete")
        [(commit, _), _] = self.rows(blame)

        def write(k):
            for n in range(150):
                self.graph.execute("MATCH (p:P {k: $k}) SET p.n = $n", {"k": k, "n": n})

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writers = [pool.submit(write, k) for k in range(2)]
            while not all(writer.done() for writer in writers):
                self.graph.command("cleanup", keep=1, yes=True)
        for writer in writers:
            writer.result()
        self.graph.command("cleanup", keep=1, yes=True)
        self.assertEqual(self.rows(blame), [(commit, True)] * 2)


if __name__ == "__main__":
    unittest.main()
