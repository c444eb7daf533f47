# SPDX-License-Identifier: Apache-2.0
"""An empty answer says why: an arrow in the wrong direction, or types that never match."""

import datetime
import itertools
import random
import unittest
import warnings

import braid
from python_case import FolderCase

TYPED = """
node Customer { id: I64 @key, name: String, tags: [I64]? }
node Order { id: I64 @key, buyer: String }
node Part { id: I64 @key }
edge By: Order -> Customer { n: I64? }
edge Knows: Customer -> Customer
"""
ROWS = """
CREATE (a:Customer {id: 7, name: 'Ann', tags: [1]})-[:Knows]->(:Customer {id: 8, name: 'Bo'}),
       (:Order {id: 1, buyer: '7'})-[:By {n: 1}]->(a), (:Part {id: 1})"""
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules: [{actors: "*", type: Order, where: row.id > 5}]
"""
ARROW = "no edge (:Customer)-[:By]->(:Order), but it has (:Order)-[:By]->(:Customer); reverse"
TYPES = "Integer is compared with String, which never matches"


def warnings_of(run, text, params=None):
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always", braid.QueryWarning)
        run(text, params)
    return [str(each.message) for each in caught]


class BothKinds:
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(braid.init(self.path, self.schema))
        self.graph.mutate(ROWS)

    def check(self, text, expected=None, params=None, run=None):
        found = warnings_of(run or self.graph.query, text, params)
        self.assertEqual(len(found), 1 if expected else 0, (text, found))
        self.assertIn(expected or "", "".join(found), text)

    def check_reads(self):
        for text in ["MATCH (c:Customer)-[:By]->(:Order) RETURN c",
                     "MATCH (:Order)<-[:By]-(:Customer) RETURN count(*)",
                     "MATCH (c:Customer)-[:By]->(:Order) RETURN collect(c.name), 'all'",
                     "MATCH (c:Customer) WITH c AS d MATCH (d)-[:By]->(o) WHERE o:Order RETURN o",
                     "MATCH (c:Customer) OPTIONAL MATCH (c)-[:By]->(o:Order) RETURN count(o)",
                     "MATCH (c:Customer) WHERE EXISTS { (c)-[:By]->(:Order) } RETURN c",
                     "RETURN COUNT { (:Customer)-[:By]->(:Order) }",
                     "EXPLAIN MATCH (c:Customer)-[:By]->(:Order) RETURN c"]:
            self.check(text, ARROW)
        self.check("MATCH (:Customer)-[:By*1..3]->(o:Order) RETURN o", "(:Customer)-[:By]->(), but")
        self.check("MATCH (o)-[:By]->(:Order) RETURN o", "it has (:Order)-[:By]->()")
        self.check("MATCH (:Customer)-->(o:Order) RETURN o", "it has (:Order)-[]->(:Customer)")
        for text, params in [("MATCH (c:Customer) WHERE c.id = '7' RETURN c", None),
                             ("MATCH (c:Customer {id: '7'}) RETURN count(*)", None),
                             ("MATCH (c:Customer {id: $id}) RETURN c", {"id": "7"}),
                             ("MATCH (c:Customer) WHERE $m.id < c.id RETURN c", {"m": {"id": "1"}}),
                             ("MATCH (c:Customer) WHERE c.id IN $ids RETURN c", {"ids": ["7"]}),
                             ("MATCH (c:Customer) WHERE c.id = toString(7) RETURN c", None),
                             ("MATCH (c:Customer) WHERE '1' IN c.tags RETURN c", None),
                             ("MATCH ()-[e:By {n: '1'}]->() RETURN e", None),
                             ("MATCH (c:Customer), (o:Order) WHERE c.id = o.buyer RETURN c", None),
                             ("UNWIND $rows AS r MATCH (c:Customer {id: r.id}) RETURN c",
                              {"rows": [{"id": "7"}, {"id": "8"}]})]:
            self.check_types(text, TYPES, params)
        self.check_types("MATCH (c:Customer) WHERE c.id CONTAINS '7' RETURN c", "never matches")
        for text in ["MATCH (o:Order {id: 99})-[:By]->(:Customer) RETURN o",
                     "MATCH (:Customer {id: 8})-[:Knows]->(c:Customer) RETURN c",
                     "MATCH (:Customer {id: 8})-[:By]-(o:Order) RETURN o",
                     "MATCH (:Customer {id: 99})-[:By*0..2]->(o:Order) RETURN o",
                     "MATCH (:Order {id: 99})-[*2]->(c:Customer) RETURN c",
                     "MATCH (n {id: 99}) OPTIONAL MATCH (n:Customer) MATCH (n)-[:By]->() RETURN n",
                     "MATCH (c:Customer {id: 7.5}) RETURN c",
                     "MATCH (c:Customer {id: null}) RETURN c"]:
            self.check(text)

    def test_reads_here_and_flushed_on_a_server(self):
        self.check_reads()
        self.graph.close()
        self.cli("optimize", self.path)
        self.graph = self.enterContext(braid.open(self.serve(self.path).url))
        self.check_reads()

    def test_writes_that_match_nothing_and_transactions(self):
        write = "MATCH (c:Customer)-[:By]->(:Order) SET c.name = 'x'"
        self.check(write, ARROW, run=self.graph.mutate)
        read = "MATCH (c:Customer)-[:By]->(:Order) RETURN c"
        self.check(read, ARROW, run=self.graph.execute)
        with self.graph.transaction() as transaction:
            self.check(read, ARROW, run=transaction.execute)
            self.check(write, ARROW, run=transaction.execute)


class Typed(BothKinds, FolderCase):
    schema = TYPED

    def check_types(self, text, expected, params=None):
        with self.assertRaisesRegex(braid.TypeCheckError, expected):
            self.graph.query(text, params)

    def test_an_edge_type_that_joins_other_types(self):
        self.check("MATCH (p:Part)-[:By]-(:Customer) RETURN p",
                   "it has (:Order)-[:By]->(:Customer)")


class Schemaless(BothKinds, FolderCase):
    schema = None
    check_types = BothKinds.check

    def test_an_element_without_a_label_or_type_is_named_in_words(self):
        self.check("MATCH (n) WHERE n.id = '7' RETURN n", "the property `id` of the nodes: ")
        self.check("MATCH ()-[e]->() WHERE e.n = '1' RETURN e", "the property `n` of the edges: ")

    def test_the_warning_follows_each_version(self):
        for text, expected, witness in [
                ("MATCH (c:Customer {id: 1})-[:By]->(:Order) RETURN c", ARROW,
                 "(:Customer:New {id: 2})-[:By]->(:Order:New)"),
                ("MATCH (c:Customer {id: '7'}) RETURN c", TYPES, "(:Customer:New {id: 'x'})")]:
            self.check(text, expected)
            before = self.graph.mutate("CREATE (:Other)").commit
            self.graph.mutate(f"CREATE {witness}")
            self.check(text)
            self.check(text, expected, run=self.graph.at(before).query)
            self.graph.mutate("MATCH (n:New) DETACH DELETE n")
            self.check(text, expected)

    def test_a_staged_row_prevents_the_warning(self):
        with self.graph.transaction() as transaction:
            transaction.execute("CREATE (:Customer {id: 'x'})")
            for start in ["", "EXPLAIN"]:
                self.check(f"{start} MATCH (c:Customer {{id: '7'}}) RETURN c",
                           run=transaction.execute)

    def test_an_answer_with_rows_and_a_merge_are_not_probed(self):
        self.check("MATCH (c:Customer) WHERE c.id = '7' OR c.id = 8 RETURN count(*)")
        self.check("EXPLAIN MERGE (:Customer {id: '7'})-[:By]->(:Order)", run=self.graph.execute)

    def test_names_stay_text(self):
        self.graph.mutate("CREATE (:`a``) b` {`c``d`: 1})-[:`e|f`]->(:Part)")
        self.check("MATCH (:Part)-[:`e|f`]->(n:`a``) b`) RETURN n",
                   "has (:`a``) b`)-[:`e|f`]->(:Part)")
        self.check("MATCH (n:`a``) b` {`c``d`: '1'}) RETURN n", TYPES)

    def test_a_warning_is_given_exactly_if_no_value_has_a_comparable_type(self):
        noon = datetime.datetime(2020, 1, 1, 12)  # noqa: DTZ001
        families = [[1, 2.5, float("-inf")], ["", "a"], [True], [noon.date()],
                    [noon, noon.replace(tzinfo=datetime.UTC)], [noon.time()],
                    [datetime.timedelta(days=1)], [[1]]]
        chance = random.Random(1)
        for number in range(12):
            held = chance.sample(range(len(families)), chance.choice([1, 2, 3]))
            values = [chance.choice(families[each]) for each in held]
            self.graph.mutate(f"UNWIND $values AS v CREATE (:L{number} {{v: v}})",
                              {"values": values})
            for (index, family), test in itertools.product(enumerate(families), ["=", ">="]):
                given = {"v": chance.choice(family)}
                text = f"MATCH (n:L{number}) WHERE n.v {test} $v RETURN n"
                self.check(f"EXPLAIN {text}", None if index in held else "never matches", given)
                if index not in held:
                    with warnings.catch_warnings():
                        warnings.simplefilter("ignore")
                        self.assertEqual(len(self.graph.query(text, given)), 0, (values, given))

    def test_row_rules_leave_no_warning(self):
        self.graph.close()
        token = self.cli("identity", "add-token", "ids", "--actor", "ada").strip()
        (self.folder / "policy.yaml").write_text(POLICY)
        server = self.serve(self.path, "--identities", "ids", "--policy", "policy.yaml")
        self.graph = self.enterContext(braid.open(server.url, token=token))
        self.check("MATCH (c:Customer)-[:By]->(:Order) RETURN c")
        self.check("MATCH (o:Order {id: '1'}) RETURN o")


if __name__ == "__main__":
    unittest.main()
