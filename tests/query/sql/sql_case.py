# SPDX-License-Identifier: Apache-2.0
"""A test case with a graph in memory."""

import unittest
from typing import Any

import braid

Rows = list[tuple[Any, ...]]


class SqlCase(unittest.TestCase):
    maxDiff = None

    def create(self, *schema: str) -> None:
        self.graph = self.enterContext(braid.init(":memory:", *schema, actor="unknown"))

    def write(self, text: str, **parameters: Any) -> braid.Receipt:
        return self.graph.mutate(text, parameters, "sql")

    def rows(self, text: str, **parameters: Any) -> Rows:
        return [tuple(row) for row in self.graph.query(text, parameters, "sql")]

    def cypher(self, text: str) -> Rows:
        return [tuple(row) for row in self.graph.query(text)]

    def fails(self, code: str, text: str, **parameters: Any) -> None:
        with self.subTest(text, **parameters):
            with self.assertRaises(braid.Error) as caught:
                self.write(text, **parameters)
            self.assertEqual(caught.exception.code, code, caught.exception)
