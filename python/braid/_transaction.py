# SPDX-License-Identifier: Apache-2.0
"""Transactions of several statements."""

import contextlib
import json
import os
import threading
import weakref
from collections.abc import Callable
from typing import Any

from . import _loading, _records
from ._backend import Backend, Options, Params, Response, domain_operation, given
from ._braid import Cancellation, Table, parse_rows, split_cypher, to_json
from ._command import FRAMES_TYPE, Command
from ._language import Arguments, named, place_in_script, show_line
from ._local import Local
from ._remote import WRITE_HEADERS, Body, Remote, lost, statement_fields
from ._rows import Receipt, Rows
from ._values import with_notation
from .errors import Error, InvalidError, OutcomeUnknownError, UnavailableError, UnsupportedError


class _InProcess:
    def __init__(self, backend: Local, options: Options) -> None:
        self._statements, self._cancel = backend.statements, Cancellation()
        self._backend = backend
        self._id, self.is_replay = self._statements.begin(options, self._cancel)

    def execute(self, text: str, params: Params | None) -> Table:
        return self._statements.execute(self._id, text, params, self._cancel)

    def run_command(self, command: Command) -> Response:
        return self._backend.run_command(command, {}, self._cancel, self._id)

    def stage(self, operation: Any) -> None:
        self._statements.stage(self._id, to_json(operation, False))

    def commit(self) -> Any:
        return self._statements.commit(self._id)

    def rollback(self) -> None:
        self._statements.rollback(self._id)


class _OnServer:
    def __init__(self, remote: Remote, options: Options) -> None:
        fields = given(**options)
        self._lang = fields.pop("lang")
        if self._lang not in ("cypher", "gq"):
            raise UnsupportedError("the statements of a transaction must be Cypher or .gq")
        write = {name: fields.pop(name, None) for name in WRITE_HEADERS}
        try:
            begun = remote.call("transactions", fields, write).decoded()
        except OutcomeUnknownError as error:
            raise lost("the transaction has not begun", None) from error
        self._remote, self._path = remote, f"{remote.path}/transactions/{begun['id']}"
        self._key, self.is_replay = begun["key"], bool(begun["is_replay"])
        self._process, self._turn = os.getpid(), threading.Lock()
        self._is_open = True
        self._doubt: Error | None = None
        remote.on_close.add(self.rollback)

    def _send(self, step: str, body: Body) -> bytes:
        with self._turn:
            if not self._is_open:
                raise InvalidError("the transaction has ended; begin a new one")
            media_type = FRAMES_TYPE if isinstance(body, Command) else "application/json"
            return self._remote.request(f"{self._path}/{step}", body, None, media_type).body

    def _stage(self, step: str, body: Body) -> bytes:
        """Rolls back unless the server says what became of the request."""
        try:
            return self._send(step, body)
        except OutcomeUnknownError as error:
            if self._doubt is not None:
                raise
            self.rollback()
            raise lost("the transaction was rolled back", None) from error
        except BaseException as error:
            if not isinstance(error, Error) or not error.response:
                self.rollback()
            raise

    def execute(self, text: str, params: Params | None) -> Table:
        fields = statement_fields(text, params, {"lang": self._lang})
        return parse_rows(self._stage("run", to_json(fields, True)))

    def run_command(self, command: Command) -> Response:
        return Response(200, "application/json", self._stage(command.route, command), [])

    def stage(self, operation: Any) -> None:
        self._stage("stage", to_json({"operation": operation}, False))

    def commit(self) -> Any:
        try:
            body = self._send("commit", b"{}")
        except OutcomeUnknownError as error:
            error.details["key"] = self._key
            self._doubt = error
            raise
        except UnavailableError as error:
            if not error.response:
                self._doubt = lost(error.__cause__ or error, {"key": self._key})
            raise self._doubt or error from None
        self._is_open = False
        return json.loads(body)

    def rollback(self) -> None:
        self._remote.on_close.discard(self.rollback)
        was_open, self._is_open = self._is_open, False
        if was_open and self._process == os.getpid():
            with contextlib.suppress(Error):  # the server's idle limit then ends it
                self._remote.request(f"{self._path}/rollback", b"{}")


class Transaction:
    """A serializable transaction, from `Graph.transaction`. It reads its own writes.

    A `with` block commits it, or rolls it back on an exception.

    Attributes:
        is_replay: Whether its idempotency key has already committed. Its writes are then not
            executed.
    """

    def __init__(self, owner: Backend, schema: Callable[[], str], options: Options,
                 backend: Local | Remote) -> None:
        self._schema = schema
        self._owner = owner  # keeps the graph open
        self._steps: _InProcess | _OnServer = (
            _InProcess(backend, options) if isinstance(backend, Local)
            else _OnServer(backend, options))
        self._receipt: Receipt | None = None
        self._has_scripts = options["lang"] == "cypher"
        self.is_replay: bool = self._steps.is_replay
        self._release = weakref.finalize(self, self._steps.rollback)
        self._release.atexit = False  # closing the graph must still find and cancel it

    def execute(self, text: str, params: Arguments | None = None, *,
                parameters: Arguments | None = None) -> Rows:
        """Runs a read, a write or a script. A statement that fails stages nothing.

        Args:
            text: The statement or script, in the language of the transaction.

        Returns:
            The rows of the last statement.
        """
        values = named(params, parameters)
        if self._has_scripts:
            values = with_notation(values, "cypher")
        try:
            may_be_script = self._has_scripts and isinstance(text, str) and ";" in text
            if may_be_script and len(statements := split_cypher(text)) > 1:
                return self._run_script(text, statements, values)
            return Rows(self._steps.execute(text, values))._warned()
        except Error as error:
            show_line(error, text)
            raise

    def _run_script(self, text: str, statements: list[tuple[int, str]],
                    params: Params | None) -> Rows:
        for number, (offset, statement) in enumerate(statements, 1):
            try:
                rows = Rows(self._steps.execute(statement, params))._warned()
            except Error as error:
                place_in_script(error, text, offset, number)
                raise
        return rows

    query = mutate = execute

    def load(self, data: Any, type: str | None = None, *, infer: bool | None = None,
             **options: Any) -> Receipt:
        """Stages what `Graph.load` would commit.

        Args:
            data, type, infer, **options: As in `Graph.load`, without the options of `**write`.

        Returns:
            A receipt with the counts, but without a commit.
        """
        return _loading.load(self._steps.run_command, self._schema, data, infer,
                             dict(type=type, **options), is_staged=True)

    def stage(self, op: str, **arguments: Any) -> None:
        """Adds a domain operation, such as `stage("kv.put", key="a", value="b")`.

        Args:
            op: The name of the operation.
            **arguments: Its members.
        """
        self._steps.stage(domain_operation({"op": op, **arguments}))

    def commit(self) -> Receipt:
        """Commits all staged writes as one commit, and returns the receipt.

        Raises:
            ReadSetChangedError: A concurrent commit changed what the transaction read. Run the
                whole transaction again.
            UnavailableError: The commit may succeed if this method is called again.
        """
        self._receipt = _records.receipt(self._steps.commit())
        self._release()
        return self._receipt

    def rollback(self) -> None:
        """Discards the staged writes. It does nothing if the transaction has ended."""
        self._release()

    @property
    def receipt(self) -> Receipt:
        """The receipt of the commit. Before the commit, reading it raises `InvalidError`."""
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
