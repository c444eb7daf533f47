# SPDX-License-Identifier: Apache-2.0
"""Checks that the installed Python package finds its own braid-sql, DuckDB and libcurl."""

import pathlib
import subprocess

import braid

SCHEMA = "node Item { size: I64 @key }"
with braid.init("first.braid", SCHEMA) as graph:
    graph.load({"Item": [{"size": 20}, {"size": 22}]})
parquet = pathlib.Path("items.parquet")
parquet.write_bytes(subprocess.check_output(
    ["braid", "export", "first.braid", "--type", "Item", "--format", "parquet"]))
with braid.init("second.braid", SCHEMA) as graph:
    graph.load({"Item": parquet})
    assert graph.query("SELECT sum(size)::INT FROM Item", lang="sql").scalar() == 42
assert "site-packages/braid/lib/braid/libduckdb.so" in pathlib.Path("/proc/self/maps").read_text()

# The program reaches a graph that Python has open through libcurl.
with braid.open("second.braid") as graph:
    graph.load({"Item": [{"size": 1}]})
    subprocess.check_output(["braid", "mutate", "second.braid", "-e", "CREATE (:Item {size: 2})"])
    assert graph.query("MATCH (i:Item) RETURN sum(i.size)").scalar() == 45
print("check_module: SQL, Parquet and sharing work")
