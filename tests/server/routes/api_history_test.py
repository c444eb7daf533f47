# SPDX-License-Identifier: Apache-2.0
"""The routes of branches, commits, diffs and the change feed."""

import contextlib
import json
import unittest

from api_case import ApiCase, cypher, records, url
from server_case import attempts


def ids(*blocks):
    return [change["id"] for block in blocks for change in block["changes"]]


def next_event(stream, with_comments=False):
    for _ in attempts():
        lines = []
        while line := stream.readline().decode().rstrip("\n"):
            lines.append(line.split(": ", 1))
        if with_comments or "" not in dict(lines):
            return dict(lines)


class History(ApiCase):
    def setUp(self):
        super().setUp()
        self.first = self.create(branches=["side"])
        self.serve()
        self.added = 0

    def add(self, branch="main"):
        self.added += 1
        return self.write(f'insert Person {{ name: "n{self.added}" }}', branch=branch)

    def pages(self, path, **fields):
        """Commits to main between the pages."""
        pages = [self.get(url(path, **fields))]
        fields.pop("start", None)
        while token := pages[-1].get("next_page_token"):
            self.assertLess(len(pages), 1000)
            self.add()
            pages.append(self.get(url(path, page_token=token, **fields)))
        return pages

    def events(self, path, headers=None):
        connection = self.enterContext(contextlib.closing(self.server.connect()))
        connection.request("GET", self.path(path), headers=headers or {})
        return self.enterContext(connection.getresponse())

    def test_branch_names_that_look_like_paths(self):
        for name, path in [("a/../b", "branches/a%2F..%2Fb"), ("merge", "branches/merge"),
                           ("..", "branches?name=..")]:
            self.assertEqual(self.post("branches", {"name": name})["from_commit_id"], self.first)
            self.assertIn(name, self.get("branches?detailed=true")["branches"])
            for replayed in (False, True):
                done = self.call("DELETE", path, headers={"Idempotency-Key": name})
                self.assertEqual(done["receipt"]["replayed"], replayed)
        self.call("DELETE", "branches/side", headers={"Braid-If-Version": "9"}, status=400)
        self.assertEqual(self.get("branches")["branches"], ["main", "side"])

    def test_a_conflict_is_reported_and_then_resolved(self):
        for branch, age in [("main", 1), ("side", 2)]:
            self.write(f'insert Person {{ name: "Bob", age: {age} }}', branch=branch)
        self.add()
        self.assertEqual(ids(self.get("branches/diff?source=side")), ["Bob"])
        base = self.get("branches/merge-base?source=side")["merge_base"]
        self.assertEqual(base["graph_commit_id"], self.first)
        merge = {"source": "side", "delete_branch": True}
        [conflict] = self.post("branches/merge", merge, status=409)["merge_conflicts"]
        self.assertEqual([conflict[side] for side in ("base", "ours", "theirs")], [40, 1, 2])
        for dry_run, age in [(True, 1), (False, 2)]:
            done = self.post("branches/merge", merge | {"strategy": "theirs", "dry_run": dry_run})
            self.assertEqual((done["outcome"], done["branch_deleted"]), ("merged", not dry_run))
            self.assertEqual(self.rows("MATCH (p:Person {name: 'Bob'}) RETURN p.age"), [(age,)])

    def test_later_commits_do_not_shift_pages(self):
        made = [self.first, self.add(), self.add()]
        listed = [each["graph_commit_id"] for page in self.pages("commits", limit=2)
                  for each in page["commits"]]
        self.assertEqual(listed, made[::-1])
        self.assertEqual(ids(*self.pages("diff", to="main", limit=1, **{"from": "side"})),
                         ["n1", "n2", "n3"])
        changes = f"commits/{self.first}/changes"
        self.assertEqual(ids(*self.pages(changes, limit=3)), ["Alice", "Bob", "Carol", "bc"])
        self.assertEqual(ids(self.get(changes + "?kind=edge&op=insert&op=delete")), ["bc"])
        self.assertEqual(ids(self.get(changes + "?op=update")), [])

    def test_a_poll_splits_a_commit_and_its_cursor_survives_a_restart(self):
        self.add()
        pages = self.pages("changes", start="beginning", limit=3)
        self.assertEqual([ids(*page["blocks"]) for page in pages],
                         [["Alice", "Bob", "Carol"], ["bc", "n1"]])
        self.assertEqual([page.get("caught_up") for page in pages], [None, False])
        self.server.stop()
        self.serve()
        path = url("changes", cursor=pages[-1]["cursor"])
        self.assertEqual(ids(*self.get(path)["blocks"]), ["n2"])
        for other in ("&branch=side", "&kind=node", "&start=now", "x"):
            self.get(path + other, status=400)

    def test_a_baseline_follows_a_gap(self):
        self.call("DELETE", "branches/side")
        for age in range(3):
            self.write(f'insert Person {{ name: "Bob", age: {age} }}')
        self.server.stop()
        self.expire()
        self.serve()
        self.get("changes?start=beginning", status=410)
        self.get("changes/stream?start=beginning", status=410)
        *rows, last = records(self.request("POST", "changes/baseline", {"kind": ["node"]}).body)
        self.assertEqual([row["data"]["name"] for row in rows], ["Alice", "Bob", "Carol"])
        self.add()
        page = self.get(url("changes", kind="node", cursor=last["baseline"]["resume_cursor"]))
        self.assertEqual(ids(*page["blocks"]), ["n1"])

    def test_events_resume_after_the_last_id(self):
        path = "changes/stream?start=now&heartbeat_ms=1"
        stream = self.events(path)
        self.assertEqual(next_event(stream)["event"], "ready")
        self.assertEqual(next_event(stream, with_comments=True), {"": "heartbeat"})
        for branch in ("main", "side", "main"):
            self.add(branch)
        event = next_event(stream)
        self.assertEqual(ids(json.loads(event["data"])), ["n1"])
        resumed = self.events(path, {"Last-Event-ID": event["id"]})
        next_event(resumed)
        self.assertEqual(ids(json.loads(next_event(resumed)["data"])), ["n3"])
        self.get(path, headers={"Last-Event-ID": self.first}, status=400)

    def test_events_end_with_an_error_if_the_branch_is_deleted(self):
        stream = self.events("changes/stream?branch=side")
        next_event(stream)
        self.call("DELETE", "branches/side")
        self.assertEqual(json.loads(next_event(stream)["data"])["code"], "not_found")


class Schemaless(ApiCase):
    def test_labels_are_counted_and_filtered(self):
        self.graph = self.folder / "free"
        self.braid("init --schemaless")
        self.serve()
        self.assertEqual(self.get("commits"), {"commits": [], "head_commit_id": None})
        cursor = self.get("changes?type=B")["cursor"]
        self.post("mutate", cypher("CREATE (:A:B {n: 1})-[:R]->(:A)"))
        counts = {
            each["type_name"]: each["entity_count"] for each in self.get("snapshot")["datasets"]}
        self.assertEqual(counts, {"A": 2, "B": 1, "R": 1})
        [change] = self.get(url("changes", type="B", cursor=cursor))["blocks"][0]["changes"]
        self.assertEqual(change["after"], {"properties": {"n": 1}, "labels": ["A", "B"]})


class Restricted(ApiCase):
    def test_an_agent_works_with_rights_on_its_own_branch_only(self):
        first = self.create(branches=["side"])
        rule = {"actors": {"group": "agents"}, "actions": ["read", "change"],
                "branch_scope": "unprotected"}
        policy = self.write_file("policy.yaml", {
            "version": 1, "groups": {"agents": ["ann"]}, "protected_branches": ["main"],
            "rules": [{"id": "own", "allow": rule}]})
        self.serve("--policy", policy, "--identities", self.write_identities(ann={}))
        ann = {"token": "token-ann"}
        self.assertEqual(self.get("access?branch=side", **ann)["actions"], ["read", "change"])
        done = self.post("mutate", cypher("CREATE (:Person {name: 'X'})", branch="side"), **ann)
        self.assertEqual(done["actor_id"], "ann")
        for path in (f"commits/{done['commit']['graph_commit_id']}/changes",
                     f"diff?from={first}&to=side"):
            self.assertEqual(ids(self.get(path, **ann)), ["X"])
        self.assertEqual(len(self.get("changes?branch=side&start=beginning", **ann)["blocks"]), 2)
        for path in ("schema", "snapshot", "changes", "commits", "branches/diff?source=side"):
            self.get(path, status=403, **ann)
        self.post("export", {"branch": "side"}, status=403, **ann)


if __name__ == "__main__":
    unittest.main()
