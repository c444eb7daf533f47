# SPDX-License-Identifier: Apache-2.0
"""Workers are killed at random while they drain a queue of dependent items on branches.

BRAID_KILL_ITEMS, BRAID_KILL_WORKERS, BRAID_KILL_LEASE and BRAID_KILL_SEED set the size of the run.
"""

import json
import os
import random
import signal
import subprocess
import time
import unittest

from graph_case import GraphCase
from tiers import sized

ITEMS = int(os.environ.get("BRAID_KILL_ITEMS", sized("10", "24")))
WORKERS = int(os.environ.get("BRAID_KILL_WORKERS", "4"))
LEASE = os.environ.get("BRAID_KILL_LEASE", "2s")
STALL_SECONDS = 180
# Effect has no key, so a second merge would leave a second row.
SCHEMA = "node Effect { item: I64  attempt: I64  started: I64 }"
SCRIPT = """exec "$BRAID_BINARY" mutate --wait 100 --branch "$BRAID_WORK_BRANCH" -e "insert Effect {
  item: $BRAID_WORK_PAYLOAD, attempt: $BRAID_WORK_ATTEMPT, started: $(date +%s%N) }" """


class KilledWorkers(GraphCase):
    def start_worker(self):
        words = f"work run --queue q --drain --on-branch --lease {LEASE} -- sh -c"
        worker = subprocess.Popen(self.command_line(words, SCRIPT), stdout=subprocess.DEVNULL,
                                  env=self.environment)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.kill)
        return worker

    def drain_with_kills(self, chance):
        """Kills about one worker for every two finished items, whatever the machine's speed."""
        workers = [self.start_worker() for _ in range(WORKERS)]
        kills, finished, progressed = 0, 0, time.monotonic()
        while any(worker.poll() is None for worker in workers):
            time.sleep(0.2)
            succeeded = self.json("work stats")["rows"][0]["succeeded"]
            if succeeded > finished:
                finished, progressed = succeeded, time.monotonic()
            self.assertLess(time.monotonic() - progressed, STALL_SECONDS, "an item is stuck")
            while kills <= finished // 2 and finished < ITEMS:
                time.sleep(chance.uniform(0, 0.03))
                victim = chance.randrange(WORKERS)
                workers[victim].kill()
                self.assertIn(workers[victim].wait(), (0, -signal.SIGKILL))
                workers[victim] = self.start_worker()
                kills += 1
        self.assertEqual([worker.returncode for worker in workers], [0] * WORKERS)
        return kills

    def test_every_effect_is_in_the_graph_once_and_no_item_is_stuck(self):
        chance = random.Random(os.environ.get("BRAID_KILL_SEED", "1"))
        needs = [chance.sample(range(n), min(n, chance.randrange(3))) for n in range(ITEMS)]
        self.create(SCHEMA, rows=None)
        self.json("work submit --queue q --max-attempts 1000 --max-backoff 100ms --items -",
                  data="\n".join(json.dumps({"id": n, "payload": n, "depends_on": needs[n]})
                                 for n in range(ITEMS)))
        kills = self.drain_with_kills(chance)
        items = self.json("work list")["rows"]
        print(f"{ITEMS} items, {kills} kills, {sum(item['attempt'] for item in items)} attempts")
        self.assertEqual([item["state"] for item in items], ["succeeded"] * ITEMS)
        effects = sorted(self.query(
            "match { $e: Effect } return { $e.item, $e.attempt, $e.started }"))
        self.assertEqual([effect[:2] for effect in effects],
                         [(n, item["attempt"]) for n, item in enumerate(items)])
        for item, _, started in effects:
            self.assertTrue(all(effects[other][2] < started for other in needs[item]), item)
        self.assertEqual(self.branches(), ["main"])
        self.verify()


if __name__ == "__main__":
    unittest.main()
