# SPDX-License-Identifier: Apache-2.0
"""Chooses the format in which each input reaches the engine."""

import contextlib
import itertools
import pathlib
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from . import _arrow_input, _dictionaries, errors
from ._backend import Options
from ._command import Pieces, Source
from ._frames import require_pyarrow
from ._inputs import Kind, Part, names_file

_RECORDS_PER_PIECE = 1024


class Target(NamedTuple):
    schema: Callable[[], str]
    """Empty for a typed schema that is yet to be inferred."""
    infers: bool = False
    may_infer: bool = False
    """The engine decides."""
    mode: str | None = None
    saves_memory: bool = False
    """The loader shares this process with the frames, and can spill."""
    names_tables: bool = False
    """Each type is a key of a dictionary."""
    ignores_plans: bool = False
    """As earlier versions did, for the bytes to which their idempotency keys are bound."""

    @property
    def is_schemaless(self) -> bool:
        return self.schema().startswith("schemaless")

    @property
    def is_inferred(self) -> bool:
        """Whether the load will or may infer."""
        with contextlib.suppress(errors.DeniedError):  # a caller may write without reading
            return self.infers or (self.may_infer and self.is_schemaless)
        return False


def _needs_table(settings: Options, target: Target) -> bool:
    """Records would bypass the plan of a schemaless graph, and take a key for the label itself."""
    if target.infers or target.ignores_plans or not target.is_schemaless:
        return target.infers
    if target.names_tables and names_file(settings.get("type")):
        return True
    if target.mode == "refresh" or _dictionaries.has_plan(target.schema(), settings.get("type")):
        return True
    with contextlib.suppress(errors.MissingDependencyError):
        return target.may_infer and bool(require_pyarrow())
    return False


def _of_dictionaries(rows: list[Options], settings: Options, target: Target) -> Pieces:
    """Removes the settings that it applies."""
    text = _dictionaries.json_lines(rows, target.schema, settings,
                                    lambda: _needs_table(settings, target))
    if text is not None:
        return [text].copy
    return _arrow_input.of_dictionaries(_dictionaries.without_missing(rows),
                                        keeps_missing_keys=target.mode == "merge")


def _rows_of(part: Part) -> Any:
    if part.kind is Kind.PANDAS:
        return _arrow_input.pandas_rows(part.data)
    return _arrow_input.polars_rows(part.data) if part.kind is Kind.POLARS else part.data


def _content(part: Part, settings: Options, target: Target) -> pathlib.Path | Pieces:
    if part.kind is Kind.FILE:
        return pathlib.Path(part.data)
    if part.kind is Kind.BYTES:
        return lambda: [part.data]
    if part.kind is Kind.TABLE:
        return _arrow_input.of_table(part.data)
    with contextlib.suppress(errors.MissingDependencyError):
        if (part.kind is Kind.DICTIONARIES and names_file(part.key) and not target.ignores_plans
                and _dictionaries.would_pass_for_records(part.data)):
            return _arrow_input.of_dictionaries(part.data,
                                                keeps_missing_keys=target.mode == "merge")
        if part.kind is Kind.PANDAS:
            used = {settings.get(name) for name in ("id_column", "from_column", "to_column")}
            return _arrow_input.of_pandas(part.data, set(settings.get("skip_column", ())) - used)
        if part.kind is Kind.POLARS:
            return _arrow_input.of_polars(part.data)
    return _of_dictionaries(_rows_of(part), settings, target)


def _of_network(part: Part, target: Target) -> Iterator[Source]:
    def records() -> Iterator[bytes]:
        lines = part.data.records()
        return iter(lambda: b"".join(itertools.islice(lines, _RECORDS_PER_PIECE)), b"")

    if target.is_schemaless or not (tables := part.data.tables()):
        yield Source(part.name, records, part.settings)
        return
    for types, rows in tables.items():
        settings = {**part.settings, "type": types[0]}
        yield Source(f"<{types[0]}>", _of_dictionaries(rows, settings, target), settings)


def sources_of(parts: list[Part], target: Target) -> list[Source]:
    sources: list[Source] = []
    for part in parts:
        if part.kind is Kind.NETWORK:
            sources += _of_network(part, target)
            continue
        settings, name = dict(part.settings), part.name
        if settings.pop("edge_type", None):
            raise errors.InvalidError("edge_type applies only to a NetworkX graph",
                                      remedy="pass type")
        if (part.body_name and "=" in name.rpartition("/")[0] and target.mode != "refresh"
                and not target.is_inferred):
            name = name.rpartition("/")[2]  # one file alone gains no columns from its directories
        sources.append(Source(name, _content(part, settings, target), settings, part.is_listed))
    contents: dict[str, Any] = {}
    for index, source in enumerate(sources):
        name = source.name
        while contents.setdefault(name, source.content) != source.content:
            name = f"{name[:-1]} {index + 1}>" if name.endswith(">") else f"./{name}"
        sources[index] = source._replace(name=name)
    return sources


def earlier_sources(parts: list[Part], target: Target) -> Iterator[tuple[list[Source], bool]]:
    """What earlier versions sent for these inputs, and whether it is the form of version 0.1."""
    if target.infers or target.mode == "refresh" or not all(
            part.kind is not Kind.FILE or part.data.is_file() for part in parts):
        return
    target = target._replace(may_infer=False, ignores_plans=True)
    if any(part.kind is Kind.DICTIONARIES or "=" in part.name for part in parts):
        yield sources_of(parts, target), False
    if all(part.body_name for part in parts):
        yield _whole_sources(parts, target), True


def _whole_sources(parts: list[Part], target: Target) -> list[Source]:
    """The bytes that version 0.1 sent for these inputs, to which its idempotency keys are bound."""
    sources = []
    for part in parts:
        settings = dict(part.settings)
        content = _whole_content(part, settings, target)
        sources.append(Source(part.body_name or part.name, content, settings))
    return sources


def _whole_content(part: Part, settings: Options, target: Target) -> pathlib.Path | Pieces:
    if part.kind in (Kind.FILE, Kind.BYTES):
        return _content(part, settings, target)
    if part.kind is Kind.TABLE:
        return lambda: _arrow_input.reader_stream(part.data)
    if part.kind is Kind.POLARS and not _arrow_input.has_objects(part.data):
        return lambda: [part.data.write_ipc_stream(None).getvalue()]
    with contextlib.suppress(errors.MissingDependencyError):
        if part.kind is Kind.PANDAS and _arrow_input.is_plain(part.data):
            table = require_pyarrow().Table.from_pandas(part.data, preserve_index=False)
            return lambda: _arrow_input.reader_stream(table)
    return _of_dictionaries(_rows_of(part), settings, target)
