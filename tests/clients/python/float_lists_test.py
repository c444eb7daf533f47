# SPDX-License-Identifier: Apache-2.0
"""Long lists of floats are stored packed, and behave as any other list."""
# ruff: noqa: E402, I001

import base64
import json
import math
import random
import struct
import unittest

import braid
from python_case import FolderCase
import data_tools

data_tools.restart()

import numpy as np

SIZE = 301  # not a multiple of the kernel's width
ALL = "MATCH (d:Doc) RETURN d.id, d.v ORDER BY d.id"
NEAREST = ("MATCH (d:Doc) WITH d, vector.similarity.{}(d.v, $q) AS score WHERE score IS NOT NULL "
           "RETURN d.id, score ORDER BY d.id")


def singles(numbers):
    return list(struct.unpack(f"{len(numbers)}f", struct.pack(f"{len(numbers)}f", *numbers)))


def scores(left, right):
    left, right = singles(left), singles(right)
    product = math.fsum(x * y for x, y in zip(left, right, strict=True))
    return {"cosine": (1 + product / (math.hypot(*left) * math.hypot(*right))) / 2,
            "euclidean": 1 / (1 + math.dist(left, right) ** 2)}


class Schemaless(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.schema))
        self.chance = random.Random(1)

    def stored(self, numbers):
        return numbers

    def vector(self):
        numbers = [self.chance.uniform(-1, 1) for _ in range(SIZE)]
        return singles(numbers) if self.chance.random() < 0.5 else numbers

    def fill(self, count):
        """Every seventh node has no vector."""
        given = {key: self.vector() if key % 7 else None for key in range(count)}
        self.graph.load([{"id": key, "rank": 0, "v": v} for key, v in given.items()], "Doc")
        return {key: v and self.stored(v) for key, v in given.items()}

    def assert_holds(self, model, graph=None):
        graph = graph or self.graph
        self.assertEqual(graph.query(ALL).fetchall(), sorted(model.items()))
        lacking = graph.query("MATCH (d:Doc) WHERE d.v IS NULL RETURN d.id ORDER BY d.id")
        self.assertEqual(lacking.column(), sorted(key for key, v in model.items() if v is None))
        query = self.vector()
        wanted = {key: scores(v, query) for key, v in model.items() if v}
        for name in ("cosine", "euclidean"):
            found = graph.query(NEAREST.format(name), {"q": query}).fetchall()
            self.assertEqual([key for key, _ in found], sorted(wanted))
            for key, score in found:
                self.assertAlmostEqual(score / wanted[key][name], 1, places=6)

    def test_vectors_agree_with_a_model_through_writes_flushes_merges_and_reverts(self):
        model = self.fill(1100)  # more than a plain fragment takes
        self.assert_holds(model)
        first = self.graph.log(1)[0].id
        before = dict(model)
        branch = self.graph.create_branch("agent")
        for key in range(0, 1100, 97):
            given = self.vector() if key % 2 else None
            branch.execute("MATCH (d:Doc {id: $id}) SET d.v = $v", {"id": key, "v": given})
            model[key] = given and self.stored(given)
        self.graph.execute("MATCH (d:Doc) WHERE d.id < 200 SET d.rank = 1")
        self.assert_holds(model, branch)
        self.graph.merge("agent")
        merge = self.graph.log(1)[0].id
        self.assert_holds(model)
        self.graph.command("optimize")
        self.assert_holds(model)
        self.assert_holds(before, self.graph.at(first))
        self.graph.revert(merge)
        self.graph.command("cleanup", keep=1, yes=True)
        self.assert_holds(before)
        self.assertEqual(self.graph.command("verify")["findings"], [])

    def test_list_operations_read_the_elements(self):
        model = self.fill(3)
        for _ in range(2):
            row = self.graph.query(
                "MATCH (d:Doc {id: 1}) RETURN size(d.v), d.v[0], d.v[-1], d.v[400], head(d.v), "
                "last(d.v), d.v[1..40], d.v + 2, reverse(d.v), [x IN d.v WHERE x > 0], d.v = $v, "
                "d.v[5] IN d.v, d {.*, v: null}.v", {"v": model[1]}).fetchall()[0]
            v = model[1]
            self.assertEqual(row, (SIZE, v[0], v[-1], None, v[0], v[-1], v[1:40], [*v, 2], v[::-1],
                                   [x for x in v if x > 0], True, True, None))
            self.graph.command("optimize")

    def test_a_vector_is_found_by_the_numbers_that_were_given(self):
        given = [0.1 * (i + 1) for i in range(SIZE)]
        self.graph.execute("CREATE (:Doc {id: 1, v: $v})", {"v": given})
        for text in ("MATCH (d:Doc {v: $v})", "MATCH (d:Doc) WHERE d.v = $v",
                     "MATCH (d:Doc) WHERE d.v[0] = $v[0]", "MATCH (d:Doc) WHERE $v[0] IN d.v"):
            self.assertEqual(self.graph.query(text + " RETURN d.id", {"v": given}).column(), [1])

    def test_writing_the_same_vector_changes_nothing(self):
        model = self.fill(3)
        self.graph.command("optimize")
        again = self.graph.execute("MATCH (d:Doc {id: 1}) SET d.v = $v", {"v": model[1]})
        self.assertEqual(again.receipt.nodes_updated, 0)

    def test_an_invalid_vector_fails_a_scan_with_its_position(self):
        self.fill(100)
        for query, message in (([0.0] * SIZE, "not zero"), ([1.0] * 20, f"{SIZE} and 20 numbers"),
                               ([1.0] * (SIZE - 1) + [1e39], f"element {SIZE - 1} ")):
            with self.assertRaisesRegex(braid.Error, message):
                self.graph.query(NEAREST.format("cosine"), {"q": query})

    def test_an_export_loads_into_an_equal_graph(self):
        model = self.fill(10)
        path = self.folder / "all.jsonl"
        self.graph.export(path)
        self.assertEqual(len([json.loads(line) for line in path.read_text().splitlines()]), 10)
        with braid.init(self.folder / "copy", self.schema) as copy:
            copy.load(path)
            self.assert_holds(model, copy)

    def test_a_numpy_array_is_the_list_of_its_numbers(self):
        numbers = np.array(self.vector())
        for array in (numbers, numbers.astype("f4"), numbers.astype(">f4"), numbers[::2],
                      numbers[:3], numbers[:300].reshape(2, 150), numbers.astype("f2"),
                      np.ma.masked_less(numbers, 0)):
            self.assertEqual(self.graph.query("RETURN $v", {"v": array}).column(), [array.tolist()])


class LongTexts(FolderCase):
    def test_texts_around_the_size_that_is_read_in_place_come_back_whole(self):
        chance = random.Random(1)
        sizes = chance.choices([0, 90, 110, 2000, 20000], k=400)
        texts = ["common/" * chance.choice([0, 1, 30])
                 + base64.b85encode(chance.randbytes(size)).decode() for size in sizes]
        texts.sort()  # so that pages have a prefix
        for name, schema in ("loose", None), ("typed", "node Doc { id: I64 @key  text: String? }"):
            with braid.init(self.folder / name, schema) as graph:
                graph.execute("UNWIND range(0, 399) AS i CREATE (:Doc {id: 1000 + i, text: $t[i]})",
                              {"t": texts})
                graph.command("optimize")
                for key in chance.sample(range(400), 40):
                    found = graph.query("MATCH (d:Doc {id: $id}) RETURN d.text", {"id": 1000 + key})
                    self.assertEqual(found.column(), [texts[key]])
                found = graph.query("MATCH (d:Doc) RETURN d.text ORDER BY d.id")
                self.assertEqual(found.column(), texts)


class Typed(Schemaless):
    schema = f"node Doc {{ id: I64 @key  rank: I64?  v: Vector({SIZE})? }}"

    def stored(self, numbers):
        return singles(numbers)


class TypedList(Schemaless):
    schema = "node Doc { id: I64 @key  rank: I64?  v: [F64]? }"


class TypedJson(Schemaless):
    schema = "node Doc { id: I64 @key  rank: I64?  v: Json? }"


if __name__ == "__main__":
    unittest.main()
