# SPDX-License-Identifier: Apache-2.0
"""A served retry returns the stored rows, but none that its caller may no longer read."""

import concurrent.futures
import json
import unittest

from api_case import ApiCase, cypher
from policy_binding_test import EVERYTHING, PolicyCase, own_rows, rule
from server_case import BRAID

BIRTHDAY = "MATCH (p:Person {name: 'Alice'}) SET p.age = p.age + 1 RETURN p.age AS age"
EDIT = "MATCH (n:Note) SET n.editor = 'x' RETURN n.slug AS slug ORDER BY slug"


def keyed(key):
    return {"Idempotency-Key": str(key)}


class Interfaces(ApiCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.serve()

    def test_concurrent_writes_store_the_rows_of_the_run_that_committed(self):
        def age(key):
            return self.post("mutate", cypher(BIRTHDAY), headers=keyed(key))["rows"][0]["age"]

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            first = list(pool.map(age, (i // 2 for i in range(80))))
        self.assertEqual(sorted(first), sorted([*range(31, 71)] * 2))
        self.server.kill()
        self.serve()
        self.assertEqual([age(key) for key in range(40)], first[::2])

    def test_a_transaction_replays_only_its_own_statements(self):
        def run(*texts):
            path = "transactions/" + self.post("transactions", {}, headers=keyed("k"))["id"]
            replies = [self.post(f"{path}/run", cypher(text)) for text in texts]
            status = self.request("POST", f"{path}/commit", {}).status
            return [each.get("rows_unavailable") or each["rows"] for each in replies], status

        for _ in range(2):
            self.assertEqual(run(BIRTHDAY, BIRTHDAY), ([[{"age": 31}], [{"age": 32}]], 200))
        self.assertEqual(run(BIRTHDAY, BIRTHDAY.replace("+ 1", "+ 2")),
                         ([[{"age": 31}], True], 409))

    def test_graphql_and_mcp_return_the_rows_or_say_that_they_cannot(self):
        update = 'mutation { updatePerson(where: {name: {eq: "Bob"}}, set: {age: 5}) { age } }'
        tool = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
            "name": "mutate", "arguments": {"query": BIRTHDAY, "idempotency_key": "m"}}}

        def replies():
            answer = self.request("POST", "/mcp", tool,
                                  {"Accept": "application/json, text/event-stream"}).json()
            return (self.post("graphql", {"query": update}, headers=keyed("g")),
                    json.loads(answer["result"]["content"][0]["text"]))

        for _ in range(2):
            graphql, mcp = replies()
            self.assertEqual(graphql["data"], {"updatePerson": [{"age": 5}]})
            self.assertEqual(mcp["rows"], [{"age": 31}])
        self.braid("erase --node Person Carol --yes")
        graphql, mcp = replies()
        for body in (graphql["extensions"], mcp):
            self.assertIs(body["rows_unavailable"], True)
            self.assertRegex(body["warnings"][0], "^rows_unavailable: ")
        self.assertNotIn("rows", mcp)

    def test_the_command_stores_rows_only_under_a_given_key(self):
        url = f"{self.server.url}/graphs/{self.graph.name}"

        def run(place, *more):
            return json.loads(
                self.run_program([BRAID, "mutate", place, "--json", "-e", BIRTHDAY, *more]).stdout)

        for place in (url, self.graph):
            self.assertTrue(run(place, "--key", run(place)["key"])["rows_unavailable"])
        for age, place in ((33, url), (34, self.graph)):
            for _ in range(2):
                self.assertEqual(run(place, "--key", f"k{age}")["rows"], [{"age": age}])

    def test_an_empty_table_overwrites_only_if_allowed(self):
        path = "load/file?type=Knows&mode=overwrite"
        options = {"headers": {"Content-Type": "text/csv"}}
        (warning,) = self.post(path, "from,to\n", **options)["warnings"]
        self.assertEqual(warning["kind"], "empty_table")
        self.assertEqual(self.rows("MATCH ()-->() RETURN count(*)"), [(1,)])
        self.post(f"{path}&allow_empty=true", "from,to\n", **options)
        self.assertEqual(self.rows("MATCH ()-->() RETURN count(*)"), [(0,)])


class Access(PolicyCase):
    def edit(self, key="k", text=EDIT):
        """The slugs, or None if they are withheld."""
        body = self.post("mutate", cypher(text), headers=keyed(key), token="token-ann")
        self.assertNotEqual("rows" in body, "rows_unavailable" in body)
        return [row["slug"] for row in body["rows"]] if "rows" in body else None

    def relaunch(self, **fields):
        self.server.stop()
        self.launch(**fields)

    def test_a_lost_permission_or_a_new_row_rule_withholds_the_rows(self):
        self.launch()
        self.assertEqual(self.edit(), ["of-ann", "of-bob"])
        for fields in ({"rules": [EVERYTHING, rule("blind", "read", "deny")]},
                       {"row_rules": own_rows()}):
            self.relaunch(**fields)
            self.assertIsNone(self.edit())
        self.relaunch()
        self.assertEqual(self.edit(), ["of-ann", "of-bob"])

    def test_under_row_rules_the_rules_must_be_unchanged_and_no_row_hidden(self):
        self.launch(row_rules=own_rows())
        self.assertEqual([self.edit(), self.edit()], [["of-ann"]] * 2)
        self.relaunch(row_rules=own_rows("editor"))
        self.assertIsNone(self.edit())
        self.relaunch(row_rules=own_rows())
        self.assertEqual(self.edit(), ["of-ann"])
        self.post("mutate", cypher("MATCH (n:Note) SET n.owner = 'bob'"), token="token-lead")
        self.assertIsNone(self.edit())
        self.post("load/file?type=Note&mode=overwrite&allow_empty=true", "slug\n", status=403,
                  headers={"Content-Type": "text/csv"}, token="token-ann")

    def test_rows_from_beyond_the_branch_are_withheld(self):
        self.launch()
        text = ("CALL braid.branch.list() YIELD branch AS slug "
                "CREATE (:Note {slug: slug}) RETURN slug")
        self.assertEqual([self.edit(text=text), self.edit(text=text)], [["main"], None])


if __name__ == "__main__":
    unittest.main()
