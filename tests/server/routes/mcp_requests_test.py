# SPDX-License-Identifier: Apache-2.0
"""An agent proposes a change through `braid mcp`, and cannot accept it itself."""

import json
import unittest
from typing import Any

from mcp_tasks_test import COMMAND_LINE
from server_case import ServerCase

POLICY = """version: 1
rules:
  - id: read
    allow: {actors: "*", actions: [read, invoke_query]}
  - id: own
    allow: {actors: "*", actions: [change, branch_create, branch_merge], branches: [$actor/*]}
  - id: review
    allow: {actors: {actor: reviewer}, actions: ["*", branch_review]}
"""
BRANCH = "agent/size"
APPROVE = "CALL braid.request.approve(1, $commit)"


class Requests(ServerCase):
    def setUp(self) -> None:
        super().setUp()
        self.create("node Town { name: String @key  size: I32?  note: String? }", None)
        self.braid("mutate -e", 'insert Town { name: "Ayr" }')
        self.braid("branch protect main --check", "sizes=MATCH (t:Town) WHERE t.size < 0 RETURN t")
        self.actor = "agent"
        self.options = ["--policy", self.write_file("policy.yaml", POLICY)]
        self.tool("branches_create", name=BRANCH)
        self.head = self.write("MATCH (t:Town) SET t.size = 1")
        self.assertEqual(self.tool("request_open", source=BRANCH, title="Size")["request"], 1)

    def call_tool(self, name: str, arguments: dict[str, Any]) -> Any:
        message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                   "params": {"name": name, "arguments": arguments}}
        return json.loads(
            self.braid("mcp --as", self.actor, *self.options, data=json.dumps(message)))

    def tool(self, name: str, /, fails: str | None = None, **arguments: Any) -> Any:
        result = self.call_tool(name, arguments)["result"]
        body, text = result["structuredContent"], result["content"][0]["text"]
        self.assertEqual(body["error"]["code"] if result["isError"] else None, fails, text[:999])
        self.assertLessEqual(len(text.encode()), 96 << 10)
        if fails:
            self.assertNotRegex(text, COMMAND_LINE)
        return body["error"] if fails else body

    def write(self, query: str, **more: Any) -> str:
        return self.tool("mutate", query=query, branch=BRANCH, **more)["commit"]["graph_commit_id"]

    def test_a_failed_check_is_corrected_and_a_reviewer_merges(self) -> None:
        self.write("MATCH (t:Town) SET t.size = -5")
        found = self.tool("request_check", request=1)
        self.assertNotRegex(json.dumps(found), COMMAND_LINE)
        self.assertEqual([row["t"]["size"] for row in found["checks"][0]["rows"]], [-5])
        head = self.write("MATCH (t:Town) SET t.size = 5", purpose="sign")
        blockers = self.tool("request_check", request=1)["blockers"]
        self.assertEqual([each["reason"] for each in blockers], ["approvals"])
        text = "use --yes; braid request show"
        self.tool("request_comment", request=1, text=text, node=["Town", "Ayr"])
        shown = self.tool("request_show", request=1)
        self.assertEqual((shown["author"], shown["comments"][0]["text"]), ("agent", text))
        changes = self.tool("diff", to=shown["commit"], **{"from": shown["base"]})["changes"]
        self.assertEqual([each["id"] for each in changes], ["Ayr"])
        self.actor = "reviewer"
        self.tool("request_approve", request=1, commit=self.head, fails="precondition_failed")
        self.tool("request_approve", request=1, commit=head)
        self.tool("request_merge", request=1, commit=head, delete_branch=True)
        self.actor = "agent"
        size = self.tool("blame", node=["Town", "Ayr"])["rows"][1]
        self.assertEqual([size[name] for name in ("value", "actor", "purpose", "merged_by")],
                         [5, "agent", "sign", "reviewer"])

    def test_a_restricted_agent_neither_approves_nor_merges(self) -> None:
        self.braid("request approve 1 --as reviewer --commit", self.head)
        stored = self.write_file("accept.cypher", f"// @param $commit: String\n{APPROVE}")
        self.options += ["--queries", stored]
        self.actor = "other"
        for step in ("approve", "reject", "merge"):
            self.tool(f"request_{step}", request=1, commit=self.head, fails="denied")
            self.tool("mutate", query=f"CALL braid.request.{step}(1, '{self.head}')",
                      fails="denied")
        self.tool("accept", commit=self.head, fails="denied")
        self.tool("request_close", request=1, fails="denied")
        self.actor = "reviewer"
        self.tool("accept", commit=self.head)
        self.actor = "agent"
        self.tool("request_merge", request=1, commit=self.head, fails="denied")
        self.tool("request_close", request=1)
        self.assertEqual(self.tool("request_list", state="all")["rows"][0]["state"], "closed")

    def test_protection_holds_without_a_policy(self) -> None:
        self.options = []
        for name, arguments in (("mutate", {"query": "CREATE (:Town {name: 'Ely'})"}),
                                ("branches_merge", {"source": BRANCH})):
            refusal = self.tool(name, fails="precondition_failed", **arguments)
            self.assertIn("`request_open`", refusal["details"]["remedy"])
        for name, arguments in (("request_approve", {"request": 1, "commit": self.head}),
                                ("mutate", {"query": APPROVE, "params": {"commit": self.head}})):
            refusal = self.tool(name, fails="precondition_failed", **arguments)
            self.assertEqual(refusal["details"]["reason"], "own_request")
            self.tool(name, fails="bad_request", **arguments, **{"as": "reviewer"})
        self.tool("request_merge", request=1, commit=self.head, fails="precondition_failed")
        for name in ("branches_protect", "branches_unprotect", "fence_clear"):
            self.assertIn("unknown tool", self.call_tool(name, {})["error"]["message"])
        for call in ("branch.unprotect('main')", "branch.protect('main', {approvals: 0})",
                     "broker.purge('mail', {yes: true})"):
            self.tool("mutate", query=f"CALL braid.{call}", fails="denied")
        self.braid("request comment 1 Why? --as reviewer")
        self.tool("mutate", query="CALL braid.request.deleteComment(1, 1)", fails="denied")
        self.options = ["--queries", self.write_file("mark.cypher", "CALL braid.tag.create('v')")]
        self.tool("mark")
        self.assertEqual([row["tag"] for row in self.json("tag list")["rows"]], ["v"])

    def test_a_read_only_session_writes_nothing(self) -> None:
        comment = "CALL braid.request.comment(1, 'x')"
        self.options = ["--read-only", "--queries", self.write_file("note.cypher", comment)]
        before = self.json("audit")
        self.tool("request_comment", request=1, text="x", fails="denied")
        self.tool("note", fails="denied")
        for arguments in ({"name": "note"}, {"query": comment}, {"query": f"PROFILE {comment}"},
                          {"query": comment, "profile": True},
                          {"query": "CALL `braid`.`request`.`close`(1)"},
                          {"query": "CALL { CALL braid.request.close(1) YIELD number "
                                    "RETURN number } RETURN 1"}):
            self.assertTrue(self.call_tool("query", arguments)["result"]["isError"], arguments)
        self.assertTrue(self.tool("request_check", request=1)["checks"][0]["passed"])
        self.assertEqual(self.json("audit"), before)

    def test_a_row_with_another_label_is_not_found(self) -> None:
        self.create("schemaless", [{"type": "Customer", "id": "1", "data": {"name": "Ann"}}])
        for name in ("blame", "projection_lineage"):
            result = self.call_tool(name, {"node": ["Product", "1"]})["result"]
            self.assertTrue(result["isError"])
            self.assertIn("not_found", str(result))

    def test_large_requests_stay_readable(self) -> None:
        self.write("UNWIND range(1, 15) AS n "
                   "CREATE (:Town {name: toString(n), size: -n, note: $note})",
                   params={"note": "x" * 10_000})
        [check] = self.tool("request_check", request=1)["checks"]
        self.assertEqual((len(check["rows"]), check["has_more_rows"]), (4, True))
        text = '€"' * 16_000
        for _ in range(6):
            self.tool("request_comment", request=1, text=text)
        first = self.tool("request_show", request=1)
        second = self.tool("request_show", request=1, page_token=first["next_page_token"])
        self.assertEqual([(each["id"], each["truncated"], text.startswith(each["text"]))
                          for each in first["comments"] + second["comments"]],
                         [(number, True, True) for number in range(1, 7)])


if __name__ == "__main__":
    unittest.main()
