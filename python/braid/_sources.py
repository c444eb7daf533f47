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
from ._inputs import Kind, Part

_RECORDS_PER_PIECE = 1024


class Target(NamedTuple):
    schema: Callable[[], str]
    """Empty for a typed schema that is yet to be inferred."""
    infers: bool = False
    merges: bool = False
    saves_memory: bool = False
    """The loader shares this process with the frames, and can spill."""

    @property
    def is_schemaless(self) -> bool:
        return self.schema().startswith("schemaless")


def _of_dictionaries(rows: list[Options], settings: Options, target: Target) -> Pieces:
    """Removes the settings that it applies."""
    text = _dictionaries.json_lines(rows, target.schema, settings, target.infers)
    if text is not None:
        return [text].copy
    if target.merges and any(row.keys() != rows[0].keys() for row in rows):
        raise errors.UnsupportedError(
            "these dictionaries are sent as a table, where a missing key would remove a property",
            remedy="give all of them the same keys, or pass only their type")
    return _arrow_input.of_dictionaries(_dictionaries.without_missing(rows))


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
        if part.body_name and not target.infers and "=" in name.rpartition("/")[0]:
            name = name.rpartition("/")[2]  # one file alone gains no columns from its directories
        sources.append(Source(name, _content(part, settings, target), settings))
    contents: dict[str, Any] = {}
    for index, source in enumerate(sources):
        name = source.name
        while contents.setdefault(name, source.content) != source.content:
            name = f"{name[:-1]} {index + 1}>" if name.endswith(">") else f"./{name}"
        sources[index] = source._replace(name=name)
    return sources


def whole_sources(parts: list[Part], target: Target) -> list[Source]:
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
