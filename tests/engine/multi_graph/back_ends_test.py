# SPDX-License-Identifier: Apache-2.0
"""One transaction over S3, a directory and PostgreSQL."""

import unittest

from bank_case import AFTER, B, BankCase, add, groups, tracing, transfer
from services import Minio, Postgres
from tiers import extended


class BackEnds(BankCase):
    def setUp(self):
        super().setUp()
        self.minio, postgres = self.enterContext(Minio()), self.enterContext(Postgres())
        self.environment |= self.minio.env | postgres.env
        self.graphs = (self.minio.url("a"), B, postgres.url("c"))
        for graph in self.graphs[::2]:
            self.open_bank(graph)

    def stored_keys(self):
        return [key for key in self.minio.keys("a") if key.endswith(".key")]

    def test_another_process_completes_a_killed_transaction(self):
        graphs = self.graphs
        first = self.ask(*transfer(graphs))
        self.assertEqual(self.ask(*transfer(graphs)), first | {"replayed": True})
        self.assertEqual(self.balances(graphs), AFTER)
        calls = self.record(transfer(graphs, "recorded"))
        apply = groups(calls)[1]  # on the directory, after the decision in S3
        tracing.strike(*self.traced(transfer(graphs, "killed")), calls, apply, tracing.KILL)
        self.assertEqual(len(self.stored_keys()), 1)
        self.fails("busy", "mutate", graphs[2], "--lang", "cypher", "-e", add(1), "--wait", "100")
        self.assertEqual(self.balances(graphs), [10, 120, 140])
        self.assertTrue(self.ask(*transfer(graphs, "killed"), "--wait", "100")["replayed"])
        self.assert_ended([10, 130, 160], graphs)
        self.assertEqual(self.stored_keys(), [])

    @extended
    def test_server_must_be_the_writer_of_every_graph(self):
        other = self.serve(graphs=[self.graphs[2]])
        self.serve(graphs=self.graphs)
        request = {"statements": [{"graph": name, "query": add(1), "lang": "cypher"}
                                  for name in "abc"]}
        self.post("multi-graph", request, status=503)
        other.kill()
        self.wait_until(lambda: self.request("POST", "multi-graph", request,
                                             {"Idempotency-Key": "k"}).status == 200)
        self.assertEqual(self.balances(self.graphs), [101, 101, 101])


if __name__ == "__main__":
    unittest.main()
