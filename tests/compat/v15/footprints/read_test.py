# SPDX-License-Identifier: Apache-2.0
"""The stored graph with an idle write, and with footprints on a branch and in a merge (make.py)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(15)

    def firms(self):
        return self.column("v", "query", "g", "-e", "RETURN COUNT { (:Firm) } AS v")

    def test_the_second_seating_is_stale(self):
        self.braid("merge", "g", "bob", "--dry-run", status=4)
        merged = self.write("merge", "g", "bob", "--keep-both")
        self.assertEqual([each["kind"] for each in merged["conflicts"]], ["stale"])
        self.assert_verifies()

    def test_the_firm_stays_until_its_idle_finder_is_reverted(self):
        for actor, count in ("news", 1), ("registry", 0):
            self.write("revert", "g", "--actor", actor, "--since", "start")
            self.assertEqual(self.firms(), [count])


if __name__ == "__main__":
    unittest.main()
