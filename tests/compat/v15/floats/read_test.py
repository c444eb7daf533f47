# SPDX-License-Identifier: Apache-2.0
"""A stored graph with plain and packed lists of floats treats both alike (make.sh)."""

import pathlib
import unittest

import kv_test

ALL = "MATCH (d:Doc) RETURN d.v AS v ORDER BY d.id"
VECTORS = [[i * step for i in range(1, 17)] for step in (0.5, 0.1, 0.25, 0.3)]


class Stored(kv_test.StoredGraph):
    def test_both_forms_merge_compare_and_keep_the_content_hash(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(15)
        self.assert_verifies()
        for branch in ("plain", "packed"):
            self.write("merge", "g", branch)
        self.assertEqual(self.column("v", "query", "g", "-e", ALL), VECTORS)
        text = "MATCH (d:Doc) RETURN vector.similarity.cosine(d.v, range(1, 16)) AS score"
        self.assertEqual(self.column("score", "query", "g", "-e", text), [1.0] * 4)
        text = "MATCH (d:Doc) SET d.v = [x IN d.v | x]"
        self.assertEqual(self.write("mutate", "g", "-e", text)["nodes_updated"], 0)
        self.write("mutate", "g", "-e", "MATCH (d:Doc) SET d.rank = 1")
        self.braid("optimize", "g", "--all", "--accept-clock")
        self.assertEqual(self.column("v", "query", "g", "-e", ALL), VECTORS)
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
