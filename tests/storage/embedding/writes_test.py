# SPDX-License-Identifier: Apache-2.0
"""Which statements compute @embed vectors, and `braid embed`."""

import unittest

from endpoint_case import EndpointCase, doc, vector_of


class Statements(EndpointCase):
    def test_vector_follows_the_text(self):
        def update(assignments):
            return "gq", f'update Doc set {{ {assignments} }} where name = "a"'

        own = [1, 2, 3, 4]
        for (language, text), sent, vector in [
            (("gq", 'insert Doc { name: "a", text: "x" }'), ["x"], vector_of("x")),
            (("gq", 'insert Doc { name: "a", text: "x" }'), [], vector_of("x")),
            (("gq", 'insert Doc { name: "a", text: "y" }'), ["y"], vector_of("y")),
            (update("rank: 1"), [], vector_of("y")),
            (update("text: name"), ["a"], vector_of("a")),
            (update('text: ""'), [], None),
            (("cypher", f"MATCH (d:Doc) SET d.text = 'p', d.v = {own}"), ["p"], vector_of("p")),
            (("cypher", f"MATCH (d:Doc) SET d.text = 'p', d.v = {own}"), [], own),
            (("cypher", "MATCH (d:Doc) SET d.text = d.text + '!'"), ["p!"], vector_of("p!")),
            (("cypher", "MATCH (d:Doc) REMOVE d.v"), [], None),
            (("cypher", "MATCH (d:Doc) SET d.rank = 2"), [], None),
            (("cypher", "MATCH (d:Doc) SET d.text = d.text"), ["p!"], vector_of("p!")),
            (("cypher", "MATCH (d:Doc) SET d = {name: 'a', text: 'q'}"), ["q"], vector_of("q")),
            (("cypher", "MERGE (d:Doc {name: 'a'}) ON MATCH SET d.text = 'r'"),
             ["r"], vector_of("r")),
            (("cypher", "MATCH (d:Doc) SET d.text = null"), [], None),
        ]:
            self.json(f"mutate --lang {language} -e", text)
            self.assertEqual((self.sent(), self.vectors()), (sent, {"a": vector}), text)
        self.verify()

    def test_required_vector_is_computed(self):
        self.mutate("main", 'insert Chunk { text: "x" }')
        self.cypher("MERGE (:Chunk {text: 'y'})")
        self.cypher("CREATE (:Chunk {text: toString(rand()) + toString(timestamp())})")
        self.assertCountEqual([(row["data"]["text"], row["data"]["v"]) for row in self.export()],
                              [(text, vector_of(text, 3)) for text in self.sent()])
        self.assertEqual(len(self.export()), 3)

    def test_several_vectors_of_one_type(self):
        self.create('node Doc { name: String @key  text: String  v: Vector(4) @embed("text")'
                    ' w: Vector(2) @embed("name") }', rows=())
        self.cypher("CREATE (:Doc {name: 'a', text: 'x'}), (:Doc {name: 'b', text: 'y'})")
        self.assert_embedded(a="x", b="y")
        self.assertEqual(self.people(kind="Doc")["b"]["w"], vector_of("b", 2))

    def test_invalid_statement_sends_nothing(self):
        error = self.refused("constraint_violation", "mutate -e",
                             'insert Chunk { text: "x" } insert Chunk { text: "" }')
        self.assertIn("not empty", error["details"]["remedy"])
        self.refused("stale_version", "mutate --if-version 7 -e", 'insert Chunk { text: "x" }')
        self.assertEqual(self.sent(), [])

    def test_vectors_count_against_the_memory_limit(self):
        self.create('node Chunk { text: String  v: Vector(100000) @embed("text") }', rows=())
        self.refused("resource_limit", "mutate --memory 8M --lang cypher -e",
                     "UNWIND range(1, 100) AS i CREATE (:Chunk {text: toString(i)})")
        self.assertEqual(self.sent(), [])

    def test_retry_is_replayed_with_or_without_an_endpoint(self):
        first = self.json("mutate --key k -e", 'insert Chunk { text: "x" }')
        for url in (self.url, ""):
            self.configure(url=url)
            retry = self.json("mutate --key k -e", 'insert Chunk { text: "x" }')
            self.assertEqual(retry["commit"], first["commit"])
        self.assertEqual(self.sent(), ["x"])

    def test_without_an_endpoint_nothing_is_computed(self):
        self.configure(url="")
        self.mutate("main", 'insert Doc { name: "a", text: "x" }')
        self.assert_embedded(a=None)
        for error in (self.refused("constraint_violation", "mutate -e", 'insert Chunk {text: "x"}'),
                      self.refused("bad_request", "embed")):
            self.assertIn("BRAID_EMBED_URL", error["details"]["remedy"])


class Backfill(EndpointCase):
    def test_fills_null_vectors_then_recomputes_all(self):
        own = [1, 2, 3, 4]
        self.load_without_vectors(doc("a", "x"), doc("b", "y", v=own), doc("c", ""),
                                  doc("d", None, v=own), doc("e", "x"))
        self.assertEqual(self.json("embed --type Chunk")["commits"], 0)
        report = self.json("embed --rows-per-commit 1")
        self.assertEqual(report, {"nodes_updated": 2, "commits": 2, "commit": self.commits()[0]})
        self.assertEqual(self.json("embed")["commits"], 0)
        self.assertEqual((set(self.sent()), self.vectors()["b"]), ({"x"}, own))
        self.assertEqual(self.json("embed --all")["nodes_updated"], 2)
        self.assert_embedded(a="x", b="y", c=None, d=None, e="x")
        self.verify()

    def test_resumes_after_a_failure_on_its_own_branch(self):
        self.load_without_vectors(doc("a", "x"), doc("b", "y"))
        self.braid("branch create side")
        self.script += [None, (404, {})]
        error = self.refused("bad_request", "embed --branch side --rows-per-commit 1")
        self.assertEqual(error["details"]["nodes_updated"], "1")
        self.json("embed --branch side")
        self.assertEqual(self.sent(), ["x", "y", "y"])
        self.assertEqual(self.vectors("--branch side"), {"a": vector_of("x"), "b": vector_of("y")})
        self.assert_embedded(a=None, b=None)

    def test_unknown_type_is_refused(self):
        self.refused("bad_request", "embed --type Nothing")


if __name__ == "__main__":
    unittest.main()
