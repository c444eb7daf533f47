# SPDX-License-Identifier: Apache-2.0
"""The W3C tests of SPARQL queries, updates, syntax and result formats, through `braid serve`."""

import pathlib
import re
import sys
import tarfile
import unittest
import urllib.parse

import rdflib
import w3c_results as results
from sparql_case import SparqlCase
from tiers import extended

HERE = pathlib.Path(__file__).resolve().parent
ARCHIVE = HERE / "../../../../shared/conformance/w3c-rdf-tests.tar.xz"
MF = rdflib.Namespace("http://www.w3.org/2001/sw/DataAccess/tests/test-manifest#")
QT = rdflib.Namespace("http://www.w3.org/2001/sw/DataAccess/tests/test-query#")
UT = rdflib.Namespace("http://www.w3.org/2009/sparql/tests/test-update#")
MEDIA = {
    ".srx": "application/sparql-results+xml",
    ".srj": "application/sparql-results+json",
    ".csv": "text/csv",
    ".tsv": "text/tab-separated-values",
    ".ttl": "text/turtle",
    ".rdf": "application/rdf+xml",
}


def path_of(url):
    assert url.startswith("file:"), url
    return pathlib.Path(urllib.parse.unquote(urllib.parse.urlparse(str(url)).path))


def text_of(url):
    return path_of(url).read_bytes().decode()


def graph_of(url):
    return rdflib.Graph().parse(
        data=text_of(url), publicID=str(url), format="xml" if url.endswith(".rdf") else "turtle"
    )


def entries(url):
    manifest = graph_of(url)
    for head in manifest.objects(None, MF.include):
        for included in manifest.items(head):
            yield from entries(included)
    for head in manifest.objects(None, MF.entries):
        for test in manifest.items(head):
            yield f"{path_of(url).parent.name}/{test.split('#')[-1]}", manifest, test


def update_files(manifest, node):
    return {(url, "") for url in manifest.objects(node, UT.data)} | {
        (manifest.value(data, UT.graph), str(manifest.value(data, rdflib.RDFS.label)))
        for data in manifest.objects(node, UT.graphData)
    }


class W3c(SparqlCase):
    loaded = None

    def request_text(self, url):
        """LOAD and SERVICE are disabled. Even so, they name only this test's own server."""
        return f"BASE <{url}> " + re.sub(
            r"(?i)\b((?:LOAD|SERVICE)\s+(?:SILENT\s+)?)<[^>]*>",
            rf"\1<{self.server.url}/missing>",
            text_of(url),
        )

    def set_data(self, files):
        if files == self.loaded:
            return
        self.loaded = None
        self.update("DROP ALL")
        for url, name in sorted(files):
            text = graph_of(url).serialize(format="nt") if url.endswith(".rdf") else text_of(url)
            options = urllib.parse.urlencode({"graph" if name else "default": name, "base": url})
            self.body(self.request("POST", f"rdf?{options}", text, {"Content-Type": "text/turtle"}))
        self.loaded = files

    def check_rows(self, actual, expected):
        extra, missing = results.difference(actual, expected), results.difference(expected, actual)
        self.assertFalse(bool(extra or missing), f"extra {extra[:2]}, missing {missing[:2]}")
        self.assertTrue(results.isomorphic(actual, expected), "the blank nodes differ")

    def run_syntax(self, url, is_positive):
        """A request that is sent as the other kind is parsed and then refused, so it never runs."""
        body = self.send("query" if url.endswith(".ru") else "update", self.request_text(url)).body
        self.assertIn(b"; run it as a" if is_positive else b"parse_error", body)

    def run_update(self, manifest, action, result):
        self.set_data(update_files(manifest, action))
        self.loaded = None
        self.update(self.request_text(manifest.value(action, UT.request)))
        stored = self.send("query", "SELECT * { { ?s ?p ?o } UNION { GRAPH ?g { ?s ?p ?o } } }")
        self.check_rows(
            results.from_json(self.body(stored))[1],
            [
                row
                for url, name in update_files(manifest, result)
                for row in results.triples(graph_of(url), name)
            ],
        )

    def run_query(self, manifest, action, result, is_lax):
        query = manifest.value(action, QT.query)
        text = self.request_text(query)
        named = [
            *manifest.objects(action, QT.graphData),
            *(
                urllib.parse.urljoin(str(query), name)
                for name in re.findall(r"(?i)FROM\s+(?:NAMED\s+)?<(.*?)>", text)
            ),
        ]
        self.set_data(
            {(str(url), "") for url in manifest.objects(action, QT.data)}
            | {(str(url), str(url)) for url in named}
        )
        media = MEDIA[path_of(result).suffix]
        response = self.send("query", text, "*/*" if result.endswith((".ttl", ".rdf")) else media)
        head, actual = results.read(
            self.body(response), response.headers["Content-Type"], str(result)
        )
        expected_head, expected = results.read(text_of(result), media, str(result))
        self.assertEqual(head, expected_head)
        if is_lax:
            actual, expected = (
                [*{results.shape(row): row for row in rows}.values()] for rows in (actual, expected)
            )
        self.check_rows(actual, expected)
        if head and re.search(r"(?i)ORDER\s+BY[^}]*$", text):
            self.assertEqual(list(map(results.shape, actual)), list(map(results.shape, expected)))

    def run_entry(self, manifest, test):
        kind, action, result = (
            manifest.value(test, name) for name in (rdflib.RDF.type, MF.action, MF.result)
        )
        if "Syntax" in kind:
            self.run_syntax(action, "Positive" in kind)
        elif "Update" in kind:
            self.run_update(manifest, action, result)
        else:
            self.run_query(
                manifest,
                action,
                result,
                (test, MF.resultCardinality, MF.LaxCardinality) in manifest,
            )

    def run_suite(self, count, *manifests):
        with tarfile.open(ARCHIVE) as archive:
            folder = f"sparql/{manifests[0].split('/')[0]}/"
            archive.extractall(self.folder / "w3c", [m for m in archive if folder in m.name])
        (root,) = (self.folder / "w3c").glob("*/sparql")
        tests = [entry for name in manifests for entry in entries((root / name).as_uri())]
        failed = {}
        for name, manifest, test in tests:
            try:
                self.run_entry(manifest, test)
            except AssertionError as error:
                failed[name] = str(error)[:600]
        print(f"{', '.join(manifests)}: {len(tests) - len(failed)} of {len(tests)} pass")
        known = set((HERE / "expected_failures.txt").read_text().splitlines()) & {
            test[0] for test in tests
        }
        if surprises := sorted(known ^ set(failed)):
            self.fail("\n".join(f"{name}: {failed.get(name, 'passes now')}" for name in surprises))
        self.assertEqual(len(tests), count)

    def test_query(self):
        self.run_suite(295, "sparql11/manifest-sparql11-query.ttl")

    def test_update(self):
        self.run_suite(142, "sparql11/manifest-sparql11-update.ttl")

    def test_result_formats(self):
        self.run_suite(9, "sparql11/csv-tsv-res/manifest.ttl", "sparql11/json-res/manifest.ttl")

    @extended
    def test_version_1_0(self):
        self.run_suite(482, "sparql10/manifest-evaluation.ttl", "sparql10/manifest-syntax.ttl")


if __name__ == "__main__":
    if not ARCHIVE.exists():
        print(f"skipped: {ARCHIVE} is missing")
        sys.exit(77)
    unittest.main()
