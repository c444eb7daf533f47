# SPDX-License-Identifier: Apache-2.0
"""What tools for Neo4j ask for: the columns of a plan, metadata, and the server's version."""

import unittest

from raw_case import BoltCase

POLICY = """
version: 1
rules:
  - {id: all, allow: {actors: {group: admins}, actions: ["*"]}}
  - {id: main, allow: {actors: "*", actions: [read], branches: [main]}}
  - {id: ops, allow: {actors: {actor: ops}, actions: [admin]}}
groups: {admins: [ada, eve]}
row_rules:
  - {actors: {actor: eve}, type: Person, where: row.age = 40}
row_rules_exempt:
  - {actor: ada}
  - {actor: bot}
  - {actor: ops}
"""
COLUMNS = {
    "MATCH (n) RETURN count(n) AS count": ["count"],
    "MATCH (z:Person)-[r]->(a) RETURN z.name, r, a AS b ORDER BY a.age LIMIT 1":
        ["z.name", "r", "b"],
    "MATCH (b)-->(a) RETURN *": ["a", "b"],
    "MATCH (n) RETURN id(n), n AS `é 1`, n AS again": ["id(n)", "é 1", "again"],
    "RETURN 1 AS y, 2 AS x UNION RETURN 3 AS y, 4 AS x": ["y", "x"],
    "CALL db.labels()": ["label"],
    "CALL dbms.components() YIELD versions AS v": ["v"],
    "SHOW DATABASES YIELD name": ["name"],
    "MERGE (n:Person {name: 'Di'}) RETURN n.name AS name": ["name"],
    "MATCH (n:Person) SET n.city = 'Rome'": [],
    "CALL db.awaitIndexes()": [],
    "MATCH (n) FINISH": [],
}
ONLY_EXPLAINED = {
    "RETURN $absent AS plan, 1 AS n": ["plan", "n"],
    "CALL braid.branch.create('b') YIELD branch": ["branch"],
    "UNWIND [1] AS i CALL (i) { CREATE (:Person {name: 'Ed'}) } IN TRANSACTIONS RETURN i": ["i"],
    "CREATE INDEX FOR (n:Person) ON (n.age)": [],
}
SHOW = "SHOW TRANSACTIONS YIELD username, metaData WHERE username = 'bot' RETURN metaData"


def steps(plan):
    return [(plan["operatorType"], sorted(plan["identifiers"])),
            *(each for child in plan["children"] for each in steps(child))]


class Plans(BoltCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.serve()
        self.client = self.connect()

    def check(self, texts, keyword, member):
        for text, columns in texts.items():
            with self.subTest(text=text, keyword=keyword):
                result = self.client.run(f"{keyword} {text}")
                self.assertEqual((result.fields, result.summary[member]["identifiers"]),
                                 (columns, columns))
                self.assertTrue(keyword == "PROFILE" or result.rows == [])

    def test_the_keys_and_the_last_step_have_the_columns(self):
        before = self.commits()
        self.check(COLUMNS | ONLY_EXPLAINED, "EXPLAIN", "plan")
        self.client.begin()
        self.check(COLUMNS | ONLY_EXPLAINED, "EXPLAIN", "plan")
        self.check(COLUMNS, "PROFILE", "profile")
        self.check(COLUMNS, "EXPLAIN", "plan")  # after a write
        self.client.rollback()
        self.assertEqual(self.commits(), before)
        self.check(COLUMNS, "PROFILE", "profile")

    def test_each_step_has_its_variables(self):
        text = ("UNWIND [1] AS a UNWIND [a] AS b UNWIND [b] AS c "
                "FOREACH (d IN [c] | MERGE (p:Person {name: 'p' + d})) RETURN a AS z")
        for keyword, member in ("EXPLAIN", "plan"), ("PROFILE", "profile"):
            found = steps(self.client.run(f"{keyword} {text}").summary[member])
            self.assertEqual(found[:4], [("for", ["z"]), ("unwind", ["a", "b", "c"]),
                                         ("unwind", ["a", "b"]), ("unwind", ["a"])])
            self.assertTrue(all(names for _, names in found), found)

    def test_only_the_last_step_lists_any_number_of_names(self):
        names = [f"x{number}" for number in range(200)]
        text = " ".join(f"UNWIND [1] AS {name}" for name in names) + " RETURN " + ", ".join(names)
        result = self.client.run(f"EXPLAIN {text}")
        self.assertEqual(result.fields, names)
        self.assertLess(len(result.summary["plan"]["children"][0]["identifiers"]), 150)


class Metadata(BoltCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["b"])
        self.serve("--identities", self.write_identities(ada={}, bot={}, eve={}, ops={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.ada, self.bot = self.connect(token="token-ada"), self.connect(token="token-bot")

    def test_a_transaction_has_its_metadata_until_it_ends(self):
        for tags in {"job": "nightly", "n": [1, 2.5], "more": {"ok": True}}, {}, {"job": "é"}:
            self.bot.begin(tx_metadata=tags, mode="r")
            self.assertEqual(self.ada.run(SHOW).rows, [[tags]])
            self.bot.call("RUN", "RETURN 1", {}, {})
            self.assertEqual(self.ada.run(SHOW).rows, [[tags]])
            self.bot.commit()
            self.bot.call("RUN", "RETURN 1", {}, {"tx_metadata": tags})
            self.assertEqual(self.ada.run(SHOW).rows, [[tags]])
            self.bot.call("PULL", {"n": -1})
            self.assertEqual(self.ada.run(SHOW).rows, [])

    def test_the_column_needs_yield(self):
        usual = self.ada.run("SHOW TRANSACTIONS").fields
        self.assertEqual(usual, ["database", "transactionId", "currentQueryId", "connectionId",
                                 "clientAddress", "username", "currentQuery", "startTime", "status",
                                 "elapsedTime"])
        result = self.ada.run("SHOW TRANSACTIONS YIELD *", tx_metadata={"own": 1})
        self.assertEqual(result.fields, [*usual, "metaData"])
        self.assertEqual([row[-1] for row in result.rows], [{"own": 1}])

    def test_metadata_is_hidden_with_the_statement(self):
        self.bot.call("RUN", "RETURN 1", {}, {"tx_metadata": {"job": "secret"}})
        show = "SHOW TRANSACTIONS YIELD * WHERE username = 'bot' RETURN currentQuery, metaData"
        self.assertEqual(self.ada.run(show).rows, [["RETURN 1", {"job": "secret"}]])
        for actor in "ops", "eve":
            self.assertEqual(self.connect(token=f"token-{actor}").run(show).rows, [[None, None]])
        with self.failure("ClientError.Security.Forbidden"):
            self.connect(token="token-bot").run(show)

    def test_a_member_that_is_too_large_is_left_out(self):
        self.bot.begin(tx_metadata={"a": "x" * 40_000, "b": "x" * 40_000, "job": 1})
        self.assertEqual(self.ada.run(SHOW).rows, [[{"a": "x" * 40_000, "job": 1}]])

    def test_an_operator_terminates_by_metadata(self):
        self.bot.begin(tx_metadata={"job": "nightly"})
        self.assertEqual(self.ada.run(
            "SHOW TRANSACTIONS YIELD transactionId AS id, metaData WHERE metaData.job = 'nightly' "
            "TERMINATE TRANSACTION id YIELD username RETURN username").rows, [["bot"]])


class Components(BoltCase):
    def test_the_option_omits_the_row_of_braid(self):
        self.create()
        text = "CALL dbms.components() YIELD name"
        for options, names in (((), ["Neo4j Kernel", "Braid"]),
                               (("--single-component",), ["Neo4j Kernel"])):
            self.serve(*options)
            client, rows = self.connect(), [[name] for name in names]
            for database in "g1", "system", "g1@main":
                self.assertEqual(client.run(text, db=database).rows, rows)
            self.assertEqual(client.run("CALL dbms.components()").rows[0],
                             ["Neo4j Kernel", ["5.26.0"], "community"])
            write = text + " MERGE (:Person {name: name}) RETURN name"
            self.assertEqual(client.run(write).rows, rows)
            client.begin()
            self.assertEqual([client.run(each).rows for each in (text, write, text)], [rows] * 3)
            client.commit()
            self.assertEqual(self.post("query", {"lang": "cypher", "query": text})["rows"],
                             [{"name": name} for name in names])
            self.server.stop()
        self.assertEqual(self.query(text), [("Neo4j Kernel",), ("Braid",)])


if __name__ == "__main__":
    unittest.main()
