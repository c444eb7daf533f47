#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The shell at a terminal: what is typed runs at Enter, what is pasted ends where its text says."""
import fcntl
import os
import pathlib
import pty
import select
import signal
import subprocess
import tempfile
import termios
import time
import unittest

BRAID = os.environ["BRAID_BINARY"]
SCHEMA = "node Person {\n  slug: String @key\n}\nedge Knows: Person -> Person\n"
ROWS = "".join('{"type":"Person","data":{"slug":"%s"}}\n' % slug for slug in "abc") + "".join(
    '{"edge":"Knows","from":"a","to":"%s"}\n' % slug for slug in "abc")
PROMPT = b"braid> "


class Terminal(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.graph = os.path.join(folder.name, "graph")
        schema = os.path.join(folder.name, "schema.pg")
        with open(schema, "w", encoding="utf-8") as file:
            file.write(SCHEMA)
        self.braid("init", self.graph, "--schema", schema)
        self.braid("load", self.graph, "--data", "-", text=ROWS)
        try:
            self.screen, inner = pty.openpty()
        except OSError as error:
            self.skipTest(f"no terminal can be had here: {error}")
        self.addCleanup(os.close, self.screen)
        self.shell = subprocess.Popen(
            [BRAID, "shell", self.graph], stdin=inner, stdout=inner, stderr=inner,
            env={**os.environ, "HOME": folder.name, "TERM": "dumb", "LC_ALL": "C",
                 "PAGER": f"wc -l; '{BRAID}' cleanup '{self.graph}' --keep 1 --yes --wait 0"},
            start_new_session=True, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
        os.close(inner)
        self.addCleanup(self.shell.wait)
        self.addCleanup(self.shell.kill)
        self.read_to_prompt()

    def braid(self, *words, text=""):
        return subprocess.run([BRAID, *words], input=text, check=True, capture_output=True,
                              encoding="utf-8", timeout=60).stdout

    def read_to_prompt(self, prompt=PROMPT):
        """All that is shown until the shell waits for a statement."""
        shown = b""
        end = time.monotonic() + 60
        while not shown.endswith(prompt):
            ready, _, _ = select.select([self.screen], [], [], max(0, end - time.monotonic()))
            self.assertTrue(ready, shown)
            shown += os.read(self.screen, 4096)
        return shown.decode()

    def enter(self, text):
        os.write(self.screen, text.encode())
        return self.read_to_prompt()

    def test_typed_statement_runs_at_enter(self):
        self.assertIn("\r\n 3\r\n", self.enter("match { $p: Person } return { count($p) as n }\n"))

    def test_pasted_condition_of_the_next_line_belongs_to_the_statement(self):
        self.enter('delete Knows where from = "a"\n  and to = "b"\n')
        left = [line for line in self.braid("export", self.graph).splitlines() if "Knows" in line]
        self.assertEqual(len(left), 2, left)

    def test_receipt_is_short_only_on_a_terminal(self):
        shown = self.enter('insert Person { slug: "d" }\n')
        self.assertRegex(shown, r"\ncommit: \w+\r\nversion: 2\r\nnodes_inserted: 1\s+braid> $")
        piped = self.braid("mutate", self.graph, "-e", 'insert Person { slug: "e" }')
        self.assertRegex(piped, r"(?s)position: .*edges_deleted: 0\nkey: .*replayed: false")

    def test_typed_cypher_continues_until_a_semicolon(self):
        self.enter(".lang cypher\n")
        os.write(self.screen, b"CREATE (p:Person {slug: 'd'})\n")
        self.read_to_prompt(b"...> ")
        self.assertIn("edges_inserted: 1", self.enter("CREATE (p)-[:Knows]->(p);\n"))
        self.assertIn("\r\n 4\r\n", self.enter("MATCH (p:Person) RETURN count(p) AS n\n"))

    def test_interrupt_cancels_only_the_running_statement(self):
        self.enter(".lang cypher\n")
        self.enter(".format csv\n")
        os.write(self.screen, b"RETURN 6 * 7; UNWIND range(1, 99999) AS a "
                              b"UNWIND range(1, 99999) AS b RETURN sum(a % b);\n")
        self.read_to_prompt(b"42\r\r\n(1 row)\r\n")
        self.shell.send_signal(signal.SIGINT)
        self.assertIn("error[cancelled]", self.read_to_prompt())
        self.assertIn("56", self.enter("RETURN 7 * 8;\n"))

    def test_ctrl_c_at_the_prompt_discards_the_statement(self):
        os.write(self.screen, b"delete Person where\n")
        self.read_to_prompt(b"...> ")
        for _ in range(3):
            os.write(self.screen, b"slug")
            self.read_to_prompt(b"slug")
            status = pathlib.Path(f"/proc/{self.shell.pid}/status")
            end = time.monotonic() + 60
            while "(sleeping)" not in status.read_text(encoding="utf-8"):  # until it awaits a key
                self.assertLess(time.monotonic(), end)
                os.sched_yield()
            self.enter("\x03")
        self.assertIn("(3 rows)", self.enter("match { $p: Person } return { $p.slug };\n"))

    def test_ctrl_c_declines_a_confirmation(self):
        os.write(self.screen, b"delete Person\n")
        self.read_to_prompt(b"[y/N] ")
        self.assertIn("no changes were made", self.enter("\x03"))

    def test_tab_completes_keywords_types_properties_and_commands(self):
        self.assertIn("(3 rows)", self.enter("mat\t { $p: Per\t } ret\t { $p.sl\t }\n"))
        self.enter(".lan\tcypher\n")
        self.braid("schema", "apply", self.graph, "--schema", "-",
                   text=SCHEMA + "node City { zip: I32 }")
        self.assertIn("(0 rows)", self.enter("MAT\t (c:Ci\t), ()-[:Kn\t]->() retu\t c.z\t;\n"))
        self.assertIn("timer is on", self.enter("\\tim\t\n"))

    def test_typed_text_keeps_its_characters(self):
        self.enter('insert Person { slug: "Zoë 李" }\n')
        self.assertIn("Zoë 李", self.braid("export", self.graph))

    def test_only_long_output_is_paged_and_without_a_lock(self):
        termios.tcsetwinsize(self.screen, (20, 200))
        self.enter(".lang cypher\n")
        self.assertIn(" 5\r\n(5 rows)", self.enter("UNWIND range(1, 5) AS n RETURN n;\n"))
        paged = self.enter("UNWIND range(1, 50) AS n RETURN n;\n")
        self.assertRegex(paged, r"(?s)\n52\r\n.*files_removed.*\(50 rows\)")
        self.enter("\\pset pager off\n")
        self.assertIn(" 50\r\n(50 rows)", self.enter("UNWIND range(1, 50) AS n RETURN n;\n"))

    def test_commands_of_psql(self):
        self.assertIn(".describe", self.enter("\\?\n"))
        self.assertIn("edge | Knows  | Person | Person", self.enter("\\d\n"))
        self.assertIn("slug     | String | true", self.enter("\\d Person;\n"))
        self.enter("\\timing on\n")
        self.enter("\\x\n")
        self.assertRegex(self.enter("match { $p: Person } return { count($p) as n }\n"),
                         r"n: 3\r\n\(1 row\)\r\nTime: \d+\.\d{3} ms")
        os.write(self.screen, b"\\q\n")
        self.assertEqual(self.shell.wait(60), 0)


if __name__ == "__main__":
    unittest.main()
