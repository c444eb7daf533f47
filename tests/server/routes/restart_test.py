# SPDX-License-Identifier: Apache-2.0
"""Clients write with retries while the server is killed: each write is stored exactly once.

BRAID_KILL_CLIENTS=64 BRAID_KILL_RESTARTS=20 gives the full size.
"""

import concurrent.futures
import http.client
import itertools
import os
import threading
import time
import unittest

from server_case import TIMEOUT, ServerCase

CLIENTS = int(os.environ.get("BRAID_KILL_CLIENTS", "16"))
RESTARTS = int(os.environ.get("BRAID_KILL_RESTARTS", "3"))


class Restart(ServerCase):
    def write(self, label):
        """Retries until the write is acknowledged, and returns its commit."""
        body = {"lang": "cypher", "query": "CREATE (:Event {label: $l})", "params": {"l": label}}
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline and self.is_up.wait(TIMEOUT):
            try:
                response = self.request("POST", "mutate", body, {"Idempotency-Key": label})
            except (OSError, http.client.HTTPException):
                self.interrupted.append(label)
            else:
                if response.status == 200:
                    return response.json()["commit"]["graph_commit_id"]
                self.assertIn(response.status, (429, 503), response.body)
            time.sleep(0.02)
        raise AssertionError(f"{label} was never acknowledged")

    def test_every_acknowledged_write_is_stored_once(self):
        # Without a key, a write that was applied twice would leave two rows.
        self.create("node Event { label: String }", rows=[])
        self.is_up, self.interrupted = threading.Event(), []
        done, commits = threading.Event(), {}

        def run_client(client):
            for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
                commits[f"{client}-{number}"] = self.write(f"{client}-{number}")

        self.serve()
        self.is_up.set()
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(run_client, client) for client in range(CLIENTS)]
            try:
                for _ in range(RESTARTS):
                    goal = len(commits) + 2 * CLIENTS
                    self.wait_until(lambda goal=goal: len(commits) >= goal
                                    or any(client.done() for client in clients))
                    self.is_up.clear()
                    self.server.kill()
                    self.serve()
                    self.is_up.set()
            finally:
                done.set()
        for client in clients:
            client.result()
        for label in list(commits)[:CLIENTS]:
            self.assertEqual(self.write(label), commits[label])
        self.server.stop()
        self.assertCountEqual([row["data"]["label"] for row in self.export()], commits.keys())
        self.assertEqual(len(set(commits.values())), len(commits))
        self.verify()
        print(f"{len(commits)} writes, {len(self.interrupted)} interrupted attempts")


if __name__ == "__main__":
    unittest.main()
