# SPDX-License-Identifier: Apache-2.0
"""Starts, finds and stops the `braid serve` behind `braid.serve`.

The graph's private folder has the server's policy, the hashes of its tokens, its log and its
address. Tokens exist only in memory.
"""

import contextlib
import json
import os
import pathlib
import re
import select
import shutil
import subprocess
import tempfile
from typing import IO, Any, NamedTuple, cast

from . import errors
from ._handover import POLL_SECONDS, private_folder
from ._local import Local, writers_here
from ._remote import Remote

STOP_SECONDS = 30
_FILES = ("address.json", "identities.yaml", "identities.yaml.lock", "policy.yaml", "log")
_POLICY = """version: 1
rules:
  - id: agents
    allow: {actors: "*", actions: ["*"]}
  - id: administration-is-left-to-the-owner
    deny: {actors: "*", actions: [admin, reclaim, config_manage]}
"""
_OPTIONS = ("--json", "--listen=127.0.0.1:0", "--bolt=127.0.0.1:0", "--log-requests=none",
            "--shutdown-grace=2", "--query-timeout=0", "--transaction-idle-timeout=3600")
_NOT_INHERITED = ("BRAID_SERVER_BEARER_TOKEN", "OMNIGRAPH_SERVER_BEARER_TOKEN", "BRAID_GRAPH")


class Address(NamedTuple):
    url: str
    bolt_url: str
    process: int
    parent: int
    socket: str
    """Tells this server from any other that has had the graph."""


def _program() -> str:
    """That of the wheel, of the build tree, or on the PATH."""
    package = pathlib.Path(__file__).absolute().parent
    in_build_tree = [package.parents[1] / "bin/braid"] if package.parent.name == "python" else []
    for candidate in map(str, [package / "bin/braid", *in_build_tree, "braid"]):
        if found := shutil.which(candidate):
            return found
    raise errors.MissingDependencyError("the program braid was not found",
                                        remedy="install the wheel, or put braid on the PATH")


def _environment() -> dict[str, str]:
    return {name: value for name, value in os.environ.items()
            if not name.startswith(_NOT_INHERITED)}


def _error_in(printed: bytes, status: int) -> errors.Error:
    """The error that the program has printed last."""
    last = printed.strip().rpartition(b"\n")[2]
    with contextlib.suppress(ValueError, LookupError, TypeError):
        members = json.loads(last)
        return errors.from_response(json.dumps({**members, "error": members["message"]}).encode())
    return errors.UnavailableError(f"the program braid has ended with status {status}",
                                   output=printed[-2000:].decode(errors="replace"))


def _socket_identity(graph: str) -> str:
    status = os.stat(os.path.join(graph, "server.sock"))
    return f"{status.st_ino} {status.st_mtime_ns} {os.readlink('/proc/self/ns/net')}"


def _recorded(graph: str) -> Address | None:
    with contextlib.suppress(OSError, ValueError, TypeError):
        return Address(**json.loads((private_folder(graph) / "address.json").read_text()))
    return None


def _is_served(graph: str) -> bool:
    if remote := Remote.of_directory(graph, "", 0):
        remote.close()
    return remote is not None


def running_address(graph: str) -> Address | None:
    """None also for a server that has lost its parent, and so is about to stop."""
    with contextlib.suppress(OSError):
        if (address := _recorded(graph)) and address.socket == _socket_identity(graph):
            status = pathlib.Path(f"/proc/{address.process}/stat").read_bytes()
            parent = int(status.rpartition(b")")[2].split()[1])
            return address if parent == address.parent and _is_served(graph) else None
    return None


def add_token(graph: str, actor: str, branch: str | None) -> str:
    home = [] if branch is None else [b"--branch=" + branch.encode()]
    done = subprocess.run(
        [_program(), "identity", "add-token", "--json", b"--actor=" + actor.encode(), *home,
         private_folder(graph) / "identities.yaml"],
        stdin=subprocess.DEVNULL, capture_output=True, env=_environment(), check=False)
    if not done.stdout:  # the status is lost if SIGCHLD is ignored
        raise _error_in(done.stderr, done.returncode)
    return str(json.loads(done.stdout)["token"])


class TemporaryFolder:
    """Is removed when this process and its server have ended, even if they are killed."""

    def __init__(self) -> None:
        self.path = os.path.abspath(tempfile.mkdtemp(prefix="braid-"))
        self._remover = subprocess.Popen(
            ["/bin/sh", "-c", 'read -r _; command -p rm -rf -- "$0"', self.path], cwd="/",
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            start_new_session=True)
        self.pipe = cast(IO[bytes], self._remover.stdin)
        """The folder exists as long as a process has this open."""

    def remove(self) -> None:
        shutil.rmtree(self.path, ignore_errors=True)
        self._remover.kill()
        self._remover.wait()
        self.pipe.close()


def _graph_argument(graph: str) -> str:
    """The database `neo4j` selects the graph under either name."""
    name = os.path.basename(graph)
    is_plain = "=" not in graph and re.fullmatch(r"[A-Za-z][\w-]{0,50}(\.braid)?", name, re.ASCII)
    return graph if is_plain and name.removesuffix(".braid") != "system" else f"neo4j={graph}"


def _remove_files(graph: str) -> None:
    for name in _FILES:
        (private_folder(graph) / name).unlink(missing_ok=True)


def _locked(error: errors.Error, graph: str) -> errors.Error:
    if writers_here(graph):
        return errors.LockedError("a transaction or a call of this process still uses the graph",
                                  remedy="end it before calling braid.serve(), or raise wait")
    error.details["remedy"] = "call braid.serve() in the program that has the graph, or end it"
    return error


class Child:
    """The caller holds the graph's `handover` while it creates or stops one."""

    def __init__(self, graph: str, wait: float, temporary: TemporaryFolder | None) -> None:
        self._graph, folder = graph, private_folder(graph)
        _remove_files(graph)
        (folder / "policy.yaml").write_text(_POLICY)
        (folder / "identities.yaml").write_text("version: 1\n")
        (folder / "identities.yaml").chmod(0o600)
        words = [_program(), "serve", _graph_argument(graph), *_OPTIONS, f"--wait={wait:.3f}",
                 f"--parent={os.getpid()}", f"--policy={folder / 'policy.yaml'}",
                 f"--identities={folder / 'identities.yaml'}"]
        if imports := os.environ.get("BRAID_IMPORT_DIR"):
            words.append(f"--import-dir={imports}")
        self._leaving: set[Local] = set()
        try:
            self._hand_over()
            self.address = self._start(words, temporary)
        except BaseException:
            _remove_files(graph)
            raise
        finally:
            while self._leaving:
                self._leaving.pop().stay_if_open()

    def _hand_over(self) -> None:
        """Closes the idle connections of this process, whose handles then follow the graph."""
        for writer in writers_here(self._graph):
            self._leaving.add(writer)
            writer.hand_over(self._graph)

    def _start(self, words: list[str], temporary: TemporaryFolder | None) -> Address:
        with (private_folder(self._graph) / "log").open("wb") as log:
            # In a session of its own, it gets neither Ctrl-C nor a notebook's interrupt.
            self._process = subprocess.Popen(
                words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log,
                env=_environment(), start_new_session=True,
                pass_fds=[] if temporary is None else [temporary.pipe.fileno()])
        try:
            return self._record(self._announcement())
        except BaseException:
            self._process.kill()
            self._process.wait()
            raise

    def _announcement(self) -> Any:
        with cast(IO[bytes], self._process.stdout) as output:
            poll = select.poll()
            poll.register(output, select.POLLIN)
            while not poll.poll(POLL_SECONDS * 1000):
                self._hand_over()
            if line := output.readline():
                return json.loads(line)
        status = self._process.wait()
        error = _error_in((private_folder(self._graph) / "log").read_bytes(), status)
        raise _locked(error, self._graph) if isinstance(error, errors.LockedError) else error

    def _record(self, urls: Any) -> Address:
        if not _is_served(self._graph):
            raise errors.UnsupportedError("the graph's directory cannot hold a socket",
                                          remedy="move the graph to a local file system")
        address = Address(urls["url"], urls["bolt"], self._process.pid, os.getpid(),
                          _socket_identity(self._graph))
        (private_folder(self._graph) / "address.json").write_text(json.dumps(address._asdict()))
        return address

    def stop(self) -> None:
        """Does no harm without the `handover`, which may be unavailable."""
        self._process.terminate()
        try:
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(STOP_SECONDS)
        finally:
            self._process.kill()
            self._process.wait()

    def remove_files(self) -> None:
        if _recorded(self._graph) == self.address:
            _remove_files(self._graph)
