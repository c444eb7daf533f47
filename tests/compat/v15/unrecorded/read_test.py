# SPDX-License-Identifier: Apache-2.0
"""Open branches without footprints (make.py) merge, also beside commits that have them."""

import json
import pathlib
import unittest

import kv_test
import make

SEATED = "MATCH (p)-[:SITS]->(d) RETURN p.k + ' ' + d.k AS v ORDER BY v"
COUNTED = "MATCH (x:N {k: 'tea'}) RETURN x.n AS v"


class Checks:
    def setUp(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        # The graph gets the stamp of the last release, so that its first write is an upgrade.
        stamp = self.folder / "g/FORMAT"
        stamp.write_text(stamp.read_text().replace("format: 15", "format: 14"))

    def on(self, branch, text, *options):
        self.write("mutate", "g", "--branch", branch, "-e", text, *options)

    def values(self, text):
        return self.column("v", "query", "g", "-e", text)

    def merge(self, branch, *options):
        self.before_merge()
        result = self.write("merge", "g", branch, *options)
        self.assert_verifies()
        return [each["kind"] for each in result["conflicts"]]

    def test_two_earlier_replacements_conflict_and_one_stays(self):
        self.assertEqual(self.merge("job", "--strategy", "theirs"), ["divergent_update"])
        self.assertEqual(self.values("MATCH ()-[:AT]->(f) RETURN f.k AS v"), ["cedar"])

    def test_earlier_commits_have_read_nothing_and_merge(self):
        self.assertEqual([self.merge("seat"), self.merge("count")], [[], []])
        self.assertEqual(self.values(SEATED), ["ann window", "bob window"])
        self.assertEqual(self.values(COUNTED), [7])

    def test_a_new_reader_can_come_before_an_earlier_commit(self):
        self.on("count", make.seat("bob", "window"))
        self.assertEqual(self.merge("count"), [])
        self.assertEqual(self.values(SEATED), ["ann window", "bob window"])

    def test_new_commits_on_the_target_leave_the_earlier_work_of_the_source(self):
        self.on("main", make.COUNT)
        self.assertEqual(self.merge("count"), [])
        self.assertEqual(self.values(COUNTED), [8])

    def test_a_new_replacement_conflicts_with_an_earlier_one(self):
        self.on("count", make.move_to("cedar"))
        self.assertEqual(self.merge("count", "--strategy", "ours"), ["divergent_update"])
        self.assertEqual(self.values("MATCH ()-[:AT]->(f) RETURN f.k AS v"), ["birch"])

    def test_new_commits_on_both_sides_are_stale_and_only_the_loser_goes(self):
        self.on("main", make.seat("ann", "door"))
        self.on("count", make.seat("bob", "door"))
        self.before_merge()
        self.write("merge", "g", "count", "--strategy", "manual", status=4)
        [conflict] = json.loads(self.braid("branch", "conflicts", "g", "--json"))["conflicts"]
        self.assertEqual(conflict["kind"], "stale")
        self.write("branch", "resolve", "g", conflict["conflict"], "--theirs")
        self.write("merge", "g", "count")
        self.assertEqual(self.values(SEATED), ["ann window", "bob door"])
        self.assertEqual(self.values(COUNTED), [7])
        self.assert_verifies()


class Stored(Checks, kv_test.StoredGraph):
    def before_merge(self):
        pass

    def test_a_new_finder_keeps_the_row_of_an_earlier_commit(self):
        self.on("main", "MERGE (:Topic {name: 'tea'})", "--purpose", "b.pdf")
        for document, left in ("a.pdf", ["tea"]), ("b.pdf", []):
            self.write("revert", "g", "--purpose", document)
            self.assertEqual(self.values("MATCH (t:Topic) RETURN t.name AS v"), left)


class Expired(Checks, kv_test.StoredGraph):
    def before_merge(self):
        self.on("main", "CREATE (:Day)")
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.remove("state")


if __name__ == "__main__":
    unittest.main()
