# SPDX-License-Identifier: Apache-2.0
"""Properties stored as columns: in backups, after cleanup, in S3, and next to earlier files."""

import os
import runpy
import tarfile
import unittest
from unittest import mock

import braid
from python_case import TESTS
from schemaless_model import VALUES, ModelCase, edge, node, records, varied_model

import proxies  # isort: skip
import services  # isort: skip

FROZEN = TESTS / "compat/v14/shredded"


class EarlierFiles(ModelCase):
    def check(self):
        """The model leaves the frozen `any` and `odd` in JSON. Their read_test.py checks them."""
        for rows in (self.nodes(), self.nodes(label="A"), self.edges(label="R")):
            rows.members()
            for name in ("word", "rare100", "real"):
                rows.projection(name)
                rows.grouping(name)
            rows.equality("word", ["tea", "new"])
            rows.equality("word", ["tea", "new"], scans=True)
            rows.ranges("k", [1010, 2010])
            rows.order("word")
        self.assert_verifies()

    def open_earlier_store(self):
        with tarfile.open(FROZEN / "before.tar.gz") as stored:
            stored.extractall(self.folder)
        self.model = {
            row["id"]: edge(row["edge"], row["from"], row["to"], row["data"]) if "edge" in row
            else node(row["labels"], row["data"])
            for row in runpy.run_path(str(FROZEN / "make.py"))["updated_rows"]()}
        self.cli("kv", "put", self.path, "clock", "accepted", "--accept-clock")
        self.graph = self.enterContext(braid.open(self.path))

    def test_optimize_converts_unchanged_tables_once(self):
        self.open_earlier_store()
        self.graph.command("optimize", all=True)
        self.assertEqual(self.graph.command("optimize", all=True)["tables_folded"], 0)
        self.graph.command("cleanup", keep=1, yes=True)
        self.assert_shredded()
        self.assertEqual(self.files_with(b"+packed", "objects/fragments/*/*"),
                         self.shredded_files())
        self.nodes().members()
        self.edges().members()

    def test_one_table_has_both_forms(self):
        self.open_earlier_store()
        earlier = self.files_with(b"+packed", "objects/fragments/*/*")
        self.assertEqual((len(earlier), self.shredded_files()), (2, set()))
        added = varied_model(8300, 8300, first=2000)
        self.graph.load(records(added))
        self.model |= added
        self.update(self.graph, self.model, {key: {"word": "new"} for key, row in self.model.items()
                                             if row.data.get("k", 0) % 200 == 50})
        self.assert_shredded(2)
        self.assertLessEqual(earlier, self.files_with(b"+packed") - self.shredded_files())
        self.check()
        self.graph.command("optimize", all=True)
        self.check()


class Maintenance(ModelCase):
    def setUp(self):
        super().setUp()
        self.loaded = self.start(varied_model(8600, 8600))
        self.assert_shredded(2)

    def check(self, graph, model):
        for rows in (self.nodes(graph, model), self.edges(graph, model)):
            rows.elements()
            rows.equality("odd", VALUES[::5])
        self.nodes(graph, model, "B").members()

    def test_restore_has_the_rows_of_each_backup(self):
        first, backups = dict(self.model), self.folder / "backups"
        self.cli("backup", self.path, backups)
        self.update(self.graph, self.model, {f"n{k:06}": {"odd": "new"} for k in range(900)})
        self.graph.command("optimize", all=True)
        self.update(self.graph, self.model, {f"e{k:06}": {"word": None} for k in range(50)})
        self.cli("backup", self.path, backups)
        for name, words, model in (("newest", [], self.model), ("first", ["--backup", "1"], first)):
            self.graph.close()
            self.path = self.folder / name
            self.cli("restore", backups, self.path, *words)
            self.reopen()
            self.assert_shredded(2)
            self.check(self.graph, model)
            self.nodes(self.graph.at(self.loaded), first).projection("odd")
            self.assert_verifies()

    def test_cleanup_after_a_delete_keeps_the_other_rows(self):
        earlier = self.shredded_files()
        self.graph.execute("MATCH (n) WHERE n.k % 100 = 7 DETACH DELETE n")
        gone = {key for key, row in self.model.items()
                if not row.ends and row.data.get("k", 0) % 100 == 7}
        self.model = {key: row for key, row in self.model.items()
                      if gone.isdisjoint((key, *row.ends))}
        self.graph.command("cleanup", keep=1, yes=True)
        self.check(self.graph, self.model)
        self.fails(braid.GoneError, lambda: self.nodes(self.graph.at(self.loaded)).members())
        self.graph.command("optimize", all=True)
        self.graph.command("cleanup", keep=1, yes=True)
        self.reopen()
        self.assert_shredded(2)
        self.assertEqual(self.shredded_files() & earlier, set())
        self.check(self.graph, self.model)
        self.assert_verifies()


class SharedStorage(ModelCase):
    def test_cold_reads_fetch_ranges(self):
        minio = self.enterContext(services.Minio())
        proxy = self.enterContext(proxies.Proxy(minio, proxies.MeteredS3Handler))
        url, self.model = minio.url("g"), varied_model(9000, 9000)
        settings = minio.env | {"BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.enterContext(mock.patch.dict(os.environ, settings))
        with braid.init(url) as graph:
            graph.load(records(self.model))
        ranged = []

        def record(request, reply):
            if reply.status == 206 and request.target.endswith(".arrow"):
                ranged.append(reply.body)
            return reply

        proxy.alter = record
        reads = [lambda rows: rows.equality("odd", VALUES), lambda rows: rows.projection("any"),
                 lambda rows: rows.projection("rare7"), lambda rows: rows.elements()]
        for number, read in enumerate(reads):
            cache = {"BRAID_CACHE_DIR": str(self.folder / f"cache{number}")}
            ranged.clear()
            with (mock.patch.dict(os.environ, proxy.env | cache),
                  braid.open(url, read_only=True) as graph):
                read(self.nodes(graph))
                read(self.edges(graph, label="S"))
            self.assertTrue(any(b"+packed+shredded" in body for body in ranged))


if __name__ == "__main__":
    unittest.main()
