# SPDX-License-Identifier: Apache-2.0
"""apoc.cypher.* runs a statement inside another, and apoc.help and gds.list list routines."""

import unittest

import braid
from python_case import ENDLESS, FolderCase

SCHEMA = """
node P { k: I64 @key  v: I64?  name: String? }
node C { k: I64 @key }
edge R: P -> P { w: I64? }
"""
SAMPLE = "CREATE (:P {k: 1, v: 10})-[:R {w: 5}]->(:P {k: 2, v: 20})-[:R {w: 6}]->(:P {k: 3})"
RUN = "CALL apoc.cypher.run($text, $map)"
DO = "CALL apoc.cypher.doIt($text, $map)"
CALLS = [f"CALL apoc.cypher.{name}($text, {{}})" for name in ("run", "runManyReadOnly")] + [
    f"RETURN apoc.cypher.runFirstColumn{kind}($text, {{}})" for kind in ("", "Single", "Many")
]


class Schemaless(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.schema))
        self.graph.mutate(SAMPLE)

    def rows(self, text, /, **parameters):
        return [tuple(row) for row in self.graph.query(text, parameters)]

    def write(self, text, /, **parameters):
        return [tuple(row) for row in self.graph.execute(text, parameters)]

    def values(self):
        return self.rows("MATCH (n:P) RETURN n.k, n.v ORDER BY n.k")

    def test_entries_are_parameters_and_variables(self):
        for text, expected in [
            ("RETURN $a + b AS sum, a", [{"sum": 3, "a": 1}]),
            ("WITH 0 AS other RETURN $a AS a", [{"a": 1}]),
            ("RETURN a AS x UNION RETURN b AS x", [{"x": 1}, {"x": 2}]),
            ("MATCH (n:P) WHERE n.k > a RETURN n.k ORDER BY n.k LIMIT $a;", [{"n.k": 2}]),
            ("MATCH (n:P {k: 9}) RETURN n", []),
            ("CALL db.relationshipTypes()", [{"relationshipType": "R"}]),
        ]:
            with self.subTest(text):
                self.assertEqual(
                    [row[0] for row in self.rows(RUN, text=text, map={"a": 1, "b": 2})], expected
                )
        self.assertEqual(self.rows(RUN, text="RETURN 1 AS x", map=None), [({"x": 1},)])

    def test_nodes_edges_and_paths_go_in_and_out(self):
        self.assertEqual(
            self.rows("""MATCH p = (a:P)-[r:R]->()
            CALL apoc.cypher.run('MATCH (a)-->(b) RETURN b, $r.w + length(p) AS w, r',
                                 {a: a, r: r, p: p}) YIELD value
            WITH a, r, value, value.b AS b OPTIONAL MATCH (b)-->(c)
            RETURN a.k, b.k, c.k, value.w, value.r = r ORDER BY a.k"""),
            [(1, 2, 3, 6, True), (2, 3, None, 7, True)],
        )

    def test_functions_return_the_first_column(self):
        self.assertEqual(
            self.rows("""MATCH (n:P)
            WITH n, 'MATCH (this)-[*]->(m) RETURN m.k AS z, 0 AS a ORDER BY z' AS text,
                 {this: n} AS map
            RETURN n.k, apoc.cypher.runFirstColumnSingle(text, map),
                   apoc.cypher.runFirstColumnMany(text, map),
                   apoc.cypher.runFirstColumn(text, map, false) ORDER BY n.k"""),
            [(1, 2, [2, 3], 2), (2, 3, [3], 3), (3, None, [], None)],
        )
        self.assertEqual(
            self.rows("""MATCH (n:P)
            WHERE apoc.cypher.runFirstColumnSingle('RETURN EXISTS { (n)<--() }', {n: n})
            RETURN sum(apoc.cypher.runFirstColumnSingle('RETURN n.k', {n: n}))"""),
            [(5,)],
        )

    def test_no_value_of_one_row_reaches_the_next(self):
        self.graph.mutate("UNWIND range(4, 200) AS k CREATE (:P {k: k, v: k})")
        for text, expected in [
            (
                "UNWIND range(1, 9) AS x WITH x SKIP $i LIMIT $i RETURN count(*)",
                lambda i: min(i, 9 - i),
            ),
            ("RETURN COUNT { MATCH (n:P) WHERE n.k <= $i }", lambda i: i),
            ("MATCH (n:P) WHERE n.k IN range(1, $i) RETURN count(*)", lambda i: i),
            (
                "MATCH (a:P), (b:P) WHERE a.v = b.k + $i AND b.v > 100 AND b.k > 3 RETURN count(*)",
                lambda i: 100 - i,
            ),
            (
                "MATCH (n:P) WHERE $odd IS NULL OR n.k = $odd RETURN count(*)",
                lambda i: 1 if i % 2 else 200,
            ),
            ("RETURN reduce(s = 0, x IN range(1, 50) | s + size(range(1, $i)))", lambda i: 50 * i),
            ("MATCH (n:$($label) {k: $i}) RETURN n.k", lambda i: i),
            (
                "RETURN apoc.cypher.runFirstColumnSingle('RETURN $i', {i: $i * 2}) + $i",
                lambda i: 3 * i,
            ),
        ]:
            for prefix in ("", "MERGE (:C {k: 1}) WITH 1 AS one "):
                with self.subTest(text, prefix=prefix):
                    self.assertEqual(
                        self.write(
                            prefix
                            + """UNWIND range(1, 8) AS i
                        RETURN apoc.cypher.runFirstColumnSingle($text,
                            {i: i, label: 'P', odd: CASE WHEN i % 2 = 1 THEN i END}) + $i""",
                            text=text,
                            i=1000,
                        ),
                        [(expected(i) + 1000,) for i in range(1, 9)],
                    )

    def test_writes_are_part_of_one_commit_and_see_each_other(self):
        before = len(self.graph.log())
        self.assertEqual(
            self.write("""CREATE (:P {k: 0, v: 1}) WITH 1 AS one UNWIND [1, 2, 3] AS i
            CALL apoc.cypher.doIt('MATCH (n:P {k: 0}) SET n.v = n.v * 10 + i RETURN n, n.v AS v',
                                  {i: i})
            YIELD value WITH value.n AS n, collect(value.v) AS seen SET n.v = n.v + 1
            RETURN seen, apoc.cypher.runFirstColumnMany(
                'MATCH (n:P) RETURN n.v ORDER BY n.k LIMIT 2', {})"""),
            [([11, 112, 1123], [1124, 10])],
        )
        self.assertEqual(len(self.graph.log()), before + 1)

    def test_a_node_parameter_is_read_like_a_variable(self):
        results = []
        for text in (f"FOREACH (i IN [1, 2, 3] | SET m.v = {name}.v + i)" for name in ("n", "$n")):
            self.graph.mutate("MATCH (n:P {k: 1}) SET n.v = 10")
            self.write(
                "MATCH (n:P {k: 1}) CALL apoc.cypher.runWrite($text, {n: n, m: n})", text=text
            )
            results.append(self.values()[0])
        self.assertEqual(results, [(1, 16), (1, 16)])

    def test_a_write_happens_although_its_rows_are_not_used(self):
        self.assertEqual(self.write(DO, text="CREATE (:C {k: $k})", map={"k": 0}), [])
        self.write("""UNWIND [1, 2] AS i
            CALL apoc.cypher.doIt('UNWIND [i, -i] AS k CREATE (:C {k: k}) RETURN k', {i: i})
            YIELD value RETURN value LIMIT 1""")
        self.assertCountEqual(self.rows("MATCH (c:C) RETURN c.k"), [(k,) for k in range(-2, 3)])

    def test_batches_and_past_commits(self):
        before = self.graph.log()[0].id
        self.write("""UNWIND [1, 2, 3] AS k CALL (k) {
            CALL apoc.cypher.doIt('MATCH (n:P {k: k}) SET n.v = k', {k: k}) YIELD value FINISH
            } IN TRANSACTIONS OF 2 ROWS""")
        text = "RETURN apoc.cypher.runFirstColumnMany('MATCH (n:P) RETURN n.v ORDER BY n.k', {})"
        self.assertEqual(self.rows(text), [([1, 2, 3],)])
        self.assertEqual(self.graph.at(before).query(text).column(), [[10, 20, None]])

    def test_a_failure_undoes_all_and_has_both_positions(self):
        error = self.fails(
            braid.Error,
            self.write,
            "UNWIND [1, 0] AS i\n\n  " + DO.replace("$map", "{i: i}"),
            text="MATCH (n:P {k: 1})\nSET n.v = 1 / i",
        )
        self.assertIn("in the inner statement, at line 2, column 1", error.message)
        self.assertEqual(error.line, 3)
        self.assertEqual(self.values()[0], (1, 10))
        for text, part in [
            ("RETURN (", "line 1, column 9"),
            ("RETURN $missing", "$missing"),
            (None, "null"),
            ("", "inner statement"),
            ("RETURN 1; RETURN 2", "inner statement"),
        ]:
            with self.subTest(text):
                self.assertIn(
                    part, self.fails(braid.Error, self.rows, RUN, text=text, map={}).message
                )

    def test_an_error_at_the_commit_points_at_the_call(self):
        error = self.fails(
            braid.Error, self.write, "\n" + DO, text="\n\n\nMATCH (n:P {k: 1}) DELETE n", map={}
        )
        self.assertEqual(error.line, 2)

    def test_run_many_reports_rows_and_changes(self):
        rows = self.write(
            "CALL apoc.cypher.runMany($text, {n: 7})",
            text="CREATE (n:C {k: $n});; // a;b\nMATCH (n:C) RETURN n.k AS k, ';' AS text;",
        )
        self.assertEqual([row for row, _ in rows], [-1, 0, -1])
        self.assertEqual(rows[1][1], {"k": 7, "text": ";"})
        self.assertEqual(
            [(rows[i][1]["nodesCreated"], rows[i][1]["rows"]) for i in (0, 2)], [(1, 0), (0, 1)]
        )
        self.assertEqual(
            self.rows(
                "CALL apoc.cypher.runManyReadOnly($text, {}, {statistics: false})",
                text="RETURN 1 AS a; UNWIND [2, 3] AS b RETURN b",
            ),
            [(0, {"a": 1}), (0, {"b": 2}), (1, {"b": 3})],
        )
        error = self.fails(
            braid.Error, self.write, "CALL apoc.cypher.runMany('CREATE (:C {k: 8}); RETURN x', {})"
        )
        self.assertIn("inner statement 2, at line 1, column 8", error.message)
        self.assertEqual(self.rows("MATCH (c:C) RETURN c.k"), [(7,)])

    def test_a_reading_call_cannot_write(self):
        for text in (
            "CREATE (:C {k: 1})",
            "CALL () { MATCH (n:P) SET n.v = 0 }",
            "CALL apoc.create.node(['C'], {k: 1})",
            "CALL apoc.cypher.doIt('CREATE (:C {k: 1})', {})",
            "CALL apoc.cypher.run('CREATE (:C {k: 1})', {})",
        ):
            for call in [*CALLS, "MERGE (:P {k: 9}) " + CALLS[-1]]:
                with self.subTest(text, call=call):
                    self.assertIn(
                        "may only read",
                        self.fails(braid.InvalidError, self.write, call, text=text).message,
                    )
        for name in ("doIt", "runWrite", "runMany"):
            self.fails(braid.InvalidError, self.rows, f"CALL apoc.cypher.{name}('RETURN 1', {{}})")
        self.assertEqual(self.rows("MATCH (n) RETURN count(n), sum(n.v)"), [(3, 30)])

    def test_what_needs_a_statement_of_its_own_is_refused(self):
        for text in (
            "CREATE INDEX FOR (n:P) ON (n.v)",
            "USE other RETURN 1",
            "EXPLAIN RETURN 1",
            "PROFILE RETURN 1",
            "LOAD CSV FROM 'file:///rows.csv' AS row RETURN row",
            "CALL () { CREATE (:C {k: 1}) } IN TRANSACTIONS",
            "CALL braid.branch.create('b')",
            "CALL apoc.periodic.iterate('RETURN 1 AS k', 'CREATE (:C {k: k})', {})",
        ):
            for call in (RUN, DO):
                with self.subTest(text, call=call):
                    error = self.fails(braid.UnsupportedError, self.write, call, text=text, map={})
                    self.assertIn("inner statement", error.message)
        for name in ("runSchema", "runTimeboxed", "runFile"):
            error = self.fails(
                braid.UnsupportedError, self.write, f"CALL apoc.cypher.{name}('RETURN 1', {{}})"
            )
            self.assertIn(name, error.message)

    def test_a_merge_check_cannot_hide_a_statement(self):
        for call in CALLS:
            error = self.fails(
                braid.InvalidError,
                self.graph.protect,
                checks={"c": call.replace("$text", "'RETURN 1'")},
            )
            self.assertIn("apoc.cypher", error.message)

    def test_reads_are_in_the_read_set(self):
        transaction = self.graph.transaction()
        transaction.execute(RUN, {"text": "MATCH (n:P {k: 1}) RETURN n.v", "map": {}})
        transaction.execute("CREATE (:C {k: 1})")
        self.graph.mutate("MATCH (n:P {k: 1}) SET n.v = 11")
        self.fails(braid.ReadSetChangedError, transaction.commit)

    def test_limits_cover_the_inner_statement(self):
        self.fails(
            braid.DeadlineExceededError,
            self.graph.query,
            RUN,
            {"text": ENDLESS, "map": {}},
            timeout=0.05,
        )
        for call in CALLS[:3]:
            self.fails(
                braid.ExhaustedError,
                self.graph.query,
                call,
                max_memory=4 << 20,
                params={"text": "UNWIND range(1, 3000) AS a UNWIND range(1, 3000) AS b RETURN b"},
            )
        recursive = (
            "RETURN "
            + "[" * 90
            + "apoc.cypher.runFirstColumnSingle($text, {text: $text})"
            + "]" * 90
        )
        self.assertIn(
            "nested", self.fails(braid.ExhaustedError, self.rows, recursive, text=recursive).message
        )

    def test_many_calls_need_little_memory(self):
        for text, calls in [
            ('\'RETURN CASE WHEN $i % 2 = 0 THEN "even" ELSE "odd" END\'', 20_000),
            ("'RETURN CASE WHEN ' + i + ' % 2 = 0 THEN \"even\" ELSE \"odd\" END'", 3000),
        ]:
            rows = self.graph.query(
                f"""UNWIND range(1, $calls) AS i
                WITH apoc.cypher.runFirstColumnSingle({text}, {{i: i}}) AS kind
                RETURN kind, count(*) ORDER BY kind""",
                {"calls": calls},
                max_memory=12 << 20,
            )
            self.assertEqual(
                [tuple(row) for row in rows], [("even", calls // 2), ("odd", calls // 2)]
            )

    def test_an_inner_statement_can_project_a_graph(self):
        self.rows(
            RUN + " YIELD value RETURN 1 LIMIT 0",
            text="CALL gds.graph.project('g', 'P', 'R')",
            map={},
        )
        self.assertEqual(self.rows("CALL gds.graph.list() YIELD graphName, nodeCount"), [("g", 3)])

    def test_libraries_list_their_routines(self):
        self.assertEqual(
            self.rows("CALL apoc.help('CYPHER.d') YIELD type, name, writes"),
            [("procedure", "apoc.cypher.doIt", True)],
        )
        self.assertEqual(
            self.rows("CALL apoc.help($text) YIELD type, name", text="coll.toSet"),
            [("function", "apoc.coll.toSet")],
        )
        self.assertEqual(self.rows("CALL apoc.help('gds')"), [])
        self.assertEqual(
            self.rows("CALL gds.list('graph.project') YIELD name, type"),
            [
                ("gds.graph.project", "procedure"),
                ("gds.graph.project.cypher", "procedure"),
                ("gds.graph.project", "function"),
            ],
        )
        for call, prefix in [
            ("apoc.help('')", "apoc."),
            ("apoc.help(null)", "apoc."),
            ("gds.list()", "gds."),
        ]:
            shown = [
                row
                for kind in ("PROCEDURES", "FUNCTIONS")
                for row in self.rows(
                    f"SHOW {kind} YIELD name, signature WHERE name STARTS WITH $prefix",
                    prefix=prefix,
                )
            ]
            self.assertEqual(self.rows(f"CALL {call} YIELD name, signature"), shown)


class Typed(Schemaless):
    schema = SCHEMA


if __name__ == "__main__":
    unittest.main()
