# SPDX-License-Identifier: Apache-2.0
"""Two graphs that differ only in hidden rows give a restricted agent the same review."""

import json
import os
import random
import re
import unittest
from collections.abc import Iterator

from identity_case import IdentityCase
from restricted_review_test import CANARY, HIDDEN_ROW, policy
from signing import identities

SEEDS = range(int(os.environ.get("BRAID_REVIEW_SEEDS", "4")))
SCHEMA = """
node Topic { name: String  rank: I64?  note: String? }
node Doc { name: String @index  owner: String  code: String? @unique  rank: I64?  note: String? }
edge About: Doc -> Topic { note: String? }
edge Link: Topic -> Topic { owner: String  note: String? }
"""
RULES = policy(Doc="row.owner = $actor", Link="row.owner = $actor")
TOPICS = [f"t{i}" for i in range(5)]
Step = tuple[str, dict]


def node(label: str, row: str, **data: object) -> dict:
    return {"type": label, "id": row, "data": data}


def edge(label: str, row: str, source: str, target: str, **data: object) -> dict:
    return {"edge": label, "id": row, "from": source, "to": target, "data": data}


def lines(rows: list[dict]) -> list[str]:
    return ["\n".join(map(json.dumps, rows))]


def visible_base() -> list[dict]:
    return ([node("Topic", name, name=name, rank=0) for name in TOPICS]
            + [node("Doc", f"d{i}", name=f"d{i}", owner="ann", rank=0) for i in range(3)]
            + [edge("About", f"a{i}", f"d{i}", f"t{i + 1}") for i in range(3)])


def visible_work(pick: random.Random, side: str) -> tuple[list[dict], list[str]]:
    """New rows and statements. The two sides choose from the same names, codes and edges."""
    rows = [node("Doc", f"{side}{i}", name=f"new{i}", owner="ann",
                 **({"code": f"c{i}"} if pick.random() < 0.6 else {})) for i in range(3)]
    rows += [edge("Link", f"{side}-link{i}", "t1", name, owner="ann")
             for i, name in enumerate(pick.sample(TOPICS[2:], 2))]
    rows.append(edge("About", f"{side}-about", f"{side}0", pick.choice(TOPICS[1:])))
    statements = [f"MATCH (n) WHERE id(n) IN {pick.sample([*TOPICS, 'd0', 'd1', 'd2'], 4)} "
                  f"SET n.rank = {pick.randrange(1, 4)}, n.note = '{side}'",
                  f"MATCH (n) WHERE id(n) = '{pick.choice(['t0', 'd2'])}' DETACH DELETE n"]
    return rows, statements


def hidden_rows(pick: random.Random, stage: str, topics: list[str], codes: list[str]) -> list[dict]:
    """They repeat the names and edges of visible rows, some beyond the limits of the searches."""
    count = pick.choice([1, 3, 70, 600])
    common = pick.choice(["new0", "new1", "new2"])
    docs = [node("Doc", f"{CANARY}-{stage}{i}", name=f"new{i}" if i < 3 else common, owner="bob",
                 note=CANARY, code=codes[i] if i < len(codes) else f"{stage}{i}")
            for i in range(count)]
    return (docs + [edge("About", f"{doc['id']}-about", doc["id"], pick.choice(topics))
                    for doc in docs]
            + [edge("Link", f"{CANARY}-{stage}-link{i}", "t1", pick.choice(topics), owner="bob")
               for i in range(count)])


def review_steps(pick: random.Random, source: str, target: str, number: int) -> Iterator[Step]:
    both, request = {"source": source, "into": target}, {"request": number}
    looks: list[Step] = [
        ("request/show", request), ("request/check", request), ("request/list", {}),
        ("diff", {"a": target, "b": source, "merge_base": True}), ("log", {"branch": source}),
        ("query", {"query": f"CALL braid.request.check({number})"}), ("mcp", request)]
    yield "request/open", both | {"title": "t"}
    yield from looks
    for row in ("absent", f"{CANARY}-base0", f"{CANARY}-later0"):
        yield "branch/discard", both | {"node": ["Doc", row]}
        yield "branch/join", both | {"node": ["Doc", "own1", row]}
    yield "branch/discard", both | {"node": ["Topic", pick.choice(TOPICS)], "property": ["note"]}
    yield "branch/discard", both | {"node": ["Doc", pick.choice(["own2", "d2"])]}
    yield "branch/join", both | {"edges": True, "dry_run": True}
    if pick.random() < 0.6:
        yield "branch/join", both | {"edges": True, "idempotency_key": f"join-{source}"}
    yield "request/check", request
    yield "request/update", request
    update = request | {"strategy": pick.choice(["ours", "theirs"]),
                        "idempotency_key": f"update-{source}"}
    yield from [("request/update", update)] * 2
    yield "show", {"commit": source}
    yield from looks
    yield "branch/conflicts", {"into": source}
    yield "branch/resolve", {"into": source, "conflict": "0" * 12, "ours": True}
    yield "branch/merge", both
    yield "request/close", request


def comparable(text: str) -> str:
    """Without what differs between any two graphs: ids, pseudonyms, times and commit counts."""
    text = re.sub(r"\b[0-9A-HJKMNP-TV-Z]{26}\b|principal:[0-9a-z:]+|\b[0-9a-f]{32,}\b", "ID", text)
    text = re.sub(r'("(next_)?(position|sequence|version)\\?": ?)\d+', r"\1", text)
    return re.sub(r"\d{4}-\d\d-\d\d[T ][\d:.]+|\b\d{13}\b|\bg[12]\b", "", text)


class Schemaless(IdentityCase):
    def initialise(self) -> None:
        self.braid("init --schemaless")
        self.braid("mutate -e", "CREATE CONSTRAINT FOR (d:Doc) REQUIRE d.code IS UNIQUE")

    def setUp(self) -> None:
        super().setUp()
        self.graphs = [self.folder / "g1", self.folder / "g2"]
        for graph in self.graphs:
            self.graph = graph
            self.initialise()
        self.configure(**identities(admin={}, ann={}))
        self.serve("--identities", "identities.yaml", "--policy",
                   self.write_file("policy.yaml", RULES), graphs=self.graphs)

    def answer(self, actor: str, path: str, fields: dict) -> tuple[int, str]:
        if path == "mcp":
            response = self.request("POST", "/mcp", {
                "jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "request_check",
                           "arguments": fields | {"graph": self.graph.name}}},
                {"Accept": "application/json, text/event-stream"}, f"token-{actor}")
            self.assertRegex(response.body.decode(), f"blockers|{HIDDEN_ROW}")
        else:
            response = self.server.request(*self.command(path, **fields).with_token(actor))
        return response.status, response.body.decode()

    def must(self, actor: str, path: str, /, **fields: object) -> dict:
        status, body = self.answer(actor, path, fields)
        self.assertEqual(status, 200, (path, body))
        return json.loads(body)

    def build_target(self, seed: int, world: int, target: str, source: str) -> None:
        """Every commit also changes a visible row, because the log shows that it happened."""
        is_entangled = seed % 2 == 1
        pick = random.Random(2 * seed + world)
        topics = TOPICS if is_entangled and pick.random() < 0.7 else TOPICS[1:]
        codes = pick.sample(["c0", "c1", "c2"], 1) if is_entangled else []
        base = hidden_rows(pick, "base", TOPICS[1:], []) if world or seed % 4 else []
        self.must("admin", "branch/create", name=target)
        self.must("admin", "load", branch=target, data=lines(visible_base() + base))
        self.must("ann", "branch/create", name=source, **{"from": target})
        rows, statements = visible_work(random.Random(f"other{seed}"), "other")
        codes = [code for code in codes if code not in str(rows)]
        later = hidden_rows(pick, "later", topics, codes) if base else []
        self.must("admin", "load", branch=target, data=lines(rows + later))
        chosen = f"(d:Doc {{owner: 'bob'}}) WHERE id(d) ENDS WITH 'base{pick.randrange(3)}'"
        for rank, change in enumerate((f"SET d.rank = {world}", "DETACH DELETE d"), 5):
            self.must("admin", "mutate", branch=target, query="MATCH (t:Topic {name: 't4'}) "
                      f"SET t.rank = {rank} WITH t MATCH {chosen} {change}")
            chosen = chosen.replace("base", pick.choice(["base1", "later"]))
        for statement in statements:
            self.must("admin", "mutate", branch=target, query=statement)
        if seed % 4 >= 2:
            self.must("admin", "optimize")

    def hidden_of(self, branch: str) -> list:
        return [self.must("admin", "query", branch=branch, query=f"MATCH {pattern} WHERE id(x) "
                          f"STARTS WITH '{CANARY}' RETURN x ORDER BY id(x)")["rows"]
                for pattern in ("(x)", "()-[x]->()")]

    def review(self, seed: int, world: int) -> list[tuple[Step, int, str]]:
        self.graph = self.graphs[world]
        source, target = f"source{seed}", f"target{seed}"
        self.build_target(seed, world, target, source)
        pick = random.Random(seed)
        rows, statements = visible_work(pick, "own")
        steps = [("load", {"branch": source, "data": lines(rows)}),
                 *(("mutate", {"branch": source, "query": each}) for each in statements),
                 *review_steps(pick, source, target, seed + 1)]
        answers = []
        for path, fields in steps:
            status, body = self.answer("ann", path, fields)
            if CANARY not in str(fields):
                self.assertNotIn(CANARY, body, (seed, path))
            if (path, status) == ("request/update", 200):
                self.assertEqual(self.hidden_of(source), self.hidden_of(target))
            answers.append(((path, fields), status, comparable(body)))
        return answers

    def test_hidden_rows_change_no_answer_but_the_refusal(self) -> None:
        for seed in SEEDS:
            is_refused = False
            for first, second in zip(self.review(seed, 0), self.review(seed, 1), strict=True):
                (path, fields), status, body = first
                self.assertNotEqual(status, 400, body)
                if HIDDEN_ROW in body + second[2]:
                    self.assertEqual(seed % 2, 1, (seed, path, fields))
                    is_refused = True
                    if path.endswith(("update", "join", "discard")) and first != second:
                        break  # the sources differ from here on
                elif not (is_refused and path == "request/list"):  # a refusal empties its cells
                    self.assertEqual(first, second, f"seed {seed}")


class Typed(Schemaless):
    def initialise(self) -> None:
        self.braid("init --schema", self.write_file("schema.pg", SCHEMA))


if __name__ == "__main__":
    unittest.main()
