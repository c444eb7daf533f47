#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares Bolt with HTTP on one server, and measures the memory of a long result.

Both protocols run the same Cypher through one load generator, in turns, with 32 connections.
"""

import argparse
import contextlib
import json
import os
import pathlib
import re
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request

CONNECTIONS = 32
FIRST_KEY = 10**11
PARAMETERS = {"k": "#" * 12}
SCHEMAS = {"typed": "node Item {\n  k: String @key\n  payload: String\n}\n",
           "schemaless": "schemaless\n"}
LOOKUP = "MATCH (i:Item {k: $k}) RETURN i.payload AS payload"
INSERT = "CREATE (:Item {k: $k, payload: 'payload'})"
HELLO, RUN, BEGIN, COMMIT, PULL, LOGON, SUCCESS = 0x01, 0x10, 0x11, 0x12, 0x3F, 0x6A, 0x70
# The ends of the summaries of a statement with rows, and of one without columns.
HAS_ROWS, HAS_NO_COLUMNS = b"successful completion\0\0", b"omitted result\0\0"


def pack(value: object) -> bytes:
    if isinstance(value, dict):
        return bytes([0xA0 + len(value)]) + b"".join(pack(k) + pack(v) for k, v in value.items())
    if isinstance(value, str):
        return bytes([0xD0, len(value)]) + value.encode()
    return struct.pack(">Bh", 0xC9, value)


def message(tag: int, *fields: object) -> bytes:
    body = bytes([0xB0 + len(fields), tag]) + b"".join(map(pack, fields))
    return struct.pack(">H", len(body)) + body + b"\0\0"


def statement(text: str, count: int = 1000) -> bytes:
    return message(RUN, text, PARAMETERS, {}) + message(PULL, {"n": count})


def post(route: str, text: str) -> bytes:
    body = json.dumps({"query": text, "lang": "cypher", "params": PARAMETERS})
    return (f"POST /graphs/bench/{route} HTTP/1.1\r\nHost: localhost\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}").encode()


GREETING = [bytes.fromhex("6060b017 00000805").ljust(20, b"\0") + message(HELLO, {})
            + message(LOGON, {"scheme": "none"}), message(SUCCESS, {})]


class Server:
    def __init__(self, stack: contextlib.ExitStack, braid: str, graph: str) -> None:
        self.process = stack.enter_context(subprocess.Popen(
            [braid, "serve", graph, "--listen", "127.0.0.1:0", "--bolt", "0", "--log-requests",
             "none", "--json"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        stack.callback(self.process.terminate)
        assert self.process.stdout is not None
        urls = json.loads(self.process.stdout.readline())
        self.url = urls["url"]
        self.http, self.bolt = (int(urls[name].rpartition(":")[2]) for name in ("url", "bolt"))

    def count(self) -> int:
        body = json.dumps({"query": "MATCH (i) RETURN count(*) AS n"}).encode()
        with urllib.request.urlopen(f"{self.url}/graphs/bench/query", body) as response:
            return int(json.load(response)["rows"][0]["n"])

    def processor_seconds(self) -> float:
        fields = pathlib.Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2]
        return sum(map(int, fields.split()[11:13])) / os.sysconf("SC_CLK_TCK")

    def heap_mb(self) -> float:
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.findall(r"RssAnon:\s*(\d+)", status)[0]) * 1024 / 1e6


def stream(server: Server, name: str, opening: bytes) -> None:
    before = peak = server.heap_mb()
    began, size, tail = time.monotonic(), 0, b""
    with socket.create_connection(("127.0.0.1", server.bolt), 60) as client:
        client.sendall(GREETING[0] + opening + statement("MATCH (i:Item) RETURN i", -1))
        while not tail.endswith(HAS_ROWS):
            received = client.recv(1 << 20) or sys.exit("the server has closed the connection")
            size, tail = size + len(received), (tail + received)[-100:]
            peak = max(peak, server.heap_mb())
    print(f"all nodes, {name}: {size / 1e6:.0f} MB in {time.monotonic() - began:.1f} s;",
          f"the server's heap grew by {peak - before:.0f} MB")


def compare(options: argparse.Namespace, server: Server, writes: bool) -> None:
    text, end = (INSERT, HAS_NO_COLUMNS) if writes else (LOOKUP, HAS_ROWS)
    over_http = [post("mutate", text), b"}\n"] if writes else [post("query", text), b'd"}]}\n']
    ways = {"HTTP": (server.http, [post("query", "RETURN 1"), b"}\n", *over_http]),
            "Bolt, auto-commit": (server.bolt, [*GREETING, statement(text), end]),
            "Bolt, BEGIN and COMMIT": (server.bolt, [*GREETING, message(BEGIN, {})
                                                     + statement(text), end, message(COMMIT),
                                                     b"\0\0"])}
    rates: dict[str, list[int]] = {name: [] for name in ways}
    costs: dict[str, list[float]] = {name: [] for name in ways}
    first, keys, expected = FIRST_KEY, options.rows, server.count()
    for _ in range(options.repetitions):
        for name, (port, steps) in ways.items():
            if writes:
                first, keys = first + 10**10, 10**10
            used = server.processor_seconds()
            rate, rounds = map(int, subprocess.check_output(
                [pathlib.Path(options.braid).with_name("replay_bench"),
                 *map(str, (port, CONNECTIONS, options.seconds, first, keys)),
                 *(step.hex() for step in steps)]).split())
            rates[name].append(rate)
            costs[name].append((server.processor_seconds() - used) * 1e6 / rounds)
            expected += rounds * writes
    if server.count() != expected:
        sys.exit("not every insert was committed")
    for name, found in rates.items():
        median = statistics.median(found)
        print(f"{'inserts' if writes else 'lookups'}, {name}: {median:.0f}/s ({min(found)} to",
              f"{max(found)}); {median / statistics.median(rates['HTTP']):.2f} of HTTP;",
              f"{statistics.median(costs[name]):.0f} microseconds of the server's processor time")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--repetitions", type=int, default=5)
    options = parser.parse_args()
    rows = "k,payload\n" + "".join(f"{FIRST_KEY + i},payload\n" for i in range(options.rows))
    for kind, schema in SCHEMAS.items():
        print(f"{kind}, {options.rows} nodes")
        with contextlib.ExitStack() as stack:
            folder = stack.enter_context(tempfile.TemporaryDirectory(dir=options.directory))
            graph, data = f"{folder}/bench", pathlib.Path(folder, "Item.csv")
            data.write_text(rows.replace("k", "k:string", 1))
            for words in (["init", graph, "--schema", "-"],
                          ["load", graph, "--data", str(data), "--type", "Item"],
                          ["optimize", graph]):
                subprocess.check_output([options.braid, *words], input=schema.encode())
            for name, opening in (("auto-commit", b""), ("in a transaction", message(BEGIN, {}))):
                with contextlib.ExitStack() as fresh:
                    stream(Server(fresh, options.braid, graph), name, opening)
            server = Server(stack, options.braid, graph)
            compare(options, server, writes=False)
            compare(options, server, writes=True)


if __name__ == "__main__":
    main()
