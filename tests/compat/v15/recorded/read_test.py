# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a recorded model, a unit, a century and undirected edges (make.py)."""

import os
import pathlib
import unittest

import kv_test

os.environ.pop("BRAID_EMBED_URL", None)


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(15)

    def values(self, query):
        return self.column("v", "query", "g", "-e", query)

    def test_the_index_keeps_its_model_and_takes_given_vectors(self):
        self.assertIn(b'embed(text) given recorded("small")', self.braid("schema", "show", "g"))
        self.write("mutate", "g", "-e", "CREATE (:Note {text: 'bread', embedding: [0.5, 1.0]})")
        self.assertEqual(self.values("MATCH (n:Note) RETURN n.embedding AS v ORDER BY n.text"),
                         [[0.5, 1.0], [3.0, 1.0]])
        self.assert_verifies()

    def test_a_later_load_follows_the_unit_and_the_century(self):
        tools = self.folder / "tools.csv"
        tools.write_text("id,name,price,since\n3,awl,€4.00,3/31/29\n", encoding="utf-8")
        self.assertIn("$", self.write("load", "g", "--data", "tools.csv", status=1)["message"])
        tools.write_text("id,name,price,since\n3,awl,$4.00,3/31/29\n")
        self.write("load", "g", "--data", "tools.csv")
        self.assertEqual(self.values("MATCH (t:Tool) RETURN [t.price, t.since] AS v ORDER BY t.id"),
                         [[9.5, "1955-01-31"], [12.0, "2005-02-28"], [4.0, "2029-03-31"]])

    def test_an_algorithm_follows_the_edge_from_both_ends(self):
        scores = self.values("CALL algo.pageRank({labels: 'Tool'}) YIELD score RETURN score AS v")
        self.assertEqual(scores, [scores[0]] * 2)


if __name__ == "__main__":
    unittest.main()
