# SPDX-License-Identifier: Apache-2.0
"""The policy and row rules in merge requests, comments, totals, checks and blame."""

import unittest

from identity_case import IdentityCase
from server_case import Response
from signing import identities

CANARY = "canary"
SCHEMA = """
node Doc { name: String @key  owner: String?  text: String?  extra: I64? }
edge Cites: Doc -> Doc
"""
RULES = [("admin", ["*"], None), ("restricted", ["*", "branch_review"], None),
         ("agent", ["read"], None), ("agent", ["change"], ["side"]),
         ("reviewer", ["read"], None), ("reviewer", ["branch_review"], ["main"]),
         ("merger", ["read", "branch_merge"], None),
         ("reader", ["read"], None), ("reader", ["branch_review"], ["side"]),
         ("outsider", ["read", "branch_review", "branch_merge"], ["main"])]
ACTORS = {actor for actor, _, _ in RULES}
POLICY = {
    "version": 1,
    "rules": [{"id": f"r{i}", "allow": {"actors": {"actor": actor}, "actions": actions}
               | ({"branches": branches} if branches else {})}
              for i, (actor, actions, branches) in enumerate(RULES)],
    "row_rules_exempt": [{"actor": actor} for actor in ACTORS - {"restricted"}],
    "row_rules": [
        {"actors": {"actor": "restricted"}, "type": "Doc", "where": "row.owner = $actor"}]}


def doc(name: str, owner: str, text: str) -> dict:
    return {"type": "Doc", "id": name,
            "data": {"name": name, "owner": owner, "text": text, "extra": 1}}


class ReviewCase(IdentityCase):
    """The request changes a visible and a hidden row, and hides `taken` and reveals `given`."""

    def initialise(self) -> None:
        self.create(SCHEMA, ())

    def setUp(self) -> None:
        super().setUp()
        self.initialise()
        self.load([doc("open", "restricted", "old"), doc("taken", "restricted", "old"),
                   doc("given", "admin", CANARY), doc(CANARY, "admin", "old")])
        self.braid("branch create side")
        self.head = self.put(
            "side", doc("open", "restricted", "new"), doc("taken", "admin", CANARY),
            doc("given", "restricted", "new"), doc(CANARY, "admin", CANARY),
            {"edge": "Cites", "id": "link", "from": "open", "to": CANARY, "data": {}})
        self.configure(**identities(**{actor: {} for actor in ACTORS}))
        self.serve_identities(policy=POLICY)
        self.ask("admin", "branch/protect", name="main")
        self.ask("agent", "request/open", source="side", title="t")

    def attempt(self, actor: str, path: str, /, **fields: object) -> Response:
        response = self.server.request(*self.command(path, **fields).signed(actor))
        if actor == "restricted" and CANARY not in str(fields):
            self.assertNotIn(CANARY.encode(), response.body)
        return response

    def ask(self, actor: str, path: str, /, **fields: object) -> dict:
        response = self.attempt(actor, path, **fields)
        self.assertEqual(response.status, 200, (actor, path, response.body))
        return response.json()

    def only(self, allowed: str, path: str, /, call: str = "", **fields: object) -> None:
        """All other actors are refused, also through the Cypher procedure `call`."""
        for actor in sorted(ACTORS - set(allowed.split())):
            with self.subTest(f"{actor} {path}"):
                expected = 404 if actor == "outsider" and "request" in fields else 403
                self.assertEqual(self.attempt(actor, path, **fields).status, expected)
                for route in ("query", "mutate") if call else ():
                    answer = self.attempt(actor, route, query=f"CALL braid.request.{call}")
                    self.assertIn(answer.status, (400, 403, 404), answer.body)
        self.ask(allowed.split()[0], path, **fields)


class Policy(ReviewCase):
    def test_each_step_needs_its_action(self) -> None:
        readers = "reader admin restricted agent reviewer merger"
        self.only("admin", "branch/unprotect", name="main")
        self.only("admin", "branch/protect", name="main")
        self.only(readers, "request/show", "show(1)", request=1)
        self.only(readers.replace("restricted", ""), "request/check", "check(1)", request=1)
        self.only(readers, "request/comment", "comment(1, 'c')", request=1, text="c")
        self.only("reader admin", "request/delete-comment", "deleteComment(1, 1)", request=1,
                  comment=1)
        self.only("reviewer agent admin restricted", "request/close", "close(1)", request=1)
        self.only("agent admin restricted", "request/open", "open('side', 'main', {title: 't'})",
                  source="side", title="t")
        for verb in ("reject", "withdraw", "approve", "merge"):
            self.only("merger admin" if verb == "merge" else "reviewer", f"request/{verb}",
                      f"{verb}(2, '{self.head}')", request=2, commit=self.head)
        self.assertEqual(self.ask("reader", "request/show", request=2)["ended_by"], "merger")

    def test_a_merge_needs_the_actions_for_a_deletion_and_a_schema_change(self) -> None:
        self.ask("admin", "branch/protect", name="main", approvals=0)
        self.assertEqual(self.attempt("merger", "request/merge", request=1, commit=self.head,
                                      delete_branch=True).status, 403)
        head = self.ask("admin", "schema/apply", branch="side",
                        schema=SCHEMA + "node More { n: I32 }")["commit"]
        self.only("admin", "request/merge", request=1, commit=head)

    def test_a_request_cannot_be_opened_under_another_name(self) -> None:
        self.ask("admin", "request/close", request=1)
        answer = self.attempt("agent", "request/open", source="side", title="t", **{"as": "reader"})
        self.assertEqual(answer.status, 412)

    def test_an_unreadable_source_conceals_the_request_and_its_protection(self) -> None:
        self.ask("admin", "branch/protect", name="side")
        self.assertEqual(self.ask("outsider", "request/list", state="all")["rows"], [])
        rows = self.ask("outsider", "branch/protections")["rows"]
        self.assertEqual([row["branch"] for row in rows], ["main"])
        for revision in ("side", self.head):
            for call in (f"log('{revision}')", f"diff('main', '{revision}')"):
                answer = self.attempt("outsider", "query", query=f"CALL history.{call}")
                self.assertEqual(answer.status, 403)
            answer = self.attempt("outsider", "blame", node=["Doc", "open"], at=revision)
            self.assertEqual(answer.status, 403)

    def test_dropped_data_counts_only_visible_rows(self) -> None:
        self.ask("admin", "schema/apply", branch="side", schema=SCHEMA.replace("extra: I64?", ""),
                 yes=True)
        for actor, rows in (("admin", 4), ("restricted", 2)):
            dropped = self.ask(actor, "request/show", request=1)["dropped"]
            self.assertEqual([each["rows"] for each in dropped], [rows])


class RowRules(ReviewCase):
    def totals(self, actor: str) -> dict[str, tuple[int, int, int]]:
        return {row.get("type") or row["edge"]: (row["inserted"], row["updated"], row["deleted"])
                for row in self.ask(actor, "request/show", request=1)["changes"]}

    def test_a_restricted_actor_sees_only_its_rows_before_and_after_the_merge(self) -> None:
        for row in ({"node": ["Doc", name]} for name in (CANARY, "taken", "given")):
            self.ask("reviewer", "request/comment", request=1, text=CANARY, **row)
        self.ask("reviewer", "request/comment", request=1, text=CANARY, edge=["Cites", "link"])
        self.ask("reviewer", "request/comment", request=1, text="seen", node=["Doc", "open"])
        for name in ("taken", "absent"):  # the answer does not tell whether a row exists
            self.ask("restricted", "request/comment", request=1, text=name, node=["Doc", name])
        self.ask("admin", "branch/protect", name="main", approvals=0,
                 check=[f"c=MATCH (d:Doc {{owner: '{CANARY}'}}) RETURN d"])
        for stage in ("open", "flushed", "merged"):
            if stage == "flushed":
                self.ask("admin", "optimize")
            if stage == "merged":
                self.ask("admin", "request/merge", request=1, commit=self.head, delete_branch=True)
            with self.subTest(stage):
                self.assertEqual(self.totals("admin"), {"Doc": (0, 4, 0), "Cites": (1, 0, 0)})
                # Each version of a row is hidden while main hides that row.
                self.assertEqual(self.totals("restricted"),
                                 {"Doc": (1, 1, 0) if stage == "merged" else (0, 1, 1)})
                page = self.ask("restricted", "request/show", request=1)
                self.assertNotIn("Cites", str(page))
                self.assertEqual([each["text"] for each in page["comments"]],
                                 ["seen", "taken", "absent"])
                self.check_history("main" if stage == "merged" else "side", page["base"])
        for commit in self.ask("admin", "log", domain="review")["rows"]:
            self.assertIn(self.attempt("restricted", "show", commit=commit["commit"]).status,
                          (200, 403))

    def check_history(self, branch: str, base: str) -> None:
        for text in ("CALL braid.request.comments(1)", "CALL braid.branch.protections()",
                     f"CALL history.diff('{base}', '{self.head}')",
                     "MATCH (d) CALL history.blame(d) YIELD value RETURN value",
                     "MATCH (d) CALL history.changes(d) YIELD before, after RETURN before, after"):
            self.assertIn(CANARY, str(self.ask("admin", "query", query=text, branch=branch)), text)
            self.assertTrue(self.ask("restricted", "query", query=text, branch=branch)["rows"])
        if branch == "main":  # until the merge, main hides this row
            rows = self.ask("restricted", "blame", node=["Doc", "given"], branch=branch)["rows"]
            self.assertNotIn(base, [row["commit"] for row in rows])  # the row was hidden there
        for row in ({"node": ["Doc", "taken"]}, {"edge": ["Cites", "link"]}):
            self.ask("admin", "blame", branch=branch, **row)
            self.assertEqual(self.attempt("restricted", "blame", branch=branch, **row).status, 404)

    def test_stored_origins_do_not_name_the_author_of_a_hidden_version(self) -> None:
        base = self.ask("admin", "request/show", request=1)["base"]
        self.ask("admin", "branch/protect", name="main", approvals=0)
        self.ask("admin", "request/merge", request=1, commit=self.head)
        self.ask("admin", "cleanup", keep=1, yes=True)
        for actor, is_named in ("admin", True), ("restricted", False):
            rows = self.ask(actor, "blame", node=["Doc", "given"])["rows"]
            self.assertEqual(base in [row["commit"] for row in rows], is_named)

    def test_hidden_rows_cannot_make_a_check_pass(self) -> None:
        self.ask("admin", "branch/protect", name="main", approvals=0,
                 check=[f"c=MATCH (d:Doc {{text: '{CANARY}'}}) RETURN d.name"])
        self.assertIn(CANARY, str(self.ask("reader", "request/check", request=1)["checks"]))
        self.assertEqual(self.attempt("restricted", "request/check", request=1).status, 403)
        for actor, status in (("restricted", 403), ("merger", 412)):
            answer = self.attempt(actor, "request/merge", request=1, commit=self.head)
            self.assertEqual(answer.status, status)


class SchemalessRowRules(RowRules):
    def initialise(self) -> None:
        self.graph = self.folder / "g1"
        self.braid("init --schemaless")

    def test_the_key_of_a_hidden_row_names_nothing(self) -> None:
        self.ask("admin", "mutate", branch="side",
                 query="CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.code IS UNIQUE")
        self.ask("admin", "mutate", branch="side",
                 query=f"MATCH (d:Doc {{name: '{CANARY}'}}) SET d.code = 'n' "
                       "CREATE (:Doc {owner: 'admin', code: 'open'})")
        self.ask("admin", "load", branch="side", data=['{"type": "Note", "id": "n", "data": {}}'])
        row = {"node": ["Doc", "n"], "branch": "side"}
        self.assertIn(CANARY, str(self.ask("admin", "blame", **row)))
        for path in ("blame", "log"):
            answer = self.attempt("restricted", path, **row)
            self.assertEqual(answer.status, 404)
            self.assertIn("has the label Note", str(answer.json()))
            self.ask("restricted", path, node=["Doc", "open"], branch="side")
        self.assertEqual(self.attempt("restricted", "request/comment", request=1, text="c",
                                      node=["Doc", "n"]).status, 404)
        self.ask("admin", "mutate", branch="side",
                 query="MATCH (d:Doc {code: 'n'}) DETACH DELETE d")
        self.assertEqual({each["row"]["id"] for each in self.ask("admin", "log", **row)["rows"]},
                         {CANARY})
        self.assertEqual(self.attempt("restricted", "log", **row).status, 404)
        hidden = self.attempt("restricted", "blame", node=["Note", CANARY])
        self.assertEqual((hidden.status, b"Doc" in hidden.body), (404, False))


if __name__ == "__main__":
    unittest.main()
