# SPDX-License-Identifier: Apache-2.0
"""Kills a conversion and a statement with IN TRANSACTIONS before each write, sync and rename."""

import collections
import os
import pathlib
import platform
import shutil
import subprocess
import tempfile
import unittest

from graph_case import GraphCase

STRIKER = pathlib.Path(__file__).resolve().parents[2] / "certification" / "striker.cc"
ROWS = "MATCH (n:N) RETURN id(n), n.v ORDER BY id(n)"


@unittest.skipUnless(platform.machine() == "x86_64", "the fault injector needs x86-64")
class Kills(GraphCase):
    @classmethod
    def setUpClass(cls):
        cls.striker = cls.enterClassContext(tempfile.TemporaryDirectory()) + "/striker"
        subprocess.run([os.environ.get("CXX", "c++"), "-std=c++20", STRIKER, "-o", cls.striker],
                       check=True)

    def create_rows(self, text=""):
        self.create("schemaless", [{"id": str(i), "labels": ["N"], "data": {"v": 0, "text": text}}
                                   for i in range(6)])

    def each_kill(self, *command):
        """Yields once for each step, with the graph as a kill there leaves it."""
        self.environment["LSAN_OPTIONS"] = "detect_leaks=0"  # the leak check needs ptrace too
        original = shutil.copytree(self.graph, self.folder / f"original{self.graph_count}")

        def trace(*fault):
            shutil.rmtree(self.graph)
            shutil.copytree(original, self.graph)
            done = self.run_program([self.striker, "trace", "free", *fault, "--",
                                     *self.command_line(*command)])
            self.assertEqual(done.returncode, 0, done.stderr)
            return [line.split("\t") for line in (self.folder / "trace").read_text().splitlines()]

        steps = collections.Counter(
            call[1] for call in trace()[:-1]
            if call[0] == "0" and any(word in call[1] for word in ("pwrite", "sync", "rename")))
        for kind, count in steps.items():
            for number in range(1, count + 1):
                if trace(kind, "*", "first", str(number), "kill", "")[-1] == ["-9"]:
                    yield

    def test_a_conversion_is_atomic_and_a_retry_finishes_it(self):
        (self.folder / "s.pg").write_text("node N { v: I64  text: String }")
        command = "schema apply --convert --schema s.pg --key k"
        rows = [(str(i), 0) for i in range(6)]
        for text in ("in the log", "in a data file" * 20_000):
            self.create_rows(text)
            replays = set()
            for _ in self.each_kill(command):
                self.assertEqual(self.query(ROWS), rows)
                replays.add(self.json(command)["replayed"])
                self.assertEqual((self.query(ROWS), len(self.commits())), (rows, 2))
                self.verify()
            self.assertEqual(replays, {False, True})

    def test_batches_are_atomic_and_a_retry_applies_each_once(self):
        self.create_rows()
        command = ("mutate --key k -e", "MATCH (n) CALL (n) { SET n.v = n.v + 1 CREATE (:Copy) } "
                   "IN TRANSACTIONS OF 2 ROWS")
        sums = set()
        for _ in self.each_kill(*command):
            self.braid("optimize")
            sums.add(sum(v for _, v in self.query(ROWS)))
            self.braid(*command)
            self.assertEqual(self.query("MATCH (n) RETURN n.v, count(*) ORDER BY n.v"),
                             [(1, 6), (None, 6)])
            self.verify()
        self.assertEqual(sums, {0, 2, 4, 6})


if __name__ == "__main__":
    unittest.main()
