# SPDX-License-Identifier: Apache-2.0
"""Clones of a server's graph: identities, policies, row rules and following."""

import json
import unittest
from concurrent.futures import ThreadPoolExecutor

from identity_case import IdentityCase
from server_case import BRAID
from signing import identities

CANARY = "canary"
READ = {"id": "read", "allow": {"actors": "*", "actions": ["read", "export"], "branches": ["main"]}}
RULES = [
    READ,
    {"id": "admin", "allow": {"actors": {"actor": "admin"}, "actions": ["*", "branch_review"]}},
    {"id": "own", "allow": {"actors": {"actor": "ann"}, "actions": ["*"],
                            "branches": ["agents/$actor/*"]}}]
NAMES = "MATCH (n:Note) RETURN n.name AS v ORDER BY v"


class ServedClones(IdentityCase):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        self.configure(**identities(admin={}, ann={}, bob={}))

    def start_origin(self, **policy):
        self.serve_identities(policy={"version": 1, "rules": RULES} | policy)
        self.url = f"{self.server.url}/graphs/g"

    def run_as(self, actor, *words, status=0):
        self.environment["BRAID_TOKEN"] = f"token-{actor}"
        done = self.run_program([BRAID, *words, "--json"])
        self.assertEqual(done.returncode > 0, status > 0, (words, done.stderr))
        self.notes = done.stderr.decode()
        return json.loads(done.stderr if status else done.stdout)

    def write(self, graph, text, *more):
        return self.run_as("admin", "mutate", graph, "-e", text, *more)

    def names(self, graph):
        return [row["v"] for row in self.run_as("admin", "query", graph, "-e", NAMES)["rows"]]

    def files_with(self, folder, text):
        return [file for file in (self.folder / folder).rglob("*")
                if file.is_file() and text.encode() in file.read_bytes()]

    def test_an_agent_proposes_under_its_own_name_and_cannot_merge(self):
        self.start_origin()
        made = self.run_as("ann", "clone", self.url, "laptop", "--name", "agents/ann")
        self.assertFalse(made["replica"])
        commit = self.write("laptop", "CREATE (:Note {name: 'a'})", "--as", "admin")["commit"]
        self.write(self.url, "CREATE (:Note {name: 'b'})")
        self.assertEqual(self.run_as("ann", "push", "laptop", status=1)["code"], "denied")
        self.assertEqual(self.run_as("bob", "pull", "laptop", status=1)["code"], "denied")
        self.assertEqual(self.run_as("nobody", "pull", "laptop", status=1)["code"],
                         "unauthenticated")
        self.run_as("ann", "pull", "laptop")
        self.assertEqual((self.names("laptop"), self.names(self.url)), (["a", "b"], ["b"]))
        number = self.run_as("ann", "push", "laptop", "--request", "A note")["request"]
        shown = self.run_as("admin", "show", self.url, commit)
        self.assertEqual((shown["actor"], shown["author"]), ("ann", "admin"))
        head = self.run_as("admin", "request", "show", self.url, str(number))["commit"]
        self.run_as("admin", "request", "merge", self.url, str(number), "--commit", head)
        self.assertEqual(self.names(self.url), ["a", "b"])
        self.assertEqual(self.files_with("laptop", "token-"), [])

    def test_a_push_of_a_schema_change_needs_the_right_to_change_the_schema(self):
        self.start_origin(rules=[*RULES, {"id": "no", "deny": {"actors": {"actor": "ann"},
                                                               "actions": ["schema_apply"]}}])
        self.run_as("ann", "clone", self.url, "laptop", "--name", "agents/ann")
        self.write("laptop", "CREATE CONSTRAINT FOR (n:Note) REQUIRE n.name IS UNIQUE")
        refusal = self.run_as("ann", "push", "laptop", "--request", "A key", status=1)
        self.assertEqual(refusal["code"], "denied")
        self.assertIn("schema_apply", json.dumps(refusal))

    def test_a_reader_gets_a_replica_and_no_other_branch(self):
        self.start_origin()
        self.run_as("admin", "branch", "create", self.url, "secret")
        hidden = self.write(self.url, f"CREATE (:Note {{name: '{CANARY}'}})", "--branch", "secret")
        self.assertTrue(self.run_as("bob", "clone", self.url, "mirror")["replica"])
        self.assertIn("replica", self.notes)
        for words in (["clone", self.url, "other", "--read-only", "--branch", "secret"],
                      ["clone", self.url, "other", "--at", hidden["commit"]],
                      ["pull", "mirror", "--at", "secret"]):
            self.assertIn(self.run_as("bob", *words, status=1)["code"], ("denied", "not_found"))
        self.assertEqual(self.files_with("mirror", CANARY), [])
        self.assertFalse((self.folder / "other").exists())

    def test_a_replica_needs_the_right_to_export(self):
        self.start_origin(rules=[{"id": "read", "allow": {"actors": "*", "actions": ["read"]}}])
        refusal = self.run_as("bob", "clone", self.url, "mirror", status=1)
        self.assertEqual(refusal["code"], "denied")

    def test_a_replica_has_only_the_rows_that_the_rules_show(self):
        def rules(where):
            return {"row_rules_exempt": [{"actor": "admin"}],
                    "row_rules": [{"actors": "*", "type": "Note", "where": where}]}
        self.start_origin(**rules("row.owner = $actor OR row.shared"))
        self.write(self.url, "CREATE (a:Note {name: 'own', owner: 'ann'}), "
                   "(a)-[:SEES]->(:Note {name: 'lent', owner: 'bob', shared: true}), "
                   f"(a)-[:SEES]->(:Note {{name: '{CANARY}', owner: 'bob'}}), "
                   "(a)-[:SEES]->(:Note {name: 'later', owner: 'bob'})")
        self.assertTrue(
            self.run_as("ann", "clone", self.url, "mirror", "--name", "agents/ann")["replica"])

        def check(*others):
            self.run_as("ann", "pull", "mirror")
            self.assertEqual(self.names("mirror"), [*others, "own"])
            found = self.run_as("ann", "query", "mirror", "-e", "MATCH ()-->(n) RETURN n.name AS v")
            self.assertEqual(sorted(row["v"] for row in found["rows"]), list(others))
            self.run_as("ann", "verify", "mirror")
            self.assertEqual(self.files_with("mirror", CANARY), [])
        check("lent")
        self.write(self.url, f"MATCH (n:Note {{name: '{CANARY}'}}) SET n.text = '{CANARY}'")
        self.write(self.url, "MATCH (n:Note {name: 'later'}) SET n.shared = true")
        check("later", "lent")
        self.write(self.url, "MATCH (n:Note {name: 'lent'}) SET n.shared = false")
        check("later")
        port = self.server.port
        self.server.stop()
        self.serve_identities("--listen", f"127.0.0.1:{port}",
                              policy={"version": 1, "rules": RULES} | rules("row.owner = $actor"))
        check()
        self.assertEqual(self.files_with("mirror", "later"), [])

    def test_a_body_that_is_no_stream_is_refused(self):
        self.start_origin()
        for route in "fetch", "exchange":
            for body, status in (b"", 400), (b"{}" * 20, 400), (b"BRAIDCLN\x02M\x01", 400):
                response = self.request("POST", f"clones/{route}", body, token="token-admin",
                                        headers={"Content-Type": "application/vnd.braid.clone"})
                self.assertEqual(response.status, status)
                self.assertIn(b"damaged", response.body)

    def test_a_replica_follows_several_clones_and_a_restart_of_the_server(self):
        self.start_origin()
        for name in "abc":
            self.run_as("admin", "clone", self.url, name)
        self.run_as("admin", "clone", self.url, "mirror", "--read-only")
        self.graph = self.folder / "mirror"
        follower = self.spawn("pull --follow")
        self.graph = self.folder / "g"

        def work(name):
            for n in range(3):
                self.write(name, f"MERGE (:Note {{name: '{n}'}}) MERGE (:Note {{name: '{name}'}})")
                self.run_as("admin", "pull", name), self.run_as("admin", "push", name)
        with ThreadPoolExecutor() as pool:
            list(pool.map(work, "abc"))
        self.wait_until(lambda: self.names("mirror") == list("012abc"))
        self.server.stop()
        self.write("g", "CREATE (:Note {name: 'd'})")
        self.serve_identities("--listen", f"127.0.0.1:{self.server.port}",
                              policy={"version": 1, "rules": RULES})
        self.wait_until(lambda: self.names("mirror") == list("012abcd"))
        self.run_as("admin", "cleanup", "mirror", "--keep", "1", "--yes")
        self.assertIsNone(follower.poll())


if __name__ == "__main__":
    unittest.main()
