# SPDX-License-Identifier: Apache-2.0
"""Kills `braid serve` while clients write through it. The clients retry through a new server.

A server's calls move between threads, so a verdict rests on the trace of the killed run itself.
"""

import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import os
import re
import signal
import subprocess
import time

import families
import tracing
from program import TIMEOUT_S

import checks
from checks import demand

CONCURRENT = "concurrent"
CLIENTS, WRITES = 4, 3
# Local commands replay a key of the server's clients only as the same actor.
SERVED = {family.name: dataclasses.replace(
    family, name=f"served_{family.name}",
    command=family.command + (["--as", "anonymous"] if family.has_key else []))
    for family in families.FAMILIES if family.name != "init"}


@contextlib.contextmanager
def serving(arena, prefix=()):
    """Yields the address, or None if the server was killed while it started."""
    output, errors = arena.folder / "server.out", arena.folder / "server.err"
    with open(output, "wb") as out, open(errors, "wb") as err:
        process = subprocess.Popen(
            [*prefix, arena.program.binary, "serve", "graph", "--listen", "127.0.0.1:0"],
            cwd=arena.folder, stdin=subprocess.DEVNULL, stdout=out, stderr=err,
            start_new_session=True)
    try:
        deadline, found = time.monotonic() + TIMEOUT_S, None
        while not found and process.poll() is None:
            demand(time.monotonic() < deadline, "works", "the server does not start")
            time.sleep(0.01)
            found = re.search(r"http://(127\.0\.0\.1:\d+)\D", output.read_text())
        demand(found or prefix, "works", f"no server: {errors.read_text()[-500:]}")
        yield found and found[1]
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGTERM)  # the striker ignores it
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(TIMEOUT_S)
        demand(process.returncode == 0, "works",
               f"the server ended with {process.returncode}: {errors.read_text()[-500:]}")
    finally:
        process.kill()
        process.wait()


def run_traced(arena, clients, target):
    """Runs `clients(address)`, and kills the server at the call `target`, if there is one.
    Returns their result and the server's calls."""
    path = arena.folder / "trace"
    aim = tracing.aim_at(target, tracing.KILL, arena.folder) if target else []
    with serving(arena, [tracing.striker, path, tracing.order.get(), *aim, "--"]) as address:
        result = address and clients(address)
    status, calls = tracing.read_trace(path, arena.folder)
    is_killed = any(call.is_struck for call in calls)
    if target and status == 0:
        raise tracing.Missed("the call did not come")
    demand(status == (-signal.SIGKILL if is_killed else 0), "signal",
           f"the server ended with {status}")
    return result, calls


def last_reply(calls):
    return max(i for i, call in enumerate(calls) if tracing.is_message(call))


# --- one client with the write of a family

def through(address, family):
    url = f"http://{address}/graphs/graph"
    return dataclasses.replace(
        family, command=[url if word == "graph" else word for word in family.command])


def deciding_group(calls, family):
    """The number of groups after which the write is present. The last group before the reply must
    have been synced, which a kill cannot show."""
    calls = calls[:last_reply(calls)]
    groups = [i for i, call in enumerate(calls) if tracing.is_group(call)]
    demand(groups, "answered", "before a write to the log")
    synced = [call.path for call in calls[groups[-1]:] if call.kind in ("fdatasync", "fsync")]
    demand(calls[groups[-1]].path in synced, "answered", "before a sync of the log")
    return len(groups) - (family.route == "confirmed")


def must_be_present(calls, needed):
    """None if the kill interrupted the deciding write in another thread."""
    groups = [call for call in calls if tracing.is_group(call) and not call.is_struck]
    if len(groups) < needed:
        return False
    return None if groups[needed - 1].result is None else True


def run_family(arena, subject, target):
    family = SERVED[subject]

    def send(address):
        return arena.program.run(through(address, family).arguments(), arena.folder)

    def retry(_family):
        with serving(arena) as address:
            return arena.retry(through(address, family))

    arena.fresh(family)
    answer, calls = run_traced(arena, send, target)
    if not answer:
        raise tracing.Missed("the call came before the server was ready")
    arena.answer.write_text(answer.out)
    needed = deciding_group(trace(arena, subject) if target else calls, family)
    landed = must_be_present(calls, needed)
    # Only a client that could not send its request may report a definite failure.
    allowed = ["outcome_unknown"] + (["unavailable"] if landed is False else [])
    demand(answer.status == 0 or (target and answer.error in allowed), "typed", answer.err[-500:])
    return calls, arena.settle(family, landed, retry)


# --- several clients at once

# The clients of a branch conflict on one counter, which shows a lost or repeated increment.
STATEMENT = """MATCH (p:Person {slug: 'p0'}) SET p.count = p.count + 1
               CREATE (:Person {slug: $key, name: 'Client'})-[:Knows]->(p)"""
KEYS = [[f"{'side' if client % 2 else 'main'}-{client}-{number}" for number in range(WRITES)]
        for client in range(CLIENTS)]


def branch_of(key):
    return key.partition("-")[0]


def model_with(arena, keys):
    model = arena.model.copy()
    for key in keys:
        image = model[branch_of(key)]
        image.nodes["Person", "p0"]["count"] += 1
        image.put("Person", key, name="Client")
        image.join("Knows", key, "p0")
        model.commit(branch_of(key), key)
    return model


def write_in_turn(address, keys):
    """The receipt of each key that was sent; None for one without a reply, which is the last."""
    receipts = {}
    with (contextlib.closing(http.client.HTTPConnection(address, timeout=TIMEOUT_S)) as connection,
          contextlib.suppress(OSError, http.client.HTTPException)):
        for key in keys:
            receipts[key] = None
            body = {"query": STATEMENT, "params": {"key": key}, "branch": branch_of(key)}
            connection.request("POST", "/graphs/graph/mutate", json.dumps(body),
                               {"Idempotency-Key": key, "Content-Type": "application/json"})
            response = connection.getresponse()
            text = response.read()
            demand(response.status == 200, "works", f"{key}: {text[:500]!r}")
            receipts[key] = json.loads(text)["receipt"]
    return receipts


def write_at_once(address):
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        return {key: receipt for receipts in pool.map(write_in_turn, [address] * CLIENTS, KEYS)
                for key, receipt in receipts.items()}


def present(arena, sent):
    """The writes that a reader sees. Each must be whole."""
    state = checks.rows_now(arena.program, arena.folder)
    keys = {key for key in sent if ["Knows", key, "p0", []] in state[branch_of(key)]}
    checks.check_rows(state, model_with(arena, keys), "after the kill")
    return keys


def settle_concurrent(arena, sent):
    program, folder = arena.program, arena.folder
    seen = present(arena, sent)
    with serving(arena) as address:
        there = present(arena, sent)
        retried, again = write_at_once(address), write_at_once(address)
    demand(seen <= there, "seen", f"{seen - there} were lost in recovery")
    demand(all(retried.values()) and all(again.values()), "works", "a retry got no reply")
    for key, receipt in retried.items():
        demand(not sent.get(key) or sent[key] | {"replayed": True} == receipt, "answered",
               f"{sent.get(key)}, then {receipt}")
        demand(receipt["replayed"] == (key in there) and again[key] == receipt | {"replayed": True},
               "receipt", f"present: {key in there}; {receipt}, then {again[key]}")
    model = model_with(arena, sorted(retried, key=lambda key: retried[key]["version"]))
    checks.check_rows(checks.rows_now(program, folder), model, "after the retries")
    for branch in model.branches:
        checks.check_history(program, folder, model, branch, arena.anchors)
    checks.check_verify(program, folder)
    checks.check_rebuilt(program, folder, model)
    return f"{sum(map(bool, sent.values()))} acknowledged, {len(there)} present"


def run(arena, subject, target=None):
    """Returns the server's calls, and the outcome for the evidence."""
    if subject != CONCURRENT:
        return run_family(arena, subject, target)
    arena.copy_fixture()
    sent, calls = run_traced(arena, write_at_once, target)
    demand(target or all(sent.values()), "works", "an undisturbed server did not reply")
    return calls, settle_concurrent(arena, sent or {})


def trace(arena, subject):
    if ("server", subject) not in arena.traces:
        arena.traces["server", subject], _ = run(arena, subject)
    return arena.traces["server", subject]


def points(arena, subject):
    """A family's points end with the first after its reply. Only CONCURRENT has those of startup
    and shutdown."""
    calls = trace(arena, subject)
    graph = str(arena.folder.resolve() / "graph")
    if subject != CONCURRENT:
        calls = calls[[call.place for call in calls].index("server.out"):]
    calls = [call for call in calls if tracing.is_message(call)
             or (tracing.is_change(call) and call.kind != "openat" and call.path.startswith(graph))]
    end = None if subject == CONCURRENT else last_reply(calls) + 2
    return [(call.label, call) for call in calls[:end]]


def judge(arena, subject, call):
    return run(arena, subject, call)[1]
