# SPDX-License-Identifier: Apache-2.0
"""Dynamic labels, types and property names, on both kinds of graph, and names that no row has."""

import random
import unittest
import warnings
from collections import Counter

import braid
from python_case import FolderCase

TYPED = """
node A { k: I64 @key, n: I64?, x: F32?, at: DateTime? }
node B { k: I64 @key, n: I64?, x: F64? }
edge R: A -> A, A -> B, B -> A, B -> B { n: I64? }
edge WorksAt: A -> A, A -> B, B -> A, B -> B { n: I64? }
"""
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules: [{actors: "*", type: A, where: row.k < 5}]
"""


class BothKinds:
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.schema))

    def column(self, text):
        return self.graph.query(text).column()

    def test_merges_count_like_a_dictionary(self):
        chance, nodes, edges = random.Random(1), Counter(), Counter()
        for batch in range(4):
            rows = [[chance.choice("AB"), chance.randrange(4), chance.choice(["R", "WorksAt"]),
                     chance.choice("AB"), chance.randrange(9)] for _ in range(50)]
            self.graph.mutate("""UNWIND $rows AS row
                MERGE (a:$(row[0]) {k: row[1]}) SET a['n'] = coalesce(a.n, 0) + 1
                MERGE (b:$all([row[3]]) {k: row[4]})
                MERGE p = (a)-[r:$(row[2])]->(b)
                ON CREATE SET r.n = length(p) ON MATCH SET r.n = r.n + length(p)""", {"rows": rows})
            nodes.update(tuple(row[:2]) for row in rows)
            edges.update(map(tuple, rows))
            if batch == 1:
                self.graph.command("optimize")
        self.assertCountEqual(self.column("MATCH (a) WHERE a.n > 0 RETURN labels(a) + [a.k, a.n]"),
                              [[*key, count] for key, count in nodes.items()])
        self.assertCountEqual(
            self.column("MATCH (a)-[r]->(b) "
                        "RETURN labels(a) + [a.k, type(r)] + labels(b) + [b.k, r.n]"),
            [[*key, count] for key, count in edges.items()])

    def test_patterns_and_predicates_agree(self):
        self.graph.mutate("CREATE (a:A {k: 1})-[:R {n: 1}]->(:B {k: 2})-[:WorksAt {n: 2}]->(a)")
        for test, expected in [("$('A')", [1]), ("$(['A', 'A'])", [1]), ("$all(['A', 'B'])", []),
                               ("$any(['A', 'B'])", [1, 2]), ("$([])", [1, 2]), ("$any([])", []),
                               ("$('Z')", []), ("!$('A')", [2]), ("$('Z')|$('B')", [2]),
                               ("$([])&$('B')", [2])]:
            on_edge = test.replace("'A'", "'R'").replace("'B'", "'WorksAt'")
            for text in [f"(a:{test}) RETURN a.k", f"(a) WHERE a:{test} RETURN a.k",
                         f"(a) WHERE {{it: a}}.it:{test} RETURN a.k",
                         f"()-[r:{on_edge}]->() RETURN r.n",
                         f"()-[r]->() WHERE {{it: r}}.it:{on_edge} RETURN r.n"]:
                self.assertCountEqual(self.column("MATCH " + text), expected, text)
        self.assertEqual(self.column("MATCH (a), (b:$(labels(a))) RETURN a = b"), [True, True])
        self.assertEqual(self.column("UNWIND ['B', 'Z', 'A', 'A', 'B'] AS label "
                                     "OPTIONAL MATCH (a:$(label)) RETURN a.k"), [2, None, 1, 1, 2])

    def test_invalid_names_write_nothing(self):
        self.graph.mutate("CREATE (:A {k: 1})")
        on_edges = ["MATCH (a) CREATE (a)-[:$($x)]->(a)", "MATCH (a) MERGE (a)-[:$($x)]->(a)"]
        on_nodes = ["MATCH (a:$($x)) DELETE a", "CREATE (:$($x) {k: 2})", "MERGE (:$($x) {k: 2})",
                    "MATCH (a) SET a:$($x)", "MATCH (a) REMOVE a:$($x)"]
        for texts, values in [(on_nodes + on_edges, [None, 1, "", ["A", None], [["A"]], "a\0"]),
                              (on_edges, [[], ["R", "WorksAt"]]),
                              (["CREATE (:$any($x) {k: 2})", "CREATE (:$x {k: 2})"], ["A"])]:
            for text in texts:
                for value in values:
                    error = self.fails(braid.Error, self.graph.mutate, text, {"x": value})
                    self.assertIn("line 1", str(error))
        self.assertEqual(self.column("MATCH (a) RETURN [labels(a), COUNT { (a)--() }]"),
                         [[["A"], 0]])

    def test_what_was_read_is_in_the_read_set(self):
        self.graph.mutate("CREATE (:A {k: 1})-[:R]->(:A {k: 2})")
        for read, write in [
                ("MERGE (:$('A') {k: 3})", "CREATE (:A {k: 3})"),
                ("MATCH (b:$('B')) RETURN count(*)", "CREATE (:B {k: 4})"),
                ("MATCH (a:A {k: 1}) WHERE (a)-[:$('WorksAt')]->() RETURN a.k",
                 "MATCH (a:A {k: 1}) CREATE (a)-[:WorksAt]->(a)"),
                ("MATCH ANY 2 (:A {k: 1}) (()-[:R]->(b WHERE b.n IS NULL))+ RETURN count(*)",
                 "MATCH (a:A {k: 2}) SET a.n = 1"),
                ("MATCH (:A {k: 1}) (()-[:R]->(:A))+ RETURN count(*)",
                 "MATCH (a:A {k: 2}) CREATE (a)-[:R]->(a)")]:
            with self.subTest(read):
                transaction = self.graph.transaction()
                transaction.execute(read)
                transaction.execute("CREATE (:A {k: 99})")
                self.graph.mutate(write)
                self.fails(braid.ReadSetChangedError, transaction.commit)

    def test_merges_of_other_keys_do_not_conflict(self):
        transaction = self.graph.transaction()
        transaction.execute("UNWIND [1, 2] AS k MERGE (:$('A') {k: k})")
        self.graph.mutate("CREATE (:A {k: 3}), (:B {k: 4})")
        transaction.commit()

    def test_row_rules_apply(self):
        self.graph.mutate("CREATE (:A {k: 1}), (:A {k: 7}), (:B {k: 8})")
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        (self.folder / "policy.yaml").write_text(POLICY)
        server = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml")
        self.graph = self.enterContext(braid.open(server.url, token=token))
        for text in ["CREATE (:A {k: 9})", "MERGE (a:A {k: 7}) SET a.n = 1", "MATCH (b:B) SET b:A"]:
            fixed = self.fails(braid.Error, self.graph.mutate, text)
            dynamic = self.fails(braid.Error, self.graph.mutate, text.replace(":A", ":$('A')"))
            self.assertEqual(dynamic.code, fixed.code)
        self.graph.mutate("MERGE (:$('A') {k: 2})")
        self.assertCountEqual(self.column("MATCH (a:$('A')) RETURN a.k"), [1, 2])


class Typed(BothKinds, FolderCase):
    schema = TYPED

    def test_merge_finds_the_stored_form(self):
        for _ in range(2):
            self.graph.mutate("UNWIND ['A', 'B'] AS label "
                              "MERGE (a:$(label) {k: 1, x: 0.123456789012}) "
                              "MERGE (a)-[:$('WORKS_AT')]->(a)")
            self.graph.mutate(
                "MERGE (:$('A') {k: 2, at: datetime('2020-01-01T01:00:00.0001+01:00')})")
        self.assertEqual(self.column("MATCH ()-[r]->() RETURN r:$('WORKS_AT')"), [True, True])

    def test_the_schema_applies(self):
        for text in ["CREATE (:$('Z') {k: 1})", "MERGE (:$(['A', 'B']) {k: 1})", "CREATE (:$([]))",
                     "CREATE (a:A {k: 1}) REMOVE a:$('A')", "MERGE (a:A {k: 1})-[:$('Z')]->(a)"]:
            self.assertEqual(self.fails(braid.Error, self.graph.mutate, text).code, "type_error")


class Schemaless(BothKinds, FolderCase):
    schema = None

    def test_labels_of_all_rows_are_set_and_removed(self):
        for text, labels in [("CREATE (:A:$('B'):$(['C', 'A']))", "ABC"),
                             ("MATCH (a) UNWIND ['D', 'E'] AS x SET a:$(x):F", "ABCDEF"),
                             ("MATCH (a) FOREACH (x IN ['A', 'Z'] | REMOVE a:$(x):B)", "CDEF"),
                             ("MERGE (a:C:$('D')) ON MATCH SET a:$(['G'])", "CDEFG"),
                             ("MATCH (a) REMOVE a:$(labels(a))", "")]:
            self.graph.mutate(text)
            self.assertEqual(self.column("MATCH (a) RETURN labels(a)"), [list(labels)])


class MissingNames(FolderCase):
    LABEL = "no node has the label `Persn`; did you mean `Person`?"
    PROPERTY = "no node has the property `nmae`; did you mean `name`?"

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path))
        self.graph.mutate("CREATE (:Person {name: 'Ada'})-[:KNOWS {since: 1}]->(:A {k: 9})")

    def check(self, target, text, *expected):
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always", braid.QueryWarning)
            target.execute(text)
        self.assertEqual(tuple(str(each.message).rpartition(" [note: ")[0] for each in caught),
                         expected, text)

    def check_statements(self, graph):
        self.check(graph, "MATCH (p:Persn) RETURN p.nmae", self.LABEL, self.PROPERTY)
        self.check(graph, "MATCH (p) WITH p AS q, count(*) AS n RETURN q.nmae", self.PROPERTY)
        self.check(graph, "MATCH ()-[:knows {name: 1}]->() RETURN 1",
                   "no edge has the type `knows`; did you mean `KNOWS`?",
                   "no edge has the property `name`; check its spelling")
        self.check(graph, "MATCH (p:Persn) DELETE p", self.LABEL)
        self.check(graph, "MATCH (p:Person) SET p.b = rand() RETURN p.nmae", self.PROPERTY)
        for text in ["MATCH (p:Person)-[k:KNOWS]->() RETURN p.name, k.since, {a: 1}.other",
                     "EXPLAIN MERGE (n:New {x: 1})", "MERGE (n:New {x: 1})",
                     "MATCH (n:New {x: 1}) REMOVE n.x", "MATCH (n:New) DELETE n"]:
            self.check(graph, text)
        with graph.transaction() as transaction:
            self.check(transaction, "MATCH (p:Persn) RETURN p", self.LABEL)
            self.check(transaction, "CREATE (:New)")
            self.check(transaction, "MATCH (n:New) RETURN n")
            self.check(transaction, "MATCH (n:New) DELETE n")

    def test_local_and_flushed_on_a_server(self):
        self.check_statements(self.graph)
        self.graph.close()
        self.cli("optimize", self.path)
        self.check_statements(self.enterContext(braid.open(self.serve(self.path).url)))

    def test_the_warning_follows_the_rows(self):
        text = "MATCH (p:Persn) RETURN p"
        for _ in range(2):
            self.check(self.graph, text, self.LABEL)
            self.graph.mutate("CREATE (:Persn)")
            self.check(self.graph, text)
            self.graph.mutate("MATCH (p:Persn) DELETE p")

    def test_row_rules_hide_names(self):
        self.graph.mutate("CREATE (:A {k: 1}), (:A:Secret {k: 9, code: 1})")
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        (self.folder / "policy.yaml").write_text(POLICY)
        server = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml")
        graph = self.enterContext(braid.open(server.url, token=token))
        for label in ("Secret", "Secrt"):
            self.check(graph, f"MATCH (n:{label}) RETURN n.cod")
            self.check(graph, f"MATCH (n:{label}) DELETE n")
            self.fails(braid.NotFoundError, graph.query, f"SELECT * FROM {label}")
        self.assertEqual(graph.query("SELECT * EXCLUDE (id) FROM A").to_dicts(), [{"k": 1}])


if __name__ == "__main__":
    unittest.main()
