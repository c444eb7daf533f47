# SPDX-License-Identifier: Apache-2.0
"""The parts of the certification: what each strikes, where, and how it judges."""

import dataclasses
import typing

import clocks
import crashes
import errors
import flips
import large
import matrix
import power
import recoveries
import scenarios
import selftest
import servers
import steps
import streams
import takeover
from families import FAMILIES

BY_NAME = {family.name: family for family in FAMILIES}
# --quick leaves out what goes the same way as another family, and the large load, which takes
# seconds each time: that is in `takeover` alone.
QUICK = [name for name in BY_NAME if name not in {
    "schema_index", "load_indexed",
    "insert_edges", "update_edges", "load_merge", "load_staged_edges", "load_confirmed",
    "fenced", "kv_put", "kv_cas", "kv_delete_absent", "kv_batch_staged", "kv_delete",
    "kv_batch_later", "kv_batch_staged_later", "merge", "merge_schema", "merge_manual",
    "merge_staged", "resolve", "tag_create", "revert", "cherry_pick"}]


def never(_arena):
    return None


@dataclasses.dataclass
class Part:
    subjects: list
    points: typing.Callable          # (arena, subject): [(label, point)]
    judge: typing.Callable           # (arena, subject, point): what was found, for the evidence
    is_sampled: bool = True
    is_raced: bool = False           # its points are calls, of the background too
    quick: list = None               # the subjects that --quick takes; None: all
    why_not: typing.Callable = never  # the reason why this machine cannot run it

    def subjects_for(self, is_quick):
        return self.quick if is_quick and self.quick is not None else self.subjects


def of_families(module_points, judge, names=tuple(BY_NAME), quick=QUICK, **fields):
    return Part(list(names),
                lambda arena, name: module_points(arena, BY_NAME[name]),
                lambda arena, name, point: judge(arena, BY_NAME[name], point),
                quick=quick, **fields)


PARTS = {
    "matrix": Part(list(scenarios.MATRIX), crashes.boundaries, matrix.judge, is_sampled=False,
                   quick=[]),
    "steps": Part(list(scenarios.STEPPED), steps.points, steps.judge, is_sampled=False, quick=[],
                  why_not=steps.why_not),
    "boundaries": of_families(crashes.boundaries, crashes.judge_boundary, is_sampled=False),
    "takeover": of_families(takeover.points, takeover.judge, is_sampled=False,
                            names=[f.name for f in FAMILIES if f.route != "inline"],
                            quick=["load_staged", "load_confirmed"]),
    "recoveries": Part(list(recoveries.SUBJECTS), recoveries.points, recoveries.judge,
                       quick=["abandoned", "refused"]),
    "large": Part(list(large.SIZES), large.points, large.judge, is_sampled=False, quick=["120MB"]),
    "kills": of_families(crashes.kills, crashes.judge_kill, is_raced=True),
    "server": Part([servers.CONCURRENT, *servers.SERVED], servers.points, servers.judge,
                   quick=[servers.CONCURRENT, "cypher", "load_staged", "merge_delete"]),
    "errors": of_families(errors.points, errors.judge, is_raced=True),
    "power": of_families(power.points, power.judge, why_not=power.why_not, is_raced=True,
                         quick=QUICK[::4]),
    "clocks": of_families(clocks.points, clocks.judge, why_not=clocks.why_not,
                          quick=QUICK[::4]),
    "streams": Part(["two_branches"], streams.points, streams.judge, is_raced=True),
    "flips": Part(list(flips.SUBJECTS), flips.points, flips.judge),
    "selftest": Part(["harness", "striker"], selftest.points, selftest.judge, is_sampled=False),
}
