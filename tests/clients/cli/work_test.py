# SPDX-License-Identifier: Apache-2.0
"""The `work` commands."""

import json
import signal
import subprocess
import unittest

from graph_case import GraphCase, lines_of, watched
from tiers import extended

MUTATE = '"$BRAID_BINARY" mutate --json --branch "$BRAID_WORK_BRANCH" -e '
CLAIM = "work claim --max-tenant-in-flight 2 --lease 1h"


class WorkCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.create()

    def submit(self, name, options=""):
        self.json(f"work submit --queue q --id {name} --payload {name} --backoff 0s {options}")

    def items(self):
        return {row["id"]: (row["state"], row["attempt"], row["reason"])
                for row in self.json("work list")["rows"]}


class Pruning(WorkCase):
    def prune(self, options="--older-than 0s"):
        return self.json(f"work prune {options}")["pruned"]

    @extended
    def test_only_the_chosen_final_items_go(self):
        for name in "abc":
            self.submit(name)
        self.submit("d", "--depends-on c")
        self.json(CLAIM)
        self.json("work finish a --epoch 1")
        self.json("work cancel b")
        self.json("work cancel d")
        self.assertEqual(self.prune("--older-than 1h"), 0)
        self.assertEqual(self.prune("--older-than 0s --queue other"), 0)
        self.refused("bad_request", "work prune --older-than 0s --state ready")
        self.assertEqual(self.prune("--older-than 0s --state cancelled"), 1)
        self.assertEqual(list(self.items()), ["a", "c", "d"])  # c has yet to notify d
        self.json("work cancel c")
        self.assertEqual(self.prune(), 3)
        self.expire()
        self.assertEqual(self.json("work stats")["rows"], [])
        self.verify()

    def test_an_old_ticket_does_not_fit_a_new_item_with_the_same_id(self):
        self.submit("a")
        self.submit("b", "--delay 1h")
        self.json(CLAIM)
        self.json("work finish a --epoch 1")
        self.prune()
        self.submit("a")
        self.assertEqual(list(self.items()), ["b", "a"])
        self.assertEqual(self.json(CLAIM)["epoch"], 2)
        self.refused("stale_fence", "work finish a --epoch 1")

    def test_more_items_than_one_commit_takes(self):
        self.json("work submit --queue q --deadline 2001-01-01 --items -",
                  data='{"payload": "p"}\n' * 1001)
        self.assertEqual(self.prune(), 1001)
        self.assertEqual(self.items(), {})


class Commands(WorkCase):
    def test_order_quota_and_each_transition(self):
        self.submit("a")
        self.submit("b", "--priority -1")
        self.submit("c", "--depends-on a --depends-on b")
        self.submit("d", "--deadline 2001-01-01")
        self.assertEqual([self.json(CLAIM)["id"] for _ in range(2)], ["b", "a"])
        self.refused("tenant_quota", CLAIM)
        self.assertEqual(self.json(CLAIM, "--tenant", "other")["outcome"], "empty")
        self.refused("busy", "work cancel a")
        self.assertEqual(self.json("work renew a --epoch 1")["state"], "running")
        self.assertEqual(self.json("work defer a --epoch 1 --delay 1h")["attempt"], 0)
        self.assertIsNone(self.json(CLAIM)["commit"])
        self.json("work finish b --epoch 1 --result out/b")
        self.assertEqual(self.json("work cancel a")["changed_work_item_ids"], ["a", "c"])
        self.expire()
        self.assertEqual(self.items(), {
            "a": ("cancelled", 0, None), "b": ("succeeded", 1, None),
            "c": ("cancelled", 0, "dependency_failed"),
            "d": ("dead_letter", 0, "deadline_exceeded")})
        self.assertEqual(self.json("work show b")["result"], "out/b")
        (row,) = self.json("work list --state cancelled --after a")["rows"]
        self.assertEqual(row["id"], "c")
        self.verify()

    def test_an_empty_claim_leaves_its_key_unused(self):
        self.assertEqual(self.json(f"{CLAIM} --key k")["outcome"], "empty")
        self.submit("a")
        for replayed in (False, True):
            claim = self.json(f"{CLAIM} --key k")
            self.assertEqual((claim["id"], claim["replayed"]), ("a", replayed))

    def test_bad_requests(self):
        self.submit("a")
        submit = "work submit --queue q --payload"
        for code, command in [("already_exists", f"{submit} p --id a"),
                              ("not_found", f"{submit} p --id b --depends-on b"),
                              ("bad_request", f"{submit} p --max-attempts 0"),
                              ("resource_limit", f"{submit} {'x' * 4097}"),
                              ("bad_request", "work claim --max-tenant-in-flight 0"),
                              ("bad_request", "work claim --max-tenant-in-flight 4097"),
                              ("stale_fence", "work finish a --epoch 1")]:
            self.refused(code, command)
        for command in ["work claim", f"{submit} p --deadline soon", "work run --queue q"]:
            self.braid(command, status=2)

    def test_a_refused_mutation_leaves_the_lease_and_the_key(self):
        self.submit("a")
        self.json(CLAIM)
        finish = "work finish a --epoch 1 --key k -e"
        self.refused("constraint_violation", finish, 'insert Knows { from: "Bob", to: "Nobody" }')
        for replayed in (False, True):
            receipt = self.json(finish, 'insert Knows { from: "Bob", to: "Alice" }')
            self.assertEqual(receipt["replayed"], replayed)
        self.assertEqual(self.edges(), [("Bob", "Alice"), ("Bob", "Carol")])

    @extended
    def test_a_file_is_checked_first_and_can_be_resumed_with_its_key(self):
        lines = [json.dumps({"payload": "p" * 4096 if n < 1000 else "p", "id": n})
                 for n in range(1001)]
        text = "\ufeff" + "\r\n".join(lines) + "\r\n\r\n"
        submit = "work submit --queue q --items - --key file"
        error = self.refused("bad_request", submit, data=text + '{"paylod": "p"}')
        self.assertEqual(int(error["details"]["line"]), 1003)
        self.assertEqual(self.items(), {})
        self.refused("not_found", submit, data=text + '{"payload": "p", "depends_on": ["x"]}')
        self.assertEqual(self.json(submit, data=text + '{"payload": "p", "depends_on": [7]}'),
                         {"submitted": 1002, "commits": 2, "replayed": False})
        (row,) = self.json("work stats")["rows"]
        self.assertEqual((row["ready"], row["submitted"]), (1001, 1))


class Run(WorkCase):
    def drain(self, options, script):
        output = self.output(f"work run --queue q --drain --json {options} -- sh -c", script)
        return [(row["state"], row["reason"]) for row in lines_of(output)]

    def worker(self, options=""):
        """A worker whose command has started and will run until it is told to stop."""
        script = 'trap "echo stopped; exit 0" TERM; echo started; sleep 100 & wait'
        process = watched(self, subprocess.Popen(
            self.command_line(f"work run --queue q --drain {options} -- sh -c", script),
            stdout=subprocess.PIPE, env=self.environment, text=True), self.timeout)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)  # it then stops its command
        self.assertEqual(process.stdout.readline(), "started\n")
        return process

    def test_the_payload_reaches_the_command_unchanged(self):
        payload = "$(touch x); 'é' \"*\"\n"
        self.json("work submit --queue q --id a --tenant t:1 --payload", payload)
        names = [f"BRAID_WORK_{name}" for name in ("PAYLOAD", "ID", "ATTEMPT", "TENANT")]
        self.assertEqual(
            self.braid("work run --queue q --tenant t:1 --drain --on-branch -- printenv", *names),
            f"{payload}\na\n1\nt:1\na attempt 1: succeeded\n")
        self.assertEqual(self.branches(), ["main"])

    def test_failures_are_retried_unless_they_are_fatal(self):
        self.submit("3", "--max-attempts 2")
        self.submit("9")
        self.assertEqual(self.drain("--fatal-status 9", "exit $BRAID_WORK_PAYLOAD"), [
            ("ready", "exit_status:3"), ("dead_letter", "exit_status:3"),
            ("failed", "exit_status:9")])
        self.submit("slow", "--max-attempts 1")
        self.assertEqual(self.drain("--timeout 50ms", "sleep 100"), [("dead_letter", "timeout")])

    def test_a_conflict_is_retried_and_the_merge_is_the_commit_that_finishes(self):
        self.submit("a")
        age = MUTATE + """'update Person set { age: %d } where name = "Bob"'"""
        script = f"{age % 1}; BRAID_WORK_BRANCH=main; [ $BRAID_WORK_ATTEMPT = 2 ] || {age % 2}"
        self.assertEqual(self.drain("--on-branch", script),
                         [("ready", "touched"), ("succeeded", None)])
        self.assertEqual(self.values("age")["Bob"], 1)
        self.assertEqual(self.commits()[0], self.commits("--domain work")[0])
        self.assertEqual(self.branches(), ["main"])
        self.verify()

    def test_a_finish_cannot_discard_the_commits_of_its_attempt(self):
        self.submit("a")
        script = MUTATE + """'update Person set { age: 1 } where name = "Bob"'
            [ $BRAID_WORK_ATTEMPT = 1 ] || merge="--merge $BRAID_WORK_BRANCH"
            "$BRAID_BINARY" work finish a --epoch $BRAID_WORK_EPOCH $merge"""
        self.assertEqual([state for state, _ in self.drain("--on-branch", script)],
                         ["ready", "succeeded"])
        self.assertEqual(self.values("age")["Bob"], 1)

    def test_a_missing_program_or_branch_costs_no_attempt(self):
        self.submit("a")
        self.braid("work run --queue q --drain -- ./missing", status=1)
        self.braid("work run --queue q --drain --on-branch --branch missing -- true", status=3)
        self.assertEqual(self.items(), {"a": ("ready", 0, "worker_stopped")})

    def test_a_signal_stops_the_command_and_gives_the_attempt_back(self):
        self.submit("a")
        worker = self.worker("--on-branch")
        worker.terminate()
        self.assertEqual(worker.stdout.readline(), "stopped\n")
        self.assertEqual(worker.wait(), 128 + signal.SIGTERM)
        self.assertEqual(self.items(), {"a": ("ready", 0, "worker_stopped")})
        self.assertEqual(self.branches(), ["main"])

    def test_the_lease_is_renewed_and_its_loss_stops_the_command(self):
        self.submit("a")
        worker = self.worker("--lease 3s")
        self.wait_until(lambda: self.items()["a"][0] == "running")
        epoch = self.json("work show a")["epoch"]
        self.json(f"work finish a --epoch {epoch} --outcome cancelled")
        self.assertEqual(worker.stdout.readline(), "stopped\n")
        self.assertEqual(worker.wait(), 0)


if __name__ == "__main__":
    unittest.main()
