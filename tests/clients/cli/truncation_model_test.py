# SPDX-License-Identifier: Apache-2.0
"""Random writes, branches, merges and cleanups, compared with dictionaries.

BRAID_TRUNCATION_SEEDS is the number of histories."""

import os
import random
import unittest

from graph_case import node
from tiers import sized
from truncation_case import TruncationCase, secret


class Model(TruncationCase):
    def fresh(self):
        self.written.append(secret(len(self.written)))
        return self.written[-1]

    def rows(self, branch):
        return self.versions[branch][-1][1]

    def step_write(self, branch):
        """A branch changes only rows with its own name, so merges never conflict."""
        name = f"{branch}-{self.random.randrange(4)}"
        rows = dict(self.rows(branch))
        if name in rows and self.random.random() < 0.4:
            del rows[name]
            commit = self.delete(branch, name)
        else:
            rows[name] = self.fresh()
            commit = self.put(branch, node(name, email=rows[name]))
        self.versions[branch].append((commit, rows))

    def step_entry(self, _):
        key = f"k{self.random.randrange(3)}"
        if self.stored.pop(key, None) and self.random.random() < 0.5:
            self.kv("delete", key)
        else:
            self.stored[key] = self.fresh()
            self.kv("put", key, self.stored[key])

    def step_branch(self, branch):
        if branch == "main":
            name = f"b{self.random.randrange(10**9)}"
            self.braid(f"branch create {name}")
            self.versions[name] = self.versions["main"][-1:]
        else:
            self.braid(f"branch delete {branch} --yes")
            del self.versions[branch]

    def step_merge(self, branch):
        if branch != "main" and self.merge(branch)["outcome"] != "already_up_to_date":
            rows = {name: value for source in ("main", branch)
                    for name, value in self.rows(source).items()
                    if name.startswith(branch) == (source == branch)}
            self.versions["main"].append((self.commits()[0], rows))

    def step_optimize(self, _):
        self.braid(self.random.choice(["optimize", "optimize", "optimize --checkpoint"]))

    def step_clean(self, branch):
        keep = self.random.choice([1, 2, 4])
        self.clean(f"--keep {keep}")
        self.verify()
        if self.random.random() < 0.4:
            self.drop_state()
        for versions in self.versions.values():
            del versions[:-keep]
            for commit, rows in versions:
                self.assertEqual(self.values("email", f"--at {commit}"), rows)
        self.assertEqual(self.entries(), self.stored)
        taken = self.random.choice(list(self.rows(branch).values()))
        refusal = self.start(f"mutate --branch {branch} -e",
                             f'insert Person {{ name: "x", email: "{taken}" }}')
        self.assertIn(b"unique", refusal.stderr)

    def run_history(self):
        self.written, self.stored = [], {}
        rows = {f"main-{i}": self.fresh() for i in range(12)}
        first = self.create(rows=[node(name, email=value) for name, value in rows.items()])
        self.versions = {"main": [(first, rows)]}
        steps = [self.step_write, self.step_entry, self.step_branch, self.step_merge,
                 self.step_optimize, self.step_clean]
        for step in self.random.choices(steps, [9, 2, 2, 2, 3, 2], k=70):
            step(self.random.choice(list(self.versions)))
        for branch in list(self.versions)[1:]:
            self.step_branch(branch)
        self.clean()
        kept = {*self.rows("main").values(), *self.stored.values()}
        self.assertEqual(set(self.holders(*self.written)), kept)
        self.assertLess(len(kept), len(self.written), "no value was removed")
        self.verify()

    def test_retained_versions_stay_and_all_other_values_go(self):
        for seed in range(int(os.environ.get("BRAID_TRUNCATION_SEEDS", sized("1", "2")))):
            with self.subTest(seed=seed):
                self.random = random.Random(seed)
                self.run_history()


if __name__ == "__main__":
    unittest.main()
