# SPDX-License-Identifier: Apache-2.0
"""history.* in transactions, under a policy and under row rules."""

import unittest

from raw_case import BoltCase
from raw_client import Failure

POLICY = """version: 1
groups: {staff: []}
rules:
  - id: main
    allow: {actors: "*", actions: [read], branches: [main]}
  - id: writers
    allow: {actors: {group: staff}, actions: ["*"]}
row_rules_exempt: [{group: staff}]
row_rules:
  - {id: young, actors: {actor: guest}, type: Person, where: "row.age < 35"}
"""
BOB = "MATCH (x:Person {name: 'Bob'}) "
EDGE = "MATCH ()-[x:Knows {since: 1}]->() "
BLAME = "CALL history.blame(x) YIELD actor, merged_by RETURN DISTINCT actor, merged_by"
AGES = BOB + "CALL history.changes(x) YIELD property, before, after WHERE property = 'age' " \
             "RETURN before, after"


class History(BoltCase):
    def setUp(self):
        super().setUp()
        self.create(branches=["side"])
        staff = {"groups": ["staff"]}
        self.serve("--identities", self.write_identities(agent=staff, reviewer=staff, guest={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.agent, self.reviewer, self.guest = (
            self.connect(token=f"token-{name}") for name in ("agent", "reviewer", "guest"))

    def blame_over_http(self, name):
        return self.request("POST", "commands/blame", {"node": ["Person", name]}, {},
                            "token-guest").json()

    def test_a_transaction_reads_the_history_of_its_snapshot_until_it_writes(self):
        self.agent.begin()
        self.assertEqual(self.agent.run(AGES).rows, [[None, 40]])
        self.reviewer.run(BOB + "SET x.age = 41")
        self.assertEqual(self.agent.run(AGES).rows, [[None, 40]])
        self.assertEqual(len(self.agent.run("CALL history.log('main')").rows), 1)
        self.agent.commit()
        self.agent.begin()
        self.agent.run(BOB + "SET x.age = 42")
        with self.assertRaisesRegex(Failure, "history procedure"):
            self.agent.run(AGES)

    def test_each_revision_is_authorised(self):
        self.agent.run(BOB + "SET x.age = 1", db="g1/side")
        commit = self.agent.run("CALL history.log('side')").rows[0][0]
        for call in "log($r)", "log('main', {since: $r})", "diff($r)", "diff('main', $r)":
            for revision in "side", "side~", commit, "absent":
                body = {"query": f"CALL history.{call}", "params": {"r": revision}}
                answer = self.request("POST", "query", body, {}, "token-guest").json()
                self.assertEqual(answer.get("code"), "denied", body)

    def test_hidden_versions_show_neither_values_nor_authors(self):
        self.reviewer.run(BOB + "MATCH (a:Person {name: 'Alice'}) SET x.city = 'Oslo' "
                          "CREATE (a)-[:Knows {since: 1}]->(x)", db="g1/side")
        self.assertEqual(self.blame_over_http("Bob")["code"], "not_found")
        self.agent.run(BOB + "SET x.age = 20", db="g1/side")
        self.reviewer.run("CALL braid.branch.merge('side')")
        self.assertEqual(self.agent.run(EDGE + BLAME).rows, [["reviewer", "reviewer"]])
        for match in BOB, EDGE:
            self.assertEqual(self.guest.run(match + BLAME).rows, [["agent", "reviewer"]])
        self.assertEqual({row["actor"] for row in self.blame_over_http("Bob")["rows"]}, {"agent"})
        self.assertEqual(self.guest.run(AGES).rows, [[None, 20]])
        self.assertEqual(self.guest.run("CALL history.diff('HEAD~') YIELD kind, before "
                                        "RETURN DISTINCT kind, before").rows, [["inserted", None]])


if __name__ == "__main__":
    unittest.main()
