# SPDX-License-Identifier: Apache-2.0
"""A backend with a branch or a commit, on which the parts of `Graph` build."""

import contextlib
import functools
import json
import numbers
import os
import weakref
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from . import _progress, _wording, errors
from ._backend import Backend, Options, Response, given
from ._directory import Directory
from ._local import Local
from ._view_commands import placed

_COMMANDS_ON_FILES = ("backup/", "backups/", "restore/", "copy/", "lint/", "schema/infer/",
                      "clone/", "pull/", "push/")
_FIELDS_THAT_WARN = {"query", "query_file"}


def _warnings_in(notices: Iterable[str]) -> Iterator[str]:
    for notice in notices:
        if notice.startswith("warning: "):
            yield notice.removeprefix("warning: ")
        elif notice.startswith('{"warning"'):
            with contextlib.suppress(ValueError):  # a header escapes more than JSON does
                members = json.loads(notice)
                text = members.get("message", members["warning"])
                is_of_load = "kind" in members
                yield (_wording.labelled(text, members["kind"], members["class"]) if is_of_load
                       else text)


def _with_text_ids(fields: Options) -> Options:
    """A command takes the key or id of a row as text."""
    def text(word: Any) -> Any:
        is_integer = isinstance(word, numbers.Integral) and not isinstance(word, bool)
        return str(int(word)) if is_integer else word

    return {name: list(map(text, value))
            if name in ("node", "edge") and isinstance(value, list | tuple) else value
            for name, value in fields.items()}


def _result(response: Response, route: str, fields: Options) -> Any:
    """Also warns about a statement or a load."""
    result = response.decoded()
    is_load = route == "commands/load"
    if is_load or route.endswith(("erase", "schema/apply")) or fields.keys() & _FIELDS_THAT_WARN:
        in_body = result.get("warnings") if isinstance(result, dict) and not is_load else None
        for text in in_body or _warnings_in(response.notices):
            _wording.warn(text, errors.LoadWarning if is_load else errors.QueryWarning)
    return result


def _read_schema(reference: Callable[[], Backend | None], branch: str, at: str | None) -> str:
    backend = reference()
    if backend is None:
        raise errors.ClosedError("the graph is closed")
    response = backend.call("commands/schema/show", given(branch=branch, at=at))
    return str(response.decoded()["schema"])


class View:
    _WRITE_OPTIONS = frozenset({"key", "purpose", "if_commit", "if_version", "fence"})

    def __init__(self, backend: Backend, branch: str | None = None, at: str | None = None) -> None:
        self._backend, self._branch, self._at = backend, branch, at
        self._place = given(branch=self.branch, snapshot=at)
        # Results keep this, and must not keep the graph open.
        self._schema: Callable[[], str] = functools.partial(
            _read_schema, weakref.ref(backend), self.branch, at)

    @property
    def branch(self) -> str:
        """The name of this view's branch."""
        return "main" if self._branch is None else self._branch

    def _revision(self) -> str:
        return self._at or self.branch

    def _write(self, options: Options) -> Options:
        if self._at is not None:
            raise errors.ReadOnlyError("a view from at() only reads; create a branch from it")
        return self._checked(options)

    def _checked(self, options: Options) -> Options:
        if unknown := options.keys() - self._WRITE_OPTIONS:
            raise TypeError(f"unexpected keyword argument {min(unknown)!r}")
        return options

    def _command(self, route: str, write: Options | None, /, **fields: Any) -> Any:
        response = self._backend.call(f"commands/{route}", _with_text_ids(given(**fields)), write)
        return _result(response, route, fields)

    def command(self, name: str, /, **fields: Any) -> Any:
        """Runs a command of the `braid` program. On a view, it uses that branch or commit.

        Args:
            name: The command, such as `"tag create"`.
            **fields: The fields of the command's HTTP route. Write `from_` for `from`.

        Returns:
            The command's result, as plain JSON values.

        Raises:
            UnsupportedError: The command names files, as `backup` does, and the graph is on a
                server; or it cannot be limited to this view, as `erase` cannot.
            ReadOnlyError: The command writes, and this is a view of one commit.
        """
        fields = {field.removesuffix("_"):
                  os.fspath(value) if isinstance(value, os.PathLike) else value
                  for field, value in fields.items()}
        write = {"key": fields.get("idempotency_key")}
        route = "/".join(["commands", *name.split()])
        if f"{route}/".removeprefix("commands/").startswith(_COMMANDS_ON_FILES):
            backend = self._backend
            if not isinstance(backend.own(name) if isinstance(backend, Directory) else backend,
                              Local):
                raise errors.UnsupportedError(f"a server does not run {name}, which names files",
                                              remedy=f'use "braid {name}" on the command line')
        if self._branch is not None:
            fields = placed(" ".join(route.split("/")[1:]), fields, self._branch, self._at)
        if route == "commands/branch/resolve":  # its value is stored
            fields.setdefault("typed_values", True)
        try:
            with _progress.of_command(route):
                response = self._backend.call(route, _with_text_ids(fields), write, as_json=True)
            return _result(response, route, fields)
        except errors.Error as error:
            errors.reword(error, " ".join(name.split()))
            raise
