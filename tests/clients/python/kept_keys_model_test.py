# SPDX-License-Identifier: Apache-2.0
"""Random histories of updates that keep index keys (kept_keys_case.py)."""

import unittest

from kept_keys_case import CHOICES, EDGES, LABELS, NAMES, NODES, KeptKeysCase, ballast, random_node
from schemaless_model import merged
from tiers import sized


class RandomHistories(KeptKeysCase):
    def write(self, graph, model, keys):
        """One random change to some of the rows."""
        chance = self.chance
        keys = chance.sample(keys, chance.choice([1, len(keys) // 3, len(keys)]))
        present = [key for key in keys if key in model]
        nodes = [key for key in present if key in NODES]
        name, value = chance.choice(NAMES), chance.choice([*CHOICES, None])
        kind = chance.randrange(8)
        if kind == 0 and nodes:
            self.relabel(graph, model, nodes, chance.choice(LABELS), chance.random() < 0.5)
        elif kind == 1 and nodes:
            self.delete(graph, model, nodes[:10])
        elif kind == 2 and nodes:
            self.merge_frame(graph, model, nodes, name, chance.choice([1, 1.0, "x"]))
        elif kind == 3 and present:
            self.put(graph, model, {key: model[key].having(**{name: value}) for key in present},
                     "replace")
        elif kind == 4 and present != keys:
            self.put(graph, model, {key: random_node(chance, NODES.index(key))
                                    for key in keys if key not in model}, "append")
        else:
            self.update(graph, model, {key: {name: chance.choice([value, value, *CHOICES[2:5]])}
                                       for key in present})

    def plain_write(self):
        self.write(self.graph, self.model, NODES + EDGES)

    def bulk_write(self, graph=None):
        """Its rows go to a fragment that is newer than some unflushed rows."""
        keys = self.chance.sample(NODES, 20)
        rows = {key: self.model[key].having(c=self.chance.choice(CHOICES)) if key in self.model
                else random_node(self.chance, NODES.index(key)) for key in keys}
        self.put(graph or self.graph, self.model,
                 rows | ballast(f"{self.chance.getrandbits(24):06x}" * 10_000), "replace")

    def transaction(self):
        with self.graph.transaction() as transaction:
            for _ in range(4):
                self.write(transaction, self.model, NODES + EDGES)
                if self.chance.random() < 0.1:
                    self.bulk_write(transaction)
            self.check(transaction)

    def branch_and_merge(self):
        base, model = dict(self.model), dict(self.model)
        side = self.graph.create_branch("side")
        for _ in range(self.chance.randint(1, 3)):
            self.write(side, model, NODES[:20] + EDGES[:15])
        if self.chance.random() < 0.7:
            self.write(self.graph, self.model, NODES[20:40] + EDGES[15:])
            shared = [key for key in NODES[40:] if key in base]
            self.assign(side, model, shared, a=self.chance.choice(CHOICES))
            self.assign(self.graph, self.model, shared, b=self.chance.choice(CHOICES))
        if self.chance.random() < 0.3:
            self.graph.command("optimize")
        self.check(side, model)
        self.graph.merge("side", delete_source=True)
        self.model = merged(base, self.model, model)

    def revert(self):
        commit, model = self.chance.choice(self.past)
        self.check(self.graph.at(commit), model)
        self.graph.revert(to=commit)
        self.model = dict(model)

    def undo(self):
        before, keys = dict(self.model), [key for key in NODES if key in self.model]
        self.assign(self.graph, self.model, keys, a="undone")
        commit, after = self.graph.log(1)[0].id, dict(self.model)
        self.assign(self.graph, self.model, keys, b=1)
        self.graph.revert(commit)
        self.model = merged(after, self.model, before)

    def flush(self):
        self.graph.command("optimize", all=self.chance.random() < 0.5)

    def cleanup(self):
        keep = self.chance.choice([1, 3])
        self.graph.command("cleanup", keep=keep, yes=True)
        kept = {commit.id for commit in self.graph.log(keep)}
        self.past = [(commit, model) for commit, model in self.past if commit in kept]

    def test_lookups_agree_with_the_model(self):
        steps = [self.plain_write] * 6 + [self.transaction, self.branch_and_merge] * 2 + [
            self.bulk_write, self.revert, self.undo, self.flush, self.cleanup, self.reopen]
        for seed in range(sized(2, 24)):
            self.begin(seed, is_shredded=seed % 2 == 1)
            self.graph.execute("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.k IS UNIQUE")
            self.past, done = [], []
            with self.subTest(seed=seed, steps=done):
                for step in self.chance.choices(steps, k=30):
                    self.past.append((self.graph.log(1)[0].id, dict(self.model)))
                    done.append(step.__name__)
                    step()
                    self.check()
                self.check_to_the_end()
            self.graph.close()


if __name__ == "__main__":
    unittest.main()
