# SPDX-License-Identifier: Apache-2.0
"""`braid erase` reaches the earlier forms of a row, and nothing brings the row back."""

import shutil
import unittest

from graph_case import edge, node
from truncation_case import TruncationCase, secret

ONE, TWO, KEPT = secret(1), secret(2), secret(3)
TYPED = """
node Person { name: String @key  note: String?  email: String? @unique }
edge Knows: Person -> Person { note: String? }
"""
KEYED = TYPED.replace("{ note: String? }", "{ note: String?  @key(src, dst) }")
SCHEMAS = (TYPED, "schemaless")


def person(name, **properties):
    return {"id": name, **node(name, **properties)}


class FormsCase(TruncationCase):
    def people_in(self, schema, *more, branches=()):
        rows = [person("a", note=ONE), person("b", note=TWO), person("c"), person("d", note=KEPT)]
        return self.create(schema, rows + list(more), branches)

    def absorb(self, survivor, other, branch="main"):
        return self.mutate(branch, f"""
            MATCH (s:Person {{name: '{survivor}'}}), (o:Person {{name: '{other}'}})
            CALL apoc.refactor.mergeNodes([s, o], {{properties: 'discard', mergeRels: true}})
            YIELD node RETURN 1""")

    def erase(self, name, options=""):
        return self.json(f"erase --node Person {name} --yes {options}")

    def names(self, options=""):
        return sorted(name for name, in self.query("MATCH (p:Person) RETURN p.name", options))

    def assert_only_kept(self, *gone):
        self.assertEqual(list(self.holders(*gone, KEPT)), [KEPT])
        self.verify()


class AbsorbedNodes(FormsCase):
    def test_a_chain_is_erased_with_its_last_survivor_also_on_a_branch_that_is_behind(self):
        for schema in SCHEMAS:
            with self.subTest(schema):
                loaded = self.people_in(schema, edge("a", "d"), branches=["old"])
                self.absorb("b", "a")
                self.absorb("c", "b")
                report = self.erase("c")
                self.assertEqual((report["nodes"], report["edges"]), (3, 1))
                self.assertNotIn("namesakes", report)
                for options in ("", "--branch old", f"--at {loaded}"):
                    self.assertEqual(self.names(options), ["d"])
                self.assert_only_kept(ONE, TWO)

    def test_a_tag_loses_the_node_after_the_commits_between_have_expired(self):
        self.people_in(TYPED)
        self.braid("tag create before")
        self.braid("branch create work")
        self.absorb("b", "a", "work")
        self.absorb("c", "b", "work")
        self.merge("work --into main")
        self.braid("branch delete work --yes")
        self.put("main", person("e"))
        self.expire()
        self.erase("c")
        self.assertEqual(self.names("--at before"), ["d"])
        self.assert_only_kept(ONE, TWO)

    def test_a_picked_absorption_counts_after_its_branch_is_deleted(self):
        self.people_in("schemaless", branches=["work"])
        self.braid(f"cherry-pick {self.absorb('c', 'a', 'work')}")
        self.braid("branch delete work --yes")
        self.assertEqual(self.erase("c")["nodes"], 2)
        self.assert_only_kept(ONE)

    def test_an_absorption_from_before_a_conversion_counts(self):
        loaded = self.people_in("schemaless")
        self.absorb("c", "a")
        self.apply(TYPED, "--convert --yes")
        self.erase("c")
        self.assertEqual(self.names(f"--at {loaded}"), ["b", "d"])
        self.assert_only_kept(ONE)

    def test_a_reverted_absorption_leaves_the_other_node(self):
        self.people_in(TYPED)
        self.braid(f"revert {self.absorb('c', 'a')}")
        report = self.erase("c")
        self.assertEqual(report["namesakes"], [{"type": "Person", "id": "a"}])
        self.assertEqual(self.names(), ["a", "b", "d"])

    def test_an_absorption_that_is_reverted_twice_counts(self):
        self.people_in(TYPED)
        undone = self.json(f"revert {self.absorb('c', 'a')}")["commit"]
        self.braid(f"revert {undone}")
        self.assertEqual(self.erase("c")["nodes"], 2)
        self.assert_only_kept(ONE)

    def test_an_unmerged_absorption_is_refused_until_both_are_named_or_it_is_discarded(self):
        self.people_in(TYPED, branches=["work"])
        self.absorb("c", "a", "work")
        error = self.refused("bad_request", "erase --node Person c --yes")
        self.assertEqual((error["details"]["id"], error["details"]["branch"]), ("a", "main"))
        self.assertEqual(self.json("erase --node Person c --node Person a --dry-run")["nodes"], 2)
        self.braid("branch delete work --yes")
        self.assertEqual(self.erase("c")["nodes"], 1)
        self.assertEqual(self.names(), ["a", "b", "d"])

    def test_a_new_node_with_the_absorbed_key_is_not_erased_unasked(self):
        self.people_in(TYPED)
        self.absorb("c", "a")
        self.mutate("main", "CREATE (:Person {name: 'a'})")
        self.refused("bad_request", "erase --node Person c --yes")
        self.assertEqual(self.names(), ["a", "b", "c", "d"])

    def test_the_survivor_of_an_erased_node_is_reported(self):
        self.people_in(TYPED)
        self.absorb("c", "a")
        self.assertEqual(self.erase("a")["namesakes"], [{"type": "Person", "id": "c"}])
        self.assertEqual(self.names(), ["b", "c", "d"])

    def test_a_large_value_of_the_absorbed_node_leaves(self):
        self.people_in("schemaless", person("e", note="".join(map(secret, range(10, 9000)))))
        self.absorb("d", "e")
        self.braid("optimize --all")
        self.assertTrue(self.holders(secret(10), secret(5000)))
        self.erase("d")
        self.assertEqual(self.holders(secret(10), secret(5000)), {})


class FoldedEdges(FormsCase):
    def edge_with(self, note):
        rows = [row for row in self.export() if "edge" in row and row["data"].get("note") == note]
        return rows[0].get("id") or rows[0]["data"]["id"]

    def test_an_edge_takes_those_that_were_folded_into_it_and_no_other(self):
        for schema in SCHEMAS:
            with self.subTest(schema):
                loaded = self.people_in(
                    schema, edge("d", "a", note=secret(4)), edge("d", "b", note=secret(5)),
                    edge("d", "c", note="last"), edge("d", "a", note="deleted"),
                    edge("a", "d", note="back"))
                self.mutate("main", "MATCH ()-[k {note: 'deleted'}]->() DELETE k")
                self.absorb("b", "a")
                self.absorb("c", "b")
                report = self.json("erase --yes --edge Knows", self.edge_with("last"))
                self.assertEqual(report["edges"], 3)
                notes = self.query("MATCH ()-[k]->() RETURN k.note", f"--at {loaded}")
                self.assertEqual(sorted(notes), [("back",), ("deleted",)])
                self.assert_only_kept(secret(4), secret(5))

    def test_a_keyed_edge_takes_its_form_at_the_absorbed_node(self):
        self.people_in(KEYED, edge("d", "a", note=secret(4)))
        self.absorb("c", "a")
        self.braid("erase --yes --edge Knows", '{"src": "d", "dst": "c"}')
        self.assert_only_kept(secret(4))


class NoReturn(FormsCase):
    def test_no_revert_pick_or_merge_brings_the_node_back(self):
        for schema in SCHEMAS:
            with self.subTest(schema):
                self.people_in(schema, branches=["work", "other"])
                changed = self.mutate("work", f"MATCH (p) SET p.note = p.note + '{secret(4)}'")
                self.mutate("other", "MATCH (p:Person {name: 'a'}) SET p.email = 'x'")
                absorbed = self.absorb("c", "a")
                deleted = self.mutate("main", "MATCH (p:Person {name: 'c'}) DELETE p")
                self.erase("c")
                for command in (f"revert {deleted}", f"revert {absorbed}", f"cherry-pick {changed}",
                                "branch merge other --into main", "branch merge work --into main"):
                    self.braid(command)
                    self.assertEqual(self.names(), ["b", "d"], command)
                self.assert_only_kept(ONE)

    def test_a_pending_merge_does_not_bring_the_node_back(self):
        self.people_in(TYPED, branches=["work"])
        self.mutate("work", "MATCH (p:Person) WHERE p.name < 'c' SET p.note = 'theirs'")
        self.absorb("c", "a")
        self.mutate("main", "MATCH (p:Person {name: 'b'}) SET p.note = 'ours'")
        self.assertGreater(self.start("branch merge work --into main").returncode, 0)
        self.erase("c")
        self.merge("work --into main --strategy theirs")
        self.assertEqual(self.names(), ["b", "d"])
        self.assert_only_kept(ONE)

    def test_a_refresh_leaves_out_the_absorbed_row(self):
        self.create(TYPED, [])
        file = self.folder / "people.csv"
        file.write_text(f"name,note\na,{ONE}\nc,x\nd,{KEPT}\n")
        self.braid(f"load --data {file} --type Person --mode refresh")
        self.absorb("c", "a")
        self.erase("c")
        file.write_text(f"name,note\na,{TWO}\nc,y\nd,{KEPT}\ne,z\n")
        self.braid("refresh")
        self.assertEqual(self.names(), ["d", "e"])
        self.assert_only_kept(ONE, TWO)

    def test_what_a_source_said_about_an_erased_row_is_forgotten(self):
        self.create(TYPED, [])

        def refresh(source, note):
            file = self.folder / f"{source}.csv"
            file.write_text(f"name,note\na,{note}\nd,{note}\n")
            return f"load --data {file} --type Person --mode refresh --source {source}"

        self.braid(refresh("first", "one"))
        self.braid(refresh("second", "two"))
        self.erase("a")
        self.put("main", person("a", note="new"))
        self.braid(refresh("second", "two"), "--strategy", "theirs")
        # The first source is known to have said `one` only of the row that remains.
        self.braid(refresh("first", "one"), "--strategy", "theirs")
        self.assertEqual(self.values("note"), {"a": "one", "d": "two"})
        self.verify()


class CleanupAfterErasure(FormsCase):
    def assert_expires(self, branch):
        self.erase("a")
        self.mutate(branch, "MATCH (p:Person {name: 'b'}) DETACH DELETE p")
        self.put(branch, person("e"))
        self.clean()
        self.assertEqual(self.names(f"--branch {branch}"), ["d", "e", "x"])
        self.assert_only_kept(TWO)

    def test_a_commit_expires_although_one_of_its_tables_has_lost_all_its_rows(self):
        late = [person("a"), person("b", note=TWO), edge("a", "b")]
        for branch in ("main", "work"):
            for earlier in ([], [edge("d", "x")]):
                with self.subTest(branch=branch, earlier=earlier):
                    self.create(TYPED, [person("d", note=KEPT), person("x"), *earlier])
                    self.braid("optimize --all")
                    if branch != "main":
                        self.braid(f"branch create {branch}")
                    self.put(branch, *late)
                    self.assert_expires(branch)
                    shutil.rmtree(self.graph / "state")
                    self.assertEqual(self.edges(f"--branch {branch}"), [("d", "x")] * len(earlier))


if __name__ == "__main__":
    unittest.main()
