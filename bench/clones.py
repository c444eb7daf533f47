#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times the transfers of clones over loopback, beside an export and a load of the same graph.

Run it with the Python package on PYTHONPATH.
"""

import argparse
import json
import random
import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path

import braid

SCHEMA = """node Customer { id: I64 @key  name: String  city: String  visits: I64 }
edge KNOWS: Customer -> Customer"""
COLUMNS = ("clone s", "export+load s", "pull ms", "push ms", "follow ms", "worst ms")
CHANGE = "UNWIND $ids AS id MATCH (c:Customer {id: id}) SET c.visits = c.visits + 1"


def seconds_of(step: Callable[[], object]) -> float:
    start = time.monotonic()
    step()
    return time.monotonic() - start


def run(*words: str | Path) -> float:
    return seconds_of(lambda: subprocess.run(words, check=True, capture_output=True))


def create(program: Path, work: Path, count: int, kind: list[str | Path]) -> None:
    chance = random.Random(1)
    with (work / "Customer.csv").open("w") as nodes, (work / "KNOWS.csv").open("w") as edges:
        nodes.write("id,name,city,visits\n")
        edges.write("from,to\n")
        for n in range(count):
            nodes.write(f"{n},{chance.getrandbits(48):x}z,City {chance.randrange(5000)},0\n")
            edges.write(f"{n},{chance.randrange(count)}\n")
    run(program, "init", work / "origin", *kind)
    run(program, "load", work / "origin", *(["--infer"] if "--schemaless" in kind else []),
        "--data", work / "Customer.csv", "--data", work / "KNOWS.csv")


def small_transfers(origin: braid.Graph, clone: braid.Graph, count: int) -> list[float]:
    """Returns the median milliseconds of a pull and of a push of 100 rows."""
    chance, pulls, pushes = random.Random(2), [], []
    for _ in range(15):
        origin.execute(CHANGE, {"ids": chance.sample(range(count), 100)})
        pulls.append(seconds_of(clone.pull))
        clone.execute(CHANGE, {"ids": chance.sample(range(count), 100)})
        pushes.append(seconds_of(clone.push))
    return [1000 * statistics.median(each) for each in (pulls, pushes)]


def delays(origin: braid.Graph, replica: braid.Graph) -> list[float]:
    """Returns the median and the largest number of milliseconds until a commit can be read."""
    follower = threading.Thread(target=replica.follow)
    follower.start()
    read, found = "MATCH (c:Customer {id: 0}) RETURN c.visits", []
    for _ in range(41):
        expected = replica.query(read).scalar() + 1
        time.sleep(random.uniform(0, 0.05))
        origin.execute(CHANGE, {"ids": [0]})
        start = time.monotonic()
        while replica.query(read).scalar() != expected:
            time.sleep(0.001)
        found.append(1000 * (time.monotonic() - start))
    replica.close()
    follower.join()
    return [statistics.median(found[1:]), max(found[1:])]


def measure(program: Path, work: Path, count: int, is_typed: bool) -> list[float]:
    """Returns the COLUMNS."""
    (work / "schema.pg").write_text(SCHEMA)
    kind: list[str | Path] = ["--schema", work / "schema.pg"] if is_typed else ["--schemaless"]
    create(program, work, count, kind)
    with subprocess.Popen([program, "serve", work / "origin", "--listen", "127.0.0.1:0", "--json"],
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
        try:
            url = json.loads(next(server.stdout or iter([b""])))["url"]
            first = run(program, "clone", url, work / "clone")
            moved = sum(run(program, *words) for words in (
                ["export", url, "--output", work / "rows.jsonl"], ["init", work / "loaded", *kind],
                ["load", work / "loaded", "--data", work / "rows.jsonl", "--ids", "braid"]))
            with braid.open(url) as origin, braid.open(work / "clone") as clone:
                small = small_transfers(origin, clone, count)
                return [first, moved, *small,
                        *delays(origin, braid.clone(url, work / "replica", read_only=True))]
        finally:
            server.terminate()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", type=Path, default=Path("build/release/bin/braid"))
    parser.add_argument("--nodes", type=int, nargs="+", default=[2_000, 2_000_000],
                        help="the numbers of nodes; a graph has as many edges")
    options = parser.parse_args()
    print(f"{'graph':24}" + "".join(f"{name:>15}" for name in COLUMNS))
    for is_typed in True, False:
        for count in options.nodes:
            with tempfile.TemporaryDirectory() as work:
                figures = measure(options.braid, Path(work), count, is_typed)
            name = f"{'typed' if is_typed else 'schemaless'}, {count:,}"
            print(f"{name:24}" + "".join(f"{figure:15.2f}" for figure in figures), flush=True)


if __name__ == "__main__":
    main()
