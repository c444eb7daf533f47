# SPDX-License-Identifier: Apache-2.0
"""One process that makes one change after the other, on two branches, killed anywhere: whoever
follows the events misses none, gets none twice, and gets them in order. Then another process goes
on with what is left."""

import crashes
import tracing
from checks import check_journal, check_verify, demand, expected_rows, rows_now


def insert(branch, slug):
    return (branch, f'insert City {{ slug: "{slug}" }}', lambda m: m[branch].put("City", slug))


STEPS = [insert("main", "s0"), insert("side", "s1"), insert("side", "s2"),
         ("main", 'delete Person where slug = "p4"', lambda m: m["main"].remove("Person", "p4")),
         insert("side", "s3"), insert("main", "s4")]
# The control: it is refused, and ends the process.
REFUSED = ("side", 'insert Knows { from: "p1", to: "nobody" }', None)
REFUSED_AT = 2


def script(steps):
    return "".join(f".branch {branch}\n{statement}\n" for branch, statement, _ in steps)


def command(arena, steps):
    (arena.folder / "steps").write_text(script(steps))
    return ["sh", "-c", f"exec '{arena.program.binary}' shell graph --json <steps"]


def model_after(arena, count):
    """Of the first `count` steps."""
    model = arena.model.copy()
    for branch, _, change in STEPS[:count]:
        change(model)
        model.commit(branch, None)
    return model


def trace(arena):
    if "stream" not in arena.traces:
        arena.copy_fixture()
        arena.traces["stream"] = tracing.record(command(arena, STEPS), arena.folder, arena.answer)
        demand(go_on(arena) == len(STEPS), "state", "an undisturbed run did not do all")
    return arena.traces["stream"]


def go_on(arena):
    """Judges what is there, has the rest done, judges again. Gives how many steps were there."""
    program, folder = arena.program, arena.folder
    answered = arena.answer.read_bytes().count(b'"sequence":')
    program.ask(["cleanup", "graph", "--json"], folder)  # a writer: it decides about the last group
    state = rows_now(program, folder)
    there = next((count for count in range(len(STEPS) + 1)
                  if state == expected_rows(model_after(arena, count))), None)
    demand(there is not None, "state", "not what any number of the steps makes")
    demand(there in (answered, answered + 1), "answered", f"{answered} answered, {there} are there")
    check_journal(folder, model_after(arena, there))
    if there < len(STEPS):
        status, _ = tracing.run(command(arena, STEPS[there:]), folder, arena.answer)
        demand(status == 0, "works", f"the rest ended with {status}")
    demand(rows_now(program, folder) == expected_rows(model_after(arena, len(STEPS))), "state",
           "after the rest")
    check_journal(folder, model_after(arena, len(STEPS)))
    check_verify(program, folder)
    return there


def points(arena, _subject):
    calls = trace(arena)
    return [("refused", None)] + [(call.label, i) for i, call in enumerate(calls)
                                  if tracing.is_change(call) and call.kind != "openat"]


def judge(arena, _subject, index):
    calls = trace(arena)
    arena.copy_fixture()
    if index is None:
        steps = [*STEPS[:REFUSED_AT], REFUSED, *STEPS[REFUSED_AT:]]
        status, _ = tracing.run(command(arena, steps), arena.folder, arena.answer)
        demand(status == 1, "typed", f"the refused step ended with {status}")
        there = go_on(arena)
        demand(there == REFUSED_AT, "decided", f"{there} steps, {REFUSED_AT} before the refused")
    else:
        arena.run_struck(command(arena, STEPS), calls, index, tracing.KILL)
        there = go_on(arena)
    return f"{there} of {len(STEPS)}"
