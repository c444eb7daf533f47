# SPDX-License-Identifier: Apache-2.0
"""A vector search embeds its text."""

import math
import unittest

from endpoint_case import EndpointCase, doc, vector_of

NAMES = "abcdefgh"
NEAREST = 'match { $d: Doc } return { $d.name } order { nearest($d.v, "tea") } limit 3'


class Search(EndpointCase):
    def setUp(self):
        super().setUp()
        self.load([doc(name, name) for name in NAMES])
        self.sent()

    def test_both_languages_rank_by_the_distance_to_the_text(self):
        ranked = sorted(NAMES, key=lambda name: math.dist(vector_of(name), vector_of("tea")))
        call = "CALL search.vector('Doc', 'v', 'tea', {limit: 3}) YIELD node RETURN node.name"
        for rows in (self.query(NEAREST), self.query(call, "--lang cypher")):
            self.assertEqual([row[0] for row in rows], ranked[:3])
        self.assertEqual(self.sent(), ["tea", "tea"])

    def test_model_is_that_of_the_property(self):
        self.configure(model="large")
        self.mutate("main", 'insert Chunk { text: "x" }')
        self.query(NEAREST.replace("Doc", "Chunk").replace("name", "text"))
        self.assertEqual([self.requests[-1][field] for field in ("input", "model", "dimensions")],
                         [["tea"], "small", 3])

    def test_statement_searches_and_writes(self):
        self.cypher("UNWIND ['b', 'c'] AS q CALL search.vector('Doc', 'v', q, {limit: 1}) "
                    "YIELD node SET node.text = node.text + '!'")
        self.assertEqual([r["input"] for r in self.requests], [["b", "c"], ["b!", "c!"]])
        self.assert_embedded(**{name: name for name in NAMES} | {"b": "b!", "c": "c!"})

    def test_shell_reads_and_writes(self):
        output = self.braid("shell", data=f'insert Doc {{ name: "oolong", text: "tea" }};\n'
                                          f"{NEAREST};\n")
        self.assertIn("oolong", output)
        # The shell starts a slow query again after it has released the writer's lock.
        self.assertIn(self.sent(), (["tea"] * 2, ["tea"] * 3))

    def test_plan_and_empty_text_send_nothing(self):
        self.query(NEAREST, "--explain")
        self.refused("bad_request", "query -e", NEAREST.replace("tea", ""))
        self.assertEqual(self.sent(), [])

    def test_failures(self):
        self.script.append((401, {}))
        self.refused("unavailable", "query -e", NEAREST)
        self.script.append((413, {"error": "too many tokens"}))
        self.assertIn("many tokens", self.refused("bad_request", "query -e", NEAREST)["message"])
        self.pause()
        self.refused("deadline_exceeded", "query --timeout 0.2 -e", NEAREST)
        self.configure(url="")
        error = self.refused("bad_request", "query -e", NEAREST)
        self.assertIn("BRAID_EMBED_URL", error["details"]["remedy"])


if __name__ == "__main__":
    unittest.main()
