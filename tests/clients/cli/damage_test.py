# SPDX-License-Identifier: Apache-2.0
"""Damage to the files of a graph is reported."""

import re
import shutil
import unittest

from graph_case import GraphCase, edge, node
from tiers import sized

SCHEMA = """
node Person {
  name: String @key
  age: I32? @index
  bio: String? @index
  face: Vector(2)? @index
}
edge Knows: Person -> Person @transitive
"""
BLOCK = 4096
# Their content is never read.
UNREAD = r"LOCK|log/(spare|reserve)\.seg|state/(LOCK|IDENTITY|OPTIONS.*|\d+\.log)|.*\.enabled"
# A graph is complete without them.
OPTIONAL = r"LOG_END|projections/.*|objects/index/.*(?<!\.adj|\.idx)"


def flipped(data, at):
    return data[:at] + bytes([data[at] ^ 1]) + data[at + 1:]


class Damage(GraphCase):
    def segment(self):
        return max(self.graph.glob("log/0*.seg"))

    def zero_log_from(self, text):
        data = self.segment().read_bytes()
        kept = data.rindex(text) // BLOCK * BLOCK
        self.segment().write_bytes(data[:kept].ljust(len(data), b"\0"))

    def create_every_kind_of_file(self):
        people = [node(f"p{i}", age=i, bio=f"word{i} text", face=[i, 1]) for i in range(40)]
        self.create(SCHEMA, people + [edge(f"p{i}", f"p{i + 1}") for i in range(30)])
        self.braid("optimize")
        self.delete("main", "p35")
        self.braid("blob put -", data="the bytes of a blob")
        for name in ("changes", "audit", "lineage"):
            self.braid(f"projection rebuild {name}")
        self.braid("optimize --checkpoint")

    def test_verify_names_each_damaged_file(self):
        self.create_every_kind_of_file()
        self.assertNotIn("warnings", self.json("verify"))
        names = [path.relative_to(self.graph).as_posix()
                 for path in sorted(self.graph.rglob("*")) if path.is_file()]
        for kind in ("objects/fragments", "objects/deletes", "objects/index", "objects/blobs",
                     "names", "checkpoints", "projections/reasoning", "projections/lineage"):
            self.assertTrue(any(name.startswith(kind) for name in names), kind)
        for name in names:
            if not re.fullmatch(UNREAD, name):
                self.check_damage_of(name)

    def check_damage_of(self, name):
        path = self.graph / name
        whole = path.read_bytes()
        middle = 2 * BLOCK + 200 if name.startswith("log/") else len(whole) // 2
        if name.endswith(".sst"):
            middle = 10  # in a data block
        damages = {} if re.fullmatch(OPTIONAL, name) else {"removed": None}
        if whole:
            damages |= {"truncated": whole[:middle], "altered": flipped(whole, middle)}
        for what, content in damages.items():
            with self.subTest(file=name, damage=what):
                path.unlink()
                if content is not None:
                    path.write_bytes(content)
                done = self.start("verify")
                path.write_bytes(whole)
                # A RocksDB directory is checked as a whole, and an empty log has no file to name.
                is_part = re.match("state/|checkpoints/", name) or (
                    name.startswith("log/") and content is None)
                self.assertIn(name.rpartition("/")[0] if is_part else name,
                              (done.stdout + done.stderr).decode())
                if re.match("FORMAT|log/|objects/(?!index)", name):
                    self.assertNotEqual(done.returncode, 0)

    def test_log_that_lost_commits_is_refused_without_a_state(self):
        self.create()
        self.put("main", node("the-lost-row"))
        self.zero_log_from(b"the-lost-row")
        shutil.rmtree(self.graph / "state")
        for command in ("export", "optimize", "export"):
            self.assertIn("braid repair", str(self.refused("corrupt", command)))
        self.braid("verify", status=6)
        (self.graph / "LOG_END").unlink()
        self.assertIn("LOG_END", str(self.json("verify")["warnings"]))
        self.braid("optimize")
        self.assertEqual(list(self.people()), ["Alice", "Bob", "Carol"])

    def test_mark_that_an_earlier_release_left_behind_is_no_damage(self):
        self.create()
        earlier = (self.graph / "LOG_END").read_bytes()
        self.put("main", node("Dave"))
        (self.graph / "LOG_END").write_bytes(earlier)
        self.assertNotIn("warnings", self.json("verify"))
        self.put("main", node("Eve"))
        self.assertEqual(len(self.people()), 5)

    def test_verify_checks_the_files_of_a_group_that_readers_do_not_see(self):
        self.create(rows=[node("Alice")])
        self.braid("optimize")
        [fragment] = self.graph.glob("objects/fragments/*/*")
        data = self.segment().read_bytes()
        kept = (data.rindex(fragment.name.encode()) // BLOCK + 1) * BLOCK
        self.segment().write_bytes(data[:kept].ljust(len(data), b"\0"))
        shutil.rmtree(self.graph / "state")
        self.verify()
        fragment.unlink()
        self.assertIn(fragment.name, self.braid("verify", status=6))

    def test_verify_counts_the_rows_of_living_branches_once(self):
        self.create(branches=["kept", "gone"])
        self.put("gone", node("Dave"))
        self.braid("branch delete gone --yes")
        self.delete("main", "Alice")
        self.assertEqual(self.json("verify")["rows"], 4)

    def test_damaged_arrow_metadata_is_corrupt(self):
        self.create(rows=[node("Alice")])
        self.braid("optimize")
        rows = self.output("export")
        [fragment] = self.graph.glob("objects/fragments/*/*")
        whole = fragment.read_bytes()
        for at in range(16, 48, sized(4, 1)):
            fragment.write_bytes(flipped(whole, at))
            done = self.start("export")
            self.assertTrue(done.returncode == 6 or done.stdout == rows, (at, done.stderr))


if __name__ == "__main__":
    unittest.main()
