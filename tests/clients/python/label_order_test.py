# SPDX-License-Identifier: Apache-2.0
"""The first nodes of a large schemaless label come from the index, with those that lack a value."""

import unittest

import braid
from python_case import FolderCase

NODES = 20_000
FIRST = "MATCH (n:Item) RETURN n.id ORDER BY n.rank {}, n.id LIMIT 4"


class LabelOrder(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))
        self.graph.execute(f"UNWIND range(0, {NODES - 1}) AS i CREATE (:Item {{id: i, rank: -i}})")
        self.graph.command("optimize")

    def ids(self, statement, graph=None):
        return [row[0] for row in (graph or self.graph).execute(statement).fetchall()]

    def is_indexed(self, statement):
        return "by label (rank)" in str(self.graph.execute(f"EXPLAIN {statement}").fetchall())

    def test_nodes_without_a_value_come_last_or_first(self):
        self.assertTrue(self.is_indexed(FIRST.format("DESC")))
        self.assertEqual(self.ids(FIRST.format("DESC")), [0, 1, 2, 3])
        draft = self.graph.create_branch("draft")
        draft.execute("MATCH (n:Item {id: 7001}) REMOVE n.rank "
                      "CREATE (:Item {id: -1}), (:Other {id: -2}), (:Other {id: -3, rank: 9})")
        for _ in range(2):
            self.assertEqual(self.ids(FIRST.format("DESC"), draft), [-1, 7001, 0, 1])
            self.assertEqual(self.ids(FIRST.format("ASC"), draft), [19_999, 19_998, 19_997, 19_996])
            last = draft.execute("MATCH (n:Item) RETURN n.id ORDER BY n.rank, n.id SKIP $s LIMIT 9",
                                 {"s": NODES - 2}).fetchall()
            self.assertEqual(last, [(0,), (-1,), (7001,)])
            self.graph.command("optimize")
        self.assertEqual(self.ids(FIRST.format("DESC")), [0, 1, 2, 3])

    def test_values_of_other_types_keep_their_order(self):
        # Cypher orders maps, lists, strings, booleans and numbers in this way.
        for key, rank in enumerate([True, "x" * 5000, [0.5] * 400, {"a": 1}]):
            self.graph.execute("MATCH (n:Item {id: $k}) SET n.rank = $r", {"k": key, "r": rank})
        self.assertTrue(self.is_indexed(FIRST.format("ASC")))
        self.assertEqual(self.ids(FIRST.format("ASC")), [3, 2, 1, 0])

    def test_a_long_limit_or_a_shared_property_is_scanned(self):
        self.assertFalse(self.is_indexed("MATCH (n:Item) RETURN n ORDER BY n.rank LIMIT 5000"))
        self.graph.execute(f"UNWIND range(1, {NODES}) AS i CREATE (:Other {{rank: i}})")
        self.graph.command("optimize")
        self.assertFalse(self.is_indexed(FIRST.format("DESC")))
        self.assertEqual(self.ids(FIRST.format("DESC")), [0, 1, 2, 3])


if __name__ == "__main__":
    unittest.main()
