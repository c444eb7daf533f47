# SPDX-License-Identifier: Apache-2.0
"""The stored partial backup (make.sh) is still known to be partial, and is still restored."""

import json
import pathlib
import unittest

import kv_test


class PartialBackup(kv_test.StoredGraph):
    def keys_of(self, graph):
        return sorted(json.loads(line)["data"]["k"]
                      for line in self.braid("export", graph).splitlines())

    def test_it_is_restored_only_on_request(self):
        self.unpack(pathlib.Path(__file__).with_name("backup.tar.gz"))
        self.assertEqual(self.column("partial", "backups", "list", "g"), [False, True])
        self.assertIn(b"corrupt", self.braid("restore", "g", "refused", status=6))
        self.braid("restore", "g", "whole", "--backup", "1")
        self.assertEqual(self.keys_of("whole"), ["a"])
        self.braid("restore", "g", "partial", "--skip-damaged", status=6)
        self.assertEqual(self.keys_of("partial"), ["a", "b"])


if __name__ == "__main__":
    unittest.main()
