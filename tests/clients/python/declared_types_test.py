# SPDX-License-Identifier: Apache-2.0
"""Inference takes the types that Parquet, Arrow and frames declare, unless values rule them out."""
# ruff: noqa: E402, I001

import math
import unittest

import braid
from python_case import FolderCase
import data_tools

data_tools.restart()

import pyarrow as pa
import pyarrow.parquet as pq

FLOATS, DOUBLES, PAIRS = pa.list_(pa.float32()), pa.list_(pa.float64()), pa.list_(pa.float32(), 2)
VALUES = "MATCH (n:Doc) RETURN n.v ORDER BY n.id"


def table(values, kind, first_id=0, name="v"):
    return pa.table({"id": range(first_id, first_id + len(values)), name: pa.array(values, kind)})


class Declared(FolderCase):
    def parquet(self, name, rows):
        pq.write_table(rows, self.folder / name, compression=None, use_dictionary=False)
        return self.folder / name

    def inferred(self, *tables):
        files = [self.parquet(f"Doc_part{i}.parquet", each) for i, each in enumerate(tables)]
        return self.cli("schema", "infer", *files)

    def test_lists_keep_their_declared_types(self):
        for kind, word in (PAIRS, "Vector(2)"), (FLOATS, "[F32]"), (DOUBLES, "[F64]"):
            with self.subTest(word):
                self.assertIn(f"v: {word}?", self.inferred(table([[0.5, 1], [2, math.nan]], kind)))

    def test_a_late_null_element_makes_a_document_of_the_list(self):
        for kind in PAIRS, FLOATS, DOUBLES:
            with self.subTest(kind):
                self.assertIn("v: Json?", self.inferred(table([[0.5, 1]] * 9 + [[2, None]], kind)))

    def test_files_that_declare_different_types_get_one_that_holds_all_values(self):
        for first, second, word in [
                (table([[0.5, 1]], PAIRS), table([[1, 2, 3]], FLOATS, 1), "[F64]"),
                (table([0.5], pa.float32()), table([1], pa.int32(), 1), "F64"),
                (table([2**63], pa.uint64()), table([1], pa.int64(), 1), "U64")]:
            with self.subTest(word):
                self.assertIn(f"v: {word}?", self.inferred(first, second))

    def test_a_schemaless_plan_does_not_read_the_vectors(self):
        file = self.parquet("Doc.parquet", table([[0.5, 1], [2, 3]], PAIRS))
        page = pq.ParquetFile(file).metadata.row_group(0).column(1).data_page_offset
        with file.open("r+b") as damaged:
            damaged.seek(page)
            damaged.write(b"\xff" * 16)
        self.assertIn("key(id)", self.cli("schema", "infer", "--schemaless", file))
        with braid.init(self.path) as graph:
            self.assertEqual(self.fails(braid.Error, graph.load, file).code, "parse_error")

    def test_a_list_of_integers_that_is_named_after_a_type_gives_edges(self):
        tags = self.parquet("tags.parquet", pa.table({"id": [1, 2, 3], "name": ["a", "b", "c"]}))
        docs = self.parquet("docs.parquet", table([[1, 2], [3]], pa.list_(pa.int32()), 10, "tags"))
        self.cli("init", self.path, "--schemaless", "--infer", tags, docs)
        with braid.open(self.path) as graph:
            edges = graph.query("MATCH (d:Doc)-->(t:Tag) RETURN d.id, t.id ORDER BY t.id")
            self.assertEqual(list(edges), [(10, 1), (10, 2), (11, 3)])

    def test_a_list_of_floats_is_stored_as_each_type_of_property(self):
        rows = [[0.5, -1.0], [2.0, 2.0**100]]
        for number, word in enumerate(["", "Vector(2)", "[F32]", "[F64]"]):
            schema = word and f"node Doc {{ id: I64 @key  v: {word}? }}"
            with self.subTest(word), braid.init(self.folder / str(number), schema or None) as graph:
                graph.load(table(rows, PAIRS), "Doc")
                graph.load(self.parquet("Doc.parquet", table([*rows, None], FLOATS, 2)), "Doc")
                stored = graph.query(VALUES).column()
                self.assertEqual(stored.pop(), None)
                self.assertEqual(pa.array(stored, FLOATS).to_pylist(), rows * 2)

    def test_null_elements_stay_in_their_places(self):
        rows = [[None if i == place else i + 0.5 for i in range(19)] for place in range(21)] + [[]]
        with braid.init(self.path) as graph:
            graph.load(table(rows, FLOATS), "Doc")
            self.assertEqual(graph.query(VALUES).column(), rows)

    def test_a_vector_of_another_size_and_nan_in_a_document_are_refused(self):
        for number, word in enumerate(["Vector(3)", "Json"]):
            schema = f"node Doc {{ id: I64 @key  v: {word}? }}"
            with self.subTest(word), braid.init(self.folder / str(number), schema) as graph:
                error = self.fails(braid.Error, graph.load, table([[1, math.nan]], PAIRS), "Doc")
                self.assertEqual((error.code, error.details["field"]), ("type_error", "v"))


if __name__ == "__main__":
    unittest.main()
