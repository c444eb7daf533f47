# SPDX-License-Identifier: Apache-2.0
"""The jobs, keys and stream cursors of a stored graph stay valid."""

import unittest

from kv_test import HERE, StoredGraph

# Issued for the first row of job 2 when the graph was stored.
CURSOR = "AAVmaXJzdNs/s98sFUai4sUhh9s7taLY2cy2NqL2J33AK7n235+8"


class Jobs(StoredGraph):
    def test_stored_jobs_continue(self):
        self.unpack(HERE / "v4/jobs.tar.gz")
        self.assertEqual(self.column("state", "job", "list", "g"),
                         ["succeeded", "running", "cancelled"])
        rest = self.braid("job", "stream", "g", "2", "--type", "Item", "--cursor", CURSOR)
        self.assertEqual((b"first" in rest, b"second" in rest), (False, True))
        for words in ("submit g --external scorer --write score --key submit",
                      "publish g 1 --token 1 --data - --key publish"):
            done = self.write("job", *words.split(), "--as=compat", data=b"id,score\nfirst,0.5\n")
            self.assertTrue(done["replayed"])
        self.assertEqual(self.write("job", "resume", "g", "2", "--run")["nodes_updated"], 2)
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
