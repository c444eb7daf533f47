# SPDX-License-Identifier: Apache-2.0
"""The example that opens docs/user/start/neo4j.md, on free ports."""

import pathlib
import re
import shlex
import sys
import unittest

from driver_case import DriverCase
from graph_case import BRAID

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/user/start/neo4j.md"


class Manual(DriverCase):
    def perform(self, words):
        done = self.run_program(words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def test_an_application_writes_on_a_branch_and_a_person_merges_it(self):
        blocks = re.findall(r"^```(\w+)\n(.*?)^```$", PAGE.read_text().partition("\n## ")[0],
                            re.MULTILINE | re.DOTALL)
        self.assertEqual([kind for kind, _ in blocks],
                         ["console", "python", "output", "console", "output"])
        printed = ""
        for kind, code in blocks:
            if kind == "output":
                self.assertRegex(printed, "(?s)" + ".*".join(map(re.escape, code.split("..."))))
            printed = ""
            if kind == "python":
                address = self.server.bolt.partition("//")[2]
                printed = self.perform(
                    [sys.executable, "-c", code.replace("localhost:7687", address)])
            for line in code.splitlines() if kind == "console" else []:
                _, command, *words = shlex.split(line, comments=True)
                if command == "serve":
                    self.assertEqual(words[1:], ["--bolt", "&"])
                    self.serve(graphs=words[:1])
                else:
                    printed += self.perform([BRAID, command, *words])


if __name__ == "__main__":
    unittest.main()
