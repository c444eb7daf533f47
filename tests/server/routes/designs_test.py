# SPDX-License-Identifier: Apache-2.0
"""Each test shows the whole claim of one row in docs/user/start/designs.md."""

import concurrent.futures
import datetime as dt
import json
import unittest

from api_case import cypher, jsonl
from graph_case import BRAID, SCHEMA, node
from server_case import ServerCase, attempts

CLAIM = "work claim --max-tenant-in-flight 99 --lease 1h"
POLICY = """
version: 1
rules:
  - {id: all, allow: {actors: "*", actions: ["*"]}}
row_rules:
  - {actors: {actor: bob}, type: Person, where: row.age >= 40}
row_rules_exempt:
  - {actor: ann}
"""


class WritePath(ServerCase):
    def test_an_empty_table_empties_its_type_only_when_asked(self):
        self.create(SCHEMA + "node Alert { name: String @key }",
                    [node("Ada"), node("fire", "Alert"), node("flood", "Alert")])
        before = self.commits()
        load = "load --mode overwrite --yes --type Alert --data - --json"
        names = "MATCH (n) RETURN n.name ORDER BY n.name"
        unasked = self.start(load, data="name\n")
        self.assertIn("--allow-empty", unasked.stderr.decode())
        self.assertEqual((self.commits(), self.query(names)),
                         (before, [("Ada",), ("fire",), ("flood",)]))
        receipt = json.loads(self.output(load, "--allow-empty", data="name\n"))
        self.assertEqual((self.commits(), self.query(names)),
                         ([receipt["commit"], *before], [("Ada",)]))
        self.assertEqual(len(self.query(names, f"--at {before[0]}")), 3)
        self.verify()

    def lone_statements_all_succeed(self):
        def send(text):
            return self.post("mutate", cypher(text)).get("rows")

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            ages = pool.map(send, ["MATCH (p:Person {name: 'Bob'}) SET p.age = p.age + 1 "
                                   "RETURN p.age AS age"] * 32)
            self.assertCountEqual(ages, [[{"age": age}] for age in range(41, 73)])
            send("UNWIND range(1, 32) AS i CREATE (:Person {name: 'p' + i, age: -i})")
            ages = pool.map(send, ["MATCH (p:Person) WHERE p.age < 0 WITH p, p.age AS age "
                                   "ORDER BY age LIMIT 1 DELETE p RETURN age"] * 32)
            self.assertCountEqual(ages, [[{"age": age}] for age in range(-32, 0)])

    def a_transaction_whose_read_has_changed_fails(self):
        path = f"transactions/{self.post('transactions', {})['id']}"
        self.post(f"{path}/run", cypher("MATCH (p:Person {name: 'Alice'}) RETURN p.age"))
        self.post("mutate", cypher("MATCH (p:Person {name: 'Alice'}) SET p.age = 31"))
        self.post(f"{path}/run", cypher("CREATE (:Person {name: 'Twin', age: 30})"))
        self.assertEqual(self.post(f"{path}/commit", status=409)["code"], "read_set_changed")
        self.assertEqual(self.values("age"), {"Alice": 31, "Bob": 72})

    def an_overtaken_overwrite_fails(self):
        rows = jsonl(*map(node, ("Bob", "Carol", "New")), *(node(f"p{i}") for i in range(500)))
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            for _ in attempts():  # until an update commits between a load's snapshot and its commit
                self.post("mutate", cypher("MATCH (p:Person {name: 'New'}) DELETE p"))
                load = pool.submit(self.request, "POST", "load/ndjson?mode=overwrite", rows,
                                   {"Content-Type": "application/x-ndjson"})
                while not load.done():
                    self.post("mutate", cypher("MATCH (p:Person {name: 'Bob'}) "
                                               "SET p.age = coalesce(p.age, 0) + 1"))
                if (response := load.result()).status != 200:
                    break
        self.assertEqual((response.status, response.json()["code"]), (409, "read_set_changed"))
        self.assertNotIn("New", self.people())

    def test_only_an_overwrite_or_a_transaction_gets_read_set_changed(self):
        self.create()
        self.serve()
        self.lone_statements_all_succeed()
        self.a_transaction_whose_read_has_changed_fails()
        self.an_overtaken_overwrite_fails()


class Statements(ServerCase):
    def test_sql_writes_are_ordinary_commits(self):
        self.create(branches=["b"])
        sql = "mutate --lang sql --branch b -e"
        for key, (text, ages, edges) in enumerate([
            ("INSERT INTO Person (name, age) VALUES ('Dan', 7), ('Eve', 8) /* remark */",
             {"Alice": 30, "Bob": 40, "Dan": 7, "Eve": 8}, [("Bob", "Carol")]),
            ("UPDATE Person SET age = age + 1 WHERE age < 10 /* remark */",
             {"Alice": 30, "Bob": 40, "Dan": 8, "Eve": 9}, [("Bob", "Carol")]),
            ("DELETE FROM Person WHERE name = 'Bob' /* remark */",
             {"Alice": 30, "Dan": 8, "Eve": 9}, [])]):
            before = self.commits("--branch b")
            receipt = self.json(sql, text, f"--key={key}")
            self.assertEqual(self.json(sql, text, f"--key={key}"), receipt | {"replayed": True})
            self.assertEqual(self.commits("--branch b"), [receipt["commit"], *before])
            self.assertEqual((self.values("age", "--branch b"), self.edges("--branch b")),
                             (ages, edges))
        before = self.commits("--branch b")
        self.refused("constraint_violation", sql, "UPDATE Person SET email = 'same'")
        self.assertEqual((self.commits("--branch b"), self.values("email", "--branch b")),
                         (before, {}))
        self.assertEqual(self.values("age"), {"Alice": 30, "Bob": 40})
        self.merge("b")
        self.assertEqual(self.values("age"), ages)
        stored = b"".join(path.read_bytes() for path in self.graph.rglob("*") if path.is_file())
        self.assertEqual((b"Dan" in stored, b"remark" in stored), (True, False))
        self.verify()

    def test_a_staged_read_sees_the_permitted_rows_and_its_own_writes(self):
        def send(actor, text):
            answer = self.post("graphql", {"query": text}, token=f"token-{actor}")
            self.assertNotIn("errors", answer)
            return answer["data"]

        def names(actor, directive='@transaction(id: "t")'):
            data = send(actor, f"query {directive} {{ personList {{ name }} personCount }}")
            self.assertEqual(data["personCount"], len(data["personList"]))
            return sorted(row["name"] for row in data["personList"])

        self.create()
        self.serve("--identities", self.write_identities(ann={}, bob={}),
                   "--policy", self.write_file("policy.yaml", POLICY))
        for actor, name in ("ann", "Dan"), ("bob", "Eve"):
            send(actor, 'mutation { beginTransaction(id: "t") { id } }')
            send(actor, 'mutation @transaction(id: "t") '
                        f'{{ createPerson(input: {{name: "{name}", age: 50}}) {{ name }} }}')
        self.assertEqual((names("bob"), names("bob", "")), (["Bob", "Eve"], ["Bob"]))
        self.assertEqual(names("ann"), ["Alice", "Bob", "Carol", "Dan"])
        hidden = ('query @transaction(id: "t") { a: person(name: "Alice") { age } '
                  'b: person(name: "Bob") { knows { name } } }')
        self.assertEqual(send("bob", hidden), {"a": None, "b": {"knows": []}})
        self.assertEqual(send("ann", hidden),
                         {"a": {"age": 30}, "b": {"knows": [{"name": "Carol"}]}})


class Work(ServerCase):
    def setUp(self):
        super().setUp()
        self.create()

    def test_the_backoff_doubles_up_to_its_limit(self):
        """Each case has 40 items. That no delay is in the upper half has a chance of 2^-40."""
        self.serve()

        def work(verb, **fields):
            return self.post(f"commands/work/{verb}", {"tenant": tenant, **fields})

        def fail(name):
            """Returns the delay, or None if the item is not due."""
            claim = work("claim", id=name, max_tenant_in_flight=99, lease="1h")
            if claim["outcome"] == "empty":
                return None
            work("finish", id=name, epoch=claim["epoch"], outcome="retry")
            item = work("show", id=name)
            self.assertEqual(item["state"], "ready")
            updated = dt.datetime.fromisoformat(item["updated"])
            due = dt.datetime.fromisoformat(item["not_before"] or item["updated"])
            return (due - updated) / dt.timedelta(milliseconds=1)

        tenant = "short"
        names = [f"i{number}" for number in range(40)]
        for name in names:
            work("submit", queue="q", id=name, payload="p", backoff="20ms", max_backoff="50ms")
        for ceiling in 20, 40, 50, 50:
            delays = [next(delay for _ in attempts() if (delay := fail(name)) is not None)
                      for name in names]
            self.assertTrue(ceiling / 2 < max(delays) <= ceiling, (ceiling, delays))
            self.assertGreater(len(set(delays)), 1)
        tenant = "long"
        work("submit", queue="q", id="a", payload="p", backoff="30000d", max_backoff="30000d")
        self.assertIsNotNone(fail("a"))
        self.assertIsNone(fail("a"))

    def test_payloads_and_reasons_are_free_text_of_up_to_4_kib(self):
        full = "Dear Ada,\n\t'é' \"*\" $(x) {".ljust(4095, ".")
        self.assertEqual(len(full.encode()), 4096)
        for name, end, option in (("a", "finish a --epoch 1", "result"),
                                  ("b", "finish b --epoch 1 --outcome failed", "reason"),
                                  ("c", "defer c --epoch 1 --delay 1h", "reason"),
                                  ("d", "cancel d", "reason")):
            submit = f"work submit --queue q --id {name} --payload"
            self.refused("resource_limit", submit, full + ".")
            self.json(submit, full)
            if "--epoch" in end:
                self.assertEqual(self.json(f"{CLAIM} --id {name}")["payload"], full)
            self.refused("resource_limit", f"work {end} --{option}", full + ".")
            self.json(f"work {end} --{option}", full)
            item = self.json(f"work show {name}")
            self.assertEqual((item["payload"], item[option]), (full, full))


class Identifiers(ServerCase):
    def test_keys_and_purposes_are_text_that_outlives_an_erasure(self):
        self.create(rows=None)
        self.json("load --data - --as ada-the-actor --key ada-the-key --purpose ada-the-purpose",
                  data=jsonl(node("ada-the-row"), *(node(f"p{i}") for i in range(5000))))
        whole = self.graph
        # A restore from just before the commit finds the bulk write under way, and rolls it back.
        cut = dt.datetime.fromisoformat(self.log()[0]["committed"]) - dt.timedelta(milliseconds=1)
        self.braid("backup copy")
        done = self.run_program([BRAID, "restore", "copy", "cut",
                                 "--at", cut.isoformat()])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.graph = self.folder / "cut"
        self.braid("erase --actor-name ada-the-actor --yes")
        listed = json.loads(self.run_program([BRAID, "recovery", "list", "cut", "--json"]).stdout)
        self.assertEqual([(row["outcome"], row["key"]) for row in listed["rows"]],
                         [("rolled_back", "ada-the-key")])

        self.graph = whole
        self.braid("erase --node Person ada-the-row --yes")
        self.braid("erase --actor-name ada-the-actor --yes")
        load = self.log()[-1]
        self.assertEqual((load["key"], load["purpose"]), ("ada-the-key", "ada-the-purpose"))
        self.assertNotEqual(load["actor"], "ada-the-actor")
        self.assertEqual(self.query("MATCH (p:Person) RETURN count(*)"), [(5000,)])


if __name__ == "__main__":
    unittest.main()
