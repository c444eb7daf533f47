# SPDX-License-Identifier: Apache-2.0
"""The command that a worker runs: adds up what one package depends on, within three steps.

It makes two commits. Both reach `main` with the merge that finishes the item, or neither does.
"""

import json
import os
import subprocess

DEPENDENCIES = """query dependencies($name: String) {
  match { $p: Package { name: $name } $p depends{1,3} $d $d.name != $name }
  return { $d.name, $d.installed_kib }
}"""
ADD = """query add($name: String, $total: I64, $kib: I64) {
  insert Footprint { package: $name, dependencies: $total, dependencies_kib: $kib }
}"""
LINK = "query link($name: String) { insert HasFootprint { from: $name, to: $name } }"


def braid(command: str, text: str, **parameters: object) -> bytes:
    """The graph comes from BRAID_GRAPH, which the worker sets."""
    return subprocess.check_output(["braid", command, "--branch", os.environ["BRAID_WORK_BRANCH"],
                                    "--json", "--params", json.dumps(parameters), "-e", text])


def main() -> None:
    name = os.environ["BRAID_WORK_PAYLOAD"]
    rows = json.loads(braid("query", DEPENDENCIES, name=name))["rows"]
    kib = sum(row["d.installed_kib"] for row in rows)
    braid("mutate", ADD, name=name, total=len(rows), kib=kib)
    braid("mutate", LINK, name=name)


if __name__ == "__main__":
    main()
