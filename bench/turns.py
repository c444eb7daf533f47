#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the turns of agents on a schemaless graph, beside PostgreSQL with pgvector.

A turn is a text search, a vector search, a two-hop read and a transaction of seven upserts. All
systems get the same turns. The clients of an embedded graph are threads, and each client of a
server is a process. Their answers are checked before and after the writes. README.md names the
packages.
"""

import argparse
import concurrent.futures
import contextlib
import importlib
import multiprocessing
import os
import pathlib
import shutil
import socket
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any, NamedTuple

from bolt import Server
from turn_clients import Bolt, Client, Embedded, Pgvector
from turn_workload import HITS, Turn, Workload
from work import Postgres

braid = importlib.import_module("braid")
neo4j = importlib.import_module("neo4j")
psycopg = importlib.import_module("psycopg")

CLIENTS = 8
CHECKED_TURNS = 200
SEARCH_WIDTHS = [10, 15, 20, 30, 40, 50, 60, 80, 100, 150, 200, 300, 500, 1000]
# The title, the number of clients, and whether they write.
PHASES = [("without writes", 1, False), ("one client", 1, True), ("eight clients", CLIENTS, True)]
STEPS = ["text", "vector", "two hops", "write"]
START_SECONDS = 120

Connect = Callable[[], contextlib.AbstractContextManager[Client]]


class Share(NamedTuple):
    """What one client has measured. The clock is that of the machine."""

    began: float
    ended: float
    process_seconds: float
    step_ms: list[list[float]]


@contextlib.contextmanager
def bolt_client(port: int) -> Iterator[Client]:
    with (neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{port}") as driver,
          driver.session() as session):
        driver.verify_connectivity()
        yield Bolt(session)


@contextlib.contextmanager
def postgres_client(port: int, user: str, width: int) -> Iterator[Pgvector]:
    with psycopg.connect(host="127.0.0.1", port=port, user=user, dbname="postgres",
                         autocommit=True) as connection:
        client = Pgvector(connection)
        connection.execute(f"SET hnsw.ef_search = {width}")
        yield client


def take_turns(connect: Connect, start: Any, turns: list[Turn], writes: bool) -> Share:
    with connect() as client:
        steps = [client.search_text, client.search_vector, client.two_hops, client.write]
        times: list[list[float]] = []
        start.wait(START_SECONDS)
        first, used = time.monotonic(), time.process_time()
        for turn in turns:
            times.append([])
            for step in steps if writes else steps[:-1]:
                began = time.monotonic()
                step(turn)
                times[-1].append((time.monotonic() - began) * 1000)
        return Share(first, time.monotonic(), time.process_time() - used, times)


def run_clients(connect: Connect, is_embedded: bool, parts: list[list[Turn]],
                writes: bool) -> list[Share]:
    """The clients start together, once all have connected."""
    spawn = multiprocessing.get_context("spawn")
    pool = (concurrent.futures.ThreadPoolExecutor(len(parts)) if is_embedded
            else concurrent.futures.ProcessPoolExecutor(len(parts), spawn))
    manager: Any = spawn.Manager()  # its stubs lack Barrier
    with manager, pool:
        start = manager.Barrier(len(parts))
        shares = [pool.submit(take_turns, connect, start, part, writes) for part in parts]
        return [share.result() for share in shares]


def print_phase(title: str, shares: list[Share], is_embedded: bool) -> None:
    turns = [times for share in shares for times in share.step_ms]
    seconds = max(share.ended for share in shares) - min(share.began for share in shares)
    used = [share.process_seconds for share in shares]
    cpu_ms = (max(used) if is_embedded else sum(used)) * 1000 / len(turns)
    by_step = [sorted(ms) for ms in zip(*turns, strict=True)]
    print(f"{title:28}{len(turns) / seconds:10.0f}{cpu_ms:12.2f}",
          *(f"{statistics.median(ms):12.2f}" for ms in by_step))
    for name, share in (("99th percentile", 0.99), ("slowest", 1)):
        print(f"  {name:48}", *(f"{ms[round(share * (len(ms) - 1))]:12.2f}" for ms in by_step),
              flush=True)


def first_search_ms(path: str, turn: Turn) -> float:
    with braid.open(path) as graph:
        began = time.perf_counter()
        Embedded(graph).search_vector(turn)
        return (time.perf_counter() - began) * 1000


class Comparison:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.workload = options, Workload(options.nodes)
        self.checked = self.workload.draw_turns(CHECKED_TURNS)
        self.turns = [self.workload.draw_turns(options.turns) for _ in PHASES]

    def recall(self, client: Client, written: list[Turn]) -> float:
        nearest = self.workload.nearest(self.checked, written)
        return sum(len(exact & {row[0] for row in client.search_vector(turn)})
                   for turn, exact in zip(self.checked, nearest, strict=True)) / HITS / len(nearest)

    def check(self, client: Client, written: list[Turn]) -> float:
        """Returns the recall. The systems rank text differently, so any matches are accepted."""
        for turn in self.checked:
            matches = self.workload.matches(turn, written)
            hits = {row[0] for row in client.search_text(turn)}
            assert hits <= matches and len(hits) == min(HITS, len(matches)), turn.words
            assert sorted(row[0] for row in client.two_hops(turn)) == self.workload.two_hops(turn)
        assert client.totals() == self.workload.totals(written), client.totals()
        return self.recall(client, written)

    def measure(self, name: str, connect: Connect, is_embedded: bool = False) -> float:
        """Returns the recall before the writes."""
        written: list[Turn] = []
        with connect() as client:
            recall = self.check(client, written)
        print(f"\n{name:28}{'turns/s':>10}{'client ms':>12}",
              *(f"{step + ' ms':>12}" for step in STEPS))
        for (title, count, writes), turns in zip(PHASES, self.turns, strict=True):
            parts = [turns[i::count] for i in range(count)]
            print_phase(title, run_clients(connect, is_embedded, parts, writes), is_embedded)
            written += turns if writes else []
        with connect() as client:
            print(f"recall {recall:.4f}, and {self.check(client, written):.4f} after the writes")
        return recall

    def measure_braid(self, folder: str) -> float:
        """Returns the recall."""
        path = f"{folder}/embedded"
        with braid.init(path) as graph:
            Embedded(graph).load(self.workload)
        served = shutil.copytree(path, f"{folder}/served")
        os.sync()  # the kernel would otherwise write the copy while a commit waits for the disk
        with multiprocessing.get_context("spawn").Pool(1, maxtasksperchild=1) as pool:
            firsts = [pool.apply(first_search_ms, (path, turn)) for turn in self.checked[:5]]
        print(f"first vector search of a process: {statistics.median(firsts):.0f} ms")
        with braid.open(path) as graph:
            recall = self.measure("Braid, embedded",
                                  lambda: contextlib.nullcontext(Embedded(graph)),
                                  is_embedded=True)
        with contextlib.ExitStack() as stack:
            port = Server(stack, self.options.braid, served).bolt
            self.measure("Braid, Bolt", partial(bolt_client, port))
        return recall

    def measure_postgres(self, folder: str, recall: float) -> None:
        """Uses the narrowest vector search that reaches the recall."""
        with socket.create_server(("127.0.0.1", 0)) as probe:
            server = Postgres(self.options.postgres, folder, probe.getsockname()[1])
        server.start()
        with contextlib.ExitStack() as stack:
            stack.callback(server.run, "pg_ctl", "stop")
            connect = partial(postgres_client, server.port, server.user)
            with connect(SEARCH_WIDTHS[0]) as client:
                client.load(self.workload)
            for width in SEARCH_WIDTHS:
                with connect(width) as client:
                    if self.recall(client, []) >= recall:
                        break
            else:
                print("\nNo ef_search reaches Braid's recall; the widest is used.")
            with connect(width) as client:
                client.check_plans(self.checked[0])
            self.measure(f"PostgreSQL, ef_search {width}", partial(connect, width))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--postgres", type=pathlib.Path, default=pathlib.Path(sys.prefix, "bin"),
                        help="the directory of initdb")
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--nodes", type=int, default=50_000)
    parser.add_argument("--turns", type=int, default=1_000, help="of each phase")
    options = parser.parse_args()
    if not (options.postgres / "initdb").exists():
        sys.exit(f"{options.postgres} has no initdb; see bench/README.md#turns, or pass --postgres")
    comparison = Comparison(options)
    with tempfile.TemporaryDirectory(dir=options.directory) as folder:
        comparison.measure_postgres(folder, comparison.measure_braid(folder))


if __name__ == "__main__":
    main()
