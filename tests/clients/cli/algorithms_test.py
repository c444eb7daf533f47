# SPDX-License-Identifier: Apache-2.0
"""The procedures algo.*, against textbook values and NetworkX."""

import itertools
import json
import os
import pathlib
import random
import unittest

import data_tools
from graph_case import GraphCase
from tiers import extended, sized

SCHEMA = """
node B { name: String @key }
node A { name: String @key
  score: F64? }
edge R: A -> A { w: F64? }
edge S: A -> A { w: I32? }
edge T: A -> B { w: F64? }
edge U: B -> A { w: F64? }
"""
RESULTS = {"pageRank": "score", "wcc": "component", "scc": "component", "louvain": "community",
           "triangleCount": "triangles", "kCore": "core", "betweenness": "score",
           "distances": "distance"}
WEIGHTED = {"weight": "w", "defaultWeight": 2}
CALLS = [(name, {}) for name in RESULTS] + [
    ("louvain", WEIGHTED), ("louvain", {"resolution": 2, "seed": 7}),
    ("pageRank", {"damping": 0.5}), ("betweenness", {"normalized": True, "direction": "both"})] + [
    (name, {"direction": direction, **WEIGHTED})
    for name in ("pageRank", "betweenness", "distances") for direction in ("out", "in", "both")]


def label(name):
    return "B" if name.startswith("z") else "A"


def random_graph(seed):
    """Has loops, parallel edges, missing weights and an isolated node."""
    generator = random.Random(seed)
    names = ["a"] + [f"n{i}" for i in range(40)] + [f"z{i}" for i in range(8)]
    pairs = [generator.choices(names, k=2) for _ in range((70, 200, 120)[seed % 3])]
    pairs += [*pairs[:15], ("a", "a"), ("a", "n1"), ("n2", "n2")]
    kinds = {"AA": "RRS", "AB": "T", "BA": "U"}
    edges = [(a, b, generator.choice([None, 1, 2, 3, 7]), generator.choice(kinds[ends]))
             for a, b in pairs if (ends := label(a) + label(b)) in kinds]
    return [*names, "alone"], edges


def records(names, edges, schemaless=False):
    return [{"type": label(name), "data": {"name": name}} | ({"id": name} if schemaless else {})
            for name in names] + [
        {"edge": kind, "from": a, "to": b, "data": {} if w is None else {"w": w}}
        for a, b, w, kind in edges]


class Algorithms(GraphCase):
    def build(self, names, edges, schemaless=False):
        return self.create("schemaless" if schemaless else SCHEMA,
                           records(names, edges, schemaless))

    def draw(self, text, isolated=""):
        """`ab3` is an edge from a to b with the weight 3."""
        edges = [(word[0], word[1], float(word[2:]) if word[2:] else None, "R")
                 for word in text.split()]
        return self.build({name for edge in edges for name in edge[:2]} | set(isolated), edges)

    def cypher(self, text, options=""):
        return self.query(text, f"--lang cypher {options}")

    def write(self, text, options=""):
        return self.json(f"mutate --lang cypher {options} -e", text)

    def call(self, name, flags="", **options):
        call = f"CALL algo.{name}($o)"
        if name == "distances":
            call = "MATCH (s:A {name: 'a'}) CALL algo.distances(s, $o)"
        parameters = json.dumps({"o": options}, separators=(",", ":"))
        return dict(self.cypher(f"{call} YIELD node, {RESULTS[name]} AS v RETURN node.name, v",
                                f"--params {parameters} {flags}"))

    def check(self, name, values, **options):
        for actual, wanted in zip(self.call(name, **options).values(), values, strict=True):
            self.assertAlmostEqual(actual, wanted, msg=(name, options))

    def test_two_triangles_with_a_bridge_a_loop_and_a_parallel_edge(self):
        self.draw("ab ab bc ca cd de ef fd ff", isolated="g")
        self.check("wcc", [0, 0, 0, 0, 0, 0, 1])
        self.check("wcc", range(7), types=[])
        self.check("scc", [0, 0, 0, 1, 1, 1, 2])
        self.check("louvain", [0, 0, 0, 1, 1, 1, 2])
        self.check("louvain", range(7), types="S")
        self.check("triangleCount", [1, 1, 1, 1, 1, 1, 0])
        self.check("kCore", [2, 2, 2, 2, 2, 2, 0])
        self.check("betweenness", [0, 0, 6, 6, 0, 0, 0], direction="both")
        self.check("distances", [0, 1, 2, 3, 4, 5])
        for name in RESULTS:
            self.assertEqual(self.call(name, labels="B"), {})

    def test_page_rank_solves_its_equations(self):
        self.draw("ab ac bc ca")
        self.check("pageRank", [14 / 39, 10 / 39, 15 / 39], damping=0.5)
        self.check("pageRank", [4 / 12, 3 / 12, 5 / 12], damping=0.5, maxIterations=1)
        self.draw("ab1 ba0")
        self.check("pageRank", [0.4, 0.6], damping=0.5, weight="w")

    def test_shortest_path_takes_the_lightest_edges(self):
        self.draw("ab7 ac9 af14 bc10 bd15 cd11 cf5 cf2 de6 fe9 eg0 ge0", isolated="h")
        self.check("distances", [0, 7, 9, 20, 20, 11, 20], weight="w")
        ending = """YIELD distance, path
            RETURN distance, [n IN nodes(path) | n.name], [r IN relationships(path) | r.w]"""
        self.assertEqual(
            self.cypher(f"""UNWIND ['A:b', 'A:e', 'A:h', null, 'A:a'] AS t
                CALL algo.shortestPath('A:a', t, {{weight: 'w'}}) {ending}"""),
            [(7, list("ab"), [7]), (20, list("acfe"), [9, 2, 9]), (0, ["a"], [])])
        self.assertEqual(
            self.cypher(f"CALL algo.shortestPaths('A:b', {{direction: 'in'}}) {ending}"),
            [(1, list("ba"), [7]), (0, ["b"], [])])

    def test_sampled_betweenness_is_scaled_and_depends_on_the_seed(self):
        self.draw("ab bc cd de ef fg gh ha")
        self.check("betweenness", [21] * 8, samples=100)
        samples = [tuple(self.call("betweenness", samples=2, seed=s).values()) for s in range(3)]
        self.assertEqual({sum(sample) for sample in samples}, {21 * 8})
        self.assertGreater(len(set(samples)), 1)

    def test_betweenness_counts_more_paths_than_a_double_holds(self):
        layers = [[f"n{i}.{k}" for k in range(2)] for i in range(1100)]
        self.build(itertools.chain(*layers), [
            (a, b, None, "R") for i, layer in enumerate(layers)
            for a in layers[i - 1] for b in layer])
        # A source has two nodes at each distance below 1100, and one at that distance.
        inner_nodes = 2 * sum(range(1099)) + 1099
        scores = self.call("betweenness", samples=1)
        self.assertAlmostEqual(sum(scores.values()) / 2200, inner_nodes)

    @extended
    def test_long_chain_runs_without_recursion_and_within_the_limits(self):
        names = [f"n{i:05}" for i in range(50_000)]
        self.build(names, [(a, b, None, "R") for a, b in itertools.pairwise(names)])
        self.braid("optimize --all")
        self.assertEqual(self.cypher("""
            CALL algo.scc() YIELD component RETURN max(component) AS v UNION ALL
            CALL algo.wcc() YIELD component RETURN max(component) AS v UNION ALL
            CALL algo.shortestPath('A:n00000', 'A:n49999') YIELD path RETURN length(path) AS v"""),
            [(49_999,), (0,), (49_999,)])
        self.refused("resource_limit", "query --lang cypher --memory 6MB -e",
                     "CALL algo.scc() YIELD node RETURN count(*)")
        self.refused("deadline_exceeded", "query --lang cypher --timeout 1 -e",
                     "CALL algo.betweenness({direction: 'both'})")

    def test_call_reads_its_branch_or_commit_and_the_changes_of_its_statement(self):
        first = self.draw("ab bc cd")
        self.braid("branch create side")
        self.write("""MATCH (b:A {name: 'b'}), (d:A {name: 'd'}) DETACH DELETE b
            CREATE (d)-[:R]->(:A {name: 'aa'}) WITH d
            CALL algo.wcc() YIELD node, component SET node.score = component""")
        self.assertEqual(self.scores(), {"a": 0, "aa": 1, "c": 1, "d": 1})
        for flags in ("--branch side", f"--at {first}"):
            self.assertEqual(self.call("wcc", flags), dict.fromkeys("abcd", 0))

    def test_repeated_call_notices_other_options_and_new_rows(self):
        self.draw("ab")
        self.assertEqual(self.cypher("""UNWIND ['R', 'R', 'S'] AS t
            CALL algo.kCore({types: t}) YIELD core RETURN collect(core)"""),
            [([1, 1, 1, 1, 0, 0],)])
        self.write("""UNWIND ['x', 'y'] AS name CALL (name) {
            CALL algo.wcc() YIELD node WITH count(*) AS n CREATE (:A {name: name, score: n}) }""")
        self.assertEqual(self.scores(), {"x": 2, "y": 3})

    def scores(self):
        return dict(self.cypher("MATCH (n:A) WHERE n.score IS NOT NULL RETURN n.name, n.score"))

    @extended
    def test_bad_calls_are_refused(self):
        self.draw("ab")
        for call, hint in [
                ("pagerank()", "algo.pageRank"), ("pageRank({dampin: 1})", "mean damping"),
                ("pageRank({damping: 1})", "damping"), ("pageRank({tolerance: 0})", "tolerance"),
                ("wcc({weight: 'w'})", "no option"), ("wcc({labels: 'Nope'})", "Nope"),
                ("wcc({types: ['Nope']})", "Nope"), ("wcc({types: [1]})", "strings"),
                ("louvain({weight: 'cost'})", "cost"), ("louvain({weight: 'w'})", "defaultWeight"),
                ("louvain({defaultWeight: 1})", "requires"), ("betweenness({samples: 0})", "least"),
                ("pageRank({direction: 'up'})", "both"), ("distances('a')", "Type:id"),
                ("distances(1)", "Node"), ("distances()", "at least 1"), ("wcc(1)", "Map")]:
            with self.subTest(call):
                error = self.refused("type_error", "query --lang cypher -e", f"CALL algo.{call}")
                self.assertIn(hint, json.dumps(error))
        for weight in (-1, 0, 1e300, "heavy"):
            self.build("ab", [("a", "b", weight, "R")], schemaless=True)
            error = self.refused("type_error", "query --lang cypher -e",
                                 "CALL algo.betweenness({weight: 'w'})")
            self.assertIn("from `a` to `b`", json.dumps(error))

    @extended
    def test_results_do_not_depend_on_how_rows_are_stored(self):
        def results():
            calls = [*CALLS, ("betweenness", {"samples": 5})]
            return [list(self.call(name, **options).items()) for name, options in calls]

        names, edges = random_graph(1)
        edges = [(a, b, w / 10 if w and kind != "S" else w, kind) for a, b, w, kind in edges]
        self.build(names, edges, schemaless=True)
        first = results()
        self.build([*reversed(names), "gone"], [*edges[::2], ("a", "gone", 1, "R")])
        self.braid("optimize --all")
        self.load(records([], reversed(edges[1::2])))
        self.write("MATCH (n:A {name: 'gone'}), (m:A {name: 'n3'}) DETACH DELETE n SET m.score = 1")
        self.assertEqual(results(), first)
        self.braid("optimize --all")
        self.assertEqual(results(), first)

    @data_tools.required
    def test_random_graphs_agree_with_networkx(self):
        calls = []
        for seed in range(int(os.environ.get("BRAID_ALGORITHM_SEEDS", sized("1", "6")))):
            names, edges = random_graph(seed)
            self.build(names, edges, schemaless=seed % 2 == 1)
            selection = ({}, {"labels": ["A"]}, {"types": ["R", "T", "U"]})[seed // 2 % 3]
            nodes = [name for name in names if label(name) in selection.get("labels", "AB")]
            arcs = [(a, b, w or 2) for a, b, w, kind in edges
                    if a in nodes and b in nodes and kind in selection.get("types", "RSTU")]
            calls += [(name, options, nodes, arcs, "a", self.call(name, **options, **selection))
                      for name, options in CALLS]
        (self.folder / "calls.json").write_text(json.dumps(calls))
        oracle = pathlib.Path(__file__).with_name("algorithms_oracle.py").read_text()
        for i, wanted in enumerate(json.loads(data_tools.run(oracle, self.folder))):
            name, options, *_, actual = calls[i]
            with self.subTest(name, seed=i // len(CALLS), options=options):
                if name == "louvain":  # a heuristic, so compare the modularity
                    self.assertGreater(wanted[0], min(wanted[1:]) - 0.03)
                    continue
                self.assertEqual(list(actual), sorted(wanted))
                for node, value in wanted.items():
                    self.assertAlmostEqual(actual[node], value)


if __name__ == "__main__":
    unittest.main()
