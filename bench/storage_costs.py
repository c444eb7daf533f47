#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what operations on a graph in S3 cost, through a proxy that delays each request.

    bench/storage_costs.py build/release/bin/braid
"""

import argparse
import contextlib
import functools
import os
import statistics
import sys
import time
from collections.abc import Callable

from storage_workload import (
    DEFAULT_LEASE_MS,
    PACKED_COMMITS,
    PACKING_ROUNDS_MAX,
    Documents,
    Graph,
    Site,
    Traffic,
    bolt_read,
    expect,
    repeating,
)

COMMANDS = 20
SMALL_NODES = 2000
BOLT_READS = 30
IDLE_SECONDS = 10

Result = tuple[str, Traffic]


def megabytes(count: float) -> str:
    return f"{count / 1e6:.{2 if count < 10e6 else 0}f} MB"


def summary(traffic: Traffic) -> Result:
    return (f"{len(traffic.requests):,} requests in {traffic.round_trips} round trips, "
            f"{megabytes(traffic.down)}, {traffic.seconds:.2f} s"), traffic


class Column:
    """The measurements of one kind of graph. A graph is prepared when it is first needed."""

    def __init__(self, site: Site, is_typed: bool, options: argparse.Namespace) -> None:
        self.site, self.is_typed, self.options = site, is_typed, options
        self.key = options.nodes // 3

    @functools.cached_property
    def graph(self) -> Graph:
        graph = Graph(self.site, self.is_typed, Documents(self.options.nodes))
        graph.run_short_writers(self.options.commits, COMMANDS)
        return graph

    def cold_open(self) -> Result:
        return summary(self.graph.cold_open())

    def lookup(self) -> Result:
        return summary(self.graph.first_read(*self.graph.documents.by_key(self.key)))

    def two_hops(self) -> Result:
        return summary(self.graph.first_read(*self.graph.documents.two_hops(self.key)))

    def cleanup(self) -> Result:
        traffic = self.graph.cleanup_after_updates(self.options.updates)
        files = {request.target.partition("?")[0] for request in traffic.requests
                 if request.method == "PUT" and "/objects/fragments/" in request.target}
        return (f"{megabytes(traffic.up)} up, {megabytes(traffic.down)} down, "
                f"{len(files)} new data files"), traffic

    def backup(self) -> Result:
        traffic = self.graph.unchanged_backup()
        return f"{megabytes(traffic.down)} down, {len(traffic.requests)} requests", traffic

    def packing(self) -> Result:
        graph = Graph(self.site, self.is_typed, Documents(0))
        query, rows = graph.load_unique_values(self.options.unique_values)
        with graph.writer_and_reader(DEFAULT_LEASE_MS) as (writer, reader):
            def read() -> float:
                began = time.monotonic()
                expect(reader.rows(query), rows)
                return time.monotonic() - began

            def read_across_packing() -> None:
                with repeating(lambda: across.append(read())):
                    packed.append(graph.packs_on(writer))
                    time.sleep(1)
                across.append(read())

            before: list[float] = []
            across: list[float] = []
            packed: list[bool] = []
            read()
            self.site.measure(lambda: before.extend(read() for _ in range(10)))
            while not any(packed):
                if len(packed) == PACKING_ROUNDS_MAX:
                    raise AssertionError("the log was not packed")
                graph.commit_on(writer, PACKED_COMMITS)
                read()
                across.clear()
                traffic = self.site.measure(read_across_packing)
        return (f"Slowest read {max(across) * 1000:.0f} ms (usually {max(before) * 1000:.0f} ms), "
                f"{megabytes(traffic.down)}"), traffic

    def bolt(self) -> Result:
        graph = Graph(self.site, self.is_typed, Documents(SMALL_NODES))
        query, rows = graph.documents.by_key(5)
        with graph.three_servers("--bolt", "0") as servers:
            def read_among_writes() -> None:
                with repeating(lambda: graph.commit_on(servers[0], 1)):
                    for number in range(BOLT_READS * len(servers)):
                        server = servers[number % len(servers)]
                        times = on_writer if server is servers[0] else on_readers
                        times.append(bolt_read(server, query, rows))

            on_writer: list[float] = []
            on_readers: list[float] = []
            for server in servers:
                bolt_read(server, query, rows)
            traffic = self.site.measure(read_among_writes)
        return (f"{statistics.median(on_readers) * 1000:.0f} ms on a reader, "
                f"{statistics.median(on_writer) * 1000:.0f} ms on the writer"), traffic

    def idle(self) -> Result:
        graph = Graph(self.site, self.is_typed, Documents(SMALL_NODES))
        traffic = graph.idle_servers(IDLE_SECONDS)
        return f"{len(traffic.requests) / traffic.seconds:.1f} requests a second", traffic


# In this order, because the cleanup changes the graph that the writers left.
ROWS: dict[str, tuple[str, Callable[[Column], Result]]] = {
    "open": ("Cold open, as the writer left it", Column.cold_open),
    "lookup": ("First lookup of one integer", Column.lookup),
    "hops": ("First two-hop read", Column.two_hops),
    "cleanup": ("Cleanup after {updates:,} updated rows", Column.cleanup),
    "backup": ("A backup with no change", Column.backup),
    "packing": ("A reader across a packing ({unique_values:,} unique values)", Column.packing),
    "bolt": (f"Bolt reads among writes ({SMALL_NODES:,} nodes)", Column.bolt),
    "idle": ("Three idle servers", Column.idle),
}
KINDS = ["schemaless", "typed"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("braid", help="the program")
    parser.add_argument("--nodes", type=int, default=200_000)
    parser.add_argument("--commits", type=int, default=10_000)
    parser.add_argument("--updates", type=int, default=20)
    parser.add_argument("--unique-values", type=int, default=1_000_000)
    parser.add_argument("--delay-ms", type=float, default=30)
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    parser.add_argument("--graphs", nargs="+", choices=KINDS, default=KINDS)
    parser.add_argument("--trace", action="store_true", help="list the requests on standard error")
    parser.add_argument("--waves", action="store_true",
                        help="hold requests and release them together, for a busy machine")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        site = Site(stack, options.braid, dict(os.environ), delay_seconds=options.delay_ms / 1000,
                    in_waves=options.waves)
        columns = {kind: Column(site, kind == "typed", options) for kind in options.graphs}
        print(f"| {options.nodes:,} nodes and {options.commits:,} commits, at "
              f"{options.delay_ms:g} ms a request | {' | '.join(map(str.title, columns))} |")
        print("|---" * (len(columns) + 1) + "|", flush=True)
        for name in filter(options.rows.__contains__, ROWS):
            title, measure = ROWS[name]
            cells = [title.format_map(vars(options))]
            for kind, column in columns.items():
                text, traffic = measure(column)
                cells.append(text)
                if options.trace:
                    print(f"{name}, {kind}: {traffic}\n{traffic.trace()}", file=sys.stderr)
            print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
