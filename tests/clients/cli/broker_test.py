# SPDX-License-Identifier: Apache-2.0
"""The broker commands."""

import concurrent.futures
import unittest

from graph_case import GraphCase
from tiers import extended


class Broker(GraphCase):
    def setUp(self):
        super().setUp()
        self.create("node Done { n: I32 }", rows=[])

    def consume(self, options="--queue q"):
        return self.json(f"broker consume --lease 1h --wait 100 {options}")["messages"]

    def done(self):
        return sorted(row["data"]["n"] for row in self.export())

    def test_an_ack_applies_its_mutation_once_whatever_the_key(self):
        self.assertEqual(self.consume(), [])
        self.refused("type_error", "broker publish x --queue q -e", 'insert Done { n: "x" }')
        self.braid("broker publish y --queue q -e", "insert Done { n: 1 }")
        leased = self.consume("--queue q --limit 9 --key c")
        self.assertEqual([message["body"] for message in leased], ["y"])
        self.assertEqual(self.consume("--queue q --limit 9 --key c"), leased)
        ack = ("broker ack --queue q --id 1 --epoch 1 -e", "insert Done { n: 2 }", "--key")
        self.assertEqual([self.json(*ack, "a")["replayed"] for _ in range(2)], [False, True])
        self.refused("fenced", *ack, "another")
        self.assertEqual(self.done(), [1, 2])

    @extended
    def test_competing_processes_each_get_other_messages(self):
        def drain(_):
            while messages := self.consume("--queue q --limit 2"):
                for one in messages:
                    self.braid(f"broker ack --queue q --id {one['id']} --epoch 1 --wait 100 -e",
                               f"insert Done {{ n: {one['body']} }}")

        for number in range(12):
            self.braid(f"broker publish {number} --queue q")
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(drain, range(4)))
        self.assertEqual(self.done(), list(range(12)))
        self.verify()

    @extended
    def test_a_dead_letter_of_one_subscription_is_requeued(self):
        self.assertEqual(self.json("broker publish lost --topic t")["queues"], 0)
        for queue in "qr":
            self.braid(f"broker subscribe --topic t --queue {queue}")
        self.braid("broker configure --queue q --max-attempts 1")
        (self.folder / "body").write_bytes(b"\xff\x00")
        self.assertEqual(self.json("broker publish body --from-file --topic t")["queues"], 2)
        self.consume()
        self.braid("broker nack --queue q --id 1 --epoch 1 --reason broken")
        self.assertEqual([(row["queue"], row["ready"], row["dead"])
                          for row in self.json("broker stats")["rows"]], [("q", 0, 1), ("r", 1, 0)])
        self.refused("confirmation_required", "broker purge --queue r")
        self.braid("broker purge --queue r --yes")
        (letter,) = self.json("broker dead-letters --queue q")["rows"]
        self.assertEqual((letter["topic"], letter["reason"]), ("t", "broken"))
        self.assertEqual(self.json("broker dead-letters --queue q --after 1")["rows"], [])
        self.braid("broker requeue --queue q --id 1")
        self.refused("not_found", "broker discard --queue q --id 1")
        (again,) = self.consume()
        self.assertEqual((again["epoch"], again["attempts"], again["body"]),
                         (2, 1, {"base64": "/wA="}))

    @extended
    def test_the_largest_messages_are_consumed_in_parts(self):
        for _ in range(5):
            self.braid("broker publish - --from-file --queue q", data="x" * 2**20)
        self.assertEqual([len(self.consume("--queue q --limit 9")) for _ in range(3)], [2, 2, 1])

    def test_limits(self):
        self.refused("resource_limit", "broker publish - --from-file --queue q",
                     data="x" * (2**20 + 1))
        for options in ("--lease 0s", "--lease 400d", "--limit 1001"):
            self.refused("bad_request", f"broker consume --queue q {options}")
        self.refused("not_found", "broker dead-letters --queue q")


if __name__ == "__main__":
    unittest.main()
