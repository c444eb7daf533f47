# SPDX-License-Identifier: Apache-2.0
"""The requests, bytes and round trips of an operation do not grow with the graph.

BRAID_COST_NODES=2000,8000 chooses other sizes. A failure lists the requests.
"""

import contextlib
import os
import pathlib
import sys
import unittest

SOURCE = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(SOURCE / "bench"), str(SOURCE / "tests/support")]
from storage_workload import (  # noqa: E402
    EDGES_PER_NODE,
    PACKED_COMMITS,
    PACKING_ROUNDS_MAX,
    Documents,
    Graph,
    Site,
    expect,
)
from tiers import extended, sized  # noqa: E402

KB, MB = 1000, 1000_000
# At 400 bytes a node, the larger table is several times each bound on bytes.
NODES = [int(count) for count in os.environ.get(
    "BRAID_COST_NODES", sized("10000,40000", "50000,200000")).split(",")]
COMMITS = sized((300, 1200), (2500, 10_000))

OPEN_REQUESTS = 100
OPEN_ROUND_TRIPS = 50  # 1.5 s at 30 ms
READ_ROUND_TRIPS = 15
# A schemaless two-hop read misses that goal. It has more dependent steps: the heads, fences, filter
# and block of the property index, then the row's id and document, the topology, labels and names.
SCHEMALESS_LOOKUP_ROUND_TRIPS = 16
SCHEMALESS_TWO_HOP_ROUND_TRIPS = 26
LOOKUP_BYTES = 2 * MB
PIECE_BYTES = 3 * MB
# A node has five edges, and each is in four arrays of at most 20 bits a number.
TOPOLOGY_BYTES_PER_NODE = 5 * 4 * 20 // 8
BACKUP_BYTES = 1 * MB
IDLE_REQUESTS_A_SECOND = 3

# A table is stored in pieces of about 2.5 MB, which a schemaless graph shares with its index.
# A lookup may read a little of each piece's index.
NODES_IN_A_PIECE = 3000
INDEX_BYTES_OF_A_PIECE = 16 * KB
INDEX_REQUESTS_OF_A_PIECE = 4
LOOKUP_REQUESTS = 30
NODES_IN_TWO_HOPS = 1 + EDGES_PER_NODE + EDGES_PER_NODE**2
UPDATES = 2
# The log entries, leases and listings of an operation that needs no data file.
OVERHEAD_BYTES = 256 * KB


def pieces(nodes):
    return 1 + nodes // NODES_IN_A_PIECE


class Costs:
    """PostgreSQL's requests and round trips are those of its protocol, so only its bytes count."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(cls.enterClassContext(contextlib.ExitStack()), os.environ["BRAID_BINARY"],
                        dict(os.environ), cls.is_s3, in_waves=True)

    def check(self, traffic, **bounds):
        counts = {"up": traffic.up, "down": traffic.down}
        if self.is_s3:
            counts |= {"requests": len(traffic.requests), "round_trips": traffic.round_trips}
        self.assertTrue(traffic.requests, "the client did not use the proxy")
        exceeded = {name: bound for name, bound in bounds.items() if counts.get(name, 0) > bound}
        if exceeded:
            self.fail(f"{traffic}; the bounds are {exceeded}\n{traffic.trace()[:20_000]}")

    def check_first_reads(self, graph):
        model, count = graph.documents, pieces(graph.documents.count)
        requests = LOOKUP_REQUESTS + count * INDEX_REQUESTS_OF_A_PIECE
        lookup_trips, two_hop_trips = (
            (READ_ROUND_TRIPS, READ_ROUND_TRIPS) if graph.is_typed
            else (SCHEMALESS_LOOKUP_ROUND_TRIPS, SCHEMALESS_TWO_HOP_ROUND_TRIPS))
        for read in model.by_key, model.by_property:
            with self.subTest(read.__name__):
                self.check(graph.first_read(*read(model.count // 3)), requests=requests,
                           round_trips=lookup_trips, down=LOOKUP_BYTES, up=OVERHEAD_BYTES)
        with self.subTest("two_hops"):
            # A node has 400 bytes, so this allows each one the pages of 300 others.
            self.check(graph.first_read(*model.two_hops(model.count // 3)),
                       requests=requests + NODES_IN_TWO_HOPS * 8, round_trips=two_hop_trips,
                       down=LOOKUP_BYTES + NODES_IN_TWO_HOPS * 128 * KB
                       + count * INDEX_BYTES_OF_A_PIECE, up=OVERHEAD_BYTES)

    def check_operations(self, is_typed):
        for nodes in NODES:
            graph = Graph(self.site, is_typed, Documents(nodes))
            with self.subTest("cold open", nodes=nodes):
                self.check(graph.cold_open(), requests=OPEN_REQUESTS, round_trips=OPEN_ROUND_TRIPS,
                           down=LOOKUP_BYTES)
            with self.subTest(state="loaded", nodes=nodes):
                self.check_first_reads(graph)
            for repetition in range(sized(1, 2)):
                with self.subTest("cleanup", nodes=nodes, repetition=repetition):
                    # The flush and the cleanup each write the topology of all edges again.
                    topologies = 2 * nodes * TOPOLOGY_BYTES_PER_NODE
                    self.check(graph.cleanup_after_updates(UPDATES),
                               up=UPDATES * PIECE_BYTES + topologies, down=UPDATES * PIECE_BYTES)
                with self.subTest("backup", nodes=nodes, repetition=repetition):
                    self.check(graph.unchanged_backup(), down=BACKUP_BYTES, up=BACKUP_BYTES,
                               requests=OPEN_REQUESTS)
            if nodes == NODES[-1]:
                with self.subTest(state="cleaned", nodes=nodes):
                    self.check_first_reads(graph)

    def check_open(self, is_typed, histories):
        for commits, commands in histories:
            with self.subTest(commits=commits, commands=commands):
                graph = Graph(self.site, is_typed, Documents(100))
                graph.run_short_writers(commits, commands)
                # A packed commit takes under 1 KB, and one in the log 4 KiB.
                self.check(graph.cold_open(), requests=OPEN_REQUESTS, round_trips=OPEN_ROUND_TRIPS,
                           down=OVERHEAD_BYTES + OPEN_REQUESTS * 4096 + commits * KB)

    def check_reader(self, is_typed):
        """The state store has each unique value, so its image is larger than the bound."""
        for values in (2 * nodes for nodes in NODES):
            graph = Graph(self.site, is_typed, Documents(0))
            query, rows = graph.load_unique_values(values)
            with graph.writer_and_reader() as (writer, reader):
                for event in "packing", "cleanup":
                    for _ in range(PACKING_ROUNDS_MAX):
                        graph.commit_on(writer, PACKED_COMMITS)
                        expect(reader.rows(query), rows)
                        with self.site.proxy.meter.measure(in_waves=True) as traffic:
                            if event == "cleanup":
                                writer.call("commands/cleanup", {"keep": 1, "yes": True})
                            has_happened = event == "cleanup" or graph.packs_on(writer)
                            expect(reader.rows(query), rows)
                        if has_happened:
                            break
                    self.assertTrue(has_happened, "the log was not packed")
                    with self.subTest(event, values=values):
                        self.check(traffic, requests=OPEN_REQUESTS, round_trips=READ_ROUND_TRIPS,
                                   down=OVERHEAD_BYTES + PACKED_COMMITS * KB)
                    expect(reader.rows("MATCH (e:Event) RETURN count(e)"), [(graph.events,)])


class S3Costs(Costs, unittest.TestCase):
    is_s3 = True

    def test_typed_graph(self):
        self.check_operations(is_typed=True)

    def test_schemaless_graph(self):
        self.check_operations(is_typed=False)

    def test_typed_open_after_short_writers(self):
        self.check_open(True, [(commits, 10) for commits in COMMITS])

    @extended
    def test_schemaless_open_after_short_writers(self):
        self.check_open(False, [(commits, 20) for commits in COMMITS])

    @extended
    def test_open_after_writers_of_one_commit(self):
        self.check_open(True, [(70, 70), (280, 280)])

    def test_typed_reader_across_maintenance(self):
        self.check_reader(is_typed=True)

    @extended
    def test_schemaless_reader_across_maintenance(self):
        self.check_reader(is_typed=False)

    def test_a_reader_needs_one_round_trip_for_a_new_commit(self):
        graph = Graph(self.site, True, Documents(100))
        count = "MATCH (e:Event) RETURN count(e)"
        with graph.writer_and_reader() as (writer, reader):
            graph.commit_on(writer, 1)
            reader.rows(count)
            for commits in 0, 1, 1:
                if commits:
                    graph.commit_on(writer, commits)
                with self.site.proxy.meter.measure(in_waves=True) as traffic:
                    expect(reader.rows(count), [(graph.events,)])
                with self.subTest(commits=commits):
                    self.check(traffic, round_trips=1)

    def test_idle_servers(self):
        for is_typed, nodes in sized([(True, 100)], [(True, NODES[0]), (False, NODES[-1])]):
            with self.subTest(is_typed=is_typed, nodes=nodes):
                graph = Graph(self.site, is_typed, Documents(nodes))
                traffic = graph.idle_servers(sized(4, 12))
                # A busy machine only lowers the rate. The interval may cut each server's period.
                self.check(traffic, requests=IDLE_REQUESTS_A_SECOND * traffic.seconds + 3,
                           down=OVERHEAD_BYTES)


class PostgresCosts(Costs, unittest.TestCase):
    is_s3 = False

    def test_typed_graph(self):
        self.check_operations(is_typed=True)

    @extended
    def test_schemaless_graph(self):
        self.check_operations(is_typed=False)

    @extended
    def test_open_after_short_writers(self):
        for is_typed in True, False:
            self.check_open(is_typed, [(commits, 20) for commits in COMMITS])

    @extended
    def test_reader_across_maintenance(self):
        for is_typed in True, False:
            self.check_reader(is_typed)


if __name__ == "__main__":
    unittest.main()
