#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures blame as the history around a row grows, beside `log --node`.

    PYTHONPATH=build/release/python python3 bench/blame.py

A row's key is as old as the row, so blame reads all its versions. Each figure is a median.
"""

import importlib
import statistics
import tempfile
import time
from typing import Any

braid = importlib.import_module("braid")

SCHEMA = "node Item { name: String @key, n: I64? }"
VERSIONS = (10, 1_000)
OTHER_COMMITS = (1_000, 10_000, 100_000)


def write(graph: Any, name: str, n: int) -> None:
    graph.mutate("MERGE (i:Item {name: $name}) SET i.n = $n", {"name": name, "n": n})


def median_ms(graph: Any, operation: str, versions: int) -> float:
    times = []
    for _ in range(7):
        start = time.perf_counter()
        graph.command(operation, node=["Item", str(versions)])
        times.append(1000 * (time.perf_counter() - start))
    return statistics.median(times)


def main() -> None:
    print("other commits  versions  blame ms  log --node ms")
    for commits in OTHER_COMMITS:
        with tempfile.TemporaryDirectory() as folder, braid.init(f"{folder}/g", SCHEMA) as graph:
            for n in range(commits):
                write(graph, f"other{n}", n)
                for versions in VERSIONS:
                    if n % (commits // versions) == 0:
                        write(graph, str(versions), n)
            for versions in VERSIONS:
                print(f"{commits:13} {versions:9} {median_ms(graph, 'blame', versions):9.2f} "
                      f"{median_ms(graph, 'log', versions):14.1f}", flush=True)


if __name__ == "__main__":
    main()
