# SPDX-License-Identifier: Apache-2.0
"""Pages of changes and commits: their memory, their size in bytes, and their tokens."""

import json
import unittest

from api_case import ApiCase, cypher, records, url
from graph_case import node

NOTES = "node Note { name: String @key, text: String? }"


def ids(*blocks):
    return [change["id"] for block in blocks for change in block["changes"]]


def notes(count, size, prefix="n"):
    return [node(f"{prefix}{number:04}", "Note", text="x" * size) for number in range(count)]


def names(rows):
    return [row["data"]["name"] for row in rows]


class Pages(ApiCase):
    def pages(self, fetch, **fields):
        pages = [fetch(fields)]
        fields.pop("start", None)
        while token := pages[-1].get("next_page_token"):
            self.assertRegex(token, r"^[\w.~-]+$")
            self.assertLess(len(pages), 1000)
            pages.append(fetch(fields | {"page_token": token}))
        return pages

    def route(self, path):
        return lambda fields: self.get(url(path, **fields))

    def tool(self, name):
        def fetch(fields):
            message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                       "params": {"name": name, "arguments": fields}}
            result = self.request("POST", "/mcp", message).json()["result"]
            self.assertFalse(result["isError"], result)
            return json.loads(result["content"][0]["text"])
        return fetch

    def test_a_commit_beyond_the_memory_limit_is_paged_and_streamed(self):
        self.create(NOTES, [], ["empty"])
        rows = notes(300, 20_000)
        self.load(rows)
        self.serve("--max-query-memory", "4M")
        for path, fields in [("commits/HEAD/changes", {}),
                             ("diff", {"from": "empty", "to": "main"}),
                             ("branches/diff", {"source": "main", "target": "empty"})]:
            self.assertEqual(ids(*self.pages(self.route(path), limit=50, **fields)), names(rows))
        polled = self.pages(self.route("changes"), start="beginning", limit=50)
        self.assertEqual([each for page in polled for each in ids(*page["blocks"])], names(rows))
        events = self.request("GET", "changes/stream?start=beginning&duration_ms=1").body
        self.assertEqual(ids(json.loads(events.split(b"data: ")[2])), names(rows))
        (line,) = records(self.output("feed"))
        self.assertEqual([row["id"] for row in line["rows"]], names(rows))
        for text in (self.braid("diff empty main"), self.braid("show HEAD").partition("\n\n")[2]):
            self.assertEqual([line.split()[2] for line in text.splitlines()], names(rows))
        # These hold all rows at once.
        self.assertEqual(self.request("GET", "commits/HEAD/changes").json()["code"],
                         "resource_limit")
        self.refused("resource_limit", "diff empty main")
        self.refused("resource_limit", "show HEAD")

    def test_default_pages_fit_the_result_limit_of_mcp(self):
        self.create(NOTES, [], ["empty"])
        rows = notes(30, 10_000, "a") + notes(1, 70_000, "b") + notes(1, 70_000, "c")
        commits = [self.load(part) for part in (rows[:30], rows[30:31], rows[31:])]
        self.serve()
        pages = self.pages(self.tool("branches_diff"), source="main", target="empty")
        self.assertEqual(ids(*pages), names(rows))
        self.assertEqual(ids(*self.pages(self.tool("commits_changes"), id=commits[0])),
                         names(rows[:30]))
        blocks = [block for page in self.pages(self.tool("changes_poll"), start="beginning")
                  for block in page["blocks"]]
        self.assertEqual(ids(*blocks), names(rows))
        self.assertTrue(all(block["changes"] for block in blocks))
        for number in range(120):
            done = self.post("mutate", cypher(f"CREATE (:Note {{name: '{number}'}})"),
                             headers={"Braid-Purpose": "p" * 900})
            commits.append(done["commit"]["graph_commit_id"])
        listed = self.pages(self.tool("commits_list"))
        self.assertEqual([each["graph_commit_id"] for page in listed for each in page["commits"]],
                         commits[::-1])
        self.assertGreater(len(listed), 1)

    def test_schemaless_rows_come_by_label_across_pages(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.serve()
        self.post("mutate", cypher("CREATE (:C)-[:S]->(:A)-[:R]->(:B), (:A), (:C)"))
        pages = self.pages(self.route("commits/HEAD/changes"), limit=2)
        self.assertEqual([each["type"]["name"] for page in pages for each in page["changes"]],
                         list("AABCCRS"))


if __name__ == "__main__":
    unittest.main()
