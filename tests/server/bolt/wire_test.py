# SPDX-License-Identifier: Apache-2.0
"""The Bolt protocol, message by message."""

import struct
import unittest

from raw_case import BoltCase
from raw_client import PREAMBLE, Client, Structure, chunked, message, pack
from raw_websocket import WebSocketClient, frame

SPIN = ("UNWIND range(1, 9999) AS a UNWIND range(1, 9999) AS b UNWIND range(1, 9999) AS c "
        "WITH sum((a + b + c) % 7) AS n ")
ALL = {"n": -1}
COUNT = "MATCH (p:Person) RETURN count(*)"
INVALID = "ClientError.Request.Invalid"
TERMINATED = "ClientError.Transaction.Terminated"
VERSIONS = [*((4, minor) for minor in range(5)),
            *((5, minor) for minor in range(9) if minor != 5), (6, 0), (6, 1)]


class WireCase(BoltCase):
    def setUp(self):
        super().setUp()
        self.first = self.create(branches=["fix/a@b"])
        self.serve("--allow-host", "tool.example")

    def assert_closed(self, client):
        self.assertRaises(ConnectionError, client.read, 1)

    def running(self):
        return [row for row in self.post("commands/activity/list")["rows"] if row["statement"]]


class Connecting(WireCase):
    def test_each_version_runs_statements_and_reports_errors_in_its_form(self):
        for version in VERSIONS:
            client = self.connect(version=version)
            self.assertIn("Braid", client.hello["server"])
            result = client.run("MATCH (p:Person {name: $name}) RETURN p", {"name": "Bob"})
            tag, fields = result.rows[0][0]
            self.assertEqual((tag, fields[1:3]), ("N", [["Person"], {"name": "Bob", "age": 40}]))
            self.assertEqual(fields[3:], ["Person:Bob"] if version >= (5, 0) else [])
            self.assertEqual("statuses" in result.summary, version >= (5, 6))
            with self.failure("ClientError.Statement.SyntaxError") as raised:
                client.run("RETURN")
            self.assertEqual("gql_status" in raised.exception.metadata, version >= (5, 7))

    def test_the_first_offer_that_fits_is_chosen(self):
        for offers, answer in [("00080805 00020404", "00000805"), ("00000404 00000805", "00000404"),
                               ("00000009 00050505", "00000405"), ("00202005", "00000805"),
                               ("00000104 00000004", "00000104"), ("00030304", "00000304"),
                               ("00000003 00000505", "00000000")]:
            client = self.dial()
            client.write(PREAMBLE + bytes.fromhex(offers).ljust(16, b"\0"))
            self.assertEqual(client.read(4).hex(), answer)
        self.assert_closed(client)

    def test_version_4_3_names_the_database_of_a_route_without_a_map(self):
        client = self.connect(version=(4, 3))
        for name in (None, "neo4j"):
            self.assertEqual(len(client.call("ROUTE", {}, [], name)["rt"]["servers"]), 3)
        with self.failure("ClientError.Database.DatabaseNotFound"):
            client.call("ROUTE", {}, [], "absent")

    def test_the_manifest_lists_the_versions(self):
        for choice, expected in [("0000010600", "6.1"), ("0000000700", None), ("0000080501", None)]:
            client = self.dial()
            client.write(PREAMBLE + bytes.fromhex("000001ff").ljust(16, b"\0"))
            self.assertEqual(client.read(4).hex(), "000001ff")
            ranges = [client.read(4) for _ in range(client.read(1)[0])]
            self.assertEqual(client.read(1), b"\0")
            self.assertEqual(sorted((major, minor - back) for _, older, minor, major in ranges
                                    for back in range(older + 1)), VERSIONS)
            client.write(bytes.fromhex(choice))
            if expected:
                self.assertEqual(client.call("HELLO", {})["protocol_version"], expected)
            else:
                self.assert_closed(client)

    def test_version_4_sends_local_seconds_unless_it_is_patched(self):
        text = "RETURN datetime('1970-01-01T02:00+01:00')"
        self.assertEqual(self.connect(version=(4, 4)).run(text).rows, [[("F", [7200, 0, 3600])]])
        patched = self.connect(version=(4, 4), patch_bolt=["utc"])
        self.assertEqual(patched.hello["patch_bolt"], ["utc"])
        self.assertEqual(patched.run(text).rows, [[("I", [3600, 0, 3600])]])

    def test_a_violation_ends_the_connection_and_its_transaction(self):
        for sent in [message("HELLO", {}), message("BEGIN", {}), message("PULL", ALL),
                     message("LOGOFF"), message("RUN", 1, {}, {}), message("RUN", "RETURN 1"),
                     message("SUCCESS", {}), chunked(b"\xb1\x10\xd6\x7f\xff\xff\xff")]:
            client = self.connect()
            client.begin()
            client.run("CREATE (:Person {name: 'Lost'})")
            client.write(sent + message("COMMIT"))
            with self.failure(INVALID):
                client.reply()
            self.assert_closed(client)
        self.assertEqual(self.connect().run(COUNT).rows, [[3]])

    def test_a_message_may_arrive_in_any_pieces(self):
        client = self.connect()
        run = pack(Structure("\x10", ["RETURN 'é'", {}, {}]))
        for byte in b"\0\0" + chunked(run, 1) + b"\0\0\0\0":
            client.write(bytes([byte]))
        client.reply()
        client.call("PULL", ALL)
        self.assertEqual(client.rows, [["é"]])

    def test_websocket(self):
        client = self.dial(kind=WebSocketClient)
        self.assertEqual(client.upgrade("http://tool.example:3000"), 101)
        client.log_on()
        for size in (1, 200, 200_000):
            self.assertEqual(client.run("RETURN $x", {"x": "x" * size}).rows, [["x" * size]])
        reset = message("RESET")
        client.socket.sendall(frame(2, reset[:3], False) + frame(9, b"hi") + frame(0, reset[3:]))
        self.assertEqual(client.read_frame(), (10, b"hi"))
        self.assertEqual(client.reply(), {})
        client.socket.sendall(frame(1, b"text"))
        self.assertEqual(client.read_frame(), (8, struct.pack(">H", 1002)))

    def test_other_pages_and_plain_http_are_refused(self):
        for origin in ("http://other.example", "http://localhost:3000", "null"):
            self.assertEqual(self.dial(kind=WebSocketClient).upgrade(origin), 403)
        client = self.dial()
        client.write(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        self.assertRegex(client.input.read(), rb"(?s)^HTTP/1.1 400 .*serves Bolt")


class Streams(WireCase):
    def test_pull_and_discard_take_a_count_and_a_result(self):
        client = self.connect()
        client.begin()
        first, second = (client.call("RUN", "UNWIND range($a, $a + 4) AS n RETURN n", {"a": start},
                                     {})["qid"] for start in (0, 10))
        for name, extra, rows, has_more in [("PULL", {"n": 2, "qid": first}, [0, 1], True),
                                            ("PULL", {"n": 1}, [10], True),
                                            ("DISCARD", {"n": 2, "qid": first}, [], True),
                                            ("PULL", {"n": 1, "qid": first}, [4], None),
                                            ("DISCARD", {"n": -1, "qid": second}, [], None)]:
            self.assertEqual(client.call(name, extra).get("has_more"), has_more)
            self.assertEqual([n for n, in client.rows], rows)
        self.assertEqual(client.commit(), {"bookmark": f"braid:{self.first}"})

    def test_a_guard_sees_the_rows_that_nobody_pulls(self):
        for last in (("DISCARD", ALL), ("COMMIT",)):
            client = self.connect()
            client.begin()
            client.call("RUN", "UNWIND range(1, 50000) AS i "
                        "CALL apoc.util.validate(i = 50000, 'late', []) RETURN i", {}, {})
            client.call("PULL", {"n": 1})
            with self.failure("ClientError.Procedure.ProcedureCallFailed", "late"):
                client.call(*last)

    def test_a_discarded_profile_is_complete(self):
        client = self.connect()
        client.call("RUN", "PROFILE UNWIND range(1, 5000) AS n RETURN n", {}, {})
        self.assertEqual(client.call("DISCARD", ALL)["profile"]["rows"], 5000)

    def test_after_a_failure_everything_is_ignored_until_reset(self):
        client = self.connect()
        unknown_zone = Structure("i", [0, 0, "Nowhere/Land"])
        for failing in (message("RUN", "RETURN $x", {}, {}),
                        message("RUN", "RETURN $x", {"x": unknown_zone}, {})):
            client.begin()
            client.run("CREATE (:Person {name: 'Lost'})")
            client.write(failing + message("PULL", ALL) + message("COMMIT"))
            self.assertEqual([client.receive()[0] for _ in range(3)],
                             ["FAILURE", "IGNORED", "IGNORED"])
            client.call("RESET")
            self.assertEqual(client.run(COUNT).rows, [[3]])

    def test_reset_cancels_and_overtakes_the_messages_before_it(self):
        for kind in (Client, WebSocketClient):
            client = self.dial(kind=kind)
            if kind is WebSocketClient:
                client.upgrade()
            client.log_on()
            client.write(message("RUN", SPIN + "RETURN n", {}, {}) + message("PULL", ALL))
            self.assertEqual(client.reply()["fields"], ["n"])
            client.send("RESET")
            with self.failure(TERMINATED):
                client.reply()
            client.reply()
            client.begin()
            client.write(message("RUN", SPIN + "CREATE (:Person {name: toString(n)})", {}, {})
                         + message("PULL", ALL) + message("COMMIT") + message("RESET"))
            self.assertEqual([client.receive()[0] for _ in range(4)],
                             ["FAILURE", "IGNORED", "IGNORED", "SUCCESS"])
            self.assertEqual(client.run(COUNT).rows, [[3]])

    def test_reset_stops_an_endless_stream(self):
        client = self.connect()
        client.call("RUN", SPIN.partition("WITH")[0] + "RETURN $x", {"x": "x" * 500}, {})
        client.send("PULL", ALL)
        self.assertEqual(client.receive()[0], "RECORD")
        client.send("RESET")
        with self.failure(TERMINATED):
            client.reply()
        self.assertEqual(client.reply(), {})

    def test_a_disconnect_and_an_operator_cancel(self):
        client = self.connect()
        endless = message("RUN", SPIN + "CREATE (:Person {name: toString(n)})", {}, {})
        client.write(endless)
        (row,) = self.wait_until(self.running)
        self.assertEqual(row["route"], "bolt_mutate")
        self.post("commands/activity/cancel", {"id": row["id"]})
        with self.failure(TERMINATED, "operator"):
            client.reply()
        client.call("RESET")
        self.assertEqual(client.run(COUNT).rows, [[3]])
        client.write(endless)
        self.wait_until(self.running)
        client.close()
        self.wait_until(lambda: not self.running())


class Statements(WireCase):
    def test_database_names(self):
        client = self.connect()
        client.run("CREATE (:Person {name: 'Dan'})")
        client.run("MATCH (p:Person) DETACH DELETE p", db="g1/fix/a@b")
        now = client.run("RETURN toString(datetime())").rows[0][0]
        for name, count in {"g1": 4, "neo4j": 4, "g1/main": 4, "neo4j/fix/a@b": 0, "system": 0,
                            f"g1@{self.first}": 3, "g1@main~1": 3, f"g1@{now}": 4}.items():
            result = client.run(COUNT, db=name)
            self.assertEqual((result.rows, result.summary["db"]), ([[count]], name))
        for name in ("g2", "g1/none", "g1/", "g1@", "g1@none"):
            for text in (COUNT, "CREATE (:Person {name: 'Lost'})")[:1 if "@" in name else 2]:
                with self.failure("ClientError.Database.DatabaseNotFound"):
                    client.run(text, db=name)
        for extra in ({"db": "g1@main"}, {"db": "system"}, {"mode": "r"}):
            with self.failure("ClientError.Statement.AccessMode"):
                client.run("CREATE (:Person {name: 'Lost'})", **extra)

    def test_a_setting_that_cannot_be_honoured_is_refused(self):
        client = self.connect()
        for extra, code in [({"db": 1}, INVALID), ({"mode": "x"}, INVALID),
                            ({"tx_timeout": -1}, INVALID),
                            ({"bookmarks": ["FB:x"]}, "ClientError.Transaction.InvalidBookmark"),
                            *(({"tx_metadata": metadata}, "ClientError.Statement.ArgumentError")
                              for metadata in ({"idempotency_key": ""}, {"idempotency_key": []},
                                               {"fence": "1"}, {"if_version": -1}))]:
            with self.failure(code):
                client.run("CREATE (:Person {name: 'Lost'})", **extra)
        self.assertEqual(client.run(COUNT).rows, [[3]])

    def test_a_key_is_the_same_over_http(self):
        text = "MATCH (p:Person {name: 'Bob'}) SET p.age = p.age + $n"
        summary = self.connect().run(text, {"n": 1}, tx_metadata={"idempotency_key": "k"}).summary
        again = self.post("mutate", {"query": text, "params": {"n": 1}},
                          headers={"Idempotency-Key": "k"})
        self.assertTrue(again["receipt"]["replayed"])
        self.assertEqual(summary["bookmark"], "braid:" + again["commit"]["graph_commit_id"])

    def test_a_schema_change_or_an_erasure_makes_an_open_transaction_retry(self):
        client, other = self.connect(), self.connect()
        ages = iter([40, 41])  # the first is that of Bob
        for disturb in (lambda: other.run("CREATE CONSTRAINT FOR (p:Person) "
                                          "REQUIRE p.age IS UNIQUE"),
                        lambda: self.braid("erase --node Person Bob --yes")):
            client.begin()
            client.run("CREATE (:Person {name: 'Dan', age: $age})", {"age": next(ages)})
            disturb()
            with self.failure("TransientError.Transaction.Outdated"):
                client.commit()
            client.call("RESET")

    def test_a_transaction_without_effect_has_the_bookmark_of_its_snapshot(self):
        client = self.connect()
        client.begin()
        client.run("MERGE (:Person {name: 'Bob'})")
        self.assertEqual(client.commit(), {"bookmark": f"braid:{self.first}"})

    def test_a_transaction_merges_only_the_commit_that_it_has_shown(self):
        client, other = self.connect(), self.connect()
        client.begin()
        client.run("CALL braid.branch.merge('fix/a@b', {deleteSource: true})")
        other.run("CREATE (:Person {name: 'Unseen'})", db="g1/fix/a@b")
        with self.failure("TransientError.Transaction.Outdated"):
            client.commit()
        self.assertEqual([other.run(COUNT, db=name).rows for name in ("g1", "g1/fix/a@b")],
                         [[[3]], [[4]]])

    def test_a_diff_shows_changed_labels(self):
        self.create("schemaless", [{"labels": ["P"], "id": "p", "data": {}}], ["draft"])
        self.mutate("draft", "MATCH (p) SET p:Admin")
        self.assertEqual(self.query("CALL braid.branch.diff('draft') YIELD before, after"),
                         [({"@labels": ["P"]}, {"@labels": ["Admin", "P"]})])

    def test_a_write_with_a_misspelt_key_is_refused(self):
        client, metadata = self.connect(), {"idempotencyKey": "k", "app": "shop"}
        with self.failure("ClientError.Statement.ArgumentError", "`idempotency_key`"):
            client.run("CREATE (:Person {name: 'Dan'})", tx_metadata=metadata)
        count = "MATCH (p:Person {name: 'Dan'}) RETURN count(*)"
        self.assertEqual(self.connect().run(count, tx_metadata=metadata).rows, [[0]])

    def test_the_schema_can_be_drawn(self):
        for name in ("db.schema.visualization", "apoc.meta.graph"):
            [[[node], [edge]]] = self.connect().run(f"CALL {name}()").rows
            number, labels, properties, element_id = node.fields
            self.assertEqual((node.tag, labels, properties["name"]), ("N", ["Person"], "Person"))
            self.assertEqual((edge.tag, edge.fields[1:4], edge.fields[6:]),
                             ("R", [number, number, "Knows"], [element_id, element_id]))

    def test_positions_refer_to_the_text_that_was_sent(self):
        client = self.connect()
        with self.failure("ClientError.Statement.SyntaxError", "line 2, column 15 (offset: 24)"):
            client.run("MATCH (é)\nRETURN id(é), nope")
        text = "MATCH (p:Person) WHERE p.age = '30' RETURN id(p)"
        with self.failure("ClientError.Statement.TypeError", "line 1, column 24 (offset: 23)"):
            self.connect().run(text)

    def test_a_minimum_severity_leaves_out_the_warnings(self):
        client, text = self.connect(), "CREATE INDEX FOR (p:Person) ON (p.age)"
        client.run(text)
        self.assertIn("[note: already_declared]", str(client.run(text).summary["statuses"]))
        self.assertNotIn("already_declared",
                         str(client.run(text, notifications_minimum_severity="OFF").summary))


if __name__ == "__main__":
    unittest.main()
