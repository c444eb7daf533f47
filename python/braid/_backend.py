# SPDX-License-Identifier: Apache-2.0
"""What a graph needs from the engine in this process, or from a server."""

import base64
import json
import math
import uuid
from collections.abc import Mapping
from typing import Any, NamedTuple, Protocol

from ._braid import MARKER, Cancellation, Export, Table, to_json
from ._command import Command
from ._wording import in_python
from .errors import Error, InvalidError, MergeConflictsError, from_response

Exported = tuple[list[bytes], list[str]]
Params = Mapping[str, Any]
Options = dict[str, Any]
"""By the names of the C API. None stands for the default."""


def generated_key() -> str:
    """The prefix tells the engine not to store the rows that the write returns."""
    return f"braid-auto-{uuid.uuid4().hex}"


class Response(NamedTuple):
    status: int
    media_type: str
    body: bytes
    notices: list[str]
    value: Any = None
    """The result with its types, if the backend has it. The rows of a read are a Table."""

    def error(self) -> Error:
        if self.value is None:
            return from_response(self.body)
        error = from_response(to_json(self.value, False))
        if isinstance(error, MergeConflictsError):
            error._values = self.value
        return error

    def decoded(self) -> Any:
        if self.value is not None:
            return self.value
        if self.media_type == "application/x-ndjson":
            return [json.loads(line) for line in self.body.splitlines()]
        if self.media_type != "application/json":
            return self.body
        value = json.loads(self.body)
        return in_python(value) if MARKER.encode() in self.body else value


class Statements(Protocol):
    def prepare(self, text: str, options: Options, /) -> Any: ...
    def query(self, statement: Any, params: Params | None, options: Options,
              cancel: Cancellation | None, /) -> Table: ...
    def mutate(self, statement: Any, params: Params | None, options: Options,
               cancel: Cancellation | None, /) -> tuple[dict[str, Any], Table]: ...


class Backend(Protocol):
    @property
    def statements(self) -> Statements: ...
    def call(self, route: str, fields: Options, write: Options | None = None,
             body: Command | None = None, *, as_json: bool = False) -> Response:
        """Runs a POST route, and raises its error. `write` is None for a read.

        With `as_json`, the response has only a body. A command replaces the fields.
        """
    def export(self, wanted: Export) -> Exported: ...
    def close(self) -> None: ...


def given(**fields: Any) -> Options:
    return {name: value for name, value in fields.items() if value is not None}


def milliseconds(seconds: float, argument: str) -> int:
    try:
        is_valid = 0 <= seconds < math.inf
    except TypeError:
        raise TypeError(f"{argument} must be a number of seconds, not {seconds!r}") from None
    if not is_valid:
        raise InvalidError(f"{argument} must be a number of seconds from 0, not {seconds}")
    return math.ceil(seconds * 1000)


def domain_operation(members: Params) -> Any:
    return json.loads(to_json({
        name: {"base64": base64.b64encode(value).decode()} if isinstance(value, bytes) else value
        for name, value in members.items()}, False))
