# SPDX-License-Identifier: Apache-2.0
"""The identity file, its commands, and bearer tokens."""

import concurrent.futures
import hashlib
import json
import unittest

from identity_case import IdentityCase
from server_case import BRAID

TOKEN = f"sha256: {'ab' * 32}, actor: a"


class File(IdentityCase):
    def test_edits_keep_comments_and_entries(self):
        file = self.folder / "identities.yaml"
        block = f"tokens: # note\n\n  # note\n  - id: a\n    actor: a\n    sha256: {'ab' * 32}\n"
        for text in (block, "\ufeff" + block.replace("\n", "\r\n"), block.replace("\n  ", "\n"),
                     block + "keys: [] # note", f"tokens: [{{id: a, {TOKEN}}}]",
                     json.dumps({"tokens": [{"id": "a", "actor": "a", "sha256": "ab" * 32}]})):
            with self.subTest(text):
                file.write_bytes(text.encode())
                self.identity("add-token --id b --actor 007 --expires 2001-01-01")
                self.identity("add-key --id c --actor Zoë --out c.key")
                (self.folder / "c.key").unlink()
                self.identity("revoke a")
                self.assertEqual(
                    [(row["actor"], row["state"]) for row in self.identity("list")["rows"]],
                    [("a", "revoked"), ("007", "expired"), ("Zoë", "active")])
                self.assertEqual(file.read_bytes().count(b"# note"), text.count("# note"))

    def test_secrets_stay_private(self):
        file, key = self.folder / "identities.yaml", self.folder / "a.key"
        token = self.identity("add-token --actor a --id a")["token"]
        self.assertNotIn(token, file.read_text())
        self.assertIn(hashlib.sha256(token.encode()).hexdigest(), file.read_text())
        file.chmod(0o644)
        self.identity("add-key --actor a --algorithm hmac-sha256 --out a.key")
        self.assertEqual([path.stat().st_mode & 0o777 for path in (file, key)], [0o600, 0o600])
        before = file.read_text(), key.read_text()
        self.assertEqual(self.identity("add-key --actor b --out a.key")["code"], "already_exists")
        self.assertEqual(self.identity("add-token --actor b --id a")["code"], "already_exists")
        self.assertEqual(self.identity("revoke b")["code"], "not_found")
        self.assertEqual((file.read_text(), key.read_text()), before)

    def test_concurrent_commands_lose_no_entry(self):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(self.identity, ["add-token --actor a"] * 6))
        self.assertEqual(len(self.identity("list")["rows"]), 6)

    def test_mistakes_are_explained(self):
        for text, hint in {
            "tokens: [{token: plain, actor: a}]": "sha256",
            "tokens: [{sha256: abc, actor: a}]": "64",
            f"tokens: [{{{TOKEN}}}, {{{TOKEN}}}]": "twice",
            f"tokens: [{{{TOKEN}, expire: 2030-01-01}}]": "expires",
            f"tokens: [{{{TOKEN}, expires: soon}}]": "expires",
            "keys: [{id: k, actor: a, secret: c2hvcnQ=}]": "32",
            "keys: [{id: k, actor: a, public_key: c2hvcnQ=}]": "Ed25519",
            f"keys: [{{id: k, actor: a, secret: {'A' * 44}}}]": "audience",
            "issuers: [{issuer: 'http://localhost'}]": "audience",
            "issuers: [{issuer: 'http://localhost.invalid', audience: a}]": "https",
            "issuers: [{issuer: i, audience: a, keys: [{kty: RSA, n: AQAB, e: AQAB}]}]": "2048",
        }.items():
            with self.subTest(text):
                self.write_file("identities.yaml", text)
                error = self.identity("list")
                self.assertEqual(error["code"], "bad_request")
                self.assertIn(hint, json.dumps(error))

    def test_blank_values_are_errors(self):
        token = f"tokens:\n  - sha256: {'ab' * 32}\n    actor: a\n    "
        issuer = "issuers:\n  - issuer: http://localhost\n    audience: a\n    "
        places = [
            *(f"{token}{name}: %" for name in ("id", "tenant", "groups", "expires", "attributes")),
            *(f"{issuer}{name}: %" for name in ("tenant", "claims", "jwks_uri", "keys")),
            *(f"{issuer}claims:\n      {name}: %" for name in ("actor", "tenant", "groups")),
            *(f"{name}: %" for name in ("revoked", "audience", "clock_skew_seconds", "tokens")),
            f"{token}groups:\n      - %", f"{token}attributes:\n      region: %"]
        for text in [place.replace("%", blank) for place in places for blank in ("", '" "')] + [
                f'{issuer}claims: {{groups: ""}}', f"{issuer}actor_prefix:"]:
            with self.subTest(text):
                self.write_file("identities.yaml", text)
                error = self.identity("list")
                self.assertEqual(error["code"], "bad_request")
                self.assertIn("blank", error["message"])
        self.write_file("identities.yaml", f'{token}groups: []\n{issuer}actor_prefix: ""')
        self.assertIn("a", [row["actor"] for row in self.identity("list")["rows"]])


class Tokens(IdentityCase):
    def test_changes_apply_without_a_restart(self):
        self.create()
        self.configure()
        self.serve_identities()
        token = self.identity("add-token --id t --actor ada --group admins --expires 1d")["token"]
        expired = self.identity("add-token --actor ada --expires 2001-01-01")["token"]
        self.assertEqual([self.actor_of(one) for one in (token, token[:-1], expired, None, "..")],
                         ["ada", 401, 401, 401, 401])
        self.identity("revoke t")
        self.assertEqual(self.actor_of(token), 401)
        self.write_file("identities.yaml", "tokens: [")
        self.assertEqual(self.actor_of("token-admin"), 503)
        self.configure()
        self.assertEqual(self.actor_of("token-admin"), "admin")

    def test_tokens_from_the_environment(self):
        self.create()
        name = "OMNIGRAPH_SERVER_BEARER_TOKEN"
        self.environment[name] = ""
        done = self.run_program([BRAID, "serve", self.graph, "--listen", "127.0.0.1:0", "--json"])
        self.assertIn(b"bad_request", done.stderr)
        self.environment |= {name: "one", f"{name}S_JSON": '{"ada": "two"}',
                             f"{name}S_FILE": self.write_file("tokens.json", {"bob": "three"})}
        self.serve("--policy", self.write_file("policy.yaml", {
            "version": 1, "rules": [{"id": "r", "allow": {"actors": "*", "actions": ["read"]}}]}))
        self.assertEqual([self.actor_of(token) for token in ("one", "two", "three", "four")],
                         ["default", "ada", "bob", 401])


if __name__ == "__main__":
    unittest.main()
