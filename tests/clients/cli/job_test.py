# SPDX-License-Identifier: Apache-2.0
"""Analytics jobs on the command line."""

import json
import unittest

from graph_case import GraphCase, edge, node
from tiers import extended

SCHEMA = """
node Person {
  name: String @key
  age: I32?
  rank: F64?
  part: I64?
  code: I64? @unique
}
edge Knows: Person -> Person
"""
# A triangle with a tail, and an isolated node.
ROWS = [*(node(name) for name in "abcde"), *(edge(*pair) for pair in ("ab", "bc", "ca", "cd"))]
TRIANGLES = {"a": 1, "b": 1, "c": 1, "d": 0, "e": 0}


class JobCase(GraphCase):
    def setUp(self):
        super().setUp()
        self.first = self.create(SCHEMA, ROWS)

    def states(self, options=""):
        return [row["state"] for row in self.json(f"job list {options}")["rows"]]


class BuiltIn(JobCase):
    def test_one_command_ranks_the_nodes(self):
        command = "job submit --algorithm pagerank --type Person --edge Knows --write rank --run"
        words = (f"{command} --key k --options", '{"damping": 0.5}')
        done = self.json(*words)
        self.assertEqual(done["key"], "k")
        expected = dict.fromkeys("abcde", 0.2)
        for _ in range(60):
            a, b, c, d, e = expected.values()
            inflow = {"a": c / 2, "b": a, "c": b, "d": c / 2, "e": 0}
            expected = {name: 0.1 + (value + (d + e) / 5) / 2 for name, value in inflow.items()}
        ranks = self.values("rank")
        for name, rank in expected.items():
            self.assertAlmostEqual(ranks[name], rank, 4)
        self.assertTrue(self.json(*words)["replayed"])
        self.assertEqual(self.commits(), [done["commit"], self.first])
        events = self.json("outbox claim --consumer c --domain job --changes")["events"]
        self.assertEqual([event["effect"]["state"] for event in events],
                         ["submitted", "running", "publishing", "succeeded"])
        self.assertEqual(events[-1]["commit"], done["commit"])
        self.verify()

    def test_each_algorithm_writes_its_result(self):
        for name, options, expected in (
                ("triangleCount", {}, TRIANGLES),
                ("algo.kCore", {}, {"a": 2, "b": 2, "c": 2, "d": 1, "e": 0}),
                ("betweenness", {"normalized": False}, {"a": 1, "b": 2, "c": 3, "d": 0, "e": 0}),
                ("degree", {"direction": "both"}, {"a": 2, "b": 2, "c": 3, "d": 1, "e": 0}),
                ("clustering", {}, {"a": 1, "b": 1, "c": 1 / 3, "d": 0, "e": 0}),
                ("distances", {"source": "a"}, {"a": 0, "b": 1, "c": 2, "d": 3}),
                ("distances", {"source": "Person:d"}, {"d": 0})):
            self.json(f"job submit --algorithm {name} --write rank --run --options",
                      json.dumps(options))
            self.assertEqual(self.values("rank"), expected, name)
        for name, together, apart in (("wcc", "d", "e"), ("scc", "c", "d"), ("louvain", "b", "e"),
                                      ("leiden", "b", "e"), ("labelpropagation", "b", "e")):
            self.json(f"job submit --algorithm {name} --write part --run")
            parts = self.values("part")
            self.assertEqual(parts["a"], parts[together], name)
            self.assertNotEqual(parts["a"], parts[apart], name)

    @extended
    def test_a_bad_definition_creates_no_job(self):
        self.braid("branch create side")
        self.put("side", node("z"))
        for code, words in (
                ("bad_request", "pagerunk --write rank"),
                ("bad_request", "pagerank"),
                ("bad_request", "wcc --write rank --write part"),
                ("type_error", "pagerank --write missing"),
                ("type_error", "pagerank --write part"),
                ("type_error", "wcc --write name"),
                ("type_error", "wcc --write part --type Knows"),
                ("type_error", "wcc --write part --edge Likes"),
                ("type_error", 'pagerank --write rank --options {"dampng":0.5}'),
                ("type_error", 'pagerank --write rank --options {"damping":2}'),
                ("type_error", 'pagerank --write rank --options {"weight":"missing"}'),
                ("type_error", 'distances --write rank --options {"source":"a","direction":1}'),
                ("parse_error", "wcc --write part --options {"),
                ("unsupported", 'pagerank --write rank --options {"sources":["Person:a"]}'),
                ("bad_request", "distances --write rank"),
                ("not_found", 'distances --write rank --options {"source":"z"}'),
                ("not_found", "wcc --write part --branch missing"),
                ("bad_request", "wcc --write part --at side")):
            with self.subTest(words):
                self.refused(code, f"job submit --algorithm {words}")
        self.assertEqual(self.states(), [])

    @extended
    def test_the_pin_outlasts_cleanup_and_ends_with_the_job(self):
        self.json("job submit --algorithm trianglecount --write part")
        self.json("job submit --external other")
        self.json("job cancel 2")
        self.delete("main", "a")
        self.put("main", node("b", age=7), node("f"))
        self.expire()
        done = self.json("job run 1")
        self.assertEqual((done["written"], done["skipped"]), (4, 1))
        self.assertEqual(self.people(), {"b": {"age": 7, "part": 1}, "c": {"part": 1},
                                         "d": {"part": 0}, "e": {"part": 0}, "f": {}})
        self.expire()
        self.refused("history_reclaimed", "job resume 2")
        self.verify()

    @extended
    def test_a_pin_on_a_deleted_parent_branch_holds(self):
        self.braid("branch create parent")
        pinned = self.put("parent", node("a", age=1))
        self.delete("parent", "a")
        self.braid("optimize --all")
        self.braid("branch create child --from parent")
        self.json(f"job submit --algorithm trianglecount --write part --branch child --at {pinned}")
        self.expire()
        self.braid("branch delete parent --yes")
        self.expire()
        self.json("job run")
        self.assertEqual(self.values("part", "--branch child"), {"b": 1, "c": 1, "d": 0, "e": 0})
        self.assertEqual(self.values("part"), {})

    @extended
    def test_run_continues_after_failures_and_leaves_the_jobs_of_others(self):
        self.braid("branch create side")
        for words in ("code", "part --branch side", "part", "part"):
            self.json(f"job submit --algorithm trianglecount --write {words}")
        self.json("job submit --external other")
        self.braid("branch delete side --yes")
        self.braid("branch create side")
        self.json("job claim 3 --lease 1h")
        self.assertGreater(self.start("job run").returncode, 0)
        self.assertEqual(self.states(), ["failed", "failed", "running", "succeeded", "submitted"])
        self.assertEqual(self.states("--state failed --after 1"), ["failed"])
        self.assertIn("constraint_violation", self.json("job status 1")["reason"])
        self.refused("bad_request", "job run 5")
        self.apply(SCHEMA.replace(" @unique", ""))
        self.json("job resume 1 --run")
        self.assertEqual(self.values("code"), TRIANGLES)

    @extended
    def test_a_running_job_renews_its_lease_and_stops_when_cancelled(self):
        ring = [str(i) for i in range(50_000)]  # its betweenness takes billions of steps
        self.create(SCHEMA, [*map(node, ring), *map(edge, ring, ring[1:] + ring[:1])])
        self.json("job submit --algorithm betweenness --write rank")
        process = self.spawn("job run 1 --lease 3s")
        self.wait_until(lambda: process.poll() is not None or len(self.log("--domain job")) >= 3)
        self.assertIsNone(process.poll())
        self.json("job cancel 1")
        self.assertIn("fenced", process.communicate()[0])
        self.assertEqual((self.states(), len(self.commits())), (["cancelled"], 1))

    def test_a_schemaless_graph_keeps_other_properties(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.mutate("main", "CREATE (:P:Q {n: 1})-[:E]->(:P {n: 2})-[:E]->(:Q {n: 3})")
        self.json("job submit --algorithm kcore --type P --write core --run")
        self.assertEqual(self.query("MATCH (x) RETURN x.n, labels(x), x.core ORDER BY x.n"),
                         [(1, ["P", "Q"], 1), (2, ["P"], 1), (3, ["Q"], None)])

    def test_a_schemaless_graph_refuses_the_names_that_no_row_has(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.mutate("main", "CREATE (:Page)-[:LINKS {cost: 1}]->(:Page)")
        for words, meant in (
                ("--algorithm pagerank --type Pgae", "Page"),
                ("--external own --edge LNIKS", "LINKS"),
                ('--algorithm degree --options {"weight":"cots","defaultWeight":1}', "cost")):
            error = self.refused("type_error", f"job submit --write rank {words}")
            self.assertIn(f"did you mean {meant}?", json.dumps(error))
        self.assertEqual(self.states(), [])
        self.json("job submit --external own --write rank")
        self.assertIn(b"did you mean LINKS?", self.start("job stream 1 --edge LNIKS").stderr)

    def test_an_undirected_type_counts_at_both_ends(self):
        self.create(SCHEMA + "load edge Knows { undirected }", ROWS)
        self.json("job submit --algorithm degree --write rank --run")
        self.assertEqual(self.values("rank"), {"a": 2, "b": 2, "c": 3, "d": 1, "e": 0})

    def test_a_fenced_branch_needs_the_fence(self):
        self.json("mutate --fence 1:5 -e", 'insert Person { name: "a", age: 1 }')
        self.refused("stale_fence", "job submit --algorithm trianglecount --write part --run")
        self.json("job resume 1 --run --fence 1:5")
        self.assertEqual(self.values("part"), TRIANGLES)


class External(JobCase):
    PUBLISH = "job publish 1 --token 1 --data -"

    def claim(self, options="--write rank"):
        self.json(f"job submit --external score {options}")
        self.assertEqual(self.json("job claim 1 --lease 1h")["token"], 1)

    @extended
    def test_a_bad_result_changes_nothing_and_keeps_the_lease(self):
        self.claim()
        self.put("main", node("late"))
        for code, data in (("not_found", "id,rank\na,1\nlate,2\n"),
                           ("key_conflict", "id,rank\na,1\na,2\n"),
                           ("type_error", "id,rank\na,1\nb,high\n"),
                           ("type_error", '{"id":null,"rank":1}'),
                           ("bad_request", "id,score\na,1\n"),
                           ("bad_request", json.dumps(node("a", rank=1))),
                           ("bad_request", "")):
            with self.subTest(data):
                self.refused(code, self.PUBLISH, data=data)
        self.refused("bad_request", "job publish 1 --token 1")
        for replayed in (False, True):
            done = self.json(self.PUBLISH, "--key", "k", data="\ufeffid,age,rank\r\nb,3,0.5\r\n")
            self.assertEqual((done["replayed"], done["written"]), (replayed, 1))
        self.refused("idempotency_conflict", self.PUBLISH, "--key", "k", data="id,rank\nb,1\n")
        self.refused("fenced", self.PUBLISH, data="id,rank\nb,1\n")
        self.assertEqual((self.values("rank"), self.values("age")), ({"b": 0.5}, {}))

    def test_a_mutation_is_published_to_the_jobs_branch_by_the_current_worker(self):
        self.braid("branch create side")
        self.claim("--branch side")
        self.json("job fail 1 --token 1 --reason", "no memory")
        self.json("job resume 1")
        self.json("job claim 1 --lease 1h")
        self.refused("fenced", "job publish 1 --token 1 -e", 'insert Person { name: "x", age: 1 }')
        self.json("job publish 1 --token 2 -e", 'insert Person { name: "y", age: 2 }')
        self.assertEqual((self.values("age", "--branch side"), self.values("age")), ({"y": 2}, {}))

    def test_a_mutation_is_not_published_to_a_new_branch_of_the_same_name(self):
        self.braid("branch create side")
        self.claim("--branch side")
        self.braid("branch delete side --yes")
        self.braid("branch create side")
        self.refused("not_found", "job publish 1 --token 1 -e", 'insert Person { name: "x" }')

    def test_an_id_of_two_types_needs_its_type(self):
        self.create(SCHEMA + "node City { name: String @key rank: F32? }",
                    [node("a"), node("a", "City")])
        self.claim()
        self.refused("bad_request", self.PUBLISH, data='{"id":"a","rank":1}')
        self.json(self.PUBLISH, data='{"id":"a","@type":"City","rank":1}')
        self.assertEqual((self.people(), self.people(kind="City")), ({"a": {}}, {"a": {"rank": 1}}))

    def test_the_writer_lock_is_free_while_the_result_arrives(self):
        self.claim()
        process = self.spawn(self.PUBLISH)
        process.stdin.write("id,rank,padding\na,1," + "x" * 200_000)  # more than a pipe holds
        process.stdin.flush()
        self.json("job renew 1 --token 1 --wait 0")
        self.json("job cancel 1 --wait 0")
        self.assertIn("fenced", process.communicate("\n")[0])
        self.assertEqual(self.values("rank"), {})


if __name__ == "__main__":
    unittest.main()
