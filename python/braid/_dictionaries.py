# SPDX-License-Identifier: Apache-2.0
"""Writes dictionaries as JSON Lines, in which a missing key differs from null."""

import base64
import contextlib
import functools
import json
import numbers
import re
import unicodedata
from collections.abc import Callable, Iterable
from decimal import Decimal
from typing import Any

from . import errors
from ._backend import Options, given
from ._braid import to_json

_ENDPOINTS = [(first + suffix, second + suffix) for suffix in ("", "_id")
              for first, second in [("src", "dst"), ("from", "to"), ("source", "target")]]
_MARKERS = {"$object", "$float", "$base64", "$date", "$time", "$localtime", "$datetime",
            "$localdatetime", "$duration", "$point"}
_PLAIN_DIGITS_MAX = 100
_TYPE_COLUMNS = (":label", "type", "label", "labels", "edge")
_PLURALS = {"people": "person", "children": "child", "women": "woman", "vertices": "vertex",
            "ies": "y"}
_RECORD_MEMBERS = {"type", "labels", "edge", "id", "from", "to", "from_type", "to_type", "data"}
_BYTES = (bytes, bytearray, memoryview)


def _name_pair(text: str) -> list[str]:
    if text.lstrip().startswith("["):
        with contextlib.suppress(ValueError):
            old, new = json.loads(text)
            if isinstance(old, str) and isinstance(new, str) and new:
                return [old, new]
    return text.rsplit("=", 1)


def _new_names(rename: Iterable[str] | None) -> dict[str, str]:
    """Reads `OLD=NEW` and `["OLD", "NEW"]` as the engine does."""
    return {pair[0]: pair[1] for pair in map(_name_pair, rename or ()) if len(pair) == 2}


def _with_renamed_columns(rows: list[Options], fields: Options) -> list[Options]:
    """Applies `rename` and `skip_column`, and removes them from the fields."""
    renamed = _new_names(fields.pop("rename", None))
    skipped = set(fields.pop("skip_column", None) or ())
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
    if fields.get("rename") or fields.get("skip_column"):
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


def would_pass_for_records(rows: list[Options]) -> bool:
    """Whether a table has only columns such as `id` and `type`, whose rows name their types."""
    return bool(rows) and rows[0].keys() <= _RECORD_MEMBERS - {"data"}


def _is_nan(value: Any) -> bool:
    return isinstance(value, numbers.Real) and value != value


def without_missing(rows: list[Options]) -> list[Options]:
    """In a column with values but no numbers, NaN is how pandas marks a missing one."""
    rows = [dict(row) for row in rows]
    for name in {name for row in rows for name, value in row.items() if _is_nan(value)}:
        present = [row[name] for row in rows
                   if row.get(name) is not None and not _is_nan(row[name])]
        if present and all(isinstance(value, bool) or not isinstance(value, numbers.Number)
                           for value in present):
            for row in rows:
                if _is_nan(row.get(name)):
                    row[name] = None
    return rows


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


def decimal_digits(value: Decimal) -> bytes:
    return format(value, "f" if abs(value.adjusted()) < _PLAIN_DIGITS_MAX else "e").encode()


def _typed_cell(value: Any, is_text: bool) -> bytes:
    """NaN has no quotes, which tells it from the string "NaN"."""
    if isinstance(value, Decimal) and value.is_finite():
        return decimal_digits(value)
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


def has_plan(schema: str, type_name: Any) -> bool:
    """A type in lower case also finds the plan of its singular."""
    name = str(type_name)
    loose = _loose(name)
    alike = {loose, loose.removesuffix("s"), loose.removesuffix("es"), _singular(loose)}
    return any(label == name or (name.islower() and _loose(label) in alike)
               for label in re.findall(r'^load \w+ "?(.*?)"? \{', schema, re.MULTILINE))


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
    properties = _properties_of(types, row, fields.get("type"))
    renamed = _new_names(fields.get("rename"))
    is_record = fields.get("type") is None and row.keys() & {"type", "edge"}
    if is_record and isinstance(row.get("data"), dict):
        head = {name: value for name, value in row.items() if name != "data"}
        return b'{%b,"data":{%b}}' % (_typed_members(head, {}, {}),
                                      _typed_members(row["data"], properties, {}))
    return b"{%b}" % _typed_members(row, properties, renamed)


def json_lines(rows: list[Options], schema: Callable[[], str], fields: Options,
               needs_table: Callable[[], bool]) -> bytes | None:
    """None if the values would lose their types. Removes the fields that it applies."""
    lines = [None if Decimal in map(type, row.values()) else to_json(row, True) for row in rows]
    text = b"\n".join(filter(None, lines))
    if b'{"$' not in text and None not in lines:
        return text
    are_records = fields.get("type") is None and any(
        isinstance(row.get("data"), dict) and row.keys() <= _RECORD_MEMBERS for row in rows)
    if not are_records and needs_table():
        return None
    # Some values have types that JSON lacks. A schema restores them from plain text. Without one,
    # only Braid's own format keeps them.
    if not schema().startswith("schemaless"):
        types = _declared_types(schema())
        return b"\n".join(_typed_line(row, line, types, fields)
                          for row, line in zip(rows, lines, strict=True))
    if not are_records and (fields.get("type") is None or fields.get("foreign_key")):
        return None
    rows = without_missing(rows) if b'{"$float"' in text else [dict(row) for row in rows]
    records = rows if are_records else _as_records(rows, fields)
    return b"\n".join(to_json(record, True) for record in records)
