#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times the reads of a reviewer and the merge queue, as open requests and commits pile up.

The time of a read is the median of eleven runs from Python, after a first run that is
printed beside it.
"""

import argparse
import importlib
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import Any

braid = importlib.import_module("braid")

SET_SCORE = "MATCH (n:Item {id: $id}) SET n.score = $score"
CHECKS = {"coded": "MATCH (n:Item) WHERE n.code IS NULL RETURN n.id"}


def report(name: str, work: Callable[[], object]) -> None:
    times = []
    for _ in range(12):
        began = time.perf_counter()
        work()
        times.append((time.perf_counter() - began) * 1000)
    print(f"{name:52}{times[0]:9.1f}{statistics.median(times[1:]):9.1f}", flush=True)


def list_requests(graph: Any, count: int) -> None:
    graph.protect(approvals=0, checks=CHECKS)
    for task in range(count + 1):
        branch = graph.create_branch(f"task-{task}")
        branch.execute(SET_SCORE, {"id": task, "score": -1})
        graph.open_request(branch, "A task")
    graph.request(1).merge()
    report(f"Listing {count:,} requests after a merge", graph.requests)


def revert_one_row(graph: Any, counts: list[int]) -> None:
    commit = graph.execute(SET_SCORE, {"id": 50, "score": -1}).receipt.commit
    for made in range(1, max(counts) + 1):
        graph.execute(SET_SCORE, {"id": made % 40, "score": made})
        if made in counts:
            report(f"A dry revert of one row after {made:,} commits",
                   lambda: graph.revert(commit, dry_run=True))


def drain_queue(graph: Any, count: int) -> None:
    """All requests begin at one commit, and a new condition submits them at once."""
    create = "CREATE (:Item {code: $code})"
    graph.execute("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.code MERGES AS KEY")
    graph.execute("UNWIND range(1, 2000) AS i CREATE (:Item {code: 'c' + i})")
    began = time.perf_counter()
    for task in range(count):
        graph.execute(create, {"code": f"direct {task}"})
    direct = count / (time.perf_counter() - began)
    graph.protect()
    for task in range(count):
        branch = graph.create_branch(f"task-{task}")
        branch.execute(create, {"code": f"task {task}"})
        graph.open_request(branch, "A task")
    began = time.perf_counter()
    graph.protect(merge_if="additions")
    queued = (count - len(graph.requests())) / (time.perf_counter() - began)
    print(f"With {count:,} requests waiting: {queued:,.0f} merges and {direct:,.0f} direct commits "
          f"a second, a ratio of {queued / direct:.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--requests", type=int, default=600)
    parser.add_argument("--commits", type=int, nargs="+", default=[500, 25_000])
    parser.add_argument("--queued", type=int, nargs="+", default=[100, 1_000])
    options = parser.parse_args()
    print(f"{'':52}{'first ms':>9}{'later ms':>9}")
    with (tempfile.TemporaryDirectory(dir=options.directory) as folder,
          braid.init(f"{folder}/requests") as reviewed, braid.init(f"{folder}/commits") as written):
        for graph in (reviewed, written):
            graph.execute("UNWIND range(0, $last) AS i "
                          "CREATE (:Item {id: i, code: 'c' + i, score: 0})",
                          {"last": options.requests + 1_400})
        list_requests(reviewed, options.requests)
        revert_one_row(written, options.commits)
        for count in options.queued:
            with braid.init(f"{folder}/queue-{count}") as graph:
                drain_queue(graph, count)


if __name__ == "__main__":
    main()
