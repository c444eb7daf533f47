# SPDX-License-Identifier: Apache-2.0
"""The MCP tools answer as records/mcp says, over HTTP and over standard input and output."""

import json
import subprocess
import threading
import unittest

from places import server_case
from recorded_case import BRAID, Place, RecordedCase, Variant, add_tests
from transcript import Step


def message(step: Step) -> dict[str, object]:
    kind, name, fields = [*step.line.split(" ", 2), "{}"][:3]
    params = json.loads(fields)
    if kind == "tool":
        name, params = "tools/call", {"name": name, "arguments": params}
    return {"jsonrpc": "2.0", "id": 1, "method": name, "params": params}


def shown(line: bytes) -> str:
    """The usual envelope of a tool's result is reduced to a word. Any other is shown whole."""
    reply = json.loads(line)
    result = reply.get("result", {})
    if "content" in result:
        text, is_error = result["content"][0]["text"], result.get("isError")
        usual = {"content": [{"type": "text", "text": text}],
                 "structuredContent": json.loads(text), "isError": is_error}
        if reply == {"jsonrpc": "2.0", "id": 1, "result": usual} and is_error is not None:
            return f"{'error' if is_error else 'ok'} {text}"
    return line.decode().strip()


class Mcp(RecordedCase):
    def check(self, name: str) -> None:
        served, local = Place(self, "http").serve(), Place(self, "stdio")
        process = self.enterContext(subprocess.Popen(
            [BRAID, "mcp", "graph", "--as", "ada", "--queries", "queries"], cwd=local.folder,
            env=local.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        tried = set()

        def post(step: Step, actor: str) -> str:
            accepted = {"Accept": "application/json, text/event-stream"}
            return shown(served.server.request("POST", "/mcp", message(step), accepted,
                                               f"token-{actor}").body)

        def pipe(step: Step) -> str:
            timer = threading.Timer(server_case.TIMEOUT, process.kill)
            timer.start()
            process.stdin.write(json.dumps(message(step)).encode() + b"\n")
            process.stdin.flush()
            line = process.stdout.readline()
            timer.cancel()
            return shown(line)

        def as_guest(step: Step) -> str | None:
            if (tool := step.line.split()[1]) in tried:
                return None
            tried.add(tool)
            return post(step, "guest")

        self.replay(name, [Variant("http", served,
                                   lambda step: post(step, step.option("actor") or "ada")),
                           Variant("stdio", local, pipe), Variant("guest", served, as_guest)])


add_tests(Mcp, "mcp")

if __name__ == "__main__":
    unittest.main()
