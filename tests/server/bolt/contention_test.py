# SPDX-License-Identifier: Apache-2.0
"""Explicit transactions of several clients finish, and are serializable."""

import random
import unittest

from access_test import POLICY, login
from driver_case import DriverCase, in_threads, rows, scalar

ADD = "MATCH (c:C) SET c.n = c.n + 1"
COUNT = "MATCH (c:C) RETURN c.n"
OUTDATED = "TransientError.Transaction.Outdated"


class ContentionCase(DriverCase):
    def overtaken(self, *statements, other=ADD, session=None):
        """A transaction that has run the statements before another client's commit."""
        transaction = (session or self.new_session()).begin_transaction()
        self.seen = [rows(transaction, text) for text in statements]
        rows(self.session, other)
        return transaction


class Reruns(ContentionCase):
    def setUp(self):
        super().setUp()
        self.serve_shop()
        rows(self.session, "CREATE (:C {n: 0, k: 'c', text: 'red fox'}), (:D {n: 0.5, k: 'd'})")

    def test_increments_need_no_retry(self):
        def add(_):
            with self.driver.session() as session:
                for _ in range(25):
                    with session.begin_transaction() as transaction:
                        rows(transaction, ADD)
        in_threads(8, add)
        self.assertEqual(scalar(self.session, COUNT), 200)

    def test_ids_times_and_random_numbers_stay(self):
        shown = " RETURN elementId(x), properties(x)"
        self.overtaken("MATCH (c:C) RETURN c.k, rand(), timestamp()",
                       "CREATE (x:X {u: randomUUID(), t: timestamp()})" + shown).commit()
        self.assertEqual(rows(self.session, "MATCH (x:X)" + shown), self.seen[-1])
        self.assertEqual(scalar(self.session, COUNT), 1)

    def test_any_difference_that_the_client_has_seen_is_a_conflict(self):
        rows(self.session, "CREATE FULLTEXT INDEX t FOR (c:C) ON EACH [c.text]")
        search = "CALL db.index.fulltext.queryNodes('t', 'fox') YIELD node, score RETURN "
        for seen, other in (("MATCH (x) RETURN x.k ORDER BY x.n", ADD), (COUNT, ADD),
                            ("MERGE (:M)", "CREATE (:M)"),
                            (search + "score", "CREATE (:C {text: 'a blue whale'})")):
            with self.subTest(seen):
                self.assert_fails(OUTDATED, self.overtaken(seen, "CREATE (:X)", other=other).commit)
        self.overtaken(search + "node.k", "CREATE (:X)", other="CREATE (:C {text: 'elk'})").commit()
        self.assertEqual(scalar(self.session, "RETURN COUNT { (:X) }"), 1)

    def test_a_declaration_stops_only_what_breaks_it(self):
        self.overtaken(ADD, other="CREATE INDEX FOR (b:Book) ON (b.year)").commit()
        self.assert_fails(OUTDATED, self.overtaken(
            "CREATE (:C {k: 'c'})",
            other="CREATE CONSTRAINT FOR (c:C) REQUIRE c.k IS UNIQUE").commit)

    def test_random_steps_equal_their_order_in_the_graph(self):
        def step(transaction, name, factor):
            parity = scalar(transaction, "MATCH (c:C) RETURN c.n % 2")
            rows(transaction, "MATCH (c:C) SET c.n = (c.n * $f + $p + 1) % 1009, "
                 "c.log = coalesce(c.log, []) + $name", f=factor, p=parity, name=name)
            return name, (factor, parity)

        def client(seed):
            choose = random.Random(seed)
            with self.driver.session() as session:
                return [session.execute_write(step, f"{seed}.{i}", choose.randrange(2, 9))
                        for i in range(15)]
        done = dict(sum(in_threads(6, client), []))
        value = 0
        for name in scalar(self.session, "MATCH (c:C) RETURN c.log"):
            factor, parity = done.pop(name)
            self.assertEqual(value % 2, parity)
            value = (value * factor + parity + 1) % 1009
        self.assertEqual((done, scalar(self.session, COUNT)), ({}, value))


class RowRules(ContentionCase):
    def test_a_second_run_sees_only_the_callers_rows(self):
        self.create_shop()
        self.mutate("main", "UNWIND ['ada', 'bob'] AS o CREATE (:Note {owner: o, n: 0})")
        self.braid("branch create draft")
        self.serve("--identities", self.write_identities(ada={}, bob={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        self.session, bob = (self.new_session("shop/draft", self.new_driver(auth=login(actor)))
                             for actor in ("ada", "bob"))
        add = "MATCH (x:Note) SET x.n = x.n + 1 RETURN x.owner"
        self.overtaken(add, other=add, session=bob).commit()
        self.assert_fails(OUTDATED, self.overtaken(
            "MATCH (x:Note) RETURN x.owner", "CREATE (:Note {owner: 'bob'})",
            other="MATCH (x) SET x.owner = 'ada'", session=bob).commit)
        self.assertEqual(rows(self.session, "MATCH (x) RETURN x.n ORDER BY x.n"), [[1], [2]])
        rows(self.session, "CREATE CONSTRAINT FOR (x:Note) REQUIRE x.k IS UNIQUE")
        error = self.assert_fails(OUTDATED, self.overtaken(
            "CREATE (:Note {owner: 'bob', k: 1})", session=bob,
            other="CREATE (:Note {owner: 'ada', k: 1, name: 'secret'})").commit)
        self.assertNotRegex(error.message, "secret|Note")


if __name__ == "__main__":
    unittest.main()
