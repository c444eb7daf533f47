# SPDX-License-Identifier: Apache-2.0
"""Each step of a scenario is killed before each change to a format file, a data file or a log, and
before it prints its result. One case covers all these points of one step."""

import shutil

import scenarios
import tracing
from trial import Trial

from checks import demand

PLACES = ("FORMAT", "objects", "answer")
CLUSTER_PLACES = ("staging/*", "graphs/*/FORMAT")


def why_not(arena):
    is_built = (arena.program.examples / scenarios.EXAMPLE).exists()
    return None if is_built else f"needs {scenarios.EXAMPLE} beside the binary"


def points(_arena, name):
    return [(f"step {index + 1}", index)
            for index, step in enumerate(scenarios.STEPPED[name].steps) if step.is_killed]


def is_target(trial, call):
    return call.thread == 0 and (
        trial.is_in_log(call) or call.head.startswith(tracing.GROUP)
        or call.place.startswith(PLACES) or call.place.endswith(CLUSTER_PLACES))


def settle(trial, landed):
    """Returns the state that the kill left."""
    step = trial.step
    if trial.scenario.cleans_up:
        trial.ask("cleanup graph --keep 1 --yes")
    state = trial.state()
    allowed = [*step.between, step.after] if landed else [trial.before]
    if not trial.scenario.cleans_up and trial.scenario.store == "graph":
        allowed.append(trial.before)  # until a writer has recovered the log
    demand(state in allowed, "state", f"after the kill: {state}")
    if state in step.between:
        trial.save("killed")
        trial.ask(step.resume)
        trial.check_state(step.after, "after resuming")
        trial.restore("killed")
    replayed = trial.send()["replayed"]
    demand(step.between or replayed == landed, "decided", f"replayed is {replayed}")
    trial.check_state(step.after, "after the retry")
    trial.check_log(step.events)
    trial.check_files()
    return state


def judge(arena, name, index):
    """Returns the number of kills."""
    trial = Trial(arena, scenarios.STEPPED[name], index)
    commit, answer = trial.commit_point(), trial.boundary_point("after_commit_before_ack")
    states = [settle(trial, trial.kill_at_boundary("after_rows_before_metadata"))]
    for at, call in enumerate(trial.calls):
        if not is_target(trial, call):
            continue
        try:
            trial.kill(at)
        except tracing.Missed:  # a background thread may seal the log first
            if at in (commit, answer):
                raise
            continue
        states.append(settle(trial, at > commit))
    if any(state not in states for state in trial.step.between):
        raise tracing.Missed("no kill left one of the intermediate states")
    shutil.rmtree(trial.folder)
    return len(states)
