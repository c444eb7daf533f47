# SPDX-License-Identifier: Apache-2.0
"""Erasure in MinIO and PostgreSQL, beside a follower on another machine."""

import json
import pathlib
import subprocess
import sys
import threading
import unittest

from services import Minio, Postgres

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import SCHEMA, edge, node
from tiers import extended
from truncation_case import TruncationCase, secret

KEY, MAIL, CITY, ACTOR = TEXTS = [secret(number) for number in range(4)]


class Erase(TruncationCase):
    def setUp(self):
        super().setUp()
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "60000"

    def stored_texts(self, service):
        """The holders among the objects, the log entries and the caches of both machines."""
        parts = [service.read("g", key) for key in service.keys("g")] + service.log_entries("g")
        (self.folder / "stored").write_bytes(b"".join(parts))
        url, self.graph = self.graph, self.folder
        found = self.holders(*TEXTS)
        self.graph = url
        return found

    def erase_in(self, service):
        self.environment |= service.env | {"BRAID_CACHE_DIR": str(self.folder / "writer")}
        self.graph = service.url("g")
        self.braid(f"init --schema - --as {ACTOR}", data=SCHEMA)
        first = self.load([node(KEY, email=MAIL), node("a", age=1), edge("a", KEY)])
        self.braid(f'job submit --external worker --options {{"seed":"{KEY}"}}')
        self.braid("optimize --checkpoint")
        self.put("main", node(KEY, city=CITY), node("a", age=2))
        follower = self.enterContext(subprocess.Popen(
            self.command_line("shell --json"), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env=self.environment | {"BRAID_CACHE_DIR": str(self.folder / "follower")},
            text=True, bufsize=1))
        self.addCleanup(follower.kill)
        watchdog = threading.Timer(self.timeout, follower.kill)
        watchdog.start()
        self.addCleanup(watchdog.cancel)

        def names():
            follower.stdin.write("match { $p: Person } return { $p.name as name };\n")
            return {row["name"] for row in json.loads(follower.stdout.readline())["rows"]}

        self.assertEqual(names(), {KEY, "a"})
        self.assertEqual(set(self.stored_texts(service)), set(TEXTS))
        self.braid(f"erase --actor-name {ACTOR} --yes")
        # Status 5: the follower's lease still keeps the old files.
        self.assertIn(self.start(f"erase --node Person {KEY} --yes").returncode, (0, 5))
        self.assertEqual(names(), {"a"})
        follower.communicate()
        self.braid("cleanup")
        self.assertEqual(self.export(f"--at {first}"), [node("a", age=1)])
        self.verify()
        self.assertEqual(self.stored_texts(service), {})

    def erase_returned_rows_in(self, service):
        self.environment |= service.env | {"BRAID_CACHE_DIR": str(self.folder / "writer")}
        self.graph = service.url("g")
        self.braid("init --schemaless")
        write = ("mutate --key k -e", f"CREATE () RETURN '{MAIL}' AS text")
        self.json(*write)
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "successor")
        self.assertEqual(self.json(*write)["rows"], [{"text": MAIL}])
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "writer")
        self.braid("erase --actor-name somebody --yes --if-exists")
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "successor")
        self.assertTrue(self.json(*write)["rows_unavailable"])
        self.verify()
        self.assertEqual(self.stored_texts(service), {})

    def test_returned_rows_in_postgres(self):
        self.erase_returned_rows_in(self.enterContext(Postgres()))

    def test_returned_rows_in_s3(self):
        self.erase_returned_rows_in(self.enterContext(Minio()))

    def test_a_large_value_is_shared_and_erased_in_s3(self):
        service = self.enterContext(Minio())
        self.environment |= service.env | {"BRAID_CACHE_DIR": str(self.folder / "writer")}
        self.graph = service.url("g")
        self.braid("init --schema -", data=SCHEMA)
        long = {name: "".join(secret(f"{name}{at}") for at in range(40)) for name in "ab"}
        self.load([node("a", city=long["a"] + CITY), node("b", city=long["b"])])
        self.braid("optimize")
        self.json("mutate -e", "MATCH (p:Person) SET p.age = 7")
        self.braid("optimize")
        self.assertEqual(len([key for key in service.keys("g") if "blobs/" in key]), 1)
        self.braid("erase --node Person a --yes")
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "reader")
        rows = self.json("query -e", "MATCH (p:Person) RETURN p.age AS age, p.city AS city")["rows"]
        self.assertEqual(rows, [{"age": 7, "city": long["b"]}])
        self.verify()
        self.assertEqual(self.stored_texts(service), {})

    def test_s3(self):
        self.erase_in(self.enterContext(Minio()))

    @extended
    def test_a_bucket_that_keeps_versions_is_reported(self):
        service = self.enterContext(Minio())
        self.environment |= service.env | {"BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.graph = service.url("g")
        self.braid("init --schema -", data=SCHEMA)
        self.load([node("Enabled"), node("Suspended")])
        done = self.start("erase --node Person Enabled --dry-run --json")
        self.assertIs(json.loads(done.stdout)["bucket_keeps_versions"], False)
        self.assertNotIn(b"bucket", done.stderr)
        for status in ("Enabled", "Suspended"):
            body = f"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>"
            service.checked("PUT", query={"versioning": ""}, body=body.encode())
            preview = self.start(f"erase --node Person {status} --dry-run")
            self.assertIn(b"bucket_keeps_versions: true", preview.stdout)
            self.assertIn(b"the bucket keeps versions", preview.stderr)
            report = self.json(f"erase --node Person {status} --yes")
            self.assertEqual((report["nodes"], report["bucket_keeps_versions"]), (1, True))

    def test_postgresql(self):
        self.erase_in(self.enterContext(Postgres()))


if __name__ == "__main__":
    unittest.main()
