#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times a refresh in which 1% of a table's rows have changed, beside the table's first load."""

import argparse
import json
import random
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

COLUMNS = ("load s", "refresh s", "second refresh s", "loaded MiB", "refreshed MiB", "cleaned MiB")


def customer(chance: random.Random) -> str:
    name = f"{chance.getrandbits(48):x}"
    return (f"{name},{name}@example.org,City {chance.randrange(5000)},"
            f"{chance.randrange(10**6) / 100},20{chance.randrange(10, 26)}-01-15")


def save(path: Path, rows: dict[int, str]) -> None:
    lines = (f"{key},{row}\n" for key, row in rows.items())
    path.write_text("id,name,email,city,balance,joined\n" + "".join(lines))


def change(rows: dict[int, str], chance: random.Random) -> list[int]:
    """Returns the numbers of rows that it has inserted, updated and deleted."""
    quarter, end = len(rows) // 400, max(rows) + 1
    chosen = chance.sample(list(rows), 3 * quarter)
    for key in chosen[:quarter]:
        del rows[key]
    for key in [*chosen[quarter:], *range(end, end + quarter)]:
        rows[key] = customer(chance)
    return [quarter, 2 * quarter, quarter]


def mebibytes(graph: Path) -> float:
    return int(subprocess.check_output(["du", "-sk", graph]).split()[0]) / 1024


def measure(braid: Path, work: Path, count: int, flags: list[str]) -> list[float]:
    """Returns the COLUMNS."""
    graph, table, chance = work / "graph", work / "customers.csv", random.Random(1)

    def run(*words: str | Path) -> tuple[float, dict[str, int]]:
        start = time.monotonic()
        result = subprocess.check_output([braid, *words, "--json"])
        return time.monotonic() - start, json.loads(result)

    def refresh() -> float:
        expected = change(rows, chance)
        save(table, rows)
        seconds, receipt = run("load", graph, "--data", table, "--mode", "refresh")
        if [receipt[f"nodes_{verb}"] for verb in ("inserted", "updated", "deleted")] != expected:
            raise SystemExit(f"expected {expected}: {receipt}")
        return seconds

    rows = {key: customer(chance) for key in range(count)}
    save(table, rows)
    load = run("init", graph, "--infer", table, *flags)[0]
    loaded = mebibytes(graph)
    first = refresh()
    refreshed = mebibytes(graph)
    second = refresh()
    run("cleanup", graph, "--keep", "1", "--yes")
    return [load, first, second, loaded, refreshed, mebibytes(graph)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", type=Path, default=Path("build/release/bin/braid"))
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    print("graph", *COLUMNS, sep=" | ")
    for name in "typed", "schemaless":
        flags = ["--schemaless"] if name == "schemaless" else []
        runs = []
        for _ in range(options.runs):
            with tempfile.TemporaryDirectory() as work:
                runs.append(measure(options.braid, Path(work), options.rows, flags))
        medians = (statistics.median(column) for column in zip(*runs, strict=True))
        print(name, *(f"{median:.2f}" for median in medians), sep=" | ")


if __name__ == "__main__":
    main()
