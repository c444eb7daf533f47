# SPDX-License-Identifier: Apache-2.0
"""The picture of a result in a notebook, and the display of vectors."""

import base64
import itertools
import pickle
import re
import unittest
from xml.etree import ElementTree

import braid
from execute_test import tables_of
from python_case import LocalCase, Served


def points_in(text):
    return [complex(float(x), float(y)) for x, y in re.findall(r"(-?[\d.]+),(-?[\d.]+)", text)]


class Picture:
    """What a reader sees. The parsers refuse text that is not escaped."""

    def __init__(self, rows):
        page = ElementTree.fromstring(rows._repr_html_())
        self.caption = page.find("p").text
        source = page.find("img").get("src").removeprefix("data:image/svg+xml;base64,")
        self.svg = ElementTree.fromstring(base64.b64decode(source))
        graph, legend = self.svg.findall("{*}g")
        self.legend = [text.text for text in legend.findall("{*}text")]
        self.boxes = [[float(box.get(name)) for name in ("x", "y", "width", "height")]
                      for box in graph.findall("{*}rect")]
        self.fills = [box.get("fill") for box in graph.findall("{*}rect")]
        self.names, self.types = [], []
        for part in graph:
            if part.tag.endswith("rect"):
                self.names.append("")
            elif part.tag.endswith("text") and self.names:
                self.names[-1] += part.text
            elif part.tag.endswith("text"):
                self.types.append(part.text)
        self.lines = [path.get("d") for path in graph.findall("{*}path")]
        self.arrows = sorted(
            (self.name_at(points_in(line)[0]), self.name_at(points_in(head.get("points"))[0]))
            for line, head in zip(self.lines, graph.findall("{*}polygon"), strict=True))

    def name_at(self, point):
        [name] = (name for name, (x, y, width, height) in zip(self.names, self.boxes, strict=True)
                  if -3 < point.real - x < width + 3 and -3 < point.imag - y < height + 3)
        return name


class TypedTest(LocalCase):
    def test_nodes_edges_and_paths_are_drawn_once(self):
        for text in ("MATCH (a)-[r]->(b) RETURN b, r, a",
                     "MATCH p = ()-[]-() RETURN p",
                     "MATCH (a)-[r]->(b) RETURN {all: [a, b, r], at: time('10:00+01:00')}"):
            with self.subTest(text):
                picture = Picture(self.graph.execute(text))
                self.assertEqual((picture.arrows, picture.types), ([("Ada", "Bob")], ["Knows"]))
                self.assertEqual(picture.caption, "The picture shows 2 nodes and 1 edge.")

    def test_a_gq_result_is_drawn(self):
        rows = self.graph.execute("match { $a: Person $a $e:knows $b } return { $a, $e, $b }")
        self.assertEqual(Picture(rows).arrows, [("Ada", "Bob")])

    def test_an_id_of_two_types_names_two_nodes(self):
        self.graph.execute("CREATE (:Person {name: '1'})-[:Owns]->(:Item {n: 1, text: 'Pen'})")
        both = Picture(self.graph.execute("MATCH p = ()-[:Owns]->() RETURN p"))
        self.assertEqual((both.arrows, both.legend), ([("1", "Pen")], ["Item", "Person", "Owns"]))
        one = Picture(self.graph.execute("MATCH ()-[r:Owns]->(i) RETURN r, i"))
        self.assertEqual((one.arrows, one.fills[0]), ([("1", "Pen")], "none"))
        self.assertIn("not in the result", one.legend)

    def test_display_changes_nothing_and_needs_no_graph(self):
        rows = self.graph.execute("MATCH p = ()-[]-() RETURN p")
        before, page = list(rows), rows._repr_html_()
        self.assertEqual(rows.fetchone(), before[0])
        again = pickle.loads(pickle.dumps(rows))
        self.graph.close()
        self.assertEqual([rows._repr_html_(), again._repr_html_()], [page, page])
        self.assertEqual((rows.fetchall(), list(rows)), (before[1:], before))
        self.assertEqual(len(tables_of(rows)[0]), 3)


class ServedTypedTest(Served, TypedTest):
    pass


class SchemalessTest(unittest.TestCase):
    def setUp(self):
        self.graph = self.enterContext(braid.connect())

    def picture(self, text, params=None):
        return Picture(self.graph.execute(text, params))

    def test_labels_have_colours_and_a_legend(self):
        picture = self.picture("CREATE (a:A {name: 'a'}), (b:A {name: 'b'}), (c:A:B {name: 'c'}),"
                               "(d {name: 'd'}) RETURN a, b, c, d")
        self.assertEqual(picture.names, ["a", "b", "c", "d"])
        self.assertEqual([picture.fills.index(fill) for fill in picture.fills], [0, 0, 2, 3])
        self.assertCountEqual(picture.legend, ["A", "A:B", "no label"])

    def test_names(self):
        for name, properties in [
                ("Ada", {"title": "Dr", "Name": "Ada"}),
                ("Acme", {"company_name": "Acme", "contactName": "Bob"}),
                ("Ada King", {"first_name": "Ada", "lastName": "King", "title": "Boss"}),
                ("Up", {"title": "Up", "name": " ", "nickname": "u"}),
                ("ada", {"username": "ada", "email": "a@b"}),
                ("LHR", {"code": "LHR", "id": 7}),
                ("Company 7", {"companyId": 7.0, "name": True}),
                ("c-7", {"id": "c-7", "customer_id": 3, "customer_name": "Bob"}),
                ("Ada", {"name": ["Ada", "Countess"]}),
                ("Oslo", {"zone": "N", "city": "Oslo", "age": 3})]:
            with self.subTest(name):
                self.assertEqual(self.picture("CREATE (n:Company) SET n = $p RETURN n",
                                              {"p": properties}).names, [name])

    def test_loops_and_parallel_edges_are_distinct(self):
        picture = self.picture(
            "CREATE (a {name: 'a'})-[r:R]->(b {name: 'b'}), (a)-[s:R]->(b), (b)-[t:T]->(a),"
            "(a)-[u:U]->(a), (a)-[v:V]->(a) RETURN a, b, r, s, t, u, v")
        self.assertEqual(picture.arrows, [("a", "a")] * 2 + [("a", "b")] * 2 + [("b", "a")])
        self.assertEqual(len(set(picture.lines)), 5)
        self.assertCountEqual(picture.types, "RRTUV")

    def test_text_stays_text(self):
        picture = self.picture("CREATE p=(:`<i>&` {name: $1})-[:`</text>`]->({name: $2}) RETURN p",
                               ['<script>"\0', "x" * 5000])
        self.assertEqual((picture.names[0], picture.types), (r'<script>"\x00', ["</text>"]))
        self.assertRegex(picture.names[1], "^x{10,40}…$")
        self.assertIn("<i>&", picture.legend)

    def test_a_large_result_is_bounded_and_has_no_overlaps(self):
        picture = self.picture("CREATE (hub) WITH hub UNWIND range(1, 1200) AS n "
                               "CREATE p = (hub)-[:R]->({name: 'A long name for ' + n}) RETURN p")
        self.assertEqual(picture.caption, "The picture shows 40 of 1,001 nodes and 39 of 1,000 "
                                          "edges from the first 1,000 rows.")
        self.assertEqual((len(picture.boxes), len(picture.arrows)), (40, 39))
        self.assertLess(int(picture.svg.get("width")), 1000)
        for a, b in itertools.combinations(picture.boxes, 2):
            self.assertTrue(any(a[i] + a[i + 2] < b[i] or b[i] + b[i + 2] < a[i] for i in (0, 1)))

    def test_other_results_have_only_a_table(self):
        for text in ("RETURN 1, [{a: 2}]", "MATCH (n) RETURN n",
                     "RETURN {`@id`: [1]}, {`@id`: 'a', `@src`: 'b'}, {`@id`: 'a', `@labels`: 1}"):
            rows = self.graph.execute(text)
            self.assertNotIn("<img", rows._repr_html_())
            self.assertEqual(len(tables_of(rows)), 1)

    def test_a_vector_is_shown_by_its_size(self):
        vector = [0.5] * 383 + [0.25]
        self.graph.execute("CREATE ()")
        rows = self.graph.execute("CREATE p = (n {v: $1})-[r:R {v: $1}]->() "
                                  "RETURN n.v AS v, {a: [n.v]} AS map, n, r, p", [vector])
        [row], diff = rows, self.graph.diff("HEAD~1")
        node = self.graph.execute("MATCH (n)-->() RETURN n")
        for text in (*tables_of(rows)[0][1], *map(repr, (rows, node, row, *row[2:], diff)),
                     str(tables_of(diff))):
            self.assertIn("<vector of 384 numbers>", text)
            self.assertNotIn("0.5", text)
        self.assertEqual([row.v, row.n["v"], rows.to_dicts()[0]["map"]["a"][0]], [vector] * 3)
        self.assertEqual([str(value).count(str(vector)) for value in (row, *row[2:])], [6, 1, 1, 2])

    def test_other_lists_are_shown_by_their_items(self):
        for items, is_vector in [([0.5] * 31, False), ([0.5] * 32, True), ([1] * 255, False),
                                 ([1] * 256, True), ([True] * 256, False),
                                 ([0.5] * 40 + [None], False)]:
            self.assertEqual("<vector" in repr(self.graph.execute("RETURN $1", [items])), is_vector)


if __name__ == "__main__":
    unittest.main()
