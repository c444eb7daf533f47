# SPDX-License-Identifier: Apache-2.0
"""Joining the rows that two branches have created for one entity."""

import concurrent.futures
import itertools
import json
import random
import unittest

import braid
from branches_case import BranchesCase

UNIQUE = "CREATE CONSTRAINT FOR (p:P) REQUIRE p.name IS UNIQUE"
TYPED = """node P { name: String  mail: String?  a: I64?  b: I64?  note: String? }
           edge R: P -> P { w: I64?  a: I64?  b: I64? }
           edge K: P -> P { a: I64?  b: I64?  @key(@src, @dst) }"""


class JoinCase(BranchesCase):
    def diverge(self, ours, theirs=None, *, first=(UNIQUE,), schema=None):
        self.one, _ = self.start(*first, schema=schema)
        self.graph.execute(ours)
        return self.one.execute(theirs or ours).receipt.commit

    def join(self, source="one", **fields):
        return self.graph.command("branch join", source=source, **fields)["joined"]["count"]

    def id_of(self, graph, name="Ann"):
        return self.rows(f"MATCH (p {{name: '{name}'}}) RETURN elementId(p)", graph)[0][0][-26:]

    def duplicates(self):
        return (self.graph.merge("one", dry_run=True).duplicates or {"pairs": []})["pairs"]


class Joins(JoinCase):
    def test_random_findings_equal_a_model(self):
        for seed, schema in enumerate((None, TYPED) * 2):
            choose = random.Random(seed)
            branches = dict(zip("ab", self.start(UNIQUE, schema=schema), strict=True))
            nodes, edges = {}, {}
            for step in range(40):
                own, branch = choose.choice(list(branches.items()))
                x, y, kind = str(choose.randrange(9)), str(choose.randrange(9)), choose.choice("RK")
                for name in (x, y):
                    nodes.setdefault(name, {})[own] = 1
                    if not self.rows(f"MATCH (p {{name: '{name}'}}) RETURN 1", branch):
                        branch.execute("CREATE (:P {name: $name})", {"name": name})
                edges.setdefault((x, kind, y), {})[own] = 1
                branch.execute(f"MATCH (x:P {{name: '{x}'}}), (y:P {{name: '{y}'}}) MERGE "
                               f"(x)-[r:{kind}]->(y) SET x.{own} = 1, y.{own} = 1, r.{own} = 1")
                if seed > 1 and step % 7 == 0:
                    self.graph.command("optimize")
                for each in branches.values():
                    if step == 39 or choose.random() < 0.1:
                        self.join(each.branch)
                        self.assertEqual(self.join(each.branch), 0)
                        self.graph.merge(each)
            self.assertCountEqual(self.rows("MATCH (p) RETURN p.name, p.a, p.b"),
                                  [(k, v.get("a"), v.get("b")) for k, v in nodes.items()])
            self.assertCountEqual(
                self.rows("MATCH (x)-[r]->(y) RETURN x.name, type(r), y.name, r.a, r.b"),
                [(*k, v.get("a"), v.get("b")) for k, v in edges.items()])

    def test_a_bulk_join_is_one_commit_that_a_retry_finds(self):
        self.diverge("UNWIND range(1, 2500) AS i CREATE (p:P {name: toString(i)})-[:R]->(p)")
        self.assertEqual(self.join(dry_run=True), 2500)
        self.assertEqual([self.join(edges=True, idempotency_key="k") for _ in range(2)],
                         [5000, 5000])
        self.graph.merge("one")
        self.assertEqual(self.size(), (2500, 2500))

    def test_created_edges_pair_only_on_request_and_without_doubt(self):
        self.diverge("CREATE (p:P {name: 'Ann'}) FOREACH (w IN [1, 2, 3, 3] | "
                     "CREATE (p)-[:R {w: w}]->(p))")
        self.assertEqual([self.join(), self.join(edges=True)], [1, 2])
        self.assertEqual(self.join(edge=[pair[name] for pair in self.duplicates()
                                         for name in ("edge", "id", "target_id")]), 2)
        self.graph.merge("one")
        self.assertEqual(self.size(), (1, 4))

    def test_a_row_with_two_candidates_must_be_named(self):
        self.diverge("CREATE (:P {name: 'Ann'}), (:P {name: 'Bob', mail: 'm'})",
                     "CREATE (:P {name: 'Ann', mail: 'm'})",
                     first=(UNIQUE, UNIQUE.replace("name", "mail")))
        self.assertEqual(self.join(), 0)
        own, target = self.id_of(self.one), self.id_of(self.graph)
        self.fails(braid.NotFoundError, self.join, node=["P", target, own])
        self.fails(braid.InvalidError, self.join,
                   node=["P", own, target, "P", own, self.id_of(self.graph, "Bob")])
        self.assertEqual(self.join(node=["P", own, target]), 1)

    def test_a_constraint_of_either_side_counts_across_a_rename(self):
        for side in ("main", "one"):
            self.diverge("CREATE (:P {name: 'Ann'})", first=(), schema=TYPED)
            self.graph.on(side).apply_schema(
                TYPED.replace("name: String", 'called: String @unique @rename_from("name")'))
            self.assertEqual(self.join(), 1)
            self.graph.merge("one")
            self.assertEqual(self.rows("MATCH (p) RETURN p.called"), [("Ann",)])

    def test_approvals_last_unless_someone_chose_the_pairs(self):
        for flags, approvals in (([], 1), (["--edges"], 0)):
            head = self.diverge("CREATE (:P {name: 'Ann'})")
            self.propose(self.one)
            self.graph.protect(self_approval=bool(flags))
            self.cli("request", "approve", self.path, "1", "--commit", head, "--as", "lead")
            self.cli("branch", "join", self.path, "one", *flags, "--as", "lead")
            self.assertEqual(self.graph.request(1).approvals, approvals)

    def test_a_concurrent_edge_is_not_lost(self):
        self.one, _ = self.start(UNIQUE)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for i in range(20):
                for graph in (self.graph, self.one):
                    graph.execute("CREATE (:P {name: $i})", {"i": i})
                joined = pool.submit(self.join)
                self.one.execute("MATCH (p:P {name: $i}) CREATE (p)-[:R]->(p)", {"i": i})
                self.assertEqual(joined.result(), 1)
        self.graph.merge("one")
        self.assertEqual(self.size(), (20, 20))


class History(JoinCase):
    def test_the_author_keeps_the_blame(self):
        for schema in (None, TYPED):
            made = self.diverge("CREATE (:P {name: 'Ann', a: 1})",
                                "CREATE (p:P {name: 'Ann', b: 2})-[:R {w: 1}]->(p)-[:K]->(p)",
                                schema=schema)
            self.join()
            for pattern in ("(x)", "()-[x]->()"):
                self.assertEqual(self.rows(f"MATCH {pattern} CALL history.changes(x) YIELD commit "
                                           "RETURN DISTINCT commit", self.one), [(made,)])
            self.graph.merge("one", delete_source=True)
            blame = "CALL history.blame(x) YIELD property, commit"
            self.assertEqual(
                self.rows(f"MATCH (x) {blame} WHERE commit = '{made}' RETURN property"), [("b",)])
            self.assertEqual(self.rows(f"MATCH ()-[x]->() {blame} RETURN DISTINCT commit"),
                             [(made,)])

    def test_erase_reaches_both_ids(self):
        for schema, named, expires in ((None, 0, False), (TYPED, 1, False), (TYPED, 0, True)):
            self.diverge("CREATE (:P {name: 'Ann'})", "CREATE (:P {name: 'Ann', note: 'canary'})"
                         "-[:K]->(:P {name: 'Bob'})", schema=schema)
            fork = self.one.create_branch("fork")
            ids = [self.id_of(self.graph), self.id_of(fork)]
            self.join()
            self.graph.merge("one", delete_source=True)
            if expires:
                self.graph.command("optimize")
                self.graph.command("cleanup", keep=1, yes=True)
            self.graph.command("erase", node=["P", ids[named]], yes=True)
            self.assertEqual([self.size(), self.size(fork)], [(1, 0), (1, 0)])
            stored = b"".join(file.read_bytes() for file in self.path.rglob("*") if file.is_file())
            self.assertEqual([text for text in ("canary", *ids) if text.encode() in stored], [])

    def test_erase_spares_an_entity_that_took_the_freed_id(self):
        for named, other, left in (("7", "1", "Bob"), ("1", "7", "Ann")):
            one, two = self.start(UNIQUE)
            for graph, row, name in ((self.graph, "7", "Ann"), (one, "1", "Ann"),
                                     (two, "1", "Bob")):
                file = self.folder / "row.jsonl"
                file.write_text(json.dumps({"type": "P", "id": row, "data": {"name": name}}))
                graph.load(file)
            self.join()
            self.graph.merge(one)
            self.graph.merge(two)
            report = self.graph.command("erase", node=["P", named], yes=True)
            self.assertEqual([row["id"] for row in report["namesakes"]], [other])
            self.assertEqual(self.rows("MATCH (p) RETURN p.name"), [(left,)])

    def test_erase_spares_the_other_row_of_a_mistaken_join(self):
        for schema in (None, TYPED):
            self.diverge(*(f"MATCH (h:P) CREATE (p:P {{name: '{name}'}})-[:K]->(h) "
                           "MERGE (p)-[:R]->(h)" for name in ("Ann", "Bob")),
                         first=["CREATE (:P {name: 'hub'})"], schema=schema)
            ann, bob = self.id_of(self.graph), self.id_of(self.one, "Bob")
            self.join(node=["P", bob, ann])
            self.graph.command("revert", branch="one", commit="one")
            self.graph.merge("one")
            report = self.graph.command("erase", node=["P", bob], yes=True)
            self.assertEqual([row["id"] for row in report["namesakes"]], [ann])
            self.assertEqual(self.rows("MATCH (p)-->() RETURN p.name"), [("Ann",)] * 2)


class EarlierForks(JoinCase):
    ANN = "MATCH (p:P {name: 'Ann'}) "

    def fork(self, schema):
        """Ann counts 1 on main, and 10 on `one` and its fork."""
        self.created = self.diverge(
            "CREATE (:P {name: 'Ann', a: 1})",
            "CREATE (p:P {name: 'Ann', a: 10, note: 'n'})-[:K]->(:P {name: 'Bob'})-[:R]->(p)",
            first=[UNIQUE, "CREATE CONSTRAINT FOR (p:P) REQUIRE p.a MERGES BY SUM"], schema=schema)
        return self.one.create_branch("fork")

    def test_a_picked_commit_reaches_the_joined_row(self):
        for schema in (None, TYPED):
            with self.subTest(typed=bool(schema)):
                commit = self.fork(schema).execute(self.ANN + "SET p.b = 5").receipt.commit
                self.join()
                self.graph.merge("one")
                self.graph.command("cherry-pick", commit=commit)
                self.assertEqual(self.rows(self.ANN + "RETURN p.a, p.b"), [(11, 5)])

    def test_changes_reach_the_joined_row(self):
        for schema, way in itertools.product((None, TYPED), ("up", "down", "both", "expired")):
            with self.subTest(typed=bool(schema), way=way):
                fork = self.fork(schema)
                made = fork.execute(
                    self.ANN + "MATCH (p)-[k:K]->(b)-[r:R]->(p) DELETE r REMOVE p.note "
                    "SET p.a = p.a + 100, p.b = 2, k.b = 2 CREATE (b)-[:K]->(p)").receipt.commit
                self.join()
                if way == "both":
                    self.join("fork")
                self.graph.merge("one", delete_source=True)
                if way == "expired":
                    self.graph.command("optimize")
                    self.graph.command("cleanup", keep=1, yes=True)
                if way == "down":
                    fork.merge("main")
                for total in (111, 1111):
                    self.graph.merge(fork)
                    self.assertEqual(self.rows(self.ANN + "RETURN p.a, p.note"), [(total, None)])
                    fork.execute(self.ANN + "SET p.a = p.a + 1000")
                self.assertCountEqual(self.rows("MATCH (x)-[r]->() RETURN x.name, type(r), r.b"),
                                      [("Ann", "K", 2), ("Bob", "K", None)])
                for pattern in ("(x)", "()-[x]->()"):
                    self.assertEqual(
                        self.rows(f"MATCH {pattern} CALL history.blame(x) YIELD property, commit "
                                  "WHERE property = 'b' RETURN commit"), [(made,)])
                self.graph.command("erase", node=["P", self.id_of(self.graph)], yes=True)
                self.assertEqual([self.size(), self.size(fork)], [(1, 0), (1, 0)])

    def test_a_deletion_conflicts_and_a_revert_applies(self):
        for schema in (None, TYPED):
            self.fork(schema).execute(self.ANN + "DETACH DELETE p")
            self.join()
            self.graph.merge("one")
            [found] = self.graph.merge("fork", dry_run=True).conflicts
            self.assertEqual(found.kind, "delete_vs_update")
            self.graph.command("revert", branch="one", commit=self.created)
            self.assertEqual(self.size(self.one), (0, 0))

    def test_any_order_of_joins_and_merges_counts_once_or_is_refused(self):
        merged = 0
        for seed in range(12):
            choose = random.Random(seed)
            branches = [self.fork(TYPED if seed % 2 else None), self.one, self.graph,
                        self.graph.on("two")]
            branches[3].execute("CREATE (:P {name: 'Ann', a: 100})")
            parts = [{10}, {10}, {1}, {100}]
            for step in range(14):
                source, target = choose.sample(range(4), 2)
                if choose.random() < 0.5:
                    branches[source].execute(self.ANN + f"SET p.a = p.a + {1000 << step}")
                    parts[source].add(1000 << step)
                self.join(branches[source].branch, into=branches[target].branch)
                try:
                    branches[target].merge(branches[source])
                except braid.Error as refusal:
                    self.assertIn("joined this row", str(refusal), (seed, step))
                    continue
                merged += 1
                parts[target] |= parts[source]
                self.assertEqual(self.rows(self.ANN + "RETURN p.a", branches[target]),
                                 [(sum(parts[target]),)], (seed, step))
        self.assertGreater(merged, 140)


class Reports(JoinCase):
    def test_a_conflict_says_what_each_choice_deletes(self):
        ann = '(:P {name: "Ann"})'
        for schema in (None, TYPED):
            self.diverge("CREATE (:P {name: 'Ann', a: 1})",
                         "CREATE (p:P {name: 'Ann'})-[:R]->(p)<-[:K]-(:P {name: 'Bob'})",
                         schema=schema)
            [found] = self.graph.merge("one", dry_run=True).conflicts
            self.assertEqual(
                (found.subject, found.ours_deletes, found.theirs_deletes, found.can_join),
                (ann, ann + " with 2 edges", ann, True))
            self.graph.merge("one", strategy="ours")
            self.assertEqual(self.size(), (2, 0))
        self.diverge("MATCH (p) DELETE p", "MATCH (p) CREATE (p)-[:R {w: 1}]->()",
                     first=["CREATE (:P {name: 'Ann'})"])
        [found] = self.graph.merge("one", dry_run=True).conflicts
        self.assertEqual((found.ours_deletes, found.theirs_deletes, found.can_join),
                         (ann + "-[:R {w: 1}]->()", "", False))

    def test_a_cardinality_conflict_counts_the_edges(self):
        link = "MATCH (p) UNWIND range(1, %d) AS i CREATE (p)-[:R]->(p)"
        self.diverge(link % 1, link % 2, first=["CREATE (:P)"],
                     schema="node P { a: I64? }\nedge R: P -> P @card(0..2)")
        [found] = self.graph.merge("one", dry_run=True).conflicts
        self.assertEqual((found.ours_deletes, found.theirs_deletes), ("2 edges", "1 edge"))

    def test_duplicates_share_a_value_that_no_third_node_has(self):
        self.diverge("CREATE (:P {name: 'Bob'}), (:P {name: 'Ann', a: 7}), (:P {name: 'C', b: 1}), "
                     "(:Q {name: 'E'})",
                     "CREATE (:P {name: 'Bob'}), (:P {name: 'Ann', a: 7}), (:P {name: 'D', b: 1}), "
                     "(:P {name: 'E'})", first=["CREATE (:P {b: 1})"])
        self.assertCountEqual([(pair["id"], pair["target_id"]) for pair in self.duplicates()],
                              [(self.id_of(self.one, name), self.id_of(self.graph, name))
                               for name in ("Ann", "Bob")])
        self.propose(self.one)
        found = self.graph.request(1).check()
        self.assertEqual((found.ready, found.duplicates["count"]), (True, 2))


if __name__ == "__main__":
    unittest.main()
