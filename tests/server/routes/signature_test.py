# SPDX-License-Identifier: Apache-2.0
"""Signed requests, their nonces, and KnowledgeStream."""

import json
import re
import shutil
import time
import unittest

from identity_case import POLICY, IdentityCase
from server_case import BRAID
from signing import Request


class Signatures(IdentityCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.configure()
        self.serve_identities()
        self.write = self.command("kv/put", key="k", value="v")

    def restart(self, rebuild=False, policy=POLICY):
        self.server.kill()
        if rebuild:
            shutil.rmtree(self.graph / "state")
        self.serve_identities(policy=policy)

    def insert(self, name, **fields):
        return self.command("mutate", query=f'insert Person {{ name: "{name}" }}', **fields)

    def test_requests_from_an_independent_library(self):
        pair = self.node("key", alg="EdDSA")
        self.write_file("public.pem", pair["pem"])
        added = self.identity("add-key --actor ed25519 --group admins --public-key public.pem")
        self.identity("add-key --actor hmac-sha256 --group admins --algorithm hmac-sha256 --out h")
        for key in (added | {"algorithm": "ed25519", "jwk": pair["private"]},
                    json.loads((self.folder / "h").read_text())):
            for target in (["@path", "@query", "@authority", "@scheme"], ["@target-uri"]):
                request = self.insert(key["id"] + target[0]).with_digest()
                request = request.plus(self.node(
                    "sign", key=key, fields=["@method", *target, *request.headers],
                    request={"method": "POST", "url": self.server.url + request.target,
                             "headers": request.headers}))
                self.send(request._replace(target=request.target + "?branch=x"), 401)
                self.send(request)
                self.send(request, 401)
                self.assertEqual(self.log()[0]["actor"], key["algorithm"])

    def test_command_line_signs_until_its_key_is_revoked(self):
        for name in ("ed25519", "hmac-sha256"):
            self.identity(f"add-key --id {name} --actor {name} --group admins --algorithm {name} "
                          f"--out {name}")
            self.environment["BRAID_SIGNING_KEY"] = name
            words = [BRAID, "mutate", f"{self.server.url}/graphs/g1", "--key", "k", "--json",
                     "-e", f'insert Person {{ name: "{name}" }}']
            self.assertEqual(self.run_program(words).stderr, b"")
            self.assertEqual(self.log()[0]["actor"], name)
            self.identity(f"revoke {name}")
            self.assertEqual(json.loads(self.run_program(words).stderr)["code"], "unauthenticated")

    def test_incomplete_and_altered_requests_are_refused(self):
        before, now, write = self.position(), int(time.time()), self.write
        refused = [write.signed("admin", omit=name) for name in (
            "@method", "@path", "content-type", "content-digest", "created", "nonce", "tag")]
        refused += [write.signed("admin", **change) for change in (
            {"created": now - 4000}, {"created": now + 4000}, {"expires": now - 5},
            {"tag": "staging"}, {"keyid": "other"}, {"keyid": "absent"}, {"alg": "ed25519"})]
        for name in ("idempotency-key", "braid-if-commit", "braid-if-version", "braid-fence",
                     "braid-purpose", "omnigraph-http-api", "omnigraph-if-graph-commit"):
            removed = write.plus({name: "1"}).signed("admin")
            refused += [write.signed("admin").plus({name: "1"}), removed.plus({name: "2"}), removed]
            del removed.headers[name]
        refused += [write.signed("admin").plus({name: value})
                    for name in ("signature", "signature-input") for value in ("", "s=(", "s=::")]
        refused += [
            write.signed("admin").with_token("admin"),
            write.signed("admin")._replace(body=b"{}").with_digest(),
            write._replace(body=b"").signed("admin")._replace(body=iter([write.body])),
            Request.of("GET", self.path("schema?branch=main")).signed("admin", omit="@query"),
            write.plus({"idempotency-key": "a, b"}).signed("admin").plus(
                {"idempotency-key": "a", "Idempotency-Key": "b"})]
        for request in refused:
            with self.subTest(request.headers):
                self.send(request, 401)
        self.assertEqual(self.position(), before)
        self.send(write.signed("admin", created=now - 600))

    def test_nonce_needs_no_record_of_its_own_and_survives_a_crash(self):
        table = "name\n" + "".join(f"p{i}\n" for i in range(5000))
        writes = [request.signed("admin") for request in (
            self.write, self.insert("Dan"), self.command("branch/create", name="side"),
            self.insert("Eve", branch="side"), self.command("tag/create", name="v1"),
            self.command("tag/delete", name="v1"),
            self.command("branch/merge", source="side", delete_branch=True),
            Request.of("POST", self.path("load/file?type=Person&branch=bulk&from=main"),
                       table.encode()).plus({"content-type": "text/csv"}),
            self.command("branch/delete", name="bulk", yes=True))]
        for request in writes:
            self.send(request)
        self.assertEqual(self.nonce_records(), 0)
        for rebuild in (False, True):
            self.restart(rebuild)
            for request in writes:
                self.send(request, 401)
        self.verify()

    def nonce_records(self):
        return sum(file.read_bytes().count(b"\xa7surface\xa5nonce")
                   for file in (self.graph / "log").iterdir())

    def test_write_without_an_effect_cannot_be_replayed_later(self):
        self.send(self.insert("Dan", fence="3:4").with_token("admin"))
        writes = [(request.signed("admin"), status) for request, status in (
            (self.command("kv/delete", key="k"), 200),
            (self.command("work/claim", queue="q", max_tenant_in_flight=1), 200),
            (self.command("tag/delete", name="later"), 404), (self.insert("Eve"), 409))]
        commits = self.commits()
        for request, status in writes:
            self.send(request, status)
        self.assertEqual((self.nonce_records(), self.commits()), (4, commits))
        self.restart(rebuild=True)
        for request, _ in writes:
            self.send(request, 401)
        self.verify()

    def test_retry_with_a_new_nonce_gets_the_stored_receipt(self):
        request = self.insert("Dan").plus({"idempotency-key": "once"})
        first = self.send(request.signed("admin", nonce="n")).json()
        self.restart()
        self.send(self.write.signed("admin", nonce="n"), 401)
        self.send(self.write.signed("other", nonce="n"))
        retry = self.send(request.signed("admin")).json()
        self.assertEqual((retry["commit"], retry["replayed"]), (first["commit"], True))

    def test_nonce_expires(self):
        def is_accepted():
            return self.send(self.write.signed("admin", nonce="n"), 200, 401).status == 200

        self.configure(clock_skew_seconds=1)
        started = time.time()
        self.wait_until(is_accepted)
        self.restart()
        self.wait_until(is_accepted)
        self.assertGreater(time.time() - started, 2)

    def test_knowledge_stream_cursor_belongs_to_one_identity_and_policy(self):
        def page(cursor):
            return Request.of("GET", self.path(f"knowledge/1?type=Person&cursor={cursor}"))

        self.send(self.command("job/submit", external="scorer").signed("admin"))
        target = self.path("knowledge/1?type=Person&batch_rows=1&batches=1")
        for first in (Request.of("GET", target),
                      self.command("job/stream", job=1, type="Person", batch_rows=1, batches=1)):
            self.send(first.with_token("admin"), 401)
            body = self.send(first.signed("admin")).body
            self.assertEqual((b"Alice" in body, b"Bob" in body), (True, False))
            sealed = re.search(rb"[\w+/=-]{40,}\.[\w-]{43}", body).group().decode()
            cursor = sealed.replace("+", "%2B")
            self.send(page(cursor).signed("other"), 400)
            self.send(page(cursor.partition(".")[0]).signed("admin"), 400)
            self.send(page("B" + cursor).signed("admin"), 400)
        self.restart()
        body = self.send(page(cursor).signed("admin")).body
        self.assertEqual([name in body for name in (b"Alice", b"Bob", b"Carol")],
                         [False, True, True])
        self.restart(policy=POLICY | {"protected_branches": ["main"]})
        self.send(page(cursor).signed("admin"), 400)


if __name__ == "__main__":
    unittest.main()
