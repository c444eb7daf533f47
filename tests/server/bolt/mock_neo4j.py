# SPDX-License-Identifier: Apache-2.0
"""Answers one `braid copy` on a loopback port, with the columns that Neo4j's manuals list."""

import contextlib
import socket
import threading

from raw_client import PREAMBLE, Client, message

SHARED_COLUMNS = ["id", "name", "type", "entityType", "labelsOrTypes", "properties", "options",
                  "createStatement"]
INDEX_COLUMNS = ["state", "populationPercent", "indexProvider", "failureMessage"]
# In place of a row, these end the result. So do bytes, which are sent as they are.
HANG_UP = b"\x00\x20\xb1\x71"
FALL_SILENT = b""


def shown(name, kind, labels=None, properties=None, config=None, **more):
    """A row of SHOW CONSTRAINTS or SHOW INDEXES."""
    return {"name": name, "type": kind, "entityType": "NODE", "labelsOrTypes": labels,
            "properties": properties, "options": {"indexConfig": config or {}}, **more}


class MockNeo4j(Client):
    """`received` has the name and the first field of each request."""

    def __init__(self, version=(5, 8), nodes=(), edges=(), constraints=(), indexes=()):
        def table(columns, rows):
            columns = SHARED_COLUMNS + columns
            return columns, [[row.get(column) for column in columns] for row in rows]

        self.version = version
        is_old = version < (5, 0)
        identity = "id" if is_old else "elementId"
        self.results = {
            "SHOW CONSTRAINTS YIELD *":
                table(["ownedIndexId"] if is_old else ["ownedIndex", "propertyType"], constraints),
            "SHOW INDEXES YIELD *":
                table([*INDEX_COLUMNS, "uniqueness" if is_old else "owningConstraint"], indexes)}
        for pattern, items, rows in (
                ("(n)", "ID(n), labels(n), properties(n)", nodes),
                ("(a)-[r]->(b)", "ID(r), type(r), ID(a), ID(b), properties(r)", edges)):
            returned = items.replace("ID", identity)
            self.results[f"MATCH {pattern} RETURN {returned}"] = returned.split(", "), rows
        self.received = []
        self.has_broken_off = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.url = f"bolt://{self.address}"
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()

    def serve(self):
        with contextlib.suppress(OSError):
            self.socket = self.listener.accept()[0]
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with self.socket, self.socket.makefile("rb") as self.input:
                if self.read(20).startswith(PREAMBLE):
                    self.write(bytes([0, 0, *reversed(self.version)]))
                    while (request := self.receive())[0] != "GOODBYE":
                        self.received.append(request)
                        self.answer(*request)

    def answer(self, name, field):
        metadata = {}
        if name == "HELLO":
            metadata = {"server": f"Neo4j/{self.version[0]}.4.0"}
            if "patch_bolt" in field:
                metadata["patch_bolt"] = ["utc"]
        elif name == "RUN":
            metadata["fields"], self.rows = self.results[field]
        elif name == "PULL":
            self.write(b"\0\0")  # a keep-alive marker
            for row in self.rows:
                if isinstance(row, bytes):
                    self.write(row)
                    self.has_broken_off.set()
                    if row == HANG_UP:
                        self.socket.shutdown(socket.SHUT_RDWR)
                    return
                self.send("RECORD", row)
        self.write(message("SUCCESS", metadata))
