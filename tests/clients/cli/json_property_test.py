# SPDX-License-Identifier: Apache-2.0
"""The Json property type."""

import json
import unittest

from graph_case import GraphCase, node, summary

PLAIN = "node Person { name: String @key }"
SCHEMA = "node Person { name: String @key extra: Json? }"


def record(text):
    return '{"type":"Person","data":{"name":"a","extra":' + text + "}}\n"


class JsonProperty(GraphCase):
    def test_values_are_read_back_from_the_log_and_from_files(self):
        values = [True, 1, 1.0, -0.0, 1e300, -2**63, 2**64 - 1, "", "é\0\n" * 100, [], {}, [None],
                  {"b": None, "a": [1, {"": 2.5}]}, {"$date": "kept as it is"}]
        expected = {f"n{i:02}": value for i, value in enumerate(values)}
        self.create(SCHEMA, [node(name, extra=value) for name, value in expected.items()])
        for _ in range(2):
            self.assertEqual(json.dumps(self.values("extra")), json.dumps(expected, sort_keys=True))
            self.verify()
            self.expire()
        self.assertIn(b'{"a":[1,{"":2.5}],"b":null}',
                      self.output("export --type Person --format arrow"))

    def test_key_order_is_no_change_but_the_type_of_a_number_is(self):
        self.create(SCHEMA, [node("a", extra={"x": 1, "y": 2})])
        self.assertIsNone(self.put("main", node("a", extra={"y": 2, "x": 1})))
        self.put("main", node("a", extra={"x": 1.0, "y": 2}))
        self.put("main", node("a", extra={"x": 1, "y": 2}))
        third, second, first = (row["content_hash"] for row in self.log())
        self.assertEqual(first, third)
        self.assertNotEqual(first, second)
        self.assertIn('{"x":1.0,"y":2} -> {"x":1,"y":2}', self.braid("diff HEAD~1 HEAD"))

    def test_bad_values_are_refused_with_their_line(self):
        self.create(SCHEMA, [])
        for code, text in [("parse_error", '{"a":1,"a":2}'), ("parse_error", "[1,]"),
                           ("type_error", "1e999"), ("resource_limit", "[" * 129 + "]" * 129),
                           ("parse_error", "[" * 50_000 + "]" * 50_000)]:
            error = self.refused(code, "load --data -", data="\n" + record(text))
            self.assertEqual(error["span"]["line"], 2)
        deepest = record("[" * 128 + "]" * 128)
        self.braid("load --data -", data=deepest)
        self.assertEqual(self.braid("export"), deepest)

    def test_cypher_stores_maps_but_no_temporal_values(self):
        self.create(SCHEMA, [node("a")])
        self.braid("mutate --lang cypher -e", "MATCH (p) SET p.extra = {b: [1, null], a: 2.0}")
        self.refused("type_error", "mutate --lang cypher -e", "MATCH (p) SET p.extra = [date()]")
        self.assertEqual(self.braid("export"), record('{"a":2.0,"b":[1,null]}'))
        self.assertEqual(self.query("MATCH (p) RETURN p.extra.b[0]", "--lang cypher"), [(1,)])

    def test_json_is_no_key_and_no_list_element(self):
        self.create(PLAIN, [])
        for declaration in ("Json @key", "Json @unique", "[Json]", 'Json @check("a")'):
            self.refused("type_error", "schema apply --schema -",
                         data=f"node A {{ a: {declaration} }}")

    def test_the_property_is_dropped_but_not_converted(self):
        self.create(SCHEMA, [node("a", extra={"x": 1})])
        self.refused("unsupported", "schema apply --schema -", data=SCHEMA.replace("Json", "Blob"))
        self.apply(PLAIN, "--yes")
        self.assertEqual(self.values("extra", "--at HEAD~1"), {"a": {"x": 1}})
        self.verify()

    def test_a_document_merges_as_one_value(self):
        self.create(SCHEMA, [node("a", extra={})], ["side"])
        self.put("main", node("a", extra={"x": 1}))
        self.put("side", node("a", extra={"y": 2}))
        result = json.loads(self.start("branch merge side --strategy manual --json").stdout)
        self.assertEqual(summary(result),
                         [("divergent_update", "a", "extra", {}, {"x": 1}, {"y": 2})])
        chosen = '{"x":[[[[[[[[[[1.0]]]]]]]]]],"y":2}'
        self.braid(f"branch resolve {result['conflicts'][0]['conflict']} --value", chosen)
        self.merge("side")
        self.assertEqual(self.braid("export"), record(chosen))


if __name__ == "__main__":
    unittest.main()
