# SPDX-License-Identifier: Apache-2.0
"""What an open graph keeps of requests and commits gives the answers of a graph opened afresh."""

import json
import random
import time
import unittest

import braid
from python_case import FolderCase, wait_until
from tiers import sized

ITEMS = 6
SCHEMA = "node Item { n: I64 @key, score: I64?, secret: Bool? }"
CHECKS = ["MATCH (i:Item) WHERE i.score > 6 RETURN i.n",
          "MATCH (i:Item) WITH sum(i.score) AS total WHERE total % 2 = 1 RETURN total"]
POLICY = {
    "version": 1,
    "groups": {"guests": ["guest"], "staff": ["owner", "second"]},
    "rules": [{"id": "all", "allow": {"actors": "*", "actions": ["*"]}}],
    "row_rules": [{"actors": {"group": "guests"}, "type": "Item", "where": "row.secret IS NULL"}],
    "row_rules_exempt": [{"group": "staff"}]}


def answer(call):
    try:
        return call()
    except braid.Error as error:
        return type(error)


class Case(FolderCase):
    schema = None

    def create(self):
        graph = braid.init(self.path, self.schema) if self.schema else braid.connect(self.path)
        graph.execute(f"UNWIND range(0, {ITEMS - 1}) AS n CREATE (:Item {{n: n, score: 0}})")
        return graph

    @staticmethod
    def propose(graph, name, statement):
        branch = graph.create_branch(name)
        branch.execute(statement)
        return graph.open_request(branch, name)


class KeptAssessments(Case):
    def connect(self, path):
        server = self.serve(path, "--identities", "ids", "--policy", "policy.yaml")
        url = f"{server.url}/graphs/{path.name}"
        return server, {actor: self.enterContext(braid.open(url, token=token))
                        for actor, token in self.tokens.items()}

    @staticmethod
    def seen_by(graph):
        listed = graph.requests()
        return listed, [answer(lambda each=each: graph.request(each.number).check())
                        for each in listed]

    def change(self, clients, chance, step):
        owner, n = clients["owner"], chance.randrange(ITEMS)
        write = chance.choice([
            f"MATCH (i:Item {{n: {n}}}) SET i.score = {chance.randrange(9)}",
            f"MATCH (i:Item {{n: {n}}}) SET i.secret = {chance.choice(['true', 'null'])}",
            f"MATCH (i:Item {{n: {n}}}) DELETE i",
            f"MERGE (i:Item {{n: {n}}})"])
        waiting = owner.requests()
        kind = chance.choice(["open", "write", "write", "merge", "merge", "update", "protect",
                              "approve", "main", "cleanup"]) if len(waiting) > 2 else "open"
        chosen = chance.choice(waiting) if waiting else None
        if kind == "open":
            self.propose(owner, f"task-{step}", write)
        elif kind == "write":
            owner.on(chosen.source).execute(write)
        elif kind == "merge":
            request = owner.request(chosen.number)
            is_ready = chosen.ready
            merged = answer(lambda: request.merge(delete_source=True).receipt is not None)
            self.assertEqual(merged is True, is_ready, chosen)
        elif kind == "update":
            answer(lambda: owner.request(chosen.number).update(strategy="ours"))
        elif kind == "protect":
            owner.protect(approvals=chance.randrange(2), checks={"one": chance.choice(CHECKS)})
        elif kind == "approve":
            answer(lambda: clients["second"].request(chosen.number).approve())
        elif kind == "main":
            answer(owner.unprotect)
            owner.execute(write)
        else:
            owner.command("cleanup", keep=1, yes=True)
        return kind

    def test_they_equal_fresh_ones_while_heads_protections_and_hidden_rows_change(self):
        self.create().close()
        self.tokens = {actor: self.cli("identity", "add-token", "ids", "--actor", actor).strip()
                       for actor in ("owner", "second", "guest")}
        (self.folder / "policy.yaml").write_text(json.dumps(POLICY))
        keeper, clients = self.connect(self.path)
        chance, readiness, differs = random.Random(7), set(), False
        items, has_deleted = set(), False
        for step in range(sized(25, 150)):
            kind = self.change(clients, chance, step)
            before, items = items, set(clients["owner"].query("MATCH (i) RETURN i.n").column())
            has_deleted = has_deleted or not before <= items
            # A server that saw a deletion still knows whether the row was hidden, once it expires.
            if kind == "cleanup" and has_deleted:
                keeper.stop()
                keeper, clients = self.connect(self.path)
            kept = {actor: self.seen_by(clients[actor]) for actor in ("owner", "guest")}
            self.cli("backup", self.path, "backup")
            self.cli("restore", "backup", f"copy-{step}")
            server, fresh = self.connect(self.folder / f"copy-{step}")
            for actor, seen in kept.items():
                self.assertEqual(seen, self.seen_by(fresh[actor]), (step, actor))
            server.stop()
            readiness |= {each.ready for each in kept["owner"][0]}
            differs = differs or kept["owner"][0] != kept["guest"][0]
        self.assertEqual((readiness, differs), ({True, False}, True))


class TypedKeptAssessments(KeptAssessments):
    schema = SCHEMA


class OldVerdicts(Case):
    def setUp(self):
        super().setUp()
        self.graph = self.enterContext(self.create())

    def assert_refused(self, number):
        self.assertEqual([each.ready for each in self.graph.requests()], [False])
        refusal = self.fails(braid.PreconditionFailedError, self.graph.request(number).merge)
        self.assertEqual(refusal.details["reason"], "checks")

    def test_a_merge_runs_its_checks_again_after_the_target_has_moved(self):
        self.graph.protect(approvals=0, checks={
            "total": "MATCH (i:Item) WITH sum(i.score) AS total WHERE total > 9 RETURN total"})
        first, second = (self.propose(self.graph, f"task-{n}",
                                      f"MATCH (i:Item {{n: {n}}}) SET i.score = 6") for n in (0, 1))
        self.assertEqual([each.ready for each in self.graph.requests()], [True, True])
        self.graph.request(first).merge()
        self.assert_refused(second)

    def test_a_check_that_reads_the_clock_is_run_each_time(self):
        number = self.propose(self.graph, "task", "MATCH (i:Item {n: 0}) SET i.score = 1")
        for clock in ("timestamp()", "datetime().epochMillis"):
            self.graph.protect(approvals=0, checks={"time": f"RETURN {clock} AS now"})
            first = self.graph.request(number).check().checks[0].rows[0]["now"]
            wait_until(lambda first=first: time.time() * 1000 > first + 2)
            self.assertGreater(self.graph.request(number).check().checks[0].rows[0]["now"], first)

    def test_a_check_that_calls_a_procedure_sees_another_branch_move(self):
        signal = self.graph.create_branch("signal")
        self.graph.protect(approvals=0, checks={"frozen": (
            "CALL history.log('signal') YIELD purpose WHERE purpose = 'freeze' RETURN purpose")})
        number = self.propose(self.graph, "task", "MATCH (i:Item {n: 0}) SET i.score = 1")
        self.assertEqual([each.ready for each in self.graph.requests()], [True])
        signal.execute("CREATE (:Item {n: 99})", purpose="freeze")
        self.assert_refused(number)


class RowHistories(Case):
    def test_the_log_of_a_node_has_its_writers_across_branches_files_and_flushes(self):
        graph, chance = self.enterContext(self.create()), random.Random(3)
        first = graph.command("log")["rows"][0]["commit"]
        on, wanted = graph, {n: [first] for n in range(ITEMS)}
        for step in range(1, 61):
            n = chance.randrange(ITEMS)
            extra = 9000 if step % 25 == 0 else 0  # so many rows are stored in a file
            wanted[n].append(on.execute(
                f"MATCH (i:Item {{n: {n}}}) SET i.score = {step} WITH i "
                f"UNWIND range(1, {extra}) AS m CREATE (:Item {{n: {step} * 10000 + m}})"
            ).receipt.commit)
            if step % 7 == 0:
                graph.command("optimize")
            if step % 16 == 0:
                parent, on = on, on.create_branch(f"draft-{step}")
                parent.execute(f"MATCH (i:Item) WHERE i.n < {ITEMS} SET i.score = -1")
        for n, commits in wanted.items():
            node = on.query(f"MATCH (i:Item {{n: {n}}}) RETURN i").scalar()
            rows = graph.command("log", branch=on.branch, node=["Item", node.id])["rows"]
            self.assertEqual([row["commit"] for row in rows], commits[::-1])


class TypedRowHistories(RowHistories):
    schema = SCHEMA


if __name__ == "__main__":
    unittest.main()
