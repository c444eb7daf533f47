# SPDX-License-Identifier: Apache-2.0
"""A test case with an origin and its clones."""

import collections
import itertools

import braid
from python_case import FolderCase

SCHEMA = """
node Shop { name: String @key  sales: I64?  city: String?  seen: I64?  tags: [String]? }
node Part { code: String  sales: I64?  city: String?  seen: I64?  tags: [String]? }
edge STOCKS: Shop -> Part { sales: I64? }
"""
RULES = {"sales": "SUM", "seen": "GREATEST", "tags": "UNION"}


def new_origin(path, is_typed):
    graph = (braid.init(path, SCHEMA, actor="owner") if is_typed
             else braid.connect(path, actor="owner"))
    for name, rule in RULES.items():
        graph.execute(f"CREATE CONSTRAINT FOR (x) REQUIRE x.{name} MERGES BY {rule}")
    graph.execute("CREATE CONSTRAINT FOR ()-[x]-() REQUIRE x.sales MERGES BY SUM")
    graph.execute("MERGE (p:Part {code: 'bolt'}) WITH p UNWIND ['Alder', 'Birch'] AS name "
                  "MERGE (s:Shop {name: name}) SET s.sales = 0, s.city = 'Faro' "
                  "MERGE (s)-[:STOCKS]->(p)")
    return graph


def sell(amount, name="Alder"):
    return f"MATCH (s:Shop {{name: '{name}'}}) SET s.sales = s.sales + {amount}"


def move(city, name="Alder"):
    return f"MATCH (s:Shop {{name: '{name}'}}) SET s.city = '{city}'"


def value(graph, of="sales", name="Alder"):
    return graph.query(f"OPTIONAL MATCH (s:Shop {{name: '{name}'}}) RETURN s.{of}").scalar()


def head(graph):
    return graph.log(1)[0].id


def content(graph, with_ids=True):
    """The lines of the schema and the rows, in no order."""
    name = "elementId({0})" if with_ids else "coalesce(properties({0}).name, properties({0}).code)"
    rows = graph.query(f"MATCH (x) RETURN [labels(x), {name.format('x')}], "
                       "properties(x)").fetchall()
    rows += graph.query(f"MATCH (a)-[x]->(b) RETURN [{name.format('a')}, type(x), "
                        f"{name.format('b')}, {name.format('x')}], properties(x)").fetchall()
    return collections.Counter(
        [line.strip() for line in graph.schema().splitlines()]
        + [repr((row, sorted(each for each in values.items() if each[1] is not None)))
           for row, values in rows])


class CloneCase(FolderCase):
    is_typed = False

    def setUp(self):
        super().setUp()
        self.serial = itertools.count()
        self.origin = self.verified(new_origin(self.path, self.is_typed))

    def verified(self, graph):
        self.enterContext(graph)
        self.addCleanup(graph.command, "verify")
        return graph

    def clone(self, actor="ann", **options):
        self.clone_path = self.folder / f"{actor}{next(self.serial)}"
        return self.verified(braid.clone(self.path, self.clone_path, actor=actor, **options))

    def assert_equal_graphs(self, one, other):
        self.assertEqual(content(one), content(other))

    def last_writer(self, of):
        row = self.origin.query("MATCH (s:Shop {name: 'Alder'}) RETURN id(s)").scalar()
        return next((each.actor, each.purpose) for each in self.origin.blame("Shop", row)
                    if each.property == of)

    def branch_names(self):
        return [branch.name for branch in self.origin.branches()]
