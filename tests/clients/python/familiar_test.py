# SPDX-License-Identifier: Apache-2.0
"""Results that applications know from Neo4j: dates, CJK text, and escaped quotes in LOAD CSV."""

import itertools
import random
import unittest
from unittest import mock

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
        self.assertIn("11", (self.path / "FORMAT").read_text(errors="replace"))
        words = {"上海": 0, '"了上海"': 0, "ワー": 1, "go": 1, "서울": 2, "海": 3, "ガス": 3}
        for options in ("{}", "{analyzer: 'cjk'}"):
            for word, number in words.items():
                self.assertEqual(self.rows(f"CALL db.index.fulltext.queryNodes('t', '{word}', "
                                           f"{options}) YIELD node RETURN node.text"),
                                 [(texts[number],)])
            self.graph.command("optimize")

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
