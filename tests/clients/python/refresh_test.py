# SPDX-License-Identifier: Apache-2.0
"""Random related tables, loaded in parts and as newer copies, equal a join of the final tables."""
# ruff: noqa: E402, I001

import csv
import os
import random
import unittest
import warnings

import braid
from branches_case import BranchesCase
from tiers import sized
import data_tools

data_tools.restart()

import pandas as pd

SEEDS = int(os.environ.get("BRAID_REFRESH_SEEDS", sized("6", "24")))
FILES = {"Customer": "customers", "Tag": "tags", "Order": "orders", "Line": "lines",
         "Knows": "knows"}
NAME = "labels({0})[0] + ' ' + coalesce({0}.id, {0}.code, {0}.order_id * 10 + {0}.line_no)"


def new_tables(choose):
    first_order = choose.choice([1, 25, 1000])  # the keys clash at once, later or never
    orders = range(first_order, first_order + 40)
    pairs = {(choose.randint(1, 8), choose.randint(1, 8)) for _ in range(30)}
    return {"Customer": [{"id": i, "name": f"Name {i % 7}",
                          "zip": "0150" if i == 1 else str(700 + i % 9)}
                         for i in range(1, 41)],
            "Tag": [{"code": f"t{i}", "weight": i % 3} for i in range(20)],
            "Order": [{"id": i, "customer_id": i % 8 + 1, "tag_codes": f"t{i % 3};t{3 + i % 4}"}
                      for i in orders],
            "Line": [{"order_id": i, "line_no": n, "price": choose.randint(50, 55) + 0.5}
                     for i in orders for n in (1, 2)],
            "Knows": [{"from_customer": a, "to_customer": b, "since": 2000}
                      for a, b in sorted(pairs)]}


def change(choose, row):
    values = {"name": f"Name {choose.randint(8, 20)}", "since": choose.randint(2001, 2020),
              "price": choose.randint(1, 9) + 0.5,
              "customer_id": choose.choice([None, 99, *range(1, 41, 4)]),
              "tag_codes": ";".join(f"t{i}" for i in choose.sample(range(22), choose.randint(0, 3)))
              or None}
    row.update({name: value for name, value in values.items() if name in row})


def joined(tables):
    nodes = {}
    for label in "Customer", "Tag", "Order", "Line":
        for row in tables[label]:
            key = row.get("id") or row.get("code") or row["order_id"] * 10 + row["line_no"]
            nodes[f"{label} {key}"] = {name: value for name, value in row.items()
                                       if value is not None}
    edges = [(f"Customer {row['from_customer']}", "Knows", f"Customer {row['to_customer']}",
              row["since"]) for row in tables["Knows"]]
    for name, row in nodes.items():
        edges.append((name, "HasCustomer", f"Customer {row.get('customer_id')}", None))
        edges.append((name, "HasOrder", f"Order {row.get('order_id')}", None))
        edges += [(name, "HasTag", f"Tag {code}", None)
                  for code in row.get("tag_codes", "").split(";")]
    return list(nodes.items()), [edge for edge in edges if edge[2] in nodes]


class Refresh(BranchesCase):
    maxDiff = None

    def data(self, tables):
        if self.choose.random() < 0.5:
            return {label: pd.DataFrame(rows) for label, rows in tables.items()}
        paths = [self.folder / f"{FILES[label]}.csv" for label in tables]
        for path, rows in zip(paths, tables.values(), strict=True):
            with path.open("w", newline="") as file:
                writer = csv.DictWriter(file, rows[0])
                writer.writeheader()
                writer.writerows(rows)
        return paths

    def load(self, graph, tables, mode):
        infer = self.choose.choice([None, True, False])
        return graph.load(self.data(tables), mode=mode, infer=infer)

    def check(self, tables):
        nodes, edges = joined(tables)
        a, b = NAME.format("a"), NAME.format("b")
        self.assertCountEqual(self.rows(f"MATCH (a) RETURN {a}, properties(a)"), nodes)
        self.assertCountEqual(self.rows(f"MATCH (a)-[r]->(b) RETURN {a}, type(r), {b}, r.since"),
                              edges)

    def run_seed(self, seed):
        choose = self.choose = random.Random(seed)
        tables = new_tables(choose)

        def part(begin, end):
            return {label: rows[len(rows) * begin // 10:len(rows) * end // 10]
                    for label, rows in tables.items()}

        path = self.folder / f"seed{seed}"
        graph = self.graph = self.enterContext(
            braid.init(path, infer=self.data(part(0, 4))) if seed % 3 == 0 else braid.connect(path))
        if seed % 3:
            graph.load(self.data(part(0, 4)))
        graph.load(self.data({"Knows": part(0, 4)["Knows"]}), mode="merge",
                   id_column="from_customer,to_customer")
        self.check(part(0, 4))
        for row in sum(part(4, 10).values(), []):
            change(choose, row)
        for label, rows in choose.sample(sorted(part(4, 6).items()), len(tables)):
            self.load(graph, {label: rows}, choose.choice(["append", "merge"]))
        self.check(part(0, 6))
        if seed % 3 == 1:
            optional = graph.command("schema propose")["schema"]
            for line in "customer_id: I64", "customer_id: F64", "tag_codes: String":
                optional = optional.replace(line + "\n", line + "?\n")
            graph.apply_schema(optional, convert=True)
        for name, rows in ("one", part(5, 8)), ("two", part(4, 9)):
            self.load(graph.create_branch(name), rows, "merge")
        graph.merge("one")
        graph.merge("two")
        self.check(part(0, 9))
        if choose.random() < 0.5:
            graph.command("optimize")
        for mode in "merge", "replace", "overwrite":
            for row in choose.sample(sum(tables.values(), []), 60):
                change(choose, row)
            if mode == "overwrite":
                tables = part(0, 7)
            self.load(graph, tables, mode)
            self.check(tables)
            self.assertIsNone(self.load(graph, tables, mode).commit)
        graph.command("verify")

    def test_parts_and_newer_copies_equal_a_join(self):
        warnings.simplefilter("ignore")
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                self.run_seed(seed)


if __name__ == "__main__":
    unittest.main()
