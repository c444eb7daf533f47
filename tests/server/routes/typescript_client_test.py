# SPDX-License-Identifier: Apache-2.0
"""Generates the TypeScript client from a server's OpenAPI document, then lints and tests it."""

import pathlib
import shutil
import unittest

from server_case import ServerCase

CLIENT = pathlib.Path(__file__).resolve().parents[3] / "clients/typescript"


@unittest.skipUnless((CLIENT / "node_modules").exists(), "run tools/setup to install its packages")
class Client(ServerCase):
    timeout = 600

    def test_generated_client_drives_the_server(self):
        self.create()
        self.environment |= {"BRAID_URL": self.serve().url, "BRAID_GRAPH_NAME": self.graph.name}
        copy = self.folder / "client"
        shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "dist"))
        (copy / "node_modules").symlink_to(CLIENT / "node_modules")
        (copy / "openapi.json").write_bytes(self.request("GET", "/openapi.json").body)
        for script in ("build", "lint", "test"):
            done = self.run_program(["npm", "--prefix", copy, "run", script])
            self.assertEqual(done.returncode, 0, (done.stdout + done.stderr).decode())


if __name__ == "__main__":
    unittest.main()
