#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the turns of agents on a schemaless graph, beside PostgreSQL with pgvector.

A turn is a text search, a vector search, a two-hop read and a transaction of seven upserts. All
systems get the same turns, from threads of this process. Their answers are checked before and after
the writes. README.md names the packages.
"""

import argparse
import concurrent.futures
import contextlib
import importlib
import multiprocessing
import pathlib
import shutil
import socket
import statistics
import sys
import tempfile
import time
from collections.abc import Sequence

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


def take_turns(client: Client, turns: list[Turn], writes: bool) -> list[list[float]]:
    """The milliseconds of each step of each turn."""
    steps = [client.search_text, client.search_vector, client.two_hops, client.write]
    times: list[list[float]] = []
    for turn in turns:
        times.append([])
        for step in steps if writes else steps[:-1]:
            began = time.perf_counter()
            step(turn)
            times[-1].append((time.perf_counter() - began) * 1000)
    return times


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

    def measure(self, name: str, clients: Sequence[Client]) -> float:
        """Returns the recall before the writes."""
        written: list[Turn] = []
        recall = self.check(clients[0], written)
        print(f"\n{name:28}{'turns/s':>10}{'client ms':>12}",
              *(f"{step + ' ms':>12}" for step in STEPS))
        for (title, count, writes), turns in zip(PHASES, self.turns, strict=True):
            began, used = time.perf_counter(), time.process_time()
            with concurrent.futures.ThreadPoolExecutor(count) as pool:
                shares = [pool.submit(take_turns, clients[i], turns[i::count], writes)
                          for i in range(count)]
            rate = len(turns) / (time.perf_counter() - began)
            by_step = zip(*(times for share in shares for times in share.result()), strict=True)
            cpu_ms = (time.process_time() - used) * 1000 / len(turns)
            print(f"{title:28}{rate:10.0f}{cpu_ms:12.2f}",
                  *(f"{statistics.median(ms):12.2f}" for ms in by_step), flush=True)
            written += turns if writes else []
        print(f"recall {recall:.4f}, and {self.check(clients[0], written):.4f} after the writes")
        return recall

    def measure_braid(self, folder: str) -> float:
        """Returns the recall."""
        path = f"{folder}/embedded"
        with braid.init(path) as graph:
            Embedded(graph).load(self.workload)
        served = shutil.copytree(path, f"{folder}/served")
        with multiprocessing.get_context("spawn").Pool(1, maxtasksperchild=1) as pool:
            firsts = [pool.apply(first_search_ms, (path, turn)) for turn in self.checked[:5]]
        print(f"first vector search of a process: {statistics.median(firsts):.0f} ms")
        with braid.open(path) as graph:
            recall = self.measure("Braid, embedded", [Embedded(graph)] * CLIENTS)
        with contextlib.ExitStack() as stack:
            port = Server(stack, self.options.braid, served).bolt
            driver = stack.enter_context(neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{port}"))
            self.measure("Braid, Bolt", [Bolt(stack.enter_context(driver.session()))
                                         for _ in range(CLIENTS)])
        return recall

    def measure_postgres(self, folder: str, recall: float) -> None:
        """Uses the narrowest vector search that reaches the recall."""
        with socket.create_server(("127.0.0.1", 0)) as probe:
            server = Postgres(self.options.postgres, folder, probe.getsockname()[1])
        server.start()
        with contextlib.ExitStack() as stack:
            stack.callback(server.run, "pg_ctl", "stop")
            clients = [Pgvector(stack.enter_context(psycopg.connect(
                host="127.0.0.1", port=server.port, user=server.user, dbname="postgres",
                autocommit=True))) for _ in range(CLIENTS)]
            clients[0].load(self.workload)
            for width in SEARCH_WIDTHS:
                for client in clients:
                    client.connection.execute(f"SET hnsw.ef_search = {width}")
                if self.recall(clients[0], []) >= recall:
                    break
            else:
                print("\nNo ef_search reaches Braid's recall; the widest is used.")
            clients[0].check_plans(self.checked[0])
            self.measure(f"PostgreSQL, ef_search {width}", clients)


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
