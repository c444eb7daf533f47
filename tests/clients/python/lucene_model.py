# SPDX-License-Identifier: Apache-2.0
"""Random Lucene queries with a brute-force model of their scores, and of vector similarity."""

import collections
import fnmatch
import functools
import itertools
import math

WORDS = ["cat", "cart", "act", "dog", "dogs", "bird", "snake_case", "can't", "3.14", "zebra"]
FIELDS = ["title", "tags"]


def some_text(chance):
    return chance.choice([" ", ", ", "-"]).join(
        chance.choice([word, word.upper()]) for word in chance.choices(WORDS,
                                                                       k=chance.randrange(6)))


@functools.cache
def edits(a, b):
    if not a or not b:
        return len(a + b)
    best = min(edits(a[1:], b) + 1, edits(a, b[1:]) + 1, edits(a[1:], b[1:]) + (a[0] != b[0]))
    return min(best, edits(a[2:], b[2:]) + 1) if len(a) > 1 and a[:2] == b[1::-1] else best


class Field:
    def __init__(self, rows, name):
        self.rows = {}
        for key, row in rows.items():
            texts = row[name] if isinstance(row[name], list) else [row[name] or ""]
            words = {1000 * i + at: word for i, text in enumerate(texts) for at, word in
                     enumerate(text.lower().replace(",", " ").replace("-", " ").split())}
            if words:
                self.rows[key] = words

    def rarity(self, word):
        count = sum(word in words.values() for words in self.rows.values())
        return math.log(1 + (len(self.rows) - count + 0.5) / (count + 0.5))

    def phrase(self, wanted, slop=0, weight=None):
        weight = sum(map(self.rarity, wanted)) if weight is None else weight
        scores = {}
        for key, words in self.rows.items():
            spreads = collections.defaultdict(list)
            for places in itertools.product(*[[at for at in words if words[at] == word]
                                              for word in wanted]):
                starts = [at - i for i, at in enumerate(places)]
                spreads[min(starts)].append(max(starts) - min(starts))
            f = sum(1 / (1 + min(each)) for each in spreads.values() if min(each) <= slop)
            relative = len(words) * len(self.rows) / sum(map(len, self.rows.values()))
            if f:
                scores[key] = weight * f / (f + 1.2 * (0.25 + 0.75 * relative))
        return scores

    def fuzzy(self, word, most):
        similar = [each for each in WORDS if edits(word, each) <= most]
        rarity = min(map(self.rarity, similar))
        return total(self.phrase([each], 0,
                                 rarity * (1 - edits(word, each) / min(len(word), len(each))))
                     for each in similar)

    def having(self, test):
        return {key: 1 for key, words in self.rows.items() if any(map(test, words.values()))}


def total(parts):
    scores = collections.Counter()
    for part in parts:
        scores.update(part)
    return scores


def some_query(chance, fields, depth=2):
    """The text of a query, and the scores that it should give."""
    name = chance.choice([None, None, *fields])
    chosen = {name: fields[name]} if name else fields
    boost = chance.choice([1, 1, 0.5, 3])
    if depth and chance.random() < 0.6:
        clauses = [(chance.choice(["", "", "+", "-", "NOT "]),
                    *some_query(chance, chosen, depth - 1))
                   for _ in range(chance.randint(2, 3))]
        join = chance.choice([" ", " OR ", " || ", " AND ", " && "])
        text = "(" + join.join(sign + part for sign, part, _ in clauses) + ")"
        wanted = [(sign, found) for sign, _, found in clauses if sign in ("", "+")]
        scores = {key: score for key, score in total(found for _, found in wanted).items()
                  if all(key in found
                         for sign, found in wanted if sign or join in (" AND ", " && "))
                  and not any(key in found for sign, _, found in clauses if sign in ("-", "NOT "))}
    else:
        a, b, c = chance.sample(WORDS, 3)
        n = chance.randint(1, 2)
        pattern = chance.choice(["ca*", "*t", "d?g*", "*", "c*t"])
        text, score = chance.choice([
            (a.upper(), lambda f: f.phrase([a])),
            (f"{a}\\:{b}", lambda f: total([f.phrase([a]), f.phrase([b])])),
            (f'"{a} {b}"', lambda f: f.phrase([a, b])),
            (f'"{a} {a}"', lambda f: f.phrase([a, a])),
            (f'"{a} {b}"~{n}', lambda f: f.phrase([a, b], n)),
            (f'"{a} {b} {c}"~4', lambda f: f.phrase([a, b, c], 4)),
            (f"{a}~{n}", lambda f: f.fuzzy(a, n)),
            (pattern.upper(), lambda f: f.having(lambda word: fnmatch.fnmatch(word, pattern))),
            ("/dogs?/", lambda f: f.having(lambda word: word in ("dog", "dogs"))),
            (f"[{a} TO {b}}}", lambda f: f.having(lambda word: a <= word < b)),
            (f"{{{a} TO *]", lambda f: f.having(lambda word: a < word))])
        scores = total(map(score, chosen.values()))
    return (f"{name}:" * bool(name) + text + f"^{boost}" * (boost != 1),
            {key: score * boost for key, score in scores.items()})


def similarities(rows, name, query, is_cosine):
    vectors = {key: row[name] for key, row in rows.items() if len(row[name] or []) == len(query)}
    if not is_cosine:
        return {key: 1 / (1 + math.dist(v, query) ** 2) for key, v in vectors.items()}
    return {key: (1 + sum(x * y for x, y in zip(v, query, strict=True))
                  / math.hypot(*v) / math.hypot(*query)) / 2
            for key, v in vectors.items() if any(v)}
