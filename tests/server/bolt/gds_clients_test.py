# SPDX-License-Identifier: Apache-2.0
"""What Neo4j's graphdatascience client and GraphRAG applications rely on when they call gds.*."""

import itertools
import unittest

from driver_case import DriverCase, neo4j, rows, scalar

# A path a - b - c with edges in both directions between a and b, and the lone town d.
TOWNS = """CREATE (a:Town {name: 'a', size: 1}), (b:Town {name: 'b', size: 2}),
                  (c:Town:Port {name: 'c', size: 3}), (:Town {name: 'd'}),
                  (a)-[:ROAD {km: 2}]->(b), (b)-[:ROAD {km: 5}]->(a), (b)-[:ROAD {km: 4}]->(c)"""
PROJECT = "CALL gds.graph.project('g', 'Town', {ROAD: {properties: 'km'}})"
FROM_QUERIES = """CALL gds.graph.project.cypher('q', $nodes, $edges, $options)
                  YIELD nodeCount, relationshipCount"""
NODES = """MATCH (n:Town) WHERE n.size <= $most
           RETURN id(n) AS id, labels(n) AS labels, n.size AS size"""
EDGES = "MATCH (a)-[r]->(b) RETURN id(a) AS source, id(b) AS target, type(r) AS type, r.km AS km"
UNDIRECTED = """CALL gds.graph.relationships.toUndirected($name, $options)
                YIELD inputRelationships, relationshipsWritten"""


class GdsClientsTest(DriverCase):
    def setUp(self):
        super().setUp()
        self.serve_shop()
        self.session = self.new_session()
        self.ask(TOWNS)
        self.ask(PROJECT)
        self.ids = dict(self.ask("MATCH (n) RETURN n.name, id(n)"))
        self.names = {number: name for name, number in self.ids.items()}

    def ask(self, text, **parameters):
        return rows(self.session, text, **parameters)

    def message_of(self, text, **parameters):
        with self.assertRaises(neo4j.exceptions.ClientError) as caught:
            self.ask(text, **parameters)
        return caught.exception.message

    def lengths(self, projection, kind):
        found = self.ask(
            "CALL gds.graph.relationshipProperty.stream($name, 'km', [$kind])",
            name=projection,
            kind=kind,
        )
        return sorted(
            (self.names[source] + self.names[target], km) for source, target, _, km in found
        )

    def test_node_ids_are_integers_in_a_statement_that_does_not_call_id(self):
        text = "CALL gds.degree.stream('g')"
        expected = {
            self.ids[name]: degree for name, degree in {"a": 1, "b": 2, "c": 0, "d": 0}.items()
        }
        self.assertEqual(dict(self.ask(text)), expected)
        self.assertEqual(dict(self.session.execute_write(rows, text)), expected)
        for inner in (text + " YIELD nodeId", "MATCH (n) RETURN id(n) AS nodeId"):
            found = self.ask(
                "CALL apoc.cypher.run($inner, {}) YIELD value RETURN value.nodeId", inner=inner
            )
            self.assertCountEqual(found, [[number] for number in self.names])
        self.ask(
            """CALL gds.shortestPath.dijkstra.write('g', {sourceNode: $a, targetNode: $c,
                    writeRelationshipType: 'ROUTE', writeNodeIds: true})""",
            **self.ids,
        )
        self.assertEqual(
            scalar(self.session, "MATCH ()-[r:ROUTE]->() RETURN r.nodeIds"),
            [self.ids[name] for name in "abc"],
        )

    def test_ids_that_a_client_sends_back_stand_for_their_nodes(self):
        self.ask("RETURN gds.graph.project('sent', $a, $d)", **self.ids)
        self.ask("CALL gds.degree.write('sent', {writeProperty: 'out'})")
        self.assertEqual(
            self.ask("MATCH (n) WHERE n.out IS NOT NULL RETURN n.name, n.out ORDER BY n.name"),
            [["a", 1], ["d", 0]],
        )

    def test_questions_about_the_server(self):
        self.assertEqual(self.ask("CALL gds.version() YIELD gdsVersion"), [["2.13.0"]])
        self.assertEqual(
            dict(self.ask("CALL gds.debug.sysInfo()")),
            {"gdsVersion": "2.13.0", "gdsEdition": "Unlicensed"},
        )
        self.assertEqual(self.ask("CALL gds.license.state() YIELD isLicensed"), [[False]])
        for call in (
            "listProgress()",
            "pipeline.list() YIELD pipelineName",
            "model.list() YIELD modelName",
        ):
            self.assertEqual(self.ask("CALL gds." + call), [])

    def test_errors_have_the_phrases_that_clients_look_for(self):
        for text, phrase in {
            "CALL gds.listProgress('j1')": "No task with job id `j1` was found",
            "CALL gds.graph.drop('h')": "Graph with name `h` does not exist on database `shop`.",
            PROJECT: "A graph with name 'g' already exists.",
            "CALL gds.guess('g')": "There is no procedure with the name `gds.guess` "
            "registered for this database instance.",
            "CALL db.guess()": "There is no procedure with the name `db.guess` registered",
            "RETURN gds.guess()": "Unknown function 'gds.guess'",
            "RETURN guess()": "Unknown function 'guess'",
        }.items():
            self.assertIn(phrase, self.message_of(text))

    def test_defaults_that_a_client_spells_out_change_nothing(self):
        self.assertEqual(
            self.ask("CALL gds.wcc.stats('g', {threshold: 0.0}) YIELD componentCount"), [[2]]
        )
        self.assertIn("`threshold`", self.message_of("CALL gds.wcc.stats('g', {threshold: 0.5})"))
        # 1 and 2 share both of their targets, and each shares one of them with 3.
        self.ask(
            "UNWIND [[1, 8], [1, 9], [2, 8], [2, 9], [3, 9]] AS e "
            "RETURN gds.graph.project('s', e[0], e[1])"
        )
        text = """CALL gds.nodeSimilarity.stream('s',
                      {topK: $top, bottomK: $bottom, topN: 0, bottomN: 0})
                  YIELD node1, node2 WHERE node1 = 1 RETURN node2"""
        for top, bottom, expected in [(10, 10, [[2], [3]]), (1, 10, [[2]]), (10, 1, [[3]])]:
            self.assertEqual(self.ask(text, top=top, bottom=bottom), expected)
        self.assertIn("`topK`", self.message_of(text, top=1, bottom=1))

    def test_all_pairs_without_weights_are_the_joined_pairs_of_different_nodes(self):
        def distances(**options):
            found = self.ask("CALL gds.allShortestPaths.stream('g', $options)", options=options)
            return {
                self.names[source] + self.names[target]: distance
                for source, target, distance in found
            }

        self.assertEqual(distances(), {"ab": 1, "ac": 2, "ba": 1, "bc": 1})
        everywhere = {
            a + b: 0 if a == b else float("inf") for a, b in itertools.product("abcd", repeat=2)
        }
        self.assertEqual(
            distances(relationshipWeightProperty="km"),
            everywhere | {"ab": 2, "ac": 6, "ba": 5, "bc": 4},
        )

    def test_listed_triangles_leave_out_nodes_above_the_maximum_degree(self):
        self.ask("""UNWIND [[1, 2], [2, 3], [3, 1], [4, 5], [5, 6], [6, 4], [6, 7]] AS e
                    RETURN gds.graph.project('t', e[0], e[1])""")
        for most, expected in [(2, [[1, 2, 3]]), (3, [[1, 2, 3], [4, 5, 6]])]:
            found = self.ask("CALL gds.triangles('t', {maxDegree: $most})", most=most)
            self.assertEqual(sorted(map(sorted, found)), expected)

    def test_a_projection_from_two_queries(self):
        options = {"parameters": {"most": 3}}
        self.assertEqual(
            self.ask(FROM_QUERIES, nodes=NODES, edges=EDGES, options=options), [[3, 3]]
        )
        self.assertEqual(self.lengths("q", "ROAD"), [("ab", 2), ("ba", 5), ("bc", 4)])
        self.assertEqual(
            self.ask(
                "CALL gds.graph.nodeProperty.stream('q', 'size', ['Port']) "
                "YIELD nodeId, propertyValue"
            ),
            [[self.ids["c"], 3]],
        )
        self.assertEqual(
            self.ask("CALL gds.wcc.write('q', {writeProperty: 'c'}) YIELD nodePropertiesWritten"),
            [[3]],
        )

    def test_edges_that_leave_the_queried_nodes_fail_or_are_left_out(self):
        options = {"parameters": {"most": 2}}
        self.assertIn(
            "validateRelationships",
            self.message_of(FROM_QUERIES, nodes=NODES, edges=EDGES, options=options),
        )
        options["validateRelationships"] = False
        self.assertEqual(
            self.ask(FROM_QUERIES, nodes=NODES, edges=EDGES, options=options), [[2, 2]]
        )

    def test_bad_queries_project_and_change_nothing(self):
        every = "MATCH (n) RETURN id(n) AS id"
        for nodes, edges, expected in [
            ("MATCH (n) RETURN id(n)", EDGES, "the column `id`"),
            (every, "RETURN 1 AS source", "the column `target`"),
            (every, "MATCH (", "in `relationshipQuery`, at line 1"),
            (NODES, EDGES, "$most"),
            (every + ", n.name AS name", EDGES, "`name`"),
            ("RETURN null AS id", EDGES, "null"),
            ("CREATE (n) RETURN id(n) AS id", EDGES, "in `nodeQuery`"),
        ]:
            for text in (FROM_QUERIES, FROM_QUERIES + " CREATE ()"):
                self.assertIn(expected, self.message_of(text, nodes=nodes, edges=edges, options={}))
        self.assertEqual(
            (self.ask("CALL gds.graph.list() YIELD graphName"), self.node_count()), ([["g"]], 4)
        )

    def test_an_undirected_copy_combines_edges_as_asked_or_as_projected(self):
        self.ask(
            "CALL gds.graph.project('sums', 'Town', {ROAD: {properties: 'km', aggregation: 'SUM'}})"
        )
        for number, (name, aggregation, between_a_and_b, between_b_and_c) in enumerate(
            [
                ("g", None, [2, 5], 4),
                ("g", "MIN", [2], 4),
                ("g", "count", [2], 1),
                ("g", {"km": "MAX"}, [5], 4),
                ("sums", None, [7], 4),
                ("sums", "NONE", [2, 5], 4),
            ]
        ):
            options = {
                "relationshipType": "ROAD",
                "mutateRelationshipType": f"U{number}",
                "aggregation": aggregation,
            }
            expected = [
                *itertools.product(["ab", "ba"], between_a_and_b),
                ("bc", between_b_and_c),
                ("cb", between_b_and_c),
            ]
            self.assertEqual(self.ask(UNDIRECTED, name=name, options=options), [[3, len(expected)]])
            self.assertEqual(self.lengths(name, f"U{number}"), expected)
        for change, expected in [
            ({"mutateRelationshipType": "ROAD"}, "already exists"),
            ({"relationshipType": "U0"}, "a directed type"),
            ({"relationshipType": "RAIL"}, "`RAIL`"),
            ({"aggregation": {"miles": "SUM"}}, "`miles`"),
            ({"aggregation": "MEAN"}, "`aggregation`"),
        ]:
            options = {"relationshipType": "ROAD", "mutateRelationshipType": "NEW"} | change
            self.assertIn(expected, self.message_of(UNDIRECTED, name="g", options=options))


if __name__ == "__main__":
    unittest.main()
