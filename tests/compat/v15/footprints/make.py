# SPDX-License-Identifier: Apache-2.0
"""How graph.tar.gz was made. Do not run it again: the stored graph is frozen."""

import subprocess

SEAT = ("MATCH (d:Desk) WHERE NOT EXISTS {{ (d)<-[:AT]-() }} "
        "CREATE (:Person {{name: '{}'}})-[:AT]->(d)").format


def braid(*words, actor="ada"):
    subprocess.run(["braid", *words, "--as", actor], check=True)


def main():
    braid("init", "g", "--schemaless")
    braid("mutate", "g", "-e", "CREATE (:Desk)")
    braid("tag", "create", "g", "start")
    for actor in "news", "registry":
        braid("mutate", "g", "-e", "MERGE (:Firm {name: 'Alder'})", actor=actor)
    for name in "ann", "bob":
        braid("branch", "create", "g", name)
        braid("mutate", "g", "--branch", name, "-e", SEAT(name))
    braid("merge", "g", "ann", "--delete-branch")
    subprocess.run(["tar", "czf", "graph.tar.gz", "g/FORMAT", "g/log", "g/names"], check=True)


if __name__ == "__main__":
    main()
