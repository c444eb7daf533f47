# SPDX-License-Identifier: Apache-2.0
"""Embedded transactions wait for the rows that another one has written."""

import concurrent.futures
import unittest

import braid

ADD = "MATCH (c:C {k: 1}) SET c.n = c.n + 1 RETURN c.n"


class Claims(unittest.TestCase):
    def setUp(self):
        self.graph = self.enterContext(braid.init(":memory:", "schemaless\n"))
        self.graph.load([{"id": "one", "k": 1, "n": 0}], "C", infer=False)
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(8))

    def add(self, _number=0):
        with self.graph.transaction() as transaction:
            return next(iter(transaction.execute(ADD)))[0]

    def waiter(self, work, *arguments, **options):
        future = self.pool.submit(work, *arguments, **options)
        self.assertTrue(concurrent.futures.wait([future], 0.3).not_done)
        return future

    def test_threads_that_return_the_row_need_no_retry(self):
        self.assertCountEqual(self.pool.map(self.add, range(120)), range(1, 121))

    def test_a_transaction_that_has_seen_nulls_runs_again(self):
        for number in range(1, 21):
            transaction = self.graph.transaction()
            transaction.execute("MATCH (c:C) RETURN c.k, null, [null, {a: null}]")
            transaction.execute("CREATE (:Note)")
            self.assertEqual(self.add(), number)
            transaction.commit()

    def test_a_rollback_ends_the_claim(self):
        transaction = self.graph.transaction()
        transaction.execute(ADD)
        waiter = self.waiter(self.add)
        transaction.rollback()
        self.assertEqual(waiter.result(8), 1)

    def test_a_load_waits_for_the_row(self):
        with self.graph.transaction() as transaction:
            transaction.execute(ADD)
            waiter = self.waiter(self.graph.load, [{"id": "one", "n": 50}], "C", infer=False,
                                 mode="merge")
        waiter.result(8)
        self.assertEqual(self.add(), 51)

    def test_closing_the_graph_ends_the_wait(self):
        transaction = self.graph.transaction()
        transaction.execute(ADD)
        waiter = self.waiter(self.graph.mutate, ADD)
        self.graph.close()
        self.assertRaises(braid.Error, waiter.result, 8)

    def test_the_main_thread_does_not_wait_for_its_own_transaction(self):
        transaction = self.graph.transaction()
        transaction.execute(ADD)
        second = self.graph.transaction()
        self.assertEqual([row[0] for row in second.execute(ADD)], [1])
        second.rollback()
        waiter = self.waiter(self.add)  # so the first claim has not been waited out
        transaction.commit()
        self.assertEqual(waiter.result(), 2)


if __name__ == "__main__":
    unittest.main()
