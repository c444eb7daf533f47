# SPDX-License-Identifier: Apache-2.0
"""A served graph of documents with row rules, of which only `lead` is exempt."""

import json

from server_case import BRAID, ServerCase

KEY = "CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.name MERGES AS KEY"


class HiddenCase(ServerCase):
    def start(self, where, *statements, schema="schemaless"):
        """`where` is one rule for all actors, or a rule for each of some actors."""
        self.graph = self.folder / "docs"
        self.local("init", "--schema", self.write_file("s.pg", schema))
        for text in statements:
            self.local("mutate", "-e", text)
        rules = where if isinstance(where, dict) else {"*": where}
        self.policy = {
            "version": 1, "row_rules_exempt": [{"actor": "lead"}],
            "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*", "branch_review"]}}],
            "row_rules": [{"actors": actor if actor == "*" else {"actor": actor}, "type": "Doc",
                           "where": text} for actor, text in rules.items()]}
        self.launch()

    def launch(self):
        self.serve("--identities", self.write_identities(ann={}, bob={}, lead={}),
                   "--policy", self.write_file("policy.yaml", self.policy))

    def restart(self):
        self.server.stop()
        self.launch()

    def local(self, command, *words):
        done = self.run_program([BRAID, *command.split(), self.graph, *words])
        self.assertEqual(done.returncode, 0, done)
        return done.stdout.decode()

    def run_as(self, actor, command, *words, status=0):
        self.environment["BRAID_TOKEN"] = f"token-{actor}"
        done = self.run_program([BRAID, *command.split(), f"{self.server.url}/graphs/docs", *words])
        del self.environment["BRAID_TOKEN"]
        self.assertEqual(done.returncode, status, done)
        return (done.stderr if status else done.stdout).decode()

    def write(self, actor, text, branch="main", **options):
        return self.post("mutate", {"lang": "cypher", "query": text, "branch": branch},
                         token=f"token-{actor}", **options)

    def draft(self, actor, branch, text):
        self.run_as(actor, "branch create", branch)
        self.write(actor, text, branch)

    def values(self, actor, text, **where):
        answer = self.post("query", {"lang": "cypher", "query": text, **where},
                           token=f"token-{actor}")
        return [next(iter(row.values())) for row in answer["rows"]]

    def texts(self, actor, **where):
        return self.values(actor, "MATCH (d:Doc) RETURN d.text AS text ORDER BY text", **where)

    def expire(self):
        self.write("lead", "CREATE (:Other)")
        self.run_as("lead", "cleanup", "--keep", "1", "--yes")

    def outcome(self, number):
        shown = json.loads(self.run_as("lead", "request show", str(number), "--json"))
        return shown.get("queue_reason") or shown.get("queue") or shown["state"]
