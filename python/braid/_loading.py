# SPDX-License-Identifier: Apache-2.0
"""Turns frames, records and paths into input for the engine's loader."""

import base64
import contextlib
import io
import json
import os
import pathlib
import warnings
from collections.abc import Iterable, Mapping
from typing import Any

from . import _records, errors
from ._backend import Backend, Body, Options, given
from ._braid import to_json
from ._frames import require_pyarrow
from ._rows import Rows

_ENDPOINTS = [(first + suffix, second + suffix) for suffix in ("", "_id")
              for first, second in [("src", "dst"), ("from", "to"), ("source", "target")]]


def _readable(name: str | os.PathLike[str]) -> pathlib.Path:
    path = pathlib.Path(name)
    if not os.path.exists(path):
        raise errors.NotFoundError("the file does not exist", file=str(path)[:1000])
    if path.is_dir() or not os.access(path, os.R_OK):
        raise errors.InvalidError("the path is not a readable file", file=str(path))
    return path


def schema_text(schema: str | os.PathLike[str]) -> str:
    if isinstance(schema, str) and ("{" in schema or not schema.endswith(".pg")):
        return schema
    try:
        return _readable(schema).read_text("utf-8-sig")
    except UnicodeError as error:
        raise errors.ParseError("the schema is not UTF-8", file=str(schema)) from error


def _as_records(rows: list[Options], fields: Options) -> Iterable[Options]:
    """Rows in Braid's own format for a schemaless graph. Removes the fields that it applies."""
    columns = {name.lower(): name for row in rows for name in row}
    if any(":" in name for name in columns) or any(map(fields.get, ("rename", "skip"))):
        raise errors.UnsupportedError(
            "rename, skip and Neo4j's column names do not apply to dictionaries with dates, bytes "
            "or NaN in a schemaless graph",
            remedy="change the dictionaries, or load an Arrow table")
    label, key, source, target = (
        fields.pop(name, None) for name in ("type", "id_column", "from_column", "to_column"))
    for first, second in _ENDPOINTS:
        if not (key or source) and first in columns and second in columns:
            source, target = columns[first], columns[second]
    for row in rows:
        head = {"type": label} if source is None else {
            "edge": label, "from": row.pop(source, None), "to": row.pop(target, None)}
        yield given(id=row.get(key or columns.get("id", "id")), data=row, **head)


def _plain(value: Any) -> Any:
    is_blob = isinstance(value, (bytes, bytearray, memoryview))
    return "base64:" + base64.b64encode(value).decode() if is_blob else value


def _json_lines(data: Iterable[Any], backend: Backend, fields: Options) -> bytes:
    rows = []
    for number, row in enumerate(data, 1):
        if not hasattr(row, "keys"):
            raise errors.TypeCheckError(f"row {number} is not a mapping")
        rows.append(dict(row))
    text = b"\n".join(to_json(row, True) for row in rows)
    if b'{"$' not in text:
        return text
    # Some values have types that JSON lacks. A schema restores them from plain text. Without one,
    # only Braid's own format keeps them.
    shown = backend.call("commands/schema/show", {"branch": fields["branch"]}).decoded()
    if not shown["schema"].startswith("schemaless"):
        return b"\n".join(to_json({name: _plain(row[name]) for name in row}, False) for row in rows)
    if fields["type"] is None:
        return text
    return b"\n".join(to_json(record, True) for record in _as_records(rows, fields))


def _arrow_stream(data: Any) -> bytes:
    pyarrow = require_pyarrow()
    reader, sink = pyarrow.RecordBatchReader.from_stream(data), io.BytesIO()
    with pyarrow.ipc.new_stream(sink, reader.schema) as writer:
        for batch in reader:
            writer.write_batch(batch)
    return sink.getvalue()


def _from_pandas(frame: Any) -> Any:
    """An Arrow table, or else records."""
    if not frame.columns.is_unique:
        raise errors.InvalidError("the frame has several columns with the same name")
    named = [name for name in frame.index.names if name is not None and name not in frame.columns]
    frame = frame.reset_index(named) if named else frame
    # Arrow refuses a column of mixed types, and gives all dictionaries of a column the same keys.
    with contextlib.suppress(errors.MissingDependencyError, ValueError, TypeError, OverflowError):
        table = require_pyarrow().Table.from_pandas(frame, preserve_index=False)
        if not any("struct<" in str(each) for each in table.schema.types):
            return table
    return frame.astype(object).where(frame.notna(), None).to_dict("records")


def _input(data: Any, backend: Backend, fields: Options) -> Body:
    classes = {(each.__module__.partition(".")[0], each.__name__) for each in type(data).__mro__}
    if isinstance(data, (str, os.PathLike)):
        return _readable(data)
    if isinstance(data, bytes):
        return data
    if isinstance(data, io.IOBase):
        content = data.read()
        return content.encode() if isinstance(content, str) else bytes(content)
    if ("pandas", "DataFrame") in classes:
        data = _from_pandas(data)
    if classes & {("polars", "DataFrame"), ("polars", "LazyFrame")}:
        return bytes(data.lazy().collect().write_ipc_stream(None).getvalue())
    if hasattr(data, "__arrow_c_stream__") and not isinstance(data, Rows):
        return _arrow_stream(data)
    if isinstance(data, Iterable):
        return _json_lines(data, backend, fields)
    raise errors.TypeCheckError(f"cannot load a value of type {type(data).__name__}",
                                remedy="pass a path, a data frame or a list of dictionaries")


def _warn(messages: Iterable[str]) -> None:
    for message in messages:
        warnings.warn(message, errors.LoadWarning, stacklevel=4)


def _notice_text(notice: str) -> str:
    with contextlib.suppress(ValueError, KeyError, TypeError):
        return "{file}: {column}: {warning}".format_map(json.loads(notice))
    return notice


def load_one(backend: Backend, data: Any, fields: Options, write: Options) -> _records.Receipt:
    if isinstance(fields.get("rename"), Mapping):
        fields["rename"] = [f"{column}={name}" for column, name in fields["rename"].items()]
    if "skip_column" in fields:  # the spelling of the command line, which error messages use
        fields["skip"] = fields.pop("skip_column")
    for option in ("skip", "rename", "null"):
        if isinstance(fields.get(option), str):
            fields[option] = [fields[option]]
    source = _input(data, backend, fields)
    try:
        body = backend.call("load/file", given(**fields), write, source).decoded()
    except errors.Error as error:
        name = str(source) if isinstance(source, pathlib.Path) else f"<{type(data).__name__}>"
        error.message = error.message.replace("<body>", name)
        if error.details.get("file") == "<body>":
            error.details["file"] = name
        raise
    if source:  # the loader cannot tell the format of an empty input, and warns of the options
        _warn(f"{one['column']}: {one['message']}".removeprefix(": ") for one in body["warnings"])
    if body["rows_skipped"]:
        _warn([f"bad rows skipped: {body['rows_skipped']}; the first: {body['bad_rows'][0]}"])
    return _records.receipt(body)


def load_many(backend: Backend, inputs: Mapping[str, Any], fields: Options,
              write: Options) -> _records.Receipt:
    if fields["type"] is not None:
        raise errors.InvalidError("a dictionary maps types to their data, so it takes no type",
                                  remedy="put a single row in a list")
    files = []
    for name, data in inputs.items():
        own = {**fields, "type": name}
        source = _input(data, backend, own)
        content = source if isinstance(source, bytes) else source.read_bytes()
        encoded = base64.b64encode(content).decode()
        files.append(given(name=name, type=own.get("type"), base64=encoded))
    response = backend.call("commands/load", given(data=files, yes=True, **fields), write)
    _warn(map(_notice_text, response.notices))
    return _records.receipt(response.decoded())
