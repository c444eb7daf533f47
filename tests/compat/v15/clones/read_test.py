# SPDX-License-Identifier: Apache-2.0
"""The stored origin with a rebased clone, a clone with a request, and two replicas (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        for name in "origin", "late", "laptop", "pinned", "replica":
            self.write("optimize", f"g/{name}")  # it accepts the clock

    def sales(self, name):
        [found] = self.column("v", "query", f"g/{name}", "-e", "MATCH (s:Shop) RETURN s.sales AS v")
        self.braid("verify", f"g/{name}")
        return found

    def transfer(self, command, name, *more):
        return self.write(command, f"g/{name}", "--origin", "g/origin", *more)

    def test_each_commit_of_the_clones_arrives_once(self):
        self.assertEqual(self.transfer("push", "laptop", "--request", "Sales")["request"], 1)
        for name in "late", "laptop":
            self.assertEqual(self.transfer("push", name)["unmerged"], 0)
        for name in "late", "laptop", "replica", "pinned":
            self.transfer("pull", name)
            self.assertEqual(self.sales(name), 20 if name == "pinned" else 54_321)
        self.assertEqual(self.sales("origin"), 54_321)

    def test_the_graphs_keep_their_roles(self):
        self.assertEqual(self.write("mutate", "g/replica", "-e", "MATCH (s) SET s.sales = 0",
                                    status=5)["code"], "read_only")
        self.assertEqual(self.write("branch", "create", "g/laptop", "draft", status=1)["code"],
                         "unsupported")
        self.write("cleanup", "g/origin", "--keep", "1", "--idle-clones", "1s", "--yes")
        self.assertEqual(len(self.column("branch", "branch", "list", "g/origin")), 3)


if __name__ == "__main__":
    unittest.main()
