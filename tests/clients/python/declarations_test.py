# SPDX-License-Identifier: Apache-2.0
"""Thousands of indexes and constraints, and the transactions and loads that run beside them."""

import contextlib
import random
import unittest

import braid
from branches_case import BranchesCase

TYPED = "".join(f"node L{i} {{ a: I64?  b: I64? }}\n" for i in range(150))
NAMES = "SHOW INDEXES YIELD name RETURN name ORDER BY name"


def unique(label, name="a"):
    return f"CREATE CONSTRAINT {label}{name} FOR (n:{label}) REQUIRE n.{name} IS UNIQUE"


class Declarations(BranchesCase):
    def test_the_log_holds_each_declaration_once(self):
        self.start(schema="schemaless\n" + "".join(
            f"index old{i}x on node L{i} (a) range\n" for i in range(4000)), branches=["b"])
        for i in range(10):
            self.graph.execute(f"CREATE INDEX new{i} FOR (n:L{i}) ON (n.b)")
            self.graph.on("b").execute(f"DROP INDEX old{i}x")
        self.graph.merge("b")
        log = b"".join(file.read_bytes() for file in (self.path / "log").iterdir())
        self.assertEqual((log.count(b"old77x"), len(self.rows(NAMES))), (1, 4000))

    def test_random_edits_hold_at_every_commit_and_after_reopening(self):
        for schema in TYPED, "schemaless\n" + "".join(
                f"constraint r{i} on node L{i} (b) type Integer\n" for i in range(150)):
            self.start(schema=schema, branches=())
            choose, declared, stored, history = random.Random(1), set(), [], {}
            for _ in range(250):
                label, name = f"L{choose.randrange(6)}", choose.choice("ab")
                values = [value for *place, value in stored if place == [label, name]]
                if choose.random() < 0.5:
                    value = choose.randrange(25)
                    if self.succeeds(label + name not in declared or value not in values,
                                     f"CREATE (:{label} {{{name}: {value}}})"):
                        stored.append((label, name, value))
                elif label + name in declared:
                    self.graph.execute(f"DROP CONSTRAINT {label}{name}")
                    declared.remove(label + name)
                elif self.succeeds(len(set(values)) == len(values), unique(label, name)):
                    declared.add(label + name)
                history[self.graph.log(limit=1)[0].id] = sorted((each,) for each in declared)
            with braid.open(self.path, read_only=True) as again:
                for commit, names in history.items():
                    self.assertEqual(self.rows(NAMES, again.at(commit)), names)

    def succeeds(self, is_valid, text):
        with contextlib.nullcontext() if is_valid else self.assertRaises(braid.InvalidError):
            self.graph.execute(text)
        return is_valid

    def test_a_declaration_stops_only_the_loads_of_its_label(self):
        for schema in TYPED, None:
            self.start(schema=schema, branches=())
            for i, count in enumerate((2, 5000)):
                for label in f"L{i + 5}", f"L{i}":
                    transaction = self.graph.transaction()
                    transaction.load([{"a": 1}] * count, label, infer=False)
                    self.graph.execute(f"CREATE INDEX FOR (n:L9{i}) ON (n.a)")
                    self.graph.execute(unique(f"L{i}", "a" if label == f"L{i}" else "b"))
                    if label == f"L{i}":
                        self.assertRaises(braid.ReadSetChangedError, transaction.commit)
                    else:
                        self.assertEqual(transaction.commit().nodes_inserted, count)

    def test_queries_share_a_transaction_with_declarations(self):
        for schema in TYPED, None:
            self.start(unique("L0"), schema=schema, branches=())
            for other in "CREATE (:L1)", unique("L7"), "CREATE (:L2)":
                transaction = self.graph.transaction()
                transaction.execute("MATCH (n:L1) RETURN count(*)")
                transaction.execute("DROP CONSTRAINT L0a")
                transaction.execute("CREATE INDEX i FOR (n:L1) ON (n.a)")
                transaction.execute("CALL db.awaitIndex('i')")
                names = transaction.execute(NAMES).fetchall()
                self.graph.execute(other)
                if other != "CREATE (:L2)":
                    self.assertRaises(braid.ReadSetChangedError, transaction.commit)
            transaction.commit()
            self.assertEqual([names, self.rows(NAMES)], [[("L7a",), ("i",)]] * 2)


if __name__ == "__main__":
    unittest.main()
