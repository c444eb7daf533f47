# SPDX-License-Identifier: Apache-2.0
"""Quantified path patterns, selectors, modes and hints, on both kinds of graph."""

import os
import random
import unittest
from collections import Counter

import braid
from pattern_model import Pattern, keys, random_graph
from python_case import FolderCase
from tiers import sized

TYPED = "".join(f"node {name} {{ k: I64 @key, w: I64? }}\n" for name in "AB") + "".join(
    f"edge {name}: A -> A, A -> B, B -> A, B -> B {{ k: I64?, w: I64? }}\n" for name in "RS")
NODES = "UNWIND $rows AS row CREATE (:$(row[1]) {k: row[0], w: row[2]})"
EDGES = ("UNWIND $rows AS row MATCH (a {k: row[3]}), (b {k: row[4]}) "
         "CREATE (a)-[:$(row[1]) {k: row[0], w: row[2]}]->(b)")
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules: [{actors: "*", type: A, where: row.k <> 4}, {actors: "*", type: B, where: row.k <> 4}]
"""


def fill(write, nodes, edges):
    write(NODES, {"rows": [list(node) for node in nodes]})
    write(EDGES, {"rows": [[*edge[:3], edge.source.k, edge.target.k] for edge in edges]})


def rows_of(read, text):
    return Counter(tuple(tuple(cell) if isinstance(cell, list) else cell for cell in row)
                   for row in read(text, {"two": 2} if "$two" in text else {}))


class RandomPatterns(FolderCase):
    def compare(self, readers, pattern, nodes, edges):
        names, columns = pattern.columns()
        givens = nodes[:pattern.chance.choice([1, 2])]
        every, selected = pattern.matches(nodes, edges, givens)
        permitted = Counter(tuple(keys(v[name]) for name in names) for v in every)
        shapes = Counter((v["given"].k, v["p"].nodes[0].k, v["p"].nodes[-1].k, len(v["p"].edges))
                         for v in selected)
        start = f"MATCH (given) WHERE given.k IN {list(keys(givens))} "
        text, given = start + pattern.text, names.index("given")
        first, *_, last = pattern.nodes
        ends = f"{text} RETURN DISTINCT given.k, {first}.k AS a, {last}.k AS b"
        count = f"{start} RETURN sum(COUNT {{ {pattern.text} }})"
        for number, read in enumerate(readers):
            with self.subTest(text, reader=number):
                found = rows_of(read, f"{text} RETURN {columns}")
                self.assertFalse(found - permitted)
                self.assertEqual(Counter((row[given], row[0][0], row[0][-1], len(row[1]))
                                         for row in found.elements()), shapes)
                self.assertEqual(set(rows_of(read, ends)), {shape[:3] for shape in shapes})
                self.assertEqual(list(rows_of(read, count)), [(len(selected),)])

    def test_matches_are_those_of_brute_force(self):
        for seed in range(int(os.environ.get("BRAID_PATTERN_SEEDS", sized("4", "8")))):
            chance = random.Random(seed)
            nodes, edges = random_graph(chance)
            with (self.subTest(seed=seed), braid.init(":memory:", TYPED) as typed,
                  braid.init(":memory:") as schemaless):
                readers = [self.reader(graph, seed % 4, nodes, edges)
                           for graph in (typed, schemaless)]
                for _ in range(40):
                    self.compare(readers, Pattern(chance), nodes, edges)

    @staticmethod
    def reader(graph, state, nodes, edges):
        """Reads unflushed rows, partly flushed rows, a past commit, or a transaction's own rows."""
        fill(graph.mutate, nodes, edges[:5])
        if state > 0:
            graph.command("optimize")
        if state == 3:
            transaction = graph.transaction()
            fill(transaction.execute, [], edges[5:])
            return transaction.execute
        fill(graph.mutate, [], edges[5:])
        if state < 2:
            return graph.query
        graph.mutate("MATCH (n) DETACH DELETE n")
        return graph.at("main~1").query

    def test_paths_avoid_hidden_nodes(self):
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        (self.folder / "policy.yaml").write_text(POLICY)
        chance = random.Random(1)
        nodes, edges = random_graph(chance)
        readers = []
        for name, schema in [("typed", TYPED), ("open", None)]:
            with braid.init(self.folder / name, schema) as graph:
                fill(graph.mutate, nodes, edges)
            server = self.serve(name, "--identities", "ids", "--policy", "policy.yaml")
            readers.append(self.enterContext(braid.open(server.url, token=token)).query)
        hidden = nodes.pop(4)
        visible = [edge for edge in edges if hidden not in edge]
        self.assertLess(len(visible), len(edges))
        for _ in range(25):
            self.compare(readers, Pattern(chance), nodes, visible)


class Examples(FolderCase):
    def setUp(self):
        """The nodes 1 to 12 form a clique. Node 0 has one edge, to node 1."""
        self.graph = self.enterContext(braid.init(":memory:"))
        self.graph.mutate("UNWIND range(0, 12) AS k CREATE (:A {k: k})")
        self.graph.mutate("MATCH (a), (b) WHERE 0 < a.k < b.k OR [a.k, b.k] = [0, 1] "
                          "CREATE (a)-[:R {w: b.k}]->(b)")

    def expect_counts(self, cases):
        for text, count in cases:
            with self.subTest(text):
                rows = self.graph.query(f"MATCH {text} RETURN count(*)", timeout=60)
                self.assertEqual(rows.column(), [count])

    def test_searches_end_without_listing_all_trails(self):
        self.expect_counts([
            ("ANY SHORTEST ({k: 0})--+()", 12),
            ("SHORTEST 2 ({k: 0})--+()", 24),
            ("SHORTEST 2 ACYCLIC ({k: 0})--+()", 23),
            ("ALL SHORTEST (a {k: 1})--+(a)", 11 * 10),
            ("ANY (a {k: 0}) (()--()--())+ (a)", 0),
            ("p = allShortestPaths(({k: 2})-[*]-({k: 3})) WHERE length(p) > 1", 10),
            ("p = shortestPath(({k: 2})-[*]-(b)) WHERE b.k % 9 = 4 AND length(p) = b.k", 1),
            ("(a {k: 0}) ((x)--(y) WHERE x.k < y.k < a.k + 4)+ ()", 4),
            ("({k: 0})-[r]-+() WHERE allReduce(s = 0, e IN r | s + e.w, s <= 4)", 3),
            ("({k: 0}) ((:A)--(:A))+ (b) WITH DISTINCT b", 12),
            ("((:A)--(:A)){40} WITH 1 AS one LIMIT 3", 3)])

    def test_a_condition_fails_only_for_the_edges_of_a_match(self):
        for test in ("allReduce(s = 0, e IN r | s + 1 / (e.w - 3), s < 9)",
                     "all(e IN r WHERE apoc.util.validatePredicate(e.w = 3, 'no', []))"):
            self.expect_counts([(f"({{k: 0}})-[r*]->(b) WHERE b.k + 0 = 2 AND {test}", 1)])
            self.fails(braid.TypeCheckError, self.graph.query,
                       f"MATCH ({{k: 0}})-[r*]->({{k: 3}}) WHERE {test} RETURN count(*)")

    def test_other_forms(self):
        self.expect_counts([
            ("(({k: 0})-->()){1} (()-->({k: 2})){1}", 1),
            ("({k: 1}) ((x)--()--()--(x)){1}", 11 * 10),
            ("({k: 0})-->(b), (b) ((:A)--()){1}", 11),
            ("DIFFERENT RELATIONSHIPS ({k: 0})--(b), (b)--()", 11),
            ("REPEATABLE ELEMENT BINDINGS ({k: 0})--(b), (b)--()", 12),
            ("REPEATABLE ELEMENTS ({k: 0})-[r]-()-[r]-()", 1),
            ("REPEATABLE ELEMENTS ANY (a {k: 0})--{,3}(b), ANY (b)--{,3}(a)", 13),
            ("(c {k: 7}), p = allShortestPaths(({k: 0})-[*]-({k: 3})) WHERE c IN nodes(p)", 1),
            ("(a) WHERE EXISTS { ANY (a)-->+({k: 3}) }", 3),
            ("(a) OPTIONAL MATCH ANY 2 (a)-->+(m)-->({k: 3}) WITH m WHERE m IS NULL", 11),
            ("(a) WHERE (a IS A)<-[IS R]-(IS A)", 12),
            ("any = (is)-[shortest]->(walk {k: 1}), repeatable = (is IS A)", 1),
            ("(a:A {k: 0})-[r:R]->(b) USING RANGE INDEX SEEK a:A(k) USING SCAN r:R "
             "USING JOIN ON a, b USING EXPAND INTO FROM a TO b, VIA r WHERE b.k = 1", 1)])

    def test_a_hint_chooses_the_start(self):
        plan = self.graph.query("EXPLAIN MATCH (a:A {k: 0})-->(b:A) USING SCAN b:A RETURN a")
        self.assertIn(" b: ", plan.column()[0])

    def test_a_write_sees_its_own_edges(self):
        self.graph.mutate("MATCH (a {k: 0}) UNWIND [1, 2, 3] AS i CALL (a) { "
                          "MATCH ANY 2 (a) (()-[:S]->(:B))* (m)-[:S]->{0}(b) "
                          "CREATE (b)-[:S]->(:B) }")
        self.expect_counts([("(:B)", 7)])

    def test_invalid_patterns_are_refused_with_a_position(self):
        for text in ["MATCH ((a))+", "MATCH (()-->+())+", "MATCH (p = ()-->())+", "MATCH (a)(b)",
                     "MATCH (a)((b)-->(c))", "MATCH (a) ((a)-->())+", "MATCH ((a)-[a]->())+",
                     "MATCH ((a)-->())+ WHERE a.k = 1", "MATCH (()-[r]->()-->())+, ()-[r*]->()",
                     "MATCH SHORTEST ()-->()", "MATCH ANY 0 ()-->()", "MATCH ANY $zero ()-->()",
                     "MATCH ANY ()-->(), ()", "MATCH REPEATABLE ELEMENTS ()-->+()",
                     "MATCH shortestPath((()-->())+)", "MATCH ANY shortestPath(()-[*]->())",
                     "MATCH (a) USING SCAN b:A", "CREATE (()-[:R]->()){2}", "CREATE ANY ()",
                     "MERGE (() WHERE false)", "MATCH " + "(" * 5000,
                     "MATCH ANY ()-[WHERE EXISTS { " * 20 + "()" + " }]->+()" * 20]:
            with self.subTest(text[:60]):
                error = self.fails(braid.Error, self.graph.mutate, text + " RETURN 1",
                                   {"zero": 0} if "$" in text else {})
                self.assertIn("line 1", str(error))

    def test_searches_obey_the_limits(self):
        time = {"timeout": 0.05}, "deadline_exceeded"
        memory = {"max_memory": 1 << 24}, "resource_limit"
        for text, (limit, code) in [
                ("((:A)--())+", time),
                ("ANY (p = ()--+() WHERE length(p) % 99 = 98)", time),
                ("ANY ()--{100000000}()", memory),
                ("(()--()--()--()--()--()--()--()--())+", memory)]:
            error = self.fails(braid.Error, self.graph.query, f"MATCH {text} RETURN count(*)",
                               **limit)
            self.assertEqual(error.code, code, text)


if __name__ == "__main__":
    unittest.main()
