# SPDX-License-Identifier: Apache-2.0
"""Each source records how it was last read, and a dropped one keeps nothing."""

import unittest

import braid
from refresh_case import FIRMS, OWNS, RefreshCase, Typed

NEXT = "id,name\n1,Ash\n2,Birch\n4,Damson\n5,Elm\n"


class Outcomes(RefreshCase):
    def listed(self, name="firms", graph=None):
        rows = (graph or self.graph).command("source list")["rows"]
        return next(row for row in rows if row["name"] == name)

    def outcome(self, name="firms", graph=None):
        row = self.listed(name, graph)
        return row["read_by"], row["changes"], row["refusal"]

    def apply(self, text, actor="job", mode="refresh", **options):
        return self.load(text, mode=mode, **{"as": actor}, **options)

    def has_file_with(self, text):
        return any(text in path.read_bytes() for path in self.path.rglob("*") if path.is_file())

    def test_each_reading_replaces_the_outcome(self):
        self.apply(FIRMS, "ann", "append")
        self.assertEqual(self.outcome(), ("ann", "+3", None))
        first = self.listed()["read_at"]
        self.apply(NEXT, actor="bob")
        self.assertEqual(self.outcome(), ("bob", "+2 ~1 -1", None))
        head = self.head()
        self.apply(NEXT, actor="cat")
        self.assertEqual((self.outcome(), self.head()), (("cat", "none", None), head))
        self.assertGreater(self.listed()["read_at"], first)
        self.apply(NEXT + "1,Aspen\n", actor="dan", skip_bad_rows=True)
        self.expire()
        self.assertEqual(self.outcome(), ("dan", "none (2 bad)", None))

    def test_a_refusal_has_its_reason_and_no_value(self):
        self.load()
        self.set(1, "f.name = 'Own'")
        head = self.head()
        for text, reason in (
                ("id,name\n9,Zebrawood\n", "doubtful_version: 3 of 3 rows would be deleted"),
                (FIRMS + "3,Zebrawood\n", "key_conflict in line 4"),
                (FIRMS + "4,Zebrawood,x\n", "parse_error in line 5"),
                (FIRMS.replace("Alder", "Zebrawood"), "merge_conflicts")):
            for infer in (False, True):
                self.fails(braid.Error, self.apply, text, actor=f"job {infer}", infer=infer)
                self.assertEqual(self.outcome(), (f"job {infer}", None, reason))
        self.assertEqual(self.head(), head)
        self.assertFalse(self.has_file_with(b"Zebrawood"))
        self.apply(FIRMS, actor="job")
        self.assertEqual(self.outcome(), ("job", "none", None))

    def test_a_refusal_names_the_source_that_caused_it(self):
        self.load()
        self.owns("1,2,5\n")
        self.file("owns.csv", "source,target,share\n")
        self.fails(braid.PreconditionFailedError, self.graph.refresh)
        self.assertEqual(self.listed()["refusal"], "another source was refused")
        self.assertIn("1 of 1 rows", self.listed("owns")["refusal"])

    def test_a_dry_run_and_a_retry_record_nothing(self):
        self.load()
        self.apply(NEXT, key="night")
        before = self.listed()
        self.apply(NEXT, key="night")
        self.apply(FIRMS, dry_run=True)
        self.fails(braid.Error, self.apply, FIRMS + "4,a,b\n", dry_run=True)
        self.assertEqual(self.listed(), before)

    def test_a_merge_brings_the_outcome_of_its_branch(self):
        self.apply(FIRMS, "ann", "append")
        draft = self.graph.create_branch("draft")
        self.apply(NEXT, graph=draft, actor="bob")
        self.assertEqual(self.outcome(), ("ann", "+3", None))
        self.graph.merge(draft, delete_source=True)
        self.assertEqual(self.outcome(), ("bob", "+2 ~1 -1", None))

    def test_a_protected_branch_shows_its_proposal(self):
        self.load()
        self.graph.command("branch protect", name="main")
        self.apply(NEXT)
        self.assertEqual(self.listed()["changes"], "+2 ~1 -1 (proposed)")

    def test_a_dropped_source_keeps_nothing(self):
        self.load(FIRMS + "4,Zebrawood\n")
        self.owns("1,2,5\n2,3,6\n")
        self.graph.execute("MATCH (f:Firm {id: 4}) DELETE f")
        self.graph.command("source drop", name="firms")
        self.assertEqual([row[1] for row in self.rows()], ["Alder", "Birch", "Cedar"])
        for _ in range(2):
            self.expire()
        self.assertFalse(self.has_file_with(b"Zebrawood"))
        self.owns("1,2,7\n3,1,8\n")
        self.assertEqual(self.rows(OWNS), [(1, 2, 7, None), (3, 1, 8, None)])
        self.assertEqual([row[1] for row in self.rows()], ["Alder", "Birch", "Cedar"])

    def test_a_dropped_source_leaves_the_rows_that_it_shared(self):
        self.refresh(FIRMS)
        self.refresh("id,city\n1,Oslo\n2,Lima\n", "cities.csv", source="cities")
        self.graph.command("source drop", name="cities")
        self.apply(NEXT)
        query = "MATCH (f:Firm) WHERE f.id < 4 RETURN f.name, f.city ORDER BY f.id"
        self.assertEqual(self.rows(query), [("Ash", "Oslo"), ("Birch", "Lima")])

    def test_a_reverted_drop_restores_the_last_version(self):
        self.load()
        self.set(1, "f.name = 'Own'")
        self.graph.execute("MATCH (f:Firm {id: 2}) DELETE f")
        self.graph.command("source drop", name="firms")
        self.graph.revert("HEAD")
        self.apply("id,name\n1,Alder\n2,Birch\n4,Damson\n")
        self.assertEqual(self.rows(), [(1, "Own", None), (4, "Damson", None)])


class TypedOutcomes(Typed, Outcomes):
    pass


if __name__ == "__main__":
    unittest.main()
