# SPDX-License-Identifier: Apache-2.0
"""A changed row and a conflict. Exceptions, receipts and notebooks all refer to them."""

from dataclasses import dataclass, field
from typing import Any

from ._vectors import brief_repr, complete_repr

Json = dict[str, Any]


@dataclass(frozen=True)
class Change:
    """A row that was "inserted", "updated" or "deleted". An edge has `source` and `target`."""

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
    """`row` is the id of a node or edge. `property` is None if the whole row is in conflict."""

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
    """The rows by their values, unless a key names them."""
    ours_deletes: str = field(default="", repr=False)
    theirs_deletes: str = field(default="", repr=False)
    can_join: bool = field(default=False, repr=False)
    """Whether `Graph.command("branch join", source=...)` would keep the rows of both sides."""
    suggested_rule: str = field(default="", repr=False)
    """The statement that declares a merge rule for the property, if one seems to fit."""

    __repr__ = brief_repr
    __str__ = complete_repr
