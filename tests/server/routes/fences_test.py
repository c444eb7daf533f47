# SPDX-License-Identifier: Apache-2.0
"""Clearing fences, and policies that deny a first fence."""

import json
import pathlib
import shutil
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

from identity_case import POLICY, IdentityCase
from server_case import BRAID

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "bolt"))
from raw_client import Client, Failure
from tiers import extended

SCHEMA = "node Item { name: String @key  n: I64? }\nedge To: Item -> Item\n"
ROW = {"type": "Item", "data": {"name": "a", "n": 0}}
BUMP = "MATCH (i:Item) SET i.n = i.n + 1"
STATEMENT = {"query": BUMP, "lang": "cypher"}
FENCE = {"braid-fence": "5:5"}
OTHER = {"actor": "other"}


def denying(*actions, **fields):
    rule = {"id": "no", "deny": {"actors": OTHER, "actions": actions, **fields}}
    return POLICY | {"rules": [*POLICY["rules"], rule]}


class FenceCase(IdentityCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, [ROW], ["side"])
        self.configure()

    def fences(self):
        return {row["branch"] or f"{row['domain']}/{row['scope']}": row["fence"]
                for row in self.json("fence list")["rows"]}

    def bump(self, options=""):
        return self.json(f"mutate --lang cypher {options} -e", BUMP)["commit"]

    def run_command(self, actor, path, status=200, **fields):
        return self.send(self.command(path, **fields).with_token(actor), status).json()

    def transact(self, actor, headers=None):
        token = f"token-{actor}"
        path = "transactions/" + self.post("transactions", {}, token=token, headers=headers)["id"]
        self.post(f"{path}/run", STATEMENT, token=token)
        self.post(f"{path}/stage", {"operation": {"op": "kv.put", "key": "k", "value": "v"}},
                  token=token)
        return self.request("POST", f"{path}/commit", token=token)


class Clearing(FenceCase):
    def test_a_clear_is_audited_and_a_retry_leaves_a_newer_fence(self):
        self.create(SCHEMA, [ROW])
        head = self.bump("--fence 9:18446744073709551615")
        error = self.refused("stale_fence", "mutate --lang cypher -e", BUMP)
        self.assertIn("braid fence clear", error["details"]["remedy"])
        clear = "fence clear --branch main --as operator --purpose mistake --key k"
        first = self.json(clear)
        self.assertEqual((self.fences(), self.commits()[0]), ({}, head))
        self.bump()
        self.bump("--fence 1:1")
        self.assertEqual(self.json(clear), first | {"replayed": True})
        self.braid("branch create side")
        self.refused("idempotency_conflict", clear.replace("main", "side"))
        self.assertEqual(self.fences(), {"main": "1:1"})
        (row,) = self.json("fence log")["rows"]
        self.assertEqual(row, {
            "cleared": self.log("--domain fence")[0]["committed"], "actor": "operator",
            "purpose": "mistake", "branch": "main", "domain": None, "scope": None,
            "fence": "9:18446744073709551615", "position": first["position"]})
        self.verify()

    def test_a_refused_clear_keeps_the_format(self):
        self.refused("not_found", "fence clear --key k --branch side")
        self.create(SCHEMA, [ROW])  # without a branch, which raises the format
        self.bump("--fence 1:1")
        for target in ("--branch none", "--domain kv --scope main"):
            self.refused("not_found", f"fence clear --key k {target}")
        for target in ("", "--domain kv", "--scope s", "--branch main --domain kv --scope s"):
            self.braid(f"fence clear {target}", status=2)
        self.assertEqual(self.fences(), {"main": "1:1"})

    @extended
    def test_a_clear_survives_rebuilds_truncation_and_copies(self):
        self.bump("--fence 7:7")
        self.bump("--fence 2:2 --branch side")
        self.braid("series append s --value 1 --fence 3:3")
        self.braid("fence clear --branch side --as operator")
        self.braid("shell --as operator", data=".fence clear --domain series --scope s\n")
        self.braid("series append s --value 2 --if-version 1")
        original = self.graph
        for stage in ("whole", "truncated"):
            shutil.copytree(original, self.folder / stage, ignore=shutil.ignore_patterns("FORMAT"))
            for words in (("backup", original, "backups"), ("restore", "backups", f"{stage}1"),
                          ("copy", original, f"{stage}2"),
                          ("repair", stage, "--into", f"{stage}3")):
                done = self.run_program([BRAID, *words])
                self.assertEqual(done.returncode, 0, done.stderr)
            shutil.rmtree(original / "state")
            for graph in (*(self.folder / f"{stage}{n}" for n in "123"), original):
                self.graph = graph
                self.assertEqual(self.fences(), {"main": "7:7"})
                self.assertEqual(
                    [(row["actor"], row["fence"]) for row in self.json("fence log")["rows"]],
                    [("operator", "3:3"), ("operator", "2:2")])
                self.bump("--branch side")
                self.verify()
            self.bump("--fence 7:7")
            self.expire()

    def test_transactions_and_manual_merges_work_again(self):
        self.mutate("side", 'update Item set { n: 100 } where name = "a"')
        self.serve_identities()
        for fields, headers in (({"fence": "5:5"}, FENCE), ({}, None)):
            self.assertEqual(self.transact("admin", headers).status, 200)
            self.send(self.command("branch/merge", source="side", strategy="manual",
                                   **fields).with_token("admin"), 200, 409)
            self.run_command("admin", "branch/abort", **fields)
            if fields:
                self.assertEqual(self.fences(), {"main": "5:5", "kv/default": "5:5"})
                self.run_command("admin", "fence/clear", branch="main")
                self.run_command("admin", "fence/clear", domain="kv", scope="default")
        self.verify()

    def test_a_protected_branch(self):
        self.braid("load --data - --fence 1:1")
        commit = self.bump("--branch side")
        self.braid("branch protect main --approvals 0")
        self.braid("request open side --title t")
        self.serve_identities(policy=denying("branch_fence", "domain_fence"))
        self.run_command("other", "request/merge", request=1, commit=commit, fence="1:2")
        self.assertEqual(self.json("fence clear --branch main")["fence"], "1:2")
        commit = self.bump("--branch side")
        self.braid("request open side --title t")
        self.run_command("other", "request/merge", 403, request=2, commit=commit, fence="1:2")
        self.run_command("other", "request/merge", request=2, commit=commit)
        self.verify()

    def test_only_an_administrator_clears(self):
        self.serve_identities(policy=denying("admin"))
        self.post("mutate", STATEMENT, headers=FENCE, token="token-other")
        self.run_command("other", "fence/clear", 403, branch="main")
        self.assertEqual(self.fences(), {"main": "5:5"})

    def test_stored_nonces_and_denied_writers_do_not_restore_a_fence(self):
        self.serve_identities(policy=denying("branch_fence"))
        requests = [self.command("kv/delete", key="none"),
                    self.command("mutate", **STATEMENT, fence="5:5")] * 4
        with ThreadPoolExecutor(8) as pool:
            for _ in range(20):
                self.run_command("admin", "mutate", **STATEMENT, fence="5:5")
                sent = [pool.submit(self.send, one.signed("other"), 200, 403) for one in requests]
                self.run_command("admin", "fence/clear", branch="main")
                for one in sent:
                    one.result()
                self.assertEqual(self.run_command("admin", "fence/list")["rows"], [])
        self.verify()


class FirstFence(FenceCase):
    def assert_denied(self, response, action="branch_fence"):
        self.assertEqual((response.status, response.json().get("details", {}).get("action")),
                         (403, action), response.body)

    def assert_commands_denied(self, action, commands):
        for path, fields in commands:
            with self.subTest(path, fields=str(fields)[:80]):
                self.assert_denied(self.request("POST", f"commands/{path}", fields, FENCE,
                                                "token-other"), action)

    def test_no_write_sets_the_first_fence_of_a_branch(self):
        self.braid("branch create pending")
        self.bump("--branch side")
        self.mutate("pending", 'update Item set { n: 100 } where name = "a"')
        self.start("branch merge side --into pending --strategy manual")
        (conflict,) = self.json("branch conflicts --into pending")["conflicts"]
        self.serve_identities("--bolt", "127.0.0.1:0", policy=denying("branch_fence"))
        before = self.position()
        many = "\n".join(json.dumps({"type": "Item", "data": {"name": str(n)}})
                         for n in range(5000))
        self.assert_commands_denied("branch_fence", [
            ("mutate", STATEMENT), ("mutate", {"query": 'delete Item where name = "none"'}),
            ("mutate", {"query": "branch merge side into main"}),
            *(("mutate", {"query": text, "lang": lang}) for lang, text in (
                ("cypher", "CREATE INDEX FOR (i:Item) ON (i.n)"),
                ("cypher", "CALL braid.branch.merge('side', 'main')"),
                ("cypher", "MATCH (i:Item) CALL (i) { SET i.n = 1 } IN TRANSACTIONS"),
                ("sql", "UPDATE Item SET n = 1"),
                ("sparql", "INSERT DATA { node:Item:b braid:n 1 }"),
                ("graphql", "mutation { updateItem(all: true, set: {n: 2}) { name } }"))),
            ("load", {"data": [""]}), ("load", {"data": [many]}),
            ("load", {"data": [""], "branch": "new", "from": "main"}),
            ("branch/merge", {"source": "side"}), ("branch/abort", {"into": "pending"}),
            ("branch/resolve", {"into": "pending", "conflict": conflict["conflict"], "ours": True}),
            ("cherry-pick", {"commit": "side"}), ("revert", {"commit": "HEAD"}),
            ("schema/apply", {"schema": SCHEMA + "node More { n: I32 }"}),
            ("kv/put", {"key": "k", "value": "v", **STATEMENT})])
        for path, body in (("mutate", STATEMENT), ("multi-graph", {"statements": [STATEMENT]})):
            self.assert_denied(self.request("POST", path, body, FENCE, "token-other"))
        self.assert_denied(self.transact("other", FENCE))
        client = Client(self.server.bolt)
        self.addCleanup(client.close)
        client.log_on(token="token-other")
        with self.assertRaisesRegex(Failure, "branch_fence"):
            client.run(BUMP, tx_metadata={"fence": "5:5"})
        with self.assertRaisesRegex(Failure, "branch_fence"):
            client.begin(tx_metadata={"fence": "5:5"})
            client.run(BUMP)
            client.commit()
        self.assertEqual((self.fences(), self.position()), ({}, before))

    def test_no_write_sets_the_first_fence_of_a_scope(self):
        self.braid("job submit --external e --type Item --write n")
        self.braid("job claim 1 --lease 1h")
        self.serve_identities(policy=denying("domain_fence"))
        self.assert_commands_denied("domain_fence", [
            ("kv/put", {"key": "k", "value": "v", **STATEMENT}), ("kv/delete", {"key": "none"}),
            ("blob/put", {"file": "bytes"}), ("series/append", {"series": "s", "value": 1}),
            ("broker/publish", {"queue": "q", "body": "b"}), ("broker/consume", {"queue": "q"}),
            ("work/submit", {"queue": "q", "payload": "p"}),
            ("work/claim", {"max_tenant_in_flight": 1}), ("outbox/claim", {"consumer": "c"}),
            ("job/submit", {"algorithm": "kcore", "write": ["n"]}),
            ("job/publish", {"job": 1, "token": 1, "data": "id,n\na,1\n"}),
            ("job/delete", {"job": 1, "yes": True}),
            ("mutate", {"query": "CREATE TABLE t (n INT)", "lang": "sql"})])
        self.assert_denied(self.transact("other", FENCE), "domain_fence")
        self.assertEqual(self.fences(), {})

    def test_a_denied_actor_uses_an_existing_fence_and_gets_its_receipt(self):
        self.serve_identities(policy=POLICY | {"cedar": """
            forbid(principal == Actor::"default/other", action == Action::"branch_fence", resource)
            when { context.branch == "main" };"""})
        write = STATEMENT | {"fence": "5:6", "idempotency_key": "k"}
        self.run_command("other", "mutate", 403, **write)
        self.run_command("other", "mutate", **STATEMENT, fence="1:1", branch="side")
        self.run_command("admin", "mutate", **STATEMENT, fence="5:5")
        self.assertEqual(self.transact("other", FENCE).status, 200)
        self.run_command("other", "mutate", **write)
        self.assertEqual(self.run_command("admin", "fence/clear", branch="main")["fence"], "5:6")
        self.assertTrue(self.run_command("other", "mutate", **write)["replayed"])
        self.assertEqual(self.fences(), {"side": "1:1", "kv/default": "5:5"})


if __name__ == "__main__":
    unittest.main()
