# SPDX-License-Identifier: Apache-2.0
"""HTTP framing, routing, listeners and the server's own routes."""

import contextlib
import http.client
import json
import os
import re
import socket
import stat
import unittest

from server_case import BRAID, OMNIGRAPH, TIMEOUT, LocalConnection, ServerCase, exchange

COUNT = {"lang": "cypher", "query": "MATCH (p:Person) RETURN count(*) AS n"}
INSERT = {"lang": "cypher", "query": "CREATE (:Person {name: 'Dan'})"}
POST = b"POST /graphs/g1/query HTTP/1.1\r\nHost: localhost\r\n"
CHUNKED = POST + b"Transfer-Encoding: chunked\r\n\r\n"


class Protocol(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()

    def send(self, data):
        client = socket.create_connection(("127.0.0.1", self.server.port), TIMEOUT)
        self.enterContext(client).sendall(data)
        return client

    def receive(self, client):
        with http.client.HTTPResponse(client) as response:
            response.begin()
            return response.status, json.loads(response.read())

    def test_invalid_requests_are_refused(self):
        self.serve()
        for status, data in [
                (400, b"\x16\x03\x01 hello\r\n\r\n"),
                (400, b"GET /healthz HTTP/1.1\r\n\r\n"),
                (400, b"GET /healthz HTTP/3.0\r\nHost: localhost\r\n\r\n"),
                (400, POST + b"Host: localhost\r\n\r\n"),
                (400, POST + b"Content-Length: -1\r\n\r\n"),
                (400, POST + b"Content-Length: 99999999999999999999999\r\n\r\n"),
                (400, POST + b"Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n"),
                (400, POST + b"Transfer-Encoding: gzip\r\n\r\n"),
                (400, POST + b"A: b\r\n " + b"c" * 9000 + b"\r\n\r\n"),
                (400, CHUNKED + b"xyz\r\n"),
                (400, CHUNKED + b"1;" + b"a" * 200_000),
                (413, POST + b"Content-Length: 9999999999\r\nExpect: 100-continue\r\n\r\n"),
                (414, b"GET /" + b"a" * 200_000),
                (431, POST + b"A: " + b"a" * 200_000),
                (431, POST + b"A: b\r\n" * 300 + b"\r\n")]:
            with self.subTest(data=data[:120]):
                self.assertEqual(self.receive(self.send(data))[0], status)
        for status, body in [
                (400, "{"), (400, "[]"), (400, b'{"query": "\xff"}'), (413, "[" * 500_000),
                (413, b" " * (30 << 20)), (413, iter([b" " * 65536] * 100))]:
            self.post("query", body, status=status)
        nested = COUNT | {"query": "RETURN " + "(" * 50_000}
        self.assertIn(self.request("POST", "query", nested).status, (400, 413))
        self.assertEqual(self.post("query", COUNT)["rows"], [{"n": 3}])

    def test_framing(self):
        self.serve()
        body = json.dumps(COUNT).encode()
        client = self.send(POST + b"Content-Length: %d\r\nExpect: 100-continue\r\n\r\n" % len(body))
        self.assertEqual(client.recv(100), b"HTTP/1.1 100 Continue\r\n\r\n")
        client.sendall(body)
        self.assertEqual(self.receive(client)[1]["rows"], [{"n": 3}])
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for byte in CHUNKED + b"%x\r\n%s\r\n0\r\nA: b\r\n\r\n" % (len(body), body):
            client.sendall(bytes([byte]))
        self.assertEqual(self.receive(client)[1]["rows"], [{"n": 3}])
        client.sendall(b"HEAD /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n"
                       b"GET /healthz HTTP/1.0\r\n\r\n")
        with client.makefile("rb") as stream:
            first, second, content = stream.read().split(b"\r\n\r\n")
        self.assertIn(b"Content-Length: %d" % len(content), first)
        self.assertTrue(second.startswith(b"HTTP/1.1 200"))

    def test_routing_and_fields(self):
        for name in ("a/b", ".."):
            self.braid("branch create", name)
        self.serve()
        self.call("DELETE", "branches/a%2Fb")
        self.call("DELETE", "branches/-?name=..")
        self.assertEqual(self.get("branches")["branches"], ["main"])
        for path in ("/x", "/graphs/other/schema", "/graphs/x/../g1/schema", "/graphs/-/schema"):
            self.get(path, status=404)
        for query in ("limit=x", "limit=1&limit=2", "branch=%f", "branch=%ff", "graph=g1", "x=1"):
            self.get(f"commits?{query}", status=400)
        self.assertEqual(self.request("PUT", "query").headers["Allow"], "POST")
        for field, value in (("brnach", "b"), ("query", 1), ("query", None), ("lang", "x")):
            error = self.post("query", COUNT | {field: value}, status=400)
            self.assertEqual(error["details"]["field"], field)
        for name, value in (("Idempotency-Key", ""), ("Braid-If-Commit", "x"),
                            ("Braid-If-Version", "-1"), ("Braid-Fence", "3")):
            self.post("mutate", INSERT, headers={name: value}, status=400)

    def test_header_checks(self):
        self.serve("--allow-host", "graph.test")
        for status, code, headers in [
                (200, None, {"Host": "Graph.Test:80"}),
                (200, None, {"Origin": self.server.url}),
                (403, "denied", {"Host": "127.0.0.1.other.test"}),
                (403, "denied", {"Origin": "http://other.test"}),
                (403, "forbidden", OMNIGRAPH | {"Origin": "null"}),
                (400, "api_contract_mismatch", {"Omnigraph-Http-Api": "0.1"}),
                (415, "unsupported_media_type", OMNIGRAPH | {"Content-Type": "text/plain"}),
                (412, "actor_mismatch",
                 OMNIGRAPH | {"Omnigraph-If-Actor": "a", "Braid-Actor": "a"})]:
            answer = self.post("query", COUNT, headers=headers, status=status)
            self.assertEqual(answer.get("code"), code)

    def test_other_addresses_need_authentication_and_tls(self):
        # The graph does not exist, so the server cannot get as far as listening.
        words = [BRAID, "serve", "missing", "--listen", "0.0.0.0:0"]
        self.assertIn(b"needs authentication", self.run_program([*words, "--no-tls"]).stderr)
        words += ["--identities", self.write_identities(ada={})]
        self.assertIn(b"needs TLS", self.run_program(words).stderr)
        self.assertIn(b"not_found", self.run_program([*words, "--no-tls"]).stderr)

    def test_tls(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem",
        ]).check_returncode()
        self.serve("--tls-cert", "cert.pem", "--tls-key", "key.pem")
        with self.assertRaises((OSError, http.client.HTTPException)):
            self.get("/healthz")
        curl = ["curl", "-sS", "--cacert", "cert.pem", "-d@-", self.server.url + self.path("query")]
        text = "x" * 500_000
        echo = json.dumps(COUNT | {"query": "RETURN $t AS t", "params": {"t": text}})
        self.assertEqual(json.loads(self.run_program(curl, echo).stdout)["rows"], [{"t": text}])
        self.assertIn(b"resource_limit", self.run_program([*curl, "-HExpect:"], echo * 9).stdout)

    def test_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6 loopback address")
        self.serve("--listen", "[::1]:0")
        self.assertTrue(self.get("/readyz")["ready"])

    def test_local_socket(self):
        other = self.graph
        self.create(rows=[])
        (self.folder / ("d" * 150)).mkdir()
        self.graph = self.graph.rename(self.folder / ("d" * 150) / "g2")
        self.graph.chmod(0o755)
        other.chmod(0o775)
        self.serve().kill()
        self.verify()
        self.braid("doctor")
        self.refused("already_exists", "init --schema -", data="node A { a: I32 @key }")
        self.serve("--identities", self.write_identities(ada={}), graphs=[self.graph, other])
        for graph, mode in ((self.graph, 0o600), (other, 0o660)):
            self.assertEqual(stat.S_IMODE(os.stat(graph / "server.sock").st_mode), mode)
        self.post("query", COUNT, status=401)
        self.post("query", COUNT, token="token-ada", status=403)
        local = self.enterContext(contextlib.closing(LocalConnection(self.graph)))
        large = json.dumps(INSERT) + " " * (2 << 20)
        written = exchange(local, "POST", "/graphs/-/mutate", large, {"Braid-Actor": "bea"})
        self.assertEqual(written.status, 200, written.body)
        counted = exchange(local, "POST", "/graphs/g1/query", COUNT)
        self.assertEqual(counted.json()["rows"], [{"n": 1}])
        self.assertEqual(exchange(local, "GET", "/metrics").status, 403)
        self.server.stop()
        self.assertFalse((self.graph / "server.sock").exists())
        self.assertEqual(self.log()[0]["actor"], "bea")

    def test_descriptions_metrics_and_log(self):
        self.serve()
        document = self.get("/openapi.json")
        printed = self.run_program([BRAID, "serve", "--print-openapi"]).stdout
        self.assertEqual(json.loads(printed), document)
        table = json.loads(self.run_program([BRAID, "serve", "--print-routes", "--json"]).stdout)
        self.assertEqual(len({row["name"] for row in table["rows"]}), len(table["rows"]))
        for row in table["rows"]:
            operation = document["paths"][row["path"]][row["method"].lower()]
            self.assertEqual(operation["operationId"], row["name"])
            self.assertCountEqual(
                [one["name"] for one in operation["parameters"] if one.get("in") == "path"],
                re.findall(r"{(\w+)}", row["path"]))
        error = self.post("query", COUNT | {"query": "secret"}, token="secret", status=400)
        self.assertEqual((error["kind"], error["span"]["line"]), ("invalid", 1))
        self.wait_until(lambda: b'braid_http_requests_total{route="query",status="400"} 1\n'
                        in self.request("GET", "/metrics").body)
        self.server.stop()
        [event] = [one for one in self.server.events() if one.get("route") == "query"]
        self.assertEqual((event["graph"], event["code"]), ("g1", "parse_error"))
        self.assertNotIn("secret", self.server.log_file.read_text())


if __name__ == "__main__":
    unittest.main()
