# SPDX-License-Identifier: Apache-2.0
"""Merges, history, erasure and row rules over properties that are stored as columns."""

import random
import unittest

import braid
from schemaless_model import SCALARS, VALUES, ModelCase, exact, merged, node, records, varied_model
from tiers import sized

ROWS = 8300
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules:
  - {actors: "*", type: A, where: row.word = 'tea'}
  - {actors: "*", type: A, where: row.rare7 IS NOT NULL}
  - {actors: "*", type: S, where: row.real > 0}
"""


class History(ModelCase):
    def setUp(self):
        super().setUp()
        self.chance = random.Random(1)
        self.loaded = self.start(varied_model(ROWS))
        self.assert_shredded()
        self.keys = [key for key, row in self.model.items() if row.data]

    def scramble(self, graph, model, name, count):
        self.update(graph, model, {key: {name: self.chance.choice([*SCALARS, None])}
                                   for key in self.chance.sample(self.keys, count)})
        return graph.log(1)[0].id

    def check(self):
        rows = self.nodes()
        rows.elements()
        rows.equality("odd", SCALARS)
        self.assert_verifies()

    def check_diff(self, changes, before, after):
        def text(model, key):
            return exact(model[key].data if key in model else None)

        self.assert_same(
            ((change.id, exact(change.before), exact(change.after)) for change in changes),
            ((key, text(before, key), text(after, key)) for key in before | after
             if text(before, key) != text(after, key)), "the diff")

    def test_merge_joins_the_properties_of_both_sides(self):
        for count in sized([1000], [100, 1000, len(self.keys)]):
            base, model = dict(self.model), dict(self.model)
            side = self.graph.create_branch("side")
            self.scramble(side, model, "any", count)
            self.scramble(self.graph, self.model, "odd", count)
            self.graph.command("optimize", all=True)
            self.check_diff(self.graph.changes("side"), base, model)
            self.graph.merge("side", delete_source=True)
            self.model = merged(base, self.model, model)
            self.check()

    def test_values_of_different_types_conflict(self):
        side = self.graph.create_branch("side")
        pairs = dict(zip(self.keys, [(1, 1.0), (0.0, -0.0), (1, True), ("1", 1)], strict=False))
        theirs = {key: {"k2": pairs[key][1] if key in pairs else 0} for key in self.keys}
        model = dict(self.model)
        self.update(side, model, theirs)
        self.update(self.graph, self.model, {key: {"k2": pair[0]} for key, pair in pairs.items()})
        self.graph.command("optimize", all=True)
        self.assert_shredded(3)
        error = self.fails(braid.MergeConflictsError, self.graph.merge, "side")
        self.assertEqual(len(error.conflicts), len(pairs))
        self.graph.merge("side", strategy="theirs")
        self.model = model
        self.check()

    def test_property_that_moves_out_of_the_rest_is_no_change(self):
        before = dict(self.model)
        added = {f"m{k}": node("A", {"odd": VALUES[k % len(VALUES)], "rare7": k})
                 for k in range(3000)}
        self.graph.load(records(added))
        self.model |= added
        self.graph.command("optimize", all=True)
        self.check_diff(self.graph.diff(self.loaded), before, self.model)
        self.check()

    def test_diff_blame_and_revert(self):
        first = dict(self.model)
        changed = self.scramble(self.graph, self.model, "odd", 5000)
        second = dict(self.model)
        last = self.scramble(self.graph, self.model, "any", 3000)
        self.graph.command("optimize", all=True)
        self.check_diff(self.graph.diff(self.loaded, changed), first, second)
        self.check_diff(self.graph.diff(last, self.loaded), self.model, first)
        for key in self.keys[7:3000:100]:
            expected = []
            for name, value in self.model[key].data.items():
                is_new = exact(first[key].data.get(name)) != exact(value)
                commit = {"odd": changed, "any": last}[name] if is_new else self.loaded
                expected.append((name, exact(value), commit))
            self.assert_same(((line.property, exact(line.value), line.commit)
                              for line in self.graph.blame("*", key) if line.property != "@label"),
                             expected, f"the blame of {key}")
        self.graph.revert(changed)
        self.model = merged(second, self.model, first)
        self.check()
        self.graph.revert(to=self.loaded)
        self.model = first
        self.check()

    def test_cherry_pick_takes_one_commit(self):
        for count in sized([1000], [100, len(self.keys)]):
            side, model = self.graph.create_branch("side"), dict(self.model)
            self.scramble(side, model, "mixed", 1000)
            before = dict(model)
            picked = self.scramble(side, model, "any", count)
            after = dict(model)
            self.scramble(side, model, "word", 1000)
            self.scramble(self.graph, self.model, "odd", 1000)
            self.graph.command("optimize", all=True)
            self.graph.cherry_pick(picked)
            self.model = merged(before, self.model, after)
            self.check()
            self.graph.delete_branch("side")


class Erasure(ModelCase):
    def test_erased_text_is_in_no_file(self):
        # No other text shares a prefix or a pair of letters with these, so none is abbreviated.
        secrets = {"column": "QZXJQKVZ", "rest": "WQJZXKQV", "name": "XKZQWVJQ",
                   "label": "ZJVQXWKZ", "update": "VXQKJZWX"}
        model, victim = varied_model(ROWS, 200), "n000500"
        model[victim] = node(["A", secrets["label"]], {
            "k": 500, "word": secrets["column"], "odd": secrets["rest"], secrets["name"]: 1})
        loaded = self.start(model)
        self.assert_shredded()
        side = self.graph.create_branch("side")
        neighbours = [f"n{k:06}" for k in range(490, 510)]
        self.update(self.graph, self.model, {victim: {"word": secrets["update"]}})
        self.graph.command("optimize", all=True)
        self.update(self.graph, self.model, {key: {"real": 1.5} for key in neighbours})
        side_model = dict(model)
        self.update(side, side_model, {key: {"real": 2.5} for key in neighbours})
        self.graph.close()
        for place, text in secrets.items():
            with self.subTest(place):
                holders = self.files_with(text.encode())
                self.assertTrue(holders & self.shredded_files())
                self.assertIn(".idx", {path.suffix for path in holders})

        self.cli("erase", self.path, "--node", "*", victim, "--yes")
        for text in secrets.values():
            self.assertEqual(self.files_with(text.encode()), set())
        self.assert_shredded()
        self.reopen()
        for graph, rows in ((self.graph, self.model), (self.graph.at(loaded), model),
                            (self.graph.on("side"), side_model)):
            left = {key: row for key, row in rows.items() if victim not in (key, *row.ends)}
            self.nodes(graph, left).elements()
            self.nodes(graph, left).equality("k", range(488, 512))
            self.nodes(graph, left).equality("word", ["tea", secrets["column"], secrets["update"]])
            self.nodes(graph, left, "A").members()
            self.nodes(graph, left, secrets["label"]).members()
            self.edges(graph, left).elements()
        self.assert_verifies()


class RowRules(ModelCase):
    def visible(self):
        def passes(row):
            if row.ends:
                return (all(passes(self.model[end]) for end in row.ends)
                        and ("S" not in row.labels or row.data.get("real", 0) > 0))
            return "A" not in row.labels or row.data.get("word") == "tea" or "rare7" in row.data

        return {key: row for key, row in self.model.items() if passes(row)}

    def test_rules_read_columns_and_the_rest(self):
        self.start(varied_model(ROWS, ROWS))
        self.assert_shredded(2)
        self.update(self.graph, self.model,
                    {f"n{k:06}": {"word": ["tea", "bread"][k % 2]} for k in range(100)})
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        (self.folder / "policy.yaml").write_text(POLICY)
        server = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml")
        graph, model = self.enterContext(braid.open(server.url, token=token)), self.visible()
        for rows in (self.nodes(graph, model), self.edges(graph, model)):
            rows.elements()
            rows.equality("odd", VALUES[::3])
            rows.grouping("word")
            rows.order("real")
        for label in "AB":
            self.nodes(graph, model, label).members()
        for label in "RS":
            self.edges(graph, model, label).members()


if __name__ == "__main__":
    unittest.main()
