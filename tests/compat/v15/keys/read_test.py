# SPDX-License-Identifier: Apache-2.0
"""A stored graph keeps its changed key, and what each of its sources said (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def test_later_files_find_the_stored_rows(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(15)
        files = {"customers": "id,name,email\n1,Ann,a@example.org\n2,Rob,b@example.org\n",
                 "orders": "id,customer_id\n7,2\n8,1\n9,1\n",
                 "later": "from_customer,to_customer,since\n1,2,2021\n"}
        for name, text in files.items():
            (self.folder / f"{name}.csv").write_text(text)
        self.write("refresh", "g", "customers", "orders", "--as", "ada")
        self.write("load", "g", "--data", "later.csv", "--type", "Knows", "--mode", "merge")
        text = "MATCH (o:Order)-[:HasCustomer]->(c) RETURN c.name AS n ORDER BY o.id"
        self.assertEqual(self.column("n", "query", "g", "-e", text), ["Rob", "Anne"])
        text = "MATCH ()-[k:Knows]->() RETURN k.since AS n"
        self.assertEqual(self.column("n", "query", "g", "-e", text), [2021])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
