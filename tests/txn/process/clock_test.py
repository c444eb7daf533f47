# SPDX-License-Identifier: Apache-2.0
"""Leases, delays and retention after writes under a wrong clock. A shifted clock lets time pass."""

import contextlib
import datetime
import json
import os
import pathlib
import sys
import tarfile
import time
import unittest

TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "clients/cli"), str(TESTS / "server/routes")]
from graph_case import BRAID, GraphCase, node  # noqa: E402
from server_case import ServerCase  # noqa: E402
from tiers import sized  # noqa: E402

MINUTE, HOUR, DAY = 60, 3600, 86400
FAST = sized((9 * HOUR, 3650 * DAY), (9 * HOUR, 300 * DAY, 3650 * DAY))
CLAIM = "work claim --max-tenant-in-flight 99 --lease 10m"
SUBMIT = "work submit --queue q --payload p --id"


def seconds_of(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class ClockCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.environment["LD_PRELOAD"] = os.environ["BRAID_CLOCK_SHIFT"]
        self.shift = 0
        self.accepts = False
        self.advance(0)

    def advance(self, seconds):
        self.shift += seconds
        self.environment["BRAID_TEST_JUMP"] = f"1:{self.shift}"

    def now(self):
        return time.time() + self.shift

    def time_text(self, ago=0):
        return datetime.datetime.fromtimestamp(self.now() - ago, datetime.UTC).strftime(
            "%Y-%m-%dT%H:%M:%SZ")

    def command_line(self, command, *more):
        words = super().command_line(command, *more)
        if command.split()[0] == "kv":
            words[2], words[3] = words[3], words[2]
        return [*words, "--accept-clock"] if self.accepts else words

    @contextlib.contextmanager
    def wrong_by(self, seconds):
        """Afterwards the clock is corrected, and accepted if the manual asks for that."""
        self.advance(seconds)
        self.accepts = not -DAY < seconds < 366 * DAY
        yield
        self.accepts = False
        self.advance(-seconds)
        if seconds > DAY:
            self.braid("cleanup --accept-clock")

    def claimed(self):
        return self.json(CLAIM)["id"]

    def claim_all(self):
        return sorted(iter(self.claimed, None))

    def consumed(self):
        rows = self.json("broker consume --queue q --limit 99 --lease 10m")["messages"]
        return [row["body"] for row in rows]

    def age(self, options=""):
        return self.values("age", options)["Alice"]

    def set_age(self, age):
        return self.put("main", node("Alice", age=age))

    def assert_expired(self, commit):
        self.refused("history_reclaimed", f"export --at {commit}")


class Leases(ClockCase):
    def test_timers_from_before_during_and_after_a_fast_clock_last_as_long_as_asked(self):
        for error in FAST:
            with self.subTest(error):
                self.create(rows=[])
                self.braid(f"{SUBMIT} held")
                self.assertEqual(self.claimed(), "held")
                self.braid(f"{SUBMIT} delayed-before --delay 10m")
                self.braid(f"{SUBMIT} in-time --delay 10m --deadline 1h")
                self.braid(f"{SUBMIT} leased-during")
                with self.wrong_by(error):
                    self.braid(f"{CLAIM} --id leased-during")
                    self.braid(f"{SUBMIT} delayed-during --delay 10m")
                    self.braid(f"{SUBMIT} late --delay 10m --deadline 12m")
                self.braid(f"{SUBMIT} leased-after")
                self.assertEqual(self.claim_all(), ["leased-after"])
                self.advance(15 * MINUTE)
                self.assertEqual(self.claim_all(), ["delayed-before", "delayed-during", "held",
                                                    "in-time", "leased-after", "leased-during"])
                self.assertEqual(self.json("work show late")["reason"], "deadline_exceeded")
                self.refused("stale_fence", "work finish leased-during --epoch 1")
                self.verify()

    def test_the_first_claim_after_the_correction_finds_a_short_lease_expired(self):
        self.create(rows=[])
        self.braid(f"{SUBMIT} a")
        with self.wrong_by(9 * HOUR):
            self.braid("work claim --max-tenant-in-flight 1 --lease 1s")
        self.advance(5)
        self.assertEqual(self.json("work claim --max-tenant-in-flight 1")["id"], "a")

    def test_a_graph_that_was_created_under_the_fast_clock(self):
        with self.wrong_by(9 * HOUR):
            self.create()
            self.braid(f"{SUBMIT} a")
            self.braid(f"{SUBMIT} b")
            self.assertEqual(self.claim_all(), ["a", "b"])
            self.braid("outbox claim --consumer c --lease 10m")
            self.braid("job submit --external x --type Person --write age")
            self.braid("job claim 1 --lease 10m")
        self.assertEqual(self.claim_all(), [])
        self.braid("work finish b --epoch 1")
        self.refused("busy", "outbox claim --consumer c")
        self.refused("busy", "job claim 1")
        self.advance(15 * MINUTE)
        self.assertEqual(self.claim_all(), ["a"])
        self.assertEqual(self.json("outbox claim --consumer c")["epoch"], 2)
        self.assertEqual(self.json("job claim 1")["token"], 2)

    def test_a_slow_clock_ends_no_lease_and_no_delay(self):
        self.create()
        self.braid(f"{SUBMIT} held")
        self.assertEqual(self.claimed(), "held")
        self.braid(f"{SUBMIT} delayed --delay 10m --deadline 1h")
        self.braid(f"{SUBMIT} tomorrow --delay 24h")
        self.braid(f"{SUBMIT} during")
        self.braid("outbox claim --consumer before --lease 10m")
        self.braid("job submit --external x --type Person --write age")
        self.braid("job claim 1 --lease 10m")
        with self.wrong_by(-20 * HOUR):
            self.assertEqual(self.claim_all(), ["during"])
            self.refused("busy", "outbox claim --consumer before")
            self.braid("outbox claim --consumer during --lease 10m")
            self.refused("busy", "job claim 1")
        self.assertEqual(self.claim_all(), [])
        for consumer in ("before", "during"):
            self.refused("busy", f"outbox claim --consumer {consumer}")
        self.advance(20 * MINUTE)
        self.assertEqual(self.claim_all(), ["delayed", "during", "held"])
        for consumer in ("before", "during"):
            self.assertEqual(self.json(f"outbox claim --consumer {consumer}")["epoch"], 2)
        self.advance(23 * HOUR)
        self.assertEqual(self.json(f"{CLAIM} --id tomorrow")["outcome"], "empty")

    def test_messages_keep_their_order_delays_and_leases(self):
        for error in (9 * HOUR, 3650 * DAY, -20 * HOUR):
            with self.subTest(error):
                self.create(rows=[])
                self.braid("broker publish --queue q leased")
                with self.wrong_by(error):
                    self.assertEqual(self.consumed(), ["leased"])
                self.braid("broker publish --queue q first")
                with self.wrong_by(error):
                    self.braid("broker publish --queue q second")
                    self.braid("broker publish --queue q delayed --delay 12m")
                self.braid("broker publish --queue q third")
                self.assertEqual(self.consumed(), ["first", "second", "third"])
                self.advance(20 * MINUTE)
                self.assertEqual(sorted(self.consumed()),
                                 ["delayed", "first", "leased", "second", "third"])
                self.refused("fenced", "broker ack --queue q --id 1 --epoch 1")
                self.verify()

    def test_outbox_and_job_leases_from_a_fast_clock(self):
        self.create()
        self.braid("job submit --external x --type Person --write age")
        with self.wrong_by(300 * DAY):
            self.braid("outbox claim --consumer dead --lease 10m")
            self.braid("outbox claim --consumer alive --lease 10m")
            self.braid("job claim 1 --lease 10m")
        self.refused("busy", "outbox claim --consumer dead --key k")
        self.refused("busy", "job claim 1")
        self.braid("outbox ack --consumer alive --epoch 1")
        self.advance(15 * MINUTE)
        self.refused("stale_outbox_lease", "outbox ack --consumer dead --epoch 1")
        self.assertEqual(self.json("outbox claim --consumer dead --key k")["epoch"], 2)
        self.assertEqual(self.json("job claim 1")["token"], 2)
        self.verify()


class Retention(ClockCase):
    def test_versions_expire_by_their_real_age(self):
        for error in FAST:
            with self.subTest(error):
                commits = [self.create(), self.set_age(31)]
                with self.wrong_by(error):
                    commits.append(self.set_age(32))
                self.set_age(33)
                self.advance(2 * HOUR)
                commits.append(self.set_age(34))
                self.set_age(35)
                self.braid("cleanup --older-than 3h --yes")
                self.assertEqual([self.age(f"--at {one}") for one in commits], [30, 31, 32, 34])
                self.assertEqual(self.age(f"--at {self.time_text(ago=HOUR)}"), 33)
                self.braid("cleanup --older-than 1h --yes")
                self.assert_expired(commits[2])
                self.assertEqual(self.age(f"--at {self.time_text(ago=HOUR)}"), 33)
                times = [row["committed"] for row in self.log()]
                self.assertEqual(times, sorted(times, reverse=True))

    def test_a_slow_write_does_not_make_versions_old(self):
        for earlier_error in (0, 9 * HOUR):
            first = self.create()
            with self.wrong_by(earlier_error):
                self.braid("kv put theme dark")
            self.set_age(31)
            with self.wrong_by(-10 * HOUR):
                self.set_age(32)
            self.braid("cleanup --older-than 1h --yes")
            self.assertEqual(self.age(f"--at {first}"), 30)

    def test_a_cleanup_months_ahead_keeps_history_until_the_clock_is_accepted(self):
        first = self.create()
        self.set_age(31)
        self.advance(300 * DAY)
        self.braid("kv put theme dark")
        done = self.start("cleanup --older-than 30d --yes")
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"--accept-clock", done.stderr)
        self.assertEqual(self.age(f"--at {first}"), 30)
        self.braid("cleanup --older-than 30d --yes --accept-clock")
        self.assert_expired(first)

    def test_an_idle_graph_expires_without_the_option(self):
        first = self.create()
        self.set_age(31)
        self.advance(40 * DAY)
        self.braid("cleanup --older-than 30d --yes")
        self.assert_expired(first)

    def test_ended_items_are_pruned_by_their_real_age(self):
        self.create(rows=[])
        for name, error in (("before", 0), ("slow", -20 * HOUR), ("fast", 300 * DAY), ("after", 0)):
            self.braid(f"{SUBMIT} {name}")
            with self.wrong_by(error):
                self.braid(f"work cancel {name}")
        self.assertEqual(self.json("work prune --older-than 1h")["pruned"], 0)
        self.advance(2 * HOUR)
        self.assertEqual(self.json("work prune --older-than 1h")["pruned"], 4)

    def test_a_key_keeps_its_result_for_seven_real_days(self):
        self.create(rows=[])
        self.braid("broker publish --queue q body")
        consume = "broker consume --queue q --key k"
        first = self.json(consume)["messages"]
        with self.wrong_by(300 * DAY):
            self.braid("kv put theme dark")
        receipt = self.json("kv put theme light --key 01MA1SKGYM3XVSD9Z4N6GDSTFR")
        self.assertAlmostEqual(seconds_of(receipt["key_valid_until"]), self.now() + 7 * DAY,
                               delta=HOUR)
        self.braid("cleanup --keep 1 --yes")
        self.assertEqual(self.json(consume)["messages"], first)
        self.advance(8 * DAY)
        self.braid("cleanup --keep 1 --yes")
        self.refused("key_expired", consume)

    def test_a_key_keeps_its_rows_for_seven_days(self):
        self.create(rows=[])
        write = ("mutate --key k -e", "CREATE (p:Person {name: 'Ann'}) RETURN p.name AS name")
        self.json(*write)
        for days, rows in ((6, [{"name": "Ann"}]), (2, None)):
            self.advance(days * DAY)
            self.braid("cleanup --older-than 30d --yes")
            retry = self.json(*write)
            self.assertEqual((retry.get("rows"), "rows_unavailable" in retry), (rows, not rows))

    def test_one_append_under_a_fast_clock_expires_no_series(self):
        self.create(rows=[])
        self.braid("series retain s --keep 2h")
        self.braid("series append s --value 1")
        with self.wrong_by(9 * HOUR):
            self.assertEqual(self.json("series append s --value 2")["removed"], 0)
        self.advance(MINUTE)
        appended = self.json("series append s --value 3")
        self.assertEqual(appended["points"], 3)
        self.assertAlmostEqual(seconds_of(appended["time"]), self.now(), delta=HOUR)
        self.advance(3 * HOUR)
        self.assertEqual(self.json("series append s --value 4")["removed"], 2)


class Backups(ClockCase):
    def run_backups(self, *words):
        done = self.run_program([BRAID, *words, "--json"])
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def count_after_prune(self, age):
        self.run_backups("backups", "prune", "b", "--older-than", age, "--yes")
        return len(self.run_backups("backups", "list", "b")["rows"])

    def test_a_graph_that_is_ahead_is_restored_and_pruned_by_the_real_time(self):
        self.create()
        with self.wrong_by(300 * DAY):
            self.set_age(31)
        for age in (32, 33, 34):
            self.set_age(age)
            self.run_backups("backup", self.graph, "b")
            self.advance(2 * HOUR)
        self.graph = self.folder / "restored"
        self.run_backups("restore", "b", self.graph, "--at", self.time_text(ago=3 * HOUR))
        self.assertEqual(self.age(), 33)
        self.braid("kv put theme dark")
        self.assertEqual(self.count_after_prune("5h"), 2)

    def test_a_prune_months_ahead_keeps_the_recent_backups(self):
        self.create()
        for days in (40, 1, 300, 0):
            self.set_age(days)
            self.run_backups("backup", self.graph, "b")
            self.advance(days * DAY)
        self.assertEqual(self.count_after_prune("30d"), 3)


class Operator(ClockCase, ServerCase):
    def test_one_accepted_write_is_the_way_back(self):
        for way_back in ("cleanup", "optimize", "kv put theme light"):
            with self.subTest(way_back):
                self.create()
                self.assertEqual(self.json("doctor")["commit_time_ahead_ms"], 0)
                self.advance(300 * DAY)
                self.braid("kv put theme dark")
                self.advance(-300 * DAY)
                error = self.refused("unavailable", "kv put theme red")
                self.assertIn("--accept-clock", json.dumps(error))
                self.braid(f"{way_back} --accept-clock")
                done = self.start("kv put theme blue")
                self.assertEqual((done.returncode, done.stderr), (0, b""))
                self.assertAlmostEqual(self.json("doctor")["commit_time_ahead_ms"] / 1000,
                                       300 * DAY, delta=HOUR)
                self.advance(-2 * DAY)
                self.refused("unavailable", "kv put theme red")
                self.advance(2 * DAY)
                self.verify()

    def test_the_first_write_warns_and_the_server_reports_the_lead(self):
        self.create()
        with self.wrong_by(9 * HOUR):
            self.braid("kv put theme dark")
        self.assertRegex(self.start("kv put theme light").stderr, rb"dated 5\d\d minutes ahead")
        self.assertEqual(self.start("kv put theme blue").stderr, b"")
        self.serve()
        lines = self.request("GET", "/metrics").body.decode().splitlines()
        metrics = dict(line.rsplit(" ", 1) for line in lines)
        ahead = int(metrics["braid_commit_time_ahead_seconds"])
        self.assertAlmostEqual(ahead, 9 * HOUR, delta=HOUR)

    def test_a_graph_that_an_earlier_release_left_ten_years_ahead(self):
        """See clock_ahead.md for its contents."""
        with tarfile.open(TESTS / "txn/process/clock_ahead.tar.gz") as archive:
            archive.extractall(self.folder)
        self.graph = self.folder / "g"
        self.advance(1_800_000_000 + 2 * HOUR + MINUTE - int(time.time()))
        self.assertEqual(self.claim_all(), [])
        self.assertEqual(self.consumed(), ["waiting"])
        self.refused("busy", "outbox claim --consumer c")
        self.assertEqual(self.age(f"--at {self.time_text(ago=HOUR)}"), 31)
        self.advance(15 * MINUTE)
        self.assertEqual(self.claim_all(), ["delayed", "leased"])
        self.assertEqual(sorted(self.consumed()), ["leased", "waiting"])
        self.assertEqual(self.json("outbox claim --consumer c")["epoch"], 2)
        self.braid("cleanup --older-than 1h --yes")
        self.assertEqual(self.age("--at main~1"), 31)
        self.assert_expired("main~2")
        self.verify()


if __name__ == "__main__":
    unittest.main()
