# SPDX-License-Identifier: Apache-2.0
"""Two branches rely on what the other changes. Their merge equals one order, or conflicts.

BRAID_STALE_SEED changes the random pairs.
"""

import collections
import itertools
import os
import random
import unittest
import warnings

import braid
from branches_case import BranchesCase
from tiers import sized

VALUES = "stock: I64?, n: I64?, state: String?, unit: String?"
SCHEMAS = {
    "schemaless": None,
    "typed": f"node N {{ k: String, {VALUES} }} node Doc {{ path: String, text: String }}"
             " edge AT: N -> N { until: I64? } edge OWNS: N -> N edge LEFT: N -> N"
             " node Pad { i: I64 }"}
BASE = [
    "CREATE CONSTRAINT FOR (x:N) REQUIRE x.n MERGES BY SUM",
    "UNWIND ['ann', 'bob', 'alder', 'birch', 'cedar', 'bin'] AS k "
    "CREATE (:N {k: k, stock: 5, n: 5, state: 'open', unit: 'kg'})",
    "MATCH (p:N), (f:N {k: 'alder'}) WHERE p.k IN ['ann', 'bob'] CREATE (p)-[:AT]->(f)",
    "CREATE (:Doc {path: 'a.md', text: 'old'})"]
BULK = "UNWIND range(1, 4200) AS i CREATE (:Pad {i: i})"
ANN = "MATCH (x:N {k: 'ann'}) "


def seat(who, place="bin"):
    return (f"MATCH (b:N {{k: '{place}'}}), (p:N {{k: '{who}'}}) "
            "WHERE NOT EXISTS { (b)<-[:OWNS]-() } CREATE (p)-[:OWNS]->(b)")


def end_job(firm):
    return (ANN + "MATCH (x)-[r:AT]->() WHERE r.until IS NULL SET r.until = 1 "
            f"WITH DISTINCT x MATCH (f:N {{k: '{firm}'}}) CREATE (x)-[:AT]->(f)")


def retype(kind):
    return ANN + f"MATCH (x)-[r:AT]->(f) DELETE r CREATE (x)-[:{kind}]->(f)"


def reindex(text):
    return f"MATCH (d:Doc {{path: 'a.md'}}) DELETE d CREATE (:Doc {{path: 'a.md', text: '{text}'}})"


def copy(source, target):
    return f"MATCH (a:N {{k: '{source}'}}), (b:N {{k: '{target}'}}) SET b.state = a.state + '!'"


SALE = ANN + "SET x.stock = x.stock - 1"
CONTESTED = {
    "sales": (SALE, SALE, "divergent_update"),
    "guarded sums": (*[ANN + "WHERE x.n > 4 SET x.n = x.n - 5"] * 2, "stale"),
    "clamped sums": (*[ANN + "SET x.n = CASE WHEN x.n > 3 THEN x.n - 4 ELSE x.n END"] * 2, "stale"),
    "bookings": (*(f"MATCH (x:N {{k: 'bin', state: 'open'}}) SET x.state = 'shut' "
                   f"CREATE (:Doc {{path: '{who}', text: ''}})" for who in ("ann", "bob")),
                 "stale"),
    "resets": (*[ANN + "SET x.n = 0"] * 2, "stale"),
    "pairs of values": (ANN + "SET x.stock = 9, x.unit = 'kg'",
                        ANN + "SET x.stock = 5, x.unit = 'lb'", "stale"),
    "seats": (seat("ann"), seat("bob"), "stale"),
    "copies": (copy("ann", "bob"), copy("bob", "ann"), "stale"),
    "counts": (*(f"MATCH (x:N) WITH count(x) AS c WHERE c < 7 CREATE (:N {{k: '{k}'}})"
                 for k in ("dan", "eve")), "stale"),
    "ended jobs": (end_job("birch"), end_job("cedar"), "divergent_update"),
    "types": (retype("OWNS"), retype("LEFT"), "divergent_update"),
    "documents": (reindex("one"), reindex("two"), "divergent_update"),
    "assertions": ("MATCH (x:N {k: 'bin'}) DETACH DELETE x", "MERGE (:N {k: 'bin'})",
                   "delete_vs_update")}
HARMLESS = {
    "equal assignments": [ANN + "SET x.stock = 4"] * 2,
    "sums": [ANN + "SET x.n = x.n + 1"] * 2,
    "other places": (seat("ann"), seat("bob", "cedar")),
    "one reader": (copy("ann", "bob"), ANN + "SET x.state = 'shut'"),
    "equal corrections": [end_job("birch")] * 2,
    "upserts": [f"MERGE (a:N {{k: 'new'}}) SET a.unit = 'g' MERGE (b:N {{k: '{k}'}}) "
                "MERGE (a)-[:AT]->(b)" for k in ("dan", "eve")]}


class StaleCase(BranchesCase):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings())
        warnings.simplefilter("ignore", braid.QueryWarning)

    def content(self, graph=None):
        nodes = self.rows("MATCH (x) WHERE NOT x:Pad RETURN properties(x)", graph)
        edges = self.rows("MATCH (a)-[r]->(b) RETURN a.k, type(r), b.k, properties(r)", graph)
        return collections.Counter(
            repr([sorted((k, v) for k, v in cell.items() if v is not None)
                  if isinstance(cell, dict) else cell for cell in row]) for row in nodes + edges)

    def diverge(self, ours, theirs, kind="schemaless", is_bulk=False, is_cleaned=False):
        """Returns the contents that the two orders give. The source is the branch `two`."""
        one, two, *orders = self.start(*BASE, schema=SCHEMAS[kind],
                                       branches=("one", "two", "a", "b"))
        work = [ours], [theirs], [ours, theirs], [theirs, ours]
        for branch, texts in zip((one, two, *orders), work, strict=True):
            for text in texts:
                branch.execute(text)
        contents = list(map(self.content, orders))
        if is_bulk:
            two.execute(BULK)
        self.graph.merge("one", delete_source=True)
        if is_cleaned:
            self.graph.execute("CREATE (:Pad {i: 0})")
            two.execute("CREATE (:Pad {i: 0})")
            self.graph.command("cleanup", keep=1, yes=True)
        return contents

    def conflicts(self, **options):
        return self.graph.merge("two", dry_run=True, **options).conflicts


class Shapes(StaleCase):
    def settings(self, shapes):
        chance = random.Random(int(os.environ.get("BRAID_STALE_SEED", "1")))
        every = list(itertools.product((False, True), repeat=2))
        for (name, shape), kind in itertools.product(shapes.items(), SCHEMAS):
            for is_bulk, is_cleaned in sized([chance.choice(every)], every):
                yield name, shape, (kind, is_bulk, is_cleaned)

    def test_contested_work_conflicts(self):
        for name, (ours, theirs, kind), setting in self.settings(CONTESTED):
            with self.subTest(name, setting=setting):
                self.diverge(ours, theirs, *setting)
                self.assertEqual([each.kind for each in self.conflicts()], [kind])

    def test_harmless_work_merges_as_one_of_its_orders(self):
        for name, (ours, theirs), setting in self.settings(HARMLESS):
            with self.subTest(name, setting=setting):
                orders = self.diverge(ours, theirs, *setting)
                self.graph.merge("two")
                if name == "equal corrections":  # the second run would end the new job too
                    orders = [self.content(self.graph.on("two"))]
                self.assertIn(self.content(), orders)

    def test_random_pairs_merge_as_one_of_their_orders_or_conflict(self):
        chance = random.Random(int(os.environ.get("BRAID_STALE_SEED", "1")))
        texts = sorted({text for shape in (CONTESTED | HARMLESS).values() for text in shape[:2]})
        for _ in range(sized(20, 200)):
            ours, theirs = chance.sample(texts, 2)
            setting = chance.choice(list(SCHEMAS)), chance.random() < 0.2, chance.random() < 0.3
            with self.subTest(ours=ours, theirs=theirs, setting=setting):
                orders = self.diverge(ours, theirs, *setting)
                if not self.conflicts():
                    self.graph.merge("two")
                    self.assertIn(self.content(), orders)


class Sql(StaleCase):
    def kinds(self, ours, theirs):
        self.diverge(ours, theirs, "typed")
        return [each.kind for each in self.conflicts()]

    def test_contested_statements_conflict(self):
        shut = ("UPDATE N SET state = 'shut' WHERE k = '{}' "
                "AND (SELECT count(*) FROM N WHERE state = 'open') > 5").format
        number = "INSERT INTO N (k, stock) SELECT '{}', max(stock) + 1 FROM N".format
        for ours, theirs, kind in (
                (*["UPDATE N SET stock = stock - 1 WHERE k = 'ann'"] * 2, "divergent_update"),
                (*["UPDATE N SET n = n - 5 WHERE k = 'ann' AND n > 4"] * 2, "stale"),
                (shut("ann"), shut("bob"), "stale"), (number("dan"), number("eve"), "stale")):
            with self.subTest(ours):
                self.assertEqual(self.kinds(ours, theirs), [kind])

    def test_sums_other_rows_and_new_rows_merge(self):
        sale = "UPDATE N SET stock = stock - 1 WHERE k = '{}'".format
        insert = "INSERT INTO N (k) VALUES ('{}')".format
        for ours, theirs in (["UPDATE N SET n = n + 1 WHERE k = 'ann'"] * 2,
                             (sale("ann"), sale("bob")), (insert("dan"), insert("eve"))):
            with self.subTest(ours):
                self.assertEqual(self.kinds(ours, theirs), [])


class Resolutions(StaleCase):
    SEATED = "MATCH (p)-[:OWNS]->() RETURN p.k ORDER BY p.k"

    def test_a_stale_conflict_says_what_each_side_relied_on_and_loses(self):
        self.diverge(seat("ann"), seat("bob") + " SET p.state = 'seated'")
        [conflict] = self.conflicts(strategy="ours")
        self.assertFalse(conflict.resolved)
        self.assertRegex(conflict.message,
                         "ours relied on the absence of .*bob.*, which theirs added")
        self.assertEqual([text.split()[0] for text in conflict.ours_takes_back],
                         ["added", "changed"])
        self.assertEqual(len(conflict.theirs_takes_back), 1)

    def test_each_choice_keeps_the_work_of_its_side(self):
        for choice, seated in ((braid.OURS, ["ann"]), (braid.THEIRS, ["bob"]),
                               (braid.BOTH, ["ann", "bob"])):
            with self.subTest(choice):
                self.diverge(seat("ann"), seat("bob"))
                self.graph.merge("two", resolve=lambda _, choice=choice: choice)
                self.assertEqual(self.rows(self.SEATED), [(k,) for k in seated])

    def test_the_option_keeps_both_and_a_retry_lists_the_conflict_again(self):
        self.diverge(seat("ann"), seat("bob"))
        first, again = (self.graph.merge("two", keep_both=True, key="k") for _ in range(2))
        self.assertTrue(again.receipt.replayed)
        self.assertEqual((len(first.conflicts), again.conflicts), (1, first.conflicts))
        self.assertEqual(self.rows(self.SEATED), [("ann",), ("bob",)])

    def test_reverting_the_winner_brings_back_the_loser(self):
        for name in "seats", "types", "documents", "pairs of values":
            ours, theirs, _ = CONTESTED[name]
            with self.subTest(ours):
                self.diverge(ours, theirs)
                winner = self.graph.log(1)[0]
                self.graph.merge("two", resolve=lambda _: braid.OURS)
                self.graph.revert(winner)
                self.assertEqual(self.content(), self.content(self.graph.on("two")))

    def test_a_kept_node_keeps_its_edges(self):
        deletion, update = ANN + "DETACH DELETE x", ANN + "SET x.stock = 1"
        for kind, is_bulk in itertools.product(SCHEMAS, (False, True)):
            for ours, theirs, strategy in (deletion, update, "theirs"), (update, deletion, "ours"):
                with self.subTest(kind, is_bulk=is_bulk, strategy=strategy):
                    self.diverge(ours, theirs, kind, is_bulk)
                    self.graph.merge("two", strategy=strategy)
                    self.assertEqual(self.rows(ANN + "RETURN x.stock, COUNT { (x)-->() }"),
                                     [(1, 1)])

    def test_a_transaction_relies_on_its_earlier_reads(self):
        branches = self.start(*BASE)
        for branch, who in zip(branches, ("ann", "bob"), strict=True):
            with branch.transaction() as steps:
                steps.execute("MATCH (:N {k: 'bin'})<-[r:OWNS]-() RETURN count(r)")
                steps.execute("MATCH (b:N {k: 'bin'}), (p:N {k: $k}) CREATE (p)-[:OWNS]->(b)",
                              {"k": who})
        self.graph.merge("one")
        self.assertEqual([each.kind for each in self.conflicts()], ["stale"])

    def test_an_overwriting_load_relies_on_its_whole_table(self):
        branches = self.start("CREATE (:Doc {path: 'a.md', text: 'old'})", schema=SCHEMAS["typed"])
        for branch in branches:
            row = {"type": "Doc", "data": {"path": branch.branch, "text": "new"}}
            (self.folder / "docs.jsonl").write_text(repr(row).replace("'", '"'))
            branch.load(self.folder / "docs.jsonl", mode="overwrite")
        self.graph.merge("one")
        self.assertEqual([each.kind for each in self.conflicts()], ["stale"])

    def test_a_task_that_touches_the_target_runs_again(self):
        self.start(*BASE, branches=())
        self.graph.submit("q", "x")
        stocks = []

        def handle(item):
            stocks.append(item.graph.execute(ANN + "RETURN x.stock").scalar())
            if len(stocks) == 1:
                self.graph.execute(SALE)
            item.graph.execute(ANN + "SET x.state = $state", {"state": f"{stocks[-1]} left"})

        self.graph.work("q", handle, drain=True, on_branch=True)
        self.assertEqual((stocks, self.rows(ANN + "RETURN x.state")), ([5, 4], [("4 left",)]))


if __name__ == "__main__":
    unittest.main()
