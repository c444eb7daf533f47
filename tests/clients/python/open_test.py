# SPDX-License-Identifier: Apache-2.0
"""Each kind of location, and the failures of a connection."""

import http.server
import os
import subprocess
import threading
import unittest
from unittest import mock

import braid
from python_case import PEOPLE, SCHEMA, FolderCase, names

import services  # isort: skip


class OpenTest(FolderCase):
    def check_location(self, location):
        self.fails(braid.NotFoundError, braid.open, location)
        with braid.init(location, SCHEMA) as graph:
            graph.create_branch("b").load(PEOPLE, "Person")
            graph.merge("b")
        self.fails(braid.AlreadyExistsError, braid.init, location, SCHEMA)
        braid.init(location, SCHEMA, exist_ok=True).close()
        with braid.open(location) as graph:
            self.assertEqual(names(graph), ["Ada", "Bob"])

    def test_directory(self):
        self.check_location(self.path)

    def test_new_graph_in_a_server(self):
        braid.init(self.path).close()
        self.check_location(self.serve(self.path).url + "/graphs/other")

    def test_shared_storage(self):
        for kind in (services.Minio, services.Postgres):
            with (self.subTest(kind.__name__), kind() as service,
                  mock.patch.dict(os.environ, service.env, BRAID_CACHE_DIR=str(self.folder))):
                self.check_location(service.url("g"))

    def test_one_process_opens_a_directory_several_times(self):
        file = self.folder / "s.pg"
        file.write_text(SCHEMA, "utf-8-sig", newline="\r\n")
        first = braid.init(self.path, file)
        self.fails(braid.AlreadyExistsError, braid.init, self.path, file)
        self.fails(braid.AlreadyExistsError, braid.init, self.path, exist_ok=True)
        with braid.init(self.path, SCHEMA, exist_ok=True, actor="eve", wait=0) as second:
            first.close()
            second.load(PEOPLE, "Person")
            self.assertEqual(second.log()[0].actor, "eve")
        with braid.open(self.path, read_only=True) as reader:
            self.assertEqual((names(reader), len(reader.log())), (["Ada", "Bob"], 1))
            self.fails(braid.ReadOnlyError, reader.create_branch, "b")

    def test_a_served_directory_has_the_same_actor(self):
        with braid.init(self.path) as graph:
            graph.mutate("CREATE ()", key="k")
        self.serve(self.path)
        with braid.init(self.path, exist_ok=True, wait=0) as graph:
            self.assertTrue(graph.mutate("CREATE ()", key="k").replayed)
            self.fails(braid.UnsupportedError, graph.query, "RETURN 1", cancel=braid.Cancellation())

    def test_https_with_a_token_and_a_policy(self):
        self.check_location(self.path)
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=t "
                       "-addext subjectAltName=IP:127.0.0.1", shell=True, cwd=self.folder,
                       check=True, capture_output=True)
        token = self.cli("identity", "add-token", "ids", "--actor", "ada")
        (self.folder / "policy.yaml").write_text(
            'version: 1\nrules: [{id: b, allow: {actors: "*", actions: ["*"], branches: [b]}}]')
        url = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml", "--tls-cert",
                         "cert", "--tls-key", "key", "--max-load-size", "1M").url + "/graphs/g"
        trusted = self.folder / "cert"
        self.fails(braid.UnavailableError, braid.open, url, token=token)
        self.fails(braid.UnauthenticatedError, braid.open, url, token="wrong", ca_file=trusted)
        with braid.open(url, token=token, ca_file=trusted) as graph:
            self.fails(braid.DeniedError, names, graph)
            self.fails(braid.ExhaustedError, graph.on("b").load, b"\n" * (2 << 20))
            graph.on("b").mutate("CREATE (:Item {n: 1})")
            self.assertEqual(graph.on("b").log(1)[0].actor, "ada")

    def test_a_lost_answer_names_the_key(self):
        class Silent(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response_only(200)
                self.end_headers()

            def do_POST(self):
                keys.append(self.headers["Idempotency-Key"])

        keys = []
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Silent))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        graph = braid.open(f"http://127.0.0.1:{server.server_port}/graphs/g")
        error = self.fails(braid.OutcomeUnknownError, graph.mutate, "CREATE ()")
        self.assertEqual([error.details["key"]], keys)
        self.assertEqual(self.fails(braid.Error, graph.query, "RETURN 1").code, "unavailable")


if __name__ == "__main__":
    unittest.main()
