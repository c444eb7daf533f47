# SPDX-License-Identifier: Apache-2.0
"""Braid, a graph database with branches. Start with `braid.connect`."""

from . import _braid
from ._braid import Cancellation
from ._changes import Change, Conflict
from ._graph import Graph, WorkItem
from ._inference import infer_schema
from ._inputs import Input
from ._open import clone, connect, init, open
from ._records import BOTH, OURS, THEIRS, Blame, Branch, BuiltOn, Commit, Diff, MergeResult
from ._review import (
    Blocker,
    CheckResult,
    Comment,
    MergeRequest,
    Protection,
    Readiness,
    RequestSummary,
    Review,
)
from ._rows import Receipt, Row, Rows
from ._serving import Server, serve
from ._statement import Statement
from ._transaction import Transaction
from ._values import Edge, Node, Path, Point, Temporal
from ._work import PermanentFailure, WorkReport
from .errors import (
    AlreadyExistsError,
    CancelledError,
    ClosedError,
    ConflictError,
    ConstraintViolationError,
    CorruptError,
    DeadlineExceededError,
    DeniedError,
    Error,
    ExhaustedError,
    ExportWarning,
    FencedError,
    GoneError,
    IdempotencyConflictError,
    InvalidError,
    KeyConflictError,
    LoadWarning,
    LockedError,
    MergeConflictsError,
    MissingDependencyError,
    NotFoundError,
    OutcomeUnknownError,
    ParseError,
    PreconditionFailedError,
    QueryWarning,
    ReadOnlyError,
    ReadSetChangedError,
    StaleFenceError,
    TypeCheckError,
    UnauthenticatedError,
    UnavailableError,
    UnsupportedError,
)

__version__ = _braid.version
__all__ = [
    "AlreadyExistsError", "BOTH", "Blame", "Blocker", "Branch", "BuiltOn", "Cancellation",
    "CancelledError", "Change", "CheckResult", "ClosedError", "Comment", "Commit", "Conflict",
    "ConflictError", "ConstraintViolationError", "CorruptError", "DeadlineExceededError",
    "DeniedError", "Diff", "Edge", "Error", "ExhaustedError", "ExportWarning", "FencedError",
    "GoneError", "Graph", "IdempotencyConflictError", "Input", "InvalidError", "KeyConflictError",
    "LoadWarning", "LockedError", "MergeConflictsError", "MergeRequest", "MergeResult",
    "MissingDependencyError", "Node", "NotFoundError", "OURS", "OutcomeUnknownError", "ParseError",
    "Path", "PermanentFailure", "Point", "PreconditionFailedError", "Protection", "QueryWarning",
    "ReadOnlyError", "ReadSetChangedError", "Readiness", "Receipt", "RequestSummary", "Review",
    "Row", "Rows", "Server", "StaleFenceError", "Statement", "THEIRS", "Temporal", "Transaction",
    "TypeCheckError", "UnauthenticatedError", "UnavailableError", "UnsupportedError", "WorkItem",
    "WorkReport", "clone", "connect", "infer_schema", "init", "open", "serve",
]
