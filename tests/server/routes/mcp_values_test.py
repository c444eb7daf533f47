# SPDX-License-Identifier: Apache-2.0
"""Values keep their meaning in a host that holds every number as a double."""

import json
import unittest

from server_case import ServerCase

LARGE = 2**53 + 1


def as_in_javascript(value):
    def number(text):
        return int(float(text)) if float(text).is_integer() else float(text)
    return json.loads(json.dumps(value), parse_int=number, parse_float=number)


class Values(ServerCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", ())
        self.serve()

    def tool(self, name, query, **params):
        arguments = {"query": query, "params": params}
        result = self.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                    "params": {"name": name, "arguments": arguments}})["result"]
        self.assertFalse(result["isError"], result)
        self.assertEqual(json.loads(result["content"][0]["text"]), result["structuredContent"])
        return as_in_javascript(result["structuredContent"]).get("rows")

    def test_a_large_integer_names_its_own_row_when_it_comes_back(self):
        self.tool("mutate", f"UNWIND [{LARGE - 1}, {LARGE}, {-LARGE}] AS id CREATE (:P {{id: id}})")
        [row] = self.tool("query", f"MATCH (p {{id: {LARGE}}}) RETURN p, [-p.id] AS ids")
        self.assertEqual(row["p"]["id"], {"$integer": str(LARGE)})
        self.tool("mutate", "MATCH (p:P) WHERE p.id = $id OR p.id IN $ids DELETE p",
                  id=row["p"]["id"], ids=row["ids"])
        self.assertEqual(self.tool("query", "MATCH (p) RETURN toString(p.id) AS id"),
                         [{"id": str(LARGE - 1)}])

    def test_a_node_that_is_written_back_keeps_its_types(self):
        self.tool("mutate", f"CREATE (:P {{id: {LARGE}, one: 1.0, nan: 0.0 / 0.0, low: -1.0 / 0.0, "
                  "day: date('2026-03-05'), length: duration('PT90M')})")
        [row] = self.tool("query", "MATCH (p) RETURN p")
        self.tool("mutate", "MATCH (p:P) SET p = $p", p=row["p"])
        kept = (f"p.id = {LARGE}, p.one IS :: FLOAT, isNaN(p.nan), p.low < -1e308, "
                "p.day.month = 3, p.length.minutes = 90")
        self.assertEqual(self.tool("query", f"MATCH (p) RETURN [{kept}] AS kept"),
                         [{"kept": [True] * 6}])


if __name__ == "__main__":
    unittest.main()
