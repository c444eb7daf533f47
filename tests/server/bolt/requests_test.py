# SPDX-License-Identifier: Apache-2.0
"""Merge requests and pinned merges through Neo4j's Python driver."""

import unittest

from driver_case import DriverCase, neo4j, rows, scalar

POLICY = """version: 1
rules:
  - id: read
    allow: {actors: "*", actions: [read]}
  - id: own
    allow: {actors: {actor: agent}, actions: ["*"], branches: [draft]}
  - id: review
    allow: {actors: {actor: reviewer}, actions: ["*", branch_review]}
"""
CHECK = "MATCH (t:Town) WHERE t.size < 0 RETURN t, t.size AS size"
OPEN = "CALL braid.request.open('draft', {title: 'Towns'}) YIELD number"
APPROVE = "CALL braid.request.approve(1, $head, 'fine')"
MERGE = "CALL braid.request.merge(1, $head, {deleteSource: true}) YIELD commit"
REFUSED = "ClientError.Transaction.TransactionValidationFailed"
FORBIDDEN = "ClientError.Security.Forbidden"


class Requests(DriverCase):
    def setUp(self) -> None:
        super().setUp()
        self.create_shop()
        self.braid("branch create draft")
        self.serve("--identities", self.write_identities(agent={}, reviewer={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.driver = self.new_driver(auth=("reviewer", "token-reviewer"))
        self.reviewer = self.new_session()
        self.agent = self.new_session("shop/draft", self.new_driver(auth=("agent", "token-agent")))

    def write(self, size: int) -> str:
        rows(self.agent, "MERGE (t:Town) SET t.size = $size, t.since = date()", size=size)
        return dict(rows(self.agent, "CALL braid.branch.list() YIELD branch, commit"))["draft"]

    def test_the_operations_of_the_table_have_its_permissions(self) -> None:
        head = self.write(1)
        for call in ("tag.create('v1', {at: 'draft'})", "cherryPick('draft', {branch: 'main'})",
                     "revert('main', {branch: 'main'})", "branch.protect('main', {approvals: 2})"):
            self.assert_fails(FORBIDDEN, rows, self.agent, f"CALL braid.{call}")
            self.driver.execute_query(f"CALL braid.{call}")
        self.assert_fails(FORBIDDEN, rows, self.agent, "CALL braid.branch.unprotect('main')")
        self.assertEqual(rows(self.agent, "CALL braid.branch.protections()"),
                         [["main", 2, [], True, []]])
        [[tag]] = self.driver.execute_query("CALL braid.tag.list()").records
        self.assertEqual((tag["tag"], tag["commit"]), ("v1", head))
        self.assertEqual(scalar(self.agent, "CALL braid.revert('HEAD')")["nodes_deleted"], 1)
        self.assertIn("change", scalar(self.agent, "CALL braid.access()")["actions"])

    def test_a_review_from_the_request_to_blame(self) -> None:
        self.braid("branch protect main --check", f"sizes={CHECK}")
        self.assertEqual(rows(self.agent, "CALL braid.branch.protections()"),
                         [["main", 1, [{"name": "sizes", "query": CHECK}], True, []]])
        self.assert_fails(REFUSED, self.driver.execute_query, "CREATE ()")
        first = self.write(-1)
        self.assertEqual(scalar(self.agent, OPEN), 1)
        self.driver.execute_query(APPROVE, head=first)
        found = self.agent.run("CALL braid.request.check(1)").single()
        self.assertEqual((found["ready"], found["checks"][0]["rows"][0]["size"]), (False, -1))
        self.assert_fails(REFUSED, self.driver.execute_query, MERGE, head=first)
        second = self.write(1)
        shown = self.agent.run("CALL braid.request.show(1)").single()
        self.assertEqual([shown["author"], shown["sourceCommit"], shown["reviews"][0]["counts"],
                          shown["changes"][0]["inserted"]], ["agent", second, False, 1])
        self.assert_fails(REFUSED, rows, self.reviewer, MERGE, head=second)
        self.assert_fails(REFUSED, rows, self.reviewer,
                          "CALL braid.request.approve(1, $head, null, $base)", head=second,
                          base=first)
        rows(self.reviewer, APPROVE, head=second)
        for text in (APPROVE, MERGE):
            self.assert_fails(FORBIDDEN, rows, self.agent, text, head=second)
            self.assert_fails(FORBIDDEN, self.agent.execute_write, rows, text, head=second)
        commit = scalar(self.reviewer, MERGE, head=second)
        self.assertEqual(scalar(self.reviewer, "CALL braid.request.show(1) YIELD mergeCommit"),
                         commit)
        self.assertIn(["size", "agent", "reviewer"], rows(
            self.reviewer, "MATCH (t) CALL history.blame(t) YIELD property, actor, merged_by "
                           "RETURN property, actor, merged_by"))

    def test_open_transactions_return_the_numbers_of_their_requests(self) -> None:
        for name in "abc":
            rows(self.reviewer, "CALL braid.branch.create($name)", name=name)
        first, second, undone = (self.new_session().begin_transaction() for _ in range(3))
        self.assertEqual([scalar(each, OPEN.replace("draft", name))
                          for each, name in ((first, "a"), (second, "b"), (undone, "c"))],
                         [1, 2, 3])
        undone.rollback()
        self.assertEqual(scalar(self.agent, OPEN), 3)
        second.commit()
        first.commit()
        self.assertEqual(rows(self.agent, "CALL braid.request.list() YIELD number, source"),
                         [[3, "draft"], [2, "b"], [1, "a"]])

    def test_a_change_of_the_schema_is_shown(self) -> None:
        rows(self.agent, "CREATE CONSTRAINT one FOR (t:Town) REQUIRE t.name IS UNIQUE")
        rows(self.agent, OPEN)
        for name in ("show", "check"):
            found = self.agent.run(f"CALL braid.request.{name}(1)").single()
            self.assertEqual((found["changes"], [each["type"] for each in found["schema"]]),
                             ([], ["Town"]))

    def test_comments_and_verdicts(self) -> None:
        head = self.write(1)
        rows(self.agent, OPEN)
        comment = neo4j.Query("CALL braid.request.comment(1, 'why', {type: 'Town', id: 'a'}) "
                              "YIELD number, comment",
                              metadata={"idempotency_key": "once"})
        self.assertEqual([rows(self.agent, comment) for _ in range(2)], [[[1, 1]]] * 2)
        rows(self.reviewer, "CALL braid.request.reject(1, $head, 'no')", head=head)
        self.assert_fails(REFUSED, rows, self.reviewer, MERGE, head=head)
        rows(self.reviewer, "CALL braid.request.withdraw(1, $head)", head=head)
        self.assert_fails(FORBIDDEN, rows, self.agent, "CALL braid.request.deleteComment(1, 2)")
        rows(self.reviewer, "CALL braid.request.deleteComment(1, 2)")
        self.assertEqual(
            rows(self.agent, "CALL braid.request.comments(1) YIELD actor, kind, text, row"),
            [["agent", "comment", "why", {"type": "Town", "id": "a"}],
             ["reviewer", "reject", "", None], ["reviewer", "withdraw", "", None]])
        self.agent.execute_write(rows, "CALL braid.request.close(1)")
        self.assertEqual(scalar(self.agent, "CALL braid.request.list('all') YIELD state"), "closed")

    def test_only_a_committed_write_opens_a_request(self) -> None:
        head = self.write(1)
        with self.agent.begin_transaction() as transaction:
            self.assertEqual(scalar(transaction, OPEN), 1)
            transaction.rollback()
        rows(self.agent, f"EXPLAIN {OPEN}")
        self.assert_fails("ClientError.Statement.AccessMode", self.agent.execute_read, rows, OPEN)
        self.assert_fails("ClientError", rows, self.new_session(f"shop@{head}"), OPEN)
        for text in (f"{OPEN} RETURN 1 / 0", "CALL braid.request.open('draft')",
                     neo4j.Query(OPEN, metadata={"if_commit": head}),
                     "CALL braid.request.open('draft', {title: 1})", "CALL braid.request.show(-1)",
                     "CALL braid.request.close(null)", "CALL braid.request.list('')",
                     "CALL braid.request.merge(1, 'draft')", "CALL braid.request.merge(1, null)"):
            self.assert_fails("ClientError.Statement", rows, self.agent, text)
        self.assertEqual(rows(self.agent, "CALL braid.request.list('all')"), [])

    def test_a_pinned_merge_is_not_retried(self) -> None:
        pinned = "CALL braid.branch.merge('draft', {ifSource: $head})"
        first = self.write(1)
        transaction = self.reviewer.begin_transaction()
        rows(transaction, pinned, head=first)
        second = self.write(2)
        self.assert_fails(REFUSED, transaction.commit)
        self.assert_fails(REFUSED, rows, self.reviewer, pinned, head=first)
        self.assert_fails(REFUSED, self.driver.execute_query, pinned, head=first)
        self.assertEqual(self.node_count(), 0)
        self.driver.execute_query(pinned, head=second)
        self.assertEqual(self.node_count(), 1)


if __name__ == "__main__":
    unittest.main()
