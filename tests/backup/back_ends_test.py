# SPDX-License-Identifier: Apache-2.0
"""Copies and backups between a directory, MinIO and PostgreSQL."""

import unittest

from backup_case import BLOB, BackupCase, digest
from services import Minio, Postgres


class BackEnds(BackupCase):
    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(Minio())
        cls.postgres = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        self.environment |= self.minio.env | self.postgres.env
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cache")
        self.fill()

    def test_a_graph_moves_through_all_back_ends(self):
        for name in ("whole", "truncated"):
            source, before = "g", self.view("g")
            for destination in (
                    self.minio.url(name), self.postgres.url(name),
                    f"{self.postgres.url(name + '2')} --objects {self.minio.url(name + '2')}",
                    name):
                self.assertFalse(self.ask(f"copy {source} {destination}")["source_changed"])
                self.fails("already_exists", f"copy g {destination}")
                source = destination.split()[0]
            self.assertTrue(any(key.endswith(".arrow") for key in self.minio.keys(name + "2")))
            self.assertEqual(self.view(name), before)
            self.check_filled(name)
            self.add(9, self.minio.url(name))
            self.assertEqual(self.items(self.minio.url(name)), [1, 2, 9])
            self.truncate()

    def test_backups_in_s3_follow_a_graph_to_postgresql(self):
        backups, graph = self.minio.url("backups"), self.postgres.url("restored")
        self.ask(f"backup g {backups}")
        self.ask(f"restore {backups} {graph}")
        commit = self.add(4, graph)
        self.add(5, graph)
        report = self.ask(f"backup {graph} {backups}")
        self.assertEqual((report["records_copied"], report["files_copied"]), (2, 0))
        self.ask(f"restore {backups} r --at {commit}")
        self.assertEqual(self.items("r"), [1, 2, 4])
        self.truncate(graph)
        self.ask(f"backup {graph} {backups}")
        self.assertEqual(self.ask(f"backups prune {backups} --keep 1 --yes")["backups_removed"], 2)
        self.ask(f"backups check {backups}")
        self.ask(f"restore {backups} last")
        self.check_filled("last")

    def test_repair_in_s3(self):
        graph = self.minio.url("damaged")
        self.ask(f"copy g {graph}")
        self.assertEqual(self.ask(f"repair {graph}")["status"], "rebuilt")
        chunk = digest(BLOB[:1 << 20])
        (key,) = (key for key in self.minio.keys("damaged") if chunk in key)
        self.minio.checked("DELETE", f"damaged/{key}")
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cold")
        self.assertIn(digest(BLOB), self.ask(f"repair {graph} --into s")["lost"][0])
        self.assertEqual(self.items("s", "--branch side"), [1, 2, 3])


if __name__ == "__main__":
    unittest.main()
