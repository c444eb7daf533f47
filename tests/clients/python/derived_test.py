# SPDX-License-Identifier: Apache-2.0
"""MERGE gives one entity the same id on every branch."""

import concurrent.futures
import hashlib
import itertools
import re
import unittest
from contextlib import nullcontext

import braid
from branches_case import BranchesCase

PAIR = "CREATE (:P {n: 1}), (:P {n: 2})"
BOTH = "MATCH (a:P {n: 1}), (b:P {n: 2}) "
TYPED = """node P { n: I64?  seen: I64 = 0 }
           edge R: P -> P { w: I64? }
           edge Keyed: P -> P { @key(@src, @dst) }"""
JOIN = BOTH + "CALL apoc.refactor.mergeNodes([a, b], {properties: 'discard'}) YIELD node FINISH"


def text_key(*texts):
    return b"".join(b"@" + text.encode() + b"\0\1" for text in texts)


class Ids(BranchesCase):
    def expected_id(self, encoding, attempt=0, rows=1, position=0):
        """As docs/formats/derived-ids.md defines it."""
        salt = re.search(r"graph: ?(\w+)", (self.path / "FORMAT").read_text())[1]
        digest = hashlib.sha256(f"{salt}{attempt}".encode() + encoding).digest()
        number = int.from_bytes(b"\xff" + digest[:13] + bytes([rows, position]), "big")
        return "".join("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[number >> shift & 31]
                       for shift in range(125, -1, -5))

    def test_the_encoding_is_frozen(self):
        one, _ = self.start()
        node = b"n" + text_key("", "A", "B") + b"{" + text_key("j", "x", "k", "y") + b"}"
        for attempt in range(2):
            one.execute("MATCH (n) SET n.k = 'renamed'")
            [(made,)] = one.execute("MERGE (n:B:A {k: 'y', j: 'x'}) RETURN elementId(n)").fetchall()
            self.assertEqual(made, self.expected_id(node, attempt))
        path = (b">" + text_key("", "R") + b"{}b" + text_key(made)
                + b"n" + text_key("", "C") + b"{}")
        found = one.execute("MATCH (n {k: 'y'}) MERGE (c:C)<-[r:R]-(n) "
                            "RETURN elementId(r), elementId(c)").fetchall()
        self.assertEqual(found, [tuple(self.expected_id(path, 0, 2, i) for i in range(2))])

    def test_branches_give_what_the_statements_give_in_sequence(self):
        for schema in (None, TYPED):
            for first, second, size in (
                    ("MERGE (:P {n: 3})", "CALL apoc.merge.node(['P'], {n: 3})", (3, 0)),
                    ("MERGE (p:P {n: 3}) SET p += {n: 3, seen: 1} RETURN p", None, (3, 0)),
                    ("MERGE (p:P {n: 3}) SET p.n = 4 RETURN p", None, (4, 0)),
                    ("CREATE (:P {n: 3})", None, (4, 0)),
                    (BOTH + "MERGE (a)-[:R]->(b)", BOTH + "MERGE (b)-[:R]->(a)", (2, 2)),
                    (BOTH + "MERGE (a)-[:R]-(b)", BOTH + "MERGE (b)-[:R]-(a)", (2, 1)),
                    (BOTH + "MERGE (a)-[:R]->(:P {n: 3})-[:R]->(b)",
                     BOTH + "MERGE (b)<-[:R]-(:P {n: 3})<-[:R]-(a)", (3, 2)),
                    ("MATCH (a:P) WHERE a.n < 3 MERGE (a)-[:Keyed]->(:P {n: 3})", None, (4, 2)),
                    ("MERGE (p:P {n: 3})-[:R]->(p)", None, (3, 1)),
                    ("UNWIND [3, 4] AS n CALL (n) { MERGE (:P {n: n}) } IN TRANSACTIONS",
                     "FOREACH (n IN [4, 5] | MERGE (:P {n: n}))", (5, 0))):
                with self.subTest(first, typed=bool(schema)):
                    self.start(PAIR, schema=schema)
                    self.land(first, second)
                    self.assertEqual(self.size(), size)

    def test_an_id_that_the_statement_reads_is_the_stored_one(self):
        for schema in (None, TYPED):
            one, _ = self.start(schema=schema)
            columns = " RETURN elementId(r), elementId(b), id(a) ORDER BY a.n"
            made = one.execute("UNWIND [1, 2] AS n MERGE (a:P {n: n}) "
                               "MERGE (a)-[r:Keyed]->(b:P {n: 0})" + columns).fetchall()
            self.assertEqual(made, self.rows("MATCH (a)-[r]->(b)" + columns, one))
            for n, function in enumerate(("id", "elementId"), 7):
                found = one.execute(f"MERGE (p:P {{n: {n}}}) WITH {function}(p) AS i "
                                    f"MATCH (q) WHERE {function}(q) = i RETURN q.n")
                self.assertEqual(found.fetchall(), [(n,)])

    def test_a_pattern_can_be_created_again_and_again(self):
        one, _ = self.start()
        one.execute("UNWIND range(1, 6) AS i CALL () { "
                    "MERGE (t:Task {state: 'new'}) SET t.state = elementId(t) }")

        def work(_):
            return one.execute("MERGE (t:Job {state: 'new'}) SET t.state = elementId(t)")
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(work, range(32)))
        self.assertEqual(self.rows("MATCH (t) WHERE t.state = elementId(t) RETURN count(*)", one),
                         [(38,)])

    def test_a_transaction_can_delete_an_edge_and_merge_it_in_the_other_direction(self):
        one, _ = self.start(PAIR)
        one.execute(BOTH + "MERGE (a)-[:R]-(b)")
        with one.transaction() as steps:
            steps.execute("MATCH ()-[r]->() DELETE r")
            steps.execute(BOTH + "MERGE (b)-[:R]-(a)")
        self.assertEqual(self.rows("MATCH (a:P)-->(b) RETURN a.n, b.n", one), [(2, 1)])

    def test_a_statement_that_deletes_rows_and_merges_them_again_keeps_their_ids(self):
        edge = "MERGE (a:P {n: 1}) MERGE (b:P {n: 2}) MERGE (a)-[r:R]->(b) "
        path = "MERGE (:P {n: 1})-[r:R]->(:P {n: 2}) "
        keyed = "MERGE (:P {n: 1})-[r:Keyed]->(:P {n: 2}) "
        detach = "MATCH (p:P) DETACH DELETE p WITH count(*) AS gone "
        ids = "MATCH (a)-[r]->(b) RETURN elementId(a), elementId(r), elementId(b)"
        for schema, (merge, again) in itertools.product((None, TYPED), (
                (edge, "MATCH ()-[old]->() DELETE old " + edge),
                (edge, detach + edge), (path, detach + path), (keyed, detach + keyed),
                (edge, "UNWIND range(1, 6) AS i CALL () { MATCH ()-[old]->() DELETE old "
                       + edge + "RETURN elementId(r) AS id } FINISH"),
                (path, "UNWIND range(1, 6) AS i CALL () { " + detach + path
                       + "RETURN elementId(r) AS id } FINISH"))):
            with self.subTest(again, typed=bool(schema)):
                one, _ = self.start(schema=schema)
                one.execute(merge)
                before, commits = self.rows(ids, one), len(one.log())
                one.execute(again)
                with one.transaction() as steps:
                    steps.execute(again)
                self.assertEqual((self.rows(ids, one), len(one.log())), (before, commits))

    def test_a_row_that_is_merged_again_has_only_its_new_values(self):
        for schema in (None, TYPED):
            self.start("CREATE CONSTRAINT FOR (p:P) REQUIRE p.n IS UNIQUE", schema=schema)
            self.graph.execute("MERGE (p:P {n: 1}) SET p.seen = 5 CREATE (p)-[:R]->(p)")
            [(old,)] = self.rows("MATCH (p) RETURN elementId(p)")
            found = self.graph.execute(
                "MATCH (p:P) DETACH DELETE p MERGE (q:P {n: 1}) WITH elementId(q) AS id "
                "MATCH (x:P) WHERE elementId(x) = id "
                "RETURN id, coalesce(x.seen, 0), COUNT { (x)--() }").fetchall()
            self.assertEqual(found, [(old, 0, 0)])
            self.assertEqual(self.rows("MATCH (p:P {n: 1}) RETURN properties(p)"),
                             [({"n": 1, "seen": 0} if schema else {"n": 1},)])
            self.assertEqual(self.size(), (1, 0))
            with self.assertRaisesRegex(braid.Error, "constraint_violation|unique"):
                self.graph.execute("CREATE (:P {n: 1})")

    def test_a_deleted_node_that_no_longer_matched_keeps_its_id(self):
        one, _ = self.start()
        one.execute("MERGE (:P {k: 'a'})")
        one.execute("MATCH (p) SET p.k = 'b'")
        [(made,)] = one.execute("MATCH (p) DELETE p MERGE (q:P {k: 'a'}) "
                                "RETURN elementId(q)").fetchall()
        node = b"n" + text_key("", "P") + b"{" + text_key("k", "a") + b"}"
        self.assertEqual(made, self.expected_id(node, 1))

    def test_an_edge_that_the_statement_has_moved_keeps_its_id(self):
        link = "MERGE (c:P {n: 2}) MERGE (q:Q) MERGE (c)-[:R]->(q)"
        one, _ = self.start()
        one.execute("MERGE (:P {n: 1}) " + link)
        one.execute(JOIN.removesuffix("FINISH") + link)
        self.assertEqual(self.rows("MATCH (p:P)-->() RETURN p.n ORDER BY p.n", one), [(1,), (2,)])

    def test_a_rename_in_the_schema_changes_no_id(self):
        one, _ = self.start(schema="node P { n: I64?  o: I64? }\nedge R: P -> P")
        one.execute("MERGE (p:P {n: 1, o: 2}) MERGE (p)-[:R]->(p) MERGE (:P {n: 5})")
        renamed = 'node Q %s { z: I64? %s  o: I64? }\nedge S: Q -> Q %s'
        self.graph.apply_schema(renamed % tuple(f'@rename_from("{old}")' for old in "PnR"))
        self.graph.apply_schema(renamed % ("", "n: I64?", ""))
        self.graph.execute("MERGE (p:Q {z: 1, o: 2}) MERGE (p)-[:S]->(p) MERGE (:Q {n: 5})")
        self.graph.merge("one")
        self.assertEqual(self.size(), (3, 1))

    def test_a_node_that_takes_a_freed_id_gets_no_changes_of_the_old_one(self):
        again = ("MATCH (p:P) DELETE p", "MERGE (:P {n: 1})")
        for change in ("SET p.old = true", "CREATE (p)-[:R]->(p)"):
            for how in ("alone", "transaction", "bulk"):
                self.start()
                self.graph.execute("MERGE (:P {n: 1})")
                self.graph.execute("MATCH (p:P) SET p.n = 2")
                early, late = map(self.graph.create_branch, ("early", "late"))
                with early.transaction() if how == "transaction" else nullcontext(early) as steps:
                    for text in again:
                        steps.execute(text)
                late.execute("MATCH (p:P) " + change)
                if how == "bulk":
                    late.execute("UNWIND range(1, 4200) AS i CREATE ()")
                self.graph.merge(early)
                self.fails(braid.MergeConflictsError, self.graph.merge, late)
                self.graph.merge(late, strategy="ours")
                self.assertEqual(self.rows("MATCH (p:P) RETURN properties(p), COUNT { (p)--() }"),
                                 [({"n": 1}, 0)])

    def test_a_statement_that_merges_refuses_to_lose_an_increment(self):
        one, _ = self.start("CREATE (:P {n: 1})")
        for graph in (self.graph, one):
            graph.execute("MATCH (p) SET p.n = p.n + 1")
        with self.assertRaisesRegex(braid.MergeConflictsError, "both sides computed"):
            self.graph.execute("CALL braid.branch.merge('one')")

    def test_without_branches_rows_keep_the_order_of_creation(self):
        self.start("CREATE (:Q)", branches=["gone"])[0].execute("CREATE (:Q)")
        self.graph.merge("gone", delete_source=True)
        self.graph.command("tag create", name="v1")
        self.graph.execute("UNWIND range(0, 49) AS n MERGE (:P {n: n})")
        self.graph.command("optimize")
        self.assertEqual(self.graph.query("MATCH (p:P) RETURN p.n").column(), list(range(50)))

    def test_erase_reports_the_ids_that_depend_on_the_erased_row(self):
        for is_flushed in (False, True):
            one, _ = self.start()
            (ann, home), _ = one.execute(
                "UNWIND ['Ann', 'Bob'] AS name MERGE (p:Person {name: name}) MERGE (t:Town) "
                "MERGE (p)-[:IN]->(t) MERGE (p)-[:HAS]->(h:Home) "
                "RETURN elementId(p), elementId(h) ORDER BY name").fetchall()
            if is_flushed:  # and the edge has expired
                one.execute("MATCH ({name: 'Ann'})-[r:HAS]->() DELETE r")
                self.graph.command("optimize")
                self.graph.command("cleanup", keep=1, yes=True)
            report = self.graph.command("erase", node=["Person", ann], yes=True)
            self.assertEqual([row["id"] for row in report["derived_ids"]], [home])
            self.assertNotIn("derived_ids",
                             self.graph.command("erase", node=["Home", home], yes=True))


class MovedEdges(BranchesCase):
    def prepare(self, edges, schema=None):
        return self.start(PAIR, BOTH + f"UNWIND range(1, {edges}) AS w "
                          "CREATE (b)-[:R {w: w}]->(:P {n: 0})", schema=schema)

    def test_the_same_move_on_two_branches_is_kept_once(self):
        for schema, edges in ((None, 1), (TYPED, 1), (None, 4200)):
            self.prepare(edges, schema)
            self.land(JOIN)
            for graph in (self.graph, self.graph.on("two")):
                self.assertEqual(self.rows("MATCH (a:P)-->() RETURN a.n, count(*)", graph),
                                 [(1, edges)])

    def test_a_deletion_and_an_update_follow_a_move(self):
        self.prepare(1)
        self.land("MATCH ()-[r]->() DELETE r", JOIN)
        self.assertEqual(self.size(), (2, 0))
        self.prepare(1)
        self.land("MATCH ()-[r]->() SET r.w = 5", JOIN)
        self.assertEqual(self.rows("MATCH (a)-[r]->() RETURN a.n, r.w"), [(1, 5)])

    def test_an_edge_with_a_key_does_not_come_back_under_its_new_id(self):
        cut = "MATCH ()-[r]->() DELETE r"
        for first, second, edges in ((cut, JOIN, 0), (JOIN, cut, 0), (JOIN, JOIN, 1)):
            self.start(PAIR, BOTH + "CREATE (b)-[:Keyed]->(:P {n: 0})", schema=TYPED)
            self.land(first, second)
            self.assertEqual(self.size(), (2, edges))

    def test_erase_finds_an_edge_whose_id_depends_on_an_expired_endpoint(self):
        self.start(branches=["other"])
        [(gone,)] = self.graph.execute("MERGE (:P {n: 1}) MERGE (b:P {n: 2}) MERGE (q:Q) "
                                       "MERGE (b)-[:R]->(q) RETURN elementId(b)").fetchall()
        self.graph.execute(JOIN)
        self.graph.execute("MATCH (a)-[r]->() SET a.w = 1, r.w = 1")
        self.graph.command("optimize")
        self.graph.command("cleanup", keep=1, yes=True)
        self.graph.command("verify")
        self.graph.command("erase", node=["P", gone], yes=True)
        self.assertEqual(self.size(), (2, 0))

    def test_a_node_that_returns_does_not_get_the_moved_edge_back(self):
        degrees = "MATCH (p:P) RETURN p.n, COUNT { (p)-->() } ORDER BY p.n"
        for how in ("alone", "transaction"):
            one, _ = self.start()
            one.execute("MERGE (:P {n: 1}) MERGE (b:P {n: 2}) CREATE (b)-[:R]->(:Q)")
            if how == "transaction":
                with one.transaction() as steps:
                    steps.execute(JOIN)
                    steps.execute("MERGE (:P {n: 2})")
                    self.assertEqual(steps.execute(degrees).fetchall(), [(1, 1), (2, 0)])
            else:
                one.execute(JOIN)
            one.execute("MERGE (:P {n: 2})")
            self.assertEqual(self.rows(degrees, one), [(1, 1), (2, 0)])

    def test_a_transaction_over_several_graphs_moves_an_edge(self):
        for words in (("init", "g", "--schemaless"), ("branch", "create", "g", "other"),
                      ("mutate", "g", "-e", "MERGE (:P {n: 1}) MERGE (b:P {n: 2}) "
                                            "CREATE (b)-[:R]->(:Q)"),
                      ("init", "h", "--schemaless"),
                      ("transaction", "run", "--on", "g", JOIN, "--on", "h", "CREATE ()"),
                      ("mutate", "g", "-e", "MERGE (:P {n: 2})"), ("verify", "g")):
            self.cli(*words)
        with braid.open(self.path) as graph:
            self.assertEqual(self.rows("MATCH (p:P)-->() RETURN p.n", graph), [(1,)])


if __name__ == "__main__":
    unittest.main()
