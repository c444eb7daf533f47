# SPDX-License-Identifier: Apache-2.0
"""Turns what a caller gives to a load into a flat list of inputs, each with its own options."""

import contextlib
import enum
import io
import itertools
import json
import os
import pathlib
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from . import _arrow_input, errors
from ._backend import Options, given
from ._braid import expand_paths
from ._command import PIECE_BYTES, fields_of, file_pieces
from ._network_input import Network
from ._rows import Rows
from ._wording import labelled, warn

_ALIASES = {"skip": "skip_column", "format": "input_format", "from_": "from"}
REPEATABLE = ("rename", "reference", "null", "skip_column")
_DETECTED = {"input_format": "detect", "date_order": "detect", "time_unit": "default"}


class Input:
    """One input of a load, with options of its own that override those of the load.

    Args:
        data, type: As in `Graph.load`.
        **options: The options that `Graph.load` has for an input, such as `id_column`.
    """

    def __init__(self, data: Any, type: str | None = None, **options: Any) -> None:
        self.data, self.options = data, given(type=type, **options)


Kind = enum.Enum("Kind", "FILE BYTES DICTIONARIES PANDAS POLARS TABLE NETWORK")
_KINDS = {("pandas", "DataFrame"): Kind.PANDAS, ("polars", "DataFrame"): Kind.POLARS,
          ("polars", "LazyFrame"): Kind.POLARS, ("pyarrow", "Table"): Kind.TABLE,
          ("pyarrow", "RecordBatch"): Kind.TABLE, ("networkx", "Graph"): Kind.NETWORK,
          ("builtins", "bytes"): Kind.BYTES}


@dataclass
class Part:
    """One input. It can be read again, unless it is a named pipe."""

    kind: Kind
    data: Any
    name: str
    settings: Options
    key: str | None = None
    """Of the dictionary, if the input has no name of its own."""
    location: str = ""
    """The file, or the directory or pattern in which it was found."""

    def row_count(self) -> int | None:
        is_sized = self.kind in (Kind.DICTIONARIES, Kind.PANDAS, Kind.POLARS, Kind.TABLE)
        return len(self.data) if is_sized else None


def _has_sqlite_lock(path: pathlib.Path) -> bool:
    """Closing any descriptor of a file would release the locks, which SQLite takes at 1 GiB."""
    own = rf"POSIX .* {os.getpid()} \w+:\w+:{path.stat().st_ino} 107374\d{{4}} "
    with contextlib.suppress(OSError):
        return re.search(own, pathlib.Path("/proc/locks").read_text()) is not None
    return False


def readable(name: str | os.PathLike[str]) -> pathlib.Path:
    path = pathlib.Path(name)
    if not os.path.exists(path):
        raise errors.NotFoundError("the file does not exist", file=str(path)[:1000])
    if path.is_dir() or not os.access(path, os.R_OK):
        raise errors.InvalidError("the path is not a readable file", file=str(path))
    if _has_sqlite_lock(path):
        raise errors.InvalidError("this process has the SQLite database in use", file=str(path),
                                  remedy="close its connections first")
    return path


def _pair_text(first: str, second: str) -> str:
    """The engine splits the plain form at its last equals sign."""
    return json.dumps([first, second], ensure_ascii=False) if "=" in second else f"{first}={second}"


def split_options(options: Options, others: Iterable[str] = ()) -> tuple[Options, Options]:
    """The options of the inputs as the operations spell them, and those that `others` names."""
    known = {name for name, field in fields_of("load").items() if field.is_per_input}
    known.add("edge_type")
    settings = {_ALIASES.get(name, name): value for name, value in given(**options).items()}
    allowed = sorted(known.union(others))
    if unknown := settings.keys() - allowed:
        raise errors.InvalidError(f"there is no option {min(unknown)!r}", field=min(unknown),
                                  remedy="the options are: " + ", ".join(allowed))
    rest = {name: settings.pop(name) for name in settings.keys() - known}
    for name, value in list(settings.items()):
        if name == "header":
            if not value:
                settings["no_header"] = not settings.pop(name)
        elif name in ("rename", "reference") and isinstance(value, Mapping):
            settings[name] = [_pair_text(str(column), str(new)) for column, new in value.items()]
        elif name in REPEATABLE:
            is_one = isinstance(value, (str, int, float))
            settings[name] = list(map(str, [value] if is_one else value))
        elif name == "id_column" and isinstance(value, (list, tuple)):
            settings[name] = ",".join(map(str, value))
        elif name == "columns" and not isinstance(value, str):
            settings[name] = json.dumps(list(map(str, value)))
        elif isinstance(value, str) and value in ("", _DETECTED.get(name)):
            settings[name] = None
    return settings, rest


def _kind_of(data: Any) -> Kind | None:
    names = ((each.__module__.partition(".")[0], each.__name__) for each in type(data).__mro__)
    return next((_KINDS[name] for name in names if name in _KINDS), None)


def names_file(key: str | None) -> bool:
    """Whether a file of this name would give a type with another name."""
    return bool(key) and not re.fullmatch(r"[A-Z]\w*", str(key), re.ASCII)


def _is_path(data: Any) -> bool:
    return isinstance(data, (str, os.PathLike))


def _is_input(item: Any) -> bool:
    """As opposed to a row."""
    return (_is_path(item) or isinstance(item, (Input, io.IOBase)) or _kind_of(item) is not None
            or hasattr(item, "__arrow_c_stream__") and not hasattr(item, "keys"))


def _label(path: bytes) -> str:
    return "./-" if path == b"-" else path.decode(errors="backslashreplace")


def _content_of(file: Any) -> Iterator[bytes]:
    while piece := file.read(PIECE_BYTES):
        yield piece.encode() if isinstance(piece, str) else piece


class Inputs(contextlib.ExitStack):
    """The parts of one call. A `with` block owns their temporary files."""

    def __init__(self, infers: bool, *, is_refresh: bool = False) -> None:
        super().__init__()
        self.parts: list[Part] = []
        self.is_refresh = is_refresh
        self.infers = infers

    def add(self, data: Any, settings: Options, is_alone: bool = True) -> None:
        if isinstance(data, Input):
            own = split_options(data.options)[0]
            inherited = {name: value for name, value in settings.items()
                         if name != "table_name" or "type" not in own}
            self.add(data.data, inherited | own, is_alone=False)
        elif isinstance(data, Mapping):
            self._add_mapping(data, settings)
        elif _is_path(data):
            self._add_paths([data], settings)
        elif _is_input(data) and not isinstance(data, Rows):
            self._add_object(data, settings, is_alone)
        elif isinstance(data, Iterable):
            self._add_items(data, settings, is_alone)
        else:
            raise errors.TypeCheckError(
                f"cannot load a value of type {type(data).__name__}",
                remedy="pass a path, a data frame, a list of dictionaries or a NetworkX graph")

    def require_any(self) -> None:
        if not self.parts:
            raise errors.InvalidError("the dictionary has no inputs")

    def name_by_type(self, *, is_required: bool) -> None:
        """A refresh finds the rows of an input by its name, which must not depend on its place."""
        for part in self.parts:
            if part.kind is Kind.NETWORK and self.is_refresh:
                raise errors.UnsupportedError("a refresh cannot read a NetworkX graph",
                                              remedy="pass its nodes and edges as frames")
            if part.key is None and not part.name.startswith("<"):
                continue
            name = part.key or part.settings.get("type")
            if is_required and not name:
                raise errors.InvalidError("a refresh needs a name for an input that is not a file",
                                          remedy="pass type, source or a dictionary of the inputs")
            # Without a type, a retry depends on the name. So do the ids of `@row`.
            is_free = str(name).isidentifier() and "@row" not in str(part.settings)
            if name and (is_free or self.is_refresh):
                part.name = str(name)

    def copy_pipes(self) -> None:
        """Lets every part be read again."""
        for part in self.parts:
            if part.kind is Kind.FILE and not part.data.is_file():
                part.data = self._spooled(file_pieces(part.data))

    def _spooled(self, pieces: Iterable[bytes]) -> pathlib.Path:
        """A stream is read on the caller's thread, and a retry needs its bytes again."""
        file = self.enter_context(tempfile.TemporaryFile())  # noqa: SIM115 (this is an ExitStack)
        file.writelines(pieces)
        file.flush()
        return pathlib.Path(f"/proc/self/fd/{file.fileno()}")

    def _add_mapping(self, inputs: Mapping[Any, Any], settings: Options) -> None:
        if settings.get("type") is not None:
            raise errors.InvalidError("a dictionary maps types to their data, so it takes no type",
                                      remedy="put a single row in a list")
        for key, data in inputs.items():
            if not isinstance(key, str) or not key:
                raise errors.InvalidError(f"{key!r} is not the name of a type")
            first = len(self.parts)
            self.add(data, {**settings, "table_name": key})
            unnamed = (part for part in self.parts[first:] if part.name.startswith("<"))
            for number, part in enumerate(unnamed, 1):
                part.key, part.name = key, key if number == 1 else f"{key}_{number}"

    def _add_paths(self, paths: list[Any], settings: Options) -> None:
        names = [os.fsencode(path if os.path.exists(path) else os.path.expanduser(path))
                 for path in paths]
        if any(b"\0" in name for name in names):
            raise errors.NotFoundError("the file does not exist: its name has a null character")
        files, locations, notes = expand_paths(names)
        for note in notes:
            warn(labelled(_label(note), "skipped_table"), errors.LoadWarning)
        self.parts += (Part(Kind.FILE, readable(os.fsdecode(file)), _label(file), settings,
                            location=_label(location))
                       for file, location in zip(files, locations, strict=True))

    def _add_items(self, data: Iterable[Any], settings: Options, is_alone: bool) -> None:
        items = iter(data)
        first = list(itertools.islice(items, 1))
        if first and _is_input(first[0]):
            for are_paths, group in itertools.groupby(itertools.chain(first, items), _is_path):
                if are_paths:
                    self._add_paths(list(group), settings)
                else:
                    for item in group:
                        self.add(item, settings, is_alone=False)
            return
        rows = []
        for number, row in enumerate(itertools.chain(first, items), 1):
            if not hasattr(row, "keys"):
                raise errors.TypeCheckError(f"row {number} is not a mapping")
            rows.append(dict(row))
        self.parts.append(Part(Kind.DICTIONARIES, rows, self._name_of(data, is_alone), settings))

    def _name_of(self, data: Any, is_alone: bool) -> str:
        return f"<{type(data).__name__}>" if is_alone else f"<input {len(self.parts) + 1}>"

    def _add_object(self, data: Any, settings: Options, is_alone: bool) -> None:
        kind, name = _kind_of(data), self._name_of(data, is_alone)
        location = ""
        if kind is Kind.NETWORK:
            settings = {"undirected": "no" if data.is_directed() else "yes", **settings}
            label = settings.pop("type", settings.pop("table_name", None))
            data = Network(data, label, settings.pop("edge_type", None))
        elif kind is Kind.PANDAS:
            data = _arrow_input.with_index(data, self.infers)
        elif kind is Kind.POLARS:
            data = data.lazy().collect()
        elif isinstance(data, io.IOBase):
            if _is_path(own := getattr(data, "name", "")) and own:
                # gzip.open() has the name of the compressed file.
                location = "" if own == "<stdin>" else _label(os.fsencode(own))
                name = re.sub(r"\.(gz|zst|bz2|xz)$", "", location or name)
            data = self._spooled(_content_of(data))
        elif kind is None:
            data = self._spooled(_arrow_input.reader_stream(data))
        self.parts.append(Part(kind or Kind.FILE, data, name, settings, location=location))
