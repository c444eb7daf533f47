# SPDX-License-Identifier: Apache-2.0
"""Transactions on a schemaless graph conflict by label and value, and stay serializable."""

import os
import random
import unittest

import braid
from tiers import sized

SCHEMA = "schemaless\n" + "".join(
    f'index t{label} on node {label} (t) fulltext("standard")\n'
    f"index v{label} on node {label} (v) vector(l2, 1)\n" for label in "ABC")
EMBEDDING = [i / 7 for i in range(1536)]
BULK = "x" * 1_100_000


def some_read(chance):
    """A statement that returns keys, and a test of the labels, value and edge types of a node."""
    label, other = chance.sample("ABC", 2)
    x = chance.randrange(6)
    text, test = chance.choice([
        (f"MATCH (n:{label})", lambda ls, v, es: label in ls),
        (f"MATCH (n:{label}:{other})", lambda ls, v, es: {label, other} <= ls),
        (f"MATCH (n:{label}|{other})", lambda ls, v, es: {label, other} & ls),
        (f"MATCH (n:{label}) WHERE NOT n:{other}", lambda ls, v, es: label in ls
         and other not in ls),
        (f"MATCH (n {{x: {x}}}) WHERE NOT n:{label}", lambda ls, v, es: v == x and label not in ls),
        (f"MATCH (n:{label} {{x: {x}.0}})", lambda ls, v, es: label in ls and v == x),
        (f"MATCH (n {{t: 'w{x}', x: {x}}})", lambda ls, v, es: v == x),
        (f"MATCH (n:{label} {{v: [{x}]}})", lambda ls, v, es: label in ls and v == x),
        (f"MATCH (n:{label}) WHERE n.x > {x}", lambda ls, v, es: label in ls and v > x),
        (f"MATCH (n)-[:{label}]->()", lambda ls, v, es: label in es),
        (f"MATCH (n)-[:{label} {{p: 1}}]->(:{other})", lambda ls, v, es: label in es
         and other in ls),
        (f"MATCH (n:{label}) WHERE NOT (n)-[:{other}]->()",
         lambda ls, v, es: label in ls and other not in es),
        (f"CALL db.index.fulltext.queryNodes('t{label}', 'w{x}') YIELD node AS n",
         lambda ls, v, es: label in ls and v == x),
        (f"CALL db.index.vector.queryNodes('v{label}', 99, [{x}]) YIELD node AS n, score "
         "WHERE score = 1",
         lambda ls, v, es: label in ls and v == x)])
    is_count = chance.random() < 0.5  # a count may read no row

    def expected(nodes):
        keys = sorted(k for k, node in nodes.items() if test(*node))
        return [len(keys)] if is_count else keys
    return text + (" RETURN count(*)" if is_count else " RETURN n.k ORDER BY n.k"), expected


def some_write(chance):
    k, x, label = chance.randrange(12), chance.randrange(6), chance.choice("ABC")
    match = f"MATCH (n {{k: {k}}})"
    upsert = (f"MERGE (n {{k: {k}}}) SET n:{label}, n.x = {x}, n.t = 'w{x}', n.v = [{x}]",
              lambda ls, v, es: (ls | {label}, x, es))
    text, change = chance.choice([
        upsert, upsert,
        (f"{match} SET n:{label}", lambda ls, v, es: (ls | {label}, v, es)),
        (f"{match} REMOVE n:{label}", lambda ls, v, es: (ls - {label}, v, es)),
        (f"{match} MERGE (n)-[:{label} {{p: 1}}]->(n)", lambda ls, v, es: (ls, v, es | {label})),
        (f"{match}-[r:{label}]->() DELETE r", lambda ls, v, es: (ls, v, es - {label})),
        (f"{match} DETACH DELETE n", None)])

    def apply(nodes):
        if change is None:
            nodes.pop(k, None)
        elif k in nodes or text == upsert[0]:
            nodes[k] = change(*nodes.get(k, (set(), x, set())))
        return []
    return text, apply


class Conflicts(unittest.TestCase):
    def test_commit_order_is_a_serial_order(self):
        for seed in range(int(os.environ.get("BRAID_CONFLICT_SEEDS", sized("1", "2")))):
            with self.subTest(seed=seed), braid.init(":memory:", SCHEMA) as graph:
                self.history(graph, random.Random(seed))

    def history(self, graph, chance):
        nodes, running, commits = {}, [], 0
        for step in range(600):
            if step % 200 == 199:
                graph.command("optimize")
            transaction = graph.transaction()
            steps = chance.sample([some_read(chance), some_write(chance)], 2)
            results = [[row[0] for row in transaction.execute(text)] for text, _ in steps]
            transaction.execute("CREATE (:Log {p: $p})", {"p": BULK if step % 60 == 7 else ""})
            running.append((transaction, steps, results))
            if len(running) < 3:
                continue
            transaction, steps, results = running.pop(chance.randrange(3))
            try:
                transaction.commit()
            except braid.ReadSetChangedError:
                continue
            commits += 1
            self.assertEqual(results, [run(nodes) for _, run in steps], (step, steps))
        self.assertGreater(commits, 350)

    def conflicts(self, graph, read, write):
        transaction = graph.transaction()
        transaction.execute(read)
        transaction.load([{"line": 1}], "Log", infer=False)  # with a load, it does not run again
        if callable(write):
            write()
        else:
            graph.mutate(write, {"e": EMBEDDING} if "$e" in write else {})
        try:
            transaction.commit()
        except braid.ReadSetChangedError:
            return True
        return False

    def test_only_the_same_label_and_value_conflict(self):
        graph = self.enterContext(braid.init(":memory:", SCHEMA))
        graph.mutate("UNWIND range(1, 5000) AS k CREATE (a:A {k: k, g: 1})-[:R]->(a)")
        graph.mutate("CREATE (:B {k: 1}), (:B {k: 4999})")
        graph.command("optimize")
        other_label = "MATCH (b:B) SET b.n = rand() WITH b LIMIT 1 CREATE (:B {k: 0})-[:S]->(b)"
        for read in ["MATCH (a:A) RETURN count(*)", "MATCH (a:A) RETURN sum(a.k)",
                     "MATCH (a:A {k: 1}) RETURN a", "MATCH (a:A) WHERE a.k > 4990 RETURN a",
                     "MATCH (a {g: 1}) RETURN count(*)", "MATCH (:A)-[:R]->() RETURN count(*)",
                     "UNWIND range(1, 5000) AS k MERGE (:A {k: k})",
                     "CALL db.index.fulltext.queryNodes('tA', 'a')",
                     "CALL db.index.vector.queryNodes('vA', 1, [1])"]:
            with self.subTest(read):
                self.assertFalse(self.conflicts(graph, read, other_label))
                self.assertTrue(self.conflicts(graph, read, "CREATE (a:A {k: 1, g: 1})"))
        for count in [30, 100]:  # the second is a bulk write
            write = f"UNWIND range(1, {count}) AS i CREATE (:A {{u: {count} + i, e: $e}})"
            self.assertFalse(self.conflicts(graph, f"MERGE (:A {{u: -{count}}})", write))
            self.assertTrue(self.conflicts(graph, f"MERGE (:A {{u: {count + 1}}})", write))
        for label in "BC":
            def load(label=label):
                graph.load([{"u": i, "text": "x" * 40} for i in range(30_000)], label)
            self.assertEqual(self.conflicts(graph, "MATCH (c:C {u: 5}) RETURN c", load),
                             label == "C")

    def test_edges_conflict_by_type_and_endpoint(self):
        graph = self.enterContext(braid.init(":memory:", SCHEMA))
        graph.mutate("CREATE (:A {k: 1})-[:R]->(:A {k: 2}), (:A {k: 3})")
        read = "MATCH (:A {k: 1})-[r:R]->() RETURN count(*)"
        both = "MATCH (a:A {k: 1}), (b:A {k: 3}) "
        self.assertFalse(self.conflicts(graph, read, both + "CREATE (a)-[:S]->(b), (b)-[:R]->(a)"))
        self.assertTrue(self.conflicts(graph, read, both + "CREATE (a)-[:R]->(b)"))
        self.assertTrue(self.conflicts(graph, read, both + "MATCH (a)-[r:R]->(b) DELETE r"))
        self.assertTrue(self.conflicts(graph, read + " UNION " + read.replace(":R", ""),
                                       both + "CREATE (a)-[:S]->(b)"))

    def test_an_edge_needs_only_the_existence_of_its_ends(self):
        for schema in SCHEMA, "node A { id: I64 @key  n: I64? }  edge R: A -> A":
            graph = self.enterContext(braid.init(":memory:", schema))
            graph.load([{"id": 1}, {"id": 2}], "A", infer=False)
            first, second, third = (graph.transaction() for _ in range(3))
            second.execute("MATCH (a:A {id: 1}) RETURN a.n")
            for transaction in first, second, third:
                transaction.load([{"from": 1, "to": 2}], "R", infer=False)
            graph.mutate("MATCH (a:A) SET a.n = 1")
            first.commit()
            self.assertRaisesRegex(braid.ReadSetChangedError, r"\(:A {id: 1}\)", second.commit)
            graph.mutate("MATCH (a:A {id: 2}) DETACH DELETE a")
            self.assertRaisesRegex(braid.ReadSetChangedError, r"\(:A {id: 2}\)", third.commit)

    def test_disjoint_batches_do_not_conflict(self):
        def batch(first, size):
            return (f"UNWIND range({first}, {first + size - 1}) AS k MERGE (a:A {{k: k}}) "
                    "SET a.n = rand() MERGE (a)-[:R]->(a)")
        for schema in SCHEMA, "node A { k: I64 @key  n: F64? }  node Log { line: I64 }  " \
                              "edge R: A -> A":
            for size in 1000, 9000:
                graph = self.enterContext(braid.init(":memory:", schema))
                self.assertTrue(
                    self.conflicts(graph, batch(-size, size), batch(1 - 2 * size, size)))
                for _ in "inserts", "updates":
                    self.assertFalse(self.conflicts(graph, batch(0, size), batch(size, size)))
                self.assertTrue(self.conflicts(graph, batch(0, size), batch(size - 1, size)))

    def test_a_conflict_names_the_row(self):
        graph = self.enterContext(braid.init(":memory:", SCHEMA))
        graph.mutate("CREATE CONSTRAINT FOR (c:C) REQUIRE c.k IS UNIQUE")
        for read, write, row in (
                ("MATCH (a:A) RETURN count(*)", "CREATE (:B), (:A {k: 1})", "(:A {k: 1})"),
                ("MERGE (:A {k: 2})", "CREATE (:A {k: 3}), (:A {k: 2})", "(:A {k: 2})"),
                ("CREATE (:C {k: 1})", "CREATE (:C {k: 1})", "(:C {k: 1})"),
                ("MATCH (:A {k: 1})-[r]->() RETURN r", "MATCH (a:A {k: 1}) CREATE (a)-[:R]->(a)",
                 "(:A {k: 1})-[:R]->(:A {k: 1})")):
            with self.assertRaises(braid.ReadSetChangedError) as caught, graph.transaction() as own:
                own.execute(read)
                own.execute("CREATE (:Log)")
                graph.mutate(write)
            self.assertIn(row, caught.exception.message)


if __name__ == "__main__":
    unittest.main()
