# SPDX-License-Identifier: Apache-2.0
"""Cleanup beside the readers and writers of other processes, with local locks and with NFS's."""

import contextlib
import json
import os
import subprocess
import unittest

from graph_case import GraphCase, lines_of, node, watched
from tiers import extended

SCHEMA = "node A {\n name: String @key\n s: String\n}\nnode B {\n name: String @key\n s: String\n}"
COUNT = 40


def rows_of(letter):
    """A fills the pipe of an export, which therefore opens the files of B much later."""
    return [node(f"{i:02}", kind, s=letter * size)
            for kind, size in (("A", 40_000), ("B", 1)) for i in range(COUNT)]


class LocalLocks(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, rows_of("a"))
        self.braid("optimize")

    def rewrite(self, letter, branch="main"):
        self.put(branch, *rows_of(letter))
        self.braid("optimize --all")

    def cleanup(self):
        return self.json("cleanup --keep 1 --yes --wait 0")

    def files(self):
        return set((self.graph / "objects" / "fragments").glob("*/*"))

    def begin_export(self, options=""):
        reader = watched(self, subprocess.Popen(self.command_line(f"export {options}"),
                                                env=self.environment, stdout=subprocess.PIPE),
                         self.timeout)
        self.assertTrue(reader.stdout.peek(1))
        return reader

    def finish_export(self, reader, letter):
        found = [row["data"]["s"] for row in lines_of(reader.stdout.read())]
        self.assertEqual(reader.wait(), 0)
        self.assertTrue(found == [row["data"]["s"] for row in rows_of(letter)])

    def test_overlapping_readers_keep_their_snapshots_and_do_not_starve_cleanup(self):
        reader, shown = self.begin_export(), "a"
        for letter in "bc":
            needed = self.files()
            self.rewrite(letter)
            self.assertIn("kept_for_reader", self.cleanup())
            self.assertLessEqual(needed, self.files())
            later = self.begin_export()
            self.finish_export(reader, shown)
            self.braid("blob put -", data=letter)
            self.cleanup()
            self.assertEqual(needed & self.files(), set())
            reader, shown = later, letter
        self.finish_export(reader, shown)
        self.verify()

    @extended
    def test_readers_of_a_past_version_and_of_a_deleted_branch_finish(self):
        first = self.commits()[0]
        self.rewrite("b")
        self.braid("branch create side")
        self.rewrite("c", "side")
        with contextlib.closing(self.begin_export().stdout):
            self.json("cleanup --keep 9 --yes")  # later readers hold only their position
        past, side = self.begin_export(f"--at {first}"), self.begin_export("--branch side")
        self.braid("branch delete side --yes")
        for _ in range(2):
            self.assertIn("kept_for_reader", self.cleanup())
            (self.graph / "PENDING_DELETES").write_text("damaged")
        self.finish_export(past, "a")
        self.finish_export(side, "c")
        self.assertNotIn("kept_for_reader", self.cleanup())
        self.assertEqual(len(self.files()), 2)

    def test_a_killed_reader_holds_nothing(self):
        reader = self.begin_export()
        self.rewrite("b")
        reader.kill()
        reader.wait()
        self.assertNotIn("kept_for_reader", self.cleanup())

    def test_an_idle_shell_holds_nothing_and_reads_on(self):
        shell = self.spawn("shell")
        shell.stdin.write(".format jsonl\n")
        for letter, following in ("ab", "bc"):
            shell.stdin.write('match { $b: B $b.name = "00" } return { $b.s };\n')
            self.assertEqual(json.loads(shell.stdout.readline()), {"b.s": letter})
            self.rewrite(following)
            self.assertNotIn("kept_for_reader", self.cleanup())
            self.assertEqual(len(self.files()), 2)

    def test_a_writer_keeps_others_out_without_its_lock_file(self):
        writer = self.spawn("blob put -")
        writer.stdin.write("x" * (1 << 20) + "\n")
        (self.graph / "LOCK").unlink()
        self.refused("locked", "optimize --wait 0")


class NfsLocks(LocalLocks):
    def create(self, *arguments):
        self.environment["LD_PRELOAD"] = os.environ["BRAID_NFS_LOCKS"]
        return super().create(*arguments)


if __name__ == "__main__":
    unittest.main()
