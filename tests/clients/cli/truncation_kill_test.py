# SPDX-License-Identifier: Apache-2.0
"""Kills cleanup before each of its syncs, renames and deletions."""

import collections
import os
import pathlib
import platform
import shutil
import subprocess
import unittest

from graph_case import node
from truncation_case import TruncationCase, secret

STRIKER = pathlib.Path(__file__).resolve().parents[2] / "certification" / "striker.cc"
KEY, MAIL, VALUE = map(secret, range(3))


@unittest.skipUnless(platform.machine() == "x86_64", "the fault injector needs x86-64")
class Kills(TruncationCase):
    def traced_cleanup(self, original, *fault):
        shutil.rmtree(self.graph)
        shutil.copytree(original, self.graph)
        done = self.run_program(["./striker", "trace", "free", *fault, "--",
                                 *self.command_line("cleanup --keep 1 --yes")])
        self.assertEqual(done.returncode, 0, done.stderr)
        return [line.split("\t") for line in (self.folder / "trace").read_text().splitlines()]

    def kill_at_each_step(self, is_truncated):
        self.create(rows=[node(KEY, email=MAIL), node("a", age=1)])
        self.kv("put", "k", VALUE)
        if is_truncated:
            self.clean()
        self.kv("put", "k", "new")
        self.delete("main", KEY)
        self.put("main", node("a", age=2))
        self.braid("optimize --checkpoint")

        def check():
            self.assertEqual(self.people(), {"a": {"age": 2}})
            self.assertEqual(self.entries(), {"k": "new"})

        self.check_each_kill(check, parity=is_truncated)

    def check_each_kill(self, check, parity):
        """The state store is lost too if the number of the step has this parity."""
        original = shutil.copytree(self.graph, self.folder / f"original{self.graph_count}")
        steps = collections.Counter(
            call[1] for call in self.traced_cleanup(original)[:-1]
            if call[0] == "0" and any(word in call[1] for word in ("sync", "rename", "unlink")))
        kills = 0
        for kind, count in steps.items():
            for number in range(1, count + 1):
                with self.subTest(graph=self.graph_count, kind=kind, number=number):
                    fault = kind, "*", "first", str(number), "kill", ""
                    trace = self.traced_cleanup(original, *fault)
                    kills += trace[-1] == ["-9"]
                    if number % 2 == parity:
                        self.drop_state()
                    self.verify()
                    self.clean()
                    self.assertEqual(self.holders(KEY, MAIL, VALUE), {})
                    self.drop_state()
                    check()
        self.assertGreater(kills, 25)

    def setUp(self):
        super().setUp()
        subprocess.run([os.environ.get("CXX", "c++"), "-std=c++20", STRIKER, "-o",
                        self.folder / "striker"], check=True)
        self.environment["LSAN_OPTIONS"] = "detect_leaks=0"  # the leak check needs ptrace too

    def test_nothing_is_lost_and_the_next_cleanup_finishes(self):
        self.kill_at_each_step(is_truncated=False)
        self.kill_at_each_step(is_truncated=True)

    def test_tagged_versions_stay_while_those_between_expire(self):
        self.create(rows=[node(KEY), *(node(name, email=name) for name in "abcdef")])
        self.braid("optimize")
        self.delete("main", KEY)
        self.put("main", node("a", age=1))
        self.braid("tag create v1")
        self.braid("branch create side")
        self.put("side", node("a", email=VALUE))
        self.put("side", node("a", email="side"))
        self.braid("tag create v2 --at side")
        self.braid("branch delete side --yes")
        between = self.put("main", node("b", email=MAIL))
        self.delete("main", "b")
        self.braid("optimize")
        emails = {name: name for name in "abcdef"}

        def check():
            self.assertEqual(self.values("email", "--at v1"), emails)
            self.assertEqual(self.values("email", "--at v2"), emails | {"a": "side"})
            self.assertEqual(self.values("email"), {name: name for name in "acdef"})
            self.refused("history_reclaimed", f"export --at {between}")

        self.check_each_kill(check, parity=1)


if __name__ == "__main__":
    unittest.main()
