# SPDX-License-Identifier: Apache-2.0
"""Default values of properties."""

import unittest

from graph_case import GraphCase, edge, node
from tiers import extended

PLAIN = "node Person { name: String @key  age: I32? } edge Knows: Person -> Person {}"
SCHEMA = PLAIN.replace("I32?", "I32?  rank: I32 = -7 @index").replace("{}", "{ w: F64 = 1 }")


class Defaults(GraphCase):
    def test_every_writer_stores_the_default(self):
        self.create(SCHEMA, [node("absent"), node("null", rank=None), node("kept", rank=1),
                             node("replaced", rank=1), node("removed", rank=1),
                             edge("kept", "null")])
        self.put("main", node("kept", age=1))
        self.load([node("replaced")], mode="replace")
        self.braid("load --data - --type Person", data="name,rank\ncell,\n")
        self.braid("load --data - --type Knows --create-nodes", data="from,to\nkept,endpoint\n")
        self.load([node(f"bulk{i}") for i in range(9000)])
        for text in ('insert Person { name: "gq" }', 'insert Person { name: "kept", age: 2 }',
                     'mutation { createPerson(input: [{name: "graphql"}]) { name } }',
                     "UNWIND range(1, 50) AS i MERGE (:Person {name: toString(i)})"):
            self.mutate("main", text)
        for text in ("CREATE (p:Person {name: 'cypher'})",
                     "CREATE (p:Person {name: 'n', rank: null})",
                     "MATCH (p:Person {name: 'removed'}) REMOVE p.rank"):
            self.assertEqual(self.json("mutate -e", text + " RETURN p.rank AS r")["rows"],
                             [{"r": -7}])
        self.assertEqual(self.query("MATCH (p:Person) RETURN p.rank, count(*) ORDER BY p.rank"),
                         [(-7, 9060), (1, 1)])
        self.assertEqual(self.query("MATCH ()-[k]->() RETURN k.w"), [(1,), (1,)])
        self.verify()

    def test_each_type_has_a_default_that_survives_printing(self):
        self.create(r"""interface I { e: enum(a, b) = "b" }
            node Person implements I { name: String @key  s: String = "a\"b"  b: Bool = false
              d: [Date] = ["2020-01-02"]  v: Vector(2) = [1, -0.5]  j: Json = {}  l: [I64] = []
              low: I64 = -9223372036854775808 }""", [node("a")])
        self.assertIsNone(self.apply(self.braid("schema show"))["commit"])
        self.assertEqual(self.people()["a"], {"e": "b", "s": 'a"b', "b": False, "d": ["2020-01-02"],
                                              "v": [1, -0.5], "j": {}, "l": [], "low": -2**63})

    def test_impossible_defaults_are_refused(self):
        self.create(PLAIN, [])
        for text in ("I32? = 1", "I32 = 1 @key", 'I32 = "1"', "U32 = -1", "I32 = 1.5",
                     "I32 = 1 = 2", "I32 = 5 @range(..4)", 'String = "a" @check("b")',
                     'enum(a) = "b"', "[I32] = 1"):
            self.refused("type_error", "schema apply --schema -", data=f"node N {{ p: {text} }}")

    @extended
    def test_a_required_property_is_added_and_merged(self):
        for count, words in ((1, "side"), (1, "main --into side"), (9000, "side"),
                             (9000, "main --into side")):
            self.create(PLAIN, [node("gone"), node("a", age=1), edge("a", "a"),
                                *(node(f"old{i}") for i in range(count))], ["side"])
            self.braid("optimize")
            self.apply(SCHEMA.replace("I32?", "I32 = 0"))
            self.assertEqual(self.values("rank", "--at HEAD~1"), {})
            self.put("main", node("a", rank=2))
            self.put("side", node("old0", age=3), *(node(f"new{i}") for i in range(count)))
            self.delete("side", "gone")
            self.merge(words)
            branch = "--branch side" if "into" in words else ""
            self.apply(SCHEMA.replace("-7", "9"), branch)
            self.assertEqual(
                self.query("MATCH (p:Person) RETURN p.age, p.rank, count(*) ORDER BY p.age",
                           branch),
                [(0, -7, 2 * count - 1), (1, 2, 1), (3, -7, 1)])
            self.assertEqual(self.query("MATCH (p:Person {rank: -7}) RETURN count(*)", branch),
                             [(2 * count,)])
            self.verify()
            self.expire()
            self.verify()


if __name__ == "__main__":
    unittest.main()
