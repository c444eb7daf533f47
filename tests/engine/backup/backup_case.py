# SPDX-License-Identifier: Apache-2.0
"""Sample graphs, and commands that name their graphs and backups themselves."""

import hashlib
import json
import os
import shlex

from graph_case import GraphCase

SCHEMA = """
node Item { name: String @key  n: I32? @index  note: String?  data: Blob? }
node Other { name: String @key }
edge To: Item -> Item
"""
BLOB = "".join(map(chr, range(32, 96))) * 16385  # two chunks
PHOTO = "photo" * 60000  # a fragment stores this as a chunk
HAS_SQL = "BRAID_SQL_WORKER" in os.environ
READS = ("audit", "log", "branch list", "tag list", "work list", "job list", "series list",
         "kv scan", "blob list", "broker subscriptions")


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes()
            for path in folder.rglob("*") if path.is_file()}


def flip(path, offset=None):
    data = bytearray(path.read_bytes())
    data[len(data) // 2 if offset is None else offset] ^= 1
    path.write_bytes(data)


def insert(n, note=""):
    return f"""-e 'insert Item {{ name: "i{n}", n: {n}, note: "{note}" }}'"""


class BackupCase(GraphCase):
    def attempt(self, command, data=""):
        return self.run_program([os.environ["BRAID_BINARY"], *shlex.split(command)], data)

    def text(self, command, data="", status=0):
        done = self.attempt(command, data)
        self.assertEqual(done.returncode, status, (command, done.stderr, done.stdout[:1500]))
        return done.stdout.decode()

    def ask(self, command, data="", status=0):
        return json.loads(self.text(f"{command} --json", data, status))

    def fails(self, code, command):
        done = self.attempt(f"{command} --json")
        self.assertGreater(done.returncode, 0, (command, done.stdout))
        error = json.loads(done.stderr.splitlines()[-1])
        self.assertEqual(error["code"], code, error)
        return error

    def column(self, command, name):
        return [row[name] for row in self.ask(command)["rows"]]

    def init(self, graph="g"):
        self.ask(f"init {graph} --schema -", SCHEMA)

    def add(self, n, graph="g", note=""):
        return self.ask(f"mutate {graph} {insert(n, note)}")["commit"]

    def items(self, graph, options=""):
        return self.column(f"query {graph} {options} --lang cypher "
                           "-e 'MATCH (i:Item) RETURN i.n AS n ORDER BY n'", "n")

    def truncate(self, graph="g"):
        self.ask(f"cleanup {graph} --keep 1 --yes")

    def intact(self, graph):
        report = self.ask(f"verify {graph}")
        self.assertEqual((report["findings"], report.get("warnings", [])), ([], []))

    def file(self, pattern):
        return min(self.folder.glob(pattern))

    def fill(self):
        """Creates the graph `g` with data of every domain."""
        self.init()
        self.first = self.ask(f"mutate g {insert(1)} --key first --as ada")["commit"]
        self.ask("tag create g v1")
        self.add(2)
        self.ask("""mutate g -e 'insert To { from: "i1", to: "i2" }'""")
        self.ask("blob put-property g node Item i1 data -", PHOTO)
        self.ask("blob put g -", BLOB)
        for command in ("branch create g side", f"mutate g --branch side {insert(3)}",
                        "kv put g colour red", "work submit g --queue q --payload p --id w1",
                        "series append g visits --value 17", "broker publish g hello --queue q",
                        "outbox claim g --consumer mailer",
                        "job submit g --algorithm kcore --type Item --write n", "optimize g"):
            self.ask(command)
        if HAS_SQL:
            self.ask("mutate g --lang sql -e 'CREATE TABLE notes AS SELECT 7 AS n'")

    def view(self, graph):
        return {read: self.ask(f"{read} {graph}") for read in READS}

    def check_filled(self, graph):
        self.intact(graph)
        self.assertEqual([self.items(graph, at) for at in ("--at v1", "--branch side")],
                         [[1], [1, 2, 3]])
        self.assertEqual(digest(self.text(f"blob get {graph} {digest(BLOB)}")), digest(BLOB))
        self.assertEqual(digest(self.text(f"blob get-property {graph} node Item i1 data")),
                         digest(PHOTO))
        self.assertEqual(self.text(f"kv get {graph} colour").strip(), "red")
        for command, name, value in (
                ("work list", "id", "w1"), ("series list", "points", 1),
                ("broker stats", "ready", 1), ("job list", "state", "submitted"),
                ("outbox status", "consumer", "mailer")):
            self.assertEqual(self.column(f"{command} {graph}", name), [value])
        if HAS_SQL:
            self.assertEqual(self.column(f"query {graph} --lang sql -e 'FROM notes'", "n"), [7])
        self.assertEqual(self.column(f"log {graph}", "actor")[-1], "ada")
        retry = self.ask(f"mutate {graph} {insert(1)} --key first --as ada")
        self.assertEqual((retry["commit"], retry["replayed"]), (self.first, True))
