# SPDX-License-Identifier: Apache-2.0
"""A clone, copy, backup, restored graph or export is no more open than its original."""

import os
import shutil
import stat
import unittest

from graph_case import BRAID, GraphCase, node


def mode_of(path):
    return stat.S_IMODE(path.stat().st_mode)


class CopyModes(GraphCase):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.create()
        self.count = 0

    def may_copy(self, rows):
        return False

    def made(self, command, *options):
        """Runs a command whose last argument is a new path, and returns that path."""
        self.count += 1
        path = self.folder / f"made{self.count}"
        self.braid(command, *options, str(path))
        return path

    def assert_copies_have(self, mode):
        backup = self.made("backup")
        restored = self.folder / f"restored{self.count}"
        done = self.run_program([BRAID, "restore", str(backup), str(restored)])
        self.assertEqual(done.returncode, 0, done.stderr)
        tables = self.made("export --format csv --output")
        directories = [backup, restored, tables, self.made("copy"), self.made("clone"),
                       self.made("clone --read-only")]
        self.assertEqual([mode_of(path) for path in directories], [mode] * 6)
        files = [self.made("export --output"), *tables.iterdir()]
        self.assertEqual({mode_of(path) for path in files}, {mode & 0o666})

    def test_copies_have_the_mode_of_the_graph(self):
        for mode in (0o700, 0o750, 0o755):
            with self.subTest(oct(mode)):
                self.graph.chmod(mode)
                self.assert_copies_have(mode)

    def test_private_files_count_although_their_directory_is_open(self):
        for path in (self.graph / "log").iterdir():
            path.chmod(0o600)
        self.assertEqual(mode_of(self.made("copy")), 0o700)

    def test_a_private_parent_counts_if_the_copy_leaves_it(self):
        vault = self.folder / "vault"
        vault.mkdir(0o700)
        self.graph = self.graph.rename(vault / "graph")
        self.braid("copy", str(vault / "copy"))
        self.assertEqual((mode_of(vault / "copy"), mode_of(self.made("copy"))), (0o755, 0o700))

    @unittest.skipUnless(os.geteuid() == 0, "it needs a second group")
    def test_the_rights_of_one_group_do_not_pass_to_another(self):
        shutil.chown(self.graph, group=os.getegid() + 1)
        self.graph.chmod(0o750)
        self.assertEqual(mode_of(self.made("copy")), 0o700)

    def test_an_existing_destination_is_restricted_unless_it_is_refused(self):
        backup = self.made("backup")
        self.graph.chmod(0o700)
        empty, used, file = (self.folder / name for name in ("empty", "used", "rows.jsonl"))
        empty.mkdir()
        used.mkdir()
        (used / "other").touch()
        file.touch()
        self.braid("backup", str(backup))
        self.braid("copy", str(empty))
        self.braid("export --output", str(file))
        for command in ("copy", "backup"):
            self.refused("already_exists", command, str(used))
        self.assertEqual([mode_of(path) for path in (backup, empty, file, used)],
                         [0o700, 0o700, 0o600, 0o755])

    def test_a_first_backup_writes_nothing_beside_its_destination(self):
        parent = self.folder / "parent"
        parent.mkdir()
        (parent / "probe").touch()
        self.braid("backup", str(parent / "backups"))
        self.assertEqual(sorted(path.name for path in parent.iterdir()), ["backups", "probe"])

    def test_salvaged_graphs_are_private(self):
        self.graph.chmod(0o700)
        self.put("main", node("Dan"))
        self.braid("optimize --all")
        for path in (self.graph / "objects/fragments").rglob("*"):
            if path.is_file() and b"bc" in path.read_bytes():
                path.write_bytes(b"damaged")
        for name, options in (("history", []), ("rows", ["--rows-of", "main"])):
            self.start("repair --into", str(self.folder / name), *options)
            self.assertEqual(mode_of(self.folder / name), 0o700)

    def test_a_copy_and_a_restored_graph_keep_a_protection(self):
        self.braid("branch protect main")
        restored = self.folder / "restored"
        self.run_program([BRAID, "restore", str(self.made("backup")), str(restored)])
        for graph in (self.made("copy"), restored):
            self.graph = graph
            self.refused("precondition_failed", "mutate -e", "CREATE (:Person {name: 'Dan'})")


if __name__ == "__main__":
    unittest.main()
