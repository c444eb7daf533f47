# SPDX-License-Identifier: Apache-2.0
"""OmniGraph's search calls on its two example graphs, with generated chunks and vectors."""

import json
import pathlib
import random
import sys
import unittest

import reference as ref

DATA = pathlib.Path(__file__).resolve().parents[4] / "shared/data"


class Examples(ref.SearchCase):
    def check(self, name, owner_type, edge):
        lines = (DATA / name / "data.jsonl").read_text("utf-8").splitlines()
        rows = [json.loads(line) for line in lines if line]
        owners = [row["data"]["slug"] for row in rows if row.get("type") == owner_type][:2]
        chance = random.Random(1)
        texts = {f"c{i}": ref.some_text(chance) for i in range(40)}
        vectors = {key: chance.choices(range(9), k=3072) for key in texts}
        for i, key in enumerate(texts):
            rows += [{"type": "Chunk", "id": key, "data": {
                "text": texts[key], "chunk_index": i, "embedding": vectors[key],
                "createdAt": "2026-01-01T00:00:00"}},
                {"edge": edge, "from": key, "to": owners[i % 2]}]
        self.create((DATA / name / "schema.pg").read_text("utf-8"), rows)
        own, target = list(texts)[::2], chance.choices(range(9), k=3072)

        def ask(condition, rest):
            return self.ask(f'query q($v: Vector(3072)) {{ match {{ $c: Chunk $c {edge[0].lower()}'
                            f'{edge[1:]} $a $a.slug = "{owners[0]}" {condition} }} {rest} }}',
                            v=target)

        def scores(*query):
            return {key: score for key, score in ref.bm25(texts, *query).items() if key in own}

        for call, expected in [('search($c.text, "cats")', scores("cats")),
                               ('match_text($c.text, "the rust")', scores("rust")),
                               ('fuzzy($c.text, "grf0h")', scores("grf0h", "fuzzy")),
                               ('fuzzy($c.text, "bust", 1)', scores("bust", "fuzzy", 1))]:
            self.assertTrue(expected)
            self.assertCountEqual([key for (key,) in ask(call, "return { $c.@id }")], expected)
        text = ref.highest(scores("cats run"))
        near = ref.nearest({key: vectors[key] for key in own}, target)[:5]
        by_text, by_vector = 'bm25($c.text, "cats run")', "nearest($c.embedding, $v)"
        for call, expected in [(by_text, text), (by_vector, near),
                               (f"rrf({by_vector}, {by_text})", ref.fused(near, text)),
                               (f"rrf({by_vector}, {by_text}, 1)", ref.fused(near, text, k=1))]:
            self.assert_ranking(ask("", f"return {{ $c.@id, {call} }} order {{ {call} }} limit 5"),
                                expected[:5])

    def test_second_brain(self):
        self.check("second-brain", "Artifact", "ChunkOf")

    def test_industry_intel(self):
        self.check("industry-intel", "InformationArtifact", "PartOfArtifact")


if __name__ == "__main__":
    if not DATA.is_dir():
        print(f"skipped: there is no {DATA}")
        sys.exit(77)
    unittest.main()
