# SPDX-License-Identifier: Apache-2.0
"""The wall clock jumps: before a change, in the middle of one, or while the machine is down after
a crash. Within the bounds of docs/decisions/0014 all goes on; beyond them nothing is written."""

import contextlib
import pathlib
import shutil
import subprocess

import crashes
from checks import demand
from families import FAMILIES
from tracing import KILL

SOURCE = pathlib.Path(__file__).resolve().parents[1] / "txn/process/clock_shift.cc"
HOUR, DAY = 3600, 86400
JUMPS = {"20 h back": -20 * HOUR, "20 h ahead": 20 * HOUR, "300 d ahead": 300 * DAY}
BEYOND = {"2 d back": -2 * DAY, "400 d ahead": 400 * DAY}
EACH = 4  # of the readings in the middle of a change


def why_not(arena):
    """The library that tells the wrong time is made when first needed."""
    if not shutil.which("c++"):
        return "needs a compiler"
    library = arena.folder / "clock.so"
    if not library.exists():
        subprocess.run(["c++", "-std=c++20", "-shared", "-fPIC", SOURCE, "-o", library], check=True)
    return None


@contextlib.contextmanager
def jumped(arena, seconds, reading=1, **more):
    """The program reads a clock that jumps before its n-th reading."""
    honest = arena.program
    arena.program = honest.under(LD_PRELOAD=str(arena.folder / "clock.so"),
                                 BRAID_TEST_JUMP=f"{reading}:{seconds}", **more)
    try:
        yield
    finally:
        arena.program = honest


def readings(arena, family):
    """How often an undisturbed run reads the clock."""
    name = f"readings of {family.name}"
    if name not in arena.traces:
        arena.fresh(family)
        with jumped(arena, 0, BRAID_TEST_READINGS=str(arena.folder / "readings")):
            run(arena, family)
        arena.traces[name] = int((arena.folder / "readings").read_text())
    return arena.traces[name]


def points(arena, family):
    """Each jump before the change, the lawful ones while the machine is down, too. In the middle a
    family has every fourth reading, with another jump each; all families together have them all."""
    jumps = {**JUMPS, **(BEYOND if family.name != "init" else {})}  # a new graph has no time yet
    found = [(f"before, {name}", ("before", seconds)) for name, seconds in jumps.items()]
    found += [(f"while down, {name}", ("while down", seconds)) for name, seconds in JUMPS.items()]
    number = FAMILIES.index(family)
    for reading in range(2, readings(arena, family) + 1):
        turn, rest = divmod(reading + number, EACH)
        if rest == 0:
            name, seconds = list(jumps.items())[turn % len(jumps)]
            found.append((f"at reading {reading}, {name}", (reading, seconds)))
    return found


def run(arena, family):
    answer = arena.program.run(family.arguments(), arena.folder)
    arena.answer.write_text(answer.out)
    return answer


def judge(arena, family, point):
    when, seconds = point
    if when == "while down":
        index = crashes.boundary_point(arena.trace(family), family, "before_commit")
        arena.strike(family, index, KILL)
        return settle(arena, family, True, seconds)
    arena.fresh(family)
    with jumped(arena, seconds, reading=1 if when == "before" else when):
        answer = run(arena, family)
    if seconds in JUMPS.values():
        demand(answer.error is None, "works", answer.err[:300])
        # The graph has that time now: a clock set right by more than a day would be a jump itself.
        return settle(arena, family, True, seconds if abs(seconds) > DAY else 0)
    refused = ["unavailable"] if when == "before" else [None, "unavailable", "outcome_unknown"]
    demand(answer.error in refused, "typed", f"{answer.error} under a clock that cannot be right")
    landed = None if answer.error == "outcome_unknown" else answer.error is None
    return settle(arena, family, landed, 0)


def settle(arena, family, landed, seconds):
    """Judges under a clock that is wrong by so much."""
    with jumped(arena, seconds):
        return arena.settle(family, landed)
