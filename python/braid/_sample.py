# SPDX-License-Identifier: Apache-2.0
"""Chooses the nodes and edges of a result that its picture shows."""

import collections
import contextlib
import functools
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from ._names import name_of, short_id
from ._network import declared_ends, elements
from ._values import Edge, Node
from .errors import Error

_NODES_MAX, _EDGES_MAX = 40, 60


class Vertex(NamedTuple):
    """A node, or an endpoint of which the result has only the id. `label` joins all labels."""

    id: str
    label: str
    name: str
    is_returned: bool = True
    shape: tuple[str, ...] = ()
    """The names of the properties, which stand for the type that a .gq result omits."""


class Arrow(NamedTuple):
    """`source` and `target` are positions among the vertices."""

    type: str
    source: int
    target: int


class Sample(NamedTuple):
    """The counts are those of all distinct nodes and edges in the rows."""

    vertices: list[Vertex]
    arrows: list[Arrow]
    node_count: int
    edge_count: int


def _elements_of(row: Iterable[Any]) -> list[Node | Edge]:
    """A user's map may have the member `@id` without being a node or an edge."""
    found = []
    for value in row:
        with contextlib.suppress(KeyError, TypeError):
            found += list(elements(value))
    return [each for each in found if all(isinstance(text, str) for text in (
        each.id, *(each.labels if isinstance(each, Node) else (each.type, each.source, each.target))
    ))]


def _endpoint(node_id: str, types: set[str], candidates: list[Vertex],
              row: set[Vertex]) -> Vertex | None:
    """Returns None if several nodes fit: in a typed graph, an id is unique only within a type."""
    fitting = [each for each in candidates if not types or not each.label or each.label in types]
    if not fitting:
        label = min(types) if len(types) == 1 else ""
        return Vertex(node_id, label, short_id(node_id), is_returned=False)
    fitting = [each for each in fitting if each in row] or fitting
    return fitting[0] if len(fitting) == 1 else None


def of_rows(rows: Iterable[Iterable[Any]], schema: Callable[[], str]) -> Sample:
    """Takes the first edges with their endpoints, and then the first nodes without edges."""
    nodes: dict[tuple[Any, ...], Vertex] = {}
    edges: dict[tuple[str, ...], tuple[Edge, set[Vertex]]] = {}
    for row in rows:
        near: set[Vertex] = set()
        for each in _elements_of(row):
            if isinstance(each, Edge):
                edges.setdefault((each.type, each.id, each.source, each.target), (each, near))
                continue
            shape = () if each.labels else tuple(each.properties)
            key = (each.id, each.labels, shape)
            if key not in nodes:
                nodes[key] = Vertex(each.id, ":".join(each.labels), name_of(each), shape=shape)
            near.add(nodes[key])

    by_id = collections.defaultdict(list)
    for vertex in nodes.values():
        by_id[vertex.id].append(vertex)
    declarations = ""
    if edges:
        with contextlib.suppress(Error):  # a result outlives its graph
            declarations = schema()
    end_types = functools.cache(functools.partial(declared_ends, declarations))

    positions: dict[Vertex, int] = {}
    arrows: list[Arrow] = []
    connected: set[Vertex] = set()
    for edge, near in edges.values():
        source, target = (_endpoint(node_id, types, by_id[node_id], near) for node_id, types
                          in zip((edge.source, edge.target), end_types(edge.type), strict=True))
        if source and target:
            connected |= {source, target}
            if len(arrows) < _EDGES_MAX and len({source, target, *positions}) <= _NODES_MAX:
                arrows.append(Arrow(edge.type, positions.setdefault(source, len(positions)),
                                    positions.setdefault(target, len(positions))))
    # A node would look isolated if it were drawn without any of its edges.
    vertices = [*positions, *(each for each in nodes.values() if each not in connected)]
    return Sample(vertices[:_NODES_MAX], arrows, len(nodes), len(edges))
