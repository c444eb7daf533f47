# SPDX-License-Identifier: Apache-2.0
"""Helpers for the tests of log truncation."""

import base64
import ctypes
import hashlib
import re
import shutil

from graph_case import GraphCase

ZSTD = ctypes.CDLL("libzstd.so.1")
ZSTD.ZSTD_findFrameCompressedSize.restype = ZSTD.ZSTD_decompress.restype = ctypes.c_ssize_t
BUFFER = ctypes.create_string_buffer(16 << 20)


def secret(name):
    """Text without repeats, most of which LZ4 and prefix compression store as it is."""
    return base64.b32encode(hashlib.sha256(str(name).encode()).digest()).decode()[:36].lower()


def content_of(path):
    return unpacked(path.read_bytes())


def unpacked(raw):
    """These bytes, followed by those of each Zstandard frame in them."""
    parts = [raw.rstrip(b"\0")]
    for match in re.finditer(re.escape(b"\x28\xb5\x2f\xfd"), raw):
        rest = raw[match.start():]
        size = ZSTD.ZSTD_findFrameCompressedSize(rest, ctypes.c_size_t(len(rest)))
        if size > 0:
            size = ZSTD.ZSTD_decompress(BUFFER, ctypes.c_size_t(len(BUFFER)), rest,
                                        ctypes.c_size_t(size))
            parts.append(ctypes.string_at(BUFFER, max(size, 0)))
    return b"".join(parts)


class TruncationCase(GraphCase):
    def holders(self, *texts):
        """The files that have a third of a text, for each text that any file has."""
        found = {}
        for path in self.graph.rglob("*"):
            content = content_of(path) if path.is_file() else b""
            for text in texts:
                if any(text[at:at + 12].encode() in content for at in (0, 12, 24)):
                    found.setdefault(text, []).append(str(path.relative_to(self.graph)))
        return found

    def clean(self, options="--keep 1"):
        return self.json(f"cleanup {options} --yes")

    def kv(self, verb, *words):
        done = self.run_program([self.command_line("kv")[0], "kv", verb, str(self.graph), *words])
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def entries(self):
        return dict(line.split(",") for line in self.kv("scan", "--format", "csv").split()[1:])

    def drop_state(self):
        for name in ("state", "checkpoints"):
            shutil.rmtree(self.graph / name, ignore_errors=True)
