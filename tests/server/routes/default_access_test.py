# SPDX-License-Identifier: Apache-2.0
"""A server without identities or a policy admits only the user who runs it."""

import contextlib
import http.client
import json
import os
import pathlib
import signal
import socket
import stat
import subprocess
import sys
import unittest
from collections.abc import Iterator

from server_case import BRAID, TIMEOUT, ServerCase, exchange

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "bolt"))
from raw_client import Client, Failure

COUNT = {"lang": "cypher", "query": "MATCH (n:Note) RETURN count(*) AS notes"}
DELETE = {"lang": "cypher", "query": "MATCH (n:Note) DELETE n"}
HAS_STUDIO = (pathlib.Path(__file__).resolve().parents[3] / "studio/node_modules").exists()
needs_root = unittest.skipUnless(os.geteuid() == 0, "only root can act as another user")


@contextlib.contextmanager
def another_user() -> Iterator[None]:
    """The sockets that are created meanwhile belong to the user 65534."""
    "localhost".encode("idna")  # that user may be unable to read the module
    os.seteuid(65534)
    try:
        yield
    finally:
        os.seteuid(0)


def has_ipv6() -> bool:
    with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
        return True
    return False


class DefaultAccess(ServerCase):
    def setUp(self) -> None:
        super().setUp()
        self.create("node Note { slug: String @key }", [{"type": "Note", "data": {"slug": "a"}}])

    def notes(self) -> int:
        return self.post("query", COUNT)["rows"][0]["notes"]

    def raw_request(self, path: str, body: dict[str, str]) -> bytes:
        text = json.dumps(body)
        return (f"POST {self.path(path)} HTTP/1.1\r\nHost: localhost\r\n"
                f"Content-Length: {len(text)}\r\n\r\n{text}").encode()

    @needs_root
    def test_another_user_gets_only_the_probes(self) -> None:
        self.serve()
        tools = {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}
        with another_user():
            refusals = [self.post("query", COUNT, status=403),
                        self.post("mutate", DELETE, status=403),
                        self.post("/mcp", tools, status=403),
                        self.get("/graphs", status=403), self.get("/metrics", status=403),
                        self.get("/", status=403)]
            self.assertEqual(self.get("/healthz")["status"], "ok")
            self.assertTrue(self.get("/readyz")["ready"])
        for refusal in refusals:
            self.assertRegex(json.dumps(refusal), "--identities.*--anonymous")
        self.assertEqual(self.notes(), 1)

    @needs_root
    def test_another_user_cannot_log_on_over_bolt(self) -> None:
        self.serve("--bolt", "127.0.0.1:0")
        for version in ((4, 4), (5, 8)):
            with another_user():
                stranger = self.enterContext(contextlib.closing(Client(self.server.bolt)))
            with self.assertRaisesRegex(Failure, "--anonymous"):
                stranger.log_on(version)
        owner = self.enterContext(contextlib.closing(Client(self.server.bolt)))
        self.assertEqual(owner.log_on().run(COUNT["query"]).rows, [[1]])

    @needs_root
    @unittest.skipUnless(has_ipv6(), "this machine has no IPv6")
    def test_the_user_is_known_over_ipv6(self) -> None:
        self.serve("--listen", "[::1]:0")
        with another_user():
            self.post("mutate", DELETE, status=403)
        self.assertEqual(self.notes(), 1)

    @unittest.skipUnless(has_ipv6(), "this machine has no IPv6")
    def test_the_owner_may_connect_through_a_mapped_address(self) -> None:
        self.serve()
        connection = http.client.HTTPConnection("::ffff:127.0.0.1", self.server.port, TIMEOUT)
        self.addCleanup(connection.close)
        answer = exchange(connection, "POST", self.path("query"), COUNT, {"Host": "localhost"})
        self.assertEqual(answer.json()["rows"], [{"notes": 1}])

    @needs_root
    def test_a_closed_socket_is_not_taken_for_one_of_root(self) -> None:
        self.serve()
        self.server.process.send_signal(signal.SIGSTOP)
        try:
            with another_user(), socket.create_connection(("127.0.0.1", self.server.port)) as peer:
                peer.sendall(self.raw_request("mutate", DELETE))
        finally:
            self.server.process.send_signal(signal.SIGCONT)
        [event] = self.wait_until(
            lambda: [each for each in self.server.events() if "status" in each])
        self.assertEqual(event["code"], "denied")
        self.assertEqual(self.notes(), 1)

    @needs_root
    def test_anonymous_a_policy_or_identities_admit_another_user(self) -> None:
        policy = self.write_file("policy.yaml", {"version": 1, "rules": [
            {"id": "all", "allow": {"actors": "*", "actions": ["read"]}}]})
        for options in (["--anonymous"], ["--policy", policy],
                        ["--policy", policy, "--identities", self.write_identities(ann={})]):
            with self.subTest(options):
                self.serve(*options)
                with another_user():
                    answer = self.post("query", COUNT, token="token-ann")
                self.assertEqual(answer["rows"], [{"notes": 1}])
                self.server.stop()

    def test_anonymous_opens_no_address_beyond_loopback(self) -> None:
        done = self.run_program(
            [BRAID, "serve", self.graph, "--anonymous", "--listen", "0.0.0.0:0"])
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"needs authentication", done.stderr)

    def test_only_the_writers_of_the_directory_may_use_its_socket(self) -> None:
        self.graph.chmod(0o755)
        self.serve("--anonymous")
        self.assertEqual(stat.S_IMODE((self.graph / "server.sock").stat().st_mode), 0o600)

    @needs_root
    @unittest.skipUnless(HAS_STUDIO, "the studio is not built")
    def test_another_user_cannot_use_a_link_of_the_studio(self) -> None:
        studio = self.watch(subprocess.Popen(
            [BRAID, "studio", self.graph, "--no-open", "--json"], stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL, env=self.environment))
        self.addCleanup(studio.kill)
        origin, link = json.loads(studio.stdout.readline())["url"].split("/#link=")

        def redeem() -> int:
            address = origin.removeprefix("http://")
            with contextlib.closing(http.client.HTTPConnection(address, timeout=TIMEOUT)) as page:
                return exchange(page, "POST", "/studio/session", {}, token=link).status

        with another_user():
            self.assertEqual(redeem(), 403)
        self.assertEqual(redeem(), 200)


if __name__ == "__main__":
    unittest.main()
