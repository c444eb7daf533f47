# SPDX-License-Identifier: Apache-2.0
"""An agent does whole tasks with tools alone."""

import json
import re
import unittest

from server_case import ServerCase

SCHEMA = "node Town { name: String @key  size: I32? }"
COMMAND_LINE = re.compile(r"(?<![\w-])(--[a-z]|-e\b)|\bbraid [a-z]|standard input|FILE")


class Tasks(ServerCase):
    target, token = "/mcp", None

    def setUp(self):
        super().setUp()
        self.create(SCHEMA, None)
        self.braid("mutate -e", 'insert Town { name: "Ayr" }')

    def rpc(self, method, **params):
        message = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        return self.post(self.target, message, token=self.token)["result"]

    def tools(self):
        return {tool["name"]: tool for tool in self.rpc("tools/list")["tools"]}

    def tool(self, tool, /, fails=None, **arguments):
        result = self.rpc("tools/call", name=tool, arguments=arguments)
        body = result["structuredContent"]
        self.assertEqual(body["error"]["code"] if result["isError"] else None, fails, body)
        if fails:
            self.assertNotRegex(json.dumps(body), COMMAND_LINE)
        return body["error"] if fails else body

    def cypher(self, text, **more):
        return self.tool("mutate", lang="cypher", query=text, **more)

    def sizes(self):
        rows = self.tool("query", query="MATCH (t:Town) RETURN t.name, t.size")["rows"]
        return {row["t.name"]: row.get("t.size") for row in rows}

    def pages(self, tool, member, **arguments):
        found = [self.tool(tool, **arguments)]
        while token := found[-1].get("next_page_token"):
            self.assertLess(len(found), 1000)
            found.append(self.tool(tool, page_token=token, **arguments))
        self.assertGreater(len(found), 1)
        for page in found:
            self.assertLessEqual(len(json.dumps(page, separators=(",", ":"))), 96 << 10)
        return [entry for page in found for entry in page[member]]

    def begin_merge(self):
        self.tool("branches_create", name="draft")
        self.cypher("MATCH (t:Town) SET t.size = 1", branch="draft")
        self.cypher("MATCH (t:Town) SET t.size = 2")
        self.tool("branches_merge", source="draft", strategy="manual", fails="merge_conflicts")

    def test_a_table_is_refreshed_and_a_doubt_is_accepted(self):
        self.serve()
        towns = {"type": "Town", "mode": "refresh", "source": "towns"}
        self.tool("load", data="name,size\nBath,1\nCork,2\n", **towns)
        self.cypher("MATCH (t:Town {name: 'Cork'}) SET t.size = 3")
        newer = {"data": "name,size\nBath,5\nCork,4\n", **towns}
        self.tool("load", **newer, fails="merge_conflicts")
        self.assertEqual(self.tool("load", **newer, strategy="ours")["outcome"], "merged")
        self.assertEqual(self.sizes(), {"Ayr": None, "Bath": 5, "Cork": 3})
        without = {"data": "name\nBath\nCork\n", "strategy": "theirs", **towns}
        doubt = self.tool("load", **without, fails="precondition_failed")
        self.tool("load", **without, accept=doubt["details"]["accept"])
        self.assertEqual(set(self.sizes().values()), {None})
        self.assertEqual([row["name"] for row in self.tool("source_list")["rows"]], ["towns"])

    def test_the_list_suits_model_providers(self):
        self.serve()
        tools = self.tools()
        self.assertLess(len(tools), 65)
        self.assertNotRegex(json.dumps(tools), COMMAND_LINE)
        for name, tool in tools.items():
            fields = tool["inputSchema"]["properties"]
            self.assertEqual("purpose" in fields, not tool["annotations"]["readOnlyHint"], name)
            self.tool(name, no_such_argument=1, fails="bad_request")
        self.assertEqual(tools["schema_apply"]["inputSchema"]["properties"]["schema"]["type"],
                         "string")
        self.assertEqual({name for name, tool in tools.items()
                          if not any(tool["annotations"][hint]
                                     for hint in ("readOnlyHint", "destructiveHint"))},
                         {"branches_create", "tag_create", "work_claim", "request_open",
                          "request_comment"})

    def test_read_only_hides_and_refuses_every_write(self):
        self.serve()
        writes = {name for name, tool in self.tools().items()
                  if not tool["annotations"]["readOnlyHint"]}
        self.assertLessEqual({"revert", "schema_apply", "branches_abort", "kv_put"}, writes)
        self.target = "/mcp?read_only=true"
        self.assertEqual(writes & set(self.tools()), set())
        for name in writes:
            self.tool(name, fails="denied")

    def test_resolve_with_null_or_a_value(self):
        self.serve()
        self.begin_merge()
        [conflict] = [each["conflict"] for each in self.tool("branches_conflicts")["conflicts"]]
        refused = self.tool("branches_resolve", conflict=conflict, fails="bad_request")
        self.assertEqual(refused["error"], "specify one of `ours`, `theirs`, `both` and `value`")
        for choice in {"value": 7}, {"ours": True, "value": None}, {"value": None}:
            resolved = self.tool("branches_resolve", conflict=conflict, **choice)
            self.assertEqual(resolved["unresolved"], 0)
        self.tool("branches_merge", source="draft")
        self.assertEqual(self.sizes(), {"Ayr": None})

    def test_abort_frees_the_target(self):
        self.serve()
        self.begin_merge()
        self.tool("branches_create", name="next")
        self.cypher("CREATE (:Town {name: 'Bath'})", branch="next")
        self.tool("branches_delete", name="draft")
        blocked = self.rpc("tools/call", name="branches_merge", arguments={"source": "next"})
        self.assertIn("`branches_abort`", blocked["content"][0]["text"])
        self.tool("branches_abort", purpose="rejected", idempotency_key="k")
        self.tool("branches_merge", source="next")
        self.assertEqual(self.sizes(), {"Ayr": 2, "Bath": None})

    def test_a_schema_change_that_drops_data_needs_confirmation(self):
        self.serve()
        self.cypher("MATCH (t:Town) SET t.size = 2")
        narrow = "node Town { name: String @key }"
        self.assertEqual(self.tool("schema_plan", schema=narrow)["dropped_data"], ["Town.size"])
        refused = self.tool("schema_apply", schema=narrow, fails="confirmation_required")
        self.assertIn("`yes`", refused["details"]["remedy"])
        self.tool("schema_apply", schema=narrow, yes=True)
        self.assertNotIn("size", self.tool("schema")["schema_source"])

    def test_a_return_is_previewed_and_then_requested(self):
        self.serve()
        self.cypher("CREATE (:Town {name: 'Bath'})")
        plan = self.tool("revert", to="HEAD~1", dry_run=True)
        self.assertEqual((plan["changes"][0]["deleted"], plan["built_on"]["commits"]), (1, []))
        opened = self.tool("revert", to="HEAD~1", request=True)
        self.assertEqual(self.tool("request_show", request=opened["request"])["source"],
                         opened["branch"])
        self.assertIn("Bath", self.sizes())

    def test_each_write_records_its_purpose(self):
        self.serve("--queries", self.write_file(
            "q.gq", "query add($name: String) { insert Town { name: $name } }"))
        self.tool("branches_create", name="b", purpose="1")
        self.cypher("CREATE (:Town {name: 'Bath'})", branch="b", purpose="2")
        self.tool("cherry_pick", commit="b", purpose="3")
        self.tool("revert", commit="main", purpose="4")
        self.tool("add", name="Cork", purpose="5")
        self.tool("load", data='{"type":"Town","data":{"name":"Deal"}}', purpose="6 é\nand more")
        self.tool("tag_create", name="v1", purpose="7")
        self.tool("kv_put", key="k", value="v", purpose="8")
        self.tool("branches_delete", name="b", purpose="9")
        self.assertEqual(set(self.sizes()), {"Ayr", "Cork", "Deal"})
        self.server.stop()
        self.assertEqual([row["purpose"] for row in self.json("projection audit")["rows"]][-9:],
                         [*"12345", "6 é\nand more", *"789"])

    def test_errors_name_arguments_and_keep_the_text_of_users(self):
        self.serve()
        for tool, arguments, expected in [
            ("work_submit", {}, "specify `queue` and `payload`, or `items`"),
            ("work_show", {"id": ""}, "`id`: must not be empty"),
            ("work_cancel", {"id": "a", "lang": "gq"},
             "`lang` applies to a graph mutation: add `query`"),
            ("projection_lineage", {}, "name a row with `node` or `edge`"),
            ("kv_cas", {"key": "k", "new": "v"},
             "specify one of `expect`, `expect_file` and `expect_absent`")]:
            self.assertEqual(self.tool(tool, fails="bad_request", **arguments)["error"], expected)
        result = self.rpc("tools/call", name="work_renew",
                          arguments={"id": "a", "epoch": 1, "lease": "a --yes; b"})
        self.assertIn('`lease`: "a --yes; b" is not', result["structuredContent"]["error"]["error"])
        self.tool("tag_create", name="v1")
        result = self.rpc("tools/call", name="mutate",
                          arguments={"branch": "v1", "query": 'insert Town { name: "B" }'})
        self.assertTrue(result["isError"])
        self.assertNotRegex(result["content"][0]["text"], COMMAND_LINE)

    def test_a_stored_query_with_the_name_of_a_tool_gets_a_prefix(self):
        self.serve("--queries", self.write_file(
            "q.gq", "query tag_list() { match { $t: Town } return { $t.name } }"))
        self.assertLessEqual({"tag_list", "stored_tag_list"}, set(self.tools()))
        self.assertEqual(self.tool("stored_tag_list")["rows"], [{"t.name": "Ayr"}])
        self.assertEqual(self.tool("tag_list")["rows"], [])

    def test_pages_go_past_a_row_that_fits_no_result(self):
        self.create("node Note { k: String @key  text: String }", None)
        self.serve()
        self.tool("branches_create", name="draft")
        for key, size in ("a", 1), ("b", 120_000), ("c", 90_000):
            self.cypher("CREATE (:Note {k: $k, text: $text})", branch="draft",
                        params={"k": key, "text": "t" * size})
        changes = self.pages("diff", "changes", **{"from": "main", "to": "draft"})
        self.assertEqual([(one["id"], one.get("truncated"), bool(one["after"])) for one in changes],
                         [("a", None, True), ("b", True, False), ("c", None, True)])

    def test_a_conflict_without_a_schema_keeps_its_types(self):
        self.create("schemaless", None)
        self.serve()
        self.cypher("CREATE (:Town)")
        self.tool("branches_create", name="draft")
        self.cypher("MATCH (t) SET t.day = date('2020-01-01')", branch="draft")
        self.cypher("MATCH (t) SET t.day = '2020-01-01'")
        self.tool("branches_merge", source="draft", strategy="manual", fails="merge_conflicts")
        [one] = self.tool("branches_conflicts", typed_values=True)["conflicts"]
        self.assertEqual((one["ours"], one["theirs"]), ("2020-01-01", {"$date": "2020-01-01"}))
        self.tool("branches_resolve", conflict=one["conflict"], value=one["theirs"],
                  typed_values=True)
        self.tool("branches_merge", source="draft")
        self.assertEqual(self.tool("query", query="MATCH (t) RETURN t.day.year AS y")["rows"],
                         [{"y": 2020}])

    def test_default_pages_fit_and_continue(self):
        self.serve()
        ids = [f"item-{number:04}" for number in range(300)]
        self.tool("work_submit", queue="q",
                  items="\n".join(json.dumps({"id": each, "payload": "p" * 400}) for each in ids))
        self.assertEqual([row["id"] for row in self.pages("work_list", "rows")], ids)
        self.assertEqual([row["id"] for row in self.pages("work_list", "rows", limit=100)], ids)
        self.tool("work_list", limit=0, fails="result_too_large")
        for key in "abc":
            self.tool("kv_put", key=key, value=key * 40_000)
        self.assertEqual([row["key"] for row in self.pages("kv_scan", "rows")], ["a", "b", "c"])
        self.tool("kv_put", key="a", value="a" * 100_000)
        token = self.tool("kv_scan", fails="result_too_large")["next_page_token"]
        self.assertEqual(len(self.tool("kv_scan", page_token=token)["rows"]), 2)
        self.cypher("UNWIND range(1, 600) AS n CREATE (:Town {name: toString(n)})")
        self.begin_merge()
        self.assertCountEqual([one["id"] for one in self.pages("branches_conflicts", "conflicts")],
                              ["Ayr", *map(str, range(1, 601))])
        self.assertEqual([each["name"] for each in
                          self.pages("branches_list", "details", detailed=True, limit=1)],
                         ["draft", "main"])

    def test_a_page_token_outlasts_the_entries_before_it(self):
        self.serve()
        for name in "abc":
            self.tool("tag_create", name=name)
        token = self.tool("tag_list", limit=1)["next_page_token"]
        self.tool("tag_delete", name="a")
        self.assertEqual([row["tag"] for row in self.tool("tag_list", page_token=token)["rows"]],
                         ["b", "c"])
        self.tool("tag_delete", name="b")
        self.tool("tag_list", page_token=token, fails="bad_request")

    def test_access_shows_only_the_own_rules(self):
        def rule(kind, actor, actions, *branches):
            return {"id": f"{kind}-{actor}-{actions[0]}", kind: {
                "actors": {"actor": actor}, "actions": actions, "branches": branches}}

        own = ["read", "change", "branch_create"]
        policy = {"version": 1, "rules": [
            rule("allow", "ann", own, "agents/$actor/*"),
            rule("deny", "ann", ["change"], "agents/ann/final/*"),
            rule("allow", "bob", ["branch_merge"], "agents/ann/secret/*")],
            "cedar": 'permit(principal == Actor::"default/cy", action == Action::"read", resource)'
                     ' when { context.branch like "agents/*" };'}
        for name in "agents/ann/a", "agents/bob/b":
            self.braid(f"branch create {name}")
        self.serve("--policy", self.write_file("policy.yaml", policy),
                   "--identities", self.write_identities(ann={}, cy={}, eve={}))
        self.token = "token-ann"
        self.assertEqual(self.tool("access"), {
            "actor_id": "ann", "graph_id": self.graph.name, "graph_wide": [], "actions": [],
            "branch_patterns": [
                {"pattern": "agents/ann/*", "actions": own},
                {"pattern": "agents/ann/final/*", "actions": ["read", "branch_create"]}],
            "branches": [{"name": "agents/ann/a", "actions": ["read", "change"]}]})
        self.assertEqual(len(self.tool("graphs")["graphs"]), 1)
        self.assertEqual(self.tool("access", branch="agents/ann/new")["actions"], own)
        self.token = "token-cy"
        self.assertEqual(self.tool("access")["branch_patterns"],
                         [{"pattern": "agents/*", "actions": ["read"]}])
        self.token = "token-eve"
        self.tool("access", fails="denied")
        self.assertEqual(self.tool("graphs")["graphs"], [])


if __name__ == "__main__":
    unittest.main()
