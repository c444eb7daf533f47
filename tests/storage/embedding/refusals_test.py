# SPDX-License-Identifier: Apache-2.0
"""Texts that the endpoint refuses, and failures that concern every text."""

import json
import unittest

from endpoint_case import SCHEMA, EndpointCase, doc, jsonl, vector_of

TOO_LONG = (400, {"error": {"message": "the input length exceeds the context length"}})
GOOD = {f"n{i}": f"note {i}" for i in range(40)}


def docs(**texts):
    return [doc(name, text) for name, text in texts.items()]


class Refusals(EndpointCase):
    def setUp(self):
        super().setUp()
        self.refuse_with(TOO_LONG)

    def refuse_with(self, step):
        self.answer = lambda r: step if any("bad" in text for text in r["input"]) else None

    def test_embed_finishes_the_other_rows_and_names_the_refused(self):
        self.load_without_vectors(*docs(a="bad", b="bad " * 9000, c="bad", **GOOD))
        for code, step in [
            ("bad_request", TOO_LONG),
            ("bad_request", (413, {"error": "`inputs` must have less than 512 tokens"})),
            ("bad_request", (422, {"error": "Tokenization error"})),
            ("bad_request", (500, {"error": "input is too large to process"})),
            ("unavailable", (500, {"error": "unsupported value: NaN"})),
            ("unavailable", (424, {"error": "Inference failed"})),
        ]:
            with self.subTest(step):
                self.cypher("MATCH (d:Doc) REMOVE d.v")
                self.refuse_with(step)
                details = self.refused(code, "embed --rows-per-commit 16")["details"]
                self.assert_embedded(a=None, b=None, c=None, **GOOD)
                self.assertEqual((details["nodes_updated"], details["rows_refused"]), ("40", "3"))
                for name, line in zip("abc", sorted(details["refused"]), strict=True):
                    self.assertRegex(line, f'Doc "{name}".*{step[0]}')
        details = self.refused("unavailable", "embed")["details"]
        self.assertEqual((details["nodes_updated"], details["rows_refused"]), ("0", "3"))

    def test_vector_that_is_not_finite_concerns_only_its_row(self):
        self.load_without_vectors(*docs(a="x", b="y", c="z"))
        self.answer = lambda r: (200, {"data": [
            {"embedding": [None] * 4 if text == "y" else vector_of(text)} for text in r["input"]]})
        self.assertEqual(self.refused("unavailable", "embed")["details"]["id"], "b")
        self.assert_embedded(a="x", b=None, c="z")

    def test_recomputing_keeps_the_vector_of_a_refused_row(self):
        self.load([doc("a", "bad", v=[1, 2, 3, 4]), doc("b", "x", v=[1, 2, 3, 4])],
                  options="--given-vectors")
        self.refused("bad_request", "embed --all")
        self.assertEqual(self.vectors(), {"a": [1, 2, 3, 4], "b": vector_of("x")})

    def test_failure_of_every_text_takes_few_requests_and_blames_no_row(self):
        rows = [doc(str(i), str(i)) for i in range(300)]
        self.load_without_vectors(*rows)
        for code, step, requests in [
            ("bad_request", (400, {"error": "invalid model"}), 9),  # 128, 64, ..., 1, the probe
            ("bad_request", TOO_LONG, 9),
            ("unavailable", (500, {"error": "out of memory"}), 6),  # five attempts, the probe
            ("unavailable", (401, {}), 1),
        ]:
            self.answer = lambda _, answer=step: answer
            for command in ("embed", "load --data - --mode merge --rejects bad.jsonl"):
                with self.subTest(step=step, command=command):
                    self.requests.clear()
                    error = self.refused(code, command, data=jsonl(*rows))
                    self.assertNotIn("id", error["details"])
                    self.assertEqual(len(self.requests), requests)

    def test_embed_commits_what_arrived_before_the_quota_ran_out(self):
        self.configure(batch_size=2)
        self.load_without_vectors(*docs(a="a", b="b", c="c"))
        self.script += [None, (429, {"error": {"code": "insufficient_quota"}})]
        self.assertEqual(self.refused("busy", "embed")["details"]["nodes_updated"], "2")
        self.assert_embedded(a="a", b="b", c=None)

    def test_statement_names_the_row_and_commits_nothing(self):
        self.load(docs(a="x"))
        for language, text, row in [
            ("gq", 'insert Doc {name: "b", text: "y"} insert Doc {name: "c", text: "bad"}', "c"),
            ("cypher", "MATCH (d:Doc) SET d.text = 'bad'", "a"),
            ("cypher", "CREATE (:Doc {name: 'b', text: 'y'}), (:Chunk {text: 'bad'})", None),
        ]:
            details = self.refused("bad_request", f"mutate --lang {language} -e", text)["details"]
            self.assertEqual([details.get(name) for name in ("type", "id", "longest_text")],
                             ["Doc" if row else "Chunk", row, "bad"])
            self.assert_embedded(a="x")

    def test_load_lists_the_refused_rows_and_commits_nothing(self):
        error = self.refused("bad_request", "load --data -",
                             data=jsonl(*docs(a="x", b="bad", c="y", d="bad too")))
        self.assertEqual([(row["details"]["line"], row["details"]["id"])
                          for row in error["bad_rows"]], [("2", "b"), ("4", "d")])
        self.assertEqual(self.export(), [])

    def test_load_rejects_the_refused_rows_and_their_edges(self):
        self.create(SCHEMA + "edge Next: Doc -> Doc", rows=())
        rejected = [doc("a", "again"), doc("b", "bad"), {"edge": "Next", "from": "a", "to": "b"},
                    {"edge": "Next", "from": "a", "to": "nobody"}]
        done = self.start("load --data - --rejects bad.jsonl", data=jsonl(
            doc("a", "x"), *rejected, doc("c", "y"), {"edge": "Next", "from": "a", "to": "c"}))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_embedded(a="x", c="y")
        self.assertEqual(self.edges(), [("a", "c")])
        saved = (self.folder / "bad.jsonl").read_text().splitlines()
        self.assertCountEqual(map(json.loads, saved), rejected)
        self.assertIn("context length", (self.folder / "bad.jsonl.errors").read_text())
        self.assertNotIn("again", self.sent())
        self.verify()


if __name__ == "__main__":
    unittest.main()
