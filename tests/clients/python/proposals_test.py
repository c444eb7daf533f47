# SPDX-License-Identifier: Apache-2.0
"""Updating a request, discarding a part of it, and what its reviewer is told."""

import concurrent.futures
import random
import unittest

import braid
from branches_case import BranchesCase

SCHEMA = "node N { k: I64  a: I64?  b: I64? }\nnode M { c: I64? }\nedge E: N -> N { a: I64? }"
RING = ["UNWIND range(0, 7) AS k CREATE (:N {k: k, a: 0})",
        "MATCH (x:N), (y:N) WHERE y.k = (x.k + 1) % 8 CREATE (x)-[:E {a: 0}]->(y)"]


class Updates(BranchesCase):
    def setUp(self):
        super().setUp()
        self.one, _ = self.start(*RING, schema=SCHEMA)
        self.one.execute("MATCH (n:N {k: 1}) SET n.a = 1")
        self.propose(self.one)

    def verdicts(self):
        request = self.graph.request(1)
        return request.approvals, request.rejections

    def test_verdicts_last_until_a_conflict_is_resolved(self):
        self.cli("request", "reject", self.path, "1", "--commit", self.graph.request(1).commit,
                 "--as", "critic")
        for value in (1, 2):
            self.graph.execute("MATCH (n:N) SET n.b = $b", {"b": value})
            request = self.graph.request(1)
            self.assertEqual(request.update(key=f"k{value}").outcome, "merged")
            self.assertTrue(request.update(key=f"k{value}").receipt.replayed)
            self.fails(braid.PreconditionFailedError, request.update)
            self.assertEqual(self.graph.request(1).update().outcome, "already_up_to_date")
            self.assertEqual(self.verdicts(), (1, 1))
        self.graph.execute("MATCH (n:N) SET n.a = 2")
        self.fails(braid.MergeConflictsError, self.graph.request(1).update)
        self.graph.request(1).update(strategy="ours")
        self.assertEqual(self.verdicts(), (0, 0))
        self.assertEqual(self.rows("MATCH (n:N {k: 1}) RETURN n.a, n.b", self.one), [(1, 2)])

    def test_a_concurrent_commit_gains_no_approval(self):
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for _ in range(20):
                self.graph.execute("CREATE (:M)")
                self.graph.request(1).approve()
                update = pool.submit(self.graph.command, "request update", request=1)
                self.one.execute("CREATE (:M)")
                update.result()
                self.assertEqual(self.verdicts(), (0, 0))

    def test_a_rename_blocks_only_the_changes_of_its_type_until_an_update(self):
        renamed = SCHEMA.replace("c: I64?", 'd: I64? @rename_from("c")')
        self.graph.apply_schema(renamed)
        self.assertTrue(self.graph.request(1).check())
        self.graph.apply_schema(renamed.replace("a: I64?  b", 'z: I64? @rename_from("a")  b'))
        self.graph.protect(approvals=0)
        self.assertEqual([each.reason for each in self.graph.request(1).check().blockers],
                         ["renamed"])
        self.graph.request(1).update()
        self.graph.request(1).merge()
        self.assertEqual(self.rows("MATCH (n:N {z: 1}) RETURN n.k"), [(1,)])


class Discards(BranchesCase):
    def content(self, graph):
        """For each id, the endpoints and the properties."""
        found = self.rows("MATCH (x) RETURN elementId(x) AS i, [] AS e, properties(x) AS p UNION "
                          "MATCH (s)-[x]->(t) RETURN elementId(x) AS i, "
                          "[elementId(s), elementId(t)] AS e, properties(x) AS p", graph)
        return {row[-26:]: ([end[-26:] for end in ends], values) for row, ends, values in found}

    def test_random_discards_equal_a_model(self):
        for seed, schema in enumerate((None, SCHEMA) * 3):
            one, _ = self.start(*RING, schema=schema)
            base = self.content(one)
            self.graph.execute("MATCH (n:N) SET n.a = 9")
            for text in ("MATCH (n:N) WHERE n.k IN [0, 1, 4] DETACH DELETE n",
                         "MATCH (n:N)-[e]->() SET n.a = 1, n.b = 1, e.a = null",
                         "MATCH (n:N) WHERE n.k > 5 CREATE (n)-[:E]->(:N {k: 10, a: 1})"):
                one.execute(text)
            model, chance = self.content(one), random.Random(seed)
            while model != base:
                self.discard_one(chance, base, model)
                self.assertEqual(self.content(one), model)

    def test_an_edge_of_the_base_does_not_go_with_the_new_node_that_it_was_moved_to(self):
        one, _ = self.start(*RING)
        [(old, new)] = one.execute(
            "MATCH (b:N {k: 1}) CREATE (a:N) WITH a, b, elementId(b) AS old "
            "CALL apoc.refactor.mergeNodes([a, b]) YIELD node RETURN old, elementId(a)").fetchall()
        self.fails(braid.ConstraintViolationError, self.graph.command, "branch discard",
                   source="one", node=["N", new])
        self.graph.command("branch discard", source="one", node=["N", new, "N", old])
        self.assertEqual(self.content(one), self.content(self.graph))

    def discard_one(self, chance, base, model):
        row = chance.choice(sorted(i for i in base | model if base.get(i) != model.get(i)))
        ends = (base | model)[row][0]
        fields = {"source": "one"} | ({"edge": ["E", row]} if ends else {"node": ["N", row]})
        old = base.get(row, ([], {}))[1].get("a")
        if any(end not in model for end in ends):
            error = self.fails(braid.Error, self.graph.command, "branch discard", **fields)
            return self.assertEqual(error.code, "constraint_violation")
        if row in model and model[row][1].get("a") != old and chance.random() < 0.5:
            fields["property"] = ["a"]
            values = model[row][1] | {"a": old}
            model[row] = ends, {name: each for name, each in values.items() if each is not None}
        elif row in base:
            returns = row not in model
            model[row] = base[row]
            model |= {i: edge for i, edge in base.items()
                      if returns and row in edge[0] and all(end in model for end in edge[0])}
        else:
            for gone in [i for i, (at, _) in model.items() if i == row or row in at]:
                del model[gone]
        self.graph.command("branch discard", **fields)
        return self.fails(braid.NotFoundError, self.graph.command, "branch discard", **fields)


class Reports(BranchesCase):
    def test_totals_by_property(self):
        for schema in (None, SCHEMA):
            one, _ = self.start(*RING, schema=schema)
            one.execute("MATCH (n:N) WHERE n.k > 0 SET n.b = 1, n.a = CASE WHEN n.k < 3 THEN 1 END")
            self.graph.open_request(one, "t")
            for _ in range(2):
                self.assertEqual(self.graph.request(1).properties, [
                    {"type": "N", "property": "a", "added": 0, "changed": 2, "cleared": 5},
                    {"type": "N", "property": "b", "added": 7, "changed": 0, "cleared": 0}])
                self.graph.command("optimize")

    def test_a_check_warns_of_names_that_no_row_has(self):
        one, _ = self.start(*RING)
        one.execute("CREATE (:New {day: date('2020-01-01')})")
        self.graph.protect(checks={
            "good": "MATCH (n:New)-[e:E]->() WHERE n.day.year < e.a RETURN n",
            "bad": "MATCH (n:`N``x` {kk: 1})-[e:F]->(m) WHERE m:O AND e.k > 0 RETURN n"})
        good, bad = self.graph.request(self.graph.open_request(one, "t")).check().checks
        self.assertEqual(good.warnings, [])
        self.assertCountEqual([text.split(";")[0] for text in bad.warnings], [
            "no edge has the property `k`", "no edge has the type `F`",
            "no node has the label `N``x`", "no node has the label `O`",
            "no node has the property `kk`"])


if __name__ == "__main__":
    unittest.main()
