# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a truncated log (make.sh) is still read, without a state store."""

import json
import pathlib
import unittest

import kv_test


class Truncated(kv_test.StoredGraph):
    def keys_at(self, revision):
        lines = self.braid("export", "g", "--at", revision).splitlines()
        return sorted(json.loads(line)["data"]["k"] for line in lines)

    def test_rows_entries_and_receipts_come_from_the_archive(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(6)
        self.assertEqual(self.keys_at("main"), ["b", "c"])
        self.assertEqual(self.keys_at("main~1"), ["b"])
        self.assertIn("dark", str(self.braid("kv", "get", "g", "theme")))
        retry = self.braid("mutate", "g", "--as=ann", "--key=a", "--accept-clock", "--json", "-e",
                           'insert P { k: "a", mail: "a@example.org" }')
        self.assertTrue(json.loads(retry)["replayed"])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
