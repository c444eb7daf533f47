# SPDX-License-Identifier: Apache-2.0
"""A graph that is open in this process."""

import _thread
import atexit
import contextlib
import os
import pathlib
import queue
import threading
import weakref
from collections.abc import Callable
from typing import Any, TypeVar, cast

from . import _braid, _progress
from ._backend import Backend, Exported, Options, Response
from ._command import Command, Readers, unframed
from .errors import AlreadyExistsError, ClosedError, ConstraintViolationError, UnsupportedError

T = TypeVar("T")
_CANCEL_GRACE_SECONDS = 1
_SIGNAL_POLL_SECONDS = 0.1
_BUNDLED = {"BRAID_SQL_WORKER": "bin/braid-sql", "BRAID_DUCKDB_LIBRARY": "lib/braid/libduckdb.so"}

_open_graphs: "weakref.WeakValueDictionary[int, Local]" = weakref.WeakValueDictionary()
_directories_of_parent: set[tuple[int, int]] = set()


def _interruptibly(work: Callable[[], T], cancel: _braid.Cancellation | None = None) -> T:
    """Keeps the main thread free for signals, because the engine cannot cancel every step."""
    if threading.current_thread() is not threading.main_thread():
        return work()
    done: queue.SimpleQueue[Any] = queue.SimpleQueue()

    def run(outcomes: "queue.SimpleQueue[Any]") -> None:
        try:
            _braid.act_for_main_thread()
            outcomes.put(work())
        except BaseException as error:
            outcomes.put(error)

    try:
        try:  # Thread.start() waits on a condition, where Ctrl-C can become a RuntimeError
            _thread.start_new_thread(run, (done,))
        except RuntimeError:  # the interpreter is exiting
            run(done)
        while True:
            with contextlib.suppress(queue.Empty):
                outcome = done.get(timeout=_SIGNAL_POLL_SECONDS)
                break
    except BaseException:
        if cancel is not None:
            cancel.cancel()
            with contextlib.suppress(queue.Empty):
                done.get(timeout=_CANCEL_GRACE_SECONDS)
        del done  # the traceback must not keep a graph that opens later
        raise
    if isinstance(outcome, BaseException):
        raise outcome
    return cast(T, outcome)


def _identity(path: str) -> tuple[int, int] | None:
    try:
        status = os.stat(path)
    except (OSError, ValueError):
        return None
    return status.st_dev, status.st_ino


def _opened() -> "list[Local]":
    return [graph for reference in _open_graphs.valuerefs() if (graph := reference())]


def writers_here(location: str) -> "list[Local]":
    directory = _identity(location)
    return [own for own in _opened() if directory and own.written_directory == directory]


def was_open_in_parent(location: str) -> bool:
    return _identity(location) in _directories_of_parent


def _connect(location: str, schema: str | None, options: Options) -> _braid.Connection:
    for other in [] if options.get("read_only") else writers_here(location):
        with contextlib.suppress(ClosedError):
            if schema is not None:
                check_existing(other, schema, options.get("if_not_exists", False))
            return other.statements.share(options)
    for variable, name in _BUNDLED.items():
        if (path := pathlib.Path(__file__).parent / name).exists():
            os.environ.setdefault(variable, str(path))
    return _interruptibly(lambda: _braid.connect(os.fsencode(location), schema, options))


class Local:
    leaving_for: str | None = None
    """The graph's path, once `braid.serve` wants the graph or has taken it."""
    has_left = False

    def __init__(self, location: str, schema: str | None, options: Options) -> None:
        self.statements = _connect(location, schema, options)
        self.written_directory = None if options.get("read_only") else _identity(location)
        weakref.finalize(self, self.statements.close)  # also runs at exit
        _open_graphs[id(self)] = self

    def call(self, route: str, fields: Options, write: Options | None = None,
             body: Command | None = None, *, as_json: bool = False) -> Response:
        cancel, progress = _braid.Cancellation(), _progress.line_taker()
        if body is not None:
            return self.run_command(body, write or {}, cancel)
        response = Response(*_interruptibly(lambda: self.statements.call(
            route, fields, write or {}, cancel, not as_json, progress), cancel))
        if response.status >= 400:
            raise response.error()
        return response

    def export(self, wanted: _braid.Export) -> Exported:
        cancel = _braid.Cancellation()
        return _interruptibly(lambda: wanted.run(self.statements, cancel), cancel)

    def run_command(self, command: Command, write: Options, cancel: _braid.Cancellation,
                    transaction: int = 0) -> Response:
        progress = _progress.line_taker()
        with Readers() as readers:
            frames, inputs = command.lent(readers)
            response = Response(*unframed(_interruptibly(lambda: self.statements.run_command(
                command.route, frames, inputs, write, cancel, transaction, progress), cancel)))
        if response.status >= 400:
            raise response.error()
        return response

    def hand_over(self, path: str) -> None:
        """Closes the graph unless it is in use. Its Directory holds new calls back meanwhile."""
        self.leaving_for = path
        if self.statements.close_if_idle():
            self.has_left = True
            _open_graphs.pop(id(self), None)

    def stay_if_open(self) -> None:
        try:
            self.statements.share({}).close()
        except ClosedError:  # Ctrl-C may have cut hand_over() short
            self.has_left = True
            _open_graphs.pop(id(self), None)
        else:
            self.leaving_for = None

    def close(self) -> None:
        _open_graphs.pop(id(self), None)
        self.statements.close()


def check_existing(backend: Backend, schema: str, exist_ok: bool) -> None:
    """Applies the rule of `init` to a graph that is already open."""
    if not exist_ok:
        raise AlreadyExistsError("the graph exists", remedy="open it, or pass exist_ok=True")
    with contextlib.suppress(UnsupportedError, ConstraintViolationError):
        changes = backend.call("commands/schema/plan", {"schema": schema}).decoded()["schema"]
        # Statements may have created indexes and constraints since.
        if all(not one["after"] and one["before"].startswith(("index ", "constraint "))
               for one in changes if not (one["before"] or "").startswith("load ")):
            return
    raise AlreadyExistsError("the graph exists with another schema",
                             remedy="open it and call apply_schema()")


def _after_fork() -> None:
    _directories_of_parent.update(filter(None, (own.written_directory for own in _opened())))
    _open_graphs.clear()


atexit.register(_braid.guard_exit)
os.register_at_fork(after_in_child=_after_fork)
