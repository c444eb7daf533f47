# SPDX-License-Identifier: Apache-2.0
"""How `braid erase` takes its rows: keys as written, and many in one pass."""

import gzip
import json
import unittest

from graph_case import ROWS, edge, node
from tiers import extended
from truncation_case import TruncationCase, secret

# For each type: the key to erase, another key, spellings of the first, and texts that are no key.
KEYS = {
    "Date": ("2020-01-01", "2020-01-02", ["2020-01-01", "18262", "2020-01-01T00:00:00Z"],
             ["2020-02-30", "01/02/2020", "2020-01-01T10:00:00Z", "soon"]),
    "DateTime": ("2020-01-01T10:00:00Z", "2020-01-01T11:00:00Z",
                 ["2020-01-01T10:00:00.000Z", "2020-01-01T12:00:00+02:00", "2020-01-01 10:00:00",
                  "1577872800000"], ["2020-01-01T25:00:00Z", "2020-01-01T10:00:00.0001Z"]),
    "I32": (-7, 7, ["-7", "-007", "-7.0"], ["7.5", "3000000000", "seven", "1.234"]),
    "U64": (2**64 - 1, 1, [str(2**64 - 1)], ["-1", str(2**64)]),
    "F32": (0.1, 0.2, ["0.1", "0.10", "1e-1", "0.100000001"], ["NaN", "x"]),
    "F64": (100.0, 1.5, ["100", "100.0", "1e2"], ["Infinity", "1,234"]),
    "Bool": (True, False, ["true", "TRUE"], ["maybe"]),
    "enum(red, blue)": ("red", "blue", ["red"], ["green"]),
    "String": ("007", "7", ["007"], []),
}
COMPOSITE = """
node Sale { day: Date  shop: I64  note: String?  @key(day, shop) }
node Day { day: Date @key }
edge On: Sale -> Day { @key(src, dst) }
"""


def row(kind, **data):
    return {"type": kind, "data": data}


class KeyCase(TruncationCase):
    def counts(self, options, *more, data=""):
        report = self.json(f"erase {options}", *more, data=data)
        return report["nodes"], report["edges"], report["unmatched"]


class Keys(KeyCase):
    def test_every_key_type(self):
        kinds = [f"T{i}" for i in range(len(KEYS))]
        cases = dict(zip(kinds, KEYS.values(), strict=True))
        self.create("\n".join(f"node {kind} {{ k: {name} @key  keep: Bool }}"
                              for kind, name in zip(kinds, KEYS, strict=True)),
                    [row(kind, k=case[keep], keep=bool(keep))
                     for kind, case in cases.items() for keep in (0, 1)])
        words = [word for kind, case in cases.items() for text in case[2]
                 for word in ("--node", kind, text)]
        for kind, case in cases.items():
            for text in case[3]:
                with self.subTest(kind=kind, text=text):
                    error = self.refused("type_error", "erase --yes", *words, "--node", kind, text)
                    self.assertIn(text, error["message"])
        self.assertEqual(self.counts("--yes", *words), (len(KEYS), 0, []))
        self.assertEqual([(one["type"], one["data"]["keep"]) for one in self.export()],
                         [(kind, True) for kind in kinds])
        self.verify()

    @extended
    def test_composite_keys_and_keyed_edges(self):
        self.create(COMPOSITE, [row("Sale", day="2020-01-01", shop=shop) for shop in (1, 2)]
                    + [row("Day", day="2020-01-01")])
        self.braid("mutate --lang cypher -e", "MATCH (s:Sale), (d:Day) CREATE (s)-[:On]->(d)")
        for text in ('["2020-01-01", 1]', '["18262","1"]', '{"shop": 1, "day": "2020-01-01"}'):
            self.assertEqual(self.counts("--dry-run --node Sale", text), (1, 1, []), text)
        for text in ("2020-01-01", '["2020-01-01"]', '["2020-01-01", 1, 2]', '[1, "2020-01-01"]',
                     '["2020-01-01", null]', '{"day": 1, "day": 1}', '{"day": 1, "note": 1}',
                     '["2020-01-01", 1] x'):
            self.refused("type_error", "erase --yes --node Sale", text)
        self.assertEqual(self.counts("--yes --edge On", '[["2020-01-01", 2], "2020-01-01"]'),
                         (0, 1, []))
        self.assertEqual(self.counts("--yes --type Sale --data -",
                                     data="note,shop,day\nx,1,2020-01-01\n"), (1, 1, []))
        self.assertEqual([one["data"].get("shop") for one in self.export()
                          if one.get("type") == "Sale"], [2])

    def test_a_key_whose_type_differs_between_versions_and_branches(self):
        narrow = "node N { k: I32 @key }\n"
        self.create(narrow, [row("N", k=5)], branches=["side"])
        self.apply("node N { k: I64 @key }\nnode E { k: Date @key }")
        self.apply(narrow + "node E { k: String @key }", "--branch side")
        self.put("main", row("N", k=2**40), row("E", k="2020-01-01"))
        self.put("side", row("E", k="2020-01-01"), row("E", k="soon"), row("E", k="kept"))
        self.assertEqual(
            self.counts(f"--yes --node N 5 --node N {2**40} --node E 2020-01-01 --node E soon"),
            (5, 0, []))
        self.assertEqual((self.export(), self.export("--branch side")), ([], [row("E", k="kept")]))
        self.verify()

    def test_a_schemaless_id_is_taken_as_it_is(self):
        self.create("schemaless", [{"labels": ["P"], "id": text, "data": {}}
                                   for text in ("2020-01-01", "18262", "007", "7")])
        self.assertEqual(self.counts("--yes --node P 2020-01-01 --data -", data="type,id\nP,007\n"),
                         (2, 0, []))
        self.assertEqual(sorted(one["id"] for one in self.export()), ["18262", "7"])


class ManyRows(KeyCase):
    def test_nodes_and_edges_leave_in_one_erasure_and_misses_are_named(self):
        first, second, link = texts = [secret(i) for i in range(3)]
        self.create(rows=[*ROWS, node(first), node(second), edge(first, second),
                          edge("Bob", second), edge("Alice", "Bob", id=link)])
        self.braid("optimize")
        self.put("main", node(first, age=1))
        words = (f"--node Person {first} --edge Knows {link} --node Person Nobody "
                 f"--node Person {second} --node Person {first} --edge Knows none")
        missed = [{"type": "Person", "id": "Nobody"}, {"edge": "Knows", "id": "none"}]
        before = self.export()
        for mode in ("--dry-run", "--yes"):
            error = self.refused("not_found", f"erase {words} {mode}")
            self.assertIn('Person "Nobody", Knows "none"', error["message"])
            self.assertIn("--if-exists", error["details"]["remedy"])
            self.assertEqual(self.export(), before)
            self.assertEqual(self.counts(f"{words} {mode} --if-exists"), (2, 3, missed))
        self.assertEqual(self.holders(*texts), {})
        self.assertEqual((list(self.people()), self.edges()),
                         (["Alice", "Bob", "Carol"], [("Bob", "Carol")]))
        self.assertEqual([(one["nodes"], one["edges"]) for one in self.json("erasures")["rows"]],
                         [(2, 3)])
        self.verify()

    def test_a_finished_erasure_is_repeated_only_with_if_exists(self):
        self.create()
        self.braid("mutate --as cy --lang cypher -e", "MATCH (p:Person) SET p.age = 1")
        for what in ("--node Person Bob", "--actor-name cy"):
            self.braid(f"erase {what} --yes")
            self.refused("not_found", f"erase {what} --yes")
            self.assertIsNone(self.json(f"erase {what} --yes --if-exists")["position"])
        self.assertEqual(len(self.json("erasures")["rows"]), 2)

    def test_thousands_from_standard_input(self):
        names = [f"p{i}" for i in range(4400)]
        self.create(rows=[*map(node, names), *map(edge, names[:10], names[1:11])])
        self.assertEqual(self.counts("--yes --type Person --data -",
                                     data="\n".join(["name", *names[::2]])), (2200, 10, []))
        self.assertEqual(list(self.people()), sorted(names[1::2]))
        self.assertEqual(len(self.json("erasures")["rows"]), 1)

    def test_forms_of_the_file(self):
        self.create()
        lines = [{"type": "Person", "id": "Alice"}, {"edge": "Knows", "id": "bc"}]
        for options, content, expected in (
                ("--type Person", b"\xef\xbb\xbfid;why\r\nAlice;left\r\n\r\nBob;left\r\n", (2, 1)),
                ("--type Person", gzip.compress(b"@id\nAlice\n"), (1, 0)),
                ("--type Person", b"NAME,Age\nAlice,30\n", (1, 0)),
                ("--edge-type Knows", b"id\nbc\n", (0, 1)),
                ("", b"type,edge,id\nPerson,,Alice\n,Knows,bc\n", (1, 1)),
                ("", "\n".join(map(json.dumps, lines)).encode(), (1, 1)),
                ("", json.dumps(lines).encode(), (1, 1))):
            (self.folder / "keys").write_bytes(content)
            self.assertEqual(self.counts(f"--dry-run --data keys {options}"), (*expected, []),
                             content)

    def test_a_missing_id_does_not_swallow_the_next_option(self):
        self.create()
        self.refused("bad_request", "erase --node Person Bob --node Person --dry-run --yes")
        self.assertIn("Bob", self.people())

    def test_a_bad_file_erases_nothing(self):
        self.create("node Day { day: Date @key  id: String? }\nnode Other { k: Date @key }",
                    [row("Day", day="2020-01-01")])
        for code, options, data, line in (
                ("type_error", "--type Day", "day\n2020-01-01\n2020-13-01\n", 3),
                ("bad_request", "--type Day", "day,why\n2020-01-01,a\n,b\n", 3),
                ("bad_request", "--type Day", "id\n2020-01-01\n", 2),
                ("bad_request", "--type Day", "type,day\nOther,2020-01-01\n", 2),
                ("bad_request", "", "type,day\nDay,2020-01-01\nDya,2020-01-01\n", 3),
                ("bad_request", "", "day\n2020-01-01\n", 2),
                ("bad_request", "--type Day", "2020-01-01\n2020-01-02\n", None),
                ("bad_request", "", '{"type":"Day","data":{"day":"2020-01-01"}}\n', None),
                ("bad_request", "--type Day", "", None)):
            with self.subTest(data):
                error = self.refused(code, f"erase --yes --data - {options}", data=data)
                if line:
                    self.assertEqual(int(error["details"]["line"]), line)
        self.assertEqual(len(self.export()), 1)


class LabelsAndKeys(KeyCase):
    """The customers have the ids 1 and 2, and the products with these keys have a prefix."""

    def setUp(self):
        super().setUp()
        self.create("schemaless", None)
        self.braid("load --infer --type Customer --data -", data="id,name\n1,Ann\n2,Bob\n")
        self.braid("load --infer --type Product --data -", data="id,name\n1,Bolt\n2,Nut\n")

    def names(self):
        return sorted(row["data"]["name"] for row in self.export() if "edge" not in row)

    def rivals(self, options, data=""):
        error = self.refused("bad_request", f"erase {options} --yes", data=data)
        return json.loads(error["details"]["ids"])

    def test_a_key_selects_its_row_although_another_label_has_it_as_an_id(self):
        self.assertEqual(self.counts("--node Customer 2 --type Product --data - --yes",
                                     data="id\n1\n"), (2, 0, []))
        self.assertEqual(self.names(), ["Ann", "Nut"])
        self.assertEqual(self.counts("--node * ~Product:2 --yes"), (1, 0, []))
        self.assertEqual(self.names(), ["Ann"])
        self.verify()

    def test_a_file_may_have_the_key_column_of_the_plan(self):
        self.braid("load --infer --type Person --data -", data="slug,name\ncy,Cy\ndee,Dee\n")
        erase = "--type Person --data - --yes"
        error = self.refused("bad_request", f"erase {erase}", data="name\nCy\n")
        self.assertIn("id, or in slug", error["details"]["remedy"])
        self.assertEqual(self.counts(erase, data="slug\ncy\n"), (1, 0, []))
        self.assertEqual(self.names(), ["Ann", "Bob", "Bolt", "Dee", "Nut"])

    def test_deleted_rows_and_other_branches_count(self):
        self.braid("branch create side")
        self.mutate("side", "CREATE CONSTRAINT FOR (p:Product) REQUIRE p.name IS UNIQUE")
        self.put("side", {"type": "Product", "id": "x", "data": {"id": 9, "name": "Pin"}})
        self.mutate("side", "MATCH (p:Product {name: 'Pin'}) DELETE p")
        self.put("main", {"type": "Product", "id": "y", "data": {"id": 9, "name": "Peg"}})
        self.mutate("main", "MATCH (p {id: 1}) DELETE p")
        self.braid("optimize --all")
        self.assertEqual(self.counts("--node Product 1 --yes"), (1, 0, []))
        self.assertEqual(len(self.log("--node Customer 1")), 2)
        self.assertEqual(self.rivals("--node Product 9"), ["x", "y"])
        self.assertEqual(self.counts("--node Product Pin --yes"), (1, 0, []))
        self.assertEqual(self.log("--node * x --branch side"), [])
        self.assertEqual(self.names(), ["Bob", "Nut", "Peg"])

    def test_a_row_of_another_label_or_type_stays(self):
        self.put("main", {"edge": "BOUGHT", "id": "e", "from": "1", "to": "~Product:1"})
        before = self.export()
        for name in ("--node Supplier 1", "--node Customer ~Product:1", "--edge SOLD e"):
            self.refused("not_found", f"erase {name} --yes")
            self.assertEqual(self.counts(f"{name} --yes --if-exists")[:2], (0, 0))
            self.braid("optimize --all")
        self.assertEqual(self.export(), before)

    def test_a_relabelled_row_is_erased_by_either_label(self):
        self.braid("branch create old")
        self.mutate("main", "MATCH (c:Customer) REMOVE c:Customer SET c:Client")
        self.assertEqual(self.counts("--node Customer 1 --node Client 2 --yes"), (2, 0, []))
        self.assertEqual(self.names(), ["Bolt", "Nut"])

    def test_an_id_that_rows_of_two_labels_have_had_is_refused(self):
        self.braid("branch create side")
        self.put("main", {"type": "Customer", "id": "3", "data": {"name": "Cat"}})
        self.put("side", {"type": "Product", "id": "3", "data": {"name": "Pin"}})
        self.mutate("main", "MATCH (c:Customer {id: 2}) DELETE c")
        self.put("main", {"type": "Supplier", "id": "2", "data": {"name": "Acme"}})
        for name in ("Product 3", "Customer 3", "Customer 2"):
            self.refused("bad_request", f"erase --node {name} --yes")
        self.assertEqual(self.names(), ["Acme", "Ann", "Bolt", "Cat", "Nut"])
        self.braid("erase --node * 3 --yes")
        self.assertEqual(self.names(), ["Acme", "Ann", "Bolt", "Nut"])

    def test_labels_and_keys_work_after_a_conversion(self):
        self.put("main", {"type": "Customer", "id": "3", "data": {"id": 3, "name": "Cat"}})
        self.mutate("main", "MATCH (c:Customer {id: 3}) DELETE c")
        self.apply("node Customer { id: I64, name: String }\n"
                   "node Product { id: I64, name: String }", "--convert --yes")
        self.refused("not_found", "erase --node Product 3 --yes")
        self.assertEqual(self.counts("--node Product 1 --node * 2 --yes"), (2, 0, []))
        self.assertEqual(self.counts("--node Product 2 --yes"), (1, 0, []))
        self.assertEqual(self.names(), ["Ann"])
        self.verify()


if __name__ == "__main__":
    unittest.main()
