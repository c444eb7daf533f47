# SPDX-License-Identifier: Apache-2.0
"""Loads and merges that are larger than their memory."""

import shutil
import sys
import time
import unittest

from graph_case import SCHEMA, GraphCase, node
from resources_test import MEASURE
from tiers import extended


class LargeWrites(GraphCase):
    def write_people(self, count, width=1):
        rows = (f"p{i},{i:0{width}}\n" for i in range(count))
        (self.folder / "Person.csv").write_text("name,email\n" + "".join(rows))

    def peak_mib(self, command):
        done = self.run_program([sys.executable, "-c", MEASURE, *self.command_line(command)])
        self.assertNotIn(b"error", done.stderr)
        return int(done.stdout)

    def holder(self, email):
        return self.query(f"MATCH (p:Person {{email: '{email}'}}) RETURN p.name")

    @extended
    def test_unique_values_take_no_memory_for_each_row(self):
        self.create(rows=(), branches=["side"])
        self.write_people(500_000)
        limit = self.peak_mib("log") + 110
        load = "load --data Person.csv --branch side --memory 64M --rejects bad"
        self.assertLess(self.peak_mib(load), limit)
        self.assertLess(self.peak_mib("branch merge side"), limit)
        shutil.rmtree(self.graph / "state")
        self.assertLess(self.peak_mib("export --type Knows"), limit)
        self.assertEqual(self.holder(499_999), [("p499999",)])

    @extended
    def test_a_merge_across_a_schema_change_does_not_hold_its_rows(self):
        self.create(rows=(), branches=["side"])
        self.write_people(150_000)
        self.braid("load --data Person.csv --branch side")
        self.apply(SCHEMA.replace("age: I32?", ""))
        self.assertLess(self.peak_mib("branch merge side"), self.peak_mib("log") + 80)
        self.assertEqual(self.holder(7), [("p7",)])

    @extended
    def test_a_kill_while_the_values_are_applied_loses_none(self):
        self.create(rows=())
        self.write_people(30_000, width=1_500)  # three write buffers of the state store
        state = self.graph / "state"
        before = set(state.glob("*.sst"))
        load = self.spawn(f"load --data {self.folder}/Person.csv --memory 64M")
        while load.poll() is None and len(set(state.glob("*.sst")) - before) < 2:
            time.sleep(0.001)
        load.kill()
        load.wait()
        for name in ("before recovery", "after recovery"):
            for i in (0, 29_999):
                self.assertEqual(self.holder(f"{i:01500}"), [(f"p{i}",)], name)
            self.verify()
            self.put("main", node(name))

    def test_too_many_moved_edges_are_refused_also_in_a_dry_run(self):
        self.create()
        for name in ("Alice", "Bob"):
            rows = "".join(f"e{i},{name},{name}\n" for i in range(40_000))
            (self.folder / f"{name}.csv").write_text("id,from,to\n" + rows)
        self.braid("load --data Alice.csv --type Knows")
        move = "load --data Bob.csv --type Knows --mode replace --memory"
        self.refused("resource_limit", f"{move} 64M --dry-run")
        self.assertEqual(self.json(f"{move} 128M")["edges_updated"], 40_000)


if __name__ == "__main__":
    unittest.main()
