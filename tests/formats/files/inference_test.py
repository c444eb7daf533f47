# SPDX-License-Identifier: Apache-2.0
"""The shapes in which people publish graphs. Each gives one graph, whatever the way in."""

import json
import unittest

from graph_case import BRAID
from mapping_test import FileCase, json_lines
from tiers import extended

CLUB = {"club-nodes.csv": "Id,Label\na,A\nb,B\nc,C\n",
        "club-edges.csv": "Source,Target,Type,id\na,b,Undirected,0\nb,c,Undirected,0\n"}
SHOP = {"customers.csv": "id,name\n1,a\n2,b\n",
        "employees.csv": "id,name,reports_to\n1,e,NULL\n2,f,1\n",
        "orders.csv": "id,name,customer_id,employee_id,quantity\n1,o,2,1,1\n2,p,,2,2\n3,q,1,2,2\n",
        "products.csv": "id,name\n1,x\n2,y\n",
        "order_lines.csv": "order_id,product_id,quantity\n1,2,1\n3,2,2\n"}
SHOP_EDGES = ["f ReportsTo e", "o HasCustomer b", "q HasCustomer a", "o HasEmployee e",
              "p HasEmployee f", "q HasEmployee f", "o OrderLines y", "q OrderLines y"]
PEOPLE = {"people.csv": "id,name\n1,a\n2,b\n"}


class Inference(FileCase):
    def init(self, *words, status=0):
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        done = self.start("init", *words)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr.decode()

    def content(self, *more):
        """The number of nodes by label, and the edges as text. Nodes show their name or id."""
        def shown(properties):
            named = {name.lower(): value for name, value in properties.items()}
            return next(str(named[key]) for key in ("name", "id", "column_1") if key in named)

        def rows(text):
            return self.json("query --lang cypher", *more, "-e", text)["rows"]

        nodes = rows("MATCH (n) UNWIND labels(n) AS l RETURN l, count(*) AS n")
        edges = rows("MATCH (a)-[e]->(b) "
                     "RETURN properties(a) AS a, type(e) AS e, properties(b) AS b")
        return ({row["l"]: row["n"] for row in nodes},
                sorted(f"{shown(row['a'])} {row['e']} {shown(row['b'])}" for row in edges))

    def check(self, files, nodes, edges, *options):
        """Returns the messages of the typed graph, which becomes the current one."""
        names = self.write(files)
        self.init("--schemaless", *options, "--infer", *reversed(names))
        self.assertEqual(self.content(), (nodes, sorted(edges)), files)
        said = self.init(*options, "--infer", *names)
        self.assertEqual(self.content(), (nodes, sorted(edges)), said)
        return said

    def test_a_pair_of_files(self):
        said = self.check(CLUB, {"Node": 3}, ["a Edge b", "b Edge c"])
        self.assertIn("club-nodes.csv: 3 nodes Node, key Id\n"
                      "club-edges.csv: 2 edges Edge, from Node (Source) to Node (Target)\n", said)
        self.braid("load --data club-edges.csv --source again")
        self.assertEqual(len(self.edges()), 4)

    def test_two_pairs_keep_apart(self):
        other = {"team-nodes.csv": "Id\na\nb\n", "team-edges.csv": "Source,Target\nb,a\n"}
        self.check(CLUB | other, {"Club": 3, "Team": 2},
                   ["a ClubEdge b", "b ClubEdge c", "b TeamEdge a"])

    def test_a_pair_that_does_not_fit_is_refused(self):
        files = CLUB | {"club-edges.csv": "Source,Target\nx,y\n"}
        self.assertIn("--create-nodes", self.init("--infer", *self.write(files), status=1))

    def test_edges_refer_to_the_index_of_a_frame(self):
        for index in ["", "index"]:
            self.check({"x-nodes.csv": index + ",name\n0,a\n1,b\n",
                        "x-edges.csv": "source,target\n1,0\n"}, {"Node": 2}, ["b Edge a"])

    @extended
    def test_edge_lists_under_any_header(self):
        for header in ["node_1,node_2", "u,v", "userA,userB", "von,nach", "user_id,friend_id"]:
            for a, b, c in ["012", "xyz"]:
                self.check({"e.csv": f"{header},weight\n{a},{b},1\n{a},{c},1\n{b},{c},2\n"},
                           {"Node": 3}, [f"{a} E {b}", f"{a} E {c}", f"{b} E {c}"])

    def test_a_guess_names_the_other_reading(self):
        files = {"e.csv": "von,nach\n1,2\n1,3\n2,3\n"}
        self.assertIn("--id-column @row", self.init("--infer", *self.write(files)))
        self.check(files, {"E": 3}, [], "--id-column", "@row")

    @extended
    def test_tables_that_are_not_edges(self):
        for text in ["x,y\n1,2\n1,1\n2,2\n", "id,group\n1,1\n2,1\n3,2\n",
                     "first_name,last_name\nLee,Kim\nKim,Lee\nLee,Ito\n",
                     "Id,Label\na,a\nb,b\nc,c\n", "name,Type 1,Type 2\na,x,y\nb,y,x\nc,x,y\n",
                     "start_year,end_year\n1,2\n2,3\n1,3\n"]:
            self.check({"things.csv": text}, {"Thing": 3}, [])

    def test_a_later_id_makes_the_rows_nodes(self):
        cities = ("name,country,region,placeid\nAlby,N,Brell,71\nBrell,N,Brell,52\n"
                  "Alby,S,Eskby,93\nEskby,S,Eskby,34\n")
        self.check({"cities.csv": cities}, {"City": 4}, [])

    def test_a_header_may_be_one_value_of_its_column(self):
        self.check({"languages.csv": "alpha2,English\nde,German\nen,English\nfr,French\n"},
                   {"Language": 3}, [])

    def test_two_kinds_of_endpoints_keep_their_numbers_apart(self):
        ratings = {"ratings.csv": "userId,movieId,stars\n1,1,5\n1,2,4\n2,1,3\n"}
        self.check(ratings, {"User": 2, "Movie": 2}, ["1 Ratings 1", "1 Ratings 2", "2 Ratings 1"])
        self.check(ratings | {"movies.csv": "movieId,name\n1,m\n2,n\n3,o\n"},
                   {"User": 2, "Movie": 3}, ["1 Ratings m", "1 Ratings n", "2 Ratings m"])
        self.check(ratings | {"movies.csv": "movieId,name\n1,m\n2,n\n3,o\n",
                              "scores.csv": "movieId,name\n1,s\n2,t\n"},
                   {"User": 2, "Movie": 3, "Score": 2},
                   ["1 Ratings m", "1 Ratings n", "2 Ratings m", "s HasMovie m", "t HasMovie n"])

    def test_triples(self):
        for header in ["", "head\trelation\ttail\n", "subject\tpredicate\tobject\n"]:
            files = {"train.tsv": header + "a\tIs\tb\nb\tIs\tc\na\tHas\tc\n",
                     "test.tsv": header + "c\tHas\td\nd\tHas\tc\n"}
            self.check(files, {"Node": 4}, ["a Is b", "b Is c", "a Has c", "c Has d", "d Has c"])

    def test_a_small_file_of_triples_beside_a_larger_one(self):
        self.check({"test.txt": "c\tIs\tx\nd\tIs\tx\ne\tIs\tx\n",
                    "train.txt": "a\tIs\tb\nb\tIs\tc\na\tIs\tc\n"}, {"Node": 6},
                   ["a Is b", "b Is c", "a Is c", "c Is x", "d Is x", "e Is x"], "--no-header")

    def test_edges_whose_sources_happen_to_be_unique(self):
        files = {"city.csv": "x,1\ny,2\n", "follows.csv": "a,b\na,c\n",
                 "works.csv": "a,x\nb,x\nc,y\n", "user.csv": "a,30\nb,40\nc,50\n"}
        self.check(files, {"City": 2, "User": 3}, [
            "a Follows b", "a Follows c", "a Works x", "b Works x", "c Works y"], "--no-header")

    def test_an_adjacency_matrix_is_not_a_list(self):
        matrix = "id,a,b,c\na,0,1,0\nb,0,0,1\nc,0,0,0\n"
        self.assertIn("matrix", self.check({"m.csv": matrix}, {"M": 3}, []))
        self.refused("unsupported", "load --infer --data",
                     *self.write(CLUB | {"club-edges.csv": matrix}))

    def test_ids_as_floats_in_tables_with_a_prefix(self):
        self.check({"raw_people.csv": PEOPLE["people.csv"],
                    "raw_notes.csv": "id,personId\n7,2.0\n8,\n"},
                   {"RawPerson": 2, "RawNote": 2}, ["7 HasPerson b"])
        self.check({"e.csv": "FromNodeId,ToNodeId\n1.0,2.0\n"}, {"Node": 2}, ["1 E 2"])

    def test_types_that_a_schema_would_confuse(self):
        said = self.check({"t.csv": "head,relation,tail\na,CbG,b\nb,CBG,a\n"}, {"Node": 2},
                          ["a CbG b", "b CBG a"])
        self.assertIn("schemaless", said)

    def test_several_labels(self):
        self.check({"staff.csv": "id:ID,:LABEL\n1,Admin;Person\n2,Person\n",
                    "knows.csv": "a,b\n1,2\n"}, {"Admin": 1, "Person": 2}, ["1 Knows 2"])

    def test_relational_tables(self):
        self.check(SHOP, {"Customer": 2, "Employee": 2, "Order": 3, "Product": 2}, SHOP_EDGES)
        self.assertEqual([row.get("customer_id") for row in self.data("Order")], [2, None, 1])
        self.braid("mutate -e", "CREATE (:Order {id: 9})")

    def test_foreign_keys_of_a_table_without_a_key(self):
        visits = "day,name,person_id\n1,v,2\n1,v,2\n2,w,1\n2,x,7\n"
        said = self.check(PEOPLE | {"visits.csv": visits}, {"Person": 2, "Visit": 4},
                          ["v HasPerson b", "v HasPerson b", "w HasPerson a"])
        self.assertIn("up to 4 edges", said)

    def test_a_foreign_key_that_most_objects_lack(self):
        rows = [{"id": i, "text": "x" * 2000} for i in range(300)] + [{"id": 300, "person_id": 2}]
        self.check(PEOPLE | {"notes.jsonl": json_lines(*rows)}, {"Person": 2, "Note": 301},
                   ["300 HasPerson b"])

    def test_foreign_keys_in_parts_without_a_header(self):
        self.check(PEOPLE | {"notes.csv": "id,person_id\n7,1\n", "notes_2.csv": "8,2\n"},
                   {"Person": 2, "Note": 2}, ["7 HasPerson a", "8 HasPerson b"])

    def test_small_integers_are_no_foreign_key(self):
        said = self.check(PEOPLE | {"rooms.csv": "id,people,floor_id\n1,2,1\n2,1,1\n"},
                          {"Person": 2, "Room": 2}, [])
        self.assertIn("--reference 'floor_id=people'", said)

    def test_tables_without_headers(self):
        routes = [(i, (i * 7 + 3) % 40) for i in range(40)] + [(0, 1), (0, 3)]
        files = {"ports.dat": "".join(f'{i},"P{i}",\\N,0.5\n' for i in range(40)),
                 "routes.dat": "".join(f"X,{a},Y,{b},0\n" for a, b in routes) + "X,\\N,Y,1,0\n"}
        self.check(files, {"Port": 40}, [f"{a} Routes {b}" for a, b in routes],
                   "--rejects", "bad.csv")
        heights = {"hills.dat": "".join(f'H{i},{i},0.5,x\n' for i in range(-1, 30))}
        self.check({"ports.dat": files["ports.dat"]} | heights, {"Port": 40, "Hill": 31}, [])

    def test_bad_rows(self):
        files = {"people.csv": "id,name\n1,a\n2,b,c\n3,d\n4,e\n4,f\n",
                 "knows.csv": "source,target\n1,4\n1,9\n"}
        self.assertIn("--rejects", self.init("--infer", *self.write(files), status=1))
        self.check(files, {"Person": 3}, ["a Knows e"], "--rejects", "bad.csv")
        self.assertEqual((self.folder / "bad.csv").read_text(), "id,name\n2,b,c\n4,f\n")
        done = self.run_program([BRAID, "schema", "infer", *files, "--rejects", "bad.csv"])
        self.assertIn(b"edge Knows: Person -> Person", done.stdout)
        self.assertEqual((self.folder / "bad.csv").read_text(), "id,name\n2,b,c\n")

    def test_an_edited_schema_decides_the_foreign_keys(self):
        done = self.run_program([BRAID, "schema", "infer", "--json", *self.write(SHOP)])
        schema = json.loads(done.stdout)["schema"]
        self.create(schema.replace("edge ReportsTo: Employee -> Employee", ""), rows=None)
        plan = self.json("load --infer --data", *SHOP)["plan"]
        self.assertEqual([step["role"] for step in plan],
                         ["nodes"] * 4 + ["edges"] + ["foreign_key"] * 2)
        self.assertEqual(self.content()[1], sorted(SHOP_EDGES[1:]))

    def test_one_file_at_a_time_on_a_branch_and_again(self):
        self.create("schemaless", rows=None)
        commands = [f"load --infer --branch b --from main --key {name} --data {name}"
                    for name in self.write(SHOP)]
        commits = [self.json(command)["commit"] for command in commands]
        self.braid("optimize")
        self.assertEqual([self.json(command)["commit"] for command in commands], commits)
        self.assertEqual(self.content("--branch", "b")[1], sorted(SHOP_EDGES))
        self.assertEqual(self.content(), ({}, []))
        self.braid("branch delete b --yes")
        self.assertEqual(self.json(commands[2])["commit"], commits[2])
        self.refused("idempotency_conflict", commands[2].replace("--infer", "--mode merge"))

    def test_plain_loads_find_the_inferred_id_spaces(self):
        self.write({"new.csv": "id,name\n1,r\n", "pairs.csv": "a,b\n1,1\n"})
        for flushes in [False, True]:
            self.init("--schemaless", "--infer", *self.write(SHOP))
            if flushes:
                self.braid("optimize")
            self.braid("load --data new.csv --type Order --mode merge")
            self.refused("key_conflict", "load --data customers.csv")
            self.braid("load --data pairs.csv --type P --from-column a --to-column b "
                       "--from-type Order --to-type Product")
            nodes, edges = self.content()
            self.assertEqual(nodes["Order"], 3)
            self.assertIn("r P x", edges)

    def test_stored_nodes_of_another_kind_are_no_endpoints(self):
        self.init("--schemaless", "--infer", *self.write(PEOPLE))
        self.braid("load --infer --data",
                   *self.write({"items.csv": "order_id,product_id\n1,2\n1,1\n2,1\n"}))
        self.assertEqual(self.content(), ({"Person": 2, "Order": 2, "Product": 2},
                                          ["1 Items 1", "1 Items 2", "2 Items 1"]))

    def test_an_update_does_not_repeat_the_edges_of_foreign_keys(self):
        for options in [[], ["--schemaless"]]:
            notes = {"notes.csv": "id,person_id\n1,1\n2,1\n"}
            self.init(*options, "--infer", *self.write(PEOPLE | notes))
            self.write({"notes.csv": "id,person_id\n1,2\n3,2\n"})
            self.braid("load --infer --mode merge --data notes.csv")
            self.assertEqual(self.content()[1], ["1 HasPerson b", "2 HasPerson a", "3 HasPerson b"])

    def test_an_export_with_foreign_keys(self):
        self.init("--infer", *self.write(PEOPLE | {"notes.csv": "id,person_id\n1,2\n2,2\n"}))
        self.braid("export --format csv --output out/")
        self.write({"all.jsonl": self.braid("export")})
        for words in ["--infer out", "--infer all.jsonl", "--schemaless --infer out"]:
            self.init(*words.split())
            self.assertEqual(self.content()[1], ["1 HasPerson b", "2 HasPerson b"])

    def test_graph_files_that_both_number_their_edges(self):
        self.create("schemaless", rows=None)
        for a, b in ["ab", "cd"]:
            text = json.dumps({"nodes": [{"id": a}, {"id": b}],
                               "links": [{"id": 0, "source": a, "target": b}]})
            self.braid("load --infer --data", *self.write({a + ".json": text}))
        self.assertEqual(self.content(), ({"Node": 4}, ["a Edge b", "c Edge d"]))

    def test_the_index_of_a_filtered_frame_is_no_key(self):
        self.assertIn("key name", self.check({"t.csv": ",name\n0,a\n2,b\n"}, {"T": 2}, []))

    def test_a_column_that_is_not_what_its_header_says(self):
        for text, word in [("id,price:double\n1,1 kg\n2,2 kg\n3,3 kg\n", "is String"),
                           ("id,born\n1,32904\n", "spreadsheet")]:
            self.assertIn(word, self.init("--infer", *self.write({"t.csv": text})))

    def test_a_later_list_extends_the_graph(self):
        self.create("schemaless", rows=None)
        for text in ["1,2\n1,3\n", "3,4\n3,1\n"]:
            self.braid("load --infer --data", *self.write({"e.csv": "node_1,node_2\n" + text}))
        self.assertEqual(self.content(), ({"Node": 4}, ["1 E 2", "1 E 3", "3 E 1", "3 E 4"]))

    def test_the_last_row_sets_the_type_in_a_schemaless_graph(self):
        text = "id,zip,text\n" + "".join(f"{i},12,{'x' * 2000}\n" for i in range(300))
        self.init("--schemaless", "--infer", *self.write({"t.csv": text + "300,007,x\n"}))
        self.assertEqual(self.query("MATCH (n) RETURN DISTINCT n.zip ORDER BY n.zip"),
                         [("007",), ("12",)])


if __name__ == "__main__":
    unittest.main()
