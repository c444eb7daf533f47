# SPDX-License-Identifier: Apache-2.0
"""The merge queue keeps to a person's decision, and one request's trouble stops no other."""

import concurrent.futures
import json
import shutil
import unittest

from server_case import ServerCase

START = ("CREATE (:Person {name: 'Ann', city: 'Porto'}), (:Firm {name: 'Alder'}), "
         "(:Firm {name: 'Birch'})")
WRONG = "MATCH (p:Person) SET p.city = 'Faro' CREATE (:Fact {text: 'wrong'})"
CITY_BACK = "MATCH (p:Person) SET p.city = 'Porto'"
MERGED = "merged", "additions", None


def employs(firm):
    return f"MATCH (p:Person), (f:Firm {{name: '{firm}'}}) MERGE (p)-[:WORKS_AT]->(f)"


def referred(reason):
    return "open", "referred", reason


class QueueCase(ServerCase):
    def setUp(self):
        super().setUp()
        self.graph = self.folder / "g"
        self.braid("init --schemaless")
        self.write("main", START)

    def protect(self, *options):
        self.braid("branch protect main", *(options or ("--merge-if", "additions")))

    def write(self, branch, statement, *more):
        return self.json(f"mutate --branch {branch} --as agent --lang cypher -e", statement,
                         *more)["commit"]

    def draft(self, branch, statement, *more):
        self.braid(f"branch create {branch}")
        return self.write(branch, statement, *more)

    def submit(self, branch):
        return self.json(f"request open {branch} --as agent --title t")["request"]

    def outcome(self, number):
        shown = self.json(f"request show {number}")
        return shown["state"], shown["allowed_by"] or shown["queue"], shown["queue_reason"]

    def task(self, branch, statement, *more):
        self.draft(branch, statement, *more)
        return self.outcome(self.submit(branch))

    def judge(self, verdict, number):
        commit = self.json(f"request show {number}")["commit"]
        self.braid(f"request {verdict} {number} --commit {commit} --as ada")

    def count(self, pattern):
        return self.query(f"MATCH {pattern} RETURN count(*)")[0][0]


class Rejections(QueueCase):
    def reject(self, *more):
        """Leaves request 1, from `draft`, rejected. Returns the commit of its wrong addition."""
        self.protect()
        commit = self.draft("draft", "CREATE (:Fact {text: 'wrong'})", *more)
        self.write("draft", "MATCH (p:Person) SET p.city = 'Faro'")
        self.judge("reject", self.submit("draft"))
        return commit

    def test_a_corrected_request_waits_for_an_approval(self):
        self.reject()
        self.write("draft", CITY_BACK)
        self.braid("request update 1 --as agent")
        self.assertEqual((self.outcome(1), self.count("(:Fact)")), (referred("rejected"), 0))
        self.judge("approve", 1)
        self.assertEqual(self.outcome(1), ("merged", "approvals", None))

    def test_a_withdrawn_rejection_stops_nothing(self):
        self.reject("--purpose", "a.pdf")
        self.write("draft", CITY_BACK)
        self.judge("withdraw", 1)
        self.assertEqual(self.outcome(1), MERGED)
        self.assertEqual(self.task("next", "CREATE (:Fact)", "--purpose", "a.pdf"), MERGED)

    def test_a_new_request_a_fork_and_picks_of_the_commit_wait(self):
        commit = self.reject()
        self.braid("request close 1 --as agent")
        self.write("draft", CITY_BACK)
        self.braid(f"branch create fork --from {commit}")
        for branch in "pick", "again":
            self.braid(f"branch create {branch}")
            commit = self.json(f"cherry-pick {commit} --branch {branch} --as agent")["commit"]
        self.expire()
        for branch in "draft", "fork", "pick", "again":
            self.assertEqual(self.outcome(self.submit(branch)), referred("rejected"), branch)
        self.assertEqual(self.task("other", "CREATE (:Town)"), MERGED)
        self.assertEqual(self.count("(:Fact)"), 0)
        self.verify()

    def test_a_purpose_waits_until_a_person_approves_it_once(self):
        self.reject("--purpose", "a.pdf")
        self.braid("branch delete draft --yes --as agent")
        self.expire()
        self.assertEqual(self.task("b", "CREATE (:Town)", "--purpose", "b.pdf"), MERGED)
        self.assertEqual(self.task("a", "CREATE (:Town)", "--purpose", "a.pdf"),
                         referred("rejected"))
        self.judge("approve", 3)
        self.assertEqual(self.task("later", "CREATE (:Town)", "--purpose", "a.pdf"), MERGED)

    def test_a_decision_on_a_retraction_is_none_on_its_purpose(self):
        for name in "ab":
            self.write("main", "CREATE (:Town)", "--purpose", f"{name}.pdf")
        self.reject("--purpose", "a.pdf")
        for name, verdict, wanted in (("a", "approve", referred("rejected")),
                                      ("b", "reject", MERGED)):
            retraction = self.json(f"revert --purpose {name}.pdf --request --as bea")
            self.judge(verdict, retraction["request"])
            self.assertEqual(self.task(name, "CREATE (:Fact)", "--purpose", f"{name}.pdf"), wanted)

    def test_a_merge_into_another_branch_lifts_no_purpose(self):
        self.reject("--purpose", "a.pdf")
        self.braid("branch create side")
        commit = self.draft("own", "CREATE (:Town)", "--purpose", "a.pdf")
        self.braid("request open own --into side --as agent --title t")
        self.braid(f"request merge 2 --commit {commit} --as agent")
        self.assertEqual(self.task("a", "CREATE (:Town)", "--purpose", "a.pdf"),
                         referred("rejected"))

    def test_only_another_actor_objects_by_closing_or_deleting(self):
        self.protect()
        for at, (ending, wanted) in enumerate((
                ("request close {number} --as agent", MERGED),
                ("request close {number} --as ada", referred("closed")),
                ("branch delete {branch} --yes --as agent", MERGED),
                ("branch delete {branch} --yes --as ada", referred("closed")))):
            with self.subTest(ending):
                self.draft(f"b{at}", WRONG, "--purpose", f"{at}.pdf")
                self.braid(ending.format(number=self.submit(f"b{at}"), branch=f"b{at}"))
                self.assertEqual(self.task(f"c{at}", "CREATE (:Town)", "--purpose", f"{at}.pdf"),
                                 wanted)

    def test_a_clone_s_rejected_commit_waits_also_after_a_rebase(self):
        def in_clone(*words):
            done = self.run_program([self.command_line("log")[0], words[0], "copy", *words[1:],
                                     "--as", "agent", "--json"])
            self.assertEqual(done.returncode, 0, done.stderr)
            return json.loads(done.stdout)

        self.protect()
        self.braid("clone copy")
        in_clone("mutate", "-e", WRONG)
        self.judge("reject", in_clone("push", "--request", "first")["request"])
        self.braid("request close 1 --as agent")
        self.assertEqual(self.task("other", "CREATE (:Town)"), MERGED)
        in_clone("mutate", "-e", CITY_BACK)
        for _ in range(2):
            in_clone("pull", "--rebase")
        self.assertEqual(self.outcome(in_clone("push", "--request", "second")["request"]),
                         referred("rejected"))
        self.assertEqual(self.count("(:Fact)"), 0)


class Updates(QueueCase):
    def test_an_update_hides_no_touch_that_the_queue_has_not_seen(self):
        self.protect("--merge-if", "additions", "--check",
                     "named=MATCH (f:Firm) WHERE f.name IS NULL RETURN f")
        self.draft("stale", employs("Birch"))
        self.braid("branch create apart")
        for branch in "stale", "apart":
            self.write(branch, f"CREATE (:Firm {{n: '{branch}'}})")
            self.assertEqual(self.outcome(self.submit(branch)), ("open", "sent_back", "checks"))
        self.assertEqual(self.task("first", employs("Alder")), MERGED)
        for number, branch in (1, "stale"), (2, "apart"):
            self.write(branch, f"MATCH (f:Firm {{n: '{branch}'}}) SET f.name = f.n")
            self.braid(f"request update {number} --as agent")
        self.assertEqual([self.outcome(1), self.outcome(2)], [referred("touched"), MERGED])
        self.judge("approve", 1)
        self.assertEqual(self.count("()-[:WORKS_AT]->()"), 2)
        self.verify()


class Homes(QueueCase):
    def setUp(self):
        super().setUp()
        self.protect()
        self.serve("--identities", self.write_identities(
            a={"branch": "a/draft"}, b={"branch": "b/draft"}, c={"branch": "c/draft"},
            ada={}), "--policy",
            self.write_file("policy.json", {"version": 1, "rules": [
                {"id": "agents", "allow": {"actors": "*", "actions": ["read", "change"]}},
                {"id": "keep", "deny": {"actors": {"actor": "c"}, "actions": ["branch_delete"]}},
                {"id": "ada", "allow": {"actors": {"actor": "ada"},
                                        "actions": ["*", "branch_review"]}}]}))

    def by(self, actor, path, status=200, **fields):
        return self.post(path, fields, token=f"token-{actor}", status=status)

    def hand_in(self, actor):
        return self.outcome(self.by(actor, "commands/request/open", source=f"{actor}/draft",
                                    title="t")["request"])

    def test_stale_work_waits_after_an_update_and_merges_when_it_is_done_again(self):
        for actor, firm in ("a", "Alder"), ("b", "Birch"):
            self.by(actor, "commands/mutate", query=employs(firm), purpose="b.pdf")
        self.assertEqual([self.hand_in("a"), self.hand_in("b")],
                         [MERGED, ("open", "sent_back", "touched")])
        self.by("b", "commands/request/update", request=2)
        self.assertEqual(self.outcome(2), referred("touched"))
        self.by("b", "commands/branch/delete", name="b/draft", yes=True)
        self.by("b", "commands/mutate", query=employs("Birch"), purpose="b.pdf")
        self.assertEqual((self.hand_in("b"), self.count("()-[:WORKS_AT]->()")), (MERGED, 2))

    def test_a_token_deletes_its_own_home_and_no_other_branch(self):
        for actor in "ab":
            self.by(actor, "mutate", query="CREATE (:Fact)")
        self.by("a", "commands/branch/delete", 403, name="b/draft", yes=True)
        self.by("a", "mutate", query="CALL braid.branch.delete('a/draft')")
        facts = "MATCH (f:Fact) RETURN count(*) AS n"
        self.assertEqual([self.by(actor, "query", query=facts)["rows"] for actor in "ab"],
                         [[{"n": 0}], [{"n": 1}]])

    def test_a_deny_rule_keeps_a_token_from_deleting_its_home(self):
        self.by("c", "mutate", query="CREATE (:Fact)")
        self.by("c", "commands/branch/delete", 403, name="c/draft", yes=True)
        self.assertEqual(self.by("c", "query", query="MATCH (f:Fact) RETURN count(*) AS n")["rows"],
                         [{"n": 1}])

    def test_a_pending_merge_on_a_home_stops_no_request(self):
        self.braid("branch create archive")
        self.write("archive", "MATCH (p:Person) SET p.age = 1")
        self.by("a", "mutate", query="MATCH (p:Person) SET p.age = 2")
        self.merge("archive --into a/draft --strategy manual", status=4)
        self.by("b", "mutate", query="CREATE (:Town)")
        self.assertEqual([self.hand_in("a"), self.hand_in("b")], [MERGED, MERGED])


class IdleWrites(QueueCase):
    def test_a_document_that_repeats_a_fact_keeps_it_when_the_first_is_retracted(self):
        self.protect("--merge-if", "additions", "--check",
                     "kept=CALL history.diff('HEAD~') YIELD kind WHERE kind = 'deleted' "
                     "AND $source IS NOT NULL RETURN kind")
        for name in "ab":
            self.assertEqual(self.task(name, employs("Alder"), "--purpose", name), MERGED)
        self.assertEqual(self.outcome(self.submit("b")), referred("no_changes"))
        self.braid("branch unprotect main")
        for name, left in ("a", 1), ("b", 0):
            self.braid(f"revert --purpose {name}")
            self.assertEqual(self.count("()-[:WORKS_AT]->()"), left)
        self.verify()

    def test_a_person_s_merge_keeps_the_support_and_deletes_the_source(self):
        self.write("main", employs("Alder"), "--purpose", "a")
        self.draft("b", employs("Alder"), "--purpose", "b")
        self.protect("--approvals", "0")
        commit = self.json(f"request show {self.submit('b')}")["commit"]
        self.braid(f"request merge 1 --commit {commit} --delete-branch")
        self.braid("branch unprotect main")
        self.braid("revert --purpose a")
        self.assertEqual((self.count("()-[:WORKS_AT]->()"), self.branches()), (1, ["main"]))
        self.verify()

    def test_a_work_item_that_repeats_a_fact_supports_it(self):
        self.write("main", employs("Alder"), "--purpose", "a")
        self.protect()
        self.braid("work submit --queue q --id one --payload x")
        self.braid("work run --queue q --drain --on-branch -- sh -c",
                   '"$0" mutate --branch "$BRAID_WORK_BRANCH" --purpose b -e "$1"',
                   self.command_line("log")[0], employs("Alder"))
        self.assertEqual((self.outcome(1), self.branches()), (MERGED, ["main"]))
        self.braid("branch unprotect main")
        self.braid("revert --purpose a")
        self.assertEqual(self.count("()-[:WORKS_AT]->()"), 1)


class Additions(QueueCase):
    def test_a_change_of_a_source_is_no_addition_but_its_new_rows_are(self):
        self.write_file("towns.csv", "id,name\n1,Porto\n")
        self.braid("load --data towns.csv")
        self.protect()
        for at, change in enumerate(("source set towns --allow rows", "source drop towns",
                                     "source set towns --location other.csv",
                                     "source set towns --skip-column name")):
            with self.subTest(change):
                self.braid(f"branch create b{at}")
                self.braid(f"{change} --branch b{at} --as agent")
                self.write(f"b{at}", "CREATE (:Fact)")
                self.assertEqual(self.outcome(self.submit(f"b{at}")), referred("approvals"))
        self.write_file("towns.csv", "id,name\n1,Porto\n2,Faro\n")
        self.braid("branch create more")
        self.braid("refresh --branch more")
        self.assertEqual(self.outcome(self.submit("more")), MERGED)

    def test_a_revert_of_the_target_s_work_is_no_addition_but_one_of_its_own_is(self):
        for name in "ab":
            self.write("main", employs("Alder"), "--purpose", name)
        self.write("main", "MATCH (f:Firm {name: 'Birch'}) DELETE f", "--purpose", "c")
        self.protect()
        for name in "ac":
            self.braid(f"branch create {name}")
            self.braid(f"revert --purpose {name} --branch {name}")
            self.assertEqual(self.outcome(self.submit(name)), referred("approvals"), name)
        self.draft("own", "CREATE (:Town)")
        self.braid(f"revert {self.write('own', WRONG)} --branch own")
        self.assertEqual(self.outcome(self.submit("own")), MERGED)


class Errors(QueueCase):
    def blockers(self):
        return {row["request"]: row["blockers"] for row in self.json("request list")["rows"]}

    def test_a_failing_condition_is_named_and_stops_only_its_request(self):
        self.protect("--merge-if", "low=MATCH (f:Fact) WHERE 10 / f.n > 10 RETURN f")
        self.assertEqual(self.task("zero", "CREATE (:Fact {n: 0})"), referred("conditions"))
        self.assertEqual(self.task("one", "CREATE (:Fact {n: 1})"), ("merged", "low", None))
        self.assertEqual(self.blockers(), {1: "conditions"})
        self.assertIn('"low"', self.json("request show 1")["comments"][0]["text"])

    def test_a_damaged_file_is_named_and_stops_only_its_request(self):
        self.braid("branch create big")
        self.load([{"type": "Item", "data": {"n": n}} for n in range(6000)], "big")
        self.protect("--approvals", "1")
        self.submit("big")
        self.draft("small", "CREATE (:Town)")
        self.submit("small")
        files = [path for path in (self.graph / "objects/fragments").rglob("*") if path.is_file()]
        largest = max(files, key=lambda path: path.stat().st_size)
        saved = shutil.copy(largest, self.folder / "saved")
        largest.chmod(0o600)
        largest.write_bytes(bytes(largest.stat().st_size))
        self.protect()
        self.assertEqual([self.outcome(1), self.outcome(2)], [referred("corrupt"), MERGED])
        self.assertEqual(self.blockers(), {1: "corrupt"})
        shutil.copy(saved, largest)
        self.braid("request update 1 --as agent")
        self.assertEqual(self.outcome(1), MERGED)

    def test_a_slow_condition_is_overtaken(self):
        self.protect("--merge-if", "slow=MATCH (f:Fact) UNWIND range(1, f.n) AS a "
                     "UNWIND range(1, f.n) AS b WITH sum(a % b) AS s WHERE s < 0 RETURN s")
        self.draft("slow", "CREATE (:Fact {n: 100000})")
        self.draft("quick", "CREATE (:Fact {n: 1})")
        self.serve()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            pool.submit(self.post, "commands/request/open", {"source": "slow", "title": "t"})
            try:
                self.wait_until(lambda: self.post("commands/request/list", {})["rows"])
                self.assertEqual(self.outcome(self.submit("quick")), ("merged", "slow", None))
                self.assertEqual(self.outcome(1), ("open", "waiting", None))
            finally:
                self.server.kill()


if __name__ == "__main__":
    unittest.main()
