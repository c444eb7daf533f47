# SPDX-License-Identifier: Apache-2.0
"""Runs and times the requests of compare.py on Braid. systems.py describes the input and output.

    python3 braid_cypher.py GRAPH TIMEOUT_MS CORES <REQUESTS
"""

import datetime
import importlib
import json
import os
import statistics
import sys
import time
from typing import Any

braid = importlib.import_module("braid")
Json = dict[str, Any]


class Runner:
    def __init__(self, graph: Any, timeout_s: float) -> None:
        self.graph, self.timeout_s = graph, timeout_s
        self.statements: dict[tuple[str, str, str], Any] = {}

    def run(self, step: Json) -> tuple[float, Any]:
        """Returns the milliseconds and the rows."""
        key = text, branch, at = step["text"], step.get("branch", "main"), step.get("revision", "")
        statement, parameters = self.statements.get(key), step.get("parameters")
        timeout_s = None if step.get("write") else self.timeout_s
        began = time.perf_counter()
        if statement is None:
            view = self.graph.at(at) if at else self.graph.on(branch)
            statement = self.statements[key] = view.prepare(text, "cypher")
        rows = statement.execute(parameters, timeout=timeout_s).fetchall()
        return (time.perf_counter() - began) * 1000, rows

    def answer(self, request: Json) -> Json:
        for name in request.get("branches", []):
            self.graph.create_branch(name)
        end = time.perf_counter() + request.get("repeat_ms", 0) / 1000
        times = []
        while True:
            for step in request["steps"]:
                ms, rows = self.run(step)
                if step.get("timed", True):
                    times.append(ms)
            if time.perf_counter() >= end:
                return {"ms": statistics.median_high(times or [0]), "rows": rows}


def as_in_javascript(value: Any) -> Any:
    if isinstance(value, datetime.datetime):
        return value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return dict(value.properties)


def main() -> None:
    path, timeout_ms, cores = sys.argv[1:]
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:int(cores) or None])
    with braid.open(path) as graph:
        runner = Runner(graph, int(timeout_ms) / 1000)
        for line in sys.stdin:
            try:
                answer = runner.answer(json.loads(line))
            except braid.Error as error:
                answer = {"error": str(error)}
            print(json.dumps(answer, default=as_in_javascript))


if __name__ == "__main__":
    main()
