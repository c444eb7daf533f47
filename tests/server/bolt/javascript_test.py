# SPDX-License-Identifier: Apache-2.0
"""Runs the *_client.mjs tests, each against a server with an empty schemaless graph."""

import pathlib
import sys
import unittest

import raw_case
from tiers import extended

HERE = pathlib.Path(__file__).resolve().parent


class JavaScriptTest(raw_case.BoltCase):
    timeout = 600

    def run_client(self, script, *options, scheme="bolt", **settings):
        self.graph = self.folder / "shop"
        self.braid("init --schemaless")
        server = self.serve(*options)
        # LangChain sends traces to a service if the developer's environment says so.
        self.environment = {"PATH": self.environment["PATH"], "HTTP_URL": server.url,
                            "BOLT_URL": server.bolt.replace("bolt", scheme, 1), **settings}
        done = self.run_program(["node", "--test-reporter=spec", HERE / script])
        self.assertEqual(done.returncode, 0, (done.stdout + done.stderr).decode())

    def test_driver(self):
        self.run_client("driver_client.mjs", scheme="neo4j")

    def test_browser_build_over_websocket(self):
        self.run_client("driver_client.mjs", DRIVER_BUILD="browser")

    @extended
    def test_browser_build_with_tls(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem",
        ]).check_returncode()
        self.run_client("driver_client.mjs", "--tls-cert", "cert.pem", "--tls-key", "key.pem",
                        scheme="neo4j", DRIVER_BUILD="browser", NODE_EXTRA_CA_CERTS="cert.pem")

    def test_graphql(self):
        self.run_client("graphql_client.mjs")

    @extended
    def test_langchain(self):
        self.run_client("langchain_client.mjs")

    @extended
    def test_reverting_one_of_six_langchain_agents(self):
        self.run_client("langchain_undo_client.mjs")


if __name__ == "__main__":
    if not (HERE / "node_modules/neo4j-driver").exists():
        print("skipped: run tools/setup to install the npm packages")
        sys.exit(77)
    unittest.main()
