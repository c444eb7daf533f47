# SPDX-License-Identifier: Apache-2.0
"""apoc.cypher.* through Neo4j's Python driver: integer ids, permissions and row rules."""

import unittest

from driver_case import DriverCase, in_threads, neo4j

POLICY = """
version: 1
rules:
  - id: writers
    allow: {actors: {actor: ada}, actions: ["*"]}
  - id: restricted
    allow: {actors: {actor: bob}, actions: [read, change]}
  - id: reader
    allow: {actors: {actor: eve}, actions: [read]}
row_rules:
  - {actors: {actor: bob}, type: N, where: "row.k <> 2"}
row_rules_exempt: [{actor: ada}, {actor: eve}]
"""
RUN = "CALL apoc.cypher.run($text, {})"
DO = "CALL apoc.cypher.doIt($text, {})"


def execute(driver, statement, **parameters):
    return [row.values() for row in driver.execute_query(statement, **parameters).records]


class InnerStatementsTest(DriverCase):
    def setUp(self):
        super().setUp()
        self.create_shop()
        self.serve(
            "--identities",
            self.write_identities(ada={}, bob={}, eve={}),
            "--policy",
            self.write_file("policy.yaml", POLICY),
        )
        self.driver, self.bob, self.eve = (
            self.new_driver(auth=(name, f"token-{name}")) for name in ("ada", "bob", "eve")
        )
        execute(self.driver, "UNWIND [1, 2, 3] AS k CREATE (:N {k: k, v: 0})")

    def test_ids_are_integers_and_nodes_arrive_as_nodes(self):
        [[number, value]] = execute(
            self.driver,
            """MATCH (n:N {k: 1})
            CALL apoc.cypher.run('MATCH (m) WHERE id(m) = $id RETURN m, id(m) AS id',
                                 {id: id(n)}) YIELD value
            RETURN id(n), value""",
        )
        self.assertIsInstance(number, int)
        self.assertEqual((value["id"], value["m"].labels, value["m"]["k"]), (number, {"N"}, 1))
        self.assertTrue(execute(self.driver, 'call apoc.help("meta")'))

    def test_a_write_has_its_counters_and_its_actor(self):
        summary = self.bob.execute_query(DO, text="CREATE (:N {k: 4})-[:R]->(:N {k: 5})").summary
        self.assertEqual(
            (summary.counters.nodes_created, summary.counters.relationships_created), (2, 1)
        )
        self.assertEqual(self.log()[0]["actor"], "bob")

    def test_a_reader_cannot_write(self):
        text = "CREATE (:N {k: 4})"
        self.assert_fails("ClientError.Security.Forbidden", execute, self.eve, DO, text=text)
        for driver, call in [(self.eve, RUN), (self.driver, RUN), (self.driver, DO)]:
            self.assert_fails(
                "ClientError.Statement.AccessMode",
                execute,
                driver,
                call,
                text=text,
                routing_=neo4j.RoutingControl.READ,
            )
        self.assertEqual(
            execute(self.eve, RUN, text="MATCH (n) RETURN count(n) AS n"), [[{"n": 3}]]
        )

    def test_row_rules_apply(self):
        self.assertEqual(
            execute(self.bob, RUN, text="MATCH (n:N) RETURN sum(n.k) AS k"), [[{"k": 4}]]
        )
        execute(self.bob, DO, text="MATCH (n:N) SET n.v = 1")
        self.assert_fails(
            "ClientError", execute, self.bob, DO, text="MATCH (n:N {k: 1}) SET n.k = 2"
        )
        self.assertEqual(
            execute(self.driver, "MATCH (n:N) RETURN n.k, n.v ORDER BY n.k"),
            [[1, 1], [2, 0], [3, 1]],
        )

    def test_the_deepest_nesting_fits_the_stack(self):
        call = "apoc.cypher.runFirstColumnSingle($text, {text: $text})"
        text = "RETURN " + "COLLECT { RETURN " * 20 + "abs(" * 130 + call + ")" * 130 + "}" * 20
        with self.assertRaisesRegex(neo4j.exceptions.Neo4jError, "nested more than"):
            self.new_session(driver=self.driver).run(text, text=text).consume()

    def test_concurrent_writers_lose_no_update(self):
        def add(_):
            for _ in range(10):
                execute(
                    self.driver,
                    """CALL apoc.cypher.run('MATCH (n:N {k: 1}) RETURN n.v AS v', {})
                    YIELD value AS seen
                    CALL apoc.cypher.doIt('MATCH (n:N {k: 1}) SET n.v = v + 1', seen)""",
                )

        in_threads(3, add)
        self.assertEqual(execute(self.driver, "MATCH (n:N {k: 1}) RETURN n.v"), [[30]])


if __name__ == "__main__":
    unittest.main()
