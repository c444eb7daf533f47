# SPDX-License-Identifier: Apache-2.0
"""Random versions of three files and random corrections leave the rows of a model.

The customers are nested JSON, the orders have a foreign key and a date, and the payments are edges
with a named key. BRAID_LAW_SEEDS=FIRST:END chooses other seeds. An even seed is schemaless.
"""

import json
import os
import random
import subprocess
import unittest

from server_case import BRAID, TIMEOUT, ServerCase
from services import Postgres
from tiers import sized

CHOSEN = os.environ.get("BRAID_LAW_SEEDS")
READS = {
    "customers": "MATCH (c:Customer) RETURN c.code, c.profile.name",
    "orders": "MATCH (o:Order) OPTIONAL MATCH (o)-[:HasCustomer]->(c) "
              "RETURN o.id, o.customer_id, c.code, o.day.month, o.remark",
    "payments": "MATCH (a)-[p:Pays]->(b) RETURN a.code, b.code, p.ref, p.amount, p.remark",
}


class Shop:
    """The files, what the graph last took from them, and the corrections."""

    def __init__(self, case, seed, postgres=None, **environment):
        self.case, self.random, self.program = case, random.Random(seed), BRAID
        self.is_typed = seed % 2 == 1
        self.folder = case.folder / f"shop{seed}"
        self.folder.mkdir()
        self.graph = postgres.url(self.folder.name) if postgres else "g"
        self.environment = case.environment | (postgres.env if postgres else {}) | environment | {
            "BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.customers = {f"C{n}": f"name {n}" for n in range(20)}
        self.orders = {n: self.order() for n in range(100, 160)}
        self.payments = {self.payment(): self.random.randint(1, 999) for _ in range(60)}
        self.taken = {}
        self.months, self.remarks = {}, {}

    def order(self):
        return self.random.choice(list(self.customers)), self.random.randint(1, 6)

    def payment(self):
        return (*self.random.sample(list(self.customers)[:5], 2), f"R{self.random.randrange(20)}")

    def run(self, command, *words, may_doubt=False):
        done = subprocess.run([self.program, *command.split(), self.graph, *words, "--json"],
                              cwd=self.folder, env=self.environment, capture_output=True, text=True,
                              timeout=TIMEOUT, check=False)
        if may_doubt and '"accept"' in done.stderr:
            error = json.loads(done.stderr.splitlines()[-1])
            return self.run(command, *words, "--accept", error["details"]["accept"])
        self.case.assertEqual(done.returncode, 0, (command, words, done.stderr))
        return json.loads(done.stdout)

    def write_files(self, orders=(), payments=()):
        """The arguments are further rows."""
        def table(name, header, rows):
            self.random.shuffle(rows)
            lines = [header, *(",".join(map(str, row)) for row in rows)]
            (self.folder / name).write_text("\n".join(lines) + "\n")

        records = [{"code": code, "profile": {"name": name}}
                   for code, name in self.customers.items()]
        (self.folder / "customers.json").write_text(json.dumps({"items": records}))
        table("orders.csv", "id,customer_id,day,remark",
              [(key, customer, f"2026-0{month}-15", "none")
               for key, (customer, month) in [*self.orders.items(), *orders]])
        table("pays.csv", "from,to,ref,amount,remark",
              [(*key, amount, "none") for key, amount in [*self.payments.items(), *payments]])

    def create(self):
        self.write_files()
        self.run("init", *([] if self.is_typed else ["--schemaless"]), "--infer",
                 "customers.json", "--id-column", "code",
                 "--infer", "orders.csv", "--reference", "customer_id=Customer",
                 "--infer", "pays.csv", "--type", "Pays",
                 "--from-type", "Customer", "--to-type", "Customer",
                 "--id-column", "from,to,ref")
        self.taken = self.orders | self.payments

    def correct(self):
        order = self.random.choice([key for key in self.orders if key in self.taken])
        payment = self.random.choice([key for key in self.payments if key in self.taken])
        self.months[order] = self.random.randint(7, 9)
        self.remarks[order] = self.remarks[payment] = f"seen {len(self.remarks)}"
        values = dict(zip(("a", "b", "ref"), payment, strict=True),
                      id=order, day=f"2026-0{self.months[order]}-15", text=self.remarks[order])
        self.run("mutate", "--params", json.dumps(values), "-e",
                 "MATCH (o:Order {id: $id}), "
                 "(:Customer {code: $a})-[p:Pays {ref: $ref}]->(:Customer {code: $b}) "
                 "SET o.day = $day, o.remark = $text, p.remark = $text")

    def publish(self, repeats):
        """Writes the next version, in which some keys of each table have two different rows."""
        self.customers[f"C{len(self.customers)}"] = "new"
        self.customers[self.random.choice(list(self.customers))] = f"n{self.random.random()}"
        for rows, new_key, value in (
                (self.orders, lambda: self.random.randrange(200, 999), self.order),
                (self.payments, self.payment, lambda: self.random.randint(1, 999))):
            del rows[self.random.choice([key for key in rows if key not in self.remarks])]
            corrected = [key for key in rows if key in self.remarks]
            for key in [new_key(), *self.random.sample(list(rows), 2), *corrected[-1:]]:
                rows[key] = value()
        orders = [(key, (self.orders[key][0], 7))
                  for key in self.random.sample(list(self.orders), repeats)]
        payments = [(key, 1000) for key in self.random.sample(list(self.payments), repeats)]
        self.write_files(orders, payments)
        bad = dict(orders + payments)
        self.taken = {key: self.taken[key] if key in bad else value
                      for key, value in (self.orders | self.payments).items()
                      if key not in bad or key in self.taken}

    def refresh(self, *words):
        return self.run("refresh", "--strategy", "ours", *words, may_doubt=True)

    def expected(self):
        rows = {"customers": list(map(list, self.customers.items())), "orders": [], "payments": []}
        for key, value in self.taken.items():
            remark = self.remarks.get(key, "none")
            if isinstance(key, tuple):
                rows["payments"].append([*key, value, remark])
            else:
                rows["orders"].append(
                    [key, value[0], value[0], self.months.get(key, value[1]), remark])
        return rows

    def check(self, expected, *words):
        for name, text in READS.items():
            rows = self.run("query", "-e", text, *words)["rows"]
            self.case.assertCountEqual([list(row.values()) for row in rows], expected[name], name)

    def follow(self, versions):
        """Takes each version twice, and undoes it on a branch."""
        for number in range(versions):
            self.correct()
            before = self.expected()
            self.publish(repeats=self.random.choice([0, 1, 2]))
            commit = self.refresh("--rejects", f"bad{number}")["commit"]
            self.refresh("--rejects", f"again{number}")
            self.check(self.expected())
            self.run("branch create", f"undo{number}")
            self.run("revert", commit, "--branch", f"undo{number}")
            self.check(before, "--branch", f"undo{number}")
        self.run("verify")


class SourceLaws(ServerCase):
    def follow(self, first, count, **options):
        for seed in range(*map(int, CHOSEN.split(":"))) if CHOSEN else range(first, first + count):
            with self.subTest(seed=seed):
                shop = Shop(self, seed, **options)
                shop.create()
                shop.follow(sized(2, 5))

    def test_refreshes_leave_the_rows_of_the_model_in_a_directory(self):
        self.follow(0, sized(2, 8))

    def test_refreshes_leave_the_rows_of_the_model_with_tiny_caps(self):
        self.follow(100, sized(1, 4), BRAID_TINY_CAPS="1")

    def test_refreshes_leave_the_rows_of_the_model_in_shared_storage(self):
        self.follow(201, sized(1, 2), postgres=self.enterContext(Postgres()))


if __name__ == "__main__":
    unittest.main()
