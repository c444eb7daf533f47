# SPDX-License-Identifier: Apache-2.0
"""Named indexes and constraints: statements, schema text, transactions, merges and permissions."""

import json
import shutil
import unittest

import braid
from python_case import FolderCase

TYPED = """
node P { a: I64?, b: I64?, s: String?, e: Vector(2)? }
node Q { a: I64?, s: String? }
edge WorksAt: P -> Q { a: I64?, s: String? }
"""
UNIQUE = "CREATE CONSTRAINT u FOR (n:P) REQUIRE n.a IS UNIQUE"
REQUIRED = "CREATE CONSTRAINT r FOR (n:P) REQUIRE n.b IS NOT NULL"
RANGE = "CREATE INDEX i FOR (n:P) ON (n.b)"
FORMS = {
    UNIQUE: "constraint u on node P (a) unique",
    "create constraint `a ``key` if not exists for (n:P) require (n.b, n.a) is node key options {}":
        'constraint "a `key" on node P (b, a) key',
    "CREATE CONSTRAINT $name FOR ()<-[r:WORKS_AT]-() REQUIRE r.a IS REL UNIQUE":
        "constraint given on edge WORKS_AT (a) unique",
    "CREATE CONSTRAINT old ON (n:Q) ASSERT exists(n.a)": "constraint old on node Q (a) required",
    "CREATE CONSTRAINT t FOR (n:Q) REQUIRE n.s :: LIST<INT NOT NULL> | POINT | VARCHAR":
        "constraint t on node Q (s) type String | Point | [Integer]",
    "CREATE INDEX for FOR (n:Q) ON n.a": "index for on node Q (a) range",
    "CREATE TEXT INDEX text FOR ()-[r:WorksAt]-() ON (r.s)": "index text on edge WorksAt (s) text",
    "CREATE POINT INDEX p FOR (n:P) ON n.s OPTIONS {indexConfig: {`spatial.wgs-84.min`: [0, 0]}}":
        "index p on node P (s) point",
    "CREATE LOOKUP INDEX l FOR ()-[r]-() ON type(r)": "index l on edge lookup",
    "CREATE FULLTEXT INDEX f FOR (n:P|Q) ON EACH [n.s] OPTIONS $options":
        'index f on node P | Q (s) fulltext("german")',
    "CREATE VECTOR INDEX v FOR (n:P) ON n.e OPTIONS {indexConfig: {`vector.dimensions`: "
    "toInteger($size), `vector.similarity_function`: 'Euclidean'}}":
        "index v on node P (e) vector(l2, 2)",
    "CALL db.index.fulltext.createRelationshipIndex('g', ['WorksAt'], ['s'])":
        'index g on edge WorksAt (s) fulltext("standard-no-stop-words")',
}
PARAMETERS = {"name": "given", "size": "2",
              "options": {"indexConfig": {"fulltext.analyzer": "german"}}}
REFUSED = {
    UNIQUE: "already_exists",
    "CREATE CONSTRAINT other FOR (n:P) REQUIRE n.a IS UNIQUE": "already_exists",
    "CREATE CONSTRAINT IF NOT EXISTS FOR (n:P) REQUIRE n.a IS KEY": "already_exists",
    "CREATE CONSTRAINT i IF NOT EXISTS FOR (n:Q) REQUIRE n.a IS KEY": "already_exists",
    "CREATE CONSTRAINT FOR (n:P|Q) REQUIRE n.b IS UNIQUE": "parse_error",
    "CREATE CONSTRAINT FOR (n:P {a: 1}) REQUIRE n.b IS UNIQUE": "parse_error",
    "CREATE CONSTRAINT FOR (n:$('P')) REQUIRE n.b IS UNIQUE": "parse_error",
    "CREATE CONSTRAINT FOR (n:P) REQUIRE m.b IS UNIQUE": "parse_error",
    "CREATE CONSTRAINT FOR (n:P) REQUIRE (n.a, n.b) IS NOT NULL": "parse_error",
    "CREATE CONSTRAINT FOR (n:P) REQUIRE n.b IS RELATIONSHIP KEY": "parse_error",
    "CREATE CONSTRAINT FOR (n:P) REQUIRE n.b :: LIST<INTEGER>": "parse_error",
    "CREATE CONSTRAINT FOR (n:P) REQUIRE n.b :: INTEGER NOT NULL": "parse_error",
    "CREATE CONSTRAINT $missing FOR (n:P) REQUIRE n.b IS UNIQUE": "bad_request",
    "CREATE TEXT INDEX $options FOR (n:P) ON n.s": "type_error",
    "CREATE VECTOR INDEX FOR (n:P) ON n.e OPTIONS $options": "type_error",
    "CALL db.index.vector.createNodeIndex('v', 'P', 'e', 0, 'cosine')": "type_error",
    "CALL db.index.vector.createNodeIndex('v', 'P')": "parse_error",
    "MATCH (n) DROP INDEX i": "unsupported",
    "DROP INDEX u IF EXISTS": "bad_request",
    "DROP CONSTRAINT i": "not_found",
}


def declared(graph):
    return [line for line in graph.schema().splitlines()
            if line.startswith(("index ", "constraint "))]


def lines(rows):
    return "".join(json.dumps({"type": "P", "data": row}) + "\n" for row in rows).encode()


class OnBothKinds:
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.SCHEMA))

    def violates(self, name, call, *arguments, **options):
        error = self.fails(braid.ConstraintViolationError, call, *arguments, **options)
        self.assertEqual(error.details["name"], name)

    def test_each_form_is_stored_shown_and_created_again(self):
        for text in FORMS:
            self.assertTrue(self.graph.mutate(text, PARAMETERS).commit, text)
        self.assertEqual(declared(self.graph), list(FORMS.values()))
        self.assertIsNone(self.graph.apply_schema(self.graph.schema()).commit)
        with braid.init(self.folder / "again", self.SCHEMA) as again:
            for show in ("SHOW CONSTRAINTS YIELD *",
                         "SHOW INDEXES YIELD * WHERE owningConstraint IS NULL"):
                for text in self.graph.query(show + " RETURN createStatement").column():
                    again.mutate(text)
            self.assertCountEqual(declared(again), FORMS.values())
        self.assertEqual(self.graph.query("SHOW RANGE INDEXES YIELD name").column(),
                         ["a `key", "for", "given", "u"])
        self.assertEqual(
            self.graph.query("SHOW VECTOR INDEXES YIELD options").scalar()["indexConfig"],
            {"vector.dimensions": 2, "vector.similarity_function": "EUCLIDEAN"})
        self.graph.mutate("CALL db.indexes() YIELD name DROP INDEX name")
        self.assertEqual(declared(self.graph), list(FORMS.values())[:5])

    def test_wrong_statements_are_refused(self):
        self.graph.mutate(f"{UNIQUE}; {RANGE}")
        for text, code in REFUSED.items():
            with self.subTest(text):
                error = self.fails(braid.Error, self.graph.mutate, text, PARAMETERS, "cypher")
                self.assertEqual(error.code, code, error)
        self.fails(braid.InvalidError, self.graph.query, REQUIRED)
        self.assertEqual(len(self.graph.log()), 2)

    def test_a_statement_without_effect_commits_nothing_and_aborts_no_transaction(self):
        self.graph.mutate("DROP INDEX i IF EXISTS")
        self.graph.mutate("EXPLAIN " + UNIQUE)
        self.assertNotIn("format: 8", (self.path / "FORMAT").read_text())
        first = self.graph.mutate(UNIQUE, key="k")
        self.assertIn("format: 8", (self.path / "FORMAT").read_text())
        self.graph.mutate(RANGE)
        with self.graph.transaction() as transaction:
            transaction.execute("CREATE (:P {a: 1})")
            self.assertEqual(self.graph.mutate(UNIQUE, key="k").commit, first.commit)
            self.assertIsNone(self.graph.mutate(UNIQUE.replace("FOR", "IF NOT EXISTS FOR")).commit)
            with self.assertWarns(braid.QueryWarning):
                self.assertIsNone(self.graph.mutate(RANGE).commit)

    def test_a_transaction_changes_the_schema_or_the_data(self):
        for _ in range(2):
            with self.graph.transaction(key="k") as transaction:
                transaction.execute(UNIQUE)
                transaction.execute(RANGE)
                self.fails(braid.UnsupportedError, transaction.execute, "CREATE (:P)")
        with self.graph.transaction() as transaction:
            transaction.execute("CREATE (:P {b: 1})")
            self.fails(braid.UnsupportedError, transaction.execute, REQUIRED)
        put = {"op": "kv.put", "key": "k", "value": "v"}
        self.fails(braid.UnsupportedError, self.graph.commit, [put], REQUIRED)
        self.graph.commit([], REQUIRED)
        self.assertEqual((len(declared(self.graph)), len(self.graph.log())), (3, 3))

    def test_a_new_constraint_aborts_a_transaction_that_would_break_it(self):
        with self.assertRaises(braid.ReadSetChangedError), self.graph.transaction() as transaction:
            transaction.execute("CREATE (:P {a: 1}), (:P {a: 1})")
            self.graph.mutate(UNIQUE)

    def test_schema_apply_drops_only_with_consent_and_init_accepts_additions(self):
        self.graph.mutate(UNIQUE)
        braid.init(self.path, self.SCHEMA, exist_ok=True).close()
        error = self.fails(braid.Error, self.graph.apply_schema, self.SCHEMA)
        self.assertEqual(error.code, "confirmation_required")
        self.graph.close()
        with braid.init(self.path, self.SCHEMA, exist_ok=True) as graph:
            graph.apply_schema(self.SCHEMA, allow_drop=True)
            self.assertEqual(declared(graph), [])

    def test_bulk_writes_are_checked_and_survive_replay_copy_and_backup(self):
        def many(first):
            return [{"a": a, "b": 0, "s": f"{a}" + "." * 900} for a in range(first, first + 1500)]
        self.graph.load(lines(many(0)))
        self.graph.mutate(f"{REQUIRED}; {UNIQUE}")
        for name, row in (("u", {"a": 7, "b": 0}), ("u", {"a": 2007, "b": 0}), ("r", {})):
            self.violates(name, self.graph.load, lines([*many(2000), row]))
        side = self.graph.create_branch("side")
        side.load(lines(many(2000)))
        self.graph.mutate("CREATE (:P {a: 2007, b: 1})")
        self.fails(braid.MergeConflictsError, self.graph.merge, side)
        self.graph.merge(side, strategy="theirs")
        self.violates("u", self.graph.mutate, "CREATE (:P {a: 2008, b: 1})")
        self.graph.close()
        shutil.rmtree(self.path / "state")
        self.cli("copy", "g", "copied")
        self.cli("backup", "g", "saved")
        self.cli("restore", "saved", "restored")
        for name in ("g", "copied", "restored"):
            with braid.open(self.folder / name) as graph:
                for a in (7, 2007, 2008):
                    self.violates("u", graph.mutate, f"CREATE (:P {{a: {a}, b: 1}})")
                self.assertEqual(graph.command("verify")["findings"], [])

    def test_a_revert_is_checked_and_can_undo_a_declaration(self):
        self.graph.mutate("CREATE (:P {a: 1, b: 1}), (:P {a: 1, b: 2})")
        deletion = self.graph.mutate("MATCH (n:P {b: 2}) DELETE n").commit
        creation = self.graph.mutate(UNIQUE).commit
        self.assertIn(FORMS[UNIQUE], self.cli("diff", "g", deletion, creation))
        self.fails(braid.MergeConflictsError, self.graph.command, "revert", commit=deletion)
        for commit in (creation, deletion):
            self.graph.command("revert", commit=commit)
        self.assertEqual(declared(self.graph), [])

    def test_a_merge_takes_a_given_value_or_drops_only_the_broken_constraint(self):
        side = self.graph.create_branch("side")
        side.mutate("CREATE (:P {a: 1})")
        self.graph.mutate(f"{REQUIRED}; {UNIQUE}")
        other = self.graph.create_branch("other")
        self.graph.merge(side, resolve=lambda conflict: {"b": 5}[conflict.property])
        self.assertEqual(self.graph.query("MATCH (n:P) RETURN [n.a, n.b]").scalar(), [1, 5])
        other.merge(side, strategy="theirs")
        self.assertEqual(declared(other), [FORMS[UNIQUE]])

    def test_two_branches_generate_the_same_name(self):
        side = self.graph.create_branch("side")
        side.mutate("CREATE INDEX ON :P(a)")
        self.graph.mutate("CREATE INDEX FOR (x:P) ON (x.a)")
        self.graph.merge(side)
        self.assertEqual(len(declared(self.graph)), 1)

    def test_without_the_schema_permission_nothing_is_declared(self):
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "app")
        (self.folder / "policy.yaml").write_text(
            'version: 1\nrules: [{id: a, allow: {actors: "*", actions: [read, change]}}]')
        url = self.serve("g", "--identities", "ids", "--policy", "policy.yaml").url
        with braid.open(url + "/graphs/g", token=token) as graph:
            for text in (UNIQUE, "DROP INDEX i IF EXISTS", "CREATE TEXT INDEX FOR (n:P) ON n.s"):
                self.fails(braid.DeniedError, graph.mutate, text, lang="cypher")
                self.fails(braid.DeniedError, graph.commit, [], text, lang="cypher")
            if self.SCHEMA == TYPED:
                self.fails(braid.DeniedError, graph.mutate, RANGE)
            else:
                with self.assertWarns(braid.QueryWarning):
                    graph.mutate(RANGE)
            self.assertEqual(graph.log(), [])


class Schemaless(OnBothKinds, FolderCase):
    SCHEMA = "schemaless\n"

    def test_a_node_obeys_the_constraints_of_each_label_that_it_has(self):
        self.graph.mutate(f"{UNIQUE}; CREATE CONSTRAINT q FOR (n:Q) REQUIRE n.s IS KEY")
        self.graph.mutate("CREATE (:P {a: 1}), (:P {a: '1'}), (:P {a: [1]}), (:Q {a: 1.0, s: ''})")
        self.violates("u", self.graph.mutate, "MATCH (n:Q) SET n:P")
        self.violates("u", self.graph.mutate, "CREATE (:P {a: [1.0]})")
        self.violates("q", self.graph.mutate, "CREATE (:P:Q {a: 2})")
        self.graph.mutate("MATCH (p:P {a: 1}), (q:Q) REMOVE p:P SET q:P")
        self.graph.mutate("CREATE (:P {a: $s + 'a'}), (:P {a: $s + 'b'})", {"s": "x" * 5000})

    def test_a_label_from_one_branch_meets_a_value_from_another(self):
        self.graph.mutate(f"{UNIQUE}; CREATE (:P {{a: 1}}), (:Q {{a: 2}})")
        side = self.graph.create_branch("side")
        side.mutate("MATCH (n:Q) SET n:P, n.s = 'kept'")
        self.graph.mutate("MATCH (n:Q) SET n.a = 1")
        self.fails(braid.MergeConflictsError, self.graph.merge, side)
        self.graph.merge(side, strategy="ours")
        self.assertEqual(self.graph.query("MATCH (n:Q) RETURN [labels(n), n.a, n.s]").scalar(),
                         [["Q"], 1, "kept"])

    def test_a_range_index_that_cannot_be_declared_is_skipped(self):
        for text in ("CREATE INDEX FOR (n) ON (n.a)", "CREATE INDEX FOR (n:P:Q) ON (a, a)"):
            with self.assertWarns(braid.QueryWarning):
                self.graph.mutate(text)
        with self.assertWarns(braid.QueryWarning):
            self.graph.query(RANGE)
        with self.graph.transaction() as transaction:
            transaction.execute(RANGE)
            transaction.execute("CREATE (:P)")
        self.assertEqual((declared(self.graph), len(self.graph.log())), ([], 1))

    def test_a_deployment_of_an_unchanged_file_keeps_declarations(self):
        (self.folder / "cluster.yaml").write_text("version: 1\ngraphs: {c: {schemaless: true}}")
        self.cli("cluster", "apply")
        (stamp,) = self.folder.glob("braid-data/graphs/**/FORMAT")
        self.cli("mutate", stamp.parent, "-e", UNIQUE)
        self.cli("cluster", "apply")
        self.assertIn(FORMS[UNIQUE], self.cli("schema", "show", stamp.parent))


class Typed(OnBothKinds, FolderCase):
    SCHEMA = TYPED

    def test_declarations_must_fit_the_types(self):
        for line, code in {
                "index i on node Z (a) range": "type_error",
                "index i on node P (z) range": "type_error",
                "index i on node P (a) fulltext": "type_error",
                "index i on node P (e) vector(cosine, 3)": "type_error",
                "index i on node P (a) unique": "parse_error",
                "index i on node lookup index i on edge lookup": "type_error",
                "constraint c on node lookup": "parse_error",
                "constraint c on node P (e) unique": "type_error",
                "edge E: P -> P, P -> Q { a: I64 } constraint c on edge E (a) key": "unsupported",
        }.items():
            self.assertEqual(self.fails(braid.Error, self.graph.apply_schema, TYPED + line).code,
                             code, line)

    def test_other_languages_are_checked(self):
        self.graph.mutate(f"{REQUIRED}; {UNIQUE}; CREATE (:P {{a: 1, b: 1}})")
        self.violates("u", self.graph.mutate, "insert P { a: 1, b: 1 }", lang="gq")
        self.violates("r", self.graph.mutate, "UPDATE P SET b = NULL", lang="sql", all=True)
        self.violates("r", self.graph.mutate, "mutation { createP(input: [{a: 2}]) { a } }",
                      lang="graphql")

    def test_a_range_index_serves_rows_from_before_it(self):
        self.graph.mutate(f"UNWIND range(1, 500) AS b CREATE (:P {{b: b}}); {RANGE}")
        text = "MATCH (n:P {b: 7}) RETURN n.b"
        self.assertIn("by index", "".join(self.graph.query("EXPLAIN " + text).column()))
        self.assertEqual(self.graph.query(text).column(), [7])

    def test_a_merge_follows_renames_and_drops(self):
        side = self.graph.create_branch("side")
        side.mutate(f"{UNIQUE}; {RANGE}")
        side.apply_schema(side.schema() + "node Z {}")
        self.graph.apply_schema(TYPED.replace("P ->", "N ->").replace(
            "P { a: I64?, b: I64?", 'N @rename_from("P") { c: I64? @rename_from("a")'))
        self.graph.merge(side)
        self.assertEqual(declared(self.graph), ["constraint u on node N (c) unique"])
        self.graph.mutate("DROP CONSTRAINT u; CREATE (:N {c: 1}), (:N {c: 1})")


if __name__ == "__main__":
    unittest.main()
