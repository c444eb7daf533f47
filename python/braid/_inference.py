# SPDX-License-Identifier: Apache-2.0
"""Proposes a schema for data, and creates a graph from it."""

import contextlib
import os
import re
import shutil
from collections.abc import Callable
from typing import Any

from . import _loading, errors
from ._backend import Backend, Options, given
from ._command import Command, Source
from ._graph import Graph
from ._inputs import Inputs, Kind, split_options
from ._local import Local
from ._rows import Plan
from ._sources import Target, sources_of

_SCHEMALESS = "schemaless"
_OPTIONS = ("memory", "schemaless", "skip_bad_rows")


class InferredSchema(str):
    """The text of a `.pg` schema, from `braid.infer_schema`.

    Attributes:
        plan: How the data would be loaded.
    """

    plan: Plan


def _scratch(schema: str) -> "contextlib.closing[Local]":
    return contextlib.closing(Local(":memory:", schema, {"actor": "inference"}))


def _sender(backend: Backend, write: Options | None) -> _loading.Send:
    return lambda command: backend.call(command.route, {}, write, command)


def _sources(inputs: Inputs, fields: Options) -> list[Source]:
    """Sets the field `schemaless` if the inputs need it."""
    if not inputs.parts:
        raise errors.InvalidError("the dictionary has no inputs")
    if any(part.kind is Kind.NETWORK and not part.data.has_one_label_each()
           for part in inputs.parts):
        fields["schemaless"] = True
    schema = _SCHEMALESS if fields.get("schemaless") else ""
    return sources_of(inputs.parts, Target(lambda: schema, infers=True))


def _propose(fields: Options, sources: list[Source]) -> Options:
    fields = dict(fields)
    with _scratch(_SCHEMALESS) as engine:
        if fields.pop("schemaless", False):
            fields |= {"infer": True, "dry_run": True}
            return _loading.run(_sender(engine, {}), fields, sources)
        command = Command("schema infer", "file", _loading.with_rejects(fields), sources)
        return dict(_sender(engine, None)(command).decoded())


def infer_schema(data: Any, type: str | None = None, **options: Any) -> InferredSchema:
    """Proposes a schema for data, without creating a graph. Each guess is a `LoadWarning`.

    Args:
        data, type: As in `Graph.load`.
        **options: The options that `Graph.load` has for an input, and `memory`, `schemaless` and
            `skip_bad_rows`.

    Returns:
        The text of the `.pg` schema, with the plan of the load.
    """
    settings, fields = split_options(given(type=type, **options), _OPTIONS)
    with Inputs(infers=True) as inputs:
        inputs.add(data, settings)
        with _loading.progress_of(inputs.parts):
            body = _propose(fields, _sources(inputs, fields))
    _loading.report(body, inputs.parts)
    schema = InferredSchema(_SCHEMALESS if fields.get("schemaless") else body["schema"])
    schema.plan = _loading.plan_of(body)
    return schema


def _remove_new_entries(directory: str, before: list[str] | None) -> None:
    for entry in list(os.scandir(directory)):
        if entry.name in (before or ()):
            continue
        if entry.is_dir(follow_symlinks=False):
            shutil.rmtree(entry.path)
        else:
            os.remove(entry.path)
    if before is None:
        os.rmdir(directory)


def _without_readings(schema: str) -> str:
    """Of the plan, keeps only the clauses that say which types are guesses."""
    types, start, plan = schema.partition("\nload ")
    return types + start + re.sub(r"\n  (?!inferred\b|guessed\().*", "", plan)


def _create_anywhere(create: Callable[[str], Graph], schema: str) -> Graph:
    try:
        return create(schema)
    except errors.ParseError:  # an older server lacks the clauses for guesses
        return create(schema.partition("\nload ")[0])


def create_loaded(location: str, create: Callable[[str], Graph], data: Any,
                  options: Options) -> Graph:
    """`create` makes the graph from a schema, and fails if it exists."""
    settings, fields = split_options(options, _OPTIONS)
    with Inputs(infers=True) as inputs:
        inputs.add(data, settings)
        inputs.copy_pipes()
        sources = _sources(inputs, fields)
        schema = _SCHEMALESS
        if not fields.pop("schemaless", False):
            # The load finds the plan again, and reports its guesses.
            with _loading.progress_of(inputs.parts):
                schema = _without_readings(_propose(fields, sources)["schema"])
            if schema.startswith(_SCHEMALESS):
                sources = _sources(inputs, {"schemaless": True})
        fields["infer"] = True
        is_url = "://" in location
        if is_url:  # a graph there cannot be removed, so the rows are checked first
            with _scratch(schema) as trial, _loading.progress_of(inputs.parts):
                _loading.run(_sender(trial, {}), {**fields, "dry_run": True}, sources)
        directory = os.path.abspath(location)
        before = os.listdir(directory) if os.path.isdir(directory) else None
        graph = _create_anywhere(create, schema)
        try:
            with _loading.progress_of(inputs.parts):
                body = _loading.run(_sender(graph._backend, {}), fields, sources)
            graph.receipt = _loading.receipt_of(body, inputs.parts)
        except BaseException as error:
            with contextlib.suppress(errors.Error):
                graph.close()
            if is_url:
                error.add_note("the graph was created; fill it with load(data, infer=True)")
            elif location != ":memory:":
                _remove_new_entries(directory, before)
            raise
    return graph
