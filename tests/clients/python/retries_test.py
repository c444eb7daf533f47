# SPDX-License-Identifier: Apache-2.0
"""Retries return their rows, and empty inputs overwrite, wherever the graph is."""

import datetime as dt
import pickle
import unittest

import braid
from python_case import Held, LocalCase, Served

BIRTHDAY = "MATCH (p:Person {name: 'Ada'}) SET p.age = p.age + 1 RETURN p.age AS age"


class Local(LocalCase):
    def test_a_retry_returns_the_first_rows(self):
        for is_replay in False, True:
            rows = self.graph.execute(BIRTHDAY, key="k")
            self.assertEqual((rows.fetchall(), rows.receipt.replayed), ([(37,)], is_replay))
            self.assertFalse(rows.unavailable)

    def test_a_write_with_an_operation_returns_typed_rows(self):
        put = [{"op": "kv.put", "key": "a", "value": "b"}]
        for is_replay in False, True:
            receipt = self.graph.commit(put, BIRTHDAY + ", date('2001-02-03') AS day", key="k")
            self.assertEqual((receipt.rows.fetchall(), receipt.replayed, receipt.results[0]["op"]),
                             ([(37, dt.date(2001, 2, 3))], is_replay, "kv.put"))
        large = BIRTHDAY + ", range(1, 9000) AS all"
        self.graph.commit(put, large, key="large")
        with self.assertWarnsRegex(braid.QueryWarning, "^rows_unavailable: "):
            self.assertTrue(self.graph.commit(put, large, key="large").rows_unavailable)
        self.assertEqual(self.graph.commit(put).rows.fetchall(), [])

    def test_missing_rows_cannot_be_read_as_empty(self):
        large = BIRTHDAY + ", range(1, 9000) AS all"
        self.graph.execute(large, key="k")
        with self.assertWarnsRegex(braid.QueryWarning, "^rows_unavailable: "):
            rows = self.graph.execute(large, key="k")
        self.assertTrue(rows.receipt.replayed and rows.receipt.rows_unavailable)
        self.assertIn("rows unavailable", repr(rows))
        for read in (rows.fetchall, rows.fetchone, rows.first, rows.scalar, rows.to_dicts,
                     pickle.loads(pickle.dumps(rows)).fetchall):
            self.fails(braid.GoneError, read)

    def test_an_empty_input_overwrites_only_if_allowed(self):
        with self.assertWarnsRegex(braid.LoadWarning, "allow_empty"):
            self.assertIsNone(self.graph.load([], "Knows", mode="overwrite").commit)
        receipt = self.graph.load({"Knows": [], "Person": []}, mode="overwrite", allow_empty=True)
        self.assertEqual((receipt.nodes_deleted, receipt.edges_deleted), (2, 1))

    def test_a_transaction_returns_the_first_rows(self):
        for _ in range(2):
            with self.graph.transaction(key="k") as transaction:
                ages = [transaction.execute(BIRTHDAY).scalar() for _ in range(2)]
            self.assertEqual(ages, [37, 38])


class ThroughAServer(Served, Local):
    pass


class ThroughAnotherProgram(Held, Local):
    test_a_transaction_returns_the_first_rows = None  # the socket has no transactions


if __name__ == "__main__":
    unittest.main()
