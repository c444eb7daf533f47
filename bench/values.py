#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures strings, dates and large results beside DuckDB, and checks that the answers are equal.

    PYTHONPATH=build/release/python ~/.cache/braid-data-tools/bin/python bench/values.py

Both read the same rows with warm caches. DuckDB has them compressed in a file and plain in memory,
and the faster counts. Runs alternate, and each figure is a median. Results are fetched through
Arrow, except where the name says "to Python".
"""

import argparse
import functools
import importlib
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import Any

braid, duckdb, numpy, pyarrow = map(importlib.import_module,
                                    ["braid", "duckdb", "numpy", "pyarrow"])

SCHEMA = """node Person { n: I64 @key, age: I64, name: String, city: String, nick: String?,
                          bio: String, born: Date, seen: DateTime }"""
AGE_GROUP = "CASE WHEN p.age < 18 THEN 'child' WHEN p.age < 65 THEN 'adult' ELSE 'senior' END"


def returns(cypher: str, sql: str = "", rest: str = "") -> tuple[str, str]:
    return f"RETURN {cypher} {rest}", f"SELECT {sql or cypher} FROM p {rest}"


def counts(cypher: str, sql: str = "") -> tuple[str, str]:
    return f"WHERE {cypher} RETURN count(*)", f"SELECT count(*) FROM p WHERE {sql or cypher}"


def groups(cypher: str, sql: str = "") -> tuple[str, str]:
    return f"RETURN {cypher}, count(*)", f"SELECT {sql or cypher}, count(*) FROM p GROUP BY ALL"


QUERIES = {
    "equal": counts("p.city = 'city-7'"),
    "starts with": counts("p.name STARTS WITH 'Ka'", "starts_with(name, 'Ka')"),
    "contains": counts("p.bio CONTAINS 'kalo'", "contains(bio, 'kalo')"),
    "lower, contains": counts("toLower(p.name) CONTAINS 'kalo'", "contains(lower(name), 'kalo')"),
    "regular expression": counts("p.name =~ 'K.*lo'", "regexp_full_match(name, 'K.*lo')"),
    "in": counts("p.city IN ['city-1', 'city-22', 'city-333']"),
    "size": returns("sum(size(p.bio))", "sum(length(bio))"),
    "upper": returns("max(upper(p.name))"),
    "trim": returns("max(trim(p.name))"),
    "replace": returns("max(replace(p.name, 'ka', 'c'))"),
    "split": returns("max(split(p.name, ' ')[1])", "max(split(name, ' ')[2])"),
    "concatenation": returns("max(p.name + ', ' + p.city)", "max(name || ', ' || city)"),
    "number to string": returns("max(toString(p.n))", "max(n::VARCHAR)"),
    "coalesce": returns("min(coalesce(p.nick, p.name))"),
    "group by case": groups(AGE_GROUP),
    "group by string": groups("p.city"),
    "group by substring": groups("substring(p.name, 0, 3)", "substring(name, 1, 3)"),
    "count distinct": returns("count(DISTINCT p.name)"),
    "sort": returns("p.name", rest="ORDER BY p.name"),
    "sort by two": returns("p.city, p.name", rest="ORDER BY p.city, p.name"),
    "top ten": returns("p.name", rest="ORDER BY p.name DESC LIMIT 10"),
    "compare dates": counts("p.born + duration('P30D') < date('1990-01-01')",
                            "born + 30 < DATE '1990-01-01'"),
    "group by year": groups("p.born.year", "year(born)"),
    "group by month": groups("p.seen.year, p.seen.month", "year(seen), month(seen)"),
    "group by hour": groups("p.seen.hour", "hour(seen)"),
    "truncate to month": groups("date.truncate('month', p.seen)",
                                "date_trunc('month', seen)::DATE"),
    "month as text": groups("left(toString(p.born), 7)", "left(born::VARCHAR, 7)"),
    "columns": returns("p.n, p.name, p.bio, p.born"),
    "columns to Python": returns("p.n, p.name, p.bio, p.born"),
    "nodes to Python": returns("p"),
}


def people(rows: int) -> Any:
    numbers = numpy.random.default_rng(1)
    syllables = [first + second for first in "bdklmnrst" for second in "aeio"]
    words = numpy.array(["".join(numbers.choice(syllables, numbers.integers(2, 5)))
                         for _ in range(5000)], dtype=object)

    def phrases(length: int) -> list[str]:
        return [" ".join(each) for each in numbers.choice(words, (rows, length)).tolist()]

    return pyarrow.table({
        "n": numpy.arange(rows), "age": numbers.integers(0, 100, rows),
        "name": [each.title() for each in phrases(2)],
        "city": [f"city-{n}" for n in numbers.integers(0, 1000, rows)],
        "nick": pyarrow.array(phrases(1), mask=numbers.random(rows) < 0.5), "bio": phrases(10),
        "born": numbers.integers(-7000, 14_000, rows).astype("datetime64[D]"),
        "seen": numbers.integers(14 * 10**11, 17 * 10**11, rows).astype("datetime64[ms]")})


def comparable(result: Any, is_ordered: bool) -> list[Any]:
    if not isinstance(result, list):
        result = list(zip(*(column.to_pylist() for column in result.columns), strict=True))
    elif not isinstance(result[0][0], int):
        members = [getattr(node, "properties", node) for node, in result]
        result = [({"nick": None} | each | {"seen": each["seen"].replace(tzinfo=None)})
                  for each in members]
        return sorted(result, key=lambda each: int(each["n"]))
    return list(result) if is_ordered else sorted(result)


def measure(name: str, graph: Any, ducks: list[Any], arguments: argparse.Namespace) -> float:
    clock = time.process_time if arguments.cpu else time.perf_counter
    rest, sql = QUERIES[name]
    to_python = name.endswith("to Python")

    def ask_braid() -> Any:
        rows = graph.query(f"MATCH (p:Person) {rest}")
        return list(rows) if to_python else rows.to_arrow()

    def ask_duckdb(duck: Any) -> Any:
        rows = duck.execute(sql)
        return rows.fetchall() if to_python else rows.to_arrow_table()

    calls: list[Callable[[], Any]] = [ask_braid]
    calls += [functools.partial(ask_duckdb, duck) for duck in ducks]
    assert comparable(calls[0](), "ORDER" in sql) == comparable(calls[1](), "ORDER" in sql), name
    seconds: list[list[float]] = [[] for _ in calls]
    for _ in range(arguments.runs):
        for call, taken in zip(calls, seconds, strict=True):
            start = clock()
            call()
            taken.append(clock() - start)
    ours, *others = (1e3 * statistics.median(taken) for taken in seconds)
    theirs = min(others)
    print(f"| {name} | {ours:.1f} | {theirs:.1f} | {ours / theirs:.2f} |", flush=True)
    return ours / theirs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--cpu", action="store_true", help="measure processor time")
    arguments = parser.parse_args()
    table = people(arguments.rows)
    print(f"Braid {braid.__version__}, DuckDB {duckdb.__version__}, {arguments.rows:,} rows\n")
    print("| Query | Braid, ms | DuckDB, ms | Ratio |\n|---|---|---|---|")
    with (tempfile.TemporaryDirectory() as folder, braid.init(f"{folder}/g", SCHEMA) as graph,
          duckdb.connect(f"{folder}/d.duckdb") as on_disk, duckdb.connect() as in_memory):
        graph.load(table, "Person")
        for duck in (on_disk, in_memory):
            duck.register("people", table)
            duck.execute("CREATE TABLE p AS SELECT * REPLACE (seen::TIMESTAMP AS seen) FROM people")
        on_disk.execute("CHECKPOINT")
        ratios = [measure(name, graph, [on_disk, in_memory], arguments) for name in QUERIES]
    print(f"| geometric mean | | | {statistics.geometric_mean(ratios):.2f} |")


if __name__ == "__main__":
    main()
