# SPDX-License-Identifier: Apache-2.0
"""Builds a NetworkX graph from the nodes, edges and paths of a result."""

import functools
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ._frames import require
from ._values import Edge, Node, Path, element
from ._vectors import is_vector
from .errors import InvalidError


def elements(value: Any) -> Iterator[Node | Edge]:
    if isinstance(value, (Node, Edge)):
        yield value
    elif isinstance(value, Path):
        yield from value.nodes
        yield from value.edges
    elif isinstance(value, dict):  # .gq returns elements as maps
        yield from [element(value)] if "@id" in value else elements(list(value.values()))
    elif isinstance(value, (list, tuple)) and not is_vector(value):
        for item in value:
            yield from elements(item)


def declared_ends(schema: str, edge_type: str) -> list[set[str]]:
    """The node types of an edge's source and of its target. An empty set stands for any type."""
    declared = re.search(rf"^edge {re.escape(edge_type)}:([^@{{\n]*)", schema, re.M)
    pairs = re.findall(r"(\w+) -> (\w+)", declared[1] if declared else "")
    types = set(re.findall(r"^node (\w+)", schema, re.M))
    sides = ({pair[side] for pair in pairs} for side in (0, 1))
    return [names if names <= types else set() for names in sides]  # or else there is an interface


def _ambiguous(node_id: str) -> InvalidError:
    return InvalidError(f"nodes of several types have the id {node_id!r}",
                        remedy="return distinct keys in two columns, and pass their names")


class _NodeKeys:
    """A key is an id, or (type, id) for all nodes if nodes of different types share an id."""

    def __init__(self, rows: list[list[Node | Edge]], schema: Callable[[], str]) -> None:
        self._schema = functools.cache(schema)
        nodes: dict[str, dict[tuple[str, ...], Node]] = defaultdict(dict)
        for node in (each for row in rows for each in row if isinstance(each, Node)):
            first = nodes[node.id].setdefault(node.labels, node)
            if not node.labels and str(first) != str(node):  # unlike ==, this accepts NaN
                raise _ambiguous(node.id)
        self._has_types = any(len(found) > 1 for found in nodes.values())

    def of_node(self, node: Node) -> Any:
        return (":".join(node.labels), node.id) if self._has_types else node.id

    def of_ends(self, edge: Edge, row: list[Node | Edge]) -> list[Any]:
        if not self._has_types:
            return [edge.source, edge.target]
        ends = []
        for node_id, types in zip((edge.source, edge.target),
                                  declared_ends(self._schema(), edge.type), strict=True):
            keys = {(name, node_id) for name in types}
            if len(keys) != 1:
                near = {self.of_node(n) for n in row if isinstance(n, Node) and n.id == node_id}
                keys = near & keys or near
            if len(keys) != 1:
                raise _ambiguous(node_id)
            ends.append(keys.pop())
        return ends


def from_elements(result: Iterable[Any], schema: Callable[[], str]) -> Any:
    network = require("networkx").MultiDiGraph()
    rows = [list(elements(row)) for row in result]
    if rows and not any(rows):
        raise InvalidError("the result has no nodes, edges or paths",
                           remedy="return some, or pass the names of a source and a target column")
    keys = _NodeKeys(rows, schema)
    for row in rows:
        for each in row:
            if isinstance(each, Node):
                network.add_nodes_from(
                    [(keys.of_node(each), {**each.properties, "@labels": each.labels})])
            else:
                network.add_edges_from([(*keys.of_ends(each, row), (each.type, each.id),
                                         {**each.properties, "@type": each.type})])
    return network


def from_columns(rows: Iterable[dict[str, Any]], source: str, target: str) -> Any:
    network = require("networkx").MultiDiGraph()
    for row in rows:
        ends = [end for end in (row.pop(source), row.pop(target)) if end is not None]
        network.add_nodes_from(ends)
        if len(ends) == 2:
            network.add_edges_from([(*ends, row)])
    return network
