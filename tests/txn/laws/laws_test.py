# SPDX-License-Identifier: Apache-2.0
"""Random operations of five actors on one graph keep the laws of README.md.

BRAID_LAW_SEEDS=FIRST:END chooses other seeds. An even seed has a schemaless graph.
"""

import json
import os
import random
import subprocess
import unittest

import copy_steps
import steps
from excuses import EXCUSED
from laws import RESTRICTED, holders, seen_by
from server_case import ServerCase
from services import Postgres
from tiers import sized
from world import World

CHOSEN = os.environ.get("BRAID_LAW_SEEDS")
OPENING = [steps.add_documents, steps.refresh, steps.fork, copy_steps.work_in_clone]


def seeds(first, count):
    return range(*map(int, CHOSEN.split(":"))) if CHOSEN else range(first, first + count)


def plan_of(seed):
    """Each step as often as its weight, in a random order, after a few that fill the graph."""
    deck = [step for step in steps.ALL for _ in range(step.weight)]
    random.Random(seed).shuffle(deck)
    return [next(step for step in steps.ALL if step.run is run) for run in OPENING] + deck


class Laws(ServerCase):
    def take(self, world, number, step):
        """Runs a step, and checks the laws."""
        world.random.seed(f"{world.seed} {number}")
        world.place = (number, 0)
        actor = world.random.choice(step.actors)
        ledger, before = world.ledger, world.rows["main"]
        is_alone = actor in RESTRICTED
        is_guarded = is_alone and steps.is_protected(world) and not any(
            request["request"] in world.approved for request in steps.open_requests(world))
        unshown = ledger.secrets - ledger.passed["bob"]

        step.run(world, actor)

        world.observe()
        main = world.rows["main"]
        if is_alone:  # against what was hidden before the step
            world.view(actor, branch="main")
        for reader in RESTRICTED if is_guarded else ():
            self.assertEqual(seen_by(reader, main).keys() & before.keys(),
                             set(seen_by(reader, before)),
                             f"{actor} changed what {reader} sees of the old rows of main")
        ledger.note(world.rows)
        ledger.note_main(before, main)
        if not step.decides:
            self.assertFalse(unshown & ledger.passed["bob"], "a secret got into a visible row")
        reader = world.random.choice(RESTRICTED)
        self.assertEqual(world.view(reader, branch="main"), seen_by(reader, main))
        world.view(reader, branch=world.branch("main"))
        if ledger.erased:
            self.assertEqual(holders(world.stored_parts(), ledger.erased), {}, "erased values")

    def history(self, world):
        """Yields the number of each step after it has run."""
        with world:
            world.observe()
            for number, step in enumerate(plan_of(world.seed), 1):
                try:
                    self.take(world, number, step)
                except AssertionError as error:
                    story = "\n".join(world.story[-int(os.environ.get("BRAID_LAW_STORY", "30")):])
                    raise AssertionError(f"{story}\nseed {world.seed}, step {number} "
                                         f"({step.run.__name__}): {error}") from error
                yield number

    def run_seeds(self, chosen, **options):
        """Returns the operations that have succeeded."""
        succeeded = set()
        for seed in chosen:
            with self.subTest(seed=seed):
                world = World(self, seed, is_typed=seed % 2 == 1, **options)
                for _ in self.history(world):
                    succeeded |= world.succeeded
        return succeeded

    def test_the_laws_hold_in_a_directory_and_each_operation_runs_or_is_excused(self):
        succeeded = self.run_seeds(seeds(0, sized(2, 12)))
        if not CHOSEN:
            rows = json.loads(subprocess.check_output([os.environ["BRAID_PRINT_TABLE"]]))["rows"]
            table = {name for name, row in rows.items() if not row["is_group"]}
            self.assertEqual(table - succeeded, set(EXCUSED),
                             "give each operation a step in steps.py, or a reason in excuses.py")

    def test_the_laws_hold_in_shared_storage(self):
        self.run_seeds(seeds(100, sized(1, 4)), postgres=self.enterContext(Postgres()))

    def test_tiny_caps_give_equal_results_or_a_refusal(self):
        """The second run has the usual caps, and omits each call that the first has refused."""
        for seed in seeds(200, sized(2, 8)):
            with self.subTest(seed=seed):
                tiny = World(self, seed, is_typed=seed % 2 == 1, has_tiny_caps=True)
                states = [(tiny.contents(), self.merged(tiny)) for _ in self.history(tiny)]
                usual = World(self, seed, is_typed=tiny.is_typed)
                usual.refused_before = tiny.refusals
                for number, (contents, merged) in zip(self.history(usual), states, strict=False):
                    if merged < self.merged(usual):
                        break  # the queue has refused, by asking a person
                    story = [line for world in (tiny, usual) for line in world.story
                             if line.startswith(f"({number},")]
                    self.assertEqual(contents, usual.contents(), "\n".join(story))

    @staticmethod
    def merged(world):
        return {row["request"] for row in world.ask("request list", state="merged").rows()}


if __name__ == "__main__":
    unittest.main()
