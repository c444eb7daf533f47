# SPDX-License-Identifier: Apache-2.0
"""braid.branch.* and the statements that Neo4j's clients send, by command line and over HTTP."""

import unittest

from server_case import ServerCase

POLICY = """version: 1
rules:
  - id: main
    allow: {actors: "*", actions: [read], branches: [main], graphs: [g1]}
  - id: own
    allow: {actors: "*", actions: ["*"], branches: [$actor/*], graphs: [g1]}
  - id: lead
    allow: {actors: {actor: ada}, actions: ["*"]}
row_rules_exempt: [{actor: ada}, {actor: bot}]
row_rules:
  - {id: young, actors: {actor: kid}, type: Person, where: "row.age < 35"}
"""
NAMES = "CALL braid.branch.list() YIELD branch RETURN branch ORDER BY branch"


class CommandLine(ServerCase):
    def write(self, text, options=""):
        return self.json(f"mutate {options} -e", text)

    def schemaless(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")

    def test_a_branch_is_created_compared_and_merged(self):
        base = self.create()
        self.assertEqual(self.write("CALL braid.branch.create('b') YIELD branch, commit")["rows"],
                         [{"branch": "b", "commit": base}])
        head = self.mutate("b", "MATCH (p:Person {name: 'Bob'}) SET p.age = 41")
        self.mutate("main", "CREATE (:Person {name: 'Dan'})")
        diff = ("CALL braid.branch.diff({}) YIELD kind, id, before, after "
                "RETURN kind, id, before.age, after.age")
        self.assertEqual(self.query(diff.format("'b'")), [("updated", "Bob", 40, 41)])
        self.braid("optimize")
        self.assertEqual(self.query(diff.format("'main'"), "--branch b"),
                         [("inserted", "Dan", None, None)])
        self.assertEqual(len(self.query(diff.format("'b', 'main'"), f"--at {base}")), 1)
        self.refused("type_error", f"query --at {base} -e", diff.format("'b'"))
        done = self.write("CALL braid.branch.merge('b', {deleteSource: true}) "
                          "YIELD outcome, commit, sourceCommit, base WHERE base <> '' RETURN *",
                          "--purpose reviewed")
        self.assertEqual(done["rows"], [{"outcome": "merged", "commit": done["commit"],
                                         "sourceCommit": head, "base": base}])
        self.assertEqual(self.values("age")["Bob"], 41)
        self.assertEqual(self.query(NAMES), [("main",)])
        self.assertIn("reviewed", self.braid("log --json"))

    def test_a_new_branch_starts_from_that_of_the_statement(self):
        self.schemaless()
        self.write("CALL braid.branch.create('b')")
        first = self.mutate("b", "UNWIND range(1, 600) AS i CREATE (:N {i: i, on: date()})")
        second = self.mutate("b", "CREATE (:M)-[:R]->(:M)")
        for arguments, commit in ("'c'", second), ("'d', 'HEAD~1'", first), ("'e', 'main'", None):
            done = self.write(f"CALL braid.branch.create({arguments}) YIELD commit", "--branch b")
            self.assertEqual(done["rows"], [{"commit": commit}])
        self.assertEqual(self.query("CALL braid.branch.diff('c') YIELD after "
                                    "RETURN count(*), sum(after.i)"), [(603, 180300)])

    def test_conflicts_are_previewed_refused_and_resolved(self):
        self.create(branches=["b"])
        for branch, age in ("main", 1), ("b", 2):
            self.mutate(branch, f"MATCH (p:Person {{name: 'Bob'}}) SET p.age = {age}")
        self.assertEqual(self.query(
            "CALL braid.branch.previewMerge('b') YIELD outcome, conflicts UNWIND conflicts AS c "
            "RETURN outcome, c.id, c.base, c.ours, c.theirs"), [("conflicts", "Bob", 40, 1, 2)])
        self.refused("merge_conflicts", "mutate -e", "CALL braid.branch.merge('b')")
        self.write("CALL braid.branch.merge('b', 'main', {strategy: 'theirs'})")
        self.assertEqual(self.values("age")["Bob"], 2)

    def test_labels_are_described_in_the_order_of_creation(self):
        self.schemaless()
        self.write("CREATE (z:Z {k: 1})-[:Y]->(a:A {k: 2}), (a)-[:B]->(z)")
        self.assertEqual(self.query("CALL apoc.meta.data() YIELD label, property, elementType "
                                    "WHERE elementType = 'node' RETURN label + property"),
                         [("Zk",), ("Ak",), ("ZY",), ("AB",)])

    def test_an_asserted_schema_replaces_the_declarations(self):
        self.schemaless()

        def asserted(arguments):
            rows = self.write(f"CALL apoc.schema.assert({arguments})")["rows"]
            return {"".join(row["keys"]): row["action"] for row in rows}

        self.assertEqual(asserted("{P: ['a', ['b', 'c']]}, {P: ['k']}"),
                         dict.fromkeys(["a", "bc", "k"], "CREATED"))
        twins = "CREATE (:P {k: 1}), (:P {k: 1})"
        self.refused("constraint_violation", "mutate -e", twins)
        self.assertEqual(asserted("null, null, false"), dict.fromkeys(["a", "bc", "k"], "KEPT"))
        self.assertEqual(asserted("{P: ['a']}, {}"), {"a": "KEPT", "bc": "DROPPED", "k": "DROPPED"})
        self.write(twins)
        self.refused("constraint_violation", "mutate -e", "CALL apoc.schema.assert({}, {P: ['k']})")
        self.assertEqual(self.query("SHOW INDEXES YIELD properties"), [(["a"],)])
        self.assertEqual(asserted("{}, {}"), {"a": "DROPPED"})
        self.assertEqual(asserted("{}, {}"), {})

    def test_a_graph_without_a_server_is_the_default_database(self):
        self.create()
        self.assertEqual(self.query("SHOW DATABASES YIELD name"), [("neo4j",), ("system",)])
        self.assertEqual(self.query("USE neo4j MATCH (p:Person) RETURN count(p)"), [(3,)])


class Http(ServerCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["secret"])
        first = self.graph
        self.graph = other = self.folder / "shop.braid"
        self.braid("init --schemaless")
        self.graph = first
        self.serve("--identities", self.write_identities(ada={"groups": ["x"]}, bot={}, kid={}),
                   "--policy", self.write_file("policy.yaml", POLICY), graphs=[first, other])

    def send(self, text, actor="ada", route="mutate", key=None, **fields):
        return self.request("POST", route, {"query": text, "lang": "cypher", **fields},
                            {"Idempotency-Key": key} if key else {}, f"token-{actor}").json()

    def rows(self, text, actor="ada", **options):
        body = self.send(text, actor, **options)
        self.assertNotIn("code", body, text)
        return [tuple(row.values()) for row in body.get("rows", [])]

    def fails(self, code, text, actor="ada", **options):
        body = self.send(text, actor, **options)
        self.assertEqual(body.get("code"), code, (text, body))
        return body

    def test_a_statement_that_fails_changes_nothing(self):
        call = "CALL braid.branch.create('x') YIELD branch"
        for text in (f"UNWIND [1, 2] AS i {call} RETURN i",
                     f"{call} CREATE (:Person {{name: 'x'}})",
                     f"{call} CALL braid.branch.delete('secret')", f"PROFILE {call}",
                     f"CALL {{ {call} RETURN branch }} RETURN 1", f"OPTIONAL {call}",
                     f"{call} RETURN 1 UNION RETURN 1", f"USE shop {call}",
                     f"{call} CALL {{ RETURN 1 AS a }} IN TRANSACTIONS RETURN a"):
            self.fails("unsupported", text)
        for text in ("create(null)", "create('')", "merge('secret', 1)",
                     "merge('secret', {strategy: 'best'})"):
            self.fails("bad_request", f"CALL braid.branch.{text}")
        for text in ("create(1)", "delete()",
                     "create('x') YIELD branch CALL apoc.util.validate(true, 'no', [])"):
            self.fails("type_error", f"CALL braid.branch.{text}")
        for code, text in (("already_exists", "create('secret')"), ("not_found", "delete('x')"),
                           ("not_found", "create('x', 'y')"), ("bad_request", "create('HEAD')"),
                           ("bad_request", "delete('main')"), ("not_found", "merge('x')")):
            for rest in "", "YIELD branch RETURN size(branch)":
                self.fails(code, f"CALL braid.branch.{text} {rest}")
        self.fails("bad_request", call, route="query")
        self.assertIn("braid.branch.create", str(self.rows(f"EXPLAIN {call}")))
        self.assertEqual(self.rows(NAMES), [("main",), ("secret",)])

    def test_a_call_runs_once_whatever_follows_it(self):
        self.assertEqual(self.rows("CALL braid.branch.delete('secret') YIELD branch "
                                   "RETURN branch LIMIT 0"), [])
        [(name, people)] = self.rows("CALL braid.branch.create('z' + randomUUID()) YIELD branch "
                                     "MATCH (p:Person) RETURN branch, count(p)")
        self.assertEqual((self.rows(NAMES), people), ([("main",), (name,)], 3))

    def test_an_error_after_the_commit_is_a_warning(self):
        self.rows("CREATE (:Person {name: 'Dan'})", branch="secret")
        body = self.send("CALL braid.branch.merge('secret') YIELD commit "
                         "CALL apoc.util.validate(commit IS NOT NULL, 'late', []) RETURN commit")
        self.assertIn("late", body["warnings"][0])
        self.assertEqual(self.rows("MATCH (p:Person) RETURN count(p)"), [(4,)])

    def test_a_key_replays_the_call(self):
        self.rows("CREATE (:Person {name: 'Dan'})", branch="secret")
        for key, call in enumerate(["braid.branch.create($b) YIELD branch",
                                    "braid.branch.delete($b) YIELD branch",
                                    "braid.branch.merge('secret', {deleteSource: true}) YIELD base",
                                    "apoc.schema.assert({Person: ['age']}, {}) YIELD key"]):
            for replayed in False, True:
                body = self.send(f"CALL {call} RETURN 1", key=f"k{key}", params={"b": "x"})
                self.assertEqual(body.get("receipt", {}).get("replayed"), replayed, body)
        self.fails("idempotency_conflict", "CALL braid.branch.create('y')", key="k0")

    def test_the_policy_decides_each_call(self):
        self.rows("CALL braid.branch.create('bot/a')", "bot")
        self.assertEqual(self.rows(NAMES, "bot", route="query"), [("bot/a",), ("main",)])
        self.rows("CALL braid.branch.list() YIELD branch CREATE (:Person {name: branch})", "bot",
                  branch="bot/a")
        self.assertEqual(self.rows("CALL braid.branch.diff('bot/a') YIELD id", "bot"),
                         [("bot/a",), ("main",)])
        for call in ("create('x')", "create('bot/b', 'secret')", "delete('secret')",
                     "merge('bot/a')", "merge('secret', 'bot/a')", "previewMerge('secret')"):
            for rest in "", "YIELD branch RETURN size(branch)":
                self.fails("denied", f"CALL braid.branch.{call} {rest}", "bot")
        self.fails("denied", "CALL braid.branch.diff('secret')", "bot")
        self.fails("denied", "CALL apoc.schema.assert({}, {})", "bot")
        self.rows("CALL braid.branch.delete('bot/a')", "bot")
        self.assertEqual(self.rows(NAMES), [("main",), ("secret",)])

    def test_row_rules_filter_a_diff_and_forbid_a_merge(self):
        self.rows("CALL braid.branch.create('kid/a')", "kid")
        self.rows("MATCH (p:Person) SET p.age = p.age + 1", branch="kid/a")
        diff = "CALL braid.branch.diff('kid/a') YIELD id"
        self.assertEqual(self.rows(diff), [("Alice",), ("Bob",)])
        self.assertEqual(self.rows(diff, "kid"), [("Alice",)])
        self.assertEqual(self.rows("CALL braid.branch.create('kid/b') YIELD branch "
                                   "MATCH (p:Person) RETURN p.name", "kid"), [("Alice",)])
        for name in "merge", "previewMerge":
            self.fails("denied", f"CALL braid.branch.{name}('kid/a', 'kid/b')", "kid")

    def test_the_server_describes_itself(self):
        self.assertEqual(self.send("SHOW DATABASES")["columns"], [
            "name", "type", "aliases", "access", "address", "role", "writer", "requestedStatus",
            "currentStatus", "statusMessage", "default", "home", "constituents"])
        for text, expected in {
            "SHOW DATABASES YIELD name, aliases, default":
                [("g1", ["neo4j"], True), ("shop.braid", ["shop"], False), ("system", [], False)],
            "SHOW DATABASE neo4j YIELD name": [("g1",)],
            "SHOW DATABASE shop.braid YIELD writer": [(True,)],
            "SHOW DATABASE $name YIELD * RETURN type": [("system",)],
            "SHOW DATABASE absent": [],
            "SHOW DATABASES WHERE currentStatus <> 'online'": [],
            "SHOW HOME DATABASE YIELD name": [("g1",)],
            "SHOW DEFAULT DATABASE YIELD name": [("g1",)],
            "SHOW CURRENT USER YIELD user, roles": [("ada", ["x"])],
            "CALL dbms.showCurrentUser()": [("ada", ["x"], [])],
            "CALL db.info() YIELD name, creationDate AS d RETURN name, datetime(d).year > 2000":
                [("g1", True)],
            "CALL dbms.info() YIELD name": [("system",)],
            "CALL dbms.clientConfig() YIELD value": [("false",), ("g1",)],
            "CALL dbms.listConfig('default_database') YIELD value": [("g1",)],
            "CALL dbms.components() YIELD name": [("Neo4j Kernel",), ("Braid",)],
            "CALL dbms.procedures() YIELD name, mode WHERE name=~'USE|.*branch.merge' RETURN mode":
                [("WRITE",)],
            "CALL dbms.functions() YIELD name WHERE name = 'apoc.version' RETURN apoc.version()":
                [("5.26.0",)],
            "SHOW USER DEFINED FUNCTIONS": [],
        }.items():
            self.assertEqual(self.rows(text, route="query", params={"name": "system"}),
                             expected, text)
        self.assertEqual(self.rows("SHOW DATABASES YIELD name", "bot"), [("g1",), ("system",)])

    def test_use_accepts_only_the_graph_and_branch_of_the_statement(self):
        for name in "g1", "neo4j", "`g1/main`", "graph.byName('g' + '1')":
            self.assertEqual(self.rows(f"USE {name} RETURN 1 AS a UNION RETURN 2 AS a"),
                             [(1,), (2,)])
        self.rows("USE `g1/secret` CREATE (:Person {name: 'Dan'})", branch="secret")
        for name in "g1", "shop", "`shop/secret`", "system":
            for rest in ("CREATE (:Person {name: 'Eve'})", "MATCH (p:Person) RETURN count(p)",
                         "MATCH (p:Person {name: 'none'}) RETURN p", "CALL db.labels()",
                         "CALL { CREATE (:Person {name: 'Eve'}) } IN TRANSACTIONS",
                         "CREATE INDEX FOR (p:Person) ON (p.age)", "DROP INDEX i",
                         "CREATE RANGE INDEX FOR (p:Person) ON (p.age)"):
                self.fails("unsupported", f"USE {name} {rest}", branch="secret")
        self.assertEqual(self.rows("MATCH (p:Person) RETURN count(p)", branch="secret"), [(4,)])

    def test_administration_commands_are_refused_by_name(self):
        for text in ("CREATE DATABASE `a-b` IF NOT EXISTS", "create or replace database $d wait",
                     "USE system DROP COMPOSITE DATABASE a", "START DATABASE a", "STOP DATABASE a",
                     "ALTER CURRENT USER SET PASSWORD FROM 'a' TO 'b'", "RENAME ROLE a TO b",
                     "CREATE USER a SET PASSWORD 'b'", "GRANT ROLE a TO b", "SHOW USERS",
                     "DENY READ {*} ON GRAPH * TO a", "SHOW ALL ROLES", "SHOW USER a PRIVILEGES",
                     "SHOW ALIASES FOR DATABASE", "SHOW SERVERS", "SHOW SETTINGS",
                     "DRYRUN REALLOCATE DATABASES"):
            self.assertEqual(self.fails("unsupported", text)["details"]["reason"],
                             "UnsupportedAdministrationCommand")
        self.assertEqual(self.rows("CREATE user = (:Person {name: 'U'}) RETURN length(user)"),
                         [(0,)])


if __name__ == "__main__":
    unittest.main()
