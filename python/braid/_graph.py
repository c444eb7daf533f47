# SPDX-License-Identifier: Apache-2.0
"""A graph on one branch, and a work item. Each refers to the other."""

import contextlib
import datetime as dt
import functools
import json
import numbers
import os
import pathlib
import threading
import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Literal

from . import _loading, _progress, _records, _review, _wording, errors
from ._backend import Backend, Options, Params, Response, domain_operation, given, milliseconds
from ._braid import Cancellation, Export, language_of, parse_rows
from ._changes import Conflict
from ._directory import Directory
from ._language import Arguments, Language
from ._local import Local
from ._records import Blame, Branch, Commit, Diff, MergeResult, Side
from ._remote import Remote
from ._review import MergeRequest, Protection, RequestSummary
from ._rows import Receipt, Rows
from ._statement import Statement, limits
from ._transaction import Transaction
from ._values import with_notation
from ._view_commands import placed
from ._work import Worker, WorkReport

_COMMANDS_ON_FILES = ("backup/", "backups/", "restore/", "copy/", "lint/", "schema/infer/")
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


def _deliberate(choice: Any, conflict: Conflict) -> Any:
    """Refuses what a forgotten `return`, or the spelling of `strategy`, would store."""
    is_doubtful = choice is None or (isinstance(choice, str) and choice in ("ours", "theirs"))
    if is_doubtful and choice not in (conflict.ours, conflict.theirs):
        raise errors.InvalidError(
            f"resolve returned {choice!r}, which neither side has",
            remedy="return braid.OURS or braid.THEIRS; to store this value, merge with "
                   'strategy="manual" and call resolve()')
    return choice


def _search_vector(vector: Iterable[float]) -> list[float]:
    try:
        return list(map(float, vector))
    except (TypeError, ValueError) as error:
        kind = TypeError if isinstance(error, TypeError) else ValueError
        raise kind(f"vector must be a sequence of numbers: {error}") from error


class WorkItem:
    """One attempt at a work item, which `Graph.work` passes to its handler.

    Attributes:
        id, queue, payload: As they were submitted.
        attempt: The number of this attempt, from 1.
        epoch: The epoch of the lease, which increases with each claim.
        graph: A view of the branch that the handler should write to.
        lease_lost: Becomes true when the lease is lost. The handler should then stop.
    """

    def __init__(self, target: "Graph", tenant: str, claim: Options) -> None:
        self.id: str = claim["id"]
        self.queue: str = claim["queue"]
        self.payload: str = claim["payload"]
        self.attempt: int = claim["attempt"]
        self.epoch: int = claim["epoch"]
        self.graph: Graph = target.on(claim["branch"])
        self.lease_lost: bool = False
        self._target = target
        self._ticket: Options = {"id": self.id, "epoch": self.epoch, "tenant": tenant}

    def finish(self, text: str | None = None, params: Params | None = None, *,
               lang: Language | None = None, result: str | None = None) -> Receipt:
        """Makes the item succeed, in one commit with a statement and the attempt's branch.

        Args:
            text: A statement that writes. It takes effect exactly once.
            result: A text that is stored with the item.

        Returns:
            The receipt.

        Raises:
            StaleFenceError: The lease is lost.
        """
        fields = given(result=result, **self._ticket)
        if self.graph.branch == self._target.branch:
            return self._target.commit([{"op": "work.finish", **fields}], text, params, lang=lang)
        written = Receipt() if text is None else self.graph.mutate(text, params, lang=lang)
        return _records.receipt(self._target.command(
            "work finish", merge=self.graph.branch, delete_branch=True,
            branch=self._target.branch, **fields), written.rows)

    def defer(self, seconds: float = 0) -> None:
        """Releases the item for later, and gives the attempt back.

        Args:
            seconds: The time until it may be claimed again.
        """
        delay = milliseconds(seconds, "seconds")
        self._target.command("work defer", delay=f"{delay}ms", **self._ticket)

    def __repr__(self) -> str:
        return f"WorkItem(id={self.id!r}, payload={self.payload!r}, attempt={self.attempt})"


class Graph:
    """A graph on one branch, from `braid.connect`, `braid.open` or `braid.init`.

    Threads may share a graph, and a `with` block closes it. `Graph.on` and `Graph.at` return views,
    which are graphs on another branch or at one commit. A write through a view of one commit raises
    `ReadOnlyError`.

    Attributes:
        receipt: The receipt of the load of `braid.init(location, infer=data)`, with its plan.
            Otherwise it is None.

    Common arguments:
        params: The values of the statement's parameters, by name. `execute` also takes a list, for
            `$1`, `$2` and so on.
        parameters: Another name for `params`.
        lang: The language of the statement. It is detected by default.
        name: Selects one query of a text that defines several.
        all: Allows a `.gq` update or delete without `where`.
        timeout: The time limit of a statement in seconds, after which it raises
            `DeadlineExceededError`.
        max_memory: The memory limit of a statement in bytes.
        cancel: A `Cancellation` with which another thread can stop the call. A server does not
            support it.
        **write: The options of a write. `key` is the idempotency key: a repeated call with it is
            applied once. `purpose` is the reason, which the commit stores. `if_commit` and
            `if_version` raise `PreconditionFailedError` unless the branch is at that commit or
            version. `fence` is a fencing token, `"EPOCH:TOKEN"`, and an outdated one raises
            `StaleFenceError`.
    """

    receipt: Receipt | None = None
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

    def close(self) -> None:
        """Closes the graph and its views. On a view, it does nothing.

        It cancels the calls of other threads, and rolls back open transactions.
        """
        if self._branch is None:
            self._backend.close()

    def __enter__(self) -> "Graph":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<braid.Graph on {self.branch!r}{f' at {self._at!r}' if self._at else ''}>"

    def __reduce__(self) -> str:
        raise errors.UnsupportedError("a graph cannot be copied or pickled; open it again")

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

    # Statements

    def execute(self, text: str, params: Arguments | None = None, lang: Language | None = None, *,
                parameters: Arguments | None = None, name: str | None = None, all: bool = False,
                timeout: float | None = None, max_memory: int | None = None,
                cancel: Cancellation | None = None, **write: str | int | None) -> Rows:
        """Runs a read, a write or a script. Each statement that writes is one commit.

        Args:
            text: The statement or script.

        Returns:
            The rows of the last statement. After a write, they have a `Rows.receipt`.

        Raises:
            ParseError: The text has a syntax error.
            TypeCheckError: An expression or a value has the wrong type.
            ConstraintViolationError: A write would violate the schema.
        """
        return Statement(self, text, lang, name).execute(
            params, parameters=parameters, all=all, timeout=timeout, max_memory=max_memory,
            cancel=cancel, **write)

    def query(self, text: str, params: Params | None = None, lang: Language | None = None, *,
              name: str | None = None, timeout: float | None = None,
              max_memory: int | None = None, cancel: Cancellation | None = None) -> Rows:
        """Runs a statement that only reads.

        Args:
            text: The statement.

        Returns:
            Its rows.

        Raises:
            InvalidError: The statement is wrong, or it writes.
        """
        return Statement(self, text, lang, name).query(
            params, timeout=timeout, max_memory=max_memory, cancel=cancel)

    def mutate(self, text: str, params: Params | None = None, lang: Language | None = None, *,
               name: str | None = None, all: bool = False, timeout: float | None = None,
               max_memory: int | None = None, cancel: Cancellation | None = None,
               **write: str | int | None) -> Receipt:
        """Runs a statement that writes, and commits it. Its errors are those of `Graph.execute`.

        Args:
            text: The statement.

        Returns:
            The receipt, which has the returned rows.
        """
        return Statement(self, text, lang, name)._mutate(
            params, all, timeout, max_memory, cancel, write)

    def prepare(self, text: str, lang: Language | None = None, *,
                name: str | None = None) -> Statement:
        """Compiles a statement once, to run it many times. A server checks it only when it runs.

        Args:
            text: The statement. In `.gq`, it must declare its parameters.

        Returns:
            The statement, bound to this view.
        """
        return Statement(self, text, lang, name)._prepare()

    def transaction(self, lang: Literal["cypher", "gq"] = "cypher", *, all: bool = False,
                    timeout: float | None = None, max_memory: int | None = None,
                    **write: str | int | None) -> Transaction:
        """Begins a serializable transaction of several statements. The limits apply to each.

        Args:
            lang: The language of all its statements.

        Returns:
            The open transaction. A `with` block commits it.
        """
        backend = self._backend
        begin = functools.partial(Transaction, backend, self._schema,
                                  {"lang": lang, "branch": self.branch, "all": all,
                                   **limits(timeout, max_memory), **self._write(write)})
        if isinstance(backend, Directory):
            return backend.with_own("a transaction of several statements", begin)
        if not isinstance(backend, Local | Remote):
            raise errors.UnsupportedError("this handle has no transactions of several statements",
                                          remedy="use commit(), or write to a branch and merge it")
        return begin(backend)

    def commit(self, operations: Iterable[Params], text: str | None = None,
               params: Params | None = None, lang: Language | None = None,
               **write: str | int | None) -> Receipt:
        """Commits domain operations, and optionally one statement, atomically.

        Args:
            operations: Dictionaries such as `{"op": "kv.put", "key": "a", "value": "b"}`.
            text: A statement that writes to this branch.

        Returns:
            The receipt, with the `results` of the operations and the `rows` of the statement.
        """
        fields = given(operations=list(map(domain_operation, operations)), params=params)
        if text is not None:
            fields.update(query=text, lang=lang or language_of(text), branch=self.branch,
                          typed_values=True)
            fields |= given(params=with_notation(params, fields["lang"]))
        try:
            response = self._backend.call("transaction", fields, self._write(write), as_json=True)
        except errors.Error as error:
            errors.reword(error, _wording.STATEMENT)
            raise
        rows = Rows(parse_rows(response.body), self._schema)._warned()
        return _records.receipt(response.decoded(), rows)

    def load(self, data: Any, type: str | None = None, *,
             mode: Literal["append", "merge", "replace", "overwrite", "refresh"] = "append",
             infer: bool | None = None, **options: Any) -> Receipt:
        """Loads data in one commit. Guesses and skipped rows cause a `LoadWarning`.

        Args:
            data: A path, pattern, directory, open file or `bytes`; a pandas or Polars frame, or an
                Arrow stream; an iterable of dictionaries; a NetworkX graph; an `Input`; a list of
                these; or a dictionary from types to these.
            type: The node or edge type of the rows.
            mode: How the rows combine with the existing ones, as in `braid load`.
            infer: Finds the types, keys and edges. That is the default for data without a type in a
                schemaless graph.
            **options: Those of `**write`, and those of `braid load` as keywords, such as
                `from_column="a"`, `header=False` or `rename={"column": "property"}`.
                `skip_bad_rows=True` loads only the good rows.

        Returns:
            The receipt, with its `plan` and `bad_rows`.

        Raises:
            KeyConflictError: The mode is `"append"`, and a row with the same key exists.
            MergeConflictsError: A refresh has unresolved conflicts.
        """
        write = self._write({name: options.pop(name, None) for name in self._WRITE_OPTIONS})
        return _loading.load(lambda command: self._backend.call(command.route, {}, write, command),
                             self._schema, data, infer,
                             dict(type=type, mode=mode, branch=self.branch, **options),
                             saves_memory=self._backend.is_here)

    def export(self, path: str | os.PathLike[str], *, format: str | None = None,
               type: str | Iterable[str] | None = None,
               rdf_graph: str | None = None, columns: bool = False,
               lossy: bool = False) -> list[pathlib.Path]:
        """Writes this view to a file, or to a directory with one file for each type.

        The export fails if the format cannot hold all values, unless `lossy` is true.

        Args:
            path: The file or directory on this machine.
            format: A format of `braid export`. The default is that of the path's extension, or else
                `"jsonl"`.
            type: The types to write; all by default.
            rdf_graph: Selects one named RDF graph, or `"default"`.
            columns: Gives each schemaless property a column.
            lossy: Leaves out or replaces what RDF or GraphML cannot hold.

        Returns:
            The files that were written.
        """
        types = type if type is None or isinstance(type, str) else list(type)
        if types == []:
            raise errors.InvalidError("type is empty", remedy="omit it to export all types")
        paths, notes = self._backend.export(Export(os.fsencode(os.path.expanduser(path)), given(
            format=format, type=types, rdf_graph=rdf_graph, columns=columns or None,
            lossy=lossy or None, branch=self.branch, at=self._at)))
        for note in notes:
            _wording.warn(note, errors.ExportWarning)
        return [pathlib.Path(os.fsdecode(written)) for written in paths]

    def search(self, type: str, text: str | None = None, *, text_property: str | None = None,
               vector: Iterable[float] | None = None, vector_property: str | None = None,
               limit: int = 10, where: Params | None = None, width: int | None = None,
               **options: Any) -> Rows:
        """Ranks nodes by a text, a vector or both.

        Args:
            type: The node type or label.
            text: The question or words to search for.
            text_property, vector_property: The properties to search. They are inferred by default.
            vector: A vector of one dimension, such as a list or a NumPy array.
            limit: The largest number of nodes to return.
            where: Ranks only the nodes whose properties have these values.
            width: A greater width makes a vector index slower and more accurate.
            **options: The other fields of the HTTP route `/search`, such as `mode` and `distance`.

        Returns:
            The best nodes first. A row has `node`, and `score` or `distance`.
        """
        if text is not None and not isinstance(text, str):
            raise errors.InvalidError("the text of a search must be a str",
                                      remedy="pass a vector as vector=...")
        if getattr(vector, "ndim", 1) != 1:
            raise errors.InvalidError("the vector of a search must have one dimension",
                                      remedy="pass one row of the array, such as vector[0]")
        fields = given(type=type, text=text, text_property=text_property, limit=limit, where=where,
                       vector=None if vector is None else _search_vector(vector),
                       vector_property=vector_property, branch=self.branch, snapshot=self._at,
                       width=width, typed_values=True, **options)
        return Rows(self._backend.call("search", fields).value, self._schema)._warned()

    def schema(self) -> str:
        """Returns the schema of this view as `.pg` text."""
        return self._schema()

    def propose_schema(self) -> str:
        """Returns a typed schema, as `.pg` text, for the head of this schemaless branch."""
        return str(self.command("schema propose")["schema"])

    def apply_schema(self, schema: str | os.PathLike[str], *, allow_drop: bool = False,
                     convert: bool = False, **write: str | int | None) -> Receipt:
        """Replaces the schema of this branch in one commit.

        Args:
            schema: The text of the `.pg` schema, or the path of its file.
            allow_drop: Allows it to drop types or properties that have data.
            convert: Allows it to make a schemaless branch typed.

        Returns:
            The receipt.

        Raises:
            ConstraintViolationError: Existing rows violate the new schema.
        """
        try:
            return _records.receipt(self._command(
                "schema/apply", self._write(write), schema=_loading.schema_text(schema),
                yes=allow_drop, convert=convert or None, branch=self.branch))
        except errors.Error as error:
            errors.reword(error, "apply_schema")
            raise

    # Branches and history

    def on(self, branch: str) -> "Graph":
        """Returns a view of another branch. It shares the connection, and needs no `close()`.

        Args:
            branch: The name of the branch, which is not checked until the view is used.
        """
        return Graph(self._backend, branch)

    def at(self, revision: str | dt.datetime) -> "Graph":
        """Returns a read-only view of one commit.

        Args:
            revision: A revision such as `"HEAD~2"`, a tag or a commit id, or a point in time.

        Raises:
            NotFoundError: There is no commit at this revision.
        """
        if not revision:
            raise errors.InvalidError("at() needs a revision or a time")
        if isinstance(revision, dt.datetime):
            revision = revision.astimezone(dt.UTC).isoformat(timespec="milliseconds")
        probe = {"query": "RETURN 1", "lang": "cypher", "branch": self.branch, "snapshot": revision}
        commit = self._backend.call("query", probe).decoded()["graph_commit_id"]
        if commit is None:
            raise errors.NotFoundError("there is no commit at this revision", revision=revision)
        return Graph(self._backend, self.branch, commit)

    def _revision(self) -> str:
        return self._at or self.branch

    def branches(self) -> list[Branch]:
        """Returns all branches of the graph."""
        return [Branch(row["branch"], row["commit"], row["version"])
                for row in self._command("branch/list", None)["rows"]]

    def create_branch(self, name: str, **write: str | int | None) -> "Graph":
        """Creates a branch at the state of this view, and returns a view of it.

        Args:
            name: The name of the new branch.

        Raises:
            AlreadyExistsError: A branch has this name.
        """
        self._command("branch/create", self._checked(write), name=name,
                      **{"from": self._revision()})
        return self.on(name)

    def delete_branch(self, name: str, **write: str | int | None) -> None:
        """Deletes a branch, even if it has not been merged.

        Args:
            name: The name of the branch.

        Raises:
            NotFoundError: There is no such branch.
        """
        self._command("branch/delete", self._write(write), name=name, yes=True)

    def log(self, limit: int | None = None) -> list[Commit]:
        """Returns the commits of this view along first parents, newest first.

        Args:
            limit: The largest number of commits; all by default.
        """
        body = self._command("log", None, branch=self.branch, at=self._at, limit=limit or 0)
        return [_records.commit(row) for row in body["rows"]]

    def blame(self, type: str, id: str | int, *, edge: bool = False) -> list[Blame]:
        """Tells who last changed each property of a node or edge, following merges to the author.

        Args:
            type: The type or label of the row.
            id: Its id or key.
            edge: Whether the row is an edge.

        Returns:
            One entry for each property that is not null.

        Raises:
            NotFoundError: There is no such row.
        """
        body = self._command("blame", None, branch=self.branch, at=self._at, typed_values=True,
                             **{"edge" if edge else "node": [type, id]})
        return [_records.blame(row) for row in body["rows"]]

    def diff(self, before: str, after: str | None = None, *, merge_base: bool = False,
             types: Iterable[str] | None = None) -> Diff:
        """Returns the changes between two revisions.

        Args:
            before, after: The revisions. `after` is this view by default.
            merge_base: Gives only what `after` has changed since their common ancestor.
            types: Gives only the rows of these types.
        """
        return _records.diff(self._command(
            "diff", None, a=before, b=after or self._revision(), merge_base=merge_base,
            type=None if types is None else list(types), branch=self.branch, typed_values=True))

    def changes(self, source: "str | Graph", *, types: Iterable[str] | None = None) -> Diff:
        """Returns what a branch has changed since its merge base with this view.

        Args:
            source: A revision or a view.
            types: Gives only the rows of these types.
        """
        revision = source._revision() if isinstance(source, Graph) else source
        return self.diff(self._revision(), revision, merge_base=True, types=types)

    def revert(self, commit: str | Commit | None = None, *, actor: str | None = None,
               since: str | Commit | None = None, to: str | Commit | None = None,
               strategy: Literal["ours", "theirs", "manual"] | None = None,
               resolve: Callable[[Conflict], Any] | None = None, dry_run: bool = False,
               request: bool = False, **write: str | int | None) -> MergeResult:
        """Undoes work with a new commit on this branch. Pass `commit`, `actor` or `to`.

        Args:
            commit: Undoes this commit. For a merge, it undoes the commits that the merge brought.
            actor, since: Undoes the commits of this actor that the revision `since` does not
                contain.
            to: Undoes every difference from this revision.
            strategy, resolve, dry_run: As in `Graph.merge`. "Ours" keeps the later work.
            request: Reverts on a new branch, and opens a merge request for it.

        Returns:
            The result, whose `built_on` lists the work that may depend on the undone commits.

        Raises:
            MergeConflictsError: Later work conflicts with the revert.
        """
        named = {name: getattr(value, "id", value)
                 for name, value in {"commit": commit, "since": since, "to": to}.items()}
        return self._replay("revert", {**named, "actor": actor, "request": request or None},
                            strategy, resolve, dry_run, write)

    def cherry_pick(self, commit: str | Commit, *,
                    strategy: Literal["ours", "theirs", "manual"] | None = None,
                    resolve: Callable[[Conflict], Any] | None = None, dry_run: bool = False,
                    **write: str | int | None) -> MergeResult:
        """Applies the changes of one commit to this branch, as a new commit.

        Args:
            commit: The commit, or a revision that names it.
            strategy, resolve, dry_run: As in `Graph.merge`.

        Returns:
            The outcome and the receipt.

        Raises:
            MergeConflictsError: The changes conflict with this branch.
        """
        return self._replay("cherry-pick", {"commit": getattr(commit, "id", commit)}, strategy,
                            resolve, dry_run, write)

    def _replay(self, command: str, fields: Options, strategy: str | None,
                resolve: Callable[[Conflict], Any] | None, dry_run: bool,
                write: Options) -> MergeResult:
        if resolve is not None:
            if strategy or dry_run:
                raise errors.InvalidError("resolve cannot be combined with strategy or dry_run")
            return self._merge_resolving(
                resolve, lambda: self._replay(command, fields, "manual", None, False, write),
                write.get("fence"))
        return _records.command_merge(lambda: self._command(
            command, self._write(write), **fields, strategy=strategy, dry_run=dry_run or None,
            branch=self.branch, typed_values=True), dry_run)

    def merge(self, source: "str | Graph", *,
              strategy: Literal["ours", "theirs", "manual"] | None = None,
              resolve: Callable[[Conflict], Any] | None = None, delete_source: bool = False,
              dry_run: bool = False, if_source: str | None = None,
              **write: str | int | None) -> MergeResult:
        """Merges a revision into this branch. This branch is "ours", and the source is "theirs".

        Args:
            source: A revision or a view.
            strategy: `"ours"` or `"theirs"` decides every conflict for that side. `"manual"`
                raises, and leaves the merge pending for `Graph.resolve`; then merge again.
            resolve: A function that returns `braid.OURS`, `braid.THEIRS` or a value for each
                conflict. It excludes `strategy` and `dry_run`.
            delete_source: Deletes the source branch after the merge.
            dry_run: Returns the changes and the conflicts without writing or raising.
            if_source: The commit at which the source must be, such as the `source_commit` of a dry
                run.

        Returns:
            The outcome and the receipt.

        Raises:
            MergeConflictsError: Conflicts are unresolved. This branch is unchanged.
            PreconditionFailedError: The source is not at `if_source`.
        """
        if resolve is not None:
            if strategy or dry_run:
                raise errors.InvalidError("resolve cannot be combined with strategy or dry_run")
            return self._merge_resolving(resolve, functools.partial(
                self.merge, source, strategy="manual", delete_source=delete_source,
                if_source=if_source, **write), write.get("fence"))
        fields = given(source=source._revision() if isinstance(source, Graph) else source,
                       target=self.branch, strategy=strategy, delete_branch=delete_source,
                       dry_run=dry_run, if_source=if_source, typed_values=True)
        try:
            response = self._backend.call("branches/merge", fields, self._write(write))
            return _records.merge_result(response.decoded())
        except errors.MergeConflictsError as error:
            result = _records.merge_result({"outcome": "conflicts", **error._values})
            del error._values
            if dry_run:
                return result
            error.conflicts = tuple(each for each in result.conflicts if not each.resolved)
            error.details["remedy"] = 'pass resolve=..., or strategy="ours" or "theirs"'
            raise

    def _merge_resolving(self, resolve: Callable[[Conflict], Any],
                         merge: Callable[[], MergeResult], fence: str | int | None) -> MergeResult:
        answered: set[str] = set()
        try:
            while True:  # a resolution or a concurrent commit can cause further conflicts
                try:
                    return merge()
                except errors.MergeConflictsError as error:
                    conflicts = [each for each in error.conflicts if each.id not in answered]
                    if not conflicts:
                        raise
                answered.update(each.id for each in conflicts)
                for conflict in conflicts:
                    self.resolve(conflict, _deliberate(resolve(conflict), conflict), fence=fence)
        except BaseException:
            if answered:  # a pending merge would block every other merge into this branch
                with contextlib.suppress(errors.Error):
                    self.abort_merge(fence=fence)
            raise

    def conflicts(self) -> list[Conflict]:
        """Returns the conflicts of the merge, revert or cherry-pick pending on this branch."""
        return _records.conflicts(
            self._command("branch/conflicts", None, into=self.branch, typed_values=True))

    def resolve(self, conflict: Conflict | str, choice: Any, **write: str | int | None) -> None:
        """Answers one conflict of the pending merge, revert or cherry-pick.

        Args:
            conflict: The conflict, or its id.
            choice: `braid.OURS`, `braid.THEIRS`, or the value that the property gets.
        """
        fields: Options = {choice.value: True} if isinstance(choice, Side) else {"value": choice}
        fields.update(conflict=getattr(conflict, "id", conflict), into=self.branch,
                      typed_values=True)
        self._backend.call("commands/branch/resolve", fields, self._write(write))

    def abort_merge(self, **write: str | int | None) -> None:
        """Discards the merge, revert or cherry-pick that is pending on this branch."""
        self._command("branch/abort", self._write(write), into=self.branch)

    def clear_fence(self, **write: str | int | None) -> str:
        """Removes the fence of this branch, and returns it as `"EPOCH:TOKEN"`."""
        return str(self._command("fence/clear", self._write(write), branch=self.branch)["fence"])

    # Merge requests

    def open_request(self, source: "str | Graph", title: str, description: str | None = None,
                     **write: str | int | None) -> int:
        """Opens a request to merge a branch into this one.

        Args:
            source: The branch, or a view of it.
            title, description: What the request proposes, and why.

        Returns:
            The number of the request, for `Graph.request`.
        """
        if isinstance(source, Graph):
            if source._at is not None:
                raise errors.InvalidError("the source of a request is a branch, not a commit",
                                          remedy="call create_branch() on the view from at()")
            source = source.branch
        return int(self._command("request/open", self._write(write), source=source, title=title,
                                 into=self.branch, description=description)["request"])

    def requests(self, state: Literal["open", "merged", "closed", "all"] = "open", *,
                 limit: int | None = None, before: int | None = None) -> list[RequestSummary]:
        """Returns the merge requests of all branches, newest first.

        Args:
            state: Lists only the requests in this state.
            limit: The largest number of requests.
            before: Lists only the requests with a lower number.
        """
        body = self._command("request/list", None, state=state, limit=limit, before=before)
        return [_review.summary(row) for row in body["rows"]]

    def request(self, number: int) -> MergeRequest:
        """Reads a merge request. The methods of the result review, merge and close it.

        Args:
            number: The number of the request.

        Raises:
            NotFoundError: There is no such request.
        """
        return _review.request(self, self._command("request/show", None, request=number))

    def protect(self, *, approvals: int | None = None, checks: Mapping[str, str] | None = None,
                drop_checks: Iterable[str] = (), self_approval: bool | None = None,
                independent: bool = False, **write: str | int | None) -> None:
        """Lets this branch change only through merge requests. What is not given stays as it is.

        Args:
            approvals: The number of approvals that a request needs; 1 in a new protection.
            checks: Queries to add or replace, by name. Each must return no rows on the merged
                result.
            drop_checks: The names of the checks to remove.
            self_approval: Whether an actor who wrote to the source can approve; False in a new
                protection.
            independent: True means the same as `self_approval=False`.
        """
        named = [_review.check_field(name, query) for name, query in (checks or {}).items()]
        dropped = [drop_checks] if isinstance(drop_checks, str) else list(drop_checks)
        self._command("branch/protect", self._write(write), name=self.branch, approvals=approvals,
                      check=named or None, drop_check=dropped or None,
                      self_approval=self_approval or None,
                      independent=independent or self_approval is False or None)

    def unprotect(self, **write: str | int | None) -> None:
        """Removes the protection of this branch."""
        self._command("branch/unprotect", self._write(write), name=self.branch)

    def protections(self) -> list[Protection]:
        """Returns the protection of each protected branch."""
        return list(map(_review.protection, self._command("branch/protections", None)["rows"]))

    # Work queues

    def submit(self, queue: str, payload: str, *, id: str | None = None, priority: int = 0,
               depends_on: Iterable[str] = (), delay: float = 0, max_attempts: int = 5,
               backoff: float = 1, tenant: str = "default", key: str | None = None,
               **options: Any) -> str:
        """Adds a work item to a queue, and returns its id.

        Args:
            queue: The name of the queue.
            payload: The text that the handler gets.
            id: The id of the item; generated by default.
            priority: Items with lower priorities run first.
            depends_on: The ids of the items that must succeed first.
            delay: The seconds until the item may be claimed.
            max_attempts: The attempts after which it becomes a dead letter.
            backoff: The longest wait after the first failed attempt, in seconds. It doubles with
                each further failure.
            tenant: The tenant that the item belongs to.
            key: The idempotency key.
            **options: The other options of `braid work submit`.
        """
        return str(self._command(
            "work/submit", self._write({"key": key}), queue=queue, payload=payload, id=id,
            priority=priority, depends_on=list(depends_on),
            delay=f"{milliseconds(delay, 'delay')}ms", max_attempts=max_attempts,
            backoff=f"{milliseconds(backoff, 'backoff')}ms", tenant=tenant,
            **options)["id"])

    def work(self, queue: str, handler: Callable[[WorkItem], object], *, drain: bool = False,
             stop: threading.Event | None = None, on_branch: bool = False, lease: float = 30,
             tenant: str = "default", **options: Any) -> WorkReport:
        """Claims work items one at a time, and calls a handler for each while renewing its lease.

        An item succeeds if the handler returns, and fails if it raises `PermanentFailure`. After
        another exception, the item is retried.

        Args:
            queue, tenant: Where to claim items.
            handler: A function that is not `async`.
            drain: Ends the loop when every item is final.
            stop: Ends the loop when it is set.
            on_branch: Gives each attempt a new branch, which is merged if the item succeeds.
            lease: The length of a lease in seconds.
            **options: `max_tenant_in_flight`, `resource_class` and `fairness_group`, as in
                `braid work run`.

        Returns:
            The counts of the attempts.
        """
        self._write({})
        fields = given(queue=queue, drain=drain, on_branch=on_branch, branch=self.branch,
                       tenant=tenant, **options)
        return Worker(functools.partial(WorkItem, self), self._backend, fields, lease,
                      stop or threading.Event()).run(handler)
