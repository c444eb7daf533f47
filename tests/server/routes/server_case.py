# SPDX-License-Identifier: Apache-2.0
"""A test case that runs `braid serve` on a free loopback port."""

import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import typing

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/cli"))
from graph_case import BRAID, GraphCase

OMNIGRAPH = {"Omnigraph-Http-Api": "0.14"}
TIMEOUT = 120


def attempts():
    """Drives a loop that retries. Fails after TIMEOUT seconds."""
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        yield
    raise AssertionError("no attempt succeeded in time")


class Response(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        return json.loads(self.body)


def exchange(connection, method, path, body=None, headers=None, token=None):
    """A dictionary or a list is sent as JSON, and an iterator in chunks."""
    headers = dict(headers or {})
    if token:
        headers["Authorization"] = f"Bearer {token}"
    if isinstance(body, (dict, list)):
        body = json.dumps(body)
        headers.setdefault("Content-Type", "application/json")
    connection.request(method, path, body.encode() if isinstance(body, str) else body, headers)
    response = connection.getresponse()
    return Response(response.status, response.headers, response.read())


class LocalConnection(http.client.HTTPConnection):
    """Connects to the socket in a graph directory, whose path may be of any length."""

    def __init__(self, graph):
        super().__init__("localhost")
        self.graph = graph

    def connect(self):
        directory = os.open(self.graph, os.O_PATH)
        try:
            self.sock = socket.socket(socket.AF_UNIX)
            self.sock.connect(f"/proc/self/fd/{directory}/server.sock")
            self.sock.settimeout(TIMEOUT)
        finally:
            os.close(directory)


class Server:
    def __init__(self, words, folder, environment):
        listen = [] if "--listen" in words else ["--listen", "127.0.0.1:0"]
        with tempfile.NamedTemporaryFile(dir=folder, suffix=".log", delete=False) as log:
            self.log_file = pathlib.Path(log.name)
            self.process = subprocess.Popen(
                [BRAID, "serve", *map(str, words), *listen, "--json"], cwd=folder, env=environment,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log)
        with self.process.stdout as output:
            line = select.select([output], [], [], TIMEOUT)[0] and output.readline()
        if not line:
            self.kill()
            raise AssertionError(f"the server did not start: {self.log_file.read_text()}")
        self.url = json.loads(line)["url"]
        self.bolt = json.loads(line).get("bolt")
        self.address = self.url.partition("//")[2]
        self.port = int(self.address.rpartition(":")[2])

    def connect(self):
        return http.client.HTTPConnection(self.address, timeout=TIMEOUT)

    def request(self, method, path, body=None, headers=None, token=None):
        with contextlib.closing(self.connect()) as connection:
            return exchange(connection, method, path, body, headers, token)

    def events(self):
        return [json.loads(line) for line in self.log_file.read_text().split("\n")[:-1]]

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        """Fails unless the server shuts down cleanly, or the test has killed it."""
        self.process.terminate()
        try:
            status = self.process.wait(TIMEOUT)
        finally:
            self.kill()
        if status not in (0, -signal.SIGKILL):
            raise AssertionError(f"exit status {status}: {self.log_file.read_text()[-3000:]}")


class ServerCase(GraphCase):
    """Call create(), then serve(). A path without a leading slash is below the current graph."""

    def setUp(self):
        super().setUp()
        self.environment = {
            name: value for name, value in self.environment.items()
            if "_SERVER_BEARER_" not in name and not name.lower().endswith("_proxy")
            and name not in ("BRAID_TOKEN", "BRAID_SIGNING_KEY")}

    def serve(self, *options, graphs=None):
        graphs = [self.graph] if graphs is None else graphs
        self.server = Server([*graphs, *options], self.folder, self.environment)
        self.addCleanup(self.server.stop)
        return self.server

    def watch(self, process):
        """Kills the process after five minutes, so that no read of its output hangs."""
        timer = threading.Timer(300, process.kill)
        timer.daemon = True
        timer.start()
        self.addCleanup(timer.cancel)
        return self.enterContext(process)

    def path(self, path):
        return path if path.startswith("/") else f"/graphs/{self.graph.name}/{path}"

    def request(self, method, path, body=None, headers=None, token=None):
        return self.server.request(method, self.path(path), body, headers, token)

    def call(self, method, path, body=None, status=200, **options):
        """Checks the status and returns the JSON body."""
        response = self.request(method, path, body, **options)
        self.assertEqual(response.status, status, (method, path, response.body[:1000]))
        return response.json() if response.body else None

    def get(self, path, **options):
        return self.call("GET", path, **options)

    def post(self, path, body=None, **options):
        return self.call("POST", path, body, **options)

    def write_file(self, name, content):
        """Replaces a file atomically. Anything but a string is written as JSON."""
        new = self.folder / f"{name}.new"
        new.write_text(content if isinstance(content, str) else json.dumps(content))
        return str(new.replace(self.folder / name))

    def write_identities(self, **actors):
        """Each actor's token is "token-ACTOR". Its value has further fields, such as tenant."""
        return self.write_file("identities.json", {"tokens": [
            {"sha256": hashlib.sha256(f"token-{actor}".encode()).hexdigest(), "actor": actor,
             **more} for actor, more in actors.items()]})

    def wait_until(self, condition):
        deadline = time.monotonic() + TIMEOUT
        while not (result := condition()):
            self.assertLess(time.monotonic(), deadline, "the condition did not become true")
            time.sleep(0.02)
        return result
