# SPDX-License-Identifier: Apache-2.0
"""Checks read what the merge will commit. BRAID_CHECK_SEEDS sets the number of random merges."""

import base64
import itertools
import os
import random
import unittest

from server_case import BRAID, ServerCase

# isort: split
from graph_case import SCHEMA, edge, node
from tiers import sized

BULK_ROWS = 4200
WORDS = ["red", "green", "blue"]
ITEMS = """
node Item {
  name: String @key
  size: I32 @index
  code: String @unique
  serial: I64
  text: String @index
  place: Vector(2) @index
  note: String?
}
edge Link: Item -> Item @transitive
"""
# Each is the old text, the new text, and the name that `note` has afterwards.
SCHEMA_CHANGES = [
    ("note: String?", 'remark: String? @rename_from("note")', "remark"),
    ("  note: String?\n", "", None),
    ("serial: I64", "serial: I64 @unique", "note"),
    ("serial: I64", "serial: I64 @index", "note"),
    ("size: I32", "extra: Bool?\n  size: I64", "note"),
]


class ChecksCase(ServerCase):
    def command_line(self, command, *more):
        words = command.split()
        if words[0] != "request":
            return super().command_line(command, *more)
        return [BRAID, *words[:2], str(self.graph), *words[2:], *more]

    def use_server(self):
        name = str(self.graph).rpartition("/")[2]
        self.graph = f"{self.serve().url}/graphs/{name}"

    def protect(self, checks):
        self.braid("branch unprotect main")
        self.braid("branch protect main --approvals 0",
                   *(f"--check={name}={query}" for name, query in checks.items()))

    def propose(self, checks, source="draft"):
        self.protect(checks)
        self.number = self.json(f"request open {source} --title change")["request"]
        return self.check()

    def check(self):
        self.readiness = self.json(f"request check {self.number}")
        self.assertEqual(self.readiness["conflicts"], [])
        return {each["name"]: each for each in self.readiness["checks"]}

    def merge_command(self):
        return f"request merge {self.number} --commit {self.readiness['commit']}"

    def rows(self, result):
        self.assertIsNone(result["error"], result["name"])
        return [tuple(row.values()) for row in result["rows"]]

    def cypher(self, branch, text):
        self.braid(f"mutate --branch {branch} --lang cypher -e", text)


class RandomMerges(ChecksCase):
    """Each branch changes its own rows, so one model receives the changes of both."""

    def item(self, name):
        serial = next(self.serials)
        data = {"name": name, "size": self.random.randrange(5), "code": f"c{serial}",
                "serial": serial, "text": self.random.choice(WORDS), "place": [1.0, serial % 2],
                "note": f"n{serial}"}
        self.items[name] = data
        if self.is_typed:
            return {"type": "Item", "data": data}
        return {"id": name, "labels": ["Item"], "data": data}

    def link(self, name):
        # Only the nodes of the link's own side, or those that neither side deletes.
        ends = [each for each in self.items if each[0] in (name[0], "k")][:40]
        self.links[name] = source, target = self.random.sample(ends, 2)
        return {"edge": "Link", "id": name, "from": source, "to": target, "data": {}}

    def some(self, rows, side, count):
        own = [name for name in rows if name[0] == side]
        return self.random.sample(own, min(count, len(own)))

    def change(self, branch, side, added):
        gone = self.some(self.items, side, 2)
        self.cypher(branch, f"MATCH (n:Item) WHERE n.name IN {gone} DETACH DELETE n")
        self.items = {name: row for name, row in self.items.items() if name not in gone}
        lost = [name for name, ends in self.links.items() if set(ends) & set(gone)]
        for name in lost:
            del self.links[name]
        # An edge that returns under its id has moved.
        self.put(branch, *map(self.item, self.some(self.items, side, 3)), *map(self.link, lost[1:]))
        self.put(branch, *(self.item(f"{side}n{next(self.serials)}") for _ in range(added)),
                 *(self.link(f"{side}e{next(self.serials)}") for _ in range(4)))
        if self.random.random() < 0.5:  # then the file of the load cannot be adopted
            self.put(branch, *map(self.item, self.some(self.items, side, 2)))
        if self.random.random() < 0.4:
            self.braid("optimize --all")

    def reachable(self, start):
        found, queue = {start}, [start]
        for at in queue:
            new = {target for source, target in self.links.values() if source == at} - found
            found |= new
            queue.extend(new)
        return found

    def expectations(self, earlier, note):
        """Queries that bind `x`, each with the values that the model gives it."""
        items, links = self.items.values(), list(self.links.values())
        sought = [*earlier, *list(items)[:40], *list(items)[-5:]]
        serials, codes = ([row[key] for row in sought] for key in ("serial", "code"))

        def names(query, holds):
            return f"{query} WITH n.name AS x", [row["name"] for row in items if holds(row)]

        text = ("search.text('Item', 'text', 'red', {limit: 10000})" if self.is_typed else
                "db.index.fulltext.queryNodes('words', 'red')")
        vector = ("search.vector('Item', 'place', [1, 0], {limit: 10000}) YIELD node AS n, "
                  "distance WHERE distance < 0.01" if self.is_typed else
                  "db.index.vector.queryNodes('near', 10000, [1.0, 0.0]) YIELD node AS n, "
                  "score WHERE score > 0.99")
        return {
            "rows": ("MATCH (n:Item) WITH [n.name, n.size, n.code] AS x",
                     [[row["name"], row["size"], row["code"]] for row in items]),
            "note": (("MATCH (n:Item) UNWIND keys(n) AS k WITH n, k "
                      "WHERE k =~ '(not|rem).*' WITH [k, n[k]] AS x"),
                     [[note, row["note"]] for row in items if note]),
            **{f"out{i}": names(f"MATCH (:Item {{name: 'k{i}'}})-[:Link]-(n) WITH DISTINCT n",
                                lambda row, i=i: {f"k{i}", row["name"]} in map(set, links))
               for i in range(4)},
            "edges": ("MATCH (a)-[:Link]->(b) WITH [a.name, b.name] AS x", links),
            "index": names("MATCH (n:Item {size: 2})", lambda row: row["size"] == 2),
            "unique": names(f"MATCH (n:Item) WHERE n.code IN {codes}",
                            lambda row: row["code"] in codes),
            "newest": names(f"MATCH (n:Item {{code: '{codes[-1]}'}})",
                            lambda row: row["code"] == codes[-1]),
            "serial": names(f"MATCH (n:Item) WHERE n.serial IN {serials}",
                            lambda row: row["serial"] in serials),
            "text": names(f"CALL {text} YIELD node AS n", lambda row: row["text"] == "red"),
            "vector": names(f"CALL {vector}", lambda row: row["place"][1] == 0),
            "closure": (("MATCH (:Item {name: 'k0'})-[:Link*]->(n) WITH DISTINCT n "
                         "WHERE n.name <> 'k0' WITH n.name AS x"), self.reachable("k0") - {"k0"}),
            "algorithm": (("MATCH (s:Item {name: 'k1'}) CALL algo.distances(s) YIELD node "
                           "WITH node.name AS x"), self.reachable("k1")),
        }

    def create_items(self):
        self.items, self.links, self.serials = {}, {}, itertools.count()
        if self.is_typed:
            self.create(ITEMS, [])
        else:
            self.create("schemaless", [])
            self.cypher("main", "CREATE INDEX FOR (n:Item) ON n.size;"
                        "CREATE CONSTRAINT FOR (n:Item) REQUIRE n.code IS UNIQUE;"
                        "CREATE FULLTEXT INDEX words FOR (n:Item) ON EACH [n.text];"
                        "CREATE VECTOR INDEX near FOR (n:Item) ON n.place")
        self.load([self.item(f"{side}{i}") for side in "kst" for i in range(6)] +
                  [self.link(f"{side}l{i}") for side in "st" for i in range(14)])
        self.braid("branch create draft")

    def merge_once(self, seed):
        self.random = random.Random(seed)
        kind = seed // 2 % 9
        self.is_typed = kind < 7
        self.create_items()
        if self.random.random() < 0.5 and not self.location:
            self.use_server()  # its caches outlive a preview; otherwise the handle is read-only
        earlier = list(self.items.values())
        old, new, note = SCHEMA_CHANGES[kind] if kind < len(SCHEMA_CHANGES) else ("", "", "note")
        if note is None:  # a change to the dropped property would be a conflict
            self.load([self.link("tl")])
        elif kind != 5:  # a fast-forward
            self.change("main", "t", 3)
        target = dict(self.items)
        self.change("draft", "s", BULK_ROWS if seed % 2 else 3)
        if old:
            self.apply(ITEMS.replace(old, new), "--branch draft --yes")
        elif kind == 8:
            self.cypher("draft", "CREATE INDEX FOR (n:Item) ON n.serial")
        model = self.expectations(earlier, note)
        checks = {name: f"{query} ORDER BY x RETURN collect(x) AS found"
                  for name, (query, _) in model.items()}
        expected = [(sorted(values),) for _, values in model.values()]
        everything = " UNION ALL ".join(checks.values())
        before = self.query(everything)
        results = self.propose({
            **checks, "diff": "CALL history.diff('HEAD~') YIELD kind, id, is_edge "
                              "WHERE NOT is_edge AND kind <> 'schema' "
                              "WITH DISTINCT id ORDER BY id RETURN collect(id)"})
        changed = [name for name in target | self.items if target.get(name) != self.items.get(name)]
        self.assertTrue(self.rows(results["diff"]) == [(sorted(changed),)])
        for name, row in zip(checks, expected, strict=True):
            self.assertTrue(self.rows(results[name]) == [row], name)
        self.assertTrue(self.query(everything) == before)
        self.protect({"count": "MATCH (n:Item) WITH count(n) AS items "
                               f"WHERE items <> {len(self.items)} RETURN items"})
        self.braid(self.merge_command())
        for name, row, found in zip(checks, expected, self.query(everything), strict=True):
            self.assertTrue(found == row, name)
        self.verify()

    def test_preview_and_commit_agree_with_the_model(self):
        count = int(os.environ.get("BRAID_CHECK_SEEDS", "0"))  # 18 cover every kind
        for seed in range(count) or sized((0, 17), (0, 5, 10, 14, 17)):
            with self.subTest(seed=seed):
                self.merge_once(seed)


class Checks(ChecksCase):
    def diverge(self, schema=SCHEMA):
        self.base = self.create(schema, branches=["draft"])
        self.put("main", node("Dan"))
        self.source = self.put("draft", node("Eve"))

    def test_rows_that_only_the_merged_result_has_block_the_merge(self):
        self.diverge()
        results = self.propose({
            "both": "MATCH (:Person {name: 'Dan'}), (e:Person {name: 'Eve'}) RETURN e.name",
            "gq": 'query q($source: String) { match { $p: Person { name: "Eve" } } '
                  "return { $p.name } }"})
        self.assertEqual([self.rows(each) for each in results.values()], [[("Eve",)]] * 2)
        self.refused("precondition_failed", self.merge_command())
        self.assertNotIn("Eve", self.people())

    def test_reading_stops_after_the_reported_rows(self):
        self.diverge()
        results = self.propose({
            "exact": "UNWIND range(1, 20) AS i RETURN i",
            "endless": "UNWIND range(1, 999999) AS i UNWIND range(1, 999999) AS j RETURN j"})
        self.assertEqual({name: (len(self.rows(each)), each["has_more_rows"])
                          for name, each in results.items()},
                         {"exact": (20, False), "endless": (20, True)})

    def test_history_is_that_of_the_merge(self):
        self.diverge()
        results = self.propose({
            "commits": "RETURN $base, $source",
            "diff": "CALL history.diff($base, $source) YIELD id RETURN DISTINCT id",
            "blame": "MATCH (n:Person {name: 'Eve'}) CALL history.blame(n) YIELD commit "
                     "RETURN DISTINCT commit",
            "head": "CALL history.log() YIELD commit WHERE commit IS NULL RETURN commit"})
        self.assertEqual([self.rows(results[name]) for name in ("commits", "diff", "blame")],
                         [[(self.base, self.source)], [("Eve",)], [(self.source,)]])
        self.assertFalse(results["head"]["passed"])

    def test_the_diff_of_the_merge_has_the_labels_that_the_target_added(self):
        self.create("schemaless", [])
        self.cypher("main", "CREATE (:Item {size: 1}), (:Item {size: 5})")
        self.braid("branch create draft")
        self.cypher("main", "MATCH (n {size: 1}) SET n:Locked")
        self.cypher("draft", "MATCH (n) SET n.size = n.size + 1")
        results = self.propose({"locked": "CALL history.diff('HEAD~', null, {types: ['Locked']}) "
                                          "YIELD property, after RETURN property, after"})
        self.assertEqual(self.rows(results["locked"]), [("size", 2)])

    def test_a_source_from_before_a_rename_is_blocked(self):
        self.diverge()
        self.put("draft", node("Eve", age=9))
        self.apply(SCHEMA.replace("age: I32?", 'years: I32? @rename_from("age")'))
        results = self.propose({"years": "CALL history.diff('HEAD~') YIELD property, after "
                                         "WHERE property = 'years' RETURN after"})
        self.assertEqual(self.rows(results["years"]), [(9,)])
        self.protect({})
        self.assertEqual([each["reason"] for each in self.json("request check 1")["blockers"]],
                         ["renamed"])
        self.refused("precondition_failed", self.merge_command())

    def test_without_a_merge_base_the_diff_starts_at_the_empty_graph(self):
        for in_main in ([], [node("Dan")]):
            self.create(rows=[], branches=["draft"])
            self.put("draft", node("Eve"))
            if in_main:
                self.load(in_main)
            results = self.propose({
                "diff": "CALL history.diff($base, $source) YIELD id RETURN DISTINCT $base, id",
                "count": "MATCH (n) RETURN count(n)"})
            self.assertEqual(self.rows(results["diff"]), [(None, "Eve")])
            self.assertEqual(self.rows(results["count"]), [(1 + len(in_main),)])

    def test_a_removed_name_fails_the_checks_that_use_it(self):
        pets = "node Pet { name: String @key  age: I32?  kind: enum(cat, dog) }\n"
        self.diverge(SCHEMA + pets + "node Toy { name: String @key }")
        self.apply(SCHEMA.replace("age: I32?", 'years: I32? @rename_from("age")').split("edge")[0] +
                   pets.replace("cat, dog", "dog, fish"), "--branch draft --yes")
        disabled = [
            "MATCH (n:Person) WHERE n.age < 0 RETURN n",
            "MATCH (n) WHERE n:Person AND n.age < 0 RETURN n",
            "MATCH (n:Person) WHERE n['age'] < 0 RETURN n",
            "MATCH (n:Person) WHERE properties(n).age < 0 RETURN n",
            "MATCH (n:Toy) RETURN n",
            "MATCH (n) WHERE 'Toy' IN labels(n) RETURN n",
            "MATCH (n:$('Toy')) RETURN n",
            "MATCH (n)-[:KNOWS]->(n) RETURN n",
            "MATCH (n:Pet) CALL apoc.path.expand(n, 'KNOWS>', '', 1, 2) YIELD path RETURN path",
            "MATCH (n:Pet {kind: 'cat'}) RETURN n",
            "CALL history.diff($base, $source) YIELD type, id WHERE type = 'Toy' RETURN id",
            'query q() { match { $p: Pet  $p.kind = "cat" } return { $p.name } }',
            "match { $p: Person  $p.age < 0 } return { $p.name }"]
        results = self.propose({"kept": "MATCH (n:Pet) WITH n WHERE n.age < 0 RETURN n.name",
                                **{f"c{i}": query for i, query in enumerate(disabled)}})
        self.assertEqual([name for name, each in results.items() if not each["error"]], ["kept"])
        self.refused("precondition_failed", self.merge_command())

    def test_only_reads_of_the_merged_result_are_accepted(self):
        self.create()
        for query in ["CREATE (n:Person {name: 'x'}) RETURN n",
                      'query q() { insert Person { name: "x" } }',
                      "CREATE INDEX FOR (n:Person) ON n.age", "EXPLAIN MATCH (n) RETURN n",
                      "LOAD CSV FROM 'file:///a.csv' AS row RETURN row", "RETURN $other",
                      "USE other MATCH (n) RETURN n", "MATCH (n) FINISH", "branch list",
                      "CALL { CALL braid.request.check(1) YIELD ready RETURN ready } RETURN ready",
                      "CALL braid.branch.create('x')", "SELECT 1"]:
            with self.subTest(query=query):
                self.refused("bad_request", "branch protect main --check", f"bad={query}")
        self.assertEqual(self.json("branch protections")["rows"], [])

    def test_a_large_merge_keeps_its_blobs(self):
        self.diverge(SCHEMA.replace("city: String?", "photo: Blob?"))
        photo = "base64:" + base64.b64encode(random.Random(1).randbytes(2 << 20)).decode()
        self.put("draft", node("Eve", photo=photo), *(node(f"p{i}") for i in range(BULK_ROWS)))
        results = self.propose({"photo": "MATCH (n:Person {name: 'Eve'}) RETURN n.photo"})
        self.assertTrue(self.rows(results["photo"]) == [(photo,)])

    def test_an_abandoned_preview_leaves_nothing_in_the_caches(self):
        self.diverge()
        self.use_server()
        self.braid("branch create other")
        self.put("main", node("Fay"))
        query = "MATCH (n:Person {age: 7})-[:Knows]->(m) RETURN m.name, count(*)"
        for branch, friend in (("draft", "Alice"), ("other", "Bob")):
            self.apply(SCHEMA.replace("age: I32?", "age: I32? @index"), f"--branch {branch}")
            self.load([row for i in range(BULK_ROWS)
                       for row in (node(f"p{i}", age=7), edge(f"p{i}", friend))], branch)
            self.delete(branch, "p0")
            self.assertEqual(self.rows(self.propose({"q": query}, branch)["q"]),
                             [(friend, BULK_ROWS - 1)])
        self.assertEqual(self.query(query), [])
        self.verify()


if __name__ == "__main__":
    unittest.main()
