#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares `braid serve` under wrk with PostgreSQL under pgbench, and measures idle connections.

Starts both servers on loopback TCP, and alternates between them with 32 connections each.
"""

import argparse
import contextlib
import http.client
import json
import pathlib
import resource
import socket
import statistics
import subprocess
import sys
import tempfile

from work import DEBIAN_POSTGRES, Postgres, figure

CONNECTIONS = 32
IDLE_CONNECTIONS = 1000
SCHEMA = "node Item {\n  k: I64 @key\n  payload: String\n}\n"
SETUP = """
CREATE TABLE item (k bigint PRIMARY KEY, payload text NOT NULL);
INSERT INTO item SELECT n, 'payload' FROM generate_series(1, {rows}) AS n;
CREATE SEQUENCE next_key START {rows} CACHE 1000;
DO $$ BEGIN PERFORM nextval('next_key'); END $$;
VACUUM ANALYZE item;
CHECKPOINT;
"""
LOOKUP = "query q($k: I64) { match { $i: Item { k: $k } } return { $i.payload as payload } }"
INSERT = 'query q($k: I64) { insert Item { k: $k, payload: "payload" } }'
# The name, the route, the statement, its key in Lua, and the pgbench script.
WORKLOADS = [
    ("key lookups", "query", LOOKUP, "math.random(rows)",
     "\\set k random(1, :rows)\nSELECT payload FROM item WHERE k = :k;"),
    ("durable inserts", "mutate", INSERT, "first + sent",
     "INSERT INTO item VALUES (nextval('next_key'), 'payload');"),
]
# The key is padded to a fixed width, so that the rest of the request is built only once.
SCRIPT = """
local rows, threads, sent, template = {rows}, 0, 0, nil
function setup(thread)
  threads = threads + 1
  thread:set("first", ({repetition} * 2 + threads) * 1e10)
end
function init()
  math.randomseed(first)
  local body = [[{{"query":{query},"params":{{"k":###############}}}}]]
  template = wrk.format("POST", nil, nil, body):gsub("#+", "%%15d")
end
function request()
  sent = sent + 1
  return template:format({key})
end
"""


def run(*words: str, data: str = "") -> str:
    return subprocess.check_output(words, input=data, text=True)


def start_braid(stack: contextlib.ExitStack, braid: str, graph: str, rows: int) -> tuple[str, int]:
    run(braid, "init", graph, "--schema", "-", data=SCHEMA)
    run(braid, "load", graph, "--data", "-", "--mode", "append", data="".join(
        json.dumps({"type": "Item", "data": {"k": key, "payload": "payload"}}) + "\n"
        for key in range(1, rows + 1)))
    server = stack.enter_context(subprocess.Popen(
        [braid, "serve", graph, "--listen", "127.0.0.1:0", "--log-requests", "none", "--json"],
        stdout=subprocess.PIPE))
    stack.callback(server.terminate)
    assert server.stdout is not None
    return json.loads(server.stdout.readline())["url"], server.pid


def report_idle_memory(url: str, process: int) -> None:
    def resident_mb() -> float:
        status = pathlib.Path(f"/proc/{process}/status").read_text()
        return figure(r"VmRSS:\s*(\d+)", status) * 1024 / 1e6

    before = resident_mb()
    with contextlib.ExitStack() as stack:
        for _ in range(IDLE_CONNECTIONS):
            connection = http.client.HTTPConnection(url.removeprefix("http://"))
            stack.callback(connection.close)
            connection.request("POST", "/graphs/bench/query",
                               json.dumps({"query": LOOKUP, "params": {"k": 1}}))
            answer = json.load(connection.getresponse())
            if answer.get("rows") != [{"payload": "payload"}]:
                sys.exit(f"wrong result: {answer}")
        after = resident_mb()
    print(f"{IDLE_CONNECTIONS} idle connections, each after one lookup: {after - before:.1f} MB",
          f"(target: under 100); the whole server: {after:.1f} MB")


def compare(options: argparse.Namespace, url: str, postgres: Postgres) -> None:
    script = pathlib.Path(postgres.folder, "request.lua")
    for name, route, query, key, sql in WORKLOADS:
        ours, theirs = [], []
        for repetition in range(options.repetitions):
            theirs.append(figure(r"tps = ([\d.]+)", postgres.run(
                "pgbench", "--host=127.0.0.1", "--no-vacuum", "--protocol=prepared", "--jobs=2",
                f"--client={CONNECTIONS}", f"--time={options.seconds}",
                f"--define=rows={options.rows}", "--file=-", data=sql)))
            script.write_text(SCRIPT.format(rows=options.rows, repetition=repetition,
                                            query=json.dumps(query), key=key))
            output = run("wrk", "-t2", f"-c{CONNECTIONS}", f"-d{options.seconds}", "--timeout=60",
                         f"-s{script}", f"{url}/graphs/bench/{route}")
            if "Non-2xx" in output or "Socket errors" in output:
                sys.exit(f"requests failed:\n{output}")
            ours.append(figure(r"Requests/sec:\s*([\d.]+)", output))
        for system, rates in (("Braid", ours), ("PostgreSQL", theirs)):
            print(f"{name}, {system}: {statistics.median(rates):.0f}/s",
                  f"({min(rates):.0f} to {max(rates):.0f})")
        print(f"ratio: {statistics.median(ours) / statistics.median(theirs):.2f} (target: 1)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--braid", default="build/release/bin/braid")
    parser.add_argument("--postgres", type=pathlib.Path, help="the directory of initdb and pgbench",
                        default=max(DEBIAN_POSTGRES.glob("*/bin"), default=None))
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--rows", type=int, default=100_000)
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--repetitions", type=int, default=3)
    options = parser.parse_args()
    if options.postgres is None:
        sys.exit("install the postgresql package, or pass --postgres")
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(
            tempfile.TemporaryDirectory(dir=pathlib.Path(options.directory).resolve()))
        url, process = start_braid(stack, options.braid, f"{folder}/bench", options.rows)
        report_idle_memory(url, process)
        with socket.create_server(("127.0.0.1", 0)) as free:
            postgres = Postgres(options.postgres, folder, free.getsockname()[1])
        print(postgres.run("postgres", "--version"), end="")
        postgres.start()
        stack.callback(postgres.run, "pg_ctl", "stop")
        postgres.run("psql", "-Xq", "-vON_ERROR_STOP=1", data=SETUP.format(rows=options.rows))
        compare(options, url, postgres)


if __name__ == "__main__":
    main()
