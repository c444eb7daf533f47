# SPDX-License-Identifier: Apache-2.0
"""Kills servers under Bolt writers: one on a directory, and several on PostgreSQL."""

import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import sys
import threading
import unittest

from driver_case import DriverCase, neo4j, rows, scalar

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from services import Postgres
from tiers import sized

CLIENTS = int(os.environ.get("BRAID_KILL_CLIENTS", "6"))
RESTARTS = int(os.environ.get("BRAID_KILL_RESTARTS", sized("2", "5")))


def place_order(transaction, client, number):
    for text in ("CREATE (:Order {client: $client, number: $number})",
                 "MATCH (o:Order {number: $number}) UNWIND [1, 2, 3] AS part "
                 "CREATE (o)-[:HAS]->(:Line {part: part})",
                 "MERGE (a:Account {name: $client}) SET a.orders = coalesce(a.orders, 0) + 1"):
        rows(transaction, text, client=client, number=number)


class OrdersCase(DriverCase):
    def setUp(self):
        super().setUp()
        self.numbers = itertools.count()
        self.acknowledged = set()
        self.in_doubt = set()

    @contextlib.contextmanager
    def writers(self, driver, write):
        """Each thread calls write(session, client, number) until it returns False."""
        stopped = threading.Event()

        def work(client):
            with driver.session(database="shop") as session:
                while not stopped.is_set():
                    number = next(self.numbers)
                    try:
                        if not write(session, client, number):
                            return
                    except neo4j.exceptions.IncompleteCommit:
                        self.in_doubt.add(number)

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            self.running = [pool.submit(work, client) for client in range(CLIENTS)]
            try:
                yield
            finally:
                stopped.set()
                for writer in self.running:
                    writer.result()

    def await_commits(self):
        goal = len(self.acknowledged) + 30
        self.wait_until(lambda: len(self.acknowledged) >= goal
                        or any(writer.done() for writer in self.running))
        self.assertGreaterEqual(len(self.acknowledged), goal)

    def check_orders(self, transaction):
        orders = rows(transaction, "MATCH (o:Order) RETURN o.number, [(o)-->(l) | l.part]")
        stored = {number for number, _ in orders}
        self.assertEqual(len(stored), len(orders), "a transaction was applied twice")
        self.assertEqual(stored - self.in_doubt, self.acknowledged)
        self.assertEqual([order for order in orders if sorted(order[1]) != [1, 2, 3]], [])
        self.assertEqual(scalar(transaction, "MATCH (l:Line) RETURN count(l)"), 3 * len(orders))
        self.assertCountEqual(rows(transaction, "MATCH (a:Account) RETURN a.name, a.orders"),
                              rows(transaction, "MATCH (o:Order) RETURN o.client, count(o)"))


class RestartTest(OrdersCase):
    def write(self, session, client, number):
        try:
            with session.begin_transaction() as transaction:
                place_order(transaction, client, number)
            self.acknowledged.add(number)
        except neo4j.exceptions.TransientError:
            pass
        except neo4j.exceptions.IncompleteCommit:
            raise
        except (neo4j.exceptions.ServiceUnavailable, neo4j.exceptions.SessionExpired):
            return False
        return True

    def test_acknowledged_transactions_survive_and_none_is_partial(self):
        self.serve_shop()
        for _ in range(RESTARTS):
            with self.writers(self.driver, self.write):
                self.await_commits()
                self.server.kill()
            self.serve()
            self.driver = self.new_driver()
            self.new_session().execute_read(self.check_orders)
        self.server.stop()
        self.verify()


class FailoverTest(OrdersCase):
    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        self.environment |= self.postgres.env
        self.graph = self.postgres.url(self.folder.name)
        self.braid("init --schemaless")
        self.servers = []
        for index in range(3):
            self.environment["BRAID_CACHE_DIR"] = str(self.folder / f"cache{index}")
            self.servers.append(self.serve(graphs=[f"shop={self.graph}"]))

    def writer(self):
        return self.wait_until(lambda: [
            server for server in self.servers if server.process.poll() is None
            and server.request("GET", "/readyz").json().get("role") == "writer"])[0]

    def server_of(self, summary):
        [found] = [server for server in self.servers
                   if server.bolt.endswith(f":{summary.server.address.port}")]
        return found

    def test_routing_and_bookmarks(self):
        writer = self.writer()
        readers = [server for server in self.servers if server is not writer]
        routed = self.new_driver("neo4j", readers[0])
        session = self.new_session(driver=routed)
        direct = [self.new_driver(server=reader) for reader in readers]
        for count in range(1, 11):
            self.assertIs(self.server_of(session.run("CREATE ()").consume()), writer)
            self.assertTrue(session.last_bookmarks())
            for driver in (routed, *direct):
                with driver.session(bookmarks=session.last_bookmarks()) as other:
                    self.assertEqual(other.execute_read(scalar, "MATCH (n) RETURN count(n)"), count)
        self.wait_until(lambda: self.server_of(
            routed.execute_query("RETURN 1", routing_="r").summary) in readers)
        with self.assertRaises(neo4j.exceptions.WriteServiceUnavailable) as caught:
            rows(self.new_session(driver=direct[0]), "CREATE ()")
        self.assertIsInstance(caught.exception.__context__, neo4j.exceptions.NotALeader)

    def write(self, session, client, number):
        session.execute_write(place_order, client, number)
        self.acknowledged.add(number)
        return True

    def test_a_driver_follows_the_writer_through_a_crash_and_a_shutdown(self):
        # The driver has to learn of the other servers from the one that is killed first. The
        # sessions name the database, because the driver asks only that server for the default.
        driver = self.new_driver("neo4j", self.writer())
        with self.writers(driver, self.write):
            self.await_commits()
            self.writer().kill()
            self.await_commits()
            self.writer().stop()
            self.await_commits()
        self.new_session("shop", driver).execute_read(self.check_orders)

    def test_transactions_that_ran_again_are_serial_across_a_failover(self):
        driver = self.new_driver("neo4j", self.writer())
        first = self.new_session("shop", driver)
        rows(first, "CREATE FULLTEXT INDEX t FOR (c:C) ON EACH [c.text]")
        rows(first, "CREATE (:C {n: 0, text: 'even', log: []})")
        seen = {}

        def step(transaction, number):
            seen[number] = scalar(transaction, "CALL db.index.fulltext.queryNodes('t', 'odd') "
                                               "YIELD node RETURN count(*)")
            rows(transaction, "MATCH (c:C) WITH c, (c.n * 3 + $odd + $i) % 1009 AS n SET c.n = n, "
                 "c.text = ['even', 'odd'][n % 2], c.log = c.log + $i", odd=seen[number], i=number)

        def write(session, _client, number):
            session.execute_write(step, number)
            self.acknowledged.add(number)
            return True

        with self.writers(driver, write):
            self.await_commits()
            self.writer().kill()
            self.await_commits()
        [(last, log)] = first.execute_write(rows, "MATCH (c:C) RETURN c.n, c.log")
        self.assertCountEqual([one for one in log if one not in self.in_doubt], self.acknowledged)
        value = 0
        for number in log:
            self.assertEqual(seen[number], value % 2)
            value = (value * 3 + value % 2 + number) % 1009
        self.assertEqual(last, value)


if __name__ == "__main__":
    unittest.main()
