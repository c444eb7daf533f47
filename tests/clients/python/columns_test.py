# SPDX-License-Identifier: Apache-2.0
"""Nodes and edges as the columns of a frame, and frames as parameters."""
# ruff: noqa: E402, I001

import datetime as dt
import pickle
import unittest

import braid
from python_case import Held, LocalCase, Served
from graph_test import ITEM
from tiers import extended
import data_tools

data_tools.restart()

import pandas as pd
import polars as pl
import pyarrow as pa


class ColumnsTest(LocalCase):
    def test_each_property_is_a_column(self):
        rows = self.graph.execute("MATCH (p:Person) OPTIONAL MATCH (p)-[k:Knows]->() "
                                  "RETURN p, k, 0 AS `p.age` ORDER BY p.name")
        expected = {"p.@id": [row.p.id for row in rows], "p.@labels": [["Person"]] * 2,
                    "p.name": ["Ada", "Bob"], "p.age_1": [36, 41],
                    "p.bio": ["Writes compilers", "Tests databases"], "p.place": [[1, 0], [0, 1]],
                    "k.@id": [rows[0].k.id, None], "k.@type": ["Knows", None],
                    "k.@src": [rows[0].p.id, None], "k.@dst": [rows[1].p.id, None],
                    "k.since": [2020, None], "p.age": [0, 0]}
        self.assertEqual(list(rows.arrow().to_pydict().items()), list(expected.items()))
        self.assertEqual(rows.pl().to_dict(as_series=False), expected)
        self.assertEqual((list(rows.df()), rows.df()["k.since"].dtype), (list(expected), "Int64"))
        for whole in (rows.to_pandas(), rows.df(expand=False)):
            self.assertIsInstance(whole["p"][0], braid.Node)

    def test_types_are_the_same_after_pickle(self):
        self.graph.load([{"n": 0}, ITEM], "Item")
        for text in ("MATCH (i:Item) RETURN i", "MATCH (i) RETURN i", "SELECT * FROM Item",
                     "match { $i: Item } return { $i, $i.single, $i.vec, $i.small }",
                     "MATCH (i:Item) RETURN i.day, i.tags LIMIT 0",
                     "SELECT 1::TINYINT, 0.1::FLOAT"):
            with self.subTest(text):
                rows = self.graph.execute(text)
                self.assertEqual(pickle.loads(pickle.dumps(rows)).arrow(), rows.arrow())
        self.assertIn("i.day", self.graph.execute("match { $i: Item } return { $i }").df())

    def test_a_frame_is_a_list_of_maps(self):
        records = [{"tolist": "a", "n": 2**60 + 1, "x": 0.5, "at": dt.datetime(2020, 1, 2, 3)},
                   dict.fromkeys(("tolist", "n", "x", "at"))]
        table = pa.Table.from_pylist(records)
        frame = table.to_pandas(types_mapper={pa.int64(): pd.Int64Dtype()}.get)
        for given in (frame, frame.set_index("tolist"), frame.set_index("x", drop=False), table,
                      table.to_batches()[0], pl.DataFrame(table), pl.DataFrame(table).lazy()):
            rows = self.graph.execute("UNWIND $rows AS row RETURN row", {"rows": given})
            self.assertEqual(rows.column(), records)
        written = self.graph.execute("UNWIND $1 AS r CREATE (:Person {name: r.index, age: r.age}) "
                                     "RETURN r.index AS name", [pd.DataFrame({"age": [3]}, ["Cy"])])
        self.assertEqual(self.graph.execute("RETURN $1", [written]).scalar(), [{"name": "Cy"}])
        for bad in (pd.DataFrame([[1, 2]], columns=["a", "a"]), table.to_reader()):
            self.fails(braid.TypeCheckError, self.graph.execute, "RETURN $1", [bad])


class ServedColumnsTest(Served, ColumnsTest):
    pass


@extended
class HeldColumnsTest(Held, ColumnsTest):
    pass


class SchemalessTest(unittest.TestCase):
    def test_a_property_of_a_late_row_and_mixed_values_are_kept(self):
        graph = self.enterContext(braid.connect())
        graph.execute("CREATE (:A {v: 1}), (:B:C {v: 'one', late: true})")
        rows = graph.execute("MATCH (a:A), (b:B) UNWIND range(0, 70000) AS i "
                             "RETURN CASE i WHEN 70000 THEN b ELSE a END AS n, i")
        frame = pickle.loads(pickle.dumps(rows)).df()
        self.assertEqual(frame[["n.@labels", "n.v", "n.late", "i"]].iloc[-2:].values.tolist(),
                         [[["A"], 1, pd.NA, 69999], [["B", "C"], "one", True, 70000]])
        mixed = graph.execute("MATCH (a:A) UNWIND [a, 1] AS n RETURN n, {a: 1} AS m")
        self.assertEqual(list(mixed.df()), ["n", "m"])


if __name__ == "__main__":
    unittest.main()
