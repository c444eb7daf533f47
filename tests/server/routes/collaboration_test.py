# SPDX-License-Identifier: Apache-2.0
"""The policy and row rules in derived ids, writes to a source, approvals and checks."""

import unittest

from identity_case import ADMIN, IdentityCase
from review_access_test import SCHEMA, ReviewCase
from signing import identities

TEAMS = {"ann": "red", "amy": "red", "bob": "blue"}
POLICY = {
    "version": 1,
    "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
    "row_rules_exempt": [{"actor": "admin"}],
    "row_rules": [{"actors": {"actor": actor}, "type": "Doc", "where": f"row.team = '{team}'"}
                  for actor, team in TEAMS.items()]}


class Tenants(IdentityCase):
    attempt, ask = ReviewCase.attempt, ReviewCase.ask

    def test_callers_share_a_row_only_if_they_have_one_view_of_its_type(self) -> None:
        self.create("node Doc { name: String  team: String }\nnode Tag { name: String }", (), TEAMS)
        self.assertEqual(self.merged_teams(), ["blue", "red", None])

    def test_only_the_rules_of_its_labels_count_in_a_schemaless_graph(self) -> None:
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        for actor in TEAMS:
            self.braid(f"branch create {actor}")
        self.assertEqual(self.merged_teams(), ["blue", "red", None])

    def merged_teams(self) -> list:
        self.configure(**identities(**{actor: {} for actor in [*TEAMS, "admin"]}))
        self.serve_identities(policy=POLICY)
        for actor, team in TEAMS.items():
            self.ask(actor, "mutate", branch=actor, query="MERGE (:Tag {name: 't'}) "
                     f"MERGE (d:Doc {{name: 'plan'}}) SET d.team = '{team}'")
            self.ask("admin", "branch/merge", source=actor)
        found = self.ask("admin", "query", query="MATCH (n) RETURN n.team AS team ORDER BY team")
        return [row.get("team") for row in found["rows"]]


class Sources(ReviewCase):
    def test_only_writers_who_see_all_its_changes_amend_the_source(self) -> None:
        self.only("admin agent", "branch/discard", source="side", node=["Doc", "open"])
        self.only("admin agent", "request/update", request=1)
        self.only("admin agent", "branch/join", source="side")

    def test_an_update_brings_the_schema_of_main_and_of_no_other_branch(self) -> None:
        rule = "CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.extra MERGES BY SUM"
        self.ask("admin", "branch/create", name="other")
        self.ask("admin", "mutate", branch="other", query=rule)
        self.ask("agent", "request/open", source="side", into="other", title="t")
        self.assertEqual(self.attempt("agent", "request/update", request=2).status, 403)
        self.ask("admin", "branch/unprotect", name="main")
        self.ask("admin", "branch/merge", source="other")
        self.assertEqual(len(self.ask("agent", "request/update", request=1)["schema"]), 1)

    def test_a_check_names_the_permission_that_a_merger_lacks(self) -> None:
        head = self.ask("admin", "schema/apply", branch="side", schema=SCHEMA + "node New {}")
        self.ask("reviewer", "request/approve", request=1, commit=head["commit"])
        for actor, reasons in (("merger", ["permission"]), ("agent", []), ("admin", [])):
            found = self.ask(actor, "request/check", request=1)["blockers"]
            self.assertEqual([each["reason"] for each in found], reasons)
        self.only("admin", "request/merge", request=1, commit=head["commit"])

    def test_a_restricted_list_counts_only_visible_rows(self) -> None:
        [row] = self.ask("restricted", "request/list")["rows"]
        self.assertEqual((row["size"], row.get("conflicts"), row.get("ready")), (2, None, None))


class Approvers(IdentityCase):
    attempt, ask = ReviewCase.attempt, ReviewCase.ask

    def begin(self, **identity_file: object) -> None:
        self.create("node Doc { team: String }", (), ["side"])
        self.configure(**identity_file)
        self.serve_identities()
        self.head = self.ask("admin", "mutate", branch="side",
                             query="CREATE (:Doc {team: 'red'})")["commit"]
        self.ask("admin", "branch/protect", name="main")
        self.ask("admin", "request/open", source="side", title="t")

    def assert_approvals(self, count: int) -> None:
        [row] = self.ask("admin", "request/list")["rows"]
        self.assertEqual((row["approvals"], row["ready"]), (count, count > 0))
        if count == 0:
            refusal = self.attempt("admin", "request/merge", request=1, commit=self.head)
            self.assertEqual(refusal.json()["details"]["reason"], "approvals")

    def test_an_approval_follows_the_identity_file(self) -> None:
        self.begin()
        self.ask("other", "request/approve", request=1, commit=self.head)
        for others, count in (({"other": {}}, 0), ({}, 0), ({"other": ADMIN}, 1)):
            self.configure(**identities(admin=ADMIN, **others))
            self.assert_approvals(count)
        self.ask("admin", "request/merge", request=1, commit=self.head)

    def test_an_approval_with_a_jwt_follows_the_policy(self) -> None:
        key = self.node("key", alg="ES256", kid="k")
        self.begin(issuers=[{"issuer": "login", "audience": "a", "claims": {"groups": "roles"},
                             "keys": [key["public"]]}])
        token = self.node("jwt", alg="ES256", key=key["private"], header=None, claims={
            "iss": "login", "aud": "a", "sub": "ada", "roles": ["admins"], "exp": 2 ** 32})
        sent = self.command("request/approve", request=1, commit=self.head)
        self.send(sent._replace(headers=sent.headers | {"Authorization": f"Bearer {token}"}))
        self.assert_approvals(1)
        self.server.stop()
        self.serve_identities(policy={"version": 1, "rules": POLICY["rules"]})
        self.assert_approvals(0)

    def test_a_check_names_a_row_rule_that_the_schema_would_break(self) -> None:
        self.begin()
        self.ask("admin", "schema/apply", branch="side", schema="node Doc {}", yes=True)
        self.server.stop()
        self.serve_identities(policy=POLICY)
        found = self.ask("admin", "request/check", request=1)["blockers"]
        self.assertEqual([each["reason"] for each in found], ["approvals", "schema_policy"])


if __name__ == "__main__":
    unittest.main()
