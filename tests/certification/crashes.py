# SPDX-License-Identifier: Apache-2.0
"""SIGKILL at the four boundaries of a commit, and at every call that changes the disk."""

from checks import check_journal, demand
from families import IDLE_WRITER
from tracing import KILL, Missed, is_change, is_group

BLOCK = 4096  # of a log: docs/formats/log.md

BOUNDARIES = ("before_rows", "after_rows_before_metadata", "before_commit",
              "after_commit_before_ack")


def index_of(calls, holds, begin=0):
    return next(i for i in range(begin, len(calls)) if is_change(calls[i]) and holds(calls[i]))


def groups(calls):
    """The indexes of the writes of groups of records before the answer."""
    return [i for i in range(answer_point(calls)) if is_group(calls[i])]


def commit_point(calls, family):
    """The index of the write that decides about the change: once that is on the disk, it will be
    there. For a new graph that is its stamp, otherwise the last group of records before the answer,
    or the one before it, which confirms the change."""
    if family.name == "init":
        return max(i for i in range(answer_point(calls)) if calls[i].kind == "pwrite64"
                   and calls[i].path.endswith("/FORMAT.new"))
    return groups(calls)[-2 if family.route == "confirmed" else -1]


def answer_point(calls):
    return index_of(calls, lambda call: call.kind == "write" and call.path.endswith("/answer"))


def becomes_visible(calls, family):
    """The index of the first call before which a process may die with the change in place."""
    point = commit_point(calls, family)
    if family.name == "init":
        point = index_of(calls, lambda call: call.kind == "rename", point)
    return point + 1


def first_effect(calls, family):
    """The index of the first call that writes rows, or what will hold them."""
    commit = commit_point(calls, family)
    places = (i for i in range(commit) if is_change(calls[i])
              and ("/objects/" in calls[i].path or calls[i].place == "log"))
    return next(places, commit)


def next_sync(calls, family, begin):
    """The index of the committing thread's first sync from there on; RocksDB's may come between.
    It must come before the answer, and be of what was written: a sync of any other file takes the
    change to a test's disk as well, and to a real one only by luck."""
    written = calls[commit_point(calls, family)]
    is_renamed = family.name == "init" and begin >= becomes_visible(calls, family)
    path = written.path.rpartition("/")[0] if is_renamed else written.path
    syncs = [i for i in range(begin, answer_point(calls)) if is_change(calls[i])
             and calls[i].kind in ("fdatasync", "fsync") and calls[i].thread == written.thread]
    demand(syncs and calls[syncs[0]].path == path, "answered", f"before a sync of {path}")
    return syncs[0]


def boundary_point(calls, family, name):
    """The index of the call at which the process is killed."""
    if name == "before_rows":
        return first_effect(calls, family)
    if name == "after_rows_before_metadata":
        return next_sync(calls, family, commit_point(calls, family))
    if name == "before_commit":
        return next_sync(calls, family, becomes_visible(calls, family))
    return answer_point(calls)


def last_write(path):
    """(offset, size) of what may have been torn: the last frame of a log, or a whole file."""
    data = path.read_bytes()
    if path.suffix != ".seg":
        return 0, len(data)
    frames = [at for at in range(BLOCK, len(data), BLOCK) if data[at:at + 8] == b"BraidFrm"]
    if not frames or data[frames[-1] + 8] != 1:
        raise Missed("another frame came behind the group: an idle log seals itself")
    return frames[-1], len(data[frames[-1]:].rstrip(b"\0"))


def tear(folder, call):
    """Leaves the first half of what the call wrote, as a power cut may."""
    path = folder / "graph" / call.path.split("/graph/", 1)[1]
    offset, size = last_write(path)
    with open(path, "r+b") as file:
        file.seek(offset + size // 2)
        file.write(bytes(size - size // 2))


def types_of_records(arena):
    arena.program.ask(IDLE_WRITER, arena.folder)
    return [record.kind for record in check_journal(arena.folder, arena.model).values()]


def check_maintenance(arena, family, landed):
    """Neither rows nor a receipt tell whether it is there: its records do, one a group."""
    arena.look(family, arena.model)
    made = types_of_records(arena)[arena.records_count:]
    is_there = len(made) == len(groups(arena.trace(family))) and made[-1:] == [family.record]
    demand(is_there == landed, "decided", f"records of the types {made}")


def check_format_synced(calls):
    """The raised format is on the disk before the first group is written. A kill cannot show it."""
    kinds = [call.kind for call in calls[:groups(calls)[0]]
             if is_change(call) and call.place == "FORMAT" and call.kind != "openat"]
    demand("pwrite64" in kinds and kinds[-1] in ("fdatasync", "fsync"), "format",
           f"before the first group FORMAT has only had {kinds}")


def judge_boundary(arena, family, name):
    """One of the four, or a control: the change undisturbed, or refused."""
    calls = arena.trace(family)
    arena.fresh(family)
    if arena.raises_format(family):
        check_format_synced(calls)
    if name == "undisturbed":
        arena.answer.write_text(arena.program.ask(family.arguments(), arena.folder).out)
    elif name == "refused":
        arena.refuse(family)
        arena.answer.write_bytes(b"")
    else:
        arena.strike(family, boundary_point(calls, family, name), KILL)
    if name == "after_rows_before_metadata":
        tear(arena.folder, calls[commit_point(calls, family)])
    landed = name in ("undisturbed", *BOUNDARIES[2:])
    if family.record:
        check_maintenance(arena, family, landed)
    arena.settle(family, landed)
    return landed


def boundaries(_arena, _family):
    return [(name, name) for name in ("undisturbed", "refused", *BOUNDARIES)]


def kills(arena, family):
    """The points of the second part: all calls that change the disk. Making an empty file is seen
    from the call after it."""
    calls = arena.trace(family)
    return [(call.label, i) for i, call in enumerate(calls)
            if is_change(call) and call.kind != "openat"]


def judge_kill(arena, family, index):
    calls = arena.trace(family)
    arena.strike(family, index, KILL)
    if calls[index].thread != calls[commit_point(calls, family)].thread:
        return arena.settle(family)  # nobody knows how far the other thread was
    return arena.settle(family, landed=index >= becomes_visible(calls, family))
