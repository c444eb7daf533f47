# SPDX-License-Identifier: Apache-2.0
"""APOC's functions read lenient JSON, and the others do not."""

import json
import math
import random
import unittest

import braid
from python_case import FolderCase

INFINITY = math.inf
LENIENT = {
    "['red', \"blue\", '']": ["red", "blue", ""],
    r"""['say "hi"', 'it\'s', "it's", "it\'s", '\"']""": ['say "hi"', "it's", "it's", "it's", '"'],
    r"['\q\é\ \\', '\u00e9\n', '\ud83d\ude00']": ["qé \\", "é\n", "😀"],
    "['a\\\nb']": ["a\nb"],
    "[{size: 3, 'a b' : 4}]": [{"a b": 4, "size": 3}],
    "[{$a_1: 1, 2: 2, @id: 3, größe: 4, x-y: 5}]":
        [{"$a_1": 1, "2": 2, "@id": 3, "größe": 4, "x-y": 5}],
    "[{INF: 1, NaN: 2, null: null, true: true}]":
        [{"INF": 1, "NaN": 2, "null": None, "true": True}],
    "[NaN, Infinity, +Infinity, INF, +INF, -Infinity, -INF, -1.5e+3]":
        [math.nan, *[INFINITY] * 4, -INFINITY, -INFINITY, -1500.0],
    "/* it's */ [1/**/, // \"a\r 2, {a /* : */ // b\n : 3}] // end": [1, 2, {"a": 3}],
    "['/* a */', \"// b\", 'c: INF']": ["/* a */", "// b", "c: INF"],
}
MALFORMED = ["[1,]", "[1,,2]", "[{a: 1,}]", "[01]", "[+1]", "[.5]", "[red]", "[True]", "[None]",
             "[nan]", "[NaNa]", "[1 # a\n]", "[1/**/2]", "[1] /* a", "[1 / 2]", "['a]", "['a\"]",
             "['a\\", "['a\nb']", r"['\u12']", r"['\u12\34']", "[{a.b: 1}]", "[{a b: 1}]",
             "[{: 1}]", "[a: 1]", "[1] [2]", "// a", "[" * 1000 + "]" * 1000]


class Json(FolderCase):
    def setUp(self):
        self.graph = self.enterContext(braid.init(":memory:"))

    def value(self, expression, text):
        return self.graph.query("RETURN " + expression, {"t": text})[0][0]

    def test_each_leniency_with_and_without_a_path(self):
        for text, expected in LENIENT.items():
            for call in ("fromJsonList($t)", "fromJsonList($t, '$[*]')",
                         r"fromJsonMap('{a: ' + $t + '\n}').a",
                         r"fromJsonList('{a: NaN, b: ' + $t + '\n}', '$.b')"):
                with self.subTest(text=text, call=call):
                    self.assertEqual(repr(self.value("apoc.convert." + call, text)), repr(expected))

    def test_other_faults_are_refused(self):
        for text in MALFORMED:
            for call in "fromJsonList($t)", "fromJsonList($t, '$[*]')":
                with self.subTest(text=text, call=call):
                    self.fails(braid.TypeCheckError, self.value, "apoc.convert." + call, text)

    def test_what_python_writes_is_read(self):
        rng, letters = random.Random(1), "a'\"\\/*:,é😀\n {"
        for _ in range(100):
            words = ["".join(rng.choices(letters, k=rng.randrange(8))) for _ in range(4)]
            value = [words[0], {words[1]: words[2:]}, rng.random()]
            for text in str(value), json.dumps(value):
                self.assertEqual(self.value("apoc.convert.fromJsonList($t)", text), value)

    def test_a_vector_is_strict(self):
        for text in "[1 /* a */]", "[NaN]", "[INF]":
            self.fails(braid.TypeCheckError, self.value, "vector($t, 1, FLOAT)", text)


if __name__ == "__main__":
    unittest.main()
