# SPDX-License-Identifier: Apache-2.0
"""The exceptions: one class for each kind of error, and subclasses for the common codes."""

import json
from typing import Any

from ._changes import Conflict
from ._wording import in_python, plain


class Error(Exception):
    """The base class of the errors that Braid reports.

    Attributes:
        code: The error code, which is stable.
        message: A description for people, which may change.
        details: Further facts under stable names. `remedy` says what to do.
        line, column: The position in the statement or schema, from 1; or None.
        response: The whole error, in the JSON form of the HTTP API.
    """

    code: str = "internal"
    _option = ""
    _marked: dict[str, Any] | None = None

    def __init__(self, message: str, **details: Any) -> None:
        super().__init__(message)
        self.message: str = message
        self.details: dict[str, Any] = details
        self.line: int | None = None
        self.column: int | None = None
        self.response: dict[str, Any] = {}

    def __str__(self) -> str:
        place = "" if self.line is None else f" (line {self.line}, column {self.column})"
        details = "".join(f"\n  {name}: {self._option or value if name == 'option' else value}"
                          for name, own in self.details.items()
                          for value in (own if name == "warning" and isinstance(own, list)
                                        else [own]))
        return self.message + place + details


class InvalidError(Error):
    """The request is wrong."""

    code = "bad_request"


class ParseError(InvalidError):
    """A statement, schema or input file has a syntax error."""

    code = "parse_error"


class TypeCheckError(InvalidError):
    """A value or an expression has the wrong type."""

    code = "type_error"


class ConstraintViolationError(InvalidError):
    """The change would violate the schema."""

    code = "constraint_violation"


class UnsupportedError(InvalidError):
    """The feature is not available here."""

    code = "unsupported"


class ClosedError(InvalidError):
    """The graph has been closed."""


class MissingDependencyError(UnsupportedError, ImportError):
    """An optional package is not installed."""


class DeniedError(Error):
    """The caller lacks a permission."""

    code = "denied"


class UnauthenticatedError(DeniedError):
    """The token is missing or invalid."""

    code = "unauthenticated"


class NotFoundError(Error):
    """The graph, branch, revision or item does not exist."""

    code = "not_found"


class ConflictError(Error):
    """The request conflicts with the current state of the graph."""


class ReadSetChangedError(ConflictError):
    """A concurrent commit changed what the transaction read. Run it again."""

    code = "read_set_changed"


class KeyConflictError(ConflictError):
    """A row with this key exists."""

    code = "key_conflict"


class MergeConflictsError(ConflictError):
    """The merge has unresolved conflicts, and the target is unchanged.

    Attributes:
        conflicts: The unresolved conflicts.
    """

    code = "merge_conflicts"
    conflicts: tuple[Conflict, ...] = ()
    _values: dict[str, Any]
    """`response` with its types, until `Graph.merge` has made `conflicts` from it."""


class IdempotencyConflictError(ConflictError):
    """The idempotency key was used for a different request."""

    code = "idempotency_conflict"


class AlreadyExistsError(ConflictError):
    """The graph, branch or item exists."""

    code = "already_exists"


class PreconditionFailedError(ConflictError):
    """A condition such as `if_commit` or `if_version` does not hold."""

    code = "precondition_failed"


class FencedError(Error):
    """Another writer has taken over."""

    code = "fenced"


class StaleFenceError(FencedError):
    """The fence or the lease is outdated."""

    code = "stale_fence"


class UnavailableError(Error):
    """The same call may succeed later."""

    code = "unavailable"


class LockedError(UnavailableError):
    """Another process holds the write lock."""

    code = "locked"


class DeadlineExceededError(UnavailableError):
    """The time limit has passed."""

    code = "deadline_exceeded"


class CancelledError(UnavailableError):
    """The call was cancelled."""

    code = "cancelled"


class OutcomeUnknownError(UnavailableError):
    """The write may have committed. Repeat it with the same key."""

    code = "outcome_unknown"


class ExhaustedError(Error):
    """A limit was reached."""

    code = "resource_limit"


class ReadOnlyError(ExhaustedError):
    """The graph or the view cannot be written."""

    code = "read_only"


class GoneError(Error):
    """Cleanup has removed the history or the receipt."""


class CorruptError(Error):
    """Stored data is damaged, or the machine has failed."""

    code = "corrupt"


class _Warning(UserWarning):
    def _label(self) -> tuple[str, str]:
        kind, _, code = str(self).rpartition(" [")[2].removesuffix("]").partition(": ")
        return (kind, code) if kind in ("note", "doubt") else ("note", "")

    @property
    def code(self) -> str:
        """The stable name of the warning, such as "unknown_label"."""
        return self._label()[1]

    @property
    def warning_class(self) -> str:
        """The class is "note" if the result is right and complete, and otherwise "doubt"."""
        return self._label()[0]


class QueryWarning(_Warning):
    """A statement ran, but probably has a mistake, such as a label that no node has."""


class LoadWarning(_Warning):
    """A load says how it read a file or a value, or that it skipped rows."""


class ExportWarning(_Warning):
    """An export says what to know about its files."""


_KINDS: dict[str, type[Error]] = {
    "invalid": InvalidError, "denied": DeniedError, "not_found": NotFoundError,
    "conflict": ConflictError, "fenced": FencedError, "unavailable": UnavailableError,
    "exhausted": ExhaustedError, "gone": GoneError, "corrupt": CorruptError,
}
_CODES = {each.code: each for kind in _KINDS.values() for each in kind.__subclasses__()
          if "code" in vars(each)}
_CODES["stale_version"] = PreconditionFailedError


def reword(error: Error, caller: str = "") -> None:
    """Sets the message and the details that have references, for this caller."""
    if not error._marked:
        return
    message, details = error._marked["error"], error._marked.get("details") or {}
    if isinstance(option := details.get("option"), str):
        error._option = in_python(option, caller).partition("=")[0]
        if message.startswith(f"{option}:"):
            message = error._option + message.removeprefix(option)
    error.message = in_python(message, caller)
    error.args = (error.message,)
    error.details.update((name, in_python(value, caller)) for name, value in details.items()
                         if name != "option" and value != plain(value))


def from_response(body: bytes) -> Error:
    """The exception for an error in the JSON form of the HTTP API."""
    marked = json.loads(body)
    response = plain(marked)
    details = response.get("details") or {}
    if details == {"reason": "closed"}:
        return ClosedError(response["error"])
    error = _CODES.get(response["code"], _KINDS.get(response["kind"], Error))(response["error"])
    error.code, error.details, error.response = response["code"], dict(details), response
    if marked != response:
        error._marked = marked
        reword(error)
    if span := response.get("span"):
        error.line, error.column = span["line"], span["column"]
    return error
