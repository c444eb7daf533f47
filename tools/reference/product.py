# SPDX-License-Identifier: Apache-2.0
"""Runs the built program, without the settings of the caller's environment."""

import contextlib
import functools
import http.client
import os
import re
import subprocess
from pathlib import Path

from reference.markdown import SourceError

ROOT = Path(__file__).resolve().parents[2]
_SECONDS_MAX = 120


class Product:
    def __init__(self, build: Path, scratch: Path) -> None:
        self.build, self._scratch = build, scratch
        self._program = build / "bin/braid"
        self._environment = {name: value for name, value in os.environ.items()
                             if not name.startswith("BRAID_")}

    def run(self, *arguments: str, text: str = "") -> str:
        """Returns the standard output. `text` is the standard input."""
        done = subprocess.run([self._program, *arguments], input=text, capture_output=True,
                              encoding="utf-8", env=self._environment, cwd=self._scratch,
                              timeout=_SECONDS_MAX, check=False)
        if done.returncode != 0:
            raise SourceError(f"braid {' '.join(arguments)} failed: {done.stderr}")
        return done.stdout

    @functools.cached_property
    def graph(self) -> str:
        """The path of an empty graph."""
        self.run("init", "graph", "--schemaless")
        return "graph"

    def scrape_metrics(self) -> str:
        """The metrics of a server on loopback that has answered one request."""
        command = [str(self._program), "serve", self.graph, "--listen", "127.0.0.1:0",
                   "--log-requests", "none", "--parent", str(os.getpid())]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env=self._environment, cwd=self._scratch) as server:
            try:
                return _scrape(_port_of(server))
            finally:
                server.terminate()
                server.communicate()


def _port_of(server: "subprocess.Popen[str]") -> int:
    output = ""
    for line in server.stdout or ():
        output += line
        if found := re.search(r"http://127\.0\.0\.1:(\d+)", line):
            return int(found[1])
    raise SourceError(f"braid serve failed: {output}")


def _scrape(port: int) -> str:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=_SECONDS_MAX)
    with contextlib.closing(connection):
        for path in ("/healthz", "/metrics"):
            connection.request("GET", path)
            response = connection.getresponse()
            body = response.read().decode()
            if response.status != 200:
                raise SourceError(f"GET {path} failed: {body}")
    return body
