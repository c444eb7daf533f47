# SPDX-License-Identifier: Apache-2.0
"""The grouped help, and `braid merge`."""

import re
import unittest

from graph_case import BRAID, GraphCase, node


class Help(GraphCase):
    def printed(self, *words):
        done = self.run_program([BRAID, *words])
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def test_the_overview_has_each_command_once(self):
        common, _, rest = self.printed("--help").partition("Example:")[0].partition("More commands")
        listed = re.findall(r"(?m)^  (\S+)", common)
        self.assertEqual(listed[:3], ["init", "load", "query"])
        for names in re.findall(r"(?m)^  \S.*?  +(.*)", rest):
            listed += names.split(", ")
        self.assertCountEqual(listed, re.findall(r"__fish_use_subcommand -a (\S+)",
                                                 self.printed("completion", "fish")))

    def test_the_overview_is_short(self):
        lines = self.printed("--help").splitlines()
        self.assertLessEqual(len(lines), 40)
        self.assertLessEqual(max(map(len, lines)), 80)

    def test_long_lists_of_options_are_grouped(self):
        for command in ("init", "load"):
            groups = {part.strip().partition(":")[0]: re.findall(r"(?m)^  (--[\w-]+)", part)
                      for part in self.printed(command, "--help").split("\n\n")}
            self.assertLessEqual(max(map(len, groups.values())), 12, groups)
            self.assertIn("--infer", groups["Options"])
            self.assertIn("--delimiter", groups["File layout"])


class Merge(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["a", "b"])
        self.put("a", node("Alice", age=31))

    def test_both_spellings_are_one_request(self):
        first = self.json("merge a --key k")
        self.assertEqual(self.values("age")["Alice"], 31)
        again = self.json("branch merge a --key k")
        self.assertEqual((again["commit"], again["replayed"]), (first["commit"], True))

    def test_a_conflict_needs_a_strategy(self):
        self.put("b", node("Alice", age=32))
        self.refused("merge_conflicts", "merge a --into b")
        self.braid("merge a --into b --strategy theirs --delete-branch")
        self.assertEqual(self.values("age", "--branch b")["Alice"], 31)
        self.assertCountEqual(self.branches(), ["main", "b"])

    def test_the_shell_merges_into_its_branch(self):
        self.braid("shell --branch b", data=".merge a\n")
        self.assertEqual([self.values("age", on)["Alice"] for on in ("", "--branch b")], [30, 31])


if __name__ == "__main__":
    unittest.main()
