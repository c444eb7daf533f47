# SPDX-License-Identifier: Apache-2.0
"""braid policy validate, test and explain, with the real Cedar engine."""

import json
import unittest

from graph_case import BRAID, GraphCase

OMNIGRAPH = """version: 1
groups:
  team: [ada, bo]
  leads: [ada]
protected_branches: [main]
rules:
  - id: read
    allow: {actors: {group: team}, actions: [read, export], branch_scope: any}
  - id: draft
    allow: {actors: {group: team}, actions: [change], branch_scope: unprotected}
  - id: publish
    allow:
      actors: {group: leads}
      actions: [branch_merge, commit_publish, commit_drop]
      target_branch_scope: protected
"""
EVERYTHING = "permit(principal, action, resource);\n"


def rule(name, actions, effect="allow", actors="*", **fields):
    return {"id": name, effect: {"actors": actors, "actions": actions.split(), **fields}}


class Policies(GraphCase):
    def save(self, text=None, name="policy.yaml", **fields):
        self.file = name
        (self.folder / name).write_bytes((text or json.dumps({"version": 1, **fields})).encode())

    def start_policy(self, command, *words):
        return self.run_program([BRAID, "policy", command, self.file, *words, "--json"])

    def policy(self, command, *words, status=0):
        done = self.start_policy(command, *words)
        self.assertEqual(done.returncode, status, done)
        return json.loads(done.stdout)

    def invalid(self, expected, *words):
        done = self.start_policy("validate", *words)
        self.assertGreater(done.returncode, 0, done)
        self.assertIn(expected, (done.stdout + done.stderr).decode())

    def warned(self, expected, *words):
        done = self.start_policy("validate", *words)
        self.assertEqual(done.returncode, 0, done)
        self.assertIn(expected, done.stderr.decode())

    def decides(self, table, status=0):
        """Each line is: EXPECT ACTOR ACTION FIELD=VALUE..."""
        cases = []
        for line in table.strip().splitlines():
            expect, actor, action, *more = line.split()
            fields = dict(word.split("=") for word in more)
            fields["groups"] = fields.get("groups", "").split()
            cases.append({"id": line, "expect": expect, "actor": actor, "action": action, **fields})
        (self.folder / "cases.yaml").write_text(json.dumps({"version": 1, "cases": cases}))
        report = self.policy("test", "cases.yaml", status=status)
        self.assertEqual(report["passed"] + len(report["failures"]), len(cases))
        return report["failures"]

    def explain(self, actor, *words):
        return self.policy("explain", "--actor", actor, "--action", "read", *words)

    def test_only_a_rule_that_names_branch_review_grants_it(self):
        table = """
            allow agent branch_merge target_branch=main
            deny agent branch_review target_branch=main
            allow reviewer branch_review branch=draft target_branch=main
            deny reviewer branch_review branch=main target_branch=closed"""
        self.save(rules=[rule("all", "*"), rule("closed", "*", "deny", branches=["closed"]),
                         rule("review", "branch_review", actors={"actor": "reviewer"})])
        self.decides(table)
        self.save(EVERYTHING + """// not Action::"branch_review"
            permit(principal, action, resource)
            when { action == Action::"branch_review" && principal.name == "reviewer" };
            forbid(principal, action, resource) when { context.affected_branch == "closed" };
            """, "policy.cedar")
        self.decides(table)

    def test_only_a_rule_that_names_a_fence_action_denies_it(self):
        table = """
            deny agent branch_fence branch=main
            allow agent branch_fence branch=draft
            deny agent domain_fence domain=kv scope=shared
            allow agent domain_fence domain=kv scope=own"""
        self.save(rules=[rule("nothing", "*", "deny"),
                         rule("main", "branch_fence", "deny", branches=["main"]),
                         rule("shared", "domain_fence", "deny", scopes=["shared"])])
        self.decides(table)
        self.save(r"""forbid(principal, action, resource) unless { action == Action::"change" };
            forbid(principal, action == Action::"branch_fence", resource)
            when { context.branch == "main" };
            forbid(principal, action, resource)
            when { action == Action::"dom\u{61}in_fence" && context.scope == "shared" };
            """, "policy.cedar")
        self.decides(table)
        self.save(rules=[rule("useless", "branch_fence")])
        self.invalid("allowed unless a rule denies it")

    def test_omnigraph_file_as_saved_on_windows(self):
        self.save("\ufeff" + OMNIGRAPH.replace("\n", "\r\n"))
        self.decides("""
            allow bo read branch=main
            allow bo read
            deny cy read branch=main
            allow bo change branch=draft
            deny bo change branch=main
            deny bo change
            allow ada branch_merge branch=draft target_branch=main
            deny ada branch_merge branch=main target_branch=draft
            allow ada commit_publish target_branch=main
            deny bo commit_drop target_branch=main
            deny ada admin
            deny ada read branch=main tenant=acme
            allow cy read groups=team
            deny cy read groups=team tenant=acme""")
        [failure] = self.decides("deny bo read", status=1)
        self.assertEqual((failure["decision"], failure["rules"]), ("allow", ["read"]))

    def test_patterns_and_deny_rules(self):
        self.save(rules=[
            rule("own", "*", branches=["agents/$actor/*"]),
            rule("read", "read", graphs=["shop*"]),
            rule("hide", "read", "deny", branches=["hr/*", "board"]),
            rule("keys", "domain_read", domains=["kv"], scopes=["$actor"]),
            rule("guest", "graph_list", actors={"tenant": "a/b", "actor": "c"})])
        self.decides("""
            allow ada change branch=agents/ada/x/y
            allow ada branch_create branch=main target_branch=agents/ada/x
            deny ada branch_merge branch=agents/ada/x target_branch=main
            deny ada change branch=agents/adam/x
            deny * change branch=agents/ada/x
            deny ada/x change branch=agents/ada/x/y
            deny ada admin branch=agents/ada/x
            allow ada read graph=shop2 branch=main
            deny ada read graph=other branch=main
            deny ada read graph=shop branch=hr/pay
            deny ada read graph=shop
            allow ada domain_read domain=kv scope=ada
            deny ada domain_read domain=blob scope=ada
            deny ada domain_read domain=kv
            allow c graph_list tenant=a/b
            deny b/c graph_list tenant=a""")

    def test_names_are_data(self):
        for name in ['x", action, resource); ' + EVERYTHING + "//", "a\\", "Zoë\t'"]:
            self.save(rules=[rule(name, "read", actors={"actor": name}, branches=[name + "*"])])
            self.assertEqual(self.explain(name, "--branch", name + "z")["rules"], [name])
            self.assertEqual(self.explain("x", "--branch", name)["decision"], "deny")

    def test_printed_cedar_passes_cedars_validator(self):
        self.save(rules=[rule("a", "read", branches=["x*"], graphs=["shop"])])
        self.save(self.policy("validate", "--cedar")["cedar"], "policy.cedar")
        self.decides("allow ada read graph=shop branch=x\ndeny ada read graph=other branch=x")

    def test_an_evaluation_error_denies(self):
        self.save(rules=[rule("all", "*")],
                  cedar="forbid(principal, action, resource) when { 9223372036854775807 + 1 < 0 };")
        answer = self.explain("ada")
        self.assertEqual((answer["decision"], answer["rules"]), ("deny", ["cedar[0]"]))
        self.assertIn("overflow", answer["errors"][0])

    def test_invalid_files(self):
        for expected, fields in {
            "did you mean read": {"rules": [rule("a", "raed")]},
            "unknown group": {"rules": [rule("a", "read", actors={"group": "x"})]},
            "another rule has this id": {"rules": [rule("a", "read")] * 2},
            "does not apply to admin": {"rules": [rule("a", "admin", branches=["x"])]},
            "list 1 to 64": {"rules": [rule("a", "read", branches=[])]},
            "give this field a value": {"rules": [rule("a", "read", branches=None)]},
            "whole path segment": {"rules": [rule("a", "read", branches=["$actor*"])]},
            "at most 1000": {"rules": [rule("a", "read")] * 1001},
            "line 2 of the Cedar": {"cedar": EVERYTHING[:-2] + '\nwhen { context.brnch == "" };'},
            "line 1 of the Cedar": {"cedar": "permit("},
            "row_rules[0]": {"row_rules": [{"actors": "*", "type": "T", "where": "row.a ="}]},
        }.items():
            with self.subTest(expected):
                self.save(**fields)
                self.invalid(expected)

    def test_blank_values_are_errors(self):
        for line in ["tenant:", "groups:", "groups: {staff: }", "groups: {staff: [' ']}", "rules:",
                     "protected_branches:", "protected_branches: ['']", "row_rules:", "cedar: ''",
                     "row_rules_exempt:",
                     "rules: [{id: a, allow: {actors: '*', actions: [change], branch_scope: }}]",
                     "rules: [{id: a, deny: {actors: '*', actions: [read], graphs: [' ']}}]"]:
            with self.subTest(line):
                self.save(f"version: 1\n{line}\n")
                self.invalid("policy.yaml:2")
        self.save(rules=[rule("a", "read", branch_scope="any", target_branch_scope=None)])
        self.policy("validate")

    def test_a_name_that_cannot_match_is_an_error_unless_it_only_grants(self):
        def cedar(effect, rest):
            return {"cedar": f"{effect} (principal, action, resource) {rest};"}

        for expected, refused, accepted in [
            ("did you mean kv", {"rules": [rule("a", "*", "deny", domains=["blob", "KV"])]},
             {"rules": [rule("a", "*", domains=["KV"])]}),
            ("unknown domain", cedar("forbid", 'when { ["kv", "keys"].contains(context.domain) }'),
             cedar("permit", 'when { context.domain like "key*" }')),
            ("lacks its tenant", cedar("permit", 'unless { principal in Group::"temps" }'),
             cedar("permit", 'when { principal == Actor::"ada" }')),
            ("no rule of this", cedar("forbid", 'when { context.own_patterns.contains("$actor") }'),
             cedar("permit", 'when { context.own_patterns.contains("$actor") }')),
            ("no branch is protected",
             {"rules": [rule("a", "branch_merge", "deny", target_branch_scope="protected")]},
             {"rules": [rule("a", "change", "deny", branch_scope="unprotected")]}),
            ("no branch is protected", {"rules": [rule("a", "change", branch_scope="unprotected")]},
             {"rules": [rule("a", "read", branch_scope="protected")]}),
            ("no branch is protected", cedar("forbid", "when { context.is_protected }"),
             cedar("permit", "when { context.is_protected }")),
            ("the branch main", {"rules": [rule("a", "change", "deny", branches=["Main"])]},
             {"rules": [rule("a", "change", branches=["Main"])]}),
            ("the branch main", cedar("forbid", 'when { context.target_branch == "master" }'),
             cedar("permit", 'when { context.branch like "MAIN*" }')),
            ("the branch main", {"protected_branches": ["mian"],
                                 "rules": [rule("a", "change", "deny", branch_scope="protected")]},
             {"protected_branches": ["mian"]}),
        ]:
            with self.subTest(expected):
                self.save(**refused)
                self.invalid(expected)
                self.save(**accepted)
                self.warned(expected)
        self.save(protected_branches=["$actor/final"])
        self.invalid("protected_branches[0]")

    def test_a_branch_may_resemble_main_on_purpose(self):
        for branches in (["main", "maint"], ["*maint*"]):
            self.save(rules=[rule("a", "change", "deny", branches=branches)])
            self.assertEqual(self.start_policy("validate").stderr, b"")

    def test_a_misspelt_graph_is_an_error_where_it_restricts(self):
        for graphs in (["shpo"], ["Shop*"]):
            self.save(rules=[rule("a", "read", "deny", graphs=graphs)])
            self.invalid("misses", "--graph", "shop.braid")
        for graphs in (["notes"], ["*shops"], ["shop", "shops"]):
            self.save(rules=[rule("a", "read", "deny", graphs=graphs)])
            self.warned("no graph", "--graph", "shop.braid")

    def test_a_condition_that_cannot_match_is_an_error_if_it_shows_rows(self):
        (self.folder / "s.pg").write_text(
            "node Doc { level: enum(open, secret)  tags: [String] } node Draft { n: I64 }")
        for condition, status in {
            "row.level <> 'secrte'": 1, "NOT row.level IN ['open', 'secrte']": 1,
            "NOT 'secrte' = row.level": 1, "NOT row.level STARTS WITH 'secrt'": 1,
            "CASE row.level WHEN 'secrte' THEN false ELSE true END": 1, "NOT row:Drfat": 1,
            "row.level = 'opne'": 0, "NOT row.level <> 'opne'": 0, "row.level <> 2": 0,
            "row.level <> 'secret' AND NOT 'x' IN row.tags AND NOT row:Draft": 0,
        }.items():
            self.save(row_rules=[{"actors": "*", "type": "Doc", "where": condition}])
            done = self.start_policy("validate", "--schema", "s.pg")
            self.assertEqual(done.returncode, status, (condition, done))

    def test_a_misspelt_name_of_a_schemaless_graph_is_an_error_if_it_shows_rows(self):
        self.run_program([BRAID, "init", "open", "--schemaless"])
        self.run_program([BRAID, "mutate", "open", "-e",
                          "CREATE (:Doc:Secret {secret: true})-[:CITES]->(:Doc)"])
        for (label, condition), status in {
            ("Docs", "true"): 1, ("doc", "true"): 1, ("Cites", "true"): 1, ("Diary", "true"): 0,
            ("Doc", "row.secrte IS NULL"): 1, ("Doc", "NOT coalesce(row.secrte, false)"): 1,
            ("Doc", "CASE WHEN row.secrte THEN false ELSE true END"): 1,
            ("Doc", "NOT row:Secrte"): 1, ("Doc", "NOT 'Secrte' IN labels(row)"): 1,
            ("Doc", "NOT row.secrte"): 0, ("Doc", "row.secrte IS NOT NULL"): 0,
            ("Doc", "coalesce(row.secrte, false)"): 0, ("Doc", "row:Secrte"): 0,
            ("Doc", "row.deleted IS NULL"): 0,
            ("Doc", "row.secrets IS NULL AND row.secret IS NULL"): 0,
        }.items():
            self.save(row_rules=[{"actors": "*", "type": label, "where": condition}])
            done = self.start_policy("validate", "--graph", "open")
            self.assertEqual(done.returncode, status, (label, condition, done))

    def test_doubtful_names_are_warnings(self):
        for expected, fields in {
            "did you mean $actor": {
                "row_rules": [{"actors": "*", "type": "T", "where": "row.owner = $actr"}]},
            "did you mean shop": {"rules": [rule("a", "read", graphs=["shpo"])]},
        }.items():
            with self.subTest(expected):
                self.save(**fields)
                self.warned(expected, "--graph", "shop.braid")

    def test_a_graph_has_its_short_name_too(self):
        self.save(rules=[rule("all", "*"), rule("keep", "read", "deny", graphs=["shop"])],
                  row_rules=[{"actors": "*", "type": "T", "where": "true", "graphs": ["shop"]}])
        self.decides("deny ada read graph=shop.braid\nallow ada read graph=shops.braid")
        self.assertIn("row_rules", self.explain("ada", "--graph", "shop.braid"))
        (self.folder / "s.pg").write_text("node Memo { owner: String }")
        self.invalid("row_rules[0]", "--schema", "s.pg", "--graph", "shop.braid")

    def test_deep_cedar_is_refused(self):
        for condition in ["(" * 2000 + "true" + ")" * 2000, "1" + "+1" * 3000 + " > 0"]:
            self.save(f"{EVERYTHING[:-2]} when {{ {condition} }};", "deep.cedar")
            self.invalid("resource_limit")

    def test_only_cedar_text_needs_the_library(self):
        self.environment["BRAID_CEDAR_LIBRARY"] = str(self.folder / "absent.so")
        self.save(rules=[{"id": "reads", "allow": {"actors": "*", "actions": ["read"]}}])
        for action, decision in (("read", "allow"), ("change", "deny")):
            answer = self.policy("explain", "--actor", "ada", "--action", action,
                                 "--branch", "main")
            self.assertEqual(answer["decision"], decision)
        self.save(EVERYTHING, "policy.cedar")
        self.invalid("unsupported")

    def test_row_rules(self):
        condition = "row.owner = $actor OR row.owner IN $groups OR row.owner = $desk"
        self.save(groups={"team": ["ada", {"actor": "ada", "tenant": "acme"}], "audit": []},
                  row_rules=[{"actors": {"group": "team"}, "type": "Note", "where": condition,
                              "graphs": ["notes"]}],
                  row_rules_exempt=[{"group": "audit"}])
        ada = self.explain("ada", "--attribute", "actor=root")
        self.assertEqual(ada["row_rules"], [{"type": "Note", "where": condition}])
        self.assertEqual(ada["parameters"],
                         {"actor": "ada", "tenant": "default", "groups": ["team"], "desk": None})
        self.assertEqual(self.explain("ada", "--tenant", "acme")["parameters"]["actor"], "acme/ada")
        self.assertEqual(self.explain("bo")["row_rules"], [{"type": "Note", "where": "false"}])
        self.assertNotIn("row_rules", self.explain("bo", "--group", "audit"))
        self.assertNotIn("row_rules", self.explain("bo", "--graph", "other"))
        (self.folder / "s.pg").write_text("node Note { owner: String }")
        self.policy("validate", "--schema", "s.pg")
        (self.folder / "s.pg").write_text("node Memo { owner: String }")
        self.invalid("row_rules[0]", "--schema", "s.pg")


if __name__ == "__main__":
    unittest.main()
