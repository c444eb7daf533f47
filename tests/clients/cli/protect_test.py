# SPDX-License-Identifier: Apache-2.0
"""`braid branch protect` changes only what it names, and counts no self-approval by default."""

import unittest

from graph_case import GraphCase

AGES = "MATCH (p:Person) WHERE p.age < 0 RETURN p.name"
OLD = "MATCH (p:Person) WHERE p.age > 200 RETURN p.name"


class Protect(GraphCase):
    def protect(self, options="", *more):
        """Returns the protection, which the reply and the list must agree on."""
        reply = self.json(f"branch protect main {options}", *more)
        [listed] = self.json("branch protections")["rows"]
        self.assertEqual({name: reply[name] for name in listed}, listed)
        checks = {each["name"]: each["query"] for each in listed["checks"]}
        return listed["approvals"], checks, listed["independent"]

    def test_what_is_not_named_stays(self):
        self.create()
        self.assertEqual(self.protect("--check", f"a={AGES}"), (1, {"a": AGES}, True))
        self.assertEqual(self.protect("--approvals 2"), (2, {"a": AGES}, True))
        self.assertEqual(self.protect("--self-approval --check", f"b={OLD}"),
                         (2, {"a": AGES, "b": OLD}, False))
        self.assertEqual(self.protect("--check", f"a={OLD}"), (2, {"a": OLD, "b": OLD}, False))
        self.assertEqual(self.protect("--drop-check a --independent"), (2, {"b": OLD}, True))
        self.assertEqual(self.protect("--approvals 0"), (0, {"b": OLD}, True))
        self.refused("not_found", "branch protect main --approvals 3 --drop-check a")
        self.refused("bad_request", "branch protect main --drop-check b --check", f"b={AGES}")
        self.refused("usage", "branch protect main --self-approval --independent")
        self.assertEqual(self.protect(), (0, {"b": OLD}, True))

    def test_a_retry_is_replayed_after_the_check_is_gone(self):
        self.create()
        self.protect("--check", f"a={AGES}")
        replays = [self.json("branch protect main --drop-check a --key k")["replayed"]
                   for _ in range(2)]
        self.assertEqual(replays, [False, True])
        self.refused("idempotency_conflict", "branch protect main --self-approval --key k")

    def test_the_author_of_a_commit_approves_only_with_self_approval(self):
        self.create(branches=["draft"])
        self.protect()
        self.braid("mutate --branch draft --as reviewer -e", "CREATE (:Person {name: 'Eve'})")
        self.braid("request open draft --as agent --title Eve")
        decision = f"1 --commit {self.json('request show 1')['commit']} --as reviewer"
        self.refused("precondition_failed", f"request approve {decision}")
        self.protect("--self-approval")
        self.braid(f"request approve {decision}")
        self.protect("--independent")
        self.refused("precondition_failed", f"request merge {decision}")
        self.protect("--self-approval")
        self.braid(f"request merge {decision}")
        self.assertIn("Eve", self.people())


if __name__ == "__main__":
    unittest.main()
