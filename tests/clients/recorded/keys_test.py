# SPDX-License-Identifier: Apache-2.0
"""Which retries with a used idempotency key are the same request, as records/keys says."""

import collections
import contextlib
import importlib.util
import json
import re
import unittest
from collections.abc import Callable, Iterator
from typing import Any

import c_library
import transcript
from places import server_case
from recorded_case import Place, RecordedCase

INTERFACES = ["cli", "cli_url", "command", "http", "omnigraph", "transaction", "mcp", "c",
              "python", "python_url"]
# What each interface that has the request sends.
Request = dict[str, Any]
# Sends a request with a key, and returns "accepted" or the code of the error.
Sender = Callable[[Request, str], str]
SPELLINGS = {"cli_url": "cli", "omnigraph": "http", "python_url": "python"}
# To save time, a process is started only for its own keys and for these.
PEERS = {"cli": ["http"], "cli_url": []}

CYPHER = "MATCH (p:Person {name: 'Ann'}) SET p.age = p.age + 1"
BARE_GQ = 'insert Knows { from: "Ann", to: "Bob" }'
GQ = f"query q() {{ {BARE_GQ} }}"
SQL = "CREATE OR REPLACE TABLE notes AS SELECT 1 AS n"
SPARQL = "INSERT DATA { node:Person:Cy braid:bio 'new' }"
GRAPHQL = "mutation { updatePerson(all: true, set: {rank: 2}) { name } }"
PARAMS = {"n": 1, "f": 2.5, "s": "text", "l": [1, None]}
STATEMENTS = {
    "cypher": CYPHER, "cypher spaces": f" \n{CYPHER} \n", "cypher semicolon": f"{CYPHER};",
    "cypher both": f"  {CYPHER} ;\n", "cypher comment": f"// why\n{CYPHER}",
    "cypher script": f"{CYPHER}; {CYPHER}",
    "cypher params": "MATCH (p:Person {name: 'Ann'}) SET p.age = $n + size($l), p.rank = $f, "
                     "p.bio = $s",
    "gq": GQ, "gq spaces": f" \n{GQ} \n", "gq bare": BARE_GQ, "gq bare spaces": f" {BARE_GQ}\n",
    "sql": SQL, "sql both": f" {SQL};\n", "sparql": SPARQL, "sparql spaces": f" {SPARQL}\n",
    "graphql": GRAPHQL}


def statement(name: str, text: str | None = None) -> Request:
    lang, text = name.split()[0], text or STATEMENTS[name]
    params = PARAMS if "params" in name else {}
    fields = {"query": text, "lang": lang} | ({"params": params} if params else {})
    return {"cli": ["mutate", "GRAPH", "--lang", lang, "-e", text,
                    *["--params", json.dumps(params)] * bool(params)],
            "command": ("commands/mutate", fields), "http": ("mutate", fields),
            "transaction": ("transaction", fields | {"operations": []}), "mcp": ("mutate", fields),
            "c": ("mutate", text, params, {"lang": lang}),
            "python": lambda graph, key: graph.mutate(text, params, lang, key=key)}


def command(words: str, path: str, /, **fields: Any) -> Request:
    route = (f"commands/{path}", fields)
    return {"cli": words.split(), "command": route, "c": ("call", *route),
            "python": lambda graph, key: graph.command(path, **fields, idempotency_key=key)}


def routed(path: str, tool: str, /, **fields: Any) -> Request:
    return {"http": (path, fields), "mcp": (tool, fields), "c": ("call", path, fields)}


def operations(name: str, schema: str) -> dict[str, Request]:
    """`name` differs between the interfaces that store a key, so that each request succeeds."""
    rows = [{"type": "Person", "data": {"name": name}}]
    data = json.dumps(rows[0]) + "\n"
    put, submit = {"key": "k", "value": "v"}, {"queue": "q", "payload": "p", "id": name}
    return {
        "branch create": command(f"branch create GRAPH {name}", "branch/create", name=name)
        | routed("branches", "branches_create", name=name)
        | {"python": lambda graph, key: graph.create_branch(name, key=key)},
        "branch statement": statement("gq", f"branch create {name}2"),
        "merge": command(f"branch merge GRAPH {name}", "branch/merge", source=name)
        | routed("branches/merge", "branches_merge", source=name)
        | {"python": lambda graph, key: graph.merge(name, key=key)},
        "branch delete": command(f"branch delete GRAPH {name} --yes", "branch/delete", name=name,
                                 yes=True)
        | {"mcp": ("branches_delete", {"name": name}),
           "python": lambda graph, key: graph.delete_branch(name, key=key)},
        "load": command("load GRAPH --data - --mode merge", "load", data=[data], mode="merge")
        | routed("load", "load", data=data, mode="merge")
        | {"input": data, "python": lambda graph, key: graph.load(
            [{"name": name}], "Person", mode="merge", key=key)},
        "tag create": command(f"tag create GRAPH t{name}", "tag/create", name=f"t{name}"),
        "schema apply": command("schema apply GRAPH --schema wider.pg", "schema/apply",
                                schema=schema)
        | {"python": lambda graph, key: graph.apply_schema(schema, key=key)},
        "kv put": command("kv put GRAPH k v", "kv/put", **put)
        | {"transaction": ("transaction", {"operations": [{"op": "kv.put", **put}]})},
        "kv put with a mutation": command("", "kv/put", **put, query=f"{CYPHER};", lang="cypher")
        | {"cli": ["kv", "put", "GRAPH", "k", "v", "--lang", "cypher", "-e", f"{CYPHER};"],
           "transaction": ("transaction", {"operations": [{"op": "kv.put", **put}],
                                           "query": f"{CYPHER};", "lang": "cypher"})},
        "work submit": command(f"work submit GRAPH --queue q --payload p --id {name}",
                               "work/submit", **submit)
        | {"transaction": ("transaction", {"operations": [{"op": "work.submit", **submit}]}),
           "mcp": ("work_submit", submit),
           "python": lambda graph, key: graph.submit("q", "p", id=name, key=key)}}


def code_in(text: str) -> str:
    found = re.search(r'"code": ?"(\w+)"', text)
    return found[1] if found else text


class KeysCase(RecordedCase):
    def setUp(self) -> None:
        super().setUp()
        self.place = Place(self, "place")
        schema = (self.template / "wider.pg").read_text()
        statements = {name: statement(name) for name in STATEMENTS}
        self.requests = {writer: statements | operations(writer, schema) for writer in INTERFACES}
        self.absent = set() if c_library.LIBRARY else {"c"}
        if not importlib.util.find_spec("braid"):
            self.absent |= {"python", "python_url"}

    def sender(self, interface: str, stack: contextlib.ExitStack) -> Sender:
        place = self.place

        def cli(graph: str, request: Request, key: str) -> str:
            words = [graph if word == "GRAPH" else word for word in request["cli"]]
            done = place.run([*words, "--key", key, "--as", "ada", "--json"],
                             request.get("input", ""), BRAID_TOKEN="token-ada")
            return code_in(done.stderr.decode()) if done.returncode else "accepted"

        def post(route: tuple[str, Any], key: str, **headers: str) -> str:
            response = place.server.request("POST", f"/graphs/graph/{route[0]}", route[1],
                                            {"Idempotency-Key": key, **headers}, "token-ada")
            return "accepted" if response.status == 200 else code_in(response.body.decode())

        def mcp(request: Request, key: str) -> str:
            tool, fields = request["mcp"]
            result = place.server.request("POST", "/mcp", {
                "jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {
                    "name": tool, "arguments": fields | {"idempotency_key": key}}},
                token="token-ada").json()["result"]
            return code_in(result["content"][0]["text"]) if result["isError"] else "accepted"

        senders = {
            "cli": lambda request, key: cli("graph", request, key), "mcp": mcp,
            "cli_url": lambda request, key: cli(place.url, request, key),
            "omnigraph": lambda request, key: post(request["http"], key, **server_case.OMNIGRAPH),
            **{name: lambda request, key, name=name: post(request[name], key)
               for name in ("command", "http", "transaction")}}
        return senders.get(interface) or self.library_sender(interface, stack)

    def library_sender(self, interface: str, stack: contextlib.ExitStack) -> Sender:
        place = self.place

        def c(request: Request, key: str) -> str:
            function, text, values, *more = request["c"]
            try:
                c_library.result(function, graph, text, json.dumps(values) if function == "call"
                                 else c_library.params(**values),
                                 c_library.options(key=key, **dict(*more)))
            except c_library.CError as error:
                return str(error.args[2])
            return "accepted"

        def python(request: Request, key: str) -> str:
            try:
                request["python"](graph, key)
            except braid.Error as error:
                return str(error.code)
            return "accepted"

        if interface == "c":
            graph = c_library.open_graph(place.folder)
            stack.callback(c_library.checked, "close", graph)
            return c
        braid = importlib.import_module("braid")
        graph = stack.enter_context(
            braid.open(place.url, token="token-ada") if interface == "python_url"
            else braid.open(place.folder / "graph", actor="ada"))
        return python

    def turns(self) -> Iterator[tuple[str, Sender]]:
        """Gives the graph to one interface after the other."""
        embedded = ["cli", "c", "python"]
        for interface in embedded + [each for each in INTERFACES if each not in embedded]:
            if interface == "cli_url":
                self.place.serve()
            if interface not in self.absent:
                with contextlib.ExitStack() as stack:
                    yield interface, self.sender(interface, stack)
        self.place.server.stop()

    def store(self, names: list[str]) -> dict[str, dict[str, str]]:
        """Sends each request through each interface. Returns the outcomes, by request."""
        outcomes: dict[str, dict[str, str]] = {name: {} for name in names}
        for writer, send in self.turns():
            for name in names:
                if SPELLINGS.get(writer, writer) in self.requests[writer][name]:
                    outcomes[name][writer] = send(self.requests[writer][name], f"{writer}/{name}")
        return outcomes

    def retry(self, stored: dict[str, dict[str, str]]) -> str:
        """Each request again with the key of each interface, and with that of its plain form."""
        before = self.place.run(["audit", "graph"]).stdout
        lines = {name: [f"{name}: {STATEMENTS[name]!r}" if name in STATEMENTS else name]
                 for name in stored}
        for interface, send in self.turns():
            for name, outcomes in stored.items():
                if SPELLINGS.get(interface, interface) not in self.requests[interface][name]:
                    continue
                answers = collections.defaultdict(list)
                for writer in [each for each in outcomes if outcomes[each] == "accepted"]:
                    if writer in [interface, *PEERS.get(interface, INTERFACES)]:
                        outcome = send(self.requests[writer][name], f"{writer}/{name}")
                        answers[outcome].append(writer)
                        if writer == interface:  # whatever the record says
                            self.assertEqual(outcome, "accepted", f"{writer}/{name}")
                plain = name.split()[0]
                # A script has a key for each statement, so its second one would be applied.
                is_form = name in STATEMENTS and name not in (plain, "cypher script")
                if is_form and outcomes[interface] == "accepted":
                    outcome = send(self.requests[interface][name], f"{interface}/{plain}")
                    answers[outcome].append("(plain)")
                lines[name].append(f" [{interface}] " + "; ".join(
                    f"{outcome}: {' '.join(answers[outcome])}" for outcome in sorted(answers)))
        self.assertEqual(self.place.run(["audit", "graph"]).stdout, before, "a retry was applied")
        return "".join(line + "\n" for name in stored for line in lines[name])


class Live(KeysCase):
    def test_new_keys_match(self) -> None:
        if self.absent:
            self.skipTest("each line of the record names the libraries")
        text = self.retry(self.store(["cypher", "cypher both", "gq", "load"]))
        transcript.compare("keys/live", text)


if __name__ == "__main__":
    unittest.main()
