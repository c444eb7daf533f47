# SPDX-License-Identifier: Apache-2.0
"""Runs the curl examples of docs/user/interfaces/http.md, and checks their `output` blocks."""

import itertools
import pathlib
import re
import unittest

from server_case import BRAID, ServerCase

SOURCE = pathlib.Path(__file__).resolve().parents[3]
PAGE = SOURCE / "docs/user/interfaces/http.md"
TEAM = [SOURCE / "examples/team" / name for name in ("people.csv", "knows.csv")]


class Manual(ServerCase):
    def run_checked(self, words, data=""):
        done = self.run_program(words, data)
        self.assertEqual(done.returncode, 0, (words, done.stdout, done.stderr))
        return done.stdout.decode()

    def test_examples_print_what_they_show(self):
        blocks = re.findall(r"^```(\w*)\n(.*?)^```$", PAGE.read_text(), re.MULTILINE | re.DOTALL)
        [schema] = (code for kind, code in blocks if kind == "text")
        [stored] = (code for kind, code in blocks if kind == "cypher")
        self.run_checked([BRAID, "init", "team.braid", "--schemaless", "--infer", *TEAM])
        self.run_checked([BRAID, "init", "archive", "--schema", "-"], schema)
        server = self.serve("--queries", f"team={self.write_file('born_after.cypher', stored)}",
                            graphs=["team.braid", "archive"])
        self.environment["G"] = f"{server.url}/graphs/team"
        examples = [pair for pair in itertools.pairwise(blocks) if pair[0][0] == "bash"]
        self.assertGreater(len(examples), 5)
        for (_, example), (following, shown) in examples:
            self.assertEqual(following, "output", example)
            # A request that must fail ends with a comment such as "# status 409".
            status = re.search(r"# status (\d+)$", example, re.MULTILINE)
            option = "-w 'status %{http_code}'" if status else "--fail-with-body"
            printed = self.run_checked(
                ["bash", "-ec", f'curl() {{ command curl -sS {option} "$@"; }}\n{example}'])
            if status:
                self.assertIn(f"status {status[1]}", printed)
            pattern = ".*".join(map(re.escape, shown.rstrip("\n").split("...")))
            self.assertRegex(printed, f"(?ms)^{pattern}$", example)


if __name__ == "__main__":
    unittest.main()
