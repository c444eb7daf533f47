# SPDX-License-Identifier: Apache-2.0
"""Deleting jobs, and erasing rows from them."""

import json
import unittest

from graph_case import edge, node
from tiers import extended
from truncation_case import TruncationCase, secret

KEY, MAIL, NOTE, NAME = map(secret, range(4))
SCHEMA = """
node Person { name: String @key  email: String?  city: String?  hops: F64?  code: I64? @unique }
node Room { name: I64 @key  hops: F64? }
node Day { name: Date @key  hops: F64? }
edge Knows: Person -> Person
"""
ROWS = [node(KEY, email=MAIL, city="Oslo"), node("otto", city="Oslo"), edge(KEY, "otto"),
        node("7"), node(7, "Room"), node("2020-01-01", "Day")]
ERASED = "[erased]"


class JobRemovalCase(TruncationCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, ROWS)

    def submit(self, words, **options):
        return self.json(f"job submit {words} --options", json.dumps(options))["job"]

    def distances(self, source, words="--type Person --run"):
        return self.submit(f"--algorithm distances --write hops {words}", source=source)

    def states(self):
        return {row["job"]: row["state"] for row in self.json("job list")["rows"]}

    def options(self, number):
        return self.json(f"job status {number}")["options"]


class Delete(JobRemovalCase):
    @extended
    def test_a_published_job_leaves_its_values_and_its_number_is_not_used_again(self):
        self.distances(KEY)
        self.refused("confirmation_required", "job delete 1")
        for replayed in (False, True):
            done = self.json("job delete 1 --yes --key k")
            self.assertEqual((done["deleted"], done["state"], done["replayed"]),
                             (True, "succeeded", replayed))
        for words in ("status 1", "delete 1 --yes", "delete 2 --yes", "resume 1", "claim 1",
                      "cancel 1", "run 1", "stream 1 --type Person"):
            self.assertIn("not_found", self.start(f"job {words}").stderr.decode(), words)
        self.assertEqual(self.values("hops"), {KEY: 0, "otto": 1})
        self.clean()
        self.drop_state()
        self.assertEqual((self.submit("--external next"), self.states()), (2, {2: "submitted"}))
        self.verify()

    @extended
    def test_cleanup_then_leaves_the_job_in_no_file(self):
        self.submit(f"--external {NAME}", note=NOTE)
        self.submit("--external other", kept=1)
        self.json("job claim 1 --lease 1h")
        self.json("job fail 1 --token 1 --reason", secret("reason"))
        self.braid("optimize --checkpoint")
        self.clean()
        texts = (NAME, NOTE, secret("reason"))
        self.assertEqual(set(self.holders(*texts)), set(texts))
        self.json("job delete 1 --yes")
        self.clean()
        self.assertEqual(self.holders(*texts), {})
        self.assertEqual((self.states(), self.options(2)), ({2: "submitted"}, {"kept": 1}))
        self.verify()

    @extended
    def test_a_running_job_loses_its_lease_and_its_pin(self):
        self.submit("--external score --type Person --write hops")
        pinned = self.json("job claim 1 --lease 1h")["pinned"]
        self.put("main", node("otto", city="Bergen"))
        self.assertEqual(self.json("job delete 1 --yes")["state"], "running")
        self.refused("fenced", "job renew 1 --token 1")
        self.refused("fenced", "job fail 1 --token 1")
        self.refused("not_found", "job publish 1 --token 1 --data -", data="id,hops\notto,1\n")
        self.assertEqual(self.values("hops"), {})
        events = self.json("outbox claim --consumer c --domain job")["events"]
        self.assertEqual([one["kind"] for one in events], ["job.submit", "job.claim", "job.delete"])
        self.clean()
        self.refused("history_reclaimed", f"export --at {pinned}")


class Erase(JobRemovalCase):
    def erase(self, what, *texts):
        self.assertEqual(set(self.holders(*texts)), set(texts))
        preview = self.json(f"erase {what} --dry-run")
        report = self.json(f"erase {what} --yes")
        self.assertEqual((report["jobs"], report["unmatched"]), (preview["jobs"], []))
        self.assertEqual(self.holders(*texts), {})
        self.verify()
        return report["jobs"]

    def test_the_source_of_an_algorithm(self):
        self.distances(KEY)
        self.distances(f"Person:{KEY}", "")
        self.distances("otto")
        self.braid("optimize --checkpoint")
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY), [1, 2])
        for _ in range(2):
            self.assertEqual(self.states(), {1: "succeeded", 2: "cancelled", 3: "succeeded"})
            self.assertEqual([self.options(i)["source"] for i in (1, 2, 3)],
                             [ERASED, ERASED, "otto"])
            self.drop_state()
        self.assertNotIn(KEY, self.braid("outbox claim --consumer c --domain job --changes"))
        self.refused("not_found", f"erase --node Person {KEY} --yes")
        self.clean()
        self.verify()

    def test_keys_and_values_in_the_options_of_a_running_external_job(self):
        self.submit(f"--external for-{KEY}", seeds=["otto", KEY], weights={KEY: 1, "otto": 2},
                    notify=f"to <{MAIL}>", city="Oslo", rooms=[7, 70, 0.7], day="2020-01-01")
        self.submit("--external other --type Person", rounds=7, city="Oslo", day="2020-01-011")
        self.json("job claim 1 --lease 1h")
        self.assertEqual(
            self.erase(f"--node Person {KEY} --node Room 7 --node Day 18262", KEY, MAIL), [1])
        self.assertEqual(self.options(1), {
            "seeds": ["otto", ERASED], "weights": {"otto": 2}, "notify": ERASED, "city": "Oslo",
            "rooms": [ERASED, 70, 0.7], "day": ERASED})
        self.assertEqual(self.states(), {1: "cancelled", 2: "submitted"})
        self.refused("fenced", f"job fail 1 --token 1 --reason {KEY}")

    @extended
    def test_current_and_former_errors(self):
        for number in (1, 2):
            self.submit("--algorithm trianglecount --type Person --write code")
            self.refused("constraint_violation", f"job run {number}")
        self.submit("--external worker")
        self.json("job cancel 3 --reason", f"cannot reach {MAIL}.")
        self.json("job resume 2")
        self.assertIn(KEY, self.json("job status 1")["reason"])
        self.braid("optimize")
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY, MAIL), [1, 2, 3])
        self.assertEqual([self.json(f"job status {i}")["reason"] for i in (1, 2, 3)],
                         [ERASED, None, ERASED])
        self.assertEqual(self.states(), {1: "failed", 2: "submitted", 3: "cancelled"})

    @extended
    def test_jobs_that_outlived_the_row_and_a_deleted_job(self):
        self.distances(KEY)
        self.distances(KEY)
        self.delete("main", KEY)
        self.put("main", node("otto", city="Bergen"))
        self.clean()
        self.json("job delete 2 --yes")
        self.assertEqual(self.erase(f"--node Person {KEY}", KEY), [1, 2])
        self.assertEqual(self.states(), {1: "succeeded"})

    def test_the_same_id_in_another_type_stays(self):
        self.distances("7", "--type Room")
        self.distances("Room:7", "")
        self.distances("7", "--type Person")
        self.distances("18262", "--type Day")
        self.assertEqual(self.erase("--node Person 7 --node Day 2020-01-01"), [3, 4])
        self.braid("job run")
        self.assertEqual(self.people(kind="Room"), {7: {"hops": 0}})

    def test_schemaless_graph(self):
        self.create("schemaless", [{"labels": ["P"], "id": KEY, "data": {"mail": {"home": MAIL}}}])
        self.distances(KEY, "--type P --run")
        self.submit("--external P", to=MAIL, label="P", field="mail")
        self.assertEqual(self.erase(f"--node P {KEY}", KEY, MAIL), [1, 2])
        self.assertEqual(self.options(2), {"to": ERASED, "label": "P", "field": "mail"})


if __name__ == "__main__":
    unittest.main()
