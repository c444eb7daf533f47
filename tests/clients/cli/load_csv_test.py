# SPDX-License-Identifier: Apache-2.0
"""LOAD CSV and CALL { } IN TRANSACTIONS on the command line."""

import csv
import gzip
import io
import random
import unittest

from graph_case import GraphCase
from tiers import extended

LISTS = "LOAD CSV FROM 'file:///a.csv' AS row "
MAPS = "LOAD CSV WITH HEADERS FROM 'file:///a.csv' AS row "


class CsvCase(GraphCase):
    schema = "schemaless"

    def setUp(self):
        super().setUp()
        self.environment.pop("BRAID_IMPORT_DIR", None)
        self.create(self.schema, [])

    def save(self, content):
        data = content.encode() if isinstance(content, str) else content
        (self.folder / "a.csv").write_bytes(data)

    def column(self, text, options=""):
        return [row[0] for row in self.query(text, options)]


class Rows(CsvCase):
    @extended
    def test_rows_and_lines_are_those_that_were_written(self):
        pick = random.Random(1)
        for delimiter, encode in ((",", str.encode), (";", lambda text: text.encode("utf-16")),
                                  ("\t", lambda text: gzip.compress(text.encode("utf-8-sig")))):
            text, expected, line = io.StringIO(), [], 1
            for number in range(12_000):
                row = [str(number), *("".join(pick.choices('ab ø,;\t"\n\\#', k=pick.randrange(9)))
                                      for _ in range(pick.randrange(4)))]
                csv.writer(text, delimiter=delimiter).writerow(row)
                expected.append((line, [field or None for field in row]))
                line += 1 + "".join(row).count("\n")
            self.save(encode(text.getvalue()))
            found = self.query(f"{LISTS} FIELDTERMINATOR '{delimiter}' RETURN linenumber(), row")
            self.assertTrue(found == expected, delimiter)

    def test_short_rows_and_repeated_headers_get_a_warning(self):
        self.save('a,b\n1,""\n2,x,,""\n\n3\n\ufeffa,b\n4,"say \\"hi\\""\n')
        self.assertEqual(self.column(MAPS + "RETURN row.b"), ["", "x", None, 'say "hi"'])
        for command, text in (("query", "RETURN row"), ("query --format csv", "RETURN row"),
                              ("mutate", "CREATE ()"),
                              ("mutate", "CALL () { CREATE () } IN TRANSACTIONS")):
            warnings = self.start(command + " -e", MAPS + text).stderr.decode()
            self.assertRegex(warnings, "line 5: .* fewer fields.*\n.*line 6: .* repeats the header")

    def test_rows_that_would_be_misread_are_refused(self):
        for content, line, words in (
                (b"a,b\n1,x\n2,\xa3\xf3d\x9f\n", 3, "not UTF-8"),
                ("a,b\n1,x\n".encode("utf-16-le"), 1, "not UTF-8"),
                ("a,b\n1,x\n2,y,z\n", 3, "omit WITH HEADERS"),
                ("a,b,\n1,x,y\n", 2, "omit WITH HEADERS"),
                ("a,b,a\n1,2,3\n", 1, "omit WITH HEADERS"),
                ('a,b\n1,"x\n2,y\n3,z"\n', 2, "braid load with --quotes no")):
            self.save(content)
            error = self.refused("parse_error", "mutate -e", MAPS + "CREATE ()")
            self.assertEqual(error["details"]["line"], str(line))
            self.assertIn(words, str(error))
            self.assertNotIn("--encoding", str(error))
        self.assertEqual(self.commits(), [])

    def test_lists_and_texts_of_several_lines_keep_every_value(self):
        self.save("a,a\n1,2,3\n")
        self.assertEqual(self.column(LISTS + "RETURN row"), [["a", "a"], ["1", "2", "3"]])
        self.save('a,b\r\n1,"x\n2,y"\r\n')
        self.assertEqual(self.column(MAPS + "RETURN row.b"), ["x\n2,y"])

    def test_the_functions_follow_the_row(self):
        self.save("x\ny\n")
        path = str((self.folder / "a.csv").resolve())
        self.assertEqual(self.query(f"LOAD CSV FROM 'file://{path}' AS r RETURN DISTINCT file()"),
                         [(path,)])
        for text, expected in (("WITH 1 AS one WHERE linenumber() > 1 RETURN linenumber()", [2]),
                               ("RETURN COLLECT { RETURN linenumber() }", [[1], [2]]),
                               ("RETURN sum(linenumber())", [3]),
                               ("RETURN linenumber(), count(*)", [1, 2]),
                               ("WITH count(*) AS n RETURN linenumber()", [None]),
                               ("LOAD CSV FROM 'a%2Ecsv' AS b RETURN 1", None),
                               ("LOAD CSV FROM 'file:a%2Ecsv' AS b RETURN linenumber()",
                                [1, 2] * 2)):
            if expected is None:
                self.refused("not_found", "query -e", LISTS + text)
            else:
                self.assertEqual(self.column(LISTS + text), expected, text)
        self.assertEqual(self.query("WITH 1 AS load, 2 AS file RETURN load + file, file()"),
                         [(3, None)])

    def test_bad_input_commits_nothing(self):
        self.save('a\n"open\n')
        error = self.refused("parse_error", "mutate -e", LISTS + "CREATE ()")
        self.assertEqual(error["details"]["line"], "2")
        self.refused("parse_error", "query -e", LISTS + "FIELDTERMINATOR ';;' RETURN row")
        self.refused("type_error", "query -e", "LOAD CSV FROM null AS row RETURN row")
        self.assertEqual(self.commits(), [])
        self.save("")
        self.assertEqual(self.query(MAPS + "RETURN row"), [])

    @extended
    def test_a_file_larger_than_the_memory_limit_streams(self):
        self.save(gzip.compress((b"x" * 999 + b"\n") * 100_000, 1))
        self.assertEqual(self.column(LISTS + "RETURN count(*)", "--memory 64M"), [100_000])


class Batches(CsvCase):
    DIVIDE = ("UNWIND [1, 2, 0, 3, 4] AS i CALL (i) { CREATE (n:N {v: 12 / i}) RETURN n } "
              "IN TRANSACTIONS OF 2 ROWS ")

    def write(self, text, options=""):
        result = self.json(f"mutate {options} -e", text)
        return [tuple(row.values()) for row in result["rows"]] if "rows" in result else result

    def stored(self, options=""):
        return self.column("MATCH (n:N) RETURN n.v ORDER BY n.v", options)

    def test_each_batch_is_a_commit_that_sees_the_earlier_ones(self):
        self.braid("branch create b")
        text = ("UNWIND range(0, 9) AS i CALL { WITH i MERGE (n:N {v: i % 3}) "
                "SET n.w = coalesce(n.w, 0) + i } IN 2 CONCURRENT TRANSACTIONS OF $n ROWS")
        options = '--branch b --key k --if-version 0 --params {"n":4}'
        first = self.write(text, options)
        self.assertEqual(self.write(text, options), first | {"replayed": True})
        self.assertEqual((len(self.commits("--branch b")), self.commits()), (3, []))
        self.assertEqual(self.query("MATCH (n:N) RETURN n.v, n.w ORDER BY n.v", "--branch b"),
                         [(0, 18), (1, 12), (2, 15)])
        self.refused("idempotency_conflict", "mutate --branch b --key k -e", "CREATE (:N)")
        self.verify()

    def test_on_error(self):
        tail = " REPORT STATUS AS s RETURN i, n.v, s.started, s.committed, s.errorMessage IS NULL"
        first = [(1, 12, True, True, True), (2, 6, True, True, True),
                 (0, None, True, False, False), (3, None, True, False, False)]
        self.assertEqual(self.write(self.DIVIDE + "ON ERROR CONTINUE" + tail),
                         [*first, (4, 3, True, True, True)])
        self.assertEqual(self.write(self.DIVIDE + "ON ERROR RETRY FOR 1 SEC THEN BREAK" + tail),
                         [*first, (4, None, False, False, True)])
        error = self.refused("type_error", "mutate -e", self.DIVIDE + "RETURN i")
        self.assertEqual(error["details"]["transactions_committed"], "1")
        self.assertEqual(self.stored(), [3, 6, 6, 6, 12, 12, 12])

    def test_a_retry_continues_with_a_corrected_file_but_not_with_other_rows(self):
        text = LISTS + ("WITH row, rand() AS r, datetime() AS t CALL (*) { WITH * WHERE r < 1 AND "
                        "t.year > 0 CREATE (:N {v: 12 / toInteger(row[0])}) } IN TRANSACTIONS "
                        "OF 2 ROWS RETURN count(*)")
        self.save("1\n2\n3\n0\n6\n")
        key = "--key " + self.refused("type_error", "mutate -e", text)["details"]["key"]
        self.save("3\n4\n1\n2\n6\n")
        self.refused("idempotency_conflict", f"mutate {key} -e", text)
        self.save("1\n2\n3\n4\n6\n")
        self.assertEqual(self.write(text, key), [(5,)])
        (self.folder / "a.csv").unlink()
        self.assertEqual(self.write(text, key), [(5,)])
        self.assertEqual(self.stored(), [2, 3, 4, 6, 12])

    def test_a_retry_matches_the_rows_of_the_first_attempt(self):
        self.write("UNWIND [1, 2, 3, 0, 4] AS w CREATE (:N {v: 0, w: w})")
        text = ("MATCH (n:N) WHERE n.v < 10 CALL (n) { SET n.v = n.v + 12 / n.w "
                "CREATE (:N {v: -1}) } IN TRANSACTIONS OF 2 ROWS")
        self.refused("type_error", "mutate --key k -e", text)
        self.write("MATCH (n:N {w: 0}) SET n.w = 6")
        self.braid("optimize --all")
        self.write(text, "--key k")
        self.assertEqual(self.stored(), [-1] * 5 + [2, 3, 4, 6, 12])

    def test_a_batch_that_was_reported_as_failed_is_not_run_again(self):
        self.write("CREATE (:N {v: 0, w: 0})")
        text = ("UNWIND [1, 2] AS i CALL (i) { MATCH (z:N {v: 0}) CREATE (:N {v: i / z.w}) } "
                "IN TRANSACTIONS ON ERROR CONTINUE REPORT STATUS AS s WITH * WHERE NOT s.committed "
                "CALL (i) { MATCH (z:N {v: 0}) CREATE (:N {v: i / (2 - i + z.w)}) } "
                "IN TRANSACTIONS OF 1 ROW")
        self.refused("type_error", "mutate --key k -e", text)
        self.write("MATCH (n:N {v: 0}) SET n.w = 1")
        self.write(text, "--key k")
        self.assertEqual(self.stored(), [0, 1, 2])

    def test_values_and_elements_pass_between_the_parts(self):
        values = ("[1, 1.0, 'a', null, {k: [date('2020-01-02')]}, duration('P1D'), "
                  "time('10:00+01:00')]")
        self.assertEqual(self.write(
            f"WITH {values} AS x CALL () {{ CREATE p = (:N {{v: 1}})-[r:R]->(b:N {{v: 2}}) "
            "RETURN p, {b: [b]} AS m, r } IN TRANSACTIONS WITH *, m.b[0] AS b SET b.v = 5 "
            "RETURN x, [n IN nodes(p) | n.v], endNode(r) = b, type(r)"),
            [([1, 1.0, "a", None, {"k": ["2020-01-02"]}, "P1D", "10:00+01:00"], [1, 5], True, "R")])

    def test_elements_that_an_earlier_batch_deleted(self):
        self.write("CREATE (a:N {v: 1})-[:R]->(:N {v: 2})-[:R]->(a)")
        self.assertEqual(self.write(
            "MATCH (n)-[r]-() CALL (n, r) { DELETE r DETACH DELETE n } IN TRANSACTIONS OF 1 ROW "
            "OPTIONAL MATCH (n)--(m) RETURN count(n), count(DISTINCT r), min(type(r)), count(m)"),
            [(4, 2, "R", 0)])
        self.assertEqual(self.stored(), [])
        self.verify()

    def test_misplaced_calls_commit_nothing(self):
        call = "CALL () { CREATE (:N) } IN TRANSACTIONS"
        for code, text in (("unsupported", f"CREATE (:N) {call}"),
                           ("unsupported", f"CALL () {{ {call} }}"),
                           ("unsupported", f"{call} RETURN 1 AS a UNION RETURN 2 AS a"),
                           ("unsupported", f"PROFILE {call}"),
                           ("type_error", f"{call} {call} OF 0 ROWS"),
                           ("type_error", f"WITH 1 AS n {call} OF n ROWS"),
                           ("parse_error", f"{call} REPORT STATUS AS s RETURN s")):
            self.refused(code, "mutate --key k -e", text)
        self.refused("bad_request", "query -e", call)
        self.assertIn("IN TRANSACTIONS", self.braid("query -e", f"EXPLAIN {call}"))
        self.assertEqual(self.commits(), [])


@extended
class TypedBatches(Batches):
    schema = "node N { v: I64?  w: I64? } edge R: N -> N"


if __name__ == "__main__":
    unittest.main()
