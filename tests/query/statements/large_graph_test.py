# SPDX-License-Identifier: Apache-2.0
"""Queries on a graph with several blocks give SQLite's answers, with any number of threads."""

import csv
import random
import re
import sqlite3
import unittest

from graph_case import GraphCase
from tiers import FIRST

ITEMS, OWNERS = 70_000, 600
SCHEMA = """
node Item { k: I64 @key  day: I32  size: I32?  price: F64  colour: String?  code: I32 @index }
node Owner { k: I64 @key  code: I32 }
edge Owns: Owner -> Item { since: I32 }
edge Knows: Owner -> Owner
"""
COLUMNS = {"Item": "k day size price colour code", "Owner": "k code", "Owns": "src dst since",
           "Knows": "src dst"}
QUERIES = [
    ("MATCH (i:Item) WHERE i.day >= 690 AND i.size < 50 RETURN count(*), sum(i.size)",
     "SELECT count(*), sum(size) FROM Item WHERE day >= 690 AND size < 50"),
    ("MATCH (i:Item) RETURN i.colour, count(i.size), min(i.size), max(i.price), sum(i.day), "
     "count(DISTINCT i.size)",
     "SELECT colour, count(size), min(size), max(price), sum(day), count(DISTINCT size) FROM Item "
     "GROUP BY colour"),
    ("MATCH (:Owner)-[e:Owns]->(i) RETURN i.k AS k, sum(e.since) AS s ORDER BY s DESC, k LIMIT 9",
     "SELECT dst, sum(since) FROM Owns GROUP BY dst ORDER BY 2 DESC, 1 LIMIT 9"),
    ("MATCH (i:Item) RETURN i.k ORDER BY i.colour, i.price DESC SKIP 69950",
     "SELECT k FROM Item ORDER BY colour NULLS LAST, price DESC LIMIT -1 OFFSET 69950"),
    ("MATCH (:Owner)-[:Owns]->(i) RETURN i.k, i.colour ORDER BY i.price LIMIT 7",
     "SELECT k, colour FROM Owns JOIN Item ON k = dst ORDER BY price LIMIT 7"),
    ("MATCH (:Owner)-[e:Owns]->(i) RETURN DISTINCT e.since, i.colour",
     "SELECT DISTINCT since, colour FROM Owns JOIN Item ON k = dst"),
    ("MATCH (i:Item) WHERE NOT EXISTS { MATCH (i)<-[:Owns]-() } RETURN count(*)",
     "SELECT count(*) FROM Item WHERE k NOT IN (SELECT dst FROM Owns)"),
    ("MATCH (i:Item) OPTIONAL MATCH (i)<-[:Owns]-(o) RETURN i.colour, count(o), count(*)",
     "SELECT colour, count(src), count(*) FROM Item LEFT JOIN Owns ON k = dst GROUP BY colour"),
    ("MATCH (a)-[:Knows]->(b)-[:Knows]->(c), (a)-[:Knows]->(c) RETURN a.code % 5, count(*)",
     "SELECT code % 5, count(*) FROM Knows x JOIN Knows y ON x.dst = y.src "
     "JOIN Knows z ON z.src = x.src AND z.dst = y.dst JOIN Owner ON k = x.src GROUP BY 1"),
    ("MATCH (a)-[:Knows]->(b)-[:Knows]->(c) WHERE a.k <> c.k "
     "AND NOT EXISTS { MATCH (a)-[:Knows]->(c) } RETURN count(*)",
     "SELECT count(*) FROM Knows x JOIN Knows y ON x.dst = y.src WHERE x.src <> y.dst "
     "AND NOT EXISTS (SELECT 1 FROM Knows WHERE src = x.src AND dst = y.dst)"),
    ("MATCH (a:Owner {k: 0})-[:Knows]->(b)-[:Owns]->(i)<-[:Owns]-(c) WHERE c <> a "
     "RETURN a.code, max(i.price), count(*)",
     "SELECT o.code, max(price), count(*) FROM Knows x CROSS JOIN Owns y ON x.dst = y.src "
     "JOIN Owns z ON z.dst = y.dst AND z.rowid <> y.rowid JOIN Item i ON i.k = y.dst "
     "JOIN Owner o ON o.k = x.src WHERE x.src = 0 AND z.src <> 0"),
    ("MATCH (o:Owner), (i:Item) WHERE i.day = o.code RETURN sum(o.k), count(*)",
     "SELECT sum(o.k), count(*) FROM Owner o JOIN Item i ON i.day = o.code"),
    ("UNWIND range(1, 9000) AS n MATCH (i:Item {code: n}) RETURN sum(i.k + n)",
     "SELECT sum(k + code) FROM Item WHERE code BETWEEN 1 AND 9000"),
]


def random_tables():
    chance = random.Random(1)

    def owner():
        return int(OWNERS * chance.random() ** 2)

    return {
        "Item": [(100_000 + n, n // 100, chance.choice([None, chance.randrange(100)]),
                  chance.uniform(-1e6, 1e6),
                  chance.choice([None, "red", "dark green", "dark grey"]),
                  chance.randrange(20_000)) for n in range(ITEMS)],
        "Owner": [(k, chance.randrange(900)) for k in range(OWNERS)],
        "Owns": [(owner(), 100_000 + chance.randrange(ITEMS), chance.randrange(30))
                 for _ in range(100_000)],
        "Knows": [pair for pair in ((owner(), owner()) for _ in range(8000)) if pair[0] != pair[1]],
    }


class LargeGraph(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, rows=())
        self.sql = sqlite3.connect(":memory:")
        self.addCleanup(self.sql.close)
        for name, rows in random_tables().items():
            columns = COLUMNS[name].split()
            self.sql.execute(f"CREATE TABLE {name} ({', '.join(columns)})")
            self.sql.executemany(f"INSERT INTO {name} VALUES({','.join('?' * len(columns))})", rows)
            self.sql.execute(f"CREATE INDEX {name}_index ON {name} ({', '.join(columns[:2])})")
            with (self.folder / f"{name}.csv").open("w", newline="") as file:
                csv.writer(file).writerows([columns, *rows])
        self.braid("load --data *.csv")

    def on_any_threads(self, text):
        rows = self.query(text, "--lang cypher --threads 1")
        self.assertEqual(self.query(text, "--lang cypher --threads 4"), rows, text)
        return rows

    def profile(self, text):
        return "\n".join(row[0] for row in self.query(text, "--lang cypher --threads 2 --profile"))

    def check_answers(self):
        for text, sql in QUERIES:
            compare = self.assertEqual if "ORDER" in text else self.assertCountEqual
            compare(self.on_any_threads(text), self.sql.execute(sql).fetchall(), text)

    def test_answers_before_and_after_small_commits(self):
        if not FIRST:
            self.check_answers()
        self.braid("mutate --lang cypher -e", """
            MATCH (i:Item {k: 100005}), (gone:Item {k: 169999}), (a:Owner {k: 0}), (b:Owner {k: 7})
            SET i.day = 999, i.size = 1, i.colour = 'new' DETACH DELETE gone
            CREATE (a)-[:Knows]->(b),
                   (b)-[:Owns {since: 99}]->(:Item {k: 5, day: 3, price: -2e6, code: 8})
            """)
        self.sql.executescript("""
            UPDATE Item SET day = 999, size = 1, colour = 'new' WHERE k = 100005;
            DELETE FROM Item WHERE k = 169999; DELETE FROM Owns WHERE dst = 169999;
            INSERT INTO Item VALUES (5, 3, NULL, -2e6, NULL, 8);
            INSERT INTO Knows VALUES (0, 7); INSERT INTO Owns VALUES (7, 5, 99)""")
        self.check_answers()
        self.braid("optimize")
        self.check_answers()

    def test_order_rounding_and_errors_do_not_depend_on_threads(self):
        match = "MATCH (o:Owner)-[e:Owns]->(i) WHERE i.day > e.since "
        for ending in ("RETURN e.since, sum(i.price), stDev(i.price), collect(i.k)[500..505]",
                       "RETURN o.k, i.k ORDER BY e.since LIMIT 50",
                       "AND i.size = 3 RETURN o.k, i.k"):
            self.assertGreater(len(self.on_any_threads(match + ending)), 20)
        self.refused("type_error", "query --lang cypher --threads 4 -e",
                     match + "RETURN sum(1 / (i.day - 698))")

    def test_plans(self):
        def returned(plan):
            return [int(rows) for rows in re.findall(r"(\d+) rows in", plan)]

        self.assertLess(returned(self.profile(QUERIES[0][0]))[0], ITEMS / 2)  # zone maps
        self.assertIn("intersect with", self.profile(QUERIES[8][0]))
        # The paths are counted with one pass over each step's edges on each thread.
        path = "MATCH (a)-[:Knows]->(b) MATCH (b)-[:Knows]->(c) MATCH (c)-[:Knows]->(d)-[:Owns]->()"
        self.assertLess(sum(returned(self.profile(f"{path} RETURN count(*)"))), 200_000)
        for condition in ("i.price > 8e5", "i.colour = 'red'", "i.size IS NULL", "i.size = 7"):
            plan = self.profile(f"MATCH (i:Item) WHERE {condition} RETURN count(*)")
            actual, estimate = re.search(r"filter .* (\d+) rows in .*about (\S+)", plan).groups()
            self.assertTrue(1 / 3 < int(estimate) / int(actual) < 3, plan)


if __name__ == "__main__":
    unittest.main()
