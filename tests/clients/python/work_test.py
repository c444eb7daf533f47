# SPDX-License-Identifier: Apache-2.0
"""The worker loop, in this process and through a server."""

import datetime as dt
import logging
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import braid
from python_case import TIMEOUT, LocalCase, Served, names, wait_until

logging.getLogger("braid").addHandler(logging.NullHandler())
CREATE = "CREATE (:Person {name: $n})"


class WorkTest(LocalCase):
    def show(self, item, member="state"):
        return self.graph.command("work show", id=item)[member]

    def test_each_outcome(self):
        def handle(item):
            seen.append(item.id)
            if item.id == "fatal":
                raise braid.PermanentFailure
            if item.id == "broken" or (item.id, item.attempt) == ("flaky", 1):
                raise ValueError("private")
            if item.id == "later" and seen.count("later") < 3:
                return item.defer()
            return item.finish(CREATE, {"n": item.payload}, result="done")

        seen, ids = [], ["fatal", "broken", "flaky", "later"]
        for name in ids:
            self.graph.submit("q", name, id=name, max_attempts=2, backoff=0.001)
        self.assertEqual(self.graph.work("q", handle, drain=True), braid.WorkReport(2, 2, 4))
        self.assertEqual(list(map(self.show, ids)),
                         ["failed", "dead_letter", "succeeded", "succeeded"])
        self.assertEqual(self.show("flaky", "result"), "done")
        self.assertEqual(names(self.graph), ["Ada", "Bob", "flaky", "later"])

    def test_finish_returns_the_rows_of_its_mutation(self):
        def handle(item):
            receipt = item.finish("CREATE (p:Person {name: $n}) RETURN p.name", {"n": item.payload})
            returned.append(receipt.rows.scalar())

        returned = []
        for name, on_branch in ("Cy", False), ("Di", True):
            self.graph.submit("q", name)
            self.graph.work("q", handle, drain=True, on_branch=on_branch)
        self.assertEqual(returned, ["Cy", "Di"])

    def test_threads_merge_only_successful_attempts(self):
        def handle(item):
            item.graph.mutate(CREATE, {"n": f"{item.payload}.{item.attempt}"})
            assert item.attempt == 2
            if item.payload == "0":
                item.finish(CREATE, {"n": "Cy"})

        for number in range(6):
            self.graph.submit("q", str(number), backoff=0.001)
        with ThreadPoolExecutor() as pool:
            runs = [pool.submit(self.graph.work, "q", handle, drain=True, on_branch=True)
                    for _ in range(3)]
        self.assertEqual(sum(run.result().succeeded for run in runs), 6)
        self.assertEqual(names(self.graph), [*(f"{n}.2" for n in range(6)), "Ada", "Bob", "Cy"])
        self.assertEqual(len(self.graph.branches()), 1)

    def test_a_handler_outlasts_its_first_lease(self):
        def handle(item):
            end = dt.datetime.fromisoformat(self.show(item.id, "lease_until"))
            wait_until(lambda: dt.datetime.now(dt.UTC) > end)

        self.graph.submit("q", "p", max_attempts=20, backoff=0.001)
        self.assertEqual(self.graph.work("q", handle, drain=True, lease=1).succeeded, 1)

    def test_a_lost_lease_publishes_nothing(self):
        def handle(item):
            self.graph.command("work finish", id=item.id, epoch=item.epoch, outcome="cancelled")
            wait_until(lambda: item.lease_lost)
            refused.append(self.fails(braid.StaleFenceError, item.finish, CREATE, {"n": "No"}))

        refused = []
        self.graph.submit("q", "p", max_attempts=20, backoff=0.001)
        self.graph.work("q", handle, drain=True, lease=1)
        self.assertEqual((len(refused), names(self.graph)), (1, ["Ada", "Bob"]))

    def test_stop_and_interrupt(self):
        def interrupt(_):
            raise KeyboardInterrupt

        first, second = (self.graph.submit("q", "p", max_attempts=1) for _ in "12")
        stop = threading.Event()
        self.graph.work("q", lambda _: stop.set(), stop=stop)
        self.fails(KeyboardInterrupt, self.graph.work, "q", interrupt)
        self.assertEqual((self.show(first), self.show(second)), ("succeeded", "ready"))


class ServedWorkTest(Served, WorkTest):
    def test_a_worker_waits_while_its_server_restarts(self):
        self.graph.submit("q", "p")
        stop = threading.Event()
        with ThreadPoolExecutor() as pool, self.assertLogs("braid") as logs:
            try:
                run = pool.submit(self.graph.work, "q", lambda _: self.server.kill(), drain=True,
                                  stop=stop, lease=TIMEOUT)
                wait_until(lambda: logs.records)
                self.serve(self.path, "--listen", self.server.address)
                self.assertEqual(run.result(TIMEOUT).succeeded, 1)
            finally:
                stop.set()


if __name__ == "__main__":
    unittest.main()
