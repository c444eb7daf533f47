# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a vector index that computes its vectors (make.sh)."""

import os
import pathlib
import unittest

import kv_test

os.environ.pop("BRAID_EMBED_URL", None)


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def vectors(self):
        return self.column("v", "query", "g", "-e",
                           "MATCH (n:Note) RETURN n.embedding AS v ORDER BY n.n")

    def test_index_still_ties_each_vector_to_its_text(self):
        self.assert_format(13)
        self.assertIn(b'vector(cosine, 2) embed(text, "small")', self.braid("schema", "show", "g"))
        self.assertEqual(self.vectors(), [[1.0, 0.5], [0.25, 1.0]])
        self.write("mutate", "g", "-e", "MATCH (n:Note) SET n.text = 'tea'")
        self.assertEqual(self.vectors(), [[1.0, 0.5], None])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
