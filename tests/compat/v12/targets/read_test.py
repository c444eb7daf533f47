# SPDX-License-Identifier: Apache-2.0
"""Deleting a target ends a request that was opened without the entry `t` (make.py)."""

import json
import pathlib
import unittest

import kv_test

# By request and target. `rug` has its own commit, that of `stool`, and the merge of `stool`.
COMMITS = {(7, "stool"): 2, (8, "desk"): 3}


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))

    def open_request(self, target):
        return self.write("request", "open", "g", "chair", "--into", target, "--title", "Chair")

    def assert_deletion_ends(self, target, *numbers):
        """A request also counts as closed if only its branch is missing, but has no ending then."""
        self.write("branch", "delete", "g", target, "--yes", "--as", "bea")
        for number in numbers:
            shown = json.loads(self.braid("request", "show", "g", str(number), "--json"))
            self.assertEqual([shown[name] for name in ("target", "state", "ended_by")],
                             [target, "closed", "bea"])
            self.assertEqual(len(shown["commits"]), COMMITS.get((number, target), 1))
        self.assert_verifies()

    def test_before_the_next_opening(self):
        self.assert_format(9)
        self.assert_deletion_ends("desk", 8)
        self.assert_deletion_ends("stool", 7)

    def test_after_the_next_opening(self):
        self.assertEqual(self.open_request("stool")["request"], 9)
        self.assert_format()
        self.assert_deletion_ends("desk", 8)
        self.assert_deletion_ends("stool", 7, 9)

    def test_after_the_next_opening_and_expiry(self):
        self.open_request("shelf")
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.remove("state")
        self.assert_deletion_ends("desk", 8)

    def test_in_a_graph_without_either_entry(self):
        self.unpack(pathlib.Path(__file__).resolve().parents[2] / "v9/review/graph.tar.gz")
        self.assert_deletion_ends("desk", self.open_request("desk")["request"])
        self.assertEqual(self.column("request", "request", "list", "g"), [4, 3])


if __name__ == "__main__":
    unittest.main()
