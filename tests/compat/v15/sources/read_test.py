# SPDX-License-Identifier: Apache-2.0
"""A stored graph keeps the locations, options and last versions of its sources (make.sh)."""

import pathlib
import unittest

import kv_test


class Stored(kv_test.StoredGraph):
    def test_a_refresh_in_another_folder_needs_no_argument(self):
        self.unpack(pathlib.Path(__file__).with_name("graph.tar.gz"))
        self.assert_format(15)
        self.assertEqual(self.column("files", "source", "list", "g"), ["guests", "people.csv"])
        (self.folder / "people.csv").write_text("id,mail\n1,a@example.org\n")
        (self.folder / "guests").mkdir()
        (self.folder / "guests/b.csv").write_text("id,email\n9,i@example.org\n")
        self.write("refresh", "g", "--as", "ada")
        text = "MATCH (p:Person) RETURN p.email AS e ORDER BY p.id"
        self.assertEqual(self.column("e", "query", "g", "-e", text),
                         ["ann@example.org", "i@example.org"])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
