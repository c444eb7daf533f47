# SPDX-License-Identifier: Apache-2.0
"""The branch statements of .gq, and the statements that it refuses."""

import unittest

from graph_case import GraphCase, node


class BranchStatements(GraphCase):
    def change(self, text, options=""):
        [row] = self.json(f"mutate {options} -e", text)["rows"]
        return row

    def test_create_list_and_delete(self):
        first = self.create()
        second = self.put("main", node("Dan"))
        self.assertEqual(self.change("// comment\nbranch create draft"),
                         {"kind": "created", "branch": "draft", "commit": second})
        self.change(f'branch create "old/one" from commit "{first}"')
        self.change('branch create Copy from "old/one";')
        self.assertEqual(self.change("branch delete draft")["kind"], "deleted")
        self.assertEqual(sorted(self.query("branch list")),
                         [("Copy", first, 1), ("main", second, 2), ("old/one", first, 1)])

    def test_a_key_makes_a_retry_safe(self):
        self.create()
        self.assertEqual(self.change("branch create b", "--key k"),
                         self.change("branch create b", "--key k"))
        self.refused("already_exists", "mutate -e", "branch create b")

    def test_diff_and_merge(self):
        base = self.create(branches=["draft"])
        self.put("draft", node("Alice", age=31))
        self.put("main", node("Dan"))
        old, new = {"name": "Alice", "age": 30}, {"name": "Alice", "age": 31}
        self.assertEqual(self.query("branch merge-base draft"), [(base,)])
        self.assertEqual(self.query("branch diff draft into main"),
                         [("updated", "Person", "Alice", old, new)])
        self.assertEqual(self.query("branch diff draft to main"),
                         [("updated", "Person", "Alice", new, old),
                          ("inserted", "Person", "Dan", None, {"name": "Dan"})])
        changes = [{"type": "Person", "inserted": 0, "updated": 1, "deleted": 0}]
        self.assertEqual(self.query("branch merge draft dry run"), [("merged", base, changes, [])])
        self.assertEqual(self.values("age")["Alice"], 30)
        self.assertEqual(self.change("branch merge draft")["commit"], self.commits()[0])
        self.assertEqual(self.values("age")["Alice"], 31)
        self.assertEqual(self.change("branch merge draft")["merge"], "already_up_to_date")
        self.assertEqual(self.change("branch merge main into draft")["merge"], "fast_forward")

    def test_a_conflict_changes_nothing(self):
        self.create(branches=["draft"])
        self.put("draft", node("Alice", age=31))
        head = self.put("main", node("Alice", age=32))
        self.refused("merge_conflicts", "mutate -e", "branch merge draft")
        self.assertEqual(self.commits()[0], head)
        [(outcome, _, _, [conflict])] = self.query("branch merge draft dry run")
        self.assertEqual((outcome, conflict["ours"], conflict["theirs"]), ("conflicts", 32, 31))

    def test_in_the_shell(self):
        self.create()
        output = self.braid("shell", data="branch create draft\nbranch list\n")
        self.assertIn("main", output)
        self.assertEqual(sorted(self.branches()), ["draft", "main"])

    def test_refusals(self):
        self.create(branches=["b"])
        self.refused("bad_request", "query -e", "branch delete b")
        self.refused("not_found", "mutate -e", "branch merge missing")
        for text in ("branch", "branch create a-b", "branch list branch list"):
            self.refused("parse_error", "mutate -e", text)
        for text in ("branch merge b as commit", 'commit publish "x"', "show all;",
                     'query q() as commit { insert Person { name: "x" } }'):
            self.refused("unsupported", "mutate -e", text)
        self.assertEqual(sorted(self.branches()), ["b", "main"])

    def test_a_schemaless_graph_has_branch_statements_but_no_queries(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.assertEqual(self.change("branch create b", "--lang gq")["kind"], "created")
        self.refused("unsupported", "query --lang gq -e", "match { $p: Person } return { $p }")


if __name__ == "__main__":
    unittest.main()
