# SPDX-License-Identifier: Apache-2.0
"""One machine packs and expires a shared log, while others follow it or have an old cache."""

import pathlib
import sys
import unittest

from services import Minio, Postgres

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
from graph_case import node
from server_case import ServerCase
from tiers import extended

COMMITS = 520  # enough for a packing
AGE = "MATCH (p:Person {name: 'a'}) RETURN p.age AS age"


class OnEveryBackEnd:
    def setUp(self):
        super().setUp()
        self.environment |= self.service.env | {"BRAID_STORAGE_TIMEOUT_MS": "60000",
                                                "BRAID_LEASE_MS": "600000"}
        self.location = self.service.url("g")
        self.use_machine("idle")
        self.first = self.create(rows=[node("a", age=0)], branches=["side"])

    def use_machine(self, name):
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / name)

    def serve_on(self, machine):
        self.use_machine(machine)
        return self.serve(graphs=[f"g={self.graph}"])

    def command(self, server, name, **fields):
        answer = server.request("POST", f"/graphs/g/commands/{name}", fields)
        self.assertEqual(answer.status, 200, answer.body)
        return answer.json()

    def age(self, server, **fields):
        return self.command(server, "query", query=AGE, **fields)["rows"][0]["age"]

    @extended
    def test_a_packing_loses_no_version_or_key_on_any_machine(self):
        writer, follower = self.serve_on("writer"), self.serve_on("follower")
        write = {"query": "CREATE (:Person {name: 'b'})", "idempotency_key": "once"}
        self.command(writer, "mutate", **write)
        for total in COMMITS, 2 * COMMITS:
            self.command(writer, "mutate", query=(
                f"UNWIND range(1, {COMMITS}) AS n CALL () {{ MATCH (p:Person {{name: 'a'}}) "
                "SET p.age = p.age + 1 } IN TRANSACTIONS OF 1 ROW"))
            self.command(writer, "optimize")
            self.wait_until(lambda total=total: self.age(follower) == total)
            self.assertEqual(self.age(follower, at="main~20"), total - 20)
        keys = self.service.keys(f"g{self.folder.name}-1")
        self.assertTrue([key for key in keys if ".base-" in key], keys)
        writer.stop()
        self.wait_until(lambda: follower.request(
            "POST", "/graphs/g/commands/mutate", write).status == 200)
        self.assertTrue(self.command(follower, "mutate", **write)["replayed"])
        follower.stop()
        for machine in "idle", "new":
            self.use_machine(machine)
            self.assertEqual(self.people(), {"a": {"age": 2 * COMMITS}, "b": {}})
            self.assertEqual(self.people(f"--at {self.first}"), {"a": {"age": 0}})
            self.put("side", node(machine))
            self.verify()

    @extended
    def test_every_machine_names_the_authors_of_an_expired_merge(self):
        aged = self.put("side", node("a", age=1))
        moved = self.put("side", node("a", age=1, city="Oslo"))
        self.merge("side --delete-branch")
        writer, follower = self.serve_on("writer"), self.serve_on("follower")
        self.command(writer, "cleanup", keep=1, yes=True)
        self.use_machine("new")
        self.refused("history_reclaimed", f"export --at {aged}")
        for answer in (self.command(follower, "blame", node=["Person", "a"]),
                       self.json("blame --node Person a")):
            self.assertEqual({row["property"]: row["commit"] for row in answer["rows"]},
                             {"name": self.first, "age": aged, "city": moved})


class S3Test(OnEveryBackEnd, ServerCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Minio())


class PostgresTest(OnEveryBackEnd, ServerCase):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Postgres())


if __name__ == "__main__":
    unittest.main()
