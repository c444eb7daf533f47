# SPDX-License-Identifier: Apache-2.0
"""A claim and an acknowledgement are killed before each write and sync of FORMAT and the log, and
before they print their result."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

import tracing

BRAID = os.environ["BRAID_BINARY"]
CLAIM = ["outbox", "claim", "graph", "--consumer", "c", "--lease", "1h", "--key", "claim"]
ACK = ["outbox", "ack", "graph", "--consumer", "c", "--epoch", "1", "--key", "ack",
       "-e", "insert Item { n: 2 }"]


class Kills(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)

    def braid(self, *words, data=b""):
        done = subprocess.run([BRAID, *words, "--json"], input=data, cwd=self.folder,
                              capture_output=True, check=False, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def check_kills(self, words, expected):
        """`expected`: the consumer's epoch, attempts, cursor and latest event after the retry."""
        graph, before, answer = (self.folder / name for name in ("graph", words[1], "answer"))
        shutil.copytree(graph, before)
        outcomes = set()
        for call in tracing.record([BRAID, *words], self.folder, answer):
            if call.thread or not call.place.startswith(("FORMAT", "log/0", "answer")):
                continue
            with self.subTest(call.label):
                shutil.rmtree(graph)
                shutil.copytree(before, graph)
                aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                status, _ = tracing.run([BRAID, *words], self.folder, answer, aim)
                replayed = self.braid(*words)["replayed"]
                if status == -signal.SIGKILL:
                    outcomes.add(replayed)
                (row,) = self.braid("outbox", "status", "graph")["rows"]
                self.assertEqual([row[name] for name in ("epoch", "attempts", "cursor", "latest")],
                                 expected)
                self.assertEqual(self.braid("verify", "graph")["findings"], [])
        self.assertEqual(outcomes, {False, True})

    def test_the_retry_applies_each_exactly_once(self):
        self.braid("init", "graph", "--schema", "-", data=b"node Item { n: I32 }")
        self.braid("mutate", "graph", "-e", "insert Item { n: 1 }")
        self.check_kills(CLAIM, [1, 1, 0, 1])
        self.check_kills(ACK, [1, 0, 1, 2])


if __name__ == "__main__":
    unittest.main()
