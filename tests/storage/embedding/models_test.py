# SPDX-License-Identifier: Apache-2.0
"""A property's vectors have one model, in both kinds of graph."""

import contextlib
import pathlib
import sys
import threading
import unittest

from endpoint_case import EndpointCase, jsonl, vector_of

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/bolt"))
from raw_client import Client


def row(name, text):
    return {"type": "Doc", "id": name, "data": {"name": name, "text": text, "title": "title"}}


def create(name):
    return f"CREATE (:Doc {{name: '{name}', text: '{name}'}})"


def by_model(request):
    model = request.get("model", "")
    return 200, {"data": [{"embedding": vector_of(model + text)} for text in request["input"]]}


class Kind:
    schema = ""
    declared = ""

    def setUp(self):
        super().setUp()
        self.create(self.schema, rows=())
        self.answer = by_model

    def write(self, model, name, branch="main"):
        self.configure(model=model)
        return self.mutate(branch, create(name))

    def assert_models(self, branch="main", **models):
        """The model of each node's vector, or None."""
        rows = self.query("MATCH (d:Doc) RETURN d.name, d.text, d.v", f"--branch {branch}")
        self.assertEqual({name: vector for name, _, vector in rows},
                         {name: None if models[name] is None else vector_of(models[name] + text)
                          for name, text, _ in rows})
        self.assertEqual(len(rows), len(models))

    def test_each_kind_of_first_write_binds_later_writes_and_searches(self):
        def backfill():
            self.load_without_vectors(row("a", "a"))
            self.json("embed")

        def refresh():
            (self.folder / "docs.jsonl").write_text(jsonl(row("a", "a")))
            self.json("load --data docs.jsonl --mode refresh")

        def batches():
            self.cypher("UNWIND ['a', 'gone'] AS n CALL (n) { CREATE (:Doc {name: n, text: n}) } "
                        "IN TRANSACTIONS OF 1 ROW")
            self.cypher("MATCH (d:Doc {name: 'gone'}) DELETE d")

        def transaction():
            self.serve("--bolt", "127.0.0.1:0")
            with contextlib.closing(Client(self.server.bolt).log_on()) as client:
                client.begin()
                client.run(create("a"))
                client.commit()
            self.server.stop()

        def multi_graph():
            self.serve()
            self.post("multi-graph", {"statements": [{"query": create("a"), "lang": "cypher"}]})
            self.server.stop()

        for first in (lambda: self.cypher(create("a")), lambda: self.load([row("a", "a")]),
                      backfill, refresh, batches, transaction, multi_graph):
            with self.subTest(first.__name__):
                self.create(self.schema, rows=())
                self.configure(model="one")
                first()
                self.write("two", "b")
                self.assert_models(a="one", b="one")
                self.json("search Doc --text tea --vector-property v")
                self.assertEqual(self.requests[-1]["model"], "one")
                self.verify()

    def test_first_write_is_one_commit_that_shows_no_schema_change(self):
        commit = self.write("one", "a")
        self.assertEqual(self.commits(), [commit])
        self.assertRegex(self.braid("schema show"), 'recorded.*"one"')
        self.assertNotIn("recorded", self.braid(f"show {commit}"))

    def test_requests_without_a_name_stay_so(self):
        self.write("", "a")
        self.write("two", "b")
        self.assert_models(a="", b="")

    def test_model_survives_the_same_schema_and_a_revert(self):
        first = self.write("one", "a")
        self.write("one", "b")
        self.assertIsNone(self.apply(self.schema)["commit"])
        self.json(f"revert {first}")
        self.write("two", "c")
        self.assert_models(b="one", c="one")

    def test_branches_with_the_same_model_merge(self):
        self.braid("branch create side")
        self.write("one", "a")
        self.write("one", "b", "side")
        self.merge("side")
        self.assert_models(a="one", b="one")

    def test_branches_with_different_models_conflict_and_never_mix(self):
        self.braid("branch create side")
        self.write("one", "a")
        picked = self.write("two", "b", "side")
        (conflict,) = self.merge("side", 4)["conflicts"]
        self.assertEqual((conflict["ours"], conflict["theirs"]), ("one", "two"))
        for branch in "ours", "theirs", "picked":
            self.braid(f"branch create {branch}")
        self.merge("side --into ours --strategy ours")
        self.merge("side --into theirs --strategy theirs")
        self.json(f"cherry-pick {picked} --branch picked --strategy ours")
        self.assert_models("ours", a="one", b=None)
        self.assert_models("picked", a="one", b=None)
        self.assert_models("theirs", a=None, b="two")
        self.verify()

    def test_concurrent_first_writers_use_one_model(self):
        # A stamp brings its model without a request, while the statement waits for its vector.
        self.write("two", "b")
        exported = self.braid("export")
        self.create(self.schema, rows=())
        self.configure(model="one")
        self.serve()
        pause = self.pause()
        writer = threading.Thread(target=self.post, args=["mutate", {"query": create("a")}])
        writer.start()
        self.assertTrue(pause.reached.wait(50))
        self.post("load", {"data": exported, "mode": "merge"})
        pause.released.set()
        writer.join()
        self.assert_models(a="two", b="two")

    def test_embed_all_changes_the_model_and_a_merge_follows(self):
        self.write("one", "a")
        self.configure(model="one")
        self.mutate("main", "MATCH (d:Doc) SET d.text = 'edited'")
        edit, exported = self.commits()[0], self.braid("export")
        self.braid("branch create side")
        self.write("one", "b")
        self.configure(model="two")
        self.assertEqual(self.json("embed --all --branch side")["nodes_updated"], 1)
        self.merge("side")
        self.write("one", "c")
        self.assert_models(a="two", b=None, c="two")
        self.json("load --data - --mode merge", data=exported)
        self.assert_models(a="two", b=None, c="two")
        self.json(f"revert {edit}")
        self.assert_models(a=None, b=None, c="two")
        self.configure(model="")
        self.json("embed --all")
        self.assert_models(a="two", b="two", c="two")
        self.verify()

    def test_refresh_after_a_change_of_the_model_brings_no_old_vector(self):
        def refresh(*rows):
            (self.folder / "docs.jsonl").write_text(jsonl(*rows))
            self.json("load --data docs.jsonl --mode refresh --yes")

        self.configure(model="one")
        refresh(row("a", "same"), row("b", "old"))
        self.configure(model="two")
        self.json("embed --all")
        refresh(row("a", "same"), row("b", "new"), row("c", "old"))
        self.assert_models(a="two", b="two", c="two")

    def test_model_that_fails_costs_no_vector(self):
        self.write("one", "a")
        self.configure(model="two")
        self.script.append((404, {"error": "no such model"}))
        self.refused("bad_request", "embed --all")
        self.write("two", "b")
        self.assert_models(a="one", b="one")

    def test_schema_with_another_source_or_model_clears_the_vectors(self):
        retitled = self.schema.replace('("text', '("title').replace("(text", "(title")
        for schema in retitled, self.declared:
            self.create(self.schema, rows=())
            self.configure(model="one")
            self.load([row("a", "a")])
            self.apply(schema)
            self.assert_models(a=None)
            self.verify()
            self.json("revert HEAD")
            self.assert_models(a="one")

    def test_embed_all_keeps_a_declared_model(self):
        self.create(self.declared, rows=())
        self.write("one", "a")
        self.json("embed --all")
        self.assert_models(a="declared")


class Annotated(Kind, EndpointCase):
    schema = """node Doc { name: String @key  text: String?  title: String?
                           v: Vector(4)? @embed("text") }"""
    declared = schema.replace('"text"', '"text", model = "declared"')

    def test_required_vectors_change_their_model_in_one_commit(self):
        self.create(self.schema.replace("(4)?", "(4)"), rows=())
        self.write("one", "a")
        self.write("one", "b")
        self.configure(model="two")
        done = self.json("embed --all --rows-per-commit 1")
        self.assertEqual((done["commits"], done["nodes_updated"]), (1, 2))
        self.write("one", "c")
        self.assert_models(a="two", b="two", c="two")


class Inherited(Kind, EndpointCase):
    schema = """interface Text { text: String?  title: String?  v: Vector(4)? @embed("text") }
                node Doc implements Text { name: String @key }"""
    declared = schema.replace('"text"', '"text", model = "declared"')


class Schemaless(Kind, EndpointCase):
    schema = "schemaless\nindex meaning on node Doc (v) vector(cosine, 4) embed(text)\n"
    declared = schema.replace("(text)", '(text, "declared")')

    def test_index_that_is_created_again_keeps_its_model(self):
        self.write("one", "a")
        self.cypher("DROP INDEX meaning")
        self.cypher("CREATE VECTOR INDEX other FOR (d:Doc) ON d.v "
                    "OPTIONS {indexConfig: {`vector.dimensions`: 4, `embed.source`: 'text'}}")
        self.write("two", "b")
        self.assert_models(a="one", b="one")


if __name__ == "__main__":
    unittest.main()
