# SPDX-License-Identifier: Apache-2.0
"""A graph with its branches, history and queues, and a work item. Each refers to the other."""

import datetime as dt
import functools
import threading
from collections.abc import Callable, Iterable
from typing import Any, Self

from . import _records, errors
from ._backend import Options, Params, given, milliseconds
from ._graph_data import DataMethods
from ._language import Language
from ._records import Blame, Branch, Commit, Diff
from ._rows import Receipt
from ._work import Worker, WorkReport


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


class Graph(DataMethods):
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

    def changes(self, source: str | Self, *, types: Iterable[str] | None = None) -> Diff:
        """Returns what a branch has changed since its merge base with this view.

        Args:
            source: A revision or a view.
            types: Gives only the rows of these types.
        """
        revision = source if isinstance(source, str) else source._revision()
        return self.diff(self._revision(), revision, merge_base=True, types=types)

    def clear_fence(self, **write: str | int | None) -> str:
        """Removes the fence of this branch, and returns it as `"EPOCH:TOKEN"`."""
        return str(self._command("fence/clear", self._write(write), branch=self.branch)["fence"])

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
