# SPDX-License-Identifier: Apache-2.0
"""The stored blame of a merge whose history has expired (make.sh)."""

import pathlib
import unittest

import kv_test

BLAME = "CALL history.blame(x) YIELD property, actor, merged_by, complete WHERE complete"


class Stored(kv_test.StoredGraph):
    def test_each_value_has_its_author(self):
        for kind in "typed", "schemaless":
            self.unpack(pathlib.Path(__file__).with_name(f"{kind}.tar.gz"))
            expected = [[k, "k", "ada", None] for k in range(1, 9)]
            expected += [[k, "a", "odd" if k % 2 else "even", "reviewer"] for k in range(1, 9)]
            expected += [[k, "b", "odd", "reviewer"] for k in range(1, 9)]
            values = (f"MATCH (x:P) {BLAME} AND property <> '@label' "
                      "RETURN [x.k, property, actor, merged_by] AS v")
            self.assertCountEqual(self.column("v", "query", "g", "-e", values), expected)
            self.assertEqual(
                self.column("actor", "query", "g", "-e",
                            f"MATCH ()-[x]->() {BLAME} RETURN DISTINCT actor"), ["linker"])
            self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
