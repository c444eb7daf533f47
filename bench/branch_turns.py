#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures a turn of turns.py on its own branch, with its review, beside the same turn on main.

The job creates a branch, takes the turn there and opens a request. It then checks and merges the
oldest request, and deletes its source. The times are processor time of all threads of this process.
"""

import argparse
import collections
import functools
import importlib
import shutil
import tempfile
import time
from collections.abc import Callable
from typing import Any

from turn_clients import Embedded
from turn_workload import Turn, Workload

braid = importlib.import_module("braid")

COUNTER_RULE = "CREATE CONSTRAINT FOR (n:Entity) REQUIRE n.mentions MERGES BY SUM"
STEPS = ["branch", "turn", "open", "check", "merge"]
ROUND_TURNS = 25


def take_turn(graph: Any, turn: Turn) -> None:
    client = Embedded(graph)
    for step in (client.search_text, client.search_vector, client.two_hops, client.write):
        step(turn)


class Team:
    """Proposes turns, and merges them in the same order."""

    def __init__(self, graph: Any) -> None:
        self.graph = graph
        self.waiting: collections.deque[int] = collections.deque()
        self.seconds: dict[str, float] = collections.defaultdict(float)

    def timed(self, step: str, work: Callable[[], Any]) -> Any:
        began = time.process_time()
        result = work()
        self.seconds[step] += time.process_time() - began
        return result

    def propose(self, turn: Turn) -> None:
        branch = self.timed("branch", lambda: self.graph.create_branch(f"turn-{turn.new}"))
        self.timed("turn", lambda: take_turn(branch, turn))
        self.waiting.append(self.timed("open", lambda: self.graph.open_request(branch, "A turn")))

    def merge_oldest(self) -> None:
        request = self.timed("check", lambda: self.graph.request(self.waiting.popleft()))
        found = self.timed("check", request.check)
        assert found.ready, found
        self.timed("merge", lambda: request.merge(delete_source=True))

    def run_job(self, turn: Turn) -> None:
        self.propose(turn)
        self.merge_oldest()


def measure(workload: Workload, plain: Any, reviewed: Any, waiting: int, count: int) -> None:
    """Each timed request has waited for `waiting` other merges. Both graphs get the same turns."""
    team, warm_up = Team(reviewed), workload.draw_turns(2 * waiting + ROUND_TURNS)
    for turn in warm_up[:waiting]:
        team.propose(turn)
    for turn in warm_up[waiting:]:
        team.run_job(turn)
        take_turn(plain, turn)
    team.seconds.clear()
    turns = workload.draw_turns(count)
    for first in range(0, count, ROUND_TURNS):
        for turn in turns[first:first + ROUND_TURNS]:
            team.timed("main", functools.partial(take_turn, plain, turn))
        for turn in turns[first:first + ROUND_TURNS]:
            team.run_job(turn)
    merged = warm_up[waiting:] + turns
    for graph in (plain, reviewed):
        assert Embedded(graph).totals() == workload.totals(merged), Embedded(graph).totals()
    ms = {step: seconds * 1000 / count for step, seconds in team.seconds.items()}
    job_ms = sum(ms[step] for step in STEPS)
    print(f"{waiting:8}", *(f"{value:9.2f}" for value in (
        ms["main"], job_ms, job_ms / ms["main"], *(ms[step] for step in STEPS))), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--nodes", type=int, default=5_000)
    parser.add_argument("--turns", type=int, default=300, help="that are timed in each case")
    parser.add_argument("--waiting", type=int, nargs="+", default=[0, 16, 128, 1_000],
                        help="the numbers of open requests")
    options = parser.parse_args()
    workload = Workload(options.nodes)
    with tempfile.TemporaryDirectory(dir=options.directory) as folder:
        with braid.init(f"{folder}/loaded") as graph:
            graph.execute(COUNTER_RULE)
            Embedded(graph).load(workload)
        titles = ["main ms", "job ms", "ratio", *STEPS]
        print(f"{'waiting':>8}", *(f"{title:>9}" for title in titles))
        for case, waiting in enumerate(options.waiting):
            copies = [shutil.copytree(f"{folder}/loaded", f"{folder}/{name}{case}")
                      for name in ("plain", "reviewed")]
            with braid.open(copies[0]) as plain, braid.open(copies[1]) as reviewed:
                measure(workload, plain, reviewed, waiting, options.turns)


if __name__ == "__main__":
    main()
