# SPDX-License-Identifier: Apache-2.0
"""The history checker, on small histories."""

import unittest

from checker import Read, Write, check

A, B = Write(0, 1, 10, 20, ["a"]), Write(1, 1, 10, 20, ["b"])
ROW_A, ROW_B = (0, 1), (1, 1)
SEES_A, SEES_B = {0: (1, 1)}, {1: (1, 1)}
CASES = [
    ([], [A, B], [Read(11, 19, {}), Read(12, 13, SEES_B), Read(21, 22, SEES_A | SEES_B)],
     [ROW_A, ROW_B]),
    ([], [A._replace(commits=[])], [Read(21, 22, {})], []),
    (["lost_write"], [A], [], []),
    (["duplicate_write"], [A], [], [ROW_A, ROW_A]),
    (["duplicate_write"], [A._replace(commits=["a", "c"])], [], [ROW_A]),
    (["refused_write_present"], [A._replace(commits=[])], [], [ROW_A]),
    (["unknown_row"], [], [], [ROW_A]),
    (["stale_read"], [A], [Read(21, 22, {})], [ROW_A]),
    (["stale_read"], [A, B._replace(start=30, end=40)], [Read(1, 50, SEES_B)], [ROW_A, ROW_B]),
    (["impossible_read"], [A], [Read(1, 2, SEES_A)], [ROW_A]),
    (["impossible_read"], [A], [Read(21, 22, {0: (1, 7)})], [ROW_A]),
    (["non_monotonic_read"], [A], [Read(11, 12, SEES_A), Read(13, 14, {})], [ROW_A]),
    (["forked_reads"], [A, B], [Read(11, 19, SEES_A), Read(11, 19, SEES_B)], [ROW_A, ROW_B]),
]


class Checker(unittest.TestCase):
    def test_each_history_has_exactly_its_violations(self):
        for expected, *history in CASES:
            self.assertEqual(list(check(*history)), expected, history)


if __name__ == "__main__":
    unittest.main()
