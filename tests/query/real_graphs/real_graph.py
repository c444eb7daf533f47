# SPDX-License-Identifier: Apache-2.0
"""Questions to a real graph, answered twice: by the program `braid` ($BRAID_BINARY) and by Python.

Braid's part is one process a question. Python's part reads the same JSON Lines into plain objects
and knows nothing of queries. The answers are compared as typed values: true is not 1, 1 is not
"1", null is not "".
"""

import collections
import datetime
import functools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import types
import unittest

SKIPPED = 77  # SKIP_RETURN_CODE
DATA = pathlib.Path(os.environ["BRAID_SOURCE_DIR"]).resolve().parent / "shared/data"
DECLARATION = re.compile(r"^(node|edge) (\w+)(?:: (\w+) -> (\w+))?")
PROPERTY = re.compile(r"^  (\w+): ([\w\[]+)")


def skip(reason):
    print(f"skipped: {reason}")
    sys.exit(SKIPPED)


# --- Python's side -------------------------------------------------------------------------------


def typed(kind, value):
    if value is None:
        return None
    if kind == "Date":
        return datetime.date.fromisoformat(value)
    if kind == "DateTime":
        return datetime.datetime.fromisoformat(value.replace("Z", "+00:00"))
    return value


class Graph:
    """The nodes and edges of a folder with schema.pg and data.jsonl.

    A node has its properties as attributes, None where the file has none, and `id`; an edge has
    `src` and `dst`, which are nodes. `nobody` stands for the node that an optional edge lacks.
    """

    nobody = types.SimpleNamespace(name=None)

    def __init__(self, folder):
        self._kinds, self._ends = {}, {}
        self._nodes, self._edges = collections.defaultdict(dict), collections.defaultdict(list)
        self._read_schema((folder / "schema.pg").read_text(encoding="utf-8"))
        lines = (folder / "data.jsonl").read_text(encoding="utf-8").splitlines()
        records = [json.loads(line) for line in lines if line]
        for record in records:
            if "type" in record:
                node = self._row(record["type"], record["data"])
                node.id = node.slug
                self._nodes[record["type"]][node.id] = node
        for record in records:
            if "edge" in record:
                edge = self._row(record["edge"], record.get("data", {}))
                src, dst = self._ends[record["edge"]]
                edge.src = self._nodes[src][record["from"]]
                edge.dst = self._nodes[dst][record["to"]]
                self._edges[record["edge"]].append(edge)

    def _read_schema(self, text):
        for line in text.splitlines():
            if found := DECLARATION.match(line):
                _, name, src, dst = found.groups()
                self._kinds[name], self._ends[name] = {}, (src, dst)
                kinds = self._kinds[name]
            elif found := PROPERTY.match(line):
                kinds[found.group(1)] = found.group(2)

    def _row(self, name, data):
        kinds = self._kinds[name]
        return types.SimpleNamespace(**{p: typed(kind, data.get(p)) for p, kind in kinds.items()})

    def all(self, name):
        return list(self._nodes[name].values())

    def node(self, name, key):
        return self._nodes[name][key]

    def edges(self, name):
        return self._edges[name]

    def out(self, name, node):
        return [edge.dst for edge in self._edges[name] if edge.src is node]

    def into(self, name, node):
        return [edge.src for edge in self._edges[name] if edge.dst is node]

    def counts_into(self, node, *names):
        """How many edges of each of these types lead to the node."""
        return tuple(len(self.into(name, node)) for name in names)

    def distances(self, name, start, both_ways=False):
        """The fewest edges from `start` to each other node that it reaches."""
        found, level = {start.id: 0}, [start]
        while level:
            ahead = [n for node in level for n in self.out(name, node)]
            if both_ways:
                ahead += [n for node in level for n in self.into(name, node)]
            distance = found[level[0].id] + 1
            level = list({n.id: n for n in ahead if n.id not in found}.values())
            found.update((n.id, distance) for n in level)
        del found[start.id]
        return found


# --- Braid's side --------------------------------------------------------------------------------


def braid(*words):
    done = subprocess.run([os.environ["BRAID_BINARY"], *map(str, words)], capture_output=True,
                          encoding="utf-8", check=False, timeout=600)
    if done.returncode != 0 or done.stderr:
        raise AssertionError(f"{words}\nexit code {done.returncode}\n{done.stderr}")
    return done.stdout


def query(graph, text, parameters=None):
    """The rows of the answer, as tuples of what JSON has."""
    answer = json.loads(braid("query", graph, "--json", "-e", text,
                              "--params", json.dumps(plain(parameters or {}))))
    return [tuple(row[column] for column in answer["columns"]) for row in answer["rows"]]


# --- Both sides ----------------------------------------------------------------------------------


def plain(value):
    """As JSON has it: a date in its one form, a number as an integer if it is one."""
    if isinstance(value, datetime.datetime):
        return value.strftime("%Y-%m-%dT%H:%M:%S.") + f"{value.microsecond // 1000:03}Z"
    if isinstance(value, datetime.date):
        return value.isoformat()
    if isinstance(value, dict):
        return {name: plain(member) for name, member in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(member) for member in value]
    return int(value) if isinstance(value, float) and value.is_integer() else value


def texts(rows):
    """Each row as a text that is equal only for equal values of equal types."""
    return [json.dumps(plain(row), ensure_ascii=False, sort_keys=True) for row in rows]


@functools.cache
def loaded(name):
    """The folder `name` of the data: Python's graph and the path of Braid's."""
    folder = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(folder.cleanup)
    path = pathlib.Path(folder.name) / "graph"
    braid("init", path, "--schema", DATA / name / "schema.pg")
    braid("load", path, "--data", DATA / name / "data.jsonl")
    return Graph(DATA / name), path


class GraphTest(unittest.TestCase):
    """Questions to the graph `NAME`."""

    NAME = ""
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.graph, cls.path = loaded(cls.NAME)

    def ask(self, text, expected, **parameters):
        """The order of the rows counts if the query asks for one."""
        found, expected = texts(query(self.path, text, parameters)), texts(expected)
        self.assertNotEqual(expected, [], "a question without an answer tests little")
        if not re.search(r"\border \{", text):
            found, expected = sorted(found), sorted(expected)
        self.assertEqual(found, expected, text)


def main(name):
    """Runs the tests of a script about the folder `name`."""
    if not (DATA / name).is_dir():
        skip(f"there is no {DATA / name}")
    unittest.main()
