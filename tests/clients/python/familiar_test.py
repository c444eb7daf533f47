# SPDX-License-Identifier: Apache-2.0
"""Results that applications know from Neo4j: dates, CJK text, and escaped quotes in LOAD CSV."""

import itertools
import random
import unittest
from unittest import mock

import braid
from branches_case import BranchesCase


class Results(BranchesCase):
    def test_a_date_compares_alike_however_its_node_arrived(self):
        at = "datetime('2024-05-02T12:00:00.123456+02:00')"
        self.start(f"CREATE (:E {{at: {at}, day: date('2024-05-02')}})",
                   schema="node E { at: DateTime  day: Date }", branches=())
        ways = ("WITH e AS x", "WITH {e: e} AS m WITH m.e AS x", "WITH [e, 1][0] AS x",
                "UNWIND apoc.coll.toSet([e]) AS x", "WITH properties(e) AS x")
        tests = {f"x.at = {at}": True, f"x.at <> {at}": False, f"x.at IN [{at}]": True,
                 "x.at >= date('2024-05-02')": True, "date('2024-05-03') < x.at": False,
                 f"x.day < {at}": True, f"x.day = {at}": False, "x.day < x.at": True,
                 "x.at <= x.day": False, "x.day = $text": True, "x[$name] > $text": True,
                 "x.at + duration('P1D') > date('2024-05-01')": True,
                 "$text IN {mixed: [x.day, $text]}.mixed": True,
                 "datetime('2024-05-03') IN {mixed: [x.day, datetime('2024-05-03')]}.mixed": True,
                 f"{at} IN [x.day, x.at]": True,
                 "x.day = datetime('2024-05-02T02:00+02:00')": True}
        for way, (test, holds) in itertools.product(ways, tests.items()):
            found = self.graph.query(f"MATCH (e:E) {way} RETURN {test}, $text, $name",
                                     {"text": "2024-05-02", "name": "at"})
            self.assertIs(found.fetchone()[0], holds, (way, test))

    def test_cjk_indexes_pairs_of_characters(self):
        texts = ["他去了上海市", "東京タワーへGo", "서울에서 살아요", "海 ｶﾞｽ"]
        self.start(f"UNWIND {texts} AS text CREATE (:N {{text: text}})",
                   "CREATE FULLTEXT INDEX t FOR (n:N) ON EACH [n.text] "
                   "OPTIONS {indexConfig: {`fulltext.analyzer`: 'cjk'}}", branches=())
        words = {"上海": 0, '"了上海"': 0, "ワー": 1, "go": 1, "서울": 2, "海": 3, "ガス": 3}
        for options in ("{}", "{analyzer: 'cjk'}"):
            for word, number in words.items():
                self.assertEqual(self.rows(f"CALL db.index.fulltext.queryNodes('t', '{word}', "
                                           f"{options}) YIELD node RETURN node.text"),
                                 [(texts[number],)])
            self.graph.command("optimize")

    def test_a_stored_cjk_index_keeps_its_analysis(self):
        self.start("CREATE (:N {text: '서울에서'})", branches=(),
                   schema='schemaless index t on node N (text) fulltext("cjk")')
        for word, count in ("서울", 0), ("서울에서", 1):
            self.assertEqual(len(self.rows(f"CALL db.index.fulltext.queryNodes('t', '{word}')")),
                             count)

    def test_a_path_condition_fails_only_on_a_match(self):
        self.start("CREATE (:S {n: 1, d: '2024-05-01'})-[:L {d: '2024-05-01', ok: true}]->"
                   "(:S {n: 2, d: '2024-05-01'})-[:L {d: 'x', ok: 7}]->(:S {n: 3, d: 'x'})",
                   "MATCH (a {n: 1}), (b {n: 2}) CREATE (a)-[:L {d: 'x', ok: 7}]->(:S {d: 'x'}), "
                   "(:S {d: 'x'})-[:L {d: 'x', ok: 7}]->(b)", branches=())
        start, end = "(a:S {n: 1})", "(b:S {n: $n})"
        paths = (f"{start}-[legs:L*]->{end}", f"{start}-[legs:L]->+{end}",
                 f"shortestPath({start}-[legs:L*]->{end})", f"{start}(()-[legs]->(:S)){{1,3}}{end}")
        tests = ("all(x IN relationships(p) WHERE date(x.d).year = 2024)",
                 "none(x IN nodes(p) WHERE date(x.d).year = 2000)", "all(x IN legs WHERE x.ok)")
        for path, test, result in itertools.product(
                paths, tests, ("count(*)", "count(DISTINCT b)", "min(length(p))")):
            with self.subTest(text := f"MATCH p = {path} WHERE {test} RETURN {result}"):
                self.assertEqual(self.graph.query(text, {"n": 2}).scalar(), 1)
                with self.assertRaises(braid.InvalidError):
                    self.graph.query(text, {"n": 3}).scalar()

    def test_a_path_condition_does_not_list_all_paths(self):
        self.start("UNWIND range(1, 30) AS n CREATE (:S {n: n})",
                   "MATCH (a), (b) CREATE (a)-[:L {w: 1}]->(b)", branches=())
        self.assertEqual(self.rows("MATCH p = (:S {n: 1})-[:L*]->(b) WHERE all(x IN "
                                   "relationships(p) WHERE 1 / x.w = 1) RETURN count(DISTINCT b)"),
                         [(30,)])

    def iterate(self, action, key=None, **config):
        result = self.graph.execute(
            "CALL apoc.periodic.iterate('MATCH (s:S) RETURN s, s.n AS n ORDER BY n;', $a, $c)",
            {"a": action, "c": {"batchSize": 4.0, **config}}, key=key)
        return dict(zip(result.columns, result.fetchone(), strict=True))

    def test_periodic_iterate_commits_batches(self):
        for schema in None, "node S { n: I64 @key  m: I64? }  node T { n: I64 }  edge R: S -> T":
            self.start("UNWIND range(1, 10) AS n CREATE (:S {n: n})", schema=schema, branches=())
            for _ in "first", "retry":
                done = self.iterate("SET s.m = coalesce(s.m, 0) + $k / (n - 6) RETURN s.m // end",
                                    key="k", params={"k": 60}, failedParams=1)
                self.assertEqual([done[name] for name in ("batches", "total", "failedBatches",
                                                          "committedOperations")], [3, 10, 1, 6])
                self.assertEqual((done["updateStatistics"]["propertiesSet"],
                                  done["failedParams"]["1"][0]["n"]), (6, 5))
            self.assertEqual(self.rows("MATCH (s:S) RETURN sum(s.m)"), [(-12 - 15 - 20 - 30 + 35,)])
            for action, mode, made in (
                    ("WITH sum(n) AS n CREATE (:T {n: n})", "BATCH", [10, 19, 26]),
                    ("WITH s WHERE $n < 3 CREATE (s)-[:R]->(:T {n: $n})", "SINGLE", [1, 2]),
                    ("UNWIND $_batch AS r MERGE (:T {n: r.n % 2})", "BATCH", [0, 1]),
                    ("CREATE (:T {n: size($_batch)})", "BATCH_SINGLE", [2, 4, 4])):
                self.assertEqual(self.iterate(action, batchMode=mode)["errorMessages"], {})
                self.assertEqual(self.rows("MATCH (t:T) RETURN t.n ORDER BY t.n"),
                                 [(n,) for n in made])
                self.graph.execute("MATCH (t:T) DETACH DELETE t")
            self.assertRaises(braid.ParseError, self.iterate, "FINISH } CALL { CREATE (:T)")
            self.assertEqual([self.iterate("DELETE s")["total"] for _ in range(2)], [10, 0])

    def test_escaped_quotes_keep_the_columns(self):
        choose = random.Random(1)
        texts = choose.choices(['5", steel', 'two\nlines, "quoted"', 'a"\nb', "x\ny", 'a "b" c'],
                               k=20000)
        lines = ['{},"{}",9\n'.format(n, text.replace('"', '\\"')) for n, text in enumerate(texts)]
        (self.folder / "a.csv").write_text("n,text,price\n" + "".join(lines) + '0,"C:\\",9\n')
        with mock.patch.dict("os.environ", BRAID_IMPORT_DIR=str(self.folder)):
            self.start(branches=())
        found = self.rows("LOAD CSV WITH HEADERS FROM 'file:///a.csv' AS r "
                          "RETURN r.text, r.price, linenumber()")
        starts = itertools.accumulate((line.count("\n") for line in lines), initial=2)
        for row, text, line in zip(found, [*texts, "C:\\"], starts, strict=True):
            self.assertEqual(row, (text, "9", line))


if __name__ == "__main__":
    unittest.main()
