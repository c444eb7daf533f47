# SPDX-License-Identifier: Apache-2.0
"""LOAD CSV, IN TRANSACTIONS and the conversion to a typed graph in an embedding program."""

import os
import subprocess
import unittest
import unittest.mock

import braid
from python_case import BRAID, TIMEOUT, FolderCase

LOAD = "LOAD CSV WITH HEADERS FROM 'file:///a.csv' AS row "


class Imports(FolderCase):
    def open(self, directory):
        (self.folder / "a.csv").write_text("a,b\n1,x\n2\n")
        with unittest.mock.patch.dict(os.environ, BRAID_IMPORT_DIR=str(directory)):
            return self.enterContext(braid.init(self.path))

    def test_no_file_is_readable_without_a_directory(self):
        self.fails(braid.DeniedError, self.open("").query, "LOAD CSV FROM $path AS row RETURN row",
                   {"path": str(self.folder / "a.csv")})

    def test_the_program_reads_its_directory_and_a_guest_does_not(self):
        graph = self.open(self.folder)
        with self.assertWarns(braid.QueryWarning):
            self.assertEqual(graph.query(LOAD + "RETURN row.a").column(), ["1", "2"])
        with self.assertWarns(braid.QueryWarning):
            graph.mutate(LOAD + "CALL (row) { CREATE (:N {a: row.a}) } IN TRANSACTIONS OF 1 ROW")
        with graph.transaction() as transaction, self.assertWarns(braid.QueryWarning):
            transaction.execute(LOAD + "CREATE (:N)")
        guest = subprocess.run([BRAID, "mutate", self.path, "-e", LOAD + "CREATE ()"],
                               capture_output=True, text=True, check=False, timeout=TIMEOUT)
        self.assertIn("denied", guest.stderr)
        with self.assertRaises(braid.UnsupportedError), graph.transaction() as transaction:
            transaction.execute("CALL () { CREATE () } IN TRANSACTIONS")
        self.assertEqual(len(graph.log()), 3)

    def test_an_open_graph_has_branches_of_both_kinds(self):
        graph = self.open("")
        graph.mutate("UNWIND range(1, 300) AS i CREATE (:N {v: i})-[:TO]->(:M)")
        old = graph.create_branch("old")
        text = "MATCH (n:N)-[:TO]->() RETURN sum(n.v)"
        prepared = graph.prepare(text)
        self.assertEqual(prepared.query().column(), [45150])
        with self.assertRaises(braid.ReadSetChangedError), graph.transaction() as transaction:
            transaction.execute("CREATE (:Late)")
            graph.apply_schema(graph.propose_schema(), convert=True)
        for view, value in ((graph, 1), (old, 2)):
            view.mutate("CREATE (:N {v: $v})-[:TO]->(:M)", {"v": value})
        self.assertEqual([rows.column() for rows in (prepared.query(), old.query(text),
                                                     graph.at("HEAD~2").query(text))],
                         [[45151], [45152], [45150]])


if __name__ == "__main__":
    unittest.main()
