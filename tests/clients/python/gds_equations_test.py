# SPDX-License-Identifier: Apache-2.0
"""What holds for every graph: the modes and front ends agree with each other and with NetworkX."""

import itertools
import json
import math
import os
import random
import statistics
import unittest

from gds_case import SCHEMA, WEIGHTED, GdsCase, network, nx, partition, random_edges, random_nodes

import numpy as np  # isort: skip
from tiers import sized  # isort: skip

SEEDS = range(int(os.environ.get("BRAID_ALGORITHM_SEEDS", sized(1, 4))))
SIZE = 40
# The name, the streamed column, the property to write and the options.
VALUES = [("pageRank", "score", "real", WEIGHTED), ("degree", "score", "real", WEIGHTED),
          ("betweenness", "score", "real", WEIGHTED), ("wcc", "componentId", "whole", {}),
          ("wcc", "componentId", "whole", WEIGHTED | {"threshold": 3, "minComponentSize": 2}),
          ("scc", "componentId", "whole", {}), ("louvain", "communityId", "whole", WEIGHTED),
          ("leiden", "communityId", "whole", WEIGHTED),
          ("leiden", "intermediateCommunityIds", "several",
           {"includeIntermediateCommunities": True}),
          ("labelPropagation", "communityId", "whole", WEIGHTED),
          ("triangleCount", "triangleCount", "whole", {}), ("kcore", "coreValue", "whole", {}),
          ("localClusteringCoefficient", "localClusteringCoefficient", "real", {})]
PAIRS = [("knn", {"nodeProperties": ["v", "tags"], "topK": 3}), ("nodeSimilarity", WEIGHTED)]


def additive_page_rank(edges, sources, damping=0.85, iterations=20, tolerance=1e-7):
    leaving = [sum(w for a, _, w in edges if a == node) for node in range(SIZE)]
    fresh = [(1 - damping) * sources.get(node, 0) for node in range(SIZE)]
    scores = list(fresh)
    for step in range(1, iterations):
        received = [0.0] * SIZE
        for a, b, w in edges:
            if step == 1 or fresh[a] > tolerance:
                received[b] += damping * fresh[a] * w / leaving[a]
        fresh = received
        scores = [score + gain for score, gain in zip(scores, fresh, strict=True)]
    return dict(enumerate(scores))


class Equations(GdsCase):
    def graphs(self, is_simple=False, schemas=(None, SCHEMA)):
        for seed, schema in itertools.product(SEEDS, schemas):
            with self.subTest(seed=seed, typed=bool(schema)):
                self.nodes = random_nodes(seed)
                edges = random_edges(seed, is_simple=is_simple)
                self.build(self.nodes, edges, schema)
                yield edges

    def everything(self, name):
        return ([self.stream(algorithm, column, name, **config)
                 for algorithm, column, _, config in VALUES] +
                [self.pairs(algorithm, name, **config) for algorithm, config in PAIRS])

    def test_the_modes_agree(self):
        for _ in self.graphs():
            self.project()
            for algorithm, column, stored, config in VALUES:
                streamed = self.stream(algorithm, column, **config)
                self.assertGreater(len(streamed), 1)
                self.graph.execute(f"MATCH (n:N) REMOVE n.{stored}")
                stats = self.summary(algorithm, "stats", **config)
                for mode in ("mutate", "write"):
                    done = self.summary(algorithm, mode, **config, **{mode + "Property": stored})
                    self.assertEqual(done["nodePropertiesWritten"], len(streamed))
                    for key in stats.keys() - {"configuration"}:
                        self.assertTrue(key.endswith("Millis") or done[key] == stats[key], key)
                for value in (f"n.{stored}", f"gds.util.nodeProperty('g', n, '{stored}')"):
                    self.assertEqual(dict(self.rows(
                        f"MATCH (n:N) WHERE {value} IS NOT NULL RETURN n.k, {value}")), streamed)
                self.rows("CALL gds.graph.nodeProperties.drop('g', $name)", name=stored)
                self.check_summary(stats, list(streamed.values()), "minComponentSize" in config)

    def check_summary(self, stats, values, is_filtered):
        if spread := stats.get("centralityDistribution"):
            self.assertEqual((spread["min"], spread["p50"], spread["max"]),
                             (min(values), statistics.median_low(values), max(values)))
            self.assertAlmostEqual(spread["mean"], statistics.mean(values))
        for noun in {"community", "component"} if not is_filtered else ():
            if noun + "Count" in stats:
                last = [value[-1] if isinstance(value, list) else value for value in values]
                self.assertEqual(stats[noun + "Count"], len(set(last)))
                self.assertEqual(stats[noun + "Distribution"]["max"], max(map(last.count, last)))
        self.assertEqual(stats.get("globalTriangleCount", 0) * 3,
                         sum(values) if "globalTriangleCount" in stats else 0)
        if "degeneracy" in stats:
            self.assertEqual(stats["degeneracy"], max(values))

    def test_the_modes_agree_for_pairs_and_paths(self):
        for _ in self.graphs():
            self.project()
            [[source]] = self.rows("MATCH (n:N {k: 2}) RETURN elementId(n)")
            paths = "allShortestPaths.dijkstra", WEIGHTED | {"sourceNode": source}
            for algorithm, config in [*PAIRS, paths]:
                is_path = "sourceNode" in config
                stored = "totalCost" if is_path else "real"
                streamed = sorted(self.rows(
                    f"""CALL gds.{algorithm}.stream('g', $c) YIELD sourceNode, targetNode, totalCost
                        RETURN gds.util.asNode(sourceNode).k, gds.util.asNode(targetNode).k,
                               totalCost""", c=config)
                                  if is_path else self.pairs(algorithm, **config))
                for mode in ("write", "mutate"):
                    names = {mode + "RelationshipType": "OUT"}
                    if not is_path:
                        names[mode + "Property"] = stored
                    done = self.summary(algorithm, mode, **config, **names)
                    self.assertEqual(done["relationshipsWritten"], len(streamed))
                self.assertEqual(sorted(self.rows(
                    f"MATCH (a)-[r:OUT]->(b) RETURN a.k, b.k, r.{stored}")), streamed)
                self.assertEqual(sorted(self.rows(
                    """CALL gds.graph.relationshipProperty.stream('g', $name, 'OUT')
                       YIELD sourceNodeId AS a, targetNodeId AS b, propertyValue
                       RETURN gds.util.asNode(a).k, gds.util.asNode(b).k, propertyValue""",
                    name=stored)), streamed)
                self.rows("MATCH ()-[r:OUT]->() DELETE r")
                self.rows("CALL gds.graph.relationships.drop('g', 'OUT')")

    def test_the_front_ends_agree(self):
        weight = {"weight": "w"}
        unlimited = {"maxIterations": 10**6, "maxLevels": 100, "tolerance": 0}
        for _ in self.graphs(is_simple=True):
            self.project()
            self.project("u", "UNDIRECTED")
            for name, algorithm, column, config, own, result, options in [
                    ("g", "degree", "score", WEIGHTED, "degree", "degree", weight),
                    ("u", "degree", "score", {}, "degree", "degree", {"direction": "both"}),
                    ("g", "betweenness", "score", WEIGHTED, "betweenness", "score", weight),
                    ("u", "betweenness", "score", {}, "betweenness", "score",
                     {"direction": "both"}),
                    ("g", "wcc", "componentId", {}, "wcc", "component", {}),
                    ("g", "scc", "componentId", {}, "scc", "component", {}),
                    ("u", "louvain", "communityId", WEIGHTED | unlimited, "louvain", "community",
                     weight),
                    ("u", "leiden", "intermediateCommunityIds",
                     {"includeIntermediateCommunities": True, "gamma": 2, "randomSeed": 5},
                     "leiden", "levels", {"resolution": 2, "seed": 5}),
                    ("u", "labelPropagation", "communityId", {}, "labelPropagation", "community",
                     {}),
                    ("u", "triangleCount", "triangleCount", {}, "triangleCount", "triangles", {}),
                    ("u", "kcore", "coreValue", {}, "kCore", "core", {}),
                    ("u", "localClusteringCoefficient", "localClusteringCoefficient", {},
                     "clustering", "coefficient", {})]:
                self.assertEqual(self.stream(algorithm, column, name, **config),
                                 self.algo(own, result, **options), algorithm)
            for algorithm, config, options in [
                    ("knn", {"nodeProperties": "v"}, {"property": "v"}),
                    ("nodeSimilarity", WEIGHTED | {"topK": 2}, weight | {"topK": 2})]:
                self.assertEqual(self.pairs(algorithm, **config), self.rows(
                    f"CALL algo.{algorithm}($o) YIELD node, other, similarity "
                    "RETURN node.k, other.k, similarity", o=options))
            self.assertCountEqual(self.rows(
                """MATCH (s:N {k: 2}) CALL gds.allShortestPaths.dijkstra.stream('g',
                     {sourceNode: s, relationshipWeightProperty: 'w'}) YIELD totalCost, path
                   RETURN totalCost, nodes(path),
                          [r IN relationships(path) | r.cost]"""), self.rows(
                """MATCH (s:N {k: 2}) CALL algo.shortestPaths(s, {weight: 'w'}) YIELD distance, path
                   RETURN distance, nodes(path), [r IN relationships(path) | r.w]"""))

    def test_the_page_rank_of_gds_is_a_sum_of_steps(self):
        for edges in self.graphs():
            self.project()
            self.project("u", "UNDIRECTED")
            everyone = dict.fromkeys(range(SIZE), 1)
            plain = [(a, b, 1) for a, b, _ in edges]
            self.assert_close(self.stream("pageRank", "score"), additive_page_rank(plain, everyone))
            self.assert_close(
                self.stream("pageRank", "score", "u", tolerance=0.05, dampingFactor=0.7,
                            **WEIGHTED),
                additive_page_rank(edges + [(b, a, w) for a, b, w in edges], everyone, 0.7,
                                   tolerance=0.05))
            ids = dict(self.rows("MATCH (n:N) RETURN n.k, id(n)"))
            self.assert_close(
                self.stream("pageRank", "score", sourceNodes=[ids[2], [ids[5], 3]],
                            maxIterations=5),
                additive_page_rank(plain, {2: 1, 5: 3}, iterations=5))

    def test_the_procedures_agree_with_networkx(self):
        for edges in self.graphs():
            multi = network(SIZE, edges)
            ids = dict(self.rows("MATCH (n:N) RETURN n.k, elementId(n)"))
            # NetworkX's own pagerank() needs SciPy.
            matrix = nx.google_matrix(multi, personalization={2: 1, 5: 3}, nodelist=range(SIZE))
            wanted = np.linalg.matrix_power(matrix, 300)[0]
            self.assert_close(self.algo("pageRank", "score", weight="w",
                                        sources=[ids[2], [ids[5], 3]]),
                              dict(enumerate(wanted)), 1e-8)
            for direction, degree in ("out", multi.out_degree), ("in", multi.in_degree), (
                    "both", multi.degree):
                self.assertEqual(self.algo("degree", "degree", direction=direction, weight="w"),
                                 dict(degree(weight="weight")))
            directed = nx.DiGraph(multi)
            directed.remove_edges_from(list(nx.selfloop_edges(directed)))
            simple = directed.to_undirected()
            self.assert_close(self.algo("clustering", "coefficient"), nx.clustering(simple))
            self.assert_close(self.algo("clustering", "coefficient", directed=True), {
                node: nx.density(directed.subgraph(simple[node])) for node in simple})
            self.project()
            distances = dict(nx.all_pairs_dijkstra_path_length(multi))
            self.assertEqual(
                {(a, b): cost for a, b, cost in self.rows(
                    """CALL gds.allShortestPaths.stream('g', $c)
                       YIELD sourceNodeId AS a, targetNodeId AS b, distance
                       RETURN gds.util.asNode(a).k, gds.util.asNode(b).k, distance""", c=WEIGHTED)},
                {(a, b): distances[a].get(b, math.inf) for a in multi for b in multi})

    def test_synchronous_labels_follow_the_most_frequent_smallest_label(self):
        for edges in self.graphs(schemas=[None]):
            labels = list(range(SIZE))
            for _ in range(3):
                seen = [[labels[b] for a, b, _ in edges if a == node] +
                        [labels[a] for a, b, _ in edges if b == node] for node in range(SIZE)]
                labels = [min(statistics.multimode(each)) if each else own
                          for each, own in zip(seen, labels, strict=True)]
            self.assertEqual(
                partition(self.algo("labelPropagation", "community", synchronous=True,
                                    maxIterations=3)),
                partition(dict(enumerate(labels))))

    def test_a_projection_does_not_move(self):
        for _ in self.graphs():
            self.project()
            self.rows("CREATE (:N {k: 1000})-[:R {w: 1.0}]->(:N {k: 1001})")
            before = self.everything("g")
            self.rows("MATCH ()-[r:R]->() WHERE r.w > 2 DELETE r")
            self.rows("MATCH (n:N) SET n.v = null, n.age = 0")
            self.graph.command("optimize")
            self.graph.command("cleanup", keep=1, yes=True)
            self.assertEqual(self.everything("g"), before)

    def test_no_result_depends_on_the_number_of_threads(self):
        size = 9000  # more than two parts of the work
        self.build(random_nodes(1, size, 2), random_edges(1, size, 3 * size)).close()
        calls = [(algorithm, f"nodeId, {column}", config) for algorithm, column, _, config in VALUES
                 if algorithm in ("pageRank", "leiden", "louvain", "triangleCount")]
        calls += [("betweenness", "nodeId, score", WEIGHTED | {"samplingSize": 40}),
                  ("nodeSimilarity", "node1, node2, similarity", {})]
        text = """CALL gds.graph.project('g', 'N', {R: {properties: 'w'}}) YIELD graphName
                  CALL () { """ + (
            " UNION ALL ".join(f"CALL gds.{algorithm}.stream('g', $c[{i}]) YIELD {columns} "
                               f"RETURN [{columns}] AS row"
                               for i, (algorithm, columns, _) in enumerate(calls)) +
            " UNION ALL CALL algo.labelPropagation({synchronous: true}) YIELD community "
            "RETURN [community] AS row } RETURN row")
        one, several = (self.cli("query", self.path, "--threads", threads, "--format", "jsonl",
                                 "--params",
                                 json.dumps({"c": [call[2] for call in calls]}), "-e", text)
                        for threads in ("1", "3"))
        self.assertGreater(one.count("\n"), size * len(calls))
        self.assertTrue(one == several)

    def test_the_two_forms_of_projection_agree(self):
        for _ in self.graphs():
            for orientation, order in ("NATURAL", "rand()"), ("UNDIRECTED", "r.w DESC, a.k DESC"):
                self.project(orientation, orientation)
                self.rows(f"""MATCH (a:N) OPTIONAL MATCH (a)-[r:R]->(b) WITH * ORDER BY {order}
                    RETURN gds.graph.project($name, a, b, {{
                        sourceNodeLabels: labels(a), targetNodeLabels: labels(b),
                        sourceNodeProperties: a {{.v, .tags, .age}},
                        targetNodeProperties: b {{.v, .tags, .age}},
                        relationshipType: type(r), relationshipProperties: r {{.w}}}},
                      {{undirectedRelationshipTypes: $undirected}})""",
                          name=orientation + "2", undirected=["R"] * (orientation == "UNDIRECTED"))
                self.assertEqual(self.everything(orientation + "2"), self.everything(orientation))
                first, second = (self.rows(
                    """CALL gds.graph.list($name) YIELD nodeCount, relationshipCount,
                       schemaWithOrientation, degreeDistribution""", name=orientation + suffix)
                                 for suffix in ("", "2"))
                self.assertEqual(first, second)

    def test_leiden_finds_nested_and_connected_communities(self):
        for seed, (groups, size, inside, between) in itertools.product(
                SEEDS, [(8, 25, 0.3, 0.02), (30, 10, 0.25, 0.004), (5, 60, 0.08, 0.02)]):
            planted = nx.planted_partition_graph(groups, size, inside, between, seed=seed)
            nx.set_edge_attributes(planted, 1.0, "weight")
            self.build([{"k": k, "v": [1.0], "tags": [1], "age": 1} for k in planted],
                       list(planted.edges(data="weight")))
            self.project(orientation="UNDIRECTED")
            for limit in 10, 2, 1:
                config = {"includeIntermediateCommunities": True, "maxLevels": limit,
                          "randomSeed": seed}
                found = self.stream("leiden", "intermediateCommunityIds", **config)
                stats = self.summary("leiden", "stats", **config)
                self.assertLessEqual(stats["ranLevels"], limit)
                levels = [partition({k: ids[level] for k, ids in found.items()})
                          for level in range(stats["ranLevels"])]
                for level, reported in zip(levels, stats["modularities"], strict=True):
                    self.assertAlmostEqual(reported, nx.community.modularity(planted, level))
                    self.assertTrue(all(nx.is_connected(planted.subgraph(each)) for each in level))
                self.assertEqual(len(set().union(*found.values())), sum(map(len, levels)))
                for fine, coarse in itertools.pairwise(levels):
                    self.assertTrue(all(any(part <= whole for whole in coarse) for part in fine))
                if limit == 10:
                    self.assertGreater(stats["modularity"], -0.01 + statistics.median(
                        nx.community.modularity(planted,
                                                nx.community.louvain_communities(planted, seed=run))
                        for run in range(5)))

    def check_best(self, found, score, candidates, count, cutoff=0.0, sign=1):
        for first in candidates:
            wanted = sorted((sign * score(first, second) for second in candidates
                             if second != first and score(first, second) >= cutoff), reverse=True)
            own = [pair for pair in found if pair[0] == first]
            self.assertEqual(len({pair[1] for pair in own}), len(wanted[:count]))
            for (_, second, similarity), best in zip(own, wanted[:count], strict=True):
                self.assertAlmostEqual(similarity, sign * best)
                self.assertAlmostEqual(similarity, score(first, second))

    def test_node_similarity_equals_brute_force(self):
        for edges in self.graphs():
            self.project()
            weights = nx.to_numpy_array(network(SIZE, edges))
            linked = [node for node in range(SIZE) if weights[node].any()]
            for config, rows in ({}, np.sign(weights)), (WEIGHTED, weights):
                measures = {
                    "JACCARD": lambda a, b: np.minimum(a, b).sum() / np.maximum(a, b).sum(),
                    "OVERLAP": lambda a, b: np.minimum(a, b).sum() / min(a.sum(), b.sum()),
                    "COSINE": lambda a, b: a @ b / math.sqrt((a @ a) * (b @ b))}
                for metric, measure in measures.items():
                    def score(a, b, measure=measure, rows=rows):
                        return measure(rows[a], rows[b])
                    options = config | {"similarityMetric": metric}
                    self.check_best(self.pairs("nodeSimilarity", topK=3, **options), score, linked,
                                    3, 1e-42)
                self.check_best(self.pairs("nodeSimilarity", bottomK=2, similarityCutoff=0,
                                           **options),
                                score, linked, 2, sign=-1)
            best = sorted(self.pairs("nodeSimilarity"), key=lambda pair: -pair[2])
            self.assertEqual(self.pairs("nodeSimilarity", topN=5), best[:5])

    def test_nearest_neighbors_equal_brute_force(self):
        for _ in self.graphs():
            self.project()
            v, tags, age = ([row[key] for row in self.nodes] for key in ("v", "tags", "age"))
            def jaccard(a, b, tags=tags):
                return len({*tags[a]} & {*tags[b]}) / len({*tags[a]} | {*tags[b]})
            for properties, score in [
                    ("v", lambda a, b,
                     v=v: (1 + np.dot(v[a], v[b]) / math.hypot(*v[a]) / math.hypot(*v[b])) / 2),
                    ({"v": "euclidean"}, lambda a, b, v=v: 1 / (1 + math.dist(v[a], v[b]))),
                    ({"v": "PEARSON"}, lambda a, b,
                     v=v: (1 + statistics.correlation(v[a], v[b])) / 2),
                    (["tags", "age"], lambda a, b,
                     age=age: (jaccard(a, b) + 1 / (1 + abs(age[a] - age[b]))) / 2)]:
                found = self.pairs("knn", nodeProperties=properties, topK=4, similarityCutoff=0.31)
                self.check_best(found, score, range(SIZE), 4, 0.31)

    def test_nearest_neighbors_of_many_nodes_have_a_high_recall(self):
        size = 10_050
        nodes = random_nodes(3, size, sized(3, 24))
        self.build([{"k": row["k"], "v": row["v"]} for row in nodes], [])
        found = {}
        for first, second in self.rows("CALL algo.knn({property: 'v', metric: 'euclidean', "
                                       "topK: 5}) "
                                       "YIELD node, other RETURN node.k, other.k"):
            found.setdefault(first, set()).add(second)
        vectors = np.array([row["v"] for row in nodes])
        sample = random.Random(1).sample(range(size), 400)
        right = sum(len(found[k] & {*np.argsort(((vectors - vectors[k]) ** 2).sum(axis=1))[1:6]})
                    for k in sample)
        self.assertGreaterEqual(right / (5 * len(sample)), 0.95)


if __name__ == "__main__":
    unittest.main()
