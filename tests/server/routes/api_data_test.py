# SPDX-License-Identifier: Apache-2.0
"""The routes that read and write rows: statements, search, loads, transactions and blobs."""

import gzip
import hashlib
import http.client
import sqlite3
import unittest

from api_case import NDJSON, ApiCase, cypher, gq, jsonl, records, url

# isort: split
import data_tools
from graph_case import node

NAMES = "MATCH (p:Person) RETURN p.name AS name ORDER BY name"
BYTES = {"Content-Type": "application/octet-stream"}
STORED = """
query age($name: String) { match { $p: Person { name: $name } } return { $p.age as age } }
query add($name: String) { insert Person { name: $name, age: 1 } }
"""


class Statements(ApiCase):
    def setUp(self):
        super().setUp()
        self.first = self.create()
        self.serve("--queries", self.write_file("stored.gq", STORED))

    def test_reads_see_a_revision_or_a_time(self):
        self.write('delete Person where name = "Alice"')
        for snapshot, count in [(self.first, 3), ("HEAD~1", 3), ("main", 2)]:
            self.assertEqual(len(self.rows(NAMES, snapshot=snapshot)), count)
        time = self.get(f"commits/{self.first}")["committed_at"]
        read = self.post("query", cypher(NAMES, snapshot=time))
        self.assertEqual((read["graph_commit_id"], read["row_count"]), (self.first, 3))

    def test_options_and_limits(self):
        for mode in ("explain", "profile"):
            self.assertEqual(self.post("query", cypher(NAMES, **{mode: True}))["columns"], ["plan"])
        self.assertEqual(self.rows("RETURN $n, null", params={"n": 2**60}, safe_integers=True),
                         [(str(2**60), None)])
        self.assertEqual(self.rows("UNWIND range(1, 40000) AS n RETURN n"),
                         [(n,) for n in range(1, 40001)])
        for body, status in [(cypher(NAMES, max_rows=2), 413), (cypher(NAMES, max_rows=-1), 400),
                             (cypher(NAMES, branch="none"), 404), (cypher(NAMES, params=[]), 400),
                             (cypher("CREATE (:Person {name: 'X'})"), 400), ({"query": None}, 400),
                             (cypher(NAMES, settings={"a": 1}), 400)]:
            self.post("query", body, status=status)

    def test_a_write_returns_rows_and_an_insert_keeps_omitted_properties(self):
        self.write('insert Person { name: "Alice", city: "Oslo" }')
        text = "MATCH (p:Person {city: 'Oslo'}) SET p.age = p.age + 1 RETURN p.age AS age"
        self.assertEqual(self.post("mutate", cypher(text))["rows"], [{"age": 31}])
        self.post("mutate", {"query": gq("delete Person")}, status=400)
        done = self.post("mutate", {"query": gq("delete Person"), "all": True})
        self.assertEqual((done["affected_nodes"], done["affected_edges"]), (3, 1))

    def test_every_write_is_conditional_and_replayed(self):
        self.post("branches", {"name": "side"})
        self.write('insert Person { name: "S" }', branch="side")
        put = {"op": "kv.put", "key": "k", "value": "v"}
        head = self.write('insert Person { name: "Z" }')
        for path, body in [("mutate", {"query": gq('insert Person { name: "A" }')}),
                           ("queries/add", {"params": {"name": "B"}}),
                           ("load", {"data": jsonl(node("C"))}),
                           ("branches/merge", {"source": "side"}),
                           ("transaction",
                            cypher("CREATE (:Person {name: 'D'})", operations=[put]))]:
            self.post(path, body, headers={"Braid-If-Commit": self.first}, status=412)
            headers = {"Braid-If-Commit": head, "Idempotency-Key": path}
            first, again = (self.post(path, body, headers=headers) for _ in range(2))
            self.assertEqual(again["receipt"], first["receipt"] | {"replayed": True})
            self.assertFalse(first["receipt"]["replayed"])
            head = again["commit"]["graph_commit_id"]
        self.assertEqual(len(self.get("commits")["commits"]), 7)

    def test_stored_queries(self):
        listed = {query["name"]: query["mutation"] for query in self.get("queries")["queries"]}
        self.assertEqual(listed, {"add": True, "age": False})
        body = {"params": {"name": "Bob"}}
        for refused in ({"expect_mutation": False}, {"explain": True}, {"snapshot": "main"}):
            self.post("queries/add", body | refused, status=400)
        self.post("queries/none", body, status=404)
        self.assertEqual(self.post("queries/age", body)["rows"], [{"age": 40}])

    def test_a_late_error_cuts_the_stream(self):
        self.post("query", cypher("RETURN 1 / 0"), headers=NDJSON, status=400)
        late = cypher("UNWIND range(1, 20000) AS i RETURN 1 / (20000 - i) AS n")
        with self.assertRaises(http.client.IncompleteRead) as cut:
            self.request("POST", "query", late, NDJSON)
        lines = records(cut.exception.partial)
        self.assertEqual((lines[0], list(lines[-1])), ({"n": 0}, ["@error"]))
        accept = {"Accept": "application/json;q=0.5, Application/X-NDJSON"}
        empty = self.request("POST", "query", cypher(NAMES + " LIMIT 0"), accept)
        self.assertEqual((empty.body, empty.headers["Braid-Commit"]), (b"", self.first))

    @data_tools.required
    def test_pyarrow_reads_results_and_writes_a_load(self):
        query = cypher("UNWIND range(1, 3000) AS n RETURN n, $pad", params={"pad": "x" * 1000})
        for kind in ("arrow.stream", "arrow.file", "parquet"):
            response = self.request("POST", "query", query,
                                    {"Accept": f"application/vnd.apache.{kind}"})
            (self.folder / kind).write_bytes(response.body)
        self.assertEqual((self.folder / "arrow.stream").read_bytes()[-8:], b"\xff" * 4 + bytes(4))
        sums = data_tools.run("""
import pyarrow as pa, pyarrow.parquet as pq
for table in (pa.ipc.open_stream("arrow.stream").read_all(),
              pa.ipc.open_file("arrow.file").read_all(), pq.ParquetFile("parquet").read()):
    print(sum(table["n"].to_pylist()))
pq.write_table(pa.table({"name": ["Zed"]}), "new")""", self.folder)
        self.assertEqual(sums.split(), ["4501500"] * 3)
        self.post("load/file?type=Person", (self.folder / "new").read_bytes(), headers=BYTES)
        self.assertEqual(self.rows(NAMES)[-1], ("Zed",))

    def test_a_database_is_loaded_by_table(self):
        database = sqlite3.connect(":memory:")
        self.addCleanup(database.close)
        database.executescript("CREATE TABLE people AS SELECT 'Zed' name; CREATE TABLE other(a)")
        self.post("load/file?type=Person", database.serialize(), headers=BYTES, status=400)
        self.post("load/file?table=people&format=sqlite", database.serialize(),
                  headers={"Content-Type": "application/vnd.sqlite3"})
        self.assertEqual(self.rows(NAMES)[-1], ("Zed",))

    def test_a_file_load_takes_a_name_and_a_layout(self):
        path = url("load/file", name="people.csv", skip_lines=1, quotes="false", spaces="keep")
        self.post(path, b'name,city\nname,age\n"Al ,7\n', headers=BYTES)
        self.assertEqual(self.rows(NAMES)[0], ('"Al ',))

    def test_a_file_load_reports_or_skips_bad_rows(self):
        body = gzip.compress("\ufeffwho;age\r\nZoë;7\r\nYan;old\r\n".encode())
        path = url("load/file", type="Person", rename="who=name", branch="new", **{"from": "main"})
        refused = self.post(path, body, headers=BYTES, status=400)
        self.assertEqual([row["line"] for row in refused["bad_rows"]], ["3"])
        done = self.post(path + "&skip_bad_rows=true", body, headers=BYTES)
        self.assertEqual((done["branch_created"], done["rows_skipped"], done["nodes"]),
                         (True, 1, [{"name": "Person", "entities_loaded": 1}]))
        self.assertIsNone(self.post("load", {"data": jsonl(node("D")), "dry_run": True})["commit"])
        for branch, people in [("main", 3), ("new", 4)]:
            counts = [(each["type_name"], each["entity_count"])
                      for each in self.get(f"snapshot?branch={branch}")["datasets"]]
            self.assertEqual(counts, [("Person", people), ("Knows", 1)])

    def test_a_transaction_is_atomic_and_takes_only_listed_operations(self):
        swap = {"op": "kv.cas", "key": "k", "expected": None, "value": {"base64": "aGk="}}
        operations = [swap, {"op": "work.submit", "queue": "q", "id": "w", "payload": "p"},
                      {"op": "series.append", "series": "s", "value": 2, "time": "2026-01-01"},
                      {"op": "broker.publish", "queue": "q", "body": "b"}]
        done = self.post("transaction", {"operations": operations})
        self.assertEqual([each["op"] for each in done["results"]],
                         [each["op"] for each in operations])
        insert = {"query": gq('insert Person { name: "X" }')}
        for operation, status in [(swap, 412), (swap | {"vlaue": 1}, 400), (swap | {"key": 1}, 400),
                                  ({"op": "work.finish", "id": "w", "epoch": 5}, 409), (None, 400),
                                  ({"op": "broker.ack", "queue": "q", "id": 1, "epoch": 5}, 409),
                                  ({"op": "merge.set"}, 400), ({"op": "blob.put"}, 400)]:
            self.post("transaction", insert | {"operations": [operation]}, status=status)
        self.assertEqual(len(self.rows(NAMES)), 3)
        self.post("transaction",
                  insert | {"operations": [swap | {"expected": "hi", "value": None}]})
        self.assertEqual(len(self.rows(NAMES)), 4)


class Documents(ApiCase):
    def setUp(self):
        super().setUp()
        self.create(
            "node Doc { name: String @key, year: I32, body: String, v: Vector(2), file: Blob? }",
                    [node("a", "Doc", year=1, body="graph graph", v=[1, 0]),
                     node("b", "Doc", year=2, body="graph bread", v=[0, 1]),
                     node("c", "Doc", year=2, body="bread", v=[0, 2])])
        self.serve()

    def test_search(self):
        text = {"type": "Doc", "text_property": "body", "text": "graphs"}
        vector = {"type": "Doc", "vector_property": "v", "vector": [0, 1.1]}
        for body, names in [(text, "ab"), (vector, "bca"), (text | vector, "bac"),
                            (text | {"where": {"year": 2}, "limit": 1}, "b"),
                            (text | {"where": {"year": 9}}, ""),
                            (text | {"text": "brea", "mode": "prefix"}, "cb"),
                            (vector | {"distance": "dot", "properties": ["name"]}, "cba")]:
            rows = self.post("search", body)["rows"]
            self.assertEqual("".join(row["node"]["name"] for row in rows), names, body)
        for odd in ({"type": 'Doc", "body", "graph") //'}, {"text_property": "body\\"},
                    {"text": None}, {"vector": [1, 2, 3]}, {"width": 64}, {"limit": 0}):
            self.post("search", text | odd, status=400)
        quoted = self.request("POST", "search",
                              text | {"where": {"year` = 1 OR n.`year": 2}}).json()
        self.assertFalse(quoted.get("rows"))

    def test_blob_ranges_and_conditions(self):
        path = "blob?type=Doc&id=a&property=file"
        for content in (b"0123456789", b"0123456789" * 200_000):
            self.get(path, status=404)
            self.call("PUT", path, b"x", headers=BYTES | {"If-Match": "*"}, status=412)
            tag = f'"{hashlib.sha256(content).hexdigest()}"'
            self.assertEqual(self.call("PUT", path, content, headers=BYTES)["etag"], tag)
            self.assertFalse(self.post("operations/optimize", {})["in_progress"])
            self.assertEqual(self.get(path.replace("?", "/stat?"))["etag"], tag)
            self.assertEqual(self.request("HEAD", path).headers["Content-Length"],
                             str(len(content)))
            for headers, status, body in [
                    ({"Range": "bytes=2-4"}, 206, b"234"), ({"Range": "bytes=-2"}, 206, b"89"),
                    ({"Range": "bytes=4-2"}, 200, content), ({"If-None-Match": f"W/{tag}"}, 304,
                                                             b""),
                    ({"Range": "bytes=2-4", "If-Range": '"old"'}, 200, content)]:
                response = self.request("GET", path, headers=headers)
                self.assertEqual(response.status, status)
                self.assertEqual(response.body, body)
            self.get(path, headers={"Range": f"bytes={len(content)}-"}, status=416)
            for method in ("GET", "DELETE"):
                self.call(method, path, headers={"If-Match": '"old"'}, status=412)
            for replayed in (False, True):
                done = self.call("DELETE", path,
                                 headers={"If-Match": tag, "Idempotency-Key": tag[1:9]})
                self.assertEqual((done["kind"], done["receipt"]["replayed"]), ("null", replayed))


if __name__ == "__main__":
    unittest.main()
