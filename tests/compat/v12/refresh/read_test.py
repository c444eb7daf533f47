# SPDX-License-Identifier: Apache-2.0
"""A stored graph still knows which file has supplied which rows (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def totals(self):
        return self.column("t", "query", "g", "-e", "MATCH (o) RETURN o.total AS t ORDER BY o.id")

    def test_each_file_drops_its_own_row(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(12)
        self.assertEqual(self.totals(), [11, 20, 33, 40, 50, 60, 70, 80, 90, 100, 110])
        for month, row, totals in (
                ("_feb", "3,30.5\n10,100", [11, 20, 33, 50, 60, 70, 80, 90, 100, 110]),
                ("_apr", "8,88\n11,110", [11, 20, 33, 50, 70, 88, 90, 100, 110]),
                ("", "2,20\n9,90", [20, 33, 50, 70, 88, 90, 100, 110])):
            name = f"orders{month}.csv"
            (self.folder / name).write_text(f"id,total\n{row}\n")
            load = "load", "g", "--data", name, "--type", "Order", "--mode", "refresh"
            # The files were in another folder, so the refusal only proposes their sources.
            self.write(*load, "--source", self.write(*load, status=1)["details"]["source"])
            self.assertEqual(self.totals(), totals)
        names = self.column("name", "source", "list", "g")
        self.assertEqual([name.split("-")[0] for name in names],
                         ["orders", "orders_apr", "orders_feb", "unnamed"])
        self.assertEqual(self.column("type", "source", "list", "g"), ["Order"] * 4)
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
