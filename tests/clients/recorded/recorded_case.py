# SPDX-License-Identifier: Apache-2.0
"""Replays a transcript in several variants, each on its own copy of one graph."""

import http.server
import json
import os
import pathlib
import pwd
import re
import shutil
import subprocess
import tempfile
import threading
import typing
import unittest
import unittest.mock
from collections.abc import Callable

import transcript
from places import HERE, RECORDS, endpoint_case, graph_case, server_case, signing
from transcript import Masks, Step

BRAID = graph_case.BRAID
ACTIONS = ["read", "export", "change", "maintain", "branch_create", "branch_delete",
           "branch_merge", "schema_apply", "domain_read", "domain_change", "tag_manage",
           "invoke_query", "reclaim", "admin", "graph_list", "config_manage", "branch_review"]
RIGHTS = {"ada": ACTIONS, "guest": [], "reader": ["read"],
          **{f"no-{action}": [each for each in ACTIONS if each != action] for action in ACTIONS}}
POLICY = {"version": 1, "rules": [
    {"id": actor, "allow": {"actors": {"actor": actor}, "actions": actions}}
    for actor, actions in RIGHTS.items() if actions]}

# The libraries in this process read the environment too.
for _name in list(os.environ):
    if (_name.startswith(("BRAID_EMBED_", "BRAID_GRAPH", "BRAID_TOKEN", "BRAID_SIGNING_KEY"))
            or _name.lower().endswith("_proxy")):
        del os.environ[_name]


def system_user() -> str:
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        return f"uid-{os.geteuid()}"


class Place:
    """A folder with the files of fixture/ and the graph "graph", and perhaps a server."""

    def __init__(self, case: "RecordedCase", name: str) -> None:
        self.case = case
        self.folder = shutil.copytree(case.template, case.folder.resolve() / name)
        self.environment = case.environment | {"HOME": str(self.folder), "TZ": "UTC",
                                               "LC_ALL": "C.UTF-8"}
        self.literals = {str(self.folder): "<folder>", **case.literals}
        self.saved: dict[str, str] = {}

    def serve(self, *options: str) -> "Place":
        self.server = server_case.Server(
            ["graph", "--identities", "actors.json", "--policy", "rights.json", "--queries",
             "queries", *options], self.folder, self.environment)
        self.case.addCleanup(self.server.stop)
        self.url = f"{self.server.url}/graphs/graph"
        self.literals[self.server.address] = "<address>"
        self.saved["server"] = self.server.url
        return self

    def run(self, words: list[str], data: str = "",
            **variables: str) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run([BRAID, *words], input=data.encode(), capture_output=True,
                              cwd=self.folder, env=self.environment | variables, check=False,
                              timeout=server_case.TIMEOUT)


class Variant(typing.NamedTuple):
    """`run` returns the output of a step, or None if the step does not apply to this variant."""

    name: str
    place: Place
    run: Callable[[Step], str | None]
    # Reduces the first variant's output to what this variant would print if it did the same.
    comparable: Callable[[str], str] = str


class RecordedCase(server_case.ServerCase):
    template: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.template = shutil.copytree(HERE / "fixture", folder / "template",
                                       copy_function=shutil.copyfile)
        for each in (cls.template, *cls.template.rglob("*/")):  # the sources may be read-only
            each.chmod(0o700)
        (cls.template / "rights.json").write_text(json.dumps(POLICY))
        (cls.template / "actors.json").write_text(
            json.dumps(signing.identities(**{actor: {} for actor in RIGHTS})))
        for words in ("init graph --schema schema.pg", "load graph --data rows.jsonl --key rows"):
            subprocess.run([BRAID, *words.split(), "--as", "ada"], cwd=cls.template, check=True,
                           stdout=subprocess.DEVNULL)

    def setUp(self) -> None:
        super().setUp()
        self.literals: dict[str, str] = {}

    def serve_embeddings(self) -> None:
        """Gives the places that are made later a mock of an embedding endpoint."""
        endpoint = self.enterContext(
            http.server.ThreadingHTTPServer(("127.0.0.1", 0), endpoint_case.Handler))
        endpoint.requests, endpoint.script, endpoint.case = [], [], self
        self.answer = lambda _: None
        threading.Thread(target=endpoint.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(endpoint.shutdown)
        settings = {"BRAID_EMBED_URL": f"http://127.0.0.1:{endpoint.server_port}/v1",
                    "BRAID_EMBED_MODEL": "mock"}
        self.environment |= settings
        self.enterContext(unittest.mock.patch.dict(os.environ, settings))

    def replay(self, name: str, variants: list[Variant], absent: set[str] | None = None) -> None:
        steps = transcript.read_steps(RECORDS / f"{name}.txt")
        script = "\n".join(line for step in steps for line in (step.line, *step.script))
        masks = {variant.name: Masks(variant.place.literals, script) for variant in variants}
        patterns = [each for step in steps if step.is_comment for each in step.marked(": mask")]
        lines = []
        for step in steps:
            lines += [step.line, *step.script]
            if not step.is_comment:
                lines += outputs(step, variants, masks, patterns)
        transcript.compare(name, "".join(line + "\n" for line in lines), absent)


def outputs(step: Step, variants: list[Variant], masks: dict[str, Masks],
            patterns: list[str]) -> list[str]:
    """The output of the first variant, and of each other one that differs."""
    chosen = step.option("only")
    lines: list[str] = []
    first = None
    for variant in variants:
        if chosen is not None and variant.name not in chosen.split():
            continue
        text = variant.run(step.filled(variant.place.saved))
        if text is None:
            continue
        for name, pattern in (each.split(" ", 1) for each in step.marked(": save")):
            if found := re.search(pattern, text):
                variant.place.saved[name] = found[found.lastindex or 0]
        if count := step.option("first"):
            text = "".join(text.splitlines(keepends=True)[:int(count)])
        if step.option("user") is not None:
            text = re.sub(rf'(?m)(actor\w*"?: ?"?){re.escape(system_user())}\b', r"\1<user>", text)
        own = masks[variant.name]
        text = own.apply(text, step.marked(": mask") + patterns)
        if variant is variants[0]:
            first = text
            lines += transcript.indented(text)
        elif first is None or not own.agrees(text, variant.comparable(first)):
            shown = transcript.indented(text)
            title = f" [{variant.name}]"
            lines += [title + shown[0][1:]] if len(shown) == 1 else [title, *shown]
    return lines


def add_tests(case: type[unittest.TestCase], folder: str) -> None:
    """Gives the class a test for each transcript of the folder, which calls its `check`."""
    for path in (RECORDS / folder).glob("*.txt"):
        setattr(case, f"test_{path.stem}",
                lambda self, name=f"{folder}/{path.stem}": self.check(name))
