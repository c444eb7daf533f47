# SPDX-License-Identifier: Apache-2.0
"""The stored graph whose schemas are edits (make.sh) has the constraints that they leave."""

import pathlib
import unittest

import kv_test


class Edits(kv_test.StoredGraph):
    def test_the_edits_apply(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(11)
        self.assertCountEqual(self.column("name", "query", "g", "-e", "SHOW CONSTRAINTS"),
                              [*(f"c{i}" for i in range(2, 151)), "new"])
        self.write("mutate", "g", "-e", "CREATE (:L1 {k: 1})")
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
