# SPDX-License-Identifier: Apache-2.0
"""The examples of README.md, the manual and the language pages work as shown."""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

SOURCE = pathlib.Path(os.environ["BRAID_SOURCE_DIR"])
PAGES = SOURCE / "docs/languages"
BRAID = os.environ["BRAID_BINARY"]


def blocks(page):
    """The page's examples, by their first line."""
    text = (PAGES / page).read_text()
    found = re.findall(r"^```\w*\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return {block.splitlines()[0]: block for block in found}


def shell_examples(page):
    """The page's `sh` blocks as one script. A line may end in `# exit status N`."""
    script = "".join(re.findall(r"^```sh\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL))
    return re.sub(r"^(.*?) +# exit status (\d)$", r'code=0; \1 || code=$?; test "$code" = \2',
                  script, flags=re.MULTILINE)


class Manual(unittest.TestCase):
    def run_script(self, script):
        with tempfile.TemporaryDirectory() as folder:
            programs = pathlib.Path(folder) / "bin"
            programs.mkdir()
            (programs / "braid").symlink_to(BRAID)
            (programs / "braid-verify-proof").symlink_to(SOURCE / "tools/braid-verify-proof")
            done = subprocess.run(
                ["bash", "-eu", "-o", "pipefail", "-c", script], cwd=folder, check=False,
                stdin=subprocess.DEVNULL, capture_output=True, text=True,
                env={**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_readme_example_prints_the_result_shown(self):
        readme = SOURCE / "README.md"
        shown = re.search(r"^```text\n(.*?)^```$", readme.read_text(), re.MULTILINE | re.DOTALL)
        self.assertIn(shown.group(1), self.run_script(shell_examples(readme)))

    def test_examples_of_each_page_run_on_the_sample_graph(self):
        sample = shell_examples(SOURCE / "README.md")
        for page in sorted((SOURCE / "docs/user").glob("*.md")):
            if examples := shell_examples(page):
                with self.subTest(page=page.name):
                    self.run_script(sample + examples)


class Tutorial(unittest.TestCase):
    def test_question_about_the_packages_of_this_machine(self):
        tutorial = (SOURCE / "docs/user/tutorial.md").read_text()
        commands = tutorial.split("    examples/packages.py", 1)[1].split("\n\n", 1)[0]
        with tempfile.TemporaryDirectory() as folder:
            program = pathlib.Path(folder) / "bin"
            program.mkdir()
            (program / "braid").symlink_to(BRAID)
            answer = subprocess.run(
                ["sh", "-ec", f"'{SOURCE}/examples/packages.py'{commands}"], cwd=folder, check=True,
                capture_output=True, text=True,
                env={**os.environ, "PATH": f"{program}:{os.environ['PATH']}"}).stdout
            rows = [json.loads(line) for line in
                    (pathlib.Path(folder) / "packages/data.jsonl").read_text().splitlines()]
        names = {line.split("|")[0].strip() for line in answer.splitlines() if " | " in line}
        self.assertEqual(names - {"p.name"}, self.within_three_hops("git", rows))

    @staticmethod
    def within_three_hops(start, rows):
        found, last = set(), {start}
        for _ in range(3):
            last = {row["to"] for row in rows
                    if row.get("edge") == "Depends" and row["from"] in last}
            found |= last
        return found


class LanguagePages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory()
        schema = next(b for line, b in blocks("pg.md").items() if line.startswith("// people.pg"))
        rows = next(b for line, b in blocks("jsonl.md").items() if line.startswith("{"))
        cls.queries = blocks("gq.md")
        for name, text in {"people.pg": schema, "people.jsonl": rows,
                           "people.gq": cls.queries["// people.gq"]}.items():
            (pathlib.Path(cls.folder.name) / name).write_text(text)
        cls.braid("init", "graph", "--schema", "people.pg")

    @classmethod
    def tearDownClass(cls):
        cls.folder.cleanup()

    @classmethod
    def braid(cls, *arguments):
        done = subprocess.run([BRAID, *arguments], cwd=cls.folder.name, capture_output=True,
                              text=True, check=False)
        if done.returncode != 0:
            raise AssertionError(f"braid {shlex.join(arguments)}: {done.stderr}")
        return done.stdout

    def run_block(self, text):
        return [self.braid(*shlex.split(line)[1:]) for line in text.splitlines()]

    def test_examples_work_in_the_order_of_the_pages(self):
        load = next(b for line, b in blocks("jsonl.md").items() if line.startswith("braid load"))
        self.assertIn("nodes_inserted: 3", self.run_block(load)[0])
        commands = next(b for line, b in self.queries.items() if line.startswith("braid lint"))
        self.assertIn("Bob", self.run_block(commands)[1])
        change = next(b for line, b in self.queries.items() if line.startswith("query hire"))
        company = json.dumps(["TR", "34"], separators=(",", ":"))
        values = json.dumps({"who": "bob", "where": company, "day": "1840-01-31"})
        hired = self.braid("mutate", "graph", "-e", change, "--params", values)
        self.assertIn("edges_inserted: 1", hired)
        staff = self.braid("query", "graph", "--file", "people.gq", "staff", "--format", "csv")
        self.assertEqual(staff.split(), ["c.country,people", "TR,1"])


if __name__ == "__main__":
    sys.exit(unittest.main())
