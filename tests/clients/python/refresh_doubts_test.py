# SPDX-License-Identifier: Apache-2.0
"""A refresh refuses a version that looks damaged, until someone accepts exactly that version."""

import json
import os
import re
import subprocess
import unittest

import braid
from python_case import BRAID, TIMEOUT
from refresh_case import FIRMS, RefreshCase, Typed


def firms(numbers, names=None):
    return "id,name\n" + "".join(f"{number},Firm {name}\n"
                                 for number, name in zip(numbers, names or numbers, strict=True))


class DoubtCase(RefreshCase):
    def apply(self, text, **options):
        return self.load(text, mode="refresh", **options)

    def refused(self, text, reason, **options):
        """Returns the id of the version."""
        before = self.head()
        error = self.fails(braid.PreconditionFailedError, self.apply, text, **options)
        self.assertEqual((error.details["reason"], self.head()), ("doubtful_version", before))
        self.assertIn(reason, error.message)
        return error.details["accept"]


class Doubts(DoubtCase):
    def test_more_than_a_tenth_of_the_rows_leave_only_on_request(self):
        self.load(firms(range(40)))
        self.apply(firms(range(36)))
        cut = firms(range(32))
        version = self.refused(cut, "firms.csv: 4 of 36 rows would be deleted")
        self.assertEqual(self.refused(cut, "4 of 36"), version)
        self.refused(cut, "4 of 36", strategy="theirs")
        self.assertEqual(self.apply(cut, accept=version).nodes_deleted, 4)
        self.graph.revert("HEAD")
        self.refused(cut, "4 of 36")

    def test_an_id_fits_only_its_two_versions(self):
        self.load(firms(range(10)))
        version = self.refused(firms(range(3)), "7 of 10")
        self.refused(firms(range(4)), "6 of 10", accept=version)
        self.apply(firms(range(9)))
        self.refused(firms(range(3)), "6 of 9", accept=version)

    def test_a_refused_version_leaves_nothing_for_the_next(self):
        self.apply(firms(range(10)))
        self.refused("id,name\n99,Zebrawood\n", "10 of 10")
        self.assertFalse([path for path in self.path.rglob("*")
                          if path.is_file() and b"Zebrawood" in path.read_bytes()])
        self.expire()
        self.refused(firms(range(2)), "8 of 10")
        self.apply(firms(range(1, 11)))
        self.assertEqual(self.ids(), list(range(1, 11)))

    def test_an_empty_file_is_doubtful(self):
        self.load("id,name\n1,Alder\n")
        self.refused("", "1 of 1 rows")
        self.fails(braid.InvalidError, self.apply, "id,name\n", allow_empty=True)
        self.apply("id,name\n", accept=self.refused("id,name\n", "1 of 1 rows"))
        self.assertEqual(self.ids(), [])

    def test_each_input_is_compared_with_its_own_version(self):
        large, small = self.file("large.csv", firms(range(100))), self.file("small.csv", "")
        small.write_text(firms(range(100, 105)))
        self.graph.load([large, small], "Firm")
        large.write_text(firms(range(104)))
        small.write_text(firms([104]))
        self.graph.load([large, small], "Firm", mode="refresh")  # the rows have only moved
        small.write_text("id,name\n")
        error = self.fails(braid.PreconditionFailedError, self.graph.load, [large, small], "Firm",
                           mode="refresh")
        self.assertIn("small.csv: 1 of 1 rows", error.message)

    def test_a_missing_or_empty_column_is_doubtful(self):
        self.load("id,name,city\n1,Alder,Ayr\n2,Birch,Bath\n")
        self.apply("id,name,city\n1,Alder,Ayr\n2,Birch,\n")
        for text in "id,name\n1,Alder\n2,Birch\n", "id,name,city\n1,Alder,\n2,Birch,\n":
            self.refused(text, 'the column "city" is missing or empty')
        self.refused('id,name,city\n1,Alder,""\n2,Birch,""\n', '"city" has only empty texts')

    def test_a_renamed_column_is_told_the_option_that_keeps_its_values(self):
        self.load()
        renamed = FIRMS.replace("name", "city")
        hint = 'run command("source set", name="firms", rename=["city=name"])'
        self.refused(renamed, f'renamed to "city", {hint}')
        self.refused(renamed, hint, infer=True)
        self.assertEqual(self.apply(renamed, rename={"city": "name"}).nodes_updated, 0)

    def test_renumbered_rows_are_doubtful_and_revised_ones_are_not(self):
        self.load(firms(range(1, 2001)))
        self.refused(firms(range(1, 2002), [*range(1, 1900), 0, *range(1900, 2001)]),
                     "the values of the row 1900 now stand under 1901")
        self.assertEqual(self.apply(firms(range(1, 2001), range(5001, 7001))).nodes_updated, 2000)

    def test_values_may_change_places_if_the_key_is_no_counter(self):
        self.load(firms([17, 230, 4711]))
        self.assertEqual(self.apply(firms([17, 230, 4711], [230, 17, 4711])).nodes_updated, 2)

    def test_a_lost_line_break_is_doubtful_unless_the_file_has_grown(self):
        self.load()
        for _ in range(2):
            self.refused(FIRMS[:-2], "no longer ends with a line break")
            self.apply(FIRMS)
        self.apply(FIRMS + "4,Damson")
        self.apply(FIRMS + "4,Damson plc")
        self.assertEqual(self.rows()[-1], (4, "Damson plc", None))

    def test_without_a_key_only_the_size_counts(self):
        def notes(word, count):
            return "text\n" + "".join(f"{word} {i % 5}\n" for i in range(count))

        options = {"name": "notes.csv", "type": "Note"}
        self.load(notes("old", 20), **options)
        self.assertEqual(self.apply(notes("new", 20), **options).nodes_deleted, 20)
        self.refused(notes("newer", 15), "5 of 20 rows", **options)

    def test_a_dry_run_gives_the_changes_and_the_id(self):
        self.load()
        self.assertEqual(self.apply("id,name\n", dry_run=True).nodes_deleted, 3)
        version = self.refused("id,name\n", "3 of 3")
        self.assertTrue(self.has_warning(version))


class TypedDoubts(Typed, Doubts):
    pass


class ThroughAServer(DoubtCase):
    def create(self):
        super().create().close()
        return braid.open(self.serve(self.path).url)

    def test_the_id_is_a_field_of_the_request(self):
        self.load()
        self.apply("id,name\n", accept=self.refused("id,name\n", "3 of 3"), key="k")
        self.assertTrue(self.apply("id,name\n", key="k").replayed)
        self.assertEqual(self.ids(), [])


class Schemaless(DoubtCase):
    def test_an_error_reply_replaces_no_row(self):
        options = {"name": "readings.json", "type": "Reading"}
        self.load(json.dumps([{"level": 1.5}, {"level": 2.5}]), **options)
        self.refused('{"message": "Too many requests"}', '"level" is missing', **options)

    def test_a_column_keeps_its_type_except_between_numbers(self):
        def sizes(*values):
            return json.dumps([{"id": i, "size": each} for i, each in enumerate(values)])

        self.load(sizes(1, 2), name="firms.json")
        self.apply(sizes(1, 2.5), name="firms.json")
        self.refused(sizes(1, "large"), '"size" had only numbers, and now has text',
                     name="firms.json")

    def test_figures_that_meet_by_chance_are_no_renumbering(self):
        def stock(factor):
            return "id,count\n" + "".join(f"{i},{i * factor % 1009}\n" for i in range(1, 200))

        self.load(stock(397))
        self.assertEqual(self.apply(stock(641)).nodes_updated, 199)

    def test_a_panel_keeps_its_rows_when_a_figure_is_revised(self):
        for header, row in (("country,year,value", "{0},{1},{2}"),
                            ("country,code,year,value", "{0},{0:.1},{1},{2}"),
                            ("year,country,value", "{1},{0},{2}")):
            def panel(first, header=header, row=row):
                cells = [(country, year) for country in ("Aland", "Bland", "Cland")
                         for year in (2020, 2021, 2022)]
                return self.file("population.csv", header + "\n" + "".join(
                    row.format(*each, 1000 + i if i else first) + "\n"
                    for i, each in enumerate(cells)))

            with self.subTest(header), braid.connect() as graph:
                graph.load(panel(17))
                graph.execute("MATCH (p {country: 'Aland', year: 2020}) SET p.note = 'Census'")
                graph.load(panel(18), mode="refresh")
                self.assertEqual(self.rows("MATCH (p {country: 'Aland', year: 2020}) "
                                           "RETURN p.value, p.note", graph), [(18, "Census")])


class ProtectedBranch(DoubtCase):
    def test_the_request_lists_the_doubts(self):
        self.load(firms(range(10)))
        self.graph.protect(approvals=1)
        number = self.apply(firms(range(6))).request
        for _ in range(2):
            self.apply(firms(range(2)), key="k")
        shown = json.dumps(self.graph.command("request show", request=number)["doubts"])
        self.assertEqual([shown.count(each) for each in ("4 of 10 rows", "4 of 6 rows")], [1, 1])
        self.assertEqual(len(self.ids()), 10)

    def test_a_superseded_owner_proposes_nothing(self):
        commit = self.load(fence="1:8").commit
        self.graph.protect(approvals=1)
        newer = FIRMS + "4,Damson\n"
        self.fails(braid.StaleFenceError, self.apply, newer, fence="1:7")
        self.fails(braid.StaleFenceError, self.graph.revert, commit, request=True, fence="1:7")
        self.assertEqual([each.name for each in self.graph.branches()], ["main"])
        self.assertEqual(self.apply(newer, fence="1:8").request, 1)
        self.assertEqual(self.apply(newer + "5,Elm\n").request, 1)

    def test_a_branch_without_a_request_goes_and_that_of_a_closed_one_stays(self):
        self.load()
        self.graph.protect(approvals=1)
        closed = self.apply(FIRMS + "4,Damson\n")
        self.graph.request(closed.request).close()
        self.graph.create_branch(closed.branch[:-7] + "0123abc").execute("CREATE (:Note)")
        second = self.apply(FIRMS + "5,Elm\n")
        self.assertCountEqual([each.name for each in self.graph.branches()],
                              ["main", closed.branch, second.branch])


class CommandLine(DoubtCase):
    def run_braid(self, *words):
        return subprocess.run([BRAID, *words], cwd=self.folder, text=True, capture_output=True,
                              timeout=TIMEOUT, check=False)

    def test_only_the_id_accepts_a_widened_column(self):
        self.file("tools.csv", "id,price\n1,10\n2,20\n")
        self.cli("init", "tools", "--infer", "tools.csv")
        self.file("tools.csv", "id,price\n1,10\n2,on request\n")
        refresh = "load", "tools", "--data", "tools.csv", "--mode", "refresh", "--infer"
        done = self.run_braid(*refresh, "--yes")
        self.assertEqual(done.returncode, 4)
        self.assertRegex(done.stderr, '"price" would change from I64 to String')
        self.cli(*refresh, "--accept", re.search("--accept '?([0-9a-f]+)", done.stderr)[1])
        self.assertIn("on request", self.cli("query", "tools", "-e", "MATCH (t) RETURN t.price"))

    def test_a_file_that_changes_while_it_is_read_is_refused(self):
        path = self.file("firms.csv", firms(range(20)))
        pieces = braid._command.file_pieces(path)
        next(pieces)
        os.utime(path, (0, 0))
        error = self.fails(braid.PreconditionFailedError, list, pieces)
        self.assertEqual(error.details["reason"], "file_changed")


if __name__ == "__main__":
    unittest.main()
