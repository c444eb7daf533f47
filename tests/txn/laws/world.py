# SPDX-License-Identifier: Apache-2.0
"""One served graph with its actors, its clone and its replicas. Every answer passes the laws."""

import contextlib
import dataclasses
import json
import os
import pathlib
import random
import re
import shutil
import string
import subprocess

from laws import RESTRICTED, Ledger, Row, markers_in, visible
from server_case import BRAID, TIMEOUT, Server

HOME = "ann/draft"
BRANCHES = ("main", HOME, "b1", "b2", "b3")
TYPED = """
node Doc {
  name: String @key  shared: Bool?  text: String?  note: String?  secret: String?  body: String?
  summary: String?  hits: I64?  rank: F64?  photo: Blob?
}
node Person { name: String @key  owner: String?  text: String? }
edge Cites: Doc -> Doc { text: String? }
edge Names: Doc -> Person { text: String? }
"""
RULES = """CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.summary MERGES BY EDITS;
CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.hits MERGES BY SUM"""
KEY = "CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.name MERGES AS KEY"
# laws.visible states the same rules.
POLICY = {
    "version": 1,
    "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}},
              {"id": "leads", "allow": {"actors": {"group": "leads"},
                                        "actions": ["branch_review", "admin", "reclaim"]}}],
    "groups": {"leads": ["lead", "rev"], "agents": ["ann", "bob"]},
    "row_rules": [{"actors": {"group": "agents"}, "type": "Doc", "where": "row.shared"},
                  {"actors": {"actor": "eve"}, "type": "Doc", "where": "true"},
                  {"actors": "*", "type": "Person", "where": "row.owner = $actor"}],
    "row_rules_exempt": [{"group": "leads"}],
}
ROWS = """MATCH (n) RETURN elementId(n) AS id, labels(n)[0] AS type, properties(n) AS data,
  [] AS ends
UNION ALL MATCH (a)-[r]->(b) RETURN elementId(r) AS id, type(r) AS type, properties(r) AS data,
  [elementId(a), elementId(b)] AS ends"""
FAULTS = {"internal", "corrupt", "io_error", "crash"}


@dataclasses.dataclass
class Answer:
    """True if the operation succeeded."""

    code: str | None
    text: str

    def __bool__(self):
        return self.code is None

    def json(self):
        return json.loads(self.text)

    def rows(self):
        return self.json()["rows"] if self else []


class World:
    def __init__(self, case, seed, *, is_typed, postgres=None, has_tiny_caps=False):
        self.case, self.seed, self.is_typed, self.postgres = case, seed, is_typed, postgres
        self.name = f"{'typed' if is_typed else 'open'}{seed}{'tiny' * has_tiny_caps}"
        self.folder = case.folder / self.name
        self.folder.mkdir()
        self.location = postgres.url(self.name) if postgres else str(self.folder / "g")
        self.environment = case.environment | (postgres.env if postgres else {}) | {
            "BRAID_CACHE_DIR": str(self.folder / "cache"), "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        if has_tiny_caps:
            self.environment["BRAID_TINY_CAPS"] = "1"
        self.random = random.Random(seed)
        self.ledger = Ledger()
        self.heads, self.rows = {}, {}
        """The commit and the rows of each branch and of the clone, as the lead sees them."""
        self.names = [self.marker() for _ in range(7)]
        self.people = {}
        """The rows of the source's file, by name."""
        self.succeeded, self.story = set(), []
        self.place = (0, 0)
        """The numbers of the step, and of the call within it."""
        self.refusals, self.refused_before = {}, {}
        """The refusals of this run by place, and those of an earlier run that it repeats."""
        self.approved = set()
        self.cursors = {}
        """How far each actor has read the feed of main."""
        self.server = None

    def __enter__(self):
        (self.folder / "schema.pg").write_text(TYPED)
        kind = ["--schema", "schema.pg"] if self.is_typed else ["--schemaless"]
        self.must(self.program("lead", "init", self.location, *kind))
        if not self.postgres:
            os.chmod(self.location, 0o700)
        actors = {"lead": {}, "rev": {}, "ann": {"branch": HOME}, "bob": {}, "eve": {}}
        self.identities = self.case.write_identities(**actors)
        self.policy = self.case.write_file("policy.json", POLICY)
        self.start()
        self.must(self.call("lead", "mutate", lang="cypher",
                            query=RULES if self.is_typed else f"{RULES}; {KEY}"))
        return self

    def __exit__(self, *_):
        self.stop()
        shutil.rmtree(self.folder)

    def start(self):
        self.server = Server([self.location, "--identities", self.identities, "--policy",
                              self.policy], self.folder, self.environment)
        self.path = f"/graphs/{self.name if self.postgres else 'g'}"
        self.url = self.server.url + self.path

    def stop(self):
        if self.server:
            self.server.stop()
        self.server = None

    def marker(self):
        """A text that no other value has."""
        return "zq" + "".join(self.random.choices(string.ascii_lowercase + "234567", k=22))

    def must(self, answer):
        self.case.assertTrue(answer, answer.text)
        return answer

    def send(self, actor, name, fields):
        fields = {key.rstrip("_"): value for key, value in fields.items() if value is not None}
        response = self.server.request("POST", f"{self.path}/commands/{name.replace(' ', '/')}",
                                       fields, token=f"token-{actor}")
        text = response.body.decode("latin-1")
        code = None if response.status == 200 else response.json().get("code", "crash")
        return Answer(code, text), "\n".join(response.headers.get_all("Braid-Notice", []))

    def ask(self, name, /, **fields):
        """What the lead reads to choose or check a step."""
        return self.must(self.send("lead", name, fields)[0])

    def call(self, actor, name, /, **fields):
        """Runs an operation in the server."""
        return self.checked(actor, name, json.dumps(fields), lambda: self.send(actor, name, fields))

    def read(self, name, /, **fields):
        """Runs an operation as the lead, and as an agent."""
        for actor in ("lead", "bob"):
            self.call(actor, name, **fields)

    def program(self, actor, name, *words):
        """Runs a command of the program in the world's folder."""
        def run():
            done = subprocess.run(
                [BRAID, *name.split(), *words, "--json"], cwd=self.folder, capture_output=True,
                env=self.environment | {"BRAID_TOKEN": f"token-{actor}"}, stdin=subprocess.DEVNULL,
                timeout=TIMEOUT, check=False, umask=0o022, encoding="latin-1")
            if done.returncode == 0:
                return Answer(None, done.stdout), done.stderr
            codes = re.findall(r'"code":"(\w+)"', done.stderr)
            code = codes[-1] if codes else "merge_conflicts" if done.returncode == 4 else "crash"
            return Answer(code, done.stdout + done.stderr), ""

        return self.checked(actor, name, " ".join(words), run)

    def checked(self, actor, name, request, run):
        self.place = (self.place[0], self.place[1] + 1)
        if self.place in self.refused_before:
            return Answer(self.refused_before[self.place], "")
        answer, notices = run()
        self.story.append(f"{self.place} {actor}: {name} {request[:400]} -> "
                          f"{answer.code or 'ok'} {answer.text[:200]!r}")
        self.case.assertNotIn(answer.code, FAULTS, answer.text)
        if answer:
            self.succeeded.add(name)
        elif "manual" not in request:  # a manual merge stays pending
            self.refusals[self.place] = answer.code
        self.check_shown(actor, markers_in(answer.text + notices) - markers_in(request))
        return answer

    def check_shown(self, actor, markers):
        self.case.assertFalse(markers & self.ledger.erased, f"{actor} read erased values")
        if actor in RESTRICTED:
            self.case.assertFalse(markers & self.ledger.hidden[actor],
                                  f"{actor} read hidden values")

    def rows_of(self, answer):
        self.check_shown("lead", markers_in(answer.text))
        return {row["id"]: Row(**row) for row in self.must(answer).rows()}

    def view(self, actor, **revision):
        """The rows that an actor sees, or None if the read is refused."""
        answer, _ = self.send(actor, "query", {"query": ROWS, "lang": "cypher", **revision})
        self.case.assertNotIn(answer.code, FAULTS, answer.text)
        self.check_shown(actor, markers_in(answer.text))
        return self.rows_of(answer) if answer else None

    def rows_in(self, folder):
        done = subprocess.run([BRAID, "query", folder, "--json", "--lang", "cypher", "-e", ROWS],
                              cwd=self.folder, env=self.environment, capture_output=True,
                              text=True, timeout=TIMEOUT, check=False)
        self.case.assertEqual(done.returncode, 0, done.stderr)
        return {row["id"]: Row(**row) for row in json.loads(done.stdout)["rows"]}

    def observe(self):
        """Reads the branches that have moved."""
        heads = {row["branch"]: row["commit"] for row in self.ask("branch list").rows()}
        for name in self.rows.keys() - heads.keys() - {"laptop"}:
            del self.rows[name]
        for name, commit in heads.items():
            if name not in self.rows or self.heads.get(name) != commit:
                self.rows[name] = self.rows_of(
                    self.ask("query", query=ROWS, lang="cypher", branch=name))
        self.heads = heads

    def stored_parts(self):
        """The name and the bytes of each file of the graph, and of each entry in PostgreSQL."""
        if not self.postgres:
            return files_of(pathlib.Path(self.location))
        lines = self.postgres.sql(
            "SELECT key, string_agg(encode(bytes, 'hex'), '' ORDER BY chunk) FROM braid_objects "
            "JOIN braid_chunks USING (id) WHERE graph = :'g' GROUP BY key UNION ALL "
            "SELECT 'log ' || lsn, encode(bytes, 'hex') FROM braid_log WHERE graph = :'g'",
            g=self.name)
        return [*((key, bytes.fromhex(text)) for key, _, text in
                  (line.rpartition("|") for line in lines)), *files_of(self.folder / "cache")]

    def branch(self, *but):
        """One of the branches that the steps name, other than those given."""
        names = [name for name in BRANCHES if name in self.heads and name not in but]
        return self.random.choice(names or ["b1"])

    def row(self, branch, kind="Doc", actor="lead"):
        """A row that the actor sees on the branch, chosen by its content, or None."""
        rows = self.rows.get(branch, self.rows["main"])
        found = sorted((row for row in rows.values()
                        if row.type == kind and visible(actor, row, rows)),
                       key=lambda row: row.content(rows))
        return self.random.choice(found) if found else None

    def commit(self, branch, depth=6):
        """A recent commit of the branch."""
        log = self.send("lead", "log", {"branch": branch, "limit": depth})[0].rows()
        return self.random.choice(log)["commit"] if log else "main"

    def contents(self):
        """The rows of each branch that the steps name, without their ids."""
        return {name: sorted(row.content(rows) for row in rows.values())
                for name, rows in self.rows.items() if name in (*BRANCHES, "laptop")}


def files_of(folder):
    files = []
    for path in sorted(folder.rglob("*")):
        with contextlib.suppress(FileNotFoundError):  # a server may delete it meanwhile
            if path.is_file():
                files.append((str(path.relative_to(folder)), path.read_bytes()))
    return files
