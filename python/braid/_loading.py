# SPDX-License-Identifier: Apache-2.0
"""Turns frames, records and paths into input for the engine's loader."""

import base64
import contextlib
import datetime as dt
import functools
import io
import itertools
import json
import numbers
import os
import pathlib
import re
import unicodedata
import warnings
from collections.abc import Iterable, Mapping
from decimal import Decimal
from typing import Any

from . import _records, errors
from ._backend import Backend, Body, Options, given
from ._braid import to_json
from ._frames import require_pyarrow
from ._rows import Rows
from ._values import items_of

_ENDPOINTS = [(first + suffix, second + suffix) for suffix in ("", "_id")
              for first, second in [("src", "dst"), ("from", "to"), ("source", "target")]]
_MARKERS = {"$object", "$float", "$base64", "$date", "$time", "$localtime", "$datetime",
            "$localdatetime", "$duration", "$point"}
_PLAIN_DIGITS_MAX = 100
_TYPE_COLUMNS = (":label", "type", "label", "labels", "edge")
_PLURALS = {"people": "person", "children": "child", "women": "woman", "vertices": "vertex",
            "ies": "y"}
_BYTES = (bytes, bytearray, memoryview)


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


def _with_renamed_columns(rows: list[Options], fields: Options) -> list[Options]:
    """Applies `rename` and `skip`, and removes them from the fields."""
    renamed = dict(each.rsplit("=", 1) for each in fields.pop("rename", None) or () if "=" in each)
    skipped = set(fields.pop("skip", None) or ())
    names = {name for row in rows for name in row}
    if unknown := (renamed.keys() | skipped) - names:
        raise errors.InvalidError(f"there is no column {min(unknown)!r}")
    kept = [renamed.get(name, name) for name in names - skipped]
    if len(set(kept)) < len(kept):
        raise errors.InvalidError("two columns have the same name after rename")
    for option in ("id_column", "from_column", "to_column"):
        if fields.get(option) in renamed:
            fields[option] = renamed[fields[option]]
    return [{renamed.get(name, name): row[name] for name in row if name not in skipped}
            for row in rows]


def _as_records(rows: list[Options], fields: Options) -> Iterable[Options]:
    """Rows in Braid's own format for a schemaless graph. Removes the fields that it applies."""
    if fields.get("rename") or fields.get("skip"):
        rows = _with_renamed_columns(rows, fields)
    columns = {name.lower(): name for row in rows for name in row}
    if any(":" in name for name in columns):
        raise errors.UnsupportedError(
            "Neo4j's column names do not apply to dictionaries with dates, bytes or NaN in a "
            "schemaless graph", remedy="change the dictionaries, or load an Arrow table")
    label, key, source, target = (
        fields.pop(name, None) for name in ("type", "id_column", "from_column", "to_column"))
    for first, second in _ENDPOINTS:
        if not (key or source) and first in columns and second in columns:
            source, target = columns[first], columns[second]
    for row in rows:
        head = {"type": label} if source is None else {
            "edge": label, "from": row.pop(source, None), "to": row.pop(target, None)}
        yield given(id=row.get(key or columns.get("id", "id")), data=row, **head)


def _is_nan(value: Any) -> bool:
    return isinstance(value, numbers.Real) and value != value


def _drop_missing(rows: list[Options]) -> None:
    """In a column with values but no numbers, NaN is how pandas marks a missing one."""
    for name in {name for row in rows for name, value in row.items() if _is_nan(value)}:
        present = [row[name] for row in rows
                   if row.get(name) is not None and not _is_nan(row[name])]
        if present and all(isinstance(value, bool) or not isinstance(value, numbers.Number)
                           for value in present):
            for row in rows:
                if _is_nan(row.get(name)):
                    row[name] = None


def _unmarked(value: Any) -> Any:
    """Turns extended JSON into what the loader reads with a schema."""
    if isinstance(value, list):
        return list(map(_unmarked, value))
    if not isinstance(value, dict):
        return value
    if len(value) == 1 and (key := next(iter(value))) in _MARKERS:
        if key != "$object":
            return float(value[key]) if key == "$float" else value[key]
        value = value[key]
    return {name: _unmarked(member) for name, member in value.items()}


def _typed_cell(value: Any, is_text: bool) -> bytes:
    """NaN has no quotes, which tells it from the string "NaN"."""
    if isinstance(value, Decimal) and value.is_finite():
        return format(value, "f" if abs(value.adjusted()) < _PLAIN_DIGITS_MAX else "e").encode()
    if isinstance(value, _BYTES):
        try:
            value = str(value, "utf-8") if is_text else "base64:" + base64.b64encode(value).decode()
        except UnicodeError as error:
            raise errors.TypeCheckError("a String property was given bytes that are not UTF-8",
                                        remedy="make the property a Blob") from error
    if b'{"$float"' in (text := to_json(value, True)):
        return json.dumps(_unmarked(json.loads(text))).encode()
    return to_json(value, False)


@functools.lru_cache(maxsize=1024)
def _loose(name: str) -> str:
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKD", name).casefold()))


def _singular(name: str) -> str:
    return next((name.removesuffix(plural) + singular for plural, singular in _PLURALS.items()
                 if name.endswith(plural)), name)


def _declared_types(schema: str) -> dict[str, dict[str, bool]]:
    """For each type, whether each property is a String, by its name and by its description.

    The engine gives a schema only as text, in which each declaration and property has one line.
    """
    types: dict[str, dict[str, bool]] = {}
    inherited: dict[str, list[str]] = {}
    interfaces: dict[str, dict[str, bool]] = {}
    properties: dict[str, bool] = {}
    for line in schema.split("\n"):
        if head := re.match(r"(node|edge|interface) (\w+)", line):
            properties = (interfaces if head[1] == "interface" else types).setdefault(head[2], {})
            if listed := re.search(r" implements ([\w, ]+) \{$", line):
                inherited[head[2]] = listed[1].split(", ")
        elif member := re.match(r"  (\w+): (\w*)", line):
            properties[member[1]] = member[2] == "String"
            if described := re.search(r'@description\(("(?:[^"\\]|\\.)*")', line):
                properties.setdefault(json.loads(described[1]), member[2] == "String")
    for name, parents in inherited.items():
        for parent in parents:
            types[name] = interfaces[parent] | types[name]
    return types


def _properties_of(types: dict[str, dict[str, bool]], row: Options, stated: Any) -> dict[str, bool]:
    """Those of the row's type, which is found as the loader finds it."""
    columns = {name.lower(): value for name, value in row.items()}
    for given_name in (columns.get(":type"), stated, *map(columns.get, _TYPE_COLUMNS)):
        labels = given_name if isinstance(given_name, list) else str(given_name or "").split(";")
        for label in map(str, labels):
            if label in types:
                return types[label]
            loose = _loose(label)
            for singular in (loose, loose.removesuffix("s"), loose.removesuffix("es"),
                             _singular(loose)):
                for name, properties in types.items():
                    if _loose(name) == singular:
                        return properties
    return {}


def _is_string(properties: dict[str, bool], column: str) -> bool:
    if column in properties:
        return properties[column]
    loose = _loose(column.partition(":")[0])
    return next((is_text for name, is_text in properties.items() if _loose(name) == loose), False)


def _typed_members(row: Options, properties: dict[str, bool], renamed: dict[str, str]) -> bytes:
    return b",".join(
        to_json(name, False) + b":" + _typed_cell(
            value, isinstance(value, _BYTES) and _is_string(properties, renamed.get(name, name)))
        for name, value in row.items())


def _typed_line(row: Options, text: bytes | None, types: dict[str, dict[str, bool]],
                fields: Options) -> bytes:
    if text is not None and b'{"$float"' not in text and b'{"$base64"' not in text:
        return to_json(row, False) if b'{"$' in text else text
    properties = _properties_of(types, row, fields["type"])
    renamed = dict(each.rsplit("=", 1) for each in fields.get("rename") or () if "=" in each)
    is_record = fields["type"] is None and row.keys() & {"type", "edge"}
    if is_record and isinstance(row.get("data"), dict):
        head = {name: value for name, value in row.items() if name != "data"}
        return b'{%b,"data":{%b}}' % (_typed_members(head, {}, {}),
                                      _typed_members(row["data"], properties, {}))
    return b"{%b}" % _typed_members(row, properties, renamed)


def _json_lines(data: Iterable[Any], backend: Backend, fields: Options) -> bytes:
    rows = []
    for number, row in enumerate(data, 1):
        if not hasattr(row, "keys"):
            raise errors.TypeCheckError(f"row {number} is not a mapping")
        rows.append(dict(row))
    lines = [None if Decimal in map(type, row.values()) else to_json(row, True) for row in rows]
    text = b"\n".join(filter(None, lines))
    if b'{"$' not in text and None not in lines:
        return text
    # Some values have types that JSON lacks. A schema restores them from plain text. Without one,
    # only Braid's own format keeps them.
    schema = backend.call("commands/schema/show", {"branch": fields["branch"]}).decoded()["schema"]
    if not schema.startswith("schemaless"):
        types = _declared_types(schema)
        return b"\n".join(_typed_line(row, line, types, fields)
                          for row, line in zip(rows, lines, strict=True))
    if b'{"$float"' in text:
        _drop_missing(rows)
    records = rows if fields["type"] is None else _as_records(rows, fields)
    return b"\n".join(to_json(record, True) for record in records)


def _arrow_stream(data: Any) -> bytes:
    pyarrow = require_pyarrow()
    reader, sink = pyarrow.RecordBatchReader.from_stream(data), io.BytesIO()
    with pyarrow.ipc.new_stream(sink, reader.schema) as writer:
        for batch in reader:
            writer.write_batch(batch)
    return sink.getvalue()


def _is_uniform(column: Any) -> bool:
    """Whether Arrow's inference keeps the values of a column of Python objects as they are."""
    values = column.dropna().tolist()
    types = set(map(type, values))
    if types <= {list, tuple}:
        types = set(map(type, itertools.chain.from_iterable(values))) - {type(None)}
    elif {each.__name__ for each in types} == {"ndarray"}:
        dtypes = {each.dtype for each in values}
        if all(each.kind != "O" for each in dtypes):
            return len(dtypes) == 1
        types = set(map(type, itertools.chain.from_iterable(values))) - {type(None)}
    return len(types) <= 1 and not any(
        issubclass(each, (dt.datetime, dt.time, list, tuple, set, dict)) for each in types)


def _has_null_elements(column: Any) -> bool:
    """Arrow has also turned NaN into null."""
    return str(column.type).startswith("list<") and any(
        chunk.flatten().null_count for chunk in column.chunks)


def _from_pandas(frame: Any) -> Any:
    """An Arrow table, or else records."""
    if not frame.columns.is_unique:
        raise errors.InvalidError("the frame has several columns with the same name")
    named = [name for name in frame.index.names if name is not None and name not in frame.columns]
    frame = frame.reset_index(named) if named else frame
    with contextlib.suppress(errors.MissingDependencyError, ValueError, TypeError, OverflowError):
        if all(column.dtype != object or _is_uniform(column) for _, column in frame.items()):
            table = require_pyarrow().Table.from_pandas(frame, preserve_index=False)
            # Arrow gives all dictionaries of a column the same keys.
            if not any("struct<" in str(each.type) or _has_null_elements(each)
                       for each in table.columns):
                return table
    return frame.astype(object).where(frame.notna(), None).rename(columns=str).to_dict("records")


def _from_polars(frame: Any) -> Any:
    """An Arrow stream, or else records. Polars writes a Python object as its address."""
    if not any("Object" in str(each) for each in frame.dtypes):
        return bytes(frame.write_ipc_stream(None).getvalue())
    return [dict(zip(frame.columns, row, strict=True))
            for row in zip(*map(items_of, frame.get_columns()), strict=True)]


def _input(data: Any, backend: Backend, fields: Options) -> Body:
    classes = {(each.__module__.partition(".")[0], each.__name__) for each in type(data).__mro__}
    if isinstance(data, (str, os.PathLike)):
        return _readable(data)
    if isinstance(data, io.IOBase):
        content = data.read()
        return content.encode() if isinstance(content, str) else bytes(content)
    if ("pandas", "DataFrame") in classes:
        data = _from_pandas(data)
    if classes & {("polars", "DataFrame"), ("polars", "LazyFrame")}:
        data = _from_polars(data.lazy().collect())
    if isinstance(data, bytes):
        return data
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
    name = str(source) if isinstance(source, pathlib.Path) else f"<{type(data).__name__}>"
    try:
        body = backend.call("load/file", given(**fields), write, source).decoded()
    except errors.Error as error:
        error.message = error.message.replace("<body>", name)
        if error.details.get("file") == "<body>":
            error.details["file"] = name
        raise
    if source:  # the loader cannot tell the format of an empty input, and warns of the options
        _warn(f"{one['column']}: {one['message']}".removeprefix(": ") for one in body["warnings"])
    if body["rows_skipped"]:
        first = str(body["bad_rows"][0]).replace("<body>", name)
        _warn([f"bad rows skipped: {body['rows_skipped']}; the first: {first}"])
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
