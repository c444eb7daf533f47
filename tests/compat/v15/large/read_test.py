# SPDX-License-Identifier: Apache-2.0
"""Stored graphs with value files and with large values in their rows stay whole (make.sh)."""

import pathlib
import unittest

import kv_test

ALL = "MATCH (d:Doc) RETURN [d.text, d.v, d.rank, d.seen] AS row ORDER BY d.id"
ROWS = [["".join(str(key * i) for i in range(1, 401)), [i * 0.5 + key for i in range(1, 301)], 2,
         key < 3 or None] for key in (1, 2, 3)]


class Stored(kv_test.StoredGraph):
    def test_the_values_survive_a_merge_a_deletion_and_a_cleanup(self):
        for name in ("graph.tar.gz", "mixed.tar.gz"):
            self.unpack(pathlib.Path(__file__).with_name(name))
            self.assert_format(15)
            self.assert_verifies()
            self.write("merge", "g", "side")
            self.assertEqual(self.column("row", "query", "g", "-e", ALL), ROWS)
            self.write("mutate", "g", "-e", "MATCH (d:Doc {id: 1}) DELETE d")
            self.assert_verifies()
            self.braid("optimize", "g", "--all", "--accept-clock")
            self.braid("cleanup", "g", "--keep", "1", "--yes", "--accept-clock")
            self.assertEqual(self.column("row", "query", "g", "-e", ALL), ROWS[1:])
            self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
