# SPDX-License-Identifier: Apache-2.0
"""Chooses the format in which each input reaches the engine."""

import contextlib
import itertools
import pathlib
from collections.abc import Callable, Iterator
from typing import Any

from . import _arrow_input, _dictionaries, errors
from ._backend import Options
from ._command import Pieces, Source
from ._inputs import Kind, Part, names_file

_RECORDS_PER_PIECE = 1024
# As JSON, a table with only these columns would be read as records.
_RECORD_HEADS = {"type", "labels", "edge", "id", "from", "to", "from_type", "to_type"}


def _of_dictionaries(rows: list[Options], settings: Options) -> Pieces:
    text = _dictionaries.json_lines(rows)
    if b'{"$' in text:
        settings["extended_json"] = True
    return [text].copy


def _unused_columns(settings: Options) -> set[str]:
    """The skipped columns, except those that another option names in whole or in part."""
    used = [settings.get(name, "") for name in ("id_column", "from_column", "to_column")]
    paths = [*used, *settings.get("rename", ()), *settings.get("reference", ())]
    return {column for column in settings.get("skip_column", ())
            if column not in used and not any(f"{column}." in str(path) for path in paths)}


def _content(part: Part, settings: Options) -> pathlib.Path | Pieces:
    if part.kind is Kind.FILE:
        return pathlib.Path(part.data)
    if part.kind is Kind.BYTES:
        return lambda: [part.data]
    if part.kind is Kind.TABLE:
        return _arrow_input.of_table(part.data)
    with contextlib.suppress(errors.MissingDependencyError):
        if (part.kind is Kind.DICTIONARIES and names_file(part.key) and part.data
                and part.data[0].keys() <= _RECORD_HEADS):
            return _arrow_input.of_dictionaries(part.data)
        if part.kind is Kind.PANDAS:
            return _arrow_input.of_pandas(part.data, _unused_columns(settings))
        if part.kind is Kind.POLARS:
            return _arrow_input.of_polars(part.data)
    as_rows = {Kind.PANDAS: _arrow_input.pandas_rows, Kind.POLARS: _arrow_input.polars_rows}
    return _of_dictionaries(as_rows.get(part.kind, list)(part.data), settings)


def _of_network(part: Part, is_schemaless: Callable[[], bool]) -> Iterator[Source]:
    def records() -> Iterator[bytes]:
        lines = part.data.records()
        return iter(lambda: b"".join(itertools.islice(lines, _RECORDS_PER_PIECE)), b"")

    if is_schemaless() or not (tables := part.data.tables()):
        yield Source(part.name, records, part.settings)
        return
    for types, rows in tables.items():
        settings = {**part.settings, "type": types[0]}
        yield Source(f"<{types[0]}>", _of_dictionaries(rows, settings), settings)


def sources_of(parts: list[Part], is_schemaless: Callable[[], bool] = bool) -> list[Source]:
    """Only a NetworkX graph depends on the kind of the graph."""
    sources: list[Source] = []
    for part in parts:
        if part.kind is Kind.NETWORK:
            sources += _of_network(part, is_schemaless)
            continue
        settings = dict(part.settings)
        if settings.pop("edge_type", None):
            raise errors.InvalidError("edge_type applies only to a NetworkX graph",
                                      remedy="pass type")
        content = _content(part, settings)
        sources.append(Source(part.name, content, settings, part.location))
    contents: dict[str, Any] = {}
    for index, source in enumerate(sources):
        name = source.name
        while contents.setdefault(name, source.content) != source.content:
            name = f"{name[:-1]} {index + 1}>" if name.endswith(">") else f"./{name}"
        sources[index] = source._replace(name=name)
    return sources
