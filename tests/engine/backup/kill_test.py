# SPDX-License-Identifier: Apache-2.0
"""Kills copy, backup, restore and prune before their system calls that change the disk.

By default these are the renames, the deletions and the call after each, outside the state store.
BRAID_KILL_ALL=1 takes every call.
"""

import collections
import fcntl
import os
import shlex
import shutil
import time
import unittest

from backup_case import BackupCase, digest, insert
from server_case import Server, attempts
from tiers import extended


class Kills(BackupCase):
    def setUp(self):
        super().setUp()
        probe = self.run_program([os.environ["BRAID_STRIKER"], "trace", "free", "--", "true"])
        if probe.returncode:
            self.skipTest("this system does not allow ptrace")
        self.init()
        self.add(1)
        self.ask("backup g one")
        self.old = self.ask("audit g")
        self.truncate()
        self.ask(f"blob put g - {insert(2)}", "bytes")
        self.new = self.ask("audit g")
        shutil.copytree(self.folder / "one", self.folder / "two")
        self.ask("backup g two")

    def traced(self, command, backups, strike=()):
        for name in ("b", "r"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        if backups:
            shutil.copytree(self.folder / backups, self.folder / "b")
        done = self.run_program([os.environ["BRAID_STRIKER"], "trace", "free", *strike, "--",
                                 os.environ["BRAID_BINARY"], *shlex.split(command)])
        *lines, status = (self.folder / "trace").read_text().splitlines()
        self.assertEqual(int(status), -9 if strike else 0, (strike, done.stderr))
        return [line.split("\t") for line in lines if line.startswith("0\t")]

    def kills(self, command, backups=None):
        """Yields after each kill. The command starts with a copy of `backups` as `b`."""
        counts = collections.Counter()
        strikes, follows_step = [], False
        for _, kind, *_, path in self.traced(command, backups):
            counts[kind] += 1
            if "/state" in path:
                break  # the graph is complete; tests/certification covers opening it
            is_step = kind.startswith(("rename", "unlink"))
            if is_step or follows_step or "BRAID_KILL_ALL" in os.environ:
                strikes.append([kind, "*", "first", str(counts[kind]), "kill", ""])
            follows_step = is_step
        self.assertGreaterEqual(len(strikes), 4)
        for strike in strikes:
            self.traced(command, backups, strike)
            yield

    def restored_head(self):
        shutil.rmtree(self.folder / "r", ignore_errors=True)
        self.ask("restore b r")
        return self.ask("audit r")

    @extended
    def test_a_new_graph_is_absent_or_complete(self):
        for command in ("copy g r", "restore two r"):
            outcomes = set()
            for _ in self.kills(command):
                exists = (self.folder / "r/FORMAT").exists()
                outcomes.add(exists)
                if not exists:
                    self.fails("not_found", "repair r")
                    self.ask(command)
                self.assertEqual(self.ask("audit r"), self.new)
                self.assertEqual(self.ask("verify r")["findings"], [])
            self.assertEqual(outcomes, {False, True})
            self.assertEqual(self.text(f"blob get r {digest('bytes')}"), "bytes")

    def test_a_backup_is_absent_or_complete(self):
        for _ in self.kills("backup g b", "one"):
            self.assertIn(self.restored_head(), (self.old, self.new))
            self.ask("backup g b")
            self.assertEqual(self.restored_head(), self.new)
            self.assertEqual({path.name for path in self.folder.glob("b/~*")}, {"~backup", "~lock"})

    @extended
    def test_a_first_backup_can_be_repeated(self):
        for _ in self.kills("backup g b"):
            self.ask("backup g b")
            self.assertEqual(self.restored_head(), self.new)

    @extended
    def test_pruning_leaves_only_complete_backups(self):
        for _ in self.kills("backups prune b --keep 1 --yes", "two"):
            self.ask("backups check b")
            self.ask("backups prune b --keep 1 --yes")
            self.assertEqual(self.ask("backups check b")["objects"],
                             len(list(self.folder.glob("b/data/*/*"))))
            self.assertEqual(self.restored_head(), self.new)

    def crash(self, n):
        """Leaves a durable commit that no writer has confirmed."""
        self.traced(f"mutate g {insert(n)}", None,
                    ["fdatasync", "*/log/0*.seg", "first", "2", "kill", ""])
        self.assertIn("unverified_commits", str(self.attempt("verify g").stderr))

    def test_a_crashed_graph_is_recovered_first(self):
        self.crash(3)
        self.assertFalse(self.ask("copy g r")["source_changed"])
        self.assertEqual(self.items("r"), [1, 2, 3])
        self.crash(4)
        self.assertFalse(self.ask("backup g b")["awaits_recovery"])
        self.ask("restore b r")
        self.assertEqual(self.items("r"), [1, 2, 3, 4])

    def test_a_stalled_writer_fails_the_backup(self):
        self.crash(3)
        with open(self.folder / "g/LOCK", "r+b") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            for command in ("copy g r", "backup g b"):
                self.fails("unavailable", f"{command} --wait 0")
            self.fails("not_found", "backups list b")
            report = self.ask("backup g b --wait 0 --skip-damaged", status=6)
        self.assertTrue(report["partial"] and report["awaits_recovery"])
        self.fails("corrupt", "restore b r")

    def test_a_salvage_keeps_the_commit_before_a_crash(self):
        self.crash(3)
        self.file("g/archive/*.image").unlink()
        self.assertEqual(self.ask("repair g --into r")["lost"], [])
        self.assertEqual(self.items("r"), [1, 2, 3])

    @extended
    def test_a_cluster_is_restored_whole_or_not_at_all(self):
        (self.folder / "c").mkdir()
        (self.folder / "c/cluster.yaml").write_text("version: 1\ngraphs: {a: {schemaless: true}}")
        self.ask("cluster apply c")
        server = Server(["--cluster", "c", "--backup-to", "all"], self.folder, self.environment)
        self.addCleanup(server.stop)
        for _ in attempts():
            if (self.folder / "all/@cluster/places/catalog").exists():
                break
            self.assertIsNone(server.process.poll())
            time.sleep(0.05)
        server.stop()
        for path in ("*/catalog/FORMAT*", "*/graphs/*/FORMAT*", "*/braid-data.restoring"):
            self.traced("restore all r --cluster", None, ["rename", path, "first", "1", "kill", ""])
            self.assertFalse((self.folder / "r/braid-data").exists())
            self.assertEqual(self.column("restore all r --cluster", "graph"),
                             ["catalog", "default/a"])


if __name__ == "__main__":
    unittest.main()
