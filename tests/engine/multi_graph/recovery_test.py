# SPDX-License-Identifier: Apache-2.0
"""Multi-graph transactions that are killed, and what they hold back until they are recovered."""

import shutil
import unittest

import bank_case as bank
from bank_case import AFTER, BEFORE, DECIDED, RECOVER, A, B, BankCase, C, add, groups, transfer
from tiers import extended


class Recovery(BankCase):
    def each_kill(self, words):
        """Kills before each record, key file change and the answer. Yields the durable records."""
        calls = self.record(words)
        for index, call in enumerate(calls):
            if (index in groups(calls) or call.place == "answer"
                    or (".key" in call.place and call.kind.startswith(("rename", "unlink")))):
                self.kill_at(words, calls, index)
                yield len(groups(calls[:index]))

    def test_kill_at_each_step_of_a_commit(self):
        self.ask(*bank.transaction((A, add(0))))
        seen = set()
        for records in self.each_kill(transfer()):
            seen.add(records)
            with self.subTest(records):
                self.copy("graph", "killed")
                self.ask(*RECOVER)
                self.assertEqual(self.balances(), AFTER if records >= DECIDED else BEFORE)
                self.assertEqual(self.keys(), [])
                self.copy("killed", "graph")
                self.assertEqual(self.ask(*transfer())["replayed"], records >= DECIDED)
                self.assert_ended(AFTER)
        self.assertEqual(seen, set(range(10)))

    def test_a_held_branch_is_protected_only_after_the_recovery(self) -> None:
        self.interrupt(DECIDED)
        self.fails("busy", "branch", "protect", B, "main")
        self.ask(*RECOVER)
        self.ask("branch", "protect", B, "main")
        self.assert_ended(AFTER)

    @extended
    def test_compensation_marker_fixes_the_direction(self):
        self.interrupt(DECIDED + 1)
        seen = set()
        for records in self.each_kill((*RECOVER, "--roll-back")):
            seen.add(records)
            with self.subTest(records):
                self.ask(*RECOVER)
                self.assert_ended(BEFORE if records else AFTER)
        self.assertEqual(seen, set(range(8)))
        self.assertFalse(self.ask(*transfer())["replayed"])

    @extended
    def test_compensation_restores_a_bulk_change(self):
        self.change(A, "MATCH (a) CREATE (a)-[:Trusts]->"
                       "(:Account {name: 'y', balance: 1, owner: 'bob'})")
        before = self.export()
        self.interrupt(-3, bank.transaction(
            (A, "MATCH (a:Account {name: 'y'}) DETACH DELETE a"),
            (A, "MATCH (a:Account) SET a.owner = 'bob' CREATE (a)-[:Trusts]->(a)"),
            (A, "UNWIND range(1, 4200) AS i CREATE (:Note {name: toString(i)})"), (B, add(1))))
        self.expire()
        self.assertEqual(self.column(A, "MATCH (x:Note) RETURN count(*) AS n"), [4200])
        self.ask(*RECOVER, "--roll-back")
        self.assertEqual(self.export(), before)
        self.fails("constraint_violation", "mutate", A, "-e",
                   'insert Account { name: "z", balance: 0, owner: "bob" }')
        self.assert_ended(BEFORE)

    def test_prepared_graph_holds_conflicting_writes_after_a_rebuild(self):
        side = ("--branch", "side")
        for graph in bank.GRAPHS:
            self.ask("branch", "create", graph, "side")
        self.change(B, "CREATE (:Note {name: 'on main'})")
        self.interrupt(DECIDED, (*transfer(), *side))
        (row,) = self.unfinished(B)
        self.assertEqual((row["state"], row["applied"], row["branch"], row["graphs"]),
                         ("prepared", False, "side", ["a", "b", "c"]))
        shutil.rmtree(self.folder / B / "state")
        self.change(B, "CREATE (:Note {name: 'another type'})", *side)
        self.change(B, "CREATE (:Account {name: 'another branch', balance: 0})")
        self.ask("kv", "put", B, "k", "v")
        self.write_file("rows.jsonl", {"type": "Account", "data": {"name": "y", "balance": 1}})
        self.write_file("wider.pg", bank.SCHEMA + "node More { n: I32 }")
        for words in [("mutate", B, "--lang", "cypher", "-e", add(1), *side),
                      ("mutate", B, "-e", 'insert Trusts { from: "x", to: "x" }', *side),
                      ("mutate", B, "-e", 'insert Note { name: "n" }', "--fence", "1:1", *side),
                      ("load", B, "--data", "rows.jsonl", *side),
                      ("schema", "apply", B, "--schema", "wider.pg", *side),
                      ("branch", "merge", B, "main", "--into", "side"),
                      ("branch", "merge", B, "side", "--delete-branch"),
                      ("branch", "delete", B, "side", "--yes"),
                      ("fence", "clear", B, *side),
                      bank.transaction((B, add(1)), (C, add(1)))]:
            with self.subTest(words):
                details = self.fails("busy", *words)
                self.assertEqual(details["transaction"], row["transaction"])
                self.assertIn("braid transaction recover", details["remedy"])
        self.ask(*RECOVER)
        self.change(B, add(1), *side)
        self.assertEqual(self.column(B, bank.BALANCE, *side), [111])
        self.assert_ended(BEFORE)

    def test_prepared_values_are_not_stored_in_plain_text(self):
        text = "CREATE (:Note {name: 'canary'})"
        self.interrupt(bank.PREPARED, bank.transaction((A, text), (B, text), (C, text)))
        self.assertEqual(len(self.keys()), 1)
        for path in self.folder.glob("graph/**/*"):
            self.assertFalse(path.is_file() and b"canary" in path.read_bytes(), path)

    @extended
    def test_operator_ends_what_recovery_cannot(self):
        self.interrupt(DECIDED)
        self.copy("graph", "killed")
        with self.subTest("the coordinator is lost, and returns"):
            self.assertEqual(self.fails("unavailable", "transaction", "recover", C)["graph"], "a")
            self.fails("confirmation_required", "transaction", "settle", C, "id")
            self.assertIsNone(self.ask("transaction", "settle", C, "id", "--yes")["transaction"])
            self.assertFalse(self.settle(C)["applied"])
            self.change(C, add(1))
            self.assertEqual(self.ask(*RECOVER)["rows"][0]["state"], "rolled_back")
            self.assert_ended([100, 100, 101])
        for direction, balances in [((), AFTER), (("--roll-back",), BEFORE)]:
            with self.subTest("a participant is lost", direction=direction):
                self.copy("killed", "graph")
                self.fails("unavailable", *RECOVER[:-2], *direction)
                self.settle(A)
                self.ask(*RECOVER[:-2])
                self.assert_ended(balances[:2], (A, B))
        with self.subTest("the key is lost"):
            self.copy("killed", "graph")
            self.keys()[0].write_bytes(bytes(32))
            self.fails("precondition_failed", *RECOVER, "--roll-back")
            self.keys()[0].unlink()
            self.assertIn("settle", self.fails("precondition_failed", *RECOVER)["remedy"])
            self.assertEqual([self.settle(graph)["applied"] for graph in bank.GRAPHS],
                             [True, False, False])
            self.fails("precondition_failed", *transfer())
            self.assert_ended([70, 100, 100])

    def test_server_recovers_without_a_request(self):
        self.interrupt(DECIDED)
        self.serve(graphs=[B])
        self.wait_until(lambda: "transaction_in_doubt" in str(self.server.events()))
        self.post("/graphs/b/multi-graph/recover", {}, status=503)
        self.server.stop()
        self.serve(graphs=bank.GRAPHS)
        self.wait_until(lambda: "transaction_recovered" in str(self.server.events()))
        self.assert_ended(AFTER)


if __name__ == "__main__":
    unittest.main()
