# SPDX-License-Identifier: Apache-2.0
"""Cypher that the TCK archive does not cover. Each entry is a statement and its rows, in order and
in the notation of the TCK."""

import unittest

from driver import Driver
from values import canonical, parse

SCHEMA = """
interface Named { name: String }
node Person implements Named { age: I64? }
node City implements Named { }
edge Knows: Person -> Person { w: I64? }
edge LivesIn: Person -> City
"""

GRAPH = """
CREATE (a:Person {name: 'a', age: 30}), (b:Person {name: 'b', age: 20}),
       (c:Person {name: 'c', age: 20}), (d:Person {name: 'd'}), (x:City {name: 'x'}),
       (a)-[:Knows {w: 1}]->(b)-[:Knows {w: 1}]->(c)-[:Knows {w: 1}]->(d),
       (a)-[:Knows {w: 9}]->(d), (a)-[:LivesIn]->(x)
"""
A_TO_D = "MATCH p = shortestPath(({name: 'a'})-[r*]->({name: 'd'})) "

EXPRESSIONS = [
    ("\ufeffreturn /* a */ 1 != 2 // b\r\n;\r\n", "[true]"),
    ("RETURN 0o17, -0o0, 017, -0o1000000000000000000000", "[15, 0, 15, -9223372036854775808]"),
    (r"RETURN '\uD83D\uDE00' = '\U0001F600', '7' =~ '\d', 1e-999", "[true, true, 0.0]"),
    ("WITH 1 AS größe, 2 AS `a``b`, 3 AS order RETURN größe + `a``b` + order", "[6]"),
    ("WITH 1 AS x RETURN [x IN [1], 2], [x IN [5]], (x)-(x), (x)<-1", "[[true, 2], [5], 0, false]"),
    ("RETURN [1] = 'a', [1] = [1, null], [1, 2] = [null, 2], [[1], [2]] = [[null], [3]]",
     "[false, false, null, false]"),
    ("RETURN 1 < 1 + 1 = 4 / 2 <> 3, 3 > 2 > 2, 1 < 2 < null", "[true, false, null]"),
    ("RETURN reduce(s = 0, x IN [1, 2, 3] | s * 10 + x), reduce(s = 0, x IN null | s)",
     "[123, null]"),
    ("WITH {a: 1, b: 2} AS m, 3 AS c, null AS n RETURN m {.*, a: 0, c}, m {.z} AS z, n {.a}",
     "[{a: 0, b: 2, c: 3}, {z: null}, null]"),
    ("RETURN date('1980-12-24') < date('1984-10-11'), time('10:00+01:00') < time('09:35Z'), "
     "localtime('10:00') >= localtime('10:00'), duration('P1D') = duration('PT24H'), "
     "datetime('2000-01-01T03:00+05:00') < datetime('2000-01-01T00:00Z'), "
     "duration('PT70S') = duration('PT1M10S'), duration('P1D') = date('2000-01-01')",
     "[true, true, true, false, true, true, false]"),
    ("RETURN [x IN [null, -1, 2, 3, 9] | CASE x WHEN IS NULL THEN 'n' "
     "WHEN CASE 0 WHEN 0 THEN 2 END, -1 THEN 's' WHEN > 5 THEN 'l' END]",
     "[['n', 's', 's', null, 'l']]"),
    ("RETURN 1 AS a, 2 AS b UNION ALL RETURN 2 AS b, 1 AS a", "[1, 2], [1, 2]"),
    ("WITH 1 AS a, 2 AS b WITH a AS b, b AS a RETURN a, b", "[2, 1]"),
    ("UNWIND [1, 2] AS x WITH DISTINCT x + 1 AS x WHERE x + 1 = 3 RETURN x", "[2]"),
    ("UNWIND [1, 1, 2] AS x RETURN x, [x IN collect(x * 5) | x + 1]", "[1, [6, 6]], [2, [11]]"),
    ("UNWIND [1, 2] AS x CALL (x) { UNWIND [5, 6] AS y WITH sum(y) AS s RETURN s + x AS z } "
     "RETURN z", "[12], [13]"),
    ("UNWIND [1, 2] AS x CALL { WITH x RETURN x AS y UNION RETURN 1 AS y } RETURN x, y",
     "[1, 1], [2, 2], [2, 1]"),
    ("UNWIND [1, 2] AS x OPTIONAL CALL (*) { WITH * WHERE x = 2 RETURN x AS y } RETURN x, y",
     "[1, null], [2, 2]"),
    ("UNWIND [['a', 'b'], 'a', 'c', null] AS v RETURN any(x IN v WHERE x = 'a'), [x IN v | x], "
     "reduce(n = 0, x IN v | n + 1), 'a' IN v",
     "[true, ['a', 'b'], 2, true], [true, ['a'], 1, true], [false, ['c'], 1, false], "
     "[null, null, null, null]"),
    ("RETURN toString(time('08:40Z')), 'at ' + localtime('08:40'), "
     "toString(localtime('08:40:01')), "
     "toString(datetime('2024-03-05T08:40+01:00')), toString(date('2024-03-05'))",
     "['08:40:00Z', 'at 08:40:00', '08:40:01', '2024-03-05T08:40:00+01:00', '2024-03-05']"),
    ("RETURN 'a' =~ '[a-z&&[^b]]', 'b' =~ '[a-z&&[^b]]'", "[true, false]"),
    ("RETURN 1" + " + 1" * 199, "[200]"),
    ("RETURN " + "COUNT { RETURN 1 AS x UNION ALL RETURN " * 24 + "1" + " AS x }" * 24, "[2]"),
]

READS = [
    ("MATCH p = (:City) RETURN length(p), size(nodes(p))", "[0, 1]"),
    ("MATCH p = (:City)<--()-[*0..2 {w: 1}]->() RETURN [n IN nodes(p) | n.name] ORDER BY length(p)",
     "[['x', 'a']], [['x', 'a', 'b']], [['x', 'a', 'b', 'c']]"),
    ("MATCH p = ()-[*3]->({name: 'd'}) RETURN [n IN nodes(p) | n.name]", "[['a', 'b', 'c', 'd']]"),
    ("MATCH p = (n)<-->()<-->(n) RETURN p", ""),
    ("MATCH (x:City) OPTIONAL MATCH p = (x)-->(y) RETURN p, y:Person", "[null, null]"),
    (A_TO_D + "RETURN length(p)", "[1]"),
    (A_TO_D + "WHERE all(e IN relationships(p) WHERE e.w = 1) RETURN length(p)", "[3]"),
    (A_TO_D + "WHERE NOT any(e IN r WHERE e.w = 9) AND length(p) <= 3 RETURN size(r)", "[3]"),
    (A_TO_D + "WHERE none(e IN r WHERE e.w = 9) AND length(p) < 3 RETURN p", ""),
    ("MATCH p = allShortestPaths(({name: 'a'})-[*]-({name: 'c'})) "
     "RETURN nodes(p)[1].name AS via ORDER BY via", "['b'], ['d']"),
    ("UNWIND ['a', 'b', 'd'] AS avoided MATCH p = shortestPath(({name: 'a'})-[*]-({name: 'c'})) "
     "WHERE none(n IN nodes(p) WHERE n.name = avoided) RETURN nodes(p)[1].name", "['d'], ['b']"),
    ("MATCH (x:City), (c {name: 'c'}) RETURN length(shortestPath((x)-[*]-(c))), "
     "shortestPath((x)-[*]->(c)), size(allShortestPaths((x)-[*]-(c)))", "[3, null, 2]"),
    ("MATCH (a {name: 'a'})-[:Knows* {w: a.age - 29}]->(n) RETURN count(n)", "[3]"),
    ("MATCH (n WHERE n.age = 30)-[r:Knows* WHERE r.w > 1]->(m) RETURN m.name", "['d']"),
    ("RETURN COUNT { (:Person|City) }, COUNT { (:!Person&%) }, COUNT { ()-[:!Knows*]->() }",
     "[5, 1, 1]"),
    ("MATCH (a {name: 'a'}) RETURN [(a)-[r]->(n) WHERE n:City | [r:LivesIn, r:Knows, n.name]]",
     "[[[true, false, 'x']]]"),
    ("MATCH (n) WHERE exists(n.age) XOR (n)<--() RETURN n.name ORDER BY n.name",
     "['a'], ['d'], ['x']"),
    ("MATCH (a {name: 'a'}) RETURN COLLECT { MATCH (a)-[:Knows]->(n) RETURN n.age ORDER BY n.age }",
     "[[20, null]]"),
    ("MATCH (n:Person) CALL { WITH n MATCH (n)-->(m) RETURN m ORDER BY m.name DESC LIMIT 1 } "
     "RETURN m.name ORDER BY n.name", "['x'], ['c'], ['d']"),
    ("MATCH (n:Person) CALL (n) { MATCH (n)-->() RETURN count(*) AS k } RETURN k ORDER BY n.name",
     "[3], [1], [1], [0]"),
    ("MATCH (n:Person) RETURN n.age, {k: n.age + count(*)} ORDER BY count(*) DESC, n.age",
     "[20, {k: 22}], [30, {k: 31}], [null, {k: null}]"),
    ("MATCH (n {name: 'a'})-->(m) RETURN n {.name, degree: count(m)}", "[{name: 'a', degree: 3}]"),
    ("MATCH p = ({name: 'a'})-[*]->({name: 'd'}) RETURN count(p), avg(length(p))", "[2, 2.0]"),
    ("MATCH (n:Person) WITH DISTINCT n.age AS age WHERE n.age < 25 RETURN *", "[20]"),
    ("MATCH (n:Person) OPTIONAL MATCH (n)-[r]->() WITH n WHERE r IS NULL RETURN n.name", "['d']"),
    ("MATCH ()-[r:LivesIn]->() WITH r AS s MATCH ()-[s]->(x) RETURN x.name", "['x']"),
    ("MATCH (x:City) WITH id(x) AS i, elementId(x) AS e MATCH (n:City), (m) "
     "WHERE id(n) = i AND elementId(m) = e RETURN n.name, m.name", "['x', 'x']"),
    ("MATCH (n) WHERE EXISTS { MATCH (n)-->() RETURN * } RETURN count(*)", "[3]"),
    ("MATCH (b {name: 'b'}) RETURN COUNT { (b)-->*() }, COUNT { (b)-[:Knows]->+() }, "
     "COUNT { (b)-->{2}() }, COUNT { (b)-->{,1}() }", "[3, 2, 1, 2]"),
    ("MATCH (n:Person) WHERE n.age > 0 RETURN n.name AS n, n.age AS age ORDER BY n.age, n DESC",
     "['c', 20], ['b', 20], ['a', 30]"),
    ("MATCH (n:Person)-->() RETURN n.name AS n, count(*) AS k ORDER BY n.name DESC",
     "['c', 1], ['b', 1], ['a', 3]"),
    ("MATCH (n:Person) WITH n.name AS n, n.age AS age ORDER BY -n.age, toUpper(n.name) "
     "WHERE n.age > 0 RETURN n", "['a'], ['b'], ['c']"),
    ("CALL db.labels() YIELD label WHERE label <> 'Named'", "['City'], ['Person']"),
    ("CALL db.relationshipTypes", "['Knows'], ['LivesIn']"),
    ("CALL db.propertyKeys() YIELD propertyKey AS k RETURN collect(k)", "[['age', 'name', 'w']]"),
]

WRITES = [
    ("MATCH (n {name: 'a'}) SET n['na' + 'me'] = 'z' REMOVE n['age'] RETURN properties(n)",
     "[{name: 'z'}]"),
    ("MATCH (n {name: 'a'}) FOREACH (k IN [1, 2] | SET n.age = n.age * 10 SET n.age = n.age + k) "
     "RETURN n.age", "[3012]"),
    ("FOREACH (s IN ['', 'y'] | FOREACH (t IN ['x', 'x'] | MERGE (:City {name: s + t}))) "
     "MATCH (n:City) RETURN n.name ORDER BY n.name", "['x'], ['yx']"),
    ("UNWIND [1, 2] AS k CALL { MATCH (n {name: 'a'}) SET n.age = n.age + 1 RETURN n.age AS age } "
     "RETURN age", "[31], [32]"),
    ("MATCH (n:Person) CALL (n) { DETACH DELETE n } RETURN count(*), COUNT { () }", "[4, 1]"),
    ("UNWIND ['y', 'z'] AS s CREATE (:City {name: s}) "
     "CREATE (n:Person {name: s, age: COUNT { (:City) }}) RETURN n.age", "[3], [3]"),
    ("MATCH (a {name: 'a'}), (n {age: 20}) MERGE p = (n)-[r:Knows]-(a) "
     "ON MATCH SET r += {w: 5} ON CREATE SET r = {w: length(p)} "
     "RETURN r.w, startNode(r).name ORDER BY n.name", "[5, 'a'], [1, 'c']"),
    ("MATCH (a)-[r {w: 9}]->(d) MERGE (a)-[s:Knows]->(d) ON MATCH SET s.w = null RETURN keys(r)",
     "[[]]"),
]

SCHEMALESS = [
    ("MATCH p = (:City)<--()-[{w: 9}]->() RETURN p",
     "[<(:City {name: 'x'})<-[:LivesIn]-(:Person {name: 'a', age: 30})"
     "-[:Knows {w: 9}]->(:Person {name: 'd'})>]"),
    ("MATCH (a)-->(x:City) MERGE (a)-[r:LivesIn]->(x) ON MATCH SET r = x RETURN r",
     "[[:LivesIn {name: 'x'}]]"),
    ("MATCH (n:Missing) RETURN n.missing", ""),
    ("CREATE INDEX FOR (n:Person) ON (n.name)", ""),
    ("CREATE (n0) " + "".join(f"CREATE (n{i})-[:Next]->(n{i + 1}) " for i in range(500))
     + "RETURN COUNT { ()-[:Next]->() }", "[500]"),
    ("".join(f"MERGE (:K {{k: {i % 7}}}) " for i in range(500)) + "RETURN COUNT { (:K) }", "[7]"),
]

TYPED = [
    ("MATCH (n:Named)-[r:LIVES_IN]-() RETURN n.age, type(r) ORDER BY n.name",
     "[30, 'LivesIn'], [null, 'LivesIn']"),
    ("CALL db.labels()", "['City'], ['Named'], ['Person']"),
]


class Language(unittest.TestCase):
    def setUp(self):
        self.driver = Driver()
        self.addCleanup(self.driver.close)

    def check(self, cases, schema="schemaless"):
        for query, expected in cases:
            with self.subTest(query[:200]):
                self.driver.open(schema)
                self.driver.rows(GRAPH)
                rows = self.driver.rows(query)
                self.assertEqual(canonical(rows), canonical(parse(f"[{expected}]")))

    def test_expressions(self):
        self.check(EXPRESSIONS)

    def test_schemaless_graph(self):
        self.check(READS + WRITES + SCHEMALESS)

    def test_typed_graph(self):
        self.check(READS + WRITES + TYPED, SCHEMA)


if __name__ == "__main__":
    unittest.main()
