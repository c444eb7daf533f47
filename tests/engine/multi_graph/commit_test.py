# SPDX-License-Identifier: Apache-2.0
"""Multi-graph transactions that are not interrupted."""

import concurrent.futures
import itertools
import unittest

from bank_case import AFTER, BALANCE, BEFORE, GRAPHS, A, B, BankCase, C, add, transaction, transfer


class Commit(BankCase):
    def test_key_replays_the_result_after_cleanup(self):
        first = self.ask(*transfer())
        self.assertEqual([(row["graph"], row["version"], row["nodes_updated"])
                          for row in first["graphs"]], [("a", 2, 1), ("b", 2, 1), ("c", 2, 1)])
        for graph, receipt in zip(GRAPHS, first["graphs"], strict=True):
            self.assertEqual(self.ask("log", graph)["rows"][0]["commit"], receipt["commit"])
            self.ask("optimize", graph, "--all")
            self.ask("cleanup", graph, "--keep", "1", "--yes")
        self.assertEqual(self.ask(*transfer()), first | {"replayed": True})
        self.fails("idempotency_conflict", *transfer((A, C, B)))
        self.assert_ended(AFTER)

    def test_refusal_writes_nothing(self):
        self.copy(A, "twin")
        heads = [self.ask("audit", graph) for graph in GRAPHS]
        large = "UNWIND range(1, 90) AS i CREATE (:Account {name: toString(i), balance: 0, " \
                "owner: $text + toString(i)})"
        for code, *more in [
                ("constraint_violation", "--on", B, add(-101)), ("parse_error", "--on", B, "SET ("),
                ("stale_version", "--if-version", B, "7"), ("not_found", "--branch", "none"),
                ("not_found", "--with", "none"), ("bad_request", "--with", "twin"),
                ("bad_request", "--with", f"a={B}"),
                ("resource_limit", "--on", B, large, "--params", f'{{"text": "{"x" * 99_000}"}}')]:
            with self.subTest(code):
                self.fails(code, *transaction((A, add(1))), *more)
        self.fails("unsupported", *transaction((A, "DELETE FROM Note"), lang="sql"))
        self.assertEqual([self.ask("audit", graph) for graph in GRAPHS], heads)

    def test_statements_see_earlier_ones_on_a_fenced_branch(self):
        for graph in (A, B):
            self.ask("branch", "create", graph, "side")
        self.write_file("add.cypher", f"\ufeff{add('$n')};\r\n")
        words = (*transaction((A, add(1)), (B, "@add.cypher"), ("a", BALANCE)),
                 "--params", '{"n": 5}')
        done = self.ask(*words, "--branch", "side", "--fence", "2:7")
        self.assertEqual(done["results"], [{"statement": 3, "rows": [{"n": 101}]}])
        self.assertEqual(self.column(B, BALANCE, "--branch", "side"), [105])
        self.fails("stale_fence", *words, "--branch", "side", "--fence", "2:6")
        self.ask(*words)
        self.assert_ended([101, 105, 100])

    def test_commands_in_every_order_do_not_deadlock(self):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(lambda order: self.ask(*transfer(order, str(order)), "--wait", "100"),
                          itertools.permutations(GRAPHS)))
        self.assert_ended(BEFORE)

    def sparql(self, graph, text, *others):
        return (*transaction((graph, "PREFIX db: <urn:braid:db:> " + text), lang="sparql"),
                *(f"--with={other}" for other in others))

    def test_sparql_joins_and_changes_two_typed_graphs(self):
        text = """DELETE { ?x braid:balance ?m GRAPH db:b { ?x braid:balance ?n } }
                  INSERT { ?x braid:balance 0 GRAPH db:b { ?x braid:balance ?sum } }
                  WHERE { ?x braid:balance ?m GRAPH db:b { ?x braid:balance ?n }
                          BIND (?m + ?n AS ?sum) }"""
        self.fails("bad_request", *self.sparql(A, text))
        self.fails("constraint_violation", *self.sparql(A, text.replace("+", "- 1 -"), B))
        self.ask(*self.sparql(A, text, B))
        self.assert_ended([0, 200, 100])

    def test_sparql_move_does_not_lose_what_triples_lack(self):
        self.ask("init", "s", "--schemaless")
        self.ask("init", "to", "--schemaless")
        self.ask("init", "t", "--schema", self.write_file(
            "t.pg", "node N { k: I64 @key  b: Blob? }\nedge E: N -> N { w: I64? }"))
        for graph, text in [("s", "CREATE (:N)-[:E {w: 1}]->(:N)"),
                            ("t", "CREATE (:N {k: 1})-[:E {w: 1}]->(:N {k: 2})")]:
            self.ask("mutate", graph, "--lang", "cypher", "-e", text)
            self.fails("unsupported", *self.sparql(graph, "MOVE DEFAULT TO db:to", "to"))
            self.fails("unsupported", *self.sparql("to", f"MOVE db:{graph} TO <g>", graph))
        self.ask(*self.sparql("s", "INSERT DATA { GRAPH <g> { <a> <p> <b> } }; "
                                   "MOVE <g> TO db:to", "to"))
        self.ask("mutate", "t", "--yes", "--lang", "sql", "-e", "UPDATE E SET w = NULL")
        self.ask("mutate", "t", "--lang", "sql", "-e", "UPDATE N SET b = 'hi' WHERE k = 1")
        self.fails("unsupported", *self.sparql("t", "MOVE DEFAULT TO db:to", "to"))
        self.ask("mutate", "t", "--lang", "sql", "-e", "UPDATE N SET b = NULL WHERE k = 1")
        self.ask(*self.sparql("t", "MOVE DEFAULT TO db:to", "to"))
        self.assertEqual(self.column("t", "MATCH (n) RETURN count(*) AS n"), [0])

    def test_sparql_graph_operations(self):
        def objects(graph):
            text = "SELECT ?o { { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } } } ORDER BY ?o"
            rows = self.ask("query", graph, "--lang", "sparql", "-e", text)["rows"]
            return [row["o"] for row in rows]

        for graph in "pq":
            self.ask("init", graph, "--schemaless")
        for text, expected in [
                ("INSERT DATA { <s> <p> 1 GRAPH db:q { <s> <p> 2 } }", [[1], [2]]),
                ("ADD db:p TO db:q", [[1], [1, 2]]),
                ("WITH db:q DELETE { ?s ?p 1 } INSERT { [] ?p 3 } WHERE { ?s ?p 1 }",
                 [[1], [2, 3]]),
                ("COPY db:q TO <g>", [[1, 2, 3], [2, 3]]),
                ("DROP ALL; INSERT { <s> <p> ?n } USING db:q "
                 "WHERE { SELECT (SUM(?o) AS ?n) { ?s ?p ?o } }", [[5], [2, 3]]),
                ("MOVE db:q TO DEFAULT", [[2, 3], []])]:
            self.ask(*self.sparql("p", text, "q"))
            self.assertEqual([objects("p"), objects("q")], expected, text)
        self.fails("bad_request", "mutate", "p", "--lang", "sparql", "-e",
                   "COPY DEFAULT TO <urn:braid:db:q>")
        self.fails("bad_request", *self.sparql("p", """INSERT { GRAPH ?g { <s> <p> 1 } }
            WHERE { BIND (IRI("urn:braid:db:q") AS ?g) }""", "q"))


if __name__ == "__main__":
    unittest.main()
