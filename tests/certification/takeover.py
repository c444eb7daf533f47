# SPDX-License-Identifier: Apache-2.0
"""What the next writer makes of a change by files of its own whose process died: one that was
confirmed is finished, without its input; any other is gone, and its files are."""

import crashes
from checks import demand
from tracing import KILL

INPUT = "input"
NEXT_WRITER = ["cleanup", "graph", "--json"]
# name of the point: outcome and state that `recovery list` must tell
ENDS = {"abandoned": ("rolled_back", "partial"), "finished": ("published", "confirmed"),
        "foreign": ("rolled_back", "foreign")}


def points(_arena, family):
    """`foreign` is the control: confirmed, and then a file is not what was confirmed."""
    names = {"staged": ["abandoned"], "confirmed": ["foreign", "finished"]}[family.route]
    return [(name, name) for name in names]


def objects(graph):
    return {path.relative_to(graph) for path in graph.glob("objects/**/*") if path.is_file()}


def staged(arena):
    """The files that the fixture has not, those of adjacency too."""
    return objects(arena.folder / "graph") - objects(arena.folder / arena.origin)


def spoil(arena):
    """One bit of the largest staged file."""
    path = max((arena.folder / "graph" / name for name in staged(arena) if name.suffix != ".adj"),
               key=lambda path: path.stat().st_size)
    with open(path, "r+b") as file:
        file.seek(path.stat().st_size // 2)
        byte = file.read(1)[0]
        file.seek(-1, 1)
        file.write(bytes([byte ^ 1]))


def abandon(arena, family, name):
    """Leaves the graph as the process does that dies before it publishes the change."""
    calls = arena.trace(family)
    arena.strike(family, crashes.groups(calls)[-1], KILL)
    demand(staged(arena), "takeover", "the change had no files")
    if name == "foreign":
        spoil(arena)


def check_told(arena, end):
    """`recovery list` has this one row."""
    told = arena.program.ask(["recovery", "list", "graph", "--json"], arena.folder).json["rows"]
    found = [(row["outcome"], row["state"]) for row in told]
    demand(found == [end], "takeover", f"told as {found}")


def judge(arena, family, name):
    abandon(arena, family, name)
    return judge_next_writer(arena, family, name)


def judge_next_writer(arena, family, name):
    for file in family.files:  # a merge has none
        (arena.folder / file).rename(arena.folder / f"{file}.{INPUT}")
    try:
        arena.program.ask(NEXT_WRITER, arena.folder)
    finally:
        for file in family.files:
            (arena.folder / f"{file}.{INPUT}").rename(arena.folder / file)
    # This comes first, because a reader would recover the graph too.
    demand(name == "finished" or not staged(arena), "takeover", f"files were left: {staged(arena)}")
    is_there = arena.look(family, arena.after(family))
    demand(is_there == (name == "finished"), "takeover", f"{name}, and there: {is_there}")
    check_told(arena, ENDS[name])
    return arena.settle(family, landed=is_there)
