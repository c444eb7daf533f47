# SPDX-License-Identifier: Apache-2.0
"""Tables give the same keys, matches, rows and edges as files, as frames and as dictionaries."""
# ruff: noqa: E402, I001

import csv
import datetime as dt
import os
import random
import re
import unittest
import warnings

import braid
from python_case import FolderCase
from tiers import sized
import data_tools

data_tools.restart()

import pandas as pd
import polars as pl
import pyarrow.csv

SEEDS = int(os.environ.get("BRAID_FRAME_SEEDS", sized("4", "16")))
FORMATS = ["%Y-%m-%d", "%d.%m.%Y", "%Y-%m-%d %H:%M:%S", "%m/%d/%Y"]
LABELS = {"teams": "Team", "players": "Player", "visits": "Visit", "games": "Games"}
PLAN = {"Team": [], "Player": ["reference(HasTeam, Team, team)"],
        "Visit": ["match(date, team_id)", "reference(HasTeam, Team, team_id)"],
        "Games": ['match("@src", "@dst", date)']}


def months(choose):
    """Each month has new rows, and corrects a value in some rows of the month before."""
    teams = [{"id": n, "name": f"Team {n % 4}"} for n in range(1, 7)]
    pairs = choose.sample([(a, b) for a in range(1, 7) for b in range(1, 7) if a != b], 8)
    earlier = {}
    for month in range(3):
        # The days and the pairs are unique in the first month, but not in all of them together.
        days = [dt.date(2026, 1, day) for day in range(13, 21)]
        tables = {
            "players": [{"id": 100 + 10 * month + n, "name": f"Player {n % 3}",
                         "team": None if n == 2 else choose.randint(1, 6)} for n in range(8)],
            "visits": [{"date": day, "team_id": (n + month) % 6 + 1, "fans": choose.randint(50, 52)}
                       for n, day in enumerate(days)],
            "games": [{"source": a, "target": b, "date": day.replace(month=month + 1),
                       "goals": choose.randint(20, 22)}
                      for (a, b), day in zip(pairs, days, strict=True)]}
        changes = {"players": {"name": "Other"}, "visits": {"fans": 99}, "games": {"goals": 99}}
        corrected = {name: [row | changes[name] for row in choose.sample(rows, 2)]
                     for name, rows in earlier.items()}
        yield {"teams": teams} | {name: rows + corrected.get(name, [])
                                  for name, rows in tables.items()}
        earlier = tables


class Model:
    def __init__(self):
        self.rows = {}

    def merge(self, tables):
        for name, rows in tables.items():
            for row in rows:
                identity = [row.get(each) for each in ("id", "date", "team_id", "source", "target")]
                self.rows[name, *identity] = {key: row[key] for key in row if row[key] is not None}

    def content(self):
        nodes, edges = [], []
        for (name, *_), row in self.rows.items():
            if name == "games":
                edges.append((row["source"], "Games", row["target"], row["date"], row["goals"]))
                continue
            nodes.append((LABELS[name], row))
            if team := row.get("team") or row.get("team_id"):
                edges.append((row.get("id"), "HasTeam", team, row.get("date"), None))
        return nodes, edges


class FramesAsFiles(FolderCase):
    maxDiff = None

    def inputs(self, route, name, rows):
        texts = [row | {"date": row["date"].strftime(self.format)} if "date" in row else row
                 for row in rows]
        with (path := self.folder / f"{name}.csv").open("w", newline="") as file:
            writer = csv.DictWriter(file, rows[0])
            writer.writeheader()
            writer.writerows(texts)
        return {"file": str, "pandas": pd.read_csv, "polars": pl.read_csv,
                "arrow": pyarrow.csv.read_csv, "texts": lambda _: texts,
                "dates": lambda _: rows}[route](path)

    def day(self, value):
        if isinstance(value, str):
            value = dt.datetime.strptime(value, self.format)  # noqa: DTZ007 (only the day counts)
        return value.date() if isinstance(value, dt.datetime) else value

    def check(self, graph, model):
        nodes, edges = model.content()
        self.assertCountEqual(
            [(label, {key: self.day(row[key]) if key == "date" else row[key]
                      for key in row if row[key] is not None})
             for label, row in graph.query("MATCH (n) RETURN labels(n)[0], properties(n)")], nodes)
        found = graph.query("MATCH (a)-[e]->(b) RETURN properties(a), type(e), b.id, properties(e)")
        self.assertCountEqual([(a.get("id"), name, b, self.day(e.get("date") or a.get("date")),
                                e.get("goals")) for a, name, b, e in found], edges)

    def check_plan(self, schema):
        for label, clauses in PLAN.items():
            plan = re.search(rf"^load \w+ {label} {{(.*?)}}", schema, re.MULTILINE | re.DOTALL)
            self.assertCountEqual(
                re.findall(r"(?:match|reference)\(.*?\)", plan[1] if plan else ""), clauses)

    def run_route(self, seed, route, location, is_typed):
        graph, model = None, Model()
        for tables in months(random.Random(seed)):
            data = {LABELS[name]: self.inputs(route, name, rows) for name, rows in tables.items()}
            if graph is None:
                graph = self.enterContext(braid.init(location, infer=data) if is_typed
                                          else braid.init(location))
            graph.load(data, mode="merge")
            self.check_plan(graph.schema())
            model.merge(tables)
            self.check(graph, model)
        for label, table in data.items():
            self.assertIsNone(graph.load(table, label, mode="merge").commit)
        graph.close()

    def test_three_months(self):
        warnings.simplefilter("ignore")
        braid.init(self.path).close()
        url = self.serve(self.path).url
        for seed in range(SEEDS):
            self.format = FORMATS[seed % len(FORMATS)]
            for number, route in enumerate(["file", "pandas", "polars", "arrow", "texts", "dates"]):
                for is_typed in False, True:
                    is_served = (seed + seed // len(FORMATS) + number) % 4 == 0
                    location = f"{url}/graphs/{route}{seed}{is_typed:d}"
                    with self.subTest(seed=seed, route=route, is_typed=is_typed):
                        self.run_route(seed, route, location if is_served else ":memory:", is_typed)


class LaterTables(FolderCase):
    def table(self, read, text):
        warnings.simplefilter("ignore")
        (path := self.folder / "rows.csv").write_text(text.replace(" ", "\n").replace("_", " "))
        return {"Row": read(path)}

    def test_the_types_of_init_are_guesses(self):
        braid.init(self.path).close()
        served = self.serve(self.path).url + "/graphs/rows"
        for location, read in (":memory:", str), (":memory:", pl.read_csv), (served, pd.read_csv):
            with braid.init(location, infer=self.table(read, "id,aces,price 7,,1")) as graph:
                later = self.table(read, "id,aces,price,tier 007,9,3.5,a A,24,1,b")
                self.assertRaises(braid.InvalidError, graph.load, later)
                graph.load(later, infer=True)
                found = graph.query("MATCH (r) RETURN max(r.aces), sum(r.price), count(r.tier)")
                self.assertEqual([tuple(row) for row in found], [(24, 5.5, 2)])

    def total(self, first, later, pattern="()-[x]->()", **options):
        with braid.connect() as graph:
            graph.load(self.table(*first), mode="merge")
            graph.load(self.table(*later), mode="merge", **options)
            return graph.execute(f"MATCH {pattern} RETURN sum(x.n)").scalar()

    def test_a_period_tells_edges_apart(self):
        for name, *values in (("season", 2025, 2026), ("Season", "2025/26", "2026/27"),
                              ("date", 20250301, 20260301), ("played", "3/1/25", "3/1/26")):
            for read in str, pd.read_csv:
                tables = [(read, f"source,target,{name},n a,b,{x},1 b,c,{x},2") for x in values]
                self.assertEqual(self.total(*tables), 6, name)

    def test_a_time_finds_its_row_in_any_form(self):
        def parsed(path):
            return pl.read_csv(path, try_parse_dates=True)

        for time in "2026-01-13_10:00:00", "13.01.2026":
            text = f"source,target,date,n a,b,{time},1 b,c,{time},"
            for first, later in (str, pd.read_csv), (parsed, str), (pd.read_csv, parsed):
                self.assertEqual(self.total((first, text + "50"), (later, text + "5")), 6)

    def test_a_leading_date_is_the_key_only_of_a_series(self):
        for store, other, total in ("a", "b", 7), ("1.5", "2.5", 6):
            first = f"date,x,n 2026-01-01,{store},1 2026-01-02,{store},2"
            later = f"date,x,n 2026-01-01,{other},4"
            self.assertEqual(self.total((pd.read_csv, first), (pd.read_csv, later), "(x)"), total)

    def test_a_renamed_key_doubles_no_node(self):
        tables = (str, "id,n 1,1 2,2"), (pd.read_csv, "nr,n 1,1 2,5")
        self.assertRaises(braid.InvalidError, self.total, *tables, "(x)")
        self.assertEqual(self.total(*tables, "(x)", rename={"nr": "id"}), 6)

    def test_a_row_that_may_be_stored_is_not_added_again(self):
        first = str, "source,target,date,n a,b,2026-01-02,1 b,c,2026-01-03,2"
        renamed = str, "source,target,played,n a,b,2026-01-02,4"
        for later in renamed, (pd.read_csv, "source,target,date,n a,b,02/01/2026,4"):
            self.assertRaises(braid.InvalidError, self.total, first, later)
        self.assertEqual(self.total(first, renamed, rename={"played": "date"}), 6)

    def test_a_file_of_one_column_gets_a_key(self):
        with braid.connect() as graph:
            for text in "name Alder Birch", "name Alder Cedar":
                graph.load(self.table(str, text)["Row"], mode="merge")
            self.assertEqual(graph.execute("MATCH (n) RETURN count(*)").scalar(), 3)

    def test_blank_rows_leave_a_table_its_key(self):
        rows = [{"id": 1, "tags": [0.5]}, {"id": None, "tags": None}, {"id": 2, "tags": [1.5]}]
        for form in list, pd.DataFrame, pl.DataFrame, pyarrow.Table.from_pylist:
            with self.subTest(form), braid.connect() as graph:
                graph.load({"rows": form(rows)})
                graph.load({"rows": form([{"id": 2, "tags": [2.5]}])}, mode="merge")
                self.assertEqual(graph.execute("MATCH (n) RETURN sum(n.tags[0])").scalar(), 3)
                self.assertEqual(graph.execute("MATCH (n) RETURN count(*)").scalar(), 2)

    def test_options_name_the_members_of_dictionaries(self):
        def rows(day):
            return [{"p": {"id": "a", "day": dt.date(2026, 1, day), "secret": 1}}]

        query = "MATCH (n:Row) RETURN [n.day.day, properties(n).p.secret]"
        for form in list, pd.DataFrame, pl.DataFrame:
            for skipped in "p", "p.secret":
                with self.subTest(form, skipped=skipped), braid.connect() as graph:
                    graph.load({"rows": form(rows(1))}, id_column="p.id", rename={"p.day": "day"},
                               skip_column=[skipped])
                    graph.load({"rows": form(rows(2))}, mode="refresh")
                    self.assertEqual(graph.execute(query).scalar(), [2, None])

    def test_one_dictionary_with_a_list_is_one_row(self):
        with braid.connect() as graph:
            graph.load([{"total": 7, "lines": [{"n": 1}, {"n": 2}]}], type="Order")
            self.assertEqual(graph.execute("MATCH (n) RETURN n.total").scalar(), 7)

    def test_a_list_names_the_columns_of_a_key(self):
        with braid.connect() as graph:
            graph.load(self.table(pd.read_csv, "a,b,n 1,1,1 1,2,50"), id_column=["a", "b"])
            graph.load(self.table(pd.read_csv, "a,b,n 1,2,5"), mode="merge")
            self.assertEqual(graph.execute("MATCH (x) RETURN sum(x.n)").scalar(), 6)


if __name__ == "__main__":
    unittest.main()
