# SPDX-License-Identifier: Apache-2.0
"""One process is the clone and its origin, and is killed before each of its syncs in turn."""

import itertools
import shutil
import subprocess
import sys
import time
import unittest

import braid
from clone_case import new_origin, sell, value
from python_case import BRAID, TESTS, FolderCase
from tiers import extended

sys.path.append(str(TESTS / "certification"))
import tracing  # noqa: E402


class Kills(FolderCase):
    def setUp(self):
        super().setUp()
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)
        self.world = self.folder / "world"
        self.world.mkdir()
        self.origin = self.enterContext(new_origin(self.world / "origin", is_typed=False))
        self.ann = self.enterContext(braid.clone(self.world / "origin", self.world / "ann"))
        self.ann.execute(sell(1)), self.ann.execute(sell(20)), self.origin.execute(sell(300))

    def killed(self, *words):
        """Yields after each kill, and each time starts from the same files."""
        self.ann.close(), self.origin.close()
        saved, trace = self.world.rename(self.folder / "saved"), self.folder / "trace"
        kills = 0
        for threads in "first", "others":
            for number in itertools.count(1):
                shutil.rmtree(self.world, ignore_errors=True)
                shutil.copytree(saved, self.world)
                subprocess.run([tracing.striker, trace, "free", "fdatasync", "*", threads,
                                str(number), "kill", "", "--", BRAID, *words],
                               cwd=self.world, check=True, capture_output=True)
                if (status := trace.read_text().split()[-1]) != "-9":
                    self.assertEqual(status, "0")
                    break
                kills += 1
                yield
        self.assertGreater(kills, 2)

    def check_repeated(self, words, before, after, total):
        for _ in self.killed(*words.split(), "ann"):
            with braid.open(self.world / "origin") as origin, braid.open(self.world / "ann") as ann:
                self.assertIn((value(ann), value(origin)), [before, after])
                ann.execute(sell(4_000))
                ann.pull(rebase=True), ann.push(), ann.pull()
                self.assertEqual([value(ann), value(origin)], [total + 4_000] * 2)
                ann.command("verify"), origin.command("verify")

    def test_a_killed_push_counts_each_commit_once(self):
        self.check_repeated("push", (21, 300), (21, 321), 321)

    def test_a_killed_pull_counts_each_commit_once(self):
        self.check_repeated("pull", (21, 300), (321, 300), 321)

    def test_a_killed_rebase_counts_each_commit_once(self):
        time.sleep(1.1)
        self.origin.command("cleanup", keep=1, idle_clones="1s", yes=True)
        self.check_repeated("pull --rebase", (21, 300), (321, 300), 321)

    @extended
    def test_a_killed_push_after_an_erasure_does_not_bring_the_row_back(self):
        self.ann.execute(sell(1, "Birch"))
        row = self.origin.query("MATCH (s:Shop {name: 'Birch'}) RETURN id(s)").scalar()
        self.origin.command("erase", node=["Shop", row], yes=True)
        for _ in self.killed("push", "ann"):
            with braid.open(self.world / "origin") as origin, braid.open(self.world / "ann") as ann:
                ann.push(), ann.pull()
                for graph in ann, origin:
                    self.assertEqual((value(graph), value(graph, name="Birch")), (321, None))

    @extended
    def test_a_killed_clone_is_whole_or_can_be_repeated(self):
        for _ in self.killed("clone", "origin", "bob"):
            try:
                bob = braid.open(self.world / "bob")
            except braid.Error:
                bob = braid.clone(self.world / "origin", self.world / "bob")
            with bob:
                bob.execute(sell(1)), bob.push()
                self.assertEqual(value(bob), 301)


if __name__ == "__main__":
    unittest.main()
