# SPDX-License-Identifier: Apache-2.0
"""A changed row and a conflict. Exceptions, receipts and notebooks all refer to them."""

from dataclasses import dataclass, field
from typing import Any

from ._vectors import brief_repr, complete_repr

Json = dict[str, Any]


@dataclass(frozen=True)
class Change:
    """One changed node or edge of a `Diff`.

    Attributes:
        kind: `"inserted"`, `"updated"` or `"deleted"`.
        type, id: The type and the id of the row.
        before: Its earlier properties, or None if it was inserted.
        after: Its later properties, or None if it was deleted.
        changed: The names of the properties that an update changed.
        source, target: The ids of an edge's endpoints. They are None for a node.
    """

    kind: str
    type: str
    id: str
    before: Json | None
    after: Json | None
    changed: list[str]
    source: str | None
    target: str | None

    __repr__ = brief_repr
    __str__ = complete_repr


@dataclass(frozen=True)
class Conflict:
    """One conflict of a merge, revert, cherry-pick or refresh.

    Attributes:
        id: The id of the conflict, for `Graph.resolve`.
        kind: Its cause, such as `"divergent_update"` or `"delete_vs_update"`.
        type, row: The type and the id of the node or edge.
        property: The property, or None if the whole row is in conflict.
        base, ours, theirs: The values in the common ancestor, the target and the source.
        message: A description for people.
        resolved: Whether a strategy or a resolution has answered it.
        subject: The rows by their values, unless a key names them.
        ours_deletes, theirs_deletes: What the choice of that side would delete.
        can_join: Whether `braid branch join` would keep the rows of both sides.
        suggested_rule: The statement that declares a merge rule for the property, if one seems to
            fit.
        can_keep_both: Whether `braid.BOTH` can resolve it.
        ours_takes_back, theirs_takes_back: If so, the other side's changes that each choice drops.
    """

    id: str
    kind: str
    type: str
    row: str | None
    property: str | None
    base: Any
    ours: Any
    theirs: Any
    message: str
    resolved: bool
    subject: str = field(default="", repr=False)
    ours_deletes: str = field(default="", repr=False)
    theirs_deletes: str = field(default="", repr=False)
    can_join: bool = field(default=False, repr=False)
    suggested_rule: str = field(default="", repr=False)
    can_keep_both: bool = field(default=False, repr=False)
    ours_takes_back: list[str] = field(default_factory=list, repr=False, hash=False)
    theirs_takes_back: list[str] = field(default_factory=list, repr=False, hash=False)

    __repr__ = brief_repr
    __str__ = complete_repr
