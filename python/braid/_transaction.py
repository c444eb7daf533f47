# SPDX-License-Identifier: Apache-2.0
"""Transactions of several statements."""

import weakref
from typing import Any

from . import _records
from ._backend import Options, Params, domain_operation
from ._braid import Cancellation, to_json
from ._language import show_line
from ._local import Local
from ._rows import Rows
from .errors import Error, InvalidError


class Transaction:
    """Reads its own writes. A `with` block commits it, or rolls it back on an exception.

    `is_replay` is true if its key has already committed. Its writes are then not executed.
    """

    def __init__(self, backend: Local, options: Options) -> None:
        self._backend = backend
        self._cancel = Cancellation()
        self._receipt: _records.Receipt | None = None
        self._id, self.is_replay = backend.statements.begin(options, self._cancel)
        self._release = weakref.finalize(self, backend.statements.rollback, self._id)
        self._release.atexit = False  # closing the graph must still find and cancel it

    def execute(self, text: str, params: Params | None = None) -> Rows:
        """Runs a read or a write. A statement that fails stages nothing."""
        try:
            table = self._backend.statements.execute(self._id, text, params, self._cancel)
        except Error as error:
            show_line(error, text)
            raise
        return Rows(table)._warned()

    query = mutate = execute

    def stage(self, op: str, **arguments: Any) -> None:
        """Adds a domain operation, such as `stage("kv.put", key="a", value="b")`."""
        operation = to_json(domain_operation({"op": op, **arguments}), False)
        self._backend.statements.stage(self._id, operation)

    def commit(self) -> _records.Receipt:
        """May be called again after an UnavailableError."""
        self._receipt = _records.receipt(self._backend.statements.commit(self._id))
        self._release()
        return self._receipt

    def rollback(self) -> None:
        self._release()

    @property
    def receipt(self) -> _records.Receipt:
        if self._receipt is None:
            raise InvalidError("the transaction has not committed")
        return self._receipt

    def __enter__(self) -> "Transaction":
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        try:
            if kind is None and self._release.alive:
                self.commit()
        finally:
            self.rollback()
