# SPDX-License-Identifier: Apache-2.0
"""Credentials with a home branch, over Bolt, HTTP and MCP."""

import unittest

from driver_case import DriverCase, rows, scalar

EVERYTHING = {"version": 1, "rules": [
    {"id": "all", "allow": {"actors": "*", "actions": ["*", "branch_review"]}}]}
ADD = "CREATE (:Entity {name: 'new'})"


class HomeBranchTest(DriverCase):
    def prepare(self, policy=None, **news):
        self.create_shop()
        self.braid("mutate", "-e", "CREATE (:Entity {name: 'old'})")
        self.braid("mutate", "-e", "CREATE FULLTEXT INDEX t FOR (e:Entity) ON EACH [e.name]")
        self.serve("--identities", self.write_identities(
            news={"branch": "$actor/draft", **news}, ada={}, other={"branch": "other/draft"}),
            "--policy", self.write_file("policy.json", policy or EVERYTHING))
        self.news = self.new_session(driver=self.new_driver(auth=("news", "token-news")))

    def names(self, branch="main"):
        found = self.post("query", {"query": "MATCH (e) RETURN e.name AS name ORDER BY name",
                                    "branch": branch}, token="token-ada")
        return [row["name"] for row in found["rows"]]

    def command(self, name, /, actor="news", status=200, **fields):
        return self.post(f"commands/{name}", fields, token=f"token-{actor}", status=status)

    def test_each_interface_uses_the_home_branch(self):
        self.prepare()
        self.assertEqual(scalar(self.news, "MATCH (e) RETURN count(e)"), 1)
        self.news.execute_write(rows, "MATCH (e) DELETE e CREATE (:Entity {name: 'bolt'})")
        self.post("mutate", {"query": "CREATE (:Entity {name: 'http'})"}, token="token-news")
        self.post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
            "name": "mutate", "arguments": {"query": "CREATE (:Entity {name: 'mcp'})"}}},
            headers={"Accept": "application/json, text/event-stream"}, token="token-news")
        self.assertEqual((self.names(), self.names("news/draft")),
                         (["old"], ["bolt", "http", "mcp"]))
        self.assertEqual(len(self.post("query", {"query": "MATCH (e) RETURN e"},
                                       token="token-news")["rows"]), 3)

    def test_no_other_branch_is_written_whatever_the_policy_allows(self):
        self.prepare()
        rows(self.news, ADD)
        main = self.new_session("shop/main", self.new_driver(auth=("news", "token-news")))
        self.assertEqual(scalar(main, "MATCH (e) RETURN count(e)"), 1)
        for statement in ADD, "DROP INDEX t", "CALL braid.branch.merge('news/draft')":
            self.assert_fails("ClientError.Security.Forbidden", rows, main, statement)
        self.assert_fails("ClientError.Security.Forbidden", rows, self.news,
                          "CALL braid.branch.create('second')")
        self.post("mutate", {"query": ADD, "branch": "main"}, token="token-news", status=403)
        self.command("branch/protect", name="main", status=403)
        self.command("tag/create", name="mine", status=403)
        self.assertEqual(self.names(), ["old"])

    def test_domain_data_is_written_without_a_branch(self):
        self.prepare()
        self.command("work/submit", queue="q", payload="p", id="first")
        self.assertEqual(self.command("work/show", "ada", id="first")["payload"], "p")

    def test_rows_of_writers_with_different_row_rules_are_not_joined(self):
        self.prepare(EVERYTHING | {
            "row_rules": [{"actors": "*", "type": "Firm", "where": "row.owner = $actor"}],
            "row_rules_exempt": [{"actor": "ada"}, {"actor": "news"}]})
        key = "CREATE CONSTRAINT FOR (f:Firm) REQUIRE f.name MERGES AS KEY"
        self.post("mutate", {"query": key}, token="token-ada")
        self.command("branch/protect", "ada", name="main", merge_if=["additions"])
        for name, order in ("A", ["other", "news"]), ("B", ["news", "other"]):
            for actor, value in ("news", "secret: 1"), ("other", "owner: 'other'"):
                self.post("mutate", {"query": f"CREATE (:Firm {{name: '{name}', {value}}})"},
                          token=f"token-{actor}")
            for actor in order:
                self.command("request/open", actor, source=f"{actor}/draft", title="t")
        count = {"query": "MATCH (f:Firm) RETURN count(f) AS n, count(f.secret) AS secrets",
                 "branch": "main"}
        self.assertEqual([self.post("query", count, token=f"token-{actor}")["rows"]
                          for actor in ("other", "ada")],
                         [[{"n": 2, "secrets": 0}], [{"n": 4, "secrets": 2}]])

    def test_the_home_branch_takes_the_merge_of_its_request(self):
        self.prepare()
        self.command("branch/protect", "ada", name="main", merge_if=["additions"])
        rows(self.news, ADD)
        self.post("mutate", {"query": "CREATE (:Entity {name: 'other'})"}, token="token-other")
        for actor in "other", "news":
            self.command("request/open", actor, source=f"{actor}/draft", title="t")
        self.assertEqual(self.names(), ["new", "old", "other"])
        self.assertEqual(self.names("news/draft"), ["new", "old", "other"])

    def test_a_declaration_that_changes_nothing_needs_no_right(self):
        self.prepare({"version": 1, "rules": [
            {"id": "all", "allow": {"actors": "*", "actions": ["read", "change"]}}]})
        declare = "CREATE FULLTEXT INDEX {} IF NOT EXISTS FOR (e:Entity) ON EACH [e.{}]"
        rows(self.news, declare.format("t", "name"))
        self.news.execute_write(rows, declare.format("t", "name"))
        rows(self.news, "DROP INDEX missing IF EXISTS")
        self.assert_fails("ClientError.Security.Forbidden", rows, self.news,
                          declare.format("u", "text"))

    def test_no_copy_of_main_is_made_for_an_actor_who_may_not_read_it(self):
        self.prepare({"version": 1, "rules": [{"id": "own", "allow": {
            "actors": "*", "actions": ["read", "change"], "branches": ["$actor/*"]}}]})
        self.assert_fails("ClientError.Database.DatabaseNotFound", rows, self.news,
                          "MATCH (e) RETURN e")


if __name__ == "__main__":
    unittest.main()
