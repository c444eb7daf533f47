# SPDX-License-Identifier: Apache-2.0
"""A test case with a graph and a scripted embeddings endpoint on the loopback interface."""

import contextlib
import hashlib
import http.server
import json
import pathlib
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "server/routes"))
from server_case import ServerCase

SCHEMA = """
node Doc { name: String @key  text: String?  rank: I32?  v: Vector(4)? @embed("text") }
node Chunk { text: String  v: Vector(3) @embed("text", model = "small") }
"""


def vector_of(text, size=4):
    return list(hashlib.shake_128(text.encode()).digest(size))


def doc(name, text, **properties):
    return {"type": "Doc", "data": {"name": name, "text": text, **properties}}


def jsonl(*rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


class Pause:
    """Holds one request until the test sets `released`."""

    def __init__(self):
        self.reached = threading.Event()
        self.released = threading.Event()


class Handler(http.server.BaseHTTPRequestHandler):
    """Takes the next step of the script: None, a Pause, "drop" or (status, body, *headers).

    After the script, the test case's function `answer` gives the step for each request.
    """

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_GET(self):
        info = self.server.case.pages.get(self.path)
        body = json.dumps(info).encode()
        self.send_response(404 if info is None else 200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request |= {"path": self.path, "port": self.client_address[1],
                    "authorization": self.headers["Authorization"],
                    "google_key": self.headers["x-goog-api-key"]}
        self.server.requests.append(request)
        script = self.server.script
        step = script.pop(0) if script else self.server.case.answer(request)
        if step == "drop":
            self.close_connection = True
            return
        if isinstance(step, Pause):
            step.reached.set()
            step.released.wait()
        if not isinstance(step, tuple):
            items = [{"index": i, "embedding": vector_of(text, request.get("dimensions", 4))}
                     for i, text in enumerate(request["input"])]
            step = (200, {"data": items[::-1]})  # only the index gives the order
        status, body, *headers = step
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in [("Content-Length", len(body)), *headers]:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class EndpointCase(ServerCase):
    def setUp(self):
        super().setUp()
        endpoint = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        self.requests = endpoint.requests = []
        self.script = endpoint.script = []
        self.answer = lambda _: None
        self.pages = {}
        endpoint.case = self
        threading.Thread(target=endpoint.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(endpoint.shutdown)
        self.origin = f"http://127.0.0.1:{endpoint.server_port}"
        self.url = f"{self.origin}/v1"
        self.environment["no_proxy"] = "127.0.0.1"
        self.configure(url=self.url, retry_delay_ms=1)
        self.create(SCHEMA, rows=())

    def configure(self, **settings):
        self.environment |= {f"BRAID_EMBED_{name.upper()}": str(value)
                             for name, value in settings.items()}

    def pause(self):
        pause = Pause()
        self.script.append(pause)
        self.addCleanup(pause.released.set)
        return pause

    def sent(self):
        """The texts that the endpoint has received since the last call, sorted."""
        texts = sorted(text for request in self.requests for text in request["input"])
        self.requests.clear()
        return texts

    def cypher(self, text):
        return self.json("mutate --lang cypher -e", text)

    def load_without_vectors(self, *rows):
        self.configure(url="")
        self.load(rows, mode="merge", options="--given-vectors")
        self.configure(url=self.url)

    def vectors(self, options=""):
        return {name: row.get("v") for name, row in self.people(options, "Doc").items()}

    def assert_embedded(self, **texts):
        self.assertEqual(self.vectors(), {name: text and vector_of(text)
                                          for name, text in texts.items()})
