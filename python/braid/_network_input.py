# SPDX-License-Identifier: Apache-2.0
"""Reads the nodes and edges of a NetworkX graph. It reverses `Rows.to_networkx`."""

import json
from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import Any

from . import errors
from ._backend import Options, given
from ._braid import to_json
from ._wording import labelled, warn


def _key_value(key: Any) -> Any:
    """Any hashable object can be a node or the key of an edge."""
    if isinstance(key, frozenset):
        return sorted(map(_key_value, key), key=repr)
    return list(map(_key_value, key)) if isinstance(key, tuple) else key


def _id_of(node: Any) -> str:
    if isinstance(node, str):
        return node
    try:
        text = to_json(_key_value(node), False).decode()
    except errors.InvalidError as error:
        raise errors.TypeCheckError(f"the node {node!r} cannot be an id: {error.message}",
                                    remedy="use networkx.relabel_nodes(graph, str)") from error
    return str(json.loads(text)) if text.startswith('"') else text


def _id_in(key: Any, type_name: str) -> str | None:
    """The id in a key (type, id) of `Rows.to_networkx`."""
    is_pair = isinstance(key, tuple) and len(key) == 2 and key[0] == type_name
    return key[1] if is_pair and isinstance(key[1], str) else None


def _properties(attributes: dict[Any, Any], owner: Any) -> Options:
    properties = {str(name): value for name, value in attributes.items()}
    if len(properties) < len(attributes):
        raise errors.InvalidError(f"two attributes of {owner!r} have the same name as text")
    return properties


class Network:
    def __init__(self, graph: Any, node_type: str | None, edge_type: str | None) -> None:
        self._graph, self._node_type, self._edge_type = graph, node_type, edge_type
        self._ids = {node: _id_of(node) for node in graph}
        owners: dict[str, Any] = {}
        for node, node_id in self._ids.items():
            if owners.setdefault(node_id, node) is not node:
                raise errors.InvalidError(
                    f"the nodes {owners[node_id]!r} and {node!r} both have the id {node_id!r}",
                    remedy="use networkx.relabel_nodes(graph, repr)")
        if graph.graph.keys() - {"name"}:
            warn(labelled("the attributes of the graph itself were not loaded: "
                          + ", ".join(map(str, graph.graph)), "skipped_table"), errors.LoadWarning)

    def _nodes(self) -> Iterator[tuple[Any, list[str], Options, bool]]:
        """The last member says whether the node itself becomes the property `id`."""
        nodes = self._graph.nodes(data=True)
        adds_id = not any("id" in data or "@labels" in data for _, data in nodes)
        for node, attributes in nodes:
            properties = _properties(attributes, node)
            labels = properties.pop("@labels", self._node_type or "Node")
            yield node, [labels] if isinstance(labels, str) else list(labels), properties, adds_id

    def _edges(self) -> Iterator[tuple[Any, Any, str, str | None, Options]]:
        graph = self._graph
        is_multi = graph.is_multigraph()
        # NetworkX numbers the parallel edges that have no key of their own.
        has_keys = is_multi and any(list(keys) != list(range(len(keys)))
                                    for _, near in graph.adjacency() for keys in near.values())
        for source, target, *key, attributes in (
                graph.edges(keys=True, data=True) if is_multi else graph.edges(data=True)):
            properties, edge_id = _properties(attributes, (source, target)), None
            name = properties.pop("@type", self._edge_type or "Edge")
            if is_multi and "@type" in attributes:
                edge_id = _id_in(key[0], name)
            if has_keys and edge_id is None:
                value = _key_value(key[0])
                if properties.setdefault("key", value) not in (key[0], value):
                    raise errors.InvalidError(
                        f"the edge {(source, target, *key)!r} has both a key and an attribute "
                        "`key`", remedy="rename the attribute")
            yield source, target, name, edge_id, properties

    def has_one_label_each(self) -> bool:
        return all(len(labels) == 1 for _, labels, _, _ in self._nodes())

    def records(self) -> Iterator[bytes]:
        """JSON Lines for a schemaless graph."""
        for node, labels, data, adds_id in self._nodes():
            if adds_id:
                data["id"] = _key_value(node)
            yield to_json({"id": self._ids[node], "labels": labels, "data": data}, True) + b"\n"
        # Without an id, a record takes its property `id`, which several edges may share.
        uses = Counter(str(own) for *_, own in self._graph.edges(data="id") if own is not None)
        for number, (source, target, name, edge_id, data) in enumerate(self._edges()):
            ends = {"from": self._ids[source], "to": self._ids[target]}
            made = _id_of((source, target, number)) if uses[str(data.get("id"))] > 1 else None
            yield to_json(given(edge=name, id=edge_id or made, data=data, **ends), True) + b"\n"

    def tables(self) -> dict[tuple[str, ...], list[Options]]:
        """The rows for a typed graph, under Neo4j's column names. Each key begins with the type."""
        tables: dict[tuple[str, ...], list[Options]] = defaultdict(list)
        places, are_numbers = {}, all(type(node) is int for node in self._ids)
        for node, labels, data, adds_id in self._nodes():
            if len(labels) != 1:
                raise errors.TypeCheckError(f"the node {node!r} has {len(labels)} labels",
                                            remedy="load it into a schemaless graph")
            own = None if adds_id else _id_in(node, labels[0])
            key = node if are_numbers else own or self._ids[node]
            places[node] = labels[0], key
            tables[labels[0],].append({f"{'id' if adds_id else ''}:ID({labels[0]})": key, **data})
        for source, target, name, edge_id, data in self._edges():
            (first, start), (second, end) = places[source], places[target]
            head = {f":START_ID({first})": start, f":END_ID({second})": end, "@id": edge_id}
            tables[name, first, second].append(given(**head) | data)
        return tables
