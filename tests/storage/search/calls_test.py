# SPDX-License-Identifier: Apache-2.0
"""The search functions and procedures: languages, plans and errors."""

import math
import unittest

from reference import SearchCase

SCHEMA = """
interface Named { title: String? @fulltext }
node Doc implements Named { k: I64 @key  v: Vector(2)? @index  seen: Bool? }
node Note implements Named { k: I64 @key }
edge Cites: Doc -> Doc { why: String @index }
"""
ROWS = [{"type": "Doc", "data": {"k": k, "title": title, "v": v}} for k, title, v in
        [(1, "graph database", [1, 0]), (2, "Graphs of graphs", [0, 2]), (3, "red wine", [3, 4]),
         (4, None, None)]] + [{"type": "Note", "data": {"k": 5, "title": "a graph"}},
                              {"edge": "Cites", "from": 1, "to": 2, "data": {"why": "proofs"}},
                              {"edge": "Cites", "from": 1, "to": 3, "data": {"why": "taste"}}]
ALL = "match { $d: Doc } return { $d.k }"


class Calls(SearchCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, ROWS)

    def test_words_of_many_languages(self):
        for language, text, hits, misses in [
                ("english", "Café ﬁles, ＡＢＣ; Łódź foo_bar hy\u00adphen of ponies",
                 ["cafe", "CAFE\u0301", "file", "abc", "lodz", "bar", "hyphen", "pony", '"foo* ('],
                 ["of", "", "!", "caf"]),
                ("german", "Die Häuser der Straße", ["haus", "STRASSE"], ["maus"]),
                ("french", "Elles ont été mangées", ["manger", "mangees", "ete"], ["ranger"]),
                ("russian", "Интересные книги", ["книга", "ИНТЕРЕСНЫЙ"], ["кни"]),
                ("simple", "the cats 我喜欢北京 ฉันรักแมว किताब", ["the", "北京", "แมว", "किताब"],
                 ["cat", "上海", "कतब"])]:
            self.create(f"node D {{ t: String @fulltext({language}) }}",
                        [{"type": "D", "data": {"t": text}}])
            found = self.ask("UNWIND $qs AS q MATCH (d:D) WHERE search.matches(d.t, q) RETURN q",
                             qs=hits + misses)
            self.assertEqual([q for (q,) in found], hits)

    def test_scores_and_column_names(self):
        answer = self.json("query -e",
                           'match { $d: Doc { k: 3 } } return { bm25($d.title, "wine"), '
                           'nearest($d.v, [1, 0]), nearest($d.v, [1, 0], "cosine") as c, '
                           'nearest($d.v, [1, 0], "dot") as p, bm25($d.title, "x") as none }')
        self.assert_ranking(list(answer["rows"][0].items()), [
            ("d._score", math.log(1 + 2.5 / 1.5)), ("d._distance", 20), ("c", 0.4), ("p", -3),
            ("none", 0)])

    def test_results_before_and_after_a_flush(self):
        cases = {
            'match { $d: Doc search($d.title, "graphs o", "prefix") } return { $d.k }': [2],
            'match { $d: Doc search($d.title, "graph in graph", "phrase") } return { $d.k }': [],
            ALL + " order { nearest($d.v, [1e0, 1e-30]) } limit 1": [1],
            'match { $d: Doc fuzzy($d.title, "wane", 1) } return { $d.k }': [3],
            'match { $d: Named match_text($d.title, "graph") } return { count($d) }': [3],
            'match { $d: Doc not { search($d.title, "graph") } } return { count($d) }': [2],
            ALL + ' order { bm25($d.title, "graph") }': [2, 1],
            ALL + ' order { bm25($d.title, "graph") asc } limit 1': [1],
            ALL + " order { nearest($d.v, [3, 3]) } offset 1 limit 9": [2, 1],
            ALL + ' order { rrf(bm25($d.title, "wine"), bm25($d.title, "database")), $d.k desc }'
            " limit 1": [3],
            "match { $d: Doc $d cites $e } return { $e.k } order { "
            'rrf(bm25($d.title, "graph"), nearest($d.v, [0, 2])) } limit 2': [2, 3],
            'match { $d: Doc optional { $d cites $e } } return { $e.k } '
            'order { bm25($e.title, "wine") }': [3],
            "MATCH ()-[c:Cites]->(d) WHERE search.matches(c.why, 'proof') RETURN d.k": [2],
            "MATCH (d:Doc) RETURN d.k ORDER BY search.distance(d.v, [3, 3]) LIMIT 9": [3, 2, 1, 4],
            "MATCH (a:Doc {k: 2}) CALL search.vector('Doc', 'v', a.v, {limit: 2}) YIELD node "
            "RETURN node.k": [2, 1],
            "CALL search.vector('Doc', 'v', null, {limit: 2}) YIELD node RETURN node.k": [],
            "CALL search.text('Doc', 'title', 'graph') YIELD node WHERE node.k = 1 "
            "RETURN node.k LIMIT 1": [1]}
        for _ in range(2):
            for query, expected in cases.items():
                self.assertEqual([k for (k,) in self.ask(query)], expected, query)
            self.braid("optimize")

    def test_pages_of_a_fusion_do_not_overlap(self):
        query = ALL + ' order { rrf(bm25($d.title, "graph"), nearest($d.v, [3, 4])%s) } offset %d'
        pages = [self.ask(query % (", 60, 9", offset) + " limit 1") for offset in range(4)]
        self.assertEqual(pages, [[(2,)], [(1,)], [(3,)], []])
        self.refused("type_error", "query -e", query % ("", 1) + " limit 1")

    def test_a_schema_change_warns_of_an_unknown_distance(self):
        schema = SCHEMA.replace("Vector(2)?", 'Vector(2)? @distance("l1")')
        for verb in ("plan", "apply"):
            self.assertIn(b"L203", self.start(f"schema {verb} --schema -", data=schema).stderr)

    def test_plans_start_at_the_index(self):
        for query, step in {
                ALL + ' order { bm25($d.title, "x") } limit 1': '(title) for "x", best first',
                ALL + " order { nearest($d.v, [1, 1]) } limit 1": "by distance (v)",
                "UNWIND [[1, 1], [2, 2]] AS q CALL search.vector('Doc', 'v', q, {limit: 1}) "
                "YIELD node RETURN node": "by distance (v) for q",
                "CALL search.hybrid('Doc', 'title', 'x', 'v', [1, 1], {limit: 1})": "by distance",
                "MATCH (d:Doc) WHERE search.matches(d.title, 'x') RETURN d": "by text"}.items():
            plan = "\n".join(line for (line,) in self.ask(query, "--explain"))
            self.assertIn(step, plan)
            self.assertNotIn("scan", plan)

    def test_a_statement_can_change_what_it_finds(self):
        call = "CALL search.text('Doc', 'title', 'wine') YIELD node"
        self.braid("mutate --lang cypher -e", call + " SET node.seen = true")
        self.assertEqual(self.ask("MATCH (d:Doc {seen: true}) RETURN d.k"), [(3,)])
        self.refused("unsupported", "mutate --lang cypher -e",
                     f"CREATE (d:Doc {{k: 9, title: 'wine'}}) WITH d {call} RETURN node")
        self.refused("unsupported", "mutate -e", 'delete Doc where search(title, "wine")')

    def test_errors_name_the_cause(self):
        fusion = 'rrf(bm25($d.title, "a"), nearest($d.v, [1, 1])'
        for query, cause in {
                ALL + " order { nearest($d.v, [1, 1]) }": "needs a limit",
                ALL + " order { nearest($d.v, [1]) } limit 1": "has 2 dimensions",
                ALL + ' order { nearest($d.v, [1, 1], "l1") } limit 1': '"cosine"',
                ALL + ' order { nearest($d.v, "text") } limit 1': "BRAID_EMBED_URL",
                ALL + ' order { bm25($d.k, "a") }': "String property",
                ALL + ' order { bm25($d.title, "a", "near") }': "phrase",
                ALL + ' order { bm25($d.title, "a", "fuzzy", 9) }': "0 to 4",
                ALL + f' order {{ bm25($d.title, "{"x " * 1025}") }}': "1024 words",
                ALL + f" order {{ $d.k, {fusion}) }} limit 1": "first key",
                ALL + f" order {{ {fusion}, -1) }} limit 1": "0 or more",
                'match { $d: Doc } return distinct { $d.title } order { bm25($d.title, "a") }':
                "return this too",
                "CALL search.text('Doc', 'titel', 'a')": "title",
                "CALL search.text('Doc', 'v', 'a')": "needs a String",
                "CALL search.vector('Doc', 'v', [1, 1], 10)": "{limit: 10}",
                "CALL search.vector('Doc', 'v', [1, 1e300])": "finite"}.items():
            done = self.start("query --lang", "gq" if query[0] == "m" else "cypher", "-e", query)
            self.assertGreater(done.returncode, 0, query)
            self.assertIn(cause, done.stderr.decode())

    def test_an_unknown_language_fails_only_the_search(self):
        self.create('node D { t: String @fulltext("elvish") }', [{"type": "D", "data": {"t": "a"}}])
        self.braid("optimize")
        error = self.refused("type_error", "query -e",
                             'match { $d: D search($d.t, "a") } return { $d }')
        self.assertIn("english", str(error))


if __name__ == "__main__":
    unittest.main()
