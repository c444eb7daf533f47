# SPDX-License-Identifier: Apache-2.0
"""The keys that a load has inferred bind every writer."""

import contextlib
import json
import subprocess
import threading
import time
import unittest

import braid
from python_case import BRAID, TIMEOUT, FolderCase
from refresh_case import RefreshCase

CUSTOMERS = "id,name,email\n1,Ann,a@example.org\n2,Bob,b@example.org\n3,Cat,c@example.org\n"
ORDERS = "id,customer_id,total\n11,1,10\n12,2,20\n13,2,30\n"
EDGES = "MATCH (o:Order)-[:HasCustomer]->(c) RETURN o.id, c.id ORDER BY o.id, c.id"
NAMES = "MATCH (c:Customer) RETURN c.id, c.name ORDER BY c.id"


class Shop(RefreshCase):
    flags = ("--schemaless",)

    def create(self):
        files = [self.file("customers.csv", CUSTOMERS), self.file("orders.csv", ORDERS)]
        self.cli("init", self.path, *self.flags, "--infer", *files)
        return braid.connect(self.path)

    def cli(self, *arguments):
        subprocess.run([BRAID, *map(str, arguments)], check=True, capture_output=True,
                       timeout=TIMEOUT)

    def assert_bound(self, graph=None):
        keys = [row[0] for row in self.rows(NAMES, graph)]
        self.assertEqual(keys, sorted(set(keys)))
        columns = self.rows("MATCH (o:Order) RETURN o.id, o.customer_id ORDER BY o.id", graph)
        self.assertEqual(self.rows(EDGES, graph), [row for row in columns if row[1] in keys])


class Keys(Shop):
    def test_a_statement_cannot_repeat_a_key(self):
        with self.assertRaises(braid.Error) as raised:
            self.graph.execute("CREATE (:Customer {id: 2, name: 'Bo'})")
        self.assertEqual(raised.exception.code, "key_conflict")
        self.assertEqual(self.rows(NAMES), [(1, "Ann"), (2, "Bob"), (3, "Cat")])

    def test_a_statement_and_a_refresh_on_two_branches_make_one_row(self):
        agent = self.graph.create_branch("agent")
        agent.execute("MERGE (c:Customer {id: 4}) SET c.name = 'Dan'")
        agent.execute("MERGE (o:Order {id: 14}) SET o.customer_id = 4 "
                      "WITH o MATCH (c:Customer {id: 4}) MERGE (o)-[:HasCustomer]->(c)")
        self.file("customers.csv", CUSTOMERS + "4,Dan,d@example.org\n")
        self.file("orders.csv", ORDERS + "14,4,40\n")
        self.graph.refresh()
        self.graph.merge("agent")
        self.assertEqual(self.rows(NAMES)[3:], [(4, "Dan")])
        self.assertEqual(self.rows(EDGES), [(11, 1), (12, 2), (13, 2), (14, 4)])

    def test_a_changed_key_keeps_corrections_edges_and_open_branches(self):
        agent = self.graph.create_branch("agent")
        agent.execute("MATCH (c:Customer {id: 2}) SET c.name = 'Robert'")
        self.load(CUSTOMERS, "customers.csv", "Customer", infer=True, id_column="email",
                  mode="refresh")
        self.load(CUSTOMERS.replace("3,Cat", "9,Cat"), "customers.csv", "Customer", mode="merge")
        self.graph.merge("agent")
        self.assertEqual(self.rows(NAMES), [(1, "Ann"), (2, "Robert"), (9, "Cat")])
        self.load("id,customer_id,total\n14,9,40\n", "more.csv", "Order")
        self.assertEqual(self.rows(EDGES), [(11, 1), (12, 2), (13, 2), (14, 9)])


class KeysOfStatements(Shop):
    def test_a_large_load_and_a_statement_beside_it_do_not_repeat_a_key(self):
        rows = 20_000
        self.graph.load(self.file("pets.csv", "id,name\n1,Cat\n2,Dog\n"), "Pet", infer=True)

        def take(key, delay):
            time.sleep(delay)
            with contextlib.suppress(braid.KeyConflictError):
                self.graph.execute("MATCH (c:Pet {name: 'Cat'}) SET c.id = $key", {"key": key})

        seconds = 0
        for step in range(9):
            first = (step + 1) * rows
            lines = "".join(f"{key},n{key}\n" for key in range(first, first + rows))
            path = self.file(f"more{step}.csv", "id,name\n" + lines)
            statement = threading.Thread(target=take, args=(first + 7, step * seconds / 9))
            statement.start()
            began = time.monotonic()
            with contextlib.suppress(braid.KeyConflictError):
                self.graph.load(path, "Pet")
            seconds = max(seconds, time.monotonic() - began)
            statement.join()
            holders = self.rows(f"MATCH (c:Pet {{id: {first + 7}}}) RETURN count(c)")
            self.assertEqual(holders, [(1,)])


class ChangedKeys(Shop):
    def change_key(self, text=CUSTOMERS, mode="refresh", graph=None):
        self.load(text, "customers.csv", "Customer", graph, infer=True, id_column="email",
                  mode=mode)

    def test_a_table_with_only_the_former_key_updates_the_same_nodes(self):
        self.change_key()
        self.load("id,name\n1,Anne\n", "names.csv", "Customer", mode="merge")
        self.fails(braid.ConstraintViolationError, self.load, "id,name\n8,Hal\n", "names.csv",
                   "Customer", mode="merge")
        self.assertEqual(self.rows(NAMES), [(1, "Anne"), (2, "Bob"), (3, "Cat")])

    def test_a_row_that_has_only_the_former_key_of_a_node_is_refused(self):
        self.fails(braid.KeyConflictError, self.change_key, CUSTOMERS.replace("c@", "k@"), "merge")
        self.assertEqual(len(self.rows(NAMES)), 3)

    def test_the_edges_pass_to_a_node_that_replaces_another(self):
        self.change_key()
        self.file("customers.csv", CUSTOMERS.replace("Bob,b@", "Rob,r@"))
        self.graph.refresh()
        self.assertEqual(self.rows(NAMES), [(1, "Ann"), (2, "Rob"), (3, "Cat")])
        self.assert_bound()

    def test_cleanup_removes_the_rows_of_a_dry_run_that_changes_the_plan(self):
        self.graph.refresh()
        self.load(CUSTOMERS + "4,Zebrawood,z@example.org\n", "customers.csv", "Customer",
                  infer=True, id_column="email", mode="refresh", dry_run=True)
        self.graph.execute("CREATE (:Customer {id: 9})")
        self.graph.command("cleanup", keep=1, yes=True)
        files = [path for path in self.path.rglob("*") if path.is_file()]
        self.assertEqual([path for path in files if b"Zebrawood" in path.read_bytes()], [])
        self.file("customers.csv", CUSTOMERS.replace("Bob", "Rob"))
        self.graph.refresh()
        self.assertEqual(self.rows(NAMES), [(1, "Ann"), (2, "Rob"), (3, "Cat"), (9, None)])

    def test_a_branch_that_has_the_former_key_can_be_refreshed(self):
        self.graph.refresh()
        self.change_key(graph=self.graph.create_branch("side"))
        self.file("customers.csv", CUSTOMERS.replace("Bob", "Rob"))
        self.graph.refresh()
        self.graph.merge("side")
        self.assertEqual(self.rows(NAMES), [(1, "Ann"), (2, "Rob"), (3, "Cat")])

    def test_an_export_loads_into_a_new_graph(self):
        self.change_key()
        files = self.graph.export(self.folder / "export", format="csv")
        with braid.init(self.folder / "copy", self.graph.schema()) as copy:
            copy.load(files)
            self.assertEqual(self.rows(EDGES, copy), [(11, 1), (12, 2), (13, 2)])


class NewRowsWithOneId(Shop):
    def test_they_conflict_as_a_whole_and_keep_their_own_edges(self):
        for branch, name, order in (("a", "Dan", 11), ("b", "Eve", 12)):
            self.graph.create_branch(branch).execute(
                f"MATCH (o:Order {{id: {order}}}) "
                f"CREATE (o)-[:Seen]->(:Customer {{id: 4, {name}: true}})")
        self.graph.merge("a")
        self.graph.execute("MATCH (c:Customer {id: 4}) SET c.id = 5")
        self.fails(braid.MergeConflictsError, self.graph.merge, "b")
        for strategy, row in (("ours", (11, 5, True, None)), ("theirs", (12, 4, None, True))):
            trial = self.graph.create_branch(strategy)
            trial.merge("b", strategy=strategy)
            self.assertEqual(self.rows("MATCH (o)-[:Seen]->(c) RETURN o.id, c.id, c.Dan, c.Eve",
                                       trial), [row])
        self.graph.execute("MATCH (c:Customer {id: 5}) DETACH DELETE c "
                           "CREATE (:Customer {id: 5, name: 'Dan'})")
        self.graph.merge("b")
        self.assertEqual(self.rows(NAMES)[3:], [(4, None), (5, "Dan")])


class DroppedKeys(Shop):
    TWIN = "CREATE (:Customer {id: 2, name: 'Bo'})"
    ALL = "MATCH (c:Customer) RETURN c.id, c.name ORDER BY c.id, c.name"

    def drop(self, graph):
        with self.assertRaises(braid.KeyConflictError) as raised:
            graph.execute(self.TWIN)
        graph.execute(raised.exception.details["remedy"].split(" run ")[1])

    def test_the_key_is_listed_until_it_is_dropped(self):
        listed = "SHOW CONSTRAINTS YIELD labelsOrTypes, properties"
        self.assertEqual(self.rows(listed), [(["Customer"], ["id"]), (["Order"], ["id"])])
        self.drop(self.graph)
        self.assertEqual(self.rows(listed), [(["Order"], ["id"])])
        self.fails(braid.NotFoundError, self.graph.execute, "DROP CONSTRAINT key_of_Customer")

    def test_loads_and_refreshes_still_find_their_rows(self):
        self.drop(self.graph)
        self.graph.execute(self.TWIN)
        self.file("customers.csv", CUSTOMERS.replace("Bob", "Rob") + "4,Dan,d@example.org\n")
        self.file("orders.csv", ORDERS + "14,2,40\n")
        self.graph.refresh(infer=True)
        self.load("id,name\n2,Robert\n", "more.csv", "Customer", mode="merge")
        self.fails(braid.KeyConflictError, self.load, "id,name\n2,Ben\n", "again.csv", "Customer")
        self.assertEqual(self.rows(self.ALL),
                         [(1, "Ann"), (2, "Bo"), (2, "Robert"), (3, "Cat"), (4, "Dan")])
        self.assertEqual(self.rows("MATCH (:Order {id: 14})-->(c) RETURN c.name"), [("Robert",)])
        self.graph.execute(self.TWIN)

    def test_two_branches_create_two_rows_and_bring_the_drop_along(self):
        one = self.graph.create_branch("one")
        self.drop(one)
        for branch in (one.create_branch("two"), one):
            branch.execute("CREATE (:Customer {id: 4, name: 'Dan'})")
        self.graph.merge("one")
        self.graph.merge("two")
        self.assertEqual(self.rows(self.ALL)[3:], [(4, "Dan"), (4, "Dan")])

    def test_a_revert_of_the_drop_conflicts_while_the_key_repeats(self):
        self.drop(self.graph)
        dropped = self.head()
        self.graph.execute(self.TWIN)
        self.fails(braid.MergeConflictsError, self.graph.revert, dropped)
        self.graph.execute("MATCH (c:Customer {name: 'Bo'}) DELETE c")
        self.graph.revert(dropped)
        self.fails(braid.KeyConflictError, self.graph.execute, self.TWIN)

    def test_an_export_loads_with_its_repeated_keys(self):
        self.drop(self.graph)
        self.graph.execute(self.TWIN)
        files = self.graph.export(self.folder / "export", format="csv")
        with braid.init(self.folder / "copy", self.graph.schema()) as copy:
            copy.load(files)
            self.assertEqual(self.rows(self.ALL, copy),
                             [(1, "Ann"), (2, "Bo"), (2, "Bob"), (3, "Cat")])
            self.assertEqual(self.rows(EDGES, copy), [(11, 1), (12, 2), (13, 2)])


class RowRules(Shop):
    def test_a_load_connects_no_hidden_row_and_repeats_no_hidden_key(self):
        self.graph.execute("CREATE (:Order {id: 14, customer_id: 4, total: 99})")
        self.graph.execute("CREATE (:Order {id: 16, total: 99})")
        if self.flags:
            self.graph.execute("MATCH (o:Order {id: 16}) SET o.id = 17")
        FolderCase.cli(self, "backup", self.path, "backup")
        FolderCase.cli(self, "restore", "backup", "served")
        self.file("policy.yaml", json.dumps({
            "version": 1,
            "rules": [{"id": "all", "allow": {"actors": "*",
                                              "actions": ["*"]}}],
            "row_rules": [
                {"actors": {"actor": "bob"}, "type": "Order", "where": "row.total < 50"},
                {"actors": {"actor": "bob"}, "type": "Customer", "where": "row.id > 1"}]}))
        made = FolderCase.cli(self, "identity", "add-token", "ids.yaml", "--actor", "bob", "--json")
        server = self.serve("served", "--identities", "ids.yaml", "--policy", "policy.yaml")
        with braid.open(server.url, token=json.loads(made)["token"]) as bob:
            customer = bob.load(self.file("more.csv", "id,name\n4,Dan\n"), "Customer")
            order = bob.load(self.file("later.csv", "id,customer_id,total\n15,1,5\n"), "Order")
            self.assertEqual((customer.edges_inserted, order.edges_inserted), (0, 0))
            taken = self.file("taken.csv", f"id,total\n{17 if self.flags else 16},5\n")
            self.fails(braid.KeyConflictError, bob.load, taken, "Order")
            self.assertEqual(self.rows(EDGES, bob), [(12, 2), (13, 2)])
        server.stop()
        with braid.connect(self.folder / "served") as whole:
            self.assertEqual(self.rows(EDGES, whole), [(11, 1), (12, 2), (13, 2)])
            self.assertEqual(whole.command("verify")["findings"], [])


class TypedRowRules(RowRules):
    flags = ()


class TypedKeys(Keys):
    flags = ()


class TypedChangedKeys(ChangedKeys):
    flags = ()

    def test_the_loss_of_the_declared_key_is_not_reverted(self):
        self.change_key()
        self.fails(braid.UnsupportedError, self.graph.revert, self.head())


if __name__ == "__main__":
    unittest.main()
