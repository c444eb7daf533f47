# SPDX-License-Identifier: Apache-2.0
"""Strings, dates, lists, orders and whole elements in large batches, against plain Python."""

import collections
import datetime as dt
import importlib.util
import json
import random
import types
import unittest

import braid
from python_case import FolderCase

SCHEMA = """
node Item { k: I64 @key, s: String?, word: String?, day: Date?, at: DateTime?, x: F64?, xs: [I64]?,
            words: [String]?, never: Bool? }
node Other { k: I64 @key }
edge Next: Item -> Item { word: String? }
"""
WORDS = ["", "a", "a\0", "Zebra", "common prefix 1", "common prefix 2", "common ", " é ", "€😀"]

# Each is null if its model fails on a None.
EXPRESSIONS = {
    "toUpper(n.s)": lambda n: n.s.upper(),
    "toLower(n.s + n.word)": lambda n: (n.s + n.word).lower(),
    "substring(n.s + n.k, 2, 9)": lambda n: (n.s + str(n.k))[2:11],
    "right(trim(n.s), 3)": lambda n: n.s.strip()[-3:],
    "reverse(n.s)": lambda n: n.s[::-1],
    "size(n.s)": lambda n: len(n.s),
    "replace(n.s, 'on ', '€')": lambda n: n.s.replace("on ", "€"),
    "split(toUpper(n.s), ' ')": lambda n: n.s.upper().split(" "),
    "n.s CONTAINS 'x 1a'": lambda n: "x 1a" in n.s,
    "n.s STARTS WITH 'common p'": lambda n: n.s.startswith("common p"),
    "n.s ENDS WITH 'bra'": lambda n: n.s.endswith("bra"),
    "n.s <= 'common prefix 1'": lambda n: n.s <= "common prefix 1",
    "n.word IN ['a', 'Zebra']": lambda n: n.word + "" in ("a", "Zebra"),
    "coalesce(n.s, n.word)": lambda n: n.word if n.s is None else n.s,
    "coalesce(n.xs[0], n.k)": lambda n: n.xs[0] if n.xs else n.k,
    "CASE n.k % 3 WHEN 0 THEN 'a' WHEN 1 THEN n.s END": lambda n: ("a", n.s, None)[n.k % 3],
    "[n.day.weekYear, n.day.week, n.day.dayOfWeek]":
        lambda n: list(n.day.isocalendar()) if n.day else [None] * 3,
    "n.at.month * 100 + n.at.hour": lambda n: n.at.month * 100 + n.at.hour,
    "date.truncate('month', n.at)": lambda n: n.at.date().replace(day=1),
    "date({month: n.day.month, year: n.day.year})": lambda n: n.day.replace(day=1),
    "datetime({epochMillis: n.at.epochMillis}) - duration('PT36H')":
        lambda n: n.at - dt.timedelta(hours=36),
    "toString(n.day)": lambda n: n.day.isoformat(),
    "size(n.xs)": lambda n: len(n.xs),
    "n.words[-2]": lambda n: n.words[-2] if len(n.words) > 1 else None,
    "[x IN n.xs WHERE x < size(n.xs) | n.xs[x]]":
        lambda n: [n.xs[x] for x in n.xs if x < len(n.xs)],
    "[x IN n.xs WHERE n.k % 2 = 1 | x + 1 / (n.k % 2)]":
        lambda n: [x + 1 for x in n.xs if n.k % 2],
    "[w IN n.words | [x IN n.xs[..2] | x + size(w) + n.k]]":
        lambda n: [n.xs and [x + len(w) + n.k for x in n.xs[:2]] for w in n.words],
    "reduce(a = [], x IN n.xs | CASE WHEN x IN a THEN a ELSE a + [x] END)":
        lambda n: list(dict.fromkeys(n.xs)),
    "reduce(a = 0, x IN n.xs | a + x * n.xs[0])": lambda n: sum(x * n.xs[0] for x in n.xs),
}


def random_item(chance, key):
    values = {
        "s": "".join(chance.choices(WORDS, k=chance.choice([1, 2, 3, 5, 40]))),
        "word": chance.choice(WORDS), "day": dt.date.fromordinal(chance.randint(1, 3_652_059)),
        "at": dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
        + dt.timedelta(milliseconds=chance.randint(-10**13, 10**13)),
        "x": chance.choice([-0.5, 0.0, 1e300, chance.random()]),
        "xs": chance.choices(range(70), k=chance.choice([0, 1, 2, 3, 5, 90])),
        "words": chance.choices(WORDS, k=chance.randrange(4))}
    return {"k": key} | {name: value if chance.random() < 0.9 else None
                         for name, value in values.items()}


def modelled(model, item):
    try:
        return model(types.SimpleNamespace(**item))
    except (TypeError, AttributeError):
        return None


class Values(FolderCase):
    def same(self, text, expected, **options):
        rows = self.view.query(text, **options)
        self.assertEqual(len(rows), len(expected), text)
        for row, wanted in zip(rows, expected, strict=True):
            self.assertEqual(row[0] if len(row) == 1 else row, wanted, text)

    def check_expressions(self, items):
        for text, model in EXPRESSIONS.items():
            self.same(f"MATCH (n:Item) WITH n.k AS k, collect([{text}]) AS v "
                      "RETURN v[0][0] ORDER BY k", [modelled(model, item) for item in items])
        self.same("MATCH (n:Item) UNWIND range(0, size(n.xs) - 1) AS i "
                  "RETURN sum(reverse(n.xs)[i] * i + n.xs[i] * n.k)",
                  [sum(x * i + x * item["k"] for item in items
                       for i, x in enumerate(reversed(item["xs"] or [])))])

    def check_orders(self, items):
        for keys in (["s"], ["word DESC", "s DESC"], ["x DESC", "at"], ["words", "xs DESC"]):
            expected = list(items)
            for name, *down in map(str.split, reversed(keys)):
                expected.sort(key=lambda n, name=name: (n[name] is None, n[name]),
                              reverse=bool(down))
            for limit in (7, 10**6):
                self.same(f"MATCH (n:Item) RETURN n.k ORDER BY n.{', n.'.join(keys)}, n.k "
                          f"LIMIT {limit}", [item["k"] for item in expected[:limit]])

    def check_elements(self, items):
        rows = self.view.query("MATCH (n:Item) OPTIONAL MATCH (n)-[e:Next]->(m) "
                               "RETURN n, e, m ORDER BY n.k")
        for (node, edge, other), item in zip(rows, items, strict=True):
            present = {name: value for name, value in item.items() if value is not None}
            self.assertEqual(node, braid.Node(node.id, ("Item",), present))
            self.assertEqual(edge, braid.Edge(edge.id, "Next", node.id, other.id, {"word": "w"})
                             if item["k"] in range(5, 100) else None)
        mixed = self.view.query("MATCH (n) RETURN n ORDER BY n.k").column()
        self.assertEqual(mixed[:-1], rows.column())
        self.assertEqual(mixed[-1].labels, ("Other",))
        if importlib.util.find_spec("pyarrow"):
            texts = rows.to_arrow()["n"].to_pylist()
            self.assertEqual([json.loads(text).get("s") for text in texts], [n["s"] for n in items])
            few = self.view.query("MATCH (n:Item) RETURN n ORDER BY n.k LIMIT 20").to_arrow()
            self.assertEqual(texts[:20], few["n"].to_pylist())

    def check_states(self, schema):
        chance = random.Random(1)
        graph = self.view = self.enterContext(braid.init(self.path, schema))
        items = {key: random_item(chance, key) for key in range(2200)}
        write = "UNWIND $rows AS row MERGE (n:Item {k: row.k}) SET n += row"
        graph.mutate(write, {"rows": list(items.values())})
        graph.mutate("UNWIND range(5, 99) AS k MATCH (a:Item {k: k}), (b:Item {k: k + 1}) "
                     "CREATE (a)-[:Next {word: 'w'}]->(b)")
        graph.mutate("CREATE (:Other {k: 9999})")
        graph.command("optimize")
        changed = {key: random_item(chance, key) for key in chance.sample(range(2600), 150)}
        graph.mutate(write, {"rows": list(changed.values())})
        for self.view, state in ((graph, items | changed), (graph.at("HEAD~1"), items)):
            for check in (self.check_expressions, self.check_orders, self.check_elements):
                check([state[key] for key in sorted(state)])

    def test_typed(self):
        self.check_states(SCHEMA)

    def test_schemaless(self):
        self.check_states(None)

    def test_a_write_sees_its_own_changes_of_a_list(self):
        graph = self.view = self.enterContext(braid.init(self.path, SCHEMA))
        graph.mutate("CREATE (:Item {k: 1, xs: range(0, 99)})")
        graph.mutate("MATCH (n:Item) UNWIND range(1, 50) AS i "
                     "SET n.xs = tail(n.xs) + [n.xs[0] + size(n.xs)]")
        self.same("MATCH (n:Item) RETURN n.xs", [list(range(50, 150))])

    def test_in_over_a_long_list_is_three_valued(self):
        self.view = self.enterContext(braid.init(self.path))
        for members, element, expected in (
                ("range(0, 49) + [0.0 / 0]", "i * 1.0", lambda i: i < 50),
                ("range(0, 49) + [0.0 / 0]", "i * 0.0 / 0", lambda i: False),
                ("range(0, 49) + [null]", "i", lambda i: i < 50 or None),
                ("[x IN range(0, 49) | [x, 1]] + [[60, null]]", "[i, 1]",
                 lambda i: None if i == 60 else i < 50),
                ("[x IN range(0, 49) | [x, 1]]", "[i, null]", lambda i: None if i < 50 else False)):
            self.same(f"WITH {members} AS l UNWIND range(0, 99) AS i RETURN {element} IN l",
                      list(map(expected, range(100))))
        self.same("WITH range(0, 98) + [null] AS l UNWIND range(100, 50, -1) AS i "
                  "RETURN 70 IN l[..i]", [i > 70 for i in range(100, 49, -1)])

    def test_few_strings_of_many_pages_spill(self):
        self.view = self.enterContext(braid.init(self.path))
        counts = collections.Counter(f"s{i % 200_000}" for i in range(0, 300_000, 25))
        self.same("UNWIND range(0, 299) AS a UNWIND range(0, 999) AS b WITH a * 1000 + b AS i "
                  "WITH 's' + i % 200000 AS s WHERE toInteger(substring(s, 1)) % 25 = 0 "
                  "RETURN s, count(*) ORDER BY s",
                  sorted(counts.items()), max_memory=1 << 20)


if __name__ == "__main__":
    unittest.main()
