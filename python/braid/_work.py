# SPDX-License-Identifier: Apache-2.0
"""The worker loop. It takes the same steps as `braid work run`, through the route work/step."""

import contextlib
import inspect
import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, Protocol, TypeVar

from ._backend import Backend, Options, given, milliseconds
from .errors import Error, UnavailableError

_log = logging.getLogger("braid")
# The numbers of work::Finish::Outcome and work::State.
_RETRY, _FAIL = 1, 2
_SUCCEEDED = 4
_IDLE_SECONDS_MIN, _IDLE_SECONDS_MAX = 0.05, 1.0


class PermanentFailure(Exception):
    """The exception with which a handler of `Graph.work` fails its item without a retry."""


@dataclass
class WorkReport:
    """The counts of the attempts that one call of `Graph.work` made.

    Attributes:
        succeeded: The attempts that made their item succeed.
        failed: The attempts that made their item fail or become a dead letter.
        retried: The attempts that will be repeated, including deferrals and lost leases.
    """

    succeeded: int = 0
    failed: int = 0
    retried: int = 0


class _Attempt(Protocol):
    id: str
    attempt: int
    lease_lost: bool


_Item = TypeVar("_Item", bound=_Attempt)


class Worker(Generic[_Item]):
    """`make_item` makes the handler's argument from the tenant and the claim."""

    def __init__(self, make_item: Callable[[str, Options], _Item], backend: Backend,
                 fields: Options, lease: float, stop: threading.Event) -> None:
        self._make_item, self._backend, self._lease, self._stop = make_item, backend, lease, stop
        self._fields = {**fields, "lease": f"{milliseconds(lease, 'lease')}ms"}
        self._report = WorkReport()

    def _step(self, step: str, attempt: Options | None, stopping: bool = False) -> Any:
        state = given(attempt=attempt, stopping=stopping)
        response = self._backend.call("commands/work/step",
                                      {**self._fields, "step": step, "state": state})
        for notice in response.notices:
            _log.warning("%s", notice)
        return response.decoded()

    def _commit(self, attempt: Options | None) -> Any:
        """Ends the attempt and claims the next item. Waits while the server is away."""
        while True:
            try:
                state = self._step("commit", attempt, self._stop.is_set())
                break
            except UnavailableError as error:
                _log.warning("the work queue is unavailable: %s", error.message)
                if self._stop.wait(_IDLE_SECONDS_MAX):
                    return {"answer": False}
        if ended := state.get("report"):
            if ended["state"] < _SUCCEEDED or ended["reason"] == "lease_lost":
                self._report.retried += 1
            elif ended["state"] == _SUCCEEDED:
                self._report.succeeded += 1
            else:
                self._report.failed += 1
        return state

    def _renew(self, item: _Item, attempt: Options, done: threading.Event) -> None:
        renewed = time.monotonic()
        while not item.lease_lost and not done.wait(self._lease / 3):
            sent = time.monotonic()
            try:
                item.lease_lost = not self._step("renew", attempt)["answer"]
                renewed = sent
            except Error as error:
                _log.warning("the lease of %s was not renewed: %s", item.id, error.message)
                item.lease_lost = time.monotonic() >= renewed + self._lease

    def _attempt(self, handler: Callable[[_Item], object], attempt: Options) -> Options:
        if self._stop.is_set():
            return {**attempt, "deferred": True}
        item, done = self._make_item(self._fields["tenant"], attempt), threading.Event()
        try:
            threading.Thread(target=self._renew, args=(item, attempt, done), daemon=True).start()
            if inspect.iscoroutine(returned := handler(item)):
                returned.close()
                raise TypeError("the handler returned a coroutine; run it with asyncio.run()")
        except Exception as error:
            _log.exception("attempt %d of the work item %s failed", item.attempt, item.id)
            # A reason is stored permanently, and a message could hold personal data.
            return {**attempt, "outcome": _FAIL if isinstance(error, PermanentFailure) else _RETRY,
                    "reason": f"exception:{type(error).__name__}"}
        except BaseException:
            with contextlib.suppress(Error):  # the lease then expires
                self._step("commit", {**attempt, "deferred": True}, stopping=True)
            raise
        finally:
            done.set()
        return attempt

    def _wait_for_work(self) -> None:
        pause = _IDLE_SECONDS_MIN
        with contextlib.suppress(UnavailableError):
            while not self._stop.wait(pause) and not self._step("poll", None)["answer"]:
                pause = min(2 * pause, _IDLE_SECONDS_MAX)

    def run(self, handler: Callable[[_Item], object]) -> WorkReport:
        if not callable(handler) or inspect.iscoroutinefunction(handler):
            raise TypeError("the handler must be a function that is not async")
        attempt = None
        while attempt or not self._stop.is_set():
            state = self._commit(attempt)
            if attempt := state.get("attempt"):
                attempt = self._attempt(handler, attempt)
            elif state["answer"]:  # the queue is drained
                break
            else:
                self._wait_for_work()
        return self._report
