# SPDX-License-Identifier: Apache-2.0
"""Seeded teams of agents. Undoing some must give the graph of the others' work in sequence."""

import collections
import random
import re
import unittest

import braid
from python_case import FolderCase
from tiers import sized

AGENTS = ("ann", "bob", "cat", "dan", "eve")
SHARED = "n: I64?, tags: [String]?, at: I64?, agreed: Bool?, " + ", ".join(
    f"{agent}: I64?" for agent in AGENTS)
KEYLESS = f"""
node Entity {{ k: String, {SHARED} }}
node Staff {{ k: I64, role: String, desk: I64?, tags: [String]? }}
node Team {{ k: String }}
node Note {{ k: I64 }}
node Visit {{ k: String }}
edge KNOWS: Entity -> Entity {{ {SHARED} }}
edge MEMBER: Staff -> Team
edge WROTE: Staff -> Note
"""
KEYED = re.sub(r"\bk: \w+", r"\g<0> @key", KEYLESS)
OFFICE = ("UNWIND range(0, 5) AS k MERGE (p:Staff {k: k, role: 'none'}) "
          "SET p.desk = 0, p.tags = ['a', 'b'] MERGE (t:Team {k: 'old'}) "
          "MERGE (p)-[:MEMBER]->(t) CREATE (p)-[:WROTE]->(:Note {k: k})")


def rules(is_typed):
    subjects = ("(x:Entity)", "()-[x:KNOWS]-()") if is_typed else ("(x)", "()-[x]-()")
    declared = [(subject, name, rule) for subject in subjects
                for name, rule in {"n": "SUM", "tags": "UNION", "at": "GREATEST"}.items()]
    return [f"CREATE CONSTRAINT FOR {subject} REQUIRE x.{name} MERGES BY {rule}"
            for subject, name, rule in declared + [("(x:Staff)", "tags", "UNION")] * is_typed]


def fact(chance, agent):
    """It only adds, to rows that other agents find too."""
    x, time, tag = chance.choice("abr"), chance.randrange(99), f"'t{chance.randrange(4)}'"
    return (f"MERGE (a:Entity {{k: 'e{chance.randrange(4)}'}}) "
            f"MERGE (b:Entity {{k: 'e{chance.randrange(4, 7)}'}}) MERGE (a)-[r:KNOWS]->(b) "
            ) + chance.choice([
        "", f"SET {x}.{agent} = {time}", f"SET {x}.agreed = true",
        f"SET {x}.n = coalesce({x}.n, 0) + 1",
        f"SET {x}.tags = [t IN coalesce({x}.tags, []) WHERE t <> {tag}] + {tag}",
        f"SET {x}.at = CASE WHEN {x}.at > {time} THEN {x}.at ELSE {time} END"])


def correction(chance, agent):
    k = chance.randrange(6)
    staff = f"MATCH (p:Staff {{k: {k}}})"
    return chance.choice([
        f"{staff}-[r:MEMBER]->(:Team {{k: 'old'}}) DELETE r "
        f"MERGE (t:Team {{k: 'new{k % 2}'}}) MERGE (p)-[:MEMBER]->(t)",
        f"MATCH (x:Note {{k: {k}}}) DETACH DELETE x", f"{staff} SET p.role = '{agent}'",
        f"{staff} REMOVE p.desk",
        f"{staff} SET p.tags = [t IN p.tags WHERE t <> '{chance.choice('ab')}']"])


def content(graph):
    """All rows, without their ids and the order of their lists."""
    rows = graph.query("MATCH (x) RETURN labels(x), properties(x)").fetchall()
    rows += graph.query("MATCH (a)-[x]->(b) RETURN [a.k, type(x), b.k], properties(x)").fetchall()
    return collections.Counter(
        f"{name} {sorted((p, sorted(v) if p == 'tags' else v) for p, v in values.items())}"
        for name, values in rows)


class Teams(FolderCase):
    maxDiff = None

    def begin(self, schema, path):
        graph = braid.init(path, schema) if schema else braid.connect(path)
        graph.create_branch("idle")  # MERGE derives ids only while there is a second branch
        for statement in [*rules(schema is not None), OFFICE]:
            graph.execute(statement)
        return graph

    def in_sequence(self, schema, work, agents):
        with self.begin(schema, ":memory:") as graph:
            for agent in agents:
                for statement in work[agent]:
                    graph.execute(statement)
            return content(graph)

    def land(self, graph, chance, work):
        """No agent sees another's work while it writes. Returns the merge of each."""
        merges = {}
        for agent, branch in [(agent, graph.create_branch(agent)) for agent in work]:
            with braid.open(self.path, actor=agent) as own:
                for statement in work[agent]:
                    own.on(agent).execute(statement)
            if chance.random() < 0.4:  # as the update of its request does
                branch.merge("main", strategy="ours")
            merges[agent] = graph.merge(agent, strategy="theirs",
                                        delete_source=chance.random() < 0.5).commit
        return merges

    def check_team(self, schema, seed):
        chance = random.Random(seed)
        work = {agent: [f"CREATE (:Visit {{k: '{agent}'}})"] + [
            chance.choice([fact, fact, correction])(chance, agent)
            for _ in range(chance.randint(3, 9))] for agent in AGENTS}
        self.path = self.folder / f"g{seed}"
        with self.begin(schema, self.path) as graph:
            start = graph.log(1)[0].id
            merges = self.land(graph, chance, work)
            undos = {}
            for agent in chance.choices(AGENTS, k=6):
                if agent in undos:
                    result = graph.revert(undos.pop(agent))
                else:
                    result = (graph.revert(merges[agent]) if chance.random() < 0.5
                              else graph.revert(actor=agent, since=start))
                    undos[agent] = result.commit
                    self.assertEqual(result.built_on.commits, [])
                self.assertTrue(result.complete)
                others = [each for each in AGENTS if each not in undos]
                self.assertEqual(content(graph), self.in_sequence(schema, work, others), others)

    def check_teams(self, schema):
        for seed in range(sized(3, 25)):
            with self.subTest(seed=seed):
                self.check_team(schema, seed)

    def test_schemaless(self):
        self.check_teams(None)

    def test_typed_with_keys(self):
        self.check_teams(KEYED)

    def test_typed_without_keys(self):
        self.check_teams(KEYLESS)

    def test_a_counter_loses_one_increment_among_criss_cross_merges(self):
        for seed in range(sized(2, 10)):
            chance = random.Random(seed)
            with self.subTest(seed=seed), self.begin(None, ":memory:") as graph:
                graph.execute("CREATE (:Counter {n: 0})")
                sides = [graph.create_branch(name) for name in ("one", "two", "three")]
                added = {}
                for turn in range(6):
                    for number, side in enumerate(sides):
                        amount = 1 << (3 * turn + number)
                        done = side.execute("MATCH (c:Counter) SET c.n = c.n + $n", {"n": amount})
                        added[done.receipt.commit] = amount
                    heads = [side.log(1)[0].id for side in sides]
                    for side in sides:
                        side.merge(chance.choice(heads))
                for side in sides:
                    graph.merge(side)
                for commit in chance.sample(sorted(added), 4):
                    graph.revert(commit)
                    del added[commit]
                    self.assertEqual(graph.query("MATCH (c:Counter) RETURN c.n").column(),
                                     [sum(added.values())])


if __name__ == "__main__":
    unittest.main()
