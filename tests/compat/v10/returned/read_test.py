# SPDX-License-Identifier: Apache-2.0
"""The stored graph with returned rows (make.sh) still answers its retries."""

import pathlib
import unittest

import kv_test


class Returned(kv_test.StoredGraph):
    def order(self, key, total, more):
        return self.write("mutate", "g", "--as", "shop", "--key", key, "-e",
                          f"CREATE (o:Order {{total: {total}}}) RETURN o.total AS total, {more}")

    def test_retries_get_the_rows_that_were_not_erased(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(10)
        self.assertTrue(self.order("erased", 10, "'first' AS note")["rows_unavailable"])
        self.assertEqual(self.order("archived", 20, "duration('P1D') AS wait")["rows"],
                         [{"total": 20, "wait": "P1D"}])
        more = "{tags: ['a', null], day: date('2020-01-02')} AS more"
        self.assertEqual(self.order("live", 30, more)["rows"],
                         [{"total": 30, "more": {"tags": ["a", None], "day": "2020-01-02"}}])
        self.assertEqual(self.column("n", "query", "g", "-e", "MATCH () RETURN count(*) AS n"), [3])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
