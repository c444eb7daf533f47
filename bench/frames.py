#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Loads a frame of a million rows from Python.

The baseline is not a frame: it is Kùzu's COPY of the same rows from an uncompressed Parquet file in
the page cache, through its npm package (bench/peers).

Each load runs in a new process. Its memory is the growth of the resident set at its peak, after
the frame has been made and a small load has warmed the libraries up.
"""

import argparse
import ctypes
import importlib
import json
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from typing import Any

SCHEMA = """node Person { id: I64 @key, name: String, city: String, age: I64, score: F64 }
            edge Knows: Person -> Person { since: I64, weight: F64 }"""
KUZU_SCHEMA = """CREATE NODE TABLE Person (id INT64 PRIMARY KEY, name STRING, city STRING,
                                           age INT64, score DOUBLE);
                 CREATE REL TABLE Knows (FROM Person TO Person, since INT64, weight DOUBLE)"""
COUNTS = {"Person": "MATCH (p:Person) RETURN count(*)",
          "Knows": "MATCH ()-[:Knows]->() RETURN count(*)"}
EDGES_PER_NODE = 10
KUZU_GROUP_ROWS = 131_072
"""The size of its node groups. Its threads divide a file by row groups."""
MEGABYTE = 1e6


def make_frame(library: str, table: str, rows: int) -> tuple[Any, int]:
    """Also returns its size, as its library reports it."""
    random = importlib.import_module("numpy").random.default_rng(1)
    if table == "Person":
        ids = random.permutation(rows)
        columns = {"id": ids, "name": [f"person number {n}" for n in ids.tolist()],
                   "city": [f"city {n % 1000}" for n in ids.tolist()],
                   "age": random.integers(100, size=rows), "score": random.random(rows)}
    else:
        source, target = random.integers(rows // EDGES_PER_NODE, size=(2, rows))
        columns = {"from": source, "to": target, "since": random.integers(1990, 2030, size=rows),
                   "weight": random.random(rows)}
    arrow = importlib.import_module("pyarrow").table(columns)
    if library == "pandas":
        frame = arrow.to_pandas()
        return frame, int(frame.memory_usage(deep=True).sum())
    if library == "polars":
        frame = importlib.import_module("polars").from_arrow(arrow)
        return frame, frame.estimated_size()
    return arrow, arrow.nbytes


def measure_kuzu(table: str, rows: int, folder: str) -> dict[str, float]:
    statements = KUZU_SCHEMA.split(";")
    for name, count in ({"Person": rows // EDGES_PER_NODE} | {table: rows}).items():
        frame, size = make_frame("pyarrow", name, count)
        importlib.import_module("pyarrow.parquet").write_table(
            frame, f"{folder}/{name}.parquet", compression="none", use_dictionary=False,
            row_group_size=KUZU_GROUP_ROWS)
        statements.append(f"COPY {name} FROM '{folder}/{name}.parquet'")
    script = pathlib.Path(__file__).parent / "peers/kuzu_parquet.js"
    output = subprocess.check_output(
        ["node", script, f"{folder}/graph", COUNTS[table], *statements])
    return {**json.loads(output), "frame": size}


def status_bytes(name: str) -> int:
    status = pathlib.Path("/proc/self/status").read_text()
    return int(re.findall(rf"{name}:\s*(\d+)", status)[0]) * 1024


def measure(system: str, library: str, table: str, rows: int, folder: str) -> dict[str, float]:
    if system == "kuzu":
        return measure_kuzu(table, rows, folder)
    braid, schema = importlib.import_module("braid"), SCHEMA if system == "typed" else None
    with braid.init(f"{folder}/warm", schema) as warm:
        warm.load(make_frame(library, "Person", 100)[0], "Person")
    graph = braid.init(f"{folder}/graph", schema)
    if table == "Knows":
        graph.load(make_frame(library, "Person", rows // EDGES_PER_NODE)[0], "Person")
    frame, size = make_frame(library, table, rows)
    importlib.import_module("pyarrow").default_memory_pool().release_unused()
    ctypes.CDLL(None).malloc_trim(0)
    pathlib.Path("/proc/self/clear_refs").write_text("5")  # resets the peak
    resident, wall, cpu = status_bytes("VmRSS"), time.perf_counter(), time.process_time()
    graph.load(frame, table)
    figures = {"wall": time.perf_counter() - wall, "cpu": time.process_time() - cpu,
               "memory": status_bytes("VmHWM") - resident, "frame": size}
    return {**figures, "rows": graph.query(COUNTS[table]).scalar()}


def report(system: str, library: str, table: str, options: argparse.Namespace) -> None:
    runs = []
    for _ in range(options.runs):
        with tempfile.TemporaryDirectory(dir=options.directory) as folder:
            runs.append(json.loads(subprocess.check_output([
                sys.executable, __file__, "--rows", str(options.rows), "--directory", folder,
                "--one", system, library, table])))
    if any(run["rows"] != options.rows for run in runs):
        sys.exit(f"{system} has not loaded {options.rows} rows")
    wall, cpu, memory, frame = (statistics.median(run[name] for run in runs)
                                for name in ("wall", "cpu", "memory", "frame"))
    print(f"{table:7} {library:8} {system:11} {wall:6.2f} {cpu:6.2f} {frame / MEGABYTE:9.0f} "
          f"{memory / MEGABYTE:8.0f} {memory / frame:11.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=5, help="the median is reported")
    parser.add_argument("--directory", help="for the graphs; the default is the temporary one")
    for name, choices in [("systems", ["typed", "schemaless", "kuzu"]), ("tables", list(COUNTS)),
                          ("libraries", ["pandas", "polars", "pyarrow"])]:
        parser.add_argument(f"--{name}", nargs="+", choices=choices, default=choices)
    parser.add_argument("--one", nargs=3, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.one:
        system, library, table = options.one
        print(json.dumps(measure(system, library, table, options.rows, options.directory)))
        return
    print("rows    library  system      wall s  CPU s  frame MB  load MB  load/frame")
    for table in options.tables:
        for system in options.systems:
            for library in ["Parquet"] if system == "kuzu" else options.libraries:
                report(system, library, table, options)


if __name__ == "__main__":
    main()
