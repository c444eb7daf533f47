# SPDX-License-Identifier: Apache-2.0
"""An unchanged text keeps its vector and a changed one does not, in both kinds of graph."""

import contextlib
import json
import pathlib
import random
import sys
import threading
import unittest

from endpoint_case import EndpointCase, jsonl, vector_of

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/bolt"))
from raw_client import Client
from server_case import BRAID

INDEX = 'index meaning on node Doc (v) vector(cosine, 4) embed(text)\n'
GRAPHQL = 'mutation { updateDoc(where: {name: {eq: "a"}}, set: {text: "new"}) { name } }'
MISSING = "braid embed"
OWN = [1, 2, 3, 4]


def row(name, text, **more):
    return {"type": "Doc", "id": name, "data": {"name": name, "text": text, **more}}


class Kind:
    """The tests of each way to declare a computed vector."""

    schema = ""

    def setUp(self):
        super().setUp()
        self.create(self.schema, rows=())

    @contextlib.contextmanager
    def offline(self):
        self.configure(url="")
        yield
        self.configure(url=self.url)

    def warnings(self, command, *more, data=""):
        done = self.start(command, *more, data=data)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [line for line in done.stderr.decode().splitlines() if "vector" in line]

    def write(self, text, branch="main"):
        return self.warnings(f"mutate --lang cypher --branch {branch} -e", text)

    def set_text(self, text, branch="main", name="a"):
        return self.write(f"MATCH (d:Doc {{name: '{name}'}}) SET d.text = '{text}'", branch)

    def load_file(self, mode, *rows):
        (self.folder / "docs.jsonl").write_text(jsonl(*rows))
        return self.warnings(f"load --data docs.jsonl --mode {mode} --yes")

    def state(self, branch="main"):
        rows = self.query("MATCH (d:Doc) RETURN d.name, d.text, d.v", f"--branch {branch}")
        return {name: (text, vector) for name, text, vector in rows}

    def assert_current(self, missing="", **texts):
        self.assertEqual(self.state(), {
            name: (text, vector_of(text) if text and name not in missing else None)
            for name, text in texts.items()})

    def assert_warns(self, warnings, words=MISSING):
        self.assertEqual([words in warning for warning in warnings], [True], warnings)

    def fork(self):
        """Both branches have a text without its vector."""
        with self.offline():
            self.load([row("a", "old"), row("b", "other")])
        self.braid("branch create side")

    def test_statements_with_and_without_an_endpoint(self):
        changes = ["SET d.text = 'new'", "SET d += {text: 'new'}",
                   "SET d = {name: 'a', text: 'new'}", "SET d.text = 'new', d.v = null",
                   "MERGE (e:Doc {name: 'a'}) ON MATCH SET e.text = 'new'"]
        for change in changes:
            self.put("main", row("a", "old"))
            self.assertEqual(self.write(f"MATCH (d:Doc) {change}"), [])
            self.assert_current(a="new")
            self.sent()
            with self.offline():
                self.assertEqual(self.write(f"MATCH (d:Doc) {change}"), [])
                self.assert_current(a="new")
                self.assert_warns(self.write(f"MATCH (d:Doc) {change.replace('new', 'third')}"))
                self.assert_current(a="third", missing="a")
        for change in "REMOVE d.text", "SET d = {name: 'a'}", "SET d.text = null":
            self.put("main", row("a", "old"))
            with self.offline():
                self.assertEqual(self.write(f"MATCH (d:Doc) {change}"), [])
            self.assert_current(a=None)
        self.verify()

    def test_old_vector_that_is_given_for_a_new_text_is_computed_again(self):
        self.load([row("a", "old")])
        self.assertEqual(self.write("MATCH (d:Doc) SET d = d {.*, text: 'new'}"), [])
        self.assert_current(a="new")
        self.write("MATCH (d:Doc) CREATE (:Doc {name: 'b', text: 'copy', v: d.v})")
        self.assert_current(a="new", b="copy")
        for mode in "merge", "replace", "overwrite", "refresh":
            self.load_file(mode, row("a", mode, v=self.state()["a"][1]), row("b", "copy"))
            self.assert_current(a=mode, b="copy")

    def test_vector_with_a_new_text_needs_an_endpoint_or_the_option(self):
        self.load([row("a", "old")])
        change = f"MATCH (d:Doc) SET d.text = 'new', d.v = {OWN}"
        with self.offline():
            for command, data in ([("mutate -e", change), ""],
                                  [("load --data -",), jsonl(row("b", "x", v=OWN))]):
                error = self.refused("bad_request", *command, data=data)
                self.assertIn("--given-vectors", error["details"]["remedy"])
            self.assert_current(a="old")
            self.write("MATCH (d:Doc) CREATE (:Doc {name: 'c', text: d.text, v: d.v})")
            self.json("load --data - --given-vectors", data=jsonl(row("b", "x", v=OWN)))
        self.json("mutate --given-vectors -e", change.replace("Doc", "Doc {name: 'a'}"))
        self.assertEqual(self.state(),
                         {"a": ("new", OWN), "b": ("x", OWN), "c": ("old", vector_of("old"))})

    def test_declaration_vouches_for_all_but_the_old_vector(self):
        self.create(self.schema.replace('"text")', '"text", given = true)')
                    .replace("embed(text)", "embed(text) given"), [row("a", "old", v=OWN)])
        self.assertEqual((self.sent(), self.state()), ([], {"a": ("old", OWN)}))
        self.write("MATCH (d:Doc) SET d = d {.*, text: 'new'}")
        self.assert_current(a="new")

    def test_export_vouches_only_for_unedited_rows(self):
        self.load([row("a", "old"), row("b", "other")])
        exported = self.braid("export")
        edited = exported.replace('"old"', '"new"')
        self.create(self.schema, rows=())
        self.sent()
        with self.offline():
            self.refused("bad_request", "load --data -", data=edited)
            self.json("load --data -", data=exported)
        self.assert_current(a="old", b="other")
        self.assertEqual(self.braid("export"), exported)
        self.create(self.schema, rows=())
        self.json("load --data -", data=edited)
        self.assertEqual(self.sent(), ["new"])
        self.assert_current(a="new", b="other")

    def test_every_vector_search_finds_a_text_without_a_vector(self):
        self.load([row("a", "bread")])
        self.load_without_vectors(row("b", "tea"))
        self.write("CREATE VECTOR INDEX meaning IF NOT EXISTS FOR (d:Doc) ON d.v")
        tea = vector_of("tea")
        calls = ["search.vector('Doc', 'v', 'tea', {limit: 1})",
                 f"search.vector('Doc', 'v', {tea}, {{limit: 1}})",
                 "search.vector('Doc', 'v', 'tea', "
                 "{limit: 1, among: COLLECT { MATCH (d) RETURN d }})",
                 "search.hybrid('Doc', 'text', 'absent', 'v', 'tea', {limit: 1})",
                 f"db.index.vector.queryNodes('meaning', 1, {tea})"]
        for is_flushed in False, True:
            for call in calls:
                statement = f"CALL {call} YIELD node RETURN node.name"
                with self.subTest(call=call, is_flushed=is_flushed):
                    self.assertEqual(self.query(statement), [("b",)])
            self.braid("optimize --all")
        self.assert_current(a="bread", b="tea", missing="b")
        self.write(f"CALL {calls[0]} YIELD node SET node.rank = 1")
        self.assertEqual(self.query("MATCH (d:Doc {rank: 1}) RETURN d.name"), [("b",)])

    def test_search_with_more_than_a_batch_of_missing_vectors_is_refused(self):
        self.load([row("a", "bread")])
        self.load_without_vectors(row("b", "tea"), row("c", "milk"), row("d", ""), row("e", None))
        search = "search Doc --text tea --vector-property v --properties name"

        def found(options=""):
            return [each["node"]["name"] for each in self.json(f"{search} {options}")["rows"]]

        self.configure(batch_size=2)
        self.assertEqual((found()[0], len(found())), ("b", 3))
        self.configure(batch_size=1)
        self.assertRegex(self.refused("bad_request", search)["details"]["remedy"],
                         "braid embed.*--partial")
        self.assertEqual(found("--partial"), ["a"])
        call = "CALL search.vector('Doc', 'v', [1, 1, 1, 1], {%s}) YIELD node RETURN node.name"
        with self.offline():
            self.refused("bad_request", "query -e", call % "limit: 5")
            self.assertEqual(self.query(call % "limit: 5, partial: true"), [("a",)])
            self.assertEqual(self.query(call % "", "--partial"), [("a",)])
        self.json("embed")
        self.assertEqual(found()[0], "b")

    def test_each_mode_of_a_load(self):
        before = [row("a", "same"), row("b", "old"), row("c", "gone")]
        after = [row("a", "same", rank=1), row("b", "new"), row("c", None), row("d", "added")]
        texts = {"a": "same", "b": "new", "c": None, "d": "added"}
        for mode in "merge", "replace", "overwrite", "refresh":
            for has_endpoint in True, False:
                with self.subTest(mode=mode, has_endpoint=has_endpoint):
                    self.create(self.schema, rows=())
                    self.load_file("append", *before)
                    self.sent()
                    with contextlib.nullcontext() if has_endpoint else self.offline():
                        warnings = self.load_file(mode, *after)
                        self.assertEqual(self.sent(), ["added", "new"] if has_endpoint else [])
                    if not has_endpoint:
                        self.assert_warns(warnings, "2 vectors were not computed")
                        self.assert_current(missing="bd", **texts)
                        self.json("embed")
                    self.assert_current(**texts)
                    self.sent()
                    with self.offline():
                        self.assertEqual(self.load_file(mode, *after), [])
                    self.assert_current(**texts)
                    self.verify()

    def test_merge_load_without_the_text_keeps_the_vector(self):
        self.load([row("a", "x")])
        with self.offline():
            self.assertEqual(self.load_file(
                "merge", {"type": "Doc", "id": "a", "data": {"name": "a", "rank": 1}}), [])
        self.assert_current(a="x")

    def test_overwrite_finds_the_vector_of_a_text_under_another_id(self):
        self.load([row("a", "x"), row("b", "y")])
        self.braid("optimize")
        with self.offline():
            self.assertEqual(self.load_file("overwrite", row("c", "y"), row("d", "x")), [])
        self.assert_current(c="y", d="x")

    def test_refresh_after_a_backfill(self):
        with self.offline():
            self.load_file("refresh", row("a", "same"), row("b", "old"), row("c", "leaves"))
        self.json("embed")
        self.sent()
        self.load_file("refresh", row("a", "same", rank=1), row("b", "new"))
        self.assertEqual(self.sent(), ["new"])
        self.assert_current(a="same", b="new")

    def test_merge_of_a_new_text_with_the_vector_of_the_old_one(self):
        for editor, filler in ("main", "side"), ("side", "main"):
            for has_endpoint in True, False:
                self.create(self.schema, rows=())
                self.fork()
                with contextlib.nullcontext() if has_endpoint else self.offline():
                    self.set_text("new", editor)
                self.json(f"embed --branch {filler}")
                self.merge("side")
                self.assert_current(a="new", b="other", missing="" if has_endpoint else "a")

    def test_filled_vector_conflicts_with_no_deletion_and_no_other_first_vector(self):
        self.fork()
        self.write("MATCH (d:Doc {name: 'b'}) DELETE d")
        self.json("embed")
        self.write(f"MATCH (d:Doc) SET d.v = {OWN}", "side")
        self.merge("side")
        self.assert_current(a="old")
        self.json("revert HEAD")
        self.assert_current(a="old")

    def test_conflict_takes_a_text_with_its_vector(self):
        self.load([row("a", "old")])
        self.braid("branch create side")
        self.set_text("ours")
        with self.offline():
            self.set_text("theirs", "side")
        (conflict,) = self.merge("side", 4)["conflicts"]
        self.assertEqual((conflict["property"], conflict["ours"]),
                         ("text, v", {"text": "ours", "v": vector_of("ours")}))
        self.merge("side --strategy manual", 4)
        self.refused("bad_request", f"branch resolve {conflict['conflict']} --value", '"x"')
        self.json(f"branch resolve {conflict['conflict']} --theirs")
        self.merge("side --strategy manual")
        self.assert_current(a="theirs", missing="a")

    def test_replaced_vector_conflicts_with_a_new_text(self):
        self.load([row("a", "old")])
        self.braid("branch create side")
        self.set_text("new")
        self.write(f"MATCH (d:Doc) SET d.v = {OWN}", "side")
        self.merge("side", 4)
        self.merge("side --strategy theirs")
        self.assertEqual(self.state(), {"a": ("old", OWN)})

    def test_revert_and_cherry_pick_around_a_backfill(self):
        self.load([row("a", "old")])
        self.braid("branch create side")
        with self.offline():
            self.set_text("new")
            edit = self.commits()[0]
            insert = self.load([row("b", "added")])
        backfill = self.json("embed")["commit"]
        self.json(f"revert {edit}")
        self.assert_current(a="old", b="added")
        self.json(f"revert {insert}")
        self.assert_current(a="old")
        self.json(f"cherry-pick {backfill} --branch side")
        self.assertEqual(self.state("side"), self.state())
        self.json(f"cherry-pick {edit} --branch side")
        self.assertEqual(self.state("side"), {"a": ("new", None)})

    def test_revert_of_a_later_conflicting_text(self):
        self.load([row("a", "old")])
        self.set_text("new")
        edit = self.commits()[0]
        self.set_text("third")
        (conflict,) = self.json(f"revert {edit}", status=4)["conflicts"]
        self.assertEqual(conflict["property"], "text, v")
        self.json(f"revert {edit} --strategy theirs")
        self.assert_current(a="old")

    def test_discard_of_a_text_restores_its_vector(self):
        self.load([row("a", "old")])
        self.braid("branch create side")
        self.write("MATCH (d:Doc) SET d.text = 'new', d.rank = 1", "side")
        self.refused("not_found", "branch discard side --node Doc a --property v")
        self.json("branch discard side --node Doc a --property text")
        self.assertEqual(self.state("side"), self.state())

    def test_resolved_unique_text_keeps_its_own_vector(self):
        self.write("CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.text IS UNIQUE")
        self.load([row("a", "x"), row("b", "y")])
        self.braid("branch create side")
        self.set_text("z")
        self.set_text("z", "side", "b")
        self.merge("side --strategy theirs")
        self.assert_current(a="x", b="z")

    def test_random_histories_leave_no_stale_vector(self):
        draw = random.Random(7)
        self.fork()
        for step in range(40):
            branch, other = draw.sample(["main", "side"], 2)
            strategy = f"--strategy {draw.choice(['ours', 'theirs'])}"
            commits = self.commits(f"--branch {branch}")
            self.configure(url=draw.choice(["", self.url]))
            match draw.randrange(6):
                case 0:
                    self.start(f"embed --branch {branch}")
                case 1:
                    self.merge(f"{other} --into {branch} {strategy}")
                case 2:
                    self.start(f"revert {draw.choice(commits)} --branch {branch} {strategy}")
                case 3:
                    self.start(f"cherry-pick {draw.choice(commits)} --branch {other} {strategy}")
                case _:
                    self.put(branch, row(draw.choice("ab"), f"text {step}"))
            for text, vector in [*self.state("main").values(), *self.state("side").values()]:
                self.assertIn(vector, [None, text and vector_of(text)], step)
        self.verify()

    def test_backfill_that_races_with_a_writer(self):
        self.load_without_vectors(row("a", "old"))
        self.serve()
        pause = self.pause()
        backfill = threading.Thread(target=self.json, args=["embed"])
        backfill.start()
        self.assertTrue(pause.reached.wait(50))
        self.post("mutate", {"query": "MATCH (d:Doc) SET d.text = 'new'"})
        pause.released.set()
        backfill.join()
        self.assert_current(a="new")

    def test_each_interface_warns(self):
        self.configure(url="")
        create = "CREATE (:Doc {name: randomUUID(), text: 'x'})"
        self.assert_warns(self.write(f"UNWIND [1, 2] AS i CALL {{ {create} }} IN TRANSACTIONS"))
        stored = self.run_program([BRAID, "kv", "put", self.graph, "k", "v", "-e", create])
        self.assertIn(MISSING, stored.stderr.decode())
        self.serve("--bolt", "127.0.0.1:0")
        body = self.post("mutate", {"query": create})
        self.assert_warns(body["warnings"])
        self.assert_warns(body["receipt"]["warnings"])
        loaded = self.post("load", {"data": jsonl(row("a", "x")), "mode": "merge"})
        self.assert_warns([json.dumps(each) for each in loaded["warnings"]])
        with contextlib.closing(Client(self.server.bolt).log_on()) as client:
            self.assertIn(MISSING, str(client.run(create).summary))
            client.begin()
            self.assertIn(MISSING, str(client.run(create).summary))
            self.assertNotIn(MISSING, str(client.run("MATCH (d:Doc) SET d.rank = 1").summary))
            client.commit()


class Annotated(Kind, EndpointCase):
    schema = """node Doc { name: String @key  text: String?  rank: I64?
                           v: Vector(4)? @embed("text") }"""

    def test_other_languages(self):
        for language, text in [
            ("gq", 'update Doc set { text: "new" } where name = "a"'),
            ("graphql", GRAPHQL),
            ("sql", "UPDATE Doc SET text = 'new' WHERE name = 'a'"),
        ]:
            with self.subTest(language):
                self.put("main", row("a", "old"))
                with self.offline():
                    self.assert_warns(self.warnings(f"mutate --lang {language} -e", text))
                self.assert_current(a="new", missing="a")

    def test_graphql_and_multi_graph_routes_warn(self):
        self.load([row("a", "old")])
        self.configure(url="")
        self.serve()
        self.assert_warns(self.post("graphql", {"query": GRAPHQL})["extensions"]["warnings"])
        statements = [{"query": "MATCH (d:Doc) SET d.text = 'third'", "lang": "cypher"}]
        self.assert_warns(self.post("multi-graph", {"statements": statements})["warnings"])

    def test_required_vector_refuses_a_new_text_without_an_endpoint(self):
        self.create(self.schema.replace("Vector(4)?", "Vector(4)"), [row("a", "old")])
        with self.offline():
            error = self.refused("constraint_violation", "mutate -e",
                                 "MATCH (d:Doc) SET d.text = 'new'")
            self.assertIn("BRAID_EMBED_URL", error["details"]["remedy"])
            self.load([row("a", "old")], mode="overwrite")
        self.assert_current(a="old")


class Schemaless(Kind, EndpointCase):
    schema = "schemaless\n" + INDEX

    def test_merged_nodes_keep_the_vector_of_the_surviving_text(self):
        for rule, text in ("discard", "x"), ("overwrite", "z"):
            with self.offline():
                self.load([row("a", "x"), row("b", "y"), row("c", "z")], mode="overwrite")
                self.write(f"MATCH (d:Doc {{name: 'b'}}) SET d.v = {vector_of('y')}")
                self.write("MATCH (d:Doc) WITH d ORDER BY d.name WITH collect(d) AS all "
                           f"CALL apoc.refactor.mergeNodes(all, {{properties: '{rule}'}}) "
                           "YIELD node RETURN count(*)")
            self.assertEqual(list(self.state().values()), [(text, None)])

    def test_merged_nodes_take_the_vector_with_its_text(self):
        self.load([row("a", "x"), row("b", "y")])
        with self.offline():
            self.write("MATCH (d:Doc) WITH d ORDER BY d.name WITH collect(d) AS all "
                       "CALL apoc.refactor.mergeNodes(all, {properties: 'overwrite'}) "
                       "YIELD node RETURN count(*)")
        self.assertEqual(list(self.state().values()), [("y", vector_of("y"))])

    def test_text_that_changed_without_the_label_loses_its_vector(self):
        self.load([row("a", "old")])
        self.write("MATCH (d) REMOVE d:Doc")
        removal = self.commits()[0]
        self.braid("branch create side")
        self.write("MATCH (d) SET d.text = 'new'")
        for branch in "reverted", "merged":
            self.braid(f"branch create {branch}")
        self.write("MATCH (d) SET d:Doc", "side")
        self.merge("side --into merged")
        self.json(f"revert {removal} --branch reverted")
        with self.offline():
            self.assert_warns(self.write("MATCH (d) SET d:Doc"))
        for branch in "main", "reverted", "merged":
            self.assertEqual(self.state(branch), {"a": ("new", None)}, branch)

    def test_text_that_changed_without_the_index_loses_its_vector(self):
        self.load([row("a", "old"), row("b", "same")])
        self.braid("optimize --all")
        self.write("DROP INDEX meaning")
        self.set_text("new")
        self.braid("branch create side")
        self.braid("optimize --all")
        self.apply(self.schema)
        self.assert_current(a="new", b="same", missing="a")
        self.set_text("other", "side", "b")
        self.braid("branch create copy")
        self.merge("side --into copy")
        self.merge("main --into side")
        for branch in "side", "copy":
            self.assertEqual(self.state(branch), {"a": ("new", None), "b": ("other", None)})
        self.verify()

    def test_joined_duplicates(self):
        self.write("CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.name IS UNIQUE")
        self.braid("branch create side")
        with self.offline():
            self.write("CREATE (:Doc {name: 'a', text: 'x'}), (:Doc {name: 'b', text: 'y'})")
        self.write("CREATE (:Doc {name: 'a', text: 'x'}), (:Doc {name: 'b', text: 'z'})", "side")
        self.json("branch join side")
        self.merge("side --strategy ours")
        self.assert_current(a="x", b="y", missing="b")


if __name__ == "__main__":
    unittest.main()
