# SPDX-License-Identifier: Apache-2.0
"""`revert --request` is killed between its steps, and retried with the same key."""

import unittest

from graph_case import node
from kill_case import KillCase
from tiers import extended, sized

CALLS = sized(("fdatasync",), ("pwrite", "sync"))
PEOPLE = {"Alice", "Bob", "Carol"}


class UndoRequests(KillCase):
    def begin(self):
        """Returns the first commit. The agent adds Eve after it."""
        first = self.create()
        self.braid("mutate --as agent -e", "CREATE (:Person {name: 'Eve'})")
        return first

    def progress(self):
        """The numbers of new branches, of their own commits, and of requests."""
        branches = [name for name in self.branches() if name != "main"]
        commits = {commit for name in branches for commit in self.commits(f"--branch {name}")}
        requests = self.json("request list --state all")["rows"]
        return len(branches), len(commits - set(self.commits())), len(requests)

    def assert_retries_complete(self, command, meanwhile, people):
        """`people` are those of main once the request is merged."""
        stages = set()
        for _ in self.each_kill(CALLS, command):
            self.braid("cleanup")  # recovers the log
            stage = self.progress()
            stages.add(stage)
            if stage != (0, 0, 0):  # until the branch exists, HEAD may name another commit
                meanwhile()
            result = self.json(command)
            self.assertEqual((result["request"], result["replayed"]), (1, stage == (1, 1, 1)))
            again = self.json(command)
            self.assertEqual([again[name] for name in ("request", "branch", "commit", "replayed")],
                             [1, result["branch"], result["commit"], True])
            self.assertEqual(self.progress(), (1, 1, 1))
            shown = self.json("request show 1")
            self.assertEqual((shown["state"], shown["source"], shown["commit"]),
                             ("open", result["branch"], result["commit"]))
            if stage == (0, 0, 0):
                meanwhile()
            self.braid(f"request merge 1 --commit {result['commit']}")
            self.assertEqual(set(self.people()), people)
            self.verify()
        self.assertEqual(stages, {(0, 0, 0), (1, 0, 0), (1, 1, 0), (1, 1, 1)})

    def test_a_retry_undoes_the_same_commit_although_head_has_moved(self):
        self.begin()
        self.assert_retries_complete("revert HEAD --request --key k --as ada",
                                     lambda: self.put("main", node("Fay")), PEOPLE | {"Fay"})

    @extended
    def test_an_actor_is_undone_once_on_a_protected_branch(self):
        first = self.begin()
        self.braid("branch protect main --approvals 0")
        self.assert_retries_complete(f"revert --actor agent --since {first} --request --key k",
                                     lambda: None, PEOPLE)


if __name__ == "__main__":
    unittest.main()
