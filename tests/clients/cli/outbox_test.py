# SPDX-License-Identifier: Apache-2.0
"""The `braid outbox` commands."""

import shutil
import unittest

from graph_case import BRAID, GraphCase, node
from tiers import extended


def sequences(batch):
    return [event["sequence"] for event in batch["events"]]


class Outbox(GraphCase):
    def setUp(self):
        super().setUp()
        self.first = self.create(branches=["side"])
        self.put("side", node("Dan"))
        self.put("main", node("Alice", age=31))
        self.put("side", node("Eve"))

    def command_line(self, command, *more):
        words = command.split()
        if words[0] not in ("outbox", "kv"):
            return super().command_line(command, *more)
        consumer = ["--consumer", "c"] if words[0] == "outbox" else []
        return [BRAID, *words[:2], str(self.graph), *consumer, *words[2:], *more]

    def claim(self, options=""):
        return self.json(f"outbox claim --lease 1h {options}")

    def status(self, *fields):
        (row,) = self.json("outbox status")["rows"]
        return tuple(row[field] for field in fields)

    def test_events_describe_their_commits(self):
        events = self.claim("--changes")["events"]
        self.assertEqual([(e["branch"], e["version"], e["previous"]) for e in events],
                         [("main", 1, 0), ("side", 2, 0), ("main", 3, 1), ("side", 4, 2)])
        self.assertEqual((events[0]["commit"], events[0]["operation"]), (self.first, "load"))
        (row,) = events[2]["rows"]
        self.assertEqual((row["before"]["age"], row["after"]["age"]), (30, 31))
        self.assertEqual(self.json("outbox ack --epoch 1")["cursor"], 4)
        self.assertEqual(self.claim()["events"], [])

    @extended
    def test_a_deleted_consumer_starts_again_and_its_old_lease_stays_invalid(self):
        self.claim()
        self.json("outbox ack --epoch 1 --through 2")
        self.json("outbox delete")
        self.refused("not_found", "outbox delete")
        self.expire()
        self.assertEqual(sequences(self.claim()), [1, 2, 3, 4])
        self.refused("stale_outbox_lease", "outbox ack --epoch 1")
        self.verify()

    def test_a_retry_returns_the_same_events_after_later_commits(self):
        first = self.claim("--key k")
        self.put("main", node("Fay"))
        self.assertEqual(self.claim("--key k"), first | {"replayed": True})
        self.refused("idempotency_conflict", "outbox claim --key k --limit 1")
        self.refused("busy", "outbox claim")

    def test_acknowledgements_are_checked(self):
        batch = self.claim("--branch side")
        self.assertEqual(sequences(batch), [2, 4])
        for options in ("--through 3", "--through 5", "--sequence 4"):
            self.refused("outbox_order_gap", f"outbox ack --epoch 1 {options}")
        for options in ("--epoch 2", "--epoch 1 --digest 00"):
            self.refused("stale_outbox_lease", f"outbox ack {options}")
        self.braid(f"outbox ack --epoch 1 --sequence 2 --digest {batch['digest']}")
        self.refused("outbox_order_gap", "outbox ack --epoch 1 --through 1")
        self.assertIsNone(self.json("outbox ack --epoch 1 --sequence 2")["commit"])
        self.assertEqual(self.status("cursor", "latest"), (2, 4))

    def test_a_mutation_commits_with_the_acknowledgement_only_once(self):
        self.claim()
        ack = "outbox ack --epoch 1 -e"
        self.refused("constraint_violation", ack, 'insert Knows { from: "Bob", to: "absent" }')
        self.assertEqual(self.status("cursor"), (0,))
        self.braid(ack, 'insert Knows { from: "Alice", to: "Bob" }')
        self.refused("stale_outbox_lease", ack, 'insert Knows { from: "Alice", to: "Bob" }')
        self.assertEqual(self.edges(), [("Alice", "Bob"), ("Bob", "Carol")])
        self.assertIsNone(self.json("outbox ack --epoch 1")["commit"])

    @extended
    def test_the_sixteenth_failure_makes_a_dead_letter_and_a_rewind_revives_it(self):
        for epoch in range(1, 17):
            self.assertEqual(sequences(self.claim()), [1] if epoch == 16 else [1, 2, 3, 4])
            self.braid(f"outbox release --epoch {epoch} --reason timeout")
        self.assertEqual(self.claim()["dead_letter"], 1)
        self.braid("outbox release --epoch 17 --dead-letter")
        self.assertEqual([(row["sequence"], row["attempts"], row["reason"])
                          for row in self.json("outbox dead-letters")["rows"]],
                         [(1, 16, "timeout"), (2, 1, None)])
        self.braid("outbox rewind --to 1")
        self.assertEqual(self.status("cursor", "dead_letters"), (1, 1))
        self.assertEqual(sequences(self.claim()), [2, 3, 4])

    @extended
    def test_events_outlive_cleanup_but_their_rows_do_not(self):
        self.put("main", node("Fay"))
        self.braid("branch delete side --yes")
        self.expire()
        self.refused("history_reclaimed", "outbox claim --changes")
        self.assertEqual(sequences(self.claim()), [1, 2, 3, 4, 5])
        self.refused("outbox_order_gap", "outbox rewind --to latest")
        self.braid("outbox rewind --to latest --skip")
        self.expire()
        self.verify()
        shutil.rmtree(self.graph / "state")
        self.put("main", node("Gus"))
        self.assertEqual(self.claim("--changes")["events"][0]["rows"][0]["id"], "Gus")

    @extended
    def test_a_deleted_branch_is_drained_and_its_namesake_is_not_followed(self):
        self.braid("outbox rewind --branch side --to 3 --skip")
        self.braid("branch delete side --yes")
        self.braid("branch create side")
        self.put("side", node("Fay"))
        self.refused("history_reclaimed", "outbox claim --branch side --changes")
        self.assertEqual(sequences(self.claim("--branch side")), [4])
        self.braid("outbox ack --epoch 2")
        self.refused("not_found", "outbox claim --branch side")

    def test_a_domain_has_its_own_sequence(self):
        self.braid("kv put theme dark --namespace settings")
        (event,) = self.claim("--domain kv --changes")["events"]
        self.assertEqual([event[name] for name in ("sequence", "kind", "scope", "version")],
                         [1, "kv.put", "settings", 0])
        self.assertEqual(event["effect"], {"key": "theme", "value": "dark"})
        self.refused("bad_request", "outbox claim")

    def test_bad_requests_are_refused(self):
        self.create()  # without a branch, which raises the format
        for code, commands in {
            "bad_request": ["claim --limit 10001", "claim --lease 0s", "claim --lease 8d"],
            "not_found": ["claim --branch absent", "ack --epoch 1", "release --epoch 1", "status",
                          "rewind --to 0", "dead-letters"],
            "unsupported": ["claim --domain absent"],
            "outbox_order_gap": ["rewind --to 5 --skip"],
        }.items():
            for command in commands:
                self.refused(code, f"outbox {command}")


if __name__ == "__main__":
    unittest.main()
