# SPDX-License-Identifier: Apache-2.0
"""Makes a command act on the branch or the commit of a view."""

import functools
import re

from . import errors
from ._backend import Options
from ._braid import operation_fields

# These have no field `branch`, and one that takes a revision.
_REVISION_FIELDS = {"show": ("commit",), "tag create": ("at", "from"), "branch create": ("from",)}
_NAMED_BRANCH = ("branch protect", "branch unprotect")
_MUTATION_FIELDS = {"query", "query_file", "merge", "if_commit", "if_version"}
_DESTRUCTIVE = ("erase", "cleanup")

_operations = functools.cache(operation_fields)


def _from_head(revision: object, head: str) -> object:
    if not isinstance(revision, str):
        return revision
    return re.sub(r"^HEAD(?=$|[~^])", lambda _: head, revision)


def _at_commit(operation: str, fields: Options, commit: str) -> Options:
    known = _operations()[operation]
    if operation == "diff":
        return {name: _from_head(value, commit) for name, value in fields.items()}
    if "at" in known and "branch" in known:
        if fields.keys() & {"branch", "domain"}:
            return fields
        return {**fields, "at": _from_head(fields.get("at", commit), commit)}
    if "purpose" in known or operation == "optimize":
        raise errors.ReadOnlyError("a view from at() only reads; create a branch from it")
    if known.keys() & {"branch", "into"}:
        raise errors.UnsupportedError(f"{operation} reads the head of a branch, not one commit",
                                      remedy="call it on a view from on()")
    return fields


def placed(operation: str, given: Options, branch: str, commit: str | None) -> Options:
    """The fields with those that name the view. A field that the caller has given stays."""
    known = _operations().get(operation)
    if known is None:  # the graph reports it
        return given
    if operation in _DESTRUCTIVE:
        raise errors.UnsupportedError(
            f"{operation} acts on every branch, so it does not apply to a view",
            remedy="call it on the graph itself")
    fields = {name: value for name, value in given.items() if value is not None}
    if names := _REVISION_FIELDS.get(operation):
        name = next((name for name in names if name in fields), names[0])
        return {**fields, name: _from_head(fields.get(name, "HEAD"), commit or branch)}
    if commit is not None:
        fields = _at_commit(operation, fields, commit)
    if operation in _NAMED_BRANCH:
        return {"name": branch, **fields}
    is_domain = "query" in known and operation not in ("query", "mutate")
    if is_domain and not fields.keys() & _MUTATION_FIELDS:  # its own data belongs to no branch
        return fields
    name = "into" if "into" in known else "branch"
    if name not in known or fields.keys() & {"into", "branch", "domain"}:
        return fields
    return {**fields, name: branch}
