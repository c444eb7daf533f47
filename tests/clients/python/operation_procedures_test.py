# SPDX-License-Identifier: Apache-2.0
"""The Cypher procedures that are derived from the table of operations."""

import concurrent.futures
import json
import subprocess
import unittest

import braid
from python_case import BRAID, SCHEMA, TIMEOUT, FolderCase, LocalCase, Served, names

AGE = "MATCH (p:Person {name: 'Ada'}) RETURN p.age"
SET_AGE = "MATCH (p:Person {name: 'Ada'}) SET p.age = $age"


def values(graph, text, /, **parameters):
    return graph.execute(f"CALL braid.{text}", parameters).column()


class CallTest(LocalCase):
    def draft(self):
        self.graph.create_branch("draft")
        self.graph.on("draft").mutate(SET_AGE, {"age": 1})
        return self.graph.on("draft")

    def test_the_branch_of_the_statement_is_the_default(self):
        draft = self.draft()
        values(draft, "tag.create('now')")
        values(draft, "tag.create('before', {at: 'HEAD~1'})")
        values(self.graph, "cherryPick('now')")
        values(draft, "revert('HEAD')")
        self.assertEqual([graph.query(AGE).column() for graph in (
            self.graph.at("now"), self.graph.at("before"), self.graph, draft)],
            [[1], [36], [1], [36]])
        self.assertEqual([row["tag"] for row in values(draft, "tag.list()")], ["before", "now"])

    def test_the_target_and_head_follow_the_branch_and_domains_ignore_it(self):
        draft = self.draft()
        values(draft, "branch.create('leaf')")
        leaf = draft.on("leaf")
        leaf.mutate(SET_AGE, {"age": 2})
        values(draft, "branch.discard('leaf', {node: ['Person', 'Ada']})")
        self.assertEqual(leaf.query(AGE).column(), [1])
        values(self.graph, "revert('HEAD', {branch: 'leaf'})")
        self.assertEqual(leaf.query(AGE).column(), [2])
        values(leaf, "series.append('s', {value: 1, time: datetime('2026-01-01T00:00Z')})")
        values(leaf, "kv.put('k', '1', {query: $query, params: {age: 3}})", query=SET_AGE)
        self.assertEqual([graph.query(AGE).column() for graph in (leaf, self.graph)], [[3], [36]])
        error = self.fails(braid.MergeConflictsError, values, self.graph, "cherryPick('leaf')")
        self.assertEqual(json.loads(error.details["result"])["conflicts"][0]["theirs"], 3)

    def test_a_dry_run_of_a_merge_has_the_members_of_the_command_and_commits_nothing(self):
        self.draft()
        result = self.graph.command("branch merge", source="draft", dry_run=True)
        for call in ("previewMerge('draft')", "merge('draft', {dryRun: true})",
                     "merge('draft', {dry_run: true})"):
            rows = self.graph.execute(f"CALL braid.branch.{call} "
                                      "YIELD outcome, sourceCommit, base, changes RETURN *")
            row, = rows
            self.assertEqual([row["outcome"], row["sourceCommit"], row["base"], row["changes"]],
                             ["fast_forward", result["source"], result["base"],
                              [{"type": "Person", "inserted": 0, "updated": 1, "deleted": 0}]])
        self.assertEqual(self.graph.query(AGE).column(), [36])

    def test_a_request_without_a_title_names_the_missing_option(self):
        self.draft()
        error = self.fails(braid.InvalidError, values, self.graph, "request.open('draft', 'main')")
        self.assertEqual(error.details["field"], "title")
        self.assertEqual(values(self.graph, "request.open('draft', 'main', {title: '...'})"), [1])

    def test_a_write_that_changes_no_branch_has_a_whole_receipt(self):
        self.draft()
        versions = {each.name: each.version for each in self.graph.branches()}
        for branch, version in versions.items():
            for call in ("kv.put('a', 'b')", f"branch.protect('{branch}')"):
                receipt = self.graph.command("mutate", branch=branch, query=f"CALL braid.{call}")
                self.assertEqual(receipt["version"], version)
                self.assertIn("key_valid_until", receipt)

    def test_a_name_that_begins_like_head_is_a_name(self):
        self.draft().create_branch("HEADING")
        values(self.graph, "tag.create('v', {at: 'HEADING'})")
        self.assertEqual(self.graph.at("v").query(AGE).column(), [1])

    def test_a_long_result_in_an_error_ends_with_a_whole_character(self):
        note = "node Note {\n id: I64 @key\n text: String\n}"
        values(self.graph, "schema.apply($text)", text=SCHEMA + note)
        self.graph.mutate("CREATE (:Note {id: 1, text: ''})")
        write = "MATCH (n:Note) SET n.text = $text"
        for shift in range(3):
            self.graph.create_branch(f"b{shift}")
            self.graph.on(f"b{shift}").mutate(write, {"text": "€"})
            self.graph.mutate(write, {"text": "x" * shift + "€" * 9000})
            error = self.fails(braid.MergeConflictsError, values, self.graph,
                               f"cherryPick('b{shift}')")
            self.assertTrue(error.details["result"].endswith("€€"))

    def test_a_past_version_is_read_or_refused(self):
        values(self.graph, "tag.create('old')")
        values(self.graph, "schema.apply($text)", text=SCHEMA + "node Town { name: String }")
        past = self.graph.at("old")
        self.assertIn("Town", str(values(self.graph, "schema.show()")))
        self.assertNotIn("Town", str(values(past, "schema.show()")))
        for text in ("kv.scan()", "branch.conflicts()"):
            self.fails(braid.UnsupportedError, values, past, text)

    def test_conflicts_are_resolved_one_by_one(self):
        self.draft()
        self.graph.mutate(SET_AGE, {"age": 2})
        merge = "branch.merge('draft', {strategy: 'manual'}) YIELD outcome"
        self.assertEqual(values(self.graph, merge), ["conflicts"])
        self.fails(braid.InvalidError, self.graph.mutate, "CALL braid.branch.abort()", key="k")
        [conflict] = values(self.graph, "branch.conflicts()")[0]["conflicts"]
        with self.assertWarns(braid.QueryWarning), self.graph.transaction() as transaction:
            values(transaction, "branch.resolve($id, {ours: true})", id=conflict["conflict"])
        with self.assertWarnsRegex(braid.QueryWarning, "merge draft again"):
            [done] = values(self.graph, "branch.resolve($id, {value: 3})", id=conflict["conflict"])
        self.assertEqual(done["unresolved"], 0)
        with self.graph.transaction() as transaction:
            values(transaction, "branch.merge('draft')")
        self.assertEqual(self.graph.query(AGE).column(), [3])

    def test_a_retry_writes_once_and_conditions_hold(self):
        text = "CALL braid.work.submit({queue: 'q', payload: $p}) YIELD value RETURN value.id"
        first, second = (self.graph.mutate(text, {"p": "a"}, key="k") for _ in range(2))
        self.assertEqual((first.replayed, second.replayed), (False, True))
        ids = [row["id"] for row in values(self.graph, "work.list()")]
        self.assertEqual([first.rows.column(), second.rows.column()], [ids, ids])
        self.fails(braid.IdempotencyConflictError, self.graph.mutate, text, {"p": "b"}, key="k")
        self.fails(braid.ConflictError, self.graph.mutate, "CALL braid.revert('HEAD')",
                   if_version=1)
        self.fails(braid.InvalidError, self.graph.mutate, "CALL braid.tag.create('v')",
                   if_version=1)

    def test_two_workers_finish_each_item_once(self):
        for name in "CDEFGH":
            values(self.graph, "work.submit({queue: 'q', payload: $name})", name=name)

        def work(_):
            for _ in range(3):
                [item] = values(self.graph, "work.claim(9, {queue: 'q'})")
                values(self.graph, "work.finish($id, $epoch, {query: $query, params: {n: $n}})",
                       id=item["id"], epoch=item["epoch"], n=item["payload"],
                       query="CREATE (:Person {name: $n})")

        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(work, range(2)))
        self.assertEqual(names(self.graph), ["Ada", "Bob", *"CDEFGH"])

    def test_a_transaction_writes_at_its_commit(self):
        with self.assertRaises(KeyError), self.graph.transaction() as transaction:
            values(transaction, "tag.create('dropped')")
            raise KeyError
        with self.graph.transaction() as transaction:
            [tag] = values(transaction, "tag.create('kept')")
            self.assertEqual((tag["tag"], tag["position"]), ("kept", None))
            self.assertEqual(values(self.graph, "tag.list()"), [])
        with self.graph.transaction() as transaction:
            self.assertEqual([row["tag"] for row in values(transaction, "tag.list()")], ["kept"])

    def test_the_mutation_of_a_call_commits_the_rows_that_it_returned(self):
        put = "kv.put('k', '1', {query: $query})"
        with self.graph.transaction() as transaction:
            [done] = values(transaction, put,
                            query="CREATE (p:Person {name: randomUUID()}) RETURN p.name AS name")
        [created] = set(names(self.graph)) - {"Ada", "Bob"}
        self.assertIn(created, str(done))
        with self.assertRaises(braid.ReadSetChangedError), self.graph.transaction() as transaction:
            values(transaction, put,
                   query="MATCH (p:Person {name: 'Ada'}) SET p.age = p.age + 1 RETURN p.age")
            self.graph.mutate(SET_AGE, {"age": 1})
        self.assertEqual(self.graph.query(AGE).column(), [1])

    def test_a_transaction_counts_its_snapshot(self):
        count = "count() YIELD value WHERE value.type = 'Person' RETURN value.count"
        with self.graph.transaction() as transaction:
            self.assertEqual(values(transaction, count), [2])
            self.graph.mutate("CREATE (:Person {name: 'Cy'})")
            self.assertEqual([values(transaction, count), values(self.graph, count)], [[2], [3]])

    def test_what_a_transaction_cannot_isolate_is_refused(self):
        values(self.graph, "kv.put('k', '1')")
        read, write = "CALL braid.kv.get('k') YIELD value", "CREATE (:Person {name: 'Cy'})"
        for texts in ([read, write], [write, read], [f"{read} {write}"],
                      [read, "CALL braid.kv.put('k', '2')"], [write, "CALL braid.tag.create('v')"],
                      [write, "CALL braid.outbox.claim('c')"],
                      [write, "CALL braid.kv.put('k', '2', {query: 'MATCH (p) SET p.age = 1'})"]):
            with self.subTest(texts), self.assertRaises(braid.UnsupportedError), \
                    self.graph.transaction() as transaction:
                for text in texts:
                    transaction.execute(text)
        self.fails(braid.UnsupportedError, self.graph.mutate, f"{read} {write}")
        self.assertEqual((names(self.graph), values(self.graph, "kv.get('k')")[0]["value"]),
                         (["Ada", "Bob"], "1"))

    def test_errors_name_the_arguments_and_options(self):
        for text, expected in {
            "tag.create(null)": "name", "tag.create('')": "`name`: must not be empty",
            "tag.create('v', {as: 'root'})": '"as" is unknown',
            "tag.create('v', {name: 'w'})": "is an argument",
            "branch.join('main', {dryrun: true})": "dry_run",
            "branch.resolve('c')": "one of `ours`, `theirs`, `both` and `value`",
        }.items():
            self.assertIn(expected, str(self.fails(braid.InvalidError, values, self.graph, text)))
        self.fails(braid.InvalidError, self.graph.query, "CALL braid.tag.create('v')")

    def test_mcp_cannot_unprotect_through_the_program_that_has_the_graph(self):
        values(self.graph, "branch.protect('main')")
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
            "name": "mutate", "arguments": {"query": "CALL braid.branch.unprotect('main')"}}}
        answer = subprocess.check_output([BRAID, "mcp", self.path], input=json.dumps(call) + "\n",
                                         text=True, timeout=TIMEOUT)
        self.assertIn("not available through MCP", answer)
        self.assertEqual(values(self.graph, "branch.protections()"), ["main"])


class SchemalessTest(FolderCase):
    def test_joined_rows_merge_into_one(self):
        graph = self.enterContext(braid.connect())
        graph.mutate("CREATE CONSTRAINT FOR (t:Town) REQUIRE t.name IS UNIQUE")
        graph.create_branch("draft")
        graph.mutate("CREATE (:Town {name: 'Ely', size: 1})")
        graph.on("draft").mutate("CREATE (:Town {name: 'Ely', river: 'Ouse'})")
        values(graph, "branch.join('draft')")
        values(graph, "branch.merge('draft')")
        self.assertEqual(graph.query("MATCH (t:Town) RETURN [t.size, t.river]").column(),
                         [[1, "Ouse"]])


class RevisionTest(FolderCase):
    """Another client commits between a call and the commit of its transaction."""

    def create(self):
        return braid.init(self.path, SCHEMA)

    def setUp(self):
        super().setUp()
        self.main = self.enterContext(self.create())
        self.add(self.main, "Ada")
        self.graph = self.main.create_branch("draft")
        self.add(self.graph, "Bob")

    def add(self, graph, name):
        graph.mutate("CREATE (:Person {name: $name})", {"name": name})

    def beside_a_commit(self, graph, text, other, name, **write):
        with graph.transaction(**write) as transaction:
            values(transaction, text)
            self.add(other, name)
        return transaction.receipt

    def test_a_revert_undoes_the_commit_of_its_call(self):
        for text, other, left in [("revert('HEAD')", "Cy", ["Ada", "Cy"]),
                                  ("revert('draft~1')", "Di", ["Ada", "Di"]),
                                  ("revert('HEAD~1')", "Ed", ["Ada", "Ed"])]:
            self.beside_a_commit(self.graph, text, self.graph, other)
            self.assertEqual(names(self.graph), left)
        self.beside_a_commit(self.graph, "revert('HEAD', {branch: 'main'})", self.main, "Flo")
        self.assertEqual(names(self.main), ["Flo"])

    def test_a_cherry_pick_takes_the_commit_of_its_call(self):
        self.beside_a_commit(self.main, "cherryPick('draft')", self.graph, "Cy")
        self.assertEqual(names(self.main), ["Ada", "Bob"])
        values(self.graph, "tag.create('v')")
        with self.main.transaction() as transaction:
            values(transaction, "cherryPick('v')")
            self.add(self.graph, "Di")
            values(self.graph, "tag.delete('v')")
            values(self.graph, "tag.create('v')")
        self.assertEqual(names(self.main), ["Ada", "Bob", "Cy"])

    def test_a_tag_or_branch_gets_the_commit_of_its_call(self):
        seen = ["Ada", "Bob"]
        for name, text in {"C": "tag.create('C')", "D": "tag.create('D', {at: 'HEAD'})",
                           "E": "tag.create('E', {from: 'draft'})", "F": "branch.create('F')",
                           "G": "branch.create('G', 'HEAD~0')"}.items():
            self.beside_a_commit(self.graph, text, self.graph, name)
            self.assertEqual(names(self.graph.at(name)), seen)
            seen = [*seen, name]
        self.add(self.graph.on("F"), "Z")
        self.assertEqual(names(self.graph.on("F")), ["Ada", "Bob", *"CDEZ"])

    def test_a_call_that_needs_the_head_of_a_branch_fails_if_that_has_moved(self):
        values(self.main, "work.submit({queue: 'q', payload: 'p', id: 'w'})")
        values(self.main, "work.claim(1, {lease: '1h'})")
        bob = self.graph.query("MATCH (p:Person {name: 'Bob'}) RETURN p").scalar().id
        for name, text in {"C": "branch.merge('draft', {deleteSource: true})",
                           "D": "branch.delete('draft')",
                           "E": f"branch.discard('draft', {{node: ['Person', '{bob}']}})",
                           "F": "branch.join('draft')",
                           "G": "work.finish('w', 1, {merge: 'draft', deleteBranch: true})",
                           }.items():
            self.fails(braid.ReadSetChangedError, self.beside_a_commit, self.main, text,
                       self.graph, name)
        self.assertEqual((names(self.main), names(self.graph)),
                         (["Ada"], ["Ada", "Bob", *"CDEFG"]))
        self.beside_a_commit(self.main, "work.finish('w', 1, {merge: 'draft'})", self.graph, "H")
        self.assertEqual(names(self.main), ["Ada", "Bob", *"CDEFG"])

    def test_a_revision_must_exist_at_the_call(self):
        with self.main.transaction() as transaction:
            for text in "cherryPick('later')", "tag.create('v', {at: 'HEAD~9'})":
                self.fails(braid.NotFoundError, values, transaction, text)

    def test_a_retry_compares_the_revision_as_written(self):
        calls = [(self.graph, "tag.create('v')"), (self.graph, "branch.create('leaf', 'HEAD')"),
                 (self.graph, "revert('HEAD')"), (self.main, "cherryPick('v')")]
        for key, (graph, text) in enumerate(calls):
            with graph.transaction(key=f"k{key}") as transaction:
                values(transaction, text)
        values(self.graph, "tag.delete('v')")
        for key, (graph, text) in enumerate(calls):
            self.assertTrue(self.beside_a_commit(graph, text, self.graph, f"N{key}",
                                                 key=f"k{key}").replayed)
            self.assertTrue(graph.mutate(f"CALL braid.{text}", key=f"k{key}").replayed)
        self.assertEqual((names(self.main), names(self.graph)),
                         (["Ada", "Bob"], ["Ada", "N0", "N1", "N2", "N3"]))

    def test_an_approval_fails_if_the_merge_base_has_moved(self):
        head = self.graph.mutate("CREATE (:Person {name: 'Cy'})").commit
        self.cli("request", "open", self.path, "draft", "--title", "New", "--as", "ann")
        with self.assertRaises(braid.PreconditionFailedError) as raised, \
                self.main.transaction() as transaction:
            values(transaction, "request.approve(1, $head)", head=head)
            self.main.merge("draft~1")
        self.assertEqual(raised.exception.details["reason"], "base_moved")


class SchemalessRevisionTest(RevisionTest):
    def create(self):
        return braid.init(self.path)


class ServedRevisionTest(Served, RevisionTest):
    pass


class ServedCallTest(Served, CallTest):
    pass


if __name__ == "__main__":
    unittest.main()
