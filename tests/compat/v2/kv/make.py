#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made graph.tar.gz, once, with the first program that wrote format 2 (commit 4d63732):

    python3 tests/compat/v2/kv/make.py build/release/bin/braid

The expectations below follow from STEPS and docs/user/kv.md, not from any output of Braid.
tests/compat/kv_test.py checks them.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

SCHEMA = b"node Item { slug: String @key  count: I64  note: String? }"
BINARY = bytes(range(256))
LONG = "long text " * 120_000  # more than a record carries, so the row is staged in a file
STAGED = 'query q($t: String) { insert Item { slug: "c", count: 3, note: $t } }'

# idempotency key (None: maintenance), command, standard input
STEPS = [
    ("row", ["mutate", "g", "-e", 'insert Item { slug: "a", count: 1 }'], b""),
    ("dark", ["kv", "put", "g", "theme", "dark"], b""),
    ("blue", ["kv", "put", "g", "theme", "blue"], b""),
    ("mobile", ["kv", "put", "g", "theme", "light", "--namespace", "mobile"], b""),
    ("binary", ["kv", "put", "g", "bytes", "-", "--from-file"], BINARY),
    ("early", ["kv", "put", "g", "early", "x", "--namespace", "emptied"], b""),
    ("erase-early", ["kv", "delete", "g", "early", "--namespace", "emptied"], b""),
    ("late", ["kv", "put", "g", "late", "x"], b""),
    ("fence", ["kv", "put", "g", "leader", "ann", "--namespace", "lease", "--fence", "2:10"], b""),
    ("start", ["kv", "cas", "g", "cursor", "0", "--expect-absent", "--namespace", "import"], b""),
    ("batch", ["kv", "cas", "g", "cursor", "1", "--expect", "0", "--namespace", "import",
               "-e", 'insert Item { slug: "b", count: 2 }'], b""),
    (None, ["optimize", "g", "--all"], b""),
    (None, ["cleanup", "g", "--keep", "1", "--yes"], b""),
    (None, ["optimize", "g", "--checkpoint"], b""),
    ("erase-late", ["kv", "delete", "g", "late"], b""),
    ("absent", ["kv", "delete", "g", "never"], b""),
    ("empty", ["kv", "put", "g", "gr\u00fc\u00df", ""], b""),
    ("staged", ["kv", "cas", "g", "cursor", "2", "--expect", "1", "--namespace", "import",
                "-e", STAGED, "--params-file", "-"], json.dumps({"t": LONG}).encode()),
]

# Every namespace that was written: its keys in order.
KEYS = {
    "default": {"bytes": BINARY, "gr\u00fc\u00df": b"", "theme": b"blue"},
    "emptied": {},
    "import": {"cursor": b"2"},
    "lease": {"leader": b"ann"},
    "mobile": {"theme": b"light"},
}
ROWS = [{"slug": "a", "count": 1}, {"slug": "b", "count": 2},
        {"slug": "c", "count": 3, "note": LONG}]
GRAPH_COMMITS = ["row", "batch", "staged"]
# idempotency key of each key-value write: the receipt's scope_version and existed
RECEIPTS = {
    "dark": (1, False), "blue": (2, True), "mobile": (1, False), "binary": (3, False),
    "early": (1, False), "erase-early": (2, True), "late": (4, False), "fence": (1, False),
    "start": (1, False), "batch": (2, True), "erase-late": (5, True), "absent": (5, False),
    "empty": (6, False), "staged": (3, True),
}
KEY_COMMITS = [key for key in RECEIPTS if key != "absent"]


def arguments(key, command):
    return [*command, "--key", key, "--as", "compat"] if key else command


def main():
    braid = pathlib.Path(sys.argv[1]).resolve()
    packed = pathlib.Path(__file__).resolve().with_name("graph.tar.gz")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([braid, "init", "g", "--schema", "-", "--as", "compat"], input=SCHEMA,
                       cwd=folder, check=True)
        for key, command, data in STEPS:
            subprocess.run([braid, *arguments(key, command)], input=data, cwd=folder, check=True)
        subprocess.run(["tar", "-czf", packed, "g"], cwd=folder, check=True)


if __name__ == "__main__":
    main()
