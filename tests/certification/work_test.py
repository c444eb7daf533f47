# SPDX-License-Identifier: Apache-2.0
"""Each work operation is killed before each write and sync of FORMAT and the log, and before it
prints its result. It is then retried with its key."""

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
CLAIM = "claim graph --max-tenant-in-flight 1 --lease 1h"
# The command, then the state and attempt of each item and the rows of the graph after it.
STEPS = [
    ("submit graph --queue q --backoff 0s --items items", ("ready 0, submitted 0", [])),
    (CLAIM, ("leased 1, submitted 0", [])),
    ("renew graph a --epoch 1", ("running 1, submitted 0", [])),
    ("finish graph a --epoch 1 --outcome retry -e 'insert Item { n: 1 }'",
     ("ready 1, submitted 0", [1])),
    (CLAIM, ("leased 2, submitted 0", [1])),
    ("finish graph a --epoch 2 --merge side --delete-branch", ("succeeded 2, ready 0", [1, 2])),
    (CLAIM, ("succeeded 2, leased 1", [1, 2])),
    ("defer graph b --epoch 1", ("succeeded 2, ready 0", [1, 2])),
    ("cancel graph b", ("succeeded 2, cancelled 0", [1, 2])),
]


class Kills(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)

    def braid(self, command, data=b""):
        return json.loads(subprocess.check_output([BRAID, *shlex.split(command), "--json"],
                                                  input=data, cwd=self.folder, timeout=120))

    def contents(self):
        items = self.braid("work list graph")["rows"]
        rows = self.braid("query graph -e 'match { $i: Item } return { $i.n }'")["rows"]
        return (", ".join(f"{item['state']} {item['attempt']}" for item in items),
                sorted(row["i.n"] for row in rows))

    def check_kills(self, command, version, expected):
        graph, copy, answer = (self.folder / name for name in ("graph", str(version), "answer"))
        words = [BRAID, *shlex.split(command)]
        shutil.copytree(graph, copy)
        before, outcomes = self.contents(), set()
        for call in tracing.record(words, self.folder, answer):
            if call.thread or not call.place.startswith(("FORMAT", "log/0", "answer")):
                continue
            with self.subTest(command, call=call.label):
                shutil.rmtree(graph)
                shutil.copytree(copy, graph)
                aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                status, _ = tracing.run(words, self.folder, answer, aim)
                self.assertIn(self.contents(), (before, expected))
                receipt = self.braid(command)
                if status == -signal.SIGKILL:
                    outcomes.add(receipt["replayed"])
                self.assertEqual((receipt["scope_version"], self.contents()), (version, expected))
                self.assertEqual(self.braid("verify graph")["findings"], [])
        self.assertEqual(outcomes, {False, True}, command)

    def test_the_retry_applies_each_exactly_once(self):
        (self.folder / "items").write_text(
            '{"id": "a", "payload": "p"}\n{"id": "b", "payload": "p", "depends_on": ["a"]}')
        self.braid("init graph --schema -", b"node Item { n: I32 }")
        self.braid("branch create graph side")
        self.braid("mutate graph --branch side -e 'insert Item { n: 2 }'")
        for version, (command, expected) in enumerate(STEPS, 1):
            if command == CLAIM and version > 2:
                self.braid(f"work {command}")
            else:
                self.check_kills(f"work {command} --key {version}", version, expected)


if __name__ == "__main__":
    unittest.main()
