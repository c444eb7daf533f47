# SPDX-License-Identifier: Apache-2.0
"""braid repair."""

import shutil
import unittest

from backup_case import PHOTO, BackupCase, contents, digest, flip, insert
from tiers import extended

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
        self.file("g/archive/*.keys").unlink()
        self.salvage([1, 2, 3])
        self.ask(f"show s {self.made[2]}")

    def test_an_erasure_outlives_the_log(self):
        self.ask("erase g --node Item i2 --yes")
        self.add(4)
        shutil.rmtree(self.folder / "g/log")
        self.salvage([1, 3])
        self.assertEqual(len(self.ask("erasures s")["rows"]), 1)
        self.ask("erase s --node Item i3 --yes")
        self.assertEqual(self.ask("verify s")["findings"], [])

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
        self.assertEqual(self.salvage([1, 2, 3, 4, 5])["lost"], [])
        shutil.rmtree(self.folder / "g/archive")
        self.fails("corrupt", "repair g --into none")


class Archives(BackupCase):
    """The graph has every domain, and two truncations."""

    def setUp(self):
        super().setUp()
        self.fill()
        self.truncate()
        self.ask("branch create g gone")
        self.ask("branch delete g gone --yes")
        self.ask("mutate g -e 'delete Item where n = 77' --key nothing")
        self.ask("kv put g shape round")
        self.truncate()
        self.ask("branch create g late")
        self.ask(f"mutate g --branch late {insert(4)}")

    def test_a_damaged_index_is_rebuilt(self):
        archive = contents(self.folder / "g/archive")
        indexes = sorted(self.folder.glob("g/archive/*.keys"))
        self.assertEqual(len(indexes), 2)
        before = self.view("g")
        for damage in (lambda: flip(indexes[1]), lambda: [path.unlink() for path in indexes]):
            damage()
            report = self.ask("repair g")
            self.assertEqual(report["status"], "rebuilt")
            self.assertIn(str(indexes[1]), str(report["findings"]))
            self.assertTrue(contents(self.folder / "g/archive") == archive)
        self.assertEqual(self.view("g"), before)
        self.check_filled("g")

    @extended
    def test_a_damaged_index_stops_no_command(self):
        for path in self.folder.glob("g/archive/*.keys"):
            flip(path)
        shutil.rmtree(self.folder / "g/state")
        for command in ("copy g c", "backup g b", "restore b r", f"show g {self.first}"):
            self.ask(command)
        self.intact("c")
        self.check_filled("r")
        for command in ("cleanup g", "erase g --node Item i2 --yes"):
            flip(self.file("g/archive/*.keys"), 3)
            self.ask(command)
            self.intact("g")

    @extended
    def test_the_state_store_replaces_a_damaged_image(self):
        before = self.view("g")
        self.file("g/archive/*.image").unlink()
        flip(self.file("g/archive/*.keys"))
        self.assertEqual(self.ask("repair g", status=6)["lost"], [])
        report = self.ask("repair g --into s")
        self.assertEqual((report["lost"], report["records_lost"]), ([], 0))
        after = self.view("s")
        self.assertEqual(self.ask(f"audit s --up-to {report['position']}"), before.pop("audit"))
        self.assertEqual({read: after[read] for read in before}, before)
        self.assertEqual(self.items("s", "--branch late"), [1, 2, 4])
        self.check_filled("s")
        self.truncate("s")
        self.intact("s")

    @extended
    def test_a_value_that_the_log_holds_is_stored_again(self):
        self.file(f"g/objects/blobs/*/{digest(PHOTO)}").unlink()
        self.assertEqual(self.ask("repair g --into s")["lost"], [])
        self.assertEqual(self.ask("audit s"), self.ask("audit g"))
        self.check_filled("s")


@extended
class BlobProperties(BackupCase):
    def value(self, name, options=""):
        return self.text(f"blob get-property s node Item {name} data {options}")

    def test_a_lost_chunk_costs_only_its_value(self):
        lost, kept = "l" * 1_500_000, "k" * 1_200_000  # too large for a log record
        for truncates in (False, True):
            for name in ("g", "s"):
                shutil.rmtree(self.folder / name, ignore_errors=True)
            self.init()
            for n in (1, 2, 3, 9):
                self.add(n)
            self.ask("erase g --node Item i9 --yes")
            for name, value in (("i1", lost), ("i2", kept), ("i3", lost)):
                self.ask(f"blob put-property g node Item {name} data -", value)
            self.ask("optimize g")
            if truncates:
                self.truncate()
            for command in ("kv put g theme dark", "tag create g v1", "branch create g side",
                            "mutate g --branch side -e 'delete Item where n = 1'",
                            "mutate g -e 'delete Item where n = 3'"):
                self.ask(command)
            last = self.add(4)
            flip(self.file(f"g/objects/blobs/*/{digest(lost[:1 << 20])}"))
            plan = self.ask("repair g", status=6)
            report = self.ask("repair g --into s")
            self.assertEqual(report, plan | {"status": "salvaged"})
            self.assertEqual(report["lost"], [
                f"the Blob value with the SHA-256 {digest(lost)} of Item {name}, now empty"
                for name in ("i1", "i3")])
            self.assertEqual((report["commit"], report["records_lost"]), (last, 0))
            self.assertEqual([self.items("s", at) for at in ("", "--at v1", "--branch side")],
                             [[1, 2, 4], [1, 2, 3], [2, 3]])
            self.assertEqual((self.value("i1"), self.value("i3", "--at v1")), ("", ""))
            self.assertEqual(digest(self.value("i2")), digest(kept))
            self.assertEqual(self.ask("kv get s theme")["value"], "dark")
            self.ask("blob put-property s node Item i1 data -", "again")
            self.intact("s")
            self.ask("tag delete s v1")
            self.truncate("s")
            self.intact("s")


if __name__ == "__main__":
    unittest.main()
