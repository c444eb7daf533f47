# SPDX-License-Identifier: Apache-2.0
"""Runs the curl examples of docs/user/interfaces/http.md. A comment shows part of the output."""

import pathlib
import re
import unittest

from server_case import ServerCase

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/user/interfaces/http.md"


class Manual(ServerCase):
    def test_examples_print_what_they_show(self):
        page = PAGE.read_text()
        self.create(re.search(r"```text\n(.*?)```", page, re.DOTALL)[1], rows=[])
        self.environment["G"] = f"{self.serve().url}/graphs/{self.graph.name}"
        examples = re.findall(r"```bash\n(.*?)```", page, re.DOTALL)
        self.assertGreater(len(examples), 5)
        strict = 'curl() { command curl -sS --fail-with-body "$@"; }\n'
        for example in examples:
            done = self.run_program(["bash", "-ec", strict + example])
            self.assertEqual(done.returncode, 0, (example, done.stdout, done.stderr))
            for shown in re.findall(r"^# (.*)", example, re.MULTILINE):
                self.assertIn(shown, done.stdout.decode())


if __name__ == "__main__":
    unittest.main()
