# SPDX-License-Identifier: Apache-2.0
"""What the first tier must keep, according to the ctest entries of $BRAID_BUILD_DIR."""

import ast
import os
import pathlib
import re
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def entries(wanted="", unwanted=""):
    command = [ROOT / "tools/ctest_targets", os.environ["BRAID_BUILD_DIR"], wanted, unwanted]
    return subprocess.check_output([*command, "--commands"], text=True)


def extended_tests(path):
    """The functions of a Python file that are, or are inside something that is, `@extended`."""
    return {inner.name for node in ast.walk(ast.parse(path.read_text()))
            if "extended" in map(ast.unparse, getattr(node, "decorator_list", []))
            for inner in ast.walk(node) if isinstance(inner, ast.FunctionDef)}


class FirstTier(unittest.TestCase):
    def test_keeps_the_test_of_each_guarantee(self):
        page = (ROOT / "docs/user/start/guarantees.md").read_text()
        named = re.findall(r"(?m)`(tests/[^ :`]+)(?:::(\w+))?[^`]*` \|$", page)
        self.assertEqual(len(named), page.count("\n| ["))
        every, first = entries(), entries(unwanted="extended|layer|fuzz")
        for path, name in named:
            with self.subTest(path=path, name=name):
                if path in every:  # a build without Python or SQL has fewer entries
                    self.assertTrue(path in first)
                if path.endswith(".py"):
                    self.assertNotIn(name, extended_tests(ROOT / path))

    def test_keeps_every_frozen_store(self):
        self.assertIn("tests/compat/graph_test.cc", entries("compat"))
        self.assertEqual(entries("compat", "extended|layer|fuzz"), entries("compat"))
        for path in (ROOT / "tests/compat").rglob("*_test.py"):
            self.assertEqual(extended_tests(path), set(), path)


if __name__ == "__main__":
    unittest.main()
