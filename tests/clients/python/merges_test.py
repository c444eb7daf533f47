# SPDX-License-Identifier: Apache-2.0
"""Diffs, conflicts and resolutions keep the types of their values, also through a server."""

import datetime as dt
import unittest

import braid
from python_case import FolderCase

ZONE = dt.timezone(dt.timedelta(hours=2))
# The base, ours, theirs and a resolution, by the declared type.
VALUES = {
    "Date": [dt.date(2024, month, 1) for month in (1, 2, 3, 4)],
    "DateTime": [*(dt.datetime(2024, 1, day, tzinfo=dt.UTC) for day in (1, 2, 3)),
                 dt.datetime(2024, 1, 4, tzinfo=ZONE)],
    "[DateTime]": [*([dt.datetime(2024, 1, day, tzinfo=dt.UTC)] for day in (1, 2, 3)),
                   [dt.datetime(2024, 1, 4, tzinfo=ZONE)]],
    "F64": [1.0, 2.0, 3.0, 4.0],
    "F32": [0.1, 2.0, 3.0, 4.0],
    "Blob": [b"a", b"b", b"c", b"\xff"],
    "[Date]": [[dt.date(2024, month, 1)] for month in (1, 2, 3, 4)],
    "Vector(2)": [[1.0, number] for number in (0.10000000149011612, 2.0, 3.0, 4.0)],
    "Json": [{"$date": "x"}, {"n": 2.0}, [3.0], {"$date": "2024-01-01"}],
    "String": ["2024-01-01", "base64:YQ==", "3.0", "NaN"],
}
SCHEMALESS = [[dt.time(hour) for hour in (1, 2, 3, 4)],
              [dt.datetime(2024, 1, day, tzinfo=ZONE) for day in (1, 2, 3, 4)],
              [1, 1.5, float("inf"), 4.0]]


class MergeValuesTest(FolderCase):
    def create(self, name, schema):
        return braid.init(self.folder / name, schema)

    def same(self, actual, expected):
        self.assertEqual(actual, expected)
        self.assertEqual(shape_of(actual), shape_of(expected))

    def check(self, graph, columns):
        def write(target, verb, side):
            values = {f"p{n}": column[side] for n, column in enumerate(columns)}
            changes = ", ".join(f"i.{name} = ${name}" for name in values)
            target.mutate(f"{verb} (i:Item {{k: 'k'}}) SET {changes}", values)
            return {"k": "k", **values}

        base = write(graph, "CREATE", 0)
        theirs = write(graph.create_branch("draft"), "MATCH", 2)
        [change] = graph.diff("main", "draft")
        self.same([change.before, change.after], [base, theirs])
        write(graph, "MATCH", 1)
        expected = {f"p{n}": column[:3] for n, column in enumerate(columns)}
        with self.assertRaises(braid.MergeConflictsError) as raised:
            graph.merge("draft", strategy="manual")
        for conflicts in (raised.exception.conflicts, graph.conflicts()):
            self.same({c.property: [c.base, c.ours, c.theirs] for c in conflicts}, expected)
        graph.abort_merge()
        graph.merge("draft", resolve=lambda conflict: columns[int(conflict.property[1:])][3])
        for number, column in enumerate(columns):
            self.same(graph.query(f"MATCH (i:Item) RETURN i.p{number}").scalar(), column[3])

    def test_a_typed_graph(self):
        properties = ", ".join(f"p{n}: {name}?" for n, name in enumerate(VALUES))
        with self.create("typed", f"node Item {{ k: String @key, {properties} }}") as graph:
            self.check(graph, list(VALUES.values()))

    def test_a_schemaless_graph(self):
        with self.create("free", None) as graph:
            self.check(graph, [VALUES[name] for name in VALUES if name != "Json"] + SCHEMALESS)

    def test_command_returns_plain_json(self):
        with self.create("plain", None) as graph:
            graph.mutate("CREATE (:Item)")
            graph.mutate("MATCH (i) SET i = $v",
                         {"v": {"b": b"a", "d": dt.date(2024, 1, 2), "f": 3.0}})
            [row] = graph.command("diff", a="HEAD~1", b="HEAD")["rows"]
            self.same(row["after"], {"b": "base64:YQ==", "d": "2024-01-02", "f": 3.0})


class ServedMergeValuesTest(MergeValuesTest):
    def create(self, name, schema):
        super().create(name, schema).close()
        self.serve(name)
        return braid.open(self.folder / name)


class LibraryCommandsTest(FolderCase):
    def test_a_graph_is_backed_up_restored_and_copied(self):
        backups, restored, copied = (str(self.folder / name) for name in "brc")
        with braid.init(self.path) as graph:
            graph.mutate("CREATE (:Item {n: 7})")
            self.assertEqual(graph.command("backup", location=backups)["backup"], 1)
            self.assertEqual(len(graph.command("backups list", location=backups)["rows"]), 1)
            graph.command("restore", location=self.folder / "b", destination=restored)
            graph.command("copy", destination=copied)
        for path in (restored, copied):
            with braid.open(path) as graph:
                self.assertEqual(graph.query("MATCH (i:Item) RETURN i.n").scalar(), 7)

    def test_schemas_are_inferred_and_checked(self):
        with braid.init(":memory:") as graph:
            file = {"name": "people.csv", "text": "name,age\nAda,36\n", "type": "Person"}
            schema = graph.command("schema infer", file=[file])["schema"]
            graph.command("lint", schema=schema, lang="cypher",
                          query_file="MATCH (p:Person) RETURN p.age")
            with self.assertRaises(braid.InvalidError) as raised:
                graph.command("lint", schema=schema, lang="cypher",
                              query_file="MATCH (p:Pet) RETURN p")
            self.assertIn("Pet", str(raised.exception.response["result"]))


def shape_of(value):
    if isinstance(value, dict):
        return {name: shape_of(member) for name, member in value.items()}
    return list(map(shape_of, value)) if isinstance(value, list) else type(value)


if __name__ == "__main__":
    unittest.main()
