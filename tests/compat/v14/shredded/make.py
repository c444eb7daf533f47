#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""How the stored graphs were made. Do not run it again: they are frozen.

    make.py BRAID graph.tar.gz     with a release of format 14
    make.py BRAID before.tar.gz    with one of format 13, which stores whole documents
"""

import json
import pathlib
import subprocess
import sys
import tempfile

VALUES = [
    False, True, 0, 1, 2**63 - 1, -2**63, 1.0, -0.0, 5e-324, {"$float": "NaN"},
    {"$float": "-Infinity"}, "", "1", "€😀", {"$date": "1969-12-31"},
    {"$datetime": "2024-03-05T10:15:30.001Z"},
    {"$datetime": "2024-03-05T10:15+01:00[Europe/Oslo]"}, {"$localdatetime": "2024-03-05T10:15:30"},
    {"$time": "10:15+01:00"}, {"$localtime": "10:15"}, {"$duration": "P1M1DT2H"},
    {"$point": "SRID=4326;POINT (10.75 59.91)"}, {"$base64": "AP8="}, [], [0.5, 1.0], [1, "a"],
    {"a": {"b": 1}}]
# A fragment is packed from 1 MiB on, and has a file of shapes from 1,024 rows on.
NODES, EDGES, PADDING = 1024, 64, 1100
UPDATES = ["MATCH (n) WHERE n.k < 20 SET n.word = 'new'",
           "MATCH (n) WHERE n.k < 10 SET n.word = 'tea' REMOVE n.odd",
           "MATCH (n) WHERE n.k < 5 SET n:C",
           "MATCH ()-[e]->() WHERE e.k < 6 SET e.word = 'new' REMOVE e.pad"]


def data(k, padding):
    """`any` has a column of each kind. Of `odd`, only the integers are frequent enough for one."""
    value = VALUES[k % len(VALUES)]
    return {"k": k, "any": value, "odd": value if k < len(VALUES) else 7, "pad": "." * padding,
            **({"word": ["tea", "bread"][k % 2]} if k % 3 else {}),
            **({f"rare{k}": 0.5} if k % 100 == 0 else {})}


def nodes(first=0):
    return [{"id": f"n{k:04}", "labels": [["A"], ["A", "B"], []][k % 3] if k < 500 else ["D"],
             "data": data(k, PADDING)} for k in range(first, first + NODES)]


def edges():
    return [{"id": f"e{k:02}", "edge": "RRS"[k % 3], "from": f"n{k:04}", "to": f"n{2 * k:04}",
             "data": data(k, PADDING * NODES // EDGES)} for k in range(EDGES)]


def updated_rows():
    """The rows after UPDATES."""
    rows = nodes() + edges()
    for row in rows[:20] + rows[NODES:NODES + 6]:
        row["data"]["word"] = "new"
    for row in rows[:5]:
        row["labels"].append("C")
    for row in rows[:10]:
        row["data"]["word"] = "tea"
        del row["data"]["odd"]
    for row in rows[NODES:NODES + 6]:
        del row["data"]["pad"]
    return rows


def lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows).encode()


def main():
    braid, packed = (pathlib.Path(word).resolve() for word in sys.argv[1:])
    with tempfile.TemporaryDirectory() as folder:
        def run(*words, data=b""):
            subprocess.run([braid, *words, "--as", "ada"], input=data, cwd=folder, check=True)

        run("init", "g", "--schemaless")
        run("load", "g", "--data", "-", data=lines(nodes() + edges()))
        for text in UPDATES:
            run("mutate", "g", "-e", text)
        subprocess.run(["tar", "-czf", packed, "g/FORMAT", "g/log", "g/names", "g/objects"],
                       cwd=folder, check=True)


if __name__ == "__main__":
    main()
