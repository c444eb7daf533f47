# SPDX-License-Identifier: Apache-2.0
"""Blob writes are killed before each change to FORMAT, objects/ and the log, and before they print
their result. These points include the four commit boundaries."""

import hashlib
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
DATA = bytes(range(256)) * 4097
DIGEST = hashlib.sha256(DATA).hexdigest()
CELL = ["graph", "node", "Item", "a", "data"]


class Kills(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)

    def output(self, *words):
        done = subprocess.run([BRAID, *words], cwd=self.folder, capture_output=True, check=False,
                              timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def braid(self, *words):
        return json.loads(self.output(*words, "--json"))

    def check_kills(self, key, words, counts, read):
        """After the retry, the blobs have these reference counts, and `read` prints the data."""
        words = ["blob", *words, "--key", key]
        graph, before, answer = (self.folder / name for name in ("graph", key, "answer"))
        shutil.copytree(graph, before)
        outcomes = set()
        for call in tracing.record([BRAID, *words], self.folder, answer):
            if call.thread or not call.place.startswith(("FORMAT", "objects", "log/0", "answer")):
                continue
            with self.subTest(key=key, call=call.label):
                shutil.rmtree(graph)
                shutil.copytree(before, graph)
                aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                status, _ = tracing.run([BRAID, *words], self.folder, answer, aim)
                replayed = self.braid(*words)["replayed"]
                if status == -signal.SIGKILL:
                    outcomes.add(replayed)
                listed = self.braid("blob", "list", "graph")["rows"]
                self.assertEqual([row["references"] for row in listed], counts)
                self.assertTrue(not read or self.output("blob", *read) == DATA)
                self.assertEqual(list(graph.glob("objects/blobs/*/*.tmp")), [])
                report = self.braid("verify", "graph")
                self.assertEqual((report["findings"], report["rows"]), ([], 1))
        self.assertEqual(outcomes, {False, True})

    def test_the_retry_applies_each_exactly_once(self):
        (self.folder / "data").write_bytes(DATA)
        (self.folder / "schema.pg").write_text("node Item { name: String @key  data: Blob? }")
        self.braid("init", "graph", "--schema", "schema.pg")
        get = ["get", "graph", DIGEST]
        self.check_kills("put", ["put", "graph", "data", "-e", 'insert Item { name: "a" }'],
                         [1], get)
        self.check_kills("ref", ["ref", "graph", DIGEST], [2], get)
        self.check_kills("unref", ["unref", "graph", DIGEST], [1], get)
        self.check_kills("last", ["unref", "graph", DIGEST], [], None)
        self.check_kills("property", ["put-property", *CELL, "data"], [], ["get-property", *CELL])


if __name__ == "__main__":
    unittest.main()
