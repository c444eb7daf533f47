# SPDX-License-Identifier: Apache-2.0
"""Faulty proxies between the clients and a server. The checker must find what they do."""

import contextlib
import http.server
import itertools
import json
import threading

from fleet import send

# The violation that each one causes.
PLANTS = {"cache": "stale_read", "new-key": "duplicate_write", "early-ack": "lost_write",
          "false-refusal": "refused_write_present"}


@contextlib.contextmanager
def faulty_proxy(plant, addresses, host):
    """Yields its address. It mishandles every third request for a route."""
    last, counters = {}, {}

    def answer(path, body, headers):
        is_due = next(counters.setdefault(path, itertools.count())) % 3 == 2 and path in last
        is_due = is_due and path.endswith("query") == (plant == "cache")
        if is_due and plant in ("cache", "early-ack"):
            return last[path]
        response = send(addresses[host], path, body, headers)
        if response[0] == 200:
            last[path] = response
        if is_due and plant == "new-key":
            key = headers["Idempotency-Key"] + "-retry"
            return send(addresses[host], path, body, headers | {"Idempotency-Key": key})
        return (503, {"code": "unavailable"}) if is_due else response

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            status, result = answer(self.path, body, dict(self.headers))
            if status > 0:
                with contextlib.suppress(OSError):
                    self.send_response_only(status)
                    self.end_headers()
                    self.wfile.write(json.dumps(result).encode())

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.1]).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
