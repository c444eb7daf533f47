# SPDX-License-Identifier: Apache-2.0
"""Full-text and vector indexes: analyzers, arguments, errors and index files."""

import random
import unittest

import braid
import lucene_model as model
from python_case import FolderCase

TEXT = "CALL db.index.fulltext.queryNodes('t', $q) YIELD node RETURN node.k ORDER BY node.k"
NEAREST = "CALL db.index.vector.queryNodes('v', 10, $q) YIELD node RETURN node.k"


class SearchIndexes(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path))
        self.graph.mutate("CREATE FULLTEXT INDEX t FOR (n:A) ON EACH [n.t]")
        self.graph.mutate("CALL db.index.vector.createNodeIndex('v', 'A', 'v', 3, 'cosine')")

    def add(self, name, *values):
        self.graph.mutate("UNWIND range(0, size($all) - 1) AS k "
                          f"CREATE (:A {{k: k, {name}: $all[k]}})", {"all": values})

    def ask(self, text, q=None):
        return self.graph.query(text, {} if q is None else {"q": q}).column()

    def test_analyzers(self):
        self.add("t", "The Café’s runners", "r2d2 <me@example.org>", "team_1", "team_1_b", "a\0b")
        cases = {"standard-no-stop-words": {"the": [0], "cafe*": [], "CAFÉ*": [0], '"team_1"': [2]},
                 "standard": {"the": [], "the AND runners": [0], "example.org": [1]},
                 "standard-folding": {"cafe*": [0]},
                 "english": {'"a cafe runner"': [0], "runners~1": [0]},
                 "simple": {"d": [1], "team": [2, 3]},
                 "whitespace": {"The": [0], "the": [], "a\0b": [4]},
                 "keyword": {"The": [], '"The Café’s runners"': [0], "The\\ C*": [0]},
                 "email": {"ME@example.org": [1], "me": []}}
        for name in self.ask("CALL db.index.fulltext.listAvailableAnalyzers() YIELD analyzer"):
            self.graph.mutate("DROP INDEX t")
            self.graph.mutate("CREATE FULLTEXT INDEX t FOR (n:A) ON EACH [n.t] "
                              "OPTIONS {indexConfig: {`fulltext.analyzer`: $a}}", {"a": name})
            for query, keys in cases.pop(name, {"runners": [0]}).items():
                self.assertEqual(self.ask(TEXT, query), keys, (name, query))
        self.assertEqual(cases, {})

    def test_syntax(self):
        self.add("t", "a", "b", "a c", "b c", "and")
        for query, keys in {"a OR b AND c": [3], "NOT a": [], "*:* -a": [1, 3, 4], "": [],
                            "a AND ()": [], "\\A\\N\\D": [4], "a - c": [0, 2, 3], "x:a": [],
                            "\\u0062": [1, 3], "a AND \\?": [0, 2]}.items():
            self.assertEqual(self.ask(TEXT, query), keys, query)
        for query in ["(a", "a)", '"a', "a AND", "OR a", "a^", "[a b]", "a\\", "/(/", "a:b:c",
                      "/a"]:
            self.fails(braid.TypeCheckError, self.ask, TEXT, query)
        for query in ["(" * 100, "a " * 2000, "a-" * 2000, "a" * 70_000]:
            self.fails(braid.ExhaustedError, self.ask, TEXT, query)

    def test_other_values_are_not_indexed(self):
        self.add("t", 1, ["1", 2], True, "1", b"1")
        self.add("v", [1, 0, 0], [0, 0, 0], [1, 0], "x", [1, "0", 0], [1e30, 1e30, 0],
                 [float("nan"), 1, 1], [0, 1e-30, 0], [1e300, 0, 0])
        for _ in range(2):
            self.assertEqual(self.ask(TEXT, "*"), [1, 3])
            self.assertEqual(self.ask(NEAREST, [1, 0, 0]), [0, 5, 7])
            self.graph.command("optimize")

    def test_wrong_arguments(self):
        for call in ["vector.queryNodes('v', 1, [1, 2])", "vector.queryNodes('v', -1, [1, 2, 3])",
                     "vector.queryNodes('v', 1, [0, 0, 0])",
                     "fulltext.queryRelationships('t', 'a')",
                     "fulltext.queryNodes('t', 'a', {limits: 1})",
                     "fulltext.queryNodes(null, 'a')"]:
            self.fails(braid.TypeCheckError, self.ask, "CALL db.index." + call)
        self.fails(braid.NotFoundError, self.ask, "CALL db.index.fulltext.queryNodes('v', 'a')")
        self.fails(braid.NotFoundError, self.graph.at("HEAD~1").query, NEAREST, {"q": [1, 2, 3]})

    def test_arguments_of_each_row(self):
        self.add("t", "a", "a x", "a x x")
        self.assertEqual(self.ask(
            "UNWIND $q AS r CALL db.index.fulltext.queryNodes(r[0], r[1], r[2]) "
            "YIELD node RETURN node.k",
            [["t", "a", {"skip": 1, "limit": 1.0}], ["t", None, None], ["t", "x", {}],
             ["t", "a", {"analyzer": "english"}]]), [1, 2, 1])

    def test_a_statement_sees_its_own_changes(self):
        self.add("t", "a", "a")
        for change, keys in [("MATCH (n {k: 0}) REMOVE n:A", [1]), ("MATCH (n) SET n:A", [0, 1]),
                             ("CREATE (n:A {t: 'a'}) DELETE n", [0, 1])]:
            found = self.graph.mutate(f"{change} WITH count(*) AS done {TEXT}", {"q": "a"})
            self.assertEqual(found.rows.column(), keys)
        self.assertEqual(self.graph.mutate(
            "UNWIND range(1, 40) AS i CALL { CREATE (:A {t: 'b'}) WITH 1 AS done CALL "
            "db.index.fulltext.queryNodes('t', 'b') YIELD node RETURN count(*) AS n } RETURN n"
        ).rows.column(), list(range(1, 41)))

    def test_search_ranks_before_the_pattern_filters(self):
        self.add("v", [1, 0, 0], [1, 1, 0], [0, 1, 0])
        search = "SEARCH n IN (VECTOR INDEX v FOR [1, 0, 0] LIMIT 2) SCORE AS s"
        for text, values in {f"MATCH (n:A) {search} WHERE n.k > 0 RETURN n.k": [1],
                             f"MATCH (n) WHERE n.k > 0 {search} RETURN n.k": [1],
                             f"OPTIONAL MATCH (n:B) {search} RETURN s": [None],
                             f"MATCH (n {{k: 0}}) MATCH (n) {search} RETURN s": [1]}.items():
            self.assertEqual(self.ask(text), values, text)

    def test_vector_properties_and_similarity(self):
        for schema in ["schemaless", "node A { v: Vector(2)? } edge R: A -> A { v: Vector(2)? }"]:
            graph = self.enterContext(braid.init(":memory:", schema))
            graph.mutate("CREATE (a:A)-[r:R]->(a) WITH * "
                         "CALL db.create.setNodeVectorProperty(a, 'v', [0.1000000001, 0]) "
                         "CALL db.create.setRelationshipVectorProperty(r, $k, [0, 2])", {"k": "v"})
            self.assertEqual(graph.query(
                "MATCH (a)-[r]->() RETURN a.v, vector.similarity.cosine(a.v, r.v), "
                "vector.similarity.euclidean(r.v, [0, 1]), vector.similarity.cosine(null, a.v)")[0],
                ([0.10000000149011612, 0], 0.5, 0.5, None))
            write = ("MATCH (a) CALL db.create.setVectorProperty(a, 'v', $v) "
                     "YIELD node RETURN node.v")
            self.assertEqual(graph.mutate(write, {"v": [3, 4]}).rows.scalar(), [3, 4])
            self.fails(braid.InvalidError, graph.query, write, {"v": [3, 4]})
            for bad in [None, [], ["a", 1], [1e300, 1]]:
                self.fails(braid.TypeCheckError, graph.mutate, write, {"v": bad})
        for bad in [[0, 0], [1], [1, None]]:
            self.fails(braid.TypeCheckError, self.ask,
                       "RETURN vector.similarity.cosine([1, 2], $q)", bad)

    def test_many_vectors_get_a_graph_that_erasure_deletes(self):
        chance = random.Random(1)
        rows = {k: {"v": [chance.gauss(0, 1) for _ in range(3)]} for k in range(2500)}
        self.add("v", *[row["v"] for row in rows.values()])
        self.graph.command("optimize")
        [file] = self.path.glob("projections/vector/*.hnsw")
        self.assertGreater(file.stat().st_size, 100 * len(rows))
        self.graph.mutate("MATCH (n:A) WHERE n.k % 10 = 1 REMOVE n:A")
        scores = model.similarities(rows, "v", [1, 2, 3], True)
        best = [k for k in sorted(scores, key=scores.get, reverse=True) if k % 10 != 1]
        self.assertEqual(self.ask(NEAREST, [1, 2, 3]), best[:10])
        self.assertEqual(self.ask("MATCH (n) SEARCH n IN (VECTOR INDEX v FOR [1, 2, 3] "
                                  "WHERE n.k < 20 LIMIT 5) RETURN n.k"),
                         [k for k in best if k < 20][:5])
        self.graph.command("erase",
                           node=["A", *self.ask("MATCH (n {k: $q}) RETURN id(n)", best[0])],
                           yes=True)
        self.assertFalse(file.exists())
        self.assertEqual(self.ask(NEAREST, [1, 2, 3]), best[1:11])


if __name__ == "__main__":
    unittest.main()
