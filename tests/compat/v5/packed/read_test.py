# SPDX-License-Identifier: Apache-2.0
"""The stored graph with packed fragments and a topology file is still read."""

import json
import pathlib
import unittest

import kv_test
import make


class Packed(kv_test.StoredGraph):
    def rows(self, query):
        rows = json.loads(self.braid("query", "g", "--lang=cypher", "--json", "-e", query))["rows"]
        return sorted(tuple(row.values()) for row in rows)

    def test_rows_and_edges_are_read(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(5)
        columns = ", ".join(f"a.{name}" for name in make.ITEMS[0])
        self.assertEqual(self.rows(f"MATCH (a:Item) RETURN {columns}"),
                         sorted(tuple(item.values()) for item in make.ITEMS))
        self.assertEqual(self.rows("MATCH (a)-[:Link]->(b) RETURN a.k, b.k"), sorted(make.LINKS))
        self.assertEqual(self.rows("MATCH (:Item {k: 3})-[:Link]->(b) RETURN b.k"), [(18,), (21,)])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
