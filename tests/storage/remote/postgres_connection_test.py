# SPDX-License-Identifier: Apache-2.0
"""How commands reach PostgreSQL: host lists, TLS, poolers and silent connections."""

import configparser
import pathlib
import socket
import subprocess
import sys
import unittest

from proxies import Proxy, TcpHandler
from services import PgBouncer, Postgres, free_port

SOURCE = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(SOURCE / "tests/clients/cli"))
from graph_case import GraphCase  # noqa: E402


class ConnectionCase(GraphCase):
    @classmethod
    def setUpClass(cls):
        cls.postgres = cls.enterClassContext(Postgres())

    def setUp(self):
        super().setUp()
        self.environment |= self.postgres.env | {"BRAID_CACHE_DIR": str(self.folder / "cache"),
                                                 "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.name = self.folder.name
        self.graph = self.postgres.url(self.name)
        self.braid("init --schemaless")

    def write(self):
        return self.json("mutate --lang cypher -e", "CREATE (:Item)")


class HostLists(ConnectionCase):
    def test_silent_and_closed_hosts_are_passed_wherever_the_list_is(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        ports = [silent, free_port(), self.postgres.port]
        hosts, port_list = ",".join(["127.0.0.1"] * 3), ",".join(map(str, ports))
        services = self.folder / "services"
        services.write_text(f"[s]\nhost={hosts}\nport={port_list}\napplication_name=a'b\\c\n")
        base = dict(self.environment)
        for authority, settings in [
                (",".join(f"127.0.0.1:{port}" for port in ports), {}),
                ("", {"PGHOST": hosts, "PGPORT": port_list}),
                ("", {"PGHOSTADDR": hosts, "PGPORT": port_list}),
                ("", {"PGSERVICE": "s", "PGSERVICEFILE": str(services)})]:
            self.environment = base | settings
            self.graph = f"postgresql://{authority}/postgres?graph={self.name}"
            self.assertEqual(self.branches(), ["main"], settings)

    def test_lists_of_different_lengths_are_refused(self):
        self.environment |= {"PGHOST": "127.0.0.1,127.0.0.1", "PGPORT": "1,2,3",
                             "BRAID_STORAGE_TIMEOUT_MS": "100"}
        self.graph = f"postgresql:///postgres?graph={self.name}"
        self.assertIn("3 port numbers", self.start("log").stderr.decode())

    def test_silent_connection_is_replaced(self):
        proxy = self.enterContext(Proxy(self.postgres, TcpHandler))
        self.graph = self.graph.replace(f":{self.postgres.port}/", f":{proxy.port}/")
        self.environment["BRAID_STORAGE_TIMEOUT_MS"] = "3600000"
        proxy.inject(b"BRAIDLOG", "silence")
        self.write()
        self.assertEqual((proxy.faults, len(self.commits())), ([], 1))


class Poolers(ConnectionCase):
    def test_transaction_and_statement_mode_are_refused(self):
        for settings in [{"pool_mode": "transaction"}, {"pool_mode": "statement"},
                         {"pool_mode": "transaction", "default_pool_size": 1},
                         {"pool_mode": "transaction", "server_round_robin": 1, "min_pool_size": 5}]:
            with PgBouncer(self.postgres, **settings) as pooler:
                self.graph = pooler.url(self.name)
                for command in ["log", "init --schemaless --if-not-exists"]:
                    error = self.refused("unsupported", command)
                    self.assertIn("pool_mode = session", error["details"]["remedy"])

    def test_session_mode_works(self):
        with PgBouncer(self.postgres, pool_mode="session") as pooler:
            self.graph = pooler.url(self.name)
            receipts = [self.write()["commit"] for _ in range(2)]
            self.assertEqual(self.commits(), receipts[::-1])


class Tls(ConnectionCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        data = cls.postgres.data
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=t",
                        "-keyout", "server.key", "-out", "server.crt"],
                       cwd=data, check=True, capture_output=True, **cls.postgres.account)
        (data / "pg_hba.conf").write_text(
            "hostssl all plain samenet reject\nhost all all samenet trust\n")
        cls.postgres.settings["ssl"] = "on"
        cls.postgres.restart()
        cls.postgres.sql("CREATE USER plain SUPERUSER")

    def check_no_fallback(self, code):
        url = self.graph
        for self.graph in [url, f"{url}&sslmode=prefer",
                           url.replace("@", f"@127.0.0.1:{free_port()},")]:
            self.assertIn("sslmode=disable", self.refused(code, "log")["details"]["remedy"])
        self.graph = f"{url}&sslmode=disable"
        self.assertEqual(self.branches(), ["main"])

    def test_unusable_client_certificate_does_not_turn_tls_off(self):
        (self.folder / "bad.crt").write_text("not a certificate")
        self.environment["PGSSLCERT"] = str(self.folder / "bad.crt")
        self.check_no_fallback("bad_request")

    def test_refusal_over_tls_is_not_repeated_in_plain_text(self):
        self.graph += "&user=plain"
        self.check_no_fallback("permission")

    def test_home_of_the_systemd_unit_is_its_state_directory(self):
        text = (SOURCE / "deploy/braid.service").read_text()
        unit = configparser.ConfigParser(strict=False, interpolation=None)
        unit.read_string(text)
        self.assertIn(f"\nEnvironment=HOME=/var/lib/{unit['Service']['StateDirectory']}\n", text)


if __name__ == "__main__":
    unittest.main()
