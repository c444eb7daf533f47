# SPDX-License-Identifier: Apache-2.0
"""Stored graphs of format 1 accept schema changes, merges and tags, and one that has them is still
read."""

import json
import re
import unittest

from kv_test import FORMAT, FORMAT_1, HERE, StoredGraph
from v2.merge import make


def canonical(row):
    return json.dumps(row, sort_keys=True)


class Revisions(StoredGraph):
    def rows(self, *options):
        return [json.loads(line) for line in self.braid("export", "g", *options).splitlines()]

    def schema(self, *options):
        return json.loads(self.braid("schema", "show", "g", "--json", *options))["schema"].encode()


class Format1(Revisions):
    def check_revisions(self, packed):
        self.unpack(packed)
        rows, schema = self.rows(), self.schema()
        # One more property in every node type, and one more type.
        changed = re.sub(rb"(?m)^(node .*\{\n)", rb"\1  added_later: I32?\n", schema)
        changed += b"\nnode Added {\n  slug: String @key\n}\n"
        self.write("branch", "create", "g", "fresh")
        self.write("schema", "apply", "g", "--branch", "fresh", "--schema", "-", data=changed)
        self.write("mutate", "g", "--branch", "fresh", "-e", 'insert Added { slug: "new" }')
        # Into a branch of its own, because main may have a fence.
        self.write("branch", "create", "g", "target")
        self.write("branch", "merge", "g", "fresh", "--into", "target", "--delete-branch")
        self.write("tag", "create", "g", "merged", "--at", "target")
        for is_rebuilt in (False, True):
            if is_rebuilt:
                self.remove("state")
            self.assertEqual((self.rows(), self.schema()), (rows, schema))
            self.assertEqual(self.schema("--at", "merged"), changed)
            expected = [*rows, {"type": "Added", "data": {"slug": "new"}}]
            self.assertEqual(sorted(self.rows("--at", "merged"), key=canonical),
                             sorted(expected, key=canonical))
            self.assert_verifies()

    def test_a_schema_change_a_merge_and_a_tag_keep_the_rows(self):
        for packed in FORMAT_1:
            with self.subTest(packed.parent.name):
                self.check_revisions(packed)

    def test_a_tag_alone_raises_the_format(self):
        self.unpack(HERE / "v1/branches/graph.tar.gz")
        self.write("tag", "create", "g", "v1")
        self.assert_format()


class Format2(Revisions):
    REMOVED = ()

    def setUp(self):
        self.unpack(HERE / "v2/merge/graph.tar.gz")
        for name in self.REMOVED:
            self.remove(name)

    def assert_rows(self, items, target, *options):
        self.assertEqual(self.rows(*options), [
            *({"type": "Item", "data": item} for item in items),
            {"edge": "Link", "from": "a", "to": target, "data": {"id": make.LINK}}])

    def history(self):
        return json.loads(self.braid("log", "g", "--all-parents", "--json"))["rows"]

    def conflicts(self):
        pending = json.loads(self.braid("branch", "conflicts", "g", "--json"))
        self.assertEqual(pending["merging"], "rival")
        return {one["property"]: one for one in pending["conflicts"]}

    def assert_as_made(self, disk_format=2):
        self.assert_format(disk_format)
        self.assertCountEqual(self.column("branch", "branch", "list", "g"), make.ITEMS)
        for branch, items in make.ITEMS.items():
            self.assert_rows(items, "d", "--branch", branch)
            self.assertEqual(self.schema("--branch", branch), make.SCHEMA)
        self.assertEqual(self.column("tag", "tag", "list", "g"), ["v1"])
        self.assert_rows(make.AT_TAG, "b", "--at", "v1")
        self.assertEqual(self.schema("--at", "v1"), make.FIRST_SCHEMA)
        self.assertEqual({name: (one["base"], one["ours"], one["theirs"], one["resolution"])
                          for name, one in self.conflicts().items()}, make.CONFLICTS)
        self.assert_verifies()

    def test_rows_schemas_the_tag_and_the_pending_merge_are_read(self):
        self.assert_as_made()

    def test_the_merged_branch_is_in_the_history(self):
        history = self.history()
        keys = {row["commit"]: row["key"] for row in history}
        self.assertEqual({row["key"]: [keys[parent] for parent in row["parents"]]
                          for row in history}, make.PARENTS)
        (merged,) = (commit for commit, key in keys.items() if key == "relink")
        self.assert_rows(make.MERGED[:4], "d", "--at", merged)

    def test_the_moved_edge_has_left_its_earlier_target(self):
        for slug in ("b", "d"):
            receipt = self.write("mutate", "g", "-e", f'delete Item where slug = "{slug}"')
            self.assertEqual(receipt["edges_deleted"], int(slug == "d"))

    def test_retries_get_their_receipts_and_change_nothing(self):
        commits = {row["key"]: row["commit"] for row in self.history()}
        commits["tag"] = commits["c"]
        for key, command, data in make.STEPS:
            if key in ("tag", "schema", "merge"):
                receipt = self.write(*make.arguments(key, command), data=data)
                self.assertEqual((receipt["replayed"], receipt["commit"]), (True, commits[key]))
        self.assert_as_made()

    def test_the_pending_merge_is_finished(self):
        self.write("branch", "resolve", "g", self.conflicts()["title"]["conflict"], "--theirs")
        self.assertEqual(self.write("branch", "merge", "g", "rival")["outcome"], "merged")
        self.assert_rows(make.with_b("Theirs", make.RESOLVED_COUNT), "d")
        self.braid("branch", "conflicts", "g", status=3)
        self.assert_verifies()

    def test_maintenance_keeps_everything(self):
        self.write("optimize", "g", "--all")
        self.write("cleanup", "g", "--keep", "1", "--yes")
        self.assert_as_made(disk_format=FORMAT)


class Format2FromCheckpoint(Format2):
    REMOVED = ("state",)


class Format2FromLog(Format2):
    REMOVED = ("state", "checkpoints")


if __name__ == "__main__":
    unittest.main()
