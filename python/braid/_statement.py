# SPDX-License-Identifier: Apache-2.0
"""A statement with its language and its branch, prepared or not."""

from typing import Any

from . import _records, errors
from ._backend import Options, Params, milliseconds
from ._braid import Cancellation, language_of
from ._language import Arguments, Language, named, show_line, writes
from ._rows import Receipt, Rows
from ._values import with_notation
from ._view import View


def limits(timeout: float | None, max_memory: int | None) -> Options:
    return {"timeout_ms": None if timeout is None else max(milliseconds(timeout, "timeout"), 1),
            "max_memory_bytes": max_memory}


class Statement:
    """A compiled statement, from `Graph.prepare`. Each run sees the current head of its branch."""

    def __init__(self, graph: View, text: str, lang: Language | None, name: str | None) -> None:
        self._graph, self._text = graph, text
        self._statements = graph._backend.statements
        self._options = {**graph._place, "lang": lang or language_of(text)}
        if name is not None:
            self._options["name"] = name
        self._compiled: Any = text

    def _prepare(self) -> "Statement":
        try:
            self._compiled = self._statements.prepare(self._text, self._options)
        except errors.Error as error:
            show_line(error, self._text)
            raise
        return self

    def execute(self, params: Arguments | None = None, *, parameters: Arguments | None = None,
                all: bool = False, timeout: float | None = None, max_memory: int | None = None,
                cancel: Cancellation | None = None, **write: str | int | None) -> Rows:
        """Runs the statement as `Graph.execute` does, and returns its rows."""
        values = named(params, parameters)
        if write:
            self._graph._checked(write)
        if not writes(self._text, self._options["lang"], self._options.get("name", "")):
            try:
                return self.query(values, timeout=timeout, max_memory=max_memory, cancel=cancel)
            except errors.InvalidError as error:
                # The graph has the last word: a server may know procedures that this parser lacks.
                if error.details.get("method") != "mutate":
                    raise
        receipt = self._mutate(values, all, timeout, max_memory, cancel, write)
        rows = Rows(receipt.rows._table, self._graph._schema)
        rows._receipt = receipt
        return rows

    def query(self, params: Params | None = None, *, timeout: float | None = None,
              max_memory: int | None = None, cancel: Cancellation | None = None) -> Rows:
        """Runs the statement as `Graph.query` does, and returns its rows."""
        options = self._options
        if timeout is not None or max_memory is not None:
            options = options | limits(timeout, max_memory)
        try:
            table = self._statements.query(self._compiled, params, options, cancel)
        except errors.Error as error:
            show_line(error, self._text)
            raise
        return Rows(table, self._graph._schema)._warned()

    def mutate(self, params: Params | None = None, *, all: bool = False,
               timeout: float | None = None, max_memory: int | None = None,
               cancel: Cancellation | None = None, **write: str | int | None) -> Receipt:
        """Runs the statement as `Graph.mutate` does, and returns its receipt."""
        return self._mutate(params, all, timeout, max_memory, cancel, write)

    def _mutate(self, params: Params | None, all: bool, timeout: float | None,
                max_memory: int | None, cancel: Cancellation | None, write: Options) -> Receipt:
        options: dict[str, Any] = {**self._options, "all": all}
        if timeout is not None or max_memory is not None:
            options |= limits(timeout, max_memory)
        if write or self._graph._at is not None:
            options |= self._graph._write(write)
        params = with_notation(params, options["lang"])
        try:
            body, table = self._statements.mutate(self._compiled, params, options, cancel)
        except errors.Error as error:
            show_line(error, self._text)
            raise
        return _records.receipt(body, Rows(table, self._graph._schema)._warned())
