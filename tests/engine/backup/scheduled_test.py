# SPDX-License-Identifier: Apache-2.0
"""braid serve --backup-to, and braid restore --cluster."""

import re
import shutil
import time
import unittest

from backup_case import BackupCase, flip
from server_case import ServerCase
from services import Minio
from tiers import extended

CLUSTER = "version: 1\ngraphs: {shop: {schema: shop.pg, queries: shop.gq}}\n"
QUERY = "query names() { match { $i: Item } return { $i.name } }"


class Scheduled(BackupCase, ServerCase):
    def start(self, destination, *graphs):
        self.serve("--backup-to", destination, "--keep", "1", "--cleanup-interval", "1s",
                   graphs=graphs)

    def metric(self, name):
        text = self.request("GET", "/metrics").body.decode()
        found = re.search(rf"^braid_{re.escape(name)} (\d+)", text, re.MULTILINE)
        return found and int(found[1])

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
        self.await_round()
        for name in ("notes", "gone"):
            self.call("DELETE", f"/graphs/{name}")
        self.create_graph("notes", "New")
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


if __name__ == "__main__":
    unittest.main()
