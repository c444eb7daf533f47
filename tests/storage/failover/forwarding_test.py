# SPDX-License-Identifier: Apache-2.0
"""Two servers on one graph in PostgreSQL. Requests go to the one that is not the writer."""

import concurrent.futures
import json
import pathlib
import signal
import socket
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
import access_cases
import access_test
from identity_case import IdentityCase
from server_case import BRAID, TIMEOUT
from services import Postgres
from tiers import extended

SCHEMA = "node Person { name: String @key }"
PASSWORD = "never-shown"


class Location(str):
    name = "g1"


def insert(name):
    return {"lang": "cypher", "query": f"CREATE (:Person {{name: '{name}'}})"}


class Forwarding(IdentityCase):
    prepare, request_for = access_test.Access.prepare, access_test.Access.request_for
    attempt, succeed = access_test.Access.attempt, access_test.Access.succeed

    @classmethod
    def setUpClass(cls):
        cls.storage = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        # The lease outlasts a test, so it moves only if it is released.
        self.environment |= self.storage.env | {"BRAID_LEASE_MS": "600000",
                                                "BRAID_CACHE_DIR": str(self.folder / "cache")}

    def create(self, schema=SCHEMA, rows=(), branches=()):
        self.graph_count += 1
        url = self.storage.url(f"{self.folder.name}{self.graph_count}")
        self.graph = Location(url.replace("@", f":{PASSWORD}@"))
        self.braid("init --schema -", data=schema)
        if rows:
            self.load(rows)
        for branch in branches:
            self.braid(f"branch create {branch}")

    def serve(self, *options, graphs=None):
        return super().serve(*options, graphs=graphs or [f"g1={self.graph}"])

    def pair(self, *writer_options):
        self.create()
        return self.serve(*writer_options), self.serve()

    def launch(self):
        for _ in range(2):
            self.serve_identities("--queries", self.write_file("stored.gq", access_cases.QUERIES))

    def metric(self, name):
        lines = self.request("GET", "/metrics", token="token-admin").body.decode().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(f"braid_{name}"))

    def forwarded(self):
        """A request is counted after its response has been passed on."""
        self.wait_until(lambda: self.metric("running_writes") == 0)
        return self.metric("forwarded_requests_total")

    def test_a_writer_stops_when_the_back_end_loses_its_log(self):
        self.environment["BRAID_LEASE_MS"] = "1000"
        self.create()
        self.serve()
        self.storage.sql("DELETE FROM braid_log")
        names = iter(range(10 ** 6))

        def is_refused():
            return self.request("POST", "/graphs/g1/mutate", insert(next(names))).status >= 400

        self.wait_until(is_refused)
        self.assertTrue(is_refused() and is_refused())

    def test_every_route_works_with_a_signature_and_only_writes_are_forwarded(self):
        listed = self.run_program([BRAID, "serve", "--print-routes", "--json"]).stdout
        self.routes = {route["name"]: route for route in json.loads(listed)["rows"]}
        self.seen = {}
        self.prepare()
        for case in access_cases.CASES:
            if case in access_cases.CLUSTER or case.kind in ("local", "absent"):
                continue
            with self.subTest(case.route):
                request = self.request_for(case)
                if case.kind == "write" and self.routes[case.route]["admission"] == "write":
                    self.send(request.signed("guest"), 403, 404)
                before = self.forwarded()
                self.succeed(case, request.signed("admin"))
                self.assertEqual(self.forwarded() - before, int(case.kind in ("write", "step")))
        self.assertEqual(self.metric("writer"), 0)

    @extended
    def test_a_follower_sees_a_cleared_fence_and_takes_over_without_it(self):
        writer, _ = self.pair()
        self.post("commands/kv/put", {"key": "k", "value": "v", "fence": "4:4"} | insert("a"))
        self.wait_until(lambda: len(self.post("commands/fence/list", {})["rows"]) == 2)
        for target in ({"branch": "main"}, {"domain": "kv", "scope": "default"}):
            self.post("commands/fence/clear", target)
        self.wait_until(lambda: not self.post("commands/fence/list", {})["rows"])
        writer.stop()
        self.wait_until(lambda: self.metric("writer") == 1)
        self.post("commands/kv/put", {"key": "k", "value": "w"} | insert("b"))
        self.assertEqual(len(self.json("fence log")["rows"]), 2)
        self.verify()

    def test_a_nonce_is_spent_on_every_server_and_after_a_handover(self):
        self.create()
        self.configure()
        servers = []
        for _ in range(4):
            self.serve_identities()
            servers.append(self.server)
        request = self.command("mutate", **insert("a")).signed("other")
        self.assertEqual([one.request(*request).status for one in servers[1:3]], [200, 401])
        for server in reversed(servers[:3]):
            server.stop()
        self.send(request, 401)
        self.assertEqual([commit["actor"] for commit in self.log()], ["other"])

    def test_staged_transactions_batches_and_cursors_span_servers(self):
        writer, reader = self.pair()
        for self.server, text in (
                (reader, 'mutation { beginTransaction(id: "t") { id } }'),
                (writer, 'mutation @transaction(id: "t") {createPerson(input: {name: "a"}) {_id}}'),
                (reader, 'query @transaction(id: "t") { person(name: "a") { name } }'),
                (reader, 'mutation { commitTransaction(id: "t") { commit } }')):
            self.assertTrue(all(self.post("graphql", {"query": text})["data"].values()))
        cursor = writer.request("GET", self.path("changes")).json()["cursor"]
        count = access_cases.tool("query", lang="cypher", query="MATCH (p) RETURN count(*) AS n")
        answers = self.post("/mcp", [count, access_cases.tool("mutate", **insert("b")), count])
        self.assertEqual([one["result"]["structuredContent"]["rows"] for one in answers[::2]],
                         [[{"n": 1}], [{"n": 2}]])
        self.assertEqual(len(self.get(f"changes?cursor={cursor}")["blocks"]), 1)

    def test_a_transaction_spans_servers_and_ends_with_its_writer(self):
        writer, reader = self.pair()
        first, second = (f"transactions/{self.post('transactions')['id']}" for _ in range(2))
        for self.server, path, name in ((writer, first, "a"), (reader, first, "b"),
                                        (reader, second, "c")):
            self.post(f"{path}/run", insert(name))
        self.assertEqual(self.post(f"{first}/commit")["receipt"]["nodes_inserted"], 2)
        writer.stop()
        self.wait_until(lambda: self.request("POST", f"{second}/run", insert("d")).status == 404)
        self.assertEqual(self.post(f"{first}/commit", status=503)["code"], "outcome_unknown")
        self.assertEqual(sorted(self.people()), ["a", "b"])

    def test_a_streamed_command_is_forwarded_over_tls(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem",
        ]).check_returncode()
        self.environment["BRAID_CA_FILE"] = "cert.pem"
        _, reader = self.pair("--tls-cert", "cert.pem", "--tls-key", "key.pem")
        self.graph = Location(f"{reader.url}/graphs/g1")
        content = "".join(f"{number}\n" for number in range(400_000))
        digest = self.json("blob put -", data=content)["digest"]
        self.assertEqual(self.braid("blob get", digest), content)
        good = json.dumps({"type": "Person", "data": {"name": "a"}}) + "\n"
        bad = json.dumps({"type": "Person", "data": {"unknown": "x" * 2000}}) + "\n"
        self.braid("load --data - --rejects bad.jsonl", data=bad * 1000 + good)
        self.assertEqual(len((self.folder / "bad.jsonl").read_text().splitlines()), 1000)
        self.assertEqual(list(self.people()), ["a"])

    def test_a_stop_hands_over_although_a_read_is_running(self):
        writer, _ = self.pair("--shutdown-grace", "600", "--client-timeout", "600")
        self.assertIn(writer.url, str(self.refused("locked", "branch create b --wait 0")))
        before = self.get("/readyz")
        with socket.create_connection(("127.0.0.1", writer.port), TIMEOUT) as slow:
            slow.sendall(b"POST /graphs/g1/query HTTP/1.1\r\nHost: localhost\r\n"
                         b"Expect: 100-continue\r\nContent-Length: 9\r\n\r\n")
            slow.recv(100)
            writer.process.terminate()
            self.wait_until(lambda: self.request("POST", "mutate", insert("a"), {
                "Idempotency-Key": "k"}).status == 200 and self.metric("writer"))
            self.assertIsNone(writer.process.poll())
        self.assertEqual(writer.process.wait(TIMEOUT), 0)
        after = self.get("/readyz")
        self.assertEqual((before["role"], after["role"]), ("reader", "writer"))
        self.assertEqual(after["placement_epoch"], before["placement_epoch"] + 1)

    def test_a_paused_writer_is_deposed_and_becomes_a_reader(self):
        self.environment["BRAID_LEASE_MS"] = "2000"
        writer, _ = self.pair()
        writer.process.send_signal(signal.SIGSTOP)
        try:
            lost = self.request("POST", "mutate", insert("a"), {"Idempotency-Key": "k"})
            self.assertIn(lost.json().get("code"), ("outcome_unknown", None))
            self.wait_until(lambda: self.metric("writer"))
        finally:
            writer.process.send_signal(signal.SIGCONT)
        self.server = writer

        def retry():
            response = self.request("POST", "mutate", insert("a"), {"Idempotency-Key": "k"})
            self.assertIn(response.status, (200, 503), response.body)
            return response.status == 200

        self.wait_until(retry)
        self.wait_until(lambda: self.metric("demotions_total"))
        self.assertEqual(len(self.log()), 1)

    @extended
    def test_the_leases_of_several_graphs_move_to_one_server(self):
        self.environment["BRAID_LEASE_MS"] = "2000"
        graphs = []
        for name in "ab":
            self.create()
            graphs.append(f"{name}={self.graph}")
        other = self.serve()
        first = self.serve(graphs=graphs)
        second = self.serve(graphs=graphs)

        def role(server):
            return server.request("GET", "/readyz").json()["role"]

        other.kill()
        # With the same cache directory, this one takes the lease of b before it expires.
        third = self.serve(graphs=graphs)
        self.wait_until(lambda: sorted(map(role, (first, second, third)))
                        == ["reader", "reader", "writer"])
        first.kill()
        self.wait_until(lambda: sorted(map(role, (second, third))) == ["reader", "writer"])

    def test_a_lost_reply_is_outcome_unknown_and_is_not_sent_again(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        _, reader = self.pair("--advertise", f"http://127.0.0.1:{listener.getsockname()[1]}")
        self.graph = Location(f"{reader.url}/graphs/g1")
        for send, reply, detail in (
                (lambda: self.post("mutate", insert("a"), status=503), b"", "reconcile"),
                (lambda: self.refused("outcome_unknown", "branch create b"),
                 b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{", "--key")):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                error = pool.submit(send)
                listener.settimeout(TIMEOUT)
                with listener.accept()[0] as connection:
                    connection.recv(65536)
                    connection.sendall(reply)
            self.assertEqual(error.result()["code"], "outcome_unknown")
            self.assertIn(detail, str(error.result()))
            listener.setblocking(False)
            self.assertRaises(BlockingIOError, listener.accept)

    @extended
    def test_a_wrong_address_causes_no_second_hop_and_no_write_to_another_graph(self):
        writer, reader = self.pair()
        self.pair("--advertise", writer.url)
        self.assertIn("another graph", str(self.post("mutate", insert("a"), status=503)))
        self.assertEqual(reader.request("GET", self.path("commits")).json()["commits"], [])
        writer, reader = self.pair()
        reader.process.send_signal(signal.SIGSTOP)  # or its first poll may find the lease released
        try:
            writer.stop()
            self.serve("--advertise", reader.url)
        finally:
            reader.process.send_signal(signal.SIGCONT)
        self.serve()
        self.assertIn("another writer", str(self.post("mutate", insert("a"), status=503)))

    def test_an_outage_fails_closed_and_shows_no_password(self):
        self.environment["BRAID_LEASE_MS"] = "1000"
        self.create()
        self.serve(graphs=[self.graph])
        self.graph.name = self.graph.rpartition("=")[2]
        self.storage.kill()
        try:
            self.wait_until(lambda: self.request("GET", "/readyz").status == 503)
            error = self.post("mutate", insert("a"), status=503)
        finally:
            self.storage.start()
        self.wait_until(lambda: self.request("GET", "/readyz").status == 200)
        self.post("mutate", insert("b"))
        self.assertEqual(list(self.people()), ["b"])
        self.assertNotIn(PASSWORD, str((error, self.get("/graphs"), self.server.events())))
        for expected, *words in (("twice", self.graph, self.graph),
                                 ("unsupported", "--cluster", self.graph),
                                 ("must begin with", f"x{self.graph}"),
                                 ("--advertise must", self.graph, "--advertise", "localhost")):
            message = self.run_program([BRAID, "serve", *words, "--json"]).stderr.decode()
            self.assertIn(expected, message)
            self.assertNotIn(PASSWORD, message)


if __name__ == "__main__":
    unittest.main()
