# SPDX-License-Identifier: Apache-2.0
"""Loopback proxies that inject faults between a client and a test's own server."""

import contextlib
import http.client
import http.server
import select
import socket
import socketserver
import threading


class Proxy(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, service, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.service = service
        self.port = self.server_address[1]
        self.faults = []
        self.seen = []
        self.lock = threading.Lock()
        self.write_lock = threading.Lock()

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


class S3Handler(http.server.BaseHTTPRequestHandler):
    """A fault is (status, body), a delay in seconds, "silence", "lose reply", "cut reply",
    "stall reply" or "ignore condition"."""

    protocol_version = "HTTP/1.1"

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
            with contextlib.closing(http.client.HTTPConnection(minio.address, minio.port)) as out:
                out.request(self.command, self.path, body, dict(self.headers))
                reply = out.getresponse()
                data = reply.read()
            if isinstance(fault, float) and select.select([self.connection], [], [], fault)[0]:
                return  # the client has given up
            if fault != "lose reply":
                is_cut = fault in ("cut reply", "stall reply")
                self.answer(reply.status, reply.getheaders(),
                            data[:len(data) // 2] if is_cut else data)
            if fault == "stall reply":
                self.rfile.read()

    do_GET = do_PUT = do_POST = do_DELETE = relay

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
