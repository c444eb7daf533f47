# SPDX-License-Identifier: Apache-2.0
"""The edges that statements have derived from foreign keys are not doubled (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def test_a_refresh_and_a_merge_keep_one_edge_for_each_row(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        (self.folder / "customers.csv").write_text("id,name\n1,Ann\n2,Bob\n3,Cat\n4,Dan\n")
        (self.folder / "orders.csv").write_text("id,customer_id\n5,1\n6,3\n7,2\n8,4\n9,3\n10,1\n")
        self.write("refresh", "g", "--as", "ada")
        self.write("merge", "g", "agent")
        text = ("MATCH (o:Order)-[e:HasCustomer]->(c) "
                "RETURN [o.id, o.customer_id, c.name, e.note] AS n ORDER BY o.id")
        self.assertEqual(self.column("n", "query", "g", "-e", text),
                         [[5, 2, "Bob", None], [6, 3, "Cat", None], [7, 2, "Bob", None],
                          [8, 4, "Dan", None], [9, 3, "Cat", "checked"], [10, 1, "Ann", None]])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
