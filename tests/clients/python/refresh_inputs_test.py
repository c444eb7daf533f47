# SPDX-License-Identifier: Apache-2.0
"""A refresh deletes only the rows and values that its own inputs have supplied."""

import contextlib
import unittest

import braid
from refresh_case import FEBRUARY, FIRMS, JANUARY, RefreshCase, Typed


class Inputs(RefreshCase):
    def months(self, mode):
        for name, text in ("firms_jan.csv", JANUARY), ("firms_feb.csv", FEBRUARY):
            self.load(text, name, mode=mode, source=name)

    def assert_each_month_drops_only_its_rows(self):
        self.refresh("id,name\n3,C\n", "firms_feb.csv")
        self.assertEqual(self.ids(), [1, 2, 3])
        self.expire()
        self.refresh("id,name\n2,B\n", "firms_jan.csv")
        self.assertEqual(self.ids(), [2, 3])

    def test_months_that_were_refreshed(self):
        self.months("refresh")
        self.assert_each_month_drops_only_its_rows()

    def test_months_that_were_loaded(self):
        self.months("append")
        self.assert_each_month_drops_only_its_rows()

    def test_a_month_that_was_loaded_after_an_edit(self):
        self.load(JANUARY, "firms_jan.csv")
        self.set(2, "f.summary = 'kept'")
        self.load(FEBRUARY, "firms_feb.csv")
        self.assert_each_month_drops_only_its_rows()
        self.assertEqual(self.rows()[0], (2, "B", "kept"))

    def test_months_of_one_load(self):
        self.graph.load([self.file("firms_jan.csv", JANUARY),
                         self.file("firms_feb.csv", FEBRUARY)], "Firm")
        self.assert_each_month_drops_only_its_rows()

    def test_interleaved_files_of_one_bulk_load(self):
        def part(rest, end):
            rows = "".join(f"{i},x\n" for i in range(rest, end, 3))
            return self.file(f"firms_{rest}.csv", "id,name\n" + rows)

        self.graph.load([part(rest, 18000) for rest in range(3)], "Firm")
        self.graph.load(part(1, 17000), "Firm", mode="refresh")
        self.assertEqual(self.ids(), [i for i in range(18000) if i < 17000 or i % 3 != 1])

    def test_a_month_that_was_loaded_between_refreshes(self):
        self.refresh(JANUARY, "firms_jan.csv")
        self.load(FEBRUARY, "firms_feb.csv")
        self.refresh(JANUARY.replace("B", "b"), "firms_jan.csv")
        self.assert_each_month_drops_only_its_rows()

    def test_a_month_that_was_loaded_on_a_branch(self):
        self.load(JANUARY, "firms_jan.csv")
        draft = self.graph.create_branch("draft")
        self.load(FEBRUARY, "firms_feb.csv", graph=draft)
        self.graph.merge(draft, delete_source=True)
        self.assert_each_month_drops_only_its_rows()

    def test_a_newer_copy_that_was_merged(self):
        self.refresh()
        self.load(FIRMS.replace("Alder", "Ash") + "4,Damson\n", mode="merge")
        self.refresh()
        self.assertEqual([row[1] for row in self.rows()], ["Alder", "Birch", "Cedar"])

    def test_corrections_that_were_loaded_stay(self):
        self.load()
        self.load("id,name\n1,Alder Ltd\n", "fixes.csv", mode="merge")
        self.refresh("id,name\n1,Alder\n2,Birch\n")
        self.assertEqual([row[1] for row in self.rows()], ["Alder Ltd", "Birch"])

    def test_a_row_that_leaves_one_file_loses_its_columns(self):
        self.load()
        self.refresh("id,summary\n1,one\n2,two\n", "summaries.csv", source="summaries")
        self.refresh("id,summary\n1,one\n", "summaries.csv")
        self.refresh("id,name\n1,Ash\n2,Birch\n")
        self.assertEqual(self.rows(), [(1, "Ash", "one"), (2, "Birch", None)])

    def test_a_row_stays_while_one_file_has_it(self):
        self.months("refresh")
        self.refresh(FEBRUARY + "1,A2\n", "firms_feb.csv")
        self.refresh("id,name\n2,B\n", "firms_jan.csv")
        self.assertEqual(self.rows()[0], (1, "A2", None))
        self.refresh(FEBRUARY, "firms_feb.csv")
        self.assertEqual(self.ids(), [2, 3, 4])

    def test_a_relative_path_begins_at_the_working_directory(self):
        for month, text, mode in ("jan", JANUARY, "append"), ("feb", FEBRUARY, "append"):
            with contextlib.chdir(self.file(f"{month}/firms.csv", text).parent):
                self.graph.load("firms.csv", "Firm", mode=mode)
        self.assertEqual(self.ids(), [1, 2, 3, 4])
        self.refresh("id,name\n7,G\n", "jan/firms.csv")
        self.assertEqual(self.ids(), [3, 4, 7])

    def refresh_folder(self, mode="refresh", **files):
        for old in self.folder.glob("firms/*"):
            old.unlink()
        for name, ids in files.items():
            self.file(f"firms/{name}.csv", "id,name\n" + "".join(f"{i},x\n" for i in ids))
        self.graph.load(self.folder / "firms", "Firm", mode=mode)

    def test_the_parts_of_a_directory_replace_the_earlier_parts(self):
        self.refresh_folder("append", part_a=[1, 2, 3, 4], part_b=[5, 6, 7, 8])
        self.refresh_folder(part_c=[1, 3, 5, 7], part_d=[2, 6, 9])
        self.assertEqual(self.ids(), [1, 2, 3, 5, 6, 7, 9])
        self.refresh_folder(part_e=[1, 2, 3, 5, 6])
        self.assertEqual((self.ids(), self.has_warning("stay")), ([1, 2, 3, 5, 6], False))

    def test_a_file_that_leaves_a_directory_takes_its_rows(self):
        self.refresh_folder(january=[1, 2], february=[3, 4], march=[5])
        self.refresh_folder(february=[3, 4], march=[5])
        self.assertEqual(self.ids(), [3, 4, 5])

    def test_an_edited_copy_of_another_actor_is_a_correction(self):
        self.load()
        with braid.open(self.path, actor="ann") as ann:
            self.load(FIRMS.replace("Alder", "Ash"), "edit/firms.csv", graph=ann, mode="merge")
        self.refresh()
        self.assertEqual(self.rows()[0][1], "Ash")

    def test_a_source_names_files_whose_names_change(self):
        self.refresh(FIRMS, "firms_01.csv", source="firms")
        self.refresh("id,name\n7,Gum\n", "firms_02.csv", source="firms")
        self.assertEqual(self.ids(), [7])

    def test_another_file_keeps_its_columns(self):
        self.load()
        self.load("id,summary\n1,from a file\n", "summaries.csv", mode="merge", source="more")
        self.refresh("id,name\n1,Alder plc\n2,Birch\n")
        self.assertEqual(self.rows(), [(1, "Alder plc", "from a file"), (2, "Birch", None)])
        self.refresh("id,summary\n1,newer\n", "summaries.csv")
        self.assertEqual(self.rows()[0], (1, "Alder plc", "newer"))

    def test_a_source_whose_load_has_expired_is_doubtful(self):
        old = self.file("old.csv", FIRMS)
        self.load_records()
        self.set(1, "f.name = 'Alder Ltd'")
        self.expire()
        newer = "id,name\n1,Alder\n2,Birch plc\n4,Damson\n"
        error = self.fails(braid.PreconditionFailedError, self.load, newer, mode="refresh",
                           source="firms")
        self.assertIn("cannot be restored", error.message)
        error = self.fails(braid.MergeConflictsError, self.refresh, newer, source="firms")
        self.assertEqual(len(error.conflicts), 2)
        self.load(newer, mode="refresh", previous=old, source="firms")
        self.assertEqual([row[1] for row in self.rows()], ["Alder Ltd", "Birch plc", "Damson"])


class Frames(RefreshCase):
    """Each of these tables has the name of its type."""

    def table(self, ids, mode="refresh", source=None, **values):
        rows = [{"id": id, **(values or {"name": "x"})} for id in ids]
        self.graph.load(rows, "Firm", mode=mode, **({"source": source} if source else {}))

    def test_a_table_replaces_all_batches_of_its_name(self):
        for ids in [1, 2, 3], [4, 5, 6], [9]:
            self.table(ids, "append")
        self.table([1, 2, 4, 5, 6])
        self.assertEqual(self.ids(), [1, 2, 4, 5, 6])

    def test_a_table_with_other_rows_is_doubtful(self):
        self.table([1, 2, 3])
        self.fails(braid.PreconditionFailedError, self.table, [4, 5, 6])
        self.table([4, 5, 6], source="more")
        self.table([1, 2])
        self.assertEqual(self.ids(), [1, 2, 4, 5, 6])

    def test_a_list_replaces_each_batch(self):
        self.table([1, 2, 3], "append")
        self.table([4, 5, 6], "append")
        batches = [braid.Input([{"id": id, "name": "x"} for id in ids]) for ids in ([1, 2], [4, 5])]
        self.graph.load(batches, "Firm", mode="refresh")
        self.assertEqual(self.ids(), [1, 2, 4, 5])

    def test_what_is_loaded_between_refreshes_stays(self):
        self.table([1, 2, 3], source="Firm")
        self.table([1, 2, 3], "merge", name="corrected")
        self.table([50], "append", source="own")
        self.table([1, 2, 3, 4], source="Firm")
        self.assertEqual([row[:2] for row in self.rows()],
                         [*((id, "corrected") for id in (1, 2, 3)), (4, "x"), (50, "x")])

    def test_corrections_and_columns_that_were_merged_stay(self):
        self.table([1, 2, 3], "append")
        self.table([1, 2, 3], "merge", summary="kept")
        self.table([1], "merge", name="corrected")
        self.table([1, 2, 3, 4])
        self.assertEqual(self.rows()[:2], [(1, "corrected", "kept"), (2, "x", "kept")])


class Labels(RefreshCase):
    def test_a_source_keeps_its_label_under_a_new_file_name(self):
        self.refresh(name="firms.csv", type=None)
        self.refresh(FIRMS + "4,Damson\n", "export (1).csv", type=None, source="firms")
        self.assertEqual(self.rows("MATCH (n) RETURN labels(n), count(*)"), [(["Firm"], 4)])

    def test_a_new_label_stays(self):
        self.refresh(type=None)
        self.graph.execute("MATCH (f {id: 2}) REMOVE f:Firm SET f:Lead")
        self.refresh(FIRMS.replace("Birch", "Beech"), type=None)
        self.assertEqual(self.rows("MATCH (f {id: 2}) RETURN labels(f), f.name"),
                         [(["Lead"], "Beech")])

    def test_a_foreign_key_that_a_person_corrected_has_one_edge(self):
        orders = "id,firm_id\n11,{}\n12,{}\n"
        self.graph.load([self.file("firms.csv", FIRMS),
                         self.file("orders.csv", orders.format(1, 1))])
        self.graph.execute("MATCH (o:Order)-[e]->(), (f:Firm {id: 2}) DELETE e SET o.firm_id = 2 "
                           "CREATE (o)-[:HasFirm]->(f)")
        edges = "MATCH (o)-->(f) RETURN o.id, f.id ORDER BY o.id"
        self.refresh(orders.format(2, 1), "orders.csv", None)
        self.assertEqual(self.rows(edges), [(11, 2), (12, 2)])
        self.fails(braid.MergeConflictsError, self.refresh, orders.format(2, 3), "orders.csv", None)
        self.refresh(orders.format(2, 3), "orders.csv", None, strategy="theirs")
        self.assertEqual(self.rows(edges), [(11, 2), (12, 3)])

    def test_an_edge_list_is_measured_without_its_nodes(self):
        routes = "source,target\na,b\nc,d\n"
        self.load(routes + "e,f\n", "routes.csv", None)
        self.refresh(routes + "e,g\n", "routes.csv", None)
        self.assertEqual(self.rows("MATCH ()-->(b) RETURN b.id ORDER BY b.id"),
                         [("b",), ("d",), ("g",)])
        self.assertIsNone(self.refresh(routes + "e,g\n", "routes.csv", None).commit)
        self.assertFalse(self.has_warning("another input"))

    def test_rows_without_a_key_survive_a_dropped_and_an_added_column(self):
        rows = "x,red,big,{0}\nx,blue,big,{0}\ny,red,big,{0}\ny,red,big,{0}\n"
        self.load("kind,colour,size,old\n" + rows.format("o"), "items.csv", None)
        self.graph.execute("MATCH (n {colour: 'blue'}) SET n.note = 'kept'")
        self.refresh("kind,colour,size,new\n" + rows.format("n"), "items.csv", None,
                     skip_column="old")
        self.assertEqual(self.rows("MATCH (n) RETURN count(*), count(n.new), collect(n.note)"),
                         [(4, 4, ["kept"])])

    def test_a_dry_run_with_conflicts_has_its_warnings(self):
        self.load_records()
        self.set(1, "f.name = 'Ash'")
        self.expire()
        self.assertEqual(len(self.refresh(dry_run=True, source="firms").conflicts), 1)
        self.assertTrue(self.has_warning("cannot be restored"))


class TypedInputs(Typed, Inputs):
    pass


class TypedFrames(Typed, Frames):
    pass


if __name__ == "__main__":
    unittest.main()
