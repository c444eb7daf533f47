# SPDX-License-Identifier: Apache-2.0
"""Writes of time series, of the broker and of examples/cross_modal.cc are killed before each change
to FORMAT, objects/ and the log, and before they print their result. These points include the four
commit boundaries."""

import json
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest

import tracing

BRAID = os.environ["BRAID_BINARY"]
EXAMPLE = os.environ["BRAID_CROSS_MODAL_EXAMPLE"]
SCHEMA = """node Item { n: I32 }
node Pump { name: String @key  photo: String  sound: Vector(3)?  peak: F64? }"""
INSERT = "-e 'insert Item { n: 1 }'"


def command(text):
    return [BRAID, *shlex.split(text), "--json"]


class Kills(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)
        (self.folder / "schema.pg").write_text(SCHEMA)
        self.ask(command("init graph --schema schema.pg"))

    def ask(self, words):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, check=False, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def cells(self, text, *names):
        return [row[name] for row in self.ask(command(text))["rows"] for name in names]

    def rows(self):
        report = self.ask(command("verify graph"))
        self.assertEqual(report["findings"], [])
        return report["rows"]

    def check_kills(self, words, observe, expected):
        """After a kill, `observe` shows all of the write or none, as the retry says."""
        graph, answer = self.folder / "graph", self.folder / "answer"
        before = shutil.copytree(graph, pathlib.Path(tempfile.mkdtemp(dir=self.folder)) / "copy")
        unchanged, outcomes = observe(), set()
        for call in tracing.record(words, self.folder, answer):
            if call.thread or not call.place.startswith(("FORMAT", "objects", "log/0", "answer")):
                continue
            with self.subTest(words=words[1:3], call=call.label):
                shutil.rmtree(graph)
                shutil.copytree(before, graph)
                aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                status, _ = tracing.run(words, self.folder, answer, aim)
                self.ask(command("cleanup graph --keep 1 --yes"))
                recovered = observe()
                replayed = self.ask(words)["replayed"]
                if status == -signal.SIGKILL:
                    outcomes.add(replayed)
                self.assertEqual(recovered, expected if replayed else unchanged)
                self.assertEqual(observe(), expected)
        self.assertEqual(outcomes, {False, True})

    def test_series(self):
        def observe():
            return self.rows(), self.cells("series list graph", "points")

        self.check_kills(command(f"series append graph s --value 1 --key a {INSERT}"),
                         observe, (1, [1]))
        self.ask(command("series append graph s --value 1 --time 1969-01-01"))
        self.check_kills(command("series retain graph s --keep 1d --key r"), observe, (1, [1]))

    def test_broker(self):
        def observe():
            return self.rows(), self.cells("broker stats graph", "ready", "leased", "acked")

        for text, expected in ((f"publish graph m --key p {INSERT}", (1, [1, 0, 0])),
                               ("consume graph --lease 1h --key c", (1, [0, 1, 0])),
                               (f"ack graph --id 1 --epoch 1 --key a {INSERT}", (2, [0, 0, 1]))):
            self.check_kills(command(f"broker {text} --queue q"), observe, expected)

    def test_cross_modal(self):
        def observe():
            pumps = "query graph --lang cypher -e 'MATCH (p:Pump) RETURN p.sound, p.peak'"
            return (self.rows(), self.cells(pumps, "p.sound", "p.peak"),
                    self.cells("series list graph", "points"),
                    self.cells("broker stats graph", "ready"),
                    self.cells("blob list graph", "references"))

        self.check_kills([EXAMPLE, "graph"], observe, (1, [[0.5, 0.25, 1.5], 3.5], [2], [1], [1]))


if __name__ == "__main__":
    unittest.main()
