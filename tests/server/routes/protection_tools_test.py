# SPDX-License-Identifier: Apache-2.0
"""Workers, embeddings, clusters, erasure, backups and repair on a graph with a protected branch."""

import json
import pathlib
import shlex
import sys
import unittest

sys.path += [str(pathlib.Path(__file__).resolve().parents[2] / name)
             for name in ("clients/cli", "engine/backup", "storage/embedding")]
from backup_case import BackupCase, contents, flip, insert
from endpoint_case import EndpointCase, doc, jsonl
from server_case import BRAID, ServerCase
from truncation_case import TruncationCase, secret

PROGRAM = shlex.quote(BRAID)
WRITE = f'{PROGRAM} mutate --branch "$BRAID_WORK_BRANCH" {insert(2)}'
OPEN = f'{PROGRAM} request open "$BRAID_GRAPH" "$BRAID_WORK_BRANCH" --title own'
FINISH = f'{PROGRAM} work finish "$BRAID_GRAPH" a --epoch "$BRAID_WORK_EPOCH"'
ATTEMPT = "work-attempt/default/1-1"


class ProtectedCase(BackupCase, TruncationCase, ServerCase):
    def setUp(self) -> None:
        super().setUp()
        self.graph = self.folder / "g"
        self.init()
        self.add(1)
        self.ask("branch protect g main --check 'small=MATCH (i:Item) WHERE i.n > 50 RETURN i'")

    def is_protected(self, command: str) -> None:
        self.assertEqual(self.fails("precondition_failed", command)["details"]["reason"],
                         "protected")

    def propose(self, mutation: str = insert(2), author: str = "agent") -> None:
        self.ask("branch create g side")
        self.ask(f"mutate g --branch side {mutation} --as {author}")
        self.ask(f"request open g side --title t --as {author}")

    def decide(self, verb: str, graph: str = "g", actor: str = "reviewer") -> None:
        head = self.ask(f"request show {graph} 1")["commit"]
        self.ask(f"request {verb} {graph} 1 --commit {head} --as {actor}")


class Workers(ProtectedCase):
    def setUp(self) -> None:
        super().setUp()
        self.ask("work submit g --queue q --payload p --id a --backoff 0s --max-attempts 2")

    def work(self, script: str, graph: str = "g") -> list[tuple[str, str | None]]:
        output = self.text(f"work run {graph} --queue q --drain --on-branch --json -- "
                           f"sh -ec {shlex.quote(script)}")
        return [(row["state"], row["reason"]) for row in map(json.loads, output.splitlines())]

    def test_the_branch_stays_until_its_request_ends(self) -> None:
        self.assertEqual(self.work(WRITE), [("succeeded", "merge_requested")])
        self.assertEqual(self.items("g"), [1])
        self.assertEqual(self.ask("work show g a")["result"], ATTEMPT)
        self.assertEqual(self.commits("--domain work")[0], self.commits("--domain review")[0])
        self.assertEqual(self.ask("work prune g --older-than 0s")["pruned"], 1)
        self.work("true")
        self.assertEqual(self.column("request list g", "source"), [ATTEMPT])
        self.decide("approve")
        self.decide("merge")
        self.work("true")
        self.assertEqual((self.items("g"), self.branches()), ([1, 2], ["main"]))
        self.verify()

    def test_a_worker_that_may_not_merge_proposes_what_has_commits(self) -> None:
        self.ask("work submit g --queue q --payload p --id idle")
        rules = [{"actions": ["read", "domain_read", "domain_change"]},
                 {"actions": ["*"], "branches": ["work-attempt/*"]}]
        policy = {"version": 1, "rules": [{"id": f"r{i}", "allow": {"actors": "*", **rule}}
                                          for i, rule in enumerate(rules)]}
        self.serve("--identities", self.write_identities(agent={}),
                   "--policy", self.write_file("policy.yaml", policy))
        self.environment["BRAID_TOKEN"] = "token-agent"
        url = f"{self.server.url}/graphs/g"
        self.assertEqual(self.work(f'[ "$BRAID_WORK_ID" = idle ] || {WRITE}', url),
                         [("succeeded", "merge_requested"), ("succeeded", None)])
        self.assertEqual(self.column(f"request list {url}", "author"), ["agent"])

    def test_an_attempt_without_commits_opens_nothing(self) -> None:
        self.assertEqual(self.work("true"), [("succeeded", None)])
        self.assertEqual((self.column("request list g", "source"), self.branches()), ([], ["main"]))

    def test_the_request_of_a_failed_attempt_is_closed(self) -> None:
        self.assertEqual(self.work(f'{WRITE}; {OPEN}; [ "$BRAID_WORK_ATTEMPT" = 2 ]'),
                         [("ready", "exit_status:1"), ("succeeded", "merge_requested")])
        self.assertEqual(self.column("request list g --state all", "state"), ["open", "closed"])

    def test_a_command_can_finish_only_after_it_has_opened_a_request(self) -> None:
        script = (f'{WRITE}; if {FINISH} --merge "$BRAID_WORK_BRANCH" || {FINISH}; then exit; fi; '
                  f"{OPEN}; {FINISH}")
        self.assertEqual(self.work(script), [("succeeded", None)])
        self.assertEqual((self.column("request list g", "title"), self.items("g")), (["own"], [1]))


class Writers(ProtectedCase):
    def test_the_shell_and_fences(self) -> None:
        done = self.attempt("shell g", "CREATE (:Item {name: 's', n: 5});\n")
        self.assertIn(b"the branch is protected", done.stderr)
        self.is_protected("load g --data - --fence 1:1")
        self.assertEqual((self.items("g"), self.ask("fence list g")["rows"]), ([1], []))

    def test_a_multi_graph_transaction_changes_no_graph_and_holds_none(self) -> None:
        self.init("h")
        parts = [f"""--on {graph} 'insert Item {{ name: "m", n: 7 }}'""" for graph in "gh"]
        for first, second in (parts, parts[::-1]):
            self.is_protected(f"transaction run {first} {second}")
            self.assertEqual((self.items("g"), self.items("h")), ([1], []))
            self.assertEqual([self.ask(f"transaction list {g}")["rows"] for g in "gh"], [[], []])
        self.ask("branch unprotect g main")
        self.ask(f"transaction run {first} {second}")
        self.assertEqual((self.items("g"), self.items("h")), ([1, 7], [7]))

    def test_a_cluster_deploys_a_schema_only_after_its_request(self) -> None:
        self.write_file("cluster.yaml", {"version": 1, "graphs": {"c": {"schema": "c.pg"}}})
        self.write_file("c.pg", "node A { n: I32? }")
        self.ask("cluster apply")
        graph = self.ask("cluster status")["graphs"][0]["path"]
        self.ask(f"branch protect {graph} main --approvals 0")
        self.write_file("c.pg", "node A { n: I32?  added: I32? }")
        self.is_protected("cluster plan")
        self.is_protected("cluster apply")
        self.assertNotIn("added", self.text(f"schema show {graph}"))
        self.ask(f"branch create {graph} side")
        self.ask(f"schema apply {graph} --branch side --schema c.pg")
        self.ask(f"request open {graph} side --title t")
        self.decide("merge", graph)
        self.ask("cluster apply")
        self.assertIn("added", self.text(f"schema show {graph}"))


class Embeddings(EndpointCase):
    def test_a_backfill_is_refused_before_it_calls_the_endpoint(self) -> None:
        self.braid("load --data - --given-vectors", data=jsonl(doc("a", "words", v=[1, 2, 3, 4])))
        self.braid("branch protect main")
        self.refused("precondition_failed", "embed --all")
        self.assertEqual(self.requests, [])
        self.braid("branch unprotect main")
        self.assertEqual(self.json("embed --all")["nodes_updated"], 1)


class Erasure(ProtectedCase):
    def comments(self) -> list[str | None]:
        return [None if each["deleted"] else each["text"]
                for each in self.ask("request show g 1")["comments"]]

    def test_rows_take_their_comments_along_and_the_protection_stays(self) -> None:
        key, *texts = secrets = [secret(number) for number in range(4)]
        self.propose(f"""-e 'insert Item {{ name: "{key}", n: 2 }}"""
                     f""" insert To {{ from: "i1", to: "{key}" }}'""")
        (edge,) = self.column("query g --branch side -e "
                              "'MATCH ()-[e]->() RETURN elementId(e) AS id'", "id")
        self.ask(f"request comment g 1 {texts[0]} --node Item {key}")
        self.truncate()
        self.ask(f"request comment g 1 {texts[1]} --edge To {edge.rpartition(':')[2]}")
        self.ask(f"request comment g 1 {texts[2]} --node Item {key}")
        self.ask("request delete-comment g 1 3")
        self.ask("request comment g 1 kept --node Item i1")
        self.decide("approve")
        self.decide("merge")
        self.assertEqual(set(self.holders(*secrets)), set(secrets))
        self.ask(f"erase g --node Item {key} --yes")
        self.assertEqual(self.holders(*secrets), {})
        for _ in ("as erased", "rebuilt"):
            self.assertEqual((self.items("g"), self.comments()),
                             ([1], [None, None, None, "kept", ""]))
            self.is_protected(f"mutate g {insert(3)}")
            self.verify()
            self.drop_state()

    def test_a_key_that_only_a_deleted_comment_holds(self) -> None:
        key = secret(0)
        self.propose()
        self.ask(f"request comment g 1 gone --node Item {key}")
        self.ask("request comment g 1 namesake --node Other i1")
        self.ask("request delete-comment g 1 1")
        self.ask("cleanup g")
        self.assertTrue(self.holders(key))
        self.assertEqual(self.ask(f"erase g --node Item {key} --yes")["unmatched"], [])
        self.ask("erase g --node Item i1 --yes")
        self.assertEqual((self.holders(key), self.comments()), ({}, [None, "namesake"]))
        self.verify()

    def test_cleanup_removes_the_text_of_a_deleted_comment(self) -> None:
        self.propose()
        self.ask(f"request comment g 1 {secret(0)}")
        self.ask("request delete-comment g 1 1")
        self.assertTrue(self.holders(secret(0)))
        self.truncate()
        self.assertEqual(self.holders(secret(0)), {})

    def test_in_a_schemaless_graph_the_id_alone_selects_the_comment(self) -> None:
        self.ask("init s --schemaless")
        self.ask("load s --branch side --from main --data -",
                 '{"type": "A", "id": "x", "data": {}}')
        self.ask("request open s side --title t")
        self.ask("request comment s 1 text --node '*' x")
        self.ask("erase s --node A x --yes")
        self.assertTrue(self.ask("request show s 1")["comments"][0]["deleted"])

    def test_actors_lose_their_names_and_keep_their_roles(self) -> None:
        author, reviewer = names = secret(0), secret(1)
        self.propose(author=author)
        self.decide("approve", actor=reviewer)
        for name in names:
            self.assertIn(name, self.text("request show g 1"))
            self.ask(f"erase g --actor-name {name} --yes")
            self.assertNotIn(name, self.text("request show g 1"))
        self.assertEqual(self.holders(*names), {})
        head = self.ask("request show g 1")["commit"]
        self.fails("precondition_failed", f"request approve g 1 --commit {head} --as {author}")
        self.decide("merge")


class Transfers(ProtectedCase):
    def test_copies_backups_and_rebuilds_keep_requests_and_protections(self) -> None:
        self.propose()
        self.decide("approve")
        self.ask("request comment g 1 last")
        reads = ("request show {} 1", "branch protections {}")
        before = [self.ask(read.format("g")) for read in reads]
        self.truncate()
        for command in ("copy g copied", "backup g b", "restore b restored", "repair g"):
            self.ask(command)
        for graph in ("g", "copied", "restored"):
            self.assertEqual([self.ask(read.format(graph)) for read in reads], before)
            self.is_protected(f"mutate {graph} {insert(3)}")
            self.decide("merge", graph)
            self.assertEqual(self.items(graph), [1, 2])
            self.intact(graph)

    def test_a_salvage_warns_of_a_protection_in_a_damaged_record(self) -> None:
        self.ask("branch create g side --purpose marker")
        self.ask("branch protect g side")
        segment = self.file("g/log/0*.seg")
        flip(segment, segment.read_bytes().index(b"marker"))
        self.assertIn("branch protections", str(self.ask("repair g --into s")["lost"]))
        self.ask("branch create s other")  # at the position that identified `side`
        self.assertEqual(self.column("branch protections s", "branch"), ["main"])

    def test_a_restore_warns_of_a_protection_in_a_damaged_backup(self) -> None:
        self.ask("backup g b")
        earlier = contents(self.folder / "b")
        self.ask("branch protect g main --approvals 2")
        self.ask("backup g b")
        for name in contents(self.folder / "b").keys() - earlier.keys():
            if name.startswith("data/"):
                flip(self.folder / "b" / name)
        report = self.ask("restore b r --skip-damaged", status=6)
        self.assertIn("branch protections", str(report["lost"]))
        self.assertEqual(self.column("branch protections r", "approvals"), [1])

    def test_a_salvage_of_rows_names_the_lost_protections(self) -> None:
        self.propose("""-e 'insert Other { name: "o" }'""")
        self.ask("optimize g")
        flip(max(self.folder.glob("g/objects/fragments/**/*.*"),
                 key=lambda path: b"note" not in path.read_bytes()))
        self.assertIn("the protection of the branch main",
                      self.ask("repair g --into s --rows-of main")["lost"])


if __name__ == "__main__":
    unittest.main()
