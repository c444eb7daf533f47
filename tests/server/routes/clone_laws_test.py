# SPDX-License-Identifier: Apache-2.0
"""Erased and hidden rows leave clones and replicas, and no commit blocks a clone for good."""

import json
import shutil
import time
import unittest

from identity_case import IdentityCase
from server_case import BRAID
from signing import identities
from truncation_case import content_of

SCHEMA = """node Person { mail: String @key  note: String?  owner: String? }
node Order { mail: String @key }
edge KNOWS: Person -> Person"""
BOB, SECRET = "kowalczyk@example.org", "asthmatic"
ALL = {"id": "all", "allow": {"actors": "*", "actions": ["*"]}}


def create(mail, note="none"):
    return f"CREATE (:Person {{mail: '{mail}', note: '{note}'}})"


def match(mail):
    return f"MATCH (p:Person {{mail: '{mail}'}}) "


class CloneCase(IdentityCase):
    is_typed = True

    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schema -", data=SCHEMA if self.is_typed else "schemaless")
        self.write("g", create("ann"))

    def do(self, *words, fails=False, actor="admin"):
        self.environment["BRAID_TOKEN"] = f"token-{actor}"
        done = self.run_program([BRAID, *words, "--json"])
        self.assertEqual(done.returncode > 0, fails, (words, done.stderr))
        return json.loads(done.stderr if fails else done.stdout)

    def write(self, graph, text):
        return self.do("mutate", graph, "-e", text)["commit"]

    def rows(self, graph, text, *more):
        return [tuple(row.values()) for row in self.do("query", graph, "-e", text, *more)["rows"]]

    def notes(self, graph, *more):
        return dict(self.rows(graph, "MATCH (p:Person) RETURN p.mail, p.note", *more))

    def erase(self, *more):
        self.do("erase", "g", "--node", "Person", BOB, "--yes", *more)

    def expire_clones(self):
        time.sleep(1.1)
        self.do("cleanup", "g", "--keep", "1", "--idle-clones", "1s", "--yes")

    def assert_forgotten(self, graph, texts=(BOB[:9], SECRET)):
        self.assertEqual([(file.name, text) for file in (self.folder / graph).rglob("*")
                          if file.is_file() for text in texts
                          if text.encode() in content_of(file)], [])
        self.assertEqual(self.do("verify", graph)["findings"], [])

    def start_origin(self, *options, **policy):
        self.configure(**identities(admin={}, ann={}))
        self.serve_identities(*options, policy={"version": 1, "rules": [ALL]} | policy)
        self.url = f"{self.server.url}/graphs/g"


class Erasures(CloneCase):
    def test_a_deleted_row_leaves_the_past_of_a_clone_with_unmerged_work_and_of_its_replica(self):
        self.write("g", create(BOB, SECRET))
        self.do("clone", "g", "laptop")
        self.write("laptop", match("ann") + "SET p.note = 'mine'")
        self.do("clone", "laptop", "far", "--read-only")
        self.write("g", match(BOB) + "DELETE p")
        self.do("pull", "laptop")
        self.erase()
        for graph in "laptop", "far":
            self.do("pull", graph)
            self.assert_forgotten(graph)
        self.do("push", "laptop")
        self.assertEqual(self.notes("g"), {"ann": "mine"})

    def test_a_late_clone_and_its_copy_deliver_their_work_without_the_erased_row(self):
        self.do("clone", "g", "laptop")
        self.write("laptop", create(BOB, SECRET) + create("cat"))
        shutil.copytree(self.folder / "laptop", self.folder / "copy")
        self.do("push", "laptop", "--request", "Bob")
        self.do("request", "close", "g", "1")
        self.erase()
        self.write("laptop", match(BOB) + "MATCH (a:Person {mail: 'ann'}) "
                   "SET p.note = 'later', a.note = 'mine' CREATE (a)-[:KNOWS]->(p)")
        self.write("g", create("dan"))
        self.expire_clones()
        for graph in "laptop", "copy":
            self.do("pull", graph, "--rebase", "--strategy", "ours")
            self.do("push", graph)
            self.assert_forgotten(graph)
        self.assertEqual(self.notes("g"), {"ann": "mine", "cat": "none", "dan": "none"})
        self.assert_forgotten("g")

    def test_an_unsent_duplicate_leaves_with_the_erased_row_that_has_absorbed_it(self):
        self.write("g", create(BOB))
        self.do("clone", "g", "laptop")
        self.write("laptop", create("first", SECRET) + create("second") + create("cat"))
        for survivor, other in ("second", "first"), (BOB, "second"):
            self.write("laptop", match(survivor) + f"MATCH (o:Person {{mail: '{other}'}}) "
                       "CALL apoc.refactor.mergeNodes([p, o], {properties: 'discard'}) "
                       "YIELD node RETURN 1")
        self.erase()
        self.do("push", "laptop")
        self.assertEqual(self.notes("g"), {"ann": "none", "cat": "none"})
        for graph in "laptop", "g":
            self.assert_forgotten(graph)

    def test_an_erased_key_is_used_again_by_the_origin(self):
        self.write("g", create(BOB, SECRET))
        self.do("clone", "g", "laptop")
        self.do("clone", "g", "mirror", "--read-only")
        self.erase()
        self.write("g", create(BOB, "new"))
        for graph in "laptop", "mirror":
            self.do("pull", graph)
            self.assertEqual(self.notes(graph), {"ann": "none", BOB: "new"})
            self.assert_forgotten(graph, [SECRET])
            self.assertEqual(self.do("pull", graph)["outcome"], "already_up_to_date")

    def test_an_unsent_row_stays_only_if_it_was_created_after_the_erasure(self):
        for graph in "before", "after":
            self.do("clone", "g", graph)
        self.write("before", create(BOB, SECRET))
        self.erase("--if-exists")
        self.write("after", create(BOB, "new"))
        self.do("push", "before")
        self.assertEqual(self.notes("g"), {"ann": "none"})
        self.do("push", "after")
        self.assertEqual(self.notes("g"), {"ann": "none", BOB: "new"})

    def test_an_erasure_follows_a_renamed_type_and_spares_the_same_id_in_another(self):
        self.write("g", create(BOB, SECRET) + f"CREATE (:Order {{mail: '{BOB}'}})")
        self.do("clone", "g", "laptop")
        self.apply(SCHEMA.replace("Person", "Human").replace(
            "node Human", 'node Human @rename_from("Person")'))
        self.do("erase", "g", "--node", "Human", BOB, "--yes")
        self.do("push", "laptop")
        self.assert_forgotten("laptop", [SECRET])
        self.assertEqual(self.rows("laptop", "MATCH (o:Order) RETURN o.mail"), [(BOB,)])

    def test_copies_follow_an_origin_that_is_restored_to_before_an_erasure(self):
        self.write("g", create(BOB, SECRET) + create("cat"))
        for graph in "early", "laptop":
            self.do("clone", "g", graph)
        self.do("clone", "g", "mirror", "--read-only")
        self.do("backup", "g", "backups")
        self.do("erase", "g", "--node", "Person", "cat", "--yes")
        for graph in "early", "laptop", "mirror":
            self.do("pull", graph)
        shutil.rmtree(self.graph)
        self.do("restore", "backups", "g")
        self.do("copy", "g", "unerased")
        self.do("pull", "early", "--origin", "unerased")
        self.assertEqual(self.notes("early"), self.notes("g"))
        self.erase()  # at the position of the lost erasure
        for graph in "laptop", "mirror":
            self.do("pull", graph)
            self.assertEqual(self.notes(graph), {"ann": "none", "cat": "none"})
            self.assert_forgotten(graph)

    def test_a_row_in_data_files_leaves_a_clone_and_a_replica(self):
        self.write("g", "UNWIND range(1, 6000) AS i CREATE (:Person {mail: toString(i)}) "
                   "WITH count(*) AS n " + create(BOB, SECRET))
        self.do("clone", "g", "laptop")
        self.do("clone", "g", "mirror", "--read-only")
        self.write("laptop", create("cat"))
        self.erase()
        for graph in "laptop", "mirror":
            self.do("pull", graph)
            self.assert_forgotten(graph)
        self.assertEqual([len(self.notes(graph)) for graph in ("laptop", "mirror")], [6002, 6001])

    def test_a_replica_forgets_a_row_whose_versions_have_expired_in_the_origin(self):
        self.write("g", create(BOB, SECRET))
        self.do("clone", "g", "mirror", "--read-only")
        for text in match(BOB) + "DELETE p", create("cat"), create("dan"):
            self.write("g", text)
        self.do("pull", "mirror")
        self.do("cleanup", "g", "--keep", "1", "--yes")
        self.erase("--if-exists")
        self.do("pull", "mirror")
        self.assert_forgotten("mirror")


class Schemaless(CloneCase):
    is_typed = False

    def test_an_edge_that_once_ended_at_an_erased_node_stays_as_in_the_origin(self):
        self.write("g", match("ann") + f"CREATE (p)-[:KNOWS]->(:Person {{mail: '{BOB}'}}) "
                   + create("cat"))
        [(bob,)] = self.rows("g", match(BOB) + "RETURN id(p)")
        self.do("clone", "g", "laptop")
        self.do("clone", "g", "mirror", "--read-only")
        self.write("g", match(BOB) + "MATCH (c:Person {mail: 'cat'}) CALL apoc.refactor.mergeNodes("
                   "[c, p], {properties: 'discard'}) YIELD node RETURN count(*)")
        for text in create("dan"), create("eve"):
            self.write("g", text)
        for graph in "laptop", "mirror":
            self.do("pull", graph)
        self.do("cleanup", "g", "--keep", "1", "--yes")
        self.do("erase", "g", "--node", "*", bob, "--yes", "--if-exists")
        for graph in "g", "laptop", "mirror":
            if graph != "g":
                self.do("pull", graph)
            self.assertEqual(self.rows(graph, "MATCH (a)-->(b) RETURN a.mail, b.mail"),
                             [("ann", "cat")])
            self.assert_forgotten(graph)

    def test_an_absorbed_node_that_has_expired_in_the_origin_leaves_a_clone(self):
        self.write("g", create(BOB, SECRET) + create("survivor"))
        [(survivor,)] = self.rows("g", match("survivor") + "RETURN id(p)")
        for graph in "laptop", "late":
            self.do("clone", "g", graph)
            self.write(graph, create(graph))
        self.write("g", match(BOB) + "MATCH (s:Person {mail: 'survivor'}) CALL apoc.refactor."
                   "mergeNodes([s, p], {properties: 'discard'}) YIELD node RETURN count(*)")
        for text in create("dan"), create("eve"):
            self.write("g", text)
            self.do("pull", "laptop")
        self.expire_clones()
        self.do("erase", "g", "--node", "Person", survivor, "--yes")
        for graph in "laptop", "late":
            self.do("pull", graph, "--rebase")
            self.assert_forgotten(graph)
            self.assertEqual(set(self.notes(graph)), {"ann", "dan", "eve", graph})

    def test_a_clone_of_a_converted_origin_goes_on_once_its_commits_are_given_up(self):
        for graph in "idle", "busy":
            self.do("clone", "g", graph)
        commit = self.write("busy", create("cat"))
        self.apply("node Person { mail: String  note: String }", "--convert")
        self.assertEqual(self.do("push", "busy", fails=True)["code"], "unsupported")
        for more in (), ("--rebase",):
            self.assertEqual(self.do("pull", "busy", *more, fails=True)["details"]["commits"],
                             commit)
        self.do("pull", "busy", "--rebase", "--strategy", "theirs")
        self.do("pull", "idle")
        for graph in "idle", "busy":
            self.write(graph, create(graph))
            self.do("push", graph)
            self.assertEqual(self.do("verify", graph)["findings"], [])
        self.assertEqual(set(self.notes("g")), {"ann", "idle", "busy"})


class HiddenRows(CloneCase):
    def setUp(self):
        super().setUp()
        self.write("g", create(BOB, SECRET) + create("cat") + create("dan"))
        self.write("g", "MATCH (p:Person) SET p.owner = 'ann'")
        self.start_origin(row_rules_exempt=[{"actor": "admin"}], row_rules=[
            {"actors": "*", "type": "Person", "where": "row.owner = $actor"}])

    def hide(self, *more):
        self.do("mutate", self.url, "-e", match(BOB) + "SET p.owner = 'admin'", *more)

    def test_a_deletion_keeps_the_past_and_a_hidden_row_leaves_it(self):
        self.do("clone", self.url, "mirror", "--read-only", actor="ann")
        self.do("clone", "mirror", "far", "--read-only")
        self.write(self.url, match("cat") + "DELETE p")
        self.do("pull", "mirror", actor="ann")
        self.assertIn("cat", self.notes("mirror", "--at", "main~1"))
        self.hide()
        self.write(self.url, match(BOB) + "DELETE p")
        for graph in "mirror", "far":
            self.do("pull", graph, actor="ann")
            self.assertEqual(set(self.notes(graph)), {"ann", "dan"})
            self.assert_forgotten(graph)

    def test_a_hidden_row_leaves_a_pinned_replica_and_that_of_a_branch(self):
        self.do("branch", "create", self.url, "draft")
        self.do("clone", self.url, "pinned", "--at", "main~0", actor="ann")
        self.do("clone", self.url, "branch", "--read-only", "--branch", "draft", actor="ann")
        for graph, branch in ("branch", "draft"), ("pinned", "main"):
            self.hide("--branch", branch)
            self.do("pull", graph, actor="ann")
            self.assert_forgotten(graph)


class WaysOn(CloneCase):
    def withdraw(self, commit, actor="admin"):
        refusal = self.do("push", "laptop", fails=True, actor=actor)["details"]
        self.assertEqual(refusal["commit"], commit)
        self.assertIn(f"pull --rebase --resolve {commit}=theirs", refusal["remedy"])
        self.do("pull", "laptop", "--rebase", "--resolve", f"{commit}=theirs", actor=actor)

    def test_commits_that_add_up_arrive_and_only_a_too_large_one_is_withdrawn(self):
        self.write("g", create(BOB, SECRET))
        self.start_origin("--max-load-size", "1M")
        self.do("clone", self.url, "laptop")
        for rows, name in zip((6, 6, 6, 15, 1), "bcdef", strict=True):
            commit = self.write("laptop", f"UNWIND range(1, {rows}) AS i CREATE (:Person "
                                f"{{mail: '{name}' + toString(i), note: '{name * 100_000}'}})")
            if name == "d":
                self.assertEqual(self.do("pull", "laptop")["unmerged"], 3)
            if name == "e":
                large = commit
        self.do("erase", self.url, "--node", "Person", BOB, "--yes")
        self.withdraw(large)
        self.assert_forgotten("laptop")
        self.assertEqual(self.do("push", "laptop")["unmerged"], 0)
        self.assertEqual(sorted(mail[0] for mail in self.notes(self.url)),
                         list("a" + "b" * 6 + "c" * 6 + "d" * 6 + "f"))

    def test_more_commits_than_a_request_can_name_arrive_once(self):
        self.start_origin()
        self.do("clone", self.url, "laptop")
        self.do("mutate", "laptop", "-e", "UNWIND range(1, 520) AS i CALL (i) { "
                "CREATE (:Order {mail: toString(i)}) } IN TRANSACTIONS OF 1 ROW")
        shutil.copytree(self.folder / "laptop", self.folder / "copy")
        for graph in "laptop", "copy":
            self.assertEqual(self.do("push", graph)["unmerged"], 0)
        self.assertEqual(self.rows(self.url, "MATCH (o:Order) RETURN count(*)"), [(520,)])

    def test_a_denied_commit_is_withdrawn_and_a_later_rebase_leaves_it_out_too(self):
        self.start_origin(rules=[ALL, {"id": "no", "deny": {"actors": {"actor": "ann"},
                                                            "actions": ["schema_apply"]}}])
        self.do("clone", self.url, "laptop", actor="ann")
        self.write("laptop", create("cat"))
        denied = self.write("laptop", "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.owner IS UNIQUE")
        self.write("laptop", create("dan"))
        self.withdraw(denied, "ann")
        other = self.write("laptop", create("eve"))
        self.do("pull", "laptop", "--rebase", "--resolve", f"{other}=theirs", actor="ann")
        self.write("laptop", "MATCH (p:Person) SET p.owner = 'ann'")
        self.assertEqual(self.do("push", "laptop", actor="ann")["unmerged"], 0)
        self.assertEqual(set(self.notes(self.url)), {"ann", "cat", "dan"})
        self.assertEqual(self.do("pull", "laptop", "--rebase", "--resolve", f"{other}=theirs",
                                 fails=True)["code"], "not_found")

    def test_a_replica_whose_pin_has_expired_is_told_to_move_it(self):
        self.write("g", create(BOB, SECRET))
        self.do("clone", "g", "pinned", "--at", "main~0")
        for text in create("cat"), create("dan"):
            self.write("g", text)
        self.do("cleanup", "g", "--keep", "1", "--yes")
        self.erase()
        self.assertIn("pull --at main", self.do("pull", "pinned", fails=True)["details"]["remedy"])
        self.do("pull", "pinned", "--at", "main")
        self.assert_forgotten("pinned")

    def test_a_rebase_after_a_lost_conflict_applies_the_commits_that_the_caller_keeps(self):
        self.do("clone", "g", "laptop")
        lost = self.write("laptop", match("ann") + "SET p.note = 'mine'")
        kept = self.write("laptop", create("cat"))
        self.write("g", match("ann") + "SET p.note = 'theirs'")
        self.do("pull", "laptop", "--strategy", "theirs")
        self.write("laptop", create("dan"))
        self.write("g", match("ann") + "SET p.note = 'none'")
        self.expire_clones()
        refusal = self.do("pull", "laptop", "--rebase", fails=True)
        self.assertEqual(refusal["details"]["commits"], f"{lost}, {kept}")
        self.do("pull", "laptop", "--rebase", "--resolve", f"{lost}=theirs",
                "--resolve", f"{kept}=ours")
        self.do("push", "laptop")
        self.assertEqual(self.notes("g"), {"ann": "none", "cat": "none", "dan": "none"})


if __name__ == "__main__":
    unittest.main()
