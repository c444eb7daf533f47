#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Builds the graph of this machine's Debian packages, and enriches it with a fleet of workers.

Each item names one package. enrich.py runs on a branch of its own and adds the package's footprint.
`braid` must be on the PATH. After an interruption, run the same command again to continue.
"""

import argparse
import json
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
FOOTPRINTS = """
node Footprint {
  package: String @key
  dependencies: I64
  dependencies_kib: I64
}
edge HasFootprint: Package -> Footprint
"""
LARGEST = "match { $p: Package } return { $p.name } order { $p.installed_kib desc, $p.name }"
REPORT = """match { $p: Package $p hasFootprint $f }
return { $p.name, $f.dependencies, $f.dependencies_kib } order { $f.dependencies_kib desc }"""


def braid(*words: str, data: str = "") -> str:
    return subprocess.check_output(["braid", *words], input=data, encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path, help="where to create the graph")
    parser.add_argument("--packages", type=int, default=20, help="enrich the N largest packages")
    parser.add_argument("--workers", type=int, default=4)
    options = parser.parse_args()
    graph = str(options.folder / "graph")

    if not pathlib.Path(graph).exists():
        subprocess.run([sys.executable, HERE.parent / "packages.py", options.folder], check=True)
        schema = (options.folder / "schema.pg").read_text(encoding="utf-8")
        braid("init", graph, "--schema", "-", data=schema + FOOTPRINTS)
    braid("load", graph, "--data", str(options.folder / "data.jsonl"), "--key", "packages")

    rows = json.loads(braid("query", graph, "--json", "-e", LARGEST))["rows"][:options.packages]
    for row in rows:  # one key for each package, so that a later run can add more
        braid("work", "submit", graph, "--queue", "footprints", "--id", row["p.name"],
              "--payload", row["p.name"], "--key", "footprint-" + row["p.name"])

    worker = ["braid", "work", "run", graph, "--queue", "footprints", "--drain", "--on-branch",
              "--", sys.executable, str(HERE / "enrich.py")]
    fleet = [subprocess.Popen(worker) for _ in range(options.workers)]
    statuses = [process.wait() for process in fleet]
    print(braid("work", "stats", graph), braid("query", graph, "-e", REPORT), sep="\n", end="")
    if any(statuses):
        sys.exit("a worker failed")


if __name__ == "__main__":
    main()
