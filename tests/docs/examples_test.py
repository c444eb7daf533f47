# SPDX-License-Identifier: Apache-2.0
"""The examples of README.md, the manual, the language pages and the skill work as shown.

CONTRIBUTING.md says what is checked for each kind of code block.
"""

import contextlib
import itertools
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

import data_tools
import recipe_data

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from tiers import sized

SOURCE = pathlib.Path(os.environ["BRAID_SOURCE_DIR"])
PAGES = SOURCE / "docs/languages"
BRAID = os.environ["BRAID_BINARY"]
README = SOURCE / "README.md"
TOUR = SOURCE / "docs/user/start/tutorial.md"
RECIPES = SOURCE / "docs/user/data/recipes.md"
SKILL = SOURCE / "skills/braid/SKILL.md"
MANUAL = [README, *sorted((SOURCE / "docs/user").rglob("*.md")), *sorted(PAGES.glob("*.md")),
          *sorted((SOURCE / "docs/inputs").glob("*.md")), SOURCE / "docs/optimizer.md"]
if chosen := os.environ.get("BRAID_PAGES", "").split():
    MANUAL = [page for page in MANUAL if page.name in chosen]
NEED_DUCKDB = ("exporting.md", "kuzu.md", "sql.md")
SEPARATOR = "=next-block="
# The variables that the C++ examples use without declaring them.
CPP_CONTEXT = """
#include <iostream>
#include <braid/braid.h>
extern braid::Graph graph, eu, us;
extern braid::Snapshot snapshot;
extern braid::QueryOptions cypher;
extern braid::Parameters parameters;
extern braid::DateTime measured_at;
extern std::string mutation;
braid::Status sink(std::string_view);
"""


def blocks(page):
    """The page's examples, by their first line."""
    text = (PAGES / page).read_text()
    found = re.findall(r"^```\w*\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    return {block.splitlines()[0]: block for block in found}


def examples(page, language):
    """The page's blocks in this language, each with the `output` block after it or with ""."""
    found = re.findall(r"^```(\w*)\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL)
    return [(code, following if following_kind == "output" else "")
            for (kind, code), (following_kind, following) in itertools.pairwise([*found, ("", "")])
            if kind == language]


class ExampleCase(unittest.TestCase):
    def new_folder(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "examples").symlink_to(SOURCE / "examples")

    def prepare(self, page):
        """Makes a folder with the tour's two graphs, and with the files of tests/docs/PAGE."""
        self.new_folder()
        if page not in (README, TOUR):
            self.run_shell(examples(TOUR, "sh")[:2])
        if (files := SOURCE / "tests/docs" / page.stem).is_dir():
            shutil.copytree(files, self.folder, dirs_exist_ok=True)

    def run_program(self, command):
        """Returns both of its output streams, and stops any server that it leaves running."""
        path = f"{pathlib.Path(BRAID).parent}:{os.environ['PATH']}:{SOURCE / 'tools'}"
        with tempfile.TemporaryFile("w+", errors="replace") as log, subprocess.Popen(
                command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env=os.environ | {"PATH": path}, start_new_session=True) as process:
            try:
                process.wait(timeout=300)
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
            log.seek(0)
            output = log.read()
        self.assertEqual(process.returncode, 0, output[-4000:])
        return output

    def check_output(self, found, output):
        for (_, shown), printed in zip(found, output.split(SEPARATOR), strict=True):
            pattern = ".*".join(map(re.escape, shown.split("...")))
            self.assertTrue(re.search(f"^{pattern}", printed, re.MULTILINE | re.DOTALL),
                            f"the page shows\n{shown}but the example printed\n{printed}")

    def run_shell(self, found):
        script = re.sub(r"^(.*?) +# exit status (\d)$", r'code=0; \1 || code=$?; test "$code" = \2',
                        f"echo {SEPARATOR}\n".join(code for code, _ in found), flags=re.MULTILINE)
        output = self.run_program(["bash", "-eu", "-o", "pipefail", "-c", script])
        self.check_output(found, output)
        return output

    def run_python(self, found):
        script = f"print('{SEPARATOR}')\n".join(code for code, _ in found)
        self.check_output(found, self.run_program([data_tools.PYTHON, "-uc", script]))


class Shell(ExampleCase):
    def test_examples_of_each_page(self):
        for page in sized([README, *sorted(TOUR.parent.glob("*.md"))], MANUAL):
            if page != RECIPES and (found := examples(page, "sh")):
                with self.subTest(page=page.name):
                    if page.name in NEED_DUCKDB and "BRAID_SQL_WORKER" not in os.environ:
                        self.skipTest("Braid was built without DuckDB")
                    self.prepare(page)
                    self.run_shell(found)

    def test_a_wrong_example_fails(self):
        self.new_folder()
        for found in ([("false\ntrue\n", "")], [("true  # exit status 1\n", "")],
                      [("echo 12\n", "2\n")], [("echo 1\n", ""), ("echo 2\n", "1\n")]):
            with self.subTest(found), self.assertRaises(AssertionError):
                self.run_shell(found)


class Skill(ExampleCase):
    """The page has one agent's commands. skill/setup.sh supplies the graph and the other actors."""

    def follow_the_page(self, connect=""):
        self.new_folder()
        shutil.copy(SOURCE / "tests/docs/skill/setup.sh", self.folder)
        steps = [(f"source ./setup.sh\n{connect}\n", "")]
        for code, shown in examples(SKILL, "sh"):
            self.assertTrue(shown, code)
            steps.append((code, shown))
            if "request open" in code:
                steps.append(("review 1\n", ""))
        birch = 'MATCH (b:Company {name: "Birch"}) RETURN b.city, b.about, COUNT { ()-->(b) }'
        output = self.run_shell([*steps, ("braid request show 2\n", "state: open...approvals: 0"),
                                 ("review 2\n", ""),
                                 (f"braid query --format csv -e '{birch}'\n", "")])
        rows = output.rpartition(SEPARATOR)[2].strip().splitlines()[1:]
        self.assertEqual(rows, ["Lisbon,Furniture,1"])

    def test_on_a_directory(self):
        self.follow_the_page()

    def test_by_url_without_permission_to_merge(self):
        self.follow_the_page("serve")

    def test_is_one_page_that_stands_alone(self):
        text = SKILL.read_text()
        self.assertRegex(text, r"\A---\nname: braid\ndescription: >-\n(  .+\n)+---\n")
        self.assertLess(len(text.split()), 700)
        self.assertNotRegex(text, r"\]\((?!https://)")


@data_tools.required
class Python(ExampleCase):
    def test_examples_of_each_page(self):
        for page in MANUAL:
            # tests/clients/cli/job_stream_test.py runs the worker of jobs.md, which needs a job.
            # tests/server/bolt/manual_test.py runs neo4j.md, which needs a server.
            elsewhere = ("jobs.md", "neo4j.md", RECIPES.name)
            if (found := examples(page, "python")) and page.name not in elsewhere:
                with self.subTest(page=page.name):
                    self.prepare(page)
                    self.run_python(found)


class Recipes(ExampleCase):
    def setUp(self):
        self.prepare(RECIPES)
        recipe_data.write_binary_files(self.folder)

    def check_graphs(self, graphs):
        made = {path.parent.name for path in self.folder.glob("*/FORMAT")}
        self.assertEqual(made - {"graph", "team.braid"}, set(graphs))
        for name, (nodes, query, rows) in graphs.items():
            with self.subTest(graph=name):
                self.assertEqual(self.query(name, "MATCH (n) RETURN count(*)"), [(nodes,)])
                self.assertCountEqual(self.query(name, query), rows)

    def query(self, graph, text):
        output = self.run_program([BRAID, "query", graph, "--format", "jsonl", "-e", text])
        return [tuple(json.loads(line).values()) for line in output.splitlines()]

    def test_commands(self):
        self.run_shell(examples(RECIPES, "sh"))
        self.check_graphs(recipe_data.FROM_FILES)

    @data_tools.required
    def test_python_calls(self):
        self.run_python(examples(RECIPES, "python"))
        self.check_graphs(recipe_data.FROM_FILES | recipe_data.FROM_OBJECTS)


class Cpp(ExampleCase):
    def test_examples_compile(self):
        source = CPP_CONTEXT
        found = [(page, code) for page in MANUAL for code, _ in examples(page, "cpp")]
        for number, (page, code) in enumerate(found):
            include = re.compile(r"^#include.*\n", re.MULTILINE)
            body = f'\n#line 1 "an example in {page.name}"\n' + include.sub("", code)
            if not re.search(r"^braid::\S+ \w+\(.*\) \{$", body, re.MULTILINE):
                body = f"braid::Status run() {{{body}return braid::Unit{{}}; }}"
            source += "".join(include.findall(code)) + f"namespace example{number} {{{body}}}\n"
        self.new_folder()
        (self.folder / "manual.cc").write_text(source)
        self.run_program([os.environ.get("CXX", "c++"), "-std=c++20", "-fsyntax-only",
                          f"-I{SOURCE}/include", "manual.cc"])


class Tutorial(ExampleCase):
    def test_transcript_is_current(self):
        self.new_folder()
        [(shown, _)] = examples(TOUR, "console")
        printed = self.run_program([SOURCE / "tools/tour", "--installed"])
        if subprocess.call(["sh", "-c", "script -qec true /dev/null"], stdin=subprocess.DEVNULL):
            self.skipTest("the transcript needs script(1) and a terminal")
        if "BRAID_PYTHON" in os.environ:
            [(session, _)] = examples(TOUR, "pycon")
            shown = f"{session}\n{shown}"
        else:
            printed = printed[printed.index(shown.splitlines()[0]):]
        varying = re.compile(r"[0-9A-Z]{26}|[0-9a-f]{32,}|\d{4}-\d\d-\d\d[T ]\d[\d:.]+")
        self.assertEqual(varying.sub("*", shown).strip(), varying.sub("*", printed).strip(),
                         "run tools/tour --write-tutorial")

    def test_question_about_the_packages_of_this_machine(self):
        self.new_folder()
        answer = self.run_shell(examples(TOUR, "sh")[2:3])
        rows = [json.loads(line) for line in
                (self.folder / "packages/data.jsonl").read_text().splitlines()]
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
        rows = next(b for line, b in blocks("../inputs/jsonl.md").items() if line.startswith("{"))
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
                              text=True, check=False, timeout=300)
        if done.returncode != 0:
            raise AssertionError(f"braid {shlex.join(arguments)}: {done.stderr}")
        return done.stdout

    def run_block(self, text):
        return [self.braid(*shlex.split(line)[1:]) for line in text.splitlines()]

    def test_examples_work_in_the_order_of_the_pages(self):
        load = next(b for line, b in blocks("../inputs/jsonl.md").items()
                    if line.startswith("braid load"))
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
