# SPDX-License-Identifier: Apache-2.0
"""Loads databases that Python's sqlite3 wrote."""

import gzip
import sqlite3
import subprocess
import unittest

from graph_case import lines_of
from table_set_case import TableSetCase

SOCIAL = """
CREATE TABLE knows(src, dst, since);
CREATE TABLE people(name TEXT PRIMARY KEY, age INT) WITHOUT ROWID;
INSERT INTO people VALUES ('Ann', 30), ('Zoë😀', NULL);
INSERT INTO knows VALUES ('Ann', 'Zoë😀', 2001);
"""


class Sqlite(TableSetCase):
    def write(self, script, name="a.db"):
        database = sqlite3.connect(self.folder / name, isolation_level=None)
        self.addCleanup(database.close)
        database.create_collation("own", lambda a, b: (a < b) - (a > b))
        database.executescript("PRAGMA synchronous = OFF;" + script)
        return database

    def assert_social(self):
        self.assertEqual(self.people(), {"Ann": {"age": 30}, "Zoë😀": {}})
        self.assertEqual(self.edges(), [("Ann", "Zoë😀")])

    def test_content_is_recognised_in_any_wrapping(self):
        self.write("PRAGMA encoding = 'UTF-16be';" + SOCIAL, "what?#%41.csv")
        data = (self.folder / "what?#%41.csv").read_bytes()
        (self.folder / "a.gz").write_bytes(gzip.compress(data))
        for name in ("what?#%41.csv", "a.gz", "-"):
            self.create(rows=())
            subprocess.run(self.command_line("load --data", name), input=data, cwd=self.folder,
                           check=True, capture_output=True, timeout=self.timeout)
            self.assert_social()

    def test_table_is_chosen_by_name(self):
        self.write(SOCIAL)
        (self.folder / "a.csv").write_text("name,age\nCy,1\n")
        self.create(rows=())
        self.assert_refused("bad_request", "a.db --table staff", "`knows`, `people`")
        self.assert_refused("bad_request", "a.db --type Person", "--table")
        self.assert_refused("bad_request", "a.csv --table people --type Person", "remove --table")
        self.braid("load --data a.db --table PEOPLE --type Person")
        self.assertEqual((len(self.people()), self.edges()), (2, []))

    def test_retry_needs_the_same_rows_and_table(self):
        database = self.write(SOCIAL)
        self.create(rows=())
        first = self.json("load --data a.db --key k")
        self.assertEqual(self.json("load --data a.db --key k")["commit"], first["commit"])
        self.refused("idempotency_conflict", "load --data a.db --table people --key k")
        database.execute("UPDATE people SET age = 31")
        self.refused("idempotency_conflict", "load --data a.db --key k")
        self.assert_social()

    def test_each_table_has_its_own_rejects(self):
        self.write(SOCIAL + "INSERT INTO people VALUES ('Bo', 'old');"
                   "INSERT INTO knows VALUES ('Ann', 'Nobody', 1)")
        (self.folder / "people.csv").write_text("name,age\nCy,x\n")
        self.create(rows=())
        self.braid("load --data a.db people.csv --rejects bad.jsonl")
        self.assert_social()
        self.assertEqual(lines_of((self.folder / "bad.jsonl").read_text()),
                         [{"name": "Bo", "age": "old"}])
        self.assertEqual((self.folder / "bad.2.csv").read_text(), "name,age\nCy,x\n")
        self.assertEqual(lines_of((self.folder / "bad.3.jsonl").read_text()),
                         [{"src": "Ann", "dst": "Nobody", "since": 1}])
        self.assertIn("a.db/knows:2", (self.folder / "bad.jsonl.errors").read_text())

    def test_equal_ids_of_two_tables_are_not_merged(self):
        self.write("CREATE TABLE a AS SELECT 1 id, 2 x; CREATE TABLE b AS SELECT 1 id, 3 x")
        self.assertNotEqual(self.start("load --data a.db --no-infer --mode merge").returncode, 0)
        self.braid("load --data a.db")
        self.assert_stored("x", [(2,), (3,)])

    def test_write_ahead_log_is_not_ignored(self):
        database = self.write(SOCIAL + "PRAGMA journal_mode = WAL")
        self.create(rows=())
        self.assertEqual(self.warnings_of("a.db --key k"), [])
        database.execute("UPDATE people SET age = 31")
        (self.folder / "link").symlink_to("a.db")
        for words in ("a.db", "a.db --key k", "link"):
            self.assert_refused("bad_request", words, "-wal")
        database.close()
        (self.folder / "a.gz").write_bytes(gzip.compress((self.folder / "a.db").read_bytes()))
        self.assertEqual(self.warnings_of("a.gz --table people --mode merge"), [("sqlite_wal", "")])
        self.assertEqual(self.values("age"), {"Ann": 31, "Zoë😀": 31})

    def test_writer_is_noticed(self):
        """The warnings of the first table fill the pipe, which holds the load."""
        columns = ", ".join(f"'1.5' c{i}" for i in range(1000))
        database = self.write(f"CREATE TABLE a AS SELECT {columns}; CREATE TABLE b AS SELECT 1 x")
        load = self.spawn(f"load --no-infer --data {self.folder}/a.db")
        load.stdout.readline()
        database.execute("UPDATE b SET x = 2")
        self.assertIn("changed while it was read", load.stdout.read()[-500:])
        self.assertEqual((load.wait(), self.export()), (1, []))

    def test_only_a_hot_journal_is_refused(self):
        database = self.write("PRAGMA journal_mode = PERSIST; PRAGMA cache_size = 1;" + SOCIAL
                              + "BEGIN; UPDATE people SET age = zeroblob(500000)")
        self.create(rows=())
        self.assert_refused("bad_request", "a.db", "-journal")
        database.rollback()
        self.braid("load --data a.db")
        self.assert_social()

    def test_nothing_of_the_schema_is_run(self):
        self.write("""
            CREATE TABLE t(k TEXT COLLATE own PRIMARY KEY, v AS (k || k),
                "s""q" AS (k || '!') STORED) WITHOUT ROWID;
            INSERT INTO t VALUES ('a'), ('b');
            ALTER TABLE t ADD later DEFAULT 7;
            CREATE VIEW endless AS
                WITH r(x) AS (SELECT 1 UNION ALL SELECT x FROM r) SELECT * FROM r;
            CREATE VIRTUAL TABLE notes USING fts5(body);
            INSERT INTO notes VALUES ('hello');
            ANALYZE""")
        self.assertEqual(self.warnings_of("a.db"), [("skipped_column", "v"), ("skipped_table", "")])
        self.assertIn("`endless`, `notes`", self.messages)
        self.assert_stored('k,v,s"q,later', [("a", None, "a!", 7), ("b", None, "b!", 7)])
        self.assert_refused("unsupported", "a.db --table endless", "view")
        self.braid("load --data a.db --table notes_content")
        self.assertEqual(self.stored("c0")[0], ("hello",))

    def test_values_that_differ_from_their_declaration(self):
        self.write("""
            CREATE TABLE t(k, mixed INT, blank INT, price DECIMAL(5,2), zip TEXT, old TEXT, b BOOL);
            INSERT INTO t VALUES (1, 5, '', 2.00, '007', CAST(x'4bf66c6e' AS TEXT), 1),
                                 (2, 'five', 3, 3, 8, '', 2);
            CREATE TABLE u(k, mixed);
            INSERT INTO u VALUES (3, 0.5), (4, 'x')""")
        self.assert_refused("parse_error", "a.db --rejects bad.jsonl", "--encoding")
        self.assertEqual(self.warnings_of("a.db --encoding windows-1252"), [
            ("declared_type", "b"), ("missing_values", "blank"),
            ("mixed_values", "mixed"), ("mixed_values", "mixed")])
        self.assert_stored("k,mixed,blank,price,zip,old,b", [
            (1, 5, None, 2.0, "007", "Köln", 1), (2, "five", 3, 3.0, "8", "", 2),
            (3, 0.5, *[None] * 5), (4, "x", *[None] * 5)])

    def test_dates_and_booleans(self):
        self.write("""
            CREATE TABLE t(k, day DATE, time DATETIME, unix TIMESTAMP, flag BOOLEAN);
            INSERT INTO t VALUES (1, '2024-02-29', '2024-02-29 13:00:00+01:00', 86400, 't'),
                (2, julianday('2024-02-29'), julianday('2024-02-29 12:00'), 86400, 0)""")
        self.assertEqual(self.warnings_of("a.db"),
                         [("declared_type", "unix"), ("time_unit", "day"), ("time_unit", "time")])
        self.assert_stored("k,unix,flag", [(1, 86400, True), (2, 86400, False)])
        self.assertEqual(self.query("MATCH (n) WHERE n.day = date('2024-02-29') AND "
                                    "n.time = datetime('2024-02-29T12:00Z') RETURN count(*)"),
                         [(2,)])
        self.create("node T { k: I64 @key\n unix: Date\n time: String }", rows=())
        self.write("DELETE FROM t WHERE k = 2")
        self.braid("load --data a.db --time-unit s --skip-column day --skip-column flag")
        self.assert_stored("unix,time", [("1970-01-02", "2024-02-29 13:00:00+01:00")])

    def test_declarations_guide_inference(self):
        self.write("""
            CREATE TABLE Shelf(n INT, code TEXT PRIMARY KEY, photo BLOB);
            CREATE TABLE Book(isbn INT PRIMARY KEY, place REFERENCES SHELF, lost REFERENCES gone);
            CREATE TABLE Loan(number INT PRIMARY KEY, due DATE);
            INSERT INTO Shelf VALUES (1, 'x', x'00ff'), (2, 'y', x'');
            INSERT INTO Book VALUES (7, 'y', NULL), (8, NULL, NULL)""")
        self.graph = self.folder / "inferred"
        self.assertIn(b"`gone`", self.start("init --infer a.db").stderr)
        self.assertEqual(self.edges(), [("7", "y")])
        schema = self.braid("schema show")
        for line in ("code: String @key", "photo: Blob?", "due: Date?"):
            self.assertIn(line, schema)
        self.assertIn("AP8=", self.braid("export"))

    def test_many_rows_with_a_late_fraction(self):
        self.write("""CREATE TABLE t AS WITH r(k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM r
                      LIMIT 5000) SELECT k, iif(k = 5000, 0.5, 1) x FROM r""")
        self.assertEqual(self.warnings_of("a.db"), [])
        self.assert_stored("k,x", [(k, 0.5 if k == 5000 else 1.0) for k in range(1, 5001)])

    def test_damage_is_refused(self):
        self.write(SOCIAL)
        self.create(rows=())
        data = (self.folder / "a.db").read_bytes()
        for damaged in (b"", data[:50], data[:-3], data[:-4096], data[:-4096] + bytes(4096)):
            (self.folder / "b.db").write_bytes(damaged)
            self.assert_refused("parse_error", "b.db", "SQLite")
        self.write(f"CREATE TABLE t(a DEFAULT '{'x' * 5_000_000}')", "c.db")
        self.assert_refused("resource_limit", "c.db", "schema")
        self.assertEqual(self.export(), [])


if __name__ == "__main__":
    unittest.main()
