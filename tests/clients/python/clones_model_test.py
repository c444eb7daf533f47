# SPDX-License-Identifier: Apache-2.0
"""The six equations of docs/clones.md, on seeded programs.

Each program runs twice: in clones of a served origin, and on branches of a copy of that origin.
Some transfers first run in a process that is killed, or whose server is.
"""

import contextlib
import json
import os
import random
import subprocess
import time
import unittest

import braid
from clone_case import content, head, new_origin
from python_case import BRAID, FolderCase, Server
from signing import identities
from tiers import sized

ACTORS = ("ann", "bob", "eve")
# Eve may work on her own branches, but may not merge into main.
POLICY = """
version: 1
rules:
  - {id: all, allow: {actors: "*", actions: ["*"]}}
  - {id: eve, deny: {actors: {actor: eve}, actions: [branch_merge], branches: [main]}}
"""


def work(chance, actor, step):
    shop = f"(s:Shop {{name: '{chance.choice(['Alder', 'Alder', 'Birch', 'Cedar'])}'}})"
    part = f"(p:Part {{code: '{chance.choice(['bolt', 'nut'])}'}})"
    return chance.choice([
        f"MERGE {shop} SET s.sales = coalesce(s.sales, 0) + {step}",
        f"MERGE {part} SET p.sales = coalesce(p.sales, 0) + 1, p.seen = {step}",
        f"MERGE {shop} SET s.city = '{chance.choice(['Faro', 'Porto'])}', s.seen = {step}",
        f"MERGE {part} SET p.tags = coalesce(p.tags, []) + '{actor}{step}'",
        f"MERGE {shop} MERGE {part} MERGE (s)-[r:STOCKS]->(p) "
        "SET r.sales = coalesce(r.sales, 0) + 1",
        f"MATCH {shop} CREATE (s)-[:STOCKS]->(:Part {{code: '{actor}{step}'}})",
        f"MERGE {part}",
        f"MATCH {shop}-[r]->() DELETE r",
        f"MATCH {shop} DETACH DELETE s",
        f"CREATE INDEX {actor} IF NOT EXISTS FOR (s:Shop) ON s.city"])


def outcome(step):
    """Nothing if the step succeeds, and otherwise its conflicts or its refusal."""
    try:
        step()
    except braid.MergeConflictsError as error:
        return sorted(repr((each.kind, each.type, each.property)
                           + ((each.ours, each.theirs) if each.property else ()))
                      for each in error.conflicts)
    except braid.DeniedError:
        return "denied"
    return None


class Equations(FolderCase):
    is_typed = False

    def start_server(self, graph, port=0):
        server = Server([graph, "--identities", "identities.yaml", "--policy", "policy.yaml",
                         "--listen", f"127.0.0.1:{port}"], self.folder, os.environ)
        self.stack.callback(server.stop)
        return server

    def connect(self, server, actor):
        return self.stack.enter_context(braid.open(server.url, token=f"token-{actor}"))

    def begin(self, name):
        self.path, self.name = self.folder / name, name
        with new_origin(self.path, self.is_typed) as graph:
            graph.command("copy", destination=f"{self.path}-model")
        self.server, model = self.start_server(self.path), self.start_server(f"{self.path}-model")
        self.origin, self.model = self.connect(self.server, "owner"), self.connect(model, "owner")
        self.mains = {actor: self.connect(model, actor) for actor in ACTORS}
        self.branches = {actor: self.mains[actor].create_branch(actor) for actor in ACTORS}
        self.clones = {actor: braid.clone(self.server.url, f"{self.path}-{actor}", actor=actor,
                                          token=f"token-{actor}") for actor in ACTORS}
        self.stack.callback(lambda: [each.close() for each in self.clones.values()])
        self.seconds = 0.1

    def kill(self, chance, actor, command):
        """Kills the clone's process or the server at a random point of the transfer."""
        self.clones[actor].close()
        words = [BRAID, command, f"{self.path}-{actor}"]
        began = time.monotonic()
        with subprocess.Popen(words, env=os.environ | {"BRAID_TOKEN": f"token-{actor}"},
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                process.wait(self.seconds * chance.uniform(0.3, 1))
                self.seconds = time.monotonic() - began
            except subprocess.TimeoutExpired:
                self.seconds *= 1.1
                self.kills += 1
            if chance.random() < 0.5:
                self.server.kill()
                self.server = self.start_server(self.path, self.server.port)
                self.origin = self.connect(self.server, "owner")
            else:
                process.kill()
        self.clones[actor] = braid.open(f"{self.path}-{actor}", actor=actor)

    def transfer(self, actor, command, strategy=None, chance=None):
        source, target = ("main", actor) if command == "pull" else (actor, "main")
        choices = {"strategy": strategy, "keep_both": strategy is not None}
        changed = self.mains[actor].on(target)
        before = content(changed, with_ids=False)
        expected = outcome(lambda: changed.merge(source, **choices))
        if chance:  # Once
            self.kill(chance, actor, command)
            self.assertIn(content(self.clones[actor] if command == "pull" else self.origin, False),
                          [before, content(changed, with_ids=False)])
        step = getattr(self.clones[actor], command)
        found = outcome(lambda: step(**choices, token=f"token-{actor}"))
        self.assertEqual(found, expected)  # Location, and No new rights
        return found

    def compare(self):
        self.assertEqual(content(self.origin, False), content(self.model, False))
        for actor in ACTORS:
            self.assertEqual(content(self.clones[actor], False),
                             content(self.branches[actor], False), actor)

    def step(self, chance, step, expires):
        actor = chance.choice(ACTORS)
        kind = chance.choices(["own", "main", "pull", "push", "cleanup"], [8, 2, 4, 4, 1])[0]
        if kind in ("own", "main"):
            text = work(chance, actor if kind == "own" else "owner", step)
            self.steps.append((kind, actor, text))
            for graph in ((self.clones[actor], self.branches[actor]) if kind == "own"
                          else (self.origin, self.model)):
                graph.execute(text, purpose=f"step {step}")
        elif kind != "cleanup":
            self.steps.append((kind, actor))
            kills = random.Random(chance.random())
            if self.transfer(actor, kind, None, kills if kills.random() < 0.4 else None):
                self.transfer(actor, kind, chance.choice(["ours", "theirs"]))
        elif expires:  # Expiry
            self.steps.append((kind, actor))
            for graph in self.origin, self.clones[actor]:
                graph.command("cleanup", keep=1, yes=True)
        self.compare()

    def authors(self, graph):
        return {name: sorted((each.property, each.actor, each.purpose or "")
                             for each in graph.blame("Shop", row) if each.property == "seen")
                for name, row in graph.query("MATCH (s:Shop) RETURN s.name, id(s)").fetchall()}

    def run_program(self, seed):
        chance, expires = random.Random(f"{self.is_typed} {seed}"), seed % 2 == 0
        self.begin(f"g{seed}")
        for step in range(1, 41):
            self.step(chance, step, expires)
        for command in "push", "pull":
            for actor in ACTORS:
                self.transfer(actor, command, "theirs")
        self.compare()
        if not expires:
            self.assertEqual(self.authors(self.origin), self.authors(self.model))
        heads = [self.origin.branches(), *map(head, self.clones.values())]
        for actor in ACTORS:  # Rest
            self.transfer(actor, "push"), self.transfer(actor, "pull")
        self.assertEqual([self.origin.branches(), *map(head, self.clones.values())], heads)
        self.assertEqual(len(heads[0]), 1 + len(ACTORS))
        for graph in self.origin, *self.clones.values():
            graph.command("verify")

    def test_clones_equal_branches_under_kills_cleanups_and_a_policy(self):
        (self.folder / "policy.yaml").write_text(POLICY)
        (self.folder / "identities.yaml").write_text(json.dumps(
            identities(owner={}, **{actor: {} for actor in ACTORS})))
        self.kills = 0
        for seed in range(sized(2, 12)):
            self.steps = []
            with contextlib.ExitStack() as self.stack:
                try:
                    self.run_program(seed)
                except (AssertionError, braid.Error) as error:
                    error.add_note("\n".join(map(str, [f"seed {seed}", *self.steps])))
                    raise
        self.assertGreater(self.kills, 0)

    def test_a_transfer_writes_the_difference_whatever_the_size_of_the_graph(self):  # Cost
        for count in 100, 20_000:
            origin = self.enterContext(new_origin(self.folder / f"g{count}", self.is_typed))
            origin.load([{"name": str(n), "seen": 0} for n in range(count)], "Shop")
            ann = self.enterContext(
                braid.clone(self.folder / f"g{count}", self.folder / f"ann{count}"))
            ann.execute("CREATE (:Shop {name: 'own'})")
            origin.execute("MATCH (s:Shop) WHERE s.name IN [n IN range(1, 50) | toString(n)] "
                           "SET s.seen = 1")
            self.assertEqual(ann.pull().changes,
                             [{"type": "Shop", "inserted": 0, "updated": 50, "deleted": 0}])
            [twin] = [each.name for each in origin.branches() if each.name != "main"]
            self.assertEqual(len(list(origin.diff(f"{twin}~1", twin))), 1)


class TypedEquations(Equations):
    is_typed = True


if __name__ == "__main__":
    unittest.main()
