# SPDX-License-Identifier: Apache-2.0
"""Replicas and clones of a graph that this process holds (docs/user/versions/clones.md)."""

import datetime as dt
import shutil
import threading
import time
import unittest

import braid
from clone_case import SCHEMA, CloneCase, content, head, move, sell, value
from python_case import wait_until


class StoredOptions(CloneCase):
    def test_a_load_in_a_clone_applies_the_options_of_the_origins_source(self):
        def staff(name, row):
            (self.folder / name).write_text("id;name;bonus;salary\n" + row)
            return self.folder / name

        self.origin.load(staff("staff.csv", "1;Ann;9,5;900\n"), "Worker", infer=True,
                         skip_column="salary")
        clone = self.clone()
        clone.load(staff("more.csv", "2;Bob;1.500;800\n"), "Worker")
        clone.push()
        clone.load(staff("last.csv", "3;Cat;2.500;700\n"), "Worker")
        rows = clone.query("MATCH (w:Worker) RETURN w.bonus, size(keys(w)) ORDER BY w.id")
        self.assertEqual([tuple(row) for row in rows.fetchall()], [(9.5, 3), (1500, 3), (2500, 3)])


class Replicas(CloneCase):
    def test_a_replica_refuses_writes_and_leaves_the_origin_as_it_was(self):
        position = self.origin.command("audit")["position"]
        replica = self.clone(read_only=True)
        self.assert_equal_graphs(replica, self.origin)
        for write in (lambda: replica.execute(sell(1)), replica.push,
                      lambda: replica.load([{"name": "Cedar"}], "Shop"),
                      lambda: replica.create_branch("draft")):
            self.assertEqual(self.fails(braid.ReadOnlyError, write).details["origin"],
                             str(self.path))
        self.assertEqual(replica.pull().outcome, "already_up_to_date")
        self.assertEqual(self.origin.command("audit")["position"], position)

    def test_a_pull_brings_the_difference_or_everything_after_a_cleanup(self):
        replica = self.clone(read_only=True)
        self.origin.execute(sell(1))
        self.assertEqual(replica.pull().changes,
                         [{"type": "Shop", "inserted": 0, "updated": 1, "deleted": 0}])
        self.origin.execute("MATCH (s:Shop {name: 'Birch'}) DETACH DELETE s")
        self.origin.execute(sell(1))
        self.origin.command("cleanup", keep=1, yes=True)
        replica.pull()
        self.assert_equal_graphs(replica, self.origin)
        self.assertEqual(value(replica.at("HEAD~1")), 1)

    def test_a_pinned_replica_moves_only_when_it_is_told_to(self):
        first = head(self.origin)
        second = self.origin.execute(sell(1)).receipt.commit
        self.origin.execute(sell(20))
        replica = self.clone(at=first)
        for at, sales in (None, 0), (second, 1), (None, 1), (first, 0), ("main", 21):
            replica.pull(at=at)
            self.assertEqual(value(replica), sales)
        self.origin.execute(sell(300))
        replica.pull()
        self.assertEqual(value(replica), 321)

    def test_a_following_replica_sees_each_commit_and_stops_when_it_is_closed(self):
        replica = braid.clone(self.path, self.folder / "mirror", read_only=True)
        follower = threading.Thread(target=replica.follow)
        follower.start()
        self.addCleanup(follower.join)
        self.addCleanup(replica.close)
        for sales in (1, 2, 3):
            self.origin.execute(sell(1))
            wait_until(lambda sales=sales: value(replica) == sales)
        self.fails(braid.InvalidError, self.clone().follow)

    def test_a_replica_of_a_replica_follows_its_own_origin(self):
        near = self.clone(read_only=True)
        far = self.verified(braid.clone(self.clone_path, self.folder / "far", read_only=True))
        self.origin.execute(sell(1))
        near.pull(), far.pull()
        self.assert_equal_graphs(far, self.origin)
        self.fails(braid.UnsupportedError, braid.clone, self.clone_path, self.folder / "writer")


class Clones(CloneCase):
    def test_a_push_keeps_the_id_the_author_and_the_purpose_of_each_commit(self):
        ann, began = self.clone(), head(self.origin)
        first = ann.execute(move("Porto"), purpose="a letter").receipt.commit
        self.cli("mutate", self.clone_path, "-e", sell(5), "--as", "ann's agent")
        second = head(ann)
        self.origin.execute(sell(100))
        self.assertEqual(ann.command("doctor")["clone"]["unmerged"], 2)
        self.assertEqual(ann.push().outcome, "merged")
        self.assertEqual(ann.command("doctor")["clone"]["unmerged"], 0)
        shown = [self.origin.command("show", commit=each) for each in (first, second)]
        self.assertEqual([each["actor"] for each in shown], ["ann", "ann's agent"])
        self.assertEqual(self.last_writer("city"), ("ann", "a letter"))
        self.origin.revert(actor="ann", since=began)
        ann.pull()
        self.assertEqual((value(ann, "city"), value(ann)), ("Faro", 105))

    def test_two_clones_that_merge_one_entity_make_one_node(self):
        clones = self.clone(), self.clone("bob")
        for each in clones:
            each.execute("MERGE (p:Part {code: 'nut'}) SET p.sales = coalesce(p.sales, 0) + 1")
            each.push()
        self.assertEqual(self.origin.query("MATCH (p:Part {code: 'nut'}) RETURN p.sales").column(),
                         [2])

    def test_a_conflict_changes_nothing_and_the_clone_is_ours_in_a_pull(self):
        ann = self.clone()
        ann.execute(move("Porto")), ann.execute(move("Braga", "Birch"))
        self.origin.execute("MATCH (s:Shop) SET s.city = 'Lagos'")
        heads = head(ann), head(self.origin)
        sides = [sorted((each.ours, each.theirs)
                        for each in self.fails(braid.MergeConflictsError, transfer).conflicts)
                 for transfer in (ann.pull, ann.push)]
        self.assertEqual(sides, [[("Braga", "Lagos"), ("Porto", "Lagos")],
                                 [("Lagos", "Braga"), ("Lagos", "Porto")]])
        self.assertEqual((head(ann), head(self.origin)), heads)
        ann.pull(resolve=lambda each: braid.OURS if each.ours == "Porto" else "Evora")
        ann.push()
        self.assertEqual([value(self.origin, "city", name) for name in ("Alder", "Birch")],
                         ["Porto", "Evora"])
        self.assertEqual(len(self.branch_names()), 2)

    def test_a_confirmed_value_conflicts_with_a_change(self):
        ann = self.clone()
        ann.execute("MATCH (s:Shop {name: 'Alder'}) SET s.city = 'Faro', s.seen = 2")
        self.origin.execute(move("Lagos") + ", s.seen = 1")
        self.fails(braid.MergeConflictsError, ann.push)

    def test_a_write_that_only_found_a_row_conflicts_with_its_deletion(self):
        ann = self.clone()
        ann.execute("MERGE (:Part {code: 'bolt'})")
        self.origin.execute("MATCH (p:Part) DETACH DELETE p")
        self.fails(braid.MergeConflictsError, ann.pull)
        ann.pull(strategy="ours"), ann.push()
        self.assertEqual(self.origin.query("MATCH (p:Part) RETURN p.code").column(), ["bolt"])

    def test_a_pull_sees_the_writes_of_the_origin_that_only_found_a_row(self):
        ann = self.clone()
        self.origin.execute("MERGE (:Part {code: 'bolt'})")
        self.assertEqual(ann.pull().outcome, "already_up_to_date")
        ann.execute("MATCH (p:Part) DETACH DELETE p"), ann.push()
        self.assertEqual(self.origin.query("MATCH (p:Part) RETURN p.code").column(), [])

    def test_no_strategy_decides_stale_work_but_both_sides_can_be_kept(self):
        first = ("MATCH (s:Shop {name: 'Alder'}) WHERE NOT EXISTS { (s)-->(:Part {city: 'new'}) } "
                 "CREATE (s)-[:STOCKS]->(:Part {code: $code, city: 'new'})")
        ann, bob = self.clone(), self.clone("bob")
        for graph, code in (ann, "a"), (bob, "b"), (self.origin, "o"):
            graph.execute(first, {"code": code})
        for transfer in ann.pull, ann.push:
            refusal = self.fails(braid.MergeConflictsError, transfer, strategy="ours")
            self.assertIn("keep_both", refusal.details["remedy"])
        ann.push(keep_both=True), bob.pull(keep_both=True)
        self.assertEqual(bob.query("MATCH (p:Part {city: 'new'}) RETURN count(*)").scalar(), 3)

    def test_a_fenced_target_takes_only_a_push_with_its_fence(self):
        self.origin.execute(sell(1), fence="1:5")
        ann = self.clone()
        ann.execute(sell(20))
        for fence in None, "1:4":
            self.fails(braid.FencedError, ann.push, fence=fence)
        ann.push(fence="1:5")
        self.assertEqual(value(self.origin), 21)

    def test_a_protected_target_takes_only_a_request(self):
        self.origin.protect()
        ann = self.clone()
        ann.execute(sell(1))
        self.assertIn("request", self.fails(braid.Error, ann.push).details["remedy"])
        proposed = ann.push(request="Sales")
        self.assertEqual(proposed.outcome, "proposed")
        request = self.origin.request(proposed.request)
        self.origin.on(request.source).execute(move("Checked"))
        ann.execute(sell(20))
        self.assertEqual(ann.push(request="Sales").request, proposed.request)
        self.assertEqual(value(self.origin), 0)
        request = self.origin.request(proposed.request)
        self.cli("request", "approve", self.path, str(proposed.request), "--as", "lead",
                 "--commit", head(self.origin.on(request.source)))
        request.merge()
        ann.pull()
        self.assertEqual((value(ann), value(ann, "city")), (21, "Checked"))
        self.assertEqual(ann.push(request="Nothing").outcome, "already_up_to_date")

    def test_a_request_that_the_queue_merges_at_once_leaves_nothing_unmerged(self):
        self.cli("branch", "protect", self.path, "main", "--merge-if", "additions")
        self.cli("clone", self.path, "bob")
        self.cli("mutate", "bob", "-e", "CREATE (:Shop {name: 'Cedar'})")
        lines = self.cli("push", "bob", "--request", "Cedar").splitlines()
        self.assertLessEqual({"outcome: proposed", "unmerged: 0"}, set(lines))

    def test_a_clone_of_another_branch_pushes_to_that_branch(self):
        draft = self.origin.create_branch("draft")
        draft.execute(sell(1))
        ann = self.clone(branch="draft")
        ann.execute(sell(20)), ann.push()
        self.assertEqual((value(self.origin), value(draft)), (0, 21))
        self.origin.delete_branch("draft")
        self.fails(braid.NotFoundError, ann.pull)

    def test_a_clone_refuses_what_could_not_travel(self):
        ann = self.clone()
        commit = ann.execute(sell(1)).receipt.commit
        row = ann.query("MATCH (s:Shop {name: 'Alder'}) RETURN id(s)").scalar()
        for step in (lambda: ann.create_branch("draft"), lambda: ann.revert(commit), ann.protect,
                     lambda: ann.submit("queue", "task"),
                     lambda: ann.command("kv put", key="a", value="b"),
                     lambda: ann.command("erase", node=["Shop", row], yes=True),
                     lambda: ann.load([{"name": "Cedar"}], "Shop", mode="refresh", source="s")):
            self.assertEqual(self.fails(braid.UnsupportedError, step).details["origin"],
                             str(self.path))
        self.assertEqual(head(ann), commit)

    def test_a_moved_origin_is_remembered_and_another_graph_is_refused(self):
        ann = self.clone()
        ann.execute(sell(1))
        self.origin.command("copy", destination=str(self.folder / "moved"))
        braid.connect(self.folder / "other").close()
        self.fails(braid.PreconditionFailedError, ann.push, origin=self.folder / "other")
        self.fails(braid.NotFoundError, ann.push, origin=self.folder / "absent")
        ann.push(origin=self.folder / "moved")
        ann.execute(sell(20)), ann.push()
        self.assertEqual(value(self.verified(braid.open(self.folder / "moved"))), 21)
        self.assertEqual(value(self.origin), 0)

    def test_writes_of_other_threads_during_transfers_count_once(self):
        ann = self.clone()
        writer = threading.Thread(target=lambda: [ann.execute(sell(1)) for _ in range(60)])
        writer.start()
        rounds = 0
        while writer.is_alive() or rounds < 2:
            self.origin.execute(sell(1000))
            ann.pull(), ann.push()
            rounds += 1
        ann.push(), ann.pull()
        self.assertEqual([value(ann), value(self.origin)], [1000 * rounds + 60] * 2)

    def test_more_commits_than_one_request_holds_all_arrive(self):
        ann = self.clone()
        for _ in range(1_010):
            ann.execute(sell(1))
        self.origin.execute(sell(10_000))
        ann.push()
        self.assertEqual(value(self.origin), 11_010)

    def test_schema_changes_of_both_sides_meet(self):
        ann = self.clone()
        ann.execute("CREATE CONSTRAINT codes FOR (p:Part) REQUIRE p.code IS UNIQUE")
        self.origin.execute("CREATE INDEX cities FOR (s:Shop) ON s.city")
        ann.pull(), ann.push()
        self.assert_equal_graphs(ann, self.origin)
        for graph in ann, self.origin:
            self.assertLessEqual({"codes", "cities"},
                                 set(graph.query("SHOW INDEXES YIELD name").column()))
            self.fails(braid.Error, graph.execute, "CREATE (:Part {code: 'bolt'})")


class TimePasses(CloneCase):
    def expire_idle(self):
        time.sleep(1.1)
        self.origin.command("cleanup", keep=1, idle_clones="1s", yes=True)

    def test_a_cleanup_on_either_side_keeps_unmerged_work(self):
        ann = self.clone()
        for _ in range(3):
            ann.execute(sell(1)), self.origin.execute(sell(100))
        for graph in ann, self.origin:
            graph.command("optimize")
            graph.command("cleanup", keep=1, yes=True)
        ann.push(), ann.pull()
        self.assertEqual([value(ann), value(self.origin)], [303, 303])
        ann.command("cleanup", keep=1, yes=True)
        self.fails(braid.GoneError, lambda: value(ann.at("HEAD~1")))

    def test_a_late_clone_rebases_only_what_the_target_lacks(self):
        ann, bob = self.clone(), self.clone("bob")
        bob.execute(move("Braga", "Birch")), bob.push()
        ann.execute(sell(1)), ann.push(), bob.pull()
        ann.execute(sell(20), purpose="late"), ann.execute(move("Porto"))
        self.origin.execute(sell(300)), self.origin.execute(move("Lagos"))
        self.expire_idle()
        self.assertEqual(self.branch_names(), ["main"])
        bob.pull()
        self.assert_equal_graphs(bob, self.origin)
        before = content(ann)
        self.fails(braid.GoneError, ann.push)
        self.fails(braid.GoneError, ann.pull)
        [conflict] = self.fails(braid.MergeConflictsError, ann.pull, rebase=True).conflicts
        self.assertEqual((conflict.ours, conflict.theirs, content(ann)), ("Porto", "Lagos", before))
        ann.pull(rebase=True, strategy="ours")
        self.assertEqual(ann.command("doctor")["clone"]["unmerged"], 2)
        ann.push()
        self.assertEqual((value(self.origin), value(self.origin, "city")), (321, "Porto"))
        self.assertEqual(self.last_writer("sales"), ("ann", "late"))
        self.assertEqual(ann.command("doctor")["clone"]["unmerged"], 0)

    def test_a_restored_clone_does_not_repeat_what_a_rebase_has_delivered(self):
        ann = self.clone()
        self.origin.execute(sell(300)), ann.pull(), ann.execute(sell(1))
        self.cli("backup", self.clone_path, "backups")
        for _ in range(2):
            self.origin.execute(sell(4_000)), self.expire_idle(), ann.pull(rebase=True)
        ann.push()
        self.cli("restore", "backups", "restored")
        old = self.verified(braid.open(self.folder / "restored"))
        old.execute(sell(20)), old.pull(rebase=True), old.push()
        self.assertEqual([value(old), value(self.origin)], [8_321, 8_321])

    def rebased_copies(self):
        with braid.clone(self.path, self.folder / "one", actor="ann") as one:
            one.execute(sell(1))
        shutil.copytree(self.folder / "one", self.folder / "two")
        copies = [self.verified(braid.open(self.folder / name)) for name in ("one", "two")]
        self.origin.execute(sell(4_000)), self.expire_idle()
        for amount, copy in zip((20, 300), copies, strict=True):
            copy.execute(sell(amount)), copy.pull(rebase=True)
        return copies

    def test_two_copies_of_a_clone_that_both_rebase_deliver_their_common_work_once(self):
        one, two = self.rebased_copies()
        one.push()
        for transfer in two.push, two.pull:
            self.assertIn("another copy", str(self.fails(braid.Error, transfer)))
        two.pull(rebase=True), two.push(), one.pull()
        self.assertEqual([value(each) for each in (one, two, self.origin)], [4_321] * 3)

    def test_a_copy_of_a_clone_does_not_push_what_the_other_has_proposed(self):
        one, two = self.rebased_copies()
        number = two.push(request="Sales").request
        self.assertIn("another copy", str(self.fails(braid.Error, one.push)))
        self.assertIn("open merge request", str(self.fails(braid.Error, one.pull, rebase=True)))
        self.origin.request(number).merge()
        one.pull(rebase=True), one.push()
        self.assertEqual(value(self.origin), 4_321)

    def test_a_rebase_does_not_bring_back_what_a_pull_has_given_up(self):
        ann, bob = self.clone(), self.clone("bob")
        ann.execute(move("Porto")), bob.execute(move("Braga")), self.origin.execute(move("Lagos"))
        ann.pull(strategy="theirs"), bob.pull(strategy="theirs"), bob.push()
        bob.execute(sell(1, "Birch"))
        self.origin.execute(move("Faro"))
        self.origin.execute("MATCH (s:Shop {name: 'Birch'}) DETACH DELETE s")
        self.expire_idle()
        self.assertIn("given up", str(self.fails(braid.GoneError, ann.pull, rebase=True)))
        [conflict] = self.fails(braid.MergeConflictsError, bob.pull, rebase=True).conflicts
        self.assertEqual((conflict.theirs, conflict.message),
                         (None, "theirs deleted the row, and ours updated it"))

    def test_an_open_request_keeps_the_branches_of_an_idle_clone(self):
        ann = self.clone()
        ann.execute(sell(1))
        number = ann.push(request="Sales").request
        self.origin.execute(sell(20))
        self.expire_idle()
        self.origin.request(number).merge()
        ann.pull()
        self.assertEqual(value(ann), 21)

    def test_an_erased_row_leaves_the_files_of_every_clone_and_does_not_return(self):
        self.origin.execute(move("Secretville", "Birch"))
        clones = {}
        for options in {}, {"read_only": True}, {"at": head(self.origin)}:
            graph = self.clone(**options)
            clones[self.clone_path] = graph
        clones[self.folder / "far"] = self.verified(
            braid.clone(self.clone_path, self.folder / "far", read_only=True))
        ann = next(iter(clones.values()))
        ann.execute(sell(1)), ann.execute(sell(1, "Birch"))
        row = self.origin.query("MATCH (s:Shop {name: 'Birch'}) RETURN id(s)").scalar()
        self.origin.command("erase", node=["Shop", row], yes=True)
        ann.push()
        self.assertEqual((value(self.origin), value(self.origin, name="Birch")), (1, None))
        for path, graph in clones.items():
            graph.pull()
            self.assertIsNone(value(graph, name="Birch"))
            self.assertEqual([file for file in path.rglob("*")
                              if file.is_file() and b"Secretville" in file.read_bytes()], [])

    def test_a_restored_clone_doubles_nothing_and_a_restored_origin_is_refused(self):
        ann = self.clone()
        ann.execute(sell(1)), ann.push(), ann.execute(sell(20))
        for name, graph in ("ann", ann), ("origin", self.origin):
            graph.command("backup", location=str(self.folder / f"{name}.backup"))
            self.cli("restore", f"{name}.backup", f"{name}.restored")
        ann.execute(sell(300)), ann.push()
        old = self.verified(braid.open(self.folder / "ann.restored", actor="ann"))
        old.push(), old.pull()
        self.assertEqual([value(old), value(self.origin)], [321, 321])

        past = self.verified(braid.open(self.folder / "origin.restored"))
        ann.execute(sell(4_000))
        for transfer in ann.push, ann.pull:
            refusal = self.fails(braid.GoneError, transfer, origin=self.folder / "origin.restored")
            self.assertIn("restore", str(refusal))
        self.assertEqual(value(ann), 4_321)
        ann.pull(rebase=True), ann.push()
        self.assertEqual([value(ann), value(past)], [4_001, 4_001])

    def test_a_copied_clone_loses_no_work(self):
        braid.clone(self.path, self.folder / "one", actor="ann").close()
        shutil.copytree(self.folder / "one", self.folder / "two")
        copies = [self.verified(braid.open(self.folder / name)) for name in ("one", "two")]
        for _ in range(3):
            for amount, copy in zip((1, 100), copies, strict=True):
                copy.execute(sell(amount)), copy.pull()
            for copy in copies:
                copy.push()
        self.assertEqual(value(self.origin), 303)


class TypedReplicas(Replicas):
    is_typed = True


class TypedTimePasses(TimePasses):
    is_typed = True


class TypedClones(Clones):
    is_typed = True

    def test_renames_travel_in_both_directions_and_keep_the_rows_of_the_other_side(self):
        ann = self.clone()
        ann.apply_schema(ann.schema().replace("node Part {", 'node Item @rename_from("Part") {')
                         .replace("-> Part", "-> Item"))
        ann.execute("MERGE (:Item {code: 'nut'})"), ann.execute(move("Porto"))
        self.origin.apply_schema(self.origin.schema().replace(
            "code: String", 'label: String @rename_from("code")'))
        self.origin.execute("CREATE (:Part {label: 'gear'})")
        ann.pull(), ann.push()
        self.assert_equal_graphs(ann, self.origin)
        self.assertEqual(ann.query("MATCH (i:Item) RETURN i.label ORDER BY i.label").column(),
                         ["bolt", "gear", "nut"])
        for graph in ann, self.origin:
            graph.execute("MERGE (:Item {label: 'pin'})")
        ann.push()
        self.assertEqual(self.origin.query("MATCH (i:Item {label: 'pin'}) RETURN 1").column(), [1])

    def test_a_dropped_and_added_property_loses_its_values_on_the_other_side(self):
        ann, replica = self.clone(), self.clone(read_only=True)
        declared = ann.schema()
        ann.apply_schema(declared.replace("  city: String?\n", ""), allow_drop=True)
        ann.apply_schema(declared)
        ann.push(), replica.pull()
        self.assertEqual([value(graph, "city") for graph in (self.origin, replica)], [None, None])
        ann.apply_schema(declared.replace("  city: String?\n", "", 1), allow_drop=True)
        for report in ann.command("push"), replica.command("pull"):
            self.assertEqual([change["change"] for change in report["schema"]], ["drop"])

    def test_blobs_embeddings_and_all_types_of_values_travel_in_both_directions(self):
        self.origin.apply_schema(SCHEMA + """
            node File { name: String @key  data: Blob?  text: String?  day: Date?  real: F64?
                        doc: Json?  meaning: Vector(256)? @embed("text") }""", allow_drop=True)
        ann = self.clone()
        rows = [{"name": name, "data": bytes([n, 0, 255]) * 1_000_000, "text": name * 9_000,
                 "day": dt.date(2020, 1, n), "real": -0.5 * n, "doc": {"a": [n, None]},
                 "meaning": [float(n == i) for i in range(256)]}
                for n, name in enumerate("ab", 1)]
        for graph, row in zip((ann, self.origin), rows, strict=True):
            graph.load([row], "File", given_vectors=True)
        ann.push(), ann.pull()
        for graph in ann, self.origin, self.clone(read_only=True):
            self.assertEqual(
                graph.query("MATCH (f:File) RETURN properties(f) ORDER BY f.name").column(), rows)
            self.assertEqual(graph.search("File", vector=rows[1]["meaning"])[0].node["name"], "b")


if __name__ == "__main__":
    unittest.main()
