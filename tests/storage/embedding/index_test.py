# SPDX-License-Identifier: Apache-2.0
"""Vector indexes that compute their vectors."""

import array
import unittest

from endpoint_case import EndpointCase, vector_of
from server_case import BRAID
from tiers import extended

SETTINGS = "`vector.dimensions`: 4, `embed.source`: 'text'"


def index(settings=SETTINGS, name="meaning", pattern="(d:Doc)"):
    options = f"{{indexConfig: {{{settings}}}}}"
    return f"CREATE VECTOR INDEX {name} FOR {pattern} ON d.v OPTIONS {options}"


class Index(EndpointCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", rows=())

    def stored(self, options=""):
        return dict(self.query("MATCH (d) RETURN d.text, d.v", options))

    def assert_computes(self, text):
        self.cypher(f"CREATE (:Doc {{text: '{text}'}})")
        self.assertEqual(self.stored()[text], vector_of(text))

    def test_declaration_is_shown(self):
        self.cypher(index("`vector.dimensions`: 4", "plain", "(d:Other)"))
        self.cypher(index(SETTINGS + r", `embed.model`: 'it\'s'"))
        show = "SHOW INDEXES YIELD name, options, createStatement WHERE name = 'meaning'"
        ((_, options, statement),) = shown = self.query(show)
        self.assertEqual([options["indexConfig"][name] for name in ("embed.source", "embed.model")],
                         ["text", "it's"])
        self.cypher("DROP INDEX meaning")
        self.cypher("CREATE (:Doc {text: 'x'})")
        self.assertEqual(self.sent(), [])
        self.cypher(statement)
        self.assertEqual(self.query(show), shown)
        self.refused("bad_request", "embed --type Other")
        self.assertEqual(self.json("embed --type Doc")["nodes_updated"], 1)
        self.assertEqual(self.requests[0]["model"], "it's")
        self.assertEqual(self.stored(), {"x": vector_of("x")})

    def test_new_index_keeps_the_vectors_that_it_finds(self):
        self.cypher("CREATE (:Doc {text: 'x', v: [1, 2, 3, 4]})")
        self.cypher(index())
        self.assertEqual(self.stored(), {"x": [1, 2, 3, 4]})

    def test_lists_of_numbers_count_against_the_memory_limit(self):
        self.cypher(index(SETTINGS.replace("4", "4096")))
        self.refused("resource_limit", "mutate --memory 8M -e",
                     "UNWIND range(1, 400) AS i CREATE (:Doc {text: toString(i)})")
        self.assertEqual(self.sent(), [])

    @extended
    def test_load_in_pieces_and_its_bulk_merge(self):
        self.cypher(index())
        rows = [{"type": "Doc", "id": str(i), "data": {"text": str(i % 3)}} for i in range(17_000)]
        self.load_without_vectors(*rows[:2])
        self.braid("branch create side")
        self.load(rows, "side", "merge")
        self.load([{"type": "Doc", "id": "0", "data": {"text": "new"}}], "main", "merge")
        self.merge("side")
        self.assertCountEqual(self.query("MATCH (d:Doc) RETURN DISTINCT d.text, d.v"),
                              [(text, vector_of(text)) for text in ("0", "1", "2", "new")])

    def test_invalid_declarations(self):
        self.cypher(index())
        for statement, words in [
            (index("`embed.source`: 'text'", "b", "(d:B)"), "vector.dimensions"),
            (index("`vector.dimensions`: 4, `embed.model`: 'm'", "b", "(d:B)"), "embed.source"),
            (index(SETTINGS.replace("'text'", "'v'"), "b", "(d:B)"), "replace its text"),
            (index(SETTINGS.replace("'text'", "''"), "b", "(d:B)"), "not empty"),
            (index(SETTINGS.replace("'text'", "1"), "b", "(d:B)"), "a string"),
            (index(SETTINGS, "b", "()-[d:B]-()"), "of nodes"),
            (index(SETTINGS.replace("text", "title"), "b", "(d:B|Doc)"), "another way"),
        ]:
            self.assertIn(words, self.refused("type_error", "mutate -e", statement)["message"])
        self.create("node Doc { text: I64  v: Vector(4)? }", rows=())
        self.assertIn("no String", self.refused("type_error", "mutate -e", index())["message"])

    def test_only_texts_of_nodes_with_the_label_are_embedded(self):
        self.cypher(index())
        self.cypher("CREATE (:Doc {text: 1}), (:Doc {text: date('2020-01-01')}), (:Doc), "
                    "(:Draft {text: 'x'})")
        self.assertEqual((self.sent(), self.json("embed --all")["commits"]), ([], 0))
        self.cypher("MATCH (d:Draft) SET d:Doc")
        self.cypher("MATCH (d:Draft) REMOVE d:Doc")
        self.assertEqual(self.stored()["x"], vector_of("x"))
        self.cypher("MATCH (d:Draft) SET d.text = 'y'")
        ((identity,),) = self.query("MATCH (d:Draft) RETURN elementId(d)")
        self.put("main", {"type": "Doc", "id": identity, "data": {}})
        self.assertEqual(self.stored()["y"], vector_of("y"))

    def test_declaration_is_merged_and_outlasts_the_revert(self):
        self.braid("branch create side")
        self.mutate("side", index())
        self.merge("side")
        merge = self.commits()[0]
        self.assert_computes("x")
        self.json(f"revert {merge}")
        self.cypher("CREATE (:Doc {text: 'y'})")
        self.assertEqual(self.stored(), {"x": vector_of("x"), "y": vector_of("y")})

    def test_export_and_backup(self):
        self.cypher(index())
        self.assert_computes("x")
        schema, rows = self.braid("schema show"), self.export()
        self.braid("backup copies")
        self.graph = self.folder / "restored"
        self.assertEqual(self.run_program([BRAID, "restore", "copies", self.graph]).returncode, 0)
        self.assert_computes("y")
        self.sent()
        self.create(schema, rows)
        self.assertEqual(self.sent(), [])
        self.assert_computes("z")

    def test_conversion_loses_nothing_and_keeps_computing(self):
        self.cypher(index())
        numbers = [0.1, -0.25, 1e-7, 0.30000001]
        self.script.append((200, {"data": [{"embedding": numbers}]}))
        self.cypher("CREATE (:Doc {text: 'x'})")
        before = self.stored()
        self.assertEqual(before, {"x": array.array("f", numbers).tolist()})
        proposal = self.braid("schema propose")
        self.assertIn("v: Vector(4)?", proposal)
        self.apply(proposal, "--convert")
        self.assertEqual(self.stored(), before)
        self.assert_computes("y")
        self.braid("branch create side")
        self.apply(proposal.replace("text: String", "text: String  rank: I64?"), "--branch side")
        self.assert_computes("z")
        self.merge("side")
        self.assertNotIn("@embed", self.braid("schema show"))
        self.cypher("DROP INDEX meaning")
        self.cypher("CREATE (:Doc {text: 'w'})")
        self.assertIsNone(self.stored()["w"])
        self.verify()


if __name__ == "__main__":
    unittest.main()
