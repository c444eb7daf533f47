# SPDX-License-Identifier: Apache-2.0
"""Without an endpoint, a vector that cannot be computed is null."""

import unittest
import warnings

import braid
from python_case import FolderCase

INDEX = ("CREATE VECTOR INDEX meaning FOR (n:Note) ON n.v "
         "OPTIONS {indexConfig: {`vector.dimensions`: 2, `embed.source`: 'text'}}")
VECTORS = "MATCH (n:Note) RETURN n.v ORDER BY n.id"
CHANGE = "MATCH (n:Note) SET n.text = n.text + '!'"


class WithoutAnEndpoint(FolderCase):
    def test_writes_warn_and_unchanged_texts_keep_their_vectors(self):
        graph = self.enterContext(braid.init(self.path))
        graph.mutate(INDEX)
        graph.load([{"id": 1, "text": "tea", "v": [1.0, 0.5]}], "Note", given_vectors=True)
        with warnings.catch_warnings():
            warnings.filterwarnings("error", ".*vector")
            graph.load([{"id": 1, "text": "tea"}], "Note", mode="replace")
        self.assertEqual(graph.query("MATCH (n:Note) RETURN n.v").column(), [[1.0, 0.5]])
        with self.assertWarnsRegex(braid.QueryWarning, "1 vector was not computed"):
            graph.mutate(CHANGE)
        self.assertEqual(graph.query("MATCH (n:Note) RETURN keys(n)").column(), [["id", "text"]])
        with self.assertWarnsRegex(braid.QueryWarning, "braid embed"), graph.transaction() as step:
            step.mutate(CHANGE)
        with self.assertWarnsRegex(braid.LoadWarning, "braid embed"):
            graph.load([{"id": 2, "text": "bread"}], "Note")

    def test_corrections_that_cross_the_declaration_clear_the_vectors_of_old_texts(self):
        for schema in (None, "node Note { id: I64 @key, text: String, v: Vector(2)? }"):
            graph = self.enterContext(braid.init(self.folder / str(schema is None), schema))
            graph.load([{"id": n, "text": "tea", "v": [1.0, n]} for n in (1, 2, 3)], "Note")
            older = graph.create_branch("older")
            graph.mutate(INDEX)
            older.mutate("MATCH (n:Note) WHERE n.id < 3 SET n.text = 'coffee'")
            graph.merge("older")
            self.assertEqual(graph.query(VECTORS).column(), [None, None, [1.0, 3.0]])
            graph.mutate("DROP INDEX meaning")
            graph.mutate(CHANGE)
            graph.revert("HEAD~1")
            self.assertEqual(graph.query(VECTORS).column(), [None, None, None])

    def test_a_bulk_merge_clears_the_vectors_of_old_texts(self):
        graph = self.enterContext(braid.init(self.path))
        graph.load([{"id": n, "text": "tea", "v": [1.0, n]} for n in range(6_000)], "Note")
        older = graph.create_branch("older")
        graph.mutate(INDEX)
        older.mutate("MATCH (n:Note) WHERE n.id > 0 SET n.text = 'coffee'")
        graph.merge("older")
        self.assertEqual(graph.query(VECTORS).column(), [[1.0, 0.0], *[None] * 5_999])

    def test_a_schema_with_another_source_clears_the_vectors(self):
        schema = "node Note {{ id: I64 @key, {}text: String, title: String, v: Vector(2)? {} }}"
        graph = self.enterContext(braid.init(self.path, schema.format("", "")))
        graph.load([{"id": 1, "text": "tea", "title": "a", "v": [1.0, 0.5]}], "Note")
        graph.apply_schema(schema.format("", '@embed("text")'))
        self.assertEqual(graph.query(VECTORS).column(), [[1.0, 0.5]])
        with self.assertWarnsRegex(braid.QueryWarning, "braid embed"):
            graph.apply_schema(schema.format("first: I64?, ", '@embed("title")'))
        self.assertEqual(graph.query(VECTORS).column(), [None])

    def test_a_search_omits_a_text_without_a_vector_only_on_request(self):
        graph = self.enterContext(braid.init(self.path))
        graph.load([{"id": 1, "text": "tea", "v": [1.0, 0.5]}, {"id": 2, "text": "rye"}], "Note")
        graph.mutate(INDEX)
        with self.assertRaisesRegex(braid.Error, "no vector yet"):
            graph.search("Note", vector=[1, 0])
        found = graph.search("Note", vector=[1, 0], partial=True)
        self.assertEqual([node["id"] for node in found.column()], [1])


if __name__ == "__main__":
    unittest.main()
