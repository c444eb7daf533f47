# SPDX-License-Identifier: Apache-2.0
"""Copies and backups between a directory, MinIO and PostgreSQL."""

import shutil
import unittest

from backup_case import BLOB, BackupCase, digest, insert
from services import Minio, Postgres
from tiers import extended, sized


class ServicesCase(BackupCase):
    @classmethod
    def setUpClass(cls):
        cls.minio = cls.enterClassContext(Minio())
        cls.postgres = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        self.environment |= self.minio.env | self.postgres.env
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cache")


class BackEnds(ServicesCase):
    def setUp(self):
        super().setUp()
        self.fill()

    def test_a_graph_moves_through_all_back_ends(self):
        for name in sized(["whole"], ["whole", "truncated"]):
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
        self.fails("bad_request", f"restore {backups} {backups}/data/graph")
        self.ask(f"restore {backups} last")
        self.check_filled("last")

    @extended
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


class DamagedLogs(ServicesCase):
    """Each graph has the items 1 to 3, at the positions 2 to 4."""

    def create(self, service, name):
        self.use_cache(f"writer-{name}")
        self.init(service.url(name))
        return service.url(name), [self.add(n, service.url(name)) for n in (1, 2, 3)]

    def use_cache(self, name):
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / name)

    def slots(self, service, name):
        """How the back end names each log entry, oldest first."""
        if service is self.minio:
            return [key for key in reversed(service.keys(name)) if key.startswith("log/")]
        return service.sql("SELECT format('lsn = %s AND step = %s', lsn, step) FROM braid_log "
                           "WHERE graph = :'g' ORDER BY lsn, step", g=name)

    def slot_with(self, service, name, text):
        entries = zip(self.slots(service, name), service.log_entries(name), strict=True)
        return next(slot for slot, entry in entries if text in entry)

    def replace(self, service, name, slot, entry):
        """An empty entry is deleted."""
        if service is self.minio:
            return service.write(name, slot, entry) if entry else service.remove(name, slot)
        action = "UPDATE braid_log SET bytes = decode(:'b', 'hex')" if entry else (
            "DELETE FROM braid_log")
        return service.sql(f"{action} WHERE graph = :'g' AND {slot}", g=name, b=entry.hex())

    def salvage(self, graph, items):
        shutil.rmtree(self.folder / "s", ignore_errors=True)
        report = self.ask(f"repair {graph} --into s")
        self.assertEqual((report["status"], self.items("s")), ("salvaged", items))
        return report

    @extended
    def test_a_missing_or_altered_entry(self):
        for service, name, entry in (
                (self.minio, "hole", b""), (self.minio, "altered", b"x"),
                (self.postgres, "hole2", b""), (self.postgres, "altered2", b"x")):
            graph, commits = self.create(service, name)
            self.replace(service, name, self.slot_with(service, name, b"\x02i2"), entry)
            stored = service.log_entries(name)
            self.assertEqual(self.salvage(graph, [1, 2, 3])["lost"], [])
            self.use_cache("other")
            self.assertEqual(self.ask(f"repair {graph}", status=6)["status"], "damaged")
            report = self.salvage(graph, [1])
            self.assertEqual((report["records_lost"], report["commits_lost"]), (2, commits[2:]))
            self.assertEqual(service.log_entries(name), stored)

    @extended
    def test_entries_without_records_are_no_loss(self):
        graph, _ = self.create(self.minio, "markers")
        slots = self.slots(self.minio, "markers")
        second = slots.index(self.slot_with(self.minio, "markers", b"\x02i2"))
        self.use_cache("other")
        self.replace(self.minio, "markers", slots[second - 1], b"")
        self.assertEqual(self.salvage(graph, [1, 2, 3])["lost"], [])
        self.replace(self.minio, "markers", slots[-1], b"x")
        self.assertEqual(self.salvage(graph, [1, 2, 3])["records_lost"], 0)

    @extended
    def test_two_histories_after_a_failover(self):
        graph, commits = self.create(self.postgres, "forked")
        self.postgres.sql("CREATE TABLE late AS SELECT * FROM braid_log WHERE graph = 'forked' "
                          "AND (lsn, step) >= (4, 2); DELETE FROM braid_log "
                          "WHERE graph = 'forked' AND (lsn, step) >= (3, 1)")
        self.use_cache("other")
        kept = self.add(7, graph)
        self.postgres.sql("INSERT INTO braid_log SELECT * FROM late ON CONFLICT DO NOTHING")
        self.use_cache("third")
        report = self.salvage(graph, [1, 7])
        self.assertEqual((report["commit"], report["commits_lost"]), (kept, commits[2:]))
        self.use_cache("writer-forked")
        self.assertCountEqual(self.salvage(graph, [1, 7])["commits_lost"], commits[1:])
        self.fails("already_exists", f"repair {graph} --into {graph}")
        self.ask(f"repair {graph} --into {self.postgres.url('mended')}")
        self.add(8, self.postgres.url("mended"))

    @extended
    def test_lost_files_are_uploaded_from_the_cache(self):
        for service, name in ((self.minio, "files"), (self.postgres, "files2")):
            graph, _ = self.create(service, name)
            self.ask(f"blob put {graph} -", "bytes")
            self.truncate(graph)
            lost = {key: service.read(name, key) for key in service.keys(name)
                    if key.startswith(("archive/", "objects/blobs/", "objects/fragments/"))}
            self.assertGreaterEqual(len(lost), 5)
            for key in lost:
                service.remove(name, key)
            self.assertEqual(self.ask(f"repair {graph}")["status"], "rebuilt")
            self.assertEqual({key: service.read(name, key) for key in lost}, lost)
            self.use_cache("other")
            self.assertEqual(self.items(graph), [1, 2, 3])

    @extended
    def test_a_damaged_archive(self):
        for service, name in ((self.minio, "archive"), (self.postgres, "archive2")):
            graph, _ = self.create(service, name)
            self.ask(f"kv put {graph} theme dark")
            self.truncate(graph)
            self.ask(f"branch create {graph} side")
            self.ask(f"mutate {graph} --branch side {insert(4)}")
            files = {key.rpartition(".")[2]: key for key in service.keys(name)}
            service.remove(name, files["keys"])
            self.use_cache("other")
            self.assertEqual(self.ask(f"repair {graph}")["status"], "rebuilt")
            self.assertIn(files["keys"], service.keys(name))
            service.remove(name, files["image"])
            for path in self.folder.glob("other/**/*.image"):
                path.unlink()
            self.assertEqual(self.salvage(graph, [1, 2, 3])["lost"], [])
            self.assertEqual(self.items("s", "--branch side"), [1, 2, 3, 4])
            self.assertEqual(self.ask("kv get s theme")["value"], "dark")


if __name__ == "__main__":
    unittest.main()
