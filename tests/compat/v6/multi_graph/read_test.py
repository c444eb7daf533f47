# SPDX-License-Identifier: Apache-2.0
"""The stored graphs with an interrupted multi-graph transaction are still recovered.

They are those of tests/engine/multi_graph/bank_case.py after two transfers by the actor ann. The
one with the key "first" has ended. The one with the key "second" was killed after its decision.
"""

import pathlib
import shutil
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "engine/multi_graph"))
import bank_case as bank  # noqa: E402


class Interrupted(bank.BankCase):
    def test_recovers_in_both_directions(self):
        for direction, balances in [((), [40, 120, 140]), (("--roll-back",), bank.AFTER)]:
            shutil.rmtree(self.folder / "graph")
            shutil.unpack_archive(HERE / "graphs.tar.gz", self.folder)
            self.assertEqual(self.unfinished(bank.A)[0]["state"], "committing")
            self.ask(*bank.RECOVER, *direction, "--accept-clock")
            replay = self.ask(*bank.transfer(key="first"), "--as", "ann", "--accept-clock")
            self.assertTrue(replay["replayed"])
            self.assert_ended(balances)


if __name__ == "__main__":
    unittest.main()
