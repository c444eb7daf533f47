# SPDX-License-Identifier: Apache-2.0
"""The work items that format 4 stored can still be claimed.

v4/work.tar.gz was made once, with `v4.make.make(PROGRAM, "work.tar.gz", STEPS)`.
"""

import json
import unittest

from kv_test import HERE, StoredGraph

ITEMS = [{"id": "done"}, {"id": "abandoned"},
         {"id": "waiting", "depends_on": ["done", "abandoned"]},
         {"id": "gpu", "resource_class": "gpu", "fairness_group": "g", "deadline": "9000-01-01",
          "priority": 1},
         *({"id": f"n{n}", "priority": 50 - n} for n in range(40))]
CLAIM = "work claim g --max-tenant-in-flight 9"
FINISH = "work finish g done --epoch 1 --result out --key done"
STEPS = [(f"{command} --as compat", data) for command, data in (
    ("init g --schema -", "node Item { n: I32 }"),
    ("work submit g --queue q --payload p --items -", "\n".join(map(json.dumps, ITEMS))),
    (CLAIM, ""), (FINISH, ""), (f"{CLAIM} --lease 1ms", ""),
    ("kv put g k v", ""))]  # moves the time of the log past the lease


class StoredWork(StoredGraph):
    def test_the_queue_continues(self):
        self.unpack(HERE / "v4/work.tar.gz")
        self.assert_format(4)
        self.assertEqual(self.column("state", "work", "list", "g"),
                         ["succeeded", "leased", "submitted"] + ["ready"] * 41)
        done = json.loads(self.braid("work", "show", "g", "done", "--json"))
        self.assertEqual(done["result"], "out")
        self.assertEqual(self.write(*CLAIM.split(), "--resource-class", "gpu")["id"], "gpu")
        self.assertEqual(self.write(*CLAIM.split())["id"], "abandoned")
        self.write("work", "finish", "g", "abandoned", "--epoch", "3")
        self.assertEqual([self.write(*CLAIM.split())["id"] for _ in range(2)], ["waiting", "n39"])
        self.assert_verifies()


if __name__ == "__main__":
    unittest.main()
