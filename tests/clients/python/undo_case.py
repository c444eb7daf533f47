# SPDX-License-Identifier: Apache-2.0
"""Statements and a fixture for the tests of undo."""

import warnings

import braid
from branches_case import BranchesCase

SUM = "CREATE CONSTRAINT FOR (x) REQUIRE x.n MERGES BY SUM"
FIND = "MERGE (c:Firm {name: 'Alder'}) SET c.n = coalesce(c.n, 0) + 1"
ADD = "MATCH (c:Firm) SET c.n = c.n + {}".format
FIRMS = "MATCH (c:Firm) RETURN c.name, c.n ORDER BY c.name"
EMAILS = "CREATE CONSTRAINT FOR (u:User) REQUIRE u.email IS UNIQUE"
USERS = "MATCH (u:User) RETURN u.name, COUNT { (u)-->() }"
EMPLOYERS = "MATCH (:Person)-[:AT]->(c) RETURN c.name ORDER BY c.name"


def sign_up(name):
    return f"CREATE (:User {{email: 'x', name: '{name}'}})-[:WROTE]->(:Note)"


def move_to(firm):
    return (f"MATCH (p:Person)-[r:AT]->() DELETE r MERGE (c:Firm {{name: '{firm}'}}) "
            "MERGE (p)-[:AT]->(c)")


class UndoCase(BranchesCase):
    def setUp(self):
        super().setUp()
        self.enterContext(warnings.catch_warnings())
        warnings.filterwarnings("ignore", "no node has")

    def acting(self, actor):
        return self.enterContext(braid.open(self.path, actor=actor))

    def write(self, text, actor=None):
        return (self.acting(actor) if actor else self.graph).mutate(text).commit

    def team(self, *statements, strategy=None):
        """Each statement runs on a branch of its own. Returns the merges."""
        for number, text in enumerate(statements):
            self.graph.create_branch(f"agent{number}").execute(text)
        return [self.graph.merge(f"agent{number}", strategy=strategy).commit
                for number in range(len(statements))]

    def head(self, graph=None):
        return (graph or self.graph).log(1)[0].id
