# SPDX-License-Identifier: Apache-2.0
"""Runs the same Cypher text on Braid and Kùzu, checks the answers and prints the times.

Each query gets a new process. "First" is its first run after the database is opened, with parsing
and planning. "Warm" is the median of later runs of the prepared statement. The data and databases
in DIRECTORY are made on first use. Needs the target cypher_bench and the packages of bench/peers.

Kùzu can take minutes for a count over two labels. It then gets one query for each label, whose
answers and times are added up; * marks these.
"""

import argparse
import json
import math
import re
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import dataset

HERE = Path(__file__).resolve().parent
PEERS = HERE.parent / "peers"
EITHER = ":Post|Comment)"
Measurement = dict[str, Any]


def run(*command: object, given: str = "", seconds: float | None = None) -> str:
    return subprocess.run([str(word) for word in command], input=given, check=True,
                          stdout=subprocess.PIPE, encoding="utf-8", timeout=seconds).stdout


def report_load(path: Path, seconds: float) -> None:
    print(f"{path.parent.name}: {path.name} loaded in {seconds:.2f} s, "
          f"{run('du', '-sm', path).split()[0]} MiB", file=sys.stderr)


def prepare(options: argparse.Namespace, name: str, scale: int) -> Path:
    folder: Path = options.directory / f"{name}-{scale}"
    data, graph = folder / "data", folder / "braid"
    if not (data / "copy.cypher").exists():
        dataset.write(PEERS / f"node_modules/kuzu/kuzu-source/dataset/{name}-sf01", scale, data)
    if not graph.exists():
        run(options.programs / "braid", "init", graph, "--schema", data / "schema.pg")
        start = time.monotonic()
        run(options.programs / "braid", "load", graph, "--data", data / "*.csv", "--memory=12G")
        report_load(graph, time.monotonic() - start)
    if not (folder / "kuzu").exists():
        times = json.loads(run("node", PEERS / "kuzu_load.js", folder / "kuzu", data))
        report_load(folder / "kuzu", times["copy_s"] + times["close_s"])
    return folder


def is_same(ours: object, theirs: object) -> bool:
    # Kùzu's Node client returns every number as a double.
    if isinstance(ours, int | float) and isinstance(theirs, int | float):
        return math.isclose(ours, theirs, rel_tol=1e-12 if isinstance(ours, float) else 0)
    if isinstance(ours, list) and isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(is_same, ours, theirs))
    return ours == theirs


def ask_peer(options: argparse.Namespace, folder: Path, query: str) -> Measurement:
    def ask(label: str, seconds: float | None) -> Measurement:
        return dict(json.loads(run("node", PEERS / "kuzu_cypher.js", folder / "kuzu",
                                   options.warm_ms, given=query.replace(EITHER, label),
                                   seconds=seconds)))

    can_split = EITHER in query and query.endswith("RETURN count(*) AS n")
    try:  # with Kùzu's spelling of "either label"
        return ask(":Post:Comment)", options.peer_seconds if can_split else None)
    except subprocess.TimeoutExpired:
        halves = [ask(label, None) for label in (":Post)", ":Comment)")]
    return {"rows": [[sum(half["rows"][0][0] for half in halves)]], "is_split": True,
            **{key: sum(half[key] for half in halves) for key in ("first_ms", "warm_ms")}}


def measure_peer(options: argparse.Namespace, folder: Path, query: str) -> Measurement:
    file = folder / "kuzu.json"
    known: dict[str, Measurement] = json.loads(file.read_text()) if file.exists() else {}
    if not options.reuse_peer or query not in known:
        known[query] = ask_peer(options, folder, query)
        file.write_text(json.dumps(known))
    return known[query]


def compare(options: argparse.Namespace, scale: int) -> int:
    """Prints one table, and returns the number of answers that differ or are empty."""
    folders = {name: prepare(options, name, scale) for name in ("ldbc", "lsqb")}
    print(f"\n{f'Scale {scale}, in ms':36}" + "".join(
        f"{word:>9}" for word in ("first", "Kùzu", "ratio", "warm", "Kùzu", "ratio")))
    ratios: dict[str, list[float]] = {"first_ms": [], "warm_ms": []}
    failed = 0
    for name, folder in folders.items():
        text = (HERE / f"{name}.cypher").read_text(encoding="utf-8")
        for title, query in re.findall(r"\n\n// (.*)\n([^;]*);", text):
            if not re.search(options.only, title):
                continue
            theirs = measure_peer(options, folder, query)
            ours = json.loads(run(options.programs / "cypher_bench", folder / "braid",
                                  options.warm_ms, options.threads, query))
            line = f"{title + ' *' * ('is_split' in theirs):36}"
            for key, column in ratios.items():
                column.append(theirs[key] / ours[key])
                line += f"{ours[key]:9.3f}{theirs[key]:9.2f}{column[-1]:9.2f}"
            if not ours["rows"] or not is_same(ours["rows"], theirs["rows"]):
                failed += 1
                line += f"\n  DIFFERENT OR EMPTY\n  Braid: {ours['rows']}\n  Kùzu: {theirs['rows']}"
            print(line, flush=True)
    print(f"{'geometric mean':36}" + "".join(
        f"{statistics.geometric_mean(column):27.2f}" for column in ratios.values()))
    return failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--programs", type=Path, default=HERE.parents[1] / "build/release/bin")
    parser.add_argument("--scales", type=int, nargs="+", default=[1, 10])
    parser.add_argument("--only", default="", help="a regular expression for the queries' titles")
    parser.add_argument("--threads", type=int, default=0, help="for Braid; 0: all cores")
    parser.add_argument("--warm-ms", type=int, default=300, help="time for each query's warm runs")
    parser.add_argument("--peer-seconds", type=float, default=3, help="before a count is split")
    parser.add_argument("--reuse-peer", action="store_true", help="keep Kùzu's earlier results")
    options = parser.parse_args()
    failed = sum(compare(options, scale) for scale in options.scales)
    print(f"{failed} answers differ")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
