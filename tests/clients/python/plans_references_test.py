# SPDX-License-Identifier: Apache-2.0
"""An inferred foreign key only tells loads and refreshes which edges to make."""

import unittest

import braid
from refresh_case import RefreshCase, accepting

CUSTOMERS = "id,name\n1,Ann\n2,Bob\n3,Cat\n"
STATE = """MATCH (o:Order) OPTIONAL MATCH (o)-[:HasCustomer]->(c)
           RETURN o.id, o.customer_id, c.name ORDER BY o.id, c.name"""
ORDER = "MATCH (o:Order {id: 7}) "
UNLINK = "MATCH (o:Order {id: 7})-[e:HasCustomer]->() DELETE e "
FIRST = [(7, 1, "Ann"), (8, 2, "Bob")]


def relink(key):
    return (UNLINK + f"WITH o MATCH (c:Customer {{id: {key}}}) CREATE (o)-[:HasCustomer]->(c)")


class Orders(RefreshCase):
    is_schemaless = True

    def create(self):
        return braid.init(self.path, infer=[self.file("customers.csv", CUSTOMERS), self.orders()],
                          schemaless=self.is_schemaless)

    def orders(self, first=1, more=""):
        return self.file("orders.csv", f"id,customer_id,total\n7,{first},10\n8,2,20\n{more}")

    def state(self, graph=None):
        return self.rows(STATE, graph)

    def notes(self, write, *arguments, **options):
        self.warned.clear()
        write(*arguments, **options)
        return [text.removesuffix(" [note: foreign_key]") for each in self.warned
                if (text := str(each.message)).startswith("only loads make")]

    def branch(self, *statements):
        self.branches = getattr(self, "branches", 0) + 1
        graph = self.graph.create_branch(f"side{self.branches}")
        for text in statements:
            graph.execute(text)
        return graph


class Statements(Orders):
    def test_a_changed_column_keeps_its_edge_and_the_note_moves_it(self):
        for value, moved in (("3", "Cat"), ("9", None), ("2", "Bob"), ("null", None)):
            before = self.state()[0][2]
            (note,) = self.notes(self.graph.execute, ORDER + f"SET o.customer_id = {value}")
            self.assertEqual(self.state()[0][2], before)
            self.graph.execute(note.split(" run: ")[1])
            self.assertEqual([row[2] for row in self.state()], [moved, "Bob"])

    def test_the_note_comes_once_and_only_if_the_edges_stay(self):
        every = "MATCH (o:Order) SET o.customer_id = 3"
        batched = ("MATCH (o:Order) CALL (o) { SET o.customer_id = 1 } "
                   "IN TRANSACTIONS OF 1 ROW")
        for text, count in ((every, 1), (every, 0), (batched, 1), (ORDER + "SET o.total = 5", 0),
                            ("CREATE (:Order {id: 9, customer_id: 1})", 0),
                            (relink(2) + " SET o.customer_id = 2", 0)):
            self.assertEqual(len(self.notes(self.graph.execute, text)), count, text)
        with self.graph.transaction() as transaction:
            self.assertEqual(len(self.notes(transaction.execute, every)), 1)

    def test_merges_and_reverts_change_no_edge_unasked(self):
        self.branch("CREATE (:Customer {id: 4, name: 'Dan'})", UNLINK)
        self.graph.execute("CREATE (:Order {id: 9, customer_id: 4})")
        self.graph.merge("side1")
        self.assertEqual(self.state(), [(7, 1, None), (8, 2, "Bob"), (9, 4, None)])
        self.graph.revert(self.head())
        self.assertEqual(self.state(), [*FIRST, (9, 4, None)])


class Loads(Orders):
    def test_only_a_load_that_states_the_column_moves_the_edge(self):
        self.graph.execute(ORDER + "SET o.customer_id = 3")
        self.load("id,total\n7,11\n", "totals.csv", "Order", mode="merge")
        self.assertEqual(self.state()[0], (7, 3, "Ann"))
        self.load("id,customer_id\n7,3\n", "moved.csv", "Order", mode="merge")
        self.assertEqual(self.state(), [(7, 3, "Cat"), (8, 2, "Bob")])

    def test_a_new_node_gets_only_the_rows_without_an_edge(self):
        for bring in (lambda graph: self.load("id,name\n4,Dan\n", "more.csv", "Customer", graph),
                      lambda graph: self.refresh(CUSTOMERS + "4,Dan\n", "customers.csv",
                                                 "Customer", graph)):
            side = self.branch("CREATE (:Order {id: 9, customer_id: 4})",
                               ORDER + "SET o.customer_id = 4")
            bring(side)
            self.assertEqual(self.state(side), [(7, 4, "Ann"), (8, 2, "Bob"), (9, 4, "Dan")])

    def test_a_load_and_a_merge_on_two_branches_make_one_edge(self):
        self.branch("MATCH (c:Customer {id: 3}) MERGE (o:Order {id: 9}) "
                    "MERGE (o)-[:HasCustomer]->(c)")
        with self.branch().transaction() as transaction:
            transaction.load(self.file("more.csv", "id,customer_id\n9,3\n"), "Order")
        self.orders(more="9,3,30\n")
        self.graph.refresh()
        self.graph.merge("side1")
        self.graph.merge("side2")
        self.assertEqual(self.state(), [*FIRST, (9, 3, "Cat")])

    def test_an_export_loads_with_the_edges_that_it_has(self):
        self.graph.execute(relink(3))
        self.graph.execute("MATCH (:Order {id: 8})-[e]->() DELETE e")
        files = self.graph.export(self.folder / "export", format="csv")
        with braid.init(self.folder / "copy", self.graph.schema()) as copy:
            copy.load(files)
            self.assertEqual(self.state(copy), [(7, 1, "Cat"), (8, 2, None)])

    def test_an_overwrite_deletes_the_edges_that_statements_have_left(self):
        self.graph.execute(relink(3))
        self.load("id,name\n1,Ann\n2,Bob\n", "customers.csv", "Customer", mode="overwrite")
        self.assertEqual(self.state(), [(7, 1, None), (8, 2, "Bob")])


class Refreshes(Orders):
    CORRECTIONS = (((ORDER + "SET o.customer_id = 2",), (7, 2, "Ann")),
                   ((relink(2),), (7, 1, "Bob")),
                   ((relink(2), ORDER + "SET o.customer_id = 2"), (7, 2, "Bob")),
                   ((UNLINK,), (7, 1, None)))

    def test_a_column_and_its_edge_have_one_conflict(self):
        self.orders(3)
        for statements, ours in self.CORRECTIONS:
            with self.subTest(statements):
                side = self.branch(*statements)
                with self.assertRaises(braid.MergeConflictsError) as raised:
                    side.refresh()
                (conflict,) = raised.exception.conflicts
                self.assertEqual(conflict.property, "customer_id")
                for strategy, row in (("ours", ours), ("theirs", (7, 3, "Cat"))):
                    side = self.branch(*statements)
                    side.refresh(strategy=strategy)
                    self.assertEqual(self.state(side), [row, (8, 2, "Bob")])
                    self.assertIsNone(side.refresh().commit)

    def test_a_resolution_with_a_value_gives_the_edge_of_that_value(self):
        self.graph.execute(UNLINK)
        self.orders(3)
        self.graph.refresh(resolve=lambda conflict: 2)
        self.assertEqual(self.state(), [(7, 2, "Bob"), (8, 2, "Bob")])

    def test_a_correction_that_the_file_adopts_is_no_conflict(self):
        self.orders(2)
        for statements, _ in self.CORRECTIONS[:3]:
            side = self.branch(*statements)
            side.refresh()
            self.assertEqual(self.state(side), [(7, 2, "Bob"), (8, 2, "Bob")])

    def test_a_change_of_another_column_keeps_each_correction(self):
        self.file("orders.csv", "id,customer_id,total\n7,1,11\n8,2,20\n")
        for statements, ours in self.CORRECTIONS:
            side = self.branch(*statements)
            side.refresh()
            self.assertEqual(self.state(side), [ours, (8, 2, "Bob")])

    def test_a_node_that_arrives_does_not_undo_a_correction(self):
        self.orders(4)
        self.graph.refresh()
        linked = self.branch(ORDER + "MATCH (c:Customer {id: 3}) CREATE (o)-[:HasCustomer]->(c)")
        deleted = self.branch(ORDER + "DELETE o")
        self.file("customers.csv", CUSTOMERS + "4,Dan\n")
        for graph, rows in ((self.graph, [(7, 4, "Dan")]), (linked, [(7, 4, "Cat")]),
                            (deleted, [])):
            graph.refresh()
            self.assertEqual(self.state(graph), [*rows, (8, 2, "Bob")])

    def test_ours_keeps_both_parts_if_the_file_names_a_deleted_node(self):
        self.graph.execute("MATCH (c:Customer {id: 3}) DELETE c")
        self.orders(3)
        for strategy, row in (("ours", (7, 1, "Ann")), ("theirs", (7, 3, "Cat"))):
            side = self.branch()
            side.refresh(strategy=strategy)
            self.assertEqual(self.state(side), [row, (8, 2, "Bob")])

    def test_a_restored_node_gives_no_row_a_second_edge(self):
        self.graph.execute(relink(3))
        self.graph.execute("MATCH (c:Customer {id: 1}) DELETE c")
        self.file("customers.csv", CUSTOMERS.replace("Ann", "Anne"))
        self.graph.refresh(strategy="theirs")
        self.assertEqual(self.state(), [(7, 1, "Cat"), (8, 2, "Bob")])

    def test_a_key_passes_from_a_node_of_the_graph_to_one_of_the_file(self):
        self.graph.execute("CREATE (:Customer {id: 4, name: 'Dan'})")
        for key, name in ((4, "Dan"), (3, "Cat")):
            self.orders(key)
            self.graph.refresh()
            self.assertEqual(self.state(), [(7, key, name), (8, 2, "Bob")])

    def test_a_large_refresh_has_the_same_conflict(self):
        self.graph.execute(relink(2))
        self.graph.execute("CREATE (:Order {id: 9, customer_id: 4})")
        self.file("customers.csv", CUSTOMERS + "4,Dan\n")
        self.orders(3, "".join(f"{id},3,1\n" for id in range(10, 9_000)))
        for strategy, row in (("ours", (7, 1, "Bob")), ("theirs", (7, 3, "Cat"))):
            side = self.branch()
            side.refresh(strategy=strategy)
            self.assertEqual(self.state(side)[:4],
                             [row, (8, 2, "Bob"), (9, 4, "Dan"), (10, 3, "Cat")])

    def test_a_text_whose_parts_name_nodes_is_a_list(self):
        def countries(text):
            return self.file("countries.csv", f'code,language\nAT,de\nCH,"{text}"\nMC,fr\nSM,it\n')

        languages = self.file("languages.csv", "code,name\nde,German\nfr,French\nit,Italian\n")
        self.graph.load([languages, countries("de")], infer=True)
        spoken = "MATCH (:Country {code: 'CH'})-->(l) RETURN l.code ORDER BY l.code"
        for text, codes in (("de;fr;it", "de fr it"), ("it, fr", "fr it"), ("de", "de"),
                            ("fr|rm", "")):
            countries(text)
            accepting(self.graph.refresh)
            self.assertEqual([row[0] for row in self.rows(spoken)], codes.split(), text)
        languages.write_text(languages.read_text() + "rm,Romansh\n")
        self.graph.refresh()
        self.assertEqual(self.rows(spoken), [("fr",), ("rm",)])


class ChangedNodes(Orders):
    def test_a_refresh_finds_a_node_by_the_key_in_its_file(self):
        self.graph.execute("MATCH ()-[e:HasCustomer]->() SET e.note = 'checked'")
        for text in ("MATCH (c:Customer) SET c.id = c.id + 1",
                     "MATCH (c:Customer {id: 1}) SET c:Former REMOVE c:Customer"):
            self.orders()
            side = self.branch(text)
            self.assertIsNone(side.refresh().changes or None)
            self.assertEqual(self.state(side), FIRST)
            self.orders(2, "9,1,30\n10,4,40\n")
            side.refresh()
            self.assertEqual(self.state(side),
                             [(7, 2, "Bob"), (8, 2, "Bob"), (9, 1, "Ann"), (10, 4, None)])
            self.assertEqual(self.rows("MATCH ()-[e {note: 'checked'}]->() RETURN count(e)", side),
                             [(2,)])

    def test_united_nodes_keep_their_rows_until_the_file_agrees(self):
        self.graph.execute("MATCH (a:Customer {id: 2}), (b:Customer {id: 1}) "
                           "CALL apoc.refactor.mergeNodes([a, b], {properties: 'discard'}) "
                           "YIELD node RETURN node")
        self.graph.refresh()
        self.assertEqual(self.state(), [(7, 1, "Bob"), (8, 2, "Bob")])
        self.file("customers.csv", CUSTOMERS.replace("1,Ann\n", ""))
        self.graph.refresh()
        self.assertEqual(self.state(), [(7, 1, "Bob"), (8, 2, "Bob")])
        self.orders(2)
        self.graph.refresh()
        self.assertEqual(self.state(), [(7, 2, "Bob"), (8, 2, "Bob")])

    def test_a_property_on_an_edge_that_would_go_is_a_conflict(self):
        self.graph.execute(ORDER + "MATCH (o)-[e]->() SET e.note = 'checked'")
        self.orders("")
        self.fails(braid.MergeConflictsError, self.graph.refresh)
        self.graph.refresh(strategy="ours")
        self.assertEqual(self.state(), FIRST)


class TypedStatements(Statements):
    is_schemaless = False

    def test_each_language_has_the_note(self):
        for language, text in (
                ("sql", 'UPDATE "Order" SET customer_id = 3 WHERE id = 7'),
                ("gq", "query move() { update Order set { customer_id: 2 } where id = 7 }"),
                ("graphql", "mutation { updateOrder(where: {id: {eq: 7}}, set: {customer_id: 1}) "
                            "{ id } }")):
            self.assertEqual(len(self.notes(self.graph.execute, text, lang=language)), 1, text)


class TypedLoads(Loads):
    is_schemaless = False


class TypedRefreshes(Refreshes):
    is_schemaless = False


if __name__ == "__main__":
    unittest.main()
