# SPDX-License-Identifier: Apache-2.0
"""Injects one fault at a time, and measures how long writes are interrupted."""

import collections
import contextlib
import random
import shutil
import signal
import time

from fleet import SERVERS

PROCESS_FAULTS = ["kill-writer", "stop-writer", "pause-writer", "kill-reader", "pause-reader",
                  "restart-storage"]
NETWORK_FAULTS = ["isolate-writer", "deafen-writer", "split-writer", "isolate-reader"]


class Injector:
    def __init__(self, fleet, storage, probe, seed, lease_seconds):
        self.fleet, self.network, self.storage, self.probe = fleet, fleet.network, storage, probe
        self.lease_seconds = lease_seconds
        self.random = random.Random(seed)
        self.seconds = collections.defaultdict(list)

    @contextlib.contextmanager
    def kill(self, host):
        self.fleet.processes[host].kill()
        yield
        self.fleet.await_exit(host, -signal.SIGKILL)
        if self.random.random() < 0.5:
            shutil.rmtree(self.fleet.folder / f"cache{host}")
        self.fleet.start(host)

    @contextlib.contextmanager
    def stop(self, host):
        self.fleet.processes[host].terminate()
        time.sleep(0.06)  # so that the probe finds the listener closed
        yield
        self.fleet.await_exit(host, 0)
        self.fleet.start(host)

    @contextlib.contextmanager
    def pause(self, host):
        self.fleet.processes[host].send_signal(signal.SIGSTOP)
        yield
        self.fleet.processes[host].send_signal(signal.SIGCONT)

    def peers(self, host):
        return [self.network.address(other) for other in range(SERVERS) if other != host]

    @contextlib.contextmanager
    def isolate(self, host):
        others = [self.network.storage_address, *self.peers(host)]
        with self.network.dropping_from(host, others), self.network.dropping_to(host, others):
            yield

    def deafen(self, host):
        return self.network.dropping_to(host, [self.network.storage_address])

    def split(self, host):
        return self.network.dropping_from(host, self.peers(host))

    def inject(self, fault):
        action, victim = fault.split("-")
        host = self.fleet.await_writer()
        if victim == "reader":
            host = (host + self.random.randrange(1, SERVERS)) % SERVERS
        healthy = [other for other in range(SERVERS) if (other == host) == (action == "split")]
        duration = self.random.uniform(0.3, 1.5) * self.lease_seconds
        if victim == "storage":
            self.storage.kill()
            time.sleep(duration)
            self.storage.start()
            start = time.monotonic()
            end = self.probe.write(persists=True).end
        else:
            start = time.monotonic()
            with getattr(self, action)(host):
                end = self.probe.write(healthy, persists=True).end
                time.sleep(duration)
        self.seconds[fault].append(round(end - start, 2))

    def run(self, faults, seconds):
        """Injects each fault at least once."""
        deadline = time.monotonic() + seconds
        while faults:
            for fault in self.random.sample(faults, len(faults)):
                if time.monotonic() > deadline and fault in self.seconds:
                    return
                time.sleep(self.random.uniform(0.3, 1) * self.lease_seconds)
                self.inject(fault)
        time.sleep(seconds)
