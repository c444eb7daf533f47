# SPDX-License-Identifier: Apache-2.0
"""A retraction keeps what other documents state, and takes back only what its branch has."""

import itertools
import unittest

from server_case import ServerCase

TYPED = """node Entity { name: String  city: String?  age: I64? }
           edge WORKS_AT: Entity -> Entity { source: String? %s }"""
STATE = "CREATE (:Entity {name: 'Ann'%s})-[:WORKS_AT]->(:Entity {name: 'Alder'})"
UNITE = """MATCH (e:Entity) WITH e.name AS name, collect(e) AS all
    CALL apoc.refactor.mergeNodes(all, {properties: 'discard', mergeRels: true}) YIELD node
    RETURN count(*)"""
DOCUMENTS = {"a": ", city: 'Ayr'", "b": ", age: 30", "c": ", city: 'Ayr'"}
TEA = "MERGE (:Topic {name: 'tea'})"
JAM = "MERGE (:Topic {name: 'jam'})"


class RetractionCase(ServerCase):
    def write(self, purpose, text, branch="main"):
        command = f"mutate --lang cypher --purpose {purpose} --branch {branch} -e"
        return self.json(command, text)["commit"]

    def transact(self, purpose, *statements):
        server = self.serve()
        begun = self.post("transactions", {}, headers={"Braid-Purpose": purpose})
        for text in statements:
            self.post(f"transactions/{begun['id']}/run", {"query": text})
        self.post(f"transactions/{begun['id']}/commit")
        server.stop()

    def rows(self, text, branch="main"):
        return self.query(text, f"--lang cypher --branch {branch}")

    def topics(self, branch="main"):
        return [name for (name,) in self.rows("MATCH (t) RETURN t.name ORDER BY t.name", branch)]

    def assert_states(self, documents, branch="main"):
        """Rows that a retracted resolver had united may have parted."""
        rows = self.rows("MATCH (e) OPTIONAL MATCH (e)-->(f) RETURN e.name, e.city, e.age, f.name",
                         branch)
        found = {(i, value) for row in rows for i, value in enumerate(row) if value}
        wanted = {(0, "Ann"), (0, "Alder"), (3, "Alder")} if documents else set()
        wanted |= {(2, 30) if each == "b" else (1, "Ayr") for each in documents}
        self.assertEqual(found, wanted, (documents, rows))

    def retract_in_each_order(self, orders=("abc", "bca", "cab")):
        for order in orders:
            self.braid(f"branch create {order}")
            for done, document in enumerate(order, 1):
                self.braid(f"revert --purpose {document} --branch {order}")
                self.assert_states(order[done:], order)


class IdleWrites(RetractionCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", ())
        self.write("a", f"{TEA} {JAM}")

    def test_a_fork_of_a_fork_keeps_what_was_found_before_each(self):
        self.write("b", TEA)
        self.braid("branch create one")
        self.write("c", JAM, "one")
        self.braid("branch create two --from one")
        self.braid("revert --purpose a --branch two")
        self.assertEqual(self.topics("two"), ["jam", "tea"])
        for purpose, left in ("b", ["jam"]), ("c", []):
            self.braid(f"revert --purpose {purpose} --branch two")
            self.assertEqual(self.topics("two"), left)

    def test_a_retraction_by_request_keeps_the_last_finder(self):
        self.write("b", TEA)
        branch = self.json("revert --purpose a --request")["branch"]
        self.merge(branch)
        self.assertEqual(self.topics(), ["tea"])

    def test_a_branch_keeps_what_main_found_once_it_has_merged_main(self):
        self.braid("branch create idle")
        self.braid("branch create late")
        self.braid("branch create unmerged")
        self.write("b", TEA)
        self.merge("main --into idle")
        self.write("c", JAM + " CREATE (:Topic {name: 'oat'})")
        self.merge("main --into late")
        for branch, left in ("idle", ["tea"]), ("late", ["jam", "oat", "tea"]), ("unmerged", []):
            self.braid(f"revert --purpose a --branch {branch}")
            self.assertEqual(self.topics(branch), left)


class UnitedRows(RetractionCase):
    def test_each_document_unites_its_rows(self):
        for schema in "schemaless", TYPED % "", TYPED % "@key(@src, @dst)":
            with self.subTest(schema):
                self.create(schema, ())
                for document, values in DOCUMENTS.items():
                    self.write(document, STATE % values)
                    self.write(document, UNITE)
                self.retract_in_each_order()

    def test_a_resolver_of_its_own_is_no_finder(self):
        for schema, overwrites in itertools.product(("schemaless", TYPED % ""), (False, True)):
            with self.subTest(schema, overwrites=overwrites):
                self.create(schema, ())
                for document, values in DOCUMENTS.items():
                    self.write(document, STATE % values)
                self.write("r", UNITE.replace("discard", "overwrite") if overwrites else UNITE)
                self.retract_in_each_order()

    def test_documents_that_came_through_merges(self):
        self.create("schemaless", ())
        for document, values in DOCUMENTS.items():
            self.braid("branch create task")
            self.write(document, STATE % values, "task")
            self.write(document, UNITE, "task")
            self.merge("task --delete-branch")
        self.retract_in_each_order()

    def test_rows_that_one_write_creates_and_unites(self):
        state = STATE % DOCUMENTS["b"]
        for write, texts in ((self.write, [f"{state} WITH 1 AS one {UNITE}"]),
                             (self.transact, [state, UNITE])):
            with self.subTest(write.__name__):
                self.create("schemaless", ())
                self.write("a", STATE % DOCUMENTS["a"])
                write("b", *texts)
                self.braid("revert --purpose a")
                self.assert_states("b")
                self.braid("revert --purpose b")
                self.assert_states("")

    def test_rows_that_a_transaction_unites(self):
        for schema in "schemaless", TYPED % "":
            with self.subTest(schema):
                self.create(schema, ())
                self.write("a", STATE % DOCUMENTS["a"])
                self.write("b", STATE % DOCUMENTS["b"])
                self.transact("r", *(UNITE.replace("Entity", f"Entity {{name: '{name}'}}")
                                     for name in ("Ann", "Alder")))
                self.retract_in_each_order(("ab", "ba"))

    def test_a_moved_edge_goes_with_its_document(self):
        for schema in "schemaless", TYPED % "@key(@src, @dst)":
            with self.subTest(schema):
                self.create(schema, ())
                self.write("a", "CREATE (:Entity {name: 'Ann'})")
                self.write("b", STATE % "")
                self.write("r", UNITE)
                self.braid("revert --purpose b")
                self.assertEqual(self.rows("MATCH (e) RETURN e.name, COUNT { (e)--() }"),
                                 [("Ann", 0)])

    def test_an_edge_returns_to_its_nodes_although_a_later_document_has_moved_it_again(self):
        self.create("schemaless", ())
        newest_first = UNITE.replace("WITH e.name", "WITH e ORDER BY e.rank DESC WITH e.name")
        for rank, (document, one, other) in enumerate(["aXZ", "bZX", "cXY"]):
            self.write(document, f"CREATE (:Entity {{name: '{one}', rank: {rank}}})-[:TO]->"
                                 f"(:Entity {{name: '{other}', rank: {rank}}})")
            self.write(document, newest_first)
        self.braid("revert --purpose b")
        self.assertEqual(self.rows("MATCH (e)-->(f) RETURN e.name, f.name, f.rank ORDER BY f.name"),
                         [("X", "Y", 2), ("X", "Z", 0)])

    def test_a_finder_of_the_absorbed_node_keeps_the_survivor(self):
        self.create("schemaless", ())
        self.write("a", "CREATE (:Entity {name: 'Ann', age: 1})")
        self.write("b", "CREATE (:Entity {name: 'Ann', city: 'Ayr'})")
        self.write("c", "MERGE (:Entity {name: 'Ann', city: 'Ayr'})")
        self.write("r", UNITE)
        for purpose in "ab":
            self.braid(f"revert --purpose {purpose}")
        self.assertEqual(self.rows("MATCH (e:Entity) RETURN e.name, e.city, e.age"),
                         [("Ann", "Ayr", None)])
        self.braid("revert --purpose c")
        self.assertEqual(self.topics(), [])

    def test_a_combined_value_loses_the_items_of_the_document(self):
        self.create("schemaless", ())
        for document in "abc":
            self.write(document, STATE.replace("AT]", f"AT {{source: '{document}'}}]") % "")
            self.write("r", UNITE.replace("properties: 'discard', ", ""))
        for purpose, left in ("b", ["a", "c"]), ("a", "c"):
            self.braid(f"revert --purpose {purpose}")
            self.assertEqual(self.rows("MATCH ()-[w]->() RETURN w.source"), [(left,)])

    def test_the_edges_that_two_branches_have_moved_are_joined(self):
        for schema in "schemaless", TYPED % "":
            with self.subTest(schema):
                self.create(schema, ())
                self.write("old", "CREATE (:Entity {name: 'Ann'}), (:Entity {name: 'Alder'})")
                for document in "ab":
                    self.braid(f"branch create {document}")
                    self.write(document, STATE % "", document)
                    self.write(document, UNITE, document)
                for document in "ab":
                    self.merge(document)
                for purpose, edges in ("none", 1), ("a", 1), ("b", 0):
                    self.braid(f"revert --purpose {purpose}")
                    self.assertEqual(self.rows("MATCH ()-[w]->() RETURN count(*)"), [(edges,)])

    def test_the_edges_of_new_nodes_that_a_merge_joins_are_united_only_after_a_resolver(self):
        for has_resolver, edges in (True, 1), (False, 2):
            self.create("schemaless", ())
            self.write("old", "CREATE CONSTRAINT FOR (e:Entity) REQUIRE e.name MERGES AS KEY")
            for document in "ab":
                self.braid(f"branch create {document}")
                self.write(document, STATE % "", document)
                if has_resolver:
                    self.write(document, UNITE, document)
            for document in "ab":
                self.merge(document)
            self.assertEqual(self.rows("MATCH (e)-->() RETURN count(DISTINCT e), count(*)"),
                             [(1, edges)])


class CommitsOfOtherBranches(RetractionCase):
    ADD = "MATCH (t:Topic) SET t.n = t.n + 5"

    def setUp(self):
        super().setUp()
        self.create("schemaless", ())
        self.write("a", "CREATE CONSTRAINT FOR (t:Topic) REQUIRE t.n MERGES BY SUM")
        self.write("a", "CREATE (:Topic {n: 1})")
        self.braid("branch create news")
        self.added = self.write("b", self.ADD, "news")

    def assert_sum(self, value):
        self.assertEqual(self.rows("MATCH (t:Topic) RETURN t.n"), [(value,)])

    def test_an_unmerged_commit_is_refused_although_main_has_made_the_same_change(self):
        self.write("c", self.ADD)
        error = self.refused("precondition_failed", f"revert {self.added}")
        self.assertEqual(error["details"]["reason"], "not_contained")
        self.assert_sum(6)

    def test_a_pick_of_a_pick_is_reverted_once_by_the_first_id(self):
        self.braid("branch create middle")
        picked = self.json(f"cherry-pick {self.added} --branch middle")["commit"]
        self.braid(f"cherry-pick {picked}")
        self.write("c", self.ADD)
        for _ in range(2):
            self.braid(f"revert {self.added}")
            self.assert_sum(6)
        self.verify()


if __name__ == "__main__":
    unittest.main()
