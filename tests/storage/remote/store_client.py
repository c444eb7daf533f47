# SPDX-License-Identifier: Apache-2.0
"""Calls the storage clients in a store_driver process."""

import os
import subprocess
import tempfile
import threading
import unittest

LAST = f"{2**63 - 1}.{2**32 - 1}"
MIB = 1 << 20


class StoreError(Exception):
    """The text starts with the error code."""


class Client:
    def __init__(self, env):
        # The process inherits no credentials and no proxy settings.
        kept = {name: value for name, value in os.environ.items() if "SAN_" in name}
        self.process = subprocess.Popen(
            [os.environ["BRAID_STORE_DRIVER"]], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env={**kept, "BRAID_STORAGE_TIMEOUT_MS": "60000", **env})
        self.watchdog = threading.Timer(300, self.process.kill)  # ends a read that would hang
        self.watchdog.daemon = True
        self.watchdog.start()

    def close(self):
        self.process.communicate()
        self.watchdog.cancel()
        assert self.process.returncode == 0

    def send(self, *words):
        encoded = [word if isinstance(word, bytes) else str(word).encode() for word in words]
        self.process.stdin.write(b"%d\n" % len(words))
        self.process.stdin.writelines(b"%d\n%b" % (len(word), word) for word in encoded)
        self.process.stdin.flush()

    def receive(self):
        out = self.process.stdout
        code, *words = [out.read(int(out.readline())) for _ in range(int(out.readline()))]
        if code != b"ok":
            raise StoreError(words[0].decode())
        return words

    def raw(self, *words):
        self.send(*words)
        return self.receive()

    def __call__(self, *words):
        return [word.decode() for word in self.raw(*words)]

    def parallel(self, calls):
        return self("parallel", *(word for call in calls for word in call))

    def keys(self, prefix="", after="", count=2**64 - 1):
        return self("list", prefix, after, count)[::2]

    def download(self, key):
        with tempfile.NamedTemporaryFile() as file:
            return file.read() if self("download", key, file.name) == ["true"] else None


class StoreCase(unittest.TestCase):
    """A subclass sets `service`. Each test has a graph of its own, called `name`."""

    @property
    def name(self):
        return self.id().rsplit(".", 1)[1]

    def driver(self, **env):
        client = Client({**self.service.env, **env})
        self.addCleanup(client.close)
        return client

    def connect(self, url=None, create=True, **env):
        client = self.driver(**env)
        client("connect", url or self.service.url(self.name), create)
        return client

    def fails(self, pattern, function, *arguments, **options):
        with self.assertRaisesRegex(StoreError, f"^{pattern}") as caught:
            function(*arguments, **options)
        return str(caught.exception)
