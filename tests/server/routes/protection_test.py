# SPDX-License-Identifier: Apache-2.0
"""No write changes a protected branch (C28).

Each write is sent while all branches are protected. If it is refused, it is sent again without the
protections, and must then change a branch. The binary lists the routes; each operation of the table
has one (commands_test.py), except those that protection_tools_test.py covers.
"""

import itertools
import json
import pathlib
import sys
import unittest
from collections.abc import Callable, Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "bolt"))
import access_cases
import access_test
from access_cases import Case, doc, step, tool, update, write
from identity_case import IdentityCase
from raw_case import BoltCase
from raw_client import Failure
from server_case import BRAID

REFUSALS = ("the branch is protected", "of 2 required approvals")
# The writing routes that cannot commit to an existing branch. Every other one must be refused.
NO_COMMIT = {
    "branches_create", "operations_optimize", "graphs_create", "graphs_delete",
    *(f"transactions_{name}" for name in (
        "begin", "run", "stage", "changes", "load_file", "command_load", "rollback")),
    *(f"command_{name}" for name in (
        "branch_create", "branch_resolve", "branch_abort", "branch_protect", "branch_unprotect",
        "tag_create", "tag_delete", "optimize", "cleanup", "erase", "fence_clear",
        "projection_advance", "projection_rebuild", "projection_enable", "projection_disable",
        "request_open", "request_comment", "request_delete_comment", "request_approve",
        "request_reject", "request_withdraw", "request_close", "outbox_claim", "outbox_release",
        "outbox_rewind", "outbox_delete", "work_claim", "work_prune", "job_delete",
        "broker_consume"))}
# These need more than one request to reach a commit. See protection_tools_test.py, and for a held
# branch engine/multi_graph/recovery_test.py. For a push, see clients/python/clones_test.py.
ELSEWHERE = {"command_embed", "command_work_step", "cluster_deploy", "multi_graph_recover",
             "command_transaction_settle", "command_branch_join", "clones_exchange"}
MANY = 5000  # rows that are written to data files


def score(value: int) -> str:
    return f"MATCH (d:Doc {{name: 'open'}}) SET d.score = {value}.0"


def many(prefix: str) -> str:
    return f"UNWIND range(1, {MANY}) AS i CREATE (:Doc {{name: '{prefix}' + toString(i)}})"


def in_batches(options: str, name: str) -> str:
    return f"UNWIND [1] AS i CALL (i) {{ CREATE (:Doc {{name: '{name}'}}) }} IN {options}"


CYPHER = [
    score(7), many("c"), in_batches("TRANSACTIONS", "t1"),
    in_batches("2 CONCURRENT TRANSACTIONS", "t2"),
    in_batches("TRANSACTIONS ON ERROR CONTINUE REPORT STATUS AS s RETURN s", "t3"),
    in_batches("TRANSACTIONS ON ERROR RETRY FOR 1000 SECONDS", "t4"),
    "CALL apoc.create.node(['Doc'], {name: 'apoc'})",
    "CREATE INDEX owners FOR (d:Doc) ON (d.owner)", "DROP INDEX owners",
    "CREATE CONSTRAINT scores FOR (d:Doc) REQUIRE d.score IS UNIQUE", "DROP CONSTRAINT scores",
    "CALL braid.branch.merge('edited')", "CALL braid.branch.delete('edited')"]


class Protection(IdentityCase, BoltCase):
    prepare, launch = access_test.Access.prepare, access_test.Access.launch
    request_for, attempt = access_test.Access.request_for, access_test.Access.attempt

    def setUp(self) -> None:
        super().setUp()
        listed = self.run_program([BRAID, "serve", "--print-routes", "--json"]).stdout
        self.routes = {route["name"]: route for route in json.loads(listed)["rows"]}
        self.seen: dict[str, dict] = {}
        self.prepare()

    def administer(self, path: str, /, **fields: object) -> dict:
        return self.send(self.command(path, **fields).signed("admin")).json()

    def heads(self) -> set[tuple[str, str]]:
        return {(row["branch"], row["commit"]) for row in self.administer("branch/list")["rows"]}

    def is_refused(self, attempt: Callable[[], str], commits: bool = True) -> bool:
        """`attempt` returns the text of its answer."""
        before = self.heads()
        for branch, _ in before:
            self.administer("branch/protect", name=branch, approvals=2)
        text = attempt()
        after = self.heads()
        for branch, _ in after:
            self.administer("branch/unprotect", name=branch)
        self.assertLessEqual(before, after, text)
        if not any(refusal in text for refusal in REFUSALS):
            return False
        text = attempt()
        self.assertEqual(not before <= self.heads(), commits, text)
        return True

    def sender(self, *cases: Case) -> Callable[[], str]:
        def attempt() -> str:
            for case in cases:
                status, text = self.attempt(case, self.request_for(case).signed("admin"))
                if status >= 300:
                    self.assertTrue(any(refusal in text for refusal in REFUSALS), text[:500])
                    break
            return text
        return attempt

    def assert_refused(self, *cases: Case) -> None:
        with self.subTest(str(cases)[:300]):
            self.assertTrue(self.is_refused(self.sender(*cases)))

    def with_mutations(self) -> Iterator[Case]:
        """The cases of access_cases.py. Each command that takes a mutation gets one."""
        paths = self.get("/openapi.json")["paths"]
        for number, case in enumerate(access_cases.CASES):
            fields = case.fields
            if case.kind == "write" and case.route.startswith("command_") and "data" not in fields:
                body = paths[self.routes[case.route]["path"]]["post"]["requestBody"]
                if "query" in body["content"]["application/json"]["schema"]["properties"]:
                    fields = fields | {"query": update(f"case {number}")}
            yield case._replace(fields=fields)

    def test_every_writing_route(self) -> None:
        sent, refused = set(), set()
        for case in self.with_mutations():
            if case.kind == "step":
                continue
            if case.kind != "write":
                self.attempt(case, self.request_for(case).signed("admin"))
                continue
            cases = [case]
            if case.route == "command_job_run":  # a refusal fails the job
                cases.insert(0, write("command_job_resume", **case.fields))
            # These are refused before the work that would commit.
            commits = case.route not in ("command_job_submit", "command_embed")
            with self.subTest(case.route):
                sent.add(case.route)
                if self.is_refused(self.sender(*cases), commits):
                    refused.add(case.route)
        self.administer("job/submit", algorithm="kcore", type=["Doc"], write=["score"])
        self.administer("job/submit", external="worker")
        self.administer("job/claim", job=4, lease="1h")
        for cases in ([write("command_job_resume", job=3, run=True)], access_cases.STEPS,
                      [write("command_job_publish", job=4, token=1, query=update("result"))]):
            self.assert_refused(*cases)
            sent.update(case.route for case in cases)
            refused.add(cases[-1].route)
        writing = {name for name, route in self.routes.items() if route["commit_owners"]}
        self.assertEqual(writing - sent, set())
        self.assertEqual(writing - refused - ELSEWHERE, NO_COMMIT)
        self.verify()

    def test_a_join(self) -> None:
        self.administer("schema/apply",
                        schema=access_cases.SCHEMA + "node Twin { name: String @unique }")
        self.administer("branch/create", name="side")
        for branch in ("main", "side"):
            self.administer("mutate", query="CREATE (:Twin {name: 't'})", lang="cypher",
                            branch=branch)
        self.assert_refused(write("command_branch_join", source="side"))

    def test_every_language(self) -> None:
        self.administer("branch/create", name="side")
        self.administer("mutate", query=update("side", "second"), branch="side")
        texts = {
            "cypher": CYPHER,
            "gq": [update("gq"), "branch merge side into main", "branch delete side"],
            "sql": ["INSERT INTO Doc (name) VALUES ('sql')",
                    "UPDATE Doc SET score = 9 WHERE name = 'sql'",
                    "DELETE FROM Doc WHERE name = 'sql'"],
            "graphql": ['mutation { createDoc(input: [{name: "graphql"}]) { name } }'],
            "sparql": ["INSERT DATA { node:Doc:s braid:owner 'o' }", "CLEAR DEFAULT"]}
        for language, statements in texts.items():
            for text in statements:
                self.assert_refused(write("mutate", query=text, lang=language, all=True))

    def test_bolt(self) -> None:
        client = self.connect(token="token-admin")

        def run(text: str, is_explicit: bool) -> str:
            try:
                if is_explicit:
                    client.begin()
                result = client.run(text)
                return str(client.commit() if is_explicit else result)
            except Failure as failure:
                self.assertIn("ClientError", failure.code)  # a driver must not retry it
                client.call("RESET")
                return failure.message

        for text, is_explicit in [*zip(CYPHER, itertools.repeat(False)), (score(8), True),
                                  (many("x"), True), ("CALL braid.branch.delete('merging')", True)]:
            with self.subTest(text):
                self.assertTrue(self.is_refused(lambda t=text, e=is_explicit: run(t, e)))

    def test_bulk_writes_and_transactions(self) -> None:
        rows = "\n".join(json.dumps(doc(f"l{i}")) for i in range(MANY))
        for branch in ("bulk", "worked"):
            self.administer("branch/create", name=branch)
            self.administer("mutate", query=many(branch), branch=branch)
        self.administer("load", data=[json.dumps(doc("named"))], source="docs")
        self.administer("work/submit", queue="q", payload="p", id="a")
        self.administer("work/claim", max_tenant_in_flight=1, lease="1h")
        for case in (write("command_source_set", name="docs", allow="rows"),
                     write("command_source_drop", name="docs"),
                     write("command_load", data=[rows]), write("command_revert", commit="HEAD"),
                     write("command_kv_cas", key="k", new="v", expect_absent=True, query=many("k")),
                     write("command_branch_merge", source="bulk"),
                     write("command_work_finish", id="a", epoch=1, merge="worked"),
                     write("mcp", **tool("load", data=json.dumps(doc("mcp"))))):
            self.assert_refused(case)
        for text in (many("t"), "CALL braid.branch.merge('edited')",
                     "CREATE INDEX FOR (d:Doc) ON (d.owner)"):
            self.assert_refused(step("begin"), step("run", query=text), step("commit"))
        self.assert_refused(*(write("graphql", query=f"mutation {text}") for text in (
            '{ beginTransaction(id: "t") { id } }',
            '@transaction(id: "t") { createDoc(input: [{name: "staged"}]) { name } }',
            '{ commitTransaction(id: "t") { commit } }')))
        overwrite = "\n".join(map(json.dumps, access_cases.ROWS))
        self.assert_refused(write("command_load", data=[overwrite], mode="overwrite", yes=True))
        self.verify()

    def test_a_transaction_cannot_outlast_or_remove_a_protection(self) -> None:
        self.sender(step("begin"), step("run", query=score(1)))()
        self.administer("branch/protect", name="main")
        before = self.heads()
        for name in ("unprotect", "approve", "merge"):
            operation = {"op": f"review.{name}", "branch": "main"}
            case = write("transaction", operations=[operation], query=update("raw"))
            self.send(self.request_for(case).signed("admin"), 400)
        self.assertIn(REFUSALS[0], self.sender(step("commit"))())
        self.assertEqual(self.heads(), before)

    def test_a_protected_branch_can_be_forked_and_merged_but_not_deleted(self) -> None:
        self.administer("branch/protect", name="edited")
        rows = "\n".join(json.dumps(doc(f"l{i}")) for i in range(MANY))
        loaded = self.administer("load", data=[rows], branch="fork", **{"from": "edited"})
        self.assertEqual(loaded["nodes_inserted"], MANY)
        for _ in ("ahead", "merged already"):
            before = self.heads()
            merge = write("command_branch_merge", source="edited", delete_branch=True)
            self.assertIn(REFUSALS[0], self.sender(merge)())
            self.assertEqual(self.heads(), before)
            self.administer("branch/merge", source="edited")


if __name__ == "__main__":
    unittest.main()
