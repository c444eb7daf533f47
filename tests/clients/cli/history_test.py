# SPDX-License-Identifier: Apache-2.0
"""`braid diff`, `tag`, `revert`, `cherry-pick`, `log`, `feed` and revisions as users run them."""

import json
import os
import shutil
import unittest

from graph_case import BRAID, SCHEMA, GraphCase, edge, lines_of, node, summary
from tiers import extended


def changes(rows):
    return [(row["change"], row["id"], row["before"], row["after"]) for row in rows]


class History(GraphCase):
    """main: first, ours, merged. x: first, theirs."""

    def setUp(self):
        super().setUp()
        self.first = self.create(branches=["x"])
        self.theirs = self.put("x", node("Dan"), node("Alice", age=31))
        self.ours = self.delete("main", "Carol")
        self.merged = self.merge("x")["commit"]

    def commit_and_expire(self):
        """Makes three commits and leaves only the last one readable."""
        self.braid("branch delete x --yes")
        commits = [self.put("main", node("Bob", age=age)) for age in range(3)]
        self.expire()
        return commits


class Diffs(History):
    def test_text(self):
        self.assertEqual(self.braid("diff main~2 main").splitlines(), [
            "~ Person Alice age: 30 -> 31", '- Person Carol {"name":"Carol"}',
            '+ Person Dan {"name":"Dan"}', '- Knows bc Bob -> Carol {"since":2000}'])
        self.assertEqual(self.braid("diff main~2 main --stat").splitlines(), [
            "Person: 1 inserted, 1 updated, 1 deleted", "Knows: 0 inserted, 0 updated, 1 deleted"])

    def test_json_in_both_directions_between_diverged_commits(self):
        forward = [("updated", "Alice", {"name": "Alice", "age": 30}, {"name": "Alice", "age": 31}),
                   ("inserted", "Carol", None, {"name": "Carol"}),
                   ("inserted", "Dan", None, {"name": "Dan"}),
                   ("inserted", "bc", None, {"since": 2000})]
        for _ in range(2):
            self.assertEqual(changes(self.json("diff main~1 x")["rows"]), forward)
            self.assertEqual(changes(self.json("diff x main~1")["rows"]),
                             [(kind.replace("inserted", "deleted"), row, after, before)
                              for kind, row, before, after in forward])
            self.braid("optimize --all")
        self.assertEqual(changes(self.json("diff main~1 x --merge-base")["rows"]), forward[::2])
        self.assertEqual(changes(self.json("diff main~1 x --type Knows")["rows"]), forward[3:])
        self.refused("bad_request", "diff main~1 x --type Nothing")

    def test_changes_that_cancel_out_are_not_listed(self):
        self.put("main", node("Eve"), node("Bob", age=1))
        self.put("main", node("Bob", age=40))
        self.delete("main", "Eve")
        self.assertEqual(self.json("diff main~3 main")["rows"], [])

    def test_a_rename_is_a_schema_change_and_not_a_row_change(self):
        self.apply(SCHEMA.replace("age: I32?", 'years: I64? @rename_from("age")'))
        self.put("main", node("Bob", years=41))
        diff = self.json("diff main~2 main")
        self.assertEqual([c["change"] for c in diff["schema"]], ["rename", "relax"])
        bob = ("updated", "Bob", {"name": "Bob", "age": 40}, {"name": "Bob", "years": 41})
        self.assertEqual(changes(diff["rows"]), [bob])
        self.assertIn("40 -> 41", self.braid("diff main~2 main"))
        self.assertEqual([row["row"]["change"] for row in self.log("--node Person Bob")],
                         ["updated", "inserted"])

    def test_a_large_load(self):
        self.put("main", node("Bob", age=41), *(node(f"p{i}") for i in range(4200)))
        self.assertEqual(self.json("diff HEAD~1 HEAD --stat")["changes"],
                         [{"type": "Person", "inserted": 4200, "updated": 1, "deleted": 0}])
        self.assertEqual(len(self.json("feed --cursor HEAD~1")["rows"]), 4201)
        self.assertEqual(len(self.log("--node Person p7")), 1)
        self.braid("revert HEAD")
        self.assertEqual(self.export(), self.export("--at HEAD~2"))
        self.verify()


class Revisions(History):
    @extended
    def test_every_form_names_its_commit(self):
        self.braid("tag create v1")
        for revision, commit in (
                ("HEAD", self.merged), ("main~0", self.merged), ("HEAD~", self.ours),
                ("main^", self.ours), ("main~2", self.first), ("HEAD^2", self.theirs),
                ("v1^2~1", self.first), ("x", self.theirs), (self.ours[:20], self.ours),
                (self.merged[:20] + "^2", self.theirs)):
            with self.subTest(revision):
                self.assertEqual(self.json(f"show {revision}")["commit"], commit)
                self.assertEqual(self.commits(f"--at {revision}")[0], commit)
                self.assertEqual(self.export(f"--at {revision}"), self.export(f"--at {commit}"))
                self.assertEqual(self.json(f"branch create b{len(self.branches())} --from",
                                           revision)["commit"], commit)

    def test_head_follows_the_branch_option(self):
        self.assertEqual(self.json("diff HEAD~1 HEAD --branch x")["to"], self.theirs)
        self.assertEqual(self.commits("--branch x --at HEAD"), [self.theirs, self.first])
        self.assertEqual(self.export("--branch x --at HEAD"), self.export("--branch x"))

    def test_load_starts_a_branch_from_a_revision(self):
        self.braid("load --data - --branch y --from main^2", data=json.dumps(node("Eve")))
        self.assertEqual(self.commits("--branch y")[1:], [self.theirs, self.first])

    @extended
    def test_a_new_name_cannot_read_as_a_revision(self):
        for name in (self.theirs[:14], self.theirs[:14].lower(), "HEAD", "main~1"):
            for command in (f"branch create {name}", f"tag create {name}",
                            f"load --data - --branch {name} --from main"):
                self.refused("bad_request", command, data=json.dumps(node("Eve")))
            self.refused("bad_request", "mutate -e", f'branch create "{name}"')
        self.assertEqual(self.branches(), ["main", "x"])

    def test_a_name_cannot_capture_a_time(self):
        self.refused("bad_request", "tag create 2020-01-01")
        self.braid("branch create 2020-01-01")
        self.assertEqual(self.export("--at 2020-01-01"), [])

    def test_wrong_revisions(self):
        for revision in ("main~3", "main^3", "x^2", "nothing", "main~99999999999"):
            self.refused("not_found", f"diff {revision} main")
        self.refused("bad_request", "show", os.path.commonprefix([self.ours, self.merged]))


class Tags(History):
    def test_a_tag_stays_until_it_is_deleted(self):
        self.braid("optimize")
        self.braid("tag create v2")
        self.braid("tag create v1 --at main~2")
        expected = self.export("--at v1")
        self.braid("branch delete x --yes")
        self.put("main", node("Eve"))
        self.expire()
        shutil.rmtree(self.graph / "state")
        self.assertEqual([(row["tag"], row["commit"]) for row in self.json("tag list")["rows"]],
                         [("v1", self.first), ("v2", self.merged)])
        self.assertEqual(self.branches(), ["main"])
        self.assertEqual(self.export("--at v1"), expected)
        self.assertEqual(self.export(f"--at {self.first}"), expected)
        self.assertEqual([row["id"] for row in self.json("diff v1 v2")["rows"]],
                         ["Alice", "Carol", "Dan", "bc"])
        self.braid("tag delete v1")
        self.refused("not_found", "export --at v1")
        self.expire()
        self.refused("history_reclaimed", f"export --at {self.first}")
        self.verify()

    def test_a_tag_is_not_a_branch(self):
        self.braid("tag create v1")
        for command in ("tag create v1", "tag create x", "branch create v1"):
            self.refused("already_exists", command)
        for command in ("tag delete x", "branch delete v1 --yes", "revert HEAD --branch v1",
                        "load --branch v1 --data -"):
            self.assertIn(self.start(command, data=json.dumps(node("E"))).returncode, (1, 3))
        self.assertEqual(self.json("show v1")["commit"], self.merged)

    def test_a_key_replays(self):
        for command in ("tag create v1 --key a", "tag delete v1 --key b"):
            self.assertEqual([self.json(command)["replayed"] for _ in range(2)], [False, True])


class RevertsAndCherryPicks(History):
    def test_revert_restores_cascaded_edges_and_keeps_later_changes(self):
        self.braid("revert HEAD~1")
        self.assertEqual(self.export(), self.export("--branch x"))
        self.assertEqual(self.log()[0]["parents"], [self.merged])

    def test_reverting_a_merge_returns_to_its_first_parent(self):
        first, second = (self.json("revert HEAD --key k") for _ in range(2))
        self.assertEqual((second["commit"], second["replayed"]), (first["commit"], True))
        self.assertEqual(self.export(), self.export(f"--at {self.ours}"))

    def test_the_first_commit_can_be_reverted(self):
        self.create()
        self.braid("revert HEAD")
        self.assertEqual(self.export(), [])

    def test_a_revert_conflicts_with_a_later_change(self):
        self.put("main", node("Alice", age=32))
        self.assertEqual(summary(self.json("revert x", status=4)),
                         [("divergent_update", "Alice", "age", 31, 32, 30)])
        self.braid("revert x --strategy theirs")
        self.assertEqual(self.people(), {"Alice": {"age": 30}, "Bob": {"age": 40}})

    def test_cherry_pick_takes_one_commit(self):
        self.put("x", node("Eve"))
        self.put("x", node("Bob", city="Rome"))
        self.braid("cherry-pick x")
        self.assertEqual(self.values("city"), {"Bob": "Rome"})
        self.assertNotIn("Eve", self.people())
        self.braid("cherry-pick x")
        self.assertEqual(self.log()[0]["parents"], [self.merged])
        self.merge("x")
        self.assertIn("Eve", self.people())

    def test_cherry_pick_checks_constraints(self):
        self.put("x", edge("Alice", "Carol"))
        self.assertEqual([c[0] for c in summary(self.json("cherry-pick x", status=4))],
                         ["orphan_edge"])

    def test_cherry_pick_does_not_bring_earlier_schema_changes(self):
        self.apply(SCHEMA.replace("age: I32?", 'years: I32? @rename_from("age")'), "--branch x")
        self.put("x", node("Bob", years=41))
        self.braid("cherry-pick x")
        self.assertEqual(self.values("age"), {"Alice": 31, "Bob": 41})

    def test_expired_commits_are_refused(self):
        self.commit_and_expire()
        for command in ("revert main~1", "cherry-pick main~1", "diff main~2 main",
                        "tag create v1 --at main~1", "branch create y --from main~1"):
            self.refused("history_reclaimed", command)


class Logs(History):
    def test_graph_draws_both_parents(self):
        lines = self.braid("log --graph").splitlines()
        starts = [f"* {self.merged}", "|\\", f"* | {self.ours}", f"| * {self.theirs}", "|/",
                  f"* {self.first}"]
        self.assertEqual([line[:len(start)] for line, start in zip(lines, starts, strict=True)],
                         starts)
        self.assertEqual(len(self.braid("log --graph --limit 1").split("*")), 2)

    def test_graph_with_a_value_names_the_graph(self):
        for words, expected in ((["--graph", self.graph], "log"),
                                ([f"--graph={self.graph}"], "log"),
                                (["--graph", self.graph, "--graph"], "log --graph")):
            self.assertEqual(self.run_program([BRAID, "log", *words]).stdout, self.output(expected))

    def test_the_history_of_a_row(self):
        again = self.put("main", node("Carol", age=1))
        for words, expected in (
                ("--node Person Carol",
                 [(again, "inserted"), (self.ours, "deleted"), (self.first, "inserted")]),
                ("--node Person Carol --limit 1", [(again, "inserted")]),
                ("--node Person Alice", [(self.merged, "updated"), (self.first, "inserted")]),
                ("--node Person Alice --at x",
                 [(self.theirs, "updated"), (self.first, "inserted")]),
                ("--edge Knows bc", [(self.ours, "deleted"), (self.first, "inserted")]),
                ("--node Person Nobody", [])):
            self.assertEqual([(row["commit"], row["row"]["change"]) for row in self.log(words)],
                             expected, words)
        self.refused("bad_request", "log --node Knows bc")

    def test_the_latest_change_of_a_row_is_listed_after_cleanup(self):
        commits = self.commit_and_expire()
        self.assertEqual(self.commits("--node Person Bob")[0], commits[-1])


class Feeds(History):
    def cursors(self, options=""):
        return [entry["cursor"] for entry in lines_of(self.output(f"feed {options}"))]

    def test_cursors_follow_first_parents(self):
        self.assertEqual(self.cursors(), [self.first, self.ours, self.merged])
        self.assertEqual(self.cursors(f"--cursor {self.first} --limit 1"), [self.ours])
        self.assertEqual(self.cursors(f"--cursor {self.merged}"), [])
        self.assertEqual(self.cursors("--branch x"), [self.first, self.theirs])
        self.refused("feed_gap", f"feed --cursor {self.theirs}")

    def test_a_feed_longer_than_a_page(self):
        self.braid("shell", data="".join(f'insert Person {{ name: "p{i}" }}\n' for i in range(105)))
        self.assertEqual(self.cursors(), self.commits()[::-1])
        self.assertEqual(len(self.cursors("--limit 101")), 101)

    @extended
    def test_the_baseline_and_the_feed_add_up_to_the_export(self):
        def by_id(rows):
            return {row["data"]["name" if "type" in row else "id"]: row for row in rows}

        header, *rows, last = lines_of(self.output("feed --baseline"))
        self.assertEqual(header["schema"], self.braid("schema show"))
        self.put("x", edge("Alice", "Dan", id="ad", since=1), edge("Dan", "Bob", id="db"))
        self.put("main", node("Alice", age=None, city="Rome"), node("Eve"))
        self.merge("x")
        self.braid("optimize")
        self.load([edge("Eve", "Alice", id="ea"), edge("Dan", "Bob", id="db")], mode="overwrite")
        self.delete("main", "Dan")
        self.braid("revert HEAD")
        self.load([node(name) for name in ("Alice", "Bob", "Dan", "Eve", "Fay")], mode="overwrite")
        self.apply(SCHEMA + "node Pet { name: String @key }")
        self.put("main", node("Rex", "Pet"))
        copy = by_id(rows)
        for entry in lines_of(self.output(f"feed --cursor {last['cursor']}")):
            for row in entry["rows"]:
                if row["after"] is None:
                    del copy[row["id"]]
                elif "type" in row:
                    copy[row["id"]] = {"type": row["type"], "data": row["after"]}
                else:
                    copy[row["id"]] = edge(row["from"], row["to"], id=row["id"], **row["after"])
        self.assertEqual(copy, by_id(self.export()))

    def test_a_blob_has_the_same_form_in_the_feed_and_in_the_baseline(self):
        self.create("node Person { name: String @key  photo: Blob }",
                    [node("A", photo="base64:AA==")])
        self.assertEqual(self.json("feed")["rows"][0]["after"],
                         lines_of(self.output("feed --baseline"))[1]["data"])

    def test_follow_waits_for_commits_and_stops_at_the_limit(self):
        feed = self.spawn(f"feed --follow --cursor {self.ours} --limit 3")
        self.assertEqual(json.loads(feed.stdout.readline())["cursor"], self.merged)
        for name in ("Eve", "Fay"):
            self.put("x", node(name))
            commit = self.put("main", node(name))
            self.assertEqual(json.loads(feed.stdout.readline())["cursor"], commit)
        self.assertEqual(feed.wait(), 0)

    def test_cleanup_leaves_a_gap_that_a_new_baseline_closes(self):
        self.commit_and_expire()
        self.refused("feed_gap", f"feed --cursor {self.merged}")
        self.refused("feed_gap", "feed")
        cursor = lines_of(self.output("feed --baseline"))[-1]["cursor"]
        commit = self.put("main", node("Eve"))
        self.assertEqual(self.cursors(f"--cursor {cursor}"), [commit])


if __name__ == "__main__":
    unittest.main()
