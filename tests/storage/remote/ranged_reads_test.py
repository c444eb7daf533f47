# SPDX-License-Identifier: Apache-2.0
"""Reads of parts of files: faulty replies, and the partial copies in the local cache.

BRAID_RANGE_NODES chooses the size of the graph, and BRAID_RANGE_SEED other faults.
"""

import collections
import contextlib
import json
import math
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from proxies import Reply, s3_error

SOURCE = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(SOURCE / "bench"), str(SOURCE / "tests/clients/cli")]
from graph_case import BRAID  # noqa: E402
from storage_requests import Program  # noqa: E402
from storage_workload import Documents, Graph, Site, expect, random_bytes  # noqa: E402
from tiers import extended, sized  # noqa: E402
from truncation_case import content_of  # noqa: E402

NODES = int(os.environ.get("BRAID_RANGE_NODES", sized(12_000, 24_000)))
SEED = int(os.environ.get("BRAID_RANGE_SEED", "1"))
MIB = 1 << 20
READ_ERRORS = ("unavailable", "corrupt")
SCHEMA = """
node Doc { k: I64 @key, n: I64 @index, body: String, words: String, place: Vector(3) }
edge Link: Doc -> Doc
"""


class Library(Documents):
    """Documents that can also be searched."""

    def words(self, key):
        return [f"w{key % modulus}x{modulus}" for modulus in (7, 101, 997)]

    def place(self, key):
        raw = random_bytes("place", key, 6)
        return [float(raw[at] + 256 * raw[at + 1]) for at in (0, 2, 4)]

    def properties(self, key):
        return super().properties(key) | {"words": " ".join(self.words(key)),
                                          "place": self.place(key)}

    def rows(self, keys):
        return [(key, self.n(key), self.body(key)) for key in keys]

    def whole_row(self, key):
        return f"MATCH (d:Doc {{k: {key}}}) RETURN d.k, d.n, d.body", self.rows([key])

    def scan(self, _=None):
        return "MATCH (d:Doc) RETURN d.k, d.n, d.body", self.rows(range(self.count))

    def by_text(self, key):
        word = self.words(key)[-1]
        return (f"CALL db.index.fulltext.queryNodes('words', '{word}') YIELD node AS d "
                "RETURN d.k, d.n, d.body",
                self.rows(other for other in range(self.count) if word in self.words(other)))

    def by_vector(self, key):
        """In three dimensions, the index does not miss the nearest few."""
        place = self.place(key)
        nearest = sorted(range(self.count), key=lambda other: math.dist(place, self.place(other)))
        return (f"CALL db.index.vector.queryNodes('places', 3, {place}) YIELD node AS d "
                "RETURN d.k, d.n, d.body", self.rows(nearest[:3]))

    def local_reads(self):
        return [self.whole_row, self.by_property, self.two_hops]

    def all_reads(self):
        return [*self.local_reads(), self.scan, self.by_text, self.by_vector]


def span_of(reply):
    """The offsets of a ranged reply's bytes in the object."""
    first, last, _ = map(int, re.findall(r"\d+", reply.headers["content-range"]))
    return range(first, last + 1)


def part(reply, whole, first, length):
    """A correct reply to a request for another range."""
    body = whole[first:first + length]
    last = first + len(body) - 1
    return reply.with_body(body, content_range=f"bytes {first}-{last}/{len(whole)}")


def flipped(body, offsets):
    changed = bytearray(body)
    for offset in offsets:
        changed[offset] ^= 1 << offset % 8
    return bytes(changed)


def failed(*_):
    status, body = s3_error(500, "InternalError")
    return Reply(status, {}, b"").with_body(body)


def whole_object(reply, whole, *_):
    headers = {name: value for name, value in reply.headers.items() if name != "content-range"}
    return Reply(200, headers, b"").with_body(whole)


def shifted(span):
    return span.start - 1 if span.start else 1


# Each gets the correct reply, the whole object, the range, and one offset in that range.
FAULTS = {
    "failed": failed,
    "cut": lambda reply, _, span, at: reply._replace(body=reply.body[:at - span.start]),
    "short body": lambda reply, _, span, at: reply.with_body(reply.body[:at - span.start]),
    "short range": lambda reply, whole, span, _: part(reply, whole, span.start, len(span) // 2 + 1),
    "long body": lambda reply, *_: reply.with_body(reply.body + bytes(5000)),
    "other range": lambda reply, whole, span, _: part(reply, whole, shifted(span), len(span)),
    "part as the whole": lambda reply, *_: whole_object(reply, reply.body),
    "other bytes": lambda reply, whole, span, _: reply.with_body(
        (whole + b"\0")[shifted(span):][:len(span)]),
    "zeros": lambda reply, *_: reply.with_body(bytes(len(reply.body))),
    "one bit": lambda reply, _, span, at: reply.with_body(flipped(reply.body, [at - span.start])),
    "many bits": lambda reply, _, span, at: reply.with_body(
        flipped(reply.body, range((at - span.start) % 61, len(span), 61))),
}
# These look like correct replies, so their bytes can reach the cache.
SILENT_FAULTS = ("other bytes", "zeros", "one bit", "many bits", "part as the whole")


def flip_stored_bytes(path):
    """Leaves the holes of a sparse file as they are."""
    with open(path, "r+b", buffering=0) as file:
        for offset in range(0, path.stat().st_size, 4096):
            block = os.pread(file.fileno(), 4096, offset)
            if any(block):
                os.pwrite(file.fileno(), flipped(block, range(0, len(block), 61)), offset)


def lose_content(path):
    """As a power cut can: the size was written, but the blocks were not."""
    size = path.stat().st_size
    os.truncate(path, 0)
    os.truncate(path, size)


CACHE_DAMAGE = {"flip": flip_stored_bytes, "zero": lose_content, "delete": os.unlink,
                "truncate": lambda path: os.truncate(path, path.stat().st_size // 2)}


def cache_of(machine):
    return pathlib.Path(machine.environment["BRAID_CACHE_DIR"])


def cached_files(machine):
    return sorted(path for path in cache_of(machine).rglob("*") if path.is_file())


def allocated_bytes(machine):
    """Without the state store, which the limit does not count."""
    total = 0
    for folder, subfolders, names in os.walk(cache_of(machine)):
        subfolders[:] = [name for name in subfolders if not name.startswith("state")]
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.stat(f"{folder}/{name}").st_blocks * 512
    return total


class RangedReads:
    @classmethod
    def setUpClass(cls):
        cls.site = Site(cls.enterClassContext(contextlib.ExitStack()), BRAID, dict(os.environ))
        cls.model = Library(NODES)
        cls.graph = Graph(cls.site, cls.is_typed, cls.model, SCHEMA)
        cls.graph.mutate("CREATE FULLTEXT INDEX words FOR (d:Doc) ON EACH [d.words]")
        cls.graph.mutate("CREATE VECTOR INDEX places FOR (d:Doc) ON d.place OPTIONS {indexConfig: "
                         "{`vector.dimensions`: 3, `vector.similarity_function`: 'euclidean'}}")
        cls.graph.update(range(0, NODES, 1000))
        cls.graph.writer.run("optimize", cls.graph.url, "--checkpoint")
        cls.graph.update(range(500, NODES, 1000))

    def setUp(self):
        self.random = random.Random(f"{SEED} {self.id()}")
        self.addCleanup(self.heal)

    def machine(self, **settings):
        machine = self.site.metered()
        self.addCleanup(shutil.rmtree, cache_of(machine), ignore_errors=True)
        return Program(BRAID, machine.environment | {"AWS_MAX_ATTEMPTS": "3"} | settings)

    def any_key(self):
        return self.random.randrange(NODES)

    def alter_ranges(self, change):
        """`change` gets the key and the correct reply of each ranged request."""
        self.site.proxy.alter = lambda request, reply: (
            change(request.target, reply) if reply.status == 206 else reply)

    def heal(self):
        self.alter_ranges(lambda _, reply: reply)

    def spoil(self, fault, key, reply, offset):
        return FAULTS[fault](reply, self.site.service.checked("GET", key), span_of(reply), offset)

    def read(self, machine, query, rows, may_fail=False):
        """In a new process. The rows that precede an error must be right too."""
        done = subprocess.run([BRAID, "query", self.graph.url, "--json", "-e", query], text=True,
                              env=machine.environment, capture_output=True, timeout=300,
                              check=False)
        if done.returncode == 0:
            expect([tuple(row.values()) for row in json.loads(done.stdout)["rows"]], rows)
            return
        self.assertIn(done.returncode, (5, 6) if may_fail else (), (query, done.stderr[-3000:]))
        self.assertIn(json.loads(done.stderr.splitlines()[-1])["code"], READ_ERRORS, done.stderr)
        printed = re.findall(r'\{"d\.[^{}]*\}', done.stdout)
        self.assertEqual({tuple(json.loads(row).values()) for row in printed} - set(rows), set())

    def ranges_of(self, machine, query, rows):
        ranges = []

        def record(key, reply):
            ranges.append((key, span_of(reply)))
            return reply

        self.alter_ranges(record)
        self.read(machine, query, rows)
        self.heal()
        self.assertTrue(ranges, f"no range was read for {query}")
        return sorted(ranges, key=lambda item: (item[0], item[1].start))

    def try_fault(self, query, rows, fault, times, victim):
        """Spoils the replies that have one byte of one object. Returns whether there was any."""
        hits = []

        def change(key, reply):
            if key != victim[0] or victim[1] not in span_of(reply) or len(hits) >= times:
                return reply
            hits.append(key)
            return self.spoil(fault, key, reply, victim[1])

        machine = self.machine()
        self.alter_ranges(change)
        self.read(machine, query, rows, may_fail=True)
        self.heal()
        self.read(machine, query, rows)
        if fault in SILENT_FAULTS and self.random.random() < sized(0.2, 0.5):
            self.read(machine, *self.model.scan())
        shutil.rmtree(cache_of(machine))
        return bool(hits)

    def test_a_faulty_range_gives_the_right_rows_or_an_error(self):
        faults = list(FAULTS)
        self.random.shuffle(faults)
        hits = []
        for read in self.model.all_reads():
            query, rows = read(self.any_key())
            ranges = self.ranges_of(self.machine(), query, rows)
            for _ in range(sized(4, 2 * len(faults))):
                # The number of faults is odd, so each occurs both once and every time.
                fault, times = faults[len(hits) % len(faults)], (1, math.inf)[len(hits) % 2]
                key, span = self.random.choice(ranges)
                victim = key, self.random.choice(span)
                hits.append(True)
                with self.subTest(read.__name__, fault=fault, times=times, victim=victim):
                    hits[-1] = self.try_fault(query, rows, fault, times, victim)
        # Threads may divide a file into other ranges in each run.
        self.assertGreater(sum(hits), len(hits) * 3 // 4)

    def test_a_server_recovers_when_the_store_does(self):
        for fault in sized(["many bits"], FAULTS):
            with self.subTest(fault), self.reading_server(self.machine()) as server:
                reads = [read(self.any_key()) for read in self.model.all_reads()]
                self.alter_ranges(lambda key, reply, fault=fault: self.spoil(
                    fault, key, reply, span_of(reply)[len(reply.body) // 2]))
                for query, rows in reads:
                    self.ask(server, query, rows, may_fail=True)
                self.heal()
                for query, rows in reads:
                    self.ask(server, query, rows)

    @contextlib.contextmanager
    def reading_server(self, machine):
        """Program.serve() gives it an empty cache. As a reader, it does not change the graph."""
        with self.site.machine().serve([self.graph.url]), machine.serve([self.graph.url]) as server:
            yield server

    def ask(self, server, query, rows, may_fail=False):
        try:
            expect(server.rows(query), rows)
        except RuntimeError as error:
            if not may_fail or not any(f"'code': '{code}'" in str(error) for code in READ_ERRORS):
                raise

    def test_a_store_may_answer_with_the_whole_object(self):
        answered = []

        def change(key, reply):
            answered.append(key)
            return whole_object(reply, self.site.service.checked("GET", key))

        self.alter_ranges(change)
        for read in self.model.all_reads():
            with self.subTest(read.__name__):
                answered.clear()
                self.read(self.machine(), *read(self.any_key()))
                self.assertTrue(answered)

    def test_the_next_process_reuses_the_cached_ranges(self):
        """Reading ahead may fetch more, in a request that spans cached bytes between its ends."""
        machine = self.machine()
        cached = collections.defaultdict(list)
        for read in self.model.all_reads():
            query, rows = read(self.any_key())
            for is_repeated in False, True:
                with self.site.proxy.meter.measure() as traffic:
                    self.read(machine, query, rows)
                downloads = [(request.target, request.down,
                              int(re.match(r"bytes=(\d+)", request.span or "bytes=0")[1]))
                             for request in traffic.requests if request.method == "GET"
                             and request.down and re.match(r"\w+/objects/", request.target)]
                if is_repeated:
                    self.assertEqual([(key, first) for key, size, first in downloads if any(
                        first in span or first + size - 1 in span for span in cached[key])], [])
                    self.assertLess(sum(size for _, size, _ in downloads), MIB // 2, query)
                for key, size, first in downloads:
                    cached[key].append(range(first, first + size))
        self.assertTrue(cached)

    def test_damage_in_the_cache_changes_no_result(self):
        machine = self.machine()
        reads = [read(self.any_key()) for read in self.model.local_reads()]
        self.ranges_of(machine, *reads[0])
        for query, rows in reads[1:]:
            self.read(machine, query, rows)
        intact = self.machine()
        subprocess.run(["cp", "-aT", cache_of(machine), cache_of(intact)], check=True)
        kinds = collections.defaultdict(list)
        for path in cached_files(machine):
            folders = path.relative_to(cache_of(machine)).parts[:-1]
            if path.stat().st_size:
                kinds[folders[2:3], path.suffix].append(path)
        groups = list(kinds.values())
        groups += sized([], [[path] for paths in groups if len(paths) > 1
                             for path in self.random.sample(paths, min(len(paths), 4))])
        for paths in groups:
            for name in self.random.sample(sorted(CACHE_DAMAGE), sized(2, len(CACHE_DAMAGE))):
                shutil.rmtree(cache_of(machine))
                subprocess.run(["cp", "-aT", cache_of(intact), cache_of(machine)], check=True)
                for path in paths:
                    CACHE_DAMAGE[name](path)
                with (self.subTest(name, first=str(paths[0]), files=len(paths)),
                      machine.shell(self.graph.url) as ask):
                    for query, rows in [*reads, self.model.whole_row(self.any_key())]:
                        expect(ask(query), rows)

    def test_a_graph_larger_than_the_cache_is_read(self):
        machine = self.machine(BRAID_CACHE_MIB="1")
        self.assertGreater(NODES * len(self.model.body(0)), 3 * MIB)
        for _ in range(2):
            with machine.shell(self.graph.url) as ask:
                for _ in range(sized(10, 40)):
                    for read in self.model.local_reads():
                        query, rows = read(self.any_key())
                        expect(ask(query), rows)
                    # A query may exceed the limit by what it reads itself.
                    self.assertLess(allocated_bytes(machine), 3 * MIB)
        self.read(machine, *self.model.scan())
        self.read(machine, *self.model.whole_row(self.any_key()))
        self.assertLess(allocated_bytes(machine), 3 * MIB)

    def check_concurrent_readers(self, may_fail, **settings):
        clients = 6
        shared = [read(self.any_key()) for read in self.model.all_reads()]
        plans = [self.random.sample(shared, len(shared))
                 + [read(self.any_key()) for read in self.model.local_reads() * sized(2, 10)]
                 for _ in range(clients)]
        start = threading.Barrier(clients)
        with self.reading_server(self.machine(**settings)) as server:
            def client(plan):
                start.wait()
                for query, rows in plan:
                    self.ask(server, query, rows, may_fail)

            if may_fail:
                self.alter_ranges(self.spoil_a_fifth)
            # The delay makes the clients wait for each other's ranges.
            with self.site.proxy.meter.measure(0.005), ThreadPoolExecutor(clients) as pool:
                list(pool.map(client, plans))
            self.heal()
            for query, rows in shared:
                self.ask(server, query, rows)

    def spoil_a_fifth(self, key, reply):
        if self.random.random() > 0.2:
            return reply
        return self.spoil(self.random.choice(list(FAULTS)), key, reply,
                          self.random.choice(span_of(reply)))

    def test_concurrent_readers_get_the_right_rows(self):
        self.check_concurrent_readers(may_fail=False)

    @extended
    def test_concurrent_readers_share_a_small_cache(self):
        self.check_concurrent_readers(may_fail=False, BRAID_CACHE_MIB="1")

    @extended
    def test_concurrent_readers_share_faulty_ranges(self):
        self.check_concurrent_readers(may_fail=True)

    def test_erased_and_expired_values_leave_partial_copies(self):
        model = Library(NODES)
        graph = Graph(self.site, self.is_typed, model, SCHEMA)

        def erase(key):
            graph.writer.run("erase", graph.url, "--node", "Doc", str(key), "--yes")

        def expire(key):
            graph.mutate(f"MATCH (d:Doc {{k: {key}}}) SET d.body = ''")
            graph.clean(graph.writer)

        def holders(machine, key):
            thirds = [model.body(key)[at:at + 16].encode() for at in (0, 130, 260)]
            return [path for path in cached_files(machine)
                    if any(map(content_of(path).__contains__, thirds))]

        for key, remove in (NODES // 3, erase), (NODES // 2, expire):
            with self.subTest(remove.__name__):
                machine = self.machine()
                query, rows = model.whole_row(key)
                with self.site.proxy.meter.measure() as traffic, machine.shell(graph.url) as ask:
                    expect(ask(query), rows)
                self.assertTrue(any(request.span for request in traffic.requests))
                self.assertTrue(holders(machine, key))
                remove(key)
                query, rows = model.by_key(1)
                with machine.shell(graph.url) as ask:
                    expect(ask(query), rows)
                self.assertEqual(holders(machine, key), [])


class TypedTest(RangedReads, unittest.TestCase):
    is_typed = True


@extended
class SchemalessTest(RangedReads, unittest.TestCase):
    is_typed = False


if __name__ == "__main__":
    unittest.main()
