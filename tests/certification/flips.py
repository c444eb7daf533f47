# SPDX-License-Identifier: Apache-2.0
"""One bit flipped, in every file of a graph: all bytes of metadata, samples elsewhere.

What is found is named by verify. What is not found changes nothing that anybody reads.
"""

import json
import shutil

import checks
from checks import demand
from families import FAMILIES
from program import Failed

BLOCK, FRAME_HEADER = 4096, 168  # docs/formats/log.md
STEP, GROUP = 64, 16
# A graph with every kind of file: fragments, their adjacency, marks of deleted rows.
FAMILY = next(family for family in FAMILIES if family.name == "delete_nodes")
SUBJECTS = {"stamp": "FORMAT", "log": "log/[0-9]*", "spares": "log/[a-z]*", "names": "names/*",
            "fragments": "objects/fragments/*/*", "deletions": "objects/deletes/*/*",
            "adjacency": "objects/index/*/*", "state": "state/*", "checkpoints": "checkpoints/*/*"}
# Made again from the others, or without meaning: a flip may go unseen.
DERIVED = {"spares", "adjacency", "state"}


def prepare(arena):
    """The graph to strike. It is made once for each arena. Reading leaves it alone, but a state
    that is damaged is made again, in other files."""
    graph = arena.folder / "flipped/graph"
    if not graph.exists():
        arena.fresh(FAMILY)
        arena.again(FAMILY)
        arena.program.ask(["optimize", "graph", "--checkpoint"], arena.folder)
        graph.parent.mkdir()
        (arena.folder / "graph").rename(graph)
        shutil.copytree(graph / "state", arena.folder / "flipped/state")
    return graph


def restore_state(folder):
    """The files of the state as they were, if there are others now."""
    state, whole = folder / "graph/state", folder / "state"
    if {path.name for path in state.glob("*")} != {path.name for path in whole.glob("*")}:
        shutil.rmtree(state)
        shutil.copytree(whole, state)


def log_offsets(data):
    """The segment's header, the header of each frame, samples of what they hold. The last frame is
    exempt: damage there looks like a write that the crash cut short."""
    frames = [at for at in range(BLOCK, len(data), BLOCK) if data[at:at + 8] == b"BraidFrm"]
    offsets = set(range(0, frames[-1], STEP)) | set(range(160)) | set(range(BLOCK - 4, BLOCK))
    for frame in frames[:-1]:
        offsets.update(range(frame, frame + FRAME_HEADER))
    return sorted(offsets)


def arrow_metadata(data):
    """The magic, the footer, and the head of each message: a marker, a length, so many bytes."""
    def length_at(at):
        return int.from_bytes(data[at:at + 4], "little")
    footer = len(data) - 10 - length_at(len(data) - 10)
    offsets = set(range(8)) | set(range(footer, len(data)))
    for at in range(8, footer, 8):
        end = at + 8 + length_at(at + 4)
        if data[at:at + 4] == b"\xff" * 4 and end <= footer:
            offsets.update(range(at, end))
    return offsets


def offsets_of(subject, data):
    if subject == "log":
        return log_offsets(data)
    if subject == "spares":
        return list(range(0, len(data), 1 << 16))
    if len(data) < 256:
        return list(range(len(data)))
    metadata = (arrow_metadata(data) if subject == "fragments"
                else {*range(64), *range(len(data) - 64, len(data))})
    return sorted(set(range(0, len(data), STEP)) | metadata)


def points(arena, subject):
    """Groups of neighbours, by the number of the file: names are drawn anew in each run."""
    graph, found = prepare(arena), []
    for number, path in enumerate(sorted(graph.glob(SUBJECTS[subject]))):
        offsets = offsets_of(subject, path.read_bytes())
        for begin in range(0, len(offsets), GROUP):
            group = offsets[begin:begin + GROUP]
            found.append((f"file {number} from {group[0]}", (path, group)))
    return found


def judge(arena, subject, point):
    path, offsets = point
    whole, seen = path.read_bytes(), 0
    for offset in offsets:
        data = bytearray(whole)
        data[offset] ^= 1 << offset % 8
        path.write_bytes(data)
        try:
            seen += judge_flip(arena, subject, offset)
        finally:
            restore_state(arena.folder / "flipped")
            path.write_bytes(whole)
    return f"{seen} of {len(offsets)} found"


def judge_flip(arena, subject, offset):
    """Whether it was found."""
    program, folder = arena.program, arena.folder / "flipped"
    verdict = program.run(["verify", "graph", "--json"], folder)
    found = verdict.error is not None if not verdict.out else verdict.json["status"] != "ok"
    demand(found or subject in DERIVED, "silent", f"nobody saw the bit at {offset}")
    export = program.run(["export", "graph", "--json"], folder)
    if export.error is None:
        rows = checks.rows_of(json.loads(line) for line in export.out.splitlines())
        demand(rows == arena.after(FAMILY)["main"].rows(), "silent",
               f"other rows because of the bit at {offset}")
    elif subject in DERIVED:
        raise Failed("silent", f"{export.error} because of a bit at {offset} of what is derived")
    return found
