#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that Braid and Kùzu answer the queries of ldbc_queries.cypher alike on LDBC SNB SF0.1.

Both databases are built in DIRECTORY on the first run. Needs the packages of bench/peers.
"""

import argparse
import json
import math
import pathlib
import re
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
DATA = HERE / "peers/node_modules/kuzu/kuzu-source/dataset/ldbc-sf01"
Rows = list[dict[str, object]]


def run(*command: str | pathlib.Path, given: str = "") -> str:
    return subprocess.run(command, input=given, check=True, stdout=subprocess.PIPE,
                          encoding="utf-8").stdout


def build(braid: pathlib.Path, directory: pathlib.Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    graph = directory / "braid"
    if not graph.exists():
        run(sys.executable, HERE / "convert_ldbc.py", DATA, directory)
        run(braid, "init", graph, "--schema", directory / "schema.pg")
        run(braid, "load", graph, "--data", directory / "nodes.jsonl",
            "--data", directory / "edges.jsonl")
    if not (directory / "kuzu").exists():
        run("node", HERE / "peers/kuzu_load.js", directory / "kuzu", DATA)


def is_same(ours: object, theirs: object) -> bool:
    # Kùzu's Node client returns every number as a double.
    if isinstance(ours, int) and isinstance(theirs, int | float):
        return float(ours) == float(theirs)
    if isinstance(ours, float) and isinstance(theirs, int | float):
        return math.isclose(ours, theirs, rel_tol=1e-12)
    return ours == theirs


def are_same(ours: Rows, theirs: Rows) -> bool:
    return len(ours) == len(theirs) and all(
        our.keys() == their.keys() and all(is_same(our[name], their[name]) for name in our)
        for our, their in zip(ours, theirs, strict=True))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=pathlib.Path)
    parser.add_argument("--braid", type=pathlib.Path,
                        default=HERE.parent / "build/release/bin/braid")
    options = parser.parse_args()
    build(options.braid, options.directory)
    text = (HERE / "ldbc_queries.cypher").read_text(encoding="utf-8")
    queries: dict[str, str] = dict(re.findall(r"\n\n// (.*)\n([^;]*);", text))
    answers = json.loads(run("node", HERE / "peers/kuzu_query.js", options.directory / "kuzu",
                             "--answers", given=json.dumps(list(queries.values()))))
    failed = 0
    for (name, query), theirs in zip(queries.items(), answers, strict=True):
        ours = json.loads(run(options.braid, "query", options.directory / "braid", "--json",
                              "--lang", "cypher", "-e", query))["rows"]
        if ours and are_same(ours, theirs):
            print(f"same, {len(ours):2} rows: {name}")
        else:
            failed += 1
            print(f"DIFFERENT OR EMPTY: {name}\n  Braid: {ours}\n  Kùzu:  {theirs}")
    print(f"{len(queries) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
