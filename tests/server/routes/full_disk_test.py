# SPDX-License-Identifier: Apache-2.0
"""The ways out of a full disk, on a small tmpfs in a private mount namespace."""

import contextlib
import json
import os
import random
import shutil
import subprocess
import sys
import unittest

from server_case import ServerCase
from tiers import extended

SCHEMA = "node P {\n k: I64 @key\n part: I64\n s: String\n}"


def text(seed, size):
    return random.Random(seed).randbytes(size // 2).hex()


def batch(number, count=300):
    """300 rows make a data file; 100 go into the log."""
    return "".join(json.dumps({"type": "P", "data": {"k": k, "part": k % 4, "s": text(k, 4000)}})
                   + "\n" for k in range(number * count, (number + 1) * count))


class Commands(ServerCase):
    def setUp(self):
        super().setUp()
        self.disk = self.folder / "disk"
        self.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=18m", "tmpfs", self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", self.disk], check=True)
        self.graph = self.disk / "g"
        self.braid("init --schema -", data=SCHEMA)

    def take_the_rest(self):
        with contextlib.suppress(OSError), open(self.disk / "other", "ab", buffering=0) as other:
            while True:
                other.write(bytes(4096))

    def fill(self, command="load --data -", data=batch):
        """Returns the receipts."""
        receipts = []
        while not (done := self.start(command, "--json", data=data(len(receipts)))).returncode:
            receipts.append(json.loads(done.stdout))
        self.assertEqual(json.loads(done.stderr)["code"], "no_space")
        self.assertGreater(len(receipts), 3)
        self.take_the_rest()
        return receipts

    def keys(self):
        return sorted(k for k, in self.query("match { $p: P } return { $p.k }"))

    def assert_way_out(self, keys):
        self.braid("optimize")
        self.braid("cleanup --keep 1 --yes")
        self.braid("load --data -", data=batch(100))
        self.assertEqual(self.keys(), [*keys, *range(30_000, 30_300)])
        self.verify()

    def test_all_rows_are_read_and_then_deleted(self):
        count = 300 * len(self.fill())
        self.assertEqual(self.keys(), list(range(count)))
        self.braid("mutate --yes --as newcomer -e", "delete P")
        self.assert_way_out([])

    @extended
    def test_some_rows_of_every_file_are_deleted(self):
        count = 300 * len(self.fill())
        self.mutate("main", "delete P where part < 2")
        self.assert_way_out([k for k in range(count) if k % 4 >= 2])

    @extended
    def test_rows_in_the_log_are_deleted(self):
        self.fill(data=lambda number: batch(number, 100))
        self.mutate("main", "delete P where k >= 50")
        self.assert_way_out(range(50))

    @extended
    def test_a_branch_is_deleted(self):
        self.braid("branch create side")
        self.fill("load --branch side --data -")
        self.braid("branch delete side --yes")
        self.assert_way_out([])

    @extended
    def test_blobs_are_deleted(self):
        for receipt in self.fill("blob put -", lambda number: text(number, 2_000_000))[1:]:
            self.braid(f"blob unref {receipt['digest']}")
        self.assert_way_out([])

    @extended
    def test_a_failed_flush_of_the_state_store_is_no_dead_end(self):
        self.fill()
        self.refused("no_space", "optimize --checkpoint")
        self.braid("mutate --yes -e", "delete P")
        self.assert_way_out([])
        self.braid("optimize --checkpoint")


class Served(Commands):
    """The same commands reach a server through its socket."""

    def setUp(self):
        super().setUp()
        self.serve()

    def test_a_script_that_finds_no_space_reports_its_earlier_commits(self):
        self.post("branches", {"name": "side"})
        self.take_the_rest()
        script = ("CALL braid.branch.delete('side'); "
                  "UNWIND range(1, 5) AS k CREATE (:P {k: k, part: 0, s: $s})")
        error = self.post("mutate", {"query": script, "params": {"s": text(0, 900_000)}},
                          status=507)
        self.assertEqual((error["disposition"]["effects"], error["details"]["statements_committed"],
                          self.keys()), ("partial", "1", []))

    def test_a_killed_server_starts_again_on_the_full_disk(self):
        self.fill()
        self.server.kill()
        self.take_the_rest()
        self.serve()
        self.braid("mutate --yes -e", "delete P")
        self.assert_way_out([])


if __name__ == "__main__":
    if "BRAID_PRIVATE_MOUNTS" in os.environ:
        unittest.main()
    probe = ["unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", os.curdir]
    if not shutil.which("unshare") or subprocess.run(probe, check=False).returncode:
        print("skipped: needs a private mount namespace")
        sys.exit(77)
    os.environ["BRAID_PRIVATE_MOUNTS"] = "1"
    os.execvp("unshare", ["unshare", "-rm", sys.executable, *sys.argv])
