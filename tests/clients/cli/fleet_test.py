# SPDX-License-Identifier: Apache-2.0
"""examples/fleet gives the footprints that follow from its input file."""

import pathlib
import sys
import unittest

from graph_case import BRAID, GraphCase, lines_of

FLEET = pathlib.Path(__file__).resolve().parents[3] / "examples/fleet/fleet.py"


class Fleet(GraphCase):
    def test_each_package_gets_one_correct_footprint_even_if_the_fleet_runs_twice(self):
        self.environment["PATH"] = f"{pathlib.Path(BRAID).parent}:{self.environment['PATH']}"
        for _ in range(2):
            done = self.run_program([sys.executable, FLEET, ".", "--packages=6", "--workers=3"])
            self.assertEqual(done.returncode, 0, done.stderr)
        rows = lines_of((self.folder / "data.jsonl").read_bytes())
        sizes = {row["data"]["name"]: row["data"]["installed_kib"] for row in rows if "type" in row}
        expected = []
        for name in sorted(sizes, key=lambda name: (-sizes[name], name))[:6]:
            reached = {name}
            for _ in range(3):
                reached |= {row["to"] for row in rows
                            if row.get("edge") == "Depends" and row["from"] in reached}
            expected.append((name, len(reached) - 1, sum(sizes[one] for one in reached - {name})))
        self.graph = self.folder / "graph"
        self.assertCountEqual(self.query("""match { $p: Package $p hasFootprint $f }
            return { $p.name, $f.dependencies, $f.dependencies_kib }"""), expected)
        self.assertEqual(self.branches(), ["main"])


if __name__ == "__main__":
    unittest.main()
