# SPDX-License-Identifier: Apache-2.0
"""The plan that a graph remembers of its loads: what it holds, and how later loads follow it."""
# ruff: noqa: E402, I001

import concurrent.futures
import contextlib
import os
import pathlib
import re
import sqlite3
import tempfile
import unittest
import warnings

import braid
from branches_case import BranchesCase
from refresh_case import accepting
from tiers import extended
import data_tools

data_tools.restart()

import pandas as pd

SHOP = {"customers": "id,name 1,Ann 2,Bob", "orders": "id,customer_id 11,1 12,2"}
BUYERS = "MATCH (o:Order)-[:HasCustomer]->(c:Customer) RETURN o.id, c.name ORDER BY o.id"


class PlanCase(BranchesCase):
    def files(self, tables):
        folder = self.folder / f"files{next(self.serial)}"
        folder.mkdir()
        for name, text in tables.items():
            (folder / f"{name}.csv").write_text(text.replace(" ", "\n") + "\n")
        return [folder / f"{name}.csv" for name in tables]

    @contextlib.contextmanager
    def listening(self):
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            yield
        self.said = "\n".join(str(each.message) for each in caught)

    def graphs(self, data, **options):
        """A typed graph, and then a schemaless one."""
        for schemaless in False, True:
            self.path = self.folder / f"g{next(self.serial)}"
            with self.listening():
                self.graph = self.enterContext(braid.init(
                    self.path, infer=self.files(data) if isinstance(data, dict) else data,
                    schemaless=schemaless, **options))
            yield self.graph
            self.graph.command("verify")

    def load(self, tables, into=None, **options):
        with self.listening():
            return (into or self.graph).load(self.files(tables), **{"infer": False, **options})


class LaterLoads(PlanCase):
    def test_a_key_moves_its_edge_and_finds_a_late_node(self):
        for _ in self.graphs(SHOP):
            self.load({"orders": "ID,CustomerId 13,3 14,1"})
            self.assertIn('no HasCustomer edge, because there is no node "3"', self.said)
            self.load({"customers": "id,name 3,Cat 11,Dan"})
            receipt = self.load({"orders": "id,customer_id 11,11 12, 14,1"}, mode="merge")
            self.assertEqual((receipt.edges_updated, receipt.edges_deleted, self.said), (1, 1, ""))
            self.assertEqual(self.rows(BUYERS), [(11, "Dan"), (13, "Cat"), (14, "Ann")])
            self.assertIsNone(self.load({"orders": "id,customer_id 12,"}, mode="merge").commit)
            self.assertEqual(self.rows("SHOW INDEXES"), [])

    def test_a_row_that_a_refresh_keeps_has_one_edge_of_its_key(self):
        paths = self.files(SHOP)

        def refresh(customers, orders, **options):
            paths[0].write_text("id,name\n" + customers.replace(" ", "\n") + "\n")
            paths[1].write_text("id,customer_id\n" + orders.replace(" ", "\n") + "\n")
            accepting(self.graph.load, paths, mode="refresh", **options)
            return [tuple(row) for row in self.graph.query(BUYERS)]

        for _ in self.graphs(paths):
            self.graph.execute("MATCH (o:Order {id: 12})-[e]->(), (c:Customer {id: 1}) DELETE e "
                               "SET o.customer_id = 1 CREATE (o)-[:HasCustomer]->(c)")
            kept = [(11, "Ann"), (12, "Ann")]
            self.assertCountEqual(refresh("1,Ann 2,Bob", "11,1", strategy="ours"), kept)
            self.assertCountEqual(refresh("1,Ann 2,Bob", "11,1"), kept)
            self.assertCountEqual(refresh("1,Ann 2,Bob", "11,1 12,2", strategy="ours"), kept)

    def test_a_rename_is_stored_only_for_the_tables_that_have_its_column(self):
        tables = {"customers": "id,name 1,Ann", "products": "sku,total a,5"}
        for _ in self.graphs(tables, rename={"total": "total:double"}):
            listed = self.graph.command("source list")["rows"]
            self.assertEqual([bool(row["options"]) for row in listed], [False, True])

    def test_memory_may_be_a_number_of_bytes(self):
        paths = self.files({"customers": "id,name 1,Ann"})
        with braid.connect() as graph:
            with self.assertRaisesRegex(braid.InvalidError, '"1000" is not a size'):
                graph.load(paths, memory=1000)
            self.assertEqual(graph.load(paths, memory=64 << 20).nodes_inserted, 1)

    def test_dates_in_json_are_dates_unless_an_option_keeps_the_text(self):
        notes = self.folder / "notes.json"
        notes.write_text('[{"id": 1, "day": "2026-03-01"}]')
        for options, kind in (({}, "DATE"), ({"rename": {"day": "day:string"}}, "STRING")):
            with braid.connect() as graph:
                graph.load(notes, **options)
                self.assertEqual(graph.query("MATCH (n) RETURN valueType(n.day)").scalar(),
                                 f"{kind} NOT NULL")

    def test_only_whole_numbers_take_the_planned_type_of_integers(self):
        with braid.connect() as graph:
            graph.load({"T": pd.DataFrame({"id": [1], "v": [1]})})
            graph.load({"T": pd.DataFrame({"id": [2, 3, 4], "v": [2.0, -0.0, 2.5]})})
            values = [row[0] for row in graph.query("MATCH (n) RETURN n.v ORDER BY n.id")]
            self.assertEqual(repr(values), "[1, 2, -0.0, 2.5]")

    def test_a_pipeline_that_states_the_edges_does_not_double_them(self):
        for graph in self.graphs(SHOP):
            for number in 13, 14:
                [file] = self.files({"orders": f"id,customer_id {number},1"})
                edges = braid.Input(file, "HasCustomer", from_column="id", to_column="customer_id",
                                    foreign_key=True)
                for data in [[file, edges]] if number == 13 else [[file], [edges]]:
                    graph.load(data, infer=False)
            self.assertEqual(self.size(), (6, 4))

    def test_edges_keep_their_direction_and_their_number(self):
        people = {"people": "slug,name ann,Ann bob,Bob"}
        text = "MATCH (a)-[k:Knows]->() RETURN a.slug, k.since ORDER BY k.since"
        for _ in self.graphs(people | {"knows": "who,whom,since ann,bob,1 bob,ann,2"}):
            later = {"knows": "since,whom,who 3,bob,ann"}
            self.load(later)
            self.assertIsNone(self.load(later, mode="merge").commit)
            newer = {"knows": "who,whom,since bob,ann,4 ann,bob,1"}
            self.assertRaisesRegex(braid.KeyConflictError, "only its endpoints", self.load, newer,
                                   mode="merge")
            self.load(newer, mode="merge", id_column="who,whom")
            self.assertEqual(self.rows(text), [("ann", 1), ("ann", 3), ("bob", 4)])
            self.assertRaisesRegex(braid.KeyConflictError, "already has", self.load, later)
            self.load(later, source="again")
            self.assertIn("added again", self.said)

    def test_two_branches_that_disagree_conflict(self):
        for graph in self.graphs(SHOP):
            for name, key in ("one", 1), ("two", 2):
                self.load({"orders": f"id,customer_id 13,{key}"}, graph.create_branch(name))
            graph.merge("one")
            self.assertRaises(braid.ConflictError, graph.merge, "two")
            graph.merge("two", strategy="theirs")
            self.assertEqual(self.rows(BUYERS), [(11, "Ann"), (12, "Bob"), (13, "Bob")])

    @extended
    def test_each_of_many_resolved_rows_keeps_one_edge(self):
        self.start(branches=())
        graph, count = self.graph, 10_050
        self.load(SHOP, infer=True)
        for name, key in ("one", 1), ("two", 2):
            rows = " ".join(f"{n},{key}" for n in range(100, 100 + count))
            self.load({"orders": "id,customer_id " + rows}, graph.create_branch(name))
        graph.merge("one")
        graph.merge("two", strategy="theirs")
        self.assertEqual(self.rows("MATCH (o:Order)-->(c) WHERE o.id >= 100 RETURN c.id, count(*)"),
                         [(2, count)])

    def test_two_branches_give_one_key_to_different_labels(self):
        for graph in self.graphs(SHOP):
            self.load({"orders": "id,customer_id 13,1"}, graph.create_branch("one"))
            self.load({"customers": "id,name 13,Cat"}, graph.create_branch("two"))
            graph.merge("one")
            graph.merge("two")
            self.assertEqual(self.size(), (6, 3))
        for branch, name in zip(self.start(), ("cities", "people"), strict=True):
            branch.load(self.files({name: f"name,{name} Paris,1"}))
        self.graph.merge("one")
        self.assertRaises(braid.ConflictError, self.graph.merge, "two")

    def test_concurrent_loads_connect_each_others_rows(self):
        self.start(branches=())
        warnings.simplefilter("ignore")
        rows = {"orders": "id,customer_id {0},{0}", "customers": "id,name {0},N"}
        later = [{name: text.format(n)} for n in range(20, 40) for name, text in rows.items()]
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for loads in [SHOP] * 4, later:
                list(pool.map(lambda files: self.graph.load(files, mode="merge"),
                              list(map(self.files, loads))))
        self.assertEqual(self.size(), (44, 22))

    def test_a_transaction_and_a_dry_run_follow_the_plan(self):
        for graph in self.graphs(SHOP):
            newer = {"orders": "id,customer_id 11,2 12, 13,1"}
            self.assertEqual(self.load(newer, mode="merge", dry_run=True).edges_deleted, 1)
            with graph.transaction() as transaction:
                self.load(newer, transaction, mode="merge")
            self.assertEqual(self.rows(BUYERS), [(11, "Bob"), (13, "Ann")])

    @extended
    def test_a_load_in_pieces_moves_and_deletes_edges(self):
        def orders(count, shift):
            keys = ["1", "2", "", "1"]  # a shift leaves some unchanged
            return {"orders": "id,customer_id " + " ".join(
                f"{i},{keys[(i + shift) % 4]}" for i in range(count))}

        for _ in self.graphs(SHOP | orders(24000, 0)):
            for mode, count, shift in ("merge", 24000, 1), ("overwrite", 20000, 2):
                self.load(orders(count, shift), mode=mode, memory="64M")
                self.assertEqual(self.rows(BUYERS), [(i, "Bob" if (i + shift) % 4 == 1 else "Ann")
                                                     for i in range(count) if (i + shift) % 4 != 2])

    def test_many_rows_without_a_key_get_their_edges(self):
        self.start(schema="schemaless load node Visit { reference(By, Customer, who) }")
        self.load({"customers": SHOP["customers"], "visits": "who,page" + " 1,a" * 17000})
        self.assertEqual(self.size(), (17002, 17000))

    def test_a_key_finds_the_nodes_of_statements(self):
        for graph in self.graphs(SHOP):
            graph.create_branch("other")
            graph.execute("CREATE (:Customer {id: 8}) MERGE (:Customer {id: 9})")
            self.load({"orders": "id,customer_id 11,8 12,9"}, mode="merge")
            graph.load({"customers": pd.DataFrame({"id": [8, 9], "name": list("YZ")})},
                       mode="merge")
            self.assertEqual((self.rows(BUYERS), self.size()), ([(11, "Y"), (12, "Z")], (6, 2)))

    @unittest.skipUnless(os.access("/dev/shm", os.W_OK), "/dev/shm is not writable")
    def test_a_file_in_shared_memory_is_known_by_its_name(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm"))
        facts = pathlib.Path(folder, "facts.csv")
        facts.write_text("subject,predicate,object\na,likes,b\nb,likes,c\na,knows,c\n")
        for graph in self.graphs([facts]):
            with self.listening():
                self.assertIsNone(graph.load([facts], mode="merge", infer=False).commit)
            self.assertEqual(self.size(), (3, 3))

    def test_other_shapes_are_read_as_before(self):
        for tables, first, later in (
                ({"facts": "subject,predicate,object a,likes,b b,likes,c a,knows,c"}, {}, {}),
                ({"events": "kind,n a,1 a,1"}, {"id_column": "@row"}, {"id_column": "@row"}),
                ({"air": "OSL,Oslo TRD,Tr"}, {"header": False, "columns": ["code", "city"]}, {})):
            for _ in self.graphs(tables, **first):
                for infer in False, True:
                    self.assertIsNone(self.load(tables, mode="merge", infer=infer, **later).commit)
        self.load({"air": "City,Code Bodo,BOO"})
        self.assertEqual(self.rows("MATCH (a {code: 'BOO'}) RETURN a.city"), [("Bodo",)])

    def test_a_reversed_reference_turns_its_edges(self):
        *_, graph = self.graphs(SHOP)
        graph.apply_schema(graph.schema().replace("reference(", "reverse(HasCustomer) reference("))
        self.load(SHOP, mode="merge")
        self.assertEqual(self.rows("MATCH (a)-->() RETURN a.id ORDER BY a.id"), [(1,), (2,)])

    def test_tables_may_come_in_any_order(self):
        self.start(branches=())
        for name in "orders", "customers":
            self.graph.load(self.files({name: SHOP[name]}))
        self.assertEqual(self.rows(BUYERS), [(11, "Ann"), (12, "Bob")])
        self.load({"orders_feb": "id,customer_id 13,1"}, dry_run=True)
        self.assertIn('type="Order" makes them one type', self.said)
        self.load({"orders": "id,customer_id 14,none1"})
        self.assertIn('"none1" was stored as String', self.said)

    def test_without_a_plan_a_load_that_would_make_no_edges_fails(self):
        for schema in None, ("node Customer { id: I64 @key  name: String } edge HasCustomer: "
                             "Order -> Customer node Order { id: I64 @key  customer_id: I64 }"):
            self.start(schema=schema, branches=())
            edges = {"HasCustomer": "from,to 11,1"}
            self.load(SHOP | edges)
            self.assertRaisesRegex(braid.InvalidError, "no key", self.load, edges, mode="merge")
            with self.assertRaisesRegex(braid.InvalidError, "stored rows have HasCustomer edges"):
                self.load({"orders": "id,customer_id 11,2"}, mode="merge")
            self.load({"orders": "id,customer_id 11,2"}, mode="merge", infer=True)
            self.assertEqual(self.rows(BUYERS), [(11, "Bob"), (12, "Bob")])


class Declarations(PlanCase):
    def test_an_edited_plan_is_followed(self):
        self.start(schema="""schemaless load node Customer { key(name) }
            load node Sale { file("orders_*") key(shop, no) rename(who, buyer) skip(note)
                             reference(Made, Customer, buyer) reverse(Made) column(no, string) }""")
        for _ in range(2):
            self.load({"orders_jan": "shop,no,who,note a,1,Ann,x b,1,Ann,y",
                       "customers": "name,age Ann,7"}, mode="merge")
        self.assertEqual(self.rows("MATCH (:Customer)-[:Made]->(s) RETURN s {.*} ORDER BY s.shop"),
                         [({"shop": shop, "no": "1", "buyer": "Ann"},) for shop in "ab"])

    def test_a_bad_clause_says_how_to_write_it(self):
        for clause, message in (("key", "key(COLUMN...)"), ("key(a) key(b)", "keep one"),
                                ("from(a, B)", "one of file, key"), ("column(a, int)", "long")):
            with self.assertRaisesRegex(braid.ParseError, re.escape(message)):
                braid.init(":memory:", f"schemaless load node A {{ {clause} }}")

    def test_the_plan_survives_a_rename_a_copy_and_a_backup(self):
        graph = next(self.graphs(SHOP))
        graph.apply_schema('node Client @rename_from("Customer") { id: I64 @key  name: String? } '
                           "node Order { id: I64 @key  customer_id: I64? } "
                           "edge HasCustomer: Order -> Client")
        self.cli("copy", self.path, self.folder / "copy")
        self.cli("backup", self.folder / "copy", self.folder / "backup")
        self.cli("restore", self.folder / "backup", self.folder / "restored")
        with braid.open(self.folder / "restored") as restored:
            self.load({"orders": "id,customer_id 13,1"}, restored)
            self.assertEqual(self.size(restored), (5, 3))


class Guesses(PlanCase):
    def test_row_numbers_and_small_codes_are_no_references(self):
        tables = {"teams": "key_id,team_id,name 1,T-1,Reds 2,T-2,Blues",
                  "entries": "key_id,team_id,year 1,T-2,2020 2,T-1,2021 3,T-2,2022",
                  "towns": "id,name " + " ".join(f"{i},Town{i}" for i in range(1, 200)),
                  "lands": "code,dial C,0055 " + " ".join(f"C{i},{i}" for i in range(40, 60))}
        for _ in self.graphs(tables):
            self.assertEqual(self.rows("MATCH ()-[r]->() RETURN type(r)"), [("HasTeam",)] * 3)

    def test_a_doubtful_reference_names_its_option(self):
        tables = SHOP | {"orders": "id,payer_id 11,1 12,1"}
        for _ in self.graphs(tables):
            self.assertEqual(self.size(), (4, 0))
            self.assertIn('reference={"payer_id": "customers"}', self.said)
        for _ in self.graphs(tables, reference={"payer_id": "customers"}):
            self.load({"orders": "id,payer_id 13,2"})
            self.assertEqual(self.size(), (5, 3))

    def test_composite_keys(self):
        database = self.folder / "school.db"
        with contextlib.closing(sqlite3.connect(database)) as school:
            school.executescript("""
                CREATE TABLE courses (dept TEXT, num INT, title TEXT, PRIMARY KEY (dept, num));
                CREATE TABLE exams (id INTEGER PRIMARY KEY, num INT, dept TEXT,
                                    FOREIGN KEY (dept, num) REFERENCES courses);
                INSERT INTO courses VALUES ('CS', 1, 'Logic'), ('CS', 2, 'Data'), ('MA', 1, 'Sets');
                INSERT INTO exams VALUES (7, 1, 'CS'), (8, 1, 'MA');""")
        for data in database, {"courses": "dept,num,title CS,1,Logic CS,2,Data MA,1,Sets",
                               "exams": "id,num,dept 7,1,CS 8,1,MA"}:
            for _ in self.graphs(data):
                self.load({"exams": "id,num 7,2", "courses": "dept,num,title MA,1,Rings"},
                          mode="merge")
                self.assertEqual(self.rows("MATCH (e)-->(c) RETURN e.id, c.title ORDER BY e.id"),
                                 [(7, "Data"), (8, "Rings")])

    def test_frames_with_lists_and_edges(self):
        self.start(branches=())
        self.graph.load({"City": pd.DataFrame({"name": ["Oslo", "Bergen", "Hamar"]}),
                         "Tour": pd.DataFrame({"id": [1, 2], "cities": [["Oslo", "Hamar"], []]}),
                         "Line": pd.DataFrame({"source": ["Oslo"], "target": ["Bergen"]})})
        self.assertCountEqual(self.rows("MATCH ()-[r]->(c) RETURN type(r), c.name"),
                              [("HasCity", "Oslo"), ("HasCity", "Hamar"), ("Line", "Bergen")])


if __name__ == "__main__":
    unittest.main()
