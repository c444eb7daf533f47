# SPDX-License-Identifier: Apache-2.0
"""A fork shares the data files and the topology of its parent."""

import unittest

from graph_case import GraphCase, edge, node

NODES = 1500
EDGES = [(f"n{i % NODES}", f"n{i * i % 1499}") for i in range(6000)]
ROWS = [*(node(f"n{i}") for i in range(NODES)), *(edge(*ends) for ends in EDGES)]


class ForkFiles(GraphCase):
    def link(self, branch, name):
        self.mutate(branch, "MATCH (a:Person {name: 'n0'}) "
                            f"CREATE (a)-[:Knows]->(:Person {{name: '{name}'}})")
        return "n0", name

    def files(self, suffix):
        return sorted(self.graph.glob(f"objects/*/*/*.{suffix}"))

    def check_forks(self):
        self.braid("branch create one")
        expected = {"one": [*EDGES, self.link("one", "x")], "main": list(EDGES)}
        before = self.files("*")
        self.braid("optimize")
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(self.files("*"), before)

        for name, change in (("updates", "SET p.age = 1"), ("deletes", "DETACH DELETE p")):
            expected["main"].append(self.link("main", f"before {name}"))
            self.braid(f"branch create {name}")
            self.mutate(name, f"MATCH (p:Person {{name: 'n4'}}) {change}")
            expected[name] = [*expected["main"], self.link(name, "y")]
        expected["deletes"] = [ends for ends in expected["deletes"] if "n4" not in ends]
        self.braid("cleanup --keep 1 --yes")
        self.braid("optimize")
        self.assertEqual(len(self.files("csr")), 2)
        for branch, edges in expected.items():
            self.assertCountEqual(
                self.query("MATCH (a:Person)-[:Knows]->(b) RETURN a.name, b.name",
                           f"--branch {branch}"), edges)
        self.verify()

    def test_typed(self):
        self.create(rows=ROWS)
        self.check_forks()

    def test_schemaless(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.load([*(node(f"n{i}", id=f"n{i}") for i in range(NODES)), *ROWS[NODES:]])
        self.check_forks()


if __name__ == "__main__":
    unittest.main()
