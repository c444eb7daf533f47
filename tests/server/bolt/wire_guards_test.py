# SPDX-License-Identifier: Apache-2.0
"""The server's limits, logs and shutdown over Bolt, and the errors that no driver may retry."""

import contextlib
import pathlib
import sys
import time
import unittest

from raw_case import BoltCase
from raw_client import message
from raw_websocket import WebSocketClient

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from services import Postgres

MANY = "UNWIND range(1, 9999) AS a UNWIND range(1, 9999) AS b RETURN a, b"
NEW = "CREATE (:Person {name: 'New'})"
COUNT = "MATCH (p:Person) RETURN count(*)"
TOO_LARGE = "ClientError.General.TransactionOutOfMemoryError"
TIMED_OUT = "ClientError.Transaction.TransactionTimedOut"
COMMITTED = "DatabaseError.Statement.ExecutionFailed"
FORBIDDEN = "ClientError.Security.Forbidden"


class Guards(BoltCase):
    def setUp(self):
        super().setUp()
        self.create()

    def write_policy(self, *actions):
        return self.write_file("policy.yaml", {"version": 1, "rules": [
            {"id": "ada", "allow": {"actors": {"actor": "ada"}, "actions": actions}},
            {"id": "other", "allow": {"actors": {"tenant": "other"}, "actions": ["*"]}}]})

    def serve_guarded(self, *actions):
        self.serve("--identities", self.write_identities(ada={}, eve={}, tom={"tenant": "other"}),
                   "--policy", self.write_policy(*actions))

    def metrics(self):
        return self.request("GET", "/metrics").body.decode()

    def await_no_transaction(self):
        self.wait_until(lambda: "\nbraid_open_transactions 0\n" in self.metrics())

    def test_a_public_address_needs_identities_and_tls(self):
        serve = "serve --listen 127.0.0.1:0 --bolt 0.0.0.0:0"
        self.assertIn("authentication", self.refused("bad_request", serve)["message"])
        self.assertIn("TLS", self.refused("bad_request", serve, "--identities",
                                          self.write_identities(ada={}))["message"])
        self.assertRegex(self.serve("--bolt", "0").bolt, r"^bolt://127\.0\.0\.1:")

    def test_nothing_runs_without_a_logon(self):
        self.serve_guarded("*")
        for sent in (message("RUN", NEW, {}, {}), message("RESET"), message("ROUTE", {}, [], {})):
            fresh, former = self.dial(), self.connect(token="token-ada")
            fresh.shake_hands()
            fresh.call("HELLO", {"scheme": "bearer", "credentials": "token-ada"})
            former.call("LOGOFF")
            for client in (fresh, former):
                client.write(sent)
                with self.failure("ClientError.Request.Invalid"):
                    client.reply()
                self.assertRaises(ConnectionError, client.read, 1)
        page = self.dial(kind=WebSocketClient)
        self.assertEqual(page.upgrade("http://other.example"), 101)
        with self.failure("ClientError.Security.Unauthorized"):
            page.log_on(version=(4, 4))

    def test_an_actor_without_rights_and_another_tenant_get_nothing(self):
        self.serve_guarded("*")
        eve, tom = self.connect(token="token-eve"), self.connect(token="token-tom")
        for name in ("g1", "g1/none", "system"):
            with self.failure(FORBIDDEN):
                eve.run("RETURN 1", db=name)
        with self.failure(FORBIDDEN, "anything"):
            eve.run("RETURN $x", {"x": "x" * 200_000})
        for name in ("g1", "neo4j"):
            with self.failure("ClientError.Database.DatabaseNotFound"):
                tom.run(COUNT, db=name)

    def test_an_actor_who_may_only_write_reads_nothing(self):
        self.serve_guarded("change")
        client = self.connect(token="token-ada")
        client.begin()
        client.run(NEW)
        client.commit()
        for text in (COUNT, "MATCH (p:Person) SET p.age = 1 RETURN p.name"):
            for opens in (False, True):
                if opens:
                    client.begin()
                with self.failure(FORBIDDEN):
                    client.run(text)
        self.assertIn("New", self.people())

    def test_an_open_result_ends_when_the_token_is_revoked(self):
        self.serve_guarded("*")
        reader, writer = self.connect(token="token-ada"), self.connect(token="token-ada")
        reader.call("RUN", MANY, {}, {})
        writer.call("RUN", NEW + " RETURN 1", {}, {})
        self.write_identities(eve={})
        with self.failure("ClientError.Security.TokenExpired"):
            reader.call("PULL", {"n": 1})
        self.assertIn("bookmark", writer.call("PULL", {"n": 1}))

    def test_a_large_message_fails_alone(self):
        self.serve("--max-load-size", "2M", "--max-query-memory", "4M")
        client = self.connect()
        for text, parameters, word in [("RETURN $x", {"x": "x" * 3_000_000}, "2097152"),
                                       ("RETURN $x", {"x": [None] * 300_000}, "memory"),
                                       ("RETURN 1" + " " * 1_100_000, {}, "1048576")]:
            with self.failure(TOO_LARGE, word):
                client.run(text, parameters)
            self.assertEqual(client.run(COUNT).rows, [[3]])
        self.assertIn("\nbraid_query_memory_bytes 0\n", self.metrics())

    def test_a_silent_client_is_closed_unless_it_is_logged_on_and_between_messages(self):
        self.serve("--client-timeout", 1)
        pooled, partial, mute = self.connect(), self.connect(), self.dial()
        partial.write(message("RUN", COUNT, {}, {})[:9])
        for client in (partial, mute):
            self.assertRaises(ConnectionError, client.read, 1)
        self.assertEqual(pooled.run(COUNT).rows, [[3]])

    def test_a_waiting_result_counts_as_a_stream(self):
        self.serve("--max-reads", 1, "--max-streams", 1)
        first, second = self.connect(), self.connect()
        first.call("RUN", MANY, {}, {})
        second.write(message("RUN", COUNT, {}, {}) + message("PULL", {"n": -1}))
        self.assertEqual([second.receive()[0] for _ in range(3)], ["SUCCESS", "RECORD", "SUCCESS"])
        with self.failure("TransientError.General.DatabaseUnavailable", "streams"):
            second.run(MANY)
        with self.failure(COMMITTED, "is committed"):
            second.run(NEW + " RETURN 1")
        self.assertTrue(first.call("PULL", {"n": 1})["has_more"])

    def test_the_timeout_of_a_write_ends_with_its_commit(self):
        self.serve()
        writer, later = self.connect(), self.connect()
        writer.call("RUN", NEW + " RETURN 1", {}, {"tx_timeout": 2000})
        later.begin(tx_timeout=2000)
        self.await_no_transaction()
        self.assertEqual(writer.call("PULL", {"n": -1})["stats"]["nodes-created"], 1)
        self.assertEqual(writer.rows, [[1]])

    def test_a_committed_write_whose_records_are_not_sent_says_so(self):
        self.serve("--transaction-timeout", 1)
        writer, later = self.connect(), self.connect()
        writer.call("RUN", NEW + " RETURN 1", {}, {})
        later.begin()
        self.await_no_transaction()
        with self.failure(COMMITTED, "--transaction-timeout"):
            writer.call("PULL", {"n": -1})
        writer.call("RESET")
        writer.call("RUN", "CREATE (:Person {name: 'Other'})", {}, {})
        with self.failure(COMMITTED, "positive"):
            writer.call("PULL", {"n": 0})
        self.assertLessEqual({"New", "Other"}, set(self.people()))

    def test_a_reset_does_not_hide_a_commit(self):
        self.serve()
        client = self.connect()
        client.call("RUN", NEW + " WITH 1 AS x UNWIND range(1, 3000) AS n RETURN $text",
                    {"text": "x" * 4000}, {})
        client.write(message("PULL", {"n": 2999}) + message("PULL", {"n": -1}) + message("RESET"))
        with self.failure(COMMITTED):
            client.reply()
        self.assertEqual([client.receive()[0] for _ in range(2)], ["IGNORED", "SUCCESS"])
        self.assertIn("New", self.people())

    def test_an_idle_or_disconnected_transaction_is_rolled_back(self):
        self.serve("--transaction-idle-timeout", 2)
        reader, idle, gone = self.connect(), self.connect(), self.connect()
        reader.call("RUN", MANY, {}, {})
        for client in (idle, gone):
            client.begin()
            client.run(NEW)
        gone.close()
        self.await_no_transaction()
        with self.failure(TIMED_OUT, "idle"):
            idle.commit()
        self.assertTrue(reader.call("PULL", {"n": 1})["has_more"])
        self.assertNotIn("New", self.people())

    def test_a_transaction_with_an_open_result_is_not_idle(self):
        self.serve("--transaction-idle-timeout", 2)
        reader, idle = self.connect(), self.connect()
        reader.begin()
        reader.call("RUN", MANY, {}, {})
        idle.begin()
        self.wait_until(lambda: b"braid_open_transactions 1\n"
                        in self.server.request("GET", "/metrics").body)
        reader.call("DISCARD", {"n": -1})
        self.await_no_transaction()

    def test_a_slow_reader_cannot_keep_a_result_open_for_ever(self):
        self.serve("--transaction-timeout", 1)
        client = self.connect()
        client.call("RUN", MANY + ", $x", {"x": "x" * 1000}, {})
        with self.failure(TIMED_OUT, "--transaction-timeout"):
            client.call("PULL", {"n": -1})

    def test_a_connection_with_a_transaction_is_not_replaced_and_may_finish_at_shutdown(self):
        self.serve("--max-connections", 3, "--shutdown-grace", 3)
        busy, abandoned = self.connect(), self.connect()
        for client in (busy, abandoned):
            client.begin()
        abandoned.run("CREATE (:Person {name: 'Lost'})")
        busy.run(NEW)
        oldest_idle = self.connect()

        def connect_later():
            time.sleep(0.1)
            with contextlib.suppress(ConnectionError):
                return self.connect()

        newest = self.wait_until(connect_later)
        self.assertRaises(ConnectionError, oldest_idle.read, 1)
        self.server.process.terminate()
        self.assertRaises(ConnectionError, newest.read, 1)
        busy.commit()
        self.assertEqual(self.server.process.wait(self.timeout), 0)
        self.assertEqual(sorted(self.people()), ["Alice", "Bob", "Carol", "New"])

    def test_requests_are_logged_and_counted_without_their_text(self):
        self.serve()
        client = self.connect(user="neo4j", token="secret")
        client.begin()
        client.run(NEW)
        client.commit()
        with self.failure("ClientError.Statement.SyntaxError"):
            client.run("secret")
        self.assertIn('requests_total{route="bolt_commit",status="200"} 1\n', self.metrics())
        self.server.stop()
        self.assertEqual([(event["route"], event["status"], event.get("graph"))
                          for event in self.server.events() if "bolt" in event.get("route", "")],
                         [("bolt_logon", 200, None), ("bolt_begin", 200, "g1"),
                          ("bolt_mutate", 200, "g1"), ("bolt_commit", 200, "g1"),
                          ("bolt_query", 400, "g1")])
        self.assertNotIn("secret", self.server.log_file.read_text())


class UnknownOutcome(BoltCase):
    def test_a_commit_that_the_standby_has_not_confirmed_is_not_transient(self):
        primary = self.enterContext(Postgres())
        self.environment |= primary.env | {"BRAID_LEASE_MS": "600000"}
        self.location = primary.url("g")
        self.create(rows=[])
        standby = self.enterContext(primary.standby())
        primary.make_synchronous()
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "2000"
        self.serve(graphs=[f"g={self.graph}"])
        client = self.connect()
        client.run("CREATE (:Person {name: 'Old'})")
        client.begin()
        client.run(NEW)
        standby.stop()
        with self.failure("DatabaseError.Transaction.TransactionCommitFailed"):
            client.commit()
        self.server.kill()


if __name__ == "__main__":
    unittest.main()
