# SPDX-License-Identifier: Apache-2.0
"""Counters, element ids, profiles and integer ids over Bolt."""

import unittest

from raw_case import BoltCase
from raw_client import Failure

TYPED = """
node A { k: String @key  x: I64?  y: I64?  d: I64 = 7 }
node B { k: String @key  x: I64? }
edge R: A -> B { w: I64? }
"""
PAIR = "CREATE (a:A {k: 'a'})-[r:R]->(b:B {k: 'b'}) "
CHAIN = "UNWIND range(1, $n) AS i CREATE (:A {k: 'k' + i, x: i})-[:R {w: i}]->(:B {k: 'k' + i})"
# Found with libxxhash: the top 53 bits of the low half of XXH3-128 are the same for both.
TWINS = ("A:maokfpmbhoikh", "B:djpidgalgfnbn")
TWIN_ID = 3617057972314957
POLICY = """
version: 1
rules:
  - {id: all, allow: {actors: "*", actions: ["*"]}}
row_rules:
  - {actors: "*", type: B, where: row.k = $actor}
row_rules_exempt:
  - {actor: ada}
"""


def counts(result):
    return {name.replace("-", "_"): count for name, count in result.summary.get("stats", {}).items()
            if not name.startswith("contains-")}


def operators(plan):
    return [plan, *(each for child in plan["children"] for each in operators(child))]


def warnings(result):
    return [each["description"] for each in result.summary["statuses"] if "description" in each]


class ResultsCase(BoltCase):
    def open(self, schema="schemaless", rows=()):
        self.create(schema, rows)
        self.serve()
        self.client = self.connect()

    def rows(self, text, **parameters):
        return self.client.run(text, parameters).rows

    def counted(self, text, **expected):
        self.assertEqual(counts(self.client.run(text)), expected, text)


class Warnings(ResultsCase):
    def test_a_missing_label_warns_until_the_transaction_creates_it(self):
        self.open()
        self.rows("CREATE (:Person)")
        text = "MATCH (p:Persn) RETURN p"
        self.assertIn("did you mean `Person`?", str(self.client.run(text).summary))
        self.client.begin()
        self.assertIn("did you mean `Person`?", str(self.client.run(text).summary))
        self.rows("CREATE (:Persn)")
        self.assertNotIn("Persn", str(self.client.run(text).summary))

    def test_positions_are_those_of_the_text_that_was_sent(self):
        self.open(TYPED)
        for end in ("RETURN a", "RETURN id(a)", "SET a.y = id(a)"):
            with self.failure("ClientError.Statement.TypeError", "line 3, column 4"):
                self.connect().run(f"MATCH (a:A)\nWHERE id(a) = 7\nOR a.y = $y {end}",
                                   {"y": "text"})


class Plans(ResultsCase):
    def test_names_change_neither_the_tree_nor_its_counts(self):
        self.open()
        for name in ("x", "`x\n  9 rows in 9 batches (about 9 rows)`"):
            plan = self.client.run("PROFILE UNWIND [1, 2, 3] AS i "
                                   f"FOREACH (j IN [1, 2] | CREATE ({name}))").summary["profile"]
            self.assertEqual([(each["operatorType"], each["rows"], len(each["children"]))
                              for each in operators(plan)],
                             [("for", 3, 2), ("unwind", 3, 0), ("create", 6, 1), ("unwind", 6, 0)])

    def test_the_deepest_operator_has_the_rest_of_a_long_plan(self):
        self.open()
        clauses = " ".join(f"UNWIND [1] AS x{i}" for i in range(70))
        plan = self.client.run(f"EXPLAIN {clauses} RETURN 1").summary["plan"]
        lines = plan["args"]["string-representation"].split("\n")
        self.assertEqual([each["args"]["Details"] for each in operators(plan)],
                         [*reversed(lines[-60:]), "\n".join(["operators ", *lines[:-60]])])

    def test_explain_has_the_type_of_its_statement_and_only_reads(self):
        self.open()
        for text, kind in (("RETURN 1", "r"), ("CREATE ({index: 1})", "w"),
                           ("CREATE (n) RETURN n", "rw"), ("CREATE INDEX FOR (n:A) ON (n.x)", "s"),
                           ("CALL () { CREATE () } IN TRANSACTIONS", "w")):
            summary = self.client.run(f"CYPHER 5 EXPLAIN {text}", mode="r").summary
            self.assertEqual(summary["type"], kind)
            self.assertNotIn("rows", summary["plan"])


class Guards(ResultsCase):
    def discard(self, column):
        self.client.call("RUN", f"UNWIND range(1, 50000) AS i RETURN {column}", {}, {})
        self.client.call("DISCARD", {"n": -1})

    def test_the_function_sees_discarded_rows(self):
        self.open()
        with self.failure("ClientError.Procedure.ProcedureCallFailed", "late"):
            self.discard("apoc.util.validatePredicate(i = 50000, 'late', [])")

    def test_a_name_is_no_guard(self):
        self.open()
        for name in ("x", "validated", "terminate"):
            with self.subTest(name):
                self.client = self.connect()
                self.discard(f"1 / (50000 - i) AS {name}")


class Counters(ResultsCase):
    def test_assignments_count_and_so_do_removals_of_what_exists(self):
        self.open()
        self.rows("CREATE ({a: 1, b: 2})")
        for clause, count in (
                ("SET n.a = 1", 1), ("SET n.c = 1, n.c = 2", 2), ("SET n.a = null", 1),
                ("SET n.c = null", 0), ("REMOVE n.a, n.a, n.c", 1), ("SET n = {}", 2),
                ("SET n = {a: 5, c: 6}", 3), ("SET n = {a: null, c: null}", 2), ("SET n += {}", 0),
                ("SET n += {a: 1, b: null, c: 3}", 3), ("SET n = {}, n.a = 1", 3),
                ("SET n.c = 1, n = {}", 4), ("UNWIND [1, 2, 3] AS i SET n.a = i", 3),
                ("UNWIND [1, 2] AS i SET n = {a: i}", 3), ("FOREACH (i IN [1, 2] | REMOVE n.a)", 1),
                ("CALL apoc.create.setProperties(n, ['a', 'c'], [1, null]) YIELD node FINISH", 1)):
            self.client.begin()
            self.counted(f"MATCH (n) {clause}", **({"properties_set": count} if count else {}))
            self.client.rollback()

    def test_rows_and_labels(self):
        for schema in (TYPED, "schemaless"):
            self.open(schema)
            self.counted("CREATE (:A:A {k: 'a', d: null})-[:R {w: 1}]->(:B {k: 'b'})",
                         nodes_created=2, labels_added=2, relationships_created=1, properties_set=3)
            self.counted("UNWIND ['a', 'c', 'c'] AS k MERGE (n:A {k: k}) ON MATCH SET n.x = 1",
                         nodes_created=1, labels_added=1, properties_set=3)
            self.counted("MATCH (n:A) SET n:A REMOVE n.y")
            self.counted("MATCH (n) UNWIND [1, 2] AS i DETACH DELETE n",
                         nodes_deleted=3, relationships_deleted=1)
        self.counted("CREATE (n:A)-[:R]->(n) SET n:A:B:C REMOVE n:B:D DETACH DELETE n",
                     nodes_created=1, nodes_deleted=1, labels_added=3, labels_removed=1,
                     relationships_created=1, relationships_deleted=1)
        self.counted("CALL apoc.create.node(['A', 'B'], {x: 1})",
                     nodes_created=1, labels_added=2, properties_set=1)

    def test_only_committed_batches_count(self):
        self.open()
        self.counted("UNWIND [1, 2, 3, 0, 5] AS i CALL (i) { CREATE (n) SET n.x = 1 / i } "
                     "IN TRANSACTIONS OF 2 ROWS ON ERROR CONTINUE WITH count(*) AS c CREATE (:End)",
                     nodes_created=4, properties_set=3, labels_added=1)

    def test_a_replay_counts_nothing(self):
        self.open()
        for key, text in enumerate(("CREATE ()", "CALL () { CREATE () } IN TRANSACTIONS",
                                    "CREATE INDEX FOR (n:A) ON (n.x)")):
            for expected in ([1], []):
                result = self.client.run(text, tx_metadata={"idempotency_key": f"k{key}"})
                self.assertEqual(list(counts(result).values()), expected)

    def test_indexes_and_constraints(self):
        self.open()
        for is_explicit in (False, True):
            for text, name in (
                    ("CREATE INDEX i IF NOT EXISTS FOR (n:A) ON (n.x)", "indexes_added"),
                    ("CREATE CONSTRAINT c IF NOT EXISTS FOR (n:A) REQUIRE n.k IS UNIQUE",
                     "constraints_added"),
                    ("CYPHER id=integer DROP INDEX i IF EXISTS", "indexes_removed"),
                    ("DROP CONSTRAINT c IF EXISTS", "constraints_removed")):
                if is_explicit:
                    self.client.begin()
                self.counted(text, **{name: 1})
                self.counted(text)
                if is_explicit:
                    self.client.commit()

    def test_hidden_rows_are_neither_counted_nor_found(self):
        self.create(TYPED, ())
        self.mutate("main", f"CREATE (:B {{k: 'bob'}})<-[:R]-(:A {{k: '{TWINS[0][2:]}'}})"
                            f"-[:R]->(:B {{k: '{TWINS[1][2:]}'}})")
        self.serve("--identities", self.write_identities(ada={}, bob={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.client = self.connect(token="token-bob")
        self.counted(f"MATCH (n) WHERE id(n) = {TWIN_ID} DETACH DELETE n",
                     nodes_deleted=1, relationships_deleted=1)
        find = f"MATCH (n) WHERE id(n) = {TWIN_ID} RETURN elementId(n)"
        self.assertEqual(self.rows(find), [])
        self.assertEqual(self.connect(token="token-ada").run(find).rows, [[TWINS[1]]])


class Elements(ResultsCase):
    def check_pair(self, start):
        [[a, r, nested, path, numbers, edge]] = self.rows(
            start + "RETURN a, r, {list: [b]}, [p = (a)-->() | p][0], [id(r), id(a), id(b)], "
                    "elementId(r)")
        b = nested["list"][0]
        self.assertEqual([a.fields[::3], b.fields[::3]], [[numbers[1], "A:a"], [numbers[2], "B:b"]])
        self.assertEqual(r.fields, [*numbers, "R", {}, edge, "A:a", "B:b"])
        self.assertEqual(path.fields, [[a, b], [("r", [numbers[0], "R", {}, edge])], [1, 1]])

    def test_values_have_element_ids(self):
        self.open(TYPED)
        match = "MATCH (a)-[r]->(b) "
        self.client.begin()
        self.check_pair(PAIR)
        self.check_pair(match)
        self.client.rollback()
        self.check_pair(PAIR)
        self.check_pair(match)
        self.check_pair(match + "CALL (a) { SET a.x = 1 } IN TRANSACTIONS ")
        [(node, name)] = self.query("MATCH (a:A) RETURN a, id(a)")
        self.assertEqual((node["@id"], name), ("a", "a"))

    def test_large_plans_return_element_ids(self):
        self.create(TYPED, [{"type": "A", "data": {"k": str(i), "x": i}} for i in range(300)])
        pairs = "PROFILE MATCH (a:A), (b:A) WITH a, a.x * 300 + b.x AS i "
        for memory, rest in (("1G", "WHERE i = 89999 RETURN a"),
                             ("4M", "ORDER BY i, toString(i) SKIP 89999 RETURN a")):
            self.serve("--max-query-memory", memory)
            result = self.connect().run(pairs + rest)
            self.assertEqual([node.fields[3] for [node] in result.rows], ["A:299"])
            self.assertEqual("spilled" in str(result.summary["profile"]), memory == "4M")
            self.server.stop()

    def test_profile_returns_the_rows_and_the_plan(self):
        self.open()
        for is_explicit in (False, True):
            if is_explicit:
                self.client.begin()
            for write in ("", "CREATE ()"):
                result = self.client.run(f"PROFILE UNWIND range(1, 3000) AS i {write} RETURN i")
                self.assertEqual(result[:2], (["i"], [[i] for i in range(1, 3001)]))
                self.assertEqual(result.summary["profile"]["rows"], 3000)
                self.assertEqual(counts(result), {"nodes_created": 3000} if write else {})


class IntegerIds(ResultsCase):
    def test_the_option_combines_with_other_prefixes(self):
        self.open(TYPED, [{"type": "A", "data": {"k": TWINS[0][2:]}}])
        text = f"MATCH (n:A) WHERE id(n) = {TWIN_ID} RETURN id(n)"
        for prefix in ("", "CYPHER 25", "PROFILE CYPHER 5 ID=Integer", "CYPHER planner=dp PROFILE"):
            result = self.client.run(f"{prefix} {text}")
            self.assertEqual(result.rows, [[TWIN_ID]])
            self.assertEqual([each["gql_status"] for each in result.summary["statuses"]], ["00000"])
        self.assertIn("by integer id", str(self.client.run(f"EXPLAIN {text}").summary["plan"]))
        self.assertEqual(self.query(f"CYPHER id=integer {text}"), [(TWIN_ID,)])
        self.refused("type_error", "query -e", text)
        self.refused("parse_error", "query -e", f"CYPHER id=int {text}")

    def check_lookups(self, count):
        rows = [row for [row] in self.rows(
            "MATCH (a)-[r]->(b) RETURN {a: id(a), r: id(r), b: id(b)} ORDER BY r.w")]
        first = rows[0]["a"]
        given = {"rows": rows, "first": first, "list": [first, float(first), 1, None, "a", 0.5]}
        each, total = "UNWIND $rows AS row", count * (count + 1) // 2
        for text, expected in (
                ("MATCH (a) WHERE id(a) = $first", 1),
                ("MATCH (a) WHERE toFloat($first) = id(a)", 1),
                ("MATCH (a) WHERE id(a) IN $list", 1),
                ("MATCH (a:B) WHERE id(a) = $first", 0),
                ("MATCH (a)-[r]-() WHERE id(r) IN [row IN $rows | row.r]", total),
                ("MATCH (a), (b) WHERE id(a) = id(b)", total),
                (f"{each} MATCH (a), (b) WHERE id(a) = row.a AND id(b) = row.b", total),
                (f"{each} OPTIONAL MATCH (a:A) WHERE id(a) = row.a", total),
                (f"{each} MATCH (a)-[r]->() WHERE id(r) = row.r", total),
                (f"{each} CALL (row) {{ MATCH (a:A) WHERE id(a) = row.a SET a.y = 1 RETURN a }}",
                 total)):
            result = self.client.run(f"PROFILE {text} RETURN sum(a.x)", given)
            self.assertEqual(result.rows, [[expected]], text)
            most = max(step["rows"] for step in operators(result.summary["profile"]))
            self.assertLessEqual(most, 4 * count if expected > 1 else 1, text)

    def test_lookups_read_only_their_rows(self):
        for schema in (TYPED, "schemaless"):
            self.open(schema)
            self.client.begin()
            self.rows(CHAIN, n=100)
            self.check_lookups(100)
            self.client.rollback()
            self.rows(CHAIN, n=200)
            self.check_lookups(200)
            self.braid("optimize")
            self.check_lookups(200)
            self.rows(CHAIN.replace("(1,", "(201,"), n=210)
            self.check_lookups(210)

    def test_ids_pass_through_other_clauses(self):
        self.open(TYPED)
        [[a, b]] = self.rows(PAIR + "RETURN id(a), id(b)")
        for text in (
                "MATCH (n) WITH DISTINCT id(n) AS i WHERE i = $a RETURN i",
                "MATCH (n) WITH n, id(n) AS i, count(*) AS c WHERE i = $a RETURN i",
                "MATCH (n) WITH id(n) AS i ORDER BY i LIMIT 5 WHERE i = $a RETURN i",
                "CALL () { MATCH (n) RETURN id(n) AS i } WITH i WHERE i = $a RETURN i",
                "MATCH (n) WHERE EXISTS { (n)-->(m) WHERE id(m) = $b } RETURN id(n)",
                "MATCH (n) WHERE any(i IN [$a] WHERE id(n) = i) RETURN id(n)",
                "MATCH (n) WHERE id(n) <> $b RETURN CASE id(n) WHEN $a THEN $a END",
                "MATCH ()-[r]->() WHERE id(endNode(r)) = $b RETURN id(startNode(r))",
                "MATCH p = shortestPath((n)-[*]-(m)) WHERE id(n) = $a AND id(m) = $b "
                "AND all(x IN nodes(p) WHERE id(x) IN [$a, $b]) RETURN id(n)",
                "CALL () { MATCH (n) WHERE id(n) = $a SET n.x = 1 RETURN n } IN TRANSACTIONS "
                "RETURN id(n)"):
            self.assertEqual(self.rows(text, a=a, b=b), [[a]], text)

    def test_a_lookup_sees_its_own_writes_branch_and_commit(self):
        self.open(TYPED)
        find = f"MATCH (n) WHERE id(n) = {TWIN_ID} RETURN elementId(n)"
        self.braid("branch create other")
        self.mutate("other", f"CREATE (:A {{k: 'a'}}), (:B {{k: '{TWINS[1][2:]}'}})")
        self.assertEqual(self.rows(f"CREATE (a:A) SET a.k = $k WITH a {find}", k=TWINS[0][2:]),
                         [[TWINS[0]]])
        self.assertEqual(self.rows(f"MATCH (a:A) DELETE a WITH 1 AS one {find}"), [])
        for place, expected in (("/other", [[TWINS[1]]]), ("@HEAD~1", [[TWINS[0]]]), ("", [])):
            self.assertEqual(self.client.run(find, db=self.graph.name + place).rows, expected)

    def test_a_lookup_conflicts_only_with_writes_that_could_change_it(self):
        self.open(TYPED)
        [[a]] = self.rows(PAIR + "RETURN id(a)")
        other = self.connect()
        for wanted, write, conflicts in (
                (a, "CREATE (:A {k: 'c'}), (:B {k: 'c'})", False),
                (a, "MATCH (n:A {k: 'a'}) DETACH DELETE n", True),
                (a, "CREATE (:A {k: 'a'})", True)):
            self.client.begin()
            self.rows("MATCH (n) WHERE id(n) = $id RETURN count(*)", id=wanted)
            self.rows("CREATE (:B {k: randomUUID()})")
            other.run(write)
            if conflicts:
                with self.failure("TransientError.Transaction.Outdated"):
                    self.client.commit()
                self.client.call("RESET")
            else:
                self.client.commit()

    def ambiguous(self, text):
        with self.assertRaisesRegex(Failure, f"selects both {TWINS[0]} and {TWINS[1]}", msg=text):
            self.rows(text, id=TWIN_ID)

    def test_a_shared_id_selects_nothing(self):
        typed = [{"type": name[0], "data": {"k": name[2:]}} for name in TWINS]
        schemaless = [{"id": name, "labels": [], "data": {}} for name in TWINS]
        edges = [{"id": name, "edge": "R", "from": name, "to": name} for name in TWINS]
        for schema, rows in ((TYPED, typed), ("schemaless", schemaless + edges)):
            self.open(schema, rows)
            for rest in ("WHERE id(n) = $id RETURN n", "WHERE id(n) = $id RETURN n LIMIT 1",
                         "WHERE id(n) IN [$id] RETURN count(*)", "WHERE id(n) = $id DELETE n",
                         "WITH n, id(n) AS i WHERE i = $id SET n.x = 1",
                         "WITH collect(n) AS ns RETURN [n IN ns WHERE id(n) = $id]",
                         "RETURN COUNT { (m) WHERE id(m) = $id }"):
                self.ambiguous(f"MATCH (n) {rest}")
            self.ambiguous("CALL apoc.create.setProperty($id, 'x', 1)")
            self.assertEqual(self.rows("MATCH (n), (m) WHERE id(n) = id(m) RETURN id(n), n.x"),
                             [[TWIN_ID, None]] * 2)
            if schema == TYPED:
                self.assertEqual(self.rows("MATCH (n:B) WHERE id(n) = $id RETURN n.k", id=TWIN_ID),
                                 [[TWINS[1][2:]]])
        self.ambiguous("MATCH ()-[r]->() WHERE id(r) = $id RETURN r")

    def test_procedures_accept_or_refuse_them(self):
        self.open()
        [[a, r]] = self.rows(PAIR + "RETURN id(a), id(r)")
        self.counted(f"CALL apoc.create.addLabels([{a}], ['C'])", labels_added=1)
        self.counted(f"CALL apoc.create.setRelProperty({r}, 'w', 1)", properties_set=1)
        self.assertEqual(len(self.rows(f"CALL apoc.path.subgraphNodes({a}, {{}})")), 2)
        with self.assertRaisesRegex(Failure, "no Node has the id 1;"):
            self.rows("CALL apoc.create.addLabels(1, ['C'])")
        with self.assertRaisesRegex(Failure, "a Node or its element id"):
            self.rows(f"CALL algo.shortestPath({a}, {a})")
        self.refused("type_error", "mutate -e", f"CALL apoc.create.addLabels({a}, ['D'])")


if __name__ == "__main__":
    unittest.main()
