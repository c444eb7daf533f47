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

    def test_a_correction_in_a_transaction_warns(self):
        graph = self.enterContext(braid.init(self.path))
        for nodes in (3, 30_000):
            graph.mutate("MATCH (n) DELETE n")
            graph.load([{"id": n, "text": "tea", "v": [1.0, n]} for n in range(nodes)], "Note")
            older = graph.create_branch(f"older{nodes}")
            with self.assertWarnsRegex(braid.QueryWarning, f"keeps {nodes} existing"):
                graph.mutate(INDEX)
            older.mutate("MATCH (n:Note) WHERE n.id > 0 SET n.text = 'coffee'")
            calls = {f"CALL braid.branch.merge('older{nodes}')": f"{nodes - 1} vectors were kept",
                     "CALL braid.revert('HEAD')": f"{nodes - 1} vectors were kept"}
            for call, warning in calls.items():
                with (self.assertWarnsRegex(braid.QueryWarning, warning),
                      graph.transaction() as step):
                    step.mutate(call)
            graph.mutate("DROP INDEX meaning")

    def test_a_schema_with_another_source_warns(self):
        schema = "node Note {{ id: I64 @key, {}text: String, title: String, v: Vector(2)? {} }}"
        graph = self.enterContext(braid.init(self.path, schema.format("", "")))
        graph.load([{"id": 1, "text": "tea", "title": "a", "v": [1.0, 0.5]},
                    {"id": 2, "text": "bread", "title": "b"}], "Note")
        for more, source in (("", "text"), ("first: I64?, ", "title")):
            with warnings.catch_warnings(record=True) as caught:
                warnings.simplefilter("always")
                graph.apply_schema(schema.format(more, f'@embed("{source}")'))
            self.assertRegex("\n".join(str(each.message) for each in caught),
                             "keeps 1 existing vector.*\n1 text has no vector")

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
