# SPDX-License-Identifier: Apache-2.0
"""JWTs from the npm packages jose and oidc-provider."""

import base64
import contextlib
import http.client
import http.server
import json
import threading
import time
import unittest

from identity_case import POLICY, IdentityCase
from server_case import exchange

ADA = "principal:ada"


class KeySetHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.fetches += 1
        self.send_response(200 if self.server.keys else 500)
        self.end_headers()
        self.wfile.write(json.dumps({"keys": self.server.keys}).encode())

    def log_message(self, *_):
        pass


class Jwts(IdentityCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.configure()
        self.serve_identities()
        self.key = self.node("key", alg="ES256", kid="first")

    def trust(self, **fields):
        self.configure(issuers=[
            {"issuer": "login", "audience": "urn:braid", "claims": {"groups": "roles"}, **fields}])

    def jwt(self, key=None, alg="ES256", header=None, **claims):
        claims = {"iss": "login", "aud": "urn:braid", "sub": "ada", "roles": ["admins"],
                  "exp": int(time.time()) + 3600, **claims}
        return self.node("jwt", alg=alg, key=(key or self.key)["private"], header=header,
                         claims={name: value for name, value in claims.items() if value})

    def test_each_algorithm(self):
        keys = {alg: self.node("key", alg=alg, kid=alg)
                for alg in ("RS256", "ES256", "ES384", "ES512", "EdDSA")}
        self.trust(keys=[key["public"] for key in keys.values()])
        keys |= dict.fromkeys(("RS384", "RS512", "PS256", "PS384", "PS512"), keys["RS256"])
        for alg, key in keys.items():
            with self.subTest(alg):
                parts = self.jwt(key, alg).split(".")
                self.assertEqual(self.actor_of(".".join(parts)), ADA)
                parts[1] = self.jwt(key, alg, sub="bob").split(".")[1]
                self.assertEqual(self.actor_of(".".join(parts)), 401)

    def test_invalid_tokens(self):
        self.trust(keys=[self.key["public"]])
        now = time.time()
        self.assertEqual(self.actor_of(self.jwt(aud=["x", "urn:braid"], nbf=now)), ADA)
        shared = base64.urlsafe_b64encode(self.key["pem"].encode()).decode().rstrip("=")
        for change in ({"iss": "other"}, {"aud": "other"}, {"aud": None}, {"exp": None},
                       {"exp": now - 60}, {"nbf": now + 1800}, {"sub": None}, {"sub": "a\nb"},
                       {"alg": "none"}, {"key": self.node("key", alg="ES256", kid="first")},
                       {"alg": "HS256", "key": {"private": {"kty": "oct", "k": shared}}}):
            with self.subTest(change):
                self.assertEqual(self.actor_of(self.jwt(**change)), 401)

    def test_claims_select_tenant_groups_and_rows(self):
        self.server.stop()
        self.serve_identities(policy=POLICY | {"row_rules": [
            {"actors": "*", "type": "Person", "where": "row.age = $age"}]})
        self.trust(keys=[self.key["public"]], actor_prefix="", claims={
            "actor": "email", "tenant": "org.id", "groups": "realm.roles",
            "attributes": {"age": "years"}})
        claims = {"email": "a@b", "org.id": "default", "realm": {"roles": "admins"}, "years": 40}
        self.assertEqual(self.actor_of(self.jwt(**claims)), "a@b")
        query = {"query": "query q() { match { $p: Person } return { $p.name as name } }"}
        self.assertEqual(self.post("query", query, token=self.jwt(**claims))["rows"],
                         [{"name": "Bob"}])
        for change, status in (({"org.id": "acme"}, 404), ({"org.id": None}, 401),
                               ({"realm": None}, 403), ({"email_verified": "false"}, 401)):
            self.post("query", query, token=self.jwt(**claims | change), status=status)

    def check(self, expected, *tokens):
        for claims in tokens:
            with self.subTest(claims):
                self.assertEqual(self.actor_of(self.jwt(**claims)), expected)

    def test_only_bearer_access_tokens_are_accepted(self):
        self.trust(keys=[self.key["public"]])
        entra = {"tid": "t", "uti": "u", "ver": "2.0"}
        self.check(
            ADA, entra | {"azp": "app", "scp": "read"}, entra | {"appid": "app"},
            {"azp": "app", "scope": "openid", "aud": ["urn:braid", "login/userinfo"]},  # Auth0
            {"jti": "AT.1", "cid": "app", "scp": ["read"]},  # Okta
            {"typ": "Bearer", "azp": "app", "nonce": "n"},  # Keycloak
            {"token_use": "access", "aud": None, "client_id": "urn:braid"},  # Cognito
            {"kubernetes.io": {"namespace": "shop"}},
            {"header": {"typ": "application/at+JWT"}, "nonce": "n"})
        self.check(
            401, entra, {"nonce": "n", "azp": "app"}, {"at_hash": "h"}, {"c_hash": "h"},
            {"jti": "ID.1"}, {"typ": "ID"}, {"typ": "Refresh", "scope": "openid"},
            {"token_use": "id"}, {"header": {"typ": "id_token+jwt"}},
            {"events": {"http://schemas.openid.net/event/backchannel-logout": {}}},
            {"token_use": "access", "aud": None, "client_id": "other"},
            {"aud": None, "client_id": "urn:braid"},
            {"cnf": {"jkt": "k"}, "header": {"typ": "at+jwt"}}, {"cnf": {"x5t#S256": "c"}})

    def serve_contractors(self):
        """Everyone may read, except the group "contractors". Returns the status of a read."""
        self.server.stop()
        self.serve_identities(policy={"version": 1, "groups": {"contractors": []}, "rules": [
            {"id": "all", "allow": {"actors": "*", "actions": ["*"]}},
            {"id": "no", "deny": {"actors": {"group": "contractors"}, "actions": ["export"]}}]})
        return lambda claims: self.request("POST", "export", {}, token=self.jwt(**claims)).status

    def test_unreadable_groups_are_not_taken_for_no_groups(self):
        status = self.serve_contractors()
        url, member = "https://app.example/claims", ["staff", "contractors"]
        for path, cases in {
            "groups": [
                (200, {}), (200, {"groups": ["staff"], "hasgroups": "false"}),
                (200, {"_claim_names": {"address": "a", "group": "a"}}),
                (403, {"groups": member}), (403, {"groups": "contractors"}),
                (401, {"_claim_names": {"groups": "a"}}), (401, {"hasgroups": True}),
                (401, {"_claim_names": {"groups": "a"}, "groups": ["staff"]}),
                (401, {"_claim_names": ["groups"]}), (401, {"groups:src1": "a"}),
                (401, {"groups": {"contractors": True}}), (401, {"groups": 7}),
                (401, {"groups": ["staff", {"name": "contractors"}]}),
                (401, {"groups": json.dumps(member)})],
            "roles": [(200, {"roles": ["staff"], "hasgroups": True}),
                      (401, {"roles": None, "hasgroups": True})],
            "scope": [(403, {"scope": "staff  contractors"})],
            f"{url}.a.b.roles": [
                (200, {url: {"a": {"c": 1}}}), (403, {url: {"a": {"b": {"roles": member}}}}),
                (403, {url: {"a.b": {"roles": member}}}), (401, {url: {"a": [{"b": member}]}}),
                (401, {"_claim_names": {url: "a"}}),
                (401, {url: {"a.b": {"_claim_names": {"roles": "a"}}}})],
        }.items():
            self.trust(keys=[self.key["public"]], claims={"groups": path})
            for expected, claims in cases:
                with self.subTest(path=path, claims=claims):
                    self.assertEqual(status(claims), expected)

    def test_withheld_claim_matters_only_if_it_is_used(self):
        self.trust(keys=[self.key["public"]], claims={
            "groups": "roles", "tenant": "kubernetes.io.namespace", "attributes": {"r": "region"}})
        tenant = {"kubernetes.io": {"namespace": "default"}}
        self.check(ADA, tenant, tenant | {"_claim_names": {"groups": "a"}})
        self.check(401, *(tenant | {"_claim_names": {name: "a"}}
                          for name in ("kubernetes.io", "region", "roles")))

    def test_keys_are_cached_and_rotated(self):
        issuer = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), KeySetHandler))
        issuer.keys, issuer.fetches = [{"kty": "future"}, self.key["public"]], 0
        threading.Thread(target=issuer.serve_forever, args=[0.02]).start()
        self.addCleanup(issuer.shutdown)
        url = f"http://127.0.0.1:{issuer.server_port}/keys"
        second = self.node("key", alg="ES256", kid="second")
        old, new = self.jwt(), self.jwt(second)

        self.trust(jwks_uri=url, refresh_seconds=3600)
        self.assertEqual([self.actor_of(token) for token in [old, new] * 5], [ADA, 401] * 5)
        self.assertEqual(issuer.fetches, 1)

        self.trust(jwks_uri=url, refresh_seconds=1)
        issuer.keys = None
        self.wait_until(lambda: self.actor_of(new) == 503)
        self.assertEqual(self.actor_of(old), ADA)
        issuer.keys = [second["public"]]
        self.wait_until(lambda: self.actor_of(new) == ADA)
        self.assertEqual(self.actor_of(old), 401)

    def test_access_token_of_an_openid_provider(self):
        url = self.node("provider", key=self.node("key", alg="RS256", kid="r")["private"],
                        client="agent", secret="s", audience="urn:braid")
        self.trust(issuer=url)
        with contextlib.closing(http.client.HTTPConnection(url.partition("//")[2])) as provider:
            granted = exchange(provider, "POST", "/token",
                               "grant_type=client_credentials&client_id=agent&client_secret=s",
                               {"Content-Type": "application/x-www-form-urlencoded"})
        self.assertEqual(self.actor_of(granted.json()["access_token"]), "principal:agent")


if __name__ == "__main__":
    unittest.main()
