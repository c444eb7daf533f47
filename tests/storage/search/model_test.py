# SPDX-License-Identifier: Apache-2.0
"""Search against brute force, over random edits, branches, merges, flushes and filters.

BRAID_SEARCH_SEEDS sets the number of histories.
"""

import json
import os
import random
import shutil
import unittest

import reference as ref
from tiers import extended, sized

SCHEMA = """
node Doc { k: String @key  n: I64  body: String? @fulltext  v: Vector(6)? @index @distance("%s") }
node Tag { k: String @key }
edge Tagged: Doc -> Tag { @key(@src, @dst) }
"""
# A part of a .gq pattern, the same in Cypher, and the same in Python.
FILTERS = [("", "WHERE true", lambda row: True),
           ("$d.n < 50", "WHERE d.n < 50", lambda row: row["n"] < 50),
           ("$d.n = 7", "WHERE d.n = 7", lambda row: row["n"] == 7),
           ('$d tagged $t $t.k = "3"', "-[:Tagged]->(t) WHERE t.k = '3'",
            lambda row: row["k"].endswith("3"))]
SEEDS = int(os.environ.get("BRAID_SEARCH_SEEDS", sized("1", "2")))


class Histories(ref.SearchCase):
    def write(self, branch, keys):
        chance = self.random
        rows = {key: {"k": key, "n": chance.randrange(100),
                      "body": ref.some_text(chance) if chance.random() < 0.9 else None,
                      "v": ref.some_vector(chance, 6) if chance.random() < 0.9 else None}
                for key in keys}
        self.rows[branch] = self.rows[branch] | rows
        commit = self.put(branch, *({"type": "Doc", "data": row} for row in rows.values()),
                          *({"edge": "Tagged", "from": key, "to": key[-1]} for key in rows))
        self.past.append((f"--at {commit}", self.rows[branch]))

    def step(self, size):
        """Each branch edits only the keys that start with its name, so no merge has conflicts."""
        branch, other = self.random.sample(["main", "side"], 2)
        count = self.random.choice([1, 5, size // 4])
        keys = [f"{branch}{i}" for i in self.random.sample(range(size), count)]
        action = self.random.randrange(9)
        if action < 3:
            self.write(branch, keys)
        elif action < 5:
            self.mutate(branch, f"delete Doc where k in {json.dumps(keys)}")
            self.rows[branch] = {k: row for k, row in self.rows[branch].items() if k not in keys}
        elif action == 5:
            self.merge(f"{other} --into {branch}")
            self.rows[branch] = {k: row for name, rows in self.rows.items()
                                 for k, row in rows.items() if k.startswith(name)}
        elif action == 6 and size < 100:
            shutil.rmtree(self.graph / "projections", ignore_errors=True)
        else:
            self.braid("optimize")

    def history(self, seed, size, metric, steps):
        """After each step, yields a snapshot and a filter."""
        self.random = random.Random(seed)
        self.create(SCHEMA % metric, [{"type": "Tag", "data": {"k": str(i)}} for i in range(10)])
        self.rows, self.past = {"main": {}}, []
        self.write("main", [f"{name}{i}" for name in ("main", "side") for i in range(size // 2)])
        self.braid("optimize")
        self.braid("branch create side")
        self.rows["side"] = self.rows["main"]
        for _ in range(steps):
            self.step(size)
            heads = [(f"--branch {name}", rows) for name, rows in self.rows.items()]
            yield (*self.random.choice([*heads, *heads, self.random.choice(self.past)]),
                   *self.random.choice(FILTERS))

    def test_text_and_hybrid_results_are_exact(self):
        matched = 0
        for seed in range(SEEDS):
            for at, rows, pattern, cypher, keeps in self.history(seed, 80, "l2", 20):
                mode = self.random.choice(["any", "all", "phrase", "prefix", "fuzzy"])
                q = " ".join(self.random.choices(ref.WORDS, k=self.random.choice([1, 2, 2, 3])))
                q += self.random.choice([" ru", " wal", " th"]) if mode == "prefix" else ""
                v, limit = ref.some_vector(self.random, 6), self.random.choice([1, 5, 100])
                scores = ref.bm25({key: row["body"] for key, row in rows.items()}, q, mode, 1)
                text = ref.highest({key: s for key, s in scores.items() if keeps(rows[key])})
                near = ref.nearest({k: row["v"] for k, row in rows.items() if keeps(row)}, v)
                matched += bool(text)
                by_text, by_vector = f'bm25($d.body, "{q}", "{mode}", 1)', f"nearest($d.v, {v})"
                options = f"{{among: ds, mode: '{mode}', edits: 1, limit: {limit}}}"
                for ranking, call, expected in (
                        (by_text, f"text('Doc', 'body', '{q}'", text),
                        (f"rrf({by_text}, {by_vector})", f"hybrid('Doc', 'body', '{q}', 'v', {v}",
                         ref.fused(text, near[:limit]))):
                    for query in (f"match {{ $d: Doc {pattern} }} return {{ $d.k, {ranking} as s "
                                  f"}} order {{ s }} limit {limit}",
                                  f"MATCH (d:Doc) {cypher} WITH collect(d) AS ds CALL "
                                  f"search.{call}, {options}) YIELD node, score "
                                  "RETURN node.k, score"):
                        self.assert_ranking(self.ask(query, at), expected[:limit], (seed, query))
        self.assertGreater(matched, 5 * SEEDS)

    def test_vector_results_meet_the_recall(self):
        for seed in range(max(SEEDS, sized(1, 3))):
            metric = ("l2", "cosine", "dot")[seed % 3]
            found = wanted = 0
            for at, rows, _, cypher, keeps in self.history(seed, 4000, metric, 8):
                files = (self.graph / "projections/vector").iterdir()
                self.assertGreater(max(file.stat().st_size for file in files), 100_000)
                queries = [ref.some_vector(self.random, 6) for _ in range(4)]
                answers = self.ask(
                    f"UNWIND $qs AS q RETURN COLLECT {{ MATCH (d:Doc) {cypher} AND d.v IS NOT NULL "
                    "RETURN d.k ORDER BY search.distance(d.v, q) LIMIT 10 }", at, qs=queries)
                vectors = {key: row["v"] for key, row in rows.items() if keeps(row)}
                for query, (keys,) in zip(queries, answers, strict=True):
                    best = ref.nearest(vectors, query, metric)[:10]
                    self.assertEqual(len(set(keys)), len(best))
                    wanted += len(best)
                    found += sum(ref.distance(vectors[key], query, metric) <= best[-1][1]
                                 for key in keys)
            self.assertGreaterEqual(found / wanted, 0.95, (seed, metric))

    @extended
    def test_a_filter_that_rejects_the_best_dot_products(self):
        chance = random.Random(1)
        centres = [ref.some_vector(chance, 24) for _ in range(40)]
        rows = [{"k": str(k), "n": k % 40,
                 "v": [x + chance.randint(-8, 8) for x in centres[k % 40]]}
                for k in range(12_000)]
        self.create((SCHEMA % "dot").replace("(6)", "(24)"),
                    [{"type": "Doc", "data": row} for row in rows])
        self.braid("optimize")
        kept = {row["k"]: row["v"] for row in rows if row["n"] >= 20}
        for v in centres[:20]:
            found = self.ask(f"match {{ $d: Doc $d.n >= 20 }} return {{ $d.k, nearest($d.v, {v}) "
                             "as s } order { s } limit 10")
            self.assert_ranking(found, ref.nearest(kept, v, "dot")[:10])


if __name__ == "__main__":
    unittest.main()
