# SPDX-License-Identifier: Apache-2.0
"""The metering proxy counts what a client with a known pattern sends."""

import contextlib
import http.client
import http.server
import threading
import types
import unittest
from concurrent.futures import ThreadPoolExecutor

from meter import Request, Traffic
from proxies import MeteredS3Handler, MeteredTcpHandler, Proxy

CONNECTIONS = 64


class Doubler(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        self.server.gate.wait(120)
        self.send_response_only(200)
        self.send_header("content-length", 2 * len(body))
        self.end_headers()
        self.wfile.write(2 * body)


class MeterTest(unittest.TestCase):
    def start(self, handler, together):
        """The server behind the proxy answers only when it has this many requests."""
        server = self.enterContext(Proxy(None, Doubler))
        server.gate = threading.Barrier(together)
        service = types.SimpleNamespace(address="127.0.0.1", port=server.port)
        self.proxy = self.enterContext(Proxy(service, handler))

    def put(self, body):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.proxy.port)) as out:
            out.request("PUT", "/bucket/a%20key", body)
            self.assertEqual(out.getresponse().read(), 2 * body)

    def test_overlapping_requests_are_not_a_chain(self):
        for spans, expected in (([], 0), ([(0, 9), (1, 2), (3, 4), (5, 6)], 3),
                                ([(0, 2), (1, 4), (3, 6), (5, 8)], 2),
                                ([(0, 5), (1, 6), (2, 7)], 1)):
            requests = [Request("GET", "key", began=began, ended=ended) for began, ended in spans]
            self.assertEqual(Traffic(reversed(requests)).round_trips, expected, spans)

    def test_concurrent_requests_are_one_round_trip(self):
        self.start(MeteredS3Handler, CONNECTIONS)
        with self.proxy.meter.measure() as traffic, ThreadPoolExecutor(CONNECTIONS) as pool:
            for _ in range(3):
                list(pool.map(self.put, [b"12345"] * CONNECTIONS))
        self.assertEqual([len(wave) for wave in traffic.waves()], [CONNECTIONS] * 3)
        self.assertEqual((traffic.up, traffic.down), (15 * CONNECTIONS, 30 * CONNECTIONS))
        self.assertIn("PUT a key: 200, 5 up, 10 down", traffic.trace())

    def test_waves_do_not_join_dependent_requests(self):
        self.start(MeteredS3Handler, 1)
        self.put(b"not counted")
        with self.proxy.meter.measure(in_waves=True) as traffic:
            for _ in range(4):
                self.put(b"x")
        self.assertEqual((len(traffic.requests), traffic.round_trips), (4, 4))

    def test_tcp_bytes_include_the_protocol(self):
        self.start(MeteredTcpHandler, 1)
        with self.proxy.meter.measure() as traffic:
            self.put(bytes(100_000))
        self.assertIn(traffic.up, range(100_001, 100_200))
        self.assertIn(traffic.down, range(200_001, 200_200))


if __name__ == "__main__":
    unittest.main()
