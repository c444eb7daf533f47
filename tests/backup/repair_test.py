# SPDX-License-Identifier: Apache-2.0
"""braid repair."""

import shutil
import unittest

from backup_case import BackupCase, contents, digest, flip

BLOCK = 4096


class Repair(BackupCase):
    def setUp(self):
        super().setUp()
        self.init()
        self.made = [self.add(n, note=f"marker-{n}") for n in (1, 2, 3)]

    def salvage(self, items, options=""):
        shutil.rmtree(self.folder / "s", ignore_errors=True)
        before = contents(self.folder / "g")
        plan = self.ask(f"repair g {options}", status=6)
        report = self.ask(f"repair g --into s {options}")
        self.assertEqual(report, plan | {"status": "salvaged"})
        self.assertTrue(report["findings"])
        self.assertTrue(contents(self.folder / "g") == before)
        self.add(99, "s")
        self.assertEqual(self.items("s"), [*items, 99])
        self.assertEqual(self.ask("verify s")["findings"], [])
        return report

    def test_derived_files_are_rebuilt_in_place(self):
        self.ask("""mutate g -e 'insert To { from: "i1", to: "i2" }'""")
        self.ask("projection enable g audit")
        self.ask("optimize g --checkpoint")
        head, indexes = self.ask("audit g"), contents(self.folder / "g/objects/index")
        self.assertGreaterEqual(len(indexes), 2)
        for pattern in ("objects/index/*/*", "state/*.sst", "checkpoints/*/*.sst",
                        "projections/audit/*"):
            for path in self.folder.glob(f"g/{pattern}"):
                flip(path, 20)
        for _ in ("altered", "missing"):
            self.assertEqual(self.ask("repair g --into s")["status"], "rebuilt")
            self.assertEqual(contents(self.folder / "g/objects/index"), indexes)
            self.assertEqual(self.ask("audit g"), head)
            self.intact("g")
            self.text("projection audit g")
            shutil.rmtree(self.folder / "g/objects/index")
            shutil.rmtree(self.folder / "g/state")
        self.assertFalse((self.folder / "s").exists())

    def test_a_damaged_record_ends_the_history(self):
        segment = self.file("g/log/0*.seg")
        flip(segment, segment.read_bytes().index(b"marker-2"))
        report = self.salvage([1])
        self.assertEqual((report["commit"], report["records_lost"], report["commits_lost"]),
                         (self.made[0], 2, [self.made[2]]))

    def test_a_lost_end_is_counted(self):
        segment = self.file("g/log/0*.seg")
        data = segment.read_bytes()
        kept = data[:data.index(b"marker-3") // BLOCK * BLOCK]
        for damaged in (kept.ljust(len(data), b"\0"), kept):
            segment.write_bytes(damaged)
            self.assertEqual(self.salvage([1, 2])["records_lost"], 1)

    def test_missing_segments(self):
        for n in (4, 5):
            self.ask(f"kv put g k{n} - --from-file", "x" * 1000000)
            last = self.add(n)
        segments = sorted(self.folder.glob("g/log/0*.seg"))
        self.assertEqual(int(segments[1].stem), 5)
        segments[1].unlink()
        report = self.salvage([1, 2, 3])
        self.assertEqual((report["records_lost"], report["commits_lost"][-1]), (4, last))
        segments[0].unlink()
        self.fails("corrupt", "repair g --into none")
        self.assertFalse((self.folder / "none").exists())

    def test_damaged_headers_lose_nothing(self):
        head = self.ask("audit g")
        stamp, segment = self.folder / "g/FORMAT", self.file("g/log/0*.seg")
        for damage in (lambda: flip(segment, 2000), lambda: (flip(segment, 2000), flip(stamp, 0)),
                       stamp.unlink):
            damage()
            self.assertEqual(self.salvage([1, 2, 3])["lost"], [])
            self.assertEqual(self.ask("audit s --up-to 4"), head)
        self.fails("bad_request", "repair g --into g/s")

    def test_a_damaged_fragment(self):
        self.ask("optimize g")
        fragment = self.file("g/objects/fragments/*/*")
        later = self.ask("""mutate g -e 'insert Other { name: "kept" }'""")["commit"]
        for damage in (lambda: flip(fragment), fragment.unlink):
            damage()
            self.assertEqual(self.salvage([1, 2, 3])["commits_lost"], [later])
            self.assertEqual(self.salvage([], "--rows-of main")["lost"][:2],
                             ["all rows of the type Item", "all rows of the type To"])
            self.assertIn("kept", self.text("export s"))

    def test_a_blob_and_a_name_are_lost_alone(self):
        for text in ("lost", "lost", "kept"):
            self.ask("blob put g -", text)
        self.truncate()
        self.add(4)
        self.file(f"g/objects/blobs/*/{digest('lost')}").unlink()
        flip(self.file("g/names/*"))
        blob, name = self.salvage([1, 2, 3, 4])["lost"]
        self.assertIn(digest("lost"), blob)
        self.assertIn("names/", name)
        self.assertEqual(self.column("blob list s", "digest"), [digest("kept")])

    def test_the_archive_outlives_the_log(self):
        self.ask("kv put g theme dark")
        self.truncate()
        self.add(4)
        shutil.rmtree(self.folder / "g/log")
        self.assertGreaterEqual(self.salvage([1, 2, 3])["records_lost"], 2)
        self.assertEqual(self.ask("kv get s theme")["value"], "dark")

    def test_a_lost_blob_property_costs_no_row(self):
        (self.folder / "b.pg").write_text("node P {\n k: String @key\n f: Blob?\n}")
        (self.folder / "big").write_bytes(b"x" * 300_000)
        for command in ("init b --schema b.pg", """mutate b -e 'insert P { k: "a" }'""",
                        "blob put-property b node P a f big", "optimize b",
                        "cleanup b --keep 1 --yes"):
            self.ask(command)
        self.file("b/objects/blobs/*/*").unlink()
        self.assertIn(digest("x" * 300_000), self.ask("repair b --into s")["lost"][0])
        self.assertEqual(self.text("blob get-property s node P a f"), "")

    def test_a_truncated_graph(self):
        self.truncate()
        kept = self.add(4)
        self.add(5, note="marker-5")
        segment = max(self.folder.glob("g/log/0*.seg"))
        offset = segment.read_bytes().index(b"marker-5")
        flip(segment, offset)
        self.assertEqual(self.salvage([1, 2, 3, 4])["commit"], kept)
        flip(segment, offset)
        flip(self.file("g/archive/*.image"))
        self.assertIn("history", self.salvage([1, 2, 3, 4, 5])["lost"][0])
        shutil.rmtree(self.folder / "g/archive")
        self.fails("corrupt", "repair g --into none")


if __name__ == "__main__":
    unittest.main()
