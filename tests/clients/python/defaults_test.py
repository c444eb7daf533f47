# SPDX-License-Identifier: Apache-2.0
"""Commands on views, locations in the home folder, and the keys of a dictionary of tables."""

import importlib.util
import os
import unittest
from unittest import mock

import braid
from python_case import FolderCase

COUNT = "MATCH (n) RETURN count(*) AS n"


class CommandsOnViews(FolderCase):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.connect(self.path))
        self.first = self.graph.mutate("CREATE (:Note)").commit
        self.draft = self.graph.create_branch("draft")
        self.draft.command("mutate", query="CREATE (:Note)")

    def counts(self, *branches):
        return [self.graph.on(name).query(COUNT).scalar() for name in branches]

    def test_a_command_uses_the_branch_of_its_view_unless_it_names_one(self):
        self.assertEqual(self.counts("main", "draft"), [1, 2])
        self.assertEqual(self.draft.command("query", query=COUNT)["rows"], [{"n": 2}])
        self.assertEqual(self.draft.command("query", query=COUNT, branch="main")["rows"],
                         [{"n": 1}])

    def test_a_merge_a_branch_and_a_tag_start_from_the_view(self):
        self.draft.command("branch create", name="next")
        self.draft.command("tag create", name="v1")
        self.graph.on("next").execute("CREATE (:Note)")
        self.draft.command("branch merge", source="next")
        self.assertEqual(self.counts("main", "draft"), [1, 3])
        self.assertEqual(self.graph.at("v1").query(COUNT).scalar(), 2)
        self.assertEqual(self.draft.command("show", commit="HEAD~2")["commit"], self.first)

    def test_a_domain_command_takes_the_branch_for_its_mutation(self):
        self.draft.command("kv put", key="a", value="1")
        self.draft.command("kv put", key="b", value="2", query="CREATE (:Note)")
        self.assertEqual(self.counts("main", "draft"), [1, 3])

    def test_a_view_of_a_commit_reads_it_and_refuses_the_rest(self):
        past = self.draft.at("HEAD~1")
        self.assertEqual(past.command("query", query=COUNT)["rows"], [{"n": 1}])
        self.fails(braid.ReadOnlyError, past.command, "mutate", query="CREATE ()")
        self.fails(braid.ReadOnlyError, past.command, "kv put", key="a", value="1")
        self.fails(braid.UnsupportedError, past.command, "schema propose")

    def test_a_view_refuses_to_erase(self):
        self.fails(braid.UnsupportedError, self.draft.command, "erase", node=["Note", "1"])


class HomeFolder(FolderCase):
    def test_every_function_expands_the_tilde(self):
        self.enterContext(mock.patch.dict(os.environ, HOME=str(self.folder)))
        braid.connect("~/a").close()
        braid.init("~/b").close()
        braid.init("~/c", infer={"Note": [{"id": 1}]}).close()
        for name in "abc":
            self.assertTrue((self.folder / name).is_dir())
            braid.open(f"~/{name}").close()


class DictionaryKeys(FolderCase):
    ROWS = b"id,name\n1,Ann\n2,Bob\n"

    def labels(self, *loads, first=None, **options):
        with braid.connect() as graph:
            if first:
                graph.execute(first)
            for data in loads:
                graph.load(data, **options)
            return graph.query("MATCH (n) RETURN DISTINCT labels(n)[0] AS l ORDER BY l").column()

    def file(self, name, text=ROWS):
        (self.folder / name).write_bytes(text)
        return self.folder / name

    def test_a_key_gives_the_label_of_a_file_of_its_name(self):
        for key, label in [("customers", "Customer"), ("order_items", "OrderItem"),
                           ("Customers", "Customers")]:
            for data in (self.ROWS, [{"id": 1, "name": "Ann"}], self.file("export.csv")):
                for infer in (None, True, False):
                    self.assertEqual(self.labels({key: data}, infer=infer), [label], (data, infer))

    @unittest.skipUnless(importlib.util.find_spec("pyarrow"), "needs pyarrow")
    def test_dictionaries_that_json_cannot_carry_get_that_label_too(self):
        for row in ({"id": 1, "b": b"x"}, {"id": 1}, {"id": 1, "type": "retail"}):
            for infer in (None, True, False):
                self.assertEqual(self.labels({"customers": [row]}, infer=infer), ["Customer"])

    def test_a_label_of_the_graph_stays_in_use(self):
        for data in (self.ROWS, self.file("export.csv")):
            self.assertEqual(self.labels({"customers": data}, first="CREATE (:customers {id: 9})"),
                             ["customers"])

    def test_a_type_is_the_label_itself(self):
        self.assertEqual(self.labels(self.ROWS, type="customers"), ["customers"])
        tables = {"customers": braid.Input(self.ROWS, "customers"), "sellers": self.ROWS}
        self.assertEqual(self.labels(tables), ["Seller", "customers"])

    def test_a_file_under_a_key_is_refreshed_by_its_path(self):
        tables = {"people": self.file("a.csv"), "knows": self.file("b.csv", b"from,to\n1,1\n")}
        with braid.connect() as graph:
            graph.load(tables)
            self.file("a.csv", b"id,name\n1,Ann\n")
            self.assertEqual(graph.load(tables, mode="refresh").nodes_deleted, 1)
            self.assertEqual(graph.query("MATCH (:Person)-[k]->() RETURN type(k)").column(),
                             ["Knows"])

    def test_a_repeated_load_is_replayed(self):
        for data in (self.ROWS, self.file("export.csv")):
            with braid.connect() as graph:
                replays = [graph.load({"customers": data}, key="k").replayed for _ in range(2)]
                self.assertEqual(replays, [False, True])


if __name__ == "__main__":
    unittest.main()
