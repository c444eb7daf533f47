# SPDX-License-Identifier: Apache-2.0
"""An option that is given as false, zero or an empty list takes effect, or is refused."""

import unittest

from server_case import ServerCase

# Without one of these flags, an operation does what false asks for.
FLAG_NAMES = """
    all all_parents allow_empty base64 baseline before_erasure both changes checkpoint columns
    convert dead_letter delete_branch drain dry_run edges exact expect_absent explain follow full
    given_vectors graphql if_exists json_safe_integers keep_both lossy merge_base no_infer on_branch
    orphaned ours partial profile proof raw rejects request reset run run_anyway schemaless skip
    split stat theirs yes"""
OFF_UNLESS_GIVEN = set(FLAG_NAMES.split())
# The tests below give each kind of these as false.
PAIRED = {"self_approval", "independent", "header", "infer"}
KEPT_BY_SOURCES = {"create_nodes", "foreign_key", "skip_dangling", "no_header", "skip_hyperedges",
                   "truncate_times", "extended_json"}
# An adapter reads these itself, with both values.
OF_THE_REPLY = {"vectors", "typed_values"}
# Each item of these lists adds something, so an empty one adds nothing.
ADDING = {"check", "drop_check", "depends_on", "resolve", "reference", "rename", "skip_column",
          "null", "node", "edge"}
ANY_VALUE = {"string": "x", "integer": 1, "number": 1, "array": ["x"]}


class GivenOptions(ServerCase):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        self.serve()

    def fields(self):
        """The path, the schema of the body, and each field's name and schema, of all operations."""
        prefix = "/graphs/{graph}/"
        for path, methods in self.get("/openapi.json")["paths"].items():
            content = methods.get("post", {}).get("requestBody", {}).get("content", {})
            if path.startswith(prefix + "commands/") and "application/json" in content:
                body = content["application/json"]["schema"]
                for name, field in body.get("properties", {}).items():
                    yield path.removeprefix(prefix), body, name, field

    def write(self, statement):
        self.post("mutate", {"query": statement})

    def protection(self):
        return self.json("branch protections")["rows"][0]

    def test_each_flag_of_each_operation_has_a_meaning_for_false(self):
        flags = {name for _, _, name, field in self.fields() if field.get("type") == "boolean"}
        self.assertEqual(flags - OFF_UNLESS_GIVEN - OF_THE_REPLY, PAIRED | KEPT_BY_SOURCES)

    def test_each_list_that_selects_is_refused_if_it_is_empty(self):
        refused = set()
        for path, body, name, field in self.fields():
            if field.get("items", {}).get("type") != "string" or name in ADDING:
                continue
            others = {each: body["properties"][each] for each in body.get("required", [])}
            given = {each: other.get("enum", [ANY_VALUE.get(other.get("type"), "x")])[0]
                     for each, other in others.items()}
            with self.subTest(path=path, field=name):
                error = self.post(path, given | {name: []}, status=400)
                self.assertIn("the list is empty", str(error))
            refused.add((path, name))
        self.assertLessEqual({("commands/branch/discard", "property"), ("commands/diff", "type"),
                              ("commands/branch/protect", "merge_if")}, refused)

    def test_self_approval_follows_both_flags_through_each_interface(self):
        def by_http(name, value):
            self.post("commands/branch/protect", {"name": "main", name: value})

        def by_cypher(name, value):
            self.write(f"CALL braid.branch.protect('main', {{{name}: {value}}})")

        def by_command(name, value):
            self.braid(f"branch protect main --{name.replace('_', '-')}={str(value).lower()}")

        for send in by_http, by_cypher, by_command:
            for name, value, wanted in (
                    ("self_approval", True, False), ("self_approval", False, True),
                    ("independent", False, False), ("independent", True, True)):
                with self.subTest(by=send.__name__, name=name, value=value):
                    send(name, value)
                    self.assertEqual(self.protection()["independent"], wanted)
        self.post("commands/branch/protect",
                  {"name": "main", "self_approval": False, "independent": False}, status=400)

    def test_zero_approvals_replace_an_earlier_number(self):
        for number in 2, 0:
            self.post("commands/branch/protect", {"name": "main", "approvals": number})
            self.assertEqual(self.protection()["approvals"], number)

    def test_false_switches_off_a_flag_that_a_source_keeps(self):
        self.write_file("towns.csv", "id,name\n1,Porto\n")
        self.braid("load --data towns.csv")
        for name in sorted(KEPT_BY_SOURCES):
            flag = "--" + name.replace("_", "-")
            for switch_off in (
                    lambda name=name: self.post("commands/source/set",
                                                {"name": "towns", name: False}),
                    lambda flag=flag: self.braid(f"source set towns {flag}=false")):
                with self.subTest(name):
                    self.braid(f"source set towns {flag}")
                    self.assertEqual(self.json("source list")["rows"][0]["options"], flag)
                    switch_off()
                    self.assertIsNone(self.json("source list")["rows"][0]["options"])
        self.write_file("towns.csv", "id,name\n1,Porto\n2,Faro\n")
        self.braid("refresh")
        self.assertEqual(self.query("MATCH (n) RETURN n.name ORDER BY n.name"),
                         [("Faro",), ("Porto",)])

    def test_false_for_one_file_wins_over_the_flag_for_all(self):
        text = '{"day": {"$date": "2026-01-31"}}\n'
        self.post("commands/load", {"extended_json": True, "infer": False, "data": [
            {"name": "a.jsonl", "type": "A", "text": text},
            {"name": "b.jsonl", "type": "B", "text": text, "extended_json": False}]})
        self.assertEqual(self.query("MATCH (n) WHERE n.day = date('2026-01-31') RETURN labels(n)"),
                         [(["A"],)])

    def test_a_file_whose_header_is_false_has_only_rows(self):
        self.post("commands/load", {"data": [{"name": "a.csv", "type": "A", "columns": "name",
                                              "text": "name\nAnn\n", "header": False}]})
        self.write_file("b.csv", "name\nAnn\n")
        self.braid("load --data b.csv --type B --columns name --header=false")
        for label in "AB":
            self.assertEqual(self.query(f"MATCH (n:{label}) RETURN n.name ORDER BY n.name"),
                             [("Ann",), ("name",)])


if __name__ == "__main__":
    unittest.main()
