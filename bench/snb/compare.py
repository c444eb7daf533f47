# SPDX-License-Identifier: Apache-2.0
"""Runs the same Cypher on Braid, Kùzu and Ladybug, checks the answers and prints the times.

docs/user/start/speed.md describes the states and the method. The data and databases in DIRECTORY
are made on first use. Needs the targets braid and braid_python, and the packages of bench/peers.
"""

import argparse
import collections
import itertools
import re
import statistics
import sys
import tempfile
from pathlib import Path

import dataset
import hub
import official
from systems import PACKAGES, PEERS, Json, System, are_same_rows
from workload import Query, Writes, own_queries

SUITES = ["ldbc", "lsqb", "hub", *official.FILES]
STATES = ["commit", "unflushed", "schemaless", "load"]
GRAPH_TITLES = {"braid": "typed", "schemaless": "schemaless"}
BRANCHES = [f"agent-{i}" for i in range(10)]
COMMITS_PER_QUERY = 5
UNFLUSHED_COMMITS = 5000
BRANCH_COMMITS = 100
# A request, with the title and state for which its answer counts, if any.
Plan = list[tuple[tuple[str, str] | None, Json]]
Answers = dict[tuple[str, str], Json]


def prepare_data(directory: Path, suite: str, scale: int) -> Path:
    data = directory.resolve() / f"{suite}-{scale}" / "data"
    if (data / "copy.cypher").exists():
        return data
    if suite == "hub":
        hub.write(data)
    elif suite in official.FILES:
        official.write(prepare_data(directory, "ldbc", scale), suite, data)
    else:
        dataset.write(PEERS / f"node_modules/kuzu/kuzu-source/dataset/{suite}-sf01", scale, data)
    return data


def run_plan(system: System, plan: Plan) -> Answers:
    answers: Answers = {}
    for (key, _), answer in zip(plan, system.ask([request for _, request in plan]), strict=True):
        if key is None:
            if "error" in answer:
                print(f"{system.name}: {answer['error'][:200]}", file=sys.stderr)
        elif key not in answers or "error" in answer:
            answers[key] = answer
        elif "error" not in (half := answers[key]):
            answers[key] = {"ms": half["ms"] + answer["ms"],
                            "rows": [[half["rows"][0][0] + answer["rows"][0][0]]]}
    return answers


def warm_plan(system: System, query: Query, state: str, places: list[Json]) -> Plan:
    """Runs the query once in each place, and then times it while the places take turns."""
    steps = [{**step, **place} for step in query.steps() for place in places]
    first = {"steps": steps[-len(places):]}
    start: Plan = [(None, first)]
    if state == "warm":
        start = [((query.title, "first"), first),
                 ((query.title, "next"), {"steps": query.next_steps()})]
    return [*start, ((query.title, state), {"steps": steps, "repeat_ms": system.options.warm_ms})]


def commit_plan(system: System, parts: list[list[Query]]) -> Plan:
    """Every system makes the same commits, also for a query that it cannot run."""
    writes = Writes(system.folder / "data")
    plan: Plan = []
    for queries in parts:
        commits = [writes.activity() for _ in range(COMMITS_PER_QUERY)]
        if not queries:
            plan.append((None, {"steps": commits}))
            continue
        pairs = zip(commits, itertools.cycle(queries[0].steps()))
        plan.append(((queries[0].title, "commit"), {"steps": [*itertools.chain(*pairs)]}))
        plan += [((half.title, "commit"), {"steps": half.steps()}) for half in queries[1:]]
    return plan


def unflushed_plan(system: System, queries: list[Query]) -> Plan:
    """Each branch and the past commit have the rows that a peer has after the same commits."""
    def reads(state: str, places: list[Json]) -> Plan:
        return [entry for query in queries for entry in warm_plan(system, query, state, places)]

    writes = Writes(system.folder / "data")
    commits = list(itertools.islice(writes.mixture(), UNFLUSHED_COMMITS))
    if system.is_peer:
        return [(None, {"steps": commits}), *reads("unflushed", [{}])]
    last = [{**step, "branch": branch}
            for step in commits[-BRANCH_COMMITS:] for branch in ["main", *BRANCHES]]
    return [(None, {"steps": commits[:-BRANCH_COMMITS]}),
            (None, {"branches": BRANCHES, "steps": last}),
            *reads("unflushed", [{}]),
            *reads("branches", [{"branch": branch} for branch in BRANCHES]),
            (None, {"steps": [writes.activity() for _ in range(BRANCH_COMMITS)]}),
            *reads("past", [{"revision": f"main~{BRANCH_COMMITS}"}])]


def measure(system: System, queries: list[Query]) -> Answers:
    answers: Answers = {}
    parts: list[list[Query]] = []
    for query in queries:
        parts.append([])
        if system.is_peer and query.title in official.WRONG_IN_PEERS:
            continue
        # A peer can take minutes for a count over two labels. It then gets one query for each.
        for tried in filter(None, [[query], query.halves() if system.is_peer else []]):
            answers |= run_plan(system, [entry for part in tried
                                         for entry in warm_plan(system, part, "warm", [{}])])
            if "error" not in answers[query.title, "warm"]:
                parts[-1] = tried
                break
    if "commit" in system.options.states:
        answers |= run_plan(system, commit_plan(system, parts))
    if "unflushed" in system.options.states:
        answers |= run_plan(system, unflushed_plan(system, [*itertools.chain(*parts)]))
    return answers


def are_same_answers(title: str, ours: Json, theirs: Json) -> bool:
    return "rows" in ours and "rows" in theirs and are_same_rows(
        *(official.with_ties_ordered(title, each["rows"]) for each in (ours, theirs)))


def report(answers: dict[str, Answers], graph: str, ratios: dict[str, list[float]]) -> int:
    """Prints a table, adds to each state's ratios, and returns the number of Braid's failures."""
    states = list(dict.fromkeys(state for _, state in answers["braid"]))
    print(" " * 36 + "".join(f"{state:>10}{'ratio':>8} " for state in states))
    failed = 0
    for title in dict.fromkeys(title for title, _ in answers["braid"]):
        line = f"{title:36}"
        notes: dict[str, str] = {}
        for state in states:
            key = title, "unflushed" if state in ("branches", "past") else state
            ours = answers[graph].get((title, state), {"error": "not run"})
            peers = {name: answers[name].get(key, {"error": "not run"}) for name in PACKAGES}
            times = []
            for name, answer in {"braid": ours, **peers}.items():
                if "error" in answer:
                    notes.setdefault(name, f"{state}: {answer['error']}")
                elif name in peers and "rows" in ours:
                    if are_same_answers(title, ours, answer):
                        times.append((answer["ms"], name))
                    else:
                        notes[name] = (f"{state}: DIFFERENT {str(answer['rows'])[:80]}, "
                                       f"Braid {ours['rows']}")
            line += f"{ours.get('ms', 0):10.3f}"
            if times:
                ratios[state].append(min(times)[0] / ours["ms"])
                line += f"{ratios[state][-1]:8.1f}{min(times)[1][0].upper()}"
            else:
                failed += "error" in ours or any("rows" in peer for peer in peers.values())
                line += f"{'-':>8} "
            if ours.get("rows") == []:
                notes.setdefault("braid", f"{state}: no rows")
        print(line, *(f"    {name}, {note.splitlines()[0][:200]}" for name, note in notes.items()),
              sep="\n", flush=True)
    return failed


def report_differences(typed: Answers, schemaless: Answers) -> int:
    """Compares the two graphs, which also covers the queries that no peer answers."""
    different = [key for key, answer in typed.items()
                 if not are_same_answers(key[0], schemaless.get(key, {}), answer)]
    for key in different:
        print(f"{', '.join(key)}: DIFFERENT {str(schemaless.get(key))[:120]}, "
              f"typed {str(typed[key])[:120]}")
    return len(different)


def compare(options: argparse.Namespace, scale: int) -> int:
    graphs = ["braid", *(["schemaless"] if "schemaless" in options.states else [])]
    ratios: dict[str, dict[str, list[float]]] = {
        graph: collections.defaultdict(list) for graph in graphs}
    failed = 0
    for suite in options.suites:
        queries = (official.queries(suite, options.official) if suite in official.FILES
                   else [] if suite == "hub" else own_queries(suite))
        queries = [query for query in queries if re.search(options.only, query.title)]
        if not queries and (suite != "hub" or scale != 1 or options.only):
            continue
        folder = prepare_data(options.directory, suite, scale).parent
        answers = {}
        for system in (System(name, folder, options) for name in [*graphs, *PACKAGES]):
            system.load()
            answers[system.name] = measure(system, queries) if queries else run_plan(
                system, [((title, "hub"), request) for title, request in hub.requests().items()])
        for graph in graphs:
            print(f"\n{suite} at scale {scale}, {GRAPH_TITLES[graph]}: Braid's ms, "
                  "and the ratio of the faster peer (K or L)")
            failed += report(answers, graph, ratios[graph])
        if "schemaless" in answers:
            failed += report_differences(answers["braid"], answers["schemaless"])
        if "load" in options.states and not options.only:
            for name in [*GRAPH_TITLES, "ladybug"]:
                with tempfile.TemporaryDirectory(dir=folder) as scratch:
                    System(name, folder, options).load(Path(scratch) / name)
    print()
    for graph, columns in ratios.items():
        for state, column in columns.items():
            print(f"{GRAPH_TITLES[graph]:10} {state:10} geometric mean "
                  f"{statistics.geometric_mean(column):6.1f}; "
                  f"{sum(ratio < 1 for ratio in column)} of {len(column)} are slower")
    return failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--programs", type=Path, default=PEERS.parents[1] / "build/release/bin")
    parser.add_argument("--scales", type=int, nargs="+", default=[1, 10])
    parser.add_argument("--suites", nargs="+", choices=SUITES, default=SUITES)
    parser.add_argument("--states", nargs="*", choices=STATES, default=STATES,
                        help="besides first, next and warm; unflushed includes branches and past, "
                             "schemaless repeats them all without a schema, and load times a load "
                             "with and without one, and Ladybug's")
    parser.add_argument("--official", type=Path, nargs="+", default=[], metavar="CHECKOUT",
                        help="of LDBC's ldbc_snb_interactive_v1_impls and ldbc_snb_bi")
    parser.add_argument("--only", default="", help="a regular expression for the queries' titles")
    parser.add_argument("--threads", type=int, default=0, help="for Braid; 0: all cores")
    parser.add_argument("--warm-ms", type=int, default=300, help="time for each query's warm runs")
    parser.add_argument("--peer-seconds", type=float, default=3, help="time limit of a statement")
    parser.add_argument("--reuse-peer", action="store_true", help="keep the peers' earlier results")
    options = parser.parse_args()
    failed = sum(compare(options, scale) for scale in options.scales)
    print(f"{failed} of Braid's answers are errors, or differ from every peer or the typed graph")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
