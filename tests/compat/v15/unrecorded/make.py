# SPDX-License-Identifier: Apache-2.0
"""How graph.tar.gz was made. Do not run it again: the stored graph is frozen.

The build had format 15, but no footprints yet. The graph uses nothing that format 14 lacks.
"""

import subprocess


def seat(who, desk):
    return (f"MATCH (d:N {{k: '{desk}'}}), (p:N {{k: '{who}'}}) "
            "WHERE NOT EXISTS { (d)<-[:SITS]-() } CREATE (p)-[:SITS]->(d)")


def move_to(firm):
    return (f"MATCH (p:N {{k: 'ann'}})-[r:AT]->(), (f:N {{k: '{firm}'}}) "
            "DELETE r CREATE (p)-[:AT]->(f)")


BASE = ["CREATE CONSTRAINT FOR (x:N) REQUIRE x.n MERGES BY SUM",
        "UNWIND ['ann', 'bob', 'alder', 'birch', 'cedar', 'window', 'door', 'tea', 'jam', 'old'] "
        "AS k CREATE (:N {k: k, n: 5, stock: 5, unit: 'kg'})",
        "MATCH (p:N {k: 'ann'}), (f:N {k: 'alder'}) CREATE (p)-[:AT]->(f)"]
COUNT = "MATCH (x:N {k: 'tea'}) SET x.n = x.n + 1"
RELABEL = "MATCH (x:N {k: 'jam'}) SET x.stock = 5, x.unit = 'lb'"
# The branch `first` is merged and deleted. The others stay open.
WORK = {"first": [COUNT, move_to("birch"), seat("ann", "window"),
                  "MATCH (x:N {k: 'jam'}) SET x.stock = 9, x.unit = 'kg'",
                  "MATCH (x:N {k: 'old'}) DELETE x"],
        "count": [COUNT], "job": [move_to("cedar")], "seat": [seat("bob", "window")],
        "unit": [RELABEL]}


def braid(*words, actor="ada"):
    subprocess.run(["braid", *words, "--as", actor], check=True)


def main():
    braid("init", "g", "--schemaless")
    for text in BASE:
        braid("mutate", "g", "-e", text)
    for branch, texts in WORK.items():
        braid("branch", "create", "g", branch)
        for text in texts:
            braid("mutate", "g", "--branch", branch, "-e", text)
    braid("merge", "g", "first", "--delete-branch")
    braid("mutate", "g", "--purpose", "a.pdf", "-e",
          "MERGE (:Topic {name: 'tea'}) MERGE (:Topic {name: 'jam'})", actor="news")
    subprocess.run(["tar", "czf", "graph.tar.gz", "g/FORMAT", "g/log", "g/names"], check=True)


if __name__ == "__main__":
    main()
