# SPDX-License-Identifier: Apache-2.0
"""Made graph.tar.gz, whose fragments use every packed encoding: make.py BRAID."""

import hashlib
import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile

SCHEMA = """
node Item { k: I64 @key  size: I32?  colour: String  note: String  code: String  mark: String?
            price: F64 }
edge Link: Item -> Item
"""
COUNT = 8400
KEYS = [(i % 3 << 40) + i for i in range(COUNT)]
ITEMS = [{"k": k, "size": None if i % 9 == 0 else i % 50 - 25, "colour": "rgb"[i % 3],
          "note": f"note {i} of the inventory", "code": f"item-{i}",
          "mark": None if i % 100 else hashlib.sha256(str(i).encode()).hexdigest(),
          "price": i % 4 + 0.5} for i, k in enumerate(KEYS)]
LINKS = [(KEYS[i // 2], KEYS[i * 3 % COUNT]) for i in range(COUNT)]


def main(braid):
    rows = [{"type": "Item", "data": item} for item in ITEMS]
    rows += [{"edge": "Link", "from": str(source), "to": str(target)} for source, target in LINKS]
    with tempfile.TemporaryDirectory() as folder:
        graph = f"{folder}/g"
        subprocess.run([braid, "init", graph, "--schema", "-"], input=SCHEMA, text=True, check=True)
        subprocess.run([braid, "load", graph, "--data", "-"], text=True, check=True,
                       input="".join(json.dumps(row) + "\n" for row in rows))
        with tarfile.open(pathlib.Path(__file__).with_name("graph.tar.gz"), "w:gz") as packed:
            packed.add(graph, "g")


if __name__ == "__main__":
    main(sys.argv[1])
