# SPDX-License-Identifier: Apache-2.0
"""errors.md, from the list of codes in the source and the exceptions of the Python package."""

import json
import re

from reference.markdown import Page, SourceError, code, link, table
from reference.product import ROOT, Product
from reference.python_api import import_package

_HEADER, _STATUSES = "include/braid/error.h", "src/base/util/error.cc"
_ADVICE = {
    "invalid": "Correct the request",
    "denied": "Obtain permission",
    "not_found": "Check the name or id",
    "conflict": "Read the current data, then decide",
    "fenced": "Stop writing",
    "unavailable": "Retry with the same idempotency key",
    "exhausted": "Free resources, or ask for less",
    "gone": "Use a newer version, or start again from a baseline",
    "corrupt": "Check the disk, then verify and repair the graph",
}
_MEANINGS = {
    "bad_request": "An argument or the request as a whole is not valid.",
    "parse_error": "A statement, schema or input file has a syntax error.",
    "type_error": "A value or expression has the wrong type, or names what the schema lacks.",
    "mixed_mutation": "A `.gq` mutation both deletes and inserts or updates. Split it in two.",
    "unsupported": "The feature is not available in this language, build or place.",
    "constraint_violation": "The rows would violate the schema or a declared constraint.",
    "confirmation_required": "The request would lose data or change many rows, and needs a "
                             "confirmation such as `--yes`.",
    "unauthenticated": "The credentials are missing, invalid or expired.",
    "denied": "The policy does not allow this actor to perform the action.",
    "permission": "The operating system or the storage service refused access to Braid itself.",
    "not_found": "The graph, branch, revision, file or other object does not exist.",
    "read_set_changed": "A concurrent commit changed what the transaction read. Run the whole "
                        "transaction again.",
    "key_conflict": "A row with this key or id exists.",
    "merge_conflicts": "A merge, revert, cherry-pick or refresh has unresolved conflicts. The "
                       "target is unchanged.",
    "schema_conflict": "Two schemas cannot be merged, or the schema does not fit a policy or a "
                       "deployment.",
    "idempotency_conflict": "The idempotency key belongs to a different request, which is "
                            "committed or in progress.",
    "stale_version": "The branch or scope is not at the version that the write requires.",
    "already_exists": "A graph, branch, tag or other object has this name.",
    "precondition_failed": "A condition of the request does not hold, such as the expected commit "
                           "or the approvals of a merge request.",
    "stale_fence": "The fencing token or the lease is outdated.",
    "stale_outbox_lease": "The outbox consumer no longer holds the lease of these events.",
    "outbox_order_gap": "The acknowledged outbox events do not continue at the consumer's cursor.",
    "fenced": "Another writer has taken over the graph, or its files were replaced.",
    "busy": "A limit on concurrent requests is reached, or a write with the same key is running.",
    "tenant_quota": "The tenant of a work queue has reached its limit of valid leases.",
    "locked": "Another process holds the write lock of the graph.",
    "outcome_unknown": "The write may have been committed. Repeat it with the same key.",
    "unavailable": "A server, a storage service or a resource is not available at the moment.",
    "deadline_exceeded": "The time limit of the request has passed.",
    "cancelled": "The request was cancelled.",
    "resource_limit": "The request exceeds a limit, such as that of its memory or its size.",
    "no_space": "The disk or the storage service is full.",
    "read_only": "The graph, the view or the storage cannot be written.",
    "history_reclaimed": "The requested version has expired, and `cleanup` has removed it.",
    "feed_gap": "The change feed cannot continue at this cursor. Start again from a baseline.",
    "key_expired": "The request was applied, but `cleanup` has removed the data of its receipt.",
    "corrupt": "Stored data is damaged or missing.",
    "format_mismatch": "The graph or backup has a format that this version of Braid cannot read.",
    "io_error": "The operating system could not read or write a file.",
    "internal": "Braid has met a fault of its own, which is a bug.",
}


def _kind(constant: str) -> str:
    return re.sub(r"(?<=.)(?=[A-Z])", "_", constant).lower()


def _exit_statuses() -> dict[str, str]:
    function = (ROOT / _STATUSES).read_text("utf-8").partition("int exit_status_of(")[2]
    return {_kind(constant): status for constant, status in re.findall(
        r"case ErrorKind::k(\w+):(?=.*?return (\d+);)", function.partition("\n}")[0], re.DOTALL)}


def write(product: Product) -> str:
    errors = import_package(product).errors
    header = (ROOT / _HEADER).read_text("utf-8")
    rows = [(name, _kind(constant), status)
            for name, constant, status in re.findall(r"X\((\w+), k(\w+), (\d+)\)", header)]
    statuses = _exit_statuses()
    if unmatched := (_MEANINGS.keys() ^ {row[0] for row in rows}) | (_ADVICE.keys() ^ statuses):
        raise SourceError(f"tools/reference/error_codes.py and {_HEADER} differ in "
                          + ", ".join(sorted(unmatched)))
    page = Page(
        "Error codes", f"`{_HEADER}` and `tools/reference/error_codes.py`",
        "Every error has one of these codes, which are stable. Each code belongs to a kind, which "
        "tells the caller what to do. [Errors](../user/interfaces/errors.md) explains the form of "
        "an error, and when a failed write may have had an effect.")
    page.add(table(["Kind", "What to do", "Exit status", "Codes"], (
        [code(kind), advice, statuses[kind],
         ", ".join(link(name) for name, own, _ in rows if own == kind)]
        for kind, advice in _ADVICE.items())),
        "A command line that cannot be parsed has the code `usage` and the exit status 2.")
    for name, kind, status in sorted(rows):
        body = json.dumps({"code": name, "kind": kind, "error": ""}).encode()
        exception = link(type(errors.from_response(body)).__name__, page="python.md")
        page.heading(2, name)
        page.add(_MEANINGS[name], table(["Kind", "Exit status", "HTTP status", "Python exception"],
                                        [[code(kind), statuses[kind], status, exception]]))
    return page.text()
