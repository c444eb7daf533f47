# SPDX-License-Identifier: Apache-2.0
"""Backups of damaged graphs, and damaged backups."""

import hashlib
import shutil
import unittest

from backup_case import BackupCase, contents, digest, flip

DAMAGES = {"altered": flip, "empty": lambda path: path.write_bytes(b""),
           "missing": lambda path: path.unlink()}


class DamageCase(BackupCase):
    def setUp(self):
        super().setUp()
        self.init()
        self.first = self.add(1, note="marker-1")
        self.ask("blob put g -", "first blob")
        self.ask("backup g b")

    def object_with(self, text, backup=1):
        (path,) = (path for path in self.folder.glob(f"b/data/{backup:010}/*")
                   if text.encode() in path.read_bytes())
        return path

    def restored(self, options="", status=0):
        shutil.rmtree(self.folder / "r", ignore_errors=True)
        report = self.ask(f"restore b r {options}", status=status)
        self.assertEqual(self.ask("verify r")["findings"], [])
        return report


class DamagedBackups(DamageCase):
    def test_a_backup_copies_damaged_objects_again(self):
        for number, (name, damage) in enumerate(DAMAGES.items(), 1):
            paths = [self.object_with(text, number) for text in ("marker-1", "first blob")]
            for path in paths:
                damage(path)
            done = self.attempt("backup g b")
            self.assertEqual(done.returncode, 0, name)
            for path in paths:
                self.assertIn(path.name, done.stderr.decode())
            self.restored()
            self.assertEqual(self.text(f"blob get r {digest('first blob')}"), "first blob")

    def test_an_altered_object_of_an_interrupted_run_is_not_reused(self):
        (self.folder / "b/manifests/0000000001").unlink()
        flip(self.object_with("marker-1"))
        self.ask("backup g b")
        self.ask("backups check b")

    def test_prune_reads_what_would_remain(self):
        self.ask("backup g b --full")
        paths = [*self.folder.glob("b/data/0000000002/*"), self.folder / "b/manifests/0000000002"]
        self.assertEqual(len(paths), 4)
        for path in paths:
            original = path.read_bytes()
            for name, damage in DAMAGES.items():
                if name == "missing" and path.parent.name == "manifests":
                    continue  # then the first backup is the newest
                damage(path)
                before = contents(self.folder / "b")
                error = self.fails("corrupt", "backups prune b --keep 1 --yes")
                self.assertIn(path.name, error["details"]["file"])
                self.assertEqual(contents(self.folder / "b"), before)
                path.write_bytes(original)
        flip(self.object_with("marker-1"))
        self.assertEqual(self.ask("backups prune b --keep 1 --yes")["backups_removed"], 1)

    def test_listings_name_what_they_skip(self):
        second = self.add(2)
        self.ask("backup g b")
        self.add(3, note="marker-3")
        self.ask("backup g b")
        self.ask("backup g b")
        for number in (1, 4):
            flip(self.folder / f"b/manifests/{number:010}")
        records = self.object_with("marker-3", 3)
        flip(records)
        self.assertEqual(self.column("backups list b", "backup"), [2, 3])
        self.assertEqual(self.column("backups ranges b", "last_commit"), [second])
        for command in ("list", "ranges"):
            notes = self.attempt(f"backups {command} b").stderr.decode()
            self.assertIn("manifests/0000000001", notes)
            self.assertIn("manifests/0000000004", notes)
        self.assertIn(records.name, notes)
        self.assertEqual(self.ask("backup g b")["files_reused"], 0)
        self.restored()

    def test_restore_skips_damage_only_on_request(self):
        second = self.add(2)
        self.ask("backup g b")
        self.add(3, note="marker-3")
        self.ask("backup g b")
        self.assertEqual(self.restored("--skip-damaged")["findings"], [])
        for path, loss, items in (
                (self.object_with("first blob"), digest("first blob"), [1, 2, 3]),
                (self.object_with("marker-3", 3), "the log records 5 to 5", [1, 2]),
                (self.folder / "b/manifests/0000000003", "the backups after backup 2", [1, 2])):
            flip(path)
            self.fails("corrupt", "restore b none")
            report = self.restored("--skip-damaged", status=6)
            self.assertIn(path.name, str(report["findings"]))
            self.assertIn(loss, report["lost"][0])
            self.assertEqual(self.items("r"), items)
        self.assertEqual(self.restored(f"--skip-damaged --at {second}", status=6)["commit"], second)
        flip(self.object_with("marker-1"))
        self.fails("corrupt", "restore b none --skip-damaged")

    def test_restore_names_an_erasure_that_it_undoes(self):
        self.ask("erase g --node Item i1 --yes")
        self.ask("cleanup g --keep 1 --yes")
        self.ask("backup g b")
        image = hashlib.sha256(self.file("g/archive/*.image").read_bytes()).hexdigest()
        self.file(f"b/data/0000000002/{image}").unlink()
        self.fails("precondition_failed", "restore b r --skip-damaged")
        report = self.restored("--skip-damaged --before-erasure", status=6)
        self.assertEqual(self.items("r"), [1])
        self.assertIn("erase it again", str(report["lost"]))

    def test_restore_takes_intact_copies_from_other_backups(self):
        self.ask("backup g b --full")
        for text in ("marker-1", "first blob"):
            flip(self.object_with(text, 2))
        report = self.restored("--skip-damaged", status=6)
        self.assertEqual((len(report["findings"]), report["lost"]), (2, []))
        self.assertEqual(self.ask("audit r"), self.ask("audit g"))

    def test_restore_refuses_a_destination_inside_the_backup(self):
        (self.folder / "link").symlink_to("b")
        before = contents(self.folder / "b")
        for destination in ("b/r", "b/data/r/", "link/r", "g/../b/new/r", self.folder / "b/r"):
            self.fails("bad_request", f"restore b {destination}")
        self.assertEqual(contents(self.folder / "b"), before)
        self.ask("restore b/ b/../b2")


class PartialBackups(DamageCase):
    def test_a_partial_backup_never_counts(self):
        self.ask("blob put g -", "second blob")
        self.add(2)
        chunk = self.file(f"g/objects/blobs/*/{digest('second blob')}")
        chunk.unlink()
        self.file(f"g/objects/blobs/*/{digest('first blob')}").unlink()  # the backup has it
        self.fails("corrupt", "backup g b")
        for _ in range(2):
            (omission,) = self.ask("backup g b --skip-damaged", status=6)["omitted"]
            self.assertIn(chunk.name, omission)
        self.assertEqual(self.column("backups list b", "partial"), [False, True, True])
        self.assertEqual((self.folder / "b/manifests/0000000002").read_bytes()[:12],
                         b"BraidBak\2\0\0\0")
        self.ask("backups check b", status=6)
        for options in ("", f"--at {self.first}", "--backup 2"):
            self.fails("corrupt", f"restore b none {options}")
        for options in ("--keep 1", "--older-than 0s"):
            self.assertEqual(self.ask(f"backups prune b {options} --yes")["backups_removed"], 0)
        self.assertIn(chunk.name, self.restored("--skip-damaged", status=6)["lost"][0])
        self.assertEqual(self.items("r"), [1, 2])
        self.assertEqual(self.column("blob list r", "digest"), [digest("first blob")])
        self.restored("--backup 1")
        self.assertFalse(self.ask("backup r b --skip-damaged")["partial"])
        self.assertEqual(self.ask("backups prune b --keep 1 --yes")["backups_removed"], 3)
        self.ask("backups check b")

    def test_a_damaged_record_ends_a_partial_backup(self):
        second = self.add(2)
        self.add(3, note="marker-3")
        for n in (4, 5):
            self.ask(f"kv put g k{n} - --from-file", "x" * 1000000)  # begins another segment
        segment = self.file("g/log/0*.seg")
        flip(segment, segment.read_bytes().index(b"marker-3"))
        self.fails("corrupt", "backup g b")
        self.assertEqual(self.ask("backup g b --skip-damaged", status=6)["commit"], second)
        self.restored("--skip-damaged", status=6)
        self.assertEqual(self.items("r"), [1, 2])

    def test_a_damaged_data_file_and_name(self):
        self.ask("optimize g")
        self.ask("kv put g theme dark --as ada")
        flip(self.file("g/objects/fragments/*/*"))
        flip(next(path for path in self.folder.glob("g/names/*") if b"ada" in path.read_bytes()))
        self.assertEqual(len(self.ask("backup g b --skip-damaged", status=6)["omitted"]), 2)
        self.assertEqual(self.restored("--skip-damaged", status=6)["position"], 3)
        self.assertEqual(self.items("r"), [1])

    def test_damage_from_before_a_truncation_is_left_to_repair(self):
        value = "v" * 1_200_000
        self.ask("blob put-property g node Item i1 data -", value)
        self.truncate()
        self.add(2)
        chunk = self.file(f"g/objects/blobs/*/{digest(value[:1 << 20])}")
        chunk.unlink()
        self.ask("backup g b --skip-damaged", status=6)
        (loss,) = self.ask("restore b r --skip-damaged", status=6)["lost"]
        self.assertIn(chunk.name, loss)
        self.assertIn('run "braid repair" on it', loss)
        self.assertIn(digest(value), self.ask("repair r --into s")["lost"][0])
        self.assertEqual(self.items("s"), [1, 2])


if __name__ == "__main__":
    unittest.main()
