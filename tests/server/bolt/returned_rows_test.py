# SPDX-License-Identifier: Apache-2.0
"""A repeated write returns its stored records, or says that it cannot."""

import unittest

from raw_case import BoltCase

TEXT = "MATCH (p:Person {name: 'Bob'}) SET p.age = p.age + 1 RETURN p.age, p"
KEY = {"idempotency_key": "k"}


class ReturnedRows(BoltCase):
    def test_records_are_repeated_until_an_erasure(self):
        self.create()
        self.serve()
        client = self.connect()
        for _ in range(2):
            [[age, node]] = client.run(TEXT, tx_metadata=KEY).rows
            self.assertEqual((age, node.fields[-1]), (41, "Person:Bob"))
        over_http = self.post("mutate", {"query": TEXT}, headers={"Idempotency-Key": "k"})
        self.assertTrue(over_http["rows_unavailable"])
        self.braid("erase --node Person Carol --yes")
        for options in ({}, {"notifications_minimum_severity": "OFF"}):
            summary = client.run(TEXT, tx_metadata=KEY, **options).summary
            self.assertIs(summary["rows_unavailable"], True)
            self.assertIn("rows_unavailable: ", str(summary["statuses"]))


if __name__ == "__main__":
    unittest.main()
