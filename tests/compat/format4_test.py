# SPDX-License-Identifier: Apache-2.0
"""Earlier graphs accept consumers and compact vectors, and the one of format 4 is still read."""

import json
import unittest

from kv_test import FORMAT_1, HERE, StoredGraph
from v3.make import lines
from v4 import make


class Format4(StoredGraph):
    def claim(self, consumer, *options):
        return self.write("outbox", "claim", "g", "--consumer", consumer, *options)["events"]

    def assert_rows(self, expected):
        self.assertEqual(list(map(json.loads, self.braid("export", "g").splitlines())), expected)
        self.assert_verifies()

    def test_the_events_of_earlier_graphs_are_their_commits(self):
        for packed in [*FORMAT_1, *sorted(HERE.glob("v[23]/**/*.tar.gz"))]:
            with self.subTest(str(packed.relative_to(HERE))):
                self.unpack(packed)
                events = self.claim("all", "--limit", "10000")
                self.assertEqual([e["version"] for e in events], list(range(1, len(events) + 1)))
                main = self.claim("main", "--limit", "10000", "--branch", "main")
                self.assertEqual(main, [e for e in events if e["branch"] == "main"])
                self.assertEqual([e["commit"] for e in reversed(main)],
                                 self.column("commit", "log", "g", "--limit", "0"))
                self.assertEqual([e["commit"] for e in self.claim("kv", "--domain", "kv")][::-1],
                                 self.column("commit", "log", "g", "--domain", "kv"))
                self.assert_verifies()

    def test_stored_consumers_continue(self):
        self.unpack(HERE / "v4/graph.tar.gz")
        self.assert_rows(make.ROWS)
        self.assertEqual(self.column("cursor", "outbox", "status", "g"), [1, 2])
        self.assertEqual(self.column("reason", "outbox", "dead-letters", "g", "--consumer", "mail"),
                         ["bounced"])
        retried = self.claim("mail", "--branch", "main", "--key", "first", "--as", "compat")
        self.assertEqual([event["sequence"] for event in retried], [1, 2, 3, 4])
        self.assertEqual(self.claim("mail", "--branch", "main"), retried[2:])

    def test_fixed_size_vectors_are_read_and_rewritten(self):
        self.unpack(HERE / "v4/before.tar.gz")
        self.assert_rows(make.ROWS)
        more = [{"type": "Chunk", "data": {"slug": "e", "vector": [0.5, 0.5, 0.5]}}]
        self.write("load", "g", "--data", "-", data=lines(more))
        self.write("optimize", "g", "--all")
        self.assert_rows(make.ROWS + more)

    def test_null_vectors_take_no_room_in_loads_and_flushes(self):
        for count in (1000, 5000):  # in the log, and in a data file
            self.unpack(HERE / "v4/before.tar.gz")
            self.write("schema", "apply", "g", "--schema", "-",
                       data=make.SCHEMA.replace("}", "  wide: Vector(3072)?\n}").encode())
            rows = [{"type": "Chunk", "data": {"slug": f"n{i:04}"}} for i in range(count)]
            rows[7]["data"]["wide"] = [0.5] * 3072
            self.write("load", "g", "--data", "-", data=lines(rows))
            self.write("optimize", "g", "--all")
            sizes = [file.stat().st_size for file in self.folder.glob("g/objects/fragments/*/*")]
            self.assertTrue(4 * 3072 < max(sizes) < 64 * count, sizes)
            self.assert_rows(make.ROWS + rows)


if __name__ == "__main__":
    unittest.main()
