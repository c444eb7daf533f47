#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Counts the requests that servers send to a back end, and the resources of an idle graph.

    tests/storage/remote/services.py -- bench/storage_requests.py build/release/bin/braid
"""

import contextlib
import http.client
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

# So long that no renewal or poll falls into a measurement.
QUIET_LEASE_MS = 3_600_000
IDLE_SECONDS = 10
IDLE_GRAPHS = 6

Rows = list[tuple[Any, ...]]


def rows_of(result: Any) -> Rows:
    return [tuple(row.values()) for row in result["rows"]]


class Server:
    def __init__(self, address: str, pid: int, bolt: str | None = None) -> None:
        self.address, self.pid, self.bolt = address, pid, bolt
        self.inserted = 0

    def call(self, path: str, body: object = None) -> Any:
        with contextlib.closing(http.client.HTTPConnection(self.address)) as connection:
            connection.request("POST" if body is not None else "GET",
                               path if path.startswith("/") else f"/graphs/g0/{path}",
                               None if body is None else json.dumps(body))
            response = connection.getresponse()
            answer = json.load(response)
        if response.status != 200:
            raise RuntimeError(f"{path}: {answer}")
        return answer

    def counts(self) -> Counter[str]:
        return Counter(self.call("/readyz")["storage_requests"])

    def cost(self, action: Callable[[], object]) -> Counter[str]:
        before = self.counts()
        action()
        return self.counts() - before

    def insert(self, types: int = 1, branch: str = "main") -> None:
        """One commit, with a row for each of the first types."""
        self.inserted += 1
        nodes = ", ".join(f"(:T{number} {{n: $n}})" for number in range(types))
        self.call("mutate", {"lang": "cypher", "query": f"CREATE {nodes}", "branch": branch,
                             "params": {"n": -self.inserted}})

    def read(self) -> None:
        self.call("query", {"lang": "cypher", "query": "MATCH (t:T0) RETURN sum(t.n)"})

    def rows(self, query: str) -> Rows:
        return rows_of(self.call("query", {"lang": "cypher", "query": query}))

    def resources(self) -> Counter[str]:
        process = pathlib.Path(f"/proc/{self.pid}")
        status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
        files = list((process / "fd").iterdir())
        return Counter(threads=int(status["Threads"]), kib=int(status["RssAnon"].split()[0]),
                       files=len(files), sockets=sum(file.is_socket() for file in files))


class Program:
    def __init__(self, binary: str, environment: dict[str, str]) -> None:
        self.binary, self.environment = binary, environment

    def create(self, url: str, types: int = 1) -> str:
        schema = "".join(f"node T{number} {{ n: I64 @key }}\n" for number in range(types))
        with tempfile.TemporaryDirectory() as cache:
            subprocess.run([self.binary, "init", url, "--schema", "-"], input=schema, text=True,
                           env=self.environment | {"BRAID_CACHE_DIR": cache},
                           stdout=subprocess.DEVNULL, check=True)
        return url

    def run(self, *words: str, data: str = "") -> Any:
        """The JSON result of a command."""
        done = subprocess.run([self.binary, *words, "--json"], input=data, text=True,
                              env=self.environment, capture_output=True, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"{words}: status {done.returncode}: {done.stderr}")
        return json.loads(done.stdout)

    @contextlib.contextmanager
    def shell(self, url: str) -> Iterator[Callable[[str], Rows]]:
        """Opens a graph for reading, and yields a function that runs a query."""
        with subprocess.Popen([self.binary, "shell", url, "--json"], env=self.environment,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            def rows(query: str) -> Rows:
                assert process.stdin and process.stdout
                print(f"{query};", file=process.stdin, flush=True)
                if not (line := process.stdout.readline()):
                    raise RuntimeError(f"{query}: the shell ended with status {process.wait()}")
                return rows_of(json.loads(line))

            rows("RETURN 1")
            yield rows

    @contextlib.contextmanager
    def serve(self, urls: list[str], lease_ms: int = QUIET_LEASE_MS,
              options: tuple[str, ...] = ()) -> Iterator[Server]:
        """With an empty cache."""
        graphs = [f"g{number}={url}" for number, url in enumerate(urls)]
        with tempfile.TemporaryDirectory() as cache, subprocess.Popen(
                [self.binary, "serve", *graphs, "--listen", "127.0.0.1:0", "--json", *options],
                env=self.environment | {"BRAID_CACHE_DIR": cache, "BRAID_LEASE_MS": str(lease_ms)},
                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
            try:
                assert process.stdout
                started = json.loads(process.stdout.readline())
                yield Server(started["url"].partition("//")[2], process.pid, started.get("bolt"))
            finally:
                process.terminate()


def show(name: str, counts: Counter[str], divisor: int = 1) -> None:
    parts = [f"{count / divisor:.4g} {kind}" for kind, count in sorted(counts.items())]
    print(f"{name}: {', '.join(parts) or 'none'}", flush=True)


def count_operations(program: Program, url: str) -> None:
    rows = "".join(json.dumps({"type": "T0", "data": {"n": n}}) + "\n" for n in range(20_000))
    with program.serve([url]) as writer, program.serve([url]) as reader:
        steps: list[tuple[str, Server, Callable[[], object]]] = [
            ("an actor's first commit", writer, writer.insert),
            ("commit to 10 types", writer, lambda: writer.insert(10)),
            ("query on the writer", writer, writer.read),
            ("first query on a reader", reader, reader.read),
            ("query on a reader, no new commit", reader, reader.read),
            ("commit", writer, writer.insert),
            ("query on a reader, one new commit", reader, reader.read),
            ("create a branch", writer, lambda: writer.call("branches", {"name": "b"})),
            ("commit to the branch", writer, lambda: writer.insert(branch="b")),
            ("merge", writer, lambda: writer.call("branches/merge", {"source": "b"})),
            ("load 20,000 rows", writer, lambda: writer.call("load", {"data": rows})),
            ("optimize --checkpoint", writer,
             lambda: writer.call("commands/optimize", {"checkpoint": True})),
            ("query on a reader after that", reader, reader.read),
            ("cleanup --keep 1", writer,
             lambda: writer.call("commands/cleanup", {"keep": 1, "yes": True}))]
        for name, server, action in steps:
            time.sleep(0.3)  # for the background work of the previous step
            show(name, server.cost(action))
        with program.serve([url]) as cold:
            show("start a reader", cold.counts())
    with program.serve([url]) as cold:
        show("start the writer", cold.counts())


def count_idle(program: Program, urls: list[str]) -> None:
    with program.serve(urls[:1], 3000) as writer, program.serve(urls[:1], 3000) as reader:
        time.sleep(2)
        base = {"writer": writer.resources(), "reader": reader.resources()}
    with program.serve(urls, 3000) as writer, program.serve(urls, 3000) as reader:
        for role, server in (("writer", writer), ("reader", reader)):
            show(f"idle {role}, per graph and second",
                 server.cost(lambda: time.sleep(IDLE_SECONDS)), IDLE_SECONDS * len(urls))
            time.sleep(0.3)
            show(f"idle {role}, each further graph", server.resources() - base[role], len(urls) - 1)


def main() -> None:
    prefixes = [os.environ.get(name, "") for name in ("BRAID_TEST_POSTGRES", "BRAID_TEST_S3")]
    if len(sys.argv) != 2 or not any(prefixes):
        sys.exit(__doc__)
    program = Program(sys.argv[1], dict(os.environ))
    for prefix in filter(None, prefixes):
        count_operations(program, program.create(f"{prefix}operations", types=10))
        count_idle(program, [program.create(f"{prefix}idle{n}") for n in range(IDLE_GRAPHS)])


if __name__ == "__main__":
    main()
