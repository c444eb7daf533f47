# SPDX-License-Identifier: Apache-2.0
"""Kills servers while their merge queue works: one on a directory, and two on PostgreSQL."""

import concurrent.futures
import http.client
import json
import os
import pathlib
import random
import sys
import time
import unittest

from server_case import ServerCase, attempts

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "storage/remote"))
from services import Postgres

SEED = int(os.environ.get("BRAID_SEED", "1"))
TASKS = 60
SETUP = ("CREATE CONSTRAINT FOR (c:Counter) REQUIRE c.n MERGES BY SUM",
         "CREATE CONSTRAINT FOR (c:Counter) REQUIRE c.log MERGES BY EDITS",
         "CREATE (:Counter {n: 0, log: []}), (:Fixed {value: 0})")


class KillsCase(ServerCase):
    def send(self, path, body, key=None):
        """Repeats the request until a server answers it."""
        for _ in attempts():
            try:
                response = self.server.request("POST", f"/graphs/shop/{path}", body,
                                               {"Idempotency-Key": key} if key else None)
                if response.status < 500:
                    self.assertLess(response.status, 300, response.body)
                    return json.loads(response.body)
            except (OSError, http.client.HTTPException):
                pass
            time.sleep(0.02)
        return None

    def propose(self, task):
        """Each fifth task is a correction, which must not merge."""
        change = ("MATCH (f:Fixed) SET f.value = 1" if task % 5 == 0 else
                  f"MATCH (c:Counter) SET c.n = c.n + 1, c.log = c.log + {task} CREATE (:Task)")
        self.send("commands/branch/create", {"name": f"t{task}"}, f"branch {task}")
        self.send("mutate", {"query": change, "branch": f"t{task}"}, f"write {task}")
        self.send("commands/request/open", {"source": f"t{task}", "title": "t"}, f"open {task}")

    def run_with_kills(self, restart):
        chance = random.Random(SEED)
        for statement in SETUP:
            self.send("mutate", {"query": statement})
        self.send("commands/branch/protect", {"name": "main"})
        for task in range(TASKS // 2):
            self.propose(task)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            running = [pool.submit(self.send, "commands/branch/protect",
                                   {"name": "main", "merge_if": ["additions"]}, "protect")]
            running += [pool.submit(self.propose, task) for task in range(TASKS // 2, TASKS)]
            for _ in range(4):
                time.sleep(chance.uniform(0.01, 0.06))
                restart()
            for each in running:
                each.result()
        self.wait_until(lambda: [row["queue"] for row in self.send(
            "commands/request/list", {})["rows"]] == ["referred"] * (TASKS // 5))
        [row] = self.send("query", {"query": "MATCH (c:Counter), (f:Fixed) RETURN c.n AS n, c.log "
                                    "AS log, f.value AS value, COUNT { (:Task) } AS tasks"})["rows"]
        merged = [task for task in range(TASKS) if task % 5]
        self.assertEqual((row["n"], row["tasks"], sorted(row["log"]), row["value"]),
                         (len(merged), len(merged), merged, 0))


class DirectoryTest(KillsCase):
    def test_each_request_merges_once(self):
        self.graph = self.folder / "shop"
        self.braid("init --schemaless")
        self.serve()
        self.run_with_kills(lambda: (self.server.kill(), self.serve()))
        self.server.stop()
        self.verify()


class SharedStorageTest(KillsCase):
    def test_each_request_merges_once_across_failovers(self):
        postgres = self.enterContext(Postgres())
        self.environment |= postgres.env
        self.graph = postgres.url(self.folder.name)
        self.braid("init --schemaless")
        servers = []

        def add_server():
            self.environment["BRAID_CACHE_DIR"] = str(self.folder / f"cache{len(servers)}")
            servers.append(self.serve(graphs=[f"shop={self.graph}"]))

        def fail_over():
            self.wait_until(lambda: [
                each for each in servers if each.process.poll() is None
                and each.request("GET", "/readyz").json().get("role") == "writer"])[0].kill()
            add_server()

        add_server()
        add_server()
        self.run_with_kills(fail_over)


if __name__ == "__main__":
    unittest.main()
