# SPDX-License-Identifier: Apache-2.0
"""The changes, audit, lineage and reasoning projections, against a model of plain dictionaries."""

import json
import os
import random
import shutil
import unittest

from graph_case import BRAID, GraphCase, edge, lines_of, node
from tiers import extended

SCHEMA = """
node Person { name: String @key  age: I32? }
edge Knows: Person -> Person @transitive
"""
OPTIONAL = ("changes", "audit", "lineage")
NAMES = "abcdefg"
CHAIN = [node("a"), node("b"), node("c"), edge("a", "b"), edge("b", "c")]
READS = {"changes": "projection changes", "audit": "projection audit",
         "lineage": "projection lineage --node Person a", "reasoning": "projection closure Knows"}
REACHABLE = "match { $a: Person $a knows{1,} $b } return { $a.name, $b.name }"


def closure_of(edges):
    successors = {}
    for source, target in edges:
        successors.setdefault(source, set()).add(target)
    pairs = set()
    for start in successors:
        waiting = [start]
        while waiting:
            for target in successors.get(waiting.pop(), ()):
                if (start, target) not in pairs:
                    pairs.add((start, target))
                    waiting.append(target)
    return pairs


class ProjectionCase(GraphCase):
    def rows(self, command, *columns):
        return [tuple(row[name] for name in columns) for row in self.json(command)["rows"]]

    def status(self, name):
        return self.json(f"projection status {name}")["rows"][0]

    def enable(self):
        for name in OPTIONAL:
            self.braid(f"projection enable {name}")

    def files(self, name=""):
        return {path: path.read_bytes() for path in (self.graph / "projections" / name).rglob("*")
                if path.is_file()}

    def cypher(self, text, options=""):
        return sorted(self.query(text, f"--lang cypher {options}"))

    def check_closure(self, edges, start, options=""):
        pairs = closure_of(edges)
        self.assertEqual(self.rows(f"projection closure Knows {options}", "from", "to"),
                         sorted(pairs))
        self.assertEqual(sorted(self.query(REACHABLE, options)),
                         sorted((a, b) for a, b in pairs if a != b or (a, b) in edges))
        self.assertEqual(self.cypher("MATCH (a)-[:Knows*]->(b) RETURN DISTINCT a.name, b.name",
                                     options), sorted(pairs))
        self.assertEqual(self.cypher("MATCH (a), (b) WITH a, b LIMIT 1000000 "
                                     "WHERE EXISTS { (b)<-[:Knows*]-(a) } RETURN a.name, b.name",
                                     options), sorted(pairs))
        self.assertEqual(self.cypher(f"MATCH (:Person {{name: '{start}'}})<-[:Knows*0..]-(a) "
                                     "RETURN DISTINCT a.name", options),
                         sorted({(a,) for a, b in pairs if b == start} | {(start,)}))


class Commit:
    """`rows` maps the name of a node to its age, and the id of an edge to its endpoints."""

    def __init__(self, rows, parent=None, source=None):
        self.rows, self.parent, self.source = rows, parent, source
        self.id = self.branch = self.actor = self.key = None
        before = parent.rows if parent else {}
        self.changes = {
            row: "deleted" if row not in rows else "updated" if row in before else "inserted"
            for row in rows.keys() | before.keys() if rows.get(row) != before.get(row)}

    def edges(self):
        return {ends for row, ends in self.rows.items() if row not in NAMES}

    def lineage(self, row):
        found = self.parent.lineage(row) if self.parent else {}
        if row not in self.changes:
            return found
        merged = dict.fromkeys(self.source.lineage(row), self.id) if self.source else {}
        return merged | found | {self: None}


class RandomHistory(ProjectionCase):
    def write(self, command, *more):
        actor, key = self.random.choice(["ann", "bob"]), f"k{len(self.writes)}"
        self.writes.append((actor, key))
        return self.json(f"{command} --as {actor} --key {key} --purpose for-{key}", *more)

    def commit(self, branch, made, *command):
        made.id, made.branch = self.write(*command)["commit"], branch
        made.actor, made.key = self.writes[-1]
        self.history.append(made)
        self.heads[branch] = made

    def edit(self, branch):
        rows = dict(self.heads[branch].rows)
        number = len(self.writes)
        a, b = self.random.choices(NAMES, k=2)
        doomed = [row for row in rows if row not in NAMES and rows[row][0] == a]
        choice = self.random.random()
        if choice < 0.35:
            rows[a] = number
            command = ("mutate", "-e", f'update Person set {{ age: {number} }} where name = "{a}"')
        elif choice < 0.55 and doomed:
            rows = {row: value for row, value in rows.items() if row not in doomed}
            command = ("mutate", "-e", f'delete Knows where from = "{a}"')
        else:
            a, b = self.unused_pairs.pop()
            rows[f"e{number}"] = (a, b)
            (self.folder / "edge.jsonl").write_text(json.dumps(edge(a, b, id=f"e{number}")))
            command = ("load", "--data", "edge.jsonl")
        self.commit(branch, Commit(rows, self.heads[branch]), *command, "--branch", branch)

    def step(self):
        branch = self.random.choice(sorted(self.heads))
        head, choice = self.heads[branch], self.random.random()
        if len(self.heads) < 3 and choice < 0.4:
            name = f"b{len(self.writes)}"
            self.write(f"branch create {name}")
            self.heads[name] = self.bases[name] = self.heads["main"]
        elif choice > 0.7 and branch != "main" and head is not self.bases[branch]:
            main, changes = self.heads["main"], Commit(head.rows, self.bases[branch]).changes
            rows = {row: value for row, value in main.rows.items() if row not in changes}
            rows |= {row: value for row, value in head.rows.items() if row in changes}
            self.commit("main", Commit(rows, main, self.heads.pop(branch)),
                        f"branch merge {branch} --strategy theirs --delete-branch")
        else:
            self.edit(branch)

    def check_changes(self):
        after = self.random.randrange(len(self.history))
        for options, is_wanted in ((f"--after {after}", lambda number, _: number > after),
                                   ("--branch main", lambda _, made: made.branch == "main")):
            self.assertEqual(
                [(line["sequence"], line["commit"],
                  {row["id"]: row["change"] for row in line["rows"]})
                 for line in lines_of(self.output(f"projection changes {options}"))],
                [(number, made.id, made.changes) for number, made in enumerate(self.history, 1)
                 if is_wanted(number, made)])
        ages = [{row: made.rows[row] for row in made.changes if row in NAMES}
                for made in self.history]
        self.assertEqual([{row["id"]: row["data"]["age"] for row in line["rows"]}
                          for line in lines_of(self.output("projection changes --type Person"))],
                         list(filter(None, ages)))

    def check_audit(self):
        timed = self.rows("projection audit", "time", "actor", "key")
        self.assertEqual([row[1:] for row in timed], self.writes)
        actor, key = self.random.choice(self.writes)
        self.assertEqual(self.rows(f"projection audit --key {key}", "actor", "purpose"),
                         [(actor, f"for-{key}")])
        first, end = sorted(self.random.sample(range(len(timed)), 2))
        self.assertEqual(self.rows(f"projection audit --actor {actor} --since {timed[first][0]} "
                                   f"--until {timed[end][0]}", "actor", "key"),
                         [write for write in self.writes[first:end] if write[0] == actor])

    def check_lineage(self, head, row, options):
        found = head.lineage(row)
        kind = "--node Person" if row in NAMES else "--edge Knows"
        self.assertEqual(self.rows(f"projection lineage {kind} {row} {options}",
                                   "commit", "actor", "branch", "change", "merged_by"),
                         [(made.id, made.actor, made.branch, made.changes[row], found[made])
                          for made in reversed(self.history) if made in found])

    def check(self):
        self.check_changes()
        self.check_audit()
        branch, past = self.random.choice(sorted(self.heads)), self.random.choice(self.history)
        for head, options in (self.heads[branch], f"--branch {branch}"), (past, f"--at {past.id}"):
            self.check_closure(head.edges(), self.random.choice(NAMES), options)
            self.check_lineage(head, self.random.choice(sorted(head.rows)), options)

    def run_history(self, seed):
        self.random = random.Random(seed)
        self.writes, self.history, self.heads, self.bases = [], [], {}, {}
        self.unused_pairs = self.random.sample([(a, b) for a in NAMES for b in NAMES], 49)
        self.create(SCHEMA, [])
        self.commit("main", Commit(dict.fromkeys(NAMES, 0)), "mutate", "-e",
                    "\n".join(f'insert Person {{ name: "{name}", age: 0 }}' for name in NAMES))
        for then in (self.enable, lambda: self.braid("optimize"),
                     lambda: self.braid("projection rebuild")):
            for _ in range(14):
                self.step()
            self.check()
            then()
        self.check()
        merged = {row for made in self.history if made.source for row in made.changes}
        self.assertTrue(merged)
        for row in sorted(merged):
            self.check_lineage(self.heads["main"], row, "")

    @extended
    def test_reads_equal_the_model_at_any_lag(self):
        for seed in range(int(os.environ.get("BRAID_PROJECTION_SEEDS", "2"))):
            with self.subTest(seed=seed):
                self.run_history(seed)


class Reasoning(ProjectionCase):
    def create_from(self, edges):
        names = sorted({name for ends in edges for name in ends})
        self.create(SCHEMA, [*map(node, names), *(edge(*ends) for ends in edges)])

    def test_graph_with_many_crossing_paths_stored_and_missing(self):
        generator = random.Random(1)
        edges = {(f"n{level}x{i}", f"n{level + 1}x{generator.randrange(width)}")
                 for level, (count, width) in enumerate([(4, 8), (8, 30), (30, 120)])
                 for i in range(count) for _ in range(6)}
        edges |= {("a", f"n3x{i}") for i in range(120)} | {("n1x0", "n1x1"), ("n1x1", "n1x0")}
        self.create_from(edges)
        self.assertEqual(self.status("reasoning")["state"], "current")
        self.check_closure(edges, "n3x7")
        shutil.rmtree(self.graph / "projections")
        self.check_closure(edges, "n3x7")

    def test_long_chain_and_cycle_take_linear_space(self):
        size = 3000
        self.create_from([(f"a{i}", f"a{i + 1}") for i in range(size)] +
                         [(f"b{i}", f"b{(i + 1) % size}") for i in range(size)])
        self.assertTrue(0 < self.status("reasoning")["bytes"] < 2 * size * 80)
        for options, count in (("--from a0", size), ("--to a10", 10), ("--from b7", size),
                               ("--from a1 --to a2999", 1), ("--from a2 --to a1", 0),
                               ("--from nobody", 0), ("--limit 5", 5)):
            self.assertEqual(len(lines_of(self.output(
                f"projection closure Knows --format jsonl {options}"))), count, options)

    def test_paths_are_still_counted_and_a_statement_sees_its_own_edges(self):
        self.create(SCHEMA, [*CHAIN, edge("a", "c")])
        self.assertEqual(self.cypher("MATCH ()-[:Knows*]->() RETURN count(*)"), [(4,)])
        self.assertEqual(self.cypher("MATCH p = ()-[:Knows*]->() RETURN DISTINCT length(p)"),
                         [(1,), (2,)])
        made = self.json("mutate --lang cypher -e",
                         "MATCH (c {name: 'c'}) CREATE (c)-[:Knows]->(d:Person {name: 'd'}) WITH d "
                         "MATCH (a)-[:Knows*]->(d) RETURN count(DISTINCT a) AS n")
        self.assertEqual(made["rows"], [{"n": 3}])

    def test_branch_shares_the_snapshot_until_its_edges_differ(self):
        self.create(SCHEMA, CHAIN, ["trial"])
        self.put("trial", node("a", age=1))
        self.assertEqual(len(self.files()), 1)
        self.delete("trial", "c")
        self.assertEqual(len(self.files()), 2)
        self.check_closure({("a", "b")}, "b", "--branch trial")
        self.braid("branch delete trial --yes")
        self.assertEqual(len(self.files()), 1)

    def test_annotation_is_added_and_removed(self):
        plain = SCHEMA.replace("@transitive", "")
        self.create(plain, CHAIN)
        self.refused("type_error", "query -e", REACHABLE)
        self.refused("bad_request", READS["reasoning"])
        self.apply(SCHEMA)
        self.assertEqual(self.status("reasoning")["state"], "current")
        self.apply("node First { name: String @key }" + SCHEMA)
        self.check_closure({("a", "b"), ("b", "c")}, "c")
        self.apply(plain, "--yes")
        self.assertEqual((self.status("reasoning")["state"], self.files()), ("unused", {}))

    def test_paths_cross_node_types_with_equal_ids(self):
        self.create("interface Place { name: String }\n"
                    "node City implements Place { name: String @key }\n"
                    "node Land implements Place { name: String @key }\n"
                    "edge In: Place -> Place @transitive", [])
        self.braid("mutate --lang cypher -e",
                   "CREATE (:City {name: 'x'})-[:In]->(:Land {name: 'x'})"
                   "-[:In]->(:Land {name: 'y'})")
        self.assertEqual(self.rows("projection closure In --to y", "from_type", "from"),
                         [("City", "x"), ("Land", "x")])
        self.assertEqual(self.cypher("MATCH (:City)-[:In*]->(b:Land) RETURN DISTINCT b.name"),
                         [("x",), ("y",)])


class Operation(ProjectionCase):
    def setUp(self):
        super().setUp()
        self.create(SCHEMA, CHAIN)
        self.enable()

    def check_all_refused(self, reason):
        for name, read in READS.items():
            error = self.refused("corrupt", read)
            self.assertIn(reason, error["message"])
            self.assertIn(f"projection rebuild GRAPH {name}", error["details"]["remedy"])

    def test_damaged_or_unknown_file_fails_closed_until_it_is_rebuilt(self):
        for name, read in READS.items():
            (path, good), = self.files(name).items()
            for code, bad in (("corrupt", b""), ("corrupt", good[:-1]),
                              ("format_mismatch", good[:8] + b"\x63" + good[9:]),
                              ("corrupt", good[:-9] + bytes([good[-9] ^ 1]) + good[-8:])):
                path.write_bytes(bad)
                self.refused(code, read)
            self.refused("corrupt", "projection status")
            self.braid(f"projection rebuild {name}")
            self.assertEqual(self.files(name), {path: good})

    def test_broken_projection_stops_neither_commits_nor_the_others(self):
        next(iter(self.files("changes"))).write_text("junk")
        self.put("main", edge("c", "a"))
        self.assertEqual([self.status(name)["cursor"] for name in ("audit", "reasoning")], [2, 2])
        self.verify()
        self.refused("corrupt", "optimize")
        next(iter(self.files("reasoning"))).write_text("junk")
        self.refused("corrupt", "query -e", REACHABLE)

    @extended
    def test_files_of_another_history_or_graph_fail_closed(self):
        backup = shutil.copytree(self.graph, self.folder / "backup")
        self.put("main", edge("c", "a"))
        newer, self.graph = self.graph / "projections", backup
        shutil.copytree(newer, backup / "projections", dirs_exist_ok=True)
        self.check_all_refused("newer than the log")
        self.put("main", edge("b", "a"))
        self.check_all_refused("different history")
        self.create(SCHEMA, CHAIN)
        shutil.copytree(newer, self.graph / "projections", dirs_exist_ok=True)
        self.check_all_refused("another graph")

    def test_missing_files_are_rebuilt_by_writers_only(self):
        stored = self.files()
        for name, read in READS.items():
            shutil.rmtree(self.graph / "projections" / name)
            self.braid(read)
            self.assertEqual((self.status(name)["state"], self.files(name)), ("behind", {}))
        self.braid("projection advance")
        self.assertEqual(self.files(), stored)

    def test_disabled_projection_stores_nothing(self):
        self.braid("projection disable audit")
        self.braid("optimize")
        self.assertEqual((self.status("audit")["state"], self.files("audit")), ("disabled", {}))
        self.assertIn(("audit", False), self.rows("projection list", "projection", "active"))
        self.refused("bad_request", "projection disable reasoning")
        self.refused("not_found", "projection status adit")

    def test_erased_actor_is_found_only_by_pseudonym(self):
        self.braid("tag create v1 --as Zebedee")
        self.run_program([BRAID, "kv", "put", str(self.graph), "k", "v",
                          "--as", "Zebedee"]).check_returncode()
        self.braid("optimize")
        writes = [("tag create", "v1"), ("kv put", "")]
        self.assertEqual(self.rows("projection audit --actor Zebedee", "surface", "branch"), writes)
        named, = (path for path in self.graph.rglob("*")
                  if path.is_file() and b"Zebedee" in path.read_bytes())
        named.unlink()
        self.assertEqual(self.rows("projection audit --actor Zebedee"), [])
        self.assertEqual(self.rows(f"projection audit --actor principal:sha256:{named.name}",
                                   "surface", "branch"), writes)

    @extended
    def test_bulk_write_is_referenced_and_cleanup_can_remove_it(self):
        self.load([node(f"n{i}") for i in range(5000)])
        self.assertLess(sum(map(len, self.files().values())), 2000)
        self.put("main", *(node(f"n{i}", age=1) for i in range(1000)))
        lineage = "projection lineage --node Person n7"
        self.assertEqual(self.rows(lineage, "change"), [("updated",), ("inserted",)])
        self.assertEqual(len(self.json("projection changes --after 1 --limit 1")["rows"]), 5000)
        self.expire()
        self.assertIn(b"incomplete", self.start(lineage).stderr)
        self.assertEqual(self.refused("feed_gap", READS["changes"])["details"]["sequence"], "1")
        self.assertEqual(len(self.json("projection changes --after 2")["rows"]), 1000)
        self.refused("feed_gap", "projection changes --after 4")


if __name__ == "__main__":
    unittest.main()
