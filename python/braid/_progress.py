# SPDX-License-Identifier: Apache-2.0
"""Shows the engine's line of progress during a long call, in a notebook or on a terminal."""

import _thread
import contextlib
import contextvars
import json
import os
import re
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import _braid
from ._backend import Options, Response
from ._command import Command, fields_of

DELAY_SECONDS = 1.0
_REDRAW_SECONDS = 0.1
_HEAD_BYTES = 5
"""Of a frame: its kind and its length."""
_ROWS_READ = re.compile(r"(reading|examining) (\d{1,18}) rows")
_LONG_COMMANDS = {f"commands/{name.replace(' ', '/')}": name for name in (
    "embed", "optimize", "projection advance", "projection enable", "projection rebuild")}
_FIELD_TYPES = {"all": bool, "branch": str, "checkpoint": bool, "fence": str, "name": str,
                "purpose": str, "rows_per_commit": int, "type": list}
Draw = Callable[[str], None]
"""Replaces the line. An empty one removes it."""


class Meter:
    """Keeps the newest line, which any thread may set."""

    def __init__(self, input_rows: int) -> None:
        self._input_rows, self._line = input_rows, b""
        self._stage, self._stage_began_ns = b"", 0

    def take_line(self, line: bytes) -> None:
        if (stage := line.partition(b" ")[0]) != self._stage:
            self._stage, self._stage_began_ns = stage, time.monotonic_ns()
        self._line = line

    def response_reader(self) -> Callable[[bytes], None]:
        """Finds the lines in the pieces of one response in command frames."""
        pending = bytearray()

        def take(piece: bytes) -> None:
            pending.extend(piece)
            while len(pending) >= (end := _HEAD_BYTES + int.from_bytes(pending[1:_HEAD_BYTES])):
                if pending.startswith(b"p"):
                    frames = bytes(pending[:end]) + _braid.make_frame("Z", [])
                    self.take_line(b"".join(_braid.response_frames(frames)[0][1]))
                del pending[:end]

        return take

    def line(self) -> str:
        """The engine gets a frame as a stream, so only this side knows its number of rows."""
        line = "".join(filter(str.isprintable, self._line.decode(errors="replace")))
        if (read := _ROWS_READ.fullmatch(line)) and int(read[2]) <= self._input_rows:
            return _braid.progress_line(read[1], int(read[2]), self._input_rows,
                                        time.monotonic_ns() - self._stage_began_ns)
        return line


_meter: contextvars.ContextVar[Meter | None] = contextvars.ContextVar("meter", default=None)


def line_taker() -> Callable[[bytes], None] | None:
    return None if (meter := _meter.get()) is None else meter.take_line


def response_taker() -> Callable[[bytes], None] | None:
    return None if (meter := _meter.get()) is None else meter.response_reader()


def _is_plain(name: str, value: Any) -> bool:
    words = value if isinstance(value, list) else [value] if isinstance(value, str) else ["-"]
    return (type(value) is _FIELD_TYPES.get(name) and bool(words)
            and all(word and isinstance(word, str) for word in words))


def in_frames(route: str, fields: Options, send: Callable[[Command], Response]) -> Response | None:
    """Runs a long command in another process, whose JSON response could not carry the progress.

    None if no progress is shown, or if only JSON has the right answer to such fields.
    """
    operation = _LONG_COMMANDS.get(route)
    if (operation is None or _meter.get() is None or fields.keys() - fields_of(operation).keys()
            or not all(_is_plain(*field) for field in fields.items())
            or (operation == "projection enable" and "name" not in fields)):
        return None
    response = send(Command(operation, None, fields, []))
    result = {name: value for name, value in json.loads(response.body).items()
              if name not in ("result_warnings", "warnings", "bad_rows")}  # those of a load
    return response._replace(body=json.dumps(result).encode())


def of_command(route: str) -> contextlib.AbstractContextManager[None]:
    return shown() if route in _LONG_COMMANDS else contextlib.nullcontext()


def _in_notebook() -> Draw | None:
    get_shell = getattr(sys.modules.get("IPython"), "get_ipython", None)
    if get_shell is None or getattr(get_shell(), "kernel", None) is None:
        return None
    handle: Any = None

    def draw(line: str) -> None:
        nonlocal handle
        if handle is None:
            handle = sys.modules["IPython.display"].display(
                {"text/plain": line}, raw=True, display_id=True)
        else:
            handle.update({"text/plain": line}, raw=True)

    return draw


def _on_terminal() -> Draw | None:
    stream = sys.stderr
    try:
        if not stream.isatty() or os.environ.get("TERM") == "dumb":
            return None
    except (AttributeError, ValueError):  # it is None or closed
        return None

    def draw(line: str) -> None:
        with contextlib.suppress(OSError):  # a line that wraps cannot be replaced
            line = line[:(os.get_terminal_size(stream.fileno()).columns or 80) - 1]
        stream.write(f"\r{line}\x1b[K")
        stream.flush()

    return draw


def _redraw(meter: Meter, draw: Draw, ended: threading.Event, drawing: threading.Lock) -> None:
    if ended.wait(DELAY_SECONDS):
        return
    last = ""
    with drawing, contextlib.suppress(Exception):  # the call matters more than its display
        while not ended.is_set():
            if (line := meter.line()) != last:
                draw(last := line)
            ended.wait(_REDRAW_SECONDS)
        if last:
            draw("")


@contextlib.contextmanager
def shown(input_rows: int = 0) -> Iterator[None]:
    """Shows the progress of the calls in this block. `input_rows` is 0 if it is unknown."""
    is_wanted = _meter.get() is None and os.environ.get("BRAID_PROGRESS") != "0"
    draw = (_in_notebook() or _on_terminal()) if is_wanted else None
    if draw is None:
        yield
        return
    meter, ended, drawing = Meter(input_rows), threading.Event(), threading.Lock()
    token = _meter.set(meter)
    try:
        with contextlib.suppress(RuntimeError):  # there is no thread to be had
            # The context tells a notebook which cell is running.
            _thread.start_new_thread(contextvars.copy_context().run,
                                     (_redraw, meter, draw, ended, drawing))
        yield
    finally:
        ended.set()
        _meter.reset(token)
        with drawing:  # the line is gone before the caller prints anything
            pass
