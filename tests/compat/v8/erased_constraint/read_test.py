# SPDX-License-Identifier: Apache-2.0
"""The stored graph with a unique constraint and two erasures after it (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def test_it_verifies_also_after_another_erasure(self):
        self.assert_format(8)
        self.assert_verifies()
        self.assertEqual(self.write("erase", "g", "--node", "P", "10", "--yes")["nodes"], 1)
        self.assert_verifies()
        self.assertEqual(self.column("n", "query", "g", "-e", "MATCH (p) RETURN count(p) AS n"),
                         [20])

    def test_an_altered_file_is_found(self):
        for path in [*self.folder.glob("g/objects/fragments/*/*"),
                     *self.folder.glob("g/archive/*.records")]:
            whole = path.read_bytes()
            at = len(whole) // 2
            path.chmod(0o644)
            path.write_bytes(whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1:])
            self.braid("verify", "g", status=6)
            path.write_bytes(whole)


if __name__ == "__main__":
    unittest.main()
