# SPDX-License-Identifier: Apache-2.0
"""How projections are made, whom they belong to, when they end, and what they refuse."""

import math
import os
import subprocess
import sys
import unittest

import braid
from gds_case import SCHEMA, WEIGHTED, GdsCase, partition

TWO_TRIANGLES = "0>1 1>2 2>0 2>3 3>4 4>5 5>3"
EDGES = """CALL gds.graph.relationshipProperty.stream($name, 'w')
           YIELD sourceNodeId AS a, targetNodeId AS b, propertyValue
           RETURN gds.util.asNode(a).k, gds.util.asNode(b).k, propertyValue"""


class Projecting(GdsCase):
    def test_parallel_edges_are_kept_or_combined(self):
        self.draw("0>1:2 0>1:5 1>0:4 1>2:1")
        self.rows("MATCH ({k: 1})-[r]->({k: 2}) REMOVE r.w")
        for number, (details, wanted) in enumerate([
                ({"properties": {"w": {"defaultValue": 9}}},
                 [(0, 1, 2), (0, 1, 5), (1, 0, 4), (1, 2, 9)]),
                ({"properties": "w", "aggregation": "sum"}, [(0, 1, 7), (1, 0, 4), (1, 2, 0)]),
                ({"properties": {"w": {"aggregation": "MAX", "defaultValue": 0}},
                  "orientation": "REVERSE"},
                 [(0, 1, 4), (1, 0, 5), (2, 1, 0)]),
                ({"properties": {"w": {"property": "*", "aggregation": "COUNT"}},
                  "orientation": "UNDIRECTED"},
                 [(0, 1, 3), (1, 0, 3), (1, 2, 1), (2, 1, 1)])]):
            self.rows("CALL gds.graph.project($name, '*', {R: $details})", name=str(number),
                      details=details)
            self.assertEqual(self.rows(EDGES, name=str(number)), wanted)
        self.project()
        self.assertTrue(math.isnan(self.rows(EDGES, name="g")[-1][2]))
        error = self.fails(braid.Error, self.stream, "pageRank", "score", **WEIGHTED)
        self.assertIn("`000001` to `000002` is missing", error.message)

    def test_labels_and_types_select_a_part(self):
        self.draw(TWO_TRIANGLES)
        self.rows("MATCH (n:N) WHERE n.k < 4 SET n:Low")
        self.rows("MATCH (a {k: 0}), (b {k: 3}) CREATE (a)-[:S]->(b)")
        self.rows("CALL gds.graph.project('g', {N: {}, Few: {label: 'Low', properties: 'k'}}, "
                  "['R', 'S'])")
        self.assertEqual(self.stream("degree", "score", nodeLabels=["Few"]),
                         {0: 2, 1: 1, 2: 2, 3: 0})
        self.assertEqual(self.stream("degree", "score", nodeLabels=["Few"],
                                     relationshipTypes=["S"]),
                         {0: 1, 1: 0, 2: 0, 3: 0})
        self.summary("degree", "mutate", nodeLabels=["Few"], mutateProperty="d")
        self.assertEqual(
            self.rows("""CALL gds.graph.nodeProperties.stream('g', ['k', 'd'], '*',
                         {listNodeLabels: true})
                         YIELD nodeId, nodeProperty, propertyValue, nodeLabels
                         WHERE nodeId > '000002'
                         RETURN nodeProperty, propertyValue, nodeLabels"""),
            [("k", 3, ["Few", "N"]), ("d", 0, ["Few", "N"])])
        self.rows("CALL gds.graph.nodeProperties.write('g', {d: 'links'})")
        self.assertEqual(self.rows("MATCH (n:N) RETURN n.links ORDER BY n.k"),
                         [(2,), (1,), (2,), (0,), (None,), (None,)])
        self.assertIn("000004", self.fails(
            braid.Error, self.rows,
            "CALL gds.graph.project('h', 'Low', 'R', {validateRelationships: true})").message)

    def test_groups_make_separate_projections_and_integers_need_no_nodes(self):
        self.draw("0>1")
        self.assertEqual(self.rows("""UNWIND [['a', 7, 9], ['b', 1, null], ['a', 9, 4]] AS r
            WITH r[0] AS name, gds.graph.project(r[0], r[1], r[2]) AS g
            RETURN name, g.nodeCount, g.relationshipCount"""), [("a", 3, 2), ("b", 1, 0)])
        self.assertEqual(self.rows("CALL gds.degree.stream('a')"), [(4, 0), (7, 1), (9, 1)])
        self.fails(braid.InvalidError, self.summary, "degree", "write", "a", writeProperty="d")
        self.assertEqual(self.rows("MATCH (a:None) RETURN gds.graph.project('c', a)"), [(None,)])
        self.assertEqual(self.names(), ["a", "b"])

    def test_seeds_name_the_communities(self):
        self.draw(TWO_TRIANGLES)
        self.rows("MATCH (n) WHERE n.k < 2 SET n.seed = 42")
        self.rows("CALL gds.graph.project('g', {N: {properties: 'seed'}}, "
                  "{R: {orientation: 'UNDIRECTED'}})")
        for algorithm in ("louvain", "leiden", "labelPropagation"):
            self.assertEqual(list(self.stream(algorithm, "communityId",
                                              seedProperty="seed").values()),
                             [42, 42, 42, 43, 43, 43], algorithm)
        written = self.summary("wcc", "write", seedProperty="seed", writeProperty="seed")
        self.assertEqual(written["nodePropertiesWritten"], 4)
        self.assertEqual(self.rows("MATCH (n) RETURN DISTINCT n.seed"), [(42,)])

    def test_scalers_and_limits(self):
        self.draw(TWO_TRIANGLES)
        self.project(orientation="UNDIRECTED")
        plain = self.stream("pageRank", "score")
        low, high = min(plain.values()), max(plain.values())
        self.assert_close(self.stream("pageRank", "score", scaler="MinMax"),
                          {k: (score - low) / (high - low) for k, score in plain.items()})
        self.assert_close(self.stream("pageRank", "score", scaler={"type": "log", "offset": 1}),
                          {k: math.log(score + 1) for k, score in plain.items()})
        self.assertEqual(list(self.stream("triangleCount", "triangleCount", maxDegree=2).values()),
                         [0, 0, -1, -1, 0, 0])

    def test_paths_follow_the_projection_and_need_present_nodes(self):
        self.draw("0>1:5 0>1:2 1>2:2 0>2:9 2>3:1")
        self.project()
        text = """MATCH (a {k: 0}), (b {k: 3}), (c {k: 1})
            CALL gds.shortestPath.dijkstra.stream('g', {sourceNode: a, targetNodes: [b, c],
                                                       relationshipWeightProperty: 'w'})
            YIELD index, nodeIds, costs, path
            RETURN index, [n IN gds.util.asNodes(nodeIds) | n.k], costs,
                   [r IN relationships(path) | r.cost]"""
        self.assertEqual(self.rows(text),
                         [(0, [0, 1], [0, 2], [2]), (1, [0, 1, 2, 3], [0, 2, 4, 5], [2, 2, 1])])
        self.rows("MATCH (n {k: 2}) DETACH DELETE n")
        self.assertEqual(self.rows(text)[1], (1, [0, 1, 3], [0, 2, 4, 5], None))

    def test_similarity_functions(self):
        self.draw("0>1")
        self.assertEqual(self.rows("""WITH [3, 4, null] AS a, [4, 3, 0] AS b RETURN
            gds.similarity.cosine(a, b), gds.similarity.euclideanDistance(a, [0, 0, 0]),
            gds.similarity.jaccard(a, [4, 5, 6]), gds.similarity.overlap(a, b),
            gds.similarity.pearson([1, 2], [5, 3]), gds.similarity.euclidean([0], [3]),
            gds.util.isFinite(gds.util.NaN()), gds.version()"""),
            [(0.96, 5, 0.25, 1, -1, 0.25, False, "2.13.0")])

    def test_bad_calls_name_their_cause(self):
        self.draw(TWO_TRIANGLES)
        self.project()
        self.rows("MATCH (n {k: 1}) SET n.v = [1.0], n.name = 'x', n.age = [1]")
        for text, words in [
                ("CALL gds.wcc.stream('h')", "does not exist"),
                ("CALL gds.graph.project('g', '*', '*')", "already exists"),
                ("CALL gds.graph.project(' ', '*', '*')", "name of a projection"),
                ("CALL gds.graph.project('h', [], '*')", "at least one label"),
                ("CALL gds.graph.project('h', {N: {properties: 'name'}}, '*')",
                 "`name` of the node `000001`"),
                ("CALL gds.graph.project('h', {N: {properties: 'age'}}, '*')",
                 "as for other nodes"),
                ("CALL gds.graph.project('h', '*', {R: {orientation: 'BOTH'}})",
                 "NATURAL, REVERSE"),
                ("MATCH (a)-->(b) RETURN gds.graph.project('h', a, b, {type: 'R'})",
                 "option `type`"),
                ("MATCH (a)-->(b) "
                 "RETURN gds.graph.project('h', a, b, {}, {undirectedRelationshipTypes: ['R']})",
                 "no row has that"),
                ("MATCH (a) RETURN gds.graph.project(toString(a.k), a)", "group them"),
                ("CALL gds.pageRank.stream('g', {dampingFactor: 1})", "`dampingFactor`"),
                ("CALL gds.leiden.stream('g', {maxIterations: 3})", "option `maxIterations`"),
                ("CALL gds.leiden.stream('g', {nodeLabels: ['M']})", "no label `M`"),
                ("CALL gds.leiden.stream('g', {relationshipWeightProperty: 'x'})", "property `x`"),
                ("CALL gds.leiden.write('g')", "`writeProperty`"),
                ("CALL gds.wcc.mutate('g', {mutateProperty: 'age'})", "already exists"),
                ("CALL gds.pageRank.stream('g', {sourceNodes: ['none']})", "`sourceNodes`"),
                ("CALL gds.knn.stream('g', {nodeProperties: {v: 'JACCARD'}})", "does not fit `v`"),
                ("CALL gds.fastRP.stream('g')", "gds.fastRP.stream"),
                ("CALL gds.graph.drop('g', true, 'other')", "another database"),
                ("UNWIND ['h'] AS n CALL (n) { CALL gds.graph.project(n, '*', '*') YIELD graphName "
                 "CREATE () } IN TRANSACTIONS", "cannot be created"),
                ("CALL algo.knn({property: 'v'})", "`000001` has 1 numbers"),
                ("CALL algo.knn({property: 'vv'})", "has the property `vv`"),
                ("CALL algo.pageRank({sources: [['000001', -1]]})", "[node, weight]")]:
            with self.subTest(text):
                self.assertIn(words, self.fails(braid.Error, self.rows, text).message)
        self.assertEqual(self.names(), ["g"])


class Lifetime(GdsCase):
    def test_each_branch_and_commit_has_its_own(self):
        self.draw("0>1 2>3")
        first = self.graph.log()[0].id
        side = self.graph.create_branch("side")
        self.rows("MATCH (a {k: 1}), (b {k: 2}) CREATE (a)-[:R {w: 1}]->(b)", side)
        self.rows("MATCH ()-[r]->({k: 3}) DELETE r")
        views = [self.graph, side, self.graph.at(first)]
        for view in views:
            self.assertEqual(self.names(view), [])
            self.project(on=view)
        self.assertEqual([len(partition(self.stream("wcc", "componentId", on=view)))
                          for view in views],
                         [3, 1, 2])
        self.assertEqual([self.rows("CALL gds.graph.list() YIELD commit", view) for view in views],
                         [[(self.graph.log()[0].id,)], [(side.log()[0].id,)], [(first,)]])
        self.summary("wcc", "write", on=side, writeProperty="c")
        self.assertEqual(self.rows("MATCH (n) RETURN count(n.c)"), [(0,)])
        self.graph.delete_branch("side")
        self.assertEqual(self.names(self.graph.create_branch("side")), [])

    def test_a_projection_is_listed_and_dropped_from_another_branch(self):
        self.draw("0>1")
        first = self.graph.log()[0].id
        self.rows("CREATE (:N {k: 9})")
        for view in (self.graph.create_branch("side"), self.graph.at(first)):
            self.project(on=view)
        self.assertEqual(self.rows("CALL gds.graph.drop('g', false) YIELD graphName"), [])
        places = [place for place, in self.rows("CALL gds.graph.list('*') YIELD database")]
        self.assertCountEqual([place.replace("/", "@").partition("@")[2] for place in places],
                              ["side", first])
        for place in places:
            self.assertEqual(self.rows("CALL gds.graph.drop('g', true, $place) YIELD database",
                                       place=place), [(place,)])
        self.assertEqual(self.rows("CALL gds.graph.list('*') YIELD database"), [])

    def test_a_projection_at_a_past_commit_ends_when_that_commit_expires(self):
        self.draw("0>1")
        self.project("kept")
        commits = [self.graph.execute("CREATE (:Day)").receipt.commit for _ in range(3)]
        self.project("past", on=self.graph.at(commits[0]))
        listed = "CALL gds.graph.list('*') YIELD graphName"
        self.graph.command("optimize")
        self.assertCountEqual(self.rows(listed), [("kept",), ("past",)])
        self.graph.command("cleanup", keep=1, yes=True)
        self.assertEqual(self.rows(listed), [("kept",)])

    def test_an_actor_that_fills_the_quota_does_not_block_another(self):
        script = """if True:
            import braid, sys
            text = "UNWIND range(1, 40000) AS i RETURN gds.graph.project($name, i, i + 1)"
            listed = "CALL gds.graph.list() YIELD username, graphName"
            with braid.serve(sys.argv[1]) as server:
                greedy, modest = (braid.connect(server.url + "/graphs/g",
                                                token=server.auth(name)[1])
                                  for name in ("greedy", "modest"))
                try:
                    for count in range(500):
                        greedy.execute(text, {"name": f"p{count}"})
                except braid.Error as error:
                    assert error.code == "resource_limit", error
                modest.execute(text, {"name": "mine"})
                wanted = {("greedy", f"p{n}") for n in range(1, count)} | {("modest", "mine")}
                assert set(map(tuple, server.graph.execute(listed))) == wanted"""
        subprocess.run([sys.executable, "-c", script, self.folder / "g"], check=True,
                       env=os.environ | {"BRAID_MEMORY_MIB": "128"})

    def test_a_write_is_one_commit_that_skips_deleted_nodes_and_can_be_undone(self):
        for schema in (None, SCHEMA):
            self.draw(TWO_TRIANGLES, schema)
            self.project()
            self.rows("MATCH (n:N {k: 2}) DETACH DELETE n")
            self.rows("CREATE (:N {k: 9})")
            commits = len(self.graph.log())
            for _ in range(2):
                done = self.graph.execute("CALL gds.degree.write('g', {writeProperty: 'real'}) "
                                          "YIELD nodePropertiesWritten", key="once")
                self.assertEqual(done.column(), [5])
                self.assertEqual(len(self.graph.log()), commits + 1)
            self.assertEqual(self.rows("MATCH (n:N) WHERE n.real IS NULL RETURN n.k"), [(9,)])
            self.graph.revert(self.graph.log()[0])
            self.assertEqual(self.rows("MATCH (n:N) RETURN count(n.real)"), [(0,)])
            with self.assertWarnsRegex(braid.QueryWarning, "for 1 of the nodes"):
                self.summary("degree", "write", writeProperty="real")
            self.assertEqual(self.stream("degree", "score")[None], 2)

    def test_a_typed_graph_needs_declarations_and_may_rename_its_types(self):
        self.draw(TWO_TRIANGLES, SCHEMA)
        self.project()
        error = self.fails(braid.Error, self.summary, "leiden", "write", writeProperty="c",
                           includeIntermediateCommunities=True)
        self.assertEqual(error.details["declaration"], "c: [I64]?")
        error = self.fails(braid.Error, self.summary, "knn", "write", nodeProperties="v",
                           writeProperty="s", writeRelationshipType="Near")
        self.assertEqual(error.details["declaration"], "edge Near: N -> N { s: F64? }")
        renamed = SCHEMA.replace("node N", 'node M @rename_from("N")').replace("N -> N", "M -> M")
        self.graph.apply_schema(renamed + "node Other { k: I64 @key }")
        self.rows("CREATE (:Other {k: 1})")
        self.assertEqual(self.summary("wcc", "write",
                                      writeProperty="whole")["nodePropertiesWritten"], 6)
        for prefix in ("", "CYPHER id=integer "):
            self.assertEqual(self.rows(prefix + """CALL gds.degree.stream('g') YIELD nodeId
                WITH nodeId, gds.util.asNode(nodeId) AS n WHERE n:M AND id(n) = nodeId
                RETURN count(*)"""), [(6,)])
        self.rows("CALL gds.graph.project('all', '*', '*')")
        error = self.fails(braid.Error, self.rows, "CALL gds.degree.stream('all')")
        self.assertEqual(error.details["reason"], "AmbiguousId")
        self.assertEqual(len(self.rows("CYPHER id=integer CALL gds.degree.stream('all')")), 7)

    def test_an_erasure_drops_all_projections(self):
        self.draw(TWO_TRIANGLES)
        side = self.graph.create_branch("side")
        for view in (self.graph, side):
            self.project(on=view)
        with braid.open(self.path, read_only=True) as reader:
            self.project(on=reader)
            self.graph.command("erase", node=["N", "000001"], yes=True)
            for view in (self.graph, side, reader):
                self.assertEqual(self.names(view), [])
        self.project()
        self.assertEqual(len(self.stream("degree", "score")), 5)

    def test_the_shell_keeps_them_between_reads_and_writes(self):
        self.draw(TWO_TRIANGLES).close()
        script = ("CALL gds.graph.project('g', 'N', 'R');\nCALL gds.wcc.write('g', "
                  "{writeProperty: 'c'});\n"
                  "RETURN 'it is ' + toString(gds.graph.exists('g')) AS answer;\n")
        shell = self.spawn(os.environ["BRAID_BINARY"], "shell", self.path, text=True)
        self.assertIn("it is true", shell.communicate(script)[0])

    def test_a_full_budget_names_the_largest_and_evicts_nothing(self):
        script = """if True:
            import braid, sys
            graph = braid.connect(sys.argv[1])
            text = "UNWIND range(1, 40000) AS i RETURN gds.graph.project($name, i, i + 1)"
            try:
                for count in range(500):
                    graph.execute(text, {"name": f"p{count}"})
            except braid.Error as error:
                assert "'p" in error.details["remedy"], error.details
            assert len(graph.execute("CALL gds.graph.list() YIELD graphName")) == count > 2
            graph.execute("CALL gds.graph.drop('p0')")
            graph.execute(text, {"name": "last"})"""
        subprocess.run([sys.executable, "-c", script, self.path], check=True,
                       env=os.environ | {"BRAID_MEMORY_MIB": "64"})


class Once(GdsCase):
    def setUp(self):
        super().setUp()
        self.draw(TWO_TRIANGLES)

    def test_a_statement_that_fails_or_is_explained_changes_nothing(self):
        self.project()
        for call in ("gds.graph.project('h', '*', '*') YIELD graphName",
                     "gds.graph.drop('g') YIELD graphName",
                     "gds.wcc.mutate('g', {mutateProperty: 'c'}) YIELD componentCount"):
            for ending in ("RETURN 1 / 0", "CREATE ({n: 1 / 0})"):
                self.fails(braid.Error, self.rows, f"CALL {call} {ending}")
            self.rows(f"EXPLAIN CALL {call} RETURN 1")
        self.assertEqual(self.names(), ["g"])
        self.summary("wcc", "mutate", mutateProperty="c")

    def test_later_clauses_see_the_changes(self):
        self.assertEqual(self.rows("""CREATE (:N {k: 6}) WITH 1 AS one
            CALL gds.graph.project('g', 'N', 'R') YIELD graphName
            CALL gds.wcc.mutate('g', {mutateProperty: 'c'}) YIELD componentCount
            CALL gds.graph.nodeProperties.write('g', 'c') YIELD propertiesWritten
            CALL gds.graph.drop('g') YIELD nodeCount
            RETURN componentCount, propertiesWritten, gds.graph.exists('g')"""), [(2, 7, False)])
        self.assertEqual(self.rows("MATCH (n {c: 1}) RETURN n.k"), [(6,)])
        self.assertEqual(self.names(), [])

    def test_no_plan_skips_a_change_or_a_check(self):
        many = ("UNWIND range(1, 30) AS i "
                "CALL gds.graph.project($name + i, 'N', 'R') YIELD nodeCount ")
        for name, text in [("a", many + "RETURN i LIMIT 1"), ("b", many + "RETURN 1 LIMIT 0"),
                           ("c", f"CALL () {{ {many} RETURN i }} RETURN DISTINCT 1"),
                           ("d", f"RETURN EXISTS {{ {many} RETURN i }}"), ("e", many + "FINISH")]:
            self.rows(text, name=name)
            self.assertEqual(sum(each.startswith(name) for each in self.names()), 30, text)
        self.rows("MATCH (a)-->(b) WITH gds.graph.project('unused', a, b) AS g RETURN 1 LIMIT 0")
        self.assertIn("unused", self.names())
        self.fails(braid.Error, self.rows, """UNWIND range(1, 9000) AS i
            CALL apoc.util.validate(i = 9000, 'too far', []) RETURN i LIMIT 1""")
        self.assertIn("too far", self.fails(braid.Error, self.rows, """CALL () {
            UNWIND range(1, 9000) AS i CALL apoc.util.validate(i = 9000, 'too far', [])
            WITH i LIMIT 1 CREATE (:N {k: -1}) } IN TRANSACTIONS""").message)

    def test_a_read_that_starts_again_to_spill_projects_once(self):
        result = self.graph.query("""CALL gds.graph.project('g', 'N', 'R') YIELD nodeCount
            UNWIND range(0, 199) AS i UNWIND range(1, 1000) AS j
            WITH toString(1000 * i + j) AS text ORDER BY text DESC
            WITH text SKIP 199999 RETURN text""", max_memory=4 << 20)
        self.assertEqual((result.column(), self.names()), (["1"], ["g"]))

    def test_a_transaction_publishes_its_changes_when_it_commits(self):
        with self.assertRaises(KeyError), self.graph.transaction() as transaction:
            transaction.execute("CREATE (:N {k: 6})")
            self.project(on=transaction)
            self.assertEqual((self.names(transaction), self.names()), (["g"], []))
            raise KeyError
        self.assertEqual(self.names(), [])
        for name, write in ("h", "RETURN 1"), ("i",
                                               "CALL gds.wcc.write('i', {writeProperty: 'c'})"):
            with self.graph.transaction() as transaction:
                self.project(name, on=transaction)
                self.assertIn(name, self.names(transaction))
                transaction.execute(write)
        self.assertEqual(self.names(), ["h", "i"])
        self.assertEqual(self.rows("MATCH (n) RETURN count(n.c)"), [(6,)])

    def test_the_second_of_two_writers_of_one_name_fails(self):
        with self.assertRaisesRegex(braid.Error,
                                    "already exists"), self.graph.transaction() as transaction:
            self.project(on=transaction)
            self.rows("CALL gds.graph.project('g', 'N', {R: {orientation: 'UNDIRECTED'}})")
        self.assertEqual(self.rows("CALL gds.graph.list() YIELD relationshipCount"), [(14,)])


class OnceOverHttp(Once):
    def draw(self, text):
        super().draw(text).close()
        self.graph = self.enterContext(braid.open(self.serve(self.path).url))


if __name__ == "__main__":
    unittest.main()
