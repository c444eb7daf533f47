# SPDX-License-Identifier: Apache-2.0
"""A test case that runs `braid` on a temporary graph."""

import atexit
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

BRAID = os.environ["BRAID_BINARY"]
GROUPS = ("blob", "branch", "job", "outbox", "tag", "schema", "projection", "work",
          "series", "broker", "activity", "request", "fence", "source")
SCHEMA = """
node Person {
  name: String @key
  age: I32?
  city: String?
  email: String? @unique
}
edge Knows: Person -> Person {
  since: I32?
}
"""


def node(name, kind="Person", **properties):
    return {"type": kind, "data": {"name": name, **properties}}


def edge(source, target, kind="Knows", **properties):
    return {"edge": kind, "from": source, "to": target, "data": properties}


def lines_of(output):
    return [json.loads(line) for line in output.splitlines()]


def summary(result):
    """The conflicts of a merge as (kind, row id, property, base, ours, theirs)."""
    return [tuple(conflict[field] for field in ("kind", "id", "property", "base", "ours", "theirs"))
            for conflict in result["conflicts"]]


ROWS = [node("Alice", age=30), node("Bob", age=40), node("Carol"),
        edge("Bob", "Carol", id="bc", since=2000)]
PREPARED = {}


class Prepared:
    """A copy of a new graph, which is removed at exit."""

    def __init__(self, commit, graph):
        self.commit = commit
        folder = tempfile.mkdtemp()
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        self.path = shutil.copytree(graph, f"{folder}/graph")


def watched(case, process, seconds):
    """Kills the process after this time, which ends a read of its output, or with the test."""
    case.enterContext(process)
    timer = threading.Timer(seconds, process.kill)
    timer.start()
    case.addCleanup(timer.cancel)
    case.addCleanup(process.kill)
    return process


class GraphCase(unittest.TestCase):
    """A command is one string of words without the graph, then any words that contain spaces."""

    maxDiff = 2000
    timeout = 120
    # The beginning of the graphs' URLs, to run a test on S3 or PostgreSQL.
    location = os.environ.get("BRAID_TEST_LOCATION")

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.environment = {name: value for name, value in os.environ.items()
                            if name != "BRAID_GRAPH" and not name.startswith("BRAID_EMBED_")}
        self.environment |= {"HOME": folder.name, "NO_COLOR": "1"}
        self.graph_count = 0

    def create(self, schema=SCHEMA, rows=ROWS, branches=()):
        """Makes a new graph the current one, and returns the commit that loaded the rows."""
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        if self.location:
            self.graph = f"{self.location}{self.folder.name}-{self.graph_count}"
        if not self.may_copy(rows):
            return self.make_graph(schema, rows, branches)
        key = type(self), repr((schema, rows, branches))
        if key in PREPARED:
            shutil.copytree(PREPARED[key].path, self.graph)
        else:
            PREPARED[key] = Prepared(self.make_graph(schema, rows, branches), self.graph)
        return PREPARED[key].commit

    def may_copy(self, rows):
        """A test's first graph may be a copy of an earlier test's. Others need their own ids."""
        changed = {name for name, _ in self.environment.items() - os.environ.items()}
        return (self.graph_count == 1 and not self.location and changed <= {"HOME", "NO_COLOR"}
                and isinstance(rows or (), (list, tuple)) and len(rows or ()) < 20_000)

    def make_graph(self, schema, rows, branches):
        self.braid("init --schema -", data=schema)
        commit = self.load(rows, options="--ids braid --given-vectors") if rows else None
        for branch in branches:
            self.braid(f"branch create {branch}")
        return commit

    def command_line(self, command, *more):
        words = command.split()
        at = 2 if words[0] in GROUPS else 1
        return [BRAID, *words[:at], str(self.graph), *words[at:], *more]

    def run_program(self, words, data=""):
        return subprocess.run(words, input=data.encode(), capture_output=True, cwd=self.folder,
                              env=self.environment, check=False, timeout=self.timeout)

    def start(self, command, *more, data=""):
        return self.run_program(self.command_line(command, *more), data)

    def output(self, command, *more, data="", status=0):
        done = self.start(command, *more, data=data)
        self.assertEqual(done.returncode, status, (command, more, done.stderr, done.stdout[:600]))
        return done.stdout

    def braid(self, command, *more, data="", status=0):
        return self.output(command, *more, data=data, status=status).decode()

    def json(self, command, *more, data="", status=0):
        return json.loads(self.output(command, *more, "--json", data=data, status=status))

    def refused(self, code, command, *more, data=""):
        done = self.start(command, *more, "--json", data=data)
        self.assertGreater(done.returncode, 0, (command, done.stdout[:600]))
        error = json.loads(done.stderr)
        self.assertEqual(error["code"], code, error)
        return error

    def spawn(self, command):
        """Starts a command that keeps running. It is killed if it outlasts the timeout."""
        return watched(self, subprocess.Popen(
            self.command_line(command), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, env=self.environment, text=True, bufsize=1), self.timeout)

    def wait_until(self, condition):
        deadline = time.monotonic() + self.timeout
        while not (result := condition()):
            self.assertLess(time.monotonic(), deadline, "the condition did not become true")
            time.sleep(0.05)
        return result

    def load(self, rows, branch="main", mode="append", options=""):
        return self.json(f"load --data - --branch {branch} --mode {mode} --yes {options}",
                         data="".join(json.dumps(row) + "\n" for row in rows))["commit"]

    def put(self, branch, *rows):
        return self.load(rows, branch, "merge")

    def mutate(self, branch, text):
        return self.json(f"mutate --branch {branch} -e", text)["commit"]

    def delete(self, branch, name):
        return self.mutate(branch, f'delete Person where name = "{name}"')

    def apply(self, schema, options=""):
        return self.json(f"schema apply --schema - {options}", data=schema)

    def merge(self, words, status=0):
        return self.json(f"branch merge {words}", status=status)

    def query(self, text, options=""):
        return [tuple(row.values()) for row in self.json(f"query {options} -e", text)["rows"]]

    def export(self, options=""):
        return lines_of(self.output(f"export {options}"))

    def people(self, options="", kind="Person"):
        rows = [row["data"] for row in self.export(options) if row.get("type") == kind]
        return {row.pop("name"): row for row in rows}

    def values(self, name, options=""):
        """The values of one property of Person, without nulls."""
        return {key: row[name] for key, row in self.people(options).items() if name in row}

    def edges(self, options=""):
        return sorted((row["from"], row["to"]) for row in self.export(options) if "edge" in row)

    def log(self, options=""):
        return self.json(f"log {options}")["rows"]

    def commits(self, options=""):
        return [row["commit"] for row in self.log(options)]

    def branches(self):
        return [row["branch"] for row in self.json("branch list")["rows"]]

    def verify(self):
        self.assertEqual(self.json("verify")["findings"], [])

    def expire(self):
        self.braid("optimize --all")
        self.braid("cleanup --keep 1 --yes")
