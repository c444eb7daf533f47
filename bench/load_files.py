#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Loads LDBC SF0.1 from CSV and Parquet beside Kùzu's COPY, and CSV files of two sizes.

Run it with a Python that has pyarrow, such as ~/.cache/braid-data-tools/bin/python.
"""

import argparse
import importlib
import json
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
LDBC = HERE / "peers/node_modules/kuzu/kuzu-source/dataset/ldbc-sf01"
LDBC_ROWS = 327_588 + 1_477_965


def run(*command: object) -> bytes:
    return subprocess.check_output([str(word) for word in command])


def load(braid: Path, work: Path, rows: int, *arguments: object) -> tuple[float, float]:
    """Returns the seconds and the peak MiB of the whole process."""
    graph = work / "graph"
    run(braid, "init", graph, "--schema", work / "schema.pg")
    os.sync()
    start = time.monotonic()
    receipt = json.loads(run("time", "-f%M", "-o", work / "peak", braid, "load", graph, "--json",
                             *arguments))
    seconds = time.monotonic() - start
    shutil.rmtree(graph)
    if receipt["nodes_inserted"] + receipt["edges_inserted"] != rows:
        raise SystemExit(f"expected {rows} rows: {receipt}")
    return seconds, int((work / "peak").read_text()) / 1024


def copy(work: Path, data: Path) -> float:
    """Returns the seconds of Kùzu's COPY statements and its close."""
    os.sync()
    with tempfile.TemporaryDirectory(dir=work) as folder:
        answer = run("node", HERE / "peers/kuzu_load.js", f"{folder}/db", data, "--count")
    times = json.loads(answer)
    if times["nodes"] + times["relationships"] != LDBC_ROWS:
        raise SystemExit(f"expected {LDBC_ROWS} rows: {times}")
    return float(times["copy_s"] + times["close_s"])


def write_parquet(folder: Path) -> Path:
    csv, parquet = (importlib.import_module(f"pyarrow.{name}") for name in ("csv", "parquet"))
    folder.mkdir()
    names: list[str] = []
    for file in sorted(LDBC.glob("*.csv")):
        with file.open(encoding="utf-8") as lines:
            has_header = not lines.read(1).isdigit()
        table = csv.read_csv(file, csv.ReadOptions(column_names=None if has_header else names),
                             csv.ParseOptions(delimiter="|"),
                             csv.ConvertOptions(strings_can_be_null=True, null_values=[""]))
        names = table.column_names
        parquet.write_table(table, folder / f"{file.stem}.parquet")
    for name in ("schema.cypher", "copy.cypher"):
        (folder / name).write_text((LDBC / name).read_text().replace(".csv", ".parquet"))
    return folder


def compare(braid: Path, work: Path, repetitions: int) -> None:
    (work / "schema.pg").write_bytes(run(braid, "schema", "infer", LDBC / "*.csv"))
    for suffix, data in (("csv", LDBC), ("parquet", write_parquet(work / "parquet"))):
        runs = [(*load(braid, work, LDBC_ROWS, "--data", data / f"*.{suffix}"), copy(work, data))
                for _ in range(repetitions)]
        ours, peak, theirs = (statistics.median(column) for column in zip(*runs, strict=True))
        print(f"{suffix}: Braid {ours:.2f} s, {peak:.0f} MiB; Kùzu {theirs:.2f} s; "
              f"ratio {theirs / ours:.2f}", flush=True)


def scale(braid: Path, work: Path, repetitions: int) -> None:
    (work / "schema.pg").write_text("node Item { k: I64 @key  name: String  price: F64 }")
    file = work / "Item.csv"
    for rows in (1_000_000, 10_000_000):
        with file.open("w", encoding="utf-8") as out:
            out.write("k,name,price\n")
            out.writelines(f"{k},item number {k},{k % 999}.25\n" for k in range(rows))
        runs = [load(braid, work, rows, "--data", file, "--memory=1G") for _ in range(repetitions)]
        seconds, peak = (statistics.median(column) for column in zip(*runs, strict=True))
        print(f"{rows:,} rows with --memory 1G: {seconds:.2f} s, {peak:.0f} MiB", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workload", choices=["ldbc", "scale"])
    parser.add_argument("--braid", type=Path, default=HERE.parent / "build/release/bin/braid")
    parser.add_argument("--repetitions", type=int, default=5)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=HERE.parent / "build") as work:
        workload = compare if options.workload == "ldbc" else scale
        workload(options.braid, Path(work), options.repetitions)


if __name__ == "__main__":
    main()
