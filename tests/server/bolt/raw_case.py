# SPDX-License-Identifier: Apache-2.0
"""A test case that runs `braid serve --bolt` on free loopback ports."""

import contextlib
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "routes"))
from raw_client import Client, Failure
from server_case import ServerCase


class BoltCase(ServerCase):
    """Call create(), then serve(). `self.server.bolt` is the URL."""

    def serve(self, *options, graphs=None):
        bolt = [] if "--bolt" in options else ["--bolt", "127.0.0.1:0"]
        return super().serve(*bolt, *options, graphs=graphs)

    def dial(self, server=None, kind=Client):
        client = kind((server or self.server).bolt)
        self.addCleanup(client.close)
        return client

    def connect(self, server=None, **options):
        return self.dial(server).log_on(**options)

    @contextlib.contextmanager
    def failure(self, code, text=""):
        """Expects the status code Neo.CODE, and a message with this text."""
        with self.assertRaises(Failure) as raised:
            yield raised
        self.assertEqual(raised.exception.code, f"Neo.{code}", raised.exception.message)
        self.assertIn(text, raised.exception.message)
