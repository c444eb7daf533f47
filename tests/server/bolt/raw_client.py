# SPDX-License-Identifier: Apache-2.0
"""A Bolt client without dependencies, which sends exactly the messages that a test asks for."""

import io
import socket
import struct
import typing

TAGS = {"HELLO": 0x01, "GOODBYE": 0x02, "RESET": 0x0F, "RUN": 0x10, "BEGIN": 0x11, "COMMIT": 0x12,
        "ROLLBACK": 0x13, "DISCARD": 0x2F, "PULL": 0x3F, "TELEMETRY": 0x54, "ROUTE": 0x66,
        "LOGON": 0x6A, "LOGOFF": 0x6B, "SUCCESS": 0x70, "RECORD": 0x71, "IGNORED": 0x7E,
        "FAILURE": 0x7F}
NAMES = {chr(tag): name for name, tag in TAGS.items()}
PREAMBLE = bytes.fromhex("6060b017")


class Structure(typing.NamedTuple):
    """The tag is a letter, such as N for a node."""
    tag: str
    fields: list


class Result(typing.NamedTuple):
    fields: list
    rows: list
    summary: dict


class Failure(Exception):
    def __init__(self, metadata):
        super().__init__(metadata)
        self.metadata = metadata
        self.code = metadata.get("neo4j_code") or metadata["code"]
        self.message = metadata["message"]


def pack(value):
    if value is None or isinstance(value, bool):
        return {None: b"\xc0", False: b"\xc2", True: b"\xc3"}[value]
    if isinstance(value, int):
        return struct.pack(">Bq", 0xCB, value)
    if isinstance(value, float):
        return struct.pack(">Bd", 0xC1, value)
    if isinstance(value, str):
        return struct.pack(">BI", 0xD2, len(value.encode())) + value.encode()
    if isinstance(value, bytes):
        return struct.pack(">BI", 0xCE, len(value)) + value
    if isinstance(value, Structure):
        return bytes([0xB0 + len(value.fields), ord(value.tag)]) + b"".join(map(pack, value.fields))
    if isinstance(value, dict):
        members = (pack(name) + pack(member) for name, member in value.items())
        return struct.pack(">BI", 0xDA, len(value)) + b"".join(members)
    return struct.pack(">BI", 0xD6, len(value)) + b"".join(map(pack, value))


def unpack(stream):
    marker = stream.read(1)[0]
    if marker < 0x80 or marker >= 0xF0:
        return (marker ^ 0x80) - 0x80
    if marker == 0xC1:
        return struct.unpack(">d", stream.read(8))[0]
    if 0xC0 <= marker <= 0xC3:
        return {0xC0: None, 0xC2: False, 0xC3: True}[marker]
    kind, size = marker & 0xF0, marker & 0x0F
    if marker >= 0xC8:
        kind = marker & 0xFC
        size = int.from_bytes(stream.read(1 << (marker & 3)), "big", signed=kind == 0xC8)
    if kind == 0xC8:
        return size
    if kind in (0x80, 0xD0, 0xCC):
        return stream.read(size) if kind == 0xCC else stream.read(size).decode()
    if kind in (0xA0, 0xD8):
        return {unpack(stream): unpack(stream) for _ in range(size)}
    tag = chr(stream.read(1)[0]) if kind == 0xB0 else None
    items = [unpack(stream) for _ in range(size)]
    return Structure(tag, items) if tag else items


def chunked(body, size=65535):
    pieces = (body[at:at + size] for at in range(0, len(body), size))
    return b"".join(struct.pack(">H", len(piece)) + piece for piece in pieces) + b"\0\0"


def message(name, *fields):
    return chunked(pack(Structure(chr(TAGS[name]), list(fields))))


class Client:
    def __init__(self, url, timeout=120):
        host, _, port = url.partition("//")[2].rpartition(":")
        self.socket = socket.create_connection((host, int(port)), timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def close(self):
        self.input.close()
        self.socket.close()

    def write(self, data):
        self.socket.sendall(data)

    def read(self, size):
        data = self.input.read(size)
        if len(data) < size:
            raise ConnectionError("the server has closed the connection")
        return data

    def shake_hands(self, version=(5, 8)):
        offer = bytes([0, 0, version[1], version[0]])
        self.write(PREAMBLE + offer + bytes(12))
        assert self.read(4) == offer

    def log_on(self, version=(5, 8), token=None, user=None, **hello):
        """With a user, the token is a password."""
        self.shake_hands(version)
        credentials = {"scheme": "bearer", "credentials": token} if token else {"scheme": "none"}
        if user is not None:
            credentials |= {"scheme": "basic", "principal": user}
        self.hello = self.call("HELLO", hello | (credentials if version < (5, 1) else {}))
        if version >= (5, 1):
            self.call("LOGON", credentials)
        return self

    def send(self, name, *fields):
        self.write(message(name, *fields))

    def receive(self):
        """The name of the next message, and its field."""
        body = b""
        while (size := int.from_bytes(self.read(2), "big")) or not body:
            body += self.read(size)
        tag, fields = unpack(io.BytesIO(body))
        return NAMES[tag], fields[0] if fields else None

    def reply(self):
        """The metadata of the next summary. `rows` has the records before it."""
        self.rows = []
        while (received := self.receive())[0] == "RECORD":
            self.rows.append(received[1])
        if received[0] == "FAILURE":
            raise Failure(received[1])
        assert received[0] == "SUCCESS", received
        return received[1]

    def call(self, name, *fields):
        self.send(name, *fields)
        return self.reply()

    def run(self, text, parameters=None, **extra):
        """Runs a statement to its end. A failure resets the connection."""
        try:
            fields = self.call("RUN", text, parameters or {}, extra)["fields"]
            summary = self.call("PULL", {"n": -1})
        except Failure:
            self.call("RESET")
            raise
        return Result(fields, self.rows, summary)

    def begin(self, **extra):
        return self.call("BEGIN", extra)

    def commit(self):
        return self.call("COMMIT")

    def rollback(self):
        return self.call("ROLLBACK")
