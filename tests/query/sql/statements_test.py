# SPDX-License-Identifier: Apache-2.0
"""Each clause of a write has DuckDB's meaning, or is refused and changes nothing."""

import ctypes
import os
import unittest
from concurrent.futures import ThreadPoolExecutor

import braid
from sql_case import Rows, SqlCase


class DuckDb:
    """An in-memory database, through the C API."""

    def __init__(self) -> None:
        self.library = ctypes.CDLL(os.environ["DUCKDB_LIBRARY"])
        self.library.duckdb_value_varchar.restype = ctypes.c_char_p
        self.database, self.connection = ctypes.c_void_p(), ctypes.c_void_p()
        self.library.duckdb_open(None, ctypes.byref(self.database))
        self.library.duckdb_connect(self.database, ctypes.byref(self.connection))
        self.run("SET TimeZone = 'UTC'")

    def close(self) -> None:
        self.library.duckdb_disconnect(ctypes.byref(self.connection))
        self.library.duckdb_close(ctypes.byref(self.database))

    def run(self, text: str) -> Rows | None:
        """The first column as text, or None if the statement fails."""
        result, zero = (ctypes.c_uint64 * 6)(), ctypes.c_uint64(0)
        rows = None
        if self.library.duckdb_query(self.connection, text.encode(), result) == 0:
            rows = [(self.library.duckdb_value_varchar(result, zero, ctypes.c_uint64(i)).decode(),)
                    for i in range(self.library.duckdb_row_count(result))]
        self.library.duckdb_destroy_result(result)
        return rows


ITEM = "CREATE TABLE Item (k BIGINT PRIMARY KEY, a INTEGER, s VARCHAR, r INTEGER NOT NULL)"
FILL = "INSERT INTO Item VALUES (1, 10, 'x', 1), (2, 20, 'y', 2), (3, NULL, NULL, 3)"

# DuckDB runs these, one after another.
ROW_CHANGES = """
INSERT INTO Item (r, k) VALUES (4, 4), (5, 5)
INSERT INTO main.Item VALUES (6, DEFAULT, 7, '6')
INSERT INTO memory.main.item BY POSITION SELECT k + 10, a, s, r FROM Item ORDER BY k LIMIT 2
INSERT INTO MEMORY.Item AS i (k, r) VALUES (1, 9), (20, 9) ON CONFLICT DO NOTHING
INSERT INTO Item (k, r) VALUES (21, 1), (22, 2) ORDER BY 1 DESC LIMIT 1
INSERT INTO Item (k, a, r) VALUES (23, 2.5, true), (24, '7', 1.5::DOUBLE)
INSERT INTO Item (k, r) SELECT 25, 1 UNION ALL SELECT 26, 2
WITH Item AS (SELECT 27 AS k) INSERT INTO Item (k, r) SELECT k, 0 FROM Item
INSERT INTO Item (k, r) WITH n(k) AS (SELECT 28) SELECT k, 0 FROM n
INSERT OR IGNORE INTO Item (k, a) VALUES (1, 99)
INSERT OR IGNORE INTO Item (k, r) VALUES (30, 1), (30, NULL)
INSERT OR REPLACE INTO Item (k, a) VALUES (1, 11)
INSERT OR REPLACE INTO Item (k) VALUES (1)
INSERT OR REPLACE INTO Item (k, r) VALUES (2, 5), (2, 6), (31, 1), (31, 2)
INSERT OR REPLACE INTO Item VALUES (2, NULL, 'z', 8)
UPDATE Item SET a = r, r = coalesce(a, 0) WHERE k < 4
UPDATE memory.main.Item AS i SET (a, s) = (i.k, 'both') WHERE i.k = 4
UPDATE Item SET a = DEFAULT WHERE k = 4
UPDATE Item SET s = to_json(Item) WHERE k = 5
UPDATE Item SET a = (SELECT count(*) FROM Item o WHERE o.k < Item.k)
UPDATE Item i SET a = o.r FROM Item o, (SELECT 1 AS step) WHERE o.k = i.k + step
WITH RECURSIVE n(k) AS (SELECT 1 UNION SELECT k + 1 FROM n WHERE k < 3)
+ UPDATE Item SET s = 'n' FROM n WHERE n.k = Item.k
WITH n AS MATERIALIZED (SELECT 20 AS k), m AS NOT MATERIALIZED (FROM n)
+ DELETE FROM Item USING n, m WHERE Item.k = n.k AND n.k = m.k
WITH Item AS (SELECT 22 AS k) DELETE FROM main.Item WHERE k IN (FROM Item)
DELETE FROM ONLY Item i WHERE EXISTS (SELECT * FROM Item o WHERE o.k = i.k + 10 AND o.k < 20)
DELETE FROM Item WHERE a = NULL
TRUNCATE memory.Item
"""
TABLE_CHANGES = r"""
CREATE TABLE t (a INT, b TEXT NOT NULL DEFAULT 'b' || 1, c DECIMAL(30, 2) NULL, PRIMARY KEY (b, a))
CREATE TABLE IF NOT EXISTS t (other INT)
INSERT INTO t (a, c) VALUES (1, 12345678901234567890.01), (2, NULL)
ALTER TABLE t ADD d INT DEFAULT 4
ALTER TABLE memory.main.t ADD COLUMN IF NOT EXISTS d TEXT
INSERT INTO t VALUES (3, DEFAULT, 1, 9)
INSERT OR REPLACE INTO t (a, c) VALUES (3, 2)
ALTER TABLE t ALTER d SET NOT NULL
ALTER TABLE t ALTER d DROP NOT NULL
UPDATE t SET d = NULL, a = a + 10
ALTER TABLE t RENAME d TO D
ALTER TABLE t DROP c CASCADE
ALTER TABLE t DROP IF EXISTS c RESTRICT
ALTER TABLE t RENAME TO T
ALTER TABLE IF EXISTS missing ADD z UUID DEFAULT uuid()
CREATE OR REPLACE TABLE memory.t AS SELECT a, a, NULL AS n, [] AS l, {'m': NULL} AS s FROM t
CREATE OR REPLACE TABLE t AS FROM Item WITH NO DATA
DROP TABLE IF EXISTS missing CASCADE
CREATE OR REPLACE TABLE t (a INT USING COMPRESSION rle)
ALTER TABLE t ADD b INT USING COMPRESSION rle
CREATE OR REPLACE TABLE t (e ENUM('a', 'b'), v INT[2], j JSON[], i INTERVAL, z TIMETZ,
+ u UUID, n TIMESTAMP_NS, m TIMESTAMP_MS[], h HUGEINT, o UNION(a INT, b TEXT))
INSERT INTO t VALUES ('b', [1, NULL], ['{"a": 1}', NULL], '1 month -2 days 3 us',
+ '01:02:03+04:30', '00000000-0000-0000-0000-000000000001', '1969-12-31 23:59:59.999999999',
+ ['infinity', '1969-01-01 00:00:00.0009'], 170141183460469231731687303715884105727, 'text')
CREATE OR REPLACE TABLE t (s STRUCT(j JSON, t TEXT, d DOUBLE, b BLOB, z TIMESTAMPTZ),
+ m MAP(TEXT, TEXT[]))
INSERT INTO t VALUES ({j: '{"x":"y,z\\"}', t: 'NULL', d: 'nan', b: '\x00\x5C,'::BLOB,
+ z: '2020-01-01 00:00:00+02'}, MAP {' a=': ['b, c''\', '', NULL], '': []})
"""
# By error code. DuckDB refuses these too.
INVALID = {
    "not_found": """
        INSERT INTO other.main.Item (k, r) VALUES (9, 9)
        INSERT OR REPLACE INTO other.main.Item (k, r) VALUES (1, 9)
        UPDATE other.main.Item SET a = 0
        DELETE FROM other.main.Item
        DELETE FROM temp.main.Item
        DELETE FROM system.main.Item
        TRUNCATE other.main.Item
        CREATE TABLE other.main.made (a INT)
        CREATE OR REPLACE TABLE other.main.t AS SELECT 1
        ALTER TABLE other.main.t ADD b INT
        ALTER TABLE other.main.t RENAME TO made
        DROP TABLE other.main.t
        DROP TABLE IF EXISTS other.main.t
        CREATE TABLE made (a INT, PRIMARY KEY (b))""",
    "unsupported": """
        DELETE FROM other.Item
        DELETE FROM memory.memory.Item
        DROP TABLE other.t
        DROP VIEW t
        INSERT INTO Item (k, r) VALUES (1, 1) ON CONFLICT (k) WHERE a > 0 DO NOTHING
        CREATE TABLE made AS SELECT 1::VARIANT AS a
        CREATE TABLE made (a INTERVAL PRIMARY KEY)
        CREATE TABLE made (a DOUBLE[], PRIMARY KEY (a))
        CREATE TABLE made (a INT DEFAULT (SELECT 1))
        ALTER TABLE t SET SORTED BY (a)
        ALTER TABLE t SET PARTITIONED BY (a)""",
    "type_error": """
        WITH Item AS (SELECT 1 AS k) DELETE FROM Item WHERE k = 1
        WITH item AS (SELECT 1 AS k) UPDATE Item SET a = 0
        UPDATE Item SET a = row_number() OVER ()
        UPDATE Item SET a = max(r)
        UPDATE Item SET a = unnest([1, 2])
        UPDATE Item SET a = COLUMNS('k')
        UPDATE Item SET a = 1, a = 2
        DELETE FROM Item WHERE COLUMNS('k|r') > 0
        DELETE FROM Item USING Item AT (VERSION => 1)
        INSERT INTO Item (k, r) SELECT 9
        CREATE TABLE made (a INT DEFAULT sum(1))
        CREATE TABLE made (a INT DEFAULT unnest([1, 2]))""",
    "parse_error": """
        DELETE FROM Item AT (VERSION => 1)
        DELETE FROM Item TABLESAMPLE 1 ROWS
        DELETE FROM Item AS i(a, k) WHERE k = 10
        UPDATE Item SET a = 0 LIMIT 1
        ALTER TABLE t ADD b INT NOT NULL""",
}
# DuckDB runs each of these.
NOT_TRANSLATED = """
INSERT INTO t DEFAULT VALUES
INSERT INTO Item BY NAME SELECT 9 AS r, 8 AS k
INSERT INTO t VALUES (1) RETURNING a
INSERT INTO Item (k, r) VALUES (1, 9) ON CONFLICT (k) DO NOTHING
INSERT INTO Item (k, r) VALUES (1, 9) ON CONFLICT DO UPDATE SET r = excluded.r WHERE a > 0
UPDATE Item SET a = 0 RETURNING *
DELETE FROM Item RETURNING k
MERGE INTO Item USING (SELECT 1 AS k) USING (k) WHEN MATCHED THEN DELETE
MERGE INTO t USING (SELECT 2 AS a) USING (a) WHEN NOT MATCHED THEN INSERT
EXPLAIN ANALYZE DELETE FROM Item
CREATE TEMP TABLE made (a INT)
CREATE TABLE made (b) AS SELECT 1
CREATE TABLE made (a INT UNIQUE)
CREATE TABLE made (a INT CHECK (a > 0))
CREATE TABLE made (a BIGINT REFERENCES Item (k))
CREATE TABLE made (a INT, b INT AS (a + 1))
CREATE TABLE made (a TEXT COLLATE NOCASE)
CREATE TABLE made AS SELECT 'a' COLLATE NOCASE AS a
CREATE TABLE made AS SELECT 5::UNION(a INT, b TEXT) AS a
CREATE VIEW made AS SELECT 1
CREATE INDEX made ON t (a)
CREATE SEQUENCE made
CREATE SCHEMA made
CREATE TYPE made AS ENUM ('a')
CREATE MACRO made() AS 1
ALTER TABLE t ADD b TEXT COLLATE NOCASE
ALTER TABLE t ALTER a TYPE TEXT
ALTER TABLE t ALTER a SET DEFAULT 1
ALTER TABLE t ADD PRIMARY KEY (a)
COMMENT ON TABLE t IS 'text'
COMMENT ON COLUMN t.a IS 'text'
ATTACH ':memory:' AS made
USE memory
PREPARE made AS DELETE FROM Item
"""


def lines(text: str) -> list[str]:
    """A line that starts with + continues the statement."""
    return [line.strip() for line in text.replace("\n+", "").strip().splitlines()]


class AgainstDuckDb(SqlCase):
    def start(self, is_of_graph: bool = True) -> None:
        self.oracle = DuckDb()
        self.addCleanup(self.oracle.close)
        if is_of_graph:
            self.create("node Item { k: I64 @key, a: I32?, s: String?, r: I32 }")
            self.oracle.run(ITEM)
        else:
            self.create()
            self.run_both(ITEM)
        self.run_both(FILL)

    def run_both(self, text: str) -> None:
        self.assertIsNotNone(self.oracle.run(text), text)
        self.write(text)

    def compare(self, table: str, after: str) -> None:
        for text in (f"SELECT to_json(whole)::TEXT FROM {table} whole ORDER BY 1",
                     f"SELECT column_name || ' ' || column_type FROM (DESCRIBE {table})"):
            self.assertEqual(self.rows(text), self.oracle.run(text), after)

    def change_rows(self) -> None:
        for text in lines(ROW_CHANGES):
            self.run_both(text)
            self.compare("Item", text)

    def test_rows_of_a_graph_table(self) -> None:
        self.start()
        self.change_rows()

    def test_rows_of_a_user_table(self) -> None:
        self.start(is_of_graph=False)
        self.change_rows()

    def test_definitions_of_user_tables(self) -> None:
        self.start()
        for text in lines(TABLE_CHANGES):
            self.run_both(text)
            self.compare("t", text)

    def test_refusals_change_nothing(self) -> None:
        self.start()
        self.run_both("CREATE TABLE t AS SELECT 1 AS a")
        for code, texts in INVALID.items():
            for text in lines(texts):
                self.assertIsNone(self.oracle.run(text), text)
                self.fails(code, text)
        for text in lines(NOT_TRANSLATED):
            self.assertIsNotNone(self.oracle.run(f"BEGIN; {text}; ROLLBACK"), text)
            self.fails("unsupported", text)
        self.compare("Item", "refusals")
        self.compare("t", "refusals")
        self.assertEqual(self.rows("SHOW TABLES"), [("Item",), ("t",)])

    def test_each_row_gets_its_own_volatile_default(self) -> None:
        self.start()
        self.run_both("CREATE TABLE t AS FROM Item")
        self.run_both("ALTER TABLE t ADD u UUID DEFAULT uuid()")
        self.run_both("ALTER TABLE t ADD n TIMESTAMP DEFAULT current_timestamp")
        text = "SELECT [count(DISTINCT u), count(DISTINCT n), sum(r)]::TEXT FROM t"
        self.assertEqual(self.rows(text), self.oracle.run(text))


class BeyondDuckDb(SqlCase):
    def test_no_row_conflicts_in_a_table_without_a_key(self) -> None:
        self.create()
        self.write("CREATE TABLE t (a INT)")
        self.write("INSERT OR IGNORE INTO t VALUES (1), (1)")
        self.write("INSERT OR REPLACE INTO t VALUES (1)")
        self.write("INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING")
        self.assertEqual(self.rows("FROM t"), [(1,)] * 4)

    def test_a_key_can_be_nested_and_can_repeat_a_column(self) -> None:
        self.create()
        self.write("CREATE TABLE t (l TEXT[], s STRUCT(a INT), PRIMARY KEY (l, s, L))")
        self.write("INSERT INTO t VALUES (['a'], {a: 1}), (['a'], {a: 2}), (['b'], {a: 1})")
        self.fails("key_conflict", "INSERT INTO t VALUES (['a'], {a: 2})")
        self.assertEqual(self.rows("SELECT count(*) FROM t WHERE l = ['a']"), [(2,)])


class InsertOrReplace(SqlCase):
    def test_an_edge_keeps_its_ends_and_other_columns(self) -> None:
        for key in ("", "@key(name)"):
            self.create("node Town { name: String @key }"
                        f"edge Road: Town -> Town {{ name: String, km: I32, lanes: I32? {key} }}")
            self.write("INSERT INTO Town VALUES ('a'), ('b')")
            self.write("INSERT INTO Road VALUES ('a', 'b', 'r', 5, 2)")
            replace = "INSERT OR REPLACE INTO Road "
            self.write(replace + "(id, name, src, dst, km) SELECT id, name, src, dst, 8 FROM Road")
            self.write(replace + "(id, name, km) SELECT id, name, km + 1 FROM Road")
            for ends in ("dst, src", "NULL, dst"):
                self.fails("key_conflict",
                           replace + f"(id, name, src, dst) SELECT id, name, {ends} FROM Road")
            self.write("INSERT OR IGNORE INTO Road (id, name, src, dst, km)"
                       " SELECT id, name, dst, src, 0 FROM Road")
            self.assertEqual(self.cypher("MATCH (a)-[r]->(b) RETURN a.name, b.name, r.km, r.lanes"),
                             [("a", "b", 9, 2)])

    def test_any_spelling_of_a_key_names_the_same_edge(self) -> None:
        self.create("node N { k: F64 @key } edge E: N -> N { w: I32 @key(@src, @dst) }")
        self.write("INSERT INTO N VALUES (1)")
        self.write("INSERT INTO E VALUES ('1.0', '1', 1)")
        self.fails("key_conflict", "INSERT INTO E VALUES ('1.00', '1e0', 2)")
        self.write("INSERT OR IGNORE INTO E VALUES ('1.00', '1e0', 3)")
        self.assertEqual(self.rows("SELECT w FROM E"), [(1,)])

    def test_a_schemaless_row_keeps_its_other_columns(self) -> None:
        self.create()
        self.graph.mutate("CREATE (:A {n: 1})-[:R {n: 2}]->(:A {n: 3})")
        self.write("""INSERT OR REPLACE INTO nodes (id, properties)
                      SELECT src, '{"n": 4}' FROM edges""")
        self.write("INSERT OR REPLACE INTO nodes (id, labels) SELECT dst, ['B'] FROM edges")
        self.write("""INSERT OR REPLACE INTO edges (id, properties)
                      SELECT id, '{"n": 5}' FROM edges""")
        self.assertEqual(self.cypher("MATCH (a:A)-[r:R]->(b:B) RETURN a.n, r.n, b.n"), [(4, 5, 3)])

    def test_the_table_of_a_label_is_read_only(self) -> None:
        self.create()
        self.graph.mutate("CREATE (:A {n: 1})-[:R]->(:A)")
        for text, advice in (("UPDATE a SET n = 2", "(?s)read-only.*the table nodes"),
                             ("INSERT INTO A (n) VALUES (2)", "(?s)read-only.*the table nodes"),
                             ("DELETE FROM R", "(?s)read-only.*the table edges"),
                             ("DELETE FROM B", "there is no table B")):
            with self.subTest(text), self.assertRaisesRegex(braid.NotFoundError, advice):
                self.write(text)

    def test_a_plain_insert_of_an_existing_id_conflicts(self) -> None:
        self.create()
        self.graph.mutate("CREATE (:A)-[:R]->(:A)")
        with self.assertRaises(braid.KeyConflictError):
            self.write("INSERT INTO edges (id, src, dst, type) SELECT id, src, dst, 'S' FROM edges")


class Concurrent(SqlCase):
    def setUp(self) -> None:
        self.create("node N { k: I64 @key  x: I64 }")
        self.write("INSERT INTO N VALUES (1, 0)")

    def in_threads(self, statements: list[str]) -> None:
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(self.write, statements))

    def test_every_increment_commits(self) -> None:
        self.in_threads(["UPDATE N SET x = x + 1"] * 20)
        self.assertEqual(self.rows("SELECT x FROM N"), [(20,)])

    def test_increments_that_read_a_busy_user_table_commit(self) -> None:
        self.write("CREATE TABLE t AS SELECT 2 AS step, 0 AS n")
        self.in_threads(["UPDATE N SET x = x + step FROM t", "UPDATE t SET n = n + 1"] * 10)
        self.assertEqual(self.rows("SELECT x, n FROM N, t"), [(20, 10)])


if __name__ == "__main__":
    unittest.main()
