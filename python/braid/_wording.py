# SPDX-License-Identifier: Apache-2.0
"""Replaces the flags and commands in the engine's messages by Python's arguments and methods.

A message also holds text of the user. That text is in quotes, or is named in `keep`, or is in the
message of a failed statement, and none of these is changed.
"""

import functools
import json
import re
import sys
import warnings
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from .errors import Error

STATEMENT = "statement"
"""The caller of a statement. Other callers are the name of a command, or "" for any method."""


class _Field(NamedTuple):
    name: str
    is_flag: bool = False
    choices: Iterable[str] = ()


_METHODS = {
    "init": "braid.init", "schema infer": "braid.infer_schema", "load": "load", "export": "export",
    "query": "query", "mutate": "mutate", "log": "log", "diff": "diff", "merge": "merge",
    "schema show": "schema", "schema apply": "apply_schema", "schema propose": "propose_schema",
    "branch list": "branches", "branch create": "create_branch", "branch merge": "merge",
    "branch resolve": "resolve", "branch abort": "abort_merge", "branch conflicts": "conflicts",
    "branch protect": "protect", "branch unprotect": "unprotect",
    "branch protections": "protections", "request open": "open_request", "request list": "requests",
    "request show": "request", "request check": "check", "request approve": "approve",
    "revert": "revert"}
_METHOD_FIELDS = {
    "--rejects": _Field("skip_bad_rows", True), "--key": _Field("key"), "--output": _Field("path"),
    "--schemaless": _Field("schemaless", True), "--if-not-exists": _Field("exist_ok", True),
    "--skip-column": _Field("skip_column")}
_ONLY_ON_THE_COMMAND_LINE = ("--accept-clock", "--up-to")
_ADVICE = ("remedy", "note", "warning")
_PHRASES = {
    "to drop the data, add --yes": "to drop the data, call apply_schema(allow_drop=True)",
    '"--mode merge" updates': 'mode="merge" updates',
    "branch and open a merge request": "branch and call open_request()",
    "read the request again, and name the commit that it shows":
        "call request() again, and review the new commit",
    "read it with --at": "read it with at()",
    "-e TEXT or --file FILE": "query=", "-e or --file": "query=",
    "(init --schemaless)": "(braid.init() without a schema)",
    "braid init --schemaless, and then braid load": "braid.connect(), and then load()",
    "; make one with init": "; make one with braid.connect() or braid.init()",
    '"outbox rewind --skip"': 'command("outbox rewind", skip=True)',
    "--lang cypher, or Language::kCypher in the C++ API": 'lang="cypher"',
    "repeat the command with --accept-clock": 'run a write of "braid" with --accept-clock'}

_QUOTED = r'''"(?:[^"\\]|\\.)*"|'.*?'(?!\w)|`[^`]*`'''
_OTHER_PROGRAMS = r"tools/setup --run|aws configure [^;]*"
_TOKEN = re.compile(
    "(?P<phrase>" + "|".join(map(re.escape, _PHRASES)) + r")|(?<![^\s(])(?:"
    r"(?P<flag>--[a-z]+(?:-[a-z]+)*)(?![\w=/-]|\.\w)|(?P<quote>[\"`]?)braid (?=[a-z]))"
    rf"|(?<!\w)(?:{_QUOTED}|{_OTHER_PROGRAMS})", re.S)
_BEFORE_COMMAND = re.compile(r"(?:^|; |\b(?:run|use|with|see|or|then) )$")
_VALUE = re.compile(rf" (?:(?P<quoted>{_QUOTED})|(?P<word>[^\s,;\"`)]+|[,;]))", re.S)
_AFTER_VALUE = re.compile(r"$|[,;)\"`]| (?:or|and|to|if|for) | --")
_PROSE = frozenset({"a", "and", "applies", "as", "for", "if", "is", "its", "or", "skips", "the",
                    "to", "with"})
_PLACEHOLDERS = frozenset({"COLUMN", "FILE", "JSON", "N", "NAME", "NEW", "NUMBER", "OLD", "SECONDS",
                           "TEXT", "TYPE"})


@functools.cache
def _operations() -> dict[str, dict[str, _Field]]:
    from ._braid import operation_fields  # the extension imports this module

    return {name: {flag: _Field(*field) for flag, field in fields.items()
                   if flag not in _ONLY_ON_THE_COMMAND_LINE}
            for name, fields in operation_fields().items()}


@functools.lru_cache
def _fields(caller: str) -> dict[str, _Field]:
    operations = _operations()
    fields = {flag: field for own in operations.values() for flag, field in own.items()}
    fields |= operations["export"] | operations["load"] | _METHOD_FIELDS
    if caller == STATEMENT:
        return fields | {"--memory": _Field("max_memory")}
    return fields | operations.get(caller, {})


def _literal(field: _Field, value: str, caller: str) -> str:
    if caller not in _operations():  # a method
        if field.name in ("rename", "reference") and "=" in value:
            return json.dumps(dict([value.rsplit("=", 1)]), ensure_ascii=False)
        if set(field.choices) == {"yes", "no"}:
            return str(value == "yes")
    is_number = value.isdecimal() and field.name in ("skip_lines", "after")
    return value if is_number or field.name == "params" else json.dumps(value, ensure_ascii=False)


def _argument(flag: str, text: str, end: int, caller: str) -> tuple[str, int]:
    """The keyword for the flag that ends at `end`, and the end of its value."""
    if flag == "--no-header" and caller not in _operations():
        return "header=False", end
    if flag not in _fields(caller):
        return flag, end
    field = _fields(caller)[flag]
    name = field.name + "_" * (field.name in ("from", "as", "with"))
    value = _VALUE.match(text, end)
    word = value and value["word"]
    if value and word in _PLACEHOLDERS:
        return f"{name}={'True' if field.is_flag else word}", value.end()
    if field.is_flag or flag == "--header":
        return f"{name}=True", end
    if value and (quoted := value["quoted"]):
        literal = quoted if quoted[0] == '"' else _literal(field, quoted[1:-1], caller)
        return f"{name}={literal}", value.end()
    if value and word and field.name == "columns" and (
            listed := re.compile(r" (\w+(?:,\w+)+)").match(text, end)):
        return f'columns="{listed[1]}"', listed.end()
    if field.choices:
        choice = rf"(?<= )(?:{'|'.join(map(re.escape, field.choices))})(?![\w-])"
        if listed := re.compile(rf" {choice}(?:(?:,| or) {choice})*").match(text, end):
            literals = re.sub(choice, lambda one: _literal(field, one[0], caller), listed[0])
            return f"{name}={literals[1:]}", listed.end()
    elif value and word and (word.startswith("@") or (
            word not in _PROSE and _AFTER_VALUE.match(text, value.end()))):
        return f"{name}={_literal(field, word, caller)}", value.end()
    return f"{name}=", end


def _call(text: str, start: int, quote: str) -> tuple[str, int] | None:
    """The call for the command whose name begins at `start`, and the end of the command."""
    names = [name for name in (*_METHODS, *_operations())
             if re.compile(rf"{name}(?![\w-])").match(text, start)]
    if not names:
        return None
    name = max(names, key=len)
    end = start + len(name)
    arguments = [] if name in _METHODS else [f'"{name}"']
    positional = [field for flag, field in _operations().get(name, {}).items()
                  if flag.isupper() and flag != "GRAPH"]
    while word := re.compile(r" (--[a-z-]+|GRAPH(?: (\w[\w-]*))?|URL)").match(text, end):
        end = word.end()
        if word[1].startswith("--"):
            argument, end = _argument(word[1], text, end, "" if name in _METHODS else name)
            if argument.startswith("--"):
                return None
            arguments.append(argument + "..." * argument.endswith("="))
        elif word[2] and positional:
            arguments.append(f'{positional[0].name}="{word[2]}"')
    if not text.startswith(quote, end):
        return None
    return f"{_METHODS.get(name, 'command')}({', '.join(arguments)})", end + len(quote)


def in_python(text: str, keep: Iterable[object] = (), caller: str = "", *,
              is_remedy: bool = False) -> str:
    """`keep` has the names of files and columns, and other text of the user that lacks quotes."""
    kept = [range(*found.span()) for own in keep if isinstance(own, str) and _TOKEN.search(own)
            for found in re.finditer(re.escape(own), text)]
    parts, done = [], 0
    while token := _TOKEN.search(text, done):
        start, end, new = token.start(), token.end(), None
        if own_text := next((span for span in kept if start in span), None):
            end = own_text.stop
        elif token["phrase"]:
            new = _PHRASES[token["phrase"]]
        elif token["flag"]:
            new, end = _argument(token["flag"], text, end, caller)
        elif token["quote"] is not None:
            before = text[max(start - 16, 0):start]
            is_advice = (not before.endswith("mean ") if is_remedy
                         else start > 0 and _BEFORE_COMMAND.search(before))
            if is_advice and (call := _call(text, end, token["quote"])):
                new, end = call
            else:  # Python lacks the command, so the flags in its clause stay too
                end = (text + ";").index(";", end)
        parts += [text[done:start], text[start:end] if new is None else new]
        done = end
    return "".join(parts) + text[done:]


def option_name(flag: str, caller: str = "") -> str:
    return _fields(caller).get(flag, _Field(flag)).name


def reword(error: "Error", caller: str = "") -> None:
    """Sets the message and the remedy from `error.response`, which keeps the engine's words."""
    if not error.response:
        return
    message, details = error.response["error"], error.response.get("details") or {}
    keep = [own for name, value in details.items() if name not in (*_ADVICE, "option")
            for own in (value if isinstance(value, list) else [value])]
    option = details.get("option")
    if isinstance(option, str) and message.startswith(f"{option}:"):
        message = option_name(option, caller) + message.removeprefix(option)
    # A statement can fail with any text of its own. The engine's advice is about what it lacks.
    if caller not in (STATEMENT, "query", "mutate") or error.code == "unsupported":
        message = in_python(message, keep, caller)
    error.message, error.args = message, (message,)
    for name in details.keys() & _ADVICE:
        said = functools.partial(in_python, keep=keep, caller=caller, is_remedy=name == "remedy")
        advice = details[name]
        error.details[name] = list(map(said, advice)) if isinstance(advice, list) else said(advice)


def reworded_row(row: dict[str, Any]) -> dict[str, Any]:
    """A bad row of a load has the message as `error`, beside its details."""
    advice = row.keys() & {"error", "remedy"}
    keep = [row[name] for name in row.keys() - advice]
    return row | {name: in_python(row[name], keep, is_remedy=name == "remedy") for name in advice
                  if isinstance(row[name], str)}


def warn_verbatim(text: str, category: type[Warning]) -> None:
    """Points at the caller of the package."""
    frame, level = sys._getframe(), 1
    while frame.f_back and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    warnings.warn(text, category, stacklevel=level)


def warn(text: str, category: type[Warning], keep: Iterable[object] = ()) -> None:
    warn_verbatim(in_python(text, keep), category)
