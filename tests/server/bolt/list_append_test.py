# SPDX-License-Identifier: Apache-2.0
"""Transactions read lists and append to them, beside slow, killed and deadlocking clients.

Each appended value is unique, so the final lists give the order of all writes. That order and
the lists that the clients have read give the dependencies between the transactions. The history
is serializable exactly if those have no cycle.
"""

import collections
import concurrent.futures
import contextlib
import graphlib
import itertools
import os
import pathlib
import random
import sys
import time
import unittest

from driver_case import DriverCase, neo4j, rows, scalar
from raw_client import Client, Failure

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from services import Postgres
from tiers import sized

SEED = int(os.environ.get("BRAID_SEED", "1"))
TRANSACTIONS = int(os.environ.get("BRAID_APPEND_TRANSACTIONS", sized("20", "100")))
KEYS = 5
# The driver's own limit is about six attempts, with pauses that let the others finish.
ATTEMPTS_MAX = 10
READ = "MATCH (l:List {k: $k}) RETURN l.items"
APPEND = "MERGE (l:List {k: $k}) SET l.items = coalesce(l.items, []) + $item"


def find_anomaly(attempts, committed, final):
    """`attempts` maps a name to its steps: ("read", key, list) or ("append", key, item)."""
    writer = {item: name for name, steps in attempts.items()
              for kind, _, item in steps if kind == "append"}
    stored = [item for items in final.values() for item in items]
    if sorted(stored) != sorted(item for item, name in writer.items() if name in committed):
        return "an append is lost or doubled, or is that of an aborted transaction"
    before = collections.defaultdict(set)
    for items in final.values():
        for earlier, later in itertools.pairwise(items):
            before[writer[later]].add(writer[earlier])
    for name in committed:
        for kind, key, seen in attempts[name]:
            if kind != "read":
                continue
            items = final.get(key, [])
            if seen != items[:len(seen)]:
                return f"{name} has read {seen}, which is no prefix of {items}"
            if seen:
                before[name].add(writer[seen[-1]])
            if len(seen) < len(items):
                before[writer[items[len(seen)]]].add(name)
    try:
        graphlib.TopologicalSorter({n: others - {n} for n, others in before.items()}).prepare()
    except graphlib.CycleError as cycle:
        return f"a cycle: {cycle.args[1]}"
    return None


class Checker(unittest.TestCase):
    def test_it_finds_write_skew_a_lost_append_and_a_dirty_read(self):
        skew = {"a": [("read", 1, []), ("append", 2, "x")],
                "b": [("read", 2, []), ("append", 1, "y")]}
        self.assertIn("cycle", find_anomaly(skew, {"a", "b"}, {1: ["y"], 2: ["x"]}))
        self.assertIn("lost", find_anomaly(skew, {"a", "b"}, {2: ["x"]}))
        self.assertIsNone(find_anomaly(skew, {"a"}, {2: ["x"]}))
        skew["b"][0] = ("read", 2, ["x"])
        self.assertIn("prefix", find_anomaly(skew, {"b"}, {1: ["y"]}))


class ListAppendCase(DriverCase):
    def setUp(self):
        super().setUp()
        self.attempts, self.committed, self.in_doubt = {}, set(), set()
        self.most_attempts = 0

    def transact(self, session, name, plan, pause):
        """`plan` has a kind and a key for each step."""
        names = []

        def attempt(transaction):
            names.append(f"{name}.{len(names)}")
            steps = self.attempts[names[-1]] = []
            for number, (kind, key) in enumerate(plan):
                if kind != "read":
                    steps.append(("append", key, f"{names[-1]}.{number}"))
                text = {"read": READ, "append": APPEND, "both": APPEND + " RETURN l.items"}[kind]
                found = rows(transaction, text, k=key, item=f"{names[-1]}.{number}")
                if kind != "append":
                    steps.append(("read", key, found[0][0] if found else []))
                time.sleep(pause)
        try:
            session.execute_write(attempt)
            self.committed.add(names[-1])
        except neo4j.exceptions.IncompleteCommit:
            self.in_doubt.add(names[-1])
        self.most_attempts = max(self.most_attempts, len(names))

    def client(self, driver, number):
        chance = random.Random(SEED * 100 + number)
        with driver.session(database="shop") as session:
            for count in range(TRANSACTIONS // 5 if number < 2 else TRANSACTIONS):
                plan = [(chance.choice(["read", "append", "both"]), chance.randrange(KEYS))
                        for _ in range(chance.randint(1, 3))]
                pause = 0
                if number < 2:  # slow, and once for over a second
                    pause = 1.2 / len(plan) if count == 1 else chance.uniform(0.02, 0.1)
                elif number < 4:  # the same two lists in opposite orders
                    plan, pause = [("both", number % 2), ("both", 1 - number % 2)], 0.005
                self.transact(session, f"{number}.{count}", plan, pause)

    def vanish(self, server, chance, name):
        """Appends, and closes its connection without a commit."""
        key = chance.randrange(KEYS)
        self.attempts[name] = [("append", key, name)]
        with contextlib.suppress(OSError, Failure), contextlib.closing(Client(server.bolt)) as own:
            own.log_on().begin(db="shop")
            own.run(APPEND, {"k": key, "item": name})
            time.sleep(chance.uniform(0, 0.05))

    def run_history(self, driver, writer, midway=lambda: None):
        chance = random.Random(SEED)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            clients = [pool.submit(self.client, driver, number) for number in range(8)]
            for number in itertools.count():
                if midway and len(self.committed) > 2 * TRANSACTIONS:
                    midway = midway()
                self.vanish(writer(), chance, f"killed.{number}")
                if not concurrent.futures.wait(clients, 0.1).not_done:
                    break
            for each in clients:
                each.result()
        self.assertIsNone(midway)
        with driver.session(database="shop") as session:
            found = session.execute_write(rows, "MATCH (l:List) RETURN l.k, l.items")
            self.assertEqual(session.execute_write(scalar, "MATCH (l) RETURN count(l)"), KEYS)
        final = dict(found)
        stored = {item.rpartition(".")[0] for items in final.values() for item in items}
        self.assertIsNone(
            find_anomaly(self.attempts, self.committed | (self.in_doubt & stored), final), SEED)
        self.assertEqual(len(self.committed) + len(self.in_doubt),
                         6 * TRANSACTIONS + 2 * (TRANSACTIONS // 5))
        self.assertLessEqual(self.most_attempts, ATTEMPTS_MAX, SEED)
        print(f"{len(self.attempts)} attempts for {len(self.committed)} commits; "
              f"at most {self.most_attempts} for one")


class OneServer(ListAppendCase):
    def test_schemaless(self):
        self.serve_shop()
        self.run_history(self.driver, lambda: self.server)

    def test_typed_across_a_flush(self):
        self.serve_shop(schema="node List { k: I64 @key  items: [String]? }")

        def flush():
            self.braid("optimize")
        self.run_history(self.driver, lambda: self.server, flush)


class Failover(ListAppendCase):
    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(Postgres())

    def writer(self):
        return self.wait_until(lambda: [
            server for server in self.servers if server.process.poll() is None
            and server.request("GET", "/readyz").json().get("role") == "writer"])[0]

    def test_the_writer_is_killed(self):
        self.environment |= self.postgres.env
        self.graph = self.postgres.url(self.folder.name)
        self.braid("init --schemaless")
        self.servers = []
        for index in range(2):
            self.environment["BRAID_CACHE_DIR"] = str(self.folder / f"cache{index}")
            self.servers.append(self.serve(graphs=[f"shop={self.graph}"]))

        def kill():
            self.writer().kill()
        self.run_history(self.new_driver("neo4j", self.writer()), self.writer, kill)


if __name__ == "__main__":
    unittest.main()
