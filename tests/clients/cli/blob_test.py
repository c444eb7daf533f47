# SPDX-License-Identifier: Apache-2.0
"""`braid blob` and large Blob properties as users run them (docs/user/data/blob.md)."""

import base64
import hashlib
import random
import shutil
import subprocess
import unittest

from graph_case import GraphCase, edge, node, watched
from tiers import extended

MIB = 1 << 20
SCHEMA = """
node Person { name: String @key  age: I32?  photo: Blob?  scan: Blob? }
edge Knows: Person -> Person { proof: Blob? }
"""
A, B, C = (random.Random(seed).randbytes(MIB + 1000 + seed) for seed in range(3))


def sha(data):
    return hashlib.sha256(data).hexdigest()


def text(data):
    return "base64:" + base64.b64encode(data).decode()


class BlobCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, [node("ann"), node("bob"), edge("ann", "bob", id="ab")])
        for name, data in (("a", A), ("b", B), ("c", C)):
            (self.folder / name).write_bytes(data)

    def chunks(self):
        return {path.name: path for path in self.graph.glob("objects/blobs/*/*")}

    def assert_chunks(self, *values):
        self.assertEqual(set(self.chunks()), {sha(value[at:at + MIB]) for value in values
                                              for at in range(0, len(value), MIB)})

    def assert_reads(self, command, expected):
        self.assertEqual(sha(self.output(command)), sha(expected), command)

    def restart(self):
        self.delete("main", "nobody")


class Store(BlobCase):
    def test_files_and_standard_input_come_back_whole_and_in_ranges(self):
        self.assertEqual(self.braid("blob put a"), sha(A) + "\n")
        for data in ("", "\ufeffline\r\n", "x" * 2 * MIB):
            self.assertEqual(self.braid("blob put -", data=data), sha(data.encode()) + "\n")
            self.assert_reads(f"blob get {sha(data.encode()).upper()}", data.encode())
        for offset, length in ((0, 0), (MIB - 1, 2), (5, 2**64 - 1), (len(A), 1)):
            self.assert_reads(f"blob get {sha(A)} --offset {offset} --length {length}",
                              A[offset:offset + length])
        self.braid(f"blob get {sha(A)} --output copy")
        self.assertEqual(sha((self.folder / "copy").read_bytes()), sha(A))
        listed = self.json("blob list")["rows"]
        self.assertEqual(sorted(row["size_bytes"] for row in listed), [0, 9, len(A), 2 * MIB])
        self.assertEqual(self.json(f"blob list --limit 2 --after {listed[0]['digest']}")["rows"],
                         listed[1:3])

    def test_bad_requests_are_refused(self):
        self.braid("blob put a --key k")
        with (self.folder / "huge").open("wb") as sparse:
            sparse.truncate((64 << 30) + 1)
        for code, command in (
                ("idempotency_conflict", "put b --key k"), ("not_found", "put absent"),
                ("resource_limit", "put huge"), ("bad_request", "get abc"),
                ("bad_request", f"get {sha(A)} --offset {len(A) + 1}"),
                *(("not_found", f"{verb} {sha(B)}") for verb in ("get", "stat", "ref", "unref")),
                ("not_found", f"get {sha(A)} --namespace other"),
                ("not_found", "get-property node Person ann photo"),
                ("not_found", "put-property node Person nobody photo a"),
                ("resource_limit", "put-property node Person ann photo huge"),
                ("type_error", "put-property node Person ann age a"),
                ("type_error", "get-property edge Person ann photo")):
            with self.subTest(command):
                self.refused(code, f"blob {command}")

    def test_a_blob_and_a_mutation_commit_together(self):
        self.refused("constraint_violation", "blob put b -e", 'insert Knows { from: "x", to: "y" }')
        self.braid("blob put a --digest-param d -e",
                   "query q($d: String) { insert Person { name: $d } }")
        self.assertIn(sha(A), self.people())
        self.assert_chunks(A)

    def test_a_backup_without_the_state_store_keeps_the_blobs_of_every_namespace(self):
        for words in ("put a", "put a --namespace n", "put b", f"unref {sha(A)}",
                      f"unref {sha(B)}"):
            self.braid(f"blob {words}")
        self.graph = shutil.copytree(self.graph, self.folder / "backup",
                                     ignore=shutil.ignore_patterns("state"))
        self.restart()
        self.assert_chunks(A)
        self.assert_reads(f"blob get {sha(A)} --namespace n", A)
        self.verify()

    def test_a_reader_in_another_process_finishes_a_deleted_blob(self):
        self.braid("blob put a")
        reader = watched(self, subprocess.Popen(self.command_line(f"blob get {sha(A)}"),
                                                env=self.environment, stdout=subprocess.PIPE),
                         self.timeout)
        first = reader.stdout.read(1)
        self.braid(f"blob unref {sha(A)}")
        for _ in range(2):
            self.assertIn("kept_for_reader", self.json("cleanup --keep 1 --yes --wait 0"))
        self.assertEqual(sha(first + reader.stdout.read()), sha(A))
        reader.wait()
        self.braid("cleanup --yes")
        self.assert_chunks()

    def test_the_chunks_of_a_killed_put_are_reclaimed(self):
        writer = self.spawn("blob put -")
        writer.stdin.write("x" * MIB + "\n")
        self.wait_until(lambda: self.chunks() or writer.poll() is not None)
        writer.kill()
        writer.wait()
        self.assertTrue(self.chunks())
        self.restart()
        self.assert_chunks()

    def test_a_missing_chunk_is_reported_and_leaves_no_partial_file(self):
        self.braid("blob put a")
        self.chunks()[sha(A[MIB:])].unlink()
        self.refused("corrupt", f"blob get {sha(A)} --output copy")
        self.assertEqual(list(self.folder.glob("*copy*")), [])
        self.assertIn(sha(A[MIB:]), self.start("verify --json").stdout.decode())


class Properties(BlobCase):
    def set_photo(self, words):
        return self.json(f"blob put-property node Person ann photo {words}")["commit"]

    def assert_photo(self, options, expected):
        self.assert_reads(f"blob get-property node Person ann photo {options}", expected)

    def test_the_bytes_are_stored_once(self):
        self.set_photo("a")
        self.braid("blob put-property edge Knows ab proof a")
        self.braid("blob put a")
        for age in range(3):
            self.mutate("main", f'update Person set {{ age: {age} }} where name = "ann"')
        self.braid("optimize --all")
        self.braid(f"blob unref {sha(A)}")
        self.restart()
        self.assertEqual([path.name for path in self.graph.rglob("*")
                          if path.is_file() and A[:32] in path.read_bytes()], [sha(A[:MIB])])
        self.assert_reads("blob get-property edge Knows ab proof --offset 7", A[7:])
        self.assertIsNone(self.set_photo("a"))
        self.verify()

    def test_values_around_the_threshold_survive_queries_exports_and_schema_changes(self):
        values = {"e": b"", "s": b"hi", "t": B[:MIB // 4], "u": C[:MIB // 4 + 1], "v": A}
        self.load([node(name, photo=text(data), scan=text(b"s")) for name, data in values.items()])
        (value_file,) = [path for path in self.chunks().values()
                         if values["t"][-32:] in path.read_bytes()]
        self.assert_chunks(values["u"], A, value_file.read_bytes())
        self.apply(SCHEMA.replace("age: I32?  photo: Blob?",
                                  'image: Blob? @rename_from("photo") @index'), "--yes")
        for _ in ("as loaded", "compacted"):
            self.assertTrue(self.values("image") == {k: text(v) for k, v in values.items()})
            self.assertEqual(
                self.query("MATCH (p:Person), (q:Person) WHERE q.image = p.image "
                           "RETURN q.name, size(q.image) ORDER BY q.name", "--lang cypher"),
                [(name, len(data)) for name, data in values.items()])
            self.assertTrue(A in self.output("export --type Person --format arrow"))
            self.assert_reads("blob get-property node Person s image --offset 1", b"i")
            self.verify()
            self.expire()

    @extended
    def test_a_value_in_a_later_batch_of_a_fragment_is_found(self):
        self.load([*(node(f"n{i}") for i in range(65_540)), node("z", photo=text(A), scan=text(B))])
        self.assert_reads("blob get-property node Person z photo", A)
        self.assert_reads("blob get-property node Person z scan", B)

    def test_an_edge_is_found_in_any_table_of_its_type(self):
        self.create("interface Named { name: String @key }\n"
                    "node Person implements Named {}\nnode Team implements Named {}\n"
                    "edge Knows: Person -> Named { proof: Blob? }",
                    [node("ann"), node("red", "Team"), edge("ann", "ann", id="a"),
                     edge("ann", "red", id="b")])
        for name, data in (("a", A), ("b", B)):
            self.braid(f"blob put-property edge Knows {name} proof {name}")
            self.assert_reads(f"blob get-property edge Knows {name} proof", data)

    def test_branches_tags_and_history_keep_their_chunks(self):
        first = self.set_photo("a")
        self.braid("tag create v1")
        self.braid("branch create side")
        self.set_photo("b --branch side")
        self.set_photo("c")
        self.braid("optimize --all")
        self.braid("cleanup --yes")
        self.assert_photo(f"--at {first}", A)
        self.expire()
        for options, expected in (("--at v1", A), ("--branch side", B), ("", C)):
            self.assert_photo(options, expected)
        self.braid("branch delete side --yes")
        self.expire()
        self.assert_chunks(A, C)
        self.braid("tag delete v1")
        self.expire()
        self.assert_chunks(C)
        self.verify()

    @extended
    def test_diff_merge_and_revert_see_the_bytes(self):
        self.set_photo("a")
        self.braid("branch create side")
        self.braid("branch create rival")
        self.set_photo("b --branch side")
        self.set_photo("c --branch rival")
        self.assertIn("photo", self.braid("diff main side"))
        self.mutate("main", 'update Person set { age: 5 } where name = "ann"')
        self.merge("side")
        self.assertTrue(self.people()["ann"] == {"age": 5, "photo": text(B)})
        self.refused("merge_conflicts", "branch merge rival")
        self.braid("mutate --lang cypher -e", "MATCH (a:Person {name: 'ann'}), (b:Person "
                   "{name: 'bob'}) SET b.scan = a.photo DETACH DELETE a")
        self.assert_reads("blob get-property node Person bob scan", B)
        self.braid("revert HEAD")
        self.assert_photo("", B)
        self.verify()

    def test_a_missing_or_damaged_fragment_keeps_its_chunks_until_it_is_restored(self):
        self.set_photo("a")
        (path,) = self.graph.glob("objects/fragments/*/*")
        good = path.read_bytes()
        inside = base64.b64encode(bytes.fromhex(sha(A[:MIB]))[:9])  # 45 bytes into the list
        for old, new in ((b"braid.blobs", b"braid.blobz"), (b"+blobs", b"+blobz"),
                         (inside, inside[::-1]), (good, b"")):
            self.assertIn(old, good)
            path.write_bytes(good.replace(old, new))
            if not new:
                path.unlink()
            for command in ("cleanup --yes", "blob get-property node Person ann photo"):
                self.assertGreater(self.start(command).returncode, 0, (command, new))
        path.write_bytes(good)
        self.assert_photo("", A)

    def test_a_damaged_chunk_fails_only_what_reads_it(self):
        self.set_photo("a")
        self.chunks()[sha(A[MIB:])].write_bytes(bytes(len(A) - MIB))
        self.assert_photo("--length 10", A[:10])
        self.assertEqual(self.query("MATCH (p:Person) RETURN p.name ORDER BY p.name",
                                    "--lang cypher"), [("ann",), ("bob",)])
        for command in ("export", "optimize --all"):
            self.refused("corrupt", command)
        self.assertIn(sha(A[MIB:]), self.start("verify --json").stdout.decode())
        self.braid("blob put a")
        self.verify()


if __name__ == "__main__":
    unittest.main()
