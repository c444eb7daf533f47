#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures statements that touch only some columns of their nodes, beside other databases.

The first table has nodes with embeddings, in Braid, Ladybug, DuckDB and PostgreSQL with pgvector.
The second has twenty times as many nodes without them, in a schemaless graph and in DuckDB. The run
fails unless all systems return the same rows. README.md names the packages.
"""

import argparse
import contextlib
import csv
import importlib
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from column_systems import (
    DIMENSIONS,
    RUNNER,
    UPDATED_NODES,
    Answer,
    Braid,
    DuckDb,
    Ladybug,
    PostgreSql,
    System,
    measure,
)

braid, duckdb, numpy, pyarrow, parquet = map(
    importlib.import_module, ["braid", "duckdb", "numpy", "pyarrow", "pyarrow.parquet"])

NEAREST_NODES = 10
NODES_WITHOUT_VECTOR = 10
ITEMS_PER_NODE = 20
BRAIDS = ["Braid, schemaless", "Braid, typed"]
ITEM_COLUMNS = ["id", "code", "note", "score"]

Rows = list[tuple[Any, ...]]


def check(title: str, rows: Rows, expected: Rows) -> None:
    if rows != expected:
        sys.exit(f"{title}: got {len(rows)} rows, {rows[:10]}; "
                 f"expected {len(expected)}, {expected[:10]}")


def print_row(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def print_head(*titles: str) -> None:
    print()
    print_row(*titles)
    print("|---" * len(titles) + "|")


def write_documents(file: Path, nodes: int) -> tuple[list[float], Rows]:
    """Returns a query vector that is near ten of the nodes, and their ids from the nearest."""
    vectors = numpy.random.default_rng(1).standard_normal((nodes, DIMENSIONS), dtype="f4")
    parquet.write_table(pyarrow.table({
        "id": numpy.arange(nodes), "name": [f"doc {n}" for n in range(nodes)],
        "rank": numpy.zeros(nodes, "i8"),
        "embedding": pyarrow.FixedSizeListArray.from_arrays(vectors.ravel(), DIMENSIONS)}), file)
    query = vectors[::nodes // NEAREST_NODES][:NEAREST_NODES].sum(0)
    closeness = vectors @ query / numpy.linalg.norm(vectors, axis=1)
    return query.tolist(), [(int(n),) for n in numpy.argsort(-closeness)[:NEAREST_NODES]]


def measure_documents(name: str, system: System, file: Path, nodes: int,
                      search: tuple[list[float], Rows], runs: int) -> dict[str, float]:
    seconds, size_bytes = system.load(file), system.size_bytes()
    added = range(nodes, nodes + NODES_WITHOUT_VECTOR)
    system.execute([system.INSERT.format(n) for n in added])
    nearest = system.ask(system.NEAREST, runs, search[0])
    check(f"{name}, the ten nearest", nearest.rows, search[1])
    lacking = system.ask(system.IS_NULL, runs)
    check(f"{name}, IS NULL", sorted(lacking.rows), [(n,) for n in added])
    projected = system.ask(system.PROJECTION, runs)
    check(f"{name}, the projection", sorted(projected.rows),
          [(n, f"doc {n}" if n < nodes else "new", 0) for n in range(added.stop)])
    update = system.ask(system.UPDATE, runs)
    check(f"{name}, SET", sorted(system.ask(system.RANKS).rows),
          [(n, runs + 1) for n in range(min(UPDATED_NODES, added.stop))])
    return {"The ten nearest, ms": nearest.ms, "`IS NULL`, ms": lacking.ms,
            "All nodes without their vectors, ms": projected.ms,
            f"`SET` on {UPDATED_NODES:,} nodes, ms": update.ms,
            "Written by that `SET`, kB": update.written_bytes / 1e3,
            "Size on disk, MB": size_bytes / 1e6, "Load from Parquet, s": seconds}


def compare_documents(folder: Path, nodes: int, options: argparse.Namespace) -> None:
    """Only one system is open at a time."""
    file = folder / "documents.parquet"
    search = write_documents(file, nodes)
    openers: dict[str, Callable[[Path, contextlib.ExitStack], System]] = {
        BRAIDS[0]: partial(Braid, is_typed=False), BRAIDS[1]: partial(Braid, is_typed=True),
        "Ladybug": lambda path, _: Ladybug(path), "DuckDB": DuckDb,
        "pgvector": partial(PostgreSql, programs=options.postgres)}
    figures = {}
    for number, (name, opener) in enumerate(openers.items()):
        with contextlib.ExitStack() as stack:
            system = opener(folder / str(number), stack)
            figures[name] = measure_documents(name, system, file, nodes, search, options.runs)
    print_head(f"{nodes:,} nodes with {DIMENSIONS:,} dimensions", *figures,
               "Schemaless / best peer", "Typed / best peer")
    for title in figures[BRAIDS[0]]:
        best = min(each[title] for name, each in figures.items() if name not in BRAIDS)
        print_row(title, *(f"{each[title]:,.2f}" for each in figures.values()),
                  *(f"{figures[name][title] / best:.2f}" if best else "" for name in BRAIDS))


def exported_items(file: Path) -> Rows:
    with file.open(newline="") as text:
        return sorted(tuple(row[name] for name in ITEM_COLUMNS) for row in csv.DictReader(text))


def print_pair(title: str, ours: Answer, theirs: Answer) -> None:
    check(title, sorted(ours.rows), sorted(theirs.rows))
    if not ours.rows:
        sys.exit(f"{title}: there are no rows")
    print_row(title, f"{ours.ms:,.2f}", f"{theirs.ms:,.2f}", f"{ours.ms / theirs.ms:.2f}")


def measure_items(folder: Path, graph: Any, duck: Any, code: str, runs: int) -> None:
    def sql(text: str, before: Callable[[], object] = lambda: None) -> Answer:
        return measure(lambda: duck.execute(text).fetchall(), runs, before=before)

    def search(**named: str) -> Answer:
        return measure(lambda: [(hit.node["id"],) for hit in graph.search("Item", code, **named)],
                       runs)

    by_code = f"SELECT id FROM Item WHERE code = '{code}'"
    print_pair("`search(label, text)`", search(),
               sql(f"{by_code} OR contains(' ' || note || ' ', ' {code} ')"))
    print_pair("The same with the property named", search(text_property="code"), sql(by_code))
    one_row = f"SELECT code, score FROM Item WHERE code = '{code}'"
    print_pair("SQL for one row", measure(lambda: graph.query(one_row), runs), sql(one_row))

    ours, theirs = folder / "braid.csv", folder / "duckdb.csv"
    export = measure(lambda: [graph.export(ours, type="Item", columns=True)], runs,
                     before=lambda: ours.unlink(missing_ok=True))
    copy = sql(f"COPY Item TO '{theirs}'", before=lambda: theirs.unlink(missing_ok=True))
    print_pair("Export to CSV", export._replace(rows=exported_items(ours)),
               copy._replace(rows=exported_items(theirs)))

    def commit() -> None:
        graph.execute("MATCH (n:Item {id: 7}) SET n.score = n.score + 1")

    columns = sql("SELECT column_name FROM (DESCRIBE Item)",
                  before=lambda: duck.execute("UPDATE Item SET score = score + 1 WHERE id = 7"))
    for procedure, column in (("db.schema.nodeTypeProperties", "propertyName"),
                              ("apoc.meta.data", "property")):
        call = partial(graph.query, f"CALL {procedure}() YIELD {column} RETURN {column}")
        print_pair(f"`{procedure}` after a commit", measure(call, runs, before=commit), columns)


def compare_items(folder: Path, nodes: int, options: argparse.Namespace) -> None:
    count = nodes * ITEMS_PER_NODE
    items = pyarrow.table({
        "id": numpy.arange(count), "code": [f"c{n}" for n in range(count)],
        "note": [f"part w{n % 997} of kind k{n % 89}" for n in range(count)],
        "score": numpy.arange(count) % 100})
    with braid.init(folder / "items") as graph, duckdb.connect(folder / "items.duckdb") as duck:
        graph.load(items, "Item")
        graph.command("optimize")
        duck.register("items", items)
        duck.execute("CREATE TABLE Item AS FROM items; CHECKPOINT")
        print_head(f"{count:,} schemaless nodes", "Braid, ms", "DuckDB, ms", "Ratio")
        measure_items(folder, graph, duck, f"c{count // 2}", options.runs)


def main() -> None:
    tables = {"embeddings": compare_documents, "labels": compare_items}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, nargs="+", default=[10_000, 100_000],
                        help="the sizes of the first table; at least 100")
    parser.add_argument("--tables", nargs="+", choices=list(tables), default=list(tables))
    parser.add_argument("--runs", type=int, default=5, help="of each statement")
    parser.add_argument("--postgres", type=Path, default=Path(sys.prefix, "bin"),
                        help="the directory of initdb")
    parser.add_argument("--directory", type=Path, default=Path("/var/tmp"),
                        help="on the disk to measure")
    options = parser.parse_args()
    if min(options.nodes) < 100 or options.runs < 1:
        parser.error("--nodes must be at least 100, and --runs at least 1")
    if "embeddings" in options.tables:
        if not (options.postgres / "initdb").exists():
            sys.exit(f"{options.postgres} has no initdb; see bench/README.md#columns")
        if not (RUNNER.parent / "node_modules/@ladybugdb/core").exists():
            sys.exit("Ladybug is not installed; see bench/README.md#columns")
    print(f"Braid {braid.__version__}, DuckDB {duckdb.__version__}")
    for nodes in options.nodes:
        for table in options.tables:
            with tempfile.TemporaryDirectory(dir=options.directory.resolve()) as folder:
                Path(folder).chmod(0o711)  # PostgreSQL may run as another user
                tables[table](Path(folder), nodes, options)


if __name__ == "__main__":
    main()
