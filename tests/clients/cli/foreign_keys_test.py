# SPDX-License-Identifier: Apache-2.0
"""Foreign keys that refer to no node, and those of bad rows."""

import contextlib
import json
import sqlite3
import unittest

from graph_case import GraphCase, lines_of
from tiers import extended

TYPED = """
node Shop { id: I64 @key }
node Sale { id: I64 @key, shop: String? }
edge At: Sale -> Shop
"""
SHOPS = "--data shops.csv --type Shop"
SALES = "--data sales --type Sale"
KEYS = "--data sales --type At --foreign-key --from-column id --to-column shop"
ALL = f"{SHOPS} {SALES} {KEYS} --skip-dangling"


class Typed(GraphCase):
    schema = TYPED
    target = ""

    def setUp(self):
        super().setUp()
        self.create(self.schema, rows=None)
        self.write("shops.csv", "id\n1\n2\n")

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def warnings(self, options):
        done = self.start(f"load {options} --json")
        self.assertEqual(done.returncode, 0, done.stderr)
        found = [each for each in lines_of(done.stderr)
                 if each.get("kind") in ("dangling", "rejected_rows")]
        return [each.get("rows_rejected") or each["warning"] for each in found]

    def pairs(self, options=""):
        return self.query("MATCH (a)-[:At]->(b) RETURN a.id, b.id ORDER BY a.id", options)

    def test_a_dangling_key_gives_no_edge_and_is_not_a_bad_row(self):
        self.write("sales", "id,shop\n11,1\n12,7\n13,\n14,none\n15,2\n")
        for branch, option in (("a", ""), ("b", "--rejects bad.csv")):
            (warning,) = self.warnings(f"{ALL} --branch {branch} --from main {option}")
            self.assertRegex(warning, '^2 rows .*"(7|none)"')
            self.assertEqual(self.pairs(f"--branch {branch}"), [(11, 1), (15, 2)])
            self.assertEqual(self.query("MATCH (a:Sale) RETURN count(*)", f"--branch {branch}"),
                             [(5,)])
        self.assertFalse((self.folder / "bad.csv").exists())
        self.verify()

    def test_without_the_option_it_is_an_error(self):
        self.write("sales", "id,shop\n12,7\n")
        self.refused("constraint_violation", f"load {SHOPS} {SALES} {KEYS}")

    def test_flushed_nodes_and_later_files_count_but_a_missing_source_does_not(self):
        self.write("sales", "id,shop\n11,1\n")
        self.braid(f"load {SALES}")
        self.braid("optimize --all")
        self.write("sales", "id,shop\n11,1\n12,1\n")
        (warning,) = self.warnings(f"{KEYS} --skip-dangling {SHOPS}")
        self.assertRegex(warning, '^1 row .*"12"')
        self.assertEqual(self.pairs(), [(11, 1)])

    def test_a_node_that_an_overwrite_deletes_does_not_count(self):
        self.braid(f"load {SHOPS}")
        self.write("shops.csv", "id\n2\n")
        self.write("sales", "id,shop\n11,1\n12,2\n")
        self.assertEqual(len(self.warnings(f"{ALL} --mode overwrite --yes")), 1)
        self.assertEqual(self.pairs(), [(12, 2)])

    def test_a_bad_row_is_saved_once_and_gives_no_edge(self):
        self.write("sales", "id,shop\n11,1\n11,2\n12,1,extra\n13,2\n11,9\n")
        for branch, option in (("a", ""), ("b", "--skip-dangling")):
            self.assertEqual(self.warnings(f"{SHOPS} {SALES} {KEYS} {self.target} {option} "
                                           f"--rejects bad.csv --branch {branch} --from main"), [3])
            self.assertEqual(self.pairs(f"--branch {branch}"), [(11, 1), (13, 2)])
            self.assertCountEqual((self.folder / "bad.csv").read_text().split(),
                                  ["id,shop", "11,2", "12,1,extra", "11,9"])
        self.assertFalse((self.folder / "bad.2.csv").exists())

    def test_a_bad_row_does_not_affect_others_on_its_line(self):
        self.write("sales", json.dumps([{"id": key, "shop": "1"} for key in (11, 11, 12)]))
        self.assertEqual(self.warnings(f"{ALL} --rejects bad.json"), [1])
        self.assertEqual(self.pairs(), [(11, 1), (12, 1)])

    def test_a_bad_row_does_not_affect_other_tables_or_databases(self):
        for name, shops, sales in (("a.db", "(1), (1)", "(11, '1'), (12, '1'), (12, '2')"),
                                   ("b.db", "(2)", "(21, '2'), (22, '2'), (23, '2')")):
            with contextlib.closing(sqlite3.connect(self.folder / name)) as database:
                database.executescript(
                    "CREATE TABLE Shop (id INT); CREATE TABLE Sale (id INT, shop TEXT);"
                    f"INSERT INTO Shop VALUES {shops}; INSERT INTO Sale VALUES {sales};")
        keys = KEYS.replace("sales", "a.db b.db --table Sale")
        self.assertEqual(self.warnings(f"--data a.db b.db {keys} --rejects bad.json"), [2])
        self.assertEqual(self.pairs(), [(11, 1), (12, 1), (21, 2), (22, 2), (23, 2)])

    def test_a_key_of_a_rejected_node_dangles(self):
        self.write("shops.csv", "id\n1\n2,extra\n3\n4\n")
        self.write("sales", "id,shop\n11,1\n12,2\n")
        dangling, rejected = self.warnings(f"{ALL} {self.target} --rejects bad.csv")
        self.assertRegex(dangling, '^1 row .*"2"')
        self.assertEqual((rejected, self.pairs()), (1, [(11, 1)]))

    def test_rows_that_exceed_the_memory_limit(self):
        self.write("sales", "id,shop\n" + "".join(
            f"{10**17 + i},{i % 4}\n" for i in range(160_000)))
        (warning,) = self.warnings(f"{ALL} --memory 64M")
        self.assertRegex(warning, "^80000 rows")
        self.assertEqual(self.query("MATCH ()-[:At]->(b) RETURN b.id, count(*) ORDER BY b.id"),
                         [(1, 40_000), (2, 40_000)])


class Schemaless(Typed):
    schema = "schemaless"

    def test_a_created_node_has_its_id_without_the_id_space(self):
        self.write("likes.csv", "a,b\n7,7\n")
        self.braid("load --data likes.csv --type At --create-nodes --from-type A --to-type B "
                   "--rename a=:START_ID(A) --rename b=:END_ID(B)")
        self.assertEqual(self.query("MATCH (a:A)-->(b:B) RETURN a.id, b.id"), [(7, 7)])


@extended
class SeveralTargetTypes(Typed):
    schema = TYPED.replace("-> Shop", "-> Shop, Sale -> Sale")
    target = "--to-type Shop"  # a load needs it if a bad row has no readable id


if __name__ == "__main__":
    unittest.main()
