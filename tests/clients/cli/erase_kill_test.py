# SPDX-License-Identifier: Apache-2.0
"""Kills erase before each of its syncs, renames and deletions."""

import collections
import os
import pathlib
import platform
import shutil
import subprocess
import unittest

from graph_case import edge, node
from truncation_case import TruncationCase, secret

STRIKER = pathlib.Path(__file__).resolve().parents[2] / "certification" / "striker.cc"
KEY, MAIL, CITY = map(secret, range(3))
ERASE = f"erase --node Person {KEY} --yes"


@unittest.skipUnless(platform.machine() == "x86_64", "the fault injector needs x86-64")
class Kills(TruncationCase):
    def traced_erase(self, *fault):
        shutil.rmtree(self.graph)
        shutil.copytree(self.folder / "original", self.graph)
        done = self.run_program(["./striker", "trace", "free", *fault, "--",
                                 *self.command_line(ERASE)])
        self.assertEqual(done.returncode, 0, done.stderr)
        return [line.split("\t") for line in (self.folder / "trace").read_text().splitlines()]

    def test_all_or_nothing_is_erased_and_a_rerun_or_cleanup_finishes(self):
        subprocess.run([os.environ.get("CXX", "c++"), "-std=c++20", STRIKER, "-o",
                        self.folder / "striker"], check=True)
        self.environment["LSAN_OPTIONS"] = "detect_leaks=0"  # the leak check needs ptrace too
        self.create(rows=[node(KEY, email=MAIL), node("a", age=1), edge("a", KEY)])
        self.braid(f'job submit --external worker --options {{"seed":"{KEY}"}}')
        self.braid("optimize --checkpoint")
        self.put("main", node(KEY, city=CITY), node("a", age=2))
        before = self.export()
        shutil.copytree(self.graph, self.folder / "original")
        steps = collections.Counter(
            call[1] for call in self.traced_erase()[:-1]
            if call[0] == "0" and any(word in call[1] for word in ("sync", "rename", "unlink")))
        kills = collections.Counter()
        for kind, count in steps.items():
            for number in range(1, count + 1):
                with self.subTest(kind=kind, number=number):
                    trace = self.traced_erase(kind, "*", "first", str(number), "kill", "")
                    self.verify()
                    rows = self.export()
                    self.assertIn(rows, (before, [node("a", age=2)]))
                    job = self.json("job status 1")
                    self.assertEqual((job["state"], job["options"]["seed"]),
                                     ("submitted", KEY) if rows == before
                                     else ("cancelled", "[erased]"))
                    kills[rows == before] += trace[-1] == ["-9"]
                    self.braid(ERASE if rows == before or number % 3 == 0 else "cleanup")
                    self.assertEqual(self.holders(KEY, MAIL, CITY), {})
                    self.assertEqual(self.export("--at HEAD~1"), [node("a", age=1)])
        self.assertGreater(min(kills[True], kills[False]), 5)


if __name__ == "__main__":
    unittest.main()
