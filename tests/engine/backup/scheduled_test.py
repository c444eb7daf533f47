# SPDX-License-Identifier: Apache-2.0
"""braid serve --backup-to, and braid restore --cluster."""

import json
import re
import shutil
import time
import unittest

from backup_case import BackupCase, flip
from server_case import ServerCase
from services import Minio, Postgres
from tiers import extended

CLUSTER = "version: 1\ngraphs: {shop: {schema: shop.pg, queries: shop.gq}}\n"
QUERY = "query names() { match { $i: Item } return { $i.name } }"
DAY_MS = 86_400_000
LAST_BACKUP = 'backup_last_success_timestamp_seconds{graph="g"}'
LAST_ROUND = 'retention_last_success_timestamp_seconds{graph="g"}'


class ScheduleCase(BackupCase, ServerCase):
    def metric(self, name):
        text = self.request("GET", "/metrics").body.decode()
        found = re.search(rf"^braid_{re.escape(name)} (\d+)", text, re.MULTILINE)
        return found and int(found[1])


class Scheduled(ScheduleCase):
    def start(self, destination, *graphs):
        self.serve("--backup-to", destination, "--keep", "1", "--cleanup-interval", "1s",
                   graphs=graphs)

    def await_round(self, name="the catalog"):
        """Returns the last event of a round that began after the call."""
        def events():
            return [event for event in self.server.events()
                    if event["event"] in ("backup", "backup_failed")
                    and event["message"].startswith(f"{name}:")]
        count = len(events())
        self.wait_until(lambda: len(events()) >= count + 2)
        return events()[-1]

    def create_graph(self, name, label):
        self.post("/graphs", {"graph_id": name, "schemaless": True})
        self.ask(f"mutate {self.server.url}/graphs/{name} -e 'CREATE (:{label})'")

    def make_cluster(self):
        (self.folder / "c").mkdir()
        self.write_file("c/cluster.yaml", CLUSTER)
        self.write_file("c/shop.pg", "node Item { name: String @key }")
        self.write_file("c/shop.gq", QUERY)
        self.ask("cluster apply c")

    def check_cluster_returns(self, destination):
        self.make_cluster()
        self.start(destination, "--cluster", "c")
        self.ask(f"""mutate {self.server.url}/graphs/shop -e 'insert Item {{ name: "pot" }}'""")
        self.create_graph("notes", "Old")
        self.create_graph("gone", "Gone")
        self.await_round("notes")
        self.await_round()
        for name in ("notes", "gone"):
            self.call("DELETE", f"/graphs/{name}")
        self.create_graph("notes", "New")
        self.await_round("notes")
        self.await_round()
        self.assertEqual(self.metric('backup_failures_total{graph="notes"}'), 0)
        self.assertIsNone(self.metric('backup_failures_total{graph="gone"}'))
        self.assertGreater(self.metric("catalog_backup_last_success_timestamp_seconds"), 0)
        graphs = self.get("/graphs")
        self.server.stop()
        self.ask(f"restore {destination}/default/notes old")
        self.assertIn('"Old"', self.text("export old"))
        self.fails("already_exists", f"restore {destination} c --cluster")
        shutil.rmtree(self.folder / "c/braid-data")
        self.assertEqual(self.column(f"restore {destination} c --cluster", "graph"),
                         ["catalog", "default/notes", "default/shop"])
        self.assertEqual(self.ask("cluster plan c")["steps"], [])
        self.start(destination, "--cluster", "c")
        self.assertEqual(self.get("/graphs"), graphs)
        self.assertEqual(self.post("/graphs/shop/queries/names", {})["rows"], [{"i.name": "pot"}])
        self.assertIn('"New"', self.text(f"export {self.server.url}/graphs/notes"))
        self.assertRegex(self.await_round("shop")["message"], "in default/shop$")
        self.server.stop()

    def test_a_cluster_returns_from_a_directory(self):
        self.check_cluster_returns("b")
        for inside in ("b", "b/default/r"):
            self.fails("bad_request", f"restore b {inside} --cluster")
        self.text("restore b r --cluster --backup 1", status=2)
        shutil.rmtree(self.folder / "b/default/shop")
        self.fails("corrupt", "restore b r --cluster")
        self.assertFalse((self.folder / "r/braid-data").exists())
        rows = self.ask("restore b/@cluster/catalog r --cluster --skip-damaged", status=6)["rows"]
        self.assertEqual([row["lost"] for row in rows], [[], [], ["the whole graph"]])
        self.start("other", "--cluster", "r")
        self.await_round()
        self.assertGreater(self.metric('backup_failures_total{graph="shop"}'), 0)
        self.assertEqual(self.metric('backup_failures_total{graph="notes"}'), 0)
        self.call("DELETE", "/graphs/shop")

    @extended
    def test_a_cluster_returns_from_s3(self):
        minio = self.enterContext(Minio())
        self.environment |= minio.env
        self.check_cluster_returns(minio.url("backups"))

    def test_a_graph_that_was_set_back_gets_a_new_location(self):
        self.init()
        self.ask("copy g early")
        self.add(1)
        (self.folder / "b/default").mkdir(parents=True)
        graph = self.ask("backup g b/default/g")["graph"]
        self.add(2, "early")
        self.start("b", "g=early")
        self.assertRegex(self.await_round("g")["message"], f"in default/g@{graph}$")
        self.server.stop()
        for name, items in (("g", [1]), (f"g@{graph}", [2])):
            self.ask(f"restore b/default/{name} r{items[0]}")
            self.assertEqual(self.items(f"r{items[0]}"), items)

    def test_a_failing_backup_shows_and_holds_back_expiry(self):
        self.init()
        first = self.add(1)
        self.add(2)
        self.ask("blob put g -", "bytes")
        self.ask("work submit g --queue q --payload p --id ended")
        self.ask("work cancel g ended")
        chunk = self.file("g/objects/blobs/*/*")
        flip(chunk)
        self.start("b", "g", "--keep-work", "0s")
        self.assertEqual(self.await_round("g")["event"], "backup_failed")
        self.assertGreaterEqual(self.metric('backup_failures_total{graph="g"}'), 1)
        self.assertEqual(self.metric('backup_last_success_timestamp_seconds{graph="g"}'), 0)
        self.assertEqual(self.items("g", f"--at {first}"), [1])
        self.assertEqual(self.column("work list g", "id"), ["ended"])
        began = int(time.time())
        flip(chunk)
        self.wait_until(
            lambda: self.metric('backup_last_success_timestamp_seconds{graph="g"}') >= began)
        self.await_round("g")
        self.fails("history_reclaimed", f"export g --at {first}")


class Due(ScheduleCase):
    """The interval is a day, so a round runs only if the stored successes make it due."""

    def start(self, *words):
        return self.serve("--cleanup-interval", "1d", graphs=words)

    def logged(self, event):
        return [each["message"] for each in self.server.events() if each["event"] == event]

    def shift(self, graph, distance_ms):
        """Moves the stored successes in time, and returns that of the backup in seconds."""
        file = self.folder / graph / "RETENTION"
        record = json.loads(file.read_text())
        for name in ("round_ms", "backup_ms"):
            record[name] += distance_ms
        file.write_text(json.dumps(record))
        return record["backup_ms"] // 1000

    def restart(self, *options):
        """Returns the number of rounds of g. The last success of z is in the future, so z is due
        and has the last turn."""
        self.shift("z", 1000 * DAY_MS)
        self.start("g", "z", *options)
        self.wait_until(lambda: any(line.startswith("z:") for line in self.logged("retention")))
        self.last = (self.metric(LAST_BACKUP), self.metric(LAST_ROUND))
        self.server.stop()
        return sum(line.startswith("g:") for line in self.logged("retention"))

    def first_round(self, *options):
        for graph in ("g", "z"):
            self.init(graph)
        self.start("g", "z", *options)
        self.wait_until(lambda: self.metric("retention_runs_total") == 2)
        self.server.kill()

    def test_a_restart_continues_the_schedule(self):
        options = ("--backup-to", "b")
        self.first_round(*options)
        stored = self.shift("g", -DAY_MS // 2)
        self.assertEqual(self.restart(*options), 0)
        self.assertEqual(self.last[0], stored)
        self.assertGreaterEqual(self.last[1], stored)
        self.shift("g", -DAY_MS // 2)
        self.assertEqual(self.restart(*options), 1)
        self.assertGreaterEqual(self.last[0], stored + DAY_MS // 2000)
        self.assertEqual(len(self.column("backups list b/default/g", "backup")), 2)

    def test_other_settings_and_a_damaged_record_make_a_round_due(self):
        self.first_round()
        self.assertEqual(self.restart(), 0)
        self.assertIsNone(self.last[0])
        for options in (["--keep", "5"], ["--older-than", "9d"], ["--keep-work", "9d"]):
            self.assertEqual(self.restart(*options), 1, options)
        for text in ("", '{"round_ms": "soon"}'):
            (self.folder / "g/RETENTION").write_text(text)
            self.assertEqual(self.restart(), 1, text)

    def test_a_backup_that_the_destination_lacks_does_not_count(self):
        self.first_round("--backup-to", "b")
        self.assertEqual(self.restart("--backup-to", "other"), 1)
        shutil.rmtree(self.folder / "other/default/g")
        self.assertEqual(self.restart("--backup-to", "other"), 1)
        self.assertEqual(self.restart("--backup-to", "other"), 0)

    def test_a_failed_round_is_retried_after_growing_pauses(self):
        self.init()
        (self.folder / "b").write_text("not a directory")
        self.start("g", "--backup-to", "b")
        self.assertEqual((self.metric(LAST_BACKUP), self.metric(LAST_ROUND)), (0, 0))
        self.wait_until(lambda: len(self.logged("retention_retry")) >= 2)
        (self.folder / "b").unlink()
        self.wait_until(lambda: self.metric(LAST_ROUND))
        self.assertGreater(self.metric(LAST_BACKUP), 0)
        self.server.stop()
        for count, line in enumerate(self.logged("retention_retry")):
            self.assertGreaterEqual(int(line.split()[-2]), 1000 << count)
        self.assertEqual(len(self.logged("backup_failed")), len(self.logged("retention_retry")))

    def test_a_new_graph_is_backed_up_at_once_with_the_catalog(self):
        (self.folder / "c").mkdir()
        for count, name in enumerate(("first", "second")):
            self.start("--cluster", "c", "--backup-to", "b")
            if count > 0:
                self.assertGreater(self.metric("catalog_backup_last_success_timestamp_seconds"), 0)
            self.post("/graphs", {"graph_id": name, "schemaless": True})
            self.assertEqual(self.metric(f'backup_failures_total{{graph="{name}"}}'), 0)
            self.wait_until(lambda: {name, "the catalog"} <= self.backed_up())  # noqa: B023
            self.assertEqual(self.backed_up(), {name, "the catalog"})
            self.server.stop()
        self.assertEqual(self.column("restore b r --cluster", "graph"),
                         ["catalog", "default/first", "default/second"])

    def backed_up(self):
        return {line.partition(":")[0] for line in self.logged("backup")}

    def check_new_writers_continue_the_schedule(self, storage):
        self.environment |= storage.env | {"BRAID_LEASE_MS": "2000"}
        url = storage.url("g")
        self.init(f"'{url}'")

        def start(number):
            self.environment["BRAID_CACHE_DIR"] = str(self.folder / f"cache{number}")
            return self.start(f"g={url}", "--backup-to", "b")

        def await_promotion():
            self.wait_until(lambda: self.metric('writer{graph="g"}') == 1)

        first = start(1)
        self.wait_until(lambda: self.metric("retention_runs_total"))
        last = self.metric(LAST_BACKUP)
        second = start(2)
        self.assertIsNone(self.metric(LAST_BACKUP))
        first.stop()
        await_promotion()
        self.assertEqual(self.metric(LAST_BACKUP), last)
        start(3)
        self.post("/graphs/g/mutate", {"query": 'insert Item { name: "i1", n: 1 }'})
        storage.remove("g", "RETENTION")
        second.kill()
        await_promotion()
        self.assertIsNotNone(self.metric(LAST_BACKUP))
        self.wait_until(lambda: self.metric("retention_runs_total"))
        self.server.stop()
        self.assertEqual(len(self.column("backups list b/default/g", "backup")), 2)
        self.ask("restore b/default/g r")
        self.assertEqual(self.items("r"), [1])

    def test_new_writers_continue_the_schedule_in_postgresql(self):
        self.check_new_writers_continue_the_schedule(self.enterContext(Postgres()))

    @extended
    def test_new_writers_continue_the_schedule_in_s3(self):
        self.check_new_writers_continue_the_schedule(self.enterContext(Minio()))


if __name__ == "__main__":
    unittest.main()
