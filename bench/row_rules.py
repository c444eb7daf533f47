#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures reads with and without a row rule, after a commit and inside a statement that writes.

    PYTHONPATH=build/release/python python3 bench/row_rules.py

A schemaless graph has 50,000 users with six edges each, and a hub with 20,000. The rule hides every
tenth user. Each figure is the median time of a request to a local server, in milliseconds.
"""

import argparse
import contextlib
import importlib
import json
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

braid = importlib.import_module("braid")

SETUP = [
    "UNWIND range(0, 49999) AS k CREATE (:User {k: k, shown: k % 10 > 0})",
    *(f"MATCH (a:User) MATCH (b:User {{k: (a.k * {step} + 1) % 50000}}) CREATE (a)-[:KNOWS]->(b)"
      for step in (3, 7, 11, 101, 1009, 7919)),
    "CREATE (h:Hub {k: 0}) WITH h MATCH (u:User) WHERE u.k < 20000 CREATE (h)-[:HAS]->(u)"]
READS = {
    "ten at a hub": "MATCH (:Hub {k: 0})-[:HAS]->(u) RETURN u.k LIMIT 10",
    "a scan": "MATCH (u:User) RETURN sum(u.k)",
    "all two-hop paths": "MATCH (:User)-[:KNOWS]->()-[:KNOWS]->() RETURN count(*)"}
POLICY = 'version: 1\nrules: [{id: all, allow: {actors: "*", actions: ["*"]}}]\n'
RULE = 'row_rules: [{actors: "*", type: User, where: "row.shown"}]\n'
RUNS = 41


@contextlib.contextmanager
def served(program: str, folder: str, policy: str) -> Iterator[Any]:
    pathlib.Path(folder, "policy.yaml").write_text(policy, encoding="utf-8")
    token = subprocess.check_output(
        [program, "identity", "add-token", f"{folder}/ids.yaml", "--actor", "reader"],
        text=True, stderr=subprocess.DEVNULL).strip()
    with subprocess.Popen([program, "serve", f"{folder}/g", "--identities", f"{folder}/ids.yaml",
                           "--policy", f"{folder}/policy.yaml", "--listen", "127.0.0.1:0",
                           "--json"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
        try:
            assert server.stdout is not None
            url = json.loads(server.stdout.readline())["url"]
            with braid.open(f"{url}/graphs/g", token=token) as graph:
                yield graph
        finally:
            server.terminate()


def median_ms(graph: Any, text: str) -> float:
    times = []
    for _ in range(RUNS):
        graph.execute("CREATE (:Log)")
        began = time.perf_counter()
        assert graph.execute(text).fetchall()
        times.append((time.perf_counter() - began) * 1000)
    return statistics.median(times)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=options.directory) as folder:
        with braid.init(f"{folder}/g") as graph:
            for text in SETUP:
                graph.execute(text)
            graph.command("optimize")
        for title, policy in (("without a rule", POLICY), ("with the rule", POLICY + RULE)):
            print(f"{title:20}{'after a commit':>16}{'in a write':>16}")
            with served(options.braid, folder, policy) as graph:
                for name, text in READS.items():
                    print(f"{name:20}{median_ms(graph, text):16.2f}"
                          f"{median_ms(graph, 'CREATE (:Log) WITH 1 AS one ' + text):16.2f}")


if __name__ == "__main__":
    main()
