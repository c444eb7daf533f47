# SPDX-License-Identifier: Apache-2.0
"""A server whose policy allows everything to the group "admins"."""

import json
import pathlib
import subprocess

from server_case import BRAID, ServerCase
from signing import Request, identities

ADMIN = {"groups": ["admins"]}
POLICY = {"version": 1, "groups": {"admins": []},
          "rules": [{"id": "all", "allow": {"actors": {"group": "admins"},
                                            "actions": ["*", "branch_review"]}}]}


class IdentityCase(ServerCase):
    clients = None

    def configure(self, **fields):
        self.write_file("identities.yaml", identities(admin=ADMIN, other=ADMIN) | fields)

    def serve_identities(self, *options, policy=POLICY):
        self.serve("--identities", "identities.yaml",
                   "--policy", self.write_file("policy.yaml", policy), *options)

    def identity(self, words):
        """Runs `braid identity` on identities.yaml, and returns its result or error."""
        command, *more = words.split()
        done = self.run_program([BRAID, "identity", command, "identities.yaml", *more, "--json"])
        return json.loads(done.stderr if done.returncode else done.stdout)

    def command(self, path, /, **fields):
        return Request.of("POST", self.path(f"commands/{path}"), fields)

    def send(self, request, *statuses):
        response = self.server.request(*request)
        self.assertIn(response.status, statuses or [200], (request[:2], response.body[:500]))
        return response

    def position(self):
        """The end of the log, which every record advances."""
        return self.send(self.command("audit").with_token("admin")).json()["position"]

    def actor_of(self, token):
        """The actor that a bearer token identifies, or the status of the refusal."""
        response = self.request("GET", "access", token=token)
        return response.json()["actor_id"] if response.status == 200 else response.status

    def node(self, action, **arguments):
        """Calls an action of identity_clients.mjs."""
        self.clients = self.clients or self.watch(subprocess.Popen(
            ["node", pathlib.Path(__file__).with_name("identity_clients.mjs")],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        print(json.dumps({"action": action, **arguments}), file=self.clients.stdin, flush=True)
        line = self.clients.stdout.readline()
        self.assertTrue(line, "the client failed; tools/setup installs its npm packages")
        return json.loads(line)
