# SPDX-License-Identifier: Apache-2.0
"""What a server does while it starts, when it reloads, and when its memory or its disk is short."""

import concurrent.futures
import contextlib
import http.client
import json
import select
import signal
import socket
import ssl
import subprocess
import unittest

from server_case import BRAID, TIMEOUT, ServerCase, exchange

SCHEMA = "node P { k: I64 @key }"


def cypher(text):
    return {"lang": "cypher", "query": text}


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


class RoutineCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, rows=())
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(8))

    def metric(self, name, labels=""):
        lines = self.request("GET", "/metrics").body.decode().splitlines()
        return next(int(line.split()[-1]) for line in lines
                    if line.startswith((f"braid_{name} ", f"braid_{name}{{")) and labels in line)

    def events(self, *names):
        return [event for event in self.server.events() if event.get("event") in names]


class Opening(RoutineCase):
    """The second server waits for the lock of the first."""

    def start_second(self, *options):
        self.first = self.serve()
        self.address = f"127.0.0.1:{free_port()}"
        self.second = self.watch(subprocess.Popen(
            [BRAID, "serve", self.graph, "--listen", self.address, "--wait", "200", *options],
            cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            text=True))
        self.addCleanup(self.second.kill)
        self.wait_until(self.is_healthy)

    def dial(self):
        return self.enterContext(contextlib.closing(
            http.client.HTTPConnection(self.address, timeout=TIMEOUT)))

    def is_healthy(self):
        with contextlib.suppress(ConnectionRefusedError):
            return exchange(self.dial(), "GET", "/healthz").status == 200

    def send_query(self):
        connection = self.dial()
        connection.request("POST", self.path("query"), json.dumps(cypher("RETURN 7 AS n")))
        self.assertTrue(self.is_healthy())  # the earlier connection is accepted by now
        return connection

    def test_probes_answer_and_other_requests_wait(self):
        self.start_second()
        waiting = self.send_query()
        readiness = exchange(self.dial(), "GET", "/readyz")
        self.assertEqual((readiness.status, readiness.json()["loading_graph_count"]), (503, 1))
        self.assertEqual(select.select([waiting.sock, self.second.stdout], [], [], 0.2)[0], [])
        self.first.stop()
        self.assertIn(self.address, self.second.stdout.readline())
        self.assertEqual(exchange(self.dial(), "GET", "/readyz").status, 200)
        self.assertEqual(json.load(waiting.getresponse())["rows"], [{"n": 7}])

    def test_a_failure_ends_the_server_and_the_waiting_requests(self):
        self.start_second("--queries", self.write_file("bad.gq", "not a query"))
        waiting = self.send_query()
        self.first.stop()
        self.assertEqual(waiting.getresponse().status, 503)
        output, errors = self.second.communicate()
        self.assertEqual(output, "")
        self.assertIn("bad.gq", errors)
        self.assertGreater(self.second.returncode, 0)

    def test_a_signal_ends_the_server(self):
        self.start_second("--shutdown-grace", "0.2")
        waiting = self.send_query()
        self.second.terminate()
        self.assertEqual(waiting.getresponse().status, 503)
        self.assertEqual((self.second.communicate()[0], self.second.returncode), ("", 0))

    def test_a_successor_gets_the_port_with_the_lock(self):
        first = self.serve()
        bolt_port = free_port()
        second = self.watch(subprocess.Popen(
            [BRAID, "serve", self.graph, "--listen", first.address, "--wait", "200",
             "--bolt", str(bolt_port)],
            env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(second.kill)

        def has_begun():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", bolt_port)) == 0

        self.wait_until(has_begun)
        first.stop()
        self.assertIn(first.address, second.stdout.readline())


class Reload(RoutineCase):
    def reload(self):
        """Returns the event that reports the outcome."""
        count = len(self.events("reloaded", "reload_failed"))
        self.server.process.send_signal(signal.SIGHUP)
        return self.wait_until(lambda: self.events("reloaded", "reload_failed")[count:])[0]

    def assert_refused(self, name):
        event = self.reload()
        self.assertEqual(event["event"], "reload_failed")
        self.assertIn(name, event["message"])

    def make_certificate(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-keyout", "key.pem", "-out", "cert.pem"]).check_returncode()
        return (self.folder / "cert.pem").read_text()

    def test_certificates_of_http_and_bolt(self):
        self.make_certificate()
        self.serve("--tls-cert", "cert.pem", "--tls-key", "key.pem", "--bolt", "127.0.0.1:0")
        ports = self.server.port, int(self.server.bolt.rpartition(":")[2])

        def shown():
            return {ssl.get_server_certificate(("127.0.0.1", port)) for port in ports}

        for _ in range(2):
            old_key = (self.folder / "key.pem").read_text()
            renewed = self.make_certificate()
            self.assertEqual(self.reload()["event"], "reloaded")
            self.assertEqual(shown(), {renewed})
        self.write_file("key.pem", old_key)
        self.assert_refused("key.pem")
        self.assertEqual(shown(), {renewed})

    def test_certificate_authorities(self):
        self.environment["BRAID_CA_FILE"] = self.write_file("ca.pem", self.make_certificate())
        self.serve()
        self.assertEqual(self.reload()["event"], "reloaded")
        self.write_file("ca.pem", "no certificate")
        self.assert_refused("BRAID_CA_FILE")

    def test_token_file(self):
        self.environment["BRAID_SERVER_BEARER_TOKENS_FILE"] = self.write_file("t.json", {"a": "1"})
        self.serve()

        def known():
            return [token for token in "12"
                    if self.request("GET", "schema", token=token).status != 401]

        self.assertEqual(known(), ["1"])
        self.write_file("t.json", {"a": "2"})
        self.reload()
        self.assertEqual(known(), ["2"])
        self.write_file("t.json", "{")
        self.assert_refused("t.json")
        self.assertEqual(known(), ["2"])
        self.write_file("t.json", {})
        self.reload()
        self.assertEqual(known(), [])

    def test_stored_queries(self):
        (self.folder / "stored").mkdir()
        self.write_file("stored/kept.cypher", "RETURN 1 AS n")
        self.write_file("stored/gone.cypher", "RETURN 2 AS n")
        self.serve("--queries", "stored")
        self.write_file("stored/kept.cypher", "RETURN 3 AS n")
        (self.folder / "stored/gone.cypher").rename(self.folder / "stored/new.cypher")
        self.reload()
        self.post("queries/gone", {}, status=404)
        self.assertEqual(self.post("queries/new", {})["rows"], [{"n": 2}])
        self.write_file("stored/kept.cypher", "RETURN (")
        self.assert_refused("kept.cypher")
        self.assertEqual(self.post("queries/kept", {})["rows"], [{"n": 3}])


class Memory(RoutineCase):
    # It takes between a third and all of the pool.
    LARGE = cypher("UNWIND range(1, 200) AS a UNWIND range(1, 200) AS b "
                   "WITH collect(a * b) AS all RETURN size(all) AS n")

    def test_large_reads_take_turns(self):
        self.serve("--max-query-memory", "4M")
        replies = self.pool.map(lambda _: self.post("query", self.LARGE)["rows"], range(8))
        self.assertEqual(list(replies), [[{"n": 40_000}]] * 8)
        self.assertEqual((self.metric("queued_reads"), self.metric("query_memory_bytes")), (0, 0))

    def test_a_read_waits_for_the_memory_of_another_request(self):
        self.serve("--max-query-memory", "4M", "--client-timeout", "200")
        slow = self.server.connect()
        slow.putrequest("POST", self.path("mutate"))
        slow.putheader("Content-Length", "3900000")
        slow.endheaders(b" " * 3_800_000)
        self.wait_until(lambda: self.metric("query_memory_bytes") > 3_600_000)
        large = self.pool.submit(self.post, "query", self.LARGE)
        self.wait_until(lambda: self.metric("queued_reads") == 1 or large.done())
        self.post("query", cypher("RETURN 1"))
        slow.close()
        self.assertEqual(large.result()["rows"], [{"n": 40_000}])

    def serve(self, *options, graphs=None):
        return super().serve("--max-request-size", "4M", *options, graphs=graphs)


class Metrics(RoutineCase):
    def test_disk_use_and_the_unpacked_log(self):
        (self.graph / "padding").write_bytes(b"x" * 3_000_000)
        self.serve()
        before = self.metric("log_unpacked_records")
        for key in range(3):
            self.post("mutate", cypher(f"CREATE (:P {{k: {key}}})"))
        self.assertEqual(self.metric("log_unpacked_records"), before + 3)
        self.assertGreater(self.metric("disk_bytes"), 3_000_000)
        self.assertGreater(self.metric("disk_free_bytes"), 0)
        self.braid("cleanup --keep 1 --yes")
        self.assertLess(self.metric("log_unpacked_records"), before + 3)

    def test_failed_flush_is_counted_and_logged(self):
        self.serve()
        self.assertEqual(self.metric("maintenance_failures_total", "flush"), 0)
        fragments = self.graph / "objects/fragments"
        fragments.parent.mkdir(exist_ok=True)
        with contextlib.suppress(FileNotFoundError):
            fragments.rmdir()
        fragments.touch()
        for start in range(0, 3000, 500):
            self.post("mutate", cypher(f"UNWIND range(1, 500) AS k CREATE (:P {{k: k + {start}}})"))
        self.wait_until(lambda: self.metric("maintenance_failures_total", "flush"))
        [event, *_] = self.wait_until(lambda: self.events("maintenance_failed"))
        self.assertIn("fragments", event["message"])
        fragments.unlink()


if __name__ == "__main__":
    unittest.main()
