# SPDX-License-Identifier: Apache-2.0
"""The methods of `Graph` for statements, loads, exports, searches and the schema."""

import functools
import os
import pathlib
from collections.abc import Callable, Iterable
from typing import Any, Literal

from . import _loading, _records, _wording, errors
from ._backend import Params, domain_operation, given
from ._braid import Cancellation, Export, language_of, parse_rows
from ._directory import Directory
from ._graph_clones import CloneMethods
from ._language import Arguments, Language
from ._local import Local
from ._remote import Remote
from ._rows import Receipt, Rows
from ._statement import Statement, limits
from ._transaction import Transaction
from ._values import with_notation


def _search_vector(vector: Iterable[float]) -> list[float]:
    try:
        return list(map(float, vector))
    except (TypeError, ValueError) as error:
        kind = TypeError if isinstance(error, TypeError) else ValueError
        raise kind(f"vector must be a sequence of numbers: {error}") from error


class DataMethods(CloneMethods):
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
            infer: Finds the types, keys and edges. By default, a schemaless graph does so for
                tables that have no plan, except for a single one with a `type`.
            **options: Those of `**write`, and those of `braid load` as keywords, such as
                `from_column="a"`, `header=False` or `rename={"column": "property"}`.
                `skip_bad_rows=True` loads only the good rows. A refresh also takes `resolve`, as
                `Graph.merge` does.

        Returns:
            The receipt, with its `plan` and `bad_rows`.

        Raises:
            KeyConflictError: The mode is `"append"`, and a row with the same key exists.
            MergeConflictsError: A refresh has unresolved conflicts.
            PreconditionFailedError: The input of a refresh looks damaged, and
                `accept=error.details["accept"]` applies it. Or a file changed while it was read.
        """
        write = self._write({name: options.pop(name, None) for name in self._WRITE_OPTIONS})
        resolve = options.pop("resolve", None)
        if resolve is not None:
            if options.get("strategy") or options.get("dry_run"):
                raise errors.InvalidError("resolve cannot be combined with strategy or dry_run")
            options["strategy"] = "manual"

        def repeat(attempt: Callable[[], dict[str, Any]]) -> dict[str, Any]:
            return self._resolving(attempt, resolve, write)

        return _loading.load(lambda command: self._backend.call(command.route, {}, write, command),
                             self._schema, data, infer,
                             dict(type=type, mode=mode, branch=self.branch, **options),
                             repeat=None if resolve is None else repeat)

    def refresh(self, *sources: str, **options: Any) -> Receipt:
        """Applies what has changed in the files of sources, in one commit.

        It reads each source at its stored location, with its stored options. Its errors are those
        of `Graph.load`.

        Args:
            *sources: The names of the sources. The default is all that have a location.
            **options: `infer`, `strategy`, `resolve`, `dry_run`, `accept`, `skip_bad_rows`,
                `memory` and those of `**write`.

        Returns:
            The receipt.
        """
        fields = given(sources=list(sources) or None, branch=self.branch)
        found = self._backend.call("commands/source/inputs", fields, self._write({}), as_json=True)
        return self.load(_loading.stored_inputs(dict(found.decoded())), mode="refresh", **options)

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
