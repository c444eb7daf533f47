# SPDX-License-Identifier: Apache-2.0
"""Random statements give the model's results on typed and schemaless graphs, and in .gq.

Reads also follow writes within one statement, and rows move between the log and data files.
BRAID_STATEMENT_SEEDS sets the number of graphs, and BRAID_STATEMENT_FIRST the first seed.
"""

import os
import random
import unittest

import model
from driver import Driver
from generator import Generator
from tiers import sized

SWITCHES = 18


def executor_of(seed):
    """Every second graph has one optimization switched off, each in turn."""
    chance = random.Random(-seed)
    return {"off": (seed % 2) << (seed // 2 % SWITCHES), "threads": chance.choice([1, 3]),
            "batch_rows": chance.choice([2, 16, 2048]), "eager": chance.random() < 0.7}


class RandomStatements(unittest.TestCase):
    def setUp(self):
        self.typed, self.schemaless = Driver(), Driver()
        self.addCleanup(self.typed.close)
        self.addCleanup(self.schemaless.close)
        self.with_rows = 0

    def check(self, text, expected=(), is_ordered=False, language="cypher"):
        text = text.replace("@", "")
        self.with_rows += len(expected) > 1
        for driver in [self.typed, self.schemaless] if language == "cypher" else [self.typed]:
            reply = driver.request({"query": text, "parameters": {}, "language": language})
            context = f"typed: {driver is self.typed}: {text}"
            self.assertNotIn("error", reply, context)
            compare = self.assertEqual if is_ordered else self.assertCountEqual
            compare([tuple(row) for row in reply["rows"]], expected, context)

    def run_history(self, chance, executor):
        generator = Generator(chance)
        self.typed.open(model.SCHEMA, executor=executor)
        self.schemaless.open(executor=executor)
        self.check(" WITH count(*) AS done ".join(generator.write(True) for _ in range(22)))
        for _ in range(30):
            if chance.random() < 0.25:
                for driver in self.typed, self.schemaless:
                    self.assertEqual(driver.request({"optimize": True}), {})
            writes = "".join(generator.write() + " WITH count(*) AS done "
                             for _ in range(chance.choice([0, 0, 0, 0, 0, 1, 3])))
            if chance.random() < 0.2:
                cypher, gq, rows = generator.in_both_languages()
                self.check(writes + cypher, rows)
                self.check(gq, rows, language="gq")
                continue
            text, *result = chance.choices(
                [generator.shortest, generator.nearest, generator.subgraphs, generator.read,
                 generator.starts, generator.ends], [1, 1, 3, 5, 4, 2])[0]()
            if writes:  # a write is refused if it compares a node with nothing but numbers
                text = text.replace("[null, 1]", "[null]")
            self.check(writes + text, *result)

    def test_results_equal_the_model(self):
        first = int(os.environ.get("BRAID_STATEMENT_FIRST", "1"))
        seeds = int(os.environ.get("BRAID_STATEMENT_SEEDS", sized(2 * SWITCHES, 130)))
        for seed in range(first, first + seeds):
            with self.subTest(seed=seed):
                self.run_history(random.Random(seed), executor_of(seed))
        self.assertGreater(self.with_rows, 5 * (seeds - 1))


if __name__ == "__main__":
    unittest.main()
