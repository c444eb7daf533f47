#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the Python package beside DuckDB's: rows into pandas, and a prepared key lookup.

    PYTHONPATH=build/release/python ~/.cache/braid-data-tools/bin/python bench/python.py

Both read the same rows from their own files with warm caches. Runs alternate, and each figure is a
median. DuckDB is timed with .df() and through Arrow.
"""

import argparse
import functools
import importlib
import random
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import Any

braid, duckdb, numpy, pandas = map(importlib.import_module, ["braid", "duckdb", "numpy", "pandas"])

SCHEMA = "node Person { n: I64 @key, age: I64, score: F64, name: String, city: String }"
LOOKUPS = 2000


def medians(calls: list[Callable[[], object]], runs: int) -> list[float]:
    seconds: list[list[float]] = [[] for _ in calls]
    for _ in range(runs):
        for call, taken in zip(calls, seconds, strict=True):
            start = time.perf_counter()
            call()
            taken.append(time.perf_counter() - start)
    return [statistics.median(taken) for taken in seconds]


def frames(graph: Any, duck: Any, expected: Any, runs: int) -> None:
    cypher = "MATCH (p:Person) RETURN " + ", ".join(f"p.{name} AS {name}" for name in expected)
    sql = f"SELECT {', '.join(expected)} FROM person"
    calls: list[Callable[[], Any]] = [
        lambda: graph.query(cypher).to_pandas(), lambda: duck.execute(sql).df(),
        lambda: duck.execute(sql).to_arrow_table().to_pandas()]
    for call in calls:
        assert call().sort_values("n", ignore_index=True).equals(expected)
    ours, direct, arrow = (1e3 * each for each in medians(calls, runs))
    print(f"{len(expected):,} rows to pandas ({', '.join(expected)}): Braid {ours:.1f} ms, "
          f"DuckDB {direct:.1f} ms, DuckDB through Arrow {arrow:.1f} ms")


def lookups(graph: Any, duck: Any, rows: int, runs: int) -> None:
    def run(look_up: Callable[[int], str], keys: random.Random) -> None:
        for key in keys.choices(range(rows), k=LOOKUPS):
            assert look_up(key) == f"person-{key}"

    statement = graph.prepare("MATCH (p:Person {n: $n}) RETURN p.name")
    duck.execute("PREPARE lookup AS SELECT name FROM person WHERE n = $1")
    ways: list[Callable[[int], Any]] = [
        lambda key: statement.query({"n": key}).scalar(),
        lambda key: statement.query({"n": key})[0][0],
        lambda key: duck.execute(f"EXECUTE lookup({key})").fetchone()[0]]
    taken = medians([functools.partial(run, way, random.Random(seed))
                     for seed, way in enumerate(ways)], runs)
    scalar, row, theirs = (1e6 * each / LOOKUPS for each in taken)
    print(f"prepared lookup of a random key: Braid {scalar:.1f} µs for the value and {row:.1f} µs "
          f"for a row, DuckDB {theirs:.1f} µs")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=11)
    arguments = parser.parse_args()
    rows, numbers = arguments.rows, numpy.random.default_rng(1)
    people = pandas.DataFrame({
        "n": numpy.arange(rows), "age": numbers.integers(0, 100, rows),
        "score": numbers.random(rows), "name": [f"person-{n}" for n in range(rows)],
        "city": [f"city-{n}" for n in numbers.integers(0, 1000, rows)]})
    print(f"Braid {braid.__version__}, DuckDB {duckdb.__version__}, pandas {pandas.__version__}")
    with (tempfile.TemporaryDirectory() as folder, braid.init(f"{folder}/g", SCHEMA) as graph,
          duckdb.connect(f"{folder}/d.duckdb") as duck):
        graph.load(people, "Person")
        graph.command("optimize")
        duck.execute("CREATE TABLE person AS FROM people; "
                     "ALTER TABLE person ADD PRIMARY KEY (n); CHECKPOINT")
        frames(graph, duck, people, arguments.runs)
        frames(graph, duck, people[["n", "age", "score"]], arguments.runs)
        lookups(graph, duck, rows, arguments.runs)


if __name__ == "__main__":
    main()
