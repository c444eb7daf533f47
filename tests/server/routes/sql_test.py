# SPDX-License-Identifier: Apache-2.0
"""SQL in a server: policy, row rules, private user tables and concurrency."""

import concurrent.futures
import contextlib
import unittest

from server_case import LocalConnection, ServerCase, exchange

POLICY = """
version: 1
groups: {writers: [ann, bob], admins: [ann], limited: [bob], readers: [eve]}
rules:
  - {id: w, allow: {actors: {group: writers}, actions: [read, change, domain_read, domain_change]}}
  - {id: r, allow: {actors: {group: readers}, actions: [read]}}
row_rules:
  - {actors: {group: limited}, type: Person, where: row.age = 40}
row_rules_exempt:
  - {group: admins}
"""


class Sql(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.braid("optimize")
        self.serve("--identities", self.write_identities(ann={}, bob={}, eve={}),
                   "--policy", self.write_file("policy.yaml", POLICY))

    def send(self, actor, text, status=200):
        return self.post("query" if text.startswith("SELECT") else "mutate",
                         {"lang": "sql", "query": text}, token=f"token-{actor}", status=status)

    def values(self, actor, text):
        return [value for row in self.send(actor, text)["rows"] for value in row.values()]

    def test_policy_and_row_rules(self):
        self.send("ann", "INSERT INTO Person (name, age) VALUES ('Dan', 1)")
        self.assertEqual(self.values("bob", "SELECT name FROM Person"), ["Bob"])
        for hidden in ("Person WHERE name = 'Alice'", "Knows", "Knows WHERE src = 'Bob'"):
            self.assertEqual(self.values("bob", f"SELECT * FROM {hidden}"), [])
        self.assertEqual(self.send("bob", "UPDATE Person SET city = 'x'")["affected_nodes"], 1)
        self.send("bob", "INSERT INTO Person (name, age) VALUES ('Fay', 2)", 403)
        self.assertEqual(self.values("bob", "CREATE TABLE mine AS FROM Person"), [1])
        self.send("ann", "SELECT * FROM mine", 404)
        self.send("eve", "DELETE FROM Person", 403)
        self.send("eve", "CREATE TABLE t (a INT)", 403)

    def test_a_local_client_reads_the_user_tables_of_its_actor(self):
        self.send("ann", "CREATE TABLE mine AS SELECT 7 AS n")
        read = ("query --lang sql -e", "SELECT n FROM mine")
        self.assertEqual(self.json(*read, "--as=ann")["rows"], [{"n": 7}])
        self.refused("not_found", *read, "--as=bob")
        with contextlib.closing(LocalConnection(self.graph)) as local:
            response = exchange(local, "POST", "/graphs/-/query", {"lang": "sql", "query": read[1]},
                                {"Braid-Actor": "ann"})
        self.assertEqual(response.json().get("rows"), [{"n": 7}])

    def test_a_remote_client_cannot_choose_the_user_tables(self):
        self.send("ann", "CREATE TABLE mine AS SELECT 7 AS n")
        read = {"lang": "sql", "query": "SELECT n FROM mine"}
        self.post("commands/query", read | {"as": "ann"}, token="token-bob", status=412)
        self.post("query", read, headers={"Braid-Actor": "ann"}, token="token-bob", status=404)

    def test_concurrent_updates_are_not_lost(self):
        self.send("ann", "CREATE TABLE counter AS SELECT 0 AS n")
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            list(pool.map(self.send, ["ann"] * 9, ["UPDATE counter SET n = n + 1"] * 9))
        self.assertEqual(self.values("ann", "SELECT n FROM counter"), [9])


if __name__ == "__main__":
    unittest.main()
