# SPDX-License-Identifier: Apache-2.0
"""Damaged files of a graph in a directory: what cleanup keeps, and what optimize rebuilds."""

import pathlib
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import GraphCase, edge, node

FRIENDS = 'match { $a: Person { name: "p7" } $a knows $b } return { $b.name }'


def flip(file):
    data = bytearray(file.read_bytes())
    data[len(data) // 2] ^= 4
    file.write_bytes(data)


class DamagedFiles(GraphCase):
    location = None

    def files(self, pattern):
        return set(self.graph.glob(f"objects/*/*/{pattern}"))

    def test_files_that_a_compaction_replaced_outlast_a_damaged_result(self):
        self.create()
        for first in [0, 5000]:
            self.load([node(f"q{i}") for i in range(first, first + 5000)])
        self.braid("cleanup --keep 1 --yes")
        before = self.files("*.arrow")
        self.braid("optimize --all")
        after = self.files("*.arrow")
        damaged = min(after - before)
        flip(damaged)
        self.assertIn(damaged.name, str(self.refused("corrupt", "cleanup")))
        self.assertEqual(self.files("*.arrow"), after)
        flip(damaged)
        self.braid("cleanup")
        self.assertLess(self.files("*.arrow"), after)

    def test_optimize_rebuilds_an_adjacency_file(self):
        for count in [10, 9000]:  # a large fragment has another kind of file
            self.create(rows=[node(f"p{i}") for i in range(10)]
                        + [edge(f"p{i % 10}", "p1") for i in range(count)])
            self.braid("optimize")
            [file] = self.files("*.adj")
            good = file.read_bytes()
            flip(file)
            self.assertEqual(set(self.query(FRIENDS)), {("p1",)})
            self.braid("optimize")
            self.assertTrue(file.read_bytes() == good)


if __name__ == "__main__":
    unittest.main()
