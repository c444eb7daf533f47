# SPDX-License-Identifier: Apache-2.0
"""Commands on graphs in MinIO, in PostgreSQL, and in both."""

import gzip
import json
import os
import pathlib
import random
import shutil
import signal
import sys
import unittest
import zipfile
from concurrent.futures import ThreadPoolExecutor

from services import Minio, Postgres

SOURCE = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(SOURCE / "tests/clients/cli"))
from graph_case import BRAID, SCHEMA, GraphCase, edge, node  # noqa: E402
from tiers import extended  # noqa: E402

FROZEN = SOURCE / "tests/compat/v6/shared"
COUNT = "match { $p: Person } return { count($p) as n }"


def insert(name):
    return f'insert Person {{ name: "{name}" }}'


class SharedCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.cache = self.folder / "cache"
        self.environment |= minio.env | postgres.env | {"BRAID_CACHE_DIR": str(self.cache),
                                                        "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.location = self.service.url("g")
        self.name = f"g{self.folder.name}-1"

    def change_machine(self):
        shutil.rmtree(self.cache)

    def load_many(self, first=0):
        return self.load([node(f"p{i}", city=random.Random(i).randbytes(50).hex())
                          for i in range(first, first + 5000)] + [edge(f"p{first}", "p1")])

    def keys(self, folder):
        return [key for key in self.service.keys(self.name) if key.startswith(folder)]

    def start_load(self):
        """A load that holds the lease and waits for more input."""
        writer = self.spawn("load --data - --json")
        writer.stdin.write(json.dumps(node("late")) + "\n" * 300_000)  # more than a pipe holds
        writer.stdin.flush()
        return writer


class OnEveryBackEnd:
    def test_graph_of_format_6_is_read_and_written(self):
        self.graph = self.restore_frozen()
        retry = self.json("mutate --as ann --key a --accept-clock -e", 'insert P { k: "a" }')
        self.assertTrue(retry["replayed"])
        self.assertIn(b"dark", self.run_program([BRAID, "kv", "get", self.graph, "theme"]).stdout)
        self.braid("branch merge draft --accept-clock")
        keys = [json.loads(line)["data"]["k"] for line in self.braid("export").splitlines()]
        self.assertEqual(sorted(keys), ["a", "b"])
        self.verify()

    def test_a_clone_and_a_replica_exchange_commits_with_the_graph(self):
        self.create()
        origin = self.graph
        for words in ["laptop"], ["mirror", "--read-only"]:
            self.assertEqual(self.run_program([BRAID, "clone", origin, *words]).returncode, 0)
        self.load_many()
        self.graph = self.folder / "laptop"
        self.mutate("main", insert("offline"))
        self.braid("pull"), self.braid("push")
        self.graph = self.folder / "mirror"
        self.braid("pull")
        for graph in self.folder / "laptop", self.folder / "mirror", origin:
            self.graph = graph
            self.assertEqual(self.query(COUNT), [(5004,)])
        self.verify()

    @extended
    def test_tour(self):
        self.environment["PATH"] = os.path.dirname(BRAID) + os.pathsep + os.environ["PATH"]
        done = self.run_program([SOURCE / "tools/tour", "--installed", "--graph",
                                 self.service.url("tour")])
        self.assertEqual(done.returncode, 0, done.stdout[-2000:])
        self.assertRegex(done.stdout.decode(), r"(?s)outcome: merged.*Bob Lee \| engineer")

    def test_another_machine_has_all_data(self):
        self.create()
        before = self.load_many()
        receipt = self.json("mutate --key k --as importer -e", 'delete Person where name = "p7"')
        digest = self.braid("blob put -", data="content").strip()
        self.braid("optimize")
        self.change_machine()
        self.assertEqual(self.query(COUNT), [(5002,)])
        self.assertEqual(self.query(COUNT, f"--at {before}"), [(5003,)])
        self.assertEqual(self.edges(), [("Bob", "Carol"), ("p0", "p1")])
        self.assertEqual(self.braid(f"blob get {digest} --output -"), "content")
        self.assertEqual(self.log()[0]["actor"], "importer")
        self.assertEqual(
            self.json("mutate --key k --as importer -e", 'delete Person where name = "p7"'),
            receipt | {"replayed": True})
        self.assertGreater(self.json("doctor")["objects_bytes"], 250_000)
        self.verify()

    def test_another_machine_compares_each_source_with_its_last_version(self):
        self.create()
        (self.folder / "staff.csv").write_text("name,age\nDan,20\nEve,21\n")
        (self.folder / "ages.csv").write_text("name,age\nDan,25\n")
        refresh = "load --type Person --mode refresh --data "
        self.braid("load --type Person --data staff.csv")
        self.braid("mutate -e", "MATCH (p:Person {name: 'Eve'}) DELETE p")
        self.braid("cleanup --keep 1 --yes")
        self.change_machine()
        self.braid(refresh + "ages.csv --source ages")
        self.change_machine()
        self.braid(refresh + "staff.csv")
        people = self.people()
        self.assertEqual((people["Dan"]["age"], "Eve" in people), (25, False))
        self.verify()

    def test_another_machine_finds_stale_work_and_keeps_what_a_finder_says(self):
        self.create()
        for document, names in ("a.pdf", ["Dan", "Eve"]), ("b.pdf", ["Dan"]):  # the second is idle
            self.braid(f"mutate --purpose {document} -e",
                       f"UNWIND {names} AS name MERGE (:Person {{name: name}})")
        for name in "Bob", "Carol":
            self.braid(f"branch create {name}")
            self.mutate(name, f"MATCH (a:Person {{name: 'Alice'}}), (p:Person {{name: '{name}'}}) "
                              "WHERE NOT EXISTS { (a)<-[:Knows]-() } CREATE (p)-[:Knows]->(a)")
        self.merge("Bob --delete-branch")
        self.change_machine()
        self.merge("Carol --strategy theirs", status=4)
        self.assertEqual([each["kind"] for each in self.merge("Carol --keep-both")["conflicts"]],
                         ["stale"])
        for document, left in ("a.pdf", {"Dan"}), ("b.pdf", set()):
            self.braid(f"revert --purpose {document}")
            self.braid("optimize --checkpoint")
            self.change_machine()
            self.assertEqual(set(self.people()), {"Alice", "Bob", "Carol"} | left)
        self.verify()

    @extended
    def test_adopted_files_outlive_the_source(self):
        self.create()
        self.braid("branch create side")
        rows = [node(f"p{i}") for i in range(5000)] + [edge("p0", "p1")]
        self.braid("load --branch side --data -", data="\n".join(map(json.dumps, rows)))
        loaded = set(self.keys("objects/fragments/"))
        self.change_machine()
        self.braid("branch merge side --delete-branch")
        self.braid("mutate -e", insert("last"))
        self.expire()
        self.assertEqual(loaded & set(self.keys("objects/")), set())
        self.change_machine()
        self.assertEqual(self.query(COUNT), [(5004,)])
        self.assertEqual(self.edges(), [("Bob", "Carol"), ("p0", "p1")])
        self.verify()

    def test_cleanup_frees_the_store(self):
        self.create()
        self.load_many()
        loaded = set(self.keys("objects/"))
        self.braid("mutate --yes -e", 'delete Person where name != "Alice"')
        self.expire()
        self.assertEqual(loaded & set(self.keys("objects/")), set())
        self.change_machine()
        self.assertEqual(list(self.people()), ["Alice"])
        self.verify()

    @extended
    def test_concurrent_commands_create_one_graph_and_take_turns(self):
        self.environment["BRAID_LEASE_MS"] = "600000"  # a slow command is not deposed
        self.graph = self.service.url(self.name)

        def client(number):
            self.braid("init --schema - --if-not-exists --wait 100", data=SCHEMA)
            self.braid("mutate --wait 100 --key same -e", insert("once"))
            self.braid("mutate --wait 100 -e", insert(number))

        with ThreadPoolExecutor(4) as pool:
            list(pool.map(client, range(4)))
        self.assertEqual(sorted(self.people()), ["0", "1", "2", "3", "once"])
        self.assertEqual(len(self.commits()), 5)
        self.refused("already_exists", "init --schema -", data=SCHEMA)

    def test_paused_writer_is_fenced(self):
        self.create(rows=[])
        writer = self.start_load()
        self.assertIn("braid load", str(self.refused("locked", "mutate --wait 0 -e", insert("a"))))
        writer.send_signal(signal.SIGSTOP)
        self.braid("mutate --wait 100 -e", insert("successor"))
        writer.send_signal(signal.SIGCONT)
        self.assertEqual(json.loads(writer.communicate()[0])["code"], "fenced")
        self.assertEqual(list(self.people()), ["successor"])

    def test_writes_fail_while_the_back_end_is_down(self):
        self.create(rows=[node("kept")])
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "2000"
        writer = self.start_load()
        self.service.kill()
        try:
            self.assertIn(json.loads(writer.communicate()[0])["code"],
                          ("unavailable", "outcome_unknown"))
            self.refused("unavailable", "query -e", COUNT)
        finally:
            self.service.start()
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "60000"
        self.mutate("main", insert("next"))
        self.assertEqual(list(self.people()), ["kept", "next"])

    @extended
    def test_verify_finds_a_missing_file_despite_the_cache(self):
        self.create()
        self.load_many()
        lost = self.keys("objects/fragments/")[0]
        self.service.remove(self.name, lost)
        self.assertIn(lost, self.braid("verify", status=6))


class S3Test(OnEveryBackEnd, SharedCase):
    def restore_frozen(self):
        with zipfile.ZipFile(FROZEN / "s3.zip") as objects:
            for key in objects.namelist():
                minio.write("frozen", key, objects.read(key))
        return minio.url("frozen")

    def test_new_machine_starts_from_the_checkpoint(self):
        self.create()
        early = self.keys("log/")[1]  # the load; keys sort newest first
        self.mutate("main", insert("a"))
        self.braid("optimize --all --checkpoint")
        self.mutate("main", insert("b"))
        minio.write(self.name, early, b"a replay from the start would fail here")
        self.change_machine()
        self.assertEqual(self.query(COUNT), [(5,)])
        self.assertIn("position 2", self.braid("verify", status=6))

    def test_lost_end_of_the_log_is_reported(self):
        self.create()
        for key in self.keys("log/")[:2]:
            minio.remove(self.name, key)
        self.assertIn("lost commits", str(self.refused("corrupt", "mutate -e", insert("a"))))

    @extended
    def test_cache_is_bounded_and_may_be_damaged(self):
        self.environment["BRAID_CACHE_MIB"] = "1"
        self.create()
        for first in range(0, 20_000, 5000):
            self.load_many(first)
        for mirror in self.cache.glob("*/*/mirror/*"):
            mirror.write_bytes(mirror.read_bytes().replace(b"Alice", b"Alien")[:-7])
        people = self.people()
        self.assertEqual((len(people), people["Alice"]), (20_003, {"age": 30}))
        self.assertLess(sum(f.stat().st_size for f in self.cache.glob("*/*/objects/*/*/*")), 2**20)

    def test_prefix_in_use_is_refused(self):
        self.graph = minio.url(self.name)
        minio.write(self.name, "objects/photo.jpg", b"not ours")
        self.refused("not_found", "log")
        self.refused("already_exists", "init --schemaless")
        self.assertEqual(self.keys(""), ["objects/photo.jpg"])


class PostgresTest(OnEveryBackEnd, SharedCase):
    def restore_frozen(self):
        dump = gzip.decompress((FROZEN / "postgresql.sql.gz").read_bytes()).decode()
        postgres.sql("CREATE DATABASE frozen;\n\\connect frozen\n" + dump)
        return postgres.url("frozen").replace("/postgres?", "/frozen?")

    def test_objects_in_s3(self):
        self.graph = postgres.url(self.name)
        self.braid(f"init --schema - --objects {minio.url(self.name)}", data=SCHEMA)
        self.load_many()
        self.assertEqual(self.keys(("objects/", "names/")), [])
        self.graph = postgres.url("second")
        self.refused("already_exists", f"init --schemaless --objects {minio.url(self.name)}")
        self.braid(f"init --schemaless --objects {minio.url('second')}")
        self.graph = postgres.url(self.name)
        self.change_machine()
        self.assertEqual(len(self.people()), 5000)
        self.verify()

    def test_password_is_neither_printed_nor_stored(self):
        self.graph = postgres.url(self.name) + "&password=hunter2"
        output = str(self.refused("not_found", "log")) + self.braid("init --schema -", data=SCHEMA)
        output += self.braid("mutate -e", insert("a")) + self.braid("doctor")
        output += self.run_program([BRAID, "clone", self.graph, "laptop"]).stdout.decode()
        output += str([file.read_bytes() for file in self.folder.glob("laptop/log/*")])
        self.assertIn("pulled", output)
        self.assertNotIn("hunter2", output + str(postgres.log_entries(self.name)))


if __name__ == "__main__":
    try:
        with Minio() as minio, Postgres() as postgres:
            S3Test.service, PostgresTest.service = minio, postgres
            unittest.main()
    except unittest.SkipTest as reason:
        print("skipped:", reason)
        sys.exit(77)
