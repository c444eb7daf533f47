# SPDX-License-Identifier: Apache-2.0
"""The raw Bolt client inside a WebSocket."""

import http.client
import struct

from raw_client import Client

# The example of RFC 6455, section 1.3.
KEY, ACCEPTED = "dGhlIHNhbXBsZSBub25jZQ==", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="
MASK = b"\x01\x80\xfe\x37"


def frame(opcode, data, is_final=True):
    size = len(data)
    length = (bytes([0x80 + size]) if size < 126 else struct.pack(">BH", 0xFE, size)
              if size < 65536 else struct.pack(">BQ", 0xFF, size))
    masked = bytes(byte ^ MASK[i % 4] for i, byte in enumerate(data))
    return bytes([0x80 * is_final + opcode]) + length + MASK + masked


class WebSocketClient(Client):
    pending = b""

    def upgrade(self, origin=None):
        """Returns the HTTP status."""
        lines = ["GET / HTTP/1.1", "Host: localhost", "Upgrade: websocket", "Connection: Upgrade",
                 "Sec-WebSocket-Version: 13", f"Sec-WebSocket-Key: {KEY}",
                 *([f"Origin: {origin}"] if origin else []), "", ""]
        self.socket.sendall("\r\n".join(lines).encode())
        status = int(self.input.readline().split()[1])
        headers = http.client.parse_headers(self.input)
        assert status != 101 or headers["Sec-WebSocket-Accept"] == ACCEPTED
        return status

    def write(self, data):
        self.socket.sendall(frame(2, data))

    def read_frame(self):
        first, size = super().read(2)
        if size > 125:
            size = int.from_bytes(super().read(2 if size == 126 else 8), "big")
        return first - 0x80, super().read(size)

    def read(self, size):
        while len(self.pending) < size:
            opcode, data = self.read_frame()
            assert opcode == 2
            self.pending += data
        data, self.pending = self.pending[:size], self.pending[size:]
        return data
