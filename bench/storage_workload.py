# SPDX-License-Identifier: Apache-2.0
"""A generated graph in shared storage, and the operations whose traffic a proxy measures.

storage_costs.py prints the traffic, and tests/storage/failover/costs_test.py bounds it.
Every result is compared with the generator's.
"""

import base64
import contextlib
import hashlib
import json
import pathlib
import struct
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from storage_requests import QUIET_LEASE_MS, Program, Rows, Server

TESTS = pathlib.Path(__file__).resolve().parents[1] / "tests"
sys.path += [str(TESTS / "storage/remote"), str(TESTS / "server/bolt")]
import proxies  # type: ignore[import]  # noqa: E402
import raw_client  # type: ignore[import]  # noqa: E402
import services  # type: ignore[import]  # noqa: E402

DEFAULT_LEASE_MS = 3000
SETTLING_SECONDS = 12  # servers count as idle after ten seconds without a write
EDGES_PER_NODE = 5
PACKED_COMMITS = 600  # `optimize` packs 512 or more
PACKING_ROUNDS_MAX = 30  # of so many commits; a packing is due after at most 8,192
SCHEMA = """
node Doc { k: I64 @key, n: I64 @index, body: String }
edge Link: Doc -> Doc
node Event { k: I64 @key }
node Person { k: I64 @key, mail: String @unique }
"""

Traffic = Any  # of tests/storage/remote/meter.py
Record = dict[str, object]


def random_bytes(purpose: str, key: int, size: int) -> bytes:
    return hashlib.shake_128(f"{purpose} {key}".encode()).digest(size)


def expect(got: Rows, wanted: Rows) -> None:
    if sorted(got) != sorted(wanted):
        raise AssertionError(f"got {len(got)} of {len(wanted)} rows; wrong: "
                             f"{list(set(got) - set(wanted))[:3]}; missing: "
                             f"{list(set(wanted) - set(got))[:3]}")


class Documents:
    """Nodes with a key, a unique integer and 400 bytes of text, and edges to random nodes."""

    def __init__(self, count: int) -> None:
        self.count = count
        self.updated: dict[int, int] = {}

    def n(self, key: int) -> int:
        return self.updated.get(key, key * 2_654_435_761 % 2**32)

    def body(self, key: int) -> str:
        return base64.b64encode(random_bytes("body", key, 300)).decode()

    def targets(self, key: int) -> list[int]:
        """No edge is a loop, so no path of two hops repeats an edge."""
        steps = struct.unpack(f"<{EDGES_PER_NODE}I", random_bytes("edges", key, 4 * EDGES_PER_NODE))
        return [(key + 1 + step % (self.count - 1)) % self.count for step in steps]

    def properties(self, key: int) -> Record:
        return {"k": key, "n": self.n(key), "body": self.body(key)}

    def records(self) -> Iterator[Record]:
        for key in range(self.count):
            yield {"type": "Doc", "id": str(key), "data": self.properties(key)}
        for key in range(self.count):
            for target in self.targets(key):
                yield {"edge": "Link", "from": str(key), "to": str(target)}

    def by_key(self, key: int) -> tuple[str, Rows]:
        """A query and its rows, as in the next two methods."""
        return f"MATCH (d:Doc {{k: {key}}}) RETURN d.n", [(self.n(key),)]

    def by_property(self, key: int) -> tuple[str, Rows]:
        return f"MATCH (d:Doc {{n: {self.n(key)}}}) RETURN d.k", [(key,)]

    def two_hops(self, key: int) -> tuple[str, Rows]:
        return (f"MATCH (:Doc {{k: {key}}})-[:Link]->()-[:Link]->(d:Doc) RETURN d.k, d.n",
                [(end, self.n(end)) for near in self.targets(key) for end in self.targets(near)])


class Site:
    """A back end, a metering proxy in front of it, and a folder for the machines' caches."""

    def __init__(self, stack: contextlib.ExitStack, binary: str, environment: dict[str, str],
                 is_s3: bool = True, **pace: object) -> None:
        """`pace` has the arguments of Meter.measure()."""
        self.binary, self.is_s3, self.pace = binary, is_s3, pace
        self.folder = stack.enter_context(tempfile.TemporaryDirectory())
        self.service = stack.enter_context(services.Minio() if is_s3 else services.Postgres())
        self.proxy = stack.enter_context(proxies.Proxy(
            self.service, proxies.MeteredS3Handler if is_s3 else proxies.MeteredTcpHandler))
        self.environment = environment | self.service.env | {
            "PGPORT": str(self.service.port), "BRAID_LEASE_MS": str(QUIET_LEASE_MS),
            "BRAID_STORAGE_TIMEOUT_MS": "60000"}
        self.graph_count = 0

    def new_url(self) -> str:
        self.graph_count += 1
        return str(self.service.url(f"g{self.graph_count}").replace(f":{self.service.port}/", "/"))

    def machine(self) -> Program:
        """Has an empty cache, and reaches the back end directly."""
        cache = tempfile.mkdtemp(dir=self.folder)
        return Program(self.binary, self.environment | {"BRAID_CACHE_DIR": cache})

    def metered(self, machine: Program | None = None) -> Program:
        return Program(self.binary, (machine or self.machine()).environment | self.proxy.env)

    def measure(self, action: Callable[[], object], **pace: object) -> Traffic:
        with self.proxy.meter.measure(**self.pace | pace) as traffic:
            action()
        return traffic


class Graph:
    def __init__(self, site: Site, is_typed: bool, documents: Documents,
                 schema: str = SCHEMA) -> None:
        self.site, self.is_typed, self.url = site, is_typed, site.new_url()
        self.documents = documents
        self.events = 0
        self.writer = site.machine()
        self.writer.run("init", self.url, *(["--schema", "-"] if is_typed else ["--schemaless"]),
                        data=schema)
        if documents.count:
            self.load(self.documents.records())

    def load(self, records: Iterable[Record]) -> None:
        with tempfile.NamedTemporaryFile("w", dir=self.site.folder, suffix=".jsonl") as file:
            file.writelines(json.dumps(record) + "\n" for record in records)
            file.flush()
            self.writer.run("load", self.url, "--data", file.name)

    def load_unique_values(self, count: int) -> tuple[str, Rows]:
        """Returns a query of one of them, and its rows."""
        def mail(key: int) -> str:
            return random_bytes("mail", key, 12).hex()

        if not self.is_typed:
            self.mutate("CREATE CONSTRAINT FOR (p:Person) REQUIRE p.mail IS UNIQUE")
        self.load({"type": "Person", "id": str(key), "data": {"k": key, "mail": mail(key)}}
                  for key in range(count))
        return "MATCH (p:Person {k: 5}) RETURN p.mail", [(mail(5),)]

    def mutate(self, statement: str) -> None:
        self.writer.run("mutate", self.url, "-e", statement)

    def update(self, keys: Sequence[int]) -> None:
        self.mutate(f"UNWIND {list(keys)} AS k MATCH (d:Doc {{k: k}}) SET d.n = -1 - d.n")
        self.documents.updated |= {key: -1 - self.documents.n(key) for key in keys}

    def small_commits(self, count: int) -> str:
        """A statement that makes them."""
        self.events += count
        return (f"UNWIND range({self.events - count + 1}, {self.events}) AS k "
                "CALL (k) { CREATE (:Event {k: k}) } IN TRANSACTIONS OF 1 ROW")

    def run_short_writers(self, commits: int, commands: int) -> None:
        for number in range(commands):
            if count := (commits + number) // commands:
                self.mutate(self.small_commits(count))

    def cold_open(self) -> Traffic:
        """A whole command on a new machine."""
        reader = self.site.metered()
        traffic = self.site.measure(lambda: reader.run("query", self.url, "-e", "RETURN 1"))
        counted = reader.run("query", self.url, "-e", "MATCH (e:Event) RETURN count(e) AS n")
        expect([(counted["rows"][0]["n"],)], [(self.events,)])
        return traffic

    def first_read(self, query: str, rows: Rows) -> Traffic:
        """On a new machine that has opened the graph."""
        with self.site.metered().shell(self.url) as ask:
            return self.site.measure(lambda: expect(ask(query), rows))

    def clean(self, machine: Program) -> None:
        machine.run("optimize", self.url)
        machine.run("cleanup", self.url, "--keep", "1", "--yes")

    def cleanup_after_updates(self, rows: int) -> Traffic:
        """`optimize` and `cleanup`, on the machine that ran them before the updates."""
        self.clean(self.writer)
        model = self.documents
        keys = [(2 * number + 1) * model.count // (2 * rows) for number in range(rows)]
        self.update(keys)
        traffic = self.site.measure(lambda: self.clean(self.site.metered(self.writer)))
        with self.site.machine().shell(self.url) as ask:
            expect(ask(f"UNWIND {keys} AS k MATCH (d:Doc {{k: k}}) RETURN k, d.n, d.body"),
                   [(key, model.n(key), model.body(key)) for key in keys])
        return traffic

    def unchanged_backup(self) -> Traffic:
        """The second of two. On S3, the destination is behind the proxy too."""
        destination = (self.site.new_url() if self.site.is_s3
                       else tempfile.mkdtemp(dir=self.site.folder))
        machine = self.site.metered(self.writer)
        machine.run("backup", self.url, destination)
        return self.site.measure(lambda: machine.run("backup", self.url, destination))

    @contextlib.contextmanager
    def writer_and_reader(self, lease_ms: int = QUIET_LEASE_MS) -> Iterator[tuple[Server, Server]]:
        """Only the reader is behind the proxy."""
        with (self.site.machine().serve([self.url], lease_ms) as writer,
              self.site.metered().serve([self.url], lease_ms) as reader):
            yield writer, reader

    def commit_on(self, server: Server, count: int) -> None:
        server.call("mutate", {"lang": "cypher", "query": self.small_commits(count)})

    def archive(self) -> set[str]:
        name = self.url.replace("=", "/").rpartition("/")[2]
        return {key for key in self.site.service.keys(name) if key.startswith("archive/")}

    def packs_on(self, server: Server) -> bool:
        """Runs `optimize`, which packs only after enough commits for the size of the image."""
        before = self.archive()
        server.call("commands/optimize", {})
        return bool(self.archive() - before)

    @contextlib.contextmanager
    def three_servers(self, *options: str) -> Iterator[list[Server]]:
        """All are behind the proxy, with the default lease. The first is the writer."""
        with contextlib.ExitStack() as stack:
            yield [stack.enter_context(self.site.metered().serve(
                [self.url], DEFAULT_LEASE_MS, options)) for _ in range(3)]

    def idle_servers(self, seconds: float) -> Traffic:
        with self.three_servers():
            time.sleep(SETTLING_SECONDS)
            return self.site.measure(lambda: time.sleep(seconds), in_waves=False)


def bolt_read(server: Server, query: str, rows: Rows) -> float:
    """The seconds of a read transaction, as a driver sends it on an open connection."""
    with contextlib.closing(raw_client.Client(server.bolt)) as client:
        client.log_on()
        began = time.monotonic()
        client.begin(mode="r", db="g0")
        expect([tuple(row) for row in client.run(query).rows], rows)
        client.commit()
        return time.monotonic() - began


@contextlib.contextmanager
def repeating(action: Callable[[], object]) -> Iterator[None]:
    """Repeats the action on another thread while the block runs."""
    done = threading.Event()

    def repeat() -> None:
        while not done.is_set():
            action()

    with ThreadPoolExecutor(1) as pool:
        repetitions = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
        repetitions.result()
