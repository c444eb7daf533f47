#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""How graph.tar.gz was made. Do not run it again: the stored graph is frozen.

It has format 9, and requests into branches other than main. Earlier releases open those without
the entries `t` and `noted` (docs/formats/review.md). No release made this graph: the script removes
the two entries from the last record, as docs/formats/log.md describes it. Request 7 has its
entries, and request 8 lacks them, as when a release writes to the graph again.
"""

import pathlib
import runpy
import shutil
import struct
import subprocess
import tarfile

COMPAT = pathlib.Path(__file__).resolve().parents[2]
LOG = runpy.run_path(str(COMPAT / "v1/log/check.py"))
crc32c, sha256, BLOCK = LOG["crc32c"], LOG["sha256"], LOG["BLOCK"]
HEADER, DOMAIN = 168, 15
SECRET = b"\x07@secret\x0a"  # the name and type of the field


def varint(data, at):
    """Of one or two bytes. Returns its value and its end."""
    if data[at] < 128:
        return data[at], at + 1
    return data[at] - 128 + (data[at + 1] << 7), at + 2


def without_targets(section):
    begin = section.index(SECRET) + len(SECRET)
    size, at = varint(section, begin)
    assert at + size == len(section)
    entries = {}
    while at < len(section):
        key = section[at + 1:at + 1 + section[at]]
        size, end = varint(section, at + 1 + len(key))
        end += max(size - 1, 0)
        entries[key], at = section[at:end], end
    kept = [entry for key, entry in entries.items() if key != b"noted" and key[:1] != b"t"]
    assert len(kept) == len(entries) - 2
    size = sum(map(len, kept))
    prefix = bytes([size] if size < 128 else [size % 128 + 128, size >> 7])
    return section[:begin] + prefix + b"".join(kept)


def rewritten(record):
    _, kind, count = struct.unpack_from("<IHH", record)
    headers, bodies, at = b"", b"", 8 + 56 * count
    for index in range(count):
        tag, flags, size, salt = struct.unpack_from("<HHI16s", record, 8 + 56 * index)
        body, at = record[at:at + size], at + size
        body = without_targets(body) if tag == DOMAIN else body
        headers += struct.pack("<HHI", tag, flags, len(body)) + salt + sha256(salt, body)
        bodies += body
    return struct.pack("<IHH", 8 + len(headers + bodies), kind, count) + headers + bodies


def rewrite_last_record(path):
    """The record is alone in one block, and only markers follow it."""
    data = bytearray(path.read_bytes())
    salt = bytes(data[40:72])
    seed = int.from_bytes(salt[:4], "little")
    frames = [at for at in range(BLOCK, len(data), BLOCK) if data[at:at + 8] == b"BraidFrm"]
    last = max(at for at in frames if data[at + 8] == 1)
    record = rewritten(bytes(data[last + HEADER:last + BLOCK]))
    (position,) = struct.unpack_from("<Q", data, last + 56)
    _, chain = LOG["read_record"](record, position, bytes(data[last + 72:last + 104]))
    payload = record.ljust(BLOCK - HEADER, b"\0")
    data[last + HEADER:last + BLOCK] = payload
    struct.pack_into("<II", data, last + 136, len(record), crc32c(payload, seed))
    for at in frames[frames.index(last):]:
        if at > last:
            data[at + 72:at + 104] = chain
        data[at + 104:at + 136] = chain
        data[at + 144:at + 160] = sha256(salt, data[at:at + 144])[:16]
        struct.pack_into("<I", data, at + 164, crc32c(data[at:at + 164], seed))
    path.write_bytes(data)


def main():
    with tarfile.open(COMPAT / "v9/review/graph.tar.gz") as stored:
        stored.extractall(".")
    for target in "stool", "desk":
        subprocess.run(["braid", "request", "open", "g", "rug", "--into", target, "--title", "Rug",
                        "--as", "agent"], check=True)
    rewrite_last_record(max(pathlib.Path("g/log").glob("[0-9]*.seg")))
    shutil.rmtree("g/state")
    with tarfile.open("graph.tar.gz", "w:gz") as stored:
        for name in "FORMAT", "log", "archive", "objects", "names":
            stored.add(f"g/{name}")


if __name__ == "__main__":
    main()
