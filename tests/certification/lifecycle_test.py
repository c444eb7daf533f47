# SPDX-License-Identifier: Apache-2.0
"""The family "graph lifecycle": a creation, a schema change and a deletion are each killed at the
four boundaries of their catalog commit, and at the steps that follow it."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

import crashes
import tracing

BRAID = os.environ["BRAID_BINARY"]
CATALOG = "braid-data/catalog"
# The node type of each graph after each deployment.
DEPLOYMENTS = [{"a": "Old"}, {"a": "New"}, {}]


def is_group(call):
    return call.head.startswith(b"BraidFrm\1\0")


def kill_points(calls):
    """The name, the call, and whether the deployment has happened if it is killed there."""
    calls = [call for call in calls if call.thread == 0]
    at = next(i for i, call in enumerate(calls) if is_group(call) and CATALOG in call.place)
    sync = next(call for call in calls[at:] if call.kind == "fdatasync")
    yield "before_rows", calls[at], False
    yield "after_rows_before_metadata", sync, False
    yield "before_commit", sync, True
    yield "after_commit_before_ack", next(call for call in calls if call.place == "answer"), True
    for call in calls[at + 1:]:
        if is_group(call) or call.place.endswith(("staging/*", "graphs/*/FORMAT")):
            yield call.label, call, True


class GraphLifecycle(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        if reason := tracing.prepare(self.folder):
            self.skipTest(reason)

    def braid(self, command):
        return json.loads(subprocess.check_output([BRAID, *command.split(), "--json"],
                                                  cwd=self.folder, timeout=120))

    def declare(self, graphs):
        for name, kind in graphs.items():
            (self.folder / f"{name}.pg").write_text(f"node {kind} {{ n: I32 }}")
        (self.folder / "cluster.yaml").write_text(json.dumps({
            "version": 1, "storage": "graph",
            "graphs": {name: {"schema": f"{name}.pg"} for name in graphs}}))

    def contents(self):
        graphs = self.braid("cluster status")["graphs"]
        data = self.folder / "graph/braid-data"
        self.assertEqual({str(path) for path in [*data.glob("graphs/*"), *data.glob("staging/*")]},
                         {graph["path"] for graph in graphs if graph["state"] == "ready"})
        return {graph["graph_id"]: self.braid(f"schema show {graph['path']}")["schema"].split()[1]
                for graph in graphs}

    def test_each_deployment_happens_exactly_once(self):
        root, answer, before = self.folder / "graph", self.folder / "answer", {}
        self.declare(before)
        self.braid("cluster apply --key first")
        for key, after in enumerate(DEPLOYMENTS):
            self.declare(after)
            command = f"cluster apply --key {key} --approve {self.braid('cluster plan')['plan_id']}"
            words = [BRAID, *command.split()]
            copy = shutil.copytree(root, self.folder / str(key))
            for name, call, happened in kill_points(tracing.record(words, self.folder, answer)):
                with self.subTest(name, after=after):
                    shutil.rmtree(root)
                    shutil.copytree(copy, root)
                    aim = (call.kind, call.pattern, "first", str(call.number), "kill", "")
                    status, _ = tracing.run(words, self.folder, answer, aim)
                    self.assertEqual(status, -signal.SIGKILL)
                    if name == "after_rows_before_metadata":
                        crashes.tear(self.folder, call)
                    self.assertEqual(self.contents(), after if happened else before)
                    self.assertEqual(self.braid(command)["replayed"], happened)
                    self.assertEqual(self.contents(), after)
                    self.assertEqual(self.braid(f"verify graph/{CATALOG}")["findings"], [])
            before = after


if __name__ == "__main__":
    unittest.main()
