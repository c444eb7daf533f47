# SPDX-License-Identifier: Apache-2.0
"""Overload, slow clients, cancellation and shutdown."""

import contextlib
import http.client
import json
import os
import socket
import unittest

from server_case import TIMEOUT, ServerCase

SPIN = ("UNWIND range(1, 9999) AS a UNWIND range(1, 9999) AS b UNWIND range(1, 9999) AS c "
        "WITH sum((a + b + c) % 7) AS n ")


def cypher(text):
    return {"lang": "cypher", "query": text}


READ, ENDLESS_READ = cypher("RETURN 1 AS n"), cypher(SPIN + "RETURN n")
WRITE = cypher("CREATE (:Person {name: 'Dan'})")
ENDLESS_WRITE = cypher(SPIN + WRITE["query"])


class Admission(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()

    def with_identities(self):
        rule = {"id": "all", "allow": {"actors": "*", "actions": ["*"]}}
        return ["--identities", self.write_identities(ada={}, bea={}, eve={"tenant": "other"}),
                "--policy", self.write_file("policy.yaml", {"version": 1, "rules": [rule]})]

    def begin(self, path, body=None, length=None):
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        headers = {"Authorization": "Bearer token-ada"}
        if length:
            headers["Content-Length"] = length
        connection.request("POST" if body else "GET", self.path(path), body and json.dumps(body),
                           headers)
        return connection

    def wait_for(self, **gauges):
        lines = {f"braid_{name} {value}".encode() for name, value in gauges.items()}
        self.wait_until(lambda: lines <= set(
            self.request("GET", "/metrics", token="token-bea").body.splitlines()))

    def assert_retry(self, status, path, body):
        response = self.request("POST", path, body, token="token-ada")
        self.assertEqual((response.status, response.headers["Retry-After"]), (status, "1"))
        return response.json()["code"]

    def test_reads_continue_while_writes_are_overloaded(self):
        self.serve("--max-writes", 1, "--query-timeout", 0)
        writer = self.begin("mutate", ENDLESS_WRITE)
        self.wait_for(running_writes=1)
        self.assert_retry(503, "mutate", WRITE)
        self.post("query", READ)
        writer.close()
        self.wait_for(running_writes=0)
        self.post("mutate", WRITE)

    def test_actor_limit_and_disconnect(self):
        self.serve("--max-per-actor", 1, "--query-timeout", 0, *self.with_identities())
        reader = self.begin("query", ENDLESS_READ)
        self.wait_for(running_reads=1)
        self.assert_retry(429, "query", READ)
        self.post("query", READ, token="token-bea")
        self.post("query", READ, token="token-eve", status=404)
        reader.close()
        self.wait_for(running_reads=0, query_memory_bytes=0)
        self.post("query", READ, token="token-ada")

    def test_time_limit(self):
        self.serve("--query-timeout", 0.1)
        self.assertEqual(self.assert_retry(503, "query", ENDLESS_READ), "deadline_exceeded")

    def test_memory_limit(self):
        self.serve("--max-query-memory", "4M")
        self.post("query", cypher("UNWIND range(1, 2000000) AS n RETURN collect(n)"), status=413)
        self.post("query", READ)

    def test_temporary_space_is_limited_and_returned(self):
        self.serve("--max-query-memory", "1M", "--max-temp-space", "4M")
        text = ("UNWIND range(1, {}) AS a UNWIND range(1, 1000) AS b "
                "WITH a, b ORDER BY b RETURN a SKIP 39999")
        self.post("query", cypher(text.format(400)), status=413)
        for _ in range(3):
            self.post("query", cypher(text.format(40)))

    def test_slow_requests_time_out(self):
        self.serve("--client-timeout", 0.5)
        with socket.create_connection(("127.0.0.1", self.server.port), TIMEOUT) as client:
            client.sendall(b"GET /healthz HTTP/1.1\r\nHo")
            self.assertEqual(self.begin("query", READ, length=1000).getresponse().status, 408)
            self.assertEqual(client.recv(12), b"HTTP/1.1 408")

    def test_client_that_never_reads_is_dropped(self):
        self.serve("--client-timeout", 0.5)
        large = cypher("UNWIND range(1, 100) AS n RETURN $t") | {"params": {"t": "x" * 100_000}}
        reader = self.begin("query", large)
        self.wait_until(lambda: any(one.get("route") == "query" for one in self.server.events()))
        with self.assertRaises((http.client.IncompleteRead, ConnectionError)):
            reader.getresponse().read()

    def test_slow_body_gives_up_its_capacity(self):
        self.serve("--max-reads", 1, "--client-timeout", 600)
        slow = self.begin("query", READ, length=len(json.dumps(READ)) + 1)
        self.wait_for(running_streams=2)  # the other one is /metrics
        self.post("query", READ)
        slow.send(b" ")
        self.assertEqual(slow.getresponse().status, 200)

    def test_slow_headers_hold_no_threads_and_make_room(self):
        self.serve("--max-connections", 300, "--client-timeout", 600)
        for _ in range(350):
            client = socket.create_connection(("127.0.0.1", self.server.port), TIMEOUT)
            self.enterContext(client).sendall(b"GET /")
        self.wait_until(
            lambda: len(os.listdir(f"/proc/{self.server.process.pid}/task")) < 50 + os.cpu_count())
        self.wait_for(http_connections=300)
        self.post("query", READ)

    def test_revocation_ends_a_stream(self):
        self.serve(*self.with_identities())
        stream = self.begin("changes/stream").getresponse()
        self.assertEqual(stream.status, 200)
        self.write_identities(bea={})
        self.post("mutate", WRITE, token="token-bea")
        with self.assertRaises(http.client.IncompleteRead) as caught:
            stream.read()
        self.assertNotIn(b'"Dan"', caught.exception.partial)

    def test_shutdown_lets_requests_finish_and_ends_streams(self):
        self.serve("--shutdown-grace", 600, "--client-timeout", 600)
        stream = self.begin("changes/stream").getresponse()
        writer = self.begin("mutate", WRITE, length=len(json.dumps(WRITE)) + 1)
        self.wait_for(running_streams=3)
        self.server.process.terminate()
        stream.read()
        writer.send(b" ")
        self.assertEqual(writer.getresponse().status, 200)
        self.assertEqual(self.server.process.wait(TIMEOUT), 0)
        self.assertIn("Dan", self.people())

    def test_shutdown_cancels_after_the_grace_period(self):
        self.serve("--shutdown-grace", 0.1, "--query-timeout", 0)
        self.begin("query", ENDLESS_READ)
        self.wait_for(running_reads=1)
        self.server.stop()
        self.assertIn("cancelled", [event.get("code") for event in self.server.events()])


if __name__ == "__main__":
    unittest.main()
