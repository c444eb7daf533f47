# SPDX-License-Identifier: Apache-2.0
"""A graph directory, which may pass from one process to another at any time."""

import contextlib
import functools
import math
import os
import threading
import time
from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

from . import _progress, errors
from ._backend import Exported, Options, Params, Response, generated_key, given, milliseconds
from ._braid import Cancellation, Export, Table, find_holder, to_json
from ._command import Command, Readers, unframed
from ._handover import wait_for_handover
from ._local import Local, _interruptibly, writers_here
from ._remote import Remote, RoutedStatements, has_extended_json, lost, with_rows, with_value

T = TypeVar("T")
WAIT_SECONDS = 10
_LOCK_SLICE_SECONDS = 2
SETTLED_SECONDS = 2
"""A younger holder is probably a script. Scripts that take turns each get the graph alone."""
_MOVES_MAX = 10
_PAUSE_SECONDS = 1
"""How long a call waits for a server that is starting, which may itself wait for the caller."""
_NOT_REPEATABLE = ("commands/branch/abort", "commands/erase", "commands/transaction/settle")
"""These take no key, and a second run would not report what the first has done."""


class Held(RoutedStatements):
    """A graph in another program, reached through its socket."""

    def __init__(self, path: str, actor: str) -> None:
        self._path, self._actor, self._closed = os.fsencode(path), actor, Cancellation()

    def call(self, route: str, fields: Options, write: Options | None = None,
             body: Command | None = None, *, as_json: bool = False,
             cancel: Cancellation | None = None) -> Response:
        if body is None and (framed := _progress.in_frames(
                route, fields, lambda command: self.call(route, {}, write, command))):
            return framed
        interrupted, text = Cancellation(), to_json(fields, bool(fields.get("typed_values")))
        tokens = (interrupted, self._closed, cancel or interrupted)
        options = given(**(write or {}), actor=self._actor)
        if cancel is not None and cancel.cancelled:
            raise errors.CancelledError("the call was cancelled")
        guest = find_holder(self._path)
        if guest is None:
            raise errors.UnavailableError("the process that has the graph does not answer")
        with Readers() as readers:
            frames = None if body is None else readers.of(body.carried())
            exchange = functools.partial(guest.exchange, route, text, options, frames, tokens,
                                         body and _progress.response_taker())
            answer = _interruptibly(exchange, interrupted)
        if answer is None and write is None and any(token.cancelled for token in tokens):
            raise errors.CancelledError("the call was cancelled")
        if answer is None:
            raise lost("the connection has ended", write, "the process that has the graph")
        response = Response(*unframed(answer))
        if has_extended_json(route, fields, as_json):
            response = with_value(response)
        if response.status >= 400:
            raise response.error()
        return with_rows(route, fields, response)

    def export(self, wanted: Export) -> Exported:
        guest, interrupted = find_holder(self._path), Cancellation()
        answer = None if guest is None else _interruptibly(
            functools.partial(wanted.ask, guest, interrupted, self._closed), interrupted)
        if answer is None:
            raise lost("the connection has ended", None, "the process that has the graph")
        return answer

    def _post(self, route: str, fields: Options, write: Options | None,
              cancel: Cancellation | None) -> Response:
        return self.call(route, fields, write, cancel=cancel)

    def close(self) -> None:
        self._closed.cancel()


Place = Local | Remote | Held


def _holder_age(path: str) -> float:
    with contextlib.suppress(OSError, ValueError):
        return abs(time.time() - os.stat(os.path.join(path, "holder.sock")).st_mtime)
    return -math.inf


def find(path: str, schema: str | None, options: Options, wait: float,
         settled: float | None) -> Place:
    """The graph's server, a holder that has had it for `settled` seconds, or else the graph."""
    deadline, actor = time.monotonic() + wait, options["actor"]
    locked: errors.LockedError | None = None
    while True:
        wait_for_handover(path, deadline - time.monotonic())
        if served := Remote.of_directory(path, actor, wait):
            return served
        left = wait if locked is None else deadline - time.monotonic()
        if (settled is not None and _holder_age(path) >= (settled if left > 0 else 0)
                and not writers_here(path) and find_holder(os.fsencode(path))):
            return Held(os.path.abspath(path), actor)
        if locked is not None and left <= 0:
            if _holder_age(path) >= 0 and settled is None:
                locked.details["remedy"] = "omit wait, to use the graph through that process"
            raise locked
        if settled is not None and "://" not in path:
            left = min(left, _LOCK_SLICE_SECONDS)
        try:
            return Local(path, schema, {**options, "wait_ms": milliseconds(left, "wait")})
        except errors.LockedError as error:
            locked = error.with_traceback(None)


class _Prepared(NamedTuple):
    """Outlasts the place that has compiled it."""

    text: str
    place: Place
    compiled: Any


def _statement_in(place: Place, statement: str | _Prepared) -> Any:
    if not isinstance(statement, _Prepared):
        return statement
    return statement.compiled if statement.place is place else statement.text


class Directory:
    """Follows a graph from process to process. This one keeps it until `braid.serve` takes it."""

    def __init__(self, path: str, place: Place, actor: str, wait: float) -> None:
        self._path, self._place, self._options = os.path.abspath(path), place, {"actor": actor}
        self._wait = max(wait, WAIT_SECONDS)  # a server that stops releases the lock last
        self._moving: dict[int, threading.Lock] = {}  # by process: a fork may find it held
        self._is_closed = False

    def _check_open(self) -> None:
        if self._is_closed:
            raise errors.ClosedError("the graph is closed")

    def _move(self, old: Place, settled: float | None) -> Place:
        with self._moving.setdefault(os.getpid(), threading.Lock()):
            self._check_open()
            if self._place is old:
                if isinstance(old, Local):
                    self._path = old.leaving_for or self._path  # it may have been renamed
                self._place = find(self._path, None, self._options, self._wait, settled)
                if isinstance(old, Remote) and isinstance(self._place, Remote):
                    self._place.close()
                    self._place = old  # it has the same socket, and may have open transactions
            if self._is_closed:
                self._place.close()
            return self._place

    def _current(self) -> Place:
        place = self._place
        if isinstance(place, Local) and place.leaving_for is not None:
            wait_for_handover(place.leaving_for, _PAUSE_SECONDS)
            if place.has_left:
                return self._move(place, 0)
        return place

    def with_own(self, feature: str, work: Callable[[Local | Remote], T]) -> T:
        while True:
            place = self.own(feature)
            try:
                return work(place)
            except errors.ClosedError as error:
                if not isinstance(place, Local) or not self._has_gone(place, error):
                    raise
            self._move(place, 0)

    def own(self, feature: str) -> Local | Remote:
        """Waits for a holder to close the graph, but not for a server."""
        place = self._current()
        with contextlib.suppress(errors.LockedError):
            if not isinstance(place, Local):
                place = self._move(place, None)
        if not isinstance(place, Held):
            return place
        raise errors.UnsupportedError(
            f"{feature} does not work through another process, which has the graph open",
            remedy="close the graph there; for a transaction, use commit() or a branch instead")

    def _has_gone(self, place: Place, error: errors.Error) -> bool:
        if self._is_closed:
            return False
        if isinstance(place, Local):  # it has then refused the call before it began
            return isinstance(error, errors.ClosedError) and place.leaving_for is not None
        # A server that is stopping still answers, with an error.
        return not error.response or (
            isinstance(place, Remote) and not Remote.of_directory(self._path, "", 0))

    def _run(self, work: Callable[[Place, Any], T], write: Options | None,
             cancel: Cancellation | None = None, can_repeat: bool = True) -> T:
        self._check_open()
        place = self._current()
        unknown: errors.Error | None = None
        moves = 0
        while True:
            if write is not None and not isinstance(place, Local):
                write = {**write, "key": write.get("key") or generated_key()}
            try:
                return work(place, write)
            except errors.UnsupportedError as error:
                if error.details.get("reason") == "held":
                    place = self.own(error.details["route"].removeprefix("commands/"))
                    continue
                # A server's refusal of `cancel` is made here, and so outlasts the server.
                if (cancel is None or error.response or not isinstance(place, Remote)
                        or Remote.of_directory(self._path, "", 0)):
                    raise unknown or error from None
            except (errors.UnavailableError, errors.ClosedError) as error:
                if isinstance(error, errors.OutcomeUnknownError):
                    unknown = error
                moves += 1
                if (moves > _MOVES_MAX or (cancel is not None and cancel.cancelled)
                        or (not can_repeat and (unknown or error.response))
                        or not self._has_gone(place, error)):
                    raise unknown or error from None
            try:
                place = self._move(place, 0)
            except errors.Error as error:
                if unknown is None:
                    raise
                raise unknown from error

    def call(self, route: str, fields: Options, write: Options | None = None,
             body: Command | None = None, *, as_json: bool = False) -> Response:
        is_pipe = body is not None and not body.can_repeat
        return self._run(
            lambda place, keyed: place.call(route, fields, keyed, body, as_json=as_json),
            write, can_repeat=not is_pipe and route not in _NOT_REPEATABLE)

    def export(self, wanted: Export) -> Exported:
        return self._run(lambda place, _: place.export(wanted), None)

    def close(self) -> None:
        self._is_closed = True
        self._place.close()

    @property
    def statements(self) -> "Directory":
        return self

    def prepare(self, text: str, options: Options) -> _Prepared:
        return self._run(
            lambda place, _: _Prepared(text, place, place.statements.prepare(text, options)), None)

    def query(self, statement: str | _Prepared, params: Params | None, options: Options,
              cancel: Cancellation | None) -> Table:
        return self._run(lambda place, _: place.statements.query(
            _statement_in(place, statement), params, options, cancel), None, cancel)

    def mutate(self, statement: str | _Prepared, params: Params | None, options: Options,
               cancel: Cancellation | None) -> tuple[dict[str, Any], Table]:
        return self._run(lambda place, keyed: place.statements.mutate(
            _statement_in(place, statement), params, keyed, cancel), options, cancel)
