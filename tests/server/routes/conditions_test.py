# SPDX-License-Identifier: Apache-2.0
"""A condition that cannot be meant is refused, and one that can is not."""

import itertools
import unittest

from identity_case import IdentityCase
from signing import identities

POLICY = {
    "version": 1,
    "rules": [{"id": actor, "allow": {"actors": {"actor": actor}, "actions": ["*"]}}
              for actor in ("admin", "agent")],
    "row_rules_exempt": [{"actor": "admin"}],
    "row_rules": [{"actors": {"actor": "agent"}, "type": "Doc", "where": "row.open = true"}]}
PEOPLE = """
CREATE (:Person:Active {name: 'Ann', email: 'a@example.org', score: 2, address1: 'x', start_at: 1,
                        created_at: 1, tags: ['a'], color: 'red'})
         -[:Knows {since: 2020, valid_at: 1}]->
       (:Person:Active {name: 'Bob', email: 'b@example.org'}),
       (:Person {name: 'Cy'}), (:Invoice {amount: 10, date: 1})"""
ORDERS = """id,day,email,zip,score
1,2026-01-31,a@example.org,10115,4.5
2,2026-02-01,b@example.org,20095,
"""


class Case(IdentityCase):
    def serve_rows(self, rows=None, policy=None):
        self.configure(**identities(admin={}, agent={}))
        self.serve_identities(policy=policy or {"version": 1, "rules": POLICY["rules"]})
        self.numbers = itertools.count()
        if rows:
            self.ask("mutate", query=rows)

    def attempt(self, path, /, actor="admin", **fields):
        return self.server.request(*self.command(path, **fields).with_token(actor))

    def ask(self, path, /, **fields):
        response = self.attempt(path, **fields)
        self.assertEqual(response.status, 200, (fields, response.body))
        return response.json()

    def values(self, query, **fields):
        return [value for row in self.ask("query", query=query, **fields)["rows"]
                for value in row.values()]

    def changed(self, query, params=None):
        """Runs the statement on a new branch, and returns the branch."""
        branch = f"b{next(self.numbers)}"
        self.ask("branch/create", name=branch)
        self.ask("mutate", query=query, params=params or {}, branch=branch)
        return branch

    def refused(self, words, query, params=None, **fields):
        with self.subTest(query):
            branch = f"b{next(self.numbers)}"
            self.ask("branch/create", name=branch)
            before = self.values("MATCH (n) RETURN properties(n) ORDER BY elementId(n)")
            response = self.attempt("mutate", query=query, params=params or {}, branch=branch,
                                    **fields)
            self.assertRegex(response.body.decode(), words)
            self.assertNotEqual(response.status, 200)
            self.assertEqual(self.values("MATCH (n) RETURN properties(n) ORDER BY elementId(n)",
                                         branch=branch), before)


class Schemaless(Case):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schemaless")


class Names(Schemaless):
    def test_a_misspelt_condition_of_a_delete_is_refused(self):
        self.serve_rows(PEOPLE)
        for test in [
                "p.emial IS NULL", "p.Email IS NULL", "p.emails IS NULL", "p.createdAt IS NULL",
                "p['emial'] IS NULL", "properties(p).emial IS NULL", "NOT exists(p.emial)",
                "NOT 'emial' IN keys(p)", "coalesce(p.emial, '') = ''", "NOT p:Activ", "p:!Activ",
                "apoc.map.get(p, 'emial', 0) = 0", "p.emial IS NULL OR p.email = ''",
                "CASE WHEN p.scroe > 1 THEN false ELSE true END", "NOT 'Activ' IN labels(p)",
                "NOT apoc.coll.contains(labels(p), 'Activ')", "NOT (p)-[:Knwos]-()",
                "none(l IN labels(p) WHERE l = 'Activ')", "NOT (p)-[:KNOWS|Likes]-()",
                "NOT EXISTS { (p)--(:Persn) }", "COUNT { (p)-[:Knwos]-() } = 0",
                "NOT EXISTS { (p)-[k]-() WHERE k.snice > 0 }", "apoc.node.degree(p, 'Knwos') = 0",
                "apoc.coll.intersection(labels(p), ['Activ']) = []",
                "none(l IN ['Activ', 'Admin'] WHERE l IN labels(p))",
                "size([(p)-[:Knwos*1..2]-(q) | q]) < 1", "NOT (p)--({nmae: 'Ann'})"]:
            self.refused("misspelling", f"MATCH (p:Person) WHERE {test} DETACH DELETE p")

    def test_a_misspelt_name_in_a_parameter_or_a_dynamic_label_is_refused(self):
        self.serve_rows(PEOPLE)
        wrong = {"key": "emial", "label": "Activ", "type": "Knwos"}
        for test in ["p[$key] IS NULL", "NOT p:$($label)", "NOT p:$('Activ')",
                     "NOT $label IN labels(p)", "NOT (p)-[:$($type)]-()",
                     "any(k IN ['name', 'emial'] WHERE p[k] IS NULL)",
                     "apoc.any.properties(p).emial IS NULL"]:
            self.refused("misspelling", f"MATCH (p:Person) WHERE {test} DETACH DELETE p", wrong)
        for text in ["MATCH (p:$($label)) DELETE p", "MATCH (p) WHERE p:$($label) DELETE p",
                     "MATCH (p) WHERE NOT p:$($label) SET p:$($label)",
                     "MATCH (p) WHERE p[$key] IS NULL SET p[$key] = 1"]:
            with self.subTest(text):
                self.changed(text, wrong)

    def test_a_misspelt_name_in_the_filter_of_a_path_is_refused(self):
        self.serve_rows(PEOPLE)
        text = ("MATCH (a:Person {name: 'Ann'}) CALL apoc.path.subgraphNodes(a, {%s}) YIELD node "
                "WITH collect(node) AS kept MATCH (n) WHERE NOT n IN kept DETACH DELETE n")
        for option in "relationshipFilter: 'Knwos>'", "labelFilter: '+Activ', maxLevel: 1 + 1":
            self.refused("misspelling", text % option)
        branch = self.changed(text % "relationshipFilter: 'Knows>|Known>'")
        self.assertEqual(self.values("MATCH (n) RETURN n.name ORDER BY n.name", branch=branch),
                         ["Ann", "Bob"])

    def test_a_misspelt_name_is_refused_wherever_it_reaches_a_write(self):
        self.serve_rows(PEOPLE)
        for text in [
                "MATCH (p:Person) WHERE p.emial IS NULL SET p.email = 'none'",
                "MATCH (p:Person) WHERE NOT p:Activ REMOVE p.email",
                "MATCH (p:Person) SET p.email = toLower(p.emial)",
                "MATCH (p:Person) CREATE (:Copy {address: p.emial}) DETACH DELETE p",
                "MATCH (p:Person) WITH p, p.emial AS e WHERE e IS NULL DETACH DELETE p",
                "MATCH (p) WITH collect(p) AS all UNWIND all AS q WITH q WHERE q.emial IS NULL "
                "DETACH DELETE q",
                "MATCH (p:Person) OPTIONAL MATCH (p)-[k:Knwos]-() WITH p, k WHERE k IS NULL "
                "DETACH DELETE p",
                "MATCH (p:Person) OPTIONAL MATCH (p)-[k:Knwos]-() WITH p, count(k) AS n "
                "WHERE n = 0 DETACH DELETE p",
                "MATCH (a:Activ) WITH collect(a) AS kept MATCH (p) WHERE NOT p IN kept "
                "DETACH DELETE p",
                "MATCH (p:Person) WITH p ORDER BY p.scroe DESC SKIP 1 DETACH DELETE p",
                "MATCH ()-[k]->() WHERE type(k) <> 'Knwos' DELETE k",
                "MERGE (:Invoice); MATCH (p:Person) WHERE p.emial IS NULL DETACH DELETE p",
                "MATCH (p:Person) WHERE p.emial IS NULL CALL (p) { DETACH DELETE p } "
                "IN TRANSACTIONS",
                "CALL apoc.periodic.iterate('MATCH (p:Person) RETURN p', "
                "'WITH p WHERE p.emial IS NULL DETACH DELETE p', {})",
                "CALL apoc.cypher.doIt('MATCH (p:Person) WHERE p.emial IS NULL DETACH DELETE p', "
                "{}) YIELD value RETURN value"]:
            self.refused("misspelling", text)

    def test_a_transaction_judges_by_its_own_rows_too(self):
        self.serve_rows("CREATE (:Note)")
        begun = self.post("transactions", {}, token="token-admin")
        answers = [self.request("POST", f"transactions/{begun['id']}/run",
                                {"query": text, "lang": "cypher"}, token="token-admin")
                   for text in (PEOPLE, "MATCH (p:Person) WHERE p.emial IS NULL DETACH DELETE p")]
        self.assertEqual(answers[0].status, 200)
        self.assertIn(b"misspelling", answers[1].body)

    def test_names_that_are_meant_are_accepted(self):
        self.serve_rows(PEOPLE)
        for test in ["p.address2 IS NULL", "p.started_at IS NULL", "p.updated_at IS NULL",
                     "p.data IS NULL", "NOT p:Inactive", "NOT p:__Person__",
                     "coalesce(p.colour, p.color) IS NULL OR true",
                     "coalesce(p.emails, [p.email]) IS NOT NULL",
                     "CASE WHEN p.emails IS NULL THEN [p.email] ELSE p.emails END IS NOT NULL",
                     "p.scored IS NULL",
                     "NOT (p)-[:Knows|Known]->(p)",
                     "NOT (p)-[:Knows]->(p) AND NOT (p)-[:Known]->(p)",
                     "NOT EXISTS { (p)-[k]-() WHERE k.invalid_at IS NOT NULL }"]:
            with self.subTest(test):
                branch = self.changed(f"MATCH (p:Person) WHERE {test} DETACH DELETE p")
                self.assertEqual(self.values("MATCH (p:Person) RETURN p", branch=branch), [])

    def test_a_backfill_may_test_the_name_that_it_writes(self):
        self.serve_rows(PEOPLE)
        for change in ["SET p.emails = []", "SET p += {emails: []}", "SET p += $given",
                       "SET p[$name] = []", "SET p += apoc.convert.fromJsonMap($json)",
                       "CALL apoc.cypher.doIt('SET p.emails = []', {p: p}) YIELD value RETURN 1"]:
            with self.subTest(change):
                branch = self.changed(f"MATCH (p:Person) WHERE p.emails IS NULL {change}",
                                      {"given": {"emails": []}, "name": "emails",
                                       "json": '{"emails": []}'})
                self.assertEqual(self.values("MATCH (p) RETURN count(p.emails)", branch=branch),
                                 [3])

    def test_a_statement_that_only_changes_less_is_accepted(self):
        self.serve_rows(PEOPLE)
        for text in ["MATCH ()-[k:Known]->() DELETE k", "MATCH (p) WHERE p.tag = 'a' DELETE p",
                     "MATCH (p) WHERE p.colour IS NOT NULL SET p.color = p.colour",
                     "MATCH (p) WHERE 'colour' IN keys(p) SET p.color = p.colour",
                     "MATCH (p) SET p.color = coalesce(p.color, p.colour)",
                     "MATCH (p) WHERE NOT p.tag = 'a' DELETE p",
                     "MATCH (p:Person) OPTIONAL MATCH (p)-[k:Known]->() DELETE k",
                     "MATCH (p:Persons) WITH collect(p) AS all FOREACH (p IN all | DELETE p)",
                     "CALL apoc.periodic.iterate('MATCH (p:Persons) RETURN p', 'DELETE p', {})",
                     "MATCH (p:Person) SET p.name = p.name RETURN p.emial IS NULL"]:
            with self.subTest(text):
                self.assertEqual(self.values(
                    "MATCH (p:Person) RETURN count(*), count(p.color), COUNT { ()-->() }",
                    branch=self.changed(text)), [3, 1, 1])

    def test_the_statement_in_the_hint_makes_the_name_acceptable(self):
        self.serve_rows(PEOPLE)
        for test in ["p.emails IS NULL", "NOT p:Activ", "NOT (p)-[:Known]-()",
                     "NOT EXISTS { (p)-[k:Knows]-() WHERE k.sinc > 0 }"]:
            text = f"MATCH (p:Person) WHERE {test} DETACH DELETE p"
            hint = self.attempt("mutate", query=text).json()["details"]["remedy"]
            self.ask("mutate", query=hint.partition(": ")[2])
            self.assertEqual(
                self.values("MATCH (p:Person) RETURN count(*)", branch=self.changed(text)), [0])

    def test_a_refusal_tells_nothing_of_hidden_rows(self):
        self.serve_rows(
            "CREATE (:Doc {open: true, title: 'a'}), (:Doc:Secret {code: 1, titel: 'b'})", POLICY)
        for test in ["d.cdoe IS NULL", "NOT d:Secrte"]:
            self.ask("mutate", actor="agent", query=f"MATCH (d:Doc) WHERE {test} SET d.seen = 1")
        for name in ["titel", "tilte"]:
            self.refused("misspelling of `title`", f"MATCH (d:Doc) WHERE d.{name} IS NULL DELETE d",
                         actor="agent")

    def test_a_row_rule_may_test_a_name_that_differs_on_purpose(self):
        self.serve_rows("CREATE (:Doc {valid_at: 1})", POLICY | {"row_rules": [
            {"actors": {"actor": "agent"}, "type": "Doc", "where": "row.invalid_at IS NULL"}]})
        self.assertEqual(self.values("MATCH (d:Doc) RETURN d.valid_at", actor="agent"), [1])


class Comparisons:
    options = ""

    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid(f"init {self.options} --infer", self.write_file("orders.csv", ORDERS))
        self.serve_rows()

    def kept(self, test, params=None):
        branch = self.changed(f"MATCH (o:Order) WHERE {test} DELETE o", params)
        return self.values("MATCH (o:Order) RETURN o.id ORDER BY o.id", branch=branch)

    # Each is true unless the property equals the value.
    UNEQUAL = ["NOT apoc.coll.contains([{1}], {0})", "NOT apoc.coll.contains([{0}], {1})",
               "coll.indexOf([null, {1}], {0}) <> 1", "apoc.coll.indexOf([{0}], {1}) < 0",
               "apoc.coll.occurrences([{1}, {1}], {0}) < 2", "nullIf({0}, {1}) IS NOT NULL",
               "nullIf({1}, {0}) IS NOT NULL", "apoc.coll.subtract([{0}], [{1}]) <> []",
               "apoc.coll.removeAll([{1}], [{0}]) <> []", "NOT apoc.coll.containsAll([{1}], [{0}])",
               "apoc.coll.intersection([{0}], [{1}]) = []",
               "apoc.coll.disjunction([{0}], [{1}]) <> []",
               "NOT apoc.coll.isEqualCollection([{0}], [{1}])",
               "CASE {0} WHEN {1} THEN false ELSE true END", "[{0}] <> [{1}]"]

    def test_a_function_refuses_what_an_equality_refuses(self):
        for test, value in itertools.product([*self.UNEQUAL, "{{a: {0}}} <> {{a: {1}}}"],
                                             ["'1'", "$id"]):
            text = f"MATCH (o:Order) WHERE {test.format('o.id', value)} DELETE o"
            self.refused("never matches", text, {"id": "1"})

    def test_a_function_converts_what_an_equality_converts(self):
        for test, value in itertools.product(self.UNEQUAL, ["'2026-01-31'", "$day"]):
            with self.subTest(test, value=value):
                self.assertEqual(self.kept(test.format("o.day", value), {"day": "2026-01-31"}), [1])

    def test_a_function_returns_its_values_unconverted(self):
        self.assertEqual(self.values(
            "MATCH (o:Order {id: 1}) RETURN nullIf('2026-03-01', o.day) IS :: STRING, "
            "apoc.coll.subtract(['2026-01-31', '2026-03-01'], [o.day])[0] IS :: STRING NOT NULL"),
            [True, True])

    def test_a_sparql_update_is_refused_for_the_absence_of_a_misspelt_name(self):
        text = "DELETE {{ ?o braid:score ?s }} WHERE {{ ?o braid:score ?s . {} }}"
        for test in ["FILTER NOT EXISTS { ?o braid:emial ?x }", "MINUS { ?o a braid:Ordre }",
                     "OPTIONAL { ?o braid:emial ?x } FILTER(!BOUND(?x))"]:
            self.refused("misspelling", text.format(test))
        for test, kept in [("FILTER NOT EXISTS { ?o braid:email ?x }", 1),
                           ("FILTER EXISTS { ?o braid:emails ?x }", 1),
                           ("FILTER NOT EXISTS { ?o braid:paid ?x }", 0)]:
            branch = self.changed(text.format(test))
            self.assertEqual(self.values("MATCH (o) RETURN count(o.score)", branch=branch), [kept])

    def test_one_possible_match_is_enough(self):
        given = {"who": "b@example.org", "two": 2, "none": "none"}
        for test in ["o.id = $who OR o.email = $who", "o.id = $two OR o.email = $two",
                     "o.day = $who OR o.email = $who", "o.id = $who OR o.email STARTS WITH $who",
                     "o.id = 'b@example.org' OR o.email = 'b@example.org'",
                     "o.id = 2 OR o.id = '2'",
                     "NOT (o.id <> $who AND o.email <> $who)", "$who IN [o.id, o.email]",
                     "CASE WHEN o.id = $who THEN true WHEN o.email = $who THEN true END",
                     "any(x IN [$who] WHERE o.id = x OR o.email = x)",
                     "o.id = 2 OR (o.zip IS :: STRING AND o.zip STARTS WITH '0')",
                     "CASE WHEN $who IS :: INTEGER THEN o.id = $who ELSE o.id = 2 END",
                     "coalesce(o.score, 'none') = 'none'", "coalesce(o.score, $none) = $none",
                     "coalesce(o.score, 'none') = $none"]:
            with self.subTest(test):
                self.assertEqual(self.kept(test, given), [1])
        self.assertEqual(self.kept("o.id = 1 AND coalesce(o.score, 'none') = $none", given), [1, 2])

    def test_an_unrelated_branch_or_guard_excuses_nothing(self):
        for test in ["NOT (o.id = '1' OR o.email = 'x')", "NOT (o.id = '1' OR o.id = 2)",
                     "o.id <> $id OR o.email = $id", "o.id <> $id AND o.zip <> $id",
                     "o.id = $id OR o.zip = $id", "$id IS NULL OR o.id = $id",
                     "o.id IS :: INTEGER AND o.id <> $id", "o.id IS :: STRING OR o.id <> $id"]:
            self.refused("never matches", f"MATCH (o:Order) WHERE {test} DELETE o", {"id": "1"})


class TypedComparisons(Comparisons, Case):
    pass


class SchemalessComparisons(Comparisons, Case):
    options = "--schemaless"

    def test_a_default_does_not_make_other_texts_comparable(self):
        for test in ["coalesce(o.score, 'none') <> '4.5'",
                     "NOT coalesce(o.score, 'none') IN ['none', '4.5']"]:
            self.refused("never matches", f"MATCH (o:Order) WHERE {test} DELETE o")

    def test_any_branch_is_enough_to_select_rows(self):
        self.assertEqual(self.kept("o.id = 'A-7' OR o.email = 'b@example.org'"), [1])


class Checks(Schemaless):
    UNMEANT = ["MATCH (i:Invoce) WHERE i.amount > 100 RETURN i",
               "MATCH (i:Invoice) WHERE i.amuont > 100 OR i.amount < 0 RETURN i",
               "MATCH (i:Invoice) WITH sum(i.amuont) AS total WHERE total > 100 RETURN total",
               "MATCH (i:Invoice) WHERE i.amount > '100' OR i.date = 7 RETURN i",
               "CALL history.diff('HEAD~', 'HEAD', {types: ['Invoce']}) YIELD id RETURN id",
               "CALL history.diff('HEAD~') YIELD type WHERE type = 'Invoce' RETURN type"]

    def protect(self, branch, query, is_check=False):
        self.ask("branch/create", name=branch)
        rule = ({"check": [f"small={query}"], "merge_if": ["additions"]} if is_check
                else {"merge_if": [f"small={query}"]})
        return self.attempt("branch/protect", name=branch, **rule)

    def is_merged(self, branch, amount):
        draft = self.changed(f"CREATE (:Invoice {{amount: {amount}}})")
        self.ask("request/open", source=draft, into=branch, title="An invoice")
        self.wait_until(lambda: "queued" not in str(self.ask("request/list")))
        return amount in self.values("MATCH (i:Invoice) RETURN i.amount", branch=branch)

    def test_protect_refuses_a_query_that_cannot_be_meant(self):
        self.serve_rows(PEOPLE)
        for i, (query, is_check) in enumerate(itertools.product(self.UNMEANT, [False, True])):
            with self.subTest(query):
                self.assertRegex(self.protect(f"p{i}", query, is_check).body.decode(),
                                 "misspelling|never matches")

    def test_the_queue_holds_a_request_that_brings_the_right_name(self):
        self.serve_rows("CREATE (:Note)")
        computed = "MATCH (i:Invoice) WHERE toString(i.amount) > 100 RETURN i"
        for i, (query, is_check) in enumerate(
                itertools.product([*self.UNMEANT, computed], [False, True])):
            with self.subTest(query, is_check=is_check):
                self.assertEqual(self.protect(f"p{i}", query, is_check).status, 200)
                self.assertFalse(self.is_merged(f"p{i}", 5000))

    def test_protect_refuses_a_kind_that_no_change_has(self):
        self.serve_rows(PEOPLE)
        for i, test in enumerate(["kind = 'delete'", "kind = 'removed'",
                                  "kind IN ['deleted', 'update']"]):
            with self.subTest(test):
                query = f"CALL history.diff('HEAD~') YIELD kind WHERE {test} RETURN kind"
                self.assertIn(b"never matches", self.protect(f"p{i}", query).body)

    def test_a_condition_on_a_diff_accepts_changes_of_any_type(self):
        self.serve_rows("CREATE (:Note {label: 'a', type: 'b'})")
        for i, test in enumerate(["after = true", "after = date('2026-01-31')",
                                  "property = '@type'", "kind IN ['deleted', 'dropped']"]):
            with self.subTest(test):
                query = ("CALL history.diff('HEAD~') YIELD kind, property, after "
                         f"WHERE {test} RETURN after")
                self.assertEqual(self.protect(f"p{i}", query).status, 200)
                self.assertTrue(self.is_merged(f"p{i}", 50))

    def test_the_queue_merges_under_a_query_that_can_be_meant(self):
        self.serve_rows(PEOPLE)
        for i, query in enumerate(["MATCH (i:Invoice) WHERE i.amount > 100 RETURN i.amuont",
                                   "MATCH (n:Forbidden) RETURN n",
                                   "MATCH ()-[k]->() WHERE k.invalid_at IS NOT NULL RETURN k"]):
            with self.subTest(query):
                self.assertEqual(self.protect(f"p{i}", query).status, 200)
                self.assertTrue(self.is_merged(f"p{i}", 50))


if __name__ == "__main__":
    unittest.main()
