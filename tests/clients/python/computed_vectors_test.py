# SPDX-License-Identifier: Apache-2.0
"""Each kind of write warns of the vectors that it cannot compute."""

import unittest
import warnings

import braid
from python_case import FolderCase

INDEX = ("CREATE VECTOR INDEX meaning FOR (n:Note) ON n.v "
         "OPTIONS {indexConfig: {`vector.dimensions`: 2, `embed.source`: 'text'}}")
CHANGE = "MATCH (n:Note) SET n.text = n.text + '!'"


class WithoutAnEndpoint(FolderCase):
    def test_writes_warn_and_unchanged_texts_keep_their_vectors(self):
        graph = self.enterContext(braid.init(self.path))
        graph.mutate(INDEX)
        graph.load([{"id": 1, "text": "tea", "v": [1.0, 0.5]}], "Note")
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

    def test_corrections_that_cross_the_declaration_warn(self):
        for schema in (None, "node Note { id: I64 @key, text: String, v: Vector(2)? }"):
            graph = self.enterContext(braid.init(self.folder / str(schema is None), schema))
            graph.load([{"id": n, "text": "tea", "v": [1.0, n]} for n in (1, 2, 3)], "Note")
            older = graph.create_branch("older")
            with self.assertWarnsRegex(braid.QueryWarning, "keeps 3 existing vectors"):
                graph.mutate(INDEX)
            older.mutate("MATCH (n:Note) WHERE n.id < 3 SET n.text = 'coffee'")
            with self.assertWarnsRegex(braid.QueryWarning, "2 vectors were kept.*may be stale"):
                graph.merge("older")
            graph.mutate("DROP INDEX meaning")
            graph.mutate(CHANGE)
            with self.assertWarnsRegex(braid.QueryWarning, "keeps 3 existing vectors"):
                graph.revert("HEAD~1")

    def test_an_index_that_arrives_with_its_vectors_gives_no_warning(self):
        graph = self.enterContext(braid.init(self.path))
        graph.load([{"id": 1, "text": "tea"}], "Note")
        draft = graph.create_branch("draft")
        with self.assertWarnsRegex(braid.QueryWarning, "1 text has no vector"):
            draft.mutate(INDEX)
        draft.mutate("MATCH (n:Note) SET n.v = [1.0, 0.5]")
        self.assertEqual(graph.merge("draft").warnings, [])


if __name__ == "__main__":
    unittest.main()
