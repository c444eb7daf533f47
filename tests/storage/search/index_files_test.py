# SPDX-License-Identifier: Apache-2.0
"""The files of the text and vector projections: sharing, damage, loss and kills."""

import ctypes
import random
import shutil
import struct
import subprocess
import time
import unittest

import reference as ref

SCHEMA = "node Doc { k: I64 @key  body: String @fulltext  v: Vector(4) @index }"
QUERIES = {"text": "CALL search.text('Doc', 'body', 'cat', {limit: 5}) YIELD node, score "
                   "RETURN id(node), score",
           "vector": "CALL search.vector('Doc', 'v', [1, 2, 3, 4], {limit: 5}) "
                     "YIELD node, distance RETURN id(node), distance"}


class IndexFiles(ref.SearchCase):
    def setUp(self):
        super().setUp()
        chance = random.Random(1)
        texts = {str(k): ref.some_text(chance) for k in range(2500)}
        vectors = {k: ref.some_vector(chance, 4) for k in texts}
        self.create(SCHEMA, [{"type": "Doc", "data": {"k": k, "body": texts[k], "v": vectors[k]}}
                             for k in texts])
        self.braid("optimize")
        self.expected = {"text": ref.highest(ref.bm25(texts, "cat"))[:5],
                         "vector": ref.nearest(vectors, [1, 2, 3, 4])[:5]}
        self.built = self.files()
        self.assertEqual(len(self.built), 3)

    def files(self):
        return {path: path.read_bytes() for path in self.graph.glob("projections/*/*")}

    def check(self, options=""):
        for name, query in QUERIES.items():
            self.assert_ranking(self.ask(query, options), self.expected[name])

    def test_a_branch_copies_nothing_and_a_reader_writes_nothing(self):
        self.braid("branch create side")
        self.braid("optimize")
        self.check("--branch side")
        self.assertEqual(self.files(), self.built)
        shutil.rmtree(self.graph / "projections")
        self.check()
        self.assertEqual(self.files(), {})
        self.assertEqual(self.projection("status", "text")["rows"][0]["rows_pending"], 2500)
        self.braid("optimize")
        self.assertEqual(self.files(), self.built)

    def test_damage_changes_no_result_and_optimize_repairs_it(self):
        for path, good in self.built.items():
            for bad in [b"", good[:-1], good[:999] + bytes([good[999] ^ 1]) + good[1000:],
                        b"BRAIDSG9" + good[8:]]:
                path.write_bytes(bad)
                self.check()
                self.assertIn(path.name, str(self.json("verify")["warnings"]))
                self.braid("optimize")
                self.assertEqual(self.files(), self.built)

    def test_a_killed_build_is_completed_with_the_same_bytes(self):
        shutil.rmtree(self.graph / "projections")
        with subprocess.Popen(self.command_line("optimize"), stdout=subprocess.DEVNULL) as process:
            deadline = time.monotonic() + self.timeout
            try:
                while process.poll() is None and not any(self.graph.glob("projections/*/*")):
                    self.assertLess(time.monotonic(), deadline)
                    time.sleep(0.001)
            finally:
                process.kill()
        self.check()
        self.braid("optimize")
        self.assertEqual(self.files(), self.built)

    def test_a_graph_of_an_earlier_release_is_used_and_measured_again(self):
        class Hash(ctypes.Structure):
            _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))

        checksum = ctypes.CDLL("libxxhash.so.0").XXH3_128bits
        checksum.restype = Hash
        [file] = self.graph.glob("projections/vector/*.hnsw")
        built = self.built[file]
        body = built[64:-12] + struct.pack("<3I", 8, 0, 0)  # a narrow beam, and no highest bit
        low = checksum(body, ctypes.c_size_t(len(body))).low
        file.write_bytes(built[:56] + struct.pack("<Q", low) + body)
        self.assertNotIn(file.name, str(self.json("verify")))
        self.check()
        self.braid("optimize")
        self.assertEqual(self.files(), self.built)

    def links(self):
        """The number of fragments of the only graph, the links of its nodes, and its trailer."""
        [file] = self.graph.glob("projections/vector/*.hnsw")
        numbers = memoryview(file.read_bytes()[64:]).cast("I").tolist()
        members = numbers[0]
        nodes, start = numbers[1 + 9 * members], 2 + 9 * members + sum(numbers[9::9][:members])
        end = start + 32 * nodes
        return members, [numbers[i:i + 32] for i in range(start, end, 32)], numbers[-4:]

    def change(self, statement):
        self.braid("mutate", "-e", statement)
        self.braid("optimize")

    def test_the_graph_takes_inserts_and_survives_updates(self):
        _, first, _ = self.links()
        self.change("UNWIND range(1, 2100) AS k CREATE (:Doc {k: -k, body: '', "
                    "v: [900 + sin(k), cos(k * k), sin(k * k), 0]})")
        members, second, _ = self.links()
        self.assertEqual((members, len(second)), (2, len(first) + 2100))
        self.assertGreater(sum(a == b for a, b in zip(first, second, strict=False)), 2400)
        self.change("MATCH (d:Doc) SET d.body = 'changed'")
        self.assertTrue(self.links()[:2] == (1, second))
        self.braid("mutate", "-e", "MATCH (d:Doc) WHERE d.k < -2000 DELETE d")
        self.change("MATCH (d:Doc) SET d.body = 'again'")
        _, third, (_, _, unmeasured, removed) = self.links()
        self.assertEqual((len(third), unmeasured - 2**31, removed), (len(second) - 100, 100, 100))
        self.assert_ranking(self.ask(QUERIES["vector"]), self.expected["vector"])
        self.assertEqual(self.projection("status", "vector")["rows"][0]["rows_pending"], 0)

    def test_no_file_keeps_an_erased_or_expired_vector(self):
        def holders(vector):
            return [path for path, data in self.files().items()
                    if struct.pack("<4f", *vector) in data]

        erased, expired = [901, 902, 903, 904], [801, 802, 803, 804]
        for k, vector in (-1, erased), (-2, expired):
            self.change(f"CREATE (:Doc {{k: {k}, body: '', v: {vector}}})")
            self.assertEqual(len(holders(vector)), 1)
        self.projection("rebuild", "vector")
        self.assertEqual(self.links()[0], 3)
        self.change("MATCH (d:Doc {k: -2}) DELETE d")
        self.assertEqual((holders(expired), self.links()[0]), ([], 2))
        [linked] = self.graph.glob("projections/vector/*.hnsw")
        self.braid("erase", "--node", "Doc", "-1", "--yes")
        self.assertEqual((holders(erased), linked.exists()), ([], False))
        self.check()

    def test_schema_changes_replace_and_remove_files(self):
        self.apply(SCHEMA.replace("@fulltext", "@fulltext(simple)").replace("@index", ""))
        self.braid("optimize")
        self.assertEqual([path in self.built for path in self.files()], [False])
        self.assertEqual(len(self.ask("CALL search.text('Doc', 'body', 'the', {limit: 3})")), 3)
        self.check("--at main~1")


if __name__ == "__main__":
    unittest.main()
