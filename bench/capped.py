#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Loads and operates a graph that is larger than the limit on the data segment (`ulimit -d`).

Prints the processor time and the most anonymous memory of each command, and checks the results.
"""

import argparse
import pathlib
import random
import re
import resource
import shlex
import subprocess
import sys
import tempfile
import time

SCHEMA = "node Doc {{ k: I64 @key  n: I64  body: String {more} }}  edge Link: Doc -> Doc"


class Run:
    def __init__(self, options: argparse.Namespace, folder: pathlib.Path) -> None:
        self.options, self.folder, self.failures = options, folder, 0

    def braid(self, command: str, wanted: str = "") -> str:
        def seconds() -> float:
            return float(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]))

        began, peak_kib = seconds(), 0
        words = ["prlimit", f"--data={self.options.cap_mib << 20}", self.options.braid.resolve()]
        with tempfile.TemporaryFile("w+") as output, subprocess.Popen(
                words + shlex.split(command), cwd=self.folder,
                stdout=output, stderr=output) as child:
            while child.poll() is None:
                status = pathlib.Path(f"/proc/{child.pid}/status").read_text()
                peak_kib = max([peak_kib, *map(int, re.findall(r"RssAnon:\s*(\d+)", status))])
                time.sleep(0.02)
            output.seek(0)
            text = output.read()
        print(f"{seconds() - began:6.1f} s {peak_kib >> 10:4} MiB  {command[:90]}", flush=True)
        if child.returncode != 0 or wanted not in text:
            self.failures += 1
            print(f"FAILED with status {child.returncode}: {text[:500]}", flush=True)
        return text

    def count(self, match: str, wanted: int) -> None:
        self.braid(f"query g --format csv -e 'MATCH {match} RETURN count(*)'", f"\n{wanted}\n")

    def load_docs(self, keys: range, offset: int, more: str = "") -> None:
        bodies = random.Random(offset)
        with (self.folder / "rows.jsonl").open("w") as out:
            for k in keys:
                body = bodies.randbytes(self.options.row_bytes // 2).hex()
                out.write(f'{{"type":"Doc","id":"{k}",'
                          f'"data":{{"k":{k},"n":{k + offset},"body":"{body}"}}}}\n')
        self.braid(f"load g --data rows.jsonl {more}")

    def operate(self) -> None:
        nodes, edges, schemaless = self.options.nodes, self.options.edges, self.options.schemaless
        schema = self.folder / "schema.pg"
        schema.write_text("schemaless" if schemaless else SCHEMA.format(more=""))
        self.braid("init g --schema schema.pg")
        self.load_docs(range(nodes), 0)
        with (self.folder / "links.csv").open("w") as out:
            out.write("from,to\n")
            out.writelines(f"{i * 7919 % (nodes - 1)},{i % nodes}\n" for i in range(edges))
        self.braid("load g --data links.csv --type Link")
        print(sum(file.stat().st_size for file in self.folder.glob("g/**/*")) >> 20, "MiB on disk")
        self.count("(:Doc)-[:Link]->(b:Doc) WHERE b.k % 2 = 0", edges // 2)
        self.braid("mutate g -e 'CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.n IS UNIQUE'")
        self.braid("branch create g side")
        self.load_docs(range(0, nodes, 2), 2 * nodes, "--mode merge")
        self.load_docs(range(1, nodes, 2), 4 * nodes, "--mode merge --branch side")
        self.braid("branch merge g side")
        self.braid("branch delete g side --yes")
        self.braid("verify g")
        self.braid("optimize g --all")
        schema.write_text(self.braid("schema propose g") if schemaless
                          else SCHEMA.format(more="rank: I64 = 1"))
        self.braid(f"schema apply g --schema schema.pg --yes {'--convert' * schemaless}")
        self.braid("cleanup g --keep 1 --yes")
        self.count(f"(d:Doc) WHERE d.n = d.k + {2 * nodes} * (1 + d.k % 2)", nodes)
        self.braid("verify g")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=pathlib.Path, help="a new directory, which is left behind")
    parser.add_argument("--braid", type=pathlib.Path, default="build/release/bin/braid")
    parser.add_argument("--cap-mib", type=int, default=200)
    parser.add_argument("--nodes", type=int, default=800_000, help="an even number")
    parser.add_argument("--edges", type=int, default=4_000_000, help="an even number")
    parser.add_argument("--row-bytes", type=int, default=1000)
    parser.add_argument("--schemaless", action="store_true")
    options = parser.parse_args()
    options.folder.mkdir()
    run = Run(options, options.folder)
    run.operate()
    return min(run.failures, 1)


if __name__ == "__main__":
    sys.exit(main())
