# SPDX-License-Identifier: Apache-2.0
"""Reads of schemaless tables whose frequent properties are stored as columns, against a model."""

import datetime as dt
import itertools
import random
import shutil
import unittest

import braid
from schemaless_model import EPOCH, LONG, SCALARS, VALUES, ModelCase, records, varied_model
from tiers import sized

ROWS = sized(8300, 30_000)
BOUNDS = [1, -0.0, 2.0**53, "a", LONG + "a", True, dt.date(1970, 1, 2), EPOCH]


class Values(ModelCase):
    def check_briefly(self, rows):
        rows.elements()
        rows.projection("any")
        rows.equality("odd", VALUES[::5])
        rows.ranges("mixed", [1])

    def check_thoroughly(self, rows):
        rows.elements()
        rows.functions()
        for name in ("any", "odd", "word", "real", "text", "band", "rare7", "absent"):
            rows.projection(name)
        for name, scans in itertools.product(("any", "odd"), (False, True)):
            rows.equality(name, VALUES, scans)
        rows.ranges("mixed", BOUNDS)
        rows.ranges("real", [-8.9, 8])
        rows.ranges("text", ["é1f"])
        for name in ("mixed", "real", "word"):
            rows.order(name)
        for name in ("any", "odd", "word", "band"):
            rows.grouping(name)

    def change_some(self, graph, model, seed):
        chance = random.Random(seed)
        keys = chance.sample([key for key, row in model.items() if row.data], 200)
        self.update(graph, model, {key: {"any": chance.choice(SCALARS), "odd": None,
                                         "mixed": chance.choice(SCALARS)} for key in keys})

    def test_nodes(self):
        self.start(varied_model(ROWS))
        self.assert_shredded()
        self.check_thoroughly(self.nodes())
        self.check_briefly(self.nodes(label="B"))
        self.assert_verifies()

    def test_edges(self):
        self.start(varied_model(300, ROWS))
        self.assert_shredded()
        sized(self.check_briefly, self.check_thoroughly)(self.edges())
        self.check_briefly(self.edges(label="S"))
        self.edges(label="R").order("mixed")
        self.edges(label="R").grouping("any")
        self.assert_verifies()

    def test_flush_compaction_cleanup_and_a_new_process(self):
        self.graph, self.model = self.enterContext(braid.init(self.path)), varied_model(8300)
        rows = records(self.model)
        for first in range(0, len(rows), 1000):
            self.graph.load(rows[first:first + 1000])
        self.check_briefly(self.nodes())
        steps = [("optimize", {}), ("optimize", {"all": True}),
                 ("cleanup", {"keep": 1, "yes": True})]
        for seed, (command, options) in enumerate(steps):
            with self.subTest(command, **options):
                self.change_some(self.graph, self.model, seed)
                self.graph.command(command, **options)
                self.check_briefly(self.nodes())
        self.assert_shredded()
        self.in_new_process()
        self.check_briefly(self.nodes())
        self.assert_verifies()

    def test_branch_and_past_commit(self):
        loaded = self.start(varied_model(8300))
        past, side = dict(self.model), dict(self.model)
        self.change_some(self.graph.create_branch("side"), side, 1)
        self.change_some(self.graph, self.model, 2)
        for _ in range(2):
            self.check_briefly(self.nodes(self.graph.at(loaded), past))
            self.check_briefly(self.nodes(self.graph.on("side"), side))
            self.check_briefly(self.nodes())
            self.graph.command("optimize", all=True)
        self.assert_shredded(3)

    def test_lost_index_files_are_written_again(self):
        self.start(varied_model(8300))
        self.graph.close()
        shutil.rmtree(self.path / "objects/index")
        with braid.open(self.path, read_only=True) as reader:
            self.nodes(reader).equality("odd", VALUES)
        self.reopen()
        self.graph.command("optimize")
        self.assert_shredded()
        self.nodes().equality("odd", VALUES)
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
