# SPDX-License-Identifier: Apache-2.0
"""A server for Neo4j's drivers and frameworks, which ends with this process."""

import atexit
import contextlib
import os
import pathlib
import re
import weakref

from . import _open, errors
from ._backend import milliseconds
from ._directory import WAIT_SECONDS
from ._graph import Graph
from ._handover import handover, make_private_folder
from ._launcher import STOP_SECONDS, Address, Child, TemporaryFolder, add_token, running_address
from ._local import Local

_ACTOR_BYTES_MAX = 512


class _Service:
    """One run of a server, as the handles of this process share it."""

    def __init__(self, path: str, address: Address, child: Child | None,
                 temporary: TemporaryFolder | None) -> None:
        self.path, self.address, self.child, self.temporary = path, address, child, temporary
        self.tokens: dict[tuple[str, str | None], str] = {}
        self.handles: weakref.WeakSet[Server] = weakref.WeakSet()

    def stop_if_unused(self) -> None:
        with contextlib.ExitStack() as stack:
            has_handover = False
            with contextlib.suppress(OSError, errors.LockedError):  # the graph may be deleted
                stack.enter_context(handover(self.path, STOP_SECONDS))
                has_handover = True
            if self.handles or _services.pop(self.address, None) is None or self.child is None:
                return
            self.child.stop()
            if has_handover:
                self.child.remove_files()
        if self.temporary is not None:
            self.temporary.remove()


_services: dict[Address, _Service] = {}
"""A server outlives a handle that is only garbage collected, as in `serve(path).bolt_url`."""
_processes_of_parent: list[object] = []
"""They are kept, because collecting them would warn that they are still running."""


class Server:
    """A running server, from `braid.serve`. A `with` block closes it.

    Attributes:
        bolt_url: The address for Neo4j's drivers. The database `neo4j` is the home branch of the
            credentials, or `main`. `neo4j/NAME` is another branch.
        url: The address of the HTTP API and of MCP, which take a password of `Server.auth` as a
            bearer token.
        path: The graph's directory.
        graph: The graph with the rights of its owner, to create branches, review and merge.
    """

    bolt_url: str
    url: str
    path: str
    graph: Graph

    def __init__(self, service: _Service) -> None:
        self._service = service
        self.bolt_url, self.url = service.address.bolt_url, service.address.url
        self.path = service.path
        service.handles.add(self)

    def auth(self, actor: str, *, branch: str | None = None) -> tuple[str, str]:
        """Makes credentials for an agent. They are valid until the server ends.

        Args:
            actor: The name that the agent's commits record, in 1 to 512 bytes.
            branch: Its home branch, which is created from `main` on first use. The agent uses it
                unless it names another, and can write to no other.

        Returns:
            The user and the password.

        Raises:
            ClosedError: This handle is closed.
            UnavailableError: The server has ended.
        """
        if not isinstance(actor, str):
            raise TypeError(f"the actor must be a str, not {type(actor).__name__}")
        if (not actor.strip() or re.search("[\0-\x1f\x7f\ud800-\udfff]", actor)
                or len(actor.encode()) > _ACTOR_BYTES_MAX):
            raise errors.InvalidError(
                f"an actor's name has 1 to {_ACTOR_BYTES_MAX} bytes of UTF-8, no control "
                "characters, and not only spaces", actor=repr(actor))
        if branch is not None and not (isinstance(branch, str) and branch.isprintable()):
            raise errors.InvalidError("a branch's name is printable text", branch=repr(branch))
        service = self._service
        if self not in service.handles:
            raise errors.ClosedError("the server is closed")
        if running_address(service.path) != service.address:
            raise errors.UnavailableError("the server has ended", remedy="call braid.serve() again")
        if (actor, branch) not in service.tokens:
            service.tokens.setdefault((actor, branch), add_token(service.path, actor, branch))
        return actor, service.tokens[actor, branch]

    def close(self) -> None:
        """Closes `graph`. The last handle in the process that started the server also stops it."""
        self.graph.close()
        self._release()

    def _release(self) -> None:
        if self in self._service.handles:
            self._service.handles.discard(self)
            self._service.stop_if_unused()

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<braid.Server of {self.path!r} at {self.bolt_url}>"

    def __reduce__(self) -> str:
        raise errors.UnsupportedError("a server cannot be copied or pickled",
                                      remedy="call braid.serve(server.path) in the other process")


def _is_created(path: str) -> bool:
    with contextlib.suppress(OSError):
        return b"state: initialising" not in pathlib.Path(path, "FORMAT").read_bytes()
    return False


def _create_if_missing(path: str, actor: str | None) -> None:
    """Does not wait for the lock, which the winner of a race may already have given to a server."""
    for is_last in [False] * (10 * WAIT_SECONDS) + [True]:
        if _is_created(path):
            return
        try:
            Local(path, "schemaless", {"actor": actor, "wait_ms": 100}).close()
        except errors.Error as error:
            is_race = isinstance(error, errors.LockedError) and not is_last
            if not is_race and not _is_created(path):
                raise


def _join_or_start(path: str, wait: float, temporary: TemporaryFolder | None) -> Server:
    make_private_folder(path)
    with handover(path, wait + STOP_SECONDS):
        child, address = None, running_address(path)
        if address is None:
            child = Child(path, wait, temporary)
            address = child.address
        return Server(_services.setdefault(address, _Service(path, address, child, temporary)))


def serve(location: str | os.PathLike[str] | None = None, *, actor: str | None = None,
          wait: float = WAIT_SECONDS) -> Server:
    """Serves a graph directory over Bolt and HTTP on loopback, at most until this process ends.

    If an earlier call in any process of this user serves the graph, it returns that server.

    Args:
        location: The directory, in which it creates a schemaless graph if there is none. Without a
            location, the graph is temporary.
        actor: The actor of the server's `graph`.
        wait: The seconds to wait for the graph's lock.

    Returns:
        The running server.

    Raises:
        LockedError: Another program keeps the graph open, or a call or transaction of this process
            has not ended after `wait`.
        UnsupportedError: The location is a URL.
    """
    wait = milliseconds(wait, "wait") / 1000
    path = ":memory:" if location is None else _open.location_of(location)
    if not path or "\0" in path:
        raise errors.InvalidError("the location is empty or contains a NUL character",
                                  remedy="pass a path, or nothing for a temporary graph")
    if "://" in path:
        raise errors.UnsupportedError("braid.serve() takes a directory, not a URL",
                                      remedy='run "braid serve --bolt" on the command line')
    with contextlib.ExitStack() as undo:
        temporary = TemporaryFolder() if path == ":memory:" else None
        if temporary is not None:
            undo.callback(temporary.remove)
            path = os.path.join(temporary.path, "neo4j")
        path = os.path.abspath(path)
        _create_if_missing(path, actor)
        server = _join_or_start(path, wait, temporary)
        undo.callback(server._release)
        server.graph = _open.open(path, actor=actor)
        undo.pop_all()
    return server


def _stop_all() -> None:
    for service in list(_services.values()):
        service.handles.clear()
        service.stop_if_unused()


def _after_fork() -> None:
    """The servers stay those of the parent."""
    for service in _services.values():
        if service.temporary is not None:
            service.temporary.pipe.close()
        _processes_of_parent.append((service.child, service.temporary))
        service.child = service.temporary = None


atexit.register(_stop_all)
os.register_at_fork(after_in_child=_after_fork)
