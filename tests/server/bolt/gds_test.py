# SPDX-License-Identifier: Apache-2.0
"""gds.* through Neo4j's Python driver: integer ids, actors, row rules and concurrent writers."""

import random
import threading
import unittest

from driver_case import DriverCase, in_threads, neo4j, rows, scalar

POLICY = """
version: 1
rules:
  - id: lead
    allow: {actors: {actor: ada}, actions: ["*"]}
  - id: restricted
    allow: {actors: {actor: bob}, actions: [read, change]}
  - id: reader
    allow: {actors: {actor: eve}, actions: [read]}
  - id: blind
    allow: {actors: {actor: max}, actions: [change]}
row_rules:
  - {actors: {actor: bob}, type: N, where: "row.k %% %d <> 0"}
row_rules_exempt: [{actor: ada}, {actor: eve}, {actor: max}]
"""
PROJECT = "MATCH (a:N) OPTIONAL MATCH (a)-[:R]->(b) RETURN gds.graph.project('g', a, b)"
NATIVE = "CALL gds.graph.project('g', {N: {properties: 'k'}}, {R: {orientation: 'UNDIRECTED'}})"
NAMES = "CALL gds.graph.list() YIELD graphName"
WRITE = "CALL gds.pageRank.write('g', {writeProperty: 'rank'}) YIELD nodePropertiesWritten"


def execute(driver, text, database=None, **parameters):
    return [row.values()
            for row in driver.execute_query(text, parameters, database_=database).records]


class GdsTest(DriverCase):
    def setUp(self):
        super().setUp()
        self.create_shop()
        self.policy = self.write_file("policy.yaml", POLICY % 3)
        self.serve("--identities", self.write_identities(ada={}, bob={}, eve={}, max={}),
                   "--policy", self.policy)
        self.driver, self.bob, self.eve, self.max = (
            self.new_driver(auth=(name, f"token-{name}")) for name in ("ada", "bob", "eve", "max"))
        pick = random.Random(1)
        execute(self.driver, "UNWIND range(0, 59) AS k CREATE (:N {k: k})")
        execute(self.driver,
                "UNWIND $edges AS e MATCH (a:N {k: e[0]}), (b:N {k: e[1]}) CREATE (a)-[:R]->(b)",
                edges=[pick.sample(range(60), 2) for _ in range(200)])

    def test_node_ids_are_the_integers_of_id(self):
        execute(self.driver, "MATCH (a)-->(b) RETURN gds.graph.project('g', id(a), id(b))")
        self.assertEqual(execute(self.driver, """CALL gds.degree.stream('g') YIELD nodeId, score
            MATCH (n)
            WHERE id(n) = nodeId AND n = gds.util.asNode(nodeId) AND score = COUNT { (n)-->() }
            RETURN count(*)"""), [[60]])
        self.assertEqual(execute(self.driver, WRITE), [[60]])
        self.assertEqual(execute(self.driver, NAMES + ", commit"), [["g", self.commits()[1]]])
        self.assertEqual(self.log()[0]["actor"], "ada")

    def test_only_write_is_a_write_and_each_actor_has_its_own(self):
        session = self.new_session(driver=self.eve, default_access_mode=neo4j.READ_ACCESS)
        session.run(NATIVE).consume()
        session.execute_read(rows, "CALL gds.wcc.mutate('g', {mutateProperty: 'c'})")
        self.assertEqual(len(rows(session, "CALL gds.graph.nodeProperty.stream('g', 'c')")), 60)
        self.assert_fails("ClientError.Security.Forbidden", execute, self.eve, WRITE)
        self.assertEqual(execute(self.bob, NAMES), [])
        self.assert_fails("ClientError.Security.Forbidden", execute, self.bob,
                          "CALL gds.graph.drop('g', true, '', 'eve')")
        for text in (NATIVE + " YIELD nodeCount CREATE ()", WRITE + " FINISH"):
            self.assert_fails("ClientError.Security.Forbidden", execute, self.max, text)

    def test_an_administrator_lists_and_drops_the_projections_of_all_actors(self):
        execute(self.driver, "CALL braid.branch.create('side')")
        execute(self.eve, NATIVE, "shop/side")
        execute(self.bob, NATIVE)
        listed = "CALL gds.graph.list() YIELD username, database"
        self.assertEqual(execute(self.driver, listed), [["bob", "shop"], ["eve", "shop/side"]])
        self.assertEqual(execute(self.driver, "CALL gds.graph.drop('g', false)"), [])
        self.assert_fails("ClientError", execute, self.driver, "CALL gds.graph.drop('g')")
        for arguments, owner in (("'g', true, '', 'eve'", "eve"), ("'g'", "bob")):
            self.assertEqual(execute(self.driver, f"CALL gds.graph.drop({arguments}) "
                                     "YIELD username"), [[owner]])
        self.assertEqual(execute(self.driver, listed), [])

    def test_a_name_that_only_hidden_rows_have_is_unknown_and_never_suggested(self):
        def refusal(text):
            with self.assertRaises(neo4j.exceptions.ClientError) as caught:
                execute(self.bob, text)
            return caught.exception.message

        calls = [call % name for name in ("Secret", "Secrte") for call in (
            "CALL algo.wcc({labels: '%s'})", "CALL algo.wcc({types: '%s'})",
            "CALL algo.degree({weight: '%s', defaultWeight: 1})",
            "CALL gds.graph.project('g', 'N', 'R', {nodeProperties: '%s'})")]
        before = [refusal(call) for call in calls]
        execute(self.driver, """MATCH (a:N {k: 3}), (b:N {k: 1}) SET a:Secret, a.Secret = 1
                                CREATE (a)-[:Secret {Secret: 1}]->(b)""")
        self.assertEqual([refusal(call) for call in calls], before)

    def test_a_path_reaches_the_driver_with_its_costs(self):
        execute(self.driver, "MATCH (a:N {k: 1}), (b:N {k: 2}) "
                "RETURN gds.graph.project('g', a, b, {relationshipProperties: {w: 2.5}})")
        [[path]] = execute(self.driver, """MATCH (a:N {k: 1}), (b:N {k: 2})
            CALL gds.shortestPath.dijkstra.stream('g', {sourceNode: a, targetNode: b,
                relationshipWeightProperty: 'w'}) YIELD path RETURN path""")
        self.assertEqual([(r.start_node["k"], r.end_node["k"], r["cost"]) for r in path],
                         [(1, 2, 2.5)])

    def test_discarded_and_unread_results_have_their_effects(self):
        session = self.new_session(fetch_size=1)
        text = """UNWIND range(1, 5) AS i
                  CALL gds.graph.project($name + i, 'N', 'R') YIELD graphName RETURN i"""
        session.run(text, name="a").consume()
        session.execute_write(lambda transaction: bool(transaction.run(text, name="b")))
        self.assertEqual(len(rows(session, NAMES)), 10)

    def test_a_rollback_drops_what_saw_its_writes(self):
        with self.new_session().begin_transaction() as transaction:
            transaction.run("CREATE (:N {k: 100})")
            self.assertEqual(scalar(transaction, PROJECT)["nodeCount"], 61)
            self.assertEqual(execute(self.driver, NAMES), [])
            transaction.rollback()
        self.assertEqual(execute(self.driver, NAMES), [])

    def test_a_restricted_caller_gets_the_result_of_its_visible_rows(self):
        execute(self.driver, "CALL braid.branch.create('visible')")
        execute(self.driver, "MATCH (n:N) WHERE n.k % 3 = 0 DETACH DELETE n", "shop/visible")
        calls = [f"CALL gds.{name}.stream('g')" for name in
                 ("pageRank", "leiden", "betweenness", "triangleCount", "nodeSimilarity")]
        calls += ["CALL gds.graph.list() YIELD nodeCount, relationshipCount, degreeDistribution "
                  "RETURN DISTINCT *",
                  "CALL algo.knn({property: 'k'}) YIELD node, other, similarity "
                  "RETURN node.k, other.k, similarity",
                  "CALL algo.leiden() YIELD node, levels RETURN node.k, levels",
                  "CALL gds.graph.drop('g') YIELD nodeCount"]
        for project in (PROJECT, NATIVE):
            execute(self.bob, project)
            execute(self.driver, project, "shop/visible")
            for call in calls:
                self.assertEqual(execute(self.bob, call),
                                 execute(self.driver, call, "shop/visible"), call)
        [[hidden]] = execute(self.driver, "MATCH (n {k: 3}) RETURN id(n)")
        self.assertEqual(execute(self.bob, "RETURN gds.util.asNode($id)", id=hidden), [[None]])

    def test_other_row_rules_drop_a_projection(self):
        for driver in (self.bob, self.driver):
            execute(driver, NATIVE)
        self.write_file("policy.yaml", POLICY % 2)
        self.wait_until(lambda: execute(self.bob, "MATCH (n) RETURN count(n)") == [[30]])
        self.assertEqual((execute(self.bob, NAMES), execute(self.driver, NAMES + ", username")),
                         ([], [["g", "ada"]]))

    def test_statements_that_lose_conflicts_change_the_catalog_once(self):
        done = threading.Event()
        job = """CALL gds.graph.project($name, 'N', 'R') YIELD graphName
                 CALL gds.degree.mutate($name, {mutateProperty: 'd'}) YIELD nodePropertiesWritten
                 CALL gds.graph.nodeProperties.write($name, 'd') YIELD propertiesWritten
                 RETURN propertiesWritten"""
        execute(self.driver, NATIVE)

        def work(number):
            session = self.driver.session()
            count = 0
            while number == 0 and not done.is_set():
                count += 1
                execute(self.driver, "MATCH (n:N {k: $k}) SET n.touched = $count", k=count % 60,
                        count=count)
            try:
                for turn in range(4 if number else 0):
                    self.assertEqual(rows(session, job, name=f"a{turn}"), [[60]])
                    self.assertEqual(execute(self.driver, job, name=f"b{turn}"), [[60]])
                    self.assertEqual(execute(self.driver, WRITE), [[60]])
            finally:
                session.close()
                done.set()

        in_threads(2, work)
        self.assertEqual(len(execute(self.driver, NAMES)), 9)

    def test_two_callers_add_properties_to_one_projection(self):
        execute(self.driver, NATIVE)
        in_threads(4, lambda number: execute(
            self.driver, "CALL gds.leiden.mutate('g', {mutateProperty: $name})", name=f"p{number}"))
        [[schema]] = execute(self.driver, "CALL gds.graph.list() YIELD schema")
        self.assertEqual(sorted(schema["nodes"]["N"]), ["k", "p0", "p1", "p2", "p3"])

    def test_two_callers_share_the_threads(self):
        size = 9000  # more than two parts of the work
        execute(self.driver, """UNWIND range(0, $size / 3 - 1) AS i
            CREATE (a:T {x: i})-[:S]->(:T {x: i})-[:S]->(:T {x: i})-[:S]->(a)""", size=size)
        execute(self.driver, "CALL gds.graph.project('t', 'T', 'S')")
        calls = {"gds.leiden.stats('t') YIELD communityCount RETURN *": size // 3,
                 "gds.triangleCount.stats('t') YIELD globalTriangleCount RETURN *": size // 3,
                 "gds.pageRank.stream('t') YIELD score RETURN count(DISTINCT score)": 1,
                 "gds.nodeSimilarity.stats('t') YIELD similarityPairs RETURN *": 0,
                 "gds.betweenness.stream('t', {samplingSize: 9}) YIELD score RETURN sum(score)": 9,
                 "algo.labelPropagation({labels: 'T', synchronous: true}) YIELD node "
                 "RETURN count(*)": size,
                 "algo.knn({labels: 'N', property: 'k', topK: 2}) YIELD node RETURN count(*)": 120}

        def work(_):
            for call, expected in calls.items():
                self.assertEqual(execute(self.driver, "CALL " + call), [[expected]], call)

        in_threads(2, work)


if __name__ == "__main__":
    unittest.main()
