# SPDX-License-Identifier: Apache-2.0
"""Each operation has the same result, warnings and effects through every interface that offers it.

Each interface has its own copy of one graph, and runs the steps of scenarios.py on it.
The first interface's result must also have the members that the operation declares.
interfaces_test.py ensures that the interfaces list the rows of the table of operations.
"""

import json
import re
import shutil
import unittest

import declared_results
import scenarios
from callers import CALLERS, Http, positional_fields
from places import server_case, signing
from recorded_case import ACTIONS, RecordedCase
from transcript import Masks
from without_row import COMMANDS_WITHOUT_ROW, listed

# An operation that no scenario runs, by the reason.
NOT_RUN = {"it creates the graph that the other steps use": ["init"],
           "they need a clone; the files clones_test.py run them": ["clone", "pull", "push"]}

# A transaction cannot know these before its commit.
ASSIGNED_BY_COMMIT = {"commit", "version", "scope_version", "sequence", "key_valid_until"}
# Records that are no commits have positions too, such as the one for the rows of a procedure.
IGNORED = {"position", "sources"}  # only the command line names its inputs by their paths
ABSENT = "<absent>"
ID = re.compile(r"(?<![0-9A-Za-z])[0-7][0-9A-HJKMNP-TV-Z]{25}(?![0-9A-Za-z])|\b[0-9a-f]{12,64}\b")


class Site:
    """A server with a graph for each caller that needs one, and what the server offers."""

    SIGNED = ("job stream",)

    def __init__(self, case, name):
        self.folder, self.environment = case.folder.resolve() / name, case.environment
        shutil.copytree(case.template, self.folder, ignore=shutil.ignore_patterns("graph"))
        self.graphs = {kind: f"graph-{kind.__name__.lower()}" for kind in CALLERS}
        for graph in self.graphs.values():
            shutil.copytree(case.template / "graph", self.folder / graph)
        (self.folder / "actors.json").write_text(json.dumps(signing.identities(ada={}, bob={})))
        (self.folder / "rights.json").write_text(json.dumps({"version": 1, "rules": [
            {"id": actor, "allow": {"actors": {"actor": actor}, "actions": ACTIONS}}
            for actor in ("ada", "bob")]}))
        self.server = server_case.Server(
            [*(graph for kind, graph in self.graphs.items() if kind.is_served), "--identities",
             "actors.json", "--policy", "rights.json", "--bolt", "127.0.0.1:0"],
            self.folder, self.environment)

    def read_offers(self):
        prefix = "/graphs/{graph}/commands/"
        paths = self.server.request("GET", "/openapi.json", token="token-ada").json()["paths"]
        Site.routes = {
            path.removeprefix(prefix).replace("/", " "):
                methods["post"]["requestBody"]["content"]["application/json"]["schema"]
                .get("properties", {})
            for path, methods in paths.items() if path.startswith(prefix)}
        Site.tools = {tool["name"] for tool in self.rpc("tools/list", {}, "ada")["tools"]}
        shown = self.send_command(self.graphs[Http], "query", {
            "query": "SHOW PROCEDURES YIELD name, signature WHERE name STARTS WITH 'braid.'"},
            "ada").json()
        Site.procedures = {row["name"]:
                           re.findall(r"[(,] ?(\w+)", row["signature"].partition(") ::")[0])
                           for row in shown["rows"]}

    def send_command(self, graph, name, fields, actor):
        request = signing.Request("POST", f"/graphs/{graph}/commands/{name.replace(' ', '/')}",
                                  json.dumps(fields).encode(), {"content-type": "application/json"})
        return self.server.request(
            *(request.signed(actor) if name in self.SIGNED else request.with_token(actor)))

    def rpc(self, method, params, actor):
        message = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        reply = self.server.request("POST", "/mcp", message, token=f"token-{actor}",
                                    headers={"Accept": "application/json, text/event-stream"})
        return reply.json()["result"]

    def credentials(self, name, actor):
        """The environment of the command line."""
        if name not in self.SIGNED:
            return {"BRAID_TOKEN": f"token-{actor}"}
        path = self.folder / "key.json"
        path.write_text(json.dumps({"id": actor, "audience": signing.AUDIENCE,
                                    "algorithm": "hmac-sha256",
                                    "secret": signing.encoded(signing.secret_of(actor))}))
        return {"BRAID_SIGNING_KEY": str(path)}


class Comparison:
    """Compares one caller with the first. An id of one graph always stands for one of the other."""

    def __init__(self, caller):
        self.caller = caller
        self.twins = {}

    def translated(self, value):
        if isinstance(value, list):
            return list(map(self.translated, value))
        return self.twins.get(value, value) if type(value) is str else value

    def masked(self, text):
        text = re.sub(rf"{self.caller.site.folder}/(graph-\w+-files/)?", "", text)
        text = Masks({}, text).apply(re.sub(r"\bgraph-[a-z]+\b", "<graph>", text))
        return ID.sub("<id>", re.sub(r"<time\+\w+>", "<later>", text))

    def are_equal(self, first, own):
        if isinstance(first, str) and isinstance(own, str):
            return self.masked(first) == self.masked(own) and all(
                self.twins.setdefault(a, b) == b
                for a, b in zip(ID.findall(first), ID.findall(own), strict=True))
        if type(first) is type(own) is int:  # perhaps a time
            return self.masked(str(first)) == self.masked(str(own))
        return first == own and isinstance(first, bool) == isinstance(own, bool)

    def differences(self, first, own, path, is_partial, ignored):
        name = path.rpartition(".")[2]
        if name in ignored or (own in (None, ABSENT) and "null " + name in ignored):
            return
        if isinstance(first, dict) and isinstance(own, dict):
            for member in own if is_partial else first | own:
                yield from self.differences(first.get(member, ABSENT), own.get(member, ABSENT),
                                            f"{path}.{member}", is_partial, ignored)
        elif isinstance(first, list) and isinstance(own, list) and len(first) == len(own):
            for i, pair in enumerate(zip(first, own, strict=True)):
                yield from self.differences(*pair, f"{path}[{i}]", is_partial, ignored)
        elif not self.are_equal(first, own):
            yield f"{path} is {own!r:.300}, not {first!r:.300}"

    def of_outcomes(self, first, own, ignored):
        if first.error or own.error:
            return [f"error {own.error}, not {first.error}: {own.message:.400}"] * (
                first.error != own.error)
        # The remedy after a semicolon spells a field as its interface does.
        warnings = ([text.partition(";")[0] for text in each.warnings
                     if text.partition(" [note: ")[0] not in first.notes]
                    for each in (first, own))
        return [*self.differences(first.records, own.records, "records", own.is_partial, ignored),
                *self.differences(*warnings, "warnings", False, ())]


class Run:
    """Is called with each step of a scenario, and returns the records of the first caller."""

    def __init__(self, site, operations):
        self.site, self.operations = site, operations
        self.comparisons = [Comparison(kind(site, graph)) for kind, graph in site.graphs.items()]
        self.steps = 0
        self.problems = []

    def __call__(self, name, /, *, by="ada", fails=None, varies=(), has=None, warns=0, **fields):
        """`varies` names members that depend on the process. `has`: members of the last record."""
        self.steps += 1
        self.operations.add(name)
        fields = {field.removesuffix("_"): value for field, value in fields.items()}
        if "purpose" in self.site.routes.get(name, ()) and not fields.get("dry_run") and (
                "idempotency_key" in self.site.routes[name]):
            fields.setdefault("idempotency_key", f"step-{self.steps}")
        first = self.compare(name, fields, by, varies)
        last = first.records[-1] if first.records else {}
        if (first.error != fails or len(first.warnings) != warns
                or any(last.get(member) != value for member, value in (has or {}).items())):
            raise AssertionError(f"step {self.steps}, {name} {fields}: {first}")
        undeclared = declared_results.problems(
            name, first.records, is_command=name in positional_fields(),
            is_served=name in self.site.routes)
        self.problems += [f"step {self.steps}, {name}: {text}" for text in undeclared]
        return first.records

    def compare(self, name, fields, actor, varies):
        first = None
        for comparison in self.comparisons:
            caller = comparison.caller
            own = {field: comparison.translated(value) for field, value in fields.items()}
            ignored = {*IGNORED, *varies}
            if caller.offers(name):
                outcome = caller.run(name, own, actor)
                ignored |= {f"null {each}" for each in ASSIGNED_BY_COMMIT if caller.in_transaction}
            elif name in self.site.routes or not caller.is_served:
                outcome = caller.instead(name, own, actor)
            else:
                continue
            if first is None:
                first = outcome
                continue
            self.problems += [f"step {self.steps}, {name}, {type(caller).__name__}: {text}"
                              for text in comparison.of_outcomes(first, outcome, ignored)]
        return first

    def compare_effects(self):
        """Reads all of each graph in the same way."""
        first, *others = (scenarios.contents(each.caller) for each in self.comparisons)
        for comparison, own in zip(self.comparisons[1:], others, strict=True):
            self.problems += [f"{type(comparison.caller).__name__}: {text}" for text in
                              comparison.differences(first, own, "effects", False, IGNORED)]


class Equivalence(RecordedCase):
    def check(self, scenario):
        site = Site(self, scenario.__name__)
        try:
            if not hasattr(Site, "routes"):
                site.read_offers()
            run = Run(site, self.operations)
            scenario(run)
            run.compare_effects()
        finally:
            site.server.stop()
        if run.problems:
            self.fail("\n".join(["results differ from HTTP or their declarations", *run.problems]))

    def test_each_operation_is_the_same_through_each_interface(self):
        self.operations = set()
        self.serve_embeddings()
        for scenario in scenarios.ALL:
            with self.subTest(scenario.__name__):
                self.check(scenario)

        commands = set(positional_fields())
        commands -= {name.rpartition(" ")[0] for name in commands}
        others = tuple(f"{name} " for name in listed(COMMANDS_WITHOUT_ROW))
        table = {name for name in commands if not f"{name} ".startswith(others)} | set(Site.routes)
        self.assertEqual(table - self.operations, listed(NOT_RUN),
                         "add a step to scenarios.py, or a reason to NOT_RUN")


if __name__ == "__main__":
    unittest.main()
