# SPDX-License-Identifier: Apache-2.0
"""Loads as steps of a transaction."""

import unittest

from api_case import url
from transactions_test import ACTORS, POLICY, SCHEMA, SET, TOTAL, Transaction, TransactionCase

PAYS = "MATCH (a)-[:Pays]->(b) RETURN a.id, b.id ORDER BY a.id"
KEYS = {"type": "Pays", "from_column": "a", "to_column": "b", "foreign_key": True,
        "skip_dangling": True}


class Loading(Transaction):
    def load(self, text, kind="Account", mode="append", **fields):
        path = url(f"{self.path}/load/file", type=kind, mode=mode, **fields)
        return self.case.request("POST", path, text, {"Content-Type": "text/csv"},
                                 self.token).json()

    def accounts(self, *rows, **fields):
        """The error code, or None."""
        return self.load("\n".join(["id,balance,owner", *rows]), **fields).get("code")

    def files(self, *data, **fields):
        return self.attempt("commands/load", {"data": list(data), **fields})


class LoadCase(TransactionCase):
    schema = SCHEMA + "edge Pays: Account -> Account"


class Steps(LoadCase):
    def setUp(self):
        super().setUp()
        self.launch()

    def test_loads_and_statements_see_each_other_and_commit_once(self):
        self.braid("optimize --all")
        before = len(self.log())
        for end, edges, commits in (("rollback", [], 0), ("commit", [(7, 8), (8, 0)], 1)):
            tx = Loading(self)
            tx.run("CREATE (:Account {id: 7, balance: 1})")
            self.assertEqual(tx.accounts("7,5,ada"), "key_conflict")
            self.assertIsNone(tx.accounts("8,2,ada"))
            staged = tx.load("from,to\n7,8\n8,0\n", "Pays")
            self.assertEqual((staged["commit"], staged["total_entities"]), (None, 2))
            self.assertEqual((tx.run(PAYS), self.rows(PAYS)), ([(7, 8), (8, 0)], []))
            tx.run(SET, id=8, balance=20)
            tx.send(end)
            self.assertEqual((self.rows(PAYS), len(self.log()) - before), (edges, commits))
        self.assertEqual(self.rows(TOTAL), [(421,)])
        self.verify()

    def test_a_failed_load_and_a_dry_run_stage_nothing(self):
        tx = Loading(self)
        tx.run("MATCH (a:Account {id: 3}) DELETE a")
        self.assertEqual(tx.load("from,to\n0,1\n0,3\n", "Pays")["code"], "constraint_violation")
        self.assertEqual(tx.accounts("8,2,ada", "9,x,ada"), "type_error")
        self.assertIsNone(tx.accounts("8,2,ada", dry_run=1))
        tx.send("commit")
        self.assertEqual((self.rows(TOTAL), self.rows(PAYS)), ([(300,)], []))

    def test_the_modes_apply_to_staged_rows(self):
        tx = Loading(self)
        tx.run("CREATE (:Account {id: 7, balance: 1, owner: 'cy'})")
        for mode, owner in (("merge", "cy"), ("replace", None)):
            tx.load("id,balance\n7,2\n", mode=mode)
            self.assertEqual(tx.run("MATCH (a {id: 7}) RETURN a.balance, a.owner"), [(2, owner)])
        self.assertIsNone(tx.accounts("0,5,ada", mode="overwrite"))
        tx.send("commit")
        self.assertEqual(self.rows(TOTAL), [(5,)])
        self.verify()

    def test_a_load_conflicts_with_writes_to_what_it_read(self):
        create = "CREATE (:Account {id: %d, balance: 0})"
        changed = "read_set_changed"
        for step, other, code in (
                (lambda tx: tx.accounts("8,1,ada"), create % 9, None),
                (lambda tx: tx.accounts("10,1,ada"), create % 10, changed),
                (lambda tx: tx.accounts("0,1,ada", mode="overwrite"), create % 11, changed),
                (lambda tx: tx.accounts("0,100,ada", "30,1,ada", mode="merge"),
                 "MATCH (a:Account {id: 0}) SET a.balance = 3", changed),
                (lambda tx: tx.load("from,to\n0,1\n", "Pays"),
                 "MATCH (a:Account {id: 1}) DELETE a", changed),
                (lambda tx: tx.accounts("2,1,ada", "20,1,ada", skip_bad_rows=1),
                 "MATCH (a:Account {id: 2}) DELETE a", changed),
                (lambda tx: tx.files({"text": "a,b\n0,0\n0,12\n", **KEYS}), create % 12, changed)):
            tx = Loading(self)
            step(tx)
            self.change(other)
            self.assertEqual(tx.code("commit"), code, other)

    def test_a_retry_replays_only_the_same_load(self):
        outcomes = []
        for row in ("8,1,ada", "8,1,ada", "8,2,ada"):
            tx = Loading(self, headers={"Idempotency-Key": "k"})
            self.assertIsNone(tx.accounts(row))
            tx.files({"name": "notes.jsonl", "text": '{"type":"Note","data":{"text":"n"}}'})
            outcomes.append(tx.code("commit"))
        self.assertEqual(outcomes, [None, None, "idempotency_conflict"])
        self.assertEqual(self.rows("MATCH (n) RETURN count(*), sum(n.balance)"), [(6, 401)])

    def test_it_writes_only_to_the_branch_of_the_transaction(self):
        self.braid("branch create b")
        tx = Loading(self, branch="b")
        self.assertEqual(tx.accounts("7,4,ada", branch="main"), "bad_request")
        self.assertIsNone(tx.accounts("8,1,ada"))
        tx.files({"type": "Account", "text": "id,balance\n9,2\n"})
        tx.send("commit")
        self.assertEqual([self.rows(TOTAL), self.rows(TOTAL, branch="b")], [[(400,)], [(403,)]])

    def test_what_a_transaction_cannot_do_is_refused(self):
        self.assertEqual(Loading(self, read_only=True).accounts("8,1,ada"), "read_only")
        tx = Loading(self)
        self.assertEqual(tx.files({"name": "a.nt", "text": "<a:a> <a:b> <a:c> ."})["code"],
                         "unsupported")
        tx.load("id,from,to\ne,0,1\n", "Pays")
        self.assertEqual(tx.load("id,from,to\ne,0,2\n", "Pays", "replace")["code"], "unsupported")
        self.assertEqual(tx.run(PAYS), [(0, 1)])

    def test_more_rows_than_a_log_record_holds(self):
        tx = Loading(self)
        self.assertIsNone(tx.accounts(*(f"{10 + i},1,ada" for i in range(20_000))))
        self.assertEqual(tx.run(TOTAL), [(20_400,)])
        tx.send("commit")
        self.assertEqual(self.rows(TOTAL), [(20_400,)])
        self.verify()


class Guards(LoadCase):
    def test_the_policy_and_row_rules_apply(self):
        self.launch("--identities", self.write_identities(**ACTORS),
                    "--policy", self.write_file("policy.json", POLICY))
        self.assertEqual(Loading(self, "reader").accounts("8,1,ada"), "denied")
        tx = Loading(self, "ada")
        for row, mode in (("8,1,bob", "append"), ("1,1,ada", "merge"), ("8,1,ada", "overwrite")):
            self.assertIn(tx.accounts(row, mode=mode), ("denied", "key_conflict",
                                                        "constraint_violation"))
        self.assertIsNone(tx.accounts("8,1,ada"))
        tx.files({"text": "a,b\n8,0\n8,1\n", **KEYS})  # account 1 is hidden
        tx.token = "token-admin"
        self.assertEqual(tx.accounts("9,1,ada"), "not_found")
        tx.token = "token-ada"
        tx.send("commit")
        admin = Transaction(self, "admin")
        self.assertEqual((admin.run(TOTAL), admin.run(PAYS)), ([(401,)], [(8, 0)]))

    def test_a_load_beyond_a_limit_stages_nothing(self):
        self.launch("--max-transaction-size", "4M")
        tx = Loading(self)
        self.assertEqual(tx.accounts(*(f"{10 + i},1,{'o' * 5000}" for i in range(1000))),
                         "resource_limit")
        many = {"type": "Account", "text": "id,balance\n" + "7,1\n" * 100_000}
        self.assertEqual(tx.files(many, memory="64M")["details"]["resource"], "memory_bytes")
        self.assertEqual(tx.run(TOTAL), [(400,)])


class Schemaless(LoadCase):
    schema = "schemaless"

    def test_inference_sees_staged_nodes_and_its_retry_is_a_replay(self):
        self.launch()
        for is_retry in (False, True):
            tx = Loading(self, headers={"Idempotency-Key": "k"})
            tx.accounts("8,1,ada", "9,1,ada")
            for name, rows in (("pays.csv", "8,9"), ("links.csv", "x,y")):
                staged = tx.files({"name": name, "text": f"source,target\n{rows}\n"}, infer=True)
                self.assertNotIn("code", staged)
            self.assertEqual(tx.send("commit")["receipt"]["replayed"], is_retry)
        self.assertEqual(self.rows("MATCH (a)-->(b) RETURN labels(a), b.id ORDER BY labels(a)"),
                         [(["Account"], 9), (["Node"], "y")])

    def test_nodes_and_edges_are_staged(self):
        self.launch()
        tx = Loading(self)
        tx.accounts("8,1,ada")
        tx.load("from,to\n8,9\n", "Pays", create_nodes=1)
        self.assertEqual((tx.run(PAYS), tx.run(TOTAL), self.rows(PAYS)), ([(8, 9)], [(401,)], []))
        tx.send("commit")
        self.assertEqual(self.rows(PAYS), [(8, 9)])
        self.verify()


if __name__ == "__main__":
    unittest.main()
