# SPDX-License-Identifier: Apache-2.0
"""Loads that are too large for memory travel in both directions."""

import os
import subprocess
import unittest

import braid
from clone_case import new_origin
from python_case import BRAID, FolderCase
from tiers import sized

ROWS = sized(20_000, 1_000_000)
TOTALS = ("MATCH (s:Shop) WHERE s.seen IS NOT NULL WITH count(*) AS shops, sum(s.seen) AS seen "
          "RETURN shops, seen, COUNT { ()-->() }")


class LargeTransfers(FolderCase):
    is_typed = False

    def transfer(self, *words):
        subprocess.run([BRAID, *words], cwd=self.folder, check=True, stdout=subprocess.DEVNULL,
                       env=os.environ | {"BRAID_MEMORY_MIB": "256"})

    def load(self, name, prefix):
        file = self.folder / "rows.csv"
        with braid.open(self.folder / name) as graph:
            file.write_text("name,seen\n" + "".join(f"{prefix}{n},{n}\n" for n in range(ROWS)))
            graph.load(file, "Shop")
            graph.execute("MATCH (s:Shop), (p:Part) WHERE s.seen < 5000 AND s.name STARTS WITH $p "
                          "CREATE (s)-[:STOCKS]->(p)", {"p": prefix})

    def test_loads_of_both_sides_meet_within_a_small_budget(self):
        new_origin(self.path, self.is_typed).close()
        self.transfer("clone", "g", "ann")
        self.load("ann", "a"), self.load("g", "o")
        for words in ("push", "ann"), ("pull", "ann"), ("clone", "g", "bob"):
            self.transfer(*words)
        for name in "g", "ann", "bob":
            with braid.open(self.folder / name) as graph:
                self.assertEqual(graph.query(TOTALS).fetchall(),
                                 [(2 * ROWS, ROWS * (ROWS - 1), 10_002)])
                graph.command("verify")


class TypedLargeTransfers(LargeTransfers):
    is_typed = True


if __name__ == "__main__":
    unittest.main()
