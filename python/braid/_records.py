# SPDX-License-Identifier: Apache-2.0
"""History and merges. Also reads these and receipts from the results of the routes."""

import dataclasses
import datetime as dt
import enum
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from . import _html, _wording, errors
from ._braid import parse_rows, to_json
from ._changes import Change, Conflict, Json
from ._rows import NO_ROWS, Receipt, Rows
from ._vectors import brief_repr, complete_repr


class Side(enum.Enum):
    """A choice in a conflict: `braid.OURS`, `braid.THEIRS` or `braid.BOTH`."""

    OURS = "ours"
    THEIRS = "theirs"
    BOTH = "both"


OURS, THEIRS, BOTH = Side.OURS, Side.THEIRS, Side.BOTH


@dataclass(frozen=True)
class Branch:
    """A branch, from `Graph.branches`.

    Attributes:
        name: Its name.
        commit: The id of its head, or None if it has no commit.
        version: Its version, as `if_version` takes it.
    """

    name: str
    commit: str | None
    version: int


@dataclass(frozen=True)
class Commit:
    """A commit, from `Graph.log`.

    Attributes:
        id: Its id, which is also a revision.
        parents: The ids of its parents. A merge has two.
        version, branch: The version that it made, and the branch on which it was made.
        actor: Who made it, or None if the name was erased.
        purpose: The reason that the write gave, or None.
        committed: When it was committed.
        changes: The numbers of changed rows, by type.
        author: The author whom a clone has named, if `actor` pushed another's commit to a server.
    """

    id: str
    parents: list[str]
    version: int
    branch: str
    actor: str | None
    purpose: str | None
    committed: dt.datetime
    changes: list[Json]
    author: str | None = None


@dataclass(frozen=True)
class Blame:
    """The commit that set one property, from `Graph.blame`.

    Attributes:
        property, value: The property and its value.
        commit, actor, time, purpose: The commit that set the value, or first found it if that is
            reverted. `actor` is None if the name was erased, and `commit` if the finder made none.
        merged_by, merge_commit: The actor and the id of the merge that brought the value into this
            branch, or None.
        complete: False if history has expired, so that the value may be older than `commit`.
        finders: The `actor`, `purpose` and `commit` of each write that set or found the value.
    """

    property: str
    value: Any
    commit: str | None
    actor: str | None
    time: dt.datetime
    purpose: str | None
    merged_by: str | None
    merge_commit: str | None
    complete: bool
    finders: list[Json] = field(default_factory=list, repr=False)

    __repr__ = brief_repr
    __str__ = complete_repr


class Diff(list[Change]):
    """A list of `Change`, from `Graph.diff` or `Graph.changes`.

    Attributes:
        schema: The changes to the schema.
    """

    schema: list[Json]
    _other_updates: dict[tuple[str, str], list[tuple[str, Any, Any]]]
    """By type and id: the labels and endpoints that have changed, before and after."""

    def _repr_html_(self) -> str:
        return _html.of_diff(self, getattr(self, "schema", ()),
                             getattr(self, "_other_updates", {}))

    def _rows(self) -> Rows:
        rows: list[Json] = []
        names: Json = {}
        for change in self:
            sides = {"before": dict(change.before or {}), "after": dict(change.after or {})}
            others = getattr(self, "_other_updates", {}).get((change.type, change.id), ())
            for name, before, after in others:
                sides["before"][name], sides["after"][name] = before, after
            names |= sides["before"] | sides["after"]
            rows.append(vars(change) | {f"{side}.{name}": value for side, own in sides.items()
                                        for name, value in own.items()})
        columns = ["kind", "type", "id", "source", "target", "changed",
                   *(f"{side}.{name}" for name in names for side in ("before", "after"))]
        cells = (to_json({"values": list(map(row.get, columns))}, True) for row in rows)
        return Rows(parse_rows(
            b'{"columns":%b,"rows":[%b]}' % (to_json(columns, False), b",".join(cells))))

    def df(self) -> Any:
        """Returns a `pandas.DataFrame`. A property `p` has the columns `before.p` and `after.p`."""
        return self._rows().to_pandas()

    def pl(self) -> Any:
        """Returns a `polars.DataFrame` with the columns of `Diff.df`."""
        return self._rows().to_polars()

    def arrow(self) -> Any:
        """Returns a `pyarrow.Table` with the columns of `Diff.df`."""
        return self._rows().to_arrow()


@dataclass(frozen=True)
class BuiltOn:
    """The work that ran on a version with the undone commits, and so may depend on them.

    Attributes:
        actors: The actors of that work.
        commits: The ids of its newest 100 commits.
        commit_count: The number of all its commits.
        branches: The open branches that contain the undone work.
        relied: The ids of those commits that read something that the revert changes.
    """

    actors: list[str]
    commits: list[str]
    commit_count: int
    branches: list[str]
    relied: list[str]


@dataclass(frozen=True)
class MergeResult:
    """The result of a merge, revert, cherry-pick, pull or push.

    Attributes:
        outcome: `"merged"`, `"fast_forward"`, `"already_up_to_date"` or, in a dry run,
            `"conflicts"`. A push that opens or adds to a merge request has `"proposed"`.
        receipt: The receipt. It has the counts also in a dry run without open conflicts.
        conflicts: The conflicts that were resolved, and in a dry run also the open ones.
        source_commit: The commit that was merged. Pass that of a dry run as `if_source`.
        combined: The properties that a merge rule combined.
        duplicates: In a dry run, the `count` and the first `pairs` of rows that may be one entity.
        changes: The numbers of changed rows, by type.
        warnings: The texts that were also issued as `QueryWarning`.
        unlisted_conflicts: The number of resolved conflicts that were too many to list.
        complete: True for a revert, which fails if it cannot be exact.
        built_on: For a revert, the work that may depend on the undone commits.
        request, branch: The number of the merge request that a revert or push opened, and the
            source of a revert's request.
    """

    outcome: str
    receipt: Receipt
    conflicts: list[Conflict]
    source_commit: str | None = None
    combined: list[Json] = field(default_factory=list, repr=False)
    duplicates: Json | None = field(default=None, repr=False)
    changes: list[Json] = field(default_factory=list, repr=False)
    warnings: list[str] = field(default_factory=list, repr=False)
    unlisted_conflicts: int = field(default=0, repr=False)
    complete: bool | None = field(default=None, repr=False)
    built_on: BuiltOn | None = field(default=None, repr=False)
    request: int | None = field(default=None, repr=False)
    branch: str | None = field(default=None, repr=False)

    @property
    def commit(self) -> str | None:
        """The `commit` of the receipt."""
        return self.receipt.commit


_RECEIPT_FIELDS = {each.name for each in dataclasses.fields(Receipt)} - {"rows"}
_RECEIPT_DEFAULTS = vars(Receipt())


def receipt(body: Json, rows: Rows = NO_ROWS) -> Receipt:
    if "receipt" in body:  # a command has these members at the top level
        commit_id = body["commit"] and body["commit"]["graph_commit_id"]
        body = {**body, **body["receipt"], "commit": commit_id}
    if not _RECEIPT_FIELDS.issuperset(body):
        body = {name: body[name] for name in _RECEIPT_FIELDS & body.keys()}
    made = object.__new__(Receipt)  # its constructor makes a slow call for each frozen field
    object.__setattr__(made, "__dict__", {**_RECEIPT_DEFAULTS, "rows": rows, "results": [], **body})
    return made


def moment(time: str | dt.datetime) -> dt.datetime:
    """A time is text if it comes from a server."""
    return dt.datetime.fromisoformat(time) if isinstance(time, str) else time


def blame(row: Json) -> Blame:
    return Blame(row["property"], row["value"], row["commit"], row["actor"], moment(row["time"]),
                 row["purpose"], row["merged_by"], row["merge_commit"], row["complete"],
                 row["finders"])


def commit(row: Json) -> Commit:
    return Commit(row["commit"], row["parents"], row["version"], row["branch"], row["actor"],
                  row["purpose"] or None, moment(row["committed"]), row["changes"],
                  row.get("author"))


def diff(body: Json) -> Diff:
    changes = Diff(
        Change(row["change"], row.get("type", row.get("edge")), row["id"], row["before"],
               row["after"], row.get("changed") or [], row.get("from"), row.get("to"))
        for row in body["rows"])
    changes.schema = body["schema"]
    changes._other_updates = {
        (change.type, change.id): updates for change, row in zip(changes, body["rows"], strict=True)
        if (updates := [(f"@{name}", row[f"before_{name}"], row.get(name))
                        for name in ("labels", "from", "to") if f"before_{name}" in row])}
    return changes


def conflicts(body: Json) -> list[Conflict]:
    optional = ("subject", "ours_deletes", "theirs_deletes", "can_join", "suggested_rule",
                "can_keep_both", "ours_takes_back", "theirs_takes_back")
    return [Conflict(row["conflict"], row["kind"], row.get("type", row.get("edge")), row["id"],
                     row["property"], row["base"], row["ours"], row["theirs"], row["message"],
                     row["resolution"] is not None,
                     **{name: row[name] for name in optional if name in row})
            for row in body["conflicts"]]


def _with_totals(body: Json) -> Json:
    """Gives the result of a dry run the counts of a receipt."""
    return body | {f"{noun}_{verb}": sum(each[verb] for each in body.get("changes", ())
                                         if member in each)
                   for noun, member in (("nodes", "type"), ("edges", "edge"))
                   for verb in ("inserted", "updated", "deleted")}


def refresh_receipt(body: Json) -> Receipt:
    for text in body["result_warnings"]:
        _wording.warn(text, errors.QueryWarning)
    made = receipt(_with_totals(body) if body.get("dry_run") and "changes" in body else body)
    vars(made).update(
        outcome=body["outcome"], conflicts=tuple(conflicts({"conflicts": []} | body)),
        changes=tuple(body.get("changes", ())), request=body.get("request"),
        changed_rows=tuple(body.get("changed_rows", ())),
        branch=body.get("branch") if body.get("request") else None)
    return made


def command_merge(run: Callable[[], Any], dry_run: bool = False) -> MergeResult:
    """Runs a command that merges."""
    try:
        body = run()
    except errors.MergeConflictsError as error:
        body = error._values["result"]
        del error._values
        if not dry_run:
            error.conflicts = tuple(each for each in conflicts(body) if not each.resolved)
            raise
    for text in body.get("warnings", ()):
        _wording.warn(text, errors.QueryWarning)
    return MergeResult(
        body["outcome"], receipt(_with_totals(body) if dry_run else body), conflicts(body),
        body["source"], body.get("combined", []),
        body.get("duplicates"), body.get("changes", []), body.get("warnings", []),
        body.get("unlisted_conflicts", 0), body.get("complete"),
        BuiltOn(**body["built_on"]) if "built_on" in body else None, body.get("request"),
        body.get("branch") if "request" in body else None)
