# SPDX-License-Identifier: Apache-2.0
"""Properties stored as columns: in S3, and next to the files of an earlier release."""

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
