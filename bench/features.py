#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times small tasks of the guides through each interface, on a graph and on a much larger one.

No task needs more than a few rows, so a ratio far above 1 shows work that follows the size of the
graph. A task is a list of statements, and its time is the median of three runs after a first one.
"""

import argparse
import contextlib
import functools
import importlib
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

from bolt import Server

braid = importlib.import_module("braid")
neo4j = importlib.import_module("neo4j")

# It runs a statement on a branch.
Run = Callable[[str, str], object]
INTERFACES = ["Python", "command", "Bolt", "HTTP"]
RUNS = 4
SETUP = [
    "CREATE CONSTRAINT FOR (n:Item) REQUIRE n.id IS UNIQUE",
    "CREATE FULLTEXT INDEX words FOR (n:Item) ON EACH [n.text]",
    "CREATE VECTOR INDEX places FOR (n:Item) ON n.place OPTIONS {indexConfig: "
    "{`vector.dimensions`: 4, `vector.similarity_function`: 'euclidean'}}",
    "UNWIND range(0, NODES - 1) AS i CREATE (:Item {id: i, score: i % 100, text: 'word' + i, "
    "place: [sin(i), cos(i), sin(3 * i), cos(7 * i)]})",
    "UNWIND range(0, 2 * NODES - 1) AS i MATCH (a:Item {id: i / 2}), "
    "(b:Item {id: i * 7919 % NODES}) CREATE (a)-[:LINK {weight: 1 + i % 5}]->(b)",
    "UNWIND range(0, 9) AS i CREATE (:Rare {id: i})-[:OWNS]->(:Rare {id: 10 + i})"]
ITEM = "MATCH (n:Item {id: 10#})"
DRAFT = ["CALL braid.branch.create('NAME', 'main')", f"@{ITEM} SET n.score = -2#"]
# `#` stands for the number of the run, and NAME for a name that no other run has. A statement
# that begins with @ runs on the branch of that name.
TASKS = {
    "Find a node by its key": [f"{ITEM} RETURN n"],
    "Find nodes in a range": ["MATCH (n:Item) WHERE 5 < n.id < 15 RETURN n.text"],
    "The first ten in order": ["MATCH (n:Item) RETURN n.id ORDER BY n.id DESC LIMIT 10"],
    "Count a label": ["MATCH (n:Item) RETURN count(*)"],
    "Scan a rare label": ["MATCH (a:Rare)-[:OWNS]->(b) RETURN a.id, b.id"],
    "Three hops": [f"{ITEM}-[*1..3]->(m) RETURN m.id"],
    "Expand a path with APOC": [f"{ITEM} CALL apoc.path.subgraphNodes(n, {{maxLevel: 2}}) "
                                "YIELD node RETURN node.id"],
    "Search a text": ["CALL db.index.fulltext.queryNodes('words', 'word1#') YIELD node "
                      "RETURN node.id"],
    "Search a vector": ["CALL db.index.vector.queryNodes('places', 5, [0.1, 0.2, 0.#, 1.0]) "
                        "YIELD node RETURN node.id"],
    "An algorithm on a rare label": ["CALL algo.wcc({labels: 'Rare', types: 'OWNS'})"],
    "List labels and keys": ["CALL db.labels()", "CALL db.propertyKeys()"],
    "Describe the schema": ["CALL db.schema.visualization()"],
    "Count each type": ["CALL braid.count()"],
    "Create a node": ["CREATE (:Note {text: 'NAME'})"],
    "Set a property": [f"{ITEM} SET n.score = -1#"],
    "Set a text, and search it": [f"{ITEM} SET n.text = 'NAME'",
                                  "CALL db.index.fulltext.queryNodes('words', 'NAME')"],
    "Set a vector, and search it": [f"{ITEM} SET n.place = [1.0, 1.0, 1.0, 0.#]",
                                    "CALL db.index.vector.queryNodes('places', 5, [1, 1, 1, 0])"],
    "Merge an edge": [f"{ITEM}, (m:Item {{id: 7}}) MERGE (n)-[:KNOWS]->(m)"],
    "Delete a node": ["MATCH (n:Item {id: 20#}) DETACH DELETE n"],
    "Merge two nodes": ["MATCH (a:Item {id: 30#}), (b:Item {id: 31#}) CALL "
                        "apoc.refactor.mergeNodes([a, b], {properties: 'discard'}) YIELD node "
                        "RETURN node.id"],
    "Constrain a rare label": ["CREATE CONSTRAINT NAME FOR (n:Rare) REQUIRE n.NAME IS UNIQUE"],
    "Index a rare label": ["CREATE FULLTEXT INDEX NAME FOR (n:Rare) ON EACH [n.NAME]"],
    "Write on a new branch": DRAFT,
    "Compare a branch": [*DRAFT, "CALL braid.branch.diff('NAME', 'main')"],
    "Preview a merge": [*DRAFT, "@CREATE (:Item {id: -1#, text: 'new'})",
                        "CREATE (:Note)", "CALL braid.branch.previewMerge('NAME', 'main')"],
    "Merge a branch": [*DRAFT, "CREATE (:Note)", "CALL braid.branch.merge('NAME', 'main')"],
    "Open and list a request": [*DRAFT, "CALL braid.request.open('NAME', 'main', {title: 'NAME'})",
                                "CALL braid.request.list()"],
    "Revert a commit": [f"{ITEM} SET n.score = -3#", "CALL braid.revert('main')"],
    "Blame a node": [f"{ITEM} CALL history.blame(n) YIELD commit RETURN commit"],
    "The changes of a node": [f"{ITEM} CALL history.changes(n) YIELD kind RETURN kind"],
    "The log": ["CALL history.log('main') YIELD commit RETURN commit LIMIT 10"],
    "Tag a commit": ["CALL braid.tag.create('NAME')"],
    "Put and get a value": ["CALL braid.kv.put('NAME', 'x')", "CALL braid.kv.get('NAME')"],
}


def run_over_bolt(driver: Any, text: str, branch: str) -> object:
    with driver.session(database=f"g/{branch}") as session:
        return list(session.run(text))


@contextlib.contextmanager
def connected(interface: str, program: str, path: str) -> Iterator[Run]:
    with contextlib.ExitStack() as stack:
        if interface == "command":
            yield lambda text, branch: subprocess.run(
                [program, "mutate", path, "--branch", branch, "-e", text], check=True,
                capture_output=True)
            return
        server = None if interface == "Python" else Server(stack, program, path)
        if server is not None and interface == "Bolt":
            driver = stack.enter_context(
                neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}"))
            yield functools.partial(run_over_bolt, driver)
            return
        graph = stack.enter_context(braid.open(server.url if server else path))
        yield lambda text, branch: graph.on(branch).execute(text).fetchall()


def measure(run: Run, only: str) -> dict[str, float]:
    """The milliseconds of each task."""
    medians = {}
    for number, (title, statements) in enumerate(TASKS.items()):
        times = []
        for turn in range(RUNS if re.search(only, title) else 0):
            name, began = f"name{number}x{turn}", time.perf_counter()
            for text in statements:
                run(text.lstrip("@").replace("NAME", name).replace("#", str(turn)),
                    name if text.startswith("@") else "main")
            times.append((time.perf_counter() - began) * 1000)
        if times:
            medians[title] = statistics.median(times[1:])
    return medians


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--nodes", type=int, nargs=2, default=[2_000, 200_000])
    parser.add_argument("--interfaces", nargs="+", choices=INTERFACES, default=INTERFACES)
    parser.add_argument("--only", default="", help="a regular expression for the tasks")
    options = parser.parse_args()
    times: dict[tuple[str, int], dict[str, float]] = {}
    with tempfile.TemporaryDirectory(dir=options.directory) as folder:
        for nodes in options.nodes:
            with braid.init(f"{folder}/{nodes}") as graph:
                for text in SETUP:
                    graph.execute(text.replace("NODES", str(nodes)))
                graph.command("optimize")
            for interface in options.interfaces:
                path = shutil.copytree(f"{folder}/{nodes}", f"{folder}/{interface}{nodes}/g")
                with connected(interface, options.braid, path) as run:
                    times[interface, nodes] = measure(run, options.only)
    print(" " * 30, *(f"{name + ' ms':>12}{'ratio':>7}" for name in options.interfaces))
    for title in next(iter(times.values())):
        pairs = [[times[name, nodes][title] for nodes in options.nodes]
                 for name in options.interfaces]
        print(f"{title:30}", *(f"{large:12.2f}{large / small:7.1f}" for small, large in pairs))


if __name__ == "__main__":
    main()
