# SPDX-License-Identifier: Apache-2.0
"""Runs the operation `load` on any number of inputs, wherever the graph is."""

import contextlib
import dataclasses
import functools
import os
import pathlib
import re
from collections.abc import Callable
from typing import Any

from . import _records, errors
from ._backend import Options, Response
from ._command import Command, Source, fields_of
from ._inputs import Inputs, Kind, Part, readable, split_options
from ._sources import Target, sources_of, whole_sources
from ._wording import warn

Send = Callable[[Command], Response]
_UNNAMED = "<unnamed>"
"""The loader takes no type from this name."""
_TABLE_SUFFIXES = {"", ".csv", ".tsv", ".psv", ".json", ".jsonl", ".ndjson", ".parquet", ".pq",
                   ".arrow", ".arrows", ".feather", ".ipc"}
_SMALL_LOAD_ROWS = 1 << 18
_MEMORY_PER_FRAME_BYTE = 2.5
"""The loader uses about two thirds of its limit at a time."""
_MEBIBYTES_MIN, _MEBIBYTES_DEFAULT = 72, 1024
_RDF = {".ttl", ".nt", ".nq", ".trig", "turtle", "ntriples", "nquads", "trig"}


def schema_text(schema: str | os.PathLike[str]) -> str:
    if isinstance(schema, str) and ("{" in schema or not schema.endswith(".pg")):
        return schema
    try:
        return readable(schema).read_text("utf-8-sig")
    except UnicodeError as error:
        raise errors.ParseError("the schema is not UTF-8", file=str(schema)) from error


def _suffix(part: Part) -> str:
    return pathlib.Path(re.sub(r"\.(gz|zst|bz2|xz)$", "", part.name.lower())).suffix


def _needs_plan(part: Part) -> bool:
    return (part.settings.get("type") is None and part.kind is not Kind.NETWORK
            and (part.settings.get("input_format") or _suffix(part)) not in _RDF)


def _with_name(value: Any, name: str) -> Any:
    if isinstance(value, dict):
        return {key: _with_name(member, name) for key, member in value.items()}
    if isinstance(value, list):
        return [_with_name(item, name) for item in value]
    return value.replace(_UNNAMED, name) if isinstance(value, str) else value


def plan_of(body: Options) -> _records.Plan:
    return _records.Plan(
        _records.Step(step["file"], step["role"], tuple(step["types"]), step["rows"],
                      step["summary"])
        for step in body.get("plan", ()))


def report(body: Options, parts: list[Part]) -> None:
    # The loader cannot tell the format of an empty input, and warns of its options.
    empty = {part.name for part in parts
             if part.kind in (Kind.BYTES, Kind.DICTIONARIES) and not part.data}
    files = {part.name for part in parts if part.kind in (Kind.FILE, Kind.BYTES)}
    for each in {str(warning): warning for warning in body["warnings"]}.values():
        file = each["file"] if len(parts) > 1 or each["file"] != parts[0].name else ""
        is_wanted = each["file"] not in empty or each["kind"] == "empty_table"
        if is_wanted and (each["kind"] != "wrapped_json" or each["file"] in files):
            warn(": ".join(filter(None, [file, each["column"], each["warning"]])),
                 errors.LoadWarning)
    if rows := body["bad_rows"]:
        first = {name: value for name, value in rows[0].items() if name != "text"}
        warn(f"bad rows skipped: {len(rows)}; the first: {first}", errors.LoadWarning)


def receipt_of(body: Options, parts: list[Part]) -> _records.Receipt:
    report(body, parts)
    receipt = _records.receipt(body)
    vars(receipt).update(plan=plan_of(body), bad_rows=tuple(body["bad_rows"]))
    return receipt


def with_rejects(fields: Options) -> Options:
    fields = dict(fields)
    if fields.pop("skip_bad_rows", False) | bool(fields.pop("rejects", False)):
        fields["rejects"] = "bad_rows"
    return fields


def run(send: Send, fields: Options, sources: list[Source]) -> Options:
    command = Command("load", "data", {**with_rejects(fields), "yes": True}, sources)
    return dict(send(command).decoded())


def _memory_for(parts: list[Part], fields: Options) -> str | None:
    """A limit in proportion to large frames, where it changes only how soon the loader spills."""
    sizes = [size for part in parts if (size := part.frame_size())]
    if (len(sizes) < len(parts) or sum(rows for rows, _ in sizes) <= _SMALL_LOAD_ROWS
            or fields.get("mode") != "append"
            or with_rejects(fields).keys() & {"memory", "rejects"}):
        return None
    mebibytes = int(_MEMORY_PER_FRAME_BYTE * sum(size for _, size in sizes)) >> 20
    return f"{max(mebibytes, _MEBIBYTES_MIN)}M" if mebibytes < _MEBIBYTES_DEFAULT else None


def _run_unnamed(send: Send, fields: Options, part: Part, target: Target) -> Options:
    sources = sources_of([dataclasses.replace(part, name=_UNNAMED)], target)
    try:
        return dict(_with_name(run(send, fields, sources), part.name))
    except errors.Error as error:
        error.message, error.details, error.response = _with_name(
            [error.message, error.details, error.response], part.name)
        error.args = (error.message,)
        raise


def _is_schemaless(target: Target) -> bool:
    with contextlib.suppress(errors.DeniedError):  # a caller may write without reading
        return target.is_schemaless
    return False


def _is_new_table(part: Part, target: Target) -> bool:
    name = re.escape(str(part.settings.get("type")))
    return (part.kind is not Kind.NETWORK
            and not re.search(rf'^load \w+ "?{name}"? {{', target.schema(), re.MULTILINE))


def _run_with_types(send: Send, fields: Options, inputs: Inputs, target: Target) -> Options:
    """A dictionary of tables is examined as files are, unless the graph has a plan for each."""
    inputs.copy_pipes()
    infers = inputs.has_mapping and any(_is_new_table(part, target) for part in inputs.parts)
    try:
        return _run_planned(send, fields, inputs, target, infers)
    except errors.Error as error:
        if infers:  # the options may state what inference cannot find
            may_succeed = isinstance(error, errors.InvalidError) and "line" not in error.details
        else:  # a plan separates tables that all count from 1
            may_succeed = bool(re.search(r'Node ".*" occurs twice', error.message))
        if may_succeed or error.code == "idempotency_conflict":
            with contextlib.suppress(errors.InvalidError):
                return _run_planned(send, fields, inputs, target, not infers)
        raise


def _run_planned(send: Send, fields: Options, inputs: Inputs, target: Target,
                 infer: bool | None) -> Options:
    """Without `infer`, the types in the rows of a single input come before a plan."""
    parts, first = inputs.parts, inputs.parts[0]
    if (not infer and first.body_name and len(parts) == 1 and _needs_plan(first)
            and _suffix(first) in _TABLE_SUFFIXES):
        inputs.copy_pipes()
        try:
            return _run_unnamed(send, fields, first, target)
        except (errors.InvalidError, errors.IdempotencyConflictError) as error:
            can_plan = not first.name.startswith("<") or (infer is None and _is_schemaless(target))
            if not error.response or "bad_rows" in error.response or not can_plan:
                raise
    if infer is None:
        infer = any(map(_needs_plan, parts)) and _is_schemaless(target)
        if not infer and (len(parts) > 1 or inputs.has_mapping) and _is_schemaless(target):
            return _run_with_types(send, fields, inputs, target)
    sources = sources_of(parts, target._replace(infers=infer))
    if target.saves_memory and not infer and (memory := _memory_for(parts, fields)):
        with contextlib.suppress(errors.ExhaustedError):  # such as one very large row
            return run(send, {**fields, "memory": memory}, sources)
    return run(send, {**fields, "infer": True} if infer else fields, sources)


def load(send: Send, schema: Callable[[], str], data: Any, infer: bool | None,
         options: Options, *, saves_memory: bool = False) -> _records.Receipt:
    settings, fields = split_options(
        options, fields_of("load").keys() - {"data", "infer"} | {"skip_bad_rows"})
    if not isinstance(fields.get("rejects", False), bool):
        raise errors.InvalidError("a load from Python writes no file of rejected rows",
                                  remedy="pass skip_bad_rows=True, and read receipt.bad_rows")
    target = Target(functools.cache(schema), merges=fields.get("mode") == "merge",
                    saves_memory=saves_memory)
    with Inputs(bool(infer)) as inputs:
        inputs.add(data, settings)
        parts = inputs.parts
        if not parts:
            raise errors.InvalidError("the dictionary has no inputs")
        try:
            body = _run_planned(send, fields, inputs, target, infer)
        except errors.KeyConflictError as error:
            if fields.get("mode") == "append":
                error.details.setdefault("remedy", 'mode="merge" updates existing rows')
            raise
        except errors.IdempotencyConflictError:
            if infer or not all(part.body_name and (part.kind is not Kind.FILE
                                                    or part.data.is_file()) for part in parts):
                raise
            body = run(send, fields, whole_sources(parts, target))
    return receipt_of(body, parts)
