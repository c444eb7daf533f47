# SPDX-License-Identifier: Apache-2.0
"""Marks and footprints survive kills, and leave with an erasure or when no commit needs them."""

import ctypes
import hashlib
import pathlib
import re
import shutil
import tarfile
import unittest

from kill_case import KillCase
from tiers import extended, sized
from truncation_case import content_of, secret

COMPAT = pathlib.Path(__file__).resolve().parents[2] / "compat"
EARLIER = COMPAT / "v11/corrections/graph.tar.gz"
KEYED = "node P { k: String @key, n: I64? }"
CALLS = sized(("fdatasync",), ("pwrite", "sync"))
DESKS = "node N { k: String @key, name: String?, note: String? } edge SITS: N -> N edge AT: N -> N"
SEAT = ("MATCH (p:N {{k: '{}'}}), (d:N {{k: '{}'}}) WHERE NOT EXISTS {{ (d)<-[:SITS]-() }} "
        "CREATE (p)-[:SITS]->(d)").format


class Hash(ctypes.Structure):
    _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))


def low_hash(text, seed=0):
    function = ctypes.CDLL("libxxhash.so.0").XXH3_128bits_withSeed
    function.restype = Hash
    return function(text.encode(), ctypes.c_size_t(len(text)), ctypes.c_uint64(seed)).low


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
        old = new.replace("format: 16\ngraph:", "format: 1\ngraph: ")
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
        self.braid("erase --node P other --yes --if-exists")  # a cleanup makes one erasure count
        self.assertIsNone(self.json(f"erase --node P {key} --yes --if-exists").get("position"))
        self.assertEqual(self.json("verify")["findings"], [])


class FootprintCase(KillCase):
    def conflicts(self, source):
        return self.merge(f"{source} --dry-run --strategy ours --keep-both")["conflicts"]

    def kinds(self, source):
        return [each["kind"] for each in self.conflicts(source)]

    def finders(self, row, name):
        [blame] = [each for each in self.json(f"blame --node {row}")["rows"]
                   if each["property"] == name]
        return [each["actor"] for each in blame["finders"]]


class FirstFootprints(FootprintCase):
    """The first writes with footprints to a graph of format 14 are killed."""

    def unpack(self, name):
        self.graph_count += 1
        with tarfile.open(COMPAT / name / "graph.tar.gz") as stored:
            stored.extractall(self.folder / f"stored{self.graph_count}")
        self.graph = self.folder / f"stored{self.graph_count}/g"
        stamp = self.graph / "FORMAT"  # v15/unrecorded uses nothing of format 15
        stamp.write_text(stamp.read_text().replace("format: 15", "format: 14"))

    def each_outcome(self, text, options, has_effect):
        """Yields after each kill and a retry. A write has all its effects or none."""
        command = f"mutate --accept-clock --key first {options} -e", text
        outcomes = set()
        for _ in self.each_kill(CALLS, *command):
            self.braid("cleanup --accept-clock")  # recovers the log
            self.verify()
            was_stored = has_effect()
            outcomes.add(was_stored)
            self.assertEqual(self.json(*command)["replayed"], was_stored)
            self.assertTrue(has_effect())
            self.assertIn("format: 16", (self.graph / "FORMAT").read_text())
            yield
        self.assertEqual(outcomes, {False, True})

    def test_an_idle_write_is_a_finder_once_it_is_stored(self):
        self.unpack("v14/shredded")
        for _ in self.each_outcome("MERGE (n:A {k: 12}) SET n.word = 'new'", "--as maps",
                                   lambda: "maps" in self.finders("A n0012", "word")):
            self.assertEqual(self.finders("A n0012", "word"), ["ada", "maps"])

    def test_a_commit_is_stale_once_it_is_stored(self):
        self.unpack("v15/unrecorded")

        def is_seated():
            return bool(self.query("MATCH (p)-[:SITS]->({k: 'door'}) RETURN p.k"))

        for _ in self.each_outcome(SEAT("ann", "door"), "", is_seated):
            self.mutate("count", SEAT("bob", "door"))
            self.assertEqual(self.kinds("count"), ["stale"])

    def test_a_merge_carries_the_first_footprints_of_its_source(self):
        self.unpack("v15/unrecorded")
        for branch, who in ("count", "ann"), ("seat", "bob"):
            self.braid(f"mutate --accept-clock --branch {branch} -e", SEAT(who, "door"))
        self.braid("mutate --branch count --as maps -e", "MERGE (:N {k: 'alder'})")
        [(alder,)] = self.query("MATCH (f:N {k: 'alder'}) RETURN id(f)")
        command = "merge count --delete-branch --key first"
        for _ in self.each_kill(CALLS, command):
            self.braid(command)
            self.verify()
            self.assertEqual(self.kinds("seat"), ["stale"])
            self.assertEqual(self.finders(f"N {alder}", "k"), ["ada", "maps"])


class ErasedFootprints(FootprintCase):
    schema = "schemaless"
    KEY, NAME, FORMER = map(secret, ("key", "name", "former"))

    def setUp(self):
        super().setUp()
        self.create(self.schema, ())
        self.mutate("main", "UNWIND ['ann', 'bob', 'cat', 'window', 'door', 'alder', 'birch'] AS k "
                            "CREATE (:N {k: k})")
        self.mutate("main", f"CREATE (:N {{k: '{self.KEY}', name: '{self.FORMER}'}})")
        self.mutate("main", "MATCH (p:N {k: 'ann'}), (f:N {k: 'alder'}) CREATE (p)-[:AT]->(f)")
        self.ids = dict(self.query("MATCH (x:N) RETURN x.k, id(x)"))
        for branch in "one", "two":
            self.braid(f"branch create {branch}")

    def erase(self):
        self.braid(f"erase --node N {self.ids[self.KEY]} --yes")
        self.verify()

    def contest(self, ours, theirs):
        for branch, texts in ("one", ours), ("two", theirs):
            for text in texts:
                self.mutate(branch, text)
        self.merge("one --delete-branch")

    def assert_hides_the_row(self, result):
        self.assertNotRegex(str(result), f"{self.KEY}|{self.FORMER}|{self.ids[self.KEY]}")

    def test_only_the_stale_conflict_of_another_row_remains(self):
        self.contest(*([SEAT(who, desk) for desk in (self.KEY, "door")] for who in ("ann", "bob")))
        self.assertEqual(self.kinds("two"), ["stale", "stale"])
        self.erase()
        [conflict] = self.conflicts("two")
        self.assertEqual((conflict["kind"], conflict["id"]), ("stale", self.ids["door"]))
        self.assert_hides_the_row(conflict)

    def test_a_stale_commit_that_also_wrote_the_row_conflicts_without_it(self):
        note = f" WITH p MATCH (x:N {{k: '{self.KEY}'}}) SET x.note = 'n' CREATE (p)-[:AT]->(x)"
        self.contest([SEAT("cat", "door") + note], [SEAT("bob", "door")])
        self.assertEqual(len(self.conflicts("two")[0]["theirs_takes_back"]), 3)
        self.erase()
        [conflict] = self.conflicts("two")
        self.assertEqual((conflict["kind"], len(conflict["theirs_takes_back"])), ("stale", 1))
        self.assert_hides_the_row(conflict)
        self.merge("two --strategy manual", status=4)
        self.braid(f"branch resolve {conflict['conflict']} --theirs")
        self.merge("two")
        self.assertEqual(self.query("MATCH (p)-[:SITS]->() RETURN p.k"), [("bob",)])
        self.assert_hides_the_row(self.export())

    def test_an_erased_replacement_contests_nothing(self):
        move = ("MATCH (p:N {{k: 'ann'}})-[r:AT]->(), (f:N {{k: '{}'}}) DELETE r "
                "CREATE (p)-[:AT]->(f)").format
        self.contest([move(self.KEY)], [move("birch")])
        self.assertEqual(self.kinds("two"), ["divergent_update"])
        self.erase()
        self.assertNotIn("divergent_update", self.kinds("two"))
        self.assert_hides_the_row(self.merge("two --keep-both"))
        self.assertEqual(self.query("MATCH ()-[:AT]->(f) RETURN f.k"), [("birch",)])

    def test_a_revert_and_blame_know_only_the_other_rows(self):
        keys = self.KEY, "door"
        note = f"UNWIND {list(keys)} AS k MERGE (x:N {{k: k}}) SET x.note = 'n'"
        undone = self.json("mutate --as news -e", note)["commit"]
        self.braid("mutate --as maps --purpose b.pdf -e", note)
        readers = [self.mutate("main", f"MATCH (x:N {{k: '{key}'}}), (p:N {{k: '{who}'}}) "
                               "SET p.name = x.note")
                   for key, who in zip(keys, ("ann", "bob"), strict=True)]
        self.braid("branch create before")
        self.braid("revert --purpose b.pdf --branch before")
        plan = self.json(f"revert {undone} --branch before --dry-run")
        self.assertCountEqual(plan["built_on"]["relied"], readers)
        self.erase()
        self.refused("not_found", f"blame --node N {self.ids[self.KEY]}")
        self.assertEqual(self.finders(f"N {self.ids['door']}", "note"), ["news", "maps"])
        self.assert_hides_the_row(self.json("revert --purpose b.pdf"))
        result = self.json(f"revert {undone}")
        self.assertEqual(result["built_on"]["relied"], readers[1:])
        self.assert_hides_the_row([result, self.export()])
        self.assertEqual(self.query("MATCH (x:N) RETURN count(x.note)"), [(0,)])

    def stored_hashes(self):
        """Which hashes of docs/formats/footprints.md are in a file, in either byte order."""
        graph = re.search(r"graph: ?(\w+)", (self.graph / "FORMAT").read_text())[1]
        digest = hashlib.sha256(f"braid content hash 1\n{graph}".encode()).digest()
        salt = int.from_bytes(digest[:8], "little")

        def key(name, text):
            return low_hash(text, salt + low_hash(name) % 2**32) >> 16, 6

        row = self.ids[self.KEY]
        hashes = {"row": (low_hash(row, ~salt), 8), "key": key("k", self.KEY),
                  "name": key("name", self.NAME), "former": key("name", self.FORMER),
                  "other row": (low_hash(self.ids["door"], ~salt), 8),
                  "other key": key("k", "door"), "id": (low_hash(row, salt) >> 16, 6)}
        content = b"".join(content_of(path) for path in self.graph.rglob("*") if path.is_file())
        return {name for name, (number, size) in hashes.items()
                if any(number.to_bytes(size, order) in content for order in ("little", "big"))}

    def look_up_every_version(self):
        self.contest([f"MATCH (x:N {{name: '{self.FORMER}'}}) SET x.name = '{self.NAME}'",
                      f"MERGE (:N {{k: '{self.KEY}'}}) MERGE (:N {{k: 'door'}})"],
                     [f"OPTIONAL MATCH (x:N {{name: '{self.NAME}'}}) CREATE (:N {{k: 'new'}})",
                      SEAT("bob", self.KEY), SEAT("cat", "door")])
        self.assertLessEqual({"row", "key", "name", "former"}, self.stored_hashes())

    def test_the_entries_and_look_ups_of_the_row_leave_the_files(self):
        self.look_up_every_version()
        self.erase()
        self.assertEqual(self.stored_hashes(), {"other row", "other key"})

    def test_they_also_leave_an_archive_and_a_checkpoint(self):
        self.look_up_every_version()
        self.mutate("two", "CREATE (:N {k: 'last'})")
        self.clean()
        self.braid("optimize --checkpoint")
        self.erase()
        self.assertEqual(self.stored_hashes(), {"other row", "other key"})


@extended
class TypedErasedFootprints(ErasedFootprints):
    schema = DESKS


if __name__ == "__main__":
    unittest.main()
