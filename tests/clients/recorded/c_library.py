# SPDX-License-Identifier: Apache-2.0
"""Calls libbraid_c through ctypes. LIBRARY is None in a build whose library cannot be loaded."""

import ctypes as c
import dataclasses
import json
import os
import pathlib
from typing import Any

LIBRARY = c.CDLL(os.environ["BRAID_C_LIBRARY"]) if os.environ.get("BRAID_C_LIBRARY") else None


class CError(Exception):
    """Its arguments are the error's JSON, kind, code, line and column."""


@dataclasses.dataclass
class Result:
    json: str
    commit: str | None
    replayed: bool
    columns: list[str]
    rows: list[list[str | None]]


def invoke(name: str, returns: Any, *arguments: Any) -> Any:
    function = getattr(LIBRARY, f"braid_{name}")
    function.restype = returns
    value = function(*(each.encode() if isinstance(each, str) else each for each in arguments))
    if returns is c.c_void_p:
        return c.c_void_p(value)
    return value.decode() if isinstance(value, bytes) else value


def checked(name: str, *arguments: Any) -> None:
    if error := invoke(name, c.c_void_p, *arguments):
        facts = [invoke(f"error_{fact}", returns, error) for fact, returns in (
            ("json", c.c_char_p), ("kind", c.c_int), ("code", c.c_char_p), ("line", c.c_uint32),
            ("column", c.c_uint32))]
        invoke("error_free", None, error)
        raise CError(*facts)


def handle(name: str, *arguments: Any) -> c.c_void_p:
    out = c.c_void_p()
    checked(name, *arguments, c.byref(out))
    return out


def result(name: str, *arguments: Any) -> Result:
    out = handle(name, *arguments)

    def cell(row: int, column: int) -> str | None:
        text = c.c_char_p()
        checked("result_text", out, c.c_size_t(row), c.c_size_t(column), c.byref(text), None)
        return None if text.value is None else text.value.decode()

    rows, columns = (range(invoke(f"result_{each}_count", c.c_size_t, out))
                     for each in ("row", "column"))
    size = c.c_size_t()
    body = c.string_at(invoke("result_json", c.c_void_p, out, c.byref(size)), size.value)
    read = Result(body.decode(errors="surrogateescape"), invoke("result_commit", c.c_char_p, out),
                  invoke("result_replayed", c.c_bool, out),
                  [invoke("result_column_name", c.c_char_p, out, c.c_size_t(n)) for n in columns],
                  [[cell(row, column) for column in columns] for row in rows])
    invoke("result_free", None, out)
    return read


def options(**values: str) -> c.c_void_p:
    out = invoke("options_new", c.c_void_p)
    for name, value in values.items():
        checked("options_set", out, name, value)
    return out


def params(**values: Any) -> c.c_void_p:
    out = invoke("params_new", c.c_void_p)
    for name, value in values.items():
        checked("params_set_json", out, name, json.dumps(value))
    return out


def open_graph(folder: pathlib.Path) -> c.c_void_p:
    return handle("open", str(folder / "graph"), options(actor="ada"))
