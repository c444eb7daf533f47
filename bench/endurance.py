#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs mixed writes, merges, searches and work items against a server with short retention.

Reports the server's memory and the graph's disk use over time. Fails if a request fails, if the
data differs from the clients' own model, or if `verify` finds anything.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from typing import Any

SCHEMA = """
node Doc {
  k: String @key
  owner: I64 @index
  body: String @fulltext
  v: Vector(8) @index @distance("l2")
}
edge Cites: Doc -> Doc
"""
PUT = """query q($k: String, $owner: I64, $body: String, $v: Vector(8)) {
  insert Doc { k: $k, owner: $owner, body: $body, v: $v } }"""
DELETE = "query q($k: String) { delete Doc where k = $k }"
LINK = "query q($a: String, $b: String) { insert Cites { from: $a, to: $b } }"
SEARCH = """query q($owner: I64, $word: String) {
  match { $d: Doc $d.owner = $owner search($d.body, $word) } return { $d.k as k } }"""
NEAREST = """query q($owner: I64, $v: Vector(8)) { match { $d: Doc $d.owner = $owner }
  return { $d.k as k, $d.v as v } order { nearest($d.v, $v) } limit 3 }"""
WORDS = [f"w{number:04}" for number in range(2000)]
MIB = 1 << 20
LEVEL_RATIO_MAX = 1.1


def expect(holds: bool, message: str) -> None:
    if not holds:
        raise RuntimeError(message)


class Client:
    """Changes only its own documents, so its model is exact whatever the other clients do."""

    def __init__(self, address: str, owner: int, rows: int) -> None:
        self.connection = http.client.HTTPConnection(address, timeout=600)
        self.owner = owner
        self.random = random.Random(owner)
        self.keys = [f"{owner}-{number}" for number in range(rows)]
        self.docs: dict[str, dict[str, Any]] = {}
        self.cites: dict[str, str] = {}
        self.values: dict[str, str] = {}
        self.counts: collections.Counter[str] = collections.Counter()
        self.commits = 0
        self.slowest_s = 0.0

    def post(self, path: str, **body: Any) -> Any:
        for _ in range(100):
            self.connection.request("POST", f"/graphs/g/{path}", json.dumps(body).encode(),
                                    {"Content-Type": "application/json"})
            response = self.connection.getresponse()
            answer = json.loads(response.read())
            if response.status < 300:
                return answer
            if response.status != 429 and "read_set_changed" not in str(answer):
                break
            self.counts["retries"] += 1
            time.sleep(0.05)
        raise RuntimeError(f"{path}: {response.status} {answer}")

    def commit(self, path: str, **body: Any) -> Any:
        self.commits += 1
        return self.post(path, **body)

    def vector(self) -> list[int]:
        return self.random.choices(range(1000), k=8)

    def new_doc(self, key: str = "") -> dict[str, Any]:
        key = key or self.random.choice(self.keys)
        self.docs[key] = {"k": key, "owner": self.owner, "v": self.vector(),
                          "body": " ".join(self.random.choices(WORDS, k=100))}
        return self.docs[key]

    def load(self, count: int = 20) -> None:
        rows = [json.dumps({"type": "Doc", "data": self.new_doc(key)})
                for key in self.random.sample(self.keys, min(count, len(self.keys)))]
        self.commit("commands/load", data=[{"name": "a.jsonl", "text": "\n".join(rows)}],
                    mode="merge")

    def put(self, branch: str = "main") -> None:
        self.commit("mutate", query=PUT, params=self.new_doc(), branch=branch)

    def delete(self) -> None:
        key = self.random.choice(self.keys)
        if self.docs.pop(key, None):
            self.cites = {a: b for a, b in self.cites.items() if key not in (a, b)}
            self.commit("mutate", query=DELETE, params={"k": key})

    def link(self) -> None:
        a, b = self.random.choices(self.keys, k=2)
        if a in self.docs and b in self.docs and a not in self.cites:
            self.cites[a] = b
            self.commit("mutate", query=LINK, params={"a": a, "b": b})

    def kv(self) -> None:
        key = self.random.choice(self.keys[:50])
        self.values[key] = self.random.randbytes(200).hex()
        self.commit("commands/kv/put", key=key, value=self.values[key])

    def merge(self) -> None:
        branch = f"draft-{self.owner}"
        self.commit("branches", name=branch)
        self.put(branch)
        self.put(branch)
        self.commit("branches/merge", source=branch, delete_branch=True)

    def work(self) -> None:
        queue, item = f"q{self.owner}", f"{self.owner}-{self.counts['work']}"
        self.commit("commands/work/submit", queue=queue, id=item, payload="doc")
        claim = self.commit("commands/work/claim", queue=queue, max_tenant_in_flight=4096,
                            lease="10m")
        expect(claim["id"] == item, f"claimed {claim} instead of {item}")
        self.commit("commands/work/finish", id=item, epoch=claim["epoch"], query=PUT,
                    params=self.new_doc())

    def search(self) -> None:
        word = self.random.choice(WORDS)
        rows = self.post("query", query=SEARCH, params={"owner": self.owner, "word": word})["rows"]
        wanted = [key for key, doc in self.docs.items() if word in doc["body"]]
        expect(sorted(row["k"] for row in rows) == sorted(wanted), f"wrong matches for {word}")

    def nearest(self) -> None:
        """The index is approximate, but each row that it returns must be current."""
        rows = self.post("query", query=NEAREST,
                         params={"owner": self.owner, "v": self.vector()})["rows"]
        expect(len(rows) == min(3, len(self.docs)), "too few nearest rows")
        expect(all(self.docs[row["k"]]["v"] == row["v"] for row in rows), "a stale nearest row")

    def run(self, rate: float, stop: threading.Event) -> None:
        mix: dict[Callable[[], None], int] = {
            self.put: 40, self.delete: 8, self.link: 10, self.load: 1, self.kv: 10,
            self.merge: 3, self.work: 8, self.search: 12, self.nearest: 8}
        due = time.monotonic()
        try:
            while not stop.wait(max(0.0, due - time.monotonic())):
                step = self.random.choices(list(mix), list(mix.values()))[0]
                began = time.monotonic()
                step()
                self.counts[step.__name__] += 1
                self.slowest_s = max(self.slowest_s, time.monotonic() - began)
                due = max(due + 1 / rate, began - 1)
        finally:
            stop.set()

    def check(self) -> None:
        def rows(rest: str) -> Any:
            return self.post("query", lang="cypher",
                             query=f"MATCH (d:Doc {{owner: {self.owner}}}){rest}")["rows"]

        docs = rows(" RETURN d.k AS k, d.owner AS owner, d.body AS body, d.v AS v ORDER BY k")
        expect(docs == [self.docs[key] for key in sorted(self.docs)], "the documents differ")
        cites = [(row["a"], row["b"]) for row in rows("-[:Cites]->(e) RETURN d.k AS a, e.k AS b")]
        expect(sorted(cites) == sorted(self.cites.items()), "the edges differ")
        for key, value in self.values.items():
            expect(self.post("commands/kv/get", key=key)["value"] == value, f"{key} differs")
        queues = self.post("commands/work/stats", queue=f"q{self.owner}")["rows"]
        expect(not any(queue["ready"] + queue["leased"] for queue in queues),
               "a work item has not ended")


@dataclasses.dataclass
class Sample:
    commits: int
    rss_bytes: int
    disk_bytes: collections.Counter[str]


def take_sample(pid: int, folder: pathlib.Path | None, clients: list[Client]) -> Sample:
    disk: collections.Counter[str] = collections.Counter()
    for parent, _, names in os.walk(folder) if folder else ():
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                size = os.lstat(os.path.join(parent, name)).st_blocks * 512
                disk[os.path.relpath(parent, folder).split(os.sep)[0]] += size
    pages = int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1])
    commits = sum(client.commits for client in clients)
    return Sample(commits, pages * os.sysconf("SC_PAGESIZE"), disk)


def report(samples: list[Sample]) -> None:
    quarters = [samples[len(samples) * i // 4:len(samples) * (i + 1) // 4] for i in range(4)]
    medians = [statistics.median(sample.rss_bytes for sample in part) / MIB for part in quarters]
    ratio = medians[3] / medians[2]
    print("median RSS by quarter:", ", ".join(f"{median:.0f}" for median in medians),
          f"MiB; highest sample {max(sample.rss_bytes for sample in samples) / MIB:.0f} MiB")
    print(f"memory {'levels off' if ratio <= LEVEL_RATIO_MAX else 'STILL GROWS'}: the last quarter "
          f"has {ratio:.3f} times the third (target: at most {LEVEL_RATIO_MAX})")
    if not samples[-1].disk_bytes:
        print("disk use was not measured; give --storage-directory")
        return
    # Disk use falls with each cleanup, so compare two low points.
    early, late = (min(quarters[i], key=lambda sample: sample.disk_bytes.total()) for i in (1, 3))
    commits = max(1, late.commits - early.commits)
    growth = {name: size - early.disk_bytes[name] for name, size in sorted(late.disk_bytes.items())}
    print(f"disk growth: {(late.disk_bytes.total() - early.disk_bytes.total()) / commits:.0f} "
          f"bytes per commit over {commits} commits;",
          ", ".join(f"{name}/ {size / commits:.0f}" for name, size in growth.items()))


def exercise(options: argparse.Namespace, address: str, pid: int) -> None:
    folder = options.storage_directory if "://" in options.graph else pathlib.Path(options.graph)
    clients = [Client(address, owner, options.rows // options.clients)
               for owner in range(options.clients)]
    for client in clients:
        client.load(options.rows)
    stop, began, seconds = threading.Event(), time.monotonic(), options.minutes * 60
    samples: list[Sample] = []
    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        runs = [pool.submit(client.run, options.rate / len(clients), stop) for client in clients]
        try:
            while time.monotonic() - began < seconds and not stop.wait(min(1, seconds / 120)):
                samples.append(now := take_sample(pid, folder, clients))
                if len(samples) % 30 == 0:
                    print(f"{time.monotonic() - began:5.0f} s, {now.commits} commits, in MiB: "
                          f"RSS {now.rss_bytes / MIB:.0f}",
                          *(f"{name}/ {size / MIB:.1f}"
                            for name, size in sorted(now.disk_bytes.items())), sep=", ", flush=True)
        finally:
            stop.set()
    counts: collections.Counter[str] = collections.Counter()
    for client, run in zip(clients, runs, strict=True):
        run.result()
        counts += client.counts
    print(f"steps: {dict(counts)}; slowest {max(client.slowest_s for client in clients):.2f} s")
    report(samples)
    for client in clients:
        client.check()
    print("the data matches the model")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("graph", help="a new directory or storage URL; the graph is left behind")
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--minutes", type=float, default=30)
    parser.add_argument("--rate", type=float, default=100, help="steps per second, in total")
    parser.add_argument("--clients", type=int, default=4)
    parser.add_argument("--rows", type=int, default=4000, help="the most documents at any time")
    parser.add_argument("--older-than", default="10s")
    parser.add_argument("--cleanup-interval", default="15s")
    parser.add_argument("--storage-directory", type=pathlib.Path,
                        help="for a URL: the local directory in which the service keeps its data")
    options = parser.parse_args()
    subprocess.run([options.braid, "init", options.graph, "--schema", "-"], input=SCHEMA,
                   text=True, stdout=subprocess.DEVNULL, check=True)
    with tempfile.TemporaryFile("w+") as log, subprocess.Popen(
            [options.braid, "serve", f"g={options.graph}", "--listen", "127.0.0.1:0", "--json",
             "--older-than", options.older_than, "--keep-work", options.older_than,
             "--cleanup-interval", options.cleanup_interval],
            stdout=subprocess.PIPE, stderr=log) as server:
        try:
            line = server.stdout.readline() if server.stdout else b""
            expect(bool(line), "the server did not start")
            exercise(options, json.loads(line)["url"].partition("//")[2], server.pid)
        finally:
            server.terminate()
            server.wait()
            log.seek(0)
            problems = [event for event in log if '"level":"info"' not in event]
            print(f"{len(problems)} warnings or errors in the server's log\n", *problems[:10],
                  sep="", end="", flush=True)
    verified = subprocess.run([options.braid, "verify", options.graph], check=False)
    return int(server.returncode != 0 or verified.returncode != 0)


if __name__ == "__main__":
    sys.exit(main())
