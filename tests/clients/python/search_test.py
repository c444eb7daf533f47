# SPDX-License-Identifier: Apache-2.0
"""Typed and schemaless graphs of the same rows rank as brute force does, and so rank alike."""

import hashlib
import json
import os
import pathlib
import random
import re
import struct
import subprocess
import sys
import unittest

import braid
from python_case import TESTS, TIMEOUT, FolderCase

sys.path += [str(TESTS / "storage/search"), str(TESTS / "storage/embedding")]
from endpoint_case import EndpointCase, vector_of

import reference as ref

FULLTEXT = "CREATE FULLTEXT INDEX words FOR (n:Doc|Other) ON EACH [n.body]"
VECTOR = ("CREATE VECTOR INDEX meaning FOR (n:Doc) ON n.v "
          "OPTIONS {indexConfig: {`vector.similarity_function`: 'euclidean'}}")
TYPED = """node Doc { k: String @key  n: I64  body: String? %s  v: %s }
           node Other { k: String @key  body: String  v: Vector(4) }"""
# The schema and the indexes of each graph.
KINDS = {"typed": (TYPED % ("@fulltext", "Vector(4)? @index"), []),
         "lists": (TYPED % ("", "[F64]?"), []),
         "indexed": (None, [FULLTEXT, VECTOR]),
         "plain": (None, [])}


def put(graph, label, rows):
    """Ids break ties, so a schemaless row gets the id that a typed one derives from its key."""
    graph.load([{"type": label, "id": row["k"], "data": row} for row in rows], mode="replace")


class Alike(FolderCase):
    def setUp(self):
        super().setUp()
        self.random = random.Random(int(os.environ.get("BRAID_SEARCH_SEED", "1")))
        self.rows = self.some_rows(range(60))
        # These must neither appear nor change the statistics.
        others = [{"k": f"o{i}", "body": "cat graph", "v": [0, 0, 0, i]} for i in range(300)]
        self.graphs = {}
        for name, (schema, indexes) in KINDS.items():
            graph = self.graphs[name] = self.enterContext(braid.init(self.folder / name, schema))
            for index in indexes:
                graph.execute(index)
            put(graph, "Other", others)
            put(graph, "Doc", self.rows.values())

    def some_rows(self, numbers):
        pick = self.random
        return {f"d{i:03}": {"k": f"d{i:03}", "n": pick.randrange(3),
                             "body": ref.some_text(pick) if pick.random() < 0.9 else None,
                             "v": ref.some_vector(pick, 4) if pick.random() < 0.9 else None}
                for i in numbers}

    def check(self, rows, view=lambda graph: graph):
        for where in (None, {"n": 1}):
            text = f"What do the {' / '.join(self.random.sample(list(ref.STEMS), 2))} (AND NOT)?"
            vector = ref.some_vector(self.random, 4)
            kept = {k for k, row in rows.items() if not where or row["n"] == where["n"]}
            scores = ref.bm25({k: row["body"] for k, row in rows.items()}, text)
            words = ref.highest({k: score for k, score in scores.items() if k in kept})
            near = ref.nearest({k: rows[k]["v"] for k in kept}, vector)[:8]
            self.assertTrue(words and near)
            for name, graph in self.graphs.items():
                for query, expected in [({"text": text}, words), ({"vector": vector}, near),
                                        ({"text": text, "vector": vector}, ref.fused(words, near))]:
                    found = view(graph).search("Doc", where=where, limit=8, **query)
                    ref.SearchCase.assert_ranking(
                        self, [(node["k"], value) for node, value in found], expected[:8],
                        (name, where, query))

    def each(self, step):
        for graph in self.graphs.values():
            step(graph)

    def test_through_branches_corrections_and_flushes(self):
        self.check(self.rows)
        self.each(lambda graph: graph.command("optimize"))
        self.check(self.rows)
        changed = self.some_rows(range(40, 80))
        for graph in self.graphs.values():
            side = graph.create_branch("side")
            put(side, "Doc", changed.values())
            side.execute("MATCH (d:Doc) WHERE d.k < 'd015' DELETE d")
        corrected = {k: row for k, row in (self.rows | changed).items() if k >= "d015"}
        self.check(corrected, lambda graph: graph.on("side"))
        self.check(self.rows)
        self.each(lambda graph: graph.merge("side"))
        for _ in range(2):
            self.check(corrected)
            self.check(self.rows | changed, lambda graph: graph.at("side~1"))
            self.each(lambda graph: graph.command("optimize"))
        self.each(lambda graph: graph.revert(graph.log(1)[0]))
        self.check(self.rows)
        self.each(lambda graph: graph.command("cleanup", keep=1, yes=True))
        self.check(self.rows)

    def test_under_row_rules(self):
        (self.folder / "ids.json").write_text(json.dumps({"tokens": [
            {"sha256": hashlib.sha256(b"token-ann").hexdigest(), "actor": "ann"}]}))
        ann = {"actor": "ann"}
        (self.folder / "policy.json").write_text(json.dumps({
            "version": 1,
            "rules": [{"id": "r", "allow": {"actors": ann, "actions": ["read", "graph_list"]}}],
            "row_rules": [{"actors": ann, "type": "Doc", "where": "row.n > 0"}]}))
        changed = self.some_rows(range(50, 70))
        for name, graph in self.graphs.items():
            graph.command("optimize")
            put(graph.create_branch("side"), "Doc", changed.values())
            graph.close()
            server = self.serve(name, "--identities", "ids.json", "--policy", "policy.json")
            self.graphs[name] = self.enterContext(braid.open(server.url, token="token-ann"))
        for branch, rows in ("main", self.rows), ("side", self.rows | changed):
            self.check({k: row for k, row in rows.items() if row["n"] > 0},
                       lambda graph, branch=branch: graph.on(branch))


class Choices(FolderCase):
    SCHEMA = """
        node Doc { k: I64 @key  title: String  tags: [String]  a: [F32]  b: [I64]  c: [F64] }
        node Bare { k: I64 @key }"""

    def both(self):
        for schema in (self.SCHEMA, None):
            graph = self.enterContext(braid.init(":memory:", schema))
            graph.execute("""CREATE (:Bare {k: 1}),
                (:Doc {k: 1, title: 'red fox', tags: ['den'],
                       a: [1.0, 0.0], b: [1, 0, 0], c: [0.0, 1.0]}),
                (:Doc {k: 2, title: 'a den', tags: ['fox', 'den'],
                       a: [0.0, 0.0], b: [0, 0, 9], c: [1.0, 0.0]})""")
            yield graph

    def keys(self, graph, *text, **options):
        return [hit.node["k"] for hit in graph.search("Doc", *text, **options)]

    def test_all_texts_count_unless_some_have_an_index(self):
        title = ref.bm25({1: "red fox", 2: "den"}, "den")
        tags = ref.bm25({1: "den", 2: "fox den"}, "den")
        for graph in self.both():
            ref.SearchCase.assert_ranking(
                self, [(node["k"], score) for node, score in graph.search("Doc", "dens")],
                [(2, title[2] + tags[2]), (1, tags[1])])
            graph.execute("CREATE FULLTEXT INDEX t FOR (d:Doc) ON EACH [d.title]")
            self.assertEqual(self.keys(graph, "dens"), [2])
            self.assertEqual(self.keys(graph, "dens", text_property="tags"), [1, 2])

    def test_the_vector_is_chosen_by_its_index_or_length(self):
        for graph in self.both():
            self.assertEqual(self.keys(graph, vector=[0, 0, 8]), [2, 1])
            error = self.fails(braid.Error, self.keys, graph, vector=[1, 0])
            self.assertIn("`a`, `c`", error.message)
            graph.execute("CREATE VECTOR INDEX v FOR (d:Doc) ON d.a")
            self.assertEqual([hit.distance for hit in graph.search("Doc", vector=[-3, 0])], [1, 2])

    def test_a_typed_list_has_annotations_and_works_in_gq(self):
        graph = self.enterContext(braid.init(self.path, """
            node Doc { k: I64 @key  tags: [String] @fulltext("german")  v: [F64] @distance("dot") }
            """))
        graph.load([{"k": 1, "tags": ["Häuser"], "v": [1, 0]}, {"k": 2, "tags": [], "v": [5, 0]}],
                   "Doc")
        for _ in range(2):
            self.assertEqual(self.keys(graph, "Haus"), [1])
            found = graph.query("match { $d: Doc } return { $d.k } order { nearest($d.v, [1, 0]) } "
                                "limit 2")
            self.assertEqual(found.column(), [2, 1])
            graph.command("optimize")

    def test_mistakes_are_named(self):
        for graph in self.both():
            for label, options, cause in [
                    ("Doc", {"vector": [1], "vector_property": "b"}, "has 3 dimensions"),
                    ("Doc", {"vector": [], "vector_property": "b"}, "empty"),
                    ("Doc", {"vector": [1, 2, 3], "width": 0}, "width"),
                    ("Bare", {"vector": [1]}, "no list of numbers")]:
                error = self.fails(braid.Error, graph.search, label, **options)
                self.assertIn(cause, error.message)

    def test_a_vector_in_the_wrong_place_or_shape_is_named(self):
        graph = self.enterContext(braid.connect())
        error = self.fails(braid.InvalidError, graph.search, "Doc", [1.0, 2.0])
        self.assertIn("vector=", str(error))
        with self.assertRaisesRegex(braid.InvalidError, "one dimension"):
            graph.search("Doc", vector=memoryview(bytes(16)).cast("d", (1, 2)))

    def test_a_misspelt_name_of_a_schemaless_graph_gives_a_warning(self):
        *_, graph = self.both()
        for label, options, name in [("Docs", {}, "`Doc`"),
                                     ("Doc", {"text_property": "titel"}, "`title`")]:
            with self.assertWarnsRegex(Warning, name):
                self.assertEqual(len(graph.search(label, "fox", **options)), 0)

    def test_values_of_other_kinds_count_as_null(self):
        graph = self.enterContext(braid.connect())
        graph.execute("UNWIND range(0, 6) AS k CREATE (:Doc {k: k, v: $values[k]})", {"values": [
            "fox", [1, 2], [0.5, 0.5], [1, 2, 3], ["fox", "den"], 7, [float("nan"), 0.0]]})
        for _ in range(2):
            self.assertEqual(self.keys(graph, vector=[0, 0]), [2, 1])
            self.assertEqual(self.keys(graph, "fox"), [0, 4])
            graph.command("optimize")

    def test_an_analyzer_of_the_index_applies(self):
        for analyzer, text, question, mode in [("german", "Die Häuser", "Haus?", "any"),
                                               ("standard", "fox of den", "fox of den", "phrase")]:
            graph = self.enterContext(braid.connect())
            graph.execute("CREATE FULLTEXT INDEX t FOR (d:Doc) ON EACH [d.t] OPTIONS "
                          f"{{indexConfig: {{`fulltext.analyzer`: '{analyzer}'}}}}")
            graph.execute("CREATE (:Doc {k: 1, t: $t}), (:Doc {k: 2, t: 'den fox'})", {"t": text})
            self.assertEqual(self.keys(graph, question, mode=mode), [1])


class Width(FolderCase):
    def test_questions_between_topics_meet_the_recall(self):
        pick = random.Random(2)
        topics = [[pick.gauss(0, 1) for _ in range(16)] for _ in range(25)]

        def near(topic):
            return [x + pick.gauss(0, 0.3) for x in topic]

        vectors = {k: near(topics[k // 100]) for k in range(2500)}
        graph = self.enterContext(braid.connect(self.path))
        graph.execute("CREATE VECTOR INDEX meaning FOR (d:Doc) ON d.v")
        graph.load([{"k": k, "v": v} for k, v in vectors.items()], "Doc")
        graph.command("optimize")
        queries = [[x + y for x, y in zip(*map(near, pick.sample(topics, 2)), strict=True)]
                   for _ in range(40)]
        best = [{k for k, _ in ref.nearest(vectors, query, "cosine")[:10]} for query in queries]

        def recall(**options):
            return sum(hit.node["k"] in wanted for query, wanted in zip(queries, best, strict=True)
                       for hit in graph.search("Doc", vector=query, **options)) / 400

        [file] = self.path.glob("projections/vector/*.hnsw")
        self.assertGreater(struct.unpack("<I", file.read_bytes()[-12:-8])[0], 0, "it is scanned")
        self.assertGreaterEqual(recall(), 0.95)
        self.assertEqual(recall(width=2500), 1)
        plan = graph.search("Doc", vector=queries[0], explain=True).column()
        self.assertIn("by distance (v)", "\n".join(plan))


class Embedded(EndpointCase):
    def run_python(self, code):
        done = subprocess.run([sys.executable, "-c", code], cwd=self.folder, timeout=TIMEOUT,
                              env=self.environment, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_a_question_is_hybrid_where_vectors_are_computed(self):
        texts = {"a": "green tea", "b": "tea", "c": "coffee", "d": "water"}
        words = ref.highest(ref.bm25(texts, "Which tea?"))
        vectors = {k: vector_of(text) for k, text in texts.items()}
        near = ref.nearest(vectors, vector_of("Which tea?"))
        settings = ", `vector.dimensions`: 4, `embed.source`: 'text'}}"
        for schema in ('node Doc { k: String @key  text: String  v: Vector(4)? @embed("text") }',
                       "schemaless"):
            self.create(schema, rows=())
            if schema == "schemaless":
                self.cypher(VECTOR.replace("}}", settings))
            self.cypher("CREATE " + ", ".join(f"(:Doc {{k: '{k}', text: '{text}'}})"
                                              for k, text in texts.items()))
            for url, expected in ("", words), (self.url, ref.fused(words, near)):
                self.configure(url=url)
                self.sent()
                rows = self.json("search Doc --width 50 --text", "Which tea?")["rows"]
                ref.SearchCase.assert_ranking(
                    self, [(row["node"]["k"], row["score"]) for row in rows], expected)
                self.assertEqual(self.sent(), ["Which tea?"] * bool(url))

    def test_the_recipe_embeds_each_passage_once(self):
        page = (TESTS.parent / "docs/user/queries/documents.md").read_text()
        code, _ = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
        folder = self.folder / "examples/handbook"
        folder.mkdir(parents=True)
        for file in pathlib.Path(TESTS.parent, "examples/handbook").iterdir():
            (folder / file.name).write_text(file.read_text())
        self.assertIn("[on-call.md] The platform team", self.run_python(code))
        self.assertEqual(len(self.sent()), 7 + 1)
        (folder / "on-call.md").write_text("The data team carries the pager.")
        output = self.run_python(code)
        self.assertEqual(output.splitlines()[1:], ["[on-call.md] The data team carries the pager."])
        self.assertEqual(self.sent(), ["The data team carries the pager.",
                                       "Who do I wake when a deployment fails?"])
        (folder / "teams").mkdir()
        (folder / "on-call.md").rename(folder / "teams/on-call.md")
        (folder / "travel.md").unlink()
        deploying = folder / "deploying.md"
        deploying.write_text(deploying.read_text().replace("(on-call", "(teams/on-call"))
        listing = "print(graph.query('MATCH (d)-[:HAS]->() RETURN DISTINCT d.name ORDER BY d.name')"
        output = self.run_python(f"{code}{listing}.column('d.name'))")
        self.assertEqual(output.splitlines()[1:], [
            "[teams/on-call.md] The data team carries the pager.",
            "['deploying.md', 'expenses.md', 'incidents.md', 'teams/on-call.md']"])


if __name__ == "__main__":
    unittest.main()
