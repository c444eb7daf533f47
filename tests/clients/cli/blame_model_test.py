# SPDX-License-Identifier: Apache-2.0
"""Blame on random histories, against a model that carries each value's origin forward.

BRAID_BLAME_SEEDS is the number of histories. Odd seeds use a schemaless graph."""

import os
import random
import unittest
from typing import NamedTuple

from graph_case import GraphCase
from tiers import sized

PROPERTIES = "abc"
SCHEMA = "node P {\n name: String @key\n a: I64?\n b: I64?\n c: I64?\n}"
BLAME = ("MATCH (p:P) CALL history.blame(p) "
         "YIELD property, value, commit, actor, merged_by, merge_commit, complete "
         "WHERE property <> '@label' "
         "RETURN p.name, property, value, commit, actor, merged_by, merge_commit, complete")


class Origin(NamedTuple):
    path: tuple[str, ...]  # the commits that carried the value, from the one that set it
    merge: str | None


def row_of(cells, name):
    return {cell: value for cell, value in cells.items() if cell[0] == name}


def three_way(base, ours, theirs, strategy):
    """None if one side inserts or deletes a row that the other side changes differently."""
    for name, _ in ours | theirs:
        was, one, other = (row_of(side, name) for side in (base, ours, theirs))
        if was != one != other != was and not (was and one and other):
            return None
    merged = {}
    for cell in ours | theirs:
        was, one, other = (side.get(cell) for side in (base, ours, theirs))
        merged[cell] = other if was == one or (was != other and strategy == "theirs") else one
    return merged


class Model(GraphCase):
    def commit(self, branch, cells, *words, merged=()):
        actor = f"actor{len(self.cells)}"
        commit = self.json(*words, "--as", actor).get("commit")
        cells = {cell: value for cell, value in cells.items() if value is not None}
        if commit in self.cells:
            self.assertEqual(cells, self.cells[self.heads[branch]])
            return
        parents = [self.heads[branch], *merged]
        origins = dict.fromkeys(cells, Origin((commit,), None))
        for parent in reversed(parents):
            for cell, _ in cells.items() & self.cells[parent].items():
                path, merge = self.origins[parent][cell]
                origins[cell] = Origin((*path, commit), commit if parent in merged else merge)
        self.cells[commit], self.origins[commit], self.parents[commit] = cells, origins, parents
        self.actors[commit], self.heads[branch] = actor, commit
        self.exact[commit] = {name for name, _ in cells if self.is_exact(commit, name)}

    def is_exact(self, commit, name):
        """Whether cleanup stores the blame of the row while all of its history can be read."""
        parent, *merged = self.parents[commit]
        if row_of(self.cells[commit], name) == row_of(self.cells[parent], name):
            return name in self.exact[parent]
        if merged:
            return not self.has_expired
        return name in self.exact[parent] and any(
            origin.merge for origin in row_of(self.origins[commit], name).values())

    def ancestors(self, commit):
        found, left = set(), [commit]
        while left:
            if (at := left.pop()) and at not in found:
                found.add(at)
                left += self.parents[at]
        return found

    def is_readable(self, commit):
        if commit in self.doubtful:
            self.doubtful.remove(commit)
            if b"history_reclaimed" in self.start(f"export --at {commit}").stderr:
                self.expired.add(commit)
        return commit not in self.expired

    def step_write(self, branch):
        cells = self.cells[self.heads[branch]]
        names = sorted({name for name, _ in cells})
        if len(names) < 3:
            name = f"n{len(self.cells)}"
            text, change = f"CREATE (:P {{name: '{name}', a: 0}})", {"name": name, "a": 0}
        else:
            name, key = self.random.choice(names), self.random.choice(PROPERTIES)
            value = self.random.choice([1, 2, 3, None])
            text, change = f"SET p.{key} = {value or 'null'}", {key: value}
            if self.random.random() < 0.08:
                text, change = "DELETE p", dict.fromkeys(["name", *PROPERTIES])
            text = f"MATCH (p:P {{name: '{name}'}}) {text}"
        self.commit(branch, cells | {(name, key): value for key, value in change.items()},
                    f"mutate --branch {branch} -e", text)

    def step_fork(self, branch):
        if len(self.heads) < 4 and (name := f"b{len(self.cells)}") not in self.heads:
            self.braid(f"branch create {name} --from {branch}")
            self.heads[name] = self.heads[branch]

    def combine(self, branch, base, theirs, command, merged=()):
        strategy = self.random.choice(["ours", "theirs"])
        cells = three_way(*(self.cells[at] for at in (base, self.heads[branch], theirs)), strategy)
        if cells is not None:
            self.commit(branch, cells, f"{command} --strategy {strategy}", merged=merged)
        return cells is not None

    def step_merge(self, branch):
        source, theirs = self.random.choice(list(self.heads.items()))
        common = self.ancestors(theirs) & self.ancestors(self.heads[branch])
        bases = common - {parent for commit in common for parent in self.parents[commit]}
        if theirs in common or len(bases) > 1:
            return
        deletes = source != "main" and self.random.random() < 0.4
        command = f"branch merge {source} --into {branch}" + " --delete-branch" * deletes
        if self.combine(branch, *bases, theirs, command, [theirs]) and deletes:
            del self.heads[source]

    def step_revert(self, branch):
        ancestors = self.ancestors(self.heads[branch])
        commit = self.random.choice([at for at in self.parents if at in ancestors][-4:])
        parent = self.parents[commit][0]
        if self.is_readable(commit) and self.is_readable(parent):
            self.combine(branch, commit, parent, f"revert {commit} --branch {branch}")

    def step_maintain(self, branch):
        """None of these may expire a version that blame needs."""
        self.braid(self.random.choice(
            ["optimize", "optimize --all", "cleanup", "cleanup --keep 999 --yes"]))
        self.step_check(branch)

    def step_expire(self, branch, kept=(1, 3, 8)):
        self.braid(f"cleanup --keep {self.random.choice(kept)} --yes")
        self.doubtful, self.has_expired = set(self.parents) - self.expired, True
        self.step_check(branch)

    def step_check(self, branch):
        head = self.heads[branch]
        self.check(head, f"--branch {branch}")
        if (parent := self.parents[head][-1]) and self.is_readable(parent):
            self.check(parent, f"--at {parent}")

    def check(self, at, options):
        rows = self.query(BLAME, options)
        self.assertCountEqual([(row[:2], row[2]) for row in rows], self.cells[at].items())
        for name, key, _, commit, actor, merged_by, merge, is_complete in rows:
            origin = self.origins[at][name, key]
            self.assertEqual(merged_by, self.actors.get(merge))
            if is_complete or name in self.exact[at]:
                self.assertTrue(is_complete)
                self.assertEqual((commit, actor), (origin.path[0], self.actors[commit]))
                self.assertEqual(merge, origin.merge if origin.merge in origin.path[1:] else None)
            else:
                self.assertFalse(all(self.is_readable(parent) for step in origin.path
                                     for parent in self.parents[step]))
                self.assertIn(actor, [self.actors[commit]] + [None] * len(self.parents[commit][1:]))
                if all(len(self.parents[step]) == 1 for step in origin.path):
                    self.assertIn(commit, origin.path)
            self.seen.add((is_complete, merge is not None))

    def run_history(self, seed):
        self.random, self.graph = random.Random(seed), self.folder / str(seed)
        self.braid("init --schemaless" if seed % 2 else "init --schema -", data=SCHEMA)
        self.cells, self.origins, self.parents, self.actors = {None: {}}, {}, {}, {}
        self.heads, self.doubtful, self.expired = {"main": None}, set(), set()
        self.exact, self.has_expired = {None: set()}, False
        steps = [self.step_write, self.step_fork, self.step_merge, self.step_revert,
                 self.step_maintain, self.step_check]
        for _ in range(3):
            self.step_write("main")
        for _ in range(2):
            for step in [*self.random.choices(steps, [12, 3, 9, 2, 1, 2], k=45), self.step_expire]:
                step(self.random.choice(list(self.heads)))
        for _ in range(6):
            self.step_write("main")
        # A row without merged values has no stored blame, so its name ends up incomplete.
        for a in 1, 2:
            cells = self.cells[self.heads["main"]] | {("last", "name"): "last", ("last", "a"): a}
            self.commit("main", cells, "mutate -e", f"MERGE (p:P {{name: 'last'}}) SET p.a = {a}")
        self.step_expire("main", kept=[1])

    def test_blame_names_the_commit_that_set_each_value(self):
        self.seen = set()
        for seed in range(int(os.environ.get("BRAID_BLAME_SEEDS", sized("1", "2")))):
            with self.subTest(seed=seed):
                self.run_history(seed)
        self.assertLessEqual({(True, True), (True, False), (False, False)}, self.seen)


if __name__ == "__main__":
    unittest.main()
