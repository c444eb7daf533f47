# SPDX-License-Identifier: Apache-2.0
"""Branch procedures in Bolt transactions, and the database `system`."""

import unittest

from raw_case import BoltCase
from raw_client import Failure

POLICY = """version: 1
rules:
  - id: main
    allow: {actors: "*", actions: [read]}
  - id: own
    allow: {actors: "*", actions: ["*"], branches: [$actor/*]}
  - id: lead
    allow: {actors: {actor: ada}, actions: ["*"]}
"""
CREATE = "CALL braid.branch.create('bot/a') YIELD branch"
MERGE = "CALL braid.branch.merge('b') YIELD outcome, commit"
SET_AGE = "MATCH (p:Person {name: 'Bob'}) SET p.age = $age"
AGE = "MATCH (p:Person {name: 'Bob'}) RETURN p.age"
COMMITTED = "DatabaseError.Statement.ExecutionFailed"


class Procedures(BoltCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["b"])
        self.serve("--identities", self.write_identities(ada={}, bot={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.ada = self.connect(token="token-ada")
        self.other = self.connect(token="token-ada")
        self.bot = self.connect(token="token-bot")

    def names(self):
        return {row[0] for row in self.other.run("CALL braid.branch.list()").rows}

    def test_a_branch_exists_only_after_the_commit(self):
        for end in self.bot.rollback, self.bot.commit:
            self.bot.begin()
            self.assertEqual(self.bot.run(CREATE).rows, [["bot/a"]])
            self.assertEqual(self.names(), {"main", "b"})
            end()
        self.assertEqual(self.names(), {"main", "b", "bot/a"})
        self.bot.begin(db="g1/bot/a")
        self.bot.run("CALL braid.branch.delete('bot/a')")
        self.bot.commit()
        self.assertEqual(self.names(), {"main", "b"})

    def test_a_merge_is_previewed_and_then_committed(self):
        self.ada.run(SET_AGE, {"age": 41}, db="g1/b")
        self.bot.begin(mode="r")
        self.assertEqual(self.bot.run("CALL braid.branch.diff('b') YIELD id").rows, [["Bob"]])
        self.bot.commit()
        self.ada.begin(tx_metadata={"purpose": "reviewed"})
        self.assertEqual(self.ada.run(MERGE).rows, [["fast_forward", None]])
        self.assertEqual(self.other.run(AGE).rows, [[40]])
        self.ada.commit()
        self.assertEqual(self.other.run(AGE).rows, [[41]])
        self.assertIn("reviewed", self.braid("log --json"))

    def test_a_conflict_after_the_preview_fails_the_commit(self):
        self.ada.run(SET_AGE, {"age": 41}, db="g1/b")
        self.ada.begin()
        self.ada.run(MERGE)
        self.other.run(SET_AGE, {"age": 42})
        with self.assertRaisesRegex(Failure, "unresolved conflict") as raised:
            self.ada.commit()
        self.assertIn("ClientError", raised.exception.code)
        self.assertEqual(self.other.run(AGE).rows, [[42]])

    def test_a_call_that_writes_is_alone_in_its_transaction(self):
        for first, second in ((CREATE, SET_AGE), (SET_AGE, CREATE), (CREATE, MERGE), (AGE, CREATE),
                              (CREATE, AGE), ("CREATE INDEX FOR (p:Person) ON (p.age)", CREATE)):
            self.ada.begin()
            self.ada.run(first, {"age": 1})
            with self.failure("ClientError.Transaction.ForbiddenDueToTransactionType"):
                self.ada.run(second, {"age": 1})
        self.assertEqual((self.names(), self.other.run(AGE).rows), ({"main", "b"}, [[40]]))

    def test_a_migration_reads_declares_and_waits(self):
        self.ada.begin()
        for text in ("SHOW CONSTRAINTS", AGE, "CREATE INDEX age FOR (p:Person) ON (p.age)",
                     "CALL db.awaitIndexes()"):
            self.ada.run(text)
        self.ada.commit()
        self.assertEqual(self.other.run("SHOW INDEXES YIELD name").rows, [["age"]])
        self.ada.begin()
        self.ada.run(SET_AGE, {"age": 1})
        self.ada.run("CALL db.awaitIndexes()")
        self.ada.commit()

    def test_batches_commit_at_once(self):
        text = ("CALL apoc.periodic.iterate('MATCH (p:Person {name: \"Bob\"}) RETURN id(p) AS i', "
                "'MATCH (p:Person) WHERE id(p) = i SET p.age = 7', {}) YIELD total")
        with self.failure("ClientError.Security.Forbidden"):
            self.bot.run(text)
        self.ada.begin()
        self.assertEqual((self.ada.run(text).rows, self.other.run(AGE).rows), ([[1]], [[7]]))
        self.ada.commit()

    def terminate(self, condition):
        self.assertEqual(self.other.run(
            f"SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery AS text WHERE {condition} "
            "TERMINATE TRANSACTION id YIELD message RETURN message").rows,
            [["Transaction terminated."]])

    def test_a_transaction_whose_batches_are_committed_is_not_reported_as_rolled_back(self):
        self.ada.begin()
        self.ada.run("CALL apoc.periodic.iterate('MATCH (p:Person) RETURN p', 'SET p.age = 7', {})")
        self.terminate("text = ''")
        with self.failure(COMMITTED):
            self.ada.commit()
        self.assertEqual(self.other.run(AGE).rows, [[7]])

    def test_a_statement_that_is_terminated_after_a_batch_says_so(self):
        self.ada.send("RUN", "UNWIND [1, 99999] AS n CALL (n) { UNWIND range(1, n) AS a "
                      "UNWIND range(1, n) AS b WITH sum((a + b) % 2) + 7 AS age "
                      "MATCH (p:Person) SET p.age = age } IN TRANSACTIONS OF 1 ROW", {}, {})
        self.wait_until(lambda: self.other.run(AGE).rows == [[7]])
        self.terminate("text STARTS WITH 'UNWIND'")
        with self.failure(COMMITTED, "transactions_committed: 1"):
            self.ada.reply()

    def test_a_write_that_is_terminated_after_its_commit_succeeds_or_says_so(self):
        for age, ending, message in (1, "", "PULL"), (2, " RETURN 1", "DISCARD"):
            self.ada.call("RUN", SET_AGE + ending, {"age": age}, {})
            self.terminate("text STARTS WITH 'MATCH'")
            self.assertIn("bookmark", self.ada.call(message, {"n": -1}))
        self.ada.call("RUN", SET_AGE + " RETURN 1", {"age": 3}, {})
        self.terminate("text STARTS WITH 'MATCH'")
        with self.failure(COMMITTED, "is committed"):
            self.ada.call("PULL", {"n": -1})
        self.assertEqual(self.other.run(AGE).rows, [[3]])

    def test_a_revision_is_resolved_at_the_call(self):
        self.ada.run(SET_AGE, {"age": 1}, db="g1/b")
        for name, text in ("Di", "tag.create('seen')"), ("Ed", "revert('HEAD~1')"):
            self.ada.begin(db="g1/b")
            self.ada.run(f"CALL braid.{text}")
            self.other.run("CREATE (:Person {name: $name})", {"name": name}, db="g1/b")
            self.ada.commit()
        state = AGE + " AS age, COUNT { (:Person) } AS people"
        self.assertEqual([self.other.run(state, db=db).rows for db in ("g1@seen", "g1/b")],
                         [[[1, 3]], [[40, 5]]])

    def test_an_administrator_lists_and_terminates_transactions(self):
        for text in "SHOW TRANSACTIONS", "TERMINATE TRANSACTION 'a'":
            with self.failure("ClientError.Security.Forbidden"):
                self.bot.run(text)
        self.other.begin()
        self.other.run(SET_AGE, {"age": 1})
        show = "SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery AS text"
        self.ada.begin()
        ids = {text: name for name, text in self.ada.run(show).rows}
        self.assertEqual(ids.keys(), {"", show})
        self.assertEqual(self.ada.run("TERMINATE TRANSACTIONS $id, 'x'", {"id": ids[""]}).rows,
                         [[ids[""], "ada", "Transaction terminated."],
                          ["x", None, "Transaction not found."]])
        self.ada.commit()
        with self.failure("ClientError.Transaction.Terminated"):
            self.other.commit()
        self.assertEqual(self.ada.run(AGE).rows, [[40]])
        self.bot.begin()
        self.assertEqual(self.ada.run(show + " WHERE text = '' TERMINATE TRANSACTION id "
                                      "YIELD username RETURN username").rows, [["bot"]])

    def test_a_call_is_checked_when_it_runs(self):
        self.bot.begin()
        with self.failure("ClientError.Security.Forbidden"):
            self.bot.run(MERGE)
        for where in {"mode": "r"}, {"db": "g1@main"}, {"db": "system"}:
            self.assertRaisesRegex(Failure, "ClientError", self.ada.run, CREATE, **where)
            self.ada.begin(**where)
            self.assertRaisesRegex(Failure, "ClientError", self.ada.run, CREATE)
        self.assertEqual(self.names(), {"main", "b"})

    def test_a_key_replays_the_transaction(self):
        for _ in range(2):
            self.bot.begin(tx_metadata={"idempotency_key": "k"})
            self.assertEqual(self.bot.run(CREATE).rows, [["bot/a"]])
            self.bot.commit()
        self.assertIn("bot/a", self.names())

    def test_an_asserted_schema_takes_effect_at_the_commit(self):
        self.ada.begin()
        self.ada.run("CALL apoc.schema.assert({Person: ['age']}, {})")
        self.assertEqual(self.other.run("SHOW INDEXES").rows, [])
        self.ada.commit()
        self.assertEqual(self.other.run("SHOW INDEXES YIELD properties").rows, [[["age"]]])

    def test_system_describes_the_server(self):
        self.bot.begin(db="system")
        self.assertEqual(self.bot.run("SHOW DATABASE neo4j YIELD name, address").rows,
                         [["g1", self.server.bolt.partition("//")[2]]])
        self.assertEqual(self.bot.run("USE system SHOW CURRENT USER YIELD user").rows, [["bot"]])
        with self.failure("ClientError.Statement.UnsupportedAdministrationCommand"):
            self.bot.run("CREATE DATABASE more")
        self.assertEqual(self.bot.run("CALL db.info() YIELD name", db="g1/b").rows, [["g1/b"]])


if __name__ == "__main__":
    unittest.main()
