# SPDX-License-Identifier: Apache-2.0
"""Machines with different clocks share a graph in MinIO or PostgreSQL."""

import struct
import sys
import unittest

from clock_test import CLAIM, DAY, HOUR, MINUTE, SUBMIT, TESTS, ClockCase, seconds_of

sys.path.append(str(TESTS / "storage/remote"))
from services import Minio, Postgres


class SharedClocks(ClockCase):
    def create_in(self, service):
        self.environment |= minio.env | postgres.env
        self.environment["BRAID_CACHE_DIR"] = str(self.folder / "cache")
        self.location = service.url("g")
        return self.create()

    def test_in_postgresql_the_clock_of_a_machine_does_not_matter(self):
        self.create_in(postgres)
        self.braid(f"{SUBMIT} a")
        now = self.now()
        self.assertEqual(self.claimed(), "a")
        for error in (9 * HOUR, 3650 * DAY, -3 * DAY):
            self.advance(error)
            self.braid(f"{SUBMIT} e{error}")
            claim = self.json(CLAIM)
            self.assertEqual(claim["id"], f"e{error}")
            self.assertAlmostEqual(seconds_of(claim["lease_until"]), now, delta=HOUR)
            self.advance(-error)
        self.assertEqual(self.json("doctor")["commit_time_ahead_ms"], 0)

    def test_in_s3_two_clocks_that_take_turns_end_no_lease(self):
        self.create_in(minio)  # which refuses a clock that is 15 minutes off
        self.braid(f"{SUBMIT} a")
        self.assertEqual(self.claimed(), "a")
        for turn in range(3):
            with self.wrong_by(5 * MINUTE):
                self.braid(f"broker publish --queue q m{turn}")
                self.assertIsNone(self.claimed())
            self.assertEqual(self.consumed(), [f"m{turn}"])
            self.assertIsNone(self.claimed())
        self.braid("work finish a --epoch 1")
        self.verify()

    def test_the_lease_of_a_reader_with_another_clock_lasts_one_lifetime(self):
        for error in (300 * DAY, -HOUR):
            with self.subTest(error):
                first = self.create_in(minio)
                self.set_age(31)
                name = f"g{self.folder.name}-{self.graph_count}"
                lease = struct.pack("<Qq", 1, int(self.now() + error) * 1000)
                minio.write(name, "readers/X", lease)
                self.braid("cleanup --keep 1 --yes")
                self.assertIn("readers/X", minio.keys(name))
                self.advance(10 * MINUTE)
                self.braid("cleanup --keep 1 --yes")
                self.assertNotIn("readers/X", minio.keys(name))
                self.assert_expired(first)
                self.advance(-10 * MINUTE)


if __name__ == "__main__":
    try:
        with Minio() as minio, Postgres() as postgres:
            unittest.main()
    except unittest.SkipTest as reason:
        print("skipped:", reason)
        sys.exit(77)
