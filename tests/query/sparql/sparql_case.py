# SPDX-License-Identifier: Apache-2.0
"""A served schemaless graph, with LOAD and SERVICE disabled."""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
from server_case import ServerCase


class SparqlCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.environment.pop("BRAID_SPARQL_ALLOWED_HOSTS", None)
        self.create("schemaless", [])
        self.serve()

    def send(self, kind, text, accept="*/*"):
        return self.request(
            "POST", "sparql", text, {"Content-Type": f"application/sparql-{kind}", "Accept": accept}
        )

    def body(self, response):
        self.assertLess(response.status, 300, response.body)
        return response.body.decode()

    def update(self, text):
        self.body(self.send("update", text))
