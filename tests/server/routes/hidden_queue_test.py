# SPDX-License-Identifier: Apache-2.0
"""No condition of a merge queue passes a merge that reaches a hidden row or may reveal one."""

import unittest

from hidden_case import KEY, HiddenCase

ANYTHING = "any=MATCH (n) WHERE false RETURN n"
PLAN = "CREATE (:Doc:Shared {name: 'plan', text: 'plan'})"
HIDE = "MATCH (d:Doc {name: 'plan'}) REMOVE d:Shared"


class Queue(HiddenCase):
    number = 0

    def protect(self):
        self.run_as("lead", "branch protect", "main", "--merge-if", ANYTHING)

    def submit(self, actor, branch):
        self.run_as(actor, "request open", branch, "--title", branch)
        self.number += 1
        return self.outcome(self.number)

    def test_a_new_row_with_the_key_of_a_hidden_one_does_not_show_it(self):
        self.start("row:Shared", KEY)
        self.write("ann", PLAN)
        self.write("lead", HIDE)
        self.protect()
        self.draft("bob", "draft", "CREATE (:Doc:Shared {name: 'plan'})")
        self.assertEqual(self.submit("bob", "draft"), "merged")
        self.assertEqual((self.texts("bob"), self.texts("lead")), ([None], ["plan", None]))

    def test_a_merge_does_not_mix_new_rows_with_one_key_and_other_readers(self):
        self.start("row.shared = true",
                   schema="node Doc { name: String @key  shared: Bool?  text: String? }")
        self.draft("lead", "secret", "CREATE (:Doc {name: 'plan', text: 'secret'})")
        self.draft("lead", "alike", "CREATE (:Doc {name: 'plan', shared: true, text: 'open'})")
        self.write("ann", "CREATE (:Doc {name: 'plan', shared: true})")
        self.run_as("lead", "branch merge", "secret", status=4)
        self.run_as("lead", "branch merge", "secret", "--strategy", "ours")
        self.assertEqual(self.texts("bob"), [None])
        self.run_as("lead", "branch merge", "alike")
        self.assertEqual(self.texts("bob"), ["open"])

    def test_work_at_a_row_that_was_hidden_meanwhile_needs_an_approval(self):
        self.start("row:Shared", PLAN)
        self.draft("ann", "edge", "MATCH (d:Doc) CREATE (:Note)-[:On]->(d)")
        self.draft("ann", "for-lead", "MATCH (d:Doc) CREATE (d)-[:By]->(:Note)")
        self.draft("ann", "apart", "CREATE (:Doc:Shared {text: 'new'})")
        self.draft("lead", "exempt", "MATCH (d:Doc) CREATE (d)-[:Of]->(:Note)")
        self.write("lead", HIDE)
        self.protect()
        self.assertEqual([self.submit("ann", "edge"), self.submit("lead", "for-lead"),
                          self.submit("ann", "apart"), self.submit("lead", "exempt")],
                         ["approvals", "approvals", "merged", "merged"])
        head = self.run_as("lead", "request show", "1").split("commit:")[1].split()[0]
        self.run_as("lead", "request approve", "1", "--commit", head)
        self.assertEqual(self.outcome(1), "merged")

    def test_a_change_to_what_any_rule_reads_needs_an_approval(self):
        self.start({"ann": "true", "bob": "row.published OR row:Open"},
                   "CREATE (:Doc {text: 'draft'}), (:Doc:Open {text: 'open'}), (:Memo)")
        self.protect()
        draft = "MATCH (d:Doc {text: 'draft'}) "
        for at, (actor, text, outcome) in enumerate([
                ("ann", draft + "SET d.published = true", "approvals"),
                ("lead", draft + "SET d.published = true", "approvals"),
                ("ann", draft + "SET d:Open", "approvals"),
                ("ann", draft + "REMOVE d:Doc", "approvals"),
                ("lead", "MATCH (m:Memo) SET m:Doc", "approvals"),
                ("ann", draft + "SET d.pages = 3, d:Long", "merged"),
                ("ann", "MATCH (m:Memo) SET m.published = true", "merged"),
                ("ann", "CREATE (:Doc {text: 'new', published: true})", "merged")]):
            self.draft(actor, f"b{at}", text)
            self.assertEqual(self.submit(actor, f"b{at}"), outcome, text)
        self.assertEqual(self.texts("bob"), ["new", "open"])

    def test_a_fork_from_the_past_does_not_bring_a_withheld_row(self):
        self.start("row:Shared", "CREATE (:Memo)")
        self.draft("lead", "theirs", PLAN)
        self.write("lead", HIDE, "theirs")
        self.protect()
        self.run_as("ann", "branch create", "past", "--from", "theirs~1")
        self.assertEqual((self.submit("ann", "past"), self.texts("ann")), ("approvals", []))

    def test_only_a_process_with_the_policy_decides_for_a_restricted_author(self):
        self.start("row:Shared", PLAN)
        self.draft("ann", "edge", "MATCH (d:Doc) CREATE (:Note)-[:On]->(d)")
        self.draft("ann", "apart", "CREATE (:Doc:Shared {text: 'new'})")
        self.draft("lead", "exempt", "CREATE (:Memo)")
        self.write("lead", HIDE)
        self.draft("lead", "reveal", "MATCH (d:Doc) SET d:Shared")
        for name, actor in {"edge": "ann", "apart": "ann", "exempt": "lead",
                            "reveal": "lead"}.items():
            self.assertEqual(self.submit(actor, name), "open")
        self.server.stop()
        self.local("branch protect", "main", "--merge-if", ANYTHING)
        self.assertEqual(["state: merged" in self.local("request show", n) for n in "1234"],
                         [False, False, True, False])
        self.launch()
        self.wait_until(lambda: self.outcome(2) == "merged")
        self.assertEqual([self.outcome(1), self.outcome(4)], ["approvals"] * 2)

    def test_a_large_merge_is_judged_like_a_small_one(self):
        self.start("row:Shared", PLAN)
        many = "UNWIND range(1, 5000) AS n CREATE (:Note {n: n})"
        for name in "edge", "apart":
            self.draft("ann", name, many)
        self.write("ann", "MATCH (d:Doc) CREATE (:Note)-[:On]->(d)", "edge")
        self.write("lead", HIDE)
        self.protect()
        self.assertEqual([self.submit("ann", name) for name in ("edge", "apart")],
                         ["approvals", "merged"])


if __name__ == "__main__":
    unittest.main()
