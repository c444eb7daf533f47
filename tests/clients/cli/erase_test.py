# SPDX-License-Identifier: Apache-2.0
"""`braid erase` as users run it."""

import base64
import json
import pathlib
import tarfile
import unittest

from graph_case import BRAID, ROWS, SCHEMA, edge, node
from tiers import extended
from truncation_case import TruncationCase, secret

SOURCE = pathlib.Path(__file__).resolve().parents[3]
KEY, MAIL, CITY, LINK = map(secret, range(4))
PERSON = [node(KEY, email=MAIL), edge("Alice", KEY, id=LINK)]
OTHERS = ["Alice", "Bob", "Carol"]
INDEXED = """
node Person {
  name: String @key
  email: String? @unique
  city: String? @index
  face: Vector(2)? @index
  photo: Blob?
}
edge Knows: Person -> Person @transitive {
  @unique(src, dst)
}
"""


class Erase(TruncationCase):
    def erase(self, what, *texts):
        self.assertEqual(set(self.holders(*texts)), set(texts))
        report = self.json(f"erase {what} --yes")
        self.assertEqual(self.holders(*texts), {})
        checked = self.json("verify")
        self.assertEqual(checked["findings"] + checked.get("warnings", []), [])
        return report["nodes"], report["edges"], report["names"]

    def test_node_leaves_every_version_and_its_key_is_free_again(self):
        first = self.create(rows=ROWS + PERSON, branches=["side", "deleted"])
        self.braid("tag create v1")
        self.put("side", node(KEY, city=CITY), node("Bob", age=41))
        self.put("deleted", node(KEY, city=CITY))
        self.braid("branch delete deleted --yes")
        self.braid("optimize --checkpoint")
        only = self.put("main", node(KEY, age=1))
        log = self.log()
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, MAIL, CITY, LINK), (1, 1, 0))
        for where in ("", "--branch side", "--at v1", f"--at {first}"):
            self.assertEqual(list(self.people(where)), OTHERS)
            self.assertEqual(self.edges(where), [("Bob", "Carol")])
        self.assertEqual(self.log(), log)
        for command in (f"show {first}", f"show {only}", "diff v1 side", f"revert {only}", "feed"):
            self.assertNotIn(KEY, self.braid(command))
        self.merge("side")
        self.load([node(KEY, email=MAIL)])
        self.assertEqual(self.values("age"), {"Alice": 30, "Bob": 41})
        self.verify()

    def test_audit_heads_and_proofs_hold_and_an_alteration_is_found(self):
        commit = self.create(rows=ROWS + PERSON)
        head = self.json("audit")
        proof = self.braid(f"show {commit} --proof")
        self.erase(f"--edge Knows {LINK} --as officer --purpose case-7", LINK)
        self.assertIn(KEY, self.people())
        self.assertEqual(self.json(f"audit --up-to {head['position']}"), head)
        self.assertEqual(self.braid(f"show {commit} --proof --up-to {head['position']}"), proof)
        [logged] = self.json("erasures")["rows"]
        self.assertEqual([logged[name] for name in ("actor", "purpose", "nodes", "edges")],
                         ["officer", "case-7", 0, 1])
        for path in self.graph.glob("archive/*"):
            whole = path.read_bytes()
            path.write_bytes(whole[:30] + bytes([whole[30] ^ 1]) + whole[31:])
            self.assertIn(path.name, self.braid("verify", status=6))
            path.write_bytes(whole)

    @extended
    def test_indexes_projections_and_chunks(self):
        def photo(text):
            return "base64:" + base64.b64encode(text.encode() * 8000).decode()

        self.create(INDEXED, [node(KEY, email=MAIL, city=CITY, face=[1, 0], photo=photo(LINK)),
                              node("a", city="Oslo", face=[0, 1], photo=photo("p" * 36)),
                              node("b"), edge("a", KEY), edge(KEY, "b"), edge("b", "a")])
        self.braid("projection enable lineage")
        self.braid("optimize")
        self.put("main", node(KEY, face=[1, 1]))
        kept = self.people()["a"]
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, MAIL, CITY, LINK), (1, 2, 0))
        self.assertEqual(self.people(), {"a": kept, "b": {}})
        self.assertEqual(len(self.json("projection closure Knows")["rows"]), 1)
        self.assertEqual(self.query("match { $p: Person } return { $p.name } "
                                    "order { nearest($p.face, [1, 0]) } limit 1"), [("a",)])

    def test_packed_bulk_write_with_a_file_that_becomes_empty(self):
        names = [f"p{i}" for i in range(8200)]
        commit = self.create(rows=[*map(node, names), node(KEY), edge("p1", KEY, id=LINK)])
        files = set(self.graph.glob("objects/*/*/*"))
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, LINK), (1, 1, 0))
        self.assertEqual(files & set(self.graph.glob("objects/*/*/*")), set())
        self.assertEqual(list(self.people()), sorted(names))
        self.assertNotIn(KEY, self.braid(f"show {commit}"))

    def test_schemaless_graph(self):
        other = {"labels": ["Person"], "id": "a", "data": {"age": 1}}
        self.create("schemaless", [other, {"labels": ["Person"], "id": KEY, "data": {CITY: MAIL}},
                                   {"edge": "KNOWS", "from": "a", "to": KEY, "id": LINK}])
        self.braid("optimize")
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, MAIL, CITY, LINK), (1, 1, 0))
        self.assertEqual(self.export(), [other])

    def test_dropped_types_and_properties(self):
        first = self.create(SCHEMA + "node Pet {\n name: String @key\n}",
                            [node(LINK, "Pet"), node(KEY, city=CITY), node("a", city="Oslo")])
        self.braid("optimize")
        self.apply(SCHEMA.replace("city: String?", ""), "--yes")
        self.erase(f"--node Person {KEY}", KEY, CITY)
        self.erase(f"--node Pet {LINK}", LINK)
        self.assertEqual(self.export(f"--at {first}"), [node("a", city="Oslo")])

    def test_edge_that_was_moved_away_from_the_node(self):
        self.create(rows=ROWS + PERSON)
        self.load([edge("Alice", "Bob", id=LINK)], mode="replace")
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, LINK), (1, 1, 0))

    def test_value_of_a_pending_merge(self):
        self.create(rows=ROWS + PERSON, branches=["side"])
        self.put("main", node(KEY, city="x"))
        self.put("side", node(KEY, city="y"), node("Dave"))
        [conflict] = self.merge("side --strategy manual", status=4)["conflicts"]
        self.braid(f"branch resolve {conflict['conflict']} --value", json.dumps(CITY))
        self.erase(f"--node Person {KEY}", KEY, CITY)
        self.merge("side")
        self.assertEqual(list(self.people()), [*OTHERS, "Dave"])

    def test_actor_name(self):
        self.create()
        self.braid(f"mutate --as {KEY} -e", 'insert Person { name: "Dave" }')
        self.assertEqual(self.erase(f"--actor-name {KEY} --as {KEY}", KEY), (0, 0, 1))
        self.assertIsNone(self.log()[0]["actor"])
        self.assertIn("Dave", self.people())

    def test_requests_that_change_nothing(self):
        self.create()
        head = self.json("audit")
        self.refused("confirmation_required", "erase --node Person Bob")
        self.refused("bad_request", "erase --yes")
        self.refused("bad_request", "erase --node Persn Bob --yes")
        self.assertEqual(self.json("erase --node Person Bob --dry-run")["edges"], 1)
        self.refused("not_found", "erase --node Person Bo --yes")
        self.assertEqual(self.json("erase --node Person Bo --yes --if-exists")["nodes"], 0)
        self.assertEqual(self.json("audit"), head)

    @extended
    def test_stores_of_format_1(self):
        for packed in sorted(SOURCE.glob("tests/compat/v1/*/graph.tar.gz")):
            with self.subTest(packed.parent.name), tarfile.open(packed) as archive:
                archive.extractall(self.folder / packed.parent.name)
                [self.graph] = (self.folder / packed.parent.name).iterdir()
                self.erase_first_node()

    def erase_first_node(self):
        before = {name: self.export(f"--branch {name}") for name in self.branches()}
        first = next(row for row in before["main"] if "type" in row)
        field, key = next(iter(first["data"].items()))
        report = self.json(f"erase --accept-clock --yes --node {first['type']}", str(key))
        self.assertEqual(report["nodes"], 1)
        self.verify()
        for name, rows in before.items():
            kept = [row for row in rows if key not in (row.get("from"), row.get("to"))
                    and (row.get("type"), row.get("data", {}).get(field)) != (first["type"], key)]
            self.assertEqual(self.export(f"--branch {name}"), kept)

    def test_frozen_store(self):
        with tarfile.open(SOURCE / "tests/compat/v6/erasure/graph.tar.gz") as archive:
            archive.extractall(self.folder)
        self.graph = self.folder / "g"
        self.verify()
        self.assertEqual(self.values("age"), {"Alice": 31})
        self.assertEqual(self.values("age", "--at HEAD~1"), {"Alice": 30})
        self.assertEqual([(row["nodes"], row["edges"], row["names"])
                          for row in self.json("erasures")["rows"]], [(1, 1, 0), (0, 0, 1)])


class UnchangedRows(TruncationCase):
    """These commits write their rows again without changing a value."""

    BULK_ROWS = 24  # with their padding, more than a log record takes
    PLAIN = "node Person { name: String @key, padding: String?, mail: String }\n"
    CONSTRAINT = "CREATE CONSTRAINT {0} FOR (p:Person) REQUIRE p.{0} IS UNIQUE"

    def start_with(self, schema, count, branches=()):
        self.create(schema, [node(f"p{i}", mail=f"m{i}", padding="x" * 60_000) | {"id": f"p{i}"}
                             for i in range(count)], branches)

    def erase(self, name):
        self.assertEqual(self.json(f"erase --node Person {name} --yes")["nodes"], 1)
        self.verify()

    def copy_to(self, name, *words):
        done = self.run_program([BRAID, *words, name])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.graph = self.folder / name
        self.verify()

    def verify_copies(self):
        self.braid("backup saved")
        self.copy_to("restored", "restore", "saved")
        (self.graph / "FORMAT").unlink()
        self.copy_to("salvaged", "repair", "restored", "--into")

    def test_a_constraint_of_a_schemaless_graph(self):
        self.start_with("schemaless", self.BULK_ROWS)
        self.mutate("main", self.CONSTRAINT.format("mail"))
        self.erase("p7")
        self.verify_copies()

    def test_a_unique_property_of_a_typed_graph(self):
        self.start_with(self.PLAIN, self.BULK_ROWS)
        self.apply(self.PLAIN.replace("String }", "String @unique }"))
        self.erase("p7")

    def merge_drop_and_revert(self, schema, count):
        self.start_with(schema, count, ["side"])
        self.mutate("side", self.CONSTRAINT.format("mail"))
        self.mutate("side", self.CONSTRAINT.format("name"))
        self.mutate("main", "CREATE (:Person {name: 'new', mail: 'new'})")
        self.merge("side")
        self.braid("revert", self.mutate("main", "DROP CONSTRAINT mail"))
        self.erase("p1")
        self.erase("p2")

    def test_a_small_merge_drop_and_revert(self):
        self.merge_drop_and_revert("schemaless", 5)

    @extended
    def test_a_bulk_merge_drop_and_revert_before_and_after_cleanup(self):
        for schema in (self.PLAIN, "schemaless"):
            self.merge_drop_and_revert(schema, self.BULK_ROWS)
            self.clean("--keep 3")
            self.erase("p3")
            self.expire()
            self.erase("p4")
        self.verify_copies()


if __name__ == "__main__":
    unittest.main()
