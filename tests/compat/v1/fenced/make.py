#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made graph.tar.gz, once, with the first program that had fences and checkpoints:

    python3 tests/compat/v1/fenced/make.py build/release/bin/braid

What must be read of it follows from these commands, and stands in tests/compat/graph_test.cc.
"""
import pathlib
import subprocess
import sys
import tempfile

COMMANDS = """
echo 'node Item { slug: String @key  count: I64 }' | "$0" init g --schema - --as compat
"$0" mutate g -e 'insert Item { slug: "a", count: 1 }' --fence 2:10 --if-version 0 --as compat
"$0" optimize g --checkpoint
"$0" branch create g gone --as compat
"$0" load g --branch gone --data - --fence 1:1 --as compat </dev/null
"$0" branch delete g gone --fence 1:1 --yes --as compat
tar -czf "$1" g
"""

with tempfile.TemporaryDirectory() as folder:
    packed = pathlib.Path(__file__).resolve().with_name("graph.tar.gz")
    subprocess.run(["sh", "-ec", COMMANDS, pathlib.Path(sys.argv[1]).resolve(), packed],
                   cwd=folder, check=True)
