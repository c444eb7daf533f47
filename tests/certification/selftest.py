# SPDX-License-Identifier: Apache-2.0
"""Each assertion of checks.NAMES, shown red on a planted fault: a harness that cannot fail proves
nothing. What lies is either the program, through a wrapper, or the disk. And the striker, shown to
strike the call that it is told and no other, on a program whose every call is known."""

import dataclasses
import shutil
import sys

import checks
import clocks
import crashes
import flips
import journal
import matrix
import servers
import streams
import takeover
import tracing
from families import FAMILIES
from program import Failed

FAMILY = FAMILIES[0]
STAGED = next(family for family in FAMILIES if family.name == "load_staged")
CLEANUP = next(family for family in FAMILIES if family.name == "cleanup")
BATCH = next(family for family in FAMILIES if family.name == "kv_batch_later")
FIRST_STAGED_BATCH = next(family for family in FAMILIES if family.name == "kv_batch_staged")
FIRST_PUT = next(family for family in FAMILIES if family.name == "kv_put")
MERGE = next(family for family in FAMILIES if family.name == "merge_delete")
SCHEMA_CHANGE = next(family for family in FAMILIES if family.name == "schema_apply")
TAG = next(family for family in FAMILIES if family.name == "tag_create")
RESOLVE = next(family for family in FAMILIES if family.name == "resolve")

# name of the assertion: what a wrapper does before it hands over to the program ($BRAID)
LIARS = {
    "signal": '[ "$1" != export ] || kill -SEGV $$',
    "typed": '[ "$1" != branch ] || { echo oops >&2; exit 1; }',
    "works": """[ "$1" != mutate ] || { echo '{"code":"io_error"}' >&2; exit 6; }""",
    "state": '[ "$1" != export ] || { "$BRAID" "$@" | sed 3d; exit 0; }',
    "rebuilt": '[ "$1" != export ] || [ -d graph/state ] || { "$BRAID" "$@" | sed 3d; exit 0; }',
    "rebuilt: receipts": '[ "$1" != mutate ] || [ -d graph/state ] || '
                         '{ "$BRAID" "$@" | sed s/true/false/; exit 0; }',
    "receipt": '[ "$1" != mutate ] || { shift 4; set -- mutate graph -e "$LAST" --json; }',
    "chain": """[ "$1" != log ] || { "$BRAID" "$@" | sed 's/"record_hash":"../&00/'; exit 0; }""",
}


def lie(arena, line, judge):
    """Judges with a wrapper in the program's place, which does `line` first."""
    text = FAMILY.command[-1].replace("'", "'\\''")
    wrapper = arena.folder / "wrapper"
    wrapper.write_text(f"#!/bin/sh\nBRAID='{arena.program.binary}'\nLAST='{text}'\n{line}\n"
                       'exec "$BRAID" "$@"\n')
    wrapper.chmod(0o755)
    honest, arena.program = arena.program, type(arena.program)(wrapper)
    try:
        judge()
    finally:
        arena.program = honest


def lie_about_a_change(arena, name):
    arena.answer.write_bytes(b"")
    lie(arena, LIARS[name], lambda: arena.settle(FAMILY))


def show_another_graph(arena, is_there):
    """Readers are shown a graph with the change if this one lacks it, and the other way round."""
    other = arena.folder / "other"
    if not is_there:
        arena.again(FAMILY)
    shutil.rmtree(other, ignore_errors=True)
    shutil.copytree(arena.folder / "graph", other)
    arena.fresh(FAMILY)
    arena.answer.write_text(arena.program.ask(FAMILY.arguments(), arena.folder).out
                            if is_there else "")
    lie(arena, '[ "$1" != export ] || { shift 2; set -- export other "$@"; }',
        lambda: arena.settle(FAMILY, landed=is_there))


def clean_nothing_up(arena):
    arena.trace(CLEANUP)
    lie(arena, """[ "$1" != cleanup ] || exec echo '{}'""",
        lambda: crashes.judge_boundary(arena, CLEANUP, "undisturbed"))


def lose_what_was_answered(arena):
    """The answer came before the sync, and the power went."""
    arena.answer.write_text(arena.program.ask(FAMILY.arguments(), arena.folder).out)
    arena.fresh(FAMILY)
    arena.settle(FAMILY)


def sync_amiss(arena, is_late):
    """The committing thread syncs another file, or the right one after the answer."""
    calls = list(arena.trace(FAMILY))
    at, answer = (crashes.boundary_point(calls, FAMILY, name) for name in crashes.BOUNDARIES[2:])
    if is_late:
        calls.insert(answer, calls.pop(at))
    else:
        calls[at] = dataclasses.replace(calls[at], path=calls[at].path + ".other")
    crashes.boundary_point(calls, FAMILY, "before_commit")


def lose_a_write(arena):
    """The group never reaches the file, and is taken for written."""
    calls = arena.trace(FAMILY)
    commit = crashes.commit_point(calls, FAMILY)
    arena.strike(FAMILY, commit, tracing.KILL)
    arena.settle(FAMILY, landed=True)


def forge_a_name(arena):
    """Damage that only verify looks for."""
    next((arena.folder / "graph/names").iterdir()).write_text("somebody else")
    arena.answer.write_bytes(b"")
    arena.settle(FAMILY)


def overlook_damage(arena):
    """verify says that all is well, whatever it read."""
    point = flips.points(arena, "fragments")[0][1]
    lie(arena, """[ "$1" != verify ] || exec echo '{"status":"ok"}'""",
        lambda: flips.judge(arena, "fragments", point))


def forge_records(arena, forge, family=FAMILY):
    """The log's records as an engine with another fault would write them."""
    arena.fresh(family)
    arena.again(family)
    records = journal.read(arena.folder)
    forge([record for record in records.values() if record.events])
    checks.check_records(records, arena.after(family))


def swap_events(commits):
    commits[1].events, commits[2].events = commits[2].events, commits[1].events


def make_older(commits):
    commits[-1].committed_ms = commits[0].committed_ms - 1


def forget_the_branch(commits):
    """Each event names the one before it, of whatever branch."""
    for commit in commits[1:]:
        commit.events[0].previous = commit.events[0].sequence - 1


def forge_key_event(arena, **fields):
    """The batch's event of the key-value store has these fields."""
    forge_records(arena, lambda commits: vars(commits[-1].events[-1]).update(fields), BATCH)


def forge_an_effect(commits):
    commits[-1].effects = [(*commits[-1].effects[0][:3], "another value")]


def show_half_a_batch(arena, old_part):
    """The commands that match `old_part` read the graph as it was before the batch."""
    arena.fresh(BATCH)
    arena.answer.write_text(arena.program.ask(BATCH.arguments(), arena.folder).out)
    lie(arena, f'case "$1 $2" in {old_part}) set -- $(echo "$@" | sed s/graph/fixture2/);; esac',
        lambda: arena.settle(BATCH))


def show_the_old_schema(arena):
    arena.fresh(SCHEMA_CHANGE)
    arena.answer.write_text(arena.program.ask(SCHEMA_CHANGE.arguments(), arena.folder).out)
    lie(arena, '[ "$1 $2" != "schema show" ] || set -- $(echo "$@" | sed s/graph/fixture1/)',
        lambda: arena.settle(SCHEMA_CHANGE))


def lose_a_resolution(arena):
    arena.fresh(RESOLVE)
    arena.answer.write_bytes(b"")
    arena.settle(RESOLVE, landed=True)


def rebuild_without_keys(arena):
    arena.fresh(BATCH)
    arena.again(BATCH)
    lie(arena, """[ "$2" != scan ] || [ -d graph/state ] || exec echo '{"rows":[]}'""",
        lambda: checks.check_rebuilt(arena.program, arena.folder, arena.after(BATCH)))


def keep_the_format(arena, family, group):
    """The process dies before that group is written, or after all, and the format is old."""
    checks.demand(arena.raises_format(family), "selftest", f"{family.name} raises no format")
    calls = arena.trace(family)
    arena.strike(family, [*crashes.groups(calls), crashes.answer_point(calls)][group], tracing.KILL)
    checks.stamp(arena.folder, arena.before(family).format)
    arena.settle(family)


def sync_the_format_amiss(arena, family, is_late):
    """FORMAT is synced after the first group, or never."""
    calls = arena.trace(family)
    syncs = [call for call in calls if call.place == "FORMAT" and "sync" in call.kind]
    checks.demand(syncs, "selftest", f"{family.name} raises no format")
    calls = [call for call in calls if call not in syncs]
    if is_late:
        at = crashes.groups(calls)[0] + 1
        calls[at:at] = syncs
    crashes.check_format_synced(calls)


def lose_a_stream(arena):
    """All was answered, and is gone."""
    streams.trace(arena)
    arena.copy_fixture()
    arena.answer.write_text('{"sequence":1}\n')
    streams.go_on(arena)


def leave_it_to_nobody(arena):
    """No writer looks for what dead ones left."""
    lie(arena, """[ "$1" != cleanup ] || exec echo '{}'""",
        lambda: takeover.judge(arena, STAGED, "abandoned"))


def take_any_clock(arena):
    clocks.why_not(arena)
    lie(arena, '[ "$1" != mutate ] || set -- "$@" --accept-clock',
        lambda: clocks.judge(arena, FAMILY, ("before", clocks.BEYOND["400 d ahead"])))


def leave_a_file(arena):
    stray = arena.folder / "graph/objects/fragments/stray.arrow"
    stray.write_bytes(b"nobody's")
    arena.answer.write_bytes(b"")
    arena.settle(FAMILY)


# Each under the name of the assertion that must be red; behind a colon what sets it apart.
# The assertion, and the command whose output a sed script falsifies.
MATRIX_LIARS = {
    "state": ("kv scan", 's/"v"/"w"/'),
    "decided": ("kv cas", 's/"replayed":false/"replayed":true/'),
    "receipt": ("kv cas", 's/"version":2/"version":3/'),
    "chain": ("log graph", 's/"record_hash":"/&0/'),
    "outbox": ("outbox status", 's/"cursor":1/"cursor":0/'),
    "rebuilt": ("projection audit", "s/step-0/'$$'/"),
}


def lie_to_the_matrix(arena, name):
    trial = matrix.trial_of(arena, "key_value")
    command, script = MATRIX_LIARS[name]

    def judge_with_wrapper():
        trial.program = arena.program
        matrix.judge(arena, "key_value", "refused")

    try:
        lie(arena, f"""[ "$1 $2" != '{command}' ] || {{ out=$("$BRAID" "$@") || exit; """
                   f"""printf '%s\\n' "$out" | sed '{script}'; exit; }}""", judge_with_wrapper)
    finally:
        trial.program = arena.program


def lose_served_writes(arena):
    with servers.serving(arena) as address:
        sent = servers.write_at_once(address)
    arena.copy_fixture()
    servers.settle_concurrent(arena, sent)


def serve_half_a_write(arena):
    increment = servers.STATEMENT.splitlines()[0]
    arena.program.ask(["mutate", "graph", "-e", increment], arena.folder)
    servers.settle_concurrent(arena, {servers.KEYS[0][0]: None})


FAULTS = {
    **{f"{name}: the matrix": lambda arena, name=name: lie_to_the_matrix(arena, name)
       for name in MATRIX_LIARS},
    **{name: lambda arena, name=name: lie_about_a_change(arena, name) for name in LIARS},
    "answered": lose_what_was_answered,
    "answered: another file is synced": lambda arena: sync_amiss(arena, is_late=False),
    "answered: the sync comes late": lambda arena: sync_amiss(arena, is_late=True),
    "answered: a stream": lose_a_stream,
    "answered: a server": lose_served_writes,
    "answered: a server does not sync": lambda arena: servers.deciding_group(
        [call for call in servers.trace(arena, FAMILY.name) if call.kind != "fdatasync"], FAMILY),
    "state: half of a served write": serve_half_a_write,
    "decided": lose_a_write,
    "decided: maintenance": clean_nothing_up,
    "seen: what was refused": lambda arena: show_another_graph(arena, is_there=False),
    "seen: not what was answered": lambda arena: show_another_graph(arena, is_there=True),
    "outbox: a hole": lambda arena: forge_records(arena, lambda commits: commits[1].events.clear()),
    "outbox: order": lambda arena: forge_records(arena, swap_events),
    "outbox: twice": lambda arena: forge_records(
        arena, lambda commits: commits[1].events.append(commits[1].events[0])),
    "outbox: branches": lambda arena: forge_records(arena, forget_the_branch),
    "outbox: a hole of a domain": lambda arena: forge_key_event(arena, sequence=5),
    "outbox: a key of the graph": lambda arena: forge_key_event(arena, scope=journal.OF_A_GRAPH),
    "outbox: a key with a version": lambda arena: forge_key_event(arena, version=5),
    "state: rows without the key": lambda arena: show_half_a_batch(arena, "kv\\ scan"),
    "state: the key without rows": lambda arena: show_half_a_batch(arena, "export*"),
    "state: another key in the log": lambda arena: forge_records(arena, forge_an_effect, BATCH),
    "state: rows without their schema": show_the_old_schema,
    "state: a merge with one parent": lambda arena: forge_records(
        arena, lambda commits: commits[-1].parents.pop(), MERGE),
    "state: a merge that keeps its source": lambda arena: forge_records(
        arena, lambda commits: setattr(commits[-1], "deleted", None), MERGE),
    "decided: a resolution": lose_a_resolution,
    "format: a tag": lambda arena: keep_the_format(arena, TAG, -1),
    "rebuilt: keys": rebuild_without_keys,
    "format: a transaction": lambda arena: keep_the_format(arena, FIRST_PUT, -1),
    "format: an intent": lambda arena: keep_the_format(arena, FIRST_STAGED_BATCH, -2),
    "format: not synced": lambda arena: sync_the_format_amiss(arena, FIRST_PUT, is_late=False),
    "format: synced late": lambda arena: sync_the_format_amiss(arena, TAG, is_late=True),
    "takeover": leave_it_to_nobody,
    "time": lambda arena: forge_records(arena, make_older),
    "typed: any clock": take_any_clock,
    "verify": forge_a_name,
    "silent": overlook_damage,
    "strays": leave_a_file,
}
assert {name.split(":")[0] for name in FAULTS} == set(checks.NAMES), "nothing shows it red"


# Writes a letter a call, each of the four words by another thread than the last; capitals go to a
# second file. It answers the errors that it met. Its arguments: the first file's name, the words.
WRITER = """
import errno, os, sys, threading
files = [os.open(f"graph/state/{name}", os.O_WRONLY | os.O_CREAT) for name in (sys.argv[1], "more")]
errors = []
def write(word):
    for letter in word:
        try:
            os.write(files[letter.isupper()], letter.encode())
        except OSError as error:
            errors.append(f"{letter}:{errno.errorcode[error.errno]}")
write(sys.argv[2])
for word in sys.argv[3:5]:
    thread = threading.Thread(target=write, args=(word,))
    thread.start()
    thread.join()
write(sys.argv[5])
print(*errors, end="")
"""
WORDS = "ab cXd ef gY"
SECOND, THIRD = "write state/*.sst 2 background", "write state/*.sst 3 background"
# name: the call, what is done to it, the words; then status, what is in the files, the answer
STRIKES = {
    "kills a second thread": (SECOND, tracing.KILL, WORDS, (-9, "abcX", "")),
    "kills a third thread": (THIRD, tracing.KILL, WORDS, (-9, "abcdX", "")),
    "kills the first thread": ("write state/*.sst 3", tracing.KILL, WORDS, (-9, "abcdefX", "")),
    "fails once": (SECOND, "EIO", WORDS, (0, "abcefgXY", "d:EIO")),
    "fails from then on": (THIRD, "ENOSPC+", WORDS,
                           (0, "abcdX", "e:ENOSPC f:ENOSPC g:ENOSPC Y:ENOSPC")),
    "misses what does not come": (THIRD, tracing.KILL, "ab c d efg", "missed"),
}


def writer(arena, file, words):
    shutil.rmtree(arena.folder / "graph", ignore_errors=True)
    (arena.folder / "graph/state").mkdir(parents=True)
    return [sys.executable, "-IS", "-c", WRITER, file, *words.split()]


def judge_striker(arena, label, what, words, expected):
    """The struck run's file has another number than the recorded one's."""
    calls = tracing.record(writer(arena, "000007.sst", WORDS), arena.folder, arena.answer)
    index = [call.label for call in calls].index(label)
    try:
        status = arena.run_struck(writer(arena, "000008.sst", words), calls, index, what)
        files = sorted((arena.folder / "graph/state").iterdir())
        found = status, "".join(file.read_text() for file in files), arena.answer.read_text()
    except tracing.Missed:
        found = "missed"
    checks.demand(found == expected, "selftest", f"{what} at {label}: {found}, expected {expected}")
    return "as told"


def miss_another_group(arena):
    """A call of the right name at another place of the log is not the call."""
    calls = list(arena.trace(FAMILY))
    commit = crashes.commit_point(calls, FAMILY)
    calls.insert(commit, calls[commit])
    arena.fresh(FAMILY)
    try:
        arena.run_struck(arena.command(FAMILY), calls, commit + 1, tracing.KILL)
    except tracing.Missed as missed:
        if "at group 1 came for" in str(missed):
            return "as told"
    raise Failed("selftest", "the first group was taken for the second")


def pass_over_a_foreign_sync(arena):
    """Another thread syncs between the write of a group and its sync: no boundary is there."""
    calls = list(arena.trace(FAMILY))
    commit = crashes.commit_point(calls, FAMILY)
    own = calls[crashes.boundary_point(calls, FAMILY, "before_commit")]
    calls.insert(commit + 1, dataclasses.replace(own, thread=own.thread + 1))
    for name in ("after_rows_before_metadata", "before_commit"):
        found = calls[crashes.boundary_point(calls, FAMILY, name)]
        checks.demand(found is own, "selftest", f"{name} is at {found.label}")
    return "as told"


# Ends while a thread that it has woken is still at work.
HASTY = """
import hashlib, os, threading
def work():
    hashlib.pbkdf2_hmac("sha256", b"", b"", 20_000)
    os.mkdir("graph/late")
threading.Thread(target=work).start()
os._exit(0)
"""


def let_the_background_win(arena):
    """The first thread does not wait without end: a busy machine may need another try."""
    for _ in range(5):
        arena.copy_fixture()
        with tracing.attempt(1):
            calls = tracing.record([sys.executable, "-IS", "-c", HASTY], arena.folder, arena.answer)
        if [call.label for call in calls] == ["mkdir late 1 background"]:
            return "as told"
    raise Failed("selftest", "the first thread did not wait")


STRIKER = {
    **{name: lambda arena, name=name: judge_striker(arena, *STRIKES[name]) for name in STRIKES},
    "misses another group": miss_another_group,
    "passes over a foreign sync": pass_over_a_foreign_sync,
    "lets the background win": let_the_background_win,
}


def points(_arena, subject):
    names = FAULTS if subject == "harness" else STRIKER
    return [(name, name) for name in names]


def judge(arena, subject, name):
    return judge_fault(arena, name) if subject == "harness" else STRIKER[name](arena)


def judge_fault(arena, name):
    arena.trace(FAMILY)  # green while nothing is planted
    arena.fresh(FAMILY)
    try:
        FAULTS[name](arena)
    except Failed as failed:
        if failed.name == name.split(":")[0]:
            return "red"
        raise Failed("selftest", f"expected {name} to be red, found {failed}") from None
    finally:
        shutil.rmtree(arena.folder / "graph", ignore_errors=True)
    raise Failed("selftest", f"{name} stayed green")
