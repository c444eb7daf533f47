# SPDX-License-Identifier: Apache-2.0
"""Creating and deleting graphs, deployments and stored queries."""

import json
import pathlib
import unittest

from server_case import BRAID, ServerCase

SCHEMA = "node Item { name: String @key  size: I32? }"
QUERIES = """query names() { match { $i: Item } return { $i.name } }
query add($name: String) { insert Item { name: $name, size: 1 } }"""
YEAR = "// @param $day: Date\nRETURN $day.year AS year\n"
SHOP = {"schema": "item.pg", "queries": "queries/"}
PROVIDER = {"base_url": "http://127.0.0.1:0/v1", "api_key": "${TEST_KEY}"}


def policy(actor):
    return {"version": 1, "rules": [
        {"id": "all", "allow": {"actors": {"actor": actor}, "actions": ["*"]}}]}


def steps(plan):
    return [(step["graph_id"], step["action"]) for step in plan["steps"]]


class Clusters(ServerCase):
    def setUp(self):
        super().setUp()
        (self.folder / "queries").mkdir()
        self.write_file("item.pg", SCHEMA)
        self.write_file("queries/item.gq", QUERIES)
        self.write_file("queries/year.cypher", "\ufeff" + YEAR.replace("\n", "\r\n"))
        self.declare(graphs={"shop": SHOP})

    def declare(self, **sections):
        self.write_file("cluster.yaml", {"version": 1, **sections})

    def cli(self, words, code=None):
        done = self.run_program([BRAID, *words.split(), "--json"])
        self.assertEqual(done.returncode != 0, code is not None, (done.stdout, done.stderr))
        result = json.loads(done.stderr if code else done.stdout)
        self.assertEqual(result.get("code"), code, result)
        return result

    def serve_cluster(self, *options):
        self.serve("--cluster", ".", *options, graphs=[])

    def names(self, **options):
        return [row["i.name"] for row in self.post("/graphs/shop/queries/names", **options)["rows"]]

    def test_a_recreated_graph_inherits_nothing_and_survives_a_retried_delete(self):
        self.cli("init plain.braid --schema item.pg")
        self.serve(graphs=["plain.braid"])
        self.assertEqual(self.get("/graphs/plain/schema"), self.get("/graphs/plain.braid/schema"))
        self.call("DELETE", "/graphs/plain", status=400)
        self.assertFalse((self.folder / "plain.braid.cluster").exists())
        new = {"graph_id": "new", "schema": SCHEMA}
        write = {"query": QUERIES, "name": "add", "params": {"name": "a"}}
        create, delete = {"Idempotency-Key": "c"}, {"Idempotency-Key": "d"}
        first = self.post("/graphs", new, headers=create)
        for change, status in [({}, 409), ({"if_not_exists": True}, 200), ({"schema": "?"}, 400),
                               ({"graph_id": "../x"}, 400), ({"graph_id": "plain"}, 409)]:
            self.post("/graphs", new | change, status=status)
        self.post("/graphs", new | {"graph_id": "other"}, headers=create, status=409)
        self.post("/graphs/new/mutate", write, headers=create)
        self.call("DELETE", "/graphs/new", headers=delete)
        self.assertEqual(self.post("/graphs", new, headers=create), first | {"replayed": True})
        self.get("/graphs/new/schema", status=404)
        second = self.post("/graphs", new)
        self.server.kill()
        self.serve(graphs=["plain.braid"])
        self.assertTrue(self.call("DELETE", "/graphs/new", headers=delete)["replayed"])
        self.call("DELETE", f"/graphs/new?incarnation={first['incarnation']}", status=412)
        self.assertIsNone(self.post("/graphs/new/export"))
        self.post("/graphs/new/mutate", write | {"params": {"name": "b"}}, headers=create)
        self.assertEqual([path.name for path in self.folder.glob("*/braid-data/graphs/*")],
                         [second["incarnation"]])
        self.assertEqual(self.cli("verify plain.braid")["findings"], [])

    def test_a_running_server_follows_the_file_and_destruction_needs_approval(self):
        self.assertEqual(steps(self.cli("cluster plan")),
                         [("shop", "create_graph"), ("shop", "set_queries")])
        self.assertFalse((self.folder / "braid-data").exists())
        self.serve_cluster()
        self.assertEqual(self.cli("cluster apply --as ada")["actor_id"], "ada")
        self.assertIsNone(self.cli(f"cluster apply --server {self.server.url}")["commit"])
        self.post("/graphs", {"graph_id": "scratch", "schemaless": True})
        self.post("/graphs/shop/queries/add", {"params": {"name": "a"}})
        year = "/graphs/shop/queries/year"
        self.assertEqual(self.post(year, {"params": {"day": "2024-03-05"}})["rows"],
                         [{"year": 2024}])
        self.post(year, {"params": {"day": True}}, status=400)
        listed = self.cli(f"queries list {self.server.url}/graphs/shop")["queries"]
        self.assertEqual([query["name"] for query in listed], ["add", "names", "year"])
        self.write_file("item.pg", SCHEMA.replace("I32?", "I32?  @range(size, 5..9)"))
        self.write_file("queries/item.gq", QUERIES.splitlines()[0])
        self.cli("cluster apply", "constraint_violation")
        self.write_file("item.pg", "node Item { name: String @key }")
        self.cli("cluster apply", "confirmation_required")
        approved = f"cluster apply --approve {self.cli('cluster plan')['plan_id']}"
        self.assertIn(("shop", "drop_data"), steps(self.cli(approved)))
        self.assertNotIn("size", self.get("/graphs/shop/schema")["schema_source"])
        self.declare(graphs={})
        self.cli(approved, "precondition_failed")
        self.assertEqual(self.names(), ["a"])
        self.cli(f"cluster apply --approve {self.cli('cluster plan')['plan_id']}")
        self.assertEqual([one["graph_id"] for one in self.get("/graphs")["graphs"]], ["scratch"])

    def test_tenants_policies_and_providers_are_confined(self):
        self.environment["TEST_KEY"] = "secret"
        self.write_file("policy.yaml", policy("ada"))
        tenant = {"graphs": {"shop": SHOP}, "providers": {"embedding": {"p": PROVIDER}},
                  "policies": {"p": {"file": "policy.yaml", "applies_to": ["cluster", "shop"]}}}
        self.declare(graphs={"private": SHOP}, tenants={"acme": tenant})
        self.cli("cluster apply")
        self.serve_cluster("--identities",
                           self.write_identities(ada={"tenant": "acme"}, bob={"tenant": "acme"}))
        self.assertEqual(len(self.get("/graphs", token="token-ada")["graphs"]), 1)
        self.assertEqual(self.get("/graphs/discovery", token="token-bob")["graphs"], [])
        self.call("DELETE", "/graphs/private", token="token-ada", status=404)
        self.call("DELETE", "/graphs/shop", token="token-bob", status=403)
        self.environment["BRAID_TOKEN"] = "token-ada"
        remote = f"cluster apply --server {self.server.url}"
        self.declare(tenants={"default": {}})
        self.cli(remote, "denied")
        for change in {"api_key": "${OTHER_KEY}"}, {"base_url": self.server.url}:
            self.declare(**tenant | {"providers": {"embedding": {"p": PROVIDER | change}}})
            self.cli(remote, "denied")
        self.write_file("policy.yaml", policy("bob"))
        self.declare(**tenant | {"graphs": {"shop": SHOP | {"embedding_provider": "p"}}})
        self.assertIn(("shop", "set_embedding_provider"), steps(self.cli(remote)))
        self.assertEqual(self.names(token="token-bob"), [])
        self.get("/graphs/shop/schema", token="token-ada", status=403)

    def test_a_graph_that_refuses_its_schema_keeps_its_configuration(self):
        self.serve_cluster()
        self.cli("cluster apply")
        self.post("/graphs/shop/queries/add", {"params": {"name": "a"}},
                  headers={"Braid-Fence": "1:1"})
        self.write_file("item.pg", SCHEMA + " node Other { n: I32 }")
        self.declare(graphs={"shop": {"schema": "item.pg"}})
        self.cli("cluster apply", "schema_conflict")
        self.assertEqual([one["status"] for one in self.cli("cluster status")["deployments"]],
                         ["failed", "applied"])
        self.assertEqual(self.names(), ["a"])

    def test_a_damaged_graph_does_not_stop_the_others(self):
        self.declare(graphs={"broken": SHOP, "shop": SHOP})
        self.cli("cluster apply")
        stamp = pathlib.Path(self.cli("cluster status")["graphs"][0]["path"]) / "FORMAT"
        intact = stamp.read_bytes()
        stamp.write_text("damaged")
        self.serve_cluster()
        self.assertEqual([graph["state"] for graph in self.get("/graphs")["graphs"]],
                         ["blocked", "ready"])
        self.get("/graphs/broken/schema", status=503)
        self.assertEqual(self.names(), [])
        stamp.write_bytes(intact)
        self.cli("cluster apply")
        self.get("/graphs/broken/schema")

    def test_errors_name_their_place(self):
        bomb = "a0: &a0 x\n" + "".join(f"a{i + 1}: &a{i + 1} [*a{i}, *a{i}]\n" for i in range(40))
        for file, text, code, expected in [
            ("queries/year.cypher", "RETURN $x", "type_error", "$x has no type"),
            ("queries/year.cypher", "\n// @param x\nRETURN 1", "parse_error", "year.cypher:2"),
            ("queries/item.gq", QUERIES.replace("size", "sise"), "type_error", "item.gq:2:"),
            ("cluster.yaml", "version: 1\ngrahps: {}", "bad_request", "yaml:2: grahps"),
            ("cluster.yaml", "version: 1\ngraphs: {a: {schema: ../x}}", "bad_request", "inside"),
            ("cluster.yaml", "a: 1\na: 2", "parse_error", "yaml:2"),
            ("cluster.yaml", "a: &a [*a]", "parse_error", "alias"),
            ("cluster.yaml", "[" * 5000, "parse_error", "nested"),
            ("cluster.yaml", "[" * 200_000, "resource_limit", "brackets"),
            ("cluster.yaml", bomb, "parse_error", "expand"),
        ]:
            with self.subTest(expected):
                self.write_file(file, text)
                self.assertIn(expected, self.cli("cluster validate", code)["message"])


if __name__ == "__main__":
    unittest.main()
