# SPDX-License-Identifier: Apache-2.0
"""Drivers stay with a server that works or waits, and leave one that hangs."""

import concurrent.futures
import os
import pathlib
import signal
import socket
import sys
import unittest

from driver_case import ENDLESS, DriverCase, in_threads, scalar
from raw_client import Client

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from services import Postgres
from tiers import extended

SHORT_TIMEOUT = ("--client-timeout", "2")
HINT = "connection.recv_timeout_seconds"


class Waiting(DriverCase):
    def test_a_long_statement_gets_empty_chunks(self):
        self.serve_shop(*SHORT_TIMEOUT)
        client = self.connect()
        self.assertEqual(client.hello["hints"], {HINT: 4})
        client.call("RUN", ENDLESS + "RETURN total", {}, {})
        client.send("PULL", {"n": -1})
        self.assertEqual(client.read(2), bytes(2))
        client.send("RESET")
        self.assertEqual([client.receive()[0] for _ in range(2)], ["FAILURE", "SUCCESS"])

    @extended
    def test_a_driver_waits_longer_than_its_timeout(self):
        self.serve_shop(*SHORT_TIMEOUT, "--query-timeout", "6")
        error = self.assert_fails("", scalar, self.session, ENDLESS + "RETURN total")
        self.assertIn("time limit", error.message)

    def test_large_reads_take_turns(self):
        self.serve_shop("--max-query-memory", "4M")

        def read(number):
            with self.driver.session(default_access_mode="READ") as session:
                runner = session.begin_transaction() if number % 2 else session
                return scalar(runner, "UNWIND range(1, 200) AS a UNWIND range(1, 200) AS b "
                              "WITH collect(a * b) AS all RETURN size(all) + $n", n=number)

        self.assertEqual(in_threads(8, read), list(range(40_000, 40_008)))

    def test_a_client_waits_while_the_graph_opens(self):
        self.create_shop()
        first = self.serve()
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = f"127.0.0.1:{probe.getsockname()[1]}"

        def dial():
            try:
                return Client(f"bolt://{address}")
            except ConnectionRefusedError:
                return None

        with concurrent.futures.ThreadPoolExecutor() as pool:
            second = pool.submit(self.serve, "--bolt", address, "--wait", "200")
            client = self.wait_until(dial)
            self.addCleanup(client.close)
            rows = pool.submit(lambda: client.log_on().run("RETURN 7").rows)
            first.stop()
            self.assertEqual(rows.result(), [[7]])
            second.result()


class HungWriter(DriverCase):
    @extended
    def test_a_driver_moves_to_the_new_writer(self):
        storage = self.enterContext(Postgres())
        self.environment |= storage.env | {"BRAID_LEASE_MS": "2000",
                                           "BRAID_CACHE_DIR": str(self.folder / "cache")}
        self.graph = storage.url("shop")
        self.braid("init --schemaless")
        writer, reader = self.serve(*SHORT_TIMEOUT), self.serve(*SHORT_TIMEOUT)
        self.driver = self.new_driver("neo4j", writer)
        self.driver.execute_query("CREATE (:P {k: 1})", database_="shop")
        writer.process.send_signal(signal.SIGSTOP)
        try:
            # The signal does not stop all threads at once.
            os.waitid(os.P_PID, writer.process.pid, os.WSTOPPED | os.WNOWAIT)
            self.driver.execute_query("CREATE (:P {k: 2})", database_="shop")
            table = self.connect(reader).call("ROUTE", {}, [], {"db": "shop"})["rt"]["servers"]
            self.assertEqual([role["addresses"] for role in table],
                             [[reader.bolt.partition("://")[2]]] * 3)
        finally:
            writer.process.send_signal(signal.SIGCONT)
        found = self.driver.execute_query("MATCH (p:P) RETURN p.k ORDER BY p.k", database_="shop")
        self.assertEqual([record[0] for record in found.records], [1, 2])


if __name__ == "__main__":
    unittest.main()
