# SPDX-License-Identifier: Apache-2.0
"""Loopback proxies between a client and a test's own server, which inject faults and count."""

import contextlib
import http.client
import http.server
import select
import socket
import socketserver
import threading
import typing
import urllib.parse

from meter import Meter


class Proxy(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 256

    def __init__(self, service, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.service = service
        self.port = self.server_address[1]
        self.faults = []
        self.seen = []
        self.lock = threading.Lock()
        self.write_lock = threading.Lock()
        self.meter = Meter()
        # Changes the replies of a MeteredS3Handler: (Request, Reply) -> Reply.
        self.alter = lambda _, reply: reply
        # The settings that send a client here. A PostgreSQL URL must then have no port.
        self.env = {"AWS_ENDPOINT_URL": f"http://127.0.0.1:{self.port}", "PGPORT": str(self.port)}

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def inject(self, text, *faults):
        """Each fault hits one of the next requests that contain the text."""
        self.faults += [(text, fault) for fault in faults]

    def take_fault(self, request):
        with self.lock:
            for i, (text, _) in enumerate(self.faults):
                if text in request:
                    return self.faults.pop(i)[1]
        return None


def s3_error(status, code, message=""):
    return status, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode()


class Reply(typing.NamedTuple):
    """The names of the headers are in lower case."""
    status: int
    headers: dict
    body: bytes

    def with_body(self, body, **headers):
        changed = {name.replace("_", "-"): value for name, value in headers.items()}
        return Reply(self.status, self.headers | {"content-length": len(body)} | changed, body)


class S3Handler(http.server.BaseHTTPRequestHandler):
    """A fault is (status, body), a delay in seconds, "silence", "lose reply", "cut reply",
    "stall reply" or "ignore condition"."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def relay(self):
        self.forward(self.rfile.read(int(self.headers.get("content-length", 0))))

    def forward(self, body):
        minio = self.server.service
        self.server.seen.append((self.client_address, self.headers))
        fault = self.server.take_fault(f"{self.requestline} {self.headers.get('range', '')}")
        self.close_connection = fault in ("silence", "lose reply", "cut reply")
        if fault == "silence":
            self.rfile.read()
        elif isinstance(fault, tuple):
            self.answer(fault[0], [("content-length", len(fault[1]))], fault[1])
        elif fault == "ignore condition":
            minio.checked("PUT", self.path.split("/", 2)[2], body=body)
            self.answer(200, [("content-length", 0), ("etag", "x")], b"")
        else:
            status, headers, data = self.exchange(body)
            if isinstance(fault, float) and select.select([self.connection], [], [], fault)[0]:
                return  # the client has given up
            if fault != "lose reply":
                is_cut = fault in ("cut reply", "stall reply")
                self.answer(status, headers.items(), data[:len(data) // 2] if is_cut else data)
            if fault == "stall reply":
                self.rfile.read()

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = relay

    def exchange(self, body):
        minio = self.server.service
        with contextlib.closing(http.client.HTTPConnection(minio.address, minio.port)) as out:
            out.request(self.command, self.path, body, dict(self.headers))
            response = out.getresponse()
            headers = {name.lower(): value for name, value in response.getheaders()}
            reply = Reply(response.status, headers, response.read())
        return reply.with_body(reply.body) if headers.pop("transfer-encoding", None) else reply

    def answer(self, status, headers, body):
        self.send_response_only(status)
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


class OrderedS3Handler(S3Handler):
    """A write that its client has given up never arrives after a later one."""

    def forward(self, body):
        with contextlib.nullcontext() if self.command == "GET" else self.server.write_lock:
            self.close_connection = bool(select.select([self.connection], [], [], 0)[0])
            if not self.close_connection:
                super().forward(body)


class MeteredS3Handler(S3Handler):
    """Reports each request to the proxy's meter, which may delay it. Only bodies count as bytes.
    A reply that is shorter than its content-length ends the connection."""

    def handle(self):
        with contextlib.suppress(ConnectionError):  # a client may abandon a request
            super().handle()

    def forward(self, body):
        target = urllib.parse.unquote(self.path).split("/", 2)[-1]
        with self.server.meter.request(self.command, target, self.headers.get("range", ""),
                                       len(body)) as request:
            reply = self.server.alter(request, self.exchange(body))
            request.status, request.down = reply.status, len(reply.body)
        length = 0 if self.command == "HEAD" else int(reply.headers.get("content-length", 0))
        self.close_connection = len(reply.body) < length
        self.answer(reply.status, reply.headers.items(), reply.body)


class MeteredTcpHandler(socketserver.BaseRequestHandler):
    """Counts bytes, and delays nothing. A request is what a client sends between two replies."""

    def handle(self):
        address = (self.server.service.address, self.server.service.port)
        request = None
        with contextlib.suppress(ConnectionError), socket.create_connection(address) as upstream:
            for end in self.request, upstream:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                source = select.select([self.request, upstream], [], [])[0][0]
                if not (data := source.recv(1 << 20)):
                    return
                if not request or (source is self.request and request.down):
                    request = self.server.meter.begin("TCP", f"port {self.client_address[1]}")
                if source is upstream:
                    request.down += len(data)
                    request.end()
                else:
                    request.up += len(data)
                (self.request if source is upstream else upstream).sendall(data)


class TcpHandler(socketserver.BaseRequestHandler):
    """A fault is "silence" or "lose reply"."""

    def handle(self):
        address = (self.server.service.address, self.server.service.port)
        fault = None
        with contextlib.suppress(ConnectionError), socket.create_connection(address) as upstream:
            while True:
                source = select.select([self.request, upstream], [], [])[0][0]
                data = source.recv(1 << 20)
                if not data or (source is upstream and fault == "lose reply"):
                    return
                if source is upstream:
                    self.request.sendall(data)
                    continue
                self.server.seen.append(len(data))
                fault = fault or self.server.take_fault(data)
                if fault != "silence":
                    upstream.sendall(data)
