# SPDX-License-Identifier: Apache-2.0
"""Progress on a terminal, for commands on a directory and through a server."""

import contextlib
import json
import os
import pty
import re
import subprocess
import unittest

from server_case import ServerCase

ROWS = 30_000
LOAD = "load --data people.csv --type Person --branch a"


class Progress(ServerCase):
    def setUp(self):
        super().setUp()
        self.environment["TERM"] = "xterm"
        self.create("node Person { name: String @key }", rows=None, branches=["a"])
        self.write_file("people.csv", "name\n" + "".join(f"p{i}\n" for i in range(ROWS)))

    def on_terminal(self, command):
        """The result, and the lines of progress, of which the last must have been erased."""
        outer, inner = pty.openpty()
        self.addCleanup(os.close, outer)
        with subprocess.Popen(self.command_line(command, "--json"), stdout=subprocess.PIPE,
                              stderr=inner, cwd=self.folder, env=self.environment) as process:
            self.watch(process)
            os.close(inner)
            shown = b""
            with contextlib.suppress(OSError):  # the terminal has been closed
                while more := os.read(outer, 4096):
                    shown += more
            result = process.stdout.read()
        self.assertEqual(process.returncode, 0, shown)
        self.assertTrue(not shown or shown.endswith(b"\r\x1b[K"), shown)
        return json.loads(result), "\n".join(re.findall("\r(.*?)\x1b", shown.decode()))

    def check_load_and_merge(self):
        receipt, shown = self.on_terminal(LOAD)
        self.assertEqual(receipt["nodes_inserted"], ROWS)
        self.assertRegex(shown, r"(?s)^reading \[.* of \d+ KiB.*"
                                r"writing nodes \[=+ +\] \d+ of 30000 rows.*committing")
        receipt, shown = self.on_terminal("merge a")
        self.assertEqual(receipt["nodes_inserted"], ROWS)
        self.assertRegex(shown, r"(?s)^comparing.*writing \[=+ *\] \d+ of \d+ rows.*committing")

    def test_on_a_directory(self):
        self.check_load_and_merge()
        self.assertRegex(self.on_terminal("backup saved")[1], r"(?s)the log.*data files \d+ MiB")

    def test_through_the_socket_of_a_server(self):
        self.serve()
        self.check_load_and_merge()

    def test_through_a_url(self):
        self.graph = f"{self.serve().url}/graphs/{self.graph.name}"
        self.check_load_and_merge()

    def test_a_pipe_and_a_dumb_terminal_get_none(self):
        for command in (LOAD, "merge a", "backup saved"):
            done = self.start(command)
            self.assertEqual((done.returncode, done.stderr), (0, b""))
        self.environment["BRAID_PROGRESS"] = "0"
        self.assertEqual(self.on_terminal("backup saved")[1], "")
        self.environment |= {"TERM": "dumb", "BRAID_PROGRESS": "1"}
        self.assertEqual(self.on_terminal("backup saved")[1], "")


if __name__ == "__main__":
    unittest.main()
