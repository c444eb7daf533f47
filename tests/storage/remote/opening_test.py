# SPDX-License-Identifier: Apache-2.0
"""A graph whose image is copied in parts: new machines, followers, damage, and kills."""

import hashlib
import itertools
import pathlib
import signal
import struct
import subprocess
import sys
import time
import unittest

from proxies import MeteredS3Handler, Proxy
from services import Minio, Postgres

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
from graph_case import node
from server_case import ServerCase
from tiers import extended

# With their long addresses, these make a packing due, and an image of more than 256 KiB.
PEOPLE = 2200


def mail(number):
    return hashlib.shake_128(str(number).encode()).hexdigest(256)


def people(first):
    return [node(f"p{number}", email=mail(number)) for number in range(first, first + PEOPLE)]


def claim(name, number):
    return f"CREATE (:Person {{name: '{name}', email: '{mail(number)}'}})"


class OpeningCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.environment |= self.service.env | {"BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.location = self.service.url("g")
        self.use_machine("first")

    @property
    def name(self):
        return f"g{self.folder.name}-{self.graph_count}"

    def use_machine(self, name):
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / name)

    def images(self):
        return sorted(key for key in self.service.keys(self.name) if key.endswith(".image"))

    def count(self):
        return self.json("query -e", "MATCH (p:Person) RETURN count(p) AS n")["rows"][0]["n"]

    def check_taken(self, *numbers):
        for number in numbers:
            self.refused("constraint_violation", "mutate -e", claim("other", number))


class OnEveryBackEnd:
    def test_a_new_machine_knows_every_unique_value_and_key(self):
        self.create(rows=[])
        self.braid("mutate --key once -e", claim("early", -1))
        self.load(people(0))
        self.assertEqual(len(self.images()), 1)
        self.use_machine("second")
        self.check_taken(-1, 7)
        self.use_machine("first")
        self.load(people(PEOPLE))  # replaces the image of which the second has only parts
        for machine in "second", "third":
            self.use_machine(machine)
            self.check_taken(1234, PEOPLE + 1234)
            self.assertTrue(self.json("mutate --key once -e", claim("early", -1))["replayed"])
        self.braid("mutate -e", claim("late", -2))
        self.assertEqual(self.count(), 2 * PEOPLE + 2)
        self.use_machine("second")
        self.verify()

    @extended
    def test_a_follower_keeps_its_store_across_a_packing_and_loses_expired_values(self):
        self.create(rows=people(0))
        writer = self.serve(graphs=[f"g={self.graph}"])
        self.use_machine("follower")
        follower = self.serve(graphs=[f"g={self.graph}"])

        def command(server, name, **fields):
            answer = server.request("POST", f"/graphs/g/commands/{name}", fields)
            self.assertEqual(answer.status, 200, answer.body)
            return answer.json()

        def names():
            query = "MATCH (p:Person) WHERE p.name < 'p' RETURN p.name AS name ORDER BY name"
            return [row["name"] for row in command(follower, "query", query=query)["rows"]]

        def holders(text):
            return [file for file in (self.folder / "follower").rglob("*")
                    if file.is_file() and text.encode() in file.read_bytes()]

        stores = list(self.folder.glob("follower/*/*/states/*"))
        command(writer, "mutate", query=claim("expiring-name", -1))
        self.assertEqual(names(), ["expiring-name"])
        before = self.images()
        command(writer, "mutate", query=(
            "UNWIND range(1, 520) AS n CALL (n) { MATCH (p:Person {name: 'p1'}) SET p.age = n } "
            "IN TRANSACTIONS OF 1 ROW"))
        command(writer, "optimize")
        self.assertNotEqual(self.images(), before)
        self.assertEqual(names(), ["expiring-name"])
        self.assertEqual(list(self.folder.glob("follower/*/*/states/*")), stores)
        self.assertTrue(holders("expiring-name"))
        command(writer, "mutate", query="MATCH (p:Person {name: 'expiring-name'}) DELETE p")
        command(writer, "mutate", query=claim("kept", -1))
        self.wait_until(
            lambda: not command(writer, "cleanup", keep=1, yes=True).get("kept_for_reader"))
        self.assertEqual(names(), ["kept"])
        self.assertEqual(holders("expiring-name"), [])
        writer.stop()
        self.wait_until(lambda: follower.request("POST", "/graphs/g/commands/mutate", {
            "query": claim("other", 99)}).status == 422)

    def test_a_server_without_queries_follows_the_log_without_a_lease(self):
        self.create(rows=[node("a")])
        self.environment["BRAID_LEASE_MS"] = "1000"
        writer = self.serve(graphs=[f"g={self.graph}"])
        self.use_machine("follower")
        self.serve(graphs=[f"g={self.graph}"])

        def leases():
            return [key for key in self.service.keys(self.name) if key.startswith("readers/")]

        self.wait_until(lambda: not leases())
        for number in range(10):  # it follows once in each lease period
            writer.request("POST", "/graphs/g/commands/mutate", {"query": claim(number, number)})
            time.sleep(0.25)
            self.assertEqual(leases(), [])
        self.assertEqual(self.count(), 11)

    @extended
    def test_repair_rebuilds_a_lost_image(self):
        self.create(rows=[node("a")])
        for turn in 0, 1:
            self.use_machine(f"writer-{turn}")
            self.load(people(turn * PEOPLE))
            self.service.remove(self.name, self.images()[-1])
            self.use_machine(f"other-{turn}")
            self.assertEqual(self.count(), 1 + (turn + 1) * PEOPLE)
            self.assertIn("braid repair", str(self.json("verify", status=6)["findings"]))
            self.braid("repair")
            self.use_machine(f"new-{turn}")
            self.check_taken(turn * PEOPLE + 5)
            self.verify()
            self.braid("cleanup --keep 1 --yes")  # the next packing has a base


class S3Test(OnEveryBackEnd, OpeningCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())

    @extended
    def test_a_replaced_image_stays_for_an_older_reader_but_not_after_an_erasure(self):
        self.create(rows=people(0))
        self.load(people(PEOPLE))
        position = self.json("mutate -e", claim("a", -1))["position"]
        [before] = self.images()
        lease = struct.pack("<Qq", position, int(time.time() * 1000) + 120_000)
        self.service.write(self.name, "readers/older", lease)
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(self.images()[:-1], [before])
        self.use_machine("new")
        self.start("erase --node Person p3 --yes")  # it reports data files that the reader keeps
        self.assertEqual(len(self.images()), 1)
        for machine, number in ("new", 4), ("first", PEOPLE + 4):
            self.use_machine(machine)
            self.check_taken(number)
            self.verify()
        self.braid("mutate -e", claim("heir", 3))

    @extended
    def test_a_kill_at_each_write_of_a_packing_loses_nothing(self):
        proxy = self.enterContext(Proxy(self.service, MeteredS3Handler))
        for number in itertools.count(1):
            self.use_machine("first")
            self.environment["BRAID_PACK_LOG"] = "0"
            self.create(rows=people(0))
            del self.environment["BRAID_PACK_LOG"]
            writes = itertools.count(1)
            with subprocess.Popen(self.command_line("mutate -e", claim("a", -1)),
                                  env=self.environment | proxy.env,
                                  stdout=subprocess.DEVNULL) as process:

                def kill(request, reply, writes=writes, number=number, process=process):
                    is_write = request.method != "GET" and not request.target.startswith("lease")
                    if is_write and next(writes) == number:
                        process.kill()
                    return reply

                proxy.alter = kill
            with self.subTest(number=number):
                self.use_machine(f"new-{number}")
                # The lease, a probe and the name of the actor may precede the commit.
                self.assertIn(self.count() - PEOPLE, (0, 1) if number <= 4 else (1,))
                self.verify()
                self.use_machine("first")
                self.check_taken(77)
                self.assertTrue(self.images())
                self.verify()
            if process.returncode != -signal.SIGKILL:
                break
        self.assertGreater(number, 8)


class PostgresTest(OnEveryBackEnd, OpeningCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres())

    @extended
    def test_repair_rebuilds_an_image_that_lacks_a_chunk(self):
        self.create(rows=[node("a")])
        self.load(people(0))
        self.service.sql(
            "DELETE FROM braid_chunks WHERE chunk = 0 AND id IN (SELECT id FROM braid_objects "
            "WHERE graph = :'g' AND key = :'k')", g=self.name, k=self.images()[-1])
        self.use_machine("other")
        self.assertEqual(self.count(), 1 + PEOPLE)
        self.assertIn("braid repair", str(self.json("verify", status=6)["findings"]))
        self.braid("repair")
        self.use_machine("new")
        self.check_taken(5)
        self.verify()


if __name__ == "__main__":
    unittest.main()
