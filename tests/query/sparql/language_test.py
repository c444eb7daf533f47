# SPDX-License-Identifier: Apache-2.0
"""What the W3C suite leaves out: plans, limits, errors, and joins against the definition."""

import collections
import json
import random
import unittest

from sparql_case import SparqlCase


def digits(count):
    """A pattern with 10 ** count solutions."""
    return " ".join(f"VALUES ?d{i} {{ 0 1 2 3 4 5 6 7 8 9 }}" for i in range(count))


def compatible(row, rows):
    return [
        other
        for other in rows
        if all(row.get(name, value) == value for name, value in other.items())
    ]


def random_group(rng, triples, depth):
    """Returns the text, the solutions before the filter, and the filter, evaluated bottom-up."""
    text, rows = "", [{}]
    for _ in range(rng.randint(1, 3)):
        kind = rng.choice(
            ["triple", "triple", "VALUES"]
            + ["", "OPTIONAL", "MINUS", "UNION", "SELECT"] * (depth > 0)
        )
        a, b = rng.sample("abcd", 2)
        if kind == "triple":
            predicate = rng.choice("pq")
            text += f" ?{a} <x:{predicate}> ?{b} ."
            right = [{a: s, b: o} for s, p, o in triples if p == predicate]
        elif kind == "VALUES":
            text += f" VALUES ?{a} {{ <x:1> UNDEF }}"
            right = [{a: "x:1"}, {}]
        else:
            inner, unfiltered, keeps = random_group(rng, triples, depth - 1)
            right = list(filter(keeps, unfiltered))
            text += {
                "UNION": f" {inner} UNION {{ BIND(<x:2> AS ?{a}) }}",
                "SELECT": f" {{ SELECT ?{a} {inner} }}",
            }.get(kind, f" {kind} {inner}")
        if kind == "UNION":
            right.append({a: "x:2"})
        if kind == "SELECT":
            right = [{a: row[a]} if a in row else {} for row in right]
        if kind == "OPTIONAL":
            rows = [
                out
                for row in rows
                for out in [row | r for r in compatible(row, unfiltered) if keeps(row | r)] or [row]
            ]
        elif kind == "MINUS":
            rows = [
                row
                for row in rows
                if not any(row.keys() & r.keys() for r in compatible(row, right))
            ]
        else:
            rows = [row | r for row in rows for r in compatible(row, right)]
    a, b = rng.sample("abcd", 2)
    condition, test = rng.choice(
        [("true", lambda _: True)] * 3
        + [
            (f"!BOUND(?{a})", lambda row: a not in row),
            (f"?{a} != ?{b}", lambda row: a in row and b in row and row[a] != row[b]),
        ]
    )
    return f"{{ FILTER({condition}) {text} }}", rows, test


class Language(SparqlCase):
    def solutions(self, text):
        rows = json.loads(self.body(self.send("query", text)))["results"]["bindings"]
        return [{name: term["value"] for name, term in row.items()} for row in rows]

    def test_plans_agree_with_bottom_up_evaluation(self):
        rng = random.Random(1)
        triples = rng.sample(
            [(f"x:{s}", p, f"x:{o}") for s in "123" for p in "pq" for o in "123"], 9
        )
        self.update(
            "INSERT DATA {" + "".join(f"<{s}> <x:{p}> <{o}> ." for s, p, o in triples) + "}"
        )
        for _ in range(400):
            text, rows, keeps = random_group(rng, triples, 2)
            actual, expected = (
                collections.Counter(frozenset(row.items()) for row in side)
                for side in (self.solutions(f"SELECT * {text}"), filter(keeps, rows))
            )
            self.assertEqual(actual, expected, text)

    def test_rare_pattern_comes_first_and_filter_follows_it(self):
        self.update(f"INSERT {{ [] <x:common> ?d0 . <x:a> <x:rare> 1, 2 }} WHERE {{ {digits(2)} }}")
        plan = self.solutions(
            "EXPLAIN SELECT * { ?s <x:common> ?a ; <x:rare> ?b FILTER(?a > 0 && ?b > 0) }"
        )
        self.assertEqual(
            [row["plan"] for row in plan],
            [
                "Match ?s <x:rare> ?b (estimate 2.0)",
                "Filter on ?b",
                "Match ?s <x:common> ?a (estimate 1.0)",
                "Filter on ?a",
            ],
        )

    def test_expressions(self):
        for text, expected in [
            ("0.1 + 0.2", "0.3"),
            ("1 / 3", "0." + "3" * 18),
            ("-7.5 / 0.25", "-30"),
            ("1 / 0", None),
            ("-1.5 * 2.25", "-3.375"),
            ("9223372036854775807 + 1", str(2**63)),
            ("1e0 / 0", "INF"),
            ("99999999999 * 99999999999", None),
            ("ROUND(-2.5)", "-2"),
            ("3 -1 * 2", "1"),
            ("xsd:integer(-2.9e0)", "-2"),
            ("xsd:int('3000000000')", None),
            ("1e2 + 50", "1.5E2"),
            ("YEAR('1969-12-31T24:00:00'^^xsd:dateTime)", "1970"),
            ("xsd:date('2023-02-29')", None),
            ("xsd:date('2020-01-02T03:04:05-05:00'^^xsd:dateTime)", "2020-01-02-05:00"),
            (r"REPLACE('né 1', '(\\w+) (\\d)', '$2\\$$1')", "1$né"),
            ("REPLACE('a', 'a', '$')", None),
            ("UCASE('straße')", "STRASSE"),
            ("<x:unknown>(1)", None),
        ]:
            self.assertEqual(
                self.solutions(f"SELECT ({text} AS ?v) {{}}")[0].get("v"), expected, text
            )

    def test_limit_stops_early(self):
        self.assertEqual(len(self.solutions(f"SELECT * {{ {digits(20)} }} LIMIT 3")), 3)

    def test_sort_of_several_runs(self):
        text = (
            f"SELECT ?n {{ {digits(4)} VALUES ?e {{ 0 10000 }} "
            "BIND(?e + ?d0 + 10 * ?d1 + 100 * ?d2 + 1000 * ?d3 AS ?n) } "
            "ORDER BY DESC(?n) OFFSET 19000"
        )
        self.assertEqual([int(row["n"]) for row in self.solutions(text)], list(range(999, -1, -1)))

    def test_describe_follows_blank_nodes(self):
        self.update("INSERT DATA { <x:a> <x:p> _:b . _:b <x:p> _:b, <x:c> . <x:c> <x:p> 1 }")
        text = self.body(self.send("query", "DESCRIBE <x:a>", "application/n-triples"))
        self.assertEqual(sorted(line[:2] for line in text.splitlines()), ["<x", "_:", "_:"])

    def test_longest_pipeline_runs(self):
        self.update("INSERT DATA { <x:a> <x:p> <x:a> }")
        for pattern in [
            "?s <x:p> ?s ." * 1024,
            "OPTIONAL { ?s <x:p> ?s }" * 512,
            "?s <x:p>+ ?s ." * 512,
        ]:
            self.assertEqual(self.solutions(f"SELECT * {{ {pattern} }}"), [{"s": "x:a"}])

    def test_requests_past_a_limit_are_refused(self):
        for start, repeated in [
            ("", "{"),
            ("FILTER", "("),
            ("FILTER(", "1+"),
            ("?s ", "("),
            ("?s ?p ", "("),
            ("", "[ a "),
            ("", "?s ?p ?o ."),
            ("", "SELECT * {"),
            ("", "FILTER EXISTS {"),
        ]:
            self.assertEqual(
                self.send("query", "ASK { " + start + repeated * 5000).status, 413, repeated
            )

    def test_time_and_memory_limits_end_a_query(self):
        self.server.stop()
        endless = digits(20)
        self.refused(
            "deadline_exceeded",
            "query --lang sparql --timeout 1 -e",
            f"SELECT (COUNT(*) AS ?n) {{ {endless} }}",
        )
        doubling = "".join(f"BIND(CONCAT(?s{i}, ?s{i}) AS ?s{i + 1})" for i in range(40))
        for text in [
            f"SELECT * {{ {endless} }} ORDER BY ?d0",
            f"SELECT (COUNT(DISTINCT *) AS ?n) {{ {endless} }}",
            f"ASK {{ SELECT * {{ {endless} }} }}",
            f"ASK {{ BIND('x' AS ?s0) {doubling} }}",
        ]:
            self.refused("resource_limit", "query --lang sparql --memory 16MiB -e", text)

    def test_error_has_a_position(self):
        body = self.send("query", "\ufeffSELECT * {\r\n  ?é ex:p ?o }").body.decode()
        self.assertRegex(body, r'"line": ?2, ?"column": ?6')


if __name__ == "__main__":
    unittest.main()
