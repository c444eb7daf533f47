# SPDX-License-Identifier: Apache-2.0
"""Tags, forks, merges and jobs keep only the versions that they need, and cleanup names them."""

import base64
import random
import unittest

from graph_case import SCHEMA, edge, node
from tiers import extended
from truncation_case import TruncationCase, secret

OLD, GONE, NEW, OTHER = map(secret, range(4))
BULK_ROWS = 4200  # more than a log record takes


class RetentionCase(TruncationCase):
    def churn(self, branch="main", text=GONE):
        """Adds and removes a text. Returns the commit that has it."""
        commit = self.put(branch, node("passing", city=text, email=text))
        self.delete(branch, "passing")
        self.put(branch, node("last", age=len(self.commits(f"--branch {branch}"))))
        return commit

    def assert_expired(self, commit):
        self.refused("history_reclaimed", f"export --at {commit}")

    def held_by(self, options="--keep 1 --dry-run"):
        return [(one["kind"], one["name"], one.get("from_version"), one.get("to_version"))
                for one in self.json(f"cleanup {options}").get("held_by", [])]

    def tagged(self):
        first = self.create(rows=[node("a", email=OLD), node("b"), edge("a", "b", id="ab")])
        self.braid("tag create v1")
        self.delete("main", "a")
        return first


class Tags(RetentionCase):
    def test_versions_after_a_tag_expire_and_the_tag_stays_usable(self):
        self.tagged()
        between = self.churn()
        self.clean()
        self.assertEqual(set(self.holders(OLD, GONE)), {OLD})
        for _ in range(2):
            self.verify()
            self.assert_expired(between)
            self.refused("history_reclaimed", f"branch create late --from {between}")
            self.refused("history_reclaimed", f"show {between}")
            self.assertEqual(self.people("--at v1"), {"a": {"email": OLD}, "b": {}})
            self.assertEqual(self.edges("--at v1"), [("a", "b")])
            self.assertEqual(self.people(), {"b": {}, "last": {"age": 4}})
            self.assertEqual(self.edges(), [])
            self.drop_state()
        changes = [(row["id"], row["change"]) for row in self.json("diff v1 main")["rows"]]
        self.assertEqual(sorted(changes),
                         [("a", "deleted"), ("ab", "deleted"), ("last", "inserted")])
        self.assertEqual(len(self.json("show v1")["rows"]), 3)
        self.braid("branch create fix --from v1")
        self.refused("constraint_violation", "mutate --branch fix -e",
                     f'insert Person {{ name: "x", email: "{OLD}" }}')
        self.put("main", node("x", email=OLD))
        self.put("fix", node("b", age=7))
        self.merge("fix")
        self.assertEqual(self.values("age"), {"b": 7, "last": 4})
        self.verify()

    @extended
    def test_deleting_a_tag_frees_its_version_between_others(self):
        self.create(rows=[node("a")])
        for name, text in (("v1", OLD), ("v2", OTHER), ("v3", NEW)):
            self.put("main", node("a", email=text))
            self.braid(f"tag create {name}")
            self.churn()
        self.clean()
        middle = self.commits("--at v2")[0]
        self.braid("tag delete v2")
        self.clean()
        self.assertEqual(set(self.holders(OLD, OTHER, NEW, GONE)), {OLD, NEW})
        self.assert_expired(middle)
        self.assertEqual(self.values("email", "--at v1"), {"a": OLD})
        self.assertEqual(self.values("email", "--at v3"), {"a": NEW})
        self.verify()

    @extended
    def test_a_gap_opens_in_the_middle_of_a_large_archive_file(self):
        self.tagged()
        for number in range(4):
            self.churn(text=GONE if number == 2 else OTHER)
        self.clean("--keep 100")
        self.clean()
        self.assertEqual(set(self.holders(OLD, GONE, OTHER)), {OLD})

    @extended
    def test_data_files_and_blob_chunks_between_are_deleted(self):
        self.create(SCHEMA.replace("city: String?", "city: String? photo: Blob?"), [node("a")])
        self.braid("tag create v1")
        photo = "base64:" + base64.b64encode(random.Random(1).randbytes(600_000)).decode()
        self.load([node(f"n{i}", city=secret(i + 1)) for i in range(BULK_ROWS)])
        self.put("main", node("n0", photo=photo))
        self.braid("optimize")
        self.mutate("main", 'delete Person where name != "a"')
        self.put("main", node("z"))
        self.clean()
        files = [path for path in (self.graph / "objects").rglob("*") if path.is_file()]
        self.assertLess(sum(path.stat().st_size for path in files), 20_000)
        self.assertEqual(self.holders(GONE), {})
        self.assertEqual(self.people("--at v1"), {"a": {}})
        self.verify()

    @extended
    def test_tags_share_a_file_that_is_rewritten(self):
        self.create(rows=[node(f"n{i}", city=secret(i)) for i in range(BULK_ROWS)])
        for number in range(4):
            self.delete("main", f"n{number}")
            self.braid("optimize")
            self.braid(f"tag create v{number}")
            self.churn(text="plain")
        for oldest in range(2):
            self.clean()
            sizes = [path.stat().st_size for path in (self.graph / "objects/fragments").glob("*/*")]
            self.assertEqual(sum(size > 100_000 for size in sizes), 1)
            self.assertEqual(self.holders(secret(oldest)), {})
            for number in range(oldest, 4):
                self.assertEqual(self.values("city", f"--at v{number}"),
                                 {f"n{i}": secret(i) for i in range(number + 1, BULK_ROWS)})
            self.braid(f"tag delete v{oldest}")
        self.verify()

    def test_a_property_that_only_expired_versions_had_is_removed(self):
        self.tagged()
        self.apply(SCHEMA.replace("city: String?", "city: String? extra: String?"))
        self.put("main", node("b", extra=GONE))
        self.braid("optimize")
        self.apply(SCHEMA, "--yes")
        self.clean()
        self.assertEqual(set(self.holders(OLD, GONE)), {OLD})
        self.verify()

    @extended
    def test_copies_and_erasure_keep_the_gap(self):
        self.tagged()
        between = self.churn()
        self.clean()
        self.braid("erase --node Person b --yes")
        self.braid("backup saved")
        self.braid("copy copied")
        done = self.run_program([self.command_line("log")[0], "restore", "saved", "restored"])
        self.assertEqual(done.returncode, 0, done.stderr)
        for graph in (self.graph, self.folder / "copied", self.folder / "restored"):
            self.graph = graph
            self.drop_state()
            self.assertEqual(self.people("--at v1"), {"a": {"email": OLD}})
            self.assert_expired(between)
            self.verify()


class Branches(RetentionCase):
    def test_an_idle_branch_keeps_its_fork_point_and_can_be_merged(self):
        self.create(rows=[node("a", email=OLD)], branches=["idle"])
        self.put("idle", node("own"))
        self.put("main", node("a", email=NEW))
        between = self.churn()
        self.clean()
        self.assertEqual(set(self.holders(OLD, GONE)), {OLD})
        self.assert_expired(between)
        self.merge("idle")
        self.assertEqual(self.people(), {"a": {"email": NEW}, "own": {}, "last": {"age": 4}})
        self.verify()

    @extended
    def test_a_base_on_main_stays_after_main_was_merged_into_a_branch(self):
        self.create(rows=[node("a", age=1)], branches=["side"])
        self.put("side", node("own"))
        self.churn()
        base = self.put("main", node("a", age=2))
        self.merge("main --into side")
        self.put("side", node("a", age=3))
        self.churn()
        self.assertIn(("merge_base", base, 6, 6), self.held_by("--keep 1 --yes"))
        self.assertEqual(self.holders(GONE), {})
        self.merge("side")
        self.assertEqual(self.values("age")["a"], 3)

    @extended
    def test_a_deleted_branch_keeps_only_the_tagged_commit(self):
        self.create(rows=[node("a")], branches=["side"])
        between = self.churn("side")
        self.put("side", node("a", email=OLD))
        self.braid("tag create v1 --at side")
        self.braid("branch delete side --yes")
        self.clean()
        self.assertEqual(set(self.holders(OLD, GONE)), {OLD})
        self.drop_state()
        self.assert_expired(between)
        self.assertEqual(self.values("email", "--at v1"), {"a": OLD})
        self.verify()

    def merged_and_deleted(self):
        self.create(rows=[node("a")], branches=["side"])
        between = self.churn("side")
        self.put("main", node("b"))
        self.merge("side --delete-branch")
        return between

    @extended
    def test_a_cleanup_that_keeps_the_merge_keeps_its_second_parent(self):
        between = self.merged_and_deleted()
        for options in ("", "--older-than 1d", "--keep 3"):
            self.clean(options)
            self.assertEqual(set(self.people("--at main^2")), {"a", "last"})
            self.assertEqual(self.values("email", f"--at {between}"), {"passing": GONE})
        self.clean("--keep 2")
        self.assertEqual(set(self.people("--at main^2")), {"a", "last"})
        self.assertEqual(self.holders(GONE), {})
        self.verify()
        self.clean()
        self.assert_expired("main^2")

    @extended
    def test_a_branch_from_any_kept_commit_can_be_merged(self):
        self.create(rows=[node("a", age=0)], branches=["side"])
        self.put("side", node("own"))
        for age in (1, 2):
            self.put("main", node("a", age=age))
            self.merge("main --into side")
            self.churn()
        self.clean("--keep 2")
        self.braid("branch create earlier --from side~1")
        self.merge("earlier")
        self.assertEqual(set(self.people()), {"a", "own", "last"})


class Holders(RetentionCase):
    @extended
    def test_the_preview_changes_nothing_and_names_what_the_cleanup_names(self):
        first = self.tagged()
        self.braid("branch create idle")
        between = self.churn()
        self.braid("tag create recent")
        expected = [("tag", "v1", 1, 1), ("branch", "idle", 2, 2)]
        records = self.json("verify")["records"]
        self.assertEqual(self.held_by(), expected)
        self.assertEqual(self.json("verify")["records"], records)
        self.assertEqual(self.values("email", f"--at {between}"), {"passing": GONE})
        self.assertEqual(self.held_by("--dry-run"), [])
        self.assertEqual(self.held_by("--keep 9 --dry-run"), [])
        self.assertEqual(self.held_by("--keep 2 --dry-run"),
                         [expected[0], ("branch", "idle", 1, 2)])
        self.assertEqual(self.held_by("--keep 1 --yes"), expected)
        self.assertEqual(self.clean()["held_by"][0],
                         {"kind": "tag", "name": "v1", "branch": "main", "commit": first,
                          "from_version": 1, "to_version": 1})
        self.assertIn("held_by: tag v1 keeps version 1 of main\n"
                      "held_by: branch idle keeps version 2 of main\n",
                      self.braid("cleanup --keep 1 --yes"))

    def test_a_merged_commit_is_named(self):
        self.create(branches=["side"])
        merged = self.put("side", node("own"))
        self.merge("side")
        self.put("side", node("own", age=1))
        self.assertIn(("merged_commit", merged, 2, 2), self.held_by())

    def test_a_job_keeps_its_commit_until_it_ends(self):
        pinned = self.create(rows=[node("a", email=OLD)])
        self.json("job submit --external own --type Person --write age")
        self.delete("main", "a")
        self.churn()
        self.assertEqual(self.held_by("--keep 1 --yes"), [("job", "1", 1, 1)])
        self.assertEqual(self.values("email", f"--at {pinned}"), {"a": OLD})
        self.assertEqual(self.holders(GONE), {})
        self.json("job cancel 1")
        self.assertEqual(self.held_by("--keep 1 --yes"), [])
        self.assertEqual(self.holders(OLD), {})

    @extended
    def test_a_consumer_is_named_until_it_has_acknowledged(self):
        self.create()
        for value in (OLD, GONE, NEW):
            self.kv("put", "k", value)
        claim = self.json("outbox claim --consumer slow --domain kv --limit 1 --lease 1h")
        self.json(f"outbox ack --consumer slow --epoch {claim['epoch']}")
        self.assertEqual(self.clean()["held_by"], [
            {"kind": "consumer", "name": "slow", "domain": "kv", "from_sequence": 2}])
        self.assertEqual(set(self.holders(OLD, GONE)), {GONE})
        self.assertEqual(self.held_by("--older-than 1d --dry-run"), [])
        claim = self.json("outbox claim --consumer slow --domain kv --lease 1h")
        self.json(f"outbox ack --consumer slow --epoch {claim['epoch']}")
        self.assertNotIn("held_by", self.clean())

    def test_a_reader_is_named(self):
        self.create(rows=[node(f"n{i}", city=secret(i)) for i in range(BULK_ROWS)])
        self.clean()
        reader = self.spawn("export")
        reader.stdout.readline()  # it now waits for the pipe
        self.mutate("main", 'delete Person where name != "n0"')
        for options in ("--keep 1 --dry-run", "--keep 1 --yes"):
            ((kind, _, oldest, newest),) = self.held_by(options)
            self.assertEqual((kind, oldest, newest), ("reader", 1, None))
        self.assertEqual(len(reader.stdout.readlines()), BULK_ROWS - 1)
        reader.wait()
        self.assertEqual(self.held_by("--keep 1 --yes"), [])


if __name__ == "__main__":
    unittest.main()
