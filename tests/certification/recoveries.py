# SPDX-License-Identifier: Apache-2.0
"""Rolling back and rolling forward, killed at each of their steps: whoever comes after that ends
the change as if nobody had been disturbed."""

import shutil

import checks
import takeover
import tracing
from checks import demand
from families import FAMILIES, edge, node

BY_NAME = {family.name: family for family in FAMILIES}
# What a dead process left (takeover.ENDS), and of which change. `refused` has its owner still.
SUBJECTS = {"abandoned": BY_NAME["load_staged"], "foreign": BY_NAME["load_confirmed"],
            "finished": BY_NAME["load_confirmed"], "refused": None}

# So many rows are built in pieces: the nodes are in files when the edge is found to be wrong.
REFUSED = ["load", "graph", "--data", "refused.jsonl", "--memory", "64M", "--key", "key-refused",
           "--json"]
REFUSED_ROWS = 100_000


def command(arena, subject):
    return [arena.program.binary, *(REFUSED if subject == "refused" else takeover.NEXT_WRITER)]


def fresh(arena, subject):
    """The graph as the command finds it."""
    graph, left = arena.folder / "graph", arena.folder / f"left-{subject}"
    if subject == "refused":
        return arena.copy_fixture()
    if not left.exists():
        takeover.abandon(arena, SUBJECTS[subject], subject)
        graph.rename(left)
    shutil.rmtree(graph, ignore_errors=True)
    shutil.copytree(left, graph)


def trace(arena, subject):
    name = f"recovery of {subject}"
    if name not in arena.traces:
        if subject == "refused":
            people = "".join(node("Person", f"r{i}", name="R") for i in range(REFUSED_ROWS))
            (arena.folder / "refused.jsonl").write_text(people + edge("Knows", "r0", "nobody"))
        fresh(arena, subject)
        arena.traces[name] = tracing.record(command(arena, subject), arena.folder, arena.answer,
                                            status=1 if subject == "refused" else 0)
    return arena.traces[name]


def points(arena, subject):
    """Each record and sync of the log, and each file of the change that is removed."""
    calls = trace(arena, subject)
    found = [(call.label, i) for i, call in enumerate(calls) if tracing.is_change(call) and (
        call.kind in ("pwrite64", "fdatasync") and call.place.startswith("log/0")
        or call.kind == "unlink" and "objects/fragments" in call.path)]
    removes = any(label.startswith("unlink") for label, _ in found)
    demand(removes == (subject != "finished"), "takeover", f"{subject}, and files go: {removes}")
    return found


def judge(arena, subject, index):
    calls = trace(arena, subject)
    fresh(arena, subject)
    arena.run_struck(command(arena, subject), calls, index, tracing.KILL)
    arena.answer.write_bytes(b"")
    if subject != "refused":
        return takeover.judge_next_writer(arena, SUBJECTS[subject], subject)
    program, folder = arena.program, arena.folder
    again = program.run(REFUSED, folder)
    demand(again.error == "constraint_violation", "typed", f"sent again: {again.error}")
    demand(not takeover.staged(arena), "takeover", f"files were left: {takeover.staged(arena)}")
    checks.check_rows(checks.rows_now(program, folder), arena.model, "after a refusal")
    checks.check_history(program, folder, arena.model, "main", arena.anchors)
    checks.check_verify(program, folder)
    return False
