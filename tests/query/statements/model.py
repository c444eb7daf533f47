# SPDX-License-Identifier: Apache-2.0
"""A small property graph in Python, and pattern matching on it by exhaustive search."""

import dataclasses

SCHEMA = """
interface N { k: I64 @key  v: I64? @index  s: String? @index }
node A implements N { @index(s, v) }
node B implements N { }
edge R: N -> N { w: I64? @index }
edge S: A -> A { w: I64? }
"""


@dataclasses.dataclass(eq=False)
class Element:
    label: str
    properties: dict
    source: object = None
    target: object = None


@dataclasses.dataclass
class Step:
    start: str
    edge: str
    end: str
    types: list
    arrow: str  # "->", "<-" or "-"
    hops: tuple | None = None


@dataclasses.dataclass
class Pattern:
    labels: dict  # by node variable; "N" matches every node
    steps: list


class Graph:
    def __init__(self):
        self.nodes = []
        self.edges = []

    def hops(self, node, step):
        for edge in self.edges:
            if edge.label not in step.types:
                continue
            if step.arrow != "<-" and edge.source is node:
                yield edge, edge.target
            elif step.arrow != "->" and edge.target is node:
                yield edge, edge.source

    def trails(self, node, step, used, trail=()):
        least, most = step.hops or (1, 1)
        if len(trail) >= least:
            yield trail, node
        if len(trail) < most:
            for edge, other in self.hops(node, step):
                if edge not in used and edge not in trail:
                    yield from self.trails(other, step, used, (*trail, edge))

    def match(self, pattern, row, distinct_edges=True):
        """Every extension of the row that fits the pattern."""
        rows = [(row, ())]
        for name, label in pattern.labels.items():
            rows = [({**old, name: node}, ()) for old, _ in rows for node in self.nodes
                    if old.get(name, node) is node and label in ("N", node.label)]
        for step in pattern.steps:
            rows = [({**old, step.edge: trail if step.hops else trail[0]},
                     used + trail if distinct_edges else ())
                    for old, used in rows
                    for trail, end in self.trails(old[step.start], step, used)
                    if end is old[step.end]]
        return [found for found, _ in rows]
