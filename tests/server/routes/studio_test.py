# SPDX-License-Identifier: Apache-2.0
"""The studio's files and `braid studio`. Also runs the linters and the browser tests."""

import json
import pathlib
import re
import shutil
import unittest
import urllib.error
import urllib.request
from subprocess import DEVNULL, PIPE, Popen

from server_case import BRAID, TIMEOUT, ServerCase
from tiers import sized

ROOT = pathlib.Path(__file__).resolve().parents[3]
HAS_STUDIO = (ROOT / "studio/node_modules").exists()


def post(url, token, body=None):
    """Returns the status and the JSON body."""
    request = urllib.request.Request(url, json.dumps(body).encode() if body else b"",
                                     {"Authorization": f"Bearer {token}"} if token else {})
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        response = opener.open(request, timeout=TIMEOUT)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, json.load(response)


@unittest.skipUnless(HAS_STUDIO, "run tools/setup to install the packages of studio/")
class Studio(ServerCase):
    timeout = 800

    def succeed(self, *words):
        done = self.run_program(list(words))
        self.assertEqual(done.returncode, 0, (done.stdout + done.stderr).decode())
        return done.stdout

    def test_server_provides_the_files(self):
        self.create()
        self.serve()
        page = self.request("GET", "/?from=bookmark")
        self.assertIn("default-src 'none'", page.headers["Content-Security-Policy"])
        self.assertNotIn("unsafe", page.headers["Content-Security-Policy"])
        links = re.findall(r'(?:src|href)="(.*?)"', page.body.decode())
        self.assertEqual([self.request("GET", f"/{link}").status for link in links], [200] * 3)
        cached = self.request("GET", "/", headers={"If-None-Match": page.headers["ETag"]})
        self.assertEqual((cached.status, cached.body), (304, b""))
        self.assertIn(b"\nreact-dom ", self.request("GET", "/studio/licenses.txt").body)
        self.assertEqual(self.request("GET", "/studio/missing.js").status, 404)
        self.assertIn(b"has a server", self.run_program([BRAID, "studio", self.graph]).stderr)

    def test_browser_gets_a_link_that_works_once(self):
        self.graph = self.folder / "notes"
        self.succeed(BRAID, "init", self.graph, "--schemaless")
        browser, opened = self.folder / "browser", self.folder / "browser.url"
        browser.write_text('#!/bin/sh\nprintf %s "$1" > "$0.url"\n')
        browser.chmod(0o755)
        studio = self.watch(Popen(
            [BRAID, "studio", self.graph, "--as", "editor", "--json"], stdout=PIPE, stderr=DEVNULL,
            env=self.environment | {"BROWSER": str(browser)}))
        self.addCleanup(studio.kill)
        link = json.loads(studio.stdout.readline())["url"]
        self.wait_until(lambda: opened.exists() and opened.read_text() == link)
        origin, first = link.split("/#link=")
        self.assertRegex(origin, r"^http://127\.0\.0\.1:\d+$")
        session, mutate = f"{origin}/studio/session", f"{origin}/graphs/{self.graph.name}/mutate"
        statement = {"lang": "cypher", "query": "CREATE ()"}
        for token in (None, "wrong", first):
            self.assertEqual(post(mutate, token, statement)[0], 401)
        token = post(session, first)[1]["token"]
        for refused in (None, "wrong", first):
            self.assertEqual(post(session, refused)[0], 401)
        second = json.loads(studio.stdout.readline())["url"].split("=")[1]
        self.assertEqual(post(session, second)[0], 200)
        self.assertEqual(post(mutate, token, statement)[0], 200)
        studio.terminate()
        self.assertEqual(studio.wait(self.timeout), 0)
        self.assertEqual([commit["actor"] for commit in self.log()], ["editor"])

    def test_types_match_the_api_and_linters_pass(self):
        for name in ("clients/typescript", "studio"):
            shutil.copytree(ROOT / name, self.folder / name,
                            ignore=shutil.ignore_patterns("node_modules", "dist"))
            (self.folder / name / "node_modules").symlink_to(ROOT / name / "node_modules")
        client = self.folder / "clients/typescript"
        (client / "openapi.json").write_bytes(self.succeed(BRAID, "serve", "--print-openapi"))
        self.succeed("npm", "--prefix", client, "run", "generate")
        self.succeed("npm", "--prefix", self.folder / "studio", "run", "check")

    def test_sessions_in_chromium(self):
        self.environment |= {"BRAID_BINARY": str(BRAID)}
        for name in sized(["faults", "review", "studio"], ["*"]):
            for session in sorted(ROOT.glob(f"studio/test/{name}.test.mjs")):
                with self.subTest(session.name):
                    self.succeed("node", session)


if __name__ == "__main__":
    unittest.main()
