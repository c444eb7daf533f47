# SPDX-License-Identifier: Apache-2.0
"""Proposes a schema for data, and creates a graph from it."""

import contextlib
from collections.abc import Callable
from typing import Any

from . import _loading
from ._backend import Backend, Options, given
from ._command import Command, Source
from ._graph import Graph
from ._inputs import Inputs, Kind, split_options
from ._local import Local
from ._rows import Plan
from ._sources import sources_of

_SCHEMALESS = "schemaless"
_OPTIONS = ("memory", "schemaless", "skip_bad_rows")


class InferredSchema(str):
    """The text of a `.pg` schema, from `braid.infer_schema`.

    Attributes:
        plan: How the data would be loaded.
    """

    plan: Plan


def _sender(backend: Backend, write: Options | None) -> _loading.Send:
    return lambda command: backend.call(command.route, {}, write, command)


def _sources(inputs: Inputs, fields: Options) -> list[Source]:
    """Sets the field `schemaless` if the inputs need it."""
    inputs.require_any()
    if any(part.kind is Kind.NETWORK and not part.data.has_one_label_each()
           for part in inputs.parts):
        fields["schemaless"] = True
    return sources_of(inputs.parts, lambda: bool(fields.get("schemaless")))


def _propose(fields: Options, sources: list[Source]) -> Options:
    fields = dict(fields)
    with contextlib.closing(Local(":memory:", _SCHEMALESS, {"actor": "inference"})) as engine:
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


def create_loaded(location: str, data: Any, options: Options, opening: Options,
                  finish: Callable[[Local, str], Graph], *, is_server: bool) -> Graph:
    """Runs the operation `init`. The graph of a server is first built in memory.

    `opening` has its fields `as` and `wait`. `finish` gets the engine and the inferred schema, and
    returns the graph at the location.
    """
    settings, fields = split_options(options, _OPTIONS)
    with Inputs(infers=True) as inputs:
        inputs.add(data, settings)
        inputs.copy_pipes()
        sources = _sources(inputs, fields)
        opening = {**opening, "graph": ":memory:" if is_server else location}
        command = Command("init", "infer", _loading.with_rejects(fields) | opening, sources)
        engine = Local(":memory:", _SCHEMALESS, {"actor": opening["as"]})
        with _loading.progress_of(inputs.parts):
            body = dict(_sender(engine, {})(command).decoded())
        graph = finish(engine, body["schema"])
        if is_server:
            fields.pop("schemaless", None)
            loaded = _loading.run(_sender(graph._backend, {}), fields | {"infer": True}, sources)
            body = loaded | {name: body[name] for name in ("plan", "warnings")}
    graph.receipt = _loading.receipt_of(body, inputs.parts)
    return graph
