# SPDX-License-Identifier: Apache-2.0
"""A version of a row is visible only if the rules also pass for the row's latest version."""

import json
import random
import unittest
from typing import Any

from server_case import BRAID, ServerCase

SCHEMA = """node Doc { name: String @key  text: String @fulltext  secret: Bool }
edge Cites: Doc -> Doc { note: String }"""
NAMES = "MATCH (d:Doc) RETURN d.name AS name ORDER BY name"


class DocsCase(ServerCase):
    """The tag `public` and the branch `open` have the documents a and b, and an edge from a."""

    schema: str | None = SCHEMA

    def setUp(self) -> None:
        super().setUp()
        self.graph = self.folder / "docs"
        kind = ["--schema", self.write_file("s.pg", self.schema or "schemaless")]
        self.assertEqual(self.run_program([BRAID, "init", self.graph, *kind]).returncode, 0)
        self.launch()
        self.write("CREATE (:Doc {name: 'a', text: 'marmalade', secret: false})"
                   "-[:Cites {note: 'quince'}]->(:Doc {name: 'b', text: 'menu', secret: false})")
        self.run_as("lead", "tag create", "public")
        self.run_as("lead", "branch create", "open")

    def launch(self) -> None:
        self.serve("--identities", self.write_identities(clerk={}, lead={}), "--policy",
                   self.write_file("policy.yaml", {
                       "version": 1, "row_rules_exempt": [{"actor": "lead"}],
                       "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
                       "row_rules": [{"actors": "*", "type": "Doc", "where": "NOT row.secret"}]}))

    def restart(self) -> None:
        self.server.stop()
        self.launch()

    def run_as(self, actor: str, command: str, *words: str, status: int | None = 0) -> str:
        self.environment["BRAID_TOKEN"] = f"token-{actor}"
        done = self.run_program([BRAID, *command.split(), f"{self.server.url}/graphs/docs", *words])
        if status is not None:
            self.assertEqual(done.returncode, status, done)
        return (done.stdout + done.stderr).decode()

    def write(self, text: str, branch: str = "main", actor: str = "lead", **options: Any) -> Any:
        return self.post("mutate", {"lang": "cypher", "query": text, "branch": branch},
                         token=f"token-{actor}", **options)

    def mark(self, name: str, is_secret: bool = True, branch: str = "main") -> None:
        self.write(f"MATCH (d:Doc {{name: '{name}'}}) SET d.secret = {is_secret}", branch)

    def remove(self, name: str, branch: str = "main") -> None:
        self.write(f"MATCH (d:Doc {{name: '{name}'}}) DETACH DELETE d", branch)

    def add(self, name: str, branch: str = "main", is_secret: bool = False, **options: Any) -> Any:
        return self.write(f"CREATE (:Doc {{name: '{name}', text: 'new', secret: {is_secret}}})",
                          branch, **options)

    def rows(self, text: str, **where: str) -> list[Any]:
        answer = self.post("query", {"lang": "cypher", "query": text, **where}, token="token-clerk")
        return [next(iter(row.values())) for row in answer["rows"]]

    def names(self, **where: str) -> str:
        return "".join(self.rows(NAMES, **where))

    def everywhere(self) -> set[str]:
        return {self.names(snapshot="public"), self.names(branch="open")}


class AnyGraph(DocsCase):
    def test_no_route_prints_a_row_that_was_made_secret(self) -> None:
        [key] = self.rows("MATCH (d:Doc {name: 'a'}) RETURN elementId(d)")
        key = "a" if self.schema else key
        reads = [("query", "--at", "public", "-e", "MATCH (d:Doc {name: 'a'}) RETURN d.text"),
                 ("query", "--branch", "open", "-e", "MATCH ()-[c]->() RETURN c.note"),
                 ("export", "--at", "public"), ("export", "--branch", "open"), ("show", "public"),
                 ("feed",), ("feed", "--branch", "open"), ("log", "--node", "Doc", key),
                 ("blame", "--at", "public", "--node", "Doc", key)]
        if self.schema:
            reads.append(("query", "--at", "public", "-e",
                          "CALL search.text('Doc', 'text', 'marmalade') YIELD node RETURN node"))
        for words in reads:
            self.assertRegex(self.run_as("clerk", *words), "marmalade|quince", words)
        self.mark("a")
        self.run_as("clerk", "branch create", "old", "--from", "public")
        reads += [("show", "main"), ("diff", "public", "main"), ("diff", "main", "open"),
                  ("export", "--branch", "old"), ("revert", "main", "--dry-run"),
                  ("cherry-pick", "public", "--branch", "old")]
        for is_flushed in (False, True):
            for words in reads:
                printed = self.run_as("clerk", *words, status=None)
                self.assertNotRegex(printed, "marmalade|quince|usage", (words, is_flushed))
            self.run_as("lead", "optimize")
        self.assertIn("marmalade", self.run_as("lead", "export", "--at", "public"))

    def test_a_cached_answer_follows_main_at_once(self) -> None:
        self.run_as("lead", "optimize")
        for _ in range(2):
            self.assertEqual(self.everywhere(), {"ab"})
            self.assertEqual(self.rows("MATCH ()-[c]->() RETURN count(*)", branch="open"), [1])
            self.mark("a")
            self.assertEqual(self.everywhere(), {"b"})
            self.assertEqual(self.rows("MATCH ()-[c]->() RETURN count(*)", branch="open"), [0])
            self.mark("a", False)

    def test_a_deleted_row_is_judged_by_its_last_version(self) -> None:
        self.mark("a")
        self.remove("a")
        self.remove("b")
        self.assertEqual(self.everywhere(), {"b"})
        self.add("a", actor="clerk")
        self.assertEqual((self.everywhere(), self.names()), ({"b"}, "a"))

    def test_a_cleanup_reveals_no_row(self) -> None:
        self.add("c", "open")
        self.run_as("lead", "branch merge", "open")
        for name in "ac":
            self.mark(name)
            self.remove(name)
        self.add("d")
        self.run_as("lead", "cleanup", "--keep", "1", "--yes")
        self.restart()
        self.assertEqual(self.everywhere(), {"b"})

    def test_a_cleanup_does_not_let_a_new_row_reveal_the_one_whose_key_it_has(self) -> None:
        self.mark("a")
        self.remove("a")
        self.add("a")
        self.write("MATCH (d:Doc {name: 'b'}) SET d.text = 'changed'")
        self.add("d")
        self.run_as("lead", "cleanup", "--keep", "1", "--yes")
        self.restart()
        self.assertEqual((self.everywhere(), self.names()), ({"b"}, "abd"))

    def test_a_cleanup_of_plain_deletions_hides_no_row(self) -> None:
        self.remove("a")
        self.add("c")
        self.add("d")
        self.run_as("lead", "cleanup", "--keep", "1", "--yes")
        self.assertEqual(self.everywhere(), {"ab"})

    def test_a_row_that_main_never_had_is_judged_by_its_branch(self) -> None:
        self.add("c", "open")
        self.run_as("lead", "branch create", "child", "--from", "open")
        self.assertEqual(self.names(branch="child"), "abc")
        self.write("MATCH (d:Doc) WHERE d.name IN ['a', 'c'] SET d.secret = true", "open")
        self.assertEqual({self.names(branch="child"), self.names(snapshot="open~1")}, {"ab"})
        self.remove("c", "open")
        self.run_as("lead", "tag create", "last", "--from", "open")
        self.run_as("lead", "branch delete", "open", "--yes")
        self.restart()
        self.assertEqual(self.names(branch="child"), "ab")

    def test_a_branch_cannot_reveal_what_main_hides(self) -> None:
        self.mark("a")
        self.run_as("lead", "branch create", "later")
        self.mark("a", False, "later")
        self.assertEqual(self.names(branch="later"), "b")
        self.run_as("lead", "branch merge", "later")
        self.assertEqual(self.names(branch="later"), "ab")

    def test_the_feed_deletes_a_hidden_row_by_its_id(self) -> None:
        [first] = map(json.loads, self.run_as("clerk", "feed").splitlines())
        ids = [row["id"] for row in first["rows"] if row["after"].get("name") != "b"]
        self.write("MATCH (d:Doc {name: 'a'}) SET d.text = 'marmalade again'")
        self.mark("a")
        commits = map(json.loads,
                      self.run_as("clerk", "feed", "--cursor", first["cursor"]).splitlines())
        self.assertEqual(
            [[(row["change"], row["id"], row["before"], row.get("to")) for row in commit["rows"]]
             for commit in commits], [[], [("deleted", each, None, None) for each in ids]])
        page = self.get("changes?start=beginning", token="token-clerk")
        self.assertEqual([sorted(change) for change in page["blocks"][-1]["changes"]],
                         [["id", "kind", "op", "type"]] * 2)

    def test_a_review_shows_no_conflict_with_a_row_that_main_hides(self) -> None:
        self.run_as("lead", "branch create", "target")
        self.write("MATCH (d:Doc {name: 'a'}) SET d.text = 'marmalade 1'", "target")
        self.write("MATCH (d:Doc {name: 'a'}) SET d.text = 'marmalade 2'", "open", "clerk")
        self.run_as("clerk", "request open", "open", "--into", "target", "--title", "Jam")
        self.assertIn("marmalade", self.run_as("clerk", "request check", "1", status=None))
        self.mark("a")
        refusal = self.run_as("clerk", "request check", "1", status=1)
        self.assertIn("row_rules", refusal)
        self.assertNotIn("marmalade", refusal + self.run_as("clerk", "diff", "target", "open"))

    def test_a_retry_returns_no_row_that_main_has_hidden_since(self) -> None:
        def retry() -> str:
            return json.dumps(self.write("MATCH (d:Doc {name: 'a'}) SET d.text = d.text + '!' "
                                         "RETURN d.text", "open", "clerk",
                                         headers={"Idempotency-Key": "k"}))

        self.mark("b")
        self.assertIn("marmalade", retry())
        self.assertIn("marmalade", retry())
        self.mark("a")
        self.assertNotIn("marmalade", retry())

    def test_random_histories_show_what_the_rule_says(self) -> None:
        choices = random.Random(1)
        # A name is never used again. True: the row is secret.
        heads = {"main": {"a": False, "b": False}, "open": {"a": False, "b": False}}
        last = {branch: dict(rows) for branch, rows in heads.items()}
        commits, unused = [], list("cdefghijklmnopqrstuvwxyz")
        for step in range(30):
            branch = choices.choice(["main", "main", "open"])
            rows, name = heads[branch], choices.choice([*heads[branch], None])
            if name is None:
                name = unused.pop()
                rows[name] = last[branch][name] = choices.random() < 0.3
                self.add(name, branch, rows[name])
            elif choices.random() < 0.25:
                del rows[name]
                self.remove(name, branch)
            else:
                rows[name] = last[branch][name] = not rows[name]
                self.mark(name, rows[name], branch)
            commits = [(own, age + (own == branch), past) for own, age, past in commits]
            commits.append((branch, 0, dict(rows)))
            if step % 10 == 5:
                self.run_as("lead", "optimize")
            latest = last["open"] | last["main"]
            for own, age, past in [*choices.choices(commits, k=4), ("open", None, heads["open"])]:
                where = {"branch": own} if age is None else {"snapshot": f"{own}~{age}"}
                self.assertEqual(self.names(**where), "".join(sorted(
                    each for each in past if not past[each] and not latest[each])), (step, where))


class Schemaless(AnyGraph):
    schema = None

    def test_a_row_that_gets_a_label_with_rules_is_hidden_without_it(self) -> None:
        self.write("CREATE (:Memo {text: 'fig'})")
        self.write("MATCH (m:Memo) SET m:Doc, m.secret = true")
        self.assertEqual(self.rows("MATCH (m:Memo) RETURN m.text", snapshot="main~1"), [])

    def test_a_row_that_is_hidden_after_a_conversion_is_hidden_before_it(self) -> None:
        self.run_as("lead", "schema apply", "--convert", "--yes", "--schema", self.write_file(
            "s.pg", SCHEMA.replace(" @key", "")))
        self.assertEqual(self.everywhere(), {"ab"})
        self.mark("a")
        self.assertEqual(self.everywhere(), {"b"})


class Typed(DocsCase):
    def test_a_branch_cannot_take_the_key_of_a_row_that_main_hides(self) -> None:
        self.add("c", is_secret=True)
        self.assertEqual(self.add("c", "open", actor="clerk", status=409)["code"], "key_conflict")
        self.mark("a")
        self.assertEqual(self.add("a", "open", actor="clerk", status=409)["code"], "key_conflict")

    def test_a_change_to_a_row_that_main_has_hidden_can_be_discarded(self) -> None:
        self.write("MATCH (d:Doc {name: 'a'}) SET d.text = 'jam'", "open", "clerk")
        self.mark("a")
        printed = self.run_as("clerk", "branch discard", "open", "--node", "Doc", "a")
        self.assertNotIn("marmalade", printed)
        self.assertNotIn("jam", self.run_as("lead", "export", "--branch", "open"))

    def test_a_change_of_the_schema_reveals_no_row(self) -> None:
        self.run_as("lead", "schema apply", "--schema", self.write_file(
            "s.pg", SCHEMA.replace("secret: Bool", "secret: Bool  pages: I64?")))
        self.assertEqual(self.everywhere(), {"ab"})
        self.mark("a")
        self.assertEqual(self.everywhere(), {"b"})


if __name__ == "__main__":
    unittest.main()
