# SPDX-License-Identifier: Apache-2.0
"""The files of the text and vector projections: sharing, damage, loss and kills."""

import random
import shutil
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
        self.assertEqual(len(self.built), 2)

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

    def test_schema_changes_replace_and_remove_files(self):
        self.apply(SCHEMA.replace("@fulltext", "@fulltext(simple)").replace("@index", ""))
        self.braid("optimize")
        self.assertEqual([path in self.built for path in self.files()], [False])
        self.assertEqual(len(self.ask("CALL search.text('Doc', 'body', 'the', {limit: 3})")), 3)
        self.check("--at main~1")


if __name__ == "__main__":
    unittest.main()
