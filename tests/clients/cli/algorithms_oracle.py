# SPDX-License-Identifier: Apache-2.0
"""Computes with NetworkX what algorithms_test.py expects for the calls in calls.json."""

import json
import pathlib

import networkx as nx
import numpy as np


def expected(name, options, nodes, edges, source, actual):
    direction = options.get("direction", "out")
    undirected = direction == "both" or name in ("wcc", "louvain", "triangleCount", "kCore")
    multi = nx.MultiGraph() if undirected else nx.MultiDiGraph()
    multi.add_nodes_from(nodes)
    for a, b, weight in edges:
        multi.add_edge(*((b, a) if direction == "in" else (a, b)),
                       weight=weight if "weight" in options else 1)
    if name == "pageRank":
        matrix = nx.google_matrix(multi, alpha=options.get("damping", 0.85))
        return dict(zip(nodes, np.linalg.matrix_power(matrix, 1024)[0], strict=True))
    if name == "louvain":
        resolution = options.get("resolution", 1)
        partitions = [nx.utils.groups(actual).values()] + [
            nx.community.louvain_communities(multi, resolution=resolution, seed=seed)
            for seed in range(5)]
        return [nx.community.modularity(multi, each, resolution=resolution) for each in partitions]
    if name in ("wcc", "scc"):
        find = nx.connected_components if undirected else nx.strongly_connected_components
        return {node: i for i, group in enumerate(sorted(find(multi), key=min)) for node in group}
    if name == "distances":
        return nx.single_source_dijkstra_path_length(multi, source)
    multi.remove_edges_from(list(nx.selfloop_edges(multi)))
    if name == "betweenness":
        return nx.betweenness_centrality(multi, weight="weight",
                                         normalized=options.get("normalized", False))
    return {"triangleCount": nx.triangles, "kCore": nx.core_number}[name](nx.Graph(multi))


print(json.dumps([expected(*call) for call in json.loads(pathlib.Path("calls.json").read_text())]))
