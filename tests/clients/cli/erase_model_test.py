# SPDX-License-Identifier: Apache-2.0
"""After random writes and erasures, every version equals a model of plain dictionaries."""

import os
import random
import unittest

from graph_case import edge, lines_of, node
from tiers import sized
from truncation_case import TruncationCase, secret


def without(version, key):
    """A version maps the key of a node to its city, and the id of an edge to its endpoints."""
    return {name: value for name, value in version.items()
            if name != key and not (isinstance(value, tuple) and key in value)}


class Model(TruncationCase):
    def commit(self, branch, commit, version):
        self.heads[branch] = self.versions[commit] = version

    def write(self, branch, keys):
        version = dict(self.heads[branch])
        rows = []
        for key in keys:
            version[key] = secret(self.random.random())
            self.texts.setdefault(key, [key]).append(version[key])
            rows.append(node(key, city=version[key]))
        for source in keys:
            name = secret(self.random.random())
            version[name] = (source, self.random.choice(sorted(version.keys() & self.keys)))
            rows.append(edge(*version[name], id=name))
        self.commit(branch, self.put(branch, *rows), version)

    def erase(self, key):
        kind = "--node Person" if key in self.keys else "--edge Knows"
        self.braid(f"erase {kind} {key} --yes --if-exists")
        self.assertEqual(self.holders(*self.texts.pop(key, [key])), {})
        self.erased += any(key in rows for rows in self.versions.values())
        self.heads = {name: without(rows, key) for name, rows in self.heads.items()}
        self.versions = {name: without(rows, key) for name, rows in self.versions.items()}
        self.verify()
        if self.random.random() < 0.5:
            self.drop_state()
        for commit, version in self.versions.items():
            rows = lines_of(self.output(f"export --at {commit}"))
            self.assertEqual(version, dict(
                (row["data"]["name"], row["data"]["city"]) if "type" in row
                else (row["data"]["id"], (row["from"], row["to"])) for row in rows))

    def step(self, number):
        branch = self.random.choice(sorted(self.heads))
        present = sorted(self.heads[branch].keys() & self.keys)
        [action] = self.random.choices(["write", "delete", "fork", "flush", "expire"],
                                       [6, 2, 1, 3, 1])
        if number % 6 == 5:
            self.erase(self.random.choice(self.keys + sorted(self.heads[branch])))
        elif action == "write":
            self.write(branch, self.random.sample(self.keys, 2))
        elif action == "delete":
            key = self.random.choice(present)
            self.commit(branch, self.delete(branch, key), without(self.heads[branch], key))
        elif action == "fork":
            self.braid(f"branch create b{number} --from {branch}")
            self.heads[f"b{number}"] = self.heads[branch]
        elif action == "flush":
            self.braid("optimize")
        else:
            self.clean("--keep 2")
            self.versions = {commit: self.versions[commit] for name in self.heads
                             for commit in self.commits(f"--branch {name} --limit 2")}

    def test_every_version_loses_the_entity_and_nothing_else(self):
        for seed in range(int(os.environ.get("BRAID_ERASE_SEEDS", sized("1", "4")))):
            with self.subTest(seed=seed):
                self.random = random.Random(seed)
                self.keys = [secret(number) for number in range(16)]
                self.heads, self.versions, self.texts = {"main": {}}, {}, {}
                self.erased = 0
                self.create(rows=[])
                self.write("main", self.keys)
                for number in range(24):
                    self.step(number)
                self.assertGreater(self.erased, 0)


if __name__ == "__main__":
    unittest.main()
