# SPDX-License-Identifier: Apache-2.0
"""Builds the manual with MkDocs, and checks the site as a browser would read it."""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.parse

SOURCE = pathlib.Path(__file__).resolve().parents[2]
MKDOCS = shutil.which("mkdocs")


def build(root, site):
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    command = [MKDOCS, "build", "--config-file", root / "mkdocs.yml", "--site-dir", site]
    return subprocess.run(command, capture_output=True, text=True, env=environment, check=False)


class Manual(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        done = build(SOURCE, cls.site)
        if done.returncode != 0:
            raise AssertionError(done.stdout + done.stderr)
        cls.pages = {path: path.read_text() for path in cls.site.rglob("*.html")}

    def page(self, name):
        return self.pages[self.site / name]

    def test_every_link_leads_to_a_file_and_its_anchor(self):
        anchors = {path: set(re.findall(r' id="([^"]+)"', text)) | {""}
                   for path, text in self.pages.items()}
        files = set(self.site.rglob("*.*"))
        links = {}
        for path, text in self.pages.items():
            for url in re.findall(r'<[a-z][^<>]* (?:href|src)="([^":]+)"', text):
                links[path if url[0] == "#" else path.parent, url] = path
        dead = []
        for (base, url), path in links.items():
            file, _, anchor = urllib.parse.unquote(html.unescape(url)).partition("#")
            target = pathlib.Path(os.path.normpath(base / file))
            if target not in files or anchor not in anchors.get(target, [anchor]):
                dead.append(f"{path.relative_to(self.site)}: {url}")
        self.assertEqual(dead, [])

    def test_nothing_is_loaded_from_another_host(self):
        remote = r"""(?:<link [^<>]*href=|<[a-z][^<>]* src=|url\(|@import )["']?(?:https?:)?//.*"""
        texts = [*self.pages.values(), *(path.read_text() for path in self.site.rglob("*.css"))]
        self.assertEqual([found for text in texts for found in re.findall(remote, text)], [])

    def test_the_home_page_is_the_readme_and_its_navigation_has_every_guide(self):
        home = self.page("index.html")
        self.assertIn("Braid is a graph database", home)
        navigation = home.partition("<article")[0]
        for folder in ("user", "reference"):
            for path in (SOURCE / "docs" / folder).rglob("*.md"):
                self.assertIn(f'"{path.relative_to(SOURCE).with_suffix(".html")}"', navigation)

    def test_the_search_index_has_guides_and_the_reference(self):
        script = (self.site / "search/search_index.js").read_text()
        index = json.loads(script.removeprefix("var __index = ").rstrip(";\n"))
        found = {each["location"] for each in index["docs"] if "revert" in each["text"]}
        self.assertLessEqual({"docs/reference/commands.html#braid-revert",
                              "docs/reference/python.html#graphrevert"}, found)
        self.assertTrue(any(name.startswith("docs/user/versions/undo.html") for name in found))

    def test_each_page_loads_the_search_for_files_before_the_theme(self):
        for path, text in self.pages.items():
            self.assertRegex(text[text.rindex("</article>"):],
                             r'file_search\.js"></script><script src="[^"]*bundle', path)

    def test_a_pipe_in_the_code_of_a_table_has_no_backslash(self):
        self.assertIn("<code>float | None</code>", self.page("docs/reference/python.html"))


class Strictness(unittest.TestCase):
    def test_a_dead_link_fails_the_build(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(SOURCE / "mkdocs.yml", root)
        shutil.copytree(SOURCE / "tools/manual", root / "tools/manual")
        (root / "docs").mkdir()
        (root / "docs/README.md").write_text("# Contents\n")
        (root / "README.md").write_text("# Home\n\nSee the [source](src/gone.cc).\n")

        done = build(root, root / "site")

        self.assertNotEqual(done.returncode, 0)
        self.assertIn("src/gone.cc, which does not exist", done.stderr)


if __name__ == "__main__":
    if MKDOCS is None:
        print("skipped: needs mkdocs and mkdocs-material; run tools/setup")
        sys.exit(77)
    unittest.main()
