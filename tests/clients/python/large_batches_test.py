# SPDX-License-Identifier: Apache-2.0
"""Batches that several threads write, and lookups that skip the pieces without their label."""

import unittest

import braid
from python_case import FolderCase

TYPED = "node Item { n: I64 @key, v: I64?, name: String? }"
ROWS = 70_000


class LargeWrites(FolderCase):
    def check_writes(self, schema):
        graph = self.enterContext(braid.init(self.path, schema))
        loaded = graph.mutate(
            "UNWIND range(0, $last) AS n CREATE (:Item {n: n, v: 0, name: 'item ' + n})",
            {"last": ROWS - 1}).commit
        model = {n: (0, f"item {n}") for n in range(ROWS)}
        first = dict(model)
        graph.execute("UNWIND range(0, 99) AS n MATCH (i:Item {n: n}) SET i.name = 'renamed'")
        model |= dict.fromkeys(range(100), (0, "renamed"))
        keys = list(range(0, 2 * ROWS, 2))
        graph.execute("UNWIND $keys AS n MERGE (i:Item {n: n}) SET i.v = n + 1", {"keys": keys})
        model |= {n: (n + 1, model.get(n, (None, None))[1]) for n in keys}
        for view, expected in ((graph, model), (graph.at(loaded), first)):
            rows = view.query("MATCH (i:Item) RETURN i.n, i.v, i.name").fetchall()
            self.assertTrue(sorted(rows) == [(n, *expected[n]) for n in sorted(expected)])
        wanted = list(range(7, 2 * ROWS + 500, 97))
        found = graph.query("UNWIND $keys AS n MATCH (i:Item {n: n}) RETURN n, i.v",
                            {"keys": wanted})
        self.assertEqual(sorted(found.fetchall()), [(n, model[n][0]) for n in wanted if n in model])
        self.assertEqual(graph.command("verify")["findings"], [])

    def test_typed(self):
        self.check_writes(TYPED)

    def test_schemaless(self):
        self.check_writes(None)


class LabelledLookups(FolderCase):
    def test_a_node_is_found_under_a_label_that_its_piece_lacks(self):
        graph = self.enterContext(braid.init(self.path))
        for label in "ABCD":
            graph.load({"type": label, "id": f"{label}{n}", "data": {"n": n, "of": label, "v": 0}}
                       for n in range(9000))
        graph.command("optimize")
        self.assertGreater(len(list(self.path.glob("objects/fragments/*/*.arrow"))), 3)

        def found(label, n):
            rows = graph.query(f"MATCH (x:{label} {{n: $n}}) RETURN x.of", {"n": n})
            return sorted(rows.column())

        self.assertEqual(found("B", 5), ["B"])
        graph.execute("MATCH (x:A) WHERE x.n < 50 SET x:B")
        graph.execute("MATCH (x:A) WHERE x.n < 100 SET x.v = 1")
        self.assertEqual([found("B", 5), found("B", 70), found("A", 5)], [["A", "B"], ["B"], ["A"]])
        with graph.transaction() as transaction:
            transaction.execute("MATCH (x:C) WHERE x.n < 50 SET x:B REMOVE x:C")
            transaction.execute("MATCH (x:B) WHERE x.n < 50 SET x.v = 2")
            inside = transaction.query("MATCH (x:B {n: 5}) RETURN x.of ORDER BY x.of").column()
        self.assertEqual([inside, found("B", 5)], [["A", "B", "C"]] * 2)
        self.assertEqual([found("C", 6), found("C", 60)], [[], ["C"]])


if __name__ == "__main__":
    unittest.main()
