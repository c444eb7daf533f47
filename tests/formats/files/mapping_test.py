# SPDX-License-Identifier: Apache-2.0
"""How columns become properties and endpoints, flat JSON, Neo4j's files and schema inference."""

import json
import unittest

from graph_case import GraphCase

SCHEMA = """
node Person { id: I64 @key  firstName: String?  type: String?  tags: [String]? }
node Company { name: String @key  labels: [String]? }
node Post { id: I64 @key }
edge Knows: Person -> Person { since: I32? }
edge WorksAt: Person -> Company
edge Likes: Person -> Person, Person -> Post
"""
PEOPLE = "id,firstName\n1,Ann\n2,Bob\n"
LOADED = [{"id": 1, "firstName": "Ann"}, {"id": 2, "firstName": "Bob"}]
APOC_NODES = [
    {"type": "node", "id": "7", "labels": ["Person"], "properties": {"id": 1, "tags": ["a"]}},
    {"type": "node", "id": "1", "labels": ["Company"], "properties": {"name": "Acme"}}]
APOC_EDGES = [{"id": "0", "type": "relationship", "label": "WORKS_AT",
               "start": {"id": "7", "labels": ["Person"], "properties": {"id": 1}},
               "end": {"id": "1", "labels": ["Company"]}}]


def json_lines(*rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


APOC_FORMS = [
    {"all.json": json_lines(*APOC_NODES, *APOC_EDGES)},
    {"all.json": json.dumps(APOC_NODES + APOC_EDGES, indent=1)},
    {"all.json": json.dumps({"nodes": APOC_NODES, "rels": APOC_EDGES})},
    {"all.json": json.dumps({"nodes": {row["id"]: row for row in APOC_NODES},
                             "rels": {"0": APOC_EDGES[0]}})},
    {"all.csv": '"_id","_labels","id","name","tags","_start","_end","_type","name"\n'
                '"7",":Person","1","","[""a""]",,,,\n"1",":Company","","Acme","",,,,\n'
                ',,,,,"7","1","WORKS_AT",""\n'}]
LDBC = {
    "Person.csv": "id:ID(Person)|birthday:LONG\n1|19891203\n2|19900101\n",
    "Person_isLocatedIn_Place.csv": ":START_ID(Person)|:END_ID(Place)\n1|2\n",
    "Person_isLocatedIn_Place_1.csv": "2|1\n",
    "Place.csv": "id:ID(Place)|zip:STRING|:LABEL\n1|10|Country\n2|20|City\n",
    "Place_isLocatedIn_Place.csv": ":START_ID(Place)|:END_ID(Place)\n2|1\n"}


class FileCase(GraphCase):
    def write(self, files):
        for name, text in files.items():
            (self.folder / name).write_bytes(text.encode())
        return list(files)

    def load_files(self, files, *options, schema=SCHEMA):
        """Loads into a new graph, and returns the warnings."""
        self.create(schema, rows=None)
        done = self.start("load --data", *self.write(files), *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr.decode()

    def data(self, kind):
        return [{name: value for name, value in row["data"].items() if name != "@id"}
                for row in self.export() if kind in (row.get("type"), row.get("edge"))]


class Mapping(FileCase):
    def test_the_same_people_in_many_forms(self):
        for name, text, *options in [
            ("people.csv", PEOPLE),
            ("nodes_persons_2.csv", "ID,First Name\n1,Ann\n2,Bob\n"),
            ("Person.csv", ",id,first_name\n0,1,Ann\n1,2,Bob\n"),
            ("Person.csv", "1,Ann,,\n2,Bob,,\n"),
            ("x.csv", "n,who,x\n1,Ann,a\n2,Bob,b\n", "--type", "person", "--id-column", "n",
             "--rename", "who=firstName", "--skip-column", "3"),
            ("x.csv", ":ID(Person),firstName:string,x:IGNORE\n1,Ann,a\n2,Bob,b\n"),
            ("people.json", "\ufeff" + json.dumps(LOADED, indent=2).replace("\n", "\r\n")),
            ("people.jsonl", '{"id":1,"firstName":"\\u0041nn"}\n\n{"first_name":"Bob","id":2}'),
            ("x.jsonl", json_lines(*({"type": "Person", **row} for row in LOADED))),
        ]:
            with self.subTest(text=text):
                self.load_files({name: text}, *options)
                self.assertEqual(self.data("Person"), LOADED)

    def test_a_member_named_type_can_be_a_property(self):
        self.load_files({"people.jsonl": '{"id":1,"type":"Post"}'})
        self.assertEqual(self.data("Person"), [{"id": 1, "type": "Post"}])

    def test_errors_name_the_remedy(self):
        self.create(SCHEMA, rows=None)
        for name, text, code, *words in [
            ("x.csv", PEOPLE, "type_error", "--type"),
            ("people.csv", "id,fristName\n1,A\n", "type_error", "did you mean firstName",
             "--rename", "--skip-column"),
            ("people.jsonl", '{"id":1}\n{"id":2,"x":3}', "type_error", "--skip-column 'x'"),
            ("people.csv", "id,first name,FirstName\n1,A,B\n", "type_error", "two columns"),
            ("people.csv", "firstName,type\nA,b\n", "type_error", "key of Person"),
            ("people.csv", "1,2\n3,4\n", "type_error", "--columns"),
            ("knows.csv", "a,b,c\n1,2,3\n", "bad_request", "--from-column"),
            ("knows.csv", ":START_ID(Post),:END_ID(Person)\n1,2\n", "type_error", "does not join"),
            ("people.json", '[{"id":1},{"id":2}', "parse_error", "']'"),
            ("people.json", '{"id":1,"id":2}', "parse_error", "twice"),
        ]:
            with self.subTest(text=text):
                error = json.dumps(self.refused(code, "load --data", *self.write({name: text})))
                for word in (name, *words):
                    self.assertIn(word, error)
        self.assertEqual(self.export(), [])

    def test_a_bad_value_has_its_place(self):
        self.create(SCHEMA, rows=None)
        self.write({"people.csv": "ID,type\n1,a\nx,b\n"})
        details = self.refused("type_error", "load --data people.csv")["details"]
        self.assertEqual([str(details[name]) for name in ("line", "field", "value", "expected")],
                         ["3", "ID", "x", "I64"])

    def test_a_malformed_json_line_spoils_only_itself(self):
        self.load_files({"people.jsonl": '{"id":1}\n{"id":2\n{"id":"3}\n{"id":4}\n'},
                        "--rejects", "bad.jsonl")
        self.assertEqual(self.data("Person"), [{"id": 1}, {"id": 4}])
        self.assertEqual((self.folder / "bad.jsonl").read_text(), '{"id":2\n{"id":"3}\n')

    def test_endpoints(self):
        nodes = {"people.csv": PEOPLE, "companies.csv": "name\n007\n", "posts.csv": "id\n2\n"}
        for name, text, target in [
            ("knows.csv", "Target,Source\n02,1.0\n", "2"),
            ("knows.jsonl", '{"from":1,"to":"2"}', "2"),
            ("knows.csv", "1,2,2020\n", "2"),
            ("works_at.csv", "company,person_id\n007,1\n", "007"),
            ("Person_likes_Post_1.csv", "Person.id|Post.id\n1|2\n", "2"),
            ("Likes.csv", "id,src,dst,@from_type,@to_type\ne,1,2,Person,Post\n", "2"),
        ]:
            with self.subTest(text=text):
                self.load_files(nodes | {name: text})
                self.assertEqual(self.edges(), [("1", target)])

    def test_neo4j_ids_that_are_not_keys(self):
        files = {"a.csv": ":ID(P),id:int,tags:string[],:LABEL\n2,1,x;y,Person\n1,2,,Person\n",
                 "b.csv": ":ID(C),name,:LABEL\n2,Acme,Big;Company\n",
                 "c.csv": ":START_ID(P),:END_ID(C),:TYPE\n2,2,WORKS_AT\n"}
        self.load_files(files)
        self.assertEqual(self.edges(), [("1", "Acme")])
        self.assertEqual(self.data("Person")[0]["tags"], ["x", "y"])
        self.assertEqual(self.data("Company")[0]["labels"], ["Big"])
        self.create(SCHEMA, rows=None)
        self.refused("bad_request", "load --data c.csv --data a.csv --data b.csv")

    def test_apoc_exports(self):
        for files in APOC_FORMS:
            with self.subTest(files=files):
                self.load_files(files)
                self.assertEqual(self.data("Person"), [{"id": 1, "tags": ["a"]}])
                self.assertEqual(self.edges(), [("1", "Acme")])

    def test_schemaless_columns_have_one_type(self):
        self.load_files({"x.csv": "id,zip,size,ok,on\n1,12,1,true,2024-03-05\n2,007,1.5,FALSE,\n"},
                        "--type", "Shop", schema="schemaless")
        first = self.export()[0]
        self.assertEqual(first, {"id": "1", "labels": ["Shop"], "data": {
            "id": 1, "zip": "12", "size": 1.0, "ok": True, "on": {"$date": "2024-03-05"}}})
        self.assertIsInstance(first["data"]["size"], float)

    def test_schemaless_id_spaces(self):
        self.load_files(LDBC, "--no-infer", schema="schemaless")
        self.assertEqual(self.edges(), [("Person:1", "Place:2"), ("Person:2", "Place:1"),
                                        ("Place:2", "Place:1")])
        self.assertEqual(len(self.data("isLocatedIn")), 3)


class Inference(FileCase):
    def infer(self, files, *options):
        """Creates a graph. Returns its types on one line and the kinds of the warnings."""
        self.graph_count += 1
        self.graph = self.folder / f"g{self.graph_count}"
        done = self.start("init --json --infer", *self.write(files), *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return (" ".join(json.loads(done.stdout)["schema"].partition("\nload ")[0].split()),
                [json.loads(line)["kind"] for line in done.stderr.splitlines()])

    def test_types_of_text_columns(self):
        columns = [("1", "-2", "I64"), ("1", "2.5", "F64"), ("1", "", "I64"), ("1", "NA", "I64"),
                   ("12", "007", "String"), ("+4912", "+4913", "String"), ("1e5", "2e7", "String"),
                   ("1", str(2**64 - 1), "U64"), ("1", str(2**64), "String"),
                   ("0.5", str(2**53 + 1), "String"), ("true", "False", "Bool"),
                   ("31.01.2026", "01.02.2026", "Date"), ("1.2.3", "10.0.0.1", "String"),
                   ("2026-01-31", "2026-01-31 10:00:00", "DateTime"), ("", "", "String"),
                   ("[1]", "[]", "[I64]"), ("{}", "[1]", "Json"), ("NA", "DE", "String"),
                   ("10.100.200.100", "192.168.100.200", "String")]
        rows = [[f"c{i}" for i in range(len(columns))], *list(zip(*columns, strict=True))[:2]]
        schema, _ = self.infer({"items.tsv": "".join("\t".join(row) + "\n" for row in rows)})
        self.assertEqual(schema.split()[4::2], [column[2] + "?" for column in columns])

    def test_the_last_row_counts(self):
        rows = [{"id": i, "n": 1, "text": "x" * 1000} for i in range(600)]
        rows.append({"id": 0, "n": "a", "x": 1})
        schema, warnings = self.infer({"items.jsonl": json_lines(*rows)})
        self.assertEqual(schema, "node Item { id: I64? n: Json? text: String? x: I64? }")
        self.assertEqual(warnings, ["not_a_key", "mixed_values"])

    def test_odd_names(self):
        schema, _ = self.infer(
            {"人物.csv": "ID,Größe (cm),名前,2nd,a $,a %,_score\n1,2,x,4,5,6,7\n"})
        self.assertIn('node Type1 @description("人物")', schema)
        self.assertEqual(self.data("Type1"), [{"id": 1, "grosse_cm": 2, "column_3": "x", "_2nd": 4,
                                               "a": 5, "a_2": 6, "_score_2": 7}])

    def test_edges(self):
        nodes = {"people.csv": PEOPLE, "companies.csv": "id,name\n1,Acme\n2,Bolt\n3,Cog\n"}
        for name, text, declaration in [
            ("owns.csv", "from,to\nAnn,3\n", "edge Owns: Person -> Company"),
            ("jobs.csv", "person_id,n,company_id\n1,1,1\n", "Jobs: Person -> Company { n: I64? }"),
            ("company_pays_person.csv", "1,2\n2,1\n", "edge Pays: Company -> Person"),
            ("rivals.jsonl", '{"a":"Acme","b":"Cog"}', "edge Rivals: Company -> Company"),
            ("edges.csv", "src,dst,type\n3,3,OWNS\n", "edge OWNS: Company -> Company"),
            ("calls.csv", "id,src,dst\n1,3,3\n1,3,3\n", "edge Calls: Company -> Company { id"),
            ("mails.csv", "id,from,to\n1,x,y\n", "node Mail { id: I64 @key from: String"),
            ("sizes.csv", "w,h,d\n1,2,1\n", "node Size {"),
        ]:
            with self.subTest(name=name):
                self.assertIn(declaration, self.infer({name: text} | nodes)[0])

    def test_a_table_of_edges_is_no_endpoint(self):
        files = {"follows.csv": "from,to\nAnn,Bob\n", "lives.csv": "a,b\nAnn,Rome\nBob,Rome\n",
                 "towns.csv": "name\nRome\n", "users.csv": "name\nAnn\nBob\nCy\n"}
        self.assertIn("edge Follows: User -> User edge Lives: User -> Town", self.infer(files)[0])
        self.assertIn("header", self.infer(files | {"lives.csv": "Ann,Rome\nBob,Rome\n"})[1])

    def test_numbers_from_data_frames_and_spreadsheets(self):
        self.infer({"items.csv": "id;price;phone\n1.0;1 234,5;555 123\n2.0;2,25;555 124\n"})
        self.assertEqual(self.data("Item")[0], {"id": 1, "price": 1234.5, "phone": "555 123"})

    def test_ldbc_layout(self):
        self.assertEqual(self.infer(LDBC), (
            "node Person { id: I64 @key birthday: I64? } "
            "node Place { id: I64 @key zip: String? label: String? } "
            "edge IsLocatedIn: Person -> Place, Place -> Place", ["time_unit", "label_property"]))
        self.assertEqual(len(self.edges()), 3)
        self.infer(LDBC, "--time-unit", "digits")
        self.assertEqual(self.data("Person")[0]["birthday"], "1989-12-03")

    def test_apoc_exports(self):
        for files in APOC_FORMS[0], APOC_FORMS[-1]:
            self.assertEqual(self.infer(files)[0],
                             "node Person { id: I64? tags: [String]? } "
                             "node Company { name: String? } edge WORKS_AT: Person -> Company")

    def test_records(self):
        self.create()
        self.assertEqual(self.infer({"all.jsonl": self.braid("export")})[0],
                         "node Person { name: String @key age: I64? } "
                         "edge Knows: Person -> Person { since: I64? }")
        for row in {"id": 1, "labels": ["A", "B"]}, {"type": "A", "data": {"No name": 1}}:
            self.assertEqual(self.infer({"all.jsonl": json_lines(row)})[0], "schemaless")

    def test_standard_input(self):
        self.graph = "-"
        self.assertEqual(self.braid("schema infer --type Person", data=PEOPLE),
                         "node Person {\n  id: I64 @key\n  firstName: String?\n}\n"
                         "\nload node Person {\n  inferred\n  guessed(id, I64)\n}\n")
        self.graph = self.folder / "g"
        self.refused("type_error", "init --infer -", data=PEOPLE)
        self.braid("init --infer - --type Person", data=PEOPLE)
        self.assertEqual(self.data("Person"), LOADED)

    def test_a_failure_leaves_what_was_there(self):
        names = self.write({"people.csv": PEOPLE, "knows.csv": "from,to\n1,2\n1,9\n"})
        self.graph = self.folder / "g"
        self.refused("constraint_violation", "init --infer", *names)
        self.assertFalse(self.graph.exists())
        self.graph.mkdir()
        self.refused("constraint_violation", "init --infer", *names)
        self.assertEqual(list(self.graph.iterdir()), [])
        self.braid("init --infer people.csv")
        self.refused("already_exists", "init --infer", *names)
        self.assertEqual(self.data("Person"), LOADED)


if __name__ == "__main__":
    unittest.main()
