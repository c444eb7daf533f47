# SPDX-License-Identifier: Apache-2.0
"""MCP on both transports, through the official SDK."""

import concurrent.futures
import json
import pathlib
import socket
import subprocess
import unittest

from server_case import BRAID, ServerCase

HERE = pathlib.Path(__file__).resolve().parent
QUERIES = """
query older($age: I32) @description("People above an age") {
  match { $p: Person $p.age > $age } return { $p.name } }
query add($name: String) { insert Person { name: $name } }"""
POLICY = {"version": 1,
          "rules": [{"id": "r", "allow": {"actors": {"actor": "ada"},
                                          "actions": ["read", "invoke_query"]}}]}


class Agent:
    def __init__(self, case, *words, **variables):
        if not (HERE / "node_modules/@modelcontextprotocol").exists():
            case.skipTest("the MCP SDK is not installed; run tools/setup")
        self.case = case
        self.process = case.watch(subprocess.Popen(
            ["node", HERE / "mcp_client.mjs", *words], stdin=subprocess.PIPE, text=True,
            stdout=subprocess.PIPE, cwd=case.folder, env=case.environment | variables))

    def ask(self, method, **argument):
        print(json.dumps([method, argument]), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def tools(self):
        return {tool["name"]: tool for tool in self.ask("listTools")["tools"]}

    def __call__(self, tool, /, fails=None, **arguments):
        result = self.ask("callTool", name=tool, arguments=arguments)
        self.case.assertEqual(result.get("isError"), fails is not None, result)
        body = json.loads(result["content"][0]["text"])
        if fails:
            self.case.assertEqual(body["error"]["code"], fails, body)
        return body


class Mcp(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()
        self.write_file("q.gq", QUERIES)

    def stdio(self, *options):
        return Agent(self, BRAID, "mcp", self.graph, "--queries", "q.gq", *options)

    def check_workflow(self, agent):
        tools = agent.tools()
        self.assertEqual(len(tools), 64 + 2)
        self.assertEqual(tools["older"]["description"], "People above an age")
        self.assertEqual(tools["older"]["inputSchema"]["properties"]["age"]["type"], "integer")
        schema = agent.ask("readResource", uri=agent.ask("listResources")["resources"][1]["uri"])
        self.assertIn("node Person", schema["contents"][0]["text"])
        self.assertEqual(agent("older", age=35)["rows"], [{"p.name": "Bob"}])
        agent("older", age="x", fails="bad_request")
        self.assertEqual(agent.ask("callTool", name="absent")["code"], -32602)
        agent("branches_create", name="a/../b")
        for _ in range(2):
            agent("mutate", branch="a/../b", lang="cypher", idempotency_key="k",
                  query="MATCH (p:Person {name: 'Bob'}) SET p.age = p.age + 1")
        agent("branches_merge", source="a/../b")
        self.assertEqual(agent("search", type="Person", text_property="name", text="carol")
                         ["row_count"], 1)
        agent("query", lang="cypher", query="RETURN range(1, 30000)", fails="result_too_large")
        agent("work_submit", queue="q", payload="p", id="w")
        agent("work_claim", max_tenant_in_flight=1)
        agent("work_finish", id="w", epoch=1, query='insert Person { name: "Dan", age: 5 }')
        self.assertEqual(self.values("age"), {"Alice": 30, "Bob": 41, "Dan": 5})

    def test_standard_input(self):
        self.check_workflow(self.stdio())

    def test_http(self):
        self.check_workflow(Agent(self, self.serve("--queries", "q.gq").url + "/mcp"))

    def check_stateless(self, revision, *words):
        self.environment["MCP_REVISION"] = revision
        agent = Agent(self, *words)
        self.assertEqual(agent.ask("getNegotiatedProtocolVersion"), "2026-07-28")
        self.assertEqual(agent.ask("listen", toolsListChanged=True), [{}, "graceful"])
        self.check_workflow(agent)

    def test_stateless_standard_input(self):
        self.check_stateless("auto", BRAID, "mcp", self.graph, "--queries", "q.gq")

    def test_stateless_http(self):
        self.check_stateless("2026-07-28", self.serve("--queries", "q.gq").url + "/mcp")

    def test_agents_and_commands_share_a_directory_while_a_server_comes_and_goes(self):
        agents = {name: self.stdio("--as", name, "--wait", "50") for name in "xy"}
        for number in range(3):
            if number == 1:
                self.serve()
            elif number == 2:
                self.server.kill()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                calls = [pool.submit(agent, "add", name=f"{name}{number}")
                         for name, agent in agents.items()]
                self.braid("mutate --wait 50 -e", f'insert Person {{ name: "z{number}" }}')
                self.assertEqual([call.result()["actor_id"] for call in calls], ["x", "y"])
        self.assertEqual(len(self.people()), 3 + 9)

    def test_a_policy_holds_on_every_path(self):
        def check(agent):
            self.assertEqual(agent("older", age=35)["row_count"], 1)
            agent("add", name="Eve", fails="denied")
            agent("work_claim", max_tenant_in_flight=1, fails="denied")

        policy = self.write_file("policy.yaml", POLICY)
        local = self.stdio("--as", "ada", "--policy", policy)
        check(local)
        self.serve()
        check(local)
        self.post("mcp-session", {"actor": "root"}, status=403)
        self.server.stop()
        url = self.serve("--queries", "q.gq", "--policy", policy,
                         "--identities", self.write_identities(ada={}, bob={})).url
        self.environment["BRAID_TOKEN"] = "token-ada"
        check(Agent(self, BRAID, "mcp", url + "/graphs/g1"))
        check(self.stdio("--as", "ada"))
        stranger = Agent(self, url + "/mcp", "token-bob")
        self.assertNotIn("older", stranger.tools())
        stranger("schema", fails="denied")
        relay = self.spawn("mcp --as bob")
        for expected in "denied", "has stopped":
            relay.stdin.write(json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                          "params": {"name": "schema"}}) + "\n")
            self.assertIn(expected, relay.stdout.readline())
            self.server.stop()

    def test_a_write_whose_result_is_too_large_says_that_it_is_committed(self):
        error = self.stdio()("mutate", lang="cypher", fails="outcome_unknown",
                             query="CREATE (:Person {name: 'New'}) WITH 1 AS x "
                                   "UNWIND range(1, 170) AS n RETURN $text",
                             params={"text": "x" * 100_000})["error"]
        self.assertEqual(error["details"]["committed"], "true")
        self.assertIn("New", self.people())

    def test_a_write_that_the_server_does_not_answer_has_an_unknown_outcome(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(self.timeout)
        self.graph = f"http://127.0.0.1:{listener.getsockname()[1]}/graphs/g1"
        relay = self.spawn("mcp")
        for tool, code in ("mutate", "outcome_unknown"), ("add", "outcome_unknown"), \
                          ("query", "unavailable"):
            relay.stdin.write(json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                          "params": {"name": tool}}) + "\n")
            with listener.accept()[0] as connection:
                connection.recv(1)
            self.assertRegex(json.loads(relay.stdout.readline())["error"]["message"], f"^{code}")

    def test_read_only(self):
        self.serve()
        agent = self.stdio("--read-only")
        self.assertTrue(all(tool["annotations"]["readOnlyHint"] for tool in agent.tools().values()))
        agent("add", name="Eve", fails="denied")
        agent("query", name="add", params={"name": "Eve"}, fails="bad_request")
        agent("query", query="branch create b", fails="bad_request")
        self.assertEqual((len(self.people()), self.branches()), (3, ["main"]))

    def test_bad_messages_do_not_end_the_session(self):
        request = '{{"jsonrpc":"2.0","id":1,"method":"{}"}}'.format
        lines = ["{", "7", "[" * 999, request("x"), "", request("ping")]
        answers = map(json.loads, self.braid("mcp", data="\r\n".join(lines)).splitlines())
        self.assertEqual([answer.get("error", {}).get("code") for answer in answers],
                         [-32700, -32600, -32600, -32601, None])


if __name__ == "__main__":
    unittest.main()
