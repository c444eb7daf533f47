# SPDX-License-Identifier: Apache-2.0
"""What Braid lists about itself is as records/listings says, and all of it has a transcript."""

import json
import re
import unittest
from collections.abc import Iterator
from typing import Any

import transcript
from cli_test import shown
from places import RECORDS
from recorded_case import Place, RecordedCase
from transcript import Masks, Step, factored

COMMANDS_WITHOUT_SUCCESS = {"activity cancel": "it needs a request that is running"}
ROUTES_WITHOUT_SUCCESS = {
    "command_activity_cancel": COMMANDS_WITHOUT_SUCCESS["activity cancel"],
    "clones_fetch": "its body is binary; tests/server/routes/clones_test.py calls it",
    "clones_exchange": "the same",
    "mcp_session": "only `braid mcp` calls it, on the local socket; cli/conventions.txt does so",
    "resource_metadata": "it needs an issuer; tests/server/routes/sign_in_test.py has one",
    "resource_metadata_mcp": "the same",
    "studio_file": "a build may lack the studio",
}


def compact(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False)


def steps_of(folder: str) -> list[Step]:
    return [step for path in (RECORDS / folder).glob("*.txt")
            for step in transcript.read_steps(path) if not step.is_comment]


def first_output(step: Step) -> str:
    return re.split(r"(?m)^ \[", "\n".join(step.recorded))[0]


def bad_requests(operation: Any) -> Iterator[tuple[str, str, Any]]:
    """The kind of mistake, the query string and the body."""
    content = operation.get("requestBody", {}).get("content", {})
    schema = content.get("application/json", {}).get("schema", {})
    if "properties" in schema:
        yield "unknown", "", {"unknown": 1}
        if schema.get("required"):
            yield "missing", "", {}
        if fields := schema.get("required") or list(schema["properties"]):
            yield "bad", "", {fields[0]: [[1]]}
    elif operation.get("security"):
        yield "unknown", "?unknown=1", None
        fields = [each for each in operation.get("parameters", []) if each.get("in") == "query"]
        if any(each["required"] for each in fields):
            yield "missing", "", None
        for each in [each for each in fields if each["schema"].get("type") == "integer"][:1]:
            yield "bad", f"?{each['name']}=x", None
    yield "method", "", None


class Listings(RecordedCase):
    def setUp(self) -> None:
        super().setUp()
        self.place = Place(self, "place")

    def help_texts(self, words: list[str]) -> Iterator[tuple[str, str]]:
        text = shown(self.place.run([*words, "--help"]))
        yield " ".join(words), text
        if not words:
            script = shown(self.place.run(["completion", "fish"]))
            for name in re.findall(r"__fish_use_subcommand -a (\S+)", script):
                yield from self.help_texts([name])
        if listed := re.search(r"Subcommands:\n((?:  .*\n)+)", text):
            for name in re.findall(r"(?m)^  (\S+)", listed[1]):
                yield from self.help_texts([*words, name])

    def document(self) -> Any:
        printed = self.place.run(["serve", "--print-openapi"]).stdout
        served = self.place.serve("--cluster", "served").server.request("GET", "/openapi.json")
        self.assertEqual(served.json(), json.loads(printed))
        return served.json()

    def operations(self, document: Any) -> list[tuple[str, str, Any]]:
        return [(method.upper(), path, operation) for path, methods in document["paths"].items()
                for method, operation in methods.items()]

    def test_commands(self) -> None:
        texts = dict(self.help_texts([]))
        transcript.compare("listings/missing_arguments",
                           "".join(line + "\n" for line in self.missing_arguments(texts)))
        succeeded = [step.line + " " for step in steps_of("cli")
                     if "(exit status" not in first_output(step)
                     and "text" in (step.option("only") or "text")]
        self.assertEqual(set(COMMANDS_WITHOUT_SUCCESS), {
            name for name, text in texts.items() if name and "Subcommands:" not in text
            and not any(line.startswith(f"$ braid {name} ") for line in succeeded)})

    def missing_arguments(self, texts: dict[str, str]) -> Iterator[str]:
        """Gives only a graph to each command that takes or needs more."""
        for name, text in texts.items():
            usage = text.partition("Usage: ")[2].partition("\n")[0]
            takes_more = "REQUIRED" in text or not usage.endswith(("[GRAPH]", "[SUBCOMMAND]"))
            if takes_more and name not in ("serve", "manual", "help", "version"):  # these need none
                words = name.split() + ["absent"] * ("[GRAPH]" in usage)
                yield f"$ braid {' '.join(words)}"
                yield from transcript.indented(
                    Masks(self.place.literals).apply(shown(self.place.run(words))))

    def test_routes(self) -> None:
        operations = self.operations(self.document())
        declared = json.loads(self.place.run(["serve", "--print-routes", "--json"]).stdout)
        transcript.compare("listings/routes", "".join(
            compact(list(row.values()) if isinstance(row, dict) else row) + "\n"
            for row in [declared["columns"], *declared["rows"]]))
        self.assertEqual({row["name"] for row in declared["rows"]},
                         {operation["operationId"] for *_, operation in operations})
        succeeded = [re.sub(r"^(\w+) (?!/)", r"\1 /graphs/graph/", step.line)
                     for step in steps_of("http") if first_output(step).startswith("  2")]
        self.assertEqual(set(ROUTES_WITHOUT_SUCCESS), {
            operation["operationId"] for method, path, operation in operations
            if not any(re.match(re.sub(r"\{\w+\}", "[^/ ]+", f"{method} {path}") + "([ ?]|$)", line)
                       for line in succeeded)})

    def test_bad_requests(self) -> None:
        sections = {}
        for method, path, operation in self.operations(self.document()):
            target = re.sub(r"\{\w+\}", "1", path.replace("{graph}", "graph"))
            sections[f"{method} {path}"] = answers = []
            for kind, query, body in bad_requests(operation):
                response = self.place.server.request("PATCH" if kind == "method" else method,
                                                     target + query, body, token="token-ada")
                allowed = f" Allow: {response.headers['Allow']}" * ("Allow" in response.headers)
                text = Masks(self.place.literals).apply(response.body.decode().strip())
                answers.append((kind, f"{kind}: {response.status}{allowed} {text}"))
        transcript.compare("listings/bad_requests", factored(sections))

    def test_tools(self) -> None:
        self.place.serve()
        message = {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}
        tools, read_only = (
            self.place.server.request("POST", target, message, token="token-ada")
            .json()["result"]["tools"] for target in ("/mcp", "/mcp?read_only=true"))
        self.assertEqual(read_only, [tool for tool in tools if tool["annotations"]["readOnlyHint"]])
        recorded = {(step.line.split()[1], first_output(step).split()[0])
                    for step in steps_of("mcp")}
        wanted = {(tool["name"], outcome) for tool in tools for outcome in ("ok", "error")}
        self.assertEqual(set(), wanted - recorded)


if __name__ == "__main__":
    unittest.main()
