# SPDX-License-Identifier: Apache-2.0
"""Transactions of several requests."""

import concurrent.futures
import contextlib
import json
import random
import unittest

from api_case import ApiCase, cypher
from server_case import attempts
from tiers import sized

SCHEMA = """
node Account { id: I64 @key, balance: I64, owner: String? @index }
node Note { text: String }
"""
BALANCE = "MATCH (a:Account {id: $id}) RETURN a.balance"
SET = "MATCH (a:Account {id: $id}) SET a.balance = $balance"
TOTAL = "MATCH (a:Account) RETURN sum(a.balance)"
NOTE = "CREATE (:Note {text: 'n'})"
NOTES = "MATCH (n:Note) RETURN count(*)"
ENDLESS = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN sum(a % b)"


class Transaction:
    def __init__(self, case, actor=None, headers=None, **fields):
        self.case, self.token = case, actor and f"token-{actor}"
        self.begun = case.post("transactions", fields, token=self.token, headers=headers)
        self.path = case.path(f"transactions/{self.begun['id']}")

    def send(self, step, body=None):
        return self.case.post(f"{self.path}/{step}", body, token=self.token)

    def run(self, text, **params):
        result = self.send("run", cypher(text, params=params))
        return [tuple(row.values()) for row in result["rows"]]

    def attempt(self, step, body=None):
        return self.case.request("POST", f"{self.path}/{step}", body, token=self.token).json()

    def code(self, step, text=None):
        """None if the step succeeds."""
        return self.attempt(step, text and cypher(text)).get("code")


class TransactionCase(ApiCase):
    schema = SCHEMA

    def launch(self, *options):
        self.create(self.schema, rows=None)
        self.braid("mutate -e", "UNWIND range(0, 3) AS i CREATE "
                   "(:Account {id: i, balance: 100, owner: ['ada', 'bob'][i % 2]})")
        self.serve(*options)

    def change(self, text, token=None, **params):
        return self.post("mutate", cypher(text, params=params), token=token)

    def metric(self, name):
        lines = self.request("GET", "/metrics").body.decode().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(f"braid_{name} "))

    def wait_for_none_open(self):
        self.wait_until(lambda: self.metric("open_transactions") == 0)


class Isolation(TransactionCase):
    def setUp(self):
        super().setUp()
        self.launch()

    def outcome_after(self, tx, text, **params):
        """Of a transaction that writes elsewhere, and commits after this concurrent write."""
        self.change(text, **params)
        tx.run(NOTE)
        return tx.code("commit")

    def test_writes_are_private_until_the_commit(self):
        for end, total in (("rollback", 400), ("commit", 301)):
            tx = Transaction(self)
            tx.run(SET, id=0, balance=1)
            self.assertIsNotNone(tx.code("run", "MATCH (a:Account) SET a.balance = 1 / (3 - a.id)"))
            tx.send("stage", {"operation": {"op": "kv.cas", "key": "k", "expected": None,
                                            "value": end}})
            self.assertEqual((tx.run(TOTAL), self.rows(TOTAL)), ([(301,)], [(400,)]))
            tx.send(end)
            self.assertEqual(self.rows(TOTAL), [(total,)])
        self.assertEqual(self.request("POST", "commands/kv/get", {"key": "k"}).json()["value"],
                         "commit")

    def test_a_transaction_that_only_reads_keeps_its_snapshot_and_logs_nothing(self):
        tx = Transaction(self)
        self.change(SET, id=0, balance=1)
        position = self.json("audit")["position"]
        self.assertEqual(tx.run(TOTAL), [(400,)])
        self.assertIsNone(tx.send("commit")["commit"])
        self.assertEqual(self.json("audit")["position"], position)

    def test_an_early_read_conflicts_only_with_the_row_that_chance_or_time_chose(self):
        for turn, chosen in enumerate(["1", "toInteger(rand() * 4)", "timestamp() % 4"] * 2):
            if turn == 3:
                self.braid("optimize")
            for offset, code in ((0, "read_set_changed"), (1, None)):
                tx = Transaction(self)
                ((read, _),) = tx.run(f"WITH {chosen} AS i MATCH (a:Account {{id: i}}) RETURN i, a")
                self.assertEqual(self.outcome_after(tx, SET, id=(read + offset) % 4,
                                                    balance=2 * turn + offset), code, chosen)

    def test_an_early_read_conflicts_with_a_row_that_it_would_find_now(self):
        for number, owner, code in ((7, "di", None), (8, "cy", "read_set_changed")):
            tx = Transaction(self)
            self.assertEqual(tx.run("MATCH (a:Account {owner: 'cy'}) RETURN a"), [])
            self.assertEqual(self.outcome_after(
                tx, "CREATE (:Account {id: $n, balance: 0, owner: $o})", n=number, o=owner), code)

    def test_a_failed_read_counts_as_a_read(self):
        tx = Transaction(self)
        self.assertIsNotNone(tx.code("run", "MATCH (a:Account) RETURN 1 / (a.balance - 100)"))
        self.assertEqual(self.outcome_after(tx, SET, id=0, balance=1), "read_set_changed")

    def test_an_early_read_of_a_series_conflicts_with_a_new_point(self):
        tx = Transaction(self)
        ((node,),) = tx.run("MATCH (a:Account {id: 0}) RETURN elementId(a)")
        point = {"op": "series.append", "series": "s", "node": node, "value": 1.0}
        self.post("transaction", {"operations": [point | {"time": "2020-01-01T00:00:01Z"}]})
        tx = Transaction(self)
        self.assertEqual(tx.run("MATCH (a:Account {id: 0}) CALL series.windows(a, 's', "
                                "duration('PT1H')) YIELD avg RETURN avg"), [(1.0,)])
        tx.run(NOTE)
        later = point | {"time": "2020-01-01T00:00:02Z", "value": 3.0}
        self.post("transaction", {"operations": [later]})
        self.assertEqual(tx.code("commit"), "read_set_changed")

    def test_many_lookups_do_not_conflict_with_an_unrelated_write(self):
        tx = Transaction(self)
        for number in range(40):
            tx.run("MATCH (a:Account {owner: $o}) SET a.balance = 0", o=f"absent {number}")
        self.assertIsNone(self.outcome_after(
            tx, "UNWIND range(10, 109) AS i CREATE (:Account {id: i, balance: 0, owner: $o})",
            o="x" * 200))

    def test_concurrent_transfers_keep_their_sum(self):
        def transfer(seed):
            source, target = random.Random(seed).sample(range(4), 2)
            for _ in attempts():
                tx = Transaction(self)
                balances = [tx.run(BALANCE, id=each)[0][0] for each in (source, target)]
                tx.run(SET, id=source, balance=balances[0] - seed)
                tx.run(SET, id=target, balance=balances[1] + seed)
                code = tx.code("commit")
                self.assertEqual(self.rows(TOTAL), [(400,)])
                if code is None:
                    return source, target, seed
                self.assertEqual(code, "read_set_changed")

        expected = dict.fromkeys(range(4), 100)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for source, target, amount in pool.map(transfer, range(1, sized(13, 41))):
                expected[source] -= amount
                expected[target] += amount
        self.assertEqual(dict(self.rows("MATCH (a:Account) RETURN a.id, a.balance")), expected)


class SchemalessIsolation(Isolation):
    schema = "schemaless"

    def test_schema_statements_do_not_conflict(self):
        both = [Transaction(self), Transaction(self)]
        for name, tx in zip(("id", "owner"), both, strict=True):
            tx.run(f"CREATE INDEX by_{name} IF NOT EXISTS FOR (a:Account) ON (a.{name})")
        self.change(SET, id=0, balance=1)
        self.assertEqual([tx.code("commit") for tx in both], [None, None])
        self.assertLessEqual({("by_id",), ("by_owner",)},
                             set(Transaction(self).run("SHOW INDEXES YIELD name")))


def balances(page):
    return [(row["op"], *(row.get(side, {}).get("properties", {}).get("balance")
                          for side in ("before", "after"))) for row in page["changes"]]


WRITES = {
    "sql": "UPDATE Account SET balance = 7 WHERE balance = 1",
    "graphql": "mutation { updateAccount(where: {balance: {eq: 1}}, set: {balance: 7}) { _id } }",
    "sparql": "DELETE { ?a braid:balance ?b } INSERT { ?a braid:balance 7 } "
              "WHERE { ?a braid:balance ?b FILTER (?b = 1) }"}


class Preview(TransactionCase):
    def setUp(self):
        super().setUp()
        self.launch()

    def test_changes_are_net_and_paged(self):
        tx = Transaction(self, headers={"Braid-Purpose": "first"})
        for account, balance in ((0, 1), (0, 2), (1, 5), (1, 100)):
            tx.run(SET, id=account, balance=balance)
        tx.run("MATCH (a:Account {id: 2}) DELETE a CREATE (:Account {id: 9, balance: 9})")
        first = tx.send("changes", {"limit": 2})
        last = tx.send("changes", {"page_token": first["next_page_token"]})
        self.assertEqual(balances(first) + balances(last),
                         [("update", 100, 2), ("delete", 100, None), ("insert", None, 9)])
        self.assertEqual(first["totals"],
                         [{"type": "Account", "inserted": 1, "updated": 1, "deleted": 1}])
        self.assertEqual((last["is_complete"], last.get("next_page_token")), (True, None))
        self.assertEqual(tx.attempt("changes", {"page_token": "x"})["code"], "bad_request")
        tx.send("stage", {"operation": {"op": "kv.put", "key": "k", "value": "v"}})
        self.assertFalse(tx.send("changes")["is_complete"])
        tx.send("commit", {"purpose": "später"})
        self.assertEqual(self.log()[0]["purpose"], "später")

    def test_each_language_sees_staged_rows_conflicts_and_replays(self):
        def staged(lang):
            tx = Transaction(self, headers={"Idempotency-Key": lang})
            tx.run(SET, id=0, balance=1)
            tx.send("run", {"lang": lang, "query": WRITES[lang]})
            return tx

        self.post("operations/optimize", {})
        for lang in WRITES:
            with self.subTest(lang):
                self.change("MATCH (a:Account) SET a.balance = 100")
                tx = staged(lang)
                self.assertEqual(balances(tx.send("changes")), [("update", 100, 7)])
                self.change(SET, id=1, balance=1)
                self.assertEqual(tx.code("commit"), "read_set_changed")
                for is_replay in (False, True):
                    self.assertEqual(staged(lang).send("commit")["receipt"]["replayed"], is_replay)
                    self.assertEqual(self.rows(TOTAL), [(214,)])
                reader = Transaction(self, read_only=True)
                refusal = reader.attempt("run", {"query": WRITES[lang]})
                self.assertEqual(refusal["code"], "read_only")

    def test_other_statements_of_these_languages_are_refused(self):
        for text in ("SELECT 1", "CREATE TABLE t (a INT)", "mutation { beginTransaction { id } }"):
            self.assertEqual(Transaction(self).attempt("run", {"query": text})["code"],
                             "unsupported")

    def test_half_of_a_graphql_mutation_never_commits(self):
        tx = Transaction(self)
        tx.run(NOTE)
        text = ('mutation { createNote(input: {text: "n"}) { _id } '
                'createAccount(input: {id: 0, balance: 0}) { _id } }')
        self.assertEqual(tx.attempt("run", {"query": text})["code"], "key_conflict")
        self.assertEqual((tx.code("commit"), self.rows(NOTES)), ("key_conflict", [(0,)]))


class Lifetime(TransactionCase):
    def start_endless(self, tx):
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        connection.request("POST", f"{tx.path}/run", json.dumps(cypher(ENDLESS)))
        self.wait_until(lambda: "UNWIND" in self.braid("activity list --json"))
        return connection

    def test_branches_past_states_and_read_only(self):
        self.launch()
        tx = Transaction(self)
        tx.run("CALL braid.branch.create('draft')")
        self.assertEqual(tx.code("run", TOTAL), "unsupported")
        self.post("transactions", {"branch": "draft"}, status=404)
        tx.send("commit")
        tx = Transaction(self, branch="draft")
        tx.run(SET, id=0, balance=0)
        tx.send("commit")
        for fields, total in (({"read_only": True}, 400), ({"snapshot": "draft"}, 300),
                              ({"snapshot": "draft~1"}, 400)):
            tx = Transaction(self, **fields)
            error = tx.attempt("run", cypher(NOTE))
            self.assertEqual((error["code"], error["details"]["reason"]),
                             ("read_only", "AccessMode"))
            self.assertEqual(tx.run(TOTAL), [(total,)])

    def test_a_repeated_commit_never_reports_a_failure(self):
        self.launch()
        tx, unfinished = Transaction(self), Transaction(self)
        for each in (tx, unfinished):
            each.run(NOTE)
        self.post(f"{tx.path}/commit", headers={"Braid-If-Version": "7"}, status=400)
        first = tx.send("commit")
        self.assertEqual([tx.code("rollback"), tx.code("run", NOTE)], ["bad_request"] * 2)
        self.assertEqual(tx.send("commit"), first)
        self.server.stop()
        self.serve()
        self.assertEqual(tx.code("commit"), "outcome_unknown")
        again = Transaction(self, headers={"Idempotency-Key": tx.begun["key"]})
        self.assertTrue(again.begun["is_replay"])
        again.run(NOTE)
        self.assertEqual(again.send("commit")["commit"], first["commit"])
        self.assertEqual(self.rows(NOTES), [(1,)])

    def test_batches_need_their_own_request_and_report_a_partial_effect(self):
        self.launch()
        text = ("UNWIND [1, 0] AS i CALL (i) { CREATE (:Note {text: toString(1 / i)}) } "
                "IN TRANSACTIONS OF 1 ROW")
        self.assertEqual(Transaction(self).code("run", text), "unsupported")
        error = self.request("POST", "mutate", cypher(text)).json()
        self.assertEqual((error["disposition"]["effects"], self.rows(NOTES)), ("partial", [(1,)]))

    def test_a_disconnect_during_a_statement_rolls_back(self):
        self.launch()
        tx = Transaction(self)
        tx.run(NOTE)
        self.start_endless(tx).close()
        self.wait_for_none_open()
        self.assertEqual((tx.code("commit"), self.rows(NOTES)), ("cancelled", [(0,)]))

    def test_a_rollback_stops_a_statement(self):
        self.launch()
        tx = Transaction(self)
        running = self.start_endless(tx)
        self.assertEqual(tx.code("run", TOTAL), "busy")
        tx.send("rollback")
        self.assertEqual(json.load(running.getresponse())["code"], "cancelled")

    def test_an_idle_transaction_expires(self):
        self.launch("--transaction-idle-timeout", "1")
        tx = Transaction(self)
        self.wait_for_none_open()
        error = tx.attempt("commit")
        self.assertEqual((error["code"], error["details"]["resource"]),
                         ("deadline_exceeded", "transaction_idle_ms"))

    def test_the_age_limit_stops_a_statement(self):
        self.launch("--transaction-timeout", "1")
        error = Transaction(self).attempt("run", cypher(ENDLESS))
        self.assertEqual((error["code"], error["details"]["resource"]),
                         ("deadline_exceeded", "transaction_age_ms"))

    def test_staged_writes_count_against_the_size_limit_and_the_pool(self):
        self.launch("--max-transaction-size", "1M")
        tx = Transaction(self)
        large = cypher("CREATE (:Note {text: $text})", params={"text": "x" * 400_000})
        tx.send("run", large)
        self.assertGreater(self.metric("query_memory_bytes"), 300_000)
        tx.attempt("run", large)
        self.assertEqual(tx.attempt("run", large)["details"]["resource"], "transaction_bytes")
        self.assertEqual((tx.code("commit"), self.rows(NOTES)), ("resource_limit", [(0,)]))
        self.wait_until(lambda: self.metric("query_memory_bytes") == 0)

    def test_reads_beyond_the_size_limit_still_conflict(self):
        self.launch("--max-transaction-size", "1M")
        tx = Transaction(self)
        for number in range(4):
            tx.run(BALANCE + ", size($pad)", id=number, pad="x" * 400_000)
        tx.run(NOTE)
        self.change(SET, id=0, balance=1)
        self.assertEqual(tx.code("commit"), "read_set_changed")

    def test_a_transaction_ends_with_its_graph(self):
        self.launch()
        new = {"graph_id": "new", "schema": SCHEMA}
        self.post("/graphs", new)
        path = f"/graphs/new/transactions/{self.post('/graphs/new/transactions')['id']}"
        self.post(f"{path}/run", cypher(NOTE))
        self.call("DELETE", "/graphs/new")
        self.wait_for_none_open()
        self.post("/graphs", new)
        self.assertEqual(self.post(f"{path}/commit", status=503)["code"], "unavailable")

    def test_an_erasure_ends_open_transactions(self):
        self.launch()
        reading, writing = Transaction(self), Transaction(self)
        writing.run("MATCH (a:Account {id: 0}) CREATE (:Note {text: a.owner})")
        self.braid("erase --node Account 0 --yes")
        self.assertEqual([reading.code("run", TOTAL), writing.code("run", TOTAL),
                          writing.code("commit")], ["history_reclaimed"] * 3)


def allow(actor, *actions):
    return {"id": actor, "allow": {"actors": {"actor": actor}, "actions": actions}}


POLICY = {"version": 1, "groups": {"staff": []},
          "rules": [allow("admin", "*"), allow("ada", "read", "change"), allow("reader", "read"),
                    allow("writer", "change")],
          "row_rules_exempt": [{"actor": each} for each in ("admin", "reader", "writer")],
          "row_rules": [{"actors": {"actor": "ada"}, "type": "Account",
                         "where": "row.owner = $actor"}]}
ACTORS = {"admin": {}, "ada": {}, "reader": {}, "writer": {}}


class Guards(TransactionCase):
    def launch(self, *options):
        super().launch("--identities", self.write_identities(**ACTORS),
                       "--policy", self.write_file("policy.json", POLICY), *options)

    def test_each_statement_needs_its_own_permission(self):
        self.launch()
        for actor, allowed, denied in (("reader", TOTAL, NOTE), ("writer", NOTE, TOTAL)):
            tx = Transaction(self, actor)
            self.assertEqual([tx.code("run", text) for text in (denied, allowed, denied)],
                             ["denied", None, "denied"])
            put = {"operation": {"op": "kv.put", "key": "k", "value": "v"}}
            self.assertEqual(tx.attempt("stage", put)["code"], "denied")
            tx.send("commit")
        self.assertEqual(Transaction(self, "admin").run(NOTES), [(1,)])

    def test_row_rules_apply_before_and_after_a_write(self):
        self.launch()
        tx = Transaction(self, "ada")
        self.assertEqual(tx.run(TOTAL), [(200,)])
        tx.run("MATCH (a:Account) SET a.balance = 1")
        self.assertEqual(tx.run(TOTAL), [(2,)])
        tx.send("commit")
        self.assertEqual(Transaction(self, "admin").run(TOTAL), [(202,)])
        tx = Transaction(self, "ada")
        self.assertEqual(tx.run(BALANCE, id=1), [])
        tx.run(NOTE)
        self.change("MATCH (a:Account {id: 1}) SET a.owner = 'ada'", "token-admin")
        self.assertEqual(tx.code("commit"), "read_set_changed")

    def test_changes_need_read_and_omit_hidden_rows(self):
        self.schema += "edge Pays: Account -> Account"
        self.launch()
        self.change("MATCH (a:Account {id: 0}), (b:Account {id: 1}) CREATE (a)-[:Pays]->(b) "
                    "SET a.balance = 1, b.balance = 1", "token-admin")
        self.assertEqual(Transaction(self, "writer").code("changes"), "denied")
        for lang, text in WRITES.items():
            # A SPARQL update returns no rows, and needs only `change`.
            for actor in ("reader",) if lang == "sparql" else ("reader", "writer"):
                self.assertEqual(Transaction(self, actor).attempt("run", {"query": text})["code"],
                                 "denied")
            tx = Transaction(self, "ada")
            tx.send("run", {"query": text})
            self.assertEqual(balances(tx.send("changes")), [("update", 1, 7)])
        tx.run("MATCH (a:Account {id: 0}) DETACH DELETE a")
        page = tx.send("changes")
        self.assertEqual((balances(page), len(page["totals"])), ([("delete", 1, None)], 1))
        tx.send("commit")
        self.assertEqual(Transaction(self, "admin").run(TOTAL), [(201,)])

    def test_a_transaction_is_unknown_to_other_actors(self):
        self.launch()
        tx = Transaction(self, "ada")
        tx.run(NOTE)
        for _ in ("open", "committed"):
            tx.token = "token-admin"
            self.assertEqual([tx.code("run", NOTES), tx.code("rollback"), tx.code("commit")],
                             ["not_found", "not_found", "outcome_unknown"])
            tx.token = "token-ada"
            self.assertEqual(tx.send("commit")["actor_id"], "ada")

    def test_a_change_of_the_policy_or_the_identity_ends_it(self):
        self.launch()
        wider = POLICY | {"rules": [*POLICY["rules"], allow("other", "read")]}
        for edit in (lambda: self.write_file("policy.json", wider),
                     lambda: self.write_identities(**ACTORS | {"ada": {"groups": ["staff"]}})):
            tx = Transaction(self, "ada")
            tx.run(NOTE)
            edit()
            self.assertEqual(self.wait_until(lambda tx=tx: tx.code("run", NOTES)), "unavailable")
            self.assertEqual(tx.code("commit"), "unavailable")

    def test_open_transactions_are_limited_for_each_actor_and_in_all(self):
        self.launch("--max-per-actor", "2", "--max-streams", "3")
        first, _ = Transaction(self, "ada"), Transaction(self, "ada")
        self.post("transactions", token="token-ada", status=429)
        Transaction(self, "reader")
        self.post("transactions", token="token-reader", status=503)
        first.send("rollback")
        self.assertEqual(Transaction(self, "ada").run(NOTES), [(0,)])


if __name__ == "__main__":
    unittest.main()
