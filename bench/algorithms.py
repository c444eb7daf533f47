#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Times Leiden and PageRank beside igraph and NetworKit, on a planted partition.

Braid starts from its stored graph and ends with a table of all nodes and their results. A peer
starts from an array of edges in memory, so building its graph is its way of reading it. Quality is
measured outside each system: the modularity of a partition, and the distance of PageRank's scores
from igraph's, which solves for them directly.
"""

import argparse
import importlib
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from typing import Any

np = importlib.import_module("numpy")
braid = importlib.import_module("braid")

SCHEMA = "node N { k: I64 @key }  edge R: N -> N"
EDGES_PER_NODE = 10
GROUP_NODES = 100
SHARE_INSIDE = 0.7
CALLS = {"pagerank": "CALL algo.pageRank() YIELD node, score RETURN node.k AS k, score AS value",
         "leiden": "CALL algo.leiden() YIELD node, community "
                   "RETURN node.k AS k, community AS value"}
PROJECT = "CALL gds.graph.project('g', 'N', {R: {orientation: 'UNDIRECTED'}})"
GDS_LEIDEN = """CALL gds.leiden.stream('g') YIELD nodeId, communityId
                RETURN gds.util.asNode(nodeId).k AS k, communityId AS value"""
MEGABYTE = 1e6

Run = tuple[Any, float | None]
"""The result for each node, and the seconds that building a graph in memory took."""


def planted_edges(nodes: int) -> Any:
    random = np.random.default_rng(1)
    source = random.integers(nodes, size=nodes * EDGES_PER_NODE)
    inside = source - source % GROUP_NODES + random.integers(GROUP_NODES, size=len(source))
    target = np.where(random.random(len(source)) < SHARE_INSIDE, inside % nodes,
                      random.integers(nodes, size=len(source)))
    return random.permutation(nodes)[np.column_stack([source, target])]


def store(path: str, nodes: int, edges: Any, schema: str | None) -> None:
    table = importlib.import_module("pyarrow").table
    keys = np.arange(nodes)
    with braid.init(path, schema) as graph:
        graph.load(table({"k": keys} if schema else {"id": keys, "k": keys}), "N")
        graph.load(table({"from": edges[:, 0], "to": edges[:, 1]}), "R")


def run_algo(graph: Any, text: str) -> Run:
    table = graph.query(text).to_arrow()
    return table["value"].to_numpy()[np.argsort(table["k"].to_numpy())], None


def run_gds(graph: Any) -> Run:
    start = time.perf_counter()
    graph.query(PROJECT)
    built = time.perf_counter() - start
    values, _ = run_algo(graph, GDS_LEIDEN)
    graph.query("CALL gds.graph.drop('g') YIELD graphName")
    return values, built


def run_igraph(nodes: int, edges: Any, iterations: int | None) -> Run:
    """Without iterations, it computes PageRank."""
    start = time.perf_counter()
    graph = importlib.import_module("igraph").Graph(nodes, edges, directed=iterations is None)
    built = time.perf_counter() - start
    if iterations is None:
        return graph.pagerank(), built
    return graph.community_leiden("modularity", n_iterations=iterations).membership, built


def run_networkit(nodes: int, edges: Any, iterations: int | None) -> Run:
    networkit = importlib.import_module("networkit")
    start = time.perf_counter()
    graph = networkit.Graph(nodes, directed=iterations is None)
    graph.addEdges(tuple(edges[:, end].astype(np.uint64) for end in (0, 1)))
    built = time.perf_counter() - start
    if iterations is not None:
        leiden = networkit.community.ParallelLeiden(graph, iterations=iterations)
        return leiden.run().getPartition().getVector(), built
    centrality = networkit.centrality
    ranks = centrality.PageRank(graph, tol=1e-9,
                                distributeSinks=centrality.SinkHandling.DistributeSinks)
    ranks.norm = centrality.Norm.L1_NORM
    return ranks.run().scores(), built


def modularity(edges: Any, communities: Any) -> str:
    ends = np.unique(communities, return_inverse=True)[1][edges]
    shares = np.bincount(ends.ravel()) / ends.size
    return f"modularity {np.mean(ends[:, 0] == ends[:, 1]) - np.sum(shares**2):.4f}"


def score_error(exact: Any, scores: Any) -> str:
    return f"total error {np.abs(np.subtract(scores, exact)).sum():.0e}"


def report(name: str, run: Callable[[], Run], quality: Callable[[Any], str], runs: int) -> None:
    totals, builds = [], []
    for _ in range(runs + 1):
        start = time.perf_counter()
        values, built = run()
        totals.append(time.perf_counter() - start)
        builds.append(built or 0)
    building = "" if built is None else f"{statistics.median(builds[1:]):.2f}"
    print(f"{name:36} {totals[0]:7.2f} {statistics.median(totals[1:]):8.2f} {building:>10}  "
          f"{quality(values)}", flush=True)


def compare(folder: str, nodes: int, runs: int) -> None:
    edges = planted_edges(nodes)
    qualities = {"pagerank": partial(score_error, run_igraph(nodes, edges, None)[0]),
                 "leiden": partial(modularity, edges)}
    print(f"{'':36} first s  later s  of it build  quality")
    for kind, schema in (("schemaless", None), ("typed", SCHEMA)):
        store(f"{folder}/{kind}", nodes, edges, schema)
        for name, text in CALLS.items():
            with braid.open(f"{folder}/{kind}") as graph:
                report(f"{name}, Braid {kind}", partial(run_algo, graph, text), qualities[name],
                       runs)
        with braid.open(f"{folder}/{kind}") as graph:
            report(f"leiden, Braid {kind}, gds", partial(run_gds, graph), qualities["leiden"], runs)
    for peer, run, counts in (("igraph", run_igraph, (1, 2)), ("NetworKit", run_networkit, (1, 3))):
        report(f"pagerank, {peer}", partial(run, nodes, edges, None), qualities["pagerank"], runs)
        for count in counts:
            report(f"leiden, {peer}, iterations={count}", partial(run, nodes, edges, count),
                   qualities["leiden"], runs)


def status_bytes(name: str) -> int:
    status = pathlib.Path("/proc/self/status").read_text()
    return int(re.findall(rf"{name}:\s*(\d+)", status)[0]) * 1024


def measure_memory(path: str, name: str) -> None:
    """The growth of the resident set of a new process, with the files that it maps."""
    with braid.open(path) as graph:
        resident, start = status_bytes("VmRSS"), time.perf_counter()
        nodes = len(run_algo(graph, CALLS[name])[0])
        seconds, grown = time.perf_counter() - start, status_bytes("VmHWM") - resident
    edges = nodes * EDGES_PER_NODE
    print(f"{name:9} {edges:11,} edges {seconds:6.1f} s {grown / MEGABYTE:6.0f} MB "
          f"{grown / edges:5.0f} bytes per edge")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=200_000)
    parser.add_argument("--runs", type=int, default=3, help="after the first; the median is shown")
    parser.add_argument("--memory", action="store_true",
                        help="measure Braid alone, at that size and at ten times that size")
    parser.add_argument("--one", nargs=2, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.one:
        measure_memory(*options.one)
        return
    with tempfile.TemporaryDirectory() as folder:
        if not options.memory:
            compare(folder, options.nodes, options.runs)
            return
        for nodes in (options.nodes, 10 * options.nodes):
            store(f"{folder}/{nodes}", nodes, planted_edges(nodes), None)
            for name in CALLS:
                subprocess.check_call([sys.executable, __file__, "--one", f"{folder}/{nodes}",
                                       name])


if __name__ == "__main__":
    main()
