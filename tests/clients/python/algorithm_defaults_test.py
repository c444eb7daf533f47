# SPDX-License-Identifier: Apache-2.0
"""Unknown names, the edges of paths, and undirected edge types in algo.* and gds.*."""

import unittest

import braid
from gds_case import SCHEMA, WEIGHTED, GdsCase, nx

ROUTE = """MATCH (s:N {k: 0}), (t:N {k: 2})
    CALL gds.shortestPath.dijkstra.stream('g', {sourceNode: s, targetNode: t,
                                               relationshipWeightProperty: 'w'}) YIELD path """


class UnknownNames(GdsCase):
    def test_a_misspelt_name_is_refused_with_a_suggestion_before_any_write(self):
        typed = """node Page { k: I64 @key, size: I64?, rank: F64? }
                   edge LINKS: Page -> Page { weight: F64? }"""
        ranks = " YIELD node, score SET node.rank = score"
        write = " YIELD nodeCount CALL gds.degree.write('g', {writeProperty: 'rank'}) YIELD " \
                "writeMillis FINISH"
        for number, schema in enumerate((None, typed)):
            self.graph = self.enterContext(braid.init(self.folder / f"pages{number}", schema))
            self.rows("CREATE (:Page {k: 0, size: 1})-[:LINKS {weight: 2.0}]->(:Page {k: 1})")
            for is_flushed in (False, True):
                for text, meant in [
                        ("algo.pageRank({labels: ['Page', 'Pgae']})" + ranks, "Page"),
                        ("algo.pageRank({types: 'LNIKS'})" + ranks, "LINKS"),
                        ("algo.pageRank({weight: 'wieght', defaultWeight: 1})" + ranks, "weight"),
                        ("algo.shortestPath(null, null, {types: 'LNIKS'})", "LINKS"),
                        ("algo.knn({property: 'szie'})", "size"),
                        ("gds.graph.project('g', ['*', 'Pgae'], '*')" + write, "Page"),
                        ("gds.graph.project('g', '*', {L: {type: 'LNIKS'}})" + write, "LINKS"),
                        ("gds.graph.project('g', '*', '*', {nodeProperties: 'szie'})", "size"),
                        ("gds.graph.project('g', '*', {LINKS: {properties: {w: "
                         "{property: 'wieght', defaultValue: 1}}}})" + write, "weight"),
                        ("gds.graph.project('g', 'Page', '*') YIELD nodeCount CALL gds.wcc.stats("
                         "'g', {nodeLabels: 'Pgae'}) YIELD componentCount FINISH", "Page")]:
                    with self.subTest(text, schema=schema, is_flushed=is_flushed):
                        error = self.fails(braid.Error, self.rows, "CALL " + text)
                        self.assertEqual((error.code, error.details["remedy"]),
                                         ("type_error", f"did you mean {meant}?"))
                self.graph.command("optimize")
            self.assertEqual(self.rows("MATCH (p:Page) RETURN count(p.rank)"), [(0,)])

    def test_the_changes_of_a_statement_decide_which_names_it_knows(self):
        self.draw("0>1")
        self.assertEqual(self.rows("""CREATE (:New)-[:FRESH {w: 3}]->(:New) WITH 1 AS one
            CALL algo.degree({labels: 'New', types: 'FRESH', weight: 'w'}) YIELD degree
            RETURN sum(degree)"""), [(3,)])
        self.assertIn("`FRESH`", self.fails(braid.Error, self.rows, """MATCH ()-[r:FRESH]->()
            DELETE r WITH 1 AS one CALL algo.wcc({types: 'FRESH'}) YIELD node FINISH""").message)

    def test_a_property_need_not_be_on_every_projected_type(self):
        self.draw("0>1:2")
        self.rows("MATCH (a {k: 0}), (b {k: 1}) CREATE (a)-[:S]->(b), (:M)")
        self.rows("CALL gds.graph.project('g', ['N', 'M'], ['R', 'S'], "
                  "{nodeProperties: 'age', relationshipProperties: 'w'})")
        self.assertEqual(self.stream("degree", "score", **WEIGHTED), {0: 2, 1: 0, None: 0})

    def test_a_property_that_is_null_in_every_row_is_not_projected(self):
        self.draw("0>1")
        text = """MATCH (a)-[r]->(b) RETURN gds.graph.project('g', a, b,
            {sourceNodeProperties: {seed: a.sead}, relationshipProperties: {w: r.ww}})"""
        [(made,)] = self.rows(text)
        self.assertEqual((made["query"], made["configuration"]["query"]), (text, text))
        for config, name in [(WEIGHTED, "`w`"), ({"seedProperty": "seed"}, "`seed`")]:
            self.assertIn(name, self.fails(braid.Error, self.summary, "wcc", "write",
                                           writeProperty="c", **config).message)

    def test_long_lists_of_names_end_at_the_time_limit(self):
        self.draw("0>1")
        many = "[n IN range(1, 100000) | apoc.map.fromValues(['x' + n, '{}'])]".format
        with self.assertRaises(braid.Error) as caught:
            self.graph.query(f"CALL gds.graph.project('g', {many('N')}, 'R', "
                             f"{{nodeProperties: {many('k')}}})", timeout=1)
        self.assertIn(caught.exception.code, ("deadline_exceeded", "resource_limit"))


class Results(GdsCase):
    def test_components_lose_edges_only_to_a_positive_threshold(self):
        self.draw("0>1:5 1>2:0 2>3:-2")
        self.project()
        for threshold, count in [(None, 1), (-1, 1), (0, 1), (1, 3), (5, 4)]:
            self.assertEqual(self.summary("wcc", "stats", threshold=threshold,
                                          **WEIGHTED)["componentCount"], count, threshold)

    def test_a_path_has_virtual_edges_with_the_exact_cost_of_each_step(self):
        for schema in (None, SCHEMA):
            self.draw("0>1:9 0>1:0.1 2>1:0.2", schema)
            self.project(orientation="UNDIRECTED")
            self.rows("MATCH ()-[r:R]->() DELETE r")
            self.assertEqual(self.rows(ROUTE + """UNWIND relationships(path) AS r
                RETURN startNode(r).k, endNode(r).k, type(r), r.cost, properties(r), r:R"""),
                [(0, 1, "PATH", 0.1, {"cost": 0.1}, False),
                 (1, 2, "PATH", 0.2, {"cost": 0.2}, False)])
            [(path,)] = self.rows(ROUTE + "RETURN path")
            self.assertEqual([edge["cost"] for edge in path.edges], [0.1, 0.2])

    def test_virtual_edges_are_read_among_many_stored_ones(self):
        for schema in (None, SCHEMA):
            self.draw(" ".join(f"{k}>{k + 1}:2" for k in range(300)), schema)
            self.graph.command("optimize")
            self.project()
            edges = ROUTE + """MATCH ()-[e:R]->() WITH path, collect(e) AS stored
                               UNWIND stored + relationships(path) AS r """
            self.assertEqual(self.rows(edges + "RETURN sum(r.w), sum(r.cost), "
                                       "sum(CASE WHEN r:R THEN 1 END), count(DISTINCT id(r))"),
                             [(600, 4, 300, 302)])
            self.assertEqual(len(self.graph.execute(edges + "RETURN r")), 302)

    def test_virtual_edges_are_never_stored(self):
        for schema in (None, SCHEMA):
            self.draw("0>1:1 1>2:2", schema)
            self.project()
            legs = ROUTE + "UNWIND relationships(path) AS r "
            self.fails(braid.Error, self.rows, legs + "SET r.w = 7.0")
            for ending in ("DELETE r",
                           "CALL (r) { CREATE (:N {k: 7, real: r.cost}) } IN TRANSACTIONS"):
                self.assertIn("virtual", self.fails(braid.Error, self.rows, legs + ending).message)
            self.rows(legs + "WITH r, endNode(r) AS n SET n.real = r.cost")
            self.assertEqual(self.rows("MATCH ()-[r]->(n) RETURN type(r), n.real ORDER BY n.k"),
                             [("R", 1), ("R", 2)])


class UndirectedTypes(GdsCase):
    """R is undirected, and OUT is directed."""

    UNDIRECTED = ((0, 1, 1), (0, 2, 2), (3, 0, 4), (3, 3, 1))
    DIRECTED = ((1, 4, 1), (4, 3, 1), (5, 2, 3))

    def graphs(self):
        for schema in ("schemaless", SCHEMA.replace("real: F64?, totalCost", "w")):
            self.path = self.folder / f"g{len(schema)}"
            self.graph = self.enterContext(
                braid.init(self.path, schema + "\nload edge R { undirected }"))
            self.rows("UNWIND range(0, 5) AS k CREATE (:N {k: k})")
            for kind, edges in (("R", self.UNDIRECTED), ("OUT", self.DIRECTED)):
                self.rows(f"""UNWIND $edges AS e MATCH (a:N {{k: e[0]}}), (b:N {{k: e[1]}})
                              CREATE (a)-[:{kind} {{w: toFloat(e[2])}}]->(b)""",
                          edges=[list(edge) for edge in edges])
            yield

    def test_an_undirected_type_leads_both_ways_unless_a_direction_is_given(self):
        for _ in self.graphs():
            self.assertEqual(self.algo("betweenness", "score", types="R"),
                             {0: 3, 1: 0, 2: 0, 3: 0, 4: 0, 5: 0})
            self.assertEqual(list(self.algo("degree", "degree", types="R").values()),
                             [3, 1, 1, 3, 0, 0])
            self.assertEqual(list(self.algo("degree", "degree", types="R",
                                            direction="out").values()), [2, 0, 0, 2, 0, 0])
            for direction, count in ((None, 3), ("out", 6)):
                found = self.algo("scc", "component", types="R", direction=direction)
                self.assertEqual(len(set(found.values())), count)

    def test_each_type_of_a_mixture_keeps_its_own_direction(self):
        mixed = nx.DiGraph()
        mixed.add_weighted_edges_from([*self.UNDIRECTED, *self.DIRECTED,
                                       *((b, a, w) for a, b, w in self.UNDIRECTED)])
        for _ in self.graphs():
            self.assert_close(self.algo("betweenness", "score", weight="w"),
                              nx.betweenness_centrality(mixed, normalized=False, weight="weight"))
            self.assert_close(self.algo("pageRank", "score", weight="w"),
                              nx.link_analysis.pagerank_alg._pagerank_python(  # needs no SciPy
                                  mixed, tol=1e-12, max_iter=1000), 1e-7)
            wanted = [(a, b, distance, distance) for a, found in
                      nx.all_pairs_dijkstra_path_length(mixed) for b, distance in found.items()]
            for call in ("CALL algo.shortestPaths(a, {weight: 'w'})",
                         "MATCH (b:N) CALL algo.shortestPath(a, b, {weight: 'w'})"):
                self.assertCountEqual(self.rows(f"""MATCH (a:N) {call} YIELD node, distance, path
                    RETURN a.k, node.k, distance,
                           reduce(sum = 0.0, r IN relationships(path) | sum + r.w)"""), wanted)

    def test_a_projection_takes_the_orientation_of_each_type(self):
        for _ in self.graphs():
            [(shown,)] = self.rows("CALL gds.graph.project('g', 'N', ['R', 'OUT']) "
                                   "YIELD relationshipProjection")
            self.assertEqual({name: each["orientation"] for name, each in shown.items()},
                             {"R": "UNDIRECTED", "OUT": "NATURAL"})
            self.assertEqual(list(self.stream("degree", "score").values()), [3, 2, 1, 3, 1, 1])
            counted = "CALL gds.graph.project(randomUUID(), 'N', $types) YIELD relationshipCount"
            self.assertEqual(self.rows(counted, types={"R": {"orientation": "NATURAL"}}), [(4,)])
            error = self.fails(braid.Error, self.rows, counted, types="*")
            self.assertEqual(error.details["option"], "orientation")
            self.rows("MATCH ()-[r:OUT]->() DELETE r")
            self.assertEqual(self.rows(counted, types="*"), [(8,)])


if __name__ == "__main__":
    unittest.main()
