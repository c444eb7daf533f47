# SPDX-License-Identifier: Apache-2.0
"""Each source is compared with its own last version, and only a committed refresh is stored."""

import unittest

import braid
from refresh_case import FIRMS, RefreshCase, Typed
from tiers import sized


class SharedCells(RefreshCase):
    def setUp(self):
        super().setUp()
        self.load()
        self.refresh("id,name\n1,Alder Ltd\n", "names.csv", source="names")

    def names(self):
        return [row[1] for row in self.rows()]

    def test_an_unchanged_source_leaves_the_value_of_the_other(self):
        for names in (["firms"], ["names"], []):
            self.graph.refresh(*names)
            self.assertEqual(self.names(), ["Alder Ltd", "Birch", "Cedar"])
        self.expire()
        self.refresh(FIRMS.replace("Birch", "Beech"))
        self.assertEqual(self.names(), ["Alder Ltd", "Beech", "Cedar"])

    def test_one_refresh_of_both_takes_the_value_that_has_changed(self):
        self.file("names.csv", "id,name\n1,Alder plc\n2,Birch plc\n")
        self.graph.refresh()
        self.graph.refresh("firms")
        self.assertEqual(self.names(), ["Alder plc", "Birch plc", "Cedar"])

    def test_two_changes_of_one_cell_need_a_strategy_once(self):
        with self.assertRaises(braid.Error) as raised:
            self.refresh(FIRMS.replace("Alder", "Aspen"))
        self.assertEqual(raised.exception.code, "key_conflict")
        self.graph.refresh("firms", strategy="ours")
        self.graph.refresh("firms")
        self.assertEqual(self.names()[0], "Alder Ltd")
        self.refresh(FIRMS.replace("Alder", "Ash"), strategy="theirs")
        self.graph.refresh("names")
        self.assertEqual(self.names()[0], "Ash")

    def test_a_restored_backup_knows_what_each_source_said(self):
        self.expire()
        self.cli("backup", self.path, "backup")
        self.cli("restore", "backup", "restored")
        with braid.connect(self.folder / "restored") as restored:
            self.refresh(FIRMS.replace("Birch", "Beech"), graph=restored)
            self.assertEqual([row[1] for row in self.rows(graph=restored)],
                             ["Alder Ltd", "Beech", "Cedar"])

    def test_an_erasure_removes_the_values_of_both_sources(self):
        self.graph.command("erase", node=["Firm", "1"], yes=True)
        self.graph.refresh()
        self.assertEqual(self.names(), ["Birch", "Cedar"])
        self.assertFalse([path for path in self.path.rglob("*")
                          if path.is_file() and b"Alder" in path.read_bytes()])


class Unstored(RefreshCase):
    def is_stored(self, text):
        return any(text in path.read_bytes() for path in self.path.rglob("*") if path.is_file())

    def test_a_dry_or_refused_refresh_leaves_no_row_and_no_event(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        self.graph.command("outbox rewind", consumer="mirror", to="latest", skip=True)
        self.refresh(FIRMS + "4,Zebrawood\n", dry_run=True)
        self.fails(braid.MergeConflictsError, self.refresh,
                   FIRMS.replace("Alder", "Ash") + "4,Zebrawood\n")
        self.assertFalse(self.is_stored(b"Zebrawood"))
        self.graph.refresh(strategy="ours")
        events = self.graph.command("outbox claim", consumer="mirror")["events"]
        self.assertEqual([event["commit"] for event in events], [self.head()])
        self.assertTrue(self.is_stored(b"Zebrawood"))

    def test_a_dry_or_refused_refresh_with_a_new_column_or_many_rows_stores_none(self):
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        wider = "id,name,city\n1,Ash,Zebrawood\n2,Birch,Oslo\n3,Cedar,Bern\n"
        longer = FIRMS.replace("Alder", "Ash") + "".join(
            f"{key},Zebrawood\n" for key in range(4, sized(20_000, 300_000)))
        for version in (wider, longer):
            self.assertEqual(len(self.refresh(version, dry_run=True).conflicts), 1)
            self.fails(braid.MergeConflictsError, self.refresh, version)
            self.assertFalse(self.is_stored(b"Zebrawood"))
        self.refresh(wider, strategy="theirs")
        self.assertEqual(self.graph.query("MATCH (f:Firm {id: 1}) RETURN f.city").scalar(),
                         "Zebrawood")


class Expired(RefreshCase):
    def test_the_version_of_a_load_survives_a_cleanup_on_every_branch(self):
        self.graph.execute("CREATE (:Note {text: 'first'})")
        self.load()
        self.graph.execute("MATCH (f:Firm {id: 2}) DELETE f")
        side = self.graph.create_branch("side")
        head = self.head()
        self.graph.command("cleanup", keep=1, yes=True)
        self.assertEqual(self.head(), head)
        self.expire()
        for graph in (self.graph, side):
            self.load("id,name\n1,Ash\n2,Birch\n", graph=graph, mode="refresh")
            self.assertEqual(self.rows(graph=graph), [(1, "Ash", None)])

    def test_the_version_of_merged_refreshes_survives_a_cleanup(self):
        self.load()
        side = self.graph.create_branch("side")
        self.refresh()
        for name in "Ash", "Aspen", "Acacia":
            self.refresh(FIRMS.replace("Alder", name), graph=side)
        self.graph.merge("side")
        self.expire()
        self.load("id,name\n1,Acacia\n2,Beech\n", mode="refresh")
        self.assertEqual(self.rows(), [(1, "Acacia", None), (2, "Beech", None)])


class TypedSharedCells(Typed, SharedCells):
    pass


class TypedUnstored(Typed, Unstored):
    pass


class TypedExpired(Typed, Expired):
    pass


if __name__ == "__main__":
    unittest.main()
