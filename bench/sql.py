#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times SQL aggregates in Braid, and in DuckDB on its own table. Needs the duckdb module."""

import argparse
import json
import re
import statistics
import subprocess
import tempfile
import time

import duckdb  # type: ignore[import]

SCHEMA = "node Person { k: I64 @key  age: I32  city: String  score: I64 }"
QUERIES = (
    "SELECT count(*), sum(score) FROM Person WHERE age > 50",
    "SELECT city, count(*), sum(score) FROM Person WHERE age > 50 GROUP BY city ORDER BY city",
)
RUNS = 10


def compare(braid: str, graph: str, database: duckdb.DuckDBPyConnection, query: str) -> None:
    theirs = []
    for _ in range(RUNS):
        start = time.perf_counter()
        expected = database.execute(query).fetchall()
        theirs.append((time.perf_counter() - start) * 1000)
    shell = subprocess.run([braid, "shell", graph, "--lang=sql"], check=True,
                           input=".format jsonl\n.timer on\n" + f"{query};\n" * RUNS, text=True,
                           capture_output=True)
    if [tuple(json.loads(line).values()) for line in shell.stdout.splitlines()] != expected * RUNS:
        raise SystemExit(f"the results differ: {query}")
    ours = [float(ms) for ms in re.findall(r"Time: ([\d.]+) ms", shell.stderr)]
    warm, baseline = statistics.median(ours[1:]), statistics.median(theirs[1:])
    print(f"{query}\n  Braid {warm:.1f} ms (first run {ours[0]:.1f} ms), "
          f"DuckDB {duckdb.__version__} {baseline:.1f} ms, ratio {warm / baseline:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("braid")
    parser.add_argument("--nodes", type=int, default=10_000_000)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        database = duckdb.connect(f"{folder}/own.duckdb")
        database.execute(f"""
            CREATE TABLE Person AS SELECT k, (hash(k) % 100)::INT AS age,
                'city ' || hash(k + 1) % 200 AS city, (hash(k + 2) % 100000)::BIGINT AS score
            FROM range({options.nodes}) t(k);
            CHECKPOINT; COPY Person TO '{folder}/Person.csv'""")
        graph = f"{folder}/g"
        for words in (["init", graph, "--schema", "-"],
                      ["load", graph, "--data", f"{folder}/Person.csv"]):
            subprocess.run([options.braid, *words], input=SCHEMA, text=True, check=True,
                           stdout=subprocess.DEVNULL)
        for query in QUERIES:
            compare(options.braid, graph, database, query)


if __name__ == "__main__":
    main()
