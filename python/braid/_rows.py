# SPDX-License-Identifier: Apache-2.0
"""The rows of a statement and the receipt of a write. Each refers to the other."""

import contextlib
import copyreg
import functools
import operator
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar, cast, overload

from . import _frames, _html, _network
from ._braid import Table, parse_rows, table_of_pieces
from ._changes import Conflict, Json
from ._values import Edge, Node, Path
from ._vectors import abridged, complete_repr
from ._wording import warn
from .errors import ClosedError, Error, GoneError, InvalidError, QueryWarning, UnsupportedError

_BATCH_ROWS = 1024
_SHOWN_ROWS = 10
_LINE_WIDTH, _CELL_WIDTH_MIN = 160, 30


def _position(columns: tuple[str, ...], name: str) -> int:
    if name not in columns:
        raise KeyError(f"there is no column {name!r}; the columns are {', '.join(columns)}")
    return columns.index(name)


class Row(tuple[Any, ...]):
    """A tuple whose values also have names: `row[0]`, `row["name"]`, `row.name`, `dict(row)`."""

    __slots__ = ()
    # With these and `_replace`, other libraries take it for a named tuple.
    _fields: tuple[str, ...] = ()
    _field_defaults: ClassVar[dict[str, Any]] = {}

    def __getitem__(self, key: Any) -> Any:
        return tuple.__getitem__(self, _position(self._fields, key) if type(key) is str else key)

    def __getattr__(self, name: str) -> Any:
        raise AttributeError(f"there is no column {name!r} among {', '.join(self._fields)}")

    def keys(self) -> tuple[str, ...]:
        """Returns the names of the columns."""
        return self._fields

    def _asdict(self) -> dict[str, Any]:
        return dict(zip(self._fields, self, strict=True))

    def _replace(self, /, **changes: Any) -> "Row":
        cells = list(self)
        for name, value in changes.items():
            cells[_position(self._fields, name)] = value
        return _make_row(self._fields, tuple(cells))

    def __repr__(self) -> str:
        cells = (f"{name}={abridged(value)!r}"
                 for name, value in zip(self._fields, self, strict=True))
        return f"Row({', '.join(cells)})"

    __str__ = complete_repr

    def __reduce__(self) -> tuple[Any, ...]:
        return _make_row, (self._fields, tuple(self))


def _refuse_offsets(_: Row) -> None:
    raise UnsupportedError("Polars would drop the offset of a time of day",
                           remedy="call to_polars(), which gives such times as text")


@functools.lru_cache(maxsize=1024)
def _row_class(columns: tuple[str, ...], types: tuple[str, ...] = ()) -> type[Row]:
    members: dict[str, Any] = {name: property(operator.itemgetter(columns.index(name)))
                               for name in columns if name != "keys" and not name.startswith("__")}
    members["__annotations__"] = dict(zip(columns, map(_frames.polars_type, types), strict=False))
    if "Time" in types:
        members["__annotations__"] = property(_refuse_offsets)
    return type("Row", (Row,), {**members, "__slots__": (), "_fields": columns})


def _make_row(columns: tuple[str, ...], values: tuple[Any, ...]) -> Row:
    return _row_class(columns)(values)


def _make_table(pieces: list[bytes]) -> Table:
    return table_of_pieces(pieces)


copyreg.pickle(Table, lambda table: (_make_table, (table.pieces(),)))


def _pickled_schema(text: str | None) -> str:
    if text is None:
        raise ClosedError("the schema could not be read when the result was pickled",
                          remedy="pickle it while its graph is open")
    return text


class _UnavailableTable:
    """Stands for the table of a replay that lacks its rows, so that it cannot be read as empty."""

    def __init__(self, warning: str) -> None:
        self.warning = warning

    def names(self) -> tuple[str, ...]:
        return ()

    types = names

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        raise GoneError(self.warning.partition(": ")[2].rpartition(" [")[0],
                        reason="rows_unavailable")


class Rows(Sequence[Row]):
    """The result of a statement: an immutable sequence of `Row`, which outlives its graph.

    Values become Python objects as they are read. The `fetch` methods continue after the last
    fetched row, and all other methods see every row. A conversion raises `MissingDependencyError`
    if its package is not installed.
    """

    __slots__ = ("_fetched", "_receipt", "_schema", "_table")

    def __init__(self, table: Table, schema: Callable[[], str] = str) -> None:
        self._table = table
        self._schema = schema
        self._receipt: Receipt | None = None
        self._fetched = 0

    def _warned(self) -> "Rows":
        for text in self._table.warnings():
            warn(text, QueryWarning)
            if text.startswith("rows_unavailable:"):
                self._table = cast(Table, _UnavailableTable(text))
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        schema = None
        if {"Json", "Time"} & set(self._table.types()):  # to_networkx() may need it for edges
            with contextlib.suppress(Error):
                schema = self._schema()
        return (Rows, (self._table, functools.partial(_pickled_schema, schema)),
                (None, {"_receipt": self._receipt, "_fetched": self._fetched}))

    @property
    def receipt(self) -> "Receipt | None":
        """The receipt of a write by `Graph.execute`; None after a read or in a transaction."""
        return self._receipt

    @property
    def unavailable(self) -> bool:
        """Whether this is a replay that lacks its rows. Reading them then raises `GoneError`."""
        return isinstance(self._table, _UnavailableTable)

    @property
    def columns(self) -> tuple[str, ...]:
        """The names of the columns."""
        return self._table.names()

    def __len__(self) -> int:
        return self._table.size()

    def __iter__(self) -> Iterator[Row]:
        # Polars reads a Sequence row by row. Without annotations, it takes each column's type from
        # the first rows, and cuts later values to fit.
        types = self._table.types() if sys.modules.get("polars") else ()
        row_class = _row_class(self._table.names(), types)
        for begin in range(0, self._table.size(), _BATCH_ROWS):
            yield from self._table.rows(begin, begin + _BATCH_ROWS, row_class)

    @overload
    def __getitem__(self, index: int) -> Row: ...
    @overload
    def __getitem__(self, index: slice) -> list[Row]: ...
    def __getitem__(self, index: int | slice) -> Row | list[Row]:
        table = self._table
        size = table.size()
        if isinstance(index, slice):
            return [self[each] for each in range(size)[index]]
        if not -size <= operator.index(index) < size:
            raise IndexError(f"the result has {size} rows")
        return table.rows(index % size, index % size + 1, _row_class(table.names()))[0]

    def fetchone(self) -> tuple[Any, ...] | None:
        """Returns the next row as a plain tuple, or None after the last."""
        return next(iter(self.fetchmany()), None)

    def fetchmany(self, size: int = 1) -> list[tuple[Any, ...]]:
        """Returns the next rows as plain tuples. The list is empty after the last row.

        Args:
            size: The largest number of rows.
        """
        if operator.index(size) < 0:
            raise InvalidError("size must not be negative")
        begin, self._fetched = self._fetched, min(self._fetched + size, len(self))
        return self._table.rows(begin, self._fetched, tuple)

    def fetchall(self) -> list[tuple[Any, ...]]:
        """Returns the rows that have not been fetched, as plain tuples."""
        return self.fetchmany(len(self))

    def first(self) -> Row | None:
        """Returns the first row, or None if there is no row."""
        return self[0] if self else None

    def scalar(self) -> Any:
        """Returns the first value of the first row, or None if there is no row."""
        rows: list[tuple[Any, ...]] = self._table.rows(0, 1, tuple)
        return rows[0][0] if rows else None

    def column(self, name: str | int = 0) -> list[Any]:
        """Returns the values of one column.

        Args:
            name: The name or the index of the column.

        Raises:
            KeyError: No column has this name.
        """
        columns = self.columns
        return self._table.column(
            _position(columns, name) if isinstance(name, str) else range(len(columns))[name])

    def to_dicts(self) -> list[dict[str, Any]]:
        """Returns one dictionary for each row, from the names of the columns to their values."""
        columns = self.columns
        return [dict(zip(columns, row, strict=True)) for row in self]

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        return self._table.stream(range(len(self.columns)))

    def to_arrow(self) -> Any:
        """Returns a `pyarrow.Table`. Nodes, edges, paths and maps are JSON text."""
        return _frames.to_arrow(self._table, range(len(self.columns)))

    def to_polars(self) -> Any:
        """Returns a `polars.DataFrame` with the types of `Rows.to_arrow`."""
        return _frames.to_polars(self._table)

    def to_pandas(self) -> Any:
        """Returns a `pandas.DataFrame`. Values other than scalars are Python objects."""
        return _frames.to_pandas(self._table)

    def _expanded(self, expand: bool) -> "Rows":
        return Rows(self._table.expanded()) if expand else self

    def df(self, *, expand: bool = True) -> Any:
        """Returns a `pandas.DataFrame`, with nodes and edges spread over columns.

        Args:
            expand: A column `n` of nodes or edges becomes `n.@id`, `n.name` and so on. Without it,
                the result is that of `Rows.to_pandas`.
        """
        return self._expanded(expand).to_pandas()

    def pl(self, *, expand: bool = True) -> Any:
        """Returns a `polars.DataFrame`, with nodes and edges spread over columns.

        Args:
            expand: As in `Rows.df`.
        """
        return self._expanded(expand).to_polars()

    def arrow(self, *, expand: bool = True) -> Any:
        """Returns a `pyarrow.Table`, with nodes and edges spread over columns.

        Args:
            expand: As in `Rows.df`.
        """
        return self._expanded(expand).to_arrow()

    def to_networkx(self, source: str | None = None, target: str | None = None) -> Any:
        """Returns a `networkx.MultiDiGraph` of the result's nodes, edges and paths.

        Args:
            source, target: Two columns. With them, each row becomes an edge between their values,
                and the other columns become its attributes.

        Raises:
            InvalidError: The rows hold no nodes, edges or paths, and no columns are named.
        """
        if source is None and target is None:
            return _network.from_elements(self, self._schema)
        if source is None or target is None or len({source, target} & set(self.columns)) != 2:
            raise InvalidError(f"source and target must be two of {', '.join(self.columns)}")
        return _network.from_columns(self.to_dicts(), source, target)

    def show(self) -> None:
        """Prints the first ten rows and the number of all rows."""
        print(self)

    def _repr_html_(self) -> str:
        if self.unavailable:
            return f"<pre>{self!r}</pre>"
        summary = None if self._receipt is None else self._receipt._summary()
        return _html.of_rows(self._table, self._schema, summary)

    def __repr__(self) -> str:
        if self._receipt is not None and not self.columns:
            return self._receipt._summary()
        if self.unavailable:
            return "(rows unavailable)"

        def shown(value: Any) -> str:
            value = abridged(value)
            text = repr(value) if isinstance(value, Node | Edge | Path) else str(value)
            text = text if text.isprintable() else repr(value)
            width = max(_LINE_WIDTH // len(self.columns), _CELL_WIDTH_MIN)
            return text if len(text) <= width else text[:width - 3] + "..."

        cells = [list(map(shown, row)) for row in (self.columns, *self[:_SHOWN_ROWS])]
        widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
        lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in cells]
        return "\n".join([*lines, f"({len(self)} row{'s' * (len(self) != 1)})"])


NO_ROWS = Rows(parse_rows(b"{}"))


@dataclass(frozen=True)
class Step:
    """One reading of an input in an inferred load.

    Attributes:
        file: The name of the input.
        role: What it gives: `"nodes"`, `"edges"`, `"nodes_and_edges"` or `"foreign_key"`.
        types: The node or edge types that it fills.
        rows: The number of its rows.
        summary: The step as a line of text.
    """

    file: str
    role: str
    types: tuple[str, ...]
    rows: int
    summary: str


class Plan(tuple[Step, ...]):
    """How an inferred load reads its inputs: a tuple of `Step`, which prints one on each line."""

    def __repr__(self) -> str:
        return "\n".join(step.summary for step in self) or "Plan()"


@dataclass(frozen=True)
class Receipt:
    """What a write committed.

    Attributes:
        commit: The id of the commit, or None if nothing changed.
        version: The version of the branch after the write.
        key: The idempotency key.
        replayed: Whether this is the stored receipt of an earlier request with the same key.
        nodes_inserted, nodes_updated, nodes_deleted: The numbers of changed nodes.
        edges_inserted, edges_updated, edges_deleted: The numbers of changed edges, including those
            deleted with a node.
        rows: What the statement returned. A replay has the rows of the first request.
        results: One result for each domain operation.
        plan: For an inferred load, how it read the inputs.
        bad_rows: The rows that a load skipped. Each has its `text`, its `error`, and details such
            as `file` and `line`.
        outcome, conflicts, changes: For a refresh, as in `MergeResult`.
        changed_rows: For a dry run of a refresh, the first 100 rows that its sources have changed.
        request, branch: For a refresh of a protected branch, the merge request that it opened, and
            that request's source.
    """

    commit: str | None = None
    version: int = 0
    key: str = ""
    replayed: bool = False
    nodes_inserted: int = 0
    nodes_updated: int = 0
    nodes_deleted: int = 0
    edges_inserted: int = 0
    edges_updated: int = 0
    edges_deleted: int = 0
    rows: Rows = field(default=NO_ROWS, repr=False, compare=False)
    results: list[Json] = field(default_factory=list, repr=False)
    # The receipt of a load overrides these.
    plan: ClassVar[Plan] = Plan()
    bad_rows: ClassVar[tuple[Json, ...]] = ()
    # The receipt of a refresh overrides these, which are as in MergeResult.
    outcome: ClassVar[str | None] = None
    conflicts: ClassVar[tuple[Conflict, ...]] = ()
    changes: ClassVar[tuple[Json, ...]] = ()
    changed_rows: ClassVar[tuple[Json, ...]] = ()
    request: ClassVar[int | None] = None
    branch: ClassVar[str | None] = None

    @property
    def rows_unavailable(self) -> bool:
        """Whether this is a replay that lacks its `rows`."""
        return self.rows.unavailable

    def _summary(self) -> str:
        counts = [f"{count:,} {noun}{'s' * (count != 1)} {verb}" for noun in ("node", "edge")
                  for verb in ("inserted", "updated", "deleted")
                  if (count := getattr(self, f"{noun}s_{verb}"))]
        commit = f"; commit {self.commit}" if self.commit else ""
        commit += f"; waits in request {self.request}" if self.request else ""
        return (", ".join(counts) or "no node or edge changed") + commit + (
            " (replayed)" * self.replayed + " (rows unavailable)" * self.rows_unavailable)
