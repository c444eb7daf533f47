#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made the archives in this folder, once, with the first program that wrote format 3:

    python3 tests/compat/v3/make.py build/release/bin/braid

Each graph has one load in fragments and one in the log, and no state store.
tests/compat/format3_test.py expects the rows below.
"""
import json
import pathlib
import subprocess
import sys
import tempfile

TYPED = """
interface Message { slug: String @key }
node Post implements Message { extra: Json? }
node Comment implements Message {}
edge Cites: Comment -> Message, Post -> Comment
"""
DOCUMENT = {"all": [None, False, True, -1, 2**64 - 1, 1.0, "é" * 100, {"": []}]}
EXTENDED = [{"$float": "NaN"}, {"$base64": "AP8="}, {"$date": "2024-03-05"},
            {"$date": "+999999999-12-31"}, {"$localtime": "10:15"}, {"$time": "10:15+02:00"},
            {"$localdatetime": "2024-03-05T10:15:30"}, {"$datetime": "2024-03-05T10:00:00.000Z"},
            {"$datetime": "2024-03-05T10:00+01:00[Europe/Oslo]"}, {"$duration": "P1Y2DT3S"}]
LOADS = ("flushed", "logged")


def typed_rows(name):
    pairs = [("Comment", "Post"), ("Comment", "Comment"), ("Post", "Comment")]
    return [{"type": "Post", "data": {"extra": DOCUMENT, "slug": name}},
            {"type": "Comment", "data": {"slug": name}},
            *({"edge": "Cites", "from": name, "to": name, "from_type": source, "to_type": target,
               "data": {"id": name + source + target}} for source, target in pairs)]


def schemaless_rows(name):
    return [{"labels": ["A", "B"], "id": name, "data": {**DOCUMENT, "extended": EXTENDED}},
            {"edge": "LOOP", "from": name, "to": name, "id": name, "data": {}}]


GRAPHS = {"typed": (TYPED, typed_rows), "schemaless": ("schemaless", schemaless_rows)}


def lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows).encode()


def main():
    braid = pathlib.Path(sys.argv[1]).resolve()
    for name, (schema, rows) in GRAPHS.items():
        packed = pathlib.Path(__file__).resolve().with_name(f"{name}.tar.gz")
        steps = [("init g --schema - --as compat", schema.encode()),
                 ("load g --data - --as compat", lines(rows(LOADS[0]))), ("optimize g --all", b""),
                 ("load g --data - --as compat", lines(rows(LOADS[1])))]
        with tempfile.TemporaryDirectory() as folder:
            for command, data in steps:
                subprocess.run([braid, *command.split()], input=data, cwd=folder, check=True)
            subprocess.run(["tar", "-czf", packed, "--exclude=state", "--exclude=LOCK", "g"],
                           cwd=folder, check=True)


if __name__ == "__main__":
    main()
