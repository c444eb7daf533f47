# SPDX-License-Identifier: Apache-2.0
"""Stored blobs are still read, and so are large Blob properties from before there were chunks."""

import json
import unittest

from kv_test import HERE, StoredGraph
from v4.make_blobs import BLOB, DIGEST, PROPERTY, ROW


class Blobs(StoredGraph):
    def assert_property(self, chunk_count):
        self.assertTrue(json.loads(self.braid("export", "g")) == ROW)
        self.assertTrue(self.braid("blob", "get-property", "g", "node", "Doc", "a", "body")
                        == PROPERTY)
        self.assertEqual(len(list(self.folder.glob("g/objects/blobs/*/*"))), chunk_count)
        self.assert_verifies()

    def test_stored_blobs_keep_their_bytes_counts_and_keys(self):
        self.unpack(HERE / "v4/blobs.tar.gz")
        self.write("cleanup", "g", "--yes")
        self.assert_property(4)
        self.assertTrue(self.braid("blob", "get", "g", DIGEST) == BLOB)
        retried = self.write("blob", "put", "g", "-", "--as", "compat", "--key", "first", data=BLOB)
        self.assertTrue(retried["replayed"])
        self.assertEqual(self.column("references", "blob", "list", "g"), [2])

    def test_a_compaction_moves_an_earlier_value_to_chunks(self):
        self.unpack(HERE / "v4/blobs_before.tar.gz")
        self.assert_property(0)
        for statement in ('insert Doc { slug: "b", body: "base64:" }',
                          'delete Doc where slug = "b"'):
            self.write("mutate", "g", "-e", statement)
        self.write("optimize", "g", "--all")
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.assert_property(2)


if __name__ == "__main__":
    unittest.main()
