#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Schemas and rows in the forms that OmniGraph documents."""

import json
import unittest

from graph_case import GraphCase, edge, node

GRID = """node Cell { y: I32, x: I32, @key(y, x) }
edge Next: Cell -> Cell { way: String, cost: I32, @key(@src, @dst, way, cost) }"""
STEP = "match { $a: Cell $a next $b } return { $a.x, $a.y, $b.x, $b.y }"


def key(*members):
    return json.dumps([str(member) for member in members], separators=(",", ":"))


CELLS = [{"type": "Cell", "id": key(x, y), "data": {"x": x, "y": y}} for x, y in ((1, 2), (2, 1))]
NEXT = edge(key(1, 2), key(2, 1), "Next", way="up", cost=5)


class OmniGraph(GraphCase):
    def save(self, rows):
        text = "".join(json.dumps(row) + "\n" for row in rows)
        (self.folder / "rows.jsonl").write_text(text, encoding="utf-8")
        return text

    def test_export_with_mirrored_keys_needs_the_option(self):
        self.create(GRID, [])
        text = self.save([NEXT | {"id": key(key(1, 2), key(2, 1), 5, "up")}, *CELLS])
        for options in ("--data -", "--data rows.jsonl", "--data rows.jsonl --ids braid"):
            error = self.refused("type_error", f"load {options}", data=text)
            self.assertIn("--ids omnigraph", error["details"]["remedy"])
        self.assertFalse(self.json("load --data rows.jsonl --ids omnigraph --key k")["replayed"])
        self.assertTrue(self.json("load --data rows.jsonl --ids omnigraph --key k")["replayed"])
        self.assertEqual(self.query(STEP), [(1, 2, 2, 1)])

    def test_ambiguous_endpoints_are_refused_unless_the_style_is_given(self):
        self.save([{"type": "Cell", "data": cell["data"]} for cell in CELLS] + [NEXT])
        for style, step in (("braid", (2, 1, 1, 2)), ("omnigraph", (1, 2, 2, 1))):
            self.create(GRID, [])
            error = self.refused("bad_request", "load --data rows.jsonl")
            self.assertIn(f"--ids {style}", error["message"])
            self.braid(f"load --data rows.jsonl --ids {style}")
            self.assertEqual(self.query(STEP), [step])

    def test_mixed_styles_are_refused(self):
        self.create(GRID, [])
        self.save([CELLS[0], CELLS[1] | {"id": key(1, 2)}])
        self.refused("type_error", "load --data rows.jsonl")

    def test_members_of_different_types_are_reordered(self):
        self.create("node Seat { name: String, at: U32, @key(name, at) } edge E: Seat -> Seat", [])
        self.save([node("a", "Seat", at=7), edge(key(7, "a"), key(7, "a"), "E")])
        self.braid("load --data rows.jsonl --ids omnigraph")
        self.assertEqual(self.edges(), [(key("a", 7), key("a", 7))])

    def test_times_without_a_zone_and_other_spellings_of_keys(self):
        self.create("node T { at: DateTime @key } node F { n: F64 @key } edge E: T -> F", [])
        self.save([edge("1970-01-01T00:00:02Z", "0.0000001", "E") | {"id": "e"},
                   {"type": "T", "id": "1970-01-01T00:00:02Z",
                    "data": {"at": "1970-01-01T00:00:02"}},
                   {"type": "F", "id": "0.0000001", "data": {"n": 1e-7}}])
        self.braid("load --data rows.jsonl --ids omnigraph")
        self.assertEqual(self.export()[1:],
                         [{"type": "T", "data": {"at": "1970-01-01T00:00:02.000Z"}},
                          edge("2000", "1e-07", "E", id="e")])

    def test_edge_properties_named_id_src_and_dst(self):
        schema = """node Person { name: String @key }
            edge Knows: Person -> Person { id: I32, src: String, dst: String?, @unique(src) }"""
        self.create(schema, [node("a"), node("b"), edge("a", "b", id=1, src="web") | {"id": "e"}])
        insert = 'insert Knows { from: "a", to: "b", id: 2, src: "%s" }'
        self.refused("constraint_violation", "mutate -e", insert % "web")
        self.mutate("main", insert % "mail")
        self.refused("constraint_violation", "schema apply --schema -",
                     data=schema.replace("(src)", "(@src)"))
        self.mutate("main", 'update Knows set { dst: "x" } where id = 1')
        self.mutate("main", 'delete Knows where src = "mail"')
        self.expire()
        self.verify()
        self.assertEqual(self.query("MATCH (a)-[e]->() RETURN a.name, e.id, e.src, e.dst",
                                    "--lang cypher"), [("a", 1, "web", "x")])
        self.assertEqual(self.braid("export --type Knows --format csv"),
                         "@id,@src,@dst,id,src,dst\r\ne,a,b,1,web,x\r\n")

    def test_seed_below_a_minimum_gets_a_remedy(self):
        self.create("node Person { name: String @key } edge Boss: Person -> Person @card(1..1)", [])
        error = self.refused("constraint_violation", "load --data -", data=self.save([node("a")]))
        self.assertIn("Boss with @card(0..1)", error["details"]["remedy"])


if __name__ == "__main__":
    unittest.main()
