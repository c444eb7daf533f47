# SPDX-License-Identifier: Apache-2.0
"""The stored graph with gaps in its history (make.sh) is still read, without a state store."""

import json
import pathlib
import unittest

import kv_test


class Gaps(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def keys_at(self, revision):
        lines = self.braid("export", "g", "--at", revision).splitlines()
        return sorted(json.loads(line)["data"]["k"] for line in lines)

    def assert_kept_versions(self):
        self.assertEqual(self.keys_at("v1"), ["a"])
        self.assertEqual(self.keys_at("v2"), ["a", "b", "c", "d"])
        self.assertEqual(self.keys_at("main"), ["a", "b", "e"])
        self.assert_verifies()

    def test_tags_are_read_and_the_versions_between_them_are_refused(self):
        self.assert_format(7)
        self.assert_kept_versions()
        for revision in ("v2~1", "v2~3", "v2~4"):
            error = self.braid("export", "g", "--at", revision, status=3)
            self.assertIn(b"history_reclaimed", error)

    def test_one_job_is_deleted_and_the_other_has_no_erased_key(self):
        self.assertIn(b"not_found", self.braid("job", "status", "g", "1", status=3))
        status = self.braid("job", "status", "g", "2")
        self.assertIn(b"[erased]", status)
        self.assertNotIn(b"private", status)

    def test_another_cleanup_keeps_the_same_versions(self):
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.assert_kept_versions()


if __name__ == "__main__":
    unittest.main()
