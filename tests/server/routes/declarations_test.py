# SPDX-License-Identifier: Apache-2.0
"""What every route declares. tests/engine/operations shows that the declarations are enforced."""

import json
import pathlib
import re
import subprocess
import unittest

from server_case import BRAID

GATEWAY = pathlib.Path(__file__).resolve().parents[3] / "src/txn/write/gateway.h"


class Declarations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        listed = subprocess.check_output([BRAID, "serve", "--print-routes", "--json"])
        cls.routes = json.loads(listed)["rows"]

    def test_names_and_addresses_are_unique(self):
        for keys in ([route["name"] for route in self.routes],
                     [(route["method"], route["path"]) for route in self.routes]):
            self.assertCountEqual(keys, set(keys))

    def test_only_public_routes_and_adapters_lack_actions(self):
        for route in self.routes:
            self.assertEqual(not route["actions"], route["admission"] in ("public", "adapter"),
                             route["name"])

    def test_the_commit_owners_are_methods_of_the_gateway(self):
        methods = set(re.findall(r"(?m)^  X\((\w+),", GATEWAY.read_text()))
        owners = {owner for route in self.routes for owner in route["commit_owners"]}
        self.assertIn("mutate", owners)
        self.assertEqual(owners - methods, set())


if __name__ == "__main__":
    unittest.main()
