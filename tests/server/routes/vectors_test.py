# SPDX-License-Identifier: Apache-2.0
"""Text for people shows a vector's size, and other results omit vectors only on request."""

import json
import unittest

from mcp_test import Agent
from server_case import BRAID, ServerCase

SCHEMA = "node Note { name: String @key  text: String  embedding: Vector(1536) }"
SIZE = "<vector of 1536 numbers>"
# Each number is exact as a 32-bit float, and takes more than ten characters.
VECTOR = [(2 * i + 1) / 4096 for i in range(1536)]
ONE = "MATCH (n:Note {name: 'n0'}) RETURN n, n.embedding AS e"
ALL = "MATCH (n:Note) RETURN n"
NOTE = {"name": "n0", "text": "tea"}


def has_vector(result):
    """Whether JSON, or its text, has a long list."""
    return (result if isinstance(result, str) else json.dumps(result)).count(",") > 1500


def properties(node):
    return {name: value for name, value in node.items() if not name.startswith("@")}


class BothKinds:
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schema -" if self.schema else "init --schemaless", data=self.schema)
        self.write("main", "UNWIND range(0, 11) AS i "
                   "CREATE (:Note {name: 'n' + i, text: 'tea', embedding: $v})", VECTOR)

    def write(self, branch, text, vector):
        self.braid(f"mutate --branch {branch} -e", text, "--params", json.dumps({"v": vector}))

    def change_on_both_sides(self):
        self.braid("branch create side")
        for branch, first in [("side", 0.5), ("main", 0.25)]:
            self.write(branch, "MATCH (n:Note {name: 'n0'}) SET n.embedding = $v",
                       [first, *VECTOR[1:]])
        self.braid("request open side --title T")

    def test_commands_show_the_size_unless_asked(self):
        self.change_on_both_sides()
        row = self.json("query -e", ONE)["rows"][0]["n"]["@id"]
        for command, *more in [("query -e", ONE), ("search Note --text-property text --text tea",),
                               ("mutate -e", "MATCH (n:Note) SET n.text = 'tea' RETURN n"),
                               ("diff main side",), ("show HEAD",), (f"log --node Note {row}",),
                               (f"blame --node Note {row}",), ("request check 1",),
                               ("branch merge side --dry-run",)]:
            with self.subTest(command):
                text, whole, as_json, omitted = (
                    self.start(command, *more, *options).stdout.decode() for options in
                    [[], ["--vectors"], ["--json"], ["--json", "--vectors", "false"]])
                self.assertIn(SIZE, text)
                self.assertEqual([has_vector(each) for each in (text, whole, as_json, omitted)],
                                 [False, True, True, False])
                self.assertNotIn("<vector", whole + as_json + omitted)
                self.assertTrue(json.loads(omitted)["omitted_vectors"])
        self.assertIn(f"embedding: {SIZE} -> {SIZE}", self.braid("diff main side"))
        self.assertIn(f"n.embedding: {SIZE}\n", self.braid("query --format kv -e", ONE))
        for command, *more in [("feed",), ("query --format csv -e", ONE),
                               ("query --format jsonl -e", ONE)]:
            self.assertTrue(has_vector(self.braid(command, *more)), command)
            self.assertFalse(has_vector(self.braid(command, *more, "--vectors=false")), command)
        self.refused("usage", "feed --baseline --vectors false")
        self.assertFalse(has_vector(self.braid("shell", data=f"{ONE};\n")))
        self.assertTrue(has_vector(self.braid("shell", data=f".vectors on\n{ONE};\n")))

    def test_http_omits_on_request_and_leaves_no_placeholder(self):
        self.change_on_both_sides()
        self.serve()
        body = self.post("query", {"query": ONE, "vectors": False})
        self.assertEqual([list(row) for row in body["rows"]], [["n"]])
        self.assertEqual(properties(body["rows"][0]["n"]), NOTE)
        self.assertEqual(body["omitted_vectors"], ["e", "embedding"])
        self.post("mutate", {"query": "MATCH (n:Note {name: 'n0'}) SET n += $node",
                             "params": {"node": properties(body["rows"][0]["n"])}})
        self.assertEqual(len(self.post("query", {"query": ONE})["rows"][0]["e"]), 1536)
        for path, request in [
                ("query", {"query": ONE, "typed_values": True}),
                ("query", {"query": "MATCH p = (n:Note) RETURN collect({p: p, l: [n.embedding]})"}),
                ("search", {"type": "Note", "text_property": "text", "text": "tea"}),
                ("mutate", {"query": "MATCH (n:Note) SET n.text = 'tea' RETURN n"}),
                ("branches/merge", {"source": "side", "dry_run": True}),
                ("commands/diff", {"a": "main", "b": "side"}),
                ("commands/query", {"query": ONE}), ("commands/request/check", {"request": 1})]:
            found = [self.request("POST", path, request | more).body.decode()
                     for more in [{}, {"vectors": True}, {"vectors": False}]]
            self.assertEqual(list(map(has_vector, found)), [True, True, False], found[0][:300])
            self.assertIn("omitted_vectors", found[2])
        for path in ["diff?to=main", "branches/diff?source=side", "changes?start=beginning"]:
            self.assertTrue(has_vector(self.get(path)))
            self.assertNotIn("0.000732", json.dumps(self.get(f"{path}&vectors=false")))
        for media in ["x-ndjson", "vnd.apache.arrow.file", "vnd.apache.parquet"]:
            sizes = [len(self.request("POST", "query", {"query": ONE, **more},
                                      {"Accept": f"application/{media}"}).body)
                     for more in [{}, {"vectors": False}]]
            self.assertLess(3 * sizes[1], sizes[0], media)
        self.post("query", {"query": ONE, "vectors": "no"}, status=400)

    def test_mcp_omits_by_itself_only_where_the_result_is_too_large(self):
        agent = Agent(self, BRAID, "mcp", self.graph)
        self.assertEqual(len(agent("query", query=ONE)["rows"][0]["e"]), 1536)
        for found in [agent("query", query=ALL), agent("diff", to="main", limit=12),
                      agent("search", type="Note", text_property="text", text="tea")]:
            self.assertFalse(has_vector(found))
            self.assertIn("96 KiB", found["note"])
        agent("query", query=ALL, vectors=True, fails="result_too_large")
        agent("query", query=f"{ALL}.embedding", fails="result_too_large")

    def check_proposal(self, agent, branch):
        tools = agent.tools()
        self.assertEqual(sorted(tools), [
            "access", "branches_create", "branches_diff", "branches_join", "mutate", "query",
            "request_check", "request_comment", "request_open", "request_show", "request_update",
            "schema", "search"])
        self.assertLess(len(json.dumps(list(tools.values()), separators=(",", ":"))), 17_000)
        self.assertEqual(agent.ask("callTool", name="branches_merge")["code"], -32602)
        self.assertIn("contents", agent.ask("readResource", uri="omnigraph://graphs/g/branches"))
        found = agent("query", query=ONE)
        self.assertEqual(properties(found["rows"][0]["n"]), NOTE)
        self.assertIn("`vectors: true`", found["note"])
        self.assertTrue(has_vector(agent("query", query=ONE, vectors=True)))
        agent("branches_create", name=branch)
        written = agent("mutate", branch=branch, params={"node": NOTE | {"text": "milk"}},
                        query="MATCH (n:Note {name: 'n0'}) SET n += $node RETURN n")
        self.assertFalse(has_vector(written))
        [change] = agent("branches_diff", source=branch)["changes"]
        self.assertEqual((change["changed"], change["omitted_vectors"]), (["text"], ["embedding"]))
        number = agent("request_open", source=branch, title="Milk")["request"]
        agent("request_comment", request=number, text="See the source")
        self.assertEqual(len(agent("request_show", request=number)["comments"]), 1)
        self.assertEqual(agent("request_check", request=number)["conflict_count"], 0)

    def test_the_short_set_proposes_on_each_transport(self):
        self.check_proposal(Agent(self, BRAID, "mcp", self.graph, "--tools", "propose"), "alone")
        url = self.serve().url
        self.check_proposal(Agent(self, f"{url}/mcp?tools=propose"), "http")
        for name, place in [("url", url), ("socket", self.graph)]:
            self.check_proposal(Agent(self, BRAID, "mcp", place, "--tools", "propose"), name)
        self.post("/mcp?tools=some", {"jsonrpc": "2.0", "id": 1, "method": "ping"}, status=400)


class Typed(BothKinds, ServerCase):
    schema = SCHEMA


class Schemaless(BothKinds, ServerCase):
    schema = ""

    def test_what_counts_as_a_vector(self):
        for value, is_vector in [("[x IN range(1, 31) | 0.5]", False), ("range(1, 31) + 0.5", True),
                                 ("[x IN range(1, 255) | 1.0]", False), ("range(1, 256)", True),
                                 ("range(1, 300) + [null]", False),
                                 ("range(1, 300) + true", False)]:
            text = f"RETURN {value} AS v"
            self.assertEqual("<vector of" in self.braid("query -e", text), is_vector, value)
            row = self.json("query --vectors false -e", text)["rows"][0]
            self.assertEqual("v" not in row, is_vector, value)


if __name__ == "__main__":
    unittest.main()
