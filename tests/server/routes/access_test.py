# SPDX-License-Identifier: Apache-2.0
"""No route bypasses authentication, tenants, the policy or row rules (access_cases.py).

With BRAID_UPDATE=1, it rewrites the table of docs/user/interfaces/http.md.
"""

import contextlib
import json
import os
import pathlib
import re
import socket
import unittest
import urllib.parse

from access_cases import CANARY, CASES, QUERIES, ROWS, SCHEMA, update
from identity_case import ADMIN, POLICY, IdentityCase
from server_case import BRAID, LocalConnection, exchange
from signing import Request, identities

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/user/interfaces/http.md"
READING = ["read", "export", "domain_read", "invoke_query", "graph_list"]
OPEN_TO_READERS = ["command_request_comment"]
ACCESS_POLICY = POLICY | {
    "rules": [*POLICY["rules"],
              {"id": "read", "allow": {"actors": {"actor": "reader"}, "actions": READING}}],
    "row_rules_exempt": [{"actor": "admin"}, {"actor": "reader"}],
    "row_rules": [
        {"actors": {"actor": "restricted"}, "type": "Doc", "where": "row.owner = $actor"}]}
# The foreigner has the name and the group of the administrator, in another tenant.
ACTORS = identities(admin=ADMIN, restricted=ADMIN, reader={}, guest={},
                    foreigner=ADMIN | {"actor": "admin", "tenant": "other"})


def escaped(value):
    return urllib.parse.quote(value if isinstance(value, str) else json.dumps(value), safe="")


def table_row(route):
    actions, owners = ([f"`{name}`" for name in route[key]] for key in ("actions", "commit_owners"))
    main = "Public" if route["admission"] == "public" else "That of the routes it calls"
    main = actions[0] if actions else main
    path = route["path"].replace("/graphs/{graph}/", "…/")
    return (f"| `{route['method']} {path}` | {main}{', signed' * route['needs_signature']} "
            f"| {', '.join(actions[1:])} | {', '.join(owners)} |\n")


class Access(IdentityCase):
    def setUp(self):
        super().setUp()
        listed = self.run_program([BRAID, "serve", "--print-routes", "--json"]).stdout
        self.routes = {route["name"]: route for route in json.loads(listed)["rows"]}
        self.seen = {}

    def prepare(self):
        """The branch "edited" changes a hidden row, and "merging" has a conflict on that row."""
        self.create(SCHEMA, ROWS, ["edited", "merging", "reviewed"])
        for branch in ("edited", "merging"):
            self.mutate(branch, update(f"{CANARY} {branch}", "guessed"))
        self.start("branch merge edited --into merging --strategy manual")
        self.braid("request open edited --into reviewed --title t --as author")
        # `embed` needs an endpoint, although it has no row to send there.
        port = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        self.environment |= {"BRAID_EMBED_URL": f"http://127.0.0.1:{port}",
                             "BRAID_EMBED_MODEL": "unused"}
        self.configure(**ACTORS, issuers=[{"issuer": f"http://127.0.0.1:{port}", "audience": "a"}])
        self.launch()

    def launch(self):
        self.serve_identities("--cluster", "cluster", "--queries",
                              self.write_file("stored.gq", QUERIES), policy=ACCESS_POLICY)

    def request_for(self, case):
        route = self.routes[case.route]
        fields = {name: value(self.seen) if callable(value) else value
                  for name, value in case.fields.items()}
        headers, body = fields.pop("_headers", {}), fields.pop("_body", b"")
        target = re.sub(r"{(\w+)}", lambda name: escaped(fields.pop(name[1], self.graph.name)),
                        route["path"])
        if route["method"] in ("POST", "PUT") and not body:
            body = fields
        elif fields:
            target += "?" + "&".join(f"{name}={escaped(value)}" for name, value in fields.items())
        return Request.of(route["method"], target, body).plus(headers)

    def attempt(self, case, request):
        """Returns the status and the whole response. MCP reports a refusal inside a 200."""
        response = self.server.request(*request)
        status = response.status
        if case.route.startswith("mcp") and re.search(rb'"isError":true|"error":\{', response.body):
            status = 403 if status == 200 else status
        if status < 300:
            with contextlib.suppress(ValueError):
                self.seen[case.route] = response.json()
        return status, response.body.decode("latin-1") + str(response.headers)

    def succeed(self, case, request):
        status, text = self.attempt(case, request)
        self.assertLess(status, 300, text[:400])
        return text

    def refusals(self, case, request):
        """Each request that must be refused, and the possible statuses."""
        route = self.routes[case.route]
        as_actor = request.signed if route["needs_signature"] else request.with_token
        altered = request.signed("admin")._replace(body=request.body + b" ")
        yield "no token", request, [401]
        yield "unknown token", request.with_token("unknown"), [401]
        yield "altered body", altered, [401]
        yield "altered body and digest", altered.with_digest(), [401]
        if route["needs_signature"]:
            yield "no signature", request.with_token("admin"), [401]
        if "{graph}/" in route["path"]:
            yield "another tenant", as_actor("foreigner"), [404]
        elif case.kind != "own":
            yield "another tenant", as_actor("foreigner"), [403]
        if case.kind != "own":
            is_concealed = case.route.startswith("queries_invoke")  # the name of a stored query
            yield "no rights", as_actor("guest"), [404 if is_concealed else 403]
        if case.kind in ("write", "inspect", "absent") and case.route not in OPEN_TO_READERS:
            yield "read-only token", as_actor("reader"), [403]
            yield "read-only key", request.signed("reader"), [403]

    def log_ends(self):
        """Of the graph, and of the cluster's catalog."""
        return self.position(), self.get("/cluster/deployments", token="token-admin")

    def test_every_route_has_a_case(self):
        self.assertEqual(set(self.routes), {case.route for case in CASES})
        self.assertEqual({name for name, route in self.routes.items() if route["commit_owners"]}
                         - {case.route for case in CASES if case.kind in ("write", "step")},
                         set())

    def test_manual_lists_the_resource_routes_and_one_command(self):
        introduction, rule, listed = PAGE.read_text().partition("|---|---|---|---|\n")
        table = "".join(table_row(route) for route in self.routes.values()
                        if "/commands/" not in route["path"]
                        or route["path"] == "/graphs/{graph}/commands/load")
        if os.environ.get("BRAID_UPDATE"):
            PAGE.write_text(introduction + rule + table)
        else:
            self.assertEqual(listed, table, "run this test with BRAID_UPDATE=1")

    def check_route(self, case):
        """Returns the administrator's signed request."""
        request = self.request_for(case)
        before = self.log_ends()
        for name, refused, statuses in self.refusals(case, request):
            with self.subTest(f"{case.route}: {name}"):
                status, text = self.attempt(case, refused)
                self.assertIn(status, statuses, text[:400])
                self.assertNotIn(CANARY, text)
        self.assertEqual(self.log_ends(), before)
        if case.kind in ("read", "rows"):
            self.succeed(case, request.signed("reader"))
        valid = request.signed("admin")
        if case.kind == "absent":
            self.send(valid, 404)
            return valid
        if case.kind == "local":
            self.send(valid, 403)
            with contextlib.closing(LocalConnection(self.graph)) as connection:
                self.assertIn(CANARY.encode(), exchange(connection, *request).body)
            return valid
        text = self.succeed(case, valid)
        if case.kind == "rows":
            self.assertIn(CANARY, text)
        if case.kind in ("write", "step"):
            before = self.log_ends()
        self.send(valid, 401)
        self.assertEqual(self.log_ends(), before)
        return valid

    def test_each_route_refuses_everyone_without_permission(self):
        self.prepare()
        writes = []
        for case in CASES:
            with self.subTest(case.route):
                if case.kind == "public":
                    self.succeed(case, self.request_for(case))
                elif case.kind == "write":
                    writes.append((case, self.check_route(case)))
                else:
                    self.check_route(case)
        self.server.kill()
        self.launch()
        before = self.log_ends()
        for case, request in writes:
            with self.subTest(f"{case.route}: replayed after a crash"):
                status, text = self.attempt(case, request)
                self.assertEqual((status >= 400, "unauthenticated" in text), (True, True), text)
        self.assertEqual(self.log_ends(), before)
        self.verify()

    def test_no_route_shows_a_hidden_row(self):
        self.prepare()
        for case in CASES:
            with self.subTest(case.route):
                request = self.request_for(case)
                if case.kind == "rows":
                    self.succeed(case, request.signed("admin"))  # fills the caches
                status, text = self.attempt(case, request.signed("restricted"))
                self.assertNotIn(CANARY, text)
                self.assertNotIn("Y2FuYXJ5", text)  # in base64
                if case.kind not in ("local", "absent") and (status >= 300 or case.kind != "write"):
                    self.succeed(case, request.signed("admin"))  # later cases depend on it
                if case.route == "transactions_commit":  # of a transaction that it cannot see
                    self.assertIn("outcome_unknown", text)
                    continue
                self.assertIn(status, [200, 201, 202, 204, 403, 404], text[:400])

    def test_counts_and_scores_do_not_depend_on_hidden_rows(self):
        results = []
        for content in (ROWS, [row for row in ROWS if CANARY not in json.dumps(row)]):
            self.create(SCHEMA, content)
            self.configure(**ACTORS)
            self.serve_identities(policy=ACCESS_POLICY)
            token = "token-restricted"
            counts = self.get("snapshot", token=token)["datasets"]
            self.assertEqual({each["type_name"]: each["entity_count"] for each in counts},
                             {"Doc": 2, "Chunk": 0, "Cites": 1})
            found = self.post("search", {"type": "Doc", "text_property": "text", "text": "common"},
                              token=token)["rows"]
            self.assertEqual(len(found), 1)
            (commit,) = self.send(self.command("log").with_token("restricted")).json()["rows"]
            results.append((found, commit["changes"]))
        self.assertEqual(*results)


if __name__ == "__main__":
    unittest.main()
