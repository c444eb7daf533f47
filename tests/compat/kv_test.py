# SPDX-License-Identifier: Apache-2.0
"""Stored graphs of format 1 accept key-value writes, and the one of format 2 is still read."""

import base64
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

from v2.kv import make

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from tiers import sized

BRAID = os.environ["BRAID_BINARY"]
HERE = pathlib.Path(__file__).resolve().parent
FORMAT = 16
FORMAT_1 = [*sorted(HERE.glob("v1/*/graph.tar.gz")), HERE / "trailing/graph.tar.gz"]


class StoredGraph(unittest.TestCase):
    """Commands run in a folder in which the unpacked graph is `g`."""

    def unpack(self, packed):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        with tarfile.open(packed) as stored:
            stored.extractall(self.folder / "unpacked")
        (graph,) = (self.folder / "unpacked").iterdir()
        graph.rename(self.folder / "g")

    def remove(self, name):
        shutil.rmtree(self.folder / "g" / name)

    def braid(self, *words, data=b"", status=0):
        done = subprocess.run([BRAID, *words], input=data, cwd=self.folder, capture_output=True,
                              check=False, timeout=300)
        self.assertEqual(done.returncode, status, (words, done.stderr))
        return done.stderr if status else done.stdout

    def write(self, *words, **more):
        """The receipt or the error. The stored graphs grow old, so the clock must be accepted."""
        return json.loads(self.braid(*words, "--accept-clock", "--json", **more))

    def column(self, name, *words):
        return [row[name] for row in json.loads(self.braid(*words, "--json"))["rows"]]

    def assert_format(self, number=FORMAT):
        self.assertEqual((self.folder / "g/FORMAT").read_text().splitlines()[1],
                         f"format: {number}")

    def assert_verifies(self):
        self.assertEqual(json.loads(self.braid("verify", "g", "--json"))["findings"], [])


class Format1(StoredGraph):
    def exports(self):
        return {branch: self.braid("export", "g", "--branch", branch)
                for branch in self.column("branch", "branch", "list", "g")}

    def assert_holds(self, exports, value):
        self.assertEqual(self.braid("kv", "get", "g", "cursor", "--raw"), value)
        self.assertEqual(self.exports(), exports)
        self.assert_verifies()

    def check_key_value_writes(self, packed, has_state):
        self.unpack(packed)
        if not has_state:
            self.remove("state")
        self.assert_verifies()
        exports = self.exports()
        self.assertTrue(exports["main"])
        self.assertEqual(self.column("namespace", "kv", "namespaces", "g"), [])
        self.assert_format(1)

        self.assertEqual(self.write("kv", "put", "g", "cursor", "1")["scope_version"], 1)
        self.assert_format()
        self.assert_holds(exports, b"1")

        self.remove("state")
        self.assert_holds(exports, b"1")
        self.write("kv", "cas", "g", "cursor", "2", "--expect", "1")
        self.assert_holds(exports, b"2")

    def test_the_stored_graphs_are_found(self):
        self.assertLessEqual({"branches", "fenced", "graph", "removing", "summed", "trailing"},
                             {packed.parent.name for packed in FORMAT_1})

    def test_key_value_writes_leave_the_rows_alone(self):
        for packed in FORMAT_1:
            for has_state in sized([True], [True, False]):
                with self.subTest(packed.parent.name, has_state=has_state):
                    self.check_key_value_writes(packed, has_state)

    def test_graph_writes_and_maintenance_succeed(self):
        for packed in FORMAT_1:
            with self.subTest(packed.parent.name):
                self.unpack(packed)
                rows = map(json.loads, self.braid("export", "g").splitlines())
                node_type = next(row["type"] for row in rows if "type" in row)
                receipt = self.write("mutate", "g", "--fence", "99:99", "--yes",
                                     "-e", f"delete {node_type}")
                self.assertIsNotNone(receipt["commit"])
                self.assert_format()
                self.write("optimize", "g", "--checkpoint")
                self.write("cleanup", "g")
                self.write("cleanup", "g", "--keep", "1", "--yes")
                self.assert_verifies()


class Format2(StoredGraph):
    REMOVED = ()

    def setUp(self):
        self.unpack(HERE / "v2/kv/graph.tar.gz")
        for name in self.REMOVED:
            self.remove(name)

    def assert_as_made(self):
        self.assert_format(2)
        self.assertEqual(self.column("namespace", "kv", "namespaces", "g"),
                         [name for name, keys in make.KEYS.items() if keys])
        for namespace, keys in make.KEYS.items():
            rows = json.loads(self.braid("kv", "scan", "g", "--namespace", namespace, "--json"))
            found = [(row["key"], row["value"].encode() if isinstance(row["value"], str)
                      else base64.b64decode(row["value"]["base64"])) for row in rows["rows"]]
            self.assertEqual(found, list(keys.items()))
        self.assertEqual([json.loads(line)["data"]
                          for line in self.braid("export", "g").splitlines()], make.ROWS)
        self.assertEqual(self.column("key", "log", "g")[::-1], make.GRAPH_COMMITS)
        self.assertEqual(self.column("key", "log", "g", "--domain", "kv")[::-1], make.KEY_COMMITS)
        self.assert_verifies()

    def test_keys_rows_and_history_are_read(self):
        self.assert_as_made()
        self.assertEqual(self.braid("kv", "get", "g", "bytes", "--raw"), make.BINARY)
        self.braid("kv", "get", "g", "late", status=3)
        self.braid("kv", "get", "g", "early", "--namespace", "emptied", status=3)

    def test_retries_get_their_receipts_and_change_nothing(self):
        log = ("log", "g", "--domain", "kv")
        commits = dict(zip(self.column("key", *log), self.column("commit", *log), strict=True))
        for key, command, data in make.STEPS:
            if key == "staged":  # its digest covers the blanks around the statement
                error = self.write(*make.arguments(key, command), data=data, status=4)
                self.assertEqual(error["code"], "idempotency_conflict")
            elif key in make.RECEIPTS:
                receipt = self.write(*make.arguments(key, command), data=data)
                self.assertEqual((receipt["replayed"], receipt["commit"], receipt["scope_version"],
                                  receipt["existed"]),
                                 (True, commits.get(key), *make.RECEIPTS[key]), key)
        self.assert_as_made()

    def test_a_used_idempotency_key_refuses_another_request(self):
        error = self.write(*make.arguments("dark", ["kv", "put", "g", "theme", "red"]), status=4)
        self.assertEqual(error["code"], "idempotency_conflict")

    def test_the_fence_holds(self):
        put = ("kv", "put", "g", "leader", "bob", "--namespace", "lease")
        for fence in ([], ["--fence", "2:9"], ["--fence", "1:11"]):
            self.assertEqual(self.write(*put, *fence, status=4)["code"], "stale_fence")
        self.assertEqual(self.write(*put, "--fence", "2:10")["scope_version"], 2)

    def test_versions_and_the_outbox_sequence_continue(self):
        receipt = self.write("kv", "put", "g", "new", "1", "--namespace", "emptied",
                             "--if-version", "2")
        outbox = json.loads(self.braid("show", "g", receipt["commit"], "--json"))["outbox"]
        self.assertEqual([row["sequence"] for row in outbox], [len(make.KEY_COMMITS) + 1])
        self.assert_verifies()


class Format2FromCheckpoint(Format2):
    REMOVED = ("state",)


class Format2FromLog(Format2):
    REMOVED = ("state", "checkpoints")


if __name__ == "__main__":
    unittest.main()
