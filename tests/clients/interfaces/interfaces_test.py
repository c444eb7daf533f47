# SPDX-License-Identifier: Apache-2.0
"""Each interface has every operation of the table, unless its row states why not. Nothing else
offers an operation, unless one of these lists states why."""

import importlib.util
import json
import os
import re
import subprocess
import unittest

import c_library
from server_case import BRAID, ServerCase
from without_row import COMMANDS_WITHOUT_ROW, ENDPOINTS_WITHOUT_ROW, PROCEDURES_WITHOUT_ROW, listed

TABLE = json.loads(subprocess.check_output([os.environ["BRAID_PRINT_TABLE"]]))
ROWS, ENDPOINTS = TABLE["rows"], TABLE["endpoints"]
OPERATIONS = {name for name, row in ROWS.items() if not row["is_group"]}


def expected_in(interface):
    return {name for name in OPERATIONS if not ROWS[name][interface]}


def commands(*words):
    if not words:
        script = subprocess.check_output([BRAID, "completion", "fish"], text=True)
        return set().union(*map(commands, re.findall(r"__fish_use_subcommand -a (\S+)", script)))
    text = subprocess.check_output([BRAID, *words, "--help"], text=True)
    section = re.search(r"Subcommands:\n((?:  .*\n)+)", text)
    if not section or " ".join(words) in listed(COMMANDS_WITHOUT_ROW):
        return {" ".join(words)}
    names = re.findall(r"(?m)^  (\S+)", section[1])
    return set().union(*(commands(*words, name) for name in names))


class Interfaces(ServerCase):
    def setUp(self):
        super().setUp()
        self.create(rows=None)

    def test_command_line(self):
        self.assertEqual(commands(), expected_in("command_line") | listed(COMMANDS_WITHOUT_ROW))

    def test_http(self):
        self.serve()
        paths = self.get("/openapi.json")["paths"]
        prefix = "/graphs/{graph}/commands/"
        self.assertEqual({path.removeprefix(prefix).replace("/", " ")
                          for path in paths if path.startswith(prefix)}, expected_in("http"))
        others = {method["operationId"] for path, methods in paths.items()
                  for method in methods.values()
                  if path.startswith("/graphs/{graph}") and not path.startswith(prefix)}
        self.assertEqual({name for name in others - listed(ENDPOINTS_WITHOUT_ROW)
                          if ENDPOINTS[name] not in OPERATIONS}, set())
        self.assertEqual(listed(ENDPOINTS_WITHOUT_ROW) - others, set())

    def test_mcp(self):
        message = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/list"})
        tools = {tool["name"]
                 for tool in json.loads(self.braid("mcp", data=message))["result"]["tools"]}
        named = {re.sub("[ -]", "_", re.sub("^branch ", "branches ", name)): name
                 for name in OPERATIONS}
        offered = {tool: ENDPOINTS.get(tool) or named.get(tool) for tool in tools}
        self.assertEqual({tool for tool, name in offered.items() if not name}
                         - listed(ENDPOINTS_WITHOUT_ROW), {"health", "graphs"})
        missing = expected_in("mcp") - set(offered.values())
        self.assertEqual({name for name in missing
                          if not ROWS.get(name.rpartition(" ")[0], {}).get("mcp")}, set())
        self.assertEqual(set(offered.values()) - {None} - expected_in("mcp"), set())

    def test_cypher(self):
        rows = self.json("query -e", "SHOW PROCEDURES YIELD name WHERE name STARTS WITH 'braid.'")
        offered = [re.sub("[A-Z]", r"-\g<0>", row["name"].removeprefix("braid."))
                   .replace(".", " ").lower() for row in rows["rows"]]
        expected = {name for name in expected_in("cypher") & expected_in("http")
                    if not ROWS.get(name.rpartition(" ")[0], {}).get("cypher")}
        self.assertCountEqual(offered, expected | listed(PROCEDURES_WITHOUT_ROW))

    def check_library(self, error_of):
        """An operation that is there refuses an unknown field before it does anything."""
        names = OPERATIONS - {"init"}  # a library runs it only for its own function
        codes = {name: error_of(name) for name in names}
        self.assertEqual(codes, {name: "not_found" if ROWS[name]["libraries"] else "bad_request"
                                 for name in names})

    @unittest.skipUnless(c_library.LIBRARY, "the C library cannot be loaded")
    def test_c(self):
        graph = c_library.handle("open", str(self.graph), None)
        self.addCleanup(c_library.invoke, "close", None, graph)

        def error_of(name):
            with self.assertRaises(c_library.CError) as raised:
                c_library.result("call", graph, "commands/" + name.replace(" ", "/"),
                                 '{"no_such_field":1}', None)
            return raised.exception.args[2]

        self.check_library(error_of)

    @unittest.skipUnless(importlib.util.find_spec("braid"), "the Python package is not built")
    def test_python(self):
        braid = importlib.import_module("braid")
        graph = self.enterContext(braid.open(self.graph))

        def error_of(name):
            with self.assertRaises(braid.Error) as raised:
                graph.command(name, no_such_field=1)
            return raised.exception.code

        self.check_library(error_of)


if __name__ == "__main__":
    unittest.main()
