# SPDX-License-Identifier: Apache-2.0
"""The stored graphs of format 3 are still read and written."""

import json
import unittest

from kv_test import HERE, StoredGraph
from v3 import make


class Format3(StoredGraph):
    def assert_rows(self, expected):
        exported = map(json.loads, self.braid("export", "g").splitlines())
        # As text, in which 1 and 1.0 differ.
        self.assertCountEqual(map(json.dumps, exported), map(json.dumps, expected))
        self.assert_verifies()

    def test_rows_are_read_and_survive_a_write_and_a_compaction(self):
        for name, (_, rows) in make.GRAPHS.items():
            with self.subTest(name):
                self.unpack(HERE / f"v3/{name}.tar.gz")
                stored = [row for load in make.LOADS for row in rows(load)]
                self.assert_rows(stored)
                self.write("load", "g", "--data", "-", data=make.lines(rows("new")))
                self.write("optimize", "g", "--all")
                self.assert_rows(stored + rows("new"))


if __name__ == "__main__":
    unittest.main()
