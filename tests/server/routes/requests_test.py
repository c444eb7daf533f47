# SPDX-License-Identifier: Apache-2.0
"""Operators list and cancel running requests."""

import concurrent.futures
import contextlib
import http.client
import json
import unittest

from server_case import ServerCase, exchange

SPIN = ("UNWIND range(1, 9999) AS a UNWIND range(1, 9999) AS b UNWIND range(1, 9999) AS c "
        "WITH sum((a + b + c) % 7) AS n ")
ENDLESS = {"lang": "cypher", "query": SPIN + "RETURN n"}
CANCELLED = "an operator has cancelled the request"


def allow(name, actors, *actions):
    return {"id": name, "allow": {"actors": actors, "actions": actions}}


class Requests(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()

    def launch(self, *options):
        """Two tenants have a graph with the same name."""
        foreign = self.graph
        self.create()
        rules = [allow("root", {"actor": "root"}, "*"), allow("other", {"tenant": "other"}, "*"),
                 allow("ada", {"actor": "ada"}, "read", "change"),
                 allow("blind", {"actor": "blind"}, "admin"),
                 allow("reader", {"actor": "reader"}, "admin", "read")]
        self.serve("--query-timeout", 0, *options, "--identities",
                   self.write_identities(root={}, ada={}, blind={}, reader={},
                                         eve={"tenant": "other"}),
                   "--policy", self.write_file("policy.yaml", {"version": 1, "rules": rules}),
                   graphs=[self.graph, f"other/{self.graph.name}={foreign}"])

    def begin(self, path, body=None, **headers):
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        connection.request("POST" if body else "GET", self.path(path), body and json.dumps(body),
                           {"Authorization": "Bearer token-ada", **headers})
        return connection

    def listed(self, actor="root"):
        return self.post("commands/activity/list", token=f"token-{actor}")["rows"]

    def running(self):
        """Waits for the statement of the only request."""
        (row,) = self.wait_until(lambda: [row for row in self.listed() if row["statement"]])
        return row

    def cancel(self, row, actor="root", status=200):
        self.post("commands/activity/cancel", {"id": row["id"]}, status=status,
                  token=f"token-{actor}")

    def assert_cancelled(self, connection):
        response = connection.getresponse()
        error = json.load(response)
        self.assertEqual((response.status, error["code"], error["error"]),
                         (503, "cancelled", CANCELLED))
        self.assertEqual(self.listed(), [])

    def test_only_an_administrator_of_the_graph_sees_and_cancels(self):
        self.launch("--max-reads", 1)
        client = self.begin("query", ENDLESS | {"params": {"unused": "x" * 200_000}})
        row = self.running()
        self.assertEqual(
            [row[name] for name in ("actor", "tenant", "graph", "route", "statement")],
            ["ada", "default", self.graph.name, "query", ENDLESS["query"]])
        self.assertGreater(row["memory_bytes"], 200_000)
        self.assertEqual([each["statement"] for each in self.listed("blind")], [None])
        self.assertEqual([each["statement"] for each in self.listed("reader")], [ENDLESS["query"]])
        self.assertEqual(self.listed("eve"), [])
        self.post("commands/activity/list", status=403, token="token-ada")
        self.cancel(row, "eve", 404)
        self.cancel(row, "ada", 403)
        self.cancel(row, "blind")
        self.assert_cancelled(client)
        self.cancel(row, status=404)

    def test_cancelled_write_changes_nothing(self):
        self.launch()
        before = self.commits()
        client = self.begin("mutate", ENDLESS | {"query": SPIN + "CREATE (:Person {name: 'Dan'})"})
        row = self.running()
        self.assertEqual([each["statement"] for each in self.listed("reader")], [None])
        self.cancel(row)
        self.assert_cancelled(client)
        self.assertEqual(self.commits(), before)

    def test_memory_includes_that_of_the_statement(self):
        self.launch()
        client = self.begin("query", ENDLESS | {"query": (
            "UNWIND range(1, 50000) AS i WITH collect(i) AS kept "
            + SPIN.replace("WITH", "WITH kept,") + "RETURN n, size(kept)")})
        self.wait_until(lambda: self.running()["memory_bytes"] >= 50_000 * 4)
        self.cancel(self.running())
        self.assert_cancelled(client)

    def test_upload_stream_and_tool_are_cancelled(self):
        self.launch("--client-timeout", 600)
        upload = self.begin("load", {"data": ""}, **{"Content-Length": "1000"})
        self.cancel(*self.wait_until(self.listed))
        self.assert_cancelled(upload)
        stream = self.begin("changes/stream").getresponse()
        self.cancel(*self.listed())
        with self.assertRaises(http.client.IncompleteRead) as cut:
            stream.read()
        self.assertIn(CANCELLED.encode(), cut.exception.partial)
        agent = self.begin("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                    "params": {"name": "query", "arguments": ENDLESS}})
        self.cancel(self.running())
        self.assertIn(CANCELLED.encode(), agent.getresponse().read())

    def test_command_line(self):
        self.assertEqual(self.json("activity list")["rows"], [])
        self.refused("not_found", "activity cancel 1")
        self.launch()
        self.write_file("endless.cypher", ENDLESS["query"])
        client = self.spawn(f"query --file {self.folder}/endless.cypher")
        self.running()
        (row,) = self.json("activity list")["rows"]
        self.assertEqual((row["route"], row["statement"]), ("command_query", ENDLESS["query"]))
        self.assertEqual(self.json(f"activity cancel {row['id']}"), {"cancelled": row["id"]})
        self.assertIn(CANCELLED, client.stdout.read())

    def test_requests_come_and_go_while_they_are_cancelled(self):
        self.launch()

        def client():
            """Returns the outcomes. A cancellation may also close the connection."""
            outcomes = set()
            with contextlib.closing(self.server.connect()) as connection:
                for _ in range(40):
                    try:
                        body = exchange(connection, "POST", self.path("query"), ENDLESS | {
                            "query": "UNWIND range(1, 2000) AS n RETURN sum(n) AS n"},
                            token="token-ada").json()
                        outcomes.add(body.get("error") or body["rows"][0]["n"])
                    except ConnectionError:
                        connection.close()
            return outcomes

        with concurrent.futures.ThreadPoolExecutor() as pool:
            clients = [pool.submit(client) for _ in range(3)]
            while not all(each.done() for each in clients):
                for row in self.listed():
                    response = self.request("POST", "commands/activity/cancel", {"id": row["id"]},
                                            token="token-root")
                    self.assertIn(response.status, (200, 404))
        for each in clients:
            self.assertLessEqual(each.result(), {2000 * 2001 // 2, CANCELLED})
        self.assertEqual(self.listed(), [])


if __name__ == "__main__":
    unittest.main()
