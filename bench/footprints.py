#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what footprints cost an upsert, and a revert beside the merge that it undoes.

    PYTHONPATH=build/release/python python3 bench/footprints.py

A graph records its reads only while it has a second branch, so the baseline of an upsert is a graph
with one branch. Each run has new files, and each figure is a median.
"""

import argparse
import importlib
import pathlib
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import Any

braid = importlib.import_module("braid")
Figures = dict[str, float]

SCHEMA = "node Firm { name: String @key, city: String?, staff: I64? }"
KEY = "CREATE CONSTRAINT FOR (f:Firm) REQUIRE f.name IS UNIQUE"
UPSERT = "UNWIND $rows AS r MERGE (f:Firm {name: r.name}) SET f.city = r.city, f.staff = r.staff"


def firms(first: int, count: int, staff: int) -> dict[str, Any]:
    return {"rows": [{"name": f"firm {i}", "city": f"city {i % 97}", "staff": staff + i}
                     for i in range(first, first + count)]}


def new_graph(path: pathlib.Path, is_typed: bool) -> Any:
    graph = braid.init(path, SCHEMA) if is_typed else braid.connect(path)
    if not is_typed:
        graph.execute(KEY)
    return graph


def milliseconds(work: Callable[..., object], *arguments: object) -> float:
    began = time.perf_counter()
    work(*arguments)
    return (time.perf_counter() - began) * 1e3


def log_bytes(path: pathlib.Path) -> int:
    """The unused end of a segment has zeros."""
    return sum(len(each.read_bytes().rstrip(b"\0")) for each in (path / "log").iterdir())


def upserts(path: pathlib.Path, is_typed: bool, rows: int, has_branch: bool) -> Figures:
    """Half of the upserts create their rows, and half update them. The last round only matches."""
    count = max(20, 500 // rows)
    rounds = [[firms(i * rows, rows, staff) for i in range(count)] for staff in (0, 1, 1)]
    with new_graph(path, is_typed) as graph:
        graph.execute(UPSERT, firms(-1, 1, 0))
        if has_branch:
            graph.create_branch("other")
        before = log_bytes(path)
        spent = [sum(milliseconds(graph.execute, UPSERT, each) for each in batches)
                 for batches in rounds]
        return {"ms": (spent[0] + spent[1]) / (2 * count), "match ms": spent[2] / count,
                "log bytes": (log_bytes(path) - before) / (2 * count)}


def revert(path: pathlib.Path, is_typed: bool, rows: int) -> Figures:
    with new_graph(path, is_typed) as graph:
        graph.execute(UPSERT, firms(0, 20_000, 0))
        graph.create_branch("agent").execute(UPSERT, firms(20_000 - rows // 2, rows, 1))
        graph.execute(UPSERT, firms(-1, 1, 0))
        merged = milliseconds(graph.merge, "agent")
        commit = graph.log(1)[0].id
        graph.execute(UPSERT, firms(-2, 1, 0))
        return {"merge ms": merged, "revert ms": milliseconds(graph.revert, commit)}


def medians(runs: int, measure: Callable[..., Figures],
            *settings: tuple[Any, ...]) -> list[Figures]:
    """The settings take turns."""
    found: list[list[Figures]] = [[] for _ in settings]
    for _ in range(runs):
        for own, setting in zip(found, settings, strict=True):
            with tempfile.TemporaryDirectory(dir=".") as folder:
                own.append(measure(pathlib.Path(folder) / "g", *setting))
    return [{name: statistics.median(run[name] for run in own) for name in own[0]} for own in found]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=5)
    runs = parser.parse_args().runs
    for kind, is_typed in ("schemaless", False), ("typed", True):
        for rows in 1, 1_000:
            one, two = medians(runs, upserts, (is_typed, rows, False), (is_typed, rows, True))
            print(f"{kind}, upsert of {rows}:", "; ".join(
                f"{name} {one[name]:.3f} -> {two[name]:.3f} ({two[name] / one[name]:.2f})"
                for name in one))
        for rows in 10, 2_000, 20_000:
            [found] = medians(runs, revert, (is_typed, rows))
            merged, reverted = found["merge ms"], found["revert ms"]
            print(f"{kind}, {rows} rows: merge {merged:.1f} ms, revert {reverted:.1f} ms "
                  f"({reverted / merged:.1f})")


if __name__ == "__main__":
    main()
