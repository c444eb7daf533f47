# SPDX-License-Identifier: Apache-2.0
"""Marks survive kills, and leave with an erasure or when no commit needs them."""

import pathlib
import shutil
import tarfile
import unittest

from kill_case import KillCase
from tiers import sized
from truncation_case import secret

EARLIER = pathlib.Path(__file__).resolve().parents[2] / "compat/v11/corrections/graph.tar.gz"
KEYED = "node P { k: String @key, n: I64? }"


class Marks(KillCase):
    def test_a_killed_upgrade_changes_no_merge(self):
        with tarfile.open(EARLIER) as stored:
            stored.extractall(self.folder / "earlier")
        self.graph = shutil.move(self.folder / "earlier/g", self.folder / "upgraded")
        self.braid("optimize --accept-clock")
        for _ in self.each_kill(("pwrite", "sync"), "cleanup --keep 1 --yes", every=sized(7, 1)):
            self.clean()
            self.braid("merge grant", status=4)
            self.braid("merge counter")
            self.assertEqual(self.query("MATCH (t:Topic) RETURN t.n AS n"), [(1,)])
            self.assertEqual(self.json("verify")["findings"], [])

    def test_a_graph_opens_after_a_write_of_its_new_format_has_failed(self):
        self.create(KEYED, ())
        stamp = self.graph / "FORMAT"
        new = stamp.read_text()
        old = new.replace("format: 15\ngraph:", "format: 1\ngraph: ")
        self.assertNotEqual(old, new)
        for cut in range(old.index("format"), old.index("graph: ") + 8):
            stamp.write_text(new[:cut] + old[cut:])
            self.assertEqual(self.query("MATCH (p:P) RETURN count(p) AS n"), [(0,)])

    def recreate(self, key):
        """Returns after a merge that only its marks tell from one without this row."""
        self.create(KEYED, (), ["idle"])
        self.mutate("main", f"CREATE (:P {{k: '{key}'}})")
        self.braid("branch create draft")
        self.mutate("draft", "MATCH (p:P) DELETE p")
        self.mutate("draft", f"CREATE (:P {{k: '{key}'}})")
        self.braid("merge draft --delete-branch")

    def test_an_erasure_removes_the_id_from_marks(self):
        key = secret("erased")
        self.recreate(key)
        self.braid(f"erase --node P {key} --yes")
        self.assertEqual(self.holders(key), {})
        self.assertEqual(self.json("verify")["findings"], [])

    def test_expiry_keeps_only_a_hash_which_an_erasure_removes(self):
        key = secret("expired")
        self.recreate(key)
        self.mutate("main", "MATCH (p:P) DELETE p")
        for number in range(2):
            self.mutate("main", f"CREATE (:P {{k: '{number}'}})")
        self.clean()
        self.assertEqual(self.holders(key), {})
        erasures = [self.json(f"erase --node P {key} --yes --if-exists").get("position")
                    for _ in range(2)]
        self.assertEqual([position is not None for position in erasures], [True, False])
        self.assertEqual(self.json("verify")["findings"], [])

    def test_marks_leave_when_every_commit_contains_them(self):
        key = secret("dropped")
        self.recreate(key)
        self.mutate("main", "MATCH (p:P) DELETE p")
        self.braid("branch delete idle --yes")
        for number in range(2):
            self.mutate("main", f"CREATE (:P {{k: '{number}'}})")
        self.clean()
        self.assertIsNone(self.json(f"erase --node P {key} --yes --if-exists").get("position"))
        self.assertEqual(self.json("verify")["findings"], [])


if __name__ == "__main__":
    unittest.main()
