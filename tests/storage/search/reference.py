# SPDX-License-Identifier: Apache-2.0
"""Search by brute force, over a small vocabulary whose stems are written out."""

import json
import math
import re
import struct

from graph_case import GraphCase

STEMS = {"running": "run", "runs": "run", "graphs": "graph", "library": "librari",
         "libraries": "librari", "cats": "cat", "walked": "walk", "walking": "walk"}
STOP_WORDS = ["the", "of", "and"]
WORDS = [*STEMS, *STOP_WORDS, "run", "graph", "cat", "car", "wall", "rust", "x11", "thick"]


def stem(word):
    return STEMS.get(word, word)


def edit_distance(left, right):
    row = list(range(len(right) + 1))
    for i, letter in enumerate(left, 1):
        above, row = row, [i]
        for j, other in enumerate(right):
            row.append(min(above[j] + (letter != other), above[j + 1] + 1, row[j] + 1))
    return row[-1]


def words_of(text):
    """By position."""
    return dict(enumerate(re.findall("[a-z0-9]+", text.lower())))


def bm25(texts, query, mode="any", edits=2):
    """The scores of the matching texts, by key."""
    documents = {key: words_of(text) for key, text in texts.items() if text is not None}
    vocabulary = {word for words in documents.values() for word in words.values()}
    edits = edits if mode == "fuzzy" else 0
    ignored = set() if mode == "phrase" else set(STOP_WORDS)
    wanted = {at: {other for other in vocabulary - ignored if edit_distance(word, other) <= edits
                   or edit_distance(stem(word), stem(other)) <= edits}
              for at, word in words_of(query).items() if word not in ignored}
    if mode == "prefix":
        *before, last = query.split()
        wanted.setdefault(len(before), set()).update(w for w in vocabulary if w.startswith(last))
    lengths = {key: sum(word not in STOP_WORDS for word in words.values())
               for key, words in documents.items()}
    average = sum(lengths.values()) / max(len(documents), 1)
    parts = {}
    for spellings in wanted.values():
        counts = {key: count for key, words in documents.items()
                  if (count := sum(word in spellings for word in words.values()))}
        idf = math.log(1 + (len(documents) - len(counts) + 0.5) / (len(counts) + 0.5))
        for key, count in counts.items():
            norm = 1.2 * (0.25 + 0.75 * lengths[key] / average)
            parts.setdefault(key, []).append(idf * count * 2.2 / (count + norm))

    def matches(key):
        if mode == "phrase":
            return any(all(documents[key].get(start + at) in spellings
                           for at, spellings in wanted.items()) for start in documents[key])
        return mode in ("any", "fuzzy") or len(parts[key]) == len(wanted)

    return {key: struct.unpack("f", struct.pack("f", sum(scores)))[0]
            for key, scores in parts.items() if matches(key)}


def distance(left, right, metric="l2"):
    if metric == "l2":
        return sum((x - y) ** 2 for x, y in zip(left, right, strict=True))
    dot = sum(x * y for x, y in zip(left, right, strict=True))
    return -dot if metric == "dot" else 1 - dot / (math.hypot(*left) * math.hypot(*right))


def highest(scores):
    return sorted(scores.items(), key=lambda item: (-item[1], item[0]))


def nearest(vectors, query, metric="l2"):
    found = [(key, distance(v, query, metric)) for key, v in vectors.items() if v is not None]
    return sorted(found, key=lambda item: (item[1], item[0]))


def fused(*rankings, k=60):
    scores = {}
    for ranking in rankings:
        for rank, (key, _) in enumerate(ranking, 1):
            scores[key] = scores.get(key, 0) + 1 / (k + rank)
    return highest(scores)


def some_text(random):
    return "".join(random.choice([word, word.upper()]) + random.choice([" ", ", ", "-"])
                   for word in random.choices(WORDS, k=random.randrange(9)))


def some_vector(random, size):
    """Small integers, whose sums are exact in F32."""
    return [random.randint(-100, 100) for _ in range(size)]


class SearchCase(GraphCase):
    def ask(self, text, options="", **parameters):
        language = "gq" if text.startswith(("match", "query")) else "cypher"
        answer = self.json(f"query --lang {language} {options} -e", text,
                           "--params", json.dumps(parameters))
        return [tuple(row.values()) for row in answer["rows"]]

    def assert_ranking(self, found, expected, message=None):
        self.assertEqual([key for key, _ in found], [key for key, _ in expected], message)
        for (_, value), (_, wanted) in zip(found, expected, strict=True):
            self.assertAlmostEqual(value, wanted, delta=1e-6 * max(1, abs(wanted)), msg=message)

    def projection(self, verb, *more, status=0):
        done = self.run_program([self.command_line("projection")[0], "projection", verb,
                                 str(self.graph), *more, "--json"])
        self.assertEqual(done.returncode, status, done.stderr)
        return json.loads(done.stdout)
