# SPDX-License-Identifier: Apache-2.0
"""What a graph needs from the engine in this process, or from a server."""

import base64
import json
import math
import pathlib
from collections.abc import Mapping
from typing import Any, NamedTuple, Protocol

from ._braid import Cancellation, Table, to_json
from .errors import InvalidError

Params = Mapping[str, Any]
Options = dict[str, Any]
"""By the names of the C API. None stands for the default."""
Body = bytes | pathlib.Path


class Response(NamedTuple):
    status: int
    media_type: str
    body: bytes
    notices: list[str]

    def decoded(self) -> Any:
        if self.media_type == "application/x-ndjson":
            return [json.loads(line) for line in self.body.splitlines()]
        return json.loads(self.body) if self.media_type == "application/json" else self.body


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
             body: Body | None = None) -> Response:
        """Runs a POST route, and raises its error. `write` is None for a read."""
    def close(self) -> None: ...


def given(**fields: Any) -> Options:
    return {name: value for name, value in fields.items() if value is not None}


def fields_json(fields: Options) -> bytes:
    return to_json(fields, bool(fields.get("typed_values")))


def milliseconds(seconds: float) -> int:
    if not 0 <= seconds < math.inf:
        raise InvalidError(f"{seconds} is not a number of seconds")
    return math.ceil(seconds * 1000)


def domain_operation(members: Params) -> Any:
    return json.loads(to_json({
        name: {"base64": base64.b64encode(value).decode()} if isinstance(value, bytes) else value
        for name, value in members.items()}, False))
