# SPDX-License-Identifier: Apache-2.0
"""Runs the operation `load` on any number of inputs, wherever the graph is."""

import contextlib
import dataclasses
import functools
import os
from collections.abc import Callable, Mapping
from typing import Any

from . import _progress, _records, errors
from ._backend import Options, Response
from ._command import Command, Source, fields_of
from ._inputs import Inputs, Kind, Part, readable, split_options
from ._rows import Plan, Receipt, Step
from ._sources import Target, earlier_sources, sources_of
from ._wording import labelled, warn

Send = Callable[[Command], Response]
_SMALL_LOAD_ROWS = 1 << 18
_MEMORY_PER_FRAME_BYTE = 2.5
"""The loader uses about two thirds of its limit at a time."""
_MEBIBYTES_MIN, _MEBIBYTES_DEFAULT = 72, 1024


def schema_text(schema: str | os.PathLike[str]) -> str:
    if isinstance(schema, str) and ("{" in schema or not schema.endswith(".pg")):
        return schema
    try:
        return readable(os.path.expanduser(schema)).read_text("utf-8-sig")
    except UnicodeError as error:
        raise errors.ParseError("the schema is not UTF-8", file=str(schema)) from error


def plan_of(body: Options) -> Plan:
    return Plan(
        Step(step["file"], step["role"], tuple(step["types"]), step["rows"], step["summary"])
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
            text = ": ".join(filter(None, [file, each["column"], each["warning"]]))
            warn(labelled(text, each["kind"], each["class"]), errors.LoadWarning)
    if rows := body["bad_rows"]:
        first = {name: value for name, value in rows[0].items() if name != "text"}
        warn(labelled(f"bad rows skipped: {len(rows)}; the first: {first}", "rejected_rows"),
             errors.LoadWarning)


def receipt_of(body: Options, parts: list[Part]) -> Receipt:
    report(body, parts)
    receipt = _records.refresh_receipt(body) if "outcome" in body else _records.receipt(body)
    vars(receipt).update(plan=plan_of(body), bad_rows=tuple(body["bad_rows"]))
    return receipt


def with_rejects(fields: Options) -> Options:
    fields = dict(fields)
    if fields.pop("skip_bad_rows", False) | bool(fields.pop("rejects", False)):
        fields["rejects"] = "bad_rows"
    return fields


def progress_of(parts: list[Part]) -> contextlib.AbstractContextManager[None]:
    counts = [part.row_count() for part in parts]
    return _progress.shown(0 if None in counts else sum(filter(None, counts)))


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


def _lacks_type(part: Part) -> bool:
    return part.settings.get("type") is None and part.kind is not Kind.NETWORK


def _has_missing_keys(part: Part, mode: str | None) -> bool:
    """An older server cannot read these as a table."""
    return mode == "merge" and part.kind is Kind.DICTIONARIES and any(
        row.keys() != part.data[0].keys() for row in part.data)


def _left_to_engine(inputs: Inputs, infer: bool | None, mode: str | None) -> list[str]:
    """The values of the field `auto`. With types, "rows" only reveals an older server."""
    parts, lacks_type = inputs.parts, any(map(_lacks_type, inputs.parts))
    applies = {
        "infer": infer is None and (lacks_type or inputs.has_mapping or len(parts) > 1),
        "rows": not infer and (len(parts) == 1 and parts[0].body_name if lacks_type
                               else any(_has_missing_keys(part, mode) for part in parts)),
        "tables": (inputs.has_mapping and not lacks_type and not inputs.has_exact_types
                   and (not infer or inputs.is_refresh))}
    return [choice for choice in applies if applies[choice]]


def _run_anywhere(send: Send, fields: Options, sources: list[Source], parts: list[Part],
                  target: Target) -> Options:
    """An older server lacks the field `auto`."""
    try:
        return run(send, fields, sources)
    except errors.InvalidError as error:
        if error.details.get("option") != fields_of("load")["auto"].spelling:
            raise
    infers = target.is_inferred and ("tables" in fields["auto"] or any(map(_lacks_type, parts)))
    if any(_has_missing_keys(part, target.mode) for part in parts):
        sources = sources_of(parts, target._replace(ignores_plans=True))
    if not infers and len(parts) == 1 and _lacks_type(parts[0]) and parts[0].name.startswith("<"):
        sources = [sources[0]._replace(name="<unnamed>")]  # this name gives no type
    return run(send, {**fields, "auto": None, "infer": infers}, sources)


def _run_parts(send: Send, fields: Options, inputs: Inputs, target: Target) -> Options:
    sources = sources_of(inputs.parts, target)
    if (not inputs.has_mapping and not any(map(_lacks_type, inputs.parts))
            and not all(each.settings.get("type") for each in sources)):
        fields = {**fields, "auto": None}  # records need no plan
    memory = _memory_for(inputs.parts, fields) if target.saves_memory else None
    if memory and not target.is_inferred:
        with contextlib.suppress(errors.ExhaustedError):  # such as one very large row
            return run(send, {**fields, "memory": memory}, sources)
    try:
        return _run_anywhere(send, fields, sources, inputs.parts, target)
    except errors.IdempotencyConflictError:
        for earlier, is_whole in earlier_sources(inputs.parts, target):
            with contextlib.suppress(errors.IdempotencyConflictError):
                own = {**fields, "auto": None} if is_whole else fields
                return _run_anywhere(send, own, earlier, inputs.parts, target)
        raise


def _previous_sources(previous: Any, data: Any, inputs: Inputs, target: Target) -> list[Source]:
    """The engine reads each with the options of the input at the same place."""
    if isinstance(data, Mapping) and isinstance(previous, Mapping):
        if data.keys() != previous.keys():
            raise errors.InvalidError("previous must have the same keys as the data",
                                      field="previous")
        previous = {key: previous[key] for key in data}
    old = inputs.enter_context(Inputs(target.infers))
    old.add(previous, {})
    if len(old.parts) != len(inputs.parts):
        raise errors.InvalidError(
            f"previous has {len(old.parts)} inputs, and the data has {len(inputs.parts)}",
            field="previous", remedy="give the earlier version of each input, in the same order")
    pairs = enumerate(zip(old.parts, inputs.parts, strict=True), 1)
    copies = [dataclasses.replace(part, name=f"<previous {number}>", settings=new.settings)
              for number, (part, new) in pairs]
    # A file that is named twice has one earlier copy.
    names = [source.name for source in sources_of(inputs.parts, target)]
    return sources_of([copies[names.index(name)] for name in dict.fromkeys(names)], target)


def load(send: Send, schema: Callable[[], str], data: Any, infer: bool | None,
         options: Options, *, saves_memory: bool = False,
         is_staged: bool = False) -> Receipt:
    settings, fields = split_options(
        options, fields_of("load").keys() - {"data", "infer", "auto"} | {"skip_bad_rows"})
    if not isinstance(fields.get("rejects", False), bool):
        raise errors.InvalidError("a load from Python writes no file of rejected rows",
                                  remedy="pass skip_bad_rows=True, and read receipt.bad_rows")
    if isinstance(size := fields.get("memory"), int):  # bytes, as in max_memory
        fields["memory"] = f"{size >> 20}M" if size >= 64 << 20 else str(size)  # an error cites it
    mode = fields.get("mode")
    with Inputs(bool(infer), is_refresh=mode == "refresh") as inputs:
        inputs.add(data, settings)
        if not inputs.parts:
            raise errors.InvalidError("the dictionary has no inputs")
        if not is_staged:
            inputs.name_by_type(is_required=inputs.is_refresh and "source" not in fields)
        fields |= {"infer": bool(infer), "auto": _left_to_engine(inputs, infer, mode)}
        target = Target(functools.cache(schema), bool(infer), "infer" in fields["auto"], mode,
                        saves_memory, "tables" in fields["auto"])
        if "previous" in fields:
            fields["previous"] = _previous_sources(fields["previous"], data, inputs, target)
        if fields["auto"]:
            inputs.copy_pipes()
        try:
            with progress_of(inputs.parts):
                body = _run_parts(send, fields, inputs, target)
        except errors.KeyConflictError as error:
            if mode == "append":
                error.details.setdefault("remedy", 'mode="merge" updates existing rows')
            raise
        except errors.MergeConflictsError as error:
            body = error.response.get("result", {"conflicts": []})
            if not fields.get("dry_run") or "outcome" not in body:
                error.conflicts = tuple(each for each in _records.conflicts(body)
                                        if not each.resolved)
                raise
    return receipt_of(body, inputs.parts)
