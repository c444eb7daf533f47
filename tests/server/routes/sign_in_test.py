# SPDX-License-Identifier: Apache-2.0
"""A client finds where to sign in: Protected Resource Metadata (RFC 9728)."""

import http.server
import json
import threading
import time
import unittest
import urllib.parse

from identity_case import IdentityCase
from mcp_test import Agent

WELL_KNOWN = "/.well-known/oauth-protected-resource"
LOGIN = "https://login.test/realm"


class IssuerHandler(http.server.BaseHTTPRequestHandler):
    """Issues a token for the resource that the client asks for."""

    def answer(self, body):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        url = self.server.url
        self.answer({"issuer": url, "authorization_endpoint": url + "/authorize",
                     "token_endpoint": url + "/token", "response_types_supported": ["code"]})

    def do_POST(self):
        form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.server.resources += form["resource"]
        self.answer({"access_token": self.server.token(form["resource"][0]),
                     "token_type": "Bearer"})

    def log_message(self, *_):
        pass


class SignIn(IdentityCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.configure()
        self.serve_identities()
        self.url = self.server.url

    def trust(self, audience="braid", **fields):
        self.configure(issuers=[{"issuer": LOGIN, "audience": audience}], **fields)

    def challenge(self, target="/mcp", **options):
        response = self.request("POST", target, {}, **options)
        self.assertEqual(response.status, 401)
        return response.headers["WWW-Authenticate"]

    def check(self, base, path="/mcp", target=None, headers=None):
        self.assertEqual(self.challenge(target or path, headers=headers),
                         f'Bearer resource_metadata="{base}{WELL_KNOWN}{path}"')
        document = self.get(WELL_KNOWN + path, headers=headers)
        self.assertEqual((document["resource"], document["authorization_servers"]),
                         (base + path, [LOGIN]))

    def test_nothing_is_announced_without_an_issuer_that_has_a_url(self):
        for issuers in [], [{"issuer": "login", "audience": "a", "jwks_uri": LOGIN}]:
            self.configure(issuers=issuers)
            self.assertEqual(self.challenge(), "Bearer")
            for path in "", "/mcp":
                self.get(WELL_KNOWN + path, status=404)
        self.server.stop()
        self.serve()
        self.get(WELL_KNOWN, status=404)

    def test_the_server_and_the_endpoint_each_have_a_document(self):
        self.trust()
        self.check(self.url)
        self.check(self.url, "", target="query")
        self.assertEqual(self.challenge(token="unknown"), self.challenge())
        self.write_file("identities.yaml", "{")
        self.get(WELL_KNOWN, status=503)

    def test_a_query_is_part_of_the_resource_unless_only_the_endpoint_is_an_audience(self):
        path = "/mcp?graph=g1&read_only=true"
        for audiences in ["braid"], [self.url + "/mcp", self.url + path]:
            self.trust(audiences)
            self.check(self.url, path)
        self.trust(self.url + "/mcp")
        self.check(self.url, target=path)

    def test_behind_a_proxy(self):
        self.trust()
        for base, headers in (
                ("https://db.test", {"Host": "DB.test:443"}),
                ("https://db.test:8443", {"Host": "db.test:8443", "X-Forwarded-Host": "x.test"}),
                ("https://localhost:1", {"Host": "localhost:1", "X-Forwarded-Proto": "https"}),
                ("http://[::1]:1", {"Host": "[::1]:1", "X-Forwarded-Proto": 'x"'})):
            self.check(base, headers=headers)
        self.trust(public_url="https://example.test/braid/")
        self.identity("add-token --actor new")  # which keeps the field
        self.check("https://example.test/braid", headers={"Host": 'x"'})

    def test_a_request_cannot_inject_text(self):
        self.trust()
        for host in ('a", scope="x', "a/b", "a@b", "a b", "a\\", "a:x", "a:1:2", "[a]b]", "[]",
                     ":1", "", "\xe9", "a#", "a?", "<a>"):
            self.assertEqual(self.challenge(headers={"Host": host}), "Bearer", host)
            self.get(WELL_KNOWN, headers={"Host": host}, status=400)
        self.check(self.url, target='/mcp?graph="\\')
        self.assertEqual(self.get(WELL_KNOWN + '/mcp?"')["resource"], self.url + "/mcp")

    def test_an_invalid_public_url_is_refused(self):
        for url in ("db.test", "https://", "https:///a", "https://:1", "https://a?b", "https://a#",
                    "https://u@a", 'https://a"', "/", "ftp://a"):
            self.trust(public_url=url)
            self.assertIn("public_url", json.dumps(self.identity("list")), url)

    def test_both_sdks_sign_in_with_the_resource_as_audience(self):
        key = self.node("key", alg="ES256", kid="k")
        issuer = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), IssuerHandler))
        issuer.url, issuer.resources = f"http://127.0.0.1:{issuer.server_port}", []
        issuer.token = lambda audience: self.node("jwt", alg="ES256", key=key["private"], claims={
            "iss": issuer.url, "aud": audience, "sub": "ada", "roles": ["admins"],
            "exp": int(time.time()) + 3600})
        threading.Thread(target=issuer.serve_forever, args=[0.02]).start()
        self.addCleanup(issuer.shutdown)
        self.configure(issuers=[{"issuer": issuer.url, "audience": ["braid", self.url + "/mcp"],
                                 "keys": [key["public"]], "claims": {"groups": "roles"}}])
        self.environment |= {"MCP_CLIENT_ID": "agent", "MCP_ISSUER": issuer.url}
        for revision, query in ("", ""), ("2026-07-28", "?read_only=true"):
            self.environment["MCP_REVISION"] = revision
            self.assertEqual(Agent(self, self.url + "/mcp" + query)("access")["actor_id"],
                             "principal:ada")
        self.assertEqual(issuer.resources, [self.url + "/mcp"] * 2)
        # The Host changes what is announced, but not what is accepted.
        self.challenge(token=issuer.token("https://db.test/mcp"), headers={"Host": "db.test"})


if __name__ == "__main__":
    unittest.main()
