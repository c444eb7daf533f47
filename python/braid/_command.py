# SPDX-License-Identifier: Apache-2.0
"""An operation with its inputs, as command frames (docs/formats/command-frames.md)."""

import functools
import json
import os
import pathlib
import stat
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

from . import _braid, errors

Pieces = Callable[[], Iterable[bytes]]
"""Gives the same bytes each time that it is called."""
Answer = tuple[int, str, bytes, list[str]]
PIECE_BYTES = 1 << 18
FRAMES_TYPE = _braid.frames_type


class Field(NamedTuple):
    spelling: str
    is_flag: bool
    is_per_input: bool


class Source(NamedTuple):
    name: str
    content: pathlib.Path | Pieces
    settings: dict[str, Any]
    location: str = ""
    """The file, or the directory or pattern in which it was found."""


@functools.cache
def fields_of(operation: str) -> dict[str, Field]:
    return {name: Field(*row) for name, row in _braid.command_fields(operation).items()}


def _stamp(descriptor: int) -> tuple[int, int] | None:
    status = os.fstat(descriptor)
    return (status.st_size, status.st_mtime_ns) if stat.S_ISREG(status.st_mode) else None


def file_pieces(path: pathlib.Path) -> Iterator[bytes]:
    try:
        with path.open("rb", buffering=0) as file:
            before = _stamp(file.fileno())
            yield from iter(lambda: file.read(PIECE_BYTES), b"")
            if _stamp(file.fileno()) != before:
                raise errors.PreconditionFailedError(
                    "the file changed while it was read", file=str(path), reason="file_changed",
                    remedy="wait until the file is complete, and then try again")
    except OSError as error:  # it must not be taken for a lost connection
        raise errors.InvalidError(f"cannot read the file: {error.strerror}",
                                  file=str(path)) from error


def _frame(kind: str, *parts: str) -> bytes:
    try:
        return _braid.make_frame(kind, [part.encode() for part in parts])
    except UnicodeError as error:
        raise errors.InvalidError(f"{parts!r} is not valid Unicode") from error


def _place_frame() -> bytes:
    try:
        directory = os.getcwdb()
    except OSError:  # it has been deleted
        directory = b""
    return _braid.make_frame("T", [b"0", b"0", b"0", directory])


def _words(name: str, field: Field, value: Any) -> list[str]:
    """A flag that is set has one empty word. That of an input may be switched off."""
    if value is None:
        return []
    if field.is_flag:
        if value not in (False, True):
            raise errors.InvalidError(f"{name} must be True or False", field=name)
        return [""] if value else ["false"] if field.is_per_input else []
    if isinstance(value, bool):
        return ["yes" if value else "no"]
    is_list = isinstance(value, Iterable) and not isinstance(value, str)
    return list(map(str, value)) if is_list else [str(value)]


class Readers:
    """Lets the engine's threads read pieces. A `with` block raises what a reader has raised."""

    def __init__(self) -> None:
        self._failure: BaseException | None = None

    def of(self, pieces: Iterable[bytes]) -> Callable[[int], memoryview]:
        coming, rest = filter(None, pieces), memoryview(b"")

        def read(size: int) -> memoryview:
            nonlocal rest
            if self._failure is not None:  # a generator that has failed would seem to have ended
                raise self._failure
            try:
                rest = rest or memoryview(next(coming, b""))
            except BaseException as error:
                self._failure = error
                raise
            piece, rest = rest[:size], rest[size:]
            return piece

        return read

    def __enter__(self) -> "Readers":
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if self._failure is not None and kind is not KeyboardInterrupt:
            raise self._failure from None


class Command:
    """`files` is the field that lists the inputs. Sources with one name have one content.

    Another option may be a list of sources too. Their settings are not sent.
    """

    def __init__(self, operation: str, files: str | None, options: dict[str, Any],
                 sources: list[Source]) -> None:
        fields = fields_of(operation)
        self.route = "/".join(["commands", *operation.split()])
        self._contents: dict[str, pathlib.Path | Pieces] = {}
        words = {}
        for name, value in (options if files is None else options | {files: sources}).items():
            if isinstance(value, list) and all(isinstance(each, Source) for each in value):
                self._contents |= {source.name: source.content for source in value}
                words[name] = [source.name for source in value]
            else:
                words[name] = _words(name, fields[name], value)
        frames = [_place_frame(), _frame("O", "--json"), _frame("G")]
        for source in sources:
            frames.append(_frame("G", source.name))
            if source.location:
                frames.append(_frame("W", source.name, source.location))
            for name, value in source.settings.items():
                for word in _words(name, fields[name], value):
                    frames.append(_frame("S", fields[name].spelling, word))
                    words[name] = [word]
        frames += (_frame("O", fields[name].spelling, *(() if fields[name].is_flag else values))
                   for name, values in words.items() if values)
        self._arguments = b"".join(frames)

    @property
    def can_repeat(self) -> bool:
        return all(callable(content) or content.is_file() for content in self._contents.values())

    def lent(self, readers: Readers) -> tuple[bytes, dict[str, Any]]:
        """For the engine in this process: the frames without the inputs, and the inputs."""
        return self._arguments + _frame("Z"), {
            name: readers.of(content()) if callable(content) else bytes(content)
            for name, content in self._contents.items()}

    def carried(self) -> Iterator[bytes]:
        """For another process, which starts the operation only after the last frame."""
        pending = self._arguments
        for name, content in self._contents.items():
            if not callable(content) and content.is_file():
                _braid.check_upload(bytes(content))
            pending += _frame("I", name, "0")
            for piece in content() if callable(content) else file_pieces(content):
                for begin in range(0, len(piece), PIECE_BYTES):
                    pending += _braid.make_frame("D", [piece[begin:begin + PIECE_BYTES]])
                    if len(pending) >= PIECE_BYTES:
                        yield pending
                        pending = b""
        yield pending + _frame("Z")


def unframed(answer: Answer) -> Answer:
    """Turns frames into JSON: the result with `warnings` and `bad_rows`, or an error with it."""
    if answer[1] != FRAMES_TYPE:
        return answer
    *frames, (_, (_, *failure)) = _braid.response_frames(answer[2])
    notices = [json.loads(parts[0]) for kind, parts in frames
               if kind == "m" and parts[0].startswith(b"{")]
    result: Any = None
    if output := b"".join(parts[0] for kind, parts in frames if kind == "o"):
        result = json.loads(output)
        result["result_warnings"] = result.get("warnings", [])
        result["warnings"] = [notice for notice in notices if "warning" in notice]
        skipped = ((parts[1], errors.from_response(parts[3]))
                   for kind, parts in frames if kind == "b")
        result["bad_rows"] = [
            {"error": error.message, **error.details, "text": text.decode(errors="replace")}
            for text, error in skipped]
    body = json.loads(failure[0]) if failure else result
    if failure and result is not None:
        body["result"] = result
    if failure and notices and "bad_rows" in notices[-1]:
        body["bad_rows"] = [{"error": row["message"], **row["details"], **row}
                            for row in notices[-1]["bad_rows"]]
    status = max(answer[0], 400) if failure else 200
    return status, "application/json", json.dumps(body).encode(), []
