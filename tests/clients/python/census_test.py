# SPDX-License-Identifier: Apache-2.0
"""The kept counts of labels and properties, and the scan by label, against a model."""

import collections
import copy
import csv
import itertools
import json
import random
import unittest

import braid
from python_case import FolderCase

# The literal of a value, and the name of its type in db.schema.
VALUES = {"7": "Long", "-7": "Long", "9007199254740993": "Long", "0.5": "Double",
          "'word'": "String", "true": "Boolean", "[1]": "LongArray", "[0.5, 1]": "List",
          "[0.5, 1.5]": "DoubleArray",
          "['word']": "StringArray", "[1, null]": "List", "date('2020-02-29')": "Date",
          "localdatetime('2020-01-01T00:00:00.001')": "LocalDateTime",
          "datetime('2020-01-01T00:00:00.000001Z')": "DateTime"}
# A property takes its values from one of these, so that most columns keep a type for a while.
CHOICES = {"n": ["7", "-7"], "x": ["7", "0.5", "0.5", "9007199254740993"], "s": ["'word'"],
           "t": [text for text in VALUES if "time" in text], "l": ["[1]", "[1, null]", "[0.5, 1]"],
           "any": [*VALUES]}
NODES = 2400
TYPED = """
interface Any {}
node A implements Any { k: I64 @key, shown: Bool, n: I64?, s: String?, l: [I64]? }
node B implements Any { k: I64 @key, shown: Bool, n: I64?, s: String?, l: [I64]? }
edge R: A -> A, A -> B, B -> A, B -> B { k: I64, n: I64? }
edge S: A -> A, A -> B, B -> A, B -> B { k: I64, n: I64? }
"""
POLICY = """
version: 1
groups: {staff: [ann], leads: [ada]}
rules: [{id: everything, allow: {actors: "*", actions: ["*"]}}]
row_rules:
  - {actors: {group: staff}, type: A, where: row.shown}
  - {actors: {group: staff}, type: S, where: row.n IS NULL}
row_rules_exempt: [{group: leads}]
"""


def sql_type(literals):
    """The type of a column with these values."""
    names = {VALUES.get(text, "Long") for text in literals}
    if names == {"Long", "Double"} and "9007199254740993" not in literals:
        return "DOUBLE"
    if names <= {"LocalDateTime", "DateTime"}:
        return "TIMESTAMP"
    if len(names) > 1 and names <= {"Date", "LocalDateTime", "DateTime"}:
        return "VARCHAR"
    if literals <= {"[1]", "[0.5, 1]", "[0.5, 1.5]"} and literals != {"[1]"}:
        return "DOUBLE[]"
    plain = {"Long": "BIGINT", "Double": "DOUBLE", "String": "VARCHAR", "Boolean": "BOOLEAN",
             "Date": "DATE", "LongArray": "BIGINT[]", "StringArray": "VARCHAR[]"}
    return plain.get(names.pop(), "JSON") if len(names) == 1 else "JSON"


def property_rows(groups):
    """For each group and property: its types, the rows that have it, and all rows."""
    rows = {}
    for key, members in groups.items():
        for name in {name for each in members for name in each}:
            found = [VALUES.get(each[name], "Boolean" if name == "shown" else "Long")
                     for each in members if name in each]
            rows[key, name] = sorted(set(found)), len(found), len(members)
    return rows


class Model:
    def __init__(self):
        self.nodes = {}  # by k: the labels, and the literals of the properties
        self.edges = {}  # by k: the source, the type, the target, and those literals

    def without(self, is_hidden_node, is_hidden_edge):
        out = Model()
        out.nodes = {k: node for k, node in self.nodes.items() if not is_hidden_node(*node)}
        out.edges = {k: edge for k, edge in self.edges.items()
                     if edge[0] in out.nodes and edge[2] in out.nodes and not is_hidden_edge(*edge)}
        return out

    def labels(self, k):
        return tuple(sorted(self.nodes[k][0]))

    def node_properties(self):
        groups = collections.defaultdict(list)
        for k, (_, values) in self.nodes.items():
            groups[self.labels(k)].append(values)
        return property_rows(groups)

    def edge_properties(self):
        groups = collections.defaultdict(list)
        for a, kind, b, values in self.edges.values():
            groups[f":`{kind}`", self.labels(a), self.labels(b)].append(values)
        return property_rows(groups)

    def starts(self, excluded):
        """The rows of apoc.meta.data for each label and the type of the edges that leave it."""
        leaving, incoming = collections.defaultdict(list), collections.Counter()
        for a, kind, b, _ in self.edges.values():
            incoming[b, kind] += 1
            if excluded not in self.nodes[a][0] | self.nodes[b][0]:
                for label in self.nodes[a][0]:
                    leaving[label, kind].append((a, b))
        rows = {}
        for (label, kind), pairs in leaving.items():
            sources = {a for a, _ in pairs}
            rows[label, kind] = (len(sources), len(pairs) > len(sources),
                                 len(pairs) // len(sources),
                                 sum(incoming[a, kind] for a in sources) // len(sources),
                                 sorted({name for _, b in pairs for name in self.nodes[b][0]}))
        return rows


class CensusCase(FolderCase):
    schema = None

    def setUp(self):
        super().setUp()
        self.chance, self.keys = random.Random(3), itertools.count(NODES)
        self.graph = braid.init(self.path, self.schema)
        self.addCleanup(lambda: self.graph.close())  # noqa: PLW0108 (tests replace it)
        self.model, self.files = Model(), itertools.count()
        self.labels = ["A", "B"] if self.schema else ["A", "B", "Rare"]
        nodes, edges = self.model.nodes, self.model.edges
        for k in range(NODES):
            label = "Rare" if k % 211 == 5 and not self.schema else "AB"[k > 700 and k % 3 > 0]
            nodes[k] = self.label_set(label), {"k": str(k), "shown": str(k % 7 > 0).lower()}
            if k % 5:
                nodes[k][1]["n"] = self.chance.choice(CHOICES["n"])
        for _ in range(2000):  # the nodes 0 and 1 are hubs
            k, (a, b) = next(self.keys), (self.some(nodes), self.some(nodes))
            edges[k] = a, self.chance.choice("RS"), b, {"k": str(k)}
        data = {k: {name: json.loads(text) for name, text in values.items()}
                for k, (_, values) in nodes.items()}
        self.graph.load([{"type": min(nodes[k][0] - {"Any"}), "data": data[k]}
                         | ({} if self.schema else {"id": f"n{k:04}"}) for k in nodes])
        for (source, kind, target), rows in self.by_ends(edges).items():
            self.graph.execute(f"UNWIND $rows AS row MATCH (a:{source} {{k: row[0]}}), "
                               f"(b:{target} {{k: row[1]}}) "
                               f"CREATE (a)-[:{kind} {{k: row[2]}}]->(b)", {"rows": rows})
        self.graph.command("optimize")

    def label_set(self, label):
        return {label, "Any"} if self.schema else {label}

    def by_ends(self, edges):
        groups = collections.defaultdict(list)
        for k, (a, kind, b, _) in edges.items():
            source, target = (min(self.model.nodes[end][0] - {"Any"}) for end in (a, b))
            groups[source, kind, target].append([a, b, k])
        return groups

    def some(self, rows):
        """Prefers the first two rows, whose ids are the smallest."""
        keys = [*rows]
        return self.chance.choice(keys[:2] if self.chance.random() < 0.2 else keys)

    def assignment(self, values, names):
        name = self.chance.choice(names)
        choices = ["[1]"] if self.schema and name == "l" else CHOICES[name]
        text = self.chance.choice(["null", *choices, *choices])
        values.pop(name, None)
        if text != "null":
            values[name] = text
        return f"{name} = {text}"

    def change(self, model):
        """Changes the model, and returns the statement that does the same."""
        nodes, edges, pick = model.nodes, model.edges, self.chance.choice
        a, b, k, label = self.some(nodes), self.some(nodes), next(self.keys), pick(self.labels)
        match self.chance.randrange(1 if self.schema else -1, 9):
            case -1 | 0:
                nodes[a][0].symmetric_difference_update({label})
                text = f"{'SET' if label in nodes[a][0] else 'REMOVE'} a:{label}"
            case 1 | 2:
                names = ["n", "s", "l"] if self.schema else [*CHOICES]
                text = "SET a." + self.assignment(nodes[a][1], names)
            case 3:
                nodes[a][1]["shown"] = pick(["true", "false"])
                text = f"SET a.shown = {nodes[a][1]['shown']}"
            case 4 if a > 1 or self.chance.random() < 0.1:
                del nodes[a]
                for key in [key for key, edge in edges.items() if a in edge[::2]]:
                    del edges[key]
                text = "DETACH DELETE a"
            case 4 | 5:
                edges[k] = a, pick("RS"), b, {"k": str(k)}
                text = f"MATCH (b {{k: {b}}}) CREATE (a)-[:{edges[k][1]} {{k: {k}}}]->(b)"
            case 6:
                nodes[k] = self.label_set(label), {"k": str(k), "shown": "true"}
                edges[k] = k, "R", a, {"k": str(k)}
                text = f"CREATE (:{label} {{k: {k}, shown: true}})-[:R {{k: {k}}}]->(a)"
            case 7:
                k = self.some(edges)
                text = f"MATCH ()-[e {{k: {k}}}]->() SET e." + self.assignment(edges[k][3], ["n"])
            case _:
                del edges[k := self.some(edges)]
                text = f"MATCH ()-[e {{k: {k}}}]->() DELETE e"
        return f"MATCH (a {{k: {a}}}) {text} "

    def check_procedures(self, run, model):
        """`run` takes a call, and returns its rows."""
        counts = "propertyName, propertyTypes, propertyObservations, totalObservations"
        self.assertEqual(
            {(tuple(labels), name): tuple(rest) for labels, name, *rest in
             run(f"CALL apoc.meta.nodeTypeProperties() YIELD nodeLabels, {counts} "
                 f"RETURN nodeLabels, {counts}")}, model().node_properties())
        ends = "relType, sourceNodeLabels, targetNodeLabels"
        self.assertEqual(
            {((kind, tuple(a), tuple(b)), name): tuple(rest) for kind, a, b, name, *rest in
             run(f"CALL apoc.meta.relTypeProperties() YIELD {ends}, {counts} "
                 f"RETURN {ends}, {counts}")}, model().edge_properties())
        for excluded in "None", "B":
            fields = "label, property, count, array, left, right, other"
            rows = run(f"CALL apoc.meta.data({{excludeLabels: ['{excluded}']}}) "
                       f"YIELD {fields}, type, elementType "
                       f"WHERE type = 'RELATIONSHIP' AND elementType = 'node' RETURN {fields}")
            self.assertEqual({(label, kind): tuple(rest) for label, kind, *rest in rows},
                             model().starts(excluded))

    def check(self, graph, model, has_files=True):
        self.check_procedures(graph.query, lambda: model)
        if self.schema:
            return
        ids = dict(map(tuple, graph.query("MATCH (n) RETURN n.k, elementId(n)")))
        members = {label: sorted((ids[k], k) for k in model.nodes if label in model.nodes[k][0])
                   for label in self.labels}
        order = graph.query("CALL apoc.meta.data() YIELD label, property, elementType "
                            "WHERE property = 'k' AND elementType = 'node' RETURN label").column()
        self.assertEqual(order, sorted((label for label in members if members[label]),
                                       key=lambda label: members[label][0][0]))
        for label, rows in members.items():
            if rows and has_files:
                self.check_table(graph, label, rows, [model.nodes[k][1] for _, k in rows])

    def check_table(self, graph, label, rows, values):
        names = sorted({name for each in values for name in each})
        types = ", ".join(f'typeof("{name}")' for name in names)
        self.assertEqual(list(*graph.query(f"SELECT {types} FROM {label} LIMIT 1", lang="sql")),
                         [sql_type({each[name] for each in values if name in each})
                          if name != "shown" else "BOOLEAN" for name in names])
        own = "n" if "n" in names else "NULL"
        expected = [(id_, k, int(each["n"]) if "n" in each else None, each["shown"] == "true")
                    for (id_, k), each in zip(rows, values, strict=True)]
        k = self.chance.choice(rows)[1]
        for condition, test in (("true", lambda _: True), (f"k = {k}", lambda row: row[1] == k),
                                (f"k BETWEEN {k} AND {k + 9}", lambda row: k <= row[1] <= k + 9),
                                (f"{own} = -7", lambda row: row[2] == -7)):
            found = graph.query(f"SELECT id, k, {own}, shown FROM {label} WHERE {condition} "
                                "ORDER BY id", lang="sql")
            self.assertEqual([*map(tuple, found)], [*filter(test, expected)], condition)
        [path] = graph.export(self.folder / f"{next(self.files)}.jsonl", type=label)
        with open(path) as lines:
            self.assertEqual([json.loads(line)["data"]["k"] for line in lines],
                             [k for _, k in rows])
        [path] = graph.export(self.folder / f"{next(self.files)}.csv", type=label, columns=True)
        with open(path, newline="") as lines:
            self.assertEqual(
                [(row["id"], row["k"], [name for name in [*row][1:-2] if row[name]])
                 for row in csv.DictReader(lines)],
                [(id_, str(k), sorted(each)) for (id_, k), each in zip(rows, values, strict=True)])
        self.assertEqual(
            {hit.node["k"] for hit in graph.search(label, "word", limit=1000)},
            {int(each["k"]) for each in values if any("word" in text for text in each.values())})


class Schemaless(CensusCase):
    def test_counts_follow_commits_flushes_branches_and_the_past(self):
        # I10
        self.graph.create_branch("side")
        models = {"main": self.model, "side": copy.deepcopy(self.model)}
        past = []
        for step in range(12):
            for name, model in models.items():
                for _ in range(self.chance.choice([1, 3, 12])):
                    self.graph.on(name).execute(self.change(model))
                self.check(self.graph.on(name), model)
            past.append((self.graph.log(1)[0].id, copy.deepcopy(self.model)))
            if step % 4 == 3:
                commit, model = self.chance.choice(past)
                self.check(self.graph.at(commit), model)
                self.graph.command("optimize")
            if step == 9:
                self.graph.command("cleanup", keep=1, yes=True)
                past.clear()

    def test_a_transaction_and_a_statement_count_their_own_changes(self):
        for is_committed in True, False, True:
            model = copy.deepcopy(self.model)
            transaction = self.graph.transaction()
            for _ in range(6):
                self.check_procedures(
                    lambda call, model=model, transaction=transaction: transaction.execute(
                        self.change(model) + "WITH count(*) AS rows " + call),
                    lambda model=model: model)
                self.check(transaction, model, has_files=False)
            transaction.commit() if is_committed else transaction.rollback()
            self.model = model if is_committed else self.model
            self.check(self.graph, self.model)

    def test_only_visible_rows_count(self):
        self.graph.close()
        (self.folder / "policy.yaml").write_text(POLICY)
        tokens = [self.cli("identity", "add-token", "identities.yaml", "--actor", actor).strip()
                  for actor in ("ann", "ada")]
        server = self.serve(self.path, "--identities", "identities.yaml", "--policy", "policy.yaml")
        ann, ada = (self.enterContext(braid.open(server.url, token=token)) for token in tokens)
        for step in range(10):
            for _ in range(4):
                ada.execute(self.change(self.model))
            self.check(ann, self.model.without(
                lambda labels, values: "A" in labels and values["shown"] == "false",
                lambda _a, kind, _b, values: kind == "S" and "n" in values))
            if step % 4 == 2:
                self.check(ada, self.model)
                ada.command("optimize")


class Typed(Schemaless):
    schema = TYPED


class OtherLabels(CensusCase):
    def test_a_new_constraint_checks_and_indexes_exactly_its_label(self):
        for label in "Rare", "A":
            for _ in range(20):
                self.graph.execute(self.change(self.model))
            own = [k for k, (labels, _) in self.model.nodes.items() if label in labels]
            lacking = sum("n" not in self.model.nodes[k][1] for k in own)
            error = self.fails(braid.ConstraintViolationError, self.graph.execute,
                               f"CREATE CONSTRAINT FOR (a:{label}) REQUIRE a.n IS NOT NULL")
            self.assertEqual(int(error.details["violations"]), lacking)
            self.graph.execute(f"CREATE CONSTRAINT c FOR (a:{label}) REQUIRE a.k IS UNIQUE")
            for k in own[:15] + own[-15:]:
                self.fails(braid.ConstraintViolationError, self.graph.execute,
                           f"CREATE (:{label} {{k: {k}}})")
            self.check(self.graph, self.model)
            self.graph.execute("DROP CONSTRAINT c")

    def test_a_refresh_finds_its_rows_under_any_label(self):
        def refresh(*ids):
            path = self.folder / "teams.jsonl"
            path.write_text("".join(json.dumps({"id": id_, "type": "Team", "data": {"size": 1}})
                                    + "\n" for id_ in ids))
            self.graph.load(path, mode="refresh")
            return dict(map(tuple, self.graph.query("MATCH (n:Team) RETURN elementId(n), n.k")))

        teams = [f"t{i}" for i in range(20)]
        self.assertEqual(refresh(*teams), dict.fromkeys(teams))
        self.assertEqual(refresh(*teams[1:], "n0009"), dict.fromkeys(teams[1:]) | {"n0009": 9})
        self.assertEqual(self.graph.query("MATCH (n) RETURN count(*)").scalar(), NODES + 19)


if __name__ == "__main__":
    unittest.main()
