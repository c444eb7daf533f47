#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times the totals and the first page of a merge request that changes a million rows.

Each measurement is the first use of a new server process. The files are in the page cache.
"""

import argparse
import contextlib
import dataclasses
import hashlib
import http.client
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

SCHEMA = """
node Item { k: I64 @key, name: String, team: I64, score: I64 }
edge Link: Item -> Item
"""
ACTORS = ("reviewer", "restricted")
POLICY = {"version": 1, "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
          "row_rules": [{"actors": "*", "type": "Item", "where": "row.team = 0"}],
          "row_rules_exempt": [{"actor": "reviewer"}]}
PAGE_ROWS = 100


@dataclasses.dataclass
class Graph:
    braid: str
    path: pathlib.Path
    rows: int
    is_typed: bool
    address: str = ""

    def run(self, command: str, *words: str, lines: Iterable[str] = ()) -> None:
        subprocess.run([self.braid, *command.split(), self.path, *words], input="".join(lines),
                       text=True, check=True, stdout=subprocess.DEVNULL)

    def load(self, lines: Iterable[str], branch: str = "draft") -> None:
        self.run("load", "--data", "-", "--mode", "merge", "--branch", branch, lines=lines)

    def items(self, start: float, end: float, score: int = 0) -> Iterator[str]:
        """The bounds are multiples of `rows`."""
        for k in range(round(start * self.rows), round(end * self.rows)):
            head = '"type":"Item"' if self.is_typed else f'"labels":["Item"],"id":"{k}"'
            data = f'"k":{k},"name":"item {k}","team":{k % 2},"score":{k + score}'
            yield f'{{{head},"data":{{{data}}}}}\n'

    def mutate(self, text: str) -> None:
        self.run("mutate", "--branch", "draft", "-e", text)

    @contextlib.contextmanager
    def served(self) -> Iterator[int]:
        """Gives the id of the server's process."""
        folder = self.path.parent
        with subprocess.Popen(
                [self.braid, "serve", self.path, "--listen", "127.0.0.1:0", "--json",
                 "--identities", folder / "identities.json", "--policy", folder / "policy.json"],
                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
            try:
                assert server.stdout is not None
                self.address = json.loads(server.stdout.readline())["url"].removeprefix("http://")
                yield server.pid
            finally:
                server.terminate()

    def call(self, path: str, body: object = None, actor: str = "reviewer") -> Any:
        with contextlib.closing(http.client.HTTPConnection(self.address)) as connection:
            connection.request("POST" if body else "GET", f"/graphs/{self.path.name}/{path}",
                               json.dumps(body) if body else None,
                               {"Authorization": f"Bearer token-{actor}"})
            response = connection.getresponse()
            if response.status != 200:
                sys.exit(f"{path}: {response.read().decode()}")
            return json.load(response)


def insert(graph: Graph) -> None:
    graph.load(graph.items(1, 2))


def update(graph: Graph) -> None:
    graph.load(graph.items(0, 1, score=1))


def delete(graph: Graph) -> None:
    graph.mutate("MATCH (i:Item) DETACH DELETE i")


def link(graph: Graph) -> None:
    graph.load(f'{{"edge":"Link","from":"{k}","to":"{k * 7919 % graph.rows}"}}\n'
               for k in range(graph.rows))


def overlap(graph: Graph) -> None:
    for step in range(4):
        graph.load(graph.items(0.5 + step / 5, 0.9 + step / 5, score=1 + step))


def fix(graph: Graph) -> None:
    """Deletes the row whose id comes last."""
    update(graph)
    graph.mutate(f"MATCH (i:Item {{k: {max(map(str, range(graph.rows)))}}}) DELETE i")


def merge(graph: Graph) -> None:
    update(graph)
    graph.load(graph.items(1, 1.1), "main")
    graph.run("branch merge", "main", "--into", "draft")


def optimize(graph: Graph) -> None:
    overlap(graph)
    graph.run("optimize", "--all")


def batches(graph: Graph) -> None:
    text = "UNWIND range($k, $k + 999) AS k MATCH (i:Item {k: k}) SET i.score = -1"
    with graph.served():
        for k in range(0, graph.rows, 1000):
            graph.call("mutate", {"query": text, "params": {"k": k}, "branch": "draft"})


@dataclasses.dataclass
class Case:
    name: str
    change: Callable[[Graph], None]
    is_typed: bool = True
    actor: str = "reviewer"
    filter: str = ""


CASES = [
    Case("inserted nodes", insert),
    Case("inserted edges", link),
    Case("updated nodes", update),
    Case("deleted nodes", delete),
    Case("four loads that overlap", overlap),
    Case("the same after optimize", optimize),
    Case("a load and a small commit", fix),
    Case("a filter for the last row", fix, filter="&op=delete"),
    Case("after merging the target", merge),
    Case("commits of 1,000 rows", batches),
    Case("schemaless, inserted", insert, is_typed=False),
    Case("schemaless, updated", update, is_typed=False),
    Case("row rules, updated nodes", update, actor="restricted"),
    Case("row rules, inserted edges", link, actor="restricted"),
]


def prepare(options: argparse.Namespace, folder: pathlib.Path, case: Case) -> Graph:
    name = f"{case.change.__name__}-{options.rows}{'' if case.is_typed else '-schemaless'}"
    graph = Graph(options.braid, folder / name, options.rows, case.is_typed)
    if not graph.path.exists():
        graph.run("init", "--schema", "-", lines=SCHEMA if case.is_typed else "schemaless")
        graph.load(graph.items(0, 1), "main")
        graph.run("branch create", "draft")
        case.change(graph)
        graph.run("request open", "draft", "--title", case.name)
    return graph


def cpu_seconds(process: int) -> float:
    fields = pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(graph: Graph, case: Case) -> list[float]:
    """The seconds for the totals, the page and both, and the server's CPU time for each."""
    with graph.served() as process:
        marks = [(time.perf_counter(), cpu_seconds(process))]
        shown = graph.call("commands/request/show", {"request": 1}, case.actor)
        marks.append((time.perf_counter(), cpu_seconds(process)))
        first = shown["changes"][0]
        page = graph.call(f"diff?from={shown['base']}&to={shown['commit']}&endpoints=true"
                          f"&type={first.get('type') or first['edge']}&exact_type=true"
                          f"&limit={PAGE_ROWS}{case.filter}", actor=case.actor)
        marks.append((time.perf_counter(), cpu_seconds(process)))
    total = sum(each["inserted"] + each["updated"] + each["deleted"] for each in shown["changes"])
    visible = graph.rows // 2 if case.actor == "restricted" else graph.rows
    if total != visible or len(page["changes"]) != (1 if case.filter else PAGE_ROWS):
        sys.exit(f"{case.name}: wrong result: {shown['changes']}, {len(page['changes'])} rows")
    return [marks[end][clock] - marks[start][clock]
            for clock in (0, 1) for start, end in ((0, 1), (1, 2), (0, 2))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--rows", type=int, default=1_000_000, help="a multiple of 1,000")
    parser.add_argument("--repetitions", type=int, default=3)
    parser.add_argument("--only", default="", help="the cases whose names contain this text")
    parser.add_argument("--directory", help="keep the graphs here, and reuse them")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = pathlib.Path(options.directory or temporary)
        folder.mkdir(exist_ok=True)
        (folder / "policy.json").write_text(json.dumps(POLICY))
        (folder / "identities.json").write_text(json.dumps({"tokens": [
            {"actor": actor, "sha256": hashlib.sha256(f"token-{actor}".encode()).hexdigest()}
            for actor in ACTORS]}))
        titles = ("totals", "page", "both", "CPU totals", "CPU page", "CPU both")
        print(f"{'median ms (target: 1,000)':28}", *(f"{title:>10}" for title in titles))
        for case in (case for case in CASES if options.only in case.name):
            graph = prepare(options, folder, case)
            runs = [measure(graph, case) for _ in range(options.repetitions)]
            medians = [statistics.median(column) for column in zip(*runs, strict=True)]
            print(f"{case.name:28}", *(f"{1000 * each:10.0f}" for each in medians), flush=True)


if __name__ == "__main__":
    main()
