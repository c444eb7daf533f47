# SPDX-License-Identifier: Apache-2.0
"""Signals, threads, fork and exit. Each scenario has its own interpreter."""

import subprocess
import sys
import textwrap
import unittest

import braid
from python_case import ENDLESS, TIMEOUT, FolderCase

PRELUDE = f'''
import braid, contextlib, gc, os, signal, sys, threading, time, unittest
from concurrent.futures import ThreadPoolExecutor
raises = unittest.TestCase().assertRaises
signal.signal(signal.SIGINT, signal.default_int_handler)
ENDLESS = {ENDLESS!r}
COUNT = "MATCH (n) RETURN count(*)"

def until_busy():
    """Returns once other threads have computed for a while, which needs the GIL to be free."""
    start = time.process_time() - time.thread_time()
    while time.process_time() - time.thread_time() < start + 0.1:
        time.sleep(0.01)

def ctrl_c(after=until_busy):
    threading.Thread(target=lambda: (after(), os.kill(os.getpid(), signal.SIGINT))).start()
'''


class ProcessTest(FolderCase):
    def run_script(self, script, *arguments):
        done = subprocess.run([sys.executable, "-Xdev", "-W", "ignore::DeprecationWarning", "-c",
                               PRELUDE + textwrap.dedent(script), *arguments], cwd=self.folder,
                              text=True, capture_output=True, timeout=TIMEOUT, check=False)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stderr)

    def test_ctrl_c_cancels_statements(self):
        self.run_script("""
            g = braid.init("g")
            write = "CREATE () WITH 1 AS x " + ENDLESS
            for call in (lambda: g.query(ENDLESS), lambda: g.mutate(write),
                         lambda: g.transaction().execute(write),
                         lambda: g.command("mutate", query=write)):
                with raises(KeyboardInterrupt):
                    ctrl_c()
                    call()
            with raises(KeyboardInterrupt):
                ctrl_c(lambda: time.sleep(0.3))
                g.query("SELECT sum(hash(range)) FROM range(100000000000000)", lang="sql")
            assert g.query(COUNT).scalar() == 0
        """)

    def test_ctrl_c_cancels_a_load(self):
        self.run_script("""
            def feed():
                with contextlib.suppress(BrokenPipeError), open("pipe", "w") as pipe:
                    os.kill(os.getpid(), signal.SIGINT)
                    while True:
                        pipe.write('{"n": 1}\\n' * 1000)
            g = braid.init("g")
            os.mkfifo("pipe")
            threading.Thread(target=feed).start()
            raises(KeyboardInterrupt, g.load, "pipe", "Row")
            assert g.query(COUNT).scalar() == 0
        """)

    def test_ctrl_c_cancels_a_call_whose_thread_has_just_started(self):
        self.run_script("""
            import _thread
            g = braid.init("g")
            start, ended = _thread.start_new_thread, threading.Event()
            def interrupted_start(function, arguments):
                start(lambda: (function(*arguments), ended.set()), ())
                raise KeyboardInterrupt
            _thread.start_new_thread = interrupted_start
            raises(KeyboardInterrupt, g.command, "mutate",
                   query="CREATE () WITH 1 AS x " + ENDLESS)
            _thread.start_new_thread = start
            assert ended.wait(30)
            assert g.query(COUNT).scalar() == 0
        """)

    def test_a_handler_that_raises_nothing_lets_the_call_continue(self):
        self.run_script("""
            def on_first(*_):
                signal.signal(signal.SIGINT, signal.default_int_handler)
                ctrl_c()
            g = braid.init(":memory:")
            signal.signal(signal.SIGINT, on_first)
            ctrl_c()
            raises(KeyboardInterrupt, g.query, ENDLESS)
        """)

    def test_a_handler_that_raises_nothing_does_not_repeat_a_commit(self):
        self.run_script("""
            g = braid.init(":memory:")
            signal.signal(signal.SIGINT, lambda *_: None)
            def until_committed():
                while g.query(COUNT).scalar() == 0:
                    time.sleep(0.01)
            ctrl_c(until_committed)
            with raises(braid.CancelledError) as raised:
                g.mutate("CREATE (); CREATE () WITH 1 AS x " + ENDLESS)
            assert raised.exception.details["statements_committed"] == "1"
            assert g.query(COUNT).scalar() == 1
        """)

    def test_ctrl_c_ends_the_wait_for_a_lock(self):
        with braid.init(self.path):
            self.run_script("""
                raises(braid.LockedError, braid.open, "g", wait=0)
                with raises(KeyboardInterrupt):
                    ctrl_c(lambda: time.sleep(0.2))
                    braid.open("g", wait=1000)
            """)

    def test_threads_write_cancel_and_close(self):
        self.run_script("""
            g, token = braid.init("g"), braid.Cancellation()
            with ThreadPoolExecutor(8) as pool:
                list(pool.map(lambda n: g.mutate("CREATE ({n: $n})", {"n": n}), range(100)))
                run = pool.submit(g.query, ENDLESS, cancel=token)
                until_busy()
                token.cancel()
                raises(braid.CancelledError, run.result)
                runs = [pool.submit(call, ENDLESS) for call in (g.query, g.transaction().execute)]
                until_busy()
                list(pool.map(braid.Graph.close, [g] * 4))
                for run in runs:
                    raises((braid.CancelledError, braid.ClosedError), run.result)
            assert braid.open("g", wait=0).query("MATCH (x) RETURN sum(x.n)").scalar() == 4950
        """)

    def test_garbage_collection_releases_the_lock(self):
        statement = braid.init(self.path).prepare("RETURN 'kept'")
        rows = statement.query()
        del statement
        self.run_script('braid.open("g", wait=0)')
        self.assertEqual(rows.scalar(), "kept")

    def test_exit_with_running_threads_and_an_open_transaction(self):
        self.run_script("""
            def repeat(call, *arguments):
                while True:
                    with contextlib.suppress(braid.Error):
                        call(*arguments)
            g = braid.init("g")
            g.mutate("CREATE (:Kept)")
            tx = g.transaction()
            tx.execute("CREATE (:Kept)")
            for call in [(g.query, ENDLESS), (g.query, COUNT), (g.mutate, "CREATE ()"), (g.log,),
                         (tx.execute, ENDLESS), (braid.init, ":memory:")]:
                threading.Thread(target=repeat, args=call, daemon=True).start()
            until_busy()
        """)
        with braid.open(self.path) as graph:
            self.assertEqual(len(graph.query("MATCH (n:Kept) RETURN n")), 1)
            self.assertEqual(graph.command("verify")["status"], "ok")

    def test_a_forked_child_leaves_its_parent_alone(self):
        self.run_script("""
            g = braid.init("g")
            g.mutate("CREATE ()")
            rows, tx = g.query("SELECT 1", lang="sql"), g.transaction()
            ready, done = os.pipe(), os.pipe()
            if os.fork() == 0:
                os.close(done[1])
                os.write(ready[1], b"x")
                for call in (g.log, tx.commit, lambda: g.query(COUNT)):
                    raises(braid.UnsupportedError, call)
                assert rows.scalar() == 1
                os.read(done[0], 1)
                sys.exit(3)
            os.read(ready[0], 1)
            g.close()
            g = braid.open("g", wait=0)
            os.close(done[1])
            assert os.waitstatus_to_exitcode(os.wait()[1]) == 3
            assert g.mutate("CREATE ()").version == g.query("SELECT 2", lang="sql").scalar()
        """)

    def test_a_server_connection_survives_ctrl_c_and_fork(self):
        braid.init(self.path).close()
        self.run_script("""
            g = braid.open(sys.argv[1])
            with raises(KeyboardInterrupt):
                ctrl_c(lambda: time.sleep(0.2))
                g.query(ENDLESS)
            assert g.query(COUNT).scalar() == 0
            child = os.fork()
            assert all(g.query("RETURN $n", {"n": child}).scalar() == child for _ in range(50))
            assert child == 0 or os.wait()[1] == 0
        """, self.serve(self.path).url)


if __name__ == "__main__":
    unittest.main()
