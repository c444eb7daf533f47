# SPDX-License-Identifier: Apache-2.0
"""Work that exceeds an internal limit has the same result, or a conflict, or is refused."""

import unittest

from graph_case import GraphCase

ABSORB = """UNWIND range(1, {count}) AS i
CALL (i) {{
  MATCH (kept:City {{name: 'City ' + toString(i)}}), (short:City {{name: 'C' + toString(i)}})
  CALL apoc.refactor.mergeNodes([kept, short], {{properties: 'discard'}}) YIELD node
  RETURN node.name AS name
}} {batches} RETURN count(name)""".format


def checklist(count, day, verdicts):
    steps = [f"Step {i} {verdicts.get(i, 'passed')}." for i in range(count)]
    return " ".join([f"Checked on {day}.", *steps, f"Signed on {day}."])


class CapsCase(GraphCase):
    def begin(self, statements, tiny=False):
        self.environment["BRAID_TINY_CAPS"] = "1" if tiny else "0"
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        self.braid("mutate -e", statements)


class Successors(CapsCase):
    def create_cities(self, count, tiny=False):
        self.begin(f"""CREATE CONSTRAINT FOR (c:City) REQUIRE c.name MERGES AS KEY;
            UNWIND range(1, {count}) AS i
            CREATE (:City {{name: 'City ' + toString(i)}}), (:City {{name: 'C' + toString(i)}})""",
                   tiny)

    def cities_after_import(self, count):
        self.mutate("main", f"UNWIND range(1, {count}) AS i "
                            "MERGE (:City {name: 'C' + toString(i)})")
        return self.query("MATCH (c:City) RETURN count(c)")[0][0]

    def test_one_commit_records_the_successors_of_ten_thousand_nodes(self):
        self.create_cities(10_000)
        self.mutate("main", ABSORB(count=10_000, batches=""))
        self.assertEqual(self.cities_after_import(10_000), 10_000)

    def test_a_commit_with_too_many_successors_is_refused_and_the_remedy_works(self):
        self.create_cities(30, tiny=True)
        error = self.refused("resource_limit", "mutate -e", ABSORB(count=30, batches=""))
        self.assertIn("IN TRANSACTIONS", str(error))
        self.assertEqual(self.query("MATCH (c:City) RETURN count(c)"), [(60,)])
        self.braid("mutate -e", ABSORB(count=30, batches="IN TRANSACTIONS OF 5 ROWS"))
        self.assertEqual(self.cities_after_import(30), 30)


class LongTexts(CapsCase):
    def edit(self, base, ours, theirs, tiny=False):
        self.begin("CREATE CONSTRAINT FOR (c:List) REQUIRE c.text MERGES BY EDITS; "
                   f"CREATE (:List {{text: '{base}'}})", tiny)
        self.braid("branch create side")
        for branch, text in (("main", ours), ("side", theirs)):
            self.mutate(branch, f"MATCH (c:List) SET c.text = '{text}'")

    def text(self):
        return self.query("MATCH (c:List) RETURN c.text")[0][0]

    def test_two_edits_of_one_sentence_conflict_about_only_that_sentence(self):
        self.edit(checklist(2100, "Monday", {}), checklist(2100, "Tuesday", {500: "failed"}),
                  checklist(2100, "Tuesday", {500: "was skipped"}))
        conflicts = self.merge("side", status=4)["conflicts"]
        self.assertEqual([(each["ours"], each["theirs"]) for each in conflicts],
                         [("Step 500 failed.", "Step 500 was skipped.")])

    def test_edits_of_different_sentences_merge_in_their_places(self):
        longer = {900: "passed. It was slow"}
        self.edit(checklist(2100, "Monday", {}), checklist(2100, "Tuesday", {500: "failed"}),
                  checklist(2100, "Monday", longer))
        self.merge("side")
        self.assertEqual(self.text(), checklist(2100, "Tuesday", {500: "failed"} | longer))

    def test_a_text_with_too_many_edits_conflicts_as_a_whole(self):
        ours = checklist(30, "Monday", dict.fromkeys(range(0, 30, 2), "failed"))
        theirs = checklist(30, "Monday", {15: "passed. It was slow"})
        self.edit(checklist(30, "Monday", {}), ours, theirs, tiny=True)
        conflicts = self.merge("side", status=4)["conflicts"]
        self.assertEqual([(each["ours"], each["theirs"]) for each in conflicts], [(ours, theirs)])
        self.merge("side --strategy theirs")
        self.assertEqual(self.text(), theirs)


class WidenedMarks(CapsCase):
    def test_a_sum_conflicts_if_it_is_unknown_which_rows_were_created_again(self):
        self.environment["BRAID_TINY_CAPS"] = "1"
        self.create("node T { k: String @key, n: I64?, v: I64? }", ())
        self.mutate("main", "CREATE CONSTRAINT FOR (t:T) REQUIRE t.n MERGES BY SUM")
        self.mutate("main", "UNWIND range(0, 9) AS i CREATE (:T {k: toString(i), n: 5})")
        self.braid("branch create side")
        for branch in ("main", "side"):
            self.mutate(branch, "MATCH (t:T) WHERE t.k <> '0' WITH t, t.k AS k DELETE t "
                                "CREATE (:T {k: k, n: 5, v: 1})")
            self.mutate(branch, "MATCH (t:T {k: '0'}) SET t.n = t.n + 1")
        self.assertEqual([each["id"] for each in self.merge("side", status=4)["conflicts"]], ["0"])


class Finders(CapsCase):
    def test_blame_is_not_complete_after_a_write_that_found_too_many_rows(self):
        merge = "UNWIND range(1, {}) AS i MERGE (t:T {{k: i}})".format
        blame = "MATCH (t:T {k: 1}) CALL history.blame(t) YIELD complete RETURN DISTINCT complete"
        self.begin(merge(30), tiny=True)
        self.braid("mutate --as ann -e", merge(3))
        self.assertEqual(self.query(blame), [(True,)])
        self.braid("mutate --as bob -e", merge(30))
        self.assertEqual(self.query(blame), [(False,)])


class Queries(CapsCase):
    def test_sorts_and_groups_that_spill_give_all_rows(self):
        self.begin("UNWIND range(0, 199) AS i CREATE (:T {i: i})", tiny=True)
        rows = self.query("MATCH (t:T) RETURN t.i % 50 AS k, sum(t.i) AS total ORDER BY k DESC")
        self.assertEqual(rows, [(k, 4 * k + 300) for k in reversed(range(50))])


class Joins(CapsCase):
    def test_a_key_joins_its_one_holder_after_many_others_have_given_it_up(self):
        self.begin("CREATE CONSTRAINT FOR (c:City) REQUIRE c.name MERGES AS KEY; "
                   "UNWIND range(1, 300) AS i CREATE (:City {name: 'Porto', i: i})")
        self.braid("branch create side")
        self.mutate("side", "MATCH (c:City) SET c.name = 'Porto ' + toString(c.i)")
        for branch in ("main", "side"):
            self.mutate(branch, f"CREATE (:City {{name: 'Porto', {branch}: true}})")
        self.merge("side")
        self.assertEqual(self.query("MATCH (c:City {name: 'Porto'}) RETURN c.main, c.side"),
                         [(True, True)])

    def test_a_join_pairs_all_of_many_parallel_edges(self):
        self.begin("CREATE (:A), (:B)")
        self.braid("branch create side")
        for branch in ("main", "side"):
            self.mutate(branch, "MATCH (a:A), (b:B) UNWIND range(1, 110) AS i "
                                "CREATE (a)-[:PAID {invoice: i}]->(b)")
        self.braid("branch join side --edges")
        self.merge("side")
        self.assertEqual(self.query("MATCH ()-[p:PAID]->() RETURN count(p)"), [(110,)])


if __name__ == "__main__":
    unittest.main()
