# SPDX-License-Identifier: Apache-2.0
"""The requests for a commit grow neither with the history nor with the number of types."""

import os
import pathlib
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "bench"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "tests/storage/remote"))
from services import Minio, Postgres
from storage_requests import Program
from tiers import sized


class RequestCounts(unittest.TestCase):
    def check(self, storage):
        program = Program(os.environ["BRAID_BINARY"], os.environ | storage.env)
        for types, history in ((1, sized(60, 300)), (60, 0)):
            with program.serve([program.create(storage.url(f"t{types}"), types)]) as server:
                server.insert(types)  # also stores the actor's name
                for commits in (0, history):
                    for _ in range(commits):
                        server.insert()
                    before = server.counts()
                    for _ in range(20):
                        server.insert(types)
                    used = server.counts() - before
                    # In S3, a commit takes a GET if it follows a pause, which depends on the load.
                    # SharedLogTest.OnlyAWriteAfterAPauseReadsItsPredecessor has a manual clock.
                    after_pauses = min(used["s3.get"], 20)
                    # One for each commit. Background work may add a few.
                    self.assertIn(used.total() - after_pauses, range(20, 30),
                                  (types, commits, used))

    def test_postgresql(self):
        self.check(self.enterContext(Postgres()))

    def test_s3(self):
        self.check(self.enterContext(Minio()))


if __name__ == "__main__":
    unittest.main()
