# SPDX-License-Identifier: Apache-2.0
"""A graph in MinIO that is larger than the disk of its cache, which is a small tmpfs."""

import os
import pathlib
import random
import shutil
import subprocess
import sys
import unittest

from services import Minio

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import BRAID, GraphCase

TABLES = 6
ROWS = 1000
BODY = 2000  # a table takes 2 MB, of a disk of 8 MB
SCHEMA = "".join(f"node Part{n} {{ k: I64 @key, body: String }}\n" for n in range(TABLES))
ALPHABET = [chr(code) for code in range(35, 127) if chr(code) not in ",\\"]


def scan(*tables):
    return " UNION ALL ".join(f"MATCH (p:Part{n}) RETURN sum(size(p.body)) AS size" for n in tables)


class FullCache(GraphCase):
    is_loaded = False

    def setUp(self):
        super().setUp()
        self.environment |= minio.env | {"BRAID_STORAGE_TIMEOUT_MS": "60000",
                                         "BRAID_LEASE_MS": "30000",
                                         "BRAID_CACHE_DIR": str(self.folder / "roomy")}
        self.graph = minio.url("parts")
        if not FullCache.is_loaded:
            self.load_parts()
            FullCache.is_loaded = True
        self.disk = self.folder / "small"
        self.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8m", "none", self.disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", self.disk], check=True)
        self.environment["BRAID_CACHE_DIR"] = str(self.disk / "cache")

    def load_parts(self):
        schema = self.folder / "schema.pg"
        schema.write_text(SCHEMA)
        self.braid("init --schema", schema)
        files = [self.folder / f"Part{n}.csv" for n in range(TABLES)]
        for number, file in enumerate(files):
            pick = random.Random(number)
            file.write_text("k,body\n" + "".join(
                f"{k},{''.join(pick.choices(ALPHABET, k=BODY))}\n" for k in range(ROWS)))
        self.braid("load --data", *files)
        self.braid("optimize")

    def take_the_rest(self):
        with self.assertRaises(OSError), (self.disk / "other").open("ab", buffering=0) as other:
            while True:
                other.write(bytes(4096))

    def assert_scans(self, tables):
        for n in tables:
            self.assertEqual(self.query(scan(n)), [(ROWS * BODY,)], n)

    def shell(self):
        """A process that stays. The result runs a statement in it, and returns what it prints."""
        process = subprocess.Popen([BRAID, "shell", self.graph], env=self.environment, text=True,
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT)
        self.addCleanup(process.communicate)

        def run(text):
            process.stdin.write(f"{text};\nRETURN 'the' + 'end' AS mark;\n")
            process.stdin.flush()
            lines = []
            while (line := process.stdout.readline()) and "theend" not in line:
                lines.append(line)
            return "".join(lines)
        return run

    def test_one_process_after_another_reads_every_table(self):
        self.assert_scans([*range(TABLES), 0])

    def test_a_query_that_cannot_fit_names_the_cache_and_the_next_ones_work(self):
        self.assertRegex(self.start("query -e", scan(*range(TABLES))).stderr.decode(),
                         r"(?s)no_space.*BRAID_CACHE_DIR")
        run = self.shell()
        for n in reversed(range(TABLES)):
            self.assertIn(str(ROWS * BODY), run(scan(n)), n)

    def test_an_idle_process_gives_its_space_to_another(self):
        run = self.shell()
        for n in range(3):
            self.assertIn(str(ROWS * BODY), run(scan(n)))
        self.take_the_rest()
        self.assert_scans([3, 4])
        self.assertIn(str(ROWS * BODY), run(scan(0)))

    def test_the_state_and_the_log_of_another_graph_displace_copies(self):
        self.assert_scans(range(3))
        self.take_the_rest()
        self.graph = minio.url("notes")
        self.braid("init --schemaless")
        self.mutate("main", "UNWIND range(1, 2000) AS k CREATE (:Note {k: k})")
        self.braid("optimize")
        self.assertEqual(self.query("MATCH (n:Note) RETURN count(n)"), [(2000,)])
        for kind in ("states/*/state/*.sst", "mirror/*"):
            self.assertEqual(len({file.relative_to(self.disk).parts[1] for file in
                                  self.disk.glob(f"cache/*/*/{kind}")}), 2, kind)

    def test_the_state_of_the_same_graph_displaces_its_copies(self):
        self.assert_scans(range(3))
        [states] = self.disk.glob("cache/*/*/states")
        shutil.rmtree(states)
        self.take_the_rest()
        self.assertEqual(self.query("RETURN 1"), [(1,)])
        self.assertTrue(list(states.glob("*/state/*.sst")))


if __name__ == "__main__":
    if "BRAID_PRIVATE_MOUNTS" in os.environ:
        try:
            with Minio() as minio:
                unittest.main()
        except unittest.SkipTest as reason:
            print("skipped:", reason)
            sys.exit(77)
    probe = ["unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", os.curdir]
    if not shutil.which("unshare") or subprocess.run(probe, check=False).returncode:
        print("skipped: needs a private mount namespace")
        sys.exit(77)
    os.environ["BRAID_PRIVATE_MOUNTS"] = "1"
    os.execvp("unshare", ["unshare", "-rm", sys.executable, *sys.argv])
