# SPDX-License-Identifier: Apache-2.0
"""A write is refused if a comparison can never match, and a time equals what it stored."""

import datetime
import unittest
import warnings

import braid
from python_case import FolderCase

TYPED = """
node Order {
  id: I64 @key  item: String?  day: Date? @index  at: DateTime? @index  weight: F32? @index
  state: enum(open, paid)?  sizes: [I64]?  extra: Json?
}
node Customer { id: String @key  wants: String? }
edge By: Order -> Customer { n: I64? }
"""
ROWS = """
CREATE (:Order {id: 1, item: 'saw', day: date('2026-01-30'), state: 'open', sizes: [1]}),
       (:Order {id: 2, item: 'axe', day: date('2026-01-31'), state: 'paid', sizes: [2]})
         -[:By {n: 1}]->(:Customer {id: '2', wants: 'payed'})"""
GIVEN = {"id": "2", "ids": ["2"], "map": {"id": "2"}, "rows": [{"id": "2"}], "word": "payed"}
NEVER = [
    "MATCH (o:Order) WHERE NOT o.id IN ['2'] DETACH DELETE o",
    "MATCH (o:Order) WHERE NOT o.id IN $ids DETACH DELETE o",
    "MATCH (o:Order) WHERE NOT o.id IN [1] + $ids DETACH DELETE o",
    "UNWIND [1, '2'] AS id MERGE (o:Order {id: id})",
    "MATCH (o:Order) WHERE o.id <> $id DETACH DELETE o",
    "MATCH (o:Order) WHERE $map.id <> o.id DETACH DELETE o",
    "MATCH (o:Order) WHERE o.id > $id DETACH DELETE o",
    "MATCH (o) WHERE o:Order AND o.id <> '2' DETACH DELETE o",
    "MATCH (o:Order) WHERE o.id <> coalesce($id, 'x') DETACH DELETE o",
    "MATCH (o:Order) WHERE NOT o.id IN split('2,3', ',') DETACH DELETE o",
    "MATCH (o:Order) WHERE [o.id, o.item] <> ['2', 'axe'] DETACH DELETE o",
    "MATCH (o:Order) WHERE NOT '2' IN o.sizes DETACH DELETE o",
    "MATCH (o:Order) WHERE o.sizes <> ['2'] DETACH DELETE o",
    "MATCH (o:Order) WHERE o.id STARTS WITH '2' DETACH DELETE o",
    "MATCH (o:Order) WITH o, o.id AS id WHERE id <> '2' DETACH DELETE o",
    "MATCH (o:Order) WITH o, properties(o) AS p WHERE p.id <> '2' DETACH DELETE o",
    "MATCH (o:Order) SET o.item = CASE o.id WHEN $id THEN 'kept' END",
    "MATCH (o:Order {id: $id}) SET o.item = 'x'",
    "MATCH ()-[b:By {n: '1'}]->() DELETE b",
    "MATCH (o:Order), (c:Customer) WHERE o.id <> c.id DETACH DELETE o",
    "MATCH (c:Customer) MATCH (o:Order {id: c.id}) CREATE (o)-[:By]->(c)",
    "MATCH (o:Order) WHERE NOT EXISTS { (c:Customer {id: o.id}) } DETACH DELETE o",
    "MATCH (c:Customer) WITH collect(c.id) AS ids MATCH (o:Order) WHERE NOT o.id IN ids "
    "DETACH DELETE o",
    "UNWIND $rows AS r MATCH (o:Order {id: r.id}) SET o.item = 'x'",
    "UNWIND range(1, 3000) AS i MATCH (o:Order {id: [toString(i), {}][0]}) SET o.item = 'x'",
    "UNWIND [{id: '2'}] AS r MATCH (o:Order) WHERE o.id <> r.id DETACH DELETE o",
    "MERGE (o:Order {id: $id})",
    "UNWIND ['2', '2', '3'] AS id MERGE (o:Order {id: id})",
    "CALL apoc.merge.node(['Order'], $map) YIELD node RETURN count(*)",
    "CALL apoc.cypher.doIt('MATCH (o:Order) WHERE NOT o.id IN $ids DETACH DELETE o', {ids: $ids}) "
    "YIELD value RETURN count(*)",
    "CALL apoc.cypher.run('MATCH (o:Order) WHERE o.id <> $id RETURN o', {id: $id}) YIELD value "
    "WITH value.o AS o DETACH DELETE o",
    "MATCH (o:Order) WHERE o.id <> $id CALL (o) { DETACH DELETE o } IN TRANSACTIONS OF 1 ROW",
    "MATCH (o:Order) CALL (o) { WITH o WHERE o.id <> $id DETACH DELETE o } IN TRANSACTIONS",
    "CALL apoc.periodic.iterate(\"MATCH (o:Order) WHERE o.id <> '2' RETURN o\", "
    "'DETACH DELETE o', {})",
    "MATCH (o:Order) WHERE $id = 2 OR o.id = 1 DETACH DELETE o",
]
NOW = datetime.datetime(2026, 3, 1, 10, 0, 0, 123456, tzinfo=datetime.UTC)


class Case(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings())
        warnings.simplefilter("ignore")
        self.graph = self.enterContext(braid.init(self.path, self.schema))

    def ids(self, test="true", params=None):
        text = f"MATCH (o:Order) WHERE {test} RETURN o.id ORDER BY o.id"
        return self.graph.query(text, params).column()

    def refused(self, text, params=None, run=None, words="never matches|cannot hold"):
        before = self.graph.log()
        with self.subTest(text), self.assertRaisesRegex(braid.TypeCheckError, words):
            (run or self.graph.mutate)(text, params)
        self.assertEqual(self.graph.log(), before, text)

    def flush(self):
        self.graph.close()
        self.cli("optimize", self.path)
        self.graph = self.enterContext(braid.open(self.path))


class BothKinds:
    def setUp(self):
        super().setUp()
        self.graph.mutate(ROWS)

    def test_a_write_is_refused_however_the_value_arrives(self):
        for _ in range(2):
            for text in NEVER:
                self.refused(text, GIVEN)
            self.flush()
        self.assertEqual(self.ids(), [1, 2])

    def test_the_error_names_both_types_and_a_conversion(self):
        self.refused(NEVER[1], GIVEN, words="Integer is compared with String.*toInteger")

    def test_a_field_of_a_csv_file_is_refused_until_it_is_converted(self):
        (self.folder / "keep.csv").write_text("id\n2\n")
        self.graph.close()
        self.graph = self.enterContext(
            braid.open(self.serve(self.path, "--import-dir", ".").url))
        text = ("LOAD CSV WITH HEADERS FROM 'file:///keep.csv' AS row "
                "MATCH (o:Order) WHERE o.id <> {} DELETE o")
        self.refused(text.format("row.id"))
        self.graph.mutate(text.format("toInteger(row.id)"))
        self.assertEqual(self.ids(), [2])

    def test_a_statement_of_a_transaction_is_refused(self):
        def run(text, params):
            with self.graph.transaction() as transaction:
                transaction.execute("CREATE (:Order {id: 3})")
                transaction.execute(text, params)
        self.refused(NEVER[1], GIVEN, run)

    def test_comparisons_that_can_match_run(self):
        for test in ["o.id = 2.5", "o.id = null", "o.id = $none", "o.id IN []", "o.sizes = []",
                     "o.extra = 'x'", "$id = 'all' AND o.id = $id", "o.item = 'drill'"]:
            self.graph.mutate(f"MATCH (o:Order) WHERE {test} DETACH DELETE o",
                              {"none": None, "id": 7})
        self.graph.mutate("UNWIND $ids AS id MATCH (n {id: id}) SET n.id = id", {"ids": [1, "2"]})
        self.graph.mutate("UNWIND $rows AS r WITH r WHERE r.kind = 'order' "
                          "MATCH (o:Order {id: r.id}) SET o.item = 'x'",
                          {"rows": [{"kind": "order", "id": 1}, {"kind": "customer", "id": "2"}]})
        self.assertEqual((self.ids(), self.ids("o.item = 'x'")), ([1, 2], [1]))

    def test_a_sparql_update_is_refused_until_the_value_has_its_type(self):
        text = "DELETE {{ ?o braid:item ?x }} WHERE {{ ?o braid:id ?id; braid:item ?x FILTER({}) }}"
        for test in ['?id != "2"', '?id NOT IN ("2")', '!(?id = "2")', '?id < "2"']:
            self.refused(text.format(test))
        self.graph.mutate(text.format("?id != 2"))
        self.assertEqual(self.ids("o.item IS NULL"), [1])


class Typed(BothKinds, Case):
    schema = TYPED

    def test_a_read_fails_too(self):
        for test in ["o.id = '2'", "o.id = $id", "o.id IN [1, $id]", "o.state <> $word",
                     "any(r IN $rows WHERE o.id = r.id)"]:
            self.refused(f"MATCH (o:Order) WHERE {test} RETURN o", GIVEN, self.graph.query)

    def test_a_word_that_the_enumeration_lacks_is_refused(self):
        for text in ["MATCH (o:Order) WHERE o.state <> 'payed' DETACH DELETE o",
                     "MATCH (o:Order) WHERE NOT o.state IN ['open', $word] DETACH DELETE o",
                     "UNWIND ['payed'] AS s MATCH (o:Order) WHERE o.state <> s DETACH DELETE o",
                     "MATCH (o:Order), (c:Customer) WHERE o.state <> c.wants DETACH DELETE o",
                     "query q($word: String) { delete Order where state != $word }",
                     "query q($word: String) { delete Order where not (state in [$word]) }"]:
            self.refused(text, {"word": "payed"})
        self.graph.mutate("CREATE (:Customer {id: '3', wants: 'open'})")
        self.graph.mutate("MATCH (o:Order), (c:Customer) WHERE o.state = c.wants DELETE o")
        self.assertEqual(self.ids(), [2])

    def test_sql_refuses_a_word_that_the_enumeration_lacks(self):
        try:
            self.assertEqual(len(self.graph.query("SELECT 1 FROM \"Order\" WHERE state = 'x'")), 0)
        except braid.UnsupportedError:
            self.skipTest("this build has no SQL")
        for test, params in [("state <> 'payed'", None), ("state NOT IN ('open', 'payed')", None),
                             ("state <> $s", {"s": "payed"}), ("state NOT IN $s", {"s": ["payed"]}),
                             ("state NOT IN (SELECT unnest($s))", {"s": ["payed"]}),
                             ("state NOT IN (VALUES ('payed'))", None)]:
            self.refused(f'DELETE FROM "Order" WHERE {test}', params)
        self.graph.mutate("DELETE FROM \"Order\" WHERE state <> 'paid'")
        self.assertEqual(self.ids(), [2])

    def test_a_text_is_read_as_a_date(self):
        self.assertEqual(self.ids("o.day = '2026-01-31'"), [2])
        self.assertEqual(self.ids("o.day < '2026-01-' + toString(31)"), [1])
        for test in ["o.day <> 'soon'", "o.day <> $word", "o.day <> toLower('SOON')"]:
            self.refused(f"MATCH (o:Order) WHERE {test} RETURN o", GIVEN, self.graph.query,
                         "names no date")

    def test_a_stored_value_equals_its_parameter_under_every_operator(self):
        self.graph.mutate("MATCH (o:Order {id: 1}) SET o.at = $t, o.weight = $w",
                          {"t": NOW, "w": 0.123456789})
        for _ in range(2):
            for held, value in [("o.at", NOW), ("o.at", NOW.isoformat()), ("{x: o.at}.x", NOW),
                                ("coalesce(o.at, o.at)", NOW), ("o.weight", 0.123456789)]:
                for test, holds in [("=", True), (">=", True), ("<=", True), ("<>", False),
                                    ("<", False), (">", False)]:
                    for text in [f"{held} {test} $v", f"$v {test} {held}"]:
                        self.assertEqual(self.ids(text, {"v": value}), [1] * holds, (text, value))
                self.assertEqual(self.ids(f"{held} IN [$v]", {"v": value}), [1])
            self.flush()


class Schemaless(BothKinds, Case):
    def test_a_value_may_be_given_in_two_forms(self):
        self.graph.mutate("MATCH (o:Order) WHERE NOT o.id IN [2, '2'] DETACH DELETE o")
        self.assertEqual(self.ids(), [2])

    def test_a_date_that_a_statement_stored_is_not_compared_with_text(self):
        self.refused("MATCH (o:Order) WHERE o.day <> '2026-01-31' DETACH DELETE o")
        self.refused("MATCH (o:Order) WHERE o.day < datetime() DETACH DELETE o")

    def test_a_read_keeps_the_rules_of_opencypher(self):
        self.assertEqual(self.ids("o.id <> '2'"), [1, 2])
        with self.graph.transaction() as transaction:
            transaction.execute("CREATE (:Order {id: 3})")
            self.assertEqual(len(transaction.execute("MATCH (o:Order {id: '2'}) RETURN o")), 0)

    def test_a_property_with_values_of_several_types_takes_each_of_them(self):
        self.graph.mutate("CREATE (:Order {id: 'x', sizes: ['x']}), (:Order {id: date('2020')})")
        for _ in range(2):
            for test in ["o.id = 'a'", "o.id = 'z'", "o.id = date('2021')", "'y' IN o.sizes",
                         "o.item = 'saw' AND NOT o.id <> 'x'", "coalesce(o.lock, 'none') = 7"]:
                self.graph.mutate(f"MATCH (o:Order) WHERE {test} DETACH DELETE o")
            self.graph.mutate("MATCH (o:Order {item: 'saw'}) WITH o, o.id AS id WHERE id = 'x' "
                              "DELETE o")
            self.refused("MATCH (o:Order {id: true}) DELETE o")
            self.flush()
        self.assertEqual(len(self.ids()), 4)

    def test_a_label_without_values_takes_any_type(self):
        self.graph.mutate("MATCH (p:Part {id: 'x'}) DELETE p")
        self.graph.mutate("UNWIND [1, '1', 1] AS id MERGE (:Part {id: id})")
        self.assertEqual(len(self.graph.query("MATCH (p:Part) RETURN p")), 2)

    def test_merge_adds_a_value_that_is_no_spelling_of_the_stored_type(self):
        self.graph.mutate("MERGE (:Order {id: 'A-7'})")
        self.assertEqual(self.ids(), ["A-7", 1, 2])


class Loaded(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "orders.csv").write_text(
            "id,day,at\n1,2026-01-30,2026-01-30 10:00:00.123456\n"
            "2,2026-01-31,2026-01-31T10:00:00+01:00\n")
        self.graph.load(self.folder / "orders.csv", infer=True)

    def test_a_loaded_time_equals_its_text(self):
        given = {"day": "2026-01-31", "days": ["2026-01-31"], "date": datetime.date(2026, 1, 31)}
        for _ in range(2):
            for test in ["o.day = '2026-01-31'", "$day = o.day", "o.day = $date", "o.day IN $days",
                         "o.day <> '2026-01-30'", "o.day >= $day", "'2026-01-30' < o.day",
                         "o.day > '2026-01-30T12:00:00Z'", "o.at = '2026-01-31T10:00:00+01:00'",
                         "o.at <> '2026-01-30 10:00:00.123456'", "o.at > $day",
                         "EXISTS { (o {day: $day}) }", "CASE o.day WHEN $day THEN true END",
                         "EXISTS { MATCH (n) WHERE n = o AND n.day >= $day }",
                         "$day IN [o.day]", "coalesce(o.day, 'none') = $day"]:
                self.assertEqual(self.ids(test, given), [2], test)
            self.flush()
        self.graph.mutate("MATCH (o:Order) WHERE o.day <> '2026-01-31' DELETE o")
        self.assertEqual(self.ids(), [2])

    def test_a_text_that_is_no_date_is_an_error(self):
        for test in ["o.day = 'soon'", "o.day <> '2026-01'", "o.day < $text", "o.day IN [$text]"]:
            self.refused(f"MATCH (o:Order) WHERE {test} RETURN o", {"text": "2026-02-30"},
                         self.graph.query, "names no date")

    def test_merge_finds_the_date_and_stores_one(self):
        for _ in range(2):
            self.graph.mutate("UNWIND ['2026-01-31', '2026-02-01'] AS day "
                              "MERGE (o:Order {day: day}) ON CREATE SET o.id = 3")
            self.graph.mutate("MERGE (o:Order {day: '2026-02-02'}) ON CREATE SET o.id = 4")
        self.assertEqual(self.ids("o.day IS :: DATE"), [1, 2, 3, 4])

    def test_an_equality_also_finds_a_row_that_holds_the_text(self):
        self.graph.mutate("CREATE (:Order {id: 3, day: toString('2026-01-31')}), "
                          "(:Note {day: 'soon'})")
        self.assertEqual(self.ids("o.day = '2026-01-31'"), [2, 3])
        self.assertEqual(len(self.graph.query("MATCH (n {day: 'soon'}) RETURN n")), 1)


if __name__ == "__main__":
    unittest.main()
