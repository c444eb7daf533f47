# SPDX-License-Identifier: Apache-2.0
"""Cypher and branch statements in query, mutate, lint and the shell."""

import json
import subprocess
import unittest

from graph_case import BRAID, SCHEMA, GraphCase, lines_of

NAMES = "MATCH (p:Person) RETURN p.name ORDER BY p.name"
PEOPLE = [("Alice",), ("Bob",), ("Carol",)]


def position(error):
    return error["span"]["line"], error["span"]["column"]


class Typed(GraphCase):
    def setUp(self):
        super().setUp()
        self.create()

    def test_option_and_suffix_select_the_language(self):
        self.assertEqual(self.query(NAMES, "--lang cypher"), PEOPLE)
        (self.folder / "q.Cypher").write_text(NAMES)
        self.assertEqual(len(self.json("query --file q.Cypher")["rows"]), 3)
        self.refused("parse_error", "query --file q.Cypher --lang gq")
        self.refused("not_found", "query --file q.Cypher named")
        self.refused("usage", "query --lang gremlin -e", NAMES)

    def test_the_language_is_detected(self):
        texts = [NAMES, NAMES.lower().replace("person", "Person"),
                 "-- all\nSELECT name FROM Person ORDER BY name",
                 "SELECT ?name { ?p a braid:Person; braid:name ?name } ORDER BY ?name",
                 "match { $p: Person }\nreturn { $p.name } order { $p.name }"]
        for text in texts:
            self.assertEqual(self.query(text), PEOPLE)
        out = self.braid("shell --json", data=";\n".join([*texts, ""]))
        self.assertEqual([[tuple(row.values()) for row in line["rows"]] for line in lines_of(out)],
                         [PEOPLE] * len(texts))

    def test_detected_sql_has_the_user_tables_of_its_actor(self):
        self.braid("mutate --as ada -e", "CREATE TABLE t (a TEXT); INSERT INTO t VALUES ($$;$$)")
        self.assertEqual(self.query("FROM t", "--as ada"), [(";",)])

    def test_errors_name_the_missing_option_or_command(self):
        for text in NAMES, NAMES.lower():
            error = self.refused("parse_error", "query --lang gq -e", text)
            self.assertIn("--lang cypher", error["details"]["remedy"])
        self.assertNotIn("--lang", str(self.refused("parse_error", "query -e", "match {")))
        error = self.refused("bad_request", "query --lang cypher -e", "MATCH (n) DELETE n")
        self.assertIn("braid mutate", error["details"]["remedy"])

    def test_gq_rejects_nested_parameters(self):
        for kind, value in ("String", {}), ("[String]", [["a"]]):
            text = f"query q($x: {kind}) {{ match {{ $p: Person }} return {{ $p.name }} }}"
            self.refused("bad_request", "query -e", text, "--params", json.dumps({"x": value}))

    def test_lint_reports_each_statement(self):
        (self.folder / "q.cypher").write_text(f"{NAMES};\nRETURN x; RETURN 1 +;")
        done = self.run_program([BRAID, "lint", "--schema", "-",
                                 "--file", "q.cypher", "--json"], SCHEMA)
        self.assertEqual(done.returncode, 1)
        self.assertEqual([position(each) for each in json.loads(done.stdout)["findings"]],
                         [(2, 8), (2, 21)])

    def test_shell_switches_languages(self):
        out = self.braid("shell --lang cypher --json", data=(
            "CREATE (p:Person {name: 'D;'})\n\nRETURN p {\n.name} AS p; RETURN 2 AS n;\n"
            "RETURN 3 AS n\n.lang gq\nmatch { $p: Person } return { count($p) as n }\n"))
        self.assertEqual([line["rows"] for line in lines_of(out)],
                         [[{"p": {"name": "D;"}}], [{"n": 2}], [{"n": 3}], [{"n": 4}]])

    def test_branch_statements_run_in_every_command(self):
        self.assertEqual(self.json("mutate -e", "branch create a")["rows"][0]["kind"], "created")
        self.refused("bad_request", "query -e", "branch delete a")
        self.braid("shell", data="branch create b\nbranch delete a\nbranch list\n")
        self.braid("shell --lang cypher", data="branch create c\n from b\nRETURN 1;\n")
        rows = lines_of(self.output("query --format jsonl -e", "branch list"))
        self.assertEqual(sorted(row["branch"] for row in rows), ["b", "c", "main"])


class Schemaless(GraphCase):
    def setUp(self):
        super().setUp()
        self.create("schemaless", rows=())

    def numbers(self):
        return [row[0] for row in self.query("MATCH (a) RETURN a.n ORDER BY a.n")]

    def test_parameters_nest(self):
        self.braid("mutate -e", "UNWIND $rows AS row CREATE ({n: row.a.b[0][1]})",
                   "--params", '{"rows": [{"a": {"b": [[1, 2]]}}]}')
        self.assertEqual(self.numbers(), [2])

    def test_mutate_prints_rows_and_receipt_in_each_format(self):
        text = "CREATE (a {n: 7}) RETURN a.n AS n"
        result = self.json("mutate -e", text)
        self.assertEqual((result["nodes_inserted"], result["rows"]), (1, [{"n": 7}]))
        for form, rows in ("table", " n\n---\n 7\n"), ("kv", "n: 7\n"):
            self.assertIn(rows + "\ncommit: ", self.braid(f"mutate --format {form} -e", text))
        for form, rows in ("csv", b"n\r\n7\r\n"), ("jsonl", b'{"n":7}\n'):
            done = self.start(f"mutate --format {form} -e", text)
            self.assertEqual(done.stdout, rows)
            self.assertIn(b"nodes_inserted", done.stderr)

    def test_tables_show_elements_as_patterns(self):
        self.braid("mutate -e", "CREATE (:A:`b c` {s: 'x\\n'})-[:T {n: 1}]->()<-[:U]-({n: 2})")
        out = self.braid("query -e", "MATCH p = (:A)--()-[r]-() RETURN p, {r: [r]}")
        self.assertIn('(:A:`b c` {s: "x\\n"})-[:T {n: 1}]->()<-[:U]-({n: 2}) | {"r":[[:U]]}', out)

    def test_script_splits_only_at_semicolons_between_statements(self):
        script = ("\ufeff// it's; a comment\nRETURN 'a\\';' AS `b;\\`;;\n"
                  '/* ; " */ RETURN "//" AS c;\u00a0// end')
        for line_end in "\n", "\r\n", "\r":
            out = self.output("query --format jsonl --file -", data=script.replace("\n", line_end))
            self.assertEqual(lines_of(out), [{"b;\\": "a';"}, {"c": "//"}])

    def test_syntax_error_prevents_the_whole_script(self):
        for rest, column in ("RETURN )", 27), ("/* open", 20), ("RETURN 'open", 27):
            error = self.refused("parse_error", "mutate -e", "\nCREATE ({n: 'é'}); " + rest)
            self.assertEqual(position(error), (2, column))
        self.assertEqual(self.numbers(), [])

    def test_script_with_a_key_resumes_after_its_last_commit(self):
        script = "CREATE ({n: 1});\nCREATE ({n: 1});\nCREATE ({n: 6 / 0});\nCREATE ({n: 4})"
        error = self.refused("type_error", "mutate --key k --if-version 0 -e", script)
        self.assertEqual((error["span"]["line"], error["details"]["statements_committed"]),
                         (3, "2"))
        out = self.output("mutate --json --key k --if-version 0 -e", script.replace("0", "2"))
        self.assertEqual([(each["key"], each["replayed"]) for each in lines_of(out)],
                         [("k", True), ("k#2", True), ("k#3", False), ("k#4", False)])
        self.assertEqual(self.numbers(), [1, 1, 3, 4])

    def test_script_counts_a_new_branch_as_committed(self):
        error = self.refused("type_error", "mutate -e",
                             "CALL braid.branch.create('b'); CREATE ({n: 6 / 0})")
        self.assertEqual(error["details"]["statements_committed"], "1")

    def test_guard_after_batches_says_that_they_are_committed(self):
        error = self.refused("type_error", "mutate -e",
                             "CALL apoc.periodic.iterate('RETURN 1 AS n', 'CREATE ({n: n})', {}) "
                             "YIELD failedBatches RETURN 1 / failedBatches")
        self.assertEqual((error["details"]["committed"], self.numbers()), ("true", [1]))

    def test_write_whose_output_is_lost_says_by_its_code_that_it_is_committed(self):
        for words in [("mutate -e", "CREATE ({n: 1})"), ("mutate -e", "CREATE ({n: 2}) RETURN 1"),
                      ("mutate -e", "CALL braid.branch.create('a')"), ("branch create b",),
                      ("branch delete a --yes",), ("revert HEAD",)]:
            with open("/dev/full", "wb") as full:
                done = subprocess.run(self.command_line(*words, "--json"), stdout=full,
                                      stderr=subprocess.PIPE, env=self.environment, check=False)
            error = json.loads(done.stderr.splitlines()[-1])
            self.assertEqual((done.returncode, error["code"], error["details"]["committed"]),
                             (5, "outcome_unknown", "true"), words)
        self.assertEqual(self.numbers(), [1])

    def test_shell_stops_at_an_error_and_names_its_line(self):
        error = self.refused("parse_error", "shell",
                             data="CREATE ({n: 1});\n\nRETURN\n 1; RETURN );\nCREATE ({n: 2});\n")
        self.assertEqual(position(error), (4, 12))
        self.assertEqual(self.numbers(), [1])

    def test_csv_streams_a_result_beyond_the_memory_limit(self):
        text = "UNWIND range(0, 299) AS a UNWIND range(0, 299) AS b RETURN a * 300 + b AS n"
        self.refused("resource_limit", "query --memory 2M -e", text)
        out = self.braid("query --memory 2M --format csv -e", text)
        self.assertTrue(out.split() == ["n", *map(str, range(90_000))])
        self.assertEqual(self.braid("query --format csv -e", "MATCH (n) RETURN n"), "n\r\n")

    def test_key_value_write_takes_a_cypher_mutation(self):
        done = self.run_program([BRAID, "kv", "put", self.graph,
                                 "key", "value", "-e", "CREATE ({n: 5});"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.numbers(), [5])


if __name__ == "__main__":
    unittest.main()
