# SPDX-License-Identifier: Apache-2.0
"""A graph in which one node has 500,000 edges: statements on single edges, and batches."""

from pathlib import Path

from systems import Json

LEAVES = 500_000
# Between the keys of a small batch.
STRIDE = 397
BATCH = 100_000


def write(folder: Path) -> None:
    """Writes the files that dataset.write() does. Node 0 is the hub; negative ids have no edges."""
    folder.mkdir(parents=True, exist_ok=True)
    files = {
        "Item.csv": ["id,score", *(f"{i},{i % 100}" for i in range(-9, LEAVES + 1))],
        "Link.csv": ["from,to", *(f"0,{i}" for i in range(1, LEAVES + 1))],
        "schema.pg": ["node Item { id: I64 @key  score: I64? }", "edge Link: Item -> Item"],
        "schema.cypher": ["create node table Item (id INT64, score INT64, PRIMARY KEY (id));",
                          "create rel table Link (FROM Item TO Item);"],
        "copy.cypher": [f'COPY {name} FROM "./{name}.csv" (HEADER=true);'
                        for name in ("Item", "Link")],
    }
    for name, lines in files.items():
        (folder / name).write_text("\n".join(lines) + "\n")


def requests() -> dict[str, Json]:
    """By title, in the order in which they run. A write is checked by a read of its effect."""
    def steps(text: str, values: range) -> list[Json]:
        return [{"text": text, "parameters": {"n": value}} for value in values]

    def writes(text: str, values: range, check: str) -> Json:
        return {"steps": [*({**step, "write": True} for step in steps(text, values)),
                          {"text": check, "timed": False}]}

    edge = "MATCH (:Item {id: 0})-[r:Link]->(b:Item {id: $n})"
    edges = "MATCH (:Item)-[:Link]->(b:Item) RETURN count(*), sum(b.id)"
    nodes = "MATCH (a:Item) RETURN count(*), sum(a.score)"
    leaves, starts = range(7, LEAVES, LEAVES // 5), range(10**6, 10**6 + 3 * BATCH, BATCH)
    batch = f"UNWIND range($n, $n + {BATCH - 1}) AS i"
    spread = f"UNWIND range($n, $n + {999 * STRIDE}, {STRIDE}) AS i MATCH (a:Item {{id: i}})"
    update = f"{spread} SET a.score = a.score + 1"
    lookups = [step for n in range(11, 21) for step in (
        {**steps(update, range(n, n + 1))[0], "write": True, "timed": False},
        *steps(f"{spread} RETURN count(*), sum(a.score)", range(n + 10, n + 11)))]
    return {
        "find an edge of the hub": {"steps": steps(f"{edge} RETURN b.id", leaves)},
        "merge an edge of the hub": writes(
            "MATCH (a:Item {id: 0}), (b:Item {id: $n}) MERGE (a)-[:Link]->(b)",
            range(-5, 0), edges),
        "delete an edge of the hub": writes(f"{edge} DELETE r", leaves, edges),
        "filter the hub's neighbours": {"steps": steps(
            "MATCH (:Item {id: 0})-[:Link]->(b:Item {score: $n}) RETURN count(*)", range(5))},
        "UNWIND: update 1,000 nodes": writes(update, range(1, 11), nodes),
        "UNWIND: 1,000 lookups after a commit": {"steps": lookups},
        "UNWIND: create nodes": writes(
            f"{batch} CREATE (:Item {{id: i, score: 1}})", starts, nodes),
        "UNWIND: update nodes": writes(
            f"{batch} MATCH (a:Item {{id: i}}) SET a.score = 2", starts, nodes),
        "UNWIND: create edges": writes(
            f"{batch} WITH i, i - 999999 AS j MATCH (a:Item {{id: i}}) WITH a, j "
            "MATCH (b:Item {id: j}) CREATE (a)-[:Link]->(b)", starts, edges),
        "UNWIND: merge nodes": writes(f"{batch} MERGE (:Item {{id: i + 150000}})", starts, nodes),
    }
