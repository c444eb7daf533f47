# SPDX-License-Identifier: Apache-2.0
"""Counts the requests, bytes and sequential round trips that pass a proxy.

    with proxy.meter.measure(in_waves=True) as traffic:
        run_a_query()
    print(traffic, traffic.trace(), sep="\\n")
"""

import contextlib
import dataclasses
import math
import os
import pathlib
import threading
import time

QUIET_SECONDS = 0.01
# Braid sends a request again after two seconds without a reply.
HOLD_SECONDS_MAX = 1.0


@dataclasses.dataclass
class Request:
    method: str
    target: str
    span: str = ""
    up: int = 0
    down: int = 0
    status: int = 0
    began: float = dataclasses.field(default_factory=time.monotonic)
    ended: float = math.inf

    def end(self):
        """Call it before the client gets the reply, so that a dependent request begins later."""
        self.ended = time.monotonic()


class Traffic:
    def __init__(self, requests=()):
        self.requests = list(requests)
        self.began = time.monotonic()
        self.seconds = 0.0

    @property
    def up(self):
        return sum(request.up for request in self.requests)

    @property
    def down(self):
        return sum(request.down for request in self.requests)

    @property
    def round_trips(self):
        """The longest chain of requests of which each began after the previous one ended."""
        return len(self.waves())

    def waves(self):
        """The requests, grouped by the length of the longest chain that ends with them."""
        waves, first_ends = [], []
        for request in sorted(self.requests, key=lambda request: request.began):
            depth = len(waves)
            while depth > 0 and first_ends[depth - 1] > request.began:
                depth -= 1
            if depth == len(waves):
                waves.append([])
                first_ends.append(math.inf)
            waves[depth].append(request)
            first_ends[depth] = min(first_ends[depth], request.ended)
        return waves

    def trace(self):
        lines = []
        for number, wave in enumerate(self.waves(), 1):
            lines.append(f"wave {number}, at {(wave[0].began - self.began) * 1000:.0f} ms")
            lines += [f"  {request.method} {request.target} {request.span}".rstrip()
                      + f": {request.status or '-'}, {request.up} up, {request.down} down"
                      for request in wave]
        return "\n".join(lines)

    def __str__(self):
        return (f"{len(self.requests)} requests in {self.round_trips} round trips, "
                f"{self.up / 1e6:.2f} MB up, {self.down / 1e6:.2f} MB down")


def read_if_present(path):
    try:
        return path.read_text()
    except OSError:  # the thread has ended
        return ""


def others_are_working():
    """Whether another thread of this process or of a child is runnable or waits for a disk."""
    own = list(pathlib.Path(f"/proc/{os.getpid()}/task").iterdir())
    threads = [thread for thread in own if thread.name != str(threading.get_native_id())]
    for child in " ".join(read_if_present(thread / "children") for thread in own).split():
        with contextlib.suppress(OSError):
            threads += pathlib.Path(f"/proc/{child}/task").iterdir()
    return any(read_if_present(thread / "stat").rpartition(") ")[2].startswith(("R", "D"))
               for thread in threads)


class Meter:
    """Outside measure(), requests are neither kept nor delayed."""

    def __init__(self):
        self.lock = threading.Lock()
        self.traffic = None
        self.delay_seconds = 0.0
        self.in_waves = False
        self.next_wave = None  # an event that releases the held requests
        self.arrivals = self.held = self.unanswered = 0

    @contextlib.contextmanager
    def measure(self, delay_seconds=0.0, in_waves=False):
        """Yields the traffic, which is complete after the block.

        With `in_waves`, requests are held until the client can send no more without a reply, and
        are then released together. The round trips then do not depend on the machine's load.
        """
        traffic = Traffic()
        with self.lock:
            self.traffic, self.delay_seconds, self.in_waves = traffic, delay_seconds, in_waves
        try:
            yield traffic
        finally:
            with self.lock:
                self.traffic, self.delay_seconds, self.in_waves = None, 0.0, False
            traffic.seconds = time.monotonic() - traffic.began

    def begin(self, *description):
        request = Request(*description)
        with self.lock:
            if self.traffic:
                self.traffic.requests.append(request)
        return request

    @contextlib.contextmanager
    def request(self, *description):
        """Delays a request. The block gets its reply from the server."""
        request = self.begin(*description)
        with self.lock:
            self.arrivals += 1
            self.unanswered += 1
            wave = self.join_wave() if self.in_waves else None
        try:
            if wave:
                wave.wait()
            time.sleep(self.delay_seconds)
            yield request
        finally:
            request.end()
            with self.lock:
                self.unanswered -= 1

    def join_wave(self):
        self.held += 1
        if not self.next_wave:
            self.next_wave = threading.Event()
            threading.Thread(target=self.release_wave, daemon=True).start()
        return self.next_wave

    def release_wave(self):
        deadline = time.monotonic() + HOLD_SECONDS_MAX
        quiet_checks = 0
        # The threads are not inspected at one instant, so one check can miss a handover.
        while quiet_checks < 2 and time.monotonic() < deadline:
            arrivals = self.arrivals
            time.sleep(QUIET_SECONDS)
            is_quiet = (self.unanswered == self.held and not others_are_working()
                        and self.arrivals == arrivals)
            quiet_checks = quiet_checks + 1 if is_quiet else 0
        with self.lock:
            self.next_wave.set()
            self.next_wave, self.held = None, 0
