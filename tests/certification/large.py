# SPDX-License-Identifier: Apache-2.0
"""A load larger than its memory, killed right before and right after it has confirmed its files.
Its input is gone when the next writer comes, who writes to the same table."""

import signal

import checks
import crashes
import takeover
import tracing
from checks import demand
from families import noise

# name: bytes of input, at least; memory
SIZES = {"2GB": (2 << 30, "1G"), "120MB": (120 << 20, "64M")}
NEXT_WRITER = ["mutate", "graph", "--json", "-e",
               'query q() { insert Person { slug: "l1-next", name: "Next", count: 1 } }']


def write_input(path, size):
    """People with the counts 0, 1, …; each knows the one with half its number. Gives how many."""
    people = 0
    with open(path, "w", encoding="ascii") as file:
        while file.tell() < size:
            file.write("".join(
                f'{{"type":"Person","data":{{"slug":"l{i}","name":"L","count":{i},'
                f'"note":"{i} {noise(i, 440)}"}}}}\n'
                f'{{"edge":"Knows","from":"l{i}","to":"l{i // 2}","data":{{}}}}\n'
                for i in range(people, people + 1000)))
            people += 1000
    return people


def points(_arena, _subject):
    return [("before_confirm", "abandoned"), ("after_confirm", "finished")]


def figures(arena):
    """People, the sum of their counts, edges, the sum of the counts where those end."""
    return [value for text in (
        "match { $p: Person } return { count($p) as n, sum($p.count) as s }",
        "match { $p: Person $p knows $q } return { count($q) as n, sum($q.count) as s }")
            for value in arena.program.ask(["query", "graph", "--json", "-e", text],
                                           arena.folder).json["rows"][0].values()]


def kill(arena, subject, name):
    """Gives how many people the load has."""
    size, memory = SIZES[subject]
    source = arena.folder / "large.jsonl"
    command = [arena.program.binary, "load", "graph", "--data", source.name, "--memory", memory,
               "--key", "key-large", "--json"]
    people = write_input(source, size)
    try:
        if subject not in arena.traces:
            arena.copy_fixture()
            arena.traces[subject] = tracing.record(command, arena.folder, arena.answer)
        calls = arena.traces[subject]
        arena.copy_fixture()
        groups = crashes.groups(calls)
        demand(len(groups) >= 3, "takeover", "the load was not confirmed")
        _arm, confirm, publish = groups[:3]
        index = confirm if name == "abandoned" else publish
        status = arena.run_struck(command, calls, index, tracing.KILL)
    finally:
        source.unlink()
    demand(status == -signal.SIGKILL and takeover.staged(arena), "takeover", "it had no files")
    return people


def judge(arena, subject, name):
    arena.copy_fixture()
    before = figures(arena)
    people = kill(arena, subject, name)
    arena.program.ask(NEXT_WRITER, arena.folder)

    takeover.check_told(arena, takeover.ENDS[name])
    is_there = name == "finished"
    demand(is_there or not takeover.staged(arena), "takeover", "files were left")
    loaded = range(people if is_there else 0)
    added = [len(loaded) + 1, sum(loaded) + 1, len(loaded), sum(i // 2 for i in loaded)]
    found = [now - then for now, then in zip(figures(arena), before)]
    demand(found == added, "state", f"{found} were added, expected {added}")
    checks.check_verify(arena.program, arena.folder)
    return is_there
