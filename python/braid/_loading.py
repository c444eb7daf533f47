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
from ._inputs import REPEATABLE, Input, Inputs, Kind, Part, readable, split_options
from ._rows import Plan, Receipt, Step
from ._sources import sources_of
from ._wording import labelled, warn

Send = Callable[[Command], Response]
Repeat = Callable[[Callable[[], Options]], Options]
"""Calls a load until its conflicts are answered."""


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


def _previous_sources(previous: Any, data: Any, inputs: Inputs) -> list[Source]:
    """The engine reads each with the options of the input at the same place."""
    if isinstance(data, Mapping) and isinstance(previous, Mapping):
        if data.keys() != previous.keys():
            raise errors.InvalidError("previous must have the same keys as the data",
                                      field="previous")
        previous = {key: previous[key] for key in data}
    old = inputs.enter_context(Inputs(inputs.infers))
    old.add(previous, {})
    if len(old.parts) != len(inputs.parts):
        raise errors.InvalidError(
            f"previous has {len(old.parts)} inputs, and the data has {len(inputs.parts)}",
            field="previous", remedy="give the earlier version of each input, in the same order")
    pairs = enumerate(zip(old.parts, inputs.parts, strict=True), 1)
    # The engine finds the source of a file that has had another name by that name.
    own = {part.name for part in inputs.parts}
    copies = [dataclasses.replace(
        part, settings=new.settings,
        name=part.name if part.location and part.name not in own else f"<previous {number}>")
        for number, (part, new) in pairs]
    # A file that is named twice has one earlier copy.
    names = [source.name for source in sources_of(inputs.parts)]
    return sources_of([copies[names.index(name)] for name in dict.fromkeys(names)])


def _attempt(send: Send, schema: Callable[[], str], parts: list[Part], fields: Options) -> Options:
    try:
        with progress_of(parts):
            return run(send, fields, sources_of(parts, lambda: schema().startswith("schemaless")))
    except errors.KeyConflictError as error:
        if fields.get("mode") == "append":
            error.details.setdefault("remedy", 'mode="merge" updates existing rows')
        raise
    except errors.MergeConflictsError as error:
        body: Options = error.response.get("result", {"conflicts": []})
        if fields.get("dry_run") and "outcome" in body:
            return body
        error.conflicts = tuple(each for each in _records.conflicts(body) if not each.resolved)
        raise


def stored_inputs(body: Options) -> list[Input]:
    """Takes the result of the operation `source inputs`."""
    if "note" in body:
        warn(body["note"], errors.LoadWarning)
    inputs = []
    for each in body["inputs"]:
        options: Options = {}
        for name, value in ((option["name"], option["value"]) for option in each["options"]):
            if name in REPEATABLE:
                options.setdefault(name, []).append(value)
            else:
                options[name] = fields_of("load")[name].is_flag or value
        inputs.append(Input(each["path"], **options))
    return inputs


def load(send: Send, schema: Callable[[], str], data: Any, infer: bool | None,
         options: Options, *, is_staged: bool = False, repeat: Repeat | None = None) -> Receipt:
    own = fields_of("load").keys() - {"data", "infer", "no_infer"}
    settings, fields = split_options(options, own | {"skip_bad_rows"})
    if not isinstance(fields.get("rejects", False), bool):
        raise errors.InvalidError("a load from Python writes no file of rejected rows",
                                  remedy="pass skip_bad_rows=True, and read receipt.bad_rows")
    if isinstance(size := fields.get("memory"), int):  # bytes, as in max_memory
        fields["memory"] = f"{size >> 20}M" if size >= 64 << 20 else str(size)  # an error cites it
    mode = fields.get("mode")
    with Inputs(bool(infer), is_refresh=mode == "refresh") as inputs:
        inputs.add(data, settings)
        inputs.require_any()
        if not is_staged:
            inputs.name_by_type(is_required=inputs.is_refresh and "source" not in fields)
        fields |= {"infer": bool(infer), "no_infer": infer is not None and not infer}
        if "previous" in fields:
            fields["previous"] = _previous_sources(fields["previous"], data, inputs)
        if repeat is not None:
            inputs.copy_pipes()
        attempt = functools.partial(_attempt, send, schema, inputs.parts, fields)
        body = attempt() if repeat is None else repeat(attempt)
    return receipt_of(body, inputs.parts)
