# SPDX-License-Identifier: Apache-2.0
"""The first request of a clone, written from docs/formats/clone-stream.md."""

import ctypes
import struct

HEADERS = {"content-type": "application/vnd.braid.clone"}
FETCH, START = 0, 1


class Hash(ctypes.Structure):
    _fields_ = (("low", ctypes.c_uint64), ("high", ctypes.c_uint64))


def cell(value):
    if isinstance(value, int):
        return struct.pack("<Bq", 4, value)
    return bytes([9, len(value)]) + value.encode()


def first_request(step):
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_128bits_withSeed
    xxh3.restype = Hash
    members = [step, "", "main", "clones/test", "test", 0, 0, "", "", 0, 0, 0, 0, 0, 0, 0, ""]
    stream, checksum = b"BRAIDCLN\2", 0
    for kind, payload in (ord("M"), b"".join(map(cell, members))), (ord("Z"), b""):
        seed = ctypes.c_uint64(checksum + kind)
        checksum = xxh3(payload, ctypes.c_size_t(len(payload)), seed).low
        stream += struct.pack("<BI", kind, len(payload)) + payload + struct.pack("<Q", checksum)
    return stream
