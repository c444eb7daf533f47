# SPDX-License-Identifier: Apache-2.0
"""The system calls that change a disk, as strace shows them, and how one of them is struck.

strace counts the calls of each thread apart. A call is therefore picked by the file it is about and
its number among those of its thread on that file; or, where the file's name is drawn anew each
time, by its number among all of its kind. Some calls can be picked by neither: they are counted.
"""

import dataclasses
import re
import subprocess

CHANGES = ("write pwrite64 writev pwritev pwritev2 fsync fdatasync sync_file_range rename renameat "
           "renameat2 unlink unlinkat rmdir mkdir mkdirat ftruncate truncate fallocate link linkat "
           "copy_file_range fchmod symlink symlinkat").split()
CALL = re.compile(r"^(\d+) +(\w+)\((.*)$")
DRAWN = re.compile(r"[0-9A-HJKMNP-TV-Z]{26}|(?<=/)[0-9a-f]{2}(?=/|$)|[0-9a-f]{64}")


@dataclasses.dataclass
class Call:
    thread: str
    kind: str                # the system call's name
    path: str                # the first file that it names, as strace can select it
    text: str                # all arguments
    number: int              # among the calls of this kind of its thread
    number_there: int        # and of these, among those with this path
    failed: bool = False

    @property
    def label(self):
        """What it is, the same in each run."""
        place = re.sub(r"^(/proc/thread-self/fd/\d+|(.*/)?graph)(?=/|$)", "", self.path).strip("/")
        place = DRAWN.sub("*", place if place != self.path.strip("/") else place.split("/")[-1])
        return f"{self.kind} {place or '.'} {self.number_there}"


def path_of(arguments):
    """The descriptor's file, or the first name as the program spelled it."""
    first = re.match(r"\d+<([^>]*)>", arguments)
    if first:
        return first.group(1)
    name = re.search(r'"([^"]*)"', arguments)
    return name.group(1) if name else ""


def read(trace):
    """The calls of a trace in their order."""
    calls, counts = [], {}
    for line in trace.splitlines():
        match = CALL.match(line)
        if not match:
            continue
        thread, kind, text = match.groups()
        path = path_of(text)
        for key in (thread, kind), (thread, kind, path):
            counts[key] = counts.get(key, 0) + 1
        calls.append(Call(thread, kind, path, text, counts[thread, kind],
                          counts[thread, kind, path], failed=" = -1 " in text))
    return calls


def run(command, folder, options, answer):
    """Runs the command under strace; its output goes to the file `answer`, its errors beside it.
    Gives status and trace."""
    trace = answer.with_name("trace")
    with open(answer, "wb") as out, open(answer.with_name("errors"), "wb") as err:
        done = subprocess.run(["strace", "-f", "-qq", "-o", trace, *options, *command], cwd=folder,
                              stdout=out, stderr=err, stdin=subprocess.DEVNULL, timeout=300,
                              check=False)
    return done.returncode, trace.read_text(errors="replace")


def record(command, folder, answer, status=0):
    """All calls of an undisturbed run that change the disk, or may make a file. It must end with
    that status."""
    kinds = ",".join([*CHANGES, "openat"])
    options = ["--seccomp-bpf", "-y", "-s", "16", "-e", f"trace={kinds}"]
    ended, trace = run(command, folder, options, answer)
    if ended != status:
        raise RuntimeError(f"undisturbed: {answer.with_name('errors').read_text()[:500]}")
    return read(trace)


def is_change(call):
    """Whether it changes the graph or answers. Names of threads are written, too: /proc."""
    if call.failed or (call.path.startswith("/proc/") and "thread-self" not in call.path):
        return False
    if call.kind == "sync_file_range" and ", 0, 0, 0" in call.text:
        return False  # RocksDB asks whether the call exists; of these arguments nothing can fail
    return call.kind != "openat" or "O_CREAT" in call.text


class Missed(Exception):
    """The run differed from the recorded one. It is tried again."""


class Unreachable(Exception):
    """strace cannot pick this call."""


def selector(calls, index):
    """(path or None, number) that strikes the call at `index` before any other."""
    call = calls[index]
    earlier = [other for other in calls[:index] if other.kind == call.kind]
    if not DRAWN.search(call.path):
        if not any(other.path == call.path and other.number_there == call.number_there
                   for other in earlier):
            return call.path, call.number_there
    if not any(other.number == call.number for other in earlier):
        return None, call.number
    raise Unreachable


def strike(call, selected, what):
    """Options of strace that do `what` (`signal=SIGKILL`, `error=EIO`, …) to the selected call."""
    path, number = selected  # (with --seccomp-bpf, strace 6.1 sends no signal)
    when = f"{number}+" if what.endswith("+") else number
    return [*(["-P", path] if path else []), "-e", f"trace={call.kind}",
            "-e", f"inject={call.kind}:{what.rstrip('+')}:when={when}"]
