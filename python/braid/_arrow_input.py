# SPDX-License-Identifier: Apache-2.0
"""Writes frames as Arrow streams, converting one batch at a time."""

import contextlib
import datetime as dt
import io
import itertools
import numbers
from collections.abc import Callable, Container, Iterable, Iterator
from typing import Any, NamedTuple

from . import errors
from ._command import Pieces
from ._dictionaries import cell_json
from ._frames import require, require_pyarrow
from ._values import items_of
from ._wording import labelled, warn

_BATCH_BYTES = 1 << 20
_SAMPLE_ROWS = 64
_CHECKED_ROWS = 1 << 14
_PREFIX_BYTES = 8
"""Of an Arrow message. The end of a stream is such a prefix alone."""
_NOT_CONVERTED = (ValueError, TypeError, OverflowError, NotImplementedError)


class _Column(NamedTuple):
    field: Any
    array_of: Callable[[slice], Any]


def _slices(count: int, step: int) -> Iterator[slice]:
    return (slice(begin, begin + step) for begin in range(0, max(count, 1), step))


def _batch_rows(sample_bytes: int) -> int:
    return max(_BATCH_BYTES * _SAMPLE_ROWS >> max(sample_bytes, 1024).bit_length(), _SAMPLE_ROWS)


def _stream(schema: Any, batches: Iterable[Any]) -> Iterator[bytes]:
    sink = io.BytesIO()
    with require_pyarrow().ipc.new_stream(sink, schema) as writer:
        for batch in batches:
            writer.write(batch)
            yield sink.getvalue()
            sink.seek(0)
            sink.truncate()
    yield sink.getvalue()


def reader_stream(data: Any) -> Iterator[bytes]:
    """The batches of anything with `__arrow_c_stream__`, as they are."""
    reader = require_pyarrow().RecordBatchReader.from_stream(data)
    return _stream(reader.schema, reader)


def _of_columns(columns: list[_Column], count: int, metadata: Any = None) -> Pieces:
    pyarrow = require_pyarrow()
    schema = pyarrow.schema([column.field for column in columns], metadata)

    def table_of(rows: slice) -> Any:
        arrays = []
        for field, array_of in columns:
            try:
                arrays.append(array_of(rows))
            except _NOT_CONVERTED as error:
                raise errors.TypeCheckError(f"cannot convert the column: {error}",
                                            field=field.name) from error
        return pyarrow.Table.from_arrays(arrays, schema=schema)

    # A dictionary is sent only once.
    step = _SAMPLE_ROWS if count <= _SAMPLE_ROWS else _batch_rows(sum(
        each.nbytes for each in table_of(slice(0, _SAMPLE_ROWS)).columns
        if not pyarrow.types.is_dictionary(each.type)))
    return lambda: _stream(schema, map(table_of, _slices(count, step)))


def of_table(data: Any) -> Pieces:
    pyarrow = require_pyarrow()
    table = pyarrow.table(data)
    # Each slice of views would repeat the bytes of all of them.
    plain = {"string_view": pyarrow.large_string(), "binary_view": pyarrow.large_binary()}
    fields = [field.with_type(plain.get(str(field.type), field.type)) for field in table.schema]
    if table.num_rows <= _SAMPLE_ROWS or any("_view" in str(field.type) for field in fields):
        return lambda: reader_stream(table)
    columns = [_Column(field, column.__getitem__)
               for field, column in zip(fields, table.columns, strict=True)]
    return _of_columns(columns, table.num_rows, table.schema.metadata)


def _extended_json(value: Any, name: str, line: int) -> bytes | None:
    try:
        text = cell_json(value)
    except errors.Error as error:
        error.details |= {"field": name, "line": str(line)}
        raise
    return None if text == b"null" else text


def _object_column(name: str, values_of: Callable[[slice], list[Any]], count: int) -> _Column:
    """Each value keeps its own type (docs/inputs/arrow.md)."""
    pyarrow = require_pyarrow()
    types = {type(value) for rows in _slices(count, _CHECKED_ROWS) for value in values_of(rows)
             if value is not None}
    suited = "Json"
    if bool not in types and all(issubclass(each, numbers.Number) for each in types):
        suited = "F64"
    elif all(issubclass(each, dt.date) for each in types):
        suited = "DateTime"
    field = pyarrow.field(name, pyarrow.large_string(), metadata={"braid.extended_json": suited})
    return _Column(field, lambda rows: pyarrow.array(
        [_extended_json(value, name, line)
         for line, value in enumerate(values_of(rows), rows.start + 1)], field.type))


def _kinds(values: list[Any]) -> set[Any]:
    """The types of the values; for a sequence, those of its elements, each in a tuple."""
    types = set(map(type, values)) - {type(None)}
    if not all(each in (list, tuple) or each.__name__ == "ndarray" for each in types):
        return types
    kinds = set()
    for value in values:
        if hasattr(value, "dtype") and value.dtype.kind != "O":
            kinds.add(value.dtype.type)
        elif value is not None:
            kinds.update(map(type, value))
    return {(each,) for each in kinds - {type(None)}}


def _uniform_type(values_of: Callable[[slice], list[Any]], count: int) -> Any:
    """The Arrow type that keeps these Python objects as they are, or None."""
    pyarrow, kinds, schemas = require_pyarrow(), set(), []
    with contextlib.suppress(*_NOT_CONVERTED):
        for values in map(values_of, _slices(count, _CHECKED_ROWS)):
            kinds |= _kinds(values)
            if len(kinds) > 1 or any(
                    issubclass(each[0] if isinstance(each, tuple) else each,
                               (dt.datetime, dt.time, list, tuple, set, dict)) for each in kinds):
                return None
            schemas.append(pyarrow.schema({"": pyarrow.array(values).type}))
        found = pyarrow.unify_schemas(schemas, promote_options="permissive").types[0]
        # Arrow gives all dictionaries of a column the same keys.
        return None if "struct<" in str(found) else found
    return None


def _python_column(name: str, values_of: Callable[[slice], list[Any]], count: int) -> _Column:
    pyarrow, found = require_pyarrow(), _uniform_type(values_of, count)
    if found is None:
        return _object_column(name, values_of, count)
    return _Column(pyarrow.field(name, found), lambda rows: pyarrow.array(values_of(rows), found))


def of_dictionaries(rows: list[dict[str, Any]]) -> Pieces:
    """An empty text stands for a missing key, which differs from null in a merge."""
    pyarrow = require_pyarrow()

    def column(name: str) -> _Column:
        field = pyarrow.field(name, pyarrow.large_string(), metadata={"braid.extended_json": "Any"})
        return _Column(field, lambda part: pyarrow.array(
            [_extended_json(row[name], name, line) if name in row else b""
             for line, row in enumerate(rows[part], part.start + 1)], field.type))

    return _of_columns(list(map(column, dict.fromkeys(itertools.chain(*rows)))), len(rows))


def _has_one_type(categories: Any) -> bool:
    return bool(categories.dtype != object) or _uniform_type(
        lambda rows: list(categories[rows]), len(categories)) is not None


def _pandas_column(name: str, series: Any, is_skipped: bool) -> _Column:
    pyarrow, found = require_pyarrow(), None
    with contextlib.suppress(*_NOT_CONVERTED):
        if series.dtype == "category" and _has_one_type(series.cat.categories):
            whole = pyarrow.array(series)
            return _Column(pyarrow.field(name, whole.type), whole.__getitem__)
        if series.dtype not in (object, "category"):
            found = pyarrow.array(series.iloc[:1]).type
        elif require("pandas").api.types.infer_dtype(series) == "string":
            found = pyarrow.large_string()
    if found is not None:
        return _Column(pyarrow.field(name, found), lambda rows: pyarrow.array(series.iloc[rows]))

    def values_of(rows: slice) -> list[Any]:
        part = series.iloc[rows]
        return [None if is_missing or is_skipped else value
                for value, is_missing in zip(part.tolist(), part.isna().tolist(), strict=True)]

    return _python_column(name, values_of, len(series))


def of_pandas(frame: Any, skipped: Container[str]) -> Pieces:
    return _of_columns([_pandas_column(str(name), series, name in skipped)
                        for name, series in frame.items()], len(frame))


def with_index(frame: Any, keeps_unnamed: bool) -> Any:
    """Makes columns of the levels of a pandas index. Warns of each that it leaves out."""
    if not frame.columns.is_unique:
        raise errors.InvalidError("the frame has several columns with the same name")
    pandas, index, frame = require("pandas"), frame.index, frame.copy(deep=False)
    for level in reversed(range(index.nlevels)):
        name, values = index.names[level], index.get_level_values(level)
        if name is None and index.equals(pandas.RangeIndex(len(index))):
            continue
        if name is None and keeps_unnamed:
            name = "index" if index.nlevels == 1 else f"level_{level}"
        if name is not None and name not in frame.columns:
            frame.insert(0, name, values)
        elif len(index) > 0 and (name is None or not values.equals(pandas.Index(frame[name]))):
            cause = "has no name" if name is None else f"differs from the column {name!r}"
            warn(labelled(f"the frame's index {cause}, and was not loaded; name it with "
                          "rename_axis(), or drop it with reset_index(drop=True)",
                          "skipped_column"), errors.LoadWarning)
    return frame


def pandas_rows(frame: Any) -> Any:
    return frame.astype(object).where(frame.notna(), None).rename(columns=str).to_dict("records")


def _has_objects(frame: Any) -> bool:
    """Polars would write such a value as its address."""
    return any("Object" in str(each) for each in frame.dtypes)


def polars_rows(frame: Any) -> Any:
    return [dict(zip(frame.columns, row, strict=True))
            for row in zip(*map(items_of, frame.get_columns()), strict=True)]


def _polars_column(series: Any) -> _Column:
    if _has_objects(series.to_frame()):
        return _python_column(series.name, lambda rows: list(items_of(series[rows])), len(series))
    return _Column(require_pyarrow().field(series.name, series[:0].to_arrow().type),
                   lambda rows: series[rows].to_arrow())


def _polars_stream(frame: Any) -> Iterator[bytes]:
    """Joins the streams of the slices, so that it needs no pyarrow."""
    without_views = require("polars").CompatLevel.oldest()
    for rows in _slices(len(frame), _batch_rows(int(frame.head(_SAMPLE_ROWS).estimated_size()))):
        stream = frame[rows].rechunk().write_ipc_stream(None, compat_level=without_views).getvalue()
        schema_bytes = _PREFIX_BYTES + int.from_bytes(stream[4:_PREFIX_BYTES], "little")
        yield stream[schema_bytes if rows.start else 0:-_PREFIX_BYTES]


def of_polars(frame: Any) -> Pieces:
    if _has_objects(frame):
        return _of_columns(list(map(_polars_column, frame.get_columns())), len(frame))
    return lambda: _polars_stream(frame)
