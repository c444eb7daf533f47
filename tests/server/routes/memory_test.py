# SPDX-License-Identifier: Apache-2.0
"""The graphs of a process share one memory budget, and answer correctly during evictions."""

import concurrent.futures
import re
import unittest

from server_case import ServerCase

MIB = 1 << 20
TYPED = "node Doc { k: I64 @key  body: String? }  edge Link: Doc -> Doc"


class Memory(ServerCase):
    def metric(self, name):
        text = self.request("GET", "/metrics").body.decode()
        return int(re.search(rf"^braid_{name} (\d+)$", text, re.MULTILINE)[1])

    def value(self, graph, query, route="query"):
        answer = self.post(f"/graphs/{graph.name}/{route}", {"lang": "cypher", "query": query})
        return answer["rows"][0]["v"] if route == "query" else None

    def write_and_search(self, graph):
        for turn in range(1, 13):
            self.value(graph, f"""UNWIND range({turn}001, {turn}100) AS k
                CREATE (:Doc {{k: k, body: 'w{turn} {"filler " * 100}'}})
                -[:Link]->(:Doc {{k: -k}})""", "mutate")
            self.assertEqual(self.value(
                graph, "MATCH (a:Doc)-[:Link]->(b) WHERE a.k = -b.k RETURN count(*) AS v"),
                100 * turn)
            self.assertEqual(self.value(graph, f"""CALL db.index.fulltext.queryNodes('t', 'w{turn}')
                YIELD node RETURN count(*) AS v"""), 100)

    def test_caches_of_several_graphs_stay_within_a_quarter(self):
        graphs = []
        for schema in (TYPED, "schemaless") * 2:
            self.create(schema, rows=None)
            self.braid("mutate -e", "CREATE FULLTEXT INDEX t FOR (d:Doc) ON EACH [d.body]")
            graphs.append(self.graph)
        self.environment["BRAID_MEMORY_MIB"] = "64"
        self.serve(graphs=graphs)
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(self.write_and_search, graphs))
        self.assertEqual(self.metric("memory_limit_bytes"), 64 * MIB)
        self.assertEqual(self.metric("query_memory_limit_bytes"), 32 * MIB)
        self.assertGreater(self.metric("cache_evictions_total"), 0)
        self.wait_until(lambda: self.metric("cache_memory_bytes") <= 16 * MIB)
        self.wait_until(lambda: self.metric("work_memory_bytes") == 0)

    def test_small_branches_are_counted_and_stay_small(self):
        self.create(TYPED, [{"type": "Doc", "data": {"k": k}} for k in range(5000)])
        links = self.write_file("links.csv", "from,to\n" + "".join(
            f"{k},{(k + 1) % 5000}\n" for k in range(5000)))
        self.braid(f"load --data {links} --type Link")
        self.serve()
        count = "MATCH (:Doc)-[:Link]->(b) RETURN sum(size(b.body)) AS v"
        self.value(self.graph, count)
        before = self.metric("cache_memory_bytes")
        for k in range(20):
            branch = {"lang": "cypher", "branch": f"b{k}"}
            self.post("commands/branch/create", {"name": f"b{k}"})
            self.post("mutate", branch | {
                "query": "MATCH (a:Doc {k: $k}) CREATE (a)-[:Link]->(:Doc {k: -1, body: $body})",
                "params": {"k": k, "body": "x" * 5000}})
            self.assertEqual(self.post("query", branch | {"query": count})["rows"], [{"v": 5000}])
        self.assertGreater(self.metric("cache_memory_bytes"), before + 20 * 5000)
        self.assertLess(self.metric("cache_memory_bytes"), before + 20 * 100_000)
        self.assertEqual(self.metric("heap_evictions_total"), 0)
        self.assertGreaterEqual(self.metric("heap_memory_bytes"), 0)

    def test_adjacency_beyond_its_share_is_built_in_temporary_files(self):
        self.create(TYPED, [{"type": "Doc", "data": {"k": k}} for k in range(1000)])
        links = self.write_file("links.csv", "from,to\n" + "".join(
            f"{a},{b}\n" for a in range(1000) for b in range(600)))
        self.braid(f"load --data {links} --type Link")
        for stored in self.graph.rglob("*.csr"):
            stored.unlink()
        self.environment["BRAID_MEMORY_MIB"] = "64"
        self.serve()
        self.assertEqual(self.value(
            self.graph, "MATCH (:Doc)-[:Link]->(b:Doc) WHERE b.k % 6 = 0 RETURN count(*) AS v"),
            100_000)
        self.wait_until(lambda: self.metric("array_memory_bytes") > MIB)
        self.assertLessEqual(self.metric("array_memory_bytes"), 8 * MIB)

    def test_an_update_counts_the_values_that_it_does_not_read(self):
        lists = {name: [0] * 250 for name in "abcd"}  # each is too short for a value file
        self.create("schemaless", [{"type": "Doc", "data": lists}] * 1200)
        self.braid("optimize")
        self.environment["BRAID_MEMORY_MIB"] = "64"
        error = self.refused("resource_limit", "mutate -e", "MATCH (d:Doc) SET d.rank = 1")
        self.assertIn("IN TRANSACTIONS", str(error))
        self.braid("mutate -e",
                   "MATCH (d:Doc) CALL (d) { SET d.rank = 1 } IN TRANSACTIONS OF 100 ROWS")
        self.assertIn("1200", self.braid("query -e", "MATCH (d:Doc) RETURN sum(d.rank)"))

    def test_an_invalid_setting_is_refused(self):
        self.create()
        for text in ("2G", "63", "-1", "99999999999"):
            self.environment["BRAID_MEMORY_MIB"] = text
            self.assertEqual(self.refused("bad_request", "log")["details"]["actual"], text)


if __name__ == "__main__":
    unittest.main()
