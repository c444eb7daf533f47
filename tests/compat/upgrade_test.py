# SPDX-License-Identifier: Apache-2.0
"""Every frozen graph keeps its format while it is read, and gets the current one from a write."""

import json
import re
import tarfile
import unittest

from kv_test import FORMAT, HERE, StoredGraph


def is_graph(packed):
    with tarfile.open(packed) as stored:
        names = stored.getnames()
    return (len({name.split("/")[0] for name in names}) == 1
            and any(re.fullmatch(r"[^/]+/FORMAT", name) for name in names))


GRAPHS = [packed for packed in sorted(HERE.glob("v*/**/*.tar.gz")) if is_graph(packed)]


class Upgrade(StoredGraph):
    def files(self):
        return {path: path.read_bytes() for path in (self.folder / "g").rglob("*")
                if path.is_file()}

    def test_each_format_has_a_graph(self):
        found = {int(packed.relative_to(HERE).parts[0][1:]) for packed in GRAPHS}
        self.assertEqual(found, set(range(1, FORMAT + 1)))

    def test_a_read_changes_nothing_and_a_write_stamps_the_format(self):
        for packed in GRAPHS:
            with self.subTest(str(packed.relative_to(HERE))):
                self.unpack(packed)
                files = self.files()
                rows = self.braid("export", "g")
                self.assertTrue(self.files() == files)
                self.write("kv", "put", "g", "upgraded", "yes")
                self.assert_format()
                self.assertEqual(self.braid("export", "g"), rows)
                self.assert_verifies()

    def test_a_newer_format_is_refused_and_left_alone(self):
        self.unpack(GRAPHS[-1])
        stamp = self.folder / "g/FORMAT"
        stamp.write_text(re.sub(r"format: \d+", f"format: {FORMAT + 1}", stamp.read_text()))
        files = self.files()
        for words in ("export g", "kv put g k v"):
            error = json.loads(self.braid(*words.split(), "--json", status=6))
            self.assertEqual((error["code"], error["details"]["found"]),
                             ("format_mismatch", str(FORMAT + 1)))
        self.assertTrue(self.files() == files)


if __name__ == "__main__":
    unittest.main()
