# SPDX-License-Identifier: Apache-2.0
"""Proposing a schema, and converting a schemaless graph to it."""

import random
import unittest

from graph_case import BRAID, lines_of
from tiers import extended
from truncation_case import TruncationCase, secret

NODES = "MATCH (n) RETURN id(n), labels(n), properties(n)"
EDGES = "MATCH (a)-[r]->(b) RETURN id(r), type(r), id(a), id(b), properties(r)"
CONVERT = "schema apply --convert --schema -"


def row(name, labels, /, **data):
    return {"id": name, "labels": labels.split(), "data": data}


def link(name, kind, source, target, /, **data):
    return {"id": name, "edge": kind, "from": source, "to": target, "data": data}


PEOPLE = [row("ann", "Admin Person", name=secret(1)), row("bob", "Person", name=secret(2)),
          row("x", "Node", Size=1), link("e", "ACTED_IN", "ann", "x", role=secret(3)),
          link("f", "knows", "bob", "ann")]


class Conversion(TruncationCase):
    def convert(self, options=""):
        return self.apply(self.braid(f"schema propose {options}"), f"--convert {options}")

    @extended
    def test_random_graphs_read_the_same_before_and_after(self):
        values = {"s": ["", "ø"], "Whole": [1, -2**63], "f": [0.1, 2.0], "flag": [True, False],
                  "mixed": [1, 1.5, "1", [1, "a"]], "list": [[], [1, 2]], "id": ["a"],
                  "u": [2**63, 0]}
        for seed, count in enumerate((5, 60, 9000)):
            pick = random.Random(seed)

            def data(pick=pick):
                return {name: pick.choice(values[name]) for name in sorted(values)
                        if pick.random() < 0.6}
            nodes = [row(f"n{i}", pick.choice(["A", "A B", "A B c", "D E"]), **data())
                     for i in range(count)]
            edges = [link(f"e{i}", pick.choice(["Edge", "A", "x_y", "XY"]),
                          *(one["id"] for one in pick.choices(nodes, k=2)), **data())
                     for i in range(count)]
            self.create("schemaless", nodes + edges, ["old"])
            self.convert()
            self.assertEqual(len(self.commits()), 2)
            for options in ("", "--at HEAD~1", "--branch old", ""):
                found = sorted((n, sorted(labels), data)
                               for n, labels, data in self.query(NODES, options))
                self.assertTrue(found == sorted(tuple(one.values()) for one in nodes))
                self.assertTrue(sorted(self.query(EDGES, options)) ==
                                sorted(tuple(one.values()) for one in edges))
                self.assertEqual(self.query("MATCH (n:A) RETURN count(n)", options),
                                 [(sum("A" in one["labels"] for one in nodes),)])
                if options == "--branch old":
                    self.verify()
                    self.expire()
                    self.drop_state()
            self.verify()

    def test_statements_and_declarations_keep_working(self):
        self.create("schemaless", PEOPLE)
        for text in ("CONSTRAINT size FOR (n:Node) REQUIRE n.Size IS UNIQUE",
                     "INDEX later FOR (n:Later) ON (n.at)",
                     "FULLTEXT INDEX names FOR (n:Person) ON EACH [n.name, n.bio]"):
            self.mutate("main", "CREATE " + text)
        self.refused("unsupported", "schema apply --schema -", data=self.braid("schema propose"))
        self.convert()
        self.assertEqual(self.query("MATCH (:Person)-[:knows]->(a:Person)-[r]->(n) "
                                    "WHERE type(r) = 'ACTED_IN' RETURN id(a), n.Size"),
                         [("ann", 1)])
        self.mutate("main", "MERGE (:Person:Admin {name: 'Cy'}) CREATE (:Person {name: 'Cy'})")
        self.assertEqual(self.query("CALL db.index.fulltext.queryNodes('names', 'cy') YIELD node "
                                    "RETURN node:Admin AS a ORDER BY a"), [(False,), (True,)])
        self.refused("constraint_violation", "mutate -e", "CREATE (:Node {Size: 1})")
        self.assertIn("index later", self.braid("schema show"))
        self.assertIsNone(self.convert()["commit"])

    def test_the_plan_lists_the_rows_that_do_not_fit(self):
        self.create("schemaless", [
            row("1", "", v=1), row("2", "P Q", v=2), row("3", "P", v="x"), row("4", "P"),
            row("5", "P", v=2**40), row("6", "K", k="other"), row("7", "K", k="7"),
            link("8", "R", "7", "4"), link("9", "r", "4", "4"), link("fits", "R", "3", "4")])
        schema = "node P { v: I32 } node K { k: String @key } edge R: P -> P"
        plan = self.json("schema plan --schema -", data=schema, status=1)
        self.assertEqual({one["id"]: one["constraint"] for one in plan["violations"]},
                         {"1": "label", "2": "label", "3": "type", "4": "required", "5": "type",
                          "6": "key", "8": "endpoint", "9": "label"})
        self.refused("constraint_violation", CONVERT + " --yes", data=schema)

    @extended
    def test_every_loss_needs_consent(self):
        for value, declared, read in (
                (1, "v: F64", 1.0), (2.0, "v: I64", 2),
                ([0.123456789], "v: Vector(1)", [0.12345679]),
                ({"$datetime": "2020-01-01T01:00+01:00"}, "v: DateTime",
                 "2020-01-01T00:00:00.000Z"),
                ({"$duration": "P1D"}, "v: String", "P1D"), (1, "", None)):
            self.create("schemaless", [row("a", "P", v=value)])
            self.refused("confirmation_required", CONVERT, data=f"node P {{ {declared} }}")
            self.apply(f"node P {{ {declared} }}", "--convert --yes")
            self.assertEqual(self.export()[0]["data"].get("v"), read)
        self.create("schemaless", [row("a", "P", v=[0.1], **{"a\nb": 1})])
        self.refused("confirmation_required", CONVERT, data=self.braid("schema propose"))

    def test_a_proposal_omits_a_type_constraint_that_converted_values_would_break(self):
        self.create("schemaless", PEOPLE)
        self.braid("mutate -e", "CREATE CONSTRAINT c FOR (n:Pin) REQUIRE n.at IS :: POINT; "
                                "CREATE (:Pin {at: point({x: 1, y: 2})})")
        self.assertIn("// Omitted: constraint c", self.braid("schema propose"))
        self.apply(self.braid("schema propose"), "--convert --yes")
        self.assertEqual(self.query("MATCH (n:Pin) RETURN n.at"), [("SRID=7203;POINT (1 2)",)])

    def test_cleanup_after_a_unique_constraint_takes_the_place_of_a_dropped_one(self):
        self.create("schemaless", PEOPLE)
        self.braid("mutate -e", """
            CREATE CONSTRAINT v FOR (n:A) REQUIRE n.v IS UNIQUE; CREATE (:A {v: 1}), (:A {u: 1});
            CREATE CONSTRAINT u FOR (n:A) REQUIRE n.u IS UNIQUE; CREATE (:A {u: 2});
            DROP CONSTRAINT v; MATCH (n:A {u: 1}) DELETE n; CREATE (:B)""")
        self.expire()
        self.verify()
        self.drop_state()
        self.braid("mutate -e", "CREATE (:A {u: 1, v: 1})")
        self.refused("constraint_violation", "mutate -e", "CREATE (:A {u: 2})")
        self.verify()

    def test_history_crosses_the_conversion_and_merges_do_not(self):
        first = self.create("schemaless", PEOPLE, ["old"])
        conversion = self.convert()["commit"]
        last = self.mutate("main", "MATCH (n:Node) SET n.Size = 2")
        self.mutate("old", "CREATE (:Other)")
        for command in ("log", "projection lineage"):
            text = self.braid(f"{command} --node Node x --json")
            self.assertRegex(text.replace("\n", ""), f"{last}.*{conversion}.*{first}")
        for command in ("diff old main", "diff main old", f"show {conversion}", "feed"):
            self.assertIn(secret(1), self.braid(command + " --json"))
        for command in ("branch merge old", "branch merge main --into old", f"revert {conversion}",
                        f"revert {first}", "cherry-pick old"):
            self.refused("unsupported", command)
        self.braid("branch create new")
        self.mutate("new", "CREATE (:Node {Size: 3})")
        self.merge("new")
        before = self.export(), self.export("--branch old")
        self.braid("backup backups")
        self.assertEqual(self.run_program([BRAID, "restore", "backups", "copy"]).returncode, 0)
        self.graph = self.folder / "copy"
        self.assertEqual((self.export(), self.export("--branch old")), before)
        self.verify()

    @extended
    def test_erasure_reaches_both_sides_and_no_namesake(self):
        for label, expires in (("Admin", False), ("Person", False), ("Person", True)):
            self.create("schemaless", PEOPLE, ["old"])
            self.convert()
            self.load([{"type": "Node", "id": "bob", "data": {"Size": 5}}])
            if expires:
                self.expire()
            self.refused("not_found", "erase --node Unknown ann --yes")
            self.braid("erase --node Node bob --yes")
            self.braid(f"erase --node {label} ann --yes")
            self.assertEqual(self.holders(secret(1), secret(3)), {})
            for options in ("", "--branch old"):
                self.assertEqual(sorted(one[0] for one in self.query(NODES, options)), ["bob", "x"])
            self.verify()

    @extended
    def test_erasure_refuses_a_namesake_that_expired_history_cannot_tell_apart(self):
        self.create("schemaless", PEOPLE, ["old"])
        self.convert()
        self.load([{"type": "Node", "id": "bob", "data": {"Size": 5}}])
        self.braid("mutate -e", "MATCH (p:Person) WHERE id(p) = 'bob' SET p.name = 'Bob'")
        self.expire()
        self.refused("bad_request", "erase --node Node bob --yes")
        self.assertEqual(len(self.query(NODES, "--branch old")), 3)
        self.braid("erase --node Node bob --node Person bob --yes")
        self.assertEqual(self.holders(secret(2)), {})
        self.verify()

    def replace_bob_and_expire(self):
        """Converts, and gives the ids of Bob and his edge to rows of other types."""
        self.convert()
        self.braid("mutate -e", "MATCH (p:Person) WHERE id(p) = 'bob' DETACH DELETE p")
        self.load([{"type": "Node", "id": "bob", "data": {"Size": 5}},
                   link("f", "ACTED_IN", "ann", "x", role=secret(4))])
        self.expire()

    @extended
    def test_erasure_tells_a_deleted_row_from_its_namesake_by_its_labels(self):
        self.create("schemaless", PEOPLE, ["old"])
        self.replace_bob_and_expire()
        report = self.json("erase --node Node bob --edge ACTED_IN f --yes")
        self.assertEqual([(row.get("type"), row["id"]) for row in report["namesakes"]],
                         [("Person", "bob"), (None, "f")])
        self.assertEqual(self.holders(secret(4)), {})
        self.assertEqual(len(self.query(NODES)), 2)
        self.assertEqual(len(self.query(NODES, "--branch old")), 3)
        self.assertEqual(len(self.query(EDGES, "--branch old")), 2)
        self.load([{"type": "Node", "id": "bob", "data": {"Size": 6}}])
        self.assertNotIn("namesakes", self.json("erase --node Person bob --yes"))
        self.assertEqual(self.holders(secret(2)), {})
        self.assertEqual(len(self.query(NODES)), 3)
        self.verify()

    @extended
    def test_erasure_refuses_a_namesake_that_labels_cannot_tell_apart(self):
        for label, branches, other in (("Node", ["old", "older"], "Person"),
                                       ("Guest", ["old"], "Guest")):
            self.create("schemaless", [PEOPLE[0], row("bob", label, name=secret(2)), *PEOPLE[2:]],
                        branches)
            for branch in ["main", *branches[1:]]:
                self.braid(f"mutate --branch {branch} -e",
                           f"MATCH (n) WHERE id(n) = 'bob' REMOVE n:{label} SET n:Person")
            self.replace_bob_and_expire()
            self.refused("bad_request", "erase --node Node bob --yes")
            self.assertEqual(len(self.query(NODES, "--branch old")), 3)
            self.braid(f"erase --node Node bob --node {other} bob --yes")
            self.assertEqual(self.holders(secret(2)), {})
            self.verify()

    def test_a_series_stays_with_its_node(self):
        self.create("schemaless", PEOPLE)
        self.braid("series append pulse --node ann --time 2020-01-01 --value 1")
        self.convert()
        self.braid("series append pulse --node ann --time 2020-01-02 --value 2")
        text = "MATCH (n:Admin) CALL series.range(n, 'pulse') YIELD value RETURN value"
        self.assertEqual(self.query(text), [(1,), (2,)])
        self.assertEqual(lines_of(self.output("series list --orphaned --format jsonl")), [])
        self.braid("series append pulse --node Admin:ann --time 2020-01-03 --value 3")
        self.refused("bad_request", "query -e", text)


if __name__ == "__main__":
    unittest.main()
