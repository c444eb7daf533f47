#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made graph.tar.gz, once, with the first program that had fences and checkpoints:

    python3 tests/compat/v1/fenced/make.py build/release/bin/braid

and ../summed/graph.tar.gz with the first of state format 6, by naming that folder last.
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
    corpus = pathlib.Path(sys.argv[2]) if len(sys.argv) > 2 else pathlib.Path(__file__).parent
    packed = corpus.resolve() / "graph.tar.gz"
    subprocess.run(["sh", "-ec", COMMANDS, pathlib.Path(sys.argv[1]).resolve(), packed],
                   cwd=folder, check=True)
