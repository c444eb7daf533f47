# SPDX-License-Identifier: Apache-2.0
"""The values of the type matrix, and how each language spells them."""

import base64
import datetime as dt
import json
import math
import zoneinfo
from typing import Any, NamedTuple

TYPES = {"text": "String", "mood": "enum(glad, sad)", "flag": "Bool", "i32": "I32", "u32": "U32",
         "i64": "I64", "u64": "U64", "f32": "F32", "f64": "F64", "day": "Date",
         "moment": "DateTime", "data": "Blob", "doc": "Json", "texts": "[String]",
         "flags": "[Bool]", "i64s": "[I64]", "u64s": "[U64]", "f64s": "[F64]", "days": "[Date]",
         "moments": "[DateTime]", "vec": "Vector(2)"}
SCHEMA = "node Item { n: I64 @key, " + ", ".join(f"{n}: {t}?" for n, t in TYPES.items()) + " }"
INDIA = dt.timezone(dt.timedelta(hours=5, minutes=30))
OSLO = zoneinfo.ZoneInfo("Europe/Oslo")


class Case(NamedTuple):
    """`given` is written to the property `name`, and `stored` must be read back."""

    name: str
    given: Any
    stored: Any


def utc(*fields):
    return dt.datetime(*fields, tzinfo=dt.UTC)


def unchanged(**values):
    return [Case(name, value, value) for name, each in values.items() for value in each]


BOTH = unchanged(
    text=["", " a ", "NaN", "null", "007", "2024-03-05", "base64:AA==", "'\"\\,;\t\r\n", "é😀",
          "a\0b", '{"$date": "x"}'],
    mood=["sad"], flag=[True, False], i32=[-2**31, 2**31 - 1], u32=[0, 2**32 - 1],
    i64=[-2**63, 2**53 + 1, 2**63 - 1], u64=[2**63, 2**64 - 1],
    f64=[0.1, 1.0, -0.0, 0.30000000000000004, 5e-324, 1.7976931348623157e308, math.inf, -math.inf,
         math.nan],
    day=[dt.date(1, 1, 1), dt.date(1969, 12, 31), dt.date(2024, 2, 29), dt.date(9999, 12, 31)],
    moment=[utc(1, 1, 1), utc(1969, 12, 31, 23, 59, 59, 999000), utc(2024, 3, 5, 10),
            utc(9999, 12, 31, 23, 59, 59, 999000)],
    data=[b"", b"\0\xff'\\"], texts=[[], [""], ["b", "a,;'\"", "b", "NULL"]], flags=[[True, False]],
    i64s=[[2**63 - 1, -2**63]], u64s=[[1, 2**64 - 1]],
    f64s=[[1.0, -0.0, 0.1], [math.inf, math.nan]], days=[[dt.date(2024, 2, 29), dt.date(1, 1, 1)]],
    moments=[[utc(2024, 3, 5, 10, 0, 0, 1000)]],
) + [Case(name, None, None) for name in ("text", "i64", "f64", "moment", "texts", "doc")]

TYPED = BOTH + unchanged(
    f32=[0.1, 16777216.0, 3.4028235e38, 1e-45, -math.inf], vec=[[0.1, -2.0]],
    doc=[{}, [], True, 1, 1.0, "text", "123", {"a": [1, 1.0, None, {"b": "é"}], "z": 2**63 - 1},
         [[1], ["a"]], {"$date": "soon"}],
) + [
    Case("f64", 3, 3.0),
    Case("moment", dt.datetime(2024, 3, 5, 1, tzinfo=INDIA), utc(2024, 3, 4, 19, 30)),
    Case("moment", dt.datetime(2024, 7, 5, 1, tzinfo=OSLO), utc(2024, 7, 4, 23)),
    Case("moment", dt.datetime(2024, 3, 5, 10), utc(2024, 3, 5, 10)),
    Case("moment", utc(2024, 3, 5, 10, 0, 0, 123999), utc(2024, 3, 5, 10, 0, 0, 123000)),
    Case("moment", utc(1969, 12, 31, 23, 59, 59, 999999), utc(1969, 12, 31, 23, 59, 59, 999000)),
    Case("moments", [dt.datetime(2024, 3, 5, 1, tzinfo=INDIA)], [utc(2024, 3, 4, 19, 30)]),
]

SCHEMALESS = BOTH + unchanged(
    local=[dt.datetime(2024, 3, 5, 10), dt.datetime(1969, 12, 31, 23, 59, 59, 999999)],
    zoned=[utc(2024, 3, 5, 10, 0, 0, 123456), dt.datetime(2024, 3, 5, 1, tzinfo=INDIA),
           dt.datetime(2024, 7, 5, 1, tzinfo=OSLO)],
    clock=[dt.time(0), dt.time(23, 59, 59, 999999), dt.time(1, 2, 3, tzinfo=INDIA)],
    span=[dt.timedelta(0), dt.timedelta(2, 3, 4), -dt.timedelta(microseconds=1)],
    locals=[[dt.datetime(2024, 3, 5, 10)]],
    doc=[{"a": [1, 1.0, {"b": dt.date(2024, 3, 5)}]}, [[dt.date(2024, 3, 5)], []],
         {"$date": "soon"}])

# A writer must refuse these, or warn that it changes them.
MISFITS = [Case(name, value, None) for name, each in {
    "mood": ["angry"], "i32": [2**31, -2**31 - 1, math.inf], "u32": [-1, 2**32],
    "i64": [2**63, 1e19, "x"], "u64": [-1], "f32": [1e39], "f64": ["x"], "day": ["2023-02-29"],
    "moment": ["2024-03-05T25:00:00Z"], "i64s": [[1, None]], "u64s": [[-1]],
    "vec": [[1.0], [1.0, 2.0, 3.0], [1e39, 0.0]],
}.items() for value in each]
# Likewise, except that SQL may store what DuckDB's assignment casts give.
CAST_BY_SQL = [Case("flag", 2, True), Case("i32", 1.5, 2), Case("i64s", [1.5], [2]),
               Case("day", utc(2024, 3, 5, 10), dt.date(2024, 3, 5))]


class InexpressibleError(Exception):
    """The language or format has no way to write the value."""


def leaves(value):
    if not isinstance(value, (list, dict)):
        return [value]
    return [leaf for item in (value.values() if isinstance(value, dict) else value)
            for leaf in leaves(item)]


def mapped(convert, value):
    if isinstance(value, dict):
        return {name: mapped(convert, item) for name, item in value.items()}
    return [mapped(convert, item) for item in value] if isinstance(value, list) else convert(value)


def is_special(value):
    return isinstance(value, float) and not math.isfinite(value)


def temporal(value):
    """The name of a temporal value's type and its ISO 8601 text, or None."""
    if isinstance(value, dt.timedelta):
        sign, size = "-" * (value.days < 0), abs(value)
        return "duration", f"P{sign}{size.days}DT{sign}{size.seconds}.{size.microseconds:06}S"
    if isinstance(value, (dt.datetime, dt.time)):
        kind = "local" * (value.tzinfo is None) + type(value).__name__
        return kind, value.isoformat() + ("[Europe/Oslo]" if value.tzinfo is OSLO else "")
    return ("date", value.isoformat()) if isinstance(value, dt.date) else None


def plain(value, blob_prefix="base64:"):
    """What stands for the value in JSON if a schema gives its type."""
    def convert(leaf):
        if isinstance(leaf, bytes):
            return blob_prefix + base64.b64encode(leaf).decode()
        if temporal(leaf):
            return temporal(leaf)[1].partition("[")[0]
        return json.dumps(leaf) if is_special(leaf) else leaf
    return mapped(convert, value)


def extended(value):
    if isinstance(value, dict):
        members = {name: extended(item) for name, item in value.items()}
        return {"$object": members} if list(value) == ["$date"] else members
    if isinstance(value, list):
        return list(map(extended, value))
    if temporal(value):
        return {"$" + temporal(value)[0]: temporal(value)[1]}
    if isinstance(value, bytes):
        return {"$base64": plain(value, "")}
    return {"$float": plain(value)} if is_special(value) else value


def quoted(text):
    return json.dumps(text, ensure_ascii=False)


def cypher(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"`{name}`: {cypher(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(cypher, value)) + "]"
    if isinstance(value, bytes) or (type(value) is int and value >= 2**63):
        raise InexpressibleError
    if temporal(value):
        return "{}('{}')".format(*temporal(value))
    if is_special(value):
        return {"nan": "0.0 / 0.0", "inf": "1.0 / 0.0", "-inf": "-1.0 / 0.0"}[str(value)]
    return repr(value).replace("e+", "e") if isinstance(value, float) else quoted(value)


def gq(value):
    if isinstance(value, list):
        return "[" + ", ".join(map(gq, value)) + "]"
    if isinstance(value, dict) or is_special(value):
        raise InexpressibleError
    if temporal(value):
        return f'{temporal(value)[0].removeprefix("local")}("{plain(value)}")'
    return quoted(plain(value))


def sql(value):
    if isinstance(value, list):
        return "[" + ", ".join(map(sql, value)) + "]"
    if isinstance(value, str):
        return "'" + value.replace("'", "''").replace("\0", "' || chr(0) || '") + "'"
    if isinstance(value, bytes):
        return f"from_hex('{value.hex()}')"
    if isinstance(value, dt.datetime):
        return f"TIMESTAMP{'TZ' * bool(value.tzinfo)} '{plain(value)}'"
    if isinstance(value, dt.date):
        return f"DATE '{value}'"
    return f"'{value}'::DOUBLE" if isinstance(value, float) else quoted(value)


def graphql(value):
    if isinstance(value, dict):
        if not all(map(str.isidentifier, value)):
            raise InexpressibleError
        return "{" + ", ".join(f"{name}: {graphql(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(graphql, value)) + "]"
    if is_special(value):
        raise InexpressibleError
    return quoted(plain(value, ""))


def sparql(value):
    if isinstance(value, (list, dict)) or value is None:
        raise InexpressibleError
    if isinstance(value, float):
        return f'"{str(plain(value)).replace("Infinity", "INF")}"^^xsd:double'
    if isinstance(value, bytes):
        return f'"{plain(value, "")}"^^xsd:base64Binary'
    if isinstance(value, dt.timedelta) and value.days < 0:
        return f'"-{plain(-value)}"^^xsd:duration'
    if temporal(value):
        kind = temporal(value)[0].removeprefix("local").replace("datetime", "dateTime")
        return f'"{plain(value)}"^^xsd:{kind}'
    return quoted(value)
