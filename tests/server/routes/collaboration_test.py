# SPDX-License-Identifier: Apache-2.0
"""The policy and row rules in derived ids, `request update` and `branch discard`."""

import unittest

from identity_case import IdentityCase
from review_access_test import ReviewCase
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
        self.configure(**identities(**{actor: {} for actor in [*TEAMS, "admin"]}))
        self.serve_identities(policy=POLICY)
        for actor, team in TEAMS.items():
            self.ask(actor, "mutate", branch=actor, query="MERGE (:Tag {name: 't'}) "
                     f"MERGE (d:Doc {{name: 'plan'}}) SET d.team = '{team}'")
            self.ask("admin", "branch/merge", source=actor)
        found = self.ask("admin", "query", query="MATCH (n) RETURN n.team AS team ORDER BY team")
        self.assertEqual([row.get("team") for row in found["rows"]], ["blue", "red", None])


class Sources(ReviewCase):
    def test_only_unrestricted_writers_of_the_source_change_it(self) -> None:
        self.only("admin agent", "branch/discard", source="side", node=["Doc", "open"])
        self.only("admin agent", "request/update", request=1)

    def test_an_update_brings_the_schema_of_main_and_of_no_other_branch(self) -> None:
        rule = "CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.extra MERGES BY SUM"
        self.ask("admin", "branch/create", name="other")
        self.ask("admin", "mutate", branch="other", query=rule)
        self.ask("agent", "request/open", source="side", into="other", title="t")
        self.assertEqual(self.attempt("agent", "request/update", request=2).status, 403)
        self.ask("admin", "branch/unprotect", name="main")
        self.ask("admin", "branch/merge", source="other")
        self.assertEqual(len(self.ask("agent", "request/update", request=1)["schema"]), 1)


if __name__ == "__main__":
    unittest.main()
