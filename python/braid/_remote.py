# SPDX-License-Identifier: Apache-2.0
"""A graph in a server, reached over HTTP."""

import abc
import contextlib
import http.client
import json
import os
import select
import socket
import ssl
import time
import unicodedata
import urllib.parse
import weakref
from collections.abc import Callable
from typing import Any

from . import _progress, errors
from ._backend import Exported, Options, Params, Response, generated_key, given
from ._braid import MARKER, Cancellation, Export, Table, from_json, parse_rows, to_json
from ._command import FRAMES_TYPE, Command, unframed

Body = bytes | Command
_CONNECT_SECONDS = 30
_BLOCK_BYTES = 1 << 20
WRITE_HEADERS = {"key": "Idempotency-Key", "purpose": "Braid-Purpose", "fence": "Braid-Fence",
                 "if_commit": "Braid-If-Commit", "if_version": "Braid-If-Version"}
_ROW_ROUTES = ("query", "mutate", "search")
"""With `typed_values` these have typed rows. The whole response of the others is extended JSON."""
_Connection = http.client.HTTPConnection


class _SocketConnection(_Connection):
    def __init__(self, directory: str) -> None:
        super().__init__("localhost", blocksize=_BLOCK_BYTES)
        self._directory = directory

    def connect(self) -> None:
        descriptor = os.open(self._directory, os.O_PATH)  # a socket's path has at most 107 bytes
        try:
            self.sock = socket.socket(socket.AF_UNIX)
            self.sock.connect(f"/proc/self/fd/{descriptor}/server.sock")
        finally:
            os.close(descriptor)


def _close_all(connections: list[_Connection]) -> None:
    with contextlib.suppress(IndexError):
        while True:
            connections.pop().close()


def _header_value(name: str, value: Any) -> bytes:
    text = str(value)
    if any(unicodedata.category(each) in ("Cc", "Cs") for each in text):
        raise errors.InvalidError(f"the header {name} cannot hold control characters")
    if name == WRITE_HEADERS["key"] and text != text.strip(" "):
        raise errors.InvalidError("HTTP would drop the spaces around the key, and so change it",
                                  remedy="remove them")
    return text.encode()


def _received(response: http.client.HTTPResponse, export: Export) -> Response:
    def read(size: int) -> bytes:
        if piece := response.read(size):
            return piece
        raise ConnectionError("the response is incomplete")

    files = export.receive(read)
    with contextlib.suppress(http.client.IncompleteRead):  # the files are complete
        response.read()
    return Response(200, FRAMES_TYPE, b"", [], files)


def _body_of(response: http.client.HTTPResponse) -> bytes:
    take = _progress.response_taker()
    if take is None or not response.chunked or response.headers.get_content_type() != FRAMES_TYPE:
        return response.read()
    pieces = []
    while piece := response.read1(_BLOCK_BYTES):
        pieces.append(piece)
        with contextlib.suppress(errors.Error):  # unframed() reports a malformed frame
            take(piece)
    return b"".join(pieces)


def _exchange(connection: _Connection, path: str, headers: Options, body: Body | None,
              export: Export | None) -> Response:
    data = body.carried() if isinstance(body, Command) else body
    with contextlib.suppress(ConnectionError, ssl.SSLError):  # a server may refuse a body early
        connection.request("GET" if body is None else "POST", path, data, headers)
    response = connection.getresponse()
    if export is not None and response.headers.get_content_type() == FRAMES_TYPE:
        return _received(response, export)
    return Response(*unframed((response.status, response.headers.get_content_type(),
                               _body_of(response),
                               response.headers.get_all("Braid-Notice") or [])))


def with_value(response: Response) -> Response:
    return response._replace(value=from_json(response.body))


def has_extended_json(route: str, fields: Options, as_json: bool) -> bool:
    return bool(fields.get("typed_values")) and not as_json and route not in _ROW_ROUTES


def with_rows(route: str, fields: Options, response: Response) -> Response:
    if route == "search" and fields.get("typed_values"):
        return response._replace(value=parse_rows(response.body))
    return response


def lost(cause: object, write: Options | None, who: str = "the server") -> errors.Error:
    if write is None:
        return errors.UnavailableError(f"{who} did not answer: {cause}")
    return errors.OutcomeUnknownError(f"{who} did not answer: {cause}", key=write["key"],
                                      remedy="repeat the write with this key")


def statement_fields(text: str, params: Params | None, options: Options) -> Options:
    if params is not None and not hasattr(params, "keys"):
        raise errors.TypeCheckError("the parameters must be a mapping from names to values")
    return given(query=text, params=None if params is None else dict(params), typed_values=True,
                 **options)


class RoutedStatements(abc.ABC):
    """Runs statements through the routes of another process."""


    @abc.abstractmethod
    def _post(self, route: str, fields: Options, write: Options | None,
              cancel: Cancellation | None) -> Response: ...

    @property
    def statements(self) -> "RoutedStatements":
        return self

    def prepare(self, text: str, options: Options) -> str:
        return text  # the engine caches plans by their text

    def _run(self, route: str, text: str, params: Params | None, options: Options,
             cancel: Cancellation | None) -> bytes:
        fields = statement_fields(text, params, options)
        write = {name: fields.pop(name, None) for name in WRITE_HEADERS}
        return self._post(route, fields, write if route == "mutate" else None, cancel).body

    def query(self, text: str, params: Params | None, options: Options,
              cancel: Cancellation | None) -> Table:
        return parse_rows(self._run("query", text, params, options, cancel))

    def mutate(self, text: str, params: Params | None, options: Options,
               cancel: Cancellation | None) -> tuple[dict[str, Any], Table]:
        body = self._run("mutate", text, params, options, cancel)
        return json.loads(body), parse_rows(body)


class Remote(RoutedStatements):
    def __init__(self, connect: Callable[[], _Connection], path: str, headers: Options,
                 wait: float) -> None:
        self.path = path
        self.on_close: set[Callable[[], None]] = set()
        self._connect, self._headers, self._wait = connect, headers, wait
        self._idle: list[_Connection] = []
        self._busy: set[_Connection] = set()
        self._process = os.getpid()
        self._is_closed = False
        weakref.finalize(self, _close_all, self._idle)

    @classmethod
    def of_url(cls, url: str, token: str | None, ca_file: str | None, actor: str | None,
               wait: float) -> "Remote":
        try:
            parts = urllib.parse.urlsplit(url)
            host, port = parts.hostname or "", parts.port or (80 if parts.scheme == "http" else 443)
            tls = ssl.create_default_context(cafile=ca_file) if parts.scheme == "https" else None
        except (OSError, ValueError) as error:
            raise errors.InvalidError(f"the URL or ca_file is invalid: {error}") from error
        if not host or "@" in parts.netloc or parts.query:
            raise errors.InvalidError("the URL must have the form https://HOST:PORT/graphs/NAME",
                                      remedy="pass credentials as token")

        def connect() -> _Connection:
            settings: Options = {"timeout": _CONNECT_SECONDS, "blocksize": _BLOCK_BYTES}
            if tls:
                return http.client.HTTPSConnection(host, port, context=tls, **settings)
            return _Connection(host, port, **settings)

        headers = {"Authorization": f"Bearer {token.strip()}" if token else None,
                   "Braid-If-Actor": actor}
        return cls(connect, urllib.parse.quote(parts.path.rstrip("/"), "/%"), headers, wait)

    @classmethod
    def of_directory(cls, path: str, actor: str, wait: float) -> "Remote | None":
        """None unless a server answers on the directory's socket."""
        if not os.path.exists(os.path.join(path, "server.sock")):
            return None
        directory = os.path.abspath(path)
        remote = cls(lambda: _SocketConnection(directory), "/graphs/local",
                     {"Braid-Actor": actor}, wait)
        with contextlib.suppress(errors.UnavailableError):
            remote._idle.append(remote._take())
            return remote
        return None

    def _own_connections(self) -> None:
        if self._process != os.getpid():  # they belong to the parent
            _close_all(self._idle)
            self._busy, self._process = set(), os.getpid()

    def _take(self) -> _Connection:
        if self._is_closed:
            raise errors.ClosedError("the graph is closed")
        self._own_connections()
        with contextlib.suppress(IndexError):
            while True:
                connection, poll = self._idle.pop(), select.poll()
                poll.register(connection.sock, select.POLLIN)
                if not poll.poll(0):  # otherwise the server has closed it
                    return connection
                connection.close()
        connection = self._connect()
        try:
            connection.connect()
        except OSError as error:
            connection.close()
            raise errors.UnavailableError(
                f"cannot connect to {connection.host}:{connection.port}: {error}") from error
        connection.sock.settimeout(None)
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        return connection

    def _send(self, path: str, headers: Options, body: Body | None,
              write: Options | None, export: Export | None = None) -> Response:
        connection, is_reusable = self._take(), False
        self._busy.add(connection)
        try:
            response = _exchange(connection, path, headers, body, export)
            is_reusable = response.status < 300 and connection.sock is not None
            return response
        except (OSError, http.client.HTTPException) as error:
            if self._is_closed and write is None:
                raise errors.CancelledError("the graph was closed") from None
            raise lost(error, write) from error
        finally:
            self._busy.discard(connection)
            if is_reusable and not self._is_closed:
                self._idle.append(connection)
            else:
                connection.close()  # the server then cancels the statement

    def request(self, path: str, body: Body | None = None, write: Options | None = None,
                media_type: str = "application/json", *, is_extended: bool = False,
                export: Export | None = None) -> Response:
        headers: Options = {**self._headers, "Content-Type": media_type, "Braid-Marker": MARKER}
        if write is not None:
            write = {**write, "key": write.get("key") or generated_key()}
            headers |= {header: write.get(name) for name, header in WRITE_HEADERS.items()}
        headers = {name: _header_value(name, value) for name, value in given(**headers).items()}
        can_repeat = not isinstance(body, Command) or body.can_repeat
        deadline = time.monotonic() + self._wait
        while (response := self._send(path, headers, body, write, export)).status >= 300:
            try:
                error = (with_value(response) if is_extended else response).error()
            except (ValueError, LookupError, AttributeError, TypeError, errors.InvalidError):
                error = lost(f"HTTP status {response.status} from another program", write)
            if error.code != "busy" or not can_repeat or time.monotonic() >= deadline:
                raise error
            time.sleep(0.1)
        return with_value(response) if is_extended else response

    def call(self, route: str, fields: Options, write: Options | None = None,
             body: Command | None = None, *, as_json: bool = False) -> Response:
        if body is None and (framed := _progress.in_frames(
                route, fields, lambda command: self.call(route, {}, write, command))):
            return framed
        path = f"{self.path}/{urllib.parse.quote(route)}"
        if body is None:
            return with_rows(route, fields, self.request(
                path, to_json(fields, bool(fields.get("typed_values"))), write,
                is_extended=has_extended_json(route, fields, as_json)))
        return self.request(path, body, write, FRAMES_TYPE)

    def export(self, wanted: Export) -> Exported:
        files: Exported | None = self.request(
            f"{self.path}/commands/export", wanted.request(), None, FRAMES_TYPE,
            export=wanted).value
        if files is None:
            raise lost("another program has answered", None)
        return files

    def close(self) -> None:
        for release in self.on_close.copy():
            release()
        self._is_closed = True
        self._own_connections()
        _close_all(self._idle)
        for connection in self._busy.copy():
            with contextlib.suppress(OSError):
                if stream := connection.sock:
                    socket.socket.shutdown(stream, socket.SHUT_RDWR)

    def _post(self, route: str, fields: Options, write: Options | None,
              cancel: Cancellation | None) -> Response:
        if cancel is not None:
            raise errors.UnsupportedError("cancel does not work through a server; use timeout")
        return self.call(route, fields, write)
