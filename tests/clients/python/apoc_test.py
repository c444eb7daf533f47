# SPDX-License-Identifier: Apache-2.0
"""APOC's procedures give the same results on a schemaless and a typed graph."""

import json
import random
import unittest

import braid
from python_case import FolderCase

SCHEMA = """
node P { k: I64 @key  v: I64?  secret: String? }
node C { k: I64 @key }
edge R: P -> P { w: I64? }
edge AT: P -> C
"""
SAMPLE = """CREATE (a:P {k: 1, v: 1})-[:R {w: 1}]->(b:P {k: 2}), (a)-[:AT]->(:C {k: 9}),
                   (b)-[:R]->(:P {k: 3, secret: 's'})"""
UPSERT = """UNWIND $rows AS row
    CALL apoc.merge.node([row.label], {k: row.a}, {v: 0}, {v: row.w}) YIELD node AS a
    CALL apoc.merge.node(['P'], {k: row.b}) YIELD node AS b
    CALL apoc.merge.relationship(a, 'R', {}, {w: row.w}, b) YIELD rel RETURN count(rel)"""
MERGE_NODES = """UNWIND $keys AS k MATCH (n:P {k: k}) WITH collect(n) AS nodes
    CALL apoc.refactor.mergeNodes(nodes, $config) YIELD node RETURN node.k"""
GUARD = "apoc.util.validatePredicate(n.secret IS NOT NULL, 'no access to %d', [n.k])"


class Schemaless(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.schema))
        self.rng = random.Random(1)

    def rows(self, text, **parameters):
        return [tuple(row) for row in self.graph.query(text, parameters)]

    def edges(self):
        return sorted(self.rows("MATCH (a)-[:R]->(b) RETURN a.k, b.k"))

    def random_graph(self):
        edges = [(self.rng.randrange(8), self.rng.randrange(8)) for _ in range(14)]
        self.graph.mutate("MATCH (n) DETACH DELETE n", all=True)
        self.graph.mutate("""CALL apoc.create.nodes(['P'], [k IN range(0, 7) | {k: k}]) YIELD node
            WITH collect(node) AS n UNWIND $edges AS e
            CALL apoc.create.relationship(n[e[0]], 'R', {}, n[e[1]]) YIELD rel RETURN 1""",
                          {"edges": edges})
        if self.rng.random() < 0.3:
            self.graph.command("optimize")
        return edges

    def test_merges_agree_with_dictionaries(self):
        nodes, edges = {}, {}
        for _ in range(4):
            rows = [{"label": "P", "a": self.rng.randrange(12), "b": self.rng.randrange(16), "w": w}
                    for w in range(25)]
            self.graph.mutate(UPSERT, {"rows": rows})
            for row in rows:
                nodes[row["a"]] = row["w"] if row["a"] in nodes else 0
            for row in rows:
                nodes.setdefault(row["b"])
                edges.setdefault((row["a"], row["b"]), row["w"])
            self.assertCountEqual(self.rows("MATCH (n) RETURN n.k, n.v"), nodes.items())
            self.assertCountEqual(self.rows("MATCH (a)-[r]->(b) RETURN a.k, b.k, r.w"),
                                  [(*ends, w) for ends, w in edges.items()])
        for arguments in ["['P'], {}", "['P'], {k: null}", "[null], {k: 1}"]:
            self.fails(braid.TypeCheckError, self.graph.mutate,
                       f"CALL apoc.merge.node({arguments})")

    def test_merged_nodes_keep_their_edges(self):
        for merges, loops in [(a, b) for a in (False, True) for b in (False, True)] * 3:
            edges, keys = self.random_graph(), self.rng.sample(range(8), 3)
            first = keys[0]
            self.graph.mutate(MERGE_NODES, {"keys": keys + keys, "config": {
                "properties": "discard", "mergeRels": merges, "produceSelfRel": loops}}, all=True)
            kept = [e for e in edges if e == (first, first) or not set(e) & set(keys)]
            moved = [tuple(first if k in keys else k for k in e) for e in edges if e not in kept]
            moved = [e for e in moved if loops or e != (first, first)]
            self.assertEqual(self.edges(), sorted([*kept, *(set(moved) if merges else moved)]))
            self.assertEqual(self.rows("MATCH (n) RETURN count(*)"), [(6,)])

    def test_expansions_agree_with_enumeration(self):
        for depth in [0, 1, 2, 3] * 2:
            edges = self.random_graph()
            trails = [((0,), ())]
            for nodes, used in trails:
                trails.extend(((*nodes, b), (*used, i)) for i, (a, b) in enumerate(edges)
                              if a == nodes[-1] and i not in used and len(used) < depth)
            reached = {nodes[-1] for nodes, _ in trails}
            call = ("MATCH (s:P {k: 0}) CALL apoc.path.%s(s, "
                    "{relationshipFilter: 'R>', maxLevel: $depth, bfs: $bfs}) YIELD ")
            for bfs in (True, False):
                self.assertCountEqual(
                    self.rows(call % "expandConfig" + "path RETURN [n IN nodes(path) | n.k]",
                              depth=depth, bfs=bfs), [(list(nodes),) for nodes, _ in trails])
            [(nodes, count)] = self.rows(call % "subgraphAll" + "nodes, relationships "
                                         "RETURN nodes, size(relationships)", depth=depth, bfs=True)
            self.assertCountEqual([n["k"] for n in nodes], reached)
            self.assertEqual(count, sum(set(e) <= reached for e in edges))

    def test_filters_and_degrees(self):
        self.graph.mutate(SAMPLE)
        for config, expected in {"labelFilter: '-C'": [1, 2, 3], "labelFilter: '>C'": [9],
                                 "labelFilter: '/P'": [2], "denylistNodes: [a]": [2, 3],
                                 "endNodes: [elementId(a)]": [1], "limit: 2": [2, 3],
                                 "minLevel: 9, optional: true": [None]}.items():
            found = self.graph.query(
                f"MATCH (a:P {{k: 1}}), (s:P {{k: 3}}) "
                f"CALL apoc.path.subgraphNodes(s, {{{config}}}) YIELD node RETURN node.k")
            self.assertCountEqual(found.column(), expected, config)
        self.assertEqual(self.rows("MATCH (n:P {k: 1}) RETURN apoc.node.degree(n), "
                                   "apoc.node.degree(n, 'AT>'), apoc.node.degree.in(n)"),
                         [(2, 1, 0)])

    def test_each_row_sees_the_writes_before_it(self):
        self.graph.mutate(SAMPLE)
        self.graph.mutate("MATCH (n:P {k: 1}) UNWIND range(1, 3000) AS i CALL "
                          "apoc.create.setProperty(n, 'v', n.v + 1) YIELD node RETURN i LIMIT 1")
        self.assertEqual(self.rows("MATCH (n:P {k: 1}) RETURN apoc.any.property(n, 'v')"),
                         [(3001,)])

    def test_labels_and_combined_properties(self):
        self.graph.mutate(SAMPLE)
        for text in ["MATCH (n:P {k: 2}) CALL apoc.create.setLabels(n, ['P', 'Q']) YIELD node "
                     "RETURN 1", MERGE_NODES]:
            parameters = {"keys": [1, 2], "config": {"properties": {"k|x": "combine"}}}
            if self.schema:
                self.fails(braid.TypeCheckError, self.graph.mutate, text, parameters)
            else:
                self.graph.mutate(text, parameters)
        if not self.schema:
            self.assertEqual(self.rows("MATCH (n:P:Q) RETURN n.k, n.v"), [([1, 2], 1)])

    def test_schema_discovery(self):
        self.graph.mutate(SAMPLE)
        self.graph.mutate("CREATE CONSTRAINT one FOR (n:P) REQUIRE n.v IS UNIQUE")
        as_created = [("R", "RELATIONSHIP", ["P"], "n"), ("AT", "RELATIONSHIP", ["C"], "n")]
        self.assertEqual(self.rows(
            "CALL apoc.meta.data({sample: 10}) YIELD label, property, type, other, elementType "
            "WHERE label IN ['P', 'R'] RETURN property, type, other, left(elementType, 1)"),
            [("k", "INTEGER", [], "n"), ("secret", "STRING", [], "n"), ("v", "INTEGER", [], "n"),
             *(sorted(as_created) if self.schema else as_created),
             ("w", "INTEGER", [], "r"), ("P", "RELATIONSHIP", ["P"], "r")])
        [(schema,)] = self.rows("CALL apoc.meta.schema()")
        self.assertEqual(schema["P"]["properties"]["v"],
                         {"type": "INTEGER", "unique": True, "indexed": True, "existence": False})
        self.assertEqual(schema["C"]["relationships"]["AT"]["direction"], "in")
        [(nodes, edges)] = self.rows("CALL apoc.meta.graphSample()")
        self.assertEqual([(n["name"], n["count"]) for n in nodes], [("C", 1), ("P", 3)])
        self.assertEqual([(e["type"], e["count"]) for e in edges], [("AT", 1), ("R", 2)])
        self.assertEqual(self.rows("CALL db.schema.relTypeProperties"),
                         [(":`AT`", None, None, False), (":`R`", "w", ["Long"], False)])
        self.assertEqual(self.rows("CALL apoc.schema.nodes() YIELD properties, type, size "
                                   "WHERE properties = ['v'] RETURN type, size"),
                         [("RANGE", 1), ("UNIQUENESS", 0)])
        self.assertEqual(self.rows("CALL apoc.schema.properties.distinct('P', 'k')"),
                         [([1, 2, 3],)])
        self.assertEqual(self.rows("CALL db.awaitIndex('one') RETURN 1"), [(1,)])
        self.fails(braid.NotFoundError, self.graph.at("main~1").query, "CALL db.awaitIndex('one')")

    def test_reads_conflict_with_later_writes(self):
        self.graph.mutate(SAMPLE)
        link = "MATCH (a:P {k: 3}) CREATE (a)-[:R]->(a)"
        for read, write in [
            ("CALL apoc.meta.data()", "CREATE (p:P {k: 4})-[:R]->(p)"),
            ("CALL apoc.meta.stats()", link),
            ("CALL apoc.merge.node(['P'], {k: 5})", "CREATE (:P {k: 5})"), (MERGE_NODES, link),
            ("MATCH (n:C) CALL apoc.path.subgraphAll(n, {}) YIELD relationships RETURN *", link),
        ]:
            transaction = self.graph.transaction(all=True)
            transaction.execute(read, {"keys": [2, 3], "config": {"properties": "discard"}})
            transaction.execute("CREATE (:C {k: 0})")
            self.graph.mutate(write)
            self.fails(braid.ReadSetChangedError, transaction.commit)

    def test_validation_covers_exactly_the_matched_rows(self):
        self.graph.mutate(SAMPLE)
        for text in ["MATCH (n:P) WHERE %s AND n.k < 3", "MATCH (n:P)-[:R]->() WHERE %s",
                     "MATCH (n:P) WHERE %s AND n.k + 1 < 4 AND true",
                     "MATCH (n:P) WHERE %s AND EXISTS { (n)-->() }",
                     "MATCH (n:P), (m:P) WHERE %s AND n.k + 1 = m.k",
                     "MATCH (n:P) WITH * WHERE n.k < 3 WITH * WHERE %s"]:
            self.assertEqual(self.rows(text % GUARD + " RETURN count(*)"), [(2,)], text)
        for text in ["MATCH (n:P) WHERE %s", "MATCH (n:P) WITH %s AS unused",
                     "MATCH (n:P) WHERE %s MATCH (n)-->()", "OPTIONAL MATCH (n:P) WHERE %s",
                     "MATCH (n:P) WHERE %s WITH n WHERE n.k = 1",
                     "WITH 1 AS x WHERE EXISTS { MATCH (n:P) WHERE %s }",
                     "MATCH (m:P) CALL (m) { MATCH (m)-[:R]->(n) WHERE %s RETURN count(n) AS c }"]:
            with self.subTest(text):
                error = self.fails(braid.TypeCheckError, self.rows,
                                   text % GUARD + " RETURN count(*)")
                self.assertIn("no access to 3", str(error))
        for check in ["WHERE " + GUARD, "CALL " + GUARD.replace("Predicate", "")]:
            self.fails(braid.TypeCheckError, self.graph.mutate,
                       f"MATCH (n:P) SET n.v = 7 WITH * {check} RETURN 1", all=True)
        self.assertEqual(self.rows("MATCH (n:P {v: 7}) RETURN n"), [])

    def test_a_level_may_be_a_float(self):
        self.graph.mutate(SAMPLE)
        self.assertEqual(self.rows("MATCH (p:P {k: 3}) CALL apoc.path.subgraphNodes(p, {maxLevel: "
                                   "1.0, limit: 9.0}) YIELD node RETURN node.k"), [(3,), (2,)])
        for call, count in {"path.expand(p, 'R', '', 1.0, -1.0) YIELD path": 2,
                            "path.expand(p, 'R', '', 0, 9223372036854775807) YIELD path": 3,
                            "neighbors.tohop(p, 'R', 2.0) YIELD node": 2,
                            "neighbors.athop(p, 'R', 0.5) YIELD node": 0}.items():
            self.assertEqual(self.rows(f"MATCH (p:P {{k: 3}}) CALL apoc.{call} RETURN count(*)"),
                             [(count,)], call)

    def test_elements_become_json(self):
        self.graph.mutate(SAMPLE)
        [(text, ids)] = self.rows("MATCH p = (a)-[r:AT]->(c) RETURN apoc.convert.toJson("
                                  "{p: p, all: [[c], 1, r]}), [e IN [a, r, c] | elementId(e)]")
        a = {"id": ids[0], "type": "node", "labels": ["P"], "properties": {"k": 1, "v": 1}}
        c = {"id": ids[2], "type": "node", "labels": ["C"], "properties": {"k": 9}}
        r = {"id": ids[1], "type": "relationship", "label": "AT", "start": a, "end": c}
        self.assertEqual(json.loads(text), {"p": [a, r, c], "all": [[c], 1, r]})
        [texts] = self.rows("MATCH (c:C) RETURN apoc.convert.toJson(collect(c)), "
                            "apoc.convert.toJson(null)")
        self.assertEqual([json.loads(each) for each in texts], [[c], None])

    def test_sequences_of_filters_repeat(self):
        self.graph.mutate(SAMPLE)
        late = ", beginSequenceAtStart: false"
        text = ("MATCH (c:C) CALL apoc.path.expandConfig(c, {%s}) YIELD path "
                "RETURN last(nodes(path)).k")
        for config, expected in {
            "relationshipFilter: '<AT, R>'": [9, 1, 2],
            "relationshipFilter: '<AT, R>'" + late: [9, 1, 2, 3],
            "labelFilter: 'C, P'": [9, 1], "labelFilter: '*, >P'": [1, 3],
            "labelFilter: 'P, >P', filterStartNode: true" + late: [2],
            "sequence: '*, AT, P, R>', labelFilter: '-P'": [9, 1, 2],
            "sequence: 'AT, >P, R>, P, R>'" + late: [1, 3],
        }.items():
            self.assertEqual(self.rows(text % config), [(k,) for k in expected], config)
        self.fails(braid.TypeCheckError, self.rows, text % "sequence: 'C'")

    def test_discovery_selects_relationships_by_their_source(self):
        self.graph.mutate(SAMPLE)
        for config, types in {"includeLabels: ['P']": ["AT", "R"], "labels: ['C']": [],
                              "excludes: ['P']": [], "rels: ['R']": ["R"]}.items():
            found = self.rows(f"CALL apoc.meta.relTypeProperties({{{config}}}) YIELD relType")
            self.assertEqual(found, [(f":`{name}`",) for name in types], config)

    def test_only_a_constraint_makes_a_property_mandatory(self):
        self.graph.mutate("CREATE (p:P {k: 1, v: 1})-[:R {w: 1}]->(p)")
        if not self.schema:
            self.graph.mutate("CREATE CONSTRAINT FOR (p:P) REQUIRE p.k IS NOT NULL")
        for call, names in (("apoc.meta.node", "k"), ("apoc.meta.rel", ""),
                            ("db.schema.node", "kv")):
            found = self.rows(f"CALL {call}TypeProperties() YIELD propertyName, mandatory "
                              "WHERE mandatory RETURN propertyName")
            self.assertEqual(found, [(name,) for name in names])

    def test_policies_and_row_rules_apply(self):
        self.graph.mutate(SAMPLE)
        self.graph.close()
        tokens = [self.cli("identity", "add-token", "ids", "--actor", who).strip() for who in "rw"]
        (self.folder / "policy.yaml").write_text(json.dumps({"version": 1, "rules": [
            {"id": "r", "allow": {"actors": "*", "actions": ["read"]}},
            {"id": "w", "allow": {"actors": {"actor": "w"}, "actions": ["change"]}},
        ], "row_rules": [{"actors": "*", "type": "P", "where": "row.secret IS NULL"}]}))
        url = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml").url
        url += "/graphs/g"
        self.graph, writer = (self.enterContext(braid.open(url, token=each)) for each in tokens)
        for call in ["apoc.create.node(['C'], {k: 0})", "apoc.merge.node(['C'], {k: 0})"]:
            self.fails(braid.DeniedError, self.graph.mutate, "CALL " + call)
            self.fails(braid.InvalidError, writer.query, "CALL " + call)
            self.fails(braid.InvalidError, writer.mutate,
                       f"RETURN EXISTS {{ CALL {call} YIELD node RETURN node }}")
        self.fails(braid.ConstraintViolationError, writer.mutate, MERGE_NODES,
                   {"keys": [1, 2], "config": {"properties": "discard"}})
        self.assertEqual(self.rows("CALL apoc.meta.stats() YIELD nodeCount, relCount"), [(3, 2)])
        for name in ["apoc.meta.data", "apoc.meta.schema", "db.schema.nodeTypeProperties"]:
            self.assertNotIn("secret", str(self.rows(f"CALL {name}()")))
        self.assertEqual(self.rows("MATCH (n:C) CALL apoc.neighbors.tohop(n, '<|>', 9) YIELD node "
                                   "RETURN node.k"), [(1,), (2,)])


class Typed(Schemaless):
    schema = SCHEMA


if __name__ == "__main__":
    unittest.main()
