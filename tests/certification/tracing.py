# SPDX-License-Identifier: Apache-2.0
"""The system calls that change a disk, as striker.cc shows them, and how one of them is struck.

A call is named by its kind, its file, and its number among those like it: of the first thread, or
of all others together. What differs from run to run in a file's name is left out. The striker finds
the call by that name; its trace is then read like any other, and must show that call struck.
"""

import collections
import contextlib
import contextvars
import dataclasses
import errno
import pathlib
import re
import shutil
import signal
import subprocess

SOURCE = pathlib.Path(__file__).resolve().with_name("striker.cc")
DRAWN = re.compile(r"[0-9A-HJKMNP-TV-Z]{26}|(?<=/)[0-9a-f]{2}(?=/|$)|(?:[0-9a-f]{32}){1,2}")
# RocksDB numbers its files as its threads happen to ask.
VARYING = re.compile(rf"{DRAWN.pattern}|(?<=[/-])\d{{6}}(?=\.|$)")

# What is done to a call. With a `+` behind it an error lasts: for that kind of call, all threads
# and all files of the graph.
KILL = "SIGKILL"
LIE = "lie+"  # from this sync on, syncs of all kinds say that they are done, and do nothing
ERRORS = {"EIO": errno.EIO, "ENOSPC": errno.ENOSPC, "lie": 0}
GROUP = b"BraidFrm\1\0"  # the first bytes of a commit group

striker = None  # prepare()
order = contextvars.ContextVar("order", default="free")  # each worker has its own


@contextlib.contextmanager
def attempt(number):
    """Threads run as they will the first time. Each second time the background goes first: then the
    calls come that the end of the process mostly cuts off."""
    token = order.set("others_first" if number % 2 else "free")
    try:
        yield
    finally:
        order.reset(token)


def prepare(folder, built=None):
    """Makes the striker in that folder, unless one is built. Gives the reason why this machine
    cannot use it, if any."""
    global striker
    if not built and not shutil.which("c++"):
        return "needs a compiler"
    striker, trace = built or folder / "striker", folder / "trace"
    build = [] if built else [["c++", "-std=c++20", SOURCE, "-o", striker]]
    for command in (*build, [striker, trace, "free", "--", "true"]):
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            return done.stderr.strip()[:500] or f"{command[0]} ended with {done.returncode}"
    return None if trace.read_text() == "0\n" else done.stderr.strip()


@dataclasses.dataclass
class Call:
    thread: int              # 0: the first
    kind: str                # the system call's name
    path: str                # the first file that it names
    arguments: list
    head: bytes              # of what it writes
    result: int              # None: it never returned
    is_struck: bool
    place: str               # the path, the same in each run and folder
    pattern: str             # matches the paths with that place
    number: int = 0

    @property
    def label(self):
        """What it is, the same in each run."""
        return f"{self.kind} {self.place} {self.number}{' background' if self.thread else ''}"


def literal(path):
    return re.sub(r"[][*?\\]", r"\\\g<0>", path)


def place_of(path, graph):
    """Call.place and Call.pattern."""
    if path.startswith("socket:"):
        return "socket", "socket:*"
    if path in (str(graph), str(graph.parent)):
        return "." if path == str(graph) else "..", literal(path)
    if path.startswith(f"{graph}/"):
        name, before = path[len(str(graph)) + 1:], literal(f"{graph}/")
    else:
        name = path.rpartition("/")[2]
        before = literal(path.removesuffix(name))
    return (VARYING.sub("*", name),
            before + VARYING.sub(lambda found: "?" * len(found[0]), literal(name)))


def read(lines, graph):
    """The calls of a trace in their order."""
    calls, counts = [], collections.Counter()
    for line in lines:
        thread, kind, struck, result, arguments, head, path = line.split("\t", 6)
        call = Call(int(thread), kind, path, [int(word) for word in arguments.split()],
                    bytes.fromhex(head), None if result == "?" else int(result), struck == "1",
                    *place_of(path, graph))
        alike = call.thread == 0, kind, call.pattern
        counts[alike] += 1
        call.number = counts[alike]
        calls.append(call)
    return calls


def run(command, folder, answer, aim=()):
    """Runs the command under the striker; its output goes to the file `answer`, its errors beside
    it. Gives status and calls."""
    trace, errors = answer.with_name("trace"), answer.with_name("errors")
    with open(answer, "wb") as out, open(errors, "wb") as err:
        done = subprocess.run([striker, trace, order.get(), *aim, "--", *command], cwd=folder,
                              stdout=out, stderr=err, stdin=subprocess.DEVNULL, timeout=300,
                              check=False)
    if done.returncode != 0:
        raise RuntimeError(f"the striker ended with {done.returncode}: {errors.read_text()[-500:]}")
    return read_trace(trace, folder)


def read_trace(trace, folder):
    *lines, status = trace.read_text(errors="replace").splitlines()
    return int(status), read(lines, folder.resolve() / "graph")


def record(command, folder, answer, status=0):
    """All calls of an undisturbed run that change the disk, or may make a file. It must end with
    that status."""
    ended, calls = run(command, folder, answer)
    if ended != status:
        raise RuntimeError(f"undisturbed: {answer.with_name('errors').read_text()[:500]}")
    return calls


def is_message(call):
    return call.kind in ("sendto", "sendmsg")


def is_change(call):
    """Whether it changes the graph or answers. Names of threads are written, too: /proc."""
    if (call.result or 0) < 0 or call.path.startswith("/proc/") or is_message(call):
        return False
    # RocksDB asks whether this call exists; of these arguments nothing can fail.
    return call.kind != "sync_file_range" or call.arguments[1:4] != [0, 0, 0]


def is_group(call):
    """Whether it writes a group of records: docs/formats/log.md."""
    return (call.kind == "pwrite64" and call.place.startswith("log/")
            and call.head.startswith(GROUP))


class Missed(Exception):
    """The run differed from the recorded one. It is tried again."""


def identity(calls, index):
    """The call's name, and how far its thread is in the log: verdicts rest on both."""
    call = calls[index]
    groups = sum(is_group(other) for other in calls[:index + 1] if other.thread == call.thread)
    return f"{call.label} at group {groups}"


def aim_at(call, what, folder):
    """The striker's arguments."""
    effect = "kill" if what == KILL else str(ERRORS[what.rstrip("+")])
    graph = str(folder.resolve() / "graph")
    kinds = "*sync*" if what == LIE else call.kind
    files = literal(graph) + "*" if call.path.startswith(graph) else call.pattern
    return [call.kind, call.pattern, "others" if call.thread else "first", str(call.number), effect,
            f"{kinds} {files}" if what.endswith("+") else ""]


def strike(command, folder, answer, recorded, index, what):
    """Runs the command, and does `what` to that one of its recorded calls. Gives the status, if the
    trace proves that it was done; else Missed."""
    status, calls = run(command, folder, answer, aim_at(recorded[index], what, folder))
    hit = next((i for i, call in enumerate(calls) if call.is_struck), None)
    if hit is None:
        raise Missed("the call did not come")
    if identity(calls, hit) != identity(recorded, index):
        raise Missed(f"{identity(calls, hit)} came for {identity(recorded, index)}")
    result = None if what == KILL else -ERRORS[what.rstrip("+")]
    if calls[hit].result != result or (what == KILL and status != -signal.SIGKILL):
        raise Missed(f"the call gave {calls[hit].result}, and the process ended with {status}")
    return status
