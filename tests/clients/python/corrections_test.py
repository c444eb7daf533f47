# SPDX-License-Identifier: Apache-2.0
"""Two branches correct the same thing. Their merge equals one order of the changes, or conflicts.

BRAID_CORRECTION_SEEDS sets the number of random pairs.
"""

import collections
import itertools
import os
import random
import unittest
import warnings
from unittest import mock

import braid
from python_case import FolderCase
from tiers import sized

import services  # isort: skip

VALUES = "n: I64?, at: I64?, state: String?, city: String?"
SCHEMAS = {
    "schemaless": None,
    "typed": f"node N {{ k: String, {VALUES} }} edge E: N -> N {{ {VALUES} }}"
             " node Pad { i: I64 }",
    "keyed": f"node N {{ k: String @key, {VALUES} }} node Pad {{ i: I64 }}"
             f" edge E: N -> N {{ {VALUES}, @key(@src, @dst) }}"}
KEYLESS = ("schemaless", "typed")
RULES = [f"CREATE CONSTRAINT FOR {pattern} REQUIRE x.{name} MERGES BY {rule}"
         for pattern in ("(x:N)", "()-[x:E]-()")
         for name, rule in (("n", "SUM"), ("at", "GREATEST"))]
BULK = "UNWIND range(1, 4200) AS i CREATE (:Pad {i: i})"
CONFLICT = "conflict"
# How the target gets its change, and whether the source is large.
SETTINGS = list(itertools.product(("direct", "merged"), (False, True)))


def link(target, verb="MERGE", source="ann"):
    return f"MERGE (a:N {{k: '{source}'}}) MERGE (b:N {{k: '{target}'}}) {verb} (a)-[:E]->(b)"


def count(amount, k="tea"):
    return f"MERGE (x:N {{k: '{k}'}}) SET x.n = coalesce(x.n, 0) + {amount}"


def report(state, at):
    return f"MATCH (x:N {{k: 'db'}}) WHERE x.at < {at} SET x.state = '{state}', x.at = {at}"


def delete(k):
    return f"MATCH (x:N {{k: '{k}'}}) DETACH DELETE x"


UNLINK = "MATCH (:N {k: 'ann'})-[r:E]->() DELETE r"
HOST = "MERGE (x:N {k: 'db'}) SET x.state = 'up', x.at = 1"


def content(graph):
    """The rows without their ids. Edges are tuples of their ends."""
    nodes = graph.query("MATCH (x:N) RETURN x.k, x.n, x.at, x.state, x.city").fetchall()
    edges = graph.query("MATCH (a)-[x:E]->(b) RETURN a.k, b.k, x.n").fetchall()
    return collections.Counter(map(tuple, nodes + edges))


def employers(graph):
    return graph.query("MATCH ({k: 'ann'})-->(b) RETURN b.k ORDER BY b.k").column()


def values(*names, k):
    text = f"MATCH (x:N {{k: '{k}'}}) RETURN " + ", ".join(f"x.{name}" for name in names)
    return lambda graph: [tuple(row) for row in graph.query(text).fetchall()]


class CorrectionCase(FolderCase):
    #: Whether its trials resolve stale conflicts, and so test only the other rules.
    KEEPS_BOTH = False

    def setUp(self):
        super().setUp()
        self.numbers = itertools.count()
        self.enterContext(warnings.catch_warnings(action="ignore"))

    def new_graph(self, kind, statements, in_memory=False):
        path = ":memory:" if in_memory else self.folder / f"g{next(self.numbers)}"
        graph = braid.init(path, SCHEMAS[kind]) if SCHEMAS[kind] else braid.connect(path)
        self.run_all(graph, RULES)
        graph.create_branch("idle")  # MERGE derives ids only while there is a second branch
        self.run_all(graph, statements)
        return graph

    @staticmethod
    def run_all(branch, statements):
        for statement in statements:
            branch.execute(statement)

    def diverged(self, kind, base, ours, theirs, route="direct", is_bulk=False):
        graph = self.new_graph(kind, base)
        self.run_all(graph.create_branch("side"), theirs + [BULK] * is_bulk)
        if route == "direct":
            self.run_all(graph, ours)
        else:
            self.run_all(graph.create_branch("first"), ours)
            graph.merge("first", delete_source=True)
        return graph

    def trial(self, graph, look, strategy=None):
        """What the merge of `side` gives. Neither branch moves."""
        trial = graph.create_branch("trial")
        try:
            trial.merge("side", strategy=strategy, keep_both=self.KEEPS_BOTH)
            return look(trial)
        except braid.MergeConflictsError:
            return CONFLICT
        finally:
            graph.delete_branch("trial")

    def expire(self, graph):
        for branch in graph, graph.on("side"):
            self.run_all(branch, ["CREATE (:Pad {i: 0})", "MATCH (p:Pad {i: 0}) DELETE p"])
        graph.command("cleanup", keep=1, yes=True)

    def check(self, base, ours, theirs, look, wanted, kinds=tuple(SCHEMAS), **by_strategy):
        for kind, (route, is_bulk) in itertools.product(kinds, SETTINGS):
            if is_bulk and (kind, route) not in sized([(kinds[0], "merged")], [(kind, route)]):
                continue
            with (self.subTest(kind=kind, route=route, is_bulk=is_bulk),
                  self.diverged(kind, base, ours, theirs, route, is_bulk) as graph):
                for has_expired in False, True:
                    self.assertEqual(self.trial(graph, look), wanted, has_expired)
                    for strategy, result in by_strategy.items():
                        name = strategy.removeprefix("with_")
                        self.assertEqual(self.trial(graph, look, name), result, has_expired)
                    if not has_expired:
                        self.expire(graph)
                self.assertEqual(graph.command("verify")["findings"], [])


class ReplacedEdges(CorrectionCase):
    def test_different_replacements_conflict_and_the_winners_edges_stay(self):
        self.check([link("alder")], [UNLINK, link("birch")], [UNLINK, link("cedar"), link("elm")],
                   employers, CONFLICT, with_ours=["birch"], with_theirs=["cedar", "elm"])

    def test_a_replacement_merges_with_a_part_of_it(self):
        for theirs in [], [link("birch")]:
            self.check([link("alder")], [UNLINK, link("birch"), link("elm")], [UNLINK, *theirs],
                       employers, ["birch", "elm"], kinds=("schemaless",))

    def test_equal_created_replacements_give_one_edge(self):
        both = [UNLINK, link("birch", "CREATE")]
        self.check([link("alder")], both, both, employers, ["birch"], kinds=KEYLESS)

    def test_a_recreated_edge_is_part_of_the_replacement(self):
        self.check([link("alder")], [UNLINK, link("alder"), link("birch")], [UNLINK, link("cedar")],
                   employers, CONFLICT, with_ours=["alder", "birch"], with_theirs=["cedar"])

    def test_edges_that_one_side_only_adds_merge(self):
        self.check([link("alder")], [link("birch")], [UNLINK, link("cedar")],
                   employers, ["birch", "cedar"], kinds=("schemaless",))

    def test_opposite_choices_in_crossing_merges_conflict(self):
        with self.diverged("schemaless", [link("alder")], [UNLINK, link("birch")],
                           [UNLINK, link("cedar")]) as graph:
            side, head = graph.on("side"), graph.log(1)[0].id
            graph.merge("side", strategy="ours")
            side.merge(head, strategy="ours")
            self.assertEqual(self.trial(graph, employers), CONFLICT)
            self.assertEqual(self.trial(graph, employers, "theirs"), ["cedar"])


class RecreatedRows(CorrectionCase):
    def test_two_counters_that_restart_alike_give_one(self):
        both = [delete("tea"), count(1)]
        self.check([count(10)], both, both, values("n", k="tea"), [(1,)])

    def test_two_counters_that_restart_differently_conflict(self):
        self.check([count(10)], [delete("tea"), count(1)], [delete("tea"), count(2)],
                   values("n", k="tea"), CONFLICT, with_theirs=[(2,)])

    def test_one_restart_still_adds_the_others_increments(self):
        self.check([count(10)], [delete("tea"), count(1)], [count(2)], values("n", k="tea"), [(3,)])

    def test_a_change_does_not_reach_the_node_that_took_the_id(self):
        def user(name):
            return f"MERGE (x:N {{k: 'al'}}) SET x.state = '{name}'"
        replace, grant = [delete("al"), user("Abe")], ["MATCH (x:N {k: 'al'}) SET x.city = 'admin'"]
        look = values("state", "city", k="al")
        self.check([user("Ann")], replace, grant, look, CONFLICT, KEYLESS,
                   with_ours=[("Abe", None)])
        self.check([user("Ann")], [link("role", source="al")], replace, look, CONFLICT, KEYLESS)

    def test_deletions_in_data_files_count(self):
        many = "UNWIND range(1, 4200) AS i MERGE (x:N {k: toString(i)}) SET x.n = "
        again = ["MATCH (x:N) DELETE x", many + "1"]
        def look(graph):
            return graph.query("MATCH (x:N) RETURN min(x.n), max(x.n), count(*)").fetchall()[0][:]
        for route in "direct", "merged":
            diverged = self.diverged("keyed", [many + "10"], again, again, route)
            with self.subTest(route), diverged as graph:
                self.assertEqual(self.trial(graph, look), (1, 1, 4200))
                self.expire(graph)
                self.assertEqual(self.trial(graph, look), (1, 1, 4200))

    def test_a_deletion_before_the_base_does_not_count(self):
        with self.diverged("schemaless", [count(10)], [], [delete("tea")]) as graph:
            side = graph.on("side")
            side.create_branch("fork").execute("CREATE (:Pad {i: 1})")
            graph.merge("fork")  # main's own deletion of the row is that of `side`
            side.execute(count(5))
            graph.merge("side")
            graph.execute(count(1))
            self.run_all(side, [delete("tea"), count(2)])
            self.assertEqual(self.trial(graph, values("n", k="tea")), [(3,)])

    def test_each_keeps_the_other_of_two_duplicates(self):
        def keep(order):
            return [f"MATCH (t:N) WITH t ORDER BY t.city {order} WITH collect(t) AS twins CALL "
                    "apoc.refactor.mergeNodes(twins, {properties: 'discard'}) YIELD node RETURN 1"]
        twins = ["UNWIND ['a', 'b'] AS c CREATE (:N {k: 't', city: c})"]
        look = values("city", k="t")
        self.check(twins, keep("ASC"), keep("DESC"), look, CONFLICT, KEYLESS,
                   with_ours=[("a",)], with_theirs=[("b",)])
        self.check(twins, keep("ASC"), keep("ASC"), look, [("a",)], ("schemaless",))


class ConfirmedValues(CorrectionCase):
    KEEPS_BOTH = True  # each report tests the time that the other raises

    def test_the_newer_side_confirms_the_old_value(self):
        look, down, up = values("state", "at", k="db"), [report("down", 2)], [report("up", 3)]
        self.check([HOST], down, up, look, CONFLICT, with_theirs=[("up", 3)])
        self.check([HOST], up, down, look, CONFLICT, with_ours=[("up", 3)])

    def test_the_older_side_confirms_nothing(self):
        self.check([HOST], [report("up", 2)], [report("down", 3)], values("state", "at", k="db"),
                   [("down", 3)], ("typed",))

    def test_the_newer_side_sets_only_another_property(self):
        self.check([HOST], [report("down", 2)], ["MATCH (x:N) SET x.city = 'Oslo', x.at = 3"],
                   values("state", "city", "at", k="db"), [("down", "Oslo", 3)])


class LateRules(CorrectionCase):
    """The rule is declared after the writes, as a conflict suggests it."""

    def outcome(self, kind, ours, forks_from_the_past=False, route="direct"):
        path = self.folder / f"g{next(self.numbers)}"
        with braid.init(path, SCHEMAS[kind]) if SCHEMAS[kind] else braid.connect(path) as graph:
            base = graph.mutate(HOST).commit
            if not forks_from_the_past:
                graph.create_branch("side")
            writer = graph if route == "direct" else graph.create_branch("first")
            with writer.transaction() as steps:
                self.run_all(steps, ours)
            if route == "merged":
                graph.merge("first", delete_source=True)
            if forks_from_the_past:
                graph.command("branch/create", name="side", **{"from": base})
            graph.on("side").execute(report("down", 2))
            with self.assertRaises(braid.MergeConflictsError) as refused:
                graph.merge("side")
            [conflict] = refused.exception.conflicts
            graph.execute(conflict.suggested_rule)
            look = values("state", "city", "at", k="db")
            first = self.trial(graph, look)
            self.expire(graph)
            self.assertEqual(self.trial(graph, look), first)
            return first

    def test_a_confirmed_value_conflicts(self):
        for kind, route in itertools.product(SCHEMAS, ("direct", "merged")):
            self.assertEqual(self.outcome(kind, [report("up", 3)], route=route), CONFLICT)
        steps = ["MATCH (x:N) SET x.state = 'up'", "MATCH (x:N) SET x.at = 3"]
        self.assertEqual(self.outcome("schemaless", steps), CONFLICT)

    def test_other_properties_merge(self):
        for kind in SCHEMAS:
            self.assertEqual(self.outcome(kind, ["MATCH (x:N) SET x.city = 'Oslo', x.at = 3"]),
                             [("down", "Oslo", 3)])

    def test_a_write_before_the_first_branch_may_have_confirmed_any_value(self):
        for kind in SCHEMAS:
            self.assertEqual(self.outcome(kind, [report("up", 3)], True), CONFLICT)

    def test_a_preview_names_the_rule_and_a_check_has_the_stale_resets(self):
        with self.new_graph("schemaless", ["CREATE (:M {seenAt: 1}), (:N {n: 10})"]) as graph:
            side = graph.create_branch("side")
            for at, branch in enumerate((graph, side), 2):
                branch.execute(f"MATCH (m:M), (x:N) SET m.seenAt = {at}, x.n = 0")
            number = graph.open_request("side", "reset")
            [[conflict]] = graph.query(
                f"CALL braid.request.check({number}) YIELD conflicts").column()
            graph.execute(conflict["suggestedRule"])
            self.assertEqual([each.kind for each in graph.request(number).check().conflicts],
                             ["stale"])


class RepeatedCommits(CorrectionCase):
    def outcomes(self, graph):
        before = self.trial(graph, values("n", k="tea"))
        self.expire(graph)
        return [before, self.trial(graph, values("n", k="tea"))]

    def test_a_picked_commit_is_not_added_again(self):
        for kind, is_bulk in itertools.product(SCHEMAS, sized([False], [False, True])):
            change = count(30) + f" WITH x {BULK}" * is_bulk
            with self.subTest(kind), self.diverged(kind, [count(100)], [], [change]) as graph:
                graph.command("cherry-pick", commit="side")
                self.fails(braid.MergeConflictsError, graph.command, "cherry-pick", commit="side")
                self.assertEqual(self.outcomes(graph), [CONFLICT] * 2)

    def test_a_commit_is_not_taken_off_twice(self):
        with self.diverged("typed", [count(100), count(30)], [], []) as graph:
            for branch in graph, graph.on("side"):
                branch.revert("HEAD")
            self.assertEqual(self.trial(graph, values("n", k="tea")), CONFLICT)
            self.expire(graph)
            self.assertEqual(self.trial(graph, values("n", k="tea")), CONFLICT)

    def test_a_pick_that_changes_no_number_leaves_sums_alone(self):
        named = "MATCH (x:N) SET x.city = 'Oslo'"
        with self.diverged("schemaless", [count(100)], [count(1)], [count(2), named]) as graph:
            graph.command("cherry-pick", commit="side")
            self.assertEqual(self.outcomes(graph), [[(103,)]] * 2)


class StoredMarks(CorrectionCase):
    AGAIN = (delete("tea"), count(1))

    def test_a_restored_backup_and_a_copy_have_them(self):
        with self.diverged("keyed", [count(10)], self.AGAIN, list(self.AGAIN), "merged") as graph:
            self.expire(graph)
            graph.command("backup", location=self.folder / "backup")
            graph.command("restore", location=self.folder / "backup", destination=self.folder / "r")
            graph.command("copy", destination=self.folder / "c")
        for name in "rc":
            with braid.open(self.folder / name) as graph:
                self.assertEqual(self.trial(graph, values("n", k="tea")), [(1,)])

    def test_shared_storage_has_them(self):
        for kind in services.Minio, services.Postgres:
            with (self.subTest(kind.__name__), kind() as service,
                  mock.patch.dict(os.environ, service.env, BRAID_CACHE_DIR=str(self.folder / "a"))):
                with braid.init(service.url("g"), SCHEMAS["keyed"]) as graph:
                    self.run_all(graph, [*RULES, count(10)])
                    for branch in graph.create_branch("side"), graph:
                        self.run_all(branch, self.AGAIN)
                    self.expire(graph)
                os.environ["BRAID_CACHE_DIR"] = str(self.folder / "b")
                with braid.open(service.url("g")) as graph:
                    self.assertEqual(self.trial(graph, values("n", k="tea")), [(1,)])
                    self.assertEqual(graph.command("verify")["findings"], [])


class RandomPairs(CorrectionCase):
    @staticmethod
    def corrections(chance):
        def replacement():
            verb = chance.choice(["MERGE", "CREATE"])
            firms = chance.sample("abcd", chance.randrange(3))
            return [UNLINK] + [link(firm, verb) for firm in firms]
        def counter():
            steps = chance.choice(["a", "d", "da", "ada"])
            return [delete("tea") if step == "d" else count(chance.randint(1, 2)) for step in steps]
        times = iter(chance.sample([2, 3], 2))
        side = chance.choice([replacement, counter,
                              lambda: [report(chance.choice(["up", "down"]), next(times))]])
        return [link("a"), count(10), HOST], side(), side()

    def test_the_merge_is_one_order_or_a_conflict(self):
        outcomes = collections.Counter()
        for seed in range(int(os.environ.get("BRAID_CORRECTION_SEEDS", sized(18, 150)))):
            chance, kind = random.Random(seed), list(SCHEMAS)[seed % 3]
            base, ours, theirs = self.corrections(chance)
            ours, theirs = ours + [count(1, "shared")], theirs + [count(2, "shared")]
            allowed = [CONFLICT]
            for order in ours + theirs, theirs + ours:
                with self.new_graph(kind, base + order, in_memory=True) as graph:
                    allowed.append(content(graph))
            route = chance.choice(["direct", "merged"])
            with self.subTest(seed), self.diverged(kind, base, ours, theirs, route) as graph:
                outcome = self.trial(graph, content)
                self.assertIn(outcome, allowed)
                self.expire(graph)
                self.assertEqual(self.trial(graph, content), outcome)
                outcomes[outcome == CONFLICT] += 1
        self.assertGreater(3 * outcomes[False], outcomes.total())


class LongLivedBranches(CorrectionCase):
    def cross(self, graph, rounds, statements):
        for number in range(rounds):
            for branch in graph, graph.on("side"):
                self.run_all(branch, statements(branch.branch, number))
            reviewed = graph.on("side").log(1)[0].id
            graph.on("side").merge("main", strategy="theirs")
            graph.merge(reviewed, strategy="ours")

    def test_a_counter_has_every_increment_across_expiry(self):
        with self.diverged("typed", [count(0)], [], []) as graph:
            for _ in range(3):
                self.cross(graph, 7, lambda *_: [count(1)])
                graph.command("cleanup", keep=1, yes=True)
            graph.merge("side")
            self.assertEqual(values("n", k="tea")(graph), [(42,)])

    def test_bases_that_always_conflict_are_merged_at_any_depth(self):
        rounds = sized(40, 300)
        def work(branch, number):
            return [count(1) + f", x.city = '{branch}{number}'"]
        with self.diverged("schemaless", [count(0)], [], []) as graph:
            self.cross(graph, rounds, work)
            self.assertEqual(values("n", "city", k="tea")(graph),
                             [(2 * rounds, f"main{rounds - 1}")])

    def test_joins_in_any_direction_give_one_row(self):
        names = ("main", "one", "two")
        for seed in range(sized(6, 40)):
            chance = random.Random(seed)
            unique = ["CREATE CONSTRAINT FOR (x:N) REQUIRE x.k IS UNIQUE"]
            with self.subTest(seed), self.new_graph(KEYLESS[seed % 2], unique, True) as graph:
                for name in names[1:]:
                    graph.create_branch(name)
                for bit, name in enumerate(names):
                    graph.on(name).execute(f"CREATE (:N {{k: 'ann', n: {1 << bit}}})")
                    graph.on(name).execute(link("alder"))
                pairs = [chance.sample(names, 2) for _ in range(5)]
                for source, target in [*pairs, ("one", "main"), ("two", "main")]:
                    joined, into = (target, source) if source == "main" else (source, target)
                    graph.command("branch join", source=joined, into=into)
                    graph.on(target).merge(source)
                self.assertEqual((values("n", k="ann")(graph), employers(graph)),
                                 ([(7,)], ["alder"]))


if __name__ == "__main__":
    unittest.main()
