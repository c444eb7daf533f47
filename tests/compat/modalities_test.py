# SPDX-License-Identifier: Apache-2.0
"""Stored time series, queues and cross-modal commits are still read, and old graphs accept them."""

import unittest

from kv_test import FORMAT_1, HERE, StoredGraph


class Modalities(StoredGraph):
    def test_the_stored_graph_continues(self):
        self.unpack(HERE / "v4/modalities.tar.gz")
        self.assertEqual(self.column("value", "series", "range", "g", "old"), [-2.5])
        self.assertEqual(self.column("node", "series", "list", "g"), [None, "Pump:p1"])
        self.assertEqual(self.column("reason", "broker", "dead-letters", "g", "--queue", "a"),
                         ["broken"])
        self.assertEqual(len(self.column("commit", "log", "g", "--domain", "cross_modal")), 1)
        late = self.write("series", "append", "g", "old", "--time", "1969-02-01", "--value", "1")
        self.assertEqual(late["expired"], 1)
        self.assertEqual(self.write("broker", "publish", "g", "more", "--topic", "t")["id"], 3)
        leased = self.write("broker", "consume", "g", "--queue", "b", "--limit", "5")["messages"]
        self.assertEqual([message["body"] for message in leased], ["hello", "more"])
        self.assert_verifies()

    def test_the_first_write_raises_the_format(self):
        for command in ("series append g s --value 1", "broker publish g m --queue q"):
            self.unpack(FORMAT_1[0])
            self.write(*command.split())
            self.assert_format()
            self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
