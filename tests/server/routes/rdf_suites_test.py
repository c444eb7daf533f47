# SPDX-License-Identifier: Apache-2.0
"""The W3C suites for RDF syntaxes, the SPARQL protocol and the graph store protocol."""

import json
import pathlib
import sys
import tarfile
import unittest

from server_case import ServerCase

HERE = pathlib.Path(__file__).resolve().parent
ARCHIVE = HERE / "../../../../shared/conformance/w3c-rdf-tests.tar.xz"
# The number of tests, and those that fail. docs/user/data/rdf.md gives the causes.
SUITES = {
    "rdf-turtle/manifest.ttl": (313, []),
    "rdf-trig/manifest.ttl": (356, []),
    "rdf-n-triples/manifest.ttl": (70, []),
    "rdf-n-quads/manifest.ttl": (87, []),
    "protocol/manifest.ttl": (34, []),
    "graph-store-protocol/manifest-indirect.ttl": (9, []),
}


class Suites(ServerCase):
    timeout = 800

    def test_only_the_listed_tests_fail(self):
        with tarfile.open(ARCHIVE) as archive:
            archive.extractall(self.folder / "w3c")
        for name, (count, failures) in SUITES.items():
            with self.subTest(name):
                (manifest,) = (self.folder / "w3c").rglob(name)
                self.create("schemaless", [])
                url = f"{self.serve().url}/graphs/{self.graph.name}"
                done = self.run_program(["node", HERE / "rdf_suites.mjs", url, manifest])
                self.assertEqual(done.returncode, 0, done.stderr.decode())
                report = json.loads(done.stdout)
                self.assertEqual((report["passed"], sorted(report["failed"])),
                                 (count - len(failures), failures),
                                 json.dumps(report["failed"], indent=1))
                self.assertEqual(self.export(), [], "DROP ALL has left rows behind")


if __name__ == "__main__":
    if not ARCHIVE.exists():
        print(f"skipped: {ARCHIVE} is missing")
        sys.exit(77)
    unittest.main()
