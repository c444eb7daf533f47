# SPDX-License-Identifier: Apache-2.0
"""Spells the references in the engine's messages as Python's arguments and methods.

Requests ask for marked text (src/base/util/references.h), so a user's text is never changed.
"""

import functools
import json
import sys
import warnings
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

STATEMENT = "statement"
"""The caller of a statement. Other callers are the name of a command, or "" for any method."""


class _Field(NamedTuple):
    name: str
    is_flag: bool = False
    choices: Sequence[str] = ()


class _Reference(NamedTuple):
    is_operation: bool
    name: str
    value: str
    fields: list[tuple[Any, ...]]
    text: str
    has_words: bool


_METHODS = {
    "init": "braid.init", "schema infer": "braid.infer_schema", "load": "load", "export": "export",
    "query": "query", "mutate": "mutate", "log": "log", "diff": "diff", "merge": "merge",
    "schema show": "schema", "schema apply": "apply_schema", "schema propose": "propose_schema",
    "branch list": "branches", "branch create": "create_branch", "branch merge": "merge",
    "branch resolve": "resolve", "branch abort": "abort_merge", "branch conflicts": "conflicts",
    "branch protect": "protect", "branch unprotect": "unprotect",
    "branch protections": "protections", "request open": "open_request", "request list": "requests",
    "request show": "request", "request check": "check", "request approve": "approve",
    "request update": "update", "revert": "revert", "cherry-pick": "cherry_pick"}
_METHOD_FIELDS = {
    "rejects": _Field("skip_bad_rows", True), "idempotency_key": _Field("key"),
    "output": _Field("path"), "schemaless": _Field("schemaless", True),
    "if_not_exists": _Field("exist_ok", True), "request": _Field("request", True)}
_PHRASES = {"make one with init": "make one with braid.connect() or braid.init()",
            "name the commit that it shows": "review the new commit"}
_ONLY_ON_THE_COMMAND_LINE = ("accept_clock", "up_to", "query_file")
_LISTS = ("rename", "reference", "skip_column", "null")
_PLACEHOLDERS = frozenset({"COLUMN", "FILE", "JSON", "N", "NAME", "NEW", "NUMBER", "OLD", "SECONDS",
                           "TEXT", "TYPE", "TYPE ID"})


@functools.cache
def _operations() -> dict[str, dict[str, _Field]]:
    from ._braid import operation_fields  # the extension imports this module

    return {operation: {name: _Field(name, *field) for name, field in fields.items()
                        if name not in _ONLY_ON_THE_COMMAND_LINE}
            for operation, fields in operation_fields().items()}


@functools.lru_cache
def _fields(caller: str) -> dict[str, _Field]:
    operations = _operations()
    fields = {name: field for own in operations.values() for name, field in own.items()}
    fields |= operations["export"] | operations["load"] | _METHOD_FIELDS
    if caller == STATEMENT:
        return fields | {"memory": _Field("max_memory")}
    if caller == "apply_schema":
        return fields | {"yes": _Field("allow_drop", True)}
    return fields | operations.get(caller, {})


def _literal(field: _Field, value: str, caller: str) -> str:
    if not value or value in _PLACEHOLDERS or value[0] == '"':
        return value
    if value[0] == value[-1] == "'":
        value = value[1:-1]
    if caller not in _operations():  # a method
        if field.name in ("rename", "reference") and "=" in value and not value.startswith('["'):
            return json.dumps(dict([value.rsplit("=", 1)]), ensure_ascii=False)
        if set(field.choices) == {"yes", "no"}:
            return str(value == "yes")
    is_number = value.isdecimal() and field.name in ("skip_lines", "after")
    return value if is_number or field.name == "params" else json.dumps(value, ensure_ascii=False)


def _argument(found: _Reference, caller: str) -> str | None:
    if found.name == "=":
        return None if found.has_words else _literal(_Field("="), found.value, caller)
    if found.name in ("at", "no_header") and caller not in _operations():
        return "at()" if found.name == "at" else "header=False"
    if (field := _fields(caller).get(found.name)) is None:
        return None
    is_flag = field.is_flag or field.name == "header"
    return (field.name + "_" * (field.name in ("from", "as", "with")) + "="
            + ("True" if is_flag else _literal(field, found.value, caller)))


def _call(found: _Reference) -> str | None:
    is_method = found.name in _METHODS
    if not is_method and found.name not in _operations():
        return None
    arguments = [] if is_method else [json.dumps(found.name)]
    lists: dict[str, list[str]] = {}
    for field in map(_Reference._make, found.fields):
        if not is_method and field.name in _LISTS:
            value = _literal(_Field(field.name), field.value, found.name)
            lists.setdefault(field.name, []).append(value)
            continue
        if (argument := _argument(field, "" if is_method else found.name)) is None:
            return None
        if field.name != "graph":
            arguments.append(argument + "..." * argument.endswith("="))
    arguments += [f"{name}=[{', '.join(values)}]" for name, values in lists.items()]
    verb = "call " * found.has_words
    return f"{verb}{_METHODS.get(found.name, 'command')}({', '.join(arguments)})"


def _spelled(value: Any, append: Callable[[str, _Reference], str]) -> Any:
    from ._braid import MARKER, spell

    if isinstance(value, dict):
        return {name: _spelled(member, append) for name, member in value.items()}
    if isinstance(value, list):
        return [_spelled(item, append) for item in value]
    if isinstance(value, str) and MARKER in value:
        return spell(value, lambda text, found: append(text, _Reference(*found)))
    return value


def plain(value: Any) -> Any:
    """A text or a JSON value, as the HTTP API has it by default."""
    return _spelled(value, lambda text, found: text + found.text)


def in_python(value: Any, caller: str = "") -> Any:
    """What Python lacks keeps the spelling of the command line."""
    def append(text: str, found: _Reference) -> str:
        if found.name == "query_file":
            return text.removesuffix(" or ")
        own = _call(found) if found.is_operation else _argument(found, caller)
        return text + _PHRASES.get(found.text, own or found.text)

    return _spelled(value, append)


def labelled(text: str, code: str, warning_class: str = "note") -> str:
    """Ends a warning as the engine does. The code must be in src/base/util/warning_codes.h."""
    return f"{text} [{warning_class}: {code}]"


def warn(text: str, category: type[Warning]) -> None:
    """Points at the caller of the package."""
    frame, level = sys._getframe(), 1
    while frame.f_back and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(text, category, stacklevel=level)
