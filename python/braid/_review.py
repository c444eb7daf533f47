# SPDX-License-Identifier: Apache-2.0
"""Merge requests, their checks, and the protection of a branch."""

import dataclasses
import datetime as dt
from dataclasses import dataclass, field
from typing import Any, Literal, TypeVar

from . import _records, _wording, errors
from ._backend import Options
from ._changes import Conflict, Json
from ._records import Commit, MergeResult
from ._values import Edge, Node, Path
from ._view import View

T = TypeVar("T")


@dataclass(frozen=True)
class Protection:
    """The protection of a branch, from `Graph.protections`.

    Attributes:
        branch: The name of the branch.
        approvals, checks, independent, merge_if: As in `Graph.protect`. Each query is empty for a
            caller under row rules.
    """

    branch: str
    approvals: int
    checks: dict[str, str]
    independent: bool = field(default=False, repr=False)
    merge_if: dict[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Review:
    """An actor's last verdict on a merge request.

    Attributes:
        actor, time: Who gave it, and when.
        verdict: `"approve"` or `"reject"`.
        commit: The commit that was reviewed.
        counts: True until the verdict has lapsed.
    """

    actor: str
    time: dt.datetime
    verdict: str
    commit: str
    counts: bool


@dataclass(frozen=True)
class Comment:
    """A comment on a merge request.

    Attributes:
        id: Its id, for `MergeRequest.delete_comment`.
        actor, time: Who wrote it, and when.
        commit: The commit that it refers to, or None.
        kind: `"comment"`, or the verdict that it came with.
        text: Its text.
        row: The node or edge that it is about, with `id`, and `type` or `edge`; or None.
        deleted: Whether its text was deleted.
    """

    id: int
    actor: str
    time: dt.datetime
    commit: str | None
    kind: str
    text: str
    row: Json | None
    deleted: bool


@dataclass(frozen=True)
class CheckResult:
    """The result of one check of a protected branch.

    Attributes:
        name: The name of the check.
        passed: Whether its query finished and returned no rows.
        rows: The first rows that the query returned.
        has_more_rows: Whether it returned more than those.
        warnings: The warnings of the query.
        error: Why the query did not finish, or None.
    """

    name: str
    passed: bool
    rows: list[Json]
    has_more_rows: bool
    warnings: list[str]
    error: str | None


@dataclass(frozen=True)
class Blocker:
    """One reason why a merge request cannot be merged now.

    Attributes:
        reason: A stable name, such as `"approvals"`, `"checks"` or `"conflicts"`.
        message: A description for people.
        remedy: What to do about it.
    """

    reason: str
    message: str
    remedy: str


@dataclass(frozen=True)
class Readiness:
    """The result of `MergeRequest.check`. As a condition, it has the value of `ready`.

    Attributes:
        ready: Whether `commit` could be merged now.
        commit: The head of the source that was checked.
        blockers: The reasons why it cannot be merged.
        checks: The result of each check of the target.
        conflicts: The first 1,000 conflicts.
        conflict_count: The number of all conflicts.
        changes, schema: What the merge would change in the target's rows and in its schema.
        combined, duplicates, warnings: As in `MergeResult`.
    """

    ready: bool
    commit: str | None
    blockers: list[Blocker]
    checks: list[CheckResult]
    conflicts: list[Conflict]
    conflict_count: int
    changes: list[Json]
    schema: list[Json]
    combined: list[Json] = field(default_factory=list, repr=False)
    duplicates: Json | None = field(default=None, repr=False)
    warnings: list[str] = field(default_factory=list, repr=False)

    def __bool__(self) -> bool:
        return self.ready


@dataclass(frozen=True)
class RequestSummary:
    """A merge request as `Graph.requests` lists it.

    Attributes:
        number: Its number, for `Graph.request`.
        state: `"open"`, `"merged"` or `"closed"`.
        title: Its title.
        author, opened: Who opened it, and when.
        source, target: The branch to merge, and the branch to merge it into.
        approvals, rejections: The numbers of verdicts that count.
        approvals_required: The number of approvals that the target needs.
        commit: The head of the source.
        size: The number of changed rows. Only a list of open requests has this and the next three.
        conflicts: The number of conflicts.
        checks: The state of the target's checks.
        ready: Whether it could be merged now.
        queue: `"waiting"`, `"referred"` to a person or `"sent_back"` in a merge queue; or None.
        queue_reason: Why the queue has referred it or sent it back.
        allowed_by: The condition under which the queue has merged it, or `"approvals"`; or None.
    """

    number: int
    state: str
    title: str
    author: str
    source: str
    target: str
    approvals: int
    approvals_required: int
    rejections: int
    opened: dt.datetime
    commit: str | None
    size: int | None = field(default=None, kw_only=True, repr=False)
    conflicts: int | None = field(default=None, kw_only=True, repr=False)
    checks: str | None = field(default=None, kw_only=True, repr=False)
    ready: bool | None = field(default=None, kw_only=True, repr=False)
    queue: str | None = field(default=None, kw_only=True, repr=False)
    queue_reason: str | None = field(default=None, kw_only=True, repr=False)
    allowed_by: str | None = field(default=None, kw_only=True, repr=False)


@dataclass(frozen=True)
class MergeRequest(RequestSummary):
    """A merge request as `Graph.request` read it. The object does not change afterwards.

    A verdict or a merge applies to `commit`, and raises `PreconditionFailedError` if the source has
    moved since.

    Attributes:
        base: The merge base of the source and the target.
        merge_commit: The commit that merged it, or None.
        ended, ended_by: When it was merged or closed, and by whom; or None.
        description: Its description.
        reviews: The last verdict of each reviewer.
        comments: Its comments.
        changes_available: Whether its changes could still be read.
        changes: The numbers of changed rows, by type.
        schema: The changes to the schema.
        dropped: The data that the new schema loses.
        commits: The commits of the source that it would merge.
        has_more_commits: Whether there are more than those.
        properties: For each property, how many updated rows have it `added`, `changed` or
            `cleared`.
    """

    base: str | None
    merge_commit: str | None
    ended: dt.datetime | None
    ended_by: str | None
    description: str = field(repr=False)
    reviews: list[Review] = field(repr=False)
    comments: list[Comment] = field(repr=False)
    changes_available: bool = field(repr=False)
    changes: list[Json]
    schema: list[Json] = field(repr=False)
    dropped: list[Json]
    commits: list[Commit] = field(repr=False)
    has_more_commits: bool = field(repr=False)
    _graph: View = field(repr=False, compare=False)
    properties: list[Json] = field(default_factory=list, repr=False)

    def _head(self) -> str:
        if self.commit is None:
            raise errors.PreconditionFailedError(
                "the source of the request had no commit when it was read",
                reason="no_changes" if self.state == "open" else "not_open",
                remedy="commit to the source of an open request, and call request() again")
        return self.commit

    def _write(self, step: str, write: Options, **fields: Any) -> Any:
        return self._graph._command(f"request/{step}", self._graph._write(write),
                                    request=self.number, **fields)

    def check(self, *, fence: str | None = None) -> Readiness:
        """Plans the merge of the source's present head, and runs the target's checks.

        Args:
            fence: The fencing token that the merge would have.

        Returns:
            Whether the request could be merged, and what blocks it.
        """
        body = self._graph._command("request/check", None, request=self.number, fence=fence,
                                    typed_values=True)
        return _record(
            Readiness, body, conflicts=_records.conflicts(body),
            blockers=[_record(Blocker, row, remedy=_wording.in_python(row["remedy"]))
                      for row in body["blockers"]],
            checks=[_record(CheckResult, row, rows=_without_elements(row["rows"]),
                            error=row["error"] and row["error"]["message"])
                    for row in body["checks"]])

    def comment(self, text: str, *, node: tuple[str, str | int] | None = None,
                edge: tuple[str, str | int] | None = None, **write: str | int | None) -> int:
        """Adds a comment, and returns its id.

        Args:
            text: The comment.
            node, edge: The type and the id of the row that it is about.
        """
        return int(self._write("comment", write, text=text, node=node, edge=edge)["comment"])

    def delete_comment(self, id: int, **write: str | int | None) -> None:
        """Deletes the text of a comment.

        Args:
            id: The id of the comment, or 0 for the request's description.
        """
        self._write("delete-comment", write, comment=id)

    def approve(self, text: str | None = None, **write: str | int | None) -> None:
        """Approves `commit`.

        Args:
            text: A comment on the approval.
        """
        self._write("approve", write, commit=self._head(), base=self.base, text=text)

    def reject(self, text: str | None = None, **write: str | int | None) -> None:
        """Rejects `commit`.

        Args:
            text: A comment on the rejection.
        """
        self._write("reject", write, commit=self._head(), text=text)

    def withdraw(self, text: str | None = None, **write: str | int | None) -> None:
        """Takes back the caller's approval or rejection.

        Args:
            text: A comment on the withdrawal.
        """
        self._write("withdraw", write, commit=self._head(), text=text)

    def merge(self, *, delete_source: bool = False, **write: str | int | None) -> MergeResult:
        """Runs the target's checks, and merges `commit` into the target.

        Args:
            delete_source: Deletes the source branch after the merge.

        Returns:
            The outcome and the receipt.

        Raises:
            PreconditionFailedError: The request is not ready, or its source has moved.
            MergeConflictsError: The source conflicts with the target.
        """
        return self._merge("merge", write, commit=self._head(), delete_branch=delete_source)

    def update(self, *, strategy: Literal["ours", "theirs"] | None = None, keep_both: bool = False,
               **write: str | int | None) -> MergeResult:
        """Merges the target into the source. Only conflicts end the approvals.

        Args:
            strategy: Decides every conflict. `"ours"` keeps the values of the source, and
                `"theirs"` those of the target.
            keep_both: Keeps both sides in every stale conflict, which no strategy decides.

        Returns:
            The outcome and the receipt.

        Raises:
            MergeConflictsError: There are conflicts, and no strategy.
        """
        return self._merge("update", write, commit=self.commit, strategy=strategy,
                           keep_both=keep_both or None)

    def _merge(self, step: str, write: Options, **fields: Any) -> MergeResult:
        return _records.command_merge(lambda: self._write(step, write, typed_values=True, **fields))

    def close(self, **write: str | int | None) -> None:
        """Ends the request without merging it."""
        self._write("close", write)


def _without_elements(value: Any) -> Any:
    """Gives nodes, edges and paths the form in which a server sends them."""
    if isinstance(value, Node):
        return {"@id": value.id, "@labels": list(value.labels), **value.properties}
    if isinstance(value, Edge):
        return {"@id": value.id, "@type": value.type, "@src": value.source, "@dst": value.target,
                **value.properties}
    if isinstance(value, Path):
        value = {"nodes": list(value.nodes), "edges": list(value.edges)}
    if isinstance(value, dict):
        return {name: _without_elements(each) for name, each in value.items()}
    return list(map(_without_elements, value)) if isinstance(value, list) else value


def _record(kind: type[T], row: Json, **own: Any) -> T:
    """Ignores the members that a newer server adds."""
    times = {name: _records.moment(row[name])
             for name in ("time", "opened", "ended") if row.get(name)}
    members = row | times | own
    described: Any = kind
    return kind(**{each.name: members[each.name] for each in dataclasses.fields(described)
                   if each.name in members})


def summary(row: Json) -> RequestSummary:
    return _record(RequestSummary, row, number=row["request"])


def request(graph: View, body: Json) -> MergeRequest:
    return _record(MergeRequest, body, number=body["request"], _graph=graph, checks=None,
                   reviews=[_record(Review, row) for row in body["reviews"]],
                   comments=[_record(Comment, row) for row in body["comments"]],
                   commits=[_records.commit(row) for row in body["commits"]])


def protection(row: Json) -> Protection:
    return _record(Protection, row, **{
        kind: {each["name"]: each["query"] for each in row.get(kind, ())}
        for kind in ("checks", "merge_if")})


def check_field(name: str, query: str) -> str:
    if not name or set(name) & set("=({"):
        raise errors.InvalidError(f"{name!r} cannot be the name of a check",
                                  remedy='choose a name without "=", "(" and "{"')
    return f"{name}={query}"
