# SPDX-License-Identifier: Apache-2.0
"""Chosen histories of updates that keep index keys (kept_keys_case.py)."""

import unittest
from concurrent.futures import ThreadPoolExecutor

import braid
from kept_keys_case import CHOICES, EDGES, NODES, KeptKeysCase
from schemaless_model import LONG, node
from tiers import extended


class Histories(KeptKeysCase):
    is_shredded = False

    def setUp(self):
        super().setUp()
        self.begin(0, self.is_shredded)

    def test_lookups_use_the_index(self):
        for pattern in ("(n) WHERE n.a = 1", "(n) WHERE n.a > 1", "()-[n]->() WHERE n.a = 1"):
            plan = self.graph.query(f"EXPLAIN MATCH {pattern} RETURN n").column()
            self.assertIn("by index", "\n".join(plan))

    def test_value_returns(self):
        past = []
        for value in (1, 2, 1, 1.0, None, 1, LONG + "a", LONG + "b", 0.0, -0.0):
            self.assign(self.graph, self.model, NODES + EDGES, a=value)
            past.append((self.graph.log(1)[0].id, dict(self.model)))
            self.nodes().equality("a", CHOICES)
        for commit, model in past:
            self.check(self.graph.at(commit), model)
        self.check_to_the_end()

    def test_flush_between_any_two_updates(self):
        for flushed in range(4):
            for step, data in enumerate([{"a": 1}, {"b": flushed}, {"a": 2}, {"a": 1}]):
                self.assign(self.graph, self.model, NODES + EDGES, **data)
                if step == flushed:
                    self.graph.command("optimize")
                self.check()
        self.check_to_the_end()

    def test_labels_return(self):
        for step, is_added in enumerate((True, False, True)):
            self.relabel(self.graph, self.model, NODES[step:], "Red", is_added)
            self.assign(self.graph, self.model, NODES[:40], b=step)
            self.check()
        self.check_to_the_end()

    def test_nodes_return_with_the_same_ids(self):
        first = {key: self.model[key] for key in NODES[:40]}
        for value in (1, 2):
            self.assign(self.graph, self.model, NODES, a=value)
            self.delete(self.graph, self.model, first)
            self.check()
            self.put(self.graph, self.model, first, "append")
            self.assign(self.graph, self.model, NODES[20:], b=value)
            self.check()
        self.check_to_the_end()

    def test_several_changes_in_one_statement(self):
        self.graph.execute("MATCH (n:Item) WITH n, n.a AS a, n.b AS b "
                           "SET n.a = 'x', n.b = 2, n:Green REMOVE n.c, n:Green "
                           "SET n.a = a, n.c = b")
        self.graph.execute("MATCH (n:Red) SET n = {k: n.k, a: n.c, c: n.c, A: 1}")
        for key in NODES:
            row = self.model[key].having(b=2, c=self.model[key].data.get("b"))
            self.model[key] = (row.having(a=row.data.get("c"), b=None, A=1)
                               if "Red" in row.labels else row)
        self.check_to_the_end()

    def test_rows_with_many_properties(self):
        self.assign(self.graph, self.model, NODES[:3], **{f"p{i:03}": i for i in range(140)})
        for i in (0, 2, 3, 4, 59, 60, 139):
            self.assign(self.graph, self.model, NODES[:2], **{f"p{i:03}": -1 if i % 2 else None})
        rows = self.nodes()
        for i in range(140):
            rows.equality(f"p{i:03}", [i, -1])
        self.check_to_the_end()

    def test_frames_in_merge_mode(self):
        for value in (1, "x", 1, 1.0):
            self.merge_frame(self.graph, self.model, NODES[10:], "a", value)
            self.check()
        self.check_to_the_end()

    def test_transaction_reads_its_updates(self):
        for commits in (False, True):
            model = dict(self.model)
            transaction = self.graph.transaction()
            for keys, data in [(NODES, {"a": 1}), (NODES[:1], {"b": 2}), (NODES[:30], {"a": 2}),
                               (NODES + EDGES, {"c": None}), (NODES[:40], {"a": 1, "c": "x"})]:
                self.assign(transaction, model, keys, **data)
                self.check(transaction, model)
            self.check()
            if commits:
                transaction.commit()
                self.model = model
            else:
                transaction.rollback()
        self.check_to_the_end()

    def test_flush_and_commit_during_a_transaction(self):
        self.assign(self.graph, self.model, NODES, a=1)
        with self.graph.transaction() as transaction:
            self.assign(transaction, self.model, NODES[:30], b=2)
            self.assign(self.graph, self.model, NODES[30:], c=2)
            self.graph.command("optimize", all=True)
            self.assign(transaction, self.model, NODES[:20], a=2)
        self.check_to_the_end()

    def test_two_writers_change_the_same_rows(self):
        def write(name):
            for value in (1, 2, None, "x") * 5 + (2,):
                self.graph.execute(f"MATCH (n:Item) SET n.{name} = $v", {"v": value})

        with ThreadPoolExecutor() as pool:
            writers = [pool.submit(write, name) for name in "ab"]
            self.graph.command("optimize")
            for writer in writers:
                writer.result()
        self.model.update({key: self.model[key].having(a=2, b=2) for key in NODES})
        self.check_to_the_end()

    def test_branch_outlives_the_entries_of_its_parent(self):
        self.assign(self.graph, self.model, NODES + EDGES, a=1)
        side, model = self.graph.create_branch("side"), dict(self.model)
        self.assign(side, model, NODES + EDGES, b=2)
        leaf, leaf_model = side.create_branch("leaf"), dict(model)
        self.assign(leaf, leaf_model, NODES[:40], c="x")
        self.assign(side, model, NODES[20:], a="x")
        self.assign(self.graph, self.model, NODES, a=2)
        self.check(side, model)
        self.check(leaf, leaf_model)
        self.graph.delete_branch("side")
        self.check(leaf, leaf_model)
        self.check_to_the_end()
        self.check(self.graph.on("leaf"), leaf_model)

    def test_unique_values_stay_taken(self):
        self.graph.execute("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.k IS UNIQUE")
        for value in (1, 2):
            self.assign(self.graph, self.model, NODES, a=value)
            for text in ("CREATE (:Item {k: 3.0})",
                         "MATCH (n:Item) WHERE n.k > 9 SET n.k = n.k - 1",
                         "MATCH (n:Ballast) WITH n LIMIT 1 SET n:Item, n.k = 3"):
                self.fails(braid.ConstraintViolationError, self.graph.execute, text)
            self.graph.execute("UNWIND range(0, 59) AS k MERGE (n:Item {k: k}) SET n.k = n.k")
            self.graph.execute("MATCH (n:Item) SET n.k = 59 - n.k")
            self.model.update({key: self.model[key].having(k=59 - self.model[key].data["k"])
                               for key in NODES})
        self.check_to_the_end()


@extended
class ShreddedHistories(Histories):
    is_shredded = True


class Files(KeptKeysCase):
    def test_labels_in_many_fragments(self):
        self.begin(0, True)
        for part in range(10):
            self.put(self.graph, self.model, {
                f"p{part}.{i}": node([f"Part{part}", "Item"], {"k": 100 + 20 * part + i,
                                                               "pad": "." * 60_000})
                for i in range(20)}, "append")
        self.assert_shredded(11)
        parts = [[key for key in self.model if key.startswith(f"p{part}.")] for part in range(10)]
        self.assign(self.graph, self.model, parts[0][:10], a=1)
        self.relabel(self.graph, self.model, parts[1][:10], "Part0", True)
        self.assign(self.graph, self.model, parts[1][5:15], a=1)
        for half in (parts[2][:10], parts[2][10:]):
            self.relabel(self.graph, self.model, half, "Part2", False)
        self.delete(self.graph, self.model, parts[3])
        for step in (self.reopen, lambda: self.graph.command("optimize")):
            step()
            self.check_names()
            for part in range(5):
                rows = self.nodes(label=f"Part{part}")
                rows.equality("a", [1])
                rows.equality("k", range(100, 200, 7))
                rows.members()
        self.assert_verifies()

    def test_updates_with_few_and_with_many_kept_keys_are_found(self):
        self.begin(0, False)
        self.assign(self.graph, self.model, NODES[:2], a="new")
        with self.graph.transaction() as transaction:
            self.assign(transaction, self.model, NODES[:2], b="new")
        self.assign(self.graph, self.model, NODES[:8], a="newer")
        self.assertEqual(self.shredded_files(), set())
        self.check_to_the_end()


if __name__ == "__main__":
    unittest.main()
