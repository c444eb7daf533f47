# SPDX-License-Identifier: Apache-2.0
"""Three graphs of accounts, and a way to kill a command between two of its durable steps."""

import atexit
import functools
import json
import os
import pathlib
import shutil
import sys
import tempfile
import unittest

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name)
             for name in ("server/routes", "certification", "storage/remote")]
import tracing
from server_case import BRAID, ServerCase

SCHEMA = """
node Account { name: String @key  balance: I64  owner: String? @unique  @range(balance, 0..100000) }
node Note { name: String @key }
edge Trusts: Account -> Account
"""
A, B, C = GRAPHS = ("graph/a", "graph/b", "graph/c")
BEFORE, AFTER = [100, 100, 100], [70, 110, 120]
# The numbers of durable records: each graph prepares, then each applies, then each is released.
PREPARED, DECIDED, APPLIED = 3, 4, 6
RECOVER = ("transaction", "recover", A, "--with", B, "--with", C)
BALANCE = "MATCH (a:Account {name: 'x'}) RETURN a.balance AS n"


def add(amount):
    return f"MATCH (a:Account {{name: 'x'}}) SET a.balance = a.balance + {amount}"


def transaction(*statements, lang="cypher"):
    return ("transaction", "run", "--lang", lang,
            *(word for pair in statements for word in ("--on", *pair)))


def transfer(graphs=GRAPHS, key="k"):
    return (*transaction(*zip(graphs, map(add, (-30, 10, 20)), strict=True)), "--key", key)


def groups(calls):
    return [i for i, call in enumerate(calls)
            if call.head.startswith(tracing.GROUP) and "/graph/" in call.path and not call.thread]


@functools.cache
def striker_problem():
    folder = tempfile.mkdtemp()
    atexit.register(shutil.rmtree, folder)
    return tracing.prepare(pathlib.Path(folder), os.environ.get("BRAID_STRIKER"))


class BankCase(ServerCase):
    def setUp(self):
        super().setUp()
        (self.folder / "graph").mkdir()
        self.graph = self.folder / A
        self.write_file("schema.pg", SCHEMA)
        for graph in GRAPHS:
            self.open_bank(graph)

    def open_bank(self, graph):
        self.ask("init", graph, "--schema", "schema.pg")
        self.change(graph, "CREATE (:Account {name: 'x', balance: 100, owner: 'ann'})")

    def ask(self, *words):
        done = self.run_program([BRAID, *words, "--json"])
        self.assertEqual(done.returncode, 0, (words, done.stderr, done.stdout))
        return json.loads(done.stdout)

    def fails(self, code, *words):
        done = self.run_program([BRAID, *words, "--json"])
        self.assertGreater(done.returncode, 0, (words, done.stdout))
        error = json.loads(done.stderr.splitlines()[-1])
        self.assertEqual(error["code"], code, error)
        return error.get("details")

    def change(self, graph, text, *more):
        return self.ask("mutate", graph, "--lang", "cypher", "-e", text, *more)

    def column(self, graph, text, *more):
        rows = self.ask("query", graph, "--lang", "cypher", "-e", text, *more)["rows"]
        return [row["n"] for row in rows]

    def balances(self, graphs=GRAPHS):
        return [self.column(graph, BALANCE)[0] for graph in graphs]

    def unfinished(self, graph):
        return self.ask("transaction", "list", graph)["rows"]

    def settle(self, graph):
        (row,) = self.unfinished(graph)
        return self.ask("transaction", "settle", graph, row["transaction"], "--yes")

    def keys(self):
        return list(self.folder.glob("graph/*/objects/transactions/*"))

    def assert_ended(self, balances, graphs=GRAPHS):
        self.assertEqual(self.balances(graphs), balances)
        self.assertEqual(self.keys(), [])
        for graph in graphs:
            self.assertEqual(self.unfinished(graph), [])
            self.assertEqual(self.ask("verify", graph)["findings"], [])

    def copy(self, source, target):
        shutil.rmtree(self.folder / target, ignore_errors=True)
        shutil.copytree(self.folder / source, self.folder / target)

    def traced(self, words):
        if striker_problem():
            raise unittest.SkipTest(striker_problem())
        settings = [f"{name}={value}" for name, value in self.environment.items()
                    if name.startswith(("AWS_", "PG", "HOME", "no_proxy"))]
        settings.append("LSAN_OPTIONS=detect_leaks=0")  # the leak check needs ptrace too
        return ["env", *settings, BRAID, *words], self.folder, self.folder / "answer"

    def record(self, words):
        self.copy("graph", "start")
        return tracing.record(*self.traced(words))

    def kill_at(self, words, calls, index):
        """Starts from the files that record() saved. Background threads can shift the calls."""
        for _ in range(20):
            self.copy("start", "graph")
            aim = tracing.aim_at(calls[index], tracing.KILL, self.folder)
            _, seen = tracing.run(*self.traced(words), aim)
            if (any(call.is_struck for call in seen)
                    and len(groups(seen)) == len(groups(calls[:index + 1]))):
                return
        self.fail(f"the call {calls[index].label} did not come")

    def interrupt(self, records, words=None):
        """Kills the command when so many of its records are durable."""
        words = words or transfer()
        calls = self.record(words)
        self.kill_at(words, calls, groups(calls)[records])
