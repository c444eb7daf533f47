# SPDX-License-Identifier: Apache-2.0
"""The languages, parameters and errors of statements."""

import functools
from collections.abc import Mapping
from typing import Any, Literal

from . import _braid, _wording
from .errors import Error, reword

Language = Literal["cypher", "gq", "sql", "graphql", "sparql"]
Arguments = Mapping[str, Any] | list[Any] | tuple[Any, ...]
_CACHED_TEXT_MAX = 4096
_cached_writes = functools.lru_cache(maxsize=1024)(_braid.writes)


def writes(text: str, lang: str, name: str) -> bool:
    """Whether the engine's parser finds a write in any statement of the text."""
    if isinstance(text, str) and len(text) <= _CACHED_TEXT_MAX:
        return _cached_writes(text, lang, name)
    return _braid.writes(text, lang, name)


def named(params: Arguments | None, parameters: Arguments | None) -> Mapping[str, Any] | None:
    """The parameters of `execute` under either keyword. A list gives $1, $2 and so on."""
    if params is not None and parameters is not None:
        raise TypeError("params and parameters are two names of one argument")
    values = parameters if params is None else params
    if isinstance(values, list | tuple):
        return dict(values) if hasattr(values, "keys") else {  # a Row has names
            str(number): value for number, value in enumerate(values, 1)}
    return values


def place_in_script(error: Error, script: str, offset: int, number: int) -> None:
    """Moves the position of an error in the statement that begins at this byte."""
    lines = script.encode()[:offset].decode().split("\n")
    line, column = error.line or 1, error.column or 1
    error.line, error.column = len(lines) + line - 1, column + len(lines[-1]) * (line == 1)
    error.details["statement"] = str(number)


def show_line(error: Error, text: str) -> None:
    reword(error, _wording.STATEMENT)
    if error.line is None or error.column is None:
        return
    for line in text.split("\n")[error.line - 1:error.line]:
        start = max(error.column - 60, 0)
        error.add_note(f"  {line[start:start + 100]}\n  {'^':>{error.column - start}}")
