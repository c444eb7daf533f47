#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures Cypher writes from Python beside SQLite: single commits, and UNWIND batches.

    PYTHONPATH=build/release/python python3 bench/writes.py

SQLite runs in WAL mode with full sync. Its edges have foreign keys and an index on each end. It, a
typed graph and a schemaless one get the same dictionaries and must end each step with the same
totals. They take turns, each run has new files, and each figure is a median.
"""

import argparse
import contextlib
import functools
import importlib
import random
import sqlite3
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

braid = importlib.import_module("braid")
Rows = list[dict[str, Any]]
Writer = Callable[[str, Rows, bool], None]
SMALL_BATCH = 1000

SCHEMA = """node Person { n: I64 @key, age: I64?, score: F64?, name: String? }
            edge Knows: Person -> Person { weight: I64? }"""
TABLES = """PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON;
    CREATE TABLE person(n INTEGER PRIMARY KEY, age, score, name);
    CREATE TABLE knows(a INTEGER REFERENCES person ON DELETE CASCADE,
                       b INTEGER REFERENCES person ON DELETE CASCADE, weight);
    CREATE INDEX outgoing ON knows(a, b); CREATE INDEX incoming ON knows(b);"""
STEPS = {
    "create nodes": ("CREATE (:Person {n: $n, age: $age, score: $score, name: $name})",
                     "INSERT INTO person VALUES ($n, $age, $score, $name)"),
    "create edges": ("MATCH (a:Person {n: $n}), (b:Person {n: $other}) "
                     "CREATE (a)-[:Knows {weight: $age}]->(b)",
                     "INSERT INTO knows VALUES ($n, $other, $age)"),
    "set": ("MATCH (a:Person {n: $other}) SET a.age = $age + 100",
            "UPDATE person SET age = $age + 100 WHERE n = $other"),
    "merge nodes": ("MERGE (a:Person {n: 2 * $n}) SET a.age = $age",
                    "INSERT INTO person(n, age) VALUES (2 * $n, $age) "
                    "ON CONFLICT DO UPDATE SET age = $age"),
    "merge edges": ("MATCH (a:Person {n: $other}), (b:Person {n: $n}) MERGE (a)-[:Knows]->(b)",
                    "INSERT INTO knows SELECT $other, $n, NULL "
                    "WHERE NOT EXISTS (SELECT 1 FROM knows WHERE a = $other AND b = $n)"),
    "delete": ("MATCH (a:Person {n: $n}) DETACH DELETE a", "DELETE FROM person WHERE n = $n"),
}
TOTALS = {
    "MATCH (a:Person) RETURN count(*), sum(a.age)": "SELECT count(*), total(age) FROM person",
    "MATCH ()-[k:Knows]->() RETURN count(*), sum(k.weight)":
        "SELECT count(*), total(weight) FROM knows",
}


def write_braid(graph: Any, cypher: str, rows: Rows, is_batch: bool) -> None:
    if is_batch:
        graph.mutate("UNWIND $rows AS row " + cypher.replace("$", "row."), {"rows": rows})
        return
    for row in rows:
        graph.mutate(cypher, row)


def write_sqlite(peer: sqlite3.Connection, sql: str, rows: Rows, is_batch: bool) -> None:
    if is_batch:
        peer.execute("BEGIN")
        peer.executemany(sql, rows)
        peer.execute("COMMIT")
        return
    for row in rows:
        peer.execute(sql, row)


@contextlib.contextmanager
def systems(arguments: argparse.Namespace) -> Iterator[tuple[list[Writer], Callable[[str], None]]]:
    """The writers of a typed graph, a schemaless one and SQLite, and a check of their totals."""
    with (tempfile.TemporaryDirectory(dir=arguments.directory) as folder,
          braid.init(f"{folder}/g", SCHEMA) as typed,
          braid.init(f"{folder}/l", "schemaless") as schemaless,
          contextlib.closing(sqlite3.connect(f"{folder}/s", isolation_level=None)) as peer):
        peer.executescript(TABLES)

        def check_totals(step: str) -> None:
            for cypher, sql in TOTALS.items():
                expected = peer.execute(sql).fetchone()
                for graph in (typed, schemaless):
                    assert tuple(graph.query(cypher)[0]) == expected, step

        yield ([functools.partial(write_braid, typed), functools.partial(write_braid, schemaless),
                functools.partial(write_sqlite, peer)], check_totals)


def texts_of(step: str) -> list[str]:
    cypher, sql = STEPS[step]
    return [cypher, cypher, sql]


def timed(arguments: argparse.Namespace, work: Callable[[], None]) -> float:
    clock: Callable[[], float] = time.process_time if arguments.cpu else time.perf_counter
    start = clock()
    work()
    return clock() - start


def measure(arguments: argparse.Namespace, count: int, is_batch: bool) -> dict[str, list[float]]:
    """The seconds of the typed graph, the schemaless one and SQLite for each step."""
    rows = [{"n": n, "other": (n * 7919 + 1) % count, "age": n % 90, "score": n / 7,
             "name": f"person-{n}"} for n in range(count)]
    seconds: dict[str, list[list[float]]] = {name: [[], [], []] for name in STEPS}
    for _ in range(arguments.runs):
        with systems(arguments) as (writers, check_totals):
            for name, runs in seconds.items():
                for write, text, taken in zip(writers, texts_of(name), runs, strict=True):
                    taken.append(timed(arguments, functools.partial(write, text, rows, is_batch)))
                check_totals(name)
    return {name: [statistics.median(taken) for taken in runs] for name, runs in seconds.items()}


def measure_small_batches(arguments: argparse.Namespace) -> list[float]:
    """The median seconds for updating random nodes of a loaded table, in the order of measure()."""
    chance = random.Random(1)
    nodes = [{"n": n, "age": n % 90, "score": n / 7, "name": f"person-{n}"}
             for n in range(arguments.rows)]
    seconds: list[list[float]] = [[], [], []]
    with systems(arguments) as (writers, check_totals):
        for write, text in zip(writers, texts_of("create nodes"), strict=True):
            write(text, nodes, True)
        for age in range(10 * arguments.runs):
            rows = [{"other": chance.randrange(len(nodes)), "age": age} for _ in range(SMALL_BATCH)]
            for write, text, taken in zip(writers, texts_of("set"), seconds, strict=True):
                taken.append(timed(arguments, functools.partial(write, text, rows, True)))
        check_totals("small batches")
    return [statistics.median(taken) for taken in seconds]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--commits", type=int, default=2000)
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--cpu", action="store_true", help="measure CPU time, not elapsed time")
    parser.add_argument("--directory", default=".", help="a directory on the disk to measure")
    arguments = parser.parse_args()
    commits, rows = arguments.commits, arguments.rows
    print(f"Braid {braid.__version__}, SQLite {sqlite3.sqlite_version}")
    if commits:
        for name, (ours, untyped, theirs) in measure(arguments, commits, is_batch=False).items():
            print(f"{name}, commits a second: Braid {commits / ours:,.0f}, "
                  f"schemaless {commits / untyped:,.0f} ({untyped / ours:.1f} times the time), "
                  f"SQLite {commits / theirs:,.0f}")
    if rows:
        for name, (ours, untyped, theirs) in measure(arguments, rows, is_batch=True).items():
            print(f"{name}, {rows:,} rows in one commit: Braid {ours:.3f} s, "
                  f"schemaless {untyped:.3f} s ({untyped / ours:.1f} times), SQLite {theirs:.3f} s")
        ours, untyped, theirs = (1000 * each for each in measure_small_batches(arguments))
        print(f"set, {SMALL_BATCH:,} random rows of {rows:,}: Braid {ours:.1f} ms, "
              f"schemaless {untyped:.1f} ms, SQLite {theirs:.1f} ms")


if __name__ == "__main__":
    main()
