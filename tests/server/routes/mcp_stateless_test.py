# SPDX-License-Identifier: Apache-2.0
"""The rules of MCP's revision 2026-07-28, message by message."""

import base64
import json
import subprocess
import unittest

from server_case import BRAID, ServerCase

NEW, OLD = "2026-07-28", "2025-11-25"
VERSIONS = [NEW, OLD, "2025-06-18", "2025-03-26", "2024-11-05"]
PREFIX = "io.modelcontextprotocol/"
VERSION, CAPABILITIES = PREFIX + "protocolVersion", PREFIX + "clientCapabilities"
META = {VERSION: NEW, CAPABILITIES: {}}
WRITE = {"name": "branches_create", "arguments": {"name": "b"}}


def request(method, meta=META, number=1, **params):
    return {"jsonrpc": "2.0", "id": number, "method": method, "params": {"_meta": meta, **params}}


def encoded(text):
    return f"=?base64?{base64.b64encode(text.encode()).decode()}?="


def headers_of(message):
    params = message["params"]
    name = params.get("name", params.get("uri"))
    return {"MCP-Protocol-Version": str(params["_meta"].get(VERSION, NEW)),
            "Mcp-Method": message["method"], **({"Mcp-Name": encoded(name)} if name else {})}


class Stateless(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()

    def over_stdio(self, place, messages):
        text = "".join(json.dumps(each) + "\n" for each in messages)
        done = subprocess.run([BRAID, "mcp", place], input=text, text=True, check=True,
                              stdout=subprocess.PIPE, env=self.environment, timeout=self.timeout)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def everywhere(self, messages, statuses):
        """The answers on a directory, through its socket, through a URL and over HTTP."""
        yield self.over_stdio(self.graph, messages)
        url = self.serve().url
        yield self.over_stdio(self.graph, messages)
        yield self.over_stdio(url, messages)
        responses = [self.request("POST", "/mcp", each, headers_of(each)) for each in messages]
        self.assertEqual([response.status for response in responses], statuses)
        yield [json.loads(line.removeprefix(b"data: "))
               for response in responses for line in response.body.splitlines() if line]

    def test_results_state_their_type_server_and_lifetime(self):
        messages = [request("server/discover"), request("tools/list"), request("resources/list"),
                    request("resources/templates/list"),
                    request("resources/read", uri="omnigraph://graphs"),
                    request("tools/call", name="branches_list")]
        for answers in self.everywhere(messages, [200] * 6):
            results = [answer["result"] for answer in answers]
            self.assertEqual([(each["resultType"], each["_meta"][PREFIX + "serverInfo"]["name"])
                              for each in results], [("complete", "braid")] * 6)
            self.assertEqual([(each.get("ttlMs"), each.get("cacheScope")) for each in results],
                             [(0, "private")] * 5 + [(None, None)])
            self.assertEqual(results[0]["supportedVersions"], VERSIONS)
            self.assertEqual(results[0]["capabilities"], {"tools": {}, "resources": {}})
            self.assertEqual(results[5]["structuredContent"], {"branches": ["main"]})

    def test_errors(self):
        cases = [(request("tools/call", META | {VERSION: "2099-01-01"}, **WRITE), 400, -32022),
                 (request("tools/call", {VERSION: NEW}, **WRITE), 400, -32602),
                 (request("tools/list", {CAPABILITIES: {}}), 400, -32602),
                 (request("tools/list", META | {CAPABILITIES: []}), 400, -32602),
                 (request("server/discover", {}), 400, -32602),
                 *((request(method), 404, -32601)
                   for method in ("initialize", "ping", "logging/setLevel", "prompts/list")),
                 *((request("resources/read", uri=uri), 200, -32602)
                   for uri in ("omnigraph://graphs/absent/schema", " 世界\n", encoded("x"))),
                 (request("tools/call", name="absent"), 200, -32602),
                 (request("tools/call"), 200, -32602),
                 (request("tools/list", cursor=""), 200, -32602),
                 (request("subscriptions/listen"), 200, -32602)]
        messages, statuses, codes = map(list, zip(*cases, strict=True))
        for answers in self.everywhere(messages, statuses):
            self.assertEqual([(each["id"], each["error"]["code"]) for each in answers],
                             [(1, code) for code in codes])
            self.assertEqual(answers[0]["error"]["data"],
                             {"supported": VERSIONS, "requested": "2099-01-01"})
        self.assertEqual(self.branches(), ["main"])

    def test_a_subscription_is_acknowledged_as_empty_and_ended(self):
        listen = request("subscriptions/listen", number="s",
                         notifications={"toolsListChanged": True})
        for first, response, last in self.everywhere([listen], [200]):
            self.assertEqual((first["method"], first["params"]["notifications"]),
                             ("notifications/subscriptions/acknowledged", {}))
            self.assertEqual((response["id"], last["method"], last["params"]["requestId"]),
                             ("s", "notifications/cancelled", "s"))
            for part in first["params"], response["result"], last["params"]:
                self.assertEqual(part["_meta"][PREFIX + "subscriptionId"], "s")

    def test_headers_must_match_the_body(self):
        self.serve()
        message = request("tools/call", **WRITE)
        right = headers_of(message) | {"Mcp-Name": "branches_create"}
        wrong = [{name: value for name, value in right.items() if name != absent}
                 for absent in right]
        wrong += [right | change for change in (
            {"MCP-Protocol-Version": OLD}, {"Mcp-Method": "Tools/Call"},
            {"Mcp-Method": encoded("tools/call")}, {"Mcp-Name": "schema"},
            {"Mcp-Name": encoded("schema")}, {"Mcp-Name": "=?base64?!?="}, {"Mcp-Name": "\xff"},
            {"mcp-name": "schema"}, {"mcp-protocol-version": OLD})]  # these two are repeated
        for headers in wrong:
            answer = self.post("/mcp", message, headers=headers, status=400)
            self.assertEqual((answer["id"], answer["error"]["code"]), (1, -32020), headers)
        older = request("tools/call", META | {VERSION: OLD}, **WRITE)
        self.assertEqual(self.post("/mcp", older, headers=right, status=400)["error"]["code"],
                         -32020)
        self.assertEqual(self.branches(), ["main"])
        response = self.request("POST", "/mcp", message, right | {"Mcp-Session-Id": "x"})
        self.assertFalse(response.json()["result"]["isError"])
        self.assertNotIn("Mcp-Session-Id", response.headers)

    def test_a_post_has_one_request_or_notification(self):
        self.serve()
        message = request("tools/call", **WRITE)
        right = headers_of(message)
        for body, headers, code in (
                ([message], right, -32600), ([message], {}, -32600), ("{", right, -32700),
                ({"jsonrpc": "2.0", "result": {}}, right, -32600),
                (message | {"id": 1.5}, right, -32600),
                ({"jsonrpc": "2.0", "method": "x"}, {"MCP-Protocol-Version": "\xff"}, -32022)):
            answer = self.post("/mcp", body, headers=headers, status=400)
            self.assertEqual((list(answer), answer["error"]["code"]), (["jsonrpc", "error"], code))
        self.post("/mcp", {"jsonrpc": "2.0", "method": "x"}, headers=right, status=202)
        self.post("/mcp", message, headers=right | {"Origin": "http://other.test"}, status=403)
        for method in "GET", "DELETE":
            self.call(method, "/mcp", headers=right, status=405)
        self.assertEqual(self.branches(), ["main"])

    def test_revisions_share_a_process(self):
        answers = self.over_stdio(self.graph, [
            request("initialize", {}, protocolVersion=NEW), request("resources/read", uri="x"),
            request("resources/read", {}, uri="x"), request("ping", {VERSION: OLD})])
        self.assertEqual(answers[0]["result"]["protocolVersion"], OLD)
        self.assertEqual([each["error"]["code"] for each in answers[1:3]], [-32602, -32002])
        self.assertEqual(answers[3]["result"], {})

    def test_a_cancelled_request_is_not_run_or_answered(self):
        def cancel(number):
            return {"jsonrpc": "2.0", "method": "notifications/cancelled",
                    "params": {"requestId": number}}

        answers = self.over_stdio(self.graph, [
            request("tools/call", **WRITE), request("server/discover", number=2),
            request("ping", {}, number=3), cancel(1), cancel("2"), cancel(3), cancel(None)])
        self.assertEqual([answer["id"] for answer in answers], [2, 3])
        self.assertEqual(self.branches(), ["main"])


if __name__ == "__main__":
    unittest.main()
