# SPDX-License-Identifier: Apache-2.0
"""Source tables change for months, between people's edits and cleanups. A model gives the graph."""
# ruff: noqa: E402, I001

import csv
import itertools
import os
import random
import unittest
import warnings

import braid
from python_case import FolderCase
from refresh_case import accepting
from tiers import sized
import data_tools

data_tools.restart()

import pandas as pd

SEEDS = int(os.environ.get("BRAID_REFRESH_SEEDS", sized("2", "10")))
MONTHS = 6
LABELS = {"customers": "Customer", "orders": "Order"}


class Sources:
    """Each table maps an id to a row. No cell is empty."""

    def __init__(self, chance):
        self.chance = chance
        self.serial = itertools.count(100)
        self.columns = {"customers": ["name", "city"], "orders": ["customer_id", "total"]}
        self.has_fractions = False
        self.tables = {"customers": {}, "orders": {}}
        self.add_rows(8, 14)

    def value(self, column):
        if column == "customer_id":
            return self.chance.choice(sorted(self.tables["customers"]))
        if column == "total":
            return self.chance.randint(1, 900) + (0.5 if self.has_fractions else 0)
        return f"{column} {self.chance.randint(1, 900)}"

    def add_rows(self, *counts):
        for (table, rows), count in zip(self.tables.items(), counts, strict=True):
            for id in itertools.islice(self.serial, count):
                rows[id] = {column: self.value(column) for column in self.columns[table]}

    def advance(self, month):
        chance, customers, orders = self.chance, *self.tables.values()
        self.has_fractions = self.has_fractions or chance.random() < 0.4
        for rows in customers, orders:
            del rows[chance.choice(sorted(rows))]
        if chance.random() < 0.5:
            column = f"extra_{month}"
            self.columns["customers"].append(column)
            for row in customers.values():
                row[column] = self.value(column)
        elif len(self.columns["customers"]) > 1 and chance.random() < 0.6:
            column = self.columns["customers"].pop()
            for row in customers.values():
                del row[column]
        for table, rows in self.tables.items():
            for id in chance.sample(sorted(rows), 3):
                column = chance.choice(self.columns[table])
                rows[id][column] = self.value(column)
        for row in orders.values():
            if row["customer_id"] not in customers:
                row["customer_id"] = self.value("customer_id")
        self.add_rows(2, 3)

    def said(self):
        return {(LABELS[table], id): dict(row)
                for table, rows in self.tables.items() for id, row in rows.items()}

    def write(self, folder, as_frames):
        paths = {}
        for table, rows in self.tables.items():
            paths[table] = folder / f"{table}.csv"
            with paths[table].open("w", newline="") as file:
                writer = csv.DictWriter(file, ["id", *self.columns[table]])
                writer.writeheader()
                writer.writerows({"id": id, **row} for id, row in rows.items())
        if as_frames:
            return {table: pd.read_csv(path) for table, path in paths.items()}
        return list(paths.values())


def merged(before, now, graph):
    """The three-way merge in which the files win. It also tells whether they had to."""
    result, conflicts = {}, False
    for key in graph.keys() | now.keys():
        base, ours, theirs = before.get(key), graph.get(key), now.get(key)
        if theirs == base or ours == base or None in (ours, theirs):
            conflicts |= base not in (ours, theirs) and ours != theirs
            row = ours if theirs == base else theirs
        else:
            row = dict(ours)
            for column in base.keys() | theirs.keys():
                if theirs.get(column) != base.get(column):
                    conflicts |= ours.get(column) not in (base.get(column), theirs.get(column))
                    row[column] = theirs.get(column)
        if row is not None:
            result[key] = {column: value for column, value in row.items() if value is not None}
    return result, conflicts


class Months(FolderCase):
    def edit(self, chance, graph, model):
        for label, id in chance.sample(sorted(model), 3):
            match = f"MATCH (n:{label} {{id: {id}}}) "
            column = chance.choice(["summary", "name" if label == "Customer" else None])
            if column:
                value = model[label, id][column] = f"edit {chance.randint(1, 900)}"
                graph.execute(match + f"SET n.{column} = $value", {"value": value})
            else:
                del model[label, id]
                graph.execute(match + "DETACH DELETE n")

    def assert_equal(self, graph, model):
        rows = graph.query("MATCH (n) RETURN labels(n)[0], n.id, properties(n)").fetchall()
        self.assertEqual(len(rows), len(model))
        self.assertEqual({(label, id): {name: value for name, value in row.items()
                                        if name != "id" and value is not None}
                          for label, id, row in rows}, model)
        edges = graph.query("MATCH (o)-->(c) RETURN o.id, c.id ORDER BY o.id").fetchall()
        self.assertEqual([tuple(edge) for edge in edges],
                         sorted((id, row["customer_id"])
                                for (label, id), row in model.items() if label == "Order"))

    def run_months(self, seed, is_typed, as_frames):
        chance = random.Random(seed)
        sources = Sources(chance)
        path = self.folder / f"g{seed}{is_typed}{as_frames}"
        first = sources.write(self.folder, as_frames)
        with braid.init(path, infer=first, schemaless=not is_typed) as graph:
            if is_typed:
                graph.apply_schema(graph.schema().replace("@key", "@key\n  summary: String?"))
            said, model = sources.said(), sources.said()
            for month in range(1, MONTHS):
                self.edit(chance, graph, model)
                if month > 1 and chance.random() < 0.5:
                    graph.command("cleanup", keep=1, yes=True)
                sources.advance(month)
                data = sources.write(self.folder, as_frames)
                wanted, conflicts = merged(said, sources.said(), model)
                try:
                    accepting(graph.load, data, mode="refresh", infer=True)
                    self.assertFalse(conflicts)
                except braid.MergeConflictsError:
                    self.assertTrue(conflicts)
                    self.assert_equal(graph, model)
                    accepting(graph.load, data, mode="refresh", infer=True, strategy="theirs")
                said, model = sources.said(), wanted
                self.assert_equal(graph, model)
                self.assertIsNone(graph.load(data, mode="refresh").commit)
            self.assertEqual(graph.command("verify")["findings"], [])

    def test_the_graph_equals_the_model(self):
        self.enterContext(warnings.catch_warnings(action="ignore"))
        for seed, is_typed, as_frames in itertools.product(range(SEEDS), *[(True, False)] * 2):
            with self.subTest(seed=seed, is_typed=is_typed, as_frames=as_frames):
                self.run_months(seed + 100 * as_frames, is_typed, as_frames)


if __name__ == "__main__":
    unittest.main()
