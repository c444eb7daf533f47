# SPDX-License-Identifier: Apache-2.0
"""The stored graphs with properties as columns and as whole documents (make.py)."""

import json
import pathlib
import re
import unittest

import kv_test
import make

HERE = pathlib.Path(__file__).resolve().parent
SHREDDED, COMPACT, PLAIN = b"+packed+shredded", b"BRAIDIX2", b"BRAIDIX1"


def exact(value):
    """Text that tells 1 from 1.0 and True, and 0.0 from -0.0."""
    return json.dumps(value, sort_keys=True)


class Checks:
    def setUp(self):
        self.unpack(HERE / self.packed)
        self.rows = make.updated_rows()

    def count_files(self, suffix, text):
        return sum(text in path.read_bytes() for path in self.folder.rglob(f"*{suffix}"))

    def count_index_files(self):
        return [self.count_files(".idx", magic) for magic in (COMPACT, PLAIN)]

    def count_updates_with_kept_keys(self):
        """Such a row begins with the kind 4, the position of its last version, and its id."""
        log = (self.folder / "g/log/00000000000000000001.seg").read_bytes()
        return len(re.findall(rb"\x04[\x03-\x05](?:\x05n00|\x03e0)\d", log))

    def assert_finds(self, pattern, test):
        found = self.column("id", "query", "g", "-e", f"MATCH {pattern} RETURN elementId(n) AS id")
        expected = [row["id"] for row in self.rows if test(row)]
        self.assertEqual(sorted(found), sorted(expected), pattern)

    def assert_holds_the_rows(self):
        exported = [json.loads(line) for line in self.braid("export", "g").splitlines()]
        self.assertEqual(len(exported), len(self.rows))
        by_id = {row["id"]: row for row in exported}
        for row in self.rows:
            self.assertEqual(exact(by_id[row["id"]]), exact(row))
        for label in "ABCD":
            self.assert_finds(f"(n:{label})", lambda row, x=label: x in row.get("labels", ()))
        self.assert_finds("()-[n:S]->()", lambda row: row.get("edge") == "S")
        for name, value in [("word", "tea"), ("word", "bread"), ("word", "new"), ("k", 3),
                            ("any", "€😀"), ("odd", "1"), ("odd", 2**63 - 1), ("rare0", 0.5)]:
            for pattern, member in (("(n {})", "labels"), ("()-[n {}]->()", "edge")):
                self.assert_finds(
                    pattern.format(f"{{{name}: {value!r}}}"),
                    lambda row, m=member, n=name, v=value: m in row and row["data"].get(n) == v)
        self.assert_verifies()

    def test_new_rows_a_flush_and_a_compaction(self):
        added = make.nodes(make.NODES)
        self.write("load", "g", "--data", "-", data=make.lines(added))
        self.write("mutate", "g", "-e", "MATCH (n) WHERE n.k % 100 = 3 SET n.word = 'bread'")
        self.rows += added
        for row in self.rows:
            if "labels" in row and row["data"]["k"] % 100 == 3:
                row["data"]["word"] = "bread"
        self.assert_format()
        self.assertEqual(self.count_files(".arrow", SHREDDED), self.shredded + 1)
        self.assert_holds_the_rows()
        self.write("optimize", "g")
        self.assert_holds_the_rows()
        self.write("optimize", "g", "--all")
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.assert_holds_the_rows()


class Shredded(Checks, kv_test.StoredGraph):
    packed, shredded = "graph.tar.gz", 2

    def test_is_read(self):
        self.assert_format(14)
        self.assertEqual(self.count_files(".arrow", SHREDDED), 2)
        self.assertEqual(self.count_index_files(), [3, 0])
        self.assertEqual(self.count_updates_with_kept_keys(), 36)
        self.assert_holds_the_rows()

    def test_is_read_without_index_files(self):
        self.remove("objects/index")
        self.assert_holds_the_rows()


class Before(Checks, kv_test.StoredGraph):
    packed, shredded = "before.tar.gz", 0

    def test_is_read_and_keeps_its_format(self):
        self.assertEqual(self.count_files(".arrow", b"+packed"), 2)
        self.assertEqual(self.count_index_files(), [0, 3])
        self.assertEqual(self.count_updates_with_kept_keys(), 0)
        self.assert_holds_the_rows()
        self.assert_format(8)


if __name__ == "__main__":
    unittest.main()
