# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a SQL user table (make.sql) is still read."""

import json
import pathlib
import unittest

import kv_test


class UserTable(kv_test.StoredGraph):
    def test_rows_are_found_by_key(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(5)
        found = self.braid("query", "g", "--lang=sql", "--as=ann", "--json", "-e",
                           "FROM notes WHERE id = 1")
        self.assertEqual(json.loads(found)["rows"], [{"id": 1, "price": 1.25, "tag": "new"}])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
