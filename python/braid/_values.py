# SPDX-License-Identifier: Apache-2.0
"""The values that are not built into Python, and their conversions for the extension module."""

import contextlib
import datetime as dt
import decimal
import enum
import functools
import math
import re
import sys
import uuid
import zoneinfo
from collections.abc import Mapping, Set
from dataclasses import dataclass, field
from typing import Any

from ._vectors import brief_repr, complete_repr
from .errors import TypeCheckError

# The index of a name is its Value::Tag.
_TAGS = ("", "date", "localtime", "time", "localdatetime", "datetime", "duration",
         "node", "edge", "path", "point")
_DURATION = re.compile(r"P(?:(-?\d+)D)?T?(?:(-?\d+)H)?(?:(?<=[TH])(-?\d+)M)?(?:(-?[\d.]+)S)?")
_FRAMES = {"pandas": ("DataFrame",), "polars": ("DataFrame", "LazyFrame"),
           "pyarrow": ("Table", "RecordBatch"), "braid": ("Rows",)}
_ROW_DEPTH = 3
_NANOSECONDS = re.compile(r"\.\d{7}")
_UNIT_NANOSECONDS = {"h": 3600 * 10**9, "m": 60 * 10**9, "s": 10**9, "ms": 10**6, "us": 1000,
                     "ns": 1}


@dataclass(frozen=True, slots=True)
class Node:
    """A node in a result. `node["name"]` reads a property, and `"name" in node` tests for one.

    Attributes:
        id: Its id. In a typed graph, it is unique among the nodes of one type.
        labels: Its labels. In a typed graph, that is its type.
        properties: Its properties by name.
    """

    id: str
    labels: tuple[str, ...]
    properties: dict[str, Any] = field(hash=False)

    __repr__ = brief_repr
    __str__ = complete_repr

    def __getitem__(self, name: str) -> Any:
        return self.properties[name]

    def __contains__(self, name: str) -> bool:
        return name in self.properties


@dataclass(frozen=True, slots=True)
class Edge:
    """An edge in a result. `edge["name"]` reads a property, and `"name" in edge` tests for one.

    Attributes:
        id, type: Its id and its type.
        source, target: The ids of its endpoints.
        properties: Its properties by name.
    """

    id: str
    type: str
    source: str
    target: str
    properties: dict[str, Any] = field(hash=False)

    __repr__ = brief_repr
    __str__ = complete_repr

    def __getitem__(self, name: str) -> Any:
        return self.properties[name]

    def __contains__(self, name: str) -> bool:
        return name in self.properties


@dataclass(frozen=True, slots=True)
class Path:
    """A path in a result.

    Attributes:
        nodes: Its nodes in order.
        edges: Its edges. `edges[i]` joins `nodes[i]` and `nodes[i + 1]`, in either direction.
    """

    nodes: tuple[Node, ...]
    edges: tuple[Edge, ...]

    __str__ = complete_repr


@dataclass(frozen=True, slots=True)
class Temporal:
    """A value that the module `datetime` cannot hold, such as `Temporal("duration", "P1M")`.

    Attributes:
        kind: `"date"`, `"localtime"`, `"time"`, `"localdatetime"`, `"datetime"` or `"duration"`.
            Another kind raises `TypeCheckError`.
        text: The value in ISO 8601.
    """

    kind: str
    text: str

    def __post_init__(self) -> None:
        if self.kind not in _TAGS[1:7]:
            raise TypeCheckError(f"the kind must be one of {', '.join(_TAGS[1:7])}")

    def __str__(self) -> str:
        return self.text


@dataclass(frozen=True, slots=True)
class Point:
    """A point in two or three dimensions.

    Attributes:
        srid: 7203 or 9157 for Cartesian coordinates, and 4326 or 4979 for WGS 84.
        x, y: The coordinates. In WGS 84, `x` is the longitude.
        z: The third coordinate, or None.
    """

    srid: int
    x: float
    y: float
    z: float | None = None

    def __str__(self) -> str:
        given = (self.x, self.y) if self.z is None else (self.x, self.y, self.z)
        numbers = " ".join(repr(float(number)).removesuffix(".0") for number in given)
        return f"SRID={self.srid};POINT {'' if self.z is None else 'Z '}({numbers})"


class _Duration(dt.timedelta):
    """A duration whose hours `timedelta` has carried into its days. It remembers its own form."""

    __slots__ = ("text",)
    text: str

    def __repr__(self) -> str:
        return repr(dt.timedelta(self.days, self.seconds, self.microseconds))


def element(members: dict[str, Any]) -> Node | Edge:
    properties = {name.removeprefix("@"): value for name, value in members.items()
                  if name[:1] != "@" or name[:2] == "@@"}
    if "@src" in members:
        return Edge(members["@id"], members.get("@type", ""), members["@src"], members["@dst"],
                    properties)
    labels = [members["@type"]] if "@type" in members else members.get("@labels", ())
    return Node(members["@id"], tuple(labels), properties)


def _parse_temporal(kind: str, text: str) -> Any:
    if kind in ("localtime", "time"):
        return dt.time.fromisoformat(text)
    if kind in ("localdatetime", "datetime"):
        instant, _, zone = text.partition("[")
        value = dt.datetime.fromisoformat(instant)
        return value.astimezone(zoneinfo.ZoneInfo(zone[:-1])) if zone else value
    if match := _DURATION.fullmatch(text):
        days, hours, minutes, seconds = match.groups("0")
        length = dt.timedelta(int(days), float(seconds), hours=int(hours), minutes=int(minutes))
        if int(days) == int(length / dt.timedelta(1)):
            return length
        carried = _Duration(length.days, length.seconds, length.microseconds)
        carried.text = text
        return carried
    return Temporal(kind, text)


def from_tagged(tag: int, content: Any) -> Any:
    kind = _TAGS[tag]
    if kind in ("node", "edge"):
        return element(content)
    if kind == "path":
        return Path(tuple(content["nodes"]), tuple(content["edges"]))
    if kind == "point":
        srid = int(content.removeprefix("SRID=").partition(";")[0])
        return Point(srid, *map(float, content.partition("(")[2][:-1].split()))
    if not _NANOSECONDS.search(content):
        with contextlib.suppress(ValueError, OverflowError, zoneinfo.ZoneInfoNotFoundError):
            return _parse_temporal(kind, content)
    return Temporal(kind, content)


def _as_temporal(value: Any) -> Temporal | None:
    if isinstance(value, dt.datetime):
        if value.utcoffset() is None:
            return Temporal("localdatetime", value.isoformat())
        zone = getattr(value.tzinfo, "key", None) or "UTC"
        return Temporal("datetime", value.isoformat() + ("" if zone == "UTC" else f"[{zone}]"))
    if isinstance(value, dt.date):
        return Temporal("date", value.isoformat())
    if isinstance(value, dt.time):
        return Temporal("localtime" if value.utcoffset() is None else "time", value.isoformat())
    if isinstance(value, _Duration) and hasattr(value, "text"):  # a copy lacks it
        return Temporal("duration", value.text)
    if isinstance(value, dt.timedelta):
        sign, size = "-" * (value.days < 0), abs(value)
        fraction = size.microseconds * 1000 + getattr(size, "nanoseconds", 0)
        return Temporal("duration", f"P{sign}{size.days}DT{sign}{size.seconds}.{fraction:09}S")
    return value if isinstance(value, Temporal) else None


def _from_numpy_time(value: Any) -> Any:
    """`tolist` gives a plain integer for what the datetime module cannot hold."""
    if not isinstance(count := value.tolist(), int):
        return count
    unit, multiple = sys.modules["numpy"].datetime_data(value.dtype)
    if value.dtype.kind == "M":
        is_date = unit in ("Y", "M", "W", "D")
        text = str(value.astype("datetime64[D]") if is_date else value)
        sign = "+" * (text.find("-") > 4)
        return Temporal("date" if is_date else "localdatetime", sign + text)
    count *= multiple
    if unit in ("Y", "M", "W", "D"):
        return Temporal("duration", f"P{count}{unit}")
    if unit not in _UNIT_NANOSECONDS:
        raise TypeCheckError(f"Braid has no type for NumPy's {value.dtype}",
                             remedy="give it a unit from years to nanoseconds")
    seconds, fraction = divmod(abs(count) * _UNIT_NANOSECONDS[unit], 10**9)
    return Temporal("duration", f"PT{'-' * (count < 0)}{seconds}.{fraction:09}S")


def _from_array(value: Any) -> Any:
    dtype = getattr(value, "dtype", None)
    kind = getattr(dtype, "kind", "")
    # pandas marks a missing string with NaN.
    if hasattr(value, "isna") and kind != "f" and getattr(value, "nlevels", 1) == 1:
        return [None if is_missing else item
                for item, is_missing in zip(value.tolist(), value.isna(), strict=True)]
    if kind in ("M", "m") or getattr(dtype, "names", None):
        if value.ndim:
            return list(value)
        if kind == "V":
            return [value[name] for name in value.dtype.names]
        return _from_numpy_time(value)
    plain = value.tolist()
    is_long_double = kind == "f" and type(plain) is type(value)
    return _exact_number(plain, float(plain)) if is_long_double else plain


def _exact_number(given: Any, number: float) -> float:
    if given != type(given)(repr(number)) and given != number and not math.isnan(number):
        raise TypeCheckError(f"no integer or float holds all digits of {given}",
                             remedy="round it with float(), or pass it as a str")
    return number


def _from_decimal(value: decimal.Decimal) -> int | float:
    if value.is_nan():
        return math.nan
    if value.is_finite() and int(value.as_tuple().exponent) >= 0 and -2**63 <= value < 2**64:
        return int(value)
    return _exact_number(value, float(value))


def items_of(series: Any) -> list[Any]:
    """The values of a Polars series. Its own `to_list` drops nanoseconds."""
    has_nanoseconds = "'ns'" in str(getattr(series, "dtype", ""))
    return list(series.to_arrow().to_pylist() if has_nanoseconds else series.to_list())


def _pandas_columns(frame: Any) -> list[tuple[str, list[Any]]]:
    """An index is a column too, unless it only numbers the rows or repeats a column."""
    columns = list(frame.items())
    for level, name in enumerate(frame.index.names):
        index = frame.index.get_level_values(level)
        if name is None and (frame.index.nlevels > 1 or index.dtype.kind not in "iu"):
            columns.append(("index" if frame.index.nlevels == 1 else f"level_{level}", index))
        elif name is not None and not any(
                name == own and index.equals(sys.modules["pandas"].Index(values))
                for own, values in columns):
            columns.append((name, index))
    return [(str(name), [None if is_missing else item for item, is_missing
                         in zip(values.tolist(), values.isna().tolist(), strict=True)])
            for name, values in columns]


@functools.lru_cache
def _frame_library(kind: type) -> str | None:
    return next((package for each in kind.__mro__
                 if each.__name__ in _FRAMES.get(package := each.__module__.split(".")[0], ())),
                None)


def _frame_rows(frame: Any, library: str) -> list[dict[str, Any]]:
    if library == "pandas":
        columns = _pandas_columns(frame)
    elif library == "polars":
        frame = frame.lazy().collect()
        columns = [(series.name, items_of(series)) for series in frame.get_columns()]
    elif library == "pyarrow":
        columns = [(name, frame.column(i).to_pylist()) for i, name in enumerate(frame.schema.names)]
    else:
        columns = [(name, frame.column(i)) for i, name in enumerate(frame.columns)]
    if len(dict(columns)) < len(columns):
        raise TypeCheckError("the frame has several columns or index levels with the same name",
                             remedy="rename or drop one of them")
    return [{name: values[row] for name, values in columns} for row in range(len(frame))]


def _is_from_frame(value: Any, depth: int = 0) -> bool:
    """Also true for rows that pandas has made, as far as the first of them shows it."""
    kind = type(value)
    if kind is list:
        return bool(value) and depth < _ROW_DEPTH and _is_from_frame(value[0], depth + 1)
    if kind is dict:
        return depth < _ROW_DEPTH and any(
            _is_from_frame(each, depth + 1) for each in value.values())
    return kind.__module__ != "builtins" and (
        kind.__module__.startswith(("pandas", "polars", "pyarrow"))
        or _frame_library(value.__class__) not in (None, "braid"))


def with_notation(params: Any, lang: str) -> Any:
    """Tells the engine if parameters of Cypher come from a frame (docs/formats/typed-json.md)."""
    if lang == "cypher" and isinstance(params, Mapping) and any(
            map(_is_from_frame, params.values())):
        return {**params, "@notation": "frame"}
    return params


def simplify(value: Any) -> tuple[int, Any]:
    """The tag and text of a point or temporal value, or 0 with a simpler value."""
    if type(value).__name__ in ("NAType", "NaTType"):
        return 0, None
    if temporal := _as_temporal(value):
        return _TAGS.index(temporal.kind), temporal.text
    if isinstance(value, Point):
        return _TAGS.index("point"), str(value)
    if isinstance(value, (Node, Edge)):
        return 0, value.properties
    if isinstance(value, Path):
        return 0, {"nodes": value.nodes, "edges": value.edges}
    if isinstance(value, (bytearray, memoryview)):
        return 0, bytes(value)
    if isinstance(value, Mapping):
        return 0, dict(value)
    if isinstance(value, (Set, range)):
        return 0, list(value)
    if isinstance(value, uuid.UUID):
        return 0, str(value)
    if isinstance(value, enum.Enum):
        return 0, value.value
    if isinstance(value, decimal.Decimal):
        return 0, _from_decimal(value)
    if library := _frame_library(value.__class__):
        return 0, _frame_rows(value, library)
    if hasattr(value, "as_py"):
        return 0, value.as_py()
    if hasattr(value, "tolist"):
        return 0, _from_array(value)
    if hasattr(value, "to_list"):
        return 0, items_of(value)
    if hasattr(value, "__arrow_c_stream__"):  # a repeated call would find it empty
        raise TypeCheckError("a parameter cannot be an Arrow stream",
                             remedy="pass pyarrow.table(stream), or load() it")
    raise TypeCheckError(f"Braid has no type for a value of the class {type(value).__name__}",
                         remedy="convert it to a number, str, bytes, date, list or dict")
