# SPDX-License-Identifier: Apache-2.0
"""The merge queue of a protection with conditions."""

import subprocess
import unittest

import braid
from branches_case import BranchesCase
from python_case import BRAID, TIMEOUT

START = ("CREATE CONSTRAINT FOR (n:P) REQUIRE n.tags MERGES BY UNION",
         "CREATE CONSTRAINT FOR (n:P) REQUIRE n.text MERGES BY EDITS",
         "CREATE (:P {name: 'Ann', bio: 'She codes.', tags: ['a'], text: 'A. B.', n: 0})"
         "-[:R {w: 1}]->(:P {name: 'Bob', n: 0})")
ANN = "MATCH (p:P {name: 'Ann'}) "
ALWAYS = {"always": "MATCH (n:Nothing) RETURN n"}


class QueueCase(BranchesCase):
    def protect(self, merge_if="additions", **more):
        self.start(*START, branches=())
        self.graph.protect(merge_if=merge_if, **more)

    def actor(self, name):
        return self.enterContext(braid.open(self.path, actor=name))

    def draft(self, statement):
        branch = self.graph.create_branch(f"b{next(self.serial)}")
        self.actor("agent").on(branch.branch).execute(statement)
        return branch

    def submit(self, branch):
        return self.graph.request(self.actor("agent").open_request(branch.branch, "t"))

    def outcome(self, request):
        now = self.graph.request(request.number)
        return now.state, now.allowed_by or now.queue, now.queue_reason

    def ann(self, name):
        return self.rows(ANN + f"RETURN p.{name}")[0][0]


class Conditions(QueueCase):
    def test_only_additions_merge_by_themselves(self):
        merged, referred = ("merged", "additions", None), ("open", "referred", "approvals")
        for statement, wanted in (
                ("CREATE (:P)-[:R]->(:Q)", merged), (ANN + "SET p.age = 3, p:Staff", merged),
                (ANN + "SET p.bio = 'She codes. She sails.'", merged),
                (ANN + "SET p.tags = ['b', 'a'], p.text = 'A. X. B.'", merged),
                (ANN + "SET p.name = 'Anne'", referred), (ANN + "SET p.tags = ['b']", referred),
                (ANN + "SET p.text = 'A. X.'", referred), (ANN + "REMOVE p.bio", referred),
                (ANN + "REMOVE p:P", referred), ("MATCH ()-[r]->() SET r.ended = 1", referred),
                ("MATCH ()-[r]->() DELETE r", referred),
                ("UNWIND range(1, 5000) AS n CREATE (:P {n: n})", merged),
                ("CREATE INDEX FOR (p:P) ON (p.age)", ("open", "referred", "schema"))):
            with self.subTest(statement):
                self.protect()
                self.assertEqual(self.outcome(self.submit(self.draft(statement))), wanted)

    def test_an_approval_merges_and_a_rejection_blocks(self):
        self.protect()
        request = self.submit(self.draft(ANN + "SET p.n = 1"))
        self.actor("strict").request(request.number).reject()
        request.approve()
        self.assertEqual(self.outcome(request), ("open", "referred", "rejected"))
        self.actor("strict").request(request.number).withdraw()
        self.assertEqual(self.outcome(request), ("merged", "approvals", None))
        self.assertEqual(self.graph.log()[0].actor, "merge-queue")

    def test_a_later_commit_waits_until_it_is_submitted(self):
        self.protect()
        branch = self.draft(ANN + "SET p.n = 1")
        request = self.submit(branch)
        branch.execute(ANN + "SET p.n = 0, p.age = 3")
        self.submit(self.draft("CREATE (:Q)"))
        self.assertEqual(self.outcome(request), ("open", None, None))
        self.graph.request(request.number).update()
        self.assertEqual(self.outcome(request), ("merged", "additions", None))

    def test_a_new_condition_decides_the_open_requests_oldest_first(self):
        self.protect()
        requests = [self.submit(self.draft(ANN + f"SET p.n = {n}")) for n in (1, 2)]
        self.graph.protect(merge_if=ALWAYS)
        self.assertEqual(list(map(self.outcome, requests)),
                         [("merged", "always", None), ("open", "sent_back", "touched")])
        self.assertEqual(self.graph.protections()[0].merge_if, {"additions": ""} | ALWAYS)
        self.graph.protect(drop_checks=["additions", "always"])
        self.assertEqual(self.outcome(self.submit(self.draft("CREATE ()"))), ("open", None, None))

    def test_a_failed_check_sends_the_request_back(self):
        self.protect(checks={"named": "MATCH (p:P) WHERE p.name IS NULL RETURN p"})
        request = self.submit(self.draft("CREATE (:P)"))
        self.assertEqual(self.outcome(request), ("open", "sent_back", "checks"))
        self.assertIn("named", request.comments[0].text)

    def test_a_condition_needs_a_query_and_a_name_of_its_own(self):
        self.protect()
        for wrong in ("other", {"additions": "RETURN 1"}, {"approvals": "RETURN 1"},
                      {"x": "CREATE ()"}):
            with self.subTest(wrong), self.assertRaises(braid.Error):
                self.graph.protect(merge_if=wrong)

    def test_a_request_that_is_being_resolved_holds_its_rows(self):
        self.protect(ALWAYS)
        first, second, third = (self.draft(ANN + f"SET p.n = {n}") for n in (1, 2, 3))
        self.submit(first)
        resolved, waiting = self.submit(second), self.submit(third)
        with self.assertRaises(braid.MergeConflictsError):
            second.merge("main", strategy="manual")
        later = self.submit(self.draft(ANN + "SET p.age = 3"))
        other = self.submit(self.draft("CREATE (:Q)"))
        self.assertEqual((self.outcome(later)[1], other.state), ("waiting", "merged"))
        self.assertIn(f"request {resolved.number}", later.check().blockers[-1].message)
        with self.assertRaisesRegex(braid.PreconditionFailedError, f"request {resolved.number}"):
            waiting.update(strategy="ours")
        second.resolve(second.conflicts()[0], braid.OURS)
        second.merge("main")
        self.graph.request(resolved.number).update()
        self.assertEqual(self.outcome(resolved), ("open", "referred", "touched"))
        self.actor("reviewer").request(resolved.number).approve()
        self.assertEqual((self.outcome(resolved)[0], self.ann("n")), ("merged", 2))
        self.assertEqual(self.outcome(later)[1], "sent_back")


class WorkItems(QueueCase):
    def drain(self, script, workers=1):
        self.graph.close()
        running = [subprocess.Popen(
            [BRAID, "work", "run", self.path, "--queue", "q", "--drain", "--on-branch", "--", "sh",
             "-c", f'"$0" mutate --branch "$BRAID_WORK_BRANCH" -e "{script}" && sleep 0.2', BRAID],
            stdout=subprocess.DEVNULL) for _ in range(workers)]
        self.assertEqual([each.wait(TIMEOUT) for each in running], [0] * workers)
        self.graph = self.enterContext(braid.connect(self.path))

    def start(self, *statements, branches):
        self.graph = braid.connect(self.path)
        for text in statements:
            self.graph.execute(text)

    def item(self, name):
        found = self.graph.command("work show", id=name)
        return found["state"], found["reason"]

    def test_tasks_that_keep_meeting_all_merge(self):
        self.protect(ALWAYS)
        for number in range(8):
            self.graph.command("work submit", queue="q", id=f"t{number}", payload="x")
        self.drain(ANN + "SET p.n = p.n + 1", workers=4)
        self.assertEqual({self.item(f"t{number}") for number in range(8)},
                         {("succeeded", "merged")})
        self.assertEqual((self.ann("n"), self.graph.requests()), (8, []))
        self.assertEqual([each.name for each in self.graph.branches()], ["main"])

    def test_a_task_that_rewrites_a_text_runs_again_on_the_other_task_s_sentence(self):
        self.protect(ALWAYS)
        self.graph.submit("q", "x")

        def rewrite(item):
            item.graph.execute(ANN + "SET p.text = toLower(p.text)")
            if item.attempt == 1:
                self.submit(self.draft(ANN + "SET p.text = p.text + ' C.'"))

        self.graph.work("q", rewrite, drain=True, on_branch=True)
        self.assertEqual(self.ann("text"), "a. b. c.")

    def test_a_dependant_waits_for_the_merge_and_a_closed_request_cancels_its_item(self):
        self.protect()
        self.graph.command("work submit", queue="q", id="first", payload="x")
        self.graph.command("work submit", queue="q", id="second", payload="x", depends_on=["first"])
        self.drain(ANN + "SET p.n = p.n + 1")
        self.assertEqual(self.item("first"), ("submitted", "merge_requested"))
        self.actor("reviewer").request(1).approve()
        self.assertEqual(self.item("first"), ("succeeded", "merged"))
        self.drain(ANN + "SET p.n = p.n + 1")
        self.assertEqual(self.rows(ANN + "RETURN p.n", self.graph.on(self.graph.request(2).source)),
                         [(2,)])
        self.graph.request(2).close()
        self.assertEqual(self.item("second"), ("cancelled", "request_closed"))


if __name__ == "__main__":
    unittest.main()
