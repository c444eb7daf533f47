# SPDX-License-Identifier: Apache-2.0
"""The two copies of a file, in the back end and in the cache: losing one never costs the other."""

import base64
import json
import pathlib
import random
import shutil
import signal
import sys
import unittest

from proxies import Proxy, S3Handler
from services import Minio, Postgres
from store_client import Client

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import GraphCase, edge, node
from tiers import extended

SCHEMA = """
node Person {
  name: String @key
  age: I32? @index
  city: String? @fulltext
  photo: Blob?
}
edge Knows: Person -> Person
"""
PHOTO = "base64:" + base64.b64encode(random.Random(1).randbytes(300_000)).decode()
PEOPLE = {f"p{i}": {"age": i} for i in range(1, 40)} | {"Ann": {"photo": PHOTO, "city": "Oslo"}}
KINDS = ["objects/fragments/", "objects/deletes/", "objects/blobs/", "archive/"]


def flipped(data):
    middle = len(data) // 2
    return data[:middle] + bytes([data[middle] ^ 4]) + data[middle + 1:]


class StoredFilesCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.environment |= self.service.env | {"BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.location = self.service.url("g")
        self.use_machine("first")

    @property
    def name(self):
        return f"g{self.folder.name}-{self.graph_count}"

    def use_machine(self, name):
        self.cache = self.folder / name
        self.environment["BRAID_CACHE_DIR"] = str(self.cache)

    def keys(self, folder):
        return [key for key in self.service.keys(self.name) if key.startswith(folder)]

    def flip(self, key):
        self.write(key, flipped(self.service.read(self.name, key)))

    def lose(self, key):
        self.service.remove(self.name, key)

    def cached(self, text):
        return [file for file in self.cache.rglob("*")
                if file.is_file() and text.encode() in file.read_bytes()]

    def fill(self):
        """Files of every kind, and history that a cleanup can expire. Returns a key of each."""
        rows = [node(name, **data) for name, data in PEOPLE.items()]
        self.create(SCHEMA, [*rows, node("p0"), edge("p1", "p2")])
        self.braid("cleanup --keep 1 --yes")
        self.delete("main", "p0")
        self.braid("optimize")
        # Fragments are listed in random order. If that of Knows were damaged, a cleanup would first
        # rewrite that of Person, and then have no need of its file of deleted rows.
        people = max(self.keys(KINDS[0]), key=lambda key: len(self.service.read(self.name, key)))
        return [people, *(self.keys(kind)[-1] for kind in KINDS[1:])]

    def fill_large(self, first):
        self.load([node(f"q{i}", city=random.Random(i).randbytes(50).hex())
                   for i in range(first, first + 5000)])

    def check_on_a_new_machine(self):
        self.use_machine(f"new-{self.graph_count}")
        self.assertTrue(self.people() == PEOPLE)
        self.verify()


class OnEveryBackEnd:
    @extended
    def test_cleanup_uploads_what_the_back_end_has_lost_or_damaged(self):
        for harm in [self.flip, self.lose]:
            self.use_machine("first")
            for key in self.fill():
                harm(key)
            self.braid("cleanup --keep 1 --yes")
            self.check_on_a_new_machine()

    def test_cleanup_without_an_intact_copy_deletes_nothing(self):
        for number, key in enumerate(self.fill()):
            good, before = self.service.read(self.name, key), self.keys(("objects/", "archive/"))
            self.write(key, flipped(good))
            self.use_machine(f"other-{number}")
            error = self.refused("corrupt", "cleanup --keep 1 --yes")
            self.assertIn(key.split(".")[0], str(error))
            # It may have flushed a table before it found the damage.
            self.assertLessEqual(set(before), set(self.keys(("objects/", "archive/"))))
            self.write(key, good)
        self.assertIn("p0", self.people("--at main~1"))

    @extended
    def test_files_that_a_compaction_replaced_outlast_a_damaged_result(self):
        self.create()
        for first in [0, 5000]:
            self.fill_large(first)
        self.braid("cleanup --keep 1 --yes")
        before = set(self.keys("objects/fragments/"))
        self.braid("optimize --all")
        after = set(self.keys("objects/fragments/"))
        self.flip(min(after - before))
        self.use_machine("other")
        self.refused("corrupt", "cleanup")
        self.assertEqual(set(self.keys("objects/fragments/")), after)
        self.use_machine("first")
        self.braid("cleanup")
        self.assertLess(set(self.keys("objects/fragments/")), after)
        self.use_machine("new")
        self.assertEqual(len(self.people()), 10_003)

    def test_verify_reports_each_loss_and_keeps_the_cached_copy(self):
        keys = self.fill()
        for key, harm in zip(keys, [self.flip, self.lose] * 2, strict=True):
            harm(key)
        for _ in range(2):
            findings = self.json("verify", status=6)["findings"]
            self.assertEqual(len(findings), 4, findings)
            for key in keys:
                self.assertIn(key.split(".")[0], str(findings))
        self.assertTrue(self.people() == PEOPLE)
        self.braid("repair")
        self.check_on_a_new_machine()

    @extended
    def test_damaged_cache_is_fetched_again_by_the_first_read(self):
        self.fill()
        for harm in [flipped, lambda data: data[:-1]]:
            files = [file for folder in ["objects", "archive", "projections"]
                     for file in self.cache.glob(f"*/*/{folder}/**/*") if file.is_file()]
            self.assertLessEqual({".arrow", ".dv", ".image", ""}, {file.suffix for file in files})
            for file in files:
                file.write_bytes(harm(file.read_bytes()))
            shutil.rmtree(next(self.cache.glob("*/*/states")))  # so that the archive is read
            self.assertTrue(self.people() == PEOPLE)
            self.assertEqual(self.edges(), [("p1", "p2")])
            self.assertEqual(len(self.commits()), 2)
            self.verify()

    def test_damaged_state_store_in_the_cache_is_rebuilt(self):
        self.create(rows=[node("Ann")])
        for command in ["export", "optimize"]:
            self.assertEqual(list(self.people()), ["Ann"])
            tables = list(self.cache.glob("*/*/states/*/state/*.sst"))
            self.assertTrue(tables)
            for file in tables:
                file.write_bytes(b"damage" * 10 + file.read_bytes()[60:])
            self.braid(command)
        self.verify()

    def test_storing_a_blob_again_replaces_its_damaged_chunk(self):
        self.create(rows=[])
        digest = self.braid("blob put -", data="content").strip()
        self.flip(self.keys("objects/blobs/")[0])
        self.braid("blob put -", data="content")
        self.use_machine("other")
        self.assertEqual(self.braid(f"blob get {digest} --output -"), "content")

    def test_fingerprint_changes_with_the_content_only(self):
        store = Client(self.service.env)
        self.addCleanup(store.close)
        store("connect", self.service.url(self.name), True)
        store("put", "a", "one")
        [first] = store("fingerprint")
        self.assertTrue(first)
        store("put", "b", "other")
        self.assertEqual(store("fingerprint"), [first])
        self.write("a", b"two")
        self.assertNotEqual(store("fingerprint"), [first])

    @extended
    def test_checked_files_are_checked_again_when_they_change(self):
        self.fill()
        self.braid("cleanup --keep 1 --yes")
        for key in self.keys("objects/fragments/"):
            self.flip(key)
        self.put("main", node("p1", age=100))
        self.put("main", node("p1", age=1))
        self.braid("cleanup --keep 1 --yes")
        self.check_on_a_new_machine()


class S3Test(OnEveryBackEnd, StoredFilesCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())

    def write(self, key, data):
        self.service.write(self.name, key, data)

    @extended
    def test_cleanup_reads_a_file_once_and_deletes_in_batches(self):
        self.fill()
        for number in range(5):
            digest = self.braid("blob put -", data=str(number)).strip()
            self.braid(f"blob unref {digest}")
        proxy, lines = self.enterContext(Proxy(self.service, S3Handler)), []
        proxy.take_fault = lines.append
        self.environment["AWS_ENDPOINT_URL"] = f"http://127.0.0.1:{proxy.port}"
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(len(self.keys("objects/blobs/")), 1)
        self.assertEqual([line for line in lines if "DELETE" in line and "/blobs/" in line], [])
        unchanged = self.keys("objects/fragments/")
        self.put("main", node("p1", age=100))
        lines.clear()
        self.braid("cleanup --keep 1 --yes")
        downloads = [line for line in lines if line.startswith("GET") and "/objects/" in line]
        self.assertTrue(downloads)
        self.assertEqual([key for key in unchanged if key in str(downloads)], [])

    def test_restored_file_is_fetched_again(self):
        self.create(rows=[node("Wilhelmina")])
        self.braid("optimize")
        [key] = self.keys("objects/fragments/")
        good = self.service.read(self.name, key)
        self.write(key, good.replace(b"Wilhelmina", b"Wilhelmino"))
        self.use_machine("other")
        self.refused("corrupt", "export")
        self.write(key, good)
        self.assertEqual(list(self.people()), ["Wilhelmina"])

    @extended
    def test_eviction_keeps_the_last_copy(self):
        for harm, is_verified in [(self.lose, False), (self.flip, True)]:
            self.environment["BRAID_CACHE_MIB"] = "1"
            self.create()
            self.fill_large(0)
            key = max(self.keys("objects/fragments/"),
                      key=lambda key: len(self.service.read(self.name, key)))
            good = self.service.read(self.name, key)
            harm(key)
            if is_verified:
                self.braid("verify", status=6)
            for first in range(5000, 20_000, 5000):
                self.fill_large(first)
            [copy] = self.cache.glob(f"*/*/{key}")
            self.assertTrue(copy.read_bytes() == good)
            self.assertLess(len(list(copy.parents[1].glob("*/*"))),
                            len(self.keys("objects/fragments/")))

    @extended
    def test_verify_evicts_no_copy_before_it_has_checked_it(self):
        self.environment["BRAID_CACHE_MIB"] = "1"
        self.create(rows=[])
        for first in range(0, 20_000, 5000):
            self.fill_large(first)
        copies = {file: file.read_bytes() for file in self.cache.glob("*/*/objects/fragments/*/*")}
        self.assertIn(len(copies), [1, 2, 3])
        for file in copies:
            self.flip("/".join(file.parts[-4:]))
        self.braid("verify", status=6)
        self.assertTrue(copies == {file: file.read_bytes() for file in copies})

    @extended
    def test_truncation_by_another_machine_keeps_the_last_copy(self):
        self.fill()
        self.use_machine("other")
        self.braid("cleanup --keep 1 --yes")
        for key in self.keys("objects/blobs/"):
            self.lose(key)
        self.use_machine("first")
        self.assertTrue(self.people() == PEOPLE)

    @extended
    def test_reader_without_a_lease_is_told_to_repeat_the_read(self):
        def fill(age):
            self.put("main", *(node(str(i), kind, age=age) for kind in "AB" for i in range(4500)))

        self.environment["BRAID_LEASE_MS"] = "600000"  # no renewal brings the lease back
        self.create("node A { name: String @key age: I64 } node B { name: String @key age: I64 }",
                    rows=[])
        fill(1)
        self.use_machine("reader")
        reader = self.spawn("export")
        reader.stdout.readline()
        reader.send_signal(signal.SIGSTOP)
        self.use_machine("first")
        for lease in self.keys("readers/"):
            self.lose(lease)
        fill(2)
        self.braid("cleanup --keep 1 --yes")
        reader.send_signal(signal.SIGCONT)
        self.assertIn("repeat the read", reader.communicate()[0][-1000:])
        self.assertEqual(reader.returncode, 3)
        self.lose(self.keys("objects/fragments/")[0])
        self.use_machine("new")
        self.assertEqual(self.start("export").returncode, 6)

    @extended
    def test_restart_with_the_same_cache_ends_the_lease_of_a_killed_reader(self):
        self.environment["BRAID_LEASE_MS"] = "600000"
        self.create(rows=[])
        self.fill_large(0)
        for commands in [["log"], ["optimize --all", "cleanup"]]:
            reader = self.spawn("export")
            reader.stdout.readline()
            reader.kill()
            reader.communicate()
            self.assertEqual(len(self.keys("readers/")), 1)
            for command in commands:
                self.braid(command)
            self.assertEqual(self.keys("readers/"), [])

    def test_erased_data_leaves_the_idle_parts_of_a_cache(self):
        self.create(rows=[node("Wilhelmina"), node("Bob")])
        self.braid("mutate --as Maximilian -e", 'insert Person { name: "Carol" }')
        self.braid("optimize")
        self.use_machine("reader")
        shell = self.spawn("shell --json")

        def names():
            shell.stdin.write("match { $p: Person } return { $p.name as name };\n")
            return {row["name"] for row in json.loads(shell.stdout.readline())["rows"]}

        self.assertIn("Wilhelmina", names())
        self.assertEqual((len(self.people()), self.log()[0]["actor"]), (3, "Maximilian"))
        self.assertEqual(self.cached("Maximilian"), [])
        self.assertEqual({file.relative_to(self.cache).parts[1]
                          for file in self.cached("Wilhelmina")}, {"0", "1"})
        self.use_machine("first")
        self.assertIn(self.start("erase --node Person Wilhelmina --yes").returncode, (0, 5))
        self.use_machine("reader")
        self.assertEqual(names(), {"Bob", "Carol"})
        self.assertEqual(self.cached("Wilhelmina"), [])


class PostgresTest(OnEveryBackEnd, StoredFilesCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres())

    def write(self, key, data):
        self.service.sql(
            f"UPDATE braid_chunks SET bytes = decode('{data.hex()}', 'hex') WHERE id = "
            "(SELECT id FROM braid_objects WHERE graph = :'g' AND key = :'k')", g=self.name, k=key)


if __name__ == "__main__":
    unittest.main()
