# SPDX-License-Identifier: Apache-2.0
"""Ambiguous values and headers, partitions, edge lists, foreign keys and nested JSON."""

import contextlib
import json
import sqlite3
import unittest

import later_loads_test
from graph_case import BRAID
from mapping_test import FileCase, json_lines
from tiers import extended

VALUES = "node P { id: I64 @key  n: I32?  x: F64?  d: Date?  s: String? }"
LINKED = """node A { id: I64 @key  n: I32?  @range(n, 0..9) }
node B { id: I64 @key }
edge E: B -> A, B -> B
"""


class Shapes(FileCase):
    def stderr(self, command, *more, status=0):
        done = self.start(command, *more)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr.decode()

    def infer(self, files, options=""):
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        return self.stderr("init --infer", *self.write(files), *options.split())

    def column(self, kind, name):
        return [row.get(name) for row in self.data(kind)]

    def reload(self):
        path = self.folder / "bad.csv"
        path.write_text(path.read_text().replace("bad", "7"))
        self.braid("load --data bad.csv --type P")

    def test_rejects_keep_their_spelling(self):
        for text in ["id\tn\tx\td\n1\t1\t1.234,5\t01.31.2026\n2\tbad\t2.500\t03.04.2026\n",
                     '1,1,"1,234.5",31/01/2026,a\n2,bad,"2,500",04/03/2026,b\n']:
            self.load_files({"P.csv": text}, "--rejects", "bad.csv", schema=VALUES)
            self.reload()
            self.assertEqual(self.column("P", "x"), [1234.5, 2500])
            self.assertEqual(self.column("P", "d"), ["2026-01-31", "2026-03-04"])

    def test_only_earlier_rejects_are_removed(self):
        self.write({"bad.3.csv": "mine"})
        for again in ["id\nx\n", "id\n1\n"]:
            self.load_files({"P.csv": "id\nx\n", "P_2.csv": "id\ny\n"}, "--rejects", "bad.csv",
                            schema=VALUES)
            self.assertTrue((self.folder / "bad.2.csv").exists())
            self.braid("load --rejects bad.csv --data", *self.write({"P.csv": again}))
            self.assertEqual([path.name for path in self.folder.glob("bad.?.csv")], ["bad.3.csv"])

    def test_partitions(self):
        files = {"P/x=1/s=a%2Fb/f.csv": "id,n\n1,bad\n", "P/x=2/s=NULL/f.json": '{"id":2,"n":"3"}'}
        for name in files:
            (self.folder / name).parent.mkdir(parents=True)
        self.infer(files)
        self.assertEqual(self.column("P", "x"), [1, 2])
        self.create(VALUES, rows=None)
        command = "load --data P --type P --key k --rejects bad.csv"
        self.assertEqual(self.json(command)["commit"], self.json(command)["commit"])
        self.reload()
        self.assertEqual(self.data("P"),
                         [{"id": 1, "n": 7, "x": 1, "s": "a/b"}, {"id": 2, "n": 3, "x": 2}])
        (self.folder / "P/x=2").rename(self.folder / "P/x=3")
        self.refused("idempotency_conflict", command)

    def test_schemaless_tables_with_the_same_ids(self):
        self.write({"products.csv": "id,title\n1,X\n"})
        self.load_files({"customers.csv": "id,name\n1,A\n"}, schema="schemaless")
        self.assertIn("id:ID(", self.stderr("load --no-infer --mode merge --data products.csv",
                                            status=4))
        self.braid("load --mode merge --data customers.csv --data products.csv "
                   "--rename id=id:ID(Product)")
        self.assertEqual(len(self.export()), 2)
        self.create("schemaless", rows=None)
        self.assertIn("id:ID(", self.stderr("load --no-infer --data customers.csv products.csv",
                                            status=4))
        self.braid("load --data customers.csv products.csv")
        self.assertEqual(len(self.export()), 2)

    @extended
    def test_doubtful_values(self):
        for text, options, values, warning in [
            ('id,p,v\n1,9.99,"3,10"\n2,5.25,"1,2"\n', "", ["3,10", "1,2"], "v=v:double"),
            ('id,p,v\n1,9.99,"3,10"\n', "--rename v=v:double", [3.1], ""),
            ('id,v\n1,"3,10"\n', "", ["3,10"], "--decimal-mark"),
            ("id,v\n1,1.1\n2,1.10\n", "", ["1.1", "1.10"], "v=v:double"),
            ("id,v\n1,1.1\n2,1.10\n", "--rename v=v:double", [1.1, 1.1], ""),
            ("id,v\n1,1.25\n2,1.10\n3,0.10000000000000001\n", "", [1.25, 1.1, 0.1], ""),
            ("id,v\n1,12345678901234567.89\n", "", [12345678901234568], "rounded"),
            ("id,v:double\n1,9007199254740993\n", "", [2 ** 53], "rounded"),
            ("id,de,v\n1,31.01.2026,03/04/2026\n", "", ["03/04/2026"], "--date-order"),
            ("id,v\n1,5\n2,?\n", "", [5, None], ""),
            ("name,v\nA,3\nSumme,3\n", "", [3], "total"),
            ("id,v\n1, a \n", "", ["a"], "--spaces"),
            ("id,v\n1, a \n", "--spaces trim", ["a"], ""),
            ("id,v\n 1, a \n2, \n", "--spaces keep", [" a ", " "], ""),
        ]:
            with self.subTest(text=text, options=options):
                printed = self.infer({"T.csv": text}, options)
                self.assertEqual(self.column("T", "v"), values)
                self.assertIn(warning, printed)
                self.assertEqual(printed.count("warning:"), bool(warning), printed)

    def test_doubtful_headers(self):
        self.infer({"T.csv": "name,,\nann,x,y\nbob,z,w\n"})
        self.assertEqual(self.column("T", "name"), ["ann", "bob"])
        self.assertIn("--no-header", self.infer({"T.csv": "ann,x\nbob,y\n"}))
        self.infer({"user.csv": "Al,30\nBo,40\n", "city.csv": "Ulm,1\nRom,2\n",
                    "lives.csv": "Al,Ulm\nBo,Rom\n"})
        self.assertEqual(self.edges(), [("Al", "Ulm"), ("Bo", "Rom")])

    def test_an_exported_row_that_equals_its_header(self):
        schema = "node T { id: String @key  v: String }"
        self.create(schema, rows=[{"type": "T", "data": {"id": "id", "v": "v"}}])
        self.load_files({"T.csv": self.braid("export --format csv --type T")}, schema=schema)
        self.assertEqual(self.data("T"), [{"id": "id", "v": "v"}])

    def test_column_names_give_the_direction(self):
        for header in ["to_user,from_user", "followee_id,follower_id", "toUser,fromUser"]:
            self.infer({"users.csv": "id\n1\n2\n", "follows.csv": header + "\n1,2\n"})
            self.assertEqual(self.edges(), [("2", "1")])

    def test_the_edge_of_a_rejected_node_is_rejected(self):
        rest = {"B.csv": "id\n1\n2\n", "E.csv": "from,to\n2,1\n1,2\n"}
        for nodes in [{"A.csv": "n,id\nbad,01\n"}, {"A.csv": "id,n\n1,10\n"},
                      {"a.jsonl": json_lines({"type": "A", "data": {"n": "bad", "id": 1}})}]:
            self.load_files(nodes | rest, "--rejects", "bad.csv", schema=LINKED)
            self.assertEqual(self.edges(), [("1", "2")])
        self.create(LINKED, rows=())
        (self.folder / "A.csv").write_text("id,n\n5,5\n1,2,3\n")
        load = "load --rejects bad.csv --data A.csv --data B.csv --data E.csv"
        self.assertIn("no readable id", self.refused("bad_request", load)["message"])
        self.braid(f"{load} --from-type B --to-type B")
        self.assertEqual(self.edges(), [("1", "2"), ("2", "1")])

    @extended
    def test_edge_lists(self):
        for name, text, ids, edges in [
            ("edges.csv", "source,target,weight\na,b,1\n", ["a", "b"], ["ab"]),
            ("ring.csv", "a,b\nb,c\nc,a\n", ["a", "b", "c"], ["ab", "bc", "ca"]),
            ("snap.txt", "# Graph\n# FromNodeId\tToNodeId\n0\t1\n0\t2\n", [0, 1, 2], ["01", "02"]),
            ("nx.txt", "0 1\n0 2\n", [0, 1, 2], ["01", "02"]),
        ]:
            with self.subTest(name):
                self.infer({name: text})
                self.assertEqual(self.column("Node", "id"), ids)
                self.assertEqual(self.edges(), [tuple(pair) for pair in edges])
                self.load_files({name: text}, "--create-nodes", schema="schemaless")
                self.assertEqual(self.query("MATCH (n:Node) RETURN n.id ORDER BY n.id"),
                                 [(each,) for each in ids])

    def test_the_attributes_of_networkx_keep_their_values(self):
        self.load_files({"nx.txt": "0 1 {'w': np.float64(1.5), 'tag': 'a, b', 'on': True}\n"
                                   "0 2 {}\n"
                                   "1 2 {u'w': 2.0, 'tag': None, "
                                   "'more': {'x': (1, {}), 'y': []}}\n"},
                        "--create-nodes", schema="schemaless")
        self.assertEqual(
            self.query("MATCH (a)-[e]->(b) RETURN e.w, e.tag, e.on, e.more ORDER BY a.id, b.id"),
            [(1.5, "a, b", True, None), (None, None, None, None),
             (2.0, None, None, {"x": [1, {}], "y": []})])

    def test_only_missing_nodes_are_created(self):
        self.load_files({"A.csv": "id,n\n1,5\n"}, schema=LINKED)
        self.write({"E.csv": "from,to\n7,1\n7,2\n7,3\n7,4\n", "A.csv": "id,n\n2,6\n4,bad\n"})
        command = "load --rejects bad.csv --data A.csv --data E.csv --create-nodes"
        self.assertIn("--to-type", self.stderr(command, status=1))
        self.refused("bad_request", command + " --mode replace")
        self.braid(command + " --to-type A")
        self.assertEqual(self.data("A"), [{"id": 1, "n": 5}, {"id": 2, "n": 6}, {"id": 3}])
        self.assertEqual(self.edges(), [("7", "1"), ("7", "2"), ("7", "3")])
        self.verify()

    def test_wrapped_json(self):
        rows = [{"id": 1}, {"id": 2}]
        for document, path in [({"data": rows, "next": None}, "data"), ({"data": rows}, "data"),
                               ({"a": ['\\"],' * 60_000], "r": {"n": 1, "b": rows}}, "r.b")]:
            files = {"T.json": json.dumps(document, indent=1)}
            self.assertIn(f"--json-rows '{path}'", self.infer(files))
            self.infer(files, "--json-rows " + path)
            self.assertEqual(self.data("T"), rows)
        self.refused("bad_request", "load --data T.json --json-rows other")
        self.assertIn("orient=", self.infer({"T.json": '{"n":{"0":1,"1":2}}'}))
        self.infer({"T.json": json.dumps({"nodes": rows, "links": [{"source": 2, "target": 1}]})},
                   "--json-rows nodes --infer T.json --json-rows links --type E")
        self.assertEqual(self.edges(), [("2", "1")])

    def test_foreign_keys(self):
        files = {"customers.csv": "id\n1\n3\n",
                 "orders.csv": "id,customer_id,total\n1,3,5\n2,,6\n3,1,7\n"}
        edges = "orders.csv --type PlacedBy --from-column id --to-column customer_id"
        self.infer(files, f"--infer {edges} --foreign-key")
        self.assertEqual(self.edges(), [("1", "3"), ("3", "1")])
        for more in ["", "--skip-column total"]:
            self.assertIn("--foreign-key", self.stderr(f"load --data {edges} {more}", status=1))
        done = self.run_program(
            [BRAID, "schema", "infer", *files, "--data", *edges.split(), "--foreign-key"])
        self.assertIn(b"edge PlacedBy: Order -> Customer\n", done.stdout)

    def test_a_misspelt_record(self):
        self.create(VALUES, rows=None)
        for name in ["typ", "tpye", "Type"]:
            self.write({"x.jsonl": json_lines({name: "P", "data": {"id": 1}})})
            printed = self.stderr("load --data x.jsonl", status=1)
            self.assertIn("field: " + name, printed)
            self.assertNotIn("--type", printed)

    def test_pipes(self):
        self.graph = self.folder / "g"
        self.run_program(["bash", "-c", '"$0" init g --infer <(echo id; echo 1) --type T && '
                          '"$0" load g --data <(echo id; echo 2) --type T', BRAID])
        self.assertEqual(self.column("T", "id"), [1, 2])


def feed(*quakes):
    """Each quake is its code, its magnitude and its network."""
    return [{"type": "Feature", "geometry": {"type": "Point", "coordinates": [1, 2]},
             "properties": {"url": "u", "id": code, "mag": size, "net": net}}
            for code, size, net in quakes]


def document(value):
    return json.dumps(value) + "\n"


class NestedJson(later_loads_test.LaterCase):
    FORMS = (lambda rows: document({"features": rows, "name": "q", "type": "FeatureCollection"}),
             document, lambda rows: json_lines(*rows))

    def test_later_loads_and_refreshes_remember_nested_members(self):
        query = ("MATCH (q:Quake)-->(n:Network) RETURN q.properties.id, q.magnitude, "
                 "q.properties.url, n.id ORDER BY q.properties.id")
        for form in self.FORMS:
            files = {"quakes.json": form(feed(("a", 1.5, "us"), ("b", 2.5, "ci")))}
            for _ in self.both({"networks.csv": "id us ci"}):
                self.load(files, "--id-column", "properties.id",
                          "--rename", "properties.mag=magnitude", "--skip-column", "properties.url",
                          "--reference", "properties.net=Network")
                self.run_braid("mutate", "g", "-e",
                               "MATCH (q:Quake {magnitude: 1.5}) SET q.magnitude = 1.25")
                self.write({"quakes.json": form(feed(("c", 3.5, "us"), ("a", 1.5, "ci")))})
                self.run_braid("refresh", "g")
                self.load({"quakes_2.json": form(feed(("c", 4.5, "ci")))}, "--mode", "merge")
                self.assertEqual(self.rows(query), "a,1.25,,ci c,4.5,,ci")

    def test_nested_members_are_endpoints(self):
        def links(*pairs):
            return json_lines(*({"by": {"id": a}, "of": {"user": {"id": b}}} for a, b in pairs))

        for _ in self.both({"users.csv": "id 1 2"}):
            self.load({"likes.json": links((1, 2))}, "--infer", "--from-column", "by.id",
                      "--to-column", "of.user.id")
            self.load({"likes_2.json": links((2, 2))})
            self.assertEqual(self.rows("MATCH (a)-[:Likes]->(b) RETURN a.id, b.id ORDER BY a.id"),
                             "1,2 2,2")

    def test_a_name_with_a_dot_wins(self):
        rows = [{"id": 1, "a": {"b": "inner"}, "a.b": "own"}, {"id": 2, "a": {"b": "inner"}}]
        for members in ([("r", {"s": [{"id": 9}]}), ("r.s", rows)], [("r.s", rows), ("r", 0)],
                        [("r.s", rows), ("r", {"s": [{"id": 9}]})]):
            self.init({"items.json": document(dict(members))}, "--json-rows", "r.s",
                      "--rename", "a.b=x")
            self.assertEqual(self.rows("MATCH (n) RETURN n.id, n.x ORDER BY n.id"), "1,own 2,inner")

    def test_a_path_that_no_row_has_is_refused(self):
        self.init({"quakes.json": document(feed(("a", 1.5, "us")))}, "--schemaless")
        self.assertIn("no input has", self.load({}, "quakes.json", "--skip-column",
                                                "properties.uri", fails=True))

    def test_an_object_that_only_wraps_rows_gives_them(self):
        rows = [{"id": 1}, {"id": 2}]
        for wrap in (lambda rows: {"count": 2, "request_id": "r", "results": rows},
                     lambda rows: {"data": {"users": rows}}):
            for _ in self.both({"items.json": document(wrap(rows))}):
                self.assertIn("wrapped_json", self.said)
                self.load({"items.json": document(wrap([]))})
                self.assertEqual(self.rows("MATCH (n:Item) RETURN n.id ORDER BY n.id"), "1 2")

    def test_several_arrays_are_refused(self):
        self.init({"items.csv": "id 1"})
        files = {"items.json": document({"old": [{"id": 2}], "page": {"new": [{"id": 3}]}})}
        self.assertIn("--json-rows 'page.new'", self.load(files, fails=True))
        self.load(files, "--json-rows", "page.new")
        self.assertEqual(self.rows("MATCH (n) RETURN n.id ORDER BY n.id"), "1 3")

    def test_the_tables_of_one_object_are_refreshed(self):
        def shop(*users):
            return {"shop.json": document({"users": [{"id": each} for each in users],
                                           "posts": [{"id": 9}]})}

        for _ in self.both(shop(1)):
            self.write(shop(1, 2))
            self.run_braid("refresh", "g")
            self.load({"shop.json": document({"users": [{"id": 3}], "posts": []})})
            self.assertEqual(self.rows("MATCH (n:User) RETURN n.id ORDER BY n.id"), "1 2 3")

    def test_a_record_with_a_list_stays_a_row(self):
        lines = [{"n": 1}, {"n": 2}]
        for name, record, *options in [
                ("orders.json", {"order_id": 7, "lines": lines}),
                ("orders.jsonl", {"total": 7, "lines": lines}),
                ("orders.json", {"total": 7, "lines": lines}, "--id-column", "total")]:
            self.init({name: document(record)}, *options)
            self.assertEqual(self.rows("MATCH (n) RETURN size(n.lines)"), "2")

    def test_a_type_that_has_the_array_as_a_property_keeps_its_row(self):
        record = {"total": 7, "lines": [{"n": 1}, {"n": 2}]}
        for _ in self.both({"orders.json": document([record])}):
            self.write({"orders.json": document(record)})
            self.run_braid("refresh", "g")
            self.assertEqual(self.rows("MATCH (n) RETURN size(n.lines)"), "2")
        self.new_folder()
        self.run_braid("init", "g", "--schemaless")
        self.load({"orders.json": document([record])}, "--type", "Order")  # it gets no plan
        self.write({"orders.json": document(record | {"total": 8})})
        self.run_braid("refresh", "g")
        self.assertEqual(self.rows("MATCH (n) RETURN n.total"), "8")


class IncompleteTables(later_loads_test.LaterCase):
    def test_a_list_of_codes_does_not_give_the_delimiter(self):
        for mark, other in ",;", ";,", ",|":
            for lists in ("DK;FI;IS", "AU;ID;NZ;TO", "ES;PT"), ("ID;TO", "DK;FI", "ES;PT"):
                rows = [f"{i}{mark}r{mark}{each.replace(';', other)}" for i, each in
                        zip("abc", lists, strict=True)]
                self.init({"items.csv": " ".join([f"code{mark}name{mark}parts", *rows])})
                self.assertEqual(self.rows("MATCH (n) RETURN n.code ORDER BY n.code"), "a b c")

    def test_blank_rows_of_json_and_sqlite_are_skipped(self):
        rows = [{"id": 1, "x": "a"}, {"id": None, "x": ""}, {}, {"id": 2, "x": None}]
        self.init({"items.json": document(rows)})
        with contextlib.closing(sqlite3.connect(self.folder / "s.db")) as database, database:
            database.executescript("CREATE TABLE items (id, x); "
                                   "INSERT INTO items VALUES (NULL, NULL), (3, 'c'), ('', '')")
        self.load({}, "s.db")
        self.assertIn("id: I64 @key", self.schema())
        self.assertEqual(self.rows("MATCH (n) RETURN n.id ORDER BY n.id"), "1 2 3")

    def test_a_referenced_column_may_have_missing_values(self):
        query = "MATCH (t:Town)-->(c:Country) RETURN t.id, c.name ORDER BY t.id"
        for countries, (one, two) in [
                ("name,code Aland,AX Namibia, Nauru, Peru,PE", ("AX", "PE")),
                ('code,name AX,Aland "",Namibia "",Nauru PE,Peru', ("AX", "PE")),
                ("id,name 248,Aland NA,Namibia NA,Nauru 604,Peru", (248, 604))]:
            files = {"countries.csv": countries, "towns.csv": f"id,country 1,{one} 2,{two} 3,"}
            for _ in self.both(files):
                self.write({"towns.csv": f"id,country 1,{one} 2,{two} 3, 4,{two}"})
                self.run_braid("refresh", "g")
                self.assertEqual(self.rows(query), "1,Aland 2,Peru 4,Peru")


if __name__ == "__main__":
    unittest.main()
