# SPDX-License-Identifier: Apache-2.0
"""The stored shapes and edge types of a schemaless graph, against a model."""

import collections
import copy
import itertools
import random
import unittest

import braid
from python_case import FolderCase

VALUES = {"Long": 1, "Double": 0.5, "String": "a", "Boolean": True, "LongArray": [1],
          "DoubleArray": [0.5, 1.5], "StringArray": ["a"], "List": [0.5, 1]}
NODES = 1500


class Shapes(FolderCase):
    def setUp(self):
        super().setUp()
        self.chance, self.keys = random.Random(1), itertools.count(NODES)
        self.graph = braid.init(self.path)
        self.addCleanup(lambda: self.graph.close())  # noqa: PLW0108 (reopen() replaces it)
        # A node has labels and a type of value. Edges of the type R lead from A to B, at first.
        nodes = {k: ({"ABC"[k // 500]}, self.chance.choice([*VALUES])) for k in range(NODES)}
        edges = {next(self.keys): (self.chance.choice(sources), kind, self.chance.choice(targets))
                 for kind, sources, targets in 1500 * [("R", range(500), range(500, 1000)),
                                                       ("S", range(NODES), range(NODES)),
                                                       ("T", range(990, 1010), range(990, 1010))]}
        self.graph.load([
            *({"id": f"n{k:04}", "type": min(labels),
               "data": {"k": k, "v": VALUES[kind], "x": None}}
              for k, (labels, kind) in nodes.items()),
            *({"edge": kind, "from": f"n{a:04}", "to": f"n{b:04}", "data": {"k": k}}
              for k, (a, kind, b) in edges.items())])
        self.graph.command("optimize")
        self.model = nodes, edges

    def reopen(self, **options):
        self.graph.close()
        self.graph = braid.open(self.path, **options)

    def change(self, graph, model):
        (nodes, edges), pick = model, self.chance.choice
        a, b, k, label = pick([*nodes]), pick([*nodes]), next(self.keys), pick("ABC")
        match self.chance.randrange(5):
            case 0:
                nodes[a][0].symmetric_difference_update(label)
                text = f"{'SET' if label in nodes[a][0] else 'REMOVE'} a:{label}"
            case 1:
                nodes[a] = nodes[a][0], pick([*VALUES])
                text = f"SET a.v = {VALUES[nodes[a][1]]!r}"
            case 2:
                del nodes[a]
                for key in [key for key, edge in edges.items() if a in edge]:
                    del edges[key]
                text = "DETACH DELETE a"
            case 3:
                edges[k] = a, pick("RST"), b
                text = f"MATCH (b {{k: {b}}}) CREATE (a)-[:{edges[k][1]} {{k: {k}}}]->(b)"
            case _:
                del edges[k := pick([*edges])]
                text = f"MATCH ()-[e {{k: {k}}}]->() DELETE e"
        graph.execute(f"MATCH (a {{k: {a}}}) {text}")

    def check(self, graph, model):
        nodes, edges = model
        starts, totals = collections.defaultdict(set), collections.Counter()
        for kind, label in itertools.product("RST", "AB"):
            pairs = [(a, b) for a, own, b in edges.values() if own == kind]
            back = [(b, a) for a, b in pairs]
            for arrow, hops in (("-{}->", pairs), ("<-{}-", back),
                                ("-{}-", pairs + [(a, b) for a, b in back if a != b])):
                step = f"(a){arrow.format(f'[:{kind}]')}(b:{label})"
                self.assertEqual(
                    graph.query(f"MATCH (a) RETURN sum(a.k * COUNT {{ {step} }})").scalar(),
                    sum(a for a, b in hops if label in nodes[b][0]), step)
        for a, kind, b in edges.values():
            totals.update([f"()-[:{kind}]->()", *(f"(:{x})-[:{kind}]->()" for x in nodes[a][0]),
                           *(f"()-[:{kind}]->(:{x})" for x in nodes[b][0])])
            for label in nodes[a][0]:
                starts[label, kind].add(a)
        self.assertEqual(graph.query("CALL apoc.meta.stats() YIELD relTypes").scalar(), totals)
        self.assertEqual({(row.label, row.property): row["count"]
                          for row in graph.query("CALL apoc.meta.data()")
                          if (row.type, row.elementType) == ("RELATIONSHIP", "node")},
                         {key: len(found) for key, found in starts.items()})
        kinds = collections.defaultdict(list)
        for labels, kind in nodes.values():
            kinds[*sorted(labels)].append(kind)
        self.assertEqual({tuple(row.nodeLabels): (row.propertyTypes, row.propertyObservations)
                          for row in graph.query("CALL apoc.meta.nodeTypeProperties()")
                          if row.propertyName == "v"},
                         {labels: (sorted(set(all)), len(all)) for labels, all in kinds.items()})
        self.assertEqual(graph.query("CALL db.propertyKeys()").column(), ["k", "v"])

    def files(self):
        return {path: path.read_bytes() for pattern in ("*.csr", "*.0000000000000002.idx")
                for path in self.path.rglob(pattern)}

    def test_answers_follow_writes_flushes_and_branches(self):
        self.graph.create_branch("side")
        models = {"main": self.model, "side": copy.deepcopy(self.model)}
        first = self.graph.log()[0].id, copy.deepcopy(self.model)
        for step in range(8):
            for name, model in models.items():
                with self.graph.on(name).transaction() as transaction:
                    for _ in range(10):
                        self.change(transaction, model)
                    if step == 3:
                        self.check(transaction, model)
            if step == 4:  # enough for the branch to be flushed
                self.graph.on("side").execute("MATCH (n) WHERE n.k % 99 = 0 AND n.v = 'a' "
                                              "SET n.v = $text", {"text": "long" * 9000})
            if step % 3 != 0:
                self.graph.command("optimize")
            if step % 2 == 0:
                self.reopen()
            for name, model in models.items():
                self.check(self.graph.on(name), model)
        self.check(self.graph.at(first[0]), first[1])

    def test_a_branch_with_a_few_rows_stores_nothing(self):
        stored, side = self.files(), self.graph.create_branch("side")
        for _ in range(10):
            self.change(side, self.model)
        self.graph.command("optimize")
        self.check(side, self.model)
        self.assertEqual((len(stored), self.files().keys()), (3, stored.keys()))

    def test_damage_changes_no_answer_and_optimize_repairs_it(self):
        stored = self.files()
        for tenths in range(1, 10):
            self.graph.close()
            for path, good in stored.items():
                at = len(good) * tenths // 10
                path.write_bytes(good[:at] + bytes([good[at] ^ 4]) + good[at + 1:])
            self.reopen(read_only=True)
            self.check(self.graph, self.model)
        self.reopen()
        self.graph.command("optimize")
        self.assertTrue(self.files() == stored)

    def test_no_file_keeps_an_erased_or_expired_label(self):
        def is_stored(label):
            return any(label.encode() in data for data in self.files().values())

        for label in "Erased", "Expired":
            node = self.graph.execute(f"CREATE (n:{label})-[:U]->(n) RETURN elementId(n)").scalar()
            self.graph.command("optimize")
            self.assertTrue(is_stored(label))
            if label == "Erased":
                self.graph.command("erase", node=[label, node], yes=True)
            else:
                self.graph.execute("MATCH (n:Expired) DETACH DELETE n")
                self.graph.command("cleanup", keep=1, yes=True)
            self.assertFalse(is_stored(label), label)
            self.check(self.graph, self.model)


if __name__ == "__main__":
    unittest.main()
