# SPDX-License-Identifier: Apache-2.0
"""braid copy, backup, restore and backups, on directories."""

import concurrent.futures
import datetime
import json
import pathlib
import shutil
import tarfile
import unittest

from backup_case import BackupCase, contents, digest, flip, insert
from tiers import extended, sized

COMPAT = pathlib.Path(__file__).resolve().parents[2] / "compat"


def just_before(time):
    earlier = datetime.datetime.fromisoformat(time) - datetime.timedelta(milliseconds=1)
    return earlier.isoformat(timespec="milliseconds")


class WholeGraphs(BackupCase):
    def test_copy_and_restore_keep_everything(self):
        self.fill()
        self.ask("projection enable g audit")
        for name in ("whole", "truncated"):
            before = self.view("g")
            self.assertFalse(self.ask(f"copy g {name}")["source_changed"])
            last = self.ask(f"backup {name} b")["commit"]
            self.ask(f"restore b {name}2 --at {last}")
            self.assertEqual(self.view(f"{name}2")["log"], before["log"])
            self.check_filled(f"{name}2")
            self.ask(f"restore b {name}3")
            self.assertEqual(self.view(f"{name}3"), before)
            self.assertTrue((self.folder / f"{name}3/projections/audit.enabled").exists())
            self.add(9, f"{name}3")
            self.truncate(f"{name}3")
            self.check_filled(f"{name}3")
            self.truncate()
        self.assertTrue((self.folder / "truncated/archive").exists())

    def test_copy_and_restore_keep_stale_conflicts_and_finders(self):
        self.init()
        note = "MERGE (i:Item {name: 'desk'}) SET i.note = 'oak'"
        for actor in "news", "maps":  # the second write is idle
            self.ask(f'mutate g --as {actor} --purpose {actor}.pdf -e "{note}"')
        for name in "ann", "bob":
            self.ask(f"branch create g {name}")
            self.ask(f'mutate g --branch {name} -e "MATCH (d:Item {{name: \'desk\'}}) WHERE NOT '
                     f'EXISTS {{ (d)<-[:To]-() }} CREATE (:Item {{name: \'{name}\'}})-[:To]->(d)"')
        self.ask("merge g ann --delete-branch")
        self.add(1)
        for name in ("whole", "truncated"):
            self.ask(f"copy g {name}")
            self.ask("backup g b")
            self.ask(f"restore b {name}2")
            for graph in name, f"{name}2":
                with self.subTest(graph):
                    blame = {row["property"]: [each["actor"] for each in row["finders"]]
                             for row in self.ask(f"blame {graph} --node Item desk")["rows"]}
                    self.assertEqual(blame["note"], ["news", "maps"])
                    merged = self.ask(f"merge {graph} bob --keep-both")
                    self.assertEqual([each["kind"] for each in merged["conflicts"]], ["stale"])
                    self.intact(graph)
            self.truncate()

    @extended
    def test_a_log_of_several_segments_and_objects(self):
        self.init()
        for n in range(20):
            self.ask(f"kv put g k{n} - --from-file", chr(65 + n) * 1000000)
        self.ask("backup g b")
        self.ask("restore b r")
        self.assertEqual(len(list(self.folder.glob("r/log/0*.seg"))), 2)
        self.assertEqual(self.ask("audit r"), self.ask("audit g"))
        self.assertEqual(set(self.text("kv get r k19").strip()), {"T"})
        self.intact("r")

    def test_graphs_of_format_1(self):
        stores = sorted(COMPAT.glob("v1/*/graph.tar.gz"))
        self.assertGreaterEqual(len(stores), 5)
        for store in stores:
            name = store.parent.name
            with self.subTest(name), tarfile.open(store) as archive:
                archive.extractall(self.folder / name)
                graph = self.file(f"{name}/*/FORMAT").parent
                position = self.ask(f"backup {graph} {name}/b")["position"]
                self.ask(f"restore {name}/b {name}/r --accept-clock")
                for read in (f"audit --up-to {position}", "export", "log --json", "branch list"):
                    self.assertEqual(self.text(f"{read} {name}/r"), self.text(f"{read} {graph}"))
                self.assertEqual(self.file(f"{name}/r/FORMAT").read_text(),
                                 (graph / "FORMAT").read_text())
                self.assertEqual(self.ask(f"verify {name}/r")["findings"], [])

    def test_the_frozen_backup(self):
        with tarfile.open(COMPAT / "v6/backup/backup.tar.gz") as archive:
            archive.extractall(self.folder)
        self.assertEqual(self.ask("backups check b")["backups"], 3)
        first = (self.folder / "first").read_text()
        for name, options, items in (("r1", f"--at {first}", [1]), ("r2", "--backup 2", [1, 2, 3]),
                                     ("r3", "", [1, 2, 3, 4])):
            self.ask(f"restore b {name} {options}")
            self.assertEqual(self.items(name), items)
            self.intact(name)
        self.assertEqual(self.text(f"blob get r3 {digest('bytes')}"), "bytes")

    def test_backups_and_copies_under_writes_and_cleanups(self):
        self.fill()
        states = {}

        def write():
            for n in range(10, sized(20, 34)):
                states[self.ask(f"kv put g last {n} {insert(n)} --wait 100")["commit"]] = n
                if n % 6 == 0:
                    self.truncate()

        states[self.ask("kv put g last 9")["commit"]] = 9
        made = []
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            while not made or (not writer.done() and len(made) < 16):
                made.append(self.ask("backup g b" if len(made) % 4 < 3 else f"copy g r{len(made)}"))
            writer.result()
        for i, report in enumerate(made):
            if "backup" in report:
                self.ask(f"restore b r{i} --backup {report['backup']}")
            last = states[report["commit"]]
            self.assertEqual(self.items(f"r{i}"), [1, 2, *range(10, last + 1)])
            self.assertEqual(int(self.text(f"kv get r{i} last")), last)
            self.assertEqual(self.ask(f"audit r{i}"),
                             self.ask(f"audit g --up-to {report['position']}"))
            self.intact(f"r{i}")
        self.check_filled(f"r{len(made) // 2}")


class Backups(BackupCase):
    def setUp(self):
        super().setUp()
        self.init()

    def counts(self, options=""):
        report = self.ask(f"backup g b {options}")
        return [report[name] for name in ("records_copied", "files_copied", "files_reused")]

    def holds(self, text):
        return any(text.encode() in data for data in contents(self.folder / "b").values())

    def test_only_new_records_and_files_are_copied(self):
        self.ask("blob put g -", "one")
        self.assertEqual(self.counts(), [2, 2, 0])  # a chunk and an actor's name
        stored = contents(self.folder / "b/data")
        self.assertEqual(self.counts(), [0, 0, 2])
        self.assertEqual(contents(self.folder / "b/data"), stored)
        self.ask("blob put g -", "two")
        self.assertEqual(self.counts(), [1, 1, 2])
        self.assertEqual(self.counts("--full"), [3, 3, 0])
        self.assertEqual(self.column("backups list b", "position"), [2, 2, 3, 3])

    def test_restore_at_a_commit_or_time(self):
        commits = [self.add(1), self.ask("kv put g k v")["commit"], self.add(2)]
        self.ask("backup g b")
        times = []
        for i, (items, keys) in enumerate((([1], []), ([1], ["k"]), ([1, 2], ["k"]))):
            report = self.ask(f"restore b r{i} --at {commits[i]}")
            self.assertEqual((report["position"], self.items(f"r{i}")), (i + 2, items))
            self.assertEqual(self.column(f"kv scan r{i}", "key"), keys)
            times.append(report["time"])
        self.assertEqual(self.ask(f"restore b t1 --at {times[1]}")["commit"], commits[1])
        self.assertEqual(self.ask(f"restore b t0 --at {just_before(times[1])}")["commit"],
                         commits[0])
        self.assertEqual(self.items("r2", f"--at {just_before(times[2])}"), [1])
        for at in ("2001-01-01", "2999-01-01", self.add(3)):
            error = self.fails("not_found", f"restore b no --at {at}")
            self.assertIn(commits[2], error["details"]["restorable"])
        self.assertFalse((self.folder / "no").exists())
        self.text("restore b no --at main~1", status=2)

    def test_a_bulk_write_in_flight_is_rolled_back(self):
        self.add(-1)
        rows = "".join(json.dumps({"type": "Other", "data": {"name": f"o{n}"}}) + "\n"
                       for n in range(5000))
        self.ask("load g --data - --key big", rows)
        self.ask(f"restore b r --at {just_before(self.ask('backup g b')['time'])}")
        self.assertEqual(self.column("recovery list r", "outcome"), ["rolled_back"])
        self.assertEqual(len(self.text("export r").splitlines()), 1)
        self.intact("r")
        self.assertEqual(self.ask("load r --data - --key big", rows)["nodes_inserted"], 5000)

    def test_a_point_needs_the_files_of_its_time(self):
        commits = {}
        for text in ("gone", "saved"):
            commits[text] = self.ask("blob put g -", text)["commit"]
            self.ask(f"blob unref g {digest(text)}")  # the next writer deletes the chunk
        self.ask("backup g b")
        self.add(1)
        self.ask("backup g b")
        self.fails("not_found", f"restore b r --at {commits['gone']}")
        self.ask(f"restore b r --at {commits['saved']}")
        self.assertEqual(self.text(f"blob get r {digest('saved')}"), "saved")
        self.assertEqual(len(self.ask("backups ranges b")["rows"]), 2)

    def test_a_point_whose_files_a_compaction_has_replaced(self):
        for n in (1, 2):
            self.add(n)
            self.ask("optimize g")
        self.truncate()
        commit = self.ask("kv put g theme dark")["commit"]
        time = self.ask("copy g before")["time"]
        self.ask("tag create g later")
        self.ask("kv put g theme light")
        files = set(self.folder.glob("g/objects/fragments/*/*"))
        self.ask("optimize g --all")
        self.add(3)
        self.assertFalse(files & set(self.folder.glob("g/objects/fragments/*/*")))
        self.ask("backup g b")
        for name, at in (("r1", commit), ("r2", time)):
            self.assertEqual(self.ask(f"restore b {name} --at {at}")["commit"], commit)
            self.assertEqual(self.items(name), [1, 2])
            self.assertEqual(self.ask(f"kv get {name} theme")["value"], "dark")
            self.assertEqual(self.column(f"tag list {name}", "name"), [])
            self.intact(name)

    def test_truncation_between_backups_and_pruning(self):
        early = self.add(1, note="deleted-value")
        self.ask("backup g b")
        between = self.ask("mutate g -e 'delete Item where n = 1'")["commit"]
        self.add(2)
        last = self.add(3)
        self.truncate()
        self.add(4)
        self.ask("backup g b")
        self.fails("not_found", f"restore b no --at {between}")
        for commit, items in ((early, [1]), (last, [2, 3])):
            self.ask(f"restore b {commit} --at {commit}")
            self.assertEqual(self.items(commit), items)
            self.intact(commit)
        self.fails("confirmation_required", "backups prune b --keep 1")
        self.assertEqual(self.ask("backups prune b --older-than 1d --yes")["backups_removed"], 0)
        self.assertTrue(self.holds("deleted-value"))
        self.assertEqual(self.ask("backups prune b --keep 1 --yes")["backups_removed"], 1)
        self.assertFalse(self.holds("deleted-value"))
        self.fails("not_found", f"restore b no --at {early}")
        self.ask("restore b r")
        self.assertEqual(self.items("r"), [2, 3, 4])

    def test_a_restore_does_not_undo_an_erasure_that_the_location_has(self):
        first = self.add(1)
        last = self.add(2)
        self.ask("backup g b")
        self.ask("erase g --node Item i1 --yes")
        self.ask("backup g b")
        for is_cleaned in (False, True):
            for point in (f"--at {first}", "--backup 1", f"--backup 1 --at {last}",
                          f"--at {first} --skip-damaged", "--backup 1 --skip-damaged"):
                self.fails("precondition_failed", f"restore b r {point}")
            if not is_cleaned:
                self.ask(f"restore b erased --at {last}")
                self.assertEqual(self.items("erased"), [2])
                self.add(3)
                self.ask("cleanup g --keep 1 --yes")
                self.ask("backup g b")
        self.ask(f"restore b r --at {first} --before-erasure")
        self.assertEqual(self.items("r"), [1])

    def test_an_older_backup_does_not_bring_back_an_erased_name(self):
        first = self.ask(f"mutate g {insert(1)} --as erased-actor")["commit"]
        self.ask("backup g b")
        self.ask("erase g --actor-name erased-actor --yes")
        self.ask("backup g b")
        self.fails("precondition_failed", "restore b r --backup 1")
        self.ask(f"restore b r --at {first}")
        self.assertNotIn("erased-actor", self.text("log r --json"))

    def test_erased_values_leave_with_pruning(self):
        self.add(1, note="erased-value")
        kept = self.ask(f"mutate g {insert(2)} --as erased-actor")["commit"]
        self.ask("optimize g")
        self.ask("backup g b")
        self.ask("erase g --actor-name erased-actor --yes")
        self.ask("erase g --node Item i1 --yes")
        last = self.add(3)
        self.ask("backup g b")
        self.ask(f"restore b old --at {kept} --before-erasure")
        self.assertNotIn("erased-actor", self.text("log old --json"))
        self.assertTrue(self.holds("erased-value") and self.holds("erased-actor"))
        self.ask("backups prune b --keep 1 --yes")
        self.assertFalse(self.holds("erased-value") or self.holds("erased-actor"))
        self.ask(f"restore b erased --at {kept}")
        self.assertEqual(self.items("erased"), [2])
        self.intact("erased")
        self.ask(f"restore b r --at {last}")
        self.assertEqual([self.items("r"), self.items("r", f"--at {kept}")], [[2, 3], [2]])
        self.assertEqual(self.ask("audit r"), self.ask("audit g"))
        self.intact("r")

    def test_wrong_destinations_are_refused(self):
        self.ask("copy g fork")
        self.add(1)
        self.ask("backup g b")
        self.init("other")
        before = contents(self.folder / "b")
        self.fails("precondition_failed", "backup fork b")
        self.add(2, "fork")
        for code, command in (
                ("precondition_failed", "backup fork b --full"),
                ("precondition_failed", "backup other b"), ("already_exists", "backup g other"),
                ("already_exists", "copy g other"), ("already_exists", "copy g g"),
                ("already_exists", "restore b b"), ("already_exists", "restore b g"),
                ("bad_request", "backup g g/deep/b"), ("bad_request", "copy g g/c"),
                ("bad_request", "copy g c --objects x"), ("not_found", "restore g r"),
                ("not_found", "restore b r --backup 2"), ("not_found", "backups prune g")):
            self.fails(code, command)
        self.assertEqual(contents(self.folder / "b"), before)

    def test_damage_to_any_object_is_reported(self):
        self.add(1)
        self.ask("optimize g")
        self.ask("backup g good")
        names = [name for name in contents(self.folder / "good") if not name.startswith("~")]
        self.assertEqual(len(names), 4)
        for name in names:
            shutil.rmtree(self.folder / "b", ignore_errors=True)
            shutil.copytree(self.folder / "good", self.folder / "b")
            flip(self.folder / "b" / name)
            findings = self.ask("backups check b", status=6)["findings"]
            self.assertEqual([found["details"]["file"] for found in findings], [f"b/{name}"])
            self.fails("corrupt", "restore b r")
            self.fails("not_found", "log r")
            self.ask("backup g b --full")
            self.ask("backups prune b --keep 1 --yes")
            self.ask("backups check b")
        shutil.rmtree(self.folder / "b/data")
        self.fails("corrupt", "backups prune b --keep 1 --yes")
        self.assertEqual(self.counts(), [3, 2, 0])
        self.ask("restore b r")
        self.assertEqual(self.items("r"), [1])

    def test_a_damaged_source_is_not_copied(self):
        self.add(1)
        self.ask("optimize g")
        flip(self.file("g/objects/fragments/*/*"))
        for command in ("copy g c", "backup g b"):
            self.assertIn("fragments", self.fails("corrupt", command)["details"]["file"])
        self.fails("not_found", "backups list b")


if __name__ == "__main__":
    unittest.main()
