# SPDX-License-Identifier: Apache-2.0
"""A packed log is restored, exported and repaired as an unpacked one is."""

import pathlib
import shutil
import unittest

from backup_case import BackupCase, flip
from tiers import extended
from truncation_case import TruncationCase, secret

COMMITS = 520


class Packing(BackupCase, TruncationCase):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.init()

    def grow(self, first):
        self.ask(f"mutate g -e 'UNWIND range({first}, {first + COMMITS - 1}) AS n CALL (n) "
                 "{ CREATE (:Other {name: toString(n)}) } IN TRANSACTIONS OF 1 ROW'")

    def images(self):
        return sorted(self.folder.glob("g/archive/*.image"))

    def check_point(self, commit, items):
        position = self.ask(f"restore b r{commit} --at {commit}")["position"]
        self.assertEqual(self.items(f"r{commit}"), items)
        self.intact(f"r{commit}")
        self.assertEqual(len(self.export(f"--type Item --up-to {position}")), len(items))

    def test_a_whole_log_keeps_every_point(self):
        early = self.add(1)
        self.ask("optimize g")
        self.grow(0)
        self.environment["BRAID_PACK_LOG"] = "no"
        self.ask("cleanup g")
        self.assertEqual(self.images(), [])
        del self.environment["BRAID_PACK_LOG"]
        self.ask("backup g b")
        self.ask("cleanup g")
        self.assertEqual(len(self.images()), 1)
        self.assertLess(sum(file.stat().st_size for file in self.folder.glob("g/archive/*")),
                        1024 * COMMITS)
        late = self.add(2)
        self.assertEqual(self.ask("backup g b")["records_copied"], 2)
        self.check_point(early, [1])
        self.check_point(late, [1, 2])
        flip(self.file("g/archive/*.records"))
        self.assertGreater(self.ask("repair g --into saved")["records_lost"], COMMITS // 3)
        self.assertEqual(self.items("saved", f"--at {early}"), [1])

    def test_repair_rebuilds_the_image_of_a_packing(self):
        commits = [self.add(1)]
        for n, harm in (2, flip), (3, pathlib.Path.unlink):
            self.grow(1000 * n)
            self.ask("optimize g")
            commits.append(self.add(n))
            harm(self.images()[-1])
            [finding, *_] = self.ask("verify g", status=6)["findings"]
            self.assertIn("braid repair", str(finding))
            shutil.rmtree(self.folder / "g/state")
            self.assertEqual(self.items("g"), list(range(1, n + 1)))
            self.ask("repair g")
            self.intact("g")
            self.assertEqual(self.items("g", f"--at {commits[-2]}"), list(range(1, n)))
            self.truncate()  # the next packing has a base

    def test_the_points_since_a_truncation_stay_until_the_next(self):
        self.kv("put", "k", secret(0))
        self.add(1)
        self.truncate()
        early = self.add(2, note=secret(1))
        self.kv("put", "k", "new")
        self.ask("mutate g -e 'MATCH (i:Item {n: 2}) SET i.note = null'")
        self.grow(0)
        self.ask("optimize g")
        self.assertEqual(len(self.images()), 2)
        self.intact("g")
        self.ask("backup g b")
        self.check_point(early, [1, 2])
        self.truncate()
        self.assertEqual(self.holders(secret(0), secret(1)), {})

    @extended
    def test_damage_and_erasure_after_two_packings(self):
        self.add(1, note=secret(0))
        self.truncate()
        commits = []
        for n in (2, 3):
            commits.append(self.add(n))
            self.grow(1000 * n)
            self.ask("optimize g")
        self.ask("backup g b")
        self.check_point(commits[1], [1, 2, 3])
        for name in ("records", "log", "image", "base"):
            shutil.copytree(self.graph, self.folder / name)
        flip(max(self.folder.glob("records/archive/*.records")))
        shutil.rmtree(self.folder / "log/log")
        flip(max(self.folder.glob("image/archive/*.image")))
        for name in ("records", "log", "image"):
            self.ask(f"repair {name} --into {name}2")
            self.assertEqual(self.items(f"{name}2", f"--at {commits[0]}"), [1, 2])
        self.file("base/archive/*.image").unlink()
        self.ask("copy base base2")
        self.assertEqual(self.items("base2"), [1, 2, 3])
        self.ask("erase g --node Item i1 --yes")
        self.assertEqual(self.holders(secret(0)), {})


if __name__ == "__main__":
    unittest.main()
