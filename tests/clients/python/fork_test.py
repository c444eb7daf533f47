# SPDX-License-Identifier: Apache-2.0
"""Forked children open graphs. BRAID_FORKS sets the number of forks beside busy threads."""

import os
import subprocess
import sys
import textwrap
import unittest
from unittest import mock

import braid
from python_case import ENDLESS, TIMEOUT, FolderCase
from tiers import extended, sized

import services  # isort: skip

FORKS = int(os.environ.get("BRAID_FORKS", sized("4", "8")))
PRELUDE = f'''
import braid, contextlib, multiprocessing, os, signal, sys, threading
forking = multiprocessing.get_context("fork")
ENDLESS, FORKS = {ENDLESS!r}, {FORKS}

def add(path):
    with braid.connect(path) as graph:
        return graph.execute("CREATE (n) RETURN n")

def start(work):
    """The child ends as a script does, with its exit handlers."""
    if child := os.fork():
        return child
    signal.alarm({int(TIMEOUT)})
    kept = work()
    sys.exit()

def finish(*children):
    assert [os.waitpid(child, 0)[1] for child in children] == [0] * len(children)
'''


class ForkTest(FolderCase):
    def check(self, script, **nodes):
        done = subprocess.run([sys.executable, "-W", "ignore::DeprecationWarning", "-c",
                               PRELUDE + textwrap.dedent(script)], cwd=self.folder, text=True,
                              capture_output=True, timeout=TIMEOUT + 5 * FORKS, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stderr)
        for name, count in nodes.items():
            with braid.open(self.folder / name, wait=0) as graph:
                self.assertEqual(len(graph.query("MATCH (n) RETURN n")), count)
                self.assertEqual(graph.command("verify")["status"], "ok")

    def test_a_pool_writes_open_closed_and_new_graphs(self):
        self.check("""
            add("closed")
            graph = braid.connect("held")
            with forking.Pool(3, maxtasksperchild=1) as pool:
                results = pool.map(add, ["held", "closed", "new", ":memory:"] * 3, 1)
            assert [rows.receipt.nodes_inserted for rows in results] == [1] * 12
            graph.execute("CREATE ()")
        """, held=4, closed=4, new=3)

    def test_processes_race_to_create_a_graph_and_keep_it_open(self):
        self.check("""
            barrier = forking.Barrier(4)
            def race():
                barrier.wait()
                graph = braid.connect("g")
                graph.execute("CREATE ()")
                barrier.wait()
                os._exit(0)
            finish(*[start(race) for _ in range(4)])
        """, g=4)

    def check_takeover(self, location):
        self.check(f"""
            location = {location!r}
            graph, closed = braid.connect(location), forking.Event()
            def take_over():
                closed.wait()
                with braid.connect(location) as own:
                    with own.transaction() as tx:
                        tx.execute("CREATE ()")
                    own.command("optimize")
                    own.command("cleanup", keep=1, yes=True)
                finish(start(lambda: add(location)))
            child = start(take_over)
            finish(start(lambda: braid.connect(location, read_only=True)))
            graph.execute("CREATE ()")
            graph.close()
            closed.set()
            finish(child)
            assert len(braid.connect(location).execute("MATCH (n) RETURN n")) == 3
        """)

    def test_a_child_and_a_grandchild_take_over_from_the_parent(self):
        self.check_takeover("g")

    @extended
    def test_shared_storage(self):
        for kind in (services.Minio, services.Postgres):
            with (self.subTest(kind.__name__), kind() as service,
                  mock.patch.dict(os.environ, service.env, BRAID_CACHE_DIR=str(self.folder))):
                self.check_takeover(service.url("g"))
                self.check(f"""
                    location = {service.url("raced")!r}
                    finish(*[start(lambda: add(location)) for _ in range(2)])
                    assert len(braid.connect(location).execute("MATCH (n) RETURN n")) == 2
                """)

    def test_a_child_has_its_own_sql_worker_and_leaves_the_parents_lock(self):
        self.check("""
            graph = braid.connect("g")
            assert graph.execute("SELECT 1").scalar() == 1
            tx = graph.transaction()
            tx.execute("CREATE ()")
            def read():
                graph.close()
                own = braid.connect("g", read_only=True)
                assert own.execute("SELECT 2").scalar() == 2
                with contextlib.suppress(braid.LockedError):
                    braid.connect("g", wait=0)
                    sys.exit("two writers")
                return own
            for work in (read, read, lambda: add("g")):
                finish(start(work))
            tx.commit()
            assert graph.execute("SELECT 3").scalar() == 3
        """, g=2)

    def test_forks_beside_busy_threads(self):
        self.check("""
            def repeat(call, argument):
                with contextlib.suppress(braid.ClosedError, braid.CancelledError):
                    while not stop.is_set():
                        call(argument)
            graph, stop = braid.connect("busy"), threading.Event()
            threads = [threading.Thread(target=repeat, args=call) for call in
                       [(graph.execute, "CREATE ()"), (add, "reopened"), (graph.execute, ENDLESS)]]
            threads[0].start()
            threads[1].start()
            for number in range(FORKS):
                if number == FORKS * 3 // 4:
                    threads[2].start()
                finish(start(lambda: add("g")))
            stop.set()
            graph.close()
        """, g=FORKS)


if __name__ == "__main__":
    unittest.main()
