# SPDX-License-Identifier: Apache-2.0
"""Random histories with tags, forks and merges. After each cleanup, the files hold exactly the
values of the readable versions, and each of these is kept by the options or by a named holder.

BRAID_RETENTION_SEEDS is the number of histories."""

import json
import os
import random
import unittest

from graph_case import lines_of, node
from tiers import sized
from truncation_case import TruncationCase, secret


class Model(TruncationCase):
    def fresh(self):
        self.written.append(secret(len(self.written)))
        return self.written[-1]

    def record(self, branch, commit, rows, *merged):
        self.parents[commit] = [self.heads[branch], *merged]
        self.rows[commit], self.heads[branch] = rows, commit
        self.readable.append(commit)

    def ancestors(self, commit):
        found, left = set(), [commit]
        while left:
            if (at := left.pop()) and at not in found:
                found.add(at)
                left += self.parents[at]
        return found

    def last_commits(self, commit, count):
        if not commit or not count:
            return []
        return [commit, *self.last_commits(self.parents[commit][0], count - 1)]

    def step_write(self, branch):
        name, rows = f"n{self.random.randrange(6)}", dict(self.rows[self.heads[branch]])
        if name in rows and self.random.random() < 0.4:
            del rows[name]
            commit = self.delete(branch, name)
        else:
            rows[name] = self.fresh()
            commit = self.put(branch, node(name, email=rows[name]))
        self.record(branch, commit, rows)

    def step_name(self, _):
        kind, names, option = self.random.choice(
            [("tag", self.tags, "--at"), ("branch", self.heads, "--from")])
        name = f"{kind}{self.random.randrange(3)}"
        if names.pop(name, None):
            self.braid(f"{kind} delete {name}" + " --yes" * (kind == "branch"))
            return
        named = [*self.heads.values(), *self.tags.values()]
        lines = {at for head in named for at in self.last_commits(head, 99)}
        names[name] = self.random.choice([at for at in self.readable if at in lines][-8:] + named)
        self.braid(f"{kind} create {name} {option} {names[name]}")

    def step_merge(self, branch):
        source, theirs = self.random.choice([*self.heads.items(), *self.tags.items()])
        common = self.ancestors(theirs) & self.ancestors(self.heads[branch])
        bases = common - {parent for commit in common for parent in self.parents[commit]}
        if theirs in common or len(bases) > 1:
            return
        base, ours, other = (self.rows[at] for at in (*bases, self.heads[branch], theirs))
        changed = {name for name in {*base, *other} if base.get(name) != other.get(name)}
        if any(ours.get(name) not in (base.get(name), other.get(name)) for name in changed):
            return
        deletes = source in self.heads and source != "main" and self.random.random() < 0.4
        result = self.merge(f"{source} --into {branch}" + " --delete-branch" * deletes)
        if result["outcome"] != "already_up_to_date":
            rows = {name: value for side in (ours, other) for name, value in side.items()
                    if (name in changed) == (side is other)}
            self.record(branch, result["commit"], rows, theirs)
        if deletes:
            del self.heads[source]

    def step_optimize(self, _):
        self.braid(self.random.choice(["optimize", "optimize --all"]))

    def is_readable(self, commit):
        done = self.start(f"export --at {commit}")
        if done.returncode:
            self.assertIn(b"history_reclaimed", done.stderr)
            return False
        rows = [row["data"] for row in lines_of(done.stdout)]
        self.assertEqual({row["name"]: row["email"] for row in rows}, self.rows[commit])
        return True

    def step_clean(self, branch):
        keep = self.random.choice([1, 1, 2, 3])
        asked = {at for head in self.heads.values() for at in self.last_commits(head, keep)}
        asked &= set(self.readable)
        held = self.clean(f"--keep {keep}").get("held_by", [])
        self.verify()
        if self.random.random() < 0.4:
            self.drop_state()
        self.readable = list(filter(self.is_readable, self.readable))
        self.assertLessEqual(asked | set(self.tags.values()), set(self.readable))
        kept = asked | {holder["commit"] for holder in held}
        for one in (holder for holder in held if holder["kind"] == "merged_commit"):
            count = one["to_version"] - one["from_version"] + 1
            kept |= {at for at in self.readable if one["commit"] in self.last_commits(at, count)}
        values = {value for at in self.readable for value in self.rows[at].values()}
        self.assertEqual(values, {value for at in kept if at for value in self.rows[at].values()},
                         json.dumps(held))
        self.assertEqual(set(self.holders(*self.written)), values)
        for taken in list(self.rows[self.heads[branch]].values())[:1]:
            self.refused("constraint_violation", f"mutate --branch {branch} -e",
                         f'insert Person {{ name: "x", email: "{taken}" }}')

    def run_history(self):
        self.written, self.tags = [], {}
        self.parents, self.rows, self.readable, self.heads = {}, {}, [], {"main": None}
        rows = {f"n{i}": self.fresh() for i in range(6)}
        first = self.create(rows=[node(name, email=value) for name, value in rows.items()])
        self.record("main", first, rows)
        steps = [self.step_write, self.step_name, self.step_merge, self.step_optimize,
                 self.step_clean]
        for step in [*self.random.choices(steps, [12, 4, 7, 2, 2], k=70), self.step_clean]:
            step(self.random.choice(list(self.heads)))
        self.assertLess(len(self.readable), len(self.rows), "no version expired")

    def test_files_hold_exactly_the_values_of_the_kept_versions(self):
        for seed in range(int(os.environ.get("BRAID_RETENTION_SEEDS", sized("1", "2")))):
            with self.subTest(seed=seed):
                self.random = random.Random(seed)
                self.run_history()


if __name__ == "__main__":
    unittest.main()
