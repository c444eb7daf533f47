# SPDX-License-Identifier: Apache-2.0
"""What must hold of a graph after any fault, once the fault is gone."""

import collections
import json
import re
import shutil
import struct

import journal
from families import SCHEMA
from model import FORMAT, rows_of
from program import Failed
from tracing import DRAWN

# Every assertion; selftest.py shows each of them red.
NAMES = {
    "signal": "no command ends by a signal",
    "typed": "an error has a code, an answer is JSON",
    "works": "what is asked after the fault succeeds",
    "state": "rows, keys, schemas, tags, branches and commits are all of before, or all of after",
    "seen": "a reader sees the change if it is there, and otherwise does not",
    "answered": "what was answered before the fault is there, with that receipt",
    "receipt": "the retry with the same key gives the receipt; again, the same one",
    "decided": "the fault's place decides whether the change is there",
    "chain": "the log's hashes line up, for a reader that shares no code; old commits keep theirs",
    "outbox": "one event a commit, in their order, without a hole, each naming its branch's last",
    "format": "the graph has the current format before the log has a new record",
    "time": "no commit is older than one before it",
    "takeover": "the next writer finishes what was confirmed, and clears away what was not",
    "verify": "verify finds nothing",
    "silent": "a flipped bit is found by verify, or changes nothing that anybody reads",
    "strays": "after optimize and cleanup there are the files of an undisturbed run",
    "rebuilt": "the state, made again from nothing, has the same rows, keys, branches and receipt",
}

# A process that ends while it makes a reserve leaves that to the next writer (docs/formats/log.md).
LOG_FILE = re.compile(r"\d{20}\.seg|spare\.seg|reserve\.(seg|tmp)")
KEYS = "the key-value store"  # stands beside the branches in what rows_now() gives
REVISIONS = "schemas, tags and the pending merge"  # likewise


def demand(holds, name, text):
    if not holds:
        raise Failed(name, text)


def rows_now(program, folder, branch=None, with_keys=False, with_revisions=False):
    """{branch: its rows}, of one branch or of all; those not asked for are None. No graph: None."""
    answers = [program.run(["branch", "list", "graph", "--json"], folder)]
    if answers[0].error == "not_found":
        return None
    demand(answers[0].status == 0, "works", answers[0].err[:500])
    state = dict.fromkeys(row["branch"] for row in answers[0].json["rows"])
    for name in state:
        if branch in (None, name):
            answers.append(program.ask(["export", "graph", "--branch", name, "--json"], folder))
            state[name] = rows_of(json.loads(line) for line in answers[-1].out.splitlines())
    if with_revisions:
        state[REVISIONS] = revisions_now(program, folder, list(state), answers)
    if with_keys:
        state[KEYS] = keys_now(program, folder, answers)
    return state


def keys_now(program, folder, answers):
    """[((namespace, key), value)] in their order. `answers` gets those of the commands."""
    answers.append(program.ask(["kv", "namespaces", "graph", "--json"], folder))
    keys = []
    for name in [row["namespace"] for row in answers[-1].json["rows"]]:
        answers.append(program.ask(["kv", "scan", "graph", "--namespace", name, "--json"], folder))
        keys += [((name, row["key"]), row["value"]) for row in answers[-1].json["rows"]]
    return keys


def declarations(schema):
    """Each property with its type, whatever the layout and order of the text."""
    return sorted(re.findall(r"\w+: [\w?]+", schema))


def revisions_now(program, folder, branches, answers):
    """As expected_revisions() gives them. `answers` gets those of the commands."""
    found = []
    for name in sorted(branches):
        answers.append(program.ask(["schema", "show", "graph", "--branch", name, "--json"], folder))
        found.append(("schema", name, declarations(answers[-1].json["schema"])))
    answers.append(program.ask(["tag", "list", "graph", "--json"], folder))
    found += [("tag", row["tag"], row["version"]) for row in answers[-1].json["rows"]]
    pending = program.run(["branch", "conflicts", "graph", "--json"], folder)
    if pending.error == "not_found":
        return found
    demand(pending.status == 0, "works", pending.err[:500])
    answers.append(pending)
    values = [one["resolution"]["value"] for one in pending.json["conflicts"]
              if one["resolution"]]
    return [*found, ("pending", pending.json["merging"], values)]


def expected_revisions(model):
    schemas = [("schema", name, declarations(model[name].schema or SCHEMA))
               for name in sorted(model.branches)]
    tags = [("tag", *tag) for tag in sorted(model.tags.items())]
    return schemas + tags + ([("pending", *model.pending)] if model.pending else [])


def expected_rows(model, branch=None, with_keys=False, with_revisions=False):
    """As rows_now() gives them. No model: no graph."""
    if model is None:
        return None
    keys = {KEYS: sorted(model.keys.items())} if with_keys else {}
    revisions = {REVISIONS: expected_revisions(model)} if with_revisions else {}
    return {name: image.rows() if branch in (None, name) else None
            for name, image in model.branches.items()} | keys | revisions


def check_rows(state, model, when, branch=None, with_keys=False, with_revisions=False):
    expected = expected_rows(model, branch, with_keys, with_revisions)
    if state != expected:
        raise Failed("state", f"{when}: {difference(state, expected)}")


def difference(state, expected):
    """A few words about the first difference, for a person."""
    if state is None or expected is None or set(state) != set(expected):
        return f"branches {state and sorted(state)}, expected {expected and sorted(expected)}"
    name = next(name for name in expected if state[name] != expected[name])
    missing = [row for row in expected[name] if row not in state[name]]
    surplus = [row for row in state[name] if row not in expected[name]]
    return (f"rows of {name}: {len(missing)} missing, {len(surplus)} too many: "
            f"{str(missing[:1] + surplus[:1])[:300]}")


def check_rebuilt(program, folder, model):
    """The state is derived from the log and the fragments."""
    shutil.rmtree(folder / "graph/state")
    more = {"with_keys": model.uses_keys, "with_revisions": model.has_revisions}
    state = rows_now(program, folder, **more)
    expected = expected_rows(model, **more)
    if state != expected:
        raise Failed("rebuilt", difference(state, expected))


def check_journal(folder, model):
    """Reads the log without Braid; gives its records. It has the events and times of the model's
    commits, of all branches."""
    try:
        records = journal.read(folder)
    except (AssertionError, ValueError, IndexError, KeyError, struct.error) as error:
        raise Failed("chain", f"the independent reader says: {error}") from None
    check_records(records, model)
    demand(format_of(folder) in (model.format, FORMAT), "format", str(format_of(folder)))
    return records


def check_records(records, model):
    kinds = [kind for _, kind in model.key_history]
    for name, fault in (("outbox", journal.fault_of_events(records, model.version)),
                        ("outbox", journal.fault_of_key_events(records, kinds)),
                        ("time", journal.fault_of_times(records))):
        demand(not fault, name, fault)
    keys = journal.keys_of(records)
    demand(keys == model.keys, "state", f"the log has the keys {keys}")
    found = journal.revisions_of(records)
    versions = {key: version for image in model.branches.values() for key, version in image.history}
    expected = journal.Revisions(
        sorted(model.branches), {versions[key]: source for key, source in model.merges.items()},
        model.tags, model.pending)
    demand(found == expected, "state", f"the log has {found}, expected {expected}")


def format_of(folder):
    found = re.match(rb"braid graph\nformat: (\d+)\n", (folder / "graph/FORMAT").read_bytes())
    return found and int(found[1])


def stamp(folder, number):
    path = folder / "graph/FORMAT"
    path.write_text(re.sub(r"format: \d+", f"format: {number}", path.read_text()))


def check_format(folder, fixture):
    """Judges the graph as the fault left it, since the next writer could put the format right."""
    added = journal.read_survivors(folder).keys() - journal.read(folder, store=fixture).keys()
    demand(not added or format_of(folder) == FORMAT, "format",
           f"{format_of(folder)}, and the log has the new records {added}")


def check_key_history(program, folder, model, records):
    """The key-value commits are those of the model, and those that the log has."""
    listed = program.ask(["log", "graph", "--domain", "kv", "--json"], folder).json["rows"][::-1]
    keys = [row["key"] for row in listed]
    demand(keys == [key for key, _ in model.key_history], "state", f"key-value commits {keys}")
    demand([(row["position"], row["record_hash"]) for row in listed]
           == [(position, record.hash) for position, record in records.items() if record.effects],
           "chain", "hashes of the key-value commits")


def check_history(program, folder, model, branch, anchors):
    """The branch's commits are those of the model, each with its parents; old ones are as they were
    (`anchors`); a reader that shares no code finds the same. Gives their hashes by key."""
    records = check_journal(folder, model)
    listed = program.ask(["log", "graph", "--branch", branch, "--json"], folder).json["rows"][::-1]
    keys = [(row["key"], row["version"]) for row in listed]
    demand(keys == model[branch].history, "state", f"commits {keys}")
    commits = {record.version: record.commit for record in records.values()}
    parents = []
    for row in listed:
        if row["key"] in model.merges:
            parents.append(commits.get(model.merges[row["key"]]))
        demand(row["parents"] == parents, "chain", f"parents of {row['key']}")
        parents = [row["commit"]]
        record = records.get(row["position"])
        demand(record and record.hash == row["record_hash"], "chain", f"hash of {row['key']}")
        sequences = [event.sequence for event in record.events if not event.domain]
        demand(sequences == [row["sequence"]], "outbox",
               f"{row['key']} says {row['sequence']}, its events are {record.events}")
        demand(anchors.get(row["key"], row["record_hash"]) == row["record_hash"], "chain",
               f"{row['key']} was changed")
        demand(bool(record.effects) == (row["key"] in dict(model.key_history)), "state",
               f"rows and keys of {row['key']} are not in one record")
    if model.uses_keys:
        check_key_history(program, folder, model, records)
    return {row["key"]: row["record_hash"] for row in listed}


def check_verify(program, folder):
    answer = program.run(["verify", "graph", "--json"], folder)
    demand(answer.status == 0 and answer.json["findings"] == [], "verify",
           (answer.out or answer.err)[:500])


def inventory(folder):
    """How many files of each kind there are outside of `state` and `log`; strange ones by name."""
    counts = collections.Counter()
    graph = folder / "graph"
    for path in graph.rglob("*"):
        name = str(path.relative_to(graph))
        if path.is_dir() or name.startswith("state/"):
            continue
        if re.match(r"checkpoints/\d+/", name):  # a repeated command makes a second one
            counts["checkpoints/*"] = 1
        elif name.startswith("archive/"):  # only the number of images is fixed
            kind = f"archive/*{path.suffix}"
            counts[kind] = counts[kind] + 1 if path.suffix == ".image" else 1
        elif name.startswith("log/"):
            name = "log/*" if LOG_FILE.fullmatch(path.name) else name
            counts[name] = 1
        else:
            counts[re.sub(r"-\d+\.", "-N.", DRAWN.sub("*", name))] += 1
    return counts


def tidy(program, folder):
    """The files that are left when everything was folded and cleaned up."""
    program.ask(["optimize", "graph", "--all", "--json"], folder)
    program.ask(["cleanup", "graph", "--keep", "1", "--yes", "--json"], folder)
    return inventory(folder)


def stored_part(family, answer):
    """What a retry must repeat. A cleanup removes the resolved conflicts, the commits that a
    revert or cherry-pick compared, and what an undo found about later work. The retry warns."""
    unstored = {"conflicts"} if family.source else {"conflicts", "base", "source", "warnings"}
    if family.name == "revert":
        unstored |= {"complete", "built_on"}
    return {name: value for name, value in answer.items() if name not in unstored}


def receipt_in(path):
    """What the struck command answered; None if it did not come to that."""
    try:
        return json.loads(path.read_text())
    except (OSError, ValueError):
        return None
