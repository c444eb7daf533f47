#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`braid copy bolt://...`, from a Braid server and from a mock of Neo4j."""

import json
import math
import pathlib
import subprocess
import sys
import unittest

from mock_neo4j import FALL_SILENT, HANG_UP, MockNeo4j, shown
from raw_case import BoltCase
from raw_client import Structure, chunked, message

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from graph_case import BRAID
from services import Minio, Postgres
from tiers import extended

VALUES = {
    "integers": [1, -2**63, 2**63 - 1], "one": 1.0, "truth": False, "empty": [], "blank": "",
    "floats": [-0.0, 0.1, 1e21, 5e-324, math.nan, math.inf, -math.inf], "bytes": b"\0\xff",
    "text": "\0\n\"\\\u2028😀", "long": "é" * 70_000, "like a date": "2024-03-05",
    "@id": "mine", "id": 7, "a `b`.c": 1, "date": Structure("D", [-800_000]),
    "time": Structure("T", [1, -3601]), "local time": Structure("t", [86_399_999_999_999]),
    "local": Structure("d", [-1, 1]), "utc": Structure("I", [5, 0, 0]),
    "offset": Structure("I", [5, 7, 19_800]), "duration": Structure("E", [-14, 3, -1, 5]),
    "second half past two": Structure("i", [1_729_992_600, 1, "Europe/Oslo"]),
    "points": [Structure("X", [4326, 10.75, 59.91]), Structure("Y", [9157, 1.0, 2.0, 0.1])]}
DECLARATIONS = [
    "CONSTRAINT `a `` b` FOR (n:`Odd: label`) REQUIRE n.`a ``b``.c` IS UNIQUE",
    "CONSTRAINT key FOR (n:A) REQUIRE (n.id, n.one) IS NODE KEY",
    "CONSTRAINT needed FOR ()-[r:T]-() REQUIRE r.n IS NOT NULL",
    "CONSTRAINT typed FOR (n:A) REQUIRE n.integers IS :: STRING | LIST<INTEGER NOT NULL>",
    "INDEX ranged FOR ()-[r:T]-() ON (r.n, r.m)", "TEXT INDEX texts FOR (n:A) ON n.text",
    "POINT INDEX places FOR (n:A) ON n.place",
    "FULLTEXT INDEX words FOR (n:A|B) ON EACH [n.title, n.body] "
    "OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}",
    "VECTOR INDEX near FOR (n:B) ON n.v "
    "OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}}"]
NODES = [["4:db:0", ["A"], {"k": 1}], ["4:db:1", [], {}]]
EDGES = [["5:db:0", "T", "4:db:0", "4:db:1", {}]]
UNIQUE = shown("one", "UNIQUENESS", ["A"], ["k"])


def counts(report):
    return [report[name] for name in ("nodes", "edges", "constraints", "indexes")]


def omissions(report):
    return [(one["kind"], one["name"]) for one in report["not_copied"]]


class CopyCase(BoltCase):
    def setUp(self):
        super().setUp()
        self.environment = {name: value for name, value in self.environment.items()
                            if not name.startswith("NEO4J_")}
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cache")

    def copy(self, url, into="new", status=0):
        done = self.run_program([BRAID, "copy", url, into, "--json"])
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertEqual(list(self.folder.glob("cache/**/unfinished")), [])
        return json.loads(done.stdout)

    def fails(self, code, url, *options, into="absent"):
        """Returns the error as text."""
        done = self.run_program([BRAID, "copy", url, into, "--json", *options])
        self.assertGreater(done.returncode, 0)
        self.assertEqual(json.loads(done.stderr)["code"], code, done.stderr)
        self.assertFalse((self.folder / "absent").exists())
        self.assertEqual(list(self.folder.glob("cache/**/unfinished")), [])
        return done.stderr.decode()

    def open_copy(self, name="new"):
        return self.connect(self.serve(graphs=[name]))

    def assert_values(self, found):
        """repr() tells 1 from 1.0, and 0.0 from -0.0."""
        self.assertEqual(found.keys(), VALUES.keys())
        for name, value in VALUES.items():
            self.assertEqual(repr(found[name]), repr(value), name)


class FromBraidTest(CopyCase):
    def test_schemaless_graph_keeps_values_and_declarations(self):
        nested = {"map": {"$object": {"$date": "soon"}}}
        self.create("schemaless", [{"id": "m", "labels": ["M"], "data": nested}])
        source = self.connect(self.serve())
        source.run("CREATE (a:A:`Odd: label`), (b:B {title: 'running', v: [1.0, 2.0]}), "
                   "({`$date`: 'soon'}), (a)-[:T {n: 1}]->(b), (a)-[:T {n: 1}]->(b), "
                   "(b)-[r:`is a`]->(b) SET a = $values, r = $values", {"values": VALUES})
        for declaration in DECLARATIONS:
            source.run(f"CREATE {declaration}")
        self.assertEqual(counts(self.copy(f"{self.server.bolt}/g1")), [4, 3, 4, 5])
        for command in (["export"], ["schema", "show"]):
            self.assertCountEqual(self.run_program([BRAID, *command, "new"]).stdout.splitlines(),
                                  self.output(" ".join(command)).splitlines())
        self.run_program([BRAID, "verify", "new"]).check_returncode()
        copy = self.open_copy()
        for pattern in ("(x:A:`Odd: label`)", "(b)-[x:`is a`]->(b)"):
            self.assert_values(copy.run(f"MATCH {pattern} RETURN properties(x)").rows[0][0])
        for search in ("fulltext.queryNodes('words', 'runs')",
                       "vector.queryNodes('near', 1, [0, 0])"):
            found = copy.run(f"CALL db.index.{search} YIELD node RETURN node.title")
            self.assertEqual(found.rows, [["running"]])
        with self.failure("ClientError.Schema.ConstraintValidationFailed"):
            copy.run("CREATE (:A {id: 7, one: 1.0})")

    def test_merge_rules_and_load_plans(self):
        self.create("schemaless", [])
        (self.folder / "pages.csv").write_text("id,views\n1,0\n2,0\n")
        self.braid("load --data pages.csv --infer")
        source = self.connect(self.serve())
        for rule in ("views FOR (n:Page) REQUIRE n.views MERGES BY SUM",
                     "`MERGES BY SUM` FOR (n) REQUIRE n.`a SUM` MERGES BY LEAST",
                     "tags FOR ()-[r:T]-() REQUIRE r.tags MERGES BY UNION",
                     "seen FOR ()-[r]-() REQUIRE r.seen MERGES BY GREATEST"):
            source.run(f"CREATE CONSTRAINT {rule}")
        source.run("CREATE LOOKUP INDEX types FOR ()-[r]-() ON EACH type(r)")
        report = self.copy(f"{self.server.bolt}/g1")
        self.assertEqual((counts(report), [kind for kind, _ in omissions(report)]),
                         ([2, 0, 4, 1], ["schema"]))
        schema = self.run_program([BRAID, "schema", "show", "new"]).stdout
        self.assertCountEqual(schema.splitlines(), self.output("schema show").splitlines())
        self.assertIn(b"load node Page", schema)
        self.graph = self.folder / "new"
        self.assertEqual(self.json("load --data pages.csv --mode merge")["nodes_inserted"], 0)
        self.braid("branch create side")
        for branch in ("main", "side"):
            self.braid(f"mutate --branch {branch} -e", "MATCH (p:Page) SET p.views = p.views + 1")
        self.braid("branch merge side")
        self.assertEqual(self.json("query -e", "MATCH (p:Page) RETURN p.views AS n")["rows"],
                         [{"n": 2}] * 2)

    def test_typed_branch_with_one_key_in_two_types(self):
        self.create("node P { k: I32 @key\n f: F32? }\nnode C { k: I32 @key }\nedge In: P -> C",
                    [], ["a/b"])
        url = self.serve().bolt.replace("bolt", "neo4j")
        self.connect().run("CREATE (:P {k: 1, f: 0.1})-[:In]->(:C {k: 1})", db="g1/a/b")
        self.assertEqual(counts(self.copy(url, "empty")), [0, 0, 0, 0])
        head = self.json("query --branch a/b -e", "CALL braid.branch.list()")["rows"][0]["commit"]
        self.assertEqual(counts(self.copy(f"{url}/g1@{head}", "past")), [2, 1, 0, 0])
        self.fails("not_found", f"{url}/other")
        self.assertEqual(omissions(self.copy(f"{url}/g1/a/b")), [("schema", f"{url}/g1/a/b")])
        found = self.open_copy().run("MATCH (p:P)-[:In]->(c:C) RETURN properties(p), properties(c)")
        self.assertEqual(found.rows, [[{"k": 1, "f": 0.1}, {"k": 1}]])

    def test_tls_and_credentials(self):
        self.run_program([
            "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem",
        ]).check_returncode()
        self.create()
        self.serve("--tls-cert", "cert.pem", "--tls-key", "key.pem",
                   "--identities", self.write_identities(ada={}),
                   "--policy", self.write_file("policy.yaml", {"version": 1, "rules": [
                       {"id": "ada", "allow": {"actors": {"actor": "ada"}, "actions": ["read"]}}]}))
        address = self.server.bolt.partition("//")[2]
        self.assertIn("bolt+s://", self.fails("unavailable", f"bolt://{address}"))
        self.assertIn("not trusted", self.fails("unavailable", f"bolt+s://{address}"))
        self.fails("unauthenticated", f"bolt+ssc://{address}")
        self.environment |= {"NEO4J_USERNAME": "ada", "NEO4J_PASSWORD": "token-ada"}
        self.fails("unauthenticated", f"bolt+ssc://ada:wrong@{address}")
        self.assertEqual(counts(self.copy(f"bolt+ssc://{address}")), [3, 1, 0, 0])
        self.environment |= {"BRAID_CA_FILE": "cert.pem", "NEO4J_PASSWORD": "wrong"}
        self.assertEqual(self.copy(f"neo4j+s://ada:token%2Dada@{address}", "second")["nodes"], 3)


class FromMockTest(CopyCase):
    def mock(self, **content):
        source = MockNeo4j(**{"nodes": NODES, "edges": EDGES} | content)
        self.addCleanup(source.close)
        return source

    def test_version_4(self):
        source = self.mock(
            version=(4, 4), nodes=[[0, ["A"], VALUES], [1, [], {}]], edges=[[0, "T", 0, 1, {}]],
            constraints=[UNIQUE], indexes=[
                shown("one", "BTREE", ["A"], ["k"], uniqueness="UNIQUE"),
                shown("tree", "BTREE", ["A"], ["x"], uniqueness="NONUNIQUE"),
                shown("twin", "RANGE", ["A"], ["x"]), shown("labels", "LOOKUP"),
                shown("types", "LOOKUP", entityType="RELATIONSHIP")])
        report = self.copy(f"bolt://ann:p%2F:@ss@{source.address}/films")
        self.assertEqual((counts(report), omissions(report)), ([2, 1, 1, 3], [("index", "twin")]))
        self.assertEqual([name for name, _ in source.received],
                         ["HELLO", "BEGIN", *["RUN", "PULL"] * 4, "COMMIT"])
        self.assertEqual(source.received[0][1]["credentials"], "p/:@ss")
        self.assertEqual(source.received[1][1], {"mode": "r", "db": "films"})
        copy = self.open_copy()
        self.assert_values(copy.run("MATCH (a:A)-[:T]->() RETURN properties(a)").rows[0][0])
        self.assertEqual(dict(copy.run("SHOW INDEXES YIELD name, type").rows),
                         {"labels": "LOOKUP", "one": "RANGE", "tree": "RANGE", "types": "LOOKUP"})

    def test_each_version_gets_its_greeting(self):
        for minor in (0, 1, 3):
            source = self.mock(version=(5, minor))
            self.copy(source.url, f"new{minor}")
            received = dict(source.received)
            self.assertEqual(received["LOGON" if minor else "HELLO"]["scheme"], "none")
            self.assertEqual("bolt_agent" in received["HELLO"], minor == 3)
        self.fails("unsupported", self.mock(version=(0, 0)).url)

    def test_omissions_are_reported(self):
        content = {"constraints": [
            shown("one", "NODE_PROPERTY_UNIQUENESS", ["A"], ["k"]),
            shown("implied", "NODE_LABEL_EXISTENCE", ["A"]),
            shown("typed", "NODE_PROPERTY_TYPE", ["A"], ["v"], propertyType="VECTOR<FLOAT32>(2)"),
        ], "indexes": [
            shown("one", "RANGE", ["A"], ["k"], owningConstraint="one"),
            shown("words", "FULLTEXT", ["A"], ["t"], {"fulltext.analyzer": "ann's"}),
            shown("near", "VECTOR", ["A"], ["v"], {
                "vector.dimensions": 2, "vector.hnsw.m": 16,
                "vector.similarity_function": "COSINE"})]}
        expected = [("constraint", "implied"), ("constraint", "typed"), ("index", "words"),
                    ("setting", "near")]
        report = self.copy(self.mock(**content).url, status=1)
        self.assertEqual((counts(report), omissions(report)), ([2, 1, 1, 1], expected))
        notes = self.run_program([BRAID, "copy", self.mock(**content).url, "second"]).stderr
        for kind, name in expected:
            self.assertIn(f"{kind} not copied: {name}", notes.decode())

    def test_rows_that_contradict_each_other(self):
        for text, nodes in (("without its node", NODES[:1]), ("same id", NODES + NODES[1:]),
                            ("constraints", [*NODES, ["4:db:2", ["A"], {"k": 1}]])):
            source = self.mock(nodes=nodes, constraints=[UNIQUE])
            self.assertIn(text, self.fails("read_set_changed", source.url))

    def test_source_breaks_off(self):
        ended = {"neo4j_code": "Neo.ClientError.Transaction.TransactionTimedOut", "message": "late"}
        for code, last in (
                ("unavailable", HANG_UP), ("deadline_exceeded", message("FAILURE", ended)),
                ("parse_error", chunked(b"\xb1\x71\xc4")), ("unavailable", ["short"]),
                ("type_error", [*EDGES[0][:4], {"at": Structure("i", [0, 0, "Mars/Base"])}]),
                ("unsupported", [*EDGES[0][:4], {"v": {"reason": "UNKNOWN_TYPE"}}])):
            self.fails(code, self.mock(edges=[*EDGES, last]).url)
        self.fails("deadline_exceeded", self.mock(edges=[FALL_SILENT]).url, "--timeout", "0.3")

    def test_killed_copy_is_repeated_and_no_file_has_the_password(self):
        def assert_no_password():
            for path in filter(pathlib.Path.is_file, self.folder.rglob("*")):
                self.assertFalse(b"hunter2" in path.read_bytes(), path)

        source = self.mock(edges=[FALL_SILENT], constraints=[UNIQUE])
        with subprocess.Popen([BRAID, "copy", f"bolt://ann:hunter2@{source.address}", "new"],
                              cwd=self.folder, env=self.environment) as process:
            is_midway = source.has_broken_off.wait(self.timeout)
            process.kill()
        self.assertTrue(is_midway)
        self.assertFalse((self.folder / "new").exists())
        assert_no_password()
        report = self.copy(f"bolt://ann:hunter2@{self.mock().address}")
        self.assertEqual(counts(report), [2, 1, 0, 0])
        assert_no_password()

    def test_no_error_has_the_password(self):
        echo = {"code": "Neo.ClientError.Security.Forbidden", "message": "not with hunter2"}
        address = self.mock(nodes=[message("FAILURE", echo)]).address
        for start in ("bolt+x://ann:hunter2", "bolt://ann:hunter2/", "bolt://ann:hunter2%",
                      "bolt://ann:hunter2?"):
            self.assertNotIn("hunter2", self.fails("bad_request", f"{start}@{address}"))
        self.assertNotIn("hunter2", self.fails("denied", f"bolt://ann:hunter2@{address}"))
        for words in (["copy", f"blot://ann:hunter2@{address}", "new"],
                      ["log", f"bolt://ann:hunter2@{address}"]):
            done = self.run_program([BRAID, *words])
            self.assertGreater(done.returncode, 0)
            self.assertNotIn(b"hunter2", done.stderr)

    def test_destination_is_checked_before_the_source_is_contacted(self):
        self.create()
        source = self.mock()
        for code, into in (("already_exists", "g1"), ("already_exists", "."),
                           ("not_found", "absent/new"), ("bad_request", source.url)):
            self.fails(code, source.url, into=into)
        self.assertEqual(source.received, [])

    def test_server_has_no_route_for_it(self):
        self.create()
        self.serve()
        self.post("commands/copy", {"graph": self.mock().url, "destination": "new"}, status=404)

    @extended
    def test_shared_storage(self):
        for kind in (Postgres, Minio):
            with self.subTest(kind.__name__), kind() as service:
                self.environment |= service.env
                self.graph = service.url("new")
                self.fails("unavailable", self.mock(edges=[HANG_UP]).url, into=self.graph)
                self.refused("not_found", "log")
                self.copy(self.mock(constraints=[UNIQUE]).url, self.graph)
                found = self.json("query -e", "MATCH (a)-[:T]->() RETURN a.k AS k")
                self.assertEqual(found["rows"], [{"k": 1}])
                self.fails("already_exists", self.mock(nodes=[HANG_UP]).url, into=self.graph)


if __name__ == "__main__":
    unittest.main()
