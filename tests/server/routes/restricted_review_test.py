# SPDX-License-Identifier: Apache-2.0
"""An actor with row rules shares entities, corrects its own request, and retries its writes."""

import json
import unittest

from identity_case import IdentityCase
from signing import identities
from transactions_test import Transaction

CANARY = "canary"
HIDDEN_ROW = "this step involves a row that row rules hide from the actor"
SCHEMA = """
node Topic { name: String  rank: I64?  note: String? }
node Diary { name: String  owner: String?  shared: Bool?  code: String? @unique  note: String? }
edge About: Diary -> Topic
edge Lead: Topic -> Diary @card(0..1)
"""


def policy(**conditions: str) -> dict:
    return {"version": 1, "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
            "row_rules_exempt": [{"actor": "admin"}],
            "row_rules": [{"actors": "*", "type": name, "where": where}
                          for name, where in conditions.items()]}


class RestrictedCase(IdentityCase):
    schema = ""

    def setUp(self) -> None:
        super().setUp()
        if self.schema:
            self.create(self.schema, ())
        else:
            self.graph = self.folder / "g"
            self.braid("init --schemaless")
            self.braid("mutate -e", "CREATE CONSTRAINT FOR (d:Diary) REQUIRE d.code IS UNIQUE")
        self.configure(**identities(admin={}, ann={}, bob={}))
        more = {} if self.schema else {"Memo": "row.author = $actor", "Wiki": "true"}
        self.serve_identities(policy=policy(Diary="row.owner = $actor OR row.shared", **more))

    def attempt(self, actor: str, path: str, /, **fields: object) -> tuple[int, dict]:
        response = self.server.request(*self.command(path, **fields).with_token(actor))
        if actor == "ann" and CANARY not in str(fields):
            self.assertNotIn(CANARY.encode(), response.body)
        return response.status, response.json()

    def ask(self, actor: str, path: str, /, **fields: object) -> dict:
        status, body = self.attempt(actor, path, **fields)
        self.assertEqual(status, 200, (path, body))
        return body

    def refused(self, path: str, /, message: str = HIDDEN_ROW, **fields: object) -> None:
        status, body = self.attempt("ann", path, **fields)
        self.assertEqual(status, 403, body)
        self.assertIn(message, json.dumps(body))

    def write(self, actor: str, branch: str, query: str, **more: object) -> dict:
        return self.ask(actor, "mutate", branch=branch, query=query, **more)

    def values(self, query: str, branch: str = "main") -> list:
        found = self.ask("admin", "query", query=query, branch=branch)
        return [row.get("v") for row in found["rows"]]


class Proposals(RestrictedCase):
    def propose(self, own: str, other: str) -> None:
        self.write("admin", "main", "CREATE (:Topic {name: 't', rank: 1}), "
                   "(:Diary {name: 'd', owner: 'ann', shared: true}), "
                   f"(:Diary {{name: 'b', owner: 'bob', note: '{CANARY}'}})")
        self.ask("ann", "branch/create", name="draft")
        self.write("ann", "draft", own)
        self.ask("ann", "request/open", source="draft", title="t")
        self.write("admin", "main", other)

    def node(self, label: str, name: str, branch: str = "draft") -> list[str]:
        [row] = self.values(f"MATCH (n:{label} {{name: '{name}'}}) RETURN id(n) AS v", branch)
        return [label, row]

    def test_an_update_copies_hidden_rows_and_counts_only_the_others(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2, t.note = 'new'",
                     "MATCH (t:Topic), (b:Diary {name: 'b'}) SET t.rank = 3, b.code = 'x' "
                     "CREATE (:Topic {name: 'u'}), "
                     "(:Diary {name: 'c', owner: 'bob'})-[:About]->(t)")
        [conflict] = self.ask("ann", "request/check", request=1)["conflicts"]
        self.assertEqual([conflict[side] for side in ("base", "ours", "theirs")], [1, 3, 2])
        self.ask("ann", "branch/discard", source="draft", node=self.node("Topic", "t"),
                 property=["note"])
        for is_replayed in (False, True):
            done = self.ask("ann", "request/update", request=1, strategy="ours",
                            idempotency_key="k")
            self.assertEqual(done["replayed"], is_replayed)
            self.assertEqual(done["changes"],
                             [{"type": "Topic", "inserted": 1, "updated": 0, "deleted": 0}])
        self.assertTrue(self.ask("ann", "request/check", request=1)["ready"])
        self.assertEqual(self.values("MATCH (d:Diary) RETURN d.name + coalesce(d.code, '') AS v "
                                     "ORDER BY v", "draft"), ["bx", "c", "d"])
        head = self.ask("ann", "request/show", request=1)["commit"]
        self.refused("request/merge", "row_rules", request=1, commit=head)
        self.refused("branch/merge", "row_rules", source="main", into="draft")
        self.refused("revert", "row_rules", commit=head, branch="draft")
        self.ask("admin", "request/merge", request=1, commit=head)
        self.assertEqual(self.values("MATCH (:Diary)-[:About]->(t) RETURN t.rank AS v"), [2])

    def test_a_large_update_counts_only_visible_rows(self) -> None:
        self.propose("MATCH (d:Diary) SET d.note = 'n'",
                     "MATCH (d:Diary {name: 'd'}) SET d.code = 'c' WITH d "
                     "UNWIND range(1, 4200) AS i CREATE (:Diary {name: toString(i), owner: 'bob'})")
        self.assertEqual(self.ask("ann", "request/update", request=1)["changes"],
                         [{"type": "Diary", "inserted": 0, "updated": 1, "deleted": 0}])
        self.assertEqual(self.values("MATCH (d:Diary) RETURN count(*) AS v", "draft"), [4202])

    def test_an_update_in_a_transaction_counts_only_visible_rows(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2",
                     "MATCH (d:Diary {name: 'd'}) SET d.owner = 'bob', d.shared = false "
                     "CREATE (:Diary {name: 'c', owner: 'bob'})")
        transaction = Transaction(self, "ann")
        [(result,)] = transaction.run("CALL braid.request.update(1)")
        self.assertEqual((result["changes"], result["nodes_inserted"]), ([], 0))
        receipt = transaction.send("commit")
        self.assertNotRegex(json.dumps(receipt), r'(inserted|updated)": [1-9]')
        self.assertEqual(self.values("MATCH (d:Diary) RETURN count(*) AS v", "draft"), [3])

    def test_checks_are_not_run(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2", "CREATE (:Topic {name: 'u'})")
        self.ask("admin", "branch/protect", name="main", approvals=0,
                 check=["notes=MATCH (d:Diary) RETURN d.note"])
        found = self.ask("ann", "request/check", request=1)
        [check] = found["checks"]
        self.assertEqual((found["ready"], check["passed"], check["rows"]), (False, False, []))
        self.assertRegex(check["error"]["message"], "^not run")
        self.assertEqual(self.ask("ann", "request/list")["rows"][0]["checks"], "not run")
        self.assertIn("not run", str(self.ask("ann", "query", query="CALL braid.request.check(1)")))
        self.assertIs(self.get("access", token="token-ann")["has_row_rules"], True)
        self.assertNotIn("has_row_rules", self.get("access", token="token-admin"))

    def assert_refused_until_discarded(self, **row: list[str]) -> None:
        self.refused("request/check", request=1)
        for strategy in ("fail", "ours", "theirs"):
            self.refused("request/update", request=1, strategy=strategy)
        self.ask("ann", "branch/discard", source="draft", **row)
        self.assertEqual(self.ask("ann", "request/check", request=1)["conflict_count"], 0)
        self.ask("ann", "request/update", request=1)

    def test_a_change_to_a_row_that_the_target_has_hidden(self) -> None:
        self.propose("MATCH (d:Diary) SET d.note = 'mine'", "MATCH (d:Diary {name: 'd'}) "
                     f"SET d.owner = 'bob', d.shared = false, d.note = '{CANARY}'")
        self.refused("branch/join", source="draft")
        self.assert_refused_until_discarded(node=self.node("Diary", "d"))

    def test_an_edge_to_a_node_that_the_target_has_hidden(self) -> None:
        self.propose("MATCH (d:Diary) CREATE (d)-[:About]->(:Topic {name: 'u'})",
                     "MATCH (d:Diary {name: 'd'}) SET d.owner = 'bob', d.shared = false")
        self.assert_refused_until_discarded(node=self.node("Topic", "u"))

    def test_a_unique_value_of_a_hidden_row(self) -> None:
        self.propose("CREATE (:Diary {name: 'e', owner: 'ann', code: 'x'})",
                     f"CREATE (:Diary {{name: '{CANARY}', owner: 'bob', code: 'x'}})")
        self.assertEqual(self.ask("ann", "branch/join", source="draft")["joined"]["count"], 0)
        self.assert_refused_until_discarded(node=self.node("Diary", "e"))

    def test_a_deleted_node_that_has_got_a_hidden_edge(self) -> None:
        self.propose("MATCH (t:Topic) DELETE t",
                     "MATCH (t:Topic), (b:Diary {name: 'b'}) CREATE (b)-[:About]->(t)")
        self.assert_refused_until_discarded(node=self.node("Topic", "t", "main"))

    def test_a_replaced_edge_with_a_hidden_replacement(self) -> None:
        self.write("admin", "main",
                   "CREATE (:Diary {name: 'old', shared: true})-[:About]->(:Topic {name: 'u'})")
        replace = ("MATCH ()-[e:About]->(t), (d:Diary {{name: '{}'}}) DELETE e "
                   "CREATE (d)-[:About]->(t)")
        self.propose(replace.format("d"), replace.format("b"))
        [edge] = self.values("MATCH ()-[e:About]->() RETURN id(e) AS v", "draft")
        self.refused("request/check", request=1)
        # The deletion of the old edge stays in dispute with the hidden replacement.
        self.ask("ann", "branch/discard", source="draft", edge=["About", edge])
        for strategy in ("fail", "ours", "theirs"):
            self.refused("request/update", request=1, strategy=strategy)

    def test_two_changes_that_hide_the_row_together(self) -> None:
        self.propose("MATCH (d:Diary) SET d.owner = 'bob'",
                     "MATCH (d:Diary {name: 'd'}) SET d.shared = false")
        self.assert_refused_until_discarded(node=self.node("Diary", "d"))

    def test_a_discard_cannot_hide_a_row_or_find_a_hidden_one(self) -> None:
        self.propose("CREATE (:Diary {name: 'e', owner: 'ann'})", "CREATE (:Topic {name: 'u'})")
        self.refused("branch/discard", source="draft", node=self.node("Diary", "e"),
                     property=["owner"])
        status, _ = self.attempt("ann", "branch/discard", source="draft",
                                 node=self.node("Diary", "b"))
        self.assertEqual(status, 404)

    def test_a_source_with_hidden_changes_is_refused(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2", "CREATE (:Topic {name: 'u'})")
        self.write("bob", "draft", "MATCH (b:Diary {name: 'b'}) SET b.code = 'x'")
        self.refused("request/check", request=1)
        self.refused("request/update", request=1)
        self.refused("branch/join", source="draft", dry_run=True)
        self.refused("branch/discard", source="draft", node=self.node("Topic", "t"))

    def test_an_update_is_no_way_to_merge_a_fork(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2", "CREATE (:Topic {name: 'u'})")
        self.ask("ann", "request/open", source="main", into="draft", title="t")
        self.refused("request/update", "one of its forks", request=2)


class TypedProposals(Proposals):
    schema = SCHEMA

    def test_a_cardinality_that_counts_a_hidden_edge(self) -> None:
        lead = "MATCH (t:Topic), (d:Diary {{name: '{}'}}) CREATE (t)-[:Lead]->(d)"
        self.propose(lead.format("d"), lead.format("b"))
        [edge] = self.values("MATCH ()-[e:Lead]->() RETURN id(e) AS v", "draft")
        self.assert_refused_until_discarded(edge=["Lead", edge])

    def test_an_update_brings_the_schema_of_main_but_a_source_cannot_change_it(self) -> None:
        self.propose("MATCH (t:Topic) SET t.rank = 2", "CREATE (:Topic {name: 'u'})")
        wider = SCHEMA.replace("shared: Bool?", "shared: Bool?  pages: I64?")
        self.ask("admin", "schema/apply", schema=wider)
        self.assertEqual(len(self.ask("ann", "request/update", request=1)["schema"]), 1)
        self.ask("admin", "schema/apply", schema=wider + "node More {}", branch="draft")
        self.refused("request/check", "a change of the schema", request=1)


class Footprints(RestrictedCase):
    """attempt() fails if an answer to Ann has the canary."""

    propose, node = Proposals.propose, Proposals.node
    CLAIM = ("MATCH (t:Topic {{name: 't'}}) WHERE NOT EXISTS {{ (t)<-[:About]-() }} "
             "CREATE (:Diary {{name: '{}', owner: '{}'}})-[:About]->(t) ").format
    OWN, OTHER = CLAIM("mine", "ann"), CLAIM("yours", "ann")

    def assert_refused(self, kind: str) -> None:
        found = self.ask("admin", "request/check", request=1)
        self.assertEqual([each["kind"] for each in found["conflicts"]], [kind])
        self.refused("request/check", request=1)
        for options in ({}, {"strategy": "ours"}, {"strategy": "theirs"}):
            self.refused("request/update", request=1, **options)
        self.assertEqual(
            self.attempt("admin", "branch/merge", source="draft", strategy="manual")[0], 409)
        self.assertEqual(self.attempt("ann", "branch/conflicts")[0], 403)
        for path, fields in ("request/list", {}), ("request/show", {"request": 1}):
            self.ask("ann", path, **fields)

    def test_a_stale_conflict_of_visible_rows_names_no_hidden_row_that_was_read(self) -> None:
        self.propose(self.OWN, f"MATCH (b:Diary {{note: '{CANARY}'}}) WITH b.name AS name "
                     + self.OTHER)
        [conflict] = self.ask("ann", "request/check", request=1)["conflicts"]
        self.assertEqual(conflict["kind"], "stale")
        self.assertIn("yours", str(conflict["theirs_takes_back"]))
        self.ask("ann", "request/update", request=1, keep_both=True)
        self.assertTrue(self.ask("ann", "request/check", request=1)["ready"])

    def test_a_stale_conflict_about_a_hidden_row_is_refused(self) -> None:
        self.propose(self.OWN, self.CLAIM(CANARY, "bob"))
        self.assert_refused("stale")
        self.refused("request/update", request=1, keep_both=True)

    def test_a_stale_conflict_that_would_take_back_a_hidden_row_is_refused(self) -> None:
        self.propose(self.OWN, self.OTHER + f"CREATE (:Diary {{name: '{CANARY}', owner: 'bob'}})")
        self.assert_refused("stale")

    def test_a_stale_conflict_that_would_take_back_a_hidden_value_is_refused(self) -> None:
        self.propose(self.OWN, self.OTHER + "WITH t MATCH (b:Diary {name: 'b'}) SET b.note = 'n'")
        self.assert_refused("stale")

    def test_a_stale_conflict_that_would_restore_a_hidden_version_is_refused(self) -> None:
        self.propose(self.OWN, self.OTHER + "WITH t MATCH (b:Diary {name: 'b'}) "
                     "SET b.note = 'n', b.shared = true")
        self.assert_refused("stale")

    def test_a_replacement_that_brought_a_hidden_node_is_refused(self) -> None:
        self.write("admin", "main",
                   "CREATE (:Diary {name: 'old', shared: true})-[:About]->(:Topic {name: 'u'})")
        move = "MATCH (d)-[e:About]->() DELETE e CREATE (d)-[:About]->(t:Topic {{name: '{}'}})"
        self.propose(move.format("v"), move.format("w")
                     + f"<-[:About]-(:Diary {{name: '{CANARY}', owner: 'bob'}})")
        self.assert_refused("divergent_update")

    def test_a_hidden_node_that_replaced_a_visible_one_is_refused(self) -> None:
        self.write("admin", "main", "CREATE (:Diary {name: 'old', owner: 'ann', note: 'a.md'})")
        again = ("MATCH (d:Diary {{name: 'old'}}) DELETE d "
                 "CREATE (:Diary {{name: '{}', owner: '{}', note: 'a.md'}})")
        self.propose(again.format("new", "ann"), again.format(CANARY, "bob"))
        self.assert_refused("divergent_update")

    def test_the_test_of_a_row_rule_is_no_read(self) -> None:
        self.propose("MATCH (d:Diary {name: 'd'}), (t:Topic) SET t.note = d.name",
                     "MATCH (d:Diary {name: 'd'}), (t:Topic) WHERE t.note IS NULL "
                     "SET d.shared = false")
        self.assertEqual(self.ask("ann", "request/check", request=1)["conflicts"], [])

    def test_blame_lists_no_finder_of_a_hidden_version(self) -> None:
        find = "MERGE (d:Diary {name: 'b'}) SET d.owner = 'bob', d.note = 'n'"
        share = "MATCH (d:Diary) SET d.shared = {}".format
        self.write("admin", "main", find + ", d.shared = true", purpose="first")
        self.write("admin", "main", share("false"))
        self.write("bob", "main", find, purpose=CANARY)
        row = self.node("Diary", "b", "main")
        self.assertEqual(self.attempt("ann", "blame", node=row)[0], 404)
        self.write("admin", "main", share("true"), purpose="shared")
        self.write("bob", "main", find, purpose="last")
        for actor, purposes in ("admin", ["first", CANARY, "last"]), ("ann", ["shared", "last"]):
            found = self.ask(actor, "query", query="MATCH (d:Diary) CALL history.blame(d) "
                             "YIELD property, finders WHERE property = 'note' RETURN finders")
            self.assertEqual([each["purpose"] for each in found["rows"][0]["finders"]], purposes)
            self.ask(actor, "blame", node=row)

    def test_only_an_actor_without_rules_learns_who_relied_on_a_commit(self) -> None:
        self.ask("admin", "branch/create", name="other")
        undone = self.write("ann", "main", "CREATE (:Topic {name: 't'})", purpose="a.pdf")["commit"]
        reader = self.write("bob", "main", "MATCH (t:Topic {name: 't'}) "
                            "CREATE (:Diary {name: t.name, owner: 'bob'})")["commit"]
        for fields in ({"commit": undone}, {"purpose": "a.pdf"}):
            plan = self.ask("admin", "revert", dry_run=True, **fields)
            self.assertEqual(plan["built_on"]["relied"], [reader])
            for options in ({}, {"dry_run": True}, {"request": True}):
                self.refused("revert", "row_rules", **fields, **options)


class TypedFootprints(Footprints):
    schema = SCHEMA


class SharedRows(RestrictedCase):
    def work(self, ann: list[str], bob: list[str]) -> None:
        for actor, statements in (("ann", ann), ("bob", bob)):
            self.ask(actor, "branch/create", name=actor)
            for statement in statements:
                self.write(actor, actor, statement)
        self.ask("admin", "branch/merge", source="ann", delete_branch=True)

    def test_only_the_rules_of_a_row_keep_it_apart(self) -> None:
        found = ("MERGE (t:Topic {{name: 't'}}) MERGE (w:Wiki {{name: 'w'}}) SET w.{0} = 1 "
                 "MERGE (d:Diary {{name: 'd'}}) SET d.owner = '{0}' "
                 "MERGE (n:Note {{name: 'n'}}) SET n:Diary, n.owner = '{0}'")
        self.work([found.format("ann")], [found.format("bob")])
        self.ask("admin", "branch/merge", source="bob")
        self.assertEqual(self.values("MATCH (n) RETURN n.name AS v ORDER BY v"), list("ddnntw"))
        self.assertEqual(self.values("MATCH (w:Wiki) RETURN w.ann + w.bob AS v"), [2])

    def assert_one_side_stays(self, strategy: str, keys: list[str], edges: int) -> None:
        status, body = self.attempt("admin", "branch/merge", source="bob")
        self.assertEqual(status, 409)
        self.assertIn("both sides put the node under a row rule", json.dumps(body))
        self.ask("admin", "branch/merge", source="bob", strategy=strategy)
        self.assertEqual(self.values("MATCH (t:Topic) UNWIND keys(t) AS v RETURN v ORDER BY v"),
                         keys)
        self.assertEqual(self.values("MATCH (:Topic)--() RETURN count(*) AS v"), [edges])

    FIND = "MERGE (t:Topic {name: 't'})"
    ANN = "MATCH (t:Topic) SET t:Diary, t.owner = 'ann'"
    BOB = "MATCH (t:Topic) SET t:Memo, t.author = 'bob' CREATE (t)-[:About]->(:Paper)"

    def test_a_new_row_that_both_sides_put_under_a_rule(self) -> None:
        self.work([self.FIND, self.ANN], [self.FIND, self.BOB])
        self.assert_one_side_stays("ours", ["name", "owner"], 0)

    def test_the_conflict_outlasts_the_history_and_the_policy(self) -> None:
        self.write("admin", "main", self.FIND)
        self.work([self.ANN], [self.BOB])
        self.write("admin", "main", "CREATE (:Paper)")
        self.write("bob", "bob", "CREATE (:Paper)")
        self.ask("admin", "optimize")
        self.ask("admin", "cleanup", keep=1, yes=True)
        self.server.stop()
        self.serve_identities(policy=policy())
        self.assert_one_side_stays("theirs", ["author", "name"], 1)
        self.ask("admin", "verify")

    def test_a_writer_without_rules_and_one_transaction(self) -> None:
        self.ask("bob", "branch/create", name="bob")
        transaction = Transaction(self, "bob", branch="bob")
        transaction.run(self.FIND)
        transaction.run("MATCH (t:Topic) SET t:Diary, t.owner = 'bob'")
        transaction.send("commit")
        self.write("admin", "main", self.FIND + " SET t:Diary, t.owner = 'ann', t.secret = 1")
        self.assert_one_side_stays("theirs", ["name", "owner"], 0)

    def test_two_loads_that_put_a_row_under_a_rule(self) -> None:
        self.ask("admin", "load", data=['{"type": "Topic", "id": "t", "data": {}}'])
        for actor in ("ann", "bob"):
            self.ask(actor, "branch/create", name=actor)
            row = {"type": "Diary", "id": "t", "data": {"owner": actor, actor: 1}}
            self.ask(actor, "load", branch=actor, mode="merge", data=[json.dumps(row)])
        self.ask("admin", "branch/merge", source="ann")
        self.assert_one_side_stays("theirs", ["bob", "owner"], 0)

    def test_a_row_that_one_side_puts_under_a_rule_merges(self) -> None:
        self.work([self.FIND, self.ANN], [self.FIND + " SET t:Hot, t.rank = 1"])
        self.ask("admin", "branch/merge", source="bob")
        self.assertEqual(self.values("MATCH (t:Diary:Hot) RETURN t.rank AS v"), [1])


class Retries(RestrictedCase):
    def returns_after(self, statement: str, branch: str = "main") -> bool:
        """Whether a retry has its rows after the statement, which is merged into main."""
        self.rounds = getattr(self, "rounds", 0) + 1
        self.write("admin", "main", "MATCH (n) DETACH DELETE n")
        self.write("admin", "main", "CREATE (:Topic {name: 't'}), "
                   "(:Diary {name: 'd', owner: 'ann'}), (:Diary {name: 'b', owner: 'bob'})")

        def send() -> dict:
            return self.post("mutate", {"query": "MATCH (d:Diary), (t:Topic) SET t.rank = 1 "
                                        "RETURN d.name + t.name AS v"},
                             headers={"Idempotency-Key": f"k{self.rounds}"}, token="token-ann")

        self.assertEqual(send()["rows"], [{"v": "dt"}])
        if branch != "main":
            self.ask("admin", "branch/create", name=branch)
        self.write("admin", branch, statement)
        if branch != "main":
            self.ask("admin", "branch/merge", source=branch)
        self.write("bob", "main", "CREATE (:Topic {name: 'v'})")
        again = send()
        self.assertIn(again.get("rows"), (None, [{"v": "dt"}]))
        return "rows" in again

    def test_only_the_loss_of_a_visible_row_with_rules_withholds_the_rows(self) -> None:
        own = "MATCH (d:Diary {name: 'd'}) "
        for statement, is_returned in (("CREATE (:Topic {name: 'u'})", True),
                                       ("MATCH (t:Topic) DELETE t", True),
                                       ("CREATE (:Diary {name: 'c', owner: 'bob'})", True),
                                       ("MATCH (d:Diary {name: 'b'}) DELETE d", True),
                                       ("CREATE INDEX FOR (t:Topic) ON (t.rank)", True),
                                       (own + "SET d.note = 'n'", True),
                                       (own + "SET d.owner = 'bob'", False),
                                       (own + "DELETE d", False)):
            self.assertEqual(self.returns_after(statement), is_returned, statement)
        if not self.schema:
            self.assertFalse(self.returns_after("MATCH (t:Topic) SET t:Diary"))

    def test_a_merge_that_hides_a_row_withholds_the_rows(self) -> None:
        self.assertTrue(self.returns_after("MATCH (d:Diary) SET d.note = 'n'", "kept"))
        self.assertFalse(self.returns_after("MATCH (d:Diary) SET d.owner = 'bob'", "taken"))


class TypedRetries(Retries):
    schema = SCHEMA


if __name__ == "__main__":
    unittest.main()
