# SPDX-License-Identifier: Apache-2.0
"""The clauses and expressions of Cypher 5 and 25. Rows are in the notation of the TCK."""

import collections
import random
import unicodedata
import unittest

from driver import Driver
from language_test import GRAPH, SCHEMA
from values import canonical, parse

EXPRESSIONS = [
    ("CYPHER 5 RETURN 1", "[1]"),
    ("cypher 25 runtime = parallel replan=skip RETURN 1", "[1]"),
    ("RETURN 1_000, 0x_f_f, 0o1_0, 1_0.2_5e0_1, [1, 2][0_0..1]", "[1000, 255, 8, 102.5, [1]]"),
    ("RETURN Inf > 1e308, -Infinity < -1e308, isNaN(NaN)", "[true, true, true]"),
    ("RETURN 'a' || 'b' = 'ab', [1] || [[2]], 'a' || null, [x IN [1] || [2] | [x] || [0]]",
     "[true, [1, [2]], null, [[1, 0], [2, 0]]]"),
    ("RETURN trim(LEADING '-' FROM '-a-'), trim(TRAILING FROM ' a '), trim('-' FROM '-a-'), "
     "trim(FROM ' a '), trim(BOTH null FROM 'a')", "['a-', ' a', 'a', 'a', null]"),
    ("RETURN 1 IS NORMALIZED, null IS NOT NFD NORMALIZED, normalize(null)", "[null, null, null]"),
    ("RETURN 1 :: INT, 1 IS NOT TYPED FLOAT, null IS :: ANY!, null IS :: NOTHING, "
     "[[1]] IS :: INT! LIST ARRAY, localtime() IS :: TIME WITHOUT TIME ZONE",
     "[true, true, false, false, true, true]"),
    ("RETURN [x IN [1, [1], [1, 'a'], [null], {}] | x IS :: PROPERTY VALUE]",
     "[[true, true, false, false, false]]"),
    ("RETURN [x IN [1, 'a', 2.5] WHERE x IS :: INT | FLOAT | x * 2]", "[[2, 5.0]]"),
    ("RETURN [x IN [null, [], [null], [1, null, 'a'], [[1], [], ['a'], [1, null]]] | valueType(x)]",
     "[['NULL', 'LIST<NOTHING> NOT NULL', 'LIST<NULL> NOT NULL', 'LIST<STRING | INTEGER> NOT NULL',"
     " 'LIST<LIST<STRING NOT NULL> NOT NULL | LIST<INTEGER> NOT NULL> NOT NULL']]"),
    ("RETURN [x IN [1, 'a', 2.5] | CASE x WHEN IS TYPED INT THEN 1 WHEN IS NORMALIZED THEN 2 END]",
     "[[1, 2, null]]"),
    ("RETURN [l IN [[], [1, 2], [9, -9], [1, null], null, [9, {}]] "
     "| allReduce(s = 0, x IN l | s + x, s < 5)]", "[[true, true, false, null, null, false]]"),
    ("FOR x IN [1, 1] WITH ALL * WITH ALL x RETURN ALL count(ALL x)", "[2]"),
    ("WITH 3 AS all RETURN all - 1, sum(all * 2)", "[2, 6]"),
    ("RETURN all(x IN [1] WHERE x = 1)", "[true]"),
    ("WHEN null THEN RETURN 1 / 0 AS x WHEN true THEN RETURN 2 AS x WHEN 1 / 0 = 1 THEN "
     "RETURN 3 AS x", "[2]"),
    ("WHEN false THEN RETURN count(*) AS x", ""),
    ("{ RETURN 1 AS x UNION RETURN 1 AS x } UNION ALL RETURN 1 AS x", "[1], [1]"),
    ("FOR x IN [1, 2] RETURN COLLECT { RETURN 5 AS y NEXT RETURN x + y AS z UNION RETURN x AS z }",
     "[[6, 1]], [[7, 2]]"),
    ("FINISH", ""),
    ("FOR x IN [] RETURN 1 GROUP BY ()", "[1]"),
    ("FOR x IN [1, 1] RETURN x GROUP BY ALL", "[1]"),
    ("SHOW FUNCTIONS YIELD name AS n, aggregating WHERE n IN ['sum', 'labels']",
     "['labels', false], ['sum', true]"),
    ("SHOW USER DEFINED FUNCTIONS", ""),
    ("SHOW PROCEDURES EXECUTABLE YIELD * WHERE name = 'db.labels' RETURN mode", "['READ']"),
]

ON_A_GRAPH = [
    ("MATCH (a)\u2013[:LivesIn]\u2014>() RETURN a.name", "['a']"),
    ("MATCH (n:Person) ORDER BY n.name DESC OFFSET 1 LIMIT 2 RETURN collect(n.name)",
     "[['c', 'b']]"),
    ("OPTIONAL MATCH (n:City) FILTER n.name = 'z' RETURN n", ""),
    ("MATCH (n:City) CALL { LET one = 1 MATCH (n) RETURN sum(one) AS c } RETURN c", "[5]"),
    ("MATCH (n) WHERE size((n)-->()) > 1 RETURN n.name, size((n)-[:Knows]-())", "['a', 2]"),
    ("MATCH (n) WHERE n IS NOT Person RETURN n IS LABELED City, CASE n WHEN :City THEN 1 END",
     "[true, 1]"),
    ("MATCH (n:Person) WHERE n.age IS :: INTEGER NOT NULL AND n IS :: NODE RETURN count(*)", "[3]"),
    ("MATCH (n:Person) WHERE NOT property_exists(n, age) RETURN n.name", "['d']"),
    ("MATCH (n:Person) RETURN count(*) GROUP BY n.age ORDER BY max(n.name)", "[1], [2], [1]"),
    ("MATCH (n:Person {age: 20}) RETURN n.age, count(*) GROUP BY n", "[20, 1], [20, 1]"),
    ("MATCH (n:Person) RETURN n NEXT RETURN count(n) AS c UNION ALL "
     "MATCH (n)-->() RETURN count(*) AS c", "[4], [5]"),
    ("MATCH (n:Person) WHERE EXISTS { WHEN n.age > 20 THEN MATCH (n)<--() "
     "ELSE MATCH (n)-->() } RETURN count(*)", "[2]"),
    ("MATCH (n:Person) INSERT (:City {name: n.name}) NEXT MATCH (c:City) RETURN count(*)", "[5]"),
    ("INSERT (c:City {name: 'y'}) NODETACH DELETE c FINISH NEXT MATCH (c:City) RETURN c.name",
     "['x']"),
    ("MATCH (n:City) CALL (n) { MATCH (m) FINISH } RETURN n.name", "['x']"),
    ("MATCH (n:Person) CALL (n) { WHEN n.age = 20 THEN SET n.age = 30 WHEN n.age = 30 THEN "
     "SET n.age = 1 } RETURN n.age ORDER BY n.name", "[1], [30], [30], [null]"),
    ("FOR i IN [1, 2, 3] RETURN i NEXT WHEN COUNT { (:City) } < 3 THEN "
     "CREATE (:City {name: toString(i)}) NEXT MATCH (c:City) RETURN count(*)", "[3]"),
    ("WHEN false THEN CREATE (:City {name: 'y'}) NEXT MATCH (c:City) RETURN count(*)", "[1]"),
]

ERRORS = [
    ("CYPHER 3.5 RETURN 1", "unsupported"),
    ("CYPHER runtime RETURN 1", "parse_error"),
    ("USE other RETURN 1", "unsupported"),
    ("SHOW USERS", "unsupported"),
    ("SHOW FUNCTIONS YIELD nam", "type_error"),
    ("RETURN 1__0", "parse_error"),
    ("RETURN 1_", "parse_error"),
    ("RETURN 'a' || [1]", "type_error"),
    ("RETURN 1 IS :: INT! | FLOAT", "parse_error"),
    ("RETURN 1 IS :: " + "LIST<" * 5000, "resource_limit"),
    ("RETURN 1 IS :: INT" + " LIST" * 5000, "resource_limit"),
    ("{" * 5000, "resource_limit"),
    ("FINISH RETURN 1", "parse_error"),
    ("LET x = 1", "type_error"),
    ("LET x = 1 LET x = 2 RETURN x", "type_error"),
    ("LET x = count(*) RETURN x", "type_error"),
    ("RETURN 1 NEXT RETURN 2", "type_error"),
    ("LET x = 1 RETURN 2 AS y NEXT RETURN x", "type_error"),
    ("WHEN true THEN RETURN 1 AS x ELSE RETURN 1 AS y", "type_error"),
    ("RETURN EXISTS { WHEN true THEN { CREATE () } }", "type_error"),
    ("MATCH (n) RETURN n.a, count(*) GROUP BY n.b", "type_error"),
]

# Each step transforms the column x.
STEPS = [
    ("ORDER BY x DESC", lambda xs: sorted(xs, reverse=True)),
    ("SKIP 1", lambda xs: xs[1:]),
    ("LIMIT 5", lambda xs: xs[:5]),
    ("FILTER x % 3 > 0", lambda xs: [x for x in xs if x % 3]),
    ("LET y = x + 1 RETURN y AS x NEXT", lambda xs: [x + 1 for x in xs]),
    ("WITH count(*) AS x GROUP BY x % 4",
     lambda xs: list(collections.Counter(x % 4 for x in xs).values())),
    ("RETURN x NEXT RETURN sum(x) AS x UNION ALL RETURN x LIMIT 3 NEXT",
     lambda xs: [sum(xs), *xs[:3]]),
    ("RETURN x NEXT { RETURN x UNION RETURN x * 2 AS x } NEXT",
     lambda xs: list(dict.fromkeys(xs + [x * 2 for x in xs]))),
    ("RETURN x NEXT WHEN x > 6 THEN RETURN x WHEN x > 2 THEN FOR y IN [x, 1] RETURN y AS x NEXT",
     lambda xs: [y for x in xs if x > 2 for y in ([x] if x > 6 else [x, 1])]),
]


def random_value(rng, depth=2):
    if depth and rng.random() < 0.6:
        return [random_value(rng, depth - 1) for _ in range(rng.randrange(3))]
    return rng.choice([None, 1, "a", 0.5])


def random_type(rng, depth=2):
    """Its text and its test."""
    suffix = rng.choice(["", " NOT NULL"])
    parts = []
    for _ in range(rng.randint(1, 3)):
        if depth and rng.random() < 0.6:
            text, test = random_type(rng, depth - 1)
            parts.append((f"LIST<{text}>", list, test))
        else:
            parts.append((*rng.choice([("INT", int), ("STRING", str), ("FLOAT", float)]), None))

    def fits(value):
        return not suffix if value is None else any(
            isinstance(value, kind) and (not test or all(map(test, value)))
            for _, kind, test in parts)

    return " | ".join(text + suffix for text, _, _ in parts), fits


class LaterSyntax(unittest.TestCase):
    def setUp(self):
        self.driver = Driver()
        self.addCleanup(self.driver.close)
        self.driver.open()

    def check(self, query, expected):
        with self.subTest(query):
            self.assertEqual(canonical(self.driver.rows(query)), canonical(parse(f"[{expected}]")))

    def test_expressions(self):
        for query, expected in EXPRESSIONS:
            self.check(query, expected)

    def test_both_kinds_of_graph(self):
        for schema in ("schemaless", SCHEMA):
            for query, expected in ON_A_GRAPH:
                self.driver.open(schema)
                self.driver.rows(GRAPH)
                self.check(query, expected)

    def test_is_sets_and_removes_labels(self):
        self.check("INSERT (n:A&B) SET n IS C REMOVE n IS A RETURN labels(n)", "[['B', 'C']]")

    def test_errors(self):
        for query, code in ERRORS:
            with self.subTest(query[:80]):
                self.assertEqual(self.driver.execute(query).error["code"], code)

    def test_keywords_are_variable_names(self):
        self.driver.rows("CREATE ({v: 'a'})")
        for k in ("all", "and", "as", "both", "case", "distinct", "else", "filter", "finish", "for",
                  "from", "group", "in", "inf", "is", "leading", "let", "limit", "nan", "next",
                  "not", "or", "order", "return", "show", "then", "when", "where", "with"):
            self.check(f"MATCH ({k}) WITH {k} WHERE {k}.v = 'a' WITH DISTINCT {k}.v AS {k} "
                       f"RETURN {k}, trim({k}), count({k}) ORDER BY {k} LIMIT 1", "['a', 'a', 1]")
            self.check(f"UNWIND [1] AS {k} WITH {k} AS {k} RETURN {k}", "[1]")

    def test_composed_queries_agree_with_list_operations(self):
        rng = random.Random(1)
        for _ in range(300):
            values = [rng.randrange(10) for _ in range(rng.randrange(12))]
            query = f"FOR x IN {values}"
            for text, step in rng.choices(STEPS, k=4):
                query += " " + text
                values = step(values)
            self.check(query + " RETURN collect(x)", f"[{values}]")

    def test_type_predicates_agree_with_a_model(self):
        rng = random.Random(2)
        for _ in range(200):
            values = [random_value(rng) for _ in range(20)]
            text, fits = random_type(rng)
            rows = self.driver.rows(f"FOR v IN $values RETURN v IS :: {text}", {"values": values})
            self.assertEqual(rows, [[fits(value)] for value in values], (text, values))

    def test_normal_forms_agree_with_python(self):
        rng = random.Random(3)
        letters = "aA\0\u00e9\u0301\u0323\u0327\u0344\u0958\u212b\ufb01\ufdfa\u1100\u1161\uac01"
        texts = ["".join(rng.choices(letters, k=rng.randrange(6))) for _ in range(300)]
        for form in ("NFC", "NFD", "NFKC", "NFKD"):
            rows = self.driver.rows(
                f"FOR t IN $texts RETURN normalize(t, {form}), t IS {form} NORMALIZED",
                {"texts": texts})
            for text, row in zip(texts, rows, strict=True):
                normal = unicodedata.normalize(form, text)
                self.assertEqual(row, [normal, normal == text], ascii(text))


if __name__ == "__main__":
    unittest.main()
