# SPDX-License-Identifier: Apache-2.0
"""Random declarations and writes act alike on a typed graph, a schemaless graph and a model.

BRAID_CONSTRAINT_SEEDS sets the number of histories.
"""

import copy
import dataclasses
import itertools
import json
import os
import random
import unittest
import warnings

import braid
from python_case import FolderCase
from tiers import sized

BODY = "{ k: String, owner: String, x: I64?, y: I64?, v: Json? }"
SCHEMAS = {"typed": f"node A {BODY} node B {BODY} node Hub {{}} edge R: Hub -> Hub {BODY}",
           "open": None}
POLICY = """version: 1
rules: [{id: all, allow: {actors: "*", actions: ["*"]}}]
row_rules_exempt: [{actor: root}]
row_rules:
""" + "".join(f"  - {{actors: '*', type: {label}, where: row.owner = $actor}}\n" for label in "ABR")
PATTERNS = {"A": "(n:A)", "B": "(n:B)", "R": "()-[n:R]->()"}
VALUES = {"x": [None, 0, 1, 2, 3], "y": [None, 0, 1], "v": [None, 1, 1, 2.5, "s", [1], ["s"], []]}
TYPES = {":: INTEGER": [1], ":: STRING | FLOAT": ["s", 2.5],
         ":: INTEGER | LIST<INTEGER NOT NULL>": [1, [1], []]}
CONFLICT = object()


@dataclasses.dataclass(frozen=True)
class Rule:
    label: str
    properties: tuple
    demand: str

    @property
    def family(self):
        """Two rules of one family exclude each other."""
        return self.label, self.properties, self.demand.replace("KEY", "UNIQUE")[:2]

    def holds(self, rows):
        tuples = [[row[name] for name in self.properties]
                  for row in rows if row["label"] == self.label]
        complete = [values for values in tuples if None not in values]
        if self.demand in TYPES:
            return all(values[0] in TYPES[self.demand] for values in complete)
        is_unique = all(complete.count(values) == 1 for values in complete)
        return ((self.demand == "UNIQUE" or complete == tuples)
                and (self.demand == "NOT NULL" or is_unique))


@dataclasses.dataclass
class State:
    rows: dict = dataclasses.field(default_factory=dict)
    rules: dict = dataclasses.field(default_factory=dict)

    def broken(self):
        return [name for name, rule in self.rules.items() if not rule.holds(self.rows.values())]


def three_way(base, ours, theirs):
    if theirs in (base, ours):
        return ours
    if ours == base:
        return theirs
    if not all(isinstance(side, dict) for side in (base, ours, theirs)):
        return CONFLICT
    merged = {key: three_way(base.get(key), ours.get(key), theirs.get(key))
              for key in ours | theirs}
    return CONFLICT if CONFLICT in merged.values() else merged


def merged_state(*sides):
    """None if the merge has a conflict."""
    parts = [three_way(*(getattr(side, part) for side in sides)) for part in ("rows", "rules")]
    if CONFLICT in parts:
        return None
    state = State(*({key: value for key, value in part.items() if value} for part in parts))
    return None if state.broken() else copy.deepcopy(state)


def read_state(graph):
    text = " UNION ALL ".join(
        f"MATCH {pattern} RETURN n {{.k, .owner, .x, .y, .v, label: '{label}'}} AS row"
        for label, pattern in PATTERNS.items())
    demands = {"UNIQUENESS": "UNIQUE", "KEY": "KEY", "EXISTENCE": "NOT NULL"}
    return State(
        {row["k"]: row for row in graph.query(text, lang="cypher").column()},
        {row["name"]: Rule(row["labelsOrTypes"][0], tuple(row["properties"]),
                           demands.get(row["type"].split("_")[-1], f":: {row['propertyType']}"))
         for row in graph.query("SHOW CONSTRAINTS", lang="cypher")})


class History:
    def __init__(self, case, seed, graphs):
        self.case, self.random, self.graphs = case, random.Random(seed), graphs
        self.states = {"main": State()}
        self.past = []
        self.has_rotated = False
        self.numbers = itertools.count()

    def attempt(self, branch, actor, call, after, code=None):
        """Both graphs must reach `after`, or else both must fail as the model says."""
        code = code or ("constraint_violation" if after.broken() else None)
        details = []
        for graph in self.graphs[actor]:
            if not code:
                call(graph.on(branch))
                continue
            error = self.case.fails(braid.Error, call, graph.on(branch))
            self.case.assertEqual(error.code, code, error)
            details.append([error.details.get(name) for name in ("name", "constraint", "type")])
            if code == "constraint_violation":
                self.case.assertIn(error.details["name"], after.broken())
            if actor == "guest":
                self.case.assertNotIn("holder", error.details)
                self.case.assertNotIn("root-", str(error))
        if not code:
            self.states[branch] = after
        elif len(after.broken()) == 1:
            self.case.assertEqual(*details)

    def mutate(self, branch, actor, text, after, parameters=None, code=None):
        self.attempt(branch, actor, lambda graph: graph.mutate(text, parameters, "cypher"), after,
                     code)

    def declare(self, branch, actor, after):
        name, demand = f"c{self.random.randrange(5)}", self.random.choice(
            ["UNIQUE", "UNIQUE", "UNIQUE", "KEY", "KEY", "NOT NULL", *TYPES])
        choices = ["v"] if demand in TYPES else ["x", "y", "v" if demand == "NOT NULL" else "xy"]
        rule = Rule(self.random.choice("AABR"), tuple(self.random.choice(choices)), demand)
        condition, code = self.random.choice(["", "IF NOT EXISTS"]), None
        is_known = name in after.rules or rule in after.rules.values()
        is_idle = is_known and condition
        if is_known:
            code = None if condition else "already_exists"
        elif any(other.family == rule.family for other in after.rules.values()):
            code = "already_exists"
        else:
            after.rules[name] = rule
        members = ", ".join(f"n.{member}" for member in rule.properties)
        self.mutate(branch, actor, f"CREATE CONSTRAINT {name} {condition} FOR "
                    f"{PATTERNS[rule.label]} REQUIRE ({members}) IS {demand}", after,
                    code="denied" if actor == "guest" and not is_idle else code)

    def drop(self, branch, _actor, after):
        name = f"c{self.random.randrange(5)}"
        self.mutate(branch, "root", "DROP CONSTRAINT $name", after, {"name": name},
                    None if after.rules.pop(name, None) else "not_found")

    def insert(self, branch, actor, after):
        label, key = self.random.choice("AABR"), f"{actor}-{next(self.numbers):04}"
        data = {"k": key, "owner": actor}
        data |= {name: self.random.choice(values) for name, values in VALUES.items()}
        after.rows[key] = {"label": label, **data}
        if label != "R" and self.random.random() < 0.5:
            line = json.dumps({"type": label, "id": key, "data": data}).encode()
            self.attempt(branch, actor, lambda graph: graph.load(line), after)
            return
        text = "MATCH (h:Hub) CREATE (h)-[:R $p]->(h)" if label == "R" else f"CREATE (:{label} $p)"
        self.mutate(branch, actor, text, after, {"p": data})

    def change(self, branch, actor, after):
        if not after.rows:
            return
        row = after.rows[self.random.choice(sorted(after.rows))]
        name = self.random.choice([*VALUES, None, None])
        value = self.random.choice(VALUES.get(name, [None]))
        if actor in ("root", row["owner"]):
            if name:
                row[name] = value
            else:
                del after.rows[row["k"]]
        self.mutate(branch, actor, f"MATCH {PATTERNS[row['label']]} WHERE n.k = $k "
                    + (f"SET n.{name} = $v" if name else "DELETE n"), after,
                    {"k": row["k"], "v": value})

    def rotate(self, branch, _actor, after):
        """Rows may exchange their values in one statement."""
        self.has_rotated = True
        for row in after.rows.values():
            if row["label"] == "A" and row["x"] is not None:
                row["x"] = (row["x"] + 1) % 4
        self.mutate(branch, "root", "MATCH (n:A) SET n.x = (n.x + 1) % 4", after)

    def write(self, branch):
        (step,) = self.random.choices(
            [self.declare, self.drop, self.insert, self.change, self.rotate], [5, 2, 4, 6, 1])
        step(branch, self.random.choice(["root", "root", "guest"]),
             copy.deepcopy(self.states[branch]))

    def merge(self):
        side, base = f"side{next(self.numbers)}", self.states["main"]
        self.states[side] = base
        for graph in self.graphs["root"]:
            graph.create_branch(side)
        self.has_rotated = False
        for _ in range(10):
            self.write(self.random.choice(["main", side]))
        after = merged_state(base, self.states["main"], self.states[side])
        if after and self.has_rotated:  # equal values conflict if one is computed
            found = self.graphs["root"][0].merge(side, dry_run=True).conflicts
            if found and all(each.property == "x" and each.ours == each.theirs for each in found):
                after = None
        self.attempt("main", "root", lambda graph: graph.merge(side), after or base,
                     None if after else "merge_conflicts")
        if not after:  # the model does not resolve conflicts, but it judges the result
            strategy = self.random.choice(["ours", "theirs"])
            for graph in self.graphs["root"]:
                graph.merge(side, strategy=strategy)
            self.states["main"] = read_state(self.graphs["root"][0])
            self.case.assertEqual(self.states["main"].broken(), [])

    def erase(self):
        rows = [row for _, row in sorted(self.states["main"].rows.items()) if row["label"] == "A"]
        if not rows:
            return
        key = self.random.choice(rows)["k"]
        for graph in self.graphs["root"]:
            node = graph.query("MATCH (n:A {k: $k}) RETURN n", {"k": key}).scalar()
            graph.command("erase", node=["A", node.id], yes=True)
        for state in (self.states["main"], *(state for _, state in self.past)):
            state.rows.pop(key, None)

    def flush(self):
        for graph in self.graphs["root"]:
            graph.command("optimize", all=True)

    def run(self):
        graphs = self.graphs["root"]
        self.mutate("main", "root", "CREATE (:Hub)", State())
        for _ in range(50):
            self.random.choices([lambda: self.write("main"), self.merge, self.flush, self.erase],
                                [20, 8, 2, 1])[0]()
            for graph in graphs:
                self.case.assertEqual(read_state(graph), self.states["main"])
            self.past.append(([graph.log(1)[0].id for graph in graphs], self.states["main"]))
        for commits, state in self.past[::3]:
            for graph, commit in zip(graphs, commits, strict=True):
                self.case.assertEqual(read_state(graph.at(commit)), state)
        for graph in graphs:
            self.case.assertEqual(graph.command("verify")["findings"], [])


class RandomHistories(FolderCase):
    def test_both_kinds_of_graph_follow_the_model(self):
        warnings.simplefilter("ignore", braid.QueryWarning)
        (self.folder / "policy.yaml").write_text(POLICY)
        tokens = {actor: self.cli("identity", "add-token", "ids", "--actor", actor)
                  for actor in ("root", "guest")}
        for seed in range(int(os.environ.get("BRAID_CONSTRAINT_SEEDS", sized("1", "3")))):
            names = [f"{kind}{seed}" for kind in SCHEMAS]
            for name, schema in zip(names, SCHEMAS.values(), strict=True):
                braid.init(self.folder / name, schema).close()
            url = self.serve(*names, "--identities", "ids", "--policy", "policy.yaml").url
            graphs = {actor: [self.enterContext(braid.open(f"{url}/graphs/{name}", token=token))
                              for name in names] for actor, token in tokens.items()}
            with self.subTest(seed=seed):
                History(self, seed, graphs).run()


if __name__ == "__main__":
    unittest.main()
