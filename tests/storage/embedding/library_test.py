# SPDX-License-Identifier: Apache-2.0
"""@embed in the C++ API, and concurrent writers on one handle (driver.cc)."""

import os
import pathlib
import subprocess
import threading
import unittest

from endpoint_case import EndpointCase, doc, jsonl, vector_of

DRIVER = pathlib.Path(os.environ["BRAID_EMBEDDING_DRIVER"])
CREATE = "CREATE (:Doc {name: 'b', text: 'y'})"


class Library(EndpointCase):
    def setUp(self):
        super().setUp()
        self.load_without_vectors(doc("a", "x"))
        self.driver = self.enterContext(subprocess.Popen(
            [DRIVER, self.graph, self.url], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env=self.environment, text=True, bufsize=1))
        timer = threading.Timer(50, self.driver.kill)
        timer.start()
        self.addCleanup(timer.cancel)

    def result(self):
        return self.driver.stdout.readline().strip()

    def call(self, line, expected="ok"):
        print(line, file=self.driver.stdin)
        self.assertEqual(self.result(), expected)

    def begin(self, line):
        """Starts a call, and returns once it is waiting for the endpoint."""
        pause = self.pause()
        print(line, file=self.driver.stdin)
        self.assertTrue(pause.reached.wait(50))
        return pause

    def finish(self, pause):
        pause.released.set()
        self.assertEqual(self.result(), "ok")
        self.call("close")

    def test_apply_and_transaction(self):
        self.call("apply z")
        self.call(f"transaction {CREATE}")
        self.call("close")
        self.assert_embedded(a="z", b="y")

    def test_repeated_replace_changes_and_sends_nothing(self):
        before = len(self.commits())
        for line in ("replace x", "replace x", "close"):
            self.call(line)
        self.assertEqual((self.sent(), len(self.commits())), (["x", "x"], before + 1))
        self.assertCountEqual([row["data"]["v"] for row in self.export()],
                              [vector_of("x"), vector_of("x", 3)])

    def test_denied_request_sends_nothing(self):
        self.call(f"guest {CREATE}", "denied")
        self.call("backfill guest", "denied")
        self.assertEqual(self.sent(), [])

    def test_another_writer_changes_the_text_during_a_fetch(self):
        pause = self.begin("cypher MATCH (d:Doc) SET d.text = d.text + '!'")
        self.call("apply z")
        self.finish(pause)
        self.assert_embedded(a="z!")

    def test_another_writer_commits_while_a_load_fetches(self):
        self.call("apply first")  # the first vector changes the schema, which records its model
        pause = self.begin("load " + jsonl(doc("b", "y")).strip())
        self.call("apply z")
        self.finish(pause)
        self.assert_embedded(a="z", b="y")

    def test_backfill_does_not_store_the_vector_of_an_older_text(self):
        pause = self.begin("backfill ada")
        self.call("cypher MATCH (d:Doc) SET d.text = 'z'")
        self.call("cypher MATCH (d:Doc) REMOVE d.v")
        self.finish(pause)
        self.assert_embedded(a="z")

    def test_retry_that_overtakes_the_first_attempt_commits_once(self):
        pause = self.begin("keyed CREATE (:Chunk {text: 'y'})")
        self.call("keyed CREATE (:Chunk {text: 'y'})")
        self.finish(pause)
        self.assertEqual([row["type"] for row in self.export()].count("Chunk"), 1)

    def test_racing_writers_commit_only_matching_vectors(self):
        self.driver.stdin.write("".join(f"apply t{i % 3}\n" for i in range(30)))
        self.assertEqual({self.result() for _ in range(30)}, {"ok"})
        self.call("close")
        for commit in [row["commit"] for row in self.log() if row["version"] > 1]:
            row = self.people(f"--at {commit}", "Doc")["a"]
            self.assertEqual(row["v"], vector_of(row["text"]))

    def interrupt(self, call, code):
        self.begin(f"cypher {CREATE}")
        print(call, file=self.driver.stdin)
        self.assertCountEqual([self.result(), self.result()], ["ok", code])
        self.assert_embedded(a=None)

    def test_cancellation_ends_a_fetch(self):
        self.interrupt("cancel", "cancelled")

    def test_closing_ends_a_fetch(self):
        self.interrupt("close", "unavailable")


if __name__ == "__main__":
    unittest.main()
