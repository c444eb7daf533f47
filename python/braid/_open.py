# SPDX-License-Identifier: Apache-2.0
"""Opens and creates graphs."""

import contextlib
import functools
import json
import os
import pwd
from typing import Any

from . import _progress, _wording
from ._backend import Options, given, milliseconds
from ._braid import to_json
from ._directory import SETTLED_SECONDS, WAIT_SECONDS, Directory, find
from ._graph import Graph
from ._inference import create_loaded
from ._loading import schema_text
from ._local import Local, check_existing, was_open_in_parent
from ._remote import Remote
from .errors import (
    AlreadyExistsError,
    DeniedError,
    InvalidError,
    NotFoundError,
    OutcomeUnknownError,
    QueryWarning,
    UnsupportedError,
)


def location_of(location: str | os.PathLike[str]) -> str:
    """A leading `~` is a home folder."""
    return os.path.expanduser(os.fsdecode(location))


def _is_server(location: str) -> bool:
    return location.lower().startswith(("http://", "https://"))


def _server(location: str, token: str | None, ca_file: str | os.PathLike[str] | None,
            actor: str | None, wait: float | None) -> Remote | None:
    if not _is_server(location):
        if token or ca_file:
            raise InvalidError("token and ca_file apply only to the URL of a server")
        return None
    authority = location_of(ca_file) if ca_file else os.environ.get("BRAID_CA_FILE") or None
    return Remote.of_url(location, token or os.environ.get("BRAID_TOKEN"), authority, actor,
                         WAIT_SECONDS if wait is None else wait)


def _user() -> str:
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return f"uid-{os.geteuid()}"


def _storage(path: str, schema: str | None, options: Options, wait: float | None) -> Graph:
    """A stated `wait` is for the write lock, so it does not accept another program's graph."""
    seconds = WAIT_SECONDS if wait is None else wait
    options = {**options, "wait_ms": milliseconds(seconds, "wait")}
    if options.get("read_only"):
        return Graph(Local(path, None, options))
    actor = options["actor"] = options["actor"] or _user()
    settled = 0 if was_open_in_parent(path) else SETTLED_SECONDS
    place = find(path, schema, options, seconds, settled if wait is None else None)
    if isinstance(place, Local) and (place.written_directory is None or path == ":memory:"):
        return Graph(place)
    directory = Directory(path, place, actor, seconds)
    if schema is not None and not isinstance(place, Local):
        check_existing(directory, schema, options["if_not_exists"])
    return Graph(directory)


def open(location: str | os.PathLike[str], *, read_only: bool = False, wait: float | None = None,
         actor: str | None = None, token: str | None = None,
         ca_file: str | os.PathLike[str] | None = None) -> Graph:
    """Opens an existing graph. It never creates one.

    Args:
        location, read_only, wait, actor, token, ca_file: As in `braid.connect`. A server's URL may
            omit `/graphs/NAME` if the server has one graph.

    Returns:
        The graph on the branch `main`.

    Raises:
        NotFoundError: There is no graph at the location.
        LockedError: Another process still holds the write lock after `wait`.
    """
    path = location_of(location)
    server = _server(path, token, ca_file, actor, wait)
    if server is None:
        return _storage(path, None, {"read_only": bool(read_only), "actor": actor}, wait)
    if read_only:
        raise UnsupportedError("read_only does not apply to a server; its policy decides")
    if "/graphs/" not in server.path:
        listing = server.request(server.path + "/graphs").decoded()
        names = [graph["graph_id"] for graph in listing["graphs"]]
        if len(names) != 1:
            raise InvalidError(f"the server has {len(names)} graphs", graphs=names,
                               remedy="append /graphs/NAME to the URL")
        server.path += f"/graphs/{names[0]}"
    try:
        server.request(server.path + "/access")
    except DeniedError as error:
        if error.code != "denied":  # a caller may be allowed only other branches or actions
            raise
    return Graph(server)


def init(location: str | os.PathLike[str], schema: str | os.PathLike[str] | None = None, *,
         exist_ok: bool = False, wait: float | None = None, actor: str | None = None,
         token: str | None = None, ca_file: str | os.PathLike[str] | None = None,
         infer: Any = None, **options: Any) -> Graph:
    """Creates a graph with a schema, from data, or without a schema.

    Args:
        location, wait, actor, token, ca_file: As in `braid.connect`.
        schema: The text of a `.pg` schema, or the path of its file. Without it and without `infer`,
            the graph is schemaless.
        exist_ok: Accepts an existing graph that has the same schema.
        infer: Anything that `Graph.load` takes. The graph gets the inferred schema and the rows,
            and its `receipt` has the plan. It excludes `schema` and `exist_ok`.
        **options: With `infer`, the options of `braid.infer_schema`.

    Returns:
        The new graph on the branch `main`.

    Raises:
        AlreadyExistsError: The location has a graph.
        ParseError: The schema has a syntax error.
    """
    path = location_of(location)
    if infer is not None:
        if schema is not None or exist_ok:
            raise InvalidError("infer cannot be used with a schema or with exist_ok")
        access: Options = {"wait": wait, "actor": actor, "token": token, "ca_file": ca_file}
        is_server = _server(path, token, ca_file, actor, wait) is not None

        def finish(engine: Local, text: str) -> Graph:
            if path == ":memory:":
                return Graph(engine)
            engine.close()
            return init(path, text, **access) if is_server else open(path, **access)

        return create_loaded(path, infer, options, {"as": actor or _user(), "wait": wait}, finish,
                             is_server=is_server)
    if options:
        raise TypeError(f"unexpected keyword argument {min(options)!r} without infer")
    text = "schemaless" if schema is None else schema_text(schema)
    if server := _server(path, token, ca_file, actor, wait):
        prefix, found, name = server.path.rpartition("/graphs/")
        if not found:
            raise InvalidError("the URL does not name the new graph", remedy="append /graphs/NAME")
        try:
            server.request(prefix + "/graphs", to_json({"graph_id": name, "schema": text}, False))
        except AlreadyExistsError:
            check_existing(server, text, exist_ok)
        return Graph(server)
    return _storage(path, text, {"if_not_exists": bool(exist_ok), "actor": actor}, wait)


def connect(location: str | os.PathLike[str] = ":memory:", *, read_only: bool = False,
            wait: float | None = None, actor: str | None = None, token: str | None = None,
            ca_file: str | os.PathLike[str] | None = None) -> Graph:
    """Opens a graph, or creates a schemaless one if there is none.

    With `read_only` or the URL of a server, it only opens. Processes that call it at the same time
    get the same graph.

    Args:
        location: A directory, an `s3://` or `postgresql://` URL, or a server's URL such as
            `https://HOST/graphs/NAME`. `":memory:"` is a new graph that disappears when it is
            closed.
        read_only: Takes no write lock, and follows the writer. It does not apply to a server.
        wait: The seconds to wait for another writer or a busy server; 10 by default. If it is
            stated, the graph is not reached through another program that has it open.
        actor: The name that commits record; the user's name by default. With a server, the token
            determines it.
        token: A bearer token or JWT for a server; `BRAID_TOKEN` by default.
        ca_file: The certificate authority of a server; `BRAID_CA_FILE` by default.

    Returns:
        The graph on the branch `main`.

    Raises:
        LockedError: Another process still holds the write lock after `wait`.
        UnauthenticatedError: The server refuses the token.
    """
    path = location_of(location)
    if not path:
        raise InvalidError("the location is empty", remedy='pass a path, a URL or ":memory:"')
    options: Options = {"wait": wait, "actor": actor, "token": token, "ca_file": ca_file}
    if path == ":memory:":
        if read_only:
            raise InvalidError("a graph in memory begins empty, so it cannot be read_only")
        return init(path, **options)
    existing = functools.partial(open, path, read_only=read_only, **options)
    if read_only or _is_server(path):
        return existing()
    with contextlib.suppress(NotFoundError):
        return existing()
    try:
        return init(path, **options)
    except (AlreadyExistsError, OutcomeUnknownError):
        # Another process has created the graph or has opened it first, or the path holds no graph.
        with contextlib.suppress(NotFoundError):
            return existing()
        raise


def clone(origin: str | os.PathLike[str], path: str | os.PathLike[str], *, branch: str = "main",
          read_only: bool = False, at: str | None = None, name: str | None = None,
          wait: float | None = None, actor: str | None = None, token: str | None = None,
          ca_file: str | os.PathLike[str] | None = None) -> Graph:
    """Makes an offline copy of one branch, which can `Graph.pull` and `Graph.push`.

    Args:
        origin: A server's URL, a directory, or an `s3://` or `postgresql://` URL.
        path: The directory of the new clone. Later, `braid.open` opens it.
        branch: The branch of the origin to copy. In the clone it is `main`.
        read_only: Makes a replica, which only a pull changes. An actor who may not create a branch
            in the origin, or has row rules, gets a replica and a `QueryWarning`.
        at: Makes a replica that stays at this revision.
        name: The start of the names of the clone's branches in the origin; `clones` by default.
        wait, actor, token, ca_file: As in `braid.connect`. The clone stores no credentials.

    Returns:
        The open clone.

    Raises:
        AlreadyExistsError: The path has a graph.
    """
    source, destination = location_of(origin), location_of(path)
    _server(source, token, ca_file, actor, wait)  # it refuses what `open` would
    credentials = given(token=token, ca_file=ca_file and location_of(ca_file))
    fields = given(origin=source, destination=destination, branch=branch, at=at, name=name,
                   read_only=read_only or None)
    engine = Local(":memory:", "schemaless", {"actor": actor or _user()})
    with contextlib.closing(engine), _progress.shown():
        response = engine.call("commands/clone", fields, credentials)
    for notice in response.notices:
        _wording.warn(json.loads(notice)["message"], QueryWarning)
    graph = open(destination, wait=wait, actor=actor)
    graph._credentials = credentials
    return graph
