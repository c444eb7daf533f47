# SPDX-License-Identifier: Apache-2.0
"""A server runs optimize and cleanup by itself."""

import re
import unittest

from server_case import BRAID, ServerCase


class Retention(ServerCase):
    def metric(self, name):
        text = self.request("GET", "/metrics").body.decode()
        return int(re.search(rf"^braid_retention_{name}_total (\d+)", text, re.MULTILINE)[1])

    def write_and_await_cleanup(self, *options):
        first = self.create()
        self.serve("--cleanup-interval", "1s", *options)
        for age in (1, 2, 3):
            self.mutate("main", f'update Person set {{ age: {age} }} where name = "Alice"')
        runs = self.metric("runs")
        self.wait_until(lambda: self.metric("runs") >= runs + 2)
        self.assertEqual(self.metric("failures"), 0)
        self.server.stop()
        self.assertIn("retention", [event["event"] for event in self.server.events()])
        self.verify()
        return first

    def test_history_beyond_the_policy_expires(self):
        first = self.write_and_await_cleanup("--keep", "1")
        self.refused("history_reclaimed", "query --lang cypher -e",
                     "MATCH (p:Person) RETURN p.age", "--at", first)
        self.assertEqual(self.values("age")["Alice"], 3)

    def test_history_within_the_policy_stays(self):
        for options in ([], ["--keep", "1", "--older-than", "1d"]):
            first = self.write_and_await_cleanup(*options)
            self.assertEqual(self.values("age", f"--at {first}")["Alice"], 30)

    def test_the_log_names_what_holds_data_back(self):
        self.create()
        self.braid("tag create v1")
        for age in (1, 2):
            self.mutate("main", f'update Person set {{ age: {age} }} where name = "Alice"')
        self.serve("--keep", "1")
        self.wait_until(lambda: self.metric("runs") >= 1)
        self.server.stop()
        held = [event for event in self.server.events() if event["event"] == "retention_held"]
        self.assertIn("tag v1 keeps version 1 of main", held[0]["message"])

    def test_a_backup_precedes_each_cleanup(self):
        first = self.write_and_await_cleanup("--keep", "1", "--backup-to", self.folder / "b")
        self.graph = self.folder / "restored"
        self.run_program([BRAID, "restore", "b/default/g1", self.graph, "--at", first])
        self.assertEqual(self.values("age")["Alice"], 30)

    def test_finished_work_items_are_pruned(self):
        self.create()
        for tenant in ("one", "two"):
            for name in ("ended", "open"):
                self.json(f"work submit --queue q --payload p --id {name} --tenant {tenant}")
            self.json(f"work cancel ended --tenant {tenant}")
        self.serve("--keep-work", "0s")
        self.wait_until(lambda: self.metric("runs") >= 1)
        self.server.stop()
        counts = [(row["ready"], row["cancelled"]) for row in self.json("work stats")["rows"]]
        self.assertEqual(counts, [(1, 0), (1, 0)])

    def test_invalid_settings_are_usage_errors(self):
        for option in ("--cleanup-interval=0s", "--cleanup-interval=999d", "--keep=0"):
            self.assertEqual(self.run_program([BRAID, "serve", "g", option]).returncode, 2)


if __name__ == "__main__":
    unittest.main()
