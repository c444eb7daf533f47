# SPDX-License-Identifier: Apache-2.0
"""Credentials, policies, row rules and TLS through Neo4j's Python driver."""

import unittest

from driver_case import DriverCase, neo4j, rows, scalar

POLICY = """
version: 1
rules:
  - id: lead
    allow: {actors: {actor: ada}, actions: ["*"]}
  - id: read-main
    allow: {actors: {actor: bob}, actions: [read], branches: [main]}
  - id: own-branch
    allow: {actors: {actor: bob}, actions: [read, change], branches: [draft]}
row_rules:
  - {actors: "*", type: Note, where: row.owner = $actor}
row_rules_exempt:
  - {actor: ada}
"""
FORBIDDEN = "ClientError.Security.Forbidden"
OWNERS = "MATCH (n:Note) RETURN n.owner ORDER BY n.owner"


def login(actor):
    return (actor, f"token-{actor}")


class AccessTest(DriverCase):
    def setUp(self):
        super().setUp()
        self.create_shop()
        self.first = self.mutate(
            "main", "CREATE (:Note {owner: 'bob'})-[:CITES]->(:Note:Secret {owner: 'ada'})")
        self.braid("branch create draft")
        self.braid("branch create private")
        self.serve("--identities", self.write_identities(ada={}, bob={}, eve={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.driver = self.new_driver(auth=login("ada"))
        self.bob = self.new_driver("neo4j", auth=login("bob"))

    def test_credentials(self):
        for auth in (login("ada"), ("neo4j", "token-ada"), neo4j.bearer_auth("token-ada")):
            self.new_driver(auth=auth).execute_query("CREATE ()")
        self.assertEqual([commit["actor"] for commit in self.log()[:3]], ["ada"] * 3)
        for auth in (None, ("ada", ""), ("ada", "token-bob"), neo4j.bearer_auth("wrong")):
            for scheme in ("bolt", "neo4j"):
                with self.subTest(auth=auth), self.assertRaises(neo4j.exceptions.AuthError):
                    self.new_driver(scheme, auth=auth).verify_connectivity()
        self.assertNotIn("token-", self.server.log_file.read_text())

    def test_the_policy_decides_for_each_branch(self):
        hidden = self.mutate("private", "CREATE ()")
        for database, text in (("shop", "CREATE ()"), ("shop/private", OWNERS),
                               (f"shop@{hidden}", OWNERS),
                               ("shop/draft", "CREATE CONSTRAINT FOR (n:A) REQUIRE n.k IS UNIQUE")):
            with self.subTest(text, database=database):
                session = self.new_session(database, self.bob)
                self.assert_fails(FORBIDDEN, rows, session, text)
                self.assert_fails(FORBIDDEN, session.execute_write, rows, text)
        self.assert_fails(FORBIDDEN, self.new_driver(auth=login("eve")).execute_query, OWNERS)
        self.bob.execute_query("CREATE ()", database_="shop/draft")
        self.assertEqual((self.node_count(), self.node_count("shop/draft")), (2, 3))

    def test_row_rules(self):
        for database in ("shop", "shop/draft", f"shop@{self.first}"):
            session = self.new_session(database, self.bob)
            for text, expected in ((OWNERS, [["bob"]]), ("MATCH p = ()--() RETURN p", []),
                                   ("CALL db.labels()", [["Note"]])):
                self.assertEqual(rows(session, text), expected)
                self.assertEqual(session.execute_write(rows, text), expected)
        draft = self.new_session("shop/draft", self.bob)
        self.assert_fails(FORBIDDEN, draft.execute_write, rows, "CREATE (:Note {owner: 'ada'})")
        with draft.begin_transaction() as transaction:
            rows(transaction, "MATCH (n:Note) SET n.seen = true")
            self.assertEqual(rows(transaction, OWNERS), [["bob"]])
        self.assertEqual(
            scalar(self.new_session("shop/draft"), "MATCH (n {seen: true}) RETURN n.owner"), "bob")

    def test_one_connection_changes_its_actor(self):
        driver = self.new_driver(auth=login("ada"), max_connection_pool_size=1)
        for actor, count in (("ada", 2), ("bob", 1), ("ada", 2)):
            self.assertEqual(len(driver.execute_query(OWNERS, auth_=login(actor)).records), count)

    def test_impersonation_is_refused(self):
        for driver, other in ((self.driver, "bob"), (self.bob, "ada")):
            self.assert_fails("ClientError", driver.execute_query, OWNERS, impersonated_user_=other)

    def test_a_revoked_token_cannot_commit(self):
        transaction = self.new_session("shop/draft", self.bob).begin_transaction()
        rows(transaction, "CREATE ()")
        self.write_identities(ada={})
        self.wait_until(lambda: self.request("GET", "schema", token="token-bob").status == 401)
        self.assert_fails("ClientError.Security", transaction.commit)
        self.assertEqual(self.node_count("shop/draft"), 2)


class TlsTest(DriverCase):
    def test_tls(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem",
        ]).check_returncode()
        self.serve_shop("--tls-cert", "cert.pem", "--tls-key", "key.pem")
        trusted = neo4j.TrustCustomCAs(str(self.folder / "cert.pem"))
        text = "x" * 500_000
        for scheme in ("bolt", "neo4j"):
            for refused in (scheme, f"{scheme}+s"):
                with self.assertRaises(neo4j.exceptions.ServiceUnavailable):
                    self.new_driver(refused).verify_connectivity()
            for driver in (self.new_driver(f"{scheme}+ssc"),
                           self.new_driver(scheme, encrypted=True, trusted_certificates=trusted)):
                self.assertEqual(driver.execute_query("RETURN $t", t=text).records[0][0], text)


if __name__ == "__main__":
    unittest.main()
