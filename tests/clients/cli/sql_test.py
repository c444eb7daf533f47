# SPDX-License-Identifier: Apache-2.0
"""SQL on graph tables and user tables. Expected rows come from SQLite or are derived by hand."""

import json
import sqlite3
import unittest

from graph_case import GraphCase
from tiers import extended


class SqlCase(GraphCase):
    def rows(self, text, *more):
        result = self.json("query --lang sql -e", text, *more)
        return [tuple(row.values()) for row in result["rows"]]

    def write(self, text, *more):
        return self.json("mutate --lang sql -e", text, *more)

    def script(self, text):
        self.braid("mutate --lang sql -e", text)

    def fails(self, code, text, *more):
        return self.refused(code, "mutate --lang sql -e", text, *more)


class AgainstSqlite(SqlCase):
    SCHEMA = """node Item { k: I64 @key  n: I32?  colour: String?  price: F64  ok: Bool
                            code: String @index }
                edge Link: Item -> Item { w: I32? }"""
    QUERIES = (
        "SELECT count(*) FROM Item",
        "SELECT colour, count(n), sum(price) FROM Item WHERE ok AND k > 40 GROUP BY colour",
        "SELECT * FROM Item WHERE k IN (-3, 5, 7, 99999)",
        "SELECT k, code FROM Item WHERE n >= 49 OR code = 'c8'",
        "SELECT k FROM Item WHERE n > 60",
        "SELECT k FROM Item WHERE code BETWEEN 'c10' AND 'c101'",
        "SELECT dst, w FROM Link WHERE src = 4",
        "SELECT b.colour, sum(w) FROM Link JOIN Item b ON dst = b.k GROUP BY 1",
        "SELECT k, sum(n) OVER (PARTITION BY colour ORDER BY k) FROM Item WHERE k < 20",
        "WITH RECURSIVE r(k) AS (SELECT CAST(2 AS BIGINT) UNION SELECT dst FROM Link, r"
        " WHERE src = k) SELECT k FROM r",
    )
    CHANGES = """
        UPDATE Item SET n = n + 100, code = 'c100x' WHERE k BETWEEN 5 AND 8;
        DELETE FROM Item WHERE k > 8000 AND k % 50 = 0;
        INSERT INTO Item SELECT k + 20000, n, 'it''s; new', price, ok, code FROM Item WHERE k < 3;
        INSERT INTO Link VALUES (4, 20001, NULL), (-3, 4, 2); -- a comment; with a semicolon
        WITH gone(k) AS (SELECT 12) DELETE FROM Link WHERE dst IN (SELECT k FROM gone);
        CREATE TABLE rate (colour TEXT PRIMARY KEY, factor INT NOT NULL DEFAULT 3);
        INSERT INTO rate (colour) VALUES ('r'), ('g');
        UPDATE Item SET price = price * factor FROM rate WHERE rate.colour = Item.colour AND k < 99;
    """

    def test_queries_before_and_after_changes(self):
        items = [{"k": k, "n": k % 50 if k % 9 else None, "colour": ("r", "g", "b", None)[k % 4],
                  "price": k % 8 / 4, "ok": k % 3 == 0, "code": f"c{k}"} for k in range(-5, 8400)]
        links = [(k, k * 3, k % 5) for k in range(-1, 300)]
        self.create(self.SCHEMA, [{"type": "Item", "data": item} for item in items] + [
            {"edge": "Link", "from": str(a), "to": str(b), "data": {"w": w}} for a, b, w in links])
        self.braid("optimize")
        oracle = sqlite3.connect(":memory:")
        oracle.executescript("CREATE TABLE Item(k, n, colour, price, ok, code);"
                             "CREATE TABLE Link(src, dst, w)")
        oracle.executemany("INSERT INTO Item VALUES (:k, :n, :colour, :price, :ok, :code)", items)
        oracle.executemany("INSERT INTO Link VALUES (?, ?, ?)", links)
        for changes in ("SELECT 1", self.CHANGES):
            oracle.executescript(changes)
            self.script(changes)
            results = self.braid("query --lang sql --json -e", ";".join(self.QUERIES)).splitlines()
            for text, result in zip(self.QUERIES, results, strict=True):
                self.assertCountEqual([tuple(row.values()) for row in json.loads(result)["rows"]],
                                      oracle.execute(text).fetchall(), text)
        for text, access in {"Item WHERE k = $k": "key", "Item WHERE code = 'c1'": "index",
                             "Link WHERE dst = 3": "adjacency"}.items():
            plan = self.rows(f"SELECT * FROM {text}", "--profile", "--params", '{"k": 1}')
            self.assertIn(f"Access: {access}", str(plan))


class GraphTables(SqlCase):
    def test_writes_are_commits_on_a_branch(self):
        self.create(branches=["b"])
        insert = ("INSERT INTO Person (name, age) VALUES ($name, 7)", "--branch=b", "--key=k",
                  '--params={"name": "Dan"}')
        first = self.write(*insert)
        self.assertEqual(self.write(*insert), first | {"replayed": True})
        self.assertEqual(self.rows("SELECT min(age) FROM person", "--branch=b"), [(7,)])
        self.script("INSERT OR IGNORE INTO Person (name, age) VALUES ('Alice', 1);"
                    "INSERT OR REPLACE INTO Person (name, age) VALUES ('Bob', 2);"
                    "DELETE FROM Person WHERE age IS NULL")
        self.assertEqual(self.rows("SELECT sum(age), (SELECT count(*) FROM Knows) FROM Person"),
                         [(32, 0)])

    def test_errors(self):
        self.create()
        for code, text in [("key_conflict", "INSERT INTO Person (name) VALUES ('Bob')"),
                           ("constraint_violation", "INSERT INTO Knows VALUES ('Bob', 'No', 1)"),
                           ("type_error", "INSERT INTO Person VALUES ('Eve')"),
                           ("type_error", "UPDATE Person SET age = name"),
                           ("bad_request", "SELECT $missing"),
                           ("parse_error", "SELEC 1"),
                           ("unsupported", "DROP TABLE Person")]:
            with self.subTest(text):
                self.fails(code, text)
        self.refused("bad_request", "query --lang sql -e", "DELETE FROM Person")
        self.assertIn(b"2:3", self.start("query --lang sql -e", "SELECT\n  x FROM Person").stderr)

    def test_types_survive_a_round_trip(self):
        self.create(
            "node T { d: Date t: DateTime u: U64 l: [String] v: Vector(2) j: Json b: Blob }", [])
        self.write("""INSERT INTO T VALUES ('1969-12-31', '2024-03-05 01:02:03.004',
                      18446744073709551615, ['a'], [1, 0.5], '{"a": [1.5]}', 'hi')""")
        for _ in range(2):
            self.assertEqual(self.rows("SELECT d, t, u, l, v, j, decode(b) FROM T"), [
                ("1969-12-31", "2024-03-05T01:02:03.004Z", 2**64 - 1, ["a"], [1, 0.5],
                 {"a": [1.5]}, "hi")])
            self.braid("optimize")

    def test_schemaless_graph_in_the_shell(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.braid("shell", data="""CREATE (:A {n: 1});\n.lang sql
            INSERT INTO nodes VALUES (['C', 'B'],\n '{"n": 2, "x": null}');
            INSERT INTO edges (src, dst, type) SELECT a.id, b.id, 'R' FROM nodes a, nodes b
            WHERE 'A' IN a.labels AND (b.properties->>'n') = '2';\n""")
        self.assertEqual(self.json("query -e", "MATCH (:A)-[:R]->(b:B:C) RETURN b.n AS n")["rows"],
                         [{"n": 2}])

    @extended
    def test_files_settings_and_limits(self):
        self.create()
        own = self.folder / "own.csv"
        own.write_text("a\n1\n")
        for text in (f"FROM read_csv('{own}')", f"COPY Person TO '{own}'", "LOAD json",
                     "SET threads = 1", "FROM pg_settings", "SELECT current_setting('threads')",
                     "FROM query('SELECT 1')", "EXPLAIN ANALYZE CREATE TABLE t (a INT)"):
            with self.subTest(text):
                self.fails("unsupported", text)
        self.fails("resource_limit", "SELECT length(repeat('x', 600000000))", "--memory=64M")
        self.fails("deadline_exceeded", "SELECT max(hash(range)) FROM range(1000000000000)",
                   "--timeout=0.3")
        self.assertEqual(self.rows("SELECT repeat('x', 5000000)"), [("x" * 5000000,)])


class UserTables(SqlCase):
    def test_definitions_and_constraints(self):
        self.create()
        self.script("""CREATE TABLE t (id INT PRIMARY KEY, old TEXT, d DECIMAL(30, 2) NOT NULL);
            INSERT INTO t VALUES (1, 'a', 12345678901234567890.01), (2, 'b', 2);
            UPDATE t SET id = id + 1; ALTER TABLE t DROP old; ALTER TABLE t ADD c INT DEFAULT 9;
            ALTER TABLE t RENAME c TO e; ALTER TABLE t RENAME TO u; DELETE FROM u WHERE id = 3""")
        self.fails("key_conflict", "INSERT INTO u VALUES (5, 1, 1), (2, 1, 1)")
        self.fails("constraint_violation", "UPDATE u SET d = NULL")
        self.fails("already_exists", "CREATE TABLE person (a INT)")
        self.assertEqual(self.rows("SELECT id, d::TEXT, e FROM u"),
                         [(2, "12345678901234567890.01", 9)])
        self.assertEqual([row[0] for row in self.rows("DESCRIBE u")], ["id", "d", "e"])
        self.script("DROP TABLE u; DROP TABLE IF EXISTS u; CREATE TABLE u (a INT)")
        self.assertEqual(self.rows("FROM u"), [])
        self.assertEqual(self.rows("SELECT column_name FROM information_schema.columns"
                                   " WHERE table_name = 'u'"), [("a",)])
        self.braid("verify")

    def test_retries_and_other_actors(self):
        self.create()
        create = ("CREATE TABLE diary AS SELECT name /* remark */ FROM Person", "--key=k",
                  "--as=ann")
        first = self.write(*create)
        self.assertEqual(first["rows"], [{"rows": 3}])
        self.assertEqual(self.write(*create), first | {"replayed": True})
        self.assertEqual(len(self.rows("FROM diary", "--as=ann")), 3)
        self.assertEqual(self.rows("SHOW TABLES", "--as=bob"), [("Knows",), ("Person",)])
        self.fails("not_found", "DELETE FROM diary", "--as=bob")
        for shown in (self.braid("show --json", first["commit"]),
                      self.braid("outbox claim --consumer c --domain sql --json")):
            self.assertIn("sql-catalog/", shown)
            self.assertNotRegex(shown, "diary|entries|secret")
        for path in self.graph.rglob("*"):
            self.assertFalse(path.is_file() and b"remark" in path.read_bytes(), path)


if __name__ == "__main__":
    unittest.main()
