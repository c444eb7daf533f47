# SPDX-License-Identifier: Apache-2.0
"""The RDF view: what Cypher and SPARQL see of each other, and RDF files."""

import gzip
import json
import unittest
import xml.etree.ElementTree as ET

from graph_case import GraphCase
from tiers import extended

XSD = "http://www.w3.org/2001/XMLSchema#"


class RdfCase(GraphCase):
    def update(self, text, options=""):
        return self.json(f"mutate --lang sparql {options} -e", text)

    def change(self, text):
        self.json("mutate --lang cypher -e", text)

    def cypher(self, text):
        return self.query(text, "--lang cypher")

    def terms(self, text, options=""):
        return sorted(self.braid(f"query --lang sparql --format sparql-tsv {options} -e", text)
                      .replace(XSD, "").splitlines()[1:])


class Schemaless(RdfCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", [])

    def test_triples_are_labels_properties_and_edges(self):
        self.update("INSERT DATA { node:ann a braid:Person ; braid:age 30 ; <x:knows> <x:bob> } ;"
                    "INSERT DATA { node:ann braid:born '1990-05-01'^^xsd:date }")
        self.assertEqual(self.cypher("MATCH (a:Person)-[:`x:knows`]->(b) "
                                     "RETURN id(a), keys(a), a.age, a.born.year, id(b)"),
                         [("ann", ["age", "born"], 30, 1990, "x:bob")])
        self.assertEqual(len(self.log()), 1)
        self.update("DELETE WHERE { node:ann ?p ?o }")
        self.assertEqual(self.export(), [])

    def test_rows_are_triples(self):
        self.change("CREATE (a:`Big City` {v: [1.5, 2.5], at: datetime('2020-01-02T03:04+01:00')}),"
                    "(a)-[:TO]->(b {v: true}), (a)-[:TO]->(b)")
        text = "SELECT ?o { ?s a braid:Big%20City ; braid:v|braid:at|braid:TO/braid:v ?o }"
        self.assertEqual(self.terms(text), ['"1.5"^^<double>', '"2.5"^^<double>',
                                            '"2020-01-02T03:04:00+01:00"^^<dateTime>',
                                            '"true"^^<boolean>'])
        self.assertEqual(self.update("DELETE WHERE { ?s braid:TO ?o }")["edges_deleted"], 2)

    def test_no_two_ids_share_an_iri(self):
        self.load([{"id": name, "labels": ["A"]}
                   for name in ("a", "urn:braid:node:a", "a b", "_:a")])
        self.assertEqual(self.terms("SELECT ?s { ?s a braid:A }"), [
            "<urn:braid:node:a%20b>", "<urn:braid:node:a>",
            "<urn:braid:node:urn%3Abraid%3Anode%3Aa>", "_:a"])

    def test_cypher_writes_override_the_stored_forms(self):
        self.update("INSERT DATA { node:a braid:n 'cat'@en, 'Katze'@de-AT ; braid:m 007 }")
        ((names, number, forms),) = self.cypher(
            "MATCH (a) RETURN a.n, a.m, a.__rdf_multivalue_literals.n")
        self.assertEqual((sorted(names), number), (["Katze", "cat"], 7))
        self.assertIn({"language": "de-AT", "value": "Katze"}, forms)
        for change, expected in [("SET a.n = ['cat', 'new']", ['"cat"@en', '"new"', "007"]),
                                 ("SET a.m = 8 REMOVE a.n", ["8"]), ("DELETE a", [])]:
            self.change(f"MATCH (a) {change}")
            self.assertEqual(self.terms("SELECT ?o { ?s ?p ?o }"), expected)

    def rows(self):
        """As text, in which 1 differs from 1.0."""
        return sorted(self.braid("export").splitlines())

    @extended
    def test_copies_and_moves_leave_the_rows_as_they_were(self):
        zoned = [{"$datetime": f"2020-01-01T00:00+01:00[Europe/{city}]"}
                 for city in ("Paris", "Rome")]
        self.load([{"id": "a", "labels": ["A"], "data": {
            "repeats": [0, 0, 5, 0], "one": [9], "two": [2, 1], "none": [], "scalar": 1.0,
            "mixed": [1, 1.0, "1", None, -0.0, 0.0], "nested": [[1, 2.0], [1, 2.0]], "zoned": zoned,
            "map": {"k": {"$date": "2020-01-01"}}, "far": {"$date": "+10000-01-01"},
            "span": {"$duration": "P-1DT-2H"}, "nan": {"$float": "NaN"}}},
            {"id": "b", "labels": []},
            {"edge": "WEIGHS", "from": "a", "to": "b", "data": {"w": 1}},
            *[{"edge": "TWICE", "from": "a", "to": "b"}] * 2])
        rows, triples = self.rows(), self.terms("SELECT * { ?s ?p ?o }")
        others = ";".join(f"braid:{name} 7" for name in ("repeats", "one", "none", "scalar", "map"))
        for steps in (["COPY DEFAULT TO <x:g>", "DROP GRAPH <x:g>"],
                      ["ADD DEFAULT TO <x:g>", "MOVE <x:g> TO <x:h>", "MOVE <x:h> TO DEFAULT"],
                      ["MOVE DEFAULT TO <x:g>", "MOVE <x:g> TO DEFAULT"],
                      [f"INSERT DATA {{ GRAPH <x:g> {{ node:a {others} }} }}", "DROP NAMED"]):
            with self.subTest(steps[0]):
                self.update(steps[0])
                if "DEFAULT" in steps[0]:
                    self.assertEqual(self.cypher("MATCH (a {scalar: 1}) RETURN a.repeats, a.one"),
                                     [([0, 0, 5, 0], [9])])
                    self.assertEqual(self.terms("SELECT * { GRAPH <x:g> { ?s ?p ?o } }"), triples)
                for step in steps[1:]:
                    self.update(step)
                self.assertEqual(self.rows(), rows)
        self.verify()

    def test_write_changes_only_the_elements_that_it_names(self):
        self.load([{"id": "a", "labels": ["A"], "data": {"p": [0, 0, 5, 0], "q": [9]}}])
        for text, expected in [
                ("INSERT DATA { node:a braid:p 2.5, 5 ; braid:q 09 }", ([0, 0, 5, 0, 2.5], [9])),
                ("DELETE DATA { node:a braid:p 5 ; braid:q 9 }", ([0, 0, 0, 2.5], [9])),
                ("DELETE DATA { node:a braid:p 0 ; braid:q 09 }", ([2.5], None)),
                ("INSERT DATA { node:a braid:q 1 } ; INSERT DATA { node:a braid:q 2 }", None),
                ("DELETE DATA { node:a braid:q 1 }", ([2.5], 2))]:
            self.update(text)
            if expected:
                self.assertEqual(self.cypher("MATCH (a) RETURN a.p, a.q"), [expected], text)
        self.braid("load --data - --input-format turtle",
                   data="<urn:braid:node:a> <urn:braid:schema:p> 'x'@en .")
        self.assertEqual(self.cypher("MATCH (a) RETURN a.p"), [([2.5, "x"],)])

    def test_literals_become_values(self):
        cases = {
            '"10000-01-01"^^xsd:date': {"$date": "+010000-01-01"},
            '"2020-01-01Z"^^xsd:date': {"$date": "2020-01-01"},
            '"2020-12-31T24:00:00"^^xsd:dateTime': {"$localdatetime": "2021-01-01T00:00"},
            '"24:00:00"^^xsd:time': {"$localtime": "00:00"},
            '"-PT1H30M"^^xsd:duration': {"$duration": "PT-1H-30M"}, '"-128"^^xsd:byte': -128,
            '"128"^^xsd:byte': "128", '"2020"^^xsd:date': "2020", '"12"^^xsd:time': "12",
            '"24:01:00"^^xsd:time': "24:01:00", '"INF"^^xsd:decimal': "INF"}
        self.update("INSERT DATA { node:a " + ";".join(
            f"braid:p{i} {literal}" for i, literal in enumerate(cases)) + "}")
        (row,) = self.export()
        self.assertEqual([row["data"][f"p{i}"] for i in range(len(cases))], list(cases.values()))

    def test_values_become_valid_literals(self):
        self.change("CREATE ({a: duration('PT-1H-30M'), b: duration('P1M-1D'), "
                    "c: datetime('1800-01-01T01:00+00:53:28'), d: date('+10000-01-01')})")
        self.assertEqual(self.terms("SELECT ?o { ?s ?p ?o }"), [
            '"-PT1H30M"^^<duration>', '"10000-01-01"^^<date>', '"1800-01-01T00:06:32Z"^^<dateTime>',
            '"P1M-1D"^^<duration>'])

    def test_misnamed_parameter_does_not_widen_an_update(self):
        self.update("INSERT DATA { node:a braid:n 'a'; braid:c 1 . node:b braid:n 'b' }")
        by_name = "DELETE WHERE { ?who braid:n ?name }"
        for given, wrong, meant, text in [
                ({}, {"nmae": "a"}, "name", by_name), ({}, {"?name": "a"}, "name", by_name),
                ({}, {"nmae": None}, "name", by_name),
                ({"name": "a"}, {"woh": "a"}, "who", by_name),
                ({"name": "a"}, {"x": {"iri": "x:a"}}, "who", by_name),
                ({}, {"person": "a"}, "s", "DELETE WHERE { ?s braid:n 'a' }"),
                ({"n": "a"}, {"town": 1}, "city", "DELETE WHERE { ?s braid:n ?n; braid:c ?city }"),
                ({}, {"nwe": 2}, "new", "DELETE { ?s braid:c 1 } INSERT { ?s braid:c ?new } "
                                        "WHERE { ?s braid:c 1 }"),
                ({}, {"nmae": "a"}, "name", "INSERT DATA { node:c braid:n 'c' }; " + by_name)]:
            error = self.refused("bad_request", "mutate --lang sparql -e", text,
                                 "--params", json.dumps(given | wrong))
            self.assertEqual([error["details"][name] for name in ("parameter", "variable")],
                             [*wrong, meant])
        self.assertEqual(len(self.log()), 1)
        self.update("INSERT DATA { node:c braid:n 'c' }", '--params {"spare":1}')
        self.update(by_name + "; DELETE WHERE { ?s braid:c ?c }",
                    '--params {"name":"a","c":1,"spare":1}')
        self.assertEqual(self.cypher("MATCH (a) RETURN a.n ORDER BY a.n"), [("b",), ("c",)])

    def test_misnamed_parameter_of_a_query_is_a_warning(self):
        for parameters, count in [('{"nmae":1}', 1), ('{"name":1,"spare":1}', 0)]:
            done = self.start("query --lang sparql -e", "ASK { ?s braid:n ?name }",
                              "--params", parameters)
            self.assertEqual((done.returncode, done.stderr.count(b"?name")), (0, count))

    def test_null_parameter_does_not_widen_an_update(self):
        self.update("INSERT DATA { node:a braid:n 'a' }")
        for text in ("DELETE WHERE { ?s braid:n ?v }",
                     "INSERT { ?s braid:m 1 } WHERE { ?s ?p ?o FILTER EXISTS { ?s braid:n ?v } }"):
            self.refused("bad_request", 'mutate --lang sparql --params {"v":null} -e', text)
        self.update("INSERT { node:a braid:m ?v, ?w } WHERE {}",
                    '--params {"v":null,"w":{"a":1,"iri":"x:b"}}')
        self.assertEqual(self.cypher("MATCH (a) RETURN a.n, a.m"), [("a", '{"a":1,"iri":"x:b"}')])

    def test_language_tags_match_in_any_case(self):
        self.braid("load --data - --input-format turtle", data="<x:s> <x:p> 'a'@en-GB .")
        self.assertEqual(self.terms("SELECT ?o { ?s ?p ?o }"), ['"a"@en-GB'])
        self.assertEqual(self.update("DELETE DATA { <x:s> <x:p> 'a'@EN-gb }")["nodes_deleted"], 1)

    def test_empty_graph_exists_until_it_is_dropped(self):
        self.update("CREATE GRAPH <x:e> ; INSERT DATA { GRAPH <x:g> { <x:s> a <x:C> } }")
        self.update("CLEAR GRAPH <x:g>")
        self.assertEqual(self.terms("SELECT ?g { GRAPH ?g {} }"), ["<x:e>", "<x:g>"])
        self.update("DROP NAMED")
        self.assertEqual(self.export(), [])

    def test_branches_that_add_the_same_triple_merge_to_one_edge(self):
        self.braid("branch create side")
        for branch in ("main", "side"):
            self.update("INSERT DATA { <x:a> <x:p> <x:b> }", f"--branch {branch}")
        self.merge("side")
        self.assertEqual(self.edges(), [("x:a", "x:b")])

    def test_files_round_trip(self):
        text = '\ufeff<a> <p> "x"@en .\r\n<g> { <a> <p> "1."^^<' + XSD + 'decimal> }\r\n'
        (self.folder / "A.TriG.gz").write_bytes(gzip.compress(text.encode()))
        self.refused("parse_error", "load --data A.TriG.gz")
        self.braid("load --data A.TriG.gz --base x:/ --dry-run")
        self.assertEqual(self.export(), [])
        self.braid("load --data A.TriG.gz --base x:/")
        self.braid("export --output all.trig")
        self.assertEqual(self.start("export --format turtle").stdout, b"")
        self.create("schemaless", [])
        self.braid("load --data all.trig")
        self.assertCountEqual(self.braid("export --format nquads").splitlines(), [
            '<x:/a> <x:/p> "x"@en .', f'<x:/a> <x:/p> "1."^^<{XSD}decimal> <x:/g> .'])
        line = "<x:s> <x:p> <x:o> .\n"
        self.braid("load --data - --input-format ntriples --rdf-graph x:/g --mode overwrite --yes",
                   data=line)
        self.assertEqual(self.braid("export --format ntriples --rdf-graph x:/g"), line)
        self.assertEqual(self.terms("SELECT ?o { ?s ?p ?o }"), ['"x"@en'])

    def test_literal_directly_before_the_dot_keeps_its_type(self):
        objects = ['""', '"2"', '"3."', "-4", "5"]
        self.braid("load --data - --input-format turtle",
                   data="".join(f"<x:s> <x:p> {each}." for each in objects))
        for syntax in ("nquads", "ntriples"):
            self.braid(f"load --data - --input-format {syntax}", data='<x:s> <x:p> "2".')
        self.assertEqual(self.terms("SELECT ?o { ?s ?p ?o }"), objects)

    def test_blank_nodes_belong_to_their_file(self):
        for name in ("a.nt", "b.nt"):
            (self.folder / name).write_text("_:x <x:p> _:x .\n")
        for _ in range(2):
            self.assertEqual(self.json("load --data a.nt b.nt")["nodes_inserted"], 2)

    def test_bad_file_loads_nothing(self):
        load = "load --data - --input-format turtle"
        error = self.refused("parse_error", load, data="<x:s> <x:p> 1 .\n<x:s> no:p 2 .\n")
        self.assertEqual(int(error["details"]["line"]), 2)
        for opening in ("(", "[ <x:p> "):
            self.refused("resource_limit", load, data="<x:s> <x:p> " + opening * 200_000)
        self.assertEqual(self.export(), [])
        self.braid(load, data="<x:s> <x:p> " + "[ <x:p> " * 200 + "1" + "]" * 200 + ".")

    def test_result_formats(self):
        def result(name):
            return self.braid(f"query --lang sparql --format {name} -e",
                              """SELECT ?a ?b ?c { VALUES (?a ?c) { ('<,"\\n'@en 1) } }""")

        self.assertEqual(result("sparql-csv"), 'a,b,c\r\n"<,""\n",,1\r\n')
        self.assertEqual(json.loads(result("sparql-json"))["results"]["bindings"], [{
            "a": {"type": "literal", "value": '<,"\n', "xml:lang": "en"},
            "c": {"type": "literal", "value": "1", "datatype": f"{XSD}integer"}}])
        found = ET.fromstring(result("sparql-xml")).findall(".//{*}literal")
        self.assertEqual([literal.text for literal in found], ['<,"\n', "1"])
        self.assertEqual(json.loads(result("jsonl")), {"a": '<,"\n', "b": None, "c": 1})

    def test_graph_larger_than_the_memory_limit_is_still_read(self):
        self.load([{"id": f"n{i}", "data": {"i": i, "text": f"{i:4000}"}} for i in range(1000)])
        self.assertEqual(self.terms("SELECT ?s { ?s braid:i 7 }", "--memory 2M"),
                         ["<urn:braid:node:n7>"])


class Typed(RdfCase):
    def setUp(self):
        super().setUp()
        self.schema = """
            node Person { name: String @key  age: I32?  score: F32?  tags: [String]?
                          seen: DateTime?  extra: Json?  place: Vector(2)? }
            node City { code: I64 @key }
            edge LivesIn: Person -> City"""
        self.create(self.schema, [])
        self.update("""INSERT DATA { node:Person:ann braid:LivesIn node:City:7 ; braid:age 30 ;
            braid:score 1.1 ; braid:tags 'a', 'b' ; braid:extra '{"k": [1]}'^^rdf:JSON ;
            braid:seen '2020-01-01T01:00:00+01:00'^^xsd:dateTime ; braid:place '[1,2]'^^rdf:JSON .
            node:City:7 a braid:City }""")

    def test_triples_are_rows(self):
        self.update("DELETE { ?p braid:age ?a ; braid:tags 'a' } INSERT { ?p braid:age ?b } "
                    "WHERE { ?p braid:age ?a BIND(?a + 1 AS ?b) }")
        self.assertEqual(self.cypher("MATCH (p)-[:LivesIn]->(c) RETURN p.name, p.age, p.score, "
                                     "p.tags, p.seen.hour, p.extra, p.place, c.code"),
                         [("ann", 31, 1.1, ["b"], 0, {"k": [1]}, [1, 2], 7)])
        self.update("DELETE WHERE { node:City:7 ?p ?o }")
        self.assertEqual([row["type"] for row in self.export()], ["Person"])
        self.verify()

    def test_export_loads_into_the_same_rows(self):
        rows = self.export()
        self.braid("export --output all.ttl")
        self.create(self.schema, [])
        self.braid("load --data all.ttl")
        self.assertEqual(self.export(), rows)

    def test_write_changes_only_the_elements_that_it_names(self):
        self.change("MATCH (p:Person) SET p.tags = ['b', 'a', 'b', 'c']")
        self.update("DELETE DATA { node:Person:ann braid:tags 'c' } ; "
                    "INSERT DATA { node:Person:ann braid:tags 'a', 'd' }")
        self.assertEqual(self.values("tags"), {"ann": ["b", "a", "b", "d"]})

    def test_edge_values_are_exact_and_survive_an_export(self):
        schema = "node T { k: I32 @key  n: I64?  x: F64?  d: Date?  t: DateTime?  j: Json? }"
        cases = [("n", "9007199254740993.0", 2**53 + 1), ("n", str(-2**63), -2**63),
                 ("x", str(2**70), 2.0**70), ("x", "5e-324", 5e-324),
                 ("d", '"10000-01-01"^^xsd:date', "+010000-01-01"),
                 ("d", '"-0001-01-01Z"^^xsd:date', "-000001-01-01"),
                 ("t", '"10000-01-01T01:00:00+01:00"^^xsd:dateTime', "+010000-01-01T00:00:00.000Z"),
                 ("t", '"2020-02-28T24:00:00"^^xsd:dateTime', "2020-02-29T00:00:00.000Z"),
                 ("t", '"1969-12-31T23:59:59.9999Z"^^xsd:dateTime', "1969-12-31T23:59:59.999Z"),
                 ("j", '"[1, 1.0, -0.0]"^^rdf:JSON', [1, 1.0, -0.0])]
        self.create(schema, [])
        triples = [f"node:T:{k} braid:{name} {text}" for k, (name, text, _) in enumerate(cases)]
        self.update(f"INSERT DATA {{ {' . '.join(triples)} }}")
        self.braid("export --output all.ttl")
        self.create(schema, [])
        self.braid("load --data all.ttl")
        rows = {row["data"]["k"]: row["data"] for row in self.export()}
        for k, (name, _, expected) in enumerate(cases):
            actual = {"n": int, "x": float}.get(name, lambda same: same)(rows[k][name])
            self.assertEqual(repr(actual), repr(expected))
        for triple in ("braid:n 1.0000000000000000001", 'braid:n "128"^^xsd:byte',
                       'braid:d "2020"^^xsd:date', 'braid:d "2020-01-01+05:00"^^xsd:date'):
            self.refused("type_error", "mutate --lang sparql -e",
                         f"INSERT DATA {{ node:T:99 {triple} }}")

    @extended
    def test_triples_outside_the_schema_are_refused(self):
        for code, triples in {
            "type_error": ["<x:s> braid:age 1", "node:Person:b braid:size 1",
                           "node:Person:b braid:age '1'", "node:Person:b braid:age 1.5",
                           "node:Person:b braid:age 3000000000", "node:Person:b braid:tags 'a'@en",
                           "node:Person:b a braid:City", "node:City:7 braid:LivesIn node:City:7",
                           "GRAPH <x:g> { node:Person:b braid:age 1 }"],
            "constraint_violation": ["node:Person:ann braid:age 31", "node:Person:b braid:name 'c'",
                                     "node:Person:ann braid:LivesIn node:City:8"]}.items():
            for triple in triples:
                with self.subTest(triple):
                    self.refused(code, "mutate --lang sparql -e", f"INSERT DATA {{ {triple} }}")
        self.refused("constraint_violation", "mutate --lang sparql -e",
                     "DELETE DATA { node:Person:ann a braid:Person }")
        self.assertEqual(len(self.log()), 1)


class Branches(RdfCase):
    """A SPARQL update merges and is reverted as any other write."""

    SEAT = ("INSERT {{ <x:{}> <x:sits> <x:{}> }} "
            "WHERE {{ FILTER NOT EXISTS {{ ?anyone <x:sits> <x:{}> }} }}").format
    MOVE = ("DELETE {{ <x:ann> <x:at> ?firm }} INSERT {{ <x:ann> <x:at> <x:{}> }} "
            "WHERE {{ <x:ann> <x:at> ?firm }}").format
    SALE = ("DELETE { <x:tea> <x:stock> ?n } INSERT { <x:tea> <x:stock> ?m } "
            "WHERE { <x:tea> <x:stock> ?n BIND (?n - 1 AS ?m) }")

    def setUp(self):
        super().setUp()
        self.create("schemaless", [])
        self.update("INSERT DATA { <x:ann> a <x:C> ; <x:at> <x:alder> . <x:bob> a <x:C> . "
                    "<x:alder> a <x:C> . <x:door> a <x:C> . <x:window> a <x:C> . "
                    "<x:tea> <x:stock> 5 }")
        self.braid("branch create side")

    def merged(self, ours, theirs):
        """The kinds of the conflicts, which the source wins."""
        self.update(ours)
        self.update(theirs, "--branch side")
        return [each["kind"]
                for each in self.merge("side --strategy theirs --keep-both")["conflicts"]]

    def test_two_replacements_of_one_triple_conflict_and_one_stays(self):
        self.assertEqual(self.merged(self.MOVE("birch"), self.MOVE("cedar")), ["divergent_update"])
        self.assertEqual(self.terms("SELECT ?firm { <x:ann> <x:at> ?firm }"), ["<x:cedar>"])

    def test_updates_that_each_tested_the_absence_of_the_other_are_stale(self):
        self.assertEqual(self.merged(*(self.SEAT(who, "door", "door") for who in ("ann", "bob"))),
                         ["stale"])

    def test_updates_that_tested_other_nodes_merge(self):
        self.assertEqual(self.merged(self.SEAT("ann", "door", "door"),
                                     self.SEAT("bob", "window", "window")), [])

    def test_two_computed_values_conflict(self):
        self.assertEqual(len(self.merged(self.SALE, self.SALE)), 1)

    def test_equal_replacements_merge_to_one_triple(self):
        self.assertEqual(self.merged(self.MOVE("birch"), self.MOVE("birch")), [])
        self.assertEqual(self.edges(), [("x:ann", "x:birch")])

    def test_two_changes_of_the_literals_of_one_property_conflict(self):
        self.assertEqual(self.merged("INSERT DATA { <x:ann> <x:name> 'Ann'@en }",
                                     "INSERT DATA { <x:ann> <x:name> 'Ann'@de }"),
                         ["divergent_update"])

    def test_a_triple_stays_while_another_document_says_it(self):
        self.update("INSERT DATA { <x:bob> <x:at> <x:birch>, <x:cedar> ; <x:age> 40 ; <x:tall> 2 }",
                    "--purpose a.ttl")
        self.update("INSERT DATA { <x:bob> <x:at> <x:birch> ; <x:age> 40 }", "--purpose b.ttl")
        self.braid("revert --purpose a.ttl")
        self.assertEqual(self.terms("SELECT ?p { <x:bob> ?p ?o FILTER (?o != <x:C>) } ORDER BY ?p"),
                         ["<x:age>", "<x:at>"])


if __name__ == "__main__":
    unittest.main()
