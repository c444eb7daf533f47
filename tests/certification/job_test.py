# SPDX-License-Identifier: Apache-2.0
"""`job submit --run` is killed before each write and sync of FORMAT and the log, and before it
prints its result. That covers the four boundaries of each of the job's four commits."""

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
SUBMIT = "job submit graph --algorithm kcore --write core --run --lease 1h --key k"


class Kills(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)

    def braid(self, command, *more, data=b""):
        done = subprocess.run([BRAID, *command.split(), *more, "--json"], input=data,
                              cwd=self.folder, capture_output=True, check=False, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def state(self, graph):
        """Also checks that the result is in the graph exactly if the job has succeeded."""
        state = "".join(row["state"] for row in self.braid(f"job list {graph}")["rows"])
        rows = self.braid(f"query {graph} --lang cypher -e", "MATCH (i) RETURN i.core AS c")["rows"]
        self.assertEqual(rows, [{"c": 1 if state == "succeeded" else None}] * 2)
        return state

    def test_a_retry_or_a_resume_publishes_exactly_once(self):
        self.braid("init graph --schema -", data=b"node Item { core: I32? } edge To: Item -> Item")
        self.braid("mutate graph --lang cypher -e", "CREATE (:Item)-[:To]->(:Item)")
        graph, before, answer = (self.folder / name for name in ("graph", "before", "answer"))
        shutil.copytree(graph, before)
        words, seen = [BRAID, *SUBMIT.split()], set()
        for call in tracing.record(words, self.folder, answer):
            if call.thread or not call.place.startswith(("FORMAT", "log/0", "answer")):
                continue
            with self.subTest(call.label):
                shutil.rmtree(graph)
                shutil.copytree(before, graph)
                aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                status, _ = tracing.run(words, self.folder, answer, aim)
                self.braid("cleanup graph --keep 1 --yes")
                state = self.state("graph")
                if status == -signal.SIGKILL and state not in seen:
                    seen.add(state)
                    if state not in ("", "succeeded"):
                        shutil.copytree(graph, self.folder / state)
                        self.braid(f"job resume {state} 1 --run")
                        self.assertEqual(self.state(state), "succeeded")
                self.braid(SUBMIT)
                self.assertEqual(self.state("graph"), "succeeded")
                events = self.braid("outbox claim graph --consumer c --domain job")["events"]
                self.assertEqual([event["kind"] for event in events],
                                 ["job.submit", "job.claim", "job.prepare", "job.publish"])
                self.assertEqual(self.braid("verify graph")["findings"], [])
        self.assertEqual(seen, {"", "submitted", "running", "publishing", "succeeded"})


if __name__ == "__main__":
    unittest.main()
