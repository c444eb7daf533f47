# SPDX-License-Identifier: Apache-2.0
"""Random graphs for the tests of gds.* and algo.*. Importing it restarts with the data tools."""

import random

import braid
from python_case import FolderCase

import data_tools  # isort: skip

data_tools.restart()
import networkx as nx  # noqa: E402

SCHEMA = """node N { k: I64 @key, v: [F64]?, tags: [I64]?, age: I64?, seed: I64?,
                     real: F64?, whole: I64?, several: [I64]? }
            edge R: N -> N { w: F64? }
            edge OUT: N -> N { real: F64?, totalCost: F64? }"""
PROJECT = """CALL gds.graph.project($name, {N: {properties: ['v', 'tags', 'age']}},
                                    {R: {properties: 'w', orientation: $orientation}})"""
WEIGHTED = {"relationshipWeightProperty": "w"}


def random_edges(seed, size=40, count=120, is_simple=False):
    """Unless it is simple, it has loops and parallel edges. The last node has no edge."""
    pick = random.Random(seed)
    pairs = [(pick.randrange(size - 1), pick.randrange(size - 1)) for _ in range(count)]
    if is_simple:
        pairs = list({frozenset(pair): pair for pair in pairs if pair[0] != pair[1]}.values())
    else:
        pairs += [*pairs[:10], (0, 0), (1, 1)]
    return [(a, b, float(pick.choice([1, 2, 3, 7]))) for a, b in pairs]


def random_nodes(seed, size=40, dimensions=4):
    pick = random.Random(seed)
    return [{"k": k, "v": [pick.gauss(0, 1) for _ in range(dimensions)],
             "tags": pick.sample(range(12), pick.randint(1, 5)), "age": pick.randrange(100)}
            for k in range(size)]


def network(size, edges, kind=nx.MultiDiGraph):
    graph = kind()
    graph.add_nodes_from(range(size))
    graph.add_weighted_edges_from(edges)
    return graph


def partition(groups):
    """The sets of the keys with equal values."""
    members = {}
    for key, group in groups.items():
        members.setdefault(group, set()).add(key)
    return {frozenset(each) for each in members.values()}


class GdsCase(FolderCase):
    def build(self, nodes, edges, schema=None):
        """The ids of a schemaless graph ascend with the keys."""
        self.path = self.folder / f"g{len(list(self.folder.iterdir()))}"
        self.graph = self.enterContext(braid.init(self.path, schema))
        named = (lambda k: k) if schema else (lambda k: f"{k:06}")
        self.graph.load([{"type": "N", "data": row} | ({} if schema else {"id": named(row["k"])})
                         for row in nodes] +
                        [{"edge": "R", "from": str(named(a)), "to": str(named(b)), "data": {"w": w}}
                         for a, b, w in edges])
        return self.graph

    def draw(self, text, schema=None):
        """`0>1:3` is an edge from node 0 to node 1 with the weight 3."""
        edges = [(*map(int, word.partition(":")[0].split(">")), float(word.partition(":")[2] or 1))
                 for word in text.split()]
        size = 1 + max(end for edge in edges for end in edge[:2])
        return self.build(random_nodes(0, size), edges, schema)

    def rows(self, text, on=None, /, **parameters):
        return [tuple(row) for row in (on or self.graph).execute(text, parameters)]

    def project(self, name="g", orientation="NATURAL", on=None):
        return (on or self.graph).execute(PROJECT, {"name": name, "orientation": orientation})

    def stream(self, algorithm, column, name="g", on=None, **config):
        return dict(self.rows(
            f"""CALL gds.{algorithm}.stream($name, $config) YIELD nodeId, {column}
                RETURN gds.util.asNode(nodeId).k, {column}""", on, name=name, config=config))

    def pairs(self, algorithm, name="g", **config):
        return self.rows(
            f"""CALL gds.{algorithm}.stream($name, $config) YIELD node1, node2, similarity
                RETURN gds.util.asNode(node1).k, gds.util.asNode(node2).k, similarity""",
            name=name, config=config)

    def summary(self, algorithm, mode, name="g", on=None, **config):
        result = (on or self.graph).execute(f"CALL gds.{algorithm}.{mode}($name, $config)",
                                            {"name": name, "config": config})
        return dict(zip(result.columns, result[0], strict=True))

    def algo(self, algorithm, column, on=None, **options):
        return dict(self.rows(f"CALL algo.{algorithm}($options) YIELD node, {column} "
                              f"RETURN node.k, {column}", on, options=options))

    def names(self, on=None):
        return [name for name, in self.rows("CALL gds.graph.list() YIELD graphName", on)]

    def assert_close(self, actual, wanted, tolerance=1e-9):
        self.assertEqual(actual.keys(), wanted.keys())
        for key, value in wanted.items():
            self.assertAlmostEqual(actual[key], value, delta=tolerance, msg=key)
