#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made the archives in this folder, once:

    python3 tests/compat/v4/make.py LAST_PROGRAM_OF_FORMAT_3 FIRST_PROGRAM_OF_FORMAT_4

before.tar.gz has nullable vectors in a fixed-size column. graph.tar.gz has the same rows in a
variable-size column, and two outbox consumers. tests/compat/format4_test.py reads them.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

SCHEMA = "node Chunk {\n  slug: String @key\n  vector: Vector(3)?\n}\n"
ROWS = [{"type": "Chunk", "data": data} for data in (
    {"slug": "a"}, {"slug": "b", "vector": [1.5, -2.5, 0.25]}, {"slug": "c"},
    {"slug": "d", "vector": [0.5, 4.5, 8.5]})]
VECTORS = [("init g --schema - --as compat", SCHEMA),
           *(("load g --data - --as compat", json.dumps(row)) for row in ROWS),
           ("optimize g --all", "")]
CONSUMERS = [(f"{command} --as compat", "") for command in (
    "outbox claim g --consumer mail --branch main --key first",
    "outbox ack g --consumer mail --epoch 1 --through 1",
    "outbox release g --consumer mail --epoch 1 --dead-letter --reason bounced",
    "kv put g theme dark",
    "outbox rewind g --consumer cache --domain kv --to latest --skip")]


def make(program, name, steps):
    braid = pathlib.Path(program).resolve()
    packed = pathlib.Path(__file__).resolve().with_name(name)
    with tempfile.TemporaryDirectory() as folder:
        for command, data in steps:
            subprocess.run([braid, *command.split()], input=data.encode(), cwd=folder, check=True)
        subprocess.run(["tar", "-czf", packed, "--exclude=state", "--exclude=LOCK", "g"],
                       cwd=folder, check=True)


if __name__ == "__main__":
    make(sys.argv[1], "before.tar.gz", VECTORS)
    make(sys.argv[2], "graph.tar.gz", VECTORS + CONSUMERS)
