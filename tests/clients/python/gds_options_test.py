# SPDX-License-Identifier: Apache-2.0
"""The options and the smaller results of gds.*."""

import itertools
import unittest

from gds_case import GdsCase, network, nx, random_edges, random_nodes

import braid  # isort: skip

TRIANGLES = """CALL gds.triangles('g', $config) YIELD nodeA, nodeB, nodeC
               RETURN [node IN gds.util.asNodes([nodeA, nodeB, nodeC]) | node.k]"""


class Options(GdsCase):
    def test_each_triangle_is_listed_once(self):
        edges = random_edges(1, count=200)
        self.build(random_nodes(1), edges)
        self.rows("MATCH (n:N) WHERE n.k % 3 > 0 SET n:Some")
        self.rows("CALL gds.graph.project('g', ['N', 'Some'], {R: {orientation: 'UNDIRECTED'}})")
        links = network(40, edges, nx.Graph)
        for label, keys in ("N", range(40)), ("Some", [k for k in range(40) if k % 3]):
            wanted = [list(three) for three in itertools.combinations(keys, 3)
                      if all(links.has_edge(*two) for two in itertools.combinations(three, 2))]
            self.assertGreater(len(wanted), 10)
            found = self.rows(TRIANGLES, config={"nodeLabels": [label]})
            self.assertEqual(sorted(sorted(three) for three, in found), wanted)
        self.assertEqual(self.rows(TRIANGLES, config={"relationshipTypes": []}), [])
        error = self.fails(braid.UnsupportedError, self.rows, TRIANGLES, config={"topK": 3})
        self.assertIn("`topK`", error.message)

    def project_shop(self):
        self.build([], [])
        self.rows("CREATE (:Shop {k: 1, staff: 4})-[:SELLS]->(:Item {k: 2, price: 9})")
        self.rows("""CALL gds.graph.project('g', {Shop: {properties: ['k', 'staff']},
                                                  Item: {properties: ['k', 'price']}}, '*')""")

    def test_only_labels_with_all_of_the_properties_are_streamed(self):
        def stream(names, labels="*"):
            return sorted(self.rows(
                """CALL gds.graph.nodeProperties.stream('g', $names, $labels)
                   YIELD nodeProperty, propertyValue RETURN nodeProperty, propertyValue""",
                names=names, labels=labels))

        self.project_shop()
        self.assertEqual(stream(["k"]), [("k", 1), ("k", 2)])
        self.assertEqual(stream(["k"], ["Item"]), [("k", 2)])
        self.assertEqual(stream(["k", "staff"]), [("k", 1), ("staff", 4)])
        self.assertEqual(stream([]), [])
        error = self.fails(braid.Error, stream, ["staff", "price"])
        self.assertIn("no label has all", error.message)

    def test_a_named_label_must_have_the_property(self):
        self.project_shop()
        for call in ("nodeProperty.stream('g', 'staff'",
                     "nodeProperties.stream('g', ['k', 'staff']",
                     "nodeProperties.write('g', [{k: 'copy'}, 'staff']"):
            error = self.fails(braid.Error, self.rows, f"CALL gds.graph.{call}, ['Shop', 'Item'])")
            self.assertIn("`Item` has no property `staff`", error.message)
        self.assertEqual(self.rows("MATCH (n) WHERE 'copy' IN keys(n) RETURN n"), [])

    def test_each_distribution_has_its_own_fields(self):
        self.draw("0>1 0>2 0>3 1>2 4>5")
        self.project()
        degrees = {"min": 0, "mean": 5 / 6, "p50": 0, "p75": 1, "max": 3}
        degrees |= dict.fromkeys(["p90", "p95", "p99", "p999"], 3)
        self.assertEqual(self.rows("CALL gds.graph.list() YIELD degreeDistribution"), [(degrees,)])
        self.assertEqual(self.summary("degree", "stats")["centralityDistribution"], degrees)
        sizes = dict.fromkeys(["min", "p1", "p5", "p10", "p25", "p50"], 2) | {"mean": 3}
        sizes |= dict.fromkeys(["p75", "p90", "p95", "p99", "p999", "max"], 4)
        self.assertEqual(self.summary("wcc", "stats")["componentDistribution"], sizes)
        self.assertEqual(self.summary("nodeSimilarity", "stats")["similarityDistribution"],
                         dict.fromkeys([*sizes, "p100"], 1 / 3) | {"stdDev": 0})

    def test_consecutive_ids_have_no_gaps_for_small_groups(self):
        self.draw("1>2 2>1 4>5 5>4")
        self.project()
        for name, noun in [("wcc", "Component"), ("scc", "Component"), ("louvain", "Community"),
                           ("leiden", "Community"), ("labelPropagation", "Community")]:
            config = {"consecutiveIds": True, f"min{noun}Size": 2}
            found = self.stream(name, noun.lower() + "Id", **config)
            self.assertEqual(found, {1: 0, 2: 0, 4: 1, 5: 1}, name)

    def test_use_components_is_refused_where_it_could_matter(self):
        self.draw("0>2 1>2 3>4")
        self.project()
        self.assertEqual(self.pairs("nodeSimilarity", useComponents=True), [(0, 1, 1), (1, 0, 1)])
        for value, cutoff in ("age", 0.1), (1, 0.1), (True, 0):
            error = self.fails(braid.Error, self.pairs, "nodeSimilarity", useComponents=value,
                               similarityCutoff=cutoff)
            self.assertIn("`useComponents`", error.message)

    def test_the_tuning_options_of_knn_are_checked(self):
        self.draw("0>1 2>3")
        self.project()
        valid = {"sampleRate": 1, "deltaThreshold": 0.0, "perturbationRate": 0.5,
                 "maxIterations": 1, "randomJoins": 0, "initialSampler": "randomWalk"}
        self.assertEqual(self.pairs("knn", nodeProperties="v", **valid),
                         self.pairs("knn", nodeProperties="v"))
        for name in valid:
            error = self.fails(braid.Error, self.pairs, "knn", nodeProperties="v", **{name: -1})
            self.assertIn(f"`{name}`", error.message)


if __name__ == "__main__":
    unittest.main()
