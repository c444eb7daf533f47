# SPDX-License-Identifier: Apache-2.0
"""The reason for an empty answer reaches Bolt, HTTP, MCP and the command line."""

import unittest

from driver_case import DriverCase

QUERY = "MATCH (:Customer)-[:By]->(:Order) RETURN count(*) AS n"
SCHEMA = "node Customer { id: I64 @key }\nnode Order { id: I64 @key }\nedge By: Order -> Customer"


class EmptyAnswers(DriverCase):
    def check_interfaces(self, schema):
        self.serve_shop(schema=schema)
        self.driver.execute_query("CREATE (:Order {id: 1})-[:By]->(:Customer {id: 7})")
        judge = "schema" if schema else "graph"
        expected = [f"the {judge} has no edge (:Customer)-[:By]->(:Order), "
                    "but it has (:Order)-[:By]->(:Customer); reverse the arrow "
                    "[note: reversed_arrow]"]
        for text in [QUERY, QUERY.replace("RETURN count(*) AS n", "MATCH (n) DETACH DELETE n")]:
            for summary in [self.driver.execute_query(text).summary,
                            self.session.run(text).consume()]:
                self.assertEqual([each.status_description for each in summary.gql_status_objects
                                  if each.is_notification], [f"warn: {expected[0]}"], text)
        for more in [{}, {"explain": True}, {"profile": True}]:
            self.assertEqual(self.post("query", {"query": QUERY, **more})["warnings"], expected)
        for media in ["x-ndjson", "vnd.apache.arrow.stream", "vnd.apache.parquet"]:
            response = self.request("POST", "query", {"query": QUERY},
                                    {"Accept": f"application/{media}"})
            self.assertEqual(response.headers.get_all("Braid-Notice"), expected, media)
        called = self.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                    "params": {"name": "query", "arguments": {"query": QUERY}}})
        self.assertEqual(called["result"]["structuredContent"]["warnings"], expected)
        for name in ["table", "csv", "arrow"]:
            done = self.start(f"query --format {name} -e", QUERY)
            self.assertEqual(done.stderr.decode(), f"warning: {expected[0]}\n", name)

    def test_typed(self):
        self.check_interfaces(SCHEMA)

    def test_schemaless(self):
        self.check_interfaces(None)


if __name__ == "__main__":
    unittest.main()
