# SPDX-License-Identifier: Apache-2.0
"""A served policy applies under every name, follows its file, and survives schema changes."""

import contextlib
import json
import shutil
import signal
import subprocess
import unittest

from server_case import BRAID, TIMEOUT, ServerCase

SCHEMA = "node Note { slug: String @key  owner: String?  editor: String? }"
RENAMED = SCHEMA.replace("owner: String?", 'author: String? @rename_from("owner")')
ROWS = [{"type": "Note", "data": {"slug": f"of-{name}", "owner": name}} for name in ("ann", "bob")]
SLUGS = {"lang": "cypher", "query": "MATCH (n:Note) RETURN n.slug AS slug ORDER BY slug"}


def rule(name, actions, effect="allow", actors="*", **fields):
    return {"id": name, effect: {"actors": actors, "actions": actions.split(), **fields}}


def own_rows(column="owner", **fields):
    return [{"id": "mine", "actors": "*", "type": "Note", "where": f"row.{column} = $actor",
             **fields}]


EVERYTHING = rule("all", "*")


class PolicyCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, ROWS)
        self.graph = self.graph.rename(self.folder / "shop.braid")

    def save(self, **fields):
        fields = {"version": 1, "rules": [EVERYTHING], "row_rules_exempt": [{"actor": "lead"}],
                  **fields}
        return self.write_file("policy.yaml", fields)

    def launch(self, *options, graphs=None, **fields):
        self.serve("--identities", self.write_identities(ann={}, lead={}), "--policy",
                   self.save(**fields), *options, graphs=graphs)

    def slugs(self, actor="ann", graph="shop"):
        """The visible rows, or the status of the refusal."""
        answer = self.request("POST", f"/graphs/{graph}/query", SLUGS, token=f"token-{actor}")
        return [row["slug"] for row in answer.json()["rows"]] if answer.status == 200 else (
            answer.status)

    def command(self, path, status=200, actor="lead", **fields):
        return self.post(f"commands/{path}", fields, status=status, token=f"token-{actor}")

    def logged(self, event):
        return [each.get("message", "") for each in self.server.events() if each["event"] == event]

    def readiness(self):
        answer = self.request("GET", "/readyz")
        return answer.status, answer.json().get("faults")

    def program(self, *words):
        return self.run_program([BRAID, *map(str, words)])


class Names(PolicyCase):
    def test_rules_apply_under_both_names_of_a_graph(self):
        self.launch(
            rules=[rule("all", "*", graphs=["*p"]),
                   rule("keep", "export", "deny", graphs=["shop"])],
            row_rules=own_rows(graphs=["shop"]),
            cedar='forbid (principal, action == Action::"tag_manage", resource == Graph::"shop");'
                  'forbid (principal, action == Action::"branch_create", resource)'
                  '  unless { resource.name == "shop" };')
        for name in ("shop", "shop.braid"):
            self.assertEqual(self.slugs(graph=name), ["of-ann"])
            self.post(f"/graphs/{name}/export", {}, status=403, token="token-lead")
        self.command("tag/create", 403, name="v1")
        self.command("branch/create", name="draft")
        self.assertEqual(self.logged("policy_warning"), [])

    def test_a_short_name_that_another_graph_has_grants_only_that_graph(self):
        self.program("init", "other", "--schemaless")
        self.launch(graphs=[self.graph, "shop=other"], rules=[rule("all", "*", graphs=["shop"])])
        self.assertEqual((self.slugs(graph="shop"), self.slugs(graph="shop.braid")), ([], 403))

    def test_each_name_that_matches_nothing_is_logged(self):
        self.program("init", "open", "--schemaless")
        self.program("mutate", "open", "-e", "CREATE (:Note {secret: true})")
        self.launch(
            graphs=[self.graph, "open"], groups={"temps": [], "staff": ["ann", "anne"]},
            rules=[EVERYTHING, rule("a", "export", "deny", {"group": "temps"}, graphs=["depot"]),
                   rule("b", "read", "deny", {"tenant": "acme"})],
            row_rules=[{"actors": {"group": "staff"}, "type": "Diary", "graphs": ["open"],
                        "where": "row.secrte IS NULL OR row.secret = $clearance"}])
        warnings = self.logged("policy_warning")
        self.assertEqual(
            sorted(message.split('"')[1] for message in warnings),
            ["Diary", "acme", "clearance", "default/anne", "default/temps", "depot", "secrte"])

    def test_a_comparison_that_can_never_match_is_reported(self):
        self.launch(row_rules=own_rows(where="row.owner <> 2"))
        [warning] = self.logged("policy_warning")
        self.assertIn("String", warning)
        done = self.program("policy", "validate", "policy.yaml", "--graph", "shop", "--schema",
                            self.write_file("s.pg", SCHEMA))
        text = warning.partition(": ")[2]
        self.assertIn(text, done.stderr.decode())
        self.assertNotIn("column", text)
        self.assertEqual(self.slugs(), [])
        self.write_file("cluster.yaml", {
            "version": 1, "graphs": {"shop": {"schema": "s.pg"}},
            "policies": {"p": {"file": "policy.yaml", "applies_to": ["shop"]}}})
        for words in (("cluster", "validate"),
                      ("mcp", self.graph, "--as", "ann", "--policy", "policy.yaml")):
            done = self.program(*words)
            self.assertEqual((done.returncode, done.stderr.decode().count(text)), (0, 1), words)

    def test_an_attribute_of_another_type_hides_the_rows(self):
        self.program("optimize", self.graph)
        values = {"ann": "bob", "bob": 7, "cy": ["bob"]}
        identities = self.write_identities(
            **{actor: {"attributes": {"rival": value}} for actor, value in values.items()})
        self.serve("--identities", identities, "--policy",
                   self.save(row_rules=own_rows(where="row.owner <> $rival")))
        self.assertEqual([self.slugs(actor) for actor in values], [["of-ann"], [], []])

    def test_a_rule_that_never_fit_stops_the_start(self):
        done = self.program("serve", self.graph, "--listen", "127.0.0.1:0", "--policy",
                            self.save(row_rules=own_rows("onwer", graphs=["shop"])))
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"onwer", done.stderr)

    def test_probes_answer_any_host(self):
        self.launch("--allow-host", "db.example")
        for path, status in {"/healthz": 200, "/readyz": 200, "/openapi.json": 403,
                             "schema": 403, "/nowhere": 403}.items():
            self.get(path, status=status, headers={"Host": "node-7:8080"}, token="token-ann")


class Slips(PolicyCase):
    """A misspelt name that would grant more makes the policy invalid."""

    def open_graph(self):
        self.graph = self.folder / "open"
        self.program("init", self.graph, "--schemaless")

    def add_note(self, *words):
        done = self.program("mutate", self.graph, *words, "-e",
                            "CREATE (:Note {slug: 'of-bob', owner: 'bob'})")
        self.assertEqual(done.returncode, 0, done)

    def refused_start(self, expected, **fields):
        policy = self.save(**fields)
        done = self.program("serve", self.graph, "--listen", "127.0.0.1:0", "--policy", policy,
                            "--identities", self.write_identities(ann={"groups": ["temp"]}))
        self.assertEqual(done.returncode, 1)
        self.assertIn(expected, done.stderr.decode())

    def test_a_misspelt_actor_group_or_graph_stops_the_start(self):
        def denial(**fields):
            return [EVERYTHING, rule("no", "read", "deny", **fields)]

        self.refused_start('misses "ann"', rules=denial(actors={"actor": "anne"}))
        self.refused_start('misses "ann"', rules=denial(actors={"group": "new"}),
                           groups={"new": ["Ann"]})
        self.refused_start('misses "temp"', rules=denial(actors={"group": "temps"}),
                           groups={"temps": []})
        self.refused_start('misses "shop"', row_rules=own_rows(graphs=["shpo"]))
        self.launch(rules=denial(actors={"actor": "anne"}), groups={"staff": ["ann", "anne"]})
        self.assertEqual(self.slugs(), ["of-ann", "of-bob"])

    def test_an_edit_with_a_misspelt_actor_refuses_until_that_actor_exists(self):
        self.launch()
        self.save(rules=[EVERYTHING, rule("no", "read", "deny", {"actor": "anne"})])
        self.wait_until(lambda: "anne" in "".join(self.logged("policy_invalid")))
        self.assertEqual((self.slugs(), self.readiness()), (503, (503, ["policy_invalid"])))
        self.write_identities(ann={}, anne={})
        self.wait_until(lambda: self.slugs() == ["of-ann", "of-bob"])

    def test_a_misspelt_label_stops_the_start_wherever_the_rows_are(self):
        self.open_graph()
        self.program("branch", "create", self.graph, "draft")
        self.add_note("--branch", "draft")
        for _ in range(2):
            self.refused_start('misses "Note"', row_rules=own_rows(type="Notes"))
            self.program("optimize", self.graph)
        done = self.program("mcp", self.graph, "--as", "ann", "--policy", "policy.yaml")
        self.assertEqual(done.returncode, 1)
        self.assertIn(b'misses "Note"', done.stderr)
        self.launch(row_rules=own_rows(type="Notes") + own_rows(id="all-notes", where="true"))
        self.assertEqual(self.slugs(graph="open"), [])

    def test_rows_that_come_after_the_start_are_never_shown(self):
        for fields in ({"type": "Notes"}, {"where": "row.onwer IS NULL"}):
            self.open_graph()
            self.launch(row_rules=own_rows(**fields))
            self.assertEqual(self.slugs(graph="open"), [])
            self.post("mutate", {"lang": "cypher",
                                 "query": "CREATE (:Note {slug: 's', owner: 'b'})"},
                      token="token-lead")
            self.assertEqual((self.slugs(graph="open"), self.slugs("lead", "open")), (503, ["s"]))
            self.wait_until(lambda: "misses" in "".join(self.logged("policy_invalid")))
            self.assertEqual(self.readiness(), (503, ["policy_invalid"]))
            self.save(row_rules=own_rows())
            self.wait_until(lambda: self.slugs(graph="open") == [])
            self.wait_until(lambda: self.readiness() == (200, None))
            self.server.stop()
            shutil.rmtree(self.graph)

    def test_an_agent_gets_no_row_that_comes_after_its_start(self):
        self.open_graph()
        agent = self.watch(subprocess.Popen(
            [BRAID, "mcp", self.graph, "--as", "ann", "--policy",
             self.save(row_rules=own_rows(type="Notes"))], env=self.environment, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))

        def ask():
            call = {"name": "query", "arguments": SLUGS}
            print(json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}),
                  file=agent.stdin, flush=True)
            return json.loads(agent.stdout.readline())

        self.assertIn("result", ask())
        self.add_note()
        self.assertIn('misses "Note"', ask()["error"]["message"])


class Edits(PolicyCase):
    def test_an_edit_applies_to_decisions_rows_and_streams(self):
        self.launch()
        self.assertEqual(self.slugs(), ["of-ann", "of-bob"])
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        connection.request("GET", self.path("changes/stream?start=now"),
                           headers={"Authorization": "Bearer token-ann"})
        stream = connection.getresponse()
        self.assertEqual(stream.status, 200)
        self.save(row_rules=own_rows())
        self.wait_until(lambda: self.slugs() == ["of-ann"])
        self.wait_until(lambda: any(
            each.get("route") == "changes_stream" and each.get("code") == "unavailable"
            for each in self.server.events()))
        self.save(rules=[rule("all", "*", actors={"actor": "lead"})])
        self.wait_until(lambda: self.slugs() == 403)

    def test_an_invalid_or_missing_file_refuses_until_it_is_repaired(self):
        self.launch()
        self.save(rules=[rule("all", "raed")])
        self.wait_until(lambda: "raed" in "".join(self.logged("policy_invalid")))
        self.assertEqual((self.slugs(), self.readiness()), (503, (503, ["policy_invalid"])))
        self.assertEqual(self.program("log", self.graph).returncode, 0)
        self.save()
        self.wait_until(lambda: self.readiness() == (200, None))
        self.assertEqual(self.slugs(), ["of-ann", "of-bob"])
        (self.folder / "policy.yaml").unlink()
        self.wait_until(lambda: self.slugs() == 503)

    def test_an_invalid_identity_file_fails_readiness(self):
        self.launch()
        self.write_file("identities.json", "tokens: [")
        self.assertEqual(self.readiness(), (503, ["identities_invalid"]))
        self.wait_until(lambda: self.logged("identities_invalid"))
        self.write_identities(ann={})
        self.assertEqual(self.readiness(), (200, None))

    def test_a_hangup_reloads(self):
        self.launch()
        self.server.process.send_signal(signal.SIGHUP)
        self.wait_until(lambda: self.logged("policy_reloaded"))
        self.assertEqual(self.slugs(), ["of-ann", "of-bob"])

    def test_an_agents_session_follows_its_file(self):
        agent = self.watch(subprocess.Popen(
            [BRAID, "mcp", self.graph, "--as", "ann", "--policy",
             self.save(row_rules=own_rows(graphs=["shop"]))], env=self.environment,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))

        def ask():
            call = {"name": "query", "arguments": SLUGS}
            print(json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}),
                  file=agent.stdin, flush=True)
            answer = agent.stdout.readline()
            return [slug for slug in ("of-ann", "of-bob") if slug in answer]

        self.assertEqual(ask(), ["of-ann"])
        self.serve(graphs=[f"renamed={self.graph}"])
        self.assertEqual(ask(), ["of-ann"])
        self.write_file("policy.yaml", "version: [")
        self.assertEqual(ask(), [])
        self.save()
        self.assertEqual(ask(), ["of-ann", "of-bob"])
        agent.stdin.close()
        self.assertEqual(agent.wait(TIMEOUT), 0)


class Schemas(PolicyCase):
    def apply_offline(self, schema, *words):
        return self.program("schema", "apply", self.graph, "--schema",
                            self.write_file("next.pg", schema), *words)

    def refused(self, path, **fields):
        self.assertIn("row rule mine", json.dumps(self.command(path, 409, **fields)))

    def test_no_commit_makes_a_comparison_impossible(self):
        schema = SCHEMA.replace("}", "state: enum(open, secret)? }")
        self.assertEqual(self.apply_offline(schema).returncode, 0)
        self.launch(row_rules=own_rows(where="row.state <> 'secret'"))
        self.refused("schema/apply", schema=schema.replace("secret", "closed"))
        self.command("schema/apply", schema=schema.replace("secret", "secret, closed"))

    def test_no_commit_breaks_a_rule(self):
        self.program("branch", "create", self.graph, "renamed")
        self.assertEqual(self.apply_offline(RENAMED, "--branch", "renamed").returncode, 0)
        self.launch(row_rules=own_rows(graphs=["shop"]))
        self.command("branch/create", name="draft")
        swapped = RENAMED.replace("editor: String?", 'owner: String? @rename_from("editor")')
        for schema in (RENAMED, swapped,
                       SCHEMA.replace("Note {", 'Memo @rename_from("Note") {')):
            for branch in ("main", "draft"):
                self.refused("schema/apply", schema=schema, branch=branch)
        self.refused("branch/merge", source="renamed")
        self.refused("cherry-pick", commit="renamed")
        self.post("branches/merge", {"source": "renamed"}, status=409, token="token-lead")
        self.assertIn(b"row rule mine", self.apply_offline(RENAMED).stderr)  # through the socket
        self.command("schema/apply", schema=SCHEMA + " node Other { id2: String @key }")
        self.assertEqual(self.slugs(), ["of-ann"])

    def test_the_rule_changes_before_the_schema(self):
        self.launch(row_rules=own_rows())
        self.save(row_rules=own_rows("author"))
        self.wait_until(lambda: self.logged("row_rule_unfit"))
        self.assertEqual((self.slugs(), self.readiness()), ([], (200, ["row_rule_unfit"])))
        self.command("schema/apply", schema=RENAMED)
        self.assertEqual(self.slugs(), ["of-ann"])
        self.wait_until(lambda: self.readiness() == (200, None))
        self.refused("revert", commit="HEAD")

    def test_a_rule_that_an_offline_change_broke_is_false(self):
        self.assertEqual(self.apply_offline(RENAMED).returncode, 0)
        self.launch(row_rules=own_rows())
        self.assertEqual((self.slugs(), self.slugs("lead")), ([], ["of-ann", "of-bob"]))
        self.assertEqual(len(self.logged("row_rule_unfit")), 1)

    def test_a_deployment_is_bound_too(self):
        def deploy(schema, **more):
            self.write_file("s.pg", schema)
            self.write_file("cluster.yaml",
                            {"version": 1, "graphs": {"notes": {"schema": "s.pg"}}, **more})
            return self.program("cluster", "apply")

        self.assertEqual(deploy(SCHEMA).returncode, 0)
        self.launch("--cluster", self.folder, graphs=[], row_rules=own_rows())
        self.assertIn(b"row rule mine", deploy(RENAMED).stderr)
        self.write_file("own.yaml", {"version": 1, "row_rules": own_rows(graphs=["ntoes"])})
        policies = {"p": {"file": "own.yaml", "applies_to": ["notes"]}}
        self.assertIn(b'misses "notes"', deploy(RENAMED, policies=policies).stderr)
        self.write_file("own.yaml", {"version": 1, "row_rules": own_rows(graphs=["depot"])})
        done = deploy(RENAMED, policies=policies)
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"depot", done.stderr)
        self.wait_until(lambda: "depot" in "".join(self.logged("policy_warning")))


class Scopes(PolicyCase):
    def setUp(self):
        super().setUp()
        self.launch(rules=[
            rule("own", "domain_read domain_change", actors={"actor": "ann"}, scopes=["$actor"]),
            rule("all", "*", actors={"actor": "lead"})])

    def own(self, path, status=200, **fields):
        return self.command(path, status, "ann", **fields)

    def test_lists_omit_the_scopes_of_others(self):
        self.command("kv/put", key="k", value="v")
        self.command("series/append", series="s", value=1)
        self.command("work/submit", queue="q", payload="p")
        self.command("outbox/claim", consumer="c")
        self.command("job/submit", external="scorer", type=["Note"], write=["editor"])
        for path in ("kv/namespaces", "series/list", "work/stats", "outbox/status", "job/list"):
            self.assertEqual(self.own(path)["rows"], [], path)
            self.assertEqual(len(self.command(path)["rows"]), 1, path)
        self.assertEqual(self.own("work/stats", tenant="ann")["rows"], [])
        self.own("work/stats", 403, tenant="default")
        self.assertEqual(len(self.get("/graphs/discovery", token="token-ann")["graphs"]), 1)

    def test_writes_need_only_their_scope(self):
        self.own("blob/put", file="bytes", namespace="ann")
        self.own("blob/put", 403, file="bytes")
        for item in "ab":
            self.own("work/submit", queue="q", payload="p", id=item, tenant="ann")
        self.own("work/claim", queue="q", max_tenant_in_flight=8, tenant="ann")
        self.own("work/finish", id="a", epoch=1, tenant="ann")
        self.environment["BRAID_TOKEN"] = "token-ann"
        done = self.program("work", "run", f"{self.server.url}/graphs/shop", "--queue", "q",
                            "--tenant", "ann", "--drain", "--", "true")
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        self.assertEqual(self.own("work/stats", tenant="ann")["rows"][0]["succeeded"], 2)


if __name__ == "__main__":
    unittest.main()
