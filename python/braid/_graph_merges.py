# SPDX-License-Identifier: Apache-2.0
"""The methods of `Graph` for merges, reverts, merge requests and protections."""

import contextlib
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Literal, Self, TypeVar

from . import _records, _review, errors
from ._backend import Options
from ._changes import Conflict
from ._records import Commit, MergeResult, Side
from ._review import MergeRequest, Protection, RequestSummary
from ._view import View

_Result = TypeVar("_Result")


def deliberate(choice: Any, conflict: Conflict) -> Any:
    """Refuses what a forgotten `return`, or the spelling of `strategy`, would store."""
    is_doubtful = choice is None or (isinstance(choice, str) and choice in ("ours", "theirs"))
    if is_doubtful and choice not in (conflict.ours, conflict.theirs):
        raise errors.InvalidError(
            f"resolve returned {choice!r}, which neither side has",
            remedy="return braid.OURS or braid.THEIRS; to store this value, merge with "
                   'strategy="manual" and call resolve()')
    return choice


class MergeMethods(View):
    def revert(self, commit: str | Commit | None = None, *, actor: str | None = None,
               since: str | Commit | None = None, to: str | Commit | None = None,
               strategy: Literal["ours", "theirs", "manual"] | None = None,
               resolve: Callable[[Conflict], Any] | None = None, dry_run: bool = False,
               request: bool = False, **write: str | int | None) -> MergeResult:
        """Undoes work with a new commit on this branch. Pass `commit`, `actor` or `to`.

        Without these, it undoes the commits that have the given `purpose`.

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
        fields: Options = {"actor": actor, "request": request or None, "branch": self.branch}
        return self._replay("revert", named | fields, strategy, resolve, dry_run, write)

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
        fields = {"commit": getattr(commit, "id", commit), "branch": self.branch}
        return self._replay("cherry-pick", fields, strategy, resolve, dry_run, write)

    def _replay(self, command: str, fields: Options, strategy: str | None,
                resolve: Callable[[Conflict], Any] | None, dry_run: bool,
                write: Options) -> MergeResult:
        if resolve is None:
            return _records.command_merge(lambda: self._command(
                command, self._write(write), **fields, strategy=strategy, dry_run=dry_run or None,
                typed_values=True), dry_run)
        if strategy or dry_run:
            raise errors.InvalidError("resolve cannot be combined with strategy or dry_run")
        return self._resolving(lambda: self._replay(command, fields, "manual", None, False, write),
                               resolve, write)

    def _resolving(self, run: Callable[[], _Result], resolve: Callable[[Conflict], Any],
                   write: Options) -> _Result:
        """Repeats a manual merge, revert, cherry-pick or refresh, and answers its conflicts."""
        fence = write.get("fence")
        answered: set[str] = set()
        try:
            while True:  # a resolution or a concurrent commit can cause further conflicts
                try:
                    return run()
                except errors.MergeConflictsError as error:
                    conflicts = [each for each in error.conflicts if each.id not in answered]
                    if not conflicts:
                        raise
                answered.update(each.id for each in conflicts)
                for conflict in conflicts:
                    self.resolve(conflict, deliberate(resolve(conflict), conflict), fence=fence)
        except BaseException:
            if answered:  # a pending merge would block every other merge into this branch
                with contextlib.suppress(errors.Error):
                    self.abort_merge(fence=fence)
            raise

    def merge(self, source: str | Self, *,
              strategy: Literal["ours", "theirs", "manual"] | None = None,
              resolve: Callable[[Conflict], Any] | None = None, delete_source: bool = False,
              dry_run: bool = False, if_source: str | None = None, keep_both: bool = False,
              **write: str | int | None) -> MergeResult:
        """Merges a revision into this branch. This branch is "ours", and the source is "theirs".

        Args:
            source: A revision or a view.
            strategy: `"ours"` or `"theirs"` decides every conflict for that side. `"manual"`
                raises, and leaves the merge pending for `Graph.resolve`; then merge again.
            resolve: A function that returns `braid.OURS`, `braid.THEIRS`, `braid.BOTH` or a value
                for each conflict. It excludes `strategy` and `dry_run`.
            delete_source: Deletes the source branch after the merge.
            dry_run: Returns the changes and the conflicts without writing or raising.
            if_source: The commit at which the source must be, such as the `source_commit` of a dry
                run.
            keep_both: Keeps both sides in every stale conflict, which no strategy decides.

        Returns:
            The outcome and the receipt.

        Raises:
            MergeConflictsError: Conflicts are unresolved. This branch is unchanged.
            PreconditionFailedError: The source is not at `if_source`.
        """
        fields = {"source": source if isinstance(source, str) else source._revision(),
                  "into": self.branch, "delete_branch": delete_source, "if_source": if_source,
                  "keep_both": keep_both or None}
        try:
            return self._replay("branch/merge", fields, strategy, resolve, dry_run, write)
        except errors.MergeConflictsError as error:
            is_stale = any(each.kind == "stale" for each in error.conflicts)
            error.details["remedy"] = (
                "do the work again on a new branch, or pass resolve=... or keep_both=True"
                if is_stale else 'pass resolve=..., or strategy="ours" or "theirs"')
            raise

    def conflicts(self) -> list[Conflict]:
        """Returns the conflicts of the pending merge, revert, cherry-pick or refresh."""
        return _records.conflicts(
            self._command("branch/conflicts", None, into=self.branch, typed_values=True))

    def resolve(self, conflict: Conflict | str, choice: Any, **write: str | int | None) -> None:
        """Answers one conflict of the pending merge, revert, cherry-pick or refresh.

        Args:
            conflict: The conflict, or its id.
            choice: `braid.OURS`, `braid.THEIRS`, `braid.BOTH`, or the value that the property gets.
        """
        fields: Options = {choice.value: True} if isinstance(choice, Side) else {"value": choice}
        fields.update(conflict=getattr(conflict, "id", conflict), into=self.branch,
                      typed_values=True)
        self._backend.call("commands/branch/resolve", fields, self._write(write))

    def abort_merge(self, **write: str | int | None) -> None:
        """Discards the merge, revert or cherry-pick that is pending on this branch."""
        self._command("branch/abort", self._write(write), into=self.branch)

    def open_request(self, source: str | Self, title: str, description: str | None = None,
                     **write: str | int | None) -> int:
        """Opens a request to merge a branch into this one.

        Args:
            source: The branch, or a view of it.
            title, description: What the request proposes, and why.

        Returns:
            The number of the request, for `Graph.request`.
        """
        if isinstance(source, View):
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
                independent: bool | None = None,
                merge_if: str | Mapping[str, str | None] | None = None,
                **write: str | int | None) -> None:
        """Lets this branch change only through merge requests. What is not given stays as it is.

        Args:
            approvals: The number of approvals that a request needs; 1 in a new protection.
            checks: Queries to add or replace, by name. Each must return no rows on the merged
                result.
            drop_checks: The names of the checks and conditions to remove.
            self_approval: Whether an actor who wrote to the source can approve; False in a new
                protection.
            independent: The opposite of `self_approval`.
            merge_if: Conditions under which a queue merges a request without approvals:
                `"additions"`, or queries by name. In a mapping, `"additions"` has the query None.
        """
        conditions = {merge_if: None} if isinstance(merge_if, str) else merge_if or {}
        named = [_review.check_field(name, query) for name, query in (checks or {}).items()]
        dropped = [drop_checks] if isinstance(drop_checks, str) else list(drop_checks)
        added = [_review.check_field(name, query) if query else name
                 for name, query in conditions.items()]
        self._command("branch/protect", self._write(write), name=self.branch, approvals=approvals,
                      check=named or None, drop_check=dropped or None,
                      merge_if=None if merge_if is None else added,
                      self_approval=self_approval, independent=independent)

    def unprotect(self, **write: str | int | None) -> None:
        """Removes the protection of this branch."""
        self._command("branch/unprotect", self._write(write), name=self.branch)

    def protections(self) -> list[Protection]:
        """Returns the protection of each protected branch."""
        return list(map(_review.protection, self._command("branch/protections", None)["rows"]))
