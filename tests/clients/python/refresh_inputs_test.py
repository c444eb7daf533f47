# SPDX-License-Identifier: Apache-2.0
"""A refresh deletes only the rows and values that its own inputs have supplied."""

import unittest

import braid
from refresh_case import FEBRUARY, FIRMS, JANUARY, RefreshCase, Typed


class Inputs(RefreshCase):
    def months(self, mode):
        for name, text in ("firms_jan.csv", JANUARY), ("firms_feb.csv", FEBRUARY):
            self.load(text, name, mode=mode)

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

    def test_a_file_with_a_new_name_needs_the_previous_one(self):
        self.load(FIRMS, "firms_2026.csv")
        newer = "id,name\n1,Alder\n2,Birch plc\n"
        self.refresh(newer, "firms_2027.csv")
        self.assertEqual((self.ids(), self.has_warning("new input")), ([1, 2, 3], True))
        self.refresh(newer, "firms_2027.csv", previous=self.file("old.csv", FIRMS))
        self.assertEqual([row[1] for row in self.rows()], ["Alder", "Birch plc"])

    def test_a_source_continues_the_file_that_was_loaded(self):
        self.load()
        self.refresh("id,name\n1,Alder\n2,Birch\n", source="register")
        self.assertEqual(self.ids(), [1, 2])

    def test_a_row_that_leaves_one_file_loses_its_columns(self):
        self.load()
        self.refresh("id,summary\n1,one\n2,two\n", "summaries.csv")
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

    def test_a_file_in_another_folder_is_a_copy_if_it_repeats_most_rows(self):
        self.load(FIRMS, "v1/firms.csv")
        self.refresh("id,name\n1,Alder\n2,Birch\n4,Damson\n", "v2/firms.csv")
        self.assertEqual(self.ids(), [1, 2, 4])
        self.refresh("id,name\n4,Damson\n5,Elm\n6,Fir\n", "march/firms.csv")
        self.assertEqual(self.ids(), [1, 2, 4, 5, 6])

    def test_a_source_names_files_whose_names_change(self):
        self.refresh(FIRMS, "firms_01.csv", source="firms")
        self.refresh("id,name\n7,Gum\n", "firms_02.csv", source="firms")
        self.assertEqual(self.ids(), [7])

    def test_another_file_keeps_its_columns(self):
        self.load()
        self.load("id,summary\n1,from a file\n", "summaries.csv", mode="merge")
        self.refresh("id,name\n1,Alder plc\n2,Birch\n")
        self.assertEqual(self.rows(), [(1, "Alder plc", "from a file"), (2, "Birch", None)])
        self.refresh("id,summary\n1,newer\n", "summaries.csv")
        self.assertEqual(self.rows()[0], (1, "Alder plc", "newer"))

    def test_without_history_nothing_is_deleted(self):
        old = self.file("old.csv", FIRMS)
        self.load()
        self.set(1, "f.name = 'Alder Ltd'")
        self.expire()
        newer = "id,name\n1,Alder\n2,Birch plc\n4,Damson\n"
        error = self.fails(braid.MergeConflictsError, self.refresh, newer)
        self.assertEqual(len(error.conflicts), 2)
        self.refresh(newer, previous=old)
        self.assertEqual([row[1] for row in self.rows()], ["Alder Ltd", "Birch plc", "Damson"])


class Frames(RefreshCase):
    """Each of these tables has the name of its type."""

    def table(self, ids, mode="refresh", source=None, **values):
        rows = [{"id": id, **(values or {"name": "x"})} for id in ids]
        self.graph.load(rows, "Firm", mode=mode, **({"source": source} if source else {}))

    def months(self, mode):
        self.table([1, 2, 3], mode)
        self.table([4, 5, 6], mode)
        self.table([4, 5])
        self.table([2, 3])
        self.assertEqual(self.ids(), [2, 3, 4, 5])

    def test_months_that_were_loaded(self):
        self.months("append")

    def test_months_that_were_refreshed(self):
        self.months("refresh")
        self.assertTrue(self.has_warning("new input"))

    def test_one_table_replaces_the_batches_that_it_repeats(self):
        for ids in [1, 2, 3], [4, 5, 6], [9]:
            self.table(ids, "append")
        self.table([1, 2, 5, 6])
        self.assertEqual(self.ids(), [1, 2, 5, 6, 9])

    def test_a_table_that_repeats_few_rows_needs_a_source(self):
        self.table([1, 2, 3])
        self.fails(braid.InvalidError, self.table, [3, 4, 5])
        self.table([3, 4, 5], source="Firm")
        self.assertEqual(self.ids(), [3, 4, 5])

    def test_corrections_and_columns_that_were_merged_stay(self):
        self.table([1, 2, 3], "append")
        self.table([1, 2, 3], "merge", summary="kept")
        self.table([1], "merge", name="corrected")
        self.table([1, 2, 3, 4])
        self.assertEqual(self.rows()[:2], [(1, "corrected", "kept"), (2, "x", "kept")])


class TypedInputs(Typed, Inputs):
    pass


class TypedFrames(Typed, Frames):
    pass


if __name__ == "__main__":
    unittest.main()
