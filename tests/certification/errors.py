# SPDX-License-Identifier: Apache-2.0
"""Calls that fail: one of them, or all of their kind from there on, as on a full or broken disk."""

import json

import crashes
from checks import demand, receipt_in
from tracing import is_change

ROOM = {"write", "pwrite64", "fallocate", "mkdir", "openat", "rename", "fsync", "fdatasync"}
FAULTS = ("EIO", "EIO+", "ENOSPC", "ENOSPC+")


def points(arena, family):
    calls = arena.trace(family)
    return [(f"{call.label} {fault}", (i, fault))
            for i, call in enumerate(calls) if is_change(call)
            for fault in FAULTS if "EIO" in fault or call.kind in ROOM]


def code_of(arena):
    """The code of the struck command's error."""
    text = arena.answer.with_name("errors").read_text(errors="replace")
    try:
        return json.loads(text.splitlines()[-1])["code"]
    except (ValueError, KeyError, IndexError):
        demand(False, "typed", f"no typed error: {text[-300:]!r}")


def judge(arena, family, point):
    """Done, and it is there; or refused by type, and it is not; or nobody can know."""
    index, fault = point
    status = arena.strike(family, index, fault)
    demand(0 <= status <= 6, "signal", f"{family.name} ended with {status}")
    answering = index == crashes.answer_point(arena.trace(family))
    if receipt_in(arena.answer) and not answering:
        demand(status == 0, "typed", f"{family.name} is done, and ended with {status}")
    if status == 0 or answering or receipt_in(arena.answer):
        return arena.settle(family, landed=True)
    if code_of(arena) == "outcome_unknown":
        return arena.settle(family)
    return arena.settle(family, landed=False)
