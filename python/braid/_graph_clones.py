# SPDX-License-Identifier: Apache-2.0
"""The methods of `Graph` with which a clone reaches its origin."""

import os
from collections.abc import Callable
from typing import Any, Literal

from . import _progress, _records, errors
from ._backend import Options
from ._braid import to_json
from ._changes import Conflict
from ._directory import Directory
from ._graph_merges import MergeMethods, deliberate
from ._local import Local
from ._records import MergeResult, Side


def _choice_text(choice: Any) -> str:
    return choice.value if isinstance(choice, Side) else to_json(choice, False).decode()


class CloneMethods(MergeMethods):
    _credentials: Options | None = None
    """`braid.clone` sets the `token` and `ca_file` that it was given. They are never stored."""

    def _transfer(self, command: str, origin: str | os.PathLike[str] | None, token: str | None,
                  **fields: Any) -> MergeResult:
        backend = self._backend
        if not isinstance(backend.own(command) if isinstance(backend, Directory) else backend,
                          Local):
            raise errors.UnsupportedError(f"a server does not run {command} for its clients",
                                          remedy="open the clone's directory instead")
        if self.branch != "main":
            raise errors.UnsupportedError("a clone has only the branch main")
        credentials = self._write({}) | (self._credentials or {})
        if token is not None:
            credentials["token"] = token
        location = None if origin is None else os.path.expanduser(os.fsdecode(origin))
        with _progress.shown():
            return _records.command_merge(lambda: self._command(
                command, credentials, origin=location, typed_values=True, **fields))

    def pull(self, *, strategy: Literal["ours", "theirs"] | None = None,
             resolve: Callable[[Conflict], Any] | None = None, keep_both: bool = False,
             rebase: bool = False, at: str | None = None,
             origin: str | os.PathLike[str] | None = None, token: str | None = None) -> MergeResult:
        """Merges the changes of the origin into this clone. The clone is "ours".

        Args:
            strategy, resolve, keep_both: As in `Graph.merge`, but no merge stays pending.
            rebase: If the origin has expired the clone's base, applies the unmerged commits to its
                present rows.
            at: Pins a replica to this revision. The name of its branch ends the pin.
            origin: The place to which the origin has moved. The clone remembers it.
            token: A token for the origin's server. By default it is that of `braid.clone`, or
                `BRAID_TOKEN`.

        Returns:
            The outcome, and the receipt of the clone's commit.

        Raises:
            MergeConflictsError: Conflicts are unresolved. The clone is unchanged.
            GoneError: The pull needs `rebase`.
        """
        choices: dict[str, str] = {}
        while True:  # a resolution can cause further conflicts
            try:
                return self._transfer(
                    "pull", origin, token, strategy=strategy, rebase=rebase or None, at=at,
                    keep_both=keep_both or None,
                    resolve=[f"{key}={choice}" for key, choice in choices.items()] or None)
            except errors.MergeConflictsError as error:
                conflicts = [each for each in error.conflicts if each.id not in choices]
                if resolve is None or not conflicts:
                    is_stale = any(each.kind == "stale" for each in conflicts)
                    error.details["remedy"] = "pass resolve=..., or " + (
                        "keep_both=True" if is_stale else 'strategy="ours" or "theirs"')
                    raise
            choices |= {each.id: _choice_text(deliberate(resolve(each), each))
                        for each in conflicts}

    def follow(self, *, token: str | None = None) -> None:
        """Keeps this replica fresh until the graph is closed. Run it in a thread of its own.

        While the origin cannot be reached, it tries again each second.

        Args:
            token: As in `Graph.pull`.
        """
        try:
            self._transfer("pull", None, token, follow=True)
        except (errors.CancelledError, errors.ClosedError):
            return

    def push(self, *, request: str | None = None,
             strategy: Literal["ours", "theirs"] | None = None, keep_both: bool = False,
             fence: str | None = None, origin: str | os.PathLike[str] | None = None,
             token: str | None = None) -> MergeResult:
        """Merges the commits of this clone into its origin. The origin is "ours".

        Args:
            request: Opens a merge request with this title instead, or adds to the clone's open one.
            strategy, keep_both, fence: As in `Graph.merge`.
            origin, token: As in `Graph.pull`.

        Returns:
            The outcome, the receipt of the origin's commit, and the number of the `request`.

        Raises:
            MergeConflictsError: Conflicts are unresolved. The origin's branch is unchanged.
            GoneError: The clone must first pull with `rebase`.
            ReadOnlyError: The clone is a replica.
        """
        return self._transfer("push", origin, token, request=request, strategy=strategy,
                              keep_both=keep_both or None, fence=fence)
