# SPDX-License-Identifier: Apache-2.0
"""The client of driver.cc."""

import dataclasses
import json
import os
import pathlib
import select
import subprocess
import sys

import values

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

REPLY_SECONDS_MAX = 120


@dataclasses.dataclass
class Reply:
    columns: list
    rows: list
    # The code, the message and the details.
    error: dict | None


class Driver:
    def __init__(self, program=None):
        self.program = program or os.environ["BRAID_TCK_DRIVER"]
        self.process = None

    def open(self, schema="schemaless", procedures=(), executor=None):
        """Replaces the graph by an empty one. Restarts the program if it has crashed."""
        if self.process is None:
            self.process = subprocess.Popen(
                [self.program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        request = {"schema": schema, "procedures": procedures, "executor": executor or {}}
        if reply := self.request(request):
            raise RuntimeError(f"cannot open a graph: {reply}")

    def execute(self, query, parameters=None, language="cypher"):
        reply = self.request({"query": query, "parameters": parameters or {}, "language": language})
        rows = values.decode(reply.get("rows", []))
        return Reply(reply.get("columns", []), rows, reply.get("error"))

    def rows(self, query, parameters=None, language="cypher"):
        """The rows of a statement that must succeed."""
        reply = self.execute(query, parameters, language)
        if reply.error:
            raise AssertionError(f"{query[:200]}: {reply.error}")
        return reply.rows

    def request(self, request):
        print(json.dumps(request), file=self.process.stdin, flush=True)
        if not select.select([self.process.stdout], [], [], REPLY_SECONDS_MAX)[0]:
            self.process.kill()
        if line := self.process.stdout.readline():
            return json.loads(line)
        self.close()
        raise AssertionError("the driver ended without a reply")

    def close(self):
        process, self.process = self.process, None
        if process is not None:
            try:
                process.communicate(timeout=REPLY_SECONDS_MAX)
            finally:
                process.kill()
            if process.returncode != 0:
                raise AssertionError(f"the driver ended with status {process.returncode}")
