# SPDX-License-Identifier: Apache-2.0
"""The commands print what records/cli says: as text, as JSON, and through a server."""

import shlex
import subprocess
import threading
import unittest

from places import server_case
from recorded_case import BRAID, Place, RecordedCase, Variant, add_tests
from tiers import sized
from transcript import Step, printable

FORMAT_OPTIONS = {"--format", "--json", "--raw"}
# The first tier runs other transcripts only as text. records/http has the same commands as JSON.
LEFT_OUT = {"cli/conventions": set(), "cli/loading": {"json", "guest"},
            "cli/statements": {"json", "guest"}}


def shown(done: subprocess.CompletedProcess[bytes]) -> str:
    text = printable(done.stdout)
    if text and not text.endswith("\n"):
        text += "(no newline)\n"
    text += "".join(f"! {line}\n" for line in done.stderr.decode().splitlines())
    return text + (f"(exit status {done.returncode})\n" if done.returncode else "")


def first_lines(place: Place, words: list[str], count: int) -> str:
    """Of a command that keeps running, which is then asked to stop."""
    with subprocess.Popen([BRAID, *words], cwd=place.folder, env=place.environment,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL) as process:
        timer = threading.Timer(server_case.TIMEOUT, process.kill)
        timer.start()
        lines = b"".join(process.stdout.readline() for _ in range(count))
        process.terminate()
        process.wait()
        timer.cancel()
    return shown(subprocess.CompletedProcess(words, process.returncode, lines, b""))


def run(place: Place, step: Step, graph: str, *more: str, actor: str = "ada") -> str:
    program, *words = shlex.split(step.line.removeprefix("$ "))
    if program == "cat":
        path = place.folder / words[0]
        return printable(path.read_bytes()) if path.exists() else "(no such file)"
    words = [graph if word == "GRAPH" else word for word in words]
    actor = step.option("actor") or actor
    if actor != "ada" and "--as" in words:
        del words[words.index("--as"):words.index("--as") + 2]
    end = words.index("--") if "--" in words else len(words)
    words[end:end] = more
    if count := step.option("running"):
        return first_lines(place, words, 1 if "--json" in words else int(count))
    variables = dict(each.replace("=GRAPH", f"={graph}").split("=", 1)
                     for each in step.marked(": env"))
    if actor == "guest" or "BRAID_TOKEN" not in variables:
        variables["BRAID_TOKEN"] = f"token-{actor}"
    return shown(place.run(words, step.input, **variables))


class Cli(RecordedCase):
    def check(self, name: str) -> None:
        if name == "cli/embeddings":
            self.serve_embeddings()
        text, as_json, served = (Place(self, each) for each in ("text", "json", "url"))
        absent = sized(LEFT_OUT.get(name, {"json", "guest", "url"}), set())
        if "url" not in absent:
            served.serve("--cluster", "served")
        refused = set()

        def with_json(step: Step) -> str | None:
            if FORMAT_OPTIONS & set(step.line.split()):
                return None
            return run(as_json, step, "graph", "--json")

        def by_url(step: Step) -> str | None:
            is_remote = "GRAPH" in step.line or step.option("only") or step.option("env")
            return run(served, step, served.url) if is_remote or "$ cat" in step.line else None

        def as_guest(step: Step) -> str | None:
            command, found, rest = step.line.partition(" GRAPH")
            if not found or (command, "--dry-run" in rest) in refused:
                return None
            refused.add((command, "--dry-run" in rest))
            return run(served, step, served.url, actor="guest")

        variants = [Variant("text", text, lambda step: run(text, step, "graph")),
                    Variant("json", as_json, with_json), Variant("guest", served, as_guest),
                    Variant("url", served, by_url)]
        if name == "cli/conventions":
            local = Place(self, "socket").serve()
            variants.append(Variant("socket", local, lambda step: run(local, step, "graph")))
        self.replay(name, [each for each in variants if each.name not in absent], absent)


add_tests(Cli, "cli")

if __name__ == "__main__":
    unittest.main()
