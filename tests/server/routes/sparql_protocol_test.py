# SPDX-License-Identifier: Apache-2.0
"""SPARQL over HTTP: clients, negotiation, branches, retries, concurrency, LOAD and SERVICE."""

import concurrent.futures
import http.server
import pathlib
import random
import threading
import unittest
import urllib.parse

from server_case import ServerCase

TURTLE = {"Content-Type": "text/turtle"}


class SparqlCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.environment.pop("BRAID_SPARQL_ALLOWED_HOSTS", None)
        self.create("schemaless", [], ["side"])

    def send_update(self, text, suffix="", key=None):
        headers = {"Content-Type": "application/sparql-update"}
        return self.request("POST", f"sparql{suffix}", text,
                            headers | ({"Idempotency-Key": key} if key else {}))

    def update(self, text, status=200, **options):
        response = self.send_update(text, **options)
        self.assertEqual(response.status, status, (text, response.body))
        return response.json()

    def select(self, text, **more):
        result = self.get("sparql?" + urllib.parse.urlencode({"query": text, **more}))
        return sorted(tuple(row[name]["value"] for name in result["head"]["vars"] if name in row)
                      for row in result["results"]["bindings"])


class Protocol(SparqlCase):
    def setUp(self):
        super().setUp()
        self.serve()

    def test_npm_client(self):
        script = pathlib.Path(__file__).resolve().with_name("sparql_client.mjs")
        done = self.run_program(["node", script, f"{self.server.url}/graphs/{self.graph.name}"])
        self.assertEqual(done.returncode, 0, done.stderr.decode())

    def test_accept_selects_the_format(self):
        for accept, media in [("*/*", "application/sparql-results+json"),
                              ("application/json", "application/sparql-results+json"),
                              ("*/*, text/csv", "text/csv"),
                              ("text/*, text/csv;q=0", "text/tab-separated-values"),
                              ("*/*;q=0.2, application/xml", "application/sparql-results+xml")]:
            response = self.request("GET", "sparql?query=ASK%7B%7D", headers={"Accept": accept})
            self.assertEqual(response.headers.get_content_type(), media)
        self.get("sparql?query=ASK%7B%7D", headers={"Accept": "text/turtle"}, status=406)

    def test_retry_on_a_branch_has_no_second_effect(self):
        for replayed in (False, True):
            done = self.update("INSERT DATA { [] <x:p> 1 }", suffix="?branch=side", key="k")
            self.assertEqual(done["receipt"]["replayed"], replayed)
        self.update("INSERT DATA { [] <x:p> 2 }", 409, suffix="?branch=side", key="k")
        self.assertEqual(self.select("SELECT ?o { ?s ?p ?o }", branch="side"), [("1",)])
        self.assertEqual(self.select("SELECT ?o { ?s ?p ?o }"), [])
        headers = TURTLE | {"Idempotency-Key": "new"}
        (name,) = {self.request("POST", "rdf", "[] <x:p> 3 .", headers).headers["Location"]
                   for _ in range(2)}
        self.assertEqual(self.select("SELECT ?g ?o { GRAPH ?g { ?s ?p ?o } }"), [(name, "3")])
        self.post("rdf", "[] <x:p> 4 .", headers=headers, status=409)

    def test_index_follows_the_snapshot(self):
        text = "SELECT ?o { ?s ?p ?o }"
        self.update("INSERT DATA { <x:s> braid:p 1 }")
        for value in (2, 3):
            self.post("mutate", {"query": f"MATCH (n) SET n.p = {value}", "lang": "cypher"})
            self.assertEqual(self.select(text), [(str(value),)])
        for commit, value in zip(self.commits(), "321", strict=True):
            self.assertEqual(self.select(text, snapshot=commit), [(value,)])

    def test_request_for_one_graph_changes_no_other(self):
        self.call("PUT", "rdf?graph=x:g", "<x:h> { <x:s> <x:p> 1 }", 400,
                  headers={"Content-Type": "application/trig"})
        self.call("DELETE", "rdf?graph=x:g%3E;DROP%20ALL%23", status=400)
        self.call("DELETE", "rdf", status=400)
        self.call("DELETE", "rdf?graph=x:g", status=404)

    def test_concurrent_updates_are_serializable(self):
        self.update("INSERT DATA { <x:c> <x:n> 0 }")
        step = "DELETE { <x:c> <x:n> ?n } INSERT { <x:c> <x:n> ?m } WHERE { <x:c> <x:n> ?n " \
               "BIND(?n + 1 AS ?m) }"
        claims = [f"INSERT {{ [] <x:holds> {thing} }} WHERE {{ FILTER NOT EXISTS "
                  f"{{ ?s <x:holds> {thing} }} }}" for thing in ("1", "<x:c>") for _ in range(8)]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            statuses = [done.status for done in pool.map(self.send_update, claims + [step] * 24)]
        self.assertLessEqual(set(statuses), {200, 409, 429})
        self.assertEqual(self.select("SELECT ?n { <x:c> <x:n> ?n }"),
                         [(str(statuses[16:].count(200)),)])
        self.assertEqual(self.select("SELECT ?o { ?s <x:holds> ?o }"), [("1",), ("x:c",)])

    def test_random_updates_agree_with_a_set_of_quads(self):
        rng, model = random.Random(1), set()
        resources = ["<x:a>", "<x:b>", "<urn:braid:node:c>"]
        terms = [resources, ["<x:p>", "<http://www.w3.org/1999/02/22-rdf-syntax-ns#type>"],
                 [*resources, "1", "01", '"1"', '"1"@en'], ["", "", "<x:a>"]]

        def draw(share):
            return tuple(f"?v{i}" if i < 3 and rng.random() < share else rng.choice(each)
                         for i, each in enumerate(terms))

        def block(quad):
            return f"{{ GRAPH {quad[3]} {block((*quad[:3], ''))} }}" if quad[3] else \
                f"{{ {' '.join(quad)} }}"

        def matches(pattern):
            return {quad for quad in model
                    if all(p == q or "?" in p for p, q in zip(pattern, quad, strict=True))}

        for _ in range(40):
            operations = []
            for inserts in rng.choices([True, True, False], k=8):
                quad = draw(0 if inserts else 0.4)
                model = model | {quad} if inserts else model - matches(quad)
                operations.append(("INSERT DATA " if inserts else "DELETE WHERE ") + block(quad))
            self.update(";".join(operations))
            for pattern in [draw(0.6) for _ in range(5)]:
                lines = self.request("POST", "sparql", f"SELECT ?v0 ?v1 ?v2 {block(pattern)}", {
                    "Content-Type": "application/sparql-query",
                    "Accept": "text/tab-separated-values"}).body.decode().splitlines()
                self.assertCountEqual(lines[1:], [
                    "\t".join(quad[i] * ("?" in pattern[i]) for i in range(3))
                    for quad in matches(pattern)], pattern)
        self.verify()


class Documents(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.paths.append(self.path)
        self.send_response(302 if self.path == "/moved" else 200)
        self.send_header("Location", self.server.redirect)
        self.send_header("Content-Type", "text/turtle")
        self.end_headers()
        self.wfile.write(b"<#s> <x:p> 7 .")

    def log_message(self, *_):
        pass


class Remote(SparqlCase):
    def documents(self, redirect=""):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Documents))
        server.paths, server.redirect = [], redirect
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}", server.paths

    def test_both_are_off_by_default(self):
        host, paths = self.documents()
        self.serve()
        self.update(f"LOAD <http://{host}/a>", 403)
        self.update(f"LOAD SILENT <http://{host}/a>")
        self.update(f"INSERT {{ ?s ?p ?o }} WHERE {{ SERVICE <http://{host}/> {{ ?s ?p ?o }} }}",
                    403)
        self.assertEqual(paths, [])

    def test_load_reaches_only_allowed_hosts(self):
        other, other_paths = self.documents()
        host, paths = self.documents(f"http://{other}/a")
        self.environment["BRAID_SPARQL_ALLOWED_HOSTS"] = host
        self.serve()
        file = self.write_file("own.ttl", "<x:s> <x:p> 8 .")
        for url in (f"http://{other}/a", f"http://{host}@{other}/a", f"http://{host}/moved",
                    f"file://{file}"):
            self.update(f"LOAD <{url}>", 403)
        self.update(f"LOAD <http://{host}/a> INTO GRAPH <x:g>")
        self.assertEqual(self.select("SELECT ?s ?o { GRAPH <x:g> { ?s ?p ?o } }"),
                         [(f"http://{host}/a#s", "7")])
        self.assertEqual((paths, other_paths), (["/moved", "/a"], []))

    def test_service_joins_with_another_server(self):
        self.environment["BRAID_SPARQL_ALLOWED_HOSTS"] = self.serve().address
        endpoint = self.server.url + self.path("sparql")
        self.update("INSERT DATA { <x:a> <x:name> 'Ann'@en . <x:b> <x:name> 'Bob' }")
        self.create("schemaless", [])
        self.serve()
        self.update("INSERT DATA { <x:a> <x:age> 30 }")
        self.assertEqual(self.select("PREFIX x: <x:> SELECT ?n (LANG(?n) AS ?l) ?a { ?s x:age ?a "
                                     f"SERVICE <{endpoint}> {{ ?s x:name ?n }} }}"),
                         [("Ann", "en", "30")])


if __name__ == "__main__":
    unittest.main()
