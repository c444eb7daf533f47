# SPDX-License-Identifier: Apache-2.0
"""The routes answer as records/http says: natively, as OmniGraph, and through braid_call."""

import re
import unittest

import c_library
from places import server_case, signing
from recorded_case import Place, RecordedCase, Variant, add_tests
from transcript import Step, printable

# These describe the connection, not the operation.
IGNORED_HEADERS = {"date", "content-length", "transfer-encoding", "connection", "keep-alive"}
# Every response has these. One step of protocol.txt records them.
COMMON_HEADERS = {"x-content-type-options", "omnigraph-http-api"}
C_OPTIONS = {"Idempotency-Key": "key", "Braid-Purpose": "purpose", "Braid-If-Commit": "if_commit",
             "Braid-If-Version": "if_version", "Braid-Fence": "fence"}


def parts(step: Step) -> tuple[str, str, str, dict[str, str]]:
    method, target, body = [*step.line.split(" ", 2), ""][:3]
    return method, target, body, dict(line.split(": ", 1) for line in step.marked(">"))


def send(place: Place, step: Step, actor: str, more: dict[str, str]) -> server_case.Response:
    method, target, body, headers = parts(step)
    headers = ({"Content-Type": "application/json"} if body else {}) | more | headers
    request = signing.Request(
        method, target if target.startswith("/") else f"/graphs/graph/{target}",
        (body or step.input).encode(), {name.lower(): value for name, value in headers.items()})
    if step.option("signed") is not None:
        request = request.signed(actor)
    elif actor != "nobody":
        request = request.with_token(actor)
    return place.server.request(*request)


def exchange(place: Place, step: Step, more: dict[str, str]) -> str:
    response = send(place, step, step.option("actor") or "ada", more)
    hidden = IGNORED_HEADERS | (set() if step.option("headers") == "all" else COMMON_HEADERS)
    headers = [f"{name}: {value}" for name, value in response.headers.items()
               if name.lower() not in hidden]
    if step.option("status") is not None:
        return str(response.status)
    return " | ".join([str(response.status), *headers]) + "\n" + printable(response.body)


def refusal(place: Place, step: Step, actor: str) -> str | None:
    """The status, and the message if the request is refused."""
    if step.option("actor"):
        return None
    response = send(place, step, actor, {})
    if response.status in (400, 405, 412):  # a later step with this route shows the permission
        return None
    if response.status not in (401, 403):
        return str(response.status)
    message = re.search(r'"(?:error|message)":"((?:[^"\\]|\\.)*)"', response.body.decode())
    return f"{response.status} {message[1] if message else response.body.decode()}"


def call(graph: object, step: Step) -> str | None:
    method, target, body, headers = parts(step)
    if (method != "POST" or not body or target.startswith("/") or "?" in target
            or headers.keys() - C_OPTIONS.keys() or step.option("actor")):
        return None
    try:
        options = c_library.options(**{C_OPTIONS[name]: value for name, value in headers.items()})
        text = c_library.result("call", graph, target, body, options).json
        return printable(text.encode(errors="surrogateescape"))
    except c_library.CError as error:
        return str(error.args[0])


class Http(RecordedCase):
    def check(self, name: str) -> None:
        if name == "http/commands_embeddings":
            self.serve_embeddings()
        native, omnigraph = (Place(self, each).serve("--cluster", "served")
                             for each in ("native", "omnigraph"))
        tried = set()

        def refused(step: Step, actor: str) -> str | None:
            route = (actor, *re.split("[ ?]", step.line)[:2], "dry_run" in step.line)
            if route in tried:
                return None
            if text := refusal(native, step, actor):
                tried.add(route)
            return text

        variants = [
            Variant("native", native, lambda step: exchange(native, step, {})),
            Variant("omnigraph", omnigraph,
                    lambda step: exchange(omnigraph, step, server_case.OMNIGRAPH)),
            Variant("guest", native, lambda step: refused(step, "guest")),
            Variant("reader", native, lambda step: refused(step, "reader"))]
        if c_library.LIBRARY:
            embedded = Place(self, "c")
            graph = c_library.open_graph(embedded.folder)
            self.addCleanup(c_library.checked, "close", graph)
            variants.append(Variant("c", embedded, lambda step: call(graph, step),
                                    lambda text: text.partition("\n")[2]))
        self.replay(name, variants, set() if c_library.LIBRARY else {"c"})


add_tests(Http, "http")

if __name__ == "__main__":
    unittest.main()
