# SPDX-License-Identifier: Apache-2.0
"""Multi-graph transactions through `braid serve`."""

import concurrent.futures
import random
import unittest

from bank_case import AFTER, BALANCE, GRAPHS, B, BankCase, add, transaction, transfer
from server_case import attempts


def body(**texts):
    return {"statements": [{"graph": graph, "query": text, "lang": "cypher"}
                           for graph, text in texts.items()]}


class Served(BankCase):
    def test_concurrent_transfers_keep_the_total(self):
        self.serve(graphs=GRAPHS)

        def send(path, request):
            """Returns None for an overdraft."""
            for _ in attempts():
                answer = self.request("POST", path, request)
                if answer.status in (200, 422):
                    return answer.json() if answer.status == 200 else None
                self.assertIn(answer.status, [429, 409] if "query" in request else [429], answer)

        def client(seed):
            chance, moved = random.Random(seed), dict.fromkeys("abc", 0)
            for _ in range(20):
                (source, target), amount = chance.sample("abc", 2), chance.randrange(1, 70)
                if seed < 2:  # an ordinary write to the same row; an overwritten one is missed
                    send(f"/graphs/{'ab'[seed]}/mutate", {
                        "lang": "cypher", "query": "MATCH (a:Account) SET a.owner = a.owner + '!'"})
                elif seed == 2:
                    read = send("multi-graph", body(a=BALANCE, b=BALANCE, c=BALANCE))
                    self.assertEqual(sum(one["rows"][0]["n"] for one in read["results"]), 300)
                elif send(f"/graphs/{target}/multi-graph",
                          body(**{target: add(amount), source: add(-amount)})):
                    moved[source] -= amount
                    moved[target] += amount
            return moved

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            moves = list(pool.map(client, range(8)))
        self.assertTrue(any(moved["a"] for moved in moves))
        self.assert_ended([100 + sum(moved[name] for moved in moves) for name in "abc"])
        for graph in GRAPHS[:2]:
            self.assertEqual(self.column(graph, "MATCH (a) RETURN a.owner AS n"),
                             ["ann" + "!" * 20])

    def test_command_takes_urls(self):
        self.serve(graphs=GRAPHS)
        urls = [f"{self.server.url}/graphs/{name}" for name in "abc"]
        self.fails("locked", *transfer())
        self.fails("bad_request", *transfer([*urls[:2], B]))
        self.fails("stale_version", *transfer(urls), "--if-version", "c", "2")
        first = self.ask(*transfer(urls), "--if-version", "c", "1", "--fence", "1:1")
        self.assertEqual(self.ask(*transfer(urls)), first | {"replayed": True})
        self.assertEqual(self.ask("transaction", "recover", urls[1])["rows"], [])
        self.assert_ended(AFTER)

    def test_each_graph_applies_its_policy_and_row_rules(self):
        self.change(B, "CREATE (:Account {name: 'hidden', balance: 5, owner: 'bob'})")
        self.ask("init", "open", "--schemaless")
        self.open_bank("foreign")
        rights = {"a": ["read", "change"], "b": ["read", "change"], "open": ["read", "change"]}
        grants = [("ann", name, actions) for name, actions in rights.items()]
        grants += [("ann", "c", ["read"]), ("bob", "open", rights["a"]), ("bob", "b", ["change"])]
        policy = {"version": 1, "rules": [
            {"id": actor + name,
             "allow": {"actors": {"actor": actor}, "actions": actions, "graphs": [name]}}
            for actor, name, actions in grants], "row_rules_exempt": [{"actor": "bob"}],
            "row_rules": [{"actors": {"actor": "ann"}, "type": "Account",
                           "where": "row.owner = $actor"}]}
        self.serve("--identities", self.write_identities(ann={}, bob={}),
                   "--policy", self.write_file("policy.yaml", policy),
                   graphs=[*GRAPHS, "open", "other/foreign=foreign"])
        for status, more in [(403, {"c": add(1)}), (404, {"foreign": add(1)}),
                             (403, {"b": "MATCH (a) SET a.owner = 'eve'"}),
                             (200, {"b": "MATCH (a:Account) SET a.balance = a.balance + 1"})]:
            self.post("multi-graph", body(a=add(-1), **more), status=status, token="token-ann")
        self.assertEqual(self.column(B, "MATCH (a) RETURN a.balance AS n ORDER BY n"), [5, 101])
        self.assertEqual(self.ask("log", B)["rows"][0]["actor"], "ann")
        self.post("/graphs/open/multi-graph", body(b=BALANCE), status=403, token="token-bob")
        update = "INSERT { [] braid:n ?n } USING <urn:braid:db:b> WHERE { ?a braid:balance ?n }"
        for actor, status in [("bob", 403), ("ann", 200), ("ann", 200)]:
            self.post("/graphs/open/sparql", update, status=status, token=f"token-{actor}",
                      headers={"Content-Type": "application/sparql-update", "Idempotency-Key": "k"})
        self.assertEqual(self.column("open", "MATCH (a) RETURN a.n AS n"), [101])
        self.assert_ended([99, 101, 100])

    def test_sparql_move_neither_reveals_nor_loses_hidden_rows(self):
        hidden = "CREATE (h:Account {name: 'h', balance: 5, owner: 'bob'})"
        self.change(B, f"MATCH (x:Account) {hidden}-[:Trusts]->(x)")
        for graph in ("loose", "open"):
            self.ask("init", graph, "--schemaless")
        self.change("loose", hidden + "-[:Trusts {w: 1}]->(:Account {owner: 'ann'})")
        self.ask("init", "flat", "--schema", self.write_file(
            "flat.pg", "node Account { name: String @key  owner: String  scan: Blob? }"))
        self.ask("mutate", "flat", "--lang", "sql", "-e", "INSERT INTO Account (name, owner, scan) "
                 "VALUES ('x', 'ann', NULL), ('h', 'bob', 'hi')")
        policy = {"version": 1,
                  "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
                  "row_rules": [{"actors": "*", "type": "Account", "where": "row.owner = $actor"}]}
        self.serve("--identities", self.write_identities(ann={}),
                   "--policy", self.write_file("policy.yaml", policy),
                   graphs=[*GRAPHS, "loose", "open", "flat"])

        def move(graph, text, status):
            answer = self.request("POST", f"/graphs/{graph}/sparql",
                                  "PREFIX db: <urn:braid:db:> MOVE " + text,
                                  {"Content-Type": "application/sparql-update"}, "token-ann")
            self.assertEqual(answer.status, status, answer)
            return answer.json().get("error")

        # Only b and loose have hidden rows, and no answer tells.
        errors = [move(*request, 403) for graph in ("a", "b", "loose") for request in (
            (graph, "DEFAULT TO db:open"), ("open", f"db:{graph} TO <g>"),
            ("flat", f"DEFAULT TO db:{graph}"))]
        self.assertIn("row rules", errors[0])
        self.assertEqual(errors, errors[:1] * 9)
        for graph in (B, "loose"):
            self.assertEqual(self.column(graph, "MATCH (a)-->() RETURN a.name AS n"), ["h"])
        move("flat", "DEFAULT TO db:open", 200)
        for graph, names in [("flat", ["h"]), ("open", ["x"])]:
            self.assertEqual(self.column(graph, "MATCH (a) RETURN a.name AS n"), names)

    def test_sparql_parameter_may_belong_to_another_statement(self):
        delete = "DELETE WHERE { ?a braid:owner ?owner }"
        clear = "DELETE { ?a braid:owner ?o } WHERE { ?a braid:name ?name; braid:owner ?o }"
        words = (*transaction((GRAPHS[0], delete), (B, clear), lang="sparql"), "--params")
        details = self.fails("bad_request", *words, '{"onwer": "bob", "name": "x"}')
        self.assertEqual((details["parameter"], details["variable"]), ("onwer", "owner"))
        self.ask(*words, '{"owner": "bob", "name": "x"}')
        self.assertEqual([self.column(graph, "MATCH (a) RETURN a.owner AS n")
                          for graph in GRAPHS[:2]], [["ann"], [None]])


if __name__ == "__main__":
    unittest.main()
