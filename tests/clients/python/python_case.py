# SPDX-License-Identifier: Apache-2.0
"""Test cases with a graph in this process or in a server."""

import compileall
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

import braid

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "server/routes"), str(TESTS / "storage/remote")]
from server_case import BRAID, TIMEOUT, Server  # noqa: E402

from graph_case import watched  # noqa: E402  # isort: skip

# The tests start many interpreters that may not write bytecode. Each would compile the package.
compileall.compile_dir(pathlib.Path(braid.__file__).parent, quiet=2)

for name in list(os.environ):
    if name.startswith(("BRAID_TOKEN", "BRAID_CA_FILE", "BRAID_EMBED_", "BRAID_GRAPH")):
        del os.environ[name]

SCHEMA = """
node Person { name: String @key, age: I32?, bio: String?, place: Vector(2)? }
edge Knows: Person -> Person { since: I32? }
node Item { n: I64 @key, big: I64?, huge: U64?, small: U32?, real: F64?, single: F32?, flag: Bool?,
            text: String?, day: Date?, moment: DateTime?, tags: [String]?, vec: Vector(2)?,
            data: Blob?, doc: Json? }
edge Owns: Person -> Item
"""
PEOPLE = [{"name": "Ada", "age": 36, "bio": "Writes compilers", "place": [1, 0]},
          {"name": "Bob", "age": 41, "bio": "Tests databases", "place": [0, 1]}]
ENDLESS = ("UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b UNWIND range(1, 100000) AS c "
           "WITH a WHERE a + b + c < 0 RETURN count(*)")


def names(graph):
    return graph.query("MATCH (p:Person) RETURN p.name ORDER BY p.name").column()


def wait_until(condition):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline, "the condition did not become true"
        time.sleep(0.01)


class FolderCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.path = self.folder / "g"

    def serve(self, *words):
        server = Server(words, self.folder, os.environ)
        self.addCleanup(server.stop)
        return server

    def spawn(self, *words, **options):
        """Starts a program with pipes. It is killed after some time, which ends a read of them."""
        return watched(self, subprocess.Popen(
            words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, **options), 5 * TIMEOUT)

    def cli(self, *words):
        return subprocess.run([BRAID, *words], cwd=self.folder, text=True, check=True,
                              stdout=subprocess.PIPE, timeout=TIMEOUT).stdout

    def fails(self, kind, call, *arguments, **options):
        with self.assertRaises(kind) as caught:
            call(*arguments, **options)
        return caught.exception


class LocalCase(FolderCase):
    def create(self):
        return braid.init(self.path, SCHEMA)

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(self.create())
        self.graph.load(PEOPLE, "Person")
        self.graph.load([{"from": "Ada", "to": "Bob", "since": 2020}], "Knows")


class Served:
    """Mix this in first to run the tests of a LocalCase through a server."""

    def create(self):
        super().create().close()
        self.server = self.serve(self.path)
        return braid.open(self.server.url)


class Held:
    """Mix this in first to run the tests of a LocalCase through another Python program."""

    def create(self):
        super().create().close()
        code = "import braid, sys; g = braid.open(sys.argv[1]); print(flush=True); sys.stdin.read()"
        self.holder = self.spawn(sys.executable, "-c", code, self.path)
        self.holder.stdout.readline()
        os.utime(self.path / "holder.sock", (0, 0))  # as if it had been open for long
        return braid.open(self.path)
