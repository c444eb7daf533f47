# SPDX-License-Identifier: Apache-2.0
"""Loads data into Braid, Kùzu and Ladybug, sends them requests, and compares their answers.

A runner (braid_cypher.py, ../peers/kuzu_cypher.js) reads one JSON request from each line:

    steps      statements, run in order
    repeat_ms  the steps repeat until this time has passed
    branches   branches to create first (Braid only)

A step has `text`, and optionally `parameters`, `write`, `timed` (default true) and, for Braid,
`branch` or `revision`. A statement is prepared on its first use, which counts towards that step.
A step is timed until the host language has its rows.
The answer has `ms`, the median of the timed steps, and the last step's `rows`; or it has `error`.
A peer adds `written_bytes`, the median of what its process wrote during a timed step.
"""

import argparse
import dataclasses
import hashlib
import json
import math
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

import schemaless

PEERS = Path(__file__).resolve().parents[1] / "peers"
RUNNER = Path(__file__).with_name("braid_cypher.py")
PACKAGES = {"kuzu": "kuzu", "ladybug": "@ladybugdb/core"}
Json = dict[str, Any]

# Other spellings of the same thing. Nothing here changes the structure of a query.
PEER_SPELLINGS = [
    (r":(Post\|Comment|Message)\b", ":Post:Comment"),
    (r"toInteger\(", "to_int64("),
    (r"toFloat\(", "to_double("),
    (r"datetime\('", "timestamp('"),
    (r"duration\(\{(\w+): (\d+)\}\)", r"to_\1(\2)"),
    (r"(\w+\.creationDate|timestamp\('[^']*'\))\.(year|month)", r"date_part('\2', \1)"),
    (r"(\$\w+) ([<>]=?) (\w+\.\w+) ([<>]=? \$\w+)", r"\1 \2 \3 AND \3 \4"),
    (r"shortestPath\((.*)\*(.*\]-\([^)]*\))\)", r"\1* SHORTEST \2"),
    (r"allShortestPaths\((.*)\*(.*\]-\([^)]*\))\)", r"\1* ALL SHORTEST \2"),
    (r"\bsplit\(", "string_split("),
]


def peer_text(text: str) -> str:
    for ours, theirs in PEER_SPELLINGS:
        text = re.sub(ours, theirs, text)
    return text


@dataclasses.dataclass
class System:
    """Its name is "braid", "schemaless" for Braid without a schema, or that of a peer."""

    name: str
    folder: Path
    options: argparse.Namespace

    @property
    def is_peer(self) -> bool:
        return self.name in PACKAGES

    def run(self, *command: object, given: str = "", seconds: float | None = None) -> str:
        return subprocess.run([str(word) for word in command], input=given, check=True,
                              env={**os.environ, "PEER": PACKAGES.get(self.name, "")},
                              stdout=subprocess.PIPE, encoding="utf-8", timeout=seconds).stdout

    def load_into(self, path: Path) -> float:
        """Returns the seconds that it took."""
        data, program = self.folder / "data", self.options.programs / "braid"
        if self.is_peer:
            times = json.loads(self.run("node", PEERS / "kuzu_load.js", path, data))
            return float(times["copy_s"] + times["close_s"])
        with tempfile.TemporaryDirectory(dir=self.folder) as scratch:
            if self.name == "schemaless":
                schemaless.write(data, Path(scratch))
                data = Path(scratch)
                self.run(program, "init", path, "--schemaless")
            else:
                self.run(program, "init", path, "--schema", data / "schema.pg")
            start = time.monotonic()
            self.run(program, "load", path, "--data", data / "*.csv")
            return time.monotonic() - start

    def load(self, path: Path | None = None) -> None:
        path = path or self.folder / self.name
        if path.exists():
            return
        seconds = self.load_into(path)
        print(f"{self.folder.name}: {self.name} loaded in {seconds:.2f} s, "
              f"{self.run('du', '-sm', path).split()[0]} MiB", file=sys.stderr)

    def ask(self, requests: list[Json]) -> list[Json]:
        """Runs the requests in one new process, on a copy of the database if any of them writes."""
        if self.name != "braid":
            texts = {step["text"] for request in requests for step in request["steps"]}
            interfaces = schemaless.interfaces_of(self.folder / "data")
            spelled = {text: peer_text(text) if self.is_peer
                       else schemaless.with_interfaces(text, interfaces) for text in texts}
            requests = [{**request, "steps": [{**step, "text": spelled[step["text"]]}
                                              for step in request["steps"]]}
                        for request in requests]
        given = "".join(json.dumps(request) + "\n" for request in requests)
        kept = self.folder / "answers" / f"{self.name}-{hashlib.sha256(given.encode()).hexdigest()}"
        if not (self.is_peer and self.options.reuse_peer and kept.exists()):
            kept.parent.mkdir(exist_ok=True)
            kept.write_text(self.output(requests, given), encoding="utf-8")
        lines = kept.read_text(encoding="utf-8").split("\n")[:-1]
        answers = [json.loads(line) for line in lines if line.startswith("{")]
        return answers + [{"error": "the process ended"}] * (len(requests) - len(answers))

    def output(self, requests: list[Json], given: str) -> str:
        path, limit = self.folder / self.name, round(self.options.peer_seconds * 1000)
        writes = any(step.get("write") for request in requests for step in request["steps"])
        with tempfile.TemporaryDirectory(dir=self.folder) as scratch:
            if writes:
                self.run("cp", "-a", path, scratch)
                path = Path(scratch) / self.name
            if not self.is_peer:
                return self.run(self.options.programs / "braid_python", RUNNER, path, limit,
                                self.options.threads, given=given)
            try:  # a peer can crash, or overlook its time limit
                return self.run("node", PEERS / "kuzu_cypher.js", path, limit, given=given,
                                seconds=None if writes else limit / 100)
            except subprocess.CalledProcessError as error:
                return str(error.stdout)
            except subprocess.TimeoutExpired:
                return ""


def is_same(ours: object, theirs: object) -> bool:
    # The Node clients return every number as a double.
    if isinstance(ours, int | float) and isinstance(theirs, int | float):
        return math.isclose(ours, theirs, rel_tol=1e-12 if isinstance(ours, float) else 0)
    if isinstance(ours, list) and isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(is_same, ours, theirs))
    if isinstance(ours, dict) and isinstance(theirs, dict):  # nodes, by their properties
        return all(is_same(ours.get(name), theirs.get(name))
                   for name in {*ours, *theirs} if name[0] not in "@_")
    return ours == theirs


def are_same_rows(ours: list[list[Any]], theirs: list[list[Any]]) -> bool:
    """The order within a list does not count, because collect() does not define it."""
    def ordered(rows: list[list[Any]]) -> list[list[Any]]:
        return [[sorted(cell, key=str) if isinstance(cell, list) else cell for cell in row]
                for row in rows]

    return ours == theirs or is_same(ordered(ours), ordered(theirs))
