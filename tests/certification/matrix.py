# SPDX-License-Identifier: Apache-2.0
"""Each mutation family is killed at the four commit boundaries, and has two control cases."""

import json
import shutil

import crashes
import scenarios
from trial import Trial

from checks import demand

CHECKS = ["state", "version", "receipt", "audit_chain", "outbox_order", "outbox_cursor",
          "projections_rebuilt"]
PROJECTIONS = ("changes", "audit")


def domain_of(scenario):
    """The stream of the step's last event; empty for that of the graph."""
    kind = scenario.steps[0].events[-1]
    return "" if kind == scenarios.ROWS else kind.partition(".")[0]


def stream_option(trial):
    domain = domain_of(trial.scenario)
    return domain and f"--domain {domain}"


def consume(trial):
    store = trial.scenario.store
    claim = trial.ask(f"outbox claim {store} --consumer c --lease 1h {stream_option(trial)}")
    if claim["events"]:
        trial.ask(f"outbox ack {store} --consumer c --epoch {claim['epoch']}")
    return claim["events"]


def enable_projections(trial):
    for name in PROJECTIONS:
        trial.ask(f"projection enable {trial.scenario.store} {name}")


def add_followers(trial):
    """A consumer and projections that have seen everything before the write."""
    consume(trial)
    enable_projections(trial)


def check_retry(trial, landed, answered):
    receipt = trial.send()
    demand(receipt["replayed"] == landed, "decided", f"the retry gives {receipt}")
    first, replay = (answered, receipt) if answered else (receipt, trial.send())
    demand(replay == first | {"replayed": True}, "receipt", f"{first}, then {replay}")
    return receipt


def check_history(trial, receipt, events):
    """The program lists the commit once, with the hash and version that the log has."""
    rows = trial.ask(f"log {trial.scenario.store} {stream_option(trial)}")["rows"]
    own = [row for row in rows if row["position"] not in trial.earlier_records]
    records = trial.records()
    demand(own and all(row["record_hash"] == records[row["position"]].hash for row in rows),
           "chain", "the listed hashes are not those of the log")
    is_multi_graph = trial.scenario is scenarios.MULTI_GRAPH
    if is_multi_graph or (trial.scenario.store == "graph" and not events[0].domain):
        version = (receipt["graphs"][0] if is_multi_graph else receipt)["version"]
        demand(int(version) == events[0].version, "receipt",
               f"{receipt} does not have the version of {events[0]}")
    return own[-1]


def check_consumer(trial, events):
    expected = [(event.sequence, event.kind) for event in events
                if event.domain == domain_of(trial.scenario)]
    found = [(event["sequence"], event["kind"]) for event in consume(trial)]
    demand(found == expected, "outbox", f"the consumer received {found}, expected {expected}")
    return expected[-1][0]


def derived(trial):
    store = trial.scenario.store
    changes = trial.program.ask(["projection", "changes", store], trial.folder).out
    return {"changes": [json.loads(line) for line in changes.splitlines()],
            "audit": trial.ask(f"projection audit {store}")["rows"],
            "cursors": [row["cursor"] for row in trial.ask(f"outbox status {store}")["rows"]]}


def check_rebuilt(trial, receipt, commit, cursor):
    trial.ask(f"projection advance {trial.scenario.store}")
    followed = derived(trial)
    demand(followed["cursors"] == [cursor], "outbox", f"cursors {followed['cursors']}")
    versions = [event.version for record in trial.records().values() for event in record.events
                if not event.domain]
    demand([row["version"] for row in followed["changes"]] == versions
           and [row["position"] for row in followed["audit"]].count(commit["position"]) == 1,
           "state", "a projection does not have each commit once")
    for name in ("state", "projections"):
        shutil.rmtree(trial.folder / trial.scenario.store / name)
    enable_projections(trial)
    demand(derived(trial) == followed, "rebuilt", "the projections or the cursor differ")
    demand(trial.send() == receipt | {"replayed": True}, "rebuilt", "the receipt differs")
    trial.check_state(trial.step.after, "after the rebuild", "rebuilt")


def settle(trial, landed, answered=None):
    step = trial.step
    trial.ask(trial.scenario.recover)
    trial.check_state(step.after if landed else trial.before, "after the restart")
    trial.check_log(step.events if landed else ())
    receipt = check_retry(trial, landed, answered)
    trial.check_state(step.after, "after the retry")
    events = trial.check_log(step.events)
    trial.check_files()
    commit = check_history(trial, receipt, events)
    check_rebuilt(trial, receipt, commit, check_consumer(trial, events))


def trial_of(arena, family):
    if family not in arena.trials:
        arena.trials[family] = Trial(arena, scenarios.MATRIX[family], 0, add_followers)
    return arena.trials[family]


def judge(arena, family, name):
    trial, answered = trial_of(arena, family), None
    if name in crashes.BOUNDARIES:
        landed = trial.kill_at_boundary(name)
    else:
        trial.restore()
        landed = name == "undisturbed"
        answered = trial.send() if landed else trial.refuse()
    settle(trial, landed, answered)
    return landed


def summary(cases):
    """For the evidence. A family is certified if its boundaries and both controls have passed."""
    passed = {(case["subject"], case["point"]) for case in cases
              if case["part"] == "matrix" and case["result"] == "passed"}
    families = {}
    for family in scenarios.MATRIX:
        is_whole = all((family, point) in passed for point, _ in crashes.boundaries(None, family))
        families[family] = "certified" if is_whole else "not_certified"
    return {"boundaries": crashes.BOUNDARIES, "checks": CHECKS, "families": families}
